package io.quorate.system.drivers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.config.DefaultDriverOption;
import com.datastax.oss.driver.api.core.config.DriverConfigLoader;
import com.datastax.oss.driver.api.core.cql.BatchStatement;
import com.datastax.oss.driver.api.core.cql.BatchType;
import com.datastax.oss.driver.api.core.cql.PreparedStatement;
import com.datastax.oss.driver.api.core.cql.ResultSet;
import com.datastax.oss.driver.api.core.cql.SimpleStatement;
import com.datastax.oss.driver.api.core.servererrors.InvalidQueryException;
import com.datastax.oss.driver.api.core.servererrors.OverloadedException;
import com.datastax.oss.driver.api.core.servererrors.UnauthorizedException;
import com.datastax.oss.driver.api.core.servererrors.WriteTimeoutException;
import com.datastax.oss.driver.api.core.uuid.Uuids;
import io.quorate.client.ResultPage;
import io.quorate.client.ServerException;
import io.quorate.client.Session;
import io.quorate.client.Statement;
import io.quorate.client.TransactionBuilder;
import io.quorate.client.TransactionBuilder.Condition;
import io.quorate.client.TransactionBuilder.Value;
import io.quorate.node.TestTimeout;
import io.quorate.system.Clients;
import io.quorate.system.Subnet;
import io.quorate.system.TestCluster;
import io.quorate.tools.cli.ErrorText;
import io.quorate.tools.shell.StatementSplitter;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Transactions on three nodes, through Apache's unmodified Java driver and through Quorate's. If
 * this breaks, applications cannot use them, or the guide is wrong.
 */
@SuppressWarnings("NullAway.Init")
@Tag("ci")
class TransactionDriversTest {
  private static final Subnet SUBNET = Subnet.reserve();
  private static final InetSocketAddress CONTACT = new InetSocketAddress(SUBNET.address(1), 9042);
  private static final String PASSWORD = "correct-horse";

  @TempDir static Path directory;
  private static TestCluster cluster;
  private static CqlSession admin;

  @BeforeAll
  static void start() throws Exception {
    Files.writeString(directory.resolve("password"), PASSWORD);
    String settings =
        """
        allow_anonymous: false
        superuser_password_file: %s/password
        audit_roles: [clerk]
        """
            .formatted(directory);
    cluster = new TestCluster(directory, SUBNET).with(settings).startNodes(3);
    admin = connect("admin");
    for (String statement :
        List.of(
            "CREATE KEYSPACE app WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 3}",
            "CREATE TABLE app.t (k int PRIMARY KEY, n bigint, w text, pin int MASKED WITH mask_replace(0))",
            "CREATE INDEX ON app.t (w)",
            "CREATE MATERIALIZED VIEW app.by_n AS SELECT k, n FROM app.t"
                + " WHERE n IS NOT NULL AND k IS NOT NULL PRIMARY KEY (n, k)",
            "CREATE ROLE clerk WITH LOGIN = true AND PASSWORD = '" + PASSWORD + "'",
            "GRANT SELECT ON app.t TO clerk",
            // The first transaction of a table waits for the metadata ring.
            block("DELETE FROM app.t WHERE k IN (-1, -2);"))) {
      admin.execute(statement);
    }
  }

  private static CqlSession connect(String role) {
    return cluster
        .driver()
        .withAuthCredentials(role, PASSWORD)
        .withConfigLoader(
            DriverConfigLoader.programmaticBuilder()
                .withString(DefaultDriverOption.REQUEST_CONSISTENCY, "QUORUM")
                .build())
        .build();
  }

  @AfterAll
  static void stop() throws Exception {
    admin.close();
    cluster.close();
  }

  private static List<String> rows(ResultSet result) {
    int columns = result.getColumnDefinitions().size();
    return result.all().stream()
        .map(row ->
            IntStream.range(0, columns)
                .mapToObj(i -> String.valueOf(row.getObject(i)))
                .collect(Collectors.joining(" ")))
        .toList();
  }

  private static List<String> rows(String statement) {
    return rows(admin.execute(statement));
  }

