package io.quorate.tools.nodetool;

import io.quorate.admin.api.AdminRoute;
import io.quorate.admin.api.ClusterAnswers;
import io.quorate.admin.api.ClusterAnswers.NodeStatus;
import io.quorate.admin.api.ClusterAnswers.Status;
import io.quorate.admin.api.ConsistencyAnswers;
import io.quorate.admin.api.HistoryAnswers;
import io.quorate.admin.api.Json;
import io.quorate.admin.api.NodeAnswers;
import io.quorate.admin.api.OverviewAnswers;
import io.quorate.admin.api.OwnershipAnswers;
import io.quorate.admin.api.RingAnswers;
import io.quorate.admin.api.TableAnswers;
import io.quorate.admin.api.TaskAnswers;
import io.quorate.tools.cli.AdminClient;
import io.quorate.tools.cli.CommandFailed;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/**
 * {@code nodetool debug-zip}: the state of all nodes in one file, for a bug report.
 *
 * <pre>
 *   schema.cql, overview.json, …     the cluster, as the contacted node sees it
 *   nodes/10.0.0.1_7000/info.json, … the answers of each node
 *   missing.txt                      the requests that have failed, if there are any
 * </pre>
 *
 * <p>The file must have no secret and no value of a row. So it has only the answers that are listed
 * here, and none of the fields that may quote a key.
 */
@Command(
    name = "debug-zip",
    description = {
      "Collects diagnostics for a bug report.",
      "Includes the schema and addresses, but no rows, keys, roles, passwords or logs."
    })
final class DebugZipCommand extends NodeToolCommand {
  private static final int ANSWER_MILLIS = 10_000;

  private static final List<AdminRoute<?>> OF_CLUSTER =
      List.of(
          OverviewAnswers.OVERVIEW,
          ClusterAnswers.DESCRIPTION,
          ClusterAnswers.RING,
          OverviewAnswers.STATEMENTS,
          ConsistencyAnswers.CONSISTENCY);

  private static final List<AdminRoute<?>> OF_EACH_NODE =
      List.of(
          ClusterAnswers.STATUS,
          NodeAnswers.SETTINGS,
          RingAnswers.RAFT,
          ClusterAnswers.GOSSIP,
          OwnershipAnswers.CHANGES,
          NodeAnswers.THREADS,
          TableAnswers.TABLES,
          TaskAnswers.TASKS,
          TaskAnswers.COMPACTIONS,
          TaskAnswers.COMPACTION_HISTORY,
          TableAnswers.PROXY_HISTOGRAMS);

  private static final List<String> PERIODS = List.of("10m", "1h", "1d");
  private static final AdminRoute<?> ALL_EVENTS = HistoryAnswers.EVENTS.with("count", 1_000);

  /** The fields that may quote a key or a role. The metrics have the names of the problems. */
  private static final Set<String> FIELDS_WITH_KEYS =
      Set.of("problems", "outcome", "result", "top_clients", "top_partitions");

  @Parameters(
      arity = "0..1",
      paramLabel = "FILE",
      description = "a new file (default: ${DEFAULT-VALUE})")
  private Path file = Path.of("quorate-debug.zip");

  private final List<String> missing = new ArrayList<>();

  /** The result of the command. */
  record Collected(String file, int nodes, int clusterNodes, List<String> missing) {}

  @Override
  public Integer call() {
    AdminClient contacted = nodetool().connect(ANSWER_MILLIS);
    Status status = contacted.send(ClusterAnswers.STATUS);
    int answered = 0;
    try (ZipOutputStream zip =
        new ZipOutputStream(Files.newOutputStream(file, StandardOpenOption.CREATE_NEW))) {
      add(zip, "schema.cql", () -> contacted.send(TableAnswers.SCHEMA).cql());
      for (AdminRoute<?> route : OF_CLUSTER) {
        add(zip, route.name() + ".json", () -> withoutKeys(contacted, route));
      }
      add(zip, "events.json", () -> contacted.text(ALL_EVENTS.ofCluster()));
      for (NodeStatus node : status.nodes()) {
        answered += addNode(zip, node, contacted.at(node, status, ANSWER_MILLIS)) ? 1 : 0;
      }
      if (!missing.isEmpty()) {
        add(zip, "missing.txt", () -> String.join("\n", missing) + "\n");
      }
    } catch (FileAlreadyExistsException e) {
      throw new CommandFailed(file + " already exists; delete it, or name another file", e);
    } catch (IOException e) {
      throw new CommandFailed("cannot write " + file + ": " + e, e);
    }
    return print(
        new Collected(file.toString(), answered, status.nodes().size(), missing),
        DebugZipCommand::report);
  }

  /** Returns false if the node does not answer. It is asked only once then. */
  private boolean addNode(ZipOutputStream zip, NodeStatus node, AdminClient client)
      throws IOException {
    String directory = "nodes/" + node.address().toString().replaceAll("[^\\w.-]", "_") + "/";
    // A node that replaces a dead one may have its address.
    Supplier<String> info =
        () -> {
          if (!client.send(NodeAnswers.INFO).hostId().equals(node.hostId())) {
            throw new CommandFailed("another node answers at this address");
          }
          return withoutKeys(client, NodeAnswers.INFO);
        };
    if (!add(zip, directory + "info.json", info)) {
      return false;
    }
    for (AdminRoute<?> route : OF_EACH_NODE) {
      add(zip, directory + route.name() + ".json", () -> withoutKeys(client, route));
    }
    for (String period : PERIODS) {
      add(
          zip,
          directory + "history-" + period + ".json",
          () -> client.text(HistoryAnswers.HISTORY.with("period", period)));
    }
    add(zip, directory + "events.json", () -> client.text(ALL_EVENTS));
    add(zip, directory + "metrics.txt", () -> client.text(NodeAnswers.METRICS));
    return true;
  }

  /** Adds a file. If the request for its content fails, notes the reason and returns false. */
  private boolean add(ZipOutputStream zip, String name, Supplier<String> content)
      throws IOException {
    String text;
    try {
      text = content.get();
    } catch (CommandFailed failure) {
      missing.add(name + ": " + failure.getMessage());
      return false;
    }
    zip.putNextEntry(new ZipEntry(name));
    zip.write(text.getBytes(StandardCharsets.UTF_8));
    return true;
  }

  private static String withoutKeys(AdminClient node, AdminRoute<?> route) {
    Object answer = node.send(route.as(Object.class));
    removeKeys(answer);
    return Json.writeIndented(answer) + "\n";
  }

  private static void removeKeys(@Nullable Object json) {
    if (json instanceof Map<?, ?> fields && !fields.isEmpty()) {
      fields.keySet().removeAll(FIELDS_WITH_KEYS);
      fields.values().forEach(DebugZipCommand::removeKeys);
    } else if (json instanceof List<?> elements) {
      elements.forEach(DebugZipCommand::removeKeys);
    }
  }

  private static String report(Collected collected) {
    StringBuilder out = new StringBuilder();
    collected
        .missing()
        .forEach(each -> out.append(Reports.wrapped(2, "missing: " + each)).append('\n'));
    return out
        + "wrote %s, with the state of %d of %d nodes\n"
            .formatted(collected.file(), collected.nodes(), collected.clusterNodes());
  }
}
