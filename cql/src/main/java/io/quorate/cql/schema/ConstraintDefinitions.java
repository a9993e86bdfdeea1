package io.quorate.cql.schema;

import io.quorate.cql.expression.Expression;
import io.quorate.cql.expression.ExpressionBuilder;
import io.quorate.cql.expression.Markers;
import io.quorate.cql.expression.PlanSize;
import io.quorate.cql.parser.ParsedStatement.Constraint;
import io.quorate.cql.parser.Relation.Operator;
import io.quorate.cql.parser.Term;
import io.quorate.cql.request.RequestException;
import io.quorate.cql.request.Work;
import io.quorate.metadata.schema.ColumnConstraint;
import io.quorate.metadata.schema.ColumnConstraint.Compared;
import io.quorate.metadata.schema.ColumnConstraint.Matched;
import io.quorate.metadata.schema.ColumnConstraint.Measure;
import io.quorate.metadata.schema.ColumnMetadata;
import io.quorate.metadata.schema.Regexp;
import io.quorate.metadata.schema.SchemaSize;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.protocol.ColumnSpec;
import io.quorate.protocol.types.ByteComparable;
import io.quorate.protocol.types.CqlType;
import io.quorate.protocol.types.CqlType.Scalar;
import io.quorate.protocol.types.TypeParser;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Checks the conditions after CHECK, and converts them. Used for one column. */
record ConstraintDefinitions(ColumnMetadata column) {
  private static final int MAX_PER_COLUMN = 32;
  private static final int MAX_LITERAL_LENGTH = 1_000;

  /** Each node keeps the compiled patterns in its memory. */
  private static final int MAX_PATTERNS_PER_TABLE = 100;

  private static final int MAX_PATTERN_BYTES = 32 << 20;

  /** Compiling a pattern takes about as long as matching a value of this length. */
  private static final int COMPILATION_BYTES = 1 << 10;

  private static final List<Scalar> TEXTS = List.of(Scalar.TEXT, Scalar.ASCII);
  private static final List<Scalar> WITH_LENGTH = List.of(Scalar.TEXT, Scalar.ASCII, Scalar.BLOB);
  private static final List<Scalar> ORDERED =
      Stream.concat(
              Stream.of(Scalar.values()).filter(type -> type.isNumeric() && type != Scalar.COUNTER),
              Stream.of(Scalar.DATE, Scalar.TIME, Scalar.TIMESTAMP))
          .toList();

  /** Returns a column with these constraints in place of its own. */
  static ColumnMetadata constrained(ColumnMetadata column, List<Constraint> written) {
    if (written.size() > MAX_PER_COLUMN) {
      throw invalid("A column can have at most %d constraints", MAX_PER_COLUMN);
    }
    if (!written.isEmpty() && column.isMultiCell()) {
      throw invalid(
          "Constraint cannot be defined on the column %s of type %s, because a write may change only a part of its value",
          column.name(), column.type());
    }
    ConstraintDefinitions definitions = new ConstraintDefinitions(column);
    List<ColumnConstraint> constraints = written.stream().map(definitions::convert).toList();
    definitions.refuseDuplicates(constraints);
    definitions.refuseContradictions(constraints);
    return column.withConstraints(constraints);
  }

  /** Checks the constraints of a new or changed table together, and compiles their patterns. */
  static void check(TableMetadata table, Work work) {
    int patterns = 0;
    long patternBytes = 0;
    for (ColumnMetadata column : table.columns()) {
      for (ColumnConstraint constraint : column.constraints()) {
        if (constraint instanceof Matched matched) {
          if (++patterns > MAX_PATTERNS_PER_TABLE) {
            throw invalid("A table can have at most %d REGEXP constraints", MAX_PATTERNS_PER_TABLE);
          }
          patternBytes += SchemaSize.of(matched.regexp());
          if (patternBytes > MAX_PATTERN_BYTES) {
            throw invalid("The REGEXP constraints of %s have too many Unicode classes", table);
          }
          work.examined((long) COMPILATION_BYTES * matched.regexp().stepsPerByte());
        }
      }
    }
  }

  private ColumnConstraint convert(Constraint written) {
    String name = written.name();
    if (name == null) {
      return notNull();
    }
    if (!written.isCall() && written.operator() != null) {
      if (!name.equals(column.name())) {
        throw invalid(
            "Constraint %s %s %s was not specified on a column it operates on: %s but on: %1$s",
            name, written.operator(), operand(written), column.name());
      }
      requireType("scalar", ORDERED);
      return compared(Measure.VALUE, written);
    }
    String function = name.toUpperCase(Locale.ROOT);
    return switch (function) {
      case "LENGTH", "OCTET_LENGTH" -> {
        requireType(function, WITH_LENGTH);
        yield compared(Measure.valueOf(function), written);
      }
      case "REGEXP" -> matched(written);
      case "JSON" -> {
        requireType(function, TEXTS);
        if (written.operator() != null) {
          throw invalid("Constraint %s cannot be compared with a value", function);
        }
        yield new ColumnConstraint.ValidJson();
      }
      default ->
          throw invalid(
              "Unrecognized constraint function: %s. There are LENGTH, OCTET_LENGTH, REGEXP and JSON",
              name);
    };
  }

