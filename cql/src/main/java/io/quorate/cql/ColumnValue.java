package io.quorate.cql;

import io.quorate.coordinator.metadata.TableMetadata;
import io.quorate.coordinator.roles.Permission;
import io.quorate.protocol.types.BigEndian;
import io.quorate.protocol.types.ByteComparable;
import io.quorate.protocol.types.ByteSink;
import io.quorate.protocol.types.CqlType;
import io.quorate.protocol.types.CqlType.MapType;
import io.quorate.protocol.types.CqlType.Scalar;
import io.quorate.protocol.types.ElementCursor;
import io.quorate.protocol.types.JavaValues;
import io.quorate.protocol.types.ValueFormat;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The value of a selector for a row. Created when the statement is planned; immutable. */
sealed interface ColumnValue {

  CqlType type();

  byte @Nullable [] bytes(RowBuffer row);

  /** Appends the value in the format of a result. */
  default void write(RowBuffer row, ByteSink out) {
    byte[] value = bytes(row);
    if (value == null) {
      out.writeInt(-1);
    } else {
      out.writeValue(value, 0, value.length);
    }
  }

  /** A column without a function. It is copied directly from the fragment to the result. */
  record Plain(CqlType type, int slot) implements ColumnValue {
    @Override
    public byte @Nullable [] bytes(RowBuffer row) {
      return row.copy(slot);
    }

    @Override
    public void write(RowBuffer row, ByteSink out) {
      row.write(slot, out);
    }
  }

  record Timestamp(int slot) implements ColumnValue {
    @Override
    public CqlType type() {
      return Scalar.BIGINT;
    }

    @Override
    public byte @Nullable [] bytes(RowBuffer row) {
      return row.isNull(slot) ? null : BigEndian.ofLong(row.timestampsMicros[slot]);
    }
  }

  /** The remaining time to live in seconds. */
  record TimeToLive(int slot) implements ColumnValue {
    @Override
    public CqlType type() {
      return Scalar.INT;
    }

    @Override
    public byte @Nullable [] bytes(RowBuffer row) {
      long expiresAt = row.expiresAtSeconds[slot];
      return row.isNull(slot) || expiresAt == 0
          ? null
          : BigEndian.ofInt((int) (expiresAt - row.nowSeconds));
    }
  }

  record Token() implements ColumnValue {
    @Override
    public CqlType type() {
      return Scalar.BIGINT;
    }

    @Override
    public byte[] bytes(RowBuffer row) {
      return BigEndian.ofLong(row.token);
    }
  }

  /** A constant, equal for all rows. */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  record Fixed(CqlType type, byte @Nullable [] value) implements ColumnValue {
    @Override
    public byte @Nullable [] bytes(RowBuffer row) {
      return value;
    }
  }

  record Applied(Function function, List<ColumnValue> arguments) implements ColumnValue {
    @Override
    public CqlType type() {
      return function.result();
    }

    @Override
    public byte @Nullable [] bytes(RowBuffer row) {
      @Nullable Object[] values = new Object[arguments.size()];
      for (int i = 0; i < values.length; i++) {
        values[i] = arguments.get(i).bytes(row);
      }
      return function.apply(row.context(), values);
    }
  }

  /** A value of a table with masks, which depends on the permission {@code UNMASK}. */
  record Masked(TableMetadata table, ColumnValue clear, ColumnValue masked) implements ColumnValue {
    @Override
    public CqlType type() {
      return clear.type();
    }

    @Override
    public byte @Nullable [] bytes(RowBuffer row) {
      boolean isClear = Authorization.has(row.context().access(), Permission.UNMASK, table);
      return (isClear ? clear : masked).bytes(row);
    }
  }

  record Cast(CqlType type, ColumnValue of) implements ColumnValue {
    @Override
    public byte @Nullable [] bytes(RowBuffer row) {
      return Casts.cast(of.type(), type, of.bytes(row));
    }
  }

  /** A field of a user type. */
  record Field(CqlType type, ColumnValue of, int index) implements ColumnValue {
    @Override
    public byte @Nullable [] bytes(RowBuffer row) {
      byte[] value = of.bytes(row);
      if (value == null) {
        return null;
      }
      ElementCursor cursor = ElementCursor.ofTuple(value, 0, value.length);
      for (int i = 0; cursor.next(); i++) {
        if (i == index) {
          return element(cursor);
        }
      }
      return null;
    }
  }

  /** The value for a key of a map. */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  record Entry(MapType map, ColumnValue of, byte[] key) implements ColumnValue {
    @Override
    public CqlType type() {
      return map.value();
    }

    @Override
    public byte @Nullable [] bytes(RowBuffer row) {
      byte[] value = of.bytes(row);
      if (value == null) {
        return null;
      }
      ElementCursor cursor = ElementCursor.ofCollection(value, 0, value.length, 2);
      while (cursor.next()) {
        byte[] candidate = element(cursor);
        cursor.next();
        if (candidate != null && ByteComparable.compare(map.key(), candidate, key) == 0) {
          return element(cursor);
        }
      }
      return null;
    }
  }

  /** All columns as a JSON object. */
  record Json(List<String> names, List<ColumnValue> columns) implements ColumnValue {
    @Override
    public CqlType type() {
      return Scalar.TEXT;
    }

    @Override
    public byte[] bytes(RowBuffer row) {
      StringBuilder out = new StringBuilder("{");
      for (int i = 0; i < columns.size(); i++) {
        out.append(i == 0 ? "" : ", ");
        ValueFormat.quoteName(names.get(i), out);
        out.append(": ");
        ColumnValue column = columns.get(i);
        out.append(ValueFormat.toJson(column.type(), column.bytes(row)));
      }
      return JavaValues.encode(Scalar.TEXT, out.append('}').toString());
    }
  }

  private static byte @Nullable [] element(ElementCursor cursor) {
    return cursor.isNull()
        ? null
        : Arrays.copyOfRange(cursor.bytes(), cursor.offset(), cursor.offset() + cursor.length());
  }
}
