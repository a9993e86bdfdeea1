package io.quorate.cql;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cql.read.ReplicaReducer;
import io.quorate.environment.MemoryBudget;
import io.quorate.protocol.Response;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * If this breaks, a scan behaves differently when replicas reduce its rows ({@link
 * ReplicaReducer}), or a damaged message about that work stops a node.
 */
class ReducedScansTest {
  private final Cql cql = new Cql();
  private final Random random = new Random(51);

  @Test
  @Tag("ci")
  void reducedRowsGiveTheSameAnswers() {
    for (String statics : List.of("s int", "s int static")) {
      fillWithAllKindsOfRows(statics);
      for (String query :
          List.of(
              "k, c, v FROM t",
              "k, s FROM t LIMIT 17",
              "k, back, ttl(v), writetime(w) FROM t",
              "DISTINCT k FROM t",
              "DISTINCT k FROM t WHERE k > 9",
              "k, c FROM t PER PARTITION LIMIT 2",
              "k, c FROM t WHERE v < 2 PER PARTITION LIMIT 2",
              "* FROM t WHERE s = 1",
              "k, c, s FROM t WHERE k < 20 AND c > 1",
              "k, m FROM t WHERE m['a'] = 1 AND w >= '1'",
              "k FROM t WHERE m CONTAINS KEY 'a' AND v IN (1, 2)",
              "count(*), count(back), min(w), max(c), sum(v), avg(v), max(m) FROM t",
              "count(*), sum(k) FROM t WHERE v > 0",
              "max((blob) v), k FROM t",
              "k, count(*), max(v) FROM t GROUP BY k",
              "k, count(*) FROM t WHERE v = 1 GROUP BY k",
              "k, c, count(*) FROM t WHERE v = 1 GROUP BY k, c LIMIT 9")) {
        for (int pageSize : new int[] {0, 1, 7}) {
          for (int rowsPerPiece : new int[] {1, Integer.MAX_VALUE}) {
            cql.pageSize = pageSize;
            cql.coordinator.rowsPerPiece = rowsPerPiece;
            assertThat(allPages(query, true)).as(query).isEqualTo(allPages(query, false));
          }
        }
      }
    }
  }

  private void fillWithAllKindsOfRows(String statics) {
    cql.run("DROP TABLE IF EXISTS t");
    cql.run(
        "CREATE TABLE t (k int, c int, back int, %s, v int, w text, m map<text, int>, PRIMARY KEY (k, c))"
            .formatted(statics));
    List<String> writes =
        List.of(
            "INSERT INTO t (k, c, v, w) VALUES (%d, %d, %d, '%3$d')",
            "INSERT INTO t (k, c, v, s) VALUES (%d, %d, %d, %3$d) USING TTL 5",
            "UPDATE t USING TTL 500 SET v = %3$d WHERE k = %1$d AND c = %2$d",
            "UPDATE t SET m['a'] = %3$d WHERE k = %1$d AND c = %2$d",
            "UPDATE t SET back = %3$d WHERE k = %1$d AND c = %2$d",
            "UPDATE t SET s = %3$d, w = null WHERE k = %1$d AND c = %2$d",
            "DELETE FROM t WHERE k = %d AND c = %d",
            "DELETE FROM t WHERE k = %d AND c > %d");
    for (int i = 0; i < 400; i++) {
      String write = writes.get(random.nextInt(writes.size()));
      cql.run(write.formatted(random.nextInt(50), random.nextInt(6), random.nextInt(5) - 1));
      if (i == 300) {
        cql.run("ALTER TABLE t DROP back");
        cql.run("ALTER TABLE t ADD back int");
      }
    }
    cql.wallSeconds += 10;
  }

  private List<String> allPages(String query, boolean reduces) {
    cql.coordinator.reduces = reduces;
    List<String> rows = new ArrayList<>();
    do {
      Response.Rows page = (Response.Rows) cql.run("SELECT " + query + " ALLOW FILTERING");
      rows.addAll(Cql.rows(page));
      cql.pagingState = page.pagingState();
    } while (cql.pagingState != null);
    return rows;
  }

