package io.quorate.client;

import io.netty.channel.Channel;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollEventLoopGroup;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.nio.NioEventLoopGroup;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.util.Objects;
import java.util.concurrent.ThreadFactory;
import org.jspecify.annotations.Nullable;

/**
 * The event loops and sockets of the driver: epoll where it is available, otherwise NIO. The
 * application decides on the version of Netty, so the driver uses only classes that 4.1 and 4.2
 * both have. {@code OtherNettyIT} checks this.
 */
@SuppressWarnings("deprecation") // Netty 4.1 lacks the successors of these event loop groups
final class NettyTransport {
  private static final boolean USES_EPOLL = isEpollUsable();

  private NettyTransport() {}

  /**
   * The application may have excluded epoll, or have it in another version than the rest of Netty.
   */
  private static boolean isEpollUsable() {
    try {
      return Objects.equals(version(Channel.class), version(Epoll.class)) && Epoll.isAvailable();
    } catch (NoClassDefFoundError e) {
      return false;
    }
  }

  private static @Nullable String version(Class<?> part) {
    return part.getPackage().getImplementationVersion();
  }

  static EventLoopGroup loops(int threads, ThreadFactory factory) {
    if (!USES_EPOLL && System.getProperty("os.name", "").equals("Linux")) {
      DriverLog.fallback("using NIO, because Netty's epoll is missing or cannot be loaded");
    }
    return USES_EPOLL ? WithEpoll.loops(threads, factory) : new NioEventLoopGroup(threads, factory);
  }

  static Class<? extends Channel> sockets() {
    return USES_EPOLL ? EpollSocketChannel.class : NioSocketChannel.class;
  }

  /** A class of its own, so that the JVM needs the classes of epoll only if they are used. */
  private static final class WithEpoll {
    static EventLoopGroup loops(int threads, ThreadFactory factory) {
      return new EpollEventLoopGroup(threads, factory);
    }
  }
}
