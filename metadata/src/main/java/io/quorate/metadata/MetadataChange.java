package io.quorate.metadata;

import io.quorate.environment.Invariant;
import io.quorate.metadata.backup.BackupRequest;
import io.quorate.metadata.backup.BackupSchedule;
import io.quorate.metadata.backup.BackupState;
import io.quorate.metadata.backup.KeptBackup;
import io.quorate.metadata.backup.Restore;
import io.quorate.metadata.backup.RestoreRequest;
import io.quorate.metadata.repair.HintWait;
import io.quorate.metadata.repair.MarkedTables;
import io.quorate.metadata.repair.RepairRounds;
import io.quorate.metadata.retired.RetiredTables;
import io.quorate.metadata.ring.JoiningNode;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.ring.Topology;
import io.quorate.metadata.ring.Transition;
import io.quorate.metadata.roles.Requester;
import io.quorate.metadata.roles.Resource;
import io.quorate.metadata.roles.Role;
import io.quorate.metadata.schema.Annotations;
import io.quorate.metadata.schema.KeyspaceMetadata;
import io.quorate.metadata.schema.Replication;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.metadata.settings.ClusterSettings;
import io.quorate.metadata.settings.ClusterVersion;
import io.quorate.metadata.transactions.TransactionState;
import io.quorate.protocol.types.CqlType.UserType;
import io.quorate.sstable.commitlog.SyncMode;
import java.util.Collections;
import java.util.List;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A command of the metadata state machine. A change that depends on earlier values carries them
 * ({@code before}), and ends in a conflict if they have changed.
 */
public sealed interface MetadataChange {

  /** Returns the keyspace whose schema changes; empty for changes of nodes and ownership. */
  default String keyspaceName() {
    return "";
  }

  /** Returns this change without its {@link Requested requester}. */
  default MetadataChange content() {
    return this;
  }

  /** Returns another change with the {@link Requested requester} of this one. */
  default MetadataChange withContent(MetadataChange other) {
    return other;
  }

  /**
   * A change that a client has asked for. It is invalid unless the roles of the ring allow it, as
   * those of the client's node did. {@link #requested} creates it.
   */
  record Requested(Requester requester, MetadataChange content) implements MetadataChange {
    public Requested {
      Invariant.check(!(content instanceof Requested), "a change has one requester");
    }

    @Override
    public MetadataChange withContent(MetadataChange other) {
      return new Requested(requester, other);
    }
  }

  /** Returns a change in the form in which it is proposed for a client. */
  static MetadataChange requested(Requester requester, MetadataChange change) {
    return requester.equals(Requester.NODE) ? change : new Requested(requester, change);
  }

  /**
   * Returns a change that a role makes. It gets all permissions on a keyspace or table that it
   * creates.
   *
   * @param role empty if the node needs no login
   */
  static MetadataChange by(String role, MetadataChange change) {
    boolean creates = change instanceof CreateKeyspace || change instanceof CreateTable;
    return creates && !role.isEmpty() ? new CreateAs(role, change) : change;
  }

  /** Creates a keyspace without tables. */
  record CreateKeyspace(KeyspaceMetadata keyspace, boolean ifNotExists) implements MetadataChange {
    @Override
    public String keyspaceName() {
      return keyspace.name();
    }
  }

  /**
   * Changes the replication or durability of a keyspace.
   *
   * @param before the keyspace for which the change was planned, {@linkplain
   *     KeyspaceMetadata#onlyOptions without its content}. If the keyspace has other options by
   *     now, the change ends in a conflict. Null for a change without this condition
   * @param givenUp nodes that the change leaves out although their data centre then has no quorum.
   *     The new replication must have no replica there. If a change to this replication is running,
   *     it goes on without them.
   */
  record AlterKeyspace(
      String name,
      Replication replication,
      boolean durableWrites,
      SyncMode commitLogSync,
      @Nullable KeyspaceMetadata before,
      SortedSet<UUID> givenUp)
      implements MetadataChange {
    public AlterKeyspace {
      givenUp = Collections.unmodifiableSortedSet(new TreeSet<>(givenUp));
    }

    public AlterKeyspace(
        String name,
        Replication replication,
        boolean durableWrites,
        SyncMode commitLogSync,
        @Nullable KeyspaceMetadata before) {
      this(name, replication, durableWrites, commitLogSync, before, new TreeSet<>());
    }

    public AlterKeyspace(
        String name, Replication replication, boolean durableWrites, SyncMode commitLogSync) {
      this(name, replication, durableWrites, commitLogSync, null);
    }

    /** Returns the change that leaves the options of a keyspace as they are. */
    public static AlterKeyspace keeping(KeyspaceMetadata keyspace) {
      return new AlterKeyspace(
          keyspace.name(),
          keyspace.replication(),
          keyspace.durableWrites(),
          keyspace.commitLogSync(),
          keyspace.onlyOptions());
    }

    public AlterKeyspace givingUp(SortedSet<UUID> nodes) {
      return new AlterKeyspace(name, replication, durableWrites, commitLogSync, before, nodes);
    }

    @Override
    public String keyspaceName() {
      return name;
    }
  }

