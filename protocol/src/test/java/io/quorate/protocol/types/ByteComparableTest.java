package io.quorate.protocol.types;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.management.ThreadMXBean;
import io.quorate.protocol.types.CqlType.Scalar;
import io.quorate.protocol.types.CqlType.UserType;
import java.lang.management.ManagementFactory;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** If this breaks, rows are returned in the wrong order, or a slice misses rows. */
class ByteComparableTest {
  /** A stored key has no trailing nulls, and its type may have got thousands of fields since. */
  @Test
  void aShortKeyIsNotDecodedToGigabytes() {
    CqlType.UserType narrow =
        new CqlType.UserType("ks", "u", List.of("a"), List.of(CqlType.Scalar.INT), true);
    CqlType wide =
        narrow.withFields(
            Collections.nCopies(9_000, "a"), Collections.nCopies(9_000, CqlType.Scalar.INT));
    CqlType list = new CqlType.ListType(narrow, true);
    byte[] value = JavaValues.encode(list, Collections.nCopies(100_000, Map.of("a", 1)));
    ByteSink decoded = new ByteSink();

    ByteComparable.decode(
        new CqlType.ListType(wide, true), ByteComparable.encode(list, value), 0, decoded);

    assertThat(decoded.toByteArray()).isEqualTo(value);
  }

  /** A key is decoded in place, among the other rows of its page. */
  @Test
  void aNegativeDecimalDoesNotCopyTheBytesAfterIt() {
    CqlType type = CqlType.Scalar.DECIMAL;
    byte[] value = JavaValues.encode(type, new BigDecimal("-1.5"));
    byte[] page = Arrays.copyOf(ByteComparable.encode(type, value), 4 << 20);
    ByteSink out = new ByteSink();
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    long before = threads.getCurrentThreadAllocatedBytes();
    ByteComparable.decode(type, page, 0, out);
    assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(page.length / 4);
    assertThat(out.toByteArray()).isEqualTo(value);
  }

  private static final int ROUNDS = 4_000;
  private static final long SEED = 20_261_120L;

  @ParameterizedTest
  @EnumSource(Scalar.class)
  void byteOrderEqualsTheOrderOfTheType(Scalar type) {
    if (type == Scalar.DURATION) {
      return; // has no order
    }
    RandomValues values = new RandomValues(SEED);
    for (int round = 0; round < ROUNDS; round++) {
      Object left = values.next(type);
      Object right = values.next(type);
      int byBytes =
          Arrays.compareUnsigned(
              ByteComparable.encode(type, JavaValues.encode(type, left)),
              ByteComparable.encode(type, JavaValues.encode(type, right)));
      assertThat(Integer.signum(byBytes))
          .as("%s: %s against %s, round %d of seed %d", type, left, right, round, SEED)
          .isEqualTo(Integer.signum(reference(type, left, right)));
    }
  }

  /** The documented order of Cassandra, implemented for Java objects. */
  static int reference(Scalar type, Object left, Object right) {
    return switch (type) {
      case TEXT, ASCII ->
          Arrays.compareUnsigned(
              ((String) left).getBytes(StandardCharsets.UTF_8),
              ((String) right).getBytes(StandardCharsets.UTF_8));
      case BLOB ->
          Arrays.compareUnsigned(((ByteBuffer) left).array(), ((ByteBuffer) right).array());
      case INET ->
          Arrays.compareUnsigned(
              ((java.net.InetAddress) left).getAddress(),
              ((java.net.InetAddress) right).getAddress());
      case UUID -> uuids((UUID) left, (UUID) right);
      case TIMEUUID -> timeuuids((UUID) left, (UUID) right);
      case DATE -> ((LocalDate) left).compareTo((LocalDate) right);
      default -> {
        @SuppressWarnings({"unchecked", "rawtypes"}) // both are of the type's one Java class
        int order = ((Comparable) left).compareTo(right);
        yield order;
      }
    };
  }

