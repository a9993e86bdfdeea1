package io.quorate.cql.parser;

import java.util.ArrayDeque;
import java.util.Deque;
import org.antlr.v4.runtime.Token;
import org.jspecify.annotations.Nullable;

/**
 * Finds the quote, comment or bracket of an invalid statement that is never closed. The parser
 * reports only a consequence of it, often at another place. Stateless.
 */
final class UnclosedText {
  /** The tokens after an error are not read beyond this many characters. */
  private static final int MAX_LOOKAHEAD = 1 << 16;

  private static final String OPENING = "([{";
  private static final String CLOSING = ")]}";

  private UnclosedText() {}

  /**
   * Returns the error that names the unclosed token; null if there is none.
   *
   * @param wrong the token that the parser has refused
   */
  static @Nullable SyntaxException find(String statement, Token wrong) {
    if (wrong.getType() == CqlLexer.ANY) {
      return quoteAt(statement, wrong); // any other stray character is the mistake itself
    }
    CqlLexer lexer = Tokens.lexer(statement);
    Deque<Token> open = new ArrayDeque<>();
    for (Token token = lexer.nextToken(); token.getType() != Token.EOF; token = lexer.nextToken()) {
      int start = token.getStartIndex();
      if (token.getType() == CqlLexer.OPEN_COMMENT) {
        return SyntaxException.at(token, "unclosed comment: end it with */");
      } else if (token.getType() == CqlLexer.ANY || start > wrong.getStartIndex() + MAX_LOOKAHEAD) {
        return quoteAt(statement, token);
      } else if (OPENING.indexOf(statement.charAt(start)) >= 0) {
        open.push(token);
      } else if (CLOSING.indexOf(statement.charAt(start)) >= 0 && !open.isEmpty()) {
        if (closing(open.element()) != statement.charAt(start)) {
          break;
        }
        open.pop();
      }
    }
    Token bracket = open.peek();
    return bracket == null || bracket.getStartIndex() >= wrong.getStartIndex()
        ? null
        : SyntaxException.at(
            bracket, "unclosed bracket: add the " + closing(bracket) + " that ends it");
  }

  private static char closing(Token bracket) {
    return CLOSING.charAt(OPENING.indexOf(bracket.getText()));
  }

  /** The lexer makes a stray character of a quote without an end, and of the empty name "". */
  private static @Nullable SyntaxException quoteAt(String statement, Token token) {
    int start = token.getStartIndex();
    String quote = statement.startsWith("$$", start) ? "$$" : token.getText();
    boolean isQuote = quote.matches("'|\"|\\$\\$") && !statement.startsWith("\"\"", start);
    return token.getType() == CqlLexer.ANY && isQuote
        ? SyntaxException.at(
            token, "unclosed quote: a " + quote + " is missing, after this one or before it")
        : null;
  }
}
