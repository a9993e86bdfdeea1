package io.quorate.cql.read;

import io.quorate.protocol.Response;
import java.util.ArrayDeque;
import java.util.function.Consumer;

/**
 * Limits the number of scans that run at the same time. A scan is a read without a partition key.
 * It uses the shards for milliseconds again and again, and a request for one row must not wait for
 * thousands of scans. Belongs to one shard.
 */
final class ScanQueue {
  private final int maxRunning;

  private final ArrayDeque<Waiting> waiting = new ArrayDeque<>();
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

  private record Waiting(Scan scan, Consumer<Response> answer) {}

  ScanQueue(int maxRunning) {
    this.maxRunning = maxRunning;
  }

  /** Starts a scan now, or when others have ended. */
  void add(Scan scan, Consumer<Response> answer) {
    waiting.add(new Waiting(scan, answer));
    startWaiting();
  }

  private void startWaiting() {
    if (starting) {
      return; // called by a scan that was answered within the loop below
    }
    starting = true;
    RuntimeException bug = null;
    while (running < maxRunning && !waiting.isEmpty()) {
      Waiting next = waiting.remove();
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
