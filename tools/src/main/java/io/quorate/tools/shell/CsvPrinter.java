package io.quorate.tools.shell;

import io.quorate.client.Row;
import io.quorate.protocol.ColumnSpec;
import io.quorate.tools.cli.ResultPrinter;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;

/** Prints a result as CSV, under a line with the names of the columns. */
final class CsvPrinter implements ResultPrinter {
  private final List<ColumnSpec> columns;
  private final PrintWriter out;

  CsvPrinter(List<ColumnSpec> columns, PrintWriter out) {
    this.columns = columns;
    this.out = out;
    out.println(String.join(",", columns.stream().map(column -> quoted(column.name())).toList()));
  }

  @Override
  public void page(List<Row> rows) {
    for (Row row : rows) {
      List<String> cells = new ArrayList<>();
      for (int column = 0; column < columns.size(); column++) {
        cells.add(
            row.isNull(column) ? "" : quoted(ResultPrinter.text(columns.get(column), row, column)));
      }
      out.println(String.join(",", cells));
    }
  }

  private static String quoted(String text) {
    boolean isPlain = text.indexOf(',') < 0 && text.indexOf('"') < 0;
    return isPlain ? text : '"' + text.replace("\"", "\"\"") + '"';
  }
}
