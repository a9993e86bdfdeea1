package io.quorate.tools.cluster;

import io.quorate.admin.api.AdminRoute;
import io.quorate.admin.api.ClusterAnswers;
import io.quorate.admin.api.ClusterAnswers.NodeStatus;
import io.quorate.admin.api.NodeAnswers;
import io.quorate.admin.api.OwnershipAnswers;
import io.quorate.admin.api.OwnershipAnswers.Changes;
import io.quorate.environment.Endpoint;
import io.quorate.node.config.NodeConfig;
import io.quorate.node.config.SecurityConfig;
import io.quorate.tools.cli.AdminClient;
import io.quorate.tools.cli.Amounts;
import io.quorate.tools.cli.CommandFailed;
import io.quorate.tools.cli.Launcher;
import io.quorate.tools.cli.Pause;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The node processes of one cluster on this machine, described by the files in its directory. */
public final class LocalCluster {
  /** Longer than the time that a server gives itself to finish its requests. */
  private static final Duration STOP_LIMIT = Duration.ofSeconds(40);

  private static final Duration KILL_LIMIT = Duration.ofSeconds(30);
  private static final long POLL_MILLIS = 50;
  private static final long PROGRESS_NANOS = 1_000_000_000L;

  private final Path directory;
  private final Path launcher;
  private final String heap;
  private final PrintWriter out;

  /** True once a node has refused the password in the directory, which may have been changed. */
  private volatile boolean isDenied;

  /** Guarded by this. */
  private boolean hasEnded;

  /** The variables of this process that the nodes do not get. */
  private final Set<String> withheld = ConcurrentHashMap.newKeySet();

  /**
   * @param directory has a subdirectory for each node
   * @param heap of each node, as in {@code -Xmx}
   * @param out for progress messages
   */
  public LocalCluster(Path directory, String heap, PrintWriter out) {
    this.directory = directory.toAbsolutePath().normalize();
    this.heap = heap;
    this.out = out;
    this.launcher = Launcher.file();
  }

  public Path directory() {
    return directory;
  }

  /** Returns the nodes that have a configuration, by number. */
  public List<NodeDirectory> nodes() {
    return nodes(directory);
  }

  /** Also returns the nodes after one whose directory was deleted by hand. They may still run. */
  List<NodeDirectory> nodesWithGaps() {
    List<NodeDirectory> later =
        created().names().stream()
            .filter(name -> name.matches("node[1-9]\\d{0,5}"))
            .map(name -> new NodeDirectory(directory, Integer.parseInt(name.substring(4))))
            .filter(node -> node.exists() && node.number() > nodes().size())
            .toList();
    return Stream.concat(nodes().stream(), later.stream()).toList();
  }

  static List<NodeDirectory> nodes(Path directory) {
    List<NodeDirectory> nodes =
        IntStream.iterate(1, number -> number + 1)
            .mapToObj(number -> new NodeDirectory(directory, number))
            .takeWhile(NodeDirectory::exists)
            .toList();
    if (!nodes.isEmpty()) {
      requireTrustedOwner(directory, System.getProperty("user.name", "?"), System.getenv());
    }
    return nodes;
  }

  /**
   * Another user could plant a cluster whose configuration names any of our files as its password,
   * and so have it sent to a port.
   *
   * @param user of this process; "?" if it has no name, as in some containers
   */
  static void requireTrustedOwner(Path directory, String user, Map<String, String> variables) {
    String owner =
        CommandFailed.call(
            "cannot read " + directory,
            () -> Files.getOwner(directory, LinkOption.NOFOLLOW_LINKS).getName());
    if (!user.equals("?") && !owner.equals(user) && !owner.equals(variables.get("SUDO_USER"))) {
      throw new CommandFailed(
          "the cluster in %s belongs to the user %s: run the command as that user, or elsewhere"
              .formatted(directory, owner));
    }
  }

