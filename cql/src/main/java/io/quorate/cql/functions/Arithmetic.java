package io.quorate.cql.functions;

import io.quorate.protocol.types.CqlDuration;
import io.quorate.protocol.types.CqlType;
import io.quorate.protocol.types.CqlType.Scalar;
import io.quorate.protocol.types.ExactNumbers;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.MathContext;
import java.math.RoundingMode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The operators. Each is a function with a name such as {@code _add}. The result of two numbers has
 * the larger of their sizes, and a fraction if one of them has: {@code bigint + float} is a double.
 * Integers of a fixed size overflow as in Java.
 */
public final class Arithmetic {
  private Arithmetic() {}

  /** The name of the function for {@code -x}. */
  public static final String NEGATION = "_negate";

  static final List<Scalar> NUMBERS = Stream.of(Scalar.values()).filter(Scalar::isNumeric).toList();

  private static final MathContext PRECISION = new MathContext(ExactNumbers.MAX_DIGITS);

  /** A quotient has at least this number of significant digits, and of digits after the point. */
  private static final int QUOTIENT_DIGITS = 32;

  private static final int MAX_QUOTIENT_SCALE = 1_000;

  private enum Operator {
    ADD("+", "_add"),
    SUBTRACT("-", "_substract"), // Cassandra's spelling, which the names of markers show
    MULTIPLY("*", "_multiply"),
    DIVIDE("/", "_divide"),
    MODULO("%", "_modulo");

    final String symbol;
    final String function;

    Operator(String symbol, String function) {
      this.symbol = symbol;
      this.function = function;
    }
  }

  private static final Map<String, String> SYMBOLS =
      Stream.of(Operator.values())
          .collect(Collectors.toMap(each -> each.function, each -> each.symbol));

  /** Returns the name of the function for an operator with two operands. */
  public static String function(String symbol) {
    return Stream.of(Operator.values())
        .filter(each -> each.symbol.equals(symbol))
        .findAny()
        .orElseThrow()
        .function;
  }

  /** Returns the operator with two operands that a function stands for, or null. */
  public static @Nullable String symbol(String function) {
    return SYMBOLS.get(function);
  }

  /** Returns the type of the values that are usually added to a value of a type. */
  public static CqlType operandType(CqlType type) {
    return type == Scalar.TIMESTAMP || type == Scalar.DATE ? Scalar.DURATION : type;
  }

  static List<ScalarFunction> all() {
    List<ScalarFunction> all = new ArrayList<>();
    for (Scalar left : NUMBERS) {
      all.add(ScalarFunction.of(NEGATION, List.of(left), left, of -> negate((Number) of[0])));
      for (Scalar right : NUMBERS) {
        Scalar result = resultType(left, right);
        for (Operator operator : Operator.values()) {
          all.add(
              ScalarFunction.of(
                  operator.function,
                  List.of(left, right),
                  result,
                  of -> apply(operator, result, (Number) of[0], (Number) of[1])));
        }
      }
    }
    for (Scalar type : List.of(Scalar.TIMESTAMP, Scalar.DATE)) {
      all.add(shift(Operator.ADD, type, 1));
      all.add(shift(Operator.SUBTRACT, type, -1));
    }
    for (Scalar left : List.of(Scalar.TEXT, Scalar.ASCII)) {
      for (Scalar right : List.of(Scalar.TEXT, Scalar.ASCII)) {
        all.add(
            ScalarFunction.of(
                Operator.ADD.function,
                List.of(left, right),
                left == right ? left : Scalar.TEXT,
                of -> (String) of[0] + of[1]));
      }
    }
    return all;
  }

  /** Returns the type of the result of an operator for two numbers. */
  public static Scalar resultType(Scalar left, Scalar right) {
    boolean isInteger = left.isInteger() && right.isInteger();
    return switch (Math.max(sizeBytes(left), sizeBytes(right))) {
      case 1 -> Scalar.TINYINT;
      case 2 -> Scalar.SMALLINT;
      case 4 -> isInteger ? Scalar.INT : Scalar.FLOAT;
      case 8 -> isInteger ? Scalar.BIGINT : Scalar.DOUBLE;
      default -> isInteger ? Scalar.VARINT : Scalar.DECIMAL;
    };
  }

  private static int sizeBytes(Scalar type) {
    int size = type.fixedLengthBytes();
    return size == CqlType.VARIABLE_LENGTH ? Integer.MAX_VALUE : size;
  }

