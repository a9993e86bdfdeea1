package io.quorate.protocol.types;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.datastax.oss.driver.api.core.ProtocolVersion;
import com.datastax.oss.driver.api.core.data.CqlDuration;
import com.datastax.oss.driver.api.core.type.codec.TypeCodec;
import com.datastax.oss.driver.api.core.type.codec.TypeCodecs;
import io.quorate.protocol.types.CqlType.Scalar;
import io.quorate.protocol.types.CqlType.UserType;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** If this breaks, an application reads another value than the one that was written. */
class JavaValuesTest {
  private static final long SEED = 20_261_120L;

  @ParameterizedTest
  @EnumSource(Scalar.class)
  void scalarsAreEncodedLikeInTheDriver(Scalar type) {
    RandomValues values = new RandomValues(SEED);
    @SuppressWarnings("unchecked") // the codec of the type takes the type's Java class
    TypeCodec<Object> codec = (TypeCodec<Object>) codec(type);
    for (int round = 0; round < 1_000; round++) {
      Object value = values.next(type);
      byte[] ours = JavaValues.encode(type, value);
      ValueCheck.check(type, ours, 0, ours.length);
      ByteBuffer theirs = codec.encode(forDriver(value), ProtocolVersion.V5);
      assertThat(ByteBuffer.wrap(ours)).as("%s, round %d", value, round).isEqualTo(theirs);
      assertThat(JavaValues.decode(type, ours)).as("round %d", round).isEqualTo(value);
    }
  }

  @Test
  void aValueIsConvertedIfNothingIsLost() {
    assertConverted(Scalar.BIGINT, 5, 5L);
    assertConverted(Scalar.COUNTER, -5, -5L);
    assertConverted(Scalar.INT, 5L, 5);
    assertConverted(Scalar.SMALLINT, 5, (short) 5);
    assertConverted(Scalar.TINYINT, -128, (byte) -128);
    assertConverted(Scalar.VARINT, 5, BigInteger.valueOf(5));
    assertConverted(Scalar.DECIMAL, 5, BigDecimal.valueOf(5));
    assertConverted(Scalar.FLOAT, 5, 5f);
    assertConverted(Scalar.DOUBLE, 5, 5d);
    assertConverted(Scalar.DOUBLE, 0.5f, 0.5);
    assertConverted(Scalar.BLOB, new byte[] {1, 2}, ByteBuffer.wrap(new byte[] {1, 2}));
    CqlType vector = new CqlType.VectorType(Scalar.FLOAT, 2);
    assertConverted(vector, new float[] {0.1f, 2}, List.of(0.1f, 2f));
    assertConverted(vector, List.of(1, 2), List.of(1f, 2f));
    assertConverted(new CqlType.ListType(Scalar.BIGINT, false), new int[] {1}, List.of(1L));
  }

  private static void assertConverted(CqlType type, Object given, Object read) {
    assertThat(JavaValues.decode(type, JavaValues.encode(type, given))).isEqualTo(read);
  }

  @Test
  void aValueIsRefusedIfItWouldChange() {
    assertRefused(Scalar.TINYINT, 128, "type tinyint cannot hold 128");
    assertRefused(Scalar.INT, 1L << 31, "type int cannot hold 2147483648");
    assertRefused(Scalar.FLOAT, 16_777_217, "type float cannot hold 16777217");
    assertRefused(Scalar.DOUBLE, Long.MAX_VALUE, "type double cannot hold " + Long.MAX_VALUE);
    assertRefused(Scalar.FLOAT, 0.1, "type float is Float in Java, not Double");
    assertRefused(Scalar.BIGINT, 5.0, "type bigint is Long in Java, not Double");
    assertRefused(Scalar.TIMESTAMP, 5L, "type timestamp is Instant in Java, not Long");
    CqlType vector = new CqlType.VectorType(Scalar.FLOAT, 2);
    assertRefused(vector, new float[3], "A vector<float, 2> cannot be made of 3 elements");
  }

  private static void assertRefused(CqlType type, Object given, String message) {
    assertThatThrownBy(() -> JavaValues.encode(type, given))
        .isInstanceOf(InvalidValueException.class)
        .hasMessage(message);
  }

  private static Object forDriver(Object value) {
    return value instanceof io.quorate.protocol.types.CqlDuration d
        ? CqlDuration.newInstance(d.months(), d.days(), d.nanos())
        : value;
  }

