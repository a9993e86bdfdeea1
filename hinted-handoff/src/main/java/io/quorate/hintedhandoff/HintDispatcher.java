package io.quorate.hintedhandoff;

import io.quorate.environment.Shard;
import io.quorate.environment.Throttle;
import io.quorate.environment.Timer;
import io.quorate.environment.connections.CongestionWindow;
import io.quorate.hintedhandoff.HintSender.Result;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delivers hints to live targets, a few targets at a time. Each target is sent one batch after
 * another, with a limited number of hints in flight. After each batch there is a pause for the
 * throttle. The next batch is read when all hints of the current one are acknowledged, so the
 * delivered position is always known. If a hint fails, the delivery is aborted at that position and
 * repeated later. Hints that fail many times move to the end of the queue, so that they do not hold
 * up the others.
 *
 * <p>For a distant or slow target, the number of hints in flight and the size of a batch grow
 * together, by a {@link CongestionWindow}. Each delivery begins with the smallest one.
 *
 * <p>All work happens on one shard. The public methods may be called from any thread.
 */
public final class HintDispatcher {
  private static final Logger log = LoggerFactory.getLogger(HintDispatcher.class);

  private static final long HAND_OVER_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  /** The number of deliveries in a row whose first hint may fail before it is postponed. */
  private static final int MAX_FAILURES = 6;

  /** A target that acknowledges a write in this time is near: its window does not grow. */
  private static final long NEAR_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  /**
   * A window grows by a factor of at most the target's write time in milliseconds, and never by
   * more than this.
   */
  private static final int MAX_GROWTH = 256;

  /** The limit of a batch that has grown. It is well below the queue of a connection. */
  private static final int MAX_BATCH_BYTES = 4 << 20;

  /** The bytes in flight to a near target. In its commit log, clients wait behind them. */
  private static final int BURST_BYTES = 32 << 10;

  /** A target that answers more slowly gets one burst for each such time, so that its hints end. */
  private static final long BURST_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  private final Shard shard;
  private final HintStore store;
  private final HintConfig config;
  private volatile long bytesPerSecond;
  private final HintSender sender;

  private final Set<UUID> alive = new TreeSet<>();
  private final Map<UUID, Delivery> deliveries = new LinkedHashMap<>();

  /** For each target, the number of deliveries in a row that have failed at their first hint. */
  private final Map<UUID, Integer> failures = new HashMap<>();

  private @Nullable Timer timer;
  private boolean isRunning;
  private boolean isPaused;

  /**
   * True if hints for unreachable targets are sent too, because the sender passes them to others.
   */
  private boolean includesUnreachable;

  public HintDispatcher(Shard shard, HintStore store, HintConfig config, HintSender sender) {
    this.shard = shard;
    this.store = store;
    this.config = config;
    this.bytesPerSecond = config.bytesPerSecond();
    this.sender = sender;
  }

  /** Starts to deliver hints to live targets. The store must be open. */
  public void start() {
    shard.dispatch(() -> {
      isRunning = true;
      checkForHints();
    });
  }

  /** Aborts all deliveries. Hints in flight may still arrive. */
  public void stop() {
    shard.dispatch(() -> {
      isRunning = false;
      if (timer != null) {
        timer.cancel();
      }
      deliveries.values().forEach(Delivery::abort);
    });
  }

  /**
   * Pauses or resumes delivery. Hints in flight may still arrive. {@link #handOver} ignores a
   * pause, because the hints would be lost otherwise.
   *
   * @param done called on the shard
   */
  public void setPaused(boolean paused, Runnable done) {
    shard.dispatch(() -> {
      isPaused = paused;
      if (paused) {
        List.copyOf(deliveries.values()).forEach(Delivery::abort);
      } else {
        store.waitingTargets().forEach(this::begin);
      }
      done.run();
    });
  }

  /**
   * Delivers all hints, because this node leaves the cluster. The sender must pass the hints of
   * unreachable targets to another node. From now on, hints do not wait for their targets any more.
   *
   * @param deadlineNanos the end of the delivery, on the monotonic clock
   * @param done called on the shard when no hint is left, or at the deadline
   */
  public void handOver(long deadlineNanos, Runnable done) {
    shard.dispatch(() -> {
      includesUnreachable = true;
      transferRemaining(deadlineNanos, done);
    });
  }

