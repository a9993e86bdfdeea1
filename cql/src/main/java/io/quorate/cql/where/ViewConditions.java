package io.quorate.cql.where;

import io.quorate.cql.expression.ExpressionBuilder;
import io.quorate.cql.parser.Relation;
import io.quorate.cql.parser.Relation.Operator;
import io.quorate.cql.parser.Term;
import io.quorate.cql.request.ExecutionContext;
import io.quorate.cql.request.RequestException;
import io.quorate.cql.request.Schema;
import io.quorate.metadata.schema.ColumnMetadata;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.metadata.schema.ViewRestriction;
import io.quorate.metadata.schema.ViewRestriction.Comparison;
import io.quorate.metadata.schema.ViewRestriction.Form;
import io.quorate.protocol.types.Identifiers;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Checks the WHERE clause of a new view, and evaluates its terms. Stateless. */
public final class ViewConditions {
  /** The clause is stored in the metadata, and tested for each written row. */
  private static final int MAX_BYTES = 16 << 10;

  private ViewConditions() {}

  /**
   * Returns the restrictions of a view.
   *
   * @param key the key columns of the view, as its table has them
   */
  public static List<ViewRestriction> of(
      TableMetadata table,
      List<Relation> where,
      List<ColumnMetadata> key,
      ExpressionBuilder expressions,
      ExecutionContext context) {
    if (where.stream().anyMatch(each -> each.target() instanceof Relation.Token)) {
      throw RequestException.invalid("Cannot use token relation when defining a materialized view");
    }
    where.forEach(each -> each.target().columns().forEach(name -> Schema.column(table, name)));
    List<Relation> filters =
        where.stream().filter(each -> each.operator() != Operator.IS_NOT_NULL).toList();
    RestrictionAnalyzer.analyze(
        table.withIndexes(List.of()),
        filters,
        expressions,
        RestrictionAnalyzer.Purpose.SELECT_FILTERING,
        false);
    List<String> restricted =
        where.stream().flatMap(each -> each.target().columns().stream()).toList();
    List<String> free =
        key.stream().map(ColumnMetadata::name).filter(name -> !restricted.contains(name)).toList();
    if (!free.isEmpty()) {
      throw RequestException.invalid(
          "Primary key columns %s must be restricted with 'IS NOT NULL' or otherwise"
              .formatted(String.join(", ", free)));
    }
    List<String> others =
        filters.stream()
            .flatMap(each -> each.target().columns().stream())
            .filter(name -> !Schema.column(table, name).isPrimaryKey())
            .distinct()
            .toList();
    if (!others.isEmpty()) {
      throw RequestException.invalid(
          "Non-primary key columns can only be restricted with 'IS NOT NULL' (got: %s restricted illegally)"
              .formatted(String.join(",", others)));
    }
    List<ViewRestriction> restrictions = new ArrayList<>();
    long bytes = 0;
    for (Relation relation : where) {
      ViewRestriction restriction = restriction(table, relation, expressions, context);
      long valueBytes =
          restriction.values().stream()
              .flatMap(List::stream)
              .mapToLong(hex -> hex.length() / 2)
              .sum();
      bytes += Long.BYTES + Math.max(restriction.text().length(), valueBytes);
      if (bytes > MAX_BYTES) {
        throw RequestException.invalid(
            "The WHERE clause of a materialized view can have at most " + MAX_BYTES + " bytes");
      }
      restrictions.add(restriction);
    }
    return restrictions;
  }

  private static ViewRestriction restriction(
      TableMetadata table,
      Relation relation,
      ExpressionBuilder expressions,
      ExecutionContext context) {
    List<ColumnMetadata> columns =
        relation.target().columns().stream().map(name -> Schema.column(table, name)).toList();
    List<Integer> ids = columns.stream().map(ColumnMetadata::id).toList();
    Comparison comparison =
        Stream.of(Comparison.values())
            .filter(each -> each.name().equals(relation.operator().name()))
            .findAny()
            .orElseThrow(() ->
                RequestException.invalid(
                    "Unsupported \"%s\" relation: %s".formatted(relation.operator(), relation)));
    if (comparison == Comparison.IS_NOT_NULL) {
      return new ViewRestriction(Form.COLUMN, ids, comparison, "", List.of());
    }
    String text = text(relation.value());
    HexFormat hex = HexFormat.of();
    List<List<String>> values = new ArrayList<>();
    for (byte[] value : TypedRelation.of(table, relation, expressions).values().evaluate(context)) {
      values.add(
          ClusteringSlices.components(columns, value, relation.operator()).stream()
              .map(hex::formatHex)
              .toList());
    }
    Form form = relation.target() instanceof Relation.Columns ? Form.TUPLE : Form.COLUMN;
    return new ViewRestriction(form, ids, comparison, text, values);
  }

  /**
   * Returns a term as CQL that can be parsed again. Operators run the output of DESCRIBE, so this
   * must not fall back to {@code toString}, which escapes nothing.
   */
  private static String text(Term term) {
    return switch (term) {
      case Term.Literal literal when literal.kind() == Term.LiteralKind.STRING ->
          "'" + literal.text().replace("'", "''") + "'";
      case Term.ListOf list -> joined(list.elements(), "[", "]");
      case Term.SetOf set -> joined(set.elements(), "{", "}");
      case Term.TupleOf tuple -> joined(tuple.elements(), "(", ")");
      case Term.InList list -> joined(list.elements(), "(", ")");
      case Term.MapOf map ->
          map.entries().stream()
              .map(entry -> text(entry.key()) + ": " + text(entry.value()))
              .collect(Collectors.joining(", ", "{", "}"));
      case Term.Fields value ->
          value.fields().stream()
              .map(field -> Identifiers.quoteIfNeeded(field.name()) + ": " + text(field.value()))
              .collect(Collectors.joining(", ", "{", "}"));
      case Term.Hint hint -> "(" + spaced(hint.type()) + ")" + text(hint.term());
      case Term.Call call ->
          call.function().replaceFirst("(^|\\.)(_\\w+)", "$1\"$2\"")
              + joined(call.arguments(), "(", ")");
      case Term.Literal literal -> literal.text();
      case Term.Marker _, Term.Reference _, Term.OfRow _ ->
          throw RequestException.invalid(
              "The WHERE clause of a materialized view can have only constant values, not " + term);
    };
  }

  /** Adds a space after each comma of a type, as Cassandra does, unless it has quoted names. */
  private static String spaced(String type) {
    return type.contains("\"") ? type : type.replace(",", ", ");
  }

  private static String joined(List<Term> terms, String before, String after) {
    return terms.stream()
        .map(ViewConditions::text)
        .collect(Collectors.joining(", ", before, after));
  }
}
