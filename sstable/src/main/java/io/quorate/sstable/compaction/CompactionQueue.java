package io.quorate.sstable.compaction;

import io.quorate.environment.Backoff;
import io.quorate.environment.Randomness;
import io.quorate.sstable.file.SSTable;
import io.quorate.sstable.file.SSTableStatistics;
import io.quorate.sstable.row.Purge;
import io.quorate.sstable.strategy.CompactionCandidate;
import io.quorate.sstable.strategy.DiskSpace;
import io.quorate.sstable.strategy.TombstoneRule;
import io.quorate.sstable.table.StorageTask;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The running and waiting compactions of one table. Several due compactions may run, and one
 * request of an administrator. A request begins when no job runs. Owned by the compaction thread.
 */
final class CompactionQueue {

  /** The wait before a count of due compactions, as a multiple of the duration of the last one. */
  private static final int COUNT_WAIT = 20;

  /** Greatest number of fully expired SSTables in one compaction. */
  private static final int MOST_EXPIRED = 32;

  private final List<CompactionJob> running = new ArrayList<>();
  final GarbageRule garbage = new GarbageRule();
  final WindowRule windows = new WindowRule();

  /** True for a while after a due compaction has not found enough disk space. */
  boolean isShortOfSpace;

  /** True if it is time to search for fully expired SSTables. */
  private boolean expiredDue = true;

  /**
   * Interval of the checks for expired data; {@link #nextCheck} is the number of the next check.
   */
  private long checkNanos;

  private int nextCheck;

  final ArrayDeque<MaintenanceRequest> waiting = new ArrayDeque<>();
  @Nullable MaintenanceRequest current;

  /** The merges of garbage that are not suspended. No other one is planned meanwhile. */
  final Set<CompactionJob> reclaiming = new HashSet<>();

  /** Number of due compactions that waited at the last count. */
  int due;

  /** The kinds of work that the node has requested by itself, until it may request them again. */
  final Set<StorageTask.Kind> requested = EnumSet.noneOf(StorageTask.Kind.class);

  private boolean isCountPlanned;
  private long countNanos;

  private int pauses;
  private boolean closed;

  /** The pauses after failed compactions. */
  final Backoff backoff;

  CompactionQueue(Randomness random) {
    backoff = new Backoff(random, 1_000, 500_000);
  }

  void began(CompactionJob job) {
    running.add(job);
  }

  void ended(CompactionJob job) {
    if (reclaiming.remove(job)) {
      garbage.resumeAt(job.firstTokenLeft());
    }
    running.remove(job);
  }

  /** The inputs of the running jobs, and the fragments of the runs that they are writing. */
  private Set<SSTable> busy() {
    Set<SSTable> busy = reserved();
    for (CompactionJob job : running) {
      busy.addAll(job.inputs);
      busy.addAll(job.outputs);
    }
    return busy;
  }

  /** Returns the SSTables that the present request has yet to read, as a new set. */
  Set<SSTable> reserved() {
    Set<SSTable> reserved = new HashSet<>();
    if (current != null) {
      current.open.forEach(job -> reserved.addAll(job.inputs));
    }
    return reserved;
  }

  /** Returns the disk space that merges have to leave for the next job of the present request. */
  long reservedBytes() {
    return current == null
        ? 0
        : current.open.stream()
            .filter(job -> !running.contains(job))
            .mapToLong(CompactionJob::spaceBytes)
            .max()
            .orElse(0);
  }

  /** Returns whether a request waits only for the due compactions. */
  boolean isAwaited() {
    return current == null && !waiting.isEmpty();
  }

  boolean isIdle() {
    return running.isEmpty() && current == null;
  }

  /** Returns whether a due compaction may begin. */
  boolean isOpen() {
    return !closed && pauses == 0 && (current == null ? waiting.isEmpty() : current.allowsMerges());
  }

  boolean isPaused() {
    return pauses > 0;
  }

  void pause() {
    pauses++;
  }

  void resume() {
    pauses--;
  }

  /** Lets no further compaction begin, because the table is being dropped. */
  void close() {
    closed = true;
  }

  /** Plans the next check after this time. Returns its number, or 0 when it is planned already. */
  int planCheck(long nanos) {
    if (checkNanos == nanos) {
      return 0;
    }
    checkNanos = nanos;
    return ++nextCheck;
  }

  boolean isCheckPlanned() {
    return nextCheck > 0;
  }

  /** Returns whether a check whose time has come is the one that was planned last. */
  boolean beginCheck(int number) {
    if (closed || number != nextCheck) {
      return false;
    }
    checkNanos = 0;
    expiredDue = true;
    garbage.requestEstimate();
    return true;
  }

