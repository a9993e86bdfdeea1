package io.quorate.cql.parser;

import java.util.ArrayList;
import java.util.List;

/** Converts the parse tree of a transaction. Used for one statement. */
final class TransactionBlockBuilder {
  private final TermBuilder terms;
  private final StatementBuilder statements;

  TransactionBlockBuilder(TermBuilder terms) {
    this.terms = terms;
    this.statements = new StatementBuilder(terms);
  }

  ParsedStatement transaction(CqlParser.TransactionStatementContext tree) {
    List<ParsedStatement.Branch> branches = new ArrayList<>();
    for (CqlParser.BranchContext branch : tree.branch()) {
      branches.add(
          new ParsedStatement.Branch(any(branch.disjunction()), changes(branch.batchEntry())));
    }
    if (tree.otherwise() != null) {
      branches.add(
          new ParsedStatement.Branch(
              new ParsedCondition.All(List.of()), changes(tree.otherwise().batchEntry())));
    }
    return new ParsedStatement.TransactionBlock(
        tree.let().stream().map(this::let).toList(),
        tree.selectStatement() == null ? null : statements.select(tree.selectStatement()),
        tree.returned().stream().map(this::returned).toList(),
        List.copyOf(branches),
        changes(tree.batchEntry()));
  }

  private ParsedStatement.Let let(CqlParser.LetContext tree) {
    return new ParsedStatement.Let(
        TermBuilder.name(tree.identifier()), statements.select(tree.selectStatement()));
  }

  private Selector returned(CqlParser.ReturnedContext tree) {
    return new Selector(
        terms.term(tree.term()),
        tree.identifier() == null ? null : TermBuilder.name(tree.identifier()));
  }

  private List<ParsedStatement.Modification> changes(List<CqlParser.BatchEntryContext> trees) {
    return trees.stream().map(statements::entry).toList();
  }

  private ParsedCondition any(CqlParser.DisjunctionContext tree) {
    return new ParsedCondition.Any(tree.conjunction().stream().map(this::all).toList());
  }

  private ParsedCondition all(CqlParser.ConjunctionContext tree) {
    return new ParsedCondition.All(tree.predicate().stream().map(this::predicate).toList());
  }

  private ParsedCondition predicate(CqlParser.PredicateContext tree) {
    return switch (tree) {
      case CqlParser.NotPredicateContext not -> new ParsedCondition.Not(predicate(not.predicate()));
      case CqlParser.NestedPredicateContext nested -> any(nested.disjunction());
      case CqlParser.RowPredicateContext row ->
          negatedIf(
              row.NOT() != null, new ParsedCondition.NoRow(TermBuilder.name(row.identifier())));
      case CqlParser.ValuePredicateContext value -> ofValue(value);
      default -> throw new IllegalStateException("unknown form of predicate");
    };
  }

  private ParsedCondition ofValue(CqlParser.ValuePredicateContext tree) {
    Term left = terms.term(tree.term(0));
    if (tree.IS() != null) {
      return negatedIf(tree.NOT() != null, new ParsedCondition.IsNull(left));
    }
    if (tree.IN() != null) {
      return new ParsedCondition.Compared(
          left,
          tree.NOT() != null ? Relation.Operator.NOT_IN : Relation.Operator.IN,
          terms.inValues(tree.inValues()));
    }
    return new ParsedCondition.Compared(
        left, TermBuilder.operator(tree.comparison()), terms.term(tree.term(1)));
  }

  private static ParsedCondition negatedIf(boolean negates, ParsedCondition condition) {
    return negates ? new ParsedCondition.Not(condition) : condition;
  }
}
