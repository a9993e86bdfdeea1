package io.quorate.sstable;

import io.quorate.environment.Clock;
import io.quorate.sstable.commitlog.CommitLog;
import io.quorate.sstable.compaction.Compaction;
import io.quorate.sstable.table.Backlog;
import io.quorate.sstable.table.Table;
import io.quorate.sstable.table.TableFiles;
import io.quorate.sstable.table.WriteThrottle;
import io.quorate.sstable.table.WriteThrottle.Cause;
import io.quorate.sstable.table.WriteThrottle.Rate;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Keeps writes from going faster than flushes and merges can follow. It gives each table a rate,
 * for its {@link WriteThrottle}:
 *
 * <ul>
 *   <li>With a {@link Backlog}: a share of the measured speed of merges, which falls with each run.
 *       The backlog then settles where the rate fits the disk and the write amplification, although
 *       neither is known. CockroachDB's admission control has the same idea.
 *   <li>With memtables that are 70 % full: the rate at which the free memory would last two
 *       seconds. Each table gets the share that it has of the used memory.
 * </ul>
 *
 * <p>A commit log that lags needs no rate, because its answers are late anyway. The lag counts as
 * the wait of all tables, so that coordinators can hold batch work back.
 *
 * <p>Safe for concurrent use. While no table is paced, a write reads three volatile fields.
 */
public final class WritePacer {
  /** From this share of the memory on, writes are paced, and flushes no longer pause. */
  static final double PACED_MEMORY = 0.7;

  private static final double FREE_MEMORY_SECONDS = 2;

  /** A table with few writes has not filled the memory, and should not wait. */
  private static final double LEAST_MEMORY_SHARE = 1.0 / 64;

  /**
   * Writes that take this long to fill the memtables cause no backlog. It then comes from requested
   * flushes of a few rows, whose merges are slow in bytes.
   */
  private static final double HARMLESS_SECONDS = 1_000;

  /** This rate fills small memtables much sooner, so it ends at the largest backlog. */
  private static final double HARMLESS_BYTES_PER_SECOND = 32 << 10;

  /** Coordinators refuse at half of this wait, so a replica refuses only if it is the odd one. */
  private static final long REFUSED_WAIT_NANOS = 2 * WriteThrottle.LONGEST_NANOS;

  private final Clock clock;
  private final TableFiles files;
  private final EngineShards shards;
  private final Compaction compaction;
  private final MemtableMemory memory;
  private final CommitLog log;
  private final long pacedMemoryBytes;

  /**
   * The pace of a table.
   *
   * @param waitedNanos the sum of the waits of its writes, since the start of the node
   * @param cause of the last wait
   */
  public record Status(UUID tableId, int backlog, long waitedNanos, Cause cause) {}

  WritePacer(
      Clock clock,
      TableFiles files,
      EngineShards shards,
      Compaction compaction,
      MemtableMemory memory,
      CommitLog log) {
    this.log = log;
    this.clock = clock;
    this.files = files;
    this.shards = shards;
    this.compaction = compaction;
    this.memory = memory;
    this.pacedMemoryBytes = (long) (PACED_MEMORY * memory.limitBytes());
  }

  /** Returns whether writes to any table may have to wait. */
  public boolean isPacing() {
    return isDiskBehind() || memory.usedBytes() > pacedMemoryBytes;
  }

  /** Returns whether compaction or the commit log cannot keep up. */
  public boolean isDiskBehind() {
    return compaction.pacedTables() > 0 || log.lagNanos() > 0;
  }

  /** Returns whether any table {@linkplain Backlog#isFarBehind is far behind}. */
  public boolean isFarBehind() {
    return compaction.pacedTables() > 0
        && files.tables().values().stream()
            .map(Table::backlogOfWrites)
            .anyMatch(Backlog::isFarBehind);
  }

  private long mergedBytesPerSecond() {
    return compaction.mergedBytesPerSecond();
  }

  /** Pays for bytes that a table gets, and returns the wait of their writer. Called on a shard. */
  public long pay(UUID tableId, long bytes, boolean isBatch) {
    TableShard table = isPacing() ? ofThisShard(tableId) : null;
    if (table == null) {
      return 0;
    }
    WriteThrottle throttle = table.table.throttle();
    throttle.count(log.lagNanos(), Cause.COMMIT_LOG);
    Rate rate = rate(table, isBatch);
    return rate == null ? 0 : throttle.pay(bytes, isBatch, rate, clock.nanos());
  }

  /**
   * Like {@link #pay}, for hints and repairs. Beside clients, they slow down with any backlog.
   * Otherwise they would raise it until the clients are paced too.
   */
  public long payBackground(UUID tableId, long bytes) {
    long waitNanos = pay(tableId, bytes, true);
    Table table = files.tables().get(tableId);
    if (table == null || mergedBytesPerSecond() == 0 || !files.pacer().isYielding()) {
      return waitNanos;
    }
    Backlog backlog = table.backlog();
    boolean isMerged = backlog.runs() <= Backlog.PACED || backlog.pacesWrites();
    return backlog.runs() > 0 && isMerged
        ? Math.max(
            waitNanos, table.throttle().payBackground(bytes, rateOfMerges(backlog), clock.nanos()))
        : waitNanos;
  }

