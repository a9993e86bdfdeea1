package io.quorate.sstable.file;

import io.quorate.environment.CorruptFileException;
import io.quorate.environment.FileSystem.StoredFile;
import io.quorate.sstable.block.StoredBlock;
import io.quorate.sstable.block.StoredDictionary;
import io.quorate.sstable.row.ByteWriter;
import io.quorate.sstable.row.RowKeys;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads the stored blocks of an SSTable, many at a time. They are kept until another block is
 * needed. The read-ahead doubles while the reads are sequential, because a slice or the stage of a
 * merge may need only a few blocks of each file. Not thread-safe.
 */
final class BlockStretch {
  private static final int FIRST_READ_BYTES = 8 << 10;
  private static final int READ_BYTES = 256 << 10;

  private final Path path;
  private final StoredFile file;
  private final @Nullable StoredDictionary dictionary;
  private final IntConsumer bytesRead;
  private byte[] stored = RowKeys.LOWEST;
  private long storedPosition;
  private int storedLength;

  /** Content of the current block. */
  private final ByteWriter content = new ByteWriter(8 << 10);

  /**
   * @param bytesRead told the size of each read
   */
  BlockStretch(
      Path path, StoredFile file, @Nullable StoredDictionary dictionary, IntConsumer bytesRead) {
    this.path = path;
    this.file = file.forScans();
    this.dictionary = dictionary;
    this.bytesRead = bytesRead;
  }

  /** Returns a second reader of the same file. */
  BlockStretch another() {
    return new BlockStretch(path, file, dictionary, bytesRead);
  }

  Path path() {
    return path;
  }

  /** The verified content of a block. The caller may change it; it is valid until the next call. */
  ByteWriter content(long position, int length) throws IOException {
    int offset = load(position, length);
    StoredBlock.content(path, position, stored, offset, length, dictionary, true, content);
    return content;
  }

  /** Verifies a block, and appends it to another SSTable without decompressing it. */
  Extent copy(long position, int length, BlockOutput out) throws IOException {
    int offset = load(position, length);
    StoredBlock.verify(path, position, stored, offset, length);
    return out.appendStored(stored, offset, length);
  }

  /** Brings a block into {@link #stored}, and returns its offset there. */
  private int load(long position, int length) throws IOException {
    StoredBlock.checkExtent(path, file, position, length);
    if (position < storedPosition || position + length > storedPosition + storedLength) {
      readAhead(position, length);
    }
    return (int) (position - storedPosition);
  }

  private void readAhead(long position, int least) throws IOException {
    boolean isSequential = Math.abs(position - storedPosition) <= 2L * storedLength;
    int most = Math.clamp(isSequential ? 2L * storedLength : 0, FIRST_READ_BYTES, READ_BYTES);
    int wanted = Math.max(least, Math.clamp(file.size() - position, 0, most));
    try {
      read(position, wanted);
    } catch (IOException e) {
      // The unreadable part may be after the block.
      read(position, least);
    }
  }

  private void read(long position, int length) throws IOException {
    // The last read has usually ended within this block.
    int kept =
        position < storedPosition
            ? 0
            : Math.clamp(storedPosition + storedLength - position, 0, length);
    byte[] into = stored.length < length ? new byte[length] : stored;
    System.arraycopy(stored, storedLength - kept, into, 0, kept);
    stored = into;
    storedLength = 0;
    try {
      file.readFully(ByteBuffer.wrap(stored, kept, length - kept), position + kept);
    } catch (EOFException e) {
      throw new CorruptFileException(path, "the file ends within its data");
    }
    storedPosition = position;
    storedLength = length;
    bytesRead.accept(length - kept);
  }
}
