package io.quorate.coordinator.paxos;

import io.netty.buffer.ByteBuf;
import io.quorate.coordinator.internode.ClusterClock;
import io.quorate.coordinator.internode.Internode.Reply;
import io.quorate.coordinator.internode.Internode.Status;
import io.quorate.coordinator.internode.ReplicaRefusal;
import io.quorate.coordinator.internode.TimeoutWheel;
import io.quorate.coordinator.internode.Verb;
import io.quorate.coordinator.paxos.PaxosRequest.Partition;
import io.quorate.coordinator.quorum.Replicas;
import io.quorate.coordinator.replica.LocalReplica;
import io.quorate.coordinator.replica.ReplicaService;
import io.quorate.coordinator.request.MetadataRing;
import io.quorate.coordinator.request.PartitionRead;
import io.quorate.coordinator.request.RequestFailure;
import io.quorate.coordinator.request.SerialStatement;
import io.quorate.coordinator.request.SerialStatement.Outcome;
import io.quorate.environment.Answer;
import io.quorate.environment.Endpoint;
import io.quorate.environment.Environment;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.NodeInfo;
import io.quorate.metadata.TableMetadata;
import io.quorate.metadata.Transition;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.sstable.row.ReadLimits;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Conditional updates and SERIAL reads on this node. {@link SerialCoordination} sends a client's
 * statement to the {@link Proposer} of its partition, which decides it with the {@link Acceptor}s.
 *
 * <p>Safe for use from every shard.
 */
public final class SerialService {
  /** The most memory that statements of other nodes take while they wait here. */
  private static final long MAX_FORWARDED_BYTES = 32 << 20;

  private static final long SETTLE_NANOS = 1_000_000_000;

  private final Environment environment;
  private final MetadataRing ring;
  private final Replicas replicas;
  private final Acceptor acceptor;
  private final Proposer proposer;
  private final RegisterSweep sweep;
  private final AtomicLong forwardedBytes = new AtomicLong();

  /** Set once, before the messaging starts. */
  private SerialStatement.@Nullable Decoder decoder;

  /**
   * Registers message handlers, so it must be created before the messaging starts.
   *
   * @param requests checks that this node owns what other nodes ask for
   */
  public SerialService(
      UUID hostId,
      Environment environment,
      ClusterClock timestamps,
      MetadataRing ring,
      LocalReplica local,
      Replicas replicas,
      ReplicaService requests) {
    this.environment = environment;
    this.ring = ring;
    this.replicas = replicas;
    this.acceptor =
        new Acceptor(
            environment.clock(),
            environment.shards(),
            local.engine(),
            partition -> isKnownReplica(ring.metadata(), hostId, partition));
    local.use(acceptor);
    this.proposer =
        new Proposer(
            new Proposer.Services(
                hostId,
                environment.clock(),
                environment.random(),
                timestamps,
                ring,
                replicas,
                acceptor),
            environment.shards());
    acceptor.onOpen(this::settle);
    this.sweep =
        new RegisterSweep(
            environment.clock(), environment.shards().get(0), ring, local, replicas, acceptor);
    sweep.start();
    requests.onPartitionRequest(
        Verb.PAXOS,
        PaxosRequest::read,
        PaxosRequest::partition,
        PaxosRequest::slices,
        PaxosRequest::isFenced,
        (from, request, deadlineNanos, reply) ->
            acceptor.handle(request, new Replied(reply, request.isAwaited())));
    requests.onPartitionRequest(
        Verb.SERIAL_STATEMENT,
        SerialCodec::readRequest,
        request -> new Partition(request.table(), request.token(), request.key(), ""),
        SerialCodec.Request::slices,
        request -> true,
        this::decide);
  }

  /**
   * Returns whether all nodes know that a node is a replica of a partition. At the begin of a
   * change of ownership, some do not know the new owners yet.
   */
  private static boolean isKnownReplica(
      ClusterMetadata metadata, UUID hostId, Partition partition) {
    TableMetadata table = metadata.table(partition.table());
    return table == null
        || metadata.transitions().stream().noneMatch(Transition::isBeingAnnounced)
        || metadata.replicas(table.keyspace(), partition.token()).stream()
            .anyMatch(replica -> replica.hostId().equals(hostId));
  }

  Proposer proposer() {
    return proposer;
  }

  public Acceptor acceptor() {
    return acceptor;
  }

  RegisterSweep sweep() {
    return sweep;
  }

  public void decodeWith(SerialStatement.Decoder statements) {
    decoder = statements;
  }

  /**
   * Decides a statement of a client of this node.
   *
   * @param via the replicas as the request sees them
   */
  public void decide(
      Replicas via,
      UUID id,
      boolean isRepeatable,
      SerialStatement statement,
      long token,
      ConsistencyLevel serial,
      ConsistencyLevel commit,
      long deadlineNanos,
      Answer<Outcome, RequestFailure> answer) {
    new SerialCoordination(
            via,
            ring,
            proposer,
            id,
            isRepeatable,
            statement,
            token,
            serial,
            commit,
            deadlineNanos,
            answer)
        .start();
  }

