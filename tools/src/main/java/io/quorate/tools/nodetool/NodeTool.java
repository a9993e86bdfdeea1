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
import io.quorate.admin.api.TransactionAnswers;
import io.quorate.environment.Endpoint;
import io.quorate.node.config.AccessConfig;
import io.quorate.tools.cli.AdminClient;
import io.quorate.tools.cli.ClientCredentials;
import io.quorate.tools.cli.PrintableWriter;
import io.quorate.tools.cluster.Contact;
import io.quorate.tools.cluster.CredentialOptions;
import io.quorate.tools.cluster.ProfileOption;
import java.lang.reflect.AnnotatedElement;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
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
public final class NodeTool extends NodeToolCommand {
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

  /** Null until the first request, so that the password is asked for once. */
  private @Nullable ClientCredentials credentials;

  /** True if JSON answers are converted to YAML. */
  private boolean printsYaml;

  /** The mixin of a command that is a static method. */
  @Command
  static class Invocation extends NodeToolCommand {
    @Spec(Spec.Target.MIXEE)
    private CommandSpec command = CommandSpec.create();

    @Override
    protected final CommandLine commandLine() {
      return command.commandLine();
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

    NodeToolCommand appliedTo(NodeToolCommand command) {
      if (format != null) {
        command.nodetool().output = Output.JSON;
        command.nodetool().printsYaml = format == Syntax.YAML;
      }
      return command;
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

  AdminClient connect(int answerMillis) {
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
      require(host == null, "-h and -H both name the host: give only one");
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

  /** Prints the text of a report or of an answer. */
  int write(String text) {
    out().print(printsYaml ? yaml(text) : text);
    out().flush();
    return CommandLine.ExitCode.OK;
  }

  private static String yaml(String json) {
    Object tree =
        new Load(LoadSettings.builder().setCodePointLimit(Integer.MAX_VALUE).build())
            .loadFromString(json);
    return new Dump(DumpSettings.builder().setDefaultFlowStyle(FlowStyle.BLOCK).build())
        .dumpToString(tree);
  }

  /**
   * Returns a request for some tables.
   *
   * @param first {@code KEYSPACE} or {@code KEYSPACE.TABLE}; null for all tables
   * @param table null if the first argument names it, and for all tables of the keyspace
   */
  static <T> AdminRoute<T> forTables(
      AdminRoute<T> route, @Nullable String first, @Nullable String table) {
    if (first == null || table != null || !first.contains(".")) {
      return route.with("keyspace", first).with("table", first == null ? null : table);
    }
    String[] parts = first.split("\\.", 2);
    return route.with("keyspace", parts[0]).with("table", parts[1]);
  }

  /** Returns the keyspace of {@code KEYSPACE[.TABLE]}. */
  private static @Nullable String keyspace(@Nullable String name) {
    return name == null ? null : name.split("\\.", 2)[0];
  }

  @Command(description = "Shows help for a command.")
  int help(@Parameters(arity = "0..*", paramLabel = "COMMAND") @Nullable List<String> words) {
    CommandLine line = commandLine();
    for (String word : words == null ? List.<String>of() : words) {
      CommandLine below = line.getSubcommands().get(word);
      if (below == null) {
        throw new CommandLine.ParameterException(line, "there is no command '" + word + "'");
      }
      line = below;
    }
    line.usage(PrintableWriter.unescaped(out()));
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
    return showCluster(keyspace(keyspace), cluster -> StatusReport.of(cluster, names::shown));
  }

  @Command(description = "Shows the token ring.")
  int ring(
      @Parameters(arity = "0..1", paramLabel = "KEYSPACE") @Nullable String keyspace,
      @Mixin ResolveOption names) {
    return show(
        ClusterAnswers.RING.with("keyspace", keyspace(keyspace)),
        ring -> Reports.ring(ring, names::shown));
  }

  @Command(description = "Shows a keyspace's token ranges and replicas.")
  int describering(@Parameters(paramLabel = "KEYSPACE") String keyspace) {
    return show(ClusterAnswers.RING.with("keyspace", keyspace), Reports::ranges);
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
    return print(ServiceReports.collectors(node().text(NodeAnswers.METRICS)), ServiceReports::gc);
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
    return act(NodeAnswers.REFUSE_CLIENTS, "the port for clients is closed");
  }

  @Command(description = "Reopens the client port.")
  int enablebinary() {
    return act(NodeAnswers.ACCEPT_CLIENTS, "the port for clients is open");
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
        NodeAnswers.TRUNCATE_HINTS.with("node", target),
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
    return printRunning(
        Set.of("JOINING", "NORMAL").contains(node().send(NodeAnswers.INFO).state()));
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
    return act(NodeAnswers.HINT_DELIVERY.with("paused", true), "hint delivery is paused");
  }

  @Command(description = "Resumes hint delivery.")
  int resumehandoff() {
    return act(NodeAnswers.HINT_DELIVERY.with("paused", false), "hint delivery is running");
  }

  @Command(description = "Same as 'repair status'.")
  int autorepairstatus() {
    return showCluster(null, RepairReport::of);
  }

  @Command(description = "Stops serving requests and flushes.")
  int drain() {
    return act(NodeAnswers.DRAIN, "drained");
  }

  @Command(description = "Drains a node and ends its process.")
  int stopdaemon() {
    return act(NodeAnswers.STOP, "drained; the process is exiting");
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
      Begun begun = watch.begin(OwnershipAnswers.DECOMMISSION.with("force", force));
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
    require(argument == null || option == null, "name the keyspace only once");
    AdminRoute<StartedTasks> request =
        OwnershipAnswers.REBUILD
            .with("source", source)
            .with("keyspace", argument == null ? option : argument);
    return showTasks(awaitEnd(node().send(request).tasks()));
  }

  @Command(
      description = {
        "Removes dead nodes and re-replicates their rows.",
        "Name all dead nodes at once, so that each row moves only once.",
        "'removenode status' shows the progress."
      })
  int removenode(
      @Parameters(arity = "1..*", paramLabel = "HOST_ID|ADDRESS") List<String> gone,
      @Mixin Risks risks,
      @Option(names = "--no-wait", description = "return without waiting for completion")
          boolean noWait) {
    if (gone.equals(List.of("status"))) {
      return print(watch().current(), OwnershipReports::status);
    }
    require(
        !gone.contains("force"),
        "Quorate has no 'removenode force': a removal always restores the replicas. If it is"
            + " waiting for another dead node, use 'cluster skip'");
    return begin(
        risks.addTo(OwnershipAnswers.REMOVE_NODES).with("node", String.join(",", gone)),
        noWait,
        "removed " + String.join(", ", gone));
  }

  /** The risks that the user accepts for a change of ownership. */
  static final class Risks {
    @Option(names = "--force", description = "even if too few nodes remain for all replicas")
    boolean force;

    @Option(
        names = "--accept-data-loss",
        description =
            "removenode: even if so many replicas are dead that writes acknowledged at QUORUM"
                + ", or parts of transactions, may be lost")
    private boolean acceptsDataLoss;

    <T> AdminRoute<T> addTo(AdminRoute<T> route) {
      return route.with("force", force).with("accept_data_loss", acceptsDataLoss);
    }
  }

  private static final String STARTED = "started: 'nodetool cluster status' shows the progress\n";

  /** Starts a change of ownership, and waits for its end unless {@code noWait} is set. */
  int begin(AdminRoute<Begun> route, boolean noWait, String done) {
    Begun begun = watch().begin(route);
    return noWait ? print(begun, _ -> STARTED) : print(watch().awaitEnd(begun), _ -> done + "\n");
  }

  TransitionWatch watch() {
    return new TransitionWatch(node(), err());
  }

  /** {@code nodetool raft}: the metadata ring. */
  @Command(name = "raft", description = "Inspects the metadata ring's Raft group.")
  static final class Raft extends NodeToolCommand {

    @Command(description = "Shows the leader, term, log and members.")
    int status() {
      return show(RingAnswers.RAFT, MetadataReports::raft);
    }

    @Command(description = "Makes the contacted leader hand over to a voter.")
    int transfer(@Parameters(paramLabel = "HOST:PORT") String to) {
      return show(
          RingAnswers.TRANSFER.with("to", to),
          answer -> "transferring leadership to " + answer.transferringTo() + "\n");
    }
  }
}
