package io.quorate.system.bench;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.jr.ob.JSON;
import io.quorate.system.Clients;
import io.quorate.system.SharedNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** If this breaks, {@code quorate bench} cannot run one of its workloads. */
@ExtendWith(SharedNode.Extension.class)
@Tag("ci")
class BenchCommandTest {
  private static final String ADDRESS = SharedNode.ADDRESS;

  @TempDir static Path directory;

  @ParameterizedTest
  @ValueSource(
      strings = {
        "write",
        "read",
        "mixed",
        "slice",
        "scan",
        "conditional",
        "counter",
        "tagged",
        "search"
      })
  void everyRequestOfAWorkloadIsAnswered(String workload) {
    String printed =
        bench(workload, "--prepare", "--keys", "20", "--slice-rows", "3", "--requests", "100");
    assertThat(printed)
        .startsWith(workload + " at ONE")
        .contains("(100 in ", "errors         none");
  }

  /** Each request counts in exactly one interval, also while a process is paused. */
  @Test
  void intervalsAddUpToTheRun() throws Exception {
    Path json = directory.resolve("bench.json");
    Process paused = new ProcessBuilder("sleep", "600").start();
    String printed;
    try {
      printed =
          bench(
              "write",
              "--seconds",
              "2",
              "--every",
              "1",
              "--server-pid",
              Long.toString(ProcessHandle.current().pid()),
              "--pause-pid",
              Long.toString(paused.pid()),
              "--json",
              json.toString());
    } finally {
      paused.destroyForcibly();
    }
    Map<String, Object> results = JSON.std.mapFrom(Files.readString(json));
    List<?> intervals = (List<?>) Objects.requireNonNull(results.get("intervals"));
    assertThat(intervals).isNotEmpty();
    assertThat(intervals.stream().mapToLong(interval -> operations((Map<?, ?>) interval)).sum())
        .isEqualTo(operations(results));
    List<String> lines = printed.lines().toList();
    assertThat(lines.getFirst()).startsWith("time s   ops/s").endsWith("CPU us   memory");
    assertThat(lines.get(1 + intervals.size()))
        .startsWith("write at ONE")
        .endsWith("process " + paused.pid() + " paused for 100 ms each second");
  }

  @Test
  void aLastingRunIsSavedAndDrawnAlsoIfAnOperationFails() {
    Path json = directory.resolve("lasting.json");
    Path chart = directory.resolve("lasting.svg");
    String options =
        "bench lasting --host %s --keys 50 --prepare --rate 100 --warmup 0 --seconds 1 --calm 1 --json %s"
            + " --operation good=true --operation bad=false";
    Clients.run(1, options.formatted(ADDRESS, json).split(" "));
    assertThat(json).content().contains("\"errors\":{}").containsOnlyOnce("exit code 1");
    Clients.run(1, "bench", "lasting", "--from", json + "," + json, "--chart", chart.toString());
    assertThat(chart).content().contains(">good<", ">bad (failed)<");
  }

  @Test
  void severalRatesRunUntilTheServerIsSaturated() {
    Path json = directory.resolve("rates.json");
    Path chart = directory.resolve("rates.svg");
    String options =
        "bench lasting --host %s --keys 50 --rate 9000000,8000000 --concurrency 1 --warmup 0 --seconds 1 --json %s";
    assertThat(Clients.run(0, options.formatted(ADDRESS, json).split(" ")))
        .contains("the server is saturated");
    assertThat(json)
        .content()
        .startsWith("[")
        .contains("\"rate\":8000000")
        .containsOnlyOnce("\"rate\"");
    Clients.run(0, "bench", "lasting", "--from", json.toString(), "--chart", chart.toString());
    assertThat(chart).content().contains("8,000,000 writes/s");
  }

  private static long operations(Map<?, ?> results) {
    return ((Number) Objects.requireNonNull(results.get("operations"))).longValue();
  }

  private static String bench(String... words) {
    List<String> all = new ArrayList<>(List.of("bench"));
    all.addAll(List.of(words));
    all.addAll(List.of("--host", ADDRESS, "--warmup", "0", "--concurrency", "8"));
    return Clients.run(0, all.toArray(String[]::new));
  }
}
