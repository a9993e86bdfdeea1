package io.quorate.metadata;

import io.quorate.environment.NodeAddress;
import io.quorate.metadata.backup.BackupState;
import io.quorate.metadata.backup.Restore;
import io.quorate.metadata.feed.ChangeFeeds;
import io.quorate.metadata.feed.PastRings;
import io.quorate.metadata.repair.HeldRanges;
import io.quorate.metadata.repair.RepairRounds;
import io.quorate.metadata.retired.Removal;
import io.quorate.metadata.retired.RetiredTables;
import io.quorate.metadata.retired.StoredKeyspaces;
import io.quorate.metadata.ring.CanaryTable;
import io.quorate.metadata.ring.JoiningNode;
import io.quorate.metadata.ring.MissedRanges;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.ring.Ownership;
import io.quorate.metadata.ring.Placement;
import io.quorate.metadata.ring.TokenRing;
import io.quorate.metadata.ring.Topology;
import io.quorate.metadata.ring.Transition;
import io.quorate.metadata.roles.Grants;
import io.quorate.metadata.roles.Roles;
import io.quorate.metadata.roles.Seal;
import io.quorate.metadata.schema.KeyspaceMetadata;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.metadata.settings.ClusterSettings;
import io.quorate.metadata.settings.ClusterVersion;
import io.quorate.metadata.transactions.TransactionPause;
import io.quorate.metadata.transactions.TransactionState;
import io.quorate.sstable.row.TokenRange;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Schema, roles, settings, nodes and ownership at one epoch. Immutable: a change returns a new
 * value, so readers see either the old or the new one. The epoch grows by one with each change that
 * takes effect.
 */
public final class ClusterMetadata {
  /** The metadata of a node that has not contacted any other yet. */
  public static final ClusterMetadata EMPTY = new Draft().build(0);

  private final long epoch;
  private final long schemaEpoch;
  private final SortedMap<String, KeyspaceMetadata> keyspaces;
  private final Topology topology;
  private final int version;
  private final RepairRounds repairRounds;
  private final Roles roles;
  private final ClusterSettings settings;
  private final BackupState backups;
  private final TransactionState transactions;
  private final ChangeFeeds feeds;
  private final @Nullable Restore restore;
  private final @Nullable UUID clusterId;
  private final @Nullable Seal seal;
  private final Grants grants;
  private final RetiredTables retired;
  private final StoredKeyspaces stored;
  private final SortedMap<UUID, Long> lifetimeLimits;
  private final UUID schemaVersion;

  /** Computed at the first use, so that a replay of many changes does not compute it for each. */
  private volatile @Nullable TablesById tablesById;

  /** The ownership before each change of {@link PastRings}. Computed at the first use. */
  private volatile @Nullable List<Ownership> pastOwners;

  private final Placement placement;

  /**
   * @param before the previous value, whose ownership is reused if it is the same
   */
  @SuppressWarnings("ReferenceEquality") // an unchanged part keeps its identity
  private ClusterMetadata(@Nullable ClusterMetadata before, long epoch, Draft draft) {
    this.epoch = epoch;
    this.repairRounds = draft.repairRounds;
    this.roles = draft.roles;
    this.settings = draft.settings;
    this.backups = draft.backups;
    this.transactions = draft.transactions;
    this.feeds = draft.feeds;
    this.restore = draft.restore;
    this.clusterId = draft.clusterId;
    this.seal = draft.seal;
    this.grants = draft.grants;
    this.retired = draft.retired;
    this.lifetimeLimits = draft.lifetimeLimits;
    this.version = draft.version;
    this.schemaEpoch = draft.schemaEpoch;
    this.keyspaces = Collections.unmodifiableSortedMap(draft.keyspaces);
    this.topology = draft.topology;

    this.schemaVersion =
        UUID.nameUUIDFromBytes(("schema " + schemaEpoch).getBytes(StandardCharsets.UTF_8));
    StoredKeyspaces earlier = before == null ? StoredKeyspaces.NONE : before.stored;
    boolean isSame = before != null && before.keyspaces == keyspaces && before.retired == retired;
    this.stored = isSame ? earlier : earlier.of(keyspaces, retired);
    this.placement =
        new Placement(before == null ? null : before.placement, topology, stored.byName());
  }

