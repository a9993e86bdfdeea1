package io.quorate.tools.cluster;

import io.quorate.admin.api.NodeAnswers;
import io.quorate.client.Session;
import io.quorate.client.SessionBuilder;
import io.quorate.environment.TlsMode;
import io.quorate.environment.real.Impairment;
import io.quorate.environment.real.PrivateFiles;
import io.quorate.node.config.ConfigFile;
import io.quorate.node.config.ConfigFile.ConfigException;
import io.quorate.node.config.Machine;
import io.quorate.node.config.NodeConfig;
import io.quorate.node.config.TlsConfig;
import io.quorate.tools.cli.AdminClient;
import io.quorate.tools.cli.ClientCredentials;
import io.quorate.tools.cli.CommandFailed;
import io.quorate.tools.cli.LocalLogin;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The files and the process of one node.
 *
 * <pre>
 *   quorate.yaml   configuration
 *   pid            process ID of the last start
 *   impairment     artificial delays, if there are any
 *   data/          data directory
 *   logs/          output of the process: quorate.log
 * </pre>
 */
public final class NodeDirectory {
  private static final Duration ADMIN_LIMIT = Duration.ofSeconds(2);
  private static final String IMPAIRMENT_FILE = "impairment";

  /** The path is relative, because the launcher splits its options at spaces. */
  private static final String IMPAIRMENT_OPTION =
      "-D" + Impairment.PROPERTY + "=" + IMPAIRMENT_FILE;

  private final int number;
  private final Path path;

  NodeDirectory(Path clusterDirectory, int number) {
    this.number = number;
    this.path = clusterDirectory.resolve("node" + number);
  }

  public int number() {
    return number;
  }

  public String name() {
    return "node" + number;
  }

  /** Returns the data directory. */
  public Path data() {
    return path.resolve("data");
  }

  Path yaml() {
    return path.resolve("quorate.yaml");
  }

  Path log() {
    return path.resolve("logs").resolve("quorate.log");
  }

  boolean exists() {
    return Files.exists(yaml());
  }

  /** Returns whether the node has left its cluster. Its data cannot be used again. */
  boolean hasLeft() {
    return identityHas("state left");
  }

  /** Returns whether the node has been started before. Its address cannot change then. */
  boolean hasStarted() {
    return Files.exists(identity());
  }

  /** Returns whether a host ID is that of this node. Another node may answer at its address. */
  boolean isHostId(String hostId) {
    return identityHas("host_id " + hostId);
  }

  private Path identity() {
    return data().resolve("identity");
  }

  private boolean identityHas(String line) {
    return hasStarted() && read(identity()).lines().anyMatch(line::equals);
  }

  /** Returns whether the node is running and has not left the cluster. */
  boolean isMember() {
    return process().isPresent() && !hasLeft();
  }

  /** Writes the configuration after checking it. */
  void configure(String yaml) {
    parse(yaml);
    try {
      PrivateFiles.createDirectories(data());
      PrivateFiles.createDirectories(Objects.requireNonNull(log().getParent()));
      Files.writeString(yaml(), yaml);
    } catch (IOException e) {
      throw new CommandFailed("cannot write " + yaml() + ": " + e, e);
    }
  }

  /** Sets keys in the existing configuration. */
  public void reconfigure(Map<String, String> overrides) {
    if (!overrides.isEmpty()) {
      configure(ClusterLayout.withOverrides(read(yaml()), overrides));
    }
  }

  public NodeConfig config() {
    return parse(read(yaml()));
  }

  /** Returns the address of the node's port for clients. */
  public InetSocketAddress cqlAddress() {
    Contact contact = contact();
    return new InetSocketAddress(contact.host(), contact.nativePort());
  }

  public Contact contact() {
    return Contact.ofNode(config());
  }

  /** Begins the settings of a session that connects only to this node, without a login. */
  public SessionBuilder session() {
    return Session.builder().contactPoint(cqlAddress()).onlyContactPoints();
  }

  /** Parses the text of a configuration for this node. */
  NodeConfig parse(String yaml) {
    try {
      return ConfigFile.parse(yaml().toString(), yaml, path, InstalledNode.ANY_MACHINE);
    } catch (ConfigException e) {
      throw new CommandFailed(String.valueOf(e.getMessage()), e);
    }
  }

