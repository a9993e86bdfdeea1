package io.quorate.cql.parser;

import io.quorate.cql.parser.Term.LiteralKind;
import io.quorate.protocol.types.Literals;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A statement about rows with bind markers in place of its literals. It is found in one pass over
 * the text, without the lexer and the parser.
 *
 * <pre>
 * SELECT m['a'] FROM t WHERE k IN (1, 2) AND v = 'x'
 * SELECT m['a'] FROM t WHERE k IN (?, ?) AND v = ?         1, 2, 'x'
 * </pre>
 *
 * <p>It is always correct to leave a literal in the text. So all doubtful literals stay: those of a
 * selection, which are part of the column names, and null, durations and numbers that touch an
 * operator. A statement with a question mark, a comment or a dollar sign stays as it is.
 *
 * @param text need not be valid, even if the statement is: not each literal can be a marker
 */
public record StatementTemplate(String text, List<Term.Literal> literals) {
  private static final Pattern ABOUT_ROWS =
      Pattern.compile("(?i)\\s*(?:select|insert|update|delete|begin)\\b");
  private static final Pattern FLOAT = Pattern.compile("(?i)-?\\d+(?:\\.\\d+)?(?:e[+-]?\\d+)?");
  private static final Pattern HEX = Pattern.compile("(?i)0x\\p{XDigit}*");
  private static final int UUID_LENGTH = 36;

  /** Returns the template of a statement, or null if it neither reads nor writes rows. */
  public static @Nullable StatementTemplate of(String statement) {
    if (!ABOUT_ROWS.matcher(statement).lookingAt()) {
      return null;
    }
    StringBuilder text = new StringBuilder(statement.length());
    List<Term.Literal> literals = new ArrayList<>();
    boolean isSelection = false;
    int copied = 0;
    int start = 0;
    while (start < statement.length()) {
      int end = endOfPiece(statement, start);
      if (end < 0) {
        return new StatementTemplate(statement, List.of());
      }
      if (isWord(isSelection ? "from" : "select", statement, start, end)) {
        isSelection = !isSelection;
      }
      Term.Literal literal = isSelection ? null : literal(statement, start, end);
      if (literal != null) {
        literals.add(literal);
        text.append(statement, copied, start).append('?');
        copied = end;
      }
      start = end;
    }
    text.append(statement, copied, statement.length());
    return new StatementTemplate(text.toString(), literals);
  }

  /**
   * Returns the end of a string, a quoted name, a word or a symbol. A word can have several tokens,
   * such as {@code c+1}. Returns -1 for a piece with which a statement stays as it is.
   */
  private static int endOfPiece(String text, int start) {
    char first = text.charAt(start);
    if (first == '\'' || first == '"') {
      int quote = text.indexOf(first, start + 1);
      while (quote >= 0 && quote + 1 < text.length() && text.charAt(quote + 1) == first) {
        quote = text.indexOf(first, quote + 2);
      }
      boolean isEmptyName = first == '"' && quote == start + 1;
      return quote < 0 || isEmptyName ? -1 : quote + 1;
    }
    if (!isOfWord(first)) {
      return first == '?' || first == '$' || first == '/' ? -1 : start + 1;
    }
    int end = start + 1;
    for (; end < text.length() && isOfWord(text.charAt(end)); end++) {
      if (text.charAt(end) == '-' && text.charAt(end - 1) == '-') {
        return -1;
      }
    }
    return end;
  }

  private static boolean isOfWord(char next) {
    return Character.isLetterOrDigit(next)
        || next == '_'
        || next == '.'
        || next == '-'
        || next == '+';
  }

  /** Compares a piece to a word in lower case. As in the lexer, only ASCII has two cases. */
  private static boolean isWord(String word, String text, int start, int end) {
    boolean isEqual = end - start == word.length();
    for (int i = 0; isEqual && i < word.length(); i++) {
      isEqual = (text.charAt(start + i) | 0x20) == word.charAt(i);
    }
    return isEqual;
  }

  /** Returns the literal that a piece is, or null. */
  private static Term.@Nullable Literal literal(String text, int start, int end) {
    char first = text.charAt(start);
    if (first == '\'') {
      return new Term.Literal(LiteralKind.STRING, TermBuilder.unquoted(text.substring(start, end)));
    }
    if (isWord("true", text, start, end) || isWord("false", text, start, end)) {
      return new Term.Literal(LiteralKind.BOOLEAN, text.substring(start, end));
    }
    if (!isDigit(first) && first != '-' && end - start != UUID_LENGTH) {
      return null;
    }
    String word = text.substring(start, end);
    LiteralKind kind = kindOf(word);
    return kind == null ? null : new Term.Literal(kind, word);
  }

  private static @Nullable LiteralKind kindOf(String word) {
    if (isInteger(word)) {
      return LiteralKind.INTEGER;
    }
    if (Literals.isUuid(word)) {
      return LiteralKind.UUID;
    }
    if (FLOAT.matcher(word).matches()) {
      return LiteralKind.FLOAT;
    }
    return HEX.matcher(word).matches() ? LiteralKind.HEX : null;
  }

  private static boolean isInteger(String word) {
    int at = word.length() > 1 && word.charAt(0) == '-' ? 1 : 0;
    while (at < word.length() && isDigit(word.charAt(at))) {
      at++;
    }
    return at == word.length();
  }

  private static boolean isDigit(char next) {
    return next >= '0' && next <= '9';
  }
}
