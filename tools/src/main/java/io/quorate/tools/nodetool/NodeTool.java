package io.quorate.tools.nodetool;

import io.quorate.admin.api.AdminRoute;
import io.quorate.admin.api.ClusterAnswers;
import io.quorate.admin.api.ClusterAnswers.RingToken;
import io.quorate.admin.api.Json;
import io.quorate.admin.api.NodeAnswers;
import io.quorate.admin.api.NodeAnswers.InfoAnswer;
import io.quorate.admin.api.OwnershipAnswers;
import io.quorate.admin.api.OwnershipAnswers.Begun;
import io.quorate.admin.api.RingAnswers;
import io.quorate.admin.api.TableAnswers;
import io.quorate.admin.api.TaskAnswers.StartedTasks;
import io.quorate.admin.api.TaskAnswers.Task;
import io.quorate.admin.api.TransactionAnswers;
import io.quorate.environment.Endpoint;
import io.quorate.node.config.AccessConfig;
import io.quorate.tools.cli.AdminClient;
import io.quorate.tools.cli.ClientCredentials;
import io.quorate.tools.cli.CommandFailed;
import io.quorate.tools.cli.PrintableWriter;
import io.quorate.tools.cli.Usage;
import io.quorate.tools.cluster.Contact;
import io.quorate.tools.cluster.CredentialOptions;
import io.quorate.tools.cluster.ProfileOption;
import java.io.PrintWriter;
import java.lang.reflect.AnnotatedElement;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.api.Dump;
import org.snakeyaml.engine.v2.api.DumpSettings;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.common.FlowStyle;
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
    description = "Monitors and administers nodes.",
    footer = {
      "",
      "'nodetool help COMMAND' shows the arguments of a command. The other commands",
      "and options of Cassandra's nodetool explain what to use instead."
    },
    addMethodSubcommands = false)
public final class NodeTool implements Callable<Integer> {
  /** Label of an argument that names a keyspace, or a table if no further argument does. */
  static final String TABLES = "KEYSPACE[.TABLE]";

  /** Description of directories for exports. */
  static final String EXPORT_DIRECTORY = "a path relative to the node's backup_directory";

  /** Read timeout. Flushing much data takes long. */
  static final int ANSWER_MILLIS = 10 * 60 * 1_000;

  private enum Output {
    TABLE,
    JSON
  }

  @Option(
      names = {"-h", "--host"},
      scope = ScopeType.INHERIT,
      description = "the node to contact (default: " + Contact.DEFAULT_OR_INSTALLED + ")")
  private @Nullable String host;

  /** Not inherited: after a command, {@code -H} is Cassandra's {@code --human-readable}. */
  @Option(
      names = "-H",
      paramLabel = "HOST",
      description = "same as -h, but only before the command")
  private @Nullable String leadingHost;

  @Option(
      names = {"-p", "--port"},
      scope = ScopeType.INHERIT,
      description = "admin port of the node (default: 7080)")
  private @Nullable Integer port;

  @Option(
      names = "--dir",
      scope = ScopeType.INHERIT,
      description = "directory of a cluster started with 'up --dir'")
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

  /** True if JSON answers are converted to YAML. */
  private boolean printsYaml;

  /** A mixin that connects a command in a static method to its {@link NodeTool}. */
  @Command
  static class Invocation {
    @Spec(Spec.Target.MIXEE)
    private CommandSpec command = CommandSpec.create();

    final NodeTool nodetool() {
      return (NodeTool) command.parent().userObject();
    }

    final AdminClient node() {
      return nodetool().node();
    }

    final void require(boolean isValid, String message) {
      Usage.require(command, isValid, message);
    }
  }

  /** Cassandra's option for machine-readable output. */
  static final class FormatOption {
    private enum Syntax {
      JSON,
      YAML
    }

    @Option(
        names = {"-F", "--format"},
        description = "json or yaml, with Quorate's field names")
    private @Nullable Syntax format;

    NodeTool appliedTo(NodeTool nodetool) {
      if (format != null) {
        nodetool.output = Output.JSON;
        nodetool.printsYaml = format == Syntax.YAML;
      }
      return nodetool;
    }
  }

  /** Cassandra's option for host names. */
  static final class ResolveOption {
    @Option(
        names = {"-r", "--resolve-ip"},
        description = "show host names instead of IP addresses")
    private boolean resolves;

