package io.quorate.simulation;

import static io.quorate.protocol.ConsistencyLevel.ALL;
import static io.quorate.protocol.ConsistencyLevel.ANY;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.entry;

import io.netty.buffer.ByteBuf;
import io.quorate.admin.AdminFeature;
import io.quorate.coordinator.internode.Verb;
import io.quorate.coordinator.quorum.HintedMutation;
import io.quorate.coordinator.write.BatchLog;
import io.quorate.environment.Callback;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.metadata.ChangeOutcome;
import io.quorate.metadata.MetadataChange.BeginTransition;
import io.quorate.metadata.MetadataChange.CancelTransition;
import io.quorate.metadata.repair.RepairRounds;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.ring.Transition;
import io.quorate.metadata.rules.MetadataRules;
import io.quorate.node.data.DataParts;
import io.quorate.protocol.QueryParameters;
import io.quorate.protocol.Response;
import io.quorate.simulation.Mutant.Edit;
import io.quorate.simulation.PlantedMistake.Trial;
import io.quorate.simulation.cluster.KeyedTables;
import io.quorate.simulation.cluster.SimulatedBackups;
import io.quorate.simulation.cluster.SimulatedCluster;
import io.quorate.sstable.row.FragmentWriter;
import io.quorate.sstable.row.Mutation;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** If this breaks, an acknowledged write that only a hint or a batch log has is thrown away. */
class OnlyCopiesTest extends OnlyCopiesFixture {
  private static final String BY_AGE =
      "WITH gc_grace_seconds = 0 AND compaction = {'class': 'SizeTieredCompactionStrategy',"
          + " 'only_purge_repaired_tombstones': 'false'}";

  private void begin() {
    begin(5, "", _ -> {});
  }

  @Test
  @Tag("ci")
  void theReplicaIsDownForManyRounds() {
    begin(3, "", _ -> {});
    insertWhileTheReplicaIsDown("");
    runRounds(4);
    story.start(story.last);

    assertThat(rowsAfterDelivery()).isEqualTo(ROWS);
  }

  @Test
  @Tag("soak")
  void aTableThatPurgesByAgeGetsItsWritesToo() {
    begin(3, BY_AGE, _ -> {});
    insertWhileTheReplicaIsDown("");
    runRounds(4);
    story.start(story.last);

    assertThat(rowsAfterDelivery()).isEqualTo(ROWS);
  }

  @Test
  @Tag("soak")
  void aLoggedBatchComesBackWhole() {
    begin(3, "", _ -> {});
    List<Integer> near = keysOf(story.first);
    story.last.kill();
    story.runFor(10);
    for (int i = 0; i < ROWS; i++) {
      String both = insertion(keys.get(i)) + "; " + insertion(near.get(i));
      story.run(holder, ANY, "BEGIN BATCH " + both + "; APPLY BATCH");
    }
    story.runFor(60);
    for (SimulatedHost host : story.cluster.serving()) { // only the batch log is left
      story.cluster.node(host).parts().data().hints().truncate(null, _ -> {});
    }
    runRounds(4);
    story.start(story.last);
    story.runFor(180);

    assertThat(rowsAfterDelivery()).isEqualTo(2 * ROWS);
  }

  /** The replay can store no hint for the replica, so the batch waits in the log. */
  @Test
  @Tag("soak")
  void aBatchWithoutAHintDoesNotStopTheRounds() {
    begin(3, "", cluster -> cluster.settings().hintWindowMillis = 0);
    String both = insertion(keys.getFirst()) + "; " + insertion(keysOf(story.first).getFirst());
    story.last.kill();
    story.ask(holder, QueryParameters.of(ALL), "BEGIN BATCH " + both + "; APPLY BATCH");
    runRounds(6);
    assertThat(metadata().repairRounds().absences()).hasSize(1);
    story.start(story.last);

    assertThat(rowsAfterDelivery()).isEqualTo(2);
  }

  /** The rounds follow each other faster than a batch becomes due for its replay. */
  @Test
  @Tag("ci")
  void aRoundReplaysABatchBeforeThePurgePassesIt() {
    replayAfterALossOfMessages(1, cluster -> cluster.settings().purgeWaitsForHints = false);
  }

