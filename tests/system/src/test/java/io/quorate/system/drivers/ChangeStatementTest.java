package io.quorate.system.drivers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.cql.PreparedStatement;
import com.datastax.oss.driver.api.core.cql.ResultSet;
import com.datastax.oss.driver.api.core.cql.Row;
import com.datastax.oss.driver.api.core.data.TupleValue;
import com.datastax.oss.driver.api.core.servererrors.InvalidQueryException;
import io.quorate.system.Clients;
import io.quorate.system.SharedNode;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** If this breaks, an application that follows a table with Apache's driver gets wrong changes. */
@ExtendWith(SharedNode.Extension.class)
@Tag("ci")
class ChangeStatementTest {
  private static CqlSession session;

  @BeforeAll
  static void connect() {
    session = Clients.apache(SharedNode.ADDRESS).build();
    run(
        "CREATE KEYSPACE feed WITH replication = {'class': 'NetworkTopologyStrategy', 'replication_factor': 1}");
    run("USE feed");
  }

  @AfterAll
  static void close() {
    session.close();
  }

  private static void run(String... statements) {
    Arrays.stream(statements).forEach(session::execute);
  }

  /** A consumer that shows each change as text. */
  private static final class Follower {
    final PreparedStatement next;
    ByteBuffer cursor;
    int pages;

    Follower(String select, int limit) {
      next = session.prepare(select + " CHANGES AFTER :cursor LIMIT " + limit);
    }

    static Follower fromNow(String select, int limit) {
      Follower follower = new Follower(select, limit);
      follower.cursor =
          session.execute(select + " CHANGES AFTER NOW").one().getByteBuffer("[cursor]");
      return follower;
    }

    List<String> catchUp() {
      List<String> changes = new ArrayList<>();
      boolean isComplete = false;
      for (pages = 0; !isComplete; pages++) {
        assertThat(pages).as("pages").isLessThan(1_000);
        for (Row row : session.execute(next.bind().setByteBuffer(0, cursor))) {
          if (row.getString("[change]").equals("end")) {
            cursor = row.getByteBuffer("[cursor]");
            isComplete = row.getBoolean("[complete]");
          } else {
            changes.add(text(row));
          }
        }
      }
      return changes;
    }

    private static String text(Row row) {
      int end = row.firstIndexOf("[cursor]");
      List<String> words = new ArrayList<>();
      for (int i = 0; i < end; i++) {
        words.add(
            row.getObject(i) instanceof ByteBuffer blob
                ? blob.remaining() + "B"
                : "" + row.getObject(i));
      }
      if (row.getString(0).equals("clear")) {
        String bounds = row.getString("[bounds]");
        words.add(
            bounds.charAt(0)
                + text(row.getTupleValue("[from]"))
                + ".."
                + text(row.getTupleValue("[to]"))
                + bounds.charAt(1));
      }
      return String.join(" ", words).replaceAll(" null", " -");
    }

    private static String text(TupleValue bound) {
      return bound == null ? "" : bound.getFormattedContents().replaceAll("[()]|,NULL", "");
    }
  }

  @Test
  void aNullCursorBeginsWithAllRowsAndNowWithNone() {
    run(
        "CREATE TABLE plain (k int PRIMARY KEY, v text)",
        "INSERT INTO plain (k, v) VALUES (1, 'before')",
        "ALTER TABLE plain WITH cdc = true");
    Follower all = new Follower("SELECT * FROM plain", 100);
    assertThat(all.catchUp()).containsExactly("row 1 before");
    run("INSERT INTO plain (k, v) VALUES (2, 'two')");
    Follower later = Follower.fromNow("SELECT * FROM plain", 100);
    assertThat(later.catchUp()).isEmpty();
    run(
        "INSERT INTO plain (k, v) VALUES (3, 'old') USING TIMESTAMP 5",
        "DELETE FROM plain WHERE k = 1",
        "UPDATE plain SET v = 'if' WHERE k = 2 IF v = 'two'");
    assertThat(later.catchUp()).containsExactly("row 3 old", "delete 1 -", "row 2 if");
    assertThat(all.catchUp()).containsExactly("row 2 if", "row 3 old", "delete 1 -");
    assertThat(all.catchUp()).isEmpty();
  }

