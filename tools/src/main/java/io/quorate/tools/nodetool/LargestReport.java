package io.quorate.tools.nodetool;

import io.quorate.node.api.TableAnswers.Largest;
import io.quorate.tools.cli.Amounts;
import io.quorate.tools.cli.TextTable;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.StringJoiner;

/** Formats the largest partitions, rows and collections of one node for 80 columns. */
final class LargestReport {
  /** The width that the other columns leave for the key. */
  private static final int KEY_WIDTH = 44;

  private LargestReport() {}

  static String of(Largest[] answer) {
    if (answer.length == 0) {
      return "the SSTables of this node have no large partition, row or collection\n";
    }
    Map<String, TextTable> sections = new LinkedHashMap<>();
    for (Largest each : answer) {
      String title = each.kind() + "s of " + each.keyspace() + "." + each.table();
      sections
          .computeIfAbsent(title, _ -> new TextTable("Size", items(each), "Tombstones", "Key"))
          .row(
              Amounts.bytes(each.bytes()),
              Amounts.count(each.items()),
              Amounts.count(each.tombstones()),
              Reports.cut(
                  (each.column() == null ? "" : each.column() + " where ") + each.key(),
                  KEY_WIDTH));
    }
    StringJoiner text = new StringJoiner("\n");
    sections.forEach((title, table) -> text.add(title + "\n" + table));
    return text.toString();
  }

  private static String items(Largest largest) {
    return switch (largest.kind()) {
      case "partition" -> "Rows";
      case "row" -> "Cells";
      default -> "Elements";
    };
  }
}
