package io.quorate.tools.shell;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Splits text into statements at semicolons, except for those in strings, quoted names, comments,
 * batches and transactions. A command of the shell ends at the end of its line. Pure.
 */
public final class StatementSplitter {
  /** Commands of the shell, which need no semicolon. */
  static final Set<String> COMMANDS =
      Set.of(
          "EXIT",
          "QUIT",
          "HELP",
          "?",
          "CLEAR",
          "CLS",
          "CONSISTENCY",
          "EXPAND",
          "PAGING",
          "SOURCE",
          "DESCRIBE",
          "DESC",
          "USE",
          "FORMAT",
          "CAPTURE",
          "SHOW",
          "LOGIN",
          "SERIAL",
          "TRACING",
          "WATCH");

  /**
   * A block with EXPLAIN is refused as a whole. If it were split, its changes would be executed.
   */
  private static final Pattern BLOCK_START = Pattern.compile("(?i)\\s*(EXPLAIN\\s+)?BEGIN\\b");

  /** The COMMIT and ROLLBACK of SQL also end a block, so that the user gets an error. */
  private static final Pattern BLOCK_END =
      Pattern.compile(
          "(?i)(APPLY\\s+BATCH|COMMIT\\s+TRANSACTION|(;|END\\s+IF)\\s*(COMMIT|ROLLBACK))\\s*$");

  /** Only the end of a block is searched, since it is tested at each semicolon. */
  private static final int MAX_BLOCK_END_LENGTH = 1_000;

  /**
   * The result of splitting.
   *
   * @param statements complete statements, without their semicolons
   * @param rest the incomplete statement at the end; blank if there is none
   */
  public record Split(List<String> statements, String rest) {
    boolean isComplete() {
      return rest.isBlank();
    }
  }

  private StatementSplitter() {}

  public static Split split(String text) {
    List<String> statements = new ArrayList<>();
    int begin = 0;
    for (int end = end(text, 0); end >= 0; end = end(text, begin)) {
      String statement = text.substring(begin, end);
      if (!withoutComments(statement).isBlank()) {
        statements.add(statement.strip());
      }
      if (end == text.length()) {
        return new Split(statements, "");
      }
      begin = end + 1;
    }
    return new Split(statements, text.substring(begin));
  }

  /**
   * Returns the end of the statement that begins at a position: its semicolon, or the end of its
   * line or of the text. Returns -1 if the statement is not complete.
   */
  static int end(String text, int begin) {
    StringBuilder plain = new StringBuilder(); // without comments
    String first = "";
    for (int at = begin, next; at < text.length(); at = next) {
      char c = text.charAt(at);
      if (c == ';' || c == '\n' || c == '\r') {
        first = first.isEmpty() ? firstWord(plain.toString()) : first;
        plain.setLength(first.isEmpty() ? 0 : plain.length());
        if (c == ';' ? !isInBlock(plain) : isCommand(first)) {
          return at;
        }
      }
      next = afterToken(text, at);
      if (next < 0) {
        return -1;
      }
      plain.append(isComment(text, at) ? " " : text.subSequence(at, next));
    }
    first = firstWord(plain.toString());
    return first.isEmpty() || isCommand(first) ? text.length() : -1;
  }

  /** Returns whether a text without comments begins a batch or transaction, and does not end it. */
  static boolean isInBlock(CharSequence statement) {
    return BLOCK_START.matcher(statement).lookingAt()
        && !BLOCK_END
            .matcher(statement)
            .find(Math.max(0, statement.length() - MAX_BLOCK_END_LENGTH));
  }

  static boolean isComment(String text, int at) {
    return text.startsWith("--", at) || text.startsWith("//", at) || text.startsWith("/*", at);
  }

  /** Returns the position after the token at {@code at}; -1 when it has no end. */
  static int afterToken(String text, int at) {
    char c = text.charAt(at);
    if (c == '\'' || c == '"') {
      int end = text.indexOf(c, at + 1);
      return end < 0 ? -1 : end + 1;
    }
    if (text.startsWith("$$", at)) {
      int end = text.indexOf("$$", at + 2);
      return end < 0 ? -1 : end + 2;
    }
    if (text.startsWith("--", at) || text.startsWith("//", at)) {
      int end = at;
      while (end < text.length() && text.charAt(end) != '\n' && text.charAt(end) != '\r') {
        end++;
      }
      return end;
    }
    if (text.startsWith("/*", at)) {
      int end = text.indexOf("*/", at + 2);
      return end < 0 ? -1 : end + 2;
    }
    return at + 1;
  }

  /** Returns the position after the white space and the comments with which a statement begins. */
  static int start(String statement) {
    int at = 0;
    while (at < statement.length()
        && (Character.isWhitespace(statement.charAt(at)) || isComment(statement, at))
        && afterToken(statement, at) >= 0) {
      at = afterToken(statement, at);
    }
    return at;
  }

  /** Returns whether a text ends inside a comment. */
  static boolean hasOpenComment(String text) {
    int at = 0;
    for (int next; at < text.length() && (next = afterToken(text, at)) >= 0; ) {
      at = next;
    }
    return isComment(text, at);
  }

  /** Ends each line with LF that ends with CR alone, except in quotes. Servers count only LF. */
  static String withLineFeeds(String text) {
    if (text.indexOf('\r') < 0) {
      return text;
    }
    StringBuilder out = new StringBuilder(text);
    for (int at = 0; at >= 0 && at < text.length(); at = afterToken(text, at)) {
      if (text.charAt(at) == '\r' && !text.startsWith("\r\n", at)) {
        out.setCharAt(at, '\n');
      }
    }
    return out.toString();
  }

  /** Replaces comments by spaces. */
  static String withoutComments(String text) {
    StringBuilder out = new StringBuilder();
    int at = 0;
    while (at < text.length()) {
      int next = afterToken(text, at);
      int end = next < 0 ? text.length() : next;
      out.append(isComment(text, at) ? " " : text.substring(at, end));
      at = end;
    }
    return out.toString();
  }

  private static boolean isCommand(String first) {
    return COMMANDS.contains(first) || first.startsWith("\\"); // commands of psql
  }

  static String firstWord(String text) {
    String[] words = withoutComments(text).strip().split("\\s+", 2);
    return words[0].toUpperCase(Locale.ROOT);
  }
}
