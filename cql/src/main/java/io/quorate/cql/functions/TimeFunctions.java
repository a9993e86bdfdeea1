package io.quorate.cql.functions;

import io.quorate.protocol.types.CqlDuration;
import io.quorate.protocol.types.CqlType;
import io.quorate.protocol.types.CqlType.Scalar;
import io.quorate.protocol.types.InvalidValueException;
import io.quorate.protocol.types.JavaValues;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/** The functions on dates, times and UUIDs. All dates are in UTC. */
final class TimeFunctions {
  private TimeFunctions() {}

  private static final long NANOS_PER_MILLI = 1_000_000;
  private static final long MILLIS_PER_DAY = 86_400_000;
  private static final long NANOS_PER_DAY = MILLIS_PER_DAY * NANOS_PER_MILLI;
  private static final long MILLIS_OF_SHORTEST_MONTH = 28 * MILLIS_PER_DAY;

  /** The implementation of a function without arguments. */
  @FunctionalInterface
  private interface Source {
    Object get(ScalarFunction.Context context);
  }

  static List<ScalarFunction> all() {
    List<ScalarFunction> all = new ArrayList<>();
    all.add(source("uuid", Scalar.UUID, context -> context.random().nextUuid()));
    all.add(source("now", Scalar.TIMEUUID, context -> context.timeUuids().next()));
    all.add(source("current_timeuuid", Scalar.TIMEUUID, context -> context.timeUuids().next()));
    for (Scalar type : List.of(Scalar.TIMESTAMP, Scalar.DATE, Scalar.TIME)) {
      all.add(
          source(
              "current_" + type,
              type,
              context -> at(type, Math.floorDiv(context.nowMicros(), 1_000L))));
    }
    for (Scalar from : List.of(Scalar.TIMEUUID, Scalar.TIMESTAMP, Scalar.DATE)) {
      all.add(conversion("to_unix_timestamp", from, Scalar.BIGINT));
      for (Scalar to : List.of(Scalar.TIMESTAMP, Scalar.DATE)) {
        if (from != to) {
          all.add(conversion("to_" + to, from, to));
        }
      }
      Scalar result = from == Scalar.DATE ? from : Scalar.TIMESTAMP;
      all.add(floor(List.of(from, Scalar.DURATION), result));
      all.add(floor(List.of(from, Scalar.DURATION, result), result));
    }
    all.add(
        ScalarFunction.of(
            "floor",
            List.of(Scalar.TIME, Scalar.DURATION),
            Scalar.TIME,
            of -> floor((LocalTime) of[0], (CqlDuration) of[1])));
    all.add(bound("min_timeuuid", of -> TimeUuids.lowestAt(millis(of[0]))));
    all.add(bound("max_timeuuid", of -> TimeUuids.highestAt(millis(of[0]))));
    // Cassandra 5.0 has removed these two, but older applications still call them.
    all.add(conversion("dateof", Scalar.TIMEUUID, Scalar.TIMESTAMP));
    all.add(conversion("unixtimestampof", Scalar.TIMEUUID, Scalar.BIGINT));
    return all;
  }

  private static ScalarFunction source(String name, Scalar result, Source source) {
    return new ScalarFunction(
        name, List.of(), result, (context, none) -> JavaValues.encode(result, source.get(context)));
  }

  private static ScalarFunction conversion(String name, Scalar from, Scalar to) {
    return ScalarFunction.of(name, List.of(from), to, of -> at(to, millis(of[0])));
  }

  private static ScalarFunction bound(String name, ScalarFunction.OnObjects body) {
    return ScalarFunction.of(name, List.of(Scalar.TIMESTAMP), Scalar.TIMEUUID, body);
  }

  /** Returns the time since 1970 of a timeuuid, date or timestamp. */
  static long millis(Object time) {
    return switch (time) {
      case UUID id -> TimeUuids.millis(id);
      case LocalDate date -> date.toEpochDay() * MILLIS_PER_DAY;
      default -> ((Instant) time).toEpochMilli();
    };
  }

