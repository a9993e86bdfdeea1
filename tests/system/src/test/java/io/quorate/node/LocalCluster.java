package io.quorate.node;

import io.quorate.coordinator.RingCoordinator;
import io.quorate.environment.Endpoint;
import io.quorate.environment.Environment;
import io.quorate.environment.real.RealEnvironment;
import io.quorate.node.config.ConfigFile;
import io.quorate.node.config.Machine;
import io.quorate.node.config.NodeConfig;
import io.quorate.node.config.StartupException;
import io.quorate.node.state.Lifecycle;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;

/** The nodes of a cluster in the process of the test, each with its own loopback address. */
public final class LocalCluster {
  private final Path directory;
  private final String subnet;
  private final List<Endpoint> voters = new ArrayList<>();
  private final TreeMap<Integer, Running> running = new TreeMap<>();
  private final int nodeCount;
  private final UnaryOperator<Environment> change;
  private String settings;

  /** The exceptions of the nodes' tasks. */
  final Queue<Throwable> failures = new ConcurrentLinkedQueue<>();

  private record Running(RealEnvironment world, Node node) {}

  /**
   * @param subnet the first three parts of the nodes' addresses, such as 127.0.9, so that test
   *     classes keep apart
   */
  LocalCluster(Path directory, String subnet, int nodeCount) throws Exception {
    this(directory, subnet, nodeCount, "");
  }

  /**
   * @param settings further lines of each node's configuration
   */
  public LocalCluster(Path directory, String subnet, int nodeCount, String settings)
      throws Exception {
    this(directory, subnet, nodeCount, settings, world -> world);
  }

  /**
   * @param change of the environment of each node, such as a slow disk
   */
  LocalCluster(
      Path directory,
      String subnet,
      int nodeCount,
      String settings,
      UnaryOperator<Environment> change)
      throws Exception {
    this.settings = settings;
    this.change = change;
    this.directory = directory;
    this.subnet = subnet;
    this.nodeCount = nodeCount;
    for (int i = 1; i <= nodeCount; i++) {
      voters.add(new Endpoint(address(i), 7000));
    }
    List<CompletableFuture<Boolean>> starts = new ArrayList<>();
    for (int i = 1; i <= nodeCount; i++) {
      starts.add(begin(i));
    }
    for (CompletableFuture<Boolean> start : starts) {
      start.get(Patience.LIMIT.toSeconds(), TimeUnit.SECONDS);
    }
    awaitAllAlive();
  }

  String address(int number) {
    return subnet + "." + number;
  }

  public InetSocketAddress contact(int number) {
    return new InetSocketAddress(address(number), 9042);
  }

  /** Starts a node. The future completes when it serves clients. */
  CompletableFuture<Boolean> begin(int number) {
    CompletableFuture<Boolean> ready = new CompletableFuture<>();
    RealEnvironment world =
        new RealEnvironment(
            2,
            failure -> {
              failure.printStackTrace();
              failures.add(failure);
              ready.completeExceptionally(failure);
            });
    String yaml =
        "cluster_name: test\nlisten_address: "
            + address(number)
            + "\nseeds: ["
            + String.join(", ", voters.stream().map(Endpoint::toString).toList())
            + "]\n"
            + settings;
    NodeConfig config =
        ConfigFile.parse(
            "test",
            Patience.addedTo(yaml),
            directory.resolve("node" + number),
            new Machine(256L << 20, 4L << 30, 2));
    Node node =
        new Node(
            change.apply(world.environment()),
            config,
            new Lifecycle.Listener() {
              @Override
              public void ready() {
                ready.complete(true);
              }

              @Override
              public void failed(String why) {
                ready.completeExceptionally(new StartupException(why));
              }
            });
    running.put(number, new Running(world, node));
    node.start();
    return ready;
  }

  /** Replaces the further lines of the configuration, for the nodes that start from now on. */
  void configure(String settings) {
    this.settings = settings;
  }

  /** Starts a node that was stopped. */
  void start(int number) throws Exception {
    begin(number).get(Patience.LIMIT.toSeconds(), TimeUnit.SECONDS);
  }

  RunningNode node(int number) {
    Running found = running.get(number);
    RunningNode node = found == null ? null : found.node.running();
    if (node == null) {
      throw new IllegalStateException("node " + number + " does not run");
    }
    return node;
  }

  Environment environment(int number) {
    return running.get(number).world.environment();
  }

  /** Waits until each running node sees all running nodes as up. */
  void awaitAllAlive() throws InterruptedException {
    long limit = System.nanoTime() + Patience.LIMIT.toNanos();
    while (!allAlive()) {
      if (System.nanoTime() > limit) {
        throw new IllegalStateException("the nodes do not see each other");
      }
      Thread.sleep(50);
    }
  }

  private boolean allAlive() {
    for (int one : running.keySet()) {
      RingCoordinator coordinator = node(one).coordinator();
      if (coordinator.metadata().nodes().size() < nodeCount) {
        return false;
      }
      for (int other : running.keySet()) {
        if (!coordinator.isAlive(node(other).coordinator().localHostId())) {
          return false;
        }
      }
    }
    return true;
  }

  /** Stops a node as SIGTERM does. */
  void stop(int number) throws InterruptedException {
    Running found = running.remove(number);
    if (found != null) {
      CountDownLatch stopped = new CountDownLatch(1);
      found.node.stop(stopped::countDown);
      if (!stopped.await(Patience.LIMIT.toSeconds(), TimeUnit.SECONDS)) {
        throw new IllegalStateException("node " + number + " did not stop");
      }
      found.world.close();
    }
  }

  /** Ends the threads and sockets of a node, which says goodbye to nobody. */
  void kill(int number) {
    Objects.requireNonNull(running.remove(number)).world.close();
  }

  public void close() throws InterruptedException {
    for (int number : List.copyOf(running.keySet())) {
      stop(number);
    }
  }
}
