package io.quorate.cql;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cql.functions.TimeUuids;
import io.quorate.cql.request.ElementIds;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** If this breaks, one writer of a list removes or replaces the elements of another. */
class ListWritersTest {
  private final Cql cql = new Cql();

  ListWritersTest() {
    cql.wallSeconds = 1_800_000_000;
    cql.run("CREATE TABLE t (k int PRIMARY KEY, l list<int>)");
  }

  private void set(long micros, String assignment) {
    cql.run("UPDATE t USING TIMESTAMP " + micros + " SET " + assignment + " WHERE k = 1");
  }

  private String list() {
    return cql.rows("SELECT l FROM t").getFirst();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          l = l - [1] | [3, 4] | [3, 4]
          l = l - [1] | [1, 2] | [1, 2]
          l[1] = null | [3, 4] | [3, 4]
          l[1] = 9    | [3, 4] | [9, 3, 4]
          """)
  void aChangeOfTheOldListSparesTheNewOne(String change, String next, String expected) {
    set(10, "l = [1, 2]");
    set(30, change);
    set(20, "l = " + next);
    assertThat(list()).isEqualTo(expected);
  }

  @Test
  void twoListsWithOneTimestampAreNotMixed() {
    set(10, "l = [1, 9]");
    set(10, "l = [2, 3]");
    assertThat(list()).isIn("[1, 9, 2, 3]", "[2, 3, 1, 9]");
  }

  @Test
  void aRepeatedAssignmentDoesNotDependOnTheOtherListsOfItsRequest() {
    cql.run(
        "BEGIN BATCH USING TIMESTAMP 10 UPDATE t SET l = [9] WHERE k = 2;"
            + " UPDATE t SET l = [1, 2] WHERE k = 1; APPLY BATCH");
    set(10, "l = [1, 2]");
    assertThat(cql.rows("SELECT l FROM t WHERE k = 1")).containsExactly("[1, 2]");
  }

  @Test
  void aLateRetryDoesNotBringBackARemovedElement() {
    String batch =
        "BEGIN BATCH USING TIMESTAMP 10 UPDATE t SET l = [3, 2] WHERE k = 1;"
            + " UPDATE t SET l = [1] WHERE k = 1; UPDATE t SET l = [1] WHERE k = 1; APPLY BATCH";
    cql.run(batch);
    set(20, "l = l - [2]");
    cql.run(batch);
    assertThat(list()).isEqualTo("[3, 1, 1]");
  }

  @ParameterizedTest
  @ValueSource(longs = {-Long.MAX_VALUE + 1, -1, 0, 1_700_000_000_000_000L, Long.MAX_VALUE})
  void aNewListKeepsItsOrderAtAnyTimestamp(long micros) {
    set(micros, "l = " + IntStream.range(1, 999).boxed().toList());
    set(micros, "l = [0] + l, l = l + [999]");
    assertThat(list()).isEqualTo(IntStream.range(0, 1_000).boxed().toList().toString());
  }

  /** After a value from the future, two data centres at LOCAL_SERIAL choose the same timestamp. */
  @Test
  void conditionalUpdatesOfTwoNodesShareNoElement() {
    ElementIds here = ElementIds.of(5, new TimeUuids(() -> 0, () -> 1));
    ElementIds there = ElementIds.of(5, new TimeUuids(() -> 0, () -> 2));
    assertThat(here.next()).isNotEqualTo(there.next());
    assertThat(here.nextDescending()).isNotEqualTo(there.nextDescending());
  }
}
