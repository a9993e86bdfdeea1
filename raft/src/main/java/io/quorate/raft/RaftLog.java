package io.quorate.raft;

import io.quorate.environment.Invariant;
import io.quorate.environment.steps.IrreversibleStep;
import java.util.ArrayList;
import java.util.List;

/**
 * The entries of the log that a member holds in memory: all entries after {@code base}.
 *
 * <pre>
 *   compacted | kept behind the snapshot | applied | committed | persisted | not yet persisted
 *           base                                                          last
 * </pre>
 *
 * <p>Invariants: {@code base <= applied <= commit <= last}. Entries up to {@code commit} are never
 * truncated. Owned by its core; not thread-safe.
 */
final class RaftLog {
  private static final int MAX_APPLY_BATCH = 256;

  /** Commands of this size make a snapshot due, however few they are. */
  private static final long SNAPSHOT_BYTES = 8 << 20;

  /** The most bytes of commands that are kept behind a snapshot. */
  private static final long TRAILING_BYTES = SNAPSHOT_BYTES / 4;

  private final List<Entry> entries = new ArrayList<>();
  private final ConfigurationHistory configurations;
  private long baseIndex;
  private long baseTerm;
  private long commit;
  private long applied;

  /** The last index up to which all entries are on disk. */
  private long persisted;

  /** The last index up to which all entries are on disk or being written. */
  private long handedOut;

  private Snapshot snapshot;

  /** The size of the commands that were applied after the snapshot. */
  private long bytesSinceSnapshot;

  /** True if {@code snapshot} came from a leader and is not on disk yet. */
  private boolean snapshotPending;

  RaftLog(Snapshot snapshot, List<Entry> tail, long commit) {
    this.snapshot = snapshot;
    this.baseIndex = snapshot.index();
    this.baseTerm = snapshot.term();
    this.configurations = new ConfigurationHistory(snapshot.index(), snapshot.configuration());
    for (Entry entry : tail) {
      Invariant.check(
          entry.index() == last() + 1, "a recovered log has no gap", entry.index(), last());
      entries.add(entry);
      configurations.add(entry);
    }
    this.applied = snapshot.index();
    this.commit = Math.clamp(commit, snapshot.index(), last());
    this.persisted = last();
    this.handedOut = last();
  }

  long last() {
    return baseIndex + entries.size();
  }

  long lastTerm() {
    return entries.isEmpty() ? baseTerm : entries.getLast().term();
  }

  /** The first index that is held as an entry. */
  long first() {
    return baseIndex + 1;
  }

  long commit() {
    return commit;
  }

  long applied() {
    return applied;
  }

  long persisted() {
    return persisted;
  }

  /** The latest configuration. It is in effect from the moment it is in the log. */
  Configuration configuration() {
    return configurations.latest();
  }

  /** The index of the entry that holds {@link #configuration}, or of the snapshot that does. */
  long configurationIndex() {
    return configurations.latestIndex();
  }

  /** The configuration that is in effect at an index in memory. */
  Configuration configurationAt(long index) {
    return configurations.at(index);
  }

  Snapshot snapshot() {
    return snapshot;
  }

  /**
   * Returns whether the applied commands take too much memory. They may be as large as the last
   * snapshot, so that a large state is not written again and again (section 5.1.2).
   */
  boolean hasOutgrownSnapshot() {
    return bytesSinceSnapshot >= Math.max(SNAPSHOT_BYTES, snapshot.data().length);
  }

  boolean isSnapshotPending() {
    return snapshotPending;
  }

  /** Returns whether the term at an index is known: the entry is in memory, or it is the base. */
  boolean has(long index) {
    return index >= baseIndex && index <= last();
  }

  long termAt(long index) {
    Invariant.check(has(index), "no term is known at this index", index, last());
    return index == baseIndex ? baseTerm : entry(index).term();
  }

  boolean matches(long index, long term) {
    return has(index) && termAt(index) == term;
  }

  /** Returns whether another log is at least as up to date as this one (section 3.6.1). */
  boolean isUpToDate(long otherLastIndex, long otherLastTerm) {
    return otherLastTerm > lastTerm() || (otherLastTerm == lastTerm() && otherLastIndex >= last());
  }

  private Entry entry(long index) {
    return entries.get(Math.toIntExact(index - baseIndex - 1));
  }

  /** Returns entries from an index on: at least one if there is any, and about {@code maxBytes}. */
  List<Entry> slice(long from, int maxBytes) {
    List<Entry> slice = new ArrayList<>();
    long bytes = 0;
    for (long index = from; index <= last(); index++) {
      Entry entry = entry(index);
      bytes += entry.sizeBytes();
      if (bytes > maxBytes && !slice.isEmpty()) {
        break;
      }
      slice.add(entry);
    }
    return slice;
  }

  /** The size of the commands in the entries ({@code after}, {@code upTo}]. */
  long commandBytes(long after, long upTo) {
    long bytes = 0;
    for (long index = after + 1; index <= upTo; index++) {
      bytes += entry(index).command().length;
    }
    return bytes;
  }

  /** Appends an entry that this leader created. */
  void append(Entry entry) {
    Invariant.check(entry.index() == last() + 1, "a leader only appends", entry.index(), last());
    entries.add(entry);
    configurations.add(entry);
  }

