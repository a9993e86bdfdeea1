package io.quorate.simulation.model;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * The writes to a table that a mistaken statement empties. Each write has keys of its own, or
 * competes for a lock. So the answers tell which rows must exist, whatever their order.
 */
public final class UndoHistory {
  private final List<Write> writes = new ArrayList<>();
  private final Map<Integer, Outcome> deletions = new TreeMap<>();
  private Phase phase = Phase.BEFORE;

  /** The knowledge of a client about its write. */
  public enum Outcome {
    UNKNOWN,
    APPLIED,
    NOT_APPLIED
  }

  /** A time, relative to the mistake. */
  public enum Phase {
    BEFORE,
    DURING,
    AFTER
  }

  /** A statement that gives a value to all of its keys, or to none. */
  public final class Write {
    private final String kind;
    private final List<Integer> keys;
    private final int value;
    private final Phase began = phase;
    private Phase ended = Phase.AFTER;
    private Outcome outcome = Outcome.UNKNOWN;

    private Write(String kind, List<Integer> keys, int value) {
      this.kind = kind;
      this.keys = keys;
      this.value = value;
    }

    public void end(Outcome known) {
      outcome = known;
      ended = known == Outcome.UNKNOWN ? Phase.AFTER : phase;
    }

    @Override
    public String toString() {
      return "%s of %s = %d, %s, from %s to %s".formatted(kind, keys, value, outcome, began, ended);
    }
  }

  public Write begin(String kind, List<Integer> keys, int value) {
    writes.add(new Write(kind, keys, value));
    return writes.getLast();
  }

  /** Records the deletion of a row whose only write has ended. */
  public void delete(int key, Outcome outcome) {
    deletions.put(key, outcome);
  }

  public Phase phase() {
    return phase;
  }

  public void enter(Phase next) {
    phase = next;
  }

  /** Returns the violations in the rows of a table that was emptied, and not restored yet. */
  public List<String> checkEmptied(Map<Integer, Integer> rows) {
    List<String> violations = new ArrayList<>();
    for (Write write : writes) {
      if (write.ended == Phase.BEFORE
          && write.keys.stream().anyMatch(key -> shows(rows, key, write))) {
        violations.add("a removed row is back: " + write);
      } else if (write.began == Phase.AFTER && isMissing(write, rows)) {
        violations.add("a later write is lost: " + write);
      }
    }
    return violations;
  }

  /**
   * Returns the violations in the rows after the undo.
   *
   * @param removals the number of times that the table was emptied. Each one has freed the locks
   */
  public List<String> checkUndone(Map<Integer, Integer> rows, int removals) {
    List<String> violations = new ArrayList<>();
    Map<Integer, Integer> unexplained = new TreeMap<>(rows);
    Map<Integer, Integer> winners = new TreeMap<>();
    for (Write write : writes) {
      if (isMissing(write, rows)) {
        violations.add("the undo lacks a write: " + write);
      } else if (write.keys.stream().map(rows::containsKey).distinct().count() > 1) {
        violations.add("the undo has half of a write: " + write);
      }
      if (write.outcome != Outcome.NOT_APPLIED) {
        write.keys.forEach(key -> unexplained.remove(key, write.value));
      }
      if (write.outcome == Outcome.APPLIED
          && winners.merge(write.keys.getFirst(), 1, Integer::sum) > 1 + removals) {
        violations.add("a lock has two owners: " + write);
      }
    }
    unexplained.forEach(
        (key, value) -> violations.add("the undo invents a value: " + key + " = " + value));
    deletions.forEach((key, outcome) -> {
      if (outcome == Outcome.APPLIED && rows.containsKey(key)) {
        violations.add("a deleted row is back: " + key);
      }
    });
    return violations;
  }

  private static boolean shows(Map<Integer, Integer> rows, int key, Write write) {
    return Objects.equals(rows.get(key), write.value);
  }

  private boolean isMissing(Write write, Map<Integer, Integer> rows) {
    return write.outcome == Outcome.APPLIED
        && write.keys.stream()
            .anyMatch(key ->
                !rows.containsKey(key)
                    && deletions.getOrDefault(key, Outcome.NOT_APPLIED) == Outcome.NOT_APPLIED);
  }
}
