package io.quorate.fuzz;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.quorate.all.AllFeatures;
import io.quorate.environment.Environment;
import io.quorate.environment.Messaging;
import io.quorate.environment.NodeAddress;
import io.quorate.environment.simulated.SimulatedClient;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.environment.simulated.SimulatedWorld;
import io.quorate.node.Node;
import io.quorate.node.NodeParts;
import io.quorate.node.config.ConfigFile;
import io.quorate.node.config.Machine;
import io.quorate.node.config.NodeConfig;
import io.quorate.node.core.NodeCore;
import io.quorate.node.state.Lifecycle;
import io.quorate.node.state.NodeState;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.Envelope;
import io.quorate.protocol.FrameDecoder;
import io.quorate.protocol.FrameEncoder;
import io.quorate.protocol.ProtocolVersion;
import io.quorate.protocol.QueryParameters;
import io.quorate.protocol.Request;
import io.quorate.protocol.Response;
import io.quorate.protocol.ResponseCodec;
import io.quorate.sstable.transfer.TransferSizes;
import io.quorate.tools.shell.StatementSplitter;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;

/**
 * Real nodes on simulated hosts, with the tables of {@code schema.cql} and the rows of {@code
 * rows.cql}. All clusters of one size have the same ids, so a message of one fits the next. An
 * exception in any task of a node is thrown to the caller.
 */
final class FuzzedNodes {
  private static final long TIMEOUT_NANOS = TimeUnit.MINUTES.toNanos(2);

  final SimulatedWorld world = new SimulatedWorld(1);
  final List<SimulatedHost> hosts = new ArrayList<>();
  private final Map<Integer, Node> nodes = new HashMap<>();
  private final Map<Integer, Environment> environments = new HashMap<>();

  /** Sees each message between nodes, and returns the bytes that are sent instead. */
  UnaryOperator<byte[]> tap;

  FuzzedNodes(int count) {
    this(count, UnaryOperator.identity());
  }

  FuzzedNodes(int count, UnaryOperator<byte[]> tap) {
    this.tap = tap;
    for (int i = 0; i < count; i++) {
      addNode();
    }
    for (String statement : script("schema", "rows")) {
      String cql =
          count == 1 ? statement.replace("'datacenter1': 2", "'datacenter1': 1") : statement;
      if (send(query(cql, ConsistencyLevel.ALL)) instanceof Response.Failure failure) {
        throw new IllegalStateException(statement + ": " + failure.message());
      }
    }
  }

  static List<String> script(String... names) {
    List<String> statements = new ArrayList<>();
    for (String name : names) {
      try (InputStream in = FuzzedNodes.class.getResourceAsStream("/" + name + ".cql")) {
        statements.addAll(
            StatementSplitter.split(new String(in.readAllBytes(), UTF_8)).statements());
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
    return statements;
  }

  static Request query(String cql, ConsistencyLevel level) {
    return new Request.Query(cql, QueryParameters.of(level));
  }

  static String yaml(String address) {
    return """
    listen_address: %s
    seeds: [127.0.0.1]
    data_directory: /data
    num_tokens: 2
    commitlog_segment_bytes: 1048576
    block_cache_bytes: 1048576
    metadata_snapshot_entries: 10
    backup_s3_url: s3://backups
    commitlog_archive_interval: 10s
    """
        .formatted(address);
  }

  static NodeConfig config(String yaml) {
    return ConfigFile.parse(
        "quorate.yaml", yaml, Path.of("/"), new Machine(64 << 20, 128 << 20, 1));
  }

  /** Starts a node, and waits until it has joined. */
  void addNode() {
    hosts.add(world.addHost("127.0.0." + (hosts.size() + 1), 1));
    start(hosts.size() - 1);
  }

  void start(int index) {
    SimulatedHost host = hosts.get(index);
    Environment environment = host.boot();
    Node node =
        new Node(
            environment.withMessaging(new Tapped(environment.messaging())),
            config(yaml(host.name())),
            AllFeatures.create(null),
            new Lifecycle.Listener() {
              @Override
              public void ready() {}

              @Override
              public void failed(String why) {
                throw new AssertionError("a node has stopped: " + why);
              }
            });
    environments.put(index, environment);
    nodes.put(index, node);
    node.start();
    await(() -> node.running() != null);
    // Even a few rows are streamed as files.
    node.running().engine().transfers().configure(new TransferSizes(0, 64 << 10, 100, 2 << 10));
    await(() -> node.state() == NodeState.NORMAL && !first().metadata().isChanging());
  }

  NodeParts firstParts() {
    return nodes.get(0).running().parts();
  }

  NodeCore first() {
    return nodes.get(0).running().core();
  }

  void onFirst(Runnable task) {
    environments.get(0).shards().get(0).execute(task);
  }

  void await(BooleanSupplier condition) {
    if (!world.runUntil(condition, TIMEOUT_NANOS)) {
      throw new AssertionError("the nodes hang for two simulated minutes");
    }
  }

  /** Sends a message of the second node to the first. */
  void sendAsPeer(byte[] message) {
    Environment peer = environments.get(1);
    peer.shards()
        .get(0)
        .execute(
            () -> peer.messaging().send(first().self().address(), Unpooled.wrappedBuffer(message)));
  }

  static byte[] frame(Request request) {
    FrameEncoder encoder = new FrameEncoder();
    encoder.add(ProtocolVersion.V4, 1, request, false);
    ByteBuf frame = Unpooled.buffer();
    encoder.flush(frame);
    return ByteBufUtil.getBytes(frame);
  }

  Response send(Request request) {
    return ResponseCodec.decode(send(frame(request)), null);
  }

  /** Sends a frame to the first node on a new connection, and waits for the response. */
  Envelope send(byte[] frame) {
    List<Envelope> responses = new ArrayList<>();
    FrameDecoder decoder = new FrameDecoder(FrameDecoder.Receives.RESPONSES);
    SimulatedClient.Stream stream =
        SimulatedClient.connect(
            world,
            first().self().nativeTransport(),
            bytes -> decoder.decode(bytes, responses::add),
            () -> {});
    stream.write(
        Unpooled.wrappedBuffer(frame(new Request.Startup(Map.of("CQL_VERSION", "3.0.0")))));
    await(() -> responses.size() == 1);
    stream.write(Unpooled.wrappedBuffer(frame));
    await(() -> responses.size() > 1);
    stream.close();
    return responses.get(1);
  }

  private final class Tapped implements Messaging {
    private final Messaging real;

    Tapped(Messaging real) {
      this.real = real;
    }

    @Override
    public void start(Identity identity, Receiver receiver) throws IOException {
      real.start(identity, receiver);
    }

    @Override
    public void send(NodeAddress to, Traffic traffic, ByteBuf message) {
      byte[] bytes = ByteBufUtil.getBytes(message);
      message.release();
      real.send(to, traffic, Unpooled.wrappedBuffer(tap.apply(bytes)));
    }

    @Override
    public long dropped() {
      return real.dropped();
    }

    @Override
    public void stop() {
      real.stop();
    }
  }
}
