package io.quorate.system.drivers;

import static io.quorate.protocol.ConsistencyLevel.LOCAL_QUORUM;
import static io.quorate.protocol.ConsistencyLevel.LOCAL_SERIAL;
import static io.quorate.protocol.ConsistencyLevel.ONE;
import static io.quorate.protocol.ConsistencyLevel.QUORUM;
import static io.quorate.protocol.ConsistencyLevel.SERIAL;

import io.quorate.client.CausalScope;
import io.quorate.client.ConnectionError;
import io.quorate.client.NodeMetrics;
import io.quorate.client.RequestError;
import io.quorate.client.ResultPage;
import io.quorate.client.Row;
import io.quorate.client.Session;
import io.quorate.client.SessionBuilder;
import io.quorate.client.Statement;
import io.quorate.node.Patience;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.ErrorCode;
import io.quorate.simulation.model.AppendHistory;
import io.quorate.simulation.model.AppendHistory.ListKey;
import io.quorate.simulation.model.History;
import io.quorate.simulation.model.History.Kind;
import io.quorate.simulation.model.History.Operation;
import io.quorate.simulation.model.History.Outcome;
import io.quorate.system.Clients;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Clients of Quorate's driver, whose histories go to the checkers of the simulation. Each client
 * has a thread, and takes any of the sessions for each step.
 */
final class HistoryClients implements AutoCloseable {
  private static final Set<ErrorCode> REFUSALS =
      Set.of(ErrorCode.UNAVAILABLE, ErrorCode.OVERLOADED, ErrorCode.IS_BOOTSTRAPPING);

  private final List<Session> sessions = new CopyOnWriteArrayList<>();
  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private final List<Future<?>> loops = new ArrayList<>();
  private final List<Long> crashNanos = new ArrayList<>();
  private final List<Client> clients =
      List.of(
          new Register("K1", 1, QUORUM),
          new Register("K6", 2, LOCAL_QUORUM),
          new CausalRegister(),
          new MixedRegister(),
          new OrderedRegister(),
          new Appends("K5", LOCAL_SERIAL, LOCAL_QUORUM, 10),
          new Appends("K5c", SERIAL, QUORUM, 11, 12),
          new Counter());
  private volatile boolean isStopped;

  /** Opens one more session, as the guide does. */
  void connect(List<InetSocketAddress> contacts) {
    SessionBuilder builder = Clients.builder();
    contacts.forEach(builder::contactPoint);
    sessions.add(builder.build());
  }

  void start(String replication) {
    Session session = session();
    session.execute("CREATE KEYSPACE h WITH replication = " + replication);
    session.execute("CREATE TABLE h.registers (k int PRIMARY KEY, v bigint)");
    session.execute("CREATE TABLE h.lists (k int PRIMARY KEY, l list<int>, absent int)");
    session.execute("CREATE TABLE h.counters (k int PRIMARY KEY, n counter)");
    for (Client client : clients) {
      loops.add(
          threads.submit(() -> {
            while (!isStopped) {
              client.step();
              Thread.sleep(20);
            }
            return null;
          }));
    }
  }

  /** A crash may take back a value that was read, but not acknowledged. */
  void noteCrash() {
    crashNanos.add(System.nanoTime());
  }

  /** Waits until each client, or each one at a LOCAL_ level, has had ten more successes. */
  void awaitProgress(boolean isOnlyLocal) {
    await(client -> isOnlyLocal && !client.level.isDatacenterLocal(), client -> client.successes);
  }

  /** Waits until each client at a LOCAL_ level has had ten more results of any kind. */
  void awaitAttempts() {
    await(client -> !client.level.isDatacenterLocal(), client -> client.results);
  }

  private void await(Predicate<Client> isExempt, Function<Client, AtomicInteger> counter) {
    clients.forEach(client -> counter.apply(client).set(0));
    for (Client client : clients) {
      Patience.await()
          .alias("progress of " + client.promise)
          .until(() -> {
            for (Future<?> loop : loops) {
              if (loop.isDone()) {
                loop.get(); // throws its error
              }
            }
            return isExempt.test(client) || counter.apply(client).get() >= 10;
          });
    }
  }

  long sum(ToLongFunction<NodeMetrics> metric) {
    return sessions.stream()
        .flatMap(session -> session.metrics().values().stream())
        .mapToLong(metric)
        .sum();
  }

