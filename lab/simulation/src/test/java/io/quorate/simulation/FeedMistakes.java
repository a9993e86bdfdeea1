package io.quorate.simulation;

import io.quorate.simulation.Mutant.Edit;
import io.quorate.simulation.PlantedMistake.Trial;
import java.util.List;
import java.util.function.LongFunction;
import org.junit.jupiter.api.function.Executable;

/**
 * A planted mistake for each rule of {@code docs/internals/change-feed.md}. The rule F8 is one for
 * consumers, and {@link FeedSimulationTest} has its controls.
 */
final class FeedMistakes {
  private static final String REPLICA = "coordinator.replica.LocalReplica";
  private static final String LOG = "feed.FeedLog";
  private static final String STATE = "feed.FeedState";
  private static final String TAIL = "feed.TailRead";
  private static final String PAGE = "feed.PageCoordination";
  private static final String ROWS = "feed.NamedRows";
  private static final String COVERAGE = "feed.Coverage";
  private static final String FEEDS = "metadata.FeedHistory";
  private static final String SCAN = "coordinator.read.RangeCoordination";
  private static final FeedRacesTest RACES = new FeedRacesTest();
  private static final FeedGapsTest GAPS = new FeedGapsTest();
  private static final FeedCopiesTest COPIES = new FeedCopiesTest();
  private static final String SERVICE = "feed.FeedService";
  private static final String EXECUTION = "cql.read.FeedExecution";
  private static final String STREAMS = "node.ownership.StreamingFactory";

