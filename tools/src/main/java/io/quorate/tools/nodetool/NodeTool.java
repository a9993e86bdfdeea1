package io.quorate.tools.nodetool;

import io.quorate.tools.AdminClient;
import io.quorate.tools.ClientCredentials;
import io.quorate.tools.CommandFailed;
import io.quorate.tools.CredentialOptions;
import io.quorate.tools.Json;
import io.quorate.tools.cluster.Contact;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ScopeType;
import picocli.CommandLine.Spec;

/** {@code quorate nodetool}. Most commands send one request to the admin interface of one node. */
@Command(
    name = "nodetool",
    description = "Shows the state of nodes, and administers them.",
    footer = {"", "A table is named KEYSPACE TABLE or KEYSPACE.TABLE."},
    subcommands = {
      NodeTool.Raft.class,
      BackupCommand.class,
      RestoreCommand.class,
      RepairCommand.class,
      TaskCommands.class,
      ClusterCommands.class,
      MetadataCommands.class,
      EncryptionCommands.class,
      TopCommand.class
    })
public final class NodeTool implements Callable<Integer> {
  /** Label of an argument that names a keyspace, or a table if no further argument does. */
  static final String TABLES = "KEYSPACE[.TABLE]";

  /** Description of directories for exports. */
  static final String EXPORT_DIRECTORY = "in the node's backup_directory; a relative path";

  /** Read timeout. Flushing much data takes long. */
  static final int ANSWER_MILLIS = 10 * 60 * 1_000;

  private enum Output {
    TABLE,
    JSON
  }

  @Option(
      names = {"-h", "-H", "--host"},
      scope = ScopeType.INHERIT,
      description = "the node to contact (default: " + Contact.DEFAULT + ")")
  private @Nullable String host;

  @Option(
      names = {"-p", "--port"},
      scope = ScopeType.INHERIT,
      description = "admin port of the node (default: 7080)")
  private @Nullable Integer port;

  @Option(
      names = "--dir",
      scope = ScopeType.INHERIT,
      description = "the cluster that 'up --dir' has started there")
  private @Nullable Path dir;

  @Option(
      names = {"-o", "--output"},
      scope = ScopeType.INHERIT,
      description = "${COMPLETION-CANDIDATES} (default: ${DEFAULT-VALUE})")
  private Output output = Output.TABLE;

  @Mixin private CredentialOptions login = new CredentialOptions();

  @Spec private CommandSpec spec = CommandSpec.create();

  /** Null until the first request, so that the password is asked for once. */
  private @Nullable ClientCredentials credentials;

  @Override
  public Integer call() {
    spec.commandLine().usage(spec.commandLine().getErr());
    return CommandLine.ExitCode.USAGE;
  }

  AdminClient node() {
    return node(ANSWER_MILLIS);
  }

  AdminClient node(int answerMillis) {
    resolveAddress();
    String address = Objects.requireNonNull(host);
    int adminPort = Objects.requireNonNull(port);
    if (credentials == null) {
      credentials = login.resolve(Contact.loginAt(dir, address, adminPort));
    }
    return new AdminClient(address, adminPort, answerMillis, credentials);
  }

  /** Fills in the parts of the address that were not given. */
  private void resolveAddress() {
    if (host == null && port == null) {
      Contact contact = Contact.of(dir);
      host = contact.host();
      port = contact.adminPort();
    }
    host = Objects.requireNonNullElse(host, "127.0.0.1");
    port = Objects.requireNonNullElse(port, 7080);
  }

  /** Returns whether answers are printed as JSON. */
  boolean printsJson() {
    return output == Output.JSON;
  }

  int show(String path, Map<String, String> parameters, Function<Json, String> report) {
    AdminClient node = node();
    return print(node, node.get(path, parameters), report);
  }

  int act(String path, Map<String, String> parameters, Function<Json, String> report) {
    AdminClient node = node();
    return print(node, node.post(path, parameters), report);
  }

