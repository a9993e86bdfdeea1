package io.quorate.cql.functions;

import io.quorate.environment.Randomness;
import io.quorate.protocol.types.CqlType;
import io.quorate.protocol.types.ExactNumbers;
import io.quorate.protocol.types.JavaValues;
import java.time.DateTimeException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A function that computes a value from its arguments. */
public record ScalarFunction(String name, List<CqlType> parameters, CqlType result, Body body)
    implements Function {

  /** The implementation. The arguments and the result are encoded values, or null. */
  @FunctionalInterface
  public interface Body {
    byte @Nullable [] apply(Context context, List<byte @Nullable []> arguments);
  }

  /** The services of the node that functions use. */
  public interface Context {
    /** Returns the time of the cluster clock, in microseconds since 1970. */
    long nowMicros();

    Randomness random();

    TimeUuids timeUuids();

    /** Returns the token of the partition key with these columns. */
    long token(List<byte[]> key);

    /** Reports one step of a long calculation. Throws if the request has computed too much. */
    void computed(long bytes);

    /** Announces work on a value. Throws if the request has to continue on another thread. */
    void expects(CqlType type, byte @Nullable [] value);

    /** Like {@link #expects}, for a calculation that may take milliseconds. */
    void expectsLongCalculation();
  }

  /** An implementation on the objects of {@link JavaValues}. */
  @FunctionalInterface
  interface OnObjects {
    Object apply(Object[] arguments);
  }

  /** Returns a function whose result is null if an argument is null. */
  static ScalarFunction of(String name, List<CqlType> parameters, CqlType result, OnObjects body) {
    return new ScalarFunction(
        name,
        parameters,
        result,
        (context, arguments) -> {
          Object[] objects = new Object[arguments.size()];
          for (int i = 0; i < objects.length; i++) {
            Object object = JavaValues.decode(parameters.get(i), arguments.get(i));
            if (object == null) {
              return null;
            }
            objects[i] = object;
          }
          if (hasManyDigits(objects)) {
            context.expectsLongCalculation();
          }
          try {
            return JavaValues.encode(result, body.apply(objects));
          } catch (ArithmeticException | DateTimeException e) {
            throw FunctionFailure.of(name, parameters, e);
          }
        });
  }

  private static boolean hasManyDigits(Object[] arguments) {
    for (Object argument : arguments) {
      if (ExactNumbers.hasManyDigits(argument)) {
        return true;
      }
    }
    return false;
  }

  /** Returns the same function, of which each call counts as a long calculation. */
  ScalarFunction takingLong() {
    return new ScalarFunction(
        name,
        parameters,
        result,
        (context, arguments) -> {
          context.expectsLongCalculation();
          return body.apply(context, arguments);
        });
  }

  /** Returns the same function with another name. */
  ScalarFunction named(String otherName) {
    return new ScalarFunction(otherName, parameters, result, body);
  }
}
