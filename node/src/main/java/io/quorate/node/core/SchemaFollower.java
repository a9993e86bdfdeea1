package io.quorate.node.core;

import io.quorate.coordinator.clock.CheckedClock;
import io.quorate.coordinator.index.ColumnIndex;
import io.quorate.coordinator.index.ViewIndex;
import io.quorate.environment.Backoff;
import io.quorate.environment.Callback;
import io.quorate.environment.Countdown;
import io.quorate.environment.Done;
import io.quorate.environment.Procedure;
import io.quorate.environment.Randomness;
import io.quorate.environment.Shard;
import io.quorate.environment.steps.IrreversibleStep;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.backup.Restore;
import io.quorate.metadata.retired.Removal.Kind;
import io.quorate.metadata.schema.KeyspaceMetadata;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.metadata.schema.TableMetadata.DroppedColumn;
import io.quorate.metadata.settings.ClusterVersion;
import io.quorate.node.config.NodeConfig;
import io.quorate.node.config.NodeSettings;
import io.quorate.sstable.StorageEngine;
import io.quorate.sstable.index.SecondaryIndex;
import io.quorate.sstable.row.ErasedCells;
import io.quorate.sstable.snapshot.AutoSnapshots;
import io.quorate.sstable.strategy.CompactionSettings;
import io.quorate.sstable.table.CompressionSettings;
import io.quorate.sstable.table.TableSettings;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates, alters, truncates and drops the tables of the storage engine according to the metadata.
 * Called with each new version before requests can see it. Owned by the first shard.
 */
final class SchemaFollower implements RaftMetadataRing.Preparation {
  private static final Logger log = LoggerFactory.getLogger(SchemaFollower.class);
  private static final long POLL_NANOS = 50_000_000;

  private final StorageEngine engine;
  private final Shard shard;
  private final Backoff backoff;
  private final NodeSettings settings;
  private final CheckedClock clock;
  private final UUID hostId;

  /** The metadata that were applied last. */
  private ClusterMetadata known = ClusterMetadata.EMPTY;

  /** The truncations and drops since then, in their order. */
  private final List<TableRemoval> removals = new ArrayList<>();

  /** The dropped tables that the engine still has. Changed on any thread. */
  private final Set<UUID> dropping = ConcurrentHashMap.newKeySet();

  private boolean hasRecovered;

  /** The cells of dropped columns that no undo can bring back, by table. Read on any thread. */
  private volatile Map<UUID, ErasedCells> erased = Map.of();

  /** The auto snapshot that a restore reads; empty for none. */
  private String restoredSnapshot = "";

  SchemaFollower(
      StorageEngine engine,
      Shard shard,
      Randomness random,
      NodeSettings settings,
      CheckedClock clock,
      UUID hostId) {
    this.engine = engine;
    this.shard = shard;
    this.backoff = Backoff.afterFailure(random);
    this.settings = settings;
    this.clock = clock;
    this.hostId = hostId;
    engine.eraseCells(table -> erased.getOrDefault(table, ErasedCells.NONE));
  }

  @Override
  public void ordered(ClusterMetadata before, ClusterMetadata after) {
    removals.addAll(TableRemoval.between(before, after));
    Restore restore = after.restore();
    boolean isRead = restore != null && restore.isRunning() && restore.request().isOfAutoSnapshot();
    restoredSnapshot = restore != null && isRead ? restore.request().backup() : "";
    if (hasRecovered || isRead) { // a start replays metadata from before the restore
      engine.autoSnapshots().exempt(restoredSnapshot);
    }
  }

  /**
   * Applies the changes to the engine's tables.
   *
   * @param ready called on any thread when new tables can be used and truncated ones are empty;
   *     tables are dropped later
   */
  @Override
  public void prepare(ClusterMetadata next, Runnable ready) {
    Predicate<TableRemoval> isDue = one -> one.epoch() <= next.epoch(); // not those after a cut
    List<TableRemoval> due = removals.stream().filter(isDue).toList();
    if (!removals.removeIf(isDue)) {
      followTables(next, ready);
      return;
    }
    List<TableRemoval> drops = ofKind(due, Kind.DROP);
    List<TableRemoval> truncations = ofKind(due, Kind.TRUNCATION);
    drops.forEach(one -> dropping.addAll(one.tableIds()));
    boolean isReplayed = !hasRecovered;
    if (!isReplayed) { // the snapshot of an old drop may have expired
      ofKind(due, Kind.COLUMNS).forEach(one -> snapshot(one, false).start(shard));
    }
    Procedure.steps()
        .forEach(
            truncations,
            one ->
                snapshot(one, isReplayed)
                    .await(done -> truncate(one.tableIds().getFirst(), one.epoch(), done)))
        .await(done -> followTables(next, done))
        .run(
            () -> drops.forEach(one -> snapshot(one, isReplayed).run(() -> drop(one)).start(shard)))
        .run(ready)
        .start(shard);
  }

