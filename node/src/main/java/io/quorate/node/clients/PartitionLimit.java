package io.quorate.node.clients;

import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Limits the requests in flight for one partition, once they take too long. Without it, a hot
 * partition would fill the queues of its replicas, and all other requests would wait behind it. The
 * limit follows the time of the answers, so it also protects replicas on other nodes.
 *
 * <p>A window of {@link #WINDOW_NANOS} is slow if even its fastest answer has missed the target
 * (Nichols and Jacobson: Controlling Queue Delay, 2012). After two slow windows in a row, the limit
 * is the number of requests that are answered within the target. Each other window raises it by a
 * quarter. So a burst or a short pause causes no refusal.
 *
 * <p>Example: the replicas answer 10,000 requests a second for a partition, and clients send
 * 50,000. With a target of 100 ms, about 1,000 are in flight, and four of five are refused.
 *
 * <p>A shard has a fixed number of these objects, and chooses one by the token. Each serves one
 * partition at a time. A hot partition soon finds its object free, and then keeps it. Owned by its
 * shard.
 */
final class PartitionLimit {
  /** Slow answers do not lower the limit further, because the replicas may just be distant. */
  private static final int FEW_REQUESTS = 256;

  /** Refusals of replicas do not lower the limit further. */
  private static final int LEAST_REQUESTS = 32;

  /** The limit while answers are fast. It bounds the first burst, before any answer is late. */
  static final int MOST_REQUESTS = 4_096;

  private static final long WINDOW_NANOS = 100_000_000;
  private static final int SLOW_WINDOWS = 2;

  /** The limit ends when the partition has had no request for this time. */
  private static final long IDLE_NANOS = 1_000_000_000;

  /** A write counts as a further request for each of these sizes, up to {@link #MAX_WEIGHT}. */
  private static final int WEIGHT_BYTES = 8 << 10;

  private static final int MAX_WEIGHT = 16;

  private @Nullable UUID table;
  private long token;
  private int inFlight;
  private int limit = MOST_REQUESTS;
  private long lastEndNanos;
  private long windowBeganNanos;
  private long fastestNanos;
  private int answeredInWindow;
  private int slowInARow;

  /** Returns the number of small requests for which a request counts. */
  static int weight(int writtenBytes) {
    return Math.min(1 + writtenBytes / WEIGHT_BYTES, MAX_WEIGHT);
  }

  /** Returns whether this object serves a partition. If it is free, it does so from now on. */
  boolean claim(UUID wantedTable, long wantedToken, long nowNanos) {
    boolean isSame = token == wantedToken && wantedTable.equals(table);
    boolean isFree =
        inFlight == 0
            && (nowNanos - lastEndNanos > IDLE_NANOS || (!isSame && limit == MOST_REQUESTS));
    if (isFree || table == null) {
      table = wantedTable;
      token = wantedToken;
      limit = MOST_REQUESTS;
      slowInARow = 0;
      beginWindow(nowNanos);
      return true;
    }
    return isSame;
  }

  int inFlight() {
    return inFlight;
  }

  /** Counts a request as in flight. Returns false instead if it is to be refused. */
  boolean take(int weight) {
    if (inFlight >= limit) {
      return false;
    }
    inFlight += weight;
    return true;
  }

  /**
   * Ends a request whose time says nothing about the queue, because it has failed.
   *
   * @param wasRefused whether a replica had no room for it. A query that needs several reads would
   *     then hardly ever complete, unless fewer queries begin
   */
  void failed(int weight, long nowNanos, boolean wasRefused) {
    inFlight -= weight;
    lastEndNanos = nowNanos;
    if (wasRefused) {
      limit = Math.clamp(inFlight / 2, LEAST_REQUESTS, limit);
    }
  }

  /**
   * @param targetNanos the time within which requests should be answered
   */
  void succeeded(int weight, long beganNanos, long nowNanos, long targetNanos) {
    inFlight -= weight;
    lastEndNanos = nowNanos;
    answeredInWindow += weight;
    fastestNanos = Math.min(fastestNanos, nowNanos - beganNanos);
    long lengthNanos = nowNanos - windowBeganNanos;
    if (lengthNanos < WINDOW_NANOS) {
      return;
    }
    if (fastestNanos <= targetNanos) {
      slowInARow = 0;
      limit = Math.min(limit + limit / 4, MOST_REQUESTS);
    } else if (++slowInARow >= SLOW_WINDOWS) {
      long inTime = answeredInWindow * targetNanos / lengthNanos;
      limit = (int) Math.min(limit, Math.max(FEW_REQUESTS, inTime));
    }
    beginWindow(nowNanos);
  }

  private void beginWindow(long nowNanos) {
    windowBeganNanos = nowNanos;
    fastestNanos = Long.MAX_VALUE;
    answeredInWindow = 0;
  }
}
