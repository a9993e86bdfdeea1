package io.quorate.client;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.handler.ssl.SslHandler;
import io.quorate.protocol.Compression;
import io.quorate.protocol.ConditionalMark;
import io.quorate.protocol.CustomPayload;
import io.quorate.protocol.Envelope;
import io.quorate.protocol.ErrorCode;
import io.quorate.protocol.FrameDecoder;
import io.quorate.protocol.FrameEncoder;
import io.quorate.protocol.FrameException;
import io.quorate.protocol.Opcode;
import io.quorate.protocol.ProtocolException;
import io.quorate.protocol.ProtocolVersion;
import io.quorate.protocol.QueryParameters;
import io.quorate.protocol.Request;
import io.quorate.protocol.Response;
import io.quorate.protocol.ResponseCodec;
import io.quorate.protocol.ResultMetadata;
import io.quorate.protocol.ServerShard;
import java.net.InetSocketAddress;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * One connection to one node. Each request has a stream id, which its response echoes. Requests
 * from one batch of work are sent with one write.
 *
 * <p>Owned by its event loop. {@link #send} may be called from any thread.
 */
final class Connection {
  /** The largest number of requests in flight. The protocol allows ids of 15 bits. */
  static final int MAX_STREAMS = 16_384;

  private static final int FIRST_STREAMS = 64;

  /** The time without a message after which a heartbeat is sent. */
  private static final int HEARTBEAT_SECONDS = 2;

  /** The time to answer a heartbeat. It leaves time to send an idempotent request elsewhere. */
  private static final int SILENCE_SECONDS = 4;

  private static final long SWEEP_MILLIS = 50;

  /** The time after which a callback is told that its request still waits. */
  private static final long LATE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  /** The number of unanswered requests at which a connection is considered broken. */
  private static final int MAX_ORPHANS = 1_024;

  /** Replaces the callback of a request whose failure has been reported already. */
  private static final Callback ORPHAN = Callback.ignoring();

  /**
   * A response, with the further parts of its message.
   *
   * @param traceId null unless the request was traced
   */
  record Reply(
      Response response,
      List<String> warnings,
      @Nullable UUID traceId,
      @Nullable CustomPayload payload) {}

  /** Receives the result of a request. Called once, on the event loop. */
  interface Callback {
    /** Returns the callback for one of the driver's own requests. */
    static Callback of(Consumer<Response> onResponse, Consumer<ConnectionException> onFailure) {
      return new Callback() {
        @Override
        public void responded(Reply reply) {
          onResponse.accept(reply.response());
        }

        @Override
        public void failed(ConnectionException error) {
          onFailure.accept(error);
        }
      };
    }

    /**
     * Returns the callback for a request whose response does not matter. Any received message
     * counts as a sign of life, and the listener is told when the connection ends.
     */
    static Callback ignoring() {
      return of(response -> {}, error -> {});
    }

    /**
     * Notes the time that the response took, before the response itself. The driver's own requests
     * are not counted.
     */
    default void answeredAfter(long nanos, LatencyRecorder latencies) {}

    /** The known columns of the result, which the server then need not send. */
    default @Nullable ResultMetadata known() {
      return null;
    }

    void responded(Reply reply);

    /** The outcome of the request is unknown. */
    void failed(ConnectionException error);

    /** The request was not sent, so the node cannot have executed it. */
    default void notSent(ConnectionException error) {
      failed(error);
    }

    /** The request cannot be encoded, so it cannot be sent to any node. */
    default void notEncoded(ConnectionException error) {
      failed(error);
    }

    /** Returns whether the request may be retried on another node. */
    default boolean mayRetryElsewhere() {
      return false;
    }

    /**
     * The node is silent while the request waits. The request stays in flight. Called again while
     * this lasts.
     */
    default void silent() {}

    /**
     * The request has waited for 50 ms or more. Called again while it waits.
     *
     * @param waitedNanos the time since it was sent
     */
    default void late(long waitedNanos) {}
  }

  /** Decides which nodes a session accepts. Called on the event loop. */
  interface Trust {
    /** Returns a host name that a certificate may have instead of the address of its node. */
    @Nullable String sharedName();

    /** Returns why the node that has answered at an address must not be used, or null. */
    @Nullable String refusal(InetSocketAddress address, AnsweringNode told);
  }

  /** Is told about events of the whole connection. Called on the event loop. */
  interface Listener {
    Trust trust();

    void closed(Connection connection);

    /** The node does not answer at the moment. The watch tells how long this lasts. */
    void silent(SilenceWatch watch);

    void event(Response.Event event);
  }

  private final EventLoop loop;
  private final InetSocketAddress address;
  private final SessionConfig config;
  private final Listener listener;

  /** Is told why the connection could not be opened. */
  private final Consumer<RuntimeException> notOpened;

  /** Gets the connection when it is open. */
  private final Consumer<Connection> ready;

  private final FrameDecoder decoder = new FrameDecoder(FrameDecoder.Receives.RESPONSES);
  private final FrameEncoder encoder = new FrameEncoder();
  private final long requestTimeoutNanos;
  private final SilenceWatch silence = new SilenceWatch();
  private final LatencyRecorder latencies;
  private final Runnable flush = this::flush;

  // The requests in flight, by stream id. These arrays grow together.
  private @Nullable Callback[] waiting = new Callback[FIRST_STREAMS];
  private long[] deadlineNanos = new long[FIRST_STREAMS];
  private long[] sentNanos = new long[FIRST_STREAMS];

  /** The time of the current batch of requests, which are sent together. */
  private long batchNanos;

  /** The time at which the bytes arrived that are being decoded. */
  private long receivedNanos;

  /** A stack of stream ids that have been used and are free again. */
  private int[] freeStreams = new int[FIRST_STREAMS];

  private int freeCount;
  private int nextStream;
  private ProtocolVersion version = ProtocolVersion.NEWEST;
  private @Nullable Channel channel;
  private boolean flushScheduled;
  private boolean closed;
  private boolean downgraded;

  /** True if the version is negotiated. Before, only one request may be in flight. */
  private boolean isNegotiated;

  /** True if the connection is closed as soon as no request waits for its response. */
  private boolean retiring;

  /** The reason of the end of the connection, if it is known. */
  private String closeReason = "";

  /** True if a message has arrived since the last heartbeat. */
  private boolean hasReceived;

  private boolean heartbeatSent;
  private long heartbeatSentNanos;
  private volatile int inFlight;

  /** The shard that serves this connection, or null if the node did not tell it. */
  private @Nullable ServerShard shard;

  /** False for Cassandra, which ignores request ids. Set before the connection is used. */
  private boolean knowsRequestIds;

  /** True if the node tells the time of the cluster clock. Set before the connection is used. */
  private boolean hasClock;

  /** Null in version 5, where each request names its keyspace. */
  private @Nullable KeyspaceSwitch keyspaces;

  /**
   * @param latencies belongs to the event loop
   * @param notOpened called on the event loop if {@link #connect} fails
   * @param ready called on the event loop with the connection
   */
  Connection(
      EventLoop loop,
      InetSocketAddress address,
      SessionConfig config,
      LatencyRecorder latencies,
      Listener listener,
      Consumer<RuntimeException> notOpened,
      Consumer<Connection> ready) {
    this.loop = loop;
    this.address = address;
    this.config = config;
    this.requestTimeoutNanos = config.requestTimeout().toNanos();
    this.latencies = latencies;
    this.listener = listener;
    this.notOpened = notOpened;
    this.ready = ready;
  }

  InetSocketAddress address() {
    return address;
  }

  int inFlight() {
    return inFlight;
  }

  /** Does not change after the connection is ready. */
  boolean knowsRequestIds() {
    return knowsRequestIds;
  }

  boolean hasClock() {
    return hasClock;
  }

  @Nullable ServerShard shard() {
    return shard;
  }

  /** The negotiated protocol version. It does not change after the connection is ready. */
  ProtocolVersion version() {
    return version;
  }

  /** Connects, negotiates the version, and logs in. */
  void connect() {
    Bootstrap bootstrap =
        new Bootstrap()
            .group(loop)
            .channel(NettyTransport.sockets())
            .option(ChannelOption.TCP_NODELAY, true)
            .option(
                ChannelOption.CONNECT_TIMEOUT_MILLIS,
                (int) Math.min(Integer.MAX_VALUE, config.connectTimeout().toMillis()))
            .handler(new Inbound());
    bootstrap
        .connect(address)
        .addListener((ChannelFuture future) -> {
          if (!future.isSuccess()) {
            Throwable cause = future.cause();
            notOpened.accept(
                new ConnectionException(
                    "cannot connect to "
                        + text(address)
                        + (cause == null ? "" : ": " + reason(cause))));
            return;
          }
          channel = future.channel();
          SessionTls encryption = config.encryption();
          if (encryption == null) {
            startup();
            return;
          }
          SslHandler tls =
              encryption.handler(address, listener.trust().sharedName(), config.connectTimeout());
          future.channel().pipeline().addFirst(tls);
          tls.handshakeFuture()
              .addListener(handshake -> {
                if (handshake.isSuccess()) {
                  startup();
                } else {
                  fail("cannot be reached with TLS: " + SessionTls.reason(handshake.cause()));
                }
              });
        });
  }

  /** Returns the reason without the name of the system call and the address that Netty adds. */
  private static String reason(Throwable cause) {
    return String.valueOf(cause.getMessage())
        .replaceFirst("^\\w+\\(\\.\\.\\) failed( with error\\(-?\\d+\\))?: ", "")
        .replaceFirst(": \\S*/\\S+$", "");
  }

  static String text(InetSocketAddress address) {
    String host = address.getHostString();
    return (host.contains(":") && !host.startsWith("[") ? "[" + host + "]" : host)
        + ":"
        + address.getPort();
  }

  private void startup() {
    Map<String, String> options = new LinkedHashMap<>();
    options.put(Request.Startup.CQL_VERSION, "3.0.0");
    options.put(Request.Startup.DRIVER_NAME, "Quorate Java client");
    options.put(ConditionalMark.OPTION, ConditionalMark.DESCRIPTION);
    if (config.compression()) {
      options.put(Request.Startup.COMPRESSION, Compression.NAME);
    }
    if (!config.applicationName().isEmpty()) {
      options.put(Request.Startup.APPLICATION_NAME, config.applicationName());
    }
    options.put(Request.Startup.ERROR_REASONS, "");
    if (config.batchWorkload()) {
      options.put(Request.Startup.WORKLOAD, Request.Startup.BATCH);
    }
    scheduleSweep();
    sendOnLoop(
        new Request.Startup(options),
        false,
        System.nanoTime() + config.connectTimeout().toNanos(),
        Callback.of(this::startupAnswered, this::startupFailed));
  }

  private void startupAnswered(Response response) {
    if (response instanceof Response.Ready) {
      switchFraming();
      started();
    } else if (response instanceof Response.Authenticate) {
      switchFraming();
      logIn();
    } else if (response instanceof Response.Failure failure
        && failure.code() == ErrorCode.PROTOCOL_ERROR
        && version == ProtocolVersion.V5
        && !downgraded) {
      downgrade();
    } else {
      fail("did not open the connection: " + describe(response));
    }
  }

  private void startupFailed(ConnectionException error) {
    if (!closed) { // there was no answer in time
      refuse(error);
    } else if (version == ProtocolVersion.V5 && !downgraded) {
      downgrade();
    } else if (config.encryption() != null) {
      notOpened.accept(error); // TLS 1.3 refuses the certificate of a client only now
    } else {
      notOpened.accept(
          new ConnectionException(
              error.getMessage() + "; is " + address.getPort() + " its CQL port?"));
    }
  }

  private static String describe(Response response) {
    return response instanceof Response.Failure failure ? failure.message() : response.toString();
  }

  private void logIn() {
    PasswordLogin login = config.login();
    if (login == null) {
      String message = text(address) + " requires a login: give the name and password of a role";
      refuse(new ServerException(new Response.Failure(ErrorCode.BAD_CREDENTIALS, message)));
      return;
    }
    handshake(
        login.request(),
        response -> {
          if (response instanceof Response.AuthSuccess) {
            started();
          } else if (response instanceof Response.Failure failure) {
            refuse(new ServerException(failure));
          } else {
            fail("requires an authentication method other than a password");
          }
        });
  }

  /** Sends a request of the opening. Without an answer, the opening fails. */
  private void handshake(Request request, Consumer<Response> next) {
    send(request, Callback.of(next, this::refuse));
  }

  private void refuse(RuntimeException error) {
    close();
    notOpened.accept(error);
  }

  private void fail(String why) {
    refuse(new ConnectionException(text(address) + " " + why));
  }

  /** Opens a new connection with version 4 for a server that does not support version 5. */
  private void downgrade() {
    downgraded = true;
    close();
    Connection older = new Connection(loop, address, config, latencies, listener, notOpened, ready);
    older.version = ProtocolVersion.V4;
    older.downgraded = true;
    older.connect();
  }

  /** Framing and compression apply right after the answer to STARTUP, so also to the login. */
  private void switchFraming() {
    if (version == ProtocolVersion.V5) {
      decoder.expectSegments();
      encoder.useSegments();
    }
    if (config.compression()) {
      Compression lz4 = Compression.lz4();
      decoder.expectCompression(lz4);
      encoder.useCompression(lz4);
    }
  }

  private void started() {
    isNegotiated = true;
    scheduleHeartbeat();
    learnShard();
  }

  /** Checks the deadlines of all requests together, which is cheaper than a timer per request. */
  private void scheduleSweep() {
    loop.schedule(this::sweep, SWEEP_MILLIS, TimeUnit.MILLISECONDS);
  }

  private void sweep() {
    if (closed) {
      return;
    }
    long now = System.nanoTime();
    int orphans = 0;
    for (int stream = 0; stream < nextStream; stream++) {
      Callback callback = waiting[stream];
      if (ORPHAN.equals(callback)) {
        orphans++;
      } else if (callback != null && deadlineNanos[stream] - now < 0) {
        waiting[stream] = ORPHAN; // the id is free again when the late response arrives
        silence.forget(stream);
        callback.failed(
            ConnectionException.timeout("no answer from " + text(address) + " in time"));
      } else if (callback != null && now - sentNanos[stream] >= LATE_NANOS) {
        callback.late(now - sentNanos[stream]);
      }
    }
    // An answer that never comes would hold up each later USE.
    boolean isStuck = keyspaces != null && keyspaces.expire(now) && orphans > 0;
    if (orphans > MAX_ORPHANS || ((retiring || isStuck) && inFlight == orphans)) {
      close();
    } else {
      scheduleSweep();
    }
  }

  private void scheduleSilenceCheck() {
    long nanos = silence.nextCheckNanos(System.nanoTime());
    loop.schedule(this::checkSilence, nanos, TimeUnit.NANOSECONDS);
  }

  private void checkSilence() {
    if (closed) {
      return;
    }
    SilenceWatch.Finding finding = silence.check(System.nanoTime(), inFlight > 0);
    if (finding == SilenceWatch.Finding.DONE) {
      return;
    }
    scheduleSilenceCheck();
    if (finding == SilenceWatch.Finding.ASK) {
      send(new Request.Options(), Callback.ignoring());
    } else if (finding == SilenceWatch.Finding.SILENT) {
      listener.silent(silence);
      tellOfSilence();
    }
  }

  private void tellOfSilence() {
    for (int stream = 0; stream < nextStream; stream++) {
      Callback callback = waiting[stream];
      if (callback != null) {
        callback.silent();
      }
    }
  }

  /** Fails all requests that can safely be retried on another node. */
  void abandon() {
    if (!loop.inEventLoop()) {
      loop.execute(this::abandon);
      return;
    }
    for (int stream = 0; stream < nextStream; stream++) {
      Callback callback = waiting[stream];
      if (callback != null && callback.mayRetryElsewhere()) {
        waiting[stream] = ORPHAN;
        silence.forget(stream);
        callback.failed(new ConnectionException(text(address) + " is reported as down"));
      }
    }
  }

  private void learnShard() {
    handshake(
        new Request.Options(),
        response -> {
          if (response instanceof Response.Supported supported) {
            shard = ServerShard.of(supported.options());
            knowsRequestIds = supported.options().containsKey(ConditionalMark.OPTION);
            hasClock = supported.options().containsKey(QueryParameters.CLOCK_OPTION);
            AnsweringNode told = AnsweringNode.of(supported.options());
            if (told != null) {
              checkNode(told);
              return;
            }
          }
          queryCluster();
        });
  }

  /** Cassandra tells the name only by a query, which a busy node may refuse. */
  private void queryCluster() {
    TopologyReader.clusterName(this)
        .whenComplete((name, error) -> {
          if (error == null) {
            checkNode(new AnsweringNode(name, null, null));
          } else {
            fail("did not report its cluster name: " + BlockingCall.unwrapped(error).getMessage());
          }
        });
  }

  /** The address of a node may have gone to another node, even of another cluster. */
  private void checkNode(AnsweringNode told) {
    String refusal = listener.trust().refusal(address, told);
    if (refusal == null) {
      keyspaces = version == ProtocolVersion.V4 ? new KeyspaceSwitch(this) : null;
      ready.accept(this);
    } else {
      fail(refusal);
    }
  }

  static String use(String keyspace) {
    return "USE \"" + keyspace.replace("\"", "\"\"") + "\"";
  }

  private void scheduleHeartbeat() {
    loop.schedule(this::heartbeat, HEARTBEAT_SECONDS, TimeUnit.SECONDS);
  }

  /**
   * Closes the connection if a heartbeat gets no answer. A node that hangs keeps connections open.
   */
  private void heartbeat() {
    if (closed) {
      return;
    }
    long now = System.nanoTime();
    if (hasReceived) {
      hasReceived = false;
      heartbeatSent = false;
    } else if (!heartbeatSent) {
      heartbeatSent = true;
      heartbeatSentNanos = now;
      send(new Request.Options(), Callback.ignoring());
    } else if (now - heartbeatSentNanos > TimeUnit.SECONDS.toNanos(SILENCE_SECONDS)) {
      closeReason = ": it did not answer a heartbeat";
      close();
      return;
    }
    scheduleHeartbeat();
  }

  /** Sends a request with the session's timeout. */
  void send(Request request, Callback callback) {
    send(request, false, System.nanoTime() + requestTimeoutNanos, callback);
  }

  /**
   * Sends a request. It is not sent if the connection is closed or has too many requests in flight,
   * or after the deadline.
   *
   * @param deadline the value of {@link System#nanoTime} at which it fails, up to {@link
   *     #SWEEP_MILLIS} late
   */
  void send(Request request, boolean traced, long deadline, Callback callback) {
    if (loop.inEventLoop()) {
      sendOnLoop(request, traced, deadline, callback);
      return;
    }
    try {
      loop.execute(() -> sendOnLoop(request, traced, deadline, callback));
    } catch (RejectedExecutionException e) {
      callback.notSent(new ConnectionException("the session is closed", e));
    }
  }

  private void sendOnLoop(Request request, boolean traced, long deadline, Callback callback) {
    if (keyspaces == null || closed || request instanceof Request.Options) {
      write(request, traced, deadline, callback);
    } else {
      keyspaces.send(request, traced, deadline, callback);
    }
  }

  /** Sends a request at once. Only the event loop may call this. */
  void write(Request request, boolean traced, long deadline, Callback callback) {
    Channel open = channel;
    if (closed || open == null) {
      callback.notSent(
          new ConnectionException("the connection to " + text(address) + " is closed"));
      return;
    }
    if (!flushScheduled) {
      batchNanos = System.nanoTime();
    }
    if (deadline - batchNanos < 0) {
      callback.notSent(new ConnectionException("the request timed out before it was sent"));
      return;
    }
    int stream = takeStream();
    if (stream < 0) {
      callback.notSent(
          new ConnectionException(MAX_STREAMS + " requests are in flight to " + text(address)));
      return;
    }
    try {
      encoder.add(version, stream, request, traced);
    } catch (ProtocolException e) {
      releaseStream(stream);
      callback.notEncoded(new ConnectionException(String.valueOf(e.getMessage()), e));
      return;
    }
    if (!flushScheduled) {
      flushScheduled = true;
      loop.execute(flush);
    }
    waiting[stream] = callback;
    deadlineNanos[stream] = deadline;
    sentNanos[stream] = batchNanos;
    inFlight = nextStream - freeCount;
    if (isNegotiated && silence.sent(stream)) {
      scheduleSilenceCheck();
    }
  }

  private int takeStream() {
    if (freeCount > 0) {
      return freeStreams[--freeCount];
    }
    if (nextStream == MAX_STREAMS) {
      return -1;
    }
    if (nextStream == waiting.length) {
      waiting = Arrays.copyOf(waiting, 2 * nextStream);
      deadlineNanos = Arrays.copyOf(deadlineNanos, 2 * nextStream);
      sentNanos = Arrays.copyOf(sentNanos, 2 * nextStream);
    }
    return nextStream++;
  }

  private void releaseStream(int stream) {
    if (freeCount == freeStreams.length) {
      freeStreams = Arrays.copyOf(freeStreams, 2 * freeCount);
    }
    freeStreams[freeCount++] = stream;
  }

  private void flush() {
    flushScheduled = false;
    Channel open = channel;
    if (closed || open == null || encoder.isEmpty()) {
      return;
    }
    ByteBuf out = open.alloc().ioBuffer(encoder.pendingBytes() + 64);
    encoder.flush(out);
    open.writeAndFlush(out, open.voidPromise());
  }

  /** Closes the connection when the requests in flight have been answered. */
  void retire() {
    loop.execute(() -> retiring = true);
  }

  void close() {
    if (!loop.inEventLoop()) {
      loop.execute(this::close);
      return;
    }
    if (channel != null) {
      channel.close();
    }
    ended();
  }

  private void ended() {
    if (closed) {
      return;
    }
    closed = true;
    silence.heard(); // the end of the connection is news as well
    ConnectionException error =
        ConnectionException.lost(
            "the connection to " + text(address) + " was closed" + closeReason);
    for (int stream = 0; stream < nextStream; stream++) {
      Callback callback = waiting[stream];
      waiting[stream] = null;
      if (callback != null) {
        callback.failed(error);
      }
    }
    inFlight = 0;
    if (keyspaces != null) {
      keyspaces.proceed(); // fails the requests that wait
    }
    listener.closed(this);
  }

  private void received(Envelope envelope) {
    if (envelope.opcode() == Opcode.EVENT) {
      Response event = ResponseCodec.decode(envelope, null);
      if (event instanceof Response.Event told) {
        listener.event(told);
      }
      return;
    }
    int stream = envelope.stream();
    Callback callback = stream >= 0 && stream < nextStream ? waiting[stream] : null;
    if (callback == null) {
      if (version == ProtocolVersion.V5 && envelope.opcode() == Opcode.ERROR) {
        // A server that does not support this version may answer on any stream.
        failAll(ResponseCodec.decode(envelope, null));
      }
      return;
    }
    waiting[stream] = null;
    releaseStream(stream);
    inFlight = nextStream - freeCount;
    silence.answered(stream);
    callback.answeredAfter(receivedNanos - sentNanos[stream], latencies);
    try {
      Response response = ResponseCodec.decode(envelope, callback.known());
      if (keyspaces != null && response instanceof Response.SetKeyspace use) {
        keyspaces.switchedTo(use.keyspace());
      }
      callback.responded(
          new Reply(
              response,
              ResponseCodec.warnings(envelope),
              ResponseCodec.traceId(envelope),
              ResponseCodec.payload(envelope)));
    } catch (ProtocolException e) {
      callback.failed(new ConnectionException(text(address) + ": " + e.getMessage(), e));
    }
    if (keyspaces != null) {
      keyspaces.proceed();
    }
  }

  private void failAll(Response response) {
    for (int stream = 0; stream < nextStream; stream++) {
      Callback callback = waiting[stream];
      if (callback != null) {
        waiting[stream] = null;
        releaseStream(stream);
        callback.responded(new Reply(response, List.of(), null, null));
      }
    }
  }

  private final class Inbound extends ChannelInboundHandlerAdapter {
    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
      ByteBuf bytes = (ByteBuf) message;
      hasReceived = true; // perhaps only a part of a large answer
      receivedNanos = System.nanoTime();
      silence.heard();
      try {
        decoder.decode(bytes, Connection.this::received);
      } catch (FrameException e) {
        closeReason = ": " + e.getMessage();
        context.close();
      } finally {
        bytes.release();
      }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
      ended();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
      closeReason = ": " + reason(cause.getCause() instanceof SSLException tls ? tls : cause);
      context.close();
    }
  }
}
