package io.quorate.cql;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.protocol.Request;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** If this breaks, padding hides a statement in the middle of a text, which the audit log cuts. */
class AuditedTextTest {
  private final Cql cql = new Cql();

  private String shown(String statement) {
    cql.query(statement);
    return Objects.requireNonNull(cql.lastStatement).text();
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

  private List<String> aDeletionAmongInserts(int inserts, int literalLength) {
    cql.run("CREATE TABLE t (k int PRIMARY KEY, v text)");
    String insert = "INSERT INTO t (k, v) VALUES (2, '" + "x".repeat(literalLength) + "');";
    List<String> statements = new ArrayList<>(Collections.nCopies(inserts, insert));
    statements.add(inserts / 2, "DELETE FROM ks.t WHERE k = 1;");
    return statements;
  }

  @ParameterizedTest
  @CsvSource({
    "BEGIN BATCH %s APPLY BATCH, 2, 9000",
    "BEGIN BATCH %s APPLY BATCH, 400, 1",
    "BEGIN TRANSACTION %s COMMIT TRANSACTION, 40, 400"
  })
  void otherStatementsHideNoDeletion(String form, int inserts, int literalLength) {
    String statements = String.join(" ", aDeletionAmongInserts(inserts, literalLength));

    assertThat(shown(form.formatted(statements)))
        .hasSizeLessThan(8 << 10)
        .contains("DELETE FROM ks.t WHERE k = 1");
  }

  @Test
  void theSameHoldsForABatchOfTheProtocol() {
    List<PlannedStatement> statements = new ArrayList<>();
    for (String text : aDeletionAmongInserts(400, 600)) {
      cql.query(text);
      statements.add((PlannedStatement) Objects.requireNonNull(cql.lastStatement));
    }

    assertThat(new BatchText(Request.Batch.Kind.LOGGED, statements).text())
        .hasSizeLessThan(8 << 10)
        .contains("DELETE FROM ks.t WHERE k = 1", "more of these kinds");
  }
}
