package io.quorate.client;

import io.netty.util.concurrent.DefaultThreadFactory;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Looks up the current addresses of the contact points. A lookup waits for a DNS server, so it has
 * a thread of its own. Safe for concurrent use.
 */
final class ContactLookup {
  private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final ThreadFactory threads = new DefaultThreadFactory("quorate-client-dns", true);
  private final List<InetSocketAddress> contactPoints;
  private final AtomicBoolean isRunning = new AtomicBoolean();

  /** The time from which the next lookup may begin. */
  private volatile long nextNanos = System.nanoTime();

  ContactLookup(List<InetSocketAddress> contactPoints) {
    this.contactPoints = contactPoints;
  }

  /**
   * Begins a lookup, unless another one is running or ended less than a second ago.
   *
   * @param receiver receives each address, on the thread of the lookup
   */
  void begin(Consumer<InetSocketAddress> receiver) {
    if (System.nanoTime() - nextNanos >= 0 && isRunning.compareAndSet(false, true)) {
      threads.newThread(() -> run(receiver)).start();
    }
  }

  private void run(Consumer<InetSocketAddress> receiver) {
    try {
      for (InetSocketAddress contact : contactPoints) {
        lookUp(contact).forEach(receiver);
      }
    } finally {
      nextNanos = System.nanoTime() + PAUSE_NANOS;
      isRunning.set(false);
    }
  }

  /** Returns all present addresses of a contact point. Blocks. */
  static List<InetSocketAddress> lookUp(InetSocketAddress contact) {
    try {
      return Stream.of(InetAddress.getAllByName(contact.getHostString()))
          .map(address -> new InetSocketAddress(address, contact.getPort()))
          .toList();
    } catch (UnknownHostException e) {
      // The name may exist again at the next lookup, when its container has started.
      return List.of();
    }
  }
}
