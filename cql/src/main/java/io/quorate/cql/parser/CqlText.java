package io.quorate.cql.parser;

import io.quorate.cql.parser.CqlParser.QueryContext;
import org.antlr.v4.runtime.BailErrorStrategy;
import org.antlr.v4.runtime.BaseErrorListener;
import org.antlr.v4.runtime.RecognitionException;
import org.antlr.v4.runtime.Recognizer;
import org.antlr.v4.runtime.Token;
import org.antlr.v4.runtime.atn.PredictionMode;
import org.antlr.v4.runtime.misc.ParseCancellationException;
import org.jspecify.annotations.Nullable;

/** Parses CQL. Stateless, safe for concurrent use. */
public final class CqlText {
  private static final int SHOWN_TOKEN_LENGTH = 500;
  private static final int PADDING_LENGTH = 64;

  private CqlText() {}

  /**
   * A parsed statement.
   *
   * @param markerCount the number of bind markers, with and without names
   */
  public record Parsed(ParsedStatement statement, int markerCount, Fingerprint fingerprint) {}

  /** Parses a statement that is alone in its request. */
  public static Parsed parse(String text) {
    return parse(text, new ParserMemory(0));
  }

  /**
   * Parses one statement. There are two stages, as recommended in ANTLR's manual. The fast
   * prediction mode is sufficient for nearly every statement. If it fails, the full mode parses the
   * statement or reports the error.
   *
   * @throws SyntaxException with the same message as in Cassandra, and perhaps advice after it; or
   *     with the quote, comment or bracket that is not closed
   */
  public static Parsed parse(String text, ParserMemory memory) {
    Tokens tokens = new Tokens(text, memory);
    try {
      return parse(tokens, memory, PredictionMode.SLL);
    } catch (ParseCancellationException quickFailed) {
      memory.endTree(tokens.size());
    }
    tokens = new Tokens(text, memory);
    return parse(tokens, memory, PredictionMode.LL);
  }

  private static Parsed parse(Tokens tokens, ParserMemory memory, PredictionMode mode) {
    TermBuilder terms = new TermBuilder();
    TreePruning pruning = new TreePruning(tokens, memory, terms);
    CqlParser parser = new CqlParser(tokens);
    parser.removeErrorListeners();
    parser.addParseListener(new RuleDepth());
    parser.addParseListener(pruning);
    parser.getInterpreter().setPredictionMode(mode);
    if (mode == PredictionMode.SLL) {
      parser.setErrorHandler(new BailErrorStrategy());
    } else {
      parser.addErrorListener(new FirstError(tokens));
    }
    QueryContext query = parser.query();
    pruning.finish(query);
    return new Parsed(
        new StatementBuilder(terms).statement(query.statement()),
        terms.markerCount(),
        tokens.fingerprint());
  }

  /**
   * Returns a valid statement for logs: on one line, without comments, and with asterisks in place
   * of a password. Logs cut long statements, so long literals are shortened first.
   */
  public static String withoutSecrets(String statement) {
    CqlLexer lexer = Tokens.lexer(statement);
    StringBuilder shown = new StringBuilder();
    boolean followsPassword = false;
    int end = 0;
    for (Token token = lexer.nextToken(); token.getType() != Token.EOF; token = lexer.nextToken()) {
      shown.append(shown.isEmpty() || token.getStartIndex() == end ? "" : " ");
      boolean isSecret = followsPassword && token.getType() == CqlLexer.STRING;
      shown.append(isSecret ? "'*******'" : shortened(token.getText(), SHOWN_TOKEN_LENGTH));
      followsPassword =
          token.getType() == CqlLexer.PASSWORD
              || token.getText().equalsIgnoreCase("'password'")
              || (followsPassword && token.getText().matches("[=:]"));
      end = token.getStopIndex() + 1;
    }
    return shown.toString();
  }

  /** Returns whether a text may have comments, or much white space. Far cheaper than the lexer. */
  public static boolean mayBePadded(String text) {
    int spaces = 0;
    for (int i = 0; i < text.length() && spaces < PADDING_LENGTH; i++) {
      spaces = text.charAt(i) <= ' ' ? spaces + 1 : 0;
    }
    return spaces == PADDING_LENGTH
        || text.contains("/*")
        || text.contains("--")
        || text.contains("//");
  }

  static String shortened(String token, int length) {
    return token.length() <= length
        ? token
        : token.substring(0, length) + "…" + token.substring(token.length() - 2);
  }

  /** Throws an exception at the first error. */
  private static final class FirstError extends BaseErrorListener {
    private final Tokens tokens;

    FirstError(Tokens tokens) {
      this.tokens = tokens;
    }

    @Override
    public void syntaxError(
        Recognizer<?, ?> recognizer,
        @Nullable Object symbol,
        int line,
        int column,
        String message,
        @Nullable RecognitionException error) {
      Token token = symbol instanceof Token wrong ? wrong : tokens.get(tokens.size() - 1);
      if (token.getTokenIndex() == 1
          && token.getType() == CqlLexer.BEGIN
          && tokens.get(0).getType() == CqlLexer.EXPLAIN) {
        throw SyntaxException.at(
            token, "EXPLAIN takes one SELECT; a trace shows the steps of a transaction or batch");
      }
      throw tokens.errorAt(token);
    }
  }
}
