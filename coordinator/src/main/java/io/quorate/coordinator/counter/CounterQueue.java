package io.quorate.coordinator.counter;

import io.quorate.coordinator.counter.CounterLeader.Increment;
import io.quorate.coordinator.counter.CounterLeader.Writer;
import io.quorate.coordinator.internode.ReplicaRefusal;
import io.quorate.coordinator.quorum.Replanning;
import io.quorate.coordinator.quorum.Replicas;
import io.quorate.coordinator.quorum.RequestQuorum;
import io.quorate.coordinator.replica.LocalReplica;
import io.quorate.coordinator.replica.WriteClass;
import io.quorate.coordinator.request.RequestContext;
import io.quorate.coordinator.request.RequestFailure;
import io.quorate.coordinator.write.WriteCoordination;
import io.quorate.coordinator.write.WriteCoordination.EarlyCopies;
import io.quorate.environment.Callback;
import io.quorate.environment.Done;
import io.quorate.environment.Shard;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.schema.RowCopies;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.ErrorCode;
import io.quorate.protocol.QueryParameters;
import io.quorate.protocol.WriteType;
import io.quorate.sstable.ReadCommand;
import io.quorate.sstable.StorageEngine;
import io.quorate.sstable.row.Mutation;
import io.quorate.sstable.row.ReadLimits;
import io.quorate.sstable.row.ReadResult;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The increments of one partition and one consistency level at their leader. They are written in
 * batches, each in these steps:
 *
 * <ol>
 *   <li>Read the totals of this node's own part, and add the amounts of the waiting increments.
 *   <li>Make sure that the totals continue no deleted counter ({@link DeletionCheck}).
 *   <li>Store the totals on this node. Now the next batch can begin.
 *   <li>Send them to the replicas that have not got them in step 2, as an ordinary write.
 *   <li>Answer when the consistency level is reached.
 * </ol>
 *
 * <p>Until a replica may have the totals, an increment can be refused, and the coordinator may try
 * it elsewhere. From then on a failure means that the outcome is unknown. If only other replicas
 * may have the totals then, this node abandons its part: its next total would replace theirs.
 *
 * <p>Owned by the shard of the partition.
 */
final class CounterQueue {
  private final Writer writer;
  private final Replicas replicas;
  private final Shard shard;
  private final UUID tableId;
  private final Runnable whenEmpty;
  private final ArrayDeque<Increment> waiting = new ArrayDeque<>();
  private boolean isBusy;

  /**
   * @param whenEmpty called when all increments are written, and the queue is not needed any more
   */
  CounterQueue(Writer writer, Shard shard, UUID tableId, Runnable whenEmpty) {
    this.writer = writer;
    this.replicas = writer.replicas();
    this.shard = shard;
    this.tableId = tableId;
    this.whenEmpty = whenEmpty;
  }

  void add(Increment increment) {
    // While the disk is slow, the queue holds only the increments for which a client still waits.
    while (!waiting.isEmpty() && waiting.getFirst().deadlineNanos() - replicas.nowNanos() <= 0) {
      refuse(waiting.removeFirst(), "the increment has waited too long for the disk");
    }
    waiting.add(increment);
    if (!isBusy) {
      isBusy = true;
      beginNext();
    }
  }

  private void beginNext() {
    ClusterMetadata metadata = replicas.ring().metadata();
    TableMetadata table = metadata.table(tableId);
    if (table == null) {
      waiting.forEach(increment -> refuse(increment, "table " + tableId + " no longer exists"));
      waiting.clear();
    }
    if (waiting.isEmpty() || table == null) {
      whenEmpty.run();
      return;
    }
    Batch batch = new Batch(waiting.getFirst(), metadata, table);
    while (!waiting.isEmpty() && !batch.isFull()) {
      batch.add(waiting.removeFirst());
    }
    batch.begin();
  }

