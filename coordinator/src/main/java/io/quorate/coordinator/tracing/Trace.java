package io.quorate.coordinator.tracing;

import io.quorate.environment.Clock;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/**
 * The trace of one request: events, each with the time since the request was received. Replicas may
 * answer after the client has its answer, so a trace takes some further events after its end.
 *
 * <p>Safe for concurrent use: the shards that work on the request add events.
 */
public final class Trace {
  /** Limit for the memory of a trace. A scan of a large cluster can have thousands of events. */
  private static final int MAX_BYTES = 64 << 10;

  /** Limit for the memory of events after the end. */
  private static final int LATE_BYTES = 1 << 10;

  /** Memory of a trace without texts. */
  private static final int OVERHEAD_BYTES = 500;

  /** Memory of an event or a parameter in addition to its text. */
  private static final int ENTRY_BYTES = 100;

  private static final String CUT = "no further events are kept of this request";

  private final UUID id;
  private final boolean isRequested;
  private final byte[] client;
  private final String request;
  private final Clock clock;
  private final long receivedNanos;
  private final long startedMicros;
  private final Map<String, String> parameters = new LinkedHashMap<>();
  private final List<TraceRecord.Event> events = new ArrayList<>();
  private int durationMicros = TraceRecord.RUNNING;
  private int bytes = OVERHEAD_BYTES;
  private int limitBytes = MAX_BYTES;
  private boolean isCut;
  private boolean showsAmounts = true;

  /**
   * @param isRequested whether the client has asked for this trace
   * @param client address of the client; empty if unknown
   * @param request kind of the request, in Cassandra's words
   * @param receivedNanos time at which the request was received
   */
  Trace(
      UUID id,
      boolean isRequested,
      byte[] client,
      String request,
      Clock clock,
      long receivedNanos) {
    this.id = id;
    this.isRequested = isRequested;
    this.client = client;
    this.request = request;
    this.clock = clock;
    this.receivedNanos = receivedNanos;
    this.startedMicros = clock.wallMicros() - (clock.nanos() - receivedNanos) / 1_000;
  }

  public UUID id() {
    return id;
  }

  /** Returns whether the client has asked for this trace, so that its response has the id. */
  public boolean isRequested() {
    return isRequested;
  }

  /**
   * Leaves the amounts of stored data out of the events. With the numbers of tombstones or of bytes
   * in a slice, a client could search for a deleted key.
   */
  public synchronized void hideAmounts() {
    showsAmounts = false;
  }

  public synchronized boolean showsAmounts() {
    return showsAmounts;
  }

  /** Sets a parameter of the request, such as its consistency level. */
  public synchronized void parameter(String name, String value) {
    String kept = TraceRecord.shortened(value);
    if (parameters.put(name, kept) == null) {
      bytes += ENTRY_BYTES + kept.length();
    }
  }

  /** Adds an event that takes place now. */
  public synchronized void add(String activity) {
    String kept = TraceRecord.shortened(activity);
    int size = ENTRY_BYTES + kept.length();
    if (bytes + size <= limitBytes) {
      bytes += size;
      events.add(new TraceRecord.Event(elapsedMicros(), kept));
    } else if (!isCut) {
      isCut = true;
      events.add(new TraceRecord.Event(elapsedMicros(), CUT));
    }
  }

  private int elapsedMicros() {
    return Math.clamp((clock.nanos() - receivedNanos) / 1_000, 0, Integer.MAX_VALUE);
  }

  /** Ends the trace with an event that it keeps in any case. The client gets its answer now. */
  synchronized void end(String outcome) {
    durationMicros = elapsedMicros();
    String kept = TraceRecord.shortened(outcome);
    events.add(new TraceRecord.Event(durationMicros, kept));
    bytes += ENTRY_BYTES + kept.length();
    limitBytes = Math.max(limitBytes, bytes);
    limitBytes = Math.min(limitBytes, bytes + LATE_BYTES);
  }

  /** Returns the most memory that the trace can take from now on. */
  synchronized int maxBytes() {
    return limitBytes + ENTRY_BYTES + CUT.length();
  }

  /** Returns the content of the trace as it is now. */
  synchronized TraceRecord record() {
    return new TraceRecord(id, client, request, parameters, startedMicros, durationMicros, events);
  }
}
