package io.quorate.cql;

import io.quorate.coordinator.request.PartitionRead;
import io.quorate.coordinator.request.RequestContext;
import io.quorate.coordinator.request.RequestFailure;
import io.quorate.coordinator.request.Transaction;
import io.quorate.cql.functions.TimeUuids;
import io.quorate.cql.request.Errors;
import io.quorate.cql.request.ExecutionContext;
import io.quorate.cql.request.RequestException;
import io.quorate.cql.request.RequestKind;
import io.quorate.cql.request.ResponseReceiver;
import io.quorate.cql.transaction.BoundTransaction;
import io.quorate.cql.transaction.ConditionalBatch;
import io.quorate.cql.transaction.ResultForm;
import io.quorate.cql.transaction.TransactionPlan;
import io.quorate.cql.write.BoundModification;
import io.quorate.environment.Callback;
import io.quorate.protocol.BoundValues;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.Md5;
import io.quorate.protocol.QueryParameters;
import io.quorate.protocol.Response;
import io.quorate.sstable.row.ReadResult;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Executes the conditional updates and the transactions of clients. Immutable. */
record ConditionalUpdates(ExecutionContext.NodeServices services) {
  /** Shorter than the time for which replicas keep outcomes, as clocks differ. */
  private static final long MAX_REQUEST_AGE_SECONDS = 300;

  /** A partition that is locked is about as much work as this number of ordinary requests. */
  private static final int PARTITION_WEIGHT = 8;

  /**
   * Decides statements together. Those of several partitions become a transaction.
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
    checkSerial(serial);
    if (level.isSerial()) {
      throw RequestException.invalid(
          level
              + " is not supported as conditional update commit consistency. Use ANY if you mean"
              + " \"make sure it is accepted but I don't care how many replicas commit it for"
              + " non-SERIAL reads\"");
    }
    List<BoundModification> modifications = new ArrayList<>();
    for (int i = 0; i < statements.size(); i++) {
      ExecutionContext its = context.withValues(values.get(i));
      ConditionalStatement.modifications(statements.get(i))
          .forEach(plan -> modifications.add(new BoundModification(plan, its)));
    }
    byte[] key = ConditionalStatement.keyOf(modifications);
    if (key == null) {
      decideBatch(modifications, context, deadlineNanos, answer);
      return;
    }
    ConditionalStatement statement = new ConditionalStatement(statements, values, context, key);
    if (!context.mayUse(statement.table(), context.coordinator().token(key), key)) {
      return;
    }
    context.largeData().checkPartition(statement.table(), key, context);
    UUID requestId = context.parameters().requestId();
    context
        .coordinator()
        .decide(
            checkedOrNew(requestId),
            requestId != null,
            statement,
            serial,
            context.request(level, deadlineNanos),
            Callback.of(
                outcome ->
                    Errors.answering(
                        answer,
                        () ->
                            answer(
                                statement.result(outcome, isBatch),
                                context,
                                deadlineNanos,
                                answer)),
                failure -> answer.accept(failure.response())));
  }

  private static void checkSerial(ConsistencyLevel serial) {
    if (!serial.isSerial()) {
      throw RequestException.invalid(
          "Invalid consistency for conditional update. Must be one of SERIAL or LOCAL_SERIAL");
    }
  }

  private void decideBatch(
      List<BoundModification> statements,
      ExecutionContext context,
      long deadlineNanos,
      Consumer<Response> answer) {
    ConditionalBatch batch = new ConditionalBatch(statements, context);
    if (batch.parts().size() < 2) {
      long tables = statements.stream().map(each -> each.plan().table().id()).distinct().count();
      throw RequestException.invalid(
          "Batch with conditions cannot span multiple " + (tables > 1 ? "tables" : "partitions"));
    }
    QueryParameters parameters = context.parameters();
    warnOfLargeData(batch, context);
    context.receiver().weighs(PARTITION_WEIGHT * batch.parts().size());
    context
        .coordinator()
        .transact(
            checkedOrNew(parameters.requestId()),
            parameters.requestId() != null,
            batch,
            parameters.serialConsistency(),
            context.request(parameters.consistency(), deadlineNanos),
            answering(answer, batch::response));
  }

  /**
   * Executes a transaction.
   *
   * @param knownMetadata the id of the columns that the client knows; null if it needs them
   */
  void transact(
      PlannedStatement statement,
      TransactionPlan plan,
      @Nullable Md5 knownMetadata,
      ExecutionContext context,
      long deadlineNanos) {
    // Clients of Cassandra send transactions at SERIAL. The changes are then committed at QUORUM.
    ConsistencyLevel given = context.parameters().consistency();
    ConsistencyLevel serial = given.isSerial() ? given : context.parameters().serialConsistency();
    ConsistencyLevel level = given.isSerial() ? quorumOf(given) : given;
    ResponseReceiver answer = context.receiver();
    answer.begins(RequestKind.TRANSACTION, serial);
    checkSerial(serial);
    context.refuseCausality("A transaction");
    ResultForm form = ResultForm.of(statement.id(), plan, context.access());
    BoundTransaction transaction = new BoundTransaction(plan, form, context, null);
    // A transaction that only reads can be repeated without its outcome.
    UUID requestId = transaction.mayWrite() ? context.parameters().requestId() : null;
    transaction.check(statement.query().length(), requestId != null);
    warnOfLargeData(transaction, context);
    Md5 known = context.parameters().skipMetadata() ? knownMetadata : null;
    Callback<Transaction.Outcome, RequestFailure> outcome =
        answering(
            answer,
            found -> {
              answer.transacted(found.applied());
              return form.response(found, plan.result(), known);
            });
    UUID id = checkedOrNew(requestId);
    RequestContext request = context.request(level, deadlineNanos);
    List<Transaction.Part> parts = transaction.parts();
    if (parts.isEmpty()) {
      answerWithoutRows(transaction, context, outcome);
    } else if (parts.size() > 1 || !parts.getFirst().scans().isEmpty()) {
      answer.weighs(PARTITION_WEIGHT * parts.size());
      context.coordinator().transact(id, requestId != null, transaction, serial, request, outcome);
    } else if (context.mayUse(
        parts.getFirst().table(),
        context.coordinator().token(parts.getFirst().key()),
        parts.getFirst().key())) {
      context
          .coordinator()
          .decide(
              id,
              requestId != null,
              new PartitionTransaction(statement, transaction, context.parameters()),
              serial,
              request,
              outcome.from(decided ->
                  new Transaction.Outcome(decided.applied(), decided.rows().fragment())));
    }
  }

