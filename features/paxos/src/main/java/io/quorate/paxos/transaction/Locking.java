package io.quorate.paxos.transaction;

import io.quorate.paxos.lock.Step;
import io.quorate.paxos.lock.StepReply;
import io.quorate.paxos.lock.StepReply.State;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Takes the locks of one attempt. Asks all partitions at once, so that it needs one round trip if
 * there is no conflict. It waits for a lock only while it holds none of a later partition, so there
 * is no deadlock.
 *
 * <p>Example: of the partitions A, B and C, B is busy. The attempt keeps A, releases C, and waits
 * at B. Then it asks C again.
 *
 * <p>Owned by the shard of the transaction.
 */
final class Locking {

  /** Creates the steps, and receives the end. One of the last two methods is called, once. */
  interface Listener {
    Step.Lock step(int index, int number, boolean mayWait);

    void locked(List<StepReply.Locked> grants);

    /**
     * No lock is held any more.
     *
     * @param reply the answer of a proposer that makes further locks useless
     */
    void interrupted(StepReply reply);
  }

  private final AtomicCommit attempt;
  private final List<ProposerLink> links;
  private final Listener listener;
  private final StepReply.@Nullable Locked[] grants;

  /** Counts the rounds. */
  private int number;

  /** The first partition that has answered BUSY in this round; negative if none has. */
  private int busy;

  /** The requests of this round that have no answer yet. */
  private int unanswered;

  /** True if a lock of this round has found no memory. The round then awaits all answers. */
  private boolean lacksMemory;

  /** The locks of the attempt may have taken each other's memory, so it asks for one at a time. */
  private boolean isOneAtATime;

  Locking(AtomicCommit attempt, Listener listener) {
    this.attempt = attempt;
    this.links = attempt.links();
    this.listener = listener;
    this.grants = new StepReply.Locked[links.size()];
  }

  void start() {
    ask(0, links.size(), false);
  }

  /** Asks the partitions in a range of indexes at once. All partitions before are locked. */
  private void ask(int first, int end, boolean mayWait) {
    if (first == end) {
      listener.locked(Arrays.stream(grants).map(Objects::requireNonNull).toList());
      return;
    }
    number++;
    busy = -1;
    unanswered = end - first;
    for (int i = first; i < end; i++) {
      int index = i;
      links.get(i).call(listener.step(i, number, mayWait), reply -> answered(index, end, reply));
    }
  }

  private void answered(int index, int end, StepReply reply) {
    if (reply instanceof StepReply.Locked grant) {
      grants[index] = grant;
    }
    unanswered--;
    StepReply obstacle = reply.is(State.BUSY) || grants[index] != null ? lackOfRoom() : reply;
    lacksMemory |= !isOneAtATime && obstacle != null && obstacle.is(State.NO_MEMORY);
    if (lacksMemory && (obstacle == null || obstacle.is(State.NO_MEMORY))) {
      if (unanswered == 0) {
        lacksMemory = false;
        isOneAtATime = true;
        releaseFrom(0);
        ask(0, 1, true);
      }
      return;
    }
    if (obstacle != null) {
      releaseFrom(0);
      listener.interrupted(obstacle);
      return;
    }
    if (reply.is(State.BUSY) && (busy < 0 || index < busy)) {
      busy = index;
    }
    int open = Arrays.asList(grants).indexOf(null);
    if (open < 0 || open == end) {
      int next = isOneAtATime ? Math.min(end + 1, links.size()) : links.size();
      ask(end, next, next == end + 1); // a single request has no later locks
    } else if (open == busy) { // the answers of later partitions do not matter
      releaseFrom(busy);
      ask(busy, busy + 1, true);
    }
  }

  /** Returns the reason why the rows cannot be kept; null if they can. */
  private @Nullable StepReply lackOfRoom() {
    long bytes = 0;
    for (StepReply.Locked grant : grants) {
      bytes += grant == null ? 0 : grant.fragment().length;
    }
    return attempt.hold(bytes, 0);
  }

  /** Gives up the locks and the requests of the partitions from an index on. */
  void releaseFrom(int first) {
    for (int i = first; i < links.size(); i++) {
      links.get(i).release(number);
      grants[i] = null;
    }
  }
}
