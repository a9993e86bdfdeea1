package io.quorate.cql.parser;

import io.quorate.cql.functions.Arithmetic;
import io.quorate.cql.functions.Functions;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A value in a parsed statement. */
public sealed interface Term {

  /** The terms directly inside this one that a selection computes for each row. */
  default List<Term> parts() {
    return switch (this) {
      case ListOf list -> list.elements();
      case SetOf set -> set.elements();
      case TupleOf tuple -> tuple.elements();
      case MapOf map ->
          map.entries().stream().flatMap(entry -> Stream.of(entry.key(), entry.value())).toList();
      case Call call -> call.arguments();
      case Hint hint -> List.of(hint.term());
      case Cast cast -> List.of(cast.term());
      case Part part -> List.of(part.of());
      case CellTime time -> List.of(time.of());
      case Literal _, Marker _, Column _, Reference _, Fields _, InList _ -> List.of();
    };
  }

  /** The form of a literal. Its value also depends on the type of its column. */
  enum LiteralKind {
    STRING,
    INTEGER,
    FLOAT,
    BOOLEAN,
    DURATION,
    UUID,
    HEX,
    NULL
  }

  /** A scalar literal. {@code text} has no quotes. */
  record Literal(LiteralKind kind, String text) implements Term {
    @Override
    public String toString() {
      return kind == LiteralKind.STRING ? "'" + text + "'" : text;
    }
  }

  /**
   * A bind marker.
   *
   * @param index the position among the markers of the statement, from 0
   * @param name null for a question mark
   */
  record Marker(int index, @Nullable String name) implements Term {
    @Override
    public String toString() {
      return "?";
    }
  }

  record ListOf(List<Term> elements) implements Term {
    @Override
    public String toString() {
      return joined(elements, "[", "]");
    }
  }

  /** A set. {@code {}} can also be an empty map. */
  record SetOf(List<Term> elements) implements Term {
    @Override
    public String toString() {
      return joined(elements, "{", "}");
    }
  }

  record Entry(Term key, Term value) {
    @Override
    public String toString() {
      return key + ": " + value;
    }
  }

  record MapOf(List<Entry> entries) implements Term {
    @Override
    public String toString() {
      return joined(entries, "{", "}");
    }
  }

  record Field(String name, Term value) {
    @Override
    public String toString() {
      return name + ": " + value;
    }
  }

  /** A value of a user type. */
  record Fields(List<Field> fields) implements Term {
    @Override
    public String toString() {
      return joined(fields, "{", "}");
    }
  }

  record TupleOf(List<Term> elements) implements Term {
    @Override
    public String toString() {
      return joined(elements, "(", ")");
    }
  }

  /** The values of an {@code IN} condition. */
  record InList(List<Term> elements) implements Term {
    @Override
    public String toString() {
      return joined(elements, "(", ")");
    }
  }

  /**
   * A function call, or an operator.
   *
   * @param function the name, with its keyspace if it has one. It is in lower case unless it was
   *     quoted
   */
  record Call(String function, List<Term> arguments) implements Term {
    @Override
    public String toString() {
      return function.replaceFirst("\\.(_\\w+)", ".\"$1\"") + joined(arguments, "(", ")");
    }
  }

  /** A value with an explicit type. */
  record Hint(String type, Term term) implements Term {
    @Override
    public String toString() {
      return "(" + type.replace(",", ", ") + ")" + term;
    }
  }

  /** {@code row.column} in a transaction, where {@code row} is the name of a LET. */
  record Reference(String row, String column) implements Term {
    @Override
    public String toString() {
      return row + "." + column;
    }
  }

  /** A term that only a selection can have. A {@link Reference} can have fields and elements. */
  sealed interface OfRow extends Term {}

  record Column(String name) implements OfRow {
    @Override
    public String toString() {
      return name;
    }
  }

  /** {@code CAST(term AS type)} in a selection. Elsewhere it is a {@link Call}. */
  record Cast(Term term, String type) implements OfRow {}

  /** The write time or the remaining time to live of a column, or of a part of it. */
  record CellTime(Kind kind, Term of) implements OfRow {
    /** The function. */
    public enum Kind {
      WRITETIME,
      MAXWRITETIME,
      TTL;

      @Override
      public String toString() {
        return name().toLowerCase(Locale.ROOT);
      }
    }
  }

  /** A field, element or slice of a value. */
  sealed interface Part extends OfRow {
    Term of();

    /** The text after the whole value, such as {@code .street}. */
    String suffix();
  }

  record FieldOf(Term of, String name) implements Part {
    /** The whole value without parentheses. */
    public Term owner() {
      return of instanceof TupleOf tuple && tuple.elements().size() == 1
          ? tuple.elements().getFirst()
          : of;
    }

    @Override
    public String suffix() {
      return "." + name;
    }

    @Override
    public String toString() {
      return of + suffix();
    }
  }

  record ElementOf(Term of, Term key) implements Part {
    @Override
    public String suffix() {
      return "[" + key + "]";
    }

    @Override
    public String toString() {
      return of + suffix();
    }
  }

  /** The entries of a set or map between two keys. An open end is null. */
  record SliceOf(Term of, @Nullable Term from, @Nullable Term to) implements Part {
    @Override
    public String suffix() {
      return "[" + (from == null ? "" : from) + ".." + (to == null ? "" : to) + "]";
    }
  }

  private static String joined(List<?> parts, String before, String after) {
    return parts.stream().map(Object::toString).collect(Collectors.joining(", ", before, after));
  }

  /** Returns whether the outermost operator is {@code +} or {@code -} with two operands. */
  default boolean isSum() {
    if (!(this instanceof Call call) || call.arguments().size() != 2) {
      return false;
    }
    String symbol = Arithmetic.symbol(Functions.plain(call.function()));
    return "+".equals(symbol) || "-".equals(symbol);
  }
}
