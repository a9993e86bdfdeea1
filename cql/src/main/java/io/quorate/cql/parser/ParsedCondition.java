package io.quorate.cql.parser;

import java.util.List;

/** The condition of a branch of a transaction, or a part of such a condition. */
public sealed interface ParsedCondition {

  /** Conditions with {@code AND} between them. */
  record All(List<ParsedCondition> parts) implements ParsedCondition {}

  /** Conditions with {@code OR} between them. */
  record Any(List<ParsedCondition> parts) implements ParsedCondition {}

  record Not(ParsedCondition of) implements ParsedCondition {}

  /** {@code row IS NULL}: the LET with this name has found no row. */
  record NoRow(String row) implements ParsedCondition {}

  record IsNull(Term value) implements ParsedCondition {}

  /**
   * A comparison of two values.
   *
   * @param right for {@code IN} and {@code NOT IN}, a list or a marker
   */
  record Compared(Term left, Relation.Operator operator, Term right) implements ParsedCondition {}
}