  /** Stops the clients, and returns the first anomaly of each. It begins with the promise. */
  List<String> finish() throws InterruptedException, ExecutionException {
    isStopped = true;
    for (Future<?> loop : loops) {
      loop.get();
    }
    return clients.stream()
        .flatMap(
            client -> client.anomalies().stream().limit(1).map((client.promise + ": ")::concat))
        .toList();
  }

  @Override
  public void close() {
    isStopped = true;
    sessions.forEach(Session::close);
    threads.close();
  }

  private Session session() {
    return sessions.get(ThreadLocalRandom.current().nextInt(sessions.size()));
  }

  private abstract static class Client {
    final String promise;
    final ConsistencyLevel level;
    final AtomicInteger successes = new AtomicInteger();
    final AtomicInteger results = new AtomicInteger();

    Client(String promise, ConsistencyLevel level) {
      this.promise = promise;
      this.level = level;
    }

    abstract void step();

    abstract List<String> anomalies();

    /** Interprets the errors as the guide of the driver does. */
    Outcome attempt(Runnable request) {
      try {
        request.run();
        successes.incrementAndGet();
        return Outcome.OK;
      } catch (RuntimeException e) {
        return switch (e instanceof CompletionException ? e.getCause() : e) {
          case RequestError error when REFUSALS.contains(error.code()) -> Outcome.REFUSED;
          case RequestError error when error.code().name().matches("(READ|WRITE|CAS)_.*") ->
              Outcome.UNKNOWN;
          case ConnectionError _ -> Outcome.UNKNOWN;
          default -> throw e;
        };
      } finally {
        results.incrementAndGet();
      }
    }
  }

  /** Writes 1, 2, 3, and so on, and reads between the writes. */
  private class Register extends Client {
    private final History history = new History();
    private final Set<Long> refused = new HashSet<>();
    final int key;
    long value;

    Register(String promise, int key, ConsistencyLevel level) {
      super(promise, level);
      this.key = key;
    }

    Statement statement(String cql, Object... values) {
      return Statement.of(cql, values).withConsistency(level);
    }

    Statement nextWrite(String condition) {
      return statement("UPDATE h.registers SET v = ? WHERE k = ?" + condition, ++value, key);
    }

    void write() {
      Statement write = value % 2 == 0 ? nextWrite("") : nextWrite("").idempotent();
      recordWrite(value, System.nanoTime(), () -> session().execute(write));
    }

    void recordWrite(long written, long beginNanos, Runnable request) {
      Outcome outcome = attempt(request);
      add(Kind.WRITE, written, beginNanos, outcome);
      if (outcome == Outcome.REFUSED) {
        refused.add(written);
      }
    }

    void add(Kind kind, long seen, long beginNanos, Outcome outcome) {
      history.add(
          new Operation(0, kind, key, seen, level, "", beginNanos, System.nanoTime(), outcome));
    }

    private void read() {
      long beginNanos = System.nanoTime();
      attempt(() -> {
        Row row =
            session().execute(statement("SELECT v FROM h.registers WHERE k = ?", key)).first();
        add(Kind.READ, row == null ? 0 : row.getLong("v"), beginNanos, Outcome.OK);
      });
    }

    @Override
    void step() {
      read();
      write();
      read();
    }

    @Override
    List<String> anomalies() {
      List<String> found =
          history.anomalies(
              Set.of(level),
              (earlier, later) ->
                  crashNanos.stream()
                      .anyMatch(at -> earlier.beginNanos() < at && at < later.endNanos()));
      history.operations().stream()
          .filter(each -> each.kind() == Kind.READ && refused.contains(each.value()))
          .forEach(read -> found.add("a refused write was applied: " + read));
      return found;
    }
  }

  /** Hands its scope from session to session, as text. */
  private final class CausalRegister extends Register {
    private CausalScope scope = new CausalScope();

    CausalRegister() {
      super("K3, K4", 3, ONE);
    }

    @Override
    Statement statement(String cql, Object... values) {
      scope = CausalScope.of(scope.text());
      return super.statement(cql, values).withScope(scope);
    }
  }

  /** An asynchronous write follows each acknowledged conditional update. */
  private final class MixedRegister extends Register {
    MixedRegister() {
      super("K2b", 4, LOCAL_QUORUM);
    }