  private int print(AdminClient node, String body, Function<Json, String> report) {
    PrintWriter out = spec.commandLine().getOut();
    out.print(output == Output.JSON ? body : report.apply(node.parsed(body)));
    out.flush();
    return 0;
  }

  /** Starts tasks on tables and waits until they are over. Fails if one of them failed. */
  private int work(String path, String done, @Nullable String keyspace, @Nullable String table) {
    return work(path, done, tables(keyspace, table));
  }

  int work(String path, String done, Map<String, String> parameters) {
    AdminClient node = node();
    parameters.put("wait", "false");
    Json begun = node.parsed(node.post(path, parameters));
    List<Long> ids =
        begun.at("tasks").elements().stream().map(id -> Long.parseLong(id.text())).toList();
    List<Json> tasks = new TaskWatch(node, spec.commandLine().getErr()).awaitEnd(ids);
    PrintWriter out = spec.commandLine().getOut();
    if (output == Output.JSON) {
      return showTasks(tasks);
    }
    tasks.stream()
        .filter(task -> !task.at("outcome").isNull())
        .forEach(task -> out.println(task.text("what") + ": " + task.text("outcome")));
    long failed = tasks.stream().filter(task -> !task.text("state").equals("DONE")).count();
    if (failed > 0) {
      out.flush();
      throw new CommandFailed(failed + " of " + tasks.size() + " tasks did not succeed");
    }
    out.print(tableCount(done, begun));
    out.flush();
    return 0;
  }

  /** Prints tasks. Returns an error code if one of them failed. */
  int showTasks(List<Json> tasks) {
    List<@Nullable Object> values = new ArrayList<>();
    tasks.forEach(task -> values.add(task.value()));
    Json all = new Json(values);
    PrintWriter out = spec.commandLine().getOut();
    out.print(output == Output.JSON ? all.write() + "\n" : Reports.tasks(all));
    out.flush();
    boolean done = tasks.stream().allMatch(task -> task.text("state").equals("DONE"));
    return done ? CommandLine.ExitCode.OK : CommandLine.ExitCode.SOFTWARE;
  }

  /**
   * Returns the request parameters for tables.
   *
   * @param first {@code KEYSPACE} or {@code KEYSPACE.TABLE}; null for all tables
   * @param table null if the first argument names it, and for all tables of the keyspace
   */
  static Map<String, String> tables(@Nullable String first, @Nullable String table) {
    Map<String, String> parameters = new LinkedHashMap<>();
    if (first == null) {
      return parameters;
    }
    int dot = table == null ? first.indexOf('.') : -1;
    parameters.put("keyspace", dot < 0 ? first : first.substring(0, dot));
    if (dot >= 0) {
      parameters.put("table", first.substring(dot + 1));
    } else if (table != null) {
      parameters.put("table", table);
    }
    return parameters;
  }

  @Command(description = "Shows the help of a command.")
  int help(@Parameters(arity = "0..*", paramLabel = "COMMAND") @Nullable List<String> words) {
    CommandLine line = spec.commandLine();
    for (String word : words == null ? List.<String>of() : words) {
      CommandLine below = line.getSubcommands().get(word);
      if (below == null) {
        throw new CommandLine.ParameterException(line, "there is no command '" + word + "'");
      }
      line = below;
    }
    line.usage(spec.commandLine().getOut());
    return CommandLine.ExitCode.OK;
  }

  @Command(description = "Shows the nodes, as all of them see each other: status, load, share.")
  int status() {
    return showCluster(StatusReport::of);
  }

  /** Shows the state of the cluster, as all nodes see it. */
  int showCluster(Function<Json, String> report) {
    AdminClient node = node(ClusterStatus.ANSWER_MILLIS);
    return print(ClusterStatus.ask(node), report);
  }

  @Command(description = "Shows the token ring; with a keyspace, the replicas of each range.")
  int ring(@Parameters(arity = "0..1", paramLabel = "KEYSPACE") @Nullable String keyspace) {
    return show("/v1/ring", tables(keyspace, null), Reports::ring);
  }

  @Command(description = "Shows a node: version, memory, hints, repairs.")
  int info() {
    return show("/v1/info", Map.of(), Reports::info);
  }

