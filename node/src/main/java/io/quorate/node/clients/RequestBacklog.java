package io.quorate.node.clients;

/**
 * Tells a burst from a lasting excess, for requests that wait because too many are in flight.
 *
 * <p>The requests of a burst wait. An excess is <em>lasting</em> when requests have waited without
 * a break for {@code native_transport_timeout}, and the wait has reached a third of that time, or
 * no further request finds room to wait. From then on, a request is refused instead of waiting,
 * until a second has passed without a refusal. If the refusals went on for more than a second, and
 * requests wait again within a third of the timeout, it is still the same excess: the node or its
 * clients may only have paused.
 *
 * <p>Examples, for a timeout of 15 s and a node that answers 10,000 requests a second:
 *
 * <ul>
 *   <li>A client sends 100,000 requests at once. The last one waits for 10 s, and none is refused.
 *   <li>A loader always has 10,000 requests in flight. Each waits for 1 s, and none is refused.
 *   <li>Clients send 20,000 requests a second. After 15 s, the wait is 7.5 s. Now half of the
 *       requests are refused, and the others do not wait.
 * </ul>
 *
 * <p>Owned by its shard.
 */
final class RequestBacklog {
  private static final long CALM_NANOS = 1_000_000_000;

  /** The requests or connections that wait. */
  private int size;

  private long sinceNanos;
  private boolean hasRefused;
  private long refusedNanos;

  /** The first of the refusals that have followed each other without a calm second. */
  private long firstRefusedNanos;

  /** The time until which a new wait belongs to the excess of the last refusal. */
  private long rememberedNanos;

  void add(long nowNanos) {
    if (size++ == 0) {
      sinceNanos = nowNanos;
    }
  }

  void remove() {
    size--;
  }

  boolean isEmpty() {
    return size == 0;
  }

  /** Returns whether a wait that begins at a time would continue an excess. */
  boolean remembersExcess(long nanos) {
    return hasRefused && nanos - rememberedNanos < 0;
  }

  /** Returns whether an excess lasts. */
  boolean isRefusing(long nowNanos) {
    return hasRefused && nowNanos - refusedNanos < CALM_NANOS;
  }

  /**
   * Returns whether a request that cannot start is refused. Otherwise it waits.
   *
   * @param oldestNanos the time at which the first request of its queue was received
   * @param isFull whether no further request of its client finds room to wait
   */
  boolean refuses(long nowNanos, long oldestNanos, boolean isFull, long timeoutNanos) {
    boolean lasts =
        size > 0 && (remembersExcess(sinceNanos) || nowNanos - sinceNanos > timeoutNanos);
    boolean refuses =
        isRefusing(nowNanos) || (lasts && (isFull || nowNanos - oldestNanos > timeoutNanos / 3));
    if (refuses) {
      firstRefusedNanos = isRefusing(nowNanos) ? firstRefusedNanos : nowNanos;
      hasRefused = true;
      refusedNanos = nowNanos;
      // The rest of a burst is refused at once, and must not make the next burst an excess.
      boolean goesOn = nowNanos - firstRefusedNanos > CALM_NANOS;
      rememberedNanos = nowNanos + (goesOn ? timeoutNanos / 3 : 0);
    }
    return refuses;
  }
}
