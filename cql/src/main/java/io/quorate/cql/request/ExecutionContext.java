package io.quorate.cql.request;

import io.quorate.coordinator.request.CausalSession;
import io.quorate.coordinator.request.Coordinator;
import io.quorate.coordinator.request.RequestContext;
import io.quorate.cql.functions.ScalarFunction;
import io.quorate.cql.functions.TimeUuids;
import io.quorate.environment.Clock;
import io.quorate.environment.MemoryBudget;
import io.quorate.environment.Randomness;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.roles.Access;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.protocol.BoundValues;
import io.quorate.protocol.CausalContext;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.QueryParameters;
import io.quorate.protocol.Response;
import io.quorate.protocol.types.CqlType;
import io.quorate.sstable.row.Dates;
import io.quorate.sstable.row.Mutation;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The context of one execution of a statement: bound values, time, and the services for functions.
 * Owned by one thread at a time. It may be passed to another shard that executes the statement.
 */
public final class ExecutionContext implements ScalarFunction.Context {
  /** A {@code now_in_seconds} that is at most this old means the present. */
  private static final int CLIENT_LAG_SECONDS = 10;

  private final NodeServices node;
  private final @Nullable CausalSession session;
  private final ClientState client;
  private final Access access;
  private final QueryParameters parameters;
  private final BoundValues values;
  private final long nowSeconds;
  private final ElementIds elementIds;
  private final ChangeSize changeSize;
  private final Work work;
  private final ResponseReceiver receiver;
  private long timestampMicros;

  /** The time limit that the statement has asked for; negative if there is none. */
  private long timeoutNanos = -1;

  /** The row of an {@code INSERT JSON} that was decoded last, and its values. */
  private @Nullable EncodedRow jsonRow;

  private Map<String, byte @Nullable []> jsonValues = Map.of();

  /** The columns of the row of each LET of a transaction; empty if a LET has found no row. */
  private List<List<byte @Nullable []>> letRows = List.of();

  /** A row whose columns are all in one value, such as a JSON object. */
  public interface EncodedRow {
    /** Returns the values by the names of their columns. */
    Map<String, byte @Nullable []> decode(ExecutionContext context);
  }

  /** The services of the node that all executions share. */
  public record NodeServices(
      Coordinator coordinator,
      Clock clock,
      Randomness random,
      TimeUuids timeUuids,
      Supplier<Guardrails> guardrails,
      LargeData largeData,
      BackdatedWrites backdatedWrites,
      Computations computations) {}

  /**
   * Creates the context of a request.
   *
   * @param access the permissions of the client
   * @param receiver the receiver of the response
   */
  public ExecutionContext(
      NodeServices node,
      ClientState client,
      Access access,
      QueryParameters parameters,
      ResponseReceiver receiver) {
    this.node = node;
    this.session = session(parameters.causalContext(), receiver);
    this.client = client;
    this.access = access;
    this.parameters = parameters;
    this.values = parameters.values();
    this.timestampMicros = QueryParameters.NO_TIMESTAMP;
    this.nowSeconds = expirySeconds(parameters.nowSeconds(), node.clock().wallSeconds(), access);
    this.elementIds = ElementIds.of(node.timeUuids());
    this.changeSize = new ChangeSize();
    this.work = new Work(node.clock(), client, receiver, node.computations());
    this.receiver = receiver;
  }

  /**
   * Returns the time by which values expire. An earlier time than the node's shows expired values,
   * so only a superuser gets it.
   *
   * @param given the {@code now_in_seconds} of the request
   */
  private static long expirySeconds(int given, long clockSeconds, Access access) {
    if (given == QueryParameters.NO_NOW) {
      return clockSeconds;
    }
    if (given < 0) {
      throw RequestException.invalid("now_in_seconds is " + given + ", but cannot be negative");
    }
    if (access.isSuperuser()) {
      return given;
    }
    if (given < clockSeconds - CLIENT_LAG_SECONDS) {
      throw RequestException.unauthorized(
          "User %s is no superuser, cannot use a now_in_seconds that is %d s in the past. Leave it out"
              .formatted(access.name(), clockSeconds - given));
    }
    return Math.max(given, clockSeconds);
  }

  private static @Nullable CausalSession session(
      @Nullable CausalContext seen, ResponseReceiver receiver) {
    if (seen == null) {
      return null;
    }
    receiver.sees(seen);
    return new CausalSession(seen, receiver::sees);
  }

  /** Creates another context of the same request. */
  private ExecutionContext(
      ExecutionContext request,
      Access access,
      BoundValues values,
      long timestampMicros,
      long nowSeconds,
      ElementIds elementIds,
      ChangeSize changeSize,
      Work work) {
    this.node = request.node;
    this.session = request.session;
    this.client = request.client;
    this.access = access;
    this.parameters = request.parameters;
    this.values = values;
    this.timestampMicros = timestampMicros;
    this.nowSeconds = nowSeconds;
    this.elementIds = elementIds;
    this.changeSize = changeSize;
    this.work = work;
    this.receiver = request.receiver;
  }

