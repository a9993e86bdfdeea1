package io.quorate.cql.functions;

import io.quorate.protocol.types.BigEndian;
import io.quorate.protocol.types.ByteComparable;
import io.quorate.protocol.types.CqlType;
import io.quorate.protocol.types.CqlType.Scalar;
import io.quorate.protocol.types.ExactNumbers;
import io.quorate.protocol.types.JavaValues;
import io.quorate.sstable.row.ByteReader;
import io.quorate.sstable.row.MalformedException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The aggregate functions. All but {@code count(*)} skip null values. */
public final class Aggregates {
  /** Their sums are exact and short. A sum of floating-point numbers depends on their order. */
  private static final Set<CqlType> INTEGERS =
      Set.of(Scalar.TINYINT, Scalar.SMALLINT, Scalar.INT, Scalar.BIGINT, Scalar.COUNTER);

  private Aggregates() {}

  static List<AggregateFunction> all() {
    List<AggregateFunction> all = new ArrayList<>();
    all.add(
        new AggregateFunction(
            Functions.COUNT_ROWS, List.of(), Scalar.BIGINT, () -> new Count(true)));
    all.add(
        new AggregateFunction(
            "count", List.of(Scalar.BLOB), Scalar.BIGINT, () -> new Count(false)));
    for (Scalar type : Arithmetic.NUMBERS) {
      all.add(of("sum", type));
      all.add(of("avg", type));
    }
    return all;
  }

  static List<Template> templates() {
    return Stream.of("min", "max")
        .map(name ->
            new Template(name, List.of("any"), call -> of(name, call.type(0, call.receiver()))))
        .toList();
  }

  /**
   * Returns {@code min} or {@code max} for any type, or {@code sum} or {@code avg} for a number.
   */
  static AggregateFunction of(String name, CqlType type) {
    Supplier<Accumulator> accumulator =
        switch (name) {
          case "min" -> () -> new Extreme(type, -1);
          case "max" -> () -> new Extreme(type, 1);
          default -> () -> new Sum((Scalar) type, name.equals("avg"));
        };
    return new AggregateFunction(name, List.of(type), type, accumulator);
  }

  /**
   * Begins an aggregate that several nodes can compute together; returns null for any other.
   *
   * @param type of the argument; null if there is none
   */
  public static @Nullable MergeableAccumulator mergeable(String name, @Nullable CqlType type) {
    if (type == null) {
      return name.equals(Functions.COUNT_ROWS) ? new Count(true) : null;
    }
    return switch (name) {
      case "count" -> new Count(false);
      case "min", "max" -> new Extreme(type, name.equals("min") ? -1 : 1);
      case "sum", "avg" ->
          INTEGERS.contains(type) ? new Sum((Scalar) type, name.equals("avg")) : null;
      default -> null;
    };
  }

  private static final class Count implements MergeableAccumulator {
    private final boolean countsNull;
    private long count;

    Count(boolean countsNull) {
      this.countsNull = countsNull;
    }

    @Override
    public void add(byte @Nullable [] value) {
      count += countsNull || value != null ? 1 : 0;
    }

    @Override
    public byte[] result() {
      return BigEndian.ofLong(count);
    }

    @Override
    public byte[] state() {
      return result();
    }

    @Override
    public void merge(byte[] state) {
      count += ByteReader.of(ByteBuffer.wrap(state)).readLong();
    }
  }

  private static final class Extreme implements MergeableAccumulator {
    private final CqlType type;

    /** 1 for the greatest value, -1 for the smallest. */
    private final int sign;

    private byte @Nullable [] extreme;
    private byte[] extremeKey = {};

    Extreme(CqlType type, int sign) {
      this.type = type;
      this.sign = sign;
    }

    @Override
    public void add(byte @Nullable [] value) {
      if (value == null) {
        return;
      }
      byte[] key = ByteComparable.sortKey(type, value);
      if (extreme == null || sign * Arrays.compareUnsigned(key, extremeKey) > 0) {
        extreme = value;
        extremeKey = key;
      }
    }

    @Override
    public byte @Nullable [] result() {
      return extreme;
    }

    /** Empty without a value. Otherwise the value and one more byte. */
    @Override
    public byte[] state() {
      return extreme == null ? new byte[0] : Arrays.copyOf(extreme, extreme.length + 1);
    }

    @Override
    public void merge(byte[] state) {
      add(state.length == 0 ? null : Arrays.copyOf(state, state.length - 1));
    }
  }

  private static final class Sum implements MergeableAccumulator {
    /** The count, and a sum of 128 bits. */
    private static final int MAX_STATE_BYTES = 3 * Long.BYTES;

    private final Scalar type;
    private final boolean isAverage;
    private final boolean isInexact;
    private final FloatingSum inexact = new FloatingSum();
    private BigDecimal exact = BigDecimal.ZERO;
    private long count;

    Sum(Scalar type, boolean isAverage) {
      this.type = type;
      this.isAverage = isAverage;
      this.isInexact = type == Scalar.DOUBLE || type == Scalar.FLOAT;
    }

    @Override
    public void add(byte @Nullable [] value) {
      if (JavaValues.decode(type, value) instanceof Number number) {
        count++;
        if (isInexact) {
          inexact.add(number.doubleValue());
        } else {
          exact = ExactNumbers.sum(exact, Casts.decimal(number));
        }
      }
    }

    @Override
    public byte[] result() {
      return JavaValues.encode(
          type, Casts.number(isAverage && count > 0 ? average() : sum(), type));
    }

    /** The count and the sum, for {@link #INTEGERS} only. */
    @Override
    public byte[] state() {
      byte[] sum = exact.toBigIntegerExact().toByteArray();
      return ByteBuffer.allocate(Long.BYTES + sum.length).putLong(count).put(sum).array();
    }

    @Override
    public void merge(byte[] state) {
      if (state.length <= Long.BYTES || state.length > MAX_STATE_BYTES) {
        throw new MalformedException("a sum of " + state.length + " bytes");
      }
      count += BigEndian.readLong(state, 0);
      BigInteger sum = new BigInteger(state, Long.BYTES, state.length - Long.BYTES);
      exact = ExactNumbers.sum(exact, new BigDecimal(sum));
    }

    private Number sum() {
      return isInexact ? (Number) inexact.sum() : exact;
    }

    /** Integers are rounded towards zero. Decimals keep the scale of their sum. */
    private Number average() {
      if (isInexact) {
        return inexact.average(count);
      }
      RoundingMode rounding = type == Scalar.DECIMAL ? RoundingMode.HALF_EVEN : RoundingMode.DOWN;
      return exact.divide(BigDecimal.valueOf(count), rounding);
    }
  }
}
