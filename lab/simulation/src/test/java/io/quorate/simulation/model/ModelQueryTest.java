package io.quorate.simulation.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.environment.Randomness;
import io.quorate.environment.simulated.Seeds;
import io.quorate.simulation.model.TableModel.Row;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** If this breaks, an unfinished write hides wrong rows in the rest of its partition. */
class ModelQueryTest {
  private static final List<Row> SCAN = List.of(row(0), row(1));
  private static final Set<List<Integer>> FIRST_ROW = Set.of(List.of(5, 2, 0));
  private static final Set<List<Integer>> STATIC_ROW = Set.of(List.of(5));

  private final Randomness random = Seeds.random(1)::nextLong;

  private static Row row(int d) {
    return new Row(5, 2, d, null, 1, "b", new TreeSet<>(), new TreeMap<>());
  }

  private static ModelQuery endingWith(String end, Supplier<ModelQuery> queries) {
    return Stream.generate(queries)
        .limit(100_000)
        .filter(query -> query.cql().endsWith(end))
        .findFirst()
        .orElseThrow();
  }

  @Test
  void aWriteExcusesOnlyItsRowInATable() {
    ModelQuery query = endingWith("k, c FROM queries.t", () -> new RandomQuery(random, List.of()));
    excusesOnlyTheWrittenRow(query, "5 | 2", "5 | 1");
  }

  @Test
  void aWriteExcusesOnlyItsRowInAView() {
    ModelQuery query = endingWith("BY_V ALLOW FILTERING", () -> new ViewQuery(random, List.of()));
    excusesOnlyTheWrittenRow(
        query, "5 | 1 | 2 | 1 | 1 | b | null | null", "5 | 1 | 2 | 2 | 1 | b | null | null");
  }

  private static void excusesOnlyTheWrittenRow(ModelQuery query, String second, String deleted) {
    assertThat(query.mistake(List.of(second), SCAN, FIRST_ROW)).isNull();
    assertThat(query.mistake(List.of(), SCAN, FIRST_ROW)).isNotNull();
    assertThat(query.mistake(List.of(second, deleted), SCAN, FIRST_ROW)).isNotNull();
    assertThat(query.mistake(List.of(second), SCAN, STATIC_ROW)).isNotNull();
  }

  @Test
  void noWriteExcusesAWrongPageOfATable() {
    Supplier<ModelQuery> queries = () -> new RandomQuery(random, List.of());
    String end = "tags, m FROM queries.t WHERE m[0] = 2 ALLOW FILTERING";
    checksItsPages(
        endingWith("SELECT k, c, d, s, v, w, " + end, queries),
        "5 | 2 | 0 | null | %d | b | [0, 1] | {0=%d, 1=1}");
    checksItsPages(
        endingWith("JSON k, c, d, s, v, w, " + end, queries),
        """
        {"k": 5, "c": 2, "d": 0, "s": null, "v": %d, "w": "b", "tags": null, "m": {"0": %d}}\
        """);
  }

  @Test
  void noWriteExcusesAWrongPageOfAView() {
    checksItsPages(
        endingWith(
            "m FROM views.BY_V WHERE tags CONTAINS 2 ALLOW FILTERING",
            () -> new ViewQuery(random, List.of())),
        "5 | 1 | 2 | 0 | 1 | b | [%2$d] | {0=%1$d}");
  }

  /**
   * The format of the line takes a value outside the key, and then a value that matches only if it
   * is 2.
   */
  private static void checksItsPages(ModelQuery query, String line) {
    assertThat(query.mistakeInPage(List.of(line.formatted(0, 2)))).isNull();
    assertThat(query.mistakeInPage(List.of(line.formatted(0, 1)))).contains("does not match");
    assertThat(query.mistakeInPage(List.of(line.formatted(0, 2), line.formatted(1, 2))))
        .contains("twice");
  }

  @Test
  void aChangingRowCountsTowardsTheLimitOfItsPartition() {
    ExpectedLines expected =
        new ExpectedLines(List.of("a2", "b1"), "a1"::equals, line -> line.charAt(0), 1, 9);
    assertThat(expected.mistake(List.of("a1", "b1"))).isNull();
    assertThat(expected.mistake(List.of("a2", "b1"))).isNull();
    assertThat(expected.mistake(List.of("a1", "a2", "b1"))).isNotNull();
    assertThat(expected.mistake(List.of("b1"))).isNotNull();
  }
}
