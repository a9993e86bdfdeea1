package io.quorate.sstable.compaction;

import io.quorate.environment.Background;
import io.quorate.environment.CorruptFileException;
import io.quorate.sstable.file.SSTable;
import io.quorate.sstable.memtable.OldestWrites;
import io.quorate.sstable.table.StorageTask;
import io.quorate.sstable.table.Table;
import io.quorate.sstable.table.TableFiles;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A job on some SSTables of a table, done in steps. One step runs at a time, on a background
 * thread; not thread-safe. A large merge takes effect in {@linkplain MergeStage stages}, and each
 * of them is prepared, begun and completed like a job.
 */
abstract class CompactionJob {
  /** A step ends after it has read this much, or after a number of entries. */
  private static final int STEP_BYTES = 256 << 10;

  /** A step offers its core after this number of entries. They take about 0.1 ms. */
  private static final int YIELD_ENTRIES = 256;

  /** The most jobs, and thus new manifests, for rewriting the small SSTables of a table. */
  private static final int MOST_SMALL_JOBS = 16;

  /** Beside so much data, the cost of a new manifest does not matter. */
  private static final long SMALL_BYTES = 64 << 20;

  final Table table;
  final List<SSTable> inputs;

  /** The generation of the table when the job was made. */
  final int generation;

  /** The uncompressed size of the inputs, as a multiple of their size on the disk. */
  final double expansion;

  /** The start of the last stage. Owned by the compaction thread. */
  long stageBeganNanos;

  /** The inputs that the present stage reads. */
  List<SSTable> reading;

  /** The SSTables that the job has given to the table. Safe for concurrent use. */
  final List<SSTable> outputs = new CopyOnWriteArrayList<>();

  /** Size of the SSTables that have replaced inputs. Raised by {@link #complete}. */
  long writtenBytes;

  final StorageTask task;
  private final BooleanSupplier pause = this::isStepDone;
  private long unpaidBytes;
  private int entriesLeft;

  /** The threads to which the present step offers its core; null if it keeps the core. */
  private @Nullable Background yieldsTo;

  private volatile @Nullable IOException failure;
  private @Nullable String earlyEnd;

  CompactionJob(Table table, List<SSTable> inputs, StorageTask task) {
    this.table = table;
    this.inputs = inputs;
    this.reading = inputs;
    this.generation = table.generation();
    this.task = task;
    this.expansion =
        inputs.stream().mapToDouble(input -> input.statistics().dataBytes()).sum()
            / Math.max(1, bytes(inputs));
  }

  /**
   * Divides SSTables that are rewritten one by one among jobs. Each job ends by writing the list of
   * all SSTables. So if there are many small ones, a job takes several of them.
   */
  static List<List<SSTable>> groups(Compaction compaction, List<SSTable> inputs) {
    List<List<SSTable>> groups = new ArrayList<>();
    int most = Math.ceilDiv(inputs.size(), MOST_SMALL_JOBS);
    for (int next = 0; next < inputs.size(); ) {
      int first = next;
      long bytes = 0;
      do {
        bytes += inputs.get(next++).fileBytes();
      } while (next < inputs.size()
          && next - first < most
          && !compaction.isSetAside(inputs.get(next - 1).number())
          && !compaction.isSetAside(inputs.get(next).number())
          && bytes + inputs.get(next).fileBytes() <= SMALL_BYTES);
      groups.add(inputs.subList(first, next));
    }
    return groups;
  }

  /** Returns the numbers of the files that the present stage reads. */
  List<Long> fileNumbers() {
    return reading.stream().map(SSTable::number).toList();
  }

  /** Returns the numbers of the files that the present step reads. */
  List<Long> currentFileNumbers() {
    return fileNumbers();
  }

  /** Returns whether the job waits until the earlier jobs of its request have ended. */
  boolean followsEarlierJobs() {
    return false;
  }

  /** Returns whether the job only measures. Then it does not count as a compaction. */
  boolean isDryRun() {
    return false;
  }

  /** Prepares the job. Called before the memtables are searched for older data. */
  void prepare() {
    // Only jobs that purge tombstones need this.
  }

