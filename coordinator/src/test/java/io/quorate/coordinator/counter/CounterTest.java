package io.quorate.coordinator.counter;

import static io.quorate.coordinator.SimulatedReplicas.TABLE;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.coordinator.SimulatedReplicas;
import io.quorate.coordinator.SimulatedReplicas.Peer;
import io.quorate.coordinator.quorum.HintedMutation;
import io.quorate.coordinator.request.Coordinator.TableMutation;
import io.quorate.coordinator.request.RequestContext;
import io.quorate.coordinator.request.RequestFailure;
import io.quorate.environment.Done;
import io.quorate.environment.simulated.RecordingCallback;
import io.quorate.environment.simulated.Seeds;
import io.quorate.environment.simulated.SimulatedFileSystem;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.schema.Replication;
import io.quorate.metadata.schema.RowCopies;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.ErrorDetails;
import io.quorate.protocol.Murmur3;
import io.quorate.protocol.WriteType;
import io.quorate.sstable.row.FragmentWriter;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** If this breaks, counters lose increments or count them twice. */
class CounterTest {
  private static final int KEY = 7;
  private static final long MOMENT_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  private static SimulatedReplicas threeReplicas() throws IOException {
    return new SimulatedReplicas(3, new Replication.Simple(3));
  }

  private static void addAtFirst(SimulatedReplicas nodes, long amount) {
    RecordingCallback<Done, RequestFailure> answer =
        nodes.peer(1).increment(KEY, amount, ConsistencyLevel.QUORUM);
    nodes.run(SimulatedReplicas.TIMEOUT_NANOS);
    answer.value();
  }

  /** Node 1 goes back to an old total. Only a hint has the latest one. */
  @Test
  void anIncrementThatOnlyAHintHasIsNotOverwritten() throws IOException {
    SimulatedReplicas nodes = threeReplicas();
    List.of(2, 3).forEach(down -> nodes.dead.add(nodes.peer(down).info.hostId()));
    for (long amount : List.of(1L, 100L)) {
      nodes.peer(1).increment(KEY, amount, ConsistencyLevel.ONE);
      nodes.run(MOMENT_NANOS);
    }
    List<byte[]> hints = List.copyOf(nodes.peer(1).hints);
    nodes.dead.clear();
    nodes.peer(1).loseTable();
    Peer restarted = nodes.peer(1).crashAndStart();
    nodes.peer(3).deliver(hints.getFirst(), restarted);
    nodes.run(MOMENT_NANOS);
    assertThat(restarted.counter(KEY, ConsistencyLevel.ALL)).isOne();

    addAtFirst(nodes, 1);
    restarted.deliver(hints.getLast(), nodes.peer(2));
    nodes.run(MOMENT_NANOS);

    assertThat(restarted.counter(KEY, ConsistencyLevel.ALL)).isEqualTo(102);
  }

  @Test
  void theFirstIncrementAfterARestartNeedsOnlyItsLevel() throws IOException {
    SimulatedReplicas nodes = threeReplicas();
    addAtFirst(nodes, 1);
    Peer restarted = nodes.peer(1).crashAndStart();
    nodes.run(MOMENT_NANOS);
    nodes.peer(3).host.pause(SimulatedReplicas.TIMEOUT_NANOS);
    RecordingCallback<Done, RequestFailure> answer =
        restarted.increment(KEY, 1, ConsistencyLevel.QUORUM);
    nodes.run(MOMENT_NANOS / 5);
    answer.value();
  }

  @Test
  void aLeaderWhoseLogHasFailedLeavesTheIncrementToAnother() throws IOException {
    SimulatedReplicas nodes = threeReplicas();
    nodes.peer(1).host.disk().fail(SimulatedFileSystem.Operation.SYNC, "");
    nodes.peer(1).write(KEY + 1, ConsistencyLevel.QUORUM);
    nodes.run(MOMENT_NANOS);
    addAtFirst(nodes, 1);
    assertThat(nodes.peer(2).counter(KEY, ConsistencyLevel.ONE)).isOne();
  }

  /** Both replicas lack the metadata at first, and only one of them ever gets them. */
  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void aLeaderWithOldMetadataLeavesTheIncrementToAnother(int informed) throws IOException {
    SimulatedReplicas nodes = new SimulatedReplicas(3, new Replication.Simple(2));
    List<NodeInfo> owners = nodes.metadata().replicas("ks", SimulatedReplicas.token(KEY));
    Peer stranger =
        nodes.peers.stream().filter(each -> !owners.contains(each.info)).findAny().orElseThrow();
    Peer leader =
        nodes.peers.stream().filter(each -> owners.contains(each.info)).toList().get(informed);
    nodes.change(new MetadataChange.TruncateTable(SimulatedReplicas.TABLE_ID));
    stranger.adoptTruncation();
    RecordingCallback<Done, RequestFailure> answer =
        stranger.increment(KEY, 1, ConsistencyLevel.ONE);
    nodes.run(MOMENT_NANOS);
    leader.adoptTruncation();
    nodes.run(MOMENT_NANOS / 4);
    answer.value();
    assertThat(leader.counter(KEY, ConsistencyLevel.ONE)).isOne();
  }

