package io.quorate.client;

import io.quorate.protocol.Request;
import io.quorate.protocol.Response;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A request that any node can answer and that changes no data: the preparation of a statement, or a
 * reading of the clock. If it fails for a reason that concerns one node alone, or if the node is
 * silent, the next node is tried. When no node is left, all of them are tried again after a
 * backoff, as in {@link Execution}.
 */
final class AnyNodeRequest<T> {
  private final Cluster cluster;
  private final Request request;
  private final Function<Response, T> result;
  private final long deadlineNanos;
  private final CompletableFuture<T> future = new CompletableFuture<>();

  // Used by the last attempt alone.
  private Routes.Route nodes;
  private @Nullable NodePool node;
  private int rounds;

  private AnyNodeRequest(
      Cluster cluster, Request request, Function<Response, T> result, long deadlineNanos) {
    this.cluster = cluster;
    this.request = request;
    this.result = result;
    this.deadlineNanos = deadlineNanos;
    this.nodes = cluster.routeToAnyNode();
  }

  /**
   * Sends the request.
   *
   * @param result converts a response that is no failure. If it throws, the next node is tried
   */
  static <T> CompletableFuture<T> start(
      Cluster cluster, Request request, Function<Response, T> result, long deadlineNanos) {
    AnyNodeRequest<T> started = new AnyNodeRequest<>(cluster, request, result, deadlineNanos);
    started.tryNext(null);
    return started.future;
  }

  /**
   * Tries the next node.
   *
   * @param last the error of the node before it, if any
   */
  private void tryNext(@Nullable RuntimeException last) {
    if (!future.isDone() && !sendToNext()) {
      retryAfterBackoff(last == null ? nodes.notConnected(node) : last);
    }
  }

  /** Returns false if no node is left. */
  private boolean sendToNext() {
    Connection connection = null;
    while (connection == null && nodes.hasNext()) {
      node = nodes.next();
      connection = node.connection();
    }
    if (connection == null) {
      return false;
    }
    connection.send(request, false, deadlineNanos, new Attempt());
    return true;
  }

  private void retryAfterBackoff(RuntimeException last) {
    cluster.retryAfterBackoff(
        rounds++,
        deadlineNanos,
        () -> {
          nodes = cluster.routeToAnyNode();
          tryNext(last);
        },
        () -> future.completeExceptionally(last));
  }

  /** Receives the response of one node. */
  private final class Attempt implements Connection.Callback {
    /** True if the next node was asked too, because this one is silent. */
    private boolean hasSuccessor;

    @Override
    public void responded(Connection.Reply reply) {
      if (reply.response() instanceof Response.Failure failure) {
        ServerException error = new ServerException(failure);
        if (Execution.concernsNode(failure.code())) {
          tryNextAfter(error);
        } else {
          future.completeExceptionally(error);
        }
      } else {
        try {
          future.complete(result.apply(reply.response()));
        } catch (RuntimeException e) {
          tryNextAfter(e);
        }
      }
    }

    @Override
    public void failed(ConnectionException error) {
      tryNextAfter(error);
    }

    private void tryNextAfter(RuntimeException error) {
      if (!hasSuccessor) {
        tryNext(error);
      }
    }

    @Override
    public void silent() {
      if (!hasSuccessor && !future.isDone()) {
        hasSuccessor = sendToNext();
      }
    }

    @Override
    public boolean mayRetryElsewhere() {
      return true;
    }
  }
}
