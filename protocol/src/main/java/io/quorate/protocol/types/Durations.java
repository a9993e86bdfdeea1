package io.quorate.protocol.types;

import io.quorate.protocol.types.CqlType.Scalar;
import java.math.BigInteger;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The encoding of durations as bytes and text.
 *
 * <pre>
 * bytes := months | days | nanos, each in zigzag form as one of the {@link Vints}
 * text  := 1y2mo3w4d5h6m7s8ms9us10ns | P1Y2M3DT4H5M6S | P3W | P0001-02-03T04:05:06
 * </pre>
 *
 * <p>Native protocol v5, section 6.8.
 */
final class Durations {
  private Durations() {}

  /**
   * A unit of the text.
   *
   * @param part the index of months, days or nanoseconds
   * @param size the number of those in the unit
   */
  private record Unit(String symbol, String name, int part, long size) {}

  private static final List<String> PARTS = List.of("months", "days", "nanoseconds");

  private static final List<Unit> UNITS =
      List.of(
          new Unit("y", "years", 0, 12),
          new Unit("mo", "months", 0, 1),
          new Unit("w", "weeks", 1, 7),
          new Unit("d", "days", 1, 1),
          new Unit("h", "hours", 2, 3_600_000_000_000L),
          new Unit("m", "minutes", 2, 60_000_000_000L),
          new Unit("s", "seconds", 2, 1_000_000_000L),
          new Unit("ms", "milliseconds", 2, 1_000_000L),
          new Unit("us", "microseconds", 2, 1_000L),
          new Unit("ns", "nanoseconds", 2, 1));

  private static final List<String> SYMBOLS = UNITS.stream().map(Unit::symbol).toList();

  private static final Pattern AMOUNT =
      Pattern.compile("\\G(\\d{1,40})(y|mo|w|d|h|s|ms|us|µs|ns|m)", Pattern.CASE_INSENSITIVE);

  /** The forms of ISO 8601. The group with number n is the amount of the n-th unit. */
  private static final List<Pattern> ISO =
      List.of(
          Pattern.compile(
              "P(?:(\\d+)Y)?(?:(\\d+)M)?()(?:(\\d+)D)?(?:T(?:(\\d+)H)?(?:(\\d+)M)?(?:(\\d+)S)?)?"),
          Pattern.compile("P()()(\\d+)W"),
          Pattern.compile("P(\\d{4})-(\\d\\d)-()(\\d\\d)T(\\d\\d):(\\d\\d):(\\d\\d)"));

  static CqlDuration parse(String text) {
    int sign = text.startsWith("-") ? -1 : 1;
    String unsigned = text.substring(sign < 0 ? 1 : 0);
    long[] parts = parts(unsigned.startsWith("P") ? withUnits(unsigned) : unsigned);
    return new CqlDuration(sign * (int) parts[0], sign * (int) parts[1], sign * parts[2]);
  }

  /** Converts {@code P1DT2H} to {@code 1d2h}. */
  private static String withUnits(String iso) {
    for (Pattern form : ISO) {
      Matcher matcher = form.matcher(iso);
      if (matcher.matches()) {
        StringBuilder text = new StringBuilder();
        for (int i = 0; i < matcher.groupCount(); i++) {
          String amount = matcher.group(i + 1);
          text.append(amount == null || amount.isEmpty() ? "0" : amount).append(SYMBOLS.get(i));
        }
        return text.toString();
      }
    }
    throw malformed(iso);
  }

  private static long[] parts(String text) {
    long[] parts = new long[PARTS.size()];
    Matcher matcher = AMOUNT.matcher(text);
    int last = -1;
    int end = -1;
    while (matcher.find()) {
      int index = SYMBOLS.indexOf(matcher.group(2).toLowerCase(Locale.ROOT).replace('µ', 'u'));
      Unit unit = UNITS.get(index);
      if (index <= last) {
        throw new InvalidValueException(
            "Invalid duration. The "
                + UNITS.get(last).name()
                + (index == last
                    ? " are specified multiple times"
                    : " should be after " + unit.name()));
      }
      long limit = unit.part() == 2 ? Long.MAX_VALUE : Integer.MAX_VALUE;
      BigInteger amount = new BigInteger(matcher.group(1));
      if (amount.compareTo(BigInteger.valueOf((limit - parts[unit.part()]) / unit.size())) > 0) {
        throw new InvalidValueException(
            "Invalid duration. The total number of %s must be less or equal to %s"
                .formatted(PARTS.get(unit.part()), limit));
      }
      parts[unit.part()] += amount.longValue() * unit.size();
      last = index;
      end = matcher.end();
    }
    if (end != text.length()) {
      throw malformed(text);
    }
    return parts;
  }

  private static InvalidValueException malformed(String text) {
    return new InvalidValueException("Unable to convert '" + text + "' to a duration");
  }

  static void encode(CqlDuration duration, ByteSink out) {
    writeSigned(duration.months(), out);
    writeSigned(duration.days(), out);
    writeSigned(duration.nanos(), out);
  }

  static CqlDuration decode(byte[] bytes, int offset, int length) {
    if (length < 3) {
      throw new InvalidValueException("Expected at least 3 bytes for a duration (" + length + ")");
    }
    int end = offset + length;
    int daysAt = offset + Vints.length(bytes, offset, end, Scalar.DURATION);
    int nanosAt = daysAt + Vints.length(bytes, daysAt, end, Scalar.DURATION);
    if (nanosAt + Vints.length(bytes, nanosAt, end, Scalar.DURATION) != end) {
      throw new InvalidValueException("Unexpected extraneous bytes after duration value");
    }
    return new CqlDuration(
        readInt(bytes, offset, "months"),
        readInt(bytes, daysAt, "days"),
        readSigned(bytes, nanosAt));
  }

  private static int readInt(byte[] bytes, int at, String part) {
    long value = readSigned(bytes, at);
    if (value != (int) value) {
      throw new InvalidValueException(
          "The duration " + part + " must be a 32 bits integer but was: " + value);
    }
    return (int) value;
  }

  private static void writeSigned(long value, ByteSink out) {
    Vints.write((value << 1) ^ (value >> 63), out);
  }

  private static long readSigned(byte[] bytes, int at) {
    long zigzag = Vints.read(bytes, at);
    return (zigzag >>> 1) ^ -(zigzag & 1);
  }
}
