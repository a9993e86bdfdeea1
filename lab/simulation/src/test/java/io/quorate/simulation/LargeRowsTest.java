package io.quorate.simulation;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.environment.Callback;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.environment.simulated.SimulatedWorld;
import io.quorate.node.RunningNode;
import io.quorate.protocol.ColumnSpec;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.QueryParameters;
import io.quorate.protocol.Response;
import io.quorate.protocol.types.ValueFormat;
import io.quorate.simulation.cluster.CqlClient;
import io.quorate.simulation.cluster.SimulatedCluster;
import io.quorate.sstable.row.RowSizes;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * If this breaks, a row that is larger than an answer cannot be read in slices, changed, repaired
 * or deleted. The limits are small: an answer holds 20 KB of a row, and the maps have 100 KB.
 */
@Tag("soak")
class LargeRowsTest {
  private static final int ELEMENTS = 1_000;
  private static final String ROW = " WHERE k = 1 AND c = 2";

  private final SimulatedWorld world = new SimulatedWorld(2);
  private final SimulatedCluster cluster = new SimulatedCluster(world, 3);
  private final CqlClient client = new CqlClient(cluster);
  private ConsistencyLevel level = ConsistencyLevel.QUORUM;

  @BeforeEach
  void createTable() {
    cluster.settings().rowSizes = new RowSizes(512, 256, 4_000, 20_000);
    cluster.settings().hintWindowMillis = 1;
    cluster.settings().repairIntervalMillis = 1_000_000;
    cluster.startAll();
    run(
        "CREATE KEYSPACE k WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 3}");
    run(
        "CREATE TABLE k.t (k int, c int, s map<int, text> STATIC, m map<int, text>, l list<int>, v int,"
            + " PRIMARY KEY (k, c)) WITH read_repair = 'NONE'");
    run("INSERT INTO k.t (k, c, v) VALUES (1, 1, 1)");
    run("INSERT INTO k.t (k, c, v) VALUES (1, 3, 3)");
  }

  private static String value(int key) {
    return "'" + key + "x".repeat(80) + "'";
  }

  /** Fills a map. Half of it is flushed. */
  private void fill(String column, String where) {
    for (int first = 0; first < ELEMENTS; first += 50) {
      String entries =
          IntStream.range(first, first + 50)
              .mapToObj(key -> key + ": " + value(key))
              .collect(joining(", "));
      run("UPDATE k.t SET %1$s = %1$s + {%2$s}%3$s".formatted(column, entries, where));
      if (first == ELEMENTS / 2) {
        flush();
      }
    }
  }

  private void removeBelow(int end) {
    run(
        "UPDATE k.t SET m = m - {"
            + IntStream.range(0, end).mapToObj(String::valueOf).collect(joining(", "))
            + "}"
            + ROW);
  }

  @Test
  void aRowThatIsReadInPartsHasNoHalfOfAWrite() {
    run("UPDATE k.t SET m = m + {-1: '0', 5000: '0'}" + ROW);
    run(
        "UPDATE k.t SET m = m - {"
            + IntStream.range(0, 4_000).mapToObj(String::valueOf).collect(joining(", "))
            + "}"
            + ROW);
    QueryParameters all = QueryParameters.of(ConsistencyLevel.ALL);
    for (int round = 1; round <= 30; round++) {
      List<Response> reads = new ArrayList<>();
      client.send(cluster.hosts().getFirst(), "SELECT m FROM k.t" + ROW, all, reads::add);
      world.runFor(round * 200_000L);
      run("UPDATE k.t SET m = m + {-1: '%d', 5000: '%d'}%s".formatted(round, round, ROW));
      assertThat(world.runUntil(() -> !reads.isEmpty(), TimeUnit.SECONDS.toNanos(10))).isTrue();
      assertThat(CqlClient.lines((Response.Rows) reads.getFirst()).getFirst())
          .matches(".*-1\\D+(\\d+)\\D+5000\\D+\\1\\D*");
    }
  }

