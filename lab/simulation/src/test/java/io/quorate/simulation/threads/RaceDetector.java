package io.quorate.simulation.threads;

import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Finds the data races of one process (Flanagan and Freund, FastTrack, 2009). Two accesses of a
 * variable race if one is a write, and neither happens before the other in Java's memory model.
 * They need not be close in time.
 *
 * <p>A thread <em>releases</em> its clock to a volatile field, a lock or a concurrent object. A
 * thread that <em>acquires</em> from there is after all that the first thread had done.
 *
 * <p>Only recently used objects are remembered. Forgetting one may hide a race, but cannot invent
 * one. Safe for concurrent use.
 */
final class RaceDetector {
  /** The name of the variable that is a whole object, and not one of its fields. */
  static final String WHOLE = "";

  private static final int REMEMBERED = 1 << 12;

  /** A field of an object, by identity. */
  private record Variable(Object owner, String name) {
    @Override
    public boolean equals(Object other) {
      return other instanceof Variable that && owner == that.owner && name.equals(that.name);
    }

    @Override
    public int hashCode() {
      return System.identityHashCode(owner) + name.hashCode();
    }
  }

  private final Consumer<String> report;
  private final Set<String> reported = new HashSet<>();
  private final SequencedMap<Variable, int[]> released = new LinkedHashMap<>(16, 0.75f, true);
  private final SequencedMap<Variable, LastAccess> collections =
      new LinkedHashMap<>(16, 0.75f, true);

  /** The maximum of all forgotten clocks. It stands for the clock of each unknown variable. */
  private int[] forgotten = {};

  private int threads;

  RaceDetector(Consumer<String> report) {
    this.report = report;
  }

  synchronized int nextThreadIndex() {
    return threads++;
  }

  synchronized void acquire(WatchedThread thread, Object owner, String name) {
    thread.acquire(released.getOrDefault(new Variable(owner, name), forgotten));
  }

  synchronized void release(WatchedThread thread, Object owner, String name) {
    released.compute(
        new Variable(owner, name),
        (_, clock) -> thread.releaseTo(clock == null ? forgotten.clone() : clock));
    if (released.size() > REMEMBERED) {
      forgotten = WatchedThread.join(forgotten, released.pollFirstEntry().getValue());
    }
  }

  /** Checks the use of a collection that is not thread-safe. */
  synchronized void access(WatchedThread thread, Object collection, boolean isWrite, String place) {
    collections.compute(
        new Variable(collection, WHOLE),
        (_, history) -> LastAccess.add(history, thread, isWrite, place));
    if (collections.size() > REMEMBERED) {
      collections.pollFirstEntry();
    }
  }

  /**
   * Reports two unordered accesses. Iterators and streams are not woven, and may have shown a new
   * element of a concurrent collection. So the thread first acquires these collections again.
   */
  synchronized void suspect(LastAccess first, LastAccess second) {
    WatchedThread thread = second.moment().thread();
    for (Object collection : thread.traversed) {
      acquire(thread, collection, WHOLE);
    }
    if (!thread.isAfter(first.moment()) && reported.add(first.place() + second.place())) {
      report.accept("data race: " + first + ", and " + second + callers());
    }
  }

  private static String callers() {
    return StackWalker.getInstance()
        .walk(frames ->
            frames
                .filter(frame -> frame.getClassName().startsWith("io.quorate."))
                .filter(frame -> !frame.getClassName().startsWith(Hooks.class.getPackageName()))
                .skip(1)
                .limit(8)
                .map(frame -> frame.getFileName() + ":" + frame.getLineNumber())
                .collect(Collectors.joining(" ", ", called from ", "")));
  }
}
