package io.quorate.client;

import io.quorate.protocol.ErrorCode;
import io.quorate.protocol.QueryParameters;
import io.quorate.protocol.Request;
import io.quorate.protocol.Response;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Keeps the writes of a session in the order of the calls, by their timestamps.
 *
 * <p>A blocking write ends before the next call of its thread, so its coordinator can give it the
 * timestamp. An asynchronous write can be overtaken, and an idempotent one can arrive twice. These
 * writes get their timestamps here, and so does each write that begins while one of them runs.
 *
 * <p>The timestamps come from a reading of the cluster clock that begins after the call. So they
 * are above those of all writes that were acknowledged before the call, to any client, and the
 * clock of this machine does not matter. One reading runs at a time. Example: write 1 starts a
 * reading, and writes 2 and 3 are called meanwhile. The reading gives 500 to write 1. The next one
 * gives 700 to write 2, and 701 to write 3. No write waits for the result of another.
 *
 * <p>Safe for concurrent use.
 */
final class WriteOrder {
  private static final long SWEEP_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  private final Cluster cluster;
  private final boolean usesOwnClock;
  private final TimestampGenerator timestamps = new TimestampGenerator();

  /** The number of writes that have asked for a timestamp, and have not ended. */
  private final AtomicInteger running = new AtomicInteger();

  /** The writes without a timestamp, in order. A reading runs if there is any. Guarded by this. */
  private final List<Waiting> waiting = new ArrayList<>();

  /** Guarded by this. */
  private boolean isSweepScheduled;

  /** True once a timestamp is from this machine. A coordinator's might be lower than that. */
  private volatile boolean hasUsedOwnClock;

  private record Waiting(CompletableFuture<Long> timestamp, long deadlineNanos) {}

  WriteOrder(Cluster cluster, boolean usesOwnClock) {
    this.cluster = cluster;
    this.usesOwnClock = usesOwnClock;
  }

  boolean needsTimestamp(Statement statement, boolean isBlocking) {
    return statement.isUnconditionalWrite()
        && (!isBlocking
            || statement.isIdempotent()
            || usesOwnClock
            || hasUsedOwnClock
            || running.get() > 0)
        && !statement.hasTimestamp();
  }

  /** Returns the timestamp of the next write. Call {@link #end} when the write has ended. */
  CompletableFuture<Long> begin(long deadlineNanos) {
    running.incrementAndGet();
    if (usesOwnClock || !cluster.hasClock()) {
      hasUsedOwnClock = true;
      return CompletableFuture.completedFuture(timestamps.nextMicros());
    }
    Waiting write = new Waiting(new CompletableFuture<>(), deadlineNanos);
    boolean isFirst;
    synchronized (this) {
      isFirst = waiting.isEmpty();
      waiting.add(write);
      scheduleSweep();
    }
    if (isFirst) {
      readClock();
    }
    return write.timestamp();
  }

  void end() {
    running.decrementAndGet();
  }

  private synchronized List<Waiting> waitingNow() {
    return List.copyOf(waiting);
  }

  private void readClock() {
    List<Waiting> writes = waitingNow();
    long deadlineNanos =
        writes.stream()
            .mapToLong(Waiting::deadlineNanos)
            .reduce((one, other) -> one - other > 0 ? one : other)
            .orElseThrow();
    AnyNodeRequest.start(cluster, new Request.Options(), WriteOrder::clockMicros, deadlineNanos)
        .whenComplete((micros, error) -> {
          for (Waiting write : writes) {
            if (error == null) {
              write.timestamp().complete(timestamps.nextMicros(micros));
            } else {
              write.timestamp().completeExceptionally(error);
            }
          }
          if (removeFirst(writes.size())) {
            // In a closed session the reading fails at once, and so do its writes.
            cluster.later(0, this::readClock, this::readClock);
          }
        });
  }

  /** Returns whether writes are left. */
  private synchronized boolean removeFirst(int count) {
    waiting.subList(0, count).clear();
    return !waiting.isEmpty();
  }

  private static long clockMicros(Response response) {
    return toldMicros(response)
        .orElseThrow(() -> new ConnectionException("the node does not tell the cluster clock"));
  }

  /** Returns the time of the cluster clock in an answer to OPTIONS, if the node tells it. */
  static OptionalLong toldMicros(Response response) {
    if (!(response instanceof Response.Supported supported)) {
      throw new ConnectionException("unexpected " + response);
    }
    List<String> told = supported.options().get(QueryParameters.CLOCK_OPTION);
    if (told == null) {
      return OptionalLong.empty();
    }
    long micros = Long.parseLong(told.get(0));
    if (micros == QueryParameters.NO_TIMESTAMP) {
      throw new ServerException(
          new Response.Failure(
              ErrorCode.IS_BOOTSTRAPPING,
              "the node cannot issue timestamps because its clock is wrong: see nodetool status"));
    }
    return OptionalLong.of(micros);
  }

  /** Checks the deadlines of all writes together, which is cheaper than a timer for each. */
  private synchronized void scheduleSweep() {
    if (!isSweepScheduled && !waiting.isEmpty()) {
      isSweepScheduled = true;
      cluster.later(SWEEP_NANOS, this::sweep, () -> {});
    }
  }

  private void sweep() {
    long now = System.nanoTime();
    for (Waiting write : waitingNow()) {
      CompletableFuture<Long> timestamp = write.timestamp();
      if (write.deadlineNanos() - now < 0 && !timestamp.isDone()) {
        timestamp.completeExceptionally(
            new ConnectionException(
                "no node issued a timestamp in time, so the write was not sent"));
      }
    }
    synchronized (this) {
      isSweepScheduled = false;
      scheduleSweep();
    }
  }
}
