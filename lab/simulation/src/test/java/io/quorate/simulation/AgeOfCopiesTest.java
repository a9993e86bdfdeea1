package io.quorate.simulation;

import static io.quorate.protocol.ConsistencyLevel.ALL;
import static io.quorate.protocol.ConsistencyLevel.ANY;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.admin.AdminFeature;
import io.quorate.coordinator.internode.Verb;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.metadata.MetadataChange.BeginTransition;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.node.state.Problem;
import io.quorate.protocol.QueryParameters;
import io.quorate.protocol.Response;
import io.quorate.simulation.Mutant.Edit;
import io.quorate.simulation.PlantedMistake.Trial;
import io.quorate.simulation.cluster.SimulatedBackups;
import io.quorate.simulation.cluster.SimulatedCluster;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** If this breaks, a hint or a batch is lost because of its age, or brings a deleted row back. */
@Tag("soak")
class AgeOfCopiesTest extends OnlyCopiesFixture {
  /** The table has had a write at ANY before, so a node that is cut off accepts further ones. */
  @Override
  void beginBeforeTheFirstRound(
      int nodes, int replicas, String options, Consumer<SimulatedCluster> settings) {
    super.beginBeforeTheFirstRound(nodes, replicas, options, settings);
    story.run(holder, ANY, "DELETE FROM k.t WHERE k = -100");
    story.runFor(1);
  }

  @Test
  void aWriteWithAnOldTimestampIsDelivered() {
    begin(3, "", _ -> {});
    insertWhileTheReplicaIsDown(" USING TIMESTAMP 1");
    runRounds(8);
    story.start(story.last);

    assertThat(rowsAfterDelivery()).isEqualTo(ROWS);
  }

  /** The purge has long waited for a third node when the writes are made. */
  @Test
  void aWriteWithAnOldTimestampOutlastsTheAbsenceOfItsHolder() {
    begin(5, "", _ -> {});
    story.cluster.hosts().get(2).kill();
    story.runFor(200);
    insertWhileTheReplicaIsDown(" USING TIMESTAMP 1");
    holder.kill();
    story.start(story.last);
    runRounds(5);
    story.start(holder);
    story.runFor(20);
    story.start(story.cluster.hosts().get(2));

    assertThat(rowsAfterDelivery()).isEqualTo(ROWS);
  }

  /** The hints are older than the last round that their replica has closed. */
  @Test
  void aWriteWithAnOldTimestampOutlastsASecondAbsenceOfItsReplica() {
    begin(3, "", _ -> {});
    pauseHints(true);
    insertWhileTheReplicaIsDown(" USING TIMESTAMP 1");
    story.start(story.last);
    runRounds(4);
    story.last.kill();
    pauseHints(false);
    story.runFor(240);
    story.start(story.last);

    assertThat(rowsAfterDelivery()).isEqualTo(ROWS);
  }

  /** The epoch and the timestamp of the writes are both old. */
  @Test
  void aNodeThatWasCutOffForLongDeliversItsLastBackdatedWrites() {
    cutOffForManyRounds();
    insertBackdatedRows();
    story.world.links().heal();

    assertThat(rowsAfterDelivery()).isEqualTo(ROWS);
    assertThat(givenUp()).isEmpty();
  }

  private void cutOffForManyRounds() {
    begin(3, "", cluster -> cluster.settings().backups = SimulatedBackups.config(0));
    cutOff(holder);
    story.runFor(150);
  }

  private void insertBackdatedRows() {
    keys.forEach(key -> story.run(holder, ANY, insertion(key) + " USING TIMESTAMP 1"));
  }

  private void restartTheHolder() {
    holder.kill();
    story.start(holder);
  }

  @Test
  void theWritesOfANodeThatWasCutOffForLongOutlastARestart() {
    cutOffForManyRounds();
    insertBackdatedRows();
    restartTheHolder();
    story.world.links().heal();

    assertThat(rowsAfterDelivery()).isEqualTo(ROWS);
    assertThat(givenUp()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, -365})
  void aNodeThatStartsAloneLosesNoWrite(int clockAheadDays) {
    cutOffForManyRounds();
    holder.jumpClock(TimeUnit.DAYS.toMicros(clockAheadDays));
    restartTheHolder();

    assertThatNewWritesAreDelivered();
  }

