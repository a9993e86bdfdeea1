package io.quorate.client;

import java.util.Collections;
import java.util.Iterator;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Passes the rows of a result to a subscriber as it requests them (Reactive Streams 1.0.4). It
 * holds one page at a time.
 *
 * <p>Safe for concurrent use. Each event calls {@link #drain}, in which only one thread works at a
 * time. So the subscriber's methods are never called concurrently or recursively.
 */
final class RowSubscription implements Flow.Subscription {
  private final AtomicLong demand = new AtomicLong();

  /** The events that {@link #drain} has not handled. The first one is the subscription itself. */
  private final AtomicInteger events = new AtomicInteger(1);

  /** Null after the end, so that the subscriber can be collected (rule 3.13). */
  private volatile Flow.@Nullable Subscriber<? super Row> subscriber;

  private volatile @Nullable Throwable failure;
  private volatile @Nullable ResultPage arrived;

  // Used by the thread that drains.
  private Iterator<Row> rows = Collections.emptyIterator();
  private @Nullable Supplier<CompletableFuture<ResultPage>> nextPage;
  private boolean isWaiting;

  private RowSubscription(
      Flow.Subscriber<? super Row> subscriber, Supplier<CompletableFuture<ResultPage>> firstPage) {
    this.subscriber = subscriber;
    this.nextPage = firstPage;
  }

  static void start(
      Flow.Subscriber<? super Row> subscriber, Supplier<CompletableFuture<ResultPage>> firstPage) {
    RowSubscription subscription = new RowSubscription(subscriber, firstPage);
    subscriber.onSubscribe(subscription);
    subscription.handleEvents();
  }

  @Override
  public void request(long count) {
    if (count <= 0) {
      failure = new IllegalArgumentException("request at least 1 row (rule 3.9), not " + count);
    } else {
      demand.updateAndGet(before -> before + count < 0 ? Long.MAX_VALUE : before + count);
    }
    drain();
  }

  @Override
  public void cancel() {
    subscriber = null;
  }

  private void drain() {
    if (events.getAndIncrement() == 0) {
      handleEvents();
    }
  }

  private void handleEvents() {
    for (int seen = 1; seen != 0; seen = events.addAndGet(-seen)) {
      for (Flow.Subscriber<? super Row> to = subscriber; to != null && step(to); ) {
        to = subscriber;
      }
    }
  }

  /** Sends one signal, or requests a page. Returns false if there is nothing to do now. */
  private boolean step(Flow.Subscriber<? super Row> to) {
    ResultPage page = arrived;
    if (page != null) {
      arrived = null;
      isWaiting = false;
      rows = page.rows().iterator();
      nextPage = page.hasNextPage() ? page::nextPageAsync : null;
    }
    Throwable error = failure;
    if (error != null) {
      cancel();
      to.onError(error);
    } else if (!rows.hasNext() && nextPage == null) {
      cancel();
      to.onComplete();
    } else if (isWaiting || demand.get() == 0) {
      return false;
    } else if (rows.hasNext()) {
      demand.decrementAndGet();
      send(rows.next(), to);
    } else {
      isWaiting = true;
      await(Objects.requireNonNull(nextPage).get());
    }
    return true;
  }

  /**
   * A subscriber must not throw (rule 2.13). If it does, it gets its exception as the last signal.
   */
  private void send(Row row, Flow.Subscriber<? super Row> to) {
    try {
      to.onNext(row);
    } catch (RuntimeException e) {
      failure = e;
    }
  }

  @SuppressWarnings("FutureReturnValueIgnored") // the subscriber gets each outcome
  private void await(CompletableFuture<ResultPage> request) {
    request.whenComplete((page, error) -> {
      if (error == null) {
        arrived = page;
      } else {
        failure = BlockingCall.unwrapped(error);
      }
      drain();
    });
  }
}
