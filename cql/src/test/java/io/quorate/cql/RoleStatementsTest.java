package io.quorate.cql;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cql.request.ClientState;
import io.quorate.cql.request.ResponseReceiver;
import io.quorate.cql.schema.Descriptions;
import io.quorate.environment.MemoryBudget;
import io.quorate.metadata.roles.Login;
import io.quorate.metadata.roles.Role;
import io.quorate.metadata.roles.RoleUsage;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.ErrorCode;
import io.quorate.protocol.QueryParameters;
import io.quorate.protocol.Request;
import io.quorate.protocol.Response;
import java.net.InetAddress;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The parts of roles and masks that Cassandra does not have, so {@code SecuredAnswersTest} cannot
 * compare them. If this breaks, a limit has no effect, or a restored table has lost its masks.
 */
class RoleStatementsTest {
  private final Cql cql = new Cql();

  RoleStatementsTest() {
    cql.run("CREATE TABLE t (k int PRIMARY KEY)");
    cql.run("CREATE ROLE anna WITH LOGIN = true");
    cql.run("GRANT SELECT ON t TO anna");
  }

  private Role anna() {
    return Objects.requireNonNull(cql.coordinator.metadata.roles().named("anna"));
  }

  @Test
  void scansBeyondTheLimitAreRefusedUntilOneEnds() {
    cql.run("ALTER ROLE anna WITH OPTIONS = {'concurrent_scans': 1}");
    RoleUsage usage = new RoleUsage(0);
    ClientState client =
        new ClientState(
            new MemoryBudget(1 << 20).open(),
            new Login(anna(), "", InetAddress.getLoopbackAddress(), "dc", usage));
    assertThat(usage.beginScan(anna().limits())).as("a scan of another connection").isTrue();

    assertThat(ask(client, "SELECT * FROM ks.t"))
        .isEqualTo(
            new Response.Failure(
                ErrorCode.OVERLOADED,
                "The role anna may have at most 1 scans at the same time on this node. Send fewer, or"
                    + " raise the limit with ALTER ROLE"));
    assertThat(ask(client, "SELECT * FROM ks.t WHERE k = 1")).isInstanceOf(Response.Rows.class);

    usage.endScan();
    assertThat(ask(client, "SELECT * FROM ks.t LIMIT 0")).isInstanceOf(Response.Failure.class);
    for (int i = 0; i < 3; i++) {
      assertThat(ask(client, "SELECT * FROM ks.t")).isInstanceOf(Response.Rows.class);
    }
  }

  @Test
  void aRequestThatHasWaitedForItsPartitionCountsOnceButNeedsItsLogin() {
    cql.run("ALTER ROLE anna WITH OPTIONS = {'requests_per_second': 1}");
    ClientState client =
        new ClientState(
            new MemoryBudget(1 << 20).open(),
            new Login(anna(), "", InetAddress.getLoopbackAddress(), "dc", new RoleUsage(0)));
    String select = "SELECT * FROM ks.t WHERE k = 1";
    assertThat(ask(client, select)).isInstanceOf(Response.Rows.class);
    assertThat(ask(client, select)).isInstanceOf(Response.Failure.class);
    assertThat(repeat(client, select)).isInstanceOf(Response.Rows.class);

    cql.run("ALTER ROLE anna WITH LOGIN = false");
    assertThat(repeat(client, select)).isInstanceOf(Response.Failure.class);
  }

  private Response repeat(ClientState client, String text) {
    Request query = new Request.Query(text, QueryParameters.of(ConsistencyLevel.ONE));
    return cql.answer(to ->
        cql.processor.process(
            query,
            client,
            new ResponseReceiver() {
              @Override
              public boolean isRepeated() {
                return true;
              }

              @Override
              public void accept(Response response) {
                to.accept(response);
              }
            }));
  }

  @Test
  void partsOfMaskedValuesAreMaskedToo() {
    cql.run("CREATE TABLE m (k int PRIMARY KEY, m map<int, int> MASKED WITH mask_replace({9: 9}))");
    cql.run("INSERT INTO m (k, m) VALUES (1, {1: 2, 3: 4}) USING TIMESTAMP 7");
    cql.run("GRANT SELECT ON m TO anna");
    ClientState client =
        new ClientState(
            new MemoryBudget(1 << 20).open(),
            new Login(anna(), "", InetAddress.getLoopbackAddress(), "dc", new RoleUsage(0)));
    String select =
        "SELECT m[1], m[2..], [m], collection_count(m), writetime(m), writetime(m[1]) FROM ks.m";
    assertThat(cql.rows(select)).containsExactly("2 {3: 4} [{1: 2, 3: 4}] 2 [7, 7] 7");
    assertThat(Cql.rows(ask(client, select))).containsExactly("null {9: 9} [{9: 9}] 1 null null");
  }

