package io.quorate.system.drivers;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.quorate.client.CausalScope;
import io.quorate.client.ConnectionException;
import io.quorate.client.KeyspaceSchema;
import io.quorate.client.KeyspaceSchema.ColumnSchema;
import io.quorate.client.Latencies;
import io.quorate.client.NamedValues;
import io.quorate.client.NodeMetrics;
import io.quorate.client.PreparedStatement;
import io.quorate.client.ResultPage;
import io.quorate.client.Row;
import io.quorate.client.ServerException;
import io.quorate.client.Session;
import io.quorate.client.SessionBuilder;
import io.quorate.client.Statement;
import io.quorate.client.TransactionBuilder;
import io.quorate.client.TransactionBuilder.Value;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.types.InvalidValueException;
import io.quorate.system.Subnet;
import java.io.PrintStream;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The code of the guide's page on the Java driver, in the order of the page. {@link
 * JavaDriverGuideTest} runs it and compares it with the page.
 */
final class JavaDriverExample {
  static final String ADDRESS = Subnet.reserve().address(1);

  private final Session session;
  private final PrintStream out;

  JavaDriverExample(Session session, PrintStream out) {
    this.session = session;
    this.out = out;
  }

  static Session connect() {
    Session session = Session.builder().contactPoint(ADDRESS).keyspace("shop").build();
    return session;
  }

  void run() {
    writeAndRead();
    names();
    nulls();
    records();
    codec(Session.builder());
    wrongType();
    levels();
    scope();
    prepare();
    batch();
    transfer("anna", "ben", 30);
    readPages();
    readLater();
    readAsync();
    publish();
    schema();
    handleErrors(Statement.of("UPDATE orders SET amount = 5 WHERE customer = 'anna'"));
    measure();
  }

  private void writeAndRead() {
    session.execute(
        "INSERT INTO orders (customer, placed, item, amount) VALUES (?, ?, ?, ?)",
        "anna",
        Instant.parse("2026-12-01T10:00:00Z"),
        "lamp",
        1);
    for (Row order : session.execute("SELECT * FROM orders WHERE customer = ?", "anna")) {
      out.println(order.getInt("amount") + " " + order.getString("item"));
    }
  }

  private void names() {
    session.execute(
        "INSERT INTO orders (customer, placed, item) VALUES (:customer, :placed, :item)",
        new NamedValues()
            .setString("customer", "ben")
            .setInstant("placed", Instant.parse("2026-12-02T08:15:00Z"))
            .setString("item", "desk"));
  }

  private void nulls() {
    Row order = session.execute("SELECT amount FROM orders WHERE customer = ?", "ben").first();
    if (order != null) {
      int amount = order.getOptional("amount", Integer.class).orElse(1);
      out.println(amount + " desk");
    }
  }

  private static void codec(SessionBuilder builder) {
    builder.codec(ZoneId.class, String.class, ZoneId::getId, ZoneId::of);
  }

  private void wrongType() {
    try {
      session.execute("SELECT * FROM orders WHERE customer = ? AND placed = ?", "anna", "today");
    } catch (InvalidValueException e) {
      out.println(e.getMessage());
    }
  }

  private void levels() {
    Statement query =
        Statement.of("SELECT * FROM orders WHERE customer = ?", "anna")
            .withConsistency(ConsistencyLevel.QUORUM);
    ResultPage upToDate = session.execute(query);
    out.println(upToDate.rows().size() + " order at QUORUM");
  }

  private void scope() {
    Instant placed = Instant.parse("2026-12-01T10:00:00Z");

    CausalScope scope = new CausalScope();
    session.execute(
        Statement.of(
                "UPDATE orders SET amount = 2 WHERE customer = ? AND placed = ?", "anna", placed)
            .withScope(scope));
    Statement orders =
        Statement.of("SELECT * FROM orders WHERE customer = ?", "anna").withScope(scope);
    for (Row order : session.execute(orders)) {
      out.println(order.getInt("amount") + " " + order.getString("item"));
    }

    String text = scope.text();

    CausalScope next = CausalScope.of(text);
    session.execute(orders.withScope(next));
  }

  private void prepare() {
    PreparedStatement insert =
        session.prepare("INSERT INTO orders (customer, placed, item, amount) VALUES (?, ?, ?, ?)");
    Instant first = Instant.parse("2026-10-01T12:00:00Z");
    for (int day = 1; day <= 31; day++) {
      session.execute(insert.bind("carl", first.plus(day, ChronoUnit.DAYS), "pencil", day));
    }
  }

