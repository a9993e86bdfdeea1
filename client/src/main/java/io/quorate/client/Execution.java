package io.quorate.client;

import io.quorate.protocol.CausalContext;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.CustomPayload;
import io.quorate.protocol.ErrorCode;
import io.quorate.protocol.ErrorDetails;
import io.quorate.protocol.ProtocolVersion;
import io.quorate.protocol.QueryParameters;
import io.quorate.protocol.Request;
import io.quorate.protocol.Response;
import io.quorate.protocol.ResultMetadata;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The execution of one statement. When a node cannot be reached, or refuses the request before
 * executing it, the next node is tried. When the outcome is unknown, this is done only for
 * idempotent statements.
 *
 * <p>When no node is left, all of them are tried again after a backoff ({@link RetryBackoff}), as
 * long as the time limit and the {@link RetryBudget} allow. After a refusal for overload, the nodes
 * that refused requests for that reason a moment ago are skipped, so that the cluster is spared.
 *
 * <p>A node that reports too few replicas may itself be cut off from the cluster, so one other node
 * is asked. No further node is asked, because all would report the same if replicas are really
 * down.
 *
 * <p>While a node is silent, a read or an idempotent write that waits for it is also sent to the
 * next node of the same data centre. The same is done for a prepared read that takes longer than 99
 * % of its kind ({@link HedgeDelay}), also if the node answers other requests. The first result
 * counts. Errors of the second node do not, because the first one may still have the result.
 *
 * <p>An idempotent write has the same timestamp each time it is sent. Example: A is paused, and B
 * applies x = 1 instead. The application then writes x = 2. When A resumes, it applies x = 1 too,
 * but x = 2 stays, because its timestamp is newer. Conditional updates get a new timestamp each
 * time they are applied, so a silent node is no reason to retry them.
 *
 * <p>A transaction has the same request id each time it is sent, so the cluster applies it once. It
 * is retried when its outcome is unknown. One with {@code now()} or {@code uuid()} in a key cannot
 * have an id, so it is not retried.
 *
 * <p>If no retry of a change gets the outcome, the first error is reported, because a later refusal
 * does not mean that the change was not applied.
 */
final class Execution implements Connection.Callback {
  private final Session session;
  private final Statement statement;
  private final CompletableFuture<ResultPage> future = new CompletableFuture<>();
  private final long deadlineNanos;

  /** The keyspace of a text. It stays the same for all attempts and pages. */
  private final @Nullable String keyspace;

  /** The timestamp of the statement or of its call, or none. Set before the first attempt. */
  private long timestampMicros;

  /** The id of a transaction, or of a statement that has its own; otherwise null. */
  private @Nullable UUID requestId;

  /** The first error after which the outcome of a change was unknown. */
  private @Nullable RuntimeException unknownOutcome;

  /** The nodes that are left to try. */
  private Routes.Route nodes;

  private @Nullable NodePool node;
  private @Nullable Connection connection;

  /** The last refusal by a node. It is reported if the statement cannot be sent to another node. */
  private @Nullable ServerException refusal;

  /** The columns that the last request has named. A response without columns has these. */
  private @Nullable ResultMetadata known;

  /** The number of times that all nodes have been tried in vain. */
  private int rounds;

  /** The number of statements that were prepared again on the present node. */
  private int preparations;

  private boolean hasAskedAnother;

  /** The node that has refused the {@link DefaultLevel} as the only node; usually null. */
  private volatile @Nullable NodePool onlyNode;

  /** True if the request was also sent to a second node, because the first one was late. */
  private volatile boolean hasCopy;

  /** True if there has ever been such a copy. */
  private volatile boolean wasCopied;

  /**
   * One call of the application.
   *
   * @param deadlineNanos the statement is not sent after this value of {@link System#nanoTime}
   * @param timestamp from {@link WriteOrder}; null if the statement needs none
   */
  record Call(long deadlineNanos, @Nullable CompletableFuture<Long> timestamp) {}

  private Execution(Session session, Statement statement, long deadlineNanos) {
    this.session = session;
    this.statement = statement;
    this.nodes = session.cluster().route(statement);
    this.deadlineNanos = deadlineNanos;
    this.keyspace = session.keyspaceOf(statement);
    this.requestId =
        statement.requestId() == null && statement.isTransaction()
            ? Statement.newRequestId()
            : statement.requestId();
    this.timestampMicros = statement.timestampMicros();
  }