  /** Removes a keyspace and its tables. */
  record DropKeyspace(String name, boolean ifExists) implements MetadataChange {
    @Override
    public String keyspaceName() {
      return name;
    }
  }

  /** Sets comments and security labels. An empty text removes one. */
  record Annotate(String keyspace, Annotations changes) implements MetadataChange {
    @Override
    public String keyspaceName() {
      return keyspace;
    }
  }

  /** Creates a table, with the annotations of the table and its columns. */
  record CreateTable(TableMetadata table, boolean ifNotExists, Annotations annotations)
      implements MetadataChange {
    public CreateTable(TableMetadata table, boolean ifNotExists) {
      this(table, ifNotExists, Annotations.NONE);
    }

    @Override
    public String keyspaceName() {
      return table.keyspace();
    }
  }

  /** Changes a table. */
  record AlterTable(TableMetadata before, TableMetadata after) implements MetadataChange {
    @Override
    public String keyspaceName() {
      return after.keyspace();
    }
  }

  /** Removes a table. */
  record DropTable(String keyspace, String name, boolean ifExists) implements MetadataChange {
    @Override
    public String keyspaceName() {
      return keyspace;
    }
  }

  /** Removes all rows of the table with a {@linkplain TableMetadata#publicId public ID}. */
  record TruncateTable(UUID table) implements MetadataChange {}

  /** A change of the {@link RetiredTables}. A removal is named by its epoch. */
  sealed interface RemovalChange extends MetadataChange {
    /**
     * Deletes the rows of a removal.
     *
     * @param keepsSchema true if there are none, and an undo can still bring the tables back
     */
    record Expire(long removal, boolean keepsSchema) implements RemovalChange {}

    /** Gives dropped tables their names back, and roles their permissions. */
    record Revive(long removal, ChangeRoles roles) implements RemovalChange {}

    /** Names the tables that have got the rows of dropped ones, both by their public IDs. */
    record Succeed(SortedMap<UUID, UUID> successors) implements RemovalChange {}
  }

  /** Some tables are about to get old data, for which the rounds so far prove nothing. */
  record ExpectImport(SortedSet<UUID> tables) implements MetadataChange {}

  /** Creates a user type. */
  record CreateType(UserType type, boolean ifNotExists) implements MetadataChange {
    @Override
    public String keyspaceName() {
      return type.keyspace();
    }
  }

  /** Changes a user type, and with it every column that contains it. */
  record AlterType(UserType before, UserType after) implements MetadataChange {
    @Override
    public String keyspaceName() {
      return after.keyspace();
    }
  }

  /** Removes a user type that is not in use. */
  record DropType(String keyspace, String name, boolean ifExists) implements MetadataChange {
    @Override
    public String keyspaceName() {
      return keyspace;
    }
  }

  /**
   * Adds a node with its tokens to a cluster without tables, or updates the addresses or the
   * version of a node.
   */
  record RegisterNode(NodeInfo node) implements OwnershipChange {}

  /** A change of {@link Topology}. */
  sealed interface OwnershipChange extends MetadataChange {}

  /**
   * Adds a new node to those that wait for a change of ownership.
   *
   * @param knownMembers number of members when the tokens were chosen. If it differs, the change
   *     ends in a conflict: the tokens would not balance the ring
   */
  record AddJoiningNode(JoiningNode joiningNode, int knownMembers) implements OwnershipChange {}

  /** Removes a new node that has not joined yet, and cancels its change of ownership. */
  record DropJoiningNode(UUID hostId) implements OwnershipChange {}

