package io.quorate.cql.functions;

import io.quorate.protocol.types.CqlType;
import io.quorate.protocol.types.CqlType.Scalar;
import io.quorate.protocol.types.CqlType.VectorType;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;

/** The degree to which a value fits a type. The constants are in ascending order. */
public enum Match {
  NONE,
  /** The value can be used without conversion, but has or prefers another type. */
  WEAK,
  EXACT;

  /** Returns the match of two values together. */
  public Match and(Match other) {
    return compareTo(other) < 0 ? this : other;
  }

  /** Returns how the values of a type fit another type. Both may be frozen or not. */
  public static Match of(CqlType given, CqlType wanted) {
    if (given instanceof Scalar from && wanted instanceof Scalar to) {
      return from == to ? EXACT : isReadableAs(from, to) ? WEAK : NONE;
    }
    if (wanted == Scalar.BLOB) {
      return WEAK;
    }
    return given.freeze().equals(wanted.freeze()) ? EXACT : isAlike(given, wanted) ? WEAK : NONE;
  }

  private static boolean isReadableAs(Scalar given, Scalar wanted) {
    return switch (wanted) {
      case BLOB -> true;
      case TEXT -> given == Scalar.ASCII;
      case UUID -> given == Scalar.TIMEUUID;
      case BIGINT -> given == Scalar.TIMESTAMP;
      case TIMESTAMP, TIME -> given == Scalar.BIGINT;
      case DATE -> given == Scalar.INT;
      case VARINT -> given == Scalar.INT || given == Scalar.BIGINT || given == Scalar.TIMESTAMP;
      default -> false;
    };
  }

  /** Returns whether two types have the same structure, and parts that are sorted alike. */
  private static boolean isAlike(CqlType given, CqlType wanted) {
    if (given instanceof Scalar || given instanceof VectorType) {
      return given.equals(wanted) || (given == Scalar.ASCII && wanted == Scalar.TEXT);
    }
    List<CqlType> parts = given.parts();
    return given.kind() == wanted.kind()
        && parts.size() == wanted.parts().size()
        && IntStream.range(0, parts.size())
            .allMatch(i -> isAlike(parts.get(i), wanted.parts().get(i)));
  }
}