  private static TypeCodec<?> codec(Scalar type) {
    return switch (type) {
      case ASCII -> TypeCodecs.ASCII;
      case BIGINT -> TypeCodecs.BIGINT;
      case BLOB -> TypeCodecs.BLOB;
      case BOOLEAN -> TypeCodecs.BOOLEAN;
      case COUNTER -> TypeCodecs.COUNTER;
      case DATE -> TypeCodecs.DATE;
      case DECIMAL -> TypeCodecs.DECIMAL;
      case DOUBLE -> TypeCodecs.DOUBLE;
      case DURATION -> TypeCodecs.DURATION;
      case FLOAT -> TypeCodecs.FLOAT;
      case INET -> TypeCodecs.INET;
      case INT -> TypeCodecs.INT;
      case SMALLINT -> TypeCodecs.SMALLINT;
      case TEXT -> TypeCodecs.TEXT;
      case TIME -> TypeCodecs.TIME;
      case TIMESTAMP -> TypeCodecs.TIMESTAMP;
      case TIMEUUID -> TypeCodecs.TIMEUUID;
      case TINYINT -> TypeCodecs.TINYINT;
      case UUID -> TypeCodecs.UUID;
      case VARINT -> TypeCodecs.VARINT;
    };
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "list<text>",
        "set<inet>",
        "map<int, frozen<list<text>>>",
        "tuple<int, text>",
        "vector<double, 2>",
        "vector<text, 3>",
        "vector<vector<tinyint, 2>, 2>",
        "vector<tuple<int, set<blob>>, 2>",
        "frozen<map<timeuuid, tuple<blob, boolean>>>"
      })
  void collectionsSurviveARoundTrip(String typeText) {
    CqlType type = TypeParser.parse(typeText, TypeParser.UserTypes.NONE);
    RandomValues values = new RandomValues(SEED);
    for (int round = 0; round < 500; round++) {
      Object value = values.next(type);
      byte[] bytes = JavaValues.encode(type, value);
      ValueCheck.check(type, bytes, 0, bytes.length);
      assertThat(JavaValues.decode(type, bytes)).as("round %d", round).isEqualTo(value);
    }
  }

  @Test
  void damagedValuesAreRefusedOrDecoded() {
    CqlType type =
        TypeParser.parse(
            "frozen<map<vector<text, 2>, list<tuple<int, duration>>>>", TypeParser.UserTypes.NONE);
    Random random = new Random(SEED);
    RandomValues values = new RandomValues(SEED);
    for (int round = 0; round < 5_000; round++) {
      byte[] bytes = JavaValues.encode(type, values.next(type));
      bytes[random.nextInt(bytes.length)] ^= (byte) (1 << random.nextInt(8));
      int length = random.nextBoolean() ? bytes.length : random.nextInt(bytes.length);
      try {
        ValueCheck.check(type, bytes, 0, length);
        JavaValues.decode(type, bytes, 0, length);
      } catch (InvalidValueException expected) {
        assertThat(expected).hasMessageMatching("(?s).+");
      }
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "timestamp | 2011-02-03T04:05:06.789+0100 | '2011-02-03 03:05:06.789Z'",
        "timestamp | 2011-02-03 04:05 | '2011-02-03 04:05:00.000Z'",
        "timestamp | 2011-02-03 | '2011-02-03 00:00:00.000Z'",
        "timestamp | 1000 | '1970-01-01 00:00:01.000Z'",
        "date | 2020-02-29 | '2020-02-29'",
        "date | 2147483649 | '1970-01-02'",
        "time | 08:12:54.123 | '08:12:54.123000000'",
        "duration | 1y2mo3w4d5h6m7s8ms9us10ns | 1y2mo25d5h6m7s8ms9us10ns",
        "duration | -P1Y2M | -1y2mo",
        "inet | ::1 | '0:0:0:0:0:0:0:1'",
        "inet | 255.249.199.0 | '255.249.199.0'",
        "inet | 0000:0000:0000:0000:0001:ffff:255.255.255.255 | '0:0:0:0:1:ffff:ffff:ffff'",
        "double | NaN | NaN",
        "blob | 0xCAFE | 0xcafe",
        "decimal | 1.50 | 1.50",
        "boolean | TRUE | true",
      })
  void literalsAreParsedAndFormatted(String type, String literal, String shown) {
    Scalar scalar = (Scalar) TypeParser.parse(type, TypeParser.UserTypes.NONE);
    assertThat(ValueFormat.toCql(scalar, Literals.parse(scalar, literal))).isEqualTo(shown);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "int | 12x | Unable to make int from '12x'",
        "timestamp | yesterday | Unable to parse a date/time from 'yesterday'",
        "inet | localhost | Unable to make inet address from 'localhost'",
        "inet | 1.2.3.256 | Unable to make inet address from '1.2.3.256'",
        "inet | ::1.2.3.256 | Unable to make inet address from '::1.2.3.256'",
        "uuid | 1-2-3-4-5 | Unable to make UUID from '1-2-3-4-5'",
        "duration | 1x | Unable to convert '1x' to a duration",
      })
  void invalidLiteralsAreRefusedWithAReason(String type, String literal, String message) {
    Scalar scalar = (Scalar) TypeParser.parse(type, TypeParser.UserTypes.NONE);
    assertThatThrownBy(() -> Literals.parse(scalar, literal))
        .isInstanceOf(InvalidValueException.class)
        .hasMessage(message);
  }

  /** A lookup would block the shard until the DNS server answers. */
  @Test
  void invalidAddressesAreRefusedWithoutALookup() {
    assertThatThrownBy(() -> Literals.parse(Scalar.INET, "999.1.1.1"))
        .hasMessage("Unable to make inet address from '999.1.1.1'")
        .hasNoCause();
  }

  @Test
  @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void longAddressesAreRefusedQuickly() {
    String text = ":".repeat(4_000_000) + "x"; // quadratic time would be hours
    assertThatThrownBy(() -> Literals.parse(Scalar.INET, text))
        .isInstanceOf(InvalidValueException.class);
  }

  @Test
  void invalidUtf8IsRefused() {
    byte[][] invalid = {
      {(byte) 0xC0, (byte) 0x80},
      {(byte) 0xED, (byte) 0xA0, (byte) 0x80},
      {(byte) 0xF4, (byte) 0x90, (byte) 0x80, (byte) 0x80},
      {'a', (byte) 0xE2, (byte) 0x82},
      {-1}
    };
    for (byte[] bytes : invalid) {
      assertThatThrownBy(() -> ValueCheck.check(Scalar.TEXT, bytes, 0, bytes.length))
          .hasMessage("String didn't validate.");
    }
  }

  @Test
  void typesSurviveARoundTrip() {
    UserType user =
        new UserType("ks", "t", List.of("a", "b"), List.of(Scalar.INT, Scalar.TEXT), false);
    for (String text :
        List.of(
            "int",
            "list<text>",
            "map<uuid, inet>",
            "vector<float, 7>",
            "vector<timeuuid, 2>",
            "vector<map<text, tuple<date, vector<varint, 1>>>, 2>")) {
      CqlType type = TypeParser.parse(text, TypeParser.UserTypes.NONE);
      assertThat(throughWire(type)).isEqualTo(type);
    }
    assertThat(throughWire(user)).isEqualTo(user);
    CqlType vector = new CqlType.VectorType(user, 2);
    assertThat(throughWire(vector)).isEqualTo(vector);
    for (Scalar scalar : Scalar.values()) {
      assertThat(throughWire(scalar)).isEqualTo(scalar);
    }
  }

  /** The drivers of Cassandra parse these names, which are those that version 5.0.9 sends. */
  @Test
  void vectorsHaveTheClassNamesOfCassandra() {
    CqlType ints = new CqlType.ListType(Scalar.INT, true);
    UserType user = new UserType("ks", "p", List.of("a", "l"), List.of(Scalar.INT, ints), false);
    Map.of(
            "vector<frozen<map<text, list<int>>>, 2>",
            "VectorType(FrozenType(MapType(UTF8Type,ListType(Int32Type))) , 2)",
            "vector<frozen<p>, 2>",
            "VectorType(FrozenType(UserType(ks,70,61:Int32Type,6c:ListType(Int32Type))) , 2)",
            "vector<tuple<int, set<text>>, 1>",
            "VectorType(TupleType(Int32Type,SetType(UTF8Type)) , 1)")
        .forEach((text, name) ->
            assertThat(ClassNames.of(TypeParser.parse(text, (keyspace, type) -> user)))
                .isEqualTo(name.replaceAll("\\w+Type", "org.apache.cassandra.db.marshal.$0")));
  }

  private static CqlType throughWire(CqlType type) {
    ByteSink out = new ByteSink();
    TypeCode.encode(type, out);
    TypeCode.Reader reader = new TypeCode.Reader(out.array(), 0, out.length());
    CqlType back = reader.read();
    assertThat(reader.position()).isEqualTo(out.length());
    return back;
  }
}
