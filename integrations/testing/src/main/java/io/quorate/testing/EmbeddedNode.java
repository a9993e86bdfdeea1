package io.quorate.testing;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ServerSocket;
import java.net.URI;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.jspecify.annotations.Nullable;

/**
 * A node for tests, alone or in an {@link EmbeddedCluster}. It listens on free ports of the
 * loopback address, and keeps its data in a temporary directory until it is closed. Any driver can
 * use it. Safe for concurrent use.
 *
 * <p>The server is a resource of this library, and runs in a child process. So its libraries and
 * log settings do not meet those of the application. That process needs Java 25, which is looked
 * for in the usual directories; the variable {@code QUORATE_JAVA_HOME} names another one.
 */
public final class EmbeddedNode implements AutoCloseable {
  @SuppressWarnings("AddressSelection") // the default loopback address may be IPv6
  static final InetAddress HOST = new InetSocketAddress("127.0.0.1", 0).getAddress();

  private static final int TIMEOUT_MILLIS = 120_000;
  private static final int POLL_MILLIS = 50;
  private static final int ATTEMPTS = 3;

  private final Path java = ServerJava.find(System.getenv());
  private final Path directory = Files.createTempDirectory("quorate-");
  private final String datacenter;
  private final InetSocketAddress contactPoint;
  private final int adminPort;

  /** Null while the node is stopped. */
  private @Nullable Process process;

  /** The length of the log before the last launch. */
  private int earlierLogChars;

  interface Start<T> {
    T attempt() throws IOException;
  }

  private static final class ExitedException extends IllegalStateException {
    ExitedException(String log) {
      super("an embedded node exited; its log:\n" + log);
    }
  }

  /** Writes the files of a node, which takes two of the ports. The settings are YAML lines. */
  EmbeddedNode(String datacenter, Iterator<Integer> ports, String settings) throws IOException {
    this.datacenter = datacenter;
    this.contactPoint = new InetSocketAddress(HOST, ports.next());
    this.adminPort = ports.next();
    try {
      unpackServer(directory.resolve("lib"));
      Files.createFile(logFile());
      Files.writeString(
          directory.resolve("quorate.yaml"),
          String.join(
              "\n",
              "cluster_name: embedded",
              "datacenter: " + datacenter,
              "listen_address: " + HOST.getHostAddress(),
              "native_transport_port: " + contactPoint.getPort(),
              "admin_port: " + adminPort,
              "auto_snapshot_ttl: 0s",
              "shards: 1",
              settings));
    } catch (IOException e) {
      close();
      throw e;
    }
  }

  /**
   * Starts a single-node cluster and waits until it serves clients.
   *
   * @throws IllegalStateException with the reason if it does not start
   */
  public static EmbeddedNode start() {
    return retryingTakenPorts(() -> {
      EmbeddedNode node =
          new EmbeddedNode("datacenter1", freePorts(2), "seeds: none\ncommitlog_sync: periodic");
      try {
        node.launch();
        await(List.of(node), "the node to start", node::isReady);
        return node;
      } catch (RuntimeException e) {
        node.close();
        throw e;
      }
    });
  }

  /** Another process can take a port between its choice and the start. The node then exits. */
  static <T> T retryingTakenPorts(Start<T> start) {
    for (int attempt = 1; ; attempt++) {
      try {
        return start.attempt();
      } catch (ExitedException e) {
        if (attempt == ATTEMPTS) {
          throw e;
        }
      } catch (IOException e) {
        throw new UncheckedIOException("cannot start an embedded node: " + e, e);
      }
    }
  }

  static Iterator<Integer> freePorts(int count) throws IOException {
    Set<Integer> ports = new HashSet<>();
    while (ports.size() < count) {
      try (ServerSocket free = new ServerSocket(0, 1, HOST)) {
        ports.add(free.getLocalPort());
      }
    }
    return ports.iterator();
  }

  static <T> T numbered(List<T> nodes, int number) {
    if (number < 1 || number > nodes.size()) {
      throw new IllegalArgumentException(
          "there is no node " + number + ": nodes are numbered from 1 to " + nodes.size());
    }
    return nodes.get(number - 1);
  }

