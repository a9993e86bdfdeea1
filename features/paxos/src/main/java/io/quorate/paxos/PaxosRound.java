package io.quorate.paxos;

import io.quorate.coordinator.internode.Internode;
import io.quorate.coordinator.internode.Internode.SharedRequest;
import io.quorate.coordinator.internode.ReplicaRefusal;
import io.quorate.coordinator.internode.TimeoutWheel;
import io.quorate.coordinator.internode.Verb;
import io.quorate.coordinator.quorum.Fanout;
import io.quorate.coordinator.quorum.Replicas;
import io.quorate.coordinator.quorum.RequestQuorum;
import io.quorate.coordinator.replica.WriteClass;
import io.quorate.environment.Callback;
import io.quorate.environment.Shard;
import io.quorate.environment.Timer;
import io.quorate.metadata.ring.NodeInfo;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One request of a proposer to all live replicas. It ends when enough of them have granted it, when
 * too many have refused, or when its last message counts as lost. A replica that lacks the
 * predecessor gets it, and is asked again.
 *
 * <p>If a proposal rests on the rows of the proposer alone, the proposer accepts it only after
 * another replica has confirmed the rows. Otherwise its acceptance would remain after all others
 * have refused, and the next proposer would complete the proposal.
 *
 * <p>Then it gives the third replica as much time as the second one took. Normally that one answers
 * too, and decides the proposal without a sync of the proposer.
 *
 * <p>A larger majority needs more <em>confirming replicas</em> than the proposer: replicas that
 * have confirmed the rows before, and are a majority with any other one. They, too, accept after
 * that other one.
 *
 * <p>After an outage, the timeout of a round may have grown to minutes. So an overdue round
 * <em>probes</em> its silent replicas with an empty check, like TCP's tail loss probe. A slow link
 * or disk delays the probe as well. If its answer comes first, the request is sent again.
 *
 * <p>Owned by the shard of the proposer.
 */
final class PaxosRound extends TimeoutWheel.Entry {

  /** The least interval between the probes of a replica. Slow rounds lengthen it. */
  private static final long PROBE_NANOS = 1_000_000_000;

  /** The least wait for the other replicas, after one has asked for a new ballot or a repair. */
  private static final long GRACE_NANOS = 50_000_000;

  /** A request that probes keep overtaking is slow, and further copies would add to the load. */
  private static final int MAX_RESENDS = 2;

  /** Receives the end of a round: {@link #granted} or {@link #failed} is called, once. */
  interface Listener {
    /** Returns false if there is no memory for a reply. Then it counts as a refusal. */
    default boolean keeps(PaxosReply reply) {
      return true;
    }

    /** So many replicas have granted the request, which are too few. */
    default void grantedBy(int count) {}

    /**
     * @param replies the replies of those that have granted the request
     */
    void granted(Map<NodeInfo, PaxosReply> replies);

    /**
     * @param higher the greatest ballot that a refusing replica follows
     * @param rowsDiffer whether a replica has refused because it has other rows than the proposer
     */
    void failed(Ballot higher, boolean rowsDiffer);
  }

  private final Replicas replicas;
  private final Proposer.Services node;
  private final Shard shard;
  private final RequestQuorum quorum;
  private final PaxosRequest request;
  private final @Nullable Proposal predecessor;
  private final List<NodeInfo> confirming;
  private final long timeoutNanos;
  private final Listener listener;
  private final Map<NodeInfo, PaxosReply> granted = new LinkedHashMap<>();
  private Ballot higher = Ballot.NONE;
  private final List<NodeInfo> refusing = new ArrayList<>(0);
  private boolean rowsDiffer;

  /** The replicas that are asked only after another one has granted the request. */
  private List<NodeInfo> last = List.of();

  /** Asks {@link #last}; null if that is not planned. */
  private @Nullable Timer ownRequest;

  /** The number of replicas that were asked and have neither granted nor refused. */
  private int unheard;

  /** The messages without an answer. */
  private final List<Reply> unanswered = new ArrayList<>();

  private long deadlineNanos;
  private long beganNanos;

  /** When the silent replicas were last probed, or else when the round began. */
  private long probedNanos;

  private boolean ended;

  /**
   * @param shard the calling one
   * @param predecessor the latest chosen proposal, for replicas that lack it; null if the request
   *     needs none
   * @param confirming the replicas that need no evidence, because they are known to have its rows.
   *     A {@linkplain PaxosRequest#isStaggered staggered} request goes to them last
   * @param timeoutNanos the time after which a message counts as lost
   */
  PaxosRound(
      Proposer.Services node,
      Shard shard,
      RequestQuorum quorum,
      PaxosRequest request,
      @Nullable Proposal predecessor,
      List<NodeInfo> confirming,
      long timeoutNanos,
      Listener listener) {
    this.node = node;
    this.replicas = node.replicas();
    this.shard = shard;
    this.quorum = quorum;
    this.request = request;
    this.predecessor = predecessor;
    this.confirming = confirming;
    this.timeoutNanos = timeoutNanos;
    this.listener = listener;
  }

