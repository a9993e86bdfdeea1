package io.quorate.simulation.lab;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The results of a lab that cuts the network. */
public sealed interface CutReport permits LabReport, DatacenterReport {
  /** Returns descriptions of the broken promises; empty when all promises were kept. */
  List<String> broken();

  /** Returns the requests over time, by clients and side of the cut. */
  List<Strip> strips();

  /** Formats the report as a table of at most 80 columns, with the availability over time. */
  String text();

  /** Returns some tables, the strips, and then either the broken promises or the kept ones. */
  default String text(List<String> tables, String kept) {
    String verdict =
        broken().isEmpty() ? kept : join(broken().stream().map(each -> "BROKEN  " + each));
    return join(tables.stream()) + "\n" + join(Strip.draw(strips()).stream()) + "\n" + verdict;
  }

  private static String join(Stream<String> lines) {
    return lines.map(line -> line.stripTrailing() + "\n").collect(Collectors.joining());
  }
}
