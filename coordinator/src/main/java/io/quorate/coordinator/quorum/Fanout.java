package io.quorate.coordinator.quorum;

import io.quorate.coordinator.internode.Internode;
import io.quorate.coordinator.internode.Internode.Pending;
import io.quorate.coordinator.internode.Internode.SharedRequest;
import io.quorate.coordinator.internode.TimeoutWheel;
import io.quorate.metadata.ring.NodeInfo;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * One request to replicas in other data centres. It crosses to each of them once: the first healthy
 * replica there is the <em>relay</em>, and passes it on to the others.
 *
 * <p>Example: a write at EACH_QUORUM goes to D, E and F in another data centre. D is the relay, and
 * has just died. When the answers are overdue, the write is sent straight to each replica. At
 * LOCAL_QUORUM nobody waits for these answers, so all three get hints instead.
 *
 * <p>Owned by the calling shard.
 */
public final class Fanout {
  private final Replicas replicas;
  private final SharedRequest request;
  private final BooleanSupplier isAwaited;
  private final List<Target> targets = new ArrayList<>();

  private record Target(NodeInfo replica, Pending answer) {}

  /**
   * @param isAwaited returns whether further answers are needed
   */
  public Fanout(Replicas replicas, SharedRequest request, BooleanSupplier isAwaited) {
    this.replicas = replicas;
    this.request = request;
    this.isAwaited = isAwaited;
  }

  /** Returns whether a replica is reached through a relay. */
  public static boolean reaches(Replicas replicas, NodeInfo replica) {
    return !replica.datacenter().equals(replicas.localDatacenter())
        && replicas.internode().peers().isInOtherRegion(replica.address());
  }

  /** Adds a replica for which {@link #reaches} holds. */
  public void add(NodeInfo replica, Pending answer) {
    targets.add(new Target(replica, answer));
  }

  public void send() {
    Internode internode = replicas.internode();
    targets.sort(
        Comparator.comparing((Target each) -> each.replica.datacenter())
            .thenComparing(each -> internode.peers().isCutOff(each.replica))
            .thenComparing(each -> internode.peers().isSick(each.replica)));
    for (int first = 0, end = 1; first < targets.size(); end++) {
      if (end == targets.size()
          || end - first == Internode.MAX_RELAYED
          || !datacenter(end).equals(datacenter(first))) {
        List<Target> group = targets.subList(first, end);
        internode.relay(
            group.stream().map(each -> each.replica.address()).toList(),
            request,
            group.stream().map(Target::answer).toList());
        if (group.size() > 1 && isAwaited.getAsBoolean()) {
          internode.timeouts().enter(new Repetition(group), overdueAtNanos(group));
        }
        first = end;
      }
    }
  }

  /**
   * The fastest replica sets the wait. Neither a slow relay nor another data centre prolongs it.
   */
  private long overdueAtNanos(List<Target> group) {
    long leastNanos = Long.MAX_VALUE;
    for (Target each : group) {
      leastNanos = Math.min(leastNanos, usualNanos(each.replica));
    }
    long now = replicas.nowNanos();
    long waitNanos = 2 * leastNanos + Replicas.MIN_OVERDUE_NANOS;
    return now + Math.min(waitNanos, (request.deadlineNanos() - now) / 2);
  }

  private String datacenter(int index) {
    return targets.get(index).replica.datacenter();
  }

  private long usualNanos(NodeInfo node) {
    Internode internode = replicas.internode();
    return Math.max(internode.peers().writeNanos(node), internode.usualNanos(node, request.verb()));
  }

  /** Sends the request straight to the overdue replicas of one relay. */
  private final class Repetition extends TimeoutWheel.Entry {
    private final List<Target> group;

    Repetition(List<Target> group) {
      this.group = group;
    }

    @Override
    public void timedOut() {
      for (Target each : group) {
        if (each.answer.isOpen() && isAwaited.getAsBoolean()) {
          replicas.internode().repeat(request, each.answer);
        }
      }
    }
  }
}
