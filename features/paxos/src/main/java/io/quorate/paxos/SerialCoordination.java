package io.quorate.paxos;

import io.quorate.coordinator.internode.Internode;
import io.quorate.coordinator.internode.ReplicaRefusal;
import io.quorate.coordinator.internode.TimeoutWheel;
import io.quorate.coordinator.internode.Verb;
import io.quorate.coordinator.quorum.CoordinationTrace;
import io.quorate.coordinator.quorum.ReplicaOrder;
import io.quorate.coordinator.quorum.Replicas;
import io.quorate.coordinator.quorum.RequestQuorum;
import io.quorate.coordinator.request.RequestContext;
import io.quorate.coordinator.request.RequestFailure;
import io.quorate.coordinator.request.SerialStatement;
import io.quorate.coordinator.request.SerialStatement.Outcome;
import io.quorate.environment.Callback;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.paxos.PaxosRequest.Partition;
import io.quorate.paxos.lock.Hop;
import io.quorate.paxos.lock.LockTable;
import io.quorate.paxos.lock.Step;
import io.quorate.paxos.lock.StepReply;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.ErrorDetails;
import io.quorate.protocol.Murmur3;
import io.quorate.protocol.WriteType;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * One conditional update or SERIAL read. Sends it to the proposer of its partition: the first one
 * of {@link ReplicaOrder#ofProposers}, or the {@link Rivalry rival} that this one names. If that
 * does not answer, sends it to the next one, with the same identifier, so that the statement is
 * applied once at most.
 *
 * <p>A statement that waits for transactions stays with its proposer, as long as that confirms the
 * wait. Another proposer would end all locks of the partition, and the order of its queue.
 *
 * <p>An answer "not applied" counts only if it comes from the node that was asked last. An earlier
 * one has decided without knowing that the statement was sent again, and the next one may still
 * apply it.
 *
 * <p>Owned by the calling shard.
 */
final class SerialCoordination extends TimeoutWheel.Entry {
  private static final long PAUSE_NANOS = 10_000_000;

  /** A proposer gets half of the time that is left, but at least this many rounds. */
  private static final int TIMEOUT_ROUNDS = 6;

  /** A proposer gives up in this last part of the time. Another one would only preempt it. */
  private static final int LAST_FRACTION = 16;

  private final Replicas replicas;
  private final CoordinationTrace trace;

  private final SerialService service;
  private final UUID id;
  private final boolean isRepeatable;
  private final SerialStatement statement;
  private final long token;
  private final ConsistencyLevel serial;
  private final ConsistencyLevel commit;
  private final long beganNanos;
  private final long deadlineNanos;
  private final Callback<Outcome, RequestFailure> answer;
  private int attempts;

  /** The number of candidates that were asked. The other attempts have followed a redirection. */
  private int tried;

  /** True if an earlier attempt may have decided the statement, or may still do so. */
  private boolean mayHaveEffect;

  private boolean answered;

  /** The proposer that has the statement; null if it has failed, or has yet to confirm a wait. */
  private @Nullable NodeInfo awaited;

  /** The last reason that a proposer has given for a timeout; null if there is none. */
  private @Nullable String reason;

  /** The timeout of the proposer that has had most answers; null if none has had any. */
  private ErrorDetails.@Nullable WriteTimeout furthest;

  /**
   * @param id identifies the statement
   * @param isRepeatable whether the client may send it again, so that its outcome must be recorded
   * @param serial SERIAL or LOCAL_SERIAL
   * @param context has the level at which an update must be applied before the answer
   */
  SerialCoordination(
      Replicas replicas,
      SerialService service,
      UUID id,
      boolean isRepeatable,
      SerialStatement statement,
      ConsistencyLevel serial,
      RequestContext context,
      Callback<Outcome, RequestFailure> answer) {
    this.replicas = replicas;

    this.service = service;
    this.beganNanos = replicas.nowNanos();
    this.id = id;
    this.isRepeatable = isRepeatable;
    this.statement = statement;
    this.token = Murmur3.token(statement.key());
    this.serial = serial;
    this.commit = context.level();
    this.deadlineNanos = context.deadlineNanos();
    this.trace = CoordinationTrace.of(context);
    this.answer = answer;
  }

  void start() {
    RequestQuorum quorum = quorum(serial);
    replicas
        .unavailable(quorum)
        .or(() -> commit == serial ? Optional.empty() : replicas.unavailable(quorum(commit)))
        .ifPresentOrElse(answer::failed, () -> send(quorum));
  }

  private RequestQuorum quorum(ConsistencyLevel level) {
    ClusterMetadata metadata = replicas.ring().metadata();
    // The replicas of a dropped keyspace still tell whether an earlier attempt was decided.
    TableMetadata table =
        Objects.requireNonNullElse(metadata.table(statement.table().id()), statement.table());
    return replicas.quorumOfWrite(metadata, table, token, level);
  }

  /** Asks the next candidate. */
  private void send(RequestQuorum quorum) {
    mayHaveEffect |= attempts > 0;
    List<NodeInfo> candidates = ReplicaOrder.ofProposers(replicas, quorum);
    Hop hop = attempts == 0 ? Hop.FIRST : Hop.LAST;
    send(quorum, candidates.isEmpty() ? null : candidates.get(tried++ % candidates.size()), hop);
  }

  private void send(RequestQuorum quorum, @Nullable NodeInfo next, Hop hop) {
    if (next == null || deadlineNanos - replicas.nowNanos() <= 0) {
      fail(reason == null ? timeout(quorum) : timeout(quorum).withMessage(reason));
      return;
    }
    Attempt waiting = new Attempt(++attempts, hop);
    await(quorum, next);
    boolean isRepetition = isRepeatable || attempts > 1;
    trace.add("asking %s to propose the statement (Paxos)", next);
    if (replicas.isLocal(next)) {
      Proposer proposer = service.proposer();
      proposer.submit(
          token,
          new Submission(
                  id,
                  isRepetition,
                  statement,
                  serial,
                  commit,
                  replicas.localDatacenter(),
                  deadlineNanos,
                  proposer.caller(),
                  waiting)
              .arrivingBy(hop, waiting::redirected));
      return;
    }
    replicas
        .internode()
        .ask(
            next.address(),
            Verb.SERIAL_STATEMENT,
            out -> SerialCodec.writeRequest(out, id, isRepetition, hop, statement, serial, commit),
            quorum.epoch(),
            deadlineNanos,
            Internode.pending(
                    SerialCodec::readReply,
                    Callback.of(
                        reply -> reply.tell(waiting, waiting::redirected), waiting::refused))
                .about(statement.table().id()));
  }

  /** Half of the time is left for another proposer, unless that would only disturb a slow one. */
  private void await(RequestQuorum quorum, NodeInfo next) {
    awaited = next;
    long left = deadlineNanos - replicas.nowNanos();
    wakeAfter(Math.max(left / 2, TIMEOUT_ROUNDS * replicas.roundNanos(quorum)));
  }

  private void wakeAfter(long nanos) {
    long now = replicas.nowNanos();
    replicas.internode().timeouts().enter(this, now + Math.min(nanos, deadlineNanos - now));
  }

  private RequestFailure timeout(RequestQuorum quorum) {
    return furthest == null
        ? RequestFailure.writeTimeout(serial, 0, quorum.required(), WriteType.CAS)
        : RequestFailure.writeTimeout(
            furthest.consistency(), furthest.received(), furthest.required(), WriteType.CAS);
  }

  @Override
  public void timedOut() {
    if (answered) {
      return;
    }
    long left = deadlineNanos - replicas.nowNanos();
    if (left > 0 && left < (deadlineNanos - beganNanos) / LAST_FRACTION) {
      wakeAfter(left);
    } else if (left > 0 && awaited != null && mayWaitForLocks(awaited)) {
      confirmWait(quorum(serial), awaited);
    } else {
      send(quorum(serial));
    }
  }

  private boolean mayWaitForLocks(NodeInfo at) {
    return replicas.ring().metadata().transactions().tables().contains(statement.table().id())
        && replicas.isAlive(at)
        && !replicas.internode().peers().isSick(at);
  }

  /** Asks a proposer whether the statement waits there. Without a quick yes, it is passed over. */
  private void confirmWait(RequestQuorum quorum, NodeInfo at) {
    int attempt = attempts;
    awaited = null;
    wakeAfter(Replicas.MIN_OVERDUE_NANOS + 2 * replicas.internode().peers().roundTripNanos(at));
    String scope = serial == ConsistencyLevel.LOCAL_SERIAL ? replicas.localDatacenter() : "";
    service
        .steps()
        .send(
            at,
            new Partition(statement.table().id(), token, statement.key(), scope),
            new Step.Renew(id),
            new LockTable.Sender(Hop.LAST, LockTable.LEASE_NANOS),
            quorum.epoch(),
            deadlineNanos,
            Callback.of(
                reply -> {
                  if (!answered && attempt == attempts && reply.is(StepReply.State.WAITING)) {
                    await(quorum, at);
                  }
                },
                refusal -> {}));
  }

  private void fail(RequestFailure failure) {
    if (!answered) {
      answered = true;
      leaveWheel();
      answer.failed(failure);
    }
  }

  /** The answer of one proposer. */
  private final class Attempt implements Callback<Outcome, RequestFailure> {
    private final int number;

    private final Hop hop;

    Attempt(int number, Hop hop) {
      this.number = number;
      this.hop = hop;
    }

    void redirected(Submission.Redirect redirect) {
      if (!answered && number == attempts) {
        mayHaveEffect |= redirect.wasProposed();
        RequestQuorum quorum = quorum(serial);
        send(quorum, ReplicaOrder.proposer(replicas, quorum, redirect.proposer()), hop.next());
      }
    }

    @Override
    public void succeeded(Outcome outcome) {
      if (!answered && (outcome.applied() || number == attempts)) {
        answered = true;
        leaveWheel();
        answer.succeeded(outcome);
      }
    }

    @Override
    public void failed(RequestFailure failure) {
      if (failure.details() instanceof ErrorDetails.WriteTimeout late
          && late.received() > (furthest == null ? 0 : furthest.received())) {
        furthest = late;
      }
      if (failure.isExplained() && !failure.hasNoEffect()) {
        reason = failure.message();
      }
      if (number != attempts) {
        return;
      }
      // Another proposer may still have decided the statement, if it was sent again.
      boolean isFinal = (!mayHaveEffect || isTooLate(failure)) && failure.hasNoEffect();
      if (isFinal) {
        fail(failure);
      } else {
        tryAgain();
      }
    }

    /** Only a table that is still stored can tell that no earlier attempt was decided. */
    private boolean isTooLate(RequestFailure failure) {
      return failure.isRetired()
          && replicas.ring().metadata().table(statement.table().id()) != null;
    }

    void refused(ReplicaRefusal refusal) {
      if (!refusal.isTimeout()) { // the coordination has the same deadline
        tryAgain();
      }
    }

    /** Asks the next replica, after a pause in which this node may get newer metadata. */
    private void tryAgain() {
      if (!answered && number == attempts) {
        awaited = null;
        wakeAfter(PAUSE_NANOS);
      }
    }
  }
}
