package io.quorate.cql.expression;

import io.quorate.cql.parser.Term;
import io.quorate.protocol.types.BigEndian;
import io.quorate.protocol.types.CqlType;
import io.quorate.protocol.types.CqlType.ListType;
import io.quorate.protocol.types.CqlType.Scalar;
import io.quorate.protocol.types.Parts;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The value of {@code writetime}, {@code maxwritetime} or {@code ttl}. A collection or user type
 * that is not frozen has a cell for each element or field, so it has a list of times. Immutable.
 *
 * @param slot the slot of the column
 * @param of the stored column, or a {@link ValuePart} of it
 */
record CellTime(Term.CellTime.Kind kind, int slot, ColumnValue of) implements ColumnValue {

  /**
   * The times of one cell.
   *
   * @param expiresAtSeconds 0 if it does not expire
   */
  record Cell(long timestampMicros, long expiresAtSeconds) {}

  /** Returns the type of the result for a value of a type. */
  static CqlType type(Term.CellTime.Kind kind, CqlType value) {
    CqlType each = kind == Term.CellTime.Kind.TTL ? Scalar.INT : Scalar.BIGINT;
    boolean isList = value.isMultiCell() && kind != Term.CellTime.Kind.MAXWRITETIME;
    return isList ? new ListType(each, false) : each;
  }

  @Override
  public CqlType type() {
    return type(kind, of.type());
  }

  @Override
  public byte @Nullable [] bytes(RowBuffer row) {
    List<@Nullable Cell> cells = cells(of, row);
    if (cells.isEmpty()) {
      return null;
    }
    row.context().work().computed((long) cells.size() * Long.BYTES);
    CqlType type = type();
    if (type instanceof ListType) {
      List<byte @Nullable []> times = new ArrayList<>();
      cells.forEach(cell -> times.add(time(cell, row)));
      return Parts.join(type, times);
    }
    Cell latest = null;
    for (Cell cell : cells) {
      if (cell != null && (latest == null || cell.timestampMicros > latest.timestampMicros)) {
        latest = cell;
      }
    }
    return time(latest, row);
  }

  /** Returns the cells in which a value is stored. A missing field has null. */
  private List<@Nullable Cell> cells(ColumnValue value, RowBuffer row) {
    if (!(value instanceof ValuePart part)) {
      if (row.isNull(slot)) {
        return Collections.emptyList();
      }
      return value.type().isMultiCell()
          ? row.cells(slot)
          : Collections.singletonList(
              new Cell(row.timestampsMicros[slot], row.expiresAtSeconds[slot]));
    }
    byte[] whole = part.of().bytes(row);
    ValuePart.Span span =
        whole == null ? null : part.span(Parts.split(part.of().type(), whole), row.context());
    if (span == null || span.isEmpty()) {
      return Collections.emptyList();
    }
    List<@Nullable Cell> cells = cells(part.of(), row);
    if (!part.of().type().isMultiCell()) {
      return cells;
    }
    // A virtual table has no cells, and a key such as uuid() is another one at each evaluation.
    return span.end() > cells.size()
        ? Collections.emptyList()
        : cells.subList(span.start(), span.end());
  }

  private byte @Nullable [] time(@Nullable Cell cell, RowBuffer row) {
    if (cell == null) {
      return null;
    }
    if (kind != Term.CellTime.Kind.TTL) {
      return BigEndian.ofLong(cell.timestampMicros);
    }
    return cell.expiresAtSeconds == 0
        ? null
        : BigEndian.ofInt((int) (cell.expiresAtSeconds - row.nowSeconds));
  }
}
