package io.quorate.sstable.block;

import io.quorate.environment.CorruptFileException;
import io.quorate.environment.Crc32c;
import io.quorate.environment.FileSystem.StoredFile;
import io.quorate.sstable.row.ByteReader;
import io.quorate.sstable.row.ByteWriter;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The form in which all blocks of an SSTable are stored.
 *
 * <pre>
 * StoredBlock := content | contentLength u32 | compression u8 | crc32c u32
 *   compression: 0 none, 1 LZ4, 2 Zstandard, 3 strong ({@link StrongCompressor})
 * </pre>
 *
 * <p>The content is compressed when that saves at least an eighth. {@code contentLength} is the
 * length of the bytes that LZ4 or Zstandard got. The checksum covers everything before it.
 */
public final class StoredBlock {
  public static final int TRAILER_BYTES = 9;

  static final int STRONG = 3;

  /** Greater than the content of every block that is written. */
  private static final int MAX_CONTENT_BYTES = 1 << 30;

  /** A smaller block is read without asking for the size of the file, which is a system call. */
  private static final int MAX_UNCHECKED_BYTES = 1 << 20;

  private StoredBlock() {}

  /** Appends a block to {@code out} and returns its stored length. */
  public static int append(
      ByteWriter out, byte[] content, int contentLength, BlockCompression wanted) {
    int start = out.length();
    BlockCompression used = wanted;
    if (wanted != BlockCompression.NONE
        && !isWorthwhile(wanted.compress(content, contentLength, out), contentLength)) {
      out.setLength(start);
      used = BlockCompression.NONE;
    }
    if (used == BlockCompression.NONE) {
      out.put(content, 0, contentLength);
    }
    end(out, start, contentLength, used.code());
    return out.length() - start;
  }

  static boolean isWorthwhile(int compressedLength, int contentLength) {
    return compressedLength < contentLength - contentLength / 8;
  }

  /** Appends the trailer of the block that begins at {@code start}. */
  static void end(ByteWriter out, int start, int contentLength, int code) {
    out.putInt(contentLength);
    out.putByte(code);
    out.putInt(Crc32c.of(out.bytes(), start, out.length() - start));
  }

  /**
   * Verifies a stored block and replaces the content of {@code out} by that of the block.
   *
   * @param dictionary that of the file; null if it has none
   * @param waits whether a dictionary that is not cached is read. If not, {@link BlockNotResident}
   *     is thrown
   */
  public static void content(
      Path file,
      long position,
      byte[] stored,
      int offset,
      int length,
      @Nullable StoredDictionary dictionary,
      boolean waits,
      ByteWriter out)
      throws IOException {
    BlockCompression compression = verify(file, position, stored, offset, length);
    int contentLength = contentLength(stored, offset, length);
    int compressedLength = length - TRAILER_BYTES;
    boolean isRight;
    if (code(stored, offset, length) == STRONG) {
      isRight =
          StrongDecompressor.OF_THREAD
              .get()
              .decompress(stored, offset, compressedLength, contentLength, dictionary, waits, out);
    } else {
      out.clear();
      out.reserve(contentLength);
      out.setLength(contentLength);
      isRight =
          compression.decompress(stored, offset, compressedLength, out.bytes(), contentLength)
              == contentLength;
    }
    if (!isRight) {
      throw new CorruptFileException(file, "block at " + position + " does not decompress");
    }
  }

  private static int code(byte[] stored, int offset, int length) {
    return stored[offset + length - Integer.BYTES - 1];
  }

  /** Returns the length of the content before compression, which is not verified yet. */
  static int contentLength(byte[] stored, int offset, int length) {
    return ByteReader.intAt(stored, offset + length - TRAILER_BYTES);
  }

  /** Verifies the checksum and the trailer of a stored block, and returns its compression. */
  public static BlockCompression verify(
      Path file, long position, byte[] stored, int offset, int length) throws IOException {
    if (length < TRAILER_BYTES) {
      throw new CorruptFileException(file, "block of " + length + " bytes at " + position);
    }
    if (Crc32c.of(stored, offset, length - Integer.BYTES)
        != ByteReader.intAt(stored, offset + length - Integer.BYTES)) {
      throw new CorruptFileException(file, "checksum of the block at " + position + " is wrong");
    }
    int contentLength = contentLength(stored, offset, length);
    int code = code(stored, offset, length);
    BlockCompression compression =
        code == STRONG ? BlockCompression.ZSTD : BlockCompression.ofCode(code);
    boolean plausible =
        compression == BlockCompression.NONE
            ? contentLength == length - TRAILER_BYTES
            : contentLength > 0 && contentLength <= MAX_CONTENT_BYTES;
    if (compression == null
        || !plausible
        || !compression.canExpand(length - TRAILER_BYTES, contentLength)) {
      throw new CorruptFileException(file, "block at " + position + " has a wrong trailer");
    }
    return compression;
  }

  /** Refuses the place of a block before memory is allocated for it. */
  public static void checkExtent(Path path, StoredFile file, long position, int length)
      throws IOException {
    if (position < 0
        || length < 0
        || position + length < 0
        || (length > MAX_UNCHECKED_BYTES && length > file.size() - position)) {
      throw new CorruptFileException(path, "the file ends within the block at " + position);
    }
  }

  /** Reads a block that is not a data block from the file, and verifies it. */
  public static byte[] read(Path path, StoredFile file, long position, int length)
      throws IOException {
    checkExtent(path, file, position, length);
    byte[] stored = new byte[length];
    try {
      file.readFully(ByteBuffer.wrap(stored), position);
    } catch (EOFException e) {
      throw new CorruptFileException(path, "the file ends within the block at " + position);
    }
    ByteWriter content = new ByteWriter(0);
    content(path, position, stored, 0, length, null, true, content);
    return content.toBytes();
  }
}
