package io.quorate.client;

import io.quorate.protocol.Request;
import io.quorate.protocol.Response;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The preparation of a statement on one node. If it does not succeed there for a reason that
 * concerns the node alone, or if the node is silent, the next node is tried. When no node is left,
 * all of them are tried again after a pause, as in {@link Execution}.
 */
final class Preparation {
  private final Cluster cluster;
  private final String cql;
  private final @Nullable String keyspace;
  private final long deadlineNanos;
  private final CompletableFuture<PreparedStatement> future = new CompletableFuture<>();

  // Used by the last attempt alone.
  private Routes.Route nodes;
  private @Nullable NodePool node;
  private int pauses;

  private Preparation(Cluster cluster, String cql, @Nullable String keyspace, long deadlineNanos) {
    this.cluster = cluster;
    this.cql = cql;
    this.keyspace = keyspace;
    this.deadlineNanos = deadlineNanos;
    this.nodes = cluster.route(Statement.of(cql));
  }

  static CompletableFuture<PreparedStatement> start(
      Cluster cluster, String cql, @Nullable String keyspace, long deadlineNanos) {
    Preparation preparation = new Preparation(cluster, cql, keyspace, deadlineNanos);
    preparation.tryNext(null);
    return preparation.future;
  }

  /**
   * Tries the next node.
   *
   * @param last the error of the node before it, if any
   */
  private void tryNext(@Nullable RuntimeException last) {
    if (!future.isDone() && !sendToNext()) {
      tryLater(last == null ? Execution.notConnected(node) : last);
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
    connection.send(
        new Request.Prepare(cql, connection.named(keyspace)), false, deadlineNanos, new Attempt());
    return true;
  }

  private void tryLater(RuntimeException last) {
    cluster.tryLater(
        pauses++,
        deadlineNanos,
        () -> {
          nodes = cluster.route(Statement.of(cql));
          tryNext(last);
        },
        () -> future.completeExceptionally(last));
  }

  /** Receives the response of one node. */
  private final class Attempt implements Connection.Callback {
    /** True if the next node was asked too, because this one is silent. */
    private boolean hasSuccessor;

    @Override
    public void responded(Response response, List<String> warnings) {
      if (response instanceof Response.Prepared result) {
        future.complete(new PreparedStatement(cql, keyspace, result));
      } else if (response instanceof Response.Failure failure) {
        RequestError error = new RequestError(failure);
        if (Execution.concernsNode(failure.code())) {
          tryNextAfter(error);
        } else {
          future.completeExceptionally(error);
        }
      } else {
        future.completeExceptionally(new ConnectionError("unexpected " + response));
      }
    }

    @Override
    public void failed(ConnectionError error) {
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
    public boolean mayRepeatElsewhere() {
      return true;
    }
  }
}
