package io.quorate.system.size;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.node.TestTimeout;
import io.quorate.system.Clients;
import io.quorate.system.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * If this breaks, a long job uses one core of a large server, or its threads take all memory. The
 * nodes believe that they have 64 cores. A job can use as many cores as its CPU time is a multiple
 * of that of its busiest thread.
 */
@Tag("soak")
class CoresOfJobsTest {
  private static final String CORES = "-XX:ActiveProcessorCount=64";
  private static final String OPTIMIZED = "-XX:TieredStopAtLevel=4";
  private static final String UNLIMITED =
      "auto_compaction: false\ncompaction_throughput: 0\nstream_throughput: 0\nbackup_throughput: 0\n";

  @TempDir private Path directory;

  private static void fill(TestCluster cluster, String keyspace, int rows, int valueBytes) {
    Clients.run(
        0,
        "bench write -h %s --keyspace %s --replication 1 --prepare --keys %d --value-bytes %d --requests 1 --warmup 0"
            .formatted(cluster.address(1), keyspace, rows, valueBytes)
            .split(" "));
    cluster.tool(0, "flush");
  }

  private static void buildIndexes(TestCluster cluster, String... keyspaces) {
    for (String keyspace : keyspaces) {
      cluster.shell("CREATE INDEX ON " + keyspace + ".rows (value)");
    }
    TestTimeout.await()
        .pollInterval(Duration.ofMillis(500))
        .failFast(() -> assertThat(cluster.forkedNode(1).log()).doesNotContain("OutOfMemoryError"))
        .until(() ->
            cluster
                    .tool(0, "tasks", "list")
                    .lines()
                    .filter(line -> line.matches("(?i).*index.build.*done.*"))
                    .count()
                >= keyspaces.length);
  }

  @Test
  void indexBuildsFitIntoASmallHeap() throws Exception {
    try (TestCluster cluster =
        new TestCluster(directory).with(UNLIMITED).forked("-Xmx512m").startNodes(1)) {
      for (int i = 0; i < 16; i++) {
        fill(cluster, "a", 20_000, 900);
        fill(cluster, "b", 20_000, 900);
      }
      cluster.stop(1).forked("-Xmx512m", CORES).start(1, "shards: 64");
      cluster.awaitSettled();
      // With a limit, all builds are under way at the same time, however few cores there are.
      cluster.tool(0, "settings", "set", "compaction_throughput", "64");
      buildIndexes(cluster, "a", "b");
    }
  }

  /** Prints the cores of each job. It takes some minutes, 8 GiB of memory and 15 GB of disk. */
  @Test
  @Tag("manual")
  void measureTheCoresOfEachJob() throws Throwable {
    try (TestCluster cluster = new TestCluster(directory)) {
      cluster
          .with(UNLIMITED + "seeds: [" + cluster.address(1) + "]")
          .forked("-Xmx3g", OPTIMIZED)
          .startNodes(1);
      fill(cluster, "bench", 1_500_000, 900);
      cluster.shell(
          "ALTER KEYSPACE bench WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 2}");
      cluster.stop(1).forked("-Xmx3g", OPTIMIZED, CORES).start(1, "shards: 64");
      measure("compaction", cluster, () -> cluster.tool(0, "compact", "bench", "rows"));
      cluster.begin(2, "shards: 64");
      TestTimeout.await().until(() -> cluster.forkedNode(2).log().contains("fetching the rows"));
      measure(
          "join",
          cluster,
          () ->
              TestTimeout.await().until(() -> cluster.forkedNode(2).log().contains("fetched all")));
      cluster.forkedNode(2).awaitReady();
      cluster.awaitSettled();
      measure("repair", cluster, () -> cluster.tool(0, "repair", "bench", "rows"));
      measure("backup", cluster, () -> cluster.tool(0, "backup", "full"));
      measure(
          "restore",
          cluster,
          () -> cluster.tool(0, "restore", "full", "bench.rows", "--as", "copy"));
      measure("index build", cluster, () -> buildIndexes(cluster, "bench"));
    }
  }

  private static void measure(String name, TestCluster cluster, Runnable job) throws Exception {
    List<ThreadMeter> meters = new ArrayList<>();
    for (int number : cluster.running()) {
      meters.add(new ThreadMeter(cluster.forkedNode(number).process().pid()));
    }
    CompletableFuture<Void> running = CompletableFuture.runAsync(job);
    for (boolean isDone = false; !isDone; ) {
      Thread.sleep(100); // a thread that has ended leaves no figures
      isDone = running.isDone();
      for (ThreadMeter meter : meters) {
        meter.sample();
      }
    }
    running.get();
    meters.forEach(meter -> System.out.println(name + ": " + meter));
  }

  /** The CPU time of the threads of a process, without those of the JVM itself. */
  private static final class ThreadMeter {
    private final Path tasks;
    private final Map<Path, Long> lastNanos = new HashMap<>();
    private final Map<String, Long> nanosByThread = new HashMap<>();

    ThreadMeter(long pid) throws IOException {
      tasks = Path.of("/proc/" + pid + "/task");
      sample();
      nanosByThread.clear();
    }

    void sample() throws IOException {
      try (Stream<Path> all = Files.list(tasks)) {
        for (Path task : all.toList()) {
          try {
            sample(task);
          } catch (IOException e) {
            if (Files.exists(task)) {
              throw e;
            }
          }
        }
      }
    }

    private void sample(Path task) throws IOException {
      long nanos = Long.parseLong(Files.readString(task.resolve("schedstat")).split(" ")[0]);
      long grown = nanos - Objects.requireNonNullElse(lastNanos.put(task, nanos), 0L);
      String name = grown == 0 ? "" : Files.readString(task.resolve("comm")).strip();
      if (!name.matches("|(C[12] |G[C1] |VM ).*")) {
        // Each phase of these jobs starts new threads, which must not count as further cores.
        boolean isRenewed = name.matches("(imports|exports|snapshots)-.*");
        nanosByThread.merge(isRenewed ? name : name + "/" + task.getFileName(), grown, Long::sum);
      }
    }

    @Override
    public String toString() {
      double all = nanosByThread.values().stream().mapToLong(Long::longValue).sum();
      Map.Entry<String, Long> busiest =
          Collections.max(nanosByThread.entrySet(), Map.Entry.comparingByValue());
      return "%.1f cores; %.1f s of CPU time, most in %s"
          .formatted(all / busiest.getValue(), all / 1e9, busiest.getKey());
    }
  }
}
