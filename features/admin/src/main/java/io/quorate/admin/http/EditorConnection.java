package io.quorate.admin.http;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.quorate.admin.http.AdminAccess.Caller;
import io.quorate.admin.http.AdminServer.Reply;
import io.quorate.environment.Network.Handler;
import io.quorate.environment.Shard;
import io.quorate.environment.TlsSession;
import io.quorate.metadata.roles.Login;
import io.quorate.node.clients.Clients;
import io.quorate.node.clients.LoggedInConnection;
import io.quorate.protocol.Envelope;
import io.quorate.protocol.FrameDecoder;
import io.quorate.protocol.FrameEncoder;
import io.quorate.protocol.FrameException;
import io.quorate.protocol.Opcode;
import io.quorate.protocol.ProtocolVersion;
import io.quorate.protocol.Request;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A client of the CQL server inside the node, for one statement of the query editor. It speaks the
 * native protocol, and has the address, the TLS session and the login of the browser. So the server
 * treats it like any other client: limits, permissions, masks and audit log.
 *
 * <pre>
 * STARTUP → READY;  QUERY → RESULT or ERROR;  close
 * </pre>
 *
 * <p>Owned by the shard of the browser's connection. The calls of the server take effect in later
 * tasks, as with a socket, so the server is never entered twice.
 */
final class EditorConnection implements LoggedInConnection {
  private static final Request STARTUP =
      new Request.Startup(
          Map.of(
              Request.Startup.CQL_VERSION, "3.0.0", Request.Startup.DRIVER_NAME, "query editor"));

  private final Caller browser;
  private final Request.Query query;
  private final boolean isTraced;
  private final BiConsumer<Envelope, Consumer<Reply>> format;
  private final Consumer<Reply> reply;
  private final FrameEncoder encoder = new FrameEncoder();
  private final FrameDecoder decoder = new FrameDecoder(FrameDecoder.Receives.RESPONSES);

  /** Null before the connection is opened, and after it is closed. */
  private @Nullable Handler server;

  private State state = State.LOGGING_IN;

  private enum State {
    LOGGING_IN,
    EXECUTING,
    ANSWERED
  }

  /**
   * @param format turns the server's last response into a reply, on any thread
   * @param reply called once, after the connection is closed
   */
  EditorConnection(
      Caller browser,
      Request.Query query,
      boolean isTraced,
      BiConsumer<Envelope, Consumer<Reply>> format,
      Consumer<Reply> reply) {
    this.browser = browser;
    this.query = query;
    this.isTraced = isTraced;
    this.format = format;
    this.reply = reply;
  }

  void open(Clients clients) {
    server = clients.accept(this);
    send(STARTUP, false);
  }

  private void send(Request request, boolean traced) {
    encoder.add(ProtocolVersion.V5, 0, request, traced);
    ByteBuf bytes = Unpooled.buffer();
    encoder.flush(bytes);
    Objects.requireNonNull(server).received(bytes);
    bytes.release();
  }

  private void received(Envelope response) {
    if (response.opcode() == Opcode.READY) {
      encoder.useSegments();
      decoder.expectSegments();
      state = State.EXECUTING;
      send(query, isTraced);
    } else {
      state = State.ANSWERED;
      // The response counts against the memory for requests until it is formatted.
      Objects.requireNonNull(server).unsent(response.body().length);
      format.accept(response, result -> shard().execute(() -> end(result)));
    }
  }

  private void end(Reply result) {
    Handler ended = server;
    if (ended != null) {
      server = null;
      ended.closed();
      reply.accept(result);
    }
  }

  @Override
  public Shard shard() {
    return browser.connection().shard();
  }

  @Override
  public InetSocketAddress remote() {
    return browser.connection().remote();
  }

  @Override
  public @Nullable TlsSession tls() {
    return browser.connection().tls();
  }

  @Override
  public @Nullable Login login() {
    return browser.login();
  }

  @Override
  public void write(ByteBuf bytes) {
    shard()
        .execute(() -> {
          try {
            if (server != null) {
              decoder.decode(bytes, this::received);
            }
          } catch (FrameException e) {
            end(Reply.error(502, "the result cannot be shown: " + e.getMessage()));
          } finally {
            bytes.release();
          }
        });
  }

  /** Has no effect, because a request is sent only after the response to the previous one. */
  @Override
  public void setReading(boolean reading) {}

  @Override
  public void close() {
    shard()
        .execute(() -> {
          switch (state) {
            case LOGGING_IN ->
                end(
                    Reply.error(
                        503,
                        "this node has refused the connection; try again, or use another node"));
            case EXECUTING ->
                end(Reply.error(502, "the connection has ended; the statement may have run"));
            case ANSWERED -> {} // ends when the response is formatted
          }
        });
  }
}
