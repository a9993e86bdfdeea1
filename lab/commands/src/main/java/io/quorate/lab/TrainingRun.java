package io.quorate.lab;

import io.quorate.all.AllFeatures;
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
 * Training run for the startup cache (the JVM's AOT cache, JEP 483), started by the launcher. The
 * classes and lambdas that this run uses are linked in the cache. A server links all others at
 * their first use, often on a shard, whose requests then wait for up to half a second.
 *
 * <p>So the run takes a cluster through the usual events of its life: requests, flushes, a backup,
 * a crash with hints, a repair and a join. The nodes run in this process, and listen only on free
 * ports of the loopback address.
 */
public final class TrainingRun {
  private static final String ADDRESS = "127.0.0.1";
  private static final int SEEDS = 3;
  private static final int NODES = SEEDS + 1;
  private static final int SHARDS = 2;
  private static final long HEAP_BYTES = 256L << 20;
  private static final long LIMIT_SECONDS = 60;

  /** Each node stores each row. There are enough bytes for a join to fetch whole files. */
  private static final String LOAD =
      "--keys 3000 --value-bytes 4000 --replication 3 --consistency quorum --warmup 0 --requests 300";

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
      CREATE INDEX ON t (v);
      BEGIN TRANSACTION
        LET a = (SELECT v FROM t WHERE k = 30);
        IF a.v IS NULL THEN UPDATE t SET v = 'a' WHERE k = 31; END IF
      COMMIT TRANSACTION;
      """
          + IntStream.range(0, 10)
              .mapToObj("INSERT INTO t (k, v) VALUES (%d, 'a') IF NOT EXISTS;"::formatted)
              .collect(Collectors.joining());

  private final Path directory;
  private final List<LocalNode> nodes = new ArrayList<>();

  /**
   * Three ports for each node. They stay bound until it starts, so that no connection takes them.
   */
  private final List<ServerSocket> ports = new ArrayList<>();

  private TrainingRun(Path directory) throws IOException {
    this.directory = directory;
    for (int i = 0; i < NODES * 3; i++) {
      ServerSocket socket = new ServerSocket();
      socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
      ports.add(socket);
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
    for (int node = 0; node < SEEDS; node++) {
      nodes.add(start(node, "data"));
    }
    for (LocalNode node : nodes) {
      node.awaitReady();
    }
    bench("write");
    missWrites(SEEDS - 1);
    bench("write --prepare");
    command("shell", contactPoint(), "-e", "DESCRIBE KEYSPACES; SELECT * FROM system.local;");
    command("shell", contactPoint(), "-e", STATEMENTS);
    nodetool(0, "status", "info", "tablestats", "ring", "compactionstats", "backup first");
    bench("read");
    bench("write");
    nodetool(0, "repair", "flush", "compact", "backup second");
    nodes.add(start(SEEDS, "data"));
    bench("write");
    nodes.getLast().awaitReady();
    for (LocalNode node : nodes) {
      node.end();
    }
  }

  /**
   * Lets a node crash, and restarts it after some writes. The restarted node gets a copy of the
   * data, because this process still has the lock of the directory.
   */
  private void missWrites(int node) throws Exception {
    Path home = directory.resolve("node" + node);
    nodes.get(node).crash();
    bench("write");
    copy(home.resolve("data"), home.resolve("killed"));
    nodes.set(node, start(node, "killed"));
    nodes.get(node).awaitReady();
  }

  private LocalNode start(int node, String data) throws IOException {
    for (ServerSocket port : ports.subList(node * 3, node * 3 + 3)) {
      port.close();
    }
    return new LocalNode(config(node, data));
  }

  private String contactPoint() {
    return ADDRESS + ":" + cqlPort(0);
  }

  private int internodePort(int node) {
    return ports.get(node * 3).getLocalPort();
  }

  private int cqlPort(int node) {
    return ports.get(node * 3 + 1).getLocalPort();
  }

  private int adminPort(int node) {
    return ports.get(node * 3 + 2).getLocalPort();
  }

  private NodeConfig config(int node, String data) {
    List<String> seeds = new ArrayList<>();
    for (int seed = 0; seed < SEEDS; seed++) {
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
        backup_directory: ../backups
        read_request_timeout_ms: 20000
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

  private void bench(String workload) {
    command("bench %s --host %s %s".formatted(workload, contactPoint(), LOAD).split(" "));
  }

  private void nodetool(int node, String... commands) {
    for (String each : commands) {
      command("nodetool -h %s -p %s %s".formatted(ADDRESS, adminPort(node), each).split(" "));
    }
  }

  private static void command(String... words) {
    int code = AllCommands.commandLine(words).execute(words);
    if (code != 0) {
      throw new CommandFailed(String.join(" ", words) + " exited with code " + code);
    }
  }

  private static void copy(Path from, Path to) throws IOException {
    Files.copy(from, to);
    if (Files.isDirectory(from)) {
      try (var files = Files.list(from)) {
        for (Path file : files.toList()) {
          copy(file, to.resolve(file.getFileName()));
        }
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
      node = new Node(realEnvironment.environment(), config, AllFeatures.create(null), this);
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

    void crash() {
      realEnvironment.close();
    }

    void end() throws Exception {
      CompletableFuture<Void> stopped = new CompletableFuture<>();
      node.stop(() -> stopped.complete(null));
      stopped.get(LIMIT_SECONDS, TimeUnit.SECONDS);
      realEnvironment.close();
    }
  }
}
