package io.quorate.simulation;

import static io.quorate.protocol.ConsistencyLevel.QUORUM;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import io.netty.buffer.ByteBuf;
import io.quorate.environment.Callback;
import io.quorate.environment.NodeAddress;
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
import io.quorate.simulation.RegionsCluster.Result;
import io.quorate.simulation.cluster.MessageTap;
import io.quorate.simulation.cluster.SimulatedCluster;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** If this fails, the proposer of another data centre can block a row. */
class RivalProposersTest {
  private static final long LIMIT_NANOS = TimeUnit.SECONDS.toNanos(10);
  private static final String UPDATE = "UPDATE ks.t SET v = 1 WHERE k = 0 IF v != -1";

  private final Set<String> proposers = new HashSet<>();

  /** The nodes whose acceptors get no messages, although they count as healthy. */
  private final Set<String> silent = new HashSet<>();

  private final RegionsCluster regions =
      new RegionsCluster(
          3, 2, cluster -> cluster.filterMessaging((_, real) -> new MessageTap(real, this::loses)));
  private final List<StepReply> replies = new ArrayList<>();

  /** As in seed 68042 of SLOW_WORLD: both have steps that they may not send on. */
  @Test
  @Tag("ci")
  void bothAnswerWhateverTheTimeBetweenTheirRequests() {
    regions.apart();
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

  /** As in seed 1799171911000001 of SWARM, where the update waited a second and timed out. */
  @Test
  void anUpdateWaitsOnlyBrieflyForThePromiseOfASilentRival() {
    regions.fill(1);
    for (int node = 0; node < 2; node++) {
      regions.execute(regions.host(1, node), UPDATE, QUORUM);
    }
    regions.runSeconds(10);
    assertThat(proposers).hasSize(1);
    silent.addAll(proposers);

    Result result = regions.execute(regions.host(0, 0), UPDATE, QUORUM);
    assertThat(result.isFailure()).as("%s", result).isFalse();
    assertThat(result.millis()).isLessThan(200);
  }

  private boolean loses(NodeAddress to, ByteBuf message) {
    if (MessageTap.isToProposer(message)) {
      proposers.add(to.host());
    }
    return MessageTap.isToAcceptor(message) && silent.contains(to.host());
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
