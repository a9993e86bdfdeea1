package io.quorate.coordinator.counter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.coordinator.SimulatedReplicas;
import io.quorate.coordinator.SimulatedReplicas.Peer;
import io.quorate.coordinator.quorum.Replanning;
import io.quorate.coordinator.quorum.RequestQuorum;
import io.quorate.coordinator.request.RequestFailure;
import io.quorate.environment.Callback;
import io.quorate.environment.Done;
import io.quorate.environment.Invariant;
import io.quorate.environment.simulated.RecordingCallback;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.schema.Replication;
import io.quorate.protocol.ConsistencyLevel;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/**
 * Two answers of one replica are no quorum. If this breaks, a write that one replica has can be
 * acknowledged at QUORUM. Each test breaks the code on purpose.
 */
class CountedOnceTest {
  private static final int KEY = 1;

  private final SimulatedReplicas nodes = new SimulatedReplicas(3, new Replication.Simple(3));
  private final Peer first = nodes.peer(1);

  CountedOnceTest() throws IOException {}

  private RequestQuorum quorum() {
    return RequestQuorum.ofWrite(
        nodes.metadata(), "ks", SimulatedReplicas.token(KEY), ConsistencyLevel.QUORUM, "dc1");
  }

  @Test
  void aReplicaOfAWriteAnswersOnce() {
    RequestQuorum quorum = quorum();
    NodeInfo replica = quorum.targets().getFirst();
    assertThat(quorum.answered(replica)).isFalse();
    assertThatThrownBy(() -> quorum.answered(replica)).isInstanceOf(Invariant.Broken.class);
    assertThatThrownBy(() -> quorum.refused(replica)).isInstanceOf(Invariant.Broken.class);
    assertThat(quorum.answered(quorum.targets().get(1))).isTrue();
  }

  @Test
  void aReplicaOfAReadAnswersOnce() {
    RequestQuorum quorum = quorum();
    NodeInfo one = quorum.targets().get(0);
    NodeInfo other = quorum.targets().get(1);
    assertThat(quorum.isReachedBy(List.of(one, other))).isTrue();
    assertThatThrownBy(() -> quorum.isReachedBy(List.of(one, one)))
        .isInstanceOf(Invariant.Broken.class);
  }

  @Test
  void aHintThatIsStoredTwiceStopsTheNode() {
    nodes.dead.add(nodes.peer(2).info.hostId());
    first.storesHintsTwice = true;
    assertThatThrownBy(
            () -> {
              first.write(KEY, ConsistencyLevel.ANY);
              nodes.run(TimeUnit.SECONDS.toNanos(1));
            })
        .hasStackTraceContaining("the answer of a replica is counted once");
  }

  @Test
  void aRequestIsAnsweredOnce() {
    List<Callback<Done, RequestFailure>> requests = new ArrayList<>();
    RecordingCallback<Done, RequestFailure> answer = new RecordingCallback<>();
    first.onShard(() ->
        Replanning.<Done>start(
            first.replicas,
            first.deadline(),
            answer,
            (metadata, planned) -> requests.add(planned)));
    nodes.run(TimeUnit.MILLISECONDS.toNanos(1));
    Callback<Done, RequestFailure> planned = requests.getFirst();
    planned.succeeded(Done.DONE);
    assertThat(answer.value()).isEqualTo(Done.DONE);
    assertThatThrownBy(() -> planned.succeeded(Done.DONE)).isInstanceOf(Invariant.Broken.class);
    assertThatThrownBy(() -> planned.failed(RequestFailure.noMemory()))
        .isInstanceOf(Invariant.Broken.class);
  }
}