  private static void unpackServer(Path lib) throws IOException {
    InputStream server = EmbeddedNode.class.getResourceAsStream("server.zip");
    if (server == null) {
      throw new IOException("quorate-testing lacks its server; build it with 'mvn package'");
    }
    try (ZipInputStream jars = new ZipInputStream(server)) {
      Files.createDirectory(lib);
      for (ZipEntry jar = jars.getNextEntry(); jar != null; jar = jars.getNextEntry()) {
        Files.copy(jars, lib.resolve(jar.getName()));
      }
    }
  }

  /** Starts the process unless it has been started. */
  synchronized void launch() {
    if (isRunning()) {
      return;
    }
    earlierLogChars = log().length();
    try {
      process =
          new ProcessBuilder(
                  java.toString(),
                  "-Xmx256m",
                  "-XX:+UseSerialGC",
                  "-XX:TieredStopAtLevel=1",
                  "-XX:+ExitOnOutOfMemoryError",
                  "--enable-native-access=ALL-UNNAMED",
                  "--sun-misc-unsafe-memory-access=allow",
                  "-Dquorate.ends.with.parent=true",
                  "-Dquorate.founds.automatically=true",
                  "-cp",
                  directory.resolve("lib") + File.separator + "*",
                  "io.quorate.all.NodeProcess",
                  directory.resolve("quorate.yaml").toString())
              .redirectErrorStream(true)
              .redirectOutput(ProcessBuilder.Redirect.appendTo(logFile().toFile()))
              .start();
    } catch (IOException e) {
      throw new UncheckedIOException("cannot run " + java, e);
    }
  }

  synchronized boolean isRunning() {
    return process != null;
  }

  /** Returns whether the node serves clients. Throws if its process has exited by itself. */
  synchronized boolean isReady() {
    if (process != null && !process.isAlive()) {
      throw new ExitedException(log());
    }
    return log().indexOf("ready: CQL at ", earlierLogChars) >= 0;
  }

  synchronized void kill() {
    if (process != null) {
      process.destroyForcibly().onExit().join();
      process = null;
    }
  }

  /** Returns the node's view of the cluster, as JSON. */
  String status() {
    URI uri = URI.create("http://" + HOST.getHostAddress() + ":" + adminPort + "/v1/status");
    try {
      URLConnection connection = uri.toURL().openConnection(Proxy.NO_PROXY);
      connection.setReadTimeout(TIMEOUT_MILLIS);
      try (InputStream in = connection.getInputStream()) {
        return new String(in.readAllBytes(), StandardCharsets.UTF_8);
      }
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read " + uri + "; the node's log:\n" + log(), e);
    }
  }

  /** Polls a condition. A timeout reports the logs of the nodes. */
  static void await(List<EmbeddedNode> nodes, String event, BooleanSupplier condition) {
    long deadlineNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(TIMEOUT_MILLIS);
    while (!condition.getAsBoolean()) {
      if (System.nanoTime() - deadlineNanos > 0) {
        String logs = nodes.stream().map(EmbeddedNode::log).collect(Collectors.joining("\n"));
        throw new IllegalStateException("timed out waiting for " + event + "; logs:\n" + logs);
      }
      try {
        Thread.sleep(POLL_MILLIS);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new IllegalStateException("interrupted while waiting for " + event, e);
      }
    }
  }

  /** The last character may be incomplete, which {@code Files.readString} would reject. */
  private String log() {
    try {
      return new String(Files.readAllBytes(logFile()), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The address for drivers. */
  public InetSocketAddress contactPoint() {
    return contactPoint;
  }

  /** The name that drivers ask for as their local data centre. */
  public String datacenter() {
    return datacenter;
  }

  /** The log of the server. It exists until the node is closed. */
  public Path logFile() {
    return directory.resolve("server.log");
  }

  /** Stops the node and deletes its data. Does nothing if the node is closed already. */
  @Override
  public synchronized void close() {
    kill();
    if (!Files.exists(directory)) {
      return;
    }
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    } catch (IOException e) {
      throw new UncheckedIOException("cannot delete " + directory, e);
    }
  }
}
