package io.quorate.metadata.codec;

import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.backup.BackupState;
import io.quorate.metadata.backup.Restore;
import io.quorate.metadata.feed.ChangeFeeds;
import io.quorate.metadata.feed.PastRings;
import io.quorate.metadata.repair.RepairRounds;
import io.quorate.metadata.retired.LastAccess;
import io.quorate.metadata.retired.RetiredTables;
import io.quorate.metadata.ring.JoiningNode;
import io.quorate.metadata.ring.MissedRanges;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.ring.Topology;
import io.quorate.metadata.ring.Transition;
import io.quorate.metadata.roles.Grants;
import io.quorate.metadata.roles.Roles;
import io.quorate.metadata.roles.Seal;
import io.quorate.metadata.schema.KeyspaceMetadata;
import io.quorate.metadata.schema.Persistent;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.metadata.settings.ClusterSettings;
import io.quorate.metadata.transactions.TransactionState;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** The parts of {@link ClusterMetadata}, in the order in which a snapshot has them. */
record StoredMetadata(
    long epoch,
    long schemaEpoch,
    long ownershipEpoch,
    SortedMap<String, KeyspaceMetadata> keyspaces,
    SortedMap<UUID, NodeInfo> nodes,
    SortedSet<UUID> removed,
    List<Transition> transitions,
    int version,
    SortedMap<UUID, Long> truncations,
    RepairRounds rounds,
    Roles roles,
    SortedMap<UUID, Long> lifetimeLimits,
    SortedMap<UUID, JoiningNode> joiningNodes,
    MissedRanges missed,
    ClusterSettings settings,
    BackupState backups,
    TransactionState transactions,
    @Nullable Restore restore,
    Feeds feeds,
    PastRings rings,
    @Nullable UUID clusterId,
    @Nullable Seal seal,
    Grants grants,
    RetiredTables retired) {

  /** The {@link ChangeFeeds} without their rings. */
  record Feeds(
      long fence, SortedMap<UUID, ChangeFeeds.Feed> byTable, SortedMap<String, Integer> removed) {
    static Feeds of(ChangeFeeds feeds) {
      return new Feeds(feeds.fence(), feeds.byTable(), feeds.removed());
    }
  }

  static Codec<StoredMetadata> declare(Layouts all) {
    SortedMap<?, ?> none = Collections.emptySortedMap();
    all.bare(Feeds.class, Grants.Grant.class, Grants.class);
    all.record(Seal.class).closed();
    all.record(LastAccess.class).section(1, "masked", null).section(2, "successor", null).closed();
    all.add(
        MissedRanges.class,
        new ListCodec<>(all.of(MissedRanges.Missed.class))
            .standingFor(MissedRanges::all, MissedRanges::new));
    return all.record(StoredMetadata.class)
        .section(1, "keyspaces", none)
        .section(2, "nodes", none)
        .section(3, "removed", Collections.emptySortedSet())
        .section(4, "transitions", List.of())
        .section(5, "version", 0)
        .with("version", VersionCodec.of(all))
        .section(6, "truncations", none)
        .section(7, "rounds", RepairRounds.NONE)
        .section(8, "roles", Roles.NONE)
        .section(9, "lifetimeLimits", none)
        .section(10, "joiningNodes", none)
        .section(11, "missed", MissedRanges.NONE)
        .section(12, "settings", ClusterSettings.NONE)
        .section(13, "backups", BackupState.NONE)
        .section(14, "transactions", TransactionState.NONE)
        .section(15, "restore", null)
        .section(16, "feeds", Feeds.of(ChangeFeeds.NONE))
        .section(17, "rings", PastRings.NONE)
        .section(18, "clusterId", null)
        .section(19, "seal", null)
        .section(20, "grants", Grants.NONE)
        .section(21, "retired", RetiredTables.NONE)
        .closed();
  }

  /** Returns the form for a snapshot, which has the truncations beside the keyspaces. */
  static StoredMetadata whole(ClusterMetadata metadata) {
    SortedMap<UUID, Long> truncations = new TreeMap<>();
    metadata.keyspaces().forEach(keyspace -> truncations.putAll(keyspace.truncations()));
    return of(metadata, truncations);
  }

  /** Returns the form for a difference, which has the truncations in the keyspaces. */
  static StoredMetadata parts(ClusterMetadata metadata) {
    return of(metadata, Collections.emptySortedMap());
  }

  private static StoredMetadata of(ClusterMetadata metadata, SortedMap<UUID, Long> truncations) {
    Topology topology = metadata.topology();
    return new StoredMetadata(
        metadata.epoch(),
        metadata.schemaEpoch(),
        topology.ownershipEpoch(),
        metadata.keyspacesByName(),
        topology.nodes(),
        topology.removed(),
        topology.transitions(),
        metadata.version(),
        truncations,
        metadata.repairRounds(),
        metadata.roles(),
        metadata.lifetimeLimits(),
        topology.joiningNodes(),
        topology.missed(),
        metadata.settings(),
        metadata.backups(),
        metadata.transactions(),
        metadata.restore(),
        Feeds.of(metadata.feeds()),
        metadata.feeds().rings(),
        metadata.clusterId(),
        metadata.seal(),
        metadata.grants(),
        metadata.retired());
  }

  /**
   * @param earlier the metadata whose unchanged parts keep their identity
   */
  ClusterMetadata restored(ClusterMetadata earlier) {
    Topology topology =
        new Topology(nodes, transitions, joiningNodes, missed, ownershipEpoch, removed);
    ChangeFeeds allFeeds = new ChangeFeeds(feeds.byTable, feeds.fence, feeds.removed, rings);
    return earlier.at(
        epoch,
        draft -> {
          draft.schemaEpoch = schemaEpoch;
          draft.version = version;
          draft.keyspaces =
              truncations.isEmpty()
                  ? keyspaces
                  : Persistent.updated(keyspaces, (_, it) -> truncated(it));
          draft.topology = topology.equals(draft.topology) ? draft.topology : topology;
          draft.repairRounds = rounds;
          draft.roles = roles;
          draft.settings = settings;
          draft.backups = backups;
          draft.transactions = transactions;
          draft.feeds = allFeeds.equals(draft.feeds) ? draft.feeds : allFeeds;
          draft.restore = restore;
          draft.clusterId = clusterId;
          draft.seal = seal;
          draft.grants = grants;
          draft.retired = retired;
          draft.lifetimeLimits = lifetimeLimits;
        });
  }

  private KeyspaceMetadata truncated(KeyspaceMetadata keyspace) {
    SortedMap<UUID, Long> own = new TreeMap<>();
    for (TableMetadata table : keyspace.tables().values()) {
      Long truncatedAt = truncations.get(table.id());
      if (truncatedAt != null) {
        own.put(table.id(), truncatedAt);
      }
    }
    return keyspace.withTruncations(own);
  }
}
