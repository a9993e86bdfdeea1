package io.quorate.environment.encrypted;

import static io.quorate.environment.encrypted.PageWriter.PAGE_BYTES;
import static io.quorate.environment.encrypted.PageWriter.STORED_PAGE_BYTES;

import io.quorate.environment.FileSystem.StoredFile;
import java.io.IOException;
import java.nio.ByteBuffer;

/** Reads a file of {@link PageWriter}. Safe for concurrent use. */
final class PageReader extends ReadOnlyFile {
  /** This many pages fit into one read from the page cache, which has at most 64 KiB. */
  private static final int PAGES_AT_ONCE = 15;

  private static final ThreadLocal<Buffers> BUFFERS = ThreadLocal.withInitial(Buffers::new);

  private static final class Buffers {
    final byte[] stored = new byte[PAGES_AT_ONCE * STORED_PAGE_BYTES];
    final byte[] page = new byte[PAGE_BYTES];
  }

  private final AesKey key;
  private final long storedBytes;
  private final long sizeBytes;

  PageReader(StoredFile stored, AesKey key) throws IOException {
    super(stored);
    this.key = key;
    this.storedBytes = Math.max(0, stored.size() - FileHeader.BYTES);
    long inLastPage = storedBytes % STORED_PAGE_BYTES - AesKey.TAG_BYTES;
    // A file without a last page was truncated. It ends with one damaged byte.
    this.sizeBytes =
        storedBytes / STORED_PAGE_BYTES * PAGE_BYTES + (inLastPage < 0 ? 1 : inLastPage);
  }

  private PageReader(StoredFile stored, PageReader other) {
    super(stored);
    this.key = other.key;
    this.storedBytes = other.storedBytes;
    this.sizeBytes = other.sizeBytes;
  }

  @Override
  public StoredFile forScans() {
    return new PageReader(stored.forScans(), this);
  }

  @Override
  public long size() {
    return sizeBytes;
  }

  @Override
  public int read(ByteBuffer target, long position) throws IOException {
    if (position >= sizeBytes) {
      return -1;
    }
    Buffers buffers = BUFFERS.get();
    long end = Math.min(sizeBytes, position + target.remaining());
    for (long from = position; from < end; ) {
      long to = Math.min(end, (from / PAGE_BYTES + PAGES_AT_ONCE) * PAGE_BYTES);
      int count = readStored(buffers.stored, storedLength(from, to), storedPosition(from));
      decrypt(buffers, count, from, to, target);
      from = to;
    }
    return (int) (end - position);
  }

  @Override
  public boolean readCached(byte[] target, int length, long position) {
    long end = position + length;
    if (end > sizeBytes) {
      return false;
    }
    Buffers buffers = BUFFERS.get();
    int count = storedLength(position, end);
    if (count > buffers.stored.length
        || !stored.readCached(buffers.stored, count, storedPosition(position))) {
      return false;
    }
    decrypt(buffers, count, position, end, ByteBuffer.wrap(target));
    return true;
  }

  /** Returns the place of the page that has a byte. */
  private static long storedPosition(long position) {
    return FileHeader.BYTES + position / PAGE_BYTES * STORED_PAGE_BYTES;
  }

  /** Returns the length of the pages that have a range of bytes. */
  private int storedLength(long from, long to) {
    long end = Math.min(storedBytes, Math.ceilDiv(to, PAGE_BYTES) * STORED_PAGE_BYTES);
    return (int) (end - from / PAGE_BYTES * STORED_PAGE_BYTES);
  }

  /** Puts a range of bytes into a buffer, from the {@code count} stored bytes of their pages. */
  private void decrypt(Buffers buffers, int count, long from, long to, ByteBuffer target) {
    int offset = 0;
    for (long at = from; at < to; offset += STORED_PAGE_BYTES) {
      int inPage = (int) (at % PAGE_BYTES);
      int length = (int) Math.min(PAGE_BYTES - inPage, to - at);
      byte[] nonce = PageWriter.nonce(at / PAGE_BYTES);
      int storedLength = Math.min(STORED_PAGE_BYTES, count - offset);
      if (key.decrypt(nonce, buffers.stored, offset, storedLength, buffers.page)) {
        target.put(buffers.page, inPage, length);
      } else {
        fill(target, length, FILLER);
      }
      at += length;
    }
  }
}
