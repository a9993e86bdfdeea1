package io.quorate.cql.transaction;

import io.quorate.cql.expression.Expression;
import io.quorate.cql.expression.ExpressionBuilder;
import io.quorate.cql.expression.Markers;
import io.quorate.cql.expression.References;
import io.quorate.cql.parser.ParsedStatement;
import io.quorate.cql.parser.QualifiedName;
import io.quorate.cql.parser.Selector;
import io.quorate.cql.parser.Term;
import io.quorate.cql.read.LockedSelect;
import io.quorate.cql.read.SelectPlan;
import io.quorate.cql.read.SelectPlanner;
import io.quorate.cql.request.RequestException;
import io.quorate.cql.request.Schema;
import io.quorate.cql.write.ModificationPlan;
import io.quorate.cql.write.ModificationPlanner;
import io.quorate.metadata.schema.ColumnMetadata;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.protocol.ColumnSpec;
import io.quorate.protocol.ResultMetadata;
import io.quorate.protocol.types.CqlType;
import io.quorate.protocol.types.CqlType.Scalar;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Creates the {@link TransactionPlan} of one statement. Used once. */
public final class TransactionPlanner {
  private final Schema schema;
  private final Function<TableMetadata, ExpressionBuilder> expressions;
  private final Map<String, NamedRead> lets = new LinkedHashMap<>();
  private final Map<UUID, TableMetadata> tables = new LinkedHashMap<>();
  private final Set<TransactionPlan.MaskedColumn> compared = new LinkedHashSet<>();
  private final Set<TransactionPlan.MaskedColumn> copied = new LinkedHashSet<>();

  /**
   * A planned LET.
   *
   * @param selectors empty for {@code *}
   */
  private record NamedRead(int index, SelectPlan plan, List<Selector> selectors) {}

  /**
   * Creates a planner.
   *
   * @param expressions returns a builder for the terms of a statement on a table
   */
  public TransactionPlanner(Schema schema, Function<TableMetadata, ExpressionBuilder> expressions) {
    this.schema = schema;
    this.expressions = expressions;
  }

  public TransactionPlan plan(ParsedStatement.TransactionBlock block) {
    List<ParsedStatement> statements = block.statements();
    if (statements.isEmpty()
        || (statements.size() == block.lets().size() && block.returned().isEmpty())) {
      throw RequestException.invalid(
          "The transaction neither returns nor changes anything. Add a SELECT or a change");
    }
    block.lets().forEach(this::let);
    SelectPlan select = block.select() == null ? null : select(block.select(), false);
    List<List<ModificationPlan>> branchChanges =
        block.branches().stream().map(branch -> changes(branch.changes())).toList();
    List<ModificationPlan> changes = changes(block.changes());
    List<TransactionPlan.Branch> branches = new ArrayList<>();
    BranchConditions conditions =
        new BranchConditions(this, reference -> value(reference, compared));
    for (ParsedStatement.Branch branch : block.branches()) {
      branches.add(
          new TransactionPlan.Branch(
              conditions.of(branch.condition()), branchChanges.get(branches.size())));
    }
    List<ColumnSpec> columns = new ArrayList<>();
    List<Expression> returned = new ArrayList<>();
    block.returned().forEach(selector -> returned.add(returned(selector, columns)));
    return new TransactionPlan(
        lets.values().stream().map(NamedRead::plan).toList(),
        select,
        List.copyOf(returned),
        List.copyOf(branches),
        changes,
        select != null
            ? select.selection().metadata()
            : columns.isEmpty() ? ResultMetadata.EMPTY : new ResultMetadata(columns),
        List.copyOf(tables.values()),
        List.copyOf(compared),
        List.copyOf(copied));
  }

  private TableMetadata table(QualifiedName name) {
    if (schema.virtualTable(name) != null) {
      throw RequestException.invalid("A transaction cannot use system tables");
    }
    TableMetadata table = schema.table(name);
    if (table.isView()) {
      throw RequestException.invalid(
          "A transaction cannot use the materialized view " + table + ". Use its table");
    }
    if (table.isCounter()) {
      throw RequestException.invalid(
          "A transaction cannot use the counters of "
              + table
              + ". It can add to a column of type bigint");
    }
    tables.putIfAbsent(table.id(), table);
    return table;
  }

  private SelectPlan select(ParsedStatement.Select select, boolean isLet) {
    TableMetadata table = table(select.table());
    SelectPlan plan = SelectPlanner.plan(table, select, expressions.apply(table), false);
    LockedSelect.check(plan, isLet);
    return plan;
  }

