package io.quorate.protocol.types;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.format.ResolverStyle;
import java.time.temporal.ChronoField;
import java.time.temporal.TemporalAccessor;
import java.time.temporal.TemporalQueries;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Pattern;

/**
 * Parses dates, times and timestamps. Each can also be written as the number that is stored. All
 * methods throw {@link InvalidValueException} with the same message as Cassandra.
 */
final class TimeLiterals {
  private TimeLiterals() {}

  private static final Pattern NUMBER = Pattern.compile("-?\\d+");

  private static final long DATE_EPOCH = 1L << 31;

  private static final DateTimeFormatter TIME =
      new DateTimeFormatterBuilder()
          .appendPattern("H:m:s")
          .optionalStart()
          .appendFraction(ChronoField.NANO_OF_SECOND, 1, 9, true)
          .toFormatter(Locale.ROOT)
          .withResolverStyle(ResolverStyle.STRICT);

  /** A date, an optional time, and an optional offset or zone. */
  private static final DateTimeFormatter TIMESTAMP =
      new DateTimeFormatterBuilder()
          .appendPattern("u-M-d[[ ]['T']H:m[:s]")
          .appendFraction(ChronoField.NANO_OF_SECOND, 0, 9, true)
          .optionalEnd()
          .appendPattern("[[ ]XXX][[ ]X][ z][ zzzz]")
          .toFormatter(Locale.US);

  static LocalDate date(String text) {
    if (NUMBER.matcher(text).matches()) {
      return LocalDate.ofEpochDay(
          number(text, 0, 2 * DATE_EPOCH - 1, "unsigned int (for date)") - DATE_EPOCH);
    }
    LocalDate date;
    try {
      date = LocalDate.parse(text);
    } catch (DateTimeException e) {
      throw new InvalidValueException(
          "Unable to coerce '" + text + "' to a formatted date (long)", e);
    }
    long day = date.toEpochDay();
    if (day != (int) day) {
      throw new InvalidValueException(
          "Input date %s is %s supported date %sT00:00Z"
              .formatted(
                  text,
                  day < 0 ? "less than min" : "greater than max",
                  LocalDate.ofEpochDay(day < 0 ? Integer.MIN_VALUE : Integer.MAX_VALUE)));
    }
    return date;
  }

  static LocalTime time(String text) {
    if (NUMBER.matcher(text).matches()) {
      return LocalTime.ofNanoOfDay(number(text, 0, LocalTime.MAX.toNanoOfDay(), "long (for time)"));
    }
    try {
      return LocalTime.parse(text.strip(), TIME);
    } catch (DateTimeException e) {
      throw new InvalidValueException(
          "(TimeType) Unable to coerce '" + text + "' to a formatted time (long)", e);
    }
  }

  /** Parses a timestamp, which is in UTC unless it names a zone. */
  static Instant timestamp(String text) {
    if (NUMBER.matcher(text).matches()) {
      return Instant.ofEpochMilli(number(text, Long.MIN_VALUE, Long.MAX_VALUE, "long (for date)"));
    }
    try {
      TemporalAccessor parsed = TIMESTAMP.parse(text);
      LocalTime time = parsed.query(TemporalQueries.localTime());
      ZoneId zone = parsed.query(TemporalQueries.zone());
      return Instant.ofEpochMilli(
          ZonedDateTime.of(
                  LocalDate.from(parsed),
                  Objects.requireNonNullElse(time, LocalTime.MIDNIGHT),
                  Objects.requireNonNullElse(zone, ZoneOffset.UTC))
              .toInstant()
              .toEpochMilli());
    } catch (DateTimeException | ArithmeticException e) {
      throw new InvalidValueException("Unable to parse a date/time from '" + text + "'", e);
    }
  }

  private static long number(String text, long least, long most, String what) {
    String message = "Unable to make " + what + " from: '" + text + "'";
    try {
      long number = Long.parseLong(text);
      if (number < least || number > most) {
        throw new InvalidValueException(message);
      }
      return number;
    } catch (NumberFormatException e) {
      throw new InvalidValueException(message, e);
    }
  }
}