  private void assertThatNewWritesAreDelivered() {
    insertBackdatedRows();
    story.world.links().heal();

    assertThat(rowsAfterDelivery()).isEqualTo(ROWS);
    assertThat(givenUp()).isEmpty();
  }

  /** The monotonic clock has stood still, so the last readings of other clocks still seem fresh. */
  @Test
  void aMachineThatWasSuspendedLosesNoWrite() {
    begin(3, "", _ -> {});
    cutOff(holder);
    story.cluster.hosts().forEach(host -> host.jumpClock(TimeUnit.DAYS.toMicros(1)));
    story.runFor(55);

    assertThatNewWritesAreDelivered();
  }

  @Test
  void aNodeThatHasMissedTheFirstRoundLosesNoWrite() {
    beginBeforeTheFirstRound(3, 1, "", _ -> {});
    cutOff(holder);
    story.runFor(150);
    restartTheHolder();

    assertThatNewWritesAreDelivered();
  }

  @ParameterizedTest
  @ValueSource(ints = {365, -365})
  void twoNodesWhoseClocksDifferLoseNoWrite(int clockAheadDays) {
    begin(5, "", _ -> {});
    startAsAPairWithTwoClocks(story.first, clockAheadDays);

    assertThatNewWritesAreDelivered();
  }

  private void startAsAPairWithTwoClocks(SimulatedHost partner, int clockAheadDays) {
    cutOff(holder, partner);
    story.runFor(150);
    holder.kill();
    partner.kill();
    holder.jumpClock(TimeUnit.DAYS.toMicros(clockAheadDays));
    story.start(holder);
    story.start(partner);
    story.runFor(10);
  }

  @Test
  void twoNodesWhoseClocksDifferCompleteTheirBatch() {
    begin(5, "", _ -> {});
    String both = insertion(keys.getFirst()) + "; " + insertion(keysOf(holder).getFirst());
    startAsAPairWithTwoClocks(story.last, -365);
    messages.lose((_, _, message) -> LostMessages.asks(message, Verb.MUTATION));
    String batch = "BEGIN BATCH USING TIMESTAMP 1 " + both + "; APPLY BATCH";
    assertThat(story.ask(holder, QueryParameters.of(ALL), batch))
        .isInstanceOf(Response.Failure.class);
    story.world.links().heal();
    story.runFor(20);
    messages.heal();

    assertThat(rowsAfterDelivery()).isEqualTo(2);
    assertThat(givenUp()).isEmpty();
  }

  /**
   * The clocks of the holder stand still for a week, as in a frozen virtual machine. So no clock
   * separates the writes before that week, whose rows are deleted in it, from those after it.
   */
  @Test
  void aNodeWhoseClocksHaveStoodStillLosesNoWriteAndUndoesNoDeletion() {
    freezeTheHolderForAWeek();
    story.compact(story.last);
    keys = keysOf(story.last, 2 * ROWS).subList(ROWS, 2 * ROWS);

    assertThatNewWritesAreDelivered();
  }

  private void freezeTheHolderForAWeek() {
    begin(3, "", _ -> {});
    cutOff(holder);
    story.runFor(10);
    insertBackdatedRows();
    keys.forEach(key -> story.run("DELETE FROM k.t WHERE k = " + key));
    runRounds(3);
    List.of(story.first, story.last).forEach(host -> host.jumpClock(TimeUnit.DAYS.toMicros(7)));
    story.runFor(150);
  }

  @Test
  void anAlertNamesTheNodeForWhichThePurgeHasWaitedForADay() {
    freezeTheHolderForAWeek();
    assertThat(problems())
        .anyMatch(problem -> problem.contains("168 hours, because " + holder.name()));
    story.world.links().heal();
    story.await(() -> !metadata().repairRounds().waitsForHints());
    story.runFor(20);

    assertThat(problems()).noneMatch(problem -> problem.contains("tombstones"));
  }

  private List<String> problems() {
    return AdminFeature.of(story.cluster.node(story.first).parts()).problems().all().stream()
        .map(Problem::what)
        .toList();
  }

