package io.quorate.lab.demo;

import io.quorate.admin.api.ClusterAnswers;
import io.quorate.client.Statement;
import io.quorate.lab.cluster.FaultProxy;
import io.quorate.lab.cluster.FaultProxy.Link;
import io.quorate.lab.demo.PlaygroundNode.Action;
import io.quorate.lab.demo.PlaygroundNode.Phase;
import io.quorate.tools.cli.CommandFailed;
import io.quorate.tools.cli.Pause;
import io.quorate.tools.cluster.LocalCluster;
import io.quorate.tools.cluster.NodeDirectory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A cluster for a person to break: five node processes, each behind a {@link FaultProxy}. Safe for
 * concurrent use.
 */
final class Playground implements AutoCloseable {
  static final int NODES = 5;

  /** The data centres of the nodes. Each row has three replicas in both layouts. */
  enum Layout {
    ONE_DATACENTER(List.of("america", "america", "america", "america", "america"), "'america': 3"),
    TWO_DATACENTERS(
        List.of("america", "america", "america", "europe", "europe"), "'america': 2, 'europe': 1");

    @SuppressWarnings("ImmutableEnumChecker") // made by List.of
    private final List<String> datacenters;

    private final String replication;

    Layout(List<String> datacenters, String replication) {
      this.datacenters = datacenters;
      this.replication = replication;
    }
  }

  /**
   * One token gives each node one place on the ring. Canaries would add hints that the person has
   * not caused. The other settings keep five nodes small.
   */
  private static final Map<String, String> SETTINGS =
      Map.of(
          "num_tokens", "1",
          "canary_interval", "0s",
          "read_request_timeout_ms", "2000",
          "shards", "1",
          "commitlog_segment_bytes", "4194304");

  private static final Duration START_LIMIT = Duration.ofMinutes(3);
  private static final long START_POLL_MILLIS = 500;

  private final LocalCluster cluster;
  private final List<FaultProxy> proxies = new ArrayList<>();
  private volatile PlaygroundRing ring;

  /** The links that are cut, each as the names of its nodes, such as {@code AC}. */
  private volatile Set<String> cuts = Set.of();

  private boolean isStarting;
  private boolean isClosed;

  /**
   * Writes the configuration of the nodes.
   *
   * @param firstAddress null to choose free addresses
   */
  Playground(LocalCluster cluster, @Nullable String firstAddress) {
    this.cluster = cluster;
    cluster.createNew(NODES, firstAddress, SETTINGS);
    cluster.nodes().forEach(NodeDirectory::leavePortToProxy);
    ring = new PlaygroundRing(Layout.ONE_DATACENTER, List.of(), Map.of());
  }

  /** Starts empty nodes in place of those that run, and creates the tables. */
  void start(Layout layout) {
    synchronized (this) {
      requireOpen();
      if (isStarting) {
        throw new CommandFailed("the nodes are already starting");
      }
      isStarting = true;
    }
    try {
      awaitNodes(launch(layout));
      String replication = "{'class': 'NetworkTopologyStrategy', " + layout.replication + "}";
      define("CREATE KEYSPACE shop WITH replication = " + replication);
      define("CREATE TABLE shop.accounts (key text PRIMARY KEY, value bigint)");
      define("CREATE TABLE shop.items (key text PRIMARY KEY, value bigint)");
      ring = inOrderOfTokens(ring);
    } finally {
      synchronized (this) {
        isStarting = false;
      }
    }
  }

  private synchronized PlaygroundRing launch(Layout layout) {
    requireOpen();
    ring.nodes().forEach(node -> node.apply(Action.KILL));
    ring.nodes().forEach(PlaygroundNode::disconnect);
    cuts = Set.of();
    List<PlaygroundNode> nodes = new ArrayList<>();
    for (NodeDirectory node : cluster.nodes()) {
      cluster.deleteData(node);
      node.reconfigure(Map.of("datacenter", layout.datacenters.get(node.number() - 1)));
      nodes.add(new PlaygroundNode(cluster, node));
    }
    for (PlaygroundNode node : nodes.subList(proxies.size(), NODES)) {
      proxies.add(new FaultProxy(node.config(), sender -> link(sender, node.address())));
    }
    nodes.forEach(node -> node.apply(Action.HEAL));
    ring = new PlaygroundRing(layout, nodes, Map.of());
    return ring;
  }

  /** Does not use {@link LocalCluster#start}, which would restart the nodes that Ctrl-C kills. */
  private void awaitNodes(PlaygroundRing starting) {
    long deadline = System.nanoTime() + START_LIMIT.toNanos();
    while (!starting.nodes().stream()
        .allMatch(node -> node.isRunning() && node.figures().seenUp().size() == NODES)) {
      Pause.millis(START_POLL_MILLIS);
      starting.poll();
      requireOpen();
      if (starting.nodes().stream().anyMatch(node -> node.phase() == Phase.KILLED)
          || System.nanoTime() - deadline > 0) {
        throw new CommandFailed(
            "the nodes did not start (logs: " + cluster.directory() + "/node*/logs)");
      }
    }
  }

  private void define(String cql) {
    ring.running().execute(Statement.of(cql).withTimeout(START_LIMIT));
  }

  /** The nodes choose their tokens when they join. The names follow the tokens, clockwise. */
  private static PlaygroundRing inOrderOfTokens(PlaygroundRing started) {
    Map<String, Long> tokens =
        Stream.of(started.running().patientAdmin().send(ClusterAnswers.RING))
            .collect(
                Collectors.toMap(
                    token -> token.address().toString(), token -> Long.valueOf(token.token())));
    Comparator<PlaygroundNode> order =
        Comparator.<PlaygroundNode, String>comparing(node -> node.config().datacenter())
            .thenComparingLong(node -> tokens.getOrDefault(node.address(), 0L));
    return new PlaygroundRing(
        started.layout(), started.nodes().stream().sorted(order).toList(), tokens);
  }

  /** Returns the state of the link into a proxy. The proxy also asks for its own node. */
  private Link link(String senderName, String receiverAddress) {
    PlaygroundRing now = ring;
    for (PlaygroundNode sender : now.nodes()) {
      if (sender.config().internode().brief().equals(senderName)) {
        return isCut(now.nameOf(sender.address()), now.nameOf(receiverAddress))
            ? Link.CUT
            : sender.isSlow() ? Link.SLOW : Link.HEALTHY;
      }
    }
    return Link.HEALTHY;
  }

  boolean isCut(String one, String other) {
    return cuts.contains(one + other) || cuts.contains(other + one);
  }

  Set<String> cuts() {
    return cuts;
  }

  /** Cuts these links, and heals all others. */
  synchronized void cut(Set<String> links) {
    ring.requireReady();
    cuts = Set.copyOf(links);
  }

  PlaygroundRing ring() {
    return ring;
  }

  synchronized void apply(String node, Action action) {
    requireOpen();
    ring.node(node).apply(action);
  }

  private synchronized void requireOpen() {
    if (isClosed) {
      throw new CommandFailed("the playground has stopped");
    }
  }

  /** Kills the nodes. Unlike a request to stop, this also ends a node that is paused. */
  @Override
  public synchronized void close() {
    isClosed = true;
    cluster.kill(cluster.nodes());
    proxies.forEach(FaultProxy::close);
    ring.nodes().forEach(PlaygroundNode::disconnect);
  }
}
