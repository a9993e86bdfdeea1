package io.quorate.tools.shell;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** If this breaks, a user of psql, MySQL or cqlsh gets an error without help. */
class TranslationTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "\\d                    | DESCRIBE TABLES",
        "\\d+ shop.orders       | DESCRIBE shop.orders",
        "\\du                   | LIST ROLES",
        "\\dt                   | DESCRIBE TABLES",
        "\\l                    | DESCRIBE KEYSPACES",
        "\\c shop               | USE shop",
        "\\x off                | EXPAND off",
        "\\x                    | EXPAND ON",
        "\\i 'a b.cql'          | SOURCE 'a b.cql'",
        "\\h create table       | HELP create table",
        "show  tables           | DESCRIBE TABLES",
        "SHOW CREATE TABLE t    | DESCRIBE TABLE t",
        "desc                   | HELP DESCRIBE",
        "desc t                 | desc t",
        "SHOW HOST              | SHOW HOST",
        "SELECT  a, b FROM t    | SELECT  a, b FROM t"
      })
  void commandsAreReplaced(String typed, String meant) {
    assertThat(Translation.of(typed)).isEqualTo(meant);
  }

  @Test
  void otherCommandsAreAnswered() {
    assertThatThrownBy(() -> Translation.of("EXPLAIN ANALYZE SELECT 1"))
        .hasMessageStartingWith("there is no");
    assertThatThrownBy(() -> Translation.of("\\dx"))
        .hasMessage("there is no command \\dx; HELP lists the commands");
  }
}
