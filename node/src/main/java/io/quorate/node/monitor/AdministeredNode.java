package io.quorate.node.monitor;

import io.quorate.coordinator.RingCoordinator;
import io.quorate.coordinator.internode.ClusterClock;
import io.quorate.coordinator.internode.Internode;
import io.quorate.gossip.Membership;
import io.quorate.hintedhandoff.HintStats;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.NodeInfo;
import io.quorate.node.access.AuditLog;
import io.quorate.node.access.Authenticator;
import io.quorate.node.admin.Encryption;
import io.quorate.node.canary.CanaryReport;
import io.quorate.node.metadata.MetadataRecovery;
import io.quorate.node.metadata.RaftMetadataRing;
import io.quorate.node.ownership.Rebuild;
import io.quorate.node.ownership.Transitions;
import io.quorate.node.repair.RoundMember;
import io.quorate.node.repair.TableRepairs;
import io.quorate.raft.RaftNode;
import io.quorate.sstable.StorageEngine;
import java.nio.file.Path;
import java.util.List;
import java.util.SortedSet;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The node that administrators look at and control: the server as a whole, and those of its parts
 * that commands use. Immutable.
 *
 * @param self this node as configured, without tokens
 * @param encryption null if it is off
 * @param authenticator null if the node needs no login
 */
public record AdministeredNode(
    Settings settings,
    Server server,
    NodeInfo self,
    StorageEngine engine,
    RaftMetadataRing ring,
    RaftNode raft,
    MetadataRecovery recovery,
    Internode internode,
    Membership membership,
    ClusterClock clock,
    RingCoordinator coordinator,
    Transitions transitions,
    Rebuild rebuild,
    TableRepairs repairs,
    RoundMember rounds,
    Tasks tasks,
    StorageWatch watch,
    @Nullable Encryption encryption,
    CanaryReport canaries,
    @Nullable Authenticator authenticator,
    AuditLog audit) {

  /**
   * The settings that commands use.
   *
   * @param version Quorate's own version
   * @param generation grows with each start of the node
   * @param numTokens number of tokens of an ordinary node
   * @param backupDirectory the only directory for exports and imports of snapshots
   * @param streamBytesPerSecond rate limit for fetching rows; 0 for none
   */
  public record Settings(
      String clusterName,
      String version,
      long generation,
      int numTokens,
      Path dataDirectory,
      Path backupDirectory,
      long streamBytesPerSecond,
      long metadataTimeoutMillis) {}

  /** The server as a whole. Safe for concurrent use. */
  public interface Server {
    /** Returns the name of the node's state, such as {@code JOINING}. */
    String state();

    /** Returns whether the node has stopped serving requests, until it restarts or for good. */
    boolean isDraining();

    /** Returns whether the node has joined the cluster and does its work (state NORMAL). */
    boolean isReady();

    /** Returns whether the node is ready, and serves clients if it is not a witness. */
    boolean isServing();

    /** Returns the problems that the node has at this moment. */
    List<Problem> problems();

    /** Stops accepting requests and flushes. The node keeps running for administration. */
    void drain(Runnable done);

    /** Returns the use of TLS on the ports of the node. */
    TlsStatus tls();

    /** Returns statistics of the hints that this node stores for others. */
    HintStats hints();

    /** Returns the nodes that lack writes for which this node has no hints. */
    SortedSet<UUID> lackingNodes();

    /** Records that the other replicas may lack rows that were imported here. */
    void rowsImported();

    /**
     * Deletes the hints for a node, or for all nodes when it is null.
     *
     * @param done receives their number
     */
    void truncateHints(@Nullable UUID target, LongConsumer done);

    /** Returns the number of connections of CQL clients. */
    int connectionCount();

    /** Describes the connections of CQL clients. {@code answer} is called on a shard. */
    void clients(Consumer<List<ConnectedClient>> answer);

    /** Returns whether the port for CQL clients is open. */
    boolean acceptsClients();

    /**
     * Closes the port for CQL clients, and their connections when their requests have been
     * answered.
     *
     * @param refused receives the reason if the node is not in service
     */
    void refuseClients(Runnable done, Consumer<String> refused);

    /**
     * Opens the port for CQL clients again.
     *
     * @param refused receives the reason if that is impossible
     */
    void acceptClients(Runnable done, Consumer<String> refused);

    /** Returns the memory that requests of clients hold. */
    long requestMemoryBytes();

    /** Returns the statistics of each shard, by index. */
    List<ShardStats> shardStats();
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
}