  /** The parts of a new value. They begin as those of {@link #EMPTY}. Not thread-safe. */
  public static final class Draft {
    /** The epoch of the last schema change. */
    public long schemaEpoch;

    /** The number of the {@link ClusterVersion}. */
    public int version;

    public SortedMap<String, KeyspaceMetadata> keyspaces = new TreeMap<>();
    public Topology topology = Topology.EMPTY;
    public RepairRounds repairRounds = RepairRounds.NONE;
    public Roles roles = Roles.NONE;
    public ClusterSettings settings = ClusterSettings.NONE;
    public BackupState backups = BackupState.NONE;
    public TransactionState transactions = TransactionState.NONE;
    public ChangeFeeds feeds = ChangeFeeds.NONE;
    public @Nullable Restore restore;
    public @Nullable UUID clusterId;
    public @Nullable Seal seal;
    public Grants grants = Grants.NONE;
    public RetiredTables retired = RetiredTables.NONE;
    public SortedMap<UUID, Long> lifetimeLimits = Collections.emptySortedMap();

    public ClusterMetadata build(long epoch) {
      return new ClusterMetadata(null, epoch, this);
    }
  }

  /** Returns the value of the next epoch, with the parts that a change replaces. */
  public ClusterMetadata next(Consumer<Draft> change) {
    return at(epoch + 1, change);
  }

  /** As {@link #next}, for the given epoch. */
  public ClusterMetadata at(long newEpoch, Consumer<Draft> change) {
    Draft draft = new Draft();
    draft.schemaEpoch = schemaEpoch;
    draft.version = version;
    draft.keyspaces = keyspaces;
    draft.topology = topology;
    draft.repairRounds = repairRounds;
    draft.roles = roles;
    draft.settings = settings;
    draft.backups = backups;
    draft.transactions = transactions;
    draft.feeds = feeds;
    draft.restore = restore;
    draft.clusterId = clusterId;
    draft.seal = seal;
    draft.grants = grants;
    draft.retired = retired;
    draft.lifetimeLimits = lifetimeLimits;
    change.accept(draft);
    return new ClusterMetadata(this, newEpoch, draft);
  }

  public long epoch() {
    return epoch;
  }

  public long schemaEpoch() {
    return schemaEpoch;
  }

  /** Returns the schema version, which is the same on all nodes that have the same schema. */
  public UUID schemaVersion() {
    return schemaVersion;
  }

  public Collection<KeyspaceMetadata> keyspaces() {
    return keyspaces.values();
  }

  public SortedMap<String, KeyspaceMetadata> keyspacesByName() {
    return keyspaces;
  }

  public @Nullable KeyspaceMetadata keyspace(String name) {
    return keyspaces.get(name);
  }

  public @Nullable TableMetadata table(String keyspace, String table) {
    KeyspaceMetadata found = keyspaces.get(keyspace);
    return found == null ? null : found.table(table);
  }

  public RetiredTables retired() {
    return retired;
  }

  /** Returns the keyspaces with all tables that nodes store and replicate, retired ones too. */
  public Collection<KeyspaceMetadata> storedKeyspaces() {
    return stored.byName().values();
  }

  /** Returns one of the {@link #storedKeyspaces}. */
  public @Nullable KeyspaceMetadata storedKeyspace(String name) {
    return stored.byName().get(name);
  }

  /**
   * Returns a table of the {@link #storedKeyspaces} by the ID of its storage. It may be retired.
   */
  public @Nullable TableMetadata table(UUID id) {
    return tablesById().stored.get(id);
  }

  /** Returns the table of the schema that has a {@linkplain TableMetadata#publicId public ID}. */
  public @Nullable TableMetadata namedTable(UUID publicId) {
    return tablesById().named.get(publicId);
  }

