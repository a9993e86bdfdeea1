package io.quorate.cql;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cql.request.ClientState;
import io.quorate.cql.request.Computations;
import io.quorate.cql.request.ExecutedStatement;
import io.quorate.cql.request.Guardrails;
import io.quorate.cql.request.LargeData;
import io.quorate.cql.request.ResponseReceiver;
import io.quorate.cql.request.Timeouts;
import io.quorate.cql.roles.Passwords;
import io.quorate.cql.system.SystemTables;
import io.quorate.environment.Callback;
import io.quorate.environment.Clock;
import io.quorate.environment.MemoryBudget;
import io.quorate.environment.Randomness;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.roles.Login;
import io.quorate.metadata.roles.Role;
import io.quorate.metadata.roles.RoleUsage;
import io.quorate.metadata.settings.ClusterVersion;
import io.quorate.protocol.BoundValues;
import io.quorate.protocol.ColumnSpec;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.CustomPayload;
import io.quorate.protocol.Md5;
import io.quorate.protocol.QueryParameters;
import io.quorate.protocol.Request;
import io.quorate.protocol.Response;
import io.quorate.protocol.types.BigEndian;
import io.quorate.protocol.types.JavaValues;
import io.quorate.protocol.types.ValueFormat;
import io.quorate.sstable.row.Outlier;
import io.quorate.sstable.row.SizeEstimate;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** A client of a query processor, with a coordinator in memory. Statements and results are text. */
public final class Cql {
  final FixedActivity activity = new FixedActivity();

  final FakeCoordinator coordinator = new FakeCoordinator();
  final MemoryBudget memory = new MemoryBudget(64 << 20);
  ClientState client = new ClientState(memory.open(), null);
  final TestShards shards = new TestShards(2);
  final QueryProcessor processor;
  long wallSeconds = 1_000_000;

  /** The time that passes with each reading of the monotonic clock. */
  long nanosPerReading;

  /** Gives the further time that passes before each reading of the monotonic clock. */
  LongSupplier pauseNanos = () -> 0;

  /** The time that each read of the coordinator takes. */
  long nanosPerRead;

  private long passedNanos;
  int nowInSeconds = QueryParameters.NO_NOW;
  long driverMicros = QueryParameters.NO_TIMESTAMP;
  int pageSize;
  int minPasswordLength = 1;
  byte @Nullable [] pagingState;
  ConsistencyLevel level = ConsistencyLevel.ONE;
  @Nullable UUID requestId;

  /** The warnings of all requests so far. */
  final List<String> warnings = new ArrayList<>();

  /** The last statement, as logs show it. */
  @Nullable ExecutedStatement lastStatement;

  /** The outliers that each table is said to have. */
  final List<Outlier> outliers = new ArrayList<>();

  final LargeData largeData;
  private final Guardrails guardrails;

  public Cql() {
    this(Guardrails.DEFAULT);
  }

  Cql(Guardrails guardrails) {
    this.guardrails = guardrails;
    this.largeData = new LargeData(guardrails::storedData, table -> outliers);
    processor = processor(() -> wallSeconds);
    coordinator.clockMicros = () -> wallSeconds * 1_000_000;
    coordinator.decoder = processor::decode;
    coordinator.change(
        new MetadataChange.RaiseVersion(ClusterVersion.LATEST), 0, Callback.ended(() -> {}));
    run(
        "CREATE KEYSPACE ks WITH replication = {'class': 'SimpleStrategy',"
            + " 'replication_factor': 1}");
    run("USE ks");
  }

  /** Returns the processor of a node with its own clock. */
  QueryProcessor processor(LongSupplier seconds) {
    Clock clock =
        new Clock() {
          @Override
          public long nanos() {
            passedNanos += nanosPerReading + pauseNanos.getAsLong();
            return wallMicros() * 1_000 + passedNanos + coordinator.reads * nanosPerRead;
          }

          @Override
          public long wallMicros() {
            return seconds.getAsLong() * 1_000_000;
          }
        };
    Random random = new Random(1);
    Randomness randomness = random::nextLong;

    return new QueryProcessor(
        coordinator,
        new SystemTables(
            coordinator,
            coordinator,
            "test cluster",
            (table, tokens) -> new SizeEstimate(0, 0),
            table -> outliers,
            List::of,
            activity),
        shards.shards(),
        Runnable::run,
        new Computations(shards.shards(), clock, shards::offShard, () -> {}),
        new Passwords(shards.shards(), Runnable::run, randomness, () -> minPasswordLength),
        clock,
        randomness,
        8 << 20,
        () -> Timeouts.DEFAULT,
        () -> guardrails,
        largeData);
  }

