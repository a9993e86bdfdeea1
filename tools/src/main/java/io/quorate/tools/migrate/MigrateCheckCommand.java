package io.quorate.tools.migrate;

import io.quorate.admin.api.Json;
import io.quorate.client.ServerException;
import io.quorate.migrate.rows.CqlCluster;
import io.quorate.migrate.rows.CqlRows;
import io.quorate.migrate.rows.ReadRate;
import io.quorate.migrate.rows.ScanSample;
import io.quorate.migrate.rows.TableLayout;
import io.quorate.migrate.schema.MigratedCluster;
import io.quorate.migrate.schema.MigrationPlan;
import io.quorate.migrate.schema.Remark;
import io.quorate.migrate.schema.Remark.Kind;
import io.quorate.migrate.schema.SizeEstimates;
import io.quorate.migrate.schema.TableDefinition;
import io.quorate.protocol.ErrorCode;
import io.quorate.tools.cli.Amounts;
import io.quorate.tools.cli.CommandFailed;
import io.quorate.tools.cli.QuorateCommand;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ParentCommand;

/** Shows the plan of a migration, with its size and time, and changes nothing. */
@Command(
    name = "check",
    description =
        "Shows what would move, be converted, or be left behind. Without --to, assumes an"
            + " empty Quorate cluster.")
final class MigrateCheckCommand extends QuorateCommand {
  private static final Duration ALL_SAMPLES = Duration.ofSeconds(5);
  private static final Duration ONE_SAMPLE = Duration.ofSeconds(1);
  private static final int TABLES_SHOWN = 10;
  private static final int NAMES_SHOWN = 20;

  @ParentCommand private MigrateCommand parent = new MigrateCommand();

  /**
   * The result.
   *
   * @param tables from the largest one
   * @param readSeconds the time in which one pass reads the source; null if no rows could be read
   */
  record CheckReport(
      String source,
      @Nullable String target,
      Map<String, Integer> objects,
      List<CheckedTable> tables,
      long bytes,
      @Nullable Long readSeconds,
      List<Remark> remarks) {}

  /**
   * @param bytes the estimated size of one copy of the rows, without compression
   */
  record CheckedTable(String name, long bytes) {}

  @Override
  public Integer call() {
    MigrateOptions options = parent.options;
    options.check();
    if (options.files.areGiven()) {
      throw new CommandFailed("the check reads a live cluster: use --from HOST, without --files");
    }
    CheckReport report;
    try (ClusterLink source = options.connectToSource()) {
      report = check(options, source);
    }

    PrintWriter out = out();
    (options.isJson ? List.of(Json.write(report)) : lines(report)).forEach(out::println);
    if (report.remarks().stream().anyMatch(remark -> remark.kind() == Kind.CONFLICT)) {
      throw new CommandFailed(
          "the migration would not begin: solve the problems that are listed above");
    }
    PrintWriter advice = options.isJson ? err() : out;
    return new Conclusion(options, report.remarks(), advice::println).exitCode();
  }

  private static CheckReport check(MigrateOptions options, ClusterLink source) {
    MigratedCluster from = source.read(options.movesRoles());
    MigratedCluster to = MigratedCluster.FUTURE_TARGET;
    if (!options.to.isEmpty()) {
      try (ClusterLink target = options.connectToTarget()) {
        to = target.read(options.movesRoles());
      }
    }
    MigrationPlan plan = options.plan(from, to);
    List<Remark> remarks = new ArrayList<>(plan.remarks());
    remarks.addAll(plan.limitsOfCql());

    SizeEstimates sizes = new SizeEstimates(source.catalog());
    Map<String, ScanSample> samples = sample(options, source, plan.tables(), sizes, remarks);
    List<CheckedTable> tables = new ArrayList<>();
    for (TableDefinition table : plan.tables()) {
      tables.add(
          new CheckedTable(
              table.toString(), size(sizes.bytes(table), samples.get(table.toString()))));
    }
    tables.sort(Comparator.comparingLong(CheckedTable::bytes).reversed());
    long bytes = tables.stream().mapToLong(CheckedTable::bytes).sum();
    return new CheckReport(
        from.schema().facts().toString(),
        options.to.isEmpty() ? null : to.schema().facts().toString(),
        plan.counts(),
        tables,
        bytes,
        readSeconds(options, bytes, samples.values()),
        remarks);
  }

