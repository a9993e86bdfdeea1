package io.quorate.lab.drill;

import io.quorate.admin.api.Json;
import io.quorate.admin.api.SnapshotAnswers;
import io.quorate.admin.api.SnapshotAnswers.BackupStatus;
import io.quorate.client.Session;
import io.quorate.client.Statement;
import io.quorate.environment.real.PrivateFiles;
import io.quorate.tools.cli.AdminClient;
import io.quorate.tools.cli.CommandFailed;
import io.quorate.tools.cli.Pause;
import io.quorate.tools.cluster.NodeDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Runs a cluster for a long time with all features in use, and with frequent repair rounds, backups
 * and expiry. Its {@link Vitals} must level off. Only the last node is ever killed, because a
 * restart would hide the leaks of the others.
 */
final class Aging extends Drill {
  private static final int SAMPLES = 120;
  private static final int SAMPLES_PER_FAULT = 3;

  /** A trend needs this many. On a busy machine, they can take longer than a short run. */
  private static final int FEWEST_SAMPLES = 3;

  private static final long SHORTEST_SAMPLE_NANOS = TimeUnit.SECONDS.toNanos(3);

  /** In a shorter run, caches, feeds and backups are still filling after its first third. */
  private static final int JUDGED_MINUTES = 45;

  /** More than the 8,192 proposals that the metadata ring remembers, to detect retries. */
  private static final int METADATA_CHANGES = 8_500;

  /** More than the 16,384 conditional updates that each shard remembers, to detect duplicates. */
  private static final int UPDATES_PER_SHARD = 18_000;

  private static final int FILLING_IN_FLIGHT = 32;

  private static final Map<String, String> SETTINGS =
      Map.of(
          "repair_interval", "1m",
          "memtable_max_age_ms", "60000",
          "commitlog_segment_bytes", "4194304",
          "commitlog_archive_interval", "10s",
          "change_feed_retention", "5m",
          "metadata_snapshot_entries", "100",
          "block_cache_bytes", "8388608",
          "canary_interval", "1s",
          "trace_probability", "0.1",
          "audit_log", "true");

  private final RandomFaults faults = new RandomFaults();
  private final Vitals vitals = new Vitals();
  private final @Nullable Path chart;

  /**
   * @param chart the file for the chart; null for none
   */
  Aging(@Nullable Path chart) {
    super("aging", "all features, with faults: memory, files, threads and latency level off");
    this.chart = chart;
  }

  @Override
  @Nullable String unsupported() {
    return NodeGauges.unsupported();
  }

  @Override
  List<Map<String, String>> nodes() {
    return Collections.nCopies(3, SETTINGS);
  }

  @Override
  void prepare(List<NodeDirectory> nodes) {
    byte[] key = new byte[32];
    new SecureRandom().nextBytes(key);
    for (NodeDirectory node : nodes) {
      Path file = node.data().resolveSibling("keys").toAbsolutePath();
      try {
        PrivateFiles.createFile(file);
        Files.writeString(file, Base64.getEncoder().encodeToString(key) + "\n");
      } catch (IOException e) {
        throw new CommandFailed("cannot write " + file + ": " + e, e);
      }
      node.reconfigure(Map.of("encryption_key_file", Json.write(file.toString())));
      proxies.add(faults.proxyFor(node));
    }
  }

