package io.quorate.cql;

import io.quorate.coordinator.request.SerialStatement;
import io.quorate.coordinator.request.Transaction;
import io.quorate.cql.request.ExecutionContext;
import io.quorate.cql.request.RequestException;
import io.quorate.cql.transaction.BoundTransaction;
import io.quorate.cql.transaction.ResultForm;
import io.quorate.cql.transaction.TransactionPlan;
import io.quorate.metadata.roles.Access;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.protocol.QueryParameters;
import io.quorate.sstable.row.ReadLimits;
import java.util.List;

/**
 * A transaction on one partition. It takes no lock: the proposer of the partition evaluates it like
 * a conditional update.
 */
final class PartitionTransaction implements SerialStatement {
  private final PlannedStatement statement;
  private final BoundTransaction transaction;
  private final Transaction.Part part;
  private final QueryParameters parameters;

  /**
   * Wraps a transaction with one part.
   *
   * @param parameters of the request, with its values
   */
  PartitionTransaction(
      PlannedStatement statement, BoundTransaction transaction, QueryParameters parameters) {
    this.statement = statement;
    this.transaction = transaction;
    this.part = transaction.parts().getFirst();
    this.parameters = parameters;
  }

  /**
   * Returns a transaction that another node has forwarded. That node has checked the permissions,
   * and the form of the result shows whether the client sees the masks of the table.
   */
  static PartitionTransaction received(
      PlannedStatement statement, byte[] key, ResultForm form, ExecutionContext context) {
    if (statement.plan() instanceof Plan.Transact transact) {
      TransactionPlan plan = transact.transaction();
      for (Access access : List.of(Access.ANONYMOUS, Access.NONE)) {
        if (form.equals(ResultForm.of(statement.id(), plan, access))) {
          BoundTransaction bound =
              new BoundTransaction(plan, form, context.reading(access, List.of()), key);
          if (bound.parts().size() == 1 && bound.parts().getFirst().scans().isEmpty()) {
            return new PartitionTransaction(statement, bound, context.parameters());
          }
        }
      }
    }
    throw RequestException.invalid(
        "The table has changed while the transaction was executed. It was not applied; send it again");
  }

  @Override
  public boolean isTransaction() {
    return true;
  }

  @Override
  public TableMetadata table() {
    return part.table();
  }

  @Override
  public byte[] key() {
    return part.key();
  }

  @Override
  public byte[] encoded() {
    return ForwardedStatement.encode(
        part.key(),
        transaction.form(),
        List.of(statement),
        List.of(parameters.values()),
        parameters);
  }

  @Override
  public ReadLimits rows(long nowSeconds) {
    return part.rows().at(nowSeconds);
  }

  @Override
  public Evaluation evaluate(byte[] fragment, long timestampMicros, long nowSeconds) {
    return switch (transaction.evaluate(List.of(fragment), timestampMicros, nowSeconds)) {
      case Transaction.Evaluated evaluated ->
          new Answered(evaluated.mutations().getFirst(), evaluated.result());
      case Transaction.Refused refused -> new Refused(refused.failure());
    };
  }
}
