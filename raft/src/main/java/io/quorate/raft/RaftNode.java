package io.quorate.raft;

import io.quorate.environment.Environment;
import io.quorate.environment.LogLimit;
import io.quorate.environment.Shard;
import io.quorate.environment.Timer;
import io.quorate.raft.ConfigurationOutcome.Reason;
import io.quorate.raft.RaftStatus.PeerStatus;
import io.quorate.raft.Ready.Envelope;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The driver of a {@link RaftCore}: connects it to the clock, the disk, the network and a state
 * machine.
 *
 * <p>The path of a proposal:
 *
 * <ol>
 *   <li>{@code propose → offer → decide → core.propose} at the leader. Any other member sends a
 *       {@code Forward} to the leader.
 *   <li>{@code pump → core.ready → DurableLog.append → core.advance}.
 *   <li>When a majority has the entry on disk, every member applies it. The member where the
 *       proposal was made answers the caller.
 * </ol>
 *
 * <p>A lost proposal is offered again, possibly to a new leader. Its id makes sure that it is
 * applied only once ({@link AppliedProposals}).
 *
 * <p>All work happens on one shard, except for disk access on the {@code raft-log} thread. At most
 * one write is in progress. State that arrives meanwhile is written together, with one sync. The
 * public methods may be called from any thread; callbacks run on the shard.
 */
public final class RaftNode {
  private static final Logger log = LoggerFactory.getLogger(RaftNode.class);

  /** A state machine that needs the time of more syncs for a command counts as stalled. */
  private static final int MAX_SYNCS_OF_A_COMMAND = 20;

  /** The election timeouts for which a sick leader keeps its role. Short troubles pass. */
  private static final int GRACE_SICK_CHECKS = 20;

  private static final int MAX_HAND_OVER_DOUBLINGS = 5;

  /** The election timeouts for which requests wait for a new leader, whoever seems to be up. */
  private static final int GRACE_ELECTION_TIMEOUTS = 4;

  private enum Life {
    NEW,
    STARTING,
    RUNNING,
    /** Moving to another ring; takes part in neither. */
    MOVING,
    STOPPED
  }

  private final Environment environment;
  private final Shard shard;
  private RaftConfig config;
  private final Transport transport;
  private final LogLimit warningLimit;
  private final RaftListener listener;

  private final LogThread disk;
  private final ReplicatedState state;
  private final Proposals proposals;
  private final PendingReads reads;
  private StateReports reports;
  private OtherRings otherRings;
  private final StallWatch applyWatch = new StallWatch();
  private final StallWatch successorWatch = new StallWatch();

  /** Further members that may know the leader. Called on the shard. */
  private Supplier<Collection<PeerId>> contacts = List::of;

  private Supplier<Collection<PeerId>> sickMembers = List::of;
  private Supplier<Collection<PeerId>> liveMembers = List::of;
  private Supplier<List<PeerId>> membersAhead = List::of;
  private Supplier<PeerId> ownName;

  /** True if a majority of the voters was up at the last tick without a leader. */
  private boolean isMajorityUp;

  private int sickChecks;

  /** How often this member has given way as sick since it last led for long in good health. */
  private int handOvers;

  private Life life = Life.NEW;
  private Ring ring = Ring.FIRST;
  private @Nullable RingMove move;

  private @Nullable String failure;
  private volatile @Nullable Throwable stopCause;

  /** Owned by the shard. */
  private boolean withholdsVote;

  /** True if this process began the ring. Then no earlier voter can have had its address. */
  private boolean isFounder;

  private @Nullable RaftCore core;
  private @Nullable Timer timer;
  private long tick;
  private boolean pumpDue;
  private boolean isPersisting;
  private long persistingSinceTick;
  private long lastWriteTicks;
  private volatile long writeTicks;
  private boolean isSnapshotting;
  private int leaderlessTicks;
  private long knownTerm;
  private @Nullable PeerId knownLeader;
  private long leaderSinceTick;
  private long leaderChanges;

  private record DurableWaiter(long index, Runnable callback) {}

  /** The callbacks of {@link #whenDurable}, in the order of their indexes. */
  private final ArrayDeque<DurableWaiter> durableWaiters = new ArrayDeque<>();