  @Test
  void deletedSlicesAndStaticColumnsAreChangesOfTheirOwn() {
    run(
        "CREATE TABLE wide (k int, a int, b int, s text STATIC, v int, PRIMARY KEY (k, a, b))"
            + " WITH cdc = true AND CLUSTERING ORDER BY (a DESC, b ASC)");
    Follower feed = Follower.fromNow("SELECT k, a, b, s, v FROM wide", 100);
    run("INSERT INTO wide (k, a, b, s, v) VALUES (1, 5, 1, 'st', 9) USING TIMESTAMP 100");
    assertThat(feed.catchUp()).containsExactly("row 1 - - st -", "row 1 5 1 - 9");
    run("DELETE FROM wide USING TIMESTAMP 50 WHERE k = 1 AND a > 3 AND a <= 7");
    assertThat(feed.catchUp())
        .containsExactly("row 1 5 1 - 9", "clear 1 - - - - [7..5,1)", "clear 1 - - - - (5,1..3)");
    run("DELETE FROM wide WHERE k = 1 AND a = 5 AND b > 0");
    assertThat(feed.catchUp()).containsExactly("clear 1 - - - - (5,0..5]");
    run("UPDATE wide SET v = null WHERE k = 1 AND a = 2 AND b = 2");
    assertThat(feed.catchUp()).containsExactly("delete 1 2 2 - -");
    run("DELETE FROM wide WHERE k = 1");
    assertThat(feed.catchUp()).containsExactly("clear 1 - - - - [..]", "delete 1 - - - -");
  }

  /** A consumer that crashes after such a clear may never get the row again. */
  @Test
  void aClearCoversNoRowThatExists() {
    run("CREATE TABLE long (k int, c int, PRIMARY KEY (k, c)) WITH cdc = true");
    IntStream.range(0, 5).forEach(c -> run("INSERT INTO long (k, c) VALUES (1, " + c + ")"));
    Follower feed = Follower.fromNow("SELECT * FROM long", 2);
    run("DELETE FROM long USING TIMESTAMP 1 WHERE k = 1");
    assertThat(feed.catchUp())
        .containsExactly(
            "row 1 0",
            "clear 1 - [..0)",
            "row 1 1",
            "clear 1 - (0..1)",
            "row 1 2",
            "clear 1 - (1..2)",
            "row 1 3",
            "clear 1 - (2..3)",
            "row 1 4",
            "clear 1 - (3..4)",
            "clear 1 - (4..]");
    feed = Follower.fromNow("SELECT * FROM long", 100);
    run("DELETE FROM long USING TIMESTAMP 2 WHERE k = 1 AND c >= 1 AND c <= 2");
    assertThat(feed.catchUp()).containsExactly("row 1 1", "row 1 2", "clear 1 - (1..2)");
  }

  @Test
  void aBatchLargerThanAPageArrivesOnceInSeveralPages() {
    run("CREATE TABLE batched (k int, c text, PRIMARY KEY (k, c)) WITH cdc = true");
    Follower feed = Follower.fromNow("SELECT * FROM batched", 70);
    List<String> keys = IntStream.range(1_000, 1_300).mapToObj(c -> c + "x".repeat(50)).toList();
    StringBuilder batch = new StringBuilder("BEGIN UNLOGGED BATCH ");
    keys.forEach(key -> batch.append("INSERT INTO batched (k, c) VALUES (1, '" + key + "');"));
    run(batch + " APPLY BATCH");
    assertThat(feed.catchUp()).isEqualTo(keys.stream().map(key -> "row 1 " + key).toList());
    assertThat(feed.pages).isBetween(5, 9);
  }

