package io.quorate.testing;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The network in front of one node's internode port. A connection between nodes carries messages in
 * one direction, and names its sender in its first bytes. While a link is cut, the proxy holds the
 * bytes back, as TCP does. Safe for concurrent use.
 */
final class LinkProxy implements AutoCloseable {
  private static final int MAGIC_AND_VERSION_BYTES = 5;
  private static final int BUFFER_BYTES = 16 << 10;
  private static final int CUT_POLL_MILLIS = 20;

  private final ServerSocket listener = new ServerSocket(0, 0, EmbeddedNode.HOST);

  /** The advertised ports of the senders whose link is cut. */
  private final Set<Integer> blocked = ConcurrentHashMap.newKeySet();

  LinkProxy() throws IOException {}

  /** The port that the node advertises. */
  int port() {
    return listener.getLocalPort();
  }

  void block(LinkProxy sender) {
    blocked.add(sender.port());
  }

  boolean blocks(LinkProxy sender) {
    return blocked.contains(sender.port());
  }

  void heal() {
    blocked.clear();
  }

  void forwardTo(int targetPort) {
    inBackground(() -> {
      try {
        while (true) {
          Socket sender = listener.accept();
          inBackground(() -> forward(sender, targetPort));
        }
      } catch (IOException e) {
        if (!listener.isClosed()) {
          throw new UncheckedIOException("the proxy on port " + port() + " failed", e);
        }
      }
    });
  }

  private void forward(Socket sender, int targetPort) {
    try (sender;
        Socket receiver = new Socket(EmbeddedNode.HOST, targetPort)) {
      receiver.setTcpNoDelay(true);
      inBackground(() -> forwardAcknowledgements(receiver, sender));
      DataInputStream in = new DataInputStream(new BufferedInputStream(sender.getInputStream()));
      int senderPort = peekSenderPort(in);
      byte[] buffer = new byte[BUFFER_BYTES];
      for (int length = in.read(buffer); length >= 0; length = in.read(buffer)) {
        while (blocked.contains(senderPort) && !sender.isClosed()) {
          Thread.sleep(CUT_POLL_MILLIS);
        }
        receiver.getOutputStream().write(buffer, 0, length);
      }
    } catch (IOException | InterruptedException ended) {
      // One node has stopped. The other one sees its connection close.
    }
  }

  private static int peekSenderPort(DataInputStream in) throws IOException {
    in.mark(BUFFER_BYTES);
    in.skipNBytes(MAGIC_AND_VERSION_BYTES);
    in.skipNBytes(in.readUnsignedByte()); // the cluster name
    in.skipNBytes(in.readUnsignedByte()); // the sender's host
    int port = in.readUnsignedShort();
    in.reset();
    return port;
  }

  /** Without them, the sender takes the connection for dead. */
  private static void forwardAcknowledgements(Socket receiver, Socket sender) {
    try (sender) {
      receiver.getInputStream().transferTo(sender.getOutputStream());
    } catch (IOException ended) {
      // A reset ends the connection, too.
    }
  }

  private void inBackground(Runnable task) {
    Thread thread = new Thread(task, "quorate-proxy-" + port());
    thread.setDaemon(true);
    thread.start();
  }

  /** Stops listening. Open connections end with their nodes. */
  @Override
  public void close() {
    try {
      listener.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
