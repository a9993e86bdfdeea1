package io.quorate.simulation.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.simulation.model.ModelSearch.Row;
import java.util.List;
import org.junit.jupiter.api.Test;

/** If this breaks, an unfinished write hides the wrong answer of a vector search. */
class ModelSearchTest {
  private static final Row NEAR = Row.parse("0 | 0 | 1 | [1.0]");
  private static final Row MIDDLE = Row.parse("1 | 0 | 1 | [2.0]");
  private static final Row FAR = Row.parse("2 | 0 | 1 | [3.0]");
  private static final Row CHANGING = Row.parse("2 | 1 | 1 | [4.0]");

  private static String mistake(int limit, int earlierRows, Row... answer) {
    return search(limit, 9, CHANGING, CHANGING).mistake(List.of(answer), earlierRows);
  }

  /** Returns a search during which one row is written. */
  private static ModelSearch search(int limit, int pageSize, Row before, Row after) {
    List<Row> table = List.of(NEAR, MIDDLE, FAR, after);
    return new ModelSearch(
        List.of(0f), row -> row.tag() == 1, limit, pageSize, false, table, List.of(before));
  }

  @Test
  void aMovedRowMayComeTwiceOnlyInTwoPages() {
    Row before = Row.parse("2 | 1 | 1 | [0.0]");
    List<Row> answer = List.of(before, CHANGING);
    assertThat(search(2, 1, before, CHANGING).mistake(answer, 1)).isNull();
    assertThat(search(2, 2, before, CHANGING).mistake(answer, 0)).contains("twice in one page");
  }

  @Test
  void aRowThatNeverMatchesExcusesNoShortAnswer() {
    Row other = Row.parse("2 | 1 | 0 | [4.0]");
    List<Row> answer = List.of(MIDDLE, FAR);
    assertThat(search(3, 1, CHANGING, other).mistake(answer, 1)).isNull();
    assertThat(search(3, 1, other, CHANGING).mistake(answer, 1)).isNull();
    assertThat(search(3, 1, other, other).mistake(answer, 1)).contains("too few");
  }

  @Test
  void aWriteExcusesOnlyItsRow() {
    assertThat(mistake(4, 0, NEAR, MIDDLE, FAR)).isNull();
    assertThat(mistake(4, 0, NEAR, MIDDLE, CHANGING)).contains("too few");
    assertThat(mistake(1, 0, Row.parse("2 | 0 | 1 | [0.0]"))).contains("does not exist");
  }

  @Test
  void aChangingRowMustMatch() {
    assertThat(mistake(1, 0, Row.parse("2 | 1 | 1 | [0.0]"))).isNull();
    assertThat(mistake(1, 0, Row.parse("2 | 1 | 0 | [0.0]"))).contains("does not match");
  }

  @Test
  void pagingExcusesOnlyARowThatAnEarlierPageHasSkipped() {
    assertThat(mistake(3, 1, MIDDLE, FAR)).isNull();
    assertThat(mistake(3, 0, MIDDLE, FAR)).as("one page").contains("too few");
    assertThat(mistake(3, 1, NEAR, FAR)).as("skipped by the last page").contains("too few");
    assertThat(mistake(4, 1, MIDDLE, FAR)).as("one write for two rows").contains("too few");
  }
}