  public void read(
      Replicas via,
      PartitionRead read,
      ConsistencyLevel level,
      long deadlineNanos,
      Answer<Outcome, RequestFailure> answer) {
    decide(
        via,
        environment.random().nextUuid(),
        false,
        new SerialRead(read),
        read.token(),
        level,
        level,
        deadlineNanos,
        answer);
  }

  /**
   * Completes the open proposals of a partition, so that its outcome is known although no client
   * asks for it. This is a SERIAL read without rows: its answer needs all earlier updates.
   */
  private void settle(Partition partition) {
    TableMetadata table = ring.metadata().table(partition.table());
    boolean isDecidedHere =
        partition.scope().isEmpty() || partition.scope().equals(replicas.localDatacenter());
    if (table != null && isDecidedHere) {
      ReadLimits nothing = new ReadLimits(List.of(), false, false, 1, 0);
      read(
          replicas,
          new PartitionRead(table, partition.token(), partition.key(), nothing),
          partition.scope().isEmpty() ? ConsistencyLevel.SERIAL : ConsistencyLevel.LOCAL_SERIAL,
          replicas.nowNanos() + SETTLE_NANOS,
          Answer.ended(() -> {})); // if it fails, the replica asks again
    }
  }

  /** Decides a statement that another node has forwarded. */
  private void decide(Endpoint from, SerialCodec.Request request, long deadlineNanos, Reply reply) {
    int bytes = ReplicaService.memoryBytes(reply, request.slices());
    Decided answer = new Decided(reply, bytes);
    replicas.internode().timeouts().enter(answer, deadlineNanos);
    if (forwardedBytes.addAndGet(bytes) > MAX_FORWARDED_BYTES) {
      answer.failed(RequestFailure.overloaded("Too many conditional updates wait at the replicas"));
      return;
    }
    ReadLimits limits = request.read();
    SerialStatement.Decoder statements = decoder;
    if (limits != null) {
      TableMetadata table = ring.metadata().table(request.table());
      if (table == null) {
        answer.failed(RequestFailure.invalid("The table does not exist any more"));
        return;
      }
      PartitionRead read = new PartitionRead(table, request.token(), request.key(), limits);
      submit(from, request, new SerialRead(read), deadlineNanos, answer);
    } else if (statements == null) {
      answer.release();
      reply.failed("this node does not decide conditional updates yet");
    } else {
      statements.decode(
          request.update(),
          new Answer<>() {
            @Override
            public void succeeded(SerialStatement statement) {
              if (statement.table().id().equals(request.table())
                  && Arrays.equals(statement.key(), request.key())) {
                submit(from, request, statement, deadlineNanos, answer);
              } else {
                answer.failed(
                    RequestFailure.invalid("A forwarded statement is for another partition"));
              }
            }

            @Override
            public void failed(RequestFailure failure) {
              answer.failed(failure);
            }
          });
    }
  }

  private void submit(
      Endpoint from,
      SerialCodec.Request request,
      SerialStatement statement,
      long deadlineNanos,
      Answer<Outcome, RequestFailure> answer) {
    proposer.submit(
        request.id(),
        request.isRepetition(),
        statement,
        request.token(),
        request.serial(),
        request.commit(),
        datacenterOf(from),
        deadlineNanos,
        answer);
  }

  private String datacenterOf(Endpoint coordinator) {
    for (NodeInfo node : ring.metadata().nodes()) {
      if (node.internode().equals(coordinator)) {
        return node.datacenter();
      }
    }
    return replicas.localDatacenter(); // this node does not know the new one yet
  }

  private record Replied(Reply reply, boolean isAwaited)
      implements Answer<PaxosReply, ReplicaRefusal> {
    @Override
    public void succeeded(PaxosReply answer) {
      ByteBuf message = reply.begin(Status.OK, answer.sizeBytes());
      answer.write(message);
      if (isAwaited) {
        reply.send(message);
      } else {
        reply.sendLater(message);
      }
    }

    @Override
    public void failed(ReplicaRefusal refusal) {
      reply.failed(refusal.why());
    }
  }

  /**
   * Sends the outcome of a forwarded statement. The statement counts as waiting until then, or
   * until its deadline: the second copy of a message gets no outcome.
   */
  private final class Decided extends TimeoutWheel.Entry
      implements Answer<Outcome, RequestFailure> {
    private final Reply reply;
    private int bytes;

    Decided(Reply reply, int bytes) {
      this.reply = reply;
      this.bytes = bytes;
    }

    void release() {
      leaveWheel();
      forwardedBytes.addAndGet(-bytes);
      bytes = 0;
    }

    @Override
    public void timedOut() {
      release();
    }

    @Override
    public void succeeded(Outcome outcome) {
      release();
      ByteBuf message = reply.begin(Status.OK, SerialCodec.sizeBytes(outcome));
      SerialCodec.writeOutcome(message, outcome);
      reply.send(message);
    }

    @Override
    public void failed(RequestFailure failure) {
      release();
      ByteBuf message = reply.begin(Status.OK, 128);
      SerialCodec.writeFailure(message, failure);
      reply.send(message);
    }
  }
}
