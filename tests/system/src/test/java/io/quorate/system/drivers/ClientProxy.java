package io.quorate.system.drivers;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;

/** The network between the clients and one node. Safe for concurrent use. */
public final class ClientProxy implements AutoCloseable {
  public static final int PORT = 9043;

  /** The state of the network. */
  public enum Passage {
    OPEN,
    /** One answer in ten is lost, and its connection breaks. */
    LOSSY,
    /** The bytes arrive after the cut, as with TCP, even if their sender has given up. */
    CUT
  }

  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private final List<InetSocketAddress> nodes;
  private final AtomicInteger accepted = new AtomicInteger();
  private volatile int forgotten;
  private volatile Passage passage = Passage.OPEN;

  public ClientProxy(InetSocketAddress node) throws IOException {
    this(node.getAddress(), List.of(node));
  }

  /** A TCP load balancer, which gives its connections to the nodes in turn. */
  ClientProxy(InetAddress own, List<InetSocketAddress> nodes) throws IOException {
    this.nodes = nodes;
    ServerSocket listener = new ServerSocket(PORT, 0, own);
    threads.submit(() -> {
      try (listener) {
        while (true) {
          Socket client = listener.accept();
          threads.execute(() -> serve(client));
        }
      }
    });
  }

  public void set(Passage next) {
    passage = next;
  }

  /**
   * Drops all further bytes of the present connections without closing them, as a firewall does.
   */
  void forgetConnections() {
    forgotten = accepted.get();
  }

  boolean hasNewConnection() {
    return accepted.get() > forgotten;
  }

  private void serve(Socket client) {
    int number = accepted.getAndIncrement();
    InetSocketAddress node = nodes.get(number % nodes.size());
    try (client;
        Socket server = new Socket(node.getAddress(), node.getPort())) {
      threads.execute(() -> forward(server, client, true, number));
      forward(client, server, false, number);
    } catch (IOException ended) {
      // The node is down, and the client sees its connection close.
    }
  }

  private void forward(Socket from, Socket to, boolean isAnswer, int number) {
    byte[] buffer = new byte[64 << 10];
    try (to) {
      to.setTcpNoDelay(true);
      InputStream in = from.getInputStream();
      for (int length = in.read(buffer); length >= 0; length = in.read(buffer)) {
        while (passage == Passage.CUT) {
          Thread.sleep(20);
        }
        if (isAnswer && passage == Passage.LOSSY && ThreadLocalRandom.current().nextInt(10) == 0) {
          return;
        }
        if (number >= forgotten) {
          to.getOutputStream().write(buffer, 0, length);
        }
      }
    } catch (IOException | InterruptedException ended) {
      // The other end sees its connection close.
    }
  }

  /** An interrupt closes the socket on which a virtual thread waits. */
  @Override
  public void close() {
    threads.shutdownNow();
  }
}
