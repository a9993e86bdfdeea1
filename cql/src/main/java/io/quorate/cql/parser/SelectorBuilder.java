package io.quorate.cql.parser;

import io.quorate.cql.functions.Functions;
import java.util.ArrayList;
import java.util.List;

/** Converts the parse trees of a selection or of GROUP BY to terms. Used for one statement. */
record SelectorBuilder(TermBuilder terms) {
  List<Selector> selection(CqlParser.SelectionContext tree) {
    List<Selector> selectors = new ArrayList<>();
    for (CqlParser.AliasedSelectorContext each : tree.aliasedSelector()) {
      String alias = each.alias == null ? null : TermBuilder.name(each.alias);
      selectors.add(new Selector(selector(each.selector()), alias));
    }
    return List.copyOf(selectors);
  }

  Term selector(CqlParser.SelectorContext tree) {
    return switch (tree) {
      case CqlParser.OperandSelectorContext operand -> operand(operand.operand());
      case CqlParser.FieldSelectorContext field ->
          new Term.FieldOf(selector(field.selector()), TermBuilder.name(field.identifier()));
      case CqlParser.ElementSelectorContext element ->
          new Term.ElementOf(selector(element.selector()), terms.term(element.term()));
      case CqlParser.SliceSelectorContext slice ->
          new Term.SliceOf(
              selector(slice.selector()),
              slice.from == null ? null : terms.term(slice.from),
              slice.to == null ? null : terms.term(slice.to));
      case CqlParser.NegatedSelectorContext negated -> terms.negation(selector(negated.selector()));
      case CqlParser.OperationSelectorContext operation ->
          terms.operation(operation.op.getText(), selectors(operation.selector()));
      default -> throw new IllegalStateException("unknown form of selector");
    };
  }

  private List<Term> selectors(List<CqlParser.SelectorContext> trees) {
    return trees.stream().map(this::selector).toList();
  }

  private Term operand(CqlParser.OperandContext tree) {
    return switch (tree) {
      case CqlParser.CountOperandContext count -> terms.call(Functions.COUNT_ROWS, List.of());
      case CqlParser.CastOperandContext cast ->
          new Term.Cast(selector(cast.selector()), TermBuilder.scalarName(cast.type()));
      case CqlParser.CallOperandContext call ->
          call(TermBuilder.function(call.functionName()), selectors(call.selector()));
      case CqlParser.ColumnOperandContext column ->
          new Term.Column(TermBuilder.name(column.identifier()));
      case CqlParser.LiteralOperandContext literal -> TermBuilder.literal(literal.literalTerm());
      case CqlParser.MarkerOperandContext marker -> terms.marker(marker.bindMarker());
      case CqlParser.HintOperandContext hint ->
          new Term.Hint(TermBuilder.text(hint.type()), operand(hint.operand()));
      case CqlParser.TupleOperandContext tuple -> new Term.TupleOf(selectors(tuple.selector()));
      case CqlParser.ListOperandContext list -> new Term.ListOf(selectors(list.selector()));
      case CqlParser.NumbersOperandContext list -> TermBuilder.numbers(list);
      case CqlParser.SetOperandContext set -> new Term.SetOf(selectors(set.selector()));
      case CqlParser.MapOperandContext map -> TermBuilder.map(selectors(map.selector()));
      default -> throw new IllegalStateException("unknown form of operand");
    };
  }

  private Term call(String function, List<Term> arguments) {
    Term only = arguments.size() == 1 ? arguments.getFirst() : null;
    for (Term.CellTime.Kind kind : Term.CellTime.Kind.values()) {
      if (function.equals(kind.toString())) {
        if (only == null || !isPartOfColumn(only)) {
          throw new SyntaxException(kind + " needs a column, or a part of a column");
        }
        return new Term.CellTime(kind, only);
      }
    }
    boolean countsRows =
        Functions.plain(function).equals("count")
            && only instanceof Term.Literal literal
            && literal.kind() != Term.LiteralKind.NULL;
    return countsRows
        ? terms.call(Functions.COUNT_ROWS, List.of())
        : terms.call(function, arguments);
  }

  private static boolean isPartOfColumn(Term term) {
    return term instanceof Term.Part part ? isPartOfColumn(part.of()) : term instanceof Term.Column;
  }
}
