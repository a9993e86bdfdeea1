package io.quorate.cql;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.protocol.Response;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** If this breaks, a few stored bytes keep a shard busy for seconds, or take all of its memory. */
@Timeout(60)
class BoundedWorkTest {
  private final Cql cql = new Cql();

  private String failure(Response response) {
    assertThat(response).isInstanceOf(Response.Failure.class);
    return ((Response.Failure) response).message();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "avg(d)",
        "sum(d)",
        "cast(d as varint)",
        "cast(v as text)",
        "tojson(v)",
        "tojson(l)",
      })
  void hugeExponentsAreNotExpandedToDigits(String selector) {
    cql.run("CREATE TABLE n (k int PRIMARY KEY, d decimal, v varint, l list<frozen<set<varint>>>)");
    BigInteger large = BigInteger.ONE.shiftLeft(2_000_000);
    cql.execute(
        "INSERT INTO n (k, d, v, l) VALUES (1, ?, ?, ?)",
        new BigDecimal("1E3000000"),
        large,
        List.of(Collections.singleton(large)));
    long begun = System.nanoTime();
    assertThat(failure(cql.query("SELECT " + selector + " FROM n")))
        .contains("more than 10000 digits");
    assertThat(Duration.ofNanos(System.nanoTime() - begun)).isLessThan(Duration.ofSeconds(5));
    // The stored values can still be read.
    assertThat(cql.query("SELECT d, v, l FROM n")).isInstanceOf(Response.Rows.class);
  }

  @Test
  void jsonHasLimits() {
    cql.run("CREATE TABLE j (k int PRIMARY KEY, l list<frozen<list<int>>>, v varint)");
    String thousand = "[" + "1,".repeat(999) + "1]";
    assertThat(insertJson("l", "[" + (thousand + ",").repeat(100) + "[]]"))
        .contains("more than 100000 values");
    assertThat(insertJson("l", "[" + ('"' + thousand + "\",").repeat(100) + "[]]"))
        .contains("more than 100000 values");
    assertThat(insertJson("l", "[".repeat(100_000))).contains("nested too deeply");
    assertThat(insertJson("v", "1".repeat(1_000_000))).contains("too long");
    assertThat(insertJson("v", '"' + "1".repeat(1_000_000) + '"')).contains("too long");
  }

  private String insertJson(String column, String value) {
    return failure(
        cql.execute("INSERT INTO j JSON ?", "{\"k\": 1, \"" + column + "\": " + value + "}"));
  }

  @Test
  void numbersOfUsualSizeAreExact() {
    cql.run("CREATE TABLE n (k int PRIMARY KEY, d decimal)");
    cql.run("INSERT INTO n (k, d) VALUES (1, 1E50)");
    cql.run("INSERT INTO n (k, d) VALUES (2, 0.125)");
    assertThat(cql.rows("SELECT sum(d) FROM n")).containsExactly("1" + "0".repeat(50) + ".125");
    assertThat(cql.rows("SELECT cast(d as varint) FROM n WHERE k = 1"))
        .containsExactly("1" + "0".repeat(50));
  }

  @Test
  void combinationsOfInListsAreLimited() {
    cql.run("CREATE TABLE c (k int, a int, b int, t text, PRIMARY KEY (k, a, b, t))");
    List<Integer> many = Collections.nCopies(1_000, 7);
    assertThat(
            failure(cql.execute("SELECT * FROM c WHERE k = 1 AND a IN ? AND b IN ?", many, many)))
        .contains("more than 65535 rows");
    assertThat(
            failure(
                cql.execute(
                    "SELECT * FROM c WHERE k = 1 AND a IN ? AND b = 1 AND t IN ?",
                    many,
                    Collections.nCopies(2, "x".repeat(60_000)))))
        .contains("more than 16777216 bytes of keys");
  }

  /** The time must not grow with the product of the number of rows and the number of values. */
  @Test
  void longInListsAreNotComparedWithEachRow() {
    cql.run("CREATE TABLE f (k int PRIMARY KEY, v text)");
    Response.Prepared insert = cql.prepare("INSERT INTO f (k, v) VALUES (?, ?)");
    for (int k = 0; k < 1_000; k++) {
      cql.execute(insert.statementId(), Cql.bind(insert, k, k == 7 ? "v99999" : "absent" + k));
    }
    List<String> values = IntStream.range(0, 100_000).mapToObj(i -> "v" + i).toList();
    long begun = System.nanoTime();
    assertThat(Cql.rows(cql.execute("SELECT k FROM f WHERE v IN ? ALLOW FILTERING", values)))
        .containsExactly("7");
    assertThat(Duration.ofNanos(System.nanoTime() - begun)).isLessThan(Duration.ofSeconds(4));
  }

  /** Nodes could not send such a key to each other, so the whole partition would be unreadable. */
  @Test
  void longClusteringKeysAreRefused() {
    cql.run("CREATE TABLE c (k int, a text, b text, v int, PRIMARY KEY (k, a, b))");
    String half = "x".repeat(33_000);
    for (String statement :
        List.of(
            "INSERT INTO c (k, a, b, v) VALUES (1, ?, ?, 1)",
            "UPDATE c SET v = 1 WHERE k = 1 AND (a, b) IN ((?, ?))",
            "SELECT * FROM c WHERE k = 1 AND a = ? AND b > ?")) {
      assertThat(failure(cql.execute(statement, half, half)))
          .as(statement)
          .contains("longer than maximum of 65534");
      assertThat(cql.execute(statement, half, "x".repeat(32_000)))
          .as(statement)
          .isNotInstanceOf(Response.Failure.class);
    }
  }

  /** A short request can write a large value to many partitions and rows. */
  @Test
  void theChangesOfARequestAreLimited() {
    cql.run("CREATE TABLE c (k int, c int, b blob, PRIMARY KEY (k, c))");
    ByteBuffer large = ByteBuffer.allocate(1 << 20);
    List<Integer> many = IntStream.range(0, 60_000).boxed().toList();
    List<Integer> one = List.of(1);
    String update = "UPDATE c SET b = ? WHERE k IN ? AND c IN ?";
    String tooLarge = "The changes of this request have more than 67108864 bytes";
    assertThat(failure(cql.execute(update, large, many, one))).isEqualTo(tooLarge);
    assertThat(failure(cql.execute(update, large, one, many))).isEqualTo(tooLarge);
    assertThat(failure(cql.execute("DELETE FROM c WHERE k IN ? AND c IN ?", many, many)))
        .isEqualTo(tooLarge);
    List<Integer> some = many.subList(0, 40);
    assertThat(cql.execute(update, large, some, one)).isNotInstanceOf(Response.Failure.class);
    String batch = "BEGIN BATCH " + (update + "; ").repeat(2) + "APPLY BATCH";
    assertThat(failure(cql.execute(batch, large, some, one, large, some, one))).isEqualTo(tooLarge);
  }

  /** Each value of {@code a} needs a range for {@code b > 1}, and one for {@code b = 1}. */
  @Test
  void separateRangesOfRowsAreLimited() {
    cql.run(
        "CREATE TABLE c (k int, a int, b int, c int, PRIMARY KEY (k, a, b, c))"
            + " WITH CLUSTERING ORDER BY (a ASC, b ASC, c DESC)");
    String select = "SELECT * FROM c WHERE k = 1 AND a IN ? AND (b, c) > (1, 1)";
    List<Integer> values = IntStream.range(0, 33_000).boxed().toList();
    assertThat(failure(cql.execute(select, values)))
        .contains("66000 separate ranges of rows; the limit is 65535");
    assertThat(cql.execute(select, values.subList(0, 32_000))).isInstanceOf(Response.Rows.class);
  }
}
