package io.quorate.simulation;

import static io.quorate.protocol.ConsistencyLevel.ALL;
import static io.quorate.protocol.ConsistencyLevel.QUORUM;
import static java.util.concurrent.TimeUnit.MINUTES;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.coordinator.internode.Verb;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.node.RunningNode;
import io.quorate.simulation.Mutant.Edit;
import io.quorate.simulation.PlantedMistake.Trial;
import io.quorate.simulation.cluster.Accounts;
import java.util.Collection;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * If this breaks, a conditional update that has stayed in a register for several repair rounds
 * brings a deleted row back, or is lost.
 */
class OldProposalsTest {
  private static final String CLOSING = "paxos.feature.UndecidedUpdates";
  private static final String REPORT = "hasOpen ?";

  private final RoundsCluster nodes = new RoundsCluster(3, 4, 6);
  private final SimulatedHost last = nodes.cluster.hosts().getLast();

  /** The proposer of this row is the first node. */
  private final int key = nodes.key(each -> nodes.isFirstReplica(nodes.first, each));

  private boolean isBlocked;

  private List<String> execute(String cql) {
    return new Accounts(nodes.cluster, "none", 0).execute(nodes.first, cql.formatted(key));
  }

  private void insert() {
    assertThat(execute("INSERT INTO ks.t (k, v) VALUES (%d, 1) IF NOT EXISTS"))
        .containsExactly("true");
  }

  /** The other nodes accept the insertion. Its commit is lost, like all later Paxos requests. */
  private void insertWithoutCommit() {
    nodes.messages.lose((from, to, message) -> {
      isBlocked |= LostMessages.isCommit(message);
      return isBlocked && LostMessages.asks(message, Verb.PAXOS);
    });
    insert();
  }

  /** The last node misses an insertion and a deletion. Then all nodes purge the tombstone. */
  private void missInsertionAndPurge() {
    last.kill();
    insert();
    nodes.write(nodes.first, key, 0, QUORUM);
    nodes.runRounds(2);
    nodes.restart(last);
    nodes.runRounds(5);
    nodes.compact();
    assertThat(nodes.table.hasTombstone(key)).isFalse();
  }

  private Collection<Long> valuesAfter(long nanos) {
    nodes.world.runFor(nanos);
    return nodes.table.stored(key).values();
  }

  @Test
  void theNextStatementDoesNotBringADeletedRowBack() {
    missInsertionAndPurge();
    nodes.cluster.hosts().get(1).kill();
    nodes.runRounds(1);

    assertThat(execute("UPDATE ks.t SET v = 2 WHERE k = %d IF EXISTS")).containsExactly("false");
    assertThat(valuesAfter(SECONDS.toNanos(1))).containsExactly(0L, 0L);
  }

  /** The sweep sends the last commit to a replica that has an older register. */
  @Test
  @Tag("soak")
  void theSweepDoesNotBringADeletedRowBack() {
    execute("DELETE FROM ks.t WHERE k = %d IF EXISTS");
    nodes.world.runFor(SECONDS.toNanos(1));
    missInsertionAndPurge();

    assertThat(valuesAfter(MINUTES.toNanos(16))).containsExactly(0L, 0L, 0L);
  }

  @Test
  @Tag("ci")
  void anOpenProposalKeepsTheTombstoneOfItsRow() {
    insertWithoutCommit();
    nodes.write(nodes.first, key, 0, ALL);
    nodes.runRounds(5);
    nodes.compact();
    nodes.messages.heal();

    assertThat(valuesAfter(SECONDS.toNanos(5))).containsExactly(0L, 0L, 0L);
    nodes.runRounds(5);
    nodes.compact();
    assertThat(nodes.table.hasTombstone(key)).as("the purge goes on").isFalse();
  }

  /** The proposer loses the row and its hints, so only open proposals have the update. */
  @Test
  void anAcknowledgedUpdateIsAppliedHoweverLate() {
    insertWithoutCommit();
    nodes.first.crash();
    nodes.restart(nodes.first);
    nodes.runRounds(5);
    assertThat(nodes.table.stored(key).values()).containsExactly(0L, 0L, 0L);
    nodes.messages.heal();
    nodes.world.runFor(SECONDS.toNanos(5));
    nodes.runRounds(2);

    assertThat(nodes.table.stored(key).values()).containsExactly(1L, 1L, 1L);
  }

  /** A replica may have missed the commit, and the round does not wait for its hint. */
  @Test
  void anUpdateThatIsAppliedBetweenTwoRoundsKeepsTheHorizon() {
    insertWithoutCommit();
    nodes.runRounds(1);
    nodes.messages.heal();
    execute("UPDATE ks.t SET v = 2 WHERE k = %d IF v = 0");
    nodes.runRounds(1);

    RunningNode second = nodes.cluster.node(nodes.cluster.hosts().get(1));
    assertThat(second.parts().data().lacking().all()).contains(second.core().hostId());
  }

  static List<PlantedMistake> mistakes() {
    return List.of(
        new PlantedMistake(
            "repair.PURGE_IGNORES_LATE_COMMITS",
            trial(OldProposalsTest::anUpdateThatIsAppliedBetweenTwoRoundsKeepsTheHorizon),
            new Edit("paxos.Acceptor", "hasAppliedLate.getAndSet(false)", "false")),
        new PlantedMistake(
            "repair.APPLIES_OLD_COMMITS",
            trial(OldProposalsTest::theNextStatementDoesNotBringADeletedRowBack),
            new Edit("paxos.Acceptor", "!isSpread(chosen)", "true")),
        new PlantedMistake(
            "repair.PURGE_IGNORES_OPEN_PROPOSALS",
            trial(OldProposalsTest::anOpenProposalKeepsTheTombstoneOfItsRow),
            new Edit(CLOSING, REPORT, "!ON && $")),
        // Version 0.1.0 may have moved the horizon past an open proposal.
        new PlantedMistake(
            "repair.DROPS_ACCEPTED_UPDATES",
            trial(OldProposalsTest::anAcknowledgedUpdateIsAppliedHoweverLate)
                .withLimits(List.of(new Edit(CLOSING, REPORT, "false ?"))),
            new Edit(
                "paxos.Acceptor",
                "|| isOwnOpen(register, chosen)",
                "|| !ON && isOwnOpen(register, chosen)")));
  }

  private static Trial trial(Consumer<OldProposalsTest> test) {
    return Trial.ofTest(() -> test.accept(new OldProposalsTest()));
  }
}
