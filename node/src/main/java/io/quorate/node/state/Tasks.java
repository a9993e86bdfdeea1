package io.quorate.node.state;

import io.quorate.environment.Clock;
import io.quorate.sstable.table.StorageTask;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The long-running tasks of this node, which can be listed, watched and cancelled: those that are
 * running, and the last ones that have ended. Safe for concurrent use.
 */
public final class Tasks {
  private static final int KEPT_ENDED = 100;

  /** Further ended tasks are kept for so long, since a client may have started one per table. */
  private static final long KEPT_NANOS = TimeUnit.MINUTES.toNanos(1);

  private final Clock clock;
  private final Map<Long, Task> tasks = new TreeMap<>();
  private final IdentityHashMap<StorageTask, Task> byWork = new IdentityHashMap<>();

  /** The tasks that the next sweep removes. */
  private List<Task> surplus = List.of();

  private long sweptNanos;
  private long lastId;

  /**
   * A task.
   *
   * @param id counts from 1 at each start of the node
   * @param startedMicros wall clock
   */
  public record Task(long id, long startedMicros, StorageTask work) {
    public boolean isOver() {
      return switch (work.state()) {
        case WAITING, RUNNING -> false;
        case DONE, FAILED, CANCELLED -> true;
      };
    }
  }

  public Tasks(Clock clock) {
    this.clock = clock;
    this.sweptNanos = clock.nanos();
  }

  /** Adds a task. */
  public synchronized void add(StorageTask work) {
    Task task = new Task(++lastId, clock.wallMicros(), work);
    tasks.put(task.id(), task);
    byWork.put(work, task);
    if (clock.nanos() - sweptNanos >= KEPT_NANOS) {
      sweep();
    }
  }

  private void sweep() {
    for (Task task : surplus) {
      tasks.remove(task.id());
      byWork.remove(task.work());
    }
    List<Task> ended = tasks.values().stream().filter(Task::isOver).toList();
    surplus = ended.subList(0, Math.max(0, ended.size() - KEPT_ENDED));
    sweptNanos = clock.nanos();
  }

  /** Returns all known tasks, oldest first. */
  public synchronized List<Task> all() {
    return List.copyOf(tasks.values());
  }

  public synchronized @Nullable Task find(long id) {
    return tasks.get(id);
  }

  /** Returns the IDs of those tasks that are known. */
  public synchronized List<Long> ids(List<StorageTask> works) {
    return works.stream().map(byWork::get).filter(Objects::nonNull).map(Task::id).toList();
  }

  public long runningCount() {
    return all().stream().filter(task -> !task.isOver()).count();
  }
}