  private double rateOfMerges(Backlog backlog) {
    double harmless = memory.limitBytes() / HARMLESS_SECONDS;
    if (backlog.runs() <= Backlog.SHARED_REFUSED) {
      harmless = Math.max(harmless, HARMLESS_BYTES_PER_SECOND);
    }
    return Math.max(harmless, mergedBytesPerSecond() * backlog.rateFactor())
        / Math.max(1, compaction.pacedTables());
  }

  private @Nullable Rate rate(TableShard table, boolean isBatch) {
    Backlog backlog = isBatch ? table.table.backlog() : table.table.backlogOfWrites();
    double ofMerges = Double.POSITIVE_INFINITY;
    if (backlog.pacesWrites() && mergedBytesPerSecond() > 0) {
      ofMerges = rateOfMerges(backlog);
    }
    long usedBytes = memory.usedBytes();
    if (usedBytes > pacedMemoryBytes) {
      double share = Math.max(LEAST_MEMORY_SHARE, shareOfMemory(table));
      double ofMemory = Math.max(1, memory.limitBytes() - usedBytes) * share / FREE_MEMORY_SECONDS;
      if (ofMemory < ofMerges) {
        return new Rate(ofMemory, Cause.FLUSH, refuses(backlog));
      }
    }
    Cause cause = backlog.isOfGarbage() ? Cause.GARBAGE : Cause.COMPACTION;
    return Double.isInfinite(ofMerges) ? null : new Rate(ofMerges, cause, refuses(backlog));
  }

  private @Nullable TableShard ofThisShard(UUID tableId) {
    return shards.get(shards.threads().currentOrFirst().index()).table(tableId);
  }

  /** Returns the share that a table has of the used memory. */
  private double shareOfMemory(TableShard table) {
    return (double) table.flush.memory.usedBytes() / Math.max(1, memory.usedBytes());
  }

  private static boolean refuses(Backlog backlog) {
    return backlog.pacesWrites() && backlog.runs() > Backlog.REFUSED;
  }

  /**
   * Returns the wait of the next write to a table. It is above {@link WriteThrottle#LONGEST_NANOS}
   * only if delays have not slowed the clients down, so that writes have to be refused.
   *
   * <p>A wait passes only with time, also after the pacing has ended. Coordinators count down the
   * waits that they were told. If this replica let clients run ahead meanwhile, the next slower one
   * would fall behind, and a coordinator would take both for behind.
   */
  public long waitNanos(UUID tableId, boolean isBatch) {
    Table table = files.tables().get(tableId);
    if (table == null) {
      return 0;
    }
    long lagNanos = Math.min(log.lagNanos(), WriteThrottle.LONGEST_NANOS);
    long waitNanos = Math.max(lagNanos, table.throttle().waitNanos(isBatch, clock.nanos()));
    return refuses(table.backlogOfWrites())
        ? waitNanos
        : Math.min(waitNanos, WriteThrottle.LONGEST_NANOS);
  }

  /**
   * Returns the wait of an ordinary write that also goes to a shared table, as Paxos writes to its
   * registers. The shared table adds at most the longest delay. So coordinators refuse nothing
   * because of it.
   */
  public long waitOfBothNanos(UUID tableId, UUID sharedId) {
    long sharedNanos = Math.min(waitNanos(sharedId, false), WriteThrottle.LONGEST_NANOS);
    return Math.max(waitNanos(tableId, false), sharedNanos);
  }

  /**
   * Returns whether the write of a client should be refused. Behind a long lag of the commit log,
   * it would time out, and its coordinator would never learn that it has to wait.
   */
  public boolean refusesClient(UUID tableId, boolean isBatch) {
    return Math.max(log.lagNanos(), waitNanos(tableId, isBatch)) > REFUSED_WAIT_NANOS;
  }

  /**
   * The same for hints and repairs. Refused writes come back as hints, from all nodes at once. No
   * delay slows so many senders down enough. Those of the table that fills the memtables must leave
   * the rest of the memory to clients.
   */
  public boolean refusesBackground(UUID tableId) {
    Table table = files.tables().get(tableId);
    if (table == null) {
      return false;
    }
    TableShard own = memory.usedBytes() > pacedMemoryBytes ? ofThisShard(tableId) : null;
    boolean fillsMemory = own != null && shareOfMemory(own) > 0.5;
    return fillsMemory
        ? table.throttle().waitNanos(true, clock.nanos()) > REFUSED_WAIT_NANOS
        : table.backlog().runs() > Backlog.SLOWEST && waitNanos(tableId, true) > REFUSED_WAIT_NANOS;
  }

  /**
   * Like {@link #refusesClient}, for a write of {@link #waitOfBothNanos}. Up to {@link
   * Backlog#SLOWEST}, a refusal would cost a round of Paxos, and the row would be taken as a hint.
   */
  public boolean refusesEither(UUID tableId, UUID sharedId) {
    return log.lagNanos() > REFUSED_WAIT_NANOS
        || refusesAbove(tableId, Backlog.SLOWEST)
        || refusesAbove(sharedId, Backlog.SHARED_REFUSED);
  }

  private boolean refusesAbove(UUID tableId, int runs) {
    Table table = refusesClient(tableId, false) ? files.tables().get(tableId) : null;
    return table != null && table.backlogOfWrites().runs() > runs;
  }

  /** Returns the pace of a table; null if there is no such table. */
  public @Nullable Status status(UUID tableId) {
    Table table = files.tables().get(tableId);
    return table == null
        ? null
        : new Status(
            tableId,
            table.backlog().runs(),
            table.throttle().waitedNanos(),
            table.throttle().cause());
  }
}
