package io.quorate.cql;

import io.quorate.cql.expression.Expression;
import io.quorate.cql.expression.ExpressionBuilder;
import io.quorate.cql.parser.ParsedStatement;
import io.quorate.cql.parser.QualifiedName;
import io.quorate.cql.parser.Term;
import io.quorate.cql.request.ExecutionContext;
import io.quorate.cql.request.RequestException;
import io.quorate.cql.request.Schema;
import io.quorate.cql.request.ValueSlot;
import io.quorate.protocol.ColumnSpec;
import io.quorate.protocol.types.CqlDuration;
import io.quorate.protocol.types.CqlType.Scalar;
import io.quorate.protocol.types.JavaValues;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The {@code USING TIMEOUT} clauses of a statement. A batch or a transaction can have several, and
 * the shortest one counts. Immutable.
 */
final class TimeoutClauses {
  /** The result of {@link #nanos} if no clause has a value. */
  static final long NONE = Long.MAX_VALUE;

  private final List<Expression> durations = new ArrayList<>(0);

  TimeoutClauses(ParsedStatement statement, Planner planner) {
    add(statement, planner);
  }

  private void add(ParsedStatement statement, Planner planner) {
    Term term = termOf(statement);
    if (term != null) {
      QualifiedName table = tableOf(statement);
      Schema schema = planner.schema();
      String keyspace = schema.keyspaceOf(table);
      durations.add(
          new ExpressionBuilder(planner.markers(), planner.size(), schema.userTypes(keyspace), null)
              .build(term, new ColumnSpec(keyspace, table.name(), "[timeout]", Scalar.DURATION)));
    }
    if (statement instanceof ParsedStatement.Explain explain) {
      add(explain.select(), planner);
    } else if (statement instanceof ParsedStatement.Batch batch) {
      batch.modifications().forEach(each -> add(each, planner));
    } else if (statement instanceof ParsedStatement.TransactionBlock block) {
      block.statements().forEach(each -> add(each, planner));
    }
  }

  private static @Nullable Term termOf(ParsedStatement statement) {
    return switch (statement) {
      case ParsedStatement.Select select -> select.timeout();
      case ParsedStatement.Modification modification -> modification.attributes().timeout();
      case ParsedStatement.Batch batch -> batch.attributes().timeout();
      case ParsedStatement.Truncate truncate -> truncate.timeout();
      default -> null;
    };
  }

  /** Returns the table that the marker of a timeout names. */
  private static QualifiedName tableOf(ParsedStatement statement) {
    return switch (statement) {
      case ParsedStatement.Select select -> select.table();
      case ParsedStatement.Modification modification -> modification.table();
      case ParsedStatement.Batch batch when !batch.modifications().isEmpty() ->
          batch.modifications().getFirst().table();
      case ParsedStatement.Truncate truncate -> truncate.table();
      default -> new QualifiedName("", "");
    };
  }

  boolean isEmpty() {
    return durations.isEmpty();
  }

  /** Returns the shortest timeout, or {@link #NONE}. */
  long nanos(ExecutionContext context) {
    long nanos = NONE;
    ValueSlot slot = new ValueSlot();
    for (Expression duration : durations) {
      duration.evaluate(context, slot);
      if (!slot.isUnset()) {
        nanos = Math.min(nanos, nanos(JavaValues.decode(Scalar.DURATION, slot.copy())));
      }
    }
    return nanos;
  }

  private static long nanos(@Nullable Object value) {
    if (!(value instanceof CqlDuration duration)) {
      throw RequestException.invalid("Invalid null value of timeout");
    }
    if (duration.months() != 0 || duration.days() != 0 || duration.nanos() < 0) {
      throw RequestException.invalid(
          "A timeout cannot be negative, or have days or months, but was " + duration);
    }
    return Math.min(duration.nanos(), NONE - 1);
  }

  /**
   * Sets the time limit of a request.
   *
   * @param isWrite whether the request writes rows. A write must end long before replicas forget
   *     the outcomes of conditional updates, and a repair round waits for it
   */
  static void apply(long nanos, boolean isWrite, ExecutionContext context) {
    if (nanos == NONE) {
      return;
    }
    long mostNanos = TimeUnit.MINUTES.toNanos(isWrite ? 1 : 60);
    if (nanos > mostNanos) {
      context
          .receiver()
          .warns(
              "The timeout is shortened to %s, the longest one for this kind of statement"
                  .formatted(new CqlDuration(0, 0, mostNanos)));
    }
    context.setTimeout(Math.min(nanos, mostNanos));
  }
}