  private static List<TableRemoval> ofKind(List<TableRemoval> all, Kind kind) {
    return all.stream().filter(one -> one.kind() == kind).toList();
  }

  /** Before the recovery, the setting that switches snapshots off may be an outdated one. */
  private Procedure snapshot(TableRemoval removal, boolean isReplayed) {
    NodeConfig config = settings.current();
    AutoSnapshots.Request request =
        removal.snapshot(hostId, config.clusterName(), clock, isReplayed);
    return request == null || (config.storage().autoSnapshotMillis() == 0 && !isReplayed)
        ? Procedure.NOTHING
        : Procedure.steps().await(done -> engine.autoSnapshots().create(request, done));
  }

  /** A drop comes late. It must not hit a table that the metadata have again, with the same id. */
  private void drop(TableRemoval removal) {
    for (UUID id : removal.tableIds()) {
      if (known.table(id) == null) {
        IrreversibleStep.DROP_TABLE.reached();
        engine.dropTable(id, logging("dropping", id, () -> dropping.remove(id)));
      } else {
        dropping.remove(id);
      }
    }
  }

  @Override
  public void whenComplete(Runnable then) {
    List<UUID> awaited = List.copyOf(dropping);
    Procedure.steps()
        .until(() -> Collections.disjoint(dropping, awaited), POLL_NANOS)
        .run(then)
        .start(shard);
  }

  private void followTables(ClusterMetadata next, Runnable ready) {
    Countdown oneReady =
        new Countdown(
            1,
            () -> {
              engine.archive().useEpoch(next.epoch());
              ready.run();
            });
    for (KeyspaceMetadata keyspace : next.storedKeyspaces()) {
      if (!isKnown(keyspace) || changesAnalysis(next)) {
        for (TableMetadata table : keyspace.tables().values()) {
          follow(next, keyspace, table, oneReady);
        }
      }
    }
    boolean isSameSchema =
        next.schemaEpoch() == known.schemaEpoch() && next.retired().equals(known.retired());
    known = next;
    if (hasRecovered && !isSameSchema) {
      findErasedCells();
    }
    oneReady.run();
  }

  /** A start begins with old metadata, which may lack the restore of a column. So it waits. */
  private void findErasedCells() {
    Map<UUID, ErasedCells> found = new HashMap<>();
    for (KeyspaceMetadata keyspace : known.keyspaces()) {
      for (TableMetadata table : keyspace.tables().values()) {
        Map<Integer, Long> upToMicros = new HashMap<>();
        for (DroppedColumn drop : table.dropped()) {
          if (!known.retired().mayGetColumn(table, drop.column().name())) {
            upToMicros.put(drop.column().id(), drop.droppedAtMicros());
          }
        }
        if (!upToMicros.isEmpty()) {
          found.put(table.id(), new ErasedCells(upToMicros));
        }
      }
    }
    erased = found;
  }

  /**
   * Applies the changes of settings that a crash has kept from the manifests. This must not happen
   * earlier: a start begins with old metadata, whose settings might purge tombstones or expire auto
   * snapshots too soon.
   */
  @Override
  public void recovered() {
    hasRecovered = true;
    findErasedCells();
    engine.autoSnapshots().exempt(restoredSnapshot);
    settings.follow(
        changed -> changed.storage().autoSnapshotMillis(), engine.autoSnapshots()::expireAfter);
    for (KeyspaceMetadata keyspace : known.storedKeyspaces()) {
      for (TableMetadata table : keyspace.tables().values()) {
        UUID id = table.id();
        engine.alterTable(id, settings(keyspace, table), logging("altering", id, () -> {}));
      }
    }
  }

  /**
   * Returns whether nothing in the keyspace has changed. Unchanged keyspaces keep their identity,
   * so a change of one table does not require comparing thousands of others.
   */
  @SuppressWarnings("ReferenceEquality")
  private boolean isKnown(KeyspaceMetadata keyspace) {
    return known.storedKeyspace(keyspace.name()) == keyspace;
  }