  /**
   * Returns whether the ID of a storage is that of a table in the schema, and not a retired one.
   */
  public boolean isNamed(UUID id) {
    TablesById all = tablesById();
    return all.stored.containsKey(id) && !all.retired.containsKey(id);
  }

  /**
   * Returns whether a table or view of earlier metadata was truncated or dropped since. For a
   * retired table, returns whether it has expired or has got another name.
   */
  public boolean hasLost(TableMetadata earlier) {
    TableMetadata table = earlier.stored();
    TableMetadata now = table(table.id());
    return now == null
        ? !table.id().equals(CanaryTable.TABLE.id())
        : !now.name().equals(table.name()) || !now.keyspace().equals(table.keyspace());
  }

  /** Returns the statement that has retired a table; null for all other tables. */
  public @Nullable Removal retirementOf(UUID id) {
    return tablesById().retired.get(id);
  }

  private record TablesById(
      Map<UUID, TableMetadata> stored,
      Map<UUID, TableMetadata> named,
      Map<UUID, Removal> retired) {}

  private TablesById tablesById() {
    TablesById known = tablesById;
    if (known == null) {
      known = new TablesById(new HashMap<>(), new HashMap<>(), new HashMap<>());
      for (KeyspaceMetadata keyspace : storedKeyspaces()) {
        for (TableMetadata table : keyspace.tables().values()) {
          if (table(table.keyspace(), table.name()) != null) {
            known.named.put(table.publicId(), table);
          }
          known.stored.put(table.id(), table);
        }
      }
      for (Removal removal : retired.all()) {
        if (removal.keepsRows()) {
          for (TableMetadata table : removal.tables()) {
            known.retired.put(table.id(), removal);
          }
        }
      }
      tablesById = known;
    }
    return known;
  }

  /**
   * Returns the epoch of the last truncation that has emptied a table without retiring it; 0 if
   * there was none. Mutations that were planned with an earlier epoch have no effect.
   */
  public long truncatedAt(TableMetadata table) {
    KeyspaceMetadata keyspace = storedKeyspace(table.keyspace());
    return keyspace == null ? 0 : keyspace.truncations().getOrDefault(table.id(), 0L);
  }

  /** Returns the nodes that own ranges, by host ID. */
  public List<NodeInfo> nodes() {
    return placement.nodes();
  }

  /** Returns all nodes: owners of ranges, joining nodes, and witnesses. */
  public Collection<NodeInfo> members() {
    return placement.members().values();
  }

  /**
   * Returns true if no node has changed since earlier metadata. This takes constant time, and so it
   * may also return false for equal nodes.
   */
  public boolean hasSameNodes(ClusterMetadata earlier) {
    return topology.hasSameNodes(earlier.topology);
  }

  /** Returns a node or witness of the cluster; null for a joining node. */
  public @Nullable NodeInfo node(UUID hostId) {
    return topology.nodes().get(hostId);
  }

  /** Returns a node of {@link #members}. */
  public @Nullable NodeInfo member(UUID hostId) {
    return placement.members().get(hostId);
  }

  /** Returns the member that has sent a message; null for none. */
  public @Nullable NodeInfo memberAt(NodeAddress sender) {
    return sender.hostId() == null ? null : member(sender.hostId());
  }

  /** Returns the random ID of this cluster; null before its first node. */
  public @Nullable UUID clusterId() {
    return clusterId;
  }

  /** Returns the key for paging states and cursors; null until an upgrade is finalized. */
  public @Nullable Seal seal() {
    return seal;
  }

  public Grants grants() {
    return grants;
  }

  /** Returns the address of a node for a message, or its host ID if it is no member. */
  public String addressOf(UUID hostId) {
    NodeInfo node = member(hostId);
    return String.valueOf(node == null ? hostId : node.internode());
  }

  public Placement placement() {
    return placement;
  }

  /** Returns the ring of the nodes that answer reads. */
  public TokenRing ring() {
    return placement.ring();
  }

