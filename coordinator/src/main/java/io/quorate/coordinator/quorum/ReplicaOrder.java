package io.quorate.coordinator.quorum;

import io.quorate.coordinator.health.Peers;
import io.quorate.coordinator.health.SlowReplicas;
import io.quorate.metadata.ring.NodeInfo;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.UUID;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/** Sorts the live replicas of a request by their health and their distance ({@link Peers}). */
public final class ReplicaOrder {
  private static final int SLOW_AT_SCANS = 2;
  private static final int SLOW = 4;
  private static final int SICK_READER = 8;
  private static final int PER_DISTANCE = 16;
  private static final int SICK = 1 << 11;
  private static final int IN_ONE_SET = 1 << 12;
  private static final int CUT_OFF = 1 << 13;

  private ReplicaOrder() {}

  /**
   * Returns the replicas for a read: this node, its rack, its data centre, and then the nearest
   * other ones. In each data centre, {@link SlowReplicas} and cold nodes come late, and sick nodes
   * last. Near nodes whose answers count in several sets come first unless they are slow. While
   * ownership changes, these are both old and new owners.
   *
   * @param isScan also avoids the replicas that are slow only at scans and lookups
   */
  public static List<NodeInfo> forRead(Replicas replicas, RequestQuorum quorum, boolean isScan) {
    return nearestFirst(replicas, quorum, isScan, SICK_READER);
  }

  /**
   * The same for an increment. It cannot ask two replicas, so sick nodes follow all others. That
   * includes this node if its disk is slow; a slow network would delay the way to any leader.
   */
  public static List<NodeInfo> ofLeaders(Replicas replicas, RequestQuorum quorum) {
    Peers peers = replicas.internode().peers();
    List<NodeInfo> leaders = nearestFirst(replicas, quorum, false, SICK);
    Peers.Link own = peers.own();
    if ((own != null && own.trouble() == Peers.Trouble.SLOW_DISK)
        || peers.refusesRows(replicas.localHostId())) {
      leaders.sort(Comparator.comparing(replicas::isLocal));
    }
    leaders.sort(Comparator.comparing(peers::isCutOff));
    return leaders;
  }

  private static List<NodeInfo> nearestFirst(
      Replicas replicas, RequestQuorum quorum, boolean isScan, int sickRank) {
    Peers peers = replicas.internode().peers();
    SlowReplicas slow = replicas.internode().slowReplicas();
    long now = replicas.nowNanos();
    return sorted(
        replicas,
        quorum,
        replica -> {
          int rank = 0;
          if (!replicas.isLocal(replica)) {
            int distance = peers.distance(replica);
            rank += PER_DISTANCE * Math.max(distance, Peers.IN_DATACENTER);
            rank += distance == Peers.IN_RACK ? 0 : 1;
            rank += slow.contains(replica, now) || peers.isSpared(replica, now) ? SLOW : 0;
            rank +=
                isScan && replicas.internode().slowScanners().contains(replica, now)
                    ? SLOW_AT_SCANS
                    : 0;
            rank += peers.isSick(replica) ? sickRank : 0;
          }
          boolean isFastInSeveralSets =
              quorum.weight(replica) > 1
                  && peers.distance(replica) <= Peers.IN_DATACENTER
                  && (rank & (SLOW_AT_SCANS | SLOW | sickRank)) == 0;
          rank += isFastInSeveralSets ? 0 : IN_ONE_SET;
          return isScan
              ? rank * quorum.targets().size() + placeOfRack(peers, replica, quorum.targets())
              : rank;
        });
  }

  /**
   * Counts the replicas whose racks are asked before that of a replica. The order is the same for
   * all ranges, so a lookup at a quorum asks two racks of three. It begins at the rack of this
   * node, so that all racks get the same load.
   */
  private static int placeOfRack(Peers peers, NodeInfo replica, List<NodeInfo> targets) {
    Peers.Link own = peers.own();
    String start = own == null ? "" : own.node().rack();
    boolean wraps = replica.rack().compareTo(start) < 0;
    int place = 0;
    for (int i = 0; i < targets.size(); i++) {
      String rack = targets.get(i).rack();
      boolean isOnSameSide = (rack.compareTo(start) < 0) == wraps;
      place += (isOnSameSide ? rack.compareTo(replica.rack()) < 0 : wraps) ? 1 : 0;
    }
    return place;
  }

  /**
   * Returns the replicas that may propose the updates of a partition: the healthy ones of this data
   * centre first, in the order of their tokens. So all coordinators of a data centre choose the
   * same one.
   */
  public static List<NodeInfo> ofProposers(Replicas replicas, RequestQuorum quorum) {
    Peers peers = replicas.internode().peers();
    return sorted(
        replicas,
        quorum,
        replica ->
            Math.max(peers.distance(replica), Peers.IN_DATACENTER)
                + (peers.isSick(replica) ? SICK : 0)
                + (peers.isCutOff(replica) ? CUT_OFF : 0));
  }

  /** Returns a proposer if it is a live replica, else the first one; null if there is none. */
  public static @Nullable NodeInfo proposer(Replicas replicas, RequestQuorum quorum, UUID wanted) {
    List<NodeInfo> all = ofProposers(replicas, quorum);
    return all.stream()
        .filter(each -> each.hostId().equals(wanted))
        .findFirst()
        .orElse(all.isEmpty() ? null : all.getFirst());
  }

  /**
   * @param rank is lower for a better replica
   */
  private static List<NodeInfo> sorted(
      Replicas replicas, RequestQuorum quorum, ToIntFunction<NodeInfo> rank) {
    List<NodeInfo> targets = quorum.targets();
    int count = targets.size();
    // Each number is a rank and, for replicas of the same rank, the position in the targets.
    int[] order = new int[count];
    int live = 0;
    for (int i = 0; i < count; i++) {
      NodeInfo replica = targets.get(i);
      if (quorum.weight(replica) > 0 && replicas.canAnswer(replica, quorum)) {
        order[live++] = rank.applyAsInt(replica) * count + i;
      }
    }
    Arrays.sort(order, 0, live);
    List<NodeInfo> sorted = new ArrayList<>(live);
    for (int i = 0; i < live; i++) {
      sorted.add(targets.get(order[i] % count));
    }
    return sorted;
  }
}
