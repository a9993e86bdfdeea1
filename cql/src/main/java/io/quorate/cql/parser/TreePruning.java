package io.quorate.cql.parser;

import java.util.ArrayDeque;
import java.util.List;
import org.antlr.v4.runtime.ParserRuleContext;
import org.antlr.v4.runtime.tree.ErrorNode;
import org.antlr.v4.runtime.tree.ParseTree;
import org.antlr.v4.runtime.tree.ParseTreeListener;
import org.antlr.v4.runtime.tree.TerminalNode;

/**
 * Keeps the parse tree of a long statement small. When an element of a list of terms, or a
 * statement of a batch, is complete, it is converted, and the result replaces its subtree. The
 * subtree takes five times as much memory. Used for one statement.
 */
record TreePruning(Tokens tokens, ParserMemory memory, TermBuilder terms)
    implements ParseTreeListener {
  /** A term in the place of its subtree. */
  static final class BuiltTerm extends CqlParser.TermContext {
    final Term term;

    /** The depth of the subtree. */
    private final int depth;

    private BuiltTerm(Term term, int depth) {
      this.term = term;
      this.depth = depth;
    }
  }

  /** A statement of a batch in the place of its subtree. */
  static final class BuiltEntry extends CqlParser.BatchEntryContext {
    final ParsedStatement.Modification modification;

    private BuiltEntry(ParserRuleContext batch, ParsedStatement.Modification modification) {
      super(batch, -1);
      this.modification = modification;
    }
  }

  @Override
  public void enterEveryRule(ParserRuleContext rule) {
    if (rule instanceof CqlParser.BindMarkerContext marker) {
      terms.number(marker);
    } else if (rule instanceof CqlParser.TransactionStatementContext) {
      terms.beginTransaction();
    } else if (rule instanceof CqlParser.BatchEntryContext) {
      List<ParseTree> siblings = rule.getParent().children;
      int before = siblings.size() - 2;
      if (siblings.get(before) instanceof CqlParser.BatchEntryContext entry) {
        finish(entry);
        siblings.set(
            before, new BuiltEntry(rule.getParent(), new StatementBuilder(terms).entry(entry)));
      }
    }
  }

  @Override
  public void visitTerminal(TerminalNode node) {
    ParserRuleContext parent = (ParserRuleContext) node.getParent();
    int before = parent.getChildCount() - 2;
    ParseTree previous = before < 0 ? null : parent.getChild(before);
    if (previous instanceof CqlParser.BatchEntryContext && node.getText().equals(";")) {
      parent.removeLastChild();
    } else if (previous instanceof CqlParser.TermContext term
        && !(term instanceof BuiltTerm)
        && (node.getText().equals(",") || node.getText().equals(":"))) {
      int depth = finish(term);
      parent.children.set(before, new BuiltTerm(terms.term(term), depth));
      parent.removeLastChild();
    } else {
      memory.addToTree(1);
    }
  }

  /**
   * Checks the depth of a complete subtree before it is converted, and returns the depth. The
   * recursion of the parser says too little, because {@code a.b.c} is parsed without recursion.
   */
  int finish(ParserRuleContext root) {
    ArrayDeque<ParserRuleContext> level = new ArrayDeque<>(List.of(root));
    int deepest = 0;
    for (int depth = 1; !level.isEmpty(); depth++) {
      for (int width = level.size(); width > 0; width--) {
        ParserRuleContext rule = level.removeFirst();
        deepest =
            Math.max(deepest, rule instanceof BuiltTerm built ? depth + built.depth - 1 : depth);
        for (int i = 0; i < rule.getChildCount(); i++) {
          if (rule.getChild(i) instanceof ParserRuleContext child) {
            level.addLast(child);
          } else {
            memory.addToTree(-1);
          }
        }
      }
      RuleDepth.check(deepest, root);
    }
    tokens.forgetPassed();
    return deepest;
  }

  @Override
  public void exitEveryRule(ParserRuleContext rule) {}

  @Override
  public void visitErrorNode(ErrorNode node) {}
}