  @Test
  void columnsElementsAndSlicesAreRead() {
    fill("m", ROW);
    assertThat(run("SELECT c, v FROM k.t")).containsExactly("1 1", "2 null", "3 3");
    run("UPDATE k.t SET v = 2" + ROW);

    for (ConsistencyLevel each :
        List.of(ConsistencyLevel.ONE, ConsistencyLevel.ALL, ConsistencyLevel.SERIAL)) {
      level = each;
      assertThat(run("SELECT v, m[777] FROM k.t" + ROW)).containsExactly("2 " + value(777));
      assertThat(
              run(
                  "SELECT collection_count(m[100..199]), m[5000] FROM k.t WHERE k = 1 ORDER BY c DESC"))
          .containsExactly("null null", "100 null", "null null");
      assertThat(run("SELECT c FROM k.t WHERE k = 1 LIMIT 1")).containsExactly("1");
      assertThat(refusal("SELECT * FROM k.t WHERE k = 1"))
          .contains("the row of k.t where k = 1 AND c = 2", "SELECT m[<from>..<to>]");
    }
  }

  @Test
  void cellPagingReturnsEachElementOnce() {
    fill("m", ROW);
    fill("s", " WHERE k = 1");
    level = ConsistencyLevel.ALL;
    removeBelow(100);
    assertThat(countInPages("SELECT collection_count(m) FROM k.t" + ROW)).isEqualTo(900);
    assertThat(countInPages("SELECT collection_count(m[500..]) FROM k.t" + ROW)).isEqualTo(500);
    assertThat(countInPages("SELECT collection_count(s) FROM k.t WHERE k = 1")).isEqualTo(ELEMENTS);
    assertThat(run("SELECT v FROM k.t WHERE k = 1 AND c = 3 LIMIT 1 WITH cell_paging"))
        .containsExactly("3");
    assertThat(run("SELECT v FROM k.t WHERE k = 1 AND c = 4 LIMIT 1 WITH cell_paging")).isEmpty();
    for (String query :
        List.of(
            "m FROM k.t",
            "m FROM k.t WHERE k = 1",
            "m FROM k.t WHERE k IN (1, 2) AND c = 2",
            "m FROM k.t WHERE k = 1 AND c IN (1, 2)",
            "m, s FROM k.t" + ROW,
            "count(m) FROM k.t" + ROW)) {
      assertThat(refusal("SELECT " + query + " LIMIT 1 WITH cell_paging"))
          .startsWith("cell_paging reads one row");
    }
  }

  private int countInPages(String query) {
    int count = 0;
    int pages = 0;
    byte[] state = null;
    do {
      Response.Rows page =
          (Response.Rows)
              ask(
                  pages++ % 3,
                  query + " LIMIT 1 WITH cell_paging",
                  QueryParameters.of(level).withPage(100, state));
      count +=
          rows(page).stream().filter(row -> !row.equals("null")).mapToInt(Integer::parseInt).sum();
      state = page.pagingState();
    } while (state != null);
    assertThat(pages).isGreaterThan(5);
    return count;
  }

  @Test
  void aStaticRowIsReadLikeOtherRows() {
    fill("s", " WHERE k = 1");
    assertThat(run("SELECT c, s[999] FROM k.t"))
        .containsExactly("1 " + value(999), "3 " + value(999));
    assertThat(run("UPDATE k.t SET v = 4 WHERE k = 1 AND c = 1 IF s[900] = " + value(900)))
        .containsExactly("true");
    assertThat(refusal("SELECT s FROM k.t")).contains("the static row of k.t where k = 1");
    run("DELETE s FROM k.t WHERE k = 1");
    assertThat(run("SELECT s, v FROM k.t")).containsExactly("null 4", "null 3");
  }

  @Test
  void filtersAndIndexesFindTheRow() {
    fill("m", ROW);
    List<String> conditions =
        List.of("m CONTAINS KEY 900", "m CONTAINS " + value(900), "m[900] = " + value(900));
    for (String condition : conditions) {
      assertThat(run("SELECT c FROM k.t WHERE " + condition + " ALLOW FILTERING"))
          .containsExactly("2");
    }
    assertThat(run("SELECT c FROM k.t WHERE m CONTAINS 'none' ALLOW FILTERING")).isEmpty();

    List.of("KEYS", "VALUES", "ENTRIES")
        .forEach(kind -> run("CREATE INDEX ON k.t (" + kind + "(m))"));
    world.runFor(TimeUnit.SECONDS.toNanos(20));
    for (String condition : conditions) {
      assertThat(run("SELECT c FROM k.t WHERE " + condition)).containsExactly("2");
      assertThat(run("SELECT c FROM k.t WHERE " + condition.replace("900", "90")))
          .containsExactly("2");
    }
    run("DELETE m[900] FROM k.t" + ROW);
    conditions.forEach(
        condition -> assertThat(run("SELECT c FROM k.t WHERE " + condition)).isEmpty());
  }

