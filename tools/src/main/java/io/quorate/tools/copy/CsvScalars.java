package io.quorate.tools.copy;

import io.quorate.protocol.types.CqlDuration;
import io.quorate.protocol.types.CqlType.Scalar;
import io.quorate.protocol.types.InvalidValueException;
import io.quorate.protocol.types.JavaValues;
import io.quorate.protocol.types.Literals;
import io.quorate.protocol.types.ValueFormat;
import java.math.BigDecimal;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.text.ParsePosition;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.time.temporal.TemporalAccessor;
import java.time.temporal.TemporalQueries;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The text of scalars in the files of {@code COPY}. It reads the forms of CQL, cqlsh and
 * PostgreSQL. A text that CQL would store as another value is refused, or causes a note. Used by
 * one thread.
 */
final class CsvScalars {
  /** The text of a value without bytes, which most types allow beside null. */
  private static final String NO_BYTES = "0x";

  /** The years between these times have four digits. CQL reads no others from their text. */
  private static final Instant FIRST_TIME = Instant.parse("0000-01-01T00:00:00Z");

  private static final Instant LAST_TIME = Instant.parse("9999-12-31T23:59:59.999Z");

  /** An IPv6 address that begins with these bytes stands for an IPv4 address. */
  private static final byte[] IPV4_MAPPED = HexFormat.of().parseHex("00000000000000000000ffff");

  private static final Pattern INTEGER = Pattern.compile("-?\\d{1,18}");
  private static final Pattern FLOATING =
      Pattern.compile("(?i)[+-]?(?:(\\d+\\.?\\d*|\\.\\d+)(?:e[+-]?\\d+)?|nan|inf|infinity)");

  /** An integer as pandas writes it in a column with gaps. Three zeros may be a thousand. */
  private static final Pattern WHOLE = Pattern.compile("([+-]?\\d{1,15})\\.00?");

  private static final Pattern LONG_YEAR = Pattern.compile("[+-]\\d{4,9}-.*Z");

  /**
   * These numbers are seconds, days, dates, microseconds or nanoseconds rather than milliseconds.
   */
  private static final Pattern OTHER_UNIT =
      Pattern.compile("-?(?!0$)\\d{1,10}(\\.\\d+)?|\\d{14}|[1-3]\\d{15}|[1-3]\\d{18}");

  private static final Pattern DAY = Pattern.compile("(\\d{1,4})-(\\d\\d?)-(\\d\\d?)(?!\\d)");
  private static final Pattern ZONE_NAME = Pattern.compile(" (?!UTC|GMT)([A-Z]{3,5})$");
  private static final DateTimeFormatter ZONE = DateTimeFormatter.ofPattern("z", Locale.US);
  private static final Pattern BELOW_MILLIS = Pattern.compile("\\.\\d{3}0*[1-9]");
  private static final Pattern THOUSANDS = Pattern.compile("(?<=\\d)(?=(?:\\d{3})+$)");

  /** PostgreSQL's interval, such as {@code 1 year 2 mons 3 days 04:05:06.7}. */
  private static final Pattern INTERVAL =
      Pattern.compile(
          "(?:([+-]?\\d{1,9}) years? ?)?(?:([+-]?\\d{1,9}) mons? ?)?(?:([+-]?\\d{1,9}) days? ?)?"
              + "(?:([+-]?)(\\d{1,9}):(\\d\\d):(\\d\\d(?:\\.\\d{1,9})?))?");

  private static final String NAME_TIME_FORMAT = "set DATETIMEFORMAT, such as '%m/%d/%Y'";

  private final @Nullable TimeFormat timeFormat;
  private final boolean isOfCqlsh;
  private final List<String> booleans;
  private final String decimalSeparator;
  private final String thousandsSeparator;
  private final Consumer<String> notes;

  /**
   * @param notes receives a sentence for each value that loses precision
   */
  CsvScalars(CopyCommand command, Consumer<String> notes) {
    String pattern = command.option(CopyOption.DATETIMEFORMAT);
    this.timeFormat = pattern.isEmpty() ? null : new TimeFormat(pattern);
    this.isOfCqlsh = command.csv().dialect().isOfCqlsh();
    this.booleans = List.of(command.option(CopyOption.BOOLSTYLE).strip().split("\\s*,\\s*"));
    this.decimalSeparator = command.option(CopyOption.DECIMALSEP);
    this.thousandsSeparator = command.option(CopyOption.THOUSANDSSEP);
    this.notes = notes;
  }

  String format(Scalar type, byte[] bytes) {
    Object value = JavaValues.decode(type, bytes);
    if (value == null) {
      return NO_BYTES;
    }
    String text = ValueFormat.plain(type, value);
    return switch (value) {
      case Boolean isTrue -> booleans.get(isTrue ? 0 : 1);
      case Instant time when time.isBefore(FIRST_TIME) || time.isAfter(LAST_TIME) ->
          time.toString();
      case Instant time when timeFormat != null -> format(time, timeFormat);
      case InetAddress address when address.getAddress().length < bytes.length -> "::ffff:" + text;
      case Number _ -> withSeparators(text);
      default -> text;
    };
  }

