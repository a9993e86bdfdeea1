package io.quorate.cql.parser;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** If this breaks, the statistics of statements show values of rows, or split one statement. */
class FingerprintTest {
  private static Fingerprint of(String statement) {
    return CqlText.parse(statement).fingerprint();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "'it''s'",
        "$$a ( b$$",
        "7",
        "-7",
        "1.5e3",
        "true",
        "1h30m",
        "P1D",
        "0xCAFE",
        "NaN",
        "Infinity",
        "null",
        "123e4567-e89b-12d3-a456-426614174000",
        "?",
        ":name",
        ":\"Name\"",
        "/* secret */ 1 -- secret"
      })
  void eachValueBecomesAMarker(String value) {
    assertThat(of("SELECT v FROM t WHERE k = " + value))
        .isEqualTo(of("SELECT v FROM t WHERE k = ?"))
        .extracting(Fingerprint::text)
        .isEqualTo("SELECT v FROM t WHERE k = ?");
  }

  @Test
  void namesAndClausesStay() {
    assertThat(
            of("UPDATE t USING TTL 5\n  SET m['a'] = f(1), l = l + [[1], [2]], u = {a: ')', b: :x}, c = c-1"
                    + " WHERE (a, b) IN ((1, 2), (3, 4)) AND k IN :keys IF v != null;")
                .text())
        .isEqualTo(
            "UPDATE t USING TTL ? SET m[?] = f(?), l = l + [?], u = {?}, c = c-?"
                + " WHERE (a, b) IN (?) AND k IN (?) IF v != ?");
    assertThat(of("INSERT INTO t JSON '{\"k\": 1}' DEFAULT NULL").text())
        .isEqualTo("INSERT INTO t JSON ? DEFAULT NULL");
  }

  @Test
  void caseAndSpacesDoNotCountButNamesAndKeyspacesDo() {
    Fingerprint usual = of("SELECT v FROM t WHERE k = 1");
    assertThat(of("select V from T where k=2;").id()).isEqualTo(usual.id());
    assertThat(
            List.of(
                usual,
                usual.in("a"),
                usual.in("b"),
                of("SELECT \"V\" FROM t WHERE k = 1"),
                of("SELECT \"v\" FROM t WHERE k = 1"),
                of("SELECT v FROM t WHERE k > 1")))
        .extracting(Fingerprint::id)
        .doesNotHaveDuplicates();
  }

  @Test
  void listsAndBatchesOfEachLengthAreOneStatement() {
    String insert = "INSERT INTO t (k) VALUES (1) ";
    String delete = "DELETE FROM t WHERE k = 2; ";
    Fingerprint batch = of("BEGIN BATCH " + insert + delete + "APPLY BATCH");
    assertThat(batch.text())
        .isEqualTo(
            "BEGIN BATCH INSERT INTO t (k) VALUES (?); DELETE FROM t WHERE k = ?; APPLY BATCH");
    for (int length : new int[] {1, 2, 3, 2_000}) {
      assertThat(of("BEGIN BATCH " + (insert + delete).repeat(length) + "APPLY BATCH"))
          .isEqualTo(batch);
      assertThat(of("BEGIN BATCH " + delete.repeat(length) + insert + "APPLY BATCH").id())
          .isEqualTo(batch.id());
      assertThat(of("SELECT v FROM t WHERE k IN (0" + ", 1".repeat(length) + ")"))
          .isEqualTo(of("SELECT v FROM t WHERE k IN ?"));
    }
    assertThat(of("BEGIN BATCH " + insert + "APPLY BATCH").id()).isNotEqualTo(batch.id());
  }

  @Test
  void aHugeStatementIsCutOffButItsEndStillCounts() {
    String select = "SELECT v AS \"\u001b" + "x".repeat(1 << 20) + "\" FROM ";
    assertThat(of(select + "t").text())
        .hasSize(Fingerprint.MAX_LENGTH)
        .startsWith("SELECT v AS \" x")
        .endsWith("x…");
    assertThat(of(select + "t").id()).isNotEqualTo(of(select + "u").id());
  }
}
