package io.quorate.coordinator.paxos;

import io.quorate.coordinator.internode.ReplicaRefusal;
import io.quorate.coordinator.internode.TimeoutWheel;
import io.quorate.coordinator.internode.Verb;
import io.quorate.coordinator.quorum.CoordinationTrace;
import io.quorate.coordinator.quorum.Replicas;
import io.quorate.coordinator.quorum.RequestQuorum;
import io.quorate.coordinator.request.RequestContext;
import io.quorate.coordinator.request.RequestFailure;
import io.quorate.coordinator.request.SerialStatement;
import io.quorate.coordinator.request.SerialStatement.Outcome;
import io.quorate.environment.Answer;
import io.quorate.metadata.NodeInfo;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.ErrorDetails;
import io.quorate.protocol.WriteType;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * One conditional update or SERIAL read. Sends it to the proposer of its partition: the first live
 * replica. If that does not answer, sends it to the next one, with the same identifier, so that the
 * statement is applied once at most.
 *
 * <p>An answer "not applied" counts only if it comes from the node that was asked last. An earlier
 * one has decided without knowing that the statement was sent again, and the next one may still
 * apply it.
 *
 * <p>Owned by the calling shard.
 */
final class SerialCoordination extends TimeoutWheel.Entry {
  private static final long PAUSE_NANOS = 10_000_000;

  private final Replicas replicas;
  private final CoordinationTrace trace;

  private final Proposer proposer;
  private final UUID id;
  private final boolean isRepeatable;
  private final SerialStatement statement;
  private final long token;
  private final ConsistencyLevel serial;
  private final ConsistencyLevel commit;
  private final long deadlineNanos;
  private final Answer<Outcome, RequestFailure> answer;
  private int attempts;
  private boolean answered;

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
      Proposer proposer,
      UUID id,
      boolean isRepeatable,
      SerialStatement statement,
      long token,
      ConsistencyLevel serial,
      RequestContext context,
      Answer<Outcome, RequestFailure> answer) {
    this.replicas = replicas;

    this.proposer = proposer;
    this.id = id;
    this.isRepeatable = isRepeatable;
    this.statement = statement;
    this.token = token;
    this.serial = serial;
    this.commit = context.level();
    this.deadlineNanos = context.deadlineNanos();
    this.trace = CoordinationTrace.of(context);
    this.answer = answer;
  }

  void start() {
    RequestQuorum quorum = quorum(serial);
    Optional<RequestFailure> unavailable =
        quorum
            .unavailable(replicas::isAlive)
            .or(() ->
                commit == serial
                    ? Optional.empty()
                    : quorum(commit).unavailable(replicas::isAlive));
    if (unavailable.isPresent()) {
      answer.failed(unavailable.get());
      return;
    }
    send(quorum);
  }

  private RequestQuorum quorum(ConsistencyLevel level) {
    return RequestQuorum.ofWrite(
        replicas.ring().metadata(),
        statement.table().keyspace(),
        token,
        level,
        replicas.localDatacenter());
  }

  private void send(RequestQuorum quorum) {
    List<NodeInfo> candidates =
        quorum.targets().stream()
            .filter(replica -> quorum.weight(replica) > 0 && replicas.canAnswer(replica, quorum))
            .toList();
    long left = deadlineNanos - replicas.nowNanos();
    if (candidates.isEmpty() || left <= 0) {
      fail(timeout(quorum));
      return;
    }
    int attempt = ++attempts;
    // Half of the time that is left, so that there is time to ask another one.
    replicas.internode().timeouts().enter(this, deadlineNanos - left / 2);
    NodeInfo next = candidates.get((attempt - 1) % candidates.size());
    Attempt waiting = new Attempt(attempt);
    boolean isRepetition = isRepeatable || attempt > 1;
    trace.asksProposer(next);
    if (replicas.isLocal(next)) {
      proposer.submit(
          id,
          isRepetition,
          statement,
          token,
          serial,
          commit,
          replicas.localDatacenter(),
          deadlineNanos,
          waiting);
      return;
    }
    replicas
        .internode()
        .ask(
            next.internode(),
            Verb.SERIAL_STATEMENT,
            out -> SerialCodec.writeRequest(out, id, isRepetition, statement, serial, commit),
            quorum.epoch(),
            deadlineNanos,
            SerialCodec::readReply,
            Answer.of(reply -> reply.tell(waiting), waiting::refused));
  }

  private RequestFailure timeout(RequestQuorum quorum) {
    return furthest == null
        ? RequestFailure.writeTimeout(serial, 0, quorum.required(), WriteType.CAS)
        : RequestFailure.writeTimeout(
            furthest.consistency(), furthest.received(), furthest.required(), WriteType.CAS);
  }

  @Override
  public void timedOut() {
    if (!answered) {
      send(quorum(serial));
    }
  }

  private void fail(RequestFailure failure) {
    if (!answered) {
      answered = true;
      leaveWheel();
      answer.failed(failure);
    }
  }

  /** The answer of one proposer. */
  private final class Attempt implements Answer<Outcome, RequestFailure> {
    private final int number;

    Attempt(int number) {
      this.number = number;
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
      if (number != attempts) {
        return;
      }
      // Another proposer may still have decided the statement, if it was sent again.
      boolean isFinal = number == 1 && failure.hasNoEffect();
      if (isFinal) {
        fail(failure);
      } else {
        tryAgain();
      }
    }

    void refused(ReplicaRefusal refusal) {
      if (refusal.kind() != ReplicaRefusal.Kind.TIMEOUT) { // the coordination has the same deadline
        tryAgain();
      }
    }

    /** Asks the next replica, after a pause in which this node may get newer metadata. */
    private void tryAgain() {
      if (!answered && number == attempts) {
        replicas
            .internode()
            .timeouts()
            .enter(SerialCoordination.this, replicas.nowNanos() + PAUSE_NANOS);
      }
    }
  }
}
