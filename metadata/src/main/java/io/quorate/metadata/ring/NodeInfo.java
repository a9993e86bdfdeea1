package io.quorate.metadata.ring;

import io.quorate.environment.Endpoint;
import io.quorate.environment.NodeAddress;
import io.quorate.metadata.settings.ClusterVersion;
import java.util.List;
import java.util.UUID;

/**
 * A node, as recorded in the metadata.
 *
 * @param hostId identity of the node; its addresses may change
 * @param internode address for other nodes
 * @param nativeTransport address for CQL clients
 * @param releaseVersion the version of Quorate with which it has last started
 * @param tokens ends of the token ranges that the node owns as primary, sorted; empty for a witness
 * @param clusterVersion the number of the highest {@link ClusterVersion} that its build supports
 * @param name a name that outlives the disk and the address of the node; empty if it has none
 * @param raftName its name in the metadata ring. This never changes
 */
public record NodeInfo(
    UUID hostId,
    Endpoint internode,
    Endpoint nativeTransport,
    String datacenter,
    String rack,
    String releaseVersion,
    List<Long> tokens,
    int clusterVersion,
    String name,
    String raftName) {

  /** The release of Cassandra that nodes report. Drivers and tools enable features by it. */
  public static final String CASSANDRA_VERSION = "5.0.0";

  public NodeInfo {
    tokens = tokens.stream().sorted().toList();
  }

  /** Creates a node of this build, whose address is its name in the metadata ring. */
  public NodeInfo(
      UUID hostId,
      Endpoint internode,
      Endpoint nativeTransport,
      String datacenter,
      String rack,
      String releaseVersion,
      List<Long> tokens) {
    this(
        hostId,
        internode,
        nativeTransport,
        datacenter,
        rack,
        releaseVersion,
        tokens,
        ClusterVersion.LATEST,
        "",
        internode.toString());
  }

  /**
   * Returns whether the node only votes in the metadata ring. A witness owns no rows and serves no
   * clients.
   */
  public boolean isWitness() {
    return tokens.isEmpty();
  }

  /** Returns this node with another rack and other tokens. */
  public NodeInfo movedTo(String newRack, List<Long> newTokens) {
    return new NodeInfo(
        hostId,
        internode,
        nativeTransport,
        datacenter,
        newRack,
        releaseVersion,
        newTokens,
        clusterVersion,
        name,
        raftName);
  }

  public NodeInfo withRaftName(String newName) {
    return new NodeInfo(
        hostId,
        internode,
        nativeTransport,
        datacenter,
        rack,
        releaseVersion,
        tokens,
        clusterVersion,
        name,
        newName);
  }

  /** Returns the addressee of the messages for this node. */
  public NodeAddress address() {
    return new NodeAddress(hostId, internode);
  }

  /** Returns whether {@code other} has the same tokens, data centre and rack. */
  public boolean samePlacement(NodeInfo other) {
    return tokens.equals(other.tokens)
        && datacenter.equals(other.datacenter)
        && rack.equals(other.rack);
  }
}
