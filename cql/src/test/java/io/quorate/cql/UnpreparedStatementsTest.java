package io.quorate.cql;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cql.parser.StatementTemplate;
import io.quorate.cql.parser.Term;
import io.quorate.cql.request.ExecutedStatement;
import io.quorate.cql.request.ResponseReceiver;
import io.quorate.protocol.BoundValues;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.QueryParameters;
import io.quorate.protocol.Request;
import io.quorate.protocol.Response;
import io.quorate.protocol.types.CqlType.Scalar;
import io.quorate.protocol.types.Literals;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * If this breaks, the answer to a statement depends on the statements that were sent before it. The
 * reference is a second node, on which each statement is prepared, and so planned from its text.
 */
class UnpreparedStatementsTest {
  private static final Path ANSWERS = Path.of("src/test/resources/answers");
  private static final Pattern STATEMENT =
      Pattern.compile("(?i)(select|insert|update|delete|begin|(create|alter|drop) [tkic]).*");

  /** Finds most literals, and some parts of names and strings. It is not the code under test. */
  private static final Pattern LITERAL =
      Pattern.compile("(?<string>'[^']*')|(?<float>\\b\\d+\\.\\d+\\b)|(?<integer>-?\\b\\d+\\b)");

  private static final Map<String, List<String>> OTHER_VALUES =
      Map.of(
          "string",
          List.of("''", "'a'", "'now'", "'it''s ? -- 1'", "'é'", "'1:2'", "'2026-01-01'", "'::1'"),
          "float",
          List.of("0.0", "-2.5", "1e3", "1.5E-400", "1e99999999999", "7"),
          "integer",
          List.of("0", "1", "2", "-1", "200", "3000000000", "86400000000000000000", "0x01", "1h"));

  private static final String TABLE =
      "CREATE TABLE t (k int, a int, b int, v blob, m map<text, int>, l list<int>, s text static,"
          + " PRIMARY KEY (k, a, b))";

  @Test
  @Tag("soak")
  void theRecordedStatementsGetTheSameAnswers() throws IOException {
    int shared = 0;
    try (Stream<Path> files = Files.walk(ANSWERS)) {
      for (Path file : files.filter(Files::isRegularFile).sorted().toList()) {
        Comparison comparison = new Comparison(Client::query);
        Files.readAllLines(file).stream()
            .filter(STATEMENT.asMatchPredicate())
            .forEach(comparison::sendWithOtherValues);
        assertThat(comparison.differences).as(file.toString()).isEmpty();
        shared += comparison.tested.sharedPlans;
      }
    }
    assertThat(shared).as("executions of shared plans").isGreaterThan(3_000);
  }

  @Test
  @Tag("soak")
  void fuzzedStatementsGetTheSameAnswers() {
    Comparison comparison = new Comparison(Client::query);
    comparison.send(TABLE);
    for (int round = 0; round < 1_000; round++) {
      comparison.sendWithOtherValues(StatementFuzzTest.mutated(comparison.random));
    }
    assertThat(comparison.differences).isEmpty();
    assertThat(comparison.tested.sharedPlans).isGreaterThan(150);
  }

  @Test
  void valuesThatThePlannerTreatsSpeciallyGetTheSameAnswers() {
    Comparison comparison = new Comparison(Client::query);
    comparison.send(
        "CREATE TABLE t (k int PRIMARY KEY, t timestamp, v vector<timestamp, 1>, p tuple<int, int>)");
    for (String value : List.of("'2026-01-01'", "'2026-01-02'", "'2026-01-03'", "'now'", "''")) {
      comparison.send("INSERT INTO t (k, t) VALUES (1, " + value + ")");
      comparison.send("UPDATE t SET v = [" + value + "] WHERE k = 1");
      comparison.send("UPDATE t SET p = '1:2' WHERE k = 1");
      comparison.send("SELECT * FROM t");
    }
    assertThat(comparison.differences).isEmpty();
    assertThat(comparison.tested.sharedPlans).isEqualTo(2);
  }

  @Test
  void theComparisonNoticesIfEveryLiteralBecomesAMarker() {
    Comparison comparison = new Comparison(Client::bindEveryLiteral);
    comparison.send("CREATE TABLE t (k int PRIMARY KEY, v double)");
    comparison.send("UPDATE t SET v = 7 WHERE k = 1");
    comparison.send("SELECT v FROM t");
    assertThat(comparison.differences).isEmpty();

    comparison.send("UPDATE t SET v = 1 WHERE k = '2'");
    assertThat(comparison.differences).singleElement().asString().contains("Invalid STRING");
  }

  @Test
  void plansFollowTheSchemaAndTheKeyspace() {
    Comparison comparison = new Comparison(Client::query);
    for (String change :
        List.of(
            "CREATE TABLE t (k int PRIMARY KEY, v int)",
            "ALTER TABLE t ADD w text",
            "ALTER TABLE t DROP v",
            "DROP TABLE t",
            "CREATE TABLE t (k bigint PRIMARY KEY, v double)",
            "CREATE KEYSPACE other WITH replication = {'class': 'SimpleStrategy',"
                + " 'replication_factor': 1}",
            "CREATE TABLE other.t (k varint PRIMARY KEY, v float)",
            "USE other")) {
      comparison.send(change);
      for (int key = 0; key < 4; key++) {
        comparison.send("INSERT INTO t (k, v) VALUES (%d, 7)".formatted(key));
        comparison.send("SELECT * FROM t WHERE k = " + key);
      }
    }
    assertThat(comparison.differences).isEmpty();
    assertThat(comparison.tested.sharedPlans).isGreaterThan(30);
  }