  @Command(description = "Shows the version of a node.")
  int version() {
    return show(
        "/v1/version",
        Map.of(),
        answer ->
            "ReleaseVersion: "
                + answer.text("release_version")
                + "\nQuorate: "
                + answer.text("version")
                + "\n");
  }

  @Command(description = "Shows the connections of clients: driver, requests.")
  int clientstats() {
    return show("/v1/clients", Map.of(), ServiceReports::clients);
  }

  @Command(description = "Shows shards, background threads, and the work that waits for them.")
  int tpstats() {
    return show("/v1/threads", Map.of(), ServiceReports::threads);
  }

  @Command(description = "Closes the port for clients, until 'enablebinary' or a restart.")
  int disablebinary() {
    return act("/v1/clients/refuse", Map.of(), answer -> "the port for clients is closed\n");
  }

  @Command(description = "Opens the port for clients again.")
  int enablebinary() {
    return act("/v1/clients/accept", Map.of(), answer -> "the port for clients is open\n");
  }

  @Command(description = "Shows whether the port for clients is open.")
  int statusbinary() {
    return show(
        "/v1/clients",
        Map.of(),
        answer -> answer.bool("accepts_clients") ? "running\n" : "not running\n");
  }

  @Command(description = "Shows the loggers that have a level of their own.")
  int getlogginglevels() {
    return show("/v1/loglevels", Map.of(), ServiceReports::loggingLevels);
  }

  @Command(
      description = {
        "Changes what a node logs, until it restarts.",
        "Without LEVEL, sets the logger back. Without arguments, sets all loggers back."
      })
  int setlogginglevel(
      @Parameters(
              arity = "0..1",
              index = "0",
              paramLabel = "LOGGER",
              description = "a class as in the log, the full name of a class or package, or ROOT")
          @Nullable String logger,
      @Parameters(
              arity = "0..1",
              index = "1",
              paramLabel = "LEVEL",
              description = "ALL, TRACE, DEBUG, INFO, WARN, ERROR or OFF")
          @Nullable String level) {
    Map<String, String> parameters = new LinkedHashMap<>();
    if (logger != null) {
      parameters.put("logger", logger);
    }
    if (level != null) {
      parameters.put("level", level);
    }
    return act("/v1/loglevels", parameters, ServiceReports::loggingLevels);
  }

  @Command(description = "Shows the share of requests that a node traces unasked.")
  int gettraceprobability() {
    return show("/v1/traceprobability", Map.of(), ServiceReports::traceProbability);
  }

  @Command(
      description = {
        "Traces a random share of the requests to a node, until it restarts.",
        "Read the traces from the tables system_traces.sessions and events."
      })
  int settraceprobability(
      @Parameters(paramLabel = "PROBABILITY", description = "from 0 to 1, such as 0.001")
          String probability) {
    return act(
        "/v1/traceprobability", Map.of("value", probability), ServiceReports::traceProbability);
  }

  @Command(
      description = {
        "Deletes the hints that a node keeps for other nodes, or for one of them.",
        "The other nodes get the writes in these hints only when the rows are read."
      })
  int truncatehints(
      @Parameters(arity = "0..1", paramLabel = "HOST_ID|ADDRESS") @Nullable String target) {
    return act(
        "/v1/hints/truncate",
        target == null ? Map.of() : Map.of("node", target),
        answer -> "deleted " + SnapshotReports.count(answer.number("deleted"), "hint") + "\n");
  }

  @Command(description = "Shows the cluster: name, schema versions, keyspaces.")
  int describecluster() {
    return show("/v1/describecluster", Map.of(), Reports::describeCluster);
  }

  @Command(description = "Shows the gossip state of all nodes, as one node knows it.")
  int gossipinfo() {
    return show("/v1/gossip", Map.of(), Reports::gossip);
  }

