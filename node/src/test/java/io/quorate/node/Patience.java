package io.quorate.node;

import java.time.Duration;
import java.util.List;

/** The timeouts of real nodes in tests. Other work on the machine may stop a node for seconds. */
public final class Patience {
  /** The limit for events that must happen. Only a test that fails waits for so long. */
  public static final Duration LIMIT = Duration.ofMinutes(5);

  /** Repair rounds and leaving nodes wait twice as long as a write, so its limit is the lowest. */
  private static final List<String> TIMEOUTS =
      List.of(
          "write_request_timeout_ms: 10000",
          "read_request_timeout_ms: 20000",
          "range_request_timeout_ms: 25000",
          "metadata_request_timeout_ms: 25000");

  private Patience() {}

  /** Adds the timeouts that a configuration does not set. A wrong one stays as it is. */
  static String addedTo(String yaml) {
    if (!yaml.contains("listen_address")) {
      return yaml;
    }
    StringBuilder all = new StringBuilder(yaml);
    for (String line : TIMEOUTS) {
      if (!yaml.contains(line.substring(0, line.indexOf(':')))) {
        all.append('\n').append(line);
      }
    }
    return all.toString();
  }
}
