package io.quorate.paxos;

import io.quorate.coordinator.clock.HybridClock;
import io.quorate.coordinator.internode.TimeoutWheel;
import io.quorate.coordinator.quorum.RequestQuorum;
import io.quorate.coordinator.replica.MemoryHold;
import io.quorate.coordinator.replica.Reconciliation;
import io.quorate.coordinator.request.PartitionRead;
import io.quorate.coordinator.request.RequestFailure;
import io.quorate.coordinator.request.StatementOutcome;
import io.quorate.environment.Callback;
import io.quorate.environment.Invariant;
import io.quorate.environment.Shard;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.paxos.PaxosRequest.Evidence;
import io.quorate.paxos.PaxosRequest.Partition;
import io.quorate.paxos.lock.Hop;
import io.quorate.paxos.lock.Intent;
import io.quorate.paxos.lock.LockTable;
import io.quorate.paxos.lock.LockedPartition;
import io.quorate.paxos.lock.SerialRows;
import io.quorate.paxos.lock.Step;
import io.quorate.paxos.lock.StepBatch;
import io.quorate.paxos.lock.StepReply;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.WriteType;
import io.quorate.sstable.row.FragmentDiff;
import io.quorate.sstable.row.FragmentReader;
import io.quorate.sstable.row.ReadLimits;
import io.quorate.sstable.row.ReadResult;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The statements of one partition that wait at this node, and its ballot as their proposer. Works
 * in batches:
 *
 * <ol>
 *   <li><b>prepare</b>, if it has no ballot: a majority of the replicas promises to follow its new
 *       ballot. If one of them has an open proposal, that is completed first.
 *   <li><b>read</b>: this node reads the rows that the waiting statements need.
 *   <li><b>evaluate</b>: a {@link StatementBatch} evaluates the statements.
 *   <li><b>accept</b>: a majority accepts the update that results. From then on it is decided. A
 *       replica refuses it if it has other rows than this node. If nothing changes, a majority only
 *       checks that it has the same rows.
 *   <li><b>commit</b>: all replicas apply it, and the clients are answered. The next batch begins
 *       meanwhile.
 * </ol>
 *
 * <p>If the rows differ, the next batch reads them from a majority, and repairs those that are
 * older. Anybody may complete an update that one replica has accepted, so this one acceptance must
 * prove that the rows are those of a majority. With three replicas, the proposer and the acceptor
 * are that majority. With three in each of two data centres, the other replicas of this data centre
 * confirm the rows first, as <em>confirming replicas</em>. In other cases the rows are read from a
 * majority.
 *
 * <p>Without a ballot, reads are first tried as a {@link QuietRead}, and requests may be left to
 * the proposer of another data centre ({@link Rivalry}).
 *
 * <p>The steps of transactions are decided in the same way, in a {@link StepBatch}. While a
 * partition has locks or intents, its {@link LockTable} says which requests may run.
 *
 * <p>Owned by the shard of the partition.
 */
final class PaxosQueue {
  /** The least time after which a round counts as lost. */
  private static final long ROUND_NANOS = 1_000_000_000;

  /** The same for a round whose failure costs little. */
  private static final long SHORT_ROUND_NANOS = 100_000_000;

  /** A replica that is much slower than a majority gets a hint after this time. */
  private static final long MAX_COMMIT_NANOS = 5 * ROUND_NANOS;

  /** Names no replica, so that a coordinator chooses a proposer itself. */
  private static final UUID ANY_PROPOSER = new UUID(0, 0);

  private static final long MIN_PAUSE_NANOS = 1_000_000;
  private static final int MAX_DOUBLINGS = 7;
  private static final int MAX_WAITING = 4_096;
  private static final int MAX_NESTING = 8;

  /**
   * The interval at which locks expire, and delayed steps are looked at. All queues tick at the
   * same times, so that their delayed steps share system calls and syncs.
   */
  private static final long TICK_NANOS = 50_000_000;

  /**
   * The latest proposal is asked for again after this time. The replicas delete it after {@link
   * RegisterSweep#IDLE_MICROS} without another one. If it were applied again then, it could bring
   * back rows that were deleted since.
   */
  private static final long MAX_CHOSEN_NANOS =
      TimeUnit.MICROSECONDS.toNanos(RegisterSweep.IDLE_MICROS / 2);

  /** Space in a replica's register for everything but the keys, the update and the outcomes. */
  private static final int REGISTER_BYTES = 4_096;

  private final Proposer.Services node;
  private final Shard shard;
  private final Partition partition;
  private final Consumer<PaxosQueue> idle;
  private final ArrayDeque<Submission> queue = new ArrayDeque<>();

  /** The rows of the current batch. */
  private final MemoryHold held;

  private final Rivalry rivalry;
  private boolean busy;

  /** The batches that are on the stack. */
  private int nesting;

  /** The replicas of the current batch; null if it has failed. */
  private @Nullable Owners current;

  /** The ballot in which this node proposes; null if it has none. */
  private @Nullable Ballot ballot;

  private int sequence;

  /** The latest proposal that is known to be chosen; null if there is none. */
  private @Nullable Proposal chosen;

  /** When a majority has confirmed {@link #chosen}. */
  private long chosenNanos;

  /**
   * True once a proposal of this ballot was chosen. Before, an update that somebody else has begun
   * may still be unknown to all replicas that answer.
   */
  private boolean clean;

  /** True once this ballot has a proposal of its own. To complete another's serves no request. */
  private boolean isUsed;

