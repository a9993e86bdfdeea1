package io.quorate.cql.parser;

import io.quorate.cql.functions.Arithmetic;
import io.quorate.cql.functions.Functions;
import io.quorate.protocol.types.CqlType.Scalar;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.antlr.v4.runtime.ParserRuleContext;
import org.jspecify.annotations.Nullable;

/** Converts parse trees to terms and relations. Used for one statement. */
final class TermBuilder {
  /** Limits the time to plan a statement. The type of each call is found by trying many types. */
  private static final int MAX_CALLS = 20_000;

  private static final Pattern TYPE_FORMS =
      Pattern.compile("(list|set) type|map type type|vector type number|tuple( type)++");

  private int callCount;
  private boolean isInTransaction;

  /** The index of each marker, by the index of its first token. */
  private final Map<Integer, Integer> markerByToken = new TreeMap<>();

  /** Gives the next number to a marker. The order of the text differs from that of the visit. */
  void number(CqlParser.BindMarkerContext marker) {
    markerByToken.put(marker.getStart().getTokenIndex(), markerByToken.size());
  }

  /** Allows references in the terms that follow. */
  void beginTransaction() {
    isInTransaction = true;
  }

  boolean isInTransaction() {
    return isInTransaction;
  }

  int markerCount() {
    return markerByToken.size();
  }

  /** The name of an identifier: in lower case unless it was quoted. */
  static String name(CqlParser.IdentifierContext tree) {
    if (tree.QUOTED() != null) {
      String quoted = tree.QUOTED().getText();
      return quoted.substring(1, quoted.length() - 1).replace("\"\"", "\"");
    }
    return tree.getText().toLowerCase(Locale.ROOT);
  }

  /** The text of a type without blanks. */
  static String text(CqlParser.TypeContext tree) {
    checkArguments(tree);
    return tree.getText();
  }

  /** Checks the arguments of a type. The grammar allows any, because its names are not keywords. */
  private static void checkArguments(CqlParser.TypeContext tree) {
    if (tree.type() != null) {
      if (isScalar(tree.type())) {
        throw new SyntaxException(
            "frozen<> is only allowed on collections, tuples, and user-defined types (got %s)"
                .formatted(tree.type().getText()));
      }
      checkArguments(tree.type());
    }
    StringBuilder form = new StringBuilder(tree.getStart().getText().toLowerCase(Locale.ROOT));
    for (CqlParser.TypeArgumentContext argument : tree.typeArgument()) {
      form.append(argument.type() == null ? " number" : " type");
      if (argument.type() != null) {
        checkArguments(argument.type());
      }
    }
    if (!tree.typeArgument().isEmpty() && !TYPE_FORMS.matcher(form).matches()) {
      throw new SyntaxException("The type " + tree.getText() + " has wrong arguments");
    }
  }

  private static boolean isScalar(CqlParser.TypeContext tree) {
    return tree.getChildCount() == 1 && isNative(tree.getText());
  }

  static boolean isNative(String name) {
    return name.equalsIgnoreCase("varchar")
        || Stream.of(Scalar.values()).anyMatch(type -> type.toString().equalsIgnoreCase(name));
  }

  /** The value of a property without quotes. */
  static String plain(ParserRuleContext tree) {
    return tree.getStart().getType() == CqlLexer.STRING ? unquoted(tree.getText()) : tree.getText();
  }

  static String unquoted(String string) {
    return string.startsWith("$$")
        ? string.substring(2, string.length() - 2)
        : string.substring(1, string.length() - 1).replace("''", "'");
  }

  Term limit(CqlParser.LimitValueContext tree) {
    return tree.bindMarker() != null ? marker(tree.bindMarker()) : integer(tree);
  }

  Term json(CqlParser.JsonValueContext tree) {
    return tree.bindMarker() != null
        ? marker(tree.bindMarker())
        : new Term.Literal(Term.LiteralKind.STRING, unquoted(tree.STRING().getText()));
  }

  Term attribute(CqlParser.AttributeValueContext tree) {
    return tree.bindMarker() != null ? marker(tree.bindMarker()) : integer(tree);
  }

