package io.quorate.node.backup;

import io.quorate.environment.Environment;
import io.quorate.environment.ObjectStore;
import io.quorate.environment.Shard;
import io.quorate.environment.encrypted.MasterKeys;
import io.quorate.metadata.BackupState;
import io.quorate.node.core.NodeCore;
import io.quorate.node.core.RaftMetadataRing;
import io.quorate.node.metadata.PauseMember;
import io.quorate.node.state.Lifecycle;
import io.quorate.sstable.snapshot.Snapshots;
import io.quorate.sstable.table.StorageTask;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The parts of a node that the classes of this package use.
 *
 * @param shard the first one
 * @param keys gives the master keys; null if encryption is off
 * @param isAlive true for this node too
 * @param tasks receives long-running work, for operators
 */
public record BackupServices(
    NodeCore core,
    Environment environment,
    Shard shard,
    UUID hostId,
    String cluster,
    Lifecycle life,
    RaftMetadataRing ring,
    PauseMember pauses,
    Snapshots snapshots,
    ObjectStore store,
    @Nullable Supplier<MasterKeys> keys,
    Predicate<UUID> isAlive,
    Consumer<StorageTask> tasks) {

  private static final long RING_NANOS = TimeUnit.SECONDS.toNanos(10);

  BackupState state() {
    return ring.metadata().backups();
  }

  BackupFolder folder() {
    return new BackupFolder(store, "");
  }

  long wallMillis() {
    return environment.clock().wallMicros() / 1_000;
  }

  /** Returns the deadline for a request to the metadata ring. */
  long deadlineNanos() {
    return environment.clock().nanos() + ring.patienceNanos(RING_NANOS);
  }

  /** Waits for the latest metadata, which needs a majority of the ring. Answers on the shard. */
  void catchUp(Runnable done, Consumer<String> failed) {
    ring.catchUp(
        deadlineNanos(), () -> shard.execute(done), why -> shard.execute(() -> failed.accept(why)));
  }

  /** Runs a task on the shard after a pause. Any thread. */
  void after(long pauseNanos, Runnable task) {
    shard.execute(() -> shard.schedule(pauseNanos, task));
  }

  /** Runs a task on the shard each second, until the node is drained. */
  void eachSecond(Runnable task) {
    if (!life.isDraining()) {
      task.run();
      shard.schedule(TimeUnit.SECONDS.toNanos(1), () -> eachSecond(task));
    }
  }
}
