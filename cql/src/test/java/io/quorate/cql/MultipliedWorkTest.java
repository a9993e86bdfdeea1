package io.quorate.cql;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.protocol.BoundValues;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.ErrorCode;
import io.quorate.protocol.QueryParameters;
import io.quorate.protocol.Request;
import io.quorate.protocol.Response;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * If this breaks, a statement whose parts are all within their limits stops a node, or blocks a
 * shard for minutes, because the sizes of the parts multiply.
 */
@Timeout(90)
@Tag("soak")
class MultipliedWorkTest {
  private static final String NO_MEMORY = "no memory";
  private static final String TOO_MANY_BYTES = "computes more than 134217728 bytes";
  private static final String TOO_LONG = "computes for more than a second";
  private static final String TOO_MANY_TERMS = "too many terms";

  /** A short term for 4 MB. */
  private static final String HUGE = "mask_default((vector<tuple<vector<int, 1000>>, 1000>) null)";

  private final Cql cql = new Cql();

  @AfterEach
  void noMemoryStaysReserved() {
    assertThat(cql.memory.usedBytes()).isZero();
  }

  private static String failure(Response response) {
    assertThat(response).isInstanceOf(Response.Failure.class);
    return ((Response.Failure) response).message();
  }

  private static String each(int count, IntFunction<String> item) {
    return IntStream.range(0, count).mapToObj(item).collect(Collectors.joining(", "));
  }

  private static String repeated(int count, String item) {
    return each(count, i -> item);
  }

  private static List<Integer> numbers(int count) {
    return IntStream.range(0, count).boxed().toList();
  }

  // ---- memory

  @Test
  void aRowCannotRepeatALargeColumn() {
    cql.run("CREATE TABLE t (k int, c int, b blob, PRIMARY KEY (k, c))");
    cql.execute("INSERT INTO t (k, c, b) VALUES (1, 1, ?)", ByteBuffer.allocate(1 << 20));
    String columns = repeated(2_000, "b");
    assertThat(cql.error("SELECT " + columns + " FROM t")).contains(NO_MEMORY);
    assertThat(cql.error("SELECT " + columns + " FROM t WHERE k IN (1, 2) ORDER BY c"))
        .contains(NO_MEMORY);
    assertThat(cql.error("SELECT " + columns + " FROM t GROUP BY k")).contains(TOO_MANY_BYTES);
    assertThat(cql.error("SELECT JSON " + columns + " FROM t")).contains("The JSON has more than");
  }

  @Test
  void theResultOfAConditionalBatchCannotRepeatAStaticColumn() {
    cql.run("CREATE TABLE t (k int, c int, v int, s blob static, PRIMARY KEY (k, c))");
    cql.execute("UPDATE t SET v = 1 WHERE k = 1 AND c IN ?", numbers(2_000));
    cql.execute("UPDATE t SET s = ? WHERE k = 1", ByteBuffer.allocate(1 << 20));
    String deletes =
        each(2_000, c -> "DELETE FROM t WHERE k = 1 AND c = " + c + " IF s = 0x AND v = 1");
    assertThat(cql.error("BEGIN BATCH " + deletes.replace(',', ';') + " APPLY BATCH"))
        .contains(NO_MEMORY);
  }

  /** Every role may read these tables. */
  @Test
  void theRowsOfSystemTablesAreAccountedFor() {
    assertThat(cql.error("SELECT " + HUGE + " FROM system_virtual_schema.columns"))
        .contains(NO_MEMORY);
    assertThat(cql.error("SELECT " + repeated(1_000, HUGE) + " FROM system.local"))
        .contains(NO_MEMORY);
  }

  /** Each row fills other aggregates, so no row alone computes too much. */
  @Test
  void aggregatesAreAccountedFor() {
    cql.run("CREATE TABLE t (k int PRIMARY KEY, " + each(50, i -> "b" + i + " blob") + ")");
    for (int i = 0; i < 50; i++) {
      cql.execute("UPDATE t SET b" + i + " = ? WHERE k = ?", ByteBuffer.allocate(1 << 17), i);
    }
    assertThat(cql.error("SELECT " + each(10_000, i -> "max(b" + i % 50 + ")") + " FROM t"))
        .contains(NO_MEMORY);
  }

  @Test
  void aListCannotRepeatALargeValue() {
    cql.run("CREATE TABLE t (k int PRIMARY KEY, b blob)");
    String values = repeated(1_000, HUGE);
    assertThat(cql.error("SELECT k FROM t WHERE b IN (" + values + ") ALLOW FILTERING"))
        .contains(TOO_MANY_BYTES);
    assertThat(cql.error("UPDATE t SET b = 0x WHERE k = 1 IF b IN (" + values + ")"))
        .contains(TOO_MANY_BYTES);
  }

