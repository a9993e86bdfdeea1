package io.quorate.system.drivers;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.NodeMetrics;
import io.quorate.environment.Clock;
import io.quorate.node.Patience;
import io.quorate.node.config.ConfigFile;
import io.quorate.node.config.Machine;
import io.quorate.system.InProcessNode;
import io.quorate.system.TestCluster;
import io.quorate.tools.cluster.FaultProxy;
import io.quorate.tools.cluster.FaultProxy.Link;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * The faults under which {@link HistoryClients} work. Nodes 1 and 2 are in the east. Nodes 3 to 5
 * are in the west, with the clients. A cut separates nodes from each other, but not from clients.
 */
public final class HistoryStory implements Callable<List<String>> {
  private static final List<Integer> ALL = List.of(1, 2, 3, 4, 5);
  private static final List<Integer> WEST = List.of(3, 4, 5);

  private final TestCluster cluster;
  private final HistoryClients clients = new HistoryClients();
  private volatile List<Integer> cutOff = List.of();

  /** The clock of a node, which is ten seconds ahead of the clients. */
  private record Ahead(Clock real) implements Clock {
    @Override
    public long nanos() {
      return real.nanos();
    }

    @Override
    public long wallMicros() {
      return real.wallMicros() + 10_000_000;
    }
  }

  public HistoryStory(Path directory) {
    cluster =
        new TestCluster(directory)
            .withEnvironment(world -> world.withClock(new Ahead(world.clock())));
  }

  /** Returns the anomalies. */
  @Override
  public List<String> call() throws Exception {
    List<FaultProxy> proxies = ALL.stream().map(this::proxy).toList();
    try (cluster;
        clients) {
      start(ALL);
      connect();
      clients.start("{'class': 'NetworkTopologyStrategy', 'east': 2, 'west': 3}");
      clients.awaitProgress(false);
      disturbSingleNodes();
      disturbTheDatacenter();
      assertThat(clients.sum(NodeMetrics::retries)).as("retries").isPositive();
      assertThat(clients.sum(NodeMetrics::speculativeRequests)).as("speculation").isPositive();
      return clients.finish();
    } finally {
      proxies.forEach(FaultProxy::close);
    }
  }

  private void disturbSingleNodes() throws IOException {
    for (int node : WEST) {
      CompletableFuture<Boolean> resumed =
          new CompletableFuture<Boolean>().completeOnTimeout(true, 500, TimeUnit.MILLISECONDS);
      cluster.node(node).environment().shards().get(0).execute(resumed::join);
      resumed.join();
      clients.awaitProgress(false);
    }
    clients.noteCrash();
    cluster.kill(3);
    try (Stream<Path> files = Files.walk(cluster.directory(3))) {
      for (Path lock : files.filter(file -> file.endsWith("lock")).toList()) {
        Files.delete(lock); // this JVM still holds it
      }
    }
    clients.noteCrash();
    clients.awaitProgress(false);
    start(List.of(3));
    connect();
    cut(List.of(5));
    heal();
  }

  private void disturbTheDatacenter() throws IOException {
    cut(WEST);
    cluster.stop(3).stop(4);
    clients.awaitAttempts(); // the west has no quorum
    cluster.stop(5);
    clients.awaitAttempts();
    cutOff = List.of();
    start(WEST);
    connect();
    clients.awaitProgress(false);
    cut(WEST);
    heal();
  }

  /** Lasts until the nodes have noticed the cut, and the LOCAL_ levels have worked in it. */
  private void cut(List<Integer> nodes) {
    cutOff = nodes;
    InProcessNode east = cluster.node(1);
    Patience.await()
        .until(() ->
            east.metadata().nodes().stream()
                    .filter(each -> !east.running().coordinator().isAlive(each.hostId()))
                    .count()
                == nodes.size());
    clients.awaitProgress(true);
  }

  private void heal() {
    cutOff = List.of();
    cluster.awaitSettled();
    clients.awaitProgress(false);
  }

  private void connect() {
    clients.connect(List.of(cluster.contact(3), cluster.contact(4)));
  }

  private void start(List<Integer> nodes) throws IOException {
    for (int node : nodes) {
      cluster.begin(node, settings(node));
    }
    nodes.forEach(node -> cluster.node(node).awaitReady());
    cluster.awaitSettled();
  }

  private String settings(int node) {
    return """
    listen_address: %s
    datacenter: %s
    seeds: %s
    broadcast_port: 7000
    internode_port: 7001
    shards: 1
    write_request_timeout_ms: 2000
    read_request_timeout_ms: 2000
    """
        .formatted(
            cluster.address(node),
            WEST.contains(node) ? "west" : "east",
            ALL.stream().map(seed -> '"' + cluster.address(seed) + ":7000" + '"').toList());
  }

  private FaultProxy proxy(int node) {
    Machine machine = new Machine(256L << 20, 4L << 30, 2);
    return new FaultProxy(
        ConfigFile.parse("test", settings(node), cluster.directory(node), machine),
        name -> {
          List<Integer> side = cutOff;
          boolean isOnSide = side.stream().map(cluster::address).anyMatch(name::startsWith);
          return isOnSide == side.contains(node) ? Link.HEALTHY : Link.CUT;
        });
  }
}
