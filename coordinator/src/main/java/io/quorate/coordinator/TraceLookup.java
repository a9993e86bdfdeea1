package io.quorate.coordinator;

import io.netty.buffer.ByteBuf;
import io.quorate.coordinator.internode.Internode;
import io.quorate.coordinator.internode.Verb;
import io.quorate.coordinator.internode.Wire;
import io.quorate.coordinator.quorum.Replicas;
import io.quorate.coordinator.request.RequestFailure;
import io.quorate.coordinator.request.Traces;
import io.quorate.coordinator.tracing.TraceIds;
import io.quorate.coordinator.tracing.TraceRecord;
import io.quorate.coordinator.tracing.Tracing;
import io.quorate.environment.Callback;
import io.quorate.metadata.NodeInfo;
import io.quorate.protocol.ConsistencyLevel;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Finds traces by id. The node that has coordinated a request keeps its trace, and the id names
 * this node. Drivers may ask any node, so a node asks the one that has the trace.
 *
 * <pre>
 *   TRACE    := trace id 16 bytes
 *   response := {@link TraceRecord}; empty if the node has no such trace
 * </pre>
 *
 * <p>Safe for use from every shard.
 */
public final class TraceLookup implements Traces {
  private final Replicas replicas;
  private final Internode internode;
  private final Tracing tracing;

  /**
   * Registers a message handler, so it must be created before the messaging starts.
   *
   * @param tracing has the traces of this node
   */
  public TraceLookup(Replicas replicas, Tracing tracing) {
    this.replicas = replicas;
    this.internode = replicas.internode();
    this.tracing = tracing;
    internode.onRequest(
        Verb.TRACE,
        Wire::readId,
        (from, epoch, deadline, id, reply) -> {
          TraceRecord found = tracing.find(id);
          ByteBuf response = reply.begin(found == null ? 0 : 1_024);
          if (found != null) {
            found.write(response);
          }
          reply.send(response);
        });
  }

  @Override
  public List<TraceRecord> latest() {
    return tracing.latest();
  }

  @Override
  public void find(
      UUID id, long deadlineNanos, Callback<Optional<TraceRecord>, RequestFailure> answer) {
    TraceRecord own = tracing.find(id);
    NodeInfo owner = own == null ? owner(id) : null;
    if (owner == null) {
      answer.succeeded(Optional.ofNullable(own));
    } else if (!replicas.isAlive(owner.hostId())) {
      answer.failed(RequestFailure.unavailable(ConsistencyLevel.ONE, 1, 0));
    } else {
      internode.ask(
          owner.internode(),
          Verb.TRACE,
          out -> Wire.writeId(out, id),
          internode.epoch(),
          deadlineNanos,
          in -> in.isReadable() ? Optional.of(TraceRecord.read(in)) : Optional.<TraceRecord>empty(),
          Callback.of(
              answer::succeeded,
              refusal ->
                  answer.failed(RequestFailure.readTimeout(ConsistencyLevel.ONE, 0, 1, false))));
    }
  }

  /** Returns the other node that may have a trace; null if there is none. */
  private @Nullable NodeInfo owner(UUID id) {
    for (NodeInfo node : replicas.ring().metadata().nodes()) {
      if (!replicas.isLocal(node) && TraceIds.isOf(id, node.hostId())) {
        return node;
      }
    }
    return null;
  }
}