  /**
   * Locks the cluster against other commands that start it. Blocks until the lock is free.
   *
   * @return the lock, to be closed by the calling thread
   */
  FileChannel lock() {
    Path file = directory.resolve("lock");
    created().note(CreatedFiles.DIRECTORY);
    created().note("lock");
    try {
      FileChannel channel =
          FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
      if (channel.tryLock() == null) {
        out.println(
            "waiting for another command that is starting the cluster in " + relative(directory));
        channel.lock();
      }
      return channel;
    } catch (AccessDeniedException e) {
      throw new CommandFailed(
          "no permission to write " + directory + "; name another directory with --dir", e);
    } catch (IOException e) {
      throw new CommandFailed("cannot lock " + file + ": " + e, e);
    }
  }

  private CreatedFiles created() {
    return new CreatedFiles(directory);
  }

  public NodeDirectory node(int number) {
    return new NodeDirectory(directory, number);
  }

  /**
   * Writes the configuration of nodes that do not exist yet. Nodes that are added to an existing
   * cluster get its seeds and voters: they join, and do not vote.
   *
   * @throws CommandFailed when a port of such a node is in use; nothing is written then
   */
  void create(ClusterLayout layout) {
    NodeConfig first = node(1).exists() ? node(1).config() : null;
    Map<NodeDirectory, String> missing = new LinkedHashMap<>();
    for (int number = 1; number <= layout.nodeCount(); number++) {
      if (!node(number).exists()) {
        missing.put(
            node(number),
            first == null
                ? layout.yaml(number)
                : layout.yaml(number, texts(first.seeds()), texts(first.metadataRing().voters())));
      }
    }
    missing.forEach((node, yaml) -> requireFreePorts(node, node.parse(yaml)));
    missing.keySet().forEach(node -> created().note(node.name()));
    missing.forEach(NodeDirectory::configure);
  }

  /** Fails if a port of a node is in use, perhaps by another cluster. */
  private static void requireFreePorts(NodeDirectory node, NodeConfig config) {
    String conflict = Ports.conflict(config);
    if (conflict != null) {
      throw new CommandFailed(node.name() + " was not started: " + conflict);
    }
  }

  /**
   * Returns the addresses of the cluster, and chooses them if it is new.
   *
   * @param ports has the ports for a new cluster
   * @param firstAddress null to choose free addresses
   */
  NodeAddresses addresses(NodeAddresses ports, @Nullable String firstAddress, int nodeCount) {
    if (node(1).exists()) {
      return NodeAddresses.of(nodes());
    }
    NodeAddresses chosen = ports.choose(firstAddress, nodeCount);
    if (chosen.isShared() || firstAddress == null) {
      out.print(ports.note(chosen, nodeCount));
    }
    return chosen;
  }

  /** Gives a stopped node, but not the first one, the next slot that no node has. */
  public void move(NodeDirectory node) {
    NodeAddresses addresses = NodeAddresses.of(nodes());
    List<Integer> taken = nodes().stream().map(each -> addresses.slotOf(each.config())).toList();
    int own = taken.get(node.number() - 1);
    int next =
        IntStream.range(own, own + addresses.slots())
            .map(slot -> slot % addresses.slots() + 1)
            .filter(slot -> !taken.contains(slot))
            .findFirst()
            .orElseThrow(() ->
                new CommandFailed(
                    "there is no other address for "
                        + node.name()
                        + ": all addresses of this cluster are taken"));
    node.reconfigure(addresses.keys(next));
  }

  private static List<String> texts(List<Endpoint> endpoints) {
    return endpoints.stream().map(Endpoint::toString).toList();
  }

  /**
   * Creates and starts a cluster of one data centre with the default ports.
   *
   * @param firstAddress null to choose free addresses
   * @param settings further configuration keys and values for all nodes
   */
  public void startNew(
      int nodeCount, @Nullable String firstAddress, Map<String, String> settings, Duration limit) {
    createNew(nodeCount, firstAddress, settings);
    start(nodes(), limit);
  }

