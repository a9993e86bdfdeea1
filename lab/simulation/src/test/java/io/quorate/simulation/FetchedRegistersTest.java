package io.quorate.simulation;

import static io.quorate.protocol.ConsistencyLevel.QUORUM;
import static io.quorate.protocol.ConsistencyLevel.SERIAL;
import static io.quorate.simulation.LostMessages.asks;
import static io.quorate.simulation.LostMessages.isCommit;
import static io.quorate.simulation.LostMessages.mayUpdate;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.coordinator.internode.Verb;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.simulation.RegionsCluster.Result;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * If this breaks, a conditional update is lost when a source dies after it has sent its registers,
 * and before it has sent its rows. The keyspace moves from A, B and C to D, E and F.
 */
class FetchedRegistersTest {
  private static final int KEYS = 12;

  private final LostMessages messages = new LostMessages();
  private final RegionsCluster regions =
      new RegionsCluster(4, 2, cluster -> cluster.filterMessaging(messages::filter));
  private final SimulatedHost a = regions.host(0, 1);
  private final SimulatedHost b = regions.host(0, 0);
  private final SimulatedHost d = regions.host(1, 0);

  private void moveTo(String datacenter) {
    regions.change(
        "ALTER KEYSPACE ks WITH replication = {'class': 'NetworkTopologyStrategy', '%s': 3}"
            .formatted(datacenter));
  }

  private void awaitEnd() {
    assertThat(
            regions.world.runUntil(
                () -> !regions.cluster.node(d).coordinator().metadata().isChanging(),
                TimeUnit.MINUTES.toNanos(10)))
        .isTrue();
  }

  private List<List<String>> execute(SimulatedHost host, String cql, ConsistencyLevel level) {
    Result result = regions.execute(host, cql, level);
    assertThat(result.isFailure()).as("%s", result).isFalse();
    return TransactionClients.rows(result.response());
  }

  private List<String> values(ConsistencyLevel level) {
    return IntStream.range(0, KEYS)
        .mapToObj(key -> execute(d, "SELECT v FROM ks.t WHERE k = " + key, level))
        .map(rows -> rows.getFirst().getFirst())
        .toList();
  }

  /** All replicas accept the updates, but only the proposers apply them. A is one of these. */
  @Test
  @Tag("ci")
  void anUpdateSurvivesTheOnlySourceThatHasAppliedIt() {
    moveTo("dc1");
    awaitEnd();
    regions.fill(KEYS);
    messages.lose((from, to, message) -> isCommit(message) || asks(message, Verb.HINT));
    for (int key = 0; key < KEYS; key++) {
      execute(b, "UPDATE ks.t SET v = 1 WHERE k = " + key + " IF v = 0", QUORUM);
    }

    messages.lose((from, to, message) ->
        mayUpdate(message)
            || (to.equals(a.name()) && asks(message, Verb.READ_RANGE, Verb.OFFER_FILES)));
    moveTo("dc2");
    regions.runSeconds(3);
    a.crash();
    awaitEnd();
    messages.heal();
    regions.runSeconds(5);

    assertThat(values(SERIAL)).containsOnly("1");
    assertThat(values(QUORUM)).containsOnly("1");
  }
}