  /** True if the replicas have different rows. Then the next batch reads them from a majority. */
  private boolean differs;

  /** The next batch has no more statements than this. */
  private int maxStatements = StatementBatch.MAX_STATEMENTS;

  /** The greatest ballot that is known. */
  private Ballot highest = Ballot.NONE;

  private int failures;
  private int failedRepairs;

  /** The ballots that other proposers have ended, since a proposal of this one was chosen. */
  private int preemptions;

  /** The usual time of a round, as of the last batch. */
  private long roundNanos;

  /** The most replicas that have granted a request, since a majority has last granted one. */
  private int grants;

  /** The majority of the last request. */
  private int required = 1;

  /** Null while no transaction concerns the partition. */
  private @Nullable LockTable locks;

  /** The steps whose proposal is under way; null if there are none. */
  private @Nullable StepBatch proposed;

  /** The locks whose rows are being read during that proposal; null if there are none. */
  private @Nullable StepBatch earlyLocks;

  private long arrivals;
  private boolean isTickPlanned;

  /** Batches of steps and of statements take turns. */
  private boolean wereStepsLast;

  /**
   * When a majority has last granted a request, this queue has begun to work, or it has stopped
   * waiting for a silent rival.
   */
  private long progressNanos;

  /** When a majority has last granted a request. */
  private long confirmedNanos;

  /** The latest time at which a transaction has seen values expire. */
  private long leastNowSeconds;

  /**
   * @param idle called when the queue is empty again
   */
  PaxosQueue(Proposer.Services node, Shard shard, Partition partition, Consumer<PaxosQueue> idle) {
    this.node = node;
    this.shard = shard;
    this.partition = partition;
    this.idle = idle;
    this.rivalry = new Rivalry(node.replicas());
    this.held = new MemoryHold(node.replicas().memory());
  }

  Partition partition() {
    return partition;
  }

  /** Returns whether the queue has work or locks, so that it must be kept. */
  boolean isBusy() {
    return busy || locks != null;
  }

  long roundNanos() {
    return roundNanos;
  }

  /** Returns whether a request waits for locked rows. */
  boolean hasWaiting() {
    LockedPartition locked = describeLocks();
    return locked != null && locked.waiting() > 0;
  }

  /** Returns whether this node has a ballot, and requests or locks that need it. */
  boolean isAtWork() {
    return ballot != null && isBusy();
  }

  /** Returns whether this node has a ballot, and has nothing under way after a chosen proposal. */
  boolean restsAfter(Ballot promised, ProposalNumber last) {
    return !isBusy() && clean && promised.equals(ballot) && last.equals(predecessor());
  }

  /** Describes the locks of the partition; null if there are none, and nothing waits. */
  @Nullable LockedPartition describeLocks() {
    return locks == null ? null : locks.describe(partition.participant(), node.clock().nanos());
  }

  /** Returns the memory that the queue takes while it is empty. */
  long idleBytes() {
    return partition().key().length + (chosen == null ? 0 : chosen.sizeBytes());
  }

  /** Returns whether further steps are expected, because the latest proposal has intents. */
  boolean hasIntents() {
    return !intents().isEmpty();
  }

  void add(Submission submission) {
    if (queue.size() >= MAX_WAITING) {
      submission.fail(
          RequestFailure.overloaded(
              "Too many conditional updates are waiting for this partition. Try again,"
                  + " and send fewer at once"));
      return;
    }
    if (handsOver(submission.hop) && submission.redirect(ANY_PROPOSER)) {
      return;
    }
    if (submission.isRepetition) {
      // An earlier copy may still wait here. Its outcome counts for both, so it is recorded too.
      queue.stream()
          .filter(each -> each.id.equals(submission.id))
          .forEach(each -> each.isRepetition = true);
    }
    arrivals++;
    submission.arrival = locks == null ? arrivals : locks.placeOf(submission.id, arrivals);
    queue.add(submission);
    submission.onTimeout =
        () -> RequestFailure.writeTimeout(submission.serial, grants, required, WriteType.CAS);
    node.replicas()
        .internode()
        .timeouts()
        .enter(
            submission,
            TimeoutWheel.delegatedDeadline(submission.deadlineNanos, node.clock().nanos()));
    wake();
  }

  /** Takes a step of a transaction. The receiver must not call this queue before it returns. */
  void add(Step step, LockTable.Sender sender, Consumer<StepReply> receiver) {
    if (step instanceof Step.Lock lock && handsOver(sender.hop()) && lock.number() == 1) {
      receiver.accept(new StepReply.Redirect(ANY_PROPOSER));
      return;
    }
    if (step instanceof Step.Renew
        && ballot != null
        && locks != null
        && locks.hasWaited(step.attemptId())
        && queue.stream().anyMatch(each -> each.id.equals(step.attemptId()))) {
      receiver.accept(StepReply.State.WAITING.vote()); // to the coordinator of a statement
      return;
    }
    lockTable().add(step, sender, ++arrivals, node.clock().nanos(), receiver);
    if (step instanceof Step.Renew) {
      planTick();
    } else if (proposed != null
        && current != null
        && (step instanceof Step.Lock || step instanceof Step.Release)) {
      lockEarly(current, proposed);
    } else {
      wake();
    }
  }

  /** Returns whether a new request goes back to the rival that has sent it here. */
  private boolean handsOver(Hop hop) {
    if (hop != Hop.SECOND) {
      rivalry.used();
    }
    return hop == Hop.SECOND && ballot != null && rivalry.isUnused(roundNanos);
  }

