package io.quorate.simulation;

import static io.quorate.protocol.ConsistencyLevel.ANY;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.protocol.ErrorCode;
import io.quorate.protocol.QueryParameters;
import io.quorate.protocol.Response;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** If this breaks, a write at ANY waits for its time limit, although its hint was refused. */
class RefusedHintsTest {
  @Test
  void aWriteWithoutReplicaAndHintFailsAtOnce() {
    StoryCluster nodes = new StoryCluster(3, _ -> {}).withTable(1, "");
    nodes.last.kill();
    nodes.runFor(15);

    long beginNanos = nodes.world.nowNanos();
    List<Response.Failure> failures = new ArrayList<>();
    for (int key = 0; key < 20; key++) {
      String insert = "INSERT INTO k.t (k, v) VALUES (" + key + ", 1)";
      if (nodes.ask(nodes.first, QueryParameters.of(ANY), insert) instanceof Response.Failure it) {
        failures.add(it);
      }
    }

    assertThat(failures)
        .isNotEmpty()
        .allMatch(failure -> failure.code() == ErrorCode.UNAVAILABLE)
        .allMatch(failure -> failure.message().contains("max_hint_window_ms"));
    assertThat(nodes.world.nowNanos() - beginNanos).isLessThan(TimeUnit.SECONDS.toNanos(1));
  }

  @Test
  void fullHintsRefuseAtOnceAndKeepWhatWasAcknowledged() {
    StoryCluster nodes =
        new StoryCluster(
                3,
                cluster -> {
                  cluster.settings().hintWindowMillis = TimeUnit.HOURS.toMillis(3);
                  cluster.settings().maxHintBytes = 1 << 20;
                })
            .withTable(1, "");
    nodes.run("ALTER TABLE k.t ADD large text");
    nodes.runFor(1);
    nodes.last.kill();
    nodes.runFor(15);

    int writes = 90;
    List<Response.Failure> failures = new ArrayList<>();
    for (int key = 0; key < writes; key++) {
      String insert =
          "INSERT INTO k.t (k, v, large) VALUES (%d, 1, '%s')".formatted(key, "x".repeat(50_000));
      long beginNanos = nodes.world.nowNanos();
      if (nodes.ask(nodes.first, QueryParameters.of(ANY), insert) instanceof Response.Failure it) {
        failures.add(it);
        assertThat(nodes.world.nowNanos() - beginNanos)
            .isLessThan(TimeUnit.MILLISECONDS.toNanos(100));
      }
    }

    assertThat(failures)
        .isNotEmpty()
        .allMatch(failure -> failure.code() == ErrorCode.UNAVAILABLE)
        .allMatch(failure -> failure.message().contains("max_hints_bytes"));
    nodes.start(nodes.last);
    nodes.await(() -> !nodes.cluster.hasHints(nodes.first));
    assertThat(nodes.values()).isEqualTo(writes - failures.size());
  }
}
