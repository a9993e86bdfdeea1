package io.quorate.metadata;

import io.quorate.environment.Endpoint;
import io.quorate.environment.NodeAddress;
import java.util.Collections;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.UUID;

/**
 * A node, as recorded in the metadata.
 *
 * @param hostId identity of the node; its addresses may change
 * @param internode address for other nodes
 * @param nativeTransport address for CQL clients
 * @param releaseVersion the version of Quorate with which it has last started
 * @param tokens ends of the token ranges that the node owns as primary, sorted; empty for a witness
 * @param features names of the features that its build supports ({@link ClusterMetadata#features})
 * @param name a name that outlives the disk and the address of the node; empty if it has none
 * @param raftName its name in the metadata ring. With {@link Feature#HOST_IDS} this never changes;
 *     before, it is the address
 */
public record NodeInfo(
    UUID hostId,
    Endpoint internode,
    Endpoint nativeTransport,
    String datacenter,
    String rack,
    String releaseVersion,
    List<Long> tokens,
    SortedSet<String> features,
    String name,
    String raftName) {

  /** The release of Cassandra that nodes report. Drivers and tools enable features by it. */
  public static final String CASSANDRA_VERSION = "5.0.0";

  public NodeInfo {
    tokens = tokens.stream().sorted().toList();
    features = Collections.unmodifiableSortedSet(new TreeSet<>(features));
  }

  /** Creates a node whose address is its name in the metadata ring. */
  public NodeInfo(
      UUID hostId,
      Endpoint internode,
      Endpoint nativeTransport,
      String datacenter,
      String rack,
      String releaseVersion,
      List<Long> tokens,
      SortedSet<String> features,
      String name) {
    this(
        hostId,
        internode,
        nativeTransport,
        datacenter,
        rack,
        releaseVersion,
        tokens,
        features,
        name,
        internode.toString());
  }

  /** Creates a node that supports no features. */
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
        Collections.emptySortedSet(),
        "");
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
        features,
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
        features,
        name,
        newName);
  }

  /** Returns the addressee of the messages for this node. */
  public NodeAddress address() {
    return new NodeAddress(hostId, internode);
  }

  /** Returns whether {@code other} has the same tokens, data centre and rack. */
  boolean samePlacement(NodeInfo other) {
    return tokens.equals(other.tokens)
        && datacenter.equals(other.datacenter)
        && rack.equals(other.rack);
  }
}
