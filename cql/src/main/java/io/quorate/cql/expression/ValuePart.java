package io.quorate.cql.expression;

import io.quorate.cql.request.ExecutionContext;
import io.quorate.protocol.types.ByteComparable;
import io.quorate.protocol.types.CqlType;
import io.quorate.protocol.types.CqlType.MapType;
import io.quorate.protocol.types.Parts;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A selected field, element or slice of a value. Immutable. */
sealed interface ValuePart extends ColumnValue {
  /** The value of which this is a part. */
  ColumnValue of();

  /**
   * Returns the entries or fields of the whole value that this part has.
   *
   * @param parts the {@link Parts} of the whole value
   */
  Span span(List<byte @Nullable []> parts, ExecutionContext context);

  /** The positions from {@code start} up to, but not including, {@code end}. */
  record Span(int start, int end) {
    boolean isEmpty() {
      return start >= end;
    }
  }

  @Override
  default byte @Nullable [] bytes(RowBuffer row) {
    CqlType type = of().type();
    byte[] whole = of().bytes(row);
    if (whole == null) {
      return null;
    }
    row.work().expects(whole.length);
    row.context().work().examined(whole.length);
    List<byte @Nullable []> parts = Parts.split(type, whole);
    Span span = span(parts, row.context());
    int width = type instanceof MapType ? 2 : 1;
    if (this instanceof Range && (type.isFrozen() || !span.isEmpty())) {
      return Parts.join(type, parts.subList(span.start() * width, span.end() * width));
    }
    return span.isEmpty() ? null : parts.get(span.end() * width - 1);
  }

  /** {@code u.field}. */
  record Field(ColumnValue of, int index) implements ValuePart {
    @Override
    public CqlType type() {
      return of.type().parts().get(index);
    }

    @Override
    public Span span(List<byte @Nullable []> parts, ExecutionContext context) {
      boolean isPresent = index < parts.size() && parts.get(index) != null;
      return new Span(index, isPresent ? index + 1 : index);
    }
  }

  /** {@code m[key]}: the value for a key of a map, or an element of a set. */
  record Element(ColumnValue of, Expression key) implements ValuePart {
    @Override
    public CqlType type() {
      return of.type().parts().getLast();
    }

    @Override
    public Span span(List<byte @Nullable []> parts, ExecutionContext context) {
      byte[] wanted = key.bytes(context);
      return between(of.type(), parts, wanted, wanted);
    }
  }

  /** {@code m[from..to]}, including both ends. An end that is null or unset is open. */
  record Range(ColumnValue of, @Nullable Expression from, @Nullable Expression to)
      implements ValuePart {
    @Override
    public CqlType type() {
      return of.type();
    }

    @Override
    public Span span(List<byte @Nullable []> parts, ExecutionContext context) {
      return between(
          of.type(),
          parts,
          from == null ? null : from.bytes(context),
          to == null ? null : to.bytes(context));
    }
  }

  /** Returns the entries of a set or map from one key to another, inclusive. */
  static Span between(
      CqlType type, List<byte @Nullable []> parts, byte @Nullable [] from, byte @Nullable [] to) {
    int start = from == null ? 0 : countBelow(type, parts, from, false);
    int end = to == null ? parts.size() / type.parts().size() : countBelow(type, parts, to, true);
    return new Span(start, Math.max(start, end));
  }

  /** Returns the number of keys of a set or map that are less than a key, or also equal to it. */
  private static int countBelow(
      CqlType type, List<byte @Nullable []> parts, byte[] key, boolean countsEqual) {
    int width = type.parts().size();
    int low = 0;
    int high = parts.size() / width;
    while (low < high) {
      int middle = (low + high) >>> 1;
      byte[] other = parts.get(middle * width);
      int order = other == null ? -1 : ByteComparable.compare(type.parts().getFirst(), other, key);
      if (order < 0 || (order == 0 && countsEqual)) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }
}
