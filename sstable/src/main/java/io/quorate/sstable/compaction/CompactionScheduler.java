package io.quorate.sstable.compaction;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.IntSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides which compaction job gets which thread. It does no I/O, reads no clock, and runs nothing
 * on the threads. Owned by the deciding thread.
 *
 * <p>A job that has begun is <i>running</i> until it ends, and is in one of these states:
 *
 * <pre>
 * state       the job                               then
 * working     runs a stage on threads of its own    it is parked, or ends
 * guest       runs a stage on a busy thread         it is parked, or ends
 * parked      is between two stages                 it works, is a guest, is suspended, or ends
 * suspended   waits for disk space                  it is parked
 * </pre>
 *
 * <p>If all threads are busy, a much smaller merge runs as a guest on one of them, and their steps
 * take turns. Otherwise flushed runs would pile up behind a large merge, and stop the writes.
 *
 * @param <J> a job
 * @param <T> a thread
 */
final class CompactionScheduler<J extends CompactionScheduler.Job, T> {
  /** Enough for one merge on each of the upper levels. */
  private static final int MOST_GUESTS = 3;

  /** The facts about a job that decide whether another one may be a guest. */
  interface Job {
    long inputBytes();

    /** Returns whether the job is a merge that the table needs to keep up with its writes. */
    boolean isNeeded();
  }

  private final IntSupplier wantedThreads;
  private final IntSupplier fittingJobs;
  private final IntFunction<T> newThread;
  private final List<T> threads = new ArrayList<>();

  /** The threads that have no job, or only guests. */
  private final ArrayDeque<T> idle = new ArrayDeque<>();

  private final List<J> running = new ArrayList<>();
  private final List<J> guests = new ArrayList<>();
  private final ArrayDeque<J> parked = new ArrayDeque<>();

  /**
   * Merges of garbage that wait until a snapshot releases their inputs. Only the last stage frees
   * the inputs that span all tokens, so a merge that began anew after each backup would never free
   * them.
   */
  private final List<J> suspended = new ArrayList<>();

  /** True if a parked job gets the next thread. Parked jobs and new ones take turns. */
  private boolean isTurnOfParked;

  private boolean isStopped;

  /**
   * @param wantedThreads the number of threads that the operator has chosen; it may change
   * @param fittingJobs the number of jobs whose buffers fit into the heap
   * @param newThread makes the thread with the given number
   */
  CompactionScheduler(
      IntSupplier wantedThreads, IntSupplier fittingJobs, IntFunction<T> newThread) {
    this.wantedThreads = wantedThreads;
    this.fittingJobs = fittingJobs;
    this.newThread = newThread;
  }

  /**
   * Begins new jobs and resumes parked ones, until no thread is free or no job is left. The
   * callbacks may call this method again.
   *
   * @param nextNew returns null if no new job can begin
   * @param begin calls {@link #began}, and then {@link #takeThreads} or {@link #ended}
   * @param resume calls {@link #takeThreads}, {@link #suspend} or {@link #ended}
   */
  void fillThreads(Supplier<@Nullable J> nextNew, Consumer<J> begin, Consumer<J> resume) {
    while (threads.size() < mostThreads()) {
      threads.add(newThread.apply(threads.size()));
      idle.add(threads.getLast());
    }
    while (!isStopped && freeThreads() > 0) {
      J next = mayBeginNew() ? nextNew.get() : null;
      isTurnOfParked = next != null;
      if (next != null) {
        begin.accept(next);
      } else if (!parked.isEmpty()) {
        resume.accept(parked.remove());
      } else {
        break;
      }
    }
  }

  /**
   * New and parked jobs take turns. Each parked job holds disk space, so their number is limited.
   */
  private boolean mayBeginNew() {
    return parked.isEmpty() || (!isTurnOfParked && parked.size() <= mostThreads());
  }

  /**
   * Returns the greatest size of a merge that may be a guest now; empty if there is no place for a
   * guest. A guest is at most half as large as each merge that has a thread of its own. The last
   * place is kept for a merge that is also that much smaller than the other guests.
   *
   * @param isAwaited true if a request waits for a merge of the table. Then the limit also holds
   *     while threads are free, and always includes the other guests
   */
  OptionalLong mostGuestBytes(boolean isAwaited) {
    if (isStopped
        || threads.isEmpty()
        || (freeThreads() > 0 && !isAwaited)
        || guests.size() >= mostGuests()) {
      return OptionalLong.empty();
    }
    boolean isLastGuest = guests.size() == mostGuests() - 1;
    return OptionalLong.of(
        running.stream()
            .filter(each -> each.isNeeded() && hasThread(each))
            .filter(each -> isLastGuest || isAwaited || !guests.contains(each))
            .mapToLong(each -> each.inputBytes() / 2)
            .min()
            .orElse(Long.MAX_VALUE));
  }

  void began(J job) {
    running.add(job);
  }

  /**
   * Returns the number of threads that the next stage may use. Half of the free threads stay for
   * the jobs that become due meanwhile.
   */
  int threadsForStage(int most) {
    return Math.clamp(freeThreads() / 2, 1, most);
  }

  /** Returns the threads for a stage. If none is free, the job becomes a guest on a busy one. */
  List<T> takeThreads(J job, int count) {
    if (freeThreads() > 0) {
      return Stream.generate(idle::remove).limit(count).toList();
    }
    guests.add(job);
    return List.of(threads.get(guests.size() % mostThreads()));
  }

  /** Takes back the threads of a stage that has ended. */
  void returnThreads(J job, List<T> taken) {
    if (!guests.remove(job)) {
      idle.addAll(taken);
    }
  }

  void park(J job) {
    parked.add(job);
  }

  /** Returns the chosen jobs among the parked ones. The caller resumes or ends them. */
  List<J> unpark(Predicate<J> chosen) {
    List<J> found = parked.stream().filter(chosen).toList();
    parked.removeAll(found);
    return found;
  }

  /** Like {@link #unpark}, but only for the job that has waited longest; null if there is none. */
  @Nullable J unparkFirst(Predicate<J> chosen) {
    J first = parked.stream().filter(chosen).findFirst().orElse(null);
    if (first != null) {
      parked.remove(first);
    }
    return first;
  }

  void suspend(J job) {
    suspended.add(job);
  }

  /** Parks the chosen jobs among the suspended ones, and returns them. */
  List<J> unsuspend(Predicate<J> chosen) {
    List<J> found = suspended.stream().filter(chosen).toList();
    suspended.removeAll(found);
    parked.addAll(found);
    return found;
  }

  void ended(J job) {
    running.remove(job);
  }

  /** Lets no further job begin or resume. */
  void stop() {
    isStopped = true;
  }

  boolean isStopped() {
    return isStopped;
  }

  List<J> running() {
    return Collections.unmodifiableList(running);
  }

  List<J> suspended() {
    return Collections.unmodifiableList(suspended);
  }

  boolean isSuspended(J job) {
    return suspended.contains(job);
  }

  boolean hasThread(J job) {
    return !parked.contains(job) && !suspended.contains(job);
  }

  /** Returns the greatest number of jobs that have threads, guests included. */
  int mostJobsAtOnce() {
    return mostThreads() + mostGuests();
  }

  private int mostThreads() {
    return Math.min(wantedThreads.getAsInt(), Math.max(2, fittingJobs.getAsInt()));
  }

  private int freeThreads() {
    return mostThreads() - (threads.size() - idle.size());
  }

  private int mostGuests() {
    return Math.clamp(fittingJobs.getAsInt() - mostThreads(), 1, MOST_GUESTS);
  }
}