  /**
   * Returns the jobs whose steps do the present stage, each on a thread of its own. All other
   * methods are still called on this job.
   */
  List<CompactionJob> divide(int mostThreads) {
    return List.of(this);
  }

  /**
   * Begins the job.
   *
   * @param unflushed the oldest writes in the memtables and in the commit log
   * @param current all SSTables of the table, which stay open until the job ends
   */
  void begin(OldestWrites.Union unflushed, List<SSTable> current) {
    // Only jobs that purge tombstones need the parameters.
  }

  /** Continues until {@code pause} returns true; returns whether the work is complete. */
  abstract boolean step(BooleanSupplier pause) throws IOException;

  /** Makes the result of all steps take effect at once. */
  abstract void complete() throws IOException;

  /** Replaces inputs by new SSTables, and empties their list. Returns whether it has succeeded. */
  final boolean replace(TableFiles files, List<SSTable> old, List<SSTable> written)
      throws IOException {
    List<SSTable> added = List.copyOf(written);
    written.clear();
    outputs.addAll(added);
    boolean isReplaced = files.replace(table, generation, old, added);
    writtenBytes += isReplaced ? bytes(added) : 0;
    return isReplaced;
  }

  /** Returns whether the present stage has taken effect, and another one follows. */
  boolean hasNextStage() {
    return false;
  }

  /** Moves to the next stage. */
  void nextStage() {
    throw new IllegalStateException("the job has one stage");
  }

  /** Returns the disk space without which the present stage must not begin. */
  long leastSpaceBytes() {
    return spaceBytes();
  }

  /** Returns the first token that the job has not finished; the least one if it is complete. */
  long firstTokenLeft() {
    return Long.MIN_VALUE;
  }

  /** Notes why the remaining stages are given up. */
  final void endEarly(String reason) {
    earlyEnd = "stopped between two stages, because " + reason;
  }

  /** Says why the job was given up; null if it was not. */
  final @Nullable String earlyEnd() {
    return earlyEnd;
  }

  /**
   * Returns whether reads are refused until this job ends. Then its bytes do not count against the
   * throughput limit.
   */
  boolean isUrgent() {
    return false;
  }

  /** A message for the administrator; null when there is none. */
  @Nullable String finding() {
    return null;
  }

  /** Several subcompactions may fail. Damage wins, because its file has to be quarantined. */
  final synchronized void fail(IOException reason) {
    if (!(failure instanceof CorruptFileException)) {
      failure = reason;
    }
  }

  /** The reason why the job has failed; null while it has not. */
  final @Nullable IOException failure() {
    return failure;
  }

  /** Undoes the steps and closes all files. */
  abstract void abandon() throws IOException;

  /** Estimates the most disk space that the rest of the job needs at once; 0 if it only reads. */
  long spaceBytes() {
    return inputBytes();
  }

  final long inputBytes() {
    return bytes(inputs);
  }

  static long bytes(List<SSTable> sstables) {
    return sstables.stream().mapToLong(SSTable::fileBytes).sum();
  }

  /** Runs a step, which offers its core to other threads unless {@code threads} is null. */
  final boolean step(int mostEntries, @Nullable Background threads) throws IOException {
    yieldsTo = threads;
    entriesLeft = mostEntries;
    return step(pause);
  }

  /** Counts bytes that were read from an input. */
  final void read(int bytes) {
    unpaidBytes += bytes;
    task.advance(bytes);
  }

  private boolean isStepDone() {
    if (entriesLeft % YIELD_ENTRIES == 0 && yieldsTo != null) {
      yieldsTo.yieldCore();
    }
    return --entriesLeft <= 0 || unpaidBytes >= STEP_BYTES || task.isCancelled();
  }

  /** Number of bytes read since the last call. */
  final long takeUnpaidBytes() {
    long bytes = unpaidBytes;
    unpaidBytes = 0;
    return bytes;
  }

  final boolean isCancelled() {
    return task.isCancelled();
  }

  /** Returns the size of the inputs that are still to be replaced, and that snapshots keep. */
  long pinnedBytes() {
    return 0;
  }
}
