package io.quorate.sstable.memtable;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.environment.simulated.Seeds;
import io.quorate.sstable.row.Deletion;
import io.quorate.sstable.row.EntryCursorChecks;
import io.quorate.sstable.row.FragmentAssembler;
import io.quorate.sstable.row.FragmentMerger;
import io.quorate.sstable.row.FragmentReader;
import io.quorate.sstable.row.FragmentWriter;
import io.quorate.sstable.row.Mutation;
import io.quorate.sstable.row.PartitionCursor;
import io.quorate.sstable.row.PartitionMerger;
import io.quorate.sstable.row.Purge;
import io.quorate.sstable.row.RandomFragments;
import io.quorate.sstable.row.ReadLimits;
import io.quorate.sstable.row.RowMerger;
import io.quorate.sstable.row.RowReader;
import io.quorate.sstable.row.RowSizes;
import io.quorate.sstable.row.Slice;
import io.quorate.sstable.row.StoreKey;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryMXBean;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** If this breaks, an acknowledged write is not found, or found with other data. */
class MemtableTest {
  private static final UUID TABLE = new UUID(1, 2);

  @Test
  @Tag("soak")
  void theTreeEqualsASortedMap() throws IOException {
    for (long seed = 0; seed < 40; seed++) {
      Random random = Seeds.random(seed);
      Entries entries = new Entries();
      EntryTree tree = new EntryTree(entries);
      TreeMap<byte[], byte[]> expected = new TreeMap<>(Arrays::compareUnsigned);
      int count = seed < 4 ? 30_000 : random.nextInt(1_000);
      for (int i = 0; i < count; i++) {
        byte[] key = EntryCursorChecks.randomKey(random);
        byte[] value = new byte[random.nextInt(40)];
        random.nextBytes(value);
        if (random.nextInt(3) == 0 && !expected.isEmpty()) {
          byte[] before = expected.floorKey(key);
          key = before == null ? key : before;
        }
        int found = tree.find(key, key.length);
        int entry = tree.findOrAdd(key, key.length, value, 0, value.length);
        boolean there = expected.containsKey(key);
        assertThat(found).as("seed %d", seed).isEqualTo(there ? entry : Entries.NONE);
        assertThat(tree.added).as("seed %d", seed).isEqualTo(!there);
        if (there) {
          entries.setValue(entry, value, 0, value.length, random.nextInt(60));
        }
        expected.put(key, value);
      }
      EntryCursorChecks.checkWalks(seed, tree.cursor(), expected, random);
    }
  }

  @Test
  void theLargestChunksKeepTheirValuesAndWasteLittle() {
    Random random = new Random(1);
    Entries entries = new Entries();
    byte[] source = new byte[2 << 20];
    random.nextBytes(source);
    List<int[]> added = new ArrayList<>();
    long bytes = 0;
    while (bytes < 60 << 20) {
      int length = random.nextInt(1 << random.nextInt(22));
      added.add(new int[] {entries.add(source, 4, source, added.size() % 7, length), length});
      bytes += length;
    }
    for (int i = 0; i < added.size(); i++) {
      int entry = added.get(i)[0];
      ByteBuffer stored =
          ByteBuffer.wrap(
              entries.valueBytes(entry), entries.valueOffset(entry), entries.valueLength(entry));
      assertThat(stored.mismatch(ByteBuffer.wrap(source, i % 7, added.get(i)[1]))).isNegative();
    }
    assertThat(entries.memoryBytes()).isBetween(bytes, bytes + bytes / 4);
  }

  /** Runs of ascending keys pass stored keys, the ends of leaves and the ends of partitions. */
  @Test
  void keysThatFollowEachOtherAreAddedInTheirPlaces() throws IOException {
    Random random = new Random(1);
    EntryTree tree = new EntryTree(new Entries());
    TreeMap<byte[], byte[]> expected = new TreeMap<>(Arrays::compareUnsigned);
    for (int run = 0; run < 1_000; run++) {
      int place = random.nextInt(100_000);
      int step = 1 + random.nextInt(5);
      for (int i = random.nextInt(100); i > 0; i--, place += step) {
        byte[] key = Arrays.copyOf(StoreKey.partition((place / 500L) << 31, new byte[] {1}), 15);
        ByteBuffer.wrap(key).putInt(11, place);
        int entry = tree.findOrAddNext(key, key.length, key, 11, 4);
        assertThat(tree.added)
            .isEqualTo(expected.put(key, Arrays.copyOfRange(key, 11, 15)) == null);
        assertThat(tree.find(key, key.length)).isEqualTo(entry);
      }
    }
    EntryCursorChecks.checkWalks(1, tree.cursor(), expected, random);
  }

