package io.quorate.migrate.schema;

import io.quorate.protocol.types.Identifiers;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Moves the constraints of columns. The target has those of the source only while no rows are
 * copied, because they would refuse the copy: a row may be older than its constraint, and cells
 * with different write times need separate statements, which cannot all set the columns that are
 * NOT NULL. Other constraints of the target stay, and apply to the copy.
 *
 * @param isMoved selects tables of the source
 */
public record MovedConstraints(
    ClusterSchema source, ClusterSchema target, Predicate<TableDefinition> isMoved) {

  /** A column, with its text after CHECK in each cluster. */
  private record Column(TableDefinition table, String name, String inSource, String inTarget) {
    /** The servers may differ in the parentheses of {@code JSON()}. */
    boolean isSame() {
      return inSource.replace("JSON()", "JSON").equals(inTarget.replace("JSON()", "JSON"));
    }

    String alter() {
      return "ALTER TABLE " + table.quoted() + " ALTER " + Identifiers.quoteIfNeeded(name);
    }

    @Override
    public String toString() {
      return table + "." + name;
    }
  }

  /** Returns the columns that have constraints in one of the clusters. */
  private Stream<Column> columns() {
    return source.tables().stream()
        .filter(isMoved)
        .flatMap(table ->
            table.columns().stream()
                .map(column ->
                    new Column(
                        table,
                        column.name(),
                        source.described().check(table, column.name()),
                        target.described().check(table, column.name()))))
        .filter(column -> !(column.inSource + column.inTarget).isEmpty());
  }

  /** Returns a remark for each column whose constraints will differ in the target. */
  List<Remark> remarks() {
    if (!target.facts().hasConstraints()) {
      return columns()
          .map(column -> Remark.cannotMove(column.toString(), "the target has no constraints"))
          .toList();
    }
    String text = "the column has other constraints in the target, which may refuse rows";
    return columns()
        .filter(column -> !column.inTarget.isEmpty() && !column.isSame())
        .map(column -> Remark.differs(column.toString(), text))
        .toList();
  }

  /** Returns the statements that must precede a copy of rows. */
  public List<TargetStatement> drop() {
    return columns()
        .filter(Column::isSame)
        .map(column -> TargetStatement.required(column.toString(), column.alter() + " DROP CHECK"))
        .toList();
  }

  /** Returns the statements that follow the last copy of rows. */
  public List<TargetStatement> add() {
    return columns()
        .filter(column -> target.facts().hasConstraints() && column.inTarget.isEmpty())
        .filter(column -> target.counterpart(column.table).isPresent())
        .map(column ->
            TargetStatement.of(column.toString(), column.alter() + " CHECK " + column.inSource))
        .toList();
  }
}
