package io.quorate.tools;

import io.quorate.environment.real.RealEnvironment;
import io.quorate.node.Node;
import io.quorate.node.config.ConfigFile;
import io.quorate.node.config.Machine;
import io.quorate.node.config.NodeConfig;
import io.quorate.node.state.Lifecycle;
import io.quorate.tools.cli.CommandFailed;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Training run for the startup cache (the JVM's AOT cache, JEP 483), started by the launcher. Runs
 * three nodes in this process, puts a load on them, runs the most common commands, and restarts one
 * node on a copy of its data as a crash would leave it. The classes that this loads are linked in
 * the cache. Listens only on free ports of the loopback address.
 */
public final class TrainingRun {
  private static final String ADDRESS = "127.0.0.1";
  private static final int NODES = 3;
  private static final int SHARDS = 2;
  private static final long HEAP_BYTES = 256L << 20;
  private static final long LIMIT_SECONDS = 60;

  /**
   * Options of the load: three replicas and QUORUM, so that each node writes and reads each row.
   */
  private static final List<String> LOAD =
      List.of("--keys", "20000", "--replication", "3", "--consistency", "quorum", "--warmup", "0");

  /** The kinds of requests that the load lacks. Ten keys let each node be a proposer. */
  private static final String STATEMENTS =
      """
      CREATE KEYSPACE training
        WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 3};
      USE training;
      CREATE TABLE t (k int PRIMARY KEY, v text);
      CREATE TABLE c (k int PRIMARY KEY, v counter);
      UPDATE c SET v = v + 1 WHERE k = 1;
      BEGIN BATCH INSERT INTO t (k, v) VALUES (20, 'a'); DELETE FROM t WHERE k = 21; APPLY BATCH;
      SELECT * FROM t;
      UPDATE t SET v = 'b' WHERE k = 20 IF v = 'c';
      """
          + IntStream.range(0, 10)
              .mapToObj("INSERT INTO t (k, v) VALUES (%d, 'a') IF NOT EXISTS;"::formatted)
              .collect(Collectors.joining());

  private final Path directory;
  private final List<Integer> ports = new ArrayList<>();

  private TrainingRun(Path directory) throws IOException {
    this.directory = directory;
    List<ServerSocket> free = new ArrayList<>();
    for (int i = 0; i < NODES * 3; i++) {
      ServerSocket socket = new ServerSocket();
      socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
      ports.add(socket.getLocalPort());
      free.add(socket);
    }
    for (ServerSocket socket : free) {
      socket.close();
    }
  }

  /**
   * Exits with code 0 on success.
   *
   * @param arguments a directory for the nodes, which the caller deletes afterwards
   */
  public static void main(String[] arguments) throws Exception {
    new TrainingRun(Path.of(arguments[0])).run();
    System.exit(0);
  }

  private void run() throws Exception {
    List<LocalNode> localNodes = new ArrayList<>();
    for (int node = 0; node < NODES; node++) {
      localNodes.add(new LocalNode(config(node, "data")));
    }
    for (LocalNode localNode : localNodes) {
      localNode.awaitReady();
    }
    String cql = ADDRESS + ":" + cqlPort(0);
    bench("write", 2, cql);
    bench("read", 1, cql);
    command("shell", cql, "-e", "DESCRIBE KEYSPACES; SELECT * FROM system.local;");
    command("shell", cql, "-e", STATEMENTS);
    for (String question : List.of("status", "info", "tablestats", "ring", "compactionstats")) {
      command("nodetool", "-h", ADDRESS, "-p", Integer.toString(adminPort(0)), question);
    }
    copy(directory.resolve("node0/data"), directory.resolve("node0/killed"));
    localNodes.getFirst().end();
    localNodes.set(0, new LocalNode(config(0, "killed")));
    localNodes.getFirst().awaitReady();
    for (LocalNode localNode : localNodes) {
      localNode.end();
    }
  }

  private int internodePort(int node) {
    return ports.get(node * 3);
  }

  private int cqlPort(int node) {
    return ports.get(node * 3 + 1);
  }

  private int adminPort(int node) {
    return ports.get(node * 3 + 2);
  }

  private NodeConfig config(int node, String data) {
    List<String> seeds = new ArrayList<>();
    for (int seed = 0; seed < NODES; seed++) {
      seeds.add(ADDRESS + ":" + internodePort(seed));
    }
    String yaml =
        """
        listen_address: %s
        internode_port: %d
        native_transport_port: %d
        admin_port: %d
        seeds: %s
        data_directory: %s
        write_request_timeout_ms: 20000
        """
            .formatted(
                ADDRESS,
                internodePort(node),
                cqlPort(node),
                adminPort(node),
                String.join(",", seeds),
                data);
    Path home = directory.resolve("node" + node);
    return ConfigFile.parse(
        "training", yaml, home, new Machine(HEAP_BYTES, 2 * HEAP_BYTES, SHARDS));
  }

  private static void bench(String workload, int seconds, String host) {
    List<String> words = new ArrayList<>(List.of("bench", workload, "--host", host));
    words.addAll(List.of("--seconds", Integer.toString(seconds)));
    words.addAll(LOAD);
    command(words.toArray(String[]::new));
  }

  private static void command(String... words) {
    int code = Quorate.run(words);
    if (code != 0) {
      throw new CommandFailed(String.join(" ", words) + " exited with code " + code);
    }
  }

  private static void copy(Path from, Path to) throws IOException {
    try (var files = Files.walk(from)) {
      for (Path file : files.toList()) {
        Files.copy(file, to.resolve(from.relativize(file).toString()));
      }
    }
  }

  /** A node in this process. */
  private static final class LocalNode implements Lifecycle.Listener {
    private final CompletableFuture<Void> ready = new CompletableFuture<>();
    private final RealEnvironment realEnvironment;
    private final Node node;

    LocalNode(NodeConfig config) throws IOException {
      Files.createDirectories(config.dataDirectory());
      realEnvironment = new RealEnvironment(config.shards(), ready::completeExceptionally);
      node = new Node(realEnvironment.environment(), config, this);
      node.start();
    }

    @Override
    public void ready() {
      ready.complete(null);
    }

    @Override
    public void failed(String why) {
      ready.completeExceptionally(new CommandFailed(why));
    }

    void awaitReady() throws Exception {
      ready.get(LIMIT_SECONDS, TimeUnit.SECONDS);
    }

    void end() throws Exception {
      CompletableFuture<Void> stopped = new CompletableFuture<>();
      node.stop(() -> stopped.complete(null));
      stopped.get(LIMIT_SECONDS, TimeUnit.SECONDS);
      realEnvironment.close();
    }
  }
}
