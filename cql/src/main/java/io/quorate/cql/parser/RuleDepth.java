package io.quorate.cql.parser;

import org.antlr.v4.runtime.ParserRuleContext;
import org.antlr.v4.runtime.tree.ErrorNode;
import org.antlr.v4.runtime.tree.ParseTreeListener;
import org.antlr.v4.runtime.tree.TerminalNode;

/** Aborts parsing before the stack overflows. Used for one statement. */
final class RuleDepth implements ParseTreeListener {
  /** The largest depth of a parse tree. Casts can be nested without brackets. */
  private static final int MAX_DEPTH = 100;

  private int depth;

  static void check(int depth, ParserRuleContext rule) {
    if (depth > MAX_DEPTH) {
      throw SyntaxException.at(rule.getStart(), "nested deeper than " + MAX_DEPTH + " rules");
    }
  }

  @Override
  public void enterEveryRule(ParserRuleContext rule) {
    check(++depth, rule);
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
