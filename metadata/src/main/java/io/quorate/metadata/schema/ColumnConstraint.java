package io.quorate.metadata.schema;

import io.quorate.protocol.types.Identifiers;
import java.util.HexFormat;

/** One condition after {@code CHECK}, which each value that is written to a column must meet. */
public sealed interface ColumnConstraint {

  /** Returns the condition as CQL. */
  default String toCql(String column) {
    return switch (this) {
      case NotNull _ -> "NOT NULL";
      case ValidJson _ -> "JSON()";
      case Compared it -> it.subject(column) + " " + it.operator + " " + it.literal;
      case Matched it -> "REGEXP() " + (it.isWanted ? "= " : "!= ") + it.regexp;
    };
  }

  /** {@code NOT NULL}. */
  record NotNull() implements ColumnConstraint {}

  /** {@code JSON()}. */
  record ValidJson() implements ColumnConstraint {}

  /**
   * {@code REGEXP() = 'pattern'}.
   *
   * @param isWanted false for {@code !=}
   */
  record Matched(Regexp regexp, boolean isWanted) implements ColumnConstraint {}

  /** The left side of a comparison. */
  enum Measure {
    VALUE,
    LENGTH,
    OCTET_LENGTH
  }

  /**
   * A comparison, such as {@code age >= 18} or {@code LENGTH() < 256}.
   *
   * @param operator as CQL writes it
   * @param literal the right side, as the statement had it
   * @param hex the encoded right side in hexadecimal digits. A length is an {@code int}
   */
  record Compared(Measure measure, String operator, String literal, String hex)
      implements ColumnConstraint {

    public byte[] bound() {
      return HexFormat.of().parseHex(hex);
    }

    /** Returns the left side as CQL. */
    public String subject(String column) {
      return measure == Measure.VALUE ? Identifiers.quoteIfNeeded(column) : measure + "()";
    }

    /**
     * Returns whether the comparison holds.
     *
     * @param order the result of comparing the left side with the right side
     */
    public boolean holds(int order) {
      return operator.equals("!=")
          ? order != 0
          : operator.contains(order < 0 ? "<" : order > 0 ? ">" : "=");
    }
  }
}
