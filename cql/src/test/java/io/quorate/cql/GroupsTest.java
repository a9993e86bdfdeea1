package io.quorate.cql;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** If this breaks, a group is split, lost or counted twice where a read or a page ends. */
class GroupsTest {
  private final Cql cql = new Cql();

  /** The reads end before, at and after the end of a group or a partition. */
  @ParameterizedTest
  @CsvSource({
    "1000, 500, 9999",
    "500, 500, 9999",
    "1001, 1000, 9999",
    "12, 4, 2",
    "12, 11, 1",
    "9, 2, 3"
  })
  @Tag("soak")
  void groupsHaveTheRowsOfAPlainRead(int partitionRows, int groupRows, int readRows) {
    cql.coordinator.rowsPerRead = readRows;
    cql.run("CREATE TABLE g (k int, c int, d int, PRIMARY KEY (k, c, d))");
    for (int k = 0; k < 4; k++) {
      for (int d = 0; d < partitionRows; d++) {
        cql.execute("INSERT INTO g (k, c, d) VALUES (?, ?, ?)", k, d / groupRows, d);
      }
    }
    for (String where : List.of("", " WHERE k IN (0, 1, 2, 3)")) {
      for (String key : List.of("k", "k, c")) {
        List<String> expected = counted(cql.rows("SELECT " + key + " FROM g" + where));
        String grouped = "SELECT " + key + ", count(*) FROM g" + where + " GROUP BY " + key;
        assertThat(cql.rows(grouped)).isEqualTo(expected);
        for (int pageSize = 1; pageSize <= 3; pageSize++) {
          assertThat(cql.pages(grouped, pageSize)).isEqualTo(expected);
          assertThat(cql.pages(grouped + " LIMIT 3", pageSize)).isEqualTo(expected.subList(0, 3));
          assertThat(cql.pages(grouped + " PER PARTITION LIMIT 1", pageSize)).hasSize(4);
        }
      }
    }
  }

  /** The next page began at the start of the partition, so groups were returned twice. */
  @Test
  void aPageEndsBetweenTwoPiecesOfAPartition() {
    cql.coordinator.rowsPerPiece = 2;
    cql.run("CREATE TABLE g (k int, c int, d int, PRIMARY KEY (k, c, d))");
    for (int d = 0; d < 6; d++) {
      cql.execute("INSERT INTO g (k, c, d) VALUES (0, ?, ?)", d / 2, d);
    }
    assertThat(cql.pages("SELECT c, count(*) FROM g GROUP BY k, c LIMIT 4", 2))
        .containsExactly("0 2", "1 2", "2 2");
  }

  private static List<String> counted(List<String> keys) {
    Map<String, Integer> counts = new LinkedHashMap<>();
    keys.forEach(key -> counts.merge(key, 1, Integer::sum));
    return counts.entrySet().stream().map(each -> each.getKey() + " " + each.getValue()).toList();
  }

  @Test
  void equalClusteringValuesAreOneGroupInAnyForm() {
    cql.run("CREATE TABLE forms (k decimal, price decimal, n int, PRIMARY KEY (k, price, n))");
    for (String row : List.of("1, 2.50, 1", "1, 2.5, 2", "1, 2.50, 3", "1.0, 2.50, 1")) {
      cql.run("INSERT INTO forms (k, price, n) VALUES (" + row + ")");
    }
    assertThat(cql.rows("SELECT k, price, count(*) FROM forms GROUP BY k, price"))
        .containsExactlyInAnyOrder("1 2.50 3", "1.0 2.50 1");
  }
}
