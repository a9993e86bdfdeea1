package io.quorate.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.raft.SimulatedRing.Member;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** If this fails, the leader of a large cluster is busy with its learners, or they fall behind. */
@Tag("soak")
class ManyLearnersTest {
  private static final long MILLI = 1_000_000L;
  private static final long SECOND = 1_000 * MILLI;
  private static final int LEARNERS = 100;

  private final SimulatedRing ring = new SimulatedRing(7, 3, LEARNERS, config -> config);
  private Member leader;

  @BeforeEach
  void start() {
    ring.members().forEach(member -> ring.contacts.add(member.id));
    ring.bootAll();
    leader = ring.awaitLeader();
    ring.world.runFor(SECOND);
  }

  private long sentByAll() {
    return ring.members().stream().mapToLong(member -> member.host.sentMessages()).sum();
  }

  @Test
  void learnersGetFewHeartbeatsAndStayActive() {
    long sent = sentByAll();

    for (int tick = 0; tick < 200; tick++) {
      ring.world.runFor(50 * MILLI);
      assertThat(leader.status().peers()).hasSize(LEARNERS + 2).allMatch(peer -> peer.isActive());
    }

    assertThat(sentByAll() - sent).as("heartbeats and replies").isLessThan(10 * 6 * LEARNERS);
    assertThat(ring.members()).allMatch(member -> leader.id.equals(member.status().leader()));
  }

  @Test
  void aChangeReachesAllLearnersAtOnceWithOneMessageEach() {
    long sent = leader.host.sentMessages();

    ring.member("l7").propose("a", SECOND, outcome -> {});
    ring.world.runFor(10 * MILLI);

    assertThat(ring.members()).allMatch(member -> member.machine.words.equals(List.of("a")));
    assertThat(leader.host.sentMessages() - sent).isLessThan(LEARNERS * 3 / 2);
  }

  @Test
  void learnersFollowANewLeaderAtOnce() {
    leader.host.kill();

    Member next = ring.awaitLeader();

    assertThat(ring.members())
        .filteredOn(member -> member.host.isUp())
        .allMatch(member -> next.id.equals(member.status().leader()));
  }

  @Test
  void withoutALeaderALearnerAsksOnlyAFewMembers() {
    ring.voters.forEach(voter -> ring.member(voter.name()).host.kill());
    ring.world.runFor(3 * SECOND);
    long sent = sentByAll();

    ring.world.runFor(SECOND);

    assertThat(sentByAll() - sent).isLessThan(25 * LEARNERS);
  }

  @Test
  void learnersBecomeVoters() {
    List<ConfigurationOutcome> outcomes = new ArrayList<>();
    Set<PeerId> voters = Set.of(leader.id, new PeerId("l1"), new PeerId("l2"));

    leader.node().changeVoters(voters, ring.world.nowNanos() + SECOND, outcomes::add);
    ring.world.runFor(SECOND);

    assertThat(outcomes).singleElement().isInstanceOf(ConfigurationOutcome.Changed.class);
  }
}