  @Override
  void run(Stage stage) {
    Report report = stage.report();
    AdminClient admin = Stage.admin(stage.nodes().getFirst());
    admin.send(SnapshotAnswers.SCHEDULE, Map.of("every_seconds", "120", "keep", "2"));
    long minutes = TimeUnit.NANOSECONDS.toMinutes(stage.holdNanos());
    if (minutes >= JUDGED_MINUTES) {
      fillHistories(stage);
    }
    BankWorkload bank = new BankWorkload(stage.driver(), Math.ceilDiv(stage.perSecond(), 10));
    MixedWorkload mixed;
    try (bank) {
      mixed = new MixedWorkload(stage.driver(), stage.perSecond());
      try (mixed) {
        age(stage, mixed);
      }
    }
    bank.report(report);
    mixed.report(report);
    report.fact("vitals", vitals.trends());
    if (minutes < JUDGED_MINUTES) {
      report.progress("growth is judged only from --duration %d on", 60 * JUDGED_MINUTES);
    } else {
      judge(report);
      BackupStatus backups = admin.send(SnapshotAnswers.BACKUP_STATUS);
      report.promise(backups.kept() > 0, "%d scheduled backups are kept", backups.kept());
    }
    if (chart != null) {
      draw(chart, "Three nodes for %d minutes, with %d faults".formatted(minutes, faults.count()));
    }
  }

  /**
   * Fills the bounded lists in which nodes remember recent requests. The load would need hours for
   * that, and their growth would look like a leak, or hide one.
   */
  private static void fillHistories(Stage stage) {
    Session session = stage.driver();
    session.execute("CREATE TABLE drill.filler (k int PRIMARY KEY, v int)");
    session.execute("CREATE ROLE filler");
    stage.report().progress("filling the nodes' lists of recent requests");
    repeat(session, METADATA_CHANGES, i -> "ALTER ROLE filler WITH LOGIN = " + (i % 2 == 0));
    int shards = stage.nodes().stream().mapToInt(node -> node.config().shards()).sum();
    repeat(
        session,
        shards * UPDATES_PER_SHARD,
        i -> "DELETE FROM drill.filler WHERE k = " + i % 1_000 + " IF EXISTS");
  }

  private static void repeat(Session session, int count, IntFunction<String> statement) {
    for (int first = 0; first < count; first += FILLING_IN_FLIGHT) {
      IntStream.range(first, first + FILLING_IN_FLIGHT)
          .mapToObj(i -> session.executeAsync(Statement.of(statement.apply(i))))
          .toList()
          .forEach(CompletableFuture::join);
    }
  }

  private void age(Stage stage, MixedWorkload mixed) {
    long begin = System.nanoTime();
    long everyNanos = Math.max(SHORTEST_SAMPLE_NANOS, stage.holdNanos() / SAMPLES);
    for (int sample = 1;
        sample <= FEWEST_SAMPLES || System.nanoTime() - begin < stage.holdNanos();
        sample++) {
      Pause.untilNanos(begin + sample * everyNanos);
      double minutes = (System.nanoTime() - begin) / 60e9;
      vitals.add(Vitals.Kind.LATENCY, "cluster", minutes, mixed.takeMedianMillis());
      long backupBytes =
          NodeGauges.sizeBytes(stage.nodes().getFirst().config().backups().directory());
      vitals.add(Vitals.Kind.BACKUPS, "cluster", minutes, backupBytes / 1e6);
      for (NodeDirectory node : stage.nodes()) {
        NodeGauges.read(node)
            .forEach((kind, value) -> vitals.add(kind, node.name(), minutes, value));
      }
      if (sample % SAMPLES_PER_FAULT == 1) {
        faults.strike(stage, List.of(stage.nodes().getLast()));
      }
    }
  }

  private void judge(Report report) {
    Map<Vitals.Kind, List<Vitals.Trend>> ofKinds =
        vitals.trends().stream()
            .collect(Collectors.groupingBy(Vitals.Trend::kind, TreeMap::new, Collectors.toList()));
    ofKinds.forEach((kind, trends) ->
        report.promise(
            trends.stream().allMatch(Vitals.Trend::isLevel),
            trends.stream()
                .map(each -> String.format(Locale.ROOT, "%.1f → %.1f", each.middle(), each.last()))
                .collect(Collectors.joining(", ", kind.label + ": ", ""))));
  }

  private void draw(Path file, String title) {
    CommandFailed.run(
        "cannot write the chart " + file,
        () -> Files.writeString(file, VitalsChart.svg(title, vitals)));
  }
}
