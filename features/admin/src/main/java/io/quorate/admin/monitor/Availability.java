package io.quorate.admin.monitor;

import io.quorate.admin.api.OverviewAnswers.KeyspaceAvailability;
import io.quorate.admin.api.OverviewAnswers.LevelShares;
import io.quorate.coordinator.quorum.RequestQuorum;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.schema.KeyspaceMetadata;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.sstable.row.TokenRange;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The share of the rows of each keyspace that a request can reach, by consistency level. It asks
 * the coordinator's own rule, {@link RequestQuorum}, for each token range. So it is also right
 * while ownership changes.
 *
 * <p>Example: of four nodes, A and B are down, and each row has three replicas. Half of the ranges
 * have both A and B among their replicas. ONE reaches all rows, QUORUM half of them, and ALL none.
 *
 * <p>Keyspaces that have the same replicas are computed once. Immutable.
 *
 * @param datacenter the data centre of the coordinator, for LOCAL_QUORUM
 * @param down the nodes that the coordinator believes to be down
 * @param refusingWrites the nodes that are up and take no writes, for example with a full disk
 */
record Availability(
    ClusterMetadata metadata, String datacenter, Set<UUID> down, Set<UUID> refusingWrites) {
  static final int MAX_KEYSPACES = 200;

  /** Enough for 20 different replications on 1,000 nodes with 16 tokens each. */
  private static final int MAX_RANGES = 320_000;

  private static final List<ConsistencyLevel> LEVELS =
      List.of(
          ConsistencyLevel.ONE,
          ConsistencyLevel.LOCAL_QUORUM,
          ConsistencyLevel.QUORUM,
          ConsistencyLevel.ALL,
          ConsistencyLevel.SERIAL);

  /** Returns whether an earlier result is still valid. Most epochs change no replica. */
  boolean isSameAs(Availability earlier) {
    return metadata.hasSameNodes(earlier.metadata)
        && metadata.placement().isAnnouncing() == earlier.metadata.placement().isAnnouncing()
        && metadata.schemaVersion().equals(earlier.metadata.schemaVersion())
        && metadata.missed().equals(earlier.metadata.missed())
        && down.equals(earlier.down)
        && refusingWrites.equals(earlier.refusingWrites);
  }

  /**
   * Returns the keyspaces, the least available ones first. Leaves out those beyond the limits. This
   * may take a second in a large cluster, so it must not run on a shard.
   */
  List<KeyspaceAvailability> keyspaces() {
    List<KeyspaceAvailability> all = new ArrayList<>();
    forEachKeyspace(
        this::levels,
        (keyspace, levels) ->
            all.add(
                new KeyspaceAvailability(
                    keyspace.name(), keyspace.replication().totalFactor(), levels)));
    return all.stream()
        .sorted(
            Comparator.comparingDouble(
                each -> each.levels().stream().mapToDouble(LevelShares::writes).sum()))
        .limit(MAX_KEYSPACES)
        .toList();
  }

  /**
   * Returns the keyspaces in which the nodes that are down have used up the fault tolerance of some
   * rows. With two replicas there never was any. Costs as much as {@link #keyspaces}.
   */
  List<String> keyspacesAtRisk() {
    List<String> names = new ArrayList<>();
    if (!down.isEmpty()) {
      forEachKeyspace(
          name -> share(token -> isAtRisk(name, token)) > 0,
          (keyspace, isAtRisk) -> {
            if (isAtRisk) {
              names.add(keyspace.name());
            }
          });
    }
    return names;
  }

  private boolean isAtRisk(String keyspace, long token) {
    List<NodeInfo> replicas = metadata.replicas(keyspace, token);
    return !replicas.stream().allMatch(this::isUp)
        && Stream.of(ConsistencyLevel.QUORUM, ConsistencyLevel.LOCAL_QUORUM)
            .map(level -> RequestQuorum.ofWrite(metadata, keyspace, token, level, datacenter))
            .filter(quorum -> quorum.unavailable(this::isUp).isEmpty())
            .anyMatch(quorum -> replicas.stream().anyMatch(each -> hasBecomeVital(each, quorum)));
  }

  private boolean hasBecomeVital(NodeInfo replica, RequestQuorum quorum) {
    Predicate<NodeInfo> isOther = each -> !each.hostId().equals(replica.hostId());
    return quorum.unavailable(isOther).isEmpty()
        && quorum.unavailable(isOther.and(this::isUp)).isPresent();
  }

  /** Computes a value once for keyspaces with the same replicas. Skips those beyond the limits. */
  private <T> void forEachKeyspace(
      Function<String, T> compute, BiConsumer<KeyspaceMetadata, T> use) {
    int maxComputed =
        Math.clamp(MAX_RANGES / Math.max(1, metadata.ring().rangeCount()), 1, MAX_KEYSPACES);
    Map<String, T> computed = new TreeMap<>();
    for (KeyspaceMetadata keyspace : metadata.keyspaces()) {
      T value =
          computed.entrySet().stream()
              .filter(
                  other -> metadata.placement().hasSameReplicas(keyspace.name(), other.getKey()))
              .findFirst()
              .map(Map.Entry::getValue)
              .orElse(null);
      if (value == null && computed.size() < maxComputed) {
        value = compute.apply(keyspace.name());
        computed.put(keyspace.name(), value);
      }
      if (value != null) {
        use.accept(keyspace, value);
      }
    }
  }

  private List<LevelShares> levels(String keyspace) {
    return LEVELS.stream()
        .map(level ->
            new LevelShares(
                level.name(),
                share(token -> canRead(keyspace, token, level)),
                share(token -> canWrite(keyspace, token, level))))
        .toList();
  }

  private boolean canRead(String keyspace, long token, ConsistencyLevel level) {
    if (level == ConsistencyLevel.SERIAL) {
      return canWrite(keyspace, token, level); // it is a round of Paxos too
    }
    return RequestQuorum.ofRead(metadata, keyspace, token, level, datacenter)
        .unavailable(this::isUp)
        .isEmpty();
  }

  private boolean canWrite(String keyspace, long token, ConsistencyLevel level) {
    return RequestQuorum.ofWrite(metadata, keyspace, token, level, datacenter)
        .unavailable(replica ->
            isUp(replica)
                && !refusingWrites.contains(replica.hostId())
                && (!level.isSerial()
                    || metadata.placement().isKnownReplica(replica.hostId(), keyspace, token)))
        .isEmpty();
  }

  private boolean isUp(NodeInfo replica) {
    return !down.contains(replica.hostId());
  }

  /** Returns the share of the tokens that pass a test. It is 1 only if all pass, 0 if none does. */
  private double share(LongPredicate isAvailable) {
    double available = 0;
    double unavailable = 0;
    for (TokenRange range : metadata.placement().ranges(TokenRange.ALL)) {
      double tokens = Math.max(1, (double) range.last() - (double) range.first());
      if (isAvailable.test(range.first())) {
        available += tokens;
      } else {
        unavailable += tokens;
      }
    }
    return unavailable == 0
        ? 1
        : Math.min(available / (available + unavailable), Math.nextDown(1.0));
  }
}