  private void let(ParsedStatement.Let let) {
    if (let.select().json()) {
      throw RequestException.invalid("A LET cannot select JSON");
    }
    NamedRead read =
        new NamedRead(lets.size(), select(let.select(), true), let.select().selectors());
    if (lets.putIfAbsent(let.name(), read) != null) {
      throw RequestException.invalid("Two LETs have the name " + let.name());
    }
  }

  private List<ModificationPlan> changes(List<ParsedStatement.Modification> changes) {
    return changes.stream().map(this::change).toList();
  }

  private ModificationPlan change(ParsedStatement.Modification change) {
    if (change.conditions().kind() != ParsedStatement.Conditions.Kind.NONE) {
      throw RequestException.invalid(
          "A change in a transaction cannot have its own IF. Read the row with LET, and use IF ... THEN");
    }
    if (change.attributes().timestamp() != null) {
      throw RequestException.invalid("A change in a transaction cannot have USING TIMESTAMP");
    }
    TableMetadata table = table(change.table());
    ExpressionBuilder keys = expressions.apply(table);
    return new ModificationPlanner(table, keys, keys.with(reference -> value(reference, copied)))
        .plan(change);
  }

  /** Converts a value of the result, and adds its column. It is computed from masked values. */
  private Expression returned(Selector selector, List<ColumnSpec> columns) {
    Term term = selector.term();
    ExpressionBuilder builder = builder(term, reference -> value(reference, new HashSet<>()));
    CqlType type = requiredType(term, builder);
    String name = selector.alias() != null ? selector.alias() : builder.types().name(term);
    ColumnSpec column = spec(term, name, type);
    columns.add(column);
    return builder.build(term, column);
  }

  // ---- references

  /** Returns the position of a LET. */
  int index(String name) {
    return read(name).index;
  }

  private NamedRead read(String name) {
    NamedRead read = lets.get(name);
    if (read == null) {
      throw RequestException.invalid("No LET has the name " + name);
    }
    return read;
  }

  /**
   * Looks up a reference.
   *
   * @param masked gets the masked columns from which the value is computed
   */
  private Expression.Referenced value(
      Term.Reference reference, Set<TransactionPlan.MaskedColumn> masked) {
    NamedRead read = read(reference.row());
    List<ColumnSpec> columns = read.plan.selection().metadata().columns();
    for (int i = 0; i < columns.size(); i++) {
      if (columns.get(i).name().equals(reference.column())) {
        Term selected =
            read.selectors.isEmpty()
                ? new Term.Column(reference.column())
                : read.selectors.get(i).term();
        addMasked(selected, read.plan.table(), masked);
        return new Expression.Referenced(columns.get(i).type(), read.index, i);
      }
    }
    throw RequestException.invalid(
        "The LET %s selects no column %s".formatted(reference.row(), reference.column()));
  }

  private static void addMasked(
      Term term, TableMetadata table, Set<TransactionPlan.MaskedColumn> masked) {
    ColumnMetadata column = term instanceof Term.Column name ? table.column(name.name()) : null;
    if (column != null && column.mask() != null) {
      masked.add(new TransactionPlan.MaskedColumn(table, column));
    }
    term.parts().forEach(part -> addMasked(part, table, masked));
  }

  /** Returns a builder for a term that is not a part of a statement on a table. */
  ExpressionBuilder builder(Term term, References references) {
    return expressions.apply(tableOf(term)).with(references);
  }

  /** Returns the description of a column of the result, or of a marker beside a term. */
  ColumnSpec spec(Term term, String name, CqlType type) {
    return Schema.spec(tableOf(term), Markers.shortened(name), type);
  }

  /** Returns the table of the first reference in a term, or else that of the first statement. */
  private TableMetadata tableOf(Term term) {
    Term.Reference first = firstReference(term);
    return first != null ? read(first.row()).plan.table() : tables.values().iterator().next();
  }

  static Term.@Nullable Reference firstReference(Term term) {
    if (term instanceof Term.Reference reference) {
      return reference;
    }
    for (Term part : term.parts()) {
      Term.Reference found = firstReference(part);
      if (found != null) {
        return found;
      }
    }
    return null;
  }

  /** Returns the type of a term that has no receiver. */
  CqlType requiredType(Term term, ExpressionBuilder builder) {
    CqlType type = builder.types().own(term);
    if (type != null) {
      return type;
    }
    if (term instanceof Term.Part) {
      return builder.reference(term, spec(term, "", Scalar.BLOB)).type(); // reports the fault
    }
    if (term instanceof Term.Call call) {
      return builder.types().function(call).result(); // reports the fault
    }
    throw RequestException.invalid(
        "Cannot infer the type of %1$s. Use a reference, or a type hint such as (int) %1$s"
            .formatted(term));
  }
}