  private static int uuids(UUID left, UUID right) {
    if (left.version() != right.version()) {
      return Integer.compare(left.version(), right.version());
    }
    int high =
        left.version() == 1
            ? Long.compare(timestamp(left), timestamp(right))
            : Long.compareUnsigned(left.getMostSignificantBits(), right.getMostSignificantBits());
    return high != 0
        ? high
        : Long.compareUnsigned(left.getLeastSignificantBits(), right.getLeastSignificantBits());
  }

  private static int timeuuids(UUID left, UUID right) {
    int time = Long.compare(timestamp(left), timestamp(right));
    return time != 0
        ? time
        : Arrays.compare(
            BigEndian.ofLong(left.getLeastSignificantBits()),
            BigEndian.ofLong(right.getLeastSignificantBits()));
  }

  private static long timestamp(UUID uuid) {
    long high = uuid.getMostSignificantBits();
    return (high & 0xFFF) << 48 | (high >>> 16 & 0xFFFF) << 32 | high >>> 32;
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "int",
        "text",
        "blob",
        "inet",
        "uuid",
        "timeuuid",
        "varint",
        "boolean",
        "date",
        "time",
        "timestamp",
        "bigint",
        "smallint",
        "tinyint",
        "duration",
        "ascii",
        "decimal",
        "float",
        "double",
        "frozen<list<text>>",
        "frozen<set<int>>",
        "frozen<map<text, frozen<list<int>>>>",
        "tuple<int, text, blob>",
        "frozen<list<tuple<varint, text>>>",
        "vector<float, 3>",
        "vector<text, 2>",
        "vector<vector<smallint, 2>, 2>"
      })
  void encodedValuesSurviveARoundTrip(String typeText) {
    CqlType type = TypeParser.parse(typeText, TypeParser.UserTypes.NONE);
    RandomValues values = new RandomValues(SEED);
    for (int round = 0; round < ROUNDS / 4; round++) {
      Object value = values.next(type);
      byte[] form = ByteComparable.encode(type, JavaValues.encode(type, value));
      ByteSink out = new ByteSink();
      byte[] followed = Arrays.copyOf(form, form.length + 3);
      assertThat(ByteComparable.decode(type, followed, 0, out)).isEqualTo(form.length);
      Object back = JavaValues.decode(type, out.toByteArray());
      if (type == Scalar.DECIMAL) {
        assertThat((BigDecimal) back)
            .as("round %d of seed %d", round, SEED)
            .isEqualByComparingTo((BigDecimal) value);
      } else {
        assertThat(back).as("round %d of seed %d", round, SEED).isEqualTo(value);
      }
    }
  }

  /** If this breaks, a row with such a clustering key makes its partition unreadable. */
  @Test
  void decimalsWithExtremeScalesSurviveARoundTrip() {
    Random random = new Random(SEED);
    for (int round = 0; round < ROUNDS; round++) {
      BigInteger unscaled =
          BigInteger.valueOf(random.nextInt(2_000) - 1_000)
              .multiply(BigInteger.TEN.pow(random.nextInt(30)));
      int distance = random.nextInt(40);
      int scale =
          random.nextBoolean() ? Integer.MIN_VALUE + distance : Integer.MAX_VALUE - distance;
      BigDecimal value = new BigDecimal(unscaled, scale);
      byte[] form = ByteComparable.encode(Scalar.DECIMAL, JavaValues.encode(Scalar.DECIMAL, value));
      ByteSink out = new ByteSink();
      assertThat(ByteComparable.decode(Scalar.DECIMAL, form, 0, out)).isEqualTo(form.length);
      assertThat((BigDecimal) JavaValues.decode(Scalar.DECIMAL, out.toByteArray()))
          .as("%s E %d, round %d of seed %d", unscaled, -(long) scale, round, SEED)
          .isEqualByComparingTo(value);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"text", "varint", "decimal", "uuid", "frozen<list<text>>"})
  void truncatedValuesAreRefused(String typeText) {
    CqlType type = TypeParser.parse(typeText, TypeParser.UserTypes.NONE);
    RandomValues values = new RandomValues(SEED);
    for (int round = 0; round < 200; round++) {
      byte[] form = ByteComparable.encode(type, JavaValues.encode(type, values.next(type)));
      byte[] cut = Arrays.copyOf(form, new Random(round).nextInt(form.length));
      assertThatThrownBy(() -> ByteComparable.decode(type, cut, 0, new ByteSink()))
          .isInstanceOf(InvalidValueException.class);
    }
  }

  @Test
  void compositeKeysSortByComponentAndDirection() {
    List<RowKey.Column> columns =
        List.of(
            new RowKey.Column(Scalar.TEXT, true),
            new RowKey.Column(Scalar.INT, false),
            new RowKey.Column(Scalar.BLOB, true));
    RandomValues values = new RandomValues(SEED);
    for (int round = 0; round < ROUNDS; round++) {
      List<Object> left = columns.stream().map(column -> values.next(column.type())).toList();
      List<Object> right = columns.stream().map(column -> values.next(column.type())).toList();
      int expected = 0;
      for (int i = 0; i < 3 && expected == 0; i++) {
        int order = reference((Scalar) columns.get(i).type(), left.get(i), right.get(i));
        expected = columns.get(i).descending() ? -order : order;
      }
      byte[] leftKey = key(columns, left);
      assertThat(Integer.signum(Arrays.compareUnsigned(leftKey, key(columns, right))))
          .as("round %d of seed %d", round, SEED)
          .isEqualTo(Integer.signum(expected));
      assertThat(RowKey.isStaticRow(leftKey, 0, leftKey.length)).isFalse();
      assertThat(decoded(columns, leftKey)).isEqualTo(left);
    }
  }

  @Test
  void prefixBoundsContainExactlyTheKeysWithThePrefix() {
    List<RowKey.Column> columns =
        List.of(new RowKey.Column(Scalar.BLOB, true), new RowKey.Column(Scalar.BLOB, true));
    RandomValues values = new RandomValues(SEED);
    for (int round = 0; round < ROUNDS; round++) {
      Object first = values.next(Scalar.BLOB);
      Object other = values.next(Scalar.BLOB);
      byte[] prefix = key(columns, List.of(first));
      byte[] end = Arrays.copyOf(prefix, prefix.length + 1);
      end[prefix.length] = (byte) RowKey.AFTER_PREFIX;
      byte[] key = key(columns, List.of(other, values.next(Scalar.BLOB)));
      boolean inside =
          Arrays.compareUnsigned(prefix, key) <= 0 && Arrays.compareUnsigned(key, end) < 0;
      assertThat(inside).as("round %d of seed %d", round, SEED).isEqualTo(first.equals(other));
    }
  }

  private static byte[] key(List<RowKey.Column> columns, List<?> values) {
    ByteSink out = new ByteSink();
    for (int i = 0; i < values.size(); i++) {
      byte[] value = JavaValues.encode(columns.get(i).type(), values.get(i));
      RowKey.append(columns.get(i), value, 0, value.length, out);
    }
    return out.toByteArray();
  }

  private static List<?> decoded(List<RowKey.Column> columns, byte[] key) {
    ByteSink out = new ByteSink();
    int[] ends = new int[columns.size()];
    RowKey.decode(columns, key, 0, key.length, out, ends);
    return IntStream.range(0, ends.length)
        .mapToObj(i -> {
          int start = i == 0 ? 0 : ends[i - 1];
          return JavaValues.decode(columns.get(i).type(), out.array(), start, ends[i] - start);
        })
        .toList();
  }

  private static final UserType SHORT =
      new UserType("ks", "t", List.of("a", "b"), List.of(Scalar.INT, Scalar.TEXT), true);

  private static final UserType LONG =
      SHORT.withFields(List.of("a", "b", "c"), List.of(Scalar.INT, Scalar.TEXT, Scalar.INT));

  /** If this breaks, rows are not found after a type in their key gets a new field. */
  @Test
  void keysWithAUserTypeStayValidWhenItGetsAField() {
    RandomValues values = new RandomValues(SEED);
    for (int round = 0; round < ROUNDS; round++) {
      Map<String, @Nullable Object> before = fields(SHORT, values);
      byte[] form = ByteComparable.encode(SHORT, JavaValues.encode(SHORT, before));
      assertThat(ByteComparable.encode(LONG, JavaValues.encode(SHORT, before))).isEqualTo(form);
      assertThat(ByteComparable.encode(LONG, JavaValues.encode(LONG, before))).isEqualTo(form);

      ByteSink out = new ByteSink();
      byte[] followed = Arrays.copyOf(form, form.length + 3);
      assertThat(ByteComparable.decode(LONG, followed, 0, out)).isEqualTo(form.length);
      Map<String, @Nullable Object> after = new LinkedHashMap<>(before);
      after.put("c", null);
      assertThat(JavaValues.decode(LONG, out.toByteArray())).isEqualTo(after);
    }
  }

  /**
   * Types are compared field by field, with null first. As in Cassandra, a missing field is null.
   */
  @Test
  void userTypesSortByTheirFields() {
    RandomValues values = new RandomValues(SEED);
    for (int round = 0; round < ROUNDS; round++) {
      List<@Nullable Object> left = new ArrayList<>(fields(LONG, values).values());
      List<@Nullable Object> right = new ArrayList<>(fields(LONG, values).values());
      int expected = 0;
      for (int i = 0; i < 3 && expected == 0; i++) {
        Object a = left.get(i);
        Object b = right.get(i);
        expected =
            a == null || b == null
                ? Boolean.compare(a != null, b != null)
                : reference((Scalar) LONG.fieldTypes().get(i), a, b);
      }
      byte[] leftForm = ByteComparable.encode(LONG, encoded(left));
      byte[] rightForm = ByteComparable.encode(LONG, encoded(right));
      assertThat(Integer.signum(Arrays.compareUnsigned(leftForm, rightForm)))
          .as("%s against %s, round %d of seed %d", left, right, round, SEED)
          .isEqualTo(Integer.signum(expected));
      if (expected != 0) {
        assertThat(Arrays.mismatch(leftForm, rightForm))
            .as("no form is the beginning of another")
            .isLessThan(Math.min(leftForm.length, rightForm.length));
      }
    }
  }

  private static byte[] encoded(List<@Nullable Object> fields) {
    Map<String, @Nullable Object> byName = new LinkedHashMap<>();
    for (int i = 0; i < fields.size(); i++) {
      byName.put(LONG.fieldNames().get(i), fields.get(i));
    }
    return JavaValues.encode(LONG, byName);
  }

  private static Map<String, @Nullable Object> fields(UserType type, RandomValues values) {
    Map<String, @Nullable Object> fields = new LinkedHashMap<>();
    for (int i = 0; i < type.fieldNames().size(); i++) {
      boolean isNull = (Integer) values.next(Scalar.INT) % 3 == 0;
      fields.put(type.fieldNames().get(i), isNull ? null : values.next(type.fieldTypes().get(i)));
    }
    return fields;
  }

  @Test
  void decimalsThatDifferOnlyInScaleAreEqual() {
    assertThat(
            Stream.of("1", "1.0", "1.000", "100E-2")
                .map(text ->
                    ByteComparable.encode(Scalar.DECIMAL, Literals.parse(Scalar.DECIMAL, text)))
                .map(form -> String.format(Locale.ROOT, "%s", Arrays.toString(form)))
                .distinct())
        .hasSize(1);
  }
}
