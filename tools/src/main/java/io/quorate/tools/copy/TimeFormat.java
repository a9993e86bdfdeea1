package io.quorate.tools.copy;

import io.quorate.tools.cli.CommandFailed;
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
import org.jspecify.annotations.Nullable;

/**
 * The format of timestamps in the option {@code DATETIMEFORMAT}, with the directives of C's
 * strftime. Times are in UTC unless their text has a zone. Immutable.
 */
final class TimeFormat {
  private final DateTimeFormatter writer;
  private final DateTimeFormatter reader;

  /**
   * @throws CommandFailed if the pattern has an unknown directive
   */
  TimeFormat(String pattern) {
    this.writer = formatter(pattern, true).withZone(ZoneOffset.UTC);
    this.reader = formatter(pattern, false);
  }

  private static DateTimeFormatter formatter(String pattern, boolean writes) {
    DateTimeFormatterBuilder builder = new DateTimeFormatterBuilder().parseCaseInsensitive();
    for (int i = 0; i < pattern.length(); i++) {
      if (pattern.charAt(i) == '%' && i + 1 < pattern.length()) {
        // Without a separator after it, a number must have its full width.
        boolean isPadded =
            writes || pattern.startsWith("%", i + 2) || (i > 1 && pattern.charAt(i - 2) == '%');
        append(pattern.charAt(++i), isPadded, writes, builder);
      } else {
        builder.appendLiteral(pattern.charAt(i));
      }
    }
    return builder.toFormatter(Locale.US).withResolverStyle(ResolverStyle.STRICT);
  }

  private static void append(
      char directive, boolean isPadded, boolean writes, DateTimeFormatterBuilder builder) {
    int width = isPadded ? 2 : 1;
    switch (directive) {
      case 'Y' -> builder.appendPattern("uuuu");
      case 'y' -> builder.appendValueReduced(ChronoField.YEAR, 2, 2, 1969);
      case 'm' -> builder.appendPattern("M".repeat(width));
      case 'b' -> builder.appendPattern("MMM");
      case 'B' -> builder.appendPattern("MMMM");
      case 'd', 'H' -> builder.appendPattern(String.valueOf(directive).repeat(width));
      case 'j' -> builder.appendPattern("DDD");
      case 'a' -> builder.appendPattern("EEE");
      case 'A' -> builder.appendPattern("EEEE");
      case 'I' -> builder.appendPattern("h".repeat(width));
      case 'p' -> builder.appendPattern("a");
      case 'M' -> builder.appendPattern("m".repeat(width));
      case 'S' -> builder.appendPattern("s".repeat(width));
      case 'f' ->
          builder.appendFraction(ChronoField.NANO_OF_SECOND, writes ? 3 : 1, writes ? 3 : 9, false);
      case 'z' -> builder.appendPattern(writes ? "xx" : "[XXX][X]");
      case 'Z' -> {
        if (writes) {
          builder.appendLiteral("UTC");
        } else {
          builder.appendPattern("z");
        }
      }
      case 'F' -> builder.appendPattern("uuuu-MM-dd");
      case 'T' -> builder.appendPattern("HH:mm:ss");
      case 's' -> builder.appendValue(ChronoField.INSTANT_SECONDS);
      case '%' -> builder.appendLiteral('%');
      default -> throw new CommandFailed("DATETIMEFORMAT has no directive %" + directive);
    }
  }

  String format(Instant time) {
    return writer.format(time);
  }

  /** Returns null if the text has another format. */
  @Nullable Instant parse(String text) {
    try {
      TemporalAccessor parsed = reader.parse(text);
      if (parsed.isSupported(ChronoField.INSTANT_SECONDS)) {
        return Instant.from(parsed);
      }
      LocalTime time = parsed.query(TemporalQueries.localTime());
      if (time == null && parsed.isSupported(ChronoField.HOUR_OF_AMPM)) {
        return null; // %I without %p
      }
      ZoneId zone = parsed.query(TemporalQueries.zone());
      return ZonedDateTime.of(
              LocalDate.from(parsed),
              Objects.requireNonNullElse(time, LocalTime.MIDNIGHT),
              Objects.requireNonNullElse(zone, ZoneOffset.UTC))
          .toInstant();
    } catch (DateTimeException e) {
      return null;
    }
  }
}