  /** Increments that are written together. */
  private final class Batch implements Callback<Done, RequestFailure> {
    private final ConsistencyLevel level;
    private final ClusterMetadata metadata;
    private final TableMetadata table;
    private final long token;
    private final byte[] part;
    private final List<Increment> increments = new ArrayList<>();

    /** The amounts, and later the stored totals too. */
    private @Nullable CounterUpdate sum;

    private long incrementBytes;
    private long copiedBytes;
    private long deadlineNanos = Long.MIN_VALUE;

    Batch(Increment first, ClusterMetadata metadata, TableMetadata table) {
      this.level = first.level();
      this.token = first.update().mutation().token();
      this.metadata = metadata;
      this.table = table;
      this.part = writer.terms().part(metadata, table, token, level);
    }

    void add(Increment increment) {
      if (increment.epoch() < Math.max(metadata.ownershipEpoch(), metadata.truncatedAt(table))
          || !metadata.isNamed(tableId)) {
        refuse(increment, "the request was planned with outdated metadata");
        return;
      }
      increments.add(increment);
      deadlineNanos = Math.max(deadlineNanos, increment.deadlineNanos());
      incrementBytes += increment.update().mutation().fragmentLength();
      copiedBytes += RowCopies.bytes(table, increment.update().mutation());
      if (sum == null) {
        sum = increment.update();
      } else {
        sum.add(increment.update());
      }
    }

    /** The totals are one mutation, and several times as large as the amounts. */
    boolean isFull() {
      return incrementBytes >= replicas.local().maxMutationBytes() / 16
          || copiedBytes >= RowCopies.FULL_BATCH_BYTES;
    }

    void begin() {
      if (sum == null) {
        beginNext();
      } else {
        read(sum, sum.rowsToRead());
      }
    }

    private void read(CounterUpdate totals, ReadLimits rows) {
      replicas
          .local()
          .read(
              new ReadCommand(table.id(), token, totals.mutation().key(), rows),
              Callback.of(found -> readSome(totals, found), refusal -> refuseAll(refusal.why())));
    }

    /** Continues a read that has ended early. */
    private void readSome(CounterUpdate totals, ReadResult found) {
      totals.addStored(found, part);
      byte[] reached = found.reached();
      ReadLimits rest = reached == null ? null : totals.rowsAfter(reached);
      if (rest == null) {
        check(totals);
      } else {
        read(totals, rest);
      }
    }

    private RequestQuorum quorum() {
      return replicas.quorumOfWrite(metadata, table, token, level);
    }

    /** Returns the reason why another replica should lead; null if there is none. */
    private @Nullable String obstacle(RequestQuorum quorum) {
      StorageEngine engine = replicas.local().engine();
      if (replicas.isStale(tableId, metadata.epoch())) {
        // The rows that were read may be incomplete: nodes delete rows that they do not own.
        return Replicas.STALE.why();
      } else if (engine.writePacer().refusesClient(tableId, false)) {
        return LocalReplica.FAR_BEHIND.why();
      } else if (replicas.unavailable(quorum).isPresent()) {
        return "the leader reaches too few replicas";
      }
      return engine.status().writeRefusal();
    }

    private void check(CounterUpdate sums) {
      long now = writer.clock().nextMicros();
      RequestQuorum quorum = quorum();
      String obstacle =
          now == QueryParameters.NO_TIMESTAMP ? writer.clock().refusal() : obstacle(quorum);
      if (obstacle == null) {
        Write write = new Write(sums, now);
        write.check.start(write.totals, quorum);
      } else {
        refuseAll(obstacle);
      }
    }

    /** The way of the totals to the replicas. */
    private final class Write implements DeletionCheck.Outcome {
      private final CounterUpdate sums;
      private final RequestContext context = new RequestContext(level, deadlineNanos);
      private final DeletionCheck check;
      private final long clockMicros;
      private Mutation totals;

      /** The replicas that have got the present totals already. */
      private EarlyCopies early;

      Write(CounterUpdate sums, long clockMicros) {
        this.sums = sums;
        this.clockMicros = clockMicros;
        this.totals = sums.totals(part, clockMicros);
        this.check = new DeletionCheck(replicas, table, sums, context, this);
        this.early = check;
      }

