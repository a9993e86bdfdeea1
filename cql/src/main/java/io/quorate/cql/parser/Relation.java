package io.quorate.cql.parser;

import io.quorate.protocol.types.Identifiers;
import java.util.List;
import java.util.stream.Collectors;

/** A condition in a WHERE clause. */
public record Relation(Target target, Operator operator, Term value) {

  /** The left side of a condition. */
  public sealed interface Target {
    /** The names of the columns in it. */
    List<String> columns();
  }

  public record Column(String name) implements Target {
    @Override
    public List<String> columns() {
      return List.of(name);
    }

    @Override
    public String toString() {
      return Identifiers.quoteIfNeeded(name);
    }
  }

  /** {@code (a, b)}: several clustering columns that are compared as a tuple. */
  public record Columns(List<String> columns) implements Target {
    @Override
    public String toString() {
      return columns.stream()
          .map(Identifiers::quoteIfNeeded)
          .collect(Collectors.joining(", ", "(", ")"));
    }
  }

  /** {@code token(a, b)}. */
  public record Token(List<String> columns) implements Target {
    @Override
    public String toString() {
      return columns.stream().collect(Collectors.joining(", ", "token(", ")"));
    }
  }

  /** {@code m[key]}. */
  public record Element(String name, Term key) implements Target {
    @Override
    public List<String> columns() {
      return List.of(name);
    }

    @Override
    public String toString() {
      return Identifiers.quoteIfNeeded(name) + "[" + key + "]";
    }
  }

  /** The operator of a condition. */
  public enum Operator {
    EQUAL("="),
    LESS("<"),
    LESS_OR_EQUAL("<="),
    GREATER(">"),
    GREATER_OR_EQUAL(">="),
    NOT_EQUAL("!="),
    IN("IN"),
    NOT_IN("NOT IN"),
    CONTAINS("CONTAINS"),
    NOT_CONTAINS("NOT CONTAINS"),
    CONTAINS_KEY("CONTAINS KEY"),
    NOT_CONTAINS_KEY("NOT CONTAINS KEY"),
    LIKE("LIKE"),
    IS_NOT_NULL("IS NOT");

    private final String text;

    Operator(String text) {
      this.text = text;
    }

    public boolean isRange() {
      return this == LESS || this == LESS_OR_EQUAL || this == GREATER || this == GREATER_OR_EQUAL;
    }

    /** Returns whether the operator names the values that a column must not have. */
    public boolean isExclusion() {
      return this == NOT_EQUAL || this == NOT_IN;
    }

    public boolean takesList() {
      return this == IN || this == NOT_IN;
    }

    /** Returns whether the operator searches a collection. */
    public boolean isAboutElements() {
      return this == CONTAINS || this == NOT_CONTAINS || isAboutKeys();
    }

    public boolean isAboutKeys() {
      return this == CONTAINS_KEY || this == NOT_CONTAINS_KEY;
    }

    public boolean isLowerBound() {
      return this == GREATER || this == GREATER_OR_EQUAL;
    }

    public boolean isInclusive() {
      return this == LESS_OR_EQUAL || this == GREATER_OR_EQUAL;
    }

    /**
     * Returns whether this comparison holds.
     *
     * @param order the result of comparing the left side with the right side
     */
    public boolean holds(int order) {
      return switch (this) {
        case EQUAL -> order == 0;
        case NOT_EQUAL -> order != 0;
        case LESS -> order < 0;
        case LESS_OR_EQUAL -> order <= 0;
        case GREATER -> order > 0;
        case GREATER_OR_EQUAL -> order >= 0;
        default -> throw new IllegalStateException(this + " is not a comparison");
      };
    }

    @Override
    public String toString() {
      return text;
    }
  }

  @Override
  public String toString() {
    return target + " " + operator + " " + value;
  }
}
