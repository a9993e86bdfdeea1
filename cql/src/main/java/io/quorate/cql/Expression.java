package io.quorate.cql;

import io.quorate.protocol.BoundValues;
import io.quorate.protocol.types.ByteSink;
import io.quorate.protocol.types.CqlType;
import io.quorate.protocol.types.InvalidValueException;
import io.quorate.protocol.types.NormalForm;
import io.quorate.protocol.types.ValueCheck;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A term whose type was checked. Markers get their values at execution. Created when the statement
 * is planned; immutable.
 */
sealed interface Expression {

  CqlType type();

  /** Stores the value in {@code out}. */
  void evaluate(ExecutionContext context, ValueSlot out);

  /** Returns a copy of the value, or null if it is null or unset. */
  default byte @Nullable [] bytes(ExecutionContext context) {
    ValueSlot slot = new ValueSlot();
    evaluate(context, slot);
    return slot.copy();
  }

  /** A value that is known when the statement is prepared. */
  record Constant(CqlType type, @Nullable Value value) implements Expression {
    /** The encoded value, which is never modified. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Value(byte[] bytes) {}

    static Constant of(CqlType type, byte @Nullable [] bytes) {
      return new Constant(type, bytes == null ? null : new Value(bytes));
    }

    @Override
    public void evaluate(ExecutionContext context, ValueSlot out) {
      out.set(value == null ? null : value.bytes());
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

  /** A function call. Null arguments are passed on as null. */
  record Applied(Function function, List<Expression> arguments) implements Expression {
    @Override
    public CqlType type() {
      return function.result();
    }

    @Override
    public void evaluate(ExecutionContext context, ValueSlot out) {
      @Nullable Object[] values = new Object[arguments.size()];
      for (int i = 0; i < values.length; i++) {
        values[i] = arguments.get(i).bytes(context);
      }
      out.set(function.apply(context, values));
    }
  }

  /** A list, set, map, tuple, vector or user type that consists of other expressions. */
  record Composite(CqlType type, List<Expression> parts) implements Expression {
    @Override
    public void evaluate(ExecutionContext context, ValueSlot out) {
      List<byte @Nullable []> values = new ArrayList<>(parts.size());
      for (Expression part : parts) {
        byte[] value = part.bytes(context);
        boolean mayBeNull = type.kind() == CqlType.Kind.TUPLE || type.kind() == CqlType.Kind.USER;
        if (value == null && !mayBeNull) {
          throw RequestException.invalid("null is not supported inside collections");
        }
        values.add(value);
      }
      out.set(encode(type, values));
    }

    static byte[] encode(CqlType type, List<byte @Nullable []> parts) {
      ByteSink out = new ByteSink();
      switch (type.kind()) {
        case LIST, SET -> {
          out.writeInt(parts.size());
          parts.forEach(part -> write(part, out));
        }
        case MAP -> {
          out.writeInt(parts.size() / 2);
          parts.forEach(part -> write(part, out));
        }
        case TUPLE, USER -> parts.forEach(part -> write(part, out));
        case VECTOR ->
            parts.forEach(part -> {
              if (part != null) {
                out.write(part);
              }
            });
        case SCALAR -> throw new IllegalStateException("a scalar has no parts");
      }
      byte[] value = out.toByteArray();
      return NormalForm.isNormal(type, value, 0, value.length)
          ? value
          : NormalForm.of(type, value, 0, value.length);
    }

    private static void write(byte @Nullable [] part, ByteSink out) {
      if (part == null) {
        out.writeInt(-1);
      } else {
        out.writeValue(part, 0, part.length);
      }
    }
  }
}