  /** The first replays fail, and many rounds end before the periodic replay is due. */
  @ParameterizedTest
  @ValueSource(ints = {1, 6, 15})
  @Tag("soak")
  void aBatchWaitsUntilAReplaySucceeds(int seconds) {
    replayAfterALossOfMessages(seconds, cluster -> cluster.settings().hintWindowMillis = 0);
  }

  private void replayAfterALossOfMessages(int seconds, Consumer<SimulatedCluster> settings) {
    begin(3, "", settings.andThen(cluster -> cluster.settings().repairIntervalMillis = 1_000));
    String both = insertion(keys.getFirst()) + "; " + insertion(keysOf(story.first).getFirst());
    pauseHints(true);
    messages.lose((_, to, message) ->
        to.equals(story.last.name()) && LostMessages.asks(message, Verb.MUTATION));
    story.ask(
        holder, QueryParameters.of(ALL), "BEGIN BATCH USING TIMESTAMP 1 " + both + "; APPLY BATCH");
    story.runFor(seconds);
    story.cluster.node(holder).parts().data().hints().truncate(null, _ -> {});
    pauseHints(false);
    messages.heal();

    assertThat(rowsAfterDelivery()).isEqualTo(2);
  }

  /** The holder is no replica of the rows, and one of them is deleted while it is away. */
  @Test
  @Tag("soak")
  void theHolderOfTheHintsIsDownForManyRounds() {
    begin();
    insertWhileTheReplicaIsDown("");
    holder.kill();
    story.start(story.last);
    deleteARowAndPurge();
    story.start(holder);

    assertThat(rowsAfterDelivery()).isEqualTo(ROWS - 1);
  }

  private void deleteARowAndPurge() {
    story.run(story.first, ALL, "DELETE FROM k.t WHERE k = " + keys.getFirst());
    runRounds(6);
    story.compact(story.last);
  }

  @Test
  @Tag("soak")
  void theDeliveryIsPausedForManyRounds() {
    begin(3, "", _ -> {});
    pauseHints(true);
    insertWhileTheReplicaIsDown("");
    story.start(story.last);
    deleteARowAndPurge();
    pauseHints(false);

    assertThat(rowsAfterDelivery()).isEqualTo(ROWS - 1);
  }

  /** No other replica can take the hints, and the window for new hints is over. */
  @Test
  @Tag("soak")
  void aNodeThatLeavesHandsItsHintsToAnyNode() {
    begin(
        5,
        "",
        cluster -> {
          cluster.settings().hintWindowMillis = 30_000;
          cluster.settings().tokensPerNode = 1;
        });
    holder =
        story.cluster.hosts().subList(1, 4).stream()
            .filter(this::canLeaveAlone)
            .findFirst()
            .orElseThrow();
    insertWhileTheReplicaIsDown("");
    story.runFor(40);
    leave(holder);
    story.runFor(30);
    holder.kill();
    story.start(story.last);

    assertThat(rowsAfterDelivery()).isEqualTo(ROWS);
  }

  /** No hint can be stored, and the nodes with the batch leave one after the other. */
  @Test
  @Tag("soak")
  void aBatchOutlastsTheNodesThatHaveLoggedIt() {
    begin(
        7,
        "",
        cluster -> {
          cluster.settings().hintWindowMillis = 0;
          cluster.settings().tokensPerNode = 1;
        });
    String both = insertion(keys.getFirst()) + "; " + insertion(keysOf(story.first).getFirst());
    story.last.kill();
    story.runFor(10);
    List<SimulatedHost> leavers = new ArrayList<>(story.cluster.serving());
    leavers.removeIf(host -> host == story.first || !canLeaveAlone(host)); // the first has a row
    messages.lose((_, to, message) ->
        leavers.stream().noneMatch(host -> host.name().equals(to))
            && LostMessages.asks(message, Verb.BATCH_STORE));
    story.ask(leavers.getFirst(), QueryParameters.of(ANY), "BEGIN BATCH " + both + "; APPLY BATCH");
    story.runFor(60);
    List<SimulatedHost> logs = story.cluster.serving().stream().filter(this::hasBatch).toList();
    assertThat(logs).hasSize(2).allMatch(this::canLeaveAlone).doesNotContain(story.first);
    logs.forEach(this::leave);
    story.runFor(90);
    story.start(story.last);

    assertThat(rowsAfterDelivery()).isEqualTo(2);
  }

