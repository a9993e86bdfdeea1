package io.quorate.simulation;

import static io.quorate.protocol.ConsistencyLevel.ONE;
import static io.quorate.protocol.ConsistencyLevel.QUORUM;
import static io.quorate.simulation.FeedCluster.COMPLETE;
import static io.quorate.simulation.FeedCluster.INCOMPLETE;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.coordinator.internode.Verb;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.ring.Transition;
import io.quorate.node.config.OwnershipPolicy;
import io.quorate.protocol.Response;
import io.quorate.simulation.FeedCluster.Gate;
import io.quorate.simulation.cluster.MessageTap;
import io.quorate.simulation.cluster.Registers;
import io.quorate.simulation.model.History;
import io.quorate.sstable.transfer.TransferSizes;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * If this breaks, a consumer misses a write, or gets an older row, in an order of events that
 * random faults rarely produce. {@link FeedMistakes} has the negative controls.
 */
class FeedRacesTest {
  private static final int KEYS = 20;

  /**
   * The example of F4: A has the write, B gets it late and then falls silent, and C never does.
   * Returns whether the write was acknowledged.
   */
  private static boolean lateWrite(FeedCluster nodes, Runnable meanwhile) {
    Gate never = nodes.hold(nodes.c, Verb.MUTATION);
    Gate late = nodes.hold(nodes.b, Verb.MUTATION);
    Supplier<Response> write = nodes.beginWrite(nodes.a, 1, 2, QUORUM);
    nodes.run(200);
    meanwhile.run();
    late.open();
    boolean isAcknowledged = write.get() instanceof Response.VoidResult;
    never.lose();
    nodes.silence(nodes.b);
    nodes.catchUp(nodes.c);
    if (isAcknowledged) {
      assertThat(nodes.copy).containsEntry(1, 2);
    }
    return isAcknowledged;
  }

  private static void pagesWithout(FeedCluster nodes, Function<SimulatedHost, Gate> ofA) {
    Gate gate = ofA.apply(nodes.a);
    nodes.catchUp(nodes.c);
    gate.lose();
  }

  /**
   * After a join, three of the four nodes have all entries. But the page needs a quorum of each
   * range too, as in seed 1799440000000001 of SWARM.
   */
  @Test
  @Tag("ci")
  void aPageWaitsForASlowNodeThatItsQuorumNeeds() {
    FeedCluster nodes = new FeedCluster();
    nodes.execute(nodes.a, "ALTER KEYSPACE ks" + RaceCluster.replication(2));
    nodes.await(() -> !nodes.cluster.metadata().isChanging());
    nodes.run(200);
    nodes.catchUp(nodes.c);
    nodes.join();
    FeedCluster.Gate slow = nodes.silence(nodes.b);
    nodes.world.after(400_000_000, slow::open);

    assertThat(nodes.page(nodes.c)).isEqualTo(FeedCluster.COMPLETE);
  }

  @Test
  void aNamerThatDoesNotReturnItsRowIsAskedAgain() {
    FeedCluster nodes = new FeedCluster();
    nodes.catchUp(nodes.c);
    assertThat(lateWrite(nodes, () -> pagesWithout(nodes, nodes::holdReads))).isTrue();
  }

  /** A driver repeats a request after an overload, but not after a read failure. */
  @Test
  void aPageReportsOverloadedReplicasAsAnyReadDoes() {
    FeedCluster nodes = new FeedCluster();
    nodes.catchUp(nodes.c);
    Set<Long> requests = new HashSet<>();
    nodes.hold((_, _, message) -> {
      if (LostMessages.asks(message, Verb.READ_FEED)) {
        requests.add(message.getLong(2));
      } else if (message.getByte(0) == MessageTap.RESPONSE
          && requests.contains(message.getLong(2))) {
        message.setByte(1, 2); // the status of an overloaded replica
      }
      return false;
    });

    assertThat(nodes.page(nodes.c)).startsWith("A replica of ks.t is overloaded");
  }

  @Test
  void aSilentNodeKeepsItsPosition() {
    FeedCluster nodes = new FeedCluster();
    nodes.catchUp(nodes.c);
    assertThat(lateWrite(nodes, () -> pagesWithout(nodes, nodes::silence))).isTrue();
  }

  @Test
  void aWriteThatIsUnderWayAtTheFirstPageArrives() {
    FeedCluster nodes = new FeedCluster();
    assertThat(lateWrite(nodes, () -> pagesWithout(nodes, nodes::holdReads))).isTrue();
  }

