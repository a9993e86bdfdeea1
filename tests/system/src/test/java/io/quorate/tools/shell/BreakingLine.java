package io.quorate.tools.shell;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Forwards connections to a node. The first request that contains a given text is lost together
 * with its connection.
 */
final class BreakingLine implements AutoCloseable {
  private final InetSocketAddress node;
  private final String text;
  private final Runnable broken;
  private final AtomicBoolean isBroken = new AtomicBoolean();
  private final ServerSocket door;

  /**
   * Opens a port beside that of the node.
   *
   * @param broken called after the request was lost, and before the client notices it
   */
  BreakingLine(InetSocketAddress node, String text, Runnable broken) throws IOException {
    this.node = node;
    this.text = text;
    this.broken = broken;
    this.door = new ServerSocket(0, 50, node.getAddress());
    Thread.startVirtualThread(this::accept);
  }

  InetSocketAddress address() {
    return (InetSocketAddress) door.getLocalSocketAddress();
  }

  private void accept() {
    while (!door.isClosed()) {
      try {
        Socket client = door.accept();
        Socket server = new Socket(node.getAddress(), node.getPort());
        Thread.startVirtualThread(() -> forward(client, server));
        Thread.startVirtualThread(() -> forward(server, client));
      } catch (IOException e) {
        return; // the test has ended
      }
    }
  }

  private void forward(Socket from, Socket to) {
    byte[] buffer = new byte[1 << 16];
    try (from;
        to) {
      InputStream in = from.getInputStream();
      int length = in.read(buffer);
      while (length > 0) {
        boolean isText = new String(buffer, 0, length, StandardCharsets.UTF_8).contains(text);
        if (isText && !isBroken.getAndSet(true)) {
          broken.run();
          return;
        }
        to.getOutputStream().write(buffer, 0, length);
        length = in.read(buffer);
      }
    } catch (IOException e) {
      // The other direction has closed the connection.
    }
  }

  @Override
  public void close() throws IOException {
    door.close();
  }
}