  private final VoterChange change = new VoterChange();

  /** Written on the shard, read from any thread. */
  private volatile RaftStatus status;

  public RaftNode(
      Environment environment,
      Shard shard,
      Path directory,
      RaftConfig config,
      StateMachine machine,
      Transport transport,
      RaftListener listener) {
    this.environment = environment;
    this.shard = shard;
    this.config = config;
    this.ownName = config::self;
    this.transport = transport;
    this.warningLimit = new LogLimit(environment.clock());
    this.listener = listener;
    this.disk = new LogThread(environment, shard, directory, this::fail);
    this.state = new ReplicatedState(machine, config.bounds().maxAppliedProposals());
    this.proposals = new Proposals(config, state, this::send);
    this.reads = new PendingReads(environment.random().nextLong());
    this.reports = new StateReports(config.self(), state, this::send, listener);
    this.otherRings = new OtherRings(config.self(), this::send);
    this.status = describe();
  }

  // ---------------------------------------------------------------------------------------------
  // Life cycle

  /**
   * Sets further members to ask for the log when no leader is known. The voters that this member
   * knows are asked anyway. A new leader of many learners offers them its log. Call this before
   * {@link #start}.
   *
   * @param others called on the shard
   */
  public void contacts(Supplier<Collection<PeerId>> others) {
    contacts = others;
  }

  /**
   * Sets the members that should not lead, because their network or their disk is slow. Call this
   * before {@link #start}.
   *
   * @param sick called on the shard
   */
  public void sickMembers(Supplier<Collection<PeerId>> sick) {
    sickMembers = sick;
  }

  /**
   * Sets the members that are up according to a failure detector, including this one. While they
   * are a majority, requests wait for the end of an election. Call this before {@link #start}.
   *
   * @param live called on the shard
   */
  public void liveMembers(Supplier<Collection<PeerId>> live) {
    liveMembers = live;
  }

  /**
   * Sets the live members that have applied more than this one, the nearest first. This member
   * fetches their committed entries. Call this before {@link #start}.
   *
   * @param ahead called on the shard
   */
  public void membersAhead(Supplier<List<PeerId>> ahead) {
    membersAhead = ahead;
  }

  /**
   * Lets the state machine decide on the name of this member. No two logs may ever vote under one
   * name. Call this before {@link #start}.
   *
   * @param name called on the shard, after entries were applied
   */
  public void ownName(Supplier<PeerId> name) {
    ownName = name;
  }

  /** Ends an election or a leadership that may have counted one member under two names. */
  public void recount() {
    shard.dispatch(() -> {
      RaftCore running = running();
      if (running != null) {
        running.restartAs(config.self());
        pumpSoon();
      }
    });
  }

  /** Returns whether the name of this member has changed. */
  private boolean followName(RaftCore running) {
    PeerId name = ownName.get();
    if (name.equals(config.self())) {
      return false;
    }
    config = config.withSelf(name);
    reports = new StateReports(name, state, this::send, listener);
    otherRings = new OtherRings(name, this::send);
    running.restartAs(name);
    status = describe();
    return true;
  }

  /** Reads the log and then joins the ring. The listener is told when it has. */
  public void start() {
    shard.dispatch(() -> {
      if (life == Life.NEW) {
        life = Life.STARTING;
        disk.open(config, this::recovered);
      }
    });
  }

  private void recovered(Ring found, LogRecovery recovery) {
    ring = found;
    try {
      if (!recovery.snapshot().isEmpty()) {
        restore(recovery.snapshot());
      }
      core =
          new RaftCore(
              config,
              environment.random(),
              recovery.hardState(),
              recovery.snapshot(),
              recovery.entries());
    } catch (RuntimeException e) {
      fail(e);
      return;
    }
    core.withholdVote(withholdsVote);
    life = Life.RUNNING;
    log.info(
        "raft member {} of {} starts in term {} with {} entries after {}, voters {}",
        config.self(),
        ring,
        recovery.hardState().term(),
        recovery.entries().size(),
        recovery.snapshot(),
        core.configuration());
    if (ring.number() == 0 && !recovery.initialVoters().equals(config.initialVoters())) {
      log.warn(
          "the configured metadata voters {} are ignored: this ring was created with {}. Set metadata_voters to these voters to end this warning",
          config.initialVoters(),
          recovery.initialVoters());
    }
    timer = shard.schedule(RaftConfig.TICK_NANOS, this::onTick);
    try {
      while (apply(core)) {
        // apply all known committed entries, so that the state is the one before the restart
      }
    } catch (RuntimeException e) {
      fail(e);
      return;
    }
    status = describe();
    listener.started();
    pump();
  }

