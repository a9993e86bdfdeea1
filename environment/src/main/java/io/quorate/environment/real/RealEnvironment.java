package io.quorate.environment.real;

import io.netty.channel.EventLoop;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.GlobalEventExecutor;
import io.quorate.environment.Clock;
import io.quorate.environment.Environment;
import io.quorate.environment.Invariant;
import io.quorate.environment.ProcessLimits;
import io.quorate.environment.Randomness;
import io.quorate.environment.Shards;
import java.net.InetAddress;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** The threads, sockets and files of a real process. Safe for concurrent use. */
public final class RealEnvironment implements AutoCloseable {
  private static final long SHUTDOWN_SECONDS = 5;

  /** Threads that look up host names. */
  private static final int LOOKUP_THREADS = 4;

  private final MultiThreadIoEventLoopGroup acceptor;

  /** All ports and connections. One that is added after the end is closed at once. */
  private final ChannelGroup channels = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE, true);

  private final MultiThreadIoEventLoopGroup loops;
  private final ThreadedBackground background;
  private final Environment environment;
  private volatile boolean closing;

  /**
   * Starts the event loops.
   *
   * @param shardCount the number of event loops, at least 1; usually one per core
   * @param onFailure receives the exceptions of tasks, and decides whether the node can continue
   */
  public RealEnvironment(int shardCount, Consumer<Throwable> onFailure) {
    Runtime runtime = Runtime.getRuntime();
    this(
        new ProcessLimits(runtime.maxMemory(), runtime.availableProcessors(), shardCount),
        onFailure);
  }

  RealEnvironment(ProcessLimits limits, Consumer<Throwable> onFailure) {
    IoHandlerFactory io =
        Epoll.isAvailable() ? EpollIoHandler.newFactory() : NioIoHandler.newFactory();
    loops =
        new MultiThreadIoEventLoopGroup(
            limits.shards(), new DefaultThreadFactory("shard", true), io);
    acceptor = new MultiThreadIoEventLoopGroup(1, new DefaultThreadFactory("accept", true), io);
    watch(loops, "shard", onFailure);
    watch(acceptor, "accept", onFailure);
    List<NettyShard> shards = new ArrayList<>();
    for (EventExecutor loop : loops) {
      shards.add(new NettyShard(shards.size(), (EventLoop) loop, limits.shardScale(), onFailure));
    }
    Clock clock = new SystemClock();
    Shards all = new Shards(shards, clock, NettyShard::running);
    background = new ThreadedBackground(limits.poolThreads(), onFailure);
    List<Executor> lookups =
        Stream.generate(() -> background.serial("dns")).limit(LOOKUP_THREADS).toList();
    HostNames names = new HostNames(lookups, InetAddress::getByName);
    NettyTls tls = new NettyTls();
    environment =
        new Environment(
            clock,
            all,
            background,
            new TcpMessaging(
                acceptor,
                loops,
                shards,
                channels,
                names,
                tls,
                clock,
                TcpMessaging.MAX_CONNECTIONS,
                limits,
                onFailure),
            new TcpNetwork(acceptor, loops, shards, channels, tls, clock, onFailure),
            new NioFileSystem(),
            new SystemRandomness());
  }

  /**
   * Reports an event loop that has ended unexpectedly. Netty ends a loop when polling its sockets
   * throws an exception. Without this check, the node would seem alive while the connections and
   * the data of the loop are unavailable.
   */
  private void watch(
      MultiThreadIoEventLoopGroup group, String name, Consumer<Throwable> onFailure) {
    for (EventExecutor loop : group) {
      loop.terminationFuture()
          .addListener(ended -> {
            if (!closing) {
              onFailure.accept(
                  new Invariant.Broken("an event loop has ended unexpectedly: " + name));
            }
          });
    }
  }

  public Environment environment() {
    return environment;
  }

  /** Ends all threads. Queued tasks may not run. */
  @Override
  public void close() {
    closing = true;
    background.stop();
    // Event loops that end do not always close their connections, and the peers would go on to
    // send.
    channels.close().awaitUninterruptibly(SHUTDOWN_SECONDS, TimeUnit.SECONDS);
    end(acceptor);
    end(loops);
  }

  private static void end(MultiThreadIoEventLoopGroup group) {
    group
        .shutdownGracefully(0, SHUTDOWN_SECONDS, TimeUnit.SECONDS)
        .awaitUninterruptibly(SHUTDOWN_SECONDS, TimeUnit.SECONDS);
  }

  private static final class SystemClock implements Clock {
    @Override
    public long nanos() {
      return System.nanoTime();
    }

    @Override
    public long wallMicros() {
      Instant now = Instant.now();
      return now.getEpochSecond() * 1_000_000 + now.getNano() / 1_000;
    }

    /** Every request calls this, and {@code currentTimeMillis} is cheaper than {@code Instant}. */
    @Override
    public long wallSeconds() {
      return Math.floorDiv(System.currentTimeMillis(), 1_000L);
    }
  }

  private static final class SystemRandomness implements Randomness {
    @Override
    public long nextLong() {
      return ThreadLocalRandom.current().nextLong();
    }

    @Override
    public byte[] secretBytes(int count) {
      byte[] bytes = new byte[count];
      new SecureRandom().nextBytes(bytes);
      return bytes;
    }

    @Override
    public UUID nextUuid() {
      return UUID.randomUUID();
    }
  }
}