  Response answer(Consumer<ResponseReceiver> request) {
    AtomicReference<@Nullable Response> received = new AtomicReference<>();
    request.accept(
        new ResponseReceiver() {
          @Override
          public void executes(ExecutedStatement statement) {
            lastStatement = statement;
          }

          @Override
          public void warns(String warning) {
            warnings.add(warning);
          }

          @Override
          public void accept(Response response) {
            assertThat(shards.current()).as("answered where it came in").isZero();
            assertThat(received.compareAndSet(null, response)).as("answered once").isTrue();
          }
        });
    shards.run();
    Response response = received.get();
    if (response == null) {
      throw new AssertionError("no answer");
    }
    return response;
  }

  private QueryParameters parameters(BoundValues values) {
    return new QueryParameters(
        level,
        values,
        false,
        pageSize,
        pagingState,
        ConsistencyLevel.SERIAL,
        driverMicros,
        null,
        nowInSeconds,
        requestId == null ? null : new CustomPayload(requestId, null));
  }

  Response query(String text) {
    return answer(
        to -> processor.query(new Request.Query(text, parameters(BoundValues.NONE)), client, to));
  }

  Response.Prepared prepare(String text) {
    return (Response.Prepared)
        answer(to -> processor.prepare(new Request.Prepare(text, null), client, to));
  }

  /** Prepares and executes with Java values; null is null. */
  Response execute(String text, @Nullable Object... values) {
    Response.Prepared prepared = prepare(text);
    return execute(prepared.statementId(), bind(prepared, values));
  }

  Response execute(Md5 id, BoundValues values) {
    return answer(
        to -> processor.execute(new Request.Execute(id, null, parameters(values)), client, to));
  }

  static BoundValues bind(Response.Prepared prepared, @Nullable Object... values) {
    List<byte @Nullable []> bytes = new ArrayList<>();
    for (int i = 0; i < values.length; i++) {
      Object value = values[i];
      bytes.add(
          value == null
              ? null
              : JavaValues.encode(prepared.markers().columns().get(i).type(), value));
    }
    return BoundValues.of(bytes);
  }

  /** Executes a statement that must succeed. */
  public Response run(String text) {
    Response response = query(text);
    if (response instanceof Response.Failure failure) {
      throw new AssertionError(text + ": " + failure.code() + " " + failure.message());
    }
    return response;
  }

  /** Returns the error message of a statement that must fail. */
  String error(String text) {
    Response response = query(text);
    assertThat(response).as(text).isInstanceOf(Response.Failure.class);
    return ((Response.Failure) response).message();
  }

  /** Rows as text, such as {@code [1 'a' null]}. */
  public List<String> rows(String text) {
    return rows(run(text));
  }

  static List<String> rows(Response response) {
    if (!(response instanceof Response.Rows rows)) {
      throw new AssertionError(response);
    }
    List<String> result = new ArrayList<>();
    int at = 0;
    for (int row = 0; row < rows.rowCount(); row++) {
      List<String> values = new ArrayList<>();
      for (ColumnSpec column : rows.metadata().columns()) {
        int length = BigEndian.readInt(rows.rows(), at);
        at += 4;
        byte[] value = length < 0 ? null : Arrays.copyOfRange(rows.rows(), at, at + length);
        at += Math.max(0, length);
        values.add(ValueFormat.toCql(column.type(), value));
      }
      result.add(String.join(" ", values));
    }
    assertThat(at).isEqualTo(rows.rowsLength());
    return result;
  }

  /** All rows, page after page. */
  public List<String> pages(String text, int rowsPerPage) {
    List<String> all = new ArrayList<>();
    pageSize = rowsPerPage;
    do {
      Response.Rows page = (Response.Rows) run(text);
      assertThat(page.rowCount()).isLessThanOrEqualTo(rowsPerPage);
      all.addAll(rows(page));
      pagingState = page.pagingState();
    } while (pagingState != null);
    pageSize = 0;
    return all;
  }

  /** Sends the next requests as a role. */
  void logIn(String role) {
    Role found = Objects.requireNonNull(coordinator.metadata.roles().named(role));
    client =
        new ClientState(
            memory.open(),
            new Login(found, "", InetAddress.getLoopbackAddress(), "dc", new RoleUsage(0)));
    client.use("ks");
  }
}