  void start() {
    beganNanos = replicas.nowNanos();
    probedNanos = beganNanos;
    prolong();
    last = request.isStaggered() ? confirming : List.of();
    Fanout distant = null;
    for (NodeInfo replica : quorum.targets()) {
      if (quorum.weight(replica) == 0 || (request.isStaggered() && confirming.contains(replica))) {
        continue;
      }
      unheard++;
      if (!replicas.canAnswer(replica, quorum)) {
        refused(replica);
      } else if (request instanceof PaxosRequest.Accept && Fanout.reaches(replicas, replica)) {
        distant =
            distant == null
                ? fanout(replicas, request, quorum.epoch(), deadlineNanos, () -> !ended)
                : distant;
        distant.add(
            replica,
            Internode.pending(PaxosReply::read, await(replica, request, false))
                .about(request.partition().table()));
      } else {
        ask(replica);
      }
    }
    if (distant != null) {
      distant.send();
    }
  }

  /** Begins a request with rows to the replicas of other data centres. */
  static Fanout fanout(
      Replicas replicas,
      PaxosRequest request,
      long epoch,
      long deadlineNanos,
      BooleanSupplier isAwaited) {
    return new Fanout(
        replicas,
        new SharedRequest(Verb.PAXOS, request.encoded(), epoch, deadlineNanos, false),
        isAwaited);
  }

  /** Gives a further message its time, and returns the end of that time. */
  private long prolong() {
    deadlineNanos = replicas.nowNanos() + timeoutNanos;
    if (!ended) {
      planCheck();
    }
    return deadlineNanos;
  }

  private void ask(NodeInfo replica) {
    ask(replica, confirming.contains(replica) ? request.withoutEvidence() : request, false);
  }

  /**
   * @param prepares whether the replica has to answer this before it can be asked the request
   */
  private void ask(NodeInfo replica, PaxosRequest asked, boolean prepares) {
    send(node, replica, asked, quorum.epoch(), prolong(), await(replica, asked, prepares));
  }

  private Reply await(NodeInfo replica, PaxosRequest asked, boolean prepares) {
    unanswered.add(new Reply(replica, asked, prepares));
    return unanswered.getLast();
  }

  /** Sends a request to a replica, which may be this node. */
  static void send(
      Proposer.Services node,
      NodeInfo replica,
      PaxosRequest request,
      long epoch,
      long deadlineNanos,
      Callback<PaxosReply, ReplicaRefusal> answer) {
    Replicas replicas = node.replicas();
    if (replicas.isLocal(replica)) {
      if (replicas.isStale(request.partition().table(), epoch)
          || (!request.isOfChosen()
              && replicas.isTruncatedSince(epoch, request.partition().table()))) {
        answer.failed(Replicas.STALE);
      } else {
        node.acceptor().handle(request, epoch, answer);
      }
      return;
    }
    replicas
        .internode()
        .ask(
            replica.address(),
            Verb.PAXOS,
            request::write,
            epoch,
            deadlineNanos,
            Internode.pending(PaxosReply::read, answer).about(request.partition().table()));
  }

  private final class Reply implements Callback<PaxosReply, ReplicaRefusal> {
    private final NodeInfo replica;
    private final PaxosRequest asked;
    private final boolean prepares;

    /** The copies that were sent after the first one. Only the first answer counts. */
    private int resends;

    Reply(NodeInfo replica, PaxosRequest asked, boolean prepares) {
      this.asked = asked;
      this.replica = replica;
      this.prepares = prepares;
    }

    void probe(PaxosRequest check) {
      int earlier = resends;
      Consumer<PaxosReply> overtaken =
          _ -> {
            if (!ended && resends == earlier && unanswered.contains(this)) {
              resends++;
              send(node, replica, asked, quorum.epoch(), deadlineNanos, this);
            }
          };
      if (resends < MAX_RESENDS && !replicas.isLocal(replica) && replicas.isAlive(replica)) {
        Callback<PaxosReply, ReplicaRefusal> answer = Callback.of(overtaken, this::probeFailed);
        send(node, replica, check, quorum.epoch(), deadlineNanos, answer);
      }
    }

    private void probeFailed(ReplicaRefusal refusal) {
      if (refusal.isStale()) { // the request has the same epoch
        failed(refusal);
      }
    }

    @Override
    public void succeeded(PaxosReply reply) {
      if (!unanswered.remove(this)) {
        return;
      }
      if (reply instanceof PaxosReply.Accepted(int waitMicros) && waitMicros > 0) {
        UUID table = request.partition().table();
        replicas.waits().note(replica, table, WriteClass.URGENT, 1_000L * waitMicros);
      }
      if (ended) {
        if (reply instanceof PaxosReply.Missing && predecessor != null) {
          // It need not wait for the next update to get this one.
          ask(replica, new PaxosRequest.Commit(request.partition(), predecessor, true), true);
        }
        return;
      }
      switch (reply) {
        case PaxosReply.Higher refusal -> {
          higher = Ballot.later(higher, refusal.ballot());
          refused(replica);
          failUnlessOthersAreQuick();
        }
        case PaxosReply.Differs differs -> {
          rowsDiffer = true;
          refused(replica);
          failUnlessOthersAreQuick();
        }
        case PaxosReply.Missing missing -> {
          if (predecessor == null) {
            refused(replica);
          } else {
            ask(replica, new PaxosRequest.Commit(request.partition(), predecessor, true), true);
          }
        }
        case PaxosReply.Quiet ofAnotherRequest -> refused(replica);
        case PaxosReply.Promised promised -> granted(reply);
        case PaxosReply.Rows rows -> granted(reply);
        case PaxosReply.Accepted accepted -> {
          if (prepares) {
            ask(replica); // it has the predecessor now
          } else {
            granted(reply);
          }
        }
      }
    }

