package io.quorate.environment.encrypted;

import io.quorate.environment.FileSystem.StoredFile;
import io.quorate.environment.Invariant;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * Writes a file once, from its beginning to its end. The first sync completes it.
 *
 * <pre>
 * File      := header | full page* | last page
 * full page := 4096 bytes, encrypted | tag, 16 bytes
 * last page := 0 to 4095 bytes, encrypted | tag, 16 bytes
 * nonce     := 0 u32 | number of the page i64, from 0                    not stored
 * </pre>
 *
 * <p>A reader can compute the place of each page. A page is valid only at that place, because of
 * its nonce, and only in its file, because of the data key. The last page is always short, so a
 * file that was truncated between two pages is noticed.
 *
 * <p>Not thread-safe.
 */
final class PageWriter extends ReadOnlyFile {
  static final int PAGE_BYTES = 4096;
  static final int STORED_PAGE_BYTES = PAGE_BYTES + AesKey.TAG_BYTES;

  private static final int MOST_PAGES_AT_ONCE = 128;

  private final AesKey key;
  private final ByteBuffer page = ByteBuffer.allocate(PAGE_BYTES);
  private ByteBuffer encrypted = ByteBuffer.allocate(STORED_PAGE_BYTES);
  private long pageCount;
  private long storedBytes = FileHeader.BYTES;
  private long sizeBytes;
  private boolean isComplete;
  private boolean hasFailed;

  PageWriter(StoredFile stored, AesKey key) {
    super(stored);
    this.key = key;
  }

  static byte[] nonce(long page) {
    return ByteBuffer.allocate(AesKey.NONCE_BYTES).putLong(Integer.BYTES, page).array();
  }

  @Override
  public void write(ByteBuffer source, long position) throws IOException {
    Invariant.check(position == sizeBytes && !isComplete, "a file is written once, in order");
    int pages = Math.min(source.remaining() / PAGE_BYTES + 1, MOST_PAGES_AT_ONCE);
    if (encrypted.capacity() < pages * STORED_PAGE_BYTES) {
      encrypted = ByteBuffer.allocate(pages * STORED_PAGE_BYTES);
    }
    while (source.hasRemaining()) {
      int count = Math.min(source.remaining(), page.remaining());
      page.put(source.slice(source.position(), count));
      source.position(source.position() + count);
      if (!page.hasRemaining()) {
        encryptPage();
      }
      if (!encrypted.hasRemaining() || !source.hasRemaining()) {
        writePages();
      }
      sizeBytes += count;
    }
  }

  private void encryptPage() {
    key.encrypt(nonce(pageCount++), page.flip(), encrypted);
    page.clear();
  }

  /** Writes the encrypted pages. After a failure they are lost, so the file cannot be completed. */
  private void writePages() throws IOException {
    int count = encrypted.position();
    try {
      Invariant.check(!hasFailed, "a file is given up after a failed write");
      if (count > 0) {
        stored.write(encrypted.flip(), storedBytes);
      }
      storedBytes += count;
    } catch (IOException e) {
      hasFailed = true;
      throw e;
    } finally {
      encrypted.clear();
    }
  }

  @Override
  public void sync() throws IOException {
    if (!isComplete) {
      encryptPage();
      writePages();
      isComplete = true;
    }
    stored.sync();
  }

  @Override
  public int read(ByteBuffer target, long position) {
    throw new UnsupportedOperationException("an encrypted file is read after it is complete");
  }

  @Override
  public long size() {
    return sizeBytes;
  }
}
