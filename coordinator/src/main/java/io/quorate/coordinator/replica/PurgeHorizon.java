package io.quorate.coordinator.replica;

import io.quorate.coordinator.clock.CheckedClock;
import io.quorate.environment.Shards;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.repair.RepairRounds;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.schema.InternalTable;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.sstable.row.Purge;
import io.quorate.sstable.row.TokenRange;
import io.quorate.sstable.snapshot.SnapshotManifest;
import io.quorate.sstable.strategy.CompactionSettings;
import io.quorate.sstable.table.PurgeRule;
import io.quorate.sstable.table.TableSettings;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Lets compaction purge the tombstones that all replicas have according to the {@link
 * RepairRounds}. Both the time of the deletion and the timestamp of the tombstone must be old
 * enough. So a tombstone with a timestamp in the future is kept until older writes have reached all
 * replicas.
 *
 * <p>An absent replica may lack recent writes, and may have the older values that they cover. So a
 * tombstone or an expired value is purged during an absence only if it was written before ({@link
 * Purge.Lag}).
 *
 * <p>A range that has moved is treated in the same way, until its new replicas have been compared.
 *
 * <p>So is a table while it waits for hints and logged batches ({@code HintWait}).
 *
 * <p>So is a table with data from an import, a retired table, and one that an undo may fill.
 *
 * <p>A table also keeps its tombstones for its {@code gc_grace_seconds}, against clients that send
 * an old write again.
 *
 * <p>Internal tables, and tables with {@code only_purge_repaired_tombstones = false}, purge
 * tombstones by their age instead.
 *
 * <p>Safe for concurrent use.
 */
public final class PurgeHorizon implements PurgeRule {
  private final UUID hostId;
  private final Shards shards;
  private final CheckedClock clock;
  private final FutureHorizon future;
  private final boolean hasDefaultGrace;

  private volatile long storedFence;
  private volatile State state = new State(ClusterMetadata.EMPTY, new ConcurrentHashMap<>());

  /**
   * @param leastSeconds the least horizon of this node's ranges, by keyspace. Computed when needed
   */
  private record State(ClusterMetadata metadata, Map<String, Long> leastSeconds) {}

  /**
   * @param hostId the id of this node
   * @param hasDefaultGrace false in simulations that have to reach the purge within minutes
   */
  public PurgeHorizon(UUID hostId, Shards shards, CheckedClock clock, boolean hasDefaultGrace) {
    this.hasDefaultGrace = hasDefaultGrace;
    this.clock = clock;
    this.hostId = hostId;
    this.shards = shards;
    this.future = new FutureHorizon(clock, () -> state.metadata.repairRounds());
  }

  public FutureHorizon future() {
    return future;
  }

  /**
   * Uses newer metadata, with which more tombstones may be purged. A write that this node accepted
   * under the older metadata may still wait in the queue of a shard. So this method first waits
   * until all shards have completed their queues. Compactions find the write only after its sync,
   * for which {@link #fenceStored} waits.
   */
  public void metadataChanged(ClusterMetadata newer) {
    shards.afterAllTwice(() -> use(newer));
  }

  /** Returns whether {@link #fenceStored} has yet to be called for a fence. */
  public boolean awaitsStorageOf(long fence) {
    return fence > storedFence;
  }

  /**
   * Notes that this node would restart with at least this fence, and that its memtables have the
   * writes from before the fence. The horizons rise only with the fence, and purge nothing before
   * it is stored. Otherwise the node could restart with an older horizon, and apply old hints and
   * batches whose tombstones it has purged.
   */
  public synchronized void fenceStored(long fence) {
    storedFence = Math.max(storedFence, fence);
  }

  private synchronized void use(ClusterMetadata newer) {
    if (newer.epoch() > state.metadata.epoch()) {
      state = new State(newer, new ConcurrentHashMap<>());
    }
  }

  /**
   * Returns the tombstones of a row that a comparison leaves out, because a replica may have purged
   * them.
   *
   * @param replicas the replicas that must get the tombstones which they lack
   */
  public static Purge purged(
      ClusterMetadata metadata,
      TableMetadata table,
      long token,
      List<NodeInfo> replicas,
      long nowSeconds) {
    if (CompactionSettings.purgesByAge(table.options().compaction())) {
      return new Purge(Math.max(0, nowSeconds - table.options().gcGraceSeconds()), Long.MAX_VALUE);
    }
    RepairRounds rounds = metadata.repairRounds();
    List<UUID> hostIds = replicas.stream().map(NodeInfo::hostId).toList();
    return before(
        replicas.isEmpty()
            ? rounds.commonHorizonSeconds(table.id())
            : rounds.purgeableBeforeSeconds(table, token, hostIds));
  }

  /** Returns the wall time before which tombstones of a table may have been purged. */
  public static long purgedBeforeSeconds(
      ClusterMetadata metadata, TableMetadata table, long nowSeconds) {
    return CompactionSettings.purgesByAge(table.options().compaction())
        ? Math.max(0, nowSeconds - table.options().gcGraceSeconds())
        : metadata.repairRounds().horizonSeconds();
  }