  /** Returns a context with the same time for another statement of a batch. */
  public ExecutionContext withValues(BoundValues others) {
    return new ExecutionContext(
        this, access, others, stamp(), nowSeconds, elementIds, changeSize, work);
  }

  /** Returns a context in which values expire by the confirmed time, which may be 0. */
  public ExecutionContext atConfirmedTime() {
    return at(timestampMicros, node.clock().confirmedSeconds(), elementIds, changeSize, work);
  }

  /** Returns a context for the evaluation of a conditional update at a given time. */
  public ExecutionContext at(
      long micros, long seconds, ElementIds ids, ChangeSize size, Work itsWork) {
    return new ExecutionContext(this, access, values, micros, seconds, ids, size, itsWork);
  }

  /**
   * Returns a context for the terms of a transaction.
   *
   * @param viewer decides whether values are masked
   * @param rows the columns of the row of each LET; empty if a LET has found no row
   */
  public ExecutionContext reading(Access viewer, List<List<byte @Nullable []>> rows) {
    ExecutionContext context =
        new ExecutionContext(
            this, viewer, values, timestampMicros, nowSeconds, elementIds, changeSize, work);
    context.letRows = rows;
    return context;
  }

  /** Returns the columns of the row that a LET has read; empty if it has found no row. */
  public List<byte @Nullable []> letRow(int index) {
    return letRows.get(index);
  }

  public MemoryBudget.Account memory() {
    return client.memory();
  }

  public ClientState client() {
    return client;
  }

  /** Counts writes towards the turn of the role. */
  public void chargeWrites(int count) {
    node.computations().turns().chargeWrites(count);
  }

  /** Continues the request on this shard, after other requests have had their turn. */
  public void later(Runnable rest) {
    node.computations().turns().later(client.workload(), rest);
  }

  /**
   * Computes a value, and passes it on. If that is too much for a shard, the computation begins
   * again on another thread. So it must have no effect outside this context.
   *
   * @param then called on this shard, mostly before this method returns
   * @param answer gets the errors after a move. The other errors are thrown
   */
  public <T> void compute(Supplier<T> computation, Consumer<T> then, Consumer<Response> answer) {
    T value;
    work.setMovable(true);
    try {
      value = computation.get();
    } catch (Work.TooLong e) {
      computeAgain(computation, then, answer);
      return;
    }
    work.setMovable(false);
    then.accept(value);
  }

  private <T> void computeAgain(
      Supplier<T> computation, Consumer<T> then, Consumer<Response> answer) {
    work.beginAgain(0);
    changeSize.clear();
    elementIds.restart();
    offShard(
        () -> {
          T value = computation.get();
          return () -> Errors.answering(answer, () -> then.accept(value));
        },
        e -> Errors.answer(answer, e));
  }

  /**
   * Runs a step on another thread, which owns this context meanwhile.
   *
   * @param step returns the task with which this shard continues
   * @param failed gets the exception of the step, or the reason why it has not run, on this shard
   */
  public void offShard(Supplier<Runnable> step, Consumer<RuntimeException> failed) {
    node.computations().run(client, work, step, failed);
  }

  public Access access() {
    return access;
  }

  public QueryParameters parameters() {
    return parameters;
  }

  public BoundValues values() {
    return values;
  }

  /** Returns the values of an {@code INSERT JSON}. Decodes them once for all its columns. */
  @SuppressWarnings("ReferenceEquality") // comparing the tables would cost more than decoding
  public Map<String, byte @Nullable []> columnsOf(EncodedRow row) {
    if (row != jsonRow) {
      jsonValues = row.decode(this);
      jsonRow = row;
    }
    return jsonValues;
  }

  public long nowSeconds() {
    return nowSeconds;
  }

  /**
   * Returns the date of new tombstones. Its mark is the last grant that this node knows, so that a
   * change feed can tell which roles may see the deleted key.
   */
  public long deletionDate() {
    return Dates.of(nowSeconds, node.coordinator().metadata().grants().last());
  }

  /** Returns the date at which a new value expires. Only a table with a feed pays for a mark. */
  public long expiryDate(TableMetadata table, int ttlSeconds) {
    ClusterMetadata metadata = node.coordinator().metadata();
    int mark = metadata.feeds().has(table.id()) ? metadata.grants().last() : 0;
    return Dates.of(nowSeconds + ttlSeconds, mark);
  }

  /**
   * The timestamp of the request, or a timestamp of this node, which stays the same for the whole
   * execution.
   *
   * @throws RequestException when this node's clock is wrong
   */
  public long timestampMicros() {
    long micros = stamp();
    if (micros == QueryParameters.NO_TIMESTAMP) {
      throw RequestException.wrongClock(node.coordinator());
    }
    return micros;
  }

