package io.quorate.cql.parser;

import io.quorate.cql.parser.CqlParser.QueryContext;
import java.util.ArrayDeque;
import java.util.List;
import org.antlr.v4.runtime.BailErrorStrategy;
import org.antlr.v4.runtime.BaseErrorListener;
import org.antlr.v4.runtime.CharStreams;
import org.antlr.v4.runtime.CommonTokenStream;
import org.antlr.v4.runtime.DefaultErrorStrategy;
import org.antlr.v4.runtime.ParserRuleContext;
import org.antlr.v4.runtime.RecognitionException;
import org.antlr.v4.runtime.Recognizer;
import org.antlr.v4.runtime.Token;
import org.antlr.v4.runtime.atn.PredictionMode;
import org.antlr.v4.runtime.misc.ParseCancellationException;
import org.antlr.v4.runtime.tree.ErrorNode;
import org.antlr.v4.runtime.tree.ParseTreeListener;
import org.antlr.v4.runtime.tree.TerminalNode;
import org.jspecify.annotations.Nullable;

/** Parses CQL. Stateless, safe for concurrent use. */
public final class CqlText {
  private CqlText() {}

  /**
   * The deepest nesting of brackets. The parser, the planner and the execution process a statement
   * recursively. A shard has a stack of 1 MiB, and each of them may use a quarter of it, also in
   * code that the JVM has not compiled yet.
   */
  private static final int MAX_NESTING = 100;

  /** The largest depth of a parse tree. Casts can be nested without brackets. */
  private static final int MAX_TREE_DEPTH = 100;

  /** The number of tokens before an error that the message shows. */
  private static final int CONTEXT_TOKENS = 8;

  /**
   * A parsed statement.
   *
   * @param markerCount the number of bind markers, with and without names
   */
  public record Parsed(Statement statement, int markerCount) {}

  /**
   * Parses one statement.
   *
   * @throws SyntaxException with the same message as in Cassandra
   */
  public static Parsed parse(String text) {
    CqlLexer lexer = new CqlLexer(CharStreams.fromString(text));
    lexer.removeErrorListeners();
    CommonTokenStream tokens = new CommonTokenStream(lexer);
    tokens.fill();
    checkNesting(tokens.getTokens());
    QueryContext query = query(tokens);
    checkDepth(query);
    TermBuilder terms = new TermBuilder(query);
    return new Parsed(
        new StatementBuilder(terms).statement(query.statement()), terms.markerCount());
  }

  /**
   * Returns a valid statement for logs: on one line, without comments, and with asterisks in place
   * of a password.
   */
  public static String withoutSecrets(String statement) {
    CqlLexer lexer = new CqlLexer(CharStreams.fromString(statement));
    lexer.removeErrorListeners();
    StringBuilder shown = new StringBuilder();
    boolean followsPassword = false;
    int end = 0;
    for (Token token = lexer.nextToken(); token.getType() != Token.EOF; token = lexer.nextToken()) {
      shown.append(shown.isEmpty() || token.getStartIndex() == end ? "" : " ");
      boolean isSecret = followsPassword && token.getType() == CqlLexer.STRING;
      shown.append(isSecret ? "'*******'" : token.getText());
      followsPassword =
          token.getType() == CqlLexer.PASSWORD || (followsPassword && token.getText().equals("="));
      end = token.getStopIndex() + 1;
    }
    return shown.toString();
  }

  /**
   * Parses in two stages, as recommended in ANTLR's manual. The fast prediction mode is sufficient
   * for nearly every statement. If it fails, the full mode parses the statement or reports the
   * error.
   */
  private static QueryContext query(CommonTokenStream tokens) {
    CqlParser parser = new CqlParser(tokens);
    parser.removeErrorListeners();
    parser.addParseListener(new RuleDepth());
    parser.setErrorHandler(new BailErrorStrategy());
    parser.getInterpreter().setPredictionMode(PredictionMode.SLL);
    try {
      return parser.query();
    } catch (ParseCancellationException quickFailed) {
      tokens.seek(0);
      parser.reset();
      parser.removeParseListeners();
      parser.addParseListener(new RuleDepth());
      parser.addErrorListener(new FirstError(tokens));
      parser.setErrorHandler(new DefaultErrorStrategy());
      parser.getInterpreter().setPredictionMode(PredictionMode.LL);
      return parser.query();
    }
  }

  static void checkNesting(List<Token> tokens) {
    int depth = 0;
    for (Token token : tokens) {
      switch (token.getText()) {
        case "(", "[", "{", "<" -> depth++;
        case ")", "]", "}", ">" -> depth--;
        default -> {}
      }
      if (depth > MAX_NESTING) {
        throw new SyntaxException(position(token) + " nested deeper than " + MAX_NESTING);
      }
    }
  }

  /**
   * Checks the depth of the parse tree. The recursion depth of the parser is not sufficient,
   * because {@code a.b.c} is parsed without recursion, but results in a deep tree.
   */
  private static void checkDepth(ParserRuleContext root) {
    ArrayDeque<ParserRuleContext> level = new ArrayDeque<>(List.of(root));
    for (int depth = 1; !level.isEmpty(); depth++) {
      if (depth > MAX_TREE_DEPTH) {
        throw tooDeep(level.getFirst());
      }
      for (int width = level.size(); width > 0; width--) {
        ParserRuleContext rule = level.removeFirst();
        for (int i = 0; i < rule.getChildCount(); i++) {
          if (rule.getChild(i) instanceof ParserRuleContext child) {
            level.addLast(child);
          }
        }
      }
    }
  }

  private static SyntaxException tooDeep(ParserRuleContext rule) {
    return new SyntaxException(
        position(rule.getStart()) + " nested deeper than " + MAX_TREE_DEPTH + " rules");
  }

  private static String position(Token token) {
    return "line " + token.getLine() + ":" + token.getCharPositionInLine();
  }

  /** Aborts parsing before the stack overflows. */
  static final class RuleDepth implements ParseTreeListener {
    private int depth;

    @Override
    public void enterEveryRule(ParserRuleContext rule) {
      if (++depth > MAX_TREE_DEPTH) {
        throw tooDeep(rule);
      }
    }

    @Override
    public void exitEveryRule(ParserRuleContext rule) {
      depth--;
    }

    @Override
    public void visitTerminal(TerminalNode node) {}

    @Override
    public void visitErrorNode(ErrorNode node) {}
  }

  /** Throws an exception at the first error. */
  private static final class FirstError extends BaseErrorListener {
    private final CommonTokenStream tokens;

    FirstError(CommonTokenStream tokens) {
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
      throw new SyntaxException(
          "line "
              + line
              + ":"
              + column
              + " no viable alternative at input '"
              + token.getText()
              + "' ("
              + context(token)
              + ")");
    }

    private String context(Token wrong) {
      int at = wrong.getTokenIndex();
      int from = Math.max(0, at - CONTEXT_TOKENS);
      StringBuilder text = new StringBuilder(from > 0 ? "..." : "");
      for (int i = from; i < at; i++) {
        text.append(tokens.get(i).getText()).append(' ');
      }
      text.append('[').append(wrong.getText()).append(']');
      return text.append(at < tokens.size() - 2 ? "..." : "").toString();
    }
  }
}
