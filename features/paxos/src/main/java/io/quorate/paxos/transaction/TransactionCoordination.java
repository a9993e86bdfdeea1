package io.quorate.paxos.transaction;

import io.quorate.coordinator.clock.HybridClock;
import io.quorate.coordinator.internode.TimeoutWheel;
import io.quorate.coordinator.quorum.CoordinationTrace;
import io.quorate.coordinator.quorum.Replicas;
import io.quorate.coordinator.quorum.RequestQuorum;
import io.quorate.coordinator.read.ReadCoordination;
import io.quorate.coordinator.read.SearchReads;
import io.quorate.coordinator.request.PartitionRead;
import io.quorate.coordinator.request.RequestContext;
import io.quorate.coordinator.request.RequestFailure;
import io.quorate.coordinator.request.StatementOutcome;
import io.quorate.coordinator.request.Transaction;
import io.quorate.coordinator.request.Transaction.Evaluated;
import io.quorate.coordinator.request.Transaction.Outcome;
import io.quorate.coordinator.request.Transaction.Part;
import io.quorate.coordinator.write.WriteCoordination;
import io.quorate.environment.Callback;
import io.quorate.environment.Done;
import io.quorate.environment.Invariant;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.paxos.lock.Attempt;
import io.quorate.paxos.lock.ChangeTimestamp;
import io.quorate.paxos.lock.Claim;
import io.quorate.paxos.lock.Intent;
import io.quorate.paxos.lock.Participant;
import io.quorate.paxos.lock.SerialRows;
import io.quorate.paxos.lock.Step;
import io.quorate.paxos.lock.StepReply;
import io.quorate.paxos.lock.StepReply.State;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.WriteType;
import io.quorate.sstable.row.FragmentReader;
import io.quorate.sstable.row.Mutation;
import io.quorate.sstable.row.ReadLimits;
import io.quorate.sstable.row.ReadResult;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * One transaction at its coordinator. Each attempt takes the locks, evaluates the transaction, and
 * then stages its changes or validates its reads. An attempt that has lost a lock is aborted, and
 * the next one begins while there is time.
 *
 * <p>A transaction stops waiting for its locks when too little time is left for its commit. It is
 * then refused as not applied. Otherwise each transaction of a long queue would get the locks just
 * before its time limit, and end with an unknown outcome. A transaction with a request id waits to
 * the end, because its retry learns the outcome.
 *
 * <p>The outcome is stored with the changes of the <em>homes</em>: in each table, the first
 * partition that may be written. Each lock looks it up. So a transaction is applied once, also if
 * the client repeats it after one table was dropped and created again, or if a recovery has
 * completed an attempt that its coordinator took for aborted.
 *
 * <p>Owned by the calling shard.
 */
final class TransactionCoordination extends TimeoutWheel.Entry {
  private static final long MAX_PAUSE_NANOS = 20_000_000;

  /** A clock that is further ahead must not make the values of other partitions expire. */
  private static final long MAX_CLOCK_LEAD_SECONDS = 60;

  private static final RequestFailure NO_MEMORY =
      RequestFailure.overloaded(
          "There is no memory for the rows of this transaction now: send fewer large ones at once");

  private static final RequestFailure TOO_LATE =
      RequestFailure.overloaded(
          "The transaction was not applied, because too little time was left for its commit. It"
              + " waited for other transactions on its rows, for a backup or for replicas; see"
              + " 'nodetool transactions'");

  private final TransactionService.Services node;
  private final Replicas replicas;
  private final UUID id;
  private final boolean isRepeatable;
  private final Transaction transaction;
  private final ConsistencyLevel serial;
  private final RequestContext context;
  private final Callback<Outcome, RequestFailure> answer;

  /** The parts in the order of their locks. */
  private final List<Member> members = new ArrayList<>();

  /** By table. Empty if the transaction only reads. */
  private final Map<UUID, Participant> homes = new HashMap<>();

  /** Null unless an attempt is taking its locks. */
  private @Nullable Run locking;

  private int attempts;

  /** The attempts that have locked too few rows for a scan. */
  private int misses;

  private boolean hasStaged;
  private boolean isAnswered;
  private long beganNanos;

  /**
   * @param index its place in {@link Transaction#parts}
   * @param claim the most that an attempt claims
   */
  private record Member(int index, Part part, Participant participant, Claim claim) {}