  @Test
  void omittedFieldsCannotInflateAValue() {
    cql.run("CREATE TYPE wide (" + each(5_000, i -> "f" + i + " int") + ")");
    cql.run("CREATE TABLE t (k int PRIMARY KEY, l list<frozen<wide>>)");
    byte[] emptyElements = ByteBuffer.allocate(4 + 4 * 100_000).putInt(100_000).array();
    Response.Prepared update = cql.prepare("UPDATE t SET l = ? WHERE k = 1");
    assertThat(cql.execute(update.statementId(), BoundValues.of(List.of(emptyElements))))
        .isInstanceOf(Response.VoidResult.class);
    assertThat(((Response.Rows) cql.execute("SELECT l FROM t")).rowsLength())
        .isEqualTo(4 + emptyElements.length);
    assertThat(cql.error("SELECT JSON l FROM t")).contains("characters");
    assertThat(cql.error("UPDATE t SET l = [" + repeated(50_000, "{f0: 1}") + "] WHERE k = 1"))
        .contains(TOO_MANY_TERMS);
  }

  @Test
  void aLargeTypeCannotBeUsedThousandsOfTimes() {
    cql.run(
        "CREATE TYPE wide (" + each(5_000, i -> "a_field_with_a_long_name_" + i + " int") + ")");
    cql.run("CREATE TABLE t (k int PRIMARY KEY, u frozen<wide>)");
    assertThat(cql.error("SELECT " + repeated(10_000, "u") + " FROM t")).contains(TOO_MANY_TERMS);
    assertThat(cql.error("SELECT (" + repeated(10_000, "u") + ") FROM t")).contains(TOO_MANY_TERMS);
    assertThat(cql.error("DELETE FROM t WHERE k = 1 IF u IN (" + repeated(10_000, "?") + ")"))
        .contains(TOO_MANY_TERMS);
    Request.Batch batch =
        new Request.Batch(
            Request.Batch.Kind.UNLOGGED,
            Collections.nCopies(
                20_000,
                new Request.Batch.Text("UPDATE t SET u = (1) WHERE k = 1", BoundValues.NONE)),
            QueryParameters.of(ConsistencyLevel.ONE));
    assertThat(failure(cql.answer(to -> cql.processor.batch(batch, cql.client, to))))
        .contains(TOO_MANY_TERMS);
  }

  @Test
  void largePlansDisplaceEachOtherFromTheCache() {
    cql.run("CREATE TYPE wide (" + each(5_000, i -> "f" + i + " int") + ")");
    cql.run("CREATE TABLE t (k int PRIMARY KEY, u frozen<wide>)");
    List<Response.Prepared> all = new ArrayList<>();
    for (int k = 0; k < 4; k++) {
      all.add(cql.prepare("SELECT " + repeated(100, "u") + " FROM t WHERE k = " + k));
    }
    assertThat(all.stream().map(each -> cql.execute(each.statementId(), BoundValues.NONE)))
        .filteredOn(Response.Rows.class::isInstance)
        .hasSizeBetween(1, 2);
  }

  @Test
  void mapsInKeysOfMapsCannotInflateJson() {
    String type = "map<".repeat(35) + "text" + ", int>".repeat(35);
    cql.run("CREATE TABLE t (k int PRIMARY KEY, m frozen<" + type + ">)");
    Object value = "a";
    for (int level = 0; level < 35; level++) {
      value = Map.of(value, 1);
    }
    cql.execute("INSERT INTO t (k, m) VALUES (1, ?)", value);
    assertThat(cql.error("SELECT to_json(m) FROM t")).contains("The JSON has more than");
  }

  @Test
  void boundsWithManyColumnsCannotInflateTheSlices() {
    String columns = each(500, i -> "c" + i);
    cql.run(
        "CREATE TABLE t (k int, a int, %s, PRIMARY KEY (k, a, %s))"
            .formatted(each(500, i -> "c" + i + " int"), columns));
    String select =
        "SELECT k FROM t WHERE k = 1 AND a IN ? AND (%s) > (%s)"
            .formatted(columns, repeated(500, "1"));
    assertThat(failure(cql.execute(select, numbers(60_000)))).contains(TOO_MANY_BYTES);
  }

  // ---- time

  @Test
  void aLargeValueIsEncodedOnceForAllComparisons() {
    cql.run("CREATE TABLE t (k int PRIMARY KEY, l frozen<list<text>>, m map<text, int>, s text)");
    String large = "z".repeat(1 << 20);
    List<String> small = numbers(50_000).stream().map(String::valueOf).toList();
    List<String> list = new ArrayList<>(small);
    list.addFirst(large);
    Map<String, Integer> map = small.stream().collect(Collectors.toMap(key -> key, key -> 1));
    cql.execute("INSERT INTO t (k, l, m, s) VALUES (1, ?, ?, ?)", list, map, large);
    for (String relation : List.of("l CONTAINS ?", "m CONTAINS KEY ?", "m[?] = 1")) {
      String select = "SELECT k FROM t WHERE " + relation + " ALLOW FILTERING";
      assertThat(Cql.rows(cql.execute(select, large + "z"))).isEmpty();
      assertNotApplied(cql.execute("DELETE FROM t WHERE k = 1 IF " + relation, large + "z"));
    }
    assertNotApplied(cql.execute("DELETE FROM t WHERE k = 1 IF s IN ?", small));
    assertThat(cql.rows("SELECT collection_max(l) FROM t")).containsExactly("'" + large + "'");
  }