  @Test
  void largeRowsInTheOppositeOrderOfTheirWritesAllArrive() {
    run("CREATE TABLE heavy (k int, c int, v blob, PRIMARY KEY (k, c)) WITH cdc = true");
    Follower feed = Follower.fromNow("SELECT * FROM heavy", 1_000);
    for (int c = 20; c > 0; c--) {
      session.execute(
          "INSERT INTO heavy (k, c, v) VALUES (1, ?, ?)", c, ByteBuffer.allocate(1 << 20));
    }
    assertThat(feed.catchUp().stream().distinct()).hasSize(20);
    assertThat(feed.pages).isBetween(4, 20);
  }

  @Test
  void aLongPartitionKeyInEachRowEndsThePageEarly() {
    run("CREATE TABLE keyed (k blob, c int, PRIMARY KEY (k, c))");
    PreparedStatement insert = session.prepare("INSERT INTO keyed (k, c) VALUES (?, ?)");
    ByteBuffer key = ByteBuffer.allocate(60_000);
    IntStream.range(0, 200).forEach(c -> session.execute(insert.bind(key, c)));
    run("ALTER TABLE keyed WITH cdc = true");
    Follower feed = new Follower("SELECT * FROM keyed", 1_000);
    assertThat(feed.catchUp()).hasSize(200);
    assertThat(feed.pages).as("of the scan").isGreaterThan(3);
    session.execute("DELETE FROM keyed USING TIMESTAMP 1 WHERE k = ?", key);
    assertThat(feed.catchUp()).contains("row 60000B 0", "row 60000B 199");
    assertThat(feed.pages).as("of the clear").isGreaterThan(2);
  }

  @Test
  void aCursorWithTheSealOfAnotherClusterIsInvalid() {
    run("CREATE TABLE moved (k int PRIMARY KEY) WITH cdc = true");
    Follower feed = Follower.fromNow("SELECT * FROM moved", 10);
    ByteBuffer cursor = ByteBuffer.allocate(feed.cursor.remaining()).put(feed.cursor);
    int keyIdAt = 1;
    feed.cursor = cursor.putInt(keyIdAt, ~cursor.getInt(keyIdAt)).flip();
    assertThatThrownBy(feed::catchUp).hasMessageContaining("valid: it belongs to another cluster");
  }

  @Test
  void aRowThatNoAnswerHoldsDoesNotBlockTheFeed() {
    run("CREATE TABLE huge (k int PRIMARY KEY, m map<int, blob>) WITH cdc = true");
    Follower feed = Follower.fromNow("SELECT * FROM huge", 1_000);
    for (int i = 0; i < 34; i++) {
      session.execute("UPDATE huge SET m[?] = ? WHERE k = 1", i, ByteBuffer.allocate(1 << 20));
    }
    run("INSERT INTO huge (k) VALUES (2)");
    assertThat(feed.catchUp()).containsExactly("too large 1 {}", "row 2 {}");
  }

  @Test
  void twoConsumersTakeOverTheCursorOfOne() {
    run("CREATE TABLE halves (k int PRIMARY KEY, n counter) WITH cdc = true");
    ByteBuffer whole = Follower.fromNow("SELECT * FROM halves", 7).cursor;
    IntStream.range(0, 80).forEach(i -> run("UPDATE halves SET n = n + 1 WHERE k = " + i / 2));
    Map<String, String> halves = new TreeMap<>();
    for (String half : List.of("<= 0", "> 0")) {
      Follower feed = new Follower("SELECT * FROM halves WHERE token(k) " + half, 7);
      feed.cursor = whole;
      feed.catchUp().forEach(row -> assertThat(halves.put(row, half)).isIn(null, half));
      Follower wider = new Follower("SELECT * FROM halves", 7);
      wider.cursor = feed.cursor;
      assertThatThrownBy(wider::catchUp).hasMessageContaining("The cursor has only the tokens");
    }
    assertThat(halves).hasSize(40).containsKey("row 7 2").containsValues("<= 0", "> 0");
  }