  private LockTable lockTable() {
    if (locks == null) {
      locks = new LockTable(node.metrics(), node.replicas().memory());
    }
    return locks;
  }

  private void wake() {
    if (!busy) {
      busy = true;
      grants = 0;
      progressNanos = node.clock().nanos();
      batch();
    }
  }

  /** Ends the work until a request arrives, or a lock may have expired. */
  private void rest() {
    busy = false;
    failures = queue.isEmpty() && (locks == null || !locks.hasSteps()) ? 0 : failures;
    if (locks != null && (!locks.isEmpty() || !queue.isEmpty())) {
      planTick();
      return;
    }
    locks = null;
    idle.accept(this);
  }

  private void planTick() {
    if (!isTickPlanned) {
      isTickPlanned = true;
      shard.schedule(TICK_NANOS - Math.floorMod(node.clock().nanos(), TICK_NANOS), this::tick);
    }
  }

  private void tick() {
    isTickPlanned = false;
    if (locks != null) {
      wake();
    }
  }

  private List<Intent> intents() {
    return chosen == null ? List.of() : chosen.intents();
  }

  /** Begins the next batch. A batch may end without waiting, and thousands may follow it. */
  private void batch() {
    endBatch();
    if (nesting == MAX_NESTING) {
      shard.execute(this::batch);
      return;
    }
    nesting++;
    try {
      beginOrRest();
    } finally {
      nesting--;
    }
  }

  private void endBatch() {
    held.release();
    proposed = null;
    earlyLocks = null;
  }

  private void beginOrRest() {
    long now = node.clock().nanos();
    queue.removeIf(each -> {
      boolean isLate = each.deadlineNanos - now <= 0;
      if (isLate) {
        each.fail(each.timeout());
      }
      return isLate;
    });
    if (locks != null) {
      locks.expire(now);
    }
    if (queue.isEmpty() && (locks == null || !locks.hasSteps())) {
      if (locks != null) {
        locks.endWaits(now);
      }
      rest();
      return;
    }
    ClusterMetadata metadata = node.ring().metadata();
    TableMetadata table = metadata.table(partition.table());
    if (table == null) {
      failAll(RequestFailure.RETIRED);
      return;
    }
    Owners owners = new Owners(metadata, table);
    current = owners;
    step(owners, () -> begin(owners, now));
  }

  private void begin(Owners owners, long now) {
    RequestQuorum deciding = owners.deciding();
    roundNanos = node.replicas().roundNanos(deciding);
    Optional<RequestFailure> unavailable = node.replicas().unavailable(deciding);
    boolean hadUnusedBallot = ballot != null && !isUsed;
    if (unavailable.isPresent()) {
      failAll(unavailable.get());
    } else if (failures > 0 && node.replicas().memory().isFull()) {
      endBallot(highest); // its rows would probably be dropped again
    } else if (givesWay()) {
      batch();
    } else if (hadUnusedBallot && ballot == null) {
      endBallot(rivalry.latest()); // without a pause, the two could preempt each other for ever
    } else if (ballot != null && now - chosenNanos <= MAX_CHOSEN_NANOS) {
      choose(owners);
    } else if (mayPeek() && !owners.isRetired()) {
      peek(owners);
    } else {
      prepare(owners);
    }
  }

  /** Leaves the waiting requests to a rival that is at work. Returns true if none is left. */
  private boolean givesWay() {
    PaxosRegister own = node.acceptor().recentRegister(partition);
    if (own != null) {
      rivalry.saw(own.promised(), own.isInUse());
    }
    NodeInfo rival = rivalry.rival(roundNanos);
    if (rival == null) {
      return false;
    }
    ballot = null; // the next request would be refused
    if (locks != null) {
      locks.endBallot();
    }
    if (!rivalry.yields(roundNanos)) {
      return false;
    }
    queue.removeIf(each -> each.redirect(rival.hostId()));
    if (locks != null) {
      locks.redirect(rival.hostId());
    }
    return queue.isEmpty() && (locks == null || !locks.hasSteps());
  }

  /**
   * Runs a step of a batch. An exception fails all waiting statements and ends the batch and the
   * ballot. Otherwise no later statement of the partition would be decided. The exception is then
   * reported as that of any other task.
   *
   * @param owners those of the batch. The step is skipped if the batch has ended
   */
  private void step(Owners owners, Runnable step) {
    if (owners != current) {
      return;
    }
    try {
      step.run();
    } catch (RuntimeException e) {
      current = null;
      ballot = null;
      failAll(StatementBatch.NOT_EVALUATED);
      shard.execute(() -> {
        throw e;
      });
    }
  }

  private void failAll(RequestFailure failure) {
    List<Submission> failed = List.copyOf(queue);
    queue.clear();
    endBatch();
    busy = false;
    if (locks != null) {
      locks.clear();
      locks = null;
    }
    // A proposal of an earlier batch may still be completed by another node.
    failed.forEach(each ->
        each.fail(
            each.isRepetition
                ? each.timeout().withMessage("The outcome is unknown. " + failure.message())
                : failure));
    idle.accept(this);
  }

  /** The replicas of the partition, as of the metadata with which a batch has begun. */
  private final class Owners {
    private final ClusterMetadata metadata;
    private final TableMetadata table;

    Owners(ClusterMetadata metadata, TableMetadata table) {
      this.metadata = metadata;
      this.table = table;
    }

    boolean isRetired() {
      return !metadata.isNamed(table.id());
    }

