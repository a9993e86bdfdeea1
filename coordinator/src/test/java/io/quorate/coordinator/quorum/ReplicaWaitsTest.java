package io.quorate.coordinator.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.coordinator.SimulatedReplicas;
import io.quorate.coordinator.replica.WriteClass;
import io.quorate.coordinator.request.RequestContext;
import io.quorate.environment.Callback;
import io.quorate.environment.Done;
import io.quorate.metadata.schema.Replication;
import io.quorate.protocol.ConsistencyLevel;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** If this breaks, one slow replica delays all writes, or batch work leaves it behind. */
class ReplicaWaitsTest {
  private static final long MILLI = 1_000_000;

  /** Node 1 has no wait, node 2 one of 100 ms, and node 3 one of 200 ms. */
  @ParameterizedTest
  @CsvSource({
    "3, ONE, false, 0, 0",
    "3, QUORUM, false, 0, 100",
    "3, SERIAL, false, 0, 100",
    "3, ALL, false, 0, 200",
    "3, QUORUM, false, 2, 200",
    "3, ONE, false, 2, 0",
    "2, ONE, false, 0, 0",
    "2, QUORUM, false, 0, 100",
    "3, ONE, true, 0, 200",
    "3, ONE, true, 3, 100"
  })
  void aWriteWaitsForTheReplicasThatItNeeds(
      int count, ConsistencyLevel level, boolean isBatch, int down, long millis)
      throws IOException {
    SimulatedReplicas nodes = new SimulatedReplicas(count, new Replication.Simple(count));
    if (down > 0) {
      nodes.dead.add(nodes.peer(down).info.hostId());
    }
    SimulatedReplicas.Peer first = nodes.peer(1);
    AtomicLong tookNanos = new AtomicLong(-MILLI);
    first.onShard(() -> {
      ReplicaWaits waits = first.replicas.waits();
      for (int i = 1; i < count; i++) {
        waits.note(
            nodes.peers.get(i).info,
            SimulatedReplicas.TABLE_ID,
            WriteClass.ofClient(isBatch),
            i * 100 * MILLI);
      }
      long beganNanos = nodes.world.nowNanos();
      waits
          .<Done>hold(
              List.of(new ReplicaWaits.Written(SimulatedReplicas.TABLE, 0)),
              level,
              new RequestContext(level, first.deadline(), null, null, isBatch),
              Callback.ended(() -> tookNanos.set(nodes.world.nowNanos() - beganNanos)))
          .succeeded(Done.DONE);
    });
    nodes.run(1_000 * MILLI);
    assertThat(tookNanos.get() / MILLI).isBetween(millis, millis + 20);
  }

  /** The proposer's own acceptor names the wait of its registers in this way. */
  @ParameterizedTest
  @CsvSource({"SERIAL, 100", "QUORUM, 0"})
  void aWaitThatAnAcceptorNamesDuringTheRequestHoldsOnlyPaxos(ConsistencyLevel level, long millis)
      throws IOException {
    SimulatedReplicas nodes = new SimulatedReplicas(1, new Replication.Simple(1));
    SimulatedReplicas.Peer only = nodes.peer(1);
    AtomicLong tookNanos = new AtomicLong(-MILLI);
    only.onShard(() -> {
      ReplicaWaits waits = only.replicas.waits();
      long beganNanos = nodes.world.nowNanos();
      Callback<Done, ?> held =
          waits.hold(
              List.of(new ReplicaWaits.Written(SimulatedReplicas.TABLE, 0)),
              level,
              new RequestContext(ConsistencyLevel.QUORUM, only.deadline()),
              Callback.ended(() -> tookNanos.set(nodes.world.nowNanos() - beganNanos)));
      waits.note(only.info, SimulatedReplicas.TABLE_ID, WriteClass.URGENT, 100 * MILLI);
      held.succeeded(Done.DONE);
    });
    nodes.run(1_000 * MILLI);
    assertThat(tookNanos.get() / MILLI).isBetween(millis, millis + 20);
  }
}
