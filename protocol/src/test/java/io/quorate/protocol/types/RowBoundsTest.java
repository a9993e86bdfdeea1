package io.quorate.protocol.types;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.protocol.types.CqlType.Scalar;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** If this breaks, the consumer of a change feed clears other rows than the table has lost. */
class RowBoundsTest {
  private static final List<Scalar> TYPES =
      List.of(Scalar.INT, Scalar.TEXT, Scalar.BLOB, Scalar.VARINT, Scalar.DECIMAL, Scalar.UUID);

  private final Random random = new Random(71);
  private final RandomValues values = new RandomValues(71);

  @Test
  void theValuesOfABoundDivideTheRowsAsItsBytesDo() {
    int below = 0;
    for (int round = 0; round < 5_000; round++) {
      List<RowKey.Column> columns =
          Stream.generate(() ->
                  new RowKey.Column(TYPES.get(random.nextInt(TYPES.size())), random.nextBoolean()))
              .limit(1 + random.nextInt(3))
              .toList();
      List<byte[]> near = row(columns, List.of());
      List<byte[]> row = row(columns, near.subList(0, random.nextInt(near.size() + 1)));
      List<byte[]> prefix = near.subList(0, random.nextInt(near.size() + 1));
      ByteSink bytes = key(columns, prefix);
      switch (random.nextInt(3)) {
        case 0 -> bytes.writeByte(RowKey.AFTER_PREFIX);
        case 1 -> bytes.writeByte(0); // after one row, or before all rows of a shorter prefix
        default -> {}
      }
      boolean isBelow =
          Arrays.compareUnsigned(key(columns, row).toByteArray(), bytes.toByteArray()) < 0;
      RowKey.Bound bound = RowKey.decodeBound(columns, bytes.toByteArray());
      assertThat(bound.values()).hasSameSizeAs(prefix);
      assertThat(isBelow(columns, row, bound)).as("round %d", round).isEqualTo(isBelow);
      below += isBelow ? 1 : 0;
    }
    assertThat(below).isBetween(1_000, 4_000);
  }

  @Test
  void aBoundThatEndsWithinAValueIsRefused() {
    List<RowKey.Column> columns = List.of(new RowKey.Column(Scalar.INT, true));
    assertThatThrownBy(() -> RowKey.decodeBound(columns, new byte[] {0x41, 1, 2}))
        .isInstanceOf(InvalidValueException.class);
  }

  private List<byte[]> row(List<RowKey.Column> columns, List<byte[]> prefix) {
    List<byte[]> row = new ArrayList<>(prefix);
    for (RowKey.Column column : columns.subList(prefix.size(), columns.size())) {
      CqlType type = column.type();
      row.add(random.nextInt(6) == 0 ? new byte[0] : JavaValues.encode(type, values.next(type)));
    }
    return row;
  }

  private static ByteSink key(List<RowKey.Column> columns, List<byte[]> values) {
    ByteSink out = new ByteSink();
    for (int i = 0; i < values.size(); i++) {
      RowKey.append(columns.get(i), values.get(i), 0, values.get(i).length, out);
    }
    return out;
  }

  private static boolean isBelow(
      List<RowKey.Column> columns, List<byte[]> row, RowKey.Bound bound) {
    for (int i = 0; i < bound.values().size(); i++) {
      int order = ByteComparable.compare(columns.get(i).type(), row.get(i), bound.values().get(i));
      if (order != 0) {
        return (order < 0) != columns.get(i).descending();
      }
    }
    return bound.isAfter();
  }
}
