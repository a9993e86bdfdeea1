package io.quorate.node.config;

/**
 * How long the cluster waits for nodes that are down. Only the leader of the metadata ring uses it,
 * so it has to be the same on all nodes.
 *
 * @param leaveOutMillis time after which changes of ownership go on without a node
 * @param removeMillis time after which a node is removed, so that its rows get new replicas; 0 for
 *     never
 */
public record OwnershipPolicy(long leaveOutMillis, long removeMillis) {
  /** Long enough for a restart; and only operators remove nodes. */
  public static final OwnershipPolicy DEFAULT = new OwnershipPolicy(30_000, 0);
}
