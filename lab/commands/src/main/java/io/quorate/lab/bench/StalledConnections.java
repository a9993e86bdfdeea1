package io.quorate.lab.bench;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.FrameEncoder;
import io.quorate.protocol.ProtocolVersion;
import io.quorate.protocol.QueryParameters;
import io.quorate.protocol.Request;
import io.quorate.tools.cli.CommandFailed;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Clients that request pages of rows and never read a response. Shows that a server limits the
 * memory that such clients take.
 */
final class StalledConnections implements AutoCloseable {
  private static final int TIMEOUT_MILLIS = 10_000;

  /**
   * Number of requests per connection; small enough for the socket buffers even if the server stops
   * reading.
   */
  private static final int QUERIES = 100;

  private static final int PAGE_ROWS = 100;

  private final List<Socket> sockets = new ArrayList<>();

  /** Opens {@code count} connections, distributed over the servers. */
  static StalledConnections open(int count, List<InetSocketAddress> servers, String query) {
    StalledConnections opened = new StalledConnections();
    try {
      for (int i = 0; i < count; i++) {
        Socket socket = new Socket();
        opened.sockets.add(socket);
        socket.connect(servers.get(i % servers.size()), TIMEOUT_MILLIS);
        socket.setSoTimeout(TIMEOUT_MILLIS);
        send(socket, 1, new Request.Startup(Map.of(Request.Startup.CQL_VERSION, "3.0.0")));
        if (socket.getInputStream().read() < 0) {
          throw new IOException("the server closed a connection");
        }
        send(
            socket,
            QUERIES,
            new Request.Query(
                query, QueryParameters.of(ConsistencyLevel.ONE).withPage(PAGE_ROWS, null)));
      }
      return opened;
    } catch (IOException e) {
      opened.close();
      throw new CommandFailed("cannot open stalled connections (--stalled): " + e.getMessage(), e);
    }
  }

  private static void send(Socket socket, int times, Request request) throws IOException {
    FrameEncoder encoder = new FrameEncoder();
    for (int stream = 0; stream < times; stream++) {
      encoder.add(ProtocolVersion.V4, stream, request, false);
    }
    ByteBuf bytes = Unpooled.buffer(encoder.pendingBytes());
    encoder.flush(bytes);
    socket.getOutputStream().write(bytes.array(), 0, bytes.readableBytes());
  }

  @Override
  public void close() {
    for (Socket socket : sockets) {
      try {
        socket.close();
      } catch (IOException e) {
        // Nothing can be done, and the connection is not needed any more.
      }
    }
  }
}
