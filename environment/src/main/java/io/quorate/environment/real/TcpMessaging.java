package io.quorate.environment.real;

import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.DecoderException;
import io.quorate.environment.Clock;
import io.quorate.environment.Endpoint;
import io.quorate.environment.Hello;
import io.quorate.environment.LogLimit;
import io.quorate.environment.MemoryBudget;
import io.quorate.environment.Messaging;
import io.quorate.environment.NodeAddress;
import io.quorate.environment.ProcessLimits;
import io.quorate.environment.TlsMode;
import io.quorate.environment.connections.AddressBook;
import io.quorate.environment.connections.Heartbeats;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Messages over TCP. Each shard opens an {@link OutboundConnection} for each peer and each class of
 * traffic that it sends. {@link MessageFrames} describes the format, and {@link AddressBook}
 * decides who may connect. Safe for use from every shard.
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

  static final int HELLO_TIMEOUT_SECONDS = 10;

  /** A connection on which no message was sent for this long is closed. */
  static final int IDLE_SECONDS = 300;

  /** The largest number of peers per shard, far more than a cluster has nodes. */
  private static final int MAX_PEERS = 4_096;

  /** The largest number of connections per shard and direction: one for each peer and class. */
  static final int MAX_CONNECTIONS = MAX_PEERS * Traffic.values().length;

  /**
   * The time after which the kernel gives up a control connection whose bytes are not acknowledged.
   * It is sooner than {@link Heartbeats}.
   */
  private static final int UNACKNOWLEDGED_LIMIT_MILLIS = 3_000;

  /** The same for connections with rows, which a congested link may stall for seconds. */
  private static final int STALLED_LIMIT_MILLIS = 30_000;

  /** Nodes with up to this many shards agree on {@link #shardPorts}. */
  private static final int LEAST_SHARD_PORTS = 64;

  /** The ports from 32,768 to 60,927: those that Linux, too, uses for outgoing connections. */
  private static final int FIRST_PORT = 32_768;

  private static final int END_PORT = 60_928;

  private final MultiThreadIoEventLoopGroup acceptor;
  private final MultiThreadIoEventLoopGroup loops;
  private final List<NettyShard> shards;
  final ChannelGroup channels;
  private final HostNames names;
  final NettyTls tls;
  private final int maxInbound;
  private final Consumer<Throwable> onFailure;
  final LogLimit logLimit;

  /** The connections that each shard has opened, by endpoint. Used by their shard only. */
  private final List<Map<Endpoint, List<OutboundConnection>>> outboundByShard = new ArrayList<>();

  /** The connections that each shard has received, oldest first. Used by their shard only. */
  private final List<Set<Inbound>> inboundByShard = new ArrayList<>();

  private final LongAdder dropped = new LongAdder();

  /** The memory for messages in transit. One connection gets at most half: one whole message. */
  private final MemoryBudget unfinished;

  private final Map<Traffic, SendBudget> unsent = new EnumMap<>(Traffic.class);

  /** The distance between two local ports of one shard. */
  private final int shardPorts;

  private volatile @Nullable Started started;
  private volatile @Nullable Channel server;

  /** The parts that exist between the start and the stop. */
  record Started(Identity identity, AddressBook book) {}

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
      outboundByShard.add(new HashMap<>());
      inboundByShard.add(new LinkedHashSet<>());
    }
  }

  @Override
  public void start(Identity identity, Receiver receiver) throws IOException {
    Started starting = new Started(identity, new AddressBook(identity, new BookEvents()));
    started = starting;
    ChannelInitializer<Channel> protocol =
        new ChannelInitializer<>() {
          @Override
          protected void initChannel(Channel channel) {
            channels.add(channel);
            Inbound inbound = new Inbound(channel, starting, receiver);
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
    shards.forEach(shard -> shard.schedule(Heartbeats.TICK_NANOS, () -> tick(shard)));
  }

  private void tick(NettyShard shard) {
    if (started != null) {
      outboundOf(shard).values().forEach(toPeer -> toPeer.removeIf(OutboundConnection::tick));
      outboundOf(shard).values().removeIf(List::isEmpty);
      List.copyOf(inboundByShard.get(shard.index())).forEach(Inbound::tick);
      shard.schedule(Heartbeats.TICK_NANOS, () -> tick(shard));
    }
  }

  private Map<Endpoint, List<OutboundConnection>> outboundOf(NettyShard shard) {
    return outboundByShard.get(shard.index());
  }

  private List<OutboundConnection> outboundTo(Endpoint peer, NettyShard shard) {
    return outboundOf(shard).getOrDefault(peer, List.of());
  }

  private Stream<OutboundConnection> allOutbound(NettyShard shard) {
    return outboundOf(shard).values().stream().flatMap(List::stream);
  }

  @Override
  public void send(NodeAddress to, Traffic traffic, ByteBuf message) {
    send(to, traffic, message, false);
  }

  @Override
  public void sendLater(NodeAddress to, ByteBuf message) {
    send(to, Traffic.REQUESTS, message, true);
  }

  private void send(NodeAddress to, Traffic traffic, ByteBuf message, boolean mayWait) {
    NettyShard shard = NettyShard.running();
    if (shard == null || shard.index() >= shards.size() || shards.get(shard.index()) != shard) {
      message.release();
      throw new IllegalStateException("messages must be sent from a shard");
    }
    List<OutboundConnection> toPeer = outboundTo(to.endpoint(), shard);
    for (int i = 0; i < toPeer.size(); i++) {
      if (toPeer.get(i).carries(to, traffic)) {
        toPeer.get(i).send(message, mayWait);
        return;
      }
    }
    Started now = started;
    if (now == null || allOutbound(shard).count() >= MAX_CONNECTIONS) {
      message.release();
      countDropped();
    } else {
      add(now, shard, to, traffic).send(message, mayWait);
    }
  }

  private OutboundConnection add(Started now, NettyShard shard, NodeAddress to, Traffic traffic) {
    OutboundConnection added = new OutboundConnection(this, now, shard, to, traffic);
    outboundOf(shard).computeIfAbsent(to.endpoint(), _ -> new ArrayList<>()).add(added);
    return added;
  }

  @Override
  public long dropped() {
    return dropped.sum();
  }

  @Override
  public void stop() {
    started = null;
    Channel listening = server;
    if (listening != null) {
      listening.close();
    }
    onEachShard(shard -> allOutbound(shard).forEach(OutboundConnection::close));
  }

  private void onEachShard(Consumer<NettyShard> task) {
    shards.forEach(shard -> shard.execute(() -> task.accept(shard)));
  }

  /**
   * Ends the backoff for a node that has opened a connection, because it is reachable again. Each
   * shard is told before it sees the first message of the node.
   */
  private void retry(Endpoint peer, boolean usesTls) {
    for (NettyShard shard : shards) {
      shard.dispatch(() -> outboundTo(peer, shard).forEach(each -> each.retry(usesTls)));
    }
  }

  private final class BookEvents implements AddressBook.Listener {
    @Override
    public void found(UUID hostId) {
      onEachShard(shard ->
          allOutbound(shard)
              .filter(each -> hostId.equals(each.to.hostId()))
              .forEach(OutboundConnection::followPeer));
    }

    @Override
    public void probe(NodeAddress node, Runnable ended) {
      NettyShard first = shards.getFirst();
      first.execute(() -> {
        Started now = started;
        if (now != null) {
          add(now, first, node, Traffic.CONTROL).probe(ended);
        }
      });
    }
  }

  // ---- for OutboundConnection ----

  SendBudget budgetOf(Traffic traffic) {
    return Objects.requireNonNull(unsent.get(traffic));
  }

  void countDropped() {
    dropped.increment();
  }

  Bootstrap bootstrap(NettyShard shard, Traffic traffic) {
    Bootstrap bootstrap =
        new Bootstrap()
            .group(shard.loop())
            .resolver(names)
            .channel(Epoll.isAvailable() ? EpollSocketChannel.class : NioSocketChannel.class)
            .option(ChannelOption.TCP_NODELAY, true)
            .option(ChannelOption.SO_REUSEADDR, true)
            .option(
                ChannelOption.WRITE_BUFFER_WATER_MARK,
                new WriteBufferWaterMark(MAX_QUEUED_BYTES / 2, MAX_QUEUED_BYTES));
    if (Epoll.isAvailable()) {
      // Detects a peer that has vanished, because it does not acknowledge data any more.
      bootstrap.option(
          EpollChannelOption.TCP_USER_TIMEOUT,
          traffic == Traffic.CONTROL ? UNACKNOWLEDGED_LIMIT_MILLIS : STALLED_LIMIT_MILLIS);
    }
    return bootstrap;
  }

  /** Returns a random port that tells the number of a shard. */
  int localPort(NettyShard shard) {
    int first = Math.ceilDiv(FIRST_PORT, shardPorts);
    return ThreadLocalRandom.current().nextInt(first, END_PORT / shardPorts) * shardPorts
        + shard.index();
  }

  /** Returns whether this node accepts connections at the IP address of a local socket. */
  boolean listensAt(@Nullable SocketAddress local) {
    Channel listening = server;
    return listening != null
        && listening.localAddress() instanceof InetSocketAddress bound
        && (bound.getAddress().isAnyLocalAddress()
            || HostNames.ipOf(bound).equals(HostNames.ipOf(local)));
  }

  /**
   * Closes the other connections to a peer whose control connection the kernel has given up. They
   * would take longer to notice a failure of the network.
   */
  void disconnect(NodeAddress peer) {
    onEachShard(shard ->
        outboundTo(peer.endpoint(), shard).stream()
            .filter(each -> each.traffic != Traffic.CONTROL && each.to.equals(peer))
            .forEach(OutboundConnection::disconnect));
  }

  // ---- received connections ----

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
    private final Identity identity;
    private final AddressBook book;
    private final Receiver receiver;
    private final StallCheck stalls = new StallCheck();
    private @Nullable TlsHandshake handshake;

    /** The IDs of the peer once it is accepted. */
    private @Nullable Hello peer;

    /** True if any bytes have arrived since the last acknowledgement. */
    private boolean hasRead;

    private boolean refused;

    /** The next check of this connection; null before the first is scheduled. */
    private @Nullable Future<?> timer;

    Inbound(Channel channel, Started started, Receiver receiver) {
      this.channel = channel;
      this.identity = started.identity();
      this.book = started.book();
      this.siblings = inboundByShard.get(NettyShard.of(channel, shards).index());
      this.decoder =
          new MessageFrames.Decoder(
              identity.cluster(), unfinished.open(), this::accepts, this::received);
      this.receiver = receiver;
    }

    /** Returns the handlers that come before the decoder. */
    ChannelHandler[] offerTls() {
      handshake = new TlsHandshake(tls::fromNodes, this::refuse);
      return identity.tls() == TlsMode.REQUIRED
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
          refuse(
              "it does not use TLS, and internode_tls is required here. Give all nodes the"
                  + " same value");
        }
      }
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
      if (siblings.size() >= maxInbound) {
        Inbound replaced = leastUseful();
        replaced.refuse(
            "too many connections from other nodes. A node reconnects by itself. If this"
                + " repeats, block other programs from the internode port");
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
        log.warn(
            "closing the connection from {}: {}. If it is a node of this cluster, compare the settings of both nodes",
            channel.remoteAddress(),
            reason);
      }
      siblings.remove(this);
      channel.close();
    }

    private void checkHello() {
      if (decoder.from() == null) {
        refuse(
            "it has not introduced itself as a node within "
                + HELLO_TIMEOUT_SECONDS
                + " s. Check that no client or health check uses the internode port");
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

    /** A refused peer closes the connection itself. A reset could destroy the answer. */
    private boolean accepts(Endpoint advertised, Hello hello, String ip) {
      String source = HostNames.ipOf(channel.remoteAddress());
      // Behind NAT, the peer's own IP address leads elsewhere.
      boolean isDirect = !ip.isEmpty() && ip.equals(source);
      Hello.Outcome outcome =
          book.answer(hello, isDirect ? new Endpoint(ip, advertised.port()) : advertised, source);
      write(new MessageFrames.Answer(outcome, Hello.of(identity, hello.sender())).encode());
      if (outcome != Hello.Outcome.ACCEPTED) {
        return false;
      }
      peer = hello;
      retry(advertised, usesTls());
      if (!usesTls()) {
        tls.countPlaintext(channel);
      }
      return true;
    }

    private void write(ByteBuf bytes) {
      channel.writeAndFlush(bytes, channel.voidPromise());
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
      hasRead = true;
    }

    void tick() {
      if (peer != null && !book.isCurrent(peer)) {
        channel.close();
      } else if (peer != null && hasRead && channel.isWritable()) {
        hasRead = false;
        write(MessageFrames.acknowledgement());
      }
    }

    private void received(NodeAddress from, ByteBuf message) {
      if (started == null) {
        return;
      }
      try {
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
            "closing the connection from {}: {}. If it is a node of this cluster, check its version and internode_tls",
            context.channel().remoteAddress(),
            cause.getMessage());
      } else if (!(cause instanceof IOException)) {
        onFailure.accept(cause);
      }
      context.close();
    }
  }
}
