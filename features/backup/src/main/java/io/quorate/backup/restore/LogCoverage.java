package io.quorate.backup.restore;

import io.quorate.backup.ArchivedLogs.Part;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.schema.KeyspaceMetadata;
import io.quorate.metadata.schema.Replication;
import io.quorate.sstable.row.TokenRange;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** The times for which the store has the commit log of each node. Not changed once it is filled. */
final class LogCoverage {
  /** By node, the first and the last time of each span without a gap. */
  private final Map<UUID, NavigableMap<Long, Long>> spans = new TreeMap<>();

  /**
   * Adds the parts of a node, in their order.
   *
   * @param snapshotMicros the backup has the node's writes from before this time; 0 if it has none
   */
  void add(UUID host, long snapshotMicros, List<Part> parts) {
    NavigableMap<Long, Long> own = new TreeMap<>(Map.of(0L, snapshotMicros));
    for (Part part : parts) {
      boolean continues = part.fromMicros() <= own.lastEntry().getValue();
      own.merge(continues ? own.lastKey() : part.fromMicros() + 1, part.untilMicros(), Math::max);
    }
    spans.put(host, own);
  }

  /** Returns the times at which the log of a node begins or ceases to be covered. */
  NavigableSet<Long> edges() {
    NavigableSet<Long> edges = new TreeSet<>();
    for (Map<Long, Long> own : spans.values()) {
      own.forEach((first, last) -> edges.addAll(List.of(first, last + 1)));
    }
    return edges;
  }

  /** Returns the nodes with rows whose logs the store lacks at a time. */
  List<NodeInfo> lacking(ClusterMetadata metadata, long micros) {
    return nodesExcept(metadata, host -> covers(host, micros));
  }

  /** Returns the nodes whose logs the store has at a time, also one that is about to leave. */
  Set<UUID> covered(long micros) {
    return spans.keySet().stream().filter(host -> covers(host, micros)).collect(Collectors.toSet());
  }

  /** Returns the nodes that answer reads, except some. */
  static List<NodeInfo> nodesExcept(ClusterMetadata metadata, Predicate<UUID> isExcepted) {
    Set<UUID> reading = metadata.placement().readingNodes();
    return metadata.members().stream()
        .filter(node -> reading.contains(node.hostId()) && !isExcepted.test(node.hostId()))
        .toList();
  }

  private boolean covers(UUID host, long micros) {
    NavigableMap<Long, Long> own = spans.get(host);
    Map.Entry<Long, Long> span = own == null ? null : own.floorEntry(micros);
    return span != null && micros <= span.getValue();
  }

  /**
   * Returns whether some nodes alone can acknowledge a write to a keyspace, at {@code QUORUM} or
   * {@code LOCAL_QUORUM}. Otherwise each such write is in the log of another node.
   */
  static boolean areQuorum(
      List<NodeInfo> nodes, ClusterMetadata metadata, KeyspaceMetadata keyspace) {
    Set<UUID> hosts = nodes.stream().map(NodeInfo::hostId).collect(Collectors.toSet());
    boolean hasDatacenters = keyspace.replication() instanceof Replication.NetworkTopology;
    for (TokenRange range : metadata.placement().ranges(TokenRange.ALL)) {
      Map<String, Integer> lead = new HashMap<>();
      for (NodeInfo replica : metadata.replicas(keyspace.name(), range.first())) {
        lead.merge(
            hasDatacenters ? replica.datacenter() : "",
            hosts.contains(replica.hostId()) ? 1 : -1,
            Integer::sum);
      }
      if (lead.values().stream().anyMatch(votes -> votes > 0)) {
        return true;
      }
    }
    return false;
  }
}