  @Command(description = "Writes memtables to disk: of all tables, a keyspace or a table.")
  int flush(
      @Parameters(arity = "0..1", index = "0", paramLabel = TABLES) @Nullable String keyspace,
      @Parameters(arity = "0..1", index = "1", paramLabel = "TABLE") @Nullable String table) {
    return act("/v1/flush", tables(keyspace, table), answer -> tableCount("flushed", answer));
  }

  @Command(description = "Compacts all tables, a keyspace or a table.")
  int compact(
      @Parameters(arity = "0..1", index = "0", paramLabel = TABLES) @Nullable String keyspace,
      @Parameters(arity = "0..1", index = "1", paramLabel = "TABLE") @Nullable String table) {
    return work("/v1/compact", "compacted", keyspace, table);
  }

  @Command(description = "Removes rows that the node no longer owns.")
  int cleanup(
      @Parameters(arity = "0..1", index = "0", paramLabel = TABLES) @Nullable String keyspace,
      @Parameters(arity = "0..1", index = "1", paramLabel = "TABLE") @Nullable String table) {
    return work("/v1/cleanup", "cleaned", keyspace, table);
  }

  @Command(description = "Checks every block on disk, and quarantines damaged files.")
  int verify(
      @Parameters(arity = "0..1", index = "0", paramLabel = TABLES) @Nullable String keyspace,
      @Parameters(arity = "0..1", index = "1", paramLabel = "TABLE") @Nullable String table) {
    return work("/v1/verify", "verified", keyspace, table);
  }

  @Command(description = "Recovers the readable rows of damaged files.")
  int scrub(
      @Parameters(arity = "0..1", index = "0", paramLabel = TABLES) @Nullable String keyspace,
      @Parameters(arity = "0..1", index = "1", paramLabel = "TABLE") @Nullable String table) {
    return work("/v1/scrub", "scrubbed", keyspace, table);
  }

  @Command(description = "Rewrites files that were written with other settings.")
  int upgradesstables(
      @Parameters(arity = "0..1", index = "0", paramLabel = TABLES) @Nullable String keyspace,
      @Parameters(arity = "0..1", index = "1", paramLabel = "TABLE") @Nullable String table) {
    return work("/v1/upgradesstables", "upgraded", keyspace, table);
  }

  @Command(description = "Shows running and pending compactions, and totals.")
  int compactionstats() {
    return show("/v1/compactionstats", Map.of(), Reports::compactionStats);
  }

  @Command(description = "Shows the last compactions since the start of the node.")
  int compactionhistory() {
    return show("/v1/compactionhistory", Map.of(), ServiceReports::compactions);
  }

  @Command(description = "Limits the read rate of compaction, until the node restarts.")
  int setcompactionthroughput(
      @Parameters(paramLabel = "MIB_PER_SECOND", description = "0 for no limit") long mib) {
    return act(
        "/v1/compactionthroughput",
        Map.of("mib", Long.toString(mib)),
        answer -> "compaction throughput: " + Reports.throughput(answer) + "\n");
  }

  private static String tableCount(String done, Json answer) {
    long tables = answer.number("tables");
    return done + " " + tables + (tables == 1 ? " table\n" : " tables\n");
  }

  @Command(description = "Shows size and state of all tables, a keyspace or a table.")
  int tablestats(
      @Parameters(arity = "0..1", index = "0", paramLabel = TABLES) @Nullable String keyspace,
      @Parameters(arity = "0..1", index = "1", paramLabel = "TABLE") @Nullable String table) {
    return show("/v1/tables", tables(keyspace, table), Reports::tableStats);
  }

  @Command(description = "Shows the partitions that get most of the requests to a node.")
  int toppartitions(
      @Option(
              names = "-k",
              description = "their number (default: ${DEFAULT-VALUE})",
              defaultValue = "10")
          int count,
      @Parameters(arity = "0..1", index = "0", paramLabel = TABLES) @Nullable String keyspace,
      @Parameters(arity = "0..1", index = "1", paramLabel = "TABLE") @Nullable String table) {
    Map<String, String> parameters = tables(keyspace, table);
    parameters.put("count", Integer.toString(count));
    return show("/v1/toppartitions", parameters, TopReport::partitions);
  }

