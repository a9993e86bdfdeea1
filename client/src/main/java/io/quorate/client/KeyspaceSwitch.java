package io.quorate.client;

import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.QueryParameters;
import io.quorate.protocol.Request;
import io.quorate.protocol.Response;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Gives each request its keyspace in version 4 of the protocol, where only a connection has one. A
 * server may execute requests in any order. So a {@code USE} waits until all earlier requests are
 * answered, even those that have timed out, and all later requests wait for its answer.
 *
 * <p>Owned by the event loop of its connection.
 */
final class KeyspaceSwitch {
  private final Connection connection;
  private final Deque<Pending> queue = new ArrayDeque<>();
  private @Nullable String current;
  private boolean isSwitching;

  private record Pending(
      Request request, boolean traced, long deadlineNanos, Connection.Callback callback) {}

  KeyspaceSwitch(Connection connection) {
    this.connection = connection;
  }

  void send(Request request, boolean traced, long deadlineNanos, Connection.Callback callback) {
    if (queue.size() >= Connection.MAX_STREAMS) {
      callback.notSent(new ConnectionException("too many requests are waiting for a USE"));
    } else {
      queue.add(new Pending(request, traced, deadlineNanos, callback));
      proceed();
    }
  }

  /** Notes the answer to any {@code USE}. */
  void switchedTo(String keyspace) {
    current = keyspace;
  }

  /** Sends the requests that need not wait any longer. */
  void proceed() {
    isSwitching &= connection.inFlight() > 0;
    while (!isSwitching && !queue.isEmpty()) {
      Pending next = queue.element();
      boolean isUse =
          next.request() instanceof Request.Query query && TextKind.isUse(query.query());
      String wanted = isUse ? null : keyspaceOf(next.request());
      String other = wanted == null || wanted.equals(current) ? null : wanted;
      if ((isUse || other != null) && connection.inFlight() > 0) {
        return;
      }
      queue.remove();
      isSwitching = isUse || other != null;
      if (other == null) {
        connection.write(next.request(), next.traced(), next.deadlineNanos(), next.callback());
      } else {
        Request use =
            new Request.Query(Connection.use(other), QueryParameters.of(ConsistencyLevel.ONE));
        connection.write(use, false, next.deadlineNanos(), new Prelude(next));
      }
      isSwitching &= connection.inFlight() > 0;
    }
  }

  /** Fails the requests whose time is over, and returns whether there was one. */
  boolean expire(long nowNanos) {
    List<Pending> late =
        queue.stream().filter(each -> each.deadlineNanos() - nowNanos < 0).toList();
    queue.removeIf(each -> each.deadlineNanos() - nowNanos < 0);
    for (Pending each : late) {
      each.callback().notSent(new ConnectionException("the request timed out before it was sent"));
    }
    proceed();
    return !late.isEmpty();
  }

  private static @Nullable String keyspaceOf(Request request) {
    if (request instanceof Request.Query query) {
      return query.parameters().keyspace();
    }
    if (request instanceof Request.Batch batch) {
      return batch.parameters().keyspace();
    }
    return request instanceof Request.Prepare prepare ? prepare.keyspace() : null;
  }

  /** Receives the answer to the {@code USE} that precedes a request. */
  private final class Prelude implements Connection.Callback {
    private final Pending pending;

    Prelude(Pending pending) {
      this.pending = pending;
    }

    @Override
    public void responded(Connection.Reply reply) {
      if (reply.response() instanceof Response.SetKeyspace) {
        isSwitching = false;
        connection.write(
            pending.request(), pending.traced(), pending.deadlineNanos(), pending.callback());
      } else if (reply.response() instanceof Response.Failure) {
        pending.callback().responded(reply);
      } else {
        failed(new ConnectionException("unexpected " + reply.response()));
      }
    }

    @Override
    public void failed(ConnectionException error) {
      pending.callback().notSent(error);
    }
  }
}
