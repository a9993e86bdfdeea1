package io.quorate.coordinator.clock;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.coordinator.clock.ClockLead.Clocks;
import io.quorate.coordinator.health.LinkProbe;
import io.quorate.environment.simulated.Seeds;
import java.util.Random;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * If this breaks, an acknowledged write can lose against an older one when the clocks of the nodes
 * differ. A client updates a value through a different node each time, as soon as the previous
 * write is acknowledged. The timestamps must increase.
 */
class ClockLeadTest {
  private static final LinkProbe.Delay NO_DELAY = new LinkProbe.Delay(0, 0);
  private static final long SECOND = 1_000_000;
  private static final long EPOCH = 1_800_000_000 * SECOND;
  private static final int NODES = 3;

  private static UUID node(int index) {
    return new UUID(0, index);
  }

  /** Otherwise each later write would get a timestamp in the future. */
  @Test
  void theClusterClockReturnsFromALeapButDoesNotFollowAStepBack() {
    long day = 86_400 * SECOND;
    ClockLead lead = new ClockLead(0, EPOCH);
    lead.tick(SECOND, EPOCH + SECOND + day);
    assertThat(lead.lead()).isEqualTo(EPOCH + day);
    lead.tick(5 * SECOND, EPOCH + 5 * SECOND);
    assertThat(lead.lead()).isEqualTo(EPOCH);
    lead.tick(6 * SECOND, EPOCH + 6 * SECOND - day);
    assertThat(lead.lead()).isBetween(EPOCH - SECOND, EPOCH);
  }

  /** Three nodes whose clocks differ and drift; times are in microseconds. */
  private static final class Run {
    final Random random;
    final boolean exchanges;
    final long[] error = new long[NODES];
    final double[] drift = new double[NODES];
    final ClockLead[] leads = new ClockLead[NODES];
    final long[] last = new long[NODES];
    final long[][] arrivesAt = new long[NODES][NODES];
    final long[][] reading = new long[NODES][NODES];
    final long[][] wall = new long[NODES][NODES];
    long nextExchange;

    /** The time of the first exchange of clocks. */
    long countsFrom = SECOND;

    long before = Long.MIN_VALUE;
    int writes;
    int lost;

    Run(long seed, long greatestError, boolean exchanges) {
      this.random = Seeds.random(seed);
      this.exchanges = exchanges;
      for (int i = 0; i < NODES; i++) {
        error[i] = random.nextLong(greatestError);
        drift[i] = (random.nextDouble() - 0.5) * 1e-4;
        leads[i] = new ClockLead(monotonic(i, 0), wall(i, 0));
      }
    }

    long monotonic(int node, long at) {
      return (long) (at * (1 + drift[node])) + node * 1_000L * SECOND;
    }

    long wall(int node, long at) {
      return EPOCH + (long) (at * (1 + drift[node])) + error[node];
    }

    long delay() {
      return 80L + random.nextInt(60) + (random.nextInt(10) == 0 ? random.nextInt(5_000) : 0);
    }

    void exchange(long at) {
      for (int to = 0; to < NODES; to++) {
        for (int from = 0; from < NODES; from++) {
          if (arrivesAt[to][from] != 0 && at >= arrivesAt[to][from]) {
            long arrived = monotonic(to, arrivesAt[to][from]);
            leads[to].record(
                node(from),
                new Clocks(reading[to][from], wall[to][from], true, false, false, 0),
                NO_DELAY,
                arrived);
            arrivesAt[to][from] = 0;
          }
        }
      }
      if (at < nextExchange) {
        return;
      }
      nextExchange = at + SECOND / 5;
      for (int from = 0; from < NODES; from++) {
        leads[from].tick(monotonic(from, at), wall(from, at));
        for (int to = 0; to < NODES; to++) {
          if (to != from && exchanges) {
            arrivesAt[to][from] = at + delay();
            reading[to][from] = monotonic(from, at) + leads[from].lead();
            wall[to][from] = wall(from, at);
          }
        }
      }
    }

