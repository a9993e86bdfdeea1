package io.quorate.protocol.types;

import java.math.BigDecimal;
import java.math.BigInteger;

/**
 * Operations on varints and decimals with a limited cost. The decimal {@code 1E3000000} has five
 * bytes, but three million digits, and adding 1 to it produces all of them. Therefore numbers with
 * more than {@link #MAX_DIGITS} digits are refused wherever the digits are needed: in sums, casts,
 * text and JSON. They can still be stored and read.
 */
public final class ExactNumbers {
  public static final int MAX_DIGITS = 10_000;

  /** A number with more bits than this has more than {@link #MAX_DIGITS} digits. */
  private static final int MAX_BITS = 33_220;

  private static final int MANY_DIGITS = 1_000;

  private ExactNumbers() {}

  /** Returns whether a value is a number that has about a thousand digits or more, written out. */
  public static boolean hasManyDigits(Object value) {
    if (value instanceof BigDecimal number) {
      return Math.abs((long) number.scale()) > MANY_DIGITS || hasManyDigits(number.unscaledValue());
    }
    return value instanceof BigInteger number
        && number.bitLength() > MAX_BITS / (MAX_DIGITS / MANY_DIGITS);
  }

  /**
   * Returns the sum of two numbers.
   *
   * @throws InvalidValueException if it may have too many digits
   */
  public static BigDecimal sum(BigDecimal left, BigDecimal right) {
    long highest = Math.max(digitsBeforePoint(left), digitsBeforePoint(right));
    checkDigits(highest + Math.max(left.scale(), right.scale()));
    return left.add(right);
  }

  /**
   * Returns the integer part of a number.
   *
   * @throws InvalidValueException if it has too many digits
   */
  public static BigInteger wholePart(BigDecimal number) {
    long digits = digitsBeforePoint(number);
    checkDigits(digits);
    // For 1E-1000000000, the JDK would compute a divisor with a billion digits.
    return digits <= 0 ? BigInteger.ZERO : number.toBigInteger();
  }

  /**
   * Returns the number itself after checking its number of digits.
   *
   * @throws InvalidValueException if it has too many digits
   */
  public static BigInteger checked(BigInteger number) {
    if (number.bitLength() > MAX_BITS) {
      throw tooLong();
    }
    return number;
  }

  /**
   * Returns the number itself after checking its number of significant digits.
   *
   * @throws InvalidValueException if it has too many digits
   */
  public static BigDecimal checked(BigDecimal number) {
    checked(number.unscaledValue());
    return number;
  }

  private static long digitsBeforePoint(BigDecimal number) {
    return (long) checked(number).precision() - number.scale();
  }

  /**
   * Checks the number of digits that a calculation would need.
   *
   * @throws InvalidValueException if they are too many
   */
  public static void checkDigits(long digits) {
    if (digits > MAX_DIGITS) {
      throw tooLong();
    }
  }

  private static InvalidValueException tooLong() {
    return new InvalidValueException(
        "A number with more than "
            + MAX_DIGITS
            + " digits can be stored, but not used in calculations");
  }
}
