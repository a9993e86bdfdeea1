package io.quorate.coordinator.replica;

/** The writer that waits for a mutation. It decides how a replica that is behind slows it down. */
public enum WriteClass {
  /**
   * A read or a round of Paxos that repairs a replica, or the leader of a counter. It never waits,
   * and is never refused.
   */
  URGENT,
  /** An ordinary client. */
  INTERACTIVE,
  /** A client with a batch workload. It gets the rate that the ordinary clients leave. */
  BATCH,
  /** Hints, repair and streaming. They share that rate, may wait longer, and are elastic work. */
  BACKGROUND;

  public static WriteClass ofClient(boolean isBatch) {
    return isBatch ? BATCH : INTERACTIVE;
  }

  boolean isOfClient() {
    return this == INTERACTIVE || this == BATCH;
  }

  boolean getsLeftovers() {
    return this == BATCH || this == BACKGROUND;
  }
}
