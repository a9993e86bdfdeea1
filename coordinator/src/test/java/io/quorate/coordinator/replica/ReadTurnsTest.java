package io.quorate.coordinator.replica;

import static io.quorate.protocol.ConsistencyLevel.ONE;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.coordinator.SimulatedReplicas;
import io.quorate.coordinator.SimulatedReplicas.Peer;
import io.quorate.coordinator.request.RequestFailure;
import io.quorate.environment.Callback;
import io.quorate.metadata.schema.Replication;
import io.quorate.protocol.ErrorCode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** If this breaks, the large reads of one partition block all other requests of its shard. */
class ReadTurnsTest {
  private static final int VALUE_BYTES = 100_000;

  private final SimulatedReplicas nodes = new SimulatedReplicas(2, new Replication.Simple(1));
  private final Peer owner = nodes.peer(1);
  private final int hot = nodes.keyOf(owner, owner.firstShard());
  private final List<Integer> answered = new ArrayList<>();
  private final List<RequestFailure> failures = new ArrayList<>();

  ReadTurnsTest() throws IOException {
    nodes.valueBytes = VALUE_BYTES;
    nodes.put(hot, owner);
  }

  private void read(int key, int times) {
    for (int i = 0; i < times; i++) {
      owner.read(key, ONE, Callback.of(_ -> answered.add(key), failures::add));
    }
  }

  @Test
  void anotherPartitionWaitsForOneTurnOnly() {
    int other = nextKeyOfShard();
    owner.onShard(() -> {
      read(hot, 200);
      read(other, 1);
    });
    nodes.run(SimulatedReplicas.TIMEOUT_NANOS);
    assertThat(answered).hasSize(201);
    assertThat(answered.indexOf(other)).isEqualTo(Math.ceilDiv(ReadTurns.TURN_BYTES, VALUE_BYTES));
  }

  private int nextKeyOfShard() {
    int key = nodes.keyOf(owner, hot);
    while (owner.environment.shards().owner(SimulatedReplicas.token(key)).index() != 0) {
      key = nodes.keyOf(owner, key);
    }
    return key;
  }

  @Test
  void readsForWhichTheQueueHasNoRoomAreRefusedAsOverloaded() {
    int room = ReadTurns.MAX_WAITING_BYTES / VALUE_BYTES;
    owner.onShard(() -> read(hot, room + 100));
    nodes.run(SimulatedReplicas.TIMEOUT_NANOS);
    assertThat(answered.size()).isBetween(room, room + 20);
    assertThat(failures)
        .hasSize(room + 100 - answered.size())
        .allMatch(each -> each.code() == ErrorCode.OVERLOADED && each.message().contains("ks.t"));
  }
}
