package io.quorate.tools.demo;

import io.quorate.client.Statement;
import io.quorate.environment.Endpoint;
import io.quorate.node.api.ClusterAnswers.RingToken;
import io.quorate.node.api.NodeAnswers.DeletedHints;
import io.quorate.node.api.TableAnswers.Endpoints;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.tools.AdminClient;
import io.quorate.tools.CommandFailed;
import io.quorate.tools.cluster.FaultProxy;
import io.quorate.tools.cluster.FaultProxy.Link;
import io.quorate.tools.cluster.LocalCluster;
import io.quorate.tools.cluster.NodeDirectory;
import io.quorate.tools.demo.PlaygroundNode.Action;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A cluster for a person to break: three nodes in two data centres, each behind a {@link
 * FaultProxy}, and clients that keep sending requests. Safe for concurrent use.
 */
final class Playground implements AutoCloseable {
  private static final List<String> DATACENTERS = List.of("east", "east", "west");
  static final int NODES = DATACENTERS.size();

  /** The places of one, two and three replicas. */
  private static final List<String> REPLICATION =
      List.of("'east': 1", "'east': 1, 'west': 1", "'east': 2, 'west': 1");

  private static final List<ConsistencyLevel> LEVELS =
      List.of(
          ConsistencyLevel.ONE,
          ConsistencyLevel.QUORUM,
          ConsistencyLevel.ALL,
          ConsistencyLevel.LOCAL_QUORUM,
          ConsistencyLevel.SERIAL);

  /** Few tokens keep the ring readable. Short timeouts let the strips follow a fault closely. */
  private static final Map<String, String> SETTINGS =
      Map.of("num_tokens", "4", "read_request_timeout_ms", "2000", "repair_interval", "1m");

  private static final Duration START_LIMIT = Duration.ofMinutes(2);
  private static final Duration TURN = Duration.ofSeconds(1);
  private static final int MAX_MARKS = 30;

  record View(
      long second, List<PlaygroundNode.View> nodes, List<Traffic.View> clients, List<Mark> marks) {}

  /** An action of the person, for the time axis. */
  record Mark(long second, int node, Action action) {}

  /** The token of a key, its replicas, and all tokens of the ring. */
  record Placement(String token, List<Integer> replicas, List<OwnedToken> ring) {}

  record OwnedToken(String token, int node) {}

  private final LocalCluster cluster;
  private final List<PlaygroundNode> nodes;
  private final List<FaultProxy> proxies = new ArrayList<>();
  private final List<Traffic> clients = new ArrayList<>();
  private final Deque<Mark> marks = new ArrayDeque<>();
  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private final long beginNanos = System.nanoTime();

  /**
   * Writes the configuration of the nodes.
   *
   * @param firstAddress null to choose free addresses
   */
  Playground(LocalCluster cluster, @Nullable String firstAddress) {
    this.cluster = cluster;
    cluster.createNew(NODES, firstAddress, SETTINGS);
    for (NodeDirectory node : cluster.nodes()) {
      node.reconfigure(Map.of("datacenter", DATACENTERS.get(node.number() - 1)));
      FaultProxy.configure(node);
    }
    nodes = cluster.nodes().stream().map(node -> new PlaygroundNode(cluster, node)).toList();
    LEVELS.forEach(level -> clients.add(new Traffic(level, nodes, this::second)));
    clients.add(new Traffic(null, nodes, this::second));
  }

  /** Starts the nodes, creates the tables and starts the clients. */
  void start() throws InterruptedException {
    launch();
    awaitNodes();
    createKeyspace("traffic", NODES);
    define("CREATE TABLE traffic.changing (key text PRIMARY KEY)");
    // The first transaction of a table waits for the metadata ring. This spares the bank that wait.
    define(
        """
        BEGIN TRANSACTION
          DELETE FROM traffic.numbers USING TIMEOUT 1m WHERE key IN ('anna', 'ben');
        COMMIT TRANSACTION\
        """);
    for (int n = 1; n <= NODES; n++) {
      createKeyspace(QuorumExperiment.keyspace(n), n);
    }
    for (PlaygroundNode node : nodes) {
      // Polls fall between the requests, so that the reports of the nodes show the same moment.
      repeat(TURN.dividedBy(10), node::poll);
      clients.forEach(client -> repeat(TURN.dividedBy(2), () -> client.takeTurn(node)));
    }
  }

  private synchronized void launch() {
    requireOpen();
    for (PlaygroundNode node : nodes) {
      proxies.add(new FaultProxy(node.config(), this::linkOf));
    }
    nodes.forEach(node -> node.apply(Action.HEAL));
  }

