package io.quorate.tools;

import static org.assertj.core.api.Assertions.assertThat;

import com.datastax.oss.driver.api.core.CqlSession;
import io.netty.buffer.ByteBuf;
import io.quorate.environment.Endpoint;
import io.quorate.environment.Environment;
import io.quorate.environment.Messaging;
import io.quorate.environment.real.RealEnvironment;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.node.Node;
import io.quorate.node.config.ConfigFile;
import io.quorate.node.config.Machine;
import io.quorate.node.state.Lifecycle;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import picocli.CommandLine;

/** A node in the process of the test, with its own loopback address. */
public final class TestServer implements AutoCloseable {
  private final String address;
  private final RealEnvironment world;
  private final Node node;
  private final CompletableFuture<Boolean> ready = new CompletableFuture<>();
  private final AtomicInteger rowRequests = new AtomicInteger();

  /**
   * Starts a node. {@link #awaitReady} waits until it serves clients.
   *
   * @param directory of all nodes; each has its own in it, named after its address
   * @param settings lines of its configuration
   */
  public TestServer(Path directory, String address, String settings) throws Exception {
    this(directory, address, settings, world -> world);
  }

  /**
   * @param change of the node's environment, such as a slow disk
   */
  public TestServer(
      Path directory, String address, String settings, UnaryOperator<Environment> change)
      throws Exception {
    this.address = address;
    world = new RealEnvironment(2, ready::completeExceptionally);
    String yaml = "listen_address: " + address + "\n" + settings;
    node =
        new Node(
            change
                .apply(world.environment())
                .withMessaging(new CountingMessaging(world.environment().messaging(), rowRequests)),
            ConfigFile.parse(
                "test", yaml, directory.resolve(address), new Machine(256L << 20, 4L << 30, 2)),
            new Lifecycle.Listener() {
              @Override
              public void ready() {
                ready.complete(true);
              }

              @Override
              public void failed(String why) {
                ready.completeExceptionally(new IllegalStateException(why));
              }
            });
    node.start();
  }

  public TestServer awaitReady() throws Exception {
    ready.get(60, TimeUnit.SECONDS);
    return this;
  }

  /** Returns how many requests to read or write rows this node has sent to other nodes. */
  int rowRequests() {
    return rowRequests.get();
  }

  /** Counts the messages of {@code Internode} that are a request with one of the first verbs. */
  private record CountingMessaging(Messaging messaging, AtomicInteger rowRequests)
      implements Messaging {
    private static final int REQUEST = 1;
    private static final int READ_RANGE = 4;

    @Override
    public void start(Identity identity, Receiver receiver) throws IOException {
      messaging.start(identity, receiver);
    }

    @Override
    public void send(Endpoint to, ByteBuf message) {
      int start = message.readerIndex();
      if (message.getByte(start) == REQUEST && message.getByte(start + 1) <= READ_RANGE) {
        rowRequests.incrementAndGet();
      }
      messaging.send(to, message);
    }

    @Override
    public long dropped() {
      return messaging.dropped();
    }

    @Override
    public void stop() {
      messaging.stop();
    }
  }

  CqlSession connect() {
    return CqlSession.builder()
        .addContactPoint(new InetSocketAddress(address, 9042))
        .withLocalDatacenter("datacenter1")
        .build();
  }

  /** Runs nodetool, which must exit with the given code, and returns its output. */
  String tool(int code, String... words) {
    return toolAt(address, code, words);
  }

  /** Like {@link #tool}, for the node at any address. */
  static String toolAt(String address, int code, String... words) {
    return run(
        code,
        Stream.concat(Stream.of("nodetool", "-h", address), Stream.of(words))
            .toArray(String[]::new));
  }

  /**
   * Runs a command of {@code quorate}, which must exit with the given code, and returns its output.
   */
  public static String run(int code, String... words) {
    StringWriter printed = new StringWriter();
    CommandLine line = Quorate.commandLine();
    line.setOut(new PrintWriter(printed));
    line.setErr(new PrintWriter(printed));
    int ended = line.execute(words);
    assertThat(ended).as(() -> String.join(" ", words) + ": " + printed).isEqualTo(code);
    return printed.toString();
  }

  ClusterMetadata metadata() {
    return Objects.requireNonNull(node.running()).coordinator().metadata();
  }

  @Override
  public void close() {
    CompletableFuture<Boolean> stopped = new CompletableFuture<>();
    node.stop(() -> stopped.complete(true));
    stopped.orTimeout(60, TimeUnit.SECONDS).join();
    world.close();
  }
}
