package io.quorate.cql;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.protocol.BoundValues;
import io.quorate.protocol.ErrorCode;
import io.quorate.protocol.Request;
import io.quorate.protocol.Response;
import io.quorate.protocol.types.CqlDuration;
import io.quorate.protocol.types.CqlType;
import io.quorate.protocol.types.JavaValues;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** If this breaks, an unusual statement can stop a node. */
class StatementFuzzTest {
  private static final long SEED = 20_261_120L;

  private static final List<String> SEEDS =
      List.of(
          "SELECT a, b, count(*) FROM t WHERE k = 1 AND a > 2 AND (a, b) <= (3, 4) LIMIT 5",
          "SELECT max(v), m['x'], ttl(v), cast(a AS text) FROM t WHERE token(k) > 5 ALLOW"
              + " FILTERING",
          "SELECT DISTINCT k, s FROM t WHERE k IN (1, 2) ORDER BY a DESC PER PARTITION LIMIT 1",
          "INSERT INTO t (k, a, b, v, m, l) VALUES (1, 2, 3, 0x01, {'a': 1}, [1, 2]) USING TTL 5",
          "UPDATE t SET v = null, m['x'] = 1, l = l + [1], s = 'x' WHERE k = 1 AND a = 1 AND b = 1",
          "DELETE v, m['x'] FROM t USING TIMESTAMP 5 WHERE k = 1 AND a = 1 AND b = 1",
          "BEGIN BATCH INSERT INTO t (k, s) VALUES (1, 'x'); DELETE FROM t WHERE k = 1; APPLY"
              + " BATCH",
          "CREATE TABLE n (k int, c text, v frozen<map<text, int>>, PRIMARY KEY ((k), c)) WITH"
              + " comment = 'x'",
          "CREATE TYPE u (a int, b frozen<list<text>>)",
          "ALTER TABLE n ADD x set<int>",
          "DESCRIBE TABLE t",
          "SELECT [ a , - b * 2 ] , m [ 'a' .. 'x' ] , (map<int, text>) { a : s } , ttl ( l ) FROM t",
          "SELECT max ( a + 1 ) , CAST ( b AS text ) , writetime ( m [ 'x' ] ) FROM t GROUP BY k",
          "UPDATE t SET l [ 0 ] = 1 + abs ( 2 ) , l = l - [ 1 ] WHERE k = 1 AND a = 2 AND b = 3",
          "SELECT * FROM system.local WHERE key = 'local' AND tokens CONTAINS 'x'",
          "SELECT * FROM t WHERE m CONTAINS KEY 'x' AND l CONTAINS 5 AND s >= 'a' ALLOW FILTERING");

  @Test
  @Tag("soak")
  void everyStatementGetsAnAnswer() {
    Cql cql = new Cql();
    cql.run(
        "CREATE TABLE t (k int, a int, b int, v blob, m map<text, int>, l list<int>, s text static,"
            + " PRIMARY KEY (k, a, b))");
    Random random = new Random(SEED);
    int understood = 0;
    for (int round = 0; round < 6_000; round++) {
      String text = mutated(random);
      Response response;
      try {
        response = cql.query(text);
      } catch (RuntimeException | AssertionError e) {
        throw new AssertionError("round " + round + " of seed " + SEED + ": " + text, e);
      }
      boolean refused =
          response instanceof Response.Failure failure && failure.code() == ErrorCode.SYNTAX_ERROR;
      understood += refused ? 0 : 1;
    }
    assertThat(understood).as("statements that pass the grammar").isGreaterThan(500);
  }

