package io.quorate.simulation;

import static io.quorate.protocol.ConsistencyLevel.ALL;
import static io.quorate.protocol.ConsistencyLevel.ONE;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.ErrorCode;
import io.quorate.protocol.QueryParameters;
import io.quorate.protocol.Response;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** If this breaks, an idle node asks a client to repeat a request that can never succeed. */
@Tag("ci")
class LargeAnswersTest {
  private static final int ROWS = 8;

  private static final List<String> READS =
      List.of(
          "SELECT * FROM k.t WHERE v = 1",
          "SELECT * FROM k.by_v WHERE v = 1",
          "SELECT * FROM k.t ORDER BY e ANN OF [0, 1] LIMIT 8");

  /** A request can have 512 KiB on a simulated node. Each row is smaller, but not all together. */
  @Test
  void anIdleNodeIsNotOverloaded() {
    StoryCluster nodes = withRowsOf(100_000);

    SoftAssertions each = new SoftAssertions();
    for (String read : READS) {
      nodes.runFor(5);
      Response.Failure failure = nodes.failure(ONE, read);
      each.assertThat(failure.code()).as(read).isEqualTo(ErrorCode.INVALID);
      each.assertThat(failure.message()).as(read).contains("even while it is idle");
    }
    each.assertAll();
  }

  /** The reads of a search, and the locks of a transaction, compete with each other for memory. */
  @ParameterizedTest
  @ValueSource(ints = {70_000, 130_000, 200_000, 300_000})
  void aRequestDoesNotOverloadANodeAlone(int rowBytes) {
    StoryCluster nodes = withRowsOf(rowBytes);
    List<String> requests = new ArrayList<>();
    for (int limit : List.of(1, 2, 3, ROWS)) {
      READS.forEach(read -> requests.add(read.replace(" LIMIT 8", "") + " LIMIT " + limit));
      String keys = IntStream.range(0, limit).mapToObj(String::valueOf).collect(joining(", "));
      requests.add(
          "BEGIN TRANSACTION SELECT * FROM k.t WHERE k IN (%s); COMMIT TRANSACTION"
              .formatted(keys));
      requests.add(
          IntStream.range(0, limit)
              .mapToObj("LET r%1$d = (SELECT * FROM k.wide WHERE k = %1$d LIMIT 1);"::formatted)
              .collect(joining(" ", "BEGIN TRANSACTION ", " SELECT r0.c; COMMIT TRANSACTION")));
    }

    SoftAssertions each = new SoftAssertions();
    for (String request : requests) {
      for (ConsistencyLevel level : List.of(ONE, ALL)) {
        nodes.runFor(1);
        if (nodes.ask(nodes.first, QueryParameters.of(level), request)
            instanceof Response.Failure it) {
          each.assertThat(it.code())
              .as("%s: %s", request, it.message())
              .isEqualTo(ErrorCode.INVALID);
          each.assertThat(it.message()).as(request).containsAnyOf("while it is idle", "too large");
        }
      }
    }
    each.assertAll();
    for (ConsistencyLevel level : List.of(ONE, ALL)) {
      nodes.run(nodes.first, level, READS.getFirst() + " LIMIT 1");
    }
  }

  /** The search reads several candidates at once, also those behind the end of its page. */
  @Test
  void aRowThatNeverFitsDoesNotFailThePagesBeforeIt() {
    StoryCluster nodes = new StoryCluster(3, _ -> {});
    nodes.run("CREATE KEYSPACE k" + StoryCluster.replication(3));
    nodes.run("CREATE TABLE k.t (k int, c int, v int, large map<int, text>, PRIMARY KEY (k, c))");
    nodes.run("CREATE INDEX ON k.t (v) USING 'sai'");
    nodes.runFor(10);
    // The token of 1 is less than that of 2.
    for (String row : List.of("1, 1", "1, 2", "2, 1")) {
      nodes.run(nodes.first, ALL, "INSERT INTO k.t (k, c, v) VALUES (" + row + ", 1)");
    }
    for (int part = 0; part < 6; part++) {
      String set = "SET large[%d] = '%s'".formatted(part, "x".repeat(100_000));
      nodes.run(nodes.first, ALL, "UPDATE k.t " + set + " WHERE k = 2 AND c = 1");
    }

    for (ConsistencyLevel level : List.of(ONE, ALL)) {
      Response page = nodes.run(nodes.first, level, "SELECT * FROM k.t WHERE v = 1 LIMIT 2");
      assertThat(((Response.Rows) page).rowCount()).isEqualTo(2);
    }
  }

  private static StoryCluster withRowsOf(int bytes) {
    StoryCluster nodes = new StoryCluster(3, _ -> {});
    nodes.run("CREATE KEYSPACE k" + StoryCluster.replication(3));
    nodes.run(
        "CREATE TABLE k.t (k int PRIMARY KEY, v int, large map<int, text>, e vector<float, 2>)");
    nodes.run("CREATE TABLE k.wide (k int, c int, large map<int, text>, PRIMARY KEY (k, c))");
    nodes.run("CREATE INDEX ON k.t (v) USING 'sai'");
    nodes.run("CREATE INDEX ON k.t (e) USING 'sai'");
    nodes.run(
        "CREATE MATERIALIZED VIEW k.by_v AS SELECT * FROM k.t WHERE v IS NOT NULL AND k IS NOT NULL PRIMARY KEY (v, k)");
    nodes.runFor(10);
    for (int k = 0; k < ROWS; k++) {
      nodes.run(
          nodes.first, ALL, "UPDATE k.t SET v = 1, e = [%1$d, 1] WHERE k = %1$d".formatted(k));
      for (int part = 0; part < 4; part++) {
        String set = "SET large[%d] = '%s' WHERE k = %d".formatted(part, "x".repeat(bytes / 4), k);
        nodes.run(nodes.first, ALL, "UPDATE k.t " + set);
        nodes.run(nodes.first, ALL, "UPDATE k.wide " + set + " AND c = 0");
      }
    }
    return nodes;
  }
}
