package io.quorate.simulation.lab;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The parts that the texts of all reports have in common. */
final class ReportText {
  private ReportText() {}

  /** Returns the lines of a report, and then either the broken promises or the kept ones. */
  static String of(List<String> lines, List<String> broken, String kept) {
    String verdict =
        broken.isEmpty() ? kept : join(broken.stream().map(promise -> "BROKEN  " + promise));
    return join(lines.stream()) + "\n" + verdict;
  }

  private static String join(Stream<String> lines) {
    return lines.map(line -> line.stripTrailing() + "\n").collect(Collectors.joining());
  }
}
