package io.quorate.environment.real;

import io.quorate.environment.Endpoint;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;

/** Forwards one connection, and records the bytes that its client sends. */
final class Wiretap implements AutoCloseable {
  private final ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
  private final ByteArrayOutputStream recorded = new ByteArrayOutputStream();

  Wiretap(Endpoint target) throws IOException {
    Thread.startVirtualThread(() -> {
      try (Socket client = server.accept();
          Socket node = new Socket(target.host(), target.port())) {
        Thread.startVirtualThread(() -> copy(node, client, OutputStream.nullOutputStream()));
        copy(client, node, recorded);
      } catch (IOException e) {
        // The test has ended.
      }
    });
  }

  private static void copy(Socket from, Socket to, OutputStream record) {
    byte[] bytes = new byte[4_096];
    try {
      for (int count; (count = from.getInputStream().read(bytes)) > 0; ) {
        record.write(bytes, 0, count);
        to.getOutputStream().write(bytes, 0, count);
      }
    } catch (IOException e) {
      // One side has closed the connection.
    }
  }

  Endpoint endpoint() {
    return new Endpoint("127.0.0.1", server.getLocalPort());
  }

  byte[] recorded() {
    return recorded.toByteArray();
  }

  @Override
  public void close() throws IOException {
    server.close();
  }
}