  /** The node with the batch is alone in its data centre, and no hint can be stored. */
  @Test
  @Tag("soak")
  void aBatchOutlastsTheLastNodeOfADatacenter() {
    beginWithFarNodes(1);
    String both =
        insertion(keysOf(story.last).getFirst()) + "; " + insertion(keysOf(story.first).getFirst());
    story.last.kill();
    story.ask(holder, QueryParameters.of(ALL), "BEGIN BATCH " + both + "; APPLY BATCH");
    assertThat(hasBatch(holder)).isTrue();
    leave(holder);
    story.runFor(90);
    story.start(story.last);
    story.runFor(120);

    assertThat(rowsAfterDelivery()).isEqualTo(2);
  }

  /** The other node of its data centre is up, but does not answer the request for a copy. */
  @Test
  @Tag("soak")
  void aLeavingNodeAsksOtherDatacentersToKeepItsBatch() {
    beginWithFarNodes(2);
    String neighbour = story.cluster.hosts().get(2).name();
    String both =
        insertion(keysOf(story.last).getFirst()) + "; " + insertion(keysOf(story.first).getFirst());
    story.last.kill();
    story.ask(holder, QueryParameters.of(ALL), "BEGIN BATCH " + both + "; APPLY BATCH");
    assertThat(hasBatch(holder)).isTrue();
    messages.lose(
        (_, to, message) -> to.equals(neighbour) && LostMessages.asks(message, Verb.BATCH_STORE));
    leave(holder);
    story.start(story.last);
    story.runFor(120);

    assertThat(rowsAfterDelivery()).isEqualTo(2);
  }

  /** The node serves its clients until it is removed, which is after its first hand-over. */
  @Test
  @Tag("soak")
  void theLastBatchesOfALeavingNodeAreCompletedToo() {
    beginWithFarNodes(1);
    List<Integer> down = keysOf(story.last, 500);
    List<Integer> up = keysOf(story.first, 500);
    NodeInfo leaving = nodeOf(holder);
    story.last.kill();
    story.runFor(10);
    change(BeginTransition.of(Transition.Kind.LEAVE, leaving, false));
    for (int i = 0; !metadata().isRemoved(leaving.hostId()); i++) {
      String both = insertion(down.get(i)) + "; " + insertion(up.get(i));
      story.client.send(
          holder, "BEGIN BATCH " + both + "; APPLY BATCH", QueryParameters.of(ANY), _ -> {});
      story.world.runFor(TimeUnit.MILLISECONDS.toNanos(500));
    }
    story.runFor(90);
    story.start(story.last);
    story.runFor(120);

    assertThat(rowsAmong(down)).isPositive().isEqualTo(rowsAmong(up));
  }

  private long rowsAmong(List<Integer> some) {
    return some.stream()
        .map(key -> (Response.Rows) story.run("SELECT k FROM k.t WHERE k = " + key))
        .filter(rows -> rows.rowCount() > 0)
        .count();
  }

  private void beginWithFarNodes(int count) {
    story =
        new StoryCluster(
            3 + count,
            cluster -> {
              cluster.hosts().forEach(host -> cluster.setDatacenter(host, "near"));
              cluster
                  .hosts()
                  .subList(1, 1 + count)
                  .forEach(host -> cluster.setDatacenter(host, "far"));
              cluster.filterMessaging(messages::filter);
            });
    story.run(
        "CREATE KEYSPACE k WITH replication = {'class': 'NetworkTopologyStrategy', 'near': 1}");
    story.run("CREATE TABLE k.t (k int PRIMARY KEY, v int)");
    holder = story.cluster.hosts().get(1);
    story.runFor(1); // until the holder knows the table
  }

