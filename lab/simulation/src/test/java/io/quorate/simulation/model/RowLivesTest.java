package io.quorate.simulation.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.simulation.model.RowLives.Operation;
import io.quorate.simulation.model.RowLives.Outcome;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** If this breaks, the seeds of a long life overlook a lost write or a row that comes back. */
class RowLivesTest {
  private final RowLives lives = new RowLives();
  private final int first = lives.addRow();
  private final int second = lives.addRow();

  private Operation add(int key, boolean isDelete, Outcome outcome) {
    Operation operation = lives.begin(key, isDelete, "");
    operation.end(outcome);
    return operation;
  }

  private List<String> symptoms(Map<Integer, Integer> values) {
    return lives.checkEnd(values).stream().map(each -> each.split(":", 2)[0]).toList();
  }

  @Test
  void aRowShowsItsLastAcknowledgedOperationOrALaterOne() {
    add(first, false, Outcome.STORED);
    assertThat(symptoms(Map.of())).containsExactly("a write is lost");
    add(first, false, Outcome.STORED);
    assertThat(symptoms(Map.of(first, 1))).containsExactly("an old value is back");
    add(first, true, Outcome.STORED);
    add(first, false, Outcome.UNKNOWN);
    assertThat(symptoms(Map.of(first, 2))).containsExactly("a deleted row is back");
    assertThat(symptoms(Map.of(first, 4))).isEmpty();
    assertThat(symptoms(Map.of())).isEmpty();
  }

  @Test
  void aRefusedWriteMustNotBeApplied() {
    add(first, false, Outcome.REFUSED);
    assertThat(symptoms(Map.of(first, 1))).containsExactly("a refused write is applied");
  }

  @Test
  void aWriteAtAnyIsDueAtTheEnd() {
    add(first, false, Outcome.PROMISED);
    assertThat(lives.check(lives.stored(), Map.of())).isEmpty();
    assertThat(symptoms(Map.of())).containsExactly("a write at ANY is lost");
  }

  @Test
  void aBatchThatTimedOutIsAppliedAsAWholeOrNotAtAll() {
    add(first, false, Outcome.STORED);
    lives.join(List.of(add(first, true, Outcome.UNKNOWN), add(second, false, Outcome.UNKNOWN)));
    assertThat(symptoms(Map.of(first, 1))).isEmpty();
    assertThat(symptoms(Map.of(second, 1))).isEmpty();
    assertThat(symptoms(Map.of())).containsExactly("half of a batch");
    assertThat(symptoms(Map.of(first, 1, second, 1))).containsExactly("half of a batch");
  }

  @Test
  void onlyTheDestroyedOperationIsExcused() {
    add(first, false, Outcome.STORED);
    add(first, false, Outcome.STORED).destroy();
    assertThat(symptoms(Map.of(first, 1))).isEmpty();
    assertThat(symptoms(Map.of())).containsExactly("a write is lost");
  }

  @Test
  void aReportExcusesOnlyItsOwnWrite() {
    Operation older = add(first, false, Outcome.PROMISED);
    Operation newer = add(first, false, Outcome.PROMISED);
    add(second, false, Outcome.PROMISED).giveUp(true);
    assertThat(symptoms(Map.of(first, 2))).isEmpty();
    assertThat(symptoms(Map.of(second, 1))).containsExactly("a write at ANY is lost");
    newer.giveUp(true);
    assertThat(symptoms(Map.of(first, older.number))).isEmpty();
    assertThat(symptoms(Map.of())).containsExactly("a write at ANY is lost");
  }

  @Test
  void aReportExcusesNothingIfThePurgeWaitsForHints() {
    Operation part = add(first, false, Outcome.UNKNOWN);
    lives.join(List.of(part, add(second, false, Outcome.UNKNOWN)));
    part.giveUp(false);
    assertThat(symptoms(Map.of(second, 1))).containsExactly("half of a batch");
    part.giveUp(true);
    assertThat(symptoms(Map.of(second, 1))).isEmpty();
  }

  @Test
  void aReportExcusesNoWriteThatAReplicaHasAcknowledged() {
    add(first, false, Outcome.STORED).giveUp(true);
    assertThat(symptoms(Map.of())).containsExactly("a write is lost");
  }
}
