package io.quorate.tools.nodetool;

import static io.quorate.tools.nodetool.StatementsCommand.detail;

import io.quorate.admin.api.ClusterAnswers.Combined;
import io.quorate.admin.api.ConsistencyAnswers;
import io.quorate.admin.api.ConsistencyAnswers.ConsistencyReport;
import io.quorate.admin.api.ConsistencyAnswers.Guarantee;
import io.quorate.admin.api.ConsistencyAnswers.LevelChange;
import io.quorate.admin.api.ConsistencyAnswers.LevelUse;
import io.quorate.admin.api.ConsistencyAnswers.ReplicaRole;
import io.quorate.admin.api.ConsistencyAnswers.StaleShare;
import io.quorate.admin.api.ConsistencyAnswers.TableConsistency;
import io.quorate.admin.api.ConsistencyAnswers.WeakestPair;
import io.quorate.admin.api.OverviewAnswers.ClientShare;
import io.quorate.tools.cli.Amounts;
import io.quorate.tools.cli.TextTable;
import java.math.BigDecimal;
import java.math.MathContext;
import java.util.List;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code nodetool consistency}: the levels that clients use, and the stale reads that they get. */
@Command(
    name = "consistency",
    description = {
      "Shows whether reads see the last write, and how many are stale.",
      "The figures cover all nodes, and the last 30 to 60 minutes."
    })
final class ConsistencyCommand extends NodeToolCommand {
  private static final String LEGEND =
      "The sums are: replicas written + replicas read, against all replicas.\n";

  @Parameters(
      arity = "0..2",
      paramLabel = "TABLE",
      description = "KEYSPACE.TABLE: show its levels, their clients, and what to change")
  private List<String> table = List.of();

  @Override
  public Integer call() {
    String name = table.isEmpty() ? null : String.join(".", table);
    Combined answer = askCluster(ConsistencyAnswers.CONSISTENCY.with("table", name));
    return print(answer, _ -> report(answer, !table.isEmpty()));
  }

  static String report(Combined answer, boolean isOfOneTable) {
    ConsistencyReport report = NodeRows.convert(answer.result(), ConsistencyReport.class);
    String warnings = warnings(answer, report);
    if (report.tables().isEmpty()) {
      return warnings
          + "no client has read or written "
          + (isOfOneTable ? "this table" : "a table")
          + " in the last 30 minutes\n";
    }
    return warnings
        + (isOfOneTable ? details(report.tables().getFirst(), report) : overview(report));
  }

  private static String warnings(Combined answer, ConsistencyReport report) {
    String missing = new NodeRows<>(answer, List.of()).missing();
    if (report.omittedRequests() > 0) {
      missing +=
          "! "
              + Amounts.count(report.omittedRequests())
              + " requests were not counted: too many tables and levels are in use\n";
    }
    return missing.isEmpty()
        ? ""
        : missing + "! the verdicts lack those requests, which may use weaker levels\n\n";
  }

  private static String overview(ConsistencyReport report) {
    TextTable verdicts =
        new TextTable("Table", "Replicas", "Writes", "Reads", "Reads see the last write");
    TextTable stale = new TextTable("Stale reads", "Last 30-60 minutes", "Last 15-30 seconds");
    for (TableConsistency each : report.tables()) {
      WeakestPair pair = each.weakest();
      verdicts.row(
          name(each),
          replicas(each),
          weakest(each.writes(), pair == null ? 0 : pair.write()),
          weakest(each.reads(), pair == null ? 0 : pair.read()),
          each.summary());
      if (each.stale().samples() > 0) {
        stale.row(name(each), brief(each.stale()), brief(each.staleNow()));
      }
    }
    String hint =
        report.tables().stream()
            .filter(each -> each.change() != null)
            .findFirst()
            .map(each ->
                "\n"
                    + Reports.wrapped(
                        0,
                        "'nodetool consistency "
                            + name(each)
                            + "' shows the clients, and what to change.")
                    + "\n")
            .orElse("");
    return verdicts + "\n" + LEGEND + (stale.isEmpty() ? "" : "\n" + stale) + hint;
  }

  private static String name(TableConsistency table) {
    return table.keyspace() + "." + table.table();
  }

  private static String replicas(TableConsistency table) {
    return table.replicas().values().stream()
            .map(String::valueOf)
            .collect(Collectors.joining(" + "))
        + (table.replicationChanging() ? ", changing" : "");
  }

  private static String weakest(List<LevelUse> levels, int index) {
    return levels.isEmpty() ? "-" : level(levels.get(index));
  }

