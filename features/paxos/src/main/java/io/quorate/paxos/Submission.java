package io.quorate.paxos;

import io.quorate.coordinator.internode.TimeoutWheel;
import io.quorate.coordinator.request.RequestFailure;
import io.quorate.coordinator.request.SerialStatement;
import io.quorate.coordinator.request.SerialStatement.Outcome;
import io.quorate.environment.Callback;
import io.quorate.environment.Shard;
import io.quorate.paxos.lock.Claim;
import io.quorate.paxos.lock.Hop;
import io.quorate.paxos.lock.LockTable;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.WriteType;
import io.quorate.sstable.row.ReadResult;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A conditional update or SERIAL read that waits at its proposer for its outcome.
 *
 * <p>Owned by the shard of the partition; the answer arrives on the shard that has submitted it.
 */
final class Submission extends TimeoutWheel.Entry implements LockTable.Claimant {
  /** Marks the decision that a statement has come too late for its table. */
  static final Outcome RETIRED = new Outcome(false, new ReadResult(new byte[0], 0, null));

  final UUID id;
  final SerialStatement statement;

  /** The level at which an update must be applied before the answer. */
  final ConsistencyLevel commit;

  /** The data centre of the coordinator, which is the local one for {@link #commit}. */
  final String datacenter;

  final long deadlineNanos;

  /**
   * True if the statement may have been decided already, here or at another proposer, or may be
   * sent again later. Then its outcome is recorded also if it is not applied.
   */
  boolean isRepetition;

  /** True once its rows were read again after a repair, because they were too large. */
  boolean wasReread;

  /** The decision; null until there is one. */
  @Nullable Outcome outcome;

  /** Describes a timeout at the present step: the replicas that are needed and have answered. */
  Supplier<RequestFailure> onTimeout;

  /** True once it was part of a proposal here. */
  boolean wasProposed;

  /** True once a {@link QuietRead} was tried for it. */
  boolean wasPeeked;

  Hop hop = Hop.LAST;

  /** Null if the hop is the last one. */
  private @Nullable Consumer<Redirect> redirect;

  /**
   * The answer of a proposer that leaves a statement to another one.
   *
   * @param proposer its host ID. If it is no replica, the coordinator chooses one
   * @param wasProposed true if the statement may be decided all the same
   */
  record Redirect(UUID proposer, boolean wasProposed) {}

  /** Its place among the statements and locks of its partition. */
  long arrival;

  /** Null until a transaction may be in its way. */
  private @Nullable Claim claim;

  final ConsistencyLevel serial;
  private final Shard caller;
  private final Callback<Outcome, RequestFailure> answer;
  private boolean isAnswered;

  /**
   * @param id identifies the statement; the same when it is sent again
   * @param serial SERIAL or LOCAL_SERIAL
   */
  Submission(
      UUID id,
      boolean isRepetition,
      SerialStatement statement,
      ConsistencyLevel serial,
      ConsistencyLevel commit,
      String datacenter,
      long deadlineNanos,
      Shard caller,
      Callback<Outcome, RequestFailure> answer) {
    this.id = id;
    this.isRepetition = isRepetition;
    this.statement = statement;
    this.serial = serial;
    this.onTimeout = () -> RequestFailure.writeTimeout(serial, 0, 1, WriteType.CAS);
    this.commit = commit;
    this.datacenter = datacenter;
    this.deadlineNanos = deadlineNanos;
    this.caller = caller;
    this.answer = answer;
  }

  /** Permits the proposer to send this statement on, unless the hop is the last one. */
  Submission arrivingBy(Hop way, Consumer<Redirect> receiver) {
    hop = way;
    redirect = way == Hop.LAST ? null : receiver;
    return this;
  }

  /** Sends the statement on to another proposer. Returns false if it has to be decided here. */
  boolean redirect(UUID proposer) {
    Consumer<Redirect> receiver = redirect;
    if (receiver != null && !isAnswered) {
      end();
      Redirect reply = new Redirect(proposer, wasProposed);
      caller.execute(() -> receiver.accept(reply));
    }
    return receiver != null;
  }

  boolean isAnswered() {
    return isAnswered;
  }

  @Override
  public UUID request() {
    return id;
  }

  @Override
  public long arrival() {
    return arrival;
  }

  @Override
  public Claim claim() {
    if (claim == null) {
      claim = Claim.of(statement.table(), statement.rows(0), !isRead());
    }
    return claim;
  }

  boolean isRead() {
    return statement instanceof SerialRead;
  }

  /** Answers with the outcome that was decided. Does nothing if the client has an answer. */
  @SuppressWarnings("ReferenceEquality") // the mark equals a real outcome
  void succeed() {
    if (outcome != null && !isAnswered) {
      if (outcome == RETIRED) {
        end().failed(RequestFailure.RETIRED);
      } else {
        end().succeeded(outcome);
      }
    }
  }

  /** Returns the failure of a statement whose outcome is not known. */
  RequestFailure timeout() {
    return onTimeout.get();
  }

  @Override
  public void timedOut() {
    fail(timeout());
  }

  void fail(RequestFailure failure) {
    if (!isAnswered) {
      end().failed(failure);
    }
  }

  private Callback<Outcome, RequestFailure> end() {
    isAnswered = true;
    leaveWheel();
    return caller.isCurrent() ? answer : answer.on(caller);
  }
}
