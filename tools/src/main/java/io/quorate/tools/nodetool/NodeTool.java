package io.quorate.tools.nodetool;

import io.quorate.node.api.ClusterAnswers.Description;
import io.quorate.node.api.ClusterAnswers.GossipState;
import io.quorate.node.api.ClusterAnswers.RingToken;
import io.quorate.node.api.Json;
import io.quorate.node.api.NodeAnswers.ClientList;
import io.quorate.node.api.NodeAnswers.DeletedHints;
import io.quorate.node.api.NodeAnswers.InfoAnswer;
import io.quorate.node.api.NodeAnswers.Threads;
import io.quorate.node.api.NodeAnswers.Versions;
import io.quorate.node.api.OwnershipAnswers.Begun;
import io.quorate.node.api.OwnershipAnswers.Changes;
import io.quorate.node.api.RingAnswers.RaftState;
import io.quorate.node.api.RingAnswers.Transfer;
import io.quorate.node.api.SnapshotAnswers.Cleared;
import io.quorate.node.api.SnapshotAnswers.Created;
import io.quorate.node.api.SnapshotAnswers.Exported;
import io.quorate.node.api.SnapshotAnswers.ListedSnapshot;
import io.quorate.node.api.SnapshotAnswers.Verified;
import io.quorate.node.api.TableAnswers.Endpoints;
import io.quorate.node.api.TableAnswers.Flushed;
import io.quorate.node.api.TableAnswers.Largest;
import io.quorate.node.api.TableAnswers.PartitionFiles;
import io.quorate.node.api.TableAnswers.RequestDistributions;
import io.quorate.node.api.TableAnswers.TableDistributions;
import io.quorate.node.api.TableAnswers.TableInfo;
import io.quorate.node.api.TableAnswers.TopPartitions;
import io.quorate.node.api.TaskAnswers.Compactions;
import io.quorate.node.api.TaskAnswers.EndedCompaction;
import io.quorate.node.api.TaskAnswers.StartedTasks;
import io.quorate.node.api.TaskAnswers.Task;
import io.quorate.node.api.TransactionAnswers.TransactionLoad;
import io.quorate.node.config.LogLevels;
import io.quorate.sstable.snapshot.SnapshotImport.Imported;
import io.quorate.tools.cli.AdminClient;
import io.quorate.tools.cli.ClientCredentials;
import io.quorate.tools.cli.CommandFailed;
import io.quorate.tools.cluster.Contact;
import io.quorate.tools.cluster.CredentialOptions;
import io.quorate.tools.cluster.ProfileOption;
import java.io.PrintWriter;
import java.lang.reflect.AnnotatedElement;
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
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.stream.Collectors;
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
    addMethodSubcommands = false)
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
      description = "the node to contact (default: " + Contact.DEFAULT_OR_INSTALLED + ")")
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

  @Mixin private ProfileOption profile = new ProfileOption();

  @Mixin private CredentialOptions login = new CredentialOptions();

  @Spec private CommandSpec spec = CommandSpec.create();

  /** Null until the first request, so that the password is asked for once. */
  private @Nullable ClientCredentials credentials;

  /** Returns the classes and the methods that are subcommands, in the order of the help. */
  public static List<AnnotatedElement> commands() {
    List<AnnotatedElement> commands =
        new ArrayList<>(
            List.of(
                Raft.class,
                BackupCommand.class,
                RestoreCommand.class,
                AutoSnapshotCommands.class,
                RepairCommand.class,
                UpgradeCommands.class,
                TaskCommands.class,
                SettingsCommands.class,
                ClusterCommands.class,
                MetadataCommands.class,
                EncryptionCommands.class,
                DoctorCommand.class,
                TopCommand.class,
                StatementsCommand.class,
                EventsCommand.class,
                DebugZipCommand.class,
                DumpCommand.class));
    commands.addAll(CommandLine.getCommandMethods(NodeTool.class, null));
    return commands;
  }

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
      credentials = profile.credentials(login, dir, address, adminPort);
    }
    return new AdminClient(address, adminPort, answerMillis, credentials);
  }

  /** Fills in the parts of the address that were not given. */
  private void resolveAddress() {
    if ((host == null && port == null) || profile.isChosen(dir)) {
      Contact contact = profile.contact(dir);
      host = Objects.requireNonNullElse(host, contact.host());
      port = Objects.requireNonNullElse(port, contact.adminPort());
    }
    if (host != null && port == null) {
      Contact.named(dir, host)
          .ifPresent(node -> {
            host = node.host();
            port = node.adminPort();
          });
    }
    host = Objects.requireNonNullElse(host, "127.0.0.1");
    port = Objects.requireNonNullElse(port, 7080);
  }

  /** Returns whether answers are printed as JSON. */
  boolean printsJson() {
    return output == Output.JSON;
  }

  /** Sends {@code GET path}, and prints the answer as JSON or as a report. */
  <T> int show(String path, Class<T> type, Function<? super T, String> report) {
    return show(path, Map.of(), type, report);
  }

  <T> int show(
      String path,
      Map<String, String> parameters,
      Class<T> type,
      Function<? super T, String> report) {
    String body = node().get(path, parameters);
    return print(printsJson() ? body : report.apply(node().parse(body, type)));
  }

  /** Sends {@code POST path}, and prints the answer as JSON or as a report. */
  <T> int act(
      String path,
      Map<String, String> parameters,
      Class<T> type,
      Function<? super T, String> report) {
    String body = node().post(path, parameters);
    return print(printsJson() ? body : report.apply(node().parse(body, type)));
  }

  int act(String path, Map<String, String> parameters, String done) {
    return act(path, parameters, Object.class, answer -> done + "\n");
  }

  <T> int print(T answer, Function<T, String> report) {
    return print(printsJson() ? Json.write(answer) + "\n" : report.apply(answer));
  }

  private int print(String text) {
    PrintWriter out = spec.commandLine().getOut();
    out.print(text);
    out.flush();
    return CommandLine.ExitCode.OK;
  }

  /** Starts tasks on tables and waits until they are over. Fails if one of them failed. */
  int work(String path, String done, Map<String, String> parameters) {
    parameters.put("wait", "false");
    StartedTasks begun = node().post(path, parameters, StartedTasks.class);
    List<Task> tasks = awaitEnd(begun.tasks());
    if (printsJson()) {
      return showTasks(tasks);
    }
    tasks.stream()
        .filter(task -> task.outcome() != null)
        .forEach(task -> print(task.work().what() + ": " + task.outcome() + "\n"));
    long failed = tasks.stream().filter(task -> !task.isDone()).count();
    if (failed > 0) {
      throw new CommandFailed(failed + " of " + tasks.size() + " tasks did not succeed");
    }
    return print(tableCount(done, Objects.requireNonNullElse(begun.tables(), tasks.size())));
  }

  List<Task> awaitEnd(List<Long> ids) {
    return new TaskWatch(node(), spec.commandLine().getErr()).awaitEnd(ids);
  }

  /** Starts one task and waits until it is over. Fails if the task failed. */
  Task awaitSuccess(String path, Map<String, String> parameters) {
    Task task = awaitEnd(node().post(path, parameters, StartedTasks.class).tasks()).getFirst();
    if (!task.isDone()) {
      throw new CommandFailed(Objects.toString(task.outcome(), task.work().state()));
    }
    return task;
  }

  /** Prints tasks. Returns an error code if one of them failed. */
  int showTasks(List<Task> tasks) {
    print(tasks, Reports::tasks);
    return tasks.stream().allMatch(Task::isDone)
        ? CommandLine.ExitCode.OK
        : CommandLine.ExitCode.SOFTWARE;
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
  int status(
      @Parameters(
              arity = "0..1",
              paramLabel = "KEYSPACE",
              description = "show each node's share of its rows, with replicas")
          @Nullable String keyspace) {
    return showCluster(keyspace, StatusReport::of);
  }

  /** Shows the state of the cluster, as all nodes see it. */
  int showCluster(@Nullable String keyspace, Function<ClusterStatus, String> report) {
    AdminClient node = node(ClusterStatus.ANSWER_MILLIS);
    return print(ClusterStatus.ask(node, tables(keyspace, null)), report);
  }

  @Command(description = "Shows the token ring; with a keyspace, the replicas of each range.")
  int ring(@Parameters(arity = "0..1", paramLabel = "KEYSPACE") @Nullable String keyspace) {
    return show("/v1/ring", tables(keyspace, null), RingToken[].class, Reports::ring);
  }

  @Command(description = "Shows a node: version, memory, hints, repairs.")
  int info() {
    return show("/v1/info", InfoAnswer.class, Reports::info);
  }

  @Command(description = "Shows the version of a node.")
  int version() {
    return show(
        "/v1/version",
        Versions.class,
        answer ->
            "ReleaseVersion: " + answer.releaseVersion() + "\nQuorate: " + answer.version() + "\n");
  }

  @Command(description = "Shows the connections of clients: driver, requests.")
  int clientstats() {
    return show("/v1/clients", ClientList.class, ServiceReports::clients);
  }

  @Command(description = "Shows transactions: outcomes, waits, hot rows, the oldest intent.")
  int transactions() {
    return show("/v1/transactions", TransactionLoad.class, TransactionReport::of);
  }

  @Command(description = "Shows shards, background threads, and the work that waits for them.")
  int tpstats() {
    return show("/v1/threads", Threads.class, ServiceReports::threads);
  }

  @Command(description = "Closes the port for clients, until 'enablebinary' or a restart.")
  int disablebinary() {
    return act("/v1/clients/refuse", Map.of(), "the port for clients is closed");
  }

  @Command(description = "Opens the port for clients again.")
  int enablebinary() {
    return act("/v1/clients/accept", Map.of(), "the port for clients is open");
  }

  @Command(description = "Shows whether the port for clients is open.")
  int statusbinary() {
    return show(
        "/v1/clients",
        ClientList.class,
        answer -> answer.acceptsClients() ? "running\n" : "not running\n");
  }

  @Command(description = "Shows the loggers that have a level of their own.")
  int getlogginglevels() {
    return show("/v1/loglevels", Map.class, ServiceReports::loggingLevels);
  }

  @Command(
      description = {
        "Changes what a node logs, until it restarts: sets log_levels with --local.",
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
    String levels = null;
    if (logger != null) {
      SortedMap<String, String> wanted =
          new TreeMap<>(LogLevels.parse(SettingsCommands.value(node(), "log_levels")));
      wanted.keySet().removeIf(name -> name.equals(logger) || name.endsWith("." + logger));
      if (level != null) {
        wanted.put(logger, level);
      }
      levels = LogLevels.format(wanted);
    }
    SettingsCommands.post(node(), "log_levels", levels, true);
    return getlogginglevels();
  }

  @Command(description = "Shows the share of requests that a node traces unasked.")
  int gettraceprobability() {
    double share = Double.parseDouble(SettingsCommands.value(node(), "trace_probability"));
    return print(
        Map.of("trace_probability", share), any -> "Current trace probability: " + share + "\n");
  }

  @Command(
      description = {
        "Traces a share of the requests to a node: sets trace_probability with --local.",
        "Read the traces from the tables system_traces.sessions and events."
      })
  int settraceprobability(
      @Parameters(paramLabel = "PROBABILITY", description = "from 0 to 1, such as 0.001")
          String probability) {
    SettingsCommands.post(node(), "trace_probability", probability, true);
    return gettraceprobability();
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
        DeletedHints.class,
        answer -> "deleted " + SnapshotReports.count(answer.deleted(), "hint") + "\n");
  }

  @Command(description = "Shows the cluster: name, schema versions, keyspaces.")
  int describecluster() {
    return show("/v1/describecluster", Description.class, Reports::describeCluster);
  }

  @Command(description = "Shows the gossip state of all nodes, as one node knows it.")
  int gossipinfo() {
    return show("/v1/gossip", GossipState[].class, Reports::gossip);
  }

  @Command(description = "Writes memtables to disk: of all tables, a keyspace or a table.")
  int flush(@Mixin TableArguments chosen) {
    return act(
        "/v1/flush",
        chosen.parameters(),
        Flushed.class,
        answer -> tableCount("flushed", answer.tables()));
  }

  @Command(description = "Compacts all tables, a keyspace or a table.")
  int compact(@Mixin TableArguments chosen) {
    return work("/v1/compact", "compacted", chosen.parameters());
  }

  @Command(description = "Removes rows that the node no longer owns, before it does so by itself.")
  int cleanup(@Mixin TableArguments chosen) {
    return work("/v1/cleanup", "cleaned", chosen.parameters());
  }

  @Command(description = "Checks every block on disk, and quarantines damaged files.")
  int verify(@Mixin TableArguments chosen) {
    return work("/v1/verify", "verified", chosen.parameters());
  }

  @Command(description = "Recovers the readable rows of damaged files.")
  int scrub(@Mixin TableArguments chosen) {
    return work("/v1/scrub", "scrubbed", chosen.parameters());
  }

  @Command(description = "Rewrites files that were written with other settings.")
  int upgradesstables(@Mixin TableArguments chosen) {
    return work("/v1/upgradesstables", "upgraded", chosen.parameters());
  }

  @Command(description = "Shows running and pending compactions, and totals.")
  int compactionstats() {
    return show("/v1/compactionstats", Compactions.class, Reports::compactionStats);
  }

  @Command(description = "Shows the last compactions since the start of the node.")
  int compactionhistory() {
    return show("/v1/compactionhistory", EndedCompaction[].class, ServiceReports::compactions);
  }

  @Command(
      description = "Limits the read rate of compaction: sets compaction_throughput with --local.")
  int setcompactionthroughput(
      @Parameters(paramLabel = "MIB_PER_SECOND", description = "0 for no limit") long mib) {
    return print(
        SettingsCommands.post(node(), "compaction_throughput", Long.toString(mib), true),
        SettingsCommands::changed);
  }

  private static String tableCount(String done, int tables) {
    return done + " " + SnapshotReports.count(tables, "table") + "\n";
  }

  @Command(description = "Shows size and state of all tables, a keyspace or a table.")
  int tablestats(@Mixin TableArguments chosen) {
    return show("/v1/tables", chosen.parameters(), TableInfo[].class, Reports::tableStats);
  }

  @Command(description = "Shows the partitions that get most of the requests to a node.")
  int toppartitions(
      @Option(
              names = "-k",
              description = "their number (default: ${DEFAULT-VALUE})",
              defaultValue = "10")
          int count,
      @Mixin TableArguments chosen) {
    Map<String, String> parameters = chosen.parameters();
    parameters.put("count", Integer.toString(count));
    return show("/v1/toppartitions", parameters, TopPartitions.class, TopReport::partitions);
  }

  @Command(description = "Shows the largest partitions, rows and collections.")
  int largest(
      @Option(
              names = "-k",
              description =
                  "their number by size, by items and by tombstones (default: ${DEFAULT-VALUE})",
              defaultValue = "5")
          int count,
      @Mixin TableArguments chosen) {
    Map<String, String> parameters = chosen.parameters();
    parameters.put("count", Integer.toString(count));
    return show("/v1/largest", parameters, Largest[].class, LargestReport::of);
  }

  @Command(
      description = {
        "Shows the latencies of tables on a node, and the sizes of their partitions.",
        "The latencies are those since the start of the node."
      })
  int tablehistograms(@Mixin TableArguments chosen) {
    return show(
        "/v1/tablehistograms",
        chosen.parameters(),
        TableDistributions[].class,
        HistogramReports::tables);
  }

  @Command(
      description = {
        "Shows the latencies of the requests that a node has coordinated.",
        "The latencies are those since the start of the node."
      })
  int proxyhistograms() {
    return show("/v1/proxyhistograms", RequestDistributions.class, HistogramReports::requests);
  }

  @Command(
      description = "Shows the replicas of a partition key; separate the parts of a key by ':'.")
  int getendpoints(
      @Parameters(index = "0", paramLabel = TABLES) String keyspace,
      @Parameters(arity = "0..1", index = "1", paramLabel = "TABLE") @Nullable String table,
      @Parameters(arity = "0..1", index = "2", paramLabel = "KEY") @Nullable String key) {
    return show(
        "/v1/endpoints",
        partition("getendpoints", keyspace, table, key),
        Endpoints.class,
        Reports::endpoints);
  }

  @Command(description = "Shows the SSTables of a node that have a partition key.")
  int getsstables(
      @Parameters(index = "0", paramLabel = TABLES) String keyspace,
      @Parameters(arity = "0..1", index = "1", paramLabel = "TABLE") @Nullable String table,
      @Parameters(arity = "0..1", index = "2", paramLabel = "KEY") @Nullable String key) {
    return show(
        "/v1/sstables",
        partition("getsstables", keyspace, table, key),
        PartitionFiles.class,
        answer ->
            answer.sstables().stream().map(path -> path + "\n").collect(Collectors.joining()));
  }

  /**
   * Returns the request parameters for {@code KEYSPACE TABLE KEY} or {@code KEYSPACE.TABLE KEY}.
   */
  private Map<String, String> partition(
      String command, String keyspace, @Nullable String table, @Nullable String key) {
    boolean isDotted = key == null && keyspace.contains(".");
    String wanted = isDotted ? table : key;
    if (wanted == null) {
      throw new CommandLine.ParameterException(
          spec.commandLine().getSubcommands().get(command),
          "name a table and a key: " + command + " KEYSPACE TABLE KEY");
    }
    Map<String, String> parameters = tables(keyspace, isDotted ? null : table);
    parameters.put("key", wanted);
    return parameters;
  }

  @Command(description = "Stops accepting requests, completes the running ones, and flushes.")
  int drain() {
    return act("/v1/drain", Map.of(), "drained");
  }

  @Command(
      description = "Shows the state of a node in the cluster, and the data that it is streaming.")
  int netstats() {
    return show("/v1/transition", Changes.class, OwnershipReports::netStats);
  }

  @Command(
      description =
          "Streams the rows of the contacted node to other nodes, and removes it from the cluster.")
  int decommission(
      @Option(names = "--force", description = "even if too few nodes remain for all replicas")
          boolean force,
      @Option(names = "--no-wait", description = "do not wait until it is done") boolean noWait) {
    return begin(
        "/v1/decommission",
        Map.of("force", Boolean.toString(force)),
        noWait,
        "decommissioned: it can be stopped");
  }

  @Command(
      description = {
        "Streams the rows that the contacted node owns from another data centre.",
        "A new data centre does not need it: the change of replication copies the rows."
      })
  int rebuild(
      @Parameters(index = "0", paramLabel = "SOURCE_DC") String source,
      @Parameters(arity = "0..1", index = "1", paramLabel = "KEYSPACE") @Nullable String keyspace) {
    Map<String, String> parameters = new LinkedHashMap<>(Map.of("source", source));
    if (keyspace != null) {
      parameters.put("keyspace", keyspace);
    }
    return showTasks(awaitEnd(node().post("/v1/rebuild", parameters, StartedTasks.class).tasks()));
  }

  @Command(
      description = {
        "Removes dead nodes. The other replicas copy the rows to their new owners.",
        "Name all dead nodes at once, so that each row moves only once."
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
          + ", or parts of transactions, may be lost";

  /** Starts a change of ownership. */
  int begin(String path, Map<String, String> parameters, boolean noWait, String done) {
    Begun begun = node().post(path, parameters, Begun.class);
    if (begun.warnings() != null) {
      begun.warnings().forEach(warning -> progress().println("warning: " + warning));
    }
    return noWait
        ? print(begun, _ -> "started: 'nodetool cluster status' shows the progress\n")
        : print(watch().awaitEnd(begun), _ -> done + "\n");
  }

  /** Returns the writer for lines about the progress of a command. */
  PrintWriter progress() {
    return spec.commandLine().getErr();
  }

  TransitionWatch watch() {
    return new TransitionWatch(node(), spec.commandLine().getErr());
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
      @Mixin TableArguments chosen) {
    Map<String, String> parameters = chosen.parameters();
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
    return act("/v1/snapshot", parameters, Created.class, SnapshotReports::made);
  }

  @Command(description = "Shows the snapshots of a node.")
  int listsnapshots() {
    return show("/v1/snapshots", ListedSnapshot[].class, SnapshotReports::list);
  }

  @Command(description = "Removes a snapshot.")
  int clearsnapshot(@Parameters(paramLabel = "NAME") String name) {
    return act(
        "/v1/snapshots/clear",
        Map.of("name", name),
        Cleared.class,
        answer -> "cleared snapshot " + answer.snapshot() + "\n");
  }

  @Command(description = "Checks each file of a snapshot against its checksum.")
  int verifysnapshot(@Parameters(paramLabel = "NAME") String name) {
    Verified verified =
        snapshotWork(
            "/v1/snapshots/verify",
            new LinkedHashMap<>(Map.of("name", name)),
            Verified.class,
            SnapshotReports::verified);
    return verified.problems().isEmpty() ? CommandLine.ExitCode.OK : CommandLine.ExitCode.SOFTWARE;
  }

  /** Starts a task on a snapshot, waits until it is over, and prints its result. */
  private <T> T snapshotWork(
      String path, Map<String, String> parameters, Class<T> type, Function<T, String> report) {
    parameters.put("wait", "false");
    T result = TaskWatch.result(awaitSuccess(path, parameters), type);
    print(result, report);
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
    snapshotWork("/v1/snapshots/export", parameters, Exported.class, SnapshotReports::exported);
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
    snapshotWork("/v1/snapshots/import", parameters, Imported.class, SnapshotReports::imported);
    return CommandLine.ExitCode.OK;
  }

  /** {@code nodetool raft}: the metadata ring. */
  @Command(name = "raft", description = "The metadata ring: status, transfer.")
  static final class Raft extends CommandGroup {

    @Command(description = "Shows leader, term, log, and the members with their progress.")
    int status() {
      return nodetool().show("/v1/raft", RaftState.class, MetadataReports::raft);
    }

    @Command(description = "Transfers leadership to a voter. Must be sent to the leader.")
    int transfer(@Parameters(paramLabel = "HOST:PORT") String to) {
      return nodetool()
          .act(
              "/v1/raft/transfer",
              Map.of("to", to),
              Transfer.class,
              answer -> "transferring leadership to " + answer.transferringTo() + "\n");
    }
  }
}
