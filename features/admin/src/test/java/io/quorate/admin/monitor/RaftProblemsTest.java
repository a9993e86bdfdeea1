package io.quorate.admin.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.node.state.Problem;
import io.quorate.raft.PeerId;
import io.quorate.raft.RaftRole;
import io.quorate.raft.RaftStatus;
import io.quorate.raft.Ring;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** If this breaks, an unstable metadata ring goes unnoticed, or a healthy one raises alerts. */
class RaftProblemsTest {
  private static final List<PeerId> VOTERS =
      Stream.of("a", "b", "c", "d", "e").map(host -> new PeerId(host + ":7000")).toList();

  private final RaftProblems problems = new RaftProblems();
  private final Set<PeerId> up = new HashSet<>(VOTERS);
  private long nowNanos;

  /** Returns the problems that the leader finds ten seconds later. */
  private String check(long term, long commitIndex, long matchOfLast) {
    nowNanos += TimeUnit.SECONDS.toNanos(10);
    PeerId self = VOTERS.getFirst();
    RaftStatus.PeerStatus last =
        new RaftStatus.PeerStatus(
            VOTERS.getLast(), true, matchOfLast, commitIndex - matchOfLast, true);
    RaftStatus raft =
        new RaftStatus(
            self,
            Ring.FIRST,
            RaftRole.LEADER,
            term,
            self,
            commitIndex,
            commitIndex,
            commitIndex,
            0,
            0,
            0,
            0,
            VOTERS,
            List.of(),
            List.of(last),
            0,
            null);
    return problems.find(raft, up, nowNanos).stream()
        .map(Problem::what)
        .collect(Collectors.joining());
  }

  @Test
  void theThirdElectionInAnHourIsAProblem() {
    assertThat(check(40, 1, 1) + check(41, 1, 1) + check(45, 1, 1) + check(45, 1, 1)).isEmpty();
    assertThat(check(46, 1, 1)).contains("more than two elections");
    nowNanos += TimeUnit.HOURS.toNanos(1);
    assertThat(check(46, 1, 1)).isEmpty();
  }

  @Test
  void lagIsMeasuredInTimeAndOnlyForLiveMembers() {
    assertThat(check(1, 100, 50) + check(1, 200, 150) + check(1, 300, 299) + check(1, 300, 299))
        .isEmpty();
    assertThat(check(1, 300, 299)).isEqualTo("e is more than 10 s behind the metadata log");
    up.remove(VOTERS.getLast());
    assertThat(check(1, 300, 299)).isEmpty();
  }

  @Test
  void fiveVotersAreAtRiskWithExactlyThreeUp() {
    for (int down = 1; down <= 3; down++) {
      up.remove(VOTERS.get(down));
      assertThat(check(1, 1, 1).contains("one more voter")).isEqualTo(down == 2);
    }
  }
}
