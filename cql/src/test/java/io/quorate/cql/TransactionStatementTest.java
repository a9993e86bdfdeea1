package io.quorate.cql;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.coordinator.request.RequestFailure;
import io.quorate.cql.functions.TimeUuids;
import io.quorate.protocol.ColumnSpec;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.Response;
import io.quorate.protocol.types.CqlType.Scalar;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The language of transactions. If this breaks, a transaction takes the wrong branch, computes a
 * wrong value, or changes rows that it has not locked.
 */
class TransactionStatementTest {
  private static final String TRANSFER =
      """
      BEGIN TRANSACTION
        LET payer = (SELECT balance FROM accounts WHERE id = :payer);
        LET payee = (SELECT balance FROM accounts WHERE id = :payee);
        SELECT payer.balance, payee.balance AS other;
        IF payer.balance >= :amount AND payee IS NOT NULL THEN
          UPDATE accounts SET balance -= :amount WHERE id = :payer;
          UPDATE accounts SET balance = payee.balance + :amount WHERE id = :payee;
        END IF
      COMMIT TRANSACTION
      """;

  private final Cql cql = new Cql();

  TransactionStatementTest() {
    cql.run("CREATE TABLE accounts (id text PRIMARY KEY, balance bigint)");
    cql.run("INSERT INTO accounts (id, balance) VALUES ('anna', 100)");
    cql.run("INSERT INTO accounts (id, balance) VALUES ('ben', 5)");
    cql.run("CREATE TYPE place (street text, zip int)");
    cql.run(
        "CREATE TABLE t (k int, c int, s int static, v int, w text, d decimal, l list<int>,"
            + " e set<int>, m map<text, int>, u place, at timestamp, PRIMARY KEY (k, c))");
    cql.run(
        "INSERT INTO t (k, c, s, v, w, d, l, e, m, u, at) VALUES (1, 1, 7, 10, 'x', 100, [5, 6],"
            + " {1, 2}, {'a': 1, 'b': 2}, {street: 'main', zip: 9}, '2020-01-01 00:00+0000')");
    cql.run("INSERT INTO t (k, c, v) VALUES (1, 2, 20)");
    cql.run("INSERT INTO t (k, c) VALUES (2, 1)");
  }

  private static String block(String body) {
    return "BEGIN TRANSACTION " + body + " COMMIT TRANSACTION";
  }

  /** Has the full row a, the row b without values, and the missing row z. */
  private static String withRows(String body) {
    return block(
        "LET a = (SELECT * FROM t WHERE k = 1 AND c = 1);"
            + " LET b = (SELECT * FROM t WHERE k = 2 AND c = 1);"
            + " LET z = (SELECT * FROM t WHERE k = 1 AND c = 99); "
            + body);
  }

  private Response transfer(String payer, String payee, long amount) {
    return cql.execute(TRANSFER, payer, payee, amount, amount, payer, amount, payee);
  }

  private List<String> balances() {
    return cql.rows("SELECT balance FROM accounts WHERE id IN ('anna', 'ben')");
  }

  private static String message(Response response) {
    return ((Response.Failure) response).message();
  }

  @Test
  void aTransferReturnsTheOldValuesAndIsAppliedIfItsConditionHolds() {
    assertThat(Cql.rows(transfer("anna", "ben", 30))).containsExactly("100 5");
    assertThat(Cql.rows(transfer("anna", "ben", 71))).containsExactly("70 35");
    assertThat(Cql.rows(transfer("anna", "nobody", 1))).containsExactly("70 null");
    assertThat(balances()).containsExactly("70", "35");
  }

