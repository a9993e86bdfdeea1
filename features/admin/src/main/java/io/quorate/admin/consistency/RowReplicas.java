package io.quorate.admin.consistency;

import io.quorate.coordinator.quorum.QuorumTracker;
import io.quorate.coordinator.quorum.RequestQuorum;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.schema.Replication;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.sstable.row.TokenRange;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/** The replicas of the rows with one token, and the needs of each level among them. Immutable. */
record RowReplicas(ClusterMetadata metadata, String keyspace, long token) {

  /**
   * Returns one row for each way in which the replicas of a keyspace are spread over data centres.
   * There is more than one only with SimpleStrategy in several data centres.
   */
  static List<RowReplicas> kindsOf(ClusterMetadata metadata, String keyspace) {
    boolean areAlike =
        Objects.requireNonNull(metadata.keyspace(keyspace)).replication()
                instanceof Replication.NetworkTopology
            || metadata.nodes().stream().map(NodeInfo::datacenter).distinct().count() <= 1;
    Map<Map<String, Integer>, RowReplicas> kinds = new LinkedHashMap<>();
    for (TokenRange range : metadata.placement().ranges(TokenRange.ALL)) {
      RowReplicas row = new RowReplicas(metadata, keyspace, range.first());
      kinds.putIfAbsent(row.byDatacenter(), row);
      if (areAlike) {
        break;
      }
    }
    return List.copyOf(kinds.values());
  }

  List<NodeInfo> all() {
    return metadata.replicas(keyspace, token);
  }

  List<NodeInfo> in(String datacenter) {
    return all().stream().filter(each -> each.datacenter().equals(datacenter)).toList();
  }

  Map<String, Integer> byDatacenter() {
    Map<String, Integer> counts = new TreeMap<>();
    all().forEach(each -> counts.merge(each.datacenter(), 1, Integer::sum));
    return counts;
  }

  QuorumTracker quorum(LevelInUse use) {
    return QuorumTracker.of(
        use.level(), all(), metadata.placement().missingReplicas(keyspace), use.datacenter());
  }

  /** A conditional update is also found at the replicas that have only accepted it. */
  ReplicaOverlap overlap(LevelInUse write, LevelInUse read) {
    ReplicaOverlap applied = ReplicaOverlap.least(all(), quorum(write), quorum(read));
    ConsistencyLevel serial = write.serialLevel();
    if (serial == null || !applied.hasGap() || !awaits(read, serial)) {
      return applied;
    }
    return ReplicaOverlap.least(all(), quorum(write.at(serial)), quorum(read));
  }

  private boolean awaits(LevelInUse read, ConsistencyLevel serial) {
    RequestQuorum quorum =
        RequestQuorum.ofRead(metadata, keyspace, token, read.level(), read.datacenter());
    return switch (quorum.awaitedUpdates(0).scope()) {
      case NONE -> false;
      case OF_DATACENTER -> serial == ConsistencyLevel.LOCAL_SERIAL;
      case ALL -> true;
    };
  }

  /** Returns how many replicas may be down, whichever they are; -1 if the level always fails. */
  int mayBeDown(LevelInUse use) {
    QuorumTracker quorum = quorum(use);
    int least = all().size();
    for (String failsFirst : byDatacenter().keySet()) {
      List<NodeInfo> up = new ArrayList<>(all());
      up.sort(Comparator.comparing(each -> each.datacenter().equals(failsFirst)));
      while (!up.isEmpty() && quorum.isReachedBy(up)) {
        up.removeLast();
      }
      least = Math.min(least, all().size() - up.size());
    }
    return least - 1;
  }
}
