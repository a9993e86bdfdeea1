package io.quorate.raft;

import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * The leader's knowledge of one peer's log, and the appends in flight to it. Owned by its core.
 *
 * <ul>
 *   <li>{@code PROBE}: the index at which the logs match is unknown. The leader sends one append at
 *       a time.
 *   <li>{@code REPLICATE}: the match index is known. The leader sends appends without waiting, up
 *       to the size of a window.
 *   <li>{@code SNAPSHOT}: the peer needs compacted entries and is sent a snapshot in chunks.
 * </ul>
 */
final class Progress {
  enum State {
    PROBE,
    REPLICATE,
    SNAPSHOT
  }

  private final int window;

  /** The last index of each append in flight, ascending. */
  private final ArrayDeque<Long> inflight = new ArrayDeque<>();

  private State state = State.PROBE;
  private long match;
  private long next;
  private boolean probeSent;
  private @Nullable Snapshot snapshot;
  private int snapshotOffset;
  private boolean snapshotMoved;

  /** True if the peer has answered since the last quorum check. Initially true for a voter. */
  boolean isActive;

  /** True if the peer has answered in this term. */
  boolean hasAnswered;

  /** The tick of the leadership at which the peer last answered. */
  long heardAtTick;

  /** For a paced learner: the tick from which on it gets the next heartbeat. */
  long heartbeatDueTick;

  /** The number of consecutive quorum checks without an answer. */
  int silentChecks;

  /** The latest heartbeat round that the peer has answered. */
  long answeredReadSequence;

  Progress(long next, int window) {
    this.next = next;
    this.window = window;
  }

  State state() {
    return state;
  }

  long match() {
    return match;
  }

  long next() {
    return next;
  }

  boolean isPaused() {
    return switch (state) {
      case PROBE -> probeSent;
      case REPLICATE -> inflight.size() >= window;
      case SNAPSHOT -> true;
    };
  }

  void sent(int count) {
    switch (state) {
      case PROBE -> probeSent = true;
      case REPLICATE -> {
        if (count > 0) {
          next += count;
          inflight.add(next - 1);
        }
      }
      case SNAPSHOT -> throw new IllegalStateException("appends wait for the snapshot");
    }
  }

  /** Returns whether the peer answered since the previous quorum check began. */
  boolean isLiving() {
    return hasAnswered && (isActive || silentChecks == 0);
  }

  /** Records that the peer has all entries up to {@code index}. Returns whether this is new. */
  boolean accepted(long index) {
    boolean moved = index > match;
    match = Math.max(match, index);
    next = Math.max(next, match + 1);
    switch (state) {
      case PROBE -> {
        probeSent = false;
        if (moved || index == match) {
          replicate();
        }
      }
      case REPLICATE -> {
        while (!inflight.isEmpty() && inflight.peekFirst() <= index) {
          inflight.removeFirst();
        }
      }
      case SNAPSHOT -> {
        if (snapshot != null && match >= snapshot.index()) {
          replicate();
        }
      }
    }
    return moved;
  }

  /**
   * Records that the peer refused an append after {@code prevIndex}.
   *
   * @param retryAfter the last index at which the logs can match
   * @return whether to send another append; false for an outdated refusal
   */
  boolean rejected(long prevIndex, long retryAfter) {
    if (state == State.REPLICATE && prevIndex > match) {
      probe();
      return true;
    }
    if (state == State.PROBE && prevIndex == next - 1) {
      next = Math.max(Math.min(prevIndex, retryAfter + 1), match + 1);
      probeSent = false;
      return true;
    }
    return false;
  }

  /**
   * Lowers the match index: the peer has lost its log, or another member has its address. A match
   * index that is too low does no harm.
   */
  void lost(long lastIndex) {
    match = Math.min(match, lastIndex);
    probe();
  }

  /** Records a heartbeat reply. The peer is alive, so a lost probe or append can be repeated. */
  void heartbeatAnswered() {
    probeSent = false;
    if (state == State.REPLICATE && inflight.size() >= window) {
      inflight.removeFirst();
    }
  }

  void probe() {
    state = State.PROBE;
    next = match + 1;
    probeSent = false;
    inflight.clear();
    snapshot = null;
  }

  private void replicate() {
    state = State.REPLICATE;
    next = match + 1;
    inflight.clear();
    snapshot = null;
  }

  void startSnapshot(Snapshot toSend) {
    state = State.SNAPSHOT;
    snapshot = toSend;
    snapshotOffset = 0;
    snapshotMoved = true;
    inflight.clear();
  }

  @Nullable Snapshot snapshot() {
    return snapshot;
  }

  int snapshotOffset() {
    return snapshotOffset;
  }

  void snapshotArrivedTo(int offset) {
    snapshotOffset = offset;
    snapshotMoved = true;
  }

  /** Returns whether no chunk of the snapshot has arrived since the last call. */
  boolean isSnapshotStuck() {
    boolean stuck = !snapshotMoved;
    snapshotMoved = false;
    return stuck;
  }
}
