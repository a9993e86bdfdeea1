package io.quorate.admin.canary;

import io.netty.buffer.ByteBuf;
import io.quorate.coordinator.request.PartitionRead;
import io.quorate.metadata.ring.CanaryTable;
import io.quorate.metadata.schema.InternalTable;
import io.quorate.protocol.Murmur3;
import io.quorate.sstable.row.FragmentReader;
import io.quorate.sstable.row.FragmentWriter;
import io.quorate.sstable.row.ReadLimits;
import io.quorate.sstable.row.RowReader;
import java.nio.ByteBuffer;
import java.util.UUID;
import java.util.concurrent.TimeUnit;

/**
 * A canary: one of the rows that a node writes, one after the other, to test the cluster. The
 * version of a row is the timestamp of its last write.
 *
 * <pre>
 *   partition key := writer 16 bytes | number i32
 *   row           := one empty cell with the version as its timestamp; expires after a week
 * </pre>
 *
 * @param writer host ID of the node that writes it
 * @param number from 0 to {@link #COUNT} - 1
 */
record CanaryRow(UUID writer, int number) {
  /** The number of rows of a node. Their hashes spread them over the token ranges. */
  static final int COUNT = 256;

  /** The version of a missing row. */
  static final long MISSING = Long.MIN_VALUE;

  /** The rows of a node that has left the cluster disappear after this time. */
  private static final int TTL_SECONDS = (int) TimeUnit.DAYS.toSeconds(7);

  private static final byte[] ROW_KEY = {0x40};

  CanaryRow {
    if (number < 0 || number >= COUNT) {
      throw new IllegalArgumentException("there is no canary with number " + number);
    }
  }

  static CanaryRow read(ByteBuf in) {
    return new CanaryRow(new UUID(in.readLong(), in.readLong()), in.readInt());
  }

  /** Returns the partition key. Messages contain the row in the same form. */
  byte[] key() {
    return ByteBuffer.allocate(20)
        .putLong(writer.getMostSignificantBits())
        .putLong(writer.getLeastSignificantBits())
        .putInt(number)
        .array();
  }

  long token() {
    return Murmur3.token(key());
  }

  /** Returns the mutation that writes a version. */
  byte[] mutation(long version, long nowSeconds) {
    return new FragmentWriter()
        .begin(InternalTable.CANARIES.id(), token(), key())
        .beginRow(ROW_KEY)
        .expiringCell(
            CanaryTable.COLUMN, null, version, TTL_SECONDS, nowSeconds + TTL_SECONDS, new byte[0])
        .endRow()
        .finish();
  }

  /** Returns a request to read this row. */
  PartitionRead reading(long nowSeconds) {
    return new PartitionRead(CanaryTable.TABLE, token(), key(), ReadLimits.all(nowSeconds));
  }

  /** Returns the version in the result of a read; {@link #MISSING} if there is no row. */
  static long version(byte[] fragment) {
    FragmentReader entries = new FragmentReader().reset(fragment);
    RowReader row = new RowReader();
    for (FragmentReader.Entry entry = entries.next();
        entry != FragmentReader.Entry.END;
        entry = entries.next()) {
      if (entry == FragmentReader.Entry.ROW && entries.row(row).nextCell() && !row.isTombstone()) {
        return row.timestampMicros();
      }
    }
    return MISSING;
  }
}
