package io.quorate.cql;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.protocol.BoundValues;
import io.quorate.protocol.ErrorCode;
import io.quorate.protocol.ErrorDetails;
import io.quorate.protocol.Response;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** If this breaks, a schema change damages rows or running applications. */
class SchemaChangesTest {
  private final Cql cql = new Cql();

  /**
   * Cassandra answers Unprepared after each change of the table. Quorate does so only when the
   * types of the markers have changed.
   */
  @Test
  void aStatementWithChangedMarkerTypesIsPreparedAgain() {
    cql.run("CREATE TYPE pair (a int)");
    cql.run("CREATE TABLE u (k int PRIMARY KEY, v int, p frozen<pair>)");
    Response.Prepared whole = cql.prepare("INSERT INTO u (k, v, p) VALUES (?, ?, ?)");
    Response.Prepared part = cql.prepare("INSERT INTO u (k, v) VALUES (?, ?)");
    BoundValues three = Cql.bind(whole, 1, 2, Map.of("a", 3));
    BoundValues two = Cql.bind(part, 1, 2);
    cql.run("ALTER TYPE pair ADD b int");
    assertUnprepared(whole, three);
    assertUnprepared(whole, three);
    assertThat(cql.execute(part.statementId(), two)).isEqualTo(Response.VoidResult.INSTANCE);
    assertThat(cql.prepare("INSERT INTO u (k, v, p) VALUES (?, ?, ?)").statementId())
        .as("drivers expect the same id")
        .isEqualTo(whole.statementId());
    assertThat(cql.execute(whole.statementId(), three)).isEqualTo(Response.VoidResult.INSTANCE);
    assertThat(cql.rows("SELECT p FROM u")).containsExactly("{a: 3, b: null}");

    cql.run("ALTER TYPE pair RENAME a TO c");
    assertUnprepared(whole, three);

    cql.run("DROP TABLE u");
    assertThat(((Response.Failure) cql.execute(part.statementId(), two)).message())
        .isEqualTo("table u does not exist");
    cql.run("CREATE TABLE u (k int PRIMARY KEY, v text)");
    assertUnprepared(part, two);
    assertThat(cql.rows("SELECT * FROM u")).as("no int as text").isEmpty();
  }

  private void assertUnprepared(Response.Prepared prepared, BoundValues values) {
    Response.Failure failure = (Response.Failure) cql.execute(prepared.statementId(), values);
    assertThat(failure.code()).isEqualTo(ErrorCode.UNPREPARED);
    assertThat(failure.details()).isEqualTo(new ErrorDetails.Unprepared(prepared.statementId()));
  }

  @Test
  void aStatementIsPreparedAgainWhenAColumnHasAnotherType() {
    cql.run("CREATE TABLE u (k int PRIMARY KEY, v text)");
    Response.Prepared prepared = cql.prepare("INSERT INTO u (k, v) VALUES (?, ?)");
    BoundValues values = Cql.bind(prepared, 1, "x");
    cql.run("ALTER TABLE u DROP v");
    assertThat(((Response.Failure) cql.execute(prepared.statementId(), values)).message())
        .isEqualTo("Undefined column name v in table ks.u");
    cql.run("ALTER TABLE u ADD v blob");
    assertUnprepared(prepared, values);
  }

  /** Without the time of the drop, old values would return when the column is added again. */
  @Test
  void withAWrongClockAColumnIsDroppedOnlyWithAGivenTime() {
    cql.run("CREATE TABLE u (k int PRIMARY KEY, v int)");
    cql.run("INSERT INTO u (k, v) VALUES (1, 1) USING TIMESTAMP 5");
    cql.coordinator.clockRefusal = "this node's clock is 93 s ahead of the other nodes' clocks";
    Response.Failure refusal = (Response.Failure) cql.query("ALTER TABLE u DROP v");
    assertThat(refusal.code()).isEqualTo(ErrorCode.IS_BOOTSTRAPPING);
    assertThat(refusal.message()).isEqualTo(cql.coordinator.clockRefusal);
    assertThat(cql.rows("SELECT v FROM u")).containsExactly("1");
    cql.run("ALTER TABLE u DROP v USING TIMESTAMP 5");
    cql.run("ALTER TABLE u ADD v int");
    assertThat(cql.rows("SELECT v FROM u")).containsExactly("null");
  }

