package io.quorate.raft;

import io.quorate.raft.RaftCore.ReadState;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * The linearizable reads that wait at this member. A read is first new, then asked for under a
 * context that it shares with all reads of the same moment, and then confirmed. A confirmed read
 * waits until the state machine has reached its index. Owned by its member's shard.
 */
final class PendingReads {
  private record Read(long deadlineNanos, Consumer<ReadOutcome> callback) {}

  private record Asked(long term, long atTick, List<Read> reads) {}

  private record Confirmed(long index, List<Read> reads) {}

  private final Map<Long, Asked> asked = new LinkedHashMap<>();
  private final List<Confirmed> confirmed = new ArrayList<>();
  private List<Read> fresh = new ArrayList<>();
  private int count;

  /**
   * Starts at a random number, so that an answer to an earlier process matches no read of this one.
   */
  private long lastContext;

  PendingReads(long firstContext) {
    this.lastContext = firstContext;
  }

  int size() {
    return count;
  }

  void add(long deadlineNanos, Consumer<ReadOutcome> callback) {
    fresh.add(new Read(deadlineNanos, callback));
    count++;
  }

  /** Requests the read index for all new reads together. */
  void ask(RaftCore core, long tick) {
    if (!fresh.isEmpty() && core.readIndex(lastContext + 1)) {
      lastContext++;
      asked.put(lastContext, new Asked(core.term(), tick, fresh));
      fresh = new ArrayList<>();
    }
  }

  void confirm(ReadState state) {
    Asked answered = asked.remove(state.context());
    if (answered != null) {
      confirmed.add(new Confirmed(state.index(), answered.reads()));
    }
  }

  /** Answers the confirmed reads whose index is applied. */
  void serve(long appliedIndex) {
    if (confirmed.isEmpty()) {
      return;
    }
    List<Confirmed> served = new ArrayList<>();
    for (Iterator<Confirmed> at = confirmed.iterator(); at.hasNext(); ) {
      Confirmed next = at.next();
      if (next.index() <= appliedIndex) {
        at.remove();
        count -= next.reads().size();
        served.add(next);
      }
    }
    for (Confirmed each : served) {
      for (Read read : each.reads()) {
        read.callback().accept(new ReadOutcome.Confirmed(appliedIndex));
      }
    }
  }

  /**
   * Repeats the requests that went to an earlier leader, or are too old. A request keeps its
   * context, so that a late answer still counts.
   */
  void askAgain(RaftCore core, long askedBeforeTick, long tick) {
    asked.values().removeIf(old -> old.reads().isEmpty());
    asked.replaceAll((context, old) -> {
      boolean isDue = old.term() != core.term() || old.atTick() < askedBeforeTick;
      return isDue && core.readIndex(context) ? new Asked(core.term(), tick, old.reads()) : old;
    });
  }

  void expire(long nowNanos, Refusal reason) {
    List<Read> late = new ArrayList<>();
    collectLate(fresh, nowNanos, late);
    asked.values().forEach(each -> collectLate(each.reads(), nowNanos, late));
    confirmed.forEach(each -> collectLate(each.reads(), nowNanos, late));
    count -= late.size();
    late.forEach(read -> read.callback().accept(new ReadOutcome.Refused(reason)));
  }

  private static void collectLate(List<Read> reads, long nowNanos, List<Read> late) {
    for (Iterator<Read> at = reads.iterator(); at.hasNext(); ) {
      Read read = at.next();
      if (nowNanos - read.deadlineNanos() >= 0) {
        at.remove();
        late.add(read);
      }
    }
  }

  /** Refuses the reads that no leader has confirmed. */
  void refuseUnconfirmed(Refusal reason) {
    if (fresh.isEmpty() && asked.isEmpty()) {
      return;
    }
    List<Read> refused = new ArrayList<>(fresh);
    asked.values().forEach(each -> refused.addAll(each.reads()));
    fresh = new ArrayList<>();
    asked.clear();
    count -= refused.size();
    refused.forEach(read -> read.callback().accept(new ReadOutcome.Refused(reason)));
  }

  void refuseAll(Refusal reason) {
    confirmed.forEach(each -> fresh.addAll(each.reads()));
    confirmed.clear();
    refuseUnconfirmed(reason);
  }
}
