package io.quorate.coordinator.request;

import io.quorate.environment.Callback;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.sstable.row.ReadResult;
import java.util.UUID;

/** The part of a {@link Coordinator} that Paxos implements, with the same contract. */
public interface SerialCoordinator {
  /**
   * Decides a conditional update.
   *
   * @param id identifies the statement. If it is sent again with the same one, it is applied once,
   *     and gets the same answer
   * @param isRepeatable whether the client may send it again, also after this answer
   * @param serialLevel SERIAL or LOCAL_SERIAL: the replicas that decide
   * @param context has the level at which the update is applied before the answer
   */
  void decide(
      UUID id,
      boolean isRepeatable,
      SerialStatement statement,
      ConsistencyLevel serialLevel,
      RequestContext context,
      Callback<SerialStatement.Outcome, RequestFailure> answer);

  /**
   * Runs a transaction over several partitions. The parameters are those of {@link #decide}.
   *
   * @param transaction has at least two parts, and at most {@link Transaction#MAX_PARTITIONS}
   */
  void transact(
      UUID id,
      boolean isRepeatable,
      Transaction transaction,
      ConsistencyLevel serialLevel,
      RequestContext context,
      Callback<Transaction.Outcome, RequestFailure> answer);

  /** Reads from one partition of a table, as {@link Coordinator#read} does at the serial levels. */
  void read(
      PartitionRead read, RequestContext context, Callback<ReadResult, RequestFailure> answer);
}
