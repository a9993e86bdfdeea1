package io.quorate.node.config;

import java.util.Collections;
import java.util.SortedMap;

/**
 * The settings with which an operator sees more of a node's work.
 *
 * @param traceProbability the share of requests that are traced although no client has asked for it
 * @param logLevels the levels that replace those of the log's own configuration, by logger
 */
public record Diagnostics(double traceProbability, SortedMap<String, String> logLevels) {
  public static final Diagnostics NONE = new Diagnostics(0, Collections.emptySortedMap());

  static Diagnostics read(ConfigValues values) {
    try {
      return new Diagnostics(
          values.probability("trace_probability"),
          LogLevels.parse(values.text("log_levels", "none")));
    } catch (IllegalArgumentException e) {
      throw values.error("log_levels: " + e.getMessage());
    }
  }
}
