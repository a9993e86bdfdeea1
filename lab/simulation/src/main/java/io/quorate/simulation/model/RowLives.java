package io.quorate.simulation.model;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The writes and deletions of rows that have one operation at a time, and their checker. The
 * operations of a row are numbered from 1, and a write has its number as its value.
 *
 * <p>A row must show its last acknowledged operation, or a later one that was not refused:
 *
 * <pre>
 * 1 write, 2 delete, 3 write that timed out     no row and the value 3 are correct
 *                                               the value 1 is "a deleted row is back"
 * </pre>
 *
 * <p>An operation is excused if a fault has destroyed all its copies. If no replica has
 * acknowledged it, it is also excused if a node has given it up because the operator has switched
 * off the wait of the purge.
 */
public final class RowLives {
  private final List<List<Operation>> rows = new ArrayList<>();

  /** The answer to an operation. */
  public enum Outcome {
    REFUSED,
    UNKNOWN,
    /**
     * Acknowledged, but only a hint or a batch log has it. It must reach the replicas in the end.
     */
    PROMISED,
    /** Acknowledged by at least one replica. */
    STORED
  }

  /** One write or deletion. */
  public static final class Operation {
    public final int key;
    public final int number;
    public final boolean isDelete;
    private final String description;
    private List<Operation> batch = List.of();
    private Outcome outcome = Outcome.UNKNOWN;
    private boolean isDestroyed;
    private boolean isRightlyGivenUp;
    private String fate = "";

    private Operation(int key, int number, boolean isDelete, String description) {
      this.key = key;
      this.number = number;
      this.isDelete = isDelete;
      this.description = description;
    }

    public void end(Outcome answer) {
      outcome = answer;
    }

    /** Notes that a fault has destroyed all copies of this operation. */
    public void destroy() {
      isDestroyed = true;
    }

    /** Notes that a fault has left this operation only in a batch log, whose replay takes time. */
    public void loseReplicas() {
      outcome = outcome == Outcome.STORED ? Outcome.PROMISED : outcome;
    }

    /**
     * Notes that a node has given up its copy of this operation, and has reported that.
     *
     * @param isAllowed true if the purge does not wait for hints
     */
    public void giveUp(boolean isAllowed) {
      isRightlyGivenUp |= isAllowed;
      fate += " and given up";
    }

    private boolean mayBeUndelivered() {
      return isDestroyed || isRightlyGivenUp;
    }

    private boolean explains(int value) {
      return outcome != Outcome.REFUSED && (isDelete ? value == 0 : value == number);
    }

    @Override
    public String toString() {
      return "%d %s %s %s%s%s"
          .formatted(
              number,
              isDelete ? "delete" : "write",
              description,
              outcome,
              isDestroyed ? " and destroyed" : "",
              fate);
    }
  }

  /** Returns the key of a new row. */
  public int addRow() {
    rows.add(new ArrayList<>());
    return rows.size() - 1;
  }

  /** Adds the next operation of a row, with an unknown outcome. */
  public Operation begin(int key, boolean isDelete, String description) {
    List<Operation> row = rows.get(key);
    row.add(new Operation(key, row.size() + 1, isDelete, description));
    return row.getLast();
  }

  /** Notes that all of some operations must be applied, or none. */
  public void join(List<Operation> batch) {
    batch.forEach(each -> each.batch = batch);
  }

  /**
   * Returns the operations that a read at {@code ALL} must see if it begins now. A later check can
   * use them although clients have gone on.
   */
  public List<Operation> stored() {
    return lastOfEachRow(each -> each.outcome == Outcome.STORED);
  }

  private List<Operation> lastOfEachRow(Predicate<Operation> isDue) {
    return rows.stream()
        .flatMap(
            row -> row.reversed().stream().filter(isDue).filter(each -> !each.isDestroyed).limit(1))
        .toList();
  }

  /**
   * Returns the violations in the result of a scan.
   *
   * @param due the result of {@link #stored} before the scan
   * @param values by the keys of the rows that exist
   */
  public List<String> check(List<Operation> due, Map<Integer, Integer> values) {
    List<String> violations = new ArrayList<>();
    values.forEach((key, value) -> {
      if (rows.get(key).stream().noneMatch(each -> each.explains(value))) {
        violations.add("a refused write is applied: " + describe(key, values));
      }
    });
    for (Operation operation : due) {
      if (!isApplied(operation, values)) {
        violations.add(symptom(operation, values) + ": " + describe(operation.key, values));
      }
    }
    return violations;
  }

  /** Like {@link #check}, when no hint and no batch waits any more. */
  public List<String> checkEnd(Map<Integer, Integer> values) {
    SortedMap<Integer, String> undelivered = new TreeMap<>();
    for (Operation promised :
        lastOfEachRow(each -> each.outcome == Outcome.PROMISED && !each.mayBeUndelivered())) {
      if (!isApplied(promised, values)) {
        undelivered.put(promised.key, "a write at ANY is lost: " + describe(promised.key, values));
      }
    }
    for (List<Operation> row : rows) {
      for (Operation other : appliedBatch(row, values)) {
        if (!other.mayBeUndelivered() && !isApplied(other, values)) {
          undelivered.putIfAbsent(
              other.key,
              "half of a batch: %s; but %s"
                  .formatted(describe(row.getFirst().key, values), describe(other.key, values)));
        }
      }
    }
    List<String> violations = check(stored(), values);
    violations.addAll(undelivered.values());
    return violations;
  }

  /** Returns the batch that the state of a row proves to be applied; else nothing. */
  private List<Operation> appliedBatch(List<Operation> row, Map<Integer, Integer> values) {
    List<Operation> causes =
        row.stream().filter(each -> each.explains(values.getOrDefault(each.key, 0))).toList();
    // A row that has never been written is absent without a cause.
    boolean isCertain =
        causes.size() == 1 && (!causes.getFirst().isDelete || wasStoredBefore(causes.getFirst()));
    return isCertain ? causes.getFirst().batch : List.of();
  }

  private boolean wasStoredBefore(Operation deletion) {
    return rows.get(deletion.key).subList(0, deletion.number - 1).stream()
        .anyMatch(each -> !each.isDelete && each.outcome == Outcome.STORED && !each.isDestroyed);
  }

  /** Returns whether a row shows an operation or a later one. */
  private boolean isApplied(Operation operation, Map<Integer, Integer> values) {
    List<Operation> row = rows.get(operation.key);
    int value = values.getOrDefault(operation.key, 0);
    return row.subList(operation.number - 1, row.size()).stream()
        .anyMatch(each -> each.explains(value));
  }

  private static String symptom(Operation missed, Map<Integer, Integer> values) {
    return missed.isDelete
        ? "a deleted row is back"
        : values.containsKey(missed.key) ? "an old value is back" : "a write is lost";
  }

  private String describe(int key, Map<Integer, Integer> values) {
    return rows.get(key).stream()
        .filter(each -> each.outcome != Outcome.REFUSED)
        .map(Operation::toString)
        .collect(Collectors.joining(", ", "row " + key + " is " + values.get(key) + " after ", ""));
  }
}
