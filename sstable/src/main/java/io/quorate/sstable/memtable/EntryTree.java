package io.quorate.sstable.memtable;

import io.quorate.sstable.row.ByteReader;
import io.quorate.sstable.row.RangeTombstones;
import io.quorate.sstable.row.StoreKey;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The order of a memtable's {@link Entries}: a B+tree, made so that a search seldom waits for
 * memory.
 *
 * <p>A node is one array with a word for each entry. A search reads one word of each cache line of
 * a node, whatever they contain, so that the processor loads all lines at once; a binary search
 * would wait for one after the other. Each word has the first four bytes of the key. Tokens are
 * spread evenly, so these bytes tell almost any two entries apart. Otherwise, as in a partition of
 * many rows, the search compares the entries themselves.
 *
 * <p>The terms of an index often begin alike, as timestamps do. So a tree of postings has other
 * bytes in its words: the first ones in which a key differs from the first added key.
 *
 * <pre>
 * Node := count | words, for each entry in order: first four bytes of its key | address i32
 *       | words of ones, which nothing is above, up to a whole number of groups
 * </pre>
 *
 * <p>A leaf is such an array. Entries are never removed. A cursor stays valid while values change,
 * but not while entries are added. Owned by its memtable; not thread-safe until frozen.
 */
final class EntryTree {
  private static final int FANOUT = 64;

  /** Words in a cache line. A leaf grows by this number, since most leaves are not full. */
  private static final int GROUP = 8;

  private static final long BEYOND = -1;

  private static final int PREFIX_BYTES = 4;
  private static final int ARRAY_HEADER_BYTES = 16;
  private static final int INNER_BYTES = 32 + ARRAY_HEADER_BYTES + 4 * FANOUT + nodeBytes(FANOUT);

  /** Position of a cursor before its first move. Always empty. */
  private static final Inner NOWHERE = new Inner(emptyNode(0));

  /** An inner node. The words are the least entries of all children but the first. */
  private static final class Inner {
    final long[] node = emptyNode(FANOUT);

    /** Leaves on the lowest level, inner nodes on all others. */
    final @Nullable Object[] children = new @Nullable Object[FANOUT];

    /** Next node on the same level. */
    @Nullable Inner next;

    @Nullable Inner previous;

    Inner(Object firstChild) {
      children[0] = firstChild;
    }

    int lastChild() {
      return count(node);
    }

    Inner inner(int child) {
      return (Inner) Objects.requireNonNull(children[child]);
    }

    long[] leaf(int child) {
      return (long[]) Objects.requireNonNull(children[child]);
    }

    void insert(int position, long word, Object child) {
      System.arraycopy(children, position, children, position + 1, lastChild() + 1 - position);
      children[position] = child;
      EntryTree.insert(node, position - 1, word);
    }

    /** Moves the children from an index on to a new node on the right. */
    Inner split(int from) {
      int moved = lastChild() - from;
      Inner right = new Inner(Objects.requireNonNull(children[from]));
      System.arraycopy(children, from + 1, right.children, 1, moved);
      Arrays.fill(children, from, FANOUT, null);
      System.arraycopy(node, 1 + from, right.node, 1, moved);
      Arrays.fill(node, from, node.length, BEYOND);
      right.node[0] = moved;
      node[0] = from - 1L;
      right.next = next;
      right.previous = this;
      if (next != null) {
        next.previous = right;
      }
      next = right;
      return right;
    }
  }

  /** The most bytes of the first key that other keys are compared with. */
  private static final int BASE_BYTES = 64;

  private final Entries entries;
  private final boolean keysBeginAlike;

  /** The start of the first added key, if keys begin alike. */
  private byte[] base = {};

  private Inner root = new Inner(emptyNode(GROUP));

  /** Number of levels of inner nodes. */
  private int height = 1;

  private long memoryBytes = (long) INNER_BYTES + nodeBytes(GROUP);
  private int entryCount;

  /**
   * Path to the last leaf that was searched: the nodes, and the index of the child taken in each.
   * The nodes are stored only when the leaf has to be replaced, because storing a reference in an
   * old object costs a memory fence.
   */
  private Inner[] path = new Inner[8];

  private int[] pathChildren = new int[8];

  /** Position in that leaf of the entry that was added last; -1 if the path does not lead to it. */
  private int addedPosition = -1;

  /** True if the last {@link #findOrAdd} has added an entry. */
  boolean added;

  /** Creates a tree for keys that begin with a token. */
  EntryTree(Entries entries) {
    this(entries, false);
  }

  EntryTree(Entries entries, boolean keysBeginAlike) {
    this.entries = entries;
    this.keysBeginAlike = keysBeginAlike;
  }

  private static long[] emptyNode(int capacity) {
    long[] node = new long[1 + capacity];
    Arrays.fill(node, 1, node.length, BEYOND);
    return node;
  }