  /** Stops taking part in the ring, because the process is about to end. */
  public void stop() {
    shard.dispatch(() -> {
      if (life != Life.STOPPED) {
        end();
      }
    });
  }

  private void fail(Throwable cause) {
    if (life == Life.STOPPED) {
      return;
    }
    stopCause = cause;
    failure = cause instanceof RingSuperseded ? cause.getMessage() : cause.toString();
    if (cause instanceof RingSuperseded) {
      log.error("raft member {} stops: {}", config.self(), cause.getMessage());
    } else {
      log.error(
          "raft member {} stops: {}. Fix the cause, and restart this node",
          config.self(),
          cause.toString(),
          cause);
    }
    end();
    listener.failed(cause);
  }

  private void end() {
    life = Life.STOPPED;
    if (move != null) {
      move.callback().accept("the raft member has stopped");
      move = null;
    }
    if (timer != null) {
      timer.cancel();
    }
    disk.close();
    proposals.failAll(Refusal.NOT_RUNNING);
    reads.refuseAll(Refusal.NOT_RUNNING);
    change.abandon();
    status = describe();
  }

  // ---------------------------------------------------------------------------------------------
  // Requests

  /** Creates an id for one change. Use the same id for each attempt at it. */
  public ProposalId newProposalId() {
    return new ProposalId(
        environment.random().nextLong(), environment.random().nextLong(), state.index());
  }

  /** Proposes a change that the caller will not retry. */
  public void propose(byte[] command, long deadlineNanos, Consumer<ProposalOutcome> callback) {
    propose(newProposalId(), command, deadlineNanos, callback);
  }

  /**
   * Proposes a change, at the leader or through it.
   *
   * @param id the same id in every attempt at this change
   * @param deadlineNanos the end of the wait, on the environment's monotonic clock
   * @param callback called exactly once, on the shard
   */
  public void propose(
      ProposalId id, byte[] command, long deadlineNanos, Consumer<ProposalOutcome> callback) {
    shard.dispatch(() -> {
      RaftProposal proposal = new RaftProposal(id, command);
      if (proposals.accept(running(), expectsLeader(), proposal, deadlineNanos, tick, callback)) {
        pumpSoon();
      }
    });
  }

  /**
   * Requests a linearizable read of the state machine (section 6.4). Once the callback confirms it,
   * the read may use this member's state. Nothing is written to the log.
   */
  public void readIndex(long deadlineNanos, Consumer<ReadOutcome> callback) {
    shard.dispatch(() -> {
      RaftCore running = running();
      if (running == null) {
        callback.accept(new ReadOutcome.Refused(Refusal.NOT_RUNNING));
      } else if (!expectsLeader()) {
        callback.accept(new ReadOutcome.Refused(Refusal.NO_LEADER));
      } else if (reads.size() >= config.bounds().maxPendingProposals()) {
        callback.accept(new ReadOutcome.Refused(Refusal.OVERLOADED));
      } else {
        reads.add(deadlineNanos, callback);
        pumpSoon();
      }
    });
  }

  /**
   * Changes the voters if this member leads (section 4.3). Each new voter must already follow the
   * log as a learner. Otherwise the change is refused, so that the ring never waits for a member
   * that has yet to copy the log. {@link #status} shows the progress.
   *
   * @param deadlineNanos the end of the wait, on the environment's monotonic clock
   * @param callback called exactly once, on the shard
   */
  public void changeVoters(
      Set<PeerId> voters, long deadlineNanos, Consumer<ConfigurationOutcome> callback) {
    shard.dispatch(() -> {
      RaftCore running = running();
      if (running == null) {
        callback.accept(new ConfigurationOutcome.Refused(Reason.NOT_RUNNING));
      } else if (change.begin(
          running, voters, environment.clock().nanos(), deadlineNanos, callback)) {
        log.info("raft member {} changes the voters: {}", config.self(), running.configuration());
        status = describe();
        pumpSoon();
      }
    });
  }