  /**
   * Starts a change of ownership.
   *
   * @param nodes see {@link Transition#nodes}
   * @param dead see {@link Transition#dead}
   * @param forced true to allow fewer nodes than replicas
   * @param acceptsLoss true to allow the loss of rows that were acknowledged at QUORUM. A
   *     replacement then accepts it only for rows with a single replica
   */
  record BeginTransition(
      Transition.Kind kind,
      List<NodeInfo> nodes,
      SortedSet<UUID> dead,
      boolean forced,
      boolean acceptsLoss)
      implements OwnershipChange {

    public BeginTransition {
      Invariant.check(kind != Transition.Kind.REPLICATION, "AlterKeyspace changes a replication");
      Invariant.check(!nodes.isEmpty(), "a change concerns a node");
      nodes = List.copyOf(nodes);
      dead = Collections.unmodifiableSortedSet(new TreeSet<>(dead));
    }

    /** A change in which one live node joins, leaves, moves or catches up. */
    public static BeginTransition of(Transition.Kind kind, NodeInfo node, boolean forced) {
      Invariant.check(
          kind != Transition.Kind.REMOVE && kind != Transition.Kind.REPLACE, "no node is dead");
      return new BeginTransition(kind, List.of(node), new TreeSet<>(), forced, false);
    }

    /** The removal of dead nodes. */
    public static BeginTransition removal(
        List<NodeInfo> nodes, boolean forced, boolean acceptsLoss) {
      SortedSet<UUID> dead = new TreeSet<>();
      nodes.forEach(node -> dead.add(node.hostId()));
      return new BeginTransition(Transition.Kind.REMOVE, nodes, dead, forced, acceptsLoss);
    }

    /** The join of some nodes. Either all of them replace dead nodes, or none does. */
    public static BeginTransition of(List<JoiningNode> joiningNodes) {
      NavigableSet<UUID> dead = new TreeSet<>();
      joiningNodes.stream().map(JoiningNode::replaced).filter(Objects::nonNull).forEach(dead::add);
      return new BeginTransition(
          dead.isEmpty() ? Transition.Kind.JOIN : Transition.Kind.REPLACE,
          joiningNodes.stream().map(JoiningNode::node).toList(),
          dead,
          false,
          joiningNodes.stream().allMatch(JoiningNode::acceptsLoss));
    }
  }

  /** A node has applied a step of a transition, and refuses requests from before it. */
  record AcknowledgeStep(long transition, Transition.Step step, UUID hostId)
      implements OwnershipChange {}

  /**
   * A receiver has fetched all its ranges.
   *
   * @param absentCount number of nodes that were left out when it computed its fetches
   */
  record FinishStreaming(long transition, UUID hostId, int absentCount)
      implements OwnershipChange {}

  /** A transition continues without a node that is down. */
  record LeaveOutOfTransition(long transition, UUID hostId) implements OwnershipChange {}

  /**
   * Cancels a transition and returns to the previous owners.
   *
   * @param keepsJoiningNodes whether its new nodes wait for another change
   */
  record CancelTransition(long transition, boolean keepsJoiningNodes) implements OwnershipChange {}

  /**
   * Finalizes an upgrade, for good. Nodes of a lower version can no longer start or join.
   *
   * @param version the number of a {@link ClusterVersion} that all nodes support
   */
  record RaiseVersion(int version) implements MetadataChange {}

  /**
   * Creates a keyspace or a table, and gives a role all permissions on it.
   *
   * @param creation a {@link CreateKeyspace} or a {@link CreateTable}
   */
  record CreateAs(String creator, MetadataChange creation) implements MetadataChange {
    public CreateAs {
      Invariant.check(
          creation instanceof CreateKeyspace || creation instanceof CreateTable, "no creation");
    }

    public Resource created() {
      return creation instanceof CreateTable create
          ? Resource.table(create.table().keyspace(), create.table().name())
          : Resource.keyspace(creation.keyspaceName());
    }
  }

  /**
   * Adds, replaces and drops roles.
   *
   * @param plannedEpoch epoch of the metadata with which the change was computed and authorized. It
   *     ends in a conflict if roles or schema have changed since
   */
  record ChangeRoles(long plannedEpoch, List<Role> stored, SortedSet<String> dropped)
      implements MetadataChange {
    public ChangeRoles {
      stored = List.copyOf(stored);
      dropped = Collections.unmodifiableSortedSet(new TreeSet<>(dropped));
    }
  }

  /**
   * Sets one of the {@link ClusterSettings}.
   *
   * @param text null to reset it
   */
  record ChangeSetting(String key, @Nullable String text) implements MetadataChange {}

