package io.quorate.system.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.PreparedStatement;
import io.quorate.client.Session;
import io.quorate.client.SessionBuilder;
import io.quorate.client.Statement;
import io.quorate.node.TestTimeout;
import io.quorate.system.Clients;
import io.quorate.system.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntConsumer;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** If this breaks, one role of a real node starves the others. */
@SuppressWarnings("NullAway.Init")
@Tag("soak")
class RoleSharesTest {
  private static final String PASSWORD = "correct-horse";
  private static final int ROWS = 50_000;
  private static final String VALUE = "v".repeat(100);
  private static final String POWERS =
      String.join(" + ", Collections.nCopies(50, "exp((decimal) 22999.5)"));

  /** Takes minutes. */
  private static final String SLOW_SCAN =
      "SELECT count(" + POWERS + ") FROM shop.items USING TIMEOUT 9m";

  @TempDir Path directory;
  private final List<Session> sessions = new ArrayList<>();
  private TestCluster cluster;
  private Session admin;

  private void start(TestCluster nodes, int count, int rows) throws IOException {
    Path file = Files.writeString(directory.resolve("password"), PASSWORD);
    cluster = nodes.with("allow_anonymous: false\nsuperuser_password_file: " + file + "\n");
    if (count == 1) {
      cluster.begin(1, ""); // waiting for a forked node would need a login
    } else {
      cluster.startNodes(count);
    }
    admin = TestTimeout.await().ignoreExceptions().until(() -> open(as("admin")), _ -> true);
    admin.execute(
        "CREATE KEYSPACE shop WITH replication = {'class': 'SimpleStrategy', 'replication_factor': "
            + count
            + "}");
    for (String table : List.of("items", "loaded", "texts")) {
      admin.execute("CREATE TABLE shop." + table + " (k int PRIMARY KEY, v text)");
    }
    for (String role : List.of("web", "greedy")) {
      admin.execute(
          "CREATE ROLE %s WITH LOGIN = true AND PASSWORD = '%s'".formatted(role, PASSWORD));
      admin.execute("GRANT ALL ON KEYSPACE shop TO " + role);
    }
    PreparedStatement insert = admin.prepare("INSERT INTO shop.items (k, v) VALUES (?, ?)");
    for (int first = 0; first < rows; first += 100) {
      IntStream.range(first, first + 100)
          .mapToObj(k -> admin.executeAsync(insert.bind(k, VALUE)))
          .toList()
          .forEach(CompletableFuture::join);
    }
  }

  private SessionBuilder as(String role) {
    return Clients.builder().contactPoint(cluster.contact(1)).credentials(role, PASSWORD);
  }

  private Session open(SessionBuilder builder) {
    sessions.add(builder.build());
    return sessions.getLast();
  }

  @AfterEach
  void stop() {
    sessions.forEach(Session::close);
    cluster.close();
  }

  private static List<? extends CompletableFuture<?>> beginSlowScans(Session session) {
    Statement scan = session.prepare(SLOW_SCAN).bind().withTimeout(Duration.ofMinutes(9)).once();
    return IntStream.range(0, 16).mapToObj(_ -> session.executeAsync(scan)).toList();
  }

  private static long count(Session session) {
    return session.execute("SELECT count(*) FROM shop.items").first().getLong("count");
  }

  @Test
  void slowScansBlockNoOtherRoleAndEndWithTheirClients() throws IOException {
    start(new TestCluster(directory), 2, 10_000);
    Session greedy = open(as("greedy").onlyContactPoints());
    List<? extends CompletableFuture<?>> scans = beginSlowScans(greedy);
    TestTimeout.await().until(RoleSharesTest::isComputing);
    assertThat(count(open(as("web").onlyContactPoints()))).isEqualTo(10_000);
    assertThat(count(open(as("web").onlyContactPoints().batchWorkload()))).isEqualTo(10_000);
    assertThat(scans).noneMatch(CompletableFuture::isDone);

    greedy.close();
    greedy = open(as("greedy").onlyContactPoints());
    assertThat(count(greedy)).as("the places of the role are free").isEqualTo(10_000);

    beginSlowScans(greedy);
    TestTimeout.await().until(RoleSharesTest::isComputing);
    admin.execute("DROP ROLE greedy");
    TestTimeout.await().during(Duration.ofSeconds(1)).until(() -> !isComputing());
  }

  private static boolean isComputing() {
    return Thread.getAllStackTraces().values().stream()
        .flatMap(Stream::of)
        .anyMatch(frame -> frame.getClassName().endsWith("MathFunctions"));
  }

  /** The requests of another role, each of which is followed by the next one. */
  private record Neighbour(
      String name, Session session, int inFlight, IntFunction<Statement> statements) {}