  /** Creates and starts one node that the other users of this machine cannot reach. */
  public void startPrivate(@Nullable String address, Map<String, String> settings, Duration limit) {
    Map<String, String> secured = new LinkedHashMap<>(settings);
    secured.putAll(ClusterSecrets.SETTINGS);
    // This node has protections of its own. Such variables are meant for the node of this server.
    withheld.addAll(List.of("QUORATE_SUPERUSER_PASSWORD", "QUORATE_CLUSTER_SECRET"));
    SecurityConfig.KEYS.forEach(key -> withheld.add("QUORATE_" + key.toUpperCase(Locale.ROOT)));
    createNew(1, address, secured);
    new ClusterSecrets(directory).provide(nodes());
    start(nodes(), limit);
  }

  /** Like {@link #startNew}, but only writes the configuration of the nodes. */
  public void createNew(
      int nodeCount, @Nullable String firstAddress, Map<String, String> settings) {
    NodeAddresses addresses = addresses(NodeAddresses.DEFAULT, firstAddress, nodeCount);
    create(new ClusterLayout(List.of(nodeCount), addresses, settings));
  }

  /**
   * Starts the given nodes unless they run. Waits until they are ready and all running nodes see
   * each other as up.
   *
   * @param limit fails after this time without progress
   * @throws CommandFailed when a port of a node is in use (nothing is started); when a node exits
   *     (with the reason from its log; the other nodes of a new cluster are stopped); or on timeout
   */
  public void start(List<NodeDirectory> wanted, Duration limit) {
    boolean isNew = nodes().stream().noneMatch(NodeDirectory::hasStarted);
    wanted.stream()
        .filter(node -> node.process().isEmpty())
        .forEach(node -> requireFreePorts(node, node.config()));
    Map<NodeDirectory, ProcessHandle> processes = new LinkedHashMap<>();
    Map<NodeDirectory, Long> logStarts = new LinkedHashMap<>();
    for (NodeDirectory node : wanted) {
      Optional<ProcessHandle> running = node.process();
      if (running.isEmpty()) {
        logStarts.put(node, node.logLength());
      }
      processes.put(node, running.isPresent() ? running.get() : startProcess(node));
    }
    // After the others have been started.
    requireInService(wanted.stream().filter(node -> !logStarts.containsKey(node)).toList());
    long begin = System.nanoTime();
    long deadline = begin + limit.toNanos();
    String waitingFor = "";
    long nextProgress = System.nanoTime();
    while (true) {
      for (Map.Entry<NodeDirectory, ProcessHandle> process : processes.entrySet()) {
        NodeDirectory node = process.getKey();
        Long logStart = logStarts.get(node);
        if (NodeDirectory.isRunning(process.getValue())) {
          continue;
        }
        if (logStart != null) {
          if (isNew) {
            stop(wanted);
          }
          throw new CommandFailed(
              node.name()
                  + " exited: "
                  + node.exitReason(logStart)
                  + " (log: "
                  + relative(node.log())
                  + ")");
        }
        // It was killed shortly before, and has only now ended.
        logStarts.put(node, node.logLength());
        process.setValue(startProcess(node));
      }
      String missing = missing(wanted);
      if (missing.isEmpty()) {
        return;
      }
      if (!missing.equals(waitingFor)) {
        if (System.nanoTime() - nextProgress > 0) {
          out.println("  waiting: " + missing);
          nextProgress = System.nanoTime() + PROGRESS_NANOS;
        }
        waitingFor = missing;
        deadline = System.nanoTime() + limit.toNanos(); // a node that joins may fetch many rows
      }
      if (System.nanoTime() - deadline > 0) {
        throw new CommandFailed(
            "not healthy after "
                + limit.toSeconds()
                + " s: "
                + missing
                + " (logs: "
                + relative(directory)
                + "/node*/logs)");
      }
      // Frequent questions would take a third of a core from the nodes during a long start.
      Pause.millis(Math.clamp((System.nanoTime() - begin) / 20_000_000, POLL_MILLIS, 1_000));
    }
  }