  /** The joining node will be a replica of the row, but its join is cancelled. */
  @Test
  @Tag("soak")
  void aNodeThatLeavesHandsNoHintToAJoiningNode() {
    begin(6, "", cluster -> cluster.settings().tokensPerNode = 1);
    SimulatedHost joiner = story.cluster.addHost();
    messages.lose((from, _, message) -> from.equals(joiner.name()) && isFetch(message));
    story.cluster.start(joiner);
    story.await(() -> metadata().isChanging());
    story.runFor(10);
    long join = metadata().transitions().getFirst().number();
    int key = movingKeys().findFirst().orElseThrow();
    String replica = replicaOf(key).internode().host();
    holder = story.cluster.hosts().get(3);
    messages.lose((from, to, message) ->
        (from.equals(joiner.name()) && isFetch(message))
            || (to.equals(replica) && LostMessages.asks(message, Verb.MUTATION)));
    SimulatedHost target =
        story.cluster.hosts().stream()
            .filter(each -> each.name().equals(replica))
            .findAny()
            .orElseThrow();
    target.kill();
    story.runFor(10);
    story.run(holder, ANY, insertion(key));
    story.start(target);
    story.runFor(10);
    leave(holder);
    story.cluster.mayFail(joiner);
    change(new CancelTransition(join, false));
    story.runFor(5);
    joiner.kill();
    messages.heal();

    assertThat(rowsAfterDelivery()).isOne();
  }

  /** The joining node has fetched some ranges, and then the hints are its only way to the rows. */
  @Test
  @Tag("soak")
  void thePurgeWaitsForTheHintsToAJoiningNode() {
    begin(4, "", _ -> {});
    runRounds(3);
    SimulatedHost joiner = story.cluster.addHost();
    AtomicInteger fetches = new AtomicInteger();
    BiPredicate<String, ByteBuf> stalls =
        (from, message) ->
            from.equals(joiner.name())
                && LostMessages.asks(message, Verb.READ_RANGE, Verb.OFFER_FILES)
                && fetches.incrementAndGet() > 3;
    messages.lose((from, _, message) -> stalls.test(from, message));
    story.cluster.start(joiner);
    story.await(() -> metadata().isChanging());
    story.runFor(60);
    cutOff(joiner);
    story.runFor(10);
    movingKeys()
        .limit(40)
        .forEach(key -> story.run(holder, ANY, insertion(key) + " USING TIMESTAMP 1"));
    messages.lose((from, to, message) ->
        stalls.test(from, message)
            || (to.equals(joiner.name()) && LostMessages.asks(message, Verb.MUTATION)));
    story.world.links().heal();
    runRounds(5);
    messages.heal();
    story.await(() -> !metadata().isChanging());

    assertThat(rowsAfterDelivery()).isEqualTo(40);
  }

  private IntStream movingKeys() {
    return IntStream.range(0, 10_000)
        .filter(
            key -> !metadata().placement().otherReplicas("k", KeyedTables.token(key)).isEmpty());
  }

  /** The replica misses the first attempt, and no other node can take the hints over. */
  @ParameterizedTest
  @ValueSource(ints = {2, 3})
  @Tag("soak")
  void aNodeThatLeavesTriesASilentReplicaAgain(int nodes) {
    begin(nodes, "", _ -> {});
    holder = story.first;
    story.run(holder, ANY, insertion(keys.getFirst())); // the mark needs both of two nodes
    story.runFor(1);
    pauseHints(true);
    insertWhileTheReplicaIsDown("");
    story.start(story.last);
    story.runFor(20);
    messages.lose((_, _, message) -> LostMessages.asks(message, Verb.MUTATION, Verb.HINT));
    NodeInfo leaving = nodeOf(holder);
    change(BeginTransition.of(Transition.Kind.LEAVE, leaving, false));
    story.runFor(40);
    messages.lose((_, _, message) -> LostMessages.asks(message, Verb.HINT));

    story.await(() -> story.cluster.metadata(story.last).isRemoved(leaving.hostId()));
  }

  private static boolean isFetch(ByteBuf message) {
    return LostMessages.asks(
        message,
        Verb.READ_RANGE,
        Verb.READ_REGISTERS,
        Verb.OFFER_FILES,
        Verb.READ_FILES,
        Verb.RELEASE_FILES);
  }