  @Command(
      description = {
        "Shows the latencies of tables on a node, and the sizes of their partitions.",
        "The latencies are those since the start of the node."
      })
  int tablehistograms(
      @Parameters(arity = "0..1", index = "0", paramLabel = TABLES) @Nullable String keyspace,
      @Parameters(arity = "0..1", index = "1", paramLabel = "TABLE") @Nullable String table) {
    return show("/v1/tablehistograms", tables(keyspace, table), HistogramReports::tables);
  }

  @Command(
      description = {
        "Shows the latencies of the requests that a node has coordinated.",
        "The latencies are those since the start of the node."
      })
  int proxyhistograms() {
    return show("/v1/proxyhistograms", Map.of(), HistogramReports::requests);
  }

  @Command(
      description = "Shows the replicas of a partition key; separate the parts of a key by ':'.")
  int getendpoints(
      @Parameters(index = "0", paramLabel = TABLES) String keyspace,
      @Parameters(arity = "0..1", index = "1", paramLabel = "TABLE") @Nullable String table,
      @Parameters(arity = "0..1", index = "2", paramLabel = "KEY") @Nullable String key) {
    boolean isDotted = key == null && keyspace.contains(".");
    String wanted = isDotted ? table : key;
    if (wanted == null) {
      throw new CommandLine.ParameterException(
          spec.commandLine().getSubcommands().get("getendpoints"),
          "name a table and a key: getendpoints KEYSPACE TABLE KEY");
    }
    Map<String, String> parameters = tables(keyspace, isDotted ? null : table);
    parameters.put("key", wanted);
    return show("/v1/endpoints", parameters, Reports::endpoints);
  }

  @Command(description = "Stops accepting requests, completes the running ones, and flushes.")
  int drain() {
    return act("/v1/drain", Map.of(), answer -> "drained\n");
  }

  @Command(
      description = "Shows the state of a node in the cluster, and the data that it is streaming.")
  int netstats() {
    return show("/v1/transition", Map.of(), OwnershipReports::netStats);
  }

  @Command(
      description =
          "Streams the rows of the contacted node to other nodes, and removes it from the cluster.")
  int decommission(
      @Option(names = "--force", description = "even if too few nodes remain for all replicas")
          boolean force,
      @Option(names = "--no-wait", description = "do not wait until it is done") boolean noWait) {
    AdminClient node = node();
    Json begun =
        node.parsed(node.post("/v1/decommission", Map.of("force", Boolean.toString(force))));
    return begun(begun, noWait, "decommissioned: it can be stopped");
  }

  @Command(
      description = {
        "Streams the rows that the contacted node owns from another data centre.",
        "Run it at each node of a data centre that was added to the replication of keyspaces."
      })
  int rebuild(
      @Parameters(index = "0", paramLabel = "SOURCE_DC") String source,
      @Parameters(arity = "0..1", index = "1", paramLabel = "KEYSPACE") @Nullable String keyspace) {
    AdminClient node = node();
    Map<String, String> parameters = new LinkedHashMap<>(Map.of("source", source));
    if (keyspace != null) {
      parameters.put("keyspace", keyspace);
    }
    Json begun = node.parsed(node.post("/v1/rebuild", parameters));
    List<Long> ids =
        begun.at("tasks").elements().stream().map(id -> Long.parseLong(id.text())).toList();
    return showTasks(new TaskWatch(node, spec.commandLine().getErr()).awaitEnd(ids));
  }

  @Command(
      description = {
        "Removes dead nodes. The other replicas copy the rows to their new owners.",
        "Name all dead nodes at once: a change waits for every node that it does not remove."
      })
  int removenode(
      @Parameters(arity = "1..*", paramLabel = "HOST_ID|ADDRESS") List<String> gone,
      @Option(names = "--force", description = "even if too few nodes remain for all replicas")
          boolean force,
      @Option(names = ACCEPT_DATA_LOSS, description = ACCEPTS_DATA_LOSS) boolean acceptDataLoss,
      @Option(names = "--no-wait", description = "do not wait until it is done") boolean noWait) {
    Map<String, String> parameters = new LinkedHashMap<>();
    parameters.put("node", String.join(",", gone));
    parameters.put("force", Boolean.toString(force));
    parameters.put("accept_data_loss", Boolean.toString(acceptDataLoss));
    return begin("/v1/removenode", parameters, noWait, "removed " + String.join(", ", gone));
  }