  @Test
  void incrementsAtAllNodesAddUp() throws IOException {
    SimulatedReplicas nodes = threeReplicas();
    List<RecordingCallback<Done, RequestFailure>> answers = new ArrayList<>();
    for (Peer peer : nodes.peers) {
      for (int i = 0; i < 10; i++) {
        answers.add(
            peer.increment(KEY, 2, i % 2 == 0 ? ConsistencyLevel.ONE : ConsistencyLevel.QUORUM));
      }
      answers.add(peer.increment(KEY, -5, ConsistencyLevel.ALL));
    }
    nodes.run(MOMENT_NANOS);
    answers.forEach(RecordingCallback::value);
    for (Peer peer : nodes.peers) {
      assertThat(peer.counter(KEY, ConsistencyLevel.ONE)).isEqualTo(3 * (20 - 5));
    }
  }

  /** As one mutation, these few bytes would take 120 MB in the memtable of each replica. */
  @Test
  void incrementsUnderALongKeyAreWrittenInSeveralBatches() throws IOException {
    SimulatedReplicas nodes = threeReplicas();
    nodes.dead.add(nodes.peer(3).info.hostId());
    Peer leader = nodes.peer(1);
    byte[] key = new byte[60_000];
    List<RecordingCallback<Done, RequestFailure>> answers = new ArrayList<>();
    leader.onShard(() -> {
      for (int number = 0; number < 20; number++) {
        FragmentWriter rows = new FragmentWriter().begin(TABLE.id(), Murmur3.token(key), key);
        for (int row = 0; row < 100; row++) {
          rows.beginRow(new byte[] {0x40, (byte) number, (byte) row})
              .cell(1, null, 1, new byte[Long.BYTES])
              .endRow();
        }
        answers.add(new RecordingCallback<>());
        leader.coordinator.writeCounters(
            List.of(new TableMutation(TABLE, rows.finish(), true)),
            new RequestContext(ConsistencyLevel.ONE, leader.deadline()),
            answers.getLast());
      }
    });
    nodes.run(MOMENT_NANOS);

    // The hints for the dead replica show the mutations.
    assertThat(leader.hints)
        .map(hint -> RowCopies.bytes(TABLE, HintedMutation.decode(hint).mutation()))
        .hasSizeGreaterThan(1)
        .allMatch(bytes -> bytes <= RowCopies.MAX_BYTES);
  }

  @Test
  void aNodeWithoutTheRowForwardsTheIncrement() throws IOException {
    SimulatedReplicas nodes = new SimulatedReplicas(3, new Replication.Simple(1));
    List<RecordingCallback<Done, RequestFailure>> answers = new ArrayList<>();
    nodes.peers.forEach(peer -> answers.add(peer.increment(KEY, 1, ConsistencyLevel.ONE)));
    nodes.run(MOMENT_NANOS);
    answers.forEach(RecordingCallback::value);
    assertThat(nodes.peer(1).counter(KEY, ConsistencyLevel.ONE)).isEqualTo(3);
  }

  /** A node can lose rows when an old copy of its disk is restored, or a file is damaged. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aNodeThatHasLostItsRowsBeginsANewPart(boolean keepsGeneration) throws IOException {
    SimulatedReplicas nodes = threeReplicas();
    nodes.keepsGeneration = keepsGeneration;
    RecordingCallback<Done, RequestFailure> before =
        nodes.peer(1).increment(KEY, 100, ConsistencyLevel.ALL);
    nodes.run(MOMENT_NANOS);
    before.value();
    nodes.peer(1).loseTable();
    Peer restarted = nodes.peer(1).crashAndStart();
    RecordingCallback<Done, RequestFailure> after =
        restarted.increment(KEY, 1, ConsistencyLevel.ALL);
    nodes.run(MOMENT_NANOS);
    after.value();
    assertThat(restarted.counter(KEY, ConsistencyLevel.ALL)).isEqualTo(101);
  }

  /** A node deletes the rows that it does not own any more. */
  @Test
  void aNodeThatOwnsTheRowAgainBeginsANewPart() throws IOException {
    SimulatedReplicas nodes = threeReplicas();
    nodes.keepsGeneration = true;
    nodes.peer(1).increment(KEY, 100, ConsistencyLevel.ALL);
    nodes.run(MOMENT_NANOS);
    for (int factor : List.of(2, 3)) {
      nodes.replicate(new Replication.Simple(factor));
    }
    nodes.peer(1).loseTable();
    nodes.peer(1).crashAndStart();
    nodes.peers.forEach(peer -> peer.ring.adopt(nodes.metadata()));
    RecordingCallback<Done, RequestFailure> after =
        nodes.peer(1).increment(KEY, 1, ConsistencyLevel.ALL);
    nodes.run(MOMENT_NANOS);
    after.value();
    assertThat(nodes.peer(2).counter(KEY, ConsistencyLevel.ALL)).isEqualTo(101);
  }