  /** Transactions whose terms are replaced at random, with random bytes for their markers. */
  @Test
  @Tag("soak")
  void everyTransactionGetsAnAnswer() {
    Cql cql = new Cql();
    cql.run("CREATE TYPE u (x int, y frozen<list<int>>)");
    cql.run(
        "CREATE TABLE t (k int, c int, v int, d decimal, w text, at timestamp, m map<text, int>,"
            + " l list<int>, e set<int>, u u, s varint static, PRIMARY KEY (k, c))");
    Random random = new Random(SEED);
    List<String> forms =
        List.of(
            "SELECT @;",
            "SELECT # FROM t WHERE k IN (1, @) AND c > @ LIMIT 2;",
            "IF @ < @ THEN DELETE # FROM t WHERE k = 1 AND c = 1; END IF",
            "IF @ IN (@) OR @ IS NULL THEN END IF UPDATE t SET # = @ WHERE k = 2 AND c = 1;",
            "IF @ NOT IN ? THEN DELETE #[@] FROM t WHERE k = 1 AND c = 1; END IF",
            "UPDATE t SET # += @ WHERE k = 1 AND c IN (1, 2);",
            "UPDATE t SET # -= @ WHERE k = 1 AND c = 1; DELETE FROM t WHERE k = 1 AND c > @;",
            "UPDATE t SET #[@] = @ WHERE k = 1 AND c = 1;");
    int executed = 0;
    for (int round = 0; round < 4_000; round++) {
      cql.run(
          "INSERT INTO t (k, c, v, d, w, at, m, l, e, u, s) VALUES"
              + " (1, 1, 1, 1.5, 'a', 5, {'a': 1}, [1, 2], {1}, {x: 1, y: [1]}, 1)");
      String text =
          "BEGIN TRANSACTION LET a = (SELECT * FROM t WHERE k = 1 AND c = 1); %s COMMIT TRANSACTION"
              .formatted(filled(forms.get(random.nextInt(forms.size())), random, 0));
      try {
        Response response =
            cql.answer(
                to -> cql.processor.prepare(new Request.Prepare(text, null), cql.client, to));
        if (response instanceof Response.Prepared prepared) {
          List<byte @Nullable []> values = new ArrayList<>();
          prepared.markers().columns().forEach(each -> values.add(extreme(each.type(), random)));
          response = cql.execute(prepared.statementId(), BoundValues.of(values));
        }
        executed += response instanceof Response.Failure ? 0 : 1;
      } catch (RuntimeException | AssertionError e) {
        throw new AssertionError("round " + round + " of seed " + SEED + ": " + text, e);
      }
    }
    assertThat(executed).as("transactions without an error").isGreaterThan(100);
  }

  /** Replaces each @ by a term, and each # by a column. */
  private static String filled(String form, Random random, int depth) {
    List<String> columns = List.of("v", "d", "w", "at", "m", "l", "e", "u", "s");
    List<String> terms =
        List.of(
            "a.#",
            "a.#",
            "a.#",
            "a.v",
            "?",
            "?",
            "1",
            "null",
            "'a'",
            "a.u.x",
            "{}",
            "a.#[@]",
            "a.u.y[@]",
            "@ + @",
            "@ / @",
            "(@)",
            "(@, @)",
            "[@]",
            "{@}",
            "{@: @}",
            "{x: @}",
            "abs(@)",
            "max(@)",
            "to_json(@)",
            "token(@)",
            "(blob) @",
            "CAST(@ AS text)",
            "-@");
    StringBuilder text = new StringBuilder();
    for (char next : form.toCharArray()) {
      text.append(
          switch (next) {
            case '#' -> columns.get(random.nextInt(columns.size()));
            case '@' ->
                filled(terms.get(random.nextInt(depth < 2 ? terms.size() : 11)), random, depth + 1);
            default -> String.valueOf(next);
          });
    }
    return text.toString();
  }

