package io.quorate.environment.real;

import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.channel.SingleThreadEventLoop;
import io.netty.util.concurrent.FastThreadLocal;
import io.netty.util.concurrent.ScheduledFuture;
import io.quorate.environment.Shard;
import io.quorate.environment.Timer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A Netty event loop as a shard. Safe for use from any thread.
 *
 * <p>Tasks for other shards are collected and submitted together, once all received input is
 * handled. In a burst of requests half of them belong to another shard, and waking it for each one
 * would cost more than the requests. This shard runs its own tasks after that, so that all shards
 * work in parallel.
 */
final class NettyShard implements Shard {
  private static final FastThreadLocal<NettyShard> CURRENT = new FastThreadLocal<>();

  private final int index;
  private final EventLoop loop;
  private final double scale;
  private final Consumer<Throwable> onFailure;

  /** The tasks for other shards of this node, by shard index. Used by this shard only. */
  private final List<@Nullable TaskBatch> outgoing = new ArrayList<>();

  private List<Runnable> own = new ArrayList<>();

  /** The tasks of {@link #afterCurrentBatch}. Used by this shard only. */
  private final ArrayDeque<Runnable> afterInput = new ArrayDeque<>();

  private final Runnable runAfterInput = this::runAfterInput;
  private final Runnable submitBatches = this::submitBatches;
  private boolean submitPlanned;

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
      sender.collect(task, this);
    }
  }

  private void collect(Runnable task, NettyShard receiver) {
    if (receiver == this) {
      own.add(task);
    } else {
      TaskBatch taskBatch = batchFor(receiver);
      if (taskBatch.receiver != receiver) {
        // The receiver is a shard of another node in this process.
        receiver.submit(() -> receiver.run(task));
        return;
      }
      taskBatch.tasks.add(task);
    }
    if (!submitPlanned) {
      submitPlanned = true;
      submit(submitBatches);
    }
  }

  private TaskBatch batchFor(NettyShard receiver) {
    while (outgoing.size() <= receiver.index) {
      outgoing.add(null);
    }
    TaskBatch taskBatch = outgoing.get(receiver.index);
    if (taskBatch == null) {
      taskBatch = new TaskBatch(receiver);
      outgoing.set(receiver.index, taskBatch);
    }
    return taskBatch;
  }

  private void submitBatches() {
    submitPlanned = false;
    for (TaskBatch taskBatch : outgoing) {
      if (taskBatch != null && !taskBatch.tasks.isEmpty()) {
        List<Runnable> batch = taskBatch.take();
        taskBatch.receiver.submit(() -> taskBatch.receiver.runAll(batch));
      }
    }
    if (!own.isEmpty()) {
      List<Runnable> batch = own;
      own = new ArrayList<>(batch.size());
      runAll(batch);
    }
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

  private void runAll(List<Runnable> batch) {
    for (int i = 0; i < batch.size(); i++) {
      run(batch.get(i));
    }
  }

  /** The collected tasks for one shard. */
  private static final class TaskBatch {
    private final NettyShard receiver;
    private List<Runnable> tasks = new ArrayList<>();

    TaskBatch(NettyShard receiver) {
      this.receiver = receiver;
    }

    List<Runnable> take() {
      List<Runnable> batch = tasks;
      tasks = new ArrayList<>(batch.size());
      return batch;
    }
  }
}