  /** Starts a node that does not run, and does not wait for it. */
  public void launch(NodeDirectory node) {
    requireFreePorts(node, node.config());
    startProcess(node);
  }

  private synchronized ProcessHandle startProcess(NodeDirectory node) {
    if (hasEnded) {
      throw new CommandFailed("the command was stopped");
    }
    return node.start(launcher, heap, withheld);
  }

  /** Kills all nodes, and keeps other threads from starting them again. For a shutdown hook. */
  public synchronized void end() {
    hasEnded = true;
    kill(nodes());
  }

  static Path relative(Path path) {
    Path here = Path.of("").toAbsolutePath();
    return path.startsWith(here) ? here.relativize(path) : path;
  }

  /** Describes what the cluster is waiting for; empty when it is healthy. */
  private String missing(List<NodeDirectory> wanted) {
    List<NodeDirectory> running = nodes().stream().filter(NodeDirectory::isMember).toList();
    List<String> notReady =
        wanted.stream().filter(node -> !isReady(node)).map(NodeDirectory::name).toList();
    if (!notReady.isEmpty()) {
      return String.join(", ", notReady) + " to be ready" + joining();
    }
    List<String> incomplete = new ArrayList<>();
    for (NodeDirectory node : running) {
      long up =
          ask(node, ClusterAnswers.STATUS).stream()
              .flatMap(status -> status.nodes().stream())
              .filter(NodeStatus::isUp)
              .count();
      if (up < running.size() && !isDenied) {
        incomplete.add(node.name() + " sees " + up + " of " + running.size() + " up");
      }
    }
    return String.join(", ", incomplete);
  }

  /** Describes the progress of a node that is joining; empty when there is none. */
  private String joining() {
    List<NodeDirectory> members = nodes().stream().filter(NodeDirectory::isMember).toList();
    if (members.stream().noneMatch(node -> readiness(node).startsWith("ready"))) {
      return ""; // a new cluster has no rows to fetch, and no superuser yet
    }
    return members.stream()
        .flatMap(node -> ask(node, OwnershipAnswers.CHANGES).map(Changes::fetching).stream())
        .map(fetching -> " (" + Amounts.subrangesAndTrouble(fetching) + ")")
        .findFirst()
        .orElse("");
  }

  /**
   * Returns the answer of a node; none if it is silent or refuses the login. After a refusal, the
   * start relies on the health checks alone, because further attempts would slow down the logins of
   * the user.
   */
  private <T> Optional<T> ask(NodeDirectory node, AdminRoute<T> route) {
    if (isDenied) {
      return Optional.empty();
    }
    try {
      AdminClient admin = node.admin();
      AdminClient.Answer answer = admin.ask(route);
      isDenied = answer.isDenied();
      return Optional.of(admin.parse(admin.ok(answer), route.answer()));
    } catch (CommandFailed notYet) {
      return Optional.empty();
    }
  }

  /** Returns whether the node is ready, and not another node answers at its address. */
  private boolean isReady(NodeDirectory node) {
    return readiness(node).startsWith("ready")
        && ask(node, NodeAnswers.INFO)
            .map(info -> node.isHostId(info.hostId().toString()))
            .orElse(isDenied);
  }

  /**
   * Fails if an administrator has taken a running node out of service, because it does not become
   * ready by itself.
   */
  void requireInService(List<NodeDirectory> running) {
    String dir = UpCommand.dirOption(relative(directory));
    for (NodeDirectory node : running) {
      String answer = readiness(node);
      if (answer.contains("DRAINED")) {
        throw new CommandFailed(
            "%s was drained and serves no requests; restart it: %s down%s --node %s && %2$s up%3$s"
                .formatted(node.name(), Launcher.command(), dir, node.number()));
      }
      if (answer.contains("the port for clients is closed")) {
        Contact contact = node.contact();
        throw new CommandFailed(
            "%s serves no clients; open its port: %s nodetool -h %s -p %s enablebinary"
                .formatted(node.name(), Launcher.command(), contact.host(), contact.adminPort()));
      }
    }
  }

