package io.quorate.sstable.memtable;

import io.quorate.sstable.BenchmarkRows;
import io.quorate.sstable.row.FragmentAssembler;
import io.quorate.sstable.row.Mutation;
import io.quorate.sstable.row.PartitionMerger;
import io.quorate.sstable.row.Purge;
import io.quorate.sstable.row.ReadLimits;
import io.quorate.sstable.row.ReadResult;
import io.quorate.sstable.row.RowCursor;
import io.quorate.sstable.row.StoreKey;
import java.io.IOException;
import java.util.Arrays;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.Warmup;

/**
 * Writes and reads of a memtable with a million rows. A skip list and a single cache miss are
 * measured, too, because the speed of the machine changes.
 */
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
@Warmup(iterations = 3, time = 2)
@Measurement(iterations = 5, time = 2)
@Fork(
    value = 1,
    jvmArgs = {"-Xmx3g", "--enable-native-access=ALL-UNNAMED", "-XX:+UseCompactObjectHeaders"})
@State(Scope.Thread)
public class MemtableBenchmark {
  private static final int ROWS = 1_000_000;
  private static final int SLICE_ROWS = 100;

  /** The row of each partition, as {@link BenchmarkRows} writes it. */
  private static final byte[] ROW = {0x40};

  /** Prepared mutations. */
  @State(Scope.Benchmark)
  public static class Updates {
    Mutation[] mutations = {};

    @Setup
    public void make() {
      SplittableRandom random = new SplittableRandom(1);
      mutations = new Mutation[ROWS];
      for (int i = 0; i < ROWS; i++) {
        mutations[i] = BenchmarkRows.mutation(i, i + 1, BenchmarkRows.value(random));
      }
    }
  }

  /** A full memtable. */
  @State(Scope.Thread)
  public static class Full {
    final Memtable points = BenchmarkRows.memtable(0, 1, ROWS);
    final Memtable wide = new Memtable();
    final byte[] wideKey = StoreKey.partition(BenchmarkRows.token(7), BenchmarkRows.key(7));
    final SplittableRandom random = new SplittableRandom(2);
    final PartitionMerger merger = new PartitionMerger();
    final FragmentAssembler assembler = new FragmentAssembler();
    final ReadLimits one = BenchmarkRows.onePartition();

    /** Keys of all rows in random order. They are prepared, because creating a key takes time. */
    final byte[][] keys = new byte[ROWS][];

    int next;

    @Setup
    public void fill() {
      int[] order = new int[ROWS];
      for (int i = 0; i < ROWS; i++) {
        int other = random.nextInt(i + 1);
        order[i] = order[other];
        order[other] = i;
      }
      for (int i = 0; i < ROWS; i++) {
        keys[i] = StoreKey.partition(BenchmarkRows.token(order[i]), BenchmarkRows.key(order[i]));
      }
      for (int row = 0; row < ROWS / 10; row++) {
        wide.put(BenchmarkRows.wideRow(7, row, row + 1, BenchmarkRows.value(random)));
      }
      double payload = BenchmarkRows.KEY_BYTES + BenchmarkRows.VALUE_BYTES;
      double bytes = (double) points.memoryBytes() / ROWS;
      System.out.printf(
          "%n# memory: %.1f bytes a row, %.2f of the payload%n", bytes, bytes / payload);
    }

    byte[] nextKey() {
      next = next + 1 == ROWS ? 0 : next + 1;
      return keys[next];
    }

    ReadResult read(Memtable memtable, byte[] key, ReadLimits limits) throws IOException {
      merger.begin(1, Purge.NONE);
      memtable.load(key, limits.singleRow(), merger);
      merger.mergeDeletions();
      return assembler.assemble(merger, limits);
    }
  }

  /** A memtable that is empty at the start of each round. */
  @State(Scope.Thread)
  public static class Filling {
    Memtable memtable = new Memtable();

    @Setup(Level.Invocation)
    public void empty() {
      memtable = new Memtable();
    }
  }

  @Benchmark
  @OperationsPerInvocation(ROWS)
  public Memtable put(Updates updates, Filling filling) {
    for (Mutation mutation : updates.mutations) {
      filling.memtable.put(mutation);
    }
    return filling.memtable;
  }

  /** New versions of all rows, with a later timestamp and another value of the same length. */
  @State(Scope.Thread)
  public static class Updated {
    final Memtable memtable = BenchmarkRows.memtable(0, 1, ROWS);
    final Mutation[] mutations = new Mutation[1 << 18];
    int next;

    @Setup
    public void make() {
      SplittableRandom random = new SplittableRandom(3);
      for (int i = 0; i < mutations.length; i++) {
        mutations[i] =
            BenchmarkRows.mutation(random.nextInt(ROWS), ROWS + i, BenchmarkRows.value(random));
      }
    }
  }

  /** Updates an existing row. */
  @Benchmark
  public Memtable update(Updated updated) {
    updated.memtable.put(updated.mutations[updated.next++ & updated.mutations.length - 1]);
    return updated.memtable;
  }

  /** Finds a row by its key. */
  @Benchmark
  public int get(Full full) {
    RowCursor row =
        Objects.requireNonNull(full.points.load(full.nextKey(), ROW, new PartitionMerger()));
    return row.bodyBytes()[row.bodyOffset() + row.bodyLength() - 1];
  }

  /** The ordered map of the JDK with the same keys, for comparison. */
  @State(Scope.Thread)
  public static class SkipList {
    final ConcurrentSkipListMap<byte[], byte[]> map =
        new ConcurrentSkipListMap<>(Arrays::compareUnsigned);

    @Setup
    public void fill(Full full) {
      SplittableRandom random = new SplittableRandom(4);
      for (byte[] key : full.keys) {
        map.put(key.clone(), BenchmarkRows.value(random));
      }
    }
  }

  /** Finds a key in a skip list of a million keys, to compare with {@link #get}. */
  @Benchmark
  public int skipListGet(Full full, SkipList skipList) {
    byte[] value = Objects.requireNonNull(skipList.map.get(full.nextKey()));
    return value[value.length - 1];
  }

  /**
   * As much memory as a memtable of a million rows takes. Each word has the index of another one.
   */
  @State(Scope.Thread)
  public static class Chain {
    final int[] next = new int[40 << 20];
    int at;

    @Setup
    public void link() {
      // One cycle through all words (Sattolo's shuffle).
      SplittableRandom random = new SplittableRandom(5);
      Arrays.setAll(next, i -> i);
      for (int i = next.length - 1; i > 0; i--) {
        int other = random.nextInt(i);
        int word = next[i];
        next[i] = next[other];
        next[other] = word;
      }
    }
  }

  /** A single cache miss. No lookup among a million rows can be faster. */
  @Benchmark
  public int oneWait(Chain chain) {
    chain.at = chain.next[chain.at];
    return chain.at;
  }

  /** Reads a row and writes the fragment that a replica returns. */
  @Benchmark
  public ReadResult read(Full full) throws IOException {
    return full.read(full.points, full.nextKey(), full.one);
  }

  /** Reads 100 consecutive rows and writes the fragment. */
  @Benchmark
  public ReadResult slice(Full full) throws IOException {
    int first = full.random.nextInt(ROWS / 10 - SLICE_ROWS);
    return full.read(full.wide, full.wideKey, BenchmarkRows.slice(first, SLICE_ROWS));
  }
}