  /** Returns the timestamp, date, time of day or bigint for a time since 1970. */
  static Object at(Scalar type, long millis) {
    return switch (type) {
      case TIMESTAMP -> Instant.ofEpochMilli(millis);
      case DATE -> LocalDate.ofEpochDay(Math.floorDiv(millis, MILLIS_PER_DAY));
      case TIME -> LocalTime.ofNanoOfDay(Math.floorMod(millis, MILLIS_PER_DAY) * NANOS_PER_MILLI);
      default -> millis;
    };
  }

  /** Adds a duration to a date or timestamp, or subtracts it if {@code sign} is -1. */
  static Object shifted(Scalar type, Object time, CqlDuration duration, int sign) {
    boolean isDate = type == Scalar.DATE;
    if (isDate ? duration.nanos() != 0 : duration.nanos() % NANOS_PER_MILLI != 0) {
      throw new ArithmeticException(
          "The duration must have a %s precision. Was: %s"
              .formatted(isDate ? "day" : "millisecond", duration));
    }
    return at(type, plus(millis(time), duration, sign));
  }

  private static long plus(long millis, CqlDuration duration, long times) {
    Instant start = Instant.ofEpochMilli(millis);
    return start
        .atOffset(ZoneOffset.UTC)
        .plusMonths(times * duration.months())
        .toInstant()
        .plusMillis(times * millisWithoutMonths(duration))
        .toEpochMilli();
  }

  private static long millisWithoutMonths(CqlDuration duration) {
    return duration.days() * MILLIS_PER_DAY + duration.nanos() / NANOS_PER_MILLI;
  }

  /** Returns {@code floor(time, step)} or {@code floor(time, step, start)}. */
  private static ScalarFunction floor(List<CqlType> parameters, Scalar result) {
    return ScalarFunction.of(
        "floor",
        parameters,
        result,
        of -> {
          CqlDuration step = (CqlDuration) of[1];
          if (result == Scalar.DATE && step.nanos() != 0) {
            throw tooFine("floor on date values", step, "day");
          } else if (step.nanos() % NANOS_PER_MILLI != 0) {
            throw tooFine("floor", step, "millisecond");
          }
          return at(result, floor(millis(of[0]), step, of.length > 2 ? millis(of[2]) : 0));
        });
  }

  private static InvalidValueException tooFine(String what, CqlDuration step, String unit) {
    return new InvalidValueException(
        "The %s cannot be computed for the %s duration as precision is below 1 %s"
            .formatted(what, step, unit));
  }

  /** Returns the last time up to {@code millis} that is a whole number of steps after the start. */
  private static long floor(long millis, CqlDuration step, long startMillis) {
    if (startMillis > millis) {
      throw new InvalidValueException(
          "The floor function starting time is greater than the provided time");
    }
    checkNotNegative(step);
    long shortest = step.months() * MILLIS_OF_SHORTEST_MONTH + millisWithoutMonths(step);
    if (shortest == 0) {
      return millis;
    }
    // Months have different lengths, so their number is found by bisection.
    long most = Math.subtractExact(millis, startMillis) / shortest;
    long least = step.months() == 0 ? most : 0;
    while (least < most) {
      long middle = (least + most + 1) / 2;
      if (plus(startMillis, step, middle) <= millis) {
        least = middle;
      } else {
        most = middle - 1;
      }
    }
    return plus(startMillis, step, least);
  }

  private static LocalTime floor(LocalTime time, CqlDuration step) {
    checkNotNegative(step);
    if (step.months() != 0 || step.days() != 0 || step.nanos() > NANOS_PER_DAY) {
      throw new InvalidValueException(
          "For time values, the floor can only be computed for durations smaller that a day");
    }
    return step.nanos() == 0 ? time : time.minusNanos(time.toNanoOfDay() % step.nanos());
  }

  private static void checkNotNegative(CqlDuration step) {
    if (step.months() < 0 || step.days() < 0 || step.nanos() < 0) {
      throw new InvalidValueException("Negative durations are not supported by the floor function");
    }
  }
}