  /** Executes a statement whose values are encoded. The future completes with the first page. */
  static CompletableFuture<ResultPage> start(Session session, Statement statement, Call call) {
    Execution execution = new Execution(session, statement, call.deadlineNanos());
    CompletableFuture<Long> timestamp = call.timestamp();
    if (timestamp == null) {
      execution.sendFirst();
    } else {
      execution.after(
          timestamp,
          micros -> {
            execution.timestampMicros = micros;
            execution.sendFirst();
          });
    }
    return execution.future;
  }

  /** Goes on after an earlier step. If that or the next step fails, so does the statement. */
  private <T> void after(CompletableFuture<T> earlier, Consumer<T> next) {
    earlier
        .thenAccept(next)
        .whenComplete((nothing, error) -> {
          if (error != null) {
            future.completeExceptionally(BlockingCall.unwrapped(error));
          }
        });
  }

  private void sendFirst() {
    Connection first = nextConnection(false);
    if (first == null) {
      retryAfterBackoff(nodes.notConnected(node));
    } else {
      send(first);
    }
  }

  /** The health of the node to which the statement was sent last. */
  private NodeHealth health() {
    return Objects.requireNonNull(node).health();
  }

  private @Nullable Connection nextConnection(boolean skipsOverloaded) {
    connection = null;
    while (connection == null && nodes.hasNext()) {
      NodePool next = nodes.next();
      if (!skipsOverloaded || !next.health().isOverloaded()) {
        node = next;
        connection = next.connection(nodes.token());
      }
    }
    preparations = 0;
    return connection;
  }

  /** Sends the statement to the next node that is connected. Returns false if there is none. */
  private boolean sendToNext(boolean skipsOverloaded) {
    Connection next = nextConnection(skipsOverloaded);
    if (next == null) {
      return false;
    }
    health().retrying();
    send(next);
    return true;
  }

  private void fail(RuntimeException error) {
    boolean tellsOutcome =
        error instanceof ServerException refused
            && refused.details() == ErrorDetails.Reason.EXECUTED_BEFORE;
    if (wasCopied
        && error instanceof ServerException first
        && (first.code() == ErrorCode.UNAVAILABLE || concernsNode(first.code()))) {
      noteUnknownOutcome(
          new ConnectionException(
              "one node rejected the write, but another may still apply it: " + first.getMessage(),
              first));
    }
    future.completeExceptionally(unknownOutcome == null || tellsOutcome ? error : unknownOutcome);
  }

  private void noteUnknownOutcome(RuntimeException error) {
    if (unknownOutcome == null && !statement.isRead()) {
      unknownOutcome = error;
    }
  }

  private boolean isTooLate() {
    return System.nanoTime() - deadlineNanos >= 0;
  }

  /**
   * Tries the next node.
   *
   * @param last the error of the node before it
   */
  private void tryNext(RuntimeException last, boolean skipsOverloaded) {
    if (future.isDone()) {
      return; // the second node had the result
    }
    if (isTooLate()) {
      fail(last);
    } else if (!sendToNext(skipsOverloaded)) {
      retryAfterBackoff(last);
    }
  }

  /** Tries all nodes again after a backoff, or gives up. */
  private void retryAfterBackoff(RuntimeException last) {
    Cluster cluster = session.cluster();
    cluster.retryAfterBackoff(
        rounds++,
        deadlineNanos,
        () -> {
          nodes = cluster.route(statement);
          tryNext(last, false);
        },
        () -> fail(last));
  }

  private void send(Connection to) {
    PreparedStatement stale = statement.stale();
    if (stale != null) {
      // The values are encoded for the old types. Only the application can bind them again.
      fail(stale.staleError());
      return;
    }
    health().sending();
    known = newestColumns();
    to.send(
        request(Objects.requireNonNull(node), to, known), statement.traced(), deadlineNanos, this);
  }

  private @Nullable ResultMetadata newestColumns() {
    PreparedStatement prepared = statement.prepared();
    return prepared == null ? null : prepared.result();
  }