  /** B refuses the late copy, because the fence has risen. A then plans the write again. */
  @Test
  void aWriteFromBeforeTheFeedIsSentAgainIntoIt() {
    FeedCluster nodes = new FeedCluster(false, cluster -> {});
    Runnable begin =
        () -> {
          nodes.execute(nodes.c, "ALTER TABLE ks.t WITH cdc = true");
          pagesWithout(nodes, nodes::holdReads);
        };
    assertThat(lateWrite(nodes, begin)).isTrue();
  }

  /** Only A has the second value. The consumer gets it, and then repeats a page without A. */
  @Test
  void aNamedRowDoesNotGoBack() {
    FeedCluster nodes = new FeedCluster();
    nodes.catchUp(nodes.a);
    nodes.execute(nodes.a, "UPDATE ks.t SET v = 1 WHERE k = 1");
    writeOnlyOnA(nodes);
    repeatWithoutA(nodes);
  }

  @Test
  void aScannedRowDoesNotGoBack() {
    FeedCluster nodes = new FeedCluster(false, cluster -> {});
    nodes.execute(nodes.a, "UPDATE ks.t SET v = 1 WHERE k = 1");
    writeOnlyOnA(nodes);
    nodes.execute(nodes.a, "ALTER TABLE ks.t WITH cdc = true");
    nodes.page(nodes.a);
    repeatWithoutA(nodes);
  }

  private static void writeOnlyOnA(FeedCluster nodes) {
    nodes.run(50);
    Gate gate = nodes.hold((from, to, message) -> LostMessages.asks(message, Verb.MUTATION));
    nodes.beginWrite(nodes.a, 1, 2, ONE).get();
    gate.lose();
  }

  private static void repeatWithoutA(FeedCluster nodes) {
    byte[] stored = nodes.cursor;
    nodes.catchUp(nodes.a);
    assertThat(nodes.copy).containsEntry(1, 2);
    nodes.cursor = stored;
    nodes.a.kill();
    nodes.run(10_000);
    nodes.catchUp(nodes.b);
    assertThat(nodes.copy).containsEntry(1, 2);
  }

  @Test
  void aRowThatOnlyItsNamerHasIsGivenToAQuorum() {
    FeedCluster nodes = new FeedCluster();
    nodes.catchUp(nodes.a);
    writeOnlyOnA(nodes);
    nodes.catchUp(nodes.a);
    assertThat(nodes.copy).containsEntry(1, 2);
    nodes.holdReads(nodes.a);
    assertThat(nodes.execute(nodes.b, "SELECT v FROM ks.t WHERE k = 1")).containsExactly("2");
  }

  /** Each node in turn is silent, so that one of the pages lacks the proposer. */
  @Test
  void aPageWaitsForAnAcknowledgedConditionalUpdate() {
    FeedCluster nodes = new FeedCluster();
    nodes.execute(nodes.a, "INSERT INTO ks.t (k, v) VALUES (1, 0) IF NOT EXISTS");
    List<SimulatedHost> hosts = nodes.cluster.hosts();
    for (int v = 1; v <= 3; v++) {
      nodes.run(3_000);
      nodes.catchUp(nodes.a);
      Gate commits = nodes.hold((from, to, message) -> LostMessages.isCommit(message));
      nodes.execute(nodes.a, "UPDATE ks.t SET v = " + v + " WHERE k = 1 IF EXISTS");
      Gate silent = nodes.silence(hosts.get(v % 3));
      if (nodes.page(hosts.get(v - 1)).equals(COMPLETE)) {
        assertThat(nodes.copy).containsEntry(1, v);
      }
      commits.open();
      nodes.catchUp(hosts.get(v - 1));
      assertThat(nodes.copy).containsEntry(1, v);
      silent.lose();
    }
  }

  /** Only A names the writes, and they arrive while it reads its shards. */
  @Test
  void noEntryFallsBetweenTwoPages() {
    FeedCluster nodes = new FeedCluster();
    nodes.catchUp(nodes.c);
    nodes.hold((from, to, message) ->
        from.equals(nodes.a.name()) && LostMessages.asks(message, Verb.MUTATION));
    nodes.a.slowProcessor(20_000);
    for (int k = 0; k < 200; k++) {
      int key = k;
      nodes.world.after(k * 700_000L, () -> nodes.beginWrite(nodes.a, key, 1, ONE));
    }
    for (long end = nodes.world.nowNanos() + 200_000_000; nodes.world.nowNanos() < end; ) {
      nodes.page(nodes.c);
    }
    nodes.catchUp(nodes.c);
    assertThat(nodes.copy).hasSize(200);
  }

