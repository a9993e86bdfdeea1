package io.quorate.coordinator.read;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.coordinator.SimulatedReplicas;
import io.quorate.coordinator.SimulatedReplicas.Peer;
import io.quorate.environment.Callback;
import io.quorate.metadata.schema.Replication;
import io.quorate.protocol.ConsistencyLevel;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * If this breaks, clients of two fast nodes wait for a slow one, although two of three replicas are
 * enough. Each test compares the latency of 99 % of the reads with and without the slow node.
 */
class SlowReplicaTest {
  private static final int KEYS = 50;
  private static final int READS = 10_000;

  private final SimulatedReplicas nodes =
      new SimulatedReplicas(1, 3, new Replication.Simple(3), node -> "dc1");
  private final Peer slow = nodes.peer(1);

  SlowReplicaTest() throws IOException {
    for (int key = 0; key < KEYS; key++) {
      nodes.put(key, slow, nodes.peer(2), nodes.peer(3));
    }
  }

  private void pauseEachSecond() {
    slow.host.pause(TimeUnit.MILLISECONDS.toNanos(100));
    nodes.world.after(TimeUnit.SECONDS.toNanos(1), this::pauseEachSecond);
  }

  /** Sends one read a millisecond, also while earlier ones wait. */
  private long p99OfReadsNanos(int reads) {
    List<Long> latencies = new ArrayList<>();
    for (int i = 0; i < reads; i++) {
      Peer coordinator = nodes.peer(2 + i % 2);
      int key = i / 2 % KEYS;
      long sentNanos = nodes.world.nowNanos();
      coordinator.onShard(() ->
          coordinator.read(
              key,
              ConsistencyLevel.QUORUM,
              Callback.of(
                  rows -> latencies.add(nodes.world.nowNanos() - sentNanos),
                  failure -> {
                    throw new AssertionError(failure);
                  })));
      nodes.run(TimeUnit.MILLISECONDS.toNanos(1));
    }
    nodes.run(SimulatedReplicas.TIMEOUT_NANOS);
    assertThat(latencies).hasSize(reads);
    return p99(latencies);
  }

  private static long p99(List<Long> latencies) {
    return latencies.stream().sorted().toList().get(latencies.size() * 99 / 100);
  }

  private static void isNotFelt(long withoutNanos, long withNanos) {
    assertThat(withNanos).isLessThanOrEqualTo(withoutNanos * 6 / 5);
  }

  @Test
  void readsDoNotWaitForAReplicaThatPauses() {
    long without = p99OfReadsNanos(READS);
    pauseEachSecond();
    isNotFelt(without, p99OfReadsNanos(READS));
  }

  @Test
  void readsDoNotWaitForAReplicaThatIsAlwaysLate() {
    long without = p99OfReadsNanos(READS);
    slow.latenessNanos = TimeUnit.MILLISECONDS.toNanos(20);
    p99OfReadsNanos(1_000); // meanwhile the other nodes find out that it is slow
    isNotFelt(without, p99OfReadsNanos(READS));
  }

  /** No read by key shows that the replica is slow. At 50 ms, it is never overdue either. */
  @ParameterizedTest
  @ValueSource(ints = {50, 5_000})
  void scansAvoidASlowReplicaUntilItRecovers(int lateMillis) {
    slow.latenessNanos = TimeUnit.MILLISECONDS.toNanos(lateMillis);
    assertThat(slowScans(100)).isBetween(1, 5);
    slow.latenessNanos = 0;
    assertThat(slowScans(100)).isZero();
    nodes.peer(3).latenessNanos = TimeUnit.MILLISECONDS.toNanos(lateMillis);
    assertThat(slowScans(100)).as("the first choice is asked again").isZero();
  }

  private int slowScans(int scans) {
    int slowScans = 0;
    for (int i = 0; i < scans; i++) {
      var scan = nodes.peer(2).readAll(ConsistencyLevel.QUORUM);
      nodes.run(TimeUnit.MILLISECONDS.toNanos(45));
      slowScans += scan.isOpen() ? 1 : 0;
      nodes.world.runUntil(() -> !scan.isOpen(), SimulatedReplicas.TIMEOUT_NANOS);
      assertThat(scan.value().partitions()).hasSize(KEYS);
      nodes.run(TimeUnit.MILLISECONDS.toNanos(30));
    }
    return slowScans;
  }
}