    private final Map<String, String> names = new HashMap<>();

    /** Returns an address with its host name, if that was requested and DNS has one. */
    Endpoint shown(Endpoint node) {
      return resolves
          ? new Endpoint(
              names.computeIfAbsent(
                  node.host(), host -> new InetSocketAddress(host, 0).getHostName()),
              node.port())
          : node;
    }
  }

  /** Returns the classes and the methods that are subcommands. */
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
                ConsistencyCommand.class,
                QueriesCommand.class,
                CancelQueryCommand.class,
                DisconnectCommand.class,
                EventsCommand.class,
                DebugZipCommand.class,
                DumpCommand.class));
    for (Class<?> owner :
        List.of(
            NodeTool.class, TableCommands.class, SnapshotCommands.class, SettingShortcuts.class)) {
      commands.addAll(CommandLine.getCommandMethods(owner, null));
    }
    return commands;
  }

  @Override
  public Integer call() {
    spec.commandLine().usage(PrintableWriter.unescaped(spec.commandLine().getErr()));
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
      credentials = orLocalToken(profile.credentials(login, dir, address, adminPort), address);
    }
    return new AdminClient(address, adminPort, answerMillis, credentials);
  }

  /** Without a login, the nodetool of a container can look at its own node with a local token. */
  private ClientCredentials orLocalToken(ClientCredentials named, String address) {
    boolean hasLogin =
        named.user() != null || named.token() != null || profile.hasCertificate(login);
    return hasLogin || !AccessConfig.isLoopback(address)
        ? named
        : new ClientCredentials(null, "", System.getenv("QUORATE_LOCAL_TOKEN"), named.tls());
  }

  /** Fills in the parts of the address that were not given. */
  private void resolveAddress() {
    if (leadingHost != null) {
      Usage.require(spec, host == null, "-h and -H both name the host: give only one");
      host = leadingHost;
      leadingHost = null;
    }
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

  /** Sends a request, and prints the answer as JSON or as a report. */
  <T> int show(AdminRoute<T> route, Function<? super T, String> report) {
    return show(route, Map.of(), report);
  }

  <T> int show(
      AdminRoute<T> route, Map<String, String> parameters, Function<? super T, String> report) {
    String body = node().text(route, parameters);
    return print(printsJson() ? body : report.apply(node().parse(body, route.answer())));
  }

  int act(AdminRoute<Object> route, Map<String, String> parameters, String done) {
    return show(route, parameters, _ -> done + "\n");
  }

  <T> int print(T answer, Function<T, String> report) {
    return print(printsJson() ? Json.write(answer) + "\n" : report.apply(answer));
  }

  private int print(String text) {
    PrintWriter out = spec.commandLine().getOut();
    out.print(printsYaml ? yaml(text) : text);
    out.flush();
    return CommandLine.ExitCode.OK;
  }

  private static String yaml(String json) {
    Object tree =
        new Load(LoadSettings.builder().setCodePointLimit(Integer.MAX_VALUE).build())
            .loadFromString(json);
    return new Dump(DumpSettings.builder().setDefaultFlowStyle(FlowStyle.BLOCK).build())
        .dumpToString(tree);
  }

  /** Starts tasks on tables and waits until they are over. Fails if one of them failed. */
  int work(AdminRoute<StartedTasks> route, String done, List<Map<String, String>> requests) {
    List<Long> ids = new ArrayList<>();
    int tables = 0;
    for (Map<String, String> parameters : requests) {
      parameters.put("wait", "false");
      StartedTasks begun = node().send(route, parameters);
      ids.addAll(begun.tasks());
      tables += Objects.requireNonNullElse(begun.tables(), begun.tasks().size());
    }
    List<Task> tasks = awaitEnd(ids);
    if (printsJson()) {
      return showTasks(tasks);
    }
    tasks.stream()
        .filter(task -> task.outcome() != null)
        .forEach(task -> print(task.work().what() + ": " + task.outcome() + "\n"));
    long failed = tasks.stream().filter(task -> !task.isDone()).count();
    if (failed > 0) {
      throw new CommandFailed(
          failed + " of " + tasks.size() + " tasks did not succeed; see 'nodetool tasks list'");
    }
    return print(done + " " + SnapshotReports.count(tables, "table") + "\n");
  }

  List<Task> awaitEnd(List<Long> ids) {
    return new TaskWatch(node(), spec.commandLine().getErr()).awaitEnd(ids);
  }

  /** Starts one task and waits until it is over. Fails if the task failed. */
  Task awaitSuccess(AdminRoute<StartedTasks> route, Map<String, String> parameters) {
    Task task = awaitEnd(node().send(route, parameters).tasks()).getFirst();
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

  /** Returns the request parameters for the keyspace of {@code KEYSPACE[.TABLE]}, or for none. */
  private static Map<String, String> keyspace(@Nullable String name) {
    return name == null ? Map.of() : Map.of("keyspace", name.split("\\.", 2)[0]);
  }

  @Command(description = "Shows help for a command.")
  int help(@Parameters(arity = "0..*", paramLabel = "COMMAND") @Nullable List<String> words) {
    CommandLine line = spec.commandLine();
    for (String word : words == null ? List.<String>of() : words) {
      CommandLine below = line.getSubcommands().get(word);
      if (below == null) {
        throw new CommandLine.ParameterException(line, "there is no command '" + word + "'");
      }
      line = below;
    }
    line.usage(PrintableWriter.unescaped(spec.commandLine().getOut()));
    return CommandLine.ExitCode.OK;
  }

  @Command(description = "Shows each node's status, load and ownership.")
  int status(
      @Parameters(
              arity = "0..1",
              paramLabel = "KEYSPACE",
              description = "show effective ownership of this keyspace, counting replicas")
          @Nullable String keyspace,
      @Mixin ResolveOption names) {
    return showCluster(keyspace, cluster -> StatusReport.of(cluster, names::shown));
  }

  /** Shows the state of the cluster, as all nodes see it. */
  int showCluster(@Nullable String keyspace, Function<ClusterStatus, String> report) {
    AdminClient node = node(ClusterStatus.ANSWER_MILLIS);
    return print(ClusterStatus.ask(node, keyspace(keyspace)), report);
  }

  @Command(description = "Shows the token ring.")
  int ring(
      @Parameters(arity = "0..1", paramLabel = "KEYSPACE") @Nullable String keyspace,
      @Mixin ResolveOption names) {
    return show(ClusterAnswers.RING, keyspace(keyspace), ring -> Reports.ring(ring, names::shown));
  }

  @Command(description = "Shows a keyspace's token ranges and replicas.")
  int describering(@Parameters(paramLabel = "KEYSPACE") String keyspace) {
    return show(ClusterAnswers.RING, Map.of("keyspace", keyspace), Reports::ranges);
  }

  private record InfoWithTokens(@Json.Inline InfoAnswer info, List<String> tokens) {}

  @Command(description = "Shows a node's version, memory, hints and health.")
  int info(
      @Option(
              names = {"-T", "--tokens"},
              description = "also list its tokens")
          boolean listsTokens) {
    if (!listsTokens) {
      return show(NodeAnswers.INFO, Reports::info);
    }
    InfoAnswer info = node().send(NodeAnswers.INFO);
    List<String> tokens =
        Stream.of(node().send(ClusterAnswers.RING))
            .filter(token -> token.hostId().equals(info.hostId()))
            .map(RingToken::token)
            .toList();
    Reports.Lines lines = new Reports.Lines();
    tokens.forEach(token -> lines.add("Token", token));
    return print(new InfoWithTokens(info, tokens), _ -> Reports.info(info) + lines);
  }

  @Command(description = "Shows garbage collections since startup.")
  int gcstats() {
    return print(
        ServiceReports.collectors(node().text(NodeAnswers.METRICS, Map.of())), ServiceReports::gc);
  }

  @Command(description = "Shows coordinator latencies since startup.")
  int proxyhistograms() {
    return show(TableAnswers.PROXY_HISTOGRAMS, HistogramReports::requests);
  }

  @Command(description = "Shows a node's version.")
  int version() {
    return show(
        NodeAnswers.VERSION,
        answer ->
            "ReleaseVersion: " + answer.releaseVersion() + "\nQuorate: " + answer.version() + "\n");
  }

  @Command(description = "Shows client connections and applications.")
  int clientstats() {
    return show(NodeAnswers.CLIENTS, ServiceReports::clients);
  }

  @Command(description = "Shows transaction outcomes, waits and hot rows.")
  int transactions() {
    return show(TransactionAnswers.TRANSACTIONS, TransactionReport::of);
  }

  @Command(description = "Shows shard and thread pool queues.")
  int tpstats(@Mixin FormatOption format) {
    return format.appliedTo(this).show(NodeAnswers.THREADS, ServiceReports::threads);
  }

  @Command(description = "Closes the client port.")
  int disablebinary() {
    return act(NodeAnswers.REFUSE_CLIENTS, Map.of(), "the port for clients is closed");
  }

  @Command(description = "Reopens the client port.")
  int enablebinary() {
    return act(NodeAnswers.ACCEPT_CLIENTS, Map.of(), "the port for clients is open");
  }

  @Command(description = "Shows whether the client port is open.")
  int statusbinary() {
    return show(
        NodeAnswers.CLIENTS, answer -> answer.acceptsClients() ? "running\n" : "not running\n");
  }

  @Command(
      description = {
        "Deletes the hints for one node or all.",
        "Those nodes then get the missed writes only through repair.",
        "A write at ANY that only a hint has is lost."
      })
  int truncatehints(
      @Parameters(arity = "0..1", paramLabel = "HOST_ID|ADDRESS") @Nullable String target) {
    return show(
        NodeAnswers.TRUNCATE_HINTS,
        target == null ? Map.of() : Map.of("node", target),
        answer -> "deleted " + SnapshotReports.count(answer.deleted(), "hint") + "\n");
  }

  @Command(description = "Shows the cluster name, schema versions and keyspaces.")
  int describecluster() {
    return show(ClusterAnswers.DESCRIPTION, Reports::describeCluster);
  }

  @Command(description = "Shows a node's gossip state.")
  int gossipinfo(@Mixin ResolveOption names) {
    return show(ClusterAnswers.GOSSIP, members -> Reports.gossip(members, names::shown));
  }

  @Command(description = "Shows whether gossip is running.")
  int statusgossip() {
    // Draining stops gossip, and every later state follows a drain.
    boolean runs = Set.of("JOINING", "NORMAL").contains(node().send(NodeAnswers.INFO).state());
    return print(Map.of("running", runs), _ -> runs ? "running\n" : "not running\n");
  }

  @Command(description = "Shows each node's suspicion level (phi).")
  int failuredetector() {
    return show(ClusterAnswers.GOSSIP, Reports::suspicion);
  }

  @Command(description = "Lists the seed nodes.")
  int getseeds() {
    return show(
        ClusterAnswers.SEEDS,
        seeds -> seeds.length == 0 ? "no seeds\n" : Reports.lines("", List.of(seeds)));
  }

  @Command(description = "Lists undelivered hints by target node.")
  int listpendinghints() {
    return show(NodeAnswers.HINTS, ServiceReports::hints);
  }

  @Command(
      description = {
        "Pauses hint delivery.",
        "Hints are still stored. A restart resumes delivery."
      })
  int pausehandoff() {
    return act(NodeAnswers.HINT_DELIVERY, Map.of("paused", "true"), "hint delivery is paused");
  }

  @Command(description = "Resumes hint delivery.")
  int resumehandoff() {
    return act(NodeAnswers.HINT_DELIVERY, Map.of("paused", "false"), "hint delivery is running");
  }

  @Command(description = "Same as 'repair status'.")
  int autorepairstatus() {
    return showCluster(null, RepairReport::of);
  }

  @Command(description = "Stops serving requests and flushes.")
  int drain() {
    return act(NodeAnswers.DRAIN, Map.of(), "drained");
  }

  @Command(description = "Drains a node and ends its process.")
  int stopdaemon() {
    return act(NodeAnswers.STOP, Map.of(), "drained; the process is exiting");
  }

  @Command(description = "Shows streaming progress.")
  int netstats() {
    return show(OwnershipAnswers.CHANGES, OwnershipReports::netStats);
  }

  @Command(description = "Streams a live node's rows away and removes it.")
  int decommission(
      @Option(
              names = {"-f", "--force"},
              description = "even if too few nodes remain for all replicas")
          boolean force,
      @Option(names = "--no-wait", description = "return without waiting for completion")
          boolean noWait) {
    TransitionWatch watch = watch();
    if (noWait || !watch.hasLeft()) {
      Begun begun =
          watch.begin(OwnershipAnswers.DECOMMISSION, Map.of("force", Boolean.toString(force)));
      if (noWait) {
        return print(begun, _ -> STARTED);
      }
      watch.awaitEnd(begun);
    }
    return print(watch.awaitDrain(), _ -> "decommissioned: it can be stopped\n");
  }

  @Command(
      description = {
        "Streams a node's rows from another data centre.",
        "Not needed for a new data centre: changing the replication copies the rows."
      })
  int rebuild(
      @Parameters(index = "0", paramLabel = "SOURCE_DC") String source,
      @Parameters(arity = "0..1", index = "1", paramLabel = "KEYSPACE") @Nullable String argument,
      @Option(
              names = {"-ks", "--keyspace"},
              paramLabel = "KEYSPACE",
              description = "only this keyspace")
          @Nullable String option) {
    Usage.require(spec, argument == null || option == null, "name the keyspace only once");
    String keyspace = argument == null ? option : argument;
    Map<String, String> parameters = new LinkedHashMap<>(Map.of("source", source));
    if (keyspace != null) {
      parameters.put("keyspace", keyspace);
    }
    return showTasks(awaitEnd(node().send(OwnershipAnswers.REBUILD, parameters).tasks()));
  }

  @Command(
      description = {
        "Removes dead nodes and re-replicates their rows.",
        "Name all dead nodes at once, so that each row moves only once.",
        "'removenode status' shows the progress."
      })
  int removenode(
      @Parameters(arity = "1..*", paramLabel = "HOST_ID|ADDRESS") List<String> gone,
      @Option(names = "--force", description = "even if too few nodes remain for all replicas")
          boolean force,
      @Option(names = ACCEPT_DATA_LOSS, description = ACCEPTS_DATA_LOSS) boolean acceptDataLoss,
      @Option(names = "--no-wait", description = "return without waiting for completion")
          boolean noWait) {
    if (gone.equals(List.of("status"))) {
      return print(watch().current(), OwnershipReports::status);
    }
    Usage.require(
        spec,
        !gone.contains("force"),
        "Quorate has no 'removenode force': a removal always restores the replicas. If it is"
            + " waiting for another dead node, use 'cluster skip'");
    Map<String, String> parameters = new LinkedHashMap<>();
    parameters.put("node", String.join(",", gone));
    parameters.put("force", Boolean.toString(force));
    parameters.put("accept_data_loss", Boolean.toString(acceptDataLoss));
    return begin(
        OwnershipAnswers.REMOVE_NODES, parameters, noWait, "removed " + String.join(", ", gone));
  }

  static final String ACCEPT_DATA_LOSS = "--accept-data-loss";
  static final String ACCEPTS_DATA_LOSS =
      "removenode: even if so many replicas are dead that writes acknowledged at QUORUM"
          + ", or parts of transactions, may be lost";

  private static final String STARTED = "started: 'nodetool cluster status' shows the progress\n";

  /** Starts a change of ownership, and waits for its end unless {@code noWait} is set. */
  int begin(AdminRoute<Begun> route, Map<String, String> parameters, boolean noWait, String done) {
    Begun begun = watch().begin(route, parameters);
    return noWait ? print(begun, _ -> STARTED) : print(watch().awaitEnd(begun), _ -> done + "\n");
  }

  /** Returns the writer for lines about the progress of a command. */
  PrintWriter progress() {
    return spec.commandLine().getErr();
  }

  TransitionWatch watch() {
    return new TransitionWatch(node(), spec.commandLine().getErr());
  }

  /** {@code nodetool raft}: the metadata ring. */
  @Command(name = "raft", description = "Inspects the metadata ring's Raft group.")
  static final class Raft extends NodeToolCommand {

    @Command(description = "Shows the leader, term, log and members.")
    int status() {
      return nodetool().show(RingAnswers.RAFT, MetadataReports::raft);
    }

    @Command(description = "Makes the contacted leader hand over to a voter.")
    int transfer(@Parameters(paramLabel = "HOST:PORT") String to) {
      return nodetool()
          .show(
              RingAnswers.TRANSFER,
              Map.of("to", to),
              answer -> "transferring leadership to " + answer.transferringTo() + "\n");
    }
  }
}
