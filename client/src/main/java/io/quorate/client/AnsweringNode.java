package io.quorate.client;

import io.quorate.protocol.QueryParameters;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The cluster and the node that have answered at an address.
 *
 * @param clusterId null for Cassandra, and for Quorate up to 0.5.0
 * @param hostId null for Cassandra
 */
record AnsweringNode(String clusterName, @Nullable String clusterId, @Nullable String hostId) {
  /** Reads the options of a SUPPORTED message. Returns null if they do not name a cluster. */
  static @Nullable AnsweringNode of(Map<String, List<String>> options) {
    String name = first(options, QueryParameters.CLUSTER_OPTION);
    return name == null
        ? null
        : new AnsweringNode(
            name,
            first(options, QueryParameters.CLUSTER_ID_OPTION),
            first(options, QueryParameters.HOST_OPTION));
  }

  private static @Nullable String first(Map<String, List<String>> options, String key) {
    return options.getOrDefault(key, List.of()).stream().findFirst().orElse(null);
  }
}