  @Test
  void conditionsAndListsNeedOnlyTheirCells() {
    fill("m", ROW);
    run("UPDATE k.t SET l = [1, 2, 3]" + ROW);
    run("UPDATE k.t SET l[1] = 5" + ROW);
    run("UPDATE k.t USING TIMESTAMP 4000000000000000 SET m[800] = 'from the future'" + ROW);

    assertThat(run("UPDATE k.t SET m[800] = 'new'" + ROW + " IF m[700] = " + value(700)))
        .containsExactly("true");
    assertThat(run("UPDATE k.t SET v = 1" + ROW + " IF m[700] = 'other'").getFirst())
        .startsWith("false")
        .contains(value(700));
    assertThat(run("UPDATE k.t SET v = 7" + ROW + " IF EXISTS")).containsExactly("true");
    assertThat(run("SELECT m[800], l, v FROM k.t" + ROW)).containsExactly("'new' [1, 5, 3] 7");
    assertThat(refusal("INSERT INTO k.t (k, c) VALUES (1, 2) IF NOT EXISTS"))
        .contains("k = 1 AND c = 2");

    run("DELETE FROM k.t USING TIMESTAMP 4000000000000009" + ROW);
    assertThat(run("INSERT INTO k.t (k, c) VALUES (1, 2) IF NOT EXISTS")).containsExactly("true");
  }

  @Test
  void anAdditionDoesNotReadTheMapThatItsStatementChanges() {
    fill("m", ROW);
    run("UPDATE k.t USING TIMESTAMP 4000000000000000 SET v = 1, m[800] = 'from the future'" + ROW);

    assertThat(run("UPDATE k.t SET v = v + 1, m[800] = 'new'" + ROW + " IF v < 9"))
        .containsExactly("true");
    assertThat(run("SELECT m[800], v FROM k.t" + ROW)).containsExactly("'new' 2");
  }

  /** The first cells of the row are tombstones, and the tombstones alone are too many. */
  @Test
  void aRowExistsAsLongAsItsLastElement() {
    fill("m", ROW);
    removeBelow(ELEMENTS - 1);
    assertThat(run("SELECT c FROM k.t")).containsExactly("1", "2", "3");
    assertThat(run("SELECT m FROM k.t" + ROW)).containsExactly("{999: " + value(999) + "}");
    assertThat(refusal("UPDATE k.t SET v = 1" + ROW + " IF EXISTS"))
        .contains("too many deleted values");
    level = ConsistencyLevel.SERIAL;
    assertThat(refusal("SELECT v FROM k.t" + ROW)).contains("too many deleted values");
    level = ConsistencyLevel.QUORUM;

    removeBelow(ELEMENTS);
    assertThat(run("SELECT c FROM k.t")).containsExactly("1", "3");
  }

  @Test
  void aDroppedColumnKeepsNoRowAlive() {
    fill("m", ROW);
    run("ALTER TABLE k.t DROP m");
    assertThat(run("SELECT c FROM k.t WHERE k = 1 LIMIT 2")).containsExactly("1", "3");
    assertThat(run("SELECT * FROM k.t")).hasSize(2);
    assertThat(run("INSERT INTO k.t (k, c) VALUES (1, 2) IF NOT EXISTS")).containsExactly("true");
  }

  @Test
  void conditionalAppendsFollowAllElementsOfALargeList() {
    String many = IntStream.range(0, 100).mapToObj(String::valueOf).collect(joining(", "));
    run("UPDATE k.t USING TIMESTAMP 4000000000000000 SET l = [" + many + "]" + ROW);
    for (int element = 100; element < 103; element++) {
      assertThat(run("UPDATE k.t SET l = l + [" + element + "]" + ROW + " IF v = null"))
          .containsExactly("true");
    }
    assertThat(run("SELECT l FROM k.t" + ROW).getFirst())
        .contains("100, 101, 102")
        .hasSize(many.length() + "[, 100, 101, 102]".length());
  }

