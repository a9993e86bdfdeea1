package io.quorate.cassandra;

import java.io.IOError;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.function.LongSupplier;
import org.apache.cassandra.db.DecoratedKey;
import org.apache.cassandra.db.PartitionPosition;
import org.apache.cassandra.db.rows.UnfilteredRowIterator;
import org.apache.cassandra.db.rows.UnfilteredRowIterators;
import org.apache.cassandra.dht.Murmur3Partitioner;
import org.apache.cassandra.io.sstable.SSTableIdentityIterator;
import org.apache.cassandra.io.sstable.format.SSTableReader;
import org.apache.cassandra.io.util.RandomAccessReader;
import org.apache.cassandra.utils.ByteBufferUtil;
import org.jspecify.annotations.Nullable;

/**
 * Merges the partitions of a token range from many files, as a compaction does that purges nothing.
 * Used by one thread.
 *
 * <p>An index has no checksum. So it only says where a range begins and ends in the data, and each
 * key there must belong to the range. Two ranges that touch get the same position from the index,
 * so a damaged index cannot hide a partition.
 */
final class MergedScan implements AutoCloseable {
  private final OpenFiles openFiles;
  private final long after;
  private final long last;
  private final List<Cursor> cursors = new ArrayList<>();

  /** Scans the tokens above {@code after}, up to {@code last}. */
  MergedScan(OpenFiles openFiles, long after, long last) {
    this.openFiles = openFiles;
    this.after = after;
    this.last = last;
  }

  /**
   * @param onlyNew whether to leave out the partitions that no new file has
   */
  void run(List<DataFile> files, boolean onlyNew, RowEncoder encoder) throws IOException {
    Queue<Cursor> leading = new PriorityQueue<>(Comparator.comparing(Cursor::key));
    Queue<Cursor> following = new PriorityQueue<>(Comparator.comparing(Cursor::key));
    for (DataFile file : files) {
      Cursor cursor = new Cursor(file, file.isNew() || !onlyNew ? leading : following);
      cursors.add(cursor);
      cursor.step(cursor::begin);
      cursor.close();
    }
    List<Cursor> present = new ArrayList<>();
    while (!leading.isEmpty()) {
      DecoratedKey key = leading.element().key();
      while (!following.isEmpty() && following.element().key().compareTo(key) < 0) {
        Cursor behind = following.remove();
        behind.step(() -> behind.skipTo(key));
      }
      take(leading, key, present);
      take(following, key, present);
      List<UnfilteredRowIterator> versions = new ArrayList<>(present.size());
      present.forEach(cursor -> versions.add(cursor.partition()));
      try (UnfilteredRowIterator merged = UnfilteredRowIterators.merge(versions)) {
        encoder.write(merged);
      }
      present.forEach(cursor -> cursor.step(() -> cursor.data().getFilePointer()));
      present.clear();
    }
  }

  private static void take(Queue<Cursor> queue, DecoratedKey key, List<Cursor> taken) {
    while (!queue.isEmpty() && queue.element().key().equals(key)) {
      taken.add(queue.remove());
    }
  }

  @Override
  public void close() {
    cursors.forEach(Cursor::close);
  }

  /** The next partition of a file. The file is open only from its first partition to its last. */
  private final class Cursor {
    private final DataFile file;
    private final Queue<Cursor> queue;
    private @Nullable SSTableReader reader;
    private @Nullable RandomAccessReader data;
    private @Nullable DecoratedKey key;
    private long afterKeyPosition;
    private long endPosition;

    Cursor(DataFile file, Queue<Cursor> queue) {
      this.file = file;
      this.queue = queue;
    }

    DecoratedKey key() {
      return Objects.requireNonNull(key);
    }

    SSTableReader reader() {
      if (reader == null) {
        reader = openFiles.acquire(file);
      }
      return reader;
    }

    RandomAccessReader data() {
      if (data == null) {
        data = reader().openDataReader();
      }
      return data;
    }

    long begin() {
      endPosition = last == Long.MAX_VALUE ? reader().uncompressedLength() : positionAfter(last);
      return after == Long.MIN_VALUE ? 0 : positionAfter(after);
    }

    private long positionAfter(long token) {
      return position(
          new Murmur3Partitioner.LongToken(token).maxKeyBound(), SSTableReader.Operator.GT);
    }

    long skipTo(DecoratedKey wanted) {
      return position(wanted, SSTableReader.Operator.GE);
    }

    private long position(PartitionPosition bound, SSTableReader.Operator operator) {
      long position = reader().getPosition(bound, operator);
      return position < 0 ? reader().uncompressedLength() : position;
    }

    /** Reads the key at a position and joins the queue, unless the range ends there. */
    void step(LongSupplier next) {
      try {
        long position = next.getAsLong();
        if (position == endPosition) {
          close();
          return;
        }
        data().seek(position);
        DecoratedKey found = reader().decorateKey(ByteBufferUtil.readWithShortLength(data()));
        long token = found.getToken().getLongValue();
        if (position > endPosition
            || token <= after
            || token > last
            || (key != null && found.compareTo(key) <= 0)) {
          throw new IOException("its keys are out of order, or its index does not match them");
        }
        key = found;
        afterKeyPosition = data().getFilePointer();
        queue.add(this);
      } catch (IOException | RuntimeException | IOError | AssertionError e) {
        throw Unreadable.damaged(file, e);
      }
    }

    UnfilteredRowIterator partition() {
      data().seek(afterKeyPosition);
      return SSTableIdentityIterator.create(reader(), data(), key());
    }

    /** Frees the file until it is needed again. */
    void close() {
      if (data != null) {
        data.close();
        data = null;
      }
      if (reader != null) {
        openFiles.release(file);
        reader = null;
      }
    }
  }
}