  private static int nodeBytes(int capacity) {
    return ARRAY_HEADER_BYTES + Long.BYTES * (1 + capacity);
  }

  int entryCount() {
    return entryCount;
  }

  long memoryBytes() {
    return memoryBytes;
  }

  /** The address of the entry with a key; {@link Entries#NONE} when there is none. */
  int find(byte[] key, int length) {
    Inner inner = root;
    for (int level = 1; level < height; level++) {
      inner = inner.inner(childFor(inner, key, length));
    }
    long[] leaf = inner.leaf(childFor(inner, key, length));
    long prefix = prefix(key, length);
    int position = countBelow(leaf, prefix);
    if (isAlike(leaf, position + 1, prefix)) {
      position = lastAtOrBelow(leaf, key, length);
    }
    return isAt(leaf, position, key, length) ? entry(leaf, position) : Entries.NONE;
  }

  /** The address of the entry with a key, which is added with the value when it is new. */
  int findOrAdd(byte[] key, int length, byte[] value, int valueOffset, int valueLength) {
    if (keysBeginAlike && entryCount == 0) {
      base = Arrays.copyOf(key, Math.min(length, BASE_BYTES));
    }
    Inner inner = root;
    for (int level = 0; level < height; level++) {
      int child = childFor(inner, key, length);

      pathChildren[level] = child;
      inner = level + 1 < height ? inner.inner(child) : inner;
    }
    long[] leaf = inner.leaf(pathChildren[height - 1]);
    int position = lastAtOrBelow(leaf, key, length);
    if (isAt(leaf, position, key, length)) {
      added = false;
      addedPosition = -1;
      return entry(leaf, position);
    }
    return add(
        leaf, position + 1, key, length, entries.add(key, length, value, valueOffset, valueLength));
  }

  /**
   * Like {@link #findOrAdd}, but without a search if the key belongs directly after the entry that
   * was added last. That is usual for the rows of a batch.
   */
  int findOrAddNext(byte[] key, int length, byte[] value, int valueOffset, int valueLength) {
    long[] leaf = leafIfNext(key, length);
    return leaf == null
        ? findOrAdd(key, length, value, valueOffset, valueLength)
        : add(
            leaf,
            addedPosition + 1,
            key,
            length,
            entries.add(key, length, value, valueOffset, valueLength));
  }

  /** Returns the leaf of the last added entry if a key is between that entry and the next one. */
  private long @Nullable [] leafIfNext(byte[] key, int length) {
    if (addedPosition < 0) {
      return null;
    }
    long next = BEYOND;
    Inner inner = root;
    for (int level = 0; level < height; level++) {
      int child = pathChildren[level];
      next = child < inner.lastChild() ? inner.node[1 + child] : next;
      inner = level + 1 < height ? inner.inner(child) : inner;
    }
    long[] leaf = inner.leaf(pathChildren[height - 1]);
    next = addedPosition + 1 < count(leaf) ? leaf[2 + addedPosition] : next;
    boolean isBetween =
        compareWord(leaf[1 + addedPosition], key, length) < 0
            && (next == BEYOND || compareWord(next, key, length) > 0);
    return isBetween ? leaf : null;
  }

  private int compareWord(long word, byte[] key, int length) {
    int order = Long.compare(word >>> 32, prefix(key, length));
    return order != 0 ? order : compare((int) word, key, length);
  }

  /** Puts a new entry into the last searched leaf, and returns it. */
  private int add(long[] leaf, int position, byte[] key, int length, int entry) {
    addedPosition = count(leaf) < FANOUT ? position : -1; // a full leaf is split
    addToLeaf(leaf, position, prefix(key, length) << 32 | (entry & 0xFFFF_FFFFL));
    entryCount++;
    added = true;
    return entry;
  }

  private boolean isAt(long[] leaf, int position, byte[] key, int length) {
    return position >= 0
        && isAlike(leaf, position, prefix(key, length))
        && entries.hasKey(entry(leaf, position), key, length);
  }

  /** Returns whether there is an entry at a position and its key begins with a prefix. */
  private static boolean isAlike(long[] node, int position, long prefix) {
    return position < count(node) && node[1 + position] >>> 32 == prefix;
  }

  /** Returns the four bytes of a key's word. A greater key never has lesser ones. */
  private long prefix(byte[] key, int length) {
    return keysBeginAlike ? difference(key, length) : fourBytes(key, 0, length);
  }