  @Test
  void aConditionIsRefusedIfOnlyOneReplicaFindsTheRowTooLarge() {
    level = ConsistencyLevel.ALL;
    run("UPDATE k.t SET m[-1] = 'on all replicas'" + ROW);
    whileThirdIsDown(() -> fill("m", ROW));
    cluster.hosts().get(1).crash();
    world.runFor(TimeUnit.SECONDS.toNanos(30));
    assertThat(refusal("UPDATE k.t SET v = 1" + ROW + " IF m = {}")).contains("k = 1 AND c = 2");
  }

  @Test
  void aReplicaThatMissedTheDeletionDoesNotHideTheAnswer() {
    level = ConsistencyLevel.ALL;
    fill("m", ROW);
    whileThirdIsDown(() -> run("DELETE FROM k.t" + ROW));
    level = ConsistencyLevel.ALL;
    assertThat(run("SELECT c, m FROM k.t")).containsExactly("1 null", "3 null");
    assertThat(run("SELECT c FROM k.t WHERE k = 1")).containsExactly("1", "3");
  }

  @Test
  void aRepairRoundBringsAllPartsToAReplica() {
    whileThirdIsDown(() -> {
      fill("m", ROW);
      fill("s", " WHERE k = 1");
      removeBelow(100);
      cluster.settings().repairIntervalMillis = 2_000;
    });
    for (SimulatedHost host : cluster.hosts().subList(0, 2)) { // they take the new interval
      host.crash();
      cluster.start(host);
    }
    world.runFor(TimeUnit.SECONDS.toNanos(120));

    cluster.hosts().get(0).crash();
    cluster.hosts().get(1).crash();
    world.runFor(TimeUnit.SECONDS.toNanos(30));
    level = ConsistencyLevel.ONE;
    for (int first = 0; first < ELEMENTS; first += 100) {
      String slice = "[" + first + ".." + (first + 99) + "]";
      assertThat(
              rows(
                  ask(
                      2,
                      "SELECT collection_count(m%1$s), collection_count(s%1$s) FROM k.t%2$s"
                          .formatted(slice, ROW))))
          .containsExactly(first == 0 ? "null 100" : "100 100");
    }
  }

  private void whileThirdIsDown(Runnable writes) {
    SimulatedHost third = cluster.hosts().get(2);
    third.crash();
    world.runFor(TimeUnit.SECONDS.toNanos(30));
    level = ConsistencyLevel.QUORUM;
    writes.run();
    cluster.start(third);
    world.runFor(TimeUnit.SECONDS.toNanos(10));
  }

  private void flush() {
    for (SimulatedHost host : cluster.hosts()) {
      if (cluster.serves(host)) {
        RunningNode node = cluster.node(host);
        UUID table = node.coordinator().metadata().table("k", "t").id();
        cluster
            .shard(host, 0)
            .execute(() -> node.core().engine().flush(table, Callback.ended(() -> {})));
      }
    }
    world.runFor(TimeUnit.SECONDS.toNanos(1));
  }

  private List<String> run(String cql) {
    return rows(ask(0, cql));
  }

  private String refusal(String cql) {
    return ((Response.Failure) ask(0, cql)).message();
  }

  private static List<String> rows(Response response) {
    assertThat(response).isNotInstanceOf(Response.Failure.class);
    List<String> lines = new ArrayList<>();
    if (response instanceof Response.Rows rows) {
      ByteBuffer in = ByteBuffer.wrap(rows.rows(), 0, rows.rowsLength());
      while (in.hasRemaining()) {
        List<String> values = new ArrayList<>();
        for (ColumnSpec column : rows.metadata().columns()) {
          int length = in.getInt();
          byte[] value = new byte[Math.max(0, length)];
          in.get(value);
          values.add(length < 0 ? "null" : ValueFormat.toCql(column.type(), value));
        }
        lines.add(String.join(" ", values));
      }
    }
    return lines;
  }

  private Response ask(int node, String cql) {
    return ask(node, cql, QueryParameters.of(level));
  }

  private Response ask(int node, String cql, QueryParameters parameters) {
    List<Response> answers = new ArrayList<>();
    client.send(cluster.hosts().get(node), cql, parameters, answers::add);
    world.runUntil(() -> !answers.isEmpty(), TimeUnit.SECONDS.toNanos(20));
    return answers.getFirst();
  }
}