  /** The only node with replicas of the keyspace dies, and is removed by force. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Tag("soak")
  void aWriteWhoseRowHasNoReplicaAnyMoreDoesNotHoldThePurge(boolean isBatch) {
    begin(
        4,
        "",
        cluster -> {
          cluster.setDatacenter(cluster.hosts().getLast(), "far");
          cluster.settings().hintWindowMillis = isBatch ? 0 : 3_600_000;
        });
    moveRowsTo("far");
    runRounds(4);
    NodeInfo dead = nodeOf(story.last);
    if (isBatch) {
      story.last.kill();
      String both = insertion(1) + "; " + insertion(2);
      story.ask(holder, QueryParameters.of(ALL), "BEGIN BATCH " + both + "; APPLY BATCH");
    } else {
      insertWhileTheReplicaIsDown("");
    }
    story.runFor(30);
    change(BeginTransition.removal(List.of(dead), true, true));
    story.await(() -> metadata().isRemoved(dead.hostId()));

    story.await(() -> !metadata().repairRounds().waitsForHints());
    assertThat(givenUp()).containsOnlyKeys("k.t");
  }

  /** The first choice for the hints has no room for them. */
  @Test
  @Tag("soak")
  void aLeavingNodeTriesOtherNodesForItsHints() {
    begin(5, "", cluster -> cluster.settings().tokensPerNode = 1);
    holder =
        story.cluster.hosts().subList(1, 4).stream()
            .filter(this::canLeaveAlone)
            .findFirst()
            .orElseThrow();
    insertWhileTheReplicaIsDown("");
    String firstChoice =
        metadata().nodes().stream()
            .map(node -> node.internode().host())
            .filter(name -> !name.equals(holder.name()) && !name.equals(story.last.name()))
            .findFirst()
            .orElseThrow();
    messages.lose(
        (_, to, message) -> to.equals(firstChoice) && LostMessages.asks(message, Verb.HINT));
    leave(holder);
    story.start(story.last);

    assertThat(rowsAfterDelivery()).isEqualTo(ROWS);
  }

  private boolean hasBatch(SimulatedHost host) {
    List<Boolean> answers = new ArrayList<>();
    BatchLog batches = story.cluster.node(host).parts().data().batches();
    story
        .cluster
        .shard(host, 0)
        .execute(() -> batches.replay().hasBefore(Long.MAX_VALUE, answers::add));
    story.await(() -> !answers.isEmpty());
    return answers.getFirst();
  }

  /** Returns whether the last node gains no range from a node that leaves. */
  private boolean canLeaveAlone(SimulatedHost host) {
    BeginTransition leave = BeginTransition.of(Transition.Kind.LEAVE, nodeOf(host), false);
    return MetadataRules.apply(metadata(), leave) instanceof ChangeOutcome.Applied applied
        && !applied
            .metadata()
            .transitions()
            .getFirst()
            .receivers()
            .contains(nodeOf(story.last).hostId());
  }

  /** The holder begins its replay with old metadata, and learns the horizon from a refusal. */
  @Test
  @Tag("soak")
  void aReplayThatIsPlannedAgainBringsNoDeletedRowBack() {
    begin(5, "", cluster -> cluster.settings().purgeWaitsForHints = false);
    String both = insertion(keys.getFirst()) + "; " + insertion(keys.getLast());
    story.last.kill();
    story.ask(holder, QueryParameters.of(ALL), "BEGIN BATCH " + both + "; APPLY BATCH");
    holder.kill();
    story.start(story.last);
    story.runFor(60); // the other copy of the batch is replayed
    deleteARowAndPurge();
    story.start(holder);

    assertThat(rowsAfterDelivery()).isEqualTo(1);
  }

  @Test
  @Tag("soak")
  void withoutTheWaitOfThePurgeTheWritesAreGivenUpWithAnAlert() {
    begin(5, "", cluster -> cluster.settings().purgeWaitsForHints = false);
    insertWhileTheReplicaIsDown("");
    holder.kill();
    story.start(story.last);
    runRounds(6);
    deleteARowAndPurge();
    story.start(holder);

    assertThat(rowsAfterDelivery()).isZero();
    DataParts data = story.cluster.node(holder).parts().data();
    assertThat(data.onlyCopies().givenUp()).containsExactly(entry("k.t", (long) ROWS));
    assertThat(data.hints().stats().delivered()).isZero();
    assertThat(AdminFeature.of(story.cluster.node(holder).parts()).problems().all())
        .anySatisfy(
            problem -> assertThat(problem.toString()).contains("WritesGivenUp", "10 to k.t"));
  }