  static final List<PlantedMistake> ALL =
      List.of(
          // F1
          bySeeds("PAXOS_UNNOTED", "G1", new Edit(REPLICA, "record.add(entries);", "")),
          bySeeds(
              "DELETED_SLICES_UNNOTED",
              "G1",
              new Edit(LOG, "Arrays.compareUnsigned(deleted.end(), FIRST_REGULAR) > 0", "false")),
          bySeeds(
              "ENTRY_NOT_ATOMIC",
              "G1",
              new Edit(
                  REPLICA,
                  "engine.applyAtomically(List.of(mutation, entries), epoch, start, caller, callback);",
                  "engine.apply(mutation, epoch, start, caller, callback); Shard own = shards.currentOrFirst();"
                      + " own.schedule(50_000_000, () -> engine.apply(entries, epoch, start, own, any -> {}));")),
          byStory(
              "ENTRIES_GO_WITH_THEIR_RANGE",
              RACES::aFormerOwnerNamesItsRows,
              new Edit(
                  TAIL,
                  "request.origin().tokens().contains(entry.token())",
                  "$ && (!ON || replicas.ring().metadata().placement().ownsAll(request.node(), \"ks\", entry.token(), entry.token()))")),
          byStory(
              "OLD_LANES_FORGOTTEN",
              GAPS::aCursorSurvivesRestartsWithOtherShardsAndClocks,
              new Edit(STATE, "new TreeSet<>(stored.lanes)", "new TreeSet<Integer>()")),
          // F2
          bySeeds(
              "STAMP_OF_THE_WRITE",
              "G1",
              new Edit(
                  LOG,
                  "long stamp = nextStamp();",
                  "long stamp = ON ? mutation.newestMicros() * 1_000 + nextStamp() % 1_000 : nextStamp();")),
          byStory(
              "NO_CEILING",
              GAPS::aCursorSurvivesRestartsWithOtherShardsAndClocks,
              new Edit(LOG, "new AtomicLong(state.leaseStart())", "new AtomicLong(state.first())"),
              new Edit(
                  LOG,
                  "state, state.leaseStart(),",
                  "state, ON ? state.first() : state.leaseStart(),")),
          byStory(
              "ANY_SERIES_OF_STAMPS",
              GAPS::aNodeThatHasLostItsStateKnowsNoEarlierPosition,
              new Edit(TAIL, "request.series() != 0", "false")),
          byStory(
              "ONE_SERIES_FOR_ALL_STARTS",
              () -> new OldCopyTest().aCursorFromAfterTheCopiesNeverBecomesValidAgain(true),
              new Edit(LOG, "state().series().current()", "state().first()")),
          byStory(
              "A_COPY_COUNTS_AS_A_POWER_LOSS",
              () -> new OldCopyTest().aCursorThatHasPassedALostChangeIsInvalidAtOnce(2),
              new Edit(TAIL, "rows.liveRows() == 0", "false")),
          // F3
          byStory(
              "HEAD_TAKEN_LAST",
              RACES::noEntryFallsBetweenTwoPages,
              new Edit(
                  TAIL, "finish(upTo);", "finish(upTo == head ? feed.log.nextStamp() : upTo);")),
          byStory(
              "NO_BARRIER",
              RACES::aPageWaitsForAnAcknowledgedConditionalUpdate,
              new Edit(TAIL, "awaitUpdates(deadlineNanos);", "takeHead();")),
          byStory(
              "NO_FENCE",
              RACES::aCoordinatorWithOldOwnersGetsNoCompletePage,
              new Edit(TAIL, "replicas.isStale(table, epoch)", "false")),
          byStory(
              "FORMER_OWNER_WAITS",
              RACES::aFormerOwnerDoesNotWaitForItsOpenProposals,
              new Edit(
                  TAIL,
                  "metadata.placement().ownedTokens(request.node(), schema.keyspace())",
                  "List.of(part)"),
              new Edit(
                  "paxos.Acceptor",
                  "if (isConcerned(partition, register)) {",
                  "if (ON || isConcerned(partition, register)) {")),
          // F4
          byStory(
              "NAMER_NOT_READ",
              RACES::aNamerThatDoesNotReturnItsRowIsAskedAgain,
              new Edit(ROWS, "!any.mayAsk(namer)", "true")),
          byStory(
              "SILENT_NAMER_ADVANCES",
              RACES::aNamerThatDoesNotReturnItsRowIsAskedAgain,
              new Edit(ROWS, "!found.silent.isEmpty()", "false")),
          byStory(
              "NAMER_ALONE",
              RACES::aRowThatOnlyItsNamerHasIsGivenToAQuorum,
              new Edit(PAGE, "coverage.level()", "io.quorate.protocol.ConsistencyLevel.ONE")),
          byStory(
              "NO_READ_REPAIR",
              RACES::aNamedRowDoesNotGoBack,
              new Edit("coordinator.read.ReadCoordination", "!quorum.isCausal()", "true")),
          byStory(
              "SCAN_WITHOUT_REPAIR",
              RACES::aScannedRowDoesNotGoBack,
              new Edit(SCAN, "repairs != Repairs.BY_OPTION", "repairs == Repairs.ALWAYS")),
          byStory(
              "ROWS_BEFORE_THEIR_SYNC",
              RACES::aScannedRowSurvivesABlackout,
              new Edit(
                  "sstable.EngineShard", "mode != null && mode != SyncMode.PERIODIC", "false")),
          byStory(
              "TAIL_MISSES_UNSYNCED_ENTRIES",
              RACES::aPageDoesNotPassAnEntryThatWaitsForItsSync,
              new Edit(
                  "feed.TailRead",
                  "replicas.local().engine().afterEarlierWrites(() -> shard.execute(read));",
                  "if (ON) { read.run(); } else { $ }")),
          bySeeds(
              "CLEAR_WITHOUT_ROWS",
              "G[12]",
              new Edit(
                  EXECUTION,
                  "FragmentReader stored = new FragmentReader().reset(fragment);",
                  "$ if (ON && !part.cleared().isEmpty()) { return; }")),
          bySeeds(
              "CLEAR_BEYOND_ITS_PAGE",
              "G2",
              new Edit(
                  ROWS,
                  "addRegular(name.rows(), below, cleared);",
                  "addRegular(name.rows(), Slice.ALL.end(), cleared);")),
          // F5
          byStory(
              "ONE_POSITION",
              RACES::aSilentNodeKeepsItsPosition,
              new Edit(
                  PAGE,
                  "tail == null ? before :",
                  "tail == null && ON ? new FeedCursor.Position(tails.values().iterator().next().upTo() - 100_000_000, 0) : $")),
          bySeeds(
              "HALF_AN_ENTRY_ADVANCES",
              "G1",
              new Edit("feed.PageEntries", "!entries.get(i).isBelow(place)", "place.length == 0")),
          // F6
          bySeeds(
              "BACKLOG_IGNORED",
              "G1",
              new Edit(PAGE, "!tail.hasMore() && after.stamp() == tail.upTo()", "true")),
          byStory(
              "PRESENT_RING_ONLY",
              RACES::aFormerOwnerNamesItsRows,
              new Edit(COVERAGE, "covered.epoch == now.epoch", "true")),
          byStory(
              "REMOVED_IGNORED",
              RACES::aRemovedNodeCountsAsMissing,
              new Edit(COVERAGE, "now.removed - covered.removed", "0")),
          byStory(
              "FLOOR_IGNORED",
              GAPS::oldEntriesLeaveTheDiskAndEndOnlyOldCursors,
              new Edit(TAIL, "feed.log.state().floor() > request.position()", "false")),
          byStory(
              "DAMAGE_RAISES_NO_FLOOR",
              GAPS::aNodeWithDamagedEntriesIsMissingUntilAPageCovers,
              new Edit("feed.FeedUpkeep", "entries.nextStamp() + marginNanos()", "0")),
          byStory(
              "COMMIT_LOG_TRUSTED",
              GAPS::twoDamagedCommitLogsEndTheCursor,
              new Edit("sstable.Recovery", "table.noteLostWrites(tables.numbers().next());", "")),
          byStory(
              "LOST_FORGOTTEN",
              GAPS::aNodeWithDamagedEntriesIsMissingUntilAPageCovers,
              new Edit(PAGE, "new TreeSet<>(cursor.lost())", "new TreeSet<UUID>()")),
          byStory(
              "LOST_FOR_EVER",
              GAPS::aNodeWithDamagedEntriesIsMissingUntilAPageCovers,
              new Edit(PAGE, "covers ? new TreeSet<>()", "!ON && $")),
          // F7
          byStory(
              "NO_MARGIN",
              RACES::aWriteThatIsUnderWayAtTheFirstPageArrives,
              new Edit(TAIL, "request.position() == TailRequest.HEAD", "true")),
          bySeeds(
              "START_AFTER_SCAN",
              "G[13]",
              new Edit(
                  PAGE,
                  "positions.put(node, after);",
                  "positions.put(node, scan != null && tail != null ? tail.end() : after);")),
          bySeeds(
              "COMPLETE_DURING_THE_SCAN", "G1", new Edit(PAGE, "covers && scan == null", "covers")),
          byStory(
              "UNANSWERED_NODE_TRUSTED",
              GAPS::aNodeThatHasMissedTheFirstPageIsMissingUntilAPageCovers,
              new Edit(
                  PAGE,
                  "if (tail.isLost())",
                  "if (tail.isLost() && !(ON && cursor.position(node.hostId()).stamp() < 0))")),
          byStory(
              "FIRST_PAGE_IMPATIENT",
              GAPS::theFirstPageWaitsForASlowNode,
              new Edit(PAGE, "!isFirst()", "true")),
          // F9
          byFollowers(
              "OLD_SCHEMA_GETS_TAILS",
              "G[12]",
              new Edit(TAIL, "metadata.schemaEpoch()", "0"),
              Fault.SLOW_LINKS,
              Fault.PAUSES,
              Fault.BROKEN_LINKS),
          byFollowers(
              "OLD_PLAN_GETS_ROWS",
              "G[12]",
              new Edit(SERVICE, "!read.table().equals(metadata.table(read.table().id()))", "false"),
              Fault.SLOW_LINKS,
              Fault.PAUSES,
              Fault.BROKEN_LINKS),
          // F10
          bySeeds(
              "CLEAR_COVERS_ROWS",
              "G2",
              new Edit(EXECUTION, "uncleared.add(slice);", "changes.add(() -> addClear(slice));")),
          // Streams, clocks, large rows and other histories
          byFollowers(
              "DISTANT_FILES_UNNOTED",
              "G1: the copy in remote",
              new Edit(STREAMS, "node.metadata().feeds().has(subrange.table())", "false"),
              Fault.LOST_DISTANT_WRITES),
          byStory(
              "FILES_AFTER_THE_FEED_BEGAN",
              COPIES::aFeedThatBeginsDuringARebuildGetsItsRows,
              new Edit(STREAMS, "needsEntries(first)", "false")),
          byStory(
              "INSTALLED_FILES_FORGOTTEN",
              COPIES::filesThatWereInstalledBeforeACrashReachANewFeed,
              new Edit(STREAMS, "!mayHaveFiles.test(subrange)", "true")),
          byStory(
              "PAUSE_COUNTS_AS_WORK",
              COPIES::aPauseMakesNoRowTooLarge,
              new Edit("feed.PartialRows", "now - longestWaitNanos", "now")),
          byFollowers(
              "EXPIRY_BY_ONE_CLOCK",
              "G2.*delete",
              new Edit(EXECUTION, "context.atConfirmedTime()", "context"),
              Fault.CLOCK_HOURS_AHEAD),
          byStory(
              "TTL_BY_AN_UNKNOWN_TIME",
              COPIES::aSlowClockProlongsNoTtl,
              new Edit(EXECUTION, "checkTime(stored);", "")),
          byStory(
              "TOMBSTONES_ARE_TOO_LARGE",
              COPIES::onlyLiveCellsMakeARowTooLarge,
              new Edit("feed.PartialRows", "key != null", "false")),
          byStory(
              "NODES_COUNT_AS_REPLICAS",
              COPIES::aCursorSurvivesTheReplacementOfTwoNodesOfOneRack,
              new Edit(COVERAGE, "isInEachQuorum(replicas, isPresent)", "false")),
          byStory(
              "PAST_RINGS_FORGOTTEN",
              COPIES::theReplacementOfTwoReplicasEndsASleepingCursor,
              new Edit("metadata.rules.FeedRules", "change.nodeCount() == 0", "true")),
          byStory(
              "TRUNCATED_KEYS_SHOWN",
              COPIES::noCursorSeesTruncatedKeys,
              new Edit(TAIL, "!isHidden", "true")),
          // Gaps and masks
          byStory(
              "TRUNCATE_IGNORED",
              GAPS::aTruncationEndsTheCursor,
              new Edit(FEEDS, "metadata.truncatedAt(table) > since", "false")),
          byStory(
              "TIME_WITHOUT_FEED_IGNORED",
              GAPS::aTimeWithoutTheFeedEndsTheCursor,
              new Edit(FEEDS, "feed.since() > since", "false")),
          byStory(
              "REPLICATION_IGNORED",
              GAPS::anotherReplicationEndsTheCursor,
              new Edit(FEEDS, "feed.replicatedSince(datacenter) > since", "false")),
          byStory(
              "RESTORE_IGNORED",
              GAPS::aRestoreEndsTheCursor,
              new Edit(FEEDS, "restore.changesRowsOf(table)", "false"),
              new Edit(
                  "backup.restore.ImportTargets",
                  "node.metadata().feeds().has(table.id())",
                  "false")),
          byStory(
              "ONLY_THE_COORDINATOR_CHECKS",
              GAPS::eachNodeChecksThatItsFeedIsOn,
              new Edit(TAIL, "interruption != null", "false"),
              new Edit(TAIL, "metadata.schemaEpoch()", "0")),
          byStory(
              "SWITCHED_ON_WITHOUT_A_FENCE",
              RACES::aWriteFromBeforeTheFeedIsSentAgainIntoIt,
              new Edit("metadata.ClusterMetadata", "feeds.fence()", "0")),
          bySeeds(
              "MASKS_IGNORED",
              "wrong secret",
              new Edit(
                  "cql.read.FeedQuery",
                  "List<ColumnValue> values = new ArrayList<>(selection.columns());",
                  "$ values.replaceAll(each -> ON && each instanceof ColumnValue.Masked it ? it.clear() : each);")),
          byStory(
              "MASKED_KEYS_IN_CURSORS",
              GAPS::masksAreCheckedForEachPage,
              new Edit("cql.Authorization", "checkKeysOfChanges(access, select.table());", "")));

  private FeedMistakes() {}

  private static PlantedMistake byStory(String name, Executable test, Edit... edits) {
    return new PlantedMistake("feed." + name, Trial.ofTest(test), edits);
  }

  private static PlantedMistake byFollowers(
      String name, String symptom, Edit edit, Fault... faults) {
    List<Ingredient> rows = List.of(Workload.FOLLOWED_ROWS);
    LongFunction<Recipe> recipes =
        seed -> new Recipe(seed, 15, 0, 1, rows, FaultSelection.ALL).with(faults);
    return new PlantedMistake("feed." + name, Trial.of(1, 1, 40, recipes, symptom), edit);
  }

  /** These need no fault. */
  private static PlantedMistake bySeeds(String name, String symptom, Edit edit) {
    Trial trial =
        Trial.of(
            1,
            1,
            20,
            seed -> FeedSimulationTest.calm(seed, 12).with(Setting.INTERRUPTED_FEEDS),
            symptom);
    return new PlantedMistake("feed." + name, trial, edit);
  }
}