  /** The parameters are those of {@code Coordinator.transact}. */
  TransactionCoordination(
      TransactionService.Services node,
      UUID id,
      boolean isRepeatable,
      Transaction transaction,
      ConsistencyLevel serial,
      RequestContext context,
      Callback<Outcome, RequestFailure> answer) {
    this.node = node;
    this.replicas = node.replicas();
    this.id = id;
    this.isRepeatable = isRepeatable;
    this.transaction = transaction;
    this.serial = serial;
    this.context = context;
    this.answer = answer;
    for (Part part : transaction.parts()) {
      Participant participant = Participant.of(part.table().id(), part.key());
      Claim claim = Claim.of(part, RowsToLock.widest(part).rows());
      members.add(new Member(members.size(), part, participant, claim));
    }
    members.sort(Comparator.comparing(Member::participant));
    members.stream()
        .filter(each -> !each.claim().written().isEmpty())
        .forEach(each -> homes.putIfAbsent(each.participant().table(), each.participant()));
  }

  private boolean mayWrite() {
    return !homes.isEmpty();
  }

  void start() {
    beganNanos = replicas.nowNanos();
    replicas.internode().timeouts().enter(this, context.deadlineNanos());
    begin();
  }

  private void begin() {
    if (isAnswered) {
      return;
    }
    ClusterMetadata metadata = replicas.ring().metadata();
    List<Participant> participants = members.stream().map(Member::participant).toList();
    Attempt attempt = new Attempt(node.random().nextUuid(), metadata.epoch(), participants);
    Optional<RequestFailure> obstacle =
        members.stream().flatMap(each -> obstacle(metadata, attempt, each).stream()).findFirst();
    if (obstacle.isPresent()) {
      fail(obstacle.get());
    } else if (mayWrite() && attempt.isPaused(metadata)) {
      node.shards().currentOrFirst().schedule(MAX_PAUSE_NANOS, this::begin);
    } else {
      attempts++;
      findRows(metadata, attempt);
    }
  }

  private void findRows(ClusterMetadata metadata, Attempt attempt) {
    SortedMap<Integer, RowsToLock> found = new TreeMap<>();
    ConsistencyLevel level =
        serial == ConsistencyLevel.SERIAL ? ConsistencyLevel.QUORUM : ConsistencyLevel.LOCAL_QUORUM;
    RequestContext reading =
        new RequestContext(
            level, context.deadlineNanos(), context.trace(), null, context.isBatch());
    SearchReads reads = new SearchReads(reading, replicas.memory(), () -> 0, _ -> true, () -> {});
    for (int i = 0; i < members.size(); i++) {
      int position = i;
      Member member = members.get(i);
      RowsToLock.find(
          member.part(),
          misses,
          (rows, then) -> read(reads, member, rows, then),
          rows -> {
            found.put(position, rows);
            if (found.size() == members.size() && !isAnswered) {
              Invariant.check(locking == null, "one attempt of a transaction locks at a time");
              Run run = new Run(metadata, attempt, List.copyOf(found.values()));
              locking = run;
              run.locks.start();
              planTimeout();
            }
          });
    }
  }

  private void read(SearchReads reads, Member of, ReadLimits rows, Consumer<ReadResult> then) {
    PartitionRead read =
        new PartitionRead(of.part().table(), of.participant().token(), of.part().key(), rows);
    reads.start(
        (its, found) -> ReadCoordination.start(replicas, read, its, found),
        () -> !isAnswered,
        Callback.of(then, failure -> refuse(hasStaged ? timeout() : failure)));
  }

  private Optional<RequestFailure> obstacle(ClusterMetadata metadata, Attempt attempt, Member of) {
    if (metadata.hasLost(of.part().table())) {
      return Optional.of(RequestFailure.RETIRED);
    }
    if (of.claim().rows().size() > SerialRows.MAX_SLICES_OF_MESSAGE
        || attempt.sizeBytes() + of.claim().sizeBytes() > maxListBytes() / 4) {
      return Optional.of(
          RequestFailure.invalid(
              "The keys of the transaction are too large together. Name fewer rows"));
    }
    return quorum(metadata, of, serial)
        .unavailable(replicas::isAlive)
        .or(() ->
            of.claim().written().isEmpty() || context.level().isSerial()
                ? Optional.empty()
                : quorum(metadata, of, context.level()).unavailable(replicas::isAlive));
  }

  private int maxListBytes() {
    return Intent.maxListBytes(replicas.local().maxMutationBytes());
  }

  private RequestQuorum quorum(ClusterMetadata metadata, Member of, ConsistencyLevel level) {
    return replicas.quorumOfWrite(metadata, of.part().table(), of.participant().token(), level);
  }

