package io.quorate.sstable.file;

import io.quorate.environment.CorruptFileException;
import io.quorate.sstable.block.PackedEntries;
import io.quorate.sstable.row.ByteWriter;
import io.quorate.sstable.row.EntryCursor;
import io.quorate.sstable.row.MalformedException;
import io.quorate.sstable.row.Partitioner;
import io.quorate.sstable.row.RangeTombstones;
import io.quorate.sstable.row.StoredRanges;
import java.io.IOException;
import java.util.Arrays;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/**
 * A cursor that reads an SSTable forward, for compaction. It reads many blocks at once and does not
 * make them searchable. Not thread-safe.
 */
final class SSTableScan extends EntryCursor {
  private final IndexCursor index;
  private final BlockStretch blocks;
  private final long newestMicros;
  private final @Nullable LostTokens lost;
  private final PackedEntries packed;

  private final Partitioner partitioner;

  /** The damaged blocks that were reported. The second cursor may meet the same ones. */
  private BitSet passedOver = new BitSet(0);

  /** The second cursor, which reads range tombstones; null until it is needed. */
  private @Nullable SSTableScan ofRanges;

  private int block = -1;

  /** True if the cursor is at an entry of the block. */
  private boolean standing;

  /**
   * @param newestMicros the greatest timestamp in the SSTable
   * @param lost collects the tokens of damaged blocks, which are skipped; null when damage is a
   *     failure
   */
  SSTableScan(
      IndexCursor index,
      BlockStretch blocks,
      Partitioner partitioner,
      long newestMicros,
      @Nullable LostTokens lost) {
    this.index = index;
    this.partitioner = partitioner;
    this.blocks = blocks;
    this.packed = new PackedEntries(partitioner);
    this.newestMicros = newestMicros;
    this.lost = lost;
  }

  @Override
  public long newestMicros() {
    return newestMicros;
  }

  @Override
  public RangeTombstones rangeTombstones(byte[] key) {
    if (ofRanges == null) {
      ofRanges =
          new SSTableScan(index.another(), blocks.another(), partitioner, newestMicros, lost);
      ofRanges.passedOver = passedOver;
    }
    return new StoredRanges(key, ofRanges);
  }

  @Override
  public boolean next() throws IOException {
    return nextInBlock() || nextBlock();
  }

  private boolean nextBlock() throws IOException {
    while (block + 1 < index.blockCount()) {
      open(block + 1);
      if (nextInBlock()) {
        return true;
      }
    }
    standing = false;
    return false;
  }

  /** Opens a block. A damaged block that is skipped has no entries. */
  private void open(int wanted) throws IOException {
    block = wanted;
    standing = false;
    index.moveTo(wanted);
    try {
      ByteWriter content = blocks.content(index.position(), index.storedLength());
      packed.over(content.bytes(), content.length());
      valueBytes = content.bytes();
    } catch (CorruptFileException e) {
      passOverOrFail(e);
    }
  }

  private void passOverOrFail(CorruptFileException damage) throws IOException {
    if (lost == null) {
      throw damage;
    }
    if (!passedOver.get(block)) {
      passedOver.set(block);
      lost.add(block == 0 ? Long.MIN_VALUE : tokenAfter(block - 1), tokenAfter(block));
    }
    packed.end();
  }

  /** Returns the token of a block's divider. The block has no greater token, the next no less. */
  private long tokenAfter(int wanted) throws IOException {
    index.moveTo(wanted);
    byte[] divider = index.divider();
    return IndexPage.prefix(divider, 0, divider.length);
  }

  private boolean nextInBlock() throws IOException {
    try {
      standing = packed.next();
    } catch (MalformedException | IndexOutOfBoundsException e) {
      passOverOrFail(
          new CorruptFileException(
              blocks.path(), "block " + block + " is malformed: " + e.getMessage()));
      standing = false;
    }
    keyBytes = packed.key;
    keyLength = packed.keyLength;
    hasPartitionersToken = packed.hasPartitionersToken;
    valueOffset = packed.valueOffset;
    valueLength = packed.valueLength;
    return standing;
  }

  @Override
  public boolean seekAtOrAfter(byte[] key, int length) throws IOException {
    int wanted = index.seek(key, length);
    if (wanted == index.blockCount()) {
      block = wanted;
      standing = false;
      packed.end();
      return false;
    }
    boolean ahead = standing && block == wanted && compare(key, length) <= 0;
    if (!ahead) {
      open(wanted);
      if (!next()) {
        return false;
      }
    }
    while (compare(key, length) < 0) {
      if (!next()) {
        return false;
      }
    }
    return true;
  }

  /** Compares the key of the current entry with another key. */
  private int compare(byte[] key, int length) {
    return Arrays.compareUnsigned(keyBytes, 0, keyLength, key, 0, length);
  }

  @Override
  public boolean seekBefore(byte[] key, int length) {
    throw new UnsupportedOperationException("a scan goes forward");
  }

  @Override
  public boolean previous() {
    throw new UnsupportedOperationException("a scan goes forward");
  }
}