  @Test
  void afterATimeoutTheClientLearnsThatItWasACounter() throws IOException {
    SimulatedReplicas nodes = new SimulatedReplicas(2, new Replication.Simple(1));
    int key = nodes.keyOf(nodes.peer(2), 0);
    nodes.peer(2).host.pause(2 * SimulatedReplicas.TIMEOUT_NANOS);
    RecordingCallback<Done, RequestFailure> answer =
        nodes.peer(1).increment(key, 1, ConsistencyLevel.ONE);
    nodes.run(SimulatedReplicas.TIMEOUT_NANOS + MOMENT_NANOS);
    assertThat(answer.failure().details())
        .isEqualTo(new ErrorDetails.WriteTimeout(ConsistencyLevel.ONE, 0, 1, WriteType.COUNTER));
  }

  /** Drivers repeat a request that was "unavailable", and would add to the first counter again. */
  @Test
  void aBatchThatIsAppliedInPartIsNotUnavailable() throws IOException {
    SimulatedReplicas nodes = new SimulatedReplicas(3, new Replication.Simple(1));
    int ofFirst = nodes.keyOf(nodes.peer(1), 0);
    int ofThird = nodes.keyOf(nodes.peer(3), 0);
    nodes.replicate(new Replication.Simple(2));
    nodes.peer(3).ring.adopt(nodes.metadata());
    RecordingCallback<Done, RequestFailure> answer =
        nodes.peer(2).incrementAll(1, ConsistencyLevel.ONE, ofFirst, ofThird);
    nodes.run(MOMENT_NANOS);
    assertThat(answer.isOpen()).as("node 3 has refused, and node 2 waits for metadata").isTrue();
    List.of(1, 3).forEach(down -> nodes.dead.add(nodes.peer(down).info.hostId()));
    nodes.peer(2).ring.adopt(nodes.metadata());
    nodes.run(MOMENT_NANOS);
    assertThat(answer.failure())
        .isEqualTo(RequestFailure.writeTimeout(ConsistencyLevel.ONE, 0, 1, WriteType.COUNTER));
    nodes.dead.clear();
    assertThat(nodes.peer(1).counter(ofFirst, ConsistencyLevel.ONE)).isOne();
  }

  /** The leader has truncated the table, and the coordinator does not know it yet. */
  @Test
  void anIncrementThatWasPlannedBeforeATruncationBeginsAtZero() throws IOException {
    SimulatedReplicas nodes = new SimulatedReplicas(2, new Replication.Simple(1));
    int key = nodes.keyOf(nodes.peer(2), 0);
    nodes.peer(1).increment(key, 10, ConsistencyLevel.ONE);
    nodes.run(MOMENT_NANOS);
    nodes.change(new MetadataChange.TruncateTable(SimulatedReplicas.TABLE_ID));
    nodes.peer(2).adoptTruncation();
    RecordingCallback<Done, RequestFailure> answer =
        nodes.peer(1).increment(key, 1, ConsistencyLevel.ONE);
    nodes.run(MOMENT_NANOS);
    nodes.peer(1).adoptTruncation();
    nodes.run(MOMENT_NANOS);
    answer.value();
    assertThat(nodes.peer(1).counter(key, ConsistencyLevel.ONE)).isEqualTo(1);
  }

