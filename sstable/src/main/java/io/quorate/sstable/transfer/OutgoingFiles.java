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
import java.util.NavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * A part on the node that has it. It holds references to its SSTables, so a compaction or a cleanup
 * cannot delete them. Their slices are made while they are sent, and take no space on the disk.
 * Owned by its worker.
 */
final class OutgoingFiles {
  final Table table;
  final Executor worker;

  /** The time at which the part is given up, unless the receiver asks for it again. */
  final AtomicLong leaseEndNanos = new AtomicLong(Long.MIN_VALUE);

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

  /**
   * The chunks that the receiver may not have, by number. Its requests can be reordered, and the
   * answers lost. The last chunk borrows the bytes of {@link #made}.
   */
  private final NavigableMap<Long, Chunk> kept = new ConcurrentSkipListMap<>();

  private long chunkCount;

  /**
   * @param sstables have entries in the ranges. This object takes over a reference to each
   */
  OutgoingFiles(
      TableFiles files,
      Table table,
      List<SSTable> sstables,
      List<TokenRange> ranges,
      int chunkBytes,
      Executor worker) {
    this.worker = worker;
    this.files = files;
    this.table = table;
    this.left = new ArrayDeque<>(sstables);
    this.ranges = ranges;
    this.chunkBytes = chunkBytes;
  }

  /**
   * Returns a chunk; null if it was forgotten, or is too far ahead.
   *
   * @param firstNeeded the receiver has the chunks before this one
   * @param room the number of chunks that may be kept besides the present ones
   */
  @Nullable Chunk chunk(long number, long firstNeeded, int room) throws IOException {
    if (firstNeeded < 0 || firstNeeded > Math.min(number, chunkCount)) {
      return null;
    }
    int most = Math.clamp(kept.size() + room, 1, FileTransfers.MAX_WINDOW);
    kept.headMap(firstNeeded).clear();
    while (chunkCount <= number && kept.size() < most) {
      Chunk last = kept.get(chunkCount - 1);
      if (last != null && last.endsPart()) {
        break;
      } else if (last != null) {
        kept.put(chunkCount - 1, last.copy());
      }
      kept.put(chunkCount, next());
      chunkCount++;
    }
    return kept.get(number);
  }

  /** May be called on any thread. */
  int keptChunks() {
    return kept.size();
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
