package io.quorate.sstable.file;

import io.quorate.environment.FileSystem.StoredFile;
import io.quorate.sstable.row.ByteWriter;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Map;

/** Appends stored blocks to a new file, many at a time. Not thread-safe. */
final class BlockOutput {
  private static final int WRITE_BYTES = 256 << 10;

  /** The disk begins to write each time this much was added, so that the final sync is short. */
  private static final int SYNC_BYTES = 4 << 20;

  private final StoredFile file;
  private final ByteWriter waiting = new ByteWriter(WRITE_BYTES + (64 << 10));
  private long writtenBytes;

  BlockOutput(StoredFile file) {
    this.file = file;
  }

  /** Returns the position of the next block. */
  long position() {
    return writtenBytes + waiting.length();
  }

  Extent append(ByteWriter content, BlockCompression compression) throws IOException {
    long position = position();
    int length = StoredBlock.append(waiting, content.bytes(), content.length(), compression);
    if (waiting.length() >= WRITE_BYTES) {
      writeWaiting();
    }
    return new Extent(position, length);
  }

  /** Appends a page of an index or a filter. It is not compressed, so that it is cheap to load. */
  Extent appendPage(ByteWriter content) throws IOException {
    return append(content, BlockCompression.NONE);
  }

  /** Ends the file with the table of contents and the footer. Does not sync it. */
  void finish(Map<String, Extent> sections) throws IOException {
    Sections.writeEnd(sections, position(), waiting);
    writeWaiting();
  }

  private void writeWaiting() throws IOException {
    file.write(ByteBuffer.wrap(waiting.bytes(), 0, waiting.length()), writtenBytes);
    long before = writtenBytes;
    writtenBytes += waiting.length();
    waiting.clear();
    if (before / SYNC_BYTES < writtenBytes / SYNC_BYTES) {
      file.beginSync();
    }
  }
}