  /**
   * Returns a timestamp above the tombstones that a snapshot may lack, and that may be purged
   * before another repair round has been compared; {@link Long#MIN_VALUE} if there are none.
   *
   * <p>Tombstones are purged only if all replicas had them at the start of the newest round. So a
   * later snapshot has them too, unless it lacks damaged files.
   *
   * @param isEmpty whether this node had no SSTables of the table when the import began
   */
  public static long purgedSinceSnapshot(
      ClusterMetadata metadata,
      TableMetadata table,
      SnapshotManifest.Origin origin,
      SnapshotManifest.SavedTable files,
      boolean isEmpty,
      long nowSeconds) {
    boolean isSameTable = files.id().equals(table.id());
    if (isEmpty && (!isSameTable || metadata.truncatedAt(table) > origin.epoch())) {
      return Long.MIN_VALUE; // the table was created or truncated for the import
    }
    if (CompactionSettings.purgesByAge(table.options().compaction())) {
      return TimeUnit.SECONDS.toMicros(purgedBeforeSeconds(metadata, table, nowSeconds));
    }
    RepairRounds rounds = metadata.repairRounds();
    boolean hasAll =
        isSameTable
            && origin.epoch() >= Math.max(rounds.newest().number(), metadata.ownershipEpoch())
            && files.files().stream().noneMatch(SnapshotManifest.DataFile::missing);
    long seconds =
        Math.max(rounds.horizonSeconds(), rounds.equalSeconds() - rounds.newest().marginSeconds());
    return hasAll || seconds == 0 ? Long.MIN_VALUE : TimeUnit.SECONDS.toMicros(seconds);
  }

  /** The clocks of all nodes in a round have passed the horizon, so it is a confirmed time too. */
  @Override
  public long confirmedSeconds(long nowSeconds) {
    long horizon = state.metadata.repairRounds().horizonSeconds();
    return Math.max(clock.confirmedSeconds(), Math.min(nowSeconds, horizon));
  }

  @Override
  public Horizon horizon(UUID tableId, TableSettings settings, long nowSeconds) {
    State current = state;
    ClusterMetadata now = current.metadata;
    TableMetadata table = now.table(tableId);
    if (InternalTable.of(tableId) != null) {
      return AFTER_GRACE.horizon(tableId, settings, nowSeconds);
    }
    // A node that is starting does not know the tables yet.
    if (table == null) {
      return Horizon.of(Purge.NONE);
    }
    if (awaitsStorageOf(now.repairRounds().fence())) {
      return Horizon.of(Purge.NONE);
    }
    // The doubt ends with newer metadata, which may have come just now.
    if (future.isDoubted()
        || state.metadata.repairRounds().horizonSeconds() < now.repairRounds().horizonSeconds()) {
      return Horizon.of(Purge.NONE);
    }
    RepairRounds rounds = now.repairRounds();
    String keyspace = table.keyspace();
    long common = rounds.commonHorizonSeconds(tableId);
    long least =
        Math.min(
            common, current.leastSeconds.computeIfAbsent(keyspace, it -> leastSeconds(now, it)));
    int grace =
        hasDefaultGrace || table.options().namesGrace() ? table.options().gcGraceSeconds() : 0;
    long keptSince = grace == 0 ? Long.MAX_VALUE : nowSeconds - grace;
    if (!now.isNamed(tableId) || now.retired().mayGetRows(table)) {
      return Horizon.of(duringAbsence(rounds, 0, keptSince));
    }
    boolean isHeld = rounds.awaitsImport(tableId, least);
    Horizon byAge =
        settings.compaction().purgesByAge()
            ? AFTER_GRACE.horizon(tableId, settings, nowSeconds)
            : null;
    if (!isHeld && byAge != null) {
      return byAge;
    }
    if (!isHeld && least == rounds.horizonSeconds() && grace == 0) {
      return Horizon.of(before(rounds.horizonSeconds()));
    }
    Purge everywhere = duringAbsence(rounds, isHeld ? 0 : least, keptSince);
    return new Horizon() {
      @Override
      public Purge at(long token) {
        long seconds =
            least == common ? least : Math.min(common, horizonSeconds(now, keyspace, token));
        if (rounds.awaitsImport(tableId, seconds)) {
          return everywhere;
        }
        return byAge != null ? byAge.at(token) : duringAbsence(rounds, seconds, keptSince);
      }

      @Override
      public Purge everywhere() {
        return everywhere;
      }
    };
  }

  /** Returns the least horizon of the ranges that this node holds. */
  private long leastSeconds(ClusterMetadata metadata, String keyspace) {
    RepairRounds rounds = metadata.repairRounds();
    long least = rounds.commonHorizonSeconds();
    if (rounds.absences().isEmpty() && rounds.held().isEmpty()) {
      return least;
    }
    for (TokenRange owned : metadata.placement().ownedTokens(hostId, keyspace)) {
      for (TokenRange range : metadata.rangesOfOneHorizon(keyspace, owned)) {
        least = Math.min(least, horizonSeconds(metadata, keyspace, range.first()));
      }
    }
    return least;
  }

  private static long horizonSeconds(ClusterMetadata metadata, String keyspace, long token) {
    return metadata
        .repairRounds()
        .purgeableBeforeSeconds(keyspace, token, metadata.placement().holders(keyspace, token));
  }

  /**
   * @param received all holders have the tombstones from before this wall time
   * @param keptSince the start of the grace period. A client that may repeat its writes since then
   *     needs the same tombstones as an absent replica
   */
  private static Purge duringAbsence(RepairRounds rounds, long received, long keptSince) {
    return before(rounds.horizonSeconds()).with(new Purge.Lag(Math.min(received, keptSince)));
  }

  private static Purge before(long seconds) {
    return new Purge(seconds, TimeUnit.SECONDS.toMicros(seconds));
  }
}
