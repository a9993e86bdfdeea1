package io.quorate.metadata;

import io.quorate.environment.NodeAddress;
import io.quorate.metadata.roles.Requester;
import io.quorate.metadata.roles.Resource;
import io.quorate.metadata.roles.Role;
import io.quorate.metadata.roles.Roles;
import io.quorate.metadata.schema.ColumnMetadata;
import io.quorate.metadata.schema.KeyspaceMetadata;
import io.quorate.metadata.schema.Replication;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.metadata.schema.ViewCost;
import io.quorate.sstable.row.TokenRange;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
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
  private final UUID schemaVersion;

  /** Computed at the first use, so that a replay of many changes does not compute it for each. */
  private volatile @Nullable Map<UUID, TableMetadata> tablesById;

  /** The ownership before each change of {@link PastRings}. Computed at the first use. */
  private volatile @Nullable List<Ownership> pastOwners;

  private final List<NodeInfo> owners;
  private final SortedMap<UUID, NodeInfo> members;

  /** Replicas for reads at ONE. */
  private final Ownership reading;

  /**
   * The other set of replicas while ownership changes, in which requests need their level, too;
   * otherwise null.
   */
  private final @Nullable Ownership other;

  /**
   * @param before the previous value, whose ownership is reused if it is the same
   */
  @SuppressWarnings("ReferenceEquality") // a comparison of all nodes would save nothing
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
    this.version = draft.version;
    this.schemaEpoch = draft.schemaEpoch;
    this.keyspaces = Collections.unmodifiableSortedMap(draft.keyspaces);
    this.topology = draft.topology;

    this.schemaVersion =
        UUID.nameUUIDFromBytes(("schema " + schemaEpoch).getBytes(StandardCharsets.UTF_8));
    if (before != null && topology.hasSameNodes(before.topology) && before.keyspaces == keyspaces) {
      this.owners = before.owners;
      this.members = before.members;
      this.reading = before.reading;
      this.other = before.other;
    } else {
      this.owners = topology.nodes().values().stream().filter(node -> !node.isWitness()).toList();
      this.members = Collections.unmodifiableSortedMap(topology.members());
      this.reading = owners(before, Transition.Step.READ_NEW);
      this.other =
          topology.transitions().isEmpty() ? null : owners(before, Transition.Step.WRITE_BOTH);
    }
  }

  /** The parts of a new value. They begin as those of {@link #EMPTY}. Not thread-safe. */
  public static final class Draft {
    /** The epoch of the last schema change. */
    public long schemaEpoch;

    /** The number of the {@link ClusterVersion}. */
    public int version = ClusterVersion.UNSUPPORTED;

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

    public ClusterMetadata build(long epoch) {
      return new ClusterMetadata(null, epoch, this);
    }
  }

  /** Returns the value of the next epoch, with the parts that a change replaces. */
  private ClusterMetadata next(Consumer<Draft> change) {
    return at(epoch + 1, change);
  }

  /** As {@link #next}, for the given epoch. */
  private ClusterMetadata at(long newEpoch, Consumer<Draft> change) {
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
    change.accept(draft);
    return new ClusterMetadata(this, newEpoch, draft);
  }

  /**
   * Computes the ownership after the changes that are at a step. At most one change concerns a
   * range ({@link Overlaps}). If that change is at {@code READ_NEW}, the range has its new owners
   * in the {@code READ_NEW} ring and its old ones in the other; if it is at {@code WRITE_BOTH}, the
   * other way round. All other changes make no difference to the range.
   */
  private Ownership owners(@Nullable ClusterMetadata before, Transition.Step step) {
    SortedMap<UUID, NodeInfo> nodes = topology.nodesAfter(step);
    List<KeyspaceMetadata> replicated =
        new ArrayList<>(topology.keyspacesAfter(step, keyspaces.values()));
    replicated.add(CanaryTable.keyspace(nodes.values()));
    return ownership(before, nodes, replicated);
  }

  private static Ownership ownership(
      @Nullable ClusterMetadata before,
      SortedMap<UUID, NodeInfo> nodes,
      Collection<KeyspaceMetadata> keyspaces) {
    if (before != null && before.reading.isOf(nodes.values())) {
      return before.reading.in(keyspaces);
    }
    if (before != null && before.other != null && before.other.isOf(nodes.values())) {
      return before.other.in(keyspaces);
    }
    return new Ownership(nodes.values(), keyspaces);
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

  public @Nullable KeyspaceMetadata keyspace(String name) {
    return keyspaces.get(name);
  }

  public @Nullable TableMetadata table(String keyspace, String table) {
    KeyspaceMetadata found = keyspaces.get(keyspace);
    return found == null ? null : found.table(table);
  }

  public @Nullable TableMetadata table(UUID id) {
    Map<UUID, TableMetadata> byId = tablesById;
    if (byId == null) {
      byId = new HashMap<>();
      for (KeyspaceMetadata keyspace : keyspaces.values()) {
        for (TableMetadata table : keyspace.tables().values()) {
          byId.put(table.id(), table);
        }
      }
      tablesById = byId;
    }
    return byId.get(id);
  }

  /**
   * Returns the epoch of a table's last truncation; 0 if there was none. Mutations that were
   * planned with an earlier epoch have no effect.
   */
  public long truncatedAt(TableMetadata table) {
    KeyspaceMetadata keyspace = keyspaces.get(table.keyspace());
    return keyspace == null ? 0 : keyspace.truncations().getOrDefault(table.id(), 0L);
  }

  /** Returns the nodes that own ranges, by host ID. */
  public List<NodeInfo> nodes() {
    return owners;
  }

  /** Returns all nodes: owners of ranges, joining nodes, and witnesses. */
  public Collection<NodeInfo> members() {
    return members.values();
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
    return members.get(hostId);
  }

  /** Returns the member that has sent a message; null for none. */
  public @Nullable NodeInfo memberAt(NodeAddress sender) {
    return sender.hostId() == null ? null : member(sender.hostId());
  }

  /** Returns the random ID of this cluster; null before its first node. */
  public @Nullable UUID clusterId() {
    return clusterId;
  }

  /** Returns the address of a node for a message, or its host ID if it is no member. */
  public String addressOf(UUID hostId) {
    NodeInfo node = member(hostId);
    return String.valueOf(node == null ? hostId : node.internode());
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
  public SortedMap<UUID, Newcomer> newcomers() {
    return topology.newcomers();
  }

  /** Returns the ranges that moved while one of their replicas was left out. */
  public MissedRanges missed() {
    return topology.missed();
  }

  /** Returns the change that a new one has to wait for, with the reason; null if it can start. */
  public @Nullable String waitsFor(MetadataChange.BeginTransition change) {
    Overlaps.Blocker blocker = transitionRules().blocker(change);
    return blocker == null ? null : blocker.describe();
  }

  /** Returns the nodes that a change of ownership still waits for, or fetches from. */
  public SortedSet<UUID> needed(Transition transition) {
    return transitionRules().needed(transition);
  }

  /**
   * Returns why a change of ownership cannot go on while some nodes are down, and the remedy; null
   * if they can be left out. The text continues a sentence about the change: "waits for …".
   */
  public @Nullable String obstacle(Transition transition, Predicate<UUID> isDown) {
    return transitionRules().obstacle(transition, isDown);
  }

  /**
   * Returns false if the join of a newcomer makes writes at a quorum fail while some nodes are
   * down.
   */
  public boolean takesWrites(Transition joining, UUID newcomer, Predicate<UUID> isDown) {
    return transitionRules().takesWrites(joining, newcomer, isDown);
  }

  /** Like the method above, for the change of ownership that a change would start. */
  public @Nullable String obstacle(MetadataChange change, Predicate<UUID> isDown) {
    if (!(applyAtOnce(change) instanceof ChangeOutcome.Applied applied)) {
      return null;
    }
    Transition begun = applied.metadata().transition(epoch + 1);
    return begun == null ? null : applied.metadata().obstacle(begun, isDown);
  }

  /** Returns the change of the replication of a keyspace; null if none is running. */
  public @Nullable Transition alterationOf(String keyspace) {
    return topology.alterationOf(keyspace);
  }

  /**
   * Returns an ALTER KEYSPACE that gives up the down nodes of the data centres that it drops, if it
   * could not go on otherwise.
   */
  public MetadataChange.AlterKeyspace withoutDeadDatacenters(
      MetadataChange.AlterKeyspace alter, Predicate<UUID> isDown) {
    ClusterMetadata after =
        applyAtOnce(alter) instanceof ChangeOutcome.Applied applied ? applied.metadata() : this;
    Transition running = after.alterationOf(alter.name());
    if (running == null
        || !has(ClusterVersion.LASTING_REPLICATION)
        || after.obstacle(running, isDown) == null) {
      return alter;
    }
    Replication before = Objects.requireNonNull(running.alteration()).before();
    if (before.totalFactor() == 0) {
      return alter; // any node may have the rows of a keyspace without replicas
    }
    SortedSet<UUID> dead = new TreeSet<>();
    for (NodeInfo node : nodes()) {
      boolean leaves =
          before.includes(node.datacenter()) && !alter.replication().includes(node.datacenter());
      if (leaves && running.takesPart(node.hostId()) && isDown.test(node.hostId())) {
        dead.add(node.hostId());
      }
    }
    return alter.givingUp(dead);
  }

  /** Returns the warning for an ALTER KEYSPACE that gives up nodes. */
  public String describeGivenUp(MetadataChange.AlterKeyspace alter) {
    SortedSet<String> datacenters = new TreeSet<>();
    nodes().stream()
        .filter(node -> alter.givenUp().contains(node.hostId()))
        .forEach(node -> datacenters.add(node.datacenter()));
    return ("Too many nodes of %s are down, so the change of keyspace %s gives up the writes that"
            + " only they have. If these nodes start again before they are removed, they hand the"
            + " writes over.")
        .formatted(String.join(" and ", datacenters), alter.name());
  }

  /** Returns whether an ALTER KEYSPACE ends in a conflict, until the one before it has ended. */
  public boolean awaitsAlteration(MetadataChange change) {
    if (!(change instanceof MetadataChange.AlterKeyspace alter)) {
      return false;
    }
    Transition running = alterationOf(alter.name());
    return running != null
        && has(ClusterVersion.LASTING_REPLICATION)
        && running.step() == Transition.Step.READ_NEW
        && !alter
            .replication()
            .equals(Objects.requireNonNull(keyspace(alter.name())).replication());
  }

  /** Returns the change of a replication that a change of nodes has to wait for; null if none. */
  public @Nullable Transition alterationBefore(MetadataChange.BeginTransition change) {
    Overlaps.Blocker blocker = transitionRules().blocker(change);
    return blocker == null || blocker.transition().alteration() == null
        ? null
        : blocker.transition();
  }

  private TransitionRules transitionRules() {
    return new TransitionRules(topology, keyspaces.values(), epoch + 1, version);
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

  /**
   * Returns whether the rows of earlier metadata have the same <em>protections</em> now: the roles
   * with their permissions and identities, and the masks of their columns.
   */
  public boolean hasSameProtections(ClusterMetadata earlier) {
    return roles.epoch() == earlier.roles.epoch()
        && earlier.keyspaces().stream()
            .flatMap(keyspace -> keyspace.tables().values().stream())
            .allMatch(this::hasSameMasks);
  }

  private boolean hasSameMasks(TableMetadata earlier) {
    TableMetadata now = table(earlier.id());
    return now == null
        || Stream.concat(
                now.columns().stream(), now.dropped().stream().map(dropped -> dropped.column()))
            .allMatch(column -> {
              ColumnMetadata before = earlier.column(column.id());
              return before == null || Objects.equals(before.mask(), column.mask());
            });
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

  /**
   * Returns a new set with the nodes that answer reads. A joining node does so before it has
   * joined.
   */
  public SortedSet<UUID> readingNodes() {
    SortedSet<UUID> hosts = new TreeSet<>();
    for (NodeInfo node : topology.nodesAfter(Transition.Step.READ_NEW).values()) {
      if (!node.isWitness()) {
        hosts.add(node.hostId());
      }
    }
    return hosts;
  }

  /**
   * Says why a backup without some nodes is not complete: it may lack writes that were acknowledged
   * at QUORUM or LOCAL_QUORUM, or half of a batch. The text is empty if the backup is complete, or
   * if the request accepts gaps.
   */
  public String backupGaps(BackupRequest request, Set<UUID> absent) {
    if (request.acceptsGaps()) {
      return "";
    }
    String ranges =
        rangesWithQuorumIn(absent, keyspaces.values().stream().filter(request::covers).toList());
    if (!ranges.isEmpty()) {
      return "it would be missing writes that a quorum has acknowledged (" + ranges + ")";
    }
    String datacenter = has(ClusterVersion.WHOLE_BATCHES) ? loggingDatacenter(absent) : null;
    return datacenter == null
        ? ""
        : "it could have half of a logged batch that only missing nodes of %s have logged"
            .formatted(datacenter);
  }

  /** Returns a data centre in which some nodes may have all copies of a logged batch, or null. */
  public @Nullable String loggingDatacenter(Set<UUID> hosts) {
    return hosts.isEmpty() ? null : DataLossCheck.ofBatches(this, hosts);
  }

  /** Describes the ranges in which some nodes alone are a quorum; empty if there are none. */
  String rangesWithQuorumIn(Set<UUID> hosts, List<KeyspaceMetadata> within) {
    return hosts.isEmpty() ? "" : DataLossCheck.ranges(reading, within, missed(), hosts);
  }

  ClusterMetadata with(BackupState changed) {
    return next(draft -> draft.backups = changed).followedByPauses();
  }

  /** Returns the running restore, or else the last one; null if there was none. */
  public @Nullable Restore restore() {
    return restore;
  }

  ClusterMetadata with(Restore changed, long newEpoch) {
    return at(newEpoch, draft -> draft.restore = changed);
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

  /** Returns whether a change ends in a conflict now, because it needs a drained pause. */
  public boolean needsPause(MetadataChange change) {
    return switch (change) {
      case MetadataChange.DropTable drop ->
          PauseRules.holdsUpDrop(this, drop.keyspace(), drop.name());
      case MetadataChange.DropKeyspace drop -> PauseRules.holdsUpDrop(this, drop.name(), "");
      case MetadataChange.AlterKeyspace alter ->
          PauseRules.dropsDatacenter(this, alter) && PauseRules.holdsUpDrop(this, "", "");
      default -> false;
    };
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

  ClusterMetadata with(TransactionState changed, long newEpoch) {
    return at(newEpoch, draft -> draft.transactions = changed);
  }

  /** Lets the pauses of transactions follow a change of the tables or of the running backup. */
  private ClusterMetadata followedByPauses() {
    return transactions.tables().isEmpty()
            && transactions.pauses().isEmpty()
            && backups.running() == null
        ? this
        : with(PauseRules.follow(this), epoch);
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
    if (since < rings.since() || !reading.allReplicas(keyspace, tokens, condition)) {
      return false;
    }
    List<Ownership> past = pastOwners;
    if (past == null) {
      past = rings.ownerships(this);
      pastOwners = past;
    }
    return past.stream()
        .limit(rings.changes().stream().filter(change -> change.epoch() > since).count())
        .allMatch(owners -> owners.allReplicas(keyspace, tokens, condition));
  }

  /** Lets the change feeds follow a change of the schema, the nodes or the restore. */
  @SuppressWarnings("ReferenceEquality") // an unchanged part keeps its identity
  private ChangeOutcome followedByFeeds(ChangeOutcome.Applied applied) {
    ClusterMetadata next = applied.metadata();
    if (next.schemaEpoch == schemaEpoch
        && next.removed().size() == removed().size()
        && (next.ownershipEpoch() == ownershipEpoch() || feeds.isEmpty())
        && next.restore == restore) {
      return applied;
    }
    ChangeFeeds after = ChangeFeeds.follow(this, next);
    return after.equals(next.feeds)
        ? applied
        : new ChangeOutcome.Applied(next.at(next.epoch, draft -> draft.feeds = after));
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

  /**
   * Returns the number of the {@link ClusterVersion}. It rises once all nodes support a higher one,
   * and never falls. So nodes of an older build never receive messages that they cannot decode, and
   * older nodes that join later are refused.
   */
  public int version() {
    return version;
  }

  /** Returns whether the cluster has reached a version. */
  public boolean has(ClusterVersion step) {
    return version >= step.number();
  }

  /** Returns whether these metadata are from before the last release. */
  public boolean isUnsupported() {
    return version < ClusterVersion.OLDEST && !members.isEmpty();
  }

  /** Returns these metadata with the next epoch, in place of a change that had no other effect. */
  public ClusterMetadata atNextEpoch() {
    return next(_ -> {});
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
    return keyspaces.values().stream().anyMatch(keyspace -> !keyspace.tables().isEmpty());
  }

  /** Returns the ring of the nodes that answer reads. */
  public TokenRing ring() {
    return reading.ring();
  }

  /**
   * Returns the nodes that will own ranges when all changes of ownership in progress have
   * completed, and all newcomers have joined.
   */
  public Collection<NodeInfo> nodesAfter() {
    SortedMap<UUID, NodeInfo> after = new TreeMap<>(topology.nodesAfter());
    for (Newcomer newcomer : newcomers().values()) {
      if (newcomer.replaced() == null) {
        after.put(newcomer.hostId(), newcomer.node());
      }
    }
    return after.values().stream().filter(node -> !node.isWitness()).toList();
  }

  /**
   * Returns the replication for which the tokens of a data centre are balanced: that of the
   * keyspace with most replicas there. Without keyspaces, three replicas over racks.
   */
  public TokenAllocation.Goal allocationGoal(String datacenter) {
    int most = 0;
    boolean overRacks = true;
    for (KeyspaceMetadata keyspace : keyspaces.values()) {
      int factor =
          switch (keyspace.replication()) {
            case Replication.Simple simple -> simple.factor();
            case Replication.NetworkTopology topology ->
                topology.factors().getOrDefault(datacenter, 0);
            case Replication.Local local -> 0;
          };
      if (factor > most) {
        most = factor;
        overRacks = !(keyspace.replication() instanceof Replication.Simple);
      }
    }
    return new TokenAllocation.Goal(most == 0 ? 3 : most, overRacks);
  }

  /**
   * Returns the replicas of a token in a keyspace, primary first; none if the keyspace is unknown.
   */
  public List<NodeInfo> replicas(String keyspace, long token) {
    return reading.replicas(keyspace, token);
  }

  /**
   * Returns the other set of replicas in which a request needs its level while ownership changes;
   * none if it is the same as {@link #replicas}.
   */
  public List<NodeInfo> otherReplicas(String keyspace, long token) {
    if (other == null) {
      return List.of();
    }
    List<NodeInfo> others = other.replicas(keyspace, token);
    return Ownership.isSame(others, reading.replicas(keyspace, token)) ? List.of() : others;
  }

  /** Returns the replicas that a keyspace asks for, and for which {@link #replicas} has no node. */
  public MissingReplicas missingReplicas(String keyspace) {
    return reading.missingReplicas(keyspace);
  }

  /** The same for {@link #otherReplicas}. */
  public MissingReplicas otherMissingReplicas(String keyspace) {
    return other == null ? MissingReplicas.NONE : other.missingReplicas(keyspace);
  }

  /** Returns whether a change of ownership has begun that some replicas may not know yet. */
  public boolean isAnnouncing() {
    return transitions().stream().anyMatch(Transition::isBeingAnnounced);
  }

  /**
   * Returns whether all other replicas of a token know that a node is one of them. At the beginning
   * of a change of ownership, some do not know the new owners yet. Only a known replica takes part
   * in Paxos.
   */
  public boolean isKnownReplica(UUID hostId, String keyspace, long token) {
    return !isAnnouncing() || reading.isReplica(hostId, keyspace, token);
  }

  /**
   * Returns the nodes that have rows of a token or are about to get them: its replicas, and while
   * ownership changes, the other set of replicas too. A node that has lost the token while it was
   * left out holds it until it has caught up.
   */
  public SortedSet<UUID> holders(String keyspace, long token) {
    SortedSet<UUID> holders = new TreeSet<>(missed().lostBy(keyspace, token));
    replicas(keyspace, token).forEach(replica -> holders.add(replica.hostId()));
    otherReplicas(keyspace, token).forEach(replica -> holders.add(replica.hostId()));
    return holders;
  }

  /**
   * Returns whether a node has had a token without interruption, so that no tombstone of its rows
   * was purged without it.
   */
  public boolean hasRows(UUID hostId, String keyspace, long token) {
    return missed().lostBy(keyspace, token).contains(hostId)
        || (reading.isReplica(hostId, keyspace, token)
            && !missed().gainedBy(keyspace, token).contains(hostId))
        || getsFirstReplicas(keyspace);
  }

  /** Returns whether a keyspace without replicas is getting some. Any node may have its rows. */
  private boolean getsFirstReplicas(String keyspace) {
    return isMoving(keyspace) && replicas(keyspace, 0).isEmpty();
  }

  /**
   * Returns whether each token has the same replicas in two keyspaces. May return false although it
   * has, for example while the replication of one of them changes.
   */
  public boolean hasSameReplicas(String keyspace, String otherKeyspace) {
    KeyspaceMetadata first = keyspaces.get(keyspace);
    KeyspaceMetadata second = keyspaces.get(otherKeyspace);
    return first != null
        && second != null
        && first.replication().equals(second.replication())
        && !isMoving(keyspace)
        && !isMoving(otherKeyspace)
        && missed().isSameIn(keyspace, otherKeyspace);
  }

  /** Returns the last token, from {@code token} on, that has the same replicas. */
  public long lastTokenOfRange(long token) {
    long end = Math.min(reading.ring().lastTokenOfRange(token), missed().lastTokenOfRange(token));
    return other == null ? end : Math.min(end, other.ring().lastTokenOfRange(token));
  }

  /** Divides tokens into ranges. All tokens of a range have the same replicas in each keyspace. */
  public Iterable<TokenRange> ranges(TokenRange tokens) {
    return tokens.split(this::lastTokenOfRange);
  }

  /** As {@link #ranges}, and all tokens of a range also have the same purge horizon. */
  public Iterable<TokenRange> rangesOfOneHorizon(String keyspace, TokenRange tokens) {
    HeldRanges held = repairRounds.held(keyspace);
    return tokens.split(token -> Math.min(lastTokenOfRange(token), held.lastTokenOfRange(token)));
  }

  /**
   * Returns the token, up to {@code last}, until which the rows of a keyspace have the replicas of
   * {@code first}, in any order. It may be several ranges away.
   */
  public long lastWithSameReplicas(String keyspace, long first, long last) {
    List<NodeInfo> owners = replicas(keyspace, first);
    List<NodeInfo> others = otherReplicas(keyspace, first);
    List<UUID> lost = missed().lostBy(keyspace, first);
    List<UUID> gained = missed().gainedBy(keyspace, first);
    long end = lastTokenOfRange(first);
    while (end < last
        && areSame(owners, replicas(keyspace, end + 1))
        && areSame(others, otherReplicas(keyspace, end + 1))
        && lost.equals(missed().lostBy(keyspace, end + 1))
        && gained.equals(missed().gainedBy(keyspace, end + 1))) {
      end = lastTokenOfRange(end + 1);
    }
    return Math.min(end, last);
  }

  private static boolean areSame(List<NodeInfo> some, List<NodeInfo> others) {
    return some.size() == others.size() && some.containsAll(others);
  }

  /**
   * Returns whether a node {@link #holders holds} all tokens from {@code first} to {@code last}.
   */
  public boolean ownsAll(UUID hostId, String keyspace, long first, long last) {
    long token = first;
    while (true) {
      boolean owns =
          reading.isReplica(hostId, keyspace, token)
              || (other != null && other.isReplica(hostId, keyspace, token))
              || missed().lostBy(keyspace, token).contains(hostId);
      if (!owns) {
        return getsFirstReplicas(keyspace);
      }
      long end = lastTokenOfRange(token);
      if (end >= last) {
        return true;
      }
      token = end + 1;
    }
  }

  /** Returns the token ranges of a keyspace that a node {@link #holders holds}, in order. */
  public List<TokenRange> ownedTokens(UUID hostId, String keyspace) {
    return tokensWhere(token -> ownsAll(hostId, keyspace, token, token));
  }

  /** As {@link #ownedTokens}, but only the ranges for which reads at ONE may ask the node. */
  public List<TokenRange> readTokens(UUID hostId, String keyspace) {
    return tokensWhere(token ->
        reading.isReplica(hostId, keyspace, token)
            && !missed().gainedBy(keyspace, token).contains(hostId));
  }

  /** Returns the ranges of a keyspace whose first replica is a node, without the absent nodes. */
  public List<TokenRange> tokensOfFirstReplica(UUID hostId, String keyspace, Set<UUID> absent) {
    return tokensWhere(token -> {
      for (NodeInfo replica : replicas(keyspace, token)) {
        if (!absent.contains(replica.hostId())) {
          return replica.hostId().equals(hostId);
        }
      }
      return false;
    });
  }

  private List<TokenRange> tokensWhere(LongPredicate isOwned) {
    List<TokenRange> owned = new ArrayList<>();
    for (TokenRange range : ranges(TokenRange.ALL)) {
      long first = range.first();
      if (isOwned.test(first)) {
        boolean isNext = !owned.isEmpty() && owned.getLast().last() == first - 1;
        owned.add(isNext ? new TokenRange(owned.removeLast().first(), range.last()) : range);
      }
    }
    return owned;
  }

  /**
   * Returns the ranges that the new owners have to fetch for a transition; none once reads go to
   * them.
   */
  public List<Receivers.Fetch> fetches(Transition transition) {
    return transitionRules().fetches(transition);
  }

  /**
   * Describes the rows that may be lost with dead nodes although they were acknowledged at QUORUM;
   * empty if there are none.
   */
  public String possibleDataLoss(SortedSet<UUID> dead) {
    String losses = DataLossCheck.of(reading, keyspaces.values(), missed(), dead, 1);
    return losses.isEmpty() && other != null
        ? DataLossCheck.of(other, keyspaces.values(), missed(), dead, 1)
        : losses;
  }

  /** Returns the refusal of a change that would leave rows without a replica; otherwise null. */
  public @Nullable String lossOfLastReplica(MetadataChange change) {
    return DataLossCheck.ofLastReplica(this, change);
  }

  /** Returns a change in the form in which it is proposed for a client. */
  public MetadataChange requested(Requester requester, MetadataChange change) {
    return requester.equals(Requester.NODE) || !has(ClusterVersion.CHECKED_ROLES)
        ? change
        : new MetadataChange.Requested(requester, change);
  }

  /** Applies a change. Deterministic: gives the same result on all members of the metadata ring. */
  public ChangeOutcome apply(MetadataChange change) {
    if (change instanceof MetadataChange.Requested requested) {
      return applyAtOnce(requested);
    }
    String loss = lossOfLastReplica(change);
    if (loss != null) {
      return new ChangeOutcome.Invalid(loss);
    }
    ChangeOutcome outcome =
        needsPause(change)
            ? new ChangeOutcome.Conflict()
            : MetadataLimits.apply(this, change, () -> applyAtOnce(change));
    return outcome instanceof ChangeOutcome.Applied applied ? followedByFeeds(applied) : outcome;
  }

  private ChangeOutcome applyAtOnce(MetadataChange change) {
    SchemaRules schema = new SchemaRules(this, keyspaces);
    return switch (change) {
      case MetadataChange.CreateKeyspace create -> schema.createKeyspace(create);
      case MetadataChange.AlterKeyspace alter ->
          PauseRules.altered(this, alter, schema.alterKeyspace(alter));
      case MetadataChange.DropKeyspace drop -> schema.dropKeyspace(drop);
      case MetadataChange.Annotate annotate -> schema.annotate(annotate);
      case MetadataChange.CreateTable create -> schema.createTable(create);
      case MetadataChange.AlterTable alter -> schema.alterTable(alter);
      case MetadataChange.DropTable drop -> schema.dropTable(drop);
      case MetadataChange.TruncateTable truncate -> truncate(truncate.table());
      case MetadataChange.ExpectImport expected -> expect(expected);
      case MetadataChange.CreateType create -> schema.createType(create);
      case MetadataChange.AlterType alter -> schema.alterType(alter);
      case MetadataChange.DropType drop -> schema.dropType(drop);
      case MetadataChange.OwnershipChange ofOwners -> change(ofOwners);
      case MetadataChange.RaiseVersion raise -> raiseVersion(raise.version());
      case MetadataChange.RoundChange round -> change(round);
      case MetadataChange.ChangeSetting setting -> changeSetting(setting);
      case MetadataChange.BackupChange ofBackups -> BackupRules.apply(this, ofBackups);
      case MetadataChange.RestoreChange ofRestore -> RestoreRules.apply(this, ofRestore);
      case MetadataChange.TransactionChange ofPauses -> PauseRules.apply(this, ofPauses);
      case MetadataChange.CreateAs create -> createAs(create);
      case MetadataChange.ChangeRoles ofRoles -> changeRoles(ofRoles);
      case MetadataChange.Requested requested -> {
        String refusal = requested.requester().refusal(roles);
        yield refusal == null ? apply(requested.content()) : new ChangeOutcome.Invalid(refusal);
      }
    };
  }

  private ChangeOutcome change(MetadataChange.OwnershipChange change) {
    TransitionRules rules = transitionRules();
    return switch (change) {
      case MetadataChange.RegisterNode register ->
          admit(
              List.of(register.node()), topology.register(register.node(), hasTables(), epoch + 1));
      case MetadataChange.AddNewcomer add ->
          admit(List.of(add.newcomer().node()), topology.add(add));
      case MetadataChange.DropNewcomer drop -> topology(topology.drop(drop.hostId(), epoch + 1));
      case MetadataChange.BeginTransition begin ->
          admit(
              begin.nodes().stream().filter(node -> node(node.hostId()) == null).toList(),
              rules.begin(begin));
      case MetadataChange.AcknowledgeStep known -> topology(rules.acknowledge(known));
      case MetadataChange.FinishStreaming done -> topology(rules.finish(done));
      case MetadataChange.LeaveOutOfTransition leave -> topology(rules.leaveOut(leave));
      case MetadataChange.CancelTransition cancel ->
          topology(topology.cancel(cancel.transition(), cancel.keepsNewcomers(), epoch + 1));
    };
  }

  private ChangeOutcome createAs(MetadataChange.CreateAs create) {
    ChangeOutcome outcome = apply(create.creation());
    return outcome instanceof ChangeOutcome.Applied applied
        ? applied
            .metadata()
            .with(roles.withCreator(create.creator(), create.created(), epoch + 1), epoch + 1)
        : outcome;
  }

  private ChangeOutcome changeSetting(MetadataChange.ChangeSetting change) {
    String refusal = settings.refusal(change);
    if (refusal != null) {
      return new ChangeOutcome.Invalid(refusal);
    }
    ClusterSettings changed = settings.with(change, epoch + 1);
    return changed.equals(settings)
        ? new ChangeOutcome.Unchanged()
        : new ChangeOutcome.Applied(next(draft -> draft.settings = changed));
  }

  private ChangeOutcome changeRoles(MetadataChange.ChangeRoles change) {
    if (change.plannedEpoch() < Math.max(roles.epoch(), schemaEpoch)) {
      return new ChangeOutcome.Conflict();
    }
    if (change.stored().isEmpty() && change.dropped().isEmpty()) {
      return new ChangeOutcome.Unchanged();
    }
    Roles changed = roles;
    for (Role role : change.stored()) {
      changed = changed.with(role, epoch + 1);
    }
    for (String name : change.dropped()) {
      changed = changed.without(name, epoch + 1);
    }
    return with(changed, epoch + 1);
  }

  private ChangeOutcome with(Roles changed, long newEpoch) {
    return new ChangeOutcome.Applied(at(newEpoch, draft -> draft.roles = changed));
  }

  /** Applies a change that adds or updates nodes, unless one of them is too old. */
  private ChangeOutcome admit(List<NodeInfo> nodes, Topology.Outcome outcome) {
    for (NodeInfo node : nodes) {
      if (node.clusterVersion() < version) {
        return new ChangeOutcome.Invalid(tooOld(node.internode().toString(), node));
      }
    }
    ChangeOutcome changed = topology(outcome);
    return members().isEmpty()
            && !nodes.isEmpty()
            && changed instanceof ChangeOutcome.Applied applied
        ? new ChangeOutcome.Applied(applied.metadata().foundedAt(nodes.getFirst().clusterVersion()))
        : changed;
  }

  /** A new cluster has no old version to go back to, so it begins with that of its first node. */
  private ClusterMetadata foundedAt(int firstVersion) {
    // Host IDs are random, and all nodes must compute the same value.
    byte[] founders = members.keySet().toString().getBytes(StandardCharsets.UTF_8);
    return at(
        epoch,
        draft -> {
          draft.version = Math.max(version, firstVersion);
          draft.clusterId = clusterId != null ? clusterId : UUID.nameUUIDFromBytes(founders);
        });
  }

  /** Returns the error message for a node that does not support the version of this cluster. */
  public String tooOld(String name, NodeInfo node) {
    return ("the build of %s is too old for this cluster: its cluster version is %d, and"
            + " not %d. Upgrade that node")
        .formatted(name, node.clusterVersion(), version);
  }

  private ChangeOutcome raiseVersion(int wanted) {
    if (wanted <= version || isUnsupported()) {
      return new ChangeOutcome.Unchanged();
    }
    for (NodeInfo node : members()) {
      if (node.clusterVersion() < wanted) {
        return new ChangeOutcome.Invalid(
            node.internode() + " runs version " + node.releaseVersion() + ": upgrade it first");
      }
    }
    return new ChangeOutcome.Applied(next(draft -> draft.version = wanted));
  }

  private ChangeOutcome change(MetadataChange.RoundChange change) {
    RepairRounds next = RoundRules.after(this, change);
    return next == null
        ? new ChangeOutcome.Conflict()
        : new ChangeOutcome.Applied(with(next, epoch + 1));
  }

  private ChangeOutcome expect(MetadataChange.ExpectImport expected) {
    RepairRounds next = RoundRules.beforeImport(this, expected.tables());
    return next.equals(repairRounds)
        ? new ChangeOutcome.Unchanged()
        : new ChangeOutcome.Applied(with(next, epoch + 1));
  }

  private ClusterMetadata with(RepairRounds rounds, long newEpoch) {
    return at(newEpoch, draft -> draft.repairRounds = rounds);
  }

  /** Lets the repair rounds follow a change of the topology or of the keyspaces. */
  private ChangeOutcome followedByRounds(ClusterMetadata next) {
    RepairRounds rounds = RoundRules.follow(this, next);
    return new ChangeOutcome.Applied(
        rounds.equals(repairRounds) ? next : next.with(rounds, next.epoch));
  }

  /** Returns the other nodes that hold some row together with a node. Looks at all ranges. */
  public SortedSet<UUID> sharingRowsWith(UUID hostId) {
    SortedSet<UUID> sharing = new TreeSet<>();
    for (String keyspace : keyspaces.keySet()) {
      for (int range = 0; range < ring().rangeCount(); range++) {
        SortedSet<UUID> holders = holders(keyspace, ring().token(range));
        if (holders.contains(hostId)) {
          sharing.addAll(holders);
        }
      }
    }
    sharing.remove(hostId);
    return sharing;
  }

  private ChangeOutcome topology(Topology.Outcome outcome) {
    return switch (outcome) {
      case Topology.Outcome.Changed changed when !cancelledIn(changed.topology()).isEmpty() -> {
        SortedMap<String, KeyspaceMetadata> undone = new TreeMap<>(keyspaces);
        for (Transition.Alteration alteration : cancelledIn(changed.topology())) {
          undone.replaceAll((name, keyspace) -> alteration.undoneIn(keyspace));
        }
        yield withSchema(undone, changed.topology());
      }
      case Topology.Outcome.Changed changed ->
          followedByRounds(next(draft -> draft.topology = changed.topology()));
      case Topology.Outcome.Unchanged unchanged -> new ChangeOutcome.Unchanged();
      case Topology.Outcome.Conflict conflict -> new ChangeOutcome.Conflict();
      case Topology.Outcome.Refused refused -> new ChangeOutcome.Invalid(refused.why());
    };
  }

  /** Returns the alterations that were cancelled. Their keyspaces get their old replication. */
  private List<Transition.Alteration> cancelledIn(Topology changed) {
    return transitions().stream()
        .filter(each -> each.step() == Transition.Step.WRITE_BOTH)
        .filter(each -> changed.transition(each.number()) == null)
        .map(Transition::alteration)
        .filter(Objects::nonNull)
        .toList();
  }

  private ChangeOutcome truncate(UUID id) {
    TableMetadata table = table(id);
    KeyspaceMetadata keyspace = table == null ? null : keyspaces.get(table.keyspace());
    if (table == null || keyspace == null) {
      return new ChangeOutcome.Conflict();
    }
    return expectingUndo(Stream.of(table)).withSameSchema(keyspace.truncated(id, epoch + 1));
  }

  /**
   * Records that any node may get an auto snapshot of some tables. A node that is down takes its
   * snapshot when it returns, however late (rule A18). Tables without {@code allow_auto_snapshot}
   * are recorded too: the node may have missed the change of that option.
   */
  private ClusterMetadata expectingUndo(Stream<TableMetadata> removed) {
    Set<UUID> keys = new TreeSet<>();
    removed.forEach(table -> keys.add(RepairRounds.undoKey(table.toString())));
    return keys.isEmpty() || !has(ClusterVersion.ABSENT_UNDO)
        ? this
        : with(RoundRules.beforeImport(this, keys), epoch);
  }

  private ChangeOutcome withSameSchema(KeyspaceMetadata keyspace) {
    SortedMap<String, KeyspaceMetadata> changed = new TreeMap<>(keyspaces);
    changed.put(keyspace.name(), keyspace);
    return new ChangeOutcome.Applied(next(draft -> draft.keyspaces = changed));
  }

  private static boolean contains(Map<String, KeyspaceMetadata> schema, Resource resource) {
    KeyspaceMetadata keyspace = schema.get(resource.keyspace());
    return keyspace != null
        && (resource.kind() != Resource.Kind.TABLE || keyspace.hasTableOrView(resource.name()));
  }

  /** Applies a change of the schema. Permissions on the objects that it drops go with them. */
  ChangeOutcome withSchema(SortedMap<String, KeyspaceMetadata> changed, Topology owned) {
    boolean dropsSome = dropsSome(changed);
    Roles kept =
        dropsSome
            ? roles.withoutPermissionsOn(
                resource -> contains(keyspaces, resource) && !contains(changed, resource),
                epoch + 1)
            : roles;
    return followedByRounds(
        expectingUndo(dropsSome ? tablesWithout(changed) : Stream.empty())
            .next(draft -> {
              draft.schemaEpoch = epoch + 1;
              draft.keyspaces = changed;
              draft.topology = owned;
              draft.roles = kept;
            })
            .followedByPauses());
  }

  /** Returns the tables that another schema lacks. */
  private Stream<TableMetadata> tablesWithout(SortedMap<String, KeyspaceMetadata> other) {
    return keyspaces.values().stream()
        .flatMap(keyspace -> keyspace.tables().values().stream())
        .filter(table -> {
          KeyspaceMetadata keyspace = other.get(table.keyspace());
          return keyspace == null || !keyspace.tables().containsKey(table.name());
        });
  }

  /** Returns whether a change drops a keyspace or a table. No change also creates one. */
  @SuppressWarnings("ReferenceEquality") // an unchanged keyspace keeps its identity
  private boolean dropsSome(SortedMap<String, KeyspaceMetadata> changed) {
    for (KeyspaceMetadata keyspace : keyspaces.values()) {
      KeyspaceMetadata next = changed.get(keyspace.name());
      if (next == null
          || next.tables().size() < keyspace.tables().size()
          || (next != keyspace && next.views().size() < keyspace.views().size())) {
        return true;
      }
    }
    return false;
  }

  /**
   * Returns whether a view deserves the warning of {@link ViewCost} at the size of this cluster.
   */
  public boolean isCostly(TableMetadata view) {
    return !view.keys().isLocal()
        && nodes().stream()
            .collect(Collectors.groupingBy(NodeInfo::datacenter, Collectors.counting()))
            .values()
            .stream()
            .anyMatch(count -> count >= ViewCost.MANY_NODES);
  }
}
