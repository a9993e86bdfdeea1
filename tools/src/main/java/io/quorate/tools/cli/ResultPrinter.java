package io.quorate.tools.cli;

import io.quorate.client.Row;
import io.quorate.protocol.ColumnSpec;
import io.quorate.protocol.types.CqlType;
import io.quorate.protocol.types.CqlType.Scalar;
import io.quorate.protocol.types.ValueFormat;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Prints the rows of one result, page by page. */
public interface ResultPrinter {
  Pattern CONTROL = Pattern.compile("\\p{Cc}");
  int MAX_EXCERPT_LENGTH = 200;

  void page(List<Row> rows);

  /** Called after the last page. */
  default void end() {}

  /**
   * Formats scalars without quotes and collections as CQL. Escapes line breaks and other control
   * characters, so that a row stays on one line and cannot change the terminal.
   */
  static String text(ColumnSpec column, Row row, int index) {
    return escape(exactText(column, row, index));
  }

  /** As {@link #text}, without escapes. An empty value is not null, even if it is a number. */
  static String exactText(ColumnSpec column, Row row, int index) {
    Object value = row.value(index);
    if (value == null) {
      return row.isNull(index) ? "null" : "";
    }
    CqlType type = column.type();
    return type instanceof Scalar scalar
        ? ValueFormat.plain(scalar, value)
        : ValueFormat.toCql(type, row.bytes(index));
  }

  /** Escapes line breaks and other control characters, which could change the terminal. */
  static String escape(String text) {
    return CONTROL
        .matcher(text)
        .replaceAll(control -> Matcher.quoteReplacement(escaped(control.group().charAt(0))));
  }

  /** Returns the begin of a text that others have written, for an error message. */
  static String excerpt(String text) {
    return escape(
        text.length() <= MAX_EXCERPT_LENGTH ? text : text.substring(0, MAX_EXCERPT_LENGTH) + "…");
  }

  private static String escaped(char control) {
    return switch (control) {
      case '\n' -> "\\n";
      case '\r' -> "\\r";
      case '\t' -> "\\t";
      default -> String.format("\\x%02x", (int) control);
    };
  }
}