  private ConsistencyLevel level(NodePool coordinator) {
    ConsistencyLevel chosen = session.config().chosenLevel(statement);
    if (chosen != null) {
      return chosen;
    }
    return coordinator == onlyNode
        ? ConsistencyLevel.LOCAL_ONE
        : coordinator.defaultLevel().of(statement);
  }

  private Request request(NodePool coordinator, Connection to, @Nullable ResultMetadata columns) {
    SessionConfig config = session.config();
    ConsistencyLevel serialLevel = statement.serialConsistency();
    int pageSize = statement.pageSize() == 0 ? config.pageSize() : statement.pageSize();
    PreparedStatement prepared = statement.prepared();
    CausalScope scope = statement.scope();
    QueryParameters parameters =
        new QueryParameters(
            level(coordinator),
            statement.values(),
            // In version 5, the server sends the columns if they differ from the known ones.
            prepared != null && to.version() == ProtocolVersion.V5,
            Math.max(0, pageSize),
            statement.pagingState(),
            serialLevel == null ? config.serialConsistency() : serialLevel,
            timestampMicros,
            prepared == null ? keyspace : null,
            QueryParameters.NO_NOW,
            scope == null && requestId == null
                ? null
                : new CustomPayload(requestId, scope == null ? null : scope.context()));
    BatchParts batch = statement.batch();
    if (batch != null) {
      return batch.request(parameters);
    }
    return prepared == null || columns == null
        ? new Request.Query(statement.text(), parameters)
        : new Request.Execute(prepared.id(), columns.id(), parameters);
  }

  @Override
  public void answeredAfter(long nanos, LatencyRecorder latencies) {
    latencies.record(nanos);
    PreparedStatement prepared = statement.prepared();
    if (prepared != null) {
      prepared.hedgeDelay().add(nanos);
    }
  }

  @Override
  public @Nullable ResultMetadata known() {
    return known;
  }

  @Override
  public void responded(Connection.Reply reply) {
    session
        .log()
        .serverWarnings(Objects.requireNonNull(node).address(), statement, reply.warnings());
    if (reply.response() instanceof Response.Result result) {
      succeeded(Objects.requireNonNull(node), result, reply);
    } else if (reply.response() instanceof Response.Failure failure) {
      refused(failure, reply.traceId());
    } else {
      fail(new ConnectionException("unexpected " + reply.response()));
    }
  }

  private void succeeded(NodePool coordinator, Response.Result result, Connection.Reply reply) {
    coordinator.health().succeeded();
    if (future.isDone()) {
      return; // the other node was faster
    }
    CustomPayload payload = reply.payload();
    CausalScope scope = statement.scope();
    if (scope != null) {
      CausalContext context = payload == null ? null : payload.causalContext();
      if (context == null) {
        fail(
            new ConnectionException(
                "the node executed the statement but ignored its causal scope, because its"
                    + " version does not support scopes: upgrade all nodes, or remove the scope"));
        return;
      }
      scope.add(context);
    }
    PreparedStatement prepared = statement.prepared();
    if (prepared != null && result instanceof Response.Rows rows && rows.metadataChanged()) {
      prepared.resultChanged(rows.metadata());
    }
    if (result instanceof Response.SetKeyspace use) {
      session.use(use.keyspace());
    }
    boolean hasMore = result instanceof Response.Rows rows && rows.pagingState() != null;
    Statement paged = hasMore ? statement.inKeyspace(keyspace) : statement;
    ResultPage page =
        ResultPage.of(
            coordinator.address(), result, reply.warnings(), reply.traceId(), session, paged);
    Boolean applied = payload == null ? null : payload.applied();
    future.complete(applied == null ? page : page.ofTransaction(applied));
  }

