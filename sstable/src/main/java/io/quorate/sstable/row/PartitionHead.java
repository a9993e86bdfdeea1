package io.quorate.sstable.row;

/**
 * The first entry of a partition that has deletions of more than one row.
 *
 * <pre>
 * Head := timestampMicros i64 (the least value: no deletion) | Date | hasRanges u8
 * </pre>
 *
 * @param deletion deletion of the whole partition
 * @param hasRanges whether the partition has {@link RangeTombstones}
 */
public record PartitionHead(Deletion deletion, boolean hasRanges) {
  /** No deletions. */
  public static final PartitionHead NONE = new PartitionHead(Deletion.NONE, false);

  public static PartitionHead read(byte[] bytes, int offset, int length) {
    ByteReader in = new ByteReader();
    in.over(bytes, offset, length);
    return new PartitionHead(Deletion.read(in), in.readByte() != 0);
  }

  public byte[] toBytes() {
    ByteWriter out = new ByteWriter(16);
    deletion.write(out);
    out.putByte(hasRanges ? 1 : 0);
    return out.toBytes();
  }
}
