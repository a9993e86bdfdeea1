package io.quorate.node.metadata;

import static io.quorate.environment.Procedure.steps;

import io.quorate.environment.Backoff;
import io.quorate.environment.Procedure;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.node.core.NodeCore;
import io.quorate.node.core.RaftMetadataRing;
import io.quorate.node.core.Worker;
import io.quorate.node.identity.OtherClusters;
import io.quorate.raft.PeerId;
import io.quorate.raft.RaftNode;
import io.quorate.raft.RaftStatus;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides whether this node may vote in the metadata ring. A voter must remember all entries that
 * it has acknowledged. A node that starts with an empty disk, or replaces another one, may
 * therefore not vote until it is certain that it lacks no such entry. Owned by the metadata ring's
 * shard.
 */
public final class VotingRight {
  private static final Logger log = LoggerFactory.getLogger(VotingRight.class);
  private static final long CHECK_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  private final NodeCore core;
  private final Worker settling;
  private final NodeInfo self;
  private final boolean isReplacement;
  private final List<PeerId> firstVoters;
  private final MembershipRecord record;
  private final OtherClusters clusters;
  private final RaftMetadataRing ring;
  private final RaftNode raft;
  private final MetadataRecovery recovery;
  private final Supplier<Set<PeerId>> liveMembers;
  private final Backoff backoff;

  /** True if this node may vote, according to its identity on disk. */
  private boolean isEligible;

  private volatile @Nullable RingBootstrap bootstrap;

  /**
   * @param firstVoters the configured voters, which form the ring
   * @param liveMembers returns the other nodes that are alive according to gossip
   */
  VotingRight(
      NodeCore core,
      List<PeerId> firstVoters,
      MembershipRecord record,
      OtherClusters clusters,
      MetadataRecovery recovery,
      Supplier<Set<PeerId>> liveMembers) {
    this.core = core;
    this.settling = core.worker();
    this.self = core.self();
    this.isReplacement = core.config().joining().replaceNode() != null;
    this.firstVoters = firstVoters;
    this.record = record;
    this.clusters = clusters;
    this.ring = core.ring();
    this.raft = ring.raft();
    this.recovery = recovery;
    this.liveMembers = liveMembers;
    this.backoff = Backoff.afterFailure(core.environment().random());
  }

  /** Starts to update the right to vote when the metadata change. */
  public void follow() {
    ring.onNodes(metadata -> core.shard().execute(this::updateVote));
    isEligible = record.isMember();
    updateVote();
  }

  /**
   * Called when the metadata log has been read. A configured voter with an empty disk asks the
   * others whether the ring exists.
   */
  public void logLoaded() {
    updateVote();
    Set<PeerId> others = new TreeSet<>(firstVoters);
    PeerId own = RaftMetadataRing.peer(self);
    if (!isEligible && !isReplacement && others.remove(own)) {
      RingBootstrap begun =
          new RingBootstrap(
              core, record, clusters, recovery, own, others, liveMembers, this::settle);
      bootstrap = begun;
      begun.start();
    }
  }

  /** Returns why a configured voter is no member of a cluster yet; null if it does not wait. */
  public @Nullable String obstacle() {
    RingBootstrap begun = bootstrap;
    return begun == null || ring.ordered().member(self.hostId()) != null ? null : begun.obstacle();
  }

  /**
   * Waits until the leader has given this node's vote to another node, so that the ring does not
   * count on a node that has left.
   *
   * @param deadlineNanos on the monotonic clock; the wait ends at the latest at this time
   */
  public Procedure awaitVoteTransfer(long deadlineNanos) {
    return steps()
        .until(() -> !isVoter() || core.clock().nanos() - deadlineNanos >= 0, CHECK_INTERVAL_NANOS);
  }

  private boolean isVoter() {
    RaftStatus status = raft.status();
    return status.voters().contains(status.self())
        || status.outgoingVoters().contains(status.self());
  }

  /**
   * Enables or disables voting. Before its join, a node at the address of a former voter may be
   * identified with it by the other members, and must not vote before it has all entries that the
   * former voter may have acknowledged. This is certain once it has the entry that adds this node
   * to the metadata at this address, which was committed without the dead voter.
   */
  private void updateVote() {
    ClusterMetadata metadata = ring.ordered();
    NodeInfo member = metadata.member(self.hostId());
    boolean isIn = member != null && RaftMetadataRing.peer(member).equals(core.raftNames().own());
    boolean isAnothersPlace =
        isReplacement
            || metadata.members().stream()
                .anyMatch(node -> node.internode().equals(self.internode()));
    raft.withholdVote(!isEligible || (!isIn && (member != null || isAnothersPlace)));
    RingBootstrap begun = bootstrap;
    if (begun != null && !metadata.members().isEmpty()) {
      begun.ringExists();
    }
    if (isIn && !isEligible) {
      settle();
    }
  }

  /** Enables voting permanently. Recorded on disk before the first vote. */
  private void settle() {
    if (settling.isIdle() && !isEligible) {
      settling.start(
          steps()
              .await(ring::whenDurable) // a start must find the name of this node in its log
              .io(record::becomeMember)
              .retry(backoff::nextNanos, why -> log.error("this node cannot vote yet: {}", why))
              .run(() -> {
                isEligible = true;
                updateVote();
                recovery.setSilent(false);
              }));
    }
  }
}
