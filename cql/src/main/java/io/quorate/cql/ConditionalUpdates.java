package io.quorate.cql;

import io.quorate.coordinator.request.PartitionRead;
import io.quorate.coordinator.request.RequestFailure;
import io.quorate.coordinator.request.SerialStatement;
import io.quorate.cql.functions.TimeUuids;
import io.quorate.cql.request.Errors;
import io.quorate.cql.request.ExecutionContext;
import io.quorate.cql.request.RequestException;
import io.quorate.environment.Answer;
import io.quorate.protocol.BoundValues;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.QueryParameters;
import io.quorate.protocol.Response;
import io.quorate.sstable.row.ReadResult;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Executes the conditional updates of clients. Immutable. */
final class ConditionalUpdates {
  /** Shorter than the time for which replicas keep outcomes, as clocks differ. */
  private static final long MAX_REQUEST_AGE_SECONDS = 300;

  private final ExecutionContext.NodeServices services;

  ConditionalUpdates(ExecutionContext.NodeServices services) {
    this.services = services;
  }

  /**
   * Decides statements of one partition together.
   *
   * @param values of each statement
   * @param isBatch whether the client has sent a batch, whose answer has more columns
   */
  void decide(
      List<PlannedStatement> statements,
      List<BoundValues> values,
      boolean isBatch,
      ExecutionContext context,
      long deadlineNanos,
      Consumer<Response> answer) {
    ConsistencyLevel serial = context.parameters().serialConsistency();
    ConsistencyLevel level = context.parameters().consistency();
    if (!serial.isSerial()) {
      throw RequestException.invalid(
          "Invalid consistency for conditional update. Must be one of SERIAL or LOCAL_SERIAL");
    }
    if (level.isSerial()) {
      throw RequestException.invalid(
          level
              + " is not supported as conditional update commit consistency. Use ANY if you mean"
              + " \"make sure it is accepted but I don't care how many replicas commit it for"
              + " non-SERIAL reads\"");
    }
    byte[] key = ConditionalStatement.keyOf(statements, values, context);
    ConditionalStatement statement = new ConditionalStatement(statements, values, context, key);
    context.largeData().checkPartition(statement.table(), key, context);
    UUID requestId = context.parameters().requestId();
    if (requestId != null) {
      checkAge(requestId);
    }
    context
        .coordinator()
        .decide(
            requestId == null ? services.random().nextUuid() : requestId,
            requestId != null,
            statement,
            serial,
            context.request(level, deadlineNanos),
            new Answer<>() {
              @Override
              public void succeeded(SerialStatement.Outcome outcome) {
                Errors.answering(
                    answer,
                    () ->
                        answer(statement.result(outcome, isBatch), context, deadlineNanos, answer));
              }

              @Override
              public void failed(RequestFailure failure) {
                answer.accept(failure.response());
              }
            });
  }

  /** Answers with a result, after reading the first row of the partition if it is shown. */
  private static void answer(
      ConditionalResult result,
      ExecutionContext context,
      long deadlineNanos,
      Consumer<Response> answer) {
    PartitionRead firstRow = result.firstRow();
    if (firstRow == null) {
      answer.accept(result.response(null));
      return;
    }
    Consumer<@Nullable ReadResult> finish =
        row -> Errors.answering(answer, () -> answer.accept(result.response(row)));
    boolean isLocal = context.parameters().serialConsistency() == ConsistencyLevel.LOCAL_SERIAL;
    context
        .coordinator()
        .read(
            firstRow,
            context.request(
                isLocal ? ConsistencyLevel.LOCAL_QUORUM : ConsistencyLevel.QUORUM, deadlineNanos),
            // The outcome is known without the row. An error would hide it from the client.
            Answer.of(finish, failure -> finish.accept(null)));
  }

  /** Refuses the id of a request whose outcome the replicas may have forgotten already. */
  private void checkAge(UUID requestId) {
    if (requestId.version() != 1) {
      throw RequestException.invalid(
          QueryParameters.REQUEST_ID + " must be a timeuuid, but is " + requestId);
    }
    long ageSeconds = services.clock().wallSeconds() - TimeUuids.millis(requestId) / 1_000;
    if (ageSeconds > MAX_REQUEST_AGE_SECONDS) {
      throw RequestException.invalid(
          "The request "
              + requestId
              + " began "
              + ageSeconds
              + " seconds ago; its outcome is known for "
              + MAX_REQUEST_AGE_SECONDS
              + " seconds. Read the rows at SERIAL to see whether it was applied");
    }
  }
}
