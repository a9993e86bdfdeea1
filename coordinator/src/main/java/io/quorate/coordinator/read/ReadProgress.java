package io.quorate.coordinator.read;

import io.quorate.coordinator.internode.ReplicaRefusal;
import io.quorate.coordinator.quorum.RequestQuorum;
import io.quorate.coordinator.request.RequestFailure;
import io.quorate.environment.Invariant;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.schema.TableMetadata;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The rules of all reads: which replicas are asked, when their answers are merged and repaired, and
 * when the read ends. A read by key has one such state machine. A scan or a lookup has one for each
 * range of tokens. It does no I/O, reads no clock, and sees no rows: its {@link Steps} do that.
 *
 * <p>A read has two phases (Attiya, Bar-Noy and Dolev, JACM 1995). First a quorum answers, and the
 * answers are merged into the <em>result</em>. Then replicas are repaired until a quorum has the
 * result. The two quorums may differ. In both phases, a spare replica replaces one that refuses or
 * is late. The answer of a late replica still counts.
 *
 * <p>Example at QUORUM. C has missed {@code x = 2}, and its disk hangs:
 *
 * <pre>
 *   event              steps                           A            B            C
 *   the read begins    ask A and C                     ASKED        SPARE        ASKED
 *   A answers x = 2                                    ANSWERED     SPARE        ASKED
 *   C answers x = 1    merge: x = 2. Repair C          HAS_RESULT   SPARE        REPAIRING
 *   overdue            ask B                           HAS_RESULT   ASKED        LATE
 *   B answers x = 2    B needs no repair. Succeed      HAS_RESULT   HAS_RESULT   LATE
 * </pre>
 *
 * <p>A read merges once. If B answers {@code x = 3}, that write was not on a quorum when the read
 * began, and {@code x = 2} is still right. So no repair can belong to an outdated merge.
 *
 * <p>Invariant: <b>a read that repairs returns only rows that a quorum has.</b> Otherwise a later
 * read could ask the other replicas, and return an older value. {@link RequestQuorum} says which
 * replicas are a quorum, also while ownership changes or a client has a causal context.
 *
 * <p>Owned by the shard of its read.
 */
final class ReadProgress {
  /** The work of a read. A step may report events before it returns. */
  interface Steps {
    /** Sends the read to a replica. The events {@link #answered} or {@link #refused} follow. */
    void ask(NodeInfo replica);

    /** Returns whether an answer has more than a digest. Errors tell the client so. */
    boolean hasRows();

    /** Computes the result from the answers. Returns false if it has to {@link #askAgain}. */
    boolean merge();

    /**
     * Sends a replica the part of the result that its answer lacks. The events {@link #repaired} or
     * {@link #refused} follow. Returns false if there is nothing to send.
     */
    boolean repair(NodeInfo replica);

    /** Ends the read with the result. */
    void succeed();

    /** Ends the read, because too many replicas have refused. */
    void fail(RequestFailure failure);
  }

  /** The state of one replica. */
  private enum State {
    SPARE,
    ASKED,
    ANSWERED,
    REPAIRING,
    /** Was ASKED or REPAIRING for too long. */
    LATE,
    HAS_RESULT,
    REFUSED
  }

  private static final Set<State> SPARE = EnumSet.of(State.SPARE);
  private static final Set<State> ANSWERED = EnumSet.of(State.ANSWERED);
  private static final Set<State> HAS_RESULT = EnumSet.of(State.HAS_RESULT);
  private static final EnumSet<State> REFUSED = EnumSet.of(State.REFUSED);
  private static final Set<State> AWAITED = EnumSet.of(State.ASKED, State.REPAIRING);
  private static final Set<State> RELIED_ON =
      EnumSet.of(State.ASKED, State.ANSWERED, State.REPAIRING, State.HAS_RESULT);

  private final TableMetadata table;
  private final RequestQuorum quorum;
  private final List<NodeInfo> replicas;
  private final State[] states;
  private final Steps steps;

  /** The list that {@link #select} fills, so that an event allocates nothing. */
  private final List<NodeInfo> selected;

  /** The refusal that gives most hope for another attempt; null if there was none. */
  private @Nullable ReplicaRefusal refusal;

  private Predicate<NodeInfo> isDoubtful = _ -> false;
  private boolean isMerged;
  private boolean isAdvancing;
  private boolean isEnded;

  /**
   * @param replicas the live replicas, in the order in which they are asked
   */
  ReadProgress(TableMetadata table, RequestQuorum quorum, List<NodeInfo> replicas, Steps steps) {
    this.table = table;
    this.quorum = quorum;
    this.replicas = replicas;
    this.steps = steps;
    this.states = new State[replicas.size()];
    this.selected = new ArrayList<>(replicas.size());
    Arrays.fill(states, State.SPARE);
  }