  /** Scans the largest tables for a moment. A table that cannot be read is a conflict. */
  private static Map<String, ScanSample> sample(
      MigrateOptions options,
      ClusterLink source,
      List<TableDefinition> tables,
      SizeEstimates sizes,
      List<Remark> remarks) {
    CqlCluster cluster = source.cluster(options.sourceLevel, 1);
    ReadRate rate = new ReadRate(options.bytesPerSecond());
    Map<String, ScanSample> samples = new HashMap<>();
    long deadlineNanos = System.nanoTime() + ALL_SAMPLES.toNanos();
    for (TableDefinition table :
        tables.stream().sorted(Comparator.comparingLong(sizes::bytes).reversed()).toList()) {
      if (System.nanoTime() - deadlineNanos > 0) {
        break;
      }
      try {
        // Unlike a scan, this read is not repeated for minutes if replicas are down.
        Migration.hasRows(source.session(), table.quoted(), table.schema(), options.sourceLevel);
        TableLayout layout = TableLayout.read(source.session(), table.keyspace(), table.schema());
        samples.put(
            table.toString(), ScanSample.take(new CqlRows(cluster, layout, rate), ONE_SAMPLE));
      } catch (ServerException refused) {
        if (refused.code() != ErrorCode.UNAUTHORIZED) { // the plan has named the permission
          String text =
              "the source cannot read it at " + options.sourceLevel + ": " + refused.getMessage();
          remarks.add(new Remark(Kind.CONFLICT, table.toString(), text));
        }
      }
    }
    return samples;
  }

  /** A sample also counts memtables, and does not count overwritten values. */
  private static long size(long estimate, @Nullable ScanSample sample) {
    if (sample == null) {
      return estimate;
    }
    return sample.share() > 0
        ? Math.round(sample.bytes() / sample.share())
        : Math.max(estimate, sample.bytes());
  }

  /** The largest sample gives the speed, since the time of a small one is all round trips. */
  private static @Nullable Long readSeconds(
      MigrateOptions options, long bytes, Collection<ScanSample> samples) {
    double limit =
        options.bytesPerSecond() == 0 ? Double.MAX_VALUE : (double) options.bytesPerSecond();
    return samples.stream()
        .filter(sample -> sample.bytes() > 0)
        .max(Comparator.comparingLong(ScanSample::bytes))
        .map(sample -> options.parallelism * sample.bytes() / sample.seconds())
        .map(speed -> (long) Math.ceil((double) bytes / Math.min(speed, limit)))
        .orElse(null);
  }

  private static List<String> lines(CheckReport report) {
    List<String> lines = new ArrayList<>();
    BiConsumer<String, String> add =
        (label, text) ->
            lines.addAll(RemarkText.wrap("%-8s".formatted(label), " ".repeat(8), text));
    add.accept("source:", report.source());
    add.accept(
        "target:", Objects.requireNonNullElse(report.target(), "not checked; name it with --to"));
    add.accept("moves:", RemarkText.counts(report.objects()));
    add.accept(
        "size:", "about " + Amounts.bytes(report.bytes()) + " for each replica, not compressed");
    report.tables().stream()
        .filter(table -> table.bytes() > 0)
        .limit(TABLES_SHOWN)
        .forEach(
            table -> lines.add("%16s  %s".formatted(Amounts.bytes(table.bytes()), table.name())));
    if (report.readSeconds() != null) {
      add.accept(
          "time:",
          "each pass reads for at least %s. The first one also writes all rows, and can take several times as long"
              .formatted(Amounts.duration(report.readSeconds())));
    }
    lines.addAll(RemarkText.lines(report.remarks(), NAMES_SHOWN));
    return lines;
  }
}