  private void readPages() {
    Statement orders =
        Statement.of("SELECT amount FROM orders WHERE customer = ?", "carl").withPageSize(10);
    int total = 0;
    for (Row order : session.execute(orders)) {
      total += order.getInt("amount");
    }
    out.println(total + " pencils");
  }

  private void readLater() {
    Statement orders =
        Statement.of("SELECT amount FROM orders WHERE customer = ?", "carl").withPageSize(10);
    ResultPage page = session.execute(orders);
    byte[] position = page.pagingState();
    ResultPage next = session.execute(orders.withPagingState(position));
    out.println(next.rows().get(0).getInt("amount"));
  }

  private void readAsync() {
    AtomicInteger total = new AtomicInteger();
    CompletableFuture<Long> count =
        session
            .executeAsync("SELECT amount FROM orders WHERE customer = ?", "carl")
            .thenCompose(page -> page.forEachAsync(row -> total.addAndGet(row.getInt("amount"))));
    out.println(count.join() + " orders, " + total + " pencils");
  }

  private void handleErrors(Statement statement) {
    try {
      session.execute(statement.withTimeout(Duration.ofSeconds(2)));
    } catch (ServerException e) {
      out.println(e.code() + ": " + e.getMessage());
    } catch (ConnectionException e) {
      out.println("no answer: " + e.getMessage());
    }
  }

  private void measure() {
    Map<InetSocketAddress, NodeMetrics> nodes = session.metrics();
    nodes.forEach((node, metrics) ->
        out.println(node + ": " + metrics.requests() + " requests, " + metrics.latencies()));

    NodeMetrics before = nodes.values().iterator().next();
    session.execute("SELECT * FROM orders");
    NodeMetrics after = session.metrics().values().iterator().next();
    Latencies recent = after.latencies().since(before.latencies());
    out.println(recent.percentile(99).toMillis() + " ms or less for 99 % of the requests");
  }

  private void records() {
    record Order(String item, Optional<Integer> amount) {}
    for (Row row : session.execute("SELECT * FROM orders WHERE customer = ?", "anna")) {
      out.println(row.as(Order.class));
    }
    session.execute(
        "INSERT INTO orders (customer, placed, item, amount) VALUES ('eve', '2026-12-03', ?, ?)",
        NamedValues.of(new Order("sofa", Optional.empty())));
  }

  private void batch() {
    Instant placed = Instant.parse("2026-12-02T08:15:00Z");
    Statement batch =
        Statement.batch(
            List.of(
                Statement.of("DELETE FROM orders WHERE customer = ? AND placed = ?", "ben", placed),
                Statement.of(
                    "INSERT INTO orders (customer, placed, item) VALUES (?, ?, ?)",
                    "dora",
                    placed,
                    "desk")));
    session.execute(batch.withConsistency(ConsistencyLevel.QUORUM));
  }

  private void transfer(String from, String to, long amount) {
    session.execute("CREATE TABLE accounts (name text PRIMARY KEY, balance bigint)");
    session.execute("INSERT INTO accounts (name, balance) VALUES (?, 100)", from);
    session.execute("INSERT INTO accounts (name, balance) VALUES (?, 5)", to);
    TransactionBuilder transfer = Statement.transaction();
    String select = "SELECT balance FROM accounts WHERE name = ?";
    Value<Long> payer = transfer.read(select, from).column("balance", Long.class);
    Value<Long> payee = transfer.read(select, to).column("balance", Long.class);
    transfer
        .when(payer.isAtLeast(amount).and(payee.isNotNull()))
        .change("UPDATE accounts SET balance = ? WHERE name = ?", payer.minus(amount), from)
        .change("UPDATE accounts SET balance += ? WHERE name = ?", amount, to);
    ResultPage result = session.execute(transfer.returning(payer, payee).build());
    out.println(from + " had " + payer.in(result));
    session.execute("DROP TABLE accounts");
  }

  private Flow.Publisher<Row> publish() {
    Flow.Publisher<Row> rows = session.publish(Statement.of("SELECT * FROM orders"));
    return rows;
  }

  private void schema() {
    KeyspaceSchema shop = session.schema("shop").orElseThrow();
    for (ColumnSchema column : shop.tables().get("orders").columns()) {
      out.println(column.name() + " " + column.type() + " " + column.kind());
    }
  }

  static void observe(SessionBuilder builder, MeterRegistry registry) {
    builder.observer(statement -> {
      Timer.Sample sample = Timer.start(registry);
      return failure ->
          sample.stop(registry.timer("cql", "outcome", failure == null ? "success" : "error"));
    });
  }
}
