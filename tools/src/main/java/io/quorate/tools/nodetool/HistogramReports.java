package io.quorate.tools.nodetool;

import io.quorate.admin.api.TableAnswers.Distribution;
import io.quorate.admin.api.TableAnswers.RequestDistributions;
import io.quorate.admin.api.TableAnswers.TableDistributions;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Formats histograms exactly like Cassandra's nodetool, because scripts read this output. All cells
 * of a table have the same width.
 */
final class HistogramReports {
  private static final List<String> ROWS = List.of("50%", "75%", "95%", "98%", "99%", "Min", "Max");

  private HistogramReports() {}

  /**
   * @param values null if Quorate has no such requests
   */
  private record Column(String title, String unit, @Nullable Distribution values, int decimals) {
    String cell(int row) {
      double[] cells =
          values == null
              ? new double[ROWS.size()]
              : new double[] {
                values.p50(),
                values.p75(),
                values.p95(),
                values.p98(),
                values.p99(),
                (double) values.min(),
                (double) values.max()
              };
      return String.format(Locale.ROOT, "%." + decimals + "f", cells[row]);
    }
  }

  private static Column micros(String title, @Nullable Distribution values) {
    return new Column(title, "(micros)", values, 2);
  }

  static String requests(RequestDistributions requests) {
    List<Column> columns =
        List.of(
            micros("Read Latency", requests.readMicros()),
            micros("Write Latency", requests.writeMicros()),
            micros("Range Latency", requests.rangeMicros()),
            micros("CAS Read Latency", requests.casReadMicros()),
            micros("CAS Write Latency", requests.casWriteMicros()),
            micros("View Write Latency", null));
    return "proxy histograms\n" + table(columns, 19);
  }

  static String tables(List<TableDistributions> tables) {
    StringBuilder out = new StringBuilder();
    for (TableDistributions table : tables) {
      if (table.partitionBytes().count() == 0) {
        out.append("No SSTables exist, so the partition sizes and cell counts are unknown\n");
      }
      out.append(table.keyspace() + "/" + table.table() + " histograms\n");
      List<Column> columns =
          List.of(
              micros("Read Latency", table.readMicros()),
              micros("Write Latency", table.writeMicros()),
              new Column("SSTables", "", table.sstablesPerRead(), 2),
              new Column("Partition Size", "(bytes)", table.partitionBytes(), 0),
              new Column("Cell Count", "", table.partitionCells(), 0));
      out.append(table(columns, 18));
    }
    return out.toString();
  }

  private static String table(List<Column> columns, int width) {
    StringBuilder out = new StringBuilder();
    line(out, "Percentile", columns.stream().map(Column::title).toList(), width);
    line(out, "", columns.stream().map(Column::unit).toList(), width);
    for (String row : ROWS) {
      line(
          out, row, columns.stream().map(column -> column.cell(ROWS.indexOf(row))).toList(), width);
    }
    return out.append('\n').toString();
  }

  private static void line(StringBuilder out, String first, List<String> cells, int width) {
    out.append(String.format(Locale.ROOT, "%-10s", first));
    cells.forEach(cell -> out.append(String.format(Locale.ROOT, "%" + width + "s", cell)));
    out.append('\n');
  }
}
