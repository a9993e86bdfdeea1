package io.quorate.feed;

import io.quorate.sstable.row.RowKeys;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The entries of one page: the oldest ones of each tail, grouped by partition (F5). When the page
 * is full, it still takes the entries that name nothing new. So the three entries of a write mostly
 * share a page, and its row is delivered once.
 *
 * <p>Owned by its page.
 */
final class PageEntries {
  private static final int MAX_BYTES = 2 << 20;

  private final Map<ByteBuffer, Named> partitions = new LinkedHashMap<>();
  private final Map<UUID, Source> sources = new LinkedHashMap<>();
  private int nameCount;
  private long bytes;

  /** The changed rows of one partition. */
  static final class Named {
    final long token;
    final byte[] key;
    final Set<FeedEntry.Name> names = new LinkedHashSet<>();

    /** The nodes whose entries have these names. */
    final List<UUID> namers = new ArrayList<>(3);

    /** The page has the rows below this bound. */
    byte[] deliveredBelow = RowKeys.LOWEST;

    Named(FeedEntry entry) {
      this.token = entry.token();
      this.key = entry.key();
    }
  }

  /** The tail of one node. */
  private static final class Source {
    final UUID node;
    final Tail tail;

    /** The partition of each entry that was taken. */
    final List<Named> taken = new ArrayList<>();

    Source(UUID node, Tail tail) {
      this.node = node;
      this.tail = tail;
    }

    boolean hasNext() {
      return taken.size() < tail.entries().size();
    }

    FeedEntry next() {
      return tail.entries().get(taken.size());
    }
  }

  /**
   * @param maxNames the first entry is taken even if it has more names
   */
  PageEntries(Map<UUID, Tail> tails, int maxNames) {
    PriorityQueue<Source> oldest =
        new PriorityQueue<>(Comparator.comparingLong(source -> source.next().micros()));
    tails.forEach((node, tail) -> sources.put(node, new Source(node, tail)));
    sources.values().stream().filter(Source::hasNext).forEach(oldest::add);
    boolean isFull = false;
    while (!oldest.isEmpty()) {
      Source source = oldest.remove();
      Named known = partitions.get(ByteBuffer.wrap(source.next().key()));
      int fresh = 0;
      for (FeedEntry.Name name : source.next().names()) {
        fresh += known != null && known.names.contains(name) ? 0 : 1;
      }
      isFull |= nameCount > 0 && (nameCount + fresh > maxNames || bytes > MAX_BYTES);
      if (fresh == 0 || !isFull) {
        take(source, known, fresh);
        if (source.hasNext()) {
          oldest.add(source);
        } else {
          isFull |= source.tail.hasMore(); // its copies of later entries are not known
        }
      }
    }
  }

  private void take(Source source, @Nullable Named known, int fresh) {
    FeedEntry entry = source.next();
    Named partition = known == null ? new Named(entry) : known;
    if (known == null) {
      partitions.put(ByteBuffer.wrap(entry.key()), partition);
    }
    if (fresh > 0) {
      partition.names.addAll(entry.names());
      nameCount += fresh;
      bytes += entry.sizeBytes();
    }
    if (!partition.namers.contains(source.node)) {
      partition.namers.add(source.node);
    }
    source.taken.add(partition);
  }

  /** Returns the partitions, beginning with that of the oldest entry. */
  List<Named> partitions() {
    return List.copyOf(partitions.values());
  }

  Named partition(byte[] key) {
    return Objects.requireNonNull(partitions.get(ByteBuffer.wrap(key)));
  }

  /** Returns the position of a node after the rows that were delivered. */
  FeedCursor.Position position(UUID node, FeedCursor.Position before) {
    Source source = Objects.requireNonNull(sources.get(node));
    List<FeedEntry> entries = source.tail.entries();
    // An entry of an earlier series is not needed: a disk that lacks it also lacks the new series.
    boolean continues = source.tail.series() == before.series() && !source.tail.isLost();
    long lastEntry = continues ? before.lastEntry() : 0;
    for (int i = 0; i < entries.size(); i++) {
      byte[] place = i < source.taken.size() ? source.taken.get(i).deliveredBelow : RowKeys.LOWEST;
      lastEntry = place.length == 0 ? lastEntry : entries.get(i).stamp();
      if (!entries.get(i).isBelow(place)) {
        long stamp = entries.get(i).stamp() - 1;
        return new FeedCursor.Position(
            stamp,
            source.tail.series(),
            stamp == before.stamp() ? RowKeys.greater(place, before.place()) : place,
            lastEntry);
      }
    }
    return source.tail.end().withLastEntry(lastEntry);
  }
}
