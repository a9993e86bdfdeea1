package io.quorate.sstable.block;

import io.quorate.sstable.row.ByteWriter;

/** Makes a {@link StoredBlock} of some content. */
public interface BlockCompressor {
  /** Appends the stored block to {@code out}. It is compressed only if that is worthwhile. */
  void store(ByteWriter content, ByteWriter out);
}
