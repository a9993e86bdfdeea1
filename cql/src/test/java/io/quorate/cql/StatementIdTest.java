package io.quorate.cql;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.coordinator.request.SerialStatement;
import io.quorate.environment.Callback;
import io.quorate.protocol.BoundValues;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.ErrorCode;
import io.quorate.protocol.Md5;
import io.quorate.protocol.QueryParameters;
import io.quorate.protocol.Request;
import io.quorate.protocol.Response;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** If this breaks, a value that a client has encoded for one type is stored as another type. */
class StatementIdTest {
  private static final String INSERT = "INSERT INTO u (k, v) VALUES (1, ?)";

  private final Cql cql = new Cql();

  private void createTable(String type) {
    cql.run("DROP TABLE IF EXISTS u");
    cql.run("CREATE TABLE u (k int PRIMARY KEY, v " + type + ")");
  }

  private Md5 id(String text) {
    return cql.prepare(text).statementId();
  }

  /**
   * Returns the id that a node without a cache gives: another node, or this one after a restart.
   */
  private Md5 idOnAnotherNode(String text) {
    QueryProcessor other = cql.processor(() -> 0);
    Response answer =
        cql.answer(to -> other.prepare(new Request.Prepare(text, null), cql.client, to));
    return ((Response.Prepared) answer).statementId();
  }

  private static void assertUnprepared(Response response) {
    assertThat(response)
        .isInstanceOfSatisfying(
            Response.Failure.class,
            failure -> assertThat(failure.code()).isEqualTo(ErrorCode.UNPREPARED));
  }

  @Test
  void anOldStatementIsRefusedAfterAnotherClientHasPreparedItsText() {
    createTable("int");
    Response.Prepared old = cql.prepare(INSERT);
    BoundValues seven = Cql.bind(old, 7);
    createTable("float");
    cql.prepare(INSERT);
    Request.Batch batch =
        new Request.Batch(
            Request.Batch.Kind.LOGGED,
            List.of(new Request.Batch.Prepared(old.statementId(), seven)),
            QueryParameters.of(ConsistencyLevel.ONE));
    assertUnprepared(cql.answer(to -> cql.processor.batch(batch, cql.client, to)));
    assertUnprepared(cql.execute(old.statementId(), seven));
    assertThat(cql.rows("SELECT v FROM u")).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "int|float",
        "bigint|timestamp",
        "list<int>|list<float>",
        "list<int>|set<int>",
        "map<int, text>|map<text, int>",
        "tuple<tuple<int>, int>|tuple<tuple<int, int>>",
        "vector<float, 2>|vector<float, 3>",
        "vector<float, 2>|vector<int, 2>"
      })
  void theIdDependsOnTheTypesOfTheMarkers(String one, String other) {
    for (String text :
        List.of(
            INSERT,
            "BEGIN BATCH " + INSERT + " APPLY BATCH",
            "DELETE FROM u WHERE k = 1 IF v = ?")) {
      createTable(one);
      Md5 first = id(text);
      createTable(other);
      assertThat(id(text)).isNotEqualTo(first).isEqualTo(idOnAnotherNode(text));
      createTable(one);
      assertThat(id(text)).isEqualTo(first).isEqualTo(idOnAnotherNode(text));
    }
  }

  /** Apache's drivers fail if a statement has another id when they prepare it again. */
  @Test
  void aUserTypeKeepsItsIdWhileItGrows() {
    cql.run("CREATE TYPE pair (a int)");
    createTable("list<frozen<pair>>");
    Md5 first = id(INSERT);
    cql.run("ALTER TYPE pair ADD b int");
    cql.run("ALTER TYPE pair RENAME a TO c");
    cql.run("ALTER TABLE u ADD w int");
    assertThat(id(INSERT)).isEqualTo(first).isEqualTo(idOnAnotherNode(INSERT));
  }

  /** Test suites and restores create tables again, while applications keep their statements. */
  @Test
  void aTableWithTheSameUserTypeHasTheSameId() {
    cql.run("CREATE TYPE pair (a int)");
    createTable("pair");
    Md5 first = id(INSERT);
    createTable("pair");

    assertThat(id(INSERT)).isEqualTo(first).isEqualTo(idOnAnotherNode(INSERT));
  }

  @Test
  void aUserTypeThatWasCreatedAgainHasAnotherId() {
    cql.run("CREATE TYPE pair (a int)");
    cql.run("ALTER TYPE pair ADD b int");
    createTable("pair");
    Response.Prepared old = cql.prepare(INSERT);
    cql.run("DROP TABLE u");
    cql.run("DROP TYPE pair");
    cql.run("CREATE TYPE pair (a int)");
    cql.run("ALTER TYPE pair ADD b float");
    createTable("pair");
    cql.prepare(INSERT);
    assertUnprepared(cql.execute(old.statementId(), Cql.bind(old, Map.of("a", 1, "b", 7))));
  }

  @Test
  void aUserTypeThatNoColumnHasIsFollowedToo() {
    createTable("text");
    cql.run("CREATE TYPE pair (a int)");
    String text = "INSERT INTO u (k, v) VALUES (1, to_json((pair) ?))";
    Response.Prepared old = cql.prepare(text);
    cql.run("DROP TYPE pair");
    cql.run("CREATE TYPE pair (a float)");
    assertUnprepared(cql.execute(old.statementId(), Cql.bind(old, Map.of("a", 7))));
    assertThat(id(text)).isNotEqualTo(old.statementId());
  }

  /** As in Cassandra. A driver may prepare a statement before USE, and again after it. */
  @Test
  void theKeyspaceOfTheClientCountsOnlyIfTheStatementNeedsIt() {
    createTable("int");
    String qualified = "INSERT INTO ks.u (k, v) VALUES (1, ?)";
    List<Md5> before = List.of(id(qualified), id(INSERT));
    cql.run("CREATE KEYSPACE other WITH replication = {'class': 'SimpleStrategy'}");
    cql.run("USE other");
    createTable("int");
    assertThat(id(qualified)).isEqualTo(before.get(0));
    assertThat(id(INSERT)).isNotEqualTo(before.get(1));
  }

  @Test
  void aProposerRefusesValuesThatWereEncodedForOtherTypes() {
    createTable("int");
    cql.execute(INSERT + " IF NOT EXISTS", 7);
    createTable("float");
    List<SerialStatement> planned = new ArrayList<>();
    List<String> errors = new ArrayList<>();
    cql.coordinator.decoder.decode(
        cql.coordinator.forwarded,
        Callback.of(planned::add, failure -> errors.add(failure.response().message())));
    assertThat(planned).isEmpty();
    assertThat(errors).singleElement().asString().contains("have changed");
  }
}
