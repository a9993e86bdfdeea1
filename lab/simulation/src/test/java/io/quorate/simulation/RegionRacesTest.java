package io.quorate.simulation;

import static io.quorate.protocol.ConsistencyLevel.LOCAL_QUORUM;
import static io.quorate.protocol.ConsistencyLevel.QUORUM;
import static io.quorate.protocol.ConsistencyLevel.SERIAL;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.simulation.RegionsCluster.Result;
import io.quorate.simulation.cluster.MessageTap;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/**
 * The rules that save round trips between two data centres, each against the race that needs it.
 */
class RegionRacesTest {
  private static final String READ = "SELECT v FROM ks.t WHERE k = 0";

  private final LostMessages messages = new LostMessages();
  private final RegionsCluster regions =
      new RegionsCluster(
          6,
          2,
          cluster -> {
            cluster.filterMessaging(messages::filter);
            cluster.settings().hintWindowMillis = 1;
          });

  /** The proposer of row 0 in the first data centre. */
  private SimulatedHost proposer;

  /** The replica through which its proposals reach the second data centre. */
  private SimulatedHost relay;

  RegionRacesTest() {
    regions.fill(1);
    regions.apart();
    messages.lose((from, to, message) -> {
      if (MessageTap.isToAcceptor(message) && isFar(to) && relay == null) {
        proposer = named(from);
        relay = named(to);
      }
      return false;
    });
    assertThat(answer(regions.host(0, 0), swap(0, 1), QUORUM)).isEqualTo("true");
    messages.heal();
    regions.runSeconds(1);
  }

  private SimulatedHost named(String name) {
    return regions.cluster.hosts().stream()
        .filter(each -> each.name().equals(name))
        .findAny()
        .orElseThrow();
  }

  private boolean isFar(String name) {
    return regions.cluster.hosts().indexOf(named(name)) >= RegionsCluster.NODES_EACH;
  }

  private SimulatedHost neighbour(SimulatedHost host) {
    int index = regions.cluster.hosts().indexOf(host);
    return regions.host(index / RegionsCluster.NODES_EACH, index + 1);
  }

  private static String swap(int expected, int next) {
    return "UPDATE ks.t SET v = " + next + " WHERE k = 0 IF v = " + expected;
  }

  private String answer(SimulatedHost host, String cql, ConsistencyLevel level) {
    Result result = regions.execute(host, cql, level);
    assertThat(result.isFailure()).as("%s", result).isFalse();
    return TransactionClients.rows(result.response()).getFirst().getFirst();
  }

  /** Writes 5 to a majority without the proposer and the relay, and to nobody else. */
  private void writeBesideThem() {
    Set<String> missing = Set.of(proposer.name(), relay.name());
    String writer = neighbour(proposer).name();
    messages.lose((from, to, message) ->
        missing.contains(to) && (from.equals(writer) || MessageTap.isHint(message)));
    assertThat(
            regions.execute(named(writer), "UPDATE ks.t SET v = 5 WHERE k = 0", QUORUM).isFailure())
        .isFalse();
    messages.lose((from, to, message) -> MessageTap.isHint(message));
  }

  @Test
  void anUpdateSeesAWriteThatTheProposerAndOneAcceptorHaveMissed() {
    writeBesideThem();

    assertThat(answer(proposer, swap(1, 2), QUORUM)).isEqualTo("false");
  }

  @Test
  void aQuietReadSeesAWriteThatItsProposerHasMissed() {
    writeBesideThem();

    assertThat(answer(relay, READ, SERIAL)).isEqualTo("5");
  }

  @Test
  void anUpdateThatAReadHasNotShownIsNeverCompleted() {
    messages.lose((from, to, message) -> {
      if (isFar(from) && MessageTap.isToAcceptor(message)) {
        relay = named(from); // each proposal chooses its relay
      }
      return isFar(from);
    });
    regions.send(proposer, swap(1, 2), LOCAL_QUORUM, SERIAL, result -> {});
    regions.world.runFor(TimeUnit.MILLISECONDS.toNanos(150)); // only the relay accepts
    proposer.crash();
    messages.lose((from, to, message) -> from.equals(relay.name()) || to.equals(relay.name()));
    regions.runSeconds(10);
    List<String> values = new ArrayList<>(List.of(answer(neighbour(relay), READ, SERIAL)));

    messages.heal();
    regions.runSeconds(20);
    values.add(answer(relay, READ, SERIAL));

    assertThat(values).containsExactly("1", "1");
  }
}
