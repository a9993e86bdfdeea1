package io.quorate.simulation;

import java.util.List;
import java.util.stream.Stream;

/**
 * Some faults of a run. The text {@code SLOW_LINKS,CUTS:2,CUTS:5} selects the slow links, and the
 * second and the fifth cut. {@code NONE} selects nothing.
 */
public record FaultSelection(List<String> names) {
  public static final FaultSelection ALL =
      new FaultSelection(Stream.of(Fault.values()).map(Fault::name).toList());

  /**
   * Parses the text.
   *
   * @throws IllegalArgumentException if it names no faults
   */
  public static FaultSelection parse(String text) {
    List<String> names = text.equals("NONE") ? List.of() : List.of(text.split(",", -1));
    for (String name : names) {
      if (!ALL.names.contains(kind(name))) {
        throw new IllegalArgumentException("'" + name + "' is no fault; the faults are " + ALL);
      }
    }
    return new FaultSelection(names);
  }

  /** Returns the name of a strike without its number. */
  static String kind(String strike) {
    return strike.replaceFirst(":[0-9]+$", "");
  }

  boolean contains(String strike) {
    return names.contains(kind(strike)) || names.contains(strike);
  }

  @Override
  public String toString() {
    return names.isEmpty() ? "NONE" : String.join(",", names);
  }
}
