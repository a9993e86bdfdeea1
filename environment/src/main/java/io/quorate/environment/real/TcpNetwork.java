package io.quorate.environment.real;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.ServerChannel;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.socket.nio.NioChannelOption;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.quorate.environment.Bucket;
import io.quorate.environment.Clock;
import io.quorate.environment.Endpoint;
import io.quorate.environment.LogLimit;
import io.quorate.environment.Network;
import io.quorate.environment.ObjectStore;
import io.quorate.environment.Shard;
import io.quorate.environment.Tls;
import io.quorate.environment.TlsSession;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import jdk.net.ExtendedSocketOptions;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Byte streams over TCP. Safe for concurrent use. Each connection belongs to its shard. */
final class TcpNetwork implements Network {
  private static final Logger log = LoggerFactory.getLogger(TcpNetwork.class);

  /** A channel is writable again only when everything has been sent. */
  private static final WriteBufferWaterMark WATER_MARK = new WriteBufferWaterMark(1, 16 << 10);

  /** The time in which a peer must read the last bytes before its connection is closed. */
  private static final long CLOSE_SECONDS = 10;

  /**
   * The idle time before a TCP keepalive, and the time between two. In CQL, only clients can send
   * heartbeats. Firewalls and load balancers forget a connection after a minute or more.
   */
  private static final int KEEPALIVE_SECONDS = 20;

  /** A client that answers none of so many keepalives is gone. */
  private static final int KEEPALIVE_COUNT = 5;

  private final MultiThreadIoEventLoopGroup acceptor;
  private final MultiThreadIoEventLoopGroup loops;
  private final List<NettyShard> shards;
  private final ChannelGroup channels;
  private final NettyTls tls;
  private final LogLimit logLimit;
  private final Consumer<Throwable> onFailure;

  /**
   * @param channels gets all ports and connections
   */
  TcpNetwork(
      MultiThreadIoEventLoopGroup acceptor,
      MultiThreadIoEventLoopGroup loops,
      List<NettyShard> shards,
      ChannelGroup channels,
      NettyTls tls,
      Clock clock,
      Consumer<Throwable> onFailure) {
    this.acceptor = acceptor;
    this.loops = loops;
    this.shards = shards;
    this.channels = channels;
    this.tls = tls;
    this.logLimit = new LogLimit(clock);
    this.onFailure = onFailure;
  }

  @Override
  public Tls tls() {
    return tls;
  }

  @Override
  public Listener listen(Endpoint endpoint, Function<Connection, Handler> protocol)
      throws IOException {
    return listen(endpoint, false, protocol);
  }

  @Override
  public Listener listenWithTls(Endpoint endpoint, Function<Connection, Handler> protocol)
      throws IOException {
    return listen(endpoint, true, protocol);
  }

  private Listener listen(
      Endpoint endpoint, boolean offersTls, Function<Connection, Handler> protocol)
      throws IOException {
    ServerBootstrap bootstrap =
        new ServerBootstrap()
            .group(acceptor, loops)
            .channel(serverChannel())
            .option(ChannelOption.SO_REUSEADDR, true)
            .childOption(ChannelOption.TCP_NODELAY, true)
            .childOption(ChannelOption.SO_KEEPALIVE, true)
            .childOption(ChannelOption.WRITE_BUFFER_WATER_MARK, WATER_MARK)
            .childHandler(
                new ChannelInitializer<Channel>() {
                  @Override
                  protected void initChannel(Channel channel) {
                    channels.add(channel);
                    TlsHandshake handshake = offersTls ? offerTls(channel) : null;
                    channel
                        .pipeline()
                        .addLast(
                            new ProtocolAdapter(
                                NettyShard.of(channel, shards), handshake, protocol));
                  }
                });
    setKeepalive(bootstrap);
    Channel channel = bind(bootstrap, endpoint);
    channels.add(channel);
    return new Listener() {
      @Override
      public int port() {
        return ((InetSocketAddress) channel.localAddress()).getPort();
      }

      @Override
      public void close() {
        channel.close();
      }
    };
  }

