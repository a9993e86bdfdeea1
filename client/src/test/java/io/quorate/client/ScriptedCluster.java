package io.quorate.client;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.quorate.protocol.ColumnSpec;
import io.quorate.protocol.ConditionalMark;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.Envelope;
import io.quorate.protocol.ErrorCode;
import io.quorate.protocol.ErrorDetails;
import io.quorate.protocol.FrameDecoder;
import io.quorate.protocol.FrameEncoder;
import io.quorate.protocol.ProtocolVersion;
import io.quorate.protocol.QueryParameters;
import io.quorate.protocol.Request;
import io.quorate.protocol.RequestCodec;
import io.quorate.protocol.Response;
import io.quorate.protocol.ResultMetadata;
import io.quorate.protocol.ServerShard;
import io.quorate.protocol.types.ByteSink;
import io.quorate.protocol.types.CqlType;
import io.quorate.protocol.types.CqlType.ListType;
import io.quorate.protocol.types.CqlType.MapType;
import io.quorate.protocol.types.CqlType.Scalar;
import io.quorate.protocol.types.JavaValues;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Nodes with scripted answers. The driver discovers them by their system tables, as in a real
 * cluster.
 */
final class ScriptedCluster implements AutoCloseable {
  static final Response UNAVAILABLE =
      new Response.Failure(
          ErrorCode.UNAVAILABLE, "", new ErrorDetails.Unavailable(ConsistencyLevel.QUORUM, 2, 1));

  private final List<Node> nodes = new ArrayList<>();

  /** True for Cassandra. To be set before the session connects. */
  volatile boolean ignoresRequestIds;

  /** The warnings of each response. */
  volatile List<String> warnings = List.of();

  ScriptedCluster(int count) {
    for (int i = 0; i < count; i++) {
      nodes.add(new Node(Long.MIN_VALUE / 2 + i * (Long.MAX_VALUE / count)));
    }
    nodes.forEach(Node::start);
  }

  Node node(int index) {
    return nodes.get(index);
  }

  Session connect() {
    return Session.builder().contactPoint(nodes.get(0).address()).build();
  }

  /** Waits until the session sends requests to every node. */
  void awaitConnections(Session session) {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(20);
    while (nodes.stream().anyMatch(node -> node.asked() == 0)) {
      if (System.nanoTime() > deadline) {
        throw new AssertionError("the session does not use all nodes");
      }
      session.execute("INSERT");
    }
    nodes.forEach(node -> node.asked.set(0));
  }

  @Override
  public void close() {
    nodes.forEach(Node::stop);
  }

  /** One node of the cluster. Its script may be changed while it runs. */
  final class Node {
    private final ServerSocket server;
    private final long token;
    private final List<Socket> sockets = new CopyOnWriteArrayList<>();
    private final AtomicInteger asked = new AtomicInteger();
    private final List<Request> ownRequests = new CopyOnWriteArrayList<>();
    private volatile Function<Request, @Nullable Response> script =
        request -> Response.VoidResult.INSTANCE;

    /** The only login that this node accepts; null if it demands none. */
    private volatile @Nullable String login;

    /** The shard of each connection, in the order in which they are opened; null without shards. */
    private volatile @Nullable IntFunction<ServerShard> shards;

    private final Map<Socket, ServerShard> shardOf = new ConcurrentHashMap<>();

    /** How many requests of the test have come to each shard. */
    private final Map<Integer, Integer> askedByShard = new ConcurrentHashMap<>();

    private volatile boolean isCassandra3;

    /** To be set before the session connects. */
    volatile String datacenter = "dc1";

    volatile String clusterName = "ours";
    volatile String clusterId = "first";

    volatile UUID hostId = UUID.randomUUID();

    /** The id of a node that answers here, but that the system tables do not have; usually null. */
    volatile @Nullable UUID stranger;

    /** The cluster clock; null for a node that does not tell it. */
    volatile @Nullable LongSupplier clock;

    /** Open while the node is not paused. */
    private volatile CountDownLatch running = new CountDownLatch(0);