  private static String readiness(NodeDirectory node) {
    try {
      return node.readiness().body();
    } catch (CommandFailed notYet) {
      return "";
    }
  }

  /** Stops nodes in parallel, and kills those that are still running after 40 s. */
  public void stop(List<NodeDirectory> wanted) {
    Map<NodeDirectory, ProcessHandle> stopping = processes(wanted);
    stopping.values().forEach(ProcessHandle::destroy);
    awaitEnd(stopping, STOP_LIMIT);
    stopping.forEach((node, process) -> {
      out.println("  " + node.name() + " did not stop in time; killing it");
      process.destroyForcibly();
    });
    awaitEnd(stopping, KILL_LIMIT);
    if (!stopping.isEmpty()) {
      throw new CommandFailed("still running: " + stopping.values());
    }
  }

  /** Kills a node with SIGKILL. */
  public void kill(NodeDirectory node) {
    kill(List.of(node));
  }

  /** Kills nodes at once with SIGKILL. */
  public void kill(List<NodeDirectory> nodes) {
    Map<NodeDirectory, ProcessHandle> killed = processes(nodes);
    killed.values().forEach(ProcessHandle::destroyForcibly);
    awaitEnd(killed, KILL_LIMIT);
  }

  private static Map<NodeDirectory, ProcessHandle> processes(List<NodeDirectory> nodes) {
    Map<NodeDirectory, ProcessHandle> running = new LinkedHashMap<>();
    nodes.forEach(node -> node.process().ifPresent(process -> running.put(node, process)));
    return running;
  }

  /** Waits for processes to end. Those that still run after the limit stay in the map. */
  private static void awaitEnd(Map<NodeDirectory, ProcessHandle> processes, Duration limit) {
    Pause.until(
        limit.toNanos(),
        () -> {
          processes.values().removeIf(NodeDirectory::hasEnded);
          return processes.isEmpty();
        });
  }

  /** Fails unless {@code up} has created the directories of all nodes. */
  void requireCreatedByUp() {
    List<String> created = created().names();
    if (created.isEmpty() && nodes().isEmpty()) {
      throw new CommandFailed("there is no cluster in " + relative(directory));
    }
    requireTrustedOwner(directory, System.getProperty("user.name", "?"), System.getenv());
    for (NodeDirectory node : nodes()) {
      if (!created.contains(node.name())) {
        throw new CommandFailed(
            "nothing was deleted: 'up' of this version has not created "
                + relative(directory.resolve(node.name()))
                + "; run 'down', and delete it yourself");
      }
    }
  }

  /**
   * Deletes the files that {@code up} has created. The nodes must not run.
   *
   * @return the names of the other files, which stay
   */
  List<String> deleteCreated() {
    List<String> created = created().names();
    for (String name : created.reversed()) {
      Path entry = directory.resolve(name);
      if (!name.equals(CreatedFiles.DIRECTORY) && Files.exists(entry, LinkOption.NOFOLLOW_LINKS)) {
        delete(entry);
      }
    }
    delete(created().file());
    try (var entries = Files.list(directory)) {
      List<String> kept =
          entries.map(entry -> String.valueOf(entry.getFileName())).sorted().toList();
      if (kept.isEmpty() && created.contains(CreatedFiles.DIRECTORY)) {
        Files.delete(directory);
      }
      return kept;
    } catch (IOException e) {
      throw new CommandFailed("cannot delete " + directory + ": " + e, e);
    }
  }

  /** Deletes the directory of the cluster. */
  public void delete() {
    delete(directory);
  }

  /** Deletes the data of a node that does not run, as if it had lost its disk. */
  public void deleteData(NodeDirectory node) {
    delete(node.data());
  }

  private static void delete(Path directory) {
    try (var files = Files.walk(directory)) {
      for (Path path : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(path);
      }
    } catch (IOException e) {
      throw new CommandFailed("cannot delete " + directory + ": " + e, e);
    }
  }
}
