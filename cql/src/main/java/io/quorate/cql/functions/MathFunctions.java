package io.quorate.cql.functions;

import ch.obermuhlner.math.big.BigDecimalMath;
import io.quorate.protocol.types.CqlType.Scalar;
import io.quorate.protocol.types.ExactNumbers;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.MathContext;
import java.math.RoundingMode;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.DoubleUnaryOperator;
import java.util.function.UnaryOperator;

/**
 * The functions {@code abs}, {@code round}, {@code exp}, {@code log} and {@code log10}. The result
 * has the type of the argument, so {@code log(10)} is 2.
 */
final class MathFunctions {
  private MathFunctions() {}

  private static final int MIN_DIGITS = 32;

  /** The cost of a series grows with more than the square of its digits. */
  private static final int MAX_DIGITS = 100;

  private static final int MAX_SCALE = 200;

  /** The power of e for this exponent has about {@link ExactNumbers#MAX_DIGITS} digits. */
  private static final BigDecimal MAX_EXPONENT = BigDecimal.valueOf(23_000);

  /** A function on decimals, whose result has a given precision. */
  private interface Series extends BiFunction<BigDecimal, MathContext, BigDecimal> {}

  static List<ScalarFunction> all() {
    List<ScalarFunction> all = new ArrayList<>();
    for (Scalar type : Arithmetic.NUMBERS) {
      all.add(function("abs", type, MathFunctions::abs));
      all.add(function("round", type, MathFunctions::round));
      all.add(series("exp", type, Math::exp, MathFunctions::exp));
      all.add(series("log", type, Math::log, ofPositive("Natural log", BigDecimalMath::log)));
      all.add(series("log10", type, Math::log10, ofPositive("Log10", BigDecimalMath::log10)));
    }
    return all;
  }

  private static ScalarFunction function(String name, Scalar type, UnaryOperator<Number> body) {
    return ScalarFunction.of(
        name, List.of(type), type, of -> Casts.number(body.apply((Number) of[0]), type));
  }

  private static Number abs(Number number) {
    return switch (number) {
      case BigDecimal value -> value.abs();
      case BigInteger value -> value.abs();
      case Float _, Double _ -> Double.valueOf(Math.abs(number.doubleValue()));
      default -> number.longValue() < 0 ? Arithmetic.negate(number) : number;
    };
  }

  private static Number round(Number number) {
    if (number instanceof BigDecimal value) {
      ExactNumbers.checkDigits(Math.abs((long) value.scale()));
      return ExactNumbers.checked(value).setScale(0, RoundingMode.HALF_UP);
    }
    // Larger numbers have no fraction, and may not fit into a long.
    boolean mayHaveFraction =
        (number instanceof Float || number instanceof Double)
            && !(Math.abs(number.doubleValue()) >= 0x1p52);
    return mayHaveFraction ? Long.valueOf(Math.round(number.doubleValue())) : number;
  }

  private static ScalarFunction series(
      String name, Scalar type, DoubleUnaryOperator inexact, Series exact) {
    if (type != Scalar.DECIMAL && type != Scalar.VARINT) {
      return function(name, type, number -> inexact.applyAsDouble(number.doubleValue()));
    }
    return function(
            name,
            type,
            number -> {
              BigDecimal value = ExactNumbers.checked(Casts.decimal(number));
              if (value.precision() > MAX_DIGITS || Math.abs((long) value.scale()) > MAX_SCALE) {
                throw new ArithmeticException(
                    "The argument may have at most %d digits, and a scale of at most %d"
                        .formatted(MAX_DIGITS, MAX_SCALE));
              }
              int digits = Math.max(MIN_DIGITS, value.precision());
              return exact.apply(value, new MathContext(digits, RoundingMode.HALF_EVEN));
            })
        .takingLong();
  }

  private static BigDecimal exp(BigDecimal exponent, MathContext precision) {
    if (exponent.abs().compareTo(MAX_EXPONENT) > 0) {
      throw new ArithmeticException("The exponent may be at most " + MAX_EXPONENT);
    }
    return BigDecimalMath.exp(exponent, precision);
  }

  private static Series ofPositive(String name, Series logarithm) {
    return (value, precision) -> {
      if (value.signum() <= 0) {
        throw new ArithmeticException(name + " of number zero or less");
      }
      return logarithm.apply(value, precision);
    };
  }
}
