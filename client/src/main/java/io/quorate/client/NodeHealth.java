package io.quorate.client;

import io.netty.channel.EventLoop;
import io.quorate.protocol.ErrorCode;
import io.quorate.protocol.Response;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;

/**
 * The results of the requests to one node: counted for {@link NodeMetrics}, and used to decide
 * whether other nodes are preferred. Safe for concurrent use.
 */
final class NodeHealth {
  /** The time for which a node counts as overloaded after it refused a request for that reason. */
  private static final long OVERLOADED_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  /** The kinds of errors that the node did not return itself. */
  private static final String TIMEOUT = "TIMEOUT";

  private static final String CONNECTION = "CONNECTION";

  private final CircuitBreaker breaker = new CircuitBreaker(System::nanoTime);
  private final Map<EventLoop, LatencyRecorder> latencies = new ConcurrentHashMap<>();
  private final Map<String, LongAdder> errors = new ConcurrentHashMap<>();
  private final LongAdder retries = new LongAdder();
  private final LongAdder speculativeRequests = new LongAdder();
  private volatile boolean wasOverloaded;
  private volatile long overloadedNanos;

  /** Returns the recorder for the connections of an event loop. */
  LatencyRecorder latencies(EventLoop loop) {
    return latencies.computeIfAbsent(loop, owner -> new LatencyRecorder());
  }

  /** Notes that a request is being sent. */
  void sending() {
    breaker.sending();
  }

  void succeeded() {
    breaker.succeeded();
  }

  /** Notes an error. A hot partition says nothing about the health of the node. */
  void refused(Response.Failure failure) {
    if (failure.isOfHotPartition()) {
      count(failure.code().name());
      breaker.succeeded();
    } else {
      refused(failure.code());
    }
  }

  /** Notes that the node answered with an error. */
  void refused(ErrorCode code) {
    count(code.name());
    switch (code) {
      case OVERLOADED -> {
        // The breaker ignores this. Otherwise the other nodes would soon be overloaded too.
        overloadedNanos = System.nanoTime();
        wasOverloaded = true;
      }
      case SERVER_ERROR, IS_BOOTSTRAPPING -> breaker.failed();
      default -> breaker.succeeded(); // the statement is wrong or replicas fail; this node works
    }
  }

  /**
   * Notes that the node did not answer a request. A timeout does not count as a failure, because
   * the application may have set a short one. {@link SilenceWatch} notices a node that hangs.
   */
  void unanswered(ConnectionException error) {
    if (error.isTimeout()) {
      count(TIMEOUT);
    } else {
      count(CONNECTION);
      breaker.failed();
    }
  }

  private void count(String kindOfError) {
    errors.computeIfAbsent(kindOfError, kind -> new LongAdder()).increment();
  }

  void retrying() {
    retries.increment();
  }

  void speculating() {
    speculativeRequests.increment();
  }

  /** Returns whether the node refused a request as overloaded during the last 100 ms. */
  boolean isOverloaded() {
    return wasOverloaded && System.nanoTime() - overloadedNanos < OVERLOADED_NANOS;
  }

  /** Returns whether other nodes are preferred, because this one fails most requests. */
  boolean isFailing() {
    return breaker.isAvoiding();
  }

  NodeMetrics metrics(int openConnections, int inFlight, boolean isAvoided) {
    long[] times = new long[Latencies.BUCKETS];
    latencies.values().forEach(recorder -> recorder.addTo(times));
    Latencies answered = new Latencies(times);
    Map<String, Long> failed = new HashMap<>();
    errors.forEach((kind, count) -> failed.put(kind, count.sum()));
    return new NodeMetrics(
        answered.count() + failed.getOrDefault(TIMEOUT, 0L) + failed.getOrDefault(CONNECTION, 0L),
        failed,
        retries.sum(),
        speculativeRequests.sum(),
        openConnections,
        inFlight,
        isAvoided,
        answered);
  }
}
