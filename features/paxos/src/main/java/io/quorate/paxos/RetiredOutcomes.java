package io.quorate.paxos;

import io.quorate.coordinator.quorum.Replicas;
import io.quorate.coordinator.request.PartitionRead;
import io.quorate.coordinator.request.RequestContext;
import io.quorate.coordinator.request.RequestFailure;
import io.quorate.coordinator.request.SerialStatement.Outcome;
import io.quorate.environment.Callback;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.retired.Removal;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.protocol.ConsistencyLevel;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.UUID;

/**
 * Finds the outcome of a request that a client repeats after a {@code TRUNCATE}. Its first try may
 * have been applied to the table that is retired now, and only the registers of that table know.
 * Safe for use from every shard.
 */
public record RetiredOutcomes(Replicas replicas, SerialService serial) {

  /**
   * Answers with the outcome if the request was applied before a recent truncation.
   *
   * @param written the rows that the request may write. A read of them waits for its intents
   * @param otherwise runs instead if it was not applied
   */
  public void find(
      UUID id,
      List<PartitionRead> written,
      ConsistencyLevel level,
      RequestContext context,
      Callback<Outcome, RequestFailure> answer,
      Runnable otherwise) {
    ClusterMetadata metadata = replicas.ring().metadata();
    long sinceSeconds = replicas.clock().wallSeconds() - RegisterRows.OUTCOME_SECONDS;
    List<PartitionRead> reads = new ArrayList<>();
    for (Removal removal : metadata.retired().all().reversed()) {
      if (removal.seconds() < sinceSeconds) {
        break;
      }
      for (PartitionRead rows : written) {
        TableMetadata old = removal.schema().table(rows.table().name());
        TableMetadata retired = old == null ? null : metadata.table(old.id());
        if (removal.keepsRows()
            && retired != null
            && retired.publicId().equals(rows.table().publicId())) {
          reads.add(new PartitionRead(retired, rows.token(), rows.key(), rows.limits()));
        }
      }
    }
    ask(
        id,
        reads.iterator(),
        new RequestContext(level, context.deadlineNanos()),
        answer,
        otherwise);
  }

  private void ask(
      UUID id,
      Iterator<PartitionRead> reads,
      RequestContext context,
      Callback<Outcome, RequestFailure> answer,
      Runnable otherwise) {
    if (!reads.hasNext()) {
      otherwise.run();
      return;
    }
    serial.decide(
        id,
        false,
        new SerialRead(reads.next()),
        context.level(),
        context,
        Callback.of(
            answer::succeeded,
            failure -> {
              if (failure.isRetired()) {
                ask(id, reads, context, answer, otherwise);
              } else {
                answer.failed(failure);
              }
            }));
  }
}
