package io.quorate.paxos;

import io.quorate.coordinator.SimulatedReplicas;
import io.quorate.coordinator.request.RequestFailure;
import io.quorate.coordinator.request.SerialStatement;
import io.quorate.environment.Callback;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.sstable.row.FragmentReader;
import io.quorate.sstable.row.FragmentWriter;
import io.quorate.sstable.row.ReadLimits;
import io.quorate.sstable.row.RowReader;
import io.quorate.sstable.row.Slice;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;

/**
 * {@code UPDATE t SET v = next WHERE k = key AND c = row IF v = expected}; a missing value counts
 * as 0. The value is followed by some bytes of padding.
 */
public record SwapStatement(int number, int row, long expected, long next, int padding)
    implements SerialStatement {
  /** The evaluation of a statement with this next value throws an exception. */
  static final long BUG = -1;

  /** A statement with this next value throws an exception when it is asked for its rows. */
  static final long BUG_IN_ROWS = -2;

  public SwapStatement(int number, long expected, long next) {
    this(number, 0, expected, next, 0);
  }

  @Override
  public TableMetadata table() {
    return SimulatedReplicas.TABLE;
  }

  @Override
  public byte[] key() {
    return SimulatedReplicas.key(number);
  }

  @Override
  public byte[] encoded() {
    return ByteBuffer.allocate(28)
        .putInt(number)
        .putInt(row)
        .putLong(expected)
        .putLong(next)
        .putInt(padding)
        .array();
  }

  public static void decode(byte[] statement, Callback<SerialStatement, RequestFailure> answer) {
    ByteBuffer in = ByteBuffer.wrap(statement);
    answer.succeeded(
        new SwapStatement(in.getInt(), in.getInt(), in.getLong(), in.getLong(), in.getInt()));
  }

  @Override
  public ReadLimits rows(long nowSeconds) {
    if (next == BUG_IN_ROWS) {
      throw new IllegalArgumentException("a bug in the rows");
    }
    return new ReadLimits(
        List.of(Slice.ofRow(rowKey(row))), false, false, Integer.MAX_VALUE, nowSeconds);
  }

  @Override
  public Evaluation evaluate(byte[] fragment, long timestampMicros, long nowSeconds) {
    if (next == BUG) {
      throw new IndexOutOfBoundsException("a bug in the evaluation");
    }
    if (value(fragment, row) != expected) {
      return new NotApplied();
    }
    return new Applied(
        new FragmentWriter()
            .begin(SimulatedReplicas.TABLE_ID, SimulatedReplicas.token(number), key())
            .beginRow(rowKey(row))
            .rowLiveness(timestampMicros)
            .cell(1, null, timestampMicros, ByteBuffer.allocate(8 + padding).putLong(next).array())
            .endRow()
            .finish());
  }

  private static byte[] rowKey(int row) {
    return row == 0 ? SimulatedReplicas.ROW_KEY : new byte[] {0x40, (byte) row};
  }

  static long value(byte[] fragment) {
    return value(fragment, 0);
  }

  static long value(byte[] fragment, int row) {
    byte[] key = rowKey(row);
    FragmentReader entries = new FragmentReader().reset(fragment);
    RowReader cells = new RowReader();
    while (entries.next() == FragmentReader.Entry.ROW) {
      int end = entries.keyOffset() + entries.keyLength();
      if (Arrays.equals(entries.bytes(), entries.keyOffset(), end, key, 0, key.length)
          && entries.row(cells).nextCell()) {
        return ByteBuffer.wrap(cells.bytes(), cells.valueOffset(), cells.valueLength()).getLong();
      }
    }
    return 0;
  }
}