    /**
     * Returns the replicas that a request needs for its commit. The coordinator of a client has
     * refused a level with too few nodes, but the recovery of a transaction must still end.
     *
     * @param datacenter counts as the local one
     */
    RequestQuorum quorum(ConsistencyLevel level, String datacenter) {
      RequestQuorum wanted =
          RequestQuorum.ofWrite(metadata, table.keyspace(), partition.token(), level, datacenter);
      return wanted.lacksNodes() ? quorum(ConsistencyLevel.ALL) : wanted;
    }

    private RequestQuorum quorum(ConsistencyLevel level) {
      return RequestQuorum.ofExisting(
          metadata, table.keyspace(), partition.token(), level, node.replicas().localDatacenter());
    }

    /** Returns the majority that decides. */
    RequestQuorum deciding() {
      return quorum(
          partition.scope().isEmpty() ? ConsistencyLevel.SERIAL : ConsistencyLevel.LOCAL_SERIAL);
    }

    /**
     * Returns this node and then its near replicas, if they are exactly one short of a majority;
     * otherwise none.
     */
    List<NodeInfo> confirming() {
      RequestQuorum quorum = deciding();
      List<NodeInfo> near = new ArrayList<>(1);
      for (NodeInfo each : quorum.targets()) {
        if (quorum.weight(each) > 0 && node.replicas().isLocal(each)) {
          near.addFirst(each);
        } else if (quorum.required() > 2 && isNear(each, quorum)) {
          near.add(each);
        }
      }
      return near.size() == quorum.required() - 1
              && !near.isEmpty()
              && node.replicas().isLocal(near.getFirst())
              && !quorum.hasTwoSets()
          ? near
          : List.of();
    }

    private boolean isNear(NodeInfo replica, RequestQuorum quorum) {
      return replica.datacenter().equals(node.replicas().localDatacenter())
          && node.replicas().canAnswer(replica, quorum)
          && !node.replicas().internode().peers().isSick(replica);
    }

    /** Returns the quorum of a request that needs some replicas, and no others. */
    RequestQuorum allOf(List<NodeInfo> some) {
      Set<UUID> others =
          deciding().targets().stream()
              .filter(each -> !some.contains(each))
              .map(NodeInfo::hostId)
              .collect(Collectors.toSet());
      return RequestQuorum.ofRepair(
          metadata, table.keyspace(), partition.token(), others, node.replicas().localDatacenter());
    }
  }

  /** Returns the time after which the messages of a round count as lost. */
  private long timeoutNanos(RequestQuorum quorum) {
    return node.replicas().roundTimeoutNanos(quorum, ROUND_NANOS);
  }

  /** Asks all replicas. Continues when a majority has granted the request. */
  private void ask(
      Owners owners,
      PaxosRequest request,
      List<NodeInfo> confirming,
      Consumer<Map<NodeInfo, PaxosReply>> granted) {
    ask(owners, request, confirming, timeoutNanos(owners.deciding()), granted);
  }

  private void ask(
      Owners owners,
      PaxosRequest request,
      List<NodeInfo> confirming,
      long timeoutNanos,
      Consumer<Map<NodeInfo, PaxosReply>> granted) {
    RequestQuorum deciding = owners.deciding();
    required = deciding.required();
    new PaxosRound(
            node,
            shard,
            deciding,
            request,
            chosen,
            confirming,
            timeoutNanos,
            new PaxosRound.Listener() {
              @Override
              public boolean keeps(PaxosReply reply) {
                return owners != current || held.takeUnlessFull(reply.rowBytes());
              }

              @Override
              public void grantedBy(int count) {
                grants = Math.max(grants, count);
              }

              @Override
              public void granted(Map<NodeInfo, PaxosReply> replies) {
                failures = 0;
                grants = 0;
                confirmedNanos = node.clock().nanos();
                progressNanos = confirmedNanos;
                step(owners, () -> granted.accept(replies));
              }

              @Override
              public void failed(Ballot higher, boolean rowsDiffer) {
                differs |= rowsDiffer;
                rivalry.saw(higher, true);
                if (higher.equals(Ballot.NONE)
                    && request instanceof PaxosRequest.Prepare prepare
                    && prepare.isPolite()) {
                  // Only the rival may have been asked. Another proposer would wait for it again.
                  progressNanos = node.clock().nanos();
                }
                roundNanos = node.replicas().roundNanos(deciding);
                step(owners, () -> endBallot(higher));
              }
            })
        .start();
  }

  /** Begins again with a new ballot, after a pause in which another proposer may succeed. */
  private void endBallot(Ballot higher) {
    endBatch();
    long pauseNanos = MIN_PAUSE_NANOS << Math.min(failures++, MAX_DOUBLINGS);
    if (higher.compareTo(highest) > 0) {
      // After repeated preemptions, the other proposer gets the time for its rounds.
      pauseNanos += 2 * roundNanos * Math.min(preemptions++, MAX_DOUBLINGS);
      highest = higher;
    }
    ballot = null;
    if (locks != null
        && node.clock().nanos() - progressNanos >= Math.max(ROUND_NANOS, 6 * roundNanos)) {
      locks.clear(); // another proposer may reach a majority
    }
    shard.schedule(MIN_PAUSE_NANOS + node.random().nextLong(pauseNanos), this::batch);
  }

  private ProposalNumber predecessor() {
    return chosen == null ? ProposalNumber.NONE : chosen.number();
  }

  private Ballot ballot() {
    return Objects.requireNonNull(ballot, "a proposer decides in its ballot");
  }

  // ---- peek