  /** Evaluates a transaction in which each partition key is an empty {@code IN}. */
  private static void answerWithoutRows(
      Transaction transaction,
      ExecutionContext context,
      Callback<Transaction.Outcome, RequestFailure> answer) {
    switch (transaction.evaluate(List.of(), 0, context.nowSeconds())) {
      case Transaction.Evaluated evaluated ->
          answer.succeeded(new Transaction.Outcome(false, evaluated.result()));
      case Transaction.Refused refused -> answer.failed(refused.failure());
    }
  }

  private static void warnOfLargeData(Transaction transaction, ExecutionContext context) {
    for (Transaction.Part part : transaction.parts()) {
      if (part.writesStatic() || !part.written().isEmpty()) {
        context.largeData().checkPartition(part.table(), part.key(), context);
      }
    }
  }

  private static Callback<Transaction.Outcome, RequestFailure> answering(
      Consumer<Response> answer, Function<Transaction.Outcome, Response> response) {
    return Callback.of(
        outcome -> Errors.answering(answer, () -> answer.accept(response.apply(outcome))),
        failure -> answer.accept(failure.response()));
  }

  private static ConsistencyLevel quorumOf(ConsistencyLevel serial) {
    return serial == ConsistencyLevel.LOCAL_SERIAL
        ? ConsistencyLevel.LOCAL_QUORUM
        : ConsistencyLevel.QUORUM;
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
    context
        .coordinator()
        .read(
            firstRow,
            context.request(quorumOf(context.parameters().serialConsistency()), deadlineNanos),
            // The outcome is known without the row. An error would hide it from the client.
            Callback.of(finish, failure -> finish.accept(null)));
  }

  /** Returns the id that the client has sent, or a new one. */
  private UUID checkedOrNew(@Nullable UUID requestId) {
    if (requestId == null) {
      return services.random().nextUuid();
    }
    checkAge(requestId);
    return requestId;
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
