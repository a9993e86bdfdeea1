package io.quorate.coordinator.counter;

import io.netty.buffer.ByteBuf;
import io.quorate.coordinator.internode.Internode;
import io.quorate.coordinator.internode.Internode.MalformedPayload;
import io.quorate.coordinator.internode.ReplicaRefusal;
import io.quorate.coordinator.internode.TimeoutWheel;
import io.quorate.coordinator.internode.Verb;
import io.quorate.coordinator.quorum.CoordinationTrace;
import io.quorate.coordinator.quorum.ReplicaOrder;
import io.quorate.coordinator.quorum.Replicas;
import io.quorate.coordinator.quorum.RequestQuorum;
import io.quorate.coordinator.request.RequestContext;
import io.quorate.coordinator.request.RequestFailure;
import io.quorate.environment.Callback;
import io.quorate.environment.Done;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.protocol.WriteType;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One increment of counters, at its coordinator. It is sent to one replica, the leader: to this
 * node if it is a replica, otherwise to the one that {@link ReplicaOrder} prefers.
 *
 * <p>An increment must not be added twice. So the next leader is asked only after the one before
 * has refused, which means that it has added nothing and never will. When a leader does not answer,
 * the outcome is unknown, and the client is told so.
 *
 * <p>Owned by the calling shard.
 */
final class CounterCoordination extends TimeoutWheel.Entry
    implements Callback<Done, RequestFailure> {

  private final Replicas replicas;
  private final CoordinationTrace trace;
  private final CounterLeader self;

  /** Each attempt has a new number, because a leader ignores a number that it has seen. */
  private final Supplier<ForwardedIncrement> attempts;

  private final RequestQuorum quorum;
  private final long deadlineNanos;

  /** The possible leaders that were not asked yet, by preference. */
  private final List<NodeInfo> leaders;

  private int refusals;
  private @Nullable Callback<Done, RequestFailure> waiting;

  CounterCoordination(
      Replicas replicas,
      CounterLeader self,
      Supplier<ForwardedIncrement> attempts,
      RequestQuorum quorum,
      RequestContext context,
      Callback<Done, RequestFailure> answer) {
    this.replicas = replicas;
    this.self = self;
    this.attempts = attempts;
    this.quorum = quorum;
    this.deadlineNanos = context.deadlineNanos();
    this.trace = CoordinationTrace.of(context);
    this.leaders = ReplicaOrder.ofLeaders(replicas, quorum);
    this.waiting = answer;
  }

  void start() {
    Optional<RequestFailure> unavailable = replicas.unavailable(quorum);
    if (unavailable.isPresent()) {
      end().failed(unavailable.get());
      return;
    }
    replicas.internode().timeouts().enter(this, deadlineNanos);
    askNext("no replica is alive");
  }

  /**
   * @param why the reason why the leader before has refused
   */
  private void askNext(String why) {
    if (waiting == null) {
      return;
    }
    if (leaders.isEmpty()) {
      end().failed(RequestFailure.notIncremented(quorum.level(), refusals, why));
      return;
    }
    NodeInfo leader = leaders.removeFirst();
    ForwardedIncrement increment = attempts.get();
    trace.add("asking %s to add to the counters", leader);
    if (replicas.isLocal(leader)) {
      self.add(
          increment, quorum.epoch(), deadlineNanos, on(replicas.local().shards().currentOrFirst()));
      return;
    }
    Internode.Pending response =
        new RemoteLeader(leader).about(increment.update().mutation().tableId());
    replicas
        .internode()
        .ask(
            leader.address(),
            Verb.INCREMENT,
            increment::write,
            quorum.epoch(),
            deadlineNanos,
            response);
  }

  private Callback<Done, RequestFailure> end() {
    leaveWheel();
    Callback<Done, RequestFailure> answer =
        Objects.requireNonNull(waiting, "an increment ends once");
    waiting = null;
    return answer;
  }

  @Override
  public void timedOut() {
    end().failed(quorum.writeTimeout(WriteType.COUNTER));
  }

  /** Takes the outcome at a leader. */
  @Override
  public void succeeded(Done done) {
    if (waiting != null) {
      end().succeeded(done);
    }
  }

  @Override
  public void failed(RequestFailure failure) {
    if (failure.hasNoEffect()) {
      refusals++;
      askNext(failure.message());
    } else if (waiting != null) {
      end().failed(failure);
    }
  }

  private final class RemoteLeader extends Internode.Pending {
    private final NodeInfo leader;

    private final long sentNanos = replicas.nowNanos();

    RemoteLeader(NodeInfo leader) {
      this.leader = leader;
    }

    @Override
    public void answered(ByteBuf payload) {
      if (payload.isReadable()) {
        CounterCoordination.this.failed(failure(payload));
      } else {
        succeeded(Done.DONE);
      }
    }

    @Override
    public void failed(ReplicaRefusal refusal) {
      if (refusal.isStale() && replicas.internode().newestRefusalEpoch() <= quorum.epoch()) {
        leaders.add(leader); // the outdated metadata are its own, and it may catch up
      }
      switch (refusal.kind()) {
        case FAILED, STALE, OVERLOADED ->
            CounterCoordination.this.failed(
                RequestFailure.notIncremented(quorum.level(), 1, refusal.why()));
        case TIMEOUT -> // the increment ends at the same deadline
            replicas.internode().slowReplicas().overdue(leader, replicas.nowNanos(), sentNanos);
      }
    }

    private RequestFailure failure(ByteBuf payload) {
      try {
        return Internode.decode(
            payload, response -> ForwardedIncrement.readFailure(response, quorum.level()));
      } catch (MalformedPayload e) {
        return RequestFailure.writeFailure(
            quorum.level(),
            0,
            quorum.required(),
            1,
            WriteType.COUNTER,
            String.valueOf(e.getMessage()));
      }
    }
  }
}