  private void refused(Response.Failure failure, @Nullable UUID traceId) {
    health().refused(failure);
    if (failure.code() == ErrorCode.IS_BOOTSTRAPPING) {
      session.cluster().refusedBy(Objects.requireNonNull(node));
    }
    if (future.isDone()) {
      return; // the second node had the result
    }
    ServerException error = new ServerException(failure, traceId);
    ErrorCode code = failure.code();
    boolean isUnknown =
        code == ErrorCode.WRITE_TIMEOUT
            || code == ErrorCode.READ_TIMEOUT
            || code == ErrorCode.CAS_WRITE_UNKNOWN;
    if (isUnknown) {
      noteUnknownOutcome(error);
    }
    PreparedStatement unknown = unknownStatement(failure);
    if (unknown != null) {
      preparations++;
      prepareAgain(unknown);
    } else if (refusesOwnId(failure)) {
      requestId = null;
      send(Objects.requireNonNull(connection));
    } else if (failure.isOfHotPartition()) {
      // Another node would send it to the same replicas.
      refusal = error;
      retryAfterBackoff(error);
    } else if (concernsNode(code)) {
      refusal = error;
      tryNext(error, code == ErrorCode.OVERLOADED);
    } else if (DefaultLevel.mayBeOfOnlyNode(failure)
        && session.config().chosenLevel(statement) == null
        && onlyNode == null) {
      repeatAtOnlyNode(error);
    } else {
      failedAtReplicas(error, isUnknown);
    }
  }

  /** Sends the statement again without a quorum, if its node is the only one. */
  private void repeatAtOnlyNode(ServerException unavailable) {
    NodePool asked = Objects.requireNonNull(node);
    Connection here = Objects.requireNonNull(connection);
    after(
        asked.defaultLevel().isOnlyNode(here, statement, deadlineNanos),
        isOnly -> {
          if (isOnly) {
            onlyNode = asked;
            send(here);
          } else {
            failedAtReplicas(unavailable, false);
          }
        });
  }

  private void failedAtReplicas(ServerException error, boolean isUnknown) {
    // This must be known before the search for another node forgets the connection.
    boolean isRetried = isUnknown && isRetryableTransaction();
    if (mayAskAnother(error.code()) && !isTooLate() && sendToNext(false)) {
      return;
    }
    if (isRetried) {
      retryAfterBackoff(error);
    } else {
      fail(error);
    }
  }

  /** This refusal depends only on the statement, so no node has executed the transaction. */
  private boolean refusesOwnId(Response.Failure failure) {
    return requestId != null
        && statement.requestId() == null
        && failure.details() == ErrorDetails.Reason.NOT_REPEATABLE;
  }

  /** Returns the statement to prepare again after an error; null if that would not help. */
  private @Nullable PreparedStatement unknownStatement(Response.Failure failure) {
    if (!(failure.details() instanceof ErrorDetails.Unprepared unknown)) {
      return null;
    }
    List<PreparedStatement> all = statement.allPrepared();
    if (preparations >= all.size() || statement.stale() != null) {
      return null;
    }
    // None has the id if another execution has just prepared the statement under a new one.
    return all.stream()
        .filter(each -> each.id().equals(unknown.statementId()))
        .findAny()
        .orElse(all.get(0));
  }

  /** Returns whether an error says that this node cannot serve any request now. */
  static boolean concernsNode(ErrorCode code) {
    return code == ErrorCode.OVERLOADED || code == ErrorCode.IS_BOOTSTRAPPING;
  }

  /** Returns whether one other node may have more success after an error of the replicas. */
  private boolean mayAskAnother(ErrorCode code) {
    boolean isUseful =
        switch (code) {
          case UNAVAILABLE -> true;
          case READ_TIMEOUT, WRITE_TIMEOUT -> mayRetryElsewhere();
          case CAS_WRITE_UNKNOWN -> isRetryableTransaction();
          default -> false;
        };
    boolean isFirst = !hasAskedAnother;
    hasAskedAnother |= isUseful;
    return isUseful && isFirst;
  }

  /** Prepares the statement again on a node that does not know it, or knows it with other types. */
  private void prepareAgain(PreparedStatement prepared) {
    Connection here = connection;
    if (here == null) {
      return;
    }
    here.send(
        prepared.preparation(),
        false,
        deadlineNanos,
        new Connection.Callback() {
          @Override
          public void responded(Connection.Reply reply) {
            if (reply.response() instanceof Response.Failure failure) {
              refused(failure, null);
              return;
            }
            if (reply.response() instanceof Response.Prepared again) {
              prepared.preparedAgain(again);
            }
            send(here);
          }

          @Override
          public void failed(ConnectionException error) {
            health().unanswered(error);
            notSent(error); // the statement itself has not been executed
          }

          @Override
          public void notSent(ConnectionException error) {
            Execution.this.notSent(error);
          }

          @Override
          public boolean mayRetryElsewhere() {
            return true;
          }
        });
  }

