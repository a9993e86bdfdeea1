package io.quorate.sstable.table;

import io.quorate.environment.FileFailure;
import java.io.IOException;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Long work on a table or a snapshot. It shows its progress and can be cancelled. Safe for
 * concurrent use. {@link StorageEvents#taskBegan} reports new tasks.
 */
public final class StorageTask {

  /** The kind of the work. */
  public enum Kind {
    /** Merging SSTables, as the strategy of the table asks for it. */
    COMPACTION,
    /** Merging all SSTables of a table. */
    MAJOR_COMPACTION,
    /** Removing rows that this node does not own. */
    CLEANUP,
    /** Recovering the readable rows of damaged SSTables. */
    SCRUB,
    /** Reading and verifying every block. */
    VERIFY,
    /** Rewriting SSTables that have old settings. */
    UPGRADE,
    /** Rewriting SSTables that lack a secondary index. */
    INDEX_BUILD,
    /** Rewriting SSTables that are not encrypted. */
    ENCRYPTION,
    /** Putting all files under a new master key. The task belongs to the node's encryption. */
    KEY_ROTATION,
    /** Making a snapshot of tables and verifying every block of it. */
    SNAPSHOT,
    /** Copying a snapshot to another directory. */
    EXPORT,
    /** Importing the rows of an exported snapshot. */
    IMPORT,
    /** A restore of the whole cluster. The task belongs to the node's part in it. */
    RESTORE,
    /** Verifying the checksums of a snapshot's files. */
    VERIFY_SNAPSHOT,
    /** Fetching rows from other nodes. The task belongs to the node's streaming. */
    STREAM,
    /** Comparing the replicas of a table. The task belongs to the coordination of requests. */
    REPAIR,
    /** Replacing damaged or outdated rows by those of other replicas. */
    REFILL
  }

  /** The state of the work. */
  public enum State {
    /** It waits for other work on the table, or for a thread. */
    WAITING,
    RUNNING,
    DONE,
    FAILED,
    CANCELLED
  }

  private final Kind kind;
  private final @Nullable UUID tableId;
  private final @Nullable String snapshot;
  private final AtomicLong doneBytes = new AtomicLong();
  private final AtomicLong totalBytes = new AtomicLong();
  private volatile State state = State.WAITING;
  private volatile @Nullable String outcome;
  private volatile @Nullable Object result;
  private volatile @Nullable IOException failure;
  private volatile boolean cancelled;

  public StorageTask(Kind kind, UUID tableId) {
    this.kind = kind;
    this.tableId = tableId;
    this.snapshot = null;
  }

  /**
   * @param snapshot the snapshot, or another name of the work
   */
  public StorageTask(Kind kind, String snapshot) {
    this.kind = kind;
    this.tableId = null;
    this.snapshot = snapshot;
  }

  public Kind kind() {
    return kind;
  }

  /** The table; null for work on a snapshot. */
  public @Nullable UUID tableId() {
    return tableId;
  }

  /** The snapshot; null for work on a table. */
  public @Nullable String snapshot() {
    return snapshot;
  }

  /** Number of bytes read so far. */
  public long doneBytes() {
    return doneBytes.get();
  }

  /** Number of bytes to read; 0 when it is not known yet. */
  public long totalBytes() {
    return totalBytes.get();
  }

  public State state() {
    return state;
  }

  /** A message about the result or the failure; null when there is none. */
  public @Nullable String outcome() {
    return outcome;
  }

  /** The result of work on a snapshot; null before its end. */
  public @Nullable Object result() {
    return result;
  }

  /** The failure of work on a snapshot; null when there is none. */
  public @Nullable IOException failure() {
    return failure;
  }

  /** Ends the work after the current block. Incomplete work has no effect. */
  public void cancel() {
    cancelled = true;
  }

  public boolean isCancelled() {
    return cancelled;
  }

  /**
   * @param bytes number of bytes to read; 0 when it is not known
   */
  public void begin(long bytes) {
    totalBytes.set(bytes);
    state = State.RUNNING;
  }

  /** Adds to the number of bytes read. */
  public void advance(long bytes) {
    doneBytes.addAndGet(bytes);
  }

  /**
   * @throws IOException when the task was cancelled
   */
  public void failIfCancelled() throws IOException {
    if (cancelled) {
      throw new IOException("it was cancelled");
    }
  }

  public void succeed(Object value) {
    result = value;
    state = State.DONE;
  }

  public void fail(IOException why) {
    failure = why;
    outcome = FileFailure.describe(why);
    state = cancelled ? State.CANCELLED : State.FAILED;
  }

  /** Ends the task. */
  public void end(State how, @Nullable String what) {
    outcome = what;
    state = how;
  }
}
