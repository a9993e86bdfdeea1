package io.quorate.cql;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** If this breaks, a program that reads only one page gets a wrong answer. */
class FirstPageTest {
  private final Cql cql = new Cql();

  @Test
  void tombstonesDoNotEndAPageBeforeItsFirstRow() {
    cql.run("CREATE TABLE jobs (k int, c int, open boolean, PRIMARY KEY (k, c))");
    for (int first = 0; first < 6_000; first += 100) {
      String jobs =
          IntStream.range(first, first + 100)
              .mapToObj(String::valueOf)
              .collect(Collectors.joining(","));
      cql.run(
          (first < 1_100 ? "DELETE FROM jobs" : "UPDATE jobs SET open = false")
              + " WHERE k = 0 AND c IN ("
              + jobs
              + ")");
    }
    cql.run("UPDATE jobs SET open = true WHERE k = 0 AND c = 5999");
    cql.pageSize = 1_000;

    for (String where : List.of("k = 0 AND open = true", "open = true")) {
      assertThat(cql.rows("SELECT c FROM jobs WHERE " + where + " LIMIT 1 ALLOW FILTERING"))
          .containsExactly("5999");
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 5_000})
  void anAggregateOfASystemTableHasAllRows(int pageSize) {
    int tables = cql.rows("SELECT table_name FROM system_schema.tables").size();
    cql.pageSize = pageSize;

    assertThat(tables).isGreaterThan(1);
    assertThat(cql.rows("SELECT count(*) FROM system_schema.tables")).containsExactly("" + tables);
  }
}