    @Override
    void write() {
      // An update that times out may be decided later. Its condition is false by then.
      Statement update = nextWrite(" IF v < " + (value + 1)).withSerialConsistency(LOCAL_SERIAL);
      long conditional = value;
      long beginNanos = System.nanoTime();
      if (attempt(() -> session().execute(update)) == Outcome.OK) {
        Statement write = nextWrite("");
        recordWrite(value, System.nanoTime(), () -> session().executeAsync(write).join());
      }
      add(Kind.WRITE, conditional, beginNanos, Outcome.UNKNOWN);
    }
  }

  /** Calls several writes before it waits. The last acknowledged one must win. */
  private final class OrderedRegister extends Register {
    OrderedRegister() {
      super("K2f", 5, LOCAL_QUORUM);
    }

    @Override
    void write() {
      Session session = session();
      long beginNanos = System.nanoTime();
      Map<Long, CompletableFuture<ResultPage>> writes = new TreeMap<>();
      for (int i = 0; i < 3; i++) {
        // A new text has to be prepared first.
        Statement write = nextWrite(value % 10 == 0 ? " -- " + value : "");
        writes.put(value, session.executeAsync(write));
      }
      if (ThreadLocalRandom.current().nextBoolean()) {
        Statement write = nextWrite("");
        recordWrite(value, beginNanos, () -> session.execute(write));
      }
      writes.forEach((written, result) -> recordWrite(written, beginNanos, result::join));
    }
  }

  /** Appends to one list by a conditional update, or to two by a transaction. */
  private final class Appends extends Client {
    private static final String APPEND = "UPDATE h.lists SET l = l + ? WHERE k = ?";

    private final AppendHistory history = new AppendHistory();
    private final ConsistencyLevel serial;
    private final List<ListKey> keys;

    Appends(String promise, ConsistencyLevel serial, ConsistencyLevel level, int... partitions) {
      super(promise, level);
      this.serial = serial;
      this.keys = IntStream.of(partitions).mapToObj(k -> new ListKey("lists", k, 0)).toList();
    }

    @Override
    void step() {
      AppendHistory.Request append = history.begin("append", true, keys);
      List<Integer> element = List.of(append.number);
      Statement statement =
          keys.size() == 1
              ? Statement.of(APPEND + " IF absent = null", element, keys.getFirst().partition())
              : Statement.of(
                  "/* both */ BEGIN TRANSACTION " + APPEND + "; " + APPEND + "; COMMIT TRANSACTION",
                  element,
                  keys.getFirst().partition(),
                  element,
                  keys.getLast().partition());
      Outcome outcome =
          attempt(() ->
              session().execute(statement.withConsistency(level).withSerialConsistency(serial)));
      if (outcome != Outcome.UNKNOWN) {
        append.end(Map.of(), outcome == Outcome.OK);
      }
      for (ListKey key : keys) {
        AppendHistory.Request read = history.begin("read", true, List.of());
        attempt(() -> read.end(Map.of(key, read(key)), true));
      }
    }

    private List<Integer> read(ListKey key) {
      Statement select = Statement.of("SELECT l FROM h.lists WHERE k = ?", key.partition());
      Row row = session().execute(select.withConsistency(serial)).first();
      return row == null ? List.of() : row.getList("l", Integer.class);
    }

    @Override
    List<String> anomalies() {
      return history.anomalies(keys.stream().collect(Collectors.toMap(key -> key, this::read)));
    }
  }

  private final class Counter extends Client {
    private final List<Outcome> outcomes = new ArrayList<>();

    Counter() {
      super("K5b", LOCAL_QUORUM);
    }

    @Override
    void step() {
      Statement increment = Statement.of("UPDATE h.counters SET n = n + 1 WHERE k = ?", 0);
      outcomes.add(attempt(() -> session().executeAsync(increment.withConsistency(level)).join()));
    }

    @Override
    List<String> anomalies() {
      Statement select = Statement.of("SELECT n FROM h.counters WHERE k = 0");
      long count = session().execute(select.withConsistency(level)).first().getLong("n");
      int least = Collections.frequency(outcomes, Outcome.OK);
      int most = least + Collections.frequency(outcomes, Outcome.UNKNOWN);
      return least <= count && count <= most
          ? List.of()
          : List.of("the counter is %d, not %d to %d".formatted(count, least, most));
    }
  }
}