  private static ScalarFunction shift(Operator operator, Scalar type, int sign) {
    return ScalarFunction.of(
        operator.function,
        List.of(type, Scalar.DURATION),
        type,
        of -> TimeFunctions.shifted(type, of[0], (CqlDuration) of[1], sign));
  }

  static Number negate(Number number) {
    return switch (number) {
      case Byte value -> Byte.valueOf((byte) -value);
      case Short value -> Short.valueOf((short) -value);
      case Integer value -> Integer.valueOf(-value);
      case Long value -> Long.valueOf(-value);
      case Float value -> Float.valueOf(-value);
      case Double value -> Double.valueOf(-value);
      case BigInteger value -> value.negate();
      default -> ((BigDecimal) number).negate();
    };
  }

  private static Number apply(Operator operator, Scalar type, Number left, Number right) {
    // A double has so many more digits than a float that rounding twice changes nothing.
    return switch (type) {
      case FLOAT -> Casts.number(ofDoubles(operator, left.floatValue(), right.floatValue()), type);
      case DOUBLE -> Double.valueOf(ofDoubles(operator, left.doubleValue(), right.doubleValue()));
      case DECIMAL -> ofDecimals(operator, decimal(left), decimal(right));
      case VARINT -> ExactNumbers.checked(ofVarints(operator, varint(left), varint(right)));
      default -> Casts.number(ofLongs(operator, left.longValue(), right.longValue()), type);
    };
  }

  private static long ofLongs(Operator operator, long left, long right) {
    if (right == 0 && (operator == Operator.DIVIDE || operator == Operator.MODULO)) {
      throw new ArithmeticException("/ by zero"); // compiled code would omit the message
    }
    return switch (operator) {
      case ADD -> left + right;
      case SUBTRACT -> left - right;
      case MULTIPLY -> left * right;
      case DIVIDE -> left / right;
      case MODULO -> left % right;
    };
  }

  private static double ofDoubles(Operator operator, double left, double right) {
    return switch (operator) {
      case ADD -> left + right;
      case SUBTRACT -> left - right;
      case MULTIPLY -> left * right;
      case DIVIDE -> left / right;
      case MODULO -> left % right;
    };
  }

  private static BigInteger ofVarints(Operator operator, BigInteger left, BigInteger right) {
    return switch (operator) {
      case ADD -> left.add(right);
      case SUBTRACT -> left.subtract(right);
      case MULTIPLY -> left.multiply(right);
      case DIVIDE -> left.divide(right);
      case MODULO -> left.remainder(right);
    };
  }

  private static BigDecimal ofDecimals(Operator operator, BigDecimal left, BigDecimal right) {
    if (operator == Operator.DIVIDE || operator == Operator.MODULO) {
      ExactNumbers.checkDigits(Math.abs((long) left.scale() - right.scale()));
    }
    return switch (operator) {
      case ADD -> left.add(right, PRECISION);
      case SUBTRACT -> left.subtract(right, PRECISION);
      case MULTIPLY -> left.multiply(right, PRECISION);
      case DIVIDE -> quotient(left, right);
      case MODULO -> left.remainder(right);
    };
  }

  private static BigDecimal quotient(BigDecimal left, BigDecimal right) {
    int magnitude = left.precision() - right.precision() - (left.scale() - right.scale());
    int scale =
        Math.max(QUOTIENT_DIGITS - Math.min(0, magnitude), Math.max(left.scale(), right.scale()));
    return left.divide(right, Math.min(scale, MAX_QUOTIENT_SCALE), RoundingMode.HALF_UP)
        .stripTrailingZeros();
  }

  private static BigInteger varint(Number number) {
    return number instanceof BigInteger exact
        ? ExactNumbers.checked(exact)
        : BigInteger.valueOf(number.longValue());
  }

  /**
   * Converts an operand. Cassandra does this by way of a double, so that 1 becomes 1.0. The same
   * happens here, unless a bigint would lose digits.
   */
  private static BigDecimal decimal(Number number) {
    boolean isLarge = number instanceof Long value && (value > 1L << 53 || value < -(1L << 53));
    if (isLarge || number instanceof BigDecimal || number instanceof BigInteger) {
      return ExactNumbers.checked(Casts.decimal(number));
    }
    double value = number.doubleValue();
    if (!Double.isFinite(value)) {
      throw new ArithmeticException(
          (Double.isNaN(value) ? "A NaN" : "An infinite number")
              + " cannot be converted into a decimal");
    }
    return BigDecimal.valueOf(value);
  }
}