  @Test
  void valuesOfTheClientAreNotMixedWithLiterals() {
    Comparison comparison = new Comparison(Client::query);
    comparison.send("CREATE TABLE t (k int PRIMARY KEY, v int)");
    for (byte key = 0; key < 4; key++) {
      comparison.tested.values = BoundValues.of(List.of(new byte[] {0, 0, 0, key}));
      comparison.reference.values = comparison.tested.values;
      comparison.send("INSERT INTO t (k, v) VALUES (?, 7)");
      comparison.send("UPDATE t SET v = " + key + " WHERE k = :key");
      comparison.send("SELECT * FROM t WHERE k = ?");
      comparison.send("SELECT * FROM t WHERE k = " + key);
    }
    assertThat(comparison.differences).isEmpty();
  }

  /** Sends the same statements to two nodes. */
  private static final class Comparison {
    final Client tested = new Client();
    final Client reference = new Client();
    final List<String> differences = new ArrayList<>();
    final Random random = new Random(1);
    private final BiFunction<Client, String, String> way;

    Comparison(BiFunction<Client, String, String> way) {
      this.way = way;
    }

    void send(String text) {
      String answer = way.apply(tested, text);
      String expected = reference.prepareAndExecute(text);
      if (!answer.equals(expected)) {
        differences.add(text + "\n gives " + answer + "\n and not " + expected);
      }
    }

    /** Sends a statement until its template has a plan, and then with other literals. */
    void sendWithOtherValues(String text) {
      send(text);
      if (StatementTemplate.of(text) != null) {
        send(text);
        send(LITERAL.matcher(text).replaceAll(this::otherValue));
        send(text);
      }
    }

    private String otherValue(MatchResult found) {
      String kind =
          found.group("string") != null
              ? "string"
              : found.group("float") != null ? "float" : "integer";
      List<String> others = OTHER_VALUES.getOrDefault(kind, List.of());
      return Matcher.quoteReplacement(
          random.nextInt(3) == 0 ? others.get(random.nextInt(others.size())) : found.group());
    }
  }

  /** Returns as text all that a client, a log or a trace learns about a statement. */
  private static final class Client {
    final Cql cql = new Cql();
    BoundValues values = BoundValues.NONE;
    int sharedPlans;

    String query(String text) {
      Request.Query request = new Request.Query(text, parameters(values));
      return observe(to -> cql.processor.query(request, cql.client, to));
    }

    String prepareAndExecute(String text) {
      Response response = prepare(text);
      return response instanceof Response.Prepared prepared
          ? execute(prepared, values)
          : describe(response);
    }

    /** The negative control: uses the template of each statement that has a valid one. */
    String bindEveryLiteral(String text) {
      StatementTemplate template = StatementTemplate.of(text);
      if (template == null || !(prepare(template.text()) instanceof Response.Prepared prepared)) {
        return query(text);
      }
      List<byte @Nullable []> bound = new ArrayList<>();
      for (Term.Literal literal : template.literals()) {
        Scalar type = (Scalar) prepared.markers().columns().get(bound.size()).type();
        bound.add(Literals.parseOrEmpty(type, literal.text()));
      }
      return execute(prepared, BoundValues.of(bound))
          .replaceFirst(Pattern.quote(template.text()), Matcher.quoteReplacement(text));
    }

    private Response prepare(String text) {
      Request.Prepare request = new Request.Prepare(text, null);
      return cql.answer(to -> cql.processor.prepare(request, cql.client, to));
    }

    private String execute(Response.Prepared prepared, BoundValues bound) {
      Request.Execute request =
          new Request.Execute(prepared.statementId(), null, parameters(bound));
      return observe(to -> cql.processor.execute(request, cql.client, to));
    }

    private static QueryParameters parameters(BoundValues bound) {
      return QueryParameters.of(ConsistencyLevel.ONE, bound);
    }

    private String observe(Consumer<ResponseReceiver> request) {
      StringBuilder seen = new StringBuilder();
      Response response =
          cql.answer(to ->
              request.accept(
                  new ResponseReceiver() {
                    @Override
                    public void executes(ExecutedStatement statement) {
                      sharedPlans += ((PlannedStatement) statement).literals() == null ? 0 : 1;
                      seen.append(describe(statement));
                    }

                    @Override
                    public void warns(String warning) {
                      seen.append(warning);
                    }

                    @Override
                    public void accept(Response answer) {
                      to.accept(answer);
                    }
                  }));
      return seen + describe(response);
    }

    private static String describe(ExecutedStatement statement) {
      return List.of(
              statement.text(),
              String.valueOf(statement.keyspace()),
              statement.subject(),
              statement.fingerprintId(),
              statement.fingerprint(),
              statement.tables(),
              statement.way())
          .toString();
    }

    private static String describe(Response response) {
      return response instanceof Response.Rows rows
          ? rows.metadata().columns() + HexFormat.of().formatHex(rows.rows(), 0, rows.rowsLength())
          : response.toString();
    }
  }
}
