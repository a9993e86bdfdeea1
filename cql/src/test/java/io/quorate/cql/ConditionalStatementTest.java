package io.quorate.cql;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.coordinator.request.RequestFailure;
import io.quorate.coordinator.request.SerialStatement;
import io.quorate.environment.Callback;
import io.quorate.protocol.BoundValues;
import io.quorate.protocol.ColumnSpec;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.ErrorCode;
import io.quorate.protocol.Md5;
import io.quorate.protocol.QueryParameters;
import io.quorate.protocol.Request;
import io.quorate.protocol.Response;
import io.quorate.sstable.row.Mutation;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConditionalStatementTest {
  private final Cql cql = new Cql();

  @BeforeEach
  void createTables() {
    cql.run("CREATE TYPE address (street text, zip int)");
    cql.run(
        "CREATE TABLE t (k int, c int, s int static, v int, l list<int>, m map<text, int>,"
            + " a address, PRIMARY KEY (k, c))");
  }

  /** The columns of an answer, and its rows. */
  private String answer(String statement) {
    return text(cql.run(statement));
  }

  private static String text(Response response) {
    Response.Rows rows = (Response.Rows) response;
    return rows.metadata().columns().stream().map(ColumnSpec::name).collect(Collectors.joining(" "))
        + ": "
        + String.join(", ", Cql.rows(response));
  }

  @Test
  void aLockInAStaticColumnIsRefusedWithoutAnotherRead() {
    cql.run("INSERT INTO t (k, c, s) VALUES (1, 1, 5)");
    assertThat(answer("UPDATE t SET s = 6 WHERE k = 1 IF s = null"))
        .isEqualTo("[applied] s: false 5");
    assertThat(cql.coordinator.reads).isZero();
  }

  @Test
  void theOutcomeIsReturnedWhenTheFirstRowCannotBeRead() {
    cql.run("INSERT INTO t (k, c, s) VALUES (1, 1, 5)");
    String insert = "INSERT INTO t (k, s) VALUES (1, 6) IF NOT EXISTS";
    assertThat(answer(insert)).startsWith("[applied] k c s a l m v: false 1 1 5");
    cql.coordinator.failsReads = true;
    assertThat(answer(insert)).startsWith("[applied] k c s a l m v: false 1 null 5");
  }

  @Test
  void aFailedFunctionIsReportedAsSuch() {
    cql.run("CREATE TABLE u (k int PRIMARY KEY, v int)");
    String insert = "INSERT INTO u (k, v) VALUES (1, 1 / 0) IF NOT EXISTS";
    assertThat(((Response.Failure) cql.query(insert)).code()).isEqualTo(ErrorCode.FUNCTION_FAILURE);
  }

  @Test
  void aRowIsInsertedOnce() {
    assertThat(answer("INSERT INTO t (k, c, v) VALUES (1, 1, 10) IF NOT EXISTS"))
        .isEqualTo("[applied]: true");
    assertThat(answer("INSERT INTO t (k, c, v) VALUES (1, 1, 20) IF NOT EXISTS"))
        .isEqualTo("[applied] k c s a l m v: false 1 1 null null null null 10");
    assertThat(answer("INSERT INTO t (k, c, v) VALUES (1, 2, 20) IF NOT EXISTS"))
        .isEqualTo("[applied]: true");
    assertThat(cql.rows("SELECT c, v FROM t WHERE k = 1")).containsExactly("1 10", "2 20");
  }

  /** Otherwise the condition would be checked on another row than the one that is written. */
  @Test
  void aRowWhoseKeyIsAFunctionIsInsertedOnce() {
    cql.run("CREATE TABLE events (k int, id timeuuid, v int, PRIMARY KEY (k, id))");
    assertThat(answer("INSERT INTO events (k, id, v) VALUES (1, now(), 2) IF NOT EXISTS"))
        .isEqualTo("[applied]: true");
    AtomicReference<SerialStatement> insert = new AtomicReference<>();
    cql.coordinator.decoder.decode(
        cql.coordinator.forwarded, Callback.of(insert::set, failure -> {}));
    SerialStatement.Evaluation first = insert.get().evaluate(new byte[] {0}, 1, 0);
    Mutation row = Mutation.of(((SerialStatement.Applied) first).mutation());
    byte[] written = Arrays.copyOfRange(row.bytes(), row.fragmentOffset(), row.sizeBytes());
    assertThat(insert.get().evaluate(written, 2, 0)).isInstanceOf(SerialStatement.NotApplied.class);
  }

  @Test
  void aRefusedUpdateShowsTheColumnsOfItsConditions() {
    cql.run("INSERT INTO t (k, c, v, s) VALUES (1, 1, 10, 5)");
    assertThat(answer("UPDATE t SET v = 11 WHERE k = 1 AND c = 1 IF v = 9 AND s = 5"))
        .isEqualTo("[applied] v s: false 10 5");
    assertThat(answer("UPDATE t SET v = 11 WHERE k = 1 AND c = 1 IF v = 10 AND s = 5"))
        .isEqualTo("[applied]: true");
    assertThat(answer("DELETE FROM t WHERE k = 1 AND c = 1 IF v = 10"))
        .isEqualTo("[applied] v: false 11");
    assertThat(answer("DELETE FROM t WHERE k = 1 AND c = 1 IF EXISTS"))
        .isEqualTo("[applied]: true");
    assertThat(answer("UPDATE t SET v = 1 WHERE k = 7 AND c = 1 IF EXISTS"))
        .isEqualTo("[applied]: false");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "v = 10                      | true",
        "v != 10                     | false",
        "v > 9 AND v <= 10           | true",
        "v IN (1, 10)                | true",
        "v IN (1, 2)                 | false",
        "s = null                    | true",
        "s != 3                      | true",
        "s < 3                       | false",
        "l = [1, 2]                  | true",
        "l[1] = 2                    | true",
        "l[5] = null                 | true",
        "l CONTAINS 2                | true",
        "m['a'] = 1                  | true",
        "m['b'] = 1                  | false",
        "m CONTAINS KEY 'a'          | true",
        "m CONTAINS 7                | false",
        "a.zip = 9                   | true",
        "a = {street: 'Elm', zip: 9} | true",
        "a.street = 'Oak'            | false"
      })
  void conditionsFollowTheRulesForNull(String condition, boolean holds) {
    cql.run(
        "INSERT INTO t (k, c, v, l, m, a) VALUES"
            + " (1, 1, 10, [1, 2], {'a': 1}, {street: 'Elm', zip: 9})");
    assertThat(answer("UPDATE t SET v = 0 WHERE k = 1 AND c = 1 IF " + condition))
        .startsWith("[applied]")
        .contains(": " + holds);
  }

  /** An int may be empty, such as a marker's value of no bytes. */
  @Test
  void anEmptyListIndexIsRefused() {
    cql.run("INSERT INTO t (k, c, l) VALUES (1, 1, [5])");
    assertThat(cql.error("UPDATE t SET v = 1 WHERE k = 1 AND c = 1 IF l[blob_as_int(0x)] = 5"))
        .isEqualTo("Invalid empty value for list element access");
  }

  @Test
  void aTableMayHaveOneRowAPartition() {
    cql.run("CREATE TABLE locks (name text PRIMARY KEY, owner text)");
    String insert = "INSERT INTO locks (name, owner) VALUES ('a', 'x') IF NOT EXISTS";
    assertThat(answer(insert)).isEqualTo("[applied]: true");
    assertThat(answer(insert)).isEqualTo("[applied] name owner: false 'a' 'x'");
    assertThat(answer("UPDATE locks SET owner = 'y' WHERE name = 'a' IF owner = 'x'"))
        .isEqualTo("[applied]: true");
    assertThat(answer("DELETE FROM locks WHERE name = 'a' IF owner = 'x'"))
        .isEqualTo("[applied] owner: false 'y'");
    assertThat(answer("DELETE FROM locks WHERE name = 'a' IF EXISTS")).isEqualTo("[applied]: true");
    assertThat(answer("DELETE FROM locks WHERE name = 'a' IF EXISTS"))
        .isEqualTo("[applied]: false");
  }

  @Test
  void staticColumnsHaveConditions() {
    assertThat(answer("UPDATE t SET s = 1 WHERE k = 1 IF s = null")).isEqualTo("[applied]: true");
    assertThat(answer("UPDATE t SET s = 2 WHERE k = 1 IF s = 5")).isEqualTo("[applied] s: false 1");
    assertThat(answer("UPDATE t SET s = 2 WHERE k = 1 IF EXISTS")).isEqualTo("[applied]: true");
    assertThat(answer("INSERT INTO t (k, s) VALUES (1, 9) IF NOT EXISTS"))
        .isEqualTo("[applied] k c s a l m v: false 1 null 2 null null null null");
  }

  @Test
  void aBatchIsAppliedAsAWhole() {
    cql.run("INSERT INTO t (k, c, v) VALUES (1, 1, 10)");
    String batch =
        "BEGIN BATCH UPDATE t SET v = 11 WHERE k = 1 AND c = 1 IF v = %d;"
            + " INSERT INTO t (k, c, v) VALUES (1, 2, 20); APPLY BATCH";
    assertThat(answer(batch.formatted(5))).isEqualTo("[applied] k c v: false 1 1 10");
    assertThat(cql.rows("SELECT c, v FROM t WHERE k = 1")).containsExactly("1 10");
    assertThat(answer(batch.formatted(10))).isEqualTo("[applied]: true");
    assertThat(cql.rows("SELECT c, v FROM t WHERE k = 1")).containsExactly("1 11", "2 20");
  }

  /** The other rows of a batch are read, too, but say nothing about its conditions. */
  @Test
  void aRefusedBatchShowsTheRowsOfItsConditions() {
    cql.run("INSERT INTO t (k, c, v) VALUES (1, 1, 10)");
    cql.run("INSERT INTO t (k, c, v) VALUES (1, 2, 20)");
    assertThat(
            answer(
                "BEGIN BATCH UPDATE t SET v = 11 WHERE k = 1 AND c = 1 IF v = 5;"
                    + " UPDATE t SET v = 21 WHERE k = 1 AND c = 2; APPLY BATCH"))
        .isEqualTo("[applied] k c v: false 1 1 10");
  }

  @Test
  void aStaticColumnMayDependOnARow() {
    cql.run("INSERT INTO t (k, c, v) VALUES (1, 1, 10)");
    assertThat(answer("UPDATE t SET s = 7 WHERE k = 1 AND c = 1 IF v = 10"))
        .isEqualTo("[applied]: true");
    assertThat(answer("DELETE s FROM t WHERE k = 1 AND c = 1 IF v = 9"))
        .isEqualTo("[applied] v: false 10");
    assertThat(cql.rows("SELECT s, v FROM t WHERE k = 1")).containsExactly("7 10");
    assertThat(cql.error("UPDATE t SET s = 8 WHERE k = 1 IF v = null"))
        .isEqualTo("Some clustering keys are missing: c");
  }

  @Test
  void anEmptyRangeCanBeDeleted() {
    cql.run("INSERT INTO t (k, c, v, s) VALUES (1, 1, 10, 5)");
    assertThat(
            answer(
                "BEGIN BATCH DELETE FROM t WHERE k = 1 AND c > 5 AND c < 3;"
                    + " UPDATE t SET s = 6 WHERE k = 1 IF s = 5; APPLY BATCH"))
        .isEqualTo("[applied]: true");
  }

  /** An exception at the proposer would leave all later statements of the partition waiting. */
  @Test
  void invalidKeysDoNotReachTheProposer() {
    cql.coordinator.failNext = RequestFailure.invalid("it was sent");
    String update = "UPDATE t SET v = 1 WHERE k = 1 AND c = ? IF v = 1";
    Response response = cql.execute(update, new Object[] {null});
    assertThat(((Response.Failure) response).message())
        .isEqualTo("Invalid null value in condition for column c");
  }

  @Test
  void valuesAreBound() {
    String insert = "INSERT INTO t (k, c, v) VALUES (?, ?, ?) IF NOT EXISTS";
    assertThat(text(cql.execute(insert, 1, 1, 10))).isEqualTo("[applied]: true");
    String update = "UPDATE t SET v = ? WHERE k = ? AND c = ? IF v IN ?";
    assertThat(text(cql.execute(update, 11, 1, 1, List.of(10, 12)))).isEqualTo("[applied]: true");
    assertThat(text(cql.execute(update, 11, 1, 1, List.of(10, 12))))
        .isEqualTo("[applied] v: false 11");
  }

  /** Each evaluation gives another value, also at the node that gets the statement. */
  @Test
  void aRandomKeyStaysTheSame() {
    cql.run("CREATE TABLE u (id uuid PRIMARY KEY, v int)");
    assertThat(answer("INSERT INTO u (id, v) VALUES (uuid(), 1) IF NOT EXISTS"))
        .isEqualTo("[applied]: true");
    assertThat(cql.rows("SELECT v FROM u")).containsExactly("1");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "INSERT INTO t (k, c) VALUES (1, 1) IF NOT EXISTS USING TIMESTAMP 5"
            + " | Cannot provide custom timestamp for conditional updates",
        "UPDATE t SET v = 1 WHERE k IN (1, 2) AND c = 1 IF v = 1"
            + " | IN on the partition key is not supported with conditional updates",
        "UPDATE t SET v = 1 WHERE k = 1 AND c IN (1, 2) IF v = 1"
            + " | IN on the clustering key columns is not supported with conditional updates",
        "UPDATE t SET v = 1 WHERE k = 1 AND c = 1 IF c = 1"
            + " | PRIMARY KEY column 'c' cannot have IF conditions",
        "UPDATE t SET v = 1 WHERE k = 1 AND c = 1 IF v > null"
            + " | Invalid comparison with null for operator \">\"",
        "DELETE FROM t WHERE k = 1 IF EXISTS"
            + " | DELETE statements must restrict all PRIMARY KEY columns with equality relations"
            + " in order to delete non static columns"
      })
  void impossibleConditionsAreRefused(String statement, String message) {
    assertThat(cql.error(statement)).isEqualTo(message);
  }

  /** Drivers may send a timestamp with each statement, also with this one. */
  @Test
  void theTimestampOfTheClientIsIgnored() {
    Request.Query insert =
        new Request.Query(
            "INSERT INTO t (k, c, v) VALUES (1, 1, 10) IF NOT EXISTS",
            QueryParameters.of(ConsistencyLevel.ONE).withTimestamp(5));
    assertThat(text(cql.answer(to -> cql.processor.query(insert, cql.client, to))))
        .isEqualTo("[applied]: true");
    cql.run("UPDATE t USING TIMESTAMP 6 SET v = 20 WHERE k = 1 AND c = 1");
    assertThat(cql.rows("SELECT v FROM t WHERE k = 1")).containsExactly("10");
  }

  /** The node that decides the batch must not look for both tables in the first one's keyspace. */
  @Test
  void statementsOfABatchMayBePreparedInDifferentKeyspaces() {
    cql.run("INSERT INTO t (k, c, v) VALUES (1, 1, 10)");
    cql.run(
        "CREATE KEYSPACE other WITH replication = {'class': 'SimpleStrategy',"
            + " 'replication_factor': 1}");
    cql.run("USE other");
    Md5 update =
        cql.prepare("UPDATE ks.t SET v = 11 WHERE k = 1 AND c = 1 IF v = 10").statementId();
    cql.run("USE ks");
    Md5 insert = cql.prepare("INSERT INTO t (k, c, v) VALUES (1, 2, 20)").statementId();
    Request.Batch batch =
        new Request.Batch(
            Request.Batch.Kind.LOGGED,
            List.of(
                new Request.Batch.Prepared(update, BoundValues.NONE),
                new Request.Batch.Prepared(insert, BoundValues.NONE)),
            QueryParameters.of(ConsistencyLevel.ONE));
    assertThat(text(cql.answer(to -> cql.processor.batch(batch, cql.client, to))))
        .isEqualTo("[applied]: true");
    assertThat(cql.rows("SELECT c, v FROM t WHERE k = 1")).containsExactly("1 11", "2 20");
  }

  /** Whoever reaches the port between nodes may send any bytes. */
  @Test
  void aDamagedForwardedStatementIsRefused() {
    cql.run(
        "BEGIN BATCH UPDATE t SET v = 1 WHERE k = 1 AND c = 1 IF v = null;"
            + " INSERT INTO t (k, c, v) VALUES (1, 2, 3); APPLY BATCH");
    byte[] sent = cql.coordinator.forwarded;
    Random random = new Random(7);
    int refused = 0;
    for (int i = 0; i < 5_000; i++) {
      byte[] damaged = Arrays.copyOf(sent, i < sent.length ? i : sent.length);
      for (int changes = random.nextInt(4); changes > 0 && damaged.length > 0; changes--) {
        damaged[random.nextInt(damaged.length)] = (byte) random.nextInt();
      }
      AtomicInteger succeeded = new AtomicInteger();
      AtomicInteger failed = new AtomicInteger();
      cql.processor.decode(
          damaged,
          Callback.of(
              statement -> succeeded.incrementAndGet(), failure -> failed.incrementAndGet()));
      cql.shards.run();
      assertThat(succeeded.get() + failed.get()).as("answered once").isOne();
      refused += failed.get();
    }
    assertThat(refused).isGreaterThan(sent.length / 2);
  }

  @Test
  void aForwardedBatchWithoutStatementsIsRefused() {
    cql.run("UPDATE t SET v = 1 WHERE k = 1 AND c = 1 IF v = null");
    byte[] key = Arrays.copyOf(cql.coordinator.forwarded, 6);
    // No keyspace, and an unlogged batch of no statements at ONE, without flags.
    byte[] empty = Arrays.copyOf(key, 17);
    empty[8] = 1;
    empty[12] = 1;
    AtomicReference<String> message = new AtomicReference<>();
    cql.processor.decode(
        empty, Callback.of(statement -> {}, failure -> message.set(failure.message())));
    cql.shards.run();
    assertThat(message.get()).startsWith("A forwarded statement is malformed");
  }

  /**
   * Two nodes decide the updates, and the clock of the second one is behind. In ScyllaDB, elements
   * came in the wrong order, or replaced one another (issue 7611).
   */
  @Test
  void elementsHaveTheOrderOfTheUpdatesThatAddThem() {
    cql.run("INSERT INTO t (k, c, v) VALUES (1, 1, 10)");
    cql.run("UPDATE t SET l = l + [4, 5] WHERE k = 1 AND c = 1 IF v = 10");
    cql.run("UPDATE t SET l = [3] + l WHERE k = 1 AND c = 1 IF v = 10");
    cql.coordinator.decoder = cql.processor(() -> 900_000)::decode;
    cql.run("UPDATE t SET l = l + [6, 7, 8] WHERE k = 1 AND c = 1 IF v = 10");
    cql.run("UPDATE t SET l = [1, 2] + l WHERE k = 1 AND c = 1 IF v = 10");
    assertThat(cql.rows("SELECT l FROM t WHERE k = 1")).containsExactly("[1, 2, 3, 4, 5, 6, 7, 8]");
  }

  /** Two operations of one batch add elements with the same timestamp. */
  @Test
  void noElementOfABatchReplacesAnother() {
    cql.run("INSERT INTO t (k, c, v) VALUES (1, 1, 10)");
    cql.run(
        "BEGIN BATCH UPDATE t SET l = l + [1] WHERE k = 1 AND c = 1 IF v = 10;"
            + " UPDATE t SET l = l + [2, 3] WHERE k = 1 AND c = 1; APPLY BATCH");
    assertThat(cql.rows("SELECT l FROM t WHERE k = 1")).containsExactly("[1, 2, 3]");
    cql.run(
        "BEGIN BATCH UPDATE t SET l = [4, 5] WHERE k = 1 AND c = 1 IF v = 10;"
            + " UPDATE t SET l = [6] WHERE k = 1 AND c = 1; APPLY BATCH");
    assertThat(cql.rows("SELECT l FROM t WHERE k = 1")).containsExactly("[4, 5, 6]");
  }
}