  /**
   * Appends the entries that a leader sent after an index at which the logs match. Entries that are
   * present already are kept. The first conflicting entry and all after it are replaced (section
   * 3.5).
   */
  void takeOver(List<Entry> sent) {
    for (Entry entry : sent) {
      if (entry.index() <= last()) {
        if (termAt(entry.index()) == entry.term()) {
          checkSame(entry);
          continue;
        }
        cutFrom(entry.index());
      }
      append(entry);
    }
  }

  /** Checks that the entries which a leader sent equal the committed entries here. */
  void checkCommitted(List<Entry> sent) {
    for (Entry entry : sent) {
      if (entry.index() > baseIndex && entry.index() <= commit) {
        checkSame(entry);
      }
    }
  }

  /** Checks the log matching property. It fails when two rings with different voters meet. */
  private void checkSame(Entry sent) {
    Invariant.check(
        entry(sent.index()).equals(sent),
        "a leader sent an entry that differs from a committed one; is it in another ring?",
        sent.index(),
        sent.term());
  }

  private void cutFrom(long index) {
    Invariant.check(index > commit, "a committed entry is never cut off", index, commit);
    IrreversibleStep.END_OF_RAFT_LOG.reached();
    entries.subList(Math.toIntExact(index - baseIndex - 1), entries.size()).clear();
    configurations.cutFrom(index);
    persisted = Math.min(persisted, index - 1);
    handedOut = Math.min(handedOut, index - 1);
  }

  /**
   * Returns the greatest index up to {@code index} whose term is at most {@code term}. When the
   * other log has {@code term} at {@code index}, the logs cannot match after the returned index.
   * The result is never below the base.
   */
  long findConflict(long index, long term) {
    long at = Math.min(index, last());
    while (at > baseIndex && termAt(at) > term) {
      at--;
    }
    return at;
  }

  /** Raises the commit index. Returns whether it has changed. */
  boolean commitTo(long index) {
    Invariant.check(index <= last(), "only entries that are here are committed", index, last());
    if (index <= commit) {
      return false;
    }
    commit = index;
    return true;
  }

  /** Takes the snapshot of another member. */
  void install(Snapshot sent) {
    if (matches(sent.index(), sent.term())) {
      // The log has all entries of the snapshot. Only the commit index is new.
      commitTo(sent.index());
    } else {
      restore(sent);
    }
  }

  private void restore(Snapshot from) {
    Invariant.check(from.index() > commit, "a snapshot goes forward", from.index(), commit);
    entries.clear();
    configurations.restart(from.index(), from.configuration());
    baseIndex = from.index();
    baseTerm = from.term();
    commit = from.index();
    applied = from.index();
    persisted = from.index();
    handedOut = from.index();
    snapshot = from;
    bytesSinceSnapshot = 0;
    snapshotPending = true;
  }

  /** Records a snapshot that is on disk, and drops at least the entries up to {@code upTo}. */
  void compact(Snapshot taken, long upTo) {
    Invariant.check(taken.index() <= applied, "only the applied part is compacted");
    if (taken.index() <= snapshot.index()) {
      return;
    }
    snapshot = taken;
    bytesSinceSnapshot = commandBytes(taken.index(), applied);
    long newBase = Math.clamp(upTo, baseIndex, taken.index());
    long trailingBytes = commandBytes(newBase, taken.index());
    while (trailingBytes > TRAILING_BYTES) {
      trailingBytes -= entry(++newBase).command().length;
    }
    if (newBase > baseIndex) {
      long newBaseTerm = termAt(newBase);
      entries.subList(0, Math.toIntExact(newBase - baseIndex)).clear();
      baseIndex = newBase;
      baseTerm = newBaseTerm;
      configurations.compact(newBase);
    }
  }

  boolean hasUnpersisted() {
    return handedOut < last() || snapshotPending;
  }

  /** Returns the entries to persist, and marks them as being written. */
  List<Entry> takeUnpersisted() {
    List<Entry> taken =
        List.copyOf(entries.subList(Math.toIntExact(handedOut - baseIndex), entries.size()));
    handedOut = last();
    return taken;
  }

  /** Records that an entry and all before it are on disk, unless it was replaced meanwhile. */
  void persistedTo(Entry entry) {
    if (entry.index() > persisted && matches(entry.index(), entry.term())) {
      persisted = entry.index();
    }
  }

  void snapshotPersisted(Snapshot written) {
    if (written.index() == snapshot.index()) {
      snapshotPending = false;
    }
  }

  /** Returns the next committed entries that are on this disk, and marks them as applied. */
  List<Entry> takeCommitted() {
    long upTo = Math.min(Math.min(commit, persisted), applied + MAX_APPLY_BATCH);
    if (snapshotPending || upTo <= applied) {
      return List.of();
    }
    int from = Math.toIntExact(applied - baseIndex);
    List<Entry> taken = List.copyOf(entries.subList(from, Math.toIntExact(upTo - baseIndex)));
    bytesSinceSnapshot += commandBytes(applied, upTo);
    applied = upTo;
    return taken;
  }
}