  @Test
  void aPreparedTransactionDescribesItsMarkersAndItsResult() {
    Response.Prepared prepared = cql.prepare(TRANSFER);
    assertThat(prepared.result().columns())
        .containsExactly(
            new ColumnSpec("ks", "accounts", "payer.balance", Scalar.BIGINT),
            new ColumnSpec("ks", "accounts", "other", Scalar.BIGINT));
    assertThat(prepared.isMarked()).isTrue();
    assertThat(
            cql
                .prepare(
                    withRows(
                        "IF a.m[?] IN ? AND ? < a.v THEN END IF"
                            + " UPDATE t SET at = a.at + ?, d += ? WHERE k = 1 AND c = ?;"))
                .markers()
                .columns()
                .stream()
                .map(each -> each.name() + " " + each.type()))
        .containsExactly(
            "key(a.m) text",
            "in(a.m[?]) frozen<list<int>>",
            "a.v int",
            "arg1(system._add) duration",
            "d decimal",
            "c int");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          a.v = 10                                  | true
          10 < a.v                                  | false
          a.v > a.s AND a.s >= 7 AND a.s <= 7       | true
          a.v != 10 OR a.w = 'x'                    | true
          a.v = 10 OR a.v = 1 AND a.v = 2           | true
          (a.v = 10 OR a.v = 1) AND a.v = 2         | false
          NOT a.v = 10 OR a.s = 7                   | true
          NOT (a.v = 10 OR a.s = 7)                 | false
          (a.v + 2) * 2 = a.s + 17                  | true
          a.d > a.v AND a.v < 9000000000 + 1        | true
          a.v IN (1, a.s + 3, null)                 | true
          a.v NOT IN (1, 2)                         | true
          a.v / (1 + 2) = 3 AND abs(a.s - 9) = 2    | true
          a.v IN ()                                 | false
          b.v = 1 OR b.v != 1 OR b.v < 1            | false
          b.v = null OR b.v = z.v OR a.v != null    | false
          b.v IN (null) OR b.v NOT IN (1)           | false
          NOT b.v = 1                               | true
          b IS NOT NULL AND b.v IS NULL             | true
          z IS NULL AND z.k IS NULL AND z.s IS NULL | true
          a.l = [5, 6] AND a.e = {2, 1}             | true
          a.m = {'b': 2, 'a': 1} AND a.m['b'] = 2   | true
          a.l[1] = 6 AND a.l[2] IS NULL             | true
          a.e[2] IS NOT NULL AND a.e[3] IS NULL     | true
          a.u.zip = 9 AND b.u.zip IS NULL           | true
          a.u = {zip: 9, street: 'main'}            | true
          a.at + 1d > '2020-01-01 12:00+0000'       | true
          collection_count(a.e) = 2                 | true
          """)
  void conditionsChooseTheBranch(String condition, boolean holds) {
    cql.run(
        withRows(
            "IF %s THEN UPDATE t SET w = 'yes' WHERE k = 3 AND c = 1;".formatted(condition)
                + " ELSE UPDATE t SET w = 'no' WHERE k = 3 AND c = 1; END IF"));
    assertThat(cql.rows("SELECT w FROM t WHERE k = 3")).containsExactly(holds ? "'yes'" : "'no'");
  }

  @Test
  void onlyTheFirstBranchThatHoldsIsTakenTogetherWithTheChangesAfterIt() {
    cql.run(
        withRows(
            """
            IF a.v = 1 THEN INSERT INTO t (k, c) VALUES (3, 1);
            ELSE IF a.v = 10 THEN INSERT INTO t (k, c) VALUES (3, 2); DELETE FROM t WHERE k = 2;
            ELSE IF a.v > 1 THEN INSERT INTO t (k, c) VALUES (3, 3);
            ELSE INSERT INTO t (k, c) VALUES (3, 4);
            END IF
            INSERT INTO t (k, c) VALUES (3, 5);
            """));
    assertThat(cql.rows("SELECT k, c FROM t WHERE k IN (2, 3)")).containsExactly("3 2", "3 5");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          v += 5                           | v       | 15
          v -= a.s + 1                     | v       | 2
          v = v - a.s + 1                  | v       | 4
          v = v - (a.s + 1) - 1            | v       | 1
          v = v -3                         | v       | 7
          v = 2 + v                        | v       | 12
          v = a.v * a.s, s = a.v           | v, s    | 70 10
          v = b.v                          | v       | null
          s += 1, v = a.v / (a.s - 4)      | s, v    | 8 3
          w += 'y'                         | w       | 'xy'
          w = 'y' + w                      | w       | 'yx'
          w = CAST(a.v AS text)            | w       | '10'
          d -= 1                           | d       | 99
          d = a.d - 1                      | d       | 99
          at += 1d                         | to_unix_timestamp(at) | 1577923200000
          l += a.l                         | l       | [5, 6, 5, 6]
          l = [a.v] + l                    | l       | [10, 5, 6]
          l[a.e[1]] = a.u.zip              | l       | [5, 9]
          l -= [a.l[0]]                    | l       | [6]
          e = {a.v, 3}                     | e       | {3, 10}
          e -= {a.m['a']}                  | e       | {2}
          m[a.w] = a.v, m['a'] = a.m['b']  | m       | {'a': 2, 'b': 2, 'x': 10}
          m = b.m                          | m       | null
          u.zip = a.u.zip + 1              | u       | {street: 'main', zip: 10}
          u = {zip: a.v}                   | u       | {street: null, zip: 10}
          """)
  void changesComputeValuesFromTheStateBefore(String assignment, String columns, String expected) {
    cql.run(withRows("UPDATE t SET " + assignment + " WHERE k = 1 AND c = 1;"));
    assertThat(cql.rows("SELECT " + columns + " FROM t WHERE k = 1 AND c = 1"))
        .containsExactly(expected);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          ascii                               | 'a'
          blob                                | 0x
          boolean                             | false
          date                                | '2020-02-29'
          decimal                             | 1.50
          double                              | NaN
          duration                            | 1mo2d
          float                               | -0.0
          inet                                | '::1'
          smallint                            | -1
          time                                | '23:59:59'
          timeuuid                            | 50554d6e-29bb-11e5-b345-feff819cdc9f
          tinyint                             | 127
          uuid                                | 00000000-0000-4000-8000-000000000000
          varint                              | 123456789012345678901234567890
          vector<float, 2>                    | [1.5, 2]
          tuple<int, text>                    | (1, null)
          frozen<place>                       | {zip: 1}
          place                               | {street: 'x'}
          frozen<list<int>>                   | []
          set<decimal>                        | {2.0, 1}
          list<frozen<set<text>>>             | [{'b', 'a'}, {}]
          map<frozen<place>, duration>        | {{zip: 2}: 1h, {zip: 1}: 2h}
          """)
  void valuesOfEachTypeAreComparedCopiedAndReturned(String type, String literal) {
    cql.run("CREATE TABLE typed (k int PRIMARY KEY, v " + type + ")");
    cql.run("INSERT INTO typed (k, v) VALUES (1, " + literal + ")");
    List<String> stored = cql.rows("SELECT v FROM typed WHERE k = 1");
    String copy =
        "LET a = (SELECT v FROM typed WHERE k = 1); SELECT a.v;"
            + " IF a.v = %1$s AND a.v IN (%1$s) AND NOT a.v != a.v THEN"
            + " INSERT INTO typed (k, v) VALUES (2, a.v); END IF";
    assertThat(cql.rows(block(copy.formatted(literal)))).isEqualTo(stored);
    assertThat(cql.rows("SELECT v FROM typed WHERE k = 2")).isEqualTo(stored);
  }

  @Test
  void anAdditionReadsEachOfItsRowsAndLeavesMissingValuesMissing() {
    cql.run(block("UPDATE t SET v += 1 WHERE k IN (1, 2, 3) AND c IN (1, 2);"));
    assertThat(cql.rows("SELECT k, c, v FROM t WHERE k IN (1, 2, 3)"))
        .containsExactly("1 1 11", "1 2 21", "2 1 null");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          SELECT c, v FROM t WHERE k = 1;                                           | 1 10,2 20
          SELECT k, c FROM t WHERE k IN (2, 1) PER PARTITION LIMIT 1;               | 1 1,2 1
          SELECT c FROM t WHERE k = 1 AND v > 10 ALLOW FILTERING;                   | 2
          SELECT JSON v FROM t WHERE k = 1 AND c = 2;                               | '{"v": 20}'
          SELECT c FROM t WHERE k IN ();                                            | ``
          SELECT c FROM t WHERE k = 1 AND c = 2; DELETE FROM t WHERE k = 1;         | 2
          LET r = (SELECT c FROM t WHERE k = 1 ORDER BY c DESC LIMIT 1); SELECT r.c; | 2
          LET r = (SELECT c FROM t WHERE k = 1 AND c > 0 LIMIT 1); SELECT r.c;      | 1
          LET r = (SELECT s FROM t WHERE k = 1); SELECT r.s;                        | 7
          LET r = (SELECT v * 2 AS x FROM t WHERE k = 1 AND c = 2); SELECT r.x + 1; | 41
          """)
  void readsSelectTheirOwnRows(String body, String expected) {
    assertThat(String.join(",", cql.rows(block(body)))).isEqualTo(expected);
  }

