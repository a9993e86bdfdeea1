package io.quorate.sstable;

import io.quorate.environment.Background;
import java.util.ArrayDeque;
import java.util.LinkedHashSet;
import java.util.SequencedSet;
import java.util.concurrent.Executor;

/**
 * Some threads that write flushes, and the work that waits for them. Urgent work and other work get
 * the free threads in turns. So the flush of one table does not wait for that of a thousand tables,
 * and neither starves. Owned by the thread of {@link MemtableFlush}.
 */
final class FlushThreads {
  private final ArrayDeque<Executor> idle = new ArrayDeque<>();
  private final SequencedSet<Work> urgent = new LinkedHashSet<>();
  private final SequencedSet<Work> ordinary = new LinkedHashSet<>();
  private final int count;
  private boolean wasUrgent;

  /** Work that keeps its thread until it calls {@link #release}. */
  interface Work {
    void begin(Executor thread);
  }

  FlushThreads(Background background, String name, int count) {
    this.count = count;
    for (int i = 0; i < count; i++) {
      idle.add(background.essential(name));
    }
  }

  /** Adds work. If it waits already, it keeps its place or becomes urgent. */
  void submit(Work work, boolean isUrgent) {
    if (isUrgent) {
      ordinary.remove(work);
      urgent.add(work);
    } else if (!urgent.contains(work)) {
      ordinary.add(work);
    }
    beginNext();
  }

  void release(Executor thread) {
    idle.add(thread);
    beginNext();
  }

  boolean isIdle() {
    return idle.size() == count;
  }

  private void beginNext() {
    if (!idle.isEmpty() && !(urgent.isEmpty() && ordinary.isEmpty())) {
      wasUrgent = ordinary.isEmpty() || (!wasUrgent && !urgent.isEmpty());
      (wasUrgent ? urgent : ordinary).removeFirst().begin(idle.remove());
    }
  }
}
