package io.quorate.cql.read;

import io.quorate.coordinator.request.RequestFailure;
import io.quorate.environment.Shard;
import io.quorate.environment.Timer;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.Response;
import java.util.LinkedHashSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Limits the number of scans that run at the same time. A scan is a read without a partition key.
 * It uses the shards for milliseconds again and again, and a request for one row must not wait for
 * thousands of scans. Belongs to one shard.
 */
final class ScanQueue {
  private final int maxRunning;

  private final Shard shard;
  private final LinkedHashSet<Waiting> waiting = new LinkedHashSet<>();
  private int running;
  private boolean starting;

  /** A scan that has not started. */
  @FunctionalInterface
  interface Scan {
    /**
     * Starts the scan.
     *
     * @param answer called exactly once, on this shard, possibly before this method returns; also
     *     if it throws an exception
     */
    void start(Consumer<Response> answer);
  }

  private static final class Waiting {
    final Scan scan;
    final Consumer<Response> answer;
    @Nullable Timer timeout;

    Waiting(Scan scan, Consumer<Response> answer) {
      this.scan = scan;
      this.answer = answer;
    }
  }

  ScanQueue(Shard shard, int maxRunning) {
    this.shard = shard;
    this.maxRunning = maxRunning;
  }

  /**
   * Starts a scan now, or when others have ended. These may have a much longer time limit.
   *
   * @param level the level of the scan, for the error if it cannot start in time
   */
  void add(Scan scan, ConsistencyLevel level, long leftNanos, Consumer<Response> answer) {
    Waiting added = new Waiting(scan, answer);
    waiting.add(added);
    if (running == maxRunning) {
      added.timeout =
          shard.schedule(
              Math.max(0, leftNanos),
              () -> {
                if (waiting.remove(added)) {
                  answer.accept(RequestFailure.readTimeout(level, 0, 1, false).response());
                }
              });
    }
    startWaiting();
  }

  private void startWaiting() {
    if (starting) {
      return; // called by a scan that was answered within the loop below
    }
    starting = true;
    RuntimeException bug = null;
    while (running < maxRunning && !waiting.isEmpty()) {
      Waiting next = waiting.removeFirst();
      if (next.timeout != null) {
        next.timeout.cancel();
      }
      running++;
      try {
        next.scan.start(response -> {
          running--;
          next.answer.accept(response);
          startWaiting();
        });
      } catch (RuntimeException e) {
        bug = e; // this scan has been answered; start the others before rethrowing
      }
    }
    starting = false;
    if (bug != null) {
      throw bug;
    }
  }
}
