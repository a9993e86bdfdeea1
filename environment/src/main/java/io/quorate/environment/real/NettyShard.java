package io.quorate.environment.real;

import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.channel.SingleThreadEventLoop;
import io.netty.util.concurrent.FastThreadLocal;
import io.netty.util.concurrent.ScheduledFuture;
import io.quorate.environment.Shard;
import io.quorate.environment.Timer;
import io.quorate.environment.threads.TaskBatches;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A Netty event loop as a shard. Safe for use from any thread. */
final class NettyShard implements Shard, TaskBatches.Loop {
  private static final FastThreadLocal<NettyShard> CURRENT = new FastThreadLocal<>();

  private final int index;
  private final EventLoop loop;
  private final double scale;
  private final Consumer<Throwable> onFailure;

  /** Used by this shard only. */
  private final TaskBatches batches = new TaskBatches(this);

  /** The tasks of {@link #afterCurrentBatch}. Used by this shard only. */
  private final ArrayDeque<Runnable> afterInput = new ArrayDeque<>();

  private final Runnable runAfterInput = this::runAfterInput;

  NettyShard(int index, EventLoop loop, double scale, Consumer<Throwable> onFailure) {
    this.scale = scale;
    this.index = index;
    this.loop = loop;
    this.onFailure = onFailure;
    loop.execute(() -> CURRENT.set(this));
  }

  /** Returns the shard of the calling thread, of any node in this process. */
  static @Nullable NettyShard running() {
    return CURRENT.getIfExists();
  }

  EventLoop loop() {
    return loop;
  }

  /** The shard whose event loop serves a connection. */
  static NettyShard of(Channel connection, List<NettyShard> shards) {
    for (NettyShard shard : shards) {
      if (shard.loop.equals(connection.eventLoop())) {
        return shard;
      }
    }
    throw new IllegalStateException("a connection belongs to no shard");
  }

  @Override
  public int index() {
    return index;
  }

  @Override
  public int scaled(int fullLimit) {
    return (int) Math.ceil(fullLimit * scale);
  }

  @Override
  public boolean isCurrent() {
    return loop.inEventLoop();
  }

  @Override
  public void execute(Runnable task) {
    NettyShard sender = CURRENT.getIfExists();
    if (sender == null) {
      submit(() -> run(task));
    } else {
      sender.batches.add(task, this);
    }
  }

  @Override
  public void planSubmission(Runnable submission) {
    submit(submission);
  }

  @Override
  public void submitAll(List<Runnable> tasks) {
    submit(() -> runAll(tasks));
  }

  private void submit(Runnable task) {
    try {
      loop.execute(task);
    } catch (RejectedExecutionException e) {
      // This happens only while the process ends, when no one waits for the task.
      if (!loop.isShuttingDown()) {
        throw e;
      }
    }
  }

  @Override
  public Timer schedule(long delayNanos, Runnable task) {
    ScheduledFuture<?> future = loop.schedule(() -> run(task), delayNanos, TimeUnit.NANOSECONDS);
    return () -> future.cancel(false);
  }

  // The loop first handles all sockets that are ready, and then its tasks in order. A task that is
  // queued now therefore runs after the input that has arrived.
  @Override
  public void afterCurrentBatch(Runnable task) {
    afterInput.add(task);
    loop.execute(runAfterInput);
  }

  @Override
  public void whenIdle(Runnable task) {
    schedule(
        0, () -> ((SingleThreadEventLoop) loop).executeAfterEventLoopIteration(() -> run(task)));
  }

  private void runAfterInput() {
    run(afterInput.remove());
  }

  private void run(Runnable task) {
    try {
      task.run();
    } catch (Throwable failure) {
      onFailure.accept(failure);
    }
  }

  @Override
  public void runAll(List<Runnable> batch) {
    for (int i = 0; i < batch.size(); i++) {
      run(batch.get(i));
    }
  }
}
