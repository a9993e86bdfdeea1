package io.quorate.lab.bench;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.lab.AllCommands;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.HdrHistogram.Histogram;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import picocli.CommandLine;

/** If this breaks, the bench reads other keys than it has written, or prints wrong results. */
class BenchTest {
  @Test
  void uniformKeysCoverTheRange() {
    KeyChooser keys = new KeyChooser.Uniform(10);
    SplittableRandom random = new SplittableRandom(1);
    Set<Long> seen = new HashSet<>();
    for (int i = 0; i < 1_000; i++) {
      seen.add(keys.next(random));
    }
    assertThat(seen).hasSize(10).allMatch(key -> key >= 0 && key < 10);
  }

  @Test
  void zipfianRanksHaveTheirWeights() {
    KeyChooser.Zipfian keys = KeyChooser.Zipfian.of(1_000);
    SplittableRandom random = new SplittableRandom(2);
    int[] counts = new int[1_000];
    int draws = 200_000;
    for (int i = 0; i < draws; i++) {
      counts[(int) keys.rank(random.nextDouble())]++;
    }
    double first = 1 / keys.zeta();
    assertThat(counts[0] / (double) draws).isBetween(first * 0.95, first * 1.05);
    assertThat(counts[1] / (double) draws).isBetween(first * 0.45, first * 0.56);
    assertThat(Arrays.stream(counts, 0, 100).sum()).isGreaterThan(draws / 2);
  }

  @Test
  void smallZipfianRangesWork() {
    SplittableRandom random = new SplittableRandom(3);
    for (long count = 1; count <= 3; count++) {
      KeyChooser keys = KeyChooser.Zipfian.of(count);
      for (int i = 0; i < 1_000; i++) {
        assertThat(keys.next(random)).isBetween(0L, count - 1);
      }
    }
  }

  @Test
  void keysAreSixteenBytesAndDifferent() {
    Set<String> keys = new HashSet<>();
    for (long key = 0; key < 10_000; key++) {
      byte[] bytes = BenchWorkload.keyBytes(key);
      assertThat(bytes).hasSize(16);
      keys.add(Arrays.toString(bytes));
    }
    assertThat(keys).hasSize(10_000);
  }

  /** Repetitive values would compress better than the data of users. */
  @Test
  void valuesAreAsCompressibleAsRequested() {
    SplittableRandom random = new SplittableRandom(4);
    Set<String> seen = new HashSet<>();
    Set<Byte> bytes = new HashSet<>();
    for (int i = 0; i < 10_000; i++) {
      byte[] value = BenchWorkload.value(random, 100, 40);
      assertThat(value).hasSize(100);
      seen.add(Arrays.toString(Arrays.copyOf(value, 40)));
      bytes.add(value[0]);
      for (int at = 40; at < 100; at++) {
        assertThat(value[at]).isEqualTo((byte) 'x');
      }
    }
    assertThat(seen).hasSize(10_000);
    assertThat(bytes).hasSize(256);
    assertThat(BenchWorkload.value(random, 100, 100)).doesNotContain(new byte[8]);
  }

  @Test
  void processUsageIsReadFromProc() {
    assertThat(ProcessUsage.cpuMicros(ProcessHandle.current())).isPositive();
    assertThat(ProcessUsage.residentBytes("Name:\tx\nVmRSS:\t  2048 kB\n")).isEqualTo(2 << 20);
  }

  @Test
  void stolenTimeIsAShareOfTheMachinesTime() {
    MachineTime before =
        MachineTime.of("cpu  100 0 50 850 0 0 0 7 3 0\ncpu0 1 1 1 1 1 1 1 1 1 1\n");
    MachineTime after =
        MachineTime.of("cpu  150 0 60 874 0 0 0 23 3 0\ncpu0 1 1 1 1 1 1 1 1 1 1\n");
    assertThat(after.stolenShareSince(before)).hasValue(0.16);
    assertThat(after.stolenShareSince(after)).isEmpty();
    assertThat(MachineTime.now().all() > 0).isEqualTo(Files.exists(Path.of("/proc/stat")));
  }

  @Test
  void resultsAreRatesAndCostsPerOperation() {
    Histogram latency = new Histogram(1, 1_000_000, 3);
    for (int i = 1; i <= 1_000; i++) {
      latency.recordValue(i);
    }
    Measurements measured =
        new Measurements(
            "write",
            new Interval(2, 2, latency, 3, new ProcessUsage(9_000, 1 << 20)),
            Map.of("UNAVAILABLE", 3L),
            5_000,
            OptionalDouble.of(0.034),
            List.of());
    assertThat(measured.whole().operationsPerSecond()).isEqualTo(500);
    assertThat(measured.text().lines().toList())
        .isEqualTo(
            List.of(
                "write",
                "  throughput     500 ops/s (1,000 in 2.0 s)",
                "  latency, us    p50 500 · p90 900 · p99 990 · p99.9 999 · max 1,000",
                "  errors         UNAVAILABLE 3",
                "  client CPU     5.0 us an operation",
                "  server CPU     9.0 us an operation",
                "  server memory  1.00 MiB",
                "  disturbed      the host withheld 3 % of this machine's CPU time"));
    assertThat(measured.json())
        .containsEntry("operations", 1_000L)
        .containsEntry("stolen_cpu_share", 0.034)
        .containsEntry("server_cpu_us_per_operation", 9.0);
  }

