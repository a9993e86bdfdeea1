package io.quorate.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.repair.RepairRound;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** If this breaks, one node that is down can stop the repair rounds of all others. */
class AbandonedRoundTest {
  @Test
  @Tag("ci")
  void theNodesThatWereLeftOutGoOnWhenTheLastNodeOfARoundFails() {
    RoundsCluster nodes = new RoundsCluster(3, 2, 6);
    SimulatedHost last = nodes.cluster.hosts().getLast();
    UUID lastId = nodes.cluster.node(last).core().hostId();
    SortedSet<UUID> others = new TreeSet<>();
    nodes.metadata().nodes().forEach(node -> others.add(node.hostId()));
    others.remove(lastId);
    nodes.await(() -> nodes.metadata().repairRounds().newest().step() == RepairRound.Step.CLOSING);
    long round = nodes.metadata().repairRounds().newest().number();
    nodes.change(new MetadataChange.LeaveOutOfRound(round, others)); // as after short absences
    last.crash();

    nodes.runRounds(3);

    assertThat(nodes.metadata().repairRounds().absences()).containsOnlyKeys(lastId);
  }
}
