package io.quorate.coordinator.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.environment.Endpoint;
import io.quorate.metadata.ring.NodeInfo;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** If this breaks, reads wait for a slow replica, or the load swings between the replicas. */
class SlowReplicasTest {
  private final SlowReplicas slow = new SlowReplicas(false);
  private final NodeInfo first = node(1, "dc1");
  private final NodeInfo second = node(2, "dc1");
  private long now = TimeUnit.SECONDS.toNanos(5);

  private static NodeInfo node(int number, String datacenter) {
    Endpoint endpoint = new Endpoint("n" + number, 7000);
    return new NodeInfo(
        new UUID(0, number), endpoint, endpoint, datacenter, "r", "v", List.of((long) number));
  }

  private void answered(NodeInfo replica, long tookMillis) {
    slow.answered(replica, now, TimeUnit.MILLISECONDS.toNanos(tookMillis));
  }

  private boolean isSlow(NodeInfo replica) {
    return slow.contains(replica, now);
  }

  /** Both replicas answer once in each interval. */
  private void answers(int intervals, long millisOfFirst, long millisOfSecond) {
    for (int i = 0; i < intervals; i++) {
      now += SlowReplicas.INTERVAL_NANOS;
      answered(first, millisOfFirst);
      answered(second, millisOfSecond);
    }
  }

  @Test
  void aSilentReplicaIsAvoidedHoweverOldItsLastAnswerIs() {
    answered(first, 1);
    now += TimeUnit.MINUTES.toNanos(2);
    slow.overdue(first, now, now - 1);
    answered(second, 1);

    assertThat(isSlow(first)).isTrue();
  }

  /** A large subrange of a healthy replica is late too, but the next one need not be. */
  @Test
  void scansAvoidAReplicaThatAnswersOthersOnlyIfItsRepairIsOverdue() {
    SlowReplicas scanners = new SlowReplicas(true);
    long sentNanos = now - TimeUnit.MILLISECONDS.toNanos(200);
    scanners.answered(first, now - 1, 1);

    scanners.overdue(first, now, sentNanos);
    assertThat(scanners.contains(first, now)).isFalse();
    scanners.repairOverdue(first, now, sentNanos);
    assertThat(scanners.contains(first, now)).isTrue();
  }

  @Test
  void aLateReplicaIsSlowWithinASecond() {
    answers(100, 1, 1);
    assertThat(isSlow(first)).isFalse();
    answers(10, 20, 1);
    assertThat(isSlow(first)).isTrue();
    assertThat(isSlow(second)).isFalse();
  }

  @Test
  void replicasThatAreAllLateAreNotSlow() {
    answers(100, 1, 1);
    answers(10, 20, 20);
    assertThat(isSlow(first)).isFalse();
    assertThat(isSlow(second)).isFalse();
  }

  /** If its load made it slow, it would otherwise get the load again too early. */
  @Test
  void aSlowReplicaStaysSlowUntilItIsNearlyAsFastAsTheOthers() {
    answers(500, 3, 1);
    assertThat(isSlow(first)).isFalse();
    answers(10, 20, 1);
    answers(500, 3, 1);
    assertThat(isSlow(first)).isTrue();
    answers(500, 1, 1);
    assertThat(isSlow(first)).isFalse();
  }

  @Test
  void aPauseIsRememberedUntilTheNextOne() {
    answers(100, 1, 1);
    answers(1, 100, 1);
    answers(10, 1, 1);
    assertThat(isSlow(first)).isTrue();
  }

  @Test
  void aReplicaThatIsSilentSinceARequestIsSlowUntilItAnswers() {
    answers(10, 1, 1);
    slow.overdue(first, now, now - 1);
    assertThat(isSlow(first)).as("it has answered another request meanwhile").isFalse();
    slow.overdue(first, now, now + 1);
    assertThat(isSlow(first)).isTrue();
    answers(1, 1, 1);
    assertThat(isSlow(first)).isFalse();
  }

  /** A shard that coordinates only counters or batches would otherwise avoid it for ever. */
  @Test
  void aReplicaIsAskedAgainAfterSecondsWithoutReads() {
    answers(10, 20, 1);
    slow.overdue(second, now, now);
    assertThat(isSlow(first)).isTrue();
    assertThat(isSlow(second)).isTrue();
    now += TimeUnit.SECONDS.toNanos(10);
    assertThat(isSlow(first)).isFalse();
    assertThat(isSlow(second)).isFalse();
  }

  @Test
  void aReplicaStaysSilentWhileItIsMeasured() {
    slow.overdue(first, now, now);
    for (int i = 0; i < 200; i++) {
      now += SlowReplicas.INTERVAL_NANOS;
      answered(second, 1);
      assertThat(slow.nextToMeasure(List.of(first), now)).isEqualTo(first);
    }
    assertThat(isSlow(first)).isTrue();
  }

  @Test
  void otherDatacentersAreNotCompared() {
    NodeInfo far = node(3, "dc2");
    for (int i = 0; i < 10; i++) {
      answers(1, 1, 1);
      answered(far, 50);
    }
    assertThat(isSlow(far)).isFalse();
  }

  @Test
  void aSlowReplicaIsMeasuredOnceAnInterval() {
    answers(10, 20, 1);
    now += SlowReplicas.INTERVAL_NANOS;
    answered(second, 1);
    List<NodeInfo> replicas = List.of(second, first);
    assertThat(slow.nextToMeasure(replicas, now)).isEqualTo(first);
    assertThat(slow.nextToMeasure(replicas, now)).isNull();
    now += SlowReplicas.INTERVAL_NANOS;
    answered(second, 1);
    assertThat(slow.nextToMeasure(replicas, now)).isEqualTo(first);
  }
}
