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
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.protocol.ConsistencyLevel;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Finds traces by id. The node that has coordinated a request keeps its trace, and the id names
 * this node. Drivers may ask any node, so a node asks the one that has the trace.
 *
 * <pre>
 *   TRACE    := trace id 16 bytes
 *   response := nothing, if the node has no such trace
 *             | id | started i64 | duration i32 | bytes16 client | text request
 *               | count u16 | (text name | text value)* | count u16 | (elapsed i32 | text)*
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
          if (found == null) {
            reply.ok();
          } else {
            reply.send(1_024, out -> write(out, found));
          }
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
          owner.address(),
          Verb.TRACE,
          out -> Wire.writeId(out, id),
          internode.epoch(),
          deadlineNanos,
          in -> in.isReadable() ? Optional.of(read(in)) : Optional.<TraceRecord>empty(),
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

  public static void write(ByteBuf out, TraceRecord trace) {
    Wire.writeId(out, trace.id());
    out.writeLong(trace.startedMicros()).writeInt(trace.durationMicros());
    Wire.writeBytes16(out, trace.client());
    Wire.writeText(out, trace.request());
    Wire.writeCount(out, trace.parameters().size());
    for (Map.Entry<String, String> each : trace.parameters().entrySet()) {
      Wire.writeText(out, each.getKey());
      Wire.writeText(out, each.getValue());
    }
    Wire.writeCount(out, trace.events().size());
    trace.events().forEach(it -> Wire.writeText(out.writeInt(it.elapsedMicros()), it.activity()));
  }

  public static TraceRecord read(ByteBuf in) {
    UUID id = Wire.readId(in);
    long startedMicros = in.readLong();
    int durationMicros = in.readInt();
    byte[] client = Wire.readBytes16(in);
    String request = Wire.readText(in);
    Map<String, String> parameters = new LinkedHashMap<>();
    for (int left = in.readUnsignedShort(); left > 0; left--) {
      parameters.put(Wire.readText(in), Wire.readText(in));
    }
    var events = Wire.readList(in, _ -> new TraceRecord.Event(in.readInt(), Wire.readText(in)));
    return new TraceRecord(id, client, request, parameters, startedMicros, durationMicros, events);
  }
}
