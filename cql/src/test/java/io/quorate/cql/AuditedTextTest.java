package io.quorate.cql;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** If this breaks, padding hides a statement in the middle of a text, which the audit log cuts. */
class AuditedTextTest {
  private final Cql cql = new Cql();

  private String shown(String statement) {
    cql.query(statement);
    return cql.lastText;
  }

  @ParameterizedTest
  @ValueSource(strings = {"/* x */", "-- x\n", "// x\n", " \t\n"})
  void paddingIsLeftOut(String padding) {
    cql.run("CREATE TABLE t (k int PRIMARY KEY)");
    String delete = "DELETE FROM t WHERE k = 1";

    assertThat(shown(padding.repeat(2_000) + delete + padding.repeat(2_000))).isEqualTo(delete);
  }

  @Test
  void aLongTextHidesNoOption() {
    assertThat(
            shown(
                "ALTER TABLE t WITH comment = '"
                    + "x".repeat(9_000)
                    + "' AND default_time_to_live = 1"))
        .hasSizeLessThan(1_000)
        .endsWith("x' AND default_time_to_live = 1");
  }
}
