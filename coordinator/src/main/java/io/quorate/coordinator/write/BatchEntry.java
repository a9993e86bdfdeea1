package io.quorate.coordinator.write;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.quorate.coordinator.internode.Wire;
import io.quorate.coordinator.replica.ReadCodec;
import io.quorate.environment.Invariant;
import io.quorate.metadata.schema.InternalTable;
import io.quorate.protocol.Murmur3;
import io.quorate.sstable.row.FragmentReader;
import io.quorate.sstable.row.FragmentWriter;
import io.quorate.sstable.row.Mutation;
import io.quorate.sstable.row.PartitionRows;
import io.quorate.sstable.row.RowReader;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * One logged batch, as a node keeps it in the {@link BatchLog} and sends it to another one.
 *
 * <pre>
 *   partition key := batch id 16 bytes, in the internal table {@code BATCH_LOG}
 *   cell 0        := mutations
 *   cell 1        := epoch i64
 *   cell 2        := isCopy u8 | partner 16 bytes | kept since i64 (missing if only the coordinator has
 *                    the batch)
 *
 *   BATCH_STORE   := batch id 16 bytes | coordinator 16 bytes | micros i64 | epoch i64 | mutations
 *   BATCH_REMOVE  := batch id 16 bytes | micros i64
 *   mutations     := count u32 | (length u32 | mutation)*
 * </pre>
 *
 * @param micros timestamp of the entry, from the clock of the coordinator. A removal needs it
 * @param epoch with which the batch was planned, so that a replay restores no truncated or deleted
 *     rows
 * @param isCopy false on the node that coordinated the batch
 * @param partner the other node that has the batch; null if there is none
 * @param keptSinceMicros by the clock of the node that keeps the entry
 */
public record BatchEntry(
    UUID id,
    long micros,
    long epoch,
    byte[] mutations,
    boolean isCopy,
    @Nullable UUID partner,
    long keptSinceMicros) {
  private static final byte[] ROW_KEY = {0x40};

  /** Size of a message or an entry without its mutations, at most. */
  static final int OVERHEAD_BYTES = 200;

  /** Identifies an entry that is not needed any more. */
  public record Removal(UUID id, long micros) {
    static final int SIZE_BYTES = 24;

    static Removal read(ByteBuf in) {
      return new Removal(Wire.readId(in), readMicros(in));
    }

    byte[] encode() {
      return ByteBuffer.allocate(SIZE_BYTES).put(key(id)).putLong(micros).array();
    }

    Mutation mutation(long nowSeconds) {
      byte[] key = key(id);
      return Mutation.of(
          new FragmentWriter()
              .begin(InternalTable.BATCH_LOG.id(), Murmur3.token(key), key)
              .partitionDeletion(micros, nowSeconds)
              .finish());
    }
  }

  /** Returns the entry for the log of this node. */
  Mutation mutation() {
    byte[] key = key(id);
    FragmentWriter row =
        new FragmentWriter()
            .begin(InternalTable.BATCH_LOG.id(), Murmur3.token(key), key)
            .beginRow(ROW_KEY)
            .rowLiveness(micros)
            .cell(0, null, micros, mutations)
            .cell(1, null, micros, ByteBuffer.allocate(Long.BYTES).putLong(epoch).array());
    if (partner != null) {
      byte[] keeping =
          ByteBuffer.allocate(25)
              .put((byte) (isCopy ? 1 : 0))
              .put(key(partner))
              .putLong(keptSinceMicros)
              .array();
      row.cell(2, null, micros, keeping);
    }
    return Mutation.of(row.endRow().finish());
  }

  /** Decodes an entry; returns null if it was removed and only its tombstone is left. */
  public static @Nullable BatchEntry of(PartitionRows partition) {
    FragmentReader entries = new FragmentReader().reset(partition.fragment());
    RowReader row = new RowReader();
    while (entries.nextRow()) {
      if (entries.row(row).nextCell() && !row.isTombstone()) {
        UUID id = uuid(ByteBuffer.wrap(partition.key()));
        long micros = row.timestampMicros();
        byte[] mutations =
            Arrays.copyOfRange(
                row.bytes(), row.valueOffset(), row.valueOffset() + row.valueLength());
        Invariant.check(row.nextCell(), "an entry of the batch log has no epoch");
        long epoch = value(row).getLong();
        if (!row.nextCell()) {
          return new BatchEntry(id, micros, epoch, mutations, false, null, micros);
        }
        ByteBuffer keeping = value(row);
        boolean isCopy = keeping.get() == 1;
        return new BatchEntry(
            id, micros, epoch, mutations, isCopy, uuid(keeping), keeping.getLong());
      }
    }
    return null;
  }

  private static ByteBuffer value(RowReader row) {
    return ByteBuffer.wrap(row.bytes(), row.valueOffset(), row.valueLength());
  }

  /** Writes the message that asks another node to keep a copy. */
  void writeCopy(ByteBuf out, UUID coordinator) {
    Wire.writeId(out, id);
    Wire.writeId(out, coordinator);
    out.writeLong(micros).writeLong(epoch).writeBytes(mutations);
  }

  /** Decodes the output of {@link #writeCopy}, and checks all mutations. */
  static BatchEntry readCopy(ByteBuf in) {
    UUID id = Wire.readId(in);
    UUID coordinator = Wire.readId(in);
    long micros = readMicros(in);
    long epoch = in.readLong();
    byte[] mutations = ByteBufUtil.getBytes(in);
    decode(mutations).forEach(mutation -> ReadCodec.readMutation(Unpooled.wrappedBuffer(mutation)));
    return new BatchEntry(id, micros, epoch, mutations, true, coordinator, 0);
  }

  /** Decodes the time of an entry. The lowest number is no timestamp that a cell can have. */
  private static long readMicros(ByteBuf in) {
    long micros = in.readLong();
    if (micros < 0) {
      throw new IllegalArgumentException("a batch at the invalid time " + micros);
    }
    return micros;
  }

  BatchEntry keptSince(long nowMicros) {
    return new BatchEntry(id, micros, epoch, mutations, isCopy, partner, nowMicros);
  }

  static long token(UUID id) {
    return Murmur3.token(key(id));
  }

  Removal removal() {
    return new Removal(id, micros);
  }

  static byte[] encode(List<byte[]> mutations) {
    int size = 4;
    for (byte[] mutation : mutations) {
      size += 4 + mutation.length;
    }
    ByteBuffer out = ByteBuffer.allocate(size).putInt(mutations.size());
    mutations.forEach(mutation -> out.putInt(mutation.length).put(mutation));
    return out.array();
  }

  public List<byte[]> decoded() {
    return decode(mutations);
  }

  private static List<byte[]> decode(byte[] encoded) {
    ByteBuf in = Unpooled.wrappedBuffer(encoded);
    int count = in.readInt();
    if (count < 1 || count > in.readableBytes() / 4) {
      throw new IllegalArgumentException(count + " mutations in " + encoded.length + " bytes");
    }
    return Wire.readList(in, count, Wire::readBytes32);
  }

  private static byte[] key(UUID id) {
    return ByteBuffer.allocate(16)
        .putLong(id.getMostSignificantBits())
        .putLong(id.getLeastSignificantBits())
        .array();
  }

  private static UUID uuid(ByteBuffer in) {
    return new UUID(in.getLong(), in.getLong());
  }
}