  private static String block(String body) {
    return "BEGIN TRANSACTION " + body + " COMMIT TRANSACTION";
  }

  private static void open(int key, long balance) {
    admin.execute(block("INSERT INTO app.t (k, n, pin) VALUES (?, ?, 1234);"), key, balance);
  }

  @Test
  void theExamplesOfTheGuideHaveTheResultsThatItShows() throws IOException {
    Matcher example =
        Pattern.compile("(?s)```sql\n(.*?)```\n\n```\n(.*?)```")
            .matcher(Files.readString(Path.of("../../docs/guide/transactions.md")));
    int count = 0;
    for (; example.find(); count++) {
      List<String> statements = StatementSplitter.split(example.group(1)).statements();
      statements.subList(0, statements.size() - 1).forEach(admin::execute);
      ResultSet result = admin.execute(statements.getLast());
      List<String> names = new ArrayList<>();
      result.getColumnDefinitions().forEach(column -> names.add(column.getName().asInternal()));
      List<String> shown =
          example.group(2).lines().map(line -> line.strip().replaceAll(" *\\| *", " ")).toList();
      assertThat(String.join(" ", names)).isEqualTo(shown.getFirst());
      assertThat(rows(result)).isEqualTo(shown.subList(2, shown.size()));
    }
    assertThat(count).isEqualTo(5);
    assertThat(rows("SELECT pieces FROM bank.stock")).containsExactly("5");
    assertThat(rows("SELECT total, state FROM bank.orders")).containsExactly("39.80 placed");
    assertThat(rows("SELECT name FROM bank.users")).containsExactly("anna");
  }

  @Test
  void indexesViewsAndTracesSeeAPreparedTransfer() {
    open(1, 1_000);
    open(2, 2_000);
    PreparedStatement transfer =
        admin.prepare(
            block(
                """
                LET a = (SELECT n FROM app.t WHERE k = :payer);
                SELECT a.n;
                IF a.n >= :amount THEN
                  UPDATE app.t SET n -= :amount, w = 'paid' WHERE k = :payer;
                  UPDATE app.t SET n += :amount WHERE k = :payee;
                END IF
                """));
    ResultSet result =
        admin.execute(
            transfer
                .bind()
                .setInt("payer", 1)
                .setInt("payee", 2)
                .setLong("amount", 30)
                .setTracing(true));
    assertThat(result.getExecutionInfo().getQueryTrace().getEvents())
        .anyMatch(event -> event.getActivity().contains("running a transaction on app.t"));
    assertThat(rows(result)).containsExactly("1000");
    assertThat(rows("SELECT k FROM app.t WHERE w = 'paid'")).containsExactly("1");
    assertThat(rows("SELECT n, k FROM app.by_n WHERE n IN (970, 1000, 2000, 2030)"))
        .containsExactlyInAnyOrder("970 1", "2030 2");
  }

  @Test
  void aBatchOfPreparedStatementsSpansPartitions() {
    PreparedStatement insert = admin.prepare("INSERT INTO app.t (k) VALUES (?) IF NOT EXISTS");
    BatchStatement empty = BatchStatement.newInstance(BatchType.LOGGED);
    assertThat(admin.execute(empty.addAll(insert.bind(11), insert.bind(12))).wasApplied()).isTrue();
    assertThat(admin.execute(empty.addAll(insert.bind(12), insert.bind(13))).wasApplied())
        .isFalse();
    assertThat(rows("SELECT k FROM app.t WHERE k IN (11, 12, 13)")).containsExactly("11", "12");
  }

