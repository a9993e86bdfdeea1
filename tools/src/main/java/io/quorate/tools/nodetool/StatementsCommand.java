package io.quorate.tools.nodetool;

import io.quorate.admin.api.OverviewAnswers;
import io.quorate.admin.api.OverviewAnswers.Advice;
import io.quorate.admin.api.OverviewAnswers.ClientShare;
import io.quorate.admin.api.OverviewAnswers.PartitionShare;
import io.quorate.admin.api.OverviewAnswers.StatementList;
import io.quorate.admin.api.OverviewAnswers.StatementLoad;
import io.quorate.environment.Endpoint;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.tools.cli.Amounts;
import io.quorate.tools.cli.CommandFailed;
import io.quorate.tools.cli.TextTable;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code nodetool statements}: the requests to all nodes, by fingerprint. */
@Command(
    name = "statements",
    description = {
      "Shows the costliest statements and their clients.",
      "The figures cover all nodes, and the last five to ten minutes."
    })
final class StatementsCommand extends NodeToolCommand {
  private static final int ANSWER_MILLIS = 10_000;

  private enum Order {
    TIME,
    RATE,
    P99,
    ERRORS,
    ROWS,
    TOMBSTONES;

    double of(StatementLoad statement) {
      return switch (this) {
        case TIME -> (double) statement.totalMicros();
        case RATE -> statement.perSecond();
        case P99 -> (double) statement.p99Micros();
        case ERRORS -> (double) statement.errors();
        case ROWS -> (double) statement.rowsRead() / Math.max(1, statement.rowsReturned());
        case TOMBSTONES -> (double) statement.tombstones() / statement.calls();
      };
    }
  }

  @Option(names = "-k", description = "how many to show (default: ${DEFAULT-VALUE})")
  private int count = 10;

  @Option(names = "--sort", description = "${COMPLETION-CANDIDATES} (default: ${DEFAULT-VALUE})")
  private Order order = Order.TIME;

  @Override
  public Integer call() {
    if (count < 1) {
      throw new CommandFailed("-k must be at least 1");
    }
    StatementList all = nodetool().connect(ANSWER_MILLIS).send(OverviewAnswers.STATEMENTS);
    List<StatementLoad> shown =
        all.statements().stream()
            .sorted(Comparator.comparingDouble(order::of).reversed())
            .limit(count)
            .toList();
    return print(
        new StatementList(shown, all.nodes(), all.missingNodes()), _ -> report(all, shown));
  }

  private static String report(StatementList all, List<StatementLoad> shown) {
    StringBuilder out = new StringBuilder();
    if (!all.missingNodes().isEmpty()) {
      String hosts =
          all.missingNodes().stream().map(Endpoint::host).collect(Collectors.joining(", "));
      out.append(Reports.wrapped(2, "! the figures omit the requests to " + hosts + ": no answer"))
          .append("\n\n");
    }
    if (shown.isEmpty()) {
      return out + "no statement has read or written rows in the last minutes\n";
    }
    out.append(figures(all, shown));
    for (int i = 0; i < shown.size(); i++) {
      StatementLoad each = shown.get(i);
      String keyspace = each.keyspace() == null ? "" : "in " + each.keyspace() + ": ";
      out.append("\n%-3d %s\n".formatted(i + 1, Reports.wrapped(4, keyspace + each.text())));
      out.append(sources(each));
      for (Advice advice : each.advice()) {
        out.append("    ! ")
            .append(Reports.wrapped(6, advice.name() + ": " + advice.next()))
            .append('\n');
      }
    }
    int more = all.statements().size() - shown.size();
    return out + (more > 0 ? "\nand " + more + " more; -k shows them\n" : "");
  }

  private static String sources(StatementLoad statement) {
    StringBuilder out = new StringBuilder();
    List<ConsistencyLevel> levels = Objects.requireNonNullElse(statement.levels(), List.of());
    if (!levels.isEmpty()) {
      out.append(
          detail("level", levels.stream().map(Enum::name).collect(Collectors.joining(", "))));
    }
    for (ClientShare each :
        Objects.requireNonNullElse(statement.topClients(), List.<ClientShare>of())) {
      out.append(detail("client", each.client() + ": " + Amounts.percent(each.share())));
    }
    for (PartitionShare each :
        Objects.requireNonNullElse(statement.topPartitions(), List.<PartitionShare>of())) {
      out.append(detail("partition", each.key() + ": " + Amounts.percent(each.share())));
    }
    return out.toString();
  }

  /** Returns a labelled line that stands below a statement. */
  static String detail(String label, String text) {
    return "    %-10s %s\n".formatted(label, Reports.wrapped(15, text));
  }

  private static TextTable figures(StatementList all, List<StatementLoad> shown) {
    double allMicros = Math.max(1, all.statements().stream().mapToDouble(Order.TIME::of).sum());
    TextTable table =
        new TextTable(
            "#", "Time", "Calls/s", "p50", "p99", "Errors", "Read/returned", "Tombstones");
    for (int i = 0; i < shown.size(); i++) {
      StatementLoad each = shown.get(i);
      table.row(
          i + 1,
          Amounts.percent(Order.TIME.of(each) / allMicros),
          TopReport.rate(each.perSecond()),
          TopReport.rate(each.p50Micros() / 1_000.0) + " ms",
          TopReport.rate(each.p99Micros() / 1_000.0) + " ms",
          Amounts.count(each.errors()),
          each.rowsRead() == 0 ? "" : TopReport.rate(Order.ROWS.of(each)),
          each.tombstones() == 0 ? "" : TopReport.rate(Order.TOMBSTONES.of(each)));
    }
    return table;
  }
}
