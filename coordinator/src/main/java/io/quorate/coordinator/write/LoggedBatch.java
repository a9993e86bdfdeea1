package io.quorate.coordinator.write;

import io.quorate.coordinator.internode.Internode;
import io.quorate.coordinator.internode.ReplicaRefusal;
import io.quorate.coordinator.internode.TimeoutWheel;
import io.quorate.coordinator.internode.Verb;
import io.quorate.coordinator.quorum.Replicas;
import io.quorate.coordinator.request.RequestFailure;
import io.quorate.environment.Callback;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.WriteType;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * One logged batch at its coordinator. Example with the nodes A, B and C, of which A coordinates:
 *
 * <pre>
 *   A stores the batch in its own log, and asks B to store it too
 *   B refuses or is silent      A asks C
 *   two nodes have the batch    A sends the mutations to their replicas
 *   all have reached the level  A answers the client
 *   a quorum has each of them   the log entries are removed ({@link BatchProgress})
 * </pre>
 *
 * <p>If A fails on the way, B replays the batch ({@link BatchLog}).
 *
 * <p>Owned by the calling shard.
 */
final class LoggedBatch extends TimeoutWheel.Entry {
  /** The next node is asked too after this time, or after twice the time that it needs itself. */
  private static final long SILENCE_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

  private final BatchLog log;
  private final Replicas replicas;
  private final Internode internode;
  private final BatchEntry entry;
  private final long deadlineNanos;
  private final Callback<List<NodeInfo>, RequestFailure> answer;

  /** Nodes that can be asked for a copy, the best one first. */
  private final Deque<NodeInfo> candidates;

  private final List<NodeInfo> asked = new ArrayList<>();

  /** The number of nodes that must have the batch before it is sent. */
  private final int required;

  private boolean isLogging = true;
  private int stored;
  private int refused;

  /** The refusals for overload. After any other one, a node may have the entry and replay it. */
  private int overloaded;

  /**
   * @param candidates nodes that can store a copy; empty if the log of this node has to be enough
   * @param answer gets the nodes that were asked for a copy, when the batch is logged
   */
  LoggedBatch(
      BatchLog log,
      Replicas replicas,
      BatchEntry entry,
      List<NodeInfo> candidates,
      long deadlineNanos,
      Callback<List<NodeInfo>, RequestFailure> answer) {
    this.log = log;
    this.replicas = replicas;
    this.internode = replicas.internode();
    this.entry = entry;
    this.candidates = new ArrayDeque<>(candidates);
    this.required = candidates.isEmpty() ? 1 : 2;
    this.deadlineNanos = deadlineNanos;
    this.answer = answer;
  }

  void start() {
    log.store(entry, Callback.of(done -> stored(), this::refused));
    askAnother();
    waitForAnswers();
  }

  /** The same for an entry that this node has already. Its disk may be full now. */
  void startCopy() {
    stored = 1;
    askAnother();
    waitForAnswers();
  }

  /** Returns a view of the nodes that were asked for a copy. */
  List<NodeInfo> asked() {
    return Collections.unmodifiableList(asked);
  }

  private void waitForAnswers() {
    NodeInfo spare = candidates.peek();
    long next =
        spare == null
            ? deadlineNanos
            : replicas.nowNanos()
                + Math.max(SILENCE_NANOS, 2 * internode.peers().writeNanos(spare));
    internode.timeouts().enter(this, Math.min(next, deadlineNanos));
  }

  /** Asks one more node for a copy, if there is one. */
  private void askAnother() {
    NodeInfo node = candidates.poll();
    if (node != null) {
      asked.add(node);
      internode.ask(
          node.address(),
          Verb.BATCH_STORE,
          out -> entry.writeCopy(out, replicas.localHostId()),
          internode.epoch(),
          deadlineNanos,
          Internode.EMPTY,
          Callback.of(done -> stored(), this::refused));
    }
  }

  private void stored() {
    stored++;
    if (isLogging && stored == required) {
      isLogging = false;
      leaveWheel();
      if (replicas.nowNanos() >= deadlineNanos) {
        answer.failed(timeout()); // this node was paused: another one may be replaying the batch
      } else {
        answer.succeeded(asked());
      }
    }
  }

  private void refused(ReplicaRefusal refusal) {
    if (refusal.isTimeout()) {
      return; // the batch as a whole ends at the same deadline
    }
    String why = refusal.why();
    refused++;
    overloaded += refusal.isOverload() ? 1 : 0;
    if (!isLogging) {
      return;
    }
    if (!candidates.isEmpty()) {
      askAnother();
    } else if (1 + asked.size() - refused < required) {
      isLogging = false;
      leaveWheel();
      answer.failed(
          overloaded == 1 + asked.size()
              ? RequestFailure.overloaded("the batch could not be logged: " + why)
              : RequestFailure.writeFailure(
                  level(), stored, required, refused, WriteType.BATCH_LOG, why));
    }
  }

  private ConsistencyLevel level() {
    return required == 1 ? ConsistencyLevel.ONE : ConsistencyLevel.TWO;
  }

  private RequestFailure timeout() {
    return RequestFailure.writeTimeout(level(), stored, required, WriteType.BATCH_LOG);
  }

  @Override
  public void timedOut() {
    if (replicas.nowNanos() >= deadlineNanos) {
      isLogging = false;
      answer.failed(timeout());
    } else {
      askAnother();
      waitForAnswers();
    }
  }
}
