package io.quorate.cql.system;

import io.quorate.coordinator.request.ClusterView;
import io.quorate.coordinator.request.RequestFailure;
import io.quorate.coordinator.request.Traces;
import io.quorate.coordinator.tracing.TraceIds;
import io.quorate.coordinator.tracing.TraceRecord;
import io.quorate.environment.Callback;
import io.quorate.environment.Done;
import io.quorate.environment.TimeUuid;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.protocol.types.BigEndian;
import io.quorate.protocol.types.CqlType.Scalar;
import io.quorate.protocol.types.JavaValues;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The tables system_traces.sessions and system_traces.events, from which drivers and cqlsh read
 * traces. Every node finds the trace with a given id. Without an id, a node shows only traces of
 * requests that it has coordinated itself. A role sees its own traces. For the traces of other
 * roles it needs SELECT on these tables, because statements may contain values.
 */
record TraceTables(ClusterView cluster, Traces traces) {
  private static final String TRACES = "system_traces";
  private static final int UUID_BYTES = 16;

  List<VirtualTable> all() {
    return List.of(
        table(
            "sessions",
            "session_id uuid PK, client inet, command text, coordinator inet, coordinator_port int,"
                + " duration int, parameters map<text, text>, request text, started_at timestamp",
            this::session),
        table(
            "events",
            "session_id uuid PK, event_id timeuuid CK, activity text, source inet, source_elapsed"
                + " int, source_port int, thread text",
            this::events));
  }

  private VirtualTable table(
      String name, String columns, BiConsumer<TraceRecord, VirtualTable.Rows> fill) {
    return VirtualTable.spread(
        TRACES,
        name,
        columns,
        rows -> traces.latest().forEach(trace -> fill.accept(trace, rows)),
        (key, deadlineNanos, rows, answer) -> find(key, deadlineNanos, rows, answer, fill));
  }

  private void find(
      byte[] key,
      long deadlineNanos,
      VirtualTable.Rows rows,
      Callback<Done, RequestFailure> answer,
      BiConsumer<TraceRecord, VirtualTable.Rows> fill) {
    if (key.length != UUID_BYTES) {
      answer.succeeded(Done.DONE); // an empty value is no id
      return;
    }
    traces.find(
        new UUID(BigEndian.readLong(key, 0), BigEndian.readLong(key, Long.BYTES)),
        deadlineNanos,
        Callback.of(
            found -> {
              found.ifPresent(trace -> fill.accept(trace, rows));
              answer.succeeded(Done.DONE);
            },
            answer::failed));
  }

  private void session(TraceRecord trace, VirtualTable.Rows rows) {
    boolean hasEnded = trace.durationMicros() != TraceRecord.RUNNING;
    VirtualTable.Row row =
        rows.begin()
            .ownedBy(reader -> trace.isOf(reader.name(), reader.id()))
            .set("session_id", trace.id())
            .set("command", "QUERY")
            .set("duration", hasEnded ? trace.durationMicros() : null)
            .set("parameters", trace.parameters())
            .set("request", trace.request())
            .set("started_at", Instant.ofEpochMilli(Math.floorDiv(trace.startedMicros(), 1_000L)));
    if (trace.client().length > 0) {
      row.set("client", JavaValues.decode(Scalar.INET, trace.client()));
    }
    NodeInfo node = owner(trace.id());
    if (node != null) {
      row.set("coordinator", NodeTables.internodeAddress(node))
          .set("coordinator_port", node.internode().port());
    }
  }

  /** Adds the events. Their ids have their times, which are in order. */
  private void events(TraceRecord trace, VirtualTable.Rows rows) {
    NodeInfo node = owner(trace.id());
    Object address = node == null ? null : NodeTables.internodeAddress(node);
    long lastSteps = 0;
    for (TraceRecord.Event event : trace.events()) {
      long micros = trace.startedMicros() + event.elapsedMicros();
      long steps = micros * TimeUuid.STEPS_PER_MICRO + TimeUuid.EPOCH_STEPS;
      lastSteps = Math.max(lastSteps + 1, steps);
      VirtualTable.Row row =
          rows.begin()
              .ownedBy(reader -> trace.isOf(reader.name(), reader.id()))
              .set("session_id", trace.id())
              .set("event_id", TimeUuid.of(lastSteps, trace.id().getLeastSignificantBits()))
              .set("activity", event.activity())
              .set("source", address)
              .set("thread", "coordinator") // cqlsh prints it behind the activity
              .set("source_elapsed", event.elapsedMicros());
      if (node != null) {
        row.set("source_port", node.internode().port());
      }
    }
  }

  /** Returns the node that has coordinated a request; null if it has left the cluster. */
  private @Nullable NodeInfo owner(UUID trace) {
    return cluster.metadata().nodes().stream()
        .filter(node -> TraceIds.isOf(trace, node.hostId()))
        .findFirst()
        .orElse(null);
  }
}
