package io.quorate.cql.expression;

import io.quorate.cql.functions.Accumulator;
import io.quorate.cql.request.ExecutionContext;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * An aggregate of a selection. Immutable; {@link #begin} returns the state for one execution.
 *
 * @param argument null for {@code count(*)}
 */
public record Aggregate(Supplier<Accumulator> accumulator, @Nullable ColumnValue argument) {

  /** Returns the value of the first row. A column that is selected beside aggregates uses this. */
  static Aggregate first(ColumnValue value) {
    return new Aggregate(First::new, value);
  }

  /** Returns a row with the results, from which the columns are computed. */
  public static RowBuffer results(List<State> states, ExecutionContext context) {
    RowBuffer results = new RowBuffer(states.size(), context);
    for (int slot = 0; slot < states.size(); slot++) {
      results.set(slot, states.get(slot).accumulator().result());
    }
    return results;
  }

  State begin() {
    return new State(accumulator.get(), argument);
  }

  /** The accumulated state of one execution, which owns it. */
  public record State(Accumulator accumulator, @Nullable ColumnValue argument) {
    public void add(RowBuffer row) {
      accumulator.add(argument == null ? null : argument.bytes(row));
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
