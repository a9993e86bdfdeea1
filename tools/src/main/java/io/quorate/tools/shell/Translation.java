package io.quorate.tools.shell;

import io.quorate.tools.cli.CommandFailed;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/**
 * Understands commands of psql, MySQL and cqlsh that this shell does not have. They are replaced by
 * the command that does the same, or answered with a sentence that helps.
 */
final class Translation {
  private static final Map<String, String> SAME =
      Map.ofEntries(
          Map.entry("\\?", "HELP"),
          Map.entry("\\C", "USE"),
          Map.entry("\\CONNECT", "USE"),
          Map.entry("\\CONNINFO", "SHOW HOST"),
          Map.entry("\\D+", "DESCRIBE"),
          Map.entry("\\DN", "DESCRIBE KEYSPACES"),
          Map.entry("\\DT", "DESCRIBE TABLES"),
          Map.entry("\\DT+", "DESCRIBE TABLES"),
          Map.entry("\\DU", "LIST ROLES"),
          Map.entry("\\H", "HELP"),
          Map.entry("\\I", "SOURCE"),
          Map.entry("\\L", "DESCRIBE KEYSPACES"),
          Map.entry("\\O", "CAPTURE"),
          Map.entry("\\Q", "EXIT"),
          Map.entry("\\X", "EXPAND"),
          Map.entry("SHOW COLUMNS FROM", "DESCRIBE"),
          Map.entry("SHOW CREATE TABLE", "DESCRIBE TABLE"),
          Map.entry("SHOW DATABASES", "DESCRIBE KEYSPACES"),
          Map.entry("SHOW KEYSPACES", "DESCRIBE KEYSPACES"),
          Map.entry("SHOW SCHEMAS", "DESCRIBE KEYSPACES"),
          Map.entry("SHOW TABLES", "DESCRIBE TABLES"));

  /** Commands that stand alone and need an argument here. */
  private static final Map<String, String> ALONE =
      Map.of(
          "\\D", "DESCRIBE TABLES",
          "\\O", "CAPTURE OFF",
          "\\X", "EXPAND ON",
          "DESC", "HELP DESCRIBE",
          "DESCRIBE", "HELP DESCRIBE");

  private static final Map<String, String> ANSWERS =
      Map.of(
          "\\COPY", "type COPY table TO 'file' WITH HEADER = true; see HELP COPY",
          "\\TIMING", "the time is always printed after the result",
          "COMMIT", "a transaction is one statement; see HELP TRANSACTION",
          "ROLLBACK", "a transaction is one statement, with IF; see HELP TRANSACTION");

  /** Commands of psql that have no other name here. */
  private static final Set<String> OWN = Set.of("\\D", "\\E", "\\WATCH");

  /** The longest of the commands above. */
  private static final int MAX_WORDS = 3;

  private Translation() {}

  /**
   * Returns the command of this shell for a text. Most texts are returned unchanged.
   *
   * @throws CommandFailed with an answer if there is no such command
   */
  static String of(String text) {
    String[] words = text.split("\\s+", MAX_WORDS + 1);
    String first = words[0].toUpperCase(Locale.ROOT);
    if (ANSWERS.containsKey(first)) {
      throw new CommandFailed(ANSWERS.get(first));
    }
    if (first.equals("EXPLAIN") && words.length > 1 && words[1].equalsIgnoreCase("ANALYZE")) {
      throw new CommandFailed(
          "there is no EXPLAIN ANALYZE; TRACING ON shows the steps of a statement");
    }
    if (words.length == 1 && ALONE.containsKey(first)) {
      return ALONE.get(first);
    }
    for (int count = Math.min(MAX_WORDS, words.length); count > 0; count--) {
      String begin = String.join(" ", List.of(words).subList(0, count));
      String same = SAME.get(begin.toUpperCase(Locale.ROOT));
      if (same != null) {
        List<String> rest = List.of(words).subList(count, words.length);
        return rest.isEmpty() ? same : same + " " + String.join(" ", rest);
      }
    }
    if (first.startsWith("\\") && !OWN.contains(first)) {
      throw new CommandFailed("there is no command " + text + "; HELP lists the commands");
    }
    return text;
  }
}
