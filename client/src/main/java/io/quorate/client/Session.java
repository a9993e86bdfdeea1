package io.quorate.client;

import io.quorate.client.Execution.Call;
import io.quorate.protocol.ErrorCode;
import io.quorate.protocol.Request;
import io.quorate.protocol.Response;
import io.quorate.protocol.types.InvalidValueException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Flow;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * The connection of an application to a cluster. It discovers the nodes and keeps connections to
 * them. It sends each statement to a replica of its row if that is known, and to another node if
 * one fails. Safe for concurrent use. Create one session and keep it until the application ends.
 *
 * <pre>{@code
 * try (Session session = Session.builder().contactPoint("127.0.0.1").build()) {
 *   Row user = session.execute("SELECT name FROM shop.users WHERE id = ?", id).first();
 * }
 * }</pre>
 *
 * <p>Each method that waits for a result has a twin that does not: {@link #execute} and {@link
 * #executeAsync}, {@link #prepare} and {@link #prepareAsync}. The stages of an asynchronous call
 * run on the threads that receive responses, so they must not block.
 *
 * <p>The methods throw these errors, and futures fail with them:
 *
 * <ul>
 *   <li>{@link ServerException}: the cluster refused the statement, or could not complete it.
 *   <li>{@link ConnectionException}: no node answered in time.
 *   <li>{@link InvalidValueException}: a value does not match the type of its column.
 * </ul>
 */
public final class Session implements AutoCloseable {
  private final SessionConfig config;
  private final Cluster cluster;
  private final WriteOrder writeOrder;
  private final PendingCalls pending = new PendingCalls(Runtime.getRuntime().maxMemory() / 16);
  private final DriverLog log = new DriverLog();
  private final StatementCache statements = new StatementCache(this::prepareText);

  /** The results of the running statements that may change something. */
  private final Set<CompletableFuture<ResultPage>> changes = ConcurrentHashMap.newKeySet();

  private volatile boolean isClosing;
  private volatile @Nullable String keyspace;

  private Session(SessionConfig config, Cluster cluster) {
    this.config = config;
    this.cluster = cluster;
    this.writeOrder = new WriteOrder(cluster, config.clientTimestamps());
    this.keyspace = config.keyspace();
    cluster.onSchemaChange(statements::clear);
  }

  /** Begins the settings of a new session. */
  public static SessionBuilder builder() {
    return new SessionBuilder();
  }

  static Session connect(SessionConfig config) {
    Session session = new Session(config, Cluster.connect(config));
    String keyspace = config.keyspace();
    if (keyspace != null) {
      try {
        session.execute(Statement.of(Connection.use(keyspace)).idempotent()); // it must exist
      } catch (RuntimeException e) {
        session.close();
        throw e;
      }
    }
    return session;
  }

  /**
   * Executes a statement at the consistency level of the session.
   *
   * @param values a value for each {@code ?}, with the Java types that {@link Row} lists
   * @return the first page, which leads to the others
   */
  public ResultPage execute(String cql, @Nullable Object... values) {
    return execute(Statement.of(cql, values));
  }

  /** Executes a statement with a value for each {@code :name}. */
  public ResultPage execute(String cql, NamedValues values) {
    return execute(Statement.of(cql, values));
  }

  /** Executes a statement with options of its own, such as another consistency level. */
  public ResultPage execute(Statement statement) {
    return await(observe(statement, true), timeout(statement).toMillis());
  }

  /** Like {@link #execute(String, Object...)}, without waiting. */
  public CompletableFuture<ResultPage> executeAsync(String cql, @Nullable Object... values) {
    return executeAsync(Statement.of(cql, values));
  }

  /** Like {@link #execute(String, NamedValues)}, without waiting. */
  public CompletableFuture<ResultPage> executeAsync(String cql, NamedValues values) {
    return executeAsync(Statement.of(cql, values));
  }

  /**
   * Like {@link #execute(Statement)}, without waiting. Of two unconditional writes to the same
   * value, that of the later call wins, even if the earlier one has not ended.
   *
   * <p>While 8,192 statements have no answer, or their values fill a sixteenth of the heap, the
   * call waits for room, up to its time limit. On a thread of Netty it never waits, and fails at
   * twice that memory.
   */
  public CompletableFuture<ResultPage> executeAsync(Statement statement) {
    long valueBytes = statement.valueBytes();
    try {
      pending.begin(valueBytes, TimeUnit.NANOSECONDS.convert(timeout(statement)));
    } catch (ConnectionException e) {
      return CompletableFuture.failedFuture(e);
    }
    CompletableFuture<ResultPage> result = observe(statement, false);
    result.whenComplete((page, error) -> pending.end(valueBytes));
    return result;
  }

  @SuppressWarnings("UndefinedEquals") // futures are equal only if they are the same
  private CompletableFuture<ResultPage> observe(Statement statement, boolean isBlocking) {
    StatementObserver observer = config.observer();
    CompletableFuture<ResultPage> result =
        observer == null
            ? start(statement, isBlocking)
            : ObservedExecution.start(observer, statement, same -> start(same, isBlocking));
    if (!statement.isRead()) {
      changes.add(result);
      result.whenComplete((page, error) -> changes.remove(result));
    }
    return result;
  }

  /**
   * Returns the rows of a statement as a reactive stream. Each subscriber executes the statement
   * anew, when it first requests a row. A further page is read when the subscriber wants its rows.
   * The subscriber is called on the threads of the driver, so it must not block.
   */
  public Flow.Publisher<Row> publish(Statement statement) {
    Statement taken = statement.convertedBy(config.codecs()).inKeyspace(keyspaceOf(statement));
    return subscriber -> RowSubscription.start(subscriber, () -> executeAsync(taken));
  }

  /**
   * Returns a consumer of the changes of a table {@code WITH cdc = true}. Unless it gets a cursor,
   * it begins with all existing rows.
   *
   * @param select such as {@code SELECT * FROM shop.orders}. It must select the primary key, and
   *     have no other clause than a range of {@code token()}
   */
  public ChangeFeed changes(String select) {
    return new ChangeFeed(this, select);
  }

  /**
   * Reads the definitions of a keyspace and its tables. The result does not follow later changes.
   *
   * @param keyspace the name without quotes
   * @return empty if there is no such keyspace
   */
  public Optional<KeyspaceSchema> schema(String keyspace) {
    return await(schemaAsync(keyspace), config.requestTimeout().toMillis());
  }

  /** Like {@link #schema}, without waiting. */
  public CompletableFuture<Optional<KeyspaceSchema>> schemaAsync(String keyspace) {
    return SchemaReader.read(this, keyspace);
  }

  /**
   * Reads the cluster clock, for an application that gives timestamps to its writes.
   *
   * @return microseconds since 1970; empty with Cassandra and Quorate 0.2.0
   */
  public CompletableFuture<OptionalLong> clockMicrosAsync() {
    long deadlineNanos = System.nanoTime() + config.requestTimeout().toNanos();
    return AnyNodeRequest.start(
        cluster, new Request.Options(), WriteOrder::toldMicros, deadlineNanos);
  }

  /** Like {@link #clockMicrosAsync}, and waits for the result. */
  public OptionalLong clockMicros() {
    return await(clockMicrosAsync(), config.requestTimeout().toMillis());
  }

  private CompletableFuture<ResultPage> start(Statement statement, boolean isBlocking) {
    if (isClosing) {
      return CompletableFuture.failedFuture(closedError());
    }
    long deadlineNanos;
    try {
      deadlineNanos = System.nanoTime() + timeout(statement).toNanos();
    } catch (ArithmeticException e) {
      return CompletableFuture.failedFuture(e);
    }
    if (!writeOrder.needsTimestamp(statement, isBlocking)) {
      return start(statement, new Call(deadlineNanos, null));
    }
    // The write takes its place before it is prepared, because preparations end in any order.
    CompletableFuture<ResultPage> result =
        start(statement, new Call(deadlineNanos, writeOrder.begin(deadlineNanos)));
    // The write keeps its place even if the caller cancels its future, or lets it time out.
    CompletableFuture<ResultPage> given = new CompletableFuture<>();
    result.whenComplete((page, error) -> {
      writeOrder.end();
      if (error == null) {
        given.complete(page);
      } else {
        given.completeExceptionally(error);
      }
    });
    return given;
  }

  private CompletableFuture<ResultPage> start(Statement statement, Call call) {
    try {
      return statement.isUnbound()
          ? bindAndExecute(
              statement.convertedBy(config.codecs()), keyspaceOf(statement), call, true)
          : Execution.start(this, statement, call);
    } catch (RuntimeException e) {
      return CompletableFuture.failedFuture(e); // observers and subscribers see only the future
    }
  }

  private static ConnectionException closedError() {
    return new ConnectionException("the session is closed");
  }

  /**
   * Prepares the text of a statement, or the texts of a batch, and executes it.
   *
   * @param mayRetry true to prepare once more if the columns have new types
   */
  private CompletableFuture<ResultPage> bindAndExecute(
      Statement statement, @Nullable String inKeyspace, Call call, boolean mayRetry) {
    Map<String, CompletableFuture<PreparedStatement>> byText = new HashMap<>();
    BatchParts batch = statement.batch();
    for (Statement part : batch == null ? List.of(statement) : batch.statements()) {
      if (part.isUnbound()) {
        byText.computeIfAbsent(
            part.text(), cql -> statements.get(new StatementCache.Text(cql, inKeyspace)));
      }
    }
    return untilDeadline(
            CompletableFuture.allOf(byText.values().toArray(CompletableFuture<?>[]::new)),
            call.deadlineNanos())
        .thenApply(all -> statement.boundTo(cql -> Objects.requireNonNull(byText.get(cql)).join()))
        .thenCompose(bound -> Execution.start(this, bound.inKeyspace(inKeyspace), call))
        .exceptionallyCompose(error -> {
          if (!mayRetry
              || byText.values().stream().noneMatch(each -> mayHaveOldTypes(error, each))) {
            return CompletableFuture.failedFuture(error);
          }
          byText.forEach(
              (cql, old) -> statements.remove(new StatementCache.Text(cql, inKeyspace), old));
          return bindAndExecute(statement, inKeyspace, call, false);
        });
  }

  /**
   * Returns a future that fails at the deadline. Other statements with the same text may wait for
   * the preparation longer.
   */
  private <T> CompletableFuture<T> untilDeadline(
      CompletableFuture<T> preparation, long deadlineNanos) {
    if (preparation.isDone()) {
      return preparation;
    }
    CompletableFuture<T> waiting = preparation.copy();
    cluster.later(
        Math.max(0, deadlineNanos - System.nanoTime()),
        () ->
            waiting.completeExceptionally(
                new ConnectionException(
                    "the statement was not prepared in time, so it was not executed")),
        () -> waiting.completeExceptionally(closedError()));
    return waiting;
  }

  /**
   * Returns whether a statement was not executed, and perhaps because the types of its columns have
   * changed since it was prepared. A wrong value is more often a mistake of the application, so it
   * does not make the session prepare a text more than once a second.
   */
  private static boolean mayHaveOldTypes(
      Throwable error, CompletableFuture<PreparedStatement> preparation) {
    Throwable cause = BlockingCall.unwrapped(error);
    return cause instanceof InvalidValueException
        ? preparation.join().mayHaveOldTypes()
        : cause instanceof ServerException refused && refused.code() == ErrorCode.UNPREPARED;
  }

  /**
   * Prepares a statement on one node. Other nodes prepare it when they first execute it. A prepared
   * statement is faster to execute, and is sent to a replica of its row. It keeps the present
   * keyspace of the session, also after {@code USE}.
   */
  public PreparedStatement prepare(String cql) {
    return prepare(cql, keyspace);
  }

  PreparedStatement prepare(String cql, @Nullable String inKeyspace) {
    return await(
        prepareText(new StatementCache.Text(cql, inKeyspace)), config.requestTimeout().toMillis());
  }

  /** Like {@link #prepare}, without waiting. */
  public CompletableFuture<PreparedStatement> prepareAsync(String cql) {
    return prepareText(new StatementCache.Text(cql, keyspace));
  }

  private CompletableFuture<PreparedStatement> prepareText(StatementCache.Text text) {
    if (cluster.isClosed()) {
      return CompletableFuture.failedFuture(closedError());
    }
    long deadlineNanos = System.nanoTime() + config.requestTimeout().toNanos();
    return AnyNodeRequest.start(
        cluster,
        new Request.Prepare(text.cql(), text.keyspace()),
        response -> {
          if (response instanceof Response.Prepared prepared) {
            return new PreparedStatement(text.cql(), text.keyspace(), prepared, config.codecs());
          }
          throw new ConnectionException("unexpected " + response);
        },
        deadlineNanos);
  }

  private <T> T await(CompletableFuture<T> future, long limitMillis) {
    if (cluster.isOwnThread()) {
      throw new IllegalStateException(
          "blocking calls are not allowed on a driver thread: call the method whose"
              + " name ends with Async");
    }
    return BlockingCall.await(future, limitMillis);
  }

  SessionConfig config() {
    return config;
  }

  Cluster cluster() {
    return cluster;
  }

  private Duration timeout(Statement statement) {
    Duration timeout = statement.timeout();
    return timeout == null ? config.requestTimeout() : timeout;
  }

  DriverLog log() {
    return log;
  }

  /** The default keyspace: that of the last {@code USE}, or else of the builder, or null. */
  public @Nullable String keyspace() {
    return keyspace;
  }

  @Nullable String keyspaceOf(Statement statement) {
    return statement.keyspace() == null ? keyspace : statement.keyspace();
  }

  void use(String name) {
    keyspace = name;
  }

  /** The addresses of the known nodes. */
  public Set<InetSocketAddress> nodes() {
    return cluster.nodes();
  }

  /** The metrics of each known node, as they are now. */
  public Map<InetSocketAddress, NodeMetrics> metrics() {
    return cluster.metrics();
  }

  /**
   * Adds a listener that is told when most nodes report a node as down, and when it is up again.
   */
  public void addListener(NodeListener listener) {
    cluster.addListener(listener);
  }

  /**
   * Refuses new statements, waits for the writes under way, and closes all connections. The wait
   * ends after the request timeout of the session, or when the thread is interrupted. Requests that
   * still have no response then fail. On a thread of the driver, this method returns at once, and
   * another thread does the waiting.
   */
  @Override
  public void close() {
    isClosing = true;
    if (cluster.isOwnThread()) {
      Thread closer = new Thread(this::close, "quorate-close");
      closer.setDaemon(false);
      closer.start();
      return;
    }
    try {
      CompletableFuture.allOf(changes.toArray(CompletableFuture<?>[]::new))
          .get(config.requestTimeout().toNanos(), TimeUnit.NANOSECONDS);
    } catch (ExecutionException | TimeoutException e) {
      // The caller of each write gets its error.
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    cluster.close();
  }
}