  /** Returns whether only reads wait, and the partition may be quiet. */
  private boolean mayPeek() {
    if (locks != null) {
      return false;
    }
    Submission first = queue.getFirst();
    PaxosRegister own = node.acceptor().recentRegister(partition);
    // If the last ballot was this node's, nobody could vouch for it. A read without rows is a
    // request to settle the partition, which needs a ballot.
    return !first.wasPeeked
        && (own == null || (!own.isInUse() && !own.promised().node().equals(node.hostId())))
        && queue.stream().allMatch(Submission::isRead)
        && !first.statement.rows(0).slices().isEmpty();
  }

  private void peek(Owners owners) {
    queue.forEach(each -> each.wasPeeked = true);
    StatementBatch batch = StatementBatch.next(partition, queue, maxStatements, nowSeconds());
    Runnable prepare = () -> step(owners, this::batch);
    node.acceptor()
        .readOwn(
            partition,
            owners.metadata.epoch(),
            null,
            batch.rows(),
            List.of(),
            Callback.of(
                own -> step(owners, () -> peek(owners, batch, own)), refusal -> prepare.run()));
  }

  private void peek(Owners owners, StatementBatch batch, PaxosReply reply) {
    long now = batch.rows().nowSeconds();
    if (!(reply instanceof PaxosReply.Rows own)
        || !batch.fitsIntoMessage()
        || !held.takeUnlessFull(own.rowBytes())
        || SerialRows.endsBetween(
            own.result().fragment(), now - QuietRead.SKEW_SECONDS, now + QuietRead.SKEW_SECONDS)) {
      batch();
      return;
    }
    RequestQuorum deciding = owners.deciding();
    Consumer<Boolean> then =
        isConfirmed -> {
          if (isConfirmed) {
            batch.evaluate(own.result(), List.of(), () -> HybridClock.NONE, Long.MAX_VALUE, false);
            queue.removeAll(batch.decided);
            batch.decided.forEach(Submission::succeed);
            queue.forEach(each -> each.wasPeeked = false);
          }
          batch();
        };
    new QuietRead(node, deciding, confirmed -> step(owners, () -> then.accept(confirmed)))
        .start(
            new PaxosRequest.Peek(partition, new Evidence(batch.rows(), List.of(), own.digest())),
            node.replicas().roundTimeoutNanos(deciding, SHORT_ROUND_NANOS));
  }

  // ---- prepare

  private void prepare(Owners owners) {
    Ballot next =
        Ballot.later(highest, rivalry.latest()).next(node.clock().wallMicros(), node.hostId());
    highest = next;
    if (locks != null) {
      locks.endBallot();
    }
    // A rival is asked first, and only once. If it is at work, no other replica is disturbed.
    NodeInfo rival = failures == 0 ? rivalry.rival(roundNanos) : null;
    List<NodeInfo> later = new ArrayList<>(owners.deciding().targets());
    Consumer<Map<NodeInfo, PaxosReply>> then = replies -> promised(owners, next, replies);
    if (rival != null && later.removeIf(each -> each.hostId().equals(rival.hostId()))) {
      // A majority does not need the rival, so a silent one gets little time.
      long usualNanos =
          Math.max(roundNanos, node.replicas().internode().peers().roundTripNanos(rival));
      long timeoutNanos = Math.max(SHORT_ROUND_NANOS, 2 * usualNanos);
      ask(owners, new PaxosRequest.Prepare(partition, next, true), later, timeoutNanos, then);
    } else {
      ask(owners, new PaxosRequest.Prepare(partition, next, false), List.of(), then);
    }
  }

  private void promised(Owners owners, Ballot promised, Map<NodeInfo, PaxosReply> replies) {
    Invariant.check(locks == null || !locks.hasLocks(), "a ballot begins without locks");
    Invariant.check(promised.equals(highest), "a proposer uses only its latest ballot");
    ballot = promised;
    rivalry.tookOver(promised);
    sequence = 0;
    clean = false;
    isUsed = false;
    Proposal before = chosen;
    Proposal open = null;
    chosen = null;
    chosenNanos = node.clock().nanos();
    for (PaxosReply reply : replies.values()) {
      if (reply instanceof PaxosReply.Promised its) {
        chosen = later(chosen, its.committed());
        open = later(open, its.open());
      }
    }
    if (before != null && open != null && before.number().equals(open.number())) {
      // A replica does not know yet that it was chosen. Another one may know a later proposal.
      chosen = later(chosen, before);
    }
    checkPredecessor(replies.values());
    if (open != null && open.number().compareTo(predecessor()) > 0) {
      // A majority may have accepted it, so it must be completed as it is.
      propose(owners, open.under(nextNumber(), predecessor()), Proof.NONE, List.of());
    } else {
      batch(); // drops the statements that have timed out during the prepare
    }
  }

  private void checkPredecessor(Collection<PaxosReply> promises) {
    for (PaxosReply reply : promises) {
      if (reply instanceof PaxosReply.Promised its && its.committed() != null) {
        Invariant.check(
            predecessor().compareTo(its.committed().number()) >= 0,
            "the next proposal follows each proposal that a promising acceptor has applied");
      }
    }
  }

  private static @Nullable Proposal later(@Nullable Proposal one, @Nullable Proposal other) {
    if (one == null || other == null) {
      return one == null ? other : one;
    }
    return one.number().compareTo(other.number()) >= 0 ? one : other;
  }

  // ---- read

