package io.quorate.paxos;

import io.quorate.coordinator.internode.Internode.Reply;
import io.quorate.coordinator.internode.TimeoutWheel;
import io.quorate.coordinator.internode.Verb;
import io.quorate.coordinator.quorum.ReplicaWaits;
import io.quorate.coordinator.quorum.Replicas;
import io.quorate.coordinator.replica.ReplicaService;
import io.quorate.coordinator.request.MetadataRing;
import io.quorate.coordinator.request.PartitionRead;
import io.quorate.coordinator.request.RequestContext;
import io.quorate.coordinator.request.RequestFailure;
import io.quorate.coordinator.request.SerialStatement;
import io.quorate.coordinator.request.SerialStatement.Outcome;
import io.quorate.environment.Callback;
import io.quorate.environment.NodeAddress;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.sstable.row.ReadLimits;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Receives the conditional updates and SERIAL reads that other coordinators send to this node as
 * their proposer. The query language plans each statement, and the {@link Proposer} decides it.
 *
 * <p>Safe for use from every shard.
 */
public final class ForwardedStatements {
  /** The most memory that statements of other nodes take while they wait here. */
  private static final long MAX_FORWARDED_BYTES = 32 << 20;

  private final Replicas replicas;
  private final MetadataRing ring;
  private final Proposer proposer;
  private final SerialStatement.Decoder statements;
  private final AtomicLong forwardedBytes = new AtomicLong();
  private final LatestArrivals arrivals;

  private ForwardedStatements(
      Replicas replicas, Proposer proposer, SerialStatement.Decoder statements) {
    this.replicas = replicas;
    this.ring = replicas.ring();
    this.proposer = proposer;
    this.statements = statements;
    this.arrivals = new LatestArrivals(replicas.local().shards().all());
  }

  /** Registers the message handler. To be called before the messaging starts. */
  public static void serve(
      Replicas replicas,
      ReplicaService requests,
      SerialService serial,
      SerialStatement.Decoder statements) {
    requests.onOwned(
        Verb.SERIAL_STATEMENT,
        SerialCodec::readRequest,
        it -> ReplicaService.Target.of(it.table(), it.token(), it.slices(), true),
        new ForwardedStatements(replicas, serial.proposer(), statements)::decide);
  }

  private void decide(
      NodeAddress from, long epoch, long deadlineNanos, SerialCodec.Request request, Reply reply) {
    if (!arrivals.isFirst(request.id(), request.isRepetition(), reply.requestId())) {
      return;
    }
    int bytes = ReplicaService.memoryBytes(reply, request.slices());
    Decided answer = new Decided(reply, bytes);
    replicas.internode().timeouts().enter(answer, deadlineNanos);
    if (forwardedBytes.addAndGet(bytes) > MAX_FORWARDED_BYTES) {
      answer.failed(
          RequestFailure.overloaded(
              "Too many conditional updates wait at the replicas. Try again, and send fewer"
                  + " at once"));
      return;
    }
    if (request.read() != null || !ring.metadata().isNamed(request.table())) {
      read(from, request, deadlineNanos, answer);
      return;
    }
    statements.decode(
        request.update(),
        answer.onSuccess(statement -> {
          if (statement.table().id().equals(request.table())
              && Arrays.equals(statement.key(), request.key())) {
            submit(from, request, statement, deadlineNanos, answer);
          } else if (!ring.metadata().isNamed(request.table())) {
            read(from, request, deadlineNanos, answer);
          } else {
            answer.failed(RequestFailure.invalid("A forwarded statement is for another partition"));
          }
        }));
  }

  /** No update can be planned for a retired table. A read finds out whether it was decided. */
  private void read(
      NodeAddress from, SerialCodec.Request request, long deadlineNanos, Decided answer) {
    TableMetadata table = ring.metadata().table(request.table());
    if (table == null) {
      answer.failed(RequestFailure.RETIRED);
      return;
    }
    answer.isTransaction =
        !ring.metadata().isNamed(table.id()); // sends an outcome as it was recorded
    ReadLimits limits = Objects.requireNonNullElse(request.read(), SerialRead.NOTHING);
    PartitionRead read = new PartitionRead(table, request.token(), request.key(), limits);
    submit(from, request, new SerialRead(read), deadlineNanos, answer);
  }

  private void submit(
      NodeAddress from,
      SerialCodec.Request request,
      SerialStatement statement,
      long deadlineNanos,
      Decided answer) {
    answer.isTransaction |= statement.isTransaction();
    proposer.submit(
        request.token(),
        new Submission(
                request.id(),
                request.isRepetition(),
                statement,
                request.serial(),
                request.commit(),
                datacenterOf(from),
                deadlineNanos,
                proposer.caller(),
                paced(statement, request, deadlineNanos, answer))
            .arrivingBy(request.hop(), answer::redirected));
  }

  /** Only the proposer hears the waits of the acceptors. The next batch does not wait. */
  private Callback<Outcome, RequestFailure> paced(
      SerialStatement statement, SerialCodec.Request request, long deadlineNanos, Decided answer) {
    if (statement instanceof SerialRead || replicas.waits().isEmpty()) {
      return answer;
    }
    // The coordinator turns to another proposer after half of its time.
    long endNanos = deadlineNanos - (deadlineNanos - replicas.nowNanos()) / 2;
    RequestContext context = new RequestContext(request.serial(), endNanos);
    var partition = new ReplicaWaits.Written(statement.table(), request.token());
    return replicas.waits().hold(List.of(partition), context.level(), context, answer);
  }

  private String datacenterOf(NodeAddress coordinator) {
    NodeInfo node = ring.metadata().memberAt(coordinator);
    // This node may not know a new coordinator yet.
    return node == null ? replicas.localDatacenter() : node.datacenter();
  }

  /**
   * Sends the outcome of a forwarded statement. The statement counts as waiting until then, or
   * until its deadline.
   */
  private final class Decided extends TimeoutWheel.Entry
      implements Callback<Outcome, RequestFailure> {
    private final Reply reply;
    private int bytes;
    private boolean isTransaction;

    Decided(Reply reply, int bytes) {
      this.reply = reply;
      this.bytes = bytes;
    }

    void release() {
      leaveWheel();
      forwardedBytes.addAndGet(-bytes);
      bytes = 0;
    }

    void redirected(Submission.Redirect redirect) {
      release();
      reply.send(32, out -> SerialCodec.writeRedirect(out, redirect));
    }

    @Override
    public void timedOut() {
      release();
    }

    @Override
    public void succeeded(Outcome outcome) {
      release();
      reply.send(
          SerialCodec.sizeBytes(outcome),
          out -> SerialCodec.writeOutcome(out, outcome, isTransaction));
    }

    @Override
    public void failed(RequestFailure failure) {
      release();
      reply.send(128, out -> SerialCodec.writeFailure(out, failure));
    }
  }
}
