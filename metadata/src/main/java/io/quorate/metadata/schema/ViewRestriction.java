package io.quorate.metadata.schema;

import io.quorate.protocol.types.CqlType;
import io.quorate.protocol.types.Identifiers;
import io.quorate.protocol.types.ValueFormat;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Collectors;

/**
 * One relation in the WHERE clause of a view. It names its columns by their IDs, so they can be
 * renamed.
 *
 * @param text the right side as it was written; empty for {@code IS NOT NULL}
 * @param values the right side, evaluated when the view was created. Each alternative has one
 *     hexadecimal value for each column, or one for an element
 */
public record ViewRestriction(
    Form form,
    List<Integer> columnIds,
    Comparison comparison,
    String text,
    List<List<String>> values) {

  /** The left side of a relation. */
  public enum Form {
    COLUMN,
    TUPLE
  }

  /** The operator of a relation. */
  public enum Comparison {
    IS_NOT_NULL("IS NOT NULL"),
    EQUAL("="),
    LESS("<"),
    LESS_OR_EQUAL("<="),
    GREATER(">"),
    GREATER_OR_EQUAL(">="),
    IN("IN"),
    CONTAINS("CONTAINS"),
    CONTAINS_KEY("CONTAINS KEY");

    private final String text;

    Comparison(String text) {
      this.text = text;
    }

    boolean isAboutKeys() {
      return this == CONTAINS_KEY;
    }

    boolean isAboutElements() {
      return this == CONTAINS || isAboutKeys();
    }
  }

  public ViewRestriction {
    columnIds = List.copyOf(columnIds);
    values = values.stream().map(List::copyOf).toList();
  }

  /** Returns the types of the values of one alternative. */
  List<CqlType> types(TableMetadata table) {
    List<CqlType> types = columns(table).stream().map(ColumnMetadata::type).toList();
    if (!comparison.isAboutElements()) {
      return types;
    }
    List<CqlType> parts = types.getFirst().parts();
    return List.of(comparison.isAboutKeys() ? parts.getFirst() : parts.getLast());
  }

  List<ColumnMetadata> columns(TableMetadata table) {
    return columnIds.stream().map(id -> ViewMetadata.column(table, id)).toList();
  }

  /** Returns the relation as CQL, with the present names of its columns. */
  String toCql(TableMetadata table) {
    String names =
        columns(table).stream()
            .map(column -> Identifiers.quoteIfNeeded(column.name()))
            .collect(Collectors.joining(", "));
    String left = form == Form.TUPLE ? "(" + names + ")" : names;
    if (comparison == Comparison.IS_NOT_NULL) {
      return left + " " + comparison.text;
    }
    // The text may have names of fields, which can change.
    boolean hasFields = types(table).stream().anyMatch(type -> !UserTypes.in(type).isEmpty());
    return left + " " + comparison.text + " " + (hasFields ? formatted(types(table)) : text);
  }

  private String formatted(List<CqlType> types) {
    List<String> alternatives = new ArrayList<>();
    for (List<String> alternative : values) {
      List<String> parts = new ArrayList<>();
      for (String hex : alternative) {
        parts.add(ValueFormat.toCql(types.get(parts.size()), HexFormat.of().parseHex(hex)));
      }
      alternatives.add(
          form == Form.TUPLE ? "(" + String.join(", ", parts) + ")" : parts.getFirst());
    }
    return comparison == Comparison.IN
        ? "(" + String.join(", ", alternatives) + ")"
        : alternatives.getFirst();
  }
}
