package io.quorate.simulation.threads;

import java.util.concurrent.Callable;
import java.util.concurrent.locks.ReentrantLock;

/**
 * The methods that woven code calls. They watch nothing outside the tasks of a node. They also skip
 * class initialisers, which the JVM orders before each use of their class.
 */
public final class Hooks {
  private static final String MONITOR = "monitor";

  /** The simulated thread whose task runs, or null. */
  static WatchedThread simulated;

  /** The threads of a real node; null in a simulation. */
  static ThreadLocal<WatchedThread> real;

  private Hooks() {}

  private static WatchedThread running() {
    return real == null ? simulated : real.get();
  }

  private static WatchedThread watched() {
    WatchedThread thread = running();
    return thread == null || thread.initialisers > 0 ? null : thread;
  }

  /** Called with 1 at the start of a class initialiser, and with -1 at its end. */
  public static void initialise(int change) {
    if (running() instanceof WatchedThread thread) {
      thread.initialisers += change;
    }
  }

  /** Called before a step that other threads can notice. The thread may pause here. */
  public static void point(String place) {
    if (watched() instanceof WatchedThread thread) {
      thread.plan.reach(thread, place);
    }
  }

  // ---- fields ----

  /** Returns the new value for the shadow of a plain field. */
  public static LastAccess access(LastAccess history, boolean isWrite, String place) {
    WatchedThread thread = watched();
    return thread == null ? history : LastAccess.add(history, thread, isWrite, place);
  }

  public static void acquire(Object owner, String name) {
    if (watched() instanceof WatchedThread thread) {
      thread.detector.acquire(thread, owner, name);
    }
  }

  public static void release(Object owner, String name) {
    if (watched() instanceof WatchedThread thread) {
      thread.detector.release(thread, owner, name);
    }
  }

  // ---- tasks ----

  /** Returns a task that happens after the past of the calling thread. */
  public static Runnable handed(Runnable task) {
    if (!(watched() instanceof WatchedThread sender)) {
      return task;
    }
    int[] past = sender.releaseTo(new int[0]);
    return () -> {
      if (watched() instanceof WatchedThread thread && thread.detector == sender.detector) {
        thread.beginTask();
        thread.acquire(past);
      }
      task.run();
    };
  }

  /** The same for the task of a future, whose end happens before the use of its result. */
  public static <T> Callable<T> awaited(Callable<T> task) {
    Runnable begin = handed(() -> {});
    return () -> {
      begin.run();
      try {
        return task.call();
      } finally {
        release(Sharing.FUTURE, RaceDetector.WHOLE);
      }
    };
  }

  // ---- objects of libraries ----

  /** Called before a method of an object. Returns the argument for {@link #afterCall}. */
  public static Object beforeCall(Object target, boolean isWrite, boolean traverses, String place) {
    Sharing sharing = Sharing.of(target);
    if (sharing == Sharing.NONE || !(watched() instanceof WatchedThread thread)) {
      return null;
    } else if (sharing == Sharing.PLAIN) {
      thread.detector.access(thread, target, isWrite, place);
      return null;
    }
    Object shared = sharing == Sharing.CONCURRENT ? target : sharing;
    point(place);
    if (traverses) {
      thread.traverse(shared);
    }
    if (isWrite) {
      thread.updates++;
      release(shared, RaceDetector.WHOLE);
    }
    return shared;
  }

  public static void afterCall(Object shared, boolean isWrite) {
    if (shared != null && watched() instanceof WatchedThread thread) {
      acquire(shared, RaceDetector.WHOLE);
      if (isWrite) {
        thread.updates--;
        thread.tick();
      }
    }
  }

  /** Called before a library reads a collection, as {@code List.copyOf} does. */
  public static void passed(Object collection, String place) {
    afterCall(beforeCall(collection, false, true, place), false);
  }

  public static Object get(ThreadLocal<?> local) {
    return watched() instanceof WatchedThread thread ? thread.valueOf(local) : local.get();
  }

  public static void remove(ThreadLocal<?> local) {
    if (watched() instanceof WatchedThread thread) {
      thread.remove(local);
    } else {
      local.remove();
    }
  }

  // ---- locks ----

  public static void lock(ReentrantLock lock) {
    if (watched() instanceof WatchedThread thread) {
      thread.lock(lock);
    } else {
      lock.lock();
    }
    acquire(lock, RaceDetector.WHOLE);
  }

  public static boolean tryLock(ReentrantLock lock) {
    boolean isLocked =
        watched() instanceof WatchedThread thread ? thread.tryLock(lock) : lock.tryLock();
    if (isLocked) {
      acquire(lock, RaceDetector.WHOLE);
    }
    return isLocked;
  }

  public static void unlock(ReentrantLock lock) {
    release(lock, RaceDetector.WHOLE);
    lock.unlock();
  }

  public static void entered(Object monitor) {
    if (watched() instanceof WatchedThread thread) {
      thread.enter(monitor);
      acquire(monitor, MONITOR);
    }
  }

  public static void leaving(Object monitor) {
    if (watched() instanceof WatchedThread thread) {
      thread.leave(monitor);
      release(monitor, MONITOR);
    }
  }
}