  Impairment impairment() {
    return CommandFailed.call("", () -> Impairment.read(path.resolve(IMPAIRMENT_FILE)));
  }

  /** Sets the artificial delays. A running node follows if it had such a file at its start. */
  public void impair(Impairment impairment) {
    CommandFailed.run(
        "cannot set the delays of " + name(),
        () -> impairment.write(path.resolve(IMPAIRMENT_FILE)));
  }

  void removeImpairment() {
    CommandFailed.run(
        "cannot remove the delays of " + name(),
        () -> Files.deleteIfExists(path.resolve(IMPAIRMENT_FILE)));
  }

  /** Returns whether the node is running without the delays that it should have. */
  boolean ignoresImpairment() {
    return !impairment().equals(Impairment.NONE)
        && process()
            .flatMap(process -> process.info().arguments())
            .filter(arguments -> !List.of(arguments).contains(IMPAIRMENT_OPTION))
            .isPresent();
  }

  private static String read(Path file) {
    return CommandFailed.call("cannot read " + file, () -> Files.readString(file));
  }

  /** Returns a client for requests that are answered at once. */
  public AdminClient admin() {
    return admin(ADMIN_LIMIT);
  }

  /** Returns a client for requests that take longer, such as a drain. */
  public AdminClient admin(Duration answerLimit) {
    Contact contact = contact();
    return contact.admin(answerLimit, loginAt(contact.host(), contact.adminPort()).credentials());
  }

  /** Asks whether the node serves clients. That needs neither a login nor TLS. */
  AdminClient.Answer readiness() {
    AdminClient anonymous = contact().admin(ADMIN_LIMIT, ClientCredentials.NONE);
    return anonymous.ask(NodeAnswers.READY.with("for", "clients"));
  }

  /** Returns the files that the configuration names for a port; none if it is not this node's. */
  public LocalLogin loginAt(String host, int port) {
    NodeConfig config = config();
    Contact own = Contact.ofNode(config);
    if (!Contact.isSameHost(host, own.host()) || !own.hasPort(port)) {
      return LocalLogin.NONE;
    }
    TlsConfig tls = config.security().tls();
    Path issuer = tls.caFile() == null ? tls.certificateFile() : tls.caFile();
    return new LocalLogin(
        InstalledNode.passwordFile(config),
        (port == own.adminPort() ? tls.admin() : tls.clients()) == TlsMode.REQUIRED
            ? issuer
            : null);
  }

  /**
   * Returns the running process of this node. Ignores another process that has got the same ID
   * since.
   */
  public Optional<ProcessHandle> process() {
    Path pidFile = path.resolve("pid");
    if (!Files.exists(pidFile)) {
      return Optional.empty();
    }
    try {
      return ProcessHandle.of(Long.parseLong(read(pidFile).strip())).filter(this::isThisNode);
    } catch (NumberFormatException e) {
      throw new CommandFailed(
          pidFile
              + " does not contain a process ID: stop the node if it runs, and delete this file",
          e);
    }
  }

  private boolean isThisNode(ProcessHandle process) {
    return isRunning(process)
        && process
            .info()
            .arguments()
            .map(arguments -> Stream.of(arguments).anyMatch(this::isYaml))
            // Some systems hide the arguments of processes: then the ID has to be enough.
            .orElse(true);
  }

  /** The node may have been started through another path, with a symbolic link. */
  private boolean isYaml(String argument) {
    try {
      return argument.endsWith("/quorate.yaml") && Files.isSameFile(Path.of(argument), yaml());
    } catch (IOException missing) {
      return false;
    }
  }

  /**
   * Returns whether a process is running. Excludes zombies, which keep their ID until their parent
   * reaps them; in some containers nothing does.
   */
  static boolean isRunning(ProcessHandle process) {
    return process.isAlive() && process.info().command().isPresent();
  }

