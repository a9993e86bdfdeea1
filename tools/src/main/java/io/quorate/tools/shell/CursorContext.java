package io.quorate.tools.shell;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The statement around the cursor, split into words and symbols. Example:
 *
 * <pre>
 * SELECT * FROM shop.orders WHERE cu| LIMIT 1
 *
 * before  SELECT, *, FROM, shop.orders, WHERE
 * word    cu
 * after   LIMIT, 1
 * </pre>
 *
 * @param beginning the text of the statement before the word
 * @param before the words and symbols of the beginning, after its last semicolon. A qualified name
 *     is one word
 * @param word the word at the cursor, up to the cursor; inside a string, the text of the string
 * @param after the words behind the cursor
 * @param isInString whether the cursor is inside a string
 */
record CursorContext(
    String beginning, List<String> before, String word, List<String> after, boolean isInString) {
  private static final Pattern NAMES = Pattern.compile("[\\w.\"]+");

  /** Returns the context of a cursor. Returns null inside a comment. */
  static @Nullable CursorContext of(String text, int cursor) {
    String typed = text.substring(0, cursor);
    List<String> before = new ArrayList<>();
    int beginOfStatement = 0;
    int at = 0;
    while (at < cursor) {
      char first = typed.charAt(at);
      int end =
          isNameCharacter(first) ? endOfName(typed, at) : StatementSplitter.afterToken(typed, at);
      boolean isComment = StatementSplitter.isComment(typed, at);
      if (isComment && (end < 0 || end == cursor)) {
        return null;
      }
      boolean isOpenString = end < 0 && first == '\'';
      if (isOpenString || end < 0 || (end == cursor && isNameCharacter(first))) {
        String word = typed.substring(isOpenString ? at + 1 : at);
        String beginning = typed.substring(beginOfStatement, at);
        return new CursorContext(beginning, before, word, names(text, cursor), isOpenString);
      }
      if (first == ';') {
        before.clear();
        String statement = StatementSplitter.withoutComments(typed.substring(beginOfStatement, at));
        beginOfStatement = StatementSplitter.isInBlock(statement) ? beginOfStatement : end;
      } else if (!isComment && !Character.isWhitespace(first)) {
        before.add(typed.substring(at, end));
      }
      at = end;
    }
    return new CursorContext(
        typed.substring(beginOfStatement), before, "", names(text, cursor), false);
  }

  /** A backslash begins a command of psql. */
  private static boolean isNameCharacter(char c) {
    return Character.isLetterOrDigit(c) || c == '_' || c == '.' || c == '"' || c == '\\';
  }

  /** Returns the position after a name such as {@code shop."Orders"}; -1 if a quote is open. */
  private static int endOfName(String text, int begin) {
    int at = begin;
    while (at < text.length() && isNameCharacter(text.charAt(at))) {
      if (text.charAt(at) == '"') {
        at = text.indexOf('"', at + 1);
        if (at < 0) {
          return -1;
        }
      }
      at++;
    }
    return at;
  }

  private static List<String> names(String text, int cursor) {
    String rest = text.substring(cursor).split(";", 2)[0];
    return NAMES.matcher(rest).results().map(MatchResult::group).toList();
  }

  /**
   * Returns a word before the cursor in upper case, or an empty string.
   *
   * @param distance 1 for the last word before the cursor's
   */
  String last(int distance) {
    int index = before.size() - distance;
    return index < 0 || before.isEmpty() ? "" : before.get(index).toUpperCase(Locale.ROOT);
  }

  /** The first word of the statement in upper case. */
  String first() {
    return last(before.size());
  }
}
