package io.quorate.simulation.threads;

import java.util.Arrays;
import java.util.concurrent.locks.ReentrantLock;

/**
 * A real or simulated thread that runs woven code. Its <em>vector clock</em> has an entry for each
 * thread of the process: the last time of that thread which happens before the present. Owned by
 * the thread.
 */
abstract class WatchedThread {
  /** The steps of a thread between two of its releases. FastTrack calls this an epoch. */
  record Moment(WatchedThread thread, int time) {}

  final RaceDetector detector;
  final PausePlan plan;
  private final int index;
  private int[] clock;
  Moment now;

  /** The number of class initialisers that the thread is in. */
  int initialisers;

  /**
   * The number of running updates of concurrent objects. Time stands still in them, so that the
   * release before {@code computeIfAbsent} also publishes the value that it computes.
   */
  int updates;

  /** The last concurrent collections that the thread has used. It may still iterate over them. */
  final Object[] traversed = new Object[8];

  private int traversals;

  // For the PausePlan.
  int path;
  long restedUntilNanos;

  WatchedThread(RaceDetector detector, PausePlan plan) {
    this.detector = detector;
    this.plan = plan;
    this.index = detector.nextThreadIndex();
    this.clock = new int[index + 1];
    tick();
  }

  abstract String name();

  abstract long nanos();

  abstract boolean mayPause();

  abstract void pause(long nanos, String point);

  Object valueOf(ThreadLocal<?> local) {
    return local.get();
  }

  void remove(ThreadLocal<?> local) {
    local.remove();
  }

  void lock(ReentrantLock lock) {
    lock.lock();
  }

  boolean tryLock(ReentrantLock lock) {
    return lock.tryLock();
  }

  void enter(Object monitor) {
    // The JVM keeps the monitors of real threads.
  }

  void leave(Object monitor) {}

  /** Forgets the state of the last task, which an exception may have ended. */
  void beginTask() {
    updates = 0;
    path = 0;
    Arrays.fill(traversed, null);
  }

  void traverse(Object collection) {
    if (!Arrays.stream(traversed).anyMatch(each -> each == collection)) {
      traversed[Math.floorMod(traversals++, traversed.length)] = collection;
    }
  }

  /** Returns whether a moment happens before the present. Processes share no memory. */
  boolean isAfter(Moment moment) {
    WatchedThread other = moment.thread;
    return other.detector != detector
        || (other.index < clock.length && clock[other.index] >= moment.time);
  }

  void acquire(int[] released) {
    clock = join(clock, released);
  }

  /** Adds the past of this thread to a clock, and returns the result. */
  int[] releaseTo(int[] released) {
    int[] joined = join(released, clock);
    tick();
    return joined;
  }

  void tick() {
    if (updates == 0) {
      now = new Moment(this, ++clock[index]);
    }
  }

  /** Returns the maximum of two clocks, in the first array if that is long enough. */
  static int[] join(int[] into, int[] other) {
    int[] joined = into.length < other.length ? Arrays.copyOf(into, other.length) : into;
    for (int i = 0; i < other.length; i++) {
      joined[i] = Math.max(joined[i], other[i]);
    }
    return joined;
  }
}