  private static String level(LevelUse use) {
    return use.level()
        + (use.serialLevel() == null ? "" : " with IF")
        + (use.causal() ? ", causal" : "");
  }

  private static String brief(StaleShare stale) {
    if (stale.samples() == 0) {
      return "no samples";
    }
    String share = stale.stale() == 0 ? "none" : percent(stale.share());
    return share + " of " + Amounts.count(stale.samples()) + " sampled";
  }

  /** Stale reads are often rare, so two digits are shown however small the share is. */
  private static String percent(double share) {
    return new BigDecimal(100 * share).round(new MathContext(2)).toPlainString() + " %";
  }

  private static String details(TableConsistency table, ConsistencyReport report) {
    StringBuilder out = new StringBuilder();
    out.append(name(table) + ", replicas: " + replicas(table) + "\n\n").append(levels(table));
    out.append("\nReads see the last write: " + table.summary() + "\n");
    WeakestPair pair = table.weakest();
    if (pair != null) {
      LevelUse write = table.writes().get(pair.write());
      LevelUse read = table.reads().get(pair.read());
      out.append(drawing(pair.replicas(), write, read));
      if (table.verdict() != Guarantee.ALWAYS) {
        out.append(sources("Reads", read)).append(sources("Writes", write));
      }
    }
    out.append(staleReads(table, report));
    LevelChange change = table.change();
    if (change != null) {
      out.append("\nCheapest change\n    " + Reports.wrapped(4, change.advice()) + "\n");
    }
    return out.toString();
  }

  private static TextTable levels(TableConsistency table) {
    TextTable levels =
        new TextTable("Kind", "Level", "Data centre", "Requests", "Failed", "p99", "Last used");
    for (boolean isWrite : new boolean[] {true, false}) {
      for (LevelUse use : isWrite ? table.writes() : table.reads()) {
        levels.row(
            isWrite ? "write" : "read",
            level(use),
            use.datacenter(),
            Amounts.count(use.requests()),
            Amounts.count(use.failures()),
            Amounts.latency(1_000 * use.p99Micros()),
            use.idleSeconds() < 5 ? "now" : Amounts.duration(use.idleSeconds()) + " ago");
      }
    }
    return levels;
  }

  /** Draws the replicas that answer in the worst case. Data centres stand apart. */
  private static String drawing(List<ReplicaRole> replicas, LevelUse write, LevelUse read) {
    StringBuilder written = new StringBuilder("    %-10s ".formatted("write"));
    StringBuilder asked = new StringBuilder("    %-10s ".formatted("read"));
    for (int i = 0; i < replicas.size(); i++) {
      ReplicaRole each = replicas.get(i);
      String gap = i > 0 && !each.datacenter().equals(replicas.get(i - 1).datacenter()) ? "  " : "";
      written.append(gap).append(each.written() ? "[W]" : "[ ]");
      asked.append(gap).append(each.read() ? "[R]" : "[ ]");
    }
    return "    The replicas that answer in the worst case:\n"
        + (written + "  at " + level(write) + "\n")
        + (asked + "  at " + level(read) + "\n");
  }

  private static String sources(String kind, LevelUse use) {
    StringBuilder out = new StringBuilder("\n" + kind + " at " + level(use) + "\n");
    for (ClientShare each : use.clients()) {
      out.append(detail("client", each.client() + ": " + percent(each.share())));
    }
    use.statements().forEach(text -> out.append(detail("statement", text)));
    return out.toString();
  }

  private static String staleReads(TableConsistency table, ConsistencyReport report) {
    StaleShare stale = table.stale();
    if (stale.samples() == 0) {
      String why =
          report.sampleProbability() == 0
              ? "stale_read_sample_probability is 0"
              : "no read by key was sampled";
      return table.change() == null ? "" : "\nStale reads are unknown: " + why + "\n";
    }
    String ages =
        "    The missed writes were %s old on average, and at most %s.\n"
            .formatted(age(stale.meanAgeMillis()), age(stale.maxAgeMillis()));
    return "\nStale reads in the last\n"
        + detail("30-60 min", withError(stale))
        + detail("15-30 s", withError(table.staleNow()))
        + (stale.stale() == 0 ? "" : ages);
  }

  private static String age(long millis) {
    return millis < 1_000 ? millis + " ms" : Amounts.duration(Math.round(millis / 1_000.0));
  }

  private static String withError(StaleShare stale) {
    if (stale.samples() == 0) {
      return brief(stale);
    }
    String least = stale.stale() == 0 ? "below " : percent(stale.low()) + " to ";
    return brief(stale) + "; the true share is probably " + least + percent(stale.high());
  }
}
