package io.quorate.tools.cluster;

import io.quorate.environment.TlsMode;
import io.quorate.node.config.AccessConfig;
import io.quorate.node.config.NodeConfig;
import io.quorate.node.config.SecretSource;
import io.quorate.tools.cli.CommandFailed;
import io.quorate.tools.cli.Launcher;
import io.quorate.tools.cli.LocalLogin;
import io.quorate.tools.cli.QuorateCommand;
import io.quorate.tools.cli.TextTable;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code quorate up}. */
@Command(
    name = "up",
    sortOptions = false,
    description = {
      "Starts a cluster on this machine and waits until all nodes are healthy.",
      "Nodes listen on 127.0.0.1, 127.0.0.2 and so on, or on other addresses if those"
          + " are taken. Where only 127.0.0.1 exists, as on a Mac, each node gets its own"
          + " ports. For an existing cluster, restarts the stopped nodes with their data; a"
          + " higher --nodes adds nodes."
    })
public final class UpCommand extends QuorateCommand {
  private static final String DEFAULT_HEAP = "512m";

  /** The keys that differ between nodes, or from which the seeds are computed. */
  private static final Map<String, String> OPTION_FOR_KEY =
      Map.of(
          "data_directory", "--dir, which has the data of all nodes",
          "listen_address", "--address, which gives each node an address of its own",
          "internode_port", "--internode-port, which also changes the seeds");

  @Option(names = "--nodes", paramLabel = "N", description = "number of nodes (default: 3)")
  private @Nullable Integer nodes;

  @Option(names = "--dir", description = "cluster directory (default: ${DEFAULT-VALUE})")
  private Path dir = Contact.DEFAULT_DIRECTORY;

  @Option(names = "--node", paramLabel = "N", description = "start only this node")
  private @Nullable Integer node;

  @Option(
      names = "--init",
      paramLabel = "FILE",
      description = "a CQL script, or a directory of them, to run once; may be repeated")
  private List<Path> scripts = new ArrayList<>();

  @Option(names = "--sample", description = "load a small shop into a cluster without keyspaces")
  private boolean loadsSample;

  @Option(
      names = "--secure",
      description = "require passwords and TLS; generates certificates and the 'admin' password")
  private boolean secure;

  @Option(
      names = "--dcs",
      split = ",",
      paramLabel = "N",
      description = "number of nodes in each data centre, such as 3,3")
  private List<Integer> dcs = new ArrayList<>();

  @Option(
      names = "--latency",
      paramLabel = "TIME",
      converter = Latency.Converter.class,
      description =
          "round-trip time between data centres, such as 100ms; persists until --latency 0")
  private @Nullable Latency latency;

  @Option(
      names = "--cql-port",
      paramLabel = "PORT",
      description = "CQL port (default: ${DEFAULT-VALUE})")
  private int cqlPort = NodeAddresses.DEFAULT.nativePort();

  @Option(
      names = "--admin-port",
      paramLabel = "PORT",
      description = "port for nodetool and metrics (default: ${DEFAULT-VALUE})")
  private int adminPort = NodeAddresses.DEFAULT.adminPort();

  @Option(
      names = "--internode-port",
      paramLabel = "PORT",
      description = "internode port (default: ${DEFAULT-VALUE})")
  private int internodePort = NodeAddresses.DEFAULT.internodePort();

  @Option(
      names = "--address",
      description =
          "address of the first node; the others get the next ones (default: 127.0.0.1 if free)")
  private @Nullable String address;

  @Option(
      names = "--set",
      paramLabel = "KEY=VALUE",
      description = "a setting for the nodes being started; may be repeated")
  private Map<String, String> overrides = new LinkedHashMap<>();

