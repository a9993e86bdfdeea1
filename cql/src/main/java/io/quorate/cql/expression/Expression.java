package io.quorate.cql.expression;

import io.quorate.cql.functions.ScalarFunction;
import io.quorate.cql.request.ExecutionContext;
import io.quorate.cql.request.RequestException;
import io.quorate.cql.request.ValueSlot;
import io.quorate.protocol.BoundValues;
import io.quorate.protocol.types.CqlType;
import io.quorate.protocol.types.InvalidValueException;
import io.quorate.protocol.types.NormalForm;
import io.quorate.protocol.types.ValueCheck;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A term whose type was checked. Markers get their values at execution. Created when the statement
 * is planned; immutable.
 */
public sealed interface Expression {

  CqlType type();

  /** Stores the value in {@code out}. */
  void evaluate(ExecutionContext context, ValueSlot out);

  /** Returns a copy of the value, or null if it is null or unset. */
  default byte @Nullable [] bytes(ExecutionContext context) {
    ValueSlot slot = new ValueSlot();
    evaluate(context, slot);
    return slot.copy();
  }

  /**
   * Returns an expression with the same value, which refuses the request if that is missing.
   *
   * @param ifNull the error for a null value; null to accept it
   * @param ifUnset the error for an unset value; null to accept it
   */
  default Expression refusing(@Nullable String ifNull, @Nullable String ifUnset) {
    boolean passes =
        this instanceof Constant constant && (constant.value != null || ifNull == null);
    return passes ? this : new Checked(this, ifNull, ifUnset);
  }

  /** A value that is known when the statement is prepared. */
  record Constant(CqlType type, @Nullable Value value) implements Expression {
    /** The encoded value, which is never modified. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Value(byte[] bytes) {}

    public static Constant of(CqlType type, byte @Nullable [] bytes) {
      return new Constant(type, bytes == null ? null : new Value(bytes));
    }

    @Override
    public void evaluate(ExecutionContext context, ValueSlot out) {
      out.set(value == null ? null : value.bytes());
      context.work().computed(Math.max(0, out.length));
    }
  }

  /**
   * A bind marker.
   *
   * @param isNormalised whether values of the type may need to be normalized
   */
  record Bound(CqlType type, int index, String column, boolean isNormalised) implements Expression {
    Bound(CqlType type, int index, String column) {
      this(type, index, column, NormalForm.isNeededBy(type));
    }

    @Override
    public void evaluate(ExecutionContext context, ValueSlot out) {
      BoundValues values = context.values();
      int length = values.length(index);
      out.set(values.bytes(), values.offset(index), length);
      if (length >= 0) {
        try {
          ValueCheck.check(type, values.bytes(), values.offset(index), length);
          if (isNormalised
              && !NormalForm.isNormal(type, values.bytes(), values.offset(index), length)) {
            out.set(NormalForm.of(type, values.bytes(), values.offset(index), length));
          }
        } catch (InvalidValueException e) {
          throw RequestException.invalid(String.valueOf(e.getMessage()));
        }
      }
      context.work().computed(Math.max(0, Math.max(length, out.length)));
    }
  }

  /** The value of one column in an {@code INSERT JSON}. */
  record JsonColumn(CqlType type, JsonRow row, String column) implements Expression {
    @Override
    public void evaluate(ExecutionContext context, ValueSlot out) {
      Map<String, byte @Nullable []> values = context.columnsOf(row);
      if (row.keepsOmitted() && !values.containsKey(column)) {
        out.setUnset();
      } else {
        out.set(values.get(column));
      }
    }
  }

  /**
   * A function call.
   *
   * @param type the type of the receiver, which the result fits
   */
  record Applied(CqlType type, ScalarFunction function, List<Expression> arguments)
      implements Expression {
    @Override
    public void evaluate(ExecutionContext context, ValueSlot out) {
      byte[] result = values(arguments, context).passTo(function, context);
      if (result != null && !type.equals(function.result())) {
        ValueCheck.check(type, result, 0, result.length); // not every bigint is a time
      }
      out.set(result);
    }
  }

  /** A list, set, map, tuple, vector or user type that consists of other expressions. */
  record Composite(CqlType type, List<Expression> parts) implements Expression {
    @Override
    public void evaluate(ExecutionContext context, ValueSlot out) {
      out.set(values(parts, context).join(type, context));
    }
  }

  /** The result of {@link #refusing}. */
  record Checked(Expression value, @Nullable String ifNull, @Nullable String ifUnset)
      implements Expression {
    @Override
    public CqlType type() {
      return value.type();
    }

    @Override
    public void evaluate(ExecutionContext context, ValueSlot out) {
      value.evaluate(context, out);
      String error = out.isNull() ? ifNull : out.isUnset() ? ifUnset : null;
      if (error != null) {
        throw RequestException.invalid(error);
      }
    }
  }

  private static ComputedValues values(List<Expression> expressions, ExecutionContext context) {
    ComputedValues values = new ComputedValues();
    for (Expression expression : expressions) {
      values.add(expression.bytes(context));
    }
    return values;
  }
}