  /** Lets some replicas count as late as soon as they are asked. */
  ReadProgress distrusting(Predicate<NodeInfo> doubtful) {
    isDoubtful = doubtful;
    return this;
  }

  /** Takes all steps that are due. Called at the start, and after events. */
  void advance() {
    if (!isAdvancing) {
      isAdvancing = true;
      while (isAdvancing) {
        isAdvancing = !isEnded && step();
      }
    }
  }

  /** Takes one step. Returns false if the read has to wait. */
  private boolean step() {
    List<NodeInfo> answered = select(ANSWERED);
    if (!isMerged && quorum.isReachedBy(answered)) {
      quorum.noteSources(answered);
      isMerged = steps.merge();
    } else if (isMerged && !answered.isEmpty()) {
      repair(answered.getFirst());
    } else if (isMerged && quorum.isReachedBy(select(HAS_RESULT))) {
      succeed();
    } else if (refusal != null && !quorum.isReachedBy(select(EnumSet.complementOf(REFUSED)))) {
      end();
      steps.fail(failure(refusal));
    } else {
      return askSpare();
    }
    return true;
  }

  private boolean askSpare() {
    List<NodeInfo> reliedOn = select(RELIED_ON);
    for (int i = 0; i < states.length; i++) {
      if (states[i] == State.SPARE && quorum.wants(reliedOn, replicas.get(i))) {
        states[i] = isDoubtful.test(replicas.get(i)) ? State.LATE : State.ASKED;
        steps.ask(replicas.get(i));
        return true;
      }
    }
    return false;
  }

  private void repair(NodeInfo replica) {
    move(replica, State.ANSWERED, State.REPAIRING);
    if (!steps.repair(replica)) {
      repaired(replica);
    }
  }

  private void succeed() {
    List<NodeInfo> holders = select(HAS_RESULT);
    Invariant.check(quorum.isReachedBy(holders), "a read returns only rows that a quorum has");
    quorum.noteHolders(holders);
    end();
    steps.succeed();
  }

  // ---- events

  void answered(NodeInfo replica) {
    move(replica, State.ASKED, State.ANSWERED);
  }

  /** Discards an answer that cannot be merged, such as a digest, and repeats the step "ask". */
  void askAgain(NodeInfo replica) {
    move(replica, State.ANSWERED, State.ASKED);
    steps.ask(replica);
  }

  void repaired(NodeInfo replica) {
    move(replica, State.REPAIRING, State.HAS_RESULT);
  }

  /** Records that a replica has refused the read or its repair. */
  void refused(NodeInfo replica, ReplicaRefusal why) {
    states[indexOf(replica)] = State.REFUSED;
    refusal = why.orMoreHopeful(refusal);
  }

  /** Stops relying on the {@link #awaited} replicas. */
  void overdue() {
    for (int i = 0; i < states.length; i++) {
      states[i] = AWAITED.contains(states[i]) ? State.LATE : states[i];
    }
  }

  /** Takes no further step. */
  void end() {
    isEnded = true;
  }

  private void move(NodeInfo replica, State from, State to) {
    int index = indexOf(replica);
    Invariant.check(
        states[index] == from || states[index] == State.LATE,
        "a replica answers each request once");
    states[index] = to;
  }

  private int indexOf(NodeInfo replica) {
    int index = 0;
    while (!replicas.get(index).hostId().equals(replica.hostId())) {
      index++;
    }
    return index;
  }

  // ---- questions. A list is valid until the next call

  boolean isEnded() {
    return isEnded;
  }

  /** Returns the replicas for which the read waits, and which are not late yet. */
  List<NodeInfo> awaited() {
    return isEnded ? List.of() : select(AWAITED);
  }

  List<NodeInfo> spare() {
    return isEnded ? List.of() : select(SPARE);
  }

  private List<NodeInfo> select(Set<State> wanted) {
    selected.clear();
    for (int i = 0; i < states.length; i++) {
      if (wanted.contains(states[i])) {
        selected.add(replicas.get(i));
      }
    }
    return selected;
  }

  // ---- errors

  /** Returns the error of a read that ends because of a refusal, or at its deadline. */
  RequestFailure failure(ReplicaRefusal cause) {
    int refusals = select(REFUSED).size();
    return cause.asReadFailure(
        table, quorum.level(), received(), quorum.required(), refusals, steps.hasRows());
  }

  /** If enough replicas have answered but a repair is missing, Cassandra reports one too few. */
  private int received() {
    return isMerged ? quorum.required() - 1 : select(ANSWERED).size();
  }
}
