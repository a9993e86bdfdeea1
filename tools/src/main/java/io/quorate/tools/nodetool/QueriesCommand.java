package io.quorate.tools.nodetool;

import io.quorate.admin.api.ClusterAnswers.Combined;
import io.quorate.admin.api.NodeAnswers;
import io.quorate.admin.api.NodeAnswers.RunningQuery;
import io.quorate.tools.cli.Amounts;
import io.quorate.tools.cli.CommandFailed;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code nodetool queries}: the requests that are running on all nodes. */
@Command(
    name = "queries",
    description = "Lists the longest-running requests of all nodes, with their clients.")
final class QueriesCommand extends NodeToolCommand {
  @Option(names = "-k", description = "how many to show (default: ${DEFAULT-VALUE})")
  private int count = 10;

  @Override
  public Integer call() {
    if (count < 1) {
      throw new CommandFailed("-k must be at least 1");
    }
    Combined answer = askCluster(NodeAnswers.QUERIES.with("count", count));
    return print(answer, _ -> report(NodeRows.of(answer, RunningQuery.class)));
  }

  private static String report(NodeRows<RunningQuery> running) {
    return running.missing()
        + (running.rows().isEmpty()
            ? "no requests are running\n"
            : running.rows().stream()
                .map(QueriesCommand::describe)
                .collect(Collectors.joining("\n")));
  }

  static String describe(NodeRows.Sent<RunningQuery> sent) {
    RunningQuery query = sent.row();
    String kind = query.kind().isEmpty() ? "" : ", " + query.kind();
    String head =
        Amounts.latency(1_000 * query.runningMicros()) + " on " + sent.node().brief() + kind;
    return query.id()
        + "  "
        + Reports.wrapped(12, head)
        + "\n    "
        + Reports.wrapped(4, query.statement())
        + "\n"
        + StatementsCommand.detail("client", query.client() + ", port " + query.port())
        + (query.partition() == null
            ? ""
            : StatementsCommand.detail("partition", query.partition()));
  }
}