  @Test
  void tombstonesCountUpToTheEndOfThePage() {
    cql.run("CREATE TABLE t (k int, c int, v int, PRIMARY KEY (k, c))");
    for (int c = 0; c < 1_300; c++) {
      cql.run("DELETE FROM t WHERE k = 1 AND c = " + c);
    }
    cql.run("INSERT INTO t (k, c, v) VALUES (1, 1100, 7)");
    cql.run("INSERT INTO t (k, c, v) VALUES (1, 1101, 7)");

    cql.run("SELECT c FROM t WHERE v = 7 LIMIT 1 ALLOW FILTERING");

    assertThat(cql.warnings).anyMatch(warning -> warning.contains("1100"));
  }

  /** Otherwise the page would go on up to the next row that matches, however far that is. */
  @Test
  void aGroupEndsWhenTheRestOfItsPartitionWasRejected() {
    cql.run("CREATE TABLE t (k int, c int, v int, PRIMARY KEY (k, c))");
    // The first read ends within the partition 1.
    for (int c = 0; c < 1_010; c++) {
      cql.execute("INSERT INTO t (k, c, v) VALUES (1, ?, ?)", c, c);
    }
    for (int k = 2; k < 4_000; k++) {
      cql.execute("INSERT INTO t (k, c, v) VALUES (?, 0, 9)", k);
    }
    cql.coordinator.reads = 0;

    assertThat(
            cql.rows(
                "SELECT k, count(*) FROM t WHERE token(k) >= token(1) AND v < 3 GROUP BY k LIMIT 1 ALLOW FILTERING"))
        .containsExactly("1 3");
    assertThat(cql.coordinator.reads).isEqualTo(2);
  }

  @Test
  @Tag("soak")
  void rowsThatAreReadAheadWithoutMemoryLeaveNothingBehind() {
    cql.run("CREATE TABLE t (k int PRIMARY KEY, v int, w text)");
    for (int k = 0; k < 30_000; k++) {
      cql.execute("INSERT INTO t (k, v) VALUES (?, 0)", k);
    }
    List<String> keys = cql.rows("SELECT k FROM t");
    for (int i = 7_000; i < keys.size(); i += i < 11_000 ? 40 : 4) {
      cql.execute(
          "UPDATE t SET v = 1, w = ? WHERE k = ?", "w".repeat(1_000), Integer.valueOf(keys.get(i)));
    }
    MemoryBudget.Account others = cql.memory.open();
    others.change(63 << 20);
    long before = cql.memory.usedBytes();

    assertThat(cql.error("SELECT w FROM t WHERE v = 1 ALLOW FILTERING")).contains("memory");
    assertThat(cql.memory.usedBytes()).isEqualTo(before);
  }

  @Test
  void aLargeExtremeIsLeftToTheCoordinator() {
    cql.run("CREATE TABLE t (k int PRIMARY KEY, w text)");
    cql.execute("INSERT INTO t (k, w) VALUES (1, ?)", "w".repeat(600_000));
    cql.coordinator.changesSummary =
        summary -> {
          throw new AssertionError("a summary of " + summary.length + " bytes");
        };

    assertThat(cql.rows("SELECT min(w), max(w) FROM t").getFirst()).hasSizeGreaterThan(1_200_000);
  }

  /** A bug would be thrown by {@link Cql#query}. Any response is fine. */
  @Test
  @Tag("soak")
  void damagedReductionsAndSummariesAreNoBugs() {
    fillWithAllKindsOfRows("s int");
    List<String> queries =
        List.of(
            "SELECT count(*), min(w), avg(v), max(m) FROM t WHERE m['a'] = 1 AND v IN (1, 2)",
            "SELECT k, w FROM t WHERE m CONTAINS 1 AND c > 0 AND w = '1'",
            "SELECT k, count(*) FROM t WHERE k > 3");
    for (int i = 0; i < 3_000; i++) {
      boolean ofRequest = i % 2 == 0;
      cql.coordinator.changesReduction = bytes -> ofRequest ? damaged(bytes) : bytes;
      cql.coordinator.changesSummary = bytes -> ofRequest ? bytes : damaged(bytes);
      cql.query(queries.get(i % queries.size()) + " ALLOW FILTERING");
    }
  }

  private byte[] damaged(byte[] bytes) {
    byte[] damaged = bytes.clone();
    damaged[random.nextInt(bytes.length)] = (byte) random.nextInt(random.nextBoolean() ? 12 : 256);
    return random.nextInt(3) > 0 ? damaged : Arrays.copyOf(bytes, random.nextInt(bytes.length + 4));
  }
}