  /** See {@link Placement#replicas}. */
  public List<NodeInfo> replicas(String keyspace, long token) {
    return placement.replicas(keyspace, token);
  }

  public Topology topology() {
    return topology;
  }

  /** Returns the changes of ownership in progress, oldest first. */
  public List<Transition> transitions() {
    return topology.transitions();
  }

  /** Returns whether ownership is changing. */
  public boolean isChanging() {
    return !topology.transitions().isEmpty();
  }

  /** Returns whether the replicas of a keyspace change because its replication was altered. */
  public boolean isMoving(String keyspace) {
    return topology.alterationOf(keyspace) != null;
  }

  /** Returns a change of ownership in progress; null if there is none with this number. */
  public @Nullable Transition transition(long number) {
    return topology.transition(number);
  }

  /** Returns the change of ownership in progress that concerns a node; null if there is none. */
  public @Nullable Transition transitionOf(UUID hostId) {
    return topology.transitionOf(hostId);
  }

  /** Returns the new nodes that have not joined yet, by host ID. */
  public SortedMap<UUID, JoiningNode> joiningNodes() {
    return topology.joiningNodes();
  }

  /** Returns the ranges that moved while one of their replicas was left out. */
  public MissedRanges missed() {
    return topology.missed();
  }

  /** Returns the change of the replication of a keyspace; null if none is running. */
  public @Nullable Transition alterationOf(String keyspace) {
    return topology.alterationOf(keyspace);
  }

  /**
   * Returns the metadata as they will be when all changes of ownership in progress have completed.
   */
  public ClusterMetadata settled() {
    return at(epoch, draft -> draft.topology = topology.settled());
  }

  /**
   * Returns the epoch of the last change of replicas. Requests that were planned earlier may go to
   * the wrong nodes.
   */
  public long ownershipEpoch() {
    return topology.ownershipEpoch();
  }

  /** Returns the roles. The object stays the same until the roles change. */
  public Roles roles() {
    return roles;
  }

  /** Returns the settings of the cluster. The object stays the same until they change. */
  public ClusterSettings settings() {
    return settings;
  }

  /** Returns the backups. The object stays the same until they change. */
  public BackupState backups() {
    return backups;
  }

  /**
   * Returns the epoch of the last change of the <em>layout</em>: the schema, the truncations and
   * the replicas. The snapshots of a backup all have the same layout.
   */
  public long layoutEpoch() {
    long latest = Math.max(schemaEpoch, topology.ownershipEpoch());
    for (KeyspaceMetadata keyspace : keyspaces.values()) {
      for (long truncation : keyspace.truncations().values()) {
        latest = Math.max(latest, truncation);
      }
    }
    return latest;
  }

  /** Returns the running restore, or else the last one; null if there was none. */
  public @Nullable Restore restore() {
    return restore;
  }

  /** Returns the tables that may have intents, and the pauses of their transactions. */
  public TransactionState transactions() {
    return transactions;
  }

  /** Returns whether a backup or a {@code DROP} forbids new intents in a table now. */
  public boolean pausesTransactions(UUID table) {
    for (TransactionPause pause : transactions.pauses()) {
      if (isPausedBy(pause, table)) {
        return true;
      }
    }
    return false;
  }

  /** Returns whether a pause keeps a node out of the Paxos registers of a table now. */
  public boolean isAbsentFromPause(UUID hostId, UUID table) {
    for (TransactionPause pause : transactions.pauses()) {
      if (pause.absent().contains(hostId)
          && transactions.tables().contains(table)
          && isPausedBy(pause, table)) {
        return true;
      }
    }
    return false;
  }

  /** Returns whether a pause covers a table that has been in transactions. */
  public boolean mayHaveIntents(TransactionPause pause) {
    return transactions.tables().stream()
        .map(this::table)
        .anyMatch(table -> table != null && pause.covers(table));
  }

  private boolean isPausedBy(TransactionPause pause, UUID id) {
    TableMetadata table = table(id);
    return table != null && pause.isInForce() && pause.covers(table);
  }