    Run write(long from, long until) {
      for (long at = from; at < until; at += 4 * delay() + random.nextInt(100)) {
        exchange(at);
        int node = random.nextInt(NODES);
        last[node] = Math.max(last[node] + 1, monotonic(node, at) + leads[node].lead());
        if (at > countsFrom) {
          writes++;
          lost += last[node] <= before ? 1 : 0;
        }
        before = Math.max(before, last[node]);
      }
      return this;
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {2_000, 100_000, 5 * SECOND})
  void acknowledgedWritesGetIncreasingTimestamps(long greatestError) {
    for (int seed = 1; seed <= 10; seed++) {
      Run run = new Run(seed, greatestError, true).write(0, 60 * SECOND);
      assertThat(run.writes).isGreaterThan(10_000);
      assertThat(run.lost).as("seed %d", seed).isZero();
    }
  }

  @Test
  void withoutTheClockExchangeWritesAreLost() {
    Run run = new Run(1, 2_000, false).write(0, 60 * SECOND);
    assertThat(run.lost).isGreaterThan(run.writes / 20);
  }

  @Test
  void aClockThatIsSetBackHasNoEffect() {
    Run run = new Run(3, 4 * SECOND, true).write(0, 20 * SECOND);
    for (int node = 0; node < NODES; node++) {
      run.error[node] = 0;
      run.write((20 + 20 * node) * SECOND, (40 + 20 * node) * SECOND);
    }
    assertThat(run.lost).isZero();
  }

  /** The limit falls with the median, but timestamps still increase. */
  @Test
  void mostClocksSetBackTogetherHaveNoEffect() {
    Run run = new Run(6, 1_000, true);
    run.error[1] = 7 * SECOND;
    run.error[2] = 7 * SECOND;
    run.write(0, 20 * SECOND);
    assertThat(run.lost).isZero();
    run.error[1] = 0;
    run.error[2] = 0;
    run.write(20 * SECOND, 40 * SECOND);
    assertThat(run.lost).isZero();
  }

  /** The other nodes follow after one exchange. */
  @Test
  void aClockThatIsSetForwardIsFollowedSoon() {
    Run run = new Run(4, 2_000, true).write(0, 20 * SECOND);
    run.error[1] = 4 * SECOND;
    run.countsFrom = 21 * SECOND;
    run.write(20 * SECOND, 40 * SECOND);
    assertThat(run.lost).isZero();
  }

  @Test
  void aClockThatIsFarAheadIsIgnored() {
    Run run = new Run(5, 1_000, true);
    run.error[2] = 93 * SECOND;
    run.leads[2] = new ClockLead(run.monotonic(2, 0), run.wall(2, 0));
    assertThat(run.leads[2].isWrong()).as("before it hears of others").isFalse();
    run.write(0, 10 * SECOND);
    assertThat(run.leads[2].isWrong()).isTrue();
    assertThat(run.leads[2].offsetMicros()).isBetween(92 * SECOND, 94 * SECOND);
    for (int node = 0; node < NODES; node++) {
      long clock = run.monotonic(node, 10 * SECOND) + run.leads[node].lead();
      assertThat(clock).isBetween(EPOCH + 10 * SECOND - 5_000, EPOCH + 10 * SECOND + 5_000);
    }
    run.error[2] = 0;
    run.exchange(11 * SECOND);
    assertThat(run.leads[2].isWrong()).as("corrected").isFalse();
  }

  /** Otherwise a clock that was wrong for a moment would keep the cluster clock ahead forever. */
  @Test
  void theLeadDecreasesByATenthOfAMillisecondPerSecond() {
    ClockLead lead = new ClockLead(0, EPOCH + SECOND);
    lead.tick(10 * SECOND, EPOCH + 10 * SECOND);
    assertThat(lead.lead()).isEqualTo(EPOCH + SECOND - 1_000);
    lead.tick(100_000 * SECOND, EPOCH + 100_000 * SECOND);
    assertThat(lead.lead()).as("not below the wall clock").isEqualTo(EPOCH);
  }

  /** A node that hears 15 wall clocks that agree with its own. */
  private static ClockLead withFullSample() {
    ClockLead lead = new ClockLead(0, EPOCH);
    lead.setMemberCount(ClockPeers.FAN_OUT);
    for (int i = 1; i < ClockPeers.FAN_OUT; i++) {
      lead.record(node(i), new Clocks(EPOCH, EPOCH, true, false, true, 0), NO_DELAY, 0);
    }
    return lead;
  }