  private void retry() {
    node.metrics().aborted.increment();
    long pauseNanos = attempts == 1 ? 0 : node.random().nextLong(MAX_PAUSE_NANOS);
    node.shards().currentOrFirst().schedule(pauseNanos, this::begin);
  }

  @Override
  public void timedOut() {
    if (replicas.nowNanos() - endNanos() < 0) {
      planTimeout();
    } else {
      // The first try of a repeated transaction may have been applied.
      fail(mayWrite() && !isRepeatable ? TOO_LATE : timeout());
    }
  }

  /** The time of a commit changes with the proposers, so it is looked at again before the end. */
  private void planTimeout() {
    long nextNanos = Math.max(earliestEndNanos(), replicas.nowNanos() + ProposerLink.TICK_NANOS);
    replicas.internode().timeouts().enter(this, Math.min(nextNanos, endNanos()));
  }

  /** Returns the time at which the client gets an error. */
  private long endNanos() {
    return locking == null || !mayWrite() || hasStaged || isRepeatable
        ? context.deadlineNanos()
        : Math.max(earliestEndNanos(), context.deadlineNanos() - locking.commitNanos());
  }

  /** The locks get at least a third of the time. */
  private long earliestEndNanos() {
    return beganNanos + (context.deadlineNanos() - beganNanos) / 3;
  }

  private RequestFailure timeout() {
    ClusterMetadata metadata = replicas.ring().metadata();
    boolean isKnown = !metadata.hasLost(members.getFirst().part().table());
    int required = isKnown ? quorum(metadata, members.getFirst(), serial).required() : 1;
    RequestFailure failure =
        !mayWrite()
            ? RequestFailure.readTimeout(serial, 0, required, false)
            : RequestFailure.writeTimeout(serial, 0, required, WriteType.CAS);
    return failure.withMessage(
        hasStaged
            ? "The transaction timed out in its commit. Its outcome is unknown. Read"
                + " its rows at SERIAL, or retry it if it has a request id"
            : "The transaction timed out before its commit. It waited for other transactions on"
                + " its rows, for a backup or for replicas; see 'nodetool transactions'");
  }

  /** Fails with an error that is found before or without a validation. */
  private void fail(RequestFailure failure) {
    // A recovery may have committed an earlier attempt.
    refuse(hasStaged && failure.hasNoEffect() ? timeout() : failure);
  }

  private void refuse(RequestFailure failure) {
    if (end()) {
      node.metrics().failed.increment();
      answer.failed(failure);
    }
  }

  private void succeed(Outcome outcome) {
    if (end()) {
      (outcome.applied() ? node.metrics().applied : node.metrics().unchanged).increment();
      answer.succeeded(outcome);
    }
  }

  /** Returns false if the client has its answer. An attempt that is staging goes on. */
  private boolean end() {
    if (isAnswered) {
      return false;
    }
    isAnswered = true;
    leaveWheel();
    if (locking != null) {
      locking.abandon();
    }
    return true;
  }

  /** One attempt. */
  private final class Run implements Locking.Listener {
    private final ClusterMetadata metadata;
    private final Attempt attempt;

    /** For each member. */
    private final List<RowsToLock> wanted;

    private final AtomicCommit commit;
    private final Locking locks;
    private final CoordinationTrace trace = CoordinationTrace.of(context);
    private long timestampMicros;
    private long nowSeconds;
    private int unpublished;

    Run(ClusterMetadata metadata, Attempt attempt, List<RowsToLock> wanted) {
      this.metadata = metadata;
      this.attempt = attempt;
      this.wanted = wanted;
      String scope = serial == ConsistencyLevel.LOCAL_SERIAL ? replicas.localDatacenter() : "";
      long deadlineNanos = context.deadlineNanos() + TransactionService.RESOLUTION_NANOS;
      this.commit =
          new AtomicCommit(
              replicas, node.steps(), attempt, scope, attempts - 1, deadlineNanos, () -> {});
      this.locks = new Locking(commit, this);
      trace.locksPartitions(members.size(), attempts);
    }

    /** Returns the time that the attempt may need once it has its locks. */
    long commitNanos() {
      double steps = 1.25; // the stage, after the rest of a proposal that is under way
      if (context.level() == ConsistencyLevel.ALL
          || (serial == ConsistencyLevel.SERIAL
              && context.level() == ConsistencyLevel.LOCAL_QUORUM)) {
        steps += 1; // the resolution, for which the client waits at these levels
      }
      if (commit.links().stream().anyMatch(ProposerLink::isCrowded)) {
        steps += 1.25; // the other locks, without which the first one only delays the crowd
      }
      return (long) (steps * commit.stepNanos());
    }

