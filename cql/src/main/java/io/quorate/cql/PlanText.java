package io.quorate.cql;

import io.quorate.cql.read.SelectPlan;
import io.quorate.metadata.schema.TableMetadata;
import java.util.stream.Collectors;

/** Describes the plans of traced statements. */
final class PlanText {
  private PlanText() {}

  static String of(Plan plan) {
    return switch (plan) {
      case Plan.Read read -> of(read.select());
      case Plan.ReadVirtual virtual -> "reading the system table " + virtual.select().table();
      case Plan.Explained explained -> "explaining a read of " + explained.select().table();
      case Plan.Write write ->
          "writing to "
              + write.modification().table()
              + (write.modification().isConditional() ? ", if a condition holds" : "");
      case Plan.WriteBatch batch -> "writing a batch to " + tablesOf(batch);
      case Plan.Transact transact -> "running a transaction on " + tablesOf(transact);
      case Plan.Direct direct -> "executing a statement that is not about rows";
    };
  }

  private static String tablesOf(Plan plan) {
    return plan.tables().stream().map(TableMetadata::toString).collect(Collectors.joining(", "));
  }

  private static String of(SelectPlan select) {
    if (select.changes() != null) {
      return "reading the changes of " + select.table();
    }
    if (select.nearest() != null) {
      return "searching " + select.table() + " for the nearest vectors";
    }
    String way =
        select.isByKey()
            ? "reading " + select.table() + " by partition key"
            : select.restrictions().hasTokenRange()
                ? "scanning a range of tokens of " + select.table()
                : "scanning the whole table " + select.table();
    return select.restrictions().filters().isEmpty() ? way : way + ", and filtering the rows";
  }
}