  /** Wider lines would be wrapped in a terminal, and their columns would not be aligned. */
  @Test
  void intervalsAreAlignedIn80Columns() {
    Interval usual = interval(60, 60, 1_500, 2, new ProcessUsage(9_000, 512 << 20));
    Interval widest =
        new Interval(
            604_800,
            0.1,
            latencies(280_000_000, 999_999),
            9_999_999,
            new ProcessUsage(9_999_990_000_000L, 999L << 30));
    Interval idle = new Interval(120, 60, latencies(1, 0), 7, new ProcessUsage(10_000, 1 << 30));
    assertThat(List.of(Interval.heading(true), usual.text(), idle.text(), Interval.heading(false)))
        .containsExactly(
            "time s   ops/s    p50 us    p99 us  p99.9 us    max us  errors  CPU us   memory",
            "    60      17     1,500     1,500     1,500     1,500       2     9.0  512 MiB",
            "   120       0         -         -         -         -       7       - 1.00 GiB",
            "time s   ops/s    p50 us    p99 us  p99.9 us    max us  errors");
    assertThat(widest.text()).hasSizeLessThanOrEqualTo(80).startsWith("604800 9999990 280");
  }

  /** A reader concludes from the two tenths whether latency grows with the data. */
  @Test
  void theTenthsOfARunAreCompared() {
    List<Interval> growing =
        IntStream.rangeClosed(1, 40).mapToObj(i -> interval(i, 1, i * 10L, 0, null)).toList();
    assertThat(Interval.firstTenth(growing).getTotalCount()).isEqualTo(4_000);
    assertThat(Interval.firstTenth(growing).getMaxValue()).isEqualTo(40);
    assertThat(Interval.lastTenth(growing).getTotalCount()).isEqualTo(4_000);
    assertThat(Interval.lastTenth(growing).getMinValue()).isEqualTo(370);
    Measurements measured =
        new Measurements(
            "write",
            new Interval(40, 40, latencies(1, 1), 0, null),
            Map.of(),
            0,
            OptionalDouble.empty(),
            growing);
    assertThat(measured.text())
        .endsWith("  p99, us        first tenth of the run 40 · last tenth 400\n");
    assertThat(measured.json())
        .containsEntry("first_tenth_p99_us", 40L)
        .containsEntry("last_tenth_p99_us", 400L);
  }

  private static Interval interval(
      double end, double seconds, long micros, long errors, @Nullable ProcessUsage servers) {
    return new Interval(end, seconds, latencies(micros, 1_000), errors, servers);
  }

  private static Histogram latencies(long micros, long count) {
    Histogram latencies = new Histogram(3);
    latencies.recordValueWithCount(micros, count);
    return latencies;
  }

  /** A server that stayed suspended after a benchmark would be lost for its cluster. */
  @Test
  @EnabledOnOs(value = OS.LINUX, disabledReason = "needs Linux")
  void aPausedProcessIsResumedAtTheEnd() throws Exception {
    Process paused = new ProcessBuilder("sleep", "600").start();
    try {
      try (RepeatedPause _ = RepeatedPause.start(paused.pid(), () -> {})) {
        awaitSuspended(paused);
      }
      assertThat(isSuspended(paused)).isFalse();
    } finally {
      paused.destroyForcibly();
    }
  }

  /** Ctrl-C and SIGTERM end the benchmark in the same way: the JVM runs its shutdown hooks. */
  @Test
  @EnabledOnOs(value = OS.LINUX, disabledReason = "needs Linux")
  void aPausedProcessIsResumedWhenTheBenchmarkIsKilled() throws Exception {
    Process paused = new ProcessBuilder("sleep", "600").start();
    Process bench =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "--enable-native-access=ALL-UNNAMED",
                "-cp",
                System.getProperty("java.class.path"),
                Pausing.class.getName(),
                Long.toString(paused.pid()))
            .inheritIO()
            .start();
    try {
      awaitSuspended(paused);
      bench.destroy();
      assertThat(bench.waitFor(5, TimeUnit.MINUTES)).isTrue();
      assertThat(isSuspended(paused)).isFalse();
    } finally {
      bench.destroyForcibly();
      paused.destroyForcibly();
    }
  }

  /** Pauses a process until this JVM is killed. */
  static final class Pausing {
    public static void main(String[] arguments) throws InterruptedException {
      try (RepeatedPause _ = RepeatedPause.start(Long.parseLong(arguments[0]), () -> {})) {
        Thread.sleep(600_000);
      }
    }
  }

  private static void awaitSuspended(Process process) {
    Awaitility.await()
        .pollInterval(Duration.ofMillis(5))
        .atMost(Duration.ofMinutes(5))
        .until(() -> isSuspended(process));
  }

  private static boolean isSuspended(Process process) throws IOException {
    return Files.readString(Path.of("/proc", Long.toString(process.pid()), "stat"))
        .contains(") T ");
  }

  @Test
  void aMissingProcessIsReportedBeforeTheRun() {
    StringWriter printed = new StringWriter();
    CommandLine line = AllCommands.commandLine();
    line.setErr(new PrintWriter(printed));
    assertThat(line.execute("bench", "--pause-pid", "99999999")).isEqualTo(1);
    assertThat(printed.toString().lines())
        .containsExactly(
            "cannot signal process 99999999: is it running, and does it belong to this user?");
    assertThat(line.execute("bench", "--pause-pid", "0")).isEqualTo(2);
    assertThat(line.execute("bench", "--every", "0")).isEqualTo(2);
  }

  @Test
  void theRangesOfAScanCoverTheRingInOrder() {
    for (int ranges : new int[] {1, 2, 7, 4_000}) {
      long[] tokens =
          LongStream.rangeClosed(0, ranges)
              .map(range -> ByteBuffer.wrap(BenchWorkload.boundary(range, ranges)).getLong())
              .toArray();
      assertThat(tokens).startsWith(Long.MIN_VALUE).endsWith(Long.MAX_VALUE);
      assertThat(tokens).isSorted().doesNotHaveDuplicates();
    }
  }
}