  @Test
  void aHugeReplicationFactorIsRefused() {
    String create =
        "CREATE KEYSPACE huge WITH replication = {'class': 'SimpleStrategy',"
            + " 'replication_factor': %d}";
    assertThat(cql.error(create.formatted(2_000_000_000)))
        .isEqualTo("Replication factor must be at most 1000; found 2000000000");
    cql.run(create.formatted(1_000));
  }

  /** Otherwise a few short statements with nested types use all memory of all nodes. */
  @Test
  void nestedTypesHaveALimitedSize() {
    cql.run("CREATE TYPE t0 (a int)");
    cql.run("CREATE TYPE t1 (" + fields(90, "frozen<t0>") + ")");
    String nested = "(" + fields(90, "frozen<t1>");
    String limit = " would have more than 10000 fields, including those of nested types";
    assertThat(cql.error("CREATE TYPE t2 " + nested + ")")).isEqualTo("Type ks.t2" + limit);
    assertThat(cql.error("CREATE TABLE u " + nested + ", k int PRIMARY KEY)"))
        .isEqualTo("Table ks.u" + limit);
    String tuple = "frozen<tuple<" + "t1, ".repeat(90) + "int>>";
    assertThat(cql.error("CREATE TYPE t2 (a " + tuple + ")"))
        .isEqualTo("A type may have at most 10000 fields, including those of nested types");

    cql.run("CREATE TYPE t2 (" + fields(40, "frozen<t1>") + ")");
    cql.run("CREATE TABLE u (k int PRIMARY KEY, a t2)");
    assertThat(cql.error("ALTER TABLE u ADD b t2")).isEqualTo("Table ks.u" + limit);
    assertThat(cql.error("ALTER TYPE t0 ADD b int")).isEqualTo("Type ks.t2" + limit);
    cql.run("ALTER TYPE t1 ADD b int");
    cql.run("ALTER TABLE u ADD b t1");
  }

  /** Otherwise a few short statements overflow the stack of each node that reads the schema. */
  @Test
  void nestedTypesHaveALimitedDepth() {
    cql.run("CREATE TYPE t0 (a " + tuples(40, "int") + ")");
    cql.run("CREATE TYPE t1 (a " + tuples(40, "t0") + ")");
    cql.run("CREATE TYPE t2 (a " + tuples(17, "t1") + ")");
    String limit = " would have more than 100 levels of nested types";
    assertThat(cql.error("CREATE TYPE t3 (a frozen<t2>)")).isEqualTo("Type ks.t3" + limit);
    assertThat(cql.error("CREATE TABLE u (k int PRIMARY KEY, a tuple<t2>)"))
        .isEqualTo("Table ks.u" + limit);
    cql.run("CREATE TABLE u (k int PRIMARY KEY, a t2)");
    assertThat(cql.error("ALTER TABLE u ADD b tuple<t2>")).isEqualTo("Table ks.u" + limit);
    assertThat(cql.error("ALTER TYPE t0 ADD b " + tuples(41, "int")))
        .isEqualTo("Type ks.t2" + limit);
    cql.run("ALTER TYPE t0 ADD b " + tuples(40, "int"));
  }

  private static String tuples(int depth, String inside) {
    return "tuple<".repeat(depth) + inside + ">".repeat(depth);
  }

  private static String fields(int count, String type) {
    return IntStream.range(0, count)
        .mapToObj(i -> "f" + i + " " + type)
        .collect(Collectors.joining(", "));
  }
}
