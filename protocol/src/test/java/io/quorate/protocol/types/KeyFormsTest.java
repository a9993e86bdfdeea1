package io.quorate.protocol.types;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.protocol.types.CqlType.ListType;
import io.quorate.protocol.types.CqlType.MapType;
import io.quorate.protocol.types.CqlType.Scalar;
import io.quorate.protocol.types.CqlType.SetType;
import io.quorate.protocol.types.CqlType.TupleType;
import io.quorate.protocol.types.CqlType.UserType;
import io.quorate.protocol.types.CqlType.VectorType;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * If this breaks, a key comes back with other bytes than the client wrote, or in another order than
 * in Cassandra. Types and values are random. Values are drawn as bytes, in all their forms.
 */
class KeyFormsTest {
  private static final int SEEDS = 20_000;
  private static final List<Scalar> SCALARS =
      Stream.of(Scalar.values())
          .filter(type -> type != Scalar.DURATION && type != Scalar.COUNTER)
          .toList();

  /** Few different bytes, so that many values are equal, extreme or not a number. */
  private static final byte[] BYTES = {0, 0, 0, 1, 10, 100, 0x7F, -0x80, -1, -1};

  private Random random = new Random(0);

  @Test
  void clusteringValuesComeBackByteForByte() {
    int lost = 0;
    for (int seed = 0; seed < SEEDS; seed++) {
      random = new Random(seed);
      RowKey.Column column = new RowKey.Column(type(3), random.nextBoolean());
      byte[] value = value(column.type());
      byte[] key = rowKey(column, value);
      ByteSink decoded = new ByteSink();
      RowKey.decode(List.of(column), key, 0, key.length, decoded, new int[1]);

      assertThat(rowKey(column, decoded.toByteArray())).as("seed %d", seed).isEqualTo(key);
      if (!KeyForms.isRebuilt(column.type(), value, 0, value.length)) {
        lost += Arrays.equals(decoded.toByteArray(), value) ? 0 : 1;
        byte[] original = RowKey.original(List.of(value));
        decoded.clear();
        RowKey.decodeOriginal(original, 0, original.length, decoded, new int[1]);
      }
      assertThat(decoded.toByteArray()).as("%s, seed %d", column, seed).isEqualTo(value);
    }
    assertThat(lost)
        .as("negative control: keys that need their original")
        .isGreaterThan(SEEDS / 10);
  }

  @Test
  void elementsAndKeysOfMapsComeBackByteForByte() {
    for (int seed = 0; seed < SEEDS; seed++) {
      random = new Random(seed);
      CqlType type = type(3);
      byte[] key = value(type);
      byte[] value = value(Scalar.BLOB);
      SetType set = new SetType(type, false);
      MapType map = new MapType(type, Scalar.BLOB, false);
      byte[] path = ElementCell.path(type, key);

      assertThat(read(set, path, ElementCell.value(set, key)))
          .as("seed %d", seed)
          .containsExactly(key, new byte[0]);
      assertThat(read(map, path, ElementCell.value(map, key, value)))
          .as("seed %d", seed)
          .containsExactly(key, value);
    }
  }

  /** Returns the key and the value of a cell. */
  private static List<byte[]> read(CqlType type, byte[] path, byte[] value) {
    byte[] cell = Arrays.copyOf(path, path.length + value.length);
    System.arraycopy(value, 0, cell, path.length, value.length);
    ByteSink key = new ByteSink();
    int valueStart = ElementCell.key(type, cell, 0, path.length, path.length, value.length, key);
    return List.of(key.toByteArray(), Arrays.copyOfRange(cell, valueStart, cell.length));
  }

  @Test
  void keysSortAsInCassandra() {
    int equalWithOtherBytes = 0;
    for (int seed = 0; seed < 5 * SEEDS; seed++) {
      random = new Random(seed);
      RowKey.Column column = new RowKey.Column(type(2), random.nextBoolean());
      CqlType type = column.type();
      byte[] left = value(type);
      byte[] right = value(type);
      int expected = Integer.signum(compare(type, left, right));
      byte[] leftKey = rowKey(column, left);
      byte[] rightKey = rowKey(column, right);

      assertThat(order(ElementCell.path(type, left), ElementCell.path(type, right)))
          .as("%s, seed %d", type, seed)
          .isEqualTo(expected);
      assertThat(order(leftKey, rightKey))
          .as("%s, seed %d", column, seed)
          .isEqualTo(column.descending() ? -expected : expected);
      assertThat(Arrays.mismatch(leftKey, rightKey))
          .as("no key is a prefix of another one, seed %d", seed)
          .isLessThan(Math.min(leftKey.length, rightKey.length));
      equalWithOtherBytes += expected == 0 && !Arrays.equals(left, right) ? 1 : 0;
    }
    assertThat(equalWithOtherBytes).isGreaterThan(1_000);
  }

