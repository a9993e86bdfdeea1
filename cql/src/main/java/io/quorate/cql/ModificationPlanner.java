package io.quorate.cql;

import io.quorate.coordinator.metadata.ColumnMetadata;
import io.quorate.coordinator.metadata.ColumnMetadata.Kind;
import io.quorate.coordinator.metadata.TableMetadata;
import io.quorate.cql.ModificationPlan.Target;
import io.quorate.cql.RestrictionAnalyzer.Purpose;
import io.quorate.cql.parser.Relation;
import io.quorate.cql.parser.Statement;
import io.quorate.cql.parser.Statement.Assignment;
import io.quorate.cql.parser.SyntaxException;
import io.quorate.cql.parser.Term;
import io.quorate.protocol.ColumnSpec;
import io.quorate.protocol.types.CqlType;
import io.quorate.protocol.types.CqlType.ListType;
import io.quorate.protocol.types.CqlType.MapType;
import io.quorate.protocol.types.CqlType.Scalar;
import io.quorate.protocol.types.CqlType.SetType;
import io.quorate.protocol.types.CqlType.UserType;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Creates {@link ModificationPlan}s. Used for one statement. */
final class ModificationPlanner {
  private final TableMetadata table;
  private final ExpressionBuilder expressions;
  private final List<ColumnOperation> staticOperations = new ArrayList<>();
  private final List<ColumnOperation> rowOperations = new ArrayList<>();

  ModificationPlanner(TableMetadata table, ExpressionBuilder expressions) {
    this.table = table;
    this.expressions = expressions;
  }

  ModificationPlan plan(Statement.Modification statement) {
    return switch (statement) {
      case Statement.Insert insert -> insert(insert);
      case Statement.InsertJson insert -> insertJson(insert);
      case Statement.Update update -> update(update);
      case Statement.Delete delete -> delete(delete);
    };
  }

  private ColumnSpec spec(ColumnMetadata column) {
    return new ColumnSpec(table.keyspace(), table.name(), column.name(), column.type());
  }

  private @Nullable Expression attribute(@Nullable Term term, String name, CqlType type) {
    return term == null
        ? null
        : expressions.build(term, new ColumnSpec(table.keyspace(), table.name(), name, type));
  }

  private void add(ColumnOperation operation) {
    ColumnMetadata column = operation.column();
    List<ColumnOperation> operations =
        column.kind() == Kind.STATIC ? staticOperations : rowOperations;
    for (ColumnOperation other : operations) {
      if (other.column().equals(column) && !(other.isPartial() && operation.isPartial())) {
        throw new SyntaxException("Multiple incompatible setting of column " + column.name());
      }
    }
    operations.add(operation);
  }

  private static List<ColumnOperation> byColumn(List<ColumnOperation> operations) {
    return operations.stream()
        .sorted(Comparator.comparingInt(operation -> operation.column().id()))
        .toList();
  }

  private ModificationPlan finish(
      Restrictions restrictions,
      boolean marksRow,
      Target target,
      Statement.Modification statement) {
    Statement.Attributes attributes = statement.attributes();
    if (table.isCounter() && attributes.timestamp() != null) {
      throw RequestException.invalid("Cannot provide custom timestamp for counter updates");
    }
    if (table.isCounter() && attributes.timeToLive() != null) {
      throw RequestException.invalid("Cannot provide custom TTL for counter updates");
    }
    Conditions conditions =
        Conditions.of(table, statement.conditions(), target == Target.STATIC_ROW, expressions);
    if (!conditions.isEmpty()) {
      if (table.isCounter()) {
        throw RequestException.invalid("Conditional updates are not supported on counter tables");
      }
      checkConditional(restrictions, statement);
    }
    return new ModificationPlan(
        table,
        restrictions,
        byColumn(staticOperations),
        byColumn(rowOperations),
        marksRow,
        target,
        attribute(attributes.timestamp(), "[timestamp]", Scalar.BIGINT),
        attribute(attributes.timeToLive(), "[ttl]", Scalar.INT),
        conditions);
  }