  /** Ownership changes between an increment and its copy, while the leader awaits a replica. */
  @Test
  void theCopyOfAnIncrementIsNotRefused() throws IOException {
    for (long seed = 1; seed <= 40; seed++) {
      SimulatedReplicas nodes = new SimulatedReplicas(seed, 3, new Replication.Simple(2));
      List<NodeInfo> owners = nodes.metadata().replicas("ks", SimulatedReplicas.token(KEY));
      Peer stranger =
          nodes.peers.stream().filter(each -> !owners.contains(each.info)).findAny().orElseThrow();
      nodes.world.links().unreliable(0, 1, 0.7);
      stranger.increment(KEY, 1, ConsistencyLevel.ALL);
      nodes.run(TimeUnit.MILLISECONDS.toNanos(2));
      nodes.replicate(new Replication.Simple(3));
      nodes.peers.forEach(peer -> peer.ring.adopt(nodes.metadata()));
      nodes.run(MOMENT_NANOS);
      nodes.world.links().unreliable(0, 0, 0);
      assertThat(stranger.counter(KEY, ConsistencyLevel.ALL)).as("seed %d", seed).isOne();
    }
  }

  /** The increments of a simulation, and the value of the counter at its end. */
  private record Count(long acknowledged, long unknown, long value) {
    boolean isExact() {
      return acknowledged <= value && value <= acknowledged + unknown;
    }
  }

  /**
   * Three replicas lose messages, get them twice or out of order, and lose their power.
   *
   * @param repeats a bug on purpose: increments are repeated after a timeout
   */
  private static Count simulate(long seed, boolean repeats) throws IOException {
    SimulatedReplicas nodes = new SimulatedReplicas(seed, 3, new Replication.Simple(3));
    Random random = Seeds.random(seed);
    nodes.world.links().unreliable(0.05, 0.1, 0.05);
    List<RecordingCallback<Done, RequestFailure>> answers = new ArrayList<>();
    long acknowledged = 0;
    long unknown = 0;
    for (int round = 0; round < 8; round++) {
      answers.clear();
      for (int i = 0; i < 10; i++) {
        ConsistencyLevel level =
            random.nextBoolean() ? ConsistencyLevel.ONE : ConsistencyLevel.QUORUM;
        answers.add(nodes.peer(1 + random.nextInt(3)).increment(KEY, 1, level));
        nodes.run(random.nextLong(MOMENT_NANOS / 100));
      }
      if (random.nextInt(3) == 0) {
        Peer victim = nodes.peer(1 + random.nextInt(3));
        victim.host.crash();
        nodes.run(MOMENT_NANOS); // a start takes longer than a message
        victim.crashAndStart();
      }
      nodes.run(SimulatedReplicas.TIMEOUT_NANOS + MOMENT_NANOS);
      for (RecordingCallback<Done, RequestFailure> answer : answers) {
        if (!answer.isOpen() && !answer.hasFailed()) {
          acknowledged++;
        } else if (answer.isOpen() || !answer.failure().hasNoEffect()) {
          unknown++;
          if (repeats) {
            nodes.peer(1).increment(KEY, 1, ConsistencyLevel.ONE);
          }
        }
      }
    }
    nodes.world.links().unreliable(0, 0, 0);
    nodes.run(SimulatedReplicas.TIMEOUT_NANOS + MOMENT_NANOS);
    return new Count(acknowledged, unknown, nodes.peer(1).counter(KEY, ConsistencyLevel.ALL));
  }

  @Test
  @Tag("seeded")
  void noIncrementIsLostOrCountedTwiceUnderFaults() throws IOException {
    long acknowledged = 0;
    long unknown = 0;
    for (long seed : Seeds.of(25)) {
      Count count = simulate(seed, false);
      assertThat(count.isExact()).as("seed %s: %s", seed, count).isTrue();
      acknowledged += count.acknowledged();
      unknown += count.unknown();
    }
    System.out.printf(
        "counters: %d acknowledged and %d unknown increments%n", acknowledged, unknown);
    assertThat(acknowledged).isGreaterThan(100);
    assertThat(unknown).as("faults that mattered").isPositive();
  }

  @Test
  void theCheckNoticesIncrementsThatAreCountedTwice() throws IOException {
    boolean noticed = false;
    for (long seed = 1; seed <= 100 && !noticed; seed++) {
      noticed = !simulate(seed, true).isExact();
    }
    assertThat(noticed).isTrue();
  }

  @Test
  void aTimeoutSaysHowManyReplicasHaveAnswered() throws IOException {
    SimulatedReplicas nodes = threeReplicas();
    nodes.peer(3).host.pause(10 * SimulatedReplicas.TIMEOUT_NANOS);
    RecordingCallback<Done, RequestFailure> answer =
        nodes.peer(1).increment(KEY, 1, ConsistencyLevel.ALL);
    nodes.run(SimulatedReplicas.TIMEOUT_NANOS + MOMENT_NANOS);
    assertThat(answer.failure().details())
        .isEqualTo(new ErrorDetails.WriteTimeout(ConsistencyLevel.ALL, 2, 3, WriteType.COUNTER));
  }
}
