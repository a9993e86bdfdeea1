package io.quorate.cql.read;

import io.quorate.coordinator.request.RequestFailure;
import io.quorate.cql.request.ExecutionContext;
import io.quorate.cql.request.RequestException;
import io.quorate.environment.Shard;
import io.quorate.environment.ShardTurns;
import io.quorate.environment.Timer;
import io.quorate.environment.WorkloadId;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.Response;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Limits the number of scans that run at the same time. A scan is a read without a partition key.
 * It uses the shards for milliseconds again and again, and a request for one row must not wait for
 * thousands of scans.
 *
 * <p>The workloads that have scans divide the places equally, and batch work gets fewer. Each has
 * at least one place. It does not wait for the places that another one took while it was alone, so
 * the limit can be exceeded until those scans end. Belongs to one shard.
 */
final class ScanQueue {
  private final int maxRunning;

  private final Shard shard;
  private final ShardTurns turns;
  private final Map<WorkloadId, Places> byWorkload = new LinkedHashMap<>();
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

  /** The scans of one workload. */
  private static final class Places {
    final WorkloadId workload;
    final LinkedHashSet<Waiting> waiting = new LinkedHashSet<>();
    int running;

    Places(WorkloadId workload) {
      this.workload = workload;
    }
  }

  private static final class Waiting {
    final ExecutionContext context;
    final Scan scan;
    final Consumer<Response> answer;
    Timer timeout = () -> {};
    boolean hasEnded;

    Waiting(ExecutionContext context, Scan scan, Consumer<Response> answer) {
      this.context = context;
      this.scan = scan;
      this.answer = answer;
    }

    boolean isAbandoned() {
      return context.client().hasAbandoned(context.receiver());
    }
  }

  ScanQueue(Shard shard, ShardTurns turns, int maxRunning) {
    this.shard = shard;
    this.turns = turns;
    this.maxRunning = maxRunning;
  }

  /** Starts a scan now, or when others have ended. These may have a much longer time limit. */
  void add(ExecutionContext context, Scan scan, long leftNanos, Consumer<Response> answer) {
    ConsistencyLevel level = context.parameters().consistency();
    Places places = byWorkload.computeIfAbsent(context.client().workload(), Places::new);
    Waiting added = new Waiting(context, scan, answer);
    places.waiting.add(added);
    if (places.running + places.waiting.size() > share(places)) {
      added.timeout =
          shard.schedule(
              Math.max(0, leftNanos),
              () ->
                  refuse(places, added, RequestFailure.readTimeout(level, 0, 1, false).response()));
    }
    startWaiting();
  }

  /** Ends the waiting scans that were cancelled, or whose connections are closed. */
  void dropAbandoned() {
    for (Places places : List.copyOf(byWorkload.values())) {
      for (Waiting scan : places.waiting.stream().filter(Waiting::isAbandoned).toList()) {
        refuse(places, scan, RequestException.abandoned().response());
      }
    }
  }

  private static void refuse(Places places, Waiting scan, Response why) {
    if (places.waiting.remove(scan)) {
      scan.timeout.cancel();
      scan.answer.accept(why);
    }
  }

  private int share(Places places) {
    int ordinary = 0;
    for (WorkloadId each : byWorkload.keySet()) {
      ordinary += each.isBatch() ? 0 : 1;
    }
    return ordinary == 0
        ? Math.max(1, maxRunning / byWorkload.size())
        : places.workload.shareOf(maxRunning / ordinary);
  }

  /** Returns a workload that may start a scan. */
  private @Nullable Places nextToStart() {
    byWorkload.values().removeIf(places -> places.running == 0 && places.waiting.isEmpty());
    for (Places places : byWorkload.values()) {
      if (!places.waiting.isEmpty() && places.running < share(places)) {
        return places;
      }
    }
    return null;
  }

  private void startWaiting() {
    if (starting) {
      return; // called by a scan that was answered within the loop below
    }
    starting = true;
    RuntimeException bug = null;
    for (Places places = nextToStart(); places != null; places = nextToStart()) {
      try {
        startFirst(places);
      } catch (RuntimeException e) {
        bug = e; // this scan has been answered; start the others before rethrowing
      }
    }
    starting = false;
    if (bug != null) {
      throw bug;
    }
  }

  private void startFirst(Places places) {
    Waiting next = places.waiting.removeFirst();
    next.timeout.cancel();
    places.running++;
    Consumer<Response> end =
        response -> {
          if (!next.hasEnded) { // a bug after the answer gives a second one
            next.hasEnded = true;
            places.running--;
            next.answer.accept(response);
            startWaiting();
          }
        };
    turns.execute(places.workload, () -> next.scan.start(end));
  }
}