  @Option(
      names = "--heap",
      description =
          "maximum heap for the nodes being started (default: as before, or " + DEFAULT_HEAP + ")")
  private @Nullable String heap;

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      description = "how long to wait without progress (default: ${DEFAULT-VALUE})")
  private int timeoutSeconds = 60;

  private @Nullable ToIntFunction<String[]> commands;

  /** Sets the function that runs another command of {@code quorate}, and returns its exit code. */
  public void runCommandsWith(ToIntFunction<String[]> commands) {
    this.commands = commands;
  }

  @Override
  public Integer call() throws IOException {
    for (String key : overrides.keySet()) {
      if (OPTION_FOR_KEY.containsKey(key)) {
        throw misuse("--set " + key + " is not possible: use " + OPTION_FOR_KEY.get(key));
      }
    }
    ScriptFiles.of(scripts); // a wrong name must not leave a running cluster
    long begin = System.nanoTime();
    PrintWriter out = out();
    LocalCluster cluster = new LocalCluster(dir, DEFAULT_HEAP, out);
    try (FileChannel _ = cluster.lock()) {
      return start(cluster, out, begin);
    }
  }

  private int start(LocalCluster cluster, PrintWriter out, long begin) {
    if (latency != null
        && dcs.size() < 2
        && cluster.nodes().stream().map(n -> n.config().datacenter()).distinct().count() < 2) {
      throw misuse("--latency is the round trip between data centres; add --dcs 3,3");
    }
    ClusterSecrets secrets = new ClusterSecrets(cluster.directory());
    if (secure && !secrets.exist()) {
      secureExisting(cluster.nodes());
    }
    boolean isSecure = secure || secrets.exist();
    List<NodeDirectory> wanted = wanted(cluster, isSecure ? ClusterSecrets.SETTINGS : Map.of());
    List<NodeDirectory> down = wanted.stream().filter(n -> n.process().isEmpty()).toList();
    for (NodeDirectory each : down) {
      each.reconfigure(overrides);
      if (heap != null) {
        each.setHeap(heap);
      }
    }
    // Also without the option: new nodes need the latency, and the others need their addresses.
    (latency == null ? Latency.of(cluster.nodes()) : latency).applyTo(cluster.nodes());
    if (isSecure) {
      secrets.provide(down);
    }
    out.println(down.isEmpty() ? "already running: " + names(wanted) : "starting " + names(down));
    out.print(withoutEffect(wanted.stream().filter(n -> !down.contains(n)).toList()));
    out.flush();
    cluster.start(wanted, Duration.ofSeconds(timeoutSeconds));
    if (loadsSample) {
      scripts.addFirst(SampleShop.writeTo(dir, smallestDatacenter(cluster.nodes())));
      out.println("the script of the sample shop is " + scripts.getFirst());
    }
    if (!scripts.isEmpty()) {
      List<String> words = new ArrayList<>(List.of("init-scripts", "--dir", dir.toString(), "--"));
      scripts.forEach(script -> words.add(script.toString()));
      int exitCode = Objects.requireNonNull(commands).applyAsInt(words.toArray(String[]::new));
      if (exitCode != 0) {
        return exitCode;
      }
    }
    double seconds = (System.nanoTime() - begin) / 1e9;
    out.print(summary(cluster.nodes(), dir, seconds));
    out.flush();
    return 0;
  }

  private static long smallestDatacenter(List<NodeDirectory> nodes) {
    return Collections.min(
        nodes.stream()
            .filter(one -> !one.hasLeft())
            .collect(Collectors.groupingBy(one -> one.config().datacenter(), Collectors.counting()))
            .values());
  }

  /** Configures the nodes of an open cluster for passwords and TLS, all at once. */
  private void secureExisting(List<NodeDirectory> nodes) {
    if (nodes.stream().anyMatch(one -> one.process().isPresent())) {
      throw new CommandFailed(
          "--secure changes all nodes at once: "
              + Launcher.command()
              + " down"
              + dirOption(dir)
              + ", then rerun this command");
    }
    nodes.forEach(one -> one.reconfigure(ClusterSecrets.SETTINGS));
  }

  /** Names the options that running nodes ignore, and the way to apply them; empty if none. */
  private String withoutEffect(List<NodeDirectory> running) {
    List<String> options = new ArrayList<>();
    if (!overrides.isEmpty()) {
      options.add("--set");
    }
    if (heap != null) {
      options.add("--heap");
    }
    if (running.stream().anyMatch(NodeDirectory::ignoresImpairment)) {
      options.add("--latency");
    }
    if (running.isEmpty() || options.isEmpty()) {
      return "";
    }
    return String.format(
        "not applied to running nodes: %s (%s)%nto apply: %s down%s%s, then rerun this"
            + " command%n",
        String.join(", ", options),
        names(running),
        Launcher.command(),
        dirOption(dir),
        node == null ? "" : " --node " + node);
  }

  private static String names(List<NodeDirectory> nodes) {
    return String.join(", ", nodes.stream().map(NodeDirectory::name).toList());
  }

  /**
   * @param defaults settings of new nodes, unless {@code --set} has the same key
   */
  private List<NodeDirectory> wanted(LocalCluster cluster, Map<String, String> defaults) {
    int there = cluster.nodes().size();
    if (node != null) {
      if (node < 1 || node > there) {
        throw misuse("there is no node" + node + " in " + dir + ", which has " + there + " nodes");
      }
      return List.of(cluster.node(node));
    }
    List<Integer> datacenters = dcs;
    if (datacenters.isEmpty()) {
      datacenters = List.of(nodes != null ? nodes : there > 0 ? there : 3);
    } else if (nodes != null) {
      throw misuse("--nodes and --dcs are mutually exclusive");
    }
    Map<String, String> settings = new LinkedHashMap<>(defaults);
    settings.putAll(overrides);
    ClusterLayout layout;
    try {
      NodeAddresses ports =
          new NodeAddresses(NodeAddresses.LOOPBACK, cqlPort, adminPort, internodePort, false);
      int count = datacenters.stream().mapToInt(each -> each).sum();
      layout = new ClusterLayout(datacenters, cluster.addresses(ports, address, count), settings);
    } catch (IllegalArgumentException e) {
      throw misuse(String.valueOf(e.getMessage()));
    }
    cluster.create(layout);
    return IntStream.rangeClosed(1, layout.nodeCount())
        .mapToObj(cluster::node)
        .filter(one -> !one.hasLeft())
        .toList();
  }

  static String summary(List<NodeDirectory> nodes, Path directory, double seconds) {
    TextTable table = new TextTable("", "CQL", "admin", "pid");
    for (NodeDirectory node : nodes) {
      NodeConfig config = node.config();
      table.row(
          node.name(),
          config.nativeTransport(),
          (config.security().tls().admin() == TlsMode.REQUIRED ? "https://" : "http://")
              + config.addresses().listen()
              + ":"
              + config.addresses().adminPort(),
          node.hasLeft()
              ? "has left"
              : node.process().map(process -> Long.toString(process.pid())).orElse("down"));
    }
    List<NodeDirectory> members = nodes.stream().filter(NodeDirectory::isMember).toList();
    List<String> datacenters =
        members.stream().map(node -> node.config().datacenter()).distinct().toList();
    return table
        + String.format(
            Locale.ROOT,
            "healthy in %.1f s: %d nodes, data centre%s %s%n",
            seconds,
            members.size(),
            datacenters.size() == 1 ? "" : "s",
            String.join(", ", datacenters))
        + latency(nodes)
        + access(nodes.getFirst().config().security().access())
        + next(directory);
  }

  private static String latency(List<NodeDirectory> nodes) {
    int millis = Latency.of(nodes).roundTripMillis();
    if (millis == 0) {
      return "";
    }
    return "a round trip between data centres takes %d ms (%s)\n"
        .formatted(
            millis,
            nodes.stream().anyMatch(NodeDirectory::ignoresImpairment)
                ? "after a restart of the nodes"
                : "--latency 0 removes that");
  }

  private static String access(AccessConfig access) {
    if (access.allowsAnonymous()) {
      return "open to anyone on this machine, without a login (--secure demands one)\n";
    }
    return access.superuserPassword() instanceof SecretSource.InFile password
        ? "login: %s, with the password in %s\n"
            .formatted(LocalLogin.SUPERUSER, LocalCluster.relative(password.file().normalize()))
        : "";
  }

  /** Suggests the next commands, ready to copy, with {@code --dir} where they need it. */
  static String next(Path directory) {
    String dir = dirOption(directory);
    String next =
        String.format(
            "next: %1$s shell%2$s · %1$s nodetool%2$s status · %1$s down%2$s",
            Launcher.command(), dir);
    return (next.length() <= 80 ? next : next.replace(" · ", "\n      ")) + "\n";
  }

  /** Returns the option that names the cluster in another command; empty for the default one. */
  static String dirOption(Path directory) {
    return directory.equals(Contact.DEFAULT_DIRECTORY)
        ? ""
        : " --dir " + Launcher.quoted(directory.toString());
  }
}