  @Test
  void aTombstoneWarningNamesTheWorstPartitionUnlessItsKeyIsMasked() {
    cql.run("CREATE TABLE m (k text MASKED WITH DEFAULT, c int, PRIMARY KEY (k, c))");
    for (int c = 0; c < 1_010; c++) {
      cql.run("DELETE FROM m WHERE k = '" + (c < 900 ? "secret" : c) + "' AND c = " + c);
    }
    cql.run("GRANT SELECT ON m TO anna");
    cql.run("SELECT * FROM m");
    assertThat(cql.warnings.getLast())
        .contains("1010 tombstones", "900 of them in partition k = 'secret'");
    cql.client =
        new ClientState(
            new MemoryBudget(1 << 20).open(),
            new Login(anna(), "", InetAddress.getLoopbackAddress(), "dc", new RoleUsage(0)));
    cql.run("SELECT * FROM ks.m");
    assertThat(cql.warnings.getLast()).contains("900 of them in partition k = ****");
  }

  @Test
  void aTombstoneWarningNamesADeletedPartitionOnlyToAClientThatKnowsIt() {
    cql.run("CREATE TABLE m (k text, c int, PRIMARY KEY (k, c))");
    for (int c = 0; c < 1_010; c++) {
      cql.run("DELETE FROM m WHERE k = 'gone' AND c = " + c);
    }
    cql.run("GRANT SELECT ON m TO anna");
    cql.logIn("anna");
    cql.run("SELECT * FROM m");
    assertThat(cql.warnings.getLast()).contains("all in partition k = ****");
    cql.run("SELECT * FROM m WHERE k = 'gone'");
    assertThat(cql.warnings.getLast()).contains("all in partition k = 'gone'");
  }

  /** A role could remove a guess, and then learn from an index whether the list is shorter. */
  @Test
  void aMaskedListIsNotSearchedByAWrite() {
    cql.run("CREATE TABLE m (k int PRIMARY KEY, l list<int> MASKED WITH mask_null())");
    cql.run("INSERT INTO m (k, l) VALUES (1, [4, 5])");
    cql.run("GRANT MODIFY ON m TO anna");
    ClientState client =
        new ClientState(
            new MemoryBudget(1 << 20).open(),
            new Login(anna(), "", InetAddress.getLoopbackAddress(), "dc", new RoleUsage(0)));
    for (String change : List.of("l[9] = 1", "l = l - [4]")) {
      assertThat(ask(client, "UPDATE ks.m SET " + change + " WHERE k = 1"))
          .isInstanceOfSatisfying(
              Response.Failure.class,
              failure -> assertThat(failure.code()).isEqualTo(ErrorCode.UNAUTHORIZED));
    }
    ask(client, "UPDATE ks.m SET l = l + [6] WHERE k = 1");
    cql.run("GRANT SELECT_MASKED ON m TO anna");
    ask(client, "UPDATE ks.m SET l[0] = 1 WHERE k = 1");
    assertThat(cql.rows("SELECT l FROM m")).containsExactly("[1, 5, 6]");
  }

  /** Otherwise its changes would keep a concurrent {@code DROP ROLE} in conflict. */
  @Test
  void aRoleCannotChangeItselfWithoutPause() {
    ClientState client =
        new ClientState(
            new MemoryBudget(1 << 20).open(),
            new Login(anna(), "", InetAddress.getLoopbackAddress(), "dc", new RoleUsage(0)));
    String change = "ALTER ROLE anna WITH GENERATED TOKEN";
    for (int i = 0; i < 10; i++) {
      assertThat(ask(client, change)).isInstanceOf(Response.Rows.class);
    }
    assertThat(ask(client, change))
        .isInstanceOfSatisfying(
            Response.Failure.class,
            failure -> assertThat(failure.code()).isEqualTo(ErrorCode.OVERLOADED));
    assertThat(cql.query(change)).as("by another client").isInstanceOf(Response.Rows.class);
  }

