package io.quorate.tools.cli;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine;

/** Converts an option such as {@code --every 6h} to a number of seconds. */
public final class TimeSpan implements CommandLine.ITypeConverter<Long> {
  private static final Pattern TEXT = Pattern.compile("([1-9][0-9]{0,8})([dhms])");
  private static final String UNITS = "dhms";
  private static final List<Long> UNIT_SECONDS = List.of(86_400L, 3_600L, 60L, 1L);

  @Override
  public Long convert(String text) {
    Matcher parts = TEXT.matcher(text);
    if (!parts.matches()) {
      throw new CommandLine.TypeConversionException(
          "expected a duration with a unit, such as 15m, 6h or 7d");
    }
    return Long.parseLong(parts.group(1)) * UNIT_SECONDS.get(UNITS.indexOf(parts.group(2)));
  }

  /** Returns a time as the option has it. */
  public static String text(long seconds) {
    int unit = 0;
    while (seconds % UNIT_SECONDS.get(unit) != 0) {
      unit++;
    }
    return Long.toString(seconds / UNIT_SECONDS.get(unit)) + UNITS.charAt(unit);
  }
}