  @Test
  void ttlsAndRangeDeletionsApply() {
    assertThat(
            cql.run(
                block(
                    "DELETE FROM t WHERE k = 1 AND c > 1;"
                        + " INSERT INTO t (k, c, v) VALUES (3, 1, 1) USING TTL 60;")))
        .isEqualTo(Response.VoidResult.INSTANCE);
    assertThat(cql.rows("SELECT k, ttl(v) FROM t WHERE k IN (1, 3)"))
        .containsExactly("1 null", "3 60");
  }

  @Test
  void thePartsHaveTheRowsOfAllBranchesAndOnlyWrittenRowsAreClaimed() {
    cql.run(
        block(
            "LET r = (SELECT v FROM t WHERE k = 1 AND c = 1); IF r.v = 0 THEN"
                + " UPDATE t SET v = 1 WHERE k = 1 AND c = 5; UPDATE t SET s = 1 WHERE k = 2; END IF"));
    assertThat(cql.coordinator.parts)
        .extracting(part ->
            List.of(
                part.rows().slices().size(),
                part.rows().includeStatic(),
                part.written().size(),
                part.writesStatic()))
        .containsExactly(List.of(2, false, 1, false), List.of(0, true, 0, true));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "UPDATE t SET v -= 1 %1$s UPDATE t SET v += 1 %1$s",
        "UPDATE t SET v = 1 %1$s UPDATE t SET v = a.v %1$s",
        "UPDATE t SET m['a'] = a.v - 1, m['a'] = a.v + 1 %1$s",
        "UPDATE t SET m[a.w] = 1 %1$s UPDATE t SET m += {'x': 2} %1$s",
        "UPDATE t SET e += {a.v} %1$s DELETE e FROM t %1$s",
        "UPDATE t SET s += 1 WHERE k = 1; DELETE FROM t WHERE k = 1;",
        "DELETE FROM t WHERE k = 1 AND c < 5; UPDATE t SET v += 1 %1$s",
        "INSERT INTO t (k, c, v) VALUES (3, 1, 1); UPDATE t SET v += 1 WHERE k = 3 AND c = 1;",
        "IF a.v = 10 THEN UPDATE t SET v += 1 %1$s END IF UPDATE t SET v += 1 %1$s"
      })
  void twoChangesOfOneValueAreRefusedIfOneDependsOnARead(String changes) {
    int writes = cql.coordinator.writes;
    assertThat(cql.error(withRows(changes.formatted("WHERE k = 1 AND c = 1;")))).contains("twice");
    assertThat(cql.coordinator.writes).isEqualTo(writes);
  }

  @Test
  void aTransferToTheSameAccountCreatesNoMoney() {
    assertThat(message(transfer("anna", "anna", 30)))
        .contains("column balance in ks.accounts twice");
    assertThat(balances()).containsExactly("100", "5");
  }

  @Test
  void changesOfOtherValuesOfOneRowAreAllApplied() {
    cql.run(
        withRows(
            ("UPDATE t SET v += 1, l += [a.v], m['a'] = a.v %1$s"
                    + " UPDATE t SET w = a.w + 'y', l += [a.s], m['b'] = a.s %1$s"
                    + " DELETE FROM t WHERE k = 1 AND c > 1;")
                .formatted("WHERE k = 1 AND c = 1;")));
    assertThat(cql.rows("SELECT v, w, l, m FROM t WHERE k = 1"))
        .containsExactly("11 'xy' [5, 6, 10, 7] {'a': 10, 'b': 7}");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          ``                                                        | neither returns nor changes
          SELECT y.v;                                               | No LET has the name y
          SELECT a.nothing;                                         | selects no column nothing
          SELECT a.v[1];                                            | has no such element
          SELECT a.u.town;                                          | has no such field
          SELECT ?;                                                 | Cannot infer the type of ?
          SELECT a.v / (a.s - 7);                                   | by zero
          SELECT max(a.v);                                          | Aggregation
          LET a = (SELECT v FROM t WHERE k = 1 AND c = 1); SELECT a.v; | Two LETs have the name a
          LET r = (SELECT v FROM t WHERE k = 1); SELECT r.v;        | A LET selects one row
          LET r = (SELECT v FROM t WHERE k = 1 LIMIT 2); SELECT r.v; | A LET selects one row
          LET r = (SELECT v FROM t WHERE k IN (1, 2) LIMIT 1); SELECT r.v; | A LET selects one row
          SELECT v FROM t WHERE k = a.v;                            | reference a.v is not allowed
          UPDATE t SET v = 1 WHERE k = 1 AND c = a.v + 1;           | reference a.v is not allowed
          INSERT INTO t (k, c) VALUES (a.v, 1);                     | reference a.v is not allowed
          SELECT * FROM t LIMIT 1;                                  | whole partition key
          SELECT count(*) FROM t WHERE k = 1;                       | aggregates
          SELECT * FROM system.local WHERE key = 'local';           | system tables
          SELECT * FROM by_balance WHERE balance = 1;               | materialized view
          UPDATE hits SET n += 1 WHERE k = 1;                       | counters
          INSERT INTO fast.t (k) VALUES (1);                        | durable writes
          DELETE FROM t USING TIMESTAMP 1 WHERE k = 1;              | USING TIMESTAMP
          INSERT INTO t (k, c) VALUES (1, 1) IF NOT EXISTS;         | its own IF
          UPDATE t SET v = a.w WHERE k = 1 AND c = 1;               | Invalid reference a.w of type text
          UPDATE t SET w -= 'x' WHERE k = 1 AND c = 1;              | Invalid operation
          UPDATE t SET v += b.v WHERE k = 1 AND c = 1;              | Invalid null value for an addition
          IF a.v = a.w THEN DELETE FROM t WHERE k = 1; END IF       | Invalid reference
          """)
  void invalidTransactionsAreRefused(String body, String error) {
    cql.run("CREATE TABLE hits (k int PRIMARY KEY, n counter)");
    cql.run(
        "CREATE MATERIALIZED VIEW by_balance AS SELECT * FROM accounts"
            + " WHERE balance IS NOT NULL AND id IS NOT NULL PRIMARY KEY (balance, id)");
    cql.run(
        "CREATE KEYSPACE fast WITH replication = {'class': 'SimpleStrategy',"
            + " 'replication_factor': 1} AND durable_writes = false");
    cql.run("CREATE TABLE fast.t (k int PRIMARY KEY)");
    assertThat(cql.error(withRows(body))).contains(error);
  }

  @Test
  void otherStatementsHaveNeitherReferencesNorArithmeticOnColumns() {
    assertThat(cql.error("UPDATE t SET v = a.v WHERE k = 1 AND c = 1"))
        .contains("only allowed in a transaction");
    assertThat(cql.error("UPDATE t SET v += 1 WHERE k = 1 AND c = 1")).contains("non counter");
  }

  @Test
  void aTransactionCannotBeExplained() {
    assertThat(cql.error("EXPLAIN " + TRANSFER)).contains("EXPLAIN takes one SELECT");
  }

  @Test
  void theNewKeywordsAreStillNames() {
    cql.run(
        "CREATE TABLE transaction (let int PRIMARY KEY, end int, then int, else int, commit int)");
    cql.run("INSERT INTO transaction (let, end, then) VALUES (1, 2, 3)");
    cql.run(
        block(
            "LET then = (SELECT end, then FROM transaction WHERE let = 1);"
                + " IF then IS NOT NULL AND then.end < then.then THEN"
                + " UPDATE transaction SET else = then.end, commit = 4 WHERE let = 1; END IF;"));
    assertThat(cql.rows("SELECT else, commit FROM transaction")).containsExactly("2 4");
  }

  @Test
  void aTableNeedsNoTransactionalMode() {
    cql.run("CREATE TABLE moded (k int PRIMARY KEY) WITH transactional_mode = 'full'");
    assertThat(cql.warnings)
        .singleElement()
        .asString()
        .contains("transactional_mode has no effect");
  }

  // ---- limits

  private static String keys(int count) {
    return IntStream.range(0, count).mapToObj(String::valueOf).collect(Collectors.joining(", "));
  }

  @Test
  void theLimitsAreCheckedBeforeTheCoordinatorIsCalled() {
    String update = block("UPDATE t SET w = ? WHERE k IN (%s) AND c = 1;");
    assertThat(cql.execute(update.formatted(keys(100)), "x"))
        .isEqualTo(Response.VoidResult.INSTANCE);
    cql.coordinator.failNext = RequestFailure.invalid("the coordinator was called");
    assertThat(message(cql.execute(update.formatted(keys(101)), "x"))).contains("100 partitions");
    assertThat(message(cql.execute(update.formatted(keys(2)), "x".repeat(1 << 20))))
        .contains("of one partition", "at most 1048576");
    assertThat(message(cql.execute(update.formatted(keys(100)), "x".repeat(50_000))))
        .contains("at most 4194304");
  }

  @Test
  void computedChangesAndResultsAreLimitedToo() {
    cql.execute("UPDATE t SET w = ? WHERE k = 1 AND c = 1", "x".repeat(900_000));
    assertThat(cql.error(withRows("UPDATE t SET w += a.w WHERE k = 1 AND c = 1;")))
        .contains("at most 1048576");
    assertThat(cql.error(withRows("SELECT a.w, a.w, a.w, a.w, a.w;"))).contains("returned rows");
  }

  /** An addition would drop the amount, so the payer must not be charged. */
  @Test
  void anEmptyNumberCountsAsNullInConditionsAndIsNotAddedTo() {
    cql.run("UPDATE accounts SET balance = blobAsBigint(0x) WHERE id = 'ben'");
    String transfer =
        """
        LET payee = (SELECT balance FROM accounts WHERE id = 'ben');
        IF %s THEN
          UPDATE accounts SET balance -= 30 WHERE id = 'anna';
          UPDATE accounts SET balance += 30 WHERE id = 'ben';
        END IF
        """;
    for (String test : List.of("IS NOT NULL", "< 1000", "!= 1", "NOT IN (1)")) {
      cql.run(block(transfer.formatted("payee.balance " + test)));
    }
    assertThat(cql.error(block(transfer.formatted("payee IS NOT NULL"))))
        .contains("the empty value in column balance");
    assertThat(balances().getFirst()).isEqualTo("100");
  }

  /** Both additions would see 100, and the greater sum would win. */
  @Test
  void aBatchOnSeveralPartitionsDoesNotAddTwiceToOneValue() {
    String transfer =
        """
        BEGIN BATCH
          UPDATE accounts SET balance = balance + -30 WHERE id = 'anna' IF balance >= 30;
          UPDATE accounts SET balance = balance + 30 WHERE id = '%s' IF balance != null;
          INSERT INTO t (k, c) VALUES (3, 1);
        APPLY BATCH
        """;
    assertThat(cql.error(transfer.formatted("anna"))).contains("balance");
    assertThat(cql.rows(transfer.formatted("ben"))).containsExactly("true");
    assertThat(balances()).containsExactly("70", "35");
  }

  @Test
  void conditionsMayBeLongButNotDeep() {
    String delete = "IF %s THEN DELETE FROM t WHERE k = 2; END IF";
    cql.run(withRows(delete.formatted("a.v < 0 OR ".repeat(1_000) + "a.v = 10")));
    assertThat(cql.rows("SELECT * FROM t WHERE k = 2")).isEmpty();
    cql.run(withRows(delete.formatted("(".repeat(25) + "a.v = 10" + ")".repeat(25))));
    for (String deep :
        List.of(
            "(".repeat(99) + "a.v = 10" + ")".repeat(99),
            "NOT ".repeat(10_000) + "a.v = 10",
            "a.v" + " + 1".repeat(10_000) + " = 1",
            "a.u" + ".zip".repeat(10_000) + " = 1")) {
      assertThat(cql.error(withRows(delete.formatted(deep)))).contains("nested deeper");
    }
  }

  @ParameterizedTest
  @CsvSource({
    "balance - a.v - a.v, -3999999900",
    "balance + a.v + a.v - 1, 4000000099",
    "balance + 2000000000 + a.v, 4000000100",
    "balance - 1 + a.v + a.v, 4000000099"
  })
  void aSumIsAsWideAsItsColumn(String sum, String expected) {
    cql.run("UPDATE t SET v = 2000000000 WHERE k = 1 AND c = 1");
    cql.run(withRows("UPDATE accounts SET balance = " + sum + " WHERE id = 'anna';"));
    assertThat(balances()).containsExactly(expected, "5");
  }

  @Test
  @Timeout(60) // trying all combinations would never end
  void theTypesOfLongWrongTermsAreFoundQuickly() {
    for (String step : List.of(" + 1", " + ?", " + a.v")) {
      assertThat(cql.error(withRows("SELECT a.w - 1" + step.repeat(80) + ";"))).contains("'-'");
    }
    assertThat(cql.error(withRows("SELECT " + "abs(".repeat(80) + "a.w" + ")".repeat(80) + ";")))
        .contains("abs");
  }

  // ---- request ids

  private void newRequestId(int number) {
    cql.requestId = TimeUuids.at(cql.wallSeconds * 1_000_000, number);
  }

  @Test
  void aRepetitionGetsTheFirstAnswerUnlessThatWasLargeOrIsOfAnotherStatement() {
    newRequestId(1);
    assertThat(Cql.rows(transfer("anna", "ben", 30))).containsExactly("100 5");
    assertThat(Cql.rows(transfer("anna", "ben", 30))).containsExactly("100 5");
    assertThat(cql.error(block("DELETE FROM accounts WHERE id IN ('anna', 'ben');")))
        .contains("was applied", "another statement");
    assertThat(balances()).containsExactly("70", "35");

    newRequestId(2);
    cql.execute("UPDATE t SET w = ? WHERE k = 1 AND c = 1", "x".repeat(10_000));
    String large = withRows("SELECT a.w; IF a.v = 0 THEN DELETE FROM t WHERE k = 2; END IF");
    cql.run(large);
    assertThat(cql.error(large)).contains("was not applied", "too large to keep");

    newRequestId(3);
    transfer("anna", "ben", 1_000);
    assertThat(cql.error("DELETE FROM accounts WHERE id = 'anna' IF balance = 1"))
        .contains("was not applied", "another statement");
  }

  @Test
  void functionsInKeysAreEvaluatedOnceAndCannotBeRepeated() {
    cql.run("CREATE TABLE log (k uuid, c timeuuid, v int, PRIMARY KEY (k, c))");
    String insert = "INSERT INTO log (k, c, v) VALUES (uuid(), now(), 1);";
    cql.run(block(insert));
    cql.run(block(insert + insert));
    assertThat(cql.rows("SELECT v FROM log")).hasSize(3);
    newRequestId(1);
    assertThat(cql.error(block(insert))).contains("uuid(), now()");
  }

  @Test
  void aSerialLevelIsAcceptedAsInCassandra() {
    cql.level = ConsistencyLevel.SERIAL;
    assertThat(Cql.rows(transfer("anna", "ben", 30))).containsExactly("100 5");
  }

  // ---- conditional batches

  @Test
  void aBatchOverSeveralPartitionsIsAppliedIfAllConditionsHold() {
    String batch =
        """
        BEGIN BATCH
          INSERT INTO accounts (id, balance) VALUES ('carl', 1) IF NOT EXISTS;
          UPDATE t SET v = 11, l[0] = 0 WHERE k = 1 AND c = 1 IF v = %d AND s = 7;
          DELETE FROM t WHERE k = 2;
          INSERT INTO t (k, c) VALUES (2, 5);
        APPLY BATCH
        """;
    assertThat(cql.rows(batch.formatted(9))).containsExactly("false");
    assertThat(cql.rows("SELECT id FROM accounts")).hasSize(2);
    assertThat(cql.rows(batch.formatted(10))).containsExactly("true");
    assertThat(cql.rows(batch.formatted(11))).containsExactly("false");
    assertThat(cql.rows("SELECT id FROM accounts")).hasSize(3);
    assertThat(cql.rows("SELECT c, v, l FROM t WHERE k IN (1, 2)"))
        .containsExactly("1 11 [0, 6]", "2 20 null", "5 null null");
  }

  @Test
  void aBatchOverSeveralPartitionsHasTheLimitsOfBatches() {
    String batch = "BEGIN BATCH DELETE FROM accounts WHERE id = 'anna' IF EXISTS; %s APPLY BATCH";
    assertThat(cql.error(batch.formatted("DELETE FROM t USING TIMESTAMP 1 WHERE k = 1;")))
        .contains("custom timestamp");
    assertThat(cql.error(batch.formatted("DELETE FROM t WHERE k IN (" + keys(100) + ");")))
        .contains("100 partitions");
    String large = batch.formatted("UPDATE t SET w = ? WHERE k = 1 AND c = 1;");
    assertThat(message(cql.execute(large, "x".repeat(60_000)))).isEqualTo("Batch too large");
  }
}
