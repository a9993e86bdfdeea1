package io.quorate.testing;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;

/**
 * A cluster of one node for tests. It listens on free ports of the loopback address, and keeps its
 * data in a temporary directory until it is closed. Any driver can use it. Safe for concurrent use.
 *
 * <p>The server is a resource of this library, and runs in a child process. So its libraries and
 * log settings do not meet those of the application. That process needs Java 25, which is looked
 * for in the usual directories; the variable {@code QUORATE_JAVA_HOME} names another one.
 */
public final class EmbeddedNode implements AutoCloseable {
  private static final int START_SECONDS = 120;
  private static final int POLL_MILLIS = 20;

  /** Another process can take a port between the choice and the start. */
  private static final int ATTEMPTS = 3;

  private final Path directory;
  private final InetSocketAddress contactPoint;
  private final Process process;

  private EmbeddedNode(Path java, Path directory) throws IOException {
    this.directory = directory;
    Path config = directory.resolve("quorate.yaml");
    InetAddress host = InetAddress.getByAddress(new byte[] {127, 0, 0, 1});
    // Both are open at once, so they are different.
    try (ServerSocket cql = new ServerSocket(0, 1, host);
        ServerSocket admin = new ServerSocket(0, 1, host)) {
      contactPoint = new InetSocketAddress(host, cql.getLocalPort());
      Files.writeString(
          config,
          String.join(
              "\n",
              "cluster_name: embedded",
              "listen_address: " + host.getHostAddress(),
              "seeds: none",
              "native_transport_port: " + cql.getLocalPort(),
              "admin_port: " + admin.getLocalPort(),
              "commitlog_sync: periodic",
              "auto_snapshot_ttl: 0s",
              "shards: 1"));
    }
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
                "-cp",
                unpackServer(directory.resolve("lib")) + File.separator + "*",
                "io.quorate.node.NodeProcess",
                config.toString())
            .redirectErrorStream(true)
            .redirectOutput(logFile().toFile())
            .start();
  }

  /**
   * Starts a node and waits until it serves clients.
   *
   * @throws IllegalStateException with the reason if it does not start
   */
  public static EmbeddedNode start() {
    Path java = ServerJava.find(System.getenv());
    try {
      for (int attempt = 1; ; attempt++) {
        EmbeddedNode node = new EmbeddedNode(java, Files.createTempDirectory("quorate-"));
        if (node.awaitReady()) {
          return node;
        }
        boolean isFinal = node.process.isAlive() || attempt == ATTEMPTS;
        String output = node.output();
        node.close();
        if (isFinal) {
          throw new IllegalStateException("the embedded node did not start; its log:\n" + output);
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException("cannot start an embedded node: " + e, e);
    }
  }

  private static Path unpackServer(Path lib) throws IOException {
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
    return lib;
  }

  /** Returns false if the process has ended, the time is over, or this thread is interrupted. */
  private boolean awaitReady() throws IOException {
    long deadlineNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(START_SECONDS);
    try {
      while (!output().contains("ready: CQL at ")) {
        if (process.waitFor(POLL_MILLIS, TimeUnit.MILLISECONDS)
            || System.nanoTime() - deadlineNanos > 0) {
          return false;
        }
      }
      return true;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  /** The last character may be incomplete, which {@code Files.readString} would refuse. */
  private String output() throws IOException {
    return new String(Files.readAllBytes(logFile()), StandardCharsets.UTF_8);
  }

  /** The address for drivers. */
  public InetSocketAddress contactPoint() {
    return contactPoint;
  }

  /** The name that drivers ask for as their local data centre. */
  public String datacenter() {
    return "datacenter1";
  }

  /** The log of the server. It exists until the node is closed. */
  public Path logFile() {
    return directory.resolve("server.log");
  }

  /** Stops the node and deletes its data. Does nothing if the node is closed already. */
  @Override
  public synchronized void close() {
    process.destroyForcibly().onExit().join();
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