  /** Otherwise the usual keys would be stored twice. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "decimal | 19.99",
        "decimal | -100",
        "decimal | 0",
        "varint | -129",
        "varint | 128",
        "boolean | true",
        "double | NaN",
        "float | -0.0"
      })
  void usualKeysNeedNoOriginal(String typeName, String text) {
    Scalar type = (Scalar) TypeParser.parse(typeName, TypeParser.UserTypes.NONE);
    byte[] value = Literals.parse(type, text);
    CqlType tuple = new TupleType(List.of(type, type));
    byte[] fields = Parts.join(tuple, Arrays.asList(null, value));

    assertThat(KeyForms.isRebuilt(type, value, 0, value.length)).isTrue();
    assertThat(KeyForms.isRebuilt(tuple, fields, 0, fields.length)).isTrue();
  }

  private static byte[] rowKey(RowKey.Column column, byte[] value) {
    ByteSink key = new ByteSink();
    RowKey.append(column, value, 0, value.length, key);
    return key.toByteArray();
  }

  private static int order(byte[] left, byte[] right) {
    return Integer.signum(Arrays.compareUnsigned(left, right));
  }

  /** The order of Cassandra: null, then the empty value, then all others. */
  private static int compare(CqlType type, byte @Nullable [] left, byte @Nullable [] right) {
    if (left == null || right == null || left.length == 0 || right.length == 0) {
      return Integer.compare(left == null ? -1 : left.length, right == null ? -1 : right.length);
    }
    if (type instanceof Scalar scalar) {
      return scalar == Scalar.INET
          ? Arrays.compareUnsigned(left, right)
          : ByteComparableTest.reference(
              scalar, JavaValues.decode(type, left), JavaValues.decode(type, right));
    }
    Iterator<byte @Nullable []> lefts = Parts.split(type, left).iterator();
    Iterator<byte @Nullable []> rights = Parts.split(type, right).iterator();
    int order = 0;
    for (int i = 0; order == 0 && (lefts.hasNext() || rights.hasNext()); i++) {
      order =
          compare(
              part(type, i),
              lefts.hasNext() ? lefts.next() : null,
              rights.hasNext() ? rights.next() : null);
    }
    return order;
  }

  private static CqlType part(CqlType type, int index) {
    return type.parts().get(index % type.parts().size());
  }

  private CqlType type(int depth) {
    return switch (depth == 0 ? -1 : random.nextInt(10)) {
      case 0 -> new ListType(type(depth - 1), true);
      case 1 -> new SetType(type(depth - 1), true);
      case 2 -> new MapType(type(depth - 1), type(depth - 1), true);
      case 3 -> new TupleType(List.of(type(depth - 1), type(depth - 1), type(0)));
      case 4 -> new UserType("k", "u", List.of("a", "b"), List.of(type(depth - 1), type(0)), true);
      case 5 -> new VectorType(type(depth - 1), 1 + random.nextInt(2));
      case 6 -> Scalar.DECIMAL;
      default -> SCALARS.get(random.nextInt(SCALARS.size()));
    };
  }

  /** Returns a valid value, which may be empty. */
  private byte[] value(CqlType type) {
    boolean mayBeEmpty =
        type instanceof Scalar scalar
            ? scalar.allowsEmpty()
            : type instanceof TupleType || type instanceof UserType;
    byte[] value = mayBeEmpty && random.nextInt(10) == 0 ? new byte[0] : filled(type);
    ValueCheck.check(type, value, 0, value.length);
    return NormalForm.of(type, value, 0, value.length);
  }

  private byte[] filled(CqlType type) {
    if (type instanceof Scalar scalar) {
      return scalar(scalar);
    }
    ByteSink out = new ByteSink();
    if (type instanceof VectorType vector) {
      for (int i = 0; i < vector.dimension(); i++) {
        byte[] element = filled(vector.element());
        if (vector.fixedLengthBytes() == CqlType.VARIABLE_LENGTH && random.nextInt(4) == 0) {
          out.writeShort(0x8000 | element.length);
        } else if (vector.fixedLengthBytes() == CqlType.VARIABLE_LENGTH) {
          Vints.write(element.length, out);
        }
        out.write(element);
      }
      return out.toByteArray();
    }
    int count = type.isCollection() ? random.nextInt(3) : 1 + random.nextInt(type.parts().size());
    if (type.isCollection()) {
      out.writeInt(count);
      count *= type.parts().size();
    }
    for (int i = 0; i < count; i++) {
      if (!type.isCollection() && random.nextInt(3) == 0) {
        out.writeInt(random.nextInt(8) == 0 ? -2 : -1);
      } else {
        byte[] part = value(part(type, i));
        out.writeValue(part, 0, part.length);
      }
    }
    return out.toByteArray();
  }

  private byte[] scalar(Scalar type) {
    ByteSink out = new ByteSink();
    switch (type) {
      case ASCII, TEXT -> out.writeShort(random.nextInt(2) << 8 | random.nextInt(2));
      case BLOB, VARINT -> out.write(bytes(1 + random.nextInt(3)));
      case INET -> out.write(bytes(random.nextBoolean() ? 4 : 16));
      case TIME -> out.writeLong(random.nextInt(3));
      case DECIMAL -> {
        out.writeInt(
            random.nextInt(8) == 0 ? BigEndian.readInt(bytes(4), 0) : random.nextInt(5) - 2);
        out.write(bytes(1 + random.nextInt(random.nextInt(8) == 0 ? 12 : 2)));
      }
      default -> out.write(bytes(type.fixedLengthBytes()));
    }
    byte[] value = out.toByteArray();
    if (type == Scalar.TIMEUUID || (type == Scalar.UUID && random.nextBoolean())) {
      value[6] = (byte) (0x10 | (value[6] & 0x0F));
    }
    return value;
  }

  private byte[] bytes(int length) {
    byte[] bytes = new byte[length];
    for (int i = 0; i < length; i++) {
      bytes[i] = BYTES[random.nextInt(BYTES.length)];
    }
    return bytes;
  }
}
