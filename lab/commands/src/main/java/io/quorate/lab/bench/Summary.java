package io.quorate.lab.bench;

import io.quorate.tools.cli.Amounts;
import java.util.Locale;
import java.util.Map;
import java.util.StringJoiner;

/** The summary of a benchmark as text: a title, and a line for each figure. */
final class Summary {
  private final StringBuilder text;

  Summary(String title) {
    text = new StringBuilder(title).append('\n');
  }

  @SuppressWarnings("AnnotateFormatMethod") // The annotation is not on the class path.
  void add(String name, String format, Object... values) {
    text.append("  %-15s%s%n".formatted(name, String.format(Locale.ROOT, format, values)));
  }

  /** Adds the number of failures of each kind. */
  void addErrors(Map<String, Long> errors) {
    StringJoiner kinds = new StringJoiner(" · ").setEmptyValue("none");
    errors.forEach((kind, count) -> kinds.add(kind + " " + Amounts.count(count)));
    add("errors", "%s", kinds);
  }

  @Override
  public String toString() {
    return text.toString();
  }
}
