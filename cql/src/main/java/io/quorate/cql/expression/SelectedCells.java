package io.quorate.cql.expression;

import io.quorate.cql.request.ExecutionContext;
import io.quorate.metadata.schema.ColumnMetadata;
import io.quorate.sstable.row.CellSelection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The cells that the selectors of a SELECT read. Created when the statement is planned; immutable.
 *
 * @param columns the columns that are read whole
 * @param elements the parts of sets and maps, whose bounds may be markers
 */
public record SelectedCells(CellSelection columns, List<Elements> elements) {
  /**
   * {@code m[from..to]}, or {@code m[key]} with the key as both ends.
   *
   * @param from null for the first element
   * @param to null for the last element
   */
  record Elements(ColumnMetadata column, @Nullable Expression from, @Nullable Expression to) {}

  /** Adds the cells for the values of one execution. */
  public void addTo(WantedCells cells, ExecutionContext context) {
    cells.add(columns);
    for (Elements part : elements) {
      cells.addElements(
          part.column,
          part.from == null ? null : part.from.bytes(context),
          part.to == null ? null : part.to.bytes(context));
    }
  }
}
