package io.quorate.tools.nodetool;

import io.quorate.admin.api.ClusterAnswers.Combined;
import io.quorate.admin.api.NodeAnswers;
import io.quorate.admin.api.NodeAnswers.RunningQuery;
import io.quorate.tools.cli.CommandFailed;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code nodetool cancelquery}: ends one read, on whichever node it runs. */
@Command(
    name = "cancelquery",
    description = {
      "Cancels a running read.",
      "Its client gets an error that drivers do not retry."
    })
final class CancelQueryCommand extends NodeToolCommand {
  @Parameters(paramLabel = "ID", description = "the ID that 'nodetool queries' shows")
  private String id = "";

  @Override
  public Integer call() {
    Combined answer = askCluster(NodeAnswers.CANCEL_QUERY.with("id", id));
    NodeRows<RunningQuery> found = NodeRows.of(answer, RunningQuery.class);
    if (found.rows().isEmpty()) {
      throw new CommandFailed(
          "request "
              + id
              + " was not found"
              + (found.isComplete() ? "; it may have finished" : " on the nodes that responded"));
    }
    if (!found.rows().getFirst().row().cancellable()) {
      throw new CommandFailed("only reads can be cancelled; a write may have reached replicas");
    }
    return print(answer, _ -> "cancelled " + QueriesCommand.describe(found.rows().getFirst()));
  }
}