  /** Splits leaves and inner nodes at their end, at their start and in the middle. */
  @Test
  @Tag("soak")
  void keysCanBeInsertedInAnyOrder() throws IOException {
    for (int order = 0; order < 4; order++) {
      EntryTree tree = new EntryTree(new Entries());
      TreeMap<byte[], byte[]> expected = new TreeMap<>(Arrays::compareUnsigned);
      Random random = new Random(order);
      int count = 70_000;
      for (int i = 0; i < count; i++) {
        long place = order == 0 ? i : order == 1 ? count - i : (i % 2 == 0 ? i : 2L * count - i);
        long token = order == 3 ? 7 : (place << 44) + Long.MIN_VALUE;
        byte[] key = Arrays.copyOf(StoreKey.partition(token, new byte[] {1}), 19);
        ByteBuffer.wrap(key).putLong(11, place);
        tree.findOrAdd(key, key.length, key, 11, 8);
        expected.put(key, Arrays.copyOfRange(key, 11, 19));
      }
      assertThat(tree.entryCount()).isEqualTo(count);
      EntryCursorChecks.checkWalks(order, tree.cursor(), expected, random);
      for (byte[] key : expected.keySet()) {
        assertThat(tree.find(key, key.length)).as("order %d", order).isNotEqualTo(Entries.NONE);
        assertThat(tree.find(key, key.length - 1)).as("order %d", order).isEqualTo(Entries.NONE);
      }
    }
  }

  @Test
  void theMemtableHasTheMergedMutations() throws IOException {
    for (long seed = 0; seed < 3_000; seed++) {
      RandomFragments random = new RandomFragments(seed, 5).withLargeData();
      Memtable memtable = new Memtable(List.of(), new RowSizes(16 << seed % 5, 1, 1, 1));
      FragmentMerger merger = new FragmentMerger().begin();
      for (int i = 0; i < 1 + seed % 12; i++) {
        FragmentWriter writer = new FragmentWriter().begin(TABLE, seed, new byte[] {1});
        random.write(writer);
        Mutation mutation = Mutation.of(writer.finish());
        memtable.put(mutation);
        merger.add(mutation.bytes(), mutation.fragmentOffset(), mutation.fragmentLength());
        memtable.put(Mutation.of(new FragmentWriter().begin(TABLE, seed, new byte[] {2}).finish()));
      }
      byte[] partition = StoreKey.partition(seed, new byte[] {1});
      PartitionCursor rows =
          new PartitionCursor(memtable.cursor()).reset(partition, 0, partition.length);
      PartitionMerger read = new PartitionMerger();
      read.begin(RowMerger.NEVER_SECONDS, Purge.NONE);
      rows.addDeletionsTo(read);
      read.addRows(rows);
      read.mergeDeletions();
      byte[] fragment =
          new FragmentAssembler()
              .assemble(read, ReadLimits.all(RowMerger.NEVER_SECONDS))
              .fragment();
      assertThat(fragment).as("seed %d", seed).isEqualTo(merger.merge());
    }
  }

  /** A read of one row uses a lookup, a read of many rows a cursor. Both must give the same row. */
  @Test
  void lookupsAndCursorsReturnTheSameRow() throws IOException {
    int rowsSeen = 0;
    for (long seed = 0; seed < 1_000; seed++) {
      RandomFragments random = new RandomFragments(seed, 5);
      Memtable memtable = new Memtable();
      for (byte key = 1; key < 4; key++) {
        FragmentWriter writer = new FragmentWriter().begin(TABLE, 5, new byte[] {key});
        random.write(writer);
        memtable.put(Mutation.of(writer.finish()));
      }
      byte[] partition = StoreKey.partition(5, new byte[] {2});
      for (int row = 0; row < 6; row++) {
        byte[] key = RandomFragments.rowKey(row);
        ReadLimits one = new ReadLimits(List.of(Slice.ofRow(key)), false, false, 1, 3);
        ReadLimits same = new ReadLimits(one.slices(), false, true, 1, 3);
        assertThat(one.singleRow()).isNotNull();
        assertThat(same.singleRow()).isNull();
        byte[] lookedUp = read(memtable, partition, one);
        assertThat(lookedUp)
            .as("seed %d, row %d", seed, row)
            .isEqualTo(read(memtable, partition, same));
        rowsSeen += memtable.load(partition, key, new PartitionMerger()) == null ? 0 : 1;
      }
    }
    assertThat(rowsSeen).as("rows that are there, and some that are not").isBetween(1_000, 5_000);
  }