    private Node(long token) {
      this.token = token;
      try {
        this.server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    InetSocketAddress address() {
      return new InetSocketAddress(server.getInetAddress(), server.getLocalPort());
    }

    /** Sets the answers to the statements of a test; null leaves a request without an answer. */
    void answers(Function<Request, @Nullable Response> newScript) {
      script = newScript;
    }

    /** Assigns connections to shards. To be called before the session connects. */
    void assigns(IntFunction<ServerShard> shardOfConnection) {
      shards = shardOfConnection;
    }

    /** Stops to read and answer requests, but keeps the connections open. */
    void pause() {
      running = new CountDownLatch(1);
    }

    void resume() {
      running.countDown();
    }

    /** Sends an event on all connections. */
    void reports(Response.Event event) throws IOException {
      FrameEncoder encoder = new FrameEncoder();
      encoder.useSegments();
      for (Socket socket : sockets) {
        encoder.add(ProtocolVersion.V5, -1, event);
        write(encoder, socket);
      }
    }

    void closeConnections() throws IOException {
      for (Socket socket : sockets) {
        socket.close();
      }
    }

    int openConnections() {
      return shardOf.size();
    }

    Map<Integer, Integer> askedByShard() {
      return askedByShard;
    }

    /** Closes the connection at each further statement instead of answering it. */
    void breaksConnections() {
      script =
          request -> {
            throw new UncheckedIOException(new IOException("on purpose"));
          };
    }

    /** Demands this token of SASL PLAIN on new connections. */
    void demandsLogin(String token) {
      login = token;
    }

    /**
     * Has the protocol and the system tables of Cassandra 3.11, with the long tokens of
     * RandomPartitioner.
     */
    void actsAsCassandra3() {
      isCassandra3 = true;
    }

    /** The requests that this node's script has answered. */
    int asked() {
      return asked.get();
    }

    /** The requests that the driver has sent to this node for itself, in order. */
    List<Request> ownRequests() {
      return ownRequests;
    }

    private void start() {
      thread(() -> {
        while (true) {
          Socket socket = server.accept();
          IntFunction<ServerShard> assigned = shards;
          if (assigned != null) {
            shardOf.put(socket, assigned.apply(sockets.size()));
          }
          sockets.add(socket);
          thread(() -> serve(socket));
        }
      });
    }

    void stop() {
      resume();
      try {
        server.close();
        closeConnections();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    private void serve(Socket socket) throws IOException {
      try (socket) {
        answerRequests(socket);
      } finally {
        shardOf.remove(socket);
      }
    }

    private void answerRequests(Socket socket) throws IOException {
      FrameDecoder decoder = new FrameDecoder(FrameDecoder.Receives.REQUESTS);
      FrameEncoder encoder = new FrameEncoder();
      byte[] read = new byte[64 << 10];
      int length;
      // A read that was blocked at the close can still return a request from after it.
      while ((length = socket.getInputStream().read(read)) > 0 && !socket.isClosed()) {
        awaitResumption();
        decoder.decode(
            Unpooled.wrappedBuffer(read, 0, length),
            envelope -> {
              Request request = RequestCodec.decode(envelope);
              Response response =
                  isCassandra3 && envelope.version() == ProtocolVersion.V5
                      ? new Response.Failure(ErrorCode.PROTOCOL_ERROR, "unsupported version")
                      : answer(request, shardOf.get(socket));
              if (response != null) {
                send(encoder, envelope, response, socket);
              }
              if (request instanceof Request.Startup && !isCassandra3) {
                encoder.useSegments();
                decoder.expectSegments();
              }
            });
      }
    }

    private void awaitResumption() {
      try {
        running.await();
      } catch (InterruptedException e) {
        throw new IllegalStateException(e);
      }
    }

    private @Nullable Response answer(Request request, @Nullable ServerShard shard) {
      if (!isOfTest(request)) {
        ownRequests.add(request);
      }
      if (request instanceof Request.Startup && login != null) {
        return new Response.Authenticate("PasswordAuthenticator");
      }
      if (request instanceof Request.AuthResponse auth) {
        return Arrays.equals(auth.token(), String.valueOf(login).getBytes(StandardCharsets.UTF_8))
            ? new Response.AuthSuccess(null)
            : new Response.Failure(ErrorCode.BAD_CREDENTIALS, "wrong password");
      }
      if (request instanceof Request.Startup || request instanceof Request.Register) {
        return new Response.Ready();
      }
      if (request instanceof Request.Options) {
        Map<String, List<String>> options =
            new HashMap<>(shard == null ? Map.of() : shard.options());
        if (!ignoresRequestIds) {
          options.put(QueryParameters.CLUSTER_OPTION, List.of(clusterName));
          options.put(QueryParameters.CLUSTER_ID_OPTION, List.of(clusterId));
          options.put(
              QueryParameters.HOST_OPTION,
              List.of(Objects.requireNonNullElse(stranger, hostId).toString()));
          options.put(ConditionalMark.OPTION, List.of(ConditionalMark.DESCRIPTION));
        }
        LongSupplier time = clock;
        if (time != null) {
          options.put(QueryParameters.CLOCK_OPTION, List.of(Long.toString(time.getAsLong())));
        }
        return new Response.Supported(options);
      }
      if (request instanceof Request.Query query && !isOfTest(request)) {
        return systemRows(query.query());
      }
      asked.incrementAndGet();
      if (shard != null) {
        askedByShard.merge(shard.index(), 1, Integer::sum);
      }
      return script.apply(request);
    }

    private static boolean isOfTest(Request request) {
      return request instanceof Request.Query query
          ? !query.query().contains("FROM system")
          : request instanceof Request.Prepare || request instanceof Request.Execute;
    }

    private Response systemRows(String query) {
      List<String> tokens = List.of(isCassandra3 ? "9".repeat(38) : Long.toString(token));
      if (isCassandra3 && query.contains("peers_v2")) {
        return new Response.Failure(ErrorCode.INVALID, "unconfigured table peers_v2");
      }
      if (query.contains("cluster_name")) {
        return rows(List.of(column("cluster_name", Scalar.TEXT)), List.of(List.of(clusterName)));
      }
      if (query.contains("system.local")) {
        return rows(
            List.of(
                column("data_center", Scalar.TEXT),
                column("rack", Scalar.TEXT),
                column("host_id", Scalar.UUID),
                column("tokens", texts())),
            List.of(List.of(datacenter, "r1", hostId, tokens)));
      }
      if (query.contains("peers")) {
        return rows(
            List.of(
                column("native_address", Scalar.INET),
                column("native_port", Scalar.INT),
                column("data_center", Scalar.TEXT),
                column("rack", Scalar.TEXT),
                column("host_id", Scalar.UUID),
                column("tokens", texts())),
            nodes.stream()
                .filter(node -> node != this)
                .map(node ->
                    List.<Object>of(
                        node.address().getAddress(),
                        node.address().getPort(),
                        node.datacenter,
                        "r1",
                        node.hostId,
                        List.of(Long.toString(node.token))))
                .toList());
      }
      return rows(
          List.of(
              column("keyspace_name", Scalar.TEXT),
              column("replication", new MapType(Scalar.TEXT, Scalar.TEXT, true))),
          List.of());
    }
  }

  private static CqlType texts() {
    return new ListType(Scalar.TEXT, true);
  }

  static ColumnSpec column(String name, CqlType type) {
    return new ColumnSpec("ks", "t", name, type);
  }

  static Response.Rows rows(List<ColumnSpec> columns, List<List<Object>> rows) {
    ByteSink out = new ByteSink();
    for (List<Object> row : rows) {
      for (int i = 0; i < columns.size(); i++) {
        byte[] value = JavaValues.encode(columns.get(i).type(), row.get(i));
        out.writeInt(value.length);
        out.write(value, 0, value.length);
      }
    }
    return new Response.Rows(
        new ResultMetadata(columns), true, false, null, rows.size(), out.array(), out.length());
  }

  private void send(FrameEncoder encoder, Envelope request, Response response, Socket socket) {
    encoder.add(request.version(), request.stream(), response, null, warnings, null);
    try {
      write(encoder, socket);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void write(FrameEncoder encoder, Socket socket) throws IOException {
    ByteBuf bytes = Unpooled.buffer(encoder.pendingBytes() + 64);
    encoder.flush(bytes);
    socket.getOutputStream().write(bytes.array(), 0, bytes.readableBytes());
  }

  private interface Work {
    void run() throws IOException;
  }

  /** Runs until its socket is closed. */
  private static void thread(Work work) {
    Thread thread =
        new Thread(() -> {
          try {
            work.run();
          } catch (IOException | UncheckedIOException e) {
            // The test is over, or the driver has gone.
          }
        });
    thread.setDaemon(true);
    thread.start();
  }
}