  @Override
  public void failed(ConnectionException error) {
    health().unanswered(error);
    noteUnknownOutcome(error);
    if (mayRetryElsewhere()) {
      tryNext(error, false);
    } else {
      fail(error);
    }
  }

  @Override
  public void notSent(ConnectionException error) {
    tryNext(refusal == null ? error : refusal, false);
  }

  @Override
  public void notEncoded(ConnectionException error) {
    fail(error);
  }

  @Override
  public boolean mayRetryElsewhere() {
    return statement.isIdempotent() || statement.isRead() || isRetryableTransaction();
  }

  private boolean isRetryableTransaction() {
    Connection used = connection;
    return requestId != null && statement.isTransaction() && used != null && used.knowsRequestIds();
  }

  /** Returns whether two nodes may execute the statement, one of them later. */
  private boolean mayRunTwice() {
    return statement.isRead() || (statement.isIdempotent() && statement.isUnconditionalWrite());
  }

  @Override
  public void silent() {
    if (mayRunTwice()) {
      sendCopy();
    }
  }

  /** A text without values may be a query that always takes long, so it is not retried. */
  @Override
  public void late(long waitedNanos) {
    PreparedStatement prepared = statement.prepared();
    if (prepared != null && statement.isRead() && prepared.hedgeDelay().isExceededBy(waitedNanos)) {
      sendCopy();
    }
  }

  /**
   * Sends the statement also to the next node. That node stays in the route, so that it is tried
   * again if this connection breaks.
   */
  private void sendCopy() {
    NodePool next = nodes.nextNearby();
    if (hasCopy
        || statement.stale() != null
        || next == null
        || next.isAvoided()
        || next.health().isOverloaded()
        || future.isDone()) {
      return;
    }
    Connection other = next.connection(nodes.token());
    if (other != null && session.cluster().retryBudget().take()) {
      hasCopy = true;
      wasCopied = true;
      next.health().speculating();
      next.health().sending();
      ResultMetadata columns = newestColumns();
      Request request = request(next, other, columns);
      other.send(request, statement.traced(), deadlineNanos, new Copy(next, other, columns));
    }
  }

  /** Receives the response of the second node. */
  private final class Copy implements Connection.Callback {
    private final NodePool node;
    private final Connection connection;
    private final @Nullable ResultMetadata columns;

    Copy(NodePool node, Connection connection, @Nullable ResultMetadata columns) {
      this.node = node;
      this.connection = connection;
      this.columns = columns;
    }

    @Override
    public @Nullable ResultMetadata known() {
      return columns;
    }

    @Override
    public void answeredAfter(long nanos, LatencyRecorder latencies) {
      latencies.record(nanos);
    }

    @Override
    public void responded(Connection.Reply reply) {
      session.log().serverWarnings(node.address(), statement, reply.warnings());
      if (reply.response() instanceof Response.Result result) {
        succeeded(node, result, reply);
      } else if (reply.response() instanceof Response.Failure failure) {
        node.health().refused(failure);
        if (!failure.isOfHotPartition()) {
          refused(failure.code());
        }
      }
    }

    /** Allows another copy if that can have more success. */
    private void refused(ErrorCode code) {
      PreparedStatement prepared = statement.prepared();
      if (code == ErrorCode.OVERLOADED) {
        hasCopy = false;
      } else if (code == ErrorCode.UNPREPARED && prepared != null) {
        Request prepare = prepared.preparation();
        Connection.Callback callback =
            Connection.Callback.of(response -> preparedThere(prepared, response), error -> {});
        connection.send(prepare, false, deadlineNanos, callback);
      }
    }

    private void preparedThere(PreparedStatement prepared, Response response) {
      if (response instanceof Response.Prepared again) {
        prepared.preparedAgain(again);
        hasCopy = false;
      }
    }

    @Override
    public void failed(ConnectionException error) {
      node.health().unanswered(error); // the first node may still answer
    }

    @Override
    public void notSent(ConnectionException error) {
      // The first node may still answer.
    }

    @Override
    public void notEncoded(ConnectionException error) {
      // The first node may still answer.
    }
  }
}