  /** Returns the tables that have a change feed. Called for each write. */
  public ChangeFeeds feeds() {
    return feeds;
  }

  /**
   * Returns whether all {@link #replicas} that some tokens have had since an ownership epoch meet a
   * condition; false if they are not known. The keyspace must have had a change feed since then.
   */
  public boolean allReplicasSince(
      long since, String keyspace, TokenRange tokens, Predicate<List<NodeInfo>> condition) {
    PastRings rings = feeds.rings();
    if (since < rings.since() || !placement.reading().allReplicas(keyspace, tokens, condition)) {
      return false;
    }
    List<Ownership> past = pastOwners;
    if (past == null) {
      past = rings.ownerships(topology, keyspaces());
      pastOwners = past;
    }
    return past.stream()
        .limit(rings.changes().stream().filter(change -> change.epoch() > since).count())
        .allMatch(owners -> owners.allReplicas(keyspace, tokens, condition));
  }

  /** Returns the repair rounds, which decide when tombstones are purged. */
  public RepairRounds repairRounds() {
    return repairRounds;
  }

  /**
   * Returns the epoch from which on requests must be planned. Replicas refuse older ones: the row
   * may have other replicas now, a tombstone that deletes it may have been purged, transactions may
   * be paused, or the table may have got a change feed.
   */
  public long fence() {
    return Math.max(
        Math.max(topology.ownershipEpoch(), repairRounds.fence()),
        Math.max(transactions.fence(), feeds.fence()));
  }

  /** Returns the {@link #fence()} of one table, which its retirement raises too. */
  public long fence(UUID table) {
    Removal removal = retirementOf(table);
    return removal == null ? fence() : Math.max(fence(), removal.epoch());
  }

  /** Returns an epoch that is not below the fence of any table. */
  public long highestFence() {
    return retired.all().isEmpty() ? fence() : Math.max(fence(), retired.all().getLast().epoch());
  }

  /**
   * Returns the number of the {@link ClusterVersion}. It rises once all nodes support a higher one,
   * and never falls. So nodes of an older build never receive messages that they cannot decode, and
   * older nodes that join later are refused.
   */
  public int version() {
    return version;
  }

  /** Returns a part of the releases before 0.4.0. Only the reader of their commands uses it. */
  public SortedMap<UUID, Long> lifetimeLimits() {
    return lifetimeLimits;
  }

  /** Returns whether the cluster has reached a version. */
  public boolean has(ClusterVersion step) {
    return version >= step.number();
  }

  /** Returns whether a node has been removed from the cluster, and can never rejoin. */
  public boolean isRemoved(UUID hostId) {
    return topology.removed().contains(hostId);
  }

  /** Returns whether a node is a member, and no change of ownership takes it out of the cluster. */
  public boolean isStaying(UUID hostId) {
    for (Transition transition : transitions()) {
      if (transition.leaving().contains(hostId)) {
        return false;
      }
    }
    return member(hostId) != null;
  }

  /** Returns the host IDs of removed nodes, which can never rejoin. */
  public Collection<UUID> removed() {
    return topology.removed();
  }

  /** Returns whether there are tables, and therefore maybe rows. */
  public boolean hasTables() {
    return storedKeyspaces().stream().anyMatch(keyspace -> !keyspace.tables().isEmpty());
  }

  /** As {@link Placement#ranges}, and all tokens of a range also have the same purge horizon. */
  public Iterable<TokenRange> rangesOfOneHorizon(String keyspace, TokenRange tokens) {
    HeldRanges held = repairRounds.held(keyspace);
    return tokens.split(
        token -> Math.min(placement.lastTokenOfRange(token), held.lastTokenOfRange(token)));
  }

  /** Returns the error message for a node that does not support the version of this cluster. */
  public String tooOld(String name, NodeInfo node) {
    return ("the build of %s is too old for this cluster: its cluster version is %d, and"
            + " not %d. Upgrade that node")
        .formatted(name, node.clusterVersion(), version);
  }
}