  /** Begins a batch with the requests that no lock and no intent holds back. */
  private void choose(Owners owners) {
    if (locks == null && intents().isEmpty()) {
      readStatements(owners, queue);
      return;
    }
    long now = node.clock().nanos();
    LockTable table = lockTable();
    LockTable.Admitted<Submission> admitted = table.admit(intents(), queue, now, roundNanos);
    boolean hasStatements = !admitted.statements().isEmpty();
    wereStepsLast = !admitted.steps().isEmpty() && !(hasStatements && wereStepsLast);
    if (wereStepsLast) {
      readSteps(owners, admitted.steps());
    } else if (hasStatements) {
      readStatements(owners, admitted.statements());
    } else if (now - confirmedNanos > Math.max(LockTable.LEASE_NANOS, 6 * roundNanos)) {
      // Another proposer may have resolved the intents that requests wait for.
      check(owners, Proof.NONE, confirmed -> batch());
    } else {
      rest();
    }
  }

  /** The time of a partition does not go back, unless wrong clocks have set it far ahead. */
  private long nowSeconds() {
    long now = node.clock().wallSeconds();
    long least = chosen == null ? leastNowSeconds : Math.max(leastNowSeconds, chosen.nowSeconds());
    return least <= now || node.replicas().clock().isFarAhead(least) ? now : least;
  }

  private void readStatements(Owners owners, Collection<Submission> admitted) {
    StatementBatch batch = StatementBatch.next(partition, admitted, maxStatements, nowSeconds());
    if (batch.fitsIntoMessage()) {
      read(
          owners,
          batch.rows(),
          batch.ids(),
          !batch.onlyReads(),
          found -> evaluate(owners, batch, found));
    } else {
      batch.refuseAsTooLarge();
      failRefused(batch);
      batch();
    }
  }

  private void readSteps(Owners owners, LockTable.Steps admitted) {
    StepBatch batch =
        new StepBatch(
            lockTable(), partition.participant(), intents(), admitted, maxStatements, nowSeconds());
    if (batch.readsRows()) {
      differs |= batch.readsMajority();
      read(
          owners,
          batch.rows(),
          batch.requests(),
          batch.provesRows(),
          found -> evaluate(owners, batch, found));
    } else {
      evaluate(owners, batch, Found.NOTHING);
    }
  }

  /**
   * The replicas that are known to have the rows of a batch.
   *
   * @param evidence the rows, for the other replicas; null if a majority has them
   */
  private record Proof(@Nullable Evidence evidence, List<NodeInfo> confirming) {
    static final Proof NONE = new Proof(null, List.of());
  }

  /**
   * The rows that a batch has read.
   *
   * @param known the outcomes of its requests that were decided before
   * @param mayShowMore whether replicas were just repaired in a large row, or in a large answer
   */
  private record Found(
      ReadResult rows, List<StatementOutcome> known, Proof proof, boolean mayShowMore) {
    static final Found NOTHING =
        new Found(new ReadResult(new byte[] {0}, 0, null), List.of(), Proof.NONE, false);
  }

  /**
   * @param mayChange true if a proposal that changes something may rest on the rows
   */
  private void read(
      Owners owners, ReadLimits rows, List<UUID> ids, boolean mayChange, Consumer<Found> then) {
    List<NodeInfo> confirming = owners.confirming();
    Runnable readMajority = () -> step(owners, () -> readWholeMajority(owners, rows, ids, then));
    if (differs || confirming.isEmpty()) {
      differs = false;
      readMajority.run();
      return;
    }
    List<NodeInfo> asked = mayChange ? confirming : confirming.subList(0, 1);
    node.acceptor()
        .readOwn(
            partition,
            owners.metadata.epoch(),
            chosen,
            rows,
            ids,
            Callback.of(
                reply -> {
                  if (owners == current && !held.takeUnlessFull(reply.rowBytes())) {
                    endBallot(highest);
                  } else if (reply instanceof PaxosReply.Rows own) {
                    Proof proof = new Proof(new Evidence(rows, ids, own.digest()), asked);
                    Found found = new Found(own.result(), own.outcomes(), proof, false);
                    Runnable evaluate = () -> step(owners, () -> then.accept(found));
                    step(owners, () -> askConfirming(owners, proof, evaluate, readMajority));
                  }
                },
                refusal -> readMajority.run()));
  }

  /** Asks the other confirming replicas whether they have this node's rows. */
  private void askConfirming(Owners owners, Proof proof, Runnable confirmed, Runnable otherwise) {
    List<NodeInfo> confirming = proof.confirming();
    if (confirming.size() == 1) {
      confirmed.run();
      return;
    }
    RequestQuorum all = owners.allOf(confirming);
    // A majority can stand in for a silent replica, whose own timeout doubles with each loss.
    long usualNanos =
        Math.min(node.replicas().roundNanos(all), node.replicas().roundNanos(owners.deciding()));
    new PaxosRound(
            node,
            shard,
            all,
            new PaxosRequest.Check(partition, ballot(), predecessor(), proof.evidence()),
            chosen,
            confirming.subList(0, 1),
            Math.max(SHORT_ROUND_NANOS, 2 * usualNanos),
            new PaxosRound.Listener() {
              @Override
              public void granted(Map<NodeInfo, PaxosReply> replies) {
                confirmed.run();
              }

              @Override
              public void failed(Ballot higher, boolean rowsDiffer) {
                otherwise.run();
              }
            })
        .start();
  }

