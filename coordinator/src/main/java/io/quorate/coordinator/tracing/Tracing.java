package io.quorate.coordinator.tracing;

import io.quorate.environment.Clock;
import io.quorate.environment.Randomness;
import java.net.InetAddress;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Starts the traces of a node, and keeps them when they have ended. A request is traced if its
 * client asks for it. In addition, a random share of all requests can be traced. Safe for
 * concurrent use.
 */
public final class Tracing {
  /** Limits for the traces that are shown together: a shard must not be busy with them for long. */
  private static final int SHOWN = 1_000;

  private static final long SHOWN_BYTES = 2 << 20;

  private final Clock clock;
  private final Randomness random;
  private final TraceIds ids;
  private final TraceStore store;

  /** The share of requests that are traced without being asked for. */
  private volatile double probability;

  /**
   * @param hostId ID of this node
   * @param generation grows with each start of this node
   */
  public Tracing(UUID hostId, long generation, Clock clock, Randomness random) {
    this.clock = clock;
    this.random = random;
    this.ids = new TraceIds(hostId, generation, clock);
    this.store = new TraceStore(clock);
  }

  /**
   * Sets the share of requests that are traced without being asked for.
   *
   * @throws IllegalArgumentException if it is not between 0 and 1
   */
  public void setProbability(double share) {
    if (!(share >= 0 && share <= 1)) {
      throw new IllegalArgumentException("a probability is a number from 0 to 1, and not " + share);
    }
    probability = share;
  }

  /** Returns whether to trace the next request although its client has not asked for it. */
  public boolean chooses() {
    double share = probability;
    return share > 0 && random.nextDouble() < share;
  }

  /**
   * Starts a trace.
   *
   * @param isRequested whether the client has asked for it
   * @param client address of the client; null if unknown
   * @param request kind of the request, in Cassandra's words
   * @param receivedNanos time at which the request was received
   */
  public Trace begin(
      boolean isRequested, @Nullable InetAddress client, String request, long receivedNanos) {
    byte[] address = client == null ? new byte[0] : client.getAddress();
    return new Trace(ids.next(), isRequested, address, request, clock, receivedNanos);
  }

  /**
   * Ends a trace, because its client gets the answer now, and keeps it.
   *
   * @param outcome the last event
   */
  public void end(Trace trace, String outcome) {
    trace.end(outcome);
    store.add(trace);
  }

  /** Returns a trace of this node; null if it has ended long ago, or never existed. */
  public @Nullable TraceRecord find(UUID id) {
    Trace found = store.find(id);
    return found == null ? null : found.record();
  }

  /** Returns the latest traces of this node, the oldest of them first. */
  public List<TraceRecord> latest() {
    return store.latest(SHOWN, SHOWN_BYTES).stream().map(Trace::record).toList();
  }
}