  @ParameterizedTest
  @CsvSource({"2, 1", "3, 1", "4, 2", "7, 3", "1000, 8"})
  void aClockIsCheckedAgainstAMajority(int members, int neededSamples) {
    ClockLead lead = new ClockLead(0, EPOCH);
    lead.setMemberCount(members);
    for (int i = 1; i <= neededSamples; i++) {
      assertThat(lead.hasHeardMost()).isFalse();
      lead.record(node(i), new Clocks(EPOCH, EPOCH, true, false, false, 0), NO_DELAY, 0);
    }
    assertThat(lead.hasHeardMost()).isTrue();
  }

  /** The sample of another node has a later median, so that node follows a faster clock. */
  @Test
  void aClockThatAPeerHasCheckedIsFollowedAboveTheLimit() {
    ClockLead lead = withFullSample();

    lead.record(node(1), new Clocks(EPOCH + 7 * SECOND, EPOCH, true, false, false, 0), NO_DELAY, 0);
    assertThat(lead.lead()).as("not checked").isEqualTo(EPOCH);
    lead.record(node(1), new Clocks(EPOCH + 93 * SECOND, EPOCH, true, false, true, 0), NO_DELAY, 0);
    assertThat(lead.lead()).as("far above the limit").isEqualTo(EPOCH);
    lead.record(node(1), new Clocks(EPOCH + 7 * SECOND, EPOCH, true, false, true, 0), NO_DELAY, 0);
    assertThat(lead.lead()).isEqualTo(EPOCH + 7 * SECOND);
  }

  /** Otherwise a small data centre with a wrong time server would take its time for correct. */
  @Test
  void theFurtherPeersInADataCentreDoNotCountInTheMedian() {
    ClockLead lead = withFullSample();
    long wrong = EPOCH + 93 * SECOND;
    for (int i = 0; i < ClockPeers.FAN_OUT; i++) {
      lead.record(node(100 + i), new Clocks(EPOCH, wrong, false, false, true, 0), NO_DELAY, 0);
    }
    lead.tick(0, wrong);

    assertThat(lead.isWrong()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1_000_000})
  void theLeadFallsByTheLeastOffer(int offer) {
    ClockLead lead = new ClockLead(0, EPOCH - SECOND);
    lead.setAllUp(true);
    lead.tick(0, EPOCH - 4 * SECOND);
    Clocks clocks = new Clocks(EPOCH, EPOCH - 3 * SECOND, true, false, false, offer);
    lead.record(node(1), clocks, NO_DELAY, SECOND);

    assertThat(lead.pace().leadAt(20 * SECOND)).isEqualTo(EPOCH - SECOND - offer);
  }

  /** The messages of the followers come before this node's next tick has seen the leap. */
  @Test
  void aLeapThatWasFollowedByAVoteIsUndoneToo() {
    long ahead = EPOCH + 3_600 * SECOND;
    ClockLead lead = new ClockLead(0, EPOCH);
    lead.setMemberCount(5);
    for (long cluster : new long[] {EPOCH, ahead}) {
      for (int i = 1; i <= 4; i++) {
        long wall = i <= 2 ? cluster : EPOCH;
        lead.record(node(i), new Clocks(cluster, wall, true, false, true, 0), NO_DELAY, 0);
      }
    }
    assertThat(lead.lead()).isEqualTo(ahead);
    lead.tick(0, ahead);

    for (int i = 1; i <= 2; i++) {
      lead.record(node(i), new Clocks(ahead, EPOCH, true, false, true, 0), NO_DELAY, 0);
    }
    lead.tick(0, EPOCH);
    assertThat(lead.lead()).isEqualTo(EPOCH);
  }

  @Test
  void halfOfTheClocksMakeNoTimeSteady() {
    ClockLead lead = new ClockLead(0, EPOCH);
    lead.setMemberCount(4);
    Clocks same = new Clocks(EPOCH, EPOCH, true, false, false, 0);

    lead.record(node(1), same, NO_DELAY, 0);
    assertThat(lead.isSteady(EPOCH)).isFalse();
    lead.record(node(2), same, NO_DELAY, 0);
    assertThat(lead.isSteady(EPOCH)).isTrue();
    assertThat(lead.isSteady(EPOCH + 8_000 * SECOND)).as("a jump since the last tick").isFalse();
  }
}