  private String format(Instant time, TimeFormat format) {
    String text = format.format(time);
    if (!time.equals(format.parse(text))) {
      notes.accept("DATETIMEFORMAT omits part of some timestamps");
    }
    return text;
  }

  private String withSeparators(String number) {
    if (thousandsSeparator.isEmpty()) {
      return number.replace(".", decimalSeparator);
    }
    String whole = number.split("[.E]", 2)[0];
    return THOUSANDS.matcher(whole).replaceAll(Matcher.quoteReplacement(thousandsSeparator))
        + number.substring(whole.length()).replace(".", decimalSeparator);
  }

  /**
   * Returns the encoded value.
   *
   * @throws InvalidValueException if the text is no value of the type
   */
  byte[] parse(Scalar type, String text) {
    if (text.equals(NO_BYTES) && !type.isText() && type.allowsEmpty()) {
      return new byte[0];
    }
    return switch (type) {
      case ASCII, TEXT, TIME, TIMEUUID, UUID -> Literals.parse(type, text);
      case BIGINT, COUNTER, DECIMAL, DOUBLE, FLOAT, INT, SMALLINT, TINYINT, VARINT ->
          number(type, text);
      case BLOB -> Literals.parse(type, text.startsWith("\\x") ? "0" + text.substring(1) : text);
      case BOOLEAN -> Literals.parse(type, bool(text));
      case DATE -> date(text);
      case DURATION -> duration(text);
      case INET -> inet(text);
      case TIMESTAMP -> timestamp(text);
    };
  }

  private byte[] number(Scalar type, String text) {
    String plain = withoutSeparators(text);
    try {
      if (type == Scalar.DOUBLE || type == Scalar.FLOAT) {
        return floating(type, plain);
      }
      Matcher whole =
          type == Scalar.DECIMAL || plain.indexOf('.') < 0 ? null : WHOLE.matcher(plain);
      return Literals.parse(type, whole != null && whole.matches() ? whole.group(1) : plain);
    } catch (InvalidValueException e) {
      throw plain.matches(".*\\d[,' \\h]\\d.*") ? advising("set DECIMALSEP or THOUSANDSSEP", e) : e;
    }
  }

  private static InvalidValueException advising(String advice, InvalidValueException failure) {
    return new InvalidValueException(failure.getMessage() + "; " + advice, failure);
  }

  private String withoutSeparators(String number) {
    if (thousandsSeparator.isEmpty() || !number.contains(thousandsSeparator)) {
      return number.replace(decimalSeparator, ".");
    }
    String plain = number.replace(thousandsSeparator, "").replace(decimalSeparator, ".");
    if (!withSeparators(plain).equals(number)) {
      throw new InvalidValueException(
          "'" + number + "' does not have THOUSANDSSEP between groups of three digits");
    }
    return plain;
  }

  private static byte[] floating(Scalar type, String text) {
    Matcher number = FLOATING.matcher(text);
    if (!number.matches()) { // Java also reads 1d and 0x1p3
      throw new InvalidValueException("Unable to make " + type + " from '" + text + "'");
    }
    boolean isShortInfinity = text.regionMatches(true, text.length() - 3, "inf", 0, 3);
    byte[] bytes =
        Literals.parse(
            type, isShortInfinity ? (text.startsWith("-") ? "-" : "") + "Infinity" : text);
    double value = ((Number) Objects.requireNonNull(JavaValues.decode(type, bytes))).doubleValue();
    String digits = number.group(1);
    if (digits != null && (Double.isInfinite(value) || (value == 0 && !digits.matches("[0.]+")))) {
      throw new InvalidValueException(text + " is out of the range of " + type);
    }
    return bytes;
  }

  private String bool(String text) {
    if (text.equalsIgnoreCase(booleans.get(0)) || text.equalsIgnoreCase(booleans.get(1))) {
      return String.valueOf(text.equalsIgnoreCase(booleans.get(0)));
    }
    return switch (text.toLowerCase(Locale.ROOT)) {
      case "t" -> "true";
      case "f" -> "false";
      default -> text;
    };
  }

