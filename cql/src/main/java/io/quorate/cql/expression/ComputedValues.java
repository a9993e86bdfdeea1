package io.quorate.cql.expression;

import io.quorate.cql.functions.FunctionFailure;
import io.quorate.cql.functions.ScalarFunction;
import io.quorate.cql.request.ExecutionContext;
import io.quorate.cql.request.RequestException;
import io.quorate.cql.request.Work;
import io.quorate.protocol.ErrorCode;
import io.quorate.protocol.ErrorDetails;
import io.quorate.protocol.types.CqlType;
import io.quorate.protocol.types.Parts;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The arguments of a function, or the parts of a value, as they are computed. Their total size is
 * limited, because a short statement can repeat a large value: {@code SELECT [b, b, b, …]}. Not
 * thread-safe.
 */
final class ComputedValues {
  private static final int MAX_BYTES = 16 << 20;
  private static final int CALL_STEPS = 64;

  private final List<byte @Nullable []> values = new ArrayList<>();
  private long bytes;

  void add(byte @Nullable [] value) {
    bytes += value == null ? 0 : value.length;
    if (bytes > MAX_BYTES) {
      throw RequestException.invalid(
          "The arguments of a function, or the elements of a literal, have more than "
              + MAX_BYTES
              + " bytes");
    }
    values.add(value);
  }

  /** Returns the value of a type that has these parts. */
  byte[] join(CqlType type, ExecutionContext context) {
    context.work().expects(Work.steps(type, bytes));
    byte[] value = Parts.join(type, values);
    context.work().computed(value.length);
    return value;
  }

  /** Returns the result of a function with these arguments. */
  byte @Nullable [] passTo(ScalarFunction function, ExecutionContext context) {
    try {
      context.work().expects(CALL_STEPS);
      for (int i = 0; i < values.size(); i++) {
        context.work().expects(function.parameters().get(i), values.get(i));
      }
      context.work().examined(bytes);
      byte[] result = function.body().apply(context, values);
      context.work().computed(result == null ? 0 : result.length);
      return result;
    } catch (FunctionFailure e) {
      List<String> types = function.parameters().stream().map(CqlType::toString).toList();
      throw new RequestException(
          ErrorCode.FUNCTION_FAILURE,
          String.valueOf(e.getMessage()),
          new ErrorDetails.FunctionFailure("system", function.name(), types));
    }
  }
}