  /** Prints the latency of reads by key beside each kind of load. Needs a quiet machine. */
  @Test
  @Tag("manual")
  void measure() throws IOException {
    start(
        new TestCluster(directory)
            .forked(
                "-Xmx1g",
                "-Xms1g",
                "-XX:TieredStopAtLevel=4",
                "-XX:-UseSerialGC",
                "-XX:+UseG1GC",
                "-XX:MaxTenuringThreshold=0"),
        1,
        ROWS);
    admin.execute(
        "INSERT INTO shop.texts (k, v) VALUES (1, ?)", "many short words ".repeat(200_000));
    Session greedy = open(as("greedy"));
    Session batch = open(as("greedy").batchWorkload());
    List<Neighbour> neighbours =
        List.of(
            repeating(
                "filtering scans",
                greedy,
                16,
                "SELECT k FROM shop.items WHERE v > 'w' ALLOW FILTERING"),
            repeating("pages of 5,000 rows", greedy, 16, "SELECT * FROM shop.items"),
            repeating("pages, as batch", batch, 16, "SELECT * FROM shop.items"),
            repeating("exp(decimal)", greedy, 4, "SELECT " + POWERS + " FROM system.local"),
            repeating(
                "LIKE on 3 MB",
                greedy,
                2,
                "SELECT k FROM shop.texts WHERE k = 1 AND v LIKE '%absent%' ALLOW FILTERING"),
            loading("bulk load, as batch", batch),
            loading("bulk load", greedy));
    Session web = open(as("web"));
    PreparedStatement select = web.prepare("SELECT v FROM shop.items WHERE k = ?");
    IntConsumer read = i -> assertThat(web.execute(select.bind(i * 31 % ROWS)).first()).isNotNull();
    int seconds = Integer.getInteger("seconds", 3);
    IntStream.range(0, 20_000).forEach(read);
    neighbours.forEach(each -> beside(each, () -> latencies(read, seconds / 2.0))); // warms up
    List<Double> alone = new ArrayList<>();
    for (Neighbour each : neighbours) {
      beside(each, () -> latencies(_ -> {}, 1)); // the node forgets the last workload
      alone.add(beside(each, () -> latencies(_ -> {}, 1)));
    }
    StringBuilder report =
        new StringBuilder(
            "\nbeside                 calm p99     p50     p99  ratio   its rate    alone\n");
    for (Neighbour each : neighbours) {
      double calm = millis(latencies(read, seconds / 2.0), 0.99);
      List<Long> busy = new ArrayList<>();
      double rate = beside(each, () -> busy.addAll(latencies(read, seconds)));
      report.append(
          "%-22s %8.2f %7.2f %7.2f %6.1f %8.0f/s %6.0f/s%n"
              .formatted(
                  each.name(),
                  calm,
                  millis(busy, 0.5),
                  millis(busy, 0.99),
                  millis(busy, 0.99) / calm,
                  rate,
                  alone.removeFirst()));
    }
    System.out.println(report);
  }

  private static Neighbour repeating(String name, Session session, int inFlight, String select) {
    Statement statement = session.prepare(select).bind().withPageSize(5_000);
    return new Neighbour(name, session, inFlight, _ -> statement);
  }

  private static Neighbour loading(String name, Session session) {
    PreparedStatement insert = session.prepare("INSERT INTO shop.loaded (k, v) VALUES (?, ?)");
    return new Neighbour(name, session, 256, k -> insert.bind(k, VALUE));
  }

  /** Runs a task beside a neighbour, none of whose requests may fail. Returns their rate. */
  private static double beside(Neighbour neighbour, Runnable task) {
    long begunNanos = System.nanoTime();
    AtomicBoolean stops = new AtomicBoolean();
    AtomicInteger sent = new AtomicInteger();
    List<CompletableFuture<Boolean>> ends =
        Stream.generate(CompletableFuture<Boolean>::new).limit(neighbour.inFlight()).toList();
    ends.forEach(end -> send(neighbour, sent, stops, end));
    task.run();
    stops.set(true);
    ends.forEach(CompletableFuture::join);
    return sent.get() * 1e9 / (System.nanoTime() - begunNanos);
  }

  private static void send(
      Neighbour neighbour,
      AtomicInteger sent,
      AtomicBoolean stops,
      CompletableFuture<Boolean> end) {
    neighbour
        .session()
        .executeAsync(neighbour.statements().apply(sent.getAndIncrement()))
        .whenComplete((_, failure) -> {
          if (failure != null) {
            end.completeExceptionally(failure);
          } else if (stops.get()) {
            end.complete(true);
          } else {
            send(neighbour, sent, stops, end);
          }
        });
  }

  /** Reads with pauses of a millisecond. Returns the sorted times in nanoseconds. */
  private static List<Long> latencies(IntConsumer read, double seconds) {
    List<Long> nanos = new ArrayList<>();
    for (long end = System.nanoTime() + (long) (seconds * 1e9); System.nanoTime() < end; ) {
      LockSupport.parkNanos(1_000_000);
      long begun = System.nanoTime();
      read.accept(nanos.size());
      nanos.add(System.nanoTime() - begun);
    }
    Collections.sort(nanos);
    return nanos;
  }

  private static double millis(List<Long> sortedNanos, double quantile) {
    return sortedNanos.get((int) (quantile * sortedNanos.size())) / 1e6;
  }
}
