package io.quorate.client;

import io.quorate.protocol.BoundValues;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.QueryParameters;
import io.quorate.protocol.Request;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A statement with its values and the options of its execution.
 *
 * <pre>{@code
 * Statement.of("SELECT name FROM users WHERE id = ?", id).withConsistency(QUORUM)
 * }</pre>
 *
 * <p>Immutable: each method that begins with {@code with} returns a changed copy. A statement
 * copies its values, so the application can reuse its collections, arrays and buffers. An object
 * with a {@linkplain SessionBuilder#codec codec} is read when the statement is passed to a session.
 */
public final class Statement {
  /**
   * The value for a marker whose column stays as it is. In contrast, null deletes the value of the
   * column.
   */
  public static final Object UNSET =
      new Object() {
        @Override
        public String toString() {
          return "UNSET";
        }
      };

  private final String text;
  private final @Nullable PreparedStatement prepared;
  private final BoundValues values;

  /**
   * The values of a text whose markers are not known yet: {@code Object[]} or {@link NamedValues}.
   * Null if there are none.
   */
  private final @Nullable Object arguments;

  /** Null unless this is a batch. Set on a new copy, like the options. */
  private @Nullable BatchParts batch;

  /** Null until it is needed. Threads that race compute the same value. */
  private @Nullable TextKind kind;

  // The options are set on a new copy, and do not change after that.
  private @Nullable ConsistencyLevel consistency;
  private byte @Nullable [] pagingState;
  private int pageSize;
  private boolean isIdempotent;
  private long argumentBytes;
  private boolean traced;
  private boolean isLocal;
  private RareOptions rare = RareOptions.NONE;

  /**
   * The keyspace of a feed, a publisher or a first page; null for the present one of the session.
   */
  private @Nullable String keyspace;

  /** The options that few statements have. They are apart, so that other statements are small. */
  private record RareOptions(
      @Nullable ConsistencyLevel serialConsistency,
      @Nullable Duration timeout,
      long timestampMicros,
      @Nullable CausalScope scope,
      @Nullable UUID requestId) {
    static final RareOptions NONE =
        new RareOptions(null, null, QueryParameters.NO_TIMESTAMP, null, null);
  }

  private Statement(
      String text,
      @Nullable PreparedStatement prepared,
      BoundValues values,
      @Nullable Object arguments) {
    this.text = text;
    this.prepared = prepared;
    this.values = values;
    this.arguments = arguments;
  }

  /** Creates a statement with the options of another one. */
  private Statement(
      Statement options,
      @Nullable PreparedStatement prepared,
      BoundValues values,
      @Nullable Object arguments) {
    this(options.text, prepared, values, arguments);
    this.argumentBytes = arguments == null ? 0 : options.argumentBytes;
    this.batch = options.batch;
    this.consistency = options.consistency;
    this.pagingState = options.pagingState;
    this.pageSize = options.pageSize;
    this.isIdempotent = options.isIdempotent;
    this.traced = options.traced;
    this.isLocal = options.isLocal;
    this.rare = options.rare;
    this.keyspace = options.keyspace;
  }

  private Statement copy() {
    return new Statement(this, prepared, values, arguments);
  }

  /**
   * Creates a statement from its CQL text, with a value for each {@code ?} in the text.
   *
   * <p>The session prepares a text that has values when it first executes it, and keeps it for the
   * next time. So keep the text the same, and pass what changes as values.
   *
   * @param values their Java types are those of {@link Row}
   */
  public static Statement of(String text, @Nullable Object... values) {
    ValueCopier copier = new ValueCopier(Codecs.BUILT_IN);
    return ofCopies(text, values.length == 0 ? null : copier.copyAll(values), copier);
  }

  /** Creates a statement from its CQL text, with a value for each {@code :name} in the text. */
  public static Statement of(String text, NamedValues values) {
    ValueCopier copier = new ValueCopier(Codecs.BUILT_IN);
    return ofCopies(text, values.copy(copier), copier);
  }

  private static Statement ofCopies(String text, @Nullable Object arguments, ValueCopier copier) {
    Statement statement = new Statement(text, null, BoundValues.NONE, arguments);
    statement.argumentBytes = copier.sizeBytes();
    return statement;
  }

  /**
   * Creates a logged batch: in the end, all of its writes are applied or none. Options, such as the
   * consistency level, are set on the batch. It is sent to a replica of its first statement.
   *
   * @throws IllegalArgumentException if there is no statement, or one has options of its own
   */
  public static Statement batch(List<Statement> statements) {
    return of("").with(new BatchParts(Request.Batch.Kind.LOGGED, statements));
  }

  /** Like {@link #batch}, but faster. After a failure, only some partitions may have changed. */
  public static Statement unloggedBatch(List<Statement> statements) {
    return of("").with(new BatchParts(Request.Batch.Kind.UNLOGGED, statements));
  }

  /** Like {@link #unloggedBatch}, for updates of counters. */
  public static Statement counterBatch(List<Statement> statements) {
    return of("").with(new BatchParts(Request.Batch.Kind.COUNTER, statements));
  }

  /** Begins a transaction, which reads and changes rows of several partitions as one step. */
  public static TransactionBuilder transaction() {
    return new TransactionBuilder();
  }

  Statement with(BatchParts parts) {
    Statement copy = copy();
    copy.batch = parts;
    return copy;
  }

  @Nullable BatchParts batch() {
    return batch;
  }

  /** Returns whether this has an option that a batch would ignore. */
  boolean hasOptions() {
    return consistency != null || traced || isLocal || !rare.equals(RareOptions.NONE);
  }

  /** Returns a prepared statement of this one that must not be executed any more, or null. */
  @Nullable PreparedStatement stale() {
    if (batch != null) {
      return batch.prepared().stream().filter(PreparedStatement::isStale).findAny().orElse(null);
    }
    return prepared != null && prepared.isStale() ? prepared : null;
  }

  /** The prepared statements that a node must know to execute this one. */
  List<PreparedStatement> allPrepared() {
    if (batch != null) {
      return batch.prepared();
    }
    return prepared == null ? List.of() : List.of(prepared);
  }

  static Statement bound(PreparedStatement prepared, BoundValues values) {
    return new Statement("", prepared, values, null);
  }

  /** Returns whether the session must prepare the text, because its values are not encoded yet. */
  boolean isUnbound() {
    return arguments != null || (batch != null && batch.isUnbound());
  }

  /** Returns a statement that no longer reads the objects for which there are codecs. */
  Statement convertedBy(Codecs codecs) {
    if (!codecs.hasUserCodecs() || !isUnbound()) {
      return this;
    }
    if (batch != null) {
      return with(batch.map(each -> each.convertedBy(codecs)));
    }
    ValueCopier copier = new ValueCopier(codecs);
    Object copied =
        arguments instanceof NamedValues named
            ? named.copy(copier)
            : copier.copyAll((@Nullable Object[]) Objects.requireNonNull(arguments));
    return new Statement(this, null, values, copied);
  }

  /** Returns this statement with encoded values. */
  Statement boundTo(Function<String, PreparedStatement> preparedByText) {
    if (batch != null) {
      return with(batch.map(each -> each.isUnbound() ? each.boundTo(preparedByText) : each));
    }
    PreparedStatement target = preparedByText.apply(text);
    Statement bound =
        arguments instanceof NamedValues named
            ? target.bind(named)
            : target.bind((@Nullable Object[]) Objects.requireNonNull(arguments));
    return new Statement(this, target, bound.values, null);
  }

  /** The CQL text; empty for a batch, and for the statement of a {@link PreparedStatement}. */
  public String text() {
    return text;
  }

  @Nullable PreparedStatement prepared() {
    return prepared;
  }

  /** Estimates the memory of the text and the values. */
  long valueBytes() {
    return (prepared == null ? text.length() : 0)
        + values.bytes().length
        + argumentBytes
        + (batch == null ? 0 : batch.statements().stream().mapToLong(Statement::valueBytes).sum());
  }

  BoundValues values() {
    return values;
  }

  /** The number of replicas that must answer; null for the session's level. */
  public @Nullable ConsistencyLevel consistency() {
    return consistency;
  }

  /** Returns a copy with another number of replicas that must answer; null for the session's. */
  public Statement withConsistency(@Nullable ConsistencyLevel level) {
    Statement copy = copy();
    copy.consistency = level;
    return copy;
  }

  /** The replicas that decide on a conditional update; null for the session's level. */
  public @Nullable ConsistencyLevel serialConsistency() {
    return rare.serialConsistency;
  }

  /** Returns a copy whose condition is decided at {@code SERIAL} or {@code LOCAL_SERIAL}. */
  public Statement withSerialConsistency(ConsistencyLevel level) {
    Statement copy = copy();
    copy.rare =
        new RareOptions(
            checkSerial(level), rare.timeout, rare.timestampMicros, rare.scope, rare.requestId);
    return copy;
  }

  static ConsistencyLevel checkSerial(ConsistencyLevel level) {
    if (!level.isSerial()) {
      throw new IllegalArgumentException(
          "the serial consistency level must be SERIAL or LOCAL_SERIAL, not " + level);
    }
    return level;
  }

  /** The rows per page; 0 for the session's number, negative without paging. */
  public int pageSize() {
    return pageSize;
  }

  /** Returns a copy with another number of rows per page. A negative number disables paging. */
  public Statement withPageSize(int rows) {
    Statement copy = copy();
    copy.pageSize = rows;
    return copy;
  }

  /** The position of the page; null for the first one. */
  public byte @Nullable [] pagingState() {
    return pagingState == null ? null : pagingState.clone();
  }

  /** Returns a copy that reads the page at a position, see {@link ResultPage#pagingState}. */
  public Statement withPagingState(byte @Nullable [] state) {
    Statement copy = copy();
    copy.pagingState = state == null ? null : state.clone();
    return copy;
  }

  @Nullable String keyspace() {
    return keyspace;
  }

  /** Returns a copy that a later {@code USE} does not affect. */
  Statement inKeyspace(@Nullable String name) {
    Statement copy = copy();
    copy.keyspace = name;
    return copy;
  }

  /** The time limit, with all retries; null for the session's. */
  public @Nullable Duration timeout() {
    return rare.timeout;
  }

  /** Returns a copy with another time limit. */
  public Statement withTimeout(Duration limit) {
    Statement copy = copy();
    copy.rare =
        new RareOptions(
            rare.serialConsistency, limit, rare.timestampMicros, rare.scope, rare.requestId);
    return copy;
  }

  /**
   * The time of a write in microseconds since 1970, or {@link Long#MIN_VALUE} if it has none of its
   * own. Of two writes to a column, the one with the later time wins.
   */
  public long timestampMicros() {
    return rare.timestampMicros;
  }

  /**
   * Returns a copy that writes with this time instead of the current one. A conditional update
   * ignores it. Quorate refuses a time that is more than a minute ahead; use {@code USING
   * TIMESTAMP} for that.
   */
  public Statement withTimestampMicros(long micros) {
    Statement copy = copy();
    copy.rare =
        new RareOptions(rare.serialConsistency, rare.timeout, micros, rare.scope, rare.requestId);
    return copy;
  }

  @Nullable CausalScope scope() {
    return rare.scope;
  }

  /**
   * Returns a copy in a causal scope. Its reads return nothing older than the scope has read or
   * written before. Reads need the complete partition key. Conditional updates and updates of
   * counters cannot have a scope.
   */
  public Statement withScope(CausalScope scope) {
    Statement copy = copy();
    copy.rare =
        new RareOptions(
            rare.serialConsistency, rare.timeout, rare.timestampMicros, scope, rare.requestId);
    return copy;
  }

  @Nullable UUID requestId() {
    return rare.requestId;
  }

  /**
   * Returns a copy of a transaction or conditional update that is applied at most once, however
   * often the application executes it. Each execution within five minutes gets the first answer.
   * Use this to learn the outcome after a time-out. The node refuses it for other writes that a
   * repetition would apply again, such as an increment of a counter or an append to a list.
   *
   * <p>Without this, each execution of a transaction is a new one. The driver itself retries it
   * safely in any case.
   */
  public Statement once() {
    Statement copy = copy();
    copy.rare =
        new RareOptions(
            rare.serialConsistency, rare.timeout, rare.timestampMicros, rare.scope, newRequestId());
    return copy;
  }

  /** Returns a timeuuid with the present time. Its 62 random bits make it unique. */
  static UUID newRequestId() {
    return Uuids.timeBased(Instant.ofEpochMilli(System.currentTimeMillis()));
  }

  /** Returns whether this may be sent again when its outcome is unknown. */
  public boolean isIdempotent() {
    return isIdempotent;
  }

  /**
   * Returns a copy that may be sent again when its outcome is unknown, and to a second node while
   * the first one does not answer. Reads are always treated like this.
   *
   * <p>An idempotent write has the same timestamp in each attempt. The session first reads it from
   * the clock of the cluster, which takes a round trip.
   *
   * <p>Do not use this for statements that add to a counter, a list or, with {@code IF}, a value,
   * nor for those that contain {@code now()} or {@code uuid()}. A retried {@code TRUNCATE} or
   * conditional update can undo a later write.
   */
  public Statement idempotent() {
    Statement copy = copy();
    copy.isIdempotent = true;
    return copy;
  }

  boolean isLocal() {
    return isLocal;
  }

  /**
   * Returns a copy that is sent only to nodes of the session's local data centre. Statements at a
   * {@code LOCAL_} level stay there anyway, unless {@link SessionBuilder#remoteFailover} is set.
   */
  public Statement inLocalDatacenter() {
    Statement copy = copy();
    copy.isLocal = true;
    return copy;
  }

  /** Returns whether the server traces the execution. */
  boolean traced() {
    return traced;
  }

  /** Returns a copy whose execution is traced: {@link ResultPage#traceId} names the trace. */
  public Statement withTracing() {
    Statement copy = copy();
    copy.traced = true;
    return copy;
  }

  TextKind kind() {
    if (prepared != null) {
      return prepared.kind();
    }
    TextKind known = kind;
    if (known == null) {
      known = batch == null ? TextKind.of(text) : batch.textKind();
      kind = known;
    }
    return known;
  }

  boolean isRead() {
    return kind() == TextKind.READ;
  }

  boolean isTransaction() {
    return kind() == TextKind.TRANSACTION;
  }

  boolean isUnconditionalWrite() {
    return kind() == TextKind.WRITE;
  }

  /** Returns whether a write is certain to have its own timestamp. A marker may be left unset. */
  boolean hasTimestamp() {
    if (rare.timestampMicros != QueryParameters.NO_TIMESTAMP) {
      return true;
    }
    if (batch != null) {
      return batch.statements().stream().allMatch(Statement::hasTimestamp);
    }
    if (prepared != null) {
      return prepared.hasTimestamp(values);
    }
    return TextKind.hasTimestamp(text)
        && (arguments == null
            || (arguments instanceof Object[] given && !Arrays.asList(given).contains(UNSET)));
  }

  /** The CQL text, without the values. */
  @Override
  public String toString() {
    if (batch != null) {
      return batch.toString();
    }
    return prepared == null ? text : prepared.query();
  }
}
