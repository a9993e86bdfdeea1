package io.quorate.node;

import java.util.List;

/** The timeouts of real nodes in tests. Other work on the machine may stop a node for seconds. */
final class Patience {
  /** Repair rounds and leaving nodes wait twice as long as a write, so its limit is the lowest. */
  private static final List<String> TIMEOUTS =
      List.of(
          "write_request_timeout_ms: 10000",
          "read_request_timeout_ms: 20000",
          "range_request_timeout_ms: 25000",
          "metadata_request_timeout_ms: 25000");

  private Patience() {}

  /** Adds the timeouts that a configuration does not set. */
  static String addedTo(String yaml) {
    StringBuilder all = new StringBuilder(yaml);
    for (String line : TIMEOUTS) {
      if (!yaml.contains(line.substring(0, line.indexOf(':')))) {
        all.append('\n').append(line);
      }
    }
    return all.toString();
  }
}