  private static Term integer(ParserRuleContext tree) {
    return new Term.Literal(Term.LiteralKind.INTEGER, tree.getText());
  }

  Term.Marker marker(CqlParser.BindMarkerContext tree) {
    Integer index = markerByToken.get(tree.getStart().getTokenIndex());
    if (index == null) {
      throw new IllegalStateException("a bind marker has no number");
    }
    return new Term.Marker(index, tree.identifier() == null ? null : name(tree.identifier()));
  }

  Term term(CqlParser.TermContext tree) {
    return switch (tree) {
      case TreePruning.BuiltTerm built -> built.term;
      case CqlParser.SimpleTermContext simple -> literal(simple.literalTerm());
      case CqlParser.MarkerTermContext marker -> marker(marker.bindMarker());
      case CqlParser.HintTermContext hint -> new Term.Hint(text(hint.type()), operand(hint.term()));
      case CqlParser.CallTermContext call ->
          call(function(call.functionName()), terms(call.term()));
      case CqlParser.CastTermContext cast ->
          call("system." + Functions.CAST + scalarName(cast.type()), List.of(operand(cast.term())));
      case CqlParser.NegatedTermContext negated -> negation(operand(negated.term()));
      case CqlParser.OperationTermContext operation ->
          operation(operation.op.getText(), terms(operation.term()));
      case CqlParser.ReferenceTermContext reference -> reference(reference.reference());
      case CqlParser.CollectionContext collection -> collection(collection.collectionTerm());
      case CqlParser.TupleTermContext tuple -> new Term.TupleOf(terms(tuple.term()));
      default -> throw new IllegalStateException("unknown form of term");
    };
  }

  private Term reference(CqlParser.ReferenceContext tree) {
    if (!isInTransaction) {
      throw SyntaxException.at(
          tree.getStart(), "a reference such as row.column is only allowed in a transaction");
    }
    RuleDepth.check(tree.referencePart().size(), tree);
    Term value = new Term.Reference(name(tree.row), name(tree.column));
    for (CqlParser.ReferencePartContext part : tree.referencePart()) {
      value =
          part.term() != null
              ? new Term.ElementOf(value, term(part.term()))
              : new Term.FieldOf(value, name(part.identifier()));
    }
    return value;
  }

  /** Converts the term after a sign, or in a cast. As in Cassandra, it has no operator. */
  private Term operand(CqlParser.TermContext tree) {
    if (tree instanceof CqlParser.NegatedTermContext
        || tree instanceof CqlParser.OperationTermContext) {
      throw SyntaxException.at(tree.getStart(), "a term with an operator needs parentheses here");
    }
    return term(tree);
  }

  /** Returns the call after MASKED WITH; null for no clause. */
  Term.@Nullable Call mask(CqlParser.@Nullable MaskContext tree) {
    if (tree == null) {
      return null;
    }
    String function = tree.DEFAULT() != null ? "mask_default" : function(tree.functionName());
    return new Term.Call(Functions.plain(function), terms(tree.term()));
  }

  private List<Term> terms(List<CqlParser.TermContext> trees) {
    return trees.stream().map(this::term).toList();
  }

  /** Returns the name of a function, with its keyspace if it is written. */
  static String function(CqlParser.FunctionNameContext tree) {
    List<String> names = new ArrayList<>(names(tree.identifier()));
    if (tree.TOKEN() != null) {
      names.add(Functions.TOKEN);
    }
    return String.join(".", names);
  }

  Term.Call call(String function, List<Term> arguments) {
    if (++callCount > MAX_CALLS) {
      throw new SyntaxException(
          "A statement may have at most " + MAX_CALLS + " operators and calls of functions");
    }
    return new Term.Call(function, arguments);
  }

  Term operation(String operator, List<Term> operands) {
    return call("system." + Arithmetic.function(operator), operands);
  }

  Term negation(Term operand) {
    return call("system." + Arithmetic.NEGATION, List.of(operand));
  }

