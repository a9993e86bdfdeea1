package io.quorate.metadata.ring;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.environment.Endpoint;
import io.quorate.metadata.ring.TokenAllocation.Goal;
import io.quorate.metadata.schema.Replication;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * If this breaks, one node stores and serves much more data than another. The test counts all
 * replicas of a node, not only its primary ranges.
 */
class TokenAllocationTest {
  private static final int TOKENS = 16;

  private static NodeInfo node(int number, String rack, List<Long> tokens) {
    Endpoint endpoint = new Endpoint("n" + number, 1);
    return new NodeInfo(new UUID(0, number), endpoint, endpoint, "dc", rack, "v", tokens);
  }

  private static void grow(List<NodeInfo> nodes, String rack, int tokens, int factor) {
    List<Long> chosen =
        TokenAllocation.choose(nodes, "dc", rack, tokens, 0, new Goal(factor, true));
    assertThat(chosen).doesNotHaveDuplicates().hasSize(tokens);
    nodes.add(node(nodes.size() + 1, rack, chosen));
  }

  private static List<NodeInfo> cluster(int count, int factor, IntFunction<String> racks) {
    List<NodeInfo> nodes = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      grow(nodes, racks.apply(i), TOKENS, factor);
    }
    return nodes;
  }

  /** Returns the share of all rows that each node stores, computed with the real token ring. */
  private static Map<UUID, Double> held(Collection<NodeInfo> nodes, int factor) {
    TokenRing ring = new TokenRing(nodes);
    List<List<NodeInfo>> replicas =
        ring.replicas(new Replication.NetworkTopology(new TreeMap<>(Map.of("dc", factor))));
    Map<UUID, Double> held = new HashMap<>();
    for (int range = 0; range < ring.rangeCount(); range++) {
      for (NodeInfo replica : replicas.get(range)) {
        held.merge(replica.hostId(), ring.share(range), Double::sum);
      }
    }
    return held;
  }

  /** Returns the greatest share of a node, relative to the average. */
  private static double unevenness(List<NodeInfo> some, Map<UUID, Double> held) {
    double most = 0;
    double sum = 0;
    for (NodeInfo node : some) {
      most = Math.max(most, held.getOrDefault(node.hostId(), 0.0));
      sum += held.getOrDefault(node.hostId(), 0.0);
    }
    return most / (sum / some.size());
  }

  @Test
  void aGrowingClusterIsBalancedWithinTenPercent() {
    for (int factor : List.of(1, 2, 3, 5)) {
      List<NodeInfo> nodes = new ArrayList<>();
      for (int size = 1; size <= 12; size++) {
        grow(nodes, "r", TOKENS, factor);
        for (int replicas : List.of(1, factor)) {
          assertThat(unevenness(nodes, held(nodes, replicas)))
              .as("%d nodes, chosen for factor %d, of which %d", size, factor, replicas)
              .isLessThan(1.10);
        }
      }
    }
  }

  /** In a ring of more than 1,024 ranges, a token is tried only in a sample of them. */
  @Test
  @Tag("soak")
  void aLargeClusterIsBalancedWithinTenPercent() {
    List<NodeInfo> nodes = cluster(135, 3, node -> "r" + node % 3);

    assertThat(unevenness(nodes, held(nodes, 3))).isLessThan(1.10);
  }

  /** Each of three racks stores all rows once, so nodes in a smaller rack store more. */
  @Test
  void withThreeRacksEachRackIsBalanced() {
    List<NodeInfo> nodes = new ArrayList<>();
    for (int size = 1; size <= 12; size++) {
      grow(nodes, "r" + size % 3, TOKENS, 3);
      Map<UUID, Double> held = held(nodes, 3);
      for (String rack : List.of("r0", "r1", "r2")) {
        List<NodeInfo> here = nodes.stream().filter(node -> node.rack().equals(rack)).toList();
        if (!here.isEmpty()) {
          assertThat(unevenness(here, held)).as("rack %s of %d nodes", rack, size).isLessThan(1.10);
        }
      }
      if (size % 3 == 0) {
        assertThat(unevenness(nodes, held)).as("%d nodes", size).isLessThan(1.10);
      }
    }
  }

  /** With more racks than replicas, nodes whose rack already has a replica are skipped. */
  @Test
  void withTwoOrManyRacksTheClusterIsNearlyBalanced() {
    for (int racks : List.of(2, 4, 5)) {
      List<NodeInfo> nodes = new ArrayList<>();
      for (int size = 1; size <= 12; size++) {
        grow(nodes, "r" + size % racks, TOKENS, 3);
        assertThat(unevenness(nodes, held(nodes, 3)))
            .as("%d nodes in %d racks", size, racks)
            .isLessThan(racks == 2 ? 1.10 : 1.25);
      }
    }
  }

  /** This usually takes a tenth of a second. The limit allows for a busy machine. */
  @Test
  @Timeout(60)
  void tokensAreChosenQuicklyAmongAHundredNodes() {
    Random random = new Random(1);
    List<NodeInfo> nodes = new ArrayList<>();
    for (int i = 1; i < 100; i++) {
      nodes.add(node(i, "r", random.longs(TOKENS).boxed().toList()));
    }
    grow(nodes, "r", TOKENS, 3);
    Map<UUID, Double> held = held(nodes, 3);
    assertThat(held.getOrDefault(nodes.get(99).hostId(), 0.0)).isBetween(0.024, 0.036);
  }

  /**
   * Otherwise both nodes would join with tokens that were balanced for a ring without the other
   * one.
   */
  @Test
  void twoNodesThatJoinTogetherChooseACommonToken() {
    List<NodeInfo> nodes = cluster(4, 3, i -> "r" + i % 3);
    List<Long> one = TokenAllocation.choose(nodes, "dc", "r1", TOKENS, 0, new Goal(3, true));
    List<Long> other = TokenAllocation.choose(nodes, "dc", "r2", TOKENS, 0, new Goal(3, true));
    assertThat(one).isNotEqualTo(other).containsAnyElementsOf(other);
  }

  @Test
  void theShareOfANodeFollowsItsWeight() {
    for (int count : List.of(6, 12)) {
      for (int tokens : List.of(4, 8, 12, 20, 24, 32)) {
        List<NodeInfo> nodes = cluster(count, 3, i -> "r");
        NodeInfo before = nodes.get(1);
        List<Long> weighed =
            TokenAllocation.chooseForWeight(nodes, before, tokens, new Goal(3, true));
        assertThat(weighed).doesNotHaveDuplicates().hasSize(tokens);
        assertThat(weighed.stream().filter(before.tokens()::contains))
            .as("what it has it keeps")
            .hasSize(Math.min(TOKENS, tokens));
        nodes.set(1, node(2, "r", weighed));
        // The node keeps a part of its tokens, so the balance is less exact.
        assertWeighed(nodes, tokens >= 12 ? 0.10 : 0.30);
        // A node that joins later keeps the weights of the others.
        grow(nodes, "r", TOKENS, 3);
        assertWeighed(nodes, tokens >= 12 ? 0.05 : 0.25);
      }
    }
  }

  private static void assertWeighed(List<NodeInfo> nodes, double tolerance) {
    Map<UUID, Double> held = held(nodes, 3);
    int tokens = nodes.stream().mapToInt(node -> node.tokens().size()).sum();
    for (NodeInfo node : nodes) {
      double fair = 3.0 * node.tokens().size() / tokens;
      assertThat(held.getOrDefault(node.hostId(), 0.0) / fair)
          .as("node %s of %d with %d tokens", node.hostId(), nodes.size(), node.tokens().size())
          .isBetween(1 - tolerance, 1 + tolerance);
    }
  }
}
