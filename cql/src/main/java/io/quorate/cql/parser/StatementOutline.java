package io.quorate.cql.parser;

import java.util.HashSet;
import java.util.Locale;
import java.util.Set;
import org.antlr.v4.runtime.Token;

/**
 * Shortens a batch or transaction for logs, so that no statement pushes another kind out. The
 * <em>kind</em> of a statement is its verb and its table, such as {@code DELETE shop.orders}.
 *
 * <p>The outline begins with all statements. When half of its room is used, it takes only the first
 * statement of each kind, and in the last quarter only the kinds. Not thread-safe.
 */
public final class StatementOutline {
  /** The audit log records a text of this length in full. */
  public static final int ROOM = 8 << 10;

  /** A longer statement loses its middle. */
  public static final int STATEMENT_LENGTH = 500;

  private static final int LITERAL_LENGTH = 64;

  private final StringBuilder text = new StringBuilder();
  private final Set<String> kinds = new HashSet<>();
  private final String separator;
  private int omitted;

  public StatementOutline(String separator) {
    this.separator = separator;
  }

  /** Returns the outline of a valid batch or transaction, without comments and long literals. */
  public static String of(String statements) {
    StatementOutline outline = new StatementOutline(" ");
    CqlLexer lexer = Tokens.lexer(statements);
    StringBuilder statement = new StringBuilder();
    StringBuilder kind = new StringBuilder();
    boolean expectsName = false;
    boolean followsName = false;
    int end = 0;
    for (Token token = lexer.nextToken(); token.getType() != Token.EOF; token = lexer.nextToken()) {
      int type = token.getType();
      String word = token.getText();
      if (isVerb(type)) {
        outline.add(kind.toString(), statement.toString());
        statement.setLength(0);
        kind.setLength(0);
        kind.append(word.toUpperCase(Locale.ROOT)).append(' ');
      }
      boolean isDot = followsName && word.equals(".");
      if (expectsName || isDot) {
        kind.append(word.startsWith("\"") ? word : word.toLowerCase(Locale.ROOT));
      }
      statement.append(statement.isEmpty() || token.getStartIndex() == end ? "" : " ");
      statement.append(expectsName ? word : CqlText.shortened(word, LITERAL_LENGTH));
      end = token.getStopIndex() + 1;
      followsName = expectsName;
      expectsName =
          isDot || type == CqlLexer.INTO || type == CqlLexer.UPDATE || type == CqlLexer.FROM;
    }
    outline.add(kind.toString(), statement.toString());
    return outline.toString();
  }

  private static boolean isVerb(int type) {
    return switch (type) {
      case CqlLexer.SELECT, CqlLexer.INSERT, CqlLexer.UPDATE, CqlLexer.DELETE -> true;
      default -> false;
    };
  }

  /** Adds the next statement. */
  public void add(String kind, String statement) {
    if (!kinds.add(kind) && text.length() > ROOM / 2) {
      omitted++;
      return;
    }
    text.append(text.isEmpty() ? "" : separator);
    if (text.length() > ROOM * 3 / 4) {
      text.append('[').append(kind).append(']');
    } else if (statement.length() <= STATEMENT_LENGTH) {
      text.append(statement);
    } else {
      text.append(statement, 0, STATEMENT_LENGTH / 2)
          .append(" … [" + kind + "] … ")
          .append(statement, statement.length() - STATEMENT_LENGTH / 2, statement.length());
    }
  }

  @Override
  public String toString() {
    return text + (omitted == 0 ? "" : " [and " + omitted + " more of these kinds]");
  }
}
