package io.quorate.cql.expression;

import io.quorate.cql.functions.Accumulator;
import io.quorate.cql.functions.MergeableAccumulator;
import io.quorate.cql.request.ExecutionContext;
import io.quorate.sstable.row.MalformedException;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * An aggregate of a selection. Immutable; {@link #begin} returns the state for one execution.
 *
 * @param name of the function
 * @param argument null for {@code count(*)}
 */
public record Aggregate(
    String name, Supplier<Accumulator> accumulator, @Nullable ColumnValue argument) {

  /** The estimated size of a state without the value that it keeps. */
  private static final int STATE_BYTES = 64;

  /** Returns the value of the first row. A column that is selected beside aggregates uses this. */
  static Aggregate first(ColumnValue value) {
    return new Aggregate("first", First::new, value);
  }

  /** Adds a row to the aggregates. Returns the estimated size of all their states. */
  public static long add(List<State> states, RowBuffer row) {
    long bytes = 0;
    for (State state : states) {
      state.add(row);
      bytes += STATE_BYTES + state.largestBytes;
    }
    row.context().work().examined(states.size());
    return bytes;
  }

  /**
   * Adds the rows that a replica has aggregated. Returns the estimated size of all states.
   *
   * @param others the {@link MergeableAccumulator#state} of each aggregate
   * @throws MalformedException if these do not fit the aggregates
   */
  public static long merge(List<State> states, List<byte[]> others) {
    if (others.size() != states.size()) {
      throw new MalformedException(others.size() + " aggregates instead of " + states.size());
    }
    long bytes = 0;
    for (int i = 0; i < states.size(); i++) {
      State state = states.get(i);
      if (!(state.accumulator instanceof MergeableAccumulator accumulator)) {
        throw new MalformedException("an aggregate that replicas do not compute");
      }
      accumulator.merge(others.get(i));
      state.largestBytes = Math.max(state.largestBytes, others.get(i).length);
      bytes += STATE_BYTES + state.largestBytes;
    }
    return bytes;
  }

  /** Returns a row with the results, from which the columns are computed. */
  public static RowBuffer results(List<State> states, ExecutionContext context) {
    RowBuffer results = new RowBuffer(states.size(), context);
    for (int slot = 0; slot < states.size(); slot++) {
      results.set(slot, states.get(slot).accumulator.result());
    }
    return results;
  }

  State begin() {
    return new State(accumulator.get(), argument);
  }

  /** The accumulated state of one execution, which owns it. */
  public static final class State {
    private final Accumulator accumulator;
    private final @Nullable ColumnValue argument;

    /** The size of the largest argument, which the accumulator may have kept. */
    private int largestBytes;

    private State(Accumulator accumulator, @Nullable ColumnValue argument) {
      this.accumulator = accumulator;
      this.argument = argument;
    }

    private void add(RowBuffer row) {
      byte[] value = argument == null ? null : argument.bytes(row);
      if (argument != null) {
        row.work().expects(argument.type(), value);
      }
      largestBytes = Math.max(largestBytes, value == null ? 0 : value.length);
      accumulator.add(value);
    }
  }

  private static final class First implements Accumulator {
    private boolean hasValue;
    private byte @Nullable [] first;

    @Override
    public void add(byte @Nullable [] value) {
      first = hasValue ? first : value;
      hasValue = true;
    }

    @Override
    public byte @Nullable [] result() {
      return first;
    }
  }
}