  /**
   * Runs {@code callback} on the shard when the state applied so far is durable: after a restart,
   * this member would apply the same entries before it hears from another member. While the member
   * moves to another ring, the callback waits for the end of the move. It is dropped if the member
   * stops first.
   */
  public void whenDurable(Runnable callback) {
    shard.dispatch(() -> {
      if (life == Life.RUNNING || life == Life.MOVING) {
        durableWaiters.add(new DurableWaiter(state.index(), callback));
      }
      RaftCore running = running();
      if (running != null) {
        running.persistCommit();
        pumpSoon();
      }
    });
  }

  /**
   * Sets whether this member must neither vote nor stand for election. This is necessary while it
   * replaces a voter whose log is lost and does not have all of that log yet. May be called before
   * {@link #start}.
   */
  public void withholdVote(boolean yes) {
    shard.dispatch(() -> {
      withholdsVote = yes && !isFounder;
      RaftCore running = running();
      if (running != null) {
        running.withholdVote(withholdsVote);
        pumpSoon();
      }
    });
  }

  /**
   * Starts to transfer leadership to a voter if this member leads. {@link #status} shows progress.
   */
  public void transferLeadership(PeerId to) {
    shard.dispatch(() -> {
      RaftCore running = running();
      if (running != null && running.transferLeadership(to)) {
        log.info("raft member {} transfers leadership to {}", config.self(), to);
        pumpSoon();
      }
    });
  }

  /**
   * Transfers leadership to the most up-to-date voter, if this member leads. Called before this
   * member stops, so that the others need not wait for an election timeout.
   */
  public void handOver() {
    shard.dispatch(() -> {
      RaftCore running = running();
      PeerId to = running == null || !running.isLeader() ? null : successor(running);
      if (to != null) {
        transferLeadership(to);
      }
    });
  }

  /** Returns the end of this member's log, on the shard; null while the member does not run. */
  public void tail(int maxEntries, Consumer<@Nullable LogTail> callback) {
    shard.dispatch(() -> {
      RaftCore running = running();
      callback.accept(running == null ? null : LogTail.of(running, maxEntries));
    });
  }

  /** Returns this member's knowledge of its ring, from which {@link RecoveryPlan} is made. */
  public void evidence(Consumer<RingEvidence> callback) {
    shard.dispatch(() -> {
      RaftCore known = core;
      long leaderlessNanos = leaderlessTicks * RaftConfig.TICK_NANOS;
      callback.accept(
          new RingEvidence(
              config.self(),
              ring,
              known == null ? 0 : known.term(),
              known == null ? null : known.leader(),
              TimeUnit.NANOSECONDS.toMillis(leaderlessNanos),
              known == null ? 0 : known.commitIndex(),
              known == null ? List.of() : known.terms(),
              known == null ? 0 : known.lastIndex(),
              known == null ? config.initialVoters() : known.configuration().voters(),
              known == null ? List.of() : known.configuration().outgoing(),
              switch (life) {
                case RUNNING -> null;
                case MOVING -> RingEvidence.MOVING;
                case NEW, STARTING, STOPPED -> failure == null ? "it is not running" : failure;
              },
              withholdsVote));
    });
  }

  /**
   * Moves this member from a ring whose majority is lost for good into the next ring. Only
   * operators request this, because changes that only the lost members had are lost. The founder
   * brings its whole log into the new ring, as committed, and is the only voter at first. All other
   * members start as learners without a log, and receive the founder's state.
   *
   * @param next the new ring; its only voter is the founder
   * @param callback called once on the shard: with null when the move is durable, otherwise with
   *     the reason for the refusal
   */
  public void beginRing(Ring next, Consumer<@Nullable String> callback) {
    shard.dispatch(() -> {
      RaftCore running = running();
      RingMove asked = new RingMove(next, next.voters().equals(List.of(config.self())), callback);
      String refusal = running == null ? "it is not running" : asked.refusal(ring, running);
      if (refusal != null) {
        callback.accept(refusal);
        return;
      }
      log.warn("raft member {} moves from {} to {}", config.self(), ring, next);
      move = asked;
      life = Life.MOVING;
      if (timer != null) {
        timer.cancel();
      }
      moveOn();
    });
  }