  @Test
  void permissionsMasksAndTheAuditLogApply() {
    open(21, 0);
    try (CqlSession clerk = connect("clerk")) {
      // The driver asks each node in turn, so some of them forward the statement.
      for (int i = 0; i < 6; i++) {
        String read = block("SELECT pin FROM app.t WHERE k IN (21, %d);".formatted(21 + i / 3));
        assertThat(rows(clerk.execute(read))).containsExactly("0");
        assertThat(rows(read)).containsExactly("1234");
      }
      assertThatThrownBy(() -> clerk.execute(block("DELETE FROM app.t WHERE k IN (21, 22);")))
          .isInstanceOf(UnauthorizedException.class);
    }
    TestTimeout.await()
        .ignoreExceptions()
        .until(() ->
            Files.readString(directory.resolve(SUBNET.address(1) + "/audit/access.log"))
                .contains("BEGIN TRANSACTION SELECT pin"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"31", "32, 33"})
  void aRequestIdIsAppliedOnce(String keys) {
    int first = Integer.parseInt(keys.substring(0, 2));
    open(first, 0);
    UUID id = Uuids.timeBased();
    ByteBuffer bytes = ByteBuffer.allocate(16);
    bytes.putLong(id.getMostSignificantBits()).putLong(id.getLeastSignificantBits()).flip();
    Map<String, ByteBuffer> payload = Map.of("quorate-request-id", bytes);
    String select = "SELECT n FROM app.t WHERE k = " + first;
    String add = block(select + "; UPDATE app.t SET n += 1 WHERE k IN (" + keys + ");");
    for (int i = 0; i < 4; i++) {
      assertThat(rows(admin.execute(SimpleStatement.newInstance(add).setCustomPayload(payload))))
          .containsExactly("0");
    }
    assertThat(rows(select)).containsExactly("1");
  }

  @Test
  void aHundredPartitionsAreTheLimit() {
    PreparedStatement update = admin.prepare(block("UPDATE app.t SET w = 'many' WHERE k IN ?;"));
    admin.execute(update.bind(IntStream.range(1_000, 1_100).boxed().toList()));
    assertThatThrownBy(
            () -> admin.execute(update.bind(IntStream.range(1_000, 1_101).boxed().toList())))
        .isInstanceOf(InvalidQueryException.class);
    assertThat(rows("SELECT k FROM app.t WHERE w = 'many'")).hasSize(100);
  }

  private static TransactionBuilder transfer(int from, int to, long amount, List<Value<Long>> out) {
    TransactionBuilder transfer = Statement.transaction();
    String select = "SELECT n FROM app.t WHERE k = ? -- is it there?";
    Value<Long> payer = transfer.read(select, from).column("n", Long.class);
    TransactionBuilder.Read other = transfer.read(select, to);
    Value<Long> payee = other.column("n", Long.class);
    String update = "UPDATE app.t SET n = ?, w = 'ok?' WHERE k = ?";
    transfer.when(other.exists().negate().or(Condition.of("? IN ?", payer, List.of(-1L))));
    transfer
        .when(payer.isAtLeast(amount).and(payee.isNotNull()))
        .change(update, payer.minus(amount), from)
        .change(update, payee.plus(amount), to);
    transfer.otherwise().change("UPDATE app.t SET w = ? WHERE k = ?", "poor", from);
    out.addAll(List.of(payer, payer.minus(payee.plus(1L))));
    return transfer.returning(out.get(0), out.get(1));
  }

  @Test
  void theOwnDriverBuildsTransactionsAndAppliesThemOnce() {
    open(41, 100);
    open(42, 5);
    try (Session session =
        Clients.builder().contactPoint(CONTACT).credentials("admin", PASSWORD).build()) {
      List<Value<Long>> values = new ArrayList<>();
      Statement once = transfer(41, 42, 30, values).build().once();
      for (int i = 0; i < 2; i++) {
        ResultPage result = session.execute(once);
        assertThat(values.stream().map(value -> value.in(result))).containsExactly(100L, 94L);
      }
      session.execute(transfer(41, 43, 1, new ArrayList<>()).build());
      session.execute(transfer(42, 41, 36, new ArrayList<>()).build());
    }
    assertThat(rows("SELECT n, w FROM app.t WHERE k IN (41, 42, 43)"))
        .containsExactly("70 ok?", "35 poor");
  }

  @Test
  void theOwnDriverKeepsTheOrderOfOperations() {
    open(44, 100);
    open(45, 30);
    TransactionBuilder sale = Statement.transaction();
    String select = "SELECT n FROM app.t WHERE k = ?";
    Value<Long> balance = sale.read(select, 44).column("n", Long.class);
    Value<Long> price = sale.read(select, 45).column("n", Long.class);
    Value<Long> cost = price.plus(5L);
    Value<Long> rest = balance.minus(price).minus(5L);
    sale.when(Condition.of("? * 2 = ?", cost, 70L).and(rest.isEqualTo(65L)).and(rest.isNotNull()))
        .change("UPDATE app.t SET n = n - ? WHERE k = 44", cost)
        .change("UPDATE app.t SET n = ? * 2 WHERE k = 45", cost)
        .change("INSERT INTO app.t (k, n) VALUES (46, ?)", balance.minus(cost).minus(1L));
    try (Session session =
        Clients.builder().contactPoint(CONTACT).credentials("admin", PASSWORD).build()) {
      assertThat(rest.in(session.execute(sale.returning(rest).build()))).isEqualTo(65L);
    }
    assertThat(rows("SELECT n FROM app.t WHERE k IN (44, 45, 46)"))
        .containsExactly("65", "70", "64");
  }

  @Test
  void theOwnDriverSendsATransactionWithARandomKeyWithoutAnId() {
    admin.execute("CREATE TABLE app.log (k int, at timeuuid, PRIMARY KEY (k, at))");
    String append = block("INSERT INTO app.log (k, at) VALUES (1, now());");
    try (Session session =
        Clients.builder().contactPoint(CONTACT).credentials("admin", PASSWORD).build()) {
      session.execute(append);
      assertThatThrownBy(() -> session.execute(Statement.of(append).once()))
          .hasMessageContaining("Compute the value in the client");
    }
    assertThat(rows(block("SELECT k FROM app.log WHERE k = 1;"))).containsExactly("1");
  }

  @Test
  void aTimeoutNamesTheTransaction() {
    String keys =
        IntStream.range(200, 300).mapToObj(String::valueOf).collect(Collectors.joining(","));
    String hasty =
        block("UPDATE app.t USING TIMEOUT 1ms SET w = 'late' WHERE k IN (" + keys + ");");
    try (Session session =
        Clients.builder().contactPoint(CONTACT).credentials("admin", PASSWORD).build()) {
      // The timer of a node has steps of 16 ms, so a fast machine may complete a few of them.
      assertThatThrownBy(() -> IntStream.range(0, 100).forEach(_ -> session.execute(hasty)))
          .isInstanceOfSatisfying(
              ServerException.class,
              error ->
                  assertThat(ErrorText.of(error))
                      .startsWith("write timeout: The transaction timed out"));
    }
  }

  /** Without one, a transaction that is late for its commit is refused, and does not time out. */
  private static Map<String, ByteBuffer> newRequestId() {
    UUID id = Uuids.timeBased();
    ByteBuffer bytes =
        ByteBuffer.allocate(16)
            .putLong(id.getMostSignificantBits())
            .putLong(id.getLeastSignificantBits());
    return Map.of("quorate-request-id", bytes.flip());
  }

  @Test
  void aTimeoutDoesNotBreakTheConnectionOfApachesDriver() {
    PreparedStatement hasty =
        admin.prepare(block("UPDATE app.t USING TIMEOUT 1ms SET w = 'late' WHERE k IN ?;"));
    List<Integer> keys = IntStream.range(300, 400).boxed().toList();
    List<CompletableFuture<Throwable>> errors =
        Stream.generate(() ->
                admin
                    .executeAsync(hasty.bind(keys).setCustomPayload(newRequestId()))
                    .handle((_, error) -> error))
            .map(CompletionStage::toCompletableFuture)
            .limit(12)
            .toList();
    // A node on a busy machine refuses some of them.
    assertThat(errors.stream().map(CompletableFuture::join).filter(Objects::nonNull))
        .hasSizeGreaterThan(3)
        .hasAtLeastOneElementOfType(WriteTimeoutException.class)
        .hasOnlyElementsOfTypes(WriteTimeoutException.class, OverloadedException.class);
  }
}
