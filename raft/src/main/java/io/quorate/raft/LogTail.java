package io.quorate.raft;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The role of a member and the last entries of its log, both at the same moment.
 *
 * @param leader the leader of this term, or null when unknown
 * @param entries oldest first. Their commands are as the state machine gets them, without ids
 * @param vote the candidate that this member voted for in this term, or null
 * @param countdown null for a leader or a learner
 */
public record LogTail(
    RaftRole role,
    long term,
    @Nullable PeerId leader,
    long commitIndex,
    List<Entry> entries,
    @Nullable PeerId vote,
    @Nullable Countdown countdown) {
  /**
   * The election timer: the time left, and the randomized timeout to which a heartbeat resets it.
   */
  public record Countdown(long remainingNanos, long timeoutNanos) {}

  static LogTail of(RaftCore core, int maxEntries) {
    List<Entry> entries = new ArrayList<>();
    long first = Math.max(core.firstIndex(), core.lastIndex() - maxEntries + 1);
    for (long index = first; index <= core.lastIndex(); index++) {
      Entry entry = core.entryAt(index);
      entries.add(
          entry.kind() == Entry.Kind.COMMAND && !entry.isNoOp()
              ? new Entry(entry.term(), index, RaftProposal.decode(entry.command()).command())
              : entry);
    }
    return new LogTail(
        core.role(),
        core.term(),
        core.leader(),
        core.commitIndex(),
        List.copyOf(entries),
        core.votedFor(),
        core.countdown());
  }
}
