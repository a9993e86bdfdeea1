package io.quorate.coordinator.internode;

import io.quorate.environment.Clock;
import io.quorate.environment.Shard;
import io.quorate.environment.Timer;
import org.jspecify.annotations.Nullable;

/**
 * The deadlines of one shard's requests: a hashed timing wheel (Varghese and Lauck, SOSP 1987,
 * scheme 6). Almost all requests end long before their deadline, so entering and leaving take a few
 * stores, and seldom a timer. A deadline is never handled early, and at most two ticks late.
 *
 * <p>The timer skips the ticks without deadlines, and is not set again while the wheel is empty.
 * Otherwise it would wake an almost idle shard 60 times a second.
 *
 * <p>Owned by its shard; not thread-safe.
 */
public final class TimeoutWheel {
  public static final long TICK_NANOS = 16_000_000;
  private static final int SLOTS = 1024;

  /** The timer skips at most this many ticks, so that the search for the next deadline is short. */
  private static final int MAX_SKIPPED_TICKS = 32;

  /**
   * When the last entry leaves, the timer is cancelled if it was set for a shorter time than this.
   * A longer timer stays, because one wake-up costs less than a new timer for each request.
   */
  private static final long LONG_TIMER_NANOS = 500_000_000;

  /** Something with a deadline. Is in one wheel at most, once at a time. */
  public abstract static class Entry {
    private Entry previous = this;
    private Entry next = this;
    private long deadlineNanos;

    /** The wheel that has this entry; null if there is none. */
    private @Nullable TimeoutWheel wheel;

    /** Called once when the deadline has passed, after the entry has left the wheel. */
    public abstract void timedOut();

    final void enterList(Entry before, Entry behind) {
      previous = before;
      next = behind;
      before.next = this;
      behind.previous = this;
    }

    /** Leaves the wheel. Idempotent. */
    public final void leaveWheel() {
      TimeoutWheel left = wheel;
      if (left != null) {
        wheel = null;
        leaveList();
        left.entryLeft();
      }
    }

    final void leaveList() {
      previous.next = next;
      next.previous = previous;
      previous = this;
      next = this;
    }
  }

  /** The head of a circular list of entries. */
  private static final class Slot extends Entry {
    @Override
    public void timedOut() {
      throw new IllegalStateException("a slot has no deadline");
    }

    Entry first() {
      return super.next;
    }

    @SuppressWarnings("ReferenceEquality") // an empty list is its own neighbour
    boolean isEmpty() {
      return first() == this;
    }

    /** Moves an entry to the end of this list. */
    void append(Entry entry) {
      entry.leaveList();
      entry.enterList(super.previous, this);
    }

    void moveAllTo(Slot empty) {
      if (!isEmpty()) {
        Entry first = first();
        Entry last = super.previous;
        leaveList();
        empty.enterList(last, first);
      }
    }
  }

  private final Clock clock;
  private final Shard shard;
  private final long tickNanos;
  private final Slot[] slots = new Slot[SLOTS];
  private final Slot expiring = new Slot();
  private int entries;

  /** The first tick that was not handled yet. */
  private long nextTick;

  /** Null if no timer is set. */
  private @Nullable Timer timer;

  /** The tick for which the timer is set. */
  private long plannedTick;

  private boolean isTimerLong;

  /** True while timeouts are handled. The timer is set afterwards. */
  private boolean isTicking;

  TimeoutWheel(Clock clock, Shard shard) {
    this(clock, shard, TICK_NANOS);
  }

  TimeoutWheel(Clock clock, Shard shard, long tickNanos) {
    this.clock = clock;
    this.shard = shard;
    this.tickNanos = tickNanos;
    for (int i = 0; i < SLOTS; i++) {
      slots[i] = new Slot();
    }
    this.nextTick = Math.floorDiv(clock.nanos(), tickNanos);
  }

  /**
   * Returns the deadline of a node that asks the replicas on behalf of a coordinator. It is a
   * little earlier, so that the coordinator learns in time how many replicas have answered.
   */
  public static long delegatedDeadline(long deadlineNanos, long nowNanos) {
    return deadlineNanos - Math.max(0, deadlineNanos - nowNanos) / 20;
  }

  private Slot slot(long tick) {
    return slots[(int) Math.floorMod(tick, (long) SLOTS)];
  }

  public void enter(Entry entry, long deadlineNanos) {
    entry.leaveWheel();
    entry.wheel = this;
    entry.deadlineNanos = deadlineNanos;
    entries++;
    long tick = Math.max(nextTick, Math.floorDiv(deadlineNanos, tickNanos) + 1);
    slot(tick).append(entry);
    if (!isTicking && (timer == null || tick < plannedTick)) {
      plan(tick);
    }
  }

  private void entryLeft() {
    entries--;
    if (entries == 0 && !isTimerLong) {
      cancelTimer();
    }
  }

  private void plan(long tick) {
    cancelTimer();
    long delayNanos = Math.max(0, tick * tickNanos - clock.nanos());
    plannedTick = tick;
    isTimerLong = delayNanos >= LONG_TIMER_NANOS;
    timer = shard.schedule(delayNanos, this::tick);
  }

  private void cancelTimer() {
    if (timer != null) {
      timer.cancel();
      timer = null;
    }
  }

  private void tick() {
    timer = null;
    isTicking = true;
    long now = clock.nanos();
    long last = Math.floorDiv(now, tickNanos);
    // After a long pause, or a long time without entries, one turn of the wheel covers all slots.
    long first = Math.max(nextTick, last - SLOTS + 1);
    try {
      for (long tick = first; tick <= last; tick++) {
        // Handlers may enter entries that are already due; these go to a later slot.
        nextTick = tick + 1;
        expire(slot(tick), now);
      }
    } finally {
      keepUnhandled();
      isTicking = false;
      if (entries > 0) {
        plan(nextTickWithEntries());
      }
    }
  }

  /** After an exception in a handler, the other entries of its slot are handled in the next one. */
  private void keepUnhandled() {
    while (!expiring.isEmpty()) {
      slot(nextTick).append(expiring.first());
    }
  }

  private long nextTickWithEntries() {
    long tick = nextTick;
    while (tick < nextTick + MAX_SKIPPED_TICKS && slot(tick).isEmpty()) {
      tick++;
    }
    return tick;
  }

  /**
   * Expires the entries of a slot one by one. Handlers may remove or move any other entry, so no
   * reference except the head of the list is kept while they run.
   */
  private void expire(Slot slot, long now) {
    slot.moveAllTo(expiring);
    while (!expiring.isEmpty()) {
      Entry entry = expiring.first();
      if (entry.deadlineNanos - now <= 0) {
        entry.leaveWheel();
        entry.timedOut();
      } else {
        slot.append(entry);
      }
    }
  }
}
