package io.quorate.coordinator;

import io.quorate.coordinator.internode.Internode;
import io.quorate.coordinator.internode.TimeoutWheel;
import io.quorate.coordinator.internode.Verb;
import io.quorate.coordinator.quorum.Replicas;
import io.quorate.environment.Backoff;
import io.quorate.environment.Callback;
import io.quorate.environment.Shard;
import io.quorate.metadata.ring.NodeInfo;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Waits until some nodes use the metadata that this node has now, and have it on their disks. Each
 * node is asked until it confirms, until gossip reports it as down or stalled, or until the
 * deadline.
 *
 * <p>Owned by the calling shard.
 */
final class EpochBarrier extends TimeoutWheel.Entry {
  private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(1);

  /**
   * The nodes that may still have older metadata.
   *
   * @param silent the nodes that are alive, but have not confirmed in time
   */
  record Missing(List<NodeInfo> down, List<NodeInfo> silent) {
    /** Returns the addresses of all these nodes; empty if there are none. */
    String addresses() {
      return Stream.concat(down.stream(), silent.stream())
          .map(node -> node.internode().toString())
          .collect(Collectors.joining(", "));
    }
  }

  private final Shard shard;
  private final Replicas replicas;
  private final Consumer<Missing> ended;
  private final List<NodeInfo> down = new ArrayList<>();
  private final List<NodeInfo> awaited = new ArrayList<>();
  private final Backoff backoff;

  EpochBarrier(Shard shard, Replicas replicas, Consumer<Missing> ended) {
    this.shard = shard;
    this.replicas = replicas;
    this.ended = ended;
    this.backoff = replicas.internode().backoff();
  }

  void start(List<NodeInfo> nodes, long deadlineNanos) {
    awaited.addAll(nodes);
    replicas.internode().timeouts().enter(this, deadlineNanos);
    nodes.forEach(this::ask);
  }

  private void ask(NodeInfo node) {
    if (!awaited.contains(node)) {
      return; // the deadline has passed
    }
    if (replicas.isLocal(node)) {
      replicas.ring().whenDurable(() -> stopAwaiting(node));
    } else if (!replicas.storesMetadata(node.hostId())) {
      down.add(node);
      stopAwaiting(node);
    } else {
      replicas
          .internode()
          .ask(
              node.address(),
              Verb.ADOPTED,
              replicas.nowNanos()
                  + replicas.internode().timeoutNanos(node, Verb.ADOPTED, TIMEOUT_NANOS),
              Internode.EMPTY,
              Callback.of(
                  confirmed -> stopAwaiting(node),
                  refusal -> shard.schedule(backoff.nextNanos(), () -> ask(node))));
    }
  }

  private void stopAwaiting(NodeInfo node) {
    if (awaited.remove(node) && awaited.isEmpty()) {
      leaveWheel();
      ended.accept(new Missing(down, List.of()));
    }
  }

  @Override
  public void timedOut() {
    List<NodeInfo> silent = List.copyOf(awaited);
    awaited.clear();
    ended.accept(new Missing(down, silent));
  }
}
