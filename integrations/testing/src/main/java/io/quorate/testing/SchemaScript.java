package io.quorate.testing;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Splits a CQL script into statements. */
final class SchemaScript {
  /** A comment, a string, a quoted name, a word or any other character. */
  private static final Pattern TOKEN =
      Pattern.compile(
          "(?s)(?<comment>(?:--|//)[^\\r\\n]*|/\\*.*?\\*/|\\uFEFF)|'[^']*'|\"[^\"]*\"|\\$\\$.*?\\$\\$|\\w+|\\S");

  private static final Set<String> BLOCK_ENDS = Set.of("APPLY BATCH", "COMMIT TRANSACTION");

  /** A statement without its semicolon, and its first line, counted from 1. */
  record Part(int line, String cql) {}

  private SchemaScript() {}

  /** An unfinished last statement is returned too, so that the server can report the mistake. */
  static List<Part> split(String script) {
    List<Part> parts = new ArrayList<>();
    int start = -1;
    int line = 1;
    int counted = 0;
    boolean isInBlock = false;
    String previous = "";
    for (Matcher token = TOKEN.matcher(script); token.find(); ) {
      String text = token.group().toUpperCase(Locale.ROOT);
      if (token.group("comment") != null || (start < 0 && text.equals(";"))) {
        continue;
      }
      if (start < 0) {
        start = token.start();
        line += (int) script.substring(counted, start).chars().filter(c -> c == '\n').count();
        counted = start;
        isInBlock = text.equals("BEGIN");
      } else if (isInBlock) {
        isInBlock = !BLOCK_ENDS.contains(previous + " " + text);
      } else if (text.equals(";")) {
        parts.add(new Part(line, script.substring(start, token.start())));
        start = -1;
      }
      previous = text;
    }
    if (start >= 0) {
      parts.add(new Part(line, script.substring(start)));
    }
    return parts;
  }
}