  private void transferRemaining(long deadlineNanos, Runnable done) {
    store.afterPendingWrites(
        shard,
        () -> {
          boolean isEmpty = store.waitingTargets().isEmpty() && deliveries.isEmpty();
          if (isEmpty || !isRunning || store.clock().nanos() >= deadlineNanos) {
            done.run();
            return;
          }
          store.waitingTargets().forEach(this::begin);
          Timer _ =
              shard.schedule(HAND_OVER_PAUSE_NANOS, () -> transferRemaining(deadlineNanos, done));
        });
  }

  /** Starts the delivery to a target that is alive. */
  public void targetAlive(UUID target) {
    store.targetAlive(target);
    shard.dispatch(() -> {
      alive.add(target);
      begin(target);
    });
  }

  /** Aborts the delivery to a target that is down. */
  public void targetDown(UUID target) {
    store.targetDown(target);
    shard.dispatch(() -> {
      failures.remove(target);
      alive.remove(target);
      Delivery delivery = deliveries.get(target);
      if (delivery != null) {
        delivery.inflight = 0; // the time limit of a large hint can be minutes
        delivery.abort();
      }
    });
  }

  /** Live targets can have hints too, from single requests that failed. */
  private void checkForHints() {
    if (isRunning) {
      timer = shard.schedule(config.retryNanos(), this::checkForHints);
      store.waitingTargets().forEach(this::begin);
    }
  }

  private void begin(UUID target) {
    boolean hasRoom = deliveries.size() < config.maxTargets();
    boolean isDue =
        includesUnreachable || (!isPaused && (alive.contains(target) || sender.isGone(target)));
    if (isRunning && hasRoom && isDue && !deliveries.containsKey(target)) {
      Delivery delivery = new Delivery(target);
      deliveries.put(target, delivery);
      sender.began(target);
      delivery.readNext();
    }
  }

  private void ended(Delivery delivery) {
    deliveries.remove(delivery.target);
    sender.ended(delivery.target);
    if (delivery.arrived > 0) {
      log.info("delivered {} hints to node {}", delivery.arrived, delivery.target);
    }
    if (delivery.discarded > 0) {
      log.info(
          "discarded {} hints for node {}: they are too old, or their table or their target is gone",
          delivery.discarded,
          delivery.target);
    }
  }

  /** Changes the rate of the delivery to each target; 0 for no limit. Safe for any thread. */
  public void limitTo(long newBytesPerSecond) {
    bytesPerSecond = newBytesPerSecond;
  }

  /** The delivery to one target, until no hint is left or it is aborted. */
  private final class Delivery {
    private final Throttle throttle = new Throttle(store.clock(), bytesPerSecond);
    private final CongestionWindow window = new CongestionWindow(config.maxInflight());
    final UUID target;
    long arrived;
    long discarded;

    private TargetHints.@Nullable Batch batch;

    /** For each hint of the batch; null while it has no answer. */
    private @Nullable Result[] answers = new Result[0];

    private int next;
    private int inflight;
    private long inflightBytes;

    /** The sum of the {@link #weight weights} of the hints in flight. */
    private long inflightWeight;

    private long bursts = 1;
    private long batchSequence;
    private boolean isAborted;
    private boolean isSending;

    Delivery(UUID target) {
      this.target = target;
    }

    void readNext() {
      if (isAborted) {
        finish();
        return;
      }
      long bytes = (long) config.batchBytes() * window.size() / config.maxInflight();
      int maxBytes = Math.max(config.batchBytes(), (int) Math.min(bytes, MAX_BATCH_BYTES));
      store.next(target, maxBytes, shard, this::take);
    }

    private void take(TargetHints.@Nullable Batch taken) {
      if (taken == null || isAborted) {
        finish();
        return;
      }
      batch = taken;
      batchSequence++;
      answers = new Result[taken.hints().size()];
      next = 0;
      sendNext();
    }

    private void sendNext() {
      TargetHints.Batch current = batch;
      if (current == null || isSending) {
        return;
      }
      isSending = true; // an answer that comes at once must not lead to a recursion
      while (!isAborted && hasRoom() && next < current.hints().size()) {
        int place = next++;
        inflightBytes += current.hints().get(place).mutation().length;
        inflightWeight += weight(current.hints().get(place));
        long sequence = batchSequence;
        long sentNanos = store.clock().nanos();
        inflight++;
        sender.send(
            target,
            current.hints().get(place).mutation(),
            result -> shard.dispatch(() -> answered(sequence, place, sentNanos, result)));
      }
      isSending = false;
      if (inflight == 0 && (isAborted || next == current.hints().size())) {
        completed(current);
      }
    }

