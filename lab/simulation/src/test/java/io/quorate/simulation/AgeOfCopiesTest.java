package io.quorate.simulation;

import static io.quorate.protocol.ConsistencyLevel.ALL;
import static io.quorate.protocol.ConsistencyLevel.ANY;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.entry;

import io.quorate.coordinator.internode.Verb;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.protocol.ErrorCode;
import io.quorate.protocol.QueryParameters;
import io.quorate.protocol.Response;
import io.quorate.simulation.Mutant.Edit;
import io.quorate.simulation.PlantedMistake.Trial;
import io.quorate.simulation.cluster.KeyedTables;
import io.quorate.simulation.cluster.SimulatedBackups;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** If this breaks, a hint or a batch gets a wrong age, and is given up early or applied late. */
@Tag("soak")
class AgeOfCopiesTest extends OnlyCopiesFixture {
  @Test
  void aWriteWithAnOldTimestampIsDelivered() {
    begin(3, "", cluster -> cluster.setHintGrace(12_000));
    insertWhileTheReplicaIsDown(" USING TIMESTAMP 1");
    runRounds(8); // the replica is down for longer than the grace period
    story.start(story.last);

    assertThat(rowsAfterDelivery()).isEqualTo(ROWS);
  }

  /** The wait for a third node has lasted for the whole period when the writes are made. */
  @Test
  void aWriteWithAnOldTimestampGetsTheWholePeriod() {
    begin(5, "", cluster -> cluster.setHintGrace(120_000));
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
    begin(3, "", cluster -> cluster.setHintGrace(120_000));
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

  /** The epoch and the timestamp of the writes are both older than the grace period. */
  @Test
  void aNodeThatWasCutOffForLongDeliversItsLastBackdatedWrites() {
    cutOffForLongerThanThePeriod();
    insertBackdatedRows();
    story.world.links().heal();

    assertThat(rowsAfterDelivery()).isEqualTo(ROWS);
    assertThat(givenUp()).isEmpty();
  }

  /** The metadata ring has no majority for longer than the period, so no rounds take place. */
  @Test
  void aPauseOfTheRoundsDoesNotUseUpThePeriodOfLaterWrites() {
    begin(3, "", cluster -> cluster.setHintGrace(60_000));
    cutOff(holder);
    story.runFor(30);
    cutOff(story.first);
    story.runFor(150);
    insertBackdatedRows();
    story.world.links().heal();
    cutOff(holder);
    story.runFor(30);
    story.world.links().heal();

    assertThat(rowsAfterDelivery()).isEqualTo(ROWS);
  }

  private void cutOffForLongerThanThePeriod() {
    begin(
        3,
        "",
        cluster -> {
          cluster.setHintGrace(60_000);
          cluster.setBackups(SimulatedBackups.config(0));
        });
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
  void theTimeOfAWriteOutlastsARestart() {
    cutOffForLongerThanThePeriod();
    insertBackdatedRows();
    restartTheHolder();
    story.world.links().heal();

    assertThat(rowsAfterDelivery()).isEqualTo(ROWS);
    assertThat(givenUp()).isEmpty();
  }

  /** Only its own clock could date a write, and that clock may be wrong. */
  @ParameterizedTest
  @ValueSource(ints = {0, -365})
  void aNodeThatStartsAloneLosesNoAcknowledgedWrite(int clockAheadDays) {
    cutOffForLongerThanThePeriod();
    holder.jumpClock(TimeUnit.DAYS.toMicros(clockAheadDays));
    restartTheHolder();
    String own = insertion(keysOf(holder).getFirst());
    String far = insertion(keys.getFirst());
    List<Response> answers = new ArrayList<>();
    for (String write : List.of(far + " USING TIMESTAMP 1", insertion(keys.getLast()), own)) {
      answers.add(story.ask(holder, QueryParameters.of(ANY), write));
    }
    story.world.links().heal();

    answers.removeIf(answer ->
        answer instanceof Response.Failure failure && failure.message().contains("its clock"));
    assertThat(rowsAfterDelivery()).isPositive().isEqualTo(answers.size());
    assertThat(givenUp()).isEmpty();
  }

  /** Sends a backdated write, and heals the cut. The node must refuse the write or deliver it. */
  private void assertThatNoAcknowledgedWriteIsLost() {
    Response answer =
        story.ask(
            holder, QueryParameters.of(ANY), insertion(keys.getFirst()) + " USING TIMESTAMP 1");
    story.world.links().heal();

    boolean isRefused =
        answer instanceof Response.Failure failure && failure.message().contains("its clock");
    assertThat(rowsAfterDelivery()).isEqualTo(isRefused ? 0 : 1);
    assertThat(givenUp()).isEmpty();
  }

  /** The monotonic clock has stood still, so the last readings of other clocks still seem fresh. */
  @Test
  void aMachineThatWasSuspendedLosesNoAcknowledgedWrite() {
    begin(3, "", cluster -> cluster.setHintGrace(20_000));
    cutOff(holder);
    story.cluster.hosts().forEach(host -> host.jumpClock(TimeUnit.DAYS.toMicros(1)));
    story.runFor(55);

    assertThatNoAcknowledgedWriteIsLost();
  }

  /** The node knows no grace period, because the metadata get it with the first round. */
  @Test
  void aNodeThatHasMissedTheFirstRoundLosesNoAcknowledgedWrite() {
    beginBeforeTheFirstRound(3, 1, "", cluster -> cluster.setHintGrace(60_000));
    assertThat(story.cluster.metadata(holder).repairRounds().hintGrace().periodSeconds()).isZero();
    cutOff(holder);
    story.runFor(150);
    restartTheHolder();

    assertThatNoAcknowledgedWriteIsLost();
  }

  @ParameterizedTest
  @ValueSource(ints = {365, -365})
  void twoNodesWhoseClocksDifferLoseNoAcknowledgedWrite(int clockAheadDays) {
    begin(5, "", cluster -> cluster.setHintGrace(60_000));
    startAsAPairWithTwoClocks(story.first, clockAheadDays);

    assertThatNoAcknowledgedWriteIsLost();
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

  /** One replica is up but does not get the write, and the other one is down. */
  @Test
  void aHintWithoutADateDoesNotCountBesideALiveReplica() {
    beginBeforeTheFirstRound(5, 2, "", cluster -> cluster.setHintGrace(60_000));
    runRounds(2);
    int key =
        keysOf(story.last, 100).stream()
            .filter(each -> !isReplica(holder, each))
            .findFirst()
            .orElseThrow();
    startAsAPairWithTwoClocks(story.last, -365);
    QueryParameters any = QueryParameters.of(ANY);
    assertThat(story.ask(holder, any, insertion(key))).isNotInstanceOf(Response.Failure.class);
    messages.lose((_, _, message) -> LostMessages.asks(message, Verb.MUTATION));

    assertThat(story.ask(holder, any, insertion(key)))
        .isInstanceOfSatisfying(
            Response.Failure.class,
            failure -> assertThat(failure.code()).isEqualTo(ErrorCode.WRITE_TIMEOUT));
  }

  /** The batch has no date. But its replicas are cut off too, so their ranges keep the horizon. */
  @Test
  void twoNodesWhoseClocksDifferCompleteTheirBatch() {
    begin(5, "", cluster -> cluster.setHintGrace(60_000));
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

  /** The hints of a replay get the time of the batch, so the present time does not matter. */
  @Test
  void aNodeWhoseClockIsAheadLeavesItsBatchInHints() {
    begin(3, "", _ -> {});
    String both = insertion(keys.getFirst()) + "; " + insertion(keysOf(story.first).getFirst());
    story.last.kill();
    story.ask(holder, QueryParameters.of(ALL), "BEGIN BATCH " + both + "; APPLY BATCH");
    holder.jumpClock(TimeUnit.DAYS.toMicros(1));
    story.runFor(60);

    assertThat(story.cluster.node(holder).parts().data().batches().replay().hasIncomplete())
        .isTrue();
  }

  private boolean isReplica(SimulatedHost host, int key) {
    return metadata().replicas("k", KeyedTables.token(key)).stream()
        .anyMatch(node -> node.internode().host().equals(host.name()));
  }

  /**
   * Both clocks of the node have stood still for longer than the period. So it cannot tell whether
   * a write was made before or after that, and the deletions of the meantime may have been purged.
   */
  @Test
  void aNodeWhoseClocksHaveStoodStillReportsTheWritesThatItGivesUp() {
    begin(3, "", cluster -> cluster.setHintGrace(60_000));
    cutOff(holder);
    story.runFor(10);
    insertBackdatedRows();
    List.of(story.first, story.last).forEach(host -> host.jumpClock(TimeUnit.DAYS.toMicros(1)));
    keys.forEach(key -> story.run("DELETE FROM k.t WHERE k = " + key));
    story.runFor(150);
    story.compact(story.last);
    insertBackdatedRows();
    story.world.links().heal();

    assertThat(rowsAfterDelivery()).isZero();
    assertThat(givenUp()).containsExactly(entry("k.t", 2L * ROWS));
  }

  @Test
  void aNodeThatStartsAloneAppliesNoPartOfARefusedBatch() {
    cutOffForLongerThanThePeriod();
    restartTheHolder();
    story.runFor(10);
    String both = insertion(keysOf(holder).getFirst()) + "; " + insertion(keys.getFirst());
    String batch = "BEGIN BATCH USING TIMESTAMP 1 " + both + "; APPLY BATCH";

    assertThat(story.ask(holder, QueryParameters.of(ANY), batch))
        .isInstanceOf(Response.Failure.class);
    story.world.links().heal();
    assertThat(rowsAfterDelivery()).isZero();
  }

  @Test
  void aNodeThatWasCutOffForLongCompletesItsLastBackdatedBatch() {
    cutOffForLongerThanThePeriod();
    String both = insertion(keys.getFirst()) + "; " + insertion(keysOf(holder).getFirst());
    story.run(holder, ANY, "BEGIN BATCH USING TIMESTAMP 1 " + both + "; APPLY BATCH");
    story.cluster.node(holder).parts().data().hints().truncate(null, _ -> {});
    story.world.links().heal();

    assertThat(rowsAfterDelivery()).isEqualTo(2);
    assertThat(givenUp()).isEmpty();
  }

  @Test
  void anUndoHasTheLastBackdatedWritesOfANodeThatWasCutOffForLong() {
    cutOffForLongerThanThePeriod();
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

  /** The writes are older than the grace period, but not by the wall clock of their coordinator. */
  @Test
  void aClockThatIsAheadDuringTheCutBringsNoDeletedRowBack() {
    cutOffForLongerThanThePeriod();
    holder.jumpClock(TimeUnit.SECONDS.toMicros(140));
    for (int key : keys) { // the node may refuse these writes
      story.ask(holder, QueryParameters.of(ANY), insertion(key) + " USING TIMESTAMP 1");
    }
    keys.forEach(key -> story.run("DELETE FROM k.t WHERE k = " + key));
    story.runFor(150);
    story.compact(story.last);
    story.world.links().heal();

    assertThat(rowsAfterDelivery()).isZero();
  }

  /** The holder returns for a moment within the grace period, and its replay leaves a hint. */
  @Test
  void theHintOfAReplayIsAsOldAsItsBatch() {
    begin(5, "", cluster -> cluster.setHintGrace(240_000));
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
    String time = "new PlanTime(epoch, hasSeconds ? clock.confirmedSeconds() : 0)";
    Edit acceptsAll =
        new Edit(
            "coordinator.write.WriteCoordination",
            "WriteCopies.canWait(replicas.ring().metadata().repairRounds(), replicas.clock())",
            "true");
    return List.of(
        new PlantedMistake(
            "repair.OLD_TIMESTAMPS_GET_NO_GRACE",
            Trial.ofTest(() -> new AgeOfCopiesTest().aWriteWithAnOldTimestampGetsTheWholePeriod()),
            new Edit(
                "metadata.RepairRounds",
                "hintGrace.fenceAt(seconds, fence)",
                "new PlanTime(fence, Long.MAX_VALUE)")),
        mistake(
            "ONLY_THE_EPOCH_DATES_A_WRITE",
            AgeOfCopiesTest::aNodeThatWasCutOffForLongDeliversItsLastBackdatedWrites,
            new Edit("coordinator.quorum.Replicas", time, "PlanTime.of(epoch)")),
        mistake(
            "THE_WALL_CLOCK_DATES_A_WRITE",
            AgeOfCopiesTest::aClockThatIsAheadDuringTheCutBringsNoDeletedRowBack,
            new Edit(
                "coordinator.quorum.Replicas", time, "new PlanTime(epoch, clock.wallSeconds())"),
            acceptsAll),
        mistake(
            "ACKNOWLEDGES_A_WRITE_WITHOUT_A_DATE",
            test -> test.aNodeThatStartsAloneLosesNoAcknowledgedWrite(0),
            acceptsAll),
        mistake(
            "TRUSTS_OLD_READINGS_AFTER_A_SUSPENSION",
            AgeOfCopiesTest::aMachineThatWasSuspendedLosesNoAcknowledgedWrite,
            new Edit(
                "coordinator.internode.CheckedClock",
                "own.wallSeconds() - seconds",
                "wallSeconds() - seconds")),
        mistake(
            "A_PAUSE_USES_UP_THE_GRACE_PERIOD",
            AgeOfCopiesTest::aPauseOfTheRoundsDoesNotUseUpThePeriodOfLaterWrites,
            new Edit("metadata.HintGrace", "fence.seconds() - periodSeconds", "Long.MAX_VALUE")),
        mistake(
            "A_REPLAY_MAKES_A_WRITE_YOUNG",
            AgeOfCopiesTest::theHintOfAReplayIsAsOldAsItsBatch,
            new Edit("coordinator.write.WriteCoordination", "planned = ofBatch;", "")));
  }

  private static PlantedMistake mistake(
      String name, Consumer<AgeOfCopiesTest> test, Edit... edits) {
    return new PlantedMistake(
        "repair." + name, Trial.ofTest(() -> test.accept(new AgeOfCopiesTest())), edits);
  }
}
