package io.quorate.tools.copy;

import io.quorate.protocol.types.Identifiers;
import io.quorate.tools.cli.ResultPrinter;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The columns that the labels in a file can name, in any letter case. */
record ColumnNames(List<String> names) {
  /** Returns the name that a label means; null if it means none, or several. */
  @Nullable String find(@Nullable String label) {
    if (label == null || names.contains(label)) {
      return label;
    }
    List<String> similar = names.stream().filter(label.strip()::equalsIgnoreCase).toList();
    return similar.size() == 1 ? similar.getFirst() : null;
  }

  /** Returns a label that is no column, with the option that skips it. */
  static String toSkip(String label) {
    String shown = ResultPrinter.excerpt(label);
    return "%s: set SKIPCOLS = '%s'"
        .formatted(shown, Identifiers.quoteIfNeeded(shown).replace("'", "''"));
  }
}
