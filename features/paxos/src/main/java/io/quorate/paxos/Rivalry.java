package io.quorate.paxos;

import io.quorate.coordinator.quorum.Replicas;
import io.quorate.metadata.ring.NodeInfo;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether the proposer of a partition gives way to its <em>rival</em>: the proposer of
 * another data centre. Each data centre prefers its own proposer, which saves a round trip. But two
 * proposers that work at the same time would preempt each other.
 *
 * <p>Example: clients in Paris keep a row busy through P. A client in Tokyo asks T, whose replica
 * shows that P is in the middle of an update. So T sends the client's coordinator on to P. When
 * Paris has had no request for a while, P sends the next one from Tokyo back, and T takes over. It
 * asks P for its promise first. So it preempts nothing if P has just got a request after all.
 *
 * <p>These rules affect only the speed. Owned by the shard of the partition.
 */
final class Rivalry {
  /** The rounds for which a proposer gives way after it has last met its rival at work. */
  private static final int YIELDED_ROUNDS = 25;

  /** The rounds without a request of its own data centre after which a proposer hands over. */
  private static final int UNUSED_ROUNDS = 12;

  /** While rounds are this slow, a duel is too expensive within a data centre, too. */
  private static final long SLOW_NANOS = 100_000_000;

  private final Replicas replicas;
  private Ballot latest = Ballot.NONE;
  private boolean hasMet;
  private long metNanos;
  private long usedNanos;

  Rivalry(Replicas replicas) {
    this.replicas = replicas;
    this.usedNanos = replicas.nowNanos();
  }

  /**
   * Notes a ballot that a replica follows.
   *
   * @param isInUse true if its proposer has an update under way, or has refused to give way
   */
  void saw(Ballot ballot, boolean isInUse) {
    latest = Ballot.later(latest, ballot);
    if (isInUse && ballot.equals(latest) && !ballot.node().equals(replicas.localHostId())) {
      hasMet = true;
      metNanos = replicas.nowNanos();
    }
  }

  /** Returns the latest ballot that a replica is known to follow. */
  Ballot latest() {
    return latest;
  }

  /** Returns the proposer of that ballot if it is a rival, and healthy. */
  @Nullable NodeInfo rival(long roundNanos) {
    NodeInfo node =
        latest.node().equals(replicas.localHostId())
            ? null
            : replicas.ring().metadata().node(latest.node());
    return node != null
            && (roundNanos > SLOW_NANOS || !node.datacenter().equals(replicas.localDatacenter()))
            && replicas.isAlive(node)
            && !replicas.internode().peers().isSick(node)
        ? node
        : null;
  }

  /** Returns whether this proposer leaves the partition to its rival. */
  boolean yields(long roundNanos) {
    return hasMet && replicas.nowNanos() - metNanos <= YIELDED_ROUNDS * roundNanos;
  }

  /** Notes that this proposer has begun a ballot. */
  void tookOver(Ballot ballot) {
    latest = Ballot.later(latest, ballot);
    hasMet = false;
    used();
  }

  /** Notes a request that no rival has sent here. */
  void used() {
    usedNanos = replicas.nowNanos();
  }

  /** Returns whether only the clients of rivals have used this proposer for a while. */
  boolean isUnused(long roundNanos) {
    return replicas.nowNanos() - usedNanos > UNUSED_ROUNDS * roundNanos;
  }
}