    /** A faulty node may send the reply to another kind of request. */
    private boolean fitsRequest(PaxosReply reply) {
      return (reply instanceof PaxosReply.Promised) == (request instanceof PaxosRequest.Prepare)
          && (reply instanceof PaxosReply.Rows) == (request instanceof PaxosRequest.Read);
    }

    private void granted(PaxosReply reply) {
      if (!fitsRequest(reply) || !listener.keeps(reply)) {
        refused(replica);
        return;
      }
      unheard--;
      granted.put(replica, reply);
      if (quorum.answered(replica)) {
        end();
        listener.granted(granted);
      } else {
        listener.grantedBy(granted.size());
        planOwn();
      }
    }

    @Override
    public void failed(ReplicaRefusal refusal) {
      if (refusal.isOverload() && request instanceof PaxosRequest.Accept) {
        replicas.waits().noteRefusal(replica, request.partition().table(), WriteClass.URGENT);
      }
      if (unanswered.remove(this) && !ended) {
        refused(replica);
      }
    }
  }

  /** Asks the confirming replicas after another replica has granted the request. */
  private void planOwn() {
    if (unheard == 0 || last.size() > 1) {
      askOwn();
    } else if (!last.isEmpty() && ownRequest == null) {
      ownRequest = shard.schedule(replicas.nowNanos() - beganNanos, this::askOwn);
    }
  }

  private void askOwn() {
    List<NodeInfo> own = ended ? List.of() : last;
    last = List.of();
    unheard += own.size();
    for (NodeInfo replica : own) {
      if (replicas.canAnswer(replica, quorum)) {
        ask(replica);
      } else if (!ended) {
        refused(replica);
      }
    }
  }

  /** A new ballot or a repair lets the healthy replicas decide, which is quicker than a wait. */
  private void failUnlessOthersAreQuick() {
    List<NodeInfo> others = new ArrayList<>(quorum.targets());
    others.removeIf(each ->
        refusing.contains(each)
            || !replicas.canAnswer(each, quorum)
            || (!granted.containsKey(each) && replicas.internode().peers().isSick(each)));
    if (!quorum.isReachedBy(others)) {
      fail();
    } else if (!ended) {
      long endNanos = replicas.nowNanos() + Math.max(GRACE_NANOS, 2 * replicas.roundNanos(quorum));
      if (endNanos - deadlineNanos < 0) {
        deadlineNanos = endNanos;
        planCheck();
      }
    }
  }

  private void refused(NodeInfo replica) {
    refusing.add(replica);
    unheard--;
    if (quorum.refused(replica) || (isPolite() && granted.isEmpty())) {
      fail();
    } else if (!granted.isEmpty()) {
      planOwn();
    }
  }

  private boolean isPolite() {
    return request instanceof PaxosRequest.Prepare prepare && prepare.isPolite();
  }

  private void end() {
    ended = true;
    leaveWheel();
    Timer planned = ownRequest;
    if (planned != null) {
      planned.cancel();
    }
  }

  private void fail() {
    if (!ended) {
      end();
      listener.failed(higher, rowsDiffer);
    }
  }

  /** The usual time of a round falls when an outage ends, so it is looked up each second. */
  private void planCheck() {
    long now = replicas.nowNanos();
    replicas.internode().timeouts().enter(this, now + Math.min(PROBE_NANOS, deadlineNanos - now));
  }

  @Override
  public void timedOut() {
    long now = replicas.nowNanos();
    if (now - deadlineNanos >= 0) {
      fail();
      return;
    }
    planCheck();
    long overdueNanos = Math.max(PROBE_NANOS, 2 * replicas.roundNanos(quorum));
    Ballot ballot = ballot();
    if (ballot != null && now - probedNanos >= overdueNanos) {
      probedNanos = now;
      var check = new PaxosRequest.Check(request.partition(), ballot, ProposalNumber.NONE, null);
      List.copyOf(unanswered).forEach(each -> each.probe(check));
    }
  }

  /** Returns null for a request that belongs to no ballot. */
  private @Nullable Ballot ballot() {
    return switch (request) {
      case PaxosRequest.Prepare prepare -> prepare.ballot();
      case PaxosRequest.Read read -> read.ballot();
      case PaxosRequest.Check check -> check.ballot();
      case PaxosRequest.Accept accept -> accept.proposal().number().ballot();
      case PaxosRequest.Commit _,
          PaxosRequest.Chosen _,
          PaxosRequest.Peek _,
          PaxosRequest.Forget _ ->
          null;
    };
  }
}
