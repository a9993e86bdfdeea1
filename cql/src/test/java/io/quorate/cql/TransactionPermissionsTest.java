package io.quorate.cql;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cql.functions.TimeUuids;
import io.quorate.cql.request.ClientState;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Permissions and masks in transactions. If this breaks, a role learns values that it may not see.
 * Each test runs on one partition, which another node evaluates, and on two.
 */
class TransactionPermissionsTest {
  private final Cql cql = new Cql();
  private final ClientState administrator = cql.client;

  TransactionPermissionsTest() {
    cql.run("CREATE TABLE t (k int PRIMARY KEY, pin int MASKED WITH mask_replace(0), v int)");
    cql.run("INSERT INTO t (k, pin, v) VALUES (1, 1234, 1)");
    cql.run("CREATE ROLE anna WITH LOGIN = true");
  }

  private void grant(String permissions) {
    cql.client = administrator;
    cql.run("GRANT " + permissions + " ON t TO anna");
    cql.logIn("anna");
  }

  private static String block(int otherKey, String body) {
    return ("BEGIN TRANSACTION LET a = (SELECT pin, pin + 1 AS next, v FROM t WHERE k = 1);"
            + " LET b = (SELECT * FROM t WHERE k = %d); %s COMMIT TRANSACTION")
        .formatted(otherKey, body);
  }

  @Test
  void readsNeedSelectAndChangesNeedModify() {
    grant("MODIFY");
    cql.run("BEGIN TRANSACTION UPDATE t SET v = 2 WHERE k = 1; COMMIT TRANSACTION");
    assertThat(cql.error("BEGIN TRANSACTION UPDATE t SET v += 2 WHERE k = 1; COMMIT TRANSACTION"))
        .contains("no SELECT permission");
    assertThat(cql.error(block(2, "DELETE FROM t WHERE k = 1;"))).contains("no SELECT permission");

    grant("SELECT");
    cql.client = administrator;
    cql.run("REVOKE MODIFY ON t FROM anna");
    cql.logIn("anna");
    assertThat(cql.rows(block(2, "SELECT a.v;"))).containsExactly("2");
    assertThat(cql.error(block(2, "IF a.v = 0 THEN DELETE FROM t WHERE k = 1; END IF")))
        .contains("no MODIFY permission");
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void theResultIsMasked(int otherKey) {
    String references = block(otherKey, "SELECT a.pin, a.pin + 5, a.next;");
    String select = block(otherKey, "SELECT pin FROM t WHERE k = 1;");
    grant("SELECT, SELECT_MASKED");
    assertThat(cql.rows(references)).containsExactly("0 5 1");
    assertThat(cql.rows(select)).containsExactly("0");
    grant("UNMASK");
    assertThat(cql.rows(references)).containsExactly("1234 1239 1235");
    assertThat(cql.rows(select)).containsExactly("1234");
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void conditionsNeedSelectMaskedAndSeeTheTrueValue(int otherKey) {
    String guess =
        block(otherKey, "SELECT a.pin; IF %s THEN UPDATE t SET v = 9 WHERE k = 1; END IF");
    grant("SELECT, MODIFY");
    for (String condition : List.of("a.pin = 1", "1 < a.next", "b.pin IS NULL", "a.v IN (a.pin)")) {
      assertThat(cql.error(guess.formatted(condition))).contains("masked columns [pin]");
    }
    assertThat(cql.error(block(otherKey, "UPDATE t SET pin += 1 WHERE k = 1;")))
        .contains("masked columns [pin]");
    grant("SELECT_MASKED");
    assertThat(cql.rows(guess.formatted("a.pin = 1234"))).containsExactly("0");
    assertThat(cql.rows("SELECT v FROM t WHERE k = 1")).containsExactly("9");
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void errorsDoNotShowMaskedValues(int otherKey) {
    String read = block(otherKey, "LET c = (SELECT %s AS x FROM t WHERE k = 1); SELECT c.x; %s");
    String invalid = "blob_as_bigint(int_as_blob(%s))";
    String branch = "IF %s = 1 THEN DELETE FROM t WHERE k = 1; END IF";
    grant("SELECT");
    assertThat(cql.error(read.formatted(invalid.formatted("pin"), ""))).contains("0x00000000");
    assertThat(cql.rows(read.formatted("1234 / (pin - 1234)", ""))).containsExactly("-1");
    grant("MODIFY, SELECT_MASKED");
    String inLet = read.formatted(invalid.formatted("pin"), branch.formatted("c.x"));
    String inCondition = read.formatted("pin", branch.formatted(invalid.formatted("c.x")));
    for (String each : List.of(inLet, inCondition)) {
      assertThat(cql.error(each)).contains("UNMASK").doesNotContain("04d2");
    }
    grant("UNMASK");
    assertThat(cql.error(inCondition)).contains("0x000004d2");
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void copiesNeedUnmask(int otherKey) {
    grant("SELECT, MODIFY, SELECT_MASKED");
    for (String copy : List.of("v = a.pin", "v += a.next", "v = abs(b.pin)")) {
      assertThat(cql.error(block(otherKey, "UPDATE t SET " + copy + " WHERE k = 1;")))
          .contains("no UNMASK permission", "column pin");
    }
    grant("UNMASK");
    cql.run(block(otherKey, "UPDATE t SET v = a.pin WHERE k = 1;"));
    assertThat(cql.rows("SELECT v FROM t WHERE k = 1")).containsExactly("1234");
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void theRequestIdOfAnotherRoleDoesNotShowItsResult(int otherKey) {
    String transaction = block(otherKey, "SELECT a.pin; UPDATE t SET v = 9 WHERE k = 1;");
    cql.requestId = TimeUuids.at(cql.wallSeconds * 1_000_000, 1);
    assertThat(cql.rows(transaction)).containsExactly("1234");
    grant("SELECT, MODIFY");
    assertThat(cql.error(transaction)).contains("was applied", "other masks");
  }
}
