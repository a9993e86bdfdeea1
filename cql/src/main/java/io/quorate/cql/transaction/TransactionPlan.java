package io.quorate.cql.transaction;

import io.quorate.cql.expression.Expression;
import io.quorate.cql.read.SelectPlan;
import io.quorate.cql.request.ExecutionContext;
import io.quorate.cql.request.Permissions;
import io.quorate.cql.write.ModificationPlan;
import io.quorate.metadata.roles.Access;
import io.quorate.metadata.roles.Permission;
import io.quorate.metadata.schema.ColumnMetadata;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.protocol.ResultMetadata;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The plan of a transaction. Created when the statement is prepared. Immutable, safe for concurrent
 * use.
 *
 * @param lets the statements that read one row each
 * @param select the SELECT whose rows are the result; null if there is none
 * @param returned the values of the one row of the result; empty if there are none
 * @param changes the changes outside the IF
 * @param tables all tables that are read or written
 * @param compared the masked columns on which conditions depend
 * @param copied the masked columns on which changes depend
 */
public record TransactionPlan(
    List<SelectPlan> lets,
    @Nullable SelectPlan select,
    List<Expression> returned,
    List<Branch> branches,
    List<ModificationPlan> changes,
    ResultMetadata result,
    List<TableMetadata> tables,
    List<MaskedColumn> compared,
    List<MaskedColumn> copied) {

  /** A branch of the IF. The first one whose condition holds is taken. */
  public record Branch(Predicate<ExecutionContext> condition, List<ModificationPlan> changes) {}

  /** A column with a mask. */
  public record MaskedColumn(TableMetadata table, ColumnMetadata column) {}

  /** Returns the tables whose true values are needed, and which a client may not see. */
  List<TableMetadata> hiddenTables(Access client) {
    return Stream.concat(compared.stream(), copied.stream())
        .map(MaskedColumn::table)
        .filter(table -> !Permissions.has(client, Permission.UNMASK, table))
        .toList();
  }

  /** Returns the LETs and the SELECT. */
  public List<SelectPlan> reads() {
    return Stream.concat(lets.stream(), Stream.ofNullable(select)).toList();
  }

  /** Returns the changes of all branches, and those outside the IF. */
  public List<ModificationPlan> allChanges() {
    return Stream.concat(branches.stream().flatMap(each -> each.changes.stream()), changes.stream())
        .toList();
  }
}