  static final String ACCEPT_DATA_LOSS = "--accept-data-loss";
  static final String ACCEPTS_DATA_LOSS =
      "removenode: even if so many replicas are dead that writes acknowledged at QUORUM"
          + " may be lost";

  /** Starts a change of ownership. */
  int begin(String path, Map<String, String> parameters, boolean noWait, String done) {
    AdminClient node = node();
    return begun(node.parsed(node.post(path, parameters)), noWait, done);
  }

  private int begun(Json begun, boolean noWait, String done) {
    PrintWriter out = spec.commandLine().getOut();
    TransitionWatch watch = watch();
    Json last = noWait ? begun : watch.awaitEnd(begun);
    out.print(
        output == Output.JSON
            ? last.write() + "\n"
            : (noWait ? "started: 'nodetool cluster status' shows the progress" : done) + "\n");
    out.flush();
    return CommandLine.ExitCode.OK;
  }

  /** Returns the backup client for all nodes of the cluster, or for the contacted node only. */
  ClusterBackup backups(boolean onlyThisNode, boolean partial) {
    return new ClusterBackup(node(), onlyThisNode, partial, spec.commandLine().getErr());
  }

  TransitionWatch watch() {
    return new TransitionWatch(node(), spec.commandLine().getErr());
  }

  int print(Json answer, Function<Json, String> report) {
    PrintWriter out = spec.commandLine().getOut();
    out.print(output == Output.JSON ? answer.write() + "\n" : report.apply(answer));
    out.flush();
    return CommandLine.ExitCode.OK;
  }

  @Command(
      description = {
        "Takes a snapshot of a node's tables, by hard links.",
        "For all nodes of the cluster: nodetool backup."
      })
  int snapshot(
      @Option(
              names = {"-t", "--tag"},
              paramLabel = "NAME",
              description = "name of the snapshot (default: the time)")
          @Nullable String tag,
      @Option(names = "--series", description = "name of a series of snapshots, for --keep")
          @Nullable String series,
      @Option(
              names = "--keep",
              description = "number of snapshots of the series to keep; older ones are cleared")
          int keep,
      @Option(names = "--ttl", description = "seconds after which the node clears it") long ttl,
      @Parameters(arity = "0..1", index = "0", paramLabel = TABLES) @Nullable String keyspace,
      @Parameters(arity = "0..1", index = "1", paramLabel = "TABLE") @Nullable String table) {
    Map<String, String> parameters = tables(keyspace, table);
    parameters.put(
        "name",
        tag != null
            ? tag
            : DateTimeFormatter.ofPattern("uuuuMMdd-HHmmss", Locale.ROOT)
                .format(LocalDateTime.now(ZoneId.systemDefault())));
    if (series != null) {
      parameters.put("series", series);
    }
    parameters.put("keep", Integer.toString(keep));
    parameters.put("ttl_seconds", Long.toString(ttl));
    return act("/v1/snapshot", parameters, SnapshotReports::made);
  }

  @Command(description = "Shows the snapshots of a node.")
  int listsnapshots() {
    return show("/v1/snapshots", Map.of(), SnapshotReports::list);
  }

  @Command(description = "Removes a snapshot.")
  int clearsnapshot(@Parameters(paramLabel = "NAME") String name) {
    return act(
        "/v1/snapshots/clear",
        Map.of("name", name),
        answer -> "cleared snapshot " + answer.text("snapshot") + "\n");
  }

  @Command(description = "Checks each file of a snapshot against its checksum.")
  int verifysnapshot(@Parameters(paramLabel = "NAME") String name) {
    Json verified =
        snapshotWork(
            "/v1/snapshots/verify",
            new LinkedHashMap<>(Map.of("name", name)),
            SnapshotReports::verified);
    return verified.at("problems").elements().isEmpty()
        ? CommandLine.ExitCode.OK
        : CommandLine.ExitCode.SOFTWARE;
  }