  @Test
  void aPasswordHasAMinimumLengthThatAHashCannotEvade() {
    cql.minPasswordLength = 4;
    assertThat(cql.error("CREATE USER ben WITH PASSWORD 'abc'")).contains("at least 4 characters");
    cql.run("ALTER ROLE anna WITH PASSWORD = 'abcd'");
    String hashed =
        "ALTER ROLE anna WITH HASHED PASSWORD = '" + anna().credentials().passwordHash() + "'";
    cql.run(hashed);
    cql.client =
        new ClientState(
            new MemoryBudget(1 << 20).open(),
            new Login(anna(), "", InetAddress.getLoopbackAddress(), "dc", new RoleUsage(0)));
    assertThat(cql.error("ALTER ROLE anna WITH PASSWORD = '🔑🔑🔑'")).contains("at least 4");
    assertThat(cql.error(hashed)).contains("Only superusers");
  }

  private Response ask(ClientState client, String text) {
    Request query = new Request.Query(text, QueryParameters.of(ConsistencyLevel.ONE));
    return cql.answer(to -> cql.processor.process(query, client, to));
  }

  @Test
  void aStatementWithoutEffectWarnsAndShowsNoGeneratedPassword() {
    assertThat(cql.query("REVOKE MODIFY ON t FROM anna").warnings())
        .isEqualTo(List.of("Role 'anna' was not granted MODIFY on <table ks.t>"));
    assertThat(cql.query("CREATE ROLE IF NOT EXISTS anna WITH GENERATED PASSWORD"))
        .isEqualTo(Response.VoidResult.INSTANCE);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          ALTER ROLE anna WITH OPTIONS = {'speed': 1}                | the options are requests_per_second,
          ALTER ROLE anna WITH OPTIONS = {'connections': -1}         | a whole number is expected
          ALTER ROLE anna WITH OPTIONS = {'connections': 1e99}       | a whole number is expected
          ALTER ROLE anna WITH ACCESS FROM CIDRS {'office'}          | is not a network such as
          ALTER ROLE anna WITH ACCESS FROM CIDRS {'10.0.0.0/33'}     | is not a network such as
          ALTER ROLE anna WITH ACCESS FROM CIDRS {'cafe/8'}          | is not a network such as
          ALTER ROLE anna WITH PASSWORD = ''                         | 1 to 72 bytes
          GRANT SELECT ON ALL MBEANS TO anna                         | ON ALL NODES
          GRANT EXECUTE ON ALL FUNCTIONS TO anna                     | need no permission
          ALTER TABLE t ADD v text MASKED WITH mask_replace(?)       | cannot have bind markers
          ALTER TABLE t ADD v uuid MASKED WITH mask_replace(uuid())  | must be literals
          """)
  void mistakesAreExplained(String statement, String explanation) {
    assertThat(((Response.Failure) cql.query(statement)).message()).contains(explanation);
  }

  @Test
  void theSchemaOfABackupHasTheMasks() {
    cql.run(
        "CREATE TABLE m (k text MASKED WITH mask_inner(1, null, '''') PRIMARY KEY, again int,"
            + " s set<int> MASKED WITH mask_replace({1, 2}))");
    cql.run("ALTER TABLE m DROP again");
    cql.run("ALTER TABLE m ADD again int MASKED WITH DEFAULT");
    String script = Descriptions.script(cql.coordinator.metadata.keyspaces());

    Cql restored = new Cql();
    restored.run("DROP KEYSPACE ks");
    List.of(script.split(";\n")).forEach(restored::run);
    assertThat(Objects.requireNonNull(restored.coordinator.metadata.table("ks", "m")).columns())
        .isEqualTo(Objects.requireNonNull(cql.coordinator.metadata.table("ks", "m")).columns())
        .noneMatch(column -> column.mask() == null);
  }

  /** A role could find a masked vector by the order of the answers to its guesses. */
  @Test
  void aMaskedVectorCannotBeSearched() {
    cql.run("CREATE TABLE m (k int PRIMARY KEY, v vector<float, 2> MASKED WITH DEFAULT)");
    cql.run("CREATE INDEX ON m (v) USING 'sai'");
    cql.run("GRANT SELECT ON m TO anna");
    ClientState client =
        new ClientState(
            new MemoryBudget(1 << 20).open(),
            new Login(anna(), "", InetAddress.getLoopbackAddress(), "dc", new RoleUsage(0)));
    assertThat(ask(client, "SELECT k FROM ks.m ORDER BY v ANN OF [1, 2] LIMIT 1").toString())
        .contains("cannot query masked columns [v]");
  }
}
