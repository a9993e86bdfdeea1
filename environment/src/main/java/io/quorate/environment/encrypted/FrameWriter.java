package io.quorate.environment.encrypted;

import static io.quorate.environment.FileSystem.BLOCK_BYTES;

import io.quorate.environment.FileSystem.StoredFile;
import io.quorate.environment.Invariant;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * Appends to a log. The new bytes of each write become one frame, or several if they are many.
 *
 * <pre>
 * File  := header | frame* | in a log of fixed size: 4 zeros, then any bytes
 * frame := marker u32 | nonce | 1 to 16384 bytes, encrypted | tag, 16 bytes
 * nonce := number of the frame u32 | position of its bytes in the log u48 | their length u16
 * </pre>
 *
 * <p>A page of fixed size would have to be encrypted again when it grows, and a torn write would
 * then destroy its synced bytes. A frame is never changed. Its number is not used again, not even
 * if the write has failed and the position is.
 *
 * <p>A log of fixed size is written in whole blocks, for direct I/O. Its last block is written
 * again with the next frame, and has the same bytes as before up to that frame.
 *
 * <p>Not thread-safe.
 */
final class FrameWriter extends ReadOnlyFile {
  static final int HEAD_BYTES = Integer.BYTES + AesKey.NONCE_BYTES;
  static final int OVERHEAD_BYTES = HEAD_BYTES + AesKey.TAG_BYTES;
  static final int MAX_LENGTH = 16 << 10;

  /** The size of a buffer that takes the largest write of the commit log at once. */
  static final int BUFFER_BYTES = 272 << 10;

  private final FileHeader header;

  /** The stored bytes from {@link #bufferStart} on. */
  private final ByteBuffer buffer;

  private long bufferStart = FileHeader.BYTES;
  private int frameCount;
  private long sizeBytes;

  /** True if a failed write has dropped the last block, which the next write would need. */
  private boolean hasLostBlock;

  /**
   * @param buffer has {@link #BUFFER_BYTES}, and the alignment that the file needs
   */
  FrameWriter(StoredFile stored, FileHeader header, ByteBuffer buffer) {
    super(stored);
    this.header = header;
    this.buffer = buffer;
  }

  /**
   * Returns the space that is reserved for a log of fixed size. It is enough for frames of 256
   * bytes. With smaller ones the file grows.
   */
  static long reservedBytes(long fixedBytes) {
    return FileHeader.BYTES + fixedBytes + fixedBytes / 8;
  }

  @Override
  public void writeLogBlocks(ByteBuffer blocks, long position, int usedBytes) throws IOException {
    int written = Math.toIntExact(sizeBytes - position);
    write(blocks.slice(blocks.position() + written, usedBytes - written), sizeBytes);
    blocks.position(blocks.limit());
  }

  /** Appends bytes. After a failure, the next write begins where this one has begun. */
  @Override
  public void write(ByteBuffer source, long position) throws IOException {
    Invariant.check(position == sizeBytes, "a log is only appended to", position, sizeBytes);
    Invariant.check(!hasLostBlock, "a log of fixed size ends with its first failed write");
    long startBefore = bufferStart;
    long at = position;
    try {
      while (source.hasRemaining()) {
        int length = Math.min(source.remaining(), MAX_LENGTH);
        if (buffer.remaining() < OVERHEAD_BYTES + length + Integer.BYTES) {
          writeBuffer();
        }
        putFrame(source.slice(source.position(), length), at);
        source.position(source.position() + length);
        at += length;
      }
      writeBuffer();
    } catch (IOException e) {
      hasLostBlock = header.fixedBytes() > 0;
      bufferStart = startBefore;
      buffer.clear();
      throw e;
    }
    sizeBytes = at;
  }

  private void putFrame(ByteBuffer bytes, long position) {
    frameCount = Math.incrementExact(frameCount);
    ByteBuffer nonce = ByteBuffer.allocate(AesKey.NONCE_BYTES);
    nonce.putInt(frameCount).putLong(position << Character.SIZE | bytes.remaining());
    buffer.putInt(header.marker()).put(nonce.array());
    header.key().encrypt(nonce.array(), bytes, buffer);
  }

  private void writeBuffer() throws IOException {
    int used = buffer.position();
    int complete = used;
    if (header.fixedBytes() > 0) {
      complete = used & -BLOCK_BYTES;
      int padded = (used + Integer.BYTES + BLOCK_BYTES - 1) & -BLOCK_BYTES;
      fill(buffer, padded - used, (byte) 0);
    }
    stored.write(buffer.flip(), bufferStart);
    buffer.clear().put(0, buffer, complete, used - complete).position(used - complete);
    bufferStart += complete;
  }

  /** Removes the rest of a failed write. */
  @Override
  public void truncate(long size) throws IOException {
    Invariant.check(size == sizeBytes && header.fixedBytes() == 0, "written frames stay");
    stored.truncate(bufferStart);
  }

  @Override
  public void preallocate(long size) throws IOException {
    stored.preallocate(reservedBytes(size));
  }

  @Override
  public int read(ByteBuffer target, long position) throws IOException {
    return new FrameReader(stored, header).read(target, position);
  }

  @Override
  public long size() {
    return sizeBytes;
  }
}
