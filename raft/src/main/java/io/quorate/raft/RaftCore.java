package io.quorate.raft;

import io.quorate.environment.Invariant;
import io.quorate.environment.Randomness;
import io.quorate.raft.Message.AppendAccepted;
import io.quorate.raft.Message.AppendRejected;
import io.quorate.raft.Message.AppendRequest;
import io.quorate.raft.Message.CatchUpRequest;
import io.quorate.raft.Message.CommittedChunk;
import io.quorate.raft.Message.CommittedEntries;
import io.quorate.raft.Message.Heartbeat;
import io.quorate.raft.Message.HeartbeatReply;
import io.quorate.raft.Message.PreVoteReply;
import io.quorate.raft.Message.PreVoteRequest;
import io.quorate.raft.Message.ReadIndexReply;
import io.quorate.raft.Message.ReadIndexRequest;
import io.quorate.raft.Message.SnapshotChunk;
import io.quorate.raft.Message.SnapshotChunkReply;
import io.quorate.raft.Message.Subscribe;
import io.quorate.raft.Message.TimeoutNow;
import io.quorate.raft.Message.VoteReply;
import io.quorate.raft.Message.VoteRequest;
import io.quorate.raft.Ready.Envelope;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The Raft state machine of one member. It does no I/O and has no clock. Its owner passes in
 * messages ({@link #step}), time ({@link #tick}) and requests, and then carries out the results:
 *
 * <ol>
 *   <li>{@link #takeMessages}: messages to send immediately.
 *   <li>{@link #takeCommitted}: entries to apply, in order. {@link #takeReads}: reads that may be
 *       served.
 *   <li>{@link #ready}: state to write and sync. After the sync, send its messages and call {@link
 *       #advance}. Only one {@code ready} is outstanding at a time. The core keeps working
 *       meanwhile, and the next {@code ready} holds everything that was added, so that one sync
 *       covers many entries.
 * </ol>
 *
 * <p>Differences from figure 3.1:
 *
 * <ul>
 *   <li>Pre-vote (section 9.6).
 *   <li>No election fails only because it is slow. The timeout grows while a member writes its
 *       vote, late votes count until the next term, and each lost election doubles the random wait.
 *   <li>A leader that hears from no majority for an election timeout steps down (section 6.2).
 *   <li>Voters that hear from a leader refuse elections (section 4.2.3).
 *   <li>The leader sends entries before they are on its own disk, and counts itself only once they
 *       are (section 10.2.1).
 *   <li>Voters change by joint consensus (section 4.3). New voters have been learners before.
 *   <li>Committed entries also spread without a leader ({@link CatchUp}).
 * </ul>
 *
 * <p>Owned by its driver's shard; not thread-safe.
 */
public class RaftCore {

  /** The result of {@link #propose}. */
  public enum ProposeResult {
    ACCEPTED,
    NOT_LEADER,
    /** Leadership is being transferred. A new leader will be elected soon. */
    TRANSFERRING,
    /** Too many bytes are appended and not yet committed. */
    OVERLOADED
  }

  /** A confirmed read: once {@code index} is applied, it sees every change committed before it. */
  public record ReadState(long context, long index) {}

  /** A read sequence that confirms no read. The first heartbeat round has a higher number. */
  private static final long NO_READ = 0;

  /** The contacts that a member without a leader asks at a time. */
  private static final int MAX_ASKED_CONTACTS = 8;

  /** Limits the random wait to 32 election timeouts. */
  private static final int MAX_DOUBLINGS = 5;

  /** The longest wait for the disks of the other voters, in election timeouts. */
  private static final int MAX_VOTE_TIMEOUTS = 10;

  private RaftConfig config;
  private PeerId self;
  private final Randomness random;
  private final RaftLog log;

  private RaftRole role;
  private long term;
  private @Nullable PeerId vote;
  private @Nullable PeerId leader;

  /** Negative while this member waits for the slow disks of other voters. */
  private int electionElapsedTicks;

  private long electionCount;
  private int electionTimeoutTicks;

  /** True if the last heartbeat has said that the next ones come at longer intervals. */
  private boolean isPaced;

  /** The elections that this member has started since it last knew a leader. */
  private int electionsWithoutLeader;

  /** The ticks since this member has started its last election. */
  private long campaignTicks;

  /** The time that the last answer to a request for votes has taken. */
  private int voteTicks;

  /**
   * The votes for this member in this term, from the moment at which its own vote is on disk. They
   * are kept when it times out and asks for pre-votes.
   */
  private final Map<PeerId, Boolean> votes = new TreeMap<>();

  private final Map<PeerId, Boolean> preVotes = new TreeMap<>();

  /** The state of a leader; null in every other role. */
  private @Nullable Leadership leadership;

  private @Nullable IncomingSnapshot incoming;

  /**
   * True while this member must not vote although the log may name it as a voter: it has lost its
   * log. It no longer knows the term of the last leader that it followed, so it could accept
   * entries from a deposed leader (section 3.8). Therefore no leader may count it for a commit or a
   * read, as with a learner (section 4.2.1). It acknowledges only entries that are committed
   * without it.
   */
  private boolean withholdsVote;

  private final Outbox outbox;
  private final CatchUp catchUp;
  private final List<ReadState> readStates = new ArrayList<>();

  /**
   * Restores a member from its persisted state.
   *
   * @param snapshot the latest snapshot on disk
   * @param tail the entries after the snapshot on disk
   */
  public RaftCore(
      RaftConfig config,
      Randomness random,
      HardState hardState,
      Snapshot snapshot,
      List<Entry> tail) {
    this.config = config;
    this.self = config.self();
    this.random = random;
    this.term = hardState.term();
    this.vote = hardState.vote();
    this.outbox = new Outbox(hardState, RaftConfig.HEARTBEAT_TICKS);
    this.log = new RaftLog(snapshot, tail, hardState.commit());
    this.catchUp = new CatchUp(config, log, outbox, () -> term);
    if (hasLedAlone()) {
      log.commitTo(log.last());
    }
    this.role = waitingRole();
    Invariant.check(
        log.lastTerm() <= term, "no entry is later than the term", log.lastTerm(), term);
    drawElectionTimeout();
    // A learner asks for the log on its first tick.
    this.electionElapsedTicks = role == RaftRole.LEARNER ? RaftConfig.ELECTION_TICKS - 1 : 0;
  }

  /**
   * Returns whether this member is the only voter, and has been elected. Then each entry on its
   * disk is committed, whatever commit index it has written. It need not win another election to
   * learn that, which a full disk would prevent.
   */
  private boolean hasLedAlone() {
    return self.equals(vote)
        && log.configurationIndex() <= log.commit()
        && log.configuration().members().equals(List.of(self));
  }

  // ---------------------------------------------------------------------------------------------
  // State

  public RaftRole role() {
    return role;
  }

  public long term() {
    return term;
  }

  /** The leader of this term, or null when it is unknown or has been silent for too long. */
  public @Nullable PeerId leader() {
    return leader;
  }

  public boolean isLeader() {
    return role == RaftRole.LEADER;
  }

  @Nullable PeerId votedFor() {
    return vote;
  }

  /** Null for a leader or a learner, which start no election. */
  LogTail.@Nullable Countdown countdown() {
    return isLeader() || role == RaftRole.LEARNER
        ? null
        : new LogTail.Countdown(
            Math.max(0, electionTimeoutTicks - electionElapsedTicks) * RaftConfig.TICK_NANOS,
            electionTimeoutTicks * RaftConfig.TICK_NANOS);
  }

  /** The number of elections that this member has started since it was created. */
  public long electionCount() {
    return electionCount;
  }

  public long commitIndex() {
    return log.commit();
  }

  public long lastIndex() {
    return log.last();
  }

  /** The index of the last entry on this member's disk. */
  long persistedIndex() {
    return log.persisted();
  }

  /** The index of the last entry that {@link #takeCommitted} has returned. */
  public long appliedIndex() {
    return log.applied();
  }

  /** The index of the first entry in memory. The snapshot covers earlier ones. */
  public long firstIndex() {
    return log.first();
  }

  /** The term of an entry in memory. */
  public long termAt(long index) {
    return log.termAt(index);
  }

  /** Returns an entry in memory. */
  Entry entryAt(long index) {
    return log.slice(index, 1).getFirst();
  }

  /** The terms of the entries in memory and of the entry before them, as runs of equal terms. */
  List<RingEvidence.TermRun> terms() {
    List<RingEvidence.TermRun> runs = new ArrayList<>();
    for (long index = log.first() - 1; index <= log.last(); index++) {
      long termThere = log.termAt(index);
      if (runs.isEmpty() || runs.getLast().term() != termThere) {
        runs.add(new RingEvidence.TermRun(index, termThere));
      }
    }
    return runs;
  }

  /** The configuration in effect. */
  public Configuration configuration() {
    return log.configuration();
  }

  /**
   * The index of the entry that holds {@link #configuration}, or of the snapshot that does. 0
   * stands for the initial configuration.
   */
  public long configurationIndex() {
    return log.configurationIndex();
  }

  /** The configuration that is in effect at an entry in memory. */
  public Configuration configurationAt(long index) {
    return log.configurationAt(index);
  }

  /** The latest snapshot, taken here or received from a leader. */
  public Snapshot snapshot() {
    return log.snapshot();
  }

  /** The peer to which leadership is being transferred, or null. */
  public @Nullable PeerId transferTarget() {
    return leadership == null ? null : leadership.transferTarget();
  }

  /** For a leader: the last index on each peer's disk that matches the leader's log. */
  public Map<PeerId, Long> matchIndexes() {
    Map<PeerId, Long> matches = new TreeMap<>();
    if (leadership != null) {
      leadership.peers().forEach((peer, progress) -> matches.put(peer, progress.match()));
    }
    return matches;
  }

  /** One entry of {@link #matchIndexes}; 0 if there is none. */
  long matchIndex(PeerId peer) {
    return leadership == null ? 0 : leadership.match(peer);
  }

  /** For a leader: returns whether the peer answered since the previous quorum check began. */
  public boolean isActive(PeerId peer) {
    Progress progress = leadership == null ? null : leadership.peers().get(peer);
    return progress != null && progress.isLiving();
  }

  // ---------------------------------------------------------------------------------------------
  // Outputs

  /**
   * Returns the messages that can be sent immediately. Entries proposed since the last call are
   * sent together, so call this after a batch of proposals and before {@link #ready}.
   */
  public List<Envelope> takeMessages() {
    if (leadership != null) {
      leadership.sendDue();
    }
    return outbox.takeMessages();
  }

  /** Returns the next batch of committed entries to apply. Call again until it is empty. */
  public List<Entry> takeCommitted() {
    return log.takeCommitted();
  }

  /** Returns the confirmed reads. Each may be served once its index is applied. */
  public List<ReadState> takeReads() {
    List<ReadState> taken = List.copyOf(readStates);
    readStates.clear();
    return taken;
  }

  /** Returns the state to persist and the messages to send afterwards, or null if there is none. */
  public @Nullable Ready ready() {
    return outbox.ready(new HardState(term, vote, log.commit()), log);
  }

  /** Tells the core that everything in {@code ready} is on disk. */
  public void advance(Ready ready) {
    outbox.done(ready, log);
    if (role == RaftRole.CANDIDATE && outbox.persistedTerm() == term) {
      countVote(self, true);
    }
    if (leadership != null && !ready.entries().isEmpty()) {
      leadership.advanceCommit();
      stepDownIfOver(leadership);
    }
  }

  /**
   * Makes the next {@link #ready} write the commit index. Normally the commit index is written
   * lazily, as a lower bound, so that a restarted member may know of fewer committed entries.
   */
  public void persistCommit() {
    outbox.writeCommit();
  }

  /** The commit index on disk: the one that this member would start with after a restart. */
  public long persistedCommit() {
    return outbox.persistedCommit();
  }

  /** Returns whether enough entries, or enough bytes, were applied since the last snapshot. */
  public boolean isSnapshotDue() {
    return log.applied() - log.snapshot().index() >= config.snapshots().everyEntries()
        || log.hasOutgrownSnapshot();
  }

  /** Records a snapshot that is on disk and drops the entries that it replaces. */
  public void compact(Snapshot taken) {
    log.compact(taken, taken.index() - config.snapshots().trailingEntries());
  }

  // ---------------------------------------------------------------------------------------------
  // Requests, ticks and messages

  /** Appends a command to the log if this member leads. The command may never be committed. */
  public ProposeResult propose(byte[] command) {
    Invariant.check(command.length > 0, "an empty command is a no-op");
    return leadership == null ? ProposeResult.NOT_LEADER : leadership.propose(command);
  }

  /**
   * Starts a change of the voters. It is complete when {@link #configuration} is no longer joint
   * and its entry is committed.
   *
   * @param next the new voters; each is a voter now, or a learner that has nearly the whole log
   * @return the reason for a refusal, or null if the change has started
   */
  public ConfigurationOutcome.@Nullable Reason changeVoters(Collection<PeerId> next) {
    return leadership == null
        ? ConfigurationOutcome.Reason.NOT_LEADER
        : leadership.changeVoters(next);
  }

  /**
   * Requests the index from which a read is linearizable (section 6.4). {@link #takeReads} returns
   * the answer. There is none when messages are lost or the leader changes; then ask again.
   *
   * @return false when no leader is known or too many reads wait at the leader
   */
  public boolean readIndex(long context) {
    if (leadership != null) {
      return leadership.read(self, context);
    }
    if (leader == null) {
      return false;
    }
    send(leader, new ReadIndexRequest(term, context));
    return true;
  }

  /**
   * Starts to transfer leadership to a voter (section 3.10). The transfer is aborted after an
   * election timeout.
   *
   * @return whether this member leads and the target is another voter
   */
  public boolean transferLeadership(PeerId to) {
    return leadership != null && leadership.transfer(to);
  }

  /** Advances the time by one {@link RaftConfig#TICK_NANOS}. */
  public void tick() {
    outbox.tick(log.commit());
    catchUp.tick();
    campaignTicks++;
    if (leader == null && role != RaftRole.LEARNER && !outbox.hasPersisted(term, vote)) {
      // This vote is sent only once it is on disk, and each voter may need two equally slow writes
      // to answer. So each tick of this write adds two ticks to the timeout.
      electionElapsedTicks =
          Math.max(electionElapsedTicks - 2, -MAX_VOTE_TIMEOUTS * RaftConfig.ELECTION_TICKS);
      return;
    }
    electionElapsedTicks++;
    switch (role) {
      case LEADER -> {
        Leadership leading = leading();
        leading.tick();
        stepDownIfOver(leading);
      }
      case LEARNER -> {
        if (electionElapsedTicks >= (isPaced ? 3 : 1) * RaftConfig.ELECTION_TICKS) {
          electionElapsedTicks = 0;
          isPaced = false;
          leader = null;
          for (PeerId voter : log.configuration().members()) {
            send(voter, new Subscribe(term, self, log.last()));
          }
        }
      }
      case FOLLOWER, PRE_CANDIDATE, CANDIDATE -> {
        if (electionElapsedTicks >= electionTimeoutTicks || foundsAlone()) {
          preCampaign();
        }
      }
    }
  }

  /**
   * Returns whether this member is the only voter of a ring that has no log yet. It need not wait
   * for another leader: there is none.
   */
  private boolean foundsAlone() {
    return role == RaftRole.FOLLOWER && log.last() == 0 && electorate().isMajority(self::equals);
  }

  /**
   * Asks some of the {@code contacts} for the log, because they may know the leader. All voters
   * that this member knows may have been replaced while it was down. {@link #tick} asks the known
   * voters anyway.
   */
  void ask(Collection<PeerId> contacts) {
    List<PeerId> asked = new ArrayList<>(contacts);
    asked.removeIf(contact -> contact.equals(self) || log.configuration().isVoter(contact));
    boolean areFew = asked.size() <= MAX_ASKED_CONTACTS;
    for (int i = 0; i < Math.min(asked.size(), MAX_ASKED_CONTACTS); i++) {
      PeerId contact = asked.get(areFew ? i : random.nextInt(asked.size()));
      send(contact, new Subscribe(term, self, log.last()));
    }
  }

  /**
   * Sends the log to the {@code contacts}, if this member leads and they are so many that the last
   * leader has paced them. Paced learners would need three election timeouts to miss that leader.
   */
  void invite(Collection<PeerId> contacts) {
    if (leadership != null && contacts.size() > Leadership.MAX_UNPACED_PEERS) {
      contacts.forEach(leadership::invite);
    }
  }

  /**
   * Fetches committed entries from one of the members that have more of them. A member with an
   * empty log waits for a leader, because it does not know its ring yet.
   */
  void catchUpWith(List<PeerId> ahead) {
    boolean getsSnapshot = incoming != null && leader != null;
    if (log.commit() > 0 && log.applied() == log.commit() && !getsSnapshot) {
      catchUp.askOneOf(ahead);
    }
  }

  /** Returns whether no leader is known, or its heartbeat is overdue. */
  boolean missesLeader() {
    return leader == null
        || (!isLeader() && !isPaced && electionElapsedTicks > RaftConfig.HEARTBEAT_TICKS);
  }

  private Leadership leading() {
    return Objects.requireNonNull(leadership, "a leader leads");
  }

  /** Steps down if the leadership has ended by itself. */
  private void stepDownIfOver(Leadership leading) {
    if (leading.isOver()) {
      becomeFollower(term, null);
    }
  }

  /** Returns whether a message claims that another member leads the term that this member leads. */
  boolean claimsOwnTerm(Message.ToCore message) {
    boolean isOfLeader =
        message instanceof AppendRequest
            || message instanceof Heartbeat
            || message instanceof SnapshotChunk;
    return isLeader() && isOfLeader && message.term() == term;
  }

  /** Handles a message. Messages may be lost, duplicated, delayed and reordered. */
  public void step(PeerId from, Message.ToCore message) {
    if (message.term() > term && !raiseTerm(from, message)) {
      return;
    }
    if (message.term() < term && refuseOldTerm(from, message)) {
      return;
    }
    switch (message) {
      case PreVoteRequest m -> onPreVoteRequest(from, m);
      case PreVoteReply m -> onPreVoteReply(from, m);
      case VoteRequest m -> onVoteRequest(from, m);
      case VoteReply m -> onVoteReply(from, m);
      case AppendRequest m -> onAppend(from, m);
      case Heartbeat m -> onHeartbeat(from, m);
      case SnapshotChunk m -> onSnapshotChunk(from, m);
      case AppendAccepted m -> whenLeading(leading -> leading.onAppendAccepted(from, m));
      case AppendRejected m -> whenLeading(leading -> leading.onAppendRejected(from, m));
      case HeartbeatReply m -> whenLeading(leading -> leading.onHeartbeatReply(from, m));
      case SnapshotChunkReply m -> whenLeading(leading -> leading.onSnapshotChunkReply(from, m));
      case ReadIndexRequest m -> whenLeading(leading -> leading.read(from, m.context()));
      case Subscribe m -> onSubscribe(from, m.subscriber(), m.lastIndex());
      case TimeoutNow m -> {
        if (role == RaftRole.FOLLOWER) {
          campaign(true);
        }
      }
      case ReadIndexReply m -> mayRead(m.context(), m.index());
      case CatchUpRequest m -> catchUp.onRequest(from, m);
      case CommittedEntries m -> learn(() -> catchUp.onEntries(from, m.append()));
      case CommittedChunk m -> learn(() -> catchUp.onChunk(from, m.chunk()));
    }
  }

  private void whenLeading(Consumer<Leadership> handling) {
    Leadership leading = leadership;
    if (leading != null) {
      handling.accept(leading);
      stepDownIfOver(leading);
    }
  }

  // ---------------------------------------------------------------------------------------------
  // Terms

  /** Handles a message of a later term. Returns whether {@link #step} should process it. */
  private boolean raiseTerm(PeerId from, Message.ToCore message) {
    return switch (message) {
      // A pre-vote request does not start its term.
      case PreVoteRequest m -> true;
      case CatchUpRequest m -> true;
      // A granted pre-vote carries the term of the election that this member would start.
      case PreVoteReply m when m.granted() -> true;
      // Section 4.2.3: a member that hears from a leader ignores elections, except in a transfer.
      case VoteRequest m -> {
        boolean isAskedFor = m.transfer() && log.configuration().isVoter(from);
        yield (isAskedFor || !hearsLeader()) && follow(m.term(), null);
      }
      case AppendRequest m -> follow(m.term(), from);
      case Heartbeat m -> follow(m.term(), from);
      case SnapshotChunk m -> follow(m.term(), from);
      case TimeoutNow m -> follow(m.term(), from);
      case PreVoteReply _,
          VoteReply _,
          AppendAccepted _,
          AppendRejected _,
          HeartbeatReply _,
          SnapshotChunkReply _,
          ReadIndexRequest _,
          ReadIndexReply _,
          CommittedEntries _,
          CommittedChunk _,
          Subscribe _ ->
          // A member that is no voter any more cannot depose the leader, however late its term is.
          (log.configuration().isVoter(from) || !hearsLeader())
              ? follow(message.term(), null)
              : overtake(from, message.term());
    };
  }

  /**
   * Handles a learner of this leader that has a later term, because it started elections while it
   * was a voter. It rejects messages of earlier terms, so this leader has to lead in a term after
   * that. The new election is marked as a transfer, so that the voters take part although they hear
   * from a leader.
   */
  private boolean overtake(PeerId learner, long later) {
    Leadership leading = leadership;
    boolean follows = leading != null && leading.peers().containsKey(learner);
    if (follows && log.configuration().isVoter(self)) {
      becomeFollower(later, null);
      campaign(true);
    }
    return false;
  }

  private boolean follow(long newTerm, @Nullable PeerId newLeader) {
    becomeFollower(newTerm, newLeader);
    return true;
  }

  /** Handles a message of an earlier term. Returns whether no further processing is needed. */
  private boolean refuseOldTerm(PeerId from, Message.ToCore message) {
    return switch (message) {
      // Tells a deposed leader about the later term. The sender may also be the current leader, if
      // this member started an election while it was partitioned. Then the later term has to
      // spread.
      case AppendRequest m -> refuseLeader(from, m.prevIndex());
      case Heartbeat m -> refuseLeader(from, m.commit());
      case SnapshotChunk m -> refuseLeader(from, m.snapshotIndex());
      case PreVoteRequest m -> {
        send(from, new PreVoteReply(term, false));
        yield true;
      }
      case VoteRequest m -> {
        send(from, new VoteReply(term, false));
        yield true;
      }
      // A learner sends the last term that it knows, and asks for the current leader.
      case Subscribe m -> false;
      // An entry that is committed stays so in each term.
      case CatchUpRequest _, CommittedEntries _, CommittedChunk _ -> false;
      case PreVoteReply m -> true;
      case VoteReply m -> true;
      case AppendAccepted m -> true;
      case AppendRejected m -> true;
      case HeartbeatReply m -> true;
      case SnapshotChunkReply m -> true;
      case TimeoutNow m -> true;
      case ReadIndexRequest m -> true;
      case ReadIndexReply m -> true;
    };
  }

  private boolean refuseLeader(PeerId from, long prevIndex) {
    send(from, new AppendRejected(term, prevIndex, log.commit(), log.termAt(log.commit())));
    return true;
  }

  private boolean hearsLeader() {
    return isLeader() || (leader != null && electionElapsedTicks < RaftConfig.ELECTION_TICKS);
  }

  /**
   * The role of a member that neither leads nor stands for election. A voter that is being removed
   * remains a voter until its removal is committed, because its vote may be needed (section 4.2.2).
   */
  private RaftRole waitingRole() {
    boolean mayStand =
        log.configuration().isVoter(self) || log.configurationAt(log.commit()).isVoter(self);
    return mayStand && !withholdsVote ? RaftRole.FOLLOWER : RaftRole.LEARNER;
  }

  /** Sets whether this member must neither vote nor stand for election. */
  void withholdVote(boolean yes) {
    withholdsVote = yes;
    if (yes && (role == RaftRole.PRE_CANDIDATE || role == RaftRole.CANDIDATE)) {
      becomeFollower(term, null);
    }
    logChanged();
  }

  /** Updates the role after the log or the commit index has changed. */
  private void logChanged() {
    if (role == RaftRole.FOLLOWER || role == RaftRole.LEARNER) {
      role = waitingRole();
    }
  }

  /** The configuration whose majority decides: the latest in the log, committed or not. */
  Configuration electorate() {
    return log.configuration();
  }

  /** Continues under a name, and forgets the votes and acknowledgements that it has counted. */
  void restartAs(PeerId name) {
    config = config.withSelf(name);
    self = name;
    becomeFollower(term, isLeader() ? null : leader);
    if (hasLedAlone()) {
      log.commitTo(log.persisted());
    }
    if (role == RaftRole.LEARNER && leader == null) {
      electionElapsedTicks = RaftConfig.ELECTION_TICKS - 1;
    }
  }

  private void becomeFollower(long newTerm, @Nullable PeerId newLeader) {
    reset(newTerm);
    role = waitingRole();
    leader = newLeader;
  }

  private void reset(long newTerm) {
    Invariant.check(newTerm >= term, "terms go up", newTerm, term);
    if (newTerm > term) {
      term = newTerm;
      vote = null;
      // Leaders may encode the same state differently, so chunks of two leaders must not be mixed.
      incoming = null;
    }
    leader = null;
    leadership = null;
    votes.clear();
    preVotes.clear();
    electionElapsedTicks = 0;
    drawElectionTimeout();
  }

  private void drawElectionTimeout() {
    // Votes split until the candidates begin further apart than a request for votes takes.
    int doublings = Math.clamp(electionsWithoutLeader - 1, 0, MAX_DOUBLINGS);
    int measuredTicks = electionsWithoutLeader == 0 ? 0 : 4 * voteTicks;
    int spreadTicks =
        Math.clamp(measuredTicks, RaftConfig.ELECTION_TICKS << doublings, maxSpreadTicks());
    electionTimeoutTicks = RaftConfig.ELECTION_TICKS + random.nextInt(spreadTicks);
  }

  /** Returns to the usual election timeout, which lost elections have made longer. */
  void resetElectionBackoff() {
    electionsWithoutLeader = 0;
    if (electionTimeoutTicks >= 2 * RaftConfig.ELECTION_TICKS) {
      drawElectionTimeout();
      electionElapsedTicks = Math.min(electionElapsedTicks, 0);
    }
  }

  private int maxSpreadTicks() {
    return RaftConfig.ELECTION_TICKS << MAX_DOUBLINGS;
  }

  // ---------------------------------------------------------------------------------------------
  // Elections: section 3.4, with pre-vote, section 9.6

  private void preCampaign() {
    // A pre-candidate changes neither its term nor its vote.
    Map<PeerId, Boolean> earlier = new TreeMap<>(votes);
    reset(term);
    votes.putAll(earlier);
    role = RaftRole.PRE_CANDIDATE;
    for (PeerId voter : electorate().members()) {
      if (!voter.equals(self)) {
        send(voter, new PreVoteRequest(term + 1, log.last(), log.lastTerm()));
      }
    }
    countPreVote(self, true);
  }

  private void campaign(boolean transfer) {
    electionCount++;
    electionsWithoutLeader++;
    campaignTicks = 0;
    reset(term + 1);
    role = RaftRole.CANDIDATE;
    vote = self;
    for (PeerId voter : electorate().members()) {
      if (!voter.equals(self)) {
        send(voter, new VoteRequest(term, log.last(), log.lastTerm(), transfer));
      }
    }
    // Its own vote counts once it is on disk, in advance().
  }

  private void countVote(PeerId from, boolean granted) {
    count(votes, from, granted, this::becomeLeader);
  }

  private void countPreVote(PeerId from, boolean granted) {
    count(preVotes, from, granted, () -> campaign(false));
  }

  private void count(Map<PeerId, Boolean> answers, PeerId from, boolean granted, Runnable won) {
    answers.putIfAbsent(from, granted);
    if (electorate().isMajority(voter -> answers.getOrDefault(voter, false))) {
      won.run();
    } else if (!electorate().isMajority(voter -> answers.getOrDefault(voter, true))) {
      becomeFollower(term, null);
    }
  }

  private void onPreVoteRequest(PeerId from, PreVoteRequest m) {
    if (hearsLeader()) {
      // Section 4.2.3. There is no answer, so that the sender's election timer keeps running. A
      // sender that is not a voter any more may not know that, because it was down. It is sent the
      // log.
      if (!log.configuration().isVoter(from)) {
        onSubscribe(from, from, m.lastIndex());
      }
      return;
    }
    if (electionElapsedTicks < 0) {
      return; // the votes of this term are still being written
    }
    boolean granted =
        m.term() > term && !mustRefuseVote(from) && log.isUpToDate(m.lastIndex(), m.lastTerm());
    send(from, new PreVoteReply(granted ? m.term() : term, granted));
  }

  private void onPreVoteReply(PeerId from, PreVoteReply m) {
    if (role == RaftRole.PRE_CANDIDATE && (!m.granted() || m.term() == term + 1)) {
      countPreVote(from, m.granted());
    }
  }

  /**
   * Returns whether this member must refuse its vote to a candidate. A candidate that the
   * configuration does not name usually gets a vote, because this member may lag behind (section
   * 4.2). There are two exceptions:
   *
   * <ul>
   *   <li>This member has an empty log, and its initial configuration does not name both members as
   *       voters. The two were configured with different voters, and both lists could elect a
   *       leader. Or this member has the address of a voter whose log is lost; its vote could elect
   *       a leader that lacks entries which the lost voter acknowledged.
   *   <li>This member has lost its log and has only a part of it again ({@link #withholdVote}).
   * </ul>
   */
  private boolean mustRefuseVote(PeerId candidate) {
    return withholdsVote
        || (log.last() == 0
            && !(log.configuration().isVoter(candidate) && log.configuration().isVoter(self)));
  }

  /** Handles a request for the log: the leader sends it, any other member forwards the request. */
  private void onSubscribe(PeerId from, PeerId subscriber, long lastIndex) {
    if (leadership != null) {
      leadership.subscribe(subscriber, lastIndex);
    } else if (leader != null && from.equals(subscriber) && !leader.equals(subscriber)) {
      send(leader, new Subscribe(term, subscriber, lastIndex));
    }
  }

  private void onVoteRequest(PeerId from, VoteRequest m) {
    boolean free = vote == null ? leader == null : vote.equals(from);
    boolean granted = free && !mustRefuseVote(from) && log.isUpToDate(m.lastIndex(), m.lastTerm());
    if (granted) {
      vote = from;
      electionElapsedTicks = 0;
    }
    send(from, new VoteReply(term, granted));
  }

  private void onVoteReply(PeerId from, VoteReply m) {
    if (isStanding()) {
      voteTicks = (int) Math.min(campaignTicks, maxSpreadTicks());
      countVote(from, m.granted());
    }
  }

  /** Returns whether this member has asked for votes in this term, and may still win. */
  private boolean isStanding() {
    return role == RaftRole.CANDIDATE || votes.containsKey(self);
  }

  private void becomeLeader() {
    Invariant.check(isStanding(), "only a candidate is elected");
    electionsWithoutLeader = 0;
    reset(term);
    role = RaftRole.LEADER;
    leader = self;
    // The first answers to a leader may take as long as its votes.
    leadership =
        new Leadership(this, config, log, voteTicks < RaftConfig.ELECTION_TICKS ? 0 : voteTicks);
  }

  /**
   * Returns whether an entry can be committed by counting replicas. This holds only for entries of
   * the leader's own term. Earlier entries are committed with them (section 3.6.2, figure 3.7).
   */
  boolean mayCommitByCounting(long index) {
    return log.termAt(index) == term;
  }

  // ---------------------------------------------------------------------------------------------
  // Replication, the follower's side: section 3.5

  private void follow(PeerId from) {
    Invariant.check(!isLeader(), "one leader a term");
    resetElectionBackoff();
    if (role == RaftRole.FOLLOWER || role == RaftRole.LEARNER) {
      electionElapsedTicks = 0;
      leader = from;
    } else {
      becomeFollower(term, from);
    }
  }

  private void onAppend(PeerId from, AppendRequest m) {
    follow(from);
    if (m.prevIndex() < log.commit()) {
      // A delayed message. Committed entries are the same at the leader.
      log.checkCommitted(m.entries());
      send(from, new AppendAccepted(term, log.commit()));
    } else if (log.matches(m.prevIndex(), m.prevTerm())) {
      log.takeOver(m.entries());
      long lastNew = m.prevIndex() + m.entries().size();
      log.commitTo(Math.min(m.commit(), lastNew));
      logChanged();
      send(from, new AppendAccepted(term, withholdsVote ? log.commit() : lastNew));
    } else {
      long hintIndex = log.findConflict(m.prevIndex(), m.prevTerm());
      send(from, new AppendRejected(term, m.prevIndex(), hintIndex, log.termAt(hintIndex)));
    }
  }

  private void onHeartbeat(PeerId from, Heartbeat m) {
    follow(from);
    isPaced = m.isPaced();
    // If this member has lost its log, the leader's knowledge of it is out of date. Entries after
    // the commit index may come from a deposed leader. Only an append shows where the logs match.
    long known = withholdsVote ? log.commit() : log.last();
    if (m.commit() > known) {
      send(from, new Subscribe(term, self, known));
    }
    log.commitTo(Math.min(m.commit(), known));
    logChanged();
    send(from, new HeartbeatReply(term, withholdsVote ? NO_READ : m.readSequence()));
  }

  private void onSnapshotChunk(PeerId from, SnapshotChunk m) {
    follow(from);
    if (m.snapshotIndex() <= log.commit()) {
      incoming = null;
      send(from, new AppendAccepted(term, log.commit()));
      return;
    }
    if (m.totalBytes() < 0 || m.totalBytes() > RaftConfig.MAX_SNAPSHOT_BYTES) {
      return; // too large; the leader's lag metric shows that this member stays behind
    }
    if (incoming == null || !incoming.isOf(m)) {
      incoming = new IncomingSnapshot(m);
    }
    IncomingSnapshot arriving = incoming;
    arriving.add(m);
    if (!arriving.isComplete()) {
      send(from, new SnapshotChunkReply(term, m.snapshotIndex(), arriving.received()));
      return;
    }
    incoming = null;
    log.install(arriving.snapshot());
    logChanged();
    send(from, new AppendAccepted(term, m.snapshotIndex()));
  }

  /** A leader has all committed entries, unless their sender has a later term. */
  private void learn(Runnable committed) {
    if (!isLeader()) {
      committed.run();
      logChanged();
    }
  }

  // ---------------------------------------------------------------------------------------------
  // Called by Leadership

  /** Confirms a read of this member. */
  void mayRead(long context, long index) {
    readStates.add(new ReadState(context, index));
  }

  void send(PeerId to, Message.ToCore message) {
    outbox.send(term, to, message);
  }
}