  /**
   * Returns a new timestamp of this node, whatever the request says.
   *
   * @throws RequestException when this node's clock is wrong
   */
  public long serverTimestampMicros() {
    long micros = node.coordinator().nextTimestampMicros();
    if (micros == QueryParameters.NO_TIMESTAMP) {
      throw RequestException.wrongClock(node.coordinator());
    }
    return micros;
  }

  /** Returns whether the request has a {@code now_in_seconds} that lies in the future. */
  public boolean looksAhead() {
    return nowSeconds > clockSeconds();
  }

  private long clockSeconds() {
    boolean hasOwnTime = parameters.nowSeconds() != QueryParameters.NO_NOW;
    return hasOwnTime ? node.clock().wallSeconds() : nowSeconds;
  }

  /** Checks and records the timestamp that a driver has sent with its request. */
  public void useDriverTimestamp(long micros, TableMetadata table) {
    DriverClock.check(micros, clockSeconds(), table, node.coordinator());
    useClientTimestamp(micros, table);
  }

  /** Checks and records a timestamp that the client has given to a write. */
  public void useClientTimestamp(long micros, TableMetadata table) {
    guardrails().checkTimestamp(micros, clockSeconds(), table, this);
    if (micros < nowSeconds * 1_000_000) { // spares most writes a reading of the clock
      node.backdatedWrites().add(table.id(), micros);
    }
  }

  private long stamp() {
    if (timestampMicros == QueryParameters.NO_TIMESTAMP) {
      timestampMicros =
          parameters.timestampMicros() != QueryParameters.NO_TIMESTAMP
              ? parameters.timestampMicros()
              : node.coordinator().nextTimestampMicros();
    }
    return timestampMicros;
  }

  /** Returns the receiver of the response, which also takes statistics. */
  public ResponseReceiver receiver() {
    return receiver;
  }

  /** Replaces the time limit of the node. Contexts of the statements of a batch are not changed. */
  public void setTimeout(long nanos) {
    timeoutNanos = nanos;
  }

  /**
   * Returns the monotonic time at which the request times out. Seldom reads the clock.
   *
   * @param usualMillis the time limit if the statement has none of its own
   */
  public long deadlineNanos(long usualMillis) {
    return receiver.startNanos(node.clock())
        + (timeoutNanos < 0 ? TimeUnit.MILLISECONDS.toNanos(usualMillis) : timeoutNanos);
  }

  /** Returns the context for a request of this execution to the coordinator. */
  public RequestContext request(ConsistencyLevel level, long deadlineNanos) {
    return new RequestContext(
        level, deadlineNanos, receiver.trace(), session, client.workload().isBatch());
  }

  /**
   * Refuses a request that has no causal order, if the client has asked for one.
   *
   * @param request the kind of the request, as the subject of the error message
   */
  public void refuseCausality(String request) {
    if (parameters.causalContext() != null) {
      throw RequestException.invalid(
          request + " cannot have a " + CausalContext.KEY + ". Send the statement without it");
    }
  }

  /** Returns whether a request for one partition goes on; see {@link ResponseReceiver#mayUse}. */
  public boolean mayUse(TableMetadata table, long token, byte[] key) {
    receiver.concerns(table.id(), token, key, 0, key.length);
    return receiver.mayUse(table, token, 0);
  }

  /** The same for a write, whose size counts. */
  public boolean mayUse(TableMetadata table, Mutation write) {
    receiver.concerns(
        table.id(), write.token(), write.bytes(), write.keyOffset(), write.keyLength());
    return receiver.mayUse(table, write.token(), write.sizeBytes());
  }

  /** Adds a warning to the response. */
  public void warn(String warning) {
    receiver.warns(warning);
  }

  public Guardrails guardrails() {
    return node.guardrails().get();
  }

  public LargeData largeData() {
    return node.largeData();
  }

  public Coordinator coordinator() {
    return receiver.coordinator(node.coordinator());
  }

  @Override
  public long nowMicros() {
    return node.coordinator().nowMicros();
  }

  public Clock clock() {
    return node.clock();
  }

  @Override
  public Randomness random() {
    return node.random();
  }

  @Override
  public long token(List<byte[]> key) {
    boolean isEmpty = key.size() == 1 && key.getFirst().length == 0;
    return isEmpty ? Long.MIN_VALUE : coordinator().token(PartitionKeyFormat.encode(key));
  }

  @Override
  public TimeUuids timeUuids() {
    return node.timeUuids();
  }

  /** Returns the size of the changes of all statements of the request. */
  public ChangeSize changeSize() {
    return changeSize;
  }

  /** Returns the work of all statements of the request. */
  public Work work() {
    return work;
  }

  @Override
  public void computed(long bytes) {
    work.computed(bytes);
  }

  @Override
  public void expects(CqlType type, byte @Nullable [] value) {
    work.expects(type, value);
  }

  @Override
  public void expectsLongCalculation() {
    work.expectsLongCalculation();
  }

  /** Returns the identifiers for elements that the request writes to lists. */
  public ElementIds elementIds() {
    return elementIds;
  }
}
