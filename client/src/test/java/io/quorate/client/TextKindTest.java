package io.quorate.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/** If this breaks, a comment or a string changes the retries or the order of a statement. */
class TextKindTest {
  private static void assertKind(TextKind kind, String... texts) {
    assertThat(texts).allMatch(text -> TextKind.of(text) == kind);
  }

  @Test
  void commentsStringsAndNamesDoNotCount() {
    assertKind(TextKind.READ, "/* update */select*from t", "// a\r-- b\n SELECT v FROM t");
    assertKind(TextKind.TRANSACTION, "/* it's */ BEGIN -- batch\n transaction IF");
    assertKind(
        TextKind.WRITE,
        "/* select */ insert into t (\"if\", a_if, if2) values ('it''s if', $$ ' if $$, 1) -- if",
        "BEGIN /* TRANSACTION */ BATCH DELETE FROM t WHERE k = 1 APPLY BATCH");
    assertKind(
        TextKind.CONDITIONAL,
        "UPDATE t SET v = '--' WHERE k = '/*' if v = 1",
        "BEGIN BATCH DELETE FROM t WHERE k = 1IF EXISTS APPLY BATCH");
    assertKind(TextKind.OTHER, "", "/* SELECT", "DROP TABLE IF EXISTS t");
  }

  @Test
  void aCommentInABatchDoesNotHideTheNextStatement() {
    List<Statement> parts = List.of(Statement.of("DELETE -- a"), Statement.of("DELETE IF EXISTS"));
    assertThat(Statement.batch(parts).kind()).isEqualTo(TextKind.CONDITIONAL);
  }
}