  /** The entry has a stamp below the head of the page, but can be read only after its sync. */
  @Test
  void aPageDoesNotPassAnEntryThatWaitsForItsSync() {
    FeedCluster nodes = new FeedCluster();
    nodes.c.kill(); // a later page could find the entry at a replica that the first has not asked
    nodes.run(10_000);
    nodes.catchUp(nodes.a);
    nodes.cluster.hosts().forEach(host -> host.hangDisk(300_000_000));
    // A simulated sync takes effect before its thread hangs, so only the second write waits.
    for (int k = 1; k <= 2; k++) {
      nodes.beginWrite(nodes.a, k, 1, QUORUM);
      nodes.run(50);
    }
    nodes.page(nodes.a);
    nodes.run(1_000);
    nodes.catchUp(nodes.a);
    assertThat(nodes.copy).hasSize(2);
  }

  /** All replicas have a write that is not synced, and lose it with their power. */
  @Test
  void aNamedRowSurvivesABlackout() {
    FeedCluster nodes = new FeedCluster();
    nodes.catchUp(nodes.a);
    writeWithoutSyncs(nodes);
    nodes.run(200);
    pageAndBlackout(nodes);
  }

  /** The same, for writes between the tails and the scan of a page. */
  @Test
  void aScannedRowSurvivesABlackout() {
    FeedCluster nodes = new FeedCluster();
    nodes.page(nodes.a);
    Gate tails = nodes.hold((from, to, message) -> message.getByte(0) == MessageTap.RESPONSE);
    nodes.world.after(20_000_000, () -> writeWithoutSyncs(nodes));
    nodes.world.after(200_000_000, tails::open);
    pageAndBlackout(nodes);
  }

  /** The write has no entries, so the scan must find it. B lacks it, and C syncs it late. */
  @Test
  void aWriteFromBeforeTheFeedIsDeliveredIfItsSyncIsLate() {
    FeedCluster nodes = new FeedCluster(false, _ -> {});
    Gate toB = nodes.hold(nodes.b, Verb.MUTATION);
    nodes.c.slowSyncs(1_500_000_000L);
    Supplier<Response> write = nodes.beginWrite(nodes.a, 1, 1, QUORUM);
    nodes.run(20);
    nodes.c.slowSyncs(0); // only the commit log waits
    toB.lose();
    nodes.execute(nodes.a, "ALTER TABLE ks.t WITH cdc = true");
    nodes.run(50);

    Gate scans = nodes.holdReads(nodes.a);
    nodes.catchUp(nodes.b);
    scans.lose();
    assertThat(write.get()).isEqualTo(Response.VoidResult.INSTANCE);
    nodes.catchUp(nodes.b);

    assertThat(nodes.copy).containsEntry(1, 1);
  }

  private static void writeWithoutSyncs(FeedCluster nodes) {
    nodes.cluster.hosts().forEach(host -> host.hangDisk(60_000_000_000L));
    IntStream.range(0, KEYS)
        .forEach(
            k -> nodes.world.after(k * 5_000_000L, () -> nodes.beginWrite(nodes.a, k, 1, QUORUM)));
  }

  private static void pageAndBlackout(FeedCluster nodes) {
    nodes.page(nodes.a);
    nodes.cluster.hosts().forEach(SimulatedHost::crash);
    nodes.cluster.hosts().forEach(host -> host.hangDisk(0));
    nodes.start(nodes.a, nodes.b, nodes.c);
    nodes.catchUp(nodes.a);
    List<String> rows = nodes.execute(nodes.a, "SELECT k FROM ks.t");
    assertThat(rows).as("the rows that have survived").hasSizeLessThan(KEYS);
    assertThat(nodes.copy).hasSameSizeAs(rows);
  }

  // ---- changes of ownership. The new owner gets files, which leave no entries ----

  private static FeedCluster movingFiles() {
    return new FeedCluster(
        true,
        cluster -> {
          cluster.settings().transferSizes = new TransferSizes(0, 64 << 10, 100, 2 << 10);
          cluster.settings().ownershipPolicy = new OwnershipPolicy(1_000, 0);
        });
  }

