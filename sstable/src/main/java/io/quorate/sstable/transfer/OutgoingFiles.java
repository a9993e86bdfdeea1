package io.quorate.sstable.transfer;

import io.quorate.sstable.file.SSTable;
import io.quorate.sstable.file.SSTableSlice;
import io.quorate.sstable.row.ByteWriter;
import io.quorate.sstable.row.TokenRange;
import io.quorate.sstable.table.Table;
import io.quorate.sstable.table.TableFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.List;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * A part on the node that has it. It holds references to its SSTables, so a compaction or a cleanup
 * cannot delete them. Their slices are made while they are sent, and take no space on the disk.
 * Owned by the thread of the transfers.
 */
final class OutgoingFiles {
  final Table table;

  /** The time of the last request of the receiver. */
  long usedNanos;

  private final TableFiles files;
  private final List<TokenRange> ranges;
  private final int chunkBytes;

  /** The SSTables whose slices are not complete. */
  private final ArrayDeque<SSTable> left;

  private @Nullable SSTableSlice slice;
  private int level;
  private final CRC32C crc = new CRC32C();

  /** Bytes of the current slice. Those before {@link #sentBytes} are in chunks. */
  private final ByteWriter made = new ByteWriter(1 << 10);

  private int sentBytes;

  /** The last chunk, in case its message was lost. */
  private @Nullable Chunk last;

  private long chunkCount;

  /**
   * @param sstables have entries in the ranges. This object takes over a reference to each
   */
  OutgoingFiles(
      TableFiles files,
      Table table,
      List<SSTable> sstables,
      List<TokenRange> ranges,
      int chunkBytes) {
    this.files = files;
    this.table = table;
    this.left = new ArrayDeque<>(sstables);
    this.ranges = ranges;
    this.chunkBytes = chunkBytes;
  }

  /** Returns the next chunk, or the last one again; null for any other number. */
  @Nullable Chunk chunk(long number) throws IOException {
    if (number == chunkCount) {
      last = next();
      chunkCount++;
    }
    return number == chunkCount - 1 ? last : null;
  }

  private Chunk next() throws IOException {
    if (sentBytes == made.length()) {
      make();
    }
    int end = Math.min(made.length(), sentBytes + chunkBytes);
    ByteBuffer bytes = ByteBuffer.wrap(made.bytes(), sentBytes, end - sentBytes);
    sentBytes = end;
    crc.update(bytes.duplicate());
    boolean endsFile = slice == null && end == made.length();
    return new Chunk(bytes, (int) crc.getValue(), level, endsFile, endsFile && left.isEmpty());
  }

  /** Continues the current slice, or begins the next one. */
  private void make() throws IOException {
    made.clear();
    sentBytes = 0;
    if (slice == null && !left.isEmpty()) {
      SSTable source = left.element();
      slice = files.slice(table, source, ranges, this::append, read -> {});
      level = source.level();
      crc.reset();
    }
    // A slice gives many blocks at once. With this margin, they usually fit into the chunk.
    while (slice != null && made.length() <= chunkBytes - chunkBytes / 3) {
      if (slice.step()) {
        slice = null;
        files.release(List.of(left.remove()));
      }
    }
  }

  private void append(ByteBuffer bytes) {
    int count = bytes.remaining();
    made.reserve(count);
    bytes.get(made.bytes(), made.length(), count);
    made.setLength(made.length() + count);
  }

  /** Returns the number of the SSTable that is being read. */
  long currentFileNumber() {
    return left.element().number();
  }

  /** Gives back the SSTables that were not sent. */
  void close() {
    files.release(List.copyOf(left));
    left.clear();
  }
}
