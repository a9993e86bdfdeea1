package io.quorate.cql;

import io.quorate.protocol.types.CqlType;
import io.quorate.protocol.types.CqlType.Scalar;
import io.quorate.protocol.types.ExactNumbers;
import io.quorate.protocol.types.JavaValues;
import io.quorate.protocol.types.ValueFormat;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** {@code CAST (x AS type)}: between numbers, between dates and times, and from scalars to text. */
final class Casts {
  private Casts() {}

  static boolean isPossible(CqlType from, CqlType to) {
    if (!(from instanceof Scalar source) || !(to instanceof Scalar target)) {
      return false;
    }
    return source == target
        || (target.isText() && source != Scalar.BLOB)
        || (source.isNumeric() && target.isNumeric() && target != Scalar.COUNTER)
        || (target == Scalar.TIMESTAMP && (source == Scalar.TIMEUUID || source == Scalar.DATE))
        || (target == Scalar.DATE && (source == Scalar.TIMEUUID || source == Scalar.TIMESTAMP));
  }

  static byte @Nullable [] cast(CqlType from, CqlType to, byte @Nullable [] bytes) {
    Object value = JavaValues.decode(from, bytes);
    if (value == null || from.equals(to)) {
      return bytes;
    }
    Scalar source = (Scalar) from;
    Scalar target = (Scalar) to;
    if (target.isText()) {
      String text = ValueFormat.plain(source, value);
      return JavaValues.encode(target, source == Scalar.TIMESTAMP ? text.replace(' ', 'T') : text);
    }
    if (value instanceof Number number) {
      return JavaValues.encode(target, number(number, target));
    }
    Instant instant =
        switch (value) {
          case UUID id -> Instant.ofEpochMilli(TimeUuids.millis(id));
          case LocalDate date -> date.atStartOfDay().toInstant(ZoneOffset.UTC);
          default -> (Instant) value;
        };
    return JavaValues.encode(
        target, target == Scalar.DATE ? instant.atZone(ZoneOffset.UTC).toLocalDate() : instant);
  }

  /**
   * Converts a number to the Java class of a type. Overflow is handled as in Java's conversions.
   */
  static Object number(Number number, Scalar target) {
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
      case VARINT -> integer(number);
      case DECIMAL -> decimal(number);
      default -> throw new IllegalStateException(target + " is not a numeric type");
    };
  }

  private static BigInteger integer(Number number) {
    return switch (number) {
      case BigInteger exact -> exact;
      case BigDecimal exact -> ExactNumbers.wholePart(exact);
      case Double inexact -> finite(inexact).toBigInteger();
      case Float inexact -> finite(inexact).toBigInteger();
      default -> BigInteger.valueOf(number.longValue());
    };
  }

  static BigDecimal decimal(Number number) {
    return switch (number) {
      case BigDecimal exact -> exact;
      case BigInteger exact -> new BigDecimal(exact);
      case Double inexact -> finite(inexact);
      case Float inexact -> finite(inexact);
      default -> BigDecimal.valueOf(number.longValue());
    };
  }

  private static BigDecimal finite(Number number) {
    double value = number.doubleValue();
    if (!Double.isFinite(value)) {
      throw RequestException.invalid("Cannot convert " + value + " to an exact number");
    }
    return new BigDecimal(number.toString());
  }
}
