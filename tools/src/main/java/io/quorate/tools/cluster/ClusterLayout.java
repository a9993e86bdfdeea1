package io.quorate.tools.cluster;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Assigns addresses, data centres and configuration to the nodes of a cluster. Immutable.
 *
 * @param nodesOfDatacenters number of nodes in each data centre
 * @param overrides configuration keys and values for all nodes
 */
record ClusterLayout(
    List<Integer> nodesOfDatacenters, NodeAddresses addresses, Map<String, String> overrides) {
  private static final int MAX_VOTERS = 5;

  ClusterLayout {
    nodesOfDatacenters = List.copyOf(nodesOfDatacenters);
    overrides = Map.copyOf(overrides);
    if (nodesOfDatacenters.stream().anyMatch(nodes -> nodes < 1)) {
      throw new IllegalArgumentException("a data centre needs at least one node");
    }
    if (nodesOfDatacenters.stream().mapToLong(nodes -> nodes).sum() > addresses.slots()) {
      throw new IllegalArgumentException(
          "there are not enough addresses from %s on: at most %d nodes are possible"
              .formatted(addresses.first(), addresses.slots()));
    }
  }

  int nodeCount() {
    return nodesOfDatacenters.stream().mapToInt(nodes -> nodes).sum();
  }

  /** Returns the data centre of a node: {@code datacenter1} and so on. */
  String datacenter(int node) {
    int before = 0;
    for (int datacenter = 0; datacenter < nodesOfDatacenters.size(); datacenter++) {
      before += nodesOfDatacenters.get(datacenter);
      if (node <= before) {
        return "datacenter" + (datacenter + 1);
      }
    }
    throw new IllegalArgumentException("there is no node " + node);
  }

  /**
   * Returns the number of voters in the metadata ring. It is odd, since an even number tolerates no
   * more failures.
   */
  static int voterCount(int nodes) {
    int most = Math.min(nodes, MAX_VOTERS);
    return most % 2 == 0 ? most - 1 : most;
  }

  /** Returns the {@code quorate.yaml} of a node of a new cluster. */
  String yaml(int node) {
    List<String> voters = new ArrayList<>();
    for (int voter = 1; voter <= voterCount(nodeCount()); voter++) {
      voters.add(addresses.internode(voter).toString());
    }
    return yaml(node, voters, voters);
  }

  /**
   * Returns the {@code quorate.yaml} of a node.
   *
   * @param seeds internode endpoints
   * @param voters internode endpoints
   */
  String yaml(int node, List<String> seeds, List<String> voters) {
    Map<String, String> keys = new LinkedHashMap<>();
    keys.put("cluster_name", "quorate");
    keys.putAll(addresses.keys(node));
    keys.put("datacenter", datacenter(node));
    keys.put("rack", "rack1");
    keys.put("seeds", "[\"" + String.join("\", \"", seeds) + "\"]");
    keys.put("metadata_voters", "[\"" + String.join("\", \"", voters) + "\"]");
    keys.put("data_directory", "data");
    keys.put("backup_directory", "../backups"); // shared: all nodes are on one machine
    StringBuilder yaml = new StringBuilder();
    keys.forEach((key, value) -> yaml.append(key).append(": ").append(value).append('\n'));
    return withOverrides(yaml.toString(), overrides);
  }

  /**
   * Sets configuration keys in a YAML text: replaces the lines of existing keys and appends the
   * others.
   */
  static String withOverrides(String yaml, Map<String, String> overrides) {
    Map<String, String> open = new TreeMap<>(overrides);
    StringBuilder out = new StringBuilder();
    yaml.lines()
        .forEach(line -> {
          int colon = line.indexOf(':');
          String value = colon < 0 ? null : open.remove(line.substring(0, colon));
          out.append(value == null ? line : line.substring(0, colon) + ": " + value).append('\n');
        });
    open.forEach((key, value) -> out.append(key).append(": ").append(value).append('\n'));
    return out.toString();
  }
}