    void abandon() {
      locking = null;
      locks.releaseFrom(0);
      commit.end();
    }

    @Override
    public Step.Lock step(int index, int number, boolean mayWait) {
      // With the rows of the proposer alone, ordinary writes could abort each attempt.
      boolean readsMajority = attempts > 1;
      return new Step.Lock(
          attempt.id(), number, id, wanted.get(index).rows(), claim(index), mayWait, readsMajority);
    }

    private Claim claim(int index) {
      Member member = members.get(index);
      RowsToLock rows = wanted.get(index);
      return rows.shortened().isEmpty() ? member.claim() : Claim.of(member.part(), rows.rows());
    }

    @Override
    public void interrupted(StepReply reply) {
      Invariant.check(!reply.is(State.BUSY), "a conflict makes an attempt wait, not abort");
      abandon();
      if (reply instanceof StepReply.Known known) {
        succeed(new Outcome(known.outcome().applied(), known.outcome().rows()));
      } else if (reply.is(State.TOO_LARGE)) {
        fail(SerialRows.TOO_LARGE_FOR_TRANSACTION);
      } else if (reply.is(State.NO_MEMORY)) {
        fail(NO_MEMORY);
      } else {
        retry();
      }
    }

    @Override
    public void locked(List<StepReply.Locked> grants) {
      timestampMicros = node.timestamps().nextMicros();
      if (timestampMicros == HybridClock.NONE) {
        fail(RequestFailure.overloaded(node.timestamps().refusal()));
        return;
      }
      nowSeconds = expirySeconds(grants);
      if (!IntStream.range(0, grants.size())
          .allMatch(i -> wanted.get(i).suffice(grants.get(i).fragment(), nowSeconds))) {
        misses++;
        abandon();
        retry();
        return;
      }
      Transaction.Evaluation evaluation = evaluate(fragments(grants));
      locking = null;
      switch (evaluation) {
        case Transaction.Refused refused -> validate(grants, () -> refuse(refused.failure()));
        case Evaluated result -> {
          boolean applied = result.mutations().stream().anyMatch(each -> each.length > 0);
          Outcome outcome = new Outcome(applied, result.result());
          // Without a record, a repetition could be applied after the answer "not applied".
          if (applied || (isRepeatable && mayWrite())) {
            stage(grants, result, outcome);
          } else {
            validate(grants, () -> report(outcome));
          }
        }
      }
    }

    /**
     * Returns the time up to which values count as expired. It is the latest one at which any
     * replica may have seen them expire: a compaction with a fast clock makes them tombstones
     * early.
     */
    private long expirySeconds(List<StepReply.Locked> grants) {
      long latest = TimeUnit.MICROSECONDS.toSeconds(timestampMicros);
      long most = latest + MAX_CLOCK_LEAD_SECONDS;
      for (StepReply.Locked grant : grants) {
        latest = Math.max(latest, grant.nowSeconds() <= most ? grant.nowSeconds() : 0);
        latest = Math.max(latest, FragmentReader.latestDeletionSeconds(grant.fragment(), most));
      }
      return latest;
    }

    /** Returns the rows in the order of the parts. */
    private List<byte[]> fragments(List<StepReply.Locked> grants) {
      byte[][] fragments = new byte[members.size()][];
      for (int i = 0; i < members.size(); i++) {
        fragments[members.get(i).index()] = grants.get(i).fragment();
      }
      return Arrays.asList(fragments);
    }