  /** Does not use {@link LocalCluster#start}, which would restart the nodes that Ctrl-C kills. */
  private void awaitNodes() throws InterruptedException {
    long deadline = System.nanoTime() + START_LIMIT.toNanos();
    while (!nodes.stream().allMatch(node -> node.seesUp(NODES))) {
      Thread.sleep(TURN);
      nodes.forEach(PlaygroundNode::poll);
      requireOpen();
      if (nodes.stream().anyMatch(node -> node.view().phase() == PlaygroundNode.Phase.KILLED)
          || System.nanoTime() - deadline > 0) {
        throw new CommandFailed(
            "the nodes did not start (logs: " + cluster.directory() + "/node*/logs)");
      }
    }
  }

  private Link linkOf(String host) {
    for (PlaygroundNode node : nodes) {
      if (node.config().broadcastAddress().equals(host)) {
        return node.link();
      }
    }
    return Link.HEALTHY;
  }

  private void createKeyspace(String name, int replicas) {
    String replication = "'NetworkTopologyStrategy', " + REPLICATION.get(replicas - 1);
    define("CREATE KEYSPACE " + name + " WITH replication = {'class': " + replication + "}");
    define("CREATE TABLE " + name + ".numbers (key text PRIMARY KEY, value bigint)");
  }

  private void define(String cql) {
    nodes.getFirst().execute(Statement.of(cql).withTimeout(START_LIMIT));
  }

  /** Runs a task at the same offset in each second, so that each cell of a strip has requests. */
  private void repeat(Duration offset, Runnable task) {
    threads.execute(() -> {
      try {
        while (!threads.isShutdown()) {
          long untilNanos = beginNanos + offset.toNanos() - System.nanoTime();
          Thread.sleep(Duration.ofNanos(Math.floorMod(untilNanos, TURN.toNanos())));
          task.run();
        }
      } catch (InterruptedException closed) {
        Thread.currentThread().interrupt();
      } catch (RuntimeException e) {
        if (!threads.isShutdown()) {
          throw e;
        }
      }
    });
  }

  private long second() {
    return TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - beginNanos);
  }

  List<PlaygroundNode> nodes() {
    return nodes;
  }

  PlaygroundNode runningNode() {
    return nodes.stream()
        .filter(PlaygroundNode::isRunning)
        .findFirst()
        .orElseThrow(() -> new CommandFailed("no node is running; restart one"));
  }

  synchronized View view() {
    return new View(
        second(),
        nodes.stream().map(PlaygroundNode::view).toList(),
        clients.stream().map(Traffic::view).toList(),
        List.copyOf(marks));
  }

  synchronized Mark apply(PlaygroundNode node, Action action) {
    requireOpen();
    node.apply(action);
    marks.add(new Mark(second(), node.number(), action));
    if (marks.size() > MAX_MARKS) {
      marks.removeFirst();
    }
    return marks.getLast();
  }

  private synchronized void requireOpen() {
    if (threads.isShutdown()) {
      throw new CommandFailed("the playground has ended");
    }
  }

  /** Asks a node where a key is stored, in the keyspace with n replicas. */
  Placement place(String key, int n) {
    AdminClient admin = runningNode().admin();
    Endpoints endpoints =
        admin.get(
            "/v1/endpoints",
            Map.of("keyspace", QuorumExperiment.keyspace(n), "table", "numbers", "key", key),
            Endpoints.class);
    return new Placement(
        endpoints.token(),
        endpoints.replicas().stream().map(this::numberOf).toList(),
        Stream.of(admin.get("/v1/ring", RingToken[].class))
            .map(token -> new OwnedToken(token.token(), numberOf(token.address())))
            .toList());
  }

  /** Returns the values that the replicas of a key store, in the order of the nodes. */
  List<QuorumExperiment.Copy> copies(String key, int n) {
    return place(key, n).replicas().stream()
        .sorted()
        .map(number -> QuorumExperiment.copy(nodes.get(number - 1), key, n))
        .toList();
  }

  /** Deletes the hints of the running nodes, and returns their number. */
  long deleteHints() {
    return nodes.stream()
        .filter(PlaygroundNode::isRunning)
        .mapToLong(
            node -> node.admin().post("/v1/hints/truncate", Map.of(), DeletedHints.class).deleted())
        .sum();
  }

  private int numberOf(Endpoint address) {
    return nodes.stream()
        .filter(node ->
            address.host().equals(node.config().listenAddress())
                || address.host().equals(node.config().broadcastAddress()))
        .findFirst()
        .orElseThrow(() -> new CommandFailed(address + " is not a node of the playground"))
        .number();
  }

  /** Kills the nodes. Unlike a request to stop, this also ends a node that is paused. */
  @Override
  public synchronized void close() {
    threads.shutdownNow();
    cluster.kill(cluster.nodes());
    proxies.forEach(FaultProxy::close);
    nodes.forEach(PlaygroundNode::disconnect);
  }
}
