package io.quorate.raft;

import io.quorate.environment.Invariant;
import io.quorate.raft.ConfigurationOutcome.Reason;
import io.quorate.raft.Message.AppendAccepted;
import io.quorate.raft.Message.AppendRejected;
import io.quorate.raft.Message.AppendRequest;
import io.quorate.raft.Message.Heartbeat;
import io.quorate.raft.Message.HeartbeatReply;
import io.quorate.raft.Message.ReadIndexReply;
import io.quorate.raft.Message.SnapshotChunkReply;
import io.quorate.raft.Message.TimeoutNow;
import io.quorate.raft.RaftCore.ProposeResult;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The state of a leader for one term: replication (section 3.5), commitment (section 3.6.2),
 * leadership transfer (section 3.10) and voter changes (section 4.3). It starts by appending a
 * no-op. It ends with the term, or when {@link #isOver} returns true.
 *
 * <p>A leader with more than {@link #MAX_UNPACED_PEERS} peers <i>paces</i> its learners. They get a
 * quarter of the heartbeats, and are sent new entries when these are committed.
 *
 * <p>Owned by its core; not thread-safe.
 */
final class Leadership {
  /** Quorum checks without an answer after which a learner is dropped. It can subscribe again. */
  private static final int LEARNER_GRACE_CHECKS = 20;

  /** Entries that a new voter may lack when the change starts. It receives them in time. */
  private static final long MAX_LAG_OF_A_NEW_VOTER = 100;

  static final int MAX_UNPACED_PEERS = 32;

  private final RaftCore core;
  private final RaftConfig config;
  private final PeerId self;
  private final RaftLog log;
  private final long term;

  /** The peers that are sent the log: voters and subscribed learners, without this member. */
  private final Map<PeerId, Progress> peers = new TreeMap<>();

  private final ReadIndex reads;

  /** The first entry of the term: a no-op, or the first configuration of the ring. */
  private final long noOpIndex;

  private @Nullable PeerId transferTarget;

  /** Ticks since this leadership began. */
  private long ticks;

  private int quorumElapsedTicks;
  private int heartbeatElapsedTicks;
  private long uncommittedBytes;
  private boolean isOver;

  /** True if entries were appended and not yet sent to the peers. */
  private boolean appendsDue;

  /**
   * @param graceTicks delays the first quorum check
   */
  Leadership(RaftCore core, RaftConfig config, RaftLog log, int graceTicks) {
    this.quorumElapsedTicks = -graceTicks;
    this.core = core;
    this.config = config;
    this.log = log;
    this.self = config.self();
    this.term = core.term();
    this.reads = new ReadIndex(config.bounds().maxPendingProposals());
    for (PeerId voter : log.configuration().members()) {
      if (!voter.equals(self)) {
        Progress progress = new Progress(log.last() + 1, config.messages().maxInflightAppends());
        progress.isActive = true; // until the first quorum check
        peers.put(voter, progress);
      }
    }
    // Section 6.4: a leader knows the commit index only once an entry of its own term is committed.
    this.noOpIndex = log.last() + 1;
    // The first leader of a ring writes the voters into the log. A member that was configured with
    // other voters receives this entry before it can be elected.
    append(
        log.configurationIndex() == 0
            ? Entry.of(term, noOpIndex, log.configuration())
            : new Entry(term, noOpIndex, new byte[0]));
    broadcastAppends();
  }

  /** Returns whether this member must step down although it knows of no later term. */
  boolean isOver() {
    return isOver;
  }

  @Nullable PeerId transferTarget() {
    return transferTarget;
  }

  Map<PeerId, Progress> peers() {
    return peers;
  }

  // ---------------------------------------------------------------------------------------------
  // Requests

  ProposeResult propose(byte[] command) {
    if (transferTarget != null) {
      return ProposeResult.TRANSFERRING;
    }
    // A command that is larger than the quota is accepted when nothing else is uncommitted.
    if (uncommittedBytes > 0
        && uncommittedBytes + command.length > config.bounds().maxUncommittedBytes()) {
      return ProposeResult.OVERLOADED;
    }
    append(new Entry(term, log.last() + 1, command));
    appendsDue = true;
    return ProposeResult.ACCEPTED;
  }

  /**
   * Starts a change of the voters (section 4.3). {@link #advanceCommit} completes it, here or at a
   * later leader.
   *
   * @return the reason for a refusal, or null if the change has started
   */
  ConfigurationOutcome.@Nullable Reason changeVoters(Collection<PeerId> next) {
    Configuration now = log.configuration();
    if (transferTarget != null) {
      return Reason.TRANSFERRING;
    }
    if (log.commit() < noOpIndex) {
      return Reason.TOO_EARLY; // a change by an earlier leader may be committed already
    }
    if (now.isJoint() || log.configurationIndex() > log.commit()) {
      return Reason.UNDER_WAY;
    }
    if (next.isEmpty() || next.size() > Configuration.MAX_VOTERS) {
      return Reason.INVALID;
    }
    if (!next.stream().allMatch(voter -> now.isVoter(voter) || follows(voter))) {
      return Reason.BEHIND;
    }
    if (!Configuration.of(next).isMajority(peer -> peer.equals(self) || answersNow(peer))) {
      return Reason.SILENT; // from then on every decision needs their majority
    }
    append(Entry.of(term, log.last() + 1, now.joint(next)));
    appendsDue = true;
    return null;
  }

  /** Returns whether a learner has enough of the log to become a voter without delaying commits. */
  private boolean follows(PeerId learner) {
    Progress progress = peers.get(learner);
    return progress != null
        && progress.state() == Progress.State.REPLICATE
        && progress.isLiving()
        && log.last() - progress.match() <= MAX_LAG_OF_A_NEW_VOTER;
  }

  /**
   * Returns whether a peer answered one of its last two heartbeats. An election timeout would be
   * too long for this check, because a whole rack can fail within it.
   */
  private boolean answersNow(PeerId peer) {
    Progress progress = peers.get(peer);
    return progress != null
        && progress.hasAnswered
        && ticks - progress.heardAtTick <= RaftConfig.HEARTBEAT_TICKS + heartbeatTicks(peer);
  }

  private boolean isPaced(PeerId peer) {
    return peers.size() > MAX_UNPACED_PEERS && !log.configuration().isVoter(peer);
  }

  /** Returns the ticks between the heartbeats of a peer. It gets one between two quorum checks. */
  private int heartbeatTicks(PeerId peer) {
    return isPaced(peer)
        ? RaftConfig.ELECTION_TICKS - RaftConfig.HEARTBEAT_TICKS
        : RaftConfig.HEARTBEAT_TICKS;
  }

  /** Starts a leadership transfer. Returns false unless the target is another remaining voter. */
  boolean transfer(PeerId to) {
    Progress progress = peers.get(to);
    if (progress == null || !log.configuration().voters().contains(to)) {
      return false;
    }
    quorumElapsedTicks = 0;
    transferTarget = to;
    if (progress.match() == log.last()) {
      core.send(to, new TimeoutNow(term));
    } else {
      sendAppend(to, progress, true);
    }
    return true;
  }

  /** Starts to confirm a read (section 6.4). Returns false when too many reads wait. */
  boolean read(PeerId from, long context) {
    // The no-op follows all entries of earlier leaders, so the read sees whatever they committed.
    if (!reads.add(from, context, Math.max(log.commit(), noOpIndex))) {
      return false;
    }
    broadcastHeartbeats();
    confirmReads();
    return true;
  }

  void tick() {
    ticks++;
    if (++quorumElapsedTicks >= RaftConfig.ELECTION_TICKS) {
      quorumElapsedTicks = 0;
      transferTarget = null;
      isOver = !checkQuorum();
      if (isOver) {
        return;
      }
    }
    if (++heartbeatElapsedTicks >= RaftConfig.HEARTBEAT_TICKS) {
      broadcastHeartbeats();
    }
  }

  /** Returns whether a majority has answered since the last check (section 6.2). */
  private boolean checkQuorum() {
    boolean isHeard = core.electorate().isMajority(peer -> peer.equals(self) || wasActive(peer));
    for (Progress progress : peers.values()) {
      progress.silentChecks = progress.isActive ? 0 : progress.silentChecks + 1;
      progress.isActive = false;
    }
    peers
        .entrySet()
        .removeIf(peer ->
            peer.getValue().silentChecks > LEARNER_GRACE_CHECKS
                && !log.configuration().isVoter(peer.getKey()));
    return isHeard;
  }

  private boolean wasActive(PeerId peer) {
    Progress progress = peers.get(peer);
    return progress != null && progress.isActive;
  }

  // ---------------------------------------------------------------------------------------------
  // Sending

  private void append(Entry entry) {
    log.append(entry);
    uncommittedBytes += entry.command().length;
  }

  /** Sends the entries that were appended since the last call. */
  void sendDue() {
    if (appendsDue) {
      appendsDue = false;
      peers.forEach((peer, progress) -> {
        if (!isPaced(peer)) {
          sendAppends(peer, progress);
        }
      });
    }
  }

  private void broadcastAppends() {
    peers.forEach((peer, progress) -> sendAppend(peer, progress, true));
  }

  /** Sends one append if the window permits and there are entries, or {@code evenIfEmpty}. */
  private boolean sendAppend(PeerId to, Progress progress, boolean evenIfEmpty) {
    if (progress.isPaused()) {
      return false;
    }
    long prevIndex = progress.next() - 1;
    if (!log.has(prevIndex)) {
      Invariant.check(!log.snapshot().isEmpty(), "compacted entries are in a snapshot");
      progress.startSnapshot(log.snapshot());
      sendSnapshotChunk(to, progress);
      return true;
    }
    List<Entry> entries = log.slice(progress.next(), config.messages().maxAppendBytes());
    if (entries.isEmpty() && !evenIfEmpty) {
      return false;
    }
    progress.sent(entries.size());
    core.send(to, new AppendRequest(term, prevIndex, log.termAt(prevIndex), log.commit(), entries));
    return true;
  }

  /** Sends appends until the peer has been sent everything or its window is full. */
  private void sendAppends(PeerId to, Progress progress) {
    boolean sent = true;
    while (sent) {
      sent = sendAppend(to, progress, false);
    }
  }

  private void sendSnapshotChunk(PeerId to, Progress progress) {
    Snapshot snapshot = progress.snapshot();
    if (snapshot == null) {
      return;
    }
    core.send(
        to,
        snapshot.chunk(term, progress.snapshotOffset(), config.messages().snapshotChunkBytes()));
  }

  private void broadcastHeartbeats() {
    heartbeatElapsedTicks = 0;
    peers.forEach((peer, progress) -> {
      if (!isPaced(peer) || ticks >= progress.heartbeatDueTick) {
        sendHeartbeat(peer, progress);
      }
    });
  }

  private void sendHeartbeat(PeerId to, Progress progress) {
    // Each learner has a phase of its own, so that their heartbeats are spread over the interval.
    int interval = heartbeatTicks(to);
    progress.heartbeatDueTick =
        ticks + interval - Math.floorMod(ticks + to.name().hashCode(), interval);
    // Not beyond the match index: after it, the peer's log may differ.
    long commit = Math.min(log.commit(), progress.match());
    core.send(to, new Heartbeat(term, commit, reads.round(), isPaced(to)));
  }

  // ---------------------------------------------------------------------------------------------
  // Answers

  private @Nullable Progress heardOf(PeerId from) {
    Progress progress = peers.get(from);
    if (progress != null) {
      progress.isActive = true;
      progress.hasAnswered = true;
      progress.heardAtTick = ticks;
    }
    return progress;
  }

  void onAppendAccepted(PeerId from, AppendAccepted m) {
    Progress progress = heardOf(from);
    if (progress == null || m.matchIndex() > log.last()) {
      return;
    }
    boolean wasPaused = progress.isPaused();
    boolean hasCommitted = progress.accepted(m.matchIndex()) && advanceCommit();
    if (wasPaused && !hasCommitted) {
      // The peer may have missed the latest commit index.
      sendAppend(from, progress, true);
    }
    sendAppends(from, progress);
    if (from.equals(transferTarget) && progress.match() == log.last()) {
      core.send(from, new TimeoutNow(term));
    }
  }

  void onAppendRejected(PeerId from, AppendRejected m) {
    Progress progress = heardOf(from);
    if (progress == null) {
      return;
    }
    // Skips all entries whose terms the follower cannot have at that position (end of section 3.5).
    long retryAfter = log.findConflict(m.hintIndex(), m.hintTerm());
    if (progress.rejected(m.prevIndex(), retryAfter)) {
      sendAppend(from, progress, true);
    }
  }

  void onHeartbeatReply(PeerId from, HeartbeatReply m) {
    Progress progress = heardOf(from);
    if (progress == null) {
      return;
    }
    progress.heartbeatAnswered();
    if (progress.state() == Progress.State.SNAPSHOT) {
      if (progress.isSnapshotStuck()) {
        sendSnapshotChunk(from, progress);
      }
    } else if (progress.match() < log.last()) {
      sendAppend(from, progress, true);
    }
    if (m.readSequence() > progress.answeredReadSequence) {
      progress.answeredReadSequence = m.readSequence();
      confirmReads();
    }
  }

  void onSnapshotChunkReply(PeerId from, SnapshotChunkReply m) {
    Progress progress = heardOf(from);
    Snapshot snapshot = progress == null ? null : progress.snapshot();
    if (progress == null
        || snapshot == null
        || snapshot.index() != m.snapshotIndex()
        || m.nextOffset() == progress.snapshotOffset()
        || m.nextOffset() < 0
        || m.nextOffset() > snapshot.data().length) {
      return;
    }
    progress.snapshotArrivedTo(m.nextOffset());
    if (m.nextOffset() < snapshot.data().length) {
      sendSnapshotChunk(from, progress);
    }
  }

  /**
   * Handles the request of a member that wants to be sent the log. The request can arrive several
   * times, because several members may have forwarded it.
   *
   * @param lastIndex approximately the last entry that the member has
   */
  void subscribe(PeerId from, long lastIndex) {
    Progress known = peers.get(from);
    boolean isGettingSnapshot =
        known != null && known.isActive && known.state() == Progress.State.SNAPSHOT;
    if (known != null && log.configuration().isVoter(from) && lastIndex < known.match()) {
      known.lost(lastIndex);
      sendAppend(from, known, true);
      return;
    }
    if (isGettingSnapshot || log.configuration().isVoter(from) || from.equals(self)) {
      return;
    }
    Progress progress =
        new Progress(Math.min(lastIndex, log.last()) + 1, config.messages().maxInflightAppends());
    progress.isActive = true;
    progress.hasAnswered = true;
    progress.heardAtTick = ticks;
    peers.put(from, progress);
    sendAppend(from, progress, true);
  }

  /** Starts to send the log to a member that has not subscribed yet. */
  void invite(PeerId learner) {
    if (!learner.equals(self) && !peers.containsKey(learner)) {
      Progress progress = new Progress(log.last() + 1, config.messages().maxInflightAppends());
      peers.put(learner, progress);
      sendAppend(learner, progress, true);
    }
  }

  // ---------------------------------------------------------------------------------------------
  // Majorities

  /** Commits the entries that a majority has on disk. Returns whether the commit index moved. */
  boolean advanceCommit() {
    long index =
        core.electorate().reached(peer -> peer.equals(self) ? log.persisted() : match(peer));
    if (index <= log.commit() || !core.mayCommitByCounting(index)) {
      return false;
    }
    uncommittedBytes -= log.commandBytes(Math.max(log.commit(), noOpIndex), index);
    log.commitTo(index);
    if (log.configurationIndex() <= index && log.configuration().isJoint()) {
      append(Entry.of(term, log.last() + 1, log.configuration().settled()));
    }
    broadcastAppends();
    if (log.configurationIndex() <= index && !log.configuration().isVoter(self)) {
      leave();
    }
    return true;
  }

  long match(PeerId peer) {
    Progress progress = peers.get(peer);
    return progress == null ? 0 : progress.match();
  }

  /** Ends the leadership of a member that is not a voter in the committed configuration (4.2.2). */
  private void leave() {
    isOver = true;
    log.configuration().voters().stream()
        .max(Comparator.comparingLong(this::match))
        .ifPresent(best -> core.send(best, new TimeoutNow(term)));
  }

  /** Answers the reads whose heartbeat round a majority has confirmed. */
  private void confirmReads() {
    long answered =
        core.electorate().reached(peer -> peer.equals(self) ? reads.round() : answered(peer));
    for (ReadIndex.Waiting read : reads.take(answered)) {
      if (read.from().equals(self)) {
        core.mayRead(read.context(), read.index());
      } else {
        core.send(read.from(), new ReadIndexReply(term, read.context(), read.index()));
      }
    }
  }

  private long answered(PeerId peer) {
    Progress progress = peers.get(peer);
    return progress == null ? 0 : progress.answeredReadSequence;
  }
}
