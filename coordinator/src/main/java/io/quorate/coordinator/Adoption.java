package io.quorate.coordinator;

import io.quorate.coordinator.internode.Verb;
import io.quorate.coordinator.quorum.Replicas;
import io.quorate.coordinator.request.MetadataRing;
import io.quorate.coordinator.request.RequestFailure;
import io.quorate.environment.Answer;
import io.quorate.environment.Clock;
import io.quorate.environment.Shard;
import io.quorate.metadata.NodeInfo;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Waits until all live nodes use the metadata that this node has now, and have it on their disks.
 * Each node is asked until it confirms, or until gossip reports it as down.
 *
 * <p>Belongs to the shard that asked.
 */
final class Adoption {
  private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  private final Clock clock;
  private final Shard shard;
  private final Replicas replicas;
  private final long deadlineNanos;
  private final Answer<List<NodeInfo>, RequestFailure> answer;
  private final List<NodeInfo> down = new ArrayList<>();
  private final List<String> silent = new ArrayList<>();
  private int open;

  /**
   * @param answer receives the nodes that are down, which may still have older metadata
   */
  Adoption(
      Clock clock,
      Shard shard,
      Replicas replicas,
      long deadlineNanos,
      Answer<List<NodeInfo>, RequestFailure> answer) {
    this.clock = clock;
    this.shard = shard;
    this.replicas = replicas;
    this.deadlineNanos = deadlineNanos;
    this.answer = answer;
  }

  void start(MetadataRing ring) {
    List<NodeInfo> nodes = List.copyOf(ring.metadata().members());
    open = nodes.size();
    nodes.forEach(node -> ask(ring, node));
  }

  private void ask(MetadataRing ring, NodeInfo node) {
    if (replicas.isLocal(node)) {
      ring.whenDurable(this::ended);
    } else if (!replicas.isAlive(node)) {
      down.add(node);
      ended();
    } else if (clock.nanos() - deadlineNanos >= 0) {
      silent.add(node.internode().toString());
      ended();
    } else {
      replicas
          .internode()
          .ask(
              node.internode(),
              Verb.ADOPTED,
              clock.nanos() + PATIENCE_NANOS,
              payload -> "",
              Answer.of(
                  confirmed -> ended(), why -> shard.schedule(PAUSE_NANOS, () -> ask(ring, node))));
    }
  }

  private void ended() {
    if (--open > 0) {
      return;
    }
    if (silent.isEmpty()) {
      answer.succeeded(down);
    } else {
      answer.failed(
          RequestFailure.metadataUnknown(
              "The change was made, but these nodes have not confirmed it in time: "
                  + String.join(", ", silent)));
    }
  }
}