  /** Starts a task on a snapshot, waits until it is over, and prints its result. */
  private Json snapshotWork(
      String path, Map<String, String> parameters, Function<Json, String> report) {
    AdminClient node = node();
    parameters.put("wait", "false");
    Json begun = node.parsed(node.post(path, parameters));
    List<Long> ids =
        begun.at("tasks").elements().stream().map(id -> Long.parseLong(id.text())).toList();
    Json task = new TaskWatch(node, spec.commandLine().getErr()).awaitEnd(ids).getFirst();
    if (!task.text("state").equals("DONE")) {
      throw new CommandFailed(task.text("outcome"));
    }
    Json result = task.at("result");
    PrintWriter out = spec.commandLine().getOut();
    out.print(output == Output.JSON ? result.write() + "\n" : report.apply(result));
    out.flush();
    return result;
  }

  @Command(
      description = {
        "Copies a node's snapshot to a directory on its machine.",
        "For all nodes of the cluster: nodetool backup."
      })
  int export(
      @Parameters(index = "0", paramLabel = "SNAPSHOT") String name,
      @Parameters(index = "1", paramLabel = "DIR", description = EXPORT_DIRECTORY) String directory,
      @Option(
              names = "--since",
              paramLabel = "SNAPSHOT",
              description = "an earlier snapshot in DIR, whose files are not copied again")
          @Nullable String since) {
    Map<String, String> parameters = new LinkedHashMap<>();
    parameters.put("name", name);
    parameters.put("directory", directory);
    if (since != null) {
      parameters.put("since", since);
    }
    snapshotWork("/v1/snapshots/export", parameters, SnapshotReports::exported);
    return CommandLine.ExitCode.OK;
  }

  @Command(
      name = "import",
      description = {
        "Imports the rows that the node owns from the exports of a snapshot in DIR.",
        "For all nodes of the cluster: nodetool restore."
      })
  int importSnapshot(
      @Parameters(index = "0", paramLabel = "DIR", description = EXPORT_DIRECTORY) String directory,
      @Parameters(index = "1", paramLabel = "SNAPSHOT") String name,
      @Parameters(arity = "0..1", index = "2", paramLabel = TABLES) @Nullable String keyspace,
      @Parameters(arity = "0..1", index = "3", paramLabel = "TABLE") @Nullable String table,
      @Option(names = "--merge", description = RestoreCommand.MERGE) boolean merges) {
    Map<String, String> parameters = tables(keyspace, table);
    parameters.put("name", name);
    parameters.put("directory", directory);
    parameters.put("merge", Boolean.toString(merges));
    snapshotWork("/v1/snapshots/import", parameters, SnapshotReports::imported);
    return CommandLine.ExitCode.OK;
  }

  /** {@code nodetool raft}: the metadata ring. */
  @Command(name = "raft", description = "The metadata ring: status, transfer.")
  static final class Raft implements Callable<Integer> {
    @CommandLine.ParentCommand private @Nullable NodeTool parent;
    @Spec private CommandSpec spec = CommandSpec.create();

    private NodeTool nodetool() {
      return Objects.requireNonNull(parent);
    }

    @Override
    public Integer call() {
      spec.commandLine().usage(spec.commandLine().getErr());
      return CommandLine.ExitCode.USAGE;
    }

    @Command(description = "Shows leader, term, log, and the members with their progress.")
    int status() {
      return nodetool().show("/v1/raft", Map.of(), MetadataReports::raft);
    }

    @Command(description = "Transfers leadership to a voter. Must be sent to the leader.")
    int transfer(@Parameters(paramLabel = "HOST:PORT") String to) {
      return nodetool()
          .act(
              "/v1/raft/transfer",
              Map.of("to", to),
              answer -> "transferring leadership to " + answer.text("transferring_to") + "\n");
    }
  }
}
