package io.quorate.cql.functions;

import io.quorate.protocol.types.CqlType.Scalar;
import io.quorate.protocol.types.ExactNumbers;
import io.quorate.protocol.types.InvalidValueException;
import io.quorate.protocol.types.ValueFormat;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;

/** {@code CAST (x AS type)}: between numbers, between dates and times, and from scalars to text. */
final class Casts {
  private Casts() {}

  static List<ScalarFunction> all() {
    List<ScalarFunction> all = new ArrayList<>();
    for (Scalar from : Scalar.values()) {
      for (Scalar to : Scalar.values()) {
        if (from != to && isPossible(from, to)) {
          all.add(
              ScalarFunction.of(
                  Functions.CAST + to, List.of(from), to, of -> cast(from, to, of[0])));
        }
      }
    }
    return all;
  }

  private static boolean isPossible(Scalar from, Scalar to) {
    return switch (to) {
      case TEXT, ASCII -> from != Scalar.BLOB && from != Scalar.DURATION && from != Scalar.TEXT;
      case TIMESTAMP -> from == Scalar.TIMEUUID || from == Scalar.DATE;
      case DATE -> from == Scalar.TIMEUUID || from == Scalar.TIMESTAMP;
      default -> from.isNumeric() && to.isNumeric() && to != Scalar.COUNTER;
    };
  }

  private static Object cast(Scalar from, Scalar to, Object value) {
    if (to.isText()) {
      String text = ValueFormat.plain(from, value);
      return from == Scalar.TIMESTAMP ? text.replace(' ', 'T') : text;
    }
    return value instanceof Number number
        ? number(number, to)
        : TimeFunctions.at(to, TimeFunctions.millis(value));
  }

  /** Converts a number to the Java class of a type. Overflow is handled as in Java. */
  static Number number(Number number, Scalar target) {
    if (number instanceof BigDecimal exact && target != Scalar.DECIMAL) {
      ExactNumbers.checked(exact);
    }
    return switch (target) {
      case TINYINT -> number.byteValue();
      case SMALLINT -> number.shortValue();
      case INT -> number.intValue();
      case BIGINT, COUNTER -> number.longValue();
      case FLOAT -> number.floatValue();
      case DOUBLE -> number.doubleValue();
      case VARINT ->
          number instanceof BigInteger exact ? exact : ExactNumbers.wholePart(decimal(number));
      case DECIMAL -> decimal(number);
      default -> throw new IllegalStateException(target + " is not a numeric type");
    };
  }

  static BigDecimal decimal(Number number) {
    return switch (number) {
      case BigDecimal exact -> exact;
      case BigInteger exact -> new BigDecimal(exact);
      case Double _, Float _ -> {
        if (!Double.isFinite(number.doubleValue())) {
          throw new InvalidValueException("Cannot convert " + number + " to an exact number");
        }
        yield new BigDecimal(number.toString());
      }
      default -> BigDecimal.valueOf(number.longValue());
    };
  }
}
