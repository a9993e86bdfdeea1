package io.quorate.lab.bench;

import io.quorate.client.ConnectionException;
import io.quorate.client.ServerException;
import io.quorate.tools.cli.CommandFailed;
import io.quorate.tools.cli.Pause;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a number of requests in flight, or sends requests at a fixed rate, and measures their
 * latency. At a fixed rate latency is measured from when the request was due, so that stalls of the
 * server are included (no coordinated omission).
 *
 * <p>Started by one thread; completions run on the driver's event loops.
 */
final class LoadGenerator {
  private static final long RETRY_PAUSE_MILLIS = 10;

  /** The longest latency that is distinguished. */
  static final long HIGHEST_MICROS = TimeUnit.MINUTES.toMicros(5);

  private final Recorder recorder = new Recorder(1, HIGHEST_MICROS, 3);
  private final Histogram latencyMicros = new Histogram(1, HIGHEST_MICROS, 3);
  private @Nullable Histogram lastTaken;
  private final LongAdder completed = new LongAdder();
  private final Map<String, Long> errors = new ConcurrentSkipListMap<>();
  private final AtomicLong started = new AtomicLong();
  private CompletableFuture<?> running = CompletableFuture.completedFuture(null);
  private volatile boolean stopped;
  private volatile @Nullable Throwable lastFailure;

  /** Returns the latencies of all successful requests, after the last one has ended. */
  synchronized Histogram latencyMicros() {
    takeLatencies();
    return latencyMicros;
  }

  /**
   * Returns the latencies of the successful requests that have ended since the last call. The next
   * call overwrites the histogram.
   */
  synchronized Histogram takeLatencies() {
    Histogram taken = recorder.getIntervalHistogram(lastTaken);
    latencyMicros.add(taken);
    lastTaken = taken;
    return taken;
  }

  /** Returns the number of successful requests. */
  long completed() {
    return completed.sum();
  }

  long failed() {
    return errors.values().stream().mapToLong(Long::longValue).sum();
  }

  Map<String, Long> errors() {
    return errors;
  }

  @Nullable Throwable lastFailure() {
    return lastFailure;
  }

  /** Stops sending new requests. */
  void stop() {
    stopped = true;
  }

  /**
   * Sends requests from a new thread, until the limit is reached or {@link #stop} is called.
   *
   * @param rate requests a second; null to send as fast as answers arrive
   */
  void start(@Nullable Integer rate, int concurrency, long limit, long seed, Source source) {
    running =
        CompletableFuture.runAsync(
            rate == null
                ? () -> closedLoop(concurrency, limit, seed, source)
                : () -> fixedRate(rate, concurrency, limit, seed, source),
            Thread.ofPlatform().daemon()::start);
  }

  /** Waits until the last request has ended, but not beyond a time of {@link System#nanoTime}. */
  boolean endsBy(long dueNanos) {
    return running
        .thenApply(_ -> true)
        .completeOnTimeout(false, dueNanos - System.nanoTime(), TimeUnit.NANOSECONDS)
        .join();
  }

  /** Waits until the last request has ended. */
  void awaitEnd() {
    running.join();
  }

  /** Checks the writes of the rows that exist before a measurement. */
  void requireNoFailure() {
    if (failed() > 0) {
      throw new CommandFailed("writing the data failed: " + errors);
    }
  }

  /**
   * Runs {@code concurrency} chains of requests. Each chain sends its next request when the last
   * one has ended.
   *
   * @param limit number of requests of all chains together
   */
  private void closedLoop(int concurrency, long limit, long seed, Source source) {
    Semaphore ended = new Semaphore(0);
    SplittableRandom seeds = new SplittableRandom(seed);
    for (int i = 0; i < concurrency; i++) {
      sendChain(limit, seeds.split(), source, ended);
    }
    ended.acquireUninterruptibly(concurrency);
  }

  /** Sends one request, with any driver. */
  interface Source {
    CompletionStage<?> send(long number, SplittableRandom random);
  }

  private void sendChain(long limit, SplittableRandom random, Source source, Semaphore ended) {
    long number = started.getAndIncrement();
    if (stopped || number >= limit) {
      ended.release();
      return;
    }
    long begin = System.nanoTime();
    source
        .send(number, random)
        .whenComplete((_, failure) -> {
          record(begin, failure);
          if (failure == null) {
            sendChain(limit, random, source, ended);
          } else {
            // A node may refuse requests at once: do not retry in a busy loop.
            CompletableFuture.delayedExecutor(RETRY_PAUSE_MILLIS, TimeUnit.MILLISECONDS)
                .execute(() -> sendChain(limit, random, source, ended));
          }
        });
  }

  /** Sends requests at a fixed rate, with at most {@code concurrency} in flight. */
  private void fixedRate(long perSecond, int concurrency, long limit, long seed, Source source) {
    Semaphore free = new Semaphore(concurrency);
    SplittableRandom random = new SplittableRandom(seed);
    long begin = System.nanoTime();
    for (long number = 0; number < limit && !stopped; number++) {
      long due = begin + (long) (number * 1e9 / perSecond);
      Pause.untilNanos(due);
      free.acquireUninterruptibly();
      source
          .send(number, random)
          .whenComplete((page, failure) -> {
            record(due, failure);
            free.release();
          });
    }
    free.acquireUninterruptibly(concurrency);
  }

  private void record(long begin, @Nullable Throwable failure) {
    long micros = (System.nanoTime() - begin) / 1_000;
    if (failure == null) {
      recorder.recordValue(Math.clamp(micros, 1, HIGHEST_MICROS));
      completed.increment();
    } else {
      Throwable cause =
          failure instanceof CompletionException && failure.getCause() != null
              ? failure.getCause()
              : failure;
      lastFailure = cause;
      errors.merge(kind(cause), 1L, Long::sum);
    }
  }

  private static String kind(Throwable cause) {
    return switch (cause) {
      case ServerException refused -> refused.code().name();
      case ConnectionException unreached -> "CONNECTION";
      default -> cause.getClass().getSimpleName();
    };
  }
}
