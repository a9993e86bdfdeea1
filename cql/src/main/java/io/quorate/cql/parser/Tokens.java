package io.quorate.cql.parser;

import org.antlr.v4.runtime.CommonTokenStream;
import org.antlr.v4.runtime.Token;

/**
 * The tokens of one statement. They are read and checked when the parser needs them, and forgotten
 * when it has passed them. Not thread-safe.
 */
final class Tokens extends CommonTokenStream {
  /** The number of tokens before an error that the message shows. */
  private static final int CONTEXT_TOKENS = 8;

  private final String statement;
  private final Nesting nesting = new Nesting();
  private final ParserMemory memory;
  private final Fingerprint.Builder fingerprint;
  private int forgotten;

  Tokens(String text, ParserMemory memory) {
    super(new NumberListLexer(text, memory));
    this.statement = text;
    this.memory = memory;
    this.fingerprint = new Fingerprint.Builder(text);
  }

  static CqlLexer lexer(String text) {
    CqlLexer lexer = new CqlLexer(new Characters(text));
    lexer.removeErrorListeners();
    return lexer;
  }

  @Override
  protected int fetch(int count) {
    int fetched = super.fetch(count);
    for (int i = size() - fetched; i < size(); i++) {
      nesting.add(get(i));
      memory.addToken();
      fingerprint.add(get(i));
    }
    return fetched;
  }

  /** Returns the fingerprint of the tokens that were read. */
  Fingerprint fingerprint() {
    return fingerprint.build();
  }

  /** Forgets the tokens that neither the parser nor an error message can need. */
  void forgetPassed() {
    while (forgotten < index() - CONTEXT_TOKENS - 1) {
      tokens.set(forgotten++, null);
    }
  }

  /** Returns the error for a token that the parser has refused. A habit of SQL gets its lesson. */
  SyntaxException errorAt(Token wrong) {
    String lesson = SqlLessons.of(statement, wrong.getStartIndex());
    SyntaxException unclosed = lesson == null ? UnclosedText.find(statement, wrong) : null;
    if (unclosed != null) {
      return unclosed;
    }
    String problem = "no viable alternative at input " + describe(wrong);
    return SyntaxException.at(wrong, lesson == null ? problem : problem + ". " + lesson);
  }

  /** Returns a wrong token and the text before it, without passwords. */
  private String describe(Token wrong) {
    String hidden = PasswordText.hidden(statement);
    int at = wrong.getTokenIndex();
    int from = Math.max(0, at - CONTEXT_TOKENS);
    StringBuilder text = new StringBuilder("'" + shown(wrong, hidden) + "' (");
    text.append(from > 0 ? "..." : "");
    for (int i = from; i < at; i++) {
      text.append(shown(get(i), hidden)).append(' ');
    }
    text.append('[').append(shown(wrong, hidden)).append(']');
    return text.append(sync(at + 2) ? "...)" : ")").toString();
  }

  /** Returns the text of a token, or the beginning of a long one. */
  private static String shown(Token token, String hidden) {
    String text =
        token.getType() == Token.EOF
            ? token.getText()
            : hidden.substring(token.getStartIndex(), token.getStopIndex() + 1);
    return text.length() <= 200 ? text : text.substring(0, 200) + "...";
  }
}