  /**
   * Reads a second time if an answer has ended early, and replicas were repaired. A replica that
   * had missed a deletion may have filled its answer with the deleted rows.
   */
  private void readWholeMajority(
      Owners owners, ReadLimits rows, List<UUID> ids, Consumer<Found> then) {
    readMajority(
        owners,
        rows,
        ids,
        found -> {
          if (found.mayShowMore() && endsEarly(owners, found.rows(), rows)) {
            held.release();
            readMajority(owners, rows, ids, then);
          } else {
            then.accept(found);
          }
        });
  }

  private static boolean endsEarly(Owners owners, ReadResult read, ReadLimits wanted) {
    return wanted.liveRows() == Integer.MAX_VALUE
        && (FragmentReader.hasTooLargeRow(read.fragment())
            || !SerialRows.isComplete(read, wanted, owners.table));
  }

  private void readMajority(Owners owners, ReadLimits rows, List<UUID> ids, Consumer<Found> then) {
    ask(
        owners,
        new PaxosRequest.Read(partition, ballot(), predecessor(), rows, ids),
        List.of(),
        replies -> repair(owners, rows, replies, then));
  }

  /** Merges the rows of the replicas, and makes sure that a majority has them. */
  private void repair(
      Owners owners, ReadLimits wanted, Map<NodeInfo, PaxosReply> replies, Consumer<Found> then) {
    List<ReadResult> results = new ArrayList<>();
    List<StatementOutcome> known = new ArrayList<>();
    for (PaxosReply reply : replies.values()) {
      if (reply instanceof PaxosReply.Rows rows) {
        results.add(rows.result());
        known.addAll(rows.outcomes());
      }
    }
    Reconciliation merged = Reconciliation.of(results, wanted);
    // After their repair, the replicas may return other cells of a large row, or more rows.
    boolean mayShowMore =
        (FragmentReader.hasPartialRows(merged.everything())
                || endsEarly(owners, merged.result(), wanted))
            && results.stream()
                .anyMatch(its -> FragmentDiff.missing(merged.everything(), its.fragment()) != null);
    Found found = new Found(merged.result(), known, Proof.NONE, mayShowMore);
    new PaxosRepair(
            node.replicas(),
            owners.deciding(),
            new PartitionRead(owners.table, partition.token(), partition.key(), wanted),
            node.clock().nanos() + repairNanos(owners),
            Callback.of(
                done -> {
                  failedRepairs = 0;
                  step(owners, () -> then.accept(found));
                },
                refusal -> {
                  failedRepairs += refusal.isTimeout() ? 1 : 0;
                  step(owners, () -> endBallot(highest));
                }))
        .start(merged.everything(), replies);
  }

  /** A repair may be much larger than a round, so its time also grows with the failures. */
  private long repairNanos(Owners owners) {
    return timeoutNanos(owners.deciding()) << Math.min(failedRepairs, MAX_DOUBLINGS);
  }

  // ---- evaluate

  private void evaluate(Owners owners, StatementBatch batch, Found found) {
    Evidence evidence = found.proof().evidence();
    if (!batch.isComplete(found.rows())) {
      if (batch.canBeSmaller()) {
        maxStatements = 1;
        batch();
        return;
      }
      batch.refuseAsTooLarge();
    } else {
      maxStatements = StatementBatch.MAX_STATEMENTS;
      long maxBytes =
          node.replicas().local().maxMutationBytes()
              - REGISTER_BYTES
              - 2L * partition.key().length
              - Intent.sizeBytes(intents());
      if (!batch.evaluate(
          found.rows(),
          found.known(),
          node.timestamps()::nextMicros,
          maxBytes,
          owners.isRetired())) {
        failAll(wrongClock(owners));
        return;
      }
    }
    if (!batch.refused.isEmpty()
        && (evidence != null || (found.mayShowMore() && batch.takesReread()))) {
      differs = true; // perhaps the rows were too old
      batch();
      return;
    }
    failRefused(batch);
    if (locks != null) {
      for (int i = 0; i < batch.decided.size(); i++) {
        locks.checkMayRun(batch.decided.get(i), intents());
      }
    }
    if (!clean || !batch.changesNothing()) {
      Proposal proposal =
          next(owners, batch.rows().nowSeconds(), batch.outcomes, batch.mutation(), intents());
      propose(owners, proposal, found.proof(), batch.decided);
    } else if (evidence == null || batch.decided.isEmpty()) {
      answer(batch.decided);
    } else {
      check(owners, found.proof(), confirmed -> answer(batch.decided));
    }
  }

  /** Names this node, because the client may have asked another one. */
  private RequestFailure wrongClock(Owners owners) {
    NodeInfo self = owners.metadata.member(node.hostId());
    return RequestFailure.overloaded(
        "The replica %s refuses the update: %s"
            .formatted(
                self == null ? node.hostId() : self.internode().brief(),
                node.timestamps().refusal()));
  }

  private void evaluate(Owners owners, StepBatch batch, Found found) {
    if (batch.needsSmallerBatch(found.rows(), owners.table)) {
      maxStatements = 1;
      batch();
      return;
    }
    maxStatements = StatementBatch.MAX_STATEMENTS;
    evaluateSteps(owners, batch, found.rows(), found.known(), found.proof().evidence() != null);
    Proof proof = batch.provesRows() ? found.proof() : Proof.NONE;
    Consumer<Set<NodeInfo>> answer =
        confirmed -> {
          Invariant.check(
              clean || !batch.hasVotes(),
              "a proposer votes only after a proposal of its ballot was chosen");
          batch.answer(confirmed.stream().map(NodeInfo::hostId).toList());
          batch();
        };
    if (!batch.needsConfirmation()) {
      answer.accept(Set.of());
    } else if (clean && !batch.changesList()) {
      check(owners, proof, answer);
    } else {
      Proposal proposal =
          next(owners, batch.nowSeconds(), batch.outcomes(), batch.mutation(), batch.intents());
      proposed = batch;
      accept(
          owners,
          proposal,
          proof,
          accepted -> {
            commit(owners, proposal, List.of(), accepted);
            answer.accept(accepted);
          });
    }
  }

