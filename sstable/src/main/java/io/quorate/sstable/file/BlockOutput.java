package io.quorate.sstable.file;

import io.quorate.environment.Invariant;
import io.quorate.sstable.block.BlockCompression;
import io.quorate.sstable.block.BlockCompressor;
import io.quorate.sstable.block.CompressionDictionary;
import io.quorate.sstable.block.StoredDictionary;
import io.quorate.sstable.row.ByteWriter;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Appends stored blocks to a new SSTable, many at a time. Not thread-safe. */
final class BlockOutput {
  /**
   * All writes but the last begin and end at a multiple of this size. Linux then keeps the file in
   * large pages of its cache, which takes less CPU time.
   */
  private static final int WRITE_BYTES = 256 << 10;

  private final SSTableSink sink;
  private final ByteWriter waiting = new ByteWriter(WRITE_BYTES + (64 << 10));
  private final Map<String, Extent> sections = new LinkedHashMap<>();
  private @Nullable CompressionDictionary dictionary;
  private long writtenBytes;

  BlockOutput(SSTableSink sink) {
    this.sink = sink;
  }

  /** Returns the position of the next block. */
  long position() {
    return writtenBytes + waiting.length();
  }

  Extent append(ByteWriter content, BlockCompressor compressor) throws IOException {
    long position = position();
    compressor.store(content, waiting);
    return appended(position);
  }

  /** Begins the file with a dictionary. {@link #finish} adds its second copy. */
  void beginWith(CompressionDictionary used) throws IOException {
    Invariant.check(position() == 0, "the dictionary is the first block");
    dictionary = used;
    append(StoredDictionary.copyOf(used), BlockCompression.ZSTD);
  }

  /** Appends a stored block of another SSTable as it is. */
  Extent appendStored(byte[] bytes, int offset, int length) throws IOException {
    long position = position();
    waiting.put(bytes, offset, length);
    return appended(position);
  }

  private Extent appended(long position) throws IOException {
    Extent block = new Extent(position, (int) (position() - position));
    if (waiting.length() >= WRITE_BYTES) {
      write(waiting.length() - waiting.length() % WRITE_BYTES);
    }
    return block;
  }

  /** Appends a page of an index or a filter. It is not compressed, so that it is cheap to load. */
  Extent appendPage(ByteWriter content) throws IOException {
    return append(content, BlockCompression.NONE);
  }

  /** Appends a section, which the table of contents will list under its name. */
  void appendSection(String name, ByteWriter content) throws IOException {
    sections.put(name, append(content, BlockCompression.NONE));
  }

  /** Ends the SSTable with its statistics, the table of contents and the footer. */
  void finish(SSTableStatistics statistics) throws IOException {
    if (dictionary != null) {
      Extent copy = append(StoredDictionary.copyOf(dictionary), BlockCompression.ZSTD);
      appendSection(
          Sections.DICTIONARY,
          StoredDictionary.section(dictionary, copy.storedLength(), copy.position()));
    }
    ByteWriter encoded = new ByteWriter(4 << 10);
    statistics.write(encoded);
    appendSection(Sections.STATISTICS, encoded);
    Sections.writeEnd(sections, position(), statistics.written().isStrong(), waiting);
    write(waiting.length());
  }

  /** Writes the first of the waiting bytes. */
  private void write(int count) throws IOException {
    sink.append(ByteBuffer.wrap(waiting.bytes(), 0, count));
    writtenBytes += count;
    int rest = waiting.length() - count;
    System.arraycopy(waiting.bytes(), count, waiting.bytes(), 0, rest);
    waiting.setLength(rest);
  }
}
