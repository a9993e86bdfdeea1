package io.quorate.tools.cluster;

import io.quorate.tools.cli.CommandFailed;
import io.quorate.tools.cli.QuorateCommand;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code quorate down}. */
@Command(name = "down", description = "Stops a cluster started with 'up'.")
public final class DownCommand extends QuorateCommand {
  private static final int MAX_KEPT_NAMES = 5;

  @Option(names = "--dir", description = "cluster directory (default: ${DEFAULT-VALUE})")
  private Path dir = Contact.DEFAULT_DIRECTORY;

  @Option(names = "--node", paramLabel = "N", description = "stop only this node")
  private @Nullable Integer only;

  @Option(
      names = "--delete",
      description = "also delete the nodes and their data; backups and other files stay")
  private boolean deletes;

  @Override
  public Integer call() throws IOException {
    PrintWriter out = out();
    LocalCluster cluster = new LocalCluster(dir, "", out);
    if (deletes) {
      delete(cluster, out);
      return 0;
    }
    List<NodeDirectory> nodes =
        cluster.nodesWithGaps().stream().filter(n -> only == null || n.number() == only).toList();
    if (nodes.isEmpty()) {
      throw new CommandFailed(
          "there is no " + (only == null ? "cluster" : "node" + only) + " in " + dir);
    }
    stop(cluster, nodes, out);
    return 0;
  }

  private void delete(LocalCluster cluster, PrintWriter out) throws IOException {
    require(only == null, "--delete deletes all nodes: leave out --node");
    cluster.requireCreatedByUp();
    try (FileChannel _ = cluster.lock()) {
      stop(cluster, cluster.nodesWithGaps(), out);
      List<String> kept = cluster.deleteCreated();
      out.println("deleted the cluster in " + dir);
      if (!kept.isEmpty()) {
        String more = kept.size() > MAX_KEPT_NAMES ? " and more" : "";
        out.println(
            "kept " + String.join(", ", kept.stream().limit(MAX_KEPT_NAMES).toList()) + more);
      }
    }
  }

  private static void stop(LocalCluster cluster, List<NodeDirectory> nodes, PrintWriter out) {
    List<NodeDirectory> running = nodes.stream().filter(n -> n.process().isPresent()).toList();
    cluster.stop(running);
    out.println(
        running.isEmpty()
            ? "no node was running"
            : "stopped " + String.join(", ", running.stream().map(NodeDirectory::name).toList()));
  }
}
