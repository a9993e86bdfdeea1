package io.quorate.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import io.quorate.environment.Callback;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.paxos.ForwardedSteps;
import io.quorate.paxos.PaxosRequest.Partition;
import io.quorate.paxos.feature.PaxosFeature;
import io.quorate.paxos.lock.Hop;
import io.quorate.paxos.lock.LockTable;
import io.quorate.paxos.lock.Participant;
import io.quorate.paxos.lock.Step;
import io.quorate.paxos.lock.StepReply;
import io.quorate.simulation.cluster.SimulatedCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** If this fails, two proposers can preempt each other for ever, and their row stays blocked. */
class RivalProposersTest {
  private static final long LIMIT_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final RegionsCluster regions = new RegionsCluster(3, 2).apart();
  private final List<StepReply> replies = new ArrayList<>();

  /** As in seed 68042 of SLOW_WORLD: both have steps that they may not send on. */
  @Test
  void bothAnswerWhateverTheTimeBetweenTheirRequests() {
    for (int side = 0; side < 2; side++) {
      for (int millis = 0; millis < 800; millis += 25) {
        replies.clear();
        query(regions.host(0, 0));
        regions.world.runFor(TimeUnit.MILLISECONDS.toNanos(millis));
        query(regions.host(side, 1));

        assertThat(regions.world.runUntil(() -> replies.size() == 2, LIMIT_NANOS))
            .as("side %d, after %d ms", side, millis)
            .isTrue();
      }
    }
  }

  private void query(SimulatedHost host) {
    SimulatedCluster cluster = regions.cluster;
    ClusterMetadata metadata = cluster.metadata();
    UUID table = metadata.keyspace("ks").table("t").id();
    Participant row = Participant.of(table, new byte[4]);
    cluster
        .shard(host, 0)
        .execute(() ->
            PaxosFeature.of(cluster.node(host).parts())
                .serial()
                .steps()
                .send(
                    metadata.node(cluster.node(host).core().hostId()),
                    new Partition(table, row.token(), row.key(), ""),
                    new Step.Query(regions.world.random().nextUuid()),
                    new LockTable.Sender(Hop.LAST, ForwardedSteps.MAX_LEASE_NANOS),
                    metadata.epoch(),
                    Long.MAX_VALUE,
                    Callback.of(replies::add, refusal -> fail(refusal.why()))));
  }
}
