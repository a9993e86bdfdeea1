package io.quorate.coordinator;

import io.netty.buffer.ByteBuf;
import io.quorate.coordinator.internode.Internode;
import io.quorate.coordinator.internode.Internode.Status;
import io.quorate.coordinator.internode.Verb;
import io.quorate.coordinator.replica.ReadCodec;
import io.quorate.coordinator.request.MetadataRing;
import io.quorate.coordinator.request.RequestFailure;
import io.quorate.coordinator.tracing.TraceIds;
import io.quorate.coordinator.tracing.TraceRecord;
import io.quorate.coordinator.tracing.Tracing;
import io.quorate.environment.Answer;
import io.quorate.metadata.NodeInfo;
import io.quorate.protocol.ConsistencyLevel;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Predicate;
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
public final class TraceLookup {
  private final UUID hostId;
  private final MetadataRing ring;
  private final Internode internode;
  private final Predicate<UUID> liveness;
  private final Tracing tracing;

  /**
   * Registers a message handler, so it must be created before the messaging starts.
   *
   * @param hostId ID of this node
   * @param liveness returns whether another node is considered alive
   * @param tracing has the traces of this node
   */
  TraceLookup(
      UUID hostId,
      MetadataRing ring,
      Internode internode,
      Predicate<UUID> liveness,
      Tracing tracing) {
    this.hostId = hostId;
    this.ring = ring;
    this.internode = internode;
    this.liveness = liveness;
    this.tracing = tracing;
    internode.onRequest(
        Verb.TRACE,
        ReadCodec::readUuid,
        (from, epoch, deadline, id, reply) -> {
          TraceRecord found = tracing.find(id);
          ByteBuf response = reply.begin(Status.OK, found == null ? 0 : 1_024);
          if (found != null) {
            found.write(response);
          }
          reply.send(response);
        });
  }

  /**
   * Finds a trace. The answer arrives on this shard, possibly before the call returns.
   *
   * @param answer empty if there is no such trace; fails if the node that has it does not answer
   */
  void find(UUID id, long deadlineNanos, Answer<Optional<TraceRecord>, RequestFailure> answer) {
    TraceRecord own = tracing.find(id);
    NodeInfo owner = own == null ? owner(id) : null;
    if (owner == null) {
      answer.succeeded(Optional.ofNullable(own));
    } else if (!liveness.test(owner.hostId())) {
      answer.failed(RequestFailure.unavailable(ConsistencyLevel.ONE, 1, 0));
    } else {
      internode.ask(
          owner.internode(),
          Verb.TRACE,
          out -> ReadCodec.writeUuid(out, id),
          internode.epoch(),
          deadlineNanos,
          in -> in.isReadable() ? Optional.of(TraceRecord.read(in)) : Optional.<TraceRecord>empty(),
          Answer.of(
              answer::succeeded,
              refusal ->
                  answer.failed(RequestFailure.readTimeout(ConsistencyLevel.ONE, 0, 1, false))));
    }
  }

  /** Returns the other node that may have a trace; null if there is none. */
  private @Nullable NodeInfo owner(UUID id) {
    for (NodeInfo node : ring.metadata().nodes()) {
      if (!node.hostId().equals(hostId) && TraceIds.isOf(id, node.hostId())) {
        return node;
      }
    }
    return null;
  }
}
