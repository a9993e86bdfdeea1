package io.quorate.coordinator.repair;

import io.quorate.coordinator.internode.Internode;
import io.quorate.coordinator.internode.Internode.Reply;
import io.quorate.coordinator.internode.ReplicaRefusal;
import io.quorate.coordinator.internode.Verb;
import io.quorate.coordinator.quorum.Replicas;
import io.quorate.coordinator.repair.RangeChecksum.Request;
import io.quorate.coordinator.repair.RangeChecksum.Result;
import io.quorate.coordinator.replica.ReplicaService;
import io.quorate.environment.Callback;
import io.quorate.environment.Environment;
import io.quorate.environment.Shard;
import io.quorate.environment.Throttle;
import io.quorate.metadata.ring.NodeInfo;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Asks replicas for the checksums of their rows in a token range, and answers such requests of
 * other nodes. {@link TableRepair} compares the checksums. Safe for use from every shard.
 */
public final class RepairService {
  /** The number of repairs that are answered at the same time. Each of them reads the disk. */
  private static final int MAX_REPAIRS = 4;

  private final Environment environment;
  private final Replicas replicas;
  private final AtomicInteger running = new AtomicInteger();
  private final AtomicInteger begun = new AtomicInteger();
  private final Throttle throttle;

  /**
   * Registers a message handler, so it must be created before the messaging starts.
   *
   * @param throttle the optional rate limit of the node for all fetches and repairs
   */
  public RepairService(
      Environment environment, Replicas replicas, ReplicaService requests, Throttle throttle) {
    this.environment = environment;
    this.replicas = replicas;
    this.throttle = throttle;
    requests.onOwned(
        Verb.SUM_RANGE,
        Request::read,
        request ->
            new ReplicaService.Target(
                request.table(), request.range().first(), request.range().last(), 0, false),
        (from, epoch, deadline, request, reply) -> answer(request, deadline, reply));
  }

  /** Starts the repair of a table. Called on the shard that runs it. */
  public void repair(TableRepair.Scope scope, TableRepair.Listener listener) {
    int threads =
        environment
            .parallelism()
            .rangesAt(throttle.bytesPerSecond(), replicas.local().engine().pacer());
    if (threads == 1 || scope.kind() == TableRepair.Kind.CHECK || scope.tokens().isEmpty()) {
      start(scope, listener);
      return;
    }
    Shard shard = environment.shards().currentOrFirst();
    replicas
        .local()
        .engine()
        .repairState()
        .divide(
            scope.table(),
            scope.tokens(),
            threads,
            spans ->
                shard.execute(() -> new DividedRepair(scope, spans, listener).start(this::start)));
  }

  private void start(TableRepair.Scope scope, TableRepair.Listener listener) {
    Shard messenger = environment.parallelism().shard(begun.getAndIncrement());
    new TableRepair(environment, messenger, replicas, this, throttle, scope, listener).start();
  }

  private void answer(Request request, long deadlineNanos, Reply reply) {
    int most = MAX_REPAIRS * environment.parallelism().rangesAt(throttle.bytesPerSecond());
    if (running.incrementAndGet() > most) {
      running.decrementAndGet();
      reply.refuse(
          ReplicaRefusal.overloaded("it already reads rows for " + most + " other repairs"));
      return;
    }
    Callback<Result, ReplicaRefusal> send =
        Callback.of(
            result -> reply.send(Result.SIZE_BYTES, result::write),
            refusal -> {
              // A late answer is no refusal. The other node notices the timeout by itself.
              if (!refusal.isTimeout()) {
                reply.refuse(refusal);
              }
            });
    sum(request, deadlineNanos, send.runningFirst(running::decrementAndGet));
  }

  private void sum(Request request, long deadlineNanos, Callback<Result, ReplicaRefusal> answer) {
    new RangeChecksum(
            environment.clock(), replicas.local(), throttle, request, deadlineNanos, answer)
        .readPage();
  }

  /**
   * Asks a replica for its checksums.
   *
   * @param epoch epoch of the metadata in which the node is a replica
   * @param leastNanos the least time limit. It grows for a replica in another data centre, whose
   *     answer may wait for the link. A replica that is near gets a smaller subrange instead
   */
  void ask(
      NodeInfo replica,
      Request request,
      long epoch,
      long leastNanos,
      Callback<Result, ReplicaRefusal> answer) {
    long deadlineNanos = environment.clock().nanos() + leastNanos;
    Internode internode = replicas.internode();
    if (replicas.isLocal(replica)) {
      sum(request, deadlineNanos, answer);
    } else if (internode.peers().isInOtherRegion(replica.address())) {
      internode.askInBackground(
          replica, Verb.SUM_RANGE, request::write, epoch, leastNanos, Result::read, answer);
    } else {
      internode.ask(
          replica.address(),
          Verb.SUM_RANGE,
          request::write,
          epoch,
          deadlineNanos,
          Result::read,
          answer);
    }
  }
}
