package io.quorate.sstable.file;

import io.quorate.sstable.block.BlockCompression;
import io.quorate.sstable.row.ByteReader;
import io.quorate.sstable.row.ByteWriter;
import io.quorate.sstable.row.MalformedException;

/**
 * The settings of a table that decide how its SSTables are written.
 *
 * @param blockBytes target size of a data block before compression
 * @param filterChance share of the partitions missing in an SSTable that its filter lets through, 0
 *     to 1
 */
public record SSTableSettings(BlockCompression compression, int blockBytes, double filterChance) {

  void write(ByteWriter out) {
    out.putByte(compression.code());
    out.putInt(blockBytes);
    out.putLong(Double.doubleToLongBits(filterChance));
  }

  static SSTableSettings read(ByteReader in) {
    BlockCompression compression = BlockCompression.ofCode(in.readByte());
    if (compression == null) {
      throw new MalformedException("its compression is unknown");
    }
    return new SSTableSettings(compression, in.readInt(), Double.longBitsToDouble(in.readLong()));
  }
}
