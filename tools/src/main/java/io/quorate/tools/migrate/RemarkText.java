package io.quorate.tools.migrate;

import io.quorate.admin.monitor.SomeNames;
import io.quorate.migrate.schema.Remark;
import io.quorate.migrate.schema.Remark.Kind;
import io.quorate.tools.cli.Amounts;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;

/** Formats remarks for 80 columns. Remarks with the same text are printed once. */
final class RemarkText {
  private static final int COLUMNS = 80;

  private RemarkText() {}

  /**
   * @param maxSubjects the number of names that are listed for one text
   */
  static List<String> lines(Collection<Remark> remarks, int maxSubjects) {
    Map<Kind, Map<String, Set<String>>> groups = new EnumMap<>(Kind.class);
    for (Remark remark : remarks) {
      groups
          .computeIfAbsent(remark.kind(), _ -> new LinkedHashMap<>())
          .computeIfAbsent(text(remark), _ -> new LinkedHashSet<>())
          .add(remark.subject());
    }
    List<String> lines = new ArrayList<>();
    groups.forEach((kind, texts) -> {
      lines.add(heading(kind));
      texts.forEach((text, subjects) ->
          lines.addAll(wrap("  ", "    ", SomeNames.of(subjects, maxSubjects) + ": " + text)));
    });
    return lines;
  }

  private static String text(Remark remark) {
    return remark.kind() == Kind.HIDDEN || remark.kind() == Kind.COSTLY
        ? remark.text() + " [" + remark.acceptedAs() + "]"
        : remark.text();
  }

  private static String heading(Kind kind) {
    return switch (kind) {
      case CONFLICT -> "must be solved first:";
      case CANNOT_MOVE -> "cannot move:";
      case DIFFERS -> "differs:";
      case HIDDEN -> "cannot be seen:";
      case COSTLY -> "costs more:";
      case CONVERTED -> "converted:";
      case NOTE -> "note:";
    };
  }

  static List<String> wrap(String firstIndent, String indent, String text) {
    List<String> lines = new ArrayList<>();
    String line = "";
    for (String word : text.split("\\s+", -1)) {
      if (line.isEmpty()) {
        line = firstIndent + word;
      } else if (line.length() + 1 + word.length() > COLUMNS) {
        lines.add(line);
        line = indent + word;
      } else {
        line += " " + word;
      }
    }
    lines.add(line);
    return lines;
  }

  /** Returns a text such as {@code 1 keyspace, 2 indexes}. */
  static String counts(Map<String, Integer> counts) {
    StringJoiner text = new StringJoiner(", ").setEmptyValue("nothing");
    counts.forEach((kind, count) ->
        text.add(
            Amounts.count(count)
                + " "
                + kind
                + (count == 1 ? "" : kind.endsWith("x") ? "es" : "s")));
    return text.toString();
  }
}