      @Override
      public void read() {
        if (check.hasSentTotals()) {
          sums.replace(totals);
        }
        totals = sums.totals(part, clockMicros);
        early = EarlyCopies.NONE;
        confirmed();
      }

      @Override
      public void confirmed() {
        if (deadlineNanos - replicas.nowNanos() <= 0) {
          giveUp(quorum().writeTimeout(WriteType.COUNTER));
          return;
        }
        // Refused if the table was truncated since the read. Urgent, because the level decides
        // whether the client waits for the pace of this replica.
        replicas
            .local()
            .apply(
                totals,
                metadata.epoch(),
                WriteClass.URGENT,
                Callback.of(_ -> replicate(), this::notStored));
      }

      @Override
      public void unchecked(RequestFailure failure) {
        if (failure.code() == ErrorCode.WRITE_TIMEOUT) {
          fail(failure); // no time is left for another leader
        } else {
          giveUp(unknown(failure.message()));
        }
      }

      private void notStored(ReplicaRefusal refusal) {
        if (refusal.isStale() && check.hasSentTotals()) { // the increments came before a truncation
          Callback<Done, ReplicaRefusal> noted =
              Callback.of(done -> succeeded(done), why -> failed(unknown(why.why())));
          Runnable note = () -> replicas.local().noteGap(tableId, metadata.epoch(), noted);
          replicas.ring().whenApplied(refusal.neededEpoch(), deadlineNanos, note);
          shard.execute(CounterQueue.this::beginNext);
        } else if (refusal.isStale() || refusal.isOverload()) {
          giveUp(unknown(refusal.why()));
        } else {
          // The disk may have failed after the write.
          fail(unknown(refusal.why()));
        }
      }

      private void giveUp(RequestFailure failure) {
        if (check.hasSentTotals()) {
          fail(failure);
        } else {
          refuseAll(failure.message());
        }
      }

      private void fail(RequestFailure unknownOutcome) {
        if (check.hasSentTotals()) {
          writer.terms().abandon(token);
        }
        failed(unknownOutcome);
        shard.execute(CounterQueue.this::beginNext);
      }

      private RequestFailure unknown(String why) {
        return RequestFailure.writeFailure(level, 0, 1, 1, WriteType.COUNTER, why);
      }

      private void replicate() {
        shard.execute(CounterQueue.this::beginNext);
        Replanning.start(
            replicas,
            deadlineNanos,
            Batch.this,
            (current, planned) -> {
              TableMetadata now = current.table(tableId);
              if (now == null || metadata.epoch() < current.truncatedAt(now)) {
                planned.succeeded(Done.DONE); // the increments came first
                return;
              }
              EarlyCopies sent = current.epoch() == metadata.epoch() ? early : EarlyCopies.NONE;
              early = EarlyCopies.NONE;
              new WriteCoordination(
                      replicas,
                      totals,
                      replicas.quorumOfWrite(current, now, token, level),
                      WriteType.COUNTER,
                      context,
                      planned)
                  .startFromOwnCopy(sent);
            });
      }
    }

    private void refuseAll(String why) {
      increments.forEach(increment -> refuse(increment, why));
      shard.execute(CounterQueue.this::beginNext);
    }

    /** Answers all increments of the batch. */
    @Override
    public void succeeded(Done done) {
      increments.forEach(increment -> increment.answer().succeeded(done));
    }

    @Override
    public void failed(RequestFailure failure) {
      increments.forEach(increment -> increment.answer().failed(failure));
    }
  }

  /** Refuses an increment of which nothing was written. */
  private void refuse(Increment increment, String why) {
    long epoch = replicas.ring().metadata().epoch();
    if (increment.epoch() < epoch) {
      replicas.internode().refusedAsStale(epoch);
    }
    increment.answer().failed(RequestFailure.notIncremented(increment.level(), 1, why));
  }
}
