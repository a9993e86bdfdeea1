package io.quorate.cql.transaction;

import io.quorate.cql.expression.Expression;
import io.quorate.cql.expression.ExpressionBuilder;
import io.quorate.cql.expression.References;
import io.quorate.cql.functions.Arithmetic;
import io.quorate.cql.functions.Functions;
import io.quorate.cql.functions.Match;
import io.quorate.cql.parser.ParsedCondition;
import io.quorate.cql.parser.Relation;
import io.quorate.cql.parser.Term;
import io.quorate.cql.request.ExecutionContext;
import io.quorate.cql.request.RequestException;
import io.quorate.protocol.types.ByteComparable;
import io.quorate.protocol.types.CqlType;
import io.quorate.protocol.types.CqlType.ListType;
import io.quorate.protocol.types.CqlType.Scalar;
import io.quorate.protocol.types.Parts;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Checks the conditions of a transaction, and converts them to tests. Unlike in the IF clause of a
 * single statement, each comparison with null is false. Used for one statement.
 */
record BranchConditions(TransactionPlanner planner, References references) {
  /** Returns a test, which is immutable and has no reference to the planner. */
  Predicate<ExecutionContext> of(ParsedCondition condition) {
    return switch (condition) {
      case ParsedCondition.All all -> {
        List<Predicate<ExecutionContext>> parts = all.parts().stream().map(this::of).toList();
        yield parts.size() == 1
            ? parts.getFirst()
            : context -> parts.stream().allMatch(part -> part.test(context));
      }
      case ParsedCondition.Any any -> {
        List<Predicate<ExecutionContext>> parts = any.parts().stream().map(this::of).toList();
        yield parts.size() == 1
            ? parts.getFirst()
            : context -> parts.stream().anyMatch(part -> part.test(context));
      }
      case ParsedCondition.Not not -> of(not.of()).negate();
      case ParsedCondition.NoRow noRow -> {
        int index = planner.index(noRow.row());
        yield context -> context.letRow(index).isEmpty();
      }
      case ParsedCondition.IsNull isNull -> {
        Term term = isNull.value();
        Expression value = build(term, term, planner.requiredType(term, builder(term)));
        yield context -> operand(value, context) == null;
      }
      case ParsedCondition.Compared compared when compared.operator().takesList() ->
          in(compared.left(), compared.right(), compared.operator() == Relation.Operator.IN);
      case ParsedCondition.Compared compared ->
          comparison(compared.left(), compared.operator(), compared.right());
    };
  }

  /** An empty number, such as {@code blobAsInt(0x)}, counts as null, as in drivers and in sums. */
  private static byte @Nullable [] operand(Expression value, ExecutionContext context) {
    byte[] bytes = value.bytes(context);
    boolean isEmpty = bytes != null && bytes.length == 0;
    return isEmpty && value.type() instanceof Scalar type && !type.isEmptyMeaningful()
        ? null
        : bytes;
  }

  private ExpressionBuilder builder(Term term) {
    return planner.builder(term, references);
  }

  /**
   * Converts an operand.
   *
   * @param subject the operand after which markers are named
   */
  private Expression build(Term term, Term subject, CqlType type) {
    return build(term, subject, subject.toString(), type);
  }

  private Expression build(Term term, Term subject, String name, CqlType type) {
    // A frozen type has its elements sorted, as the comparison needs them.
    return builder(subject)
        .build(term, planner.spec(subject, name, type.freeze()))
        .refusing(null, "Invalid 'unset' value in condition");
  }

  /** Returns the type of an operand that has a reference; null for other operands. */
  private @Nullable CqlType typeOfRead(Term term) {
    return TransactionPlanner.firstReference(term) == null
        ? null
        : planner.requiredType(term, builder(term));
  }

  private Predicate<ExecutionContext> comparison(
      Term left, Relation.Operator operator, Term right) {
    boolean isAboutLeft = typeOfRead(left) != null || (typeOfRead(right) == null && hasType(left));
    Term subject = isAboutLeft ? left : right;
    CqlType type =
        common(planner.requiredType(subject, builder(subject)), isAboutLeft ? right : left);
    if (operator.isRange() && type.mentions(Scalar.DURATION)) {
      throw RequestException.invalid(
          "Slice conditions ( " + operator + " ) are not supported on durations");
    }
    Expression one = build(widened(left, type), subject, type);
    Expression other = build(widened(right, type), subject, type);
    return context -> {
      byte[] first = operand(one, context);
      byte[] second = operand(other, context);
      return first != null
          && second != null
          && operator.holds(ByteComparable.compare(one.type(), first, second));
    };
  }

  private boolean hasType(Term term) {
    return builder(term).types().own(term) != null;
  }

  /** Returns the type in which a value of a type is compared with a term. */
  private CqlType common(CqlType type, Term term) {
    CqlType other = builder(term).types().own(term);
    if (other == null) {
      return type;
    }
    if (isNumber(type) && isNumber(other)) {
      return Arithmetic.resultType((Scalar) type, (Scalar) other);
    }
    return Match.of(other, type) == Match.NONE && Match.of(type, other) != Match.NONE
        ? other
        : type;
  }

  /** Returns a term with a cast, if it is a number of another type. */
  private Term widened(Term term, CqlType type) {
    CqlType own = builder(term).types().own(term);
    return own != null && isNumber(own) && isNumber(type) && !own.equals(type)
        ? new Term.Call("system." + Functions.CAST + type, List.of(term))
        : term;
  }

  private static boolean isNumber(CqlType type) {
    return type instanceof Scalar scalar && scalar.isNumeric();
  }

  private Predicate<ExecutionContext> in(Term left, Term right, boolean wantsMatch) {
    CqlType type = planner.requiredType(left, builder(left));
    Function<ExecutionContext, List<byte @Nullable []>> alternatives;
    if (right instanceof Term.InList list) {
      for (Term element : list.elements()) {
        type = common(type, element);
      }
      List<Expression> values = new ArrayList<>();
      for (Term element : list.elements()) {
        values.add(build(widened(element, type), left, type));
      }
      alternatives = context -> evaluate(values, context);
    } else {
      Expression list =
          build(right, left, "in(" + left + ")", new ListType(type.freeze(), true))
              .refusing("Invalid null list in IN condition", null);
      alternatives =
          context -> Parts.split(list.type(), Objects.requireNonNull(list.bytes(context)));
    }
    Expression value = build(widened(left, type), left, type);
    return context -> {
      byte[] wanted = operand(value, context);
      return wanted != null
          && contains(value.type(), alternatives.apply(context), wanted, context) == wantsMatch;
    };
  }

  private static List<byte @Nullable []> evaluate(
      List<Expression> values, ExecutionContext context) {
    List<byte @Nullable []> bytes = new ArrayList<>();
    values.forEach(value -> bytes.add(value.bytes(context)));
    return bytes;
  }

  private static boolean contains(
      CqlType type, List<byte @Nullable []> values, byte[] wanted, ExecutionContext context) {
    byte[] key = ByteComparable.sortKey(type, wanted);
    for (byte[] value : values) {
      context.work().examined(0);
      if (value != null && Arrays.equals(key, ByteComparable.sortKey(type, value))) {
        return true;
      }
    }
    return false;
  }
}
