package io.quorate.raft;

import io.quorate.environment.Invariant;
import io.quorate.raft.Ready.Envelope;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The messages that a core wants to send, and the hard state that is on disk. Messages are in two
 * lists: one to send immediately, one to send after the next sync. Owned by its core.
 */
final class Outbox {
  private final List<Envelope> atOnce = new ArrayList<>();
  private final List<Envelope> afterPersist = new ArrayList<>();
  private final int commitGraceTicks;
  private int commitDirtyTicks;
  private HardState persisted;
  private @Nullable Ready outstanding;

  /**
   * Creates an outbox.
   *
   * @param persisted the hard state on disk
   * @param commitGraceTicks the longest time that a new commit index waits to be written
   */
  Outbox(HardState persisted, int commitGraceTicks) {
    this.persisted = persisted;
    this.commitGraceTicks = commitGraceTicks;
  }

  /**
   * Queues a message. Votes and accepted entries wait for the disk, because they promise that
   * something is stored there. All messages wait while the current term is not on disk: a member
   * that forgets its term could break such promises.
   */
  void send(long term, PeerId to, Message.ToCore message) {
    boolean promises =
        switch (message) {
          case Message.VoteRequest m -> true;
          case Message.VoteReply m -> true;
          case Message.AppendAccepted m -> true;
          case Message.PreVoteRequest m -> false;
          case Message.PreVoteReply m -> false;
          case Message.AppendRequest m -> false;
          case Message.AppendRejected m -> false;
          case Message.Heartbeat m -> false;
          case Message.HeartbeatReply m -> false;
          case Message.SnapshotChunk m -> false;
          case Message.SnapshotChunkReply m -> false;
          case Message.TimeoutNow m -> false;
          case Message.ReadIndexRequest m -> false;
          case Message.ReadIndexReply m -> false;
          case Message.Subscribe m -> false;
          case Message.CatchUpRequest m -> false;
          case Message.CommittedEntries m -> false;
          case Message.CommittedChunk m -> false;
        };
    boolean waits = promises || term != persisted.term();
    (waits ? afterPersist : atOnce).add(new Envelope(to, message));
  }

  List<Envelope> takeMessages() {
    List<Envelope> taken = List.copyOf(atOnce);
    atOnce.clear();
    return taken;
  }

  void tick(long commit) {
    if (commit != persisted.commit()) {
      commitDirtyTicks++;
    }
  }

  /** Makes the next {@link #ready} write the commit index if it has changed. */
  void writeCommit() {
    commitDirtyTicks = commitGraceTicks;
  }

  /** The commit index on disk. */
  long persistedCommit() {
    return persisted.commit();
  }

  /** Returns the state to persist and the messages to send afterwards, or null if there is none. */
  @Nullable Ready ready(HardState state, RaftLog log) {
    Invariant.check(outstanding == null, "one ready at a time");
    boolean changed =
        state.term() != persisted.term() || !Objects.equals(state.vote(), persisted.vote());
    boolean commitIsStale =
        state.commit() != persisted.commit() && commitDirtyTicks >= commitGraceTicks;
    boolean writes = log.hasUnpersisted() || changed || commitIsStale;
    if (!writes && afterPersist.isEmpty()) {
      return null;
    }
    Ready ready =
        new Ready(
            log.isSnapshotPending() ? log.snapshot() : null,
            writes && !state.equals(persisted) ? state : null,
            log.takeUnpersisted(),
            List.copyOf(afterPersist));
    afterPersist.clear();
    outstanding = ready;
    return ready;
  }

  /** Records that everything in {@code ready} is on disk. */
  @SuppressWarnings("ReferenceEquality") // the same object must come back
  void done(Ready ready, RaftLog log) {
    Invariant.check(ready == outstanding, "the ready that was handed out last is the one done");
    outstanding = null;
    if (ready.hardState() != null) {
      persisted = ready.hardState();
      commitDirtyTicks = 0;
    }
    if (ready.snapshot() != null) {
      log.snapshotPersisted(ready.snapshot());
    }
    if (!ready.entries().isEmpty()) {
      log.persistedTo(ready.entries().getLast());
    }
  }

  boolean hasPersisted(long term, @Nullable PeerId vote) {
    return persisted.term() == term && Objects.equals(vote, persisted.vote());
  }

  /** The term on disk. The vote of that term is on disk with it. */
  long persistedTerm() {
    return persisted.term();
  }
}