  private void logRefusal(Ring next, @Nullable String refusal) {
    if (refusal != null) {
      log.warn(
          "raft member {} cannot move to {}: {}. Check the log of the node on which the metadata ring was recovered",
          config.self(),
          next,
          refusal);
    }
  }

  /** Continues the move once no write to the old log is in progress. */
  private void moveOn() {
    RaftCore old = Objects.requireNonNull(core);
    RingMove moving = Objects.requireNonNull(move);
    if (isPersisting || isSnapshotting) {
      return;
    }
    if (moving.isFounder()) {
      for (long index = state.index() + 1; index <= old.lastIndex(); index++) {
        apply(old.entryAt(index));
      }
    }
    RingMove.InitialState from = moving.initialState(old, state);
    disk.begin(moving.to(), config, from.hardState(), from.snapshot(), () -> moved(moving, from));
  }

  private void moved(RingMove moving, RingMove.InitialState from) {
    ring = moving.to();
    isFounder = moving.isFounder();
    withholdsVote &= !isFounder;
    core = new RaftCore(config, environment.random(), from.hardState(), from.snapshot(), List.of());
    core.withholdVote(withholdsVote);
    change.abandon();
    move = null;
    life = Life.RUNNING;
    timer = shard.schedule(RaftConfig.TICK_NANOS, this::onTick);
    log.warn(
        "raft member {} has moved to {}, voters {}",
        config.self(),
        ring,
        from.snapshot().configuration());
    status = describe();
    moving.callback().accept(null);
    pump();
  }

  /**
   * The core, for checkers that run on the shard between two tasks. Null before the log is read and
   * after the member has stopped.
   */
  public @Nullable RaftCore core() {
    return running();
  }

  /** The index of the last applied entry. Call this on the shard. */
  public long appliedIndex() {
    return state.index();
  }

  /** The hash of the state at {@link #appliedIndex}. Call this on the shard. */
  public StateHash stateHash() {
    return state.hash();
  }

  /** The time of the shorter one of the last two writes to the log. Safe from any thread. */
  public long writeNanos() {
    return writeTicks * RaftConfig.TICK_NANOS;
  }

  /** The time for which the present write to the log has lasted. Call this on the shard. */
  public long pendingWriteNanos() {
    return isPersisting ? (tick - persistingSinceTick) * RaftConfig.TICK_NANOS : 0;
  }

  /** The failure that has stopped this member; null if there was none. Safe from any thread. */
  public @Nullable Throwable stopCause() {
    return stopCause;
  }

  /** The status at the last tick or leader change. Safe from any thread. */
  public RaftStatus status() {
    return status;
  }

  /**
   * Handles a message from another member. Malformed messages are logged and dropped.
   *
   * @param alias the name that the sender uses until the log tells it its {@link #ownName}
   * @param isStranger true if the sender may belong to another ring. It may then only learn
   */
  public void receive(PeerId from, PeerId alias, boolean isStranger, byte[] message) {
    shard.dispatch(() -> {
      RaftCore running = running();
      if (running == null) {
        return;
      }
      try {
        MessageCodec.Received received = MessageCodec.decode(message);
        if (isStranger && !received.message().isOfLearner()) {
          return;
        } else if (!received.isOf(ring)) {
          Ring next = otherRings.hear(ring, running, from, received, tick);
          if (next != null) {
            beginRing(next, refusal -> logRefusal(next, refusal));
          }
          return;
        }
        switch (received.message()) {
          case Message.Forward forward -> proposals.onForward(running, forward.proposal());
          case Message.StateReport report -> reports.onReport(running, from, report);
          case Message.Superseded alreadyMoved -> {}
          case Message.Subscribe wish when wish.subscriber().equals(alias) ->
              running.step(from, new Message.Subscribe(wish.term(), from, wish.lastIndex()));
          case Message.ToCore toCore when running.claimsOwnTerm(toCore) -> {
            if (warningLimit.permits()) {
              log.warn(
                  "raft message from {} is dropped: it claims to lead term {}, which this member"
                      + " leads. Look for a second node with a copy of its data directory",
                  from,
                  toCore.term());
            }
          }
          case Message.ToCore toCore -> running.step(from, toCore);
        }
      } catch (MalformedRaftMessage e) {
        if (warningLimit.permits()) {
          log.warn(
              "raft message from {} is dropped: {}. If this repeats, check the version of that node",
              from,
              e.getMessage());
        }
        return;
      } catch (RuntimeException e) {
        fail(e);
        return;
      }
      pumpSoon();
    });
  }

