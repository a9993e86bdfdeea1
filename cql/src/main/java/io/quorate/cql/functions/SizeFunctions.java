package io.quorate.cql.functions;

import io.quorate.protocol.types.BigEndian;
import io.quorate.protocol.types.CqlType;
import io.quorate.protocol.types.CqlType.Scalar;
import io.quorate.protocol.types.InvalidValueException;
import io.quorate.protocol.types.JavaValues;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * The functions of Cassandra 6 that measure a value, or show an amount with its unit.
 *
 * <pre>
 * length('né')         2     format_bytes(1536)              '1.5 KiB'
 * octet_length('né')   3     format_time(90, 's', 'm')       '1.5 m'
 * </pre>
 */
public final class SizeFunctions {
  private SizeFunctions() {}

  /** A unit, with its size in the smallest unit of its scale. */
  private record Unit(String symbol, long size) {}

  /**
   * The units of one kind, in rising order.
   *
   * @param usual the unit of an amount, unless the call names another
   */
  private record Scale(String name, Unit usual, List<Unit> units) {
    Unit named(byte @Nullable [] argument) {
      if (argument == null) {
        throw new InvalidValueException("none of the arguments may be null");
      }
      String symbol = new String(argument, StandardCharsets.UTF_8);
      for (Unit unit : units) {
        if (unit.symbol.equalsIgnoreCase(symbol.replace('µ', 'u'))) {
          return unit;
        }
      }
      throw new InvalidValueException(
          "Unsupported %s unit: %s. Supported units are: %s"
              .formatted(
                  name,
                  JsonDecoder.shown(symbol),
                  String.join(", ", units.stream().map(Unit::symbol).toList())));
    }

    /** Returns the largest unit of which an amount in the usual unit has at least one. */
    Unit fitting(long amount) {
      return units.reversed().stream()
          .filter(unit -> unit.size / usual.size <= Math.max(amount, 1))
          .findFirst()
          .orElseThrow();
    }
  }

  private static final Unit BYTE = new Unit("B", 1);
  private static final Unit MILLISECOND = new Unit("ms", TimeUnit.MILLISECONDS.toNanos(1));

  private static final Scale BYTES =
      new Scale(
          "data storage",
          BYTE,
          List.of(
              BYTE, new Unit("KiB", 1 << 10), new Unit("MiB", 1 << 20), new Unit("GiB", 1 << 30)));

  private static final Scale TIMES =
      new Scale(
          "time",
          MILLISECOND,
          List.of(
              new Unit("ns", 1),
              new Unit("us", TimeUnit.MICROSECONDS.toNanos(1)),
              MILLISECOND,
              new Unit("s", TimeUnit.SECONDS.toNanos(1)),
              new Unit("m", TimeUnit.MINUTES.toNanos(1)),
              new Unit("h", TimeUnit.HOURS.toNanos(1)),
              new Unit("d", TimeUnit.DAYS.toNanos(1))));

  static List<Template> templates() {
    List<String> amount =
        List.of("[int|tinyint|smallint|bigint|varint|ascii|text]", "[ascii]", "[ascii]");
    return List.of(
        new Template(
            "length",
            List.of("text"),
            call -> measure(call, call.require(0, Scalar.TEXT), SizeFunctions::textLength)),
        new Template(
            "octet_length",
            List.of("any"),
            call -> measure(call, call.type(0, null), value -> value.length)),
        new Template("format_bytes", amount, call -> format(call, BYTES)),
        new Template("format_time", amount, call -> format(call, TIMES)));
  }

  /** Returns the length of a text as Cassandra counts it: in UTF-16, where an emoji takes two. */
  public static int textLength(byte[] utf8) {
    return new String(utf8, StandardCharsets.UTF_8).length();
  }

  private static Function measure(Template.Call call, CqlType type, ToIntFunction<byte[]> length) {
    return new ScalarFunction(
        call.name(),
        List.of(type),
        Scalar.INT,
        (context, arguments) -> {
          byte[] value = arguments.getFirst();
          return value == null ? null : BigEndian.ofInt(length.applyAsInt(value));
        });
  }

  private static Function format(Template.Call call, Scale scale) {
    CqlType type = call.type(0, Scalar.BIGINT);
    if (!(type instanceof Scalar scalar && (scalar.isInteger() || scalar.isText()))) {
      throw call.wrongType(0, type, "a whole number, or a text with one");
    }
    List<CqlType> parameters = new ArrayList<>(List.of(type));
    for (int i = 1; i < call.arguments().size(); i++) {
      call.require(i, Scalar.TEXT);
      parameters.add(Scalar.TEXT);
    }
    return new ScalarFunction(
        call.name(),
        List.copyOf(parameters),
        Scalar.TEXT,
        (context, arguments) -> {
          Object value = JavaValues.decode(type, arguments.getFirst());
          return value == null ? null : format(amount(value), arguments, scale);
        });
  }

  private static byte[] format(long amount, List<byte @Nullable []> arguments, Scale scale) {
    Unit from = arguments.size() == 3 ? scale.named(arguments.get(1)) : scale.usual;
    Unit to = arguments.size() == 1 ? scale.fitting(amount) : scale.named(arguments.getLast());
    BigDecimal converted =
        BigDecimal.valueOf(amount)
            .multiply(BigDecimal.valueOf(from.size))
            .divide(BigDecimal.valueOf(to.size), 2, RoundingMode.HALF_UP);
    return (converted.stripTrailingZeros().toPlainString() + " " + to.symbol)
        .getBytes(StandardCharsets.UTF_8);
  }

  private static long amount(Object value) {
    long amount;
    try {
      amount =
          value instanceof BigInteger big ? big.longValueExact() : Long.parseLong(value.toString());
    } catch (ArithmeticException | NumberFormatException e) {
      String shown =
          value instanceof String text ? "string '" + JsonDecoder.shown(text) + "'" : "varint";
      throw new InvalidValueException("unable to convert " + shown + " to a value of type long", e);
    }
    if (amount < 0) {
      throw new InvalidValueException("value must be non-negative");
    }
    return amount;
  }
}