  private static void setKeepalive(ServerBootstrap bootstrap) {
    if (Epoll.isAvailable()) {
      bootstrap
          .childOption(EpollChannelOption.TCP_KEEPIDLE, KEEPALIVE_SECONDS)
          .childOption(EpollChannelOption.TCP_KEEPINTVL, KEEPALIVE_SECONDS)
          .childOption(EpollChannelOption.TCP_KEEPCNT, KEEPALIVE_COUNT);
    } else {
      bootstrap
          .childOption(NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPIDLE), KEEPALIVE_SECONDS)
          .childOption(
              NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPINTERVAL), KEEPALIVE_SECONDS)
          .childOption(NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPCOUNT), KEEPALIVE_COUNT);
    }
  }

  private TlsHandshake offerTls(Channel channel) {
    SocketAddress client = channel.remoteAddress();
    TlsHandshake handshake =
        new TlsHandshake(
            tls::fromClients,
            reason -> {
              if (logLimit.permits()) {
                log.warn(
                    "closing the connection of client {}: {}. Check the TLS settings of that client",
                    client,
                    reason);
              }
            });
    channel.pipeline().addLast(handshake);
    return handshake;
  }

  @Override
  public InetAddress lookUp(String host) throws IOException {
    return InetAddress.getByName(host);
  }

  static Class<? extends ServerChannel> serverChannel() {
    return Epoll.isAvailable() ? EpollServerSocketChannel.class : NioServerSocketChannel.class;
  }

  /** Binds and waits for the result. Called when the node opens a port, which is rare. */
  static Channel bind(ServerBootstrap bootstrap, Endpoint endpoint) throws IOException {
    ChannelFuture bound = bootstrap.bind(endpoint.host(), endpoint.port()).awaitUninterruptibly();
    if (!bound.isSuccess()) {
      Throwable cause = bound.cause();
      throw new IOException(
          "cannot listen on " + endpoint + ": " + (cause == null ? "" : cause.getMessage()), cause);
    }
    return bound.channel();
  }

  /** Translates between Netty's channel and a {@link Handler} with its {@link Connection}. */
  private final class ProtocolAdapter extends ChannelInboundHandlerAdapter implements Connection {
    private final NettyShard shard;
    private final @Nullable TlsHandshake handshake;
    private final Function<Connection, Handler> protocol;
    private @Nullable Handler handler;
    private @Nullable Channel channel;
    private boolean flushScheduled;
    private final Runnable flush = this::flush;

    ProtocolAdapter(
        NettyShard shard,
        @Nullable TlsHandshake handshake,
        Function<Connection, Handler> protocol) {
      this.shard = shard;
      this.handshake = handshake;
      this.protocol = protocol;
    }

    private Channel open() {
      Channel current = channel;
      if (current == null) {
        throw new IllegalStateException("not connected yet");
      }
      return current;
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
      channel = context.channel();
      handler = protocol.apply(this);
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
      ByteBuf bytes = (ByteBuf) message;
      try {
        if (handler != null) {
          handler.received(bytes);
        }
      } finally {
        bytes.release();
      }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
      Handler ended = handler;
      handler = null;
      if (ended != null) {
        ended.closed();
      }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
      // A reset by the peer is normal. Any other exception is a bug.
      if (!(cause instanceof IOException)) {
        onFailure.accept(cause);
      }
      context.close();
    }

    @Override
    public Shard shard() {
      return shard;
    }

    @Override
    public InetSocketAddress remote() {
      return (InetSocketAddress) open().remoteAddress();
    }

    @Override
    public @Nullable TlsSession tls() {
      return handshake == null ? null : handshake.session();
    }

    @Override
    public void write(ByteBuf bytes) {
      Channel current = open();
      current.write(bytes, current.voidPromise());
      if (!flushScheduled) {
        flushScheduled = true;
        shard.afterCurrentBatch(flush);
      }
    }

    private void flush() {
      flushScheduled = false;
      Channel current = open();
      current.flush();
      if (!current.isWritable() && handler != null) {
        ChannelOutboundBuffer queue = current.unsafe().outboundBuffer();
        handler.unsent(queue == null ? 0 : queue.totalPendingWriteBytes());
      }
    }

    /** Also called for bytes that the next flush will send. Only the end of the backlog matters. */
    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
      if (context.channel().isWritable() && handler != null) {
        handler.unsent(0);
      }
    }

    @Override
    public void setReading(boolean reading) {
      open().config().setAutoRead(reading);
    }

    @Override
    public void close() {
      Channel current = open();
      if (handshake != null && handshake.isInProgress()) {
        TlsHandshake.abort(current);
        return;
      }
      ChannelFuture sent =
          current.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
      if (!sent.isDone()) {
        // A peer that reads nothing must not keep the connection and the memory of unsent data.
        current.eventLoop().schedule(() -> current.close(), CLOSE_SECONDS, TimeUnit.SECONDS);
      }
    }
  }

  @Override
  public ObjectStore bucket(Bucket address) {
    return new S3Store(address, Duration.ofSeconds(30));
  }
}