  /** Returns the name of the type of a cast. */
  static String scalarName(CqlParser.TypeContext tree) {
    if (!isScalar(tree)) {
      throw new SyntaxException("Values cannot be cast to " + tree.getText());
    }
    return tree.getText().toLowerCase(Locale.ROOT);
  }

  /** Returns the map with some keys and values in turn. */
  static Term map(List<Term> parts) {
    List<Term.Entry> entries = new ArrayList<>();
    for (int i = 0; i < parts.size(); i += 2) {
      entries.add(new Term.Entry(parts.get(i), parts.get(i + 1)));
    }
    return new Term.MapOf(List.copyOf(entries));
  }

  Term collection(CqlParser.CollectionTermContext tree) {
    return switch (tree) {
      case CqlParser.ListTermContext list -> new Term.ListOf(terms(list.term()));
      case CqlParser.NumbersTermContext list -> numbers(list);
      case CqlParser.EmptyTermContext empty -> new Term.SetOf(List.of());
      case CqlParser.SetTermContext set -> new Term.SetOf(terms(set.term()));
      case CqlParser.MapTermContext map -> map(terms(map.term()));
      case CqlParser.UserTypeTermContext user -> {
        List<Term.Field> fields = new ArrayList<>();
        Iterator<CqlParser.IdentifierContext> names = user.identifier().iterator();
        for (CqlParser.TermContext value : user.term()) {
          fields.add(new Term.Field(name(names.next()), term(value)));
        }
        yield new Term.Fields(List.copyOf(fields));
      }
      default -> throw new IllegalStateException("unknown form of collection");
    };
  }

  static Term numbers(ParserRuleContext list) {
    return new Term.ListOf(((NumberListLexer.NumberList) list.getStart()).numbers);
  }

  static Term.Literal literal(CqlParser.LiteralTermContext tree) {
    String text = tree.getChildCount() == 1 ? tree.getStart().getText() : tree.getText();
    if (tree.STRING() != null) {
      return new Term.Literal(Term.LiteralKind.STRING, unquoted(text));
    }
    Term.LiteralKind kind;
    if (tree.INTEGER() != null) {
      kind = Term.LiteralKind.INTEGER;
    } else if (tree.BOOLEAN() != null) {
      kind = Term.LiteralKind.BOOLEAN;
    } else if (tree.DURATION() != null) {
      kind = Term.LiteralKind.DURATION;
    } else if (tree.UUID() != null) {
      kind = Term.LiteralKind.UUID;
    } else if (tree.HEX() != null) {
      kind = Term.LiteralKind.HEX;
    } else if (tree.NULL() != null) {
      kind = Term.LiteralKind.NULL;
      text = "NULL";
    } else {
      if (tree.FLOAT() == null) {
        text = tree.NAN() != null ? "NaN" : text.startsWith("-") ? "-Infinity" : "Infinity";
      }
      kind = Term.LiteralKind.FLOAT;
    }
    return new Term.Literal(kind, text);
  }

  /** Returns one relation, or the two ends of a {@code BETWEEN}. */
  Stream<Relation> relations(CqlParser.RelationContext tree) {
    if (tree instanceof CqlParser.NestedRelationContext nested) {
      return relations(nested.relation());
    }
    if (!(tree instanceof CqlParser.BetweenRelationContext between)) {
      return Stream.of(relation(tree));
    }
    List<String> columns = names(between.identifier());
    Relation.Target target =
        between.column != null
            ? new Relation.Column(columns.getFirst())
            : between.TOKEN() != null ? new Relation.Token(columns) : new Relation.Columns(columns);
    return Stream.of(
        new Relation(target, Relation.Operator.GREATER_OR_EQUAL, term(between.term(0))),
        new Relation(target, Relation.Operator.LESS_OR_EQUAL, term(between.term(1))));
  }

