package io.quorate.tools;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.jr.ob.JSON;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** If this breaks, {@code quorate bench} cannot run one of its workloads. */
class BenchCommandTest {
  private static final String ADDRESS = "127.0.68.1";

  @TempDir static Path directory;
  private static TestServer server;

  @BeforeAll
  static void start() throws Exception {
    server = new TestServer(directory, ADDRESS, "").awaitReady();
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"write", "read", "mixed", "slice", "conditional", "counter", "tagged", "search"})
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
    Process paused = new ProcessBuilder("sleep", "60").start();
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

  private static long operations(Map<?, ?> results) {
    return ((Number) Objects.requireNonNull(results.get("operations"))).longValue();
  }

  private static String bench(String... words) {
    StringWriter printed = new StringWriter();
    CommandLine line = Quorate.commandLine();
    line.setOut(new PrintWriter(printed));
    line.setErr(new PrintWriter(printed));
    List<String> all = new ArrayList<>(List.of("bench"));
    all.addAll(List.of(words));
    all.addAll(List.of("--host", ADDRESS, "--warmup", "0", "--concurrency", "8"));
    assertThat(line.execute(all.toArray(String[]::new))).as(printed::toString).isZero();
    return printed.toString();
  }
}