  /** cqlsh writes a date outside the years 1 to 9999 as its number of days since 1970. */
  private byte[] date(String text) {
    Instant time = timeFormat == null ? null : timeFormat.parse(text);
    if (time != null && time.equals(time.truncatedTo(ChronoUnit.DAYS))) {
      return JavaValues.encode(Scalar.DATE, LocalDate.ofInstant(time, ZoneOffset.UTC));
    }
    if (!INTEGER.matcher(text).matches()) {
      try {
        return Literals.parse(Scalar.DATE, text);
      } catch (InvalidValueException e) {
        throw advising(NAME_TIME_FORMAT, e);
      }
    }
    long days = Long.parseLong(text);
    int year = days == (int) days ? LocalDate.ofEpochDay(days).getYear() : 1970;
    if (!isOfCqlsh
        || (year >= 1 && year <= 9999)
        || text.matches("[12]\\d{3}(0[1-9]|1[0-2])[0-3]\\d")) {
      throw new InvalidValueException(
          "'" + text + "' is not a date such as 2026-12-01; " + NAME_TIME_FORMAT);
    }
    return JavaValues.encode(Scalar.DATE, LocalDate.ofEpochDay(days));
  }

  private byte[] timestamp(String text) {
    Instant time = timeFormat == null ? null : timeFormat.parse(text);
    if (time != null
        ? !time.equals(time.truncatedTo(ChronoUnit.MILLIS))
        : BELOW_MILLIS.matcher(text).find()) {
      notes.accept("some timestamps were truncated to milliseconds");
    }
    byte[] bytes = time != null ? JavaValues.encode(Scalar.TIMESTAMP, time) : timestampOfCql(text);
    checkZone(text, Instant.ofEpochMilli(ByteBuffer.wrap(bytes).getLong()));
    return bytes;
  }

  /**
   * Java takes the abbreviation of a zone for a region, and applies the rules of that region. So
   * IST is the time of Iceland, and EST in July is daylight saving time.
   */
  private static void checkZone(String text, Instant time) {
    Matcher name = ZONE_NAME.matcher(text);
    if (!name.find()) {
      return;
    }
    TemporalAccessor parsed = ZONE.parseUnresolved(name.group(1), new ParsePosition(0));
    ZoneId zone = parsed == null ? null : parsed.query(TemporalQueries.zoneId());
    if (zone != null && !ZONE.format(time.atZone(zone)).equals(name.group(1))) {
      throw new InvalidValueException(
          "the zone " + name.group(1) + " is ambiguous: write an offset such as +01:00");
    }
  }

  private static byte[] timestampOfCql(String text) {
    if (OTHER_UNIT.matcher(text).matches()) {
      throw new InvalidValueException(
          "the unit of "
              + text
              + " is not known: set DATETIMEFORMAT = '%s' for Unix seconds, or write a time such as 2026-12-01 10:00");
    }
    if (LONG_YEAR.matcher(text).matches()) {
      try {
        return JavaValues.encode(
            Scalar.TIMESTAMP, Instant.ofEpochMilli(Instant.parse(text).toEpochMilli()));
      } catch (DateTimeException | ArithmeticException e) {
        throw new InvalidValueException("there is no timestamp " + text, e);
      }
    }
    Matcher day = DAY.matcher(text);
    if (day.lookingAt()) {
      if (day.group(1).length() <= 2) { // it may be a day, or a year without its century
        throw new InvalidValueException("the year of '" + text + "' needs four digits");
      }
      try { // CQL takes the 30th of February for the last day of the month
        LocalDate _ = LocalDate.of(number(day, 1), number(day, 2), number(day, 3));
      } catch (DateTimeException e) {
        throw new InvalidValueException("there is no day " + day.group(), e);
      }
    }
    try {
      return Literals.parse(Scalar.TIMESTAMP, text);
    } catch (InvalidValueException e) {
      throw advising(NAME_TIME_FORMAT, e);
    }
  }

  private static int number(Matcher matcher, int group) {
    return matcher.group(group) == null ? 0 : Integer.parseInt(matcher.group(group));
  }

  private static byte[] duration(String text) {
    Matcher interval = INTERVAL.matcher(text);
    if (!interval.matches()) {
      return Literals.parse(Scalar.DURATION, text);
    }
    try {
      long nanos =
          interval.group(7) == null
              ? 0
              : Duration.ofHours(number(interval, 5))
                  .plusMinutes(number(interval, 6))
                  .plusNanos(new BigDecimal(interval.group(7)).movePointRight(9).longValue())
                  .toNanos();
      return JavaValues.encode(
          Scalar.DURATION,
          new CqlDuration(
              Math.toIntExact(12L * number(interval, 1) + number(interval, 2)),
              number(interval, 3),
              "-".equals(interval.group(4)) ? -nanos : nanos));
    } catch (ArithmeticException e) {
      throw new InvalidValueException(text + " is out of the range of duration", e);
    }
  }

  /** Java turns an IPv6 address such as {@code ::ffff:10.0.0.1} into an IPv4 address. */
  private static byte[] inet(String text) {
    byte[] bytes = Literals.parse(Scalar.INET, text);
    if (bytes.length == 16 || !text.contains(":")) {
      return bytes;
    }
    byte[] mapped = Arrays.copyOf(IPV4_MAPPED, 16);
    System.arraycopy(bytes, 0, mapped, IPV4_MAPPED.length, bytes.length);
    return mapped;
  }
}