  private @Nullable RaftCore running() {
    return life == Life.RUNNING ? core : null;
  }

  /**
   * Returns whether this member knows a leader, has lost one a moment ago, or sees enough voters to
   * elect one. An election then only delays a request. A minority refuses requests at once.
   */
  private boolean expectsLeader() {
    RaftCore running = running();
    boolean isJustLost =
        leaderChanges > 0 && leaderlessTicks < GRACE_ELECTION_TIMEOUTS * RaftConfig.ELECTION_TICKS;
    return running != null && (running.leader() != null || isJustLost || seesMajority(running));
  }

  private boolean seesMajority(RaftCore running) {
    Collection<PeerId> live = liveMembers.get();
    boolean mayVote = !withholdsVote && disk.fullDisk() == null;
    return running
        .configuration()
        .isMajority(voter -> live.contains(voter) && (mayVote || !voter.equals(config.self())));
  }

  /** Elections that were lost while a link failed must not delay the one after its return. */
  private void watchMajority(RaftCore running) {
    boolean wasUp = isMajorityUp;
    isMajorityUp = seesMajority(running);
    if (isMajorityUp && !wasUp) {
      running.resetElectionBackoff();
    }
  }

  // ---------------------------------------------------------------------------------------------
  // Carrying out the core's decisions

  /** Runs {@link #pump} after the current batch of work, so that it shares messages and a sync. */
  private void pumpSoon() {
    if (!pumpDue) {
      pumpDue = true;
      shard.afterCurrentBatch(this::pump);
    }
  }

  private void pump() {
    pumpDue = false;
    RaftCore running = running();
    if (running == null) {
      return;
    }
    try {
      reads.ask(running, tick);
      proposals.decide(running);
      sendAll(running.takeMessages());
      if (apply(running)) {
        pumpSoon(); // there may be more entries; other tasks of the shard run first
      }
      running.takeReads().forEach(reads::confirm);
      reads.serve(state.index());
      persist(running);
      noticeLeader(running);
      takeSnapshot(running);
      runDurable(running);
      change.answer(running, environment.clock().nanos());
    } catch (RuntimeException e) {
      fail(e);
    }
  }

  private void persist(RaftCore running) {
    if (isPersisting) {
      return;
    }
    Ready ready = running.ready();
    if (ready == null) {
      return;
    }
    if (!ready.mustPersist()) {
      sendAll(ready.messages());
      running.advance(ready);
      return;
    }
    isPersisting = true;
    persistingSinceTick = tick;
    disk.append(ready, () -> persisted(running, ready));
  }

  private void persisted(RaftCore running, Ready ready) {
    isPersisting = false;
    writeTicks = Math.min(lastWriteTicks, tick - persistingSinceTick);
    lastWriteTicks = tick - persistingSinceTick;
    if (move != null) {
      moveOn();
      return;
    }
    sendAll(ready.messages());
    running.advance(ready);
    if (ready.snapshot() != null) {
      restore(ready.snapshot());
    }
    pump();
  }

  private void runDurable(RaftCore running) {
    while (!durableWaiters.isEmpty()
        && durableWaiters.peek().index() <= running.persistedCommit()) {
      durableWaiters.remove().callback().run();
    }
  }

  private void takeSnapshot(RaftCore running) {
    long index = state.index();
    boolean isDue =
        running.isSnapshotDue() || running.snapshot().index() < state.snapshotWantedAt();
    // The core may have received a later snapshot that is not on disk and not restored yet.
    if (!isDue || isSnapshotting || running.appliedIndex() != index) {
      return;
    }
    isSnapshotting = true;
    Snapshot taken =
        new Snapshot(
            index, running.termAt(index), running.configurationAt(index), state.snapshot());
    state.whenReplayIsNeedless(isNewest -> {
      if (isNewest && running.appliedIndex() == state.index()) {
        disk.saveSnapshot(taken, () -> endSnapshot(() -> running.compact(taken)));
      } else {
        endSnapshot(() -> {});
      }
    });
  }