  private static void assertNotApplied(Response response) {
    assertThat(Cql.rows(response).getFirst()).startsWith("false");
  }

  /** As Java lists, all these tuples have the same hash code. */
  @Test
  void jsonOfASetNeedsNoHashTable() {
    cql.run("CREATE TABLE t (k int PRIMARY KEY, s frozen<set<tuple<int, int>>>)");
    List<List<Integer>> tuples = numbers(100_000).stream().map(i -> List.of(i, -31 * i)).toList();
    cql.execute("INSERT INTO t (k, s) VALUES (1, ?)", tuples);
    assertThat(cql.rows("SELECT to_json(s) FROM t").getFirst()).startsWith("'[[0, 0], [1, -31], ");
  }

  @Test
  void workThatCannotPauseIsRefusedAfterASecond() {
    cql.run("CREATE TABLE t (k int, c int, d decimal, l list<decimal>, PRIMARY KEY (k, c))");
    List<BigDecimal> list = new ArrayList<>(Collections.nCopies(100_000, BigDecimal.ONE));
    list.addFirst(new BigDecimal("1E-9000"));
    cql.execute("INSERT INTO t (k, c, d, l) VALUES (1, 1, 22999.5, ?)", list);
    cql.nanosPerReading = 400_000_000;
    cql.coordinator.onRead = () -> cql.wallSeconds -= 60; // far from the timeout
    for (String statement :
        List.of(
            "SELECT " + repeated(10_000, "log(d)") + " FROM t",
            "SELECT collection_sum(l) FROM t",
            "UPDATE t SET d = log(7.5) WHERE k IN (" + each(60_000, i -> "" + i) + ") AND c = 1")) {
      assertThat(cql.error(statement)).contains(TOO_LONG);
    }
    String delete = "DELETE FROM t WHERE k IN ? AND c IN ?";
    assertThat(failure(cql.execute(delete, numbers(60_000), Collections.nCopies(60_000, 1))))
        .contains(TOO_LONG);
  }

  @Test
  void aSelectThatThisNodeAnswersAloneTimesOut() {
    cql.run("CREATE TABLE t (k int, c int, PRIMARY KEY (k, c))");
    cql.coordinator.onRead = () -> cql.wallSeconds++;
    Response response =
        cql.execute("SELECT * FROM t WHERE k IN ? AND c IN ?", numbers(1_000), numbers(1_000));
    assertThat(response)
        .isInstanceOfSatisfying(
            Response.Failure.class,
            failure -> assertThat(failure.code()).isEqualTo(ErrorCode.READ_TIMEOUT));
    assertThat(cql.coordinator.reads).isLessThan(10);
  }

  /** Replicas on this shard answer by tasks, and the shard reads no socket while it has tasks. */
  @Test
  void aScanPausesAlsoIfItsReadsFindNoRows() {
    cql.run("CREATE TABLE t (k int, c int, PRIMARY KEY (k, c))");
    cql.nanosPerReading = 11_000_000;
    Response response = cql.execute("SELECT * FROM t WHERE c IN ? ALLOW FILTERING", numbers(300));
    assertThat(Cql.rows(response)).isEmpty();
    assertThat(cql.shards.pauses).isPositive();
  }

  /** A second read could see a later batch, of which the first rows have nothing. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "SELECT * FROM t",
        "SELECT * FROM t PER PARTITION LIMIT 70 LIMIT 200",
        "SELECT * FROM t WHERE k IN (1, 2, 9)",
        "SELECT * FROM t WHERE k = 1 ORDER BY c DESC",
        "SELECT k, c, v + c FROM t WHERE v = 1 AND c != 5 ALLOW FILTERING",
        "SELECT DISTINCT k, s FROM t",
        "SELECT k, count(*), sum(c) FROM t GROUP BY k",
        "SELECT count(*), max(c) FROM t WHERE k IN (1, 2)"
      })
  void aPauseChangesNeitherTheRowsNorTheReads(String select) {
    cql.run("CREATE TABLE t (k int, c int, v int, s blob static, PRIMARY KEY (k, c))");
    cql.execute("UPDATE t SET v = 1 WHERE k IN ? AND c IN ?", numbers(4), numbers(300));
    cql.execute("UPDATE t SET s = ? WHERE k IN ?", ByteBuffer.allocate(5_000), numbers(10));
    List<String> expected = cql.pages(select, 250);
    int reads = cql.coordinator.reads;
    assertThat(cql.shards.pauses).isZero();

    cql.nanosPerReading = 11_000_000;
    assertThat(cql.pages(select, 250)).isEqualTo(expected);
    assertThat(cql.coordinator.reads).isEqualTo(2 * reads);
    assertThat(cql.shards.pauses).isPositive();
  }
}