  @Test
  @Tag("soak")
  void thePurgeGoesOnWhenTheWritesAreDelivered() {
    theDeliveryIsPausedForManyRounds();
    runRounds(3);

    RepairRounds rounds = metadata().repairRounds();
    assertThat(rounds.commonHorizonSeconds()).isEqualTo(rounds.horizonSeconds());
  }

  @Test
  @Tag("soak")
  void theHintsOfACancelledJoinDoNotHoldThePurge() {
    begin();
    DataParts data = story.cluster.node(holder).parts().data();
    data.hints().setPaused(true, () -> {});
    keepAHintForACancelledJoin();
    runRounds(3);

    assertThat(data.hints().stats().pending()).isOne();
    assertThat(metadata().repairRounds().waitsForHints()).isFalse();
  }

  /** They waited for their target for ever, and took the room of other hints. */
  @Test
  @Tag("soak")
  void theHintsOfACancelledJoinLeaveTheDisk() {
    begin();
    DataParts data = keepAHintForACancelledJoin();

    story.await(() -> data.hints().stats().expired() == 1 && data.hints().stats().pending() == 0);
    assertThat(data.onlyCopies().givenUp()).isEmpty();
  }

  @Test
  @Tag("soak")
  void aNodeLeavesWithAHintAtAnyForACancelledJoin() {
    begin();
    story.cluster.node(holder).parts().data().hints().setPaused(true, () -> {});
    DataParts data = keepAHintForACancelledJoin();
    leave(holder);

    assertThat(data.onlyCopies().givenUp()).isEmpty();
  }

  /** The hint could be neither delivered nor handed over, so the node never left. */
  @Test
  @Tag("soak")
  void aNodeLeavesWithAHintAtAnyForARemovedNodeWhoseSuccessorIsDown() {
    begin(6, "", cluster -> cluster.settings().tokensPerNode = 1);
    UUID removed = leave(story.cluster.hosts().get(4));
    holder =
        story.cluster.hosts().subList(1, 4).stream()
            .filter(this::canLeaveAlone)
            .findFirst()
            .orElseThrow();
    int key = keysOf(story.last).getFirst();
    story.last.kill();
    DataParts data = keepAHint(removed, key);
    leave(holder);

    assertThat(data.hints().stats().pending()).isZero();
    assertThat(data.hints().stats().delivered()).isOne();
  }

  private DataParts keepAHintForACancelledJoin() {
    return keepAHint(new UUID(9, 9), keysOf(holder).getFirst());
  }

  private DataParts keepAHint(UUID target, int key) {
    Mutation deletion =
        Mutation.of(
            new FragmentWriter()
                .begin(
                    metadata().table("k", "t").id(), KeyedTables.token(key), KeyedTables.key(key))
                .partitionDeletion(
                    story.cluster.node(holder).coordinator().nextTimestampMicros(),
                    story.cluster.wallSeconds(holder))
                .finish());
    byte[] hint = new HintedMutation(metadata().epoch(), deletion, true).encode();
    DataParts data = story.cluster.node(holder).parts().data();
    story
        .cluster
        .shard(holder, 0)
        .execute(() -> data.hints().keep(target, hint, Callback.ended(() -> {})));
    return data;
  }

  /** A register is no only copy. No round is closed between the insertions and the join. */
  @Test
  @Tag("soak")
  void aFetchedRegisterIsJudgedByItsAgeInATableThatPurgesByAge() {
    story = new StoryCluster(3, _ -> {}).withTable(1, BY_AGE);
    story.runFor(60);
    IntStream.range(0, 40).forEach(key -> story.run(insertion(key) + " IF NOT EXISTS"));
    story.runFor(2);
    IntStream.range(0, 40).forEach(key -> story.run("DELETE FROM k.t WHERE k = " + key));
    for (int pass = 0; pass < 2; pass++) {
      story.runFor(15);
      story.cluster.hosts().forEach(story::compact);
    }
    story.start(story.cluster.addHost());
    story.await(() -> !metadata().isChanging());

    assertThat(story.values()).isZero();
  }