  private void endSnapshot(Runnable unlessMoving) {
    isSnapshotting = false;
    if (move != null) {
      moveOn();
    } else {
      unlessMoving.run();
    }
  }

  private void restore(Snapshot snapshot) {
    state.restore(snapshot);
    proposals.answerApplied();
  }

  /** Applies a batch of committed entries. Returns whether there may be more. */
  private boolean apply(RaftCore running) {
    List<Entry> committed = running.takeCommitted();
    for (Entry entry : committed) {
      apply(entry);
      // Each hash reads the whole state, so the replay of a long log computes only the last ones.
      int every = config.stateHashEveryEntries();
      if (entry.index() % every == 0
          && (running.commitIndex() - entry.index()) / every < StateAgreement.KEPT_INDEXES) {
        reports.report(running);
      }
    }
    return followName(running) || !committed.isEmpty();
  }

  private void apply(Entry entry) {
    if (entry.kind() == Entry.Kind.COMMAND && !entry.isNoOp()) {
      proposals.apply(entry.index(), RaftProposal.decode(entry.command()));
    }
    state.reached(entry.index());
  }

  // ---------------------------------------------------------------------------------------------

  private void noticeLeader(RaftCore running) {
    if (running.term() == knownTerm && Objects.equals(running.leader(), knownLeader)) {
      return;
    }
    boolean isOther = !Objects.equals(running.leader(), knownLeader);
    knownTerm = running.term();
    knownLeader = running.leader();
    leaderChanges += isOther ? 1 : 0;
    if (isOther) {
      leaderSinceTick = tick;
      log.info(
          "raft member {} is {} in term {}, leader {}",
          config.self(),
          running.role(),
          knownTerm,
          knownLeader);
    }
    status = describe();
    listener.leaderChanged(knownLeader, knownTerm);
    if (knownLeader != null) {
      leaderlessTicks = 0;
      if (running.isLeader()) {
        running.invite(contacts.get());
      }
      proposals.offerAgain(running, tick);
      reads.askAgain(running, tick, tick);
      pumpSoon();
    }
  }

  private void onTick() {
    RaftCore running = running();
    if (running == null) {
      return;
    }
    timer = shard.schedule(RaftConfig.TICK_NANOS, this::onTick);
    tick++;
    try {
      running.tick();
      long now = environment.clock().nanos();
      Refusal late = running.leader() == null ? Refusal.NO_LEADER : Refusal.TIMED_OUT;
      proposals.expire(now, late);
      reads.expire(now, late);
      if (running.leader() == null) {
        watchMajority(running);
      }
      leaderlessTicks = running.leader() == null ? leaderlessTicks + 1 : 0;
      if (leaderlessTicks % RaftConfig.ELECTION_TICKS == RaftConfig.ELECTION_TICKS - 1) {
        running.ask(contacts.get());
      }
      if (running.missesLeader() || tick % RaftConfig.ELECTION_TICKS == 0) {
        running.catchUpWith(membersAhead.get());
      }
      if (!expectsLeader()) {
        proposals.failAll(Refusal.NO_LEADER);
        reads.refuseUnconfirmed(Refusal.NO_LEADER);
      } else if (running.leader() != null) {
        proposals.offerAgain(running, tick);
        reads.askAgain(running, tick - RaftConfig.ELECTION_TICKS, tick);
      }
      leaveWhenStalled(running);
      if (tick % RaftConfig.ELECTION_TICKS == 0) {
        leaveWhenSick(running);
      }
    } catch (RuntimeException e) {
      fail(e);
      return;
    }
    pump();
    status = describe();
  }

  /** The active voter that has most of the log, or null when none is active. */
  private static @Nullable PeerId successor(RaftCore leader) {
    return leader.configuration().voters().stream()
        .filter(leader::isActive)
        .max(Comparator.comparingLong(leader::matchIndex))
        .orElse(null);
  }

