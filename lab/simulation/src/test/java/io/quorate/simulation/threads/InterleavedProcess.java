package io.quorate.simulation.threads;

import io.quorate.environment.Background;
import io.quorate.environment.simulated.Preemption;
import io.quorate.environment.simulated.SimulatedHost;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;

/**
 * The threads of a simulated node, from one start to its end. All of them run on the thread of the
 * simulation, so this class gives them their own locks and thread-local values.
 */
public final class InterleavedProcess implements Preemption {
  private static final long LOCK_POLL_NANOS = 500_000;

  /** The simulator has a new thread for each task of a pool. Clocks must not grow with them. */
  private static final int IDLE_POOL_THREADS = 4;

  private final SimulatedHost host;
  private final PausePlan plan;
  private final RaceDetector detector;
  private final Consumer<String> story;
  private final Queue<InterleavedThread> idle = new ArrayDeque<>();
  private final Map<ReentrantLock, InterleavedThread> lastOwners = new IdentityHashMap<>();
  private final Map<Object, InterleavedThread> monitorOwners = new IdentityHashMap<>();

  /**
   * @param story gets a line for each pause
   */
  public InterleavedProcess(
      SimulatedHost host, PausePlan plan, Consumer<String> races, Consumer<String> story) {
    this.host = host;
    this.plan = plan;
    this.detector = new RaceDetector(races);
    this.story = story;
  }

  @Override
  public Runnable handed(Runnable task) {
    return Hooks.handed(task);
  }

  @Override
  public Background withParallelParts(Background background) {
    return new ParallelBackground(background);
  }

  @Override
  public Runner newThread(String name) {
    return name.equals(POOL) && idle.size() >= IDLE_POOL_THREADS
        ? idle.remove()
        : new InterleavedThread(name);
  }

  private final class InterleavedThread extends WatchedThread implements Runner {
    private final String name;
    private final Map<ThreadLocal<?>, Object> locals = new IdentityHashMap<>(4);
    private final List<Object> monitors = new ArrayList<>();
    private Coroutine task;
    private long pauseNanos;

    InterleavedThread(String name) {
      super(InterleavedProcess.this.detector, InterleavedProcess.this.plan);
      this.name = name;
    }

    @Override
    public long run(Runnable next) {
      if (task == null) {
        beginTask();
        task = new Coroutine(next);
      }
      Hooks.simulated = this;
      pauseNanos = 0;
      try {
        task.resume();
        return pauseNanos;
      } finally {
        Hooks.simulated = null;
        if (pauseNanos == 0) {
          task = null;
          if (name.equals(POOL)) {
            idle.add(this);
          }
        }
      }
    }

    @Override
    String name() {
      return name;
    }

    @Override
    long nanos() {
      return host.world().nowNanos();
    }

    /** Checkers run outside all threads, and cannot wait for a monitor. */
    @Override
    boolean mayPause() {
      return monitors.isEmpty() && updates == 0 && host.isUp() && !isInChecker();
    }

    @Override
    void pause(long nanos, String point) {
      story.accept(host.name() + " " + name + " pauses " + nanos / 1_000 + " us before " + point);
      pauseNanos = nanos;
      Coroutine.suspend();
    }

    @Override
    Object valueOf(ThreadLocal<?> local) {
      if (!locals.containsKey(local)) {
        local.remove();
        locals.put(local, local.get());
        local.remove();
      }
      return locals.get(local);
    }

    @Override
    void remove(ThreadLocal<?> local) {
      locals.remove(local);
    }

    /** The owner of a monitor pauses only while it waits for a lock. */
    @Override
    void enter(Object monitor) {
      while (monitorOwners.computeIfAbsent(monitor, _ -> this) != this) {
        pause(LOCK_POLL_NANOS, "a monitor of " + monitorOwners.get(monitor).name);
      }
      monitors.add(monitor);
    }

    @Override
    void leave(Object monitor) {
      monitors.removeLast();
      if (monitors.stream().noneMatch(outer -> outer == monitor)) {
        monitorOwners.remove(monitor);
      }
    }

    @Override
    void lock(ReentrantLock lock) {
      while (!tryLock(lock)) {
        pause(LOCK_POLL_NANOS, "a lock of " + lastOwners.get(lock).name);
      }
    }

    @Override
    boolean tryLock(ReentrantLock lock) {
      if (lock.isLocked() && lastOwners.get(lock) != this) {
        return false;
      }
      lastOwners.put(lock, this);
      return lock.tryLock();
    }
  }

  /**
   * Returns whether the server has called a client or a checker, which now calls the server. These
   * share their state among all nodes, and rely on steps that nothing interrupts.
   */
  private static boolean isInChecker() {
    return StackWalker.getInstance(StackWalker.Option.DROP_METHOD_INFO)
        .walk(frames ->
            frames
                .map(StackWalker.StackFrame::getClassName)
                .takeWhile(type -> !type.equals("jdk.internal.vm.Continuation"))
                .filter(type -> !type.startsWith(Hooks.class.getPackageName()))
                .dropWhile(type -> !type.startsWith("io.quorate.simulation."))
                .anyMatch(type -> Weaver.isOfServer(type.replace('.', '/'))));
  }
}
