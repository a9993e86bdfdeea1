package io.quorate.paxos;

import io.netty.buffer.ByteBuf;
import io.quorate.coordinator.internode.Internode;
import io.quorate.coordinator.internode.ReplicaRefusal;
import io.quorate.coordinator.internode.Verb;
import io.quorate.coordinator.quorum.Replicas;
import io.quorate.coordinator.replica.ReplicaService;
import io.quorate.environment.Callback;
import io.quorate.environment.NodeAddress;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.paxos.PaxosRequest.Partition;
import io.quorate.paxos.lock.Hop;
import io.quorate.paxos.lock.LockTable.Sender;
import io.quorate.paxos.lock.Step;
import io.quorate.paxos.lock.StepCodec;
import io.quorate.paxos.lock.StepReply;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * Sends the steps of transactions to proposers, and receives the steps of other nodes.
 *
 * <pre>
 *   request := partition | hop u8 | lease in ms u32 | step      see {@link PaxosRequest} and {@link StepCodec}
 * </pre>
 *
 * <p>Safe for use from every shard.
 */
public final class ForwardedSteps {
  /** The most memory that steps of other nodes take while they wait here. */
  private static final long MAX_FORWARDED_BYTES = 32 << 20;

  /** A coordinator that has died blocks rows for at most this long. */
  public static final long MAX_LEASE_NANOS = 30_000_000_000L;

  private final Replicas replicas;
  private final Proposer proposer;
  private final AtomicLong forwardedBytes = new AtomicLong();

  /** When each proposer has last answered a step. */
  private final Map<UUID, Long> heardNanos = new ConcurrentHashMap<>();

  private record Request(Partition partition, Sender sender, Step step) {
    static Request read(ByteBuf in) {
      Partition partition = PaxosRequest.readPartition(in);
      Hop hop = Hop.of(in.readUnsignedByte());
      long leaseNanos = Math.min(1_000_000 * in.readUnsignedInt(), MAX_LEASE_NANOS);
      Step step = StepCodec.readStep(in);
      if (step instanceof Step.Stage stage) {
        partition.check(stage.intent().mutation());
      }
      return new Request(partition, new Sender(hop, leaseNanos), step);
    }

    void write(ByteBuf out) {
      PaxosRequest.writePartition(out, partition);
      out.writeByte(sender.hop().code()).writeInt((int) (sender.leaseNanos() / 1_000_000));
      StepCodec.write(out, step);
    }

    ReplicaService.Target target() {
      int slices = step instanceof Step.Lock lock ? lock.rows().slices().size() : 0;
      return ReplicaService.Target.of(partition.table(), partition.token(), slices, false);
    }
  }

  ForwardedSteps(Replicas replicas, Proposer proposer, ReplicaService requests) {
    this.replicas = replicas;
    this.proposer = proposer;
    requests.onOwned(Verb.TRANSACTION_STEP, Request::read, Request::target, this::receive);
  }

  /**
   * Sends a step to a proposer, which may be this node. Answers in a later task of this shard.
   *
   * @param epoch of the metadata with which the proposer was chosen
   */
  public void send(
      NodeInfo to,
      Partition partition,
      Step step,
      Sender sender,
      long epoch,
      long deadlineNanos,
      Callback<StepReply, ReplicaRefusal> answer) {
    Consumer<StepReply> heard =
        reply -> {
          heardNanos.put(to.hostId(), replicas.nowNanos());
          answer.succeeded(reply);
        };
    if (replicas.isLocal(to)) {
      proposer.submit(partition, step, sender, heard);
      return;
    }
    replicas
        .internode()
        .ask(
            to.address(),
            Verb.TRANSACTION_STEP,
            new Request(partition, sender, step)::write,
            epoch,
            deadlineNanos,
            Internode.pending(StepCodec::readReply, answer.onSuccess(heard))
                .about(partition.table()));
  }

  /** Returns whether a proposer has answered any step after a time. */
  public boolean hasAnsweredSince(NodeInfo proposer, long sinceNanos) {
    Long last = heardNanos.get(proposer.hostId());
    return last != null && last - sinceNanos > 0;
  }

  private void receive(
      NodeAddress from, long epoch, long deadlineNanos, Request request, Internode.Reply reply) {
    // The other steps are small, and end waits.
    boolean isCounted = request.step() instanceof Step.Lock || request.step() instanceof Step.Stage;
    int bytes = isCounted ? ReplicaService.memoryBytes(reply, request.target().slices()) : 0;
    if (forwardedBytes.addAndGet(bytes) > MAX_FORWARDED_BYTES && isCounted) {
      forwardedBytes.addAndGet(-bytes);
      send(reply, StepReply.State.UNKNOWN.vote());
      return;
    }
    proposer.submit(
        request.partition(),
        request.step(),
        request.sender(),
        result -> {
          forwardedBytes.addAndGet(-bytes);
          send(reply, result);
        });
  }

  private static void send(Internode.Reply reply, StepReply result) {
    int rowBytes = result instanceof StepReply.Locked locked ? locked.fragment().length : 0;
    reply.send(64 + rowBytes, out -> StepCodec.write(out, result));
  }
}
