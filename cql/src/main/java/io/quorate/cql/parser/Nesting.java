package io.quorate.cql.parser;

import org.antlr.v4.runtime.Token;

/** Limits the depth of the brackets of one statement, before the parser looks ahead into them. */
final class Nesting {
  /**
   * The deepest nesting of brackets. The parser, the planner and the execution process a statement
   * recursively. A shard has a stack of 1 MiB, and each of them may use a quarter of it, also in
   * code that the JVM has not compiled yet.
   */
  private static final int MAX_DEPTH = 100;

  private int brackets;

  /** The open brackets of types. A comparison looks the same, and counts until the next one. */
  private int angles;

  /** Whether the last token may be followed by a type inside another type. */
  private boolean isBeforeType;

  void add(Token token) {
    switch (token.getType()) {
      case CqlLexer.WHERE, CqlLexer.AND, CqlLexer.OR, CqlLexer.IF -> angles = 0;
      default -> {}
    }
    if (token.getType() == CqlLexer.CHECK && !isBeforeType) { // a type may have this name
      angles = 0;
    }
    isBeforeType = false;
    if (token.getStartIndex() != token.getStopIndex()) {
      return;
    }
    isBeforeType = "<,.".contains(token.getText());
    switch (token.getText()) {
      case "(", "[", "{" -> brackets++;
      case ")", "]", "}" -> brackets--;
      case "<" -> angles++;
      case ">" -> angles = Math.max(0, angles - 1);
      default -> {}
    }
    if (brackets + angles > MAX_DEPTH) {
      throw SyntaxException.at(token, "nested deeper than " + MAX_DEPTH);
    }
  }
}