  private Relation relation(CqlParser.RelationContext tree) {
    return switch (tree) {
      case CqlParser.TokenRelationContext token ->
          new Relation(
              new Relation.Token(names(token.identifier())),
              operator(token.comparison()),
              term(token.term()));
      case CqlParser.ColumnsRelationContext columns ->
          new Relation(
              new Relation.Columns(names(columns.identifier())),
              operator(columns.comparison()),
              tuple(term(columns.term())));
      case CqlParser.ColumnsInRelationContext in ->
          new Relation(
              new Relation.Columns(names(in.identifier())),
              in.NOT() != null ? Relation.Operator.NOT_IN : Relation.Operator.IN,
              tuple(inValues(in.inValues())));
      case CqlParser.ColumnRelationContext column ->
          new Relation(
              new Relation.Column(name(column.identifier())),
              operator(column.comparison()),
              term(column.term()));
      case CqlParser.InRelationContext in ->
          new Relation(
              new Relation.Column(name(in.identifier())),
              in.NOT() != null ? Relation.Operator.NOT_IN : Relation.Operator.IN,
              inValues(in.inValues()));
      case CqlParser.ContainsRelationContext contains ->
          new Relation(
              new Relation.Column(name(contains.identifier())),
              operator(contains),
              term(contains.term()));
      case CqlParser.ElementRelationContext element ->
          new Relation(
              new Relation.Element(name(element.identifier()), term(element.term(0))),
              operator(element.comparison()),
              term(element.term(1)));
      case CqlParser.LikeRelationContext like ->
          new Relation(
              new Relation.Column(name(like.identifier())),
              Relation.Operator.LIKE,
              term(like.term()));
      case CqlParser.IsNotNullRelationContext isNotNull ->
          new Relation(
              new Relation.Column(name(isNotNull.identifier())),
              Relation.Operator.IS_NOT_NULL,
              new Term.Literal(Term.LiteralKind.NULL, "NULL"));
      default -> throw new IllegalStateException("unknown form of relation");
    };
  }

  ParsedStatement.Condition condition(CqlParser.ConditionContext tree) {
    String column = name(tree.column);
    Term element = tree.element == null ? null : term(tree.element);
    String field = tree.field == null ? null : name(tree.field);
    if (tree.inValues() != null) {
      return new ParsedStatement.Condition(
          column, element, field, Relation.Operator.IN, inValues(tree.inValues()));
    }
    Relation.Operator operator =
        tree.comparison() != null
            ? operator(tree.comparison())
            : tree.KEY() != null ? Relation.Operator.CONTAINS_KEY : Relation.Operator.CONTAINS;
    return new ParsedStatement.Condition(column, element, field, operator, term(tree.value));
  }

  static List<String> names(List<CqlParser.IdentifierContext> trees) {
    return trees.stream().map(TermBuilder::name).toList();
  }

  /** Checks the right side of a relation such as {@code (a, b) = (1, 2)}. */
  private static Term tuple(Term value) {
    if (value instanceof Term.InList list) {
      list.elements().forEach(TermBuilder::tuple);
    } else if (!(value instanceof Term.TupleOf || value instanceof Term.Marker)) {
      throw new SyntaxException(
          "Columns in parentheses must be compared to a tuple, not to " + value);
    }
    return value;
  }

  Term inValues(CqlParser.InValuesContext tree) {
    return tree.bindMarker() != null
        ? marker(tree.bindMarker())
        : new Term.InList(terms(tree.term()));
  }

  private static Relation.Operator operator(CqlParser.ContainsRelationContext tree) {
    if (tree.KEY() != null) {
      return tree.NOT() != null
          ? Relation.Operator.NOT_CONTAINS_KEY
          : Relation.Operator.CONTAINS_KEY;
    }
    return tree.NOT() != null ? Relation.Operator.NOT_CONTAINS : Relation.Operator.CONTAINS;
  }

  static Relation.Operator operator(CqlParser.ComparisonContext tree) {
    return switch (tree.getText()) {
      case "=" -> Relation.Operator.EQUAL;
      case "<" -> Relation.Operator.LESS;
      case "<=" -> Relation.Operator.LESS_OR_EQUAL;
      case ">" -> Relation.Operator.GREATER;
      case ">=" -> Relation.Operator.GREATER_OR_EQUAL;
      default -> Relation.Operator.NOT_EQUAL;
    };
  }
}
