package io.quorate.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.node.SimulatedNode.Between;
import io.quorate.protocol.BoundValues;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.ErrorCode;
import io.quorate.protocol.QueryParameters;
import io.quorate.protocol.Request;
import io.quorate.protocol.Response;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * If this breaks, a statement that passes all checks of the language blocks the storage engine, or
 * causes an exception in the coordinator. The simulated node fails a test at each exception.
 */
@Timeout(300)
class HostileStatementsTest {
  private final SimulatedNode node = new SimulatedNode();

  @BeforeEach
  void start() {
    node.begin();
  }

  private Response ask(String statement, byte[]... values) {
    return page(statement, 100, null, values);
  }

  private Response page(String statement, int rows, byte @Nullable [] state, byte[]... values) {
    QueryParameters all = QueryParameters.of(ConsistencyLevel.ONE, BoundValues.of(List.of(values)));
    return node.ask(new Request.Query(statement, all.withPage(rows, state)));
  }

  private void run(String statement, byte[]... values) {
    assertThat(ask(statement, values)).isNotInstanceOf(Response.Failure.class);
  }

  /** Returns the list 0, 2, 4 and so on. */
  private static byte[] evenNumbers(int count) {
    ByteBuffer list = ByteBuffer.allocate(4 + 8 * count).putInt(count);
    for (int i = 0; i < count; i++) {
      list.putInt(4).putInt(2 * i);
    }
    return list.array();
  }

  @Test
  void aScanWithManySlicesReturnsShortPagesIfTimeIsShort() {
    run("CREATE TABLE t (k int, c int, v int, PRIMARY KEY (k, c))");
    run("UPDATE t SET v = 1 WHERE k IN ? AND c = 1", evenNumbers(200));
    assertThat(
            ask(
                "SELECT * FROM t WHERE c IN ? ALLOW FILTERING USING TIMEOUT 4ms",
                evenNumbers(60_000)))
        .isInstanceOfSatisfying(
            Response.Rows.class, rows -> assertThat(rows.pagingState()).isNotNull());
  }

  /** Comparing all pairs would take billions of steps, which only this time-out notices. */
  @Test
  @Tag("soak")
  @Timeout(30)
  void slicesAreNotComparedWithEachDeletedRange() {
    run("CREATE TABLE t (k int, c int, PRIMARY KEY (k, c))");
    run("DELETE FROM t WHERE k = 1 AND c NOT IN ?", evenNumbers(60_000));
    run("SELECT * FROM t WHERE k = 1 AND c NOT IN ?", evenNumbers(60_000));
  }

  /** The words are not indexed, because there are too many. The row is found without them. */
  @Test
  @Tag("soak")
  void aTextWithMillionsOfWordsIsStoredAndFound() {
    run("CREATE TABLE t (k int PRIMARY KEY, v text)");
    run(
        "CREATE CUSTOM INDEX ON t (v) USING 'org.apache.cassandra.index.sasi.SASIIndex' WITH OPTIONS"
            + " = {'analyzer_class': 'org.apache.cassandra.index.sasi.analyzer.DelimiterAnalyzer'}");
    run("INSERT INTO t (k, v) VALUES (1, ?)", ("a,".repeat(1 << 20) + "last").getBytes(UTF_8));
    for (Between event : List.of(Between.POWER_LOSS, Between.COMPACTION)) {
      node.disturb(event);
      assertThat(ask("SELECT k FROM t WHERE v LIKE 'last'"))
          .isInstanceOfSatisfying(Response.Rows.class, rows -> assertThat(rows.rowCount()).isOne());
    }
  }

  /** The name of a field is stored wherever its type is used, which can be thousands of times. */
  @Test
  void longNamesAndTextsOfTheSchemaAreRefused() {
    run("CREATE TYPE u (a int)");
    for (String statement :
        List.of(
            "CREATE TABLE t (k int PRIMARY KEY, %s int)".formatted("n".repeat(70_000)),
            "CREATE TABLE t (k int PRIMARY KEY) WITH comment = '%s'".formatted("n".repeat(70_000)),
            "CREATE TYPE v (%s int)".formatted("n".repeat(223)),
            "ALTER TYPE u ADD %s int".formatted("n".repeat(223)),
            "ALTER TYPE u RENAME a TO %s".formatted("n".repeat(223)))) {
      assertThat(ask(statement))
          .isInstanceOfSatisfying(
              Response.Failure.class,
              failure -> assertThat(failure.code()).isEqualTo(ErrorCode.INVALID));
    }
  }

  @Test
  void forgedPagingStatesOfIndexesAndGroupsGetRowsOrARefusal() {
    run("CREATE TABLE t (k int, j int, c int, v int, s int static, PRIMARY KEY ((k, j), c))");
    List.of("v", "s", "j").forEach(column -> run("CREATE INDEX ON t (" + column + ") USING 'sai'"));
    run("UPDATE t SET v = 1, s = 1 WHERE k IN (1, 2, 3) AND j IN (1, 2) AND c IN (1, 2, 3)");
    node.disturb(Between.FLUSH);
    run("UPDATE t SET v = 1, s = 1 WHERE k IN (1, 4) AND j IN (1, 2) AND c IN (1, 4)");
    Random random = new Random(1);
    int refused = 0;
    for (String clause :
        List.of(
            "v > 0",
            "j > 0",
            "s = 1 AND v = 1",
            "v = 1 AND token(k, j) < 5",
            "k = 1 AND j = 1 AND v = 1",
            "v = 1 GROUP BY k, j, c",
            "k IN (1, 2) AND j = 1 GROUP BY k, j, c PER PARTITION LIMIT 2")) {
      String select = "SELECT * FROM t WHERE " + clause + " ALLOW FILTERING";
      byte[] real = Objects.requireNonNull(((Response.Rows) page(select, 1, null)).pagingState());
      for (int i = 0; i < 100; i++) {
        if (page(select, 2, forged(real, random)) instanceof Response.Failure failure) {
          assertThat(failure.message()).isEqualTo("Invalid value for the paging state");
          refused++;
        }
      }
    }
    System.out.println(refused + " of 700 forged paging states were refused");
    assertThat(refused).isBetween(50, 650);
  }

  /** Changes some fields of a paging state, and corrects its checksum. See PagingState. */
  private static byte[] forged(byte[] real, Random random) {
    long[] numbers = {Long.MIN_VALUE, Long.MAX_VALUE, 0, 1, 1L << 32, random.nextLong()};
    byte[][] keys = {{}, {0}, {1}, {(byte) 0xFE}, new byte[0xFFFF]};
    ByteBuffer in = ByteBuffer.wrap(real);
    int rowAt = 28 + in.getShort(26);
    byte[] key =
        random.nextInt(3) == 0
            ? keys[random.nextInt(keys.length)]
            : Arrays.copyOfRange(real, 28, rowAt);
    byte[] row =
        random.nextBoolean()
            ? keys[random.nextInt(keys.length)]
            : Arrays.copyOfRange(real, rowAt, real.length - 4);
    ByteBuffer out = ByteBuffer.allocate(32 + key.length + row.length);
    out.put(real[0]).put((byte) random.nextInt(4));
    for (int at = 2; at < 26; at += Long.BYTES) {
      out.putLong(
          random.nextInt(3) == 0 ? numbers[random.nextInt(numbers.length)] : in.getLong(at));
    }
    out.putShort((short) key.length).put(key).put(row);
    CRC32C checksum = new CRC32C();
    checksum.update(out.array(), 0, out.position());
    return out.putInt((int) checksum.getValue()).array();
  }
}