  /**
   * Returns whether all threads of a process have ended. On Linux, a killed process seems to be a
   * zombie while some of them still wait for the disk, and keep its files and ports open.
   */
  static boolean hasEnded(ProcessHandle process) {
    String[] threads = Path.of("/proc/" + process.pid() + "/task").toFile().list();
    return !isRunning(process) && (threads == null || threads.length <= 1);
  }

  /** Configures a new node to listen at another port, and to leave its own one to a proxy. */
  public void leavePortToProxy() {
    int port = config().internode().port();
    reconfigure(
        Map.of(
            "broadcast_port",
            Integer.toString(port),
            "internode_port",
            Integer.toString(port + NodeAddresses.SHARED_SLOTS)));
  }

  /**
   * Starts the process in a session of its own, so that it outlives this command and the terminal.
   *
   * @param launcher the launcher script
   * @param withheld the variables of this process that the node does not get
   */
  ProcessHandle start(Path launcher, String heap, Set<String> withheld) {
    String config = yaml().toAbsolutePath().normalize().toString();
    ProcessBuilder builder =
        new ProcessBuilder(detacher(), launcher.toString(), "node", "--config", config);
    builder.environment().keySet().removeAll(withheld);
    builder.environment().put("QUORATE_HEAP", heapOr(heap));
    String options = "-D" + Machine.FOUNDS_AUTOMATICALLY + "=true";
    if (Files.exists(path.resolve(IMPAIRMENT_FILE))) {
      options += " " + IMPAIRMENT_OPTION;
    }
    builder.environment().merge("QUORATE_JAVA_OPTS", options, (a, b) -> a + " " + b);
    builder.directory(path.toFile());
    builder.redirectInput(ProcessBuilder.Redirect.from(Path.of("/dev/null").toFile()));
    builder.redirectOutput(ProcessBuilder.Redirect.appendTo(log().toFile()));
    builder.redirectErrorStream(true);
    try {
      PrivateFiles.createDirectories(Objects.requireNonNull(log().getParent()));
      Process process = builder.start();
      Files.writeString(path.resolve("pid"), process.pid() + "\n");
      return process.toHandle();
    } catch (IOException e) {
      throw new CommandFailed("cannot start " + name() + ": " + e.getMessage(), e);
    }
  }

  /** Suspends the process (SIGSTOP), or resumes it (SIGCONT). */
  public void pause(boolean stopped) {
    ProcessHandle running =
        process().orElseThrow(() -> new CommandFailed(name() + " is not running"));
    if (stopped) {
      Suspension.suspend(running.pid());
    } else {
      Suspension.resume(running.pid());
    }
  }

  private static String detacher() {
    Path setsid = Path.of("/usr/bin/setsid");
    return Files.isExecutable(setsid) ? setsid.toString() : "nohup";
  }

  long logLength() {
    return CommandFailed.call(
        "cannot read " + log(), () -> Files.exists(log()) ? Files.size(log()) : 0);
  }

  /** Returns the reason why the process exited, from its log after a position. */
  String exitReason(long from) {
    byte[] bytes;
    try {
      bytes = Files.readAllBytes(log());
    } catch (IOException e) {
      return "its log cannot be read: " + e;
    }
    int start = (int) Math.min(from, bytes.length);
    return exitReason(new String(bytes, start, bytes.length - start, StandardCharsets.UTF_8));
  }

  /** Returns the last line that is neither a log record nor part of a stack trace. */
  static String exitReason(String log) {
    List<String> lines =
        log.lines().filter(line -> !line.isBlank() && !line.matches("\\s+at .*|\\t.*")).toList();
    return lines.reversed().stream()
        .filter(line -> !line.matches("(\\d{4}-\\d\\d-\\d\\d |\\d\\d:\\d\\d:\\d\\d).*|Caused by.*"))
        .findFirst()
        .orElse(lines.isEmpty() ? "no output" : lines.getLast());
  }

  /** Sets the heap for all later starts, as in {@code -Xmx}. */
  void setHeap(String heap) {
    CommandFailed.run("", () -> Files.writeString(path.resolve("heap"), heap + "\n"));
  }

  private String heapOr(String usual) {
    Path file = path.resolve("heap");
    return Files.exists(file) ? read(file).strip() : usual;
  }
}