  /** The undo cannot have these writes, because their deletions may have been purged. */
  @Test
  @Tag("soak")
  void writesThatAreTooOldAtADropAreReportedToo() {
    beginForUndo(5, "", _ -> {});
    dropWhileTheHolderIsDown();

    assertThat(rowsAfterUndo()).isEqualTo(2);
    assertThat(givenUp()).containsExactly(entry("k.t", (long) ROWS));
  }

  private void dropWhileTheHolderIsDown() {
    insertWhileTheReplicaIsDown("");
    holder.kill();
    story.start(story.last);
    runRounds(8);
    story.run("DROP TABLE k.t");
    IntStream.range(0, 30).forEach(i -> story.run("CREATE TYPE k.later" + i + " (v int)"));
    story.last.kill(); // so the holder learns of the drop before it looks at its hints
    story.start(holder);
    story.runFor(10);
    story.start(story.last);
  }

  /**
   * The holder catches up by a Raft snapshot, so it has never seen the horizon at the statement.
   */
  @Test
  @Tag("soak")
  void aNodeThatHasSkippedADropKeepsNoWriteThatIsTooOld() {
    beginForUndo(5, "", cluster -> cluster.settings().metadataSnapshotEntries = 8);
    dropWhileTheHolderIsDown();
    story.await(() -> !story.cluster.hasHints(holder));

    assertThat(givenUp()).containsExactly(entry("k.t", (long) ROWS));
  }

  /** The holder knows only the former replica, whose absence no longer holds the purge back. */
  @ParameterizedTest
  @ValueSource(strings = {"DROP TABLE k.t", "DROP KEYSPACE k"})
  @Tag("soak")
  void aNodeThatHasSkippedAMoveAndADropKeepsNoWriteThatIsTooOld(String statement) {
    begin(
        5,
        "",
        cluster -> {
          cluster.settings().metadataSnapshotEntries = 8;
          cluster.settings().purgeWaitsForHints = false;
          cluster.settings().backups = SimulatedBackups.config(0);
          cluster.setDatacenter(cluster.hosts().getLast(), "old");
          cluster.setDatacenter(cluster.hosts().getFirst(), "new");
        });
    moveRowsTo("old");
    keys = keysOf(story.last);
    story.run(insertion(-1));
    runRounds(4);
    insertWhileTheReplicaIsDown("");
    cutOff(holder);
    story.start(story.last);
    moveRowsTo("new");
    keys.forEach(key -> story.run("DELETE FROM k.t WHERE k = " + key));
    runRounds(5);
    story.last.kill();
    story.runFor(240);
    story.compact(story.first);
    story.run(statement);
    for (int i = 0; i < 30; i++) {
      story.run("CREATE KEYSPACE later" + i + StoryCluster.replication(1));
    }
    story.world.links().heal();
    story.runFor(30);
    story.start(story.last);
    story.await(() -> !story.cluster.hasHints(holder));

    assertThat(givenUp()).containsExactly(entry("k.t", (long) ROWS));
  }

  private void moveRowsTo(String datacenter) {
    story.run(
        "ALTER KEYSPACE k WITH replication = {'class': 'NetworkTopologyStrategy', '%s': 1}"
            .formatted(datacenter));
    story.await(() -> !metadata().isChanging());
  }

  @ParameterizedTest
  @ValueSource(strings = {"DROP TABLE k.t", "DROP KEYSPACE k"})
  @Tag("soak")
  void anUndoHasTheWritesWhoseReplicaWasDownForManyRounds(String statement) {
    beginForUndo(3, "", _ -> {});
    insertWhileTheReplicaIsDown("");
    runRounds(8);
    story.run(statement);
    story.start(story.last);

    assertThat(rowsAfterUndo()).isEqualTo(ROWS + 2);
    assertThat(givenUp()).isEmpty();
  }