  /**
   * Plans a count of the waiting compactions. A count takes long when the table has many SSTables.
   * The wait before it keeps the thread free for other tables.
   *
   * @return the time to wait, or -1 when a count is planned already
   */
  long planCount() {
    if (isCountPlanned) {
      return -1;
    }
    isCountPlanned = true;
    return COUNT_WAIT * countNanos;
  }

  /** Notes the duration of a count. */
  void counted(long nanos) {
    isCountPlanned = false;
    countNanos = nanos;
  }

  boolean isClosed() {
    return closed;
  }

  /**
   * SSTables that have only purgeable tombstones and expired data, and that cover no live data of
   * the table. Searched once after each check, because a memtable may keep them from being removed.
   *
   * @param received the tombstones that can be purged in all partitions
   */
  List<SSTable> expired(List<SSTable> tables, Purge received) {
    if (!expiredDue) {
      return List.of();
    }
    Set<SSTable> busy = busy();
    List<SSTable> expired = new ArrayList<>();
    List<SSTableStatistics> others = new ArrayList<>();
    for (SSTable table : tables) {
      if (table.statistics().isDroppedBy(received) && !busy.contains(table)) {
        expired.add(table);
      } else {
        others.add(table.statistics());
      }
    }
    // An SSTable is kept while its tombstones may cover values that have not expired.
    for (SSTableStatistics other : others) {
      expired.removeIf(table -> other.mayBeCoveredBy(table.statistics(), received.beforeSeconds()));
    }
    expired.sort(Comparator.comparingLong(table -> table.statistics().maxTimestampMicros()));
    expiredDue = expired.size() > MOST_EXPIRED;
    return List.copyOf(expired.subList(0, Math.min(expired.size(), MOST_EXPIRED)));
  }

  /**
   * The SSTables that are worth a compaction of their own; the one with the greatest gain comes
   * first.
   */
  List<SSTable> worthAlone(
      List<SSTable> tables, TombstoneRule rule, Purge received, long nowSeconds) {
    Set<SSTable> busy = busy();
    TreeMap<Double, SSTable> worth = new TreeMap<>(Comparator.reverseOrder());
    List<SSTableStatistics> all = tables.stream().map(SSTable::statistics).toList();
    for (SSTable table : tables) {
      double gain =
          busy.contains(table) ? 0 : rule.gain(table.statistics(), all, received, nowSeconds);
      if (gain > 0) {
        worth.putIfAbsent(gain, table);
      }
    }
    return List.copyOf(worth.values());
  }

  /** Describes SSTables for the strategies. */
  List<CompactionCandidate> candidates(List<SSTable> tables, DiskSpace disk) {
    return candidates(tables, busy(), disk);
  }

  static List<CompactionCandidate> candidates(
      List<SSTable> tables, Set<SSTable> busy, DiskSpace disk) {
    Map<SSTable, Long> runs = runs(tables, disk);
    List<CompactionCandidate> candidates = new ArrayList<>(tables.size());
    for (SSTable table : tables) {
      SSTableStatistics statistics = table.statistics();
      candidates.add(
          new CompactionCandidate(
              table.number(),
              runs.getOrDefault(table, table.number()),
              table.fileBytes(),
              statistics.minToken(),
              statistics.maxToken(),
              statistics.maxTimestampMicros(),
              statistics.partitionCount(),
              table.level(),
              busy.contains(table)));
    }
    return candidates;
  }

  /**
   * Gives each fragment the number of the first SSTable of its sorted run. The fragments of a run
   * have the same time of writing, do not overlap, and are not tiny together. Other SSTables can
   * meet these conditions by chance, which only changes the time at which they are merged.
   */
  private static Map<SSTable, Long> runs(List<SSTable> tables, DiskSpace disk) {
    Map<Long, List<SSTable>> bySecond = new TreeMap<>();
    for (SSTable table : tables) {
      long second = table.statistics().dropTimes().writtenSeconds();
      bySecond.computeIfAbsent(second, _ -> new ArrayList<>()).add(table);
    }
    // The parts of a flush are a run too, however large the disk is.
    long leastBytes = Math.min(disk.leastFragmentBytes() / 2, 1 << 20);
    Map<SSTable, Long> runs = new HashMap<>();
    for (List<SSTable> together : bySecond.values()) {
      if (together.size() > 1 && CompactionJob.bytes(together) >= leastBytes) {
        together.sort(Comparator.comparingLong(table -> table.statistics().minToken()));
        // The last fragments of the runs so far. Those of one job have numbers close to each other.
        List<SSTable> ends = new ArrayList<>();
        for (SSTable table : together) {
          SSTable before =
              ends.stream()
                  .filter(end -> end.tokens().last() < table.tokens().first())
                  .min(Comparator.comparingLong(end -> Math.abs(end.number() - table.number())))
                  .orElse(table);
          runs.put(table, runs.getOrDefault(before, table.number()));
          ends.remove(before);
          ends.add(table);
        }
      }
    }
    return runs;
  }
}