  private static void checkConditional(
      Restrictions restrictions, Statement.Modification statement) {
    if (statement.attributes().timestamp() != null) {
      throw RequestException.invalid("Cannot provide custom timestamp for conditional updates");
    }
    String what = statement instanceof Statement.Delete ? "deletions" : "updates";
    if (restrictions.partitionKey().values().stream().anyMatch(values -> !values.isOne())) {
      throw RequestException.invalid(
          "IN on the partition key is not supported with conditional " + what);
    }
    if (restrictions.clustering().stream()
        .anyMatch(each -> each.equal() != null && !each.equal().isOne())) {
      throw RequestException.invalid(
          "IN on the clustering key columns is not supported with conditional " + what);
    }
  }

  // ---- INSERT

  private void refuseCounters() {
    if (table.isCounter()) {
      throw RequestException.invalid(
          "INSERT statements are not allowed on counter tables, use UPDATE instead");
    }
  }

  private ModificationPlan insertJson(Statement.InsertJson insert) {
    refuseCounters();
    ColumnSpec text = new ColumnSpec(table.keyspace(), table.name(), "[json]", Scalar.TEXT);
    JsonRow row = new JsonRow(table, expressions.build(insert.json(), text), insert.keepsOmitted());
    Map<Integer, Values> partitionKey = new TreeMap<>();
    for (ColumnMetadata column : table.partitionKey()) {
      partitionKey.put(column.position(), keyValue(row, column));
    }
    List<ClusteringRestriction> clustering =
        table.clustering().stream()
            .map(column -> ClusteringRestriction.equal(List.of(column), keyValue(row, column)))
            .toList();
    for (ColumnMetadata column : table.columns()) {
      if (!column.isPrimaryKey()) {
        add(new ColumnOperation.Assign(column, value(row, column)));
      }
    }
    return finish(
        new Restrictions(partitionKey, null, null, clustering, List.of()),
        true,
        Target.ROWS,
        insert);
  }

  private static Expression value(JsonRow row, ColumnMetadata column) {
    return new Expression.JsonColumn(column.type(), row, column.name());
  }

  private static Values keyValue(JsonRow row, ColumnMetadata column) {
    return new Values.One(column.name(), value(row, column));
  }

  private ModificationPlan insert(Statement.Insert insert) {
    refuseCounters();
    if (insert.columns().size() != insert.values().size()) {
      throw RequestException.invalid("Unmatched column names/values");
    }
    List<Relation> keys = new ArrayList<>();
    Set<String> seen = new HashSet<>();
    for (int i = 0; i < insert.columns().size(); i++) {
      String name = insert.columns().get(i);
      ColumnMetadata column = RestrictionAnalyzer.column(table, name);
      if (!seen.add(name)) {
        throw RequestException.invalid("The column names contains duplicates");
      }
      Term value = insert.values().get(i);
      if (column.isPrimaryKey()) {
        keys.add(new Relation(new Relation.Column(name), Relation.Operator.EQUAL, value));
      } else {
        add(new ColumnOperation.Assign(column, expressions.build(value, spec(column))));
      }
    }
    boolean onlyStatic =
        isOnlyStatic(insert)
            && table.clustering().stream().noneMatch(column -> seen.contains(column.name()));
    Restrictions restrictions =
        RestrictionAnalyzer.analyze(table, keys, expressions, Purpose.UPDATE, onlyStatic);
    return finish(restrictions, !onlyStatic, onlyStatic ? Target.STATIC_ROW : Target.ROWS, insert);
  }

  // ---- UPDATE

  private ModificationPlan update(Statement.Update update) {
    // The markers are numbered already. This order only decides which error is reported first.
    update.assignments().forEach(assignment -> add(operation(assignment)));
    boolean onlyStatic = isOnlyStatic(update);
    Restrictions restrictions =
        RestrictionAnalyzer.analyze(table, update.where(), expressions, Purpose.UPDATE, onlyStatic);
    return finish(restrictions, false, onlyStatic ? Target.STATIC_ROW : Target.ROWS, update);
  }

  /** Returns whether a statement on single columns neither changes nor checks any row. */
  private boolean isOnlyStatic(Statement.Modification statement) {
    return rowOperations.isEmpty() && !staticOperations.isEmpty() && !hasRowConditions(statement);
  }