  private ColumnConstraint notNull() {
    if (column.isPrimaryKey()) {
      throw invalid(
          "NOT_NULL constraint can not be specified on a %s key column '%s'",
          column.kind() == ColumnMetadata.Kind.CLUSTERING ? "clustering" : "partition",
          column.name());
    }
    return new ColumnConstraint.NotNull();
  }

  private ColumnConstraint matched(Constraint written) {
    requireType("REGEXP", TEXTS);
    Term.Literal pattern = operand(written);
    boolean isWanted = written.operator() == Operator.EQUAL;
    if (pattern.kind() != Term.LiteralKind.STRING
        || !(isWanted || written.operator() == Operator.NOT_EQUAL)) {
      throw RequestException.invalid("Constraint REGEXP needs = or !=, and a pattern in quotes");
    }
    return new Matched(new Regexp(pattern.text()).withoutIntersection(), isWanted);
  }

  private ColumnConstraint compared(Measure measure, Constraint written) {
    Term.Literal operand = operand(written);
    ColumnSpec receiver = new ColumnSpec("", "", column.name(), typeOf(measure));
    Expression bound =
        new ExpressionBuilder(new Markers(0), new PlanSize(), TypeParser.UserTypes.NONE, null)
            .build(operand, receiver);
    byte[] value = bound instanceof Expression.Constant constant ? constant.encoded() : null;
    if (value == null || value.length == 0) {
      throw invalid("A constraint of column '%s' compares with null", column.name());
    }
    return new Compared(
        measure,
        String.valueOf(written.operator()),
        operand.toString(),
        HexFormat.of().formatHex(value));
  }

  private CqlType typeOf(Measure measure) {
    return measure == Measure.VALUE ? column.type() : Scalar.INT;
  }

  private Term.Literal operand(Constraint written) {
    Term.Literal operand = written.operand();
    if (operand == null) {
      throw invalid(
          "Constraint %s of column '%s' must be compared with a value",
          Objects.requireNonNull(written.name()).toUpperCase(Locale.ROOT), column.name());
    }
    if (operand.text().length() > MAX_LITERAL_LENGTH) {
      throw invalid("A value in a constraint can have at most %d characters", MAX_LITERAL_LENGTH);
    }
    return operand;
  }

  private void requireType(String constraint, List<Scalar> types) {
    if (!(column.type() instanceof Scalar type && types.contains(type))) {
      throw invalid(
          "Constraint '%s' can be used only for columns of type %s but it was %s",
          constraint, types, column.type());
    }
  }

  /** Each left side may have each operator once. Only {@code !=} may have several values. */
  private void refuseDuplicates(List<ColumnConstraint> constraints) {
    Set<String> seen = new HashSet<>();
    for (ColumnConstraint constraint : constraints) {
      String form =
          constraint instanceof Compared it && !it.operator().equals("!=")
              ? it.subject(column.name()) + " " + it.operator()
              : constraint.toCql(column.name());
      if (!seen.add(form)) {
        throw invalid(
            "There are duplicate constraint definitions on column '%s': [%s]", column.name(), form);
      }
    }
  }

  private void refuseContradictions(List<ColumnConstraint> constraints) {
    List<Compared> all =
        constraints.stream().filter(Compared.class::isInstance).map(Compared.class::cast).toList();
    for (int i = 0; i < all.size(); i++) {
      for (Compared second : all.subList(i + 1, all.size())) {
        Compared first = all.get(i);
        if (first.measure() == second.measure() && !canBothHold(first, second)) {
          throw invalid(
              "Constraints of %s are not satisfiable: %s, %s",
              first.measure() == Measure.VALUE ? "scalar" : first.measure(),
              first.toCql(column.name()),
              second.toCql(column.name()));
        }
      }
    }
  }

  /** Places the bounds on a line, at 0 and at -2, 0 or 2, and tries each point around them. */
  private boolean canBothHold(Compared first, Compared second) {
    int secondAt =
        2
            * Integer.signum(
                ByteComparable.compare(typeOf(first.measure()), second.bound(), first.bound()));
    return IntStream.rangeClosed(-3, 3)
        .anyMatch(point -> first.holds(point) && second.holds(point - secondAt));
  }

  @SuppressWarnings("AnnotateFormatMethod") // the annotation is not on the class path
  private static RequestException invalid(String format, Object... arguments) {
    return RequestException.invalid(format.formatted(arguments));
  }
}
