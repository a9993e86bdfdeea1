package io.quorate.testing;

import io.quorate.environment.Invariant;
import io.quorate.environment.real.RealEnvironment;
import io.quorate.node.Node;
import io.quorate.node.config.ConfigFile;
import io.quorate.node.config.Machine;
import io.quorate.node.config.NodeConfig;
import io.quorate.node.state.Lifecycle;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A cluster of one node in this process. It listens on free ports of the loopback address, and
 * keeps its data in a temporary directory until it is closed. Any driver can use it. Safe for
 * concurrent use.
 */
public final class EmbeddedNode implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(EmbeddedNode.class);
  private static final int START_SECONDS = 60;
  private static final int STOP_SECONDS = 30;

  /** Another process can take a port between the choice and the start. */
  private static final int ATTEMPTS = 3;

  /** Small, so that the tests of the application keep their memory. */
  private static final Machine MACHINE = new Machine(256L << 20, 512L << 20, 1);

  private final Path directory;
  private final NodeConfig config;
  private final RealEnvironment environment;
  private final Node node;
  private final CompletableFuture<Void> started = new CompletableFuture<>();

  private EmbeddedNode(Path directory) throws IOException {
    this.directory = directory;
    this.config = ConfigFile.parse("embedded node", yaml(), directory, MACHINE);
    this.environment = new RealEnvironment(config.shards(), this::taskFailed);
    this.node = new Node(environment.environment(), config, new Start());
  }

  /**
   * Starts a node and waits until it serves clients.
   *
   * @throws IllegalStateException with the reason if it does not start
   */
  public static EmbeddedNode start() {
    for (int attempt = 1; ; attempt++) {
      EmbeddedNode embedded = create();
      embedded.node.start();
      try {
        embedded.started.get(START_SECONDS, TimeUnit.SECONDS);
        return embedded;
      } catch (ExecutionException e) {
        embedded.close();
        if (attempt == ATTEMPTS) {
          throw notStarted(String.valueOf(e.getCause() == null ? e : e.getCause().getMessage()));
        }
      } catch (TimeoutException e) {
        embedded.close();
        throw notStarted("it was not ready after " + START_SECONDS + " s");
      } catch (InterruptedException e) {
        embedded.close();
        Thread.currentThread().interrupt();
        throw notStarted("the thread was interrupted");
      }
    }
  }

  private static IllegalStateException notStarted(String reason) {
    return new IllegalStateException("the embedded node did not start: " + reason);
  }

  private static EmbeddedNode create() {
    try {
      return new EmbeddedNode(Files.createTempDirectory("quorate-"));
    } catch (IOException e) {
      throw new UncheckedIOException("cannot create an embedded node: " + e.getMessage(), e);
    }
  }

  private static String yaml() throws IOException {
    List<Integer> ports = freePorts();
    return """
    cluster_name: embedded
    listen_address: 127.0.0.1
    seeds: none
    native_transport_port: %d
    admin_port: %d
    commitlog_sync: periodic
    """
        .formatted(ports.get(0), ports.get(1));
  }

  private static List<Integer> freePorts() throws IOException {
    InetAddress host = InetAddress.getLoopbackAddress();
    // Both are open at once, so they are different.
    try (ServerSocket first = new ServerSocket(0, 1, host);
        ServerSocket second = new ServerSocket(0, 1, host)) {
      return List.of(first.getLocalPort(), second.getLocalPort());
    }
  }

  private void taskFailed(Throwable failure) {
    log.error("a task of the embedded node failed", failure);
    if (failure instanceof Invariant.Broken || failure instanceof Error) {
      started.completeExceptionally(failure);
    }
  }

  private final class Start implements Lifecycle.Listener {
    @Override
    public void ready() {
      started.complete(null);
    }

    @Override
    public void failed(String why) {
      log.error("the embedded node ended: {}", why);
      started.completeExceptionally(new IllegalStateException(why));
    }
  }

  /** The address for drivers. */
  public InetSocketAddress contactPoint() {
    return new InetSocketAddress(InetAddress.getLoopbackAddress(), config.nativeTransport().port());
  }

  /** The name that drivers ask for as their local data centre. */
  public String datacenter() {
    return config.datacenter();
  }

  Path directory() {
    return directory;
  }

  /** Stops the node and deletes its data. */
  @Override
  public void close() {
    CountDownLatch stopped = new CountDownLatch(1);
    node.stop(stopped::countDown);
    try {
      if (!stopped.await(STOP_SECONDS, TimeUnit.SECONDS)) {
        log.warn("the embedded node did not stop within {} s", STOP_SECONDS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    environment.close();
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    } catch (IOException e) {
      log.warn("cannot delete {}: {}", directory, e.getMessage());
    }
  }
}
