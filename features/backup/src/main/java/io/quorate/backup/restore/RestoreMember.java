package io.quorate.backup.restore;

import io.quorate.metadata.MetadataChange.RestoreChange;
import io.quorate.metadata.backup.Restore;
import io.quorate.node.core.NodeCore;
import io.quorate.node.core.Worker;
import io.quorate.node.state.NodeService;
import io.quorate.sstable.table.StorageTask;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * This node's part in the running restore. It starts a {@link RestoreTask} whenever the metadata
 * wait for this node, one at a time. It also shows the restore as a task, whose cancellation
 * cancels the restore at all nodes.
 *
 * <p>Owned by the first shard.
 */
final class RestoreMember implements NodeService {
  private final NodeCore node;
  private final RestoreTask.Services services;
  private final Worker tasks;
  private final Worker cancellations;

  private volatile @Nullable RestoreTask running;

  /** The task of the restore with the number below; null when it has ended. */
  private @Nullable StorageTask task;

  private long taskNumber;

  RestoreMember(RestoreTask.Services services) {
    this.services = services;
    this.node = services.node();
    this.tasks = node.worker();
    this.cancellations = node.worker();
  }

  @Override
  public void start() {
    node.onMetadata(this::reconcile);
    tasks.every(TimeUnit.SECONDS.toNanos(1), this::reconcile);
  }

  /** Returns the import or verification of the present task; null if there is none. Any thread. */
  @Nullable StorageTask work() {
    RestoreTask present = running;
    return present == null ? null : present.work();
  }

  private void reconcile() {
    Restore restore = node.metadata().restore();
    if (restore == null) {
      return;
    }
    showAsTask(restore);
    services.lease().follow(restore);
    RestoreTask present = running;
    if (present != null) {
      present.cancelIfOver();
    } else if (restore.awaited().contains(node.hostId()) && !node.life().isDraining()) {
      RestoreTask next = new RestoreTask(services, restore);
      running = next;
      tasks.start(
          next.take()
              .run(() -> {
                running = null;
                node.shard().execute(this::reconcile);
              }));
    }
  }

  private void showAsTask(Restore restore) {
    if (task != null && restore.number() != taskNumber) {
      task.end(StorageTask.State.CANCELLED, "this node has missed its end");
      task = null;
    }
    if (task == null && restore.isRunning()) {
      task = new StorageTask(StorageTask.Kind.RESTORE, restore.request().name());
      taskNumber = restore.number();
      task.begin(0);
      node.tasks().add(task);
    }
    if (task == null) {
      return;
    }
    if (!restore.isRunning()) {
      String failure = RestoreControl.failure(restore, false);
      task.end(
          failure == null
              ? StorageTask.State.DONE
              : restore.failures().contains(RestoreControl.CANCELLED)
                  ? StorageTask.State.CANCELLED
                  : StorageTask.State.FAILED,
          failure);
      task = null;
    } else if (task.isCancelled() && cancellations.isIdle()) {
      cancellations.start(
          node.offer(new RestoreChange.Cancel(taskNumber, RestoreControl.CANCELLED)));
    }
  }
}