  /** Lets the consumer follow a row that a node has lost, and returns its key. */
  private static int followRowLostBy(FeedCluster nodes, SimulatedHost host) {
    int key = IntStream.range(0, KEYS).filter(k -> !nodes.owns(host, k)).findFirst().orElseThrow();
    nodes.follow(key);
    return key;
  }

  /** A and B have the entries. The row then moves from A to D. */
  @Test
  void aFormerOwnerNamesItsRows() {
    FeedCluster nodes = movingFiles();
    nodes.catchUp(nodes.c);
    IntStream.range(0, KEYS).forEach(k -> nodes.writeWithout(nodes.c, k, 1));
    nodes.join();
    int key = followRowLostBy(nodes, nodes.a);
    nodes.silence(nodes.b);
    Gate formerOwner = nodes.silence(nodes.a);
    assertThat(nodes.page(nodes.c)).isEqualTo(INCOMPLETE);
    formerOwner.lose();
    nodes.catchUp(nodes.c);
    assertThat(nodes.copy).containsEntry(key, 1);
  }

  /** A accepts some updates, and loses their rows before it learns that they were chosen. */
  @Test
  void aFormerOwnerDoesNotWaitForItsOpenProposals() {
    FeedCluster nodes = movingFiles();
    nodes.catchUp(nodes.c);
    Gate commits =
        nodes.hold(
            (from, to, message) -> to.equals(nodes.a.name()) && LostMessages.isCommit(message));
    IntStream.range(0, KEYS)
        .forEach(k ->
            nodes.execute(nodes.c, "INSERT INTO ks.t (k, v) VALUES (" + k + ", 1) IF NOT EXISTS"));
    nodes.join();
    commits.lose();
    nodes.run(8_000);
    List<String> settlers = new ArrayList<>();
    nodes.hold((from, _, message) -> LostMessages.mayUpdate(message) && !settlers.add(from));
    nodes.run(3_000);
    assertThat(settlers).as("nodes that still try to settle").isEmpty();
    nodes.silence(nodes.b);
    nodes.catchUp(nodes.c);
    assertThat(nodes.copy).hasSize(KEYS);
  }

  /** A and B have the entries. Then A leaves, and so only B has them. */
  @Test
  void aRemovedNodeCountsAsMissing() {
    FeedCluster nodes = movingFiles();
    nodes.join();
    nodes.catchUp(nodes.c);
    int key =
        IntStream.range(0, KEYS)
            .filter(k -> nodes.owns(nodes.a, k) && nodes.owns(nodes.b, k) && nodes.owns(nodes.c, k))
            .findFirst()
            .orElseThrow();
    nodes.writeWithout(nodes.c, key, 1);
    nodes.cluster.serving().forEach(nodes::flush);
    nodes.cluster.mayFail(nodes.a);
    MetadataChange leave =
        MetadataChange.BeginTransition.of(
            Transition.Kind.LEAVE,
            nodes.cluster.metadata().node(nodes.cluster.node(nodes.a).core().hostId()),
            false);
    new Registers(nodes.cluster, new History()).change(leave);
    nodes.await(() -> !nodes.cluster.metadata(nodes.c).removed().isEmpty());
    Gate silent = nodes.silence(nodes.b);
    assertThat(nodes.pages(nodes.c)).isEqualTo(INCOMPLETE);
    silent.lose();
    nodes.catchUp(nodes.c);
    assertThat(nodes.copy).containsEntry(key, 1);
  }

  /** C has missed the join of D. B and D acknowledge a write, and C asks itself and A. */
  @Test
  void aCoordinatorWithOldOwnersGetsNoCompletePage() {
    FeedCluster nodes = movingFiles();
    nodes.catchUp(nodes.c);
    String stale = nodes.c.name();
    nodes.hold((from, to, message) -> to.equals(stale) && LostMessages.asks(message, Verb.RAFT));
    Gate cut = nodes.hold((from, to, message) -> from.equals(stale) || to.equals(stale));
    nodes.run(8_000);
    nodes.join();
    int key = followRowLostBy(nodes, nodes.a);
    nodes.hold(nodes.c, Verb.MUTATION);
    nodes.execute(nodes.b, "UPDATE ks.t SET v = 1 WHERE k = " + key);
    cut.lose();
    nodes.run(3_000);
    assertThat(nodes.cluster.metadata(nodes.c).nodes()).as("the nodes that C knows").hasSize(3);
    nodes.silence(nodes.b);
    assertThat(nodes.pages(nodes.c)).isNotEqualTo(COMPLETE);
  }
}
