package io.quorate.simulation.lab;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The requests of some clients in a scenario of the lab, second by second.
 *
 * @param clients their consistency level, or their kind of statement
 * @param place their side of the cut
 */
public record Strip(String clients, String place, List<Second> seconds) {
  /** The second in which the network is cut. */
  public static final int CUT_SECOND = 5;

  /** The second in which the network is healed. */
  public static final int HEALED_SECOND = 20;

  /** The length of a scenario. */
  public static final int SECONDS = 30;

  /** The distance between two numbers of the time axis. */
  public static final int TICK_SECONDS = 5;

  /**
   * The requests that began in one second.
   *
   * @param fresh the answered requests, without the stale reads
   * @param stale the reads that missed a write which was acknowledged before they began
   * @param unknown the requests that timed out. Such a write may have been applied
   * @param slowestNanos the longest time until an answer, a refusal or a timeout
   */
  public record Second(long fresh, long stale, long refused, long unknown, long slowestNanos) {
    static final Second EMPTY = new Second(0, 0, 0, 0, 0);

    Second plus(Second other) {
      return new Second(
          fresh + other.fresh,
          stale + other.stale,
          refused + other.refused,
          unknown + other.unknown,
          Math.max(slowestNanos, other.slowestNanos));
    }

    public long requests() {
      return fresh + stale + refused + unknown;
    }

    private String symbol() {
      if (stale > 0) {
        return "s";
      }
      if (fresh > 0) {
        return refused + unknown == 0 ? "#" : "+";
      }
      if (refused + unknown > 0) {
        return refused >= unknown ? "-" : "?";
      }
      return " ";
    }
  }

  /** Returns a character for each second. The legend of {@link #draw} explains them. */
  static String picture(List<Second> seconds) {
    return seconds.stream().map(Second::symbol).collect(Collectors.joining());
  }

  /** Draws strips below a time axis, with a legend. */
  static List<String> draw(List<Strip> strips) {
    int clientsWidth = strips.stream().mapToInt(strip -> strip.clients.length()).max().orElse(1);
    int placeWidth = strips.stream().mapToInt(strip -> strip.place.length()).max().orElse(1);
    String row = "%-" + clientsWidth + "s  %-" + placeWidth + "s  %s";
    StringBuilder axis = new StringBuilder();
    for (int second = 0; second < SECONDS; second += TICK_SECONDS) {
      axis.append(("%-" + TICK_SECONDS + "d").formatted(second));
    }
    String cut = "|" + "- cut " + "-".repeat(HEALED_SECOND - CUT_SECOND - 8) + "|";

    List<String> lines = new ArrayList<>();
    lines.add(row.formatted("", "", axis.append(SECONDS).append(" s")));
    lines.add(row.formatted("", "", " ".repeat(CUT_SECOND) + cut));
    String previous = "";
    for (Strip strip : strips) {
      String name = strip.clients.equals(previous) ? "" : strip.clients;
      lines.add(row.formatted(name, strip.place, picture(strip.seconds)));
      previous = strip.clients;
    }
    lines.add("");
    lines.add("# served  s some reads stale  + partly served  - refused  ? timed out");
    return lines;
  }
}