  /**
   * Returns one byte for the place where a key leaves the base, and three bytes of the key from
   * there on. The longer a key follows the base, the nearer to 80 is that byte.
   *
   * <pre>
   *   base 10 20 30    key 10 1F 44 55 -> 01 1F 44 55    key 10 20 30 44 -> 80 44 00 00
   *                    key 10 20 2F 44 -> 02 2F 44 00    key 10 21 44 55 -> FE 21 44 55
   * </pre>
   */
  private long difference(byte[] key, int length) {
    int shared = 0;
    while (shared < base.length && shared < length && key[shared] == base[shared]) {
      shared++;
    }
    long place = 0x80;
    if (shared < base.length) {
      boolean isBelow = shared == length || Byte.compareUnsigned(key[shared], base[shared]) < 0;
      place = isBelow ? shared : 0xFF - shared;
    }
    return place << 24 | fourBytes(key, shared, length) >>> 8;
  }

  /** Returns four bytes of a key. A bound may be shorter; missing bytes count as zeros. */
  private static long fourBytes(byte[] key, int from, int length) {
    return length - from >= PREFIX_BYTES
        ? ByteReader.intAt(key, from) & 0xFFFF_FFFFL
        : fourBytes(
            Arrays.copyOf(Arrays.copyOfRange(key, from, length), PREFIX_BYTES), 0, PREFIX_BYTES);
  }

  private static int count(long[] node) {
    return (int) node[0];
  }

  private static int entry(long[] node, int position) {
    return (int) node[1 + position];
  }

  /** Index of the child that may contain a key. */
  private int childFor(Inner inner, byte[] key, int length) {
    return lastAtOrBelow(inner.node, key, length) + 1;
  }

  /** Index of the last entry whose key is not greater than the given one; -1 when there is none. */
  private int lastAtOrBelow(long[] node, byte[] key, int length) {
    long prefix = prefix(key, length);
    int count = count(node);
    int low = countBelow(node, prefix);
    int high = low;
    if (low < count && isAlike(node, count - 1, prefix)) {
      high = count; // inside a large partition
    }
    while (isAlike(node, high, prefix)) {
      high++;
    }
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (compare(entry(node, middle), key, length) <= 0) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low - 1;
  }

  /**
   * Number of entries whose first bytes are below a prefix. Reads the first word of each group,
   * then the last group that begins below the prefix. There are no branches that depend on the
   * content.
   */
  private static int countBelow(long[] node, long prefix) {
    int groups = node.length / GROUP;
    long groupsBelow = 0;
    for (int i = 0; i < groups; i++) {
      groupsBelow += below(node[1 + i * GROUP], prefix);
    }
    if (groupsBelow == 0) {
      return 0;
    }
    int first = 1 + ((int) groupsBelow - 1) * GROUP;
    long below = 0;
    for (int i = 1; i < GROUP; i++) {
      below += below(node[first + i], prefix);
    }
    return first + (int) below;
  }

  /** Returns 1 for a word that begins below a prefix, otherwise 0. */
  private static long below(long word, long prefix) {
    return ((word >>> 32) - prefix) >>> 63;
  }

  /** Compares an entry with a key that has the same prefix. */
  private int compare(int entry, byte[] key, int length) {
    int offset = Entries.keyOffset(entry);
    int known = keysBeginAlike ? 0 : PREFIX_BYTES;
    return Arrays.compareUnsigned(
        entries.keyBytes(entry),
        offset + known,
        offset + entries.keyLength(entry),
        key,
        Math.min(known, length),
        length);
  }

  private void addToLeaf(long[] leaf, int position, long word) {
    if (1 + count(leaf) < leaf.length) {
      insert(leaf, position, word);
      return;
    }
    path[0] = root;
    for (int level = 1; level < height; level++) {
      path[level] = path[level - 1].inner(pathChildren[level - 1]);
    }
    if (count(leaf) < FANOUT) {
      insert(replaceLeaf(leaf, count(leaf)), position, word);
    } else {
      splitLeaf(leaf, position, word);
    }
  }

  private void splitLeaf(long[] leaf, int position, long word) {
    // Keys that are added in ascending order leave full leaves behind.
    int splitAt = position == FANOUT ? FANOUT : FANOUT / 2;
    long[] right = roomy(leaf, splitAt, FANOUT);
    memoryBytes += nodeBytes(right.length - 1);
    if (position > splitAt || splitAt == FANOUT) {
      insert(right, position - splitAt, word);
    }
    if (splitAt < FANOUT) {
      long[] left = replaceLeaf(leaf, splitAt);
      if (position <= splitAt) {
        insert(left, position, word);
      }
    }
    addChild(height - 1, right[1], right);
  }

  /** Replaces the last searched leaf by a copy of its first entries, with room for more. */
  private long[] replaceLeaf(long[] leaf, int count) {
    long[] replacement = roomy(leaf, 0, count);
    memoryBytes += (long) Long.BYTES * (replacement.length - leaf.length);
    path[height - 1].children[pathChildren[height - 1]] = replacement;
    return replacement;
  }

