package io.quorate.simulation;

import static io.quorate.protocol.ConsistencyLevel.ALL;
import static io.quorate.protocol.ConsistencyLevel.LOCAL_QUORUM;
import static io.quorate.protocol.ConsistencyLevel.LOCAL_SERIAL;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.environment.Randomness;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.node.RunningNode;
import io.quorate.simulation.RegionsCluster.Client;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Clients write more than the link carries. Both data centres must go on by themselves (K6). */
class CongestedLinkTest {
  private final RegionsCluster regions = new RegionsCluster(2, 2).apart();

  @Test
  @Tag("soak")
  void noLocalRequestFailsAndNoNodeIsDeclaredDownForTwoMinutes() {
    regions.pipes().forEach(pipe -> pipe.setRate(100_000));
    List<Client> clients = new ArrayList<>();
    Randomness random = regions.world.random();
    for (int side = 0; side < 2; side++) {
      for (int node = 0; node < RegionsCluster.NODES_EACH; node++) {
        int key = 10 * side + node;
        SimulatedHost host = regions.host(side, node);
        clients.add(
            regions
            .new Client(
                host,
                LOCAL_QUORUM,
                LOCAL_SERIAL,
                200,
                sent ->
                    "UPDATE ks.t SET b = '%s' WHERE k = %d"
                        .formatted(
                            Base64.getEncoder().encodeToString(random.secretBytes(7_500)), key)));
        clients.add(
            regions
            .new Client(
                host,
                LOCAL_QUORUM,
                LOCAL_SERIAL,
                500,
                sent ->
                    "UPDATE ks.t SET v = %d WHERE k = %d IF v != -1".formatted(sent, 100 + key)));
      }
    }
    long term = regions.cluster.node(regions.host(0, 0)).raft().status().term();

    for (int second = 0; second < 120; second++) {
      regions.runSeconds(1);
      for (SimulatedHost host : regions.cluster.hosts()) {
        RunningNode node = regions.cluster.node(host);
        assertThat(node.parts().data().clock().problem()).isNull();
        assertThat(node.coordinator().metadata().members())
            .allMatch(member -> node.core().isAlive(member.hostId()), "is up");
        assertThat(node.raft().status().term()).isEqualTo(term);
      }
    }

    assertThat(clients)
        .allSatisfy(client -> {
          assertThat(client.results).hasSizeGreaterThan(200);
          assertThat(client.failures()).isEmpty();
        });
  }

  @Test
  @Tag("soak")
  void aBurstOfRowsMakesNoNodeSeemDown() {
    regions.pipes().forEach(pipe -> pipe.setRate(50_000));
    for (int key = 0; key < 300; key++) {
      String text = Base64.getEncoder().encodeToString(regions.world.random().secretBytes(30_000));
      String cql = "UPDATE ks.t SET b = '" + text + "' WHERE k = " + key;
      regions.send(regions.host(key % 2, key / 2), cql, ALL, LOCAL_SERIAL, result -> {});
    }

    assertThat(regions.world.runUntil(this::isANodeDown, 30_000_000_000L)).isFalse();
  }

  @Test
  void aSuddenDelayMakesNoNodeSeemDown() {
    regions.pipes().forEach(pipe -> pipe.setDelay(2_500_000_000L));

    assertThat(regions.world.runUntil(this::isANodeDown, 10_000_000_000L)).isFalse();
  }

  @Test
  void aLongDelayMakesNoClockSeemWrong() {
    regions.pipes().forEach(pipe -> pipe.setDelay(8_000_000_000L));

    for (int second = 0; second < 25; second++) {
      regions.runSeconds(1);
      assertThat(regions.cluster.hosts())
          .allMatch(host -> regions.cluster.node(host).parts().data().clock().problem() == null);
    }
  }

  private boolean isANodeDown() {
    return regions.cluster.hosts().stream()
        .map(host -> regions.cluster.node(host).core())
        .anyMatch(node ->
            !node.metadata().members().stream().map(NodeInfo::hostId).allMatch(node::isAlive));
  }
}
