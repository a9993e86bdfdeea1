package io.quorate.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.coordinator.internode.Verb;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * If this breaks, a node that was cut off takes the others for dead, and leaves live nodes out of a
 * repair round.
 */
class DowntimeTest {
  @Test
  @Tag("ci")
  void anOutageOfTheNetworkLeavesNobodyOutOfARound() {
    RoundsCluster rounds = new RoundsCluster(5, 1, 30);
    Set<UUID> leftOut = new TreeSet<>();
    rounds
        .cluster
        .node(rounds.first)
        .core()
        .ring()
        .onMetadata(metadata -> leftOut.addAll(metadata.repairRounds().newest().absent()));

    rounds.messages.lose((from, to, message) -> true);
    rounds.world.runFor(TimeUnit.SECONDS.toNanos(45));
    // The metadata ring has a leader again before gossip has found the nodes.
    rounds.messages.lose((from, to, message) -> LostMessages.asks(message, Verb.GOSSIP));
    rounds.world.runFor(TimeUnit.SECONDS.toNanos(10));
    rounds.messages.heal();
    rounds.runRounds(2);

    assertThat(leftOut).isEmpty();
  }
}