    /**
     * The window of a distant target is larger, and only its batches limit the bytes. Small hints
     * to a slow target share their places. Otherwise a commit log that lags by a second would get
     * one window a second, however few bytes that is.
     */
    private boolean hasRoom() {
      boolean sharesPlace =
          inflight < bursts * config.maxInflight() && inflightWeight < BURST_BYTES;
      return (inflight < window.size() || sharesPlace)
          && (inflightBytes < bursts * BURST_BYTES || window.size() > config.maxInflight());
    }

    /** Returns the size of a hint, but at most the part of a burst that one place stands for. */
    private int weight(Hint hint) {
      return Math.min(hint.mutation().length, Math.ceilDiv(BURST_BYTES, config.maxInflight()));
    }

    private void answered(long sequence, int place, long sentNanos, Result result) {
      if (sequence != batchSequence || batch == null || answers[place] != null) {
        return; // a late or duplicate answer
      }
      inflight--;
      inflightBytes -= batch.hints().get(place).mutation().length;
      inflightWeight -= weight(batch.hints().get(place));
      answers[place] = result;
      isAborted |= result == Result.FAILED;
      if (!isSending) { // an answer without a message says nothing about the link
        adaptWindow(batch.hints().get(place).mutation().length, store.clock().nanos() - sentNanos);
      }
      sendNext();
    }

    /**
     * A large hint counts as several. So the batch size doubles with each round trip, whatever the
     * size of the hints.
     */
    private void adaptWindow(int hintBytes, long tookNanos) {
      bursts = 1 + tookNanos / BURST_NANOS;
      long usualNanos = sender.writeNanos(target);
      long millis = usualNanos < NEAR_NANOS ? 1 : TimeUnit.NANOSECONDS.toMillis(usualNanos);
      int most = config.maxInflight() * (int) Math.min(millis, MAX_GROWTH);
      long count = 1 + (long) hintBytes * config.maxInflight() / config.batchBytes();
      window.answered((int) Math.min(count, most), tookNanos, usualNanos, most);
    }

    private void completed(TargetHints.Batch current) {
      batch = null;
      batchSequence++;
      int prefix = 0;
      while (prefix < answers.length && isEnded(prefix)) {
        prefix++;
      }
      if (prefix > 0) {
        long delivered = count(Result.DELIVERED, prefix);
        arrived += delivered;
        discarded += prefix - delivered;
        long offset = current.hints().get(prefix - 1).endOffset();
        store.done(target, current.fileNumber(), offset, delivered, prefix - delivered);
        failures.remove(target);
      } else if (answers[0] == Result.FAILED
          && failures.merge(target, 1, Integer::sum) >= MAX_FAILURES) {
        postponeFailed(current);
      }
      if (isAborted) {
        finish();
        return;
      }
      throttle.limitTo(bytesPerSecond);
      long pauseNanos = throttle.pauseNanos(current.bytes());
      if (pauseNanos == 0) {
        readNext();
      } else {
        Timer _ = shard.schedule(pauseNanos, this::readNext);
      }
    }

    /** Returns whether a hint of the batch needs no further attempt. */
    private boolean isEnded(int place) {
      return answers[place] == Result.DELIVERED || answers[place] == Result.DISCARDED;
    }

    private long count(Result wanted, int amongFirst) {
      return Arrays.stream(answers, 0, amongFirst).filter(answer -> answer == wanted).count();
    }

    private void postponeFailed(TargetHints.Batch current) {
      failures.remove(target);
      List<Hint> failed =
          IntStream.range(0, next).filter(i -> !isEnded(i)).mapToObj(current.hints()::get).toList();
      if (failed.size() < store.waitingHints(target)) {
        log.warn(
            "{} hints for node {} have failed {} times; they are sent after the others",
            failed.size(),
            target,
            MAX_FAILURES);
        long offset = current.hints().get(next - 1).endOffset();
        long delivered = count(Result.DELIVERED, next);
        store.postpone(
            target, current.fileNumber(), offset, failed, delivered, count(Result.DISCARDED, next));
      }
    }

    void abort() {
      isAborted = true;
      TargetHints.Batch current = batch;
      if (current != null && inflight == 0) {
        completed(current);
      }
    }

    private void finish() {
      ended(this);
      if (isAborted) {
        store.checkpoint(target);
      }
    }
  }
}
