package io.quorate.environment.real;

import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelPromise;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.ssl.SslHandler;
import io.quorate.environment.Backoff;
import io.quorate.environment.Clock;
import io.quorate.environment.Endpoint;
import io.quorate.environment.LogLimit;
import io.quorate.environment.MemoryBudget;
import io.quorate.environment.Messaging;
import io.quorate.environment.ProcessLimits;
import io.quorate.environment.Timer;
import io.quorate.environment.TlsMode;
import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Messages over TCP. Each shard opens one connection for each peer and each class of traffic that
 * it sends. {@link MessageFrames} describes the format. Safe for use from every shard.
 *
 * <p>If two nodes have the same number of shards, a partition belongs to the same shard at both. So
 * the messages of shard 1 should arrive at shard 1, which then need not wake another shard. The
 * local port of a connection tells which shard has opened it: the remainder of the port and {@link
 * #shardPorts}. ScyllaDB's drivers do the same. If a network in between changes the port, the
 * messages arrive at another shard, and take a little longer.
 *
 * <p>With TLS, the stream begins after a handshake in which both nodes pass {@link NodeTrust}. If
 * TLS is optional, each connection tries it first. A peer without TLS closes that connection
 * without a word, and only then does the node connect again in plaintext. It does not do so if the
 * peer has sent a wrong certificate, or has used TLS before and has not connected in plaintext
 * since. This prevents a downgrade by accident. It does not stop an attacker, who can connect in
 * plaintext anyway while TLS is optional.
 */
final class TcpMessaging implements Messaging {
  private static final Logger log = LoggerFactory.getLogger(TcpMessaging.class);

  /** The time limit of the first attempt to connect. It doubles after a failure. */
  private static final int CONNECT_TIMEOUT_MILLIS = 2_000;

  /** Then it is short again, because TCP resends the SYN of a long attempt ever more rarely. */
  private static final int MAX_CONNECT_DOUBLINGS = 2;

  private static final int HELLO_TIMEOUT_SECONDS = 10;

  /** The longest time for which a message waits for the next one. */
  private static final long MAX_WAIT_NANOS = 20_000_000;

  /** A connection on which nothing was sent for this long is closed. */
  static final int IDLE_SECONDS = 300;

  /** The largest number of peers per shard, far more than a cluster has nodes. */
  private static final int MAX_PEERS = 4_096;

  /** The largest number of received connections per shard: one for each peer and class. */
  static final int MAX_INBOUND = MAX_PEERS * Traffic.values().length;

  /**
   * A connection may queue this much outside its {@link SendBudget}. So most messages to a healthy
   * peer touch no counter that the shards share.
   */
  private static final int UNCOUNTED_BYTES = 8 << 10;

  /**
   * The time without an acknowledgement after which a connection is replaced. TCP retransmits at
   * growing intervals: after a network failure of 10 s, a connection can be dead for 10 s more. A
   * new connection is ready within 2 s.
   */
  private static final int UNACKNOWLEDGED_LIMIT_MILLIS = 3_000;

  /**
   * The same for connections with rows. A congested link may stall them for seconds, and a new
   * connection would only lose the messages that wait.
   */
  private static final int STALLED_LIMIT_MILLIS = 30_000;

  /** The value of {@link #shardPorts} in version 0.2.0. */
  private static final int LEAST_SHARD_PORTS = 64;

  /** The ports from 32,768 to 60,927: those that Linux, too, uses for outgoing connections. */
  private static final int FIRST_PORT = 32_768;

  private static final int END_PORT = 60_928;

  /**
   * Messages up to this size are copied into a batch: that costs less than a write of their own.
   */
  private static final int SMALL_BYTES = 4 << 10;

  private static final int FIRST_BATCH_BYTES = 1 << 10;
  private static final int MAX_BATCH_BYTES = 64 << 10;

  private final MultiThreadIoEventLoopGroup acceptor;
  private final MultiThreadIoEventLoopGroup loops;
  private final List<NettyShard> shards;
  private final ChannelGroup channels;
  private final HostNames names;
  private final NettyTls tls;
  private final int maxInbound;
  private final Consumer<Throwable> onFailure;
  private final LogLimit logLimit;

  /** The connections that each shard has opened, by class of traffic. Used by their shard only. */
  private final List<List<Map<Endpoint, Peer>>> peersByShard = new ArrayList<>();

  /** The connections that each shard has received, oldest first. Used by their shard only. */
  private final List<Set<Inbound>> inboundByShard = new ArrayList<>();

  private final LongAdder dropped = new LongAdder();

  /** The memory for messages in transit. One connection gets at most half: one whole message. */
  private final MemoryBudget unfinished;

  private final Map<Traffic, SendBudget> unsent = new EnumMap<>(Traffic.class);

  /** The distance between two local ports of one shard. */
  private final int shardPorts;

  private volatile @Nullable Identity self;
  private volatile @Nullable Channel server;

  /**
   * @param channels gets all ports and connections
   * @param maxInbound the largest number of received connections per shard
   */
  TcpMessaging(
      MultiThreadIoEventLoopGroup acceptor,
      MultiThreadIoEventLoopGroup loops,
      List<NettyShard> shards,
      ChannelGroup channels,
      HostNames names,
      NettyTls tls,
      Clock clock,
      int maxInbound,
      ProcessLimits limits,
      Consumer<Throwable> onFailure) {
    this.acceptor = acceptor;
    this.loops = loops;
    this.shards = shards;
    this.channels = channels;
    this.names = names;
    this.tls = tls;
    this.maxInbound = maxInbound;
    this.onFailure = onFailure;
    this.logLimit = new LogLimit(clock);
    this.shardPorts = Math.max(LEAST_SHARD_PORTS, shards.size());
    this.unfinished = new MemoryBudget(limits.receiveBytes());
    for (Traffic traffic : Traffic.values()) {
      unsent.put(traffic, new SendBudget(limits.sendBytes()));
    }
    for (int i = 0; i < shards.size(); i++) {
      peersByShard.add(
          Stream.<Map<Endpoint, Peer>>generate(HashMap::new)
              .limit(Traffic.values().length)
              .toList());
      inboundByShard.add(new LinkedHashSet<>());
    }
  }

  @Override
  public void start(Identity identity, Receiver receiver) throws IOException {
    ChannelInitializer<Channel> protocol =
        new ChannelInitializer<>() {
          @Override
          protected void initChannel(Channel channel) {
            channels.add(channel);
            Inbound inbound = new Inbound(channel, identity, receiver);
            if (identity.tls() != TlsMode.OFF) {
              channel.pipeline().addLast(inbound.offerTls());
            }
            channel.pipeline().addLast(inbound.decoder, inbound);
          }
        };
    ServerBootstrap bootstrap =
        new ServerBootstrap()
            .group(acceptor, loops)
            .channel(TcpNetwork.serverChannel())
            .option(ChannelOption.SO_REUSEADDR, true)
            .handler(new Acceptor(protocol))
            .childHandler(protocol);
    Channel listening = TcpNetwork.bind(bootstrap, identity.listen());
    channels.add(listening);
    server = listening;
    self = identity;
    shards.forEach(this::dropIdlePeers);
  }

  private void dropIdlePeers(NettyShard shard) {
    shard.schedule(
        TimeUnit.SECONDS.toNanos(IDLE_SECONDS),
        () -> {
          if (self != null) {
            peersOf(shard).forEach(peers -> peers.values().removeIf(Peer::closeIfIdle));
            dropIdlePeers(shard);
          }
        });
  }

  private List<Map<Endpoint, Peer>> peersOf(NettyShard shard) {
    return peersByShard.get(shard.index());
  }

  @Override
  public void send(Endpoint to, Traffic traffic, ByteBuf message) {
    send(to, traffic, message, false);
  }

  @Override
  public void sendLater(Endpoint to, ByteBuf message) {
    send(to, Traffic.REQUESTS, message, true);
  }

  @SuppressWarnings("EnumOrdinal")
  private void send(Endpoint to, Traffic traffic, ByteBuf message, boolean mayWait) {
    NettyShard shard = NettyShard.running();
    if (shard == null || shard.index() >= shards.size() || shards.get(shard.index()) != shard) {
      message.release();
      throw new IllegalStateException("messages must be sent from a shard");
    }
    Map<Endpoint, Peer> peers = peersOf(shard).get(traffic.ordinal());
    Peer peer = peers.get(to);
    if (peer == null) {
      if (peers.size() >= MAX_PEERS) {
        message.release();
        dropped.increment();
        return;
      }
      peer = new Peer(shard, to, traffic);
      peers.put(to, peer);
    }
    peer.send(message, mayWait);
  }

  @Override
  public long dropped() {
    return dropped.sum();
  }

  @Override
  public void stop() {
    self = null;
    Channel listening = server;
    if (listening != null) {
      listening.close();
    }
    for (NettyShard shard : shards) {
      shard.execute(() -> peersOf(shard).forEach(peers -> peers.values().forEach(Peer::close)));
    }
  }

  /**
   * Ends the backoff for a node that has opened a connection, because it is reachable again. Each
   * shard is told before it sees the first message of the node.
   */
  private void retry(Endpoint endpoint, boolean usesTls) {
    for (NettyShard shard : shards) {
      if (shard.isCurrent()) {
        retry(shard, endpoint, usesTls);
      } else {
        shard.execute(() -> retry(shard, endpoint, usesTls));
      }
    }
  }

  private void retry(NettyShard shard, Endpoint endpoint, boolean usesTls) {
    for (Map<Endpoint, Peer> peers : peersOf(shard)) {
      Peer peer = peers.get(endpoint);
      if (peer != null) {
        peer.retry(usesTls);
      }
    }
  }

  /**
   * Closes all connections to a peer whose control connection has failed. So the other ones do not
   * stay dead for {@link #STALLED_LIMIT_MILLIS} after a failure of the network.
   */
  private void disconnect(Endpoint endpoint) {
    for (NettyShard shard : shards) {
      shard.execute(() -> {
        for (Map<Endpoint, Peer> peers : peersOf(shard)) {
          Peer peer = peers.get(endpoint);
          if (peer != null && peer.traffic != Traffic.CONTROL && peer.channel != null) {
            peer.channel.close();
          }
        }
      });
    }
  }

  /** Gives each connection to the shard with the same number as the shard that has opened it. */
  private final class Acceptor extends ChannelInboundHandlerAdapter {
    private final ChannelInitializer<Channel> protocol;

    Acceptor(ChannelInitializer<Channel> protocol) {
      this.protocol = protocol;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object accepted) {
      Channel connection = (Channel) accepted;
      connection.config().setOption(ChannelOption.TCP_NODELAY, true);
      connection.pipeline().addLast(protocol);
      // A peer that has already closed the connection may have no address any more.
      int port = connection.remoteAddress() instanceof InetSocketAddress peer ? peer.getPort() : 0;
      NettyShard shard = shards.get(port % shardPorts % shards.size());
      shard
          .loop()
          .register(connection)
          .addListener(registered -> {
            if (!registered.isSuccess()) {
              connection.unsafe().closeForcibly();
            }
          });
    }
  }

  /** Receives messages on a connection that a peer has opened. */
  private final class Inbound extends ChannelInboundHandlerAdapter {
    private final Channel channel;
    private final Set<Inbound> siblings;
    private final MessageFrames.Decoder decoder;
    private final TlsMode mode;
    private final Receiver receiver;
    private final StallCheck stalls = new StallCheck();
    private @Nullable TlsHandshake handshake;
    private boolean heard;
    private boolean refused;

    /** The next check of this connection; null before the first is scheduled. */
    private @Nullable Future<?> timer;

    Inbound(Channel channel, Identity identity, Receiver receiver) {
      this.channel = channel;
      this.siblings = inboundByShard.get(NettyShard.of(channel, shards).index());
      this.decoder =
          new MessageFrames.Decoder(identity.cluster(), unfinished.open(), this::received);
      this.mode = identity.tls();
      this.receiver = receiver;
    }

    /** Returns the handlers that come before the decoder. */
    ChannelHandler[] offerTls() {
      handshake = new TlsHandshake(tls::fromNodes, this::refuse);
      return mode == TlsMode.REQUIRED
          ? new ChannelHandler[] {handshake, new PlaintextRefusal()}
          : new ChannelHandler[] {handshake};
    }

    private boolean usesTls() {
      return handshake != null && handshake.session() != null;
    }

    /** Keeps the bytes of a connection without TLS away from the decoder. */
    private final class PlaintextRefusal extends ChannelInboundHandlerAdapter {
      @Override
      public void channelRead(ChannelHandlerContext context, Object bytes) {
        if (usesTls()) {
          context.fireChannelRead(bytes);
          context.pipeline().remove(this);
        } else {
          ((ByteBuf) bytes).release();
          refuse("it does not use TLS, and internode_tls is required here");
        }
      }
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
      if (siblings.size() >= maxInbound) {
        Inbound replaced = leastUseful();
        replaced.refuse("too many connections from other nodes");
        if (replaced == this) {
          return;
        }
      }
      siblings.add(this);
      timer = schedule(this::checkHello, HELLO_TIMEOUT_SECONDS);
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
      siblings.remove(this);
      if (timer != null) {
        timer.cancel(false);
      }
    }

    /**
     * Returns the oldest connection without a hello, or else the one that has been silent longest,
     * or else this one. A peer whose connection is closed opens another when it needs one.
     */
    private Inbound leastUseful() {
      return siblings.stream()
          .filter(it -> it.decoder.from() == null)
          .findFirst()
          .or(() ->
              siblings.stream()
                  .filter(it -> it.stalls.silentChecks() > 0)
                  .max(Comparator.comparingInt(it -> it.stalls.silentChecks())))
          .orElse(this);
    }

    private Future<?> schedule(Runnable check, int seconds) {
      return channel.eventLoop().schedule(check, seconds, TimeUnit.SECONDS);
    }

    private void refuse(String reason) {
      if (logLimit.permits()) {
        log.warn("closing the connection from {}: {}", channel.remoteAddress(), reason);
      }
      siblings.remove(this);
      channel.close();
    }

    private void checkHello() {
      if (decoder.from() == null) {
        refuse("no hello within " + HELLO_TIMEOUT_SECONDS + " s");
      } else {
        timer = schedule(this::check, StallCheck.EVERY_SECONDS);
      }
    }

    private void check() {
      if (stalls.isStalled(decoder.messages(), decoder.partBytes())) {
        log.info(
            "closing the connection from {}: no message for too long", channel.remoteAddress());
        channel.close();
      } else {
        timer = schedule(this::check, StallCheck.EVERY_SECONDS);
      }
    }

    private void received(Endpoint from, ByteBuf message) {
      if (self == null) {
        return;
      }
      try {
        if (!heard) {
          heard = true;
          retry(from, usesTls());
          if (!usesTls()) {
            tls.countPlaintext(channel);
          }
        }
        receiver.receive(from, message);
      } catch (RuntimeException e) {
        onFailure.accept(e);
      }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
      if (cause instanceof DecoderException) {
        if (refused) {
          return; // Netty decodes the rest of the malformed stream again when the channel closes
        }
        refused = true;
        log.warn(
            "closing the connection from {}: {}",
            context.channel().remoteAddress(),
            cause.getMessage());
      } else if (!(cause instanceof IOException)) {
        onFailure.accept(cause);
      }
      context.close();
    }
  }

  /** The connection from one shard to one peer, for one class of traffic. Owned by that shard. */
  private final class Peer {
    private final NettyShard shard;
    private final Endpoint endpoint;
    private final Traffic traffic;
    private final SendBudget budget;
    private final MemoryBudget.Account memory;
    private final ArrayDeque<ByteBuf> waiting = new ArrayDeque<>();
    private final Runnable flush = this::flush;
    private int waitingBytes;

    /** Small messages that the next flush will send; null if there are none. */
    private @Nullable ByteBuf batch;

    private @Nullable Channel channel;
    private boolean connecting;
    private int attempts;
    private int failures;

    /**
     * True if the peer became reachable during a connection attempt, which may have been too early.
     */
    private boolean connectAgain;

    private boolean flushScheduled;

    /** Sends the messages that wait for the next one; null if there are none. */
    private @Nullable Timer lateFlush;

    private boolean closed;

    /** True if the last connection to or from the peer had TLS. */
    private boolean hasShownTls;

    /** True if a message was sent since the last call of {@link #closeIfIdle}. */
    private boolean isUsed;

    private final Backoff backoff =
        new Backoff(() -> ThreadLocalRandom.current().nextLong(), 50, 1_000);
    private long notBeforeNanos;

    Peer(NettyShard shard, Endpoint endpoint, Traffic traffic) {
      this.traffic = traffic;
      this.shard = shard;
      this.endpoint = endpoint;
      this.budget = Objects.requireNonNull(unsent.get(traffic));
      this.memory = budget.join(endpoint);
      this.notBeforeNanos = System.nanoTime();
    }

    /**
     * @param mayWait whether the message can wait for the next one
     */
    void send(ByteBuf message, boolean mayWait) {
      isUsed = true;
      Channel open = channel;
      if (open != null && open.isActive()) {
        if (!open.isWritable() || !hasMemory(queuedBytes(open), message)) {
          drop(message);
          return;
        }
        write(open, message);
        planFlush(mayWait);
        return;
      }
      connect();
      if (!connecting
          || waitingBytes + message.readableBytes() > MAX_QUEUED_BYTES
          || !hasMemory(waitingBytes, message)) {
        drop(message);
        return;
      }
      waitingBytes += message.capacity();
      memory.change(message.capacity());
      waiting.add(message);
    }

    private static long queuedBytes(Channel open) {
      return MAX_QUEUED_BYTES - open.bytesBeforeUnwritable();
    }

    /** The last message may exceed the limit, so that a small limit blocks no large message. */
    private boolean hasMemory(long queuedBytes, ByteBuf message) {
      return queuedBytes + message.readableBytes() <= UNCOUNTED_BYTES
          || !(memory.isFull() || memory.isBudgetOverdrawn());
    }

    /** Counts a buffer until the socket has taken it, or the connection is closed. */
    private void enqueue(Channel open, ByteBuf buffer) {
      ChannelPromise written = open.voidPromise();
      if (queuedBytes(open) + buffer.readableBytes() > UNCOUNTED_BYTES) {
        int bytes = buffer.capacity();
        memory.change(bytes);
        written = written.unvoid().addListener(ended -> memory.change(-bytes));
      }
      open.write(buffer, written);
    }

    private void planFlush(boolean mayWait) {
      if (flushScheduled) {
        return;
      }
      if (!mayWait) {
        flushScheduled = true;
        shard.afterCurrentBatch(flush);
      } else if (lateFlush == null) {
        lateFlush = shard.schedule(MAX_WAIT_NANOS, flush);
      }
    }

    private void drop(ByteBuf message) {
      message.release();
      dropped.increment();
    }

    private void write(Channel open, ByteBuf message) {
      if (message.readableBytes() > SMALL_BYTES) {
        writeBatch(open);
        open.write(MessageFrames.header(open.alloc(), message), open.voidPromise());
        enqueue(open, message);
        return;
      }
      ByteBuf pending = batch;
      if (pending == null) {
        pending = open.alloc().ioBuffer(FIRST_BATCH_BYTES);
        batch = pending;
      }
      MessageFrames.writeFrame(pending, message);
      message.release();
      if (pending.readableBytes() >= MAX_BATCH_BYTES) {
        writeBatch(open);
      }
    }

    private void writeBatch(Channel open) {
      ByteBuf pending = batch;
      if (pending != null) {
        batch = null;
        enqueue(open, pending);
      }
    }

    private void flush() {
      flushScheduled = false;
      Timer planned = lateFlush;
      if (planned != null) {
        planned.cancel();
        lateFlush = null;
      }
      Channel open = channel;
      if (open != null) {
        writeBatch(open);
        open.flush();
      }
    }

    private void connect() {
      Identity identity = self;
      if (connecting || closed || identity == null || System.nanoTime() - notBeforeNanos < 0) {
        return;
      }
      connect(identity, identity.tls() != TlsMode.OFF);
    }

    private void connect(Identity identity, boolean withTls) {
      connecting = true;
      Bootstrap bootstrap =
          new Bootstrap()
              .group(shard.loop())
              .resolver(names)
              .channel(Epoll.isAvailable() ? EpollSocketChannel.class : NioSocketChannel.class)
              .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, connectTimeoutMillis())
              .option(ChannelOption.TCP_NODELAY, true)
              .option(ChannelOption.SO_REUSEADDR, true)
              .option(
                  ChannelOption.WRITE_BUFFER_WATER_MARK,
                  new WriteBufferWaterMark(MAX_QUEUED_BYTES / 2, MAX_QUEUED_BYTES))
              .handler(new Outbound());
      if (Epoll.isAvailable()) {
        // Detects a peer that has vanished, because it does not acknowledge data any more.
        bootstrap.option(
            EpollChannelOption.TCP_USER_TIMEOUT,
            traffic == Traffic.CONTROL ? UNACKNOWLEDGED_LIMIT_MILLIS : STALLED_LIMIT_MILLIS);
      }
      // Some attempts use any port, in case these are not available.
      boolean choosesPort = ++attempts % 4 != 0;
      if (choosesPort) {
        bootstrap.localAddress(localPort());
      }
      bootstrap
          .connect(endpoint.host(), endpoint.port())
          .addListener((ChannelFuture future) -> {
            if (choosesPort && !closed && isLocalPortInUse(future.cause())) {
              future.channel().close();
              connect(identity, withTls); // the peer is not at fault, so its messages are kept
            } else if (!future.isSuccess() || closed) {
              failed(future.channel());
            } else if (withTls) {
              shakeHands(future.channel(), identity);
            } else {
              tls.countPlaintext(future.channel());
              connected(future.channel(), identity);
            }
          });
    }

    /** A longer limit hardly delays reconnecting, because TCP resends its SYN meanwhile. */
    private int connectTimeoutMillis() {
      return CONNECT_TIMEOUT_MILLIS << failures;
    }

    private void shakeHands(Channel open, Identity identity) {
      channels.add(open);
      SslHandler encryption = tls.toNodes().newHandler(open.alloc());
      encryption.setHandshakeTimeoutMillis(TimeUnit.SECONDS.toMillis(HELLO_TIMEOUT_SECONDS));
      open.pipeline().addFirst(encryption);
      encryption
          .handshakeFuture()
          .addListener(handshake -> {
            if (closed) {
              failed(open);
            } else if (handshake.isSuccess()) {
              hasShownTls = true;
              connected(open, identity);
            } else {
              handshakeFailed(open, identity, handshake.cause());
            }
          });
    }

    private void handshakeFailed(Channel open, Identity identity, Throwable cause) {
      boolean hasHungUp = cause instanceof IOException && !(cause instanceof SSLException);
      if (hasHungUp && identity.tls() == TlsMode.OPTIONAL && !hasShownTls) {
        open.close();
        connect(identity, false);
        return;
      }
      if (logLimit.permits()) {
        log.warn(
            "cannot connect to {} with TLS: {}",
            endpoint,
            hasHungUp
                ? "it has closed the connection; internode_tls may be off there"
                : TlsHandshake.reason(cause));
      }
      failed(open);
    }

    /** The native transport throws no {@link BindException}. */
    private static boolean isLocalPortInUse(@Nullable Throwable failure) {
      return failure instanceof BindException
          || (failure != null
              && (SystemError.EADDRINUSE.hasCaused(failure)
                  || SystemError.EADDRNOTAVAIL.hasCaused(failure)));
    }

    /** Returns a random port that tells the number of this shard. */
    private int localPort() {
      int first = Math.ceilDiv(FIRST_PORT, shardPorts);
      return ThreadLocalRandom.current().nextInt(first, END_PORT / shardPorts) * shardPorts
          + shard.index();
    }

    private void failed(Channel attempt) {
      connecting = false;
      failures = (failures + 1) % (MAX_CONNECT_DOUBLINGS + 1);
      attempt.close();
      if (connectAgain && !closed) {
        connectAgain = false;
        connect();
      } else {
        lost();
      }
    }

    private void connected(Channel open, Identity identity) {
      connecting = false;
      connectAgain = false;
      failures = 0;
      backoff.reset();
      channels.add(open);
      channel = open;
      open.write(MessageFrames.hello(identity));
      ByteBuf message;
      while ((message = waiting.poll()) != null) {
        write(open, message);
      }
      memory.change(-waitingBytes);
      waitingBytes = 0;
      writeBatch(open);
      open.flush();
    }

    /** Ends the backoff, so that the next message, often an answer, is not dropped. */
    void retry(boolean usesTls) {
      hasShownTls = usesTls;
      backoff.reset();
      notBeforeNanos = System.nanoTime();
      connectAgain = connecting;
    }

    private void lost() {
      channel = null;
      if (batch != null) {
        batch.release();
        batch = null;
      }
      waiting.forEach(this::drop);
      waiting.clear();
      memory.change(-waitingBytes);
      waitingBytes = 0;
      notBeforeNanos = System.nanoTime() + backoff.nextNanos();
    }

    /**
     * Closes the connection if no message was sent since the last call.
     *
     * @return whether it was closed
     */
    boolean closeIfIdle() {
      boolean isIdle = !isUsed && !connecting;
      isUsed = false;
      if (isIdle) {
        close();
        budget.leave(endpoint);
      }
      return isIdle;
    }

    void close() {
      closed = true;
      if (channel != null) {
        channel.close();
      }
      lost();
    }

    private final class Outbound extends ChannelInboundHandlerAdapter {
      @Override
      public void channelRead(ChannelHandlerContext context, Object message) {
        // Peers do not send data on this connection.
        ((ByteBuf) message).release();
      }

      @Override
      public void channelInactive(ChannelHandlerContext context) {
        if (context.channel().equals(channel)) {
          lost();
        }
      }

      @Override
      public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        if (traffic == Traffic.CONTROL && context.channel().equals(channel)) {
          if (logLimit.permits()) {
            log.info("connecting to {} again: {}", endpoint, cause.getMessage());
          }
          disconnect(endpoint);
        }
        context.close();
      }
    }
  }
}
