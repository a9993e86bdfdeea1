package io.quorate.tools.shell;

import io.quorate.cql.parser.ExpectedTokens;
import io.quorate.cql.parser.PasswordText;
import io.quorate.cql.parser.SqlLessons;
import io.quorate.environment.Printable;
import io.quorate.tools.cli.TextWidth;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jline.utils.Levenshtein;
import org.jspecify.annotations.Nullable;

/**
 * Explains a syntax error. The server's message contains only the position. The line comes from the
 * statement, and the words that can stand there come from the grammar.
 *
 * <pre>
 * syntax error at FORM
 * line 1: SELECT * FORM users
 *                  ^
 * did you mean FROM?
 * </pre>
 */
final class SyntaxErrorText {
  private static final int WIDTH = 80;

  /** A longer list of words is no help. */
  private static final int MAX_LIST_LENGTH = 70;

  private static final int MAX_TOKEN_LENGTH = 30;
  private static final String CUT = "...";

  /** Cassandra reports an unexpected end as line 0, column -1. */
  private static final Pattern MESSAGE =
      Pattern.compile("line (\\d{1,9}):(-?\\d{1,9}) (.*)", Pattern.DOTALL);

  private static final Pattern UNEXPECTED =
      Pattern.compile("(no viable|mismatched|extraneous|missing|required).*", Pattern.DOTALL);

  private static final Pattern TOKEN =
      Pattern.compile(
          "\\w+|\\*{2,}|'(?:[^']|'')*'|\"[^\"]*\"|\\S", Pattern.UNICODE_CHARACTER_CLASS);

  private SyntaxErrorText() {}

  /**
   * Returns the explanation, or null if the message contains no position.
   *
   * @param firstLine the number of the statement's first line in the text of the user
   */
  static @Nullable String of(String statement, int firstLine, String message) {
    Matcher parts = MESSAGE.matcher(message);
    if (!parts.matches()) {
      return null;
    }
    List<String> lines = PasswordText.hidden(statement).lines().toList();
    int index = Integer.parseInt(parts.group(1)) - 1;
    boolean isAtEnd = message.contains("input '<EOF>'") || index < 0 || index >= lines.size();
    if (isAtEnd) {
      index = lines.size() - 1;
    }
    String line = lines.get(index).replace('\t', ' ');
    int column = isAtEnd ? line.length() : offset(line, Integer.parseInt(parts.group(2)));
    String odd = isAtEnd ? null : oddCharacter(line, column);
    if (odd != null) {
      return "syntax error at "
          + odd
          + marked(line, column, firstLine + index)
          + "\noutside quotes, CQL allows only ASCII: type it again";
    }
    String found = tokenAt(line, column);
    String where = found.isEmpty() ? "the end" : Printable.line(shortened(found));
    String reason = parts.group(3);
    if (!UNEXPECTED.matcher(reason).matches()) {
      return "syntax error: " + Printable.line(reason) + marked(line, column, firstLine + index);
    }
    // The advice quotes only the grammar, so it can use the words that are hidden.
    List<String> real = statement.lines().toList();
    String before =
        String.join("\n", real.subList(0, index))
            + (index == 0 ? "" : "\n")
            + real.get(index).substring(0, column);
    // The message of Cassandra or of an older node has no lesson.
    String lesson = SqlLessons.of(String.join("\n", real), before.length());
    String advice =
        lesson == null
            ? advice(tokenAt(real.get(index), column), ExpectedTokens.after(before))
            : "\n" + TextWidth.wrap(lesson, WIDTH);
    return "syntax error at "
        + where
        + marked(line, column, firstLine + index)
        + (advice.isEmpty() && before.isBlank() ? "\nHELP lists statements and commands" : advice);
  }

  /** Names a character that word processors and web pages put in, and that is hard to see. */
  private static @Nullable String oddCharacter(String line, int column) {
    int c = column < line.length() ? line.codePointAt(column) : ' ';
    return c < 128 || Character.isLetterOrDigit(c)
        ? null
        : "U+%04X %s".formatted(c, Objects.toString(Character.getName(c), ""));
  }

  private static String tokenAt(String line, int column) {
    Matcher token = TOKEN.matcher(line);
    return token.find(column) ? token.group() : "";
  }

  /** Converts a position in code points. */
  private static int offset(String line, int codePoints) {
    int count = line.codePointCount(0, line.length());
    return line.offsetByCodePoints(0, Math.clamp(codePoints, 0, count));
  }

  private static String shortened(String token) {
    return token.length() <= MAX_TOKEN_LENGTH
        ? token
        : token.substring(0, MAX_TOKEN_LENGTH - CUT.length()) + CUT;
  }

  /** Returns the line with a caret below it. Of a long line, only the part around the caret. */
  private static String marked(String line, int column, int number) {
    String heading = "line " + number + ": ";
    int space = WIDTH - heading.length() - 2 * CUT.length();
    int from = line.length() <= space ? 0 : Math.max(0, column - space / 2);
    int to = Math.min(line.length(), from + space);
    String shown = (from > 0 ? CUT : "") + Printable.line(line.substring(from, column));
    String rest = Printable.line(line.substring(column, to)) + (to < line.length() ? CUT : "");
    return "\n"
        + heading
        + shown
        + rest
        + "\n"
        + " ".repeat(heading.length() + TextWidth.of(shown))
        + "^";
  }

  private static String advice(String found, ExpectedTokens expected) {
    String word = found.toUpperCase(Locale.ROOT);
    String similar =
        expected.words().stream()
            .min(Comparator.comparingInt(each -> Levenshtein.distance(word, each)))
            .filter(nearest -> 3 * Levenshtein.distance(word, nearest) <= nearest.length())
            .orElse(null);
    if (similar != null) {
      return "\ndid you mean " + similar + "?";
    }
    List<String> all = new ArrayList<>();
    if (expected.acceptsName()) {
      all.add("a name");
    }
    if (expected.acceptsValue()) {
      all.add("a value");
    }
    all.addAll(expected.words());
    expected.symbols().forEach(symbol -> all.add("'" + symbol + "'"));
    String last = all.isEmpty() ? "" : all.removeLast();
    String list = all.isEmpty() ? last : String.join(", ", all) + " or " + last;
    return list.isEmpty() || list.length() > MAX_LIST_LENGTH ? "" : "\nexpected " + list;
  }
}
