package io.quorate.lab.cluster;

import io.quorate.environment.Endpoint;
import io.quorate.node.config.NodeConfig;
import io.quorate.tools.cli.CommandFailed;
import io.quorate.tools.cluster.NodeDirectory;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The network in front of one node of a local cluster. The node {@linkplain
 * NodeDirectory#leavePortToProxy advertises} the port of its proxy, so all messages from other
 * nodes pass through it. This needs neither root nor a switch in the node. Clients connect to the
 * node directly.
 *
 * <p>A connection between nodes carries messages in one direction, and names its sender in the
 * first bytes. While either end is cut off, the proxy holds the bytes back, as TCP does. Behind a
 * {@link Bottleneck} it reads slowly, so the queues of the sender fill up.
 *
 * <p>Safe for concurrent use.
 */
public final class FaultProxy implements AutoCloseable {
  /** The state of the network of a node. */
  public enum Link {
    HEALTHY,
    SLOW,
    CUT
  }

  /** Bytes that arrive during a delay wait for the next one, so a message takes up to two. */
  private static final Duration DELAY = Duration.ofMillis(100);

  private static final Duration CUT_POLL = Duration.ofMillis(100);
  private static final int BUFFER_BYTES = 64 << 10;

  /**
   * The receive buffer before a bottleneck, so that the bytes wait at the sender. All connections
   * begin with it, because TCP cannot take back a window that it has offered.
   */
  private static final int SMALL_SOCKET_BYTES = 16 << 10;

  private static final int LARGE_SOCKET_BYTES = 1 << 20;
  private static final int MAGIC_AND_VERSION_BYTES = 5;

  private final ServerSocket listener;
  private final InetSocketAddress target;
  private final String name;
  private final Function<String, Link> linkOfNode;
  private final Function<String, @Nullable Bottleneck> bottleneckOfSender;
  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();

  /**
   * @param linkOfNode returns the present state of a node, which {@link Endpoint#brief} names
   */
  public FaultProxy(NodeConfig node, Function<String, Link> linkOfNode) {
    this(node, linkOfNode, _ -> null);
  }

  /**
   * @param bottleneckOfSender returns the link from a node with this name; null if its rate has no
   *     limit
   */
  public FaultProxy(
      NodeConfig node,
      Function<String, Link> linkOfNode,
      Function<String, @Nullable Bottleneck> bottleneckOfSender) {
    this.bottleneckOfSender = bottleneckOfSender;
    this.name = node.internode().brief();
    this.target =
        new InetSocketAddress(node.addresses().listen(), node.addresses().internodePort());
    this.linkOfNode = linkOfNode;
    try {
      this.listener =
          new ServerSocket(
              node.addresses().broadcastPort(),
              0,
              InetAddress.getByName(node.addresses().listen()));
      listener.setReceiveBufferSize(SMALL_SOCKET_BYTES);
    } catch (IOException e) {
      throw new CommandFailed(
          "cannot listen at " + name + " (" + e.getMessage() + "); choose another --address", e);
    }
    threads.execute(this::accept);
  }

  private void accept() {
    try (listener) {
      while (true) {
        Socket sender = listener.accept();
        threads.execute(() -> forward(sender));
      }
    } catch (IOException | RejectedExecutionException e) {
      if (!threads.isShutdown()) {
        throw new IllegalStateException("the proxy at " + name + " has failed", e);
      }
    }
  }

  private void forward(Socket sender) {
    try (sender;
        Socket receiver = new Socket()) {
      sender.setTcpNoDelay(true);
      receiver.setTcpNoDelay(true);
      receiver.connect(target);
      Thread.startVirtualThread(() -> forwardAcknowledgements(receiver, sender));
      DataInputStream in = new DataInputStream(sender.getInputStream());
      OutputStream out = receiver.getOutputStream();
      out.write(in.readNBytes(MAGIC_AND_VERSION_BYTES));
      forwardText(in, out); // the name of the cluster
      String senderHost = forwardText(in, out);
      int senderPort = in.readUnsignedShort();
      new DataOutputStream(out).writeShort(senderPort);
      String senderName = new Endpoint(senderHost, senderPort).brief();
      Bottleneck bottleneck = bottleneckOfSender.apply(senderName);
      if (bottleneck == null) {
        sender.setReceiveBufferSize(LARGE_SOCKET_BYTES);
      }
      byte[] buffer = new byte[bottleneck == null ? BUFFER_BYTES : Bottleneck.PACKET_BYTES];
      for (int length = in.read(buffer); length >= 0; length = in.read(buffer)) {
        while (isEitherEnd(Link.CUT, senderName) && !sender.isClosed()) {
          Thread.sleep(CUT_POLL);
        }
        if (isEitherEnd(Link.SLOW, senderName)) {
          Thread.sleep(DELAY);
        }
        if (bottleneck != null) {
          bottleneck.carry(length);
        }
        out.write(buffer, 0, length);
      }
    } catch (IOException | InterruptedException ended) {
      // A node was killed, or the proxy is closed. The other node sees its connection close.
    }
  }

  private boolean isEitherEnd(Link link, String senderName) {
    return linkOfNode.apply(name) == link || linkOfNode.apply(senderName) == link;
  }

  private static String forwardText(DataInputStream in, OutputStream out) throws IOException {
    byte[] text = in.readNBytes(in.readUnsignedByte());
    out.write(text.length);
    out.write(text);
    return new String(text, StandardCharsets.UTF_8);
  }

  private static void forwardAcknowledgements(Socket receiver, Socket sender) {
    try (sender) {
      receiver.getInputStream().transferTo(sender.getOutputStream());
    } catch (IOException ended) {
      // A reset ends the connection, too.
    }
  }

  /** Closes all sockets: an interrupt closes the socket on which a virtual thread waits. */
  @Override
  public void close() {
    threads.shutdownNow();
  }
}
