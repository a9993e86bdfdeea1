package io.quorate.coordinator.clock;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.environment.Endpoint;
import io.quorate.metadata.ring.NodeInfo;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * If this breaks, the clock costs more in a larger cluster, or the clocks of two nodes are further
 * apart than the duration of a write.
 */
class ClockPeersTest {
  private static List<NodeInfo> nodes(int count, int datacenters) {
    List<NodeInfo> nodes = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      Endpoint address = new Endpoint("n" + i, 7000);
      nodes.add(
          new NodeInfo(
              new UUID(0, i), address, address, "dc" + i % datacenters, "r", "", List.of(1L)));
    }
    return nodes;
  }

  /** Returns the most hops that a reading takes between two nodes of a group, within the group. */
  private static int mostHops(List<NodeInfo> all, List<NodeInfo> group) {
    Map<Endpoint, List<Endpoint>> peers = new HashMap<>();
    for (NodeInfo node : group) {
      ClockPeers ofNode = ClockPeers.of(node, all);
      assertThat(ofNode.ofCluster()).hasSizeLessThanOrEqualTo(ClockPeers.FAN_OUT);
      assertThat(ofNode.ofDatacenter()).hasSizeLessThanOrEqualTo(ClockPeers.FAN_OUT);
      peers.put(node.internode(), ofNode.all().stream().map(NodeInfo::internode).toList());
    }
    int most = 0;
    for (Endpoint first : peers.keySet()) {
      Set<Endpoint> reached = new HashSet<>(Set.of(first));
      int hops = 0;
      for (; reached.size() < group.size() && hops < 10; hops++) {
        List.copyOf(reached).forEach(node -> reached.addAll(peers.get(node)));
        reached.removeIf(node -> !peers.containsKey(node));
      }
      most = Math.max(most, hops);
    }
    return most;
  }

  @ParameterizedTest
  @CsvSource({"1, 0", "3, 1", "16, 1", "17, 2", "100, 2", "256, 2", "257, 3", "1000, 3"})
  @Tag("soak")
  void aReadingReachesAllNodesInFewHops(int count, int hops) {
    List<NodeInfo> nodes = nodes(count, 1);

    assertThat(mostHops(nodes, nodes)).isEqualTo(hops);
  }

  @Test
  void thePathBetweenTwoNodesOfADataCentreStaysInIt() {
    List<NodeInfo> nodes = nodes(300, 20);
    List<NodeInfo> first = nodes.stream().filter(node -> node.datacenter().equals("dc0")).toList();

    assertThat(mostHops(nodes, first)).isEqualTo(1);
  }
}
