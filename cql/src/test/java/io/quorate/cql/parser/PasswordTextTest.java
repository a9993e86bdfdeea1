package io.quorate.cql.parser;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** If this breaks, a trace or an error shows the password of a mistyped statement. */
class PasswordTextTest {
  @Test
  void aStrayApostropheAnywhereShowsNoPassword() {
    String statement = "CREATE ROLE anna WITH LOGIN = true AND PASSWORD = 'hunter2'";
    int keyword = statement.indexOf("PASSWORD");
    for (int at = 0; at <= keyword; at++) {
      String mistyped = statement.substring(0, at) + "'" + statement.substring(at);
      assertThat(PasswordText.hidden(mistyped)).doesNotContain("hunter").hasSameSizeAs(mistyped);
    }
  }

  @Test
  void aLaterStatementDoesNotUncoverThePasswordOfAMisspeltOne() {
    String script =
        "CREAT ROLE anna WITH LOGIN = true AND PASSWORD = 'hunter2';"
            + " CREATE ROLE bob WITH PASSWORD = 'hunter3'";
    assertThat(PasswordText.hidden(script)).doesNotContain("hunter").hasSameSizeAs(script);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "CREAT ROLE anna WITH LOGIN = true AND PASSWORD = hunter2",
        "CREATE ROEL anna WITH LOGIN = true AND PASSWORD = hunter2",
        "CREATE anna PASSWORD hunter2",
        "ALTR USER anna WITH PASWORD 'hunter2'",
        "USE shop; CREATEROLE anna WIHT PASSWORD=hunter2; CREATE ROLE bob"
      })
  void aMisspeltStatementShowsNoPassword(String statement) {
    assertThat(PasswordText.hidden(statement)).doesNotContain("hunter").hasSameSizeAs(statement);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "CREATE TABLE users (id int, password text, PRIMARY KEY id)",
        "USE shop;\n  select password FORM users",
        "BEGIN BATCH DELETE password FROM a; UPDATE b SET password = ? WHER id = 1"
      })
  void aColumnWithThatNameLeavesAnErrorReadable(String statement) {
    assertThat(PasswordText.hidden(statement)).isEqualTo(statement);
  }
}
