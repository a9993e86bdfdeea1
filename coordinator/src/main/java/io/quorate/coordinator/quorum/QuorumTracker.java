package io.quorate.coordinator.quorum;

import io.quorate.coordinator.request.RequestFailure;
import io.quorate.metadata.ring.MissingReplicas;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.protocol.ConsistencyLevel;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Counts the answers of a request's replicas against its consistency level. Does no I/O and reads
 * no clock. One object per request; not thread-safe.
 *
 * <p>QUORUM of n replicas is n / 2 + 1: two quorums of one replica set share a replica, which is
 * why R + W &gt; N reads what was written (Gifford, Weighted Voting, SOSP 1979).
 */
public final class QuorumTracker {
  private final ConsistencyLevel level;
  private final @Nullable String countedDatacenter;
  private final @Nullable SortedMap<String, int[]> openByDatacenter;
  private final int required;
  private final int candidates;
  private int received;
  private int failed;

  private QuorumTracker(
      ConsistencyLevel level,
      @Nullable String countedDatacenter,
      @Nullable SortedMap<String, int[]> openByDatacenter,
      int required,
      int candidates) {
    this.level = level;
    this.countedDatacenter = countedDatacenter;
    this.openByDatacenter = openByDatacenter;
    this.required = required;
    this.candidates = candidates;
  }

  /**
   * @param replicas all replicas of the row, alive or not
   * @param missing further replicas, which never answer
   * @param localDatacenter data centre of the coordinator
   */
  public static QuorumTracker of(
      ConsistencyLevel level,
      List<NodeInfo> replicas,
      MissingReplicas missing,
      String localDatacenter) {
    if (level == ConsistencyLevel.EACH_QUORUM) {
      SortedMap<String, int[]> open = new TreeMap<>();
      replicas.forEach(r -> open.computeIfAbsent(r.datacenter(), dc -> new int[1])[0]++);
      missing.byDatacenter().keySet().forEach(name -> open.putIfAbsent(name, new int[1]));
      open.forEach((name, count) -> count[0] += missing.in(name));
      int required = 0;
      for (int[] count : open.values()) {
        count[0] = quorum(count[0]);
        required += count[0];
      }
      return new QuorumTracker(level, null, open, required, replicas.size());
    }
    String counted = level.isDatacenterLocal() ? localDatacenter : null;
    int candidates = counted(replicas, counted);
    int factor = candidates + (counted == null ? missing.total() : missing.in(counted));
    return new QuorumTracker(level, counted, null, required(level, factor), candidates);
  }

  /**
   * Returns the number of answers that a level needs. For EACH_QUORUM this applies to one data
   * centre.
   */
  private static int required(ConsistencyLevel level, int factor) {
    return switch (level) {
      case ANY, ONE, LOCAL_ONE -> 1;
      case TWO -> 2;
      case THREE -> 3;
      case QUORUM, LOCAL_QUORUM, SERIAL, LOCAL_SERIAL, EACH_QUORUM -> quorum(factor);
      case ALL -> factor;
    };
  }

  /**
   * Returns whether a level needs only one answer, from any of the replicas that count. For
   * EACH_QUORUM this is the case if there is only one replica.
   */
  static boolean isOfOne(ConsistencyLevel level, List<NodeInfo> replicas, String localDatacenter) {
    String counted = level.isDatacenterLocal() ? localDatacenter : null;
    return required(level, counted(replicas, counted)) == 1;
  }

  static int quorum(int replicas) {
    return replicas / 2 + 1;
  }

  public ConsistencyLevel level() {
    return level;
  }

  public int required() {
    return required;
  }

  /** Returns the number of replicas that count. */
  int candidates() {
    return candidates;
  }

  /** Returns whether the level can be reached without one of the replicas that count. */
  boolean mayLeaveOut() {
    return openByDatacenter == null && required < candidates;
  }

  /** Returns whether each replica that counts has to answer. */
  boolean needsAll() {
    return required >= candidates;
  }

  public int received() {
    return received;
  }

  public int failed() {
    return failed;
  }

  /** Returns whether answers of this replica count towards the level. */
  boolean counts(NodeInfo replica) {
    return countedDatacenter == null || countedDatacenter.equals(replica.datacenter());
  }

  /**
   * Checks that enough replicas are alive for the level.
   *
   * @return the error for the client; empty when enough are alive
   */
  Optional<RequestFailure> unavailable(List<NodeInfo> replicas, Predicate<NodeInfo> alive) {
    if (openByDatacenter != null) {
      for (var datacenter : openByDatacenter.entrySet()) {
        int needed = datacenter.getValue()[0];
        int up = counted(replicas.stream().filter(alive).toList(), datacenter.getKey());
        if (up < needed) {
          return Optional.of(RequestFailure.unavailable(level, needed, up));
        }
      }
      return Optional.empty();
    }
    int up = 0;
    for (int i = 0; i < replicas.size(); i++) {
      if (counts(replicas.get(i)) && alive.test(replicas.get(i))) {
        up++;
      }
    }
    return up < required
        ? Optional.of(RequestFailure.unavailable(level, required, up))
        : Optional.empty();
  }

  /** Records an answer. Returns true if this answer completes the level. */
  boolean answered(NodeInfo replica) {
    if (openByDatacenter != null) {
      int[] open = openByDatacenter.get(replica.datacenter());
      if (open == null || open[0] == 0) {
        return false;
      }
      open[0]--;
      return ++received == required;
    }
    return counts(replica) && ++received == required;
  }

  /** Records a refusal. Returns true if this refusal makes the level unreachable. */
  boolean refused(NodeInfo replica) {
    if (!counts(replica)) {
      return false;
    }
    failed++;
    return !isReached() && candidates - failed == required - 1;
  }

  /** Returns whether answers of these replicas would be enough. Records nothing. */
  public boolean isReachedBy(List<NodeInfo> answered) {
    if (openByDatacenter == null) {
      return counted(answered, countedDatacenter) >= required;
    }
    for (var datacenter : openByDatacenter.entrySet()) {
      if (counted(answered, datacenter.getKey()) < datacenter.getValue()[0]) {
        return false;
      }
    }
    return true;
  }

  /** Returns whether an answer of one more replica would help. Records nothing. */
  public boolean wants(List<NodeInfo> answered, NodeInfo replica) {
    if (openByDatacenter == null) {
      return counts(replica) && !isReachedBy(answered);
    }
    int[] open = openByDatacenter.get(replica.datacenter());
    return open != null && counted(answered, replica.datacenter()) < open[0];
  }

  private static int counted(List<NodeInfo> nodes, @Nullable String datacenter) {
    if (datacenter == null) {
      return nodes.size();
    }
    int counted = 0;
    for (int i = 0; i < nodes.size(); i++) {
      counted += nodes.get(i).datacenter().equals(datacenter) ? 1 : 0;
    }
    return counted;
  }

  boolean isReached() {
    return received >= required;
  }
}
