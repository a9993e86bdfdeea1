package io.quorate.tools.cli;

import io.quorate.node.ownership.Streaming.Progress;
import java.util.Locale;

/** Formats sizes, durations and counts for display. */
public final class Amounts {
  private static final String[] BYTE_UNITS = {"B", "KiB", "MiB", "GiB", "TiB", "PiB", "EiB"};

  private Amounts() {}

  /** {@code 0 B}, {@code 1.5 KiB}, {@code 117 MiB}: three significant digits. */
  public static String bytes(long bytes) {
    double amount = bytes;
    int unit = 0;
    while (Math.abs(amount) >= 999.5 && unit < BYTE_UNITS.length - 1) {
      amount /= 1024;
      unit++;
    }
    String digits = unit == 0 || amount >= 99.95 ? "%.0f" : amount >= 9.995 ? "%.1f" : "%.2f";
    return String.format(Locale.ROOT, digits, amount) + " " + BYTE_UNITS[unit];
  }

  /** {@code 42s}, {@code 3m 05s}, {@code 2h 10m}, {@code 5d 03h}. */
  public static String duration(long seconds) {
    if (seconds < 60) {
      return seconds + "s";
    }
    if (seconds < 3_600) {
      return String.format(Locale.ROOT, "%dm %02ds", seconds / 60, seconds % 60);
    }
    if (seconds < 86_400) {
      return String.format(Locale.ROOT, "%dh %02dm", seconds / 3_600, seconds / 60 % 60);
    }
    return String.format(Locale.ROOT, "%dd %02dh", seconds / 86_400, seconds / 3_600 % 24);
  }

  /** {@code 0.4 ms}, {@code 3 ms}, {@code 1.25 s}, {@code 3m 05s}. */
  public static String latency(long nanos) {
    double millis = nanos / 1e6;
    if (millis >= 59_995) {
      return duration(Math.round(millis / 1_000));
    }
    String format = millis < 0.95 ? "%.1f ms" : millis < 999.5 ? "%.0f ms" : "%.2f s";
    return String.format(Locale.ROOT, format, millis < 999.5 ? millis : millis / 1_000);
  }

  /** {@code 33.3%} for 0.333. */
  public static String percent(double share) {
    return String.format(Locale.ROOT, "%.1f%%", share * 100);
  }

  /** {@code 1,234,567}. */
  public static String count(long count) {
    return String.format(Locale.ROOT, "%,d", count);
  }

  /** Returns "1 row" or "1,200 rows". */
  public static String rows(long count) {
    return count == 1 ? "1 row" : count(count) + " rows";
  }

  /** {@code 12 of 48 subranges, 3.20 MiB}. */
  public static String subranges(Progress fetching) {
    return fetching.donePieces()
        + " of "
        + fetching.pieces()
        + " subranges, "
        + bytes(fetching.bytes());
  }

  /** Like {@link #subranges}, and adds what delays the node. */
  public static String subrangesAndTrouble(Progress fetching) {
    return subranges(fetching) + (fetching.trouble() == null ? "" : ", " + fetching.trouble());
  }
}
