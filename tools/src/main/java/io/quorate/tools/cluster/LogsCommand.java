package io.quorate.tools.cluster;

import io.quorate.tools.cli.CommandFailed;
import io.quorate.tools.cli.QuorateCommand;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code quorate logs}. It finds the files, and {@code tail} reads them. */
@Command(name = "logs", description = "Shows the logs of a cluster started with 'up'.")
public final class LogsCommand extends QuorateCommand {
  @Option(names = "--dir", description = "cluster directory (default: ${DEFAULT-VALUE})")
  private Path dir = Contact.DEFAULT_DIRECTORY;

  @Option(names = "--node", paramLabel = "N", description = "show only this node")
  private @Nullable Integer only;

  @Option(
      names = {"-n", "--lines"},
      paramLabel = "N",
      description = "the last lines of each node (default: ${DEFAULT-VALUE})")
  private int lines = 20;

  @Option(
      names = {"-f", "--follow"},
      description = "also show new lines, until Ctrl-C")
  private boolean follows;

  @Override
  public Integer call() throws IOException, InterruptedException {
    require(lines >= 0, "--lines must not be negative");
    PrintWriter out = out();
    List<String> command = new ArrayList<>(List.of("tail", "-n", Integer.toString(lines)));
    command.addAll(follows ? List.of("-F", "--") : List.of("--"));
    command.addAll(files(LocalCluster.nodes(dir.toAbsolutePath().normalize())));
    Process tail = new ProcessBuilder(command).redirectErrorStream(true).start();
    try (BufferedReader reader = tail.inputReader(StandardCharsets.UTF_8)) {
      for (String line = reader.readLine(); line != null; line = reader.readLine()) {
        out.println(line);
        if (out.checkError()) { // flushes; true if the reader of a pipe has ended
          return 0;
        }
      }
      return tail.waitFor();
    } finally {
      tail.destroy();
    }
  }

  private List<String> files(List<NodeDirectory> nodes) {
    if (nodes.isEmpty()) {
      throw new CommandFailed(
          "there is no cluster in "
              + dir
              + ". For the log of a server, run 'journalctl -u quorate'. For that of a"
              + " container, run 'docker logs NAME' or 'kubectl logs NAME' outside it.");
    }
    List<String> files =
        nodes.stream()
            .filter(node -> (only == null || node.number() == only) && Files.exists(node.log()))
            .map(node -> LocalCluster.relative(node.log()).toString())
            .toList();
    if (files.isEmpty()) {
      throw new CommandFailed(
          "there is no log" + (only == null ? "" : " of node" + only) + " in " + dir);
    }
    return files;
  }
}
