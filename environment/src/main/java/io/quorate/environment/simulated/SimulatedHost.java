package io.quorate.environment.simulated;

import io.quorate.environment.Background;
import io.quorate.environment.Clock;
import io.quorate.environment.Environment;
import io.quorate.environment.IoTask;
import io.quorate.environment.Shard;
import io.quorate.environment.Shards;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * A simulated machine. {@link #boot} starts a process and returns its environment. {@link #crash}
 * causes a power loss: the process and its pending work are gone, and the disk keeps what a real
 * disk would keep.
 */
public final class SimulatedHost {
  private static final long DISK_MIN_NANOS = 30_000;
  private static final int DISK_SPREAD_NANOS = 200_000;
  private static final long BUFFER_BYTES = 256 << 10;

  private final SimulatedWorld world;
  private final String name;
  private final SimulatedFileSystem disk;

  private final List<SimulatedShard> shards = new ArrayList<>();
  private int shardCount;
  private int incarnation;
  private boolean up;
  private long crashedAtNanos;
  private long pausedUntilNanos;
  private long preemptedUntilNanos;
  private long clockOffsetMicros;
  private int diskSlowdown = 1;
  private long syncNanos;
  private long bufferNanos;
  private long diskHangsUntilNanos;

  /** A shorter hang replaces a longer one, but frees no thread that waits already. */
  private long latestHangEndNanos;

  private long taskNanos;
  private int labels;
  private int longestQueue;
  private long sentMessages;
  private Preemption preemption = Preemption.NONE;
  private @Nullable SimulatedMessaging messaging;
  private @Nullable Consumer<Throwable> onTaskFailure;

  SimulatedHost(SimulatedWorld world, String name, int shardCount) {
    this.world = world;
    this.name = name;
    this.shardCount = shardCount;
    this.disk = new SimulatedFileSystem(world.random(), name);
    disk.onPowerLoss(this::powerLost);
    disk.onSync(this::blockForSync);
  }

  public String name() {
    return name;
  }

  public SimulatedWorld world() {
    return world;
  }

  public SimulatedFileSystem disk() {
    return disk;
  }

  public boolean isUp() {
    return up;
  }

  public int shardCount() {
    return shardCount;
  }

  /** Sets the number of shards of the next process. The host must be down. */
  public void setShardCount(int count) {
    if (up) {
      throw new IllegalStateException(name + " is up");
    }
    shardCount = count;
  }

  /** Sets how the next process runs its tasks. The host must be down. */
  public void setPreemption(Preemption next) {
    preemption = next;
  }

  Preemption preemption() {
    return preemption;
  }

  /** Returns whether the first shard has paused in a task, such as a step of Raft. */
  boolean isInStep() {
    return up && shards.getFirst().isInTask();
  }

  int incarnation() {
    return incarnation;
  }

  @Nullable SimulatedMessaging messaging() {
    return up ? messaging : null;
  }

  /** Starts a process on this machine, which must be down. */
  public Environment boot() {
    if (up) {
      throw new IllegalStateException(name + " is up");
    }
    up = true;
    incarnation++;
    pausedUntilNanos = 0;
    labels = name.hashCode() * 31;
    shards.clear();
    for (int i = 0; i < shardCount; i++) {
      shards.add(new SimulatedShard(this, labels++, i));
    }
    Shards all =
        new Shards(
            shards,
            new HostClock(),
            () -> world().current instanceof Shard running ? running : null);
    SimulatedMessaging newMessaging = new SimulatedMessaging(this, all);
    messaging = newMessaging;
    return new Environment(
        new HostClock(),
        all,
        preemption.withParallelParts(new HostBackground()),
        newMessaging,
        new SimulatedNetwork(this, all),
        disk,
        world.randomOfHosts());
  }

  /** Causes a power loss now. The disk loses unsynced data. Does nothing when the host is down. */
  public void crash() {
    if (up) {
      powerLost();
      disk.losePower();
    }
  }

  /** Ends the process while the machine keeps running. All written data is kept, synced or not. */
  public void kill() {
    if (up) {
      powerLost();
      disk.releaseLocks();
    }
  }

  private void powerLost() {
    up = false;
    messaging = null;
    crashedAtNanos = world.nowNanos();
    world.listening().values().removeIf(listening -> listening.host() == this);
  }

  /** Stops all threads of the host for some time, like a long garbage collection. */
  public void pause(long durationNanos) {
    pausedUntilNanos = Math.max(pausedUntilNanos, world.nowNanos() + durationNanos);
  }

  /** Returns the number of tasks that each shard has run since the start of the host. */
  public LongStream tasksOfShards() {
    return shards.stream().mapToLong(shard -> shard.finishedTasks);
  }

  /** Stops one shard for some time, as a long task does. The other threads go on. */
  public void pauseShard(int index, long durationNanos) {
    shards.get(index).pause(durationNanos);
  }

  /** Moves the wall clock. The monotonic clock is unchanged. */
  public void jumpClock(long micros) {
    clockOffsetMicros += micros;
  }

  /** Multiplies the duration of each disk task by {@code factor}. */
  public void slowDisk(int factor) {
    diskSlowdown = factor;
  }

  /** Makes each sync of a file or a directory block its thread for some time. */
  public void slowSyncs(long durationNanos) {
    syncNanos = durationNanos;
  }

  /** Lets each background thread read at a rate. The disk serves all threads at once. */
  public void slowReads(long bytesPerSecond) {
    disk.onRead(bytes -> world.block(bytes * 1_000_000_000L / bytesPerSecond));
  }

  /**
   * Limits the bytes that all background threads together read and write. Shards read only from the
   * page cache, which takes no time.
   *
   * @param bytesPerSecond 0 for no limit
   */
  public void limitBandwidth(long bytesPerSecond) {
    DiskBandwidth bandwidth = new DiskBandwidth(bytesPerSecond);
    bufferNanos = bytesPerSecond == 0 ? 0 : BUFFER_BYTES * 1_000_000_000L / bytesPerSecond;
    disk.onTransfer(bytes -> {
      SimulatedExecutor thread = world.current;
      if (bytesPerSecond > 0
          && thread != null
          && thread.host == this
          && !(thread instanceof Shard)) {
        thread.block(bandwidth.transferNanos(thread, bytes, world.nowNanos(), threadNanos()));
      }
    });
  }

  /** Lets no sync end for some time from now on. */
  public void hangDisk(long durationNanos) {
    diskHangsUntilNanos = world.nowNanos() + durationNanos;
    latestHangEndNanos = Math.max(latestHangEndNanos, diskHangsUntilNanos);
  }

  /** Ends a hang of the disk by a power loss, because only that frees the threads that wait. */
  public void resetDisk() {
    crash();
    diskHangsUntilNanos = Math.min(diskHangsUntilNanos, world.nowNanos());
    latestHangEndNanos = Math.min(latestHangEndNanos, world.nowNanos());
  }

  /** Makes each task of a shard wait for the processor for some time. */
  public void slowProcessor(long nanosPerTask) {
    taskNanos = nanosPerTask;
  }

  /** Returns the number of tasks that wait for the busiest shard now. */
  public int queuedTasks() {
    return shards.stream().mapToInt(SimulatedExecutor::queuedTasks).max().orElse(0);
  }

  void notePreemption(long nanos) {
    preemptedUntilNanos = Math.max(preemptedUntilNanos, world.nowNanos() + nanos);
  }

  /** Returns the end of the last pause that a thread has made in the middle of a task. */
  public long preemptedUntilNanos() {
    return preemptedUntilNanos;
  }

  /** Returns when the host has last lost power, or its process was killed; 0 if never. */
  public long crashedAtNanos() {
    return crashedAtNanos;
  }

  /** Returns the end of the last pause. */
  public long pausedUntilNanos() {
    return pausedUntilNanos;
  }

  /** Returns the end of the last time in which no sync could end. */
  public long diskHangsUntilNanos() {
    return latestHangEndNanos;
  }

  /** Returns how far the wall clock is ahead of the true time. */
  public long clockOffsetMicros() {
    return clockOffsetMicros;
  }

  /** Returns the time that the disk now needs to write and sync a buffer, unless it hangs. */
  public long longestWriteNanos() {
    return (DISK_MIN_NANOS + DISK_SPREAD_NANOS) * diskSlowdown + syncNanos + bufferNanos;
  }

  /** Returns the time for which each task of a shard waits for the processor. */
  public long taskNanos() {
    return taskNanos;
  }

  private void blockForSync() {
    SimulatedExecutor thread = world.current;
    if (thread != null && thread.host == this) {
      thread.block(Math.max(syncNanos, diskHangsUntilNanos - threadNanos()));
    }
  }

  /** Returns the time as the current thread sees it, which may have waited for its disk. */
  private long threadNanos() {
    SimulatedExecutor thread = world.current;
    return world.nowNanos() + (thread == null ? 0 : thread.blockedNanos());
  }

  /** The largest number of tasks that have waited for one background thread. */
  public int longestQueue() {
    return longestQueue;
  }

  void noteQueue(int tasks) {
    longestQueue = Math.max(longestQueue, tasks);
  }

  /** The number of messages that this host has sent to other hosts. */
  public long sentMessages() {
    return sentMessages;
  }

  void countSent() {
    sentMessages++;
  }

  /** Handles exceptions of tasks. Without a handler, an exception fails the simulation. */
  public void onTaskFailure(Consumer<Throwable> handler) {
    onTaskFailure = handler;
  }

  void taskFailed(Throwable failure) {
    if (onTaskFailure != null) {
      onTaskFailure.accept(failure);
    } else {
      world.failed(failure);
    }
  }

  long pausedForNanos() {
    return Math.max(0, pausedUntilNanos - world.nowNanos());
  }

  long diskDelayNanos() {
    return (DISK_MIN_NANOS + world.random().nextInt(DISK_SPREAD_NANOS)) * diskSlowdown;
  }

  private final class HostClock implements Clock {
    @Override
    public long nanos() {
      return threadNanos() - readingAgeNanos();
    }

    @Override
    public long wallMicros() {
      long elapsedNanos = world.elapsedNanos() - readingAgeNanos();
      return SimulatedWorld.EPOCH_MICROS + elapsedNanos / 1_000 + clockOffsetMicros;
    }

    private long readingAgeNanos() {
      SimulatedExecutor thread = world.current;
      return thread == null ? 0 : thread.takeReadingAgeNanos();
    }
  }

  private final class HostBackground implements Background {
    @Override
    public Executor serial(String threadName) {
      return new SimulatedExecutor(SimulatedHost.this, threadName, labels++, true);
    }

    @Override
    public Executor pool() {
      // One thread per task, so that tasks of a pool can overtake each other.
      return task -> serial(Preemption.POOL).execute(task);
    }

    @Override
    public void sleep(long nanos) {
      world.block(nanos);
    }

    /** The parts run one after the other, but their waits for the disk overlap. */
    @Override
    public void inParallel(String threadName, int threads, List<IoTask> parts) throws IOException {
      SimulatedExecutor caller = world.current;
      if (caller == null) {
        Background.super.inParallel(threadName, threads, parts);
        return;
      }
      Queue<Long> freeAt = new PriorityQueue<>(Collections.nCopies(threads, caller.blockedNanos()));
      try {
        for (IoTask part : parts) {
          caller.block(freeAt.remove() - caller.blockedNanos());
          try {
            part.run();
          } finally {
            freeAt.add(caller.blockedNanos());
          }
        }
      } finally {
        caller.block(Collections.max(freeAt) - caller.blockedNanos());
      }
    }
  }
}
