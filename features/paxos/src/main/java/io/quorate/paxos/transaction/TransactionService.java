package io.quorate.paxos.transaction;

import io.quorate.coordinator.clock.ClusterClock;
import io.quorate.coordinator.quorum.Replicas;
import io.quorate.coordinator.quorum.RequestQuorum;
import io.quorate.coordinator.request.PartitionRead;
import io.quorate.coordinator.request.RequestContext;
import io.quorate.coordinator.request.RequestFailure;
import io.quorate.coordinator.request.SerialCoordinator;
import io.quorate.coordinator.request.SerialStatement;
import io.quorate.coordinator.request.Transaction;
import io.quorate.environment.Callback;
import io.quorate.environment.Environment;
import io.quorate.environment.Randomness;
import io.quorate.environment.Shards;
import io.quorate.metadata.ChangeOutcome;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.paxos.ForwardedSteps;
import io.quorate.paxos.PaxosRequest.Partition;
import io.quorate.paxos.RetiredOutcomes;
import io.quorate.paxos.SerialService;
import io.quorate.paxos.lock.Attempt;
import io.quorate.paxos.lock.HeldIntent;
import io.quorate.paxos.lock.Step;
import io.quorate.paxos.lock.TransactionMetrics;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.Murmur3;
import io.quorate.sstable.row.ReadLimits;
import io.quorate.sstable.row.ReadResult;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Transactions over several partitions on this node: those of its clients, and the recovery of
 * those whose coordinator has failed. Statements on one partition go on to the {@link
 * SerialService}.
 *
 * <p>Safe for use from every shard.
 */
public final class TransactionService implements SerialCoordinator {
  /** The time for which one node tries to resolve the intents of an attempt without progress. */
  static final long RESOLUTION_NANOS = 5_000_000_000L;

  /**
   * An intent is recovered after this many rounds, and a commit record after twice as many. A
   * healthy coordinator is done by then.
   */
  private static final int AGE_ROUNDS = 6;

  private static final int MAX_RECOVERIES = 1_000;

  /** The services of the node that a transaction uses. */
  record Services(
      Shards shards,
      Randomness random,
      ClusterClock timestamps,
      Replicas replicas,
      ForwardedSteps steps,
      TransactionMetrics metrics) {}

  private final Services node;
  private final SerialService statements;
  private final RetiredOutcomes retired;
  private final Set<UUID> recovering = ConcurrentHashMap.newKeySet();

  public TransactionService(
      Environment environment, ClusterClock timestamps, Replicas replicas, SerialService serial) {
    this.node =
        new Services(
            environment.shards(),
            environment.random(),
            timestamps,
            replicas,
            serial.steps(),
            serial.transactionMetrics());
    this.statements = serial;
    this.retired = new RetiredOutcomes(replicas, serial);
    serial.recoverWith(this::recover);
  }

  @Override
  public void decide(
      UUID id,
      boolean isRepeatable,
      SerialStatement statement,
      ConsistencyLevel serialLevel,
      RequestContext context,
      Callback<SerialStatement.Outcome, RequestFailure> answer) {
    Runnable decide =
        () -> statements.decide(id, isRepeatable, statement, serialLevel, context, answer);
    if (isRepeatable) {
      List<PartitionRead> rows =
          List.of(read(statement.table(), statement.key(), statement.rows(0)));
      retired.find(id, rows, serialLevel, context, answer, decide);
    } else {
      decide.run();
    }
  }

  @Override
  public void read(
      PartitionRead read, RequestContext context, Callback<ReadResult, RequestFailure> answer) {
    statements.read(read, context, answer);
  }

  @Override
  public void transact(
      UUID id,
      boolean isRepeatable,
      Transaction transaction,
      ConsistencyLevel serialLevel,
      RequestContext context,
      Callback<Transaction.Outcome, RequestFailure> answer) {
    Runnable again = () -> transact(id, isRepeatable, transaction, serialLevel, context, answer);
    for (Transaction.Part part : transaction.parts()) {
      UUID table = part.table().id();
      ClusterMetadata metadata = node.replicas().ring().metadata();
      if (!metadata.transactions().tables().contains(table) && metadata.isNamed(table)) {
        admit(transaction, context, answer, again);
        return;
      }
    }
    List<PartitionRead> written =
        transaction.parts().stream()
            .filter(part -> isRepeatable && (part.writesStatic() || !part.written().isEmpty()))
            .map(part -> read(part.table(), part.key(), RowsToLock.widest(part).rows()))
            .toList();
    retired.find(
        id,
        written,
        serialLevel,
        context,
        answer.from(first -> new Transaction.Outcome(true, first.rows().fragment())),
        () ->
            new TransactionCoordination(
                    node, id, isRepeatable, transaction, serialLevel, context, answer)
                .start());
  }

  private static PartitionRead read(TableMetadata table, byte[] key, ReadLimits rows) {
    return new PartitionRead(table, Murmur3.token(key), key, rows);
  }

  /** Records that tables may have intents from now on, so that backups and DROP wait for them. */
  private void admit(
      Transaction transaction,
      RequestContext context,
      Callback<?, RequestFailure> answer,
      Runnable again) {
    SortedSet<UUID> tables = new TreeSet<>();
    transaction.parts().forEach(part -> tables.add(part.table().id()));
    node.replicas()
        .ring()
        .change(
            new MetadataChange.TransactionChange.Admit(tables),
            context.deadlineNanos(),
            Callback.of(
                outcome -> {
                  if (outcome instanceof ChangeOutcome.Invalid invalid) {
                    answer.failed(RequestFailure.invalid(invalid.message()));
                  } else {
                    again.run();
                  }
                },
                failure ->
                    answer.failed(RequestFailure.notAdmitted(context.level(), failure.message()))));
  }

  /** Completes or aborts an attempt. If that fails, the replica reports the intent again. */
  private void recover(Partition partition, HeldIntent old) {
    Replicas replicas = node.replicas();
    Attempt attempt = old.attempt();
    RequestQuorum quorum = partition.deciding(replicas);
    if (quorum == null
        || old.ageNanos() < (old.isCommitted() ? 2L : 1L) * AGE_ROUNDS * replicas.roundNanos(quorum)
        || recovering.size() >= MAX_RECOVERIES
        || !recovering.add(attempt.id())) {
      return;
    }
    node.metrics().recoveries.increment();
    new AtomicCommit(
            replicas,
            node.steps(),
            attempt,
            partition.scope(),
            0,
            replicas.nowNanos() + RESOLUTION_NANOS,
            () -> recovering.remove(attempt.id()))
        .decide(index -> new Step.Query(attempt.id()), (commits, votes) -> {});
  }
}
