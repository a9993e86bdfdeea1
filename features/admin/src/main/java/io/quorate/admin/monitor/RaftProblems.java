package io.quorate.admin.monitor;

import io.quorate.environment.Endpoint;
import io.quorate.node.state.Alert;
import io.quorate.node.state.Problem;
import io.quorate.raft.PeerId;
import io.quorate.raft.RaftStatus;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * The problems of a metadata ring that still works: frequent elections, members that lag, and a
 * majority without a spare voter. Owned by the thread of {@link ProblemWatch}.
 */
final class RaftProblems {
  private static final int USUAL_ELECTIONS = 2;
  private static final long HOUR_NANOS = TimeUnit.HOURS.toNanos(1);

  /** The times of the checks in the last hour that found the leader of a new term. */
  private final Deque<Long> elections = new ArrayDeque<>();

  private final LastingProblems lags = new LastingProblems(2);
  private long ledTerm;
  private long lastCommitIndex;

  /**
   * Called every ten seconds.
   *
   * @param up the members that this node sees as up
   */
  List<Problem> find(RaftStatus raft, Set<PeerId> up, long nowNanos) {
    List<Problem> problems = new ArrayList<>(lags.among(lagging(raft, up)));
    lastCommitIndex = raft.commitIndex();
    if (raft.leader() != null && raft.term() != ledTerm) {
      if (ledTerm != 0) {
        elections.add(nowNanos);
      }
      ledTerm = raft.term();
    }
    elections.removeIf(at -> nowNanos - at > HOUR_NANOS);
    if (elections.size() > USUAL_ELECTIONS) {
      problems.add(
          Alert.FREQUENT_ELECTIONS.because(
              "the metadata ring has held more than two elections in the last hour"));
    }
    long alive = raft.voters().stream().filter(up::contains).count();
    if (alive < raft.voters().size() && alive == raft.voters().size() / 2 + 1) {
      problems.add(
          Alert.QUORUM_AT_RISK.because(
              "if one more voter fails, the metadata ring loses its majority"));
    }
    return problems;
  }

  /** Returns the live members that still lack an entry which was committed at the last check. */
  private List<Problem> lagging(RaftStatus raft, Set<PeerId> up) {
    Stream<PeerId> followers =
        raft.peers().stream()
            .filter(peer -> up.contains(peer.peer()) && peer.matchIndex() < lastCommitIndex)
            .map(RaftStatus.PeerStatus::peer);
    return Stream.concat(
            Stream.of(raft.self()).filter(_ -> raft.appliedIndex() < lastCommitIndex), followers)
        .limit(ProblemWatch.MAX_OF_A_KIND)
        .map(member -> Endpoint.parse(member.name(), Endpoint.INTERNODE_PORT).brief())
        .map(
            host -> Alert.METADATA_LAG.because(host + " is more than 10 s behind the metadata log"))
        .toList();
  }
}
