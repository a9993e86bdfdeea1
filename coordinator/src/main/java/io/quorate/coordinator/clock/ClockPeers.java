package io.quorate.coordinator.clock;

import io.quorate.coordinator.health.LinkWatch;
import io.quorate.metadata.ring.NodeInfo;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Selects the nodes to which a node sends its clock readings. Their number is bounded, and yet a
 * reading reaches all nodes in few hops.
 *
 * <p>The live nodes are numbered in the order of their host IDs. Of n nodes, node i sends to the
 * nodes 16 i, 16 i + 1, ..., 16 i + 15, modulo n. This is a generalised de Bruijn graph (Imase and
 * Itoh, IEEE Transactions on Computers, 1981). Each node also hears from 16 nodes. With up to 16
 * nodes each sends to all others. Up to 256 nodes are at most two hops apart, and up to 4,096
 * three.
 *
 * <p>There is one such graph for the cluster, and one for each data centre. So the path between two
 * nodes of a data centre has no slow link.
 *
 * @param ofCluster the peers in the graph of the cluster. Each of them takes this node's wall clock
 *     as a sample of all wall clocks
 * @param ofDatacenter the further peers in the graph of this node's data centre
 */
record ClockPeers(List<NodeInfo> ofCluster, List<NodeInfo> ofDatacenter) {
  static final int FAN_OUT = LinkWatch.FAN_OUT;

  static final ClockPeers NONE = new ClockPeers(List.of(), List.of());

  /**
   * Returns the peers of a node.
   *
   * @param live the live nodes by host ID, including {@code self}
   */
  static ClockPeers of(NodeInfo self, List<NodeInfo> live) {
    List<NodeInfo> ofCluster = successors(self, live);
    List<NodeInfo> ofDatacenter =
        successors(
            self,
            live.stream().filter(node -> node.datacenter().equals(self.datacenter())).toList());
    ofDatacenter.removeAll(ofCluster);
    return new ClockPeers(ofCluster, ofDatacenter);
  }

  /** Returns all peers. */
  List<NodeInfo> all() {
    return Stream.concat(ofCluster.stream(), ofDatacenter.stream()).toList();
  }

  private static List<NodeInfo> successors(NodeInfo self, List<NodeInfo> nodes) {
    int own = nodes.indexOf(self);
    List<NodeInfo> successors = new ArrayList<>();
    for (int i = 0; i < Math.min(FAN_OUT, nodes.size()); i++) {
      int successor = (own * FAN_OUT + i) % nodes.size();
      if (successor != own) {
        successors.add(nodes.get(successor));
      }
    }
    return successors;
  }
}