  /**
   * Transfers leadership when this leader's disk or state machine makes no progress. Both are
   * compared with the time in which the best other voter stores an entry, because all disks may be
   * slow. One command, such as a truncation, can keep the state machines of all members busy. So a
   * new leader keeps its role for some seconds before it gives it away for that reason.
   */
  private void leaveWhenStalled(RaftCore running) {
    long applyTicks = applyWatch.stalledTicks(running.commitIndex(), state.settledIndex(), tick);
    PeerId best = successor(running);
    if (best == null) {
      successorWatch.stalledTicks(0, Long.MAX_VALUE, tick);
      return;
    }
    long match = running.matchIndex(best);
    long waitingTicks = successorWatch.stalledTicks(running.lastIndex(), match, tick);
    long writeTicks = Math.max(waitingTicks, successorWatch.lastWaitTicks());
    long diskTicks = isPersisting ? tick - persistingSinceTick : 0;
    boolean isNewLeader = tick - leaderSinceTick < 10L * RaftConfig.ELECTION_TICKS;
    if (match > running.persistedIndex()
        && diskTicks >= RaftConfig.ELECTION_TICKS + 3 * writeTicks) {
      leave(running, "has a slow disk", best);
    } else if (!isNewLeader
        && applyTicks >= RaftConfig.ELECTION_TICKS + MAX_SYNCS_OF_A_COMMAND * writeTicks) {
      leave(running, "has a slow state machine", best);
    }
  }

  /**
   * Transfers leadership to a healthy voter when this leader has been sick for some time. That
   * voter may have a bad link too, and give the role back. Then this member waits longer, and tries
   * another one.
   */
  private void leaveWhenSick(RaftCore running) {
    Collection<PeerId> sick = running.isLeader() ? sickMembers.get() : List.of();
    sickChecks = sick.contains(config.self()) ? sickChecks + 1 : 0;
    int grace = GRACE_SICK_CHECKS << Math.min(handOvers, MAX_HAND_OVER_DOUBLINGS);
    boolean hasLedForLong = tick - leaderSinceTick > (long) grace * RaftConfig.ELECTION_TICKS;
    if (running.isLeader() && sickChecks == 0 && hasLedForLong) {
      handOvers = 0;
    }
    List<PeerId> fit = new ArrayList<>(running.configuration().voters());
    fit.removeIf(voter -> sickChecks < grace || sick.contains(voter) || !running.isActive(voter));
    if (!fit.isEmpty()) {
      fit.sort(Comparator.comparingLong(running::matchIndex).reversed());
      sickChecks = 0;
      leave(running, "is sick", fit.get(handOvers++ % fit.size()));
    }
  }

  private void leave(RaftCore running, String why, PeerId to) {
    if (running.transferTarget() == null) {
      log.warn(
          "raft leader {} {} and transfers leadership to {}. Check the disk of this node if this repeats",
          config.self(),
          why,
          to);
      running.transferLeadership(to);
    }
  }

  // ---------------------------------------------------------------------------------------------

  private void sendAll(List<Envelope> envelopes) {
    for (Envelope envelope : envelopes) {
      send(envelope.to(), envelope.message());
    }
  }

  private void send(PeerId to, Message message) {
    transport.send(to, MessageCodec.encode(ring, message));
  }

  private RaftStatus describe() {
    RaftCore known = core;
    boolean isRunning = known != null && life == Life.RUNNING;
    Configuration configuration =
        known == null ? Configuration.of(config.initialVoters()) : known.configuration();
    RaftRole idle = configuration.isVoter(config.self()) ? RaftRole.FOLLOWER : RaftRole.LEARNER;
    return new RaftStatus(
        config.self(),
        ring,
        known == null || !isRunning ? idle : known.role(),
        known == null ? 0 : known.term(),
        known == null || !isRunning ? null : known.leader(),
        known == null ? 0 : known.commitIndex(),
        state.index(),
        known == null ? 0 : known.lastIndex(),
        known == null ? 0 : known.snapshot().index(),
        leaderChanges,
        known == null ? 0 : known.electionCount(),
        proposals.size(),
        configuration.voters(),
        configuration.outgoing(),
        known == null || !isRunning ? List.of() : PeerStatus.of(known),
        reports.differsAt(),
        failure == null ? disk.fullDisk() : failure);
  }
}