  @Test
  void everyBoundValueGetsAnAnswer() {
    Cql cql = new Cql();
    cql.run(
        "CREATE TABLE t (k int, a text, b decimal, v blob, m map<text, int>, l list<int>, s varint"
            + " static, f frozen<set<inet>>, PRIMARY KEY (k, a, b)) WITH CLUSTERING ORDER BY (a"
            + " DESC, b ASC)");
    List<Response.Prepared> statements =
        List.of(
            cql.prepare("INSERT INTO t (k, a, b, v, m, l, f) VALUES (?, ?, ?, ?, ?, ?, ?)"),
            cql.prepare(
                "UPDATE t USING TTL ? SET m[?] = ?, l = l + ?, s = ? WHERE k IN ? AND a = ?"
                    + " AND b = ?"),
            cql.prepare("DELETE m[?], f FROM t USING TIMESTAMP ? WHERE k = ? AND (a, b) IN ?"),
            cql.prepare("SELECT * FROM t WHERE k = ? AND (a, b) > ? LIMIT ?"),
            cql.prepare(
                "SELECT * FROM t WHERE token(k) > ? AND b = ? AND s < ? AND m CONTAINS ?"
                    + " ALLOW FILTERING"),
            cql.prepare("SELECT k, a, b, sum(s) FROM t WHERE k IN ? AND a IN ? AND b >= ?"));
    Random random = new Random(SEED);
    int executed = 0;
    for (int round = 0; round < 20_000; round++) {
      Response.Prepared statement = statements.get(random.nextInt(statements.size()));
      List<byte @Nullable []> values = new ArrayList<>();
      for (int i = 0; i < statement.markers().columns().size(); i++) {
        values.add(bytes(random));
      }
      try {
        Response response = cql.execute(statement.statementId(), BoundValues.of(values));
        executed += response instanceof Response.Failure ? 0 : 1;
      } catch (RuntimeException | AssertionError e) {
        throw new AssertionError(
            "round " + round + " of seed " + SEED + ": " + statement.markers(), e);
      }
    }
    System.out.println(executed + " statements with random values were executed");
    assertThat(executed).as("statements without an error").isGreaterThan(100);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "(timestamp) ? + (duration) ?",
        "(date) ? - (duration) ?",
        "floor((timestamp) ?, ?, ?)",
        "floor((date) ?, ?, ?)",
        "floor((time) ?, ?)",
        "to_date((timestamp) ?), max_timeuuid(?)",
        "(decimal) ? / (decimal) ?",
        "(decimal) ? % (bigint) ?",
        "(decimal) ? - (double) ?",
        "(varint) ? * (varint) ?",
        "round((decimal) ?)",
        "exp((decimal) ?)",
        "log((decimal) ?)",
        "CAST((decimal) ? AS varint), CAST((float) ? AS decimal)",
        "CAST((decimal) ? AS int), CAST((timestamp) ? AS text)",
        "avg((decimal) ?), collection_avg((list<varint>) ?)",
        "to_json((vector<text, 1>) ?), (set<int>) ?[?..?]",
        "to_json((time) (bigint) ?), {(tuple<decimal>) ?, ?}",
        "mask_inner((text) ?, ?, ?, ?), similarity_cosine((vector<float, 1>) ?, ?)",
      })
  @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void functionsAnswerForExtremeValues(String selection) {
    Cql cql = new Cql();
    Response.Prepared statement = cql.prepare("SELECT " + selection + " FROM system.local");
    Random random = new Random(SEED);
    int computed = 0;
    for (int round = 0; round < 500; round++) {
      List<byte @Nullable []> values = new ArrayList<>();
      statement.markers().columns().forEach(marker -> values.add(extreme(marker.type(), random)));
      Response response = cql.execute(statement.statementId(), BoundValues.of(values));
      computed += response instanceof Response.Rows ? 1 : 0;
    }
    assertThat(computed).as("rounds with a result").isPositive();
  }

  private static byte @Nullable [] extreme(CqlType type, Random random) {
    if (type == CqlType.Scalar.DURATION) {
      return JavaValues.encode(
          type,
          new CqlDuration(
              Integer.MAX_VALUE >> random.nextInt(32),
              Integer.MAX_VALUE >> random.nextInt(32),
              random.nextInt(2) * 9_000_000_000_000_000_000L));
    }
    int length = type == CqlType.Scalar.DECIMAL ? 5 : type.fixedLengthBytes();
    if (length < 0 || random.nextInt(10) == 0) {
      return bytes(random);
    }
    byte[] value = new byte[length];
    int[] edges = {0, 0, 1, 0x7F, 0x80, 0xFF};
    Arrays.fill(value, (byte) edges[random.nextInt(edges.length)]);
    value[0] = (byte) edges[random.nextInt(edges.length)];
    value[length - 1] = (byte) edges[random.nextInt(edges.length)];
    return value;
  }

  private static byte @Nullable [] bytes(Random random) {
    return switch (random.nextInt(8)) {
      case 0 -> null;
      case 1 -> new byte[0];
      case 2, 3 -> new byte[] {0, 0, 0, (byte) random.nextInt(3)};
      case 4 -> new byte[] {0, 0, 0, 1, 0, 0, 0, 1, 'x'};
      case 5 -> new byte[] {0, 0, 0, 1, 'x', 0, 0, 0, 5, 0, 0, 0, 0, 7};
      case 6 -> new byte[] {0, 0, 0, 1, 0, 0, 0, 4, 0, 0, 0, 2};
      default -> {
        byte[] bytes = new byte[random.nextInt(12)];
        random.nextBytes(bytes);
        yield bytes;
      }
    };
  }

  /** Swaps, removes and repeats words of a statement, or inserts words of other statements. */
  static String mutated(Random random) {
    String[] words = split(SEEDS.get(random.nextInt(SEEDS.size())));
    int changes = random.nextInt(3);
    for (int i = 0; i < changes; i++) {
      int at = random.nextInt(words.length);
      String[] other = split(SEEDS.get(random.nextInt(SEEDS.size())));
      words[at] =
          switch (random.nextInt(4)) {
            case 0 -> "";
            case 1 -> words[random.nextInt(words.length)];
            case 2 -> other[random.nextInt(other.length)];
            default -> List.of("null", "-1", "''", "1.5", "k", "{}", "()").get(random.nextInt(7));
          };
    }
    return String.join(" ", words);
  }

  private static String[] split(String text) {
    return text.replaceAll("([(),;{}\\[\\]=])", " $1 ").trim().split("\\s+");
  }
}