  private boolean hasRowConditions(Statement.Modification statement) {
    return statement.conditions().columns().stream()
        .anyMatch(each -> RestrictionAnalyzer.column(table, each.column()).kind() != Kind.STATIC);
  }

  private ColumnOperation operation(Assignment assignment) {
    ColumnMetadata column = RestrictionAnalyzer.column(table, assignment.column());
    if (column.isPrimaryKey()) {
      throw RequestException.invalid("PRIMARY KEY part " + column.name() + " found in SET part");
    }
    CqlType type = column.type();
    if (type == Scalar.COUNTER) {
      return increment(column, assignment);
    }
    return switch (assignment.operation()) {
      case SET ->
          new ColumnOperation.Assign(column, expressions.build(assignment.value(), spec(column)));
      case APPEND -> {
        requireCollection(column, "+", assignment.value());
        yield new ColumnOperation.Append(
            column, expressions.build(assignment.value(), spec(column)));
      }
      case PREPEND -> {
        if (!(type instanceof ListType) || type.isFrozen()) {
          throw invalidOperation(column, "+");
        }
        yield new ColumnOperation.Prepend(
            column, expressions.build(assignment.value(), spec(column)));
      }
      case REMOVE -> {
        requireCollection(column, "-", assignment.value());
        CqlType removed = ColumnOperation.removedType(type);
        if (removed == null) {
          throw RequestException.notYet("Removing values from list " + column.name());
        }
        yield new ColumnOperation.Remove(
            column,
            expressions.build(
                assignment.value(), Markers.as(spec(column), column.name(), removed)));
      }
      case SET_ELEMENT -> setElement(column, assignment);
      case SET_FIELD -> setField(column, assignment);
    };
  }

  private static RequestException invalidOperation(ColumnMetadata column, String operator) {
    return RequestException.invalid(
        "Invalid operation ("
            + column.name()
            + " = "
            + column.name()
            + " "
            + operator
            + " ...) for "
            + (column.type().isCollection() ? "frozen" : "non")
            + " collection column "
            + column.name());
  }

  private ColumnOperation increment(ColumnMetadata column, Assignment assignment) {
    if (assignment.value() instanceof Term.Literal literal
        && literal.kind() == Term.LiteralKind.NULL) {
      throw RequestException.invalid("Invalid null value for counter increment/decrement");
    }
    return switch (assignment.operation()) {
      case APPEND, REMOVE ->
          new ColumnOperation.Increment(
              column,
              expressions.build(assignment.value(), spec(column)),
              assignment.operation() == Assignment.Operation.REMOVE);
      case SET ->
          throw RequestException.invalid(
              "Cannot set the value of counter column "
                  + column.name()
                  + " (counters can only be incremented/decremented, not set)");
      case PREPEND ->
          throw RequestException.invalid(
              "Invalid operation (%1$s = %2$s - %1$s) for non list column %1$s"
                  .formatted(column.name(), assignment.value()));
      case SET_ELEMENT -> throw invalidOperation(column, "[]");
      case SET_FIELD -> setField(column, assignment);
    };
  }

  private static void requireCollection(ColumnMetadata column, String operator, Term value) {
    if (!column.type().isCollection()) {
      throw RequestException.invalid(
          "Invalid operation (%1$s = %1$s %2$s %3$s) for non counter column %1$s"
              .formatted(column.name(), operator, value));
    }
    if (column.type().isFrozen()) {
      throw invalidOperation(column, operator);
    }
  }

  private ColumnOperation setElement(ColumnMetadata column, Assignment assignment) {
    if (column.type() instanceof ListType list && !list.isFrozen()) {
      throw RequestException.notYet("Setting an element of list " + column.name() + " by index");
    }
    Term key = assignment.key();
    if (!(column.type() instanceof MapType map) || map.isFrozen() || key == null) {
      throw invalidOperation(column, "[]");
    }
    ColumnSpec spec = spec(column);
    return new ColumnOperation.PutEntry(
        column,
        expressions.build(key, Markers.as(spec, "key(" + column.name() + ")", map.key())),
        expressions.build(
            assignment.value(), Markers.as(spec, "value(" + column.name() + ")", map.value())));
  }

