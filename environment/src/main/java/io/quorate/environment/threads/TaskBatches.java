package io.quorate.environment.threads;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The tasks that one shard has handed to shards, and that are not in their queues yet. Owned by
 * that shard; not thread-safe.
 *
 * <p>The tasks are submitted together, once all received input is handled. In a burst of requests
 * half of them belong to another shard, and waking it for each one would cost more than the
 * requests. The shard runs its own tasks after that, so that all shards work in parallel.
 */
public final class TaskBatches {
  /** The queue of a real or a simulated shard. */
  public interface Loop {
    int index();

    /** Adds the task that submits the batches to the end of the queue. */
    void planSubmission(Runnable submission);

    /** Adds tasks to the end of the queue. Called on another shard. */
    void submitAll(List<Runnable> tasks);

    /** Runs tasks before all that are in the queue. */
    void runAll(List<Runnable> tasks);
  }

  private final Batch own;

  /** The tasks for the other shards, by shard index. */
  private final List<@Nullable Batch> outgoing = new ArrayList<>();

  private final Runnable submission = this::submit;
  private boolean isPlanned;

  public TaskBatches(Loop sender) {
    this.own = new Batch(sender);
  }

  /** Collects a task for a shard, which may be the sender itself. */
  @SuppressWarnings("ReferenceEquality") // a shard is equal only to itself
  public void add(Runnable task, Loop receiver) {
    Batch batch = receiver == own.receiver ? own : batchFor(receiver);
    if (batch.receiver != receiver) {
      // The receiver is a shard of another node in this process.
      receiver.submitAll(List.of(task));
      return;
    }
    batch.tasks.add(task);
    if (!isPlanned) {
      isPlanned = true;
      own.receiver.planSubmission(submission);
    }
  }

  private Batch batchFor(Loop receiver) {
    int index = receiver.index();
    while (outgoing.size() <= index) {
      outgoing.add(null);
    }
    Batch batch = outgoing.get(index);
    if (batch == null) {
      batch = new Batch(receiver);
      outgoing.set(index, batch);
    }
    return batch;
  }

  private void submit() {
    isPlanned = false;
    for (Batch batch : outgoing) {
      if (batch != null && !batch.tasks.isEmpty()) {
        batch.receiver.submitAll(batch.take());
      }
    }
    if (!own.tasks.isEmpty()) {
      own.receiver.runAll(own.take());
    }
  }

  /** The collected tasks for one shard. */
  private static final class Batch {
    private final Loop receiver;
    private List<Runnable> tasks = new ArrayList<>();

    Batch(Loop receiver) {
      this.receiver = receiver;
    }

    List<Runnable> take() {
      List<Runnable> taken = tasks;
      tasks = new ArrayList<>(taken.size());
      return taken;
    }
  }
}
