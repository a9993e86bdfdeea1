package io.quorate.node.monitor;

import io.quorate.coordinator.RingCoordinator;
import io.quorate.coordinator.internode.ClusterClock;
import io.quorate.coordinator.internode.Internode;
import io.quorate.coordinator.internode.Peers;
import io.quorate.coordinator.tracing.Tracing;
import io.quorate.cql.request.BackdatedWrites;
import io.quorate.cql.request.LargeData;
import io.quorate.environment.ObjectStore;
import io.quorate.gossip.Membership;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.NodeInfo;
import io.quorate.metadata.Transition;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.node.access.AuditLog;
import io.quorate.node.access.Authenticator;
import io.quorate.node.api.TaskAnswers.Work;
import io.quorate.node.backup.BackupControl;
import io.quorate.node.backup.LogArchiver;
import io.quorate.node.canary.CanaryReport;
import io.quorate.node.clients.Clients;
import io.quorate.node.config.NodeConfig;
import io.quorate.node.config.NodeSettings;
import io.quorate.node.core.RaftMetadataRing;
import io.quorate.node.data.HintedHandoff;
import io.quorate.node.data.LackingNodes;
import io.quorate.node.keys.Encryption;
import io.quorate.node.keys.KeyReloader;
import io.quorate.node.metadata.MetadataRecovery;
import io.quorate.node.metadata.VotingRight;
import io.quorate.node.ownership.Rebuild;
import io.quorate.node.ownership.Transitions;
import io.quorate.node.repair.RoundMember;
import io.quorate.node.repair.TableRepairs;
import io.quorate.node.state.Lifecycle;
import io.quorate.node.state.Tasks;
import io.quorate.raft.RaftNode;
import io.quorate.sstable.StorageEngine;
import io.quorate.sstable.table.StorageTask;
import java.util.Locale;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The parts of a node that monitoring and the commands of administrators use. Immutable.
 *
 * @param self this node as configured, without tokens
 * @param generation grows with each start of the node
 * @param backupStore encrypts its objects if the node encrypts its files
 * @param encryption null if it is off
 * @param authenticator null if the node needs no login
 */
public record AdministeredNode(
    NodeSettings settings,
    Lifecycle life,
    NodeInfo self,
    long generation,
    StorageEngine engine,
    StorageWatch watch,
    Tasks tasks,
    RaftMetadataRing ring,
    RaftNode raft,
    VotingRight votingRight,
    MetadataRecovery recovery,
    Internode internode,
    Membership membership,
    ClusterClock clock,
    RingCoordinator coordinator,
    Tracing tracing,
    HintedHandoff hints,
    LackingNodes lackingNodes,
    Transitions transitions,
    Rebuild rebuild,
    TableRepairs repairs,
    RoundMember rounds,
    ObjectStore backupStore,
    BackupControl backups,
    LogArchiver archiver,
    CanaryReport canaries,
    LargeData largeData,
    BackdatedWrites backdatedWrites,
    Clients clients,
    KeyReloader tlsKeys,
    @Nullable Encryption encryption,
    @Nullable Authenticator authenticator,
    AuditLog audit) {

  /** Returns the configuration, with the changes at run time. */
  public NodeConfig config() {
    return settings.current();
  }

  public ClusterMetadata metadata() {
    return ring.metadata();
  }

  public UUID hostId() {
    return self.hostId();
  }

  public boolean isAlive(UUID other) {
    return coordinator.isAlive(other);
  }

  /** Returns whether the node has joined the cluster, and serves clients unless it is a witness. */
  public boolean isServing() {
    return life.isNormal() && (config().isWitness() || clients.isListening());
  }

  /** Records that the other replicas may lack rows that were imported here. */
  public void rowsImported() {
    lackingNodes.add(hostId(), metadata().epoch());
    backdatedWrites.addImport();
  }

  /** Returns the name of a table, or its ID if it does not exist. */
  public String tableName(@Nullable UUID id) {
    TableMetadata table = id == null ? null : metadata().table(id);
    return table == null ? String.valueOf(id) : table.keyspace() + "." + table.name();
  }

  /** Returns {@code UP} or {@code DOWN}. */
  public String statusOf(NodeInfo other) {
    return isAlive(other.hostId()) ? "UP" : "DOWN";
  }

  /** Returns the trouble that a node has found in itself, such as {@code SLOW_DISK}; else null. */
  public @Nullable String troubleOf(NodeInfo info) {
    Peers peers = internode.peers();
    Peers.Link own = info.hostId().equals(hostId()) ? peers.own() : null;
    Peers.Trouble trouble = own == null ? peers.reportOf(info.hostId()) : own.trouble();
    return trouble == null ? null : trouble.name();
  }

  public Work describe(StorageTask task) {
    String snapshot = task.snapshot();
    return new Work(
        task.kind().name().toLowerCase(Locale.ROOT),
        snapshot == null ? tableName(task.tableId()) : snapshot,
        task.state().name(),
        task.doneBytes(),
        task.totalBytes());
  }

  /** Returns the state of a node that is joining, leaving or moving; else {@code otherwise}. */
  public static String ownershipState(ClusterMetadata metadata, UUID hostId, String otherwise) {
    Transition transition = metadata.transitionOf(hostId);
    return transition == null
        ? (metadata.newcomers().containsKey(hostId) ? "JOINING" : otherwise)
        : switch (transition.kind()) {
          case JOIN, REPLACE -> "JOINING";
          case LEAVE, REMOVE -> "LEAVING";
          case MOVE, REPLICATION, CATCH_UP -> "MOVING";
        };
  }
}
