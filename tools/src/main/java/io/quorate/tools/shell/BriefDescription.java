package io.quorate.tools.shell;

import io.quorate.cql.schema.Descriptions;
import io.quorate.metadata.schema.TableOptions;
import java.util.ArrayList;
import java.util.List;

/** Shortens the answer of DESCRIBE for {@code \d}. The result creates the same table. Pure. */
final class BriefDescription {
  private static final String WITH = "\n) WITH ";
  private static final String AND = "\n    AND ";
  private static final List<String> DEFAULTS = Descriptions.options(TableOptions.DEFAULT);

  private BriefDescription() {}

  /** Removes the options that have their default value. Other statements stay as they are. */
  static String of(String statement) {
    List<String> parts = split(statement, WITH);
    if (!statement.startsWith("CREATE TABLE ") || !statement.endsWith(";") || parts.size() != 2) {
      return statement;
    }
    // Comments and labels follow as further statements.
    String all = split(parts.getLast(), ";").getFirst();
    List<String> options = split(all, AND);
    options.removeAll(DEFAULTS);
    options.removeIf(option -> option.startsWith("CLUSTERING ") && !option.contains(" DESC"));
    return parts.getFirst()
        + (options.isEmpty() ? "\n)" : WITH + String.join(AND, options))
        + parts.getLast().substring(all.length());
  }

  /** Splits a text at each separator outside of strings and quoted names. */
  private static List<String> split(String text, String separator) {
    List<String> parts = new ArrayList<>();
    int begin = 0;
    for (int at = 0; at >= 0 && at < text.length(); at = StatementSplitter.afterToken(text, at)) {
      if (text.startsWith(separator, at)) {
        parts.add(text.substring(begin, at));
        begin = at + separator.length();
      }
    }
    parts.add(text.substring(begin));
    return parts;
  }
}
