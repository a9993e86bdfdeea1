package io.quorate.sstable.file;

import io.quorate.environment.CorruptFileException;
import io.quorate.environment.FileSystem.StoredFile;
import io.quorate.sstable.row.ByteReader;
import io.quorate.sstable.row.ByteWriter;
import io.quorate.sstable.row.MalformedException;
import io.quorate.sstable.row.Partitioner;
import io.quorate.sstable.row.RowKeys;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.function.BooleanSupplier;
import java.util.function.IntConsumer;
import java.util.zip.CRC32C;

/**
 * Finds the data blocks of an SSTable whose index is lost. The blocks follow each other from the
 * start of the file, and each ends with a checksum of all its bytes. So a block ends where the
 * checksum of the bytes since its start is found. Blocks after a damaged block cannot be found.
 * Blocks with postings are skipped. Used once, by one thread.
 */
final class BlockSearch {
  /** Greater than every block that is written: a block ends with the entry that fills it. */
  private static final int MAX_BLOCK_BYTES = 64 << 20;

  private static final int READ_BYTES = 256 << 10;

  private final Path path;
  private final StoredFile file;
  private final long end;
  private final Partitioner partitioner;
  private final IntConsumer bytesRead;
  private final ByteWriter index = new ByteWriter(4 << 10);
  private final BlockCursor cursor = new BlockCursor();
  private byte[] lastKey = RowKeys.LOWEST;
  private int blockCount;
  private boolean complete;

  /** True if the last found block has postings. */
  private boolean isOfPostings;

  /** Bytes read from the file, from the start of the current block on. */
  private byte[] bytes = new byte[READ_BYTES];

  private int length;
  private long position;

  /**
   * @param end end of the data, or of the file when that is unknown
   */
  BlockSearch(
      Path path, StoredFile file, long end, Partitioner partitioner, IntConsumer bytesRead) {
    this.path = path;
    this.file = file;
    this.end = end;
    this.partitioner = partitioner;
    this.bytesRead = bytesRead;
    index.putInt(0);
  }

  /** Continues by at least one block; true at the end of the search. */
  boolean run(BooleanSupplier pause) throws IOException {
    do {
      if (position == end) {
        complete = true;
        return true;
      }
      int block = blockLength();
      if (block == 0 || complete) {
        return true;
      }
      if (!isOfPostings) {
        addToIndex(block);
      }
      skip(block);
    } while (!pause.getAsBoolean());
    return false;
  }

  /** Returns whether all blocks up to the end of the data were found. */
  boolean isComplete() {
    return complete;
  }

  int blockCount() {
    return blockCount;
  }

  SSTableIndex index() throws IOException {
    index.setInt(0, blockCount);
    return SSTableIndex.read(path, index.toBytes(), Arena.ofAuto());
  }

  /** Length of the data block that begins here; 0 when there is none. */
  private int blockLength() throws IOException {
    CRC32C crc = new CRC32C();
    for (int at = 0; at + 4 <= MAX_BLOCK_BYTES; at++) {
      if (at + 4 > length && !readOn()) {
        return 0;
      }
      if (at + 4 >= StoredBlock.TRAILER_BYTES
          && (int) crc.getValue() == ByteReader.intAt(bytes, at)
          && isBlock(at + 4)) {
        return at + 4;
      }
      crc.update(bytes[at]);
    }
    return 0;
  }

  private boolean readOn() throws IOException {
    long from = position + length;
    int wanted = (int) Math.min(READ_BYTES, end - from);
    if (wanted <= 0) {
      return false;
    }
    if (bytes.length < length + wanted) {
      bytes = Arrays.copyOf(bytes, Math.max(2 * bytes.length, length + wanted));
    }
    file.readFully(ByteBuffer.wrap(bytes, length, wanted), from);
    length += wanted;
    bytesRead.accept(wanted);
    return true;
  }

  /**
   * Returns whether the bytes are the next data block. At the filter, which follows the last one,
   * the search is complete.
   */
  private boolean isBlock(int blockBytes) {
    byte[] content;
    try {
      content = StoredBlock.content(path, position, bytes, 0, blockBytes);
    } catch (IOException e) {
      return false; // the checksum was right by chance
    }
    if (content.length < 5) {
      return false;
    }
    if (content[0] > 0) {
      // A filter begins with the number of probes, postings with 0, data with 80 or more.
      complete = true;
      return true;
    }
    isOfPostings = !BlockUnpacker.isPacked(content);
    if (isOfPostings) {
      return true;
    }

    try {
      cursor.reset(BlockUnpacker.unpacked(path, content, content.length, partitioner));
      if (!cursor.next() || compareToLast() <= 0) {
        return false;
      }
      while (cursor.next()) {
        // checks the structure up to the last entry
      }
    } catch (CorruptFileException | IndexOutOfBoundsException | MalformedException e) {
      return false;
    }
    lastKey = Arrays.copyOf(cursor.key, cursor.keyLength);
    return true;
  }

  private int compareToLast() {
    return Arrays.compareUnsigned(cursor.key, 0, cursor.keyLength, lastKey, 0, lastKey.length);
  }

  private void addToIndex(int blockBytes) {
    byte[] divider = RowKeys.after(lastKey, 0, lastKey.length);
    index.putLong(position);
    index.putInt(blockBytes);
    index.putLengthPrefixed(divider, 0, divider.length);
    blockCount++;
  }

  private void skip(int blockBytes) {
    position += blockBytes;
    length -= blockBytes;
    System.arraycopy(bytes, blockBytes, bytes, 0, length);
  }
}