  @Test
  void theRemovalOfADeadNodeEndsTheWait() {
    beginBeforeTheFirstRound(4, 3, "", _ -> {});
    runRounds(2);
    NodeInfo dead = nodeOf(story.last);
    story.last.kill();
    runRounds(4);
    assertThat(metadata().repairRounds().waitsForHints()).isTrue();
    change(BeginTransition.removal(List.of(dead), false, false));

    story.await(() -> !metadata().repairRounds().waitsForHints());
  }

  @Test
  void aNodeThatWasCutOffForLongCompletesItsLastBackdatedBatch() {
    cutOffForManyRounds();
    String both = insertion(keys.getFirst()) + "; " + insertion(keysOf(holder).getFirst());
    story.run(holder, ANY, "BEGIN BATCH USING TIMESTAMP 1 " + both + "; APPLY BATCH");
    story.cluster.node(holder).parts().data().hints().truncate(null, _ -> {});
    story.world.links().heal();

    assertThat(rowsAfterDelivery()).isEqualTo(2);
    assertThat(givenUp()).isEmpty();
  }

  @Test
  void anUndoHasTheLastBackdatedWritesOfANodeThatWasCutOffForLong() {
    cutOffForManyRounds();
    story.run(insertion(keysOf(story.first).getFirst()));
    insertBackdatedRows();
    story.run("DROP TABLE k.t");
    pauseHints(true);
    story.world.links().heal();
    story.await(story.cluster::hasOneEpoch);
    pauseHints(false);

    assertThat(rowsAfterUndo()).isEqualTo(ROWS + 1);
    assertThat(givenUp()).isEmpty();
  }

  @Test
  void aClockThatIsAheadDuringTheCutBringsNoDeletedRowBack() {
    cutOffForManyRounds();
    holder.jumpClock(TimeUnit.SECONDS.toMicros(140));
    insertBackdatedRows();
    keys.forEach(key -> story.run("DELETE FROM k.t WHERE k = " + key));
    story.runFor(150);
    story.compact(story.last);
    story.world.links().heal();

    assertThat(rowsAfterDelivery()).isZero();
  }

  /** The holder returns for a moment, and its replay leaves a hint. */
  @Test
  void theHintOfAReplayBringsNoDeletedRowBack() {
    begin(5, "", _ -> {});
    keys = keys.subList(0, 2);
    String both = insertion(keys.getFirst()) + "; " + insertion(keys.getLast());
    cutOff(holder);
    story.runFor(10);
    story.run(holder, ANY, "BEGIN BATCH " + both + "; APPLY BATCH");
    holder.kill();
    story.world.links().heal();
    keys.forEach(key -> story.run("DELETE FROM k.t WHERE k = " + key));
    story.runFor(180);
    messages.lose((_, to, message) ->
        LostMessages.asks(message, Verb.MUTATION) || LostMessages.asks(message, Verb.BATCH_STORE));
    story.start(holder);
    story.runFor(40);
    holder.kill();
    messages.heal();
    story.runFor(120);
    story.compact(story.last);
    story.start(holder);

    assertThat(rowsAfterDelivery()).isZero();
  }

  static List<PlantedMistake> mistakes() {
    return List.of(
        mistake(
            "ONLY_ITS_TIMESTAMP_DATES_A_WRITE",
            AgeOfCopiesTest::aWriteWithAnOldTimestampOutlastsTheAbsenceOfItsHolder,
            new Edit(
                "coordinator.replica.WriteCopies",
                "rounds.horizonFence(table.id())",
                "rounds.fence()")),
        mistake(
            "THE_WAIT_FOR_HINTS_ENDS_AFTER_THREE_DAYS",
            AgeOfCopiesTest::aNodeWhoseClocksHaveStoodStillLosesNoWriteAndUndoesNoDeletion,
            new Edit(
                "metadata.rules.RoundRules",
                "markedWait.afterRound()",
                "before.secondsOfHintWait() > 259_200 ? HintWait.NONE : markedWait.afterRound()")));
  }

  private static PlantedMistake mistake(String name, Consumer<AgeOfCopiesTest> test, Edit edit) {
    return new PlantedMistake(
        "repair." + name, Trial.ofTest(() -> test.accept(new AgeOfCopiesTest())), edit);
  }
}
