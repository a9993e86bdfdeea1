package io.quorate.sstable.file;

import io.quorate.environment.CorruptFileException;
import io.quorate.environment.FileSystem.StoredFile;
import io.quorate.sstable.block.BlockCursor;
import io.quorate.sstable.block.BlockUnpacker;
import io.quorate.sstable.block.CompressionDictionary;
import io.quorate.sstable.block.DictionaryCache;
import io.quorate.sstable.block.StoredBlock;
import io.quorate.sstable.block.StoredDictionary;
import io.quorate.sstable.row.ByteReader;
import io.quorate.sstable.row.ByteWriter;
import io.quorate.sstable.row.MalformedException;
import io.quorate.sstable.row.Partitioner;
import io.quorate.sstable.row.RowKeys;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.function.IntConsumer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Finds data blocks without an index. Blocks follow each other without gaps, and each ends with a
 * checksum of all its bytes. So a block ends where the checksum of the bytes since its start is
 * found. Blocks after a damaged block cannot be found. Blocks of other kinds are skipped. Used
 * once, by one thread.
 */
final class BlockSearch {
  /** Greater than every block that is written: a block ends with the entry that fills it. */
  private static final int MAX_BLOCK_BYTES = 64 << 20;

  private static final int READ_BYTES = 256 << 10;

  /** The only byte of the block that follows the last data block. */
  private static final int END_OF_DATA = 3;

  private final Path path;
  private final StoredFile file;
  private final long end;
  private final Partitioner partitioner;
  private final @Nullable StoredDictionary dictionary;
  private final IntConsumer bytesRead;

  private final BlockCursor cursor = new BlockCursor();
  private byte[] lastKey = RowKeys.LOWEST;

  private boolean complete;

  /** The content of the last found block. */
  private final ByteWriter found = new ByteWriter(8 << 10);

  /** True if the last found block is a data block. */
  private boolean isData;

  /** Bytes read from the file, from the start of the current block on. */
  private byte[] bytes = new byte[READ_BYTES];

  private int length;
  private long position;

  /**
   * @param start the position of a block
   */
  BlockSearch(
      Path path,
      StoredFile file,
      long start,
      Partitioner partitioner,
      @Nullable StoredDictionary dictionary,
      IntConsumer bytesRead)
      throws IOException {
    this.path = path;
    this.file = file;
    this.position = start;
    this.end = file.size();
    this.partitioner = partitioner;
    this.dictionary = dictionary;
    this.bytesRead = bytesRead;
  }

  /** Returns the content of the block that tells a search that it has found all data blocks. */
  static ByteWriter endOfData() {
    ByteWriter content = new ByteWriter(1);
    content.putByte(END_OF_DATA);
    return content;
  }

  /** Returns the dictionary in the first block of the file; null if that is something else. */
  @Nullable StoredDictionary firstDictionary(DictionaryCache cache) throws IOException {
    int storedLength = blockLength();
    CompressionDictionary first =
        storedLength == 0 ? null : StoredDictionary.in(found.toBytes(), 0);
    return first == null
        ? null
        : new StoredDictionary(
            path, file, cache, StoredDictionary.section(first, storedLength, 0).toBytes());
  }

  /** Finds the next data block. Returns null after the last one, and at a damaged block. */
  @Nullable Extent next() throws IOException {
    for (int block = blockLength(); block > 0 && !complete; block = blockLength()) {
      Extent place = new Extent(position, block);
      skip(block);
      if (isData) {
        return place;
      }
    }
    return null;
  }

  /** Returns a divider for the block that was found last. */
  byte[] divider() {
    return RowKeys.after(lastKey, 0, lastKey.length);
  }

  /** Returns whether the search has reached the end of the data. */
  boolean isComplete() {
    return complete;
  }

  /** Length of the block that begins here; 0 when there is none. */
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

  /** Returns whether the bytes are the next block, and notes its kind. */
  private boolean isBlock(int blockBytes) {
    try {
      StoredBlock.content(path, position, bytes, 0, blockBytes, dictionary, true, found);
    } catch (IOException e) {
      return false; // the checksum was right by chance
    }
    byte[] content = found.toBytes();
    if (content.length == 0) {
      return false;
    }
    complete = content[0] == END_OF_DATA;
    isData = BlockUnpacker.isPacked(content);
    if (!isData) {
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

  private void skip(int blockBytes) {
    position += blockBytes;
    length -= blockBytes;
    System.arraycopy(bytes, blockBytes, bytes, 0, length);
  }
}