  /** A change of {@link RepairRounds}. */
  sealed interface RoundChange extends MetadataChange {}

  /**
   * Begins a repair round.
   *
   * @param previousRound number of the round after which this one was proposed. A proposal that
   *     arrives after another round has an outdated time and list, and ends in a conflict.
   * @param wallSeconds wall time of the node that begins the round
   * @param marginSeconds the clocks of nodes and clients may differ by less than this
   * @param absent the nodes that do not take part, because they are down
   * @param waitsForHints false switches the {@link HintWait} off
   */
  record BeginRound(
      long previousRound,
      long wallSeconds,
      long marginSeconds,
      SortedSet<UUID> absent,
      boolean waitsForHints)
      implements RoundChange {

    public BeginRound {
      absent = Collections.unmodifiableSortedSet(new TreeSet<>(absent));
    }
  }

  /**
   * A node has closed a repair round: the writes that it planned before the round have ended.
   *
   * @param wallSeconds wall time of the node when it heard of the round
   * @param leastMicros least timestamp of the data that the node has received since it closed a
   *     round before; {@link Long#MAX_VALUE} if there is none
   * @param lacking the nodes that may lack writes that this node has coordinated
   * @param mayAllLack true if all other nodes may lack such writes too
   * @param backdated the tables that {@code leastMicros} leaves out, with their own least
   *     timestamps
   * @param hasUndelivered true if the node still has hints or logged batches from before the round
   */
  record CloseRound(
      long round,
      UUID hostId,
      long wallSeconds,
      long leastMicros,
      SortedSet<UUID> lacking,
      boolean mayAllLack,
      SortedMap<UUID, Long> backdated,
      boolean hasUndelivered)
      implements RoundChange {
    public CloseRound {
      backdated = Collections.unmodifiableSortedMap(new TreeMap<>(backdated));
      lacking = Collections.unmodifiableSortedSet(new TreeSet<>(lacking));
    }
  }

  /** A repair round continues without some nodes, which have not completed its present step. */
  record LeaveOutOfRound(long round, SortedSet<UUID> hosts) implements RoundChange {
    public LeaveOutOfRound {
      hosts = Collections.unmodifiableSortedSet(new TreeSet<>(hosts));
    }
  }

  /**
   * A node has compared the rows whose first replica it is.
   *
   * @param step epoch at which the comparison began
   */
  record EndComparison(long step, UUID hostId) implements RoundChange {}

  /**
   * The clocks have gone back, so the rounds prove nothing about the tombstones since then.
   *
   * @param round the newest round when this was proposed
   * @param wallSeconds the time to which the clocks have returned
   */
  record RewindRounds(long round, long wallSeconds) implements RoundChange {}

  /** Adds tables to the {@link MarkedTables}. */
  record MarkTables(SortedSet<UUID> tables) implements RoundChange {}

  /** A node gives up damaged entries of its batch log. Their tables may have no marks yet. */
  record LoseBatches() implements RoundChange {}

  /** A change of the {@link TransactionState}. One that comes twice or late has no effect. */
  sealed interface TransactionChange extends MetadataChange {

    /** Tables are about to be in their first transaction over several partitions. */
    record Admit(SortedSet<UUID> tables) implements TransactionChange {}

    /**
     * Begins the pause that a {@code DROP} needs.
     *
     * @param table empty for all tables of the keyspace
     * @param down the nodes that do not take part
     */
    record PauseForDrop(String keyspace, String table, SortedSet<UUID> down)
        implements TransactionChange {}

    /** A node has completed a step of a pause. */
    record Report(long pause, long stepEpoch, UUID hostId) implements TransactionChange {}

    /** A pause drains without nodes that are down, or that cannot list their intents. */
    record LeaveOut(long pause, SortedSet<UUID> down) implements TransactionChange {}

    /** A pause has lasted too long, and ends. Its backup begins again. */
    record Expire(long pause) implements TransactionChange {}
  }

  /** A change of the {@link BackupState}. One that comes twice or late has no effect. */
  sealed interface BackupChange extends MetadataChange {

    /**
     * Begins a backup.
     *
     * @param lastNumber of the state for which this was proposed
     * @param folderId a random ID, which counts only for the first backup
     * @param down the nodes that do not take part
     */
    record Begin(
        long lastNumber,
        BackupRequest request,
        long wallMillis,
        UUID folderId,
        SortedSet<UUID> down)
        implements BackupChange {}

