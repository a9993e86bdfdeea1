package io.quorate.coordinator.request;

import io.quorate.coordinator.tracing.TraceRecord;
import io.quorate.environment.Callback;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/** The traces of requests. Called on a shard, which also gets the answer. */
public interface Traces {
  /** Returns the latest traces of requests that this node has coordinated, the oldest first. */
  List<TraceRecord> latest();

  /**
   * Finds the trace of a request that this node or another one has coordinated.
   *
   * @param answer empty if there is none, or no longer
   */
  void find(UUID id, long deadlineNanos, Callback<Optional<TraceRecord>, RequestFailure> answer);
}