  @Test
  void aCursorFailsIfChangesMayBeLost() {
    Map<String, String> gaps =
        Map.of(
            "TRUNCATE gap", "feed.gap was truncated",
            "ALTER TABLE gap WITH cdc = false", "feed.gap has no change feed now",
            "ALTER TABLE gap WITH cdc = false; ALTER TABLE gap WITH cdc = true", "its cdc was off",
            "DROP TABLE gap; CREATE TABLE gap (k int PRIMARY KEY) WITH cdc = true", "was dropped");
    run("CREATE TABLE gap (k int PRIMARY KEY)");
    gaps.forEach((statements, why) -> {
      run("ALTER TABLE gap WITH cdc = true");
      ByteBuffer cursor =
          session.execute("SELECT * FROM gap CHANGES AFTER NOW").one().getByteBuffer("[cursor]");
      run(statements.split(";"));
      assertThatThrownBy(() -> session.execute("SELECT * FROM gap CHANGES AFTER ?", cursor))
          .isInstanceOf(InvalidQueryException.class)
          .hasMessageStartingWith("The cursor is no longer valid: ")
          .hasMessageContaining(why);
    });
  }

  @Test
  void selectorsAndJsonAreThoseOfAnySelect() {
    run("CREATE TABLE forms (k int, d decimal, v text, PRIMARY KEY (k, d)) WITH cdc = true");
    Follower json = Follower.fromNow("SELECT JSON k, d, writetime(v) AS w FROM forms", 10);
    run("INSERT INTO forms (k, d, v) VALUES (1, 2.50, 'x') USING TIMESTAMP 7");
    assertThat(json.catchUp()).containsExactly("row {\"k\": 1, \"d\": 2.5, \"w\": 7}");
    run("DELETE FROM forms WHERE k = 1 AND d = 2.500");
    assertThat(json.catchUp()).containsExactly("delete {\"k\": 1, \"d\": 2.5, \"w\": -}");
    ResultSet plan = session.execute("EXPLAIN SELECT * FROM forms CHANGES AFTER NOW");
    assertThat(plan.one().getString("plan")).contains("change feed");
  }

  @Test
  void statementsWithoutAMeaningAreRefused() {
    run(
        "CREATE TABLE t (k int, c int, v int, PRIMARY KEY (k, c)) WITH cdc = true",
        "CREATE TABLE off (k int PRIMARY KEY)",
        "CREATE KEYSPACE fleeting WITH durable_writes = false AND replication = {'class': 'SimpleStrategy', 'replication_factor': 1}");
    Map.of(
            "SELECT k, v FROM t CHANGES AFTER NOW", "missing c",
            "SELECT * FROM t WHERE k = 1 CHANGES AFTER NOW", "range of token()",
            "SELECT k, c, max(v) FROM t CHANGES AFTER NOW", "aggregates",
            "SELECT * FROM t CHANGES AFTER NOW PER PARTITION LIMIT 1", "cannot be combined",
            "SELECT * FROM t CHANGES AFTER yesterday", "needs a cursor, null or NOW",
            "SELECT * FROM t CHANGES AFTER 0x01020304050607", "not a cursor",
            "SELECT * FROM off CHANGES AFTER null", "WITH cdc = true",
            "SELECT * FROM system.local CHANGES AFTER null", "has no change feed",
            "CREATE TABLE fleeting.t (k int PRIMARY KEY) WITH cdc = true", "needs durable_writes",
            "ALTER KEYSPACE feed WITH durable_writes = false", "needs durable_writes")
        .forEach(
            (statement, why) -> assertThatThrownBy(() -> run(statement)).hasMessageContaining(why));
  }
}
