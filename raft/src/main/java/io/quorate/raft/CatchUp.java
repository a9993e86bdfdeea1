package io.quorate.raft;

import io.quorate.raft.Message.AppendRequest;
import io.quorate.raft.Message.CatchUpRequest;
import io.quorate.raft.Message.CommittedChunk;
import io.quorate.raft.Message.CommittedEntries;
import io.quorate.raft.Message.SnapshotChunk;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Fetches committed entries from any member that has them. So the members of a minority reach the
 * same state, although they have no leader.
 *
 * <p>Example: A and B are cut off from the leader. A knows that entry 9 is committed, and B only
 * entry 7. B asks A, and gets entries 8 and 9, or A's snapshot if A has compacted them.
 *
 * <p>This decides nothing, because each later leader has the committed entries (section 3.6). The
 * receiver first adopts the sender's term. So it no longer follows a leader that lacks them.
 *
 * <p>Owned by its core.
 */
final class CatchUp {
  /** The wait for an answer doubles this often. Then a begun snapshot is given up. */
  private static final int MAX_DOUBLINGS = 5;

  private final RaftConfig config;
  private final RaftLog log;
  private final Outbox outbox;
  private final LongSupplier term;

  /** Members may encode the same state differently, so all chunks come from one source. */
  private record Transfer(PeerId source, IncomingSnapshot snapshot) {}

  private @Nullable Transfer transfer;
  private int unanswered;
  private int waitTicks;

  CatchUp(RaftConfig config, RaftLog log, Outbox outbox, LongSupplier term) {
    this.config = config;
    this.log = log;
    this.outbox = outbox;
    this.term = term;
  }

  void tick() {
    waitTicks = Math.max(0, waitTicks - 1);
  }

  /** Asks one of the members that are ahead, unless an answer may be on its way. */
  void askOneOf(List<PeerId> ahead) {
    if (transfer != null && (!ahead.contains(transfer.source) || unanswered > MAX_DOUBLINGS)) {
      transfer = null;
    }
    if (ahead.isEmpty()) {
      stopWaiting();
    } else if (waitTicks == 0) {
      ask(transfer == null ? ahead.get(unanswered % ahead.size()) : transfer.source);
    }
  }

  private void ask(PeerId member) {
    waitTicks = (2 * RaftConfig.HEARTBEAT_TICKS) << Math.min(unanswered++, MAX_DOUBLINGS);
    int offset = transfer == null ? 0 : transfer.snapshot.received();
    send(member, new CatchUpRequest(term.getAsLong(), log.commit(), offset));
  }

  private void send(PeerId to, Message.ToCore message) {
    outbox.send(message.term(), to, message);
  }

  private void stopWaiting() {
    unanswered = 0;
    waitTicks = 0;
  }

  void onRequest(PeerId from, CatchUpRequest m) {
    long known = m.commit();
    if (known >= log.commit()) {
      return;
    }
    if (log.has(known)) {
      List<Entry> entries = log.slice(known + 1, config.messages().maxAppendBytes());
      entries.removeIf(entry -> entry.index() > log.commit());
      send(
          from,
          new CommittedEntries(
              new AppendRequest(
                  term.getAsLong(), known, log.termAt(known), log.commit(), entries)));
    } else {
      Snapshot snapshot = log.snapshot();
      int offset = Math.min(m.snapshotOffset(), snapshot.data().length);
      send(
          from,
          new CommittedChunk(
              snapshot.chunk(term.getAsLong(), offset, config.messages().snapshotChunkBytes())));
    }
  }

  void onEntries(PeerId from, AppendRequest m) {
    long last = m.prevIndex() + m.entries().size();
    if (last > log.commit() && log.matches(m.prevIndex(), m.prevTerm())) {
      log.takeOver(m.entries());
      log.commitTo(last);
      transfer = null;
      stopWaiting();
      if (last < m.commit()) {
        ask(from);
      }
    }
  }

  void onChunk(PeerId from, SnapshotChunk m) {
    if (m.snapshotIndex() <= log.commit()
        || m.totalBytes() < 0
        || m.totalBytes() > RaftConfig.MAX_SNAPSHOT_BYTES
        || (transfer != null && !transfer.source.equals(from))) {
      return;
    }
    if (transfer == null || !transfer.snapshot.isOf(m)) {
      transfer = new Transfer(from, new IncomingSnapshot(m));
    }
    IncomingSnapshot arriving = transfer.snapshot;
    int before = arriving.received();
    arriving.add(m);
    if (arriving.isComplete()) {
      transfer = null;
      log.install(arriving.snapshot());
    }
    if (arriving.received() > before) {
      stopWaiting();
      ask(from);
    }
  }
}
