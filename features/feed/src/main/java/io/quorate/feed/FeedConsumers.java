package io.quorate.feed;

import io.quorate.metadata.ClusterMetadata;
import io.quorate.sstable.row.TokenRange;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.TimeUnit;

/**
 * The consumers that have asked this node for its entries since its start. They are kept only for
 * operators: the feed does not depend on them.
 *
 * <p>A consumer that has stopped may come back, so it stays listed until its cursor expires. There
 * are two exceptions: it had run for less than ten minutes, as a look from the shell does, or a
 * newer consumer has taken over its tokens for as long.
 *
 * <p>Safe for concurrent use.
 */
public final class FeedConsumers {
  private static final int MAX_CONSUMERS = 1_000;
  private static final long STOPPED_NANOS = TimeUnit.MINUTES.toNanos(1);
  private static final long LASTING_NANOS = TimeUnit.MINUTES.toNanos(10);

  private final FeedLog log;

  /** The consumer that has asked last comes last. */
  private final LinkedHashMap<FeedCursor.Origin, Seen> consumers = new LinkedHashMap<>();

  /**
   * One consumer.
   *
   * @param lagNanos the age of its position on this node
   * @param idleNanos the time since its last request
   */
  public record Lag(UUID table, TokenRange tokens, long lagNanos, long idleNanos) {}

  /**
   * Three stamps: the position of the last request, and the times of the first and the last one.
   */
  private record Seen(long position, long first, long last) {
    boolean isLasting() {
      return last - first >= LASTING_NANOS;
    }
  }

  FeedConsumers(FeedLog log) {
    this.log = log;
  }

  synchronized void asked(FeedCursor.Origin origin, long position) {
    if (position > TailRequest.OF_NEW_NODE) {
      long now = log.nextStamp();
      Seen before = consumers.get(origin);
      consumers.putLast(
          origin,
          new Seen(
              Math.max(position, log.state().first()), before == null ? now : before.first, now));
      if (consumers.size() > MAX_CONSUMERS) {
        // Invented consumers must not push out a real one that has stopped.
        consumers.remove(
            consumers.entrySet().stream()
                .filter(each -> !each.getValue().isLasting())
                .findFirst()
                .orElse(consumers.firstEntry())
                .getKey());
      }
    }
  }

  /** Returns the consumers whose cursors can still be used. */
  public synchronized List<Lag> list(ClusterMetadata metadata) {
    long now = log.nextStamp();
    for (FeedCursor.Origin origin : List.copyOf(consumers.keySet())) {
      Seen seen = Objects.requireNonNull(consumers.get(origin));
      boolean isGone =
          now - seen.last > STOPPED_NANOS
              && (!seen.isLasting()
                  || seen.position < log.state().floor()
                  || hasSuccessor(origin, seen));
      if (isGone || origin.interruption(metadata) != null) {
        consumers.remove(origin);
      }
    }
    List<Lag> lags = new ArrayList<>();
    consumers.forEach((origin, seen) ->
        lags.add(new Lag(origin.table(), origin.tokens(), now - seen.position, now - seen.last)));
    return lags;
  }

  private boolean hasSuccessor(FeedCursor.Origin origin, Seen stopped) {
    return consumers.entrySet().stream()
        .anyMatch(other ->
            other.getValue().first > stopped.last
                && other.getValue().isLasting()
                && other.getKey().table().equals(origin.table())
                && other.getKey().tokens().contains(origin.tokens().first()));
  }
}
