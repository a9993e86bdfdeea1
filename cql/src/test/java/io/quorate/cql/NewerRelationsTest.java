package io.quorate.cql;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * If this breaks, the relations of Cassandra 6 select wrong rows. Cassandra 5.0 does not know them,
 * so each one is compared with a relation that it knows.
 */
class NewerRelationsTest {
  private final Cql cql = new Cql();

  @BeforeEach
  void fill() {
    cql.run(
        "CREATE TABLE t (k int, a int, b int, v int, m map<int, int>, PRIMARY KEY (k, a, b)) WITH"
            + " CLUSTERING ORDER BY (a DESC, b ASC)");
    for (int i = 0; i < 27; i++) {
      cql.run(
          "INSERT INTO t (k, a, b, v, m) VALUES (%d, %d, %d, %s, %s)"
              .formatted(
                  i / 9,
                  i / 3 % 3,
                  i % 3,
                  i % 4 == 3 ? null : i % 4,
                  i % 5 == 0 ? null : "{" + i % 2 + ": " + i / 2 % 2 + "}"));
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          k BETWEEN 1 AND 2                          | k >= 1 AND k <= 2
          k NOT IN (0, 2)                            | k = 1
          token(k) BETWEEN token(1) AND token(1)     | k = 1
          a BETWEEN 0 AND 1 AND b != 1               | a < 2 AND b IN (0, 2)
          (a, b) BETWEEN (0, 2) AND (2, 0)           | (a, b) > (0, 1) AND (a, b) < (2, 1)
          a NOT IN () AND k != 0                     | k > 0
          v != 1                                     | v IN (0, 2)
          v NOT IN (0, 7) AND v < 2                  | v = 1
          m NOT CONTAINS 1                           | m CONTAINS 0
          m NOT CONTAINS KEY 1 AND m CONTAINS 1      | m[0] = 1
          m[1] != 0                                  | m[1] = 1
          """)
  void aRelationSelectsTheRowsOfItsEquivalent(String relation, String equivalent) {
    assertThat(select(relation)).isNotEmpty().isEqualTo(select(equivalent));
  }

  private List<String> select(String where) {
    return cql.rows("SELECT * FROM t WHERE " + where + " ALLOW FILTERING");
  }

  @Test
  void aDeletionSparesTheExcludedRows() {
    List<String> spared = select("k = 1 AND (a, b) IN ((0, 1), (2, 2))");
    cql.run("DELETE FROM t WHERE k = 1 AND (a, b) NOT IN ((0, 1), (2, 2))");
    assertThat(select("k = 1")).hasSize(2).isEqualTo(spared);
  }

  @Test
  void aMarkerHasTheExcludedValues() {
    assertThat(Cql.rows(cql.execute("SELECT * FROM t WHERE k = 1 AND a NOT IN ?", List.of(0, 2))))
        .isEqualTo(select("k = 1 AND a = 1"));
  }

  @Test
  void onlyClusteringColumnsNeedNoFiltering() {
    assertThat(cql.error("SELECT * FROM t WHERE k != 1")).contains("ALLOW FILTERING");
    assertThat(cql.error("SELECT * FROM t WHERE k = 1 AND v NOT IN (1)"))
        .contains("ALLOW FILTERING");
    assertThat(cql.error("DELETE FROM t WHERE k NOT IN (1)")).startsWith("Only EQ and IN");
    assertThat(cql.error("UPDATE t SET v = 1 WHERE k = 1 AND a = 1 AND b NOT IN (1)"))
        .startsWith("Slice restrictions");
  }
}
