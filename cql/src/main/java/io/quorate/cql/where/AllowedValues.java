package io.quorate.cql.where;

import io.quorate.cql.expression.Expression;
import io.quorate.cql.request.ExecutionContext;
import io.quorate.cql.request.RequestException;
import io.quorate.cql.request.ValueSlot;
import io.quorate.protocol.types.CqlType;
import io.quorate.protocol.types.ElementCursor;
import io.quorate.protocol.types.InvalidValueException;
import java.util.ArrayList;
import java.util.List;

/** The values that a condition with {@code =} or {@code IN} allows. Immutable. */
public sealed interface AllowedValues {

  /** Evaluates the values. None of them is null or unset. */
  List<byte[]> evaluate(ExecutionContext context);

  /**
   * Returns the same values as constants. Functions such as {@code now()} would have another value
   * at the next evaluation.
   */
  AllowedValues evaluated(ExecutionContext context);

  /** Returns whether the statement allows a single value, as in {@code IN (5)}. */
  default boolean isOne() {
    return this instanceof One || (this instanceof Many many && many.values().size() == 1);
  }

  /** Returns whether each evaluation may give other values. */
  default boolean isVolatile() {
    return switch (this) {
      case One one -> one.expression.isVolatile();
      case Many many -> many.values.stream().anyMatch(One::isVolatile);
      case Listed listed -> listed.list.isVolatile();
    };
  }

  /** {@code = value}, or one value of an {@code IN}. */
  record One(String column, Expression expression) implements AllowedValues {
    @Override
    public List<byte[]> evaluate(ExecutionContext context) {
      return List.of(value(context));
    }

    @Override
    public One evaluated(ExecutionContext context) {
      return constant(column, expression.type(), value(context));
    }

    private static One constant(String column, CqlType type, byte[] value) {
      return new One(column, Expression.Constant.of(type, value));
    }

    byte[] value(ExecutionContext context) {
      ValueSlot slot = new ValueSlot();
      expression.evaluate(context, slot);
      byte[] value = present(slot, column).copy();
      return value == null ? new byte[0] : value;
    }

    public static ValueSlot present(ValueSlot slot, String column) {
      if (slot.isUnset()) {
        throw RequestException.invalid("Invalid unset value for column " + column);
      }
      if (slot.isNull()) {
        throw RequestException.invalid("Invalid null value in condition for column " + column);
      }
      return slot;
    }
  }

  /** {@code IN (value, ...)}. */
  record Many(List<One> values) implements AllowedValues {
    @Override
    public List<byte[]> evaluate(ExecutionContext context) {
      return values.stream().map(one -> one.value(context)).toList();
    }

    @Override
    public Many evaluated(ExecutionContext context) {
      return new Many(values.stream().map(one -> one.evaluated(context)).toList());
    }
  }

  /** {@code IN ?}, where the marker's value is a list. */
  record Listed(String column, CqlType element, Expression list) implements AllowedValues {
    @Override
    public Many evaluated(ExecutionContext context) {
      return new Many(
          evaluate(context).stream().map(value -> One.constant(column, element, value)).toList());
    }

    @Override
    public List<byte[]> evaluate(ExecutionContext context) {
      ValueSlot slot = new ValueSlot();
      list.evaluate(context, slot);
      if (slot.isNull()) {
        throw RequestException.invalid("Invalid null value for column " + column);
      }
      One.present(slot, column);
      List<byte[]> values = new ArrayList<>();
      try {
        ElementCursor cursor = ElementCursor.ofCollection(slot.bytes, slot.offset, slot.length, 1);
        while (cursor.next()) {
          byte[] value = cursor.copy();
          if (value == null) {
            throw RequestException.invalid("Invalid null value in condition for column " + column);
          }
          values.add(value);
        }
      } catch (InvalidValueException e) {
        throw RequestException.invalid(String.valueOf(e.getMessage()));
      }
      return values;
    }
  }
}