  private ColumnOperation setField(ColumnMetadata column, Assignment assignment) {
    String field = ((Term.Literal) Objects.requireNonNull(assignment.key())).text();
    int index = fieldIndex(column, field);
    CqlType type = ((UserType) column.type()).fieldTypes().get(index);
    return new ColumnOperation.SetField(
        column,
        index,
        expressions.build(
            assignment.value(), Markers.as(spec(column), column.name() + "." + field, type)));
  }

  private static int fieldIndex(ColumnMetadata column, String field) {
    if (!(column.type() instanceof UserType user) || user.isFrozen()) {
      throw RequestException.invalid(
          "Invalid operation ("
              + column.name()
              + "."
              + field
              + " = ...) for "
              + (column.type() instanceof UserType ? "frozen UDT" : "non-UDT")
              + " column "
              + column.name());
    }
    int index = user.fieldIndex(field);
    if (index < 0) {
      throw RequestException.invalid(
          "UDT column " + column.name() + " does not have a field named " + field);
    }
    return index;
  }

  // ---- DELETE

  private ModificationPlan delete(Statement.Delete delete) {
    delete.deletions().stream().distinct().forEach(deletion -> add(operation(deletion)));
    Restrictions restrictions =
        RestrictionAnalyzer.analyze(
            table, delete.where(), expressions, Purpose.DELETE, isOnlyStatic(delete));
    checkWholeKey(delete, restrictions);
    return finish(restrictions, false, target(delete, restrictions), delete);
  }

  /** A conditional deletion is about one row, or about static columns. */
  private void checkWholeKey(Statement.Delete delete, Restrictions restrictions) {
    if (delete.conditions().kind() == Statement.Conditions.Kind.NONE) {
      return;
    }
    boolean deletesRows = staticOperations.isEmpty() || !rowOperations.isEmpty();
    if (!restrictions.namesRows(table) && (deletesRows || hasRowConditions(delete))) {
      throw RequestException.invalid(
          "DELETE statements must restrict all PRIMARY KEY columns with equality relations in"
              + " order to "
              + (deletesRows ? "delete" : "use IF condition on")
              + " non static columns");
    }
  }

  private Target target(Statement.Delete delete, Restrictions restrictions) {
    if (delete.deletions().isEmpty()) {
      return restrictions.clustering().isEmpty() ? Target.DELETED_PARTITION : Target.DELETED_ROWS;
    }
    if (isOnlyStatic(delete)) {
      return Target.STATIC_ROW;
    }
    if (!restrictions.namesRows(table)) {
      throw RequestException.invalid("Range deletions are not supported for specific columns");
    }
    return Target.ROWS;
  }

  private ColumnOperation operation(Statement.Deletion deletion) {
    ColumnMetadata column = RestrictionAnalyzer.column(table, deletion.column());
    if (column.isPrimaryKey()) {
      throw RequestException.invalid(
          "Invalid identifier "
              + column.name()
              + " for deletion (should not be a PRIMARY KEY"
              + " part)");
    }
    Term element = deletion.element();
    if (element != null) {
      if (column.type() instanceof ListType) {
        throw RequestException.notYet("Deleting an element of list " + column.name() + " by index");
      }
      ColumnSpec key =
          switch (column.type()) {
            case MapType map when !map.isFrozen() ->
                Markers.as(spec(column), "key(" + column.name() + ")", map.key());
            case SetType set when !set.isFrozen() ->
                Markers.as(spec(column), "value(" + column.name() + ")", set.element());
            default ->
                throw RequestException.invalid(
                    "Invalid deletion operation for "
                        + (column.type().isCollection() ? "frozen" : "non")
                        + " collection column "
                        + column.name());
          };
      return new ColumnOperation.DeleteEntry(column, expressions.build(element, key));
    }
    String field = deletion.field();
    return field != null
        ? new ColumnOperation.DeleteField(column, fieldIndex(column, field))
        : new ColumnOperation.DeleteColumn(column);
  }
}