  private void follow(
      ClusterMetadata next, KeyspaceMetadata keyspace, TableMetadata table, Countdown oneReady) {
    UUID id = table.id();
    TableMetadata before = known.table(id);
    long truncatedAt = next.truncatedAt(table);
    if (before == null) {
      oneReady.add();
      engine.createTable(
          id,
          settings(keyspace, table),
          truncatedAt,
          Callback.of(
              // The table may exist since an earlier start that missed the truncation.
              created -> useIndexes(next, table, () -> truncate(id, truncatedAt, oneReady)),
              failure -> {
                createLater(id, failure);
                oneReady.run();
              }));
      return;
    }
    if (known.isNamed(id) && !next.isNamed(id)) {
      engine.flush(id, Callback.ended(() -> {})); // frees the memory. The log has the rows anyway
    }
    if (truncatedAt > known.truncatedAt(before)) {
      // Has no effect, unless the table was created late, just after its truncation above.
      oneReady.add();
      truncate(id, truncatedAt, oneReady);
    }
    if ((!table.equals(before) || changesAnalysis(next))
        && (hasPostings(table) || hasPostings(before))) {
      oneReady.add();
      useIndexes(next, table, oneReady);
    }
    KeyspaceMetadata keyspaceBefore =
        Objects.requireNonNull(known.storedKeyspace(before.keyspace()), "a table has a keyspace");
    boolean sameLog =
        keyspace.durableWrites() == keyspaceBefore.durableWrites()
            && keyspace.commitLogSync() == keyspaceBefore.commitLogSync();
    if (table.equals(before) && sameLog) {
      return;
    }
    TableSettings wanted = settings(keyspace, table);
    if (!wanted.equals(settings(keyspaceBefore, before))) {
      engine.alterTable(id, wanted, logging("altering", id, () -> {}));
    }
  }

  /**
   * Tries to create a table again after a pause. Until it exists, this node refuses requests for
   * it, but publishes new metadata: other tables are not affected.
   */
  private void createLater(UUID id, IOException failure) {
    log.error(
        "cannot create table {}; retrying: {}. Check the space and the permissions of the"
            + " data directory",
        id,
        failure.getMessage());
    shard.schedule(backoff.nextNanos(), () -> createAgain(id));
  }

  private void createAgain(UUID id) {
    TableMetadata table = known.table(id);
    KeyspaceMetadata keyspace = table == null ? null : known.storedKeyspace(table.keyspace());
    if (table == null || keyspace == null) {
      return; // the table was dropped
    }
    // Requests can use the table at once, so it must not be truncated after its creation.
    engine.createTable(
        id,
        settings(keyspace, table),
        known.truncatedAt(table),
        Callback.of(
            created -> shard.execute(() -> createdLate(id)), again -> createLater(id, again)));
  }

  private void createdLate(UUID id) {
    TableMetadata table = known.table(id);
    if (table != null) {
      useIndexes(known, table, () -> log.info("table {} is created now", id));
    }
  }

  /** Returns whether some indexes of text get other terms, so that they are built again. */
  private boolean changesAnalysis(ClusterMetadata next) {
    return next.has(ClusterVersion.LUCENE_ANALYSIS) != known.has(ClusterVersion.LUCENE_ANALYSIS);
  }

  private static boolean hasPostings(TableMetadata table) {
    return !table.indexes().isEmpty() || !table.views().isEmpty();
  }

  private void useIndexes(ClusterMetadata metadata, TableMetadata table, Runnable done) {
    engine.useIndexes(
        table.id(),
        Stream.<SecondaryIndex>concat(
                ColumnIndex.of(table).stream().map(index -> index.in(metadata)),
                ViewIndex.of(table).stream())
            .distinct()
            .toList(),
        logging("indexing", table.id(), done));
  }

  /**
   * Truncates a table and retries until it succeeds. Until then this node does not publish the new
   * metadata, since no earlier row may be read with them. A table that could not be created has no
   * rows.
   */
  private void truncate(UUID id, long epoch, Runnable done) {
    if (epoch == 0) {
      done.run();
      return;
    }
    engine.truncate(
        id,
        epoch,
        Callback.of(
            truncated -> done.run(),
            failure -> {
              // Checked only now, because the table may have been about to be created before.
              if (!engine.tableIds().contains(id)) {
                done.run();
                return;
              }
              log.error(
                  "cannot truncate table {}; retrying: {}. Check the space and the"
                      + " permissions of the data directory",
                  id,
                  failure.getMessage());
              shard.schedule(backoff.nextNanos(), () -> truncate(id, epoch, done));
            }));
  }

  /** Logs a failure. Other tables are not affected. */
  private static Callback<Done, IOException> logging(String what, UUID table, Runnable then) {
    return Callback.of(
        done -> then.run(),
        failure -> {
          log.error(
              "{} table {} in the storage engine failed: {}. Check the space and the"
                  + " permissions of the data directory, and restart this node",
              what,
              table,
              failure.getMessage());
          then.run();
        });
  }

  private static TableSettings settings(KeyspaceMetadata keyspace, TableMetadata table) {
    CompressionSettings compression = CompressionSettings.of(table.options().compression());
    return new TableSettings(
        table.options().bloomFilterFpChance(),
        compression.compression(),
        compression.allowsStrong(),
        compression.blockBytes(),
        table.options().gcGraceSeconds(),
        keyspace.durableWrites(),
        keyspace.commitLogSync(),
        new CompactionSettings(table.options().compaction()));
  }
}
