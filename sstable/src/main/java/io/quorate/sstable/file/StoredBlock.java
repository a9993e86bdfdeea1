package io.quorate.sstable.file;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;

import io.quorate.environment.CorruptFileException;
import io.quorate.environment.FileSystem.StoredFile;
import io.quorate.sstable.row.ByteReader;
import io.quorate.sstable.row.ByteWriter;
import java.io.EOFException;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.zip.CRC32C;

/**
 * The form in which all blocks of an SSTable are stored.
 *
 * <pre>
 * StoredBlock := content | contentLength u32 | compression u8 (0 none, 1 LZ4, 2 zstd) | crc32c u32
 * </pre>
 *
 * <p>The content is compressed when that saves at least an eighth. {@code contentLength} is the
 * length before compression. The checksum covers everything before it.
 */
final class StoredBlock {
  static final int TRAILER_BYTES = 9;

  /** Greater than the content of every block that is written. */
  private static final int MAX_CONTENT_BYTES = 1 << 30;

  private static final int PIECE_BYTES = 256 << 10;

  private StoredBlock() {}

  /** Appends a block to {@code out} and returns its stored length. */
  static int append(ByteWriter out, byte[] content, int contentLength, BlockCompression wanted) {
    int start = out.length();
    BlockCompression used = wanted;
    if (wanted != BlockCompression.NONE
        && wanted.compress(content, contentLength, out) >= contentLength - contentLength / 8) {
      out.setLength(start);
      used = BlockCompression.NONE;
    }
    if (used == BlockCompression.NONE) {
      out.put(content, 0, contentLength);
    }
    CRC32C crc = new CRC32C();
    crc.update(out.bytes(), start, out.length() - start);
    appendTrailer(out, contentLength, used, crc);
    return out.length() - start;
  }

  /**
   * Appends the end of a block.
   *
   * @param crc the checksum of the content as stored
   */
  static void appendTrailer(ByteWriter out, int contentLength, BlockCompression used, CRC32C crc) {
    int start = out.length();
    out.putInt(contentLength);
    out.putByte(used.code());
    crc.update(out.bytes(), start, out.length() - start);
    out.putInt((int) crc.getValue());
  }

  /** Verifies a stored block and returns its content. */
  static byte[] content(Path file, long position, byte[] stored, int offset, int length)
      throws IOException {
    BlockCompression compression = verify(file, position, stored, offset, length);
    byte[] content = new byte[contentLength(stored, offset, length)];
    decompress(compression, file, position, stored, offset, length, content, content.length);
    return content;
  }

  /** Verifies a stored block and replaces the content of {@code out} by that of the block. */
  static void content(
      Path file, long position, byte[] stored, int offset, int length, ByteWriter out)
      throws IOException {
    BlockCompression compression = verify(file, position, stored, offset, length);
    int contentLength = contentLength(stored, offset, length);
    out.clear();
    out.reserve(contentLength);
    decompress(compression, file, position, stored, offset, length, out.bytes(), contentLength);
    out.setLength(contentLength);
  }

  /** Returns the length of the content before compression, which is not verified yet. */
  static int contentLength(byte[] stored, int offset, int length) {
    return ByteReader.intAt(stored, offset + length - TRAILER_BYTES);
  }

  private static void decompress(
      BlockCompression compression,
      Path file,
      long position,
      byte[] stored,
      int offset,
      int length,
      byte[] content,
      int contentLength)
      throws IOException {
    int got =
        compression.decompress(stored, offset, length - TRAILER_BYTES, content, contentLength);
    if (got != contentLength) {
      throw new CorruptFileException(file, "block at " + position + " does not decompress");
    }
  }

  private static BlockCompression verify(
      Path file, long position, byte[] stored, int offset, int length) throws IOException {
    if (length < TRAILER_BYTES) {
      throw new CorruptFileException(file, "block of " + length + " bytes at " + position);
    }
    CRC32C crc = new CRC32C();
    crc.update(stored, offset, length - TRAILER_BYTES);
    return verifyTrailer(file, position, length, stored, offset + length - TRAILER_BYTES, crc);
  }

  /**
   * Verifies a block by its trailer.
   *
   * @param length of the stored block
   * @param crc the checksum of the content as stored
   */
  private static BlockCompression verifyTrailer(
      Path file, long position, int length, byte[] bytes, int trailer, CRC32C crc)
      throws CorruptFileException {
    crc.update(bytes, trailer, TRAILER_BYTES - 4);
    if ((int) crc.getValue() != ByteReader.intAt(bytes, trailer + TRAILER_BYTES - 4)) {
      throw new CorruptFileException(file, "checksum of the block at " + position + " is wrong");
    }
    int contentLength = ByteReader.intAt(bytes, trailer);
    BlockCompression compression = BlockCompression.ofCode(bytes[trailer + 4]);
    boolean plausible =
        compression == BlockCompression.NONE
            ? contentLength == length - TRAILER_BYTES
            : contentLength > 0 && contentLength <= MAX_CONTENT_BYTES;
    if (compression == null || !plausible) {
      throw new CorruptFileException(file, "block at " + position + " has a wrong trailer");
    }
    return compression;
  }

  /** Reads a block from the file and verifies it. */
  static byte[] read(Path path, StoredFile file, long position, int length) throws IOException {
    byte[] stored = new byte[length];
    readFully(path, file, position, ByteBuffer.wrap(stored), position);
    return content(path, position, stored, 0, length);
  }

  private static void readFully(
      Path path, StoredFile file, long block, ByteBuffer target, long position) throws IOException {
    try {
      file.readFully(target, position);
    } catch (EOFException e) {
      throw new CorruptFileException(path, "the file ends within the block at " + block);
    }
  }

  /**
   * Reads an uncompressed block into memory outside the heap, and verifies it. The heap holds only
   * a piece of it at a time.
   *
   * @param content has the length of the content
   */
  static void read(Path path, StoredFile file, long position, MemorySegment content)
      throws IOException {
    int contentLength = (int) content.byteSize();
    byte[] piece = new byte[Math.clamp(contentLength, TRAILER_BYTES, PIECE_BYTES)];
    CRC32C crc = new CRC32C();
    for (int at = 0; at < contentLength; at += piece.length) {
      int count = Math.min(piece.length, contentLength - at);
      readFully(path, file, position, ByteBuffer.wrap(piece, 0, count), position + at);
      crc.update(piece, 0, count);
      MemorySegment.copy(piece, 0, content, JAVA_BYTE, at, count);
    }
    ByteBuffer trailer = ByteBuffer.wrap(piece, 0, TRAILER_BYTES);
    readFully(path, file, position, trailer, position + contentLength);
    int length = contentLength + TRAILER_BYTES;
    if (verifyTrailer(path, position, length, piece, 0, crc) != BlockCompression.NONE) {
      throw new CorruptFileException(path, "the block at " + position + " is compressed");
    }
  }
}