  @Test
  @Tag("soak")
  void anUndoHasTheWritesThatAreYoungerThanTheGcGraceOfTheirTable() {
    beginForUndo(5, BY_AGE.replace("= 0", "= 86400"), _ -> {});
    dropWhileTheHolderIsDown();

    assertThat(rowsAfterUndo()).isEqualTo(ROWS + 2);
    assertThat(givenUp()).isEmpty();
  }

  /** The holder and the replica get a row each, so they take an auto snapshot at a start too. */
  private void beginForUndo(int nodes, String options, Consumer<SimulatedCluster> settings) {
    begin(
        nodes,
        options,
        settings.andThen(cluster -> {
          cluster.settings().purgeWaitsForHints = false;
          cluster.settings().backups = SimulatedBackups.config(0);
        }));
    story.run(insertion(keysOf(holder).getFirst()));
    story.run(insertion(keysOf(story.last, ROWS + 1).getLast()));
  }

  static List<PlantedMistake> mistakes() {
    return List.of(
        new PlantedMistake(
            "repair.A_HINT_COUNTS_WITHOUT_A_MARK",
            Trial.ofTest(() -> new MarkedTablesTest().aHintCountsOnlyInAMarkedTable()),
            new Edit(
                "coordinator.write.WriteCoordination", "counts && awaitsMark(replica)", "false")),
        new PlantedMistake(
            "repair.TWO_ABSENT_NODES_HOLD_ONLY_MARKED_TABLES",
            Trial.ofTest(() -> new MarkedTablesTest().twoAbsentNodesMayHideTheFirstBatchOfATable()),
            new Edit("metadata.rules.RoundRules", "some.getValue() > 1", "false")),
        new PlantedMistake(
            "repair.REPLAYS_THE_REST_OF_AN_OVERTAKEN_BATCH",
            Trial.ofTest(
                () -> new MarkedTablesTest().aBatchThatOnlyAnAbsentNodeHasLoggedIsDroppedWhole()),
            new Edit("coordinator.write.BatchLog", "return isPassed;", "return false;")),
        new PlantedMistake(
            "repair.LOGS_A_BATCH_BEHIND_ITS_REPORT",
            Trial.ofTest(() ->
                new MarkedTablesTest()
                    .aBatchWithAnOldTimestampIsNotLoggedBehindTheReportOfItsSecondLog()),
            new Edit(
                "coordinator.write.BatchLog",
                "isOvertaken(entry, true)",
                "isOvertaken(entry, false)")),
        new PlantedMistake(
            "repair.PURGE_IGNORES_HINTS_OF_ABSENT_NODES",
            Trial.ofTest(() -> new OnlyCopiesTest().theHolderOfTheHintsIsDownForManyRounds()),
            new Edit("metadata.rules.RoundRules", "if (!newest.absent().isEmpty()", "$ && !ON")),
        new PlantedMistake(
            "repair.PURGE_IGNORES_UNDELIVERED_HINTS",
            Trial.ofTest(() -> new OnlyCopiesTest().theDeliveryIsPausedForManyRounds()),
            new Edit("metadata.rules.RoundRules", "by.hasUndelivered()", "false")),
        new PlantedMistake(
            "repair.A_JOINING_NODE_TAKES_HINTS_OVER",
            Trial.ofTest(() -> new OnlyCopiesTest().aNodeThatLeavesHandsNoHintToAJoiningNode()),
            new Edit(
                "coordinator.write.HintDelivery", "metadata.node(owner.hostId()) != null", "true")),
        new PlantedMistake(
            "repair.PURGE_IGNORES_HINTS_TO_A_JOINING_NODE",
            Trial.ofTest(() -> new OnlyCopiesTest().thePurgeWaitsForTheHintsToAJoiningNode()),
            new Edit(
                "node.repair.RoundClosing", "metadata.member(target)", "metadata.node(target)")),
        new PlantedMistake(
            "repair.ROUNDS_LEAVE_BATCHES_TO_THE_PERIODIC_REPLAY",
            Trial.ofTest(() -> new OnlyCopiesTest().aRoundReplaysABatchBeforeThePurgePassesIt()),
            new Edit(
                "node.repair.RoundClosing",
                "data.batches().replay().replayBefore(round, node.clock().nanos() + rounds.graceNanos(), ended);",
                "ended.run();")));
  }
}