  private void evaluateSteps(
      Owners owners,
      StepBatch batch,
      ReadResult rows,
      List<StatementOutcome> known,
      boolean isOwnRead) {
    batch.evaluate(
        new StepBatch.Input(
            owners.metadata,
            rows,
            known,
            isOwnRead,
            Intent.maxListBytes(node.replicas().local().maxMutationBytes()),
            node.random()::nextLong));
    leastNowSeconds = batch.nowSeconds();
  }

  /**
   * Answers locks during a proposal, as if they were the last steps of its batch. In a queue of
   * transactions, each lock of a later partition arrives just after the resolution of the previous
   * transaction, and would wait for a whole round. Locks that this node's rows cannot serve are
   * left to the next batch.
   */
  private void lockEarly(Owners owners, StepBatch before) {
    if (earlyLocks != null || differs || owners.confirming().isEmpty()) {
      return;
    }
    LockTable.Steps admitted =
        lockTable().admitLocks(before.intents(), queue, node.clock().nanos());
    if (admitted.isEmpty()) {
      return;
    }
    StepBatch batch = before.followedBy(admitted, maxStatements, nowSeconds());
    if (batch.readsMajority()) {
      return;
    }
    earlyLocks = batch;
    Consumer<PaxosReply> grant =
        reply -> {
          earlyLocks = null;
          if (reply instanceof PaxosReply.Rows own
              && !batch.needsSmallerBatch(own.result(), owners.table)) {
            evaluateSteps(owners, batch, own.result(), own.outcomes(), true);
          } else {
            proposed = null; // each further lock would read the same rows in vain
          }
        };
    node.acceptor()
        .readOwn(
            partition,
            owners.metadata.epoch(),
            chosen,
            batch.rows(),
            batch.requests(),
            Callback.of(
                reply -> {
                  if (batch == earlyLocks) {
                    step(owners, () -> grant.accept(reply));
                  }
                },
                refusal -> {})); // the next batch reads the rows again
  }

  /** Continues when a majority still follows the ballot, and has the rows of the evidence. */
  private void check(Owners owners, Proof proof, Consumer<Set<NodeInfo>> then) {
    ask(
        owners,
        new PaxosRequest.Check(partition, ballot(), predecessor(), proof.evidence()),
        proof.confirming(),
        replies -> then.accept(replies.keySet()));
  }

  private void failRefused(StatementBatch batch) {
    batch.refused.forEach((statement, failure) -> {
      queue.remove(statement);
      statement.fail(failure);
    });
  }

  /** Answers statements that have changed nothing, and begins the next batch. */
  private void answer(List<Submission> decided) {
    Invariant.check(clean, "a proposer answers only after a proposal of its ballot was chosen");
    queue.removeAll(decided);
    decided.forEach(Submission::succeed);
    batch();
  }

  // ---- accept and commit

  private ProposalNumber nextNumber() {
    return new ProposalNumber(ballot(), ++sequence);
  }

  private Proposal next(
      Owners owners,
      long nowSeconds,
      List<StatementOutcome> outcomes,
      byte[] mutation,
      List<Intent> intents) {
    isUsed = true;
    long epoch = owners.metadata.epoch();
    return new Proposal(
        nextNumber(), predecessor(), epoch, nowSeconds, outcomes, mutation, intents);
  }

  private void propose(Owners owners, Proposal proposal, Proof proof, List<Submission> decided) {
    // If the round fails, the proposal may be completed all the same.
    for (Submission each : decided) {
      each.isRepetition = true;
      each.wasProposed = true;
    }
    accept(
        owners,
        proposal,
        proof,
        accepted -> {
          queue.removeAll(decided);
          commit(owners, proposal, decided, accepted);
          batch();
        });
  }

  /** Continues when the proposal is chosen, with the replicas that have accepted it. */
  private void accept(Owners owners, Proposal proposal, Proof proof, Consumer<Set<NodeInfo>> then) {
    ask(
        owners,
        new PaxosRequest.Accept(partition, proof.evidence(), proposal),
        proof.confirming(),
        replies -> {
          Invariant.check(
              proposal.number().ballot().equals(ballot)
                  && proposal.predecessor().equals(predecessor()),
              "a proposer has one proposal under way");
          chosen = proposal;
          chosenNanos = node.clock().nanos();
          clean = true;
          preemptions = isUsed ? 0 : preemptions;
          then.accept(replies.keySet());
        });
  }

  private void commit(
      Owners owners, Proposal proposal, List<Submission> decided, Set<NodeInfo> accepted) {
    PaxosCommit commit =
        new PaxosCommit(node, partition, proposal, owners.metadata.epoch(), accepted);
    RequestQuorum all = owners.quorum(ConsistencyLevel.ALL);
    long timeoutNanos = Math.min(timeoutNanos(all), Math.max(MAX_COMMIT_NANOS, 4 * roundNanos));
    for (Submission each : decided) {
      timeoutNanos = Math.max(timeoutNanos, each.deadlineNanos - node.clock().nanos());
      commit.await(owners.quorum(each.commit, each.datacenter), each);
    }
    commit.send(all, timeoutNanos);
  }
}