  private static long[] roomy(long[] leaf, int from, int to) {
    int count = to - from;
    long[] copy = emptyNode((count / GROUP + 1) * GROUP);
    copy[0] = count;
    System.arraycopy(leaf, 1 + from, copy, 1, count);
    return copy;
  }

  /** Adds a child after the child that was taken on a level. */
  private void addChild(int level, long word, Object child) {
    if (level < 0) {
      root = new Inner(root);
      memoryBytes += INNER_BYTES;
      root.insert(1, word, child);
      height++;
      if (height > path.length) {
        path = Arrays.copyOf(path, 2 * height);
        pathChildren = Arrays.copyOf(pathChildren, 2 * height);
      }
      return;
    }
    Inner parent = path[level];
    int position = pathChildren[level] + 1;
    if (parent.lastChild() < FANOUT - 1) {
      parent.insert(position, word, child);
      return;
    }
    int splitAt = position == FANOUT ? FANOUT - 1 : FANOUT / 2;
    long between = parent.node[splitAt];
    Inner right = parent.split(splitAt);
    memoryBytes += INNER_BYTES;
    if (position > splitAt) {
      right.insert(position - splitAt, word, child);
    } else {
      parent.insert(position, word, child);
    }
    addChild(level - 1, between, right);
  }

  private static void insert(long[] node, int position, long word) {
    System.arraycopy(node, 1 + position, node, 2 + position, count(node) - position);
    node[1 + position] = word;
    node[0]++;
  }

  Cursor cursor() {
    return new Cursor(false);
  }

  /**
   * A cursor for a scan of all entries. Entries are in memory in the order of their arrival, so
   * each costs several cache misses. When this cursor enters a leaf, it touches all of its entries,
   * so that the processor waits for these misses together.
   */
  Cursor scanCursor() {
    return new Cursor(true);
  }

  final class Cursor extends Entries.Cursor {
    private final boolean scanning;

    /** Null in a tree of postings. */
    private @Nullable Memtable memtable;

    private Inner parent = NOWHERE;
    private int child;
    private long[] leaf = NOWHERE.leaf(0);
    private int position;

    /** Sum of the touched bytes. It keeps the compiler from removing the reads. */
    @SuppressWarnings("UnusedVariable")
    private int fetched;

    Cursor(boolean scanning) {
      this.scanning = scanning;
    }

    /** Lets the cursor give the range tombstones of a memtable, which are not entries. */
    Cursor of(Memtable owner) {
      memtable = owner;
      return this;
    }

    /** The address of the current entry. */
    int entry() {
      return EntryTree.entry(leaf, position);
    }

    @Override
    public RangeTombstones rangeTombstones(byte[] key) {
      return Objects.requireNonNull(memtable).rangesOf(find(key, StoreKey.partitionLength(key, 0)));
    }

    @Override
    protected long newestPieceMicros() {
      return Objects.requireNonNull(memtable).newestPieceMicros();
    }

    @Override
    public boolean seekAtOrAfter(byte[] key, int length) {
      seek(key, length);
      return stand();
    }

    @Override
    public boolean seekBefore(byte[] key, int length) {
      seek(key, length);
      position--;
      return stand();
    }

    /**
     * Moves to the first entry that is not below the key. The position may be just after the leaf's
     * end.
     */
    private void seek(byte[] key, int length) {
      parent = root;
      for (int level = 1; level < height; level++) {
        parent = parent.inner(childFor(parent, key, length));
      }
      enter(childFor(parent, key, length));
      position = lastAtOrBelow(leaf, key, length);
      if (!isAt(leaf, position, key, length)) {
        position++;
      }
    }

    @Override
    public boolean next() {
      position++;
      return stand();
    }

    /** Moves forward by some entries, without reading them. */
    boolean skip(int count) {
      position += count;
      return stand();
    }

    @Override
    public boolean previous() {
      position--;
      return stand();
    }

    private boolean stand() {
      while (position >= count(leaf)) {
        boolean last = child == parent.lastChild();
        if (last && parent.next == null) {
          return false;
        }
        position -= count(leaf);
        parent = last ? Objects.requireNonNull(parent.next) : parent;
        enter(last ? 0 : child + 1);
      }
      while (position < 0) {
        if (child == 0 && parent.previous == null) {
          return false;
        }
        parent = child > 0 ? parent : Objects.requireNonNull(parent.previous);
        enter(child > 0 ? child - 1 : parent.lastChild());
        position += count(leaf);
      }
      stand(entries, entry());
      return true;
    }

    private void enter(int nextChild) {
      child = nextChild;
      leaf = parent.leaf(nextChild);
      if (scanning) {
        int sum = 0;
        for (int i = 0; i < count(leaf); i++) {
          sum += entries.fetch(EntryTree.entry(leaf, i));
        }
        fetched += sum;
      }
    }
  }
}
