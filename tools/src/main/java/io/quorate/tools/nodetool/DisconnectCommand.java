package io.quorate.tools.nodetool;

import io.quorate.admin.api.AdminRoute;
import io.quorate.admin.api.ClusterAnswers.Combined;
import io.quorate.admin.api.NodeAnswers;
import io.quorate.admin.api.NodeAnswers.Affected;
import io.quorate.environment.Endpoint;
import io.quorate.tools.cli.CommandFailed;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code nodetool disconnect}: closes the connections of a client, and can keep it out. */
@Command(
    name = "disconnect",
    description = {
      "Closes a client's connections on all nodes, and can block it.",
      "A client must match all given options. Drivers reconnect unless blocked. Exits with 1 if a node has not confirmed the command."
    })
final class DisconnectCommand extends NodeToolCommand {
  @Option(
      names = "--application",
      paramLabel = "NAME",
      description = "the client's application name")
  private @Nullable String application;

  @Option(names = "--role", paramLabel = "NAME", description = "the client's role")
  private @Nullable String role;

  @Option(
      names = "--address",
      paramLabel = "IP[:PORT]",
      description = "the client's address; with a port, one connection")
  private @Nullable String address;

  @Option(
      names = "--block",
      paramLabel = "MINUTES",
      description = "also refuse its new connections, for up to a day")
  private @Nullable Integer blockMinutes;

  @Option(names = "--unblock", description = "lift the client's blocks instead")
  private boolean unblocks;

  @Override
  public Integer call() {
    Combined answer = askCluster(request());
    NodeRows<Affected> affected = NodeRows.of(answer, Affected.class);
    print(answer, _ -> affected.missing() + report(affected));
    return exitCode(affected.isComplete());
  }

  private AdminRoute<?> request() {
    AdminRoute<?> request =
        (unblocks ? NodeAnswers.UNBLOCK : NodeAnswers.DISCONNECT)
            .with("application", application)
            .with("role", role);
    if (address != null) {
      try {
        Endpoint client = Endpoint.parse(address, 0);
        request = request.with("host", client.host()).with("port", client.port());
      } catch (IllegalArgumentException e) {
        throw new CommandFailed("--address: " + e.getMessage(), e);
      }
    }
    if (request.arguments().isEmpty()) {
      throw new CommandFailed("name the client with --application, --role or --address");
    }
    if (blockMinutes != null && (unblocks || blockMinutes < 1)) {
      throw new CommandFailed("--block takes at least 1 minute, and excludes --unblock");
    }
    return blockMinutes == null ? request : request.with("block_seconds", 60L * blockMinutes);
  }

  private String report(NodeRows<Affected> affected) {
    int count = affected.rows().stream().mapToInt(each -> each.row().count()).sum();
    if (unblocks) {
      long nodes = affected.rows().stream().filter(each -> each.row().count() > 0).count();
      return count == 0
          ? "no block matches; 'nodetool clientstats' lists them\n"
          : "unblocked on " + SnapshotReports.count(nodes, "node") + "\n";
    }
    String closed =
        count == 0
            ? "no connection matches"
            : "closed " + SnapshotReports.count(count, "connection");
    if (blockMinutes == null) {
      return closed + (count == 0 ? "\n" : "; drivers reconnect unless you add --block\n");
    }
    return "%s; blocked for %d min on %s\n"
        .formatted(
            closed, blockMinutes, SnapshotReports.count(affected.answer().answered(), "node"));
  }
}
