package io.quorate.node.clients;

import io.quorate.coordinator.tracing.Trace;
import io.quorate.protocol.ErrorCode;
import io.quorate.protocol.Response;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether the client of one connection may send statements. A connection can execute them
 * only through the session that it gets here. Owned by the connection's shard.
 */
interface Admission {

  /**
   * Returns the answer to STARTUP: READY, AUTHENTICATE or an error.
   *
   * @param end closes the connection when the login ends
   */
  Response start(Runnable end);

  /** Handles AUTH_RESPONSE. Answers once, on this shard. */
  void logIn(byte @Nullable [] token, Consumer<Response> answer);

  /** Returns null until the client has been admitted. */
  CqlServer.@Nullable Session session();

  /** Returns the role of the client; empty if it has not logged in. */
  String role();

  /** Notes the role of the client in a trace, so that this role may read it. */
  default void own(Trace trace) {}

  /** Ends the connection if its role may no longer log in. */
  void rolesChanged();

  void closed();

  /** The admission to a node that needs no login. */
  record Anonymous(CqlServer.Session session) implements Admission {
    @Override
    public Response start(Runnable end) {
      return new Response.Ready();
    }

    @Override
    public void logIn(byte @Nullable [] token, Consumer<Response> answer) {
      answer.accept(
          new Response.Failure(ErrorCode.PROTOCOL_ERROR, "Unexpected message AUTH_RESPONSE"));
    }

    @Override
    public String role() {
      return "";
    }

    @Override
    public void rolesChanged() {}

    @Override
    public void closed() {}
  }
}