    /** A change of the running backup. */
    sealed interface OfRunning extends BackupChange {
      long number();
    }

    /** The folder belongs to this cluster. */
    record Claimed(long number) implements OfRunning {}

    /**
     * A node has uploaded its snapshot.
     *
     * @param keyIds the master keys of its objects
     */
    record Uploaded(long number, UUID hostId, SortedSet<String> keyIds) implements OfRunning {}

    /** A node has no usable cut, so all nodes cut again. */
    record Restart(long number) implements OfRunning {}

    /** A node is down, or cannot do its step. The backup fails if it needs the node. */
    record LeaveOut(long number, UUID hostId, String why) implements OfRunning {}

    /** The manifest of the backup is in the store. */
    record Sealed(long number, long files, long bytes) implements OfRunning {}

    /** The operator gives the backup up, with its uploads. */
    record Cancel(long number) implements OfRunning {}

    /**
     * Deletes a kept backup.
     *
     * @param isForced true to delete even the last complete backup, or one that has a lease
     */
    record Delete(long number, boolean isForced, long wallMillis) implements BackupChange {}

    /** Takes or renews a {@linkplain BackupState.Lease lease} of a kept backup. */
    record TakeLease(UUID reader, long number, long wallMillis) implements BackupChange {}

    /** Ends a lease before it expires. */
    record EndLease(UUID reader) implements BackupChange {}

    /** Kept backups have a damaged or missing object. */
    record MarkDamaged(List<Long> numbers) implements BackupChange {}

    /**
     * Sets the schedule. If there was none, the first backup begins at once.
     *
     * @param before the schedule that must still be in force; null for no such condition
     */
    record Schedule(BackupSchedule schedule, long wallSeconds, @Nullable BackupSchedule before)
        implements BackupChange {}

    /**
     * The cluster now uses a folder that it has not filled itself.
     *
     * @param lastNumber of the state for which this was proposed
     * @param found the complete backups in the folder, oldest first
     */
    record TakeOver(long lastNumber, UUID folderId, long wallSeconds, List<KeptBackup> found)
        implements BackupChange {}

    /** A sweep has deleted all garbage up to {@link BackupState#sweepEpoch}. */
    record Swept(long sweepEpoch) implements BackupChange {}

    /** A drill has restored a backup. */
    record Drilled(long wallMillis) implements BackupChange {}
  }

  /** A change of the {@link Restore}. One that comes twice or late has no effect. */
  sealed interface RestoreChange extends MetadataChange {

    /**
     * Begins a restore.
     *
     * @param lastNumber of the restore after which this was proposed; 0 for none
     * @param asked the node that the operator has asked
     * @param down the nodes that are down
     */
    record Begin(long lastNumber, RestoreRequest request, UUID asked, SortedSet<UUID> down)
        implements RestoreChange {}

    /** Ends a running restore. Its changes so far stay. */
    record Cancel(long number, String why) implements RestoreChange {}

    /** A change that counts only while the restore waits for a node with this epoch. */
    sealed interface Fenced extends RestoreChange {
      long fencingEpoch();

      UUID hostId();
    }

    /** The coordinator changes the schema, a role or a setting, or truncates a table. */
    record Apply(long fencingEpoch, UUID hostId, MetadataChange change, List<String> notes)
        implements Fenced {
      public Apply {
        Invariant.check(
            !(change instanceof RestoreChange || change instanceof Requested),
            "no change of a coordinator");
        notes = Restore.bounded(notes);
      }
    }

    /** A node has completed the step. */
    record Report(
        long fencingEpoch, UUID hostId, Restore.@Nullable Finding finding, List<String> notes)
        implements Fenced {
      public Report(
          long fencingEpoch, UUID hostId, Restore.@Nullable Finding finding, List<String> notes) {
        this.fencingEpoch = fencingEpoch;
        this.hostId = hostId;
        this.finding = finding;
        this.notes = Restore.bounded(notes);
      }
    }

    /** A node cannot complete the step. */
    record Fail(long fencingEpoch, UUID hostId, String why) implements Fenced {
      public Fail {
        why = Restore.shortened(why);
      }
    }

    /** A partial restore goes on without a node that is down. */
    record LeaveOut(long fencingEpoch, UUID hostId) implements Fenced {}

    /** The coordinator is down, and another node takes over its step. */
    record HandOver(long fencingEpoch, UUID hostId, UUID successor) implements Fenced {}
  }
}
