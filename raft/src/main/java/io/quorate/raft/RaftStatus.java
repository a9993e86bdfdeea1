package io.quorate.raft;

import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The state of a member at its last tick.
 *
 * @param ring the ring that it belongs to
 * @param leader the leader of this term, or null when unknown
 * @param leaderChanges changes of the known leader since this member started, to none included
 * @param elections elections that this member has started, without pre-votes
 * @param pendingProposals proposals made here that wait for an answer
 * @param voters the voters in this member's log
 * @param outgoingVoters the previous voters while the configuration is joint, otherwise empty
 * @param peers for a leader: the state of the other members
 * @param stateDiffersAt the last entry after which this leader saw different states; 0: none
 * @param failure why the member has stopped or waits for disk space, otherwise null
 */
public record RaftStatus(
    PeerId self,
    Ring ring,
    RaftRole role,
    long term,
    @Nullable PeerId leader,
    long commitIndex,
    long appliedIndex,
    long lastIndex,
    long snapshotIndex,
    long leaderChanges,
    long elections,
    int pendingProposals,
    List<PeerId> voters,
    List<PeerId> outgoingVoters,
    List<PeerStatus> peers,
    long stateDiffersAt,
    @Nullable String failure) {

  /** Returns this status with other names for the members. */
  public RaftStatus renamed(UnaryOperator<PeerId> names) {
    return new RaftStatus(
        names.apply(self),
        ring,
        role,
        term,
        leader == null ? null : names.apply(leader),
        commitIndex,
        appliedIndex,
        lastIndex,
        snapshotIndex,
        leaderChanges,
        elections,
        pendingProposals,
        voters.stream().map(names).sorted().toList(),
        outgoingVoters.stream().map(names).sorted().toList(),
        peers.stream().map(peer -> peer.renamed(names)).toList(),
        stateDiffersAt,
        failure);
  }

  /**
   * The state of another member, as the leader knows it.
   *
   * @param matchIndex the last entry that its disk has
   * @param lag the number of entries that it lacks
   * @param isActive whether it has answered within an election timeout
   */
  public record PeerStatus(
      PeerId peer, boolean isVoter, long matchIndex, long lag, boolean isActive) {

    private PeerStatus renamed(UnaryOperator<PeerId> names) {
      return new PeerStatus(names.apply(peer), isVoter, matchIndex, lag, isActive);
    }

    /** The peers of a leader; empty for any other member. */
    static List<PeerStatus> of(RaftCore core) {
      List<PeerStatus> peers = new ArrayList<>();
      if (core.isLeader()) {
        core.matchIndexes()
            .forEach((peer, match) ->
                peers.add(
                    new PeerStatus(
                        peer,
                        core.configuration().isVoter(peer),
                        match,
                        core.lastIndex() - match,
                        core.isActive(peer))));
      }
      return List.copyOf(peers);
    }
  }
}