    /** Evaluates with the time of the clock, and again if newer data has to be replaced. */
    private Transaction.Evaluation evaluate(List<byte[]> fragments) {
      long clockSeconds = TimeUnit.MICROSECONDS.toSeconds(timestampMicros);
      Invariant.check(
          nowSeconds >= clockSeconds && nowSeconds - clockSeconds <= MAX_CLOCK_LEAD_SECONDS,
          "values expire by the clock of the coordinator, or by a clock a little ahead",
          nowSeconds,
          clockSeconds);
      Transaction.Evaluation first = transaction.evaluate(fragments, timestampMicros, nowSeconds);
      if (!(first instanceof Evaluated result)) {
        return first;
      }
      List<ChangeTimestamp.Change> changes = new ArrayList<>(members.size());
      long bytes = 0;
      for (Member each : members) {
        byte[] mutation = result.mutations().get(each.index());
        bytes += mutation.length;
        int limit = Math.min(Transaction.MAX_PARTITION_BYTES, maxListBytes() / 2);
        if (mutation.length > limit || bytes > Transaction.MAX_BYTES) {
          return new Transaction.Refused(
              RequestFailure.invalid(
                  ("The changes of a transaction may have %d bytes, and %d bytes in one"
                          + " partition. This one has more: split it")
                      .formatted(Transaction.MAX_BYTES, limit)));
        }
        byte[] rows = fragments.get(each.index());
        changes.add(new ChangeTimestamp.Change(each.part().table(), rows, mutation));
      }
      ChangeTimestamp needed = ChangeTimestamp.of(changes, timestampMicros);
      if (needed.refusal() != null) {
        return new Transaction.Refused(needed.refusal());
      } else if (needed.micros() == timestampMicros) {
        return first;
      }
      timestampMicros = needed.micros();
      return transaction.evaluate(fragments, timestampMicros, nowSeconds);
    }

    /** Makes sure that all locks were held together, and that majorities have their rows. */
    private void validate(List<StepReply.Locked> grants, Runnable then) {
      trace.add("nothing changes: validating the locks and the rows");
      commit.decide(
          index -> new Step.Validate(attempt, grants.get(index).ticket(), nowSeconds),
          (isValid, votes) -> {
            if (isValid) {
              then.run();
            } else {
              retry();
            }
          });
    }

    private void stage(List<StepReply.Locked> grants, Evaluated result, Outcome outcome) {
      long lockedBytes = grants.stream().mapToLong(grant -> grant.fragment().length).sum();
      long changedBytes = result.mutations().stream().mapToLong(each -> each.length).sum();
      StepReply lack = commit.hold(lockedBytes, changedBytes + outcome.result().length);
      if (lack != null) {
        interrupted(lack);
        return;
      }
      trace.add("storing the changes as intents (Paxos)");
      hasStaged = true;
      StatementOutcome kept = StatementOutcome.recorded(id, outcome.applied(), outcome.result());
      commit.decide(
          index -> {
            Member member = members.get(index);
            Intent intent =
                new Intent(
                    attempt,
                    timestampMicros,
                    false,
                    claim(index),
                    result.mutations().get(member.index()),
                    homes.containsValue(member.participant()) ? kept : null);
            return new Step.Stage(intent, grants.get(index).ticket(), nowSeconds);
          },
          (commits, votes) -> {
            if (commits) {
              trace.add("each partition has its intent: the transaction is committed");
              publish(result, votes, outcome);
            } else {
              retry();
            }
          });
    }

    /**
     * Answers when ordinary reads see the changes, as the consistency level demands. Normally they
     * wait for the intents. At levels such as ALL they do not, so the committed changes are written
     * as by a client. These writes wait for a commit record, because a restore needs that record to
     * complete the transaction.
     */
    private void publish(Evaluated result, @Nullable StepReply[] votes, Outcome outcome) {
      Callback<Done, RequestFailure> written =
          Callback.of(
              done -> {
                if (--unpublished == 0) {
                  report(outcome);
                }
              },
              failure -> fail(failure.ofOnePart(WriteType.CAS)));
      List<Runnable> writes = new ArrayList<>();
      for (int i = 0; i < members.size(); i++) {
        byte[] mutation = result.mutations().get(members.get(i).index());
        if (mutation.length == 0 || context.level() == ConsistencyLevel.ANY) {
          continue;
        }
        RequestQuorum quorum = quorum(metadata, members.get(i), context.level());
        if (!quorum.isFoundAt(confirming(quorum, votes[i]), serial != ConsistencyLevel.SERIAL)) {
          writes.add(() ->
              new WriteCoordination(
                      replicas, Mutation.of(mutation), quorum, WriteType.CAS, context, written)
                  .start());
        }
      }
      unpublished = writes.size();
      if (writes.isEmpty()) {
        report(outcome);
      } else {
        commit.whenRecorded(
            () -> writes.stream().takeWhile(any -> !isAnswered).forEach(Runnable::run));
      }
    }

    private void report(Outcome outcome) {
      Invariant.check(commit.isCommitted(), "a client gets only the result of a committed attempt");
      succeed(outcome);
    }

    private static List<NodeInfo> confirming(RequestQuorum quorum, @Nullable StepReply reply) {
      List<UUID> hosts = reply instanceof StepReply.Vote vote ? vote.confirmedBy() : List.of();
      return quorum.targets().stream().filter(each -> hosts.contains(each.hostId())).toList();
    }
  }
}
