package io.quorate.tools;

import io.quorate.client.Session;
import io.quorate.environment.Environment;
import io.quorate.node.api.NodeAnswers.InfoAnswer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;

/**
 * Nodes in the process of the test, numbered from 1. All clusters in a directory share their
 * backups.
 */
final class TestCluster implements AutoCloseable {
  /** The test may be slow beside other work. */
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  /** Repair rounds and leaving nodes wait twice as long as a write, so its limit is the lowest. */
  private static final String TIMEOUTS =
      """
      write_request_timeout_ms: 6000
      read_request_timeout_ms: 20000
      range_request_timeout_ms: 25000
      metadata_request_timeout_ms: 25000
      """;

  private final Path directory;
  private final String subnet;
  private final String settings;
  private final UnaryOperator<Environment> change;
  private final SortedMap<Integer, TestServer> nodes = new TreeMap<>();
  private @Nullable Session session;

  /**
   * Starts the nodes, and waits until they see each other.
   *
   * @param subnet the addresses without the number of the node, such as {@code 127.0.62.}
   * @param settings lines for the configuration of all nodes
   */
  TestCluster(Path directory, String subnet, int count, String settings) throws Exception {
    this(directory, subnet, count, settings, world -> world);
  }

  /** Starts nodes with a changed environment, such as another clock. */
  TestCluster(
      Path directory, String subnet, int count, String settings, UnaryOperator<Environment> change)
      throws Exception {
    this.change = change;
    this.directory = directory;
    this.subnet = subnet;
    this.settings = settings(subnet, count) + settings;
    start(IntStream.rangeClosed(1, count).boxed().toList(), "");
  }

  /** Returns the configuration that each node of such a cluster has. */
  static String settings(String subnet, int count) {
    List<String> seeds = IntStream.rangeClosed(1, count).mapToObj(n -> subnet + n).toList();
    return "seeds: " + seeds + "\nbackup_directory: ../backups\n" + TIMEOUTS;
  }

  String address(int node) {
    return subnet + node;
  }

  List<Integer> running() {
    return List.copyOf(nodes.keySet());
  }

  TestServer node(int number) {
    return Objects.requireNonNull(nodes.get(number));
  }

  /** Starts a new or stopped node with further settings. */
  void start(int number, String more) throws Exception {
    start(List.of(number), more);
  }

  private void start(List<Integer> numbers, String more) throws Exception {
    for (int number : numbers) {
      nodes.put(number, new TestServer(directory, address(number), settings + more, change));
    }
    for (int number : numbers) {
      node(number).awaitReady();
    }
    awaitSettled();
  }

  /** Stops a node, and waits until the others know that it is down. */
  void stop(int number) {
    closeSession();
    Objects.requireNonNull(nodes.remove(number)).close();
    awaitSettled();
  }

  /** Waits until ownership does not change, and each node knows which nodes are running. */
  void awaitSettled() {
    Awaitility.await().atMost(PATIENCE).until(() -> running().stream().allMatch(this::isSettled));
  }

  private boolean isSettled(int number) {
    return admin(number).ask("GET", "/v1/epoch", Map.of()).isOk() // the metadata ring has a leader
        && !node(number).metadata().isChanging()
        && node(number).tool(0, "status").contains("\n" + nodes.size() + " of ");
  }

  private AdminClient admin(int number) {
    return new AdminClient(address(number), 7080, (int) PATIENCE.toMillis());
  }

  long pendingHints(int number) {
    return admin(number).get("/v1/info", InfoAnswer.class).hints().pending();
  }

  /** Returns a session with the first running node. */
  Session session() {
    if (session == null) {
      session = connect(nodes.firstKey());
    }
    return session;
  }

  /** Opens a session with one node only. */
  Session connect(int number) {
    return connect(address(number));
  }

  static Session connect(String address) {
    return Session.builder()
        .contactPoint(address)
        .onlyContactPoints()
        .requestTimeout(PATIENCE)
        .build();
  }

  /** Runs nodetool at the first running node. */
  String tool(int code, String... words) {
    return node(nodes.firstKey()).tool(code, words);
  }

  void atEachNode(String... words) {
    nodes.values().forEach(node -> node.tool(0, words));
  }

  /** Runs statements in the shell, which must succeed, and returns its output. */
  String shell(String statements) {
    return TestServer.run(0, "shell", address(nodes.firstKey()), "-e", statements);
  }

  private void closeSession() {
    if (session != null) {
      session.close();
      session = null;
    }
  }

  @Override
  public void close() {
    closeSession();
    nodes.values().parallelStream().forEach(TestServer::close);
    nodes.clear();
  }
}
