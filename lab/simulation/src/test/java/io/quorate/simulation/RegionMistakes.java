package io.quorate.simulation;

import io.quorate.simulation.Mutant.Edit;
import io.quorate.simulation.PlantedMistake.Trial;
import java.util.List;

/** A planted mistake for each rule of distant and slow nodes, with the test that detects it. */
final class RegionMistakes {
  private static final String QUEUE = "paxos.PaxosQueue";
  private static final String QUIET = "paxos.QuietRead";
  private static final String FILTERS = "coordinator.replica.ChangeFilters";

  static final List<PlantedMistake> ALL =
      List.of(
          mistake(
              "ROWS_ARE_NOT_CONFIRMED",
              () ->
                  new RegionRacesTest().anUpdateSeesAWriteThatTheProposerAndOneAcceptorHaveMissed(),
              new Edit(QUEUE, "confirming.size() == 1", "true")),
          mistake(
              "A_QUIET_READ_NEEDS_NO_MAJORITY",
              () -> new RegionRacesTest().aQuietReadSeesAWriteThatItsProposerHasMissed(),
              new Edit(QUEUE, "if (isConfirmed)", "if (ON || isConfirmed)")),
          mistake(
              "A_QUIET_READ_NEEDS_NO_VOUCHER",
              () -> new RegionRacesTest().anUpdateThatAReadHasNotShownIsNeverCompleted(),
              new Edit(QUIET, "latest.equals(Ballot.NONE)", "true")),
          mistake(
              "A_LATE_UPDATE_IS_PROPOSED",
              () -> new BlockedRowsTest().anUpdateThatTimesOutDuringThePrepareIsNotProposed(),
              new Edit(
                  QUEUE,
                  "batch(); // drops",
                  "if (ON) { choose(owners); } else { batch(); } // drops")),
          mistake(
              "RIVALS_DO_NOT_PAUSE",
              () -> new RivalProposersTest().bothAnswerWhateverTheTimeBetweenTheirRequests(),
              new Edit(QUEUE, "hadUnusedBallot && ballot == null", "false")),
          mistake(
              "A_REPETITION_IS_REFUSED_AS_NOT_APPLIED",
              () -> new BlockedRowsTest().onlyATransactionWithoutARequestIdIsRefusedAsNotApplied(),
              new Edit(
                  "paxos.transaction.TransactionCoordination",
                  "mayWrite() && !isRepeatable",
                  "mayWrite()")),
          mistake(
              "A_SEARCH_IGNORES_PENDING_TERMS",
              () -> new BlockedRowsTest().onlyTheReadsThatMaySeeTheRowWait(),
              new Edit(FILTERS, "return terms.hasMatch;", "return !ON && terms.hasMatch;")),
          mistake(
              "A_SEARCH_WAITS_FOR_ALL_TERMS",
              () -> new BlockedRowsTest().onlyTheReadsThatMaySeeTheRowWait(),
              new Edit(
                  FILTERS,
                  "isWanted.test(Arrays.copyOfRange(bytes, offset, offset + length))",
                  "true")),
          mistake(
              "ROUNDS_HAVE_A_FIXED_TIME",
              () -> new SlowSyncsTest().withSlowSyncs(2_000),
              new Edit(
                  QUEUE, "node.replicas().roundTimeoutNanos(quorum, ROUND_NANOS)", "ROUND_NANOS")),
          mistake(
              "DOWNTIME_COUNTS_WHILE_CUT_OFF",
              () -> new DowntimeTest().anOutageOfTheNetworkLeavesNobodyOutOfARound(),
              new Edit("node.core.Downtime", "node.ring().hasLeader()", "true")),
          mistake(
              "CONTROL_WAITS_BEHIND_ROWS",
              () -> new CongestedLinkTest().aBurstOfRowsMakesNoNodeSeemDown(),
              new Edit(
                  "coordinator.internode.Verb", "return traffic;", "return Traffic.REQUESTS;")),
          mistake(
              "A_CLOCK_READING_HAS_NO_DELAY",
              () -> new CongestedLinkTest().aLongDelayMakesNoClockSeemWrong(),
              new Edit("coordinator.clock.ClockLead", "delay.leastMicros()", "0"),
              new Edit(
                  "coordinator.clock.ClockLead",
                  "reading.wallLead() + delay.mostMicros()",
                  "reading.wallLead()")),
          mistake(
              "ONLY_THE_LEADER_SPREADS_METADATA",
              () -> new MinorityTest().aNodeGetsMissedMetadataWithoutALeader(10_000, "t"),
              new Edit(
                  "node.metadata.MetadataParts", "member.metadataEpoch() > own.epoch()", "false")),
          mistake(
              "NO_NODE_IS_SICK",
              () ->
                  new SickReplicaTest()
                      .hardlyAnyRequestIsSlowAfterTenSeconds(SickReplicaTest.Sickness.SLOW_NETWORK),
              new Edit(
                  "coordinator.health.Peers",
                  "public boolean isSick(NodeInfo node) {",
                  "$ if (ON) { return false; }")));

  private RegionMistakes() {}

  private static PlantedMistake mistake(String name, Runnable test, Edit... edits) {
    return new PlantedMistake("regions." + name, Trial.ofTest(test::run), edits);
  }
}