  private static byte[] read(Memtable memtable, byte[] partition, ReadLimits limits)
      throws IOException {
    PartitionMerger merger = new PartitionMerger();
    merger.begin(limits.nowSeconds(), Purge.NONE);
    memtable.load(partition, limits.singleRow(), merger);
    merger.mergeDeletions();
    return new FragmentAssembler().assemble(merger, limits).fragment();
  }

  private static Mutation row(long token, long number) {
    return Mutation.of(
        new FragmentWriter()
            .begin(TABLE, token, new byte[16])
            .beginRow(new byte[] {0x40})
            .rowLiveness(number)
            .cell(1, null, number, new byte[100])
            .endRow()
            .finish());
  }

  @Test
  void aRowOf16And100BytesTakesAtMostOnePointFourTimesThat() {
    Memtable memtable = new Memtable();
    Random random = new Random(1);
    int rows = 200_000;
    for (int i = 0; i < rows; i++) {
      memtable.put(row(random.nextLong(), 1_767_225_600_000_000L + i));
    }
    assertThat((double) memtable.memoryBytes() / rows).isBetween(116.0, 1.4 * 116);
  }

  @Test
  @Tag("soak")
  void theAccountedMemoryMatchesTheHeap() {
    List<Memtable> memtables = new ArrayList<>();
    Random random = new Random(1);
    usedHeapBytes(); // gives the cleaners of earlier tests time to free their objects
    for (int i = 0; i < 40; i++) {
      Memtable memtable = new Memtable();
      memtables.add(memtable);
      for (int row = 0; row < 5_000; row++) {
        // New rows, updates that let rows grow, and deletions of whole partitions.
        long token = random.nextInt(3_000) * 0x9E37_79B9_7F4A_7C15L;
        memtable.put(row(token, row));
      }
    }
    long accounted = memtables.stream().mapToLong(Memtable::memoryBytes).sum();
    long withMemtables = usedHeapBytes();
    memtables.clear();
    long heap = withMemtables - usedHeapBytes();
    assertThat(accounted).isGreaterThan(10L << 20);
    assertThat((double) accounted / heap).isBetween(0.93, 1.07);
  }

  private static long usedHeapBytes() {
    MemoryMXBean memory = ManagementFactory.getMemoryMXBean();
    long least = Long.MAX_VALUE;
    // The serial collector may leave garbage in place, except in every fourth full collection.
    for (int i = 0; i < 4; i++) {
      memory.gc();
      least = Math.min(least, memory.getHeapMemoryUsage().getUsed());
    }
    return least;
  }

  /** An overwrite skips the merge only if the result is the same. */
  @Test
  void aRowThatReplacesAnotherIsTheirMerge() throws IOException {
    Random random = new Random(1);
    int replaced = 0;
    for (int i = 0; i < 20_000; i++) {
      byte[] older = plainRow(random);
      byte[] newer = plainRow(random);
      if (RowMerger.replaces(
          new RowReader().reset(newer, 0, newer.length),
          new RowReader().reset(older, 0, older.length))) {
        RowMerger merger = new RowMerger();
        merger.add(older, 0, older.length);
        merger.add(newer, 0, newer.length);
        merger.merge(Deletion.NONE, RowMerger.NEVER_SECONDS, Purge.NONE);
        assertThat(Arrays.copyOf(merger.bytes(), merger.length())).isEqualTo(newer);
        replaced++;
      }
    }
    assertThat(replaced).isGreaterThan(100);
  }

  private static byte[] plainRow(Random random) {
    FragmentWriter writer =
        new FragmentWriter().begin(TABLE, 0, new byte[] {1}).beginRow(new byte[] {0x40});
    if (random.nextBoolean()) {
      writer.rowLiveness(random.nextInt(3));
    }
    for (int column = 0; column < 3; column++) {
      if (column == 1 || random.nextBoolean()) {
        writer.cell(column, null, random.nextInt(3), new byte[] {(byte) random.nextInt(3)});
      }
    }
    Mutation mutation = Mutation.of(writer.endRow().finish());
    FragmentReader row =
        new FragmentReader()
            .reset(mutation.bytes(), mutation.fragmentOffset(), mutation.fragmentLength());
    row.next();
    return Arrays.copyOfRange(row.bytes(), row.bodyOffset(), row.bodyOffset() + row.bodyLength());
  }
}
