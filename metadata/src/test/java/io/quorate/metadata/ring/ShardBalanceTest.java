package io.quorate.metadata.ring;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.environment.Endpoint;
import io.quorate.environment.Shards;
import io.quorate.metadata.schema.Replication;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** If this breaks, the nodes of a large cluster keep their rows on a few of their cores. */
class ShardBalanceTest {
  private static final int[] SHARDS = {2, 3, 16, 64, 96};

  /** The samples in each slice of a shard. */
  private static final int SAMPLES = 8;

  @Test
  @Tag("ci")
  void theFullestShardHasAtMostAQuarterMoreRowsThanTheMean() {
    check(3, 6, 24);
  }

  @Test
  @Tag("soak")
  void thisAlsoHoldsInLargeClusters() {
    check(12, 48, 100, 200);
  }

  private static void check(int... sizes) {
    List<NodeInfo> nodes = new ArrayList<>();
    double ofOneSliceEach = 0;
    for (int size : sizes) {
      while (nodes.size() < size) {
        String rack = "r" + nodes.size() % 3;
        List<Long> tokens =
            TokenAllocation.choose(nodes, "dc", rack, 16, 0, new TokenAllocation.Goal(3, true));
        Endpoint at = new Endpoint("n" + nodes.size(), 1);
        nodes.add(new NodeInfo(new UUID(0, nodes.size()), at, at, "dc", rack, "v", tokens));
      }
      TokenRing ring = new TokenRing(nodes);
      for (int factor : new int[] {1, 3}) {
        double worst =
            Arrays.stream(SHARDS)
                .mapToDouble(shards -> fullest(ring, factor, shards, 0))
                .max()
                .orElseThrow();
        System.out.printf("%d nodes, %d replicas: %.2f%n", size, factor, worst);
        assertThat(worst).as("%d nodes, %d replicas", size, factor).isLessThan(1.25);
      }
      ofOneSliceEach = fullest(ring, 3, 64, Shards.IGNORED_BITS);
    }
    assertThat(ofOneSliceEach).as("the negative control: the mapping of 0.2.0").isGreaterThan(4);
  }

  /**
   * Returns the rows of the fullest shard of any node, divided by the mean of that node.
   *
   * @param shift moves the high bits of a token to where they count
   */
  private static double fullest(TokenRing ring, int factor, int shards, int shift) {
    List<List<NodeInfo>> replicas =
        ring.replicas(new Replication.NetworkTopology(new TreeMap<>(Map.of("dc", factor))));
    Map<UUID, long[]> rows = new HashMap<>();
    double period = Math.scalb(1.0, Long.SIZE - Shards.IGNORED_BITS + shift);
    long step = (long) (period / shards / SAMPLES);
    for (int range = 0; range < ring.rangeCount(); range++) {
      for (NodeInfo node : replicas.get(range)) {
        long[] ofNode = rows.computeIfAbsent(node.hostId(), _ -> new long[shards]);
        double width = ring.share(range) * 0x1p64;
        Arrays.setAll(ofNode, shard -> ofNode[shard] + (long) (width / period) * SAMPLES);
        for (long offset = 0; offset < width % period; offset += step) {
          ofNode[Shards.ownerIndex((ring.token(range) - offset) >> shift, shards)]++;
        }
      }
    }
    return rows.values().stream()
        .map(ofNode -> Arrays.stream(ofNode).summaryStatistics())
        .mapToDouble(ofNode -> ofNode.getMax() / ofNode.getAverage())
        .max()
        .orElseThrow();
  }
}
