package io.quorate.sstable;

import io.quorate.sstable.row.RangePosition;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Partitions that a range read has copied from memtables. Nothing in them has expired or is purged
 * yet, since SSTables may have data of the same rows. Immutable.
 *
 * @param partitions in the order of the ring
 * @param end the position up to which the memtables were read; null for the end of the range
 * @param visits the number of rows that were examined
 * @param mayExpire whether some value may have a TTL
 */
record MemtableRows(
    List<PageAssembler.Partition> partitions,
    @Nullable RangePosition end,
    long visits,
    boolean mayExpire) {

  static final MemtableRows NONE = new MemtableRows(List.of(), null, 0, false);

  /** The memory of a partition, besides the bytes of its key and its rows. */
  private static final int PARTITION_BYTES = 128;

  /** Joins the rows of several shards, as far as all of them were read. */
  static MemtableRows join(List<MemtableRows> parts) {
    RangePosition end = parts.get(shortest(parts)).end;
    List<PageAssembler.Partition> all = new ArrayList<>();
    long visits = 0;
    boolean mayExpire = false;
    for (MemtableRows part : parts) {
      all.addAll(part.before(end));
      visits += part.visits;
      mayExpire |= part.mayExpire;
    }
    all.sort((one, other) -> one.start().compareTo(other.start()));
    return new MemtableRows(all, end, visits, mayExpire);
  }

  /** Returns the rows that were examined, without those of partitions behind a position. */
  static long visitsBefore(List<MemtableRows> parts, RangePosition position) {
    long visits = 0;
    for (MemtableRows part : parts) {
      visits += part.visits;
      for (int i = part.before(position).size(); i < part.partitions.size(); i++) {
        visits -= part.partitions.get(i).visits();
      }
    }
    return visits;
  }

  /** Returns the position of the part that ends first. */
  static int shortest(List<MemtableRows> parts) {
    int shortest = 0;
    for (int i = 1; i < parts.size(); i++) {
      if (isEarlier(parts.get(i).end, parts.get(shortest).end)) {
        shortest = i;
      }
    }
    return shortest;
  }

  private static boolean isEarlier(@Nullable RangePosition end, @Nullable RangePosition other) {
    return end != null && (other == null || end.compareTo(other) < 0);
  }

  /** Returns the partitions that begin before a position; all of them for null. */
  List<PageAssembler.Partition> before(@Nullable RangePosition position) {
    int count = partitions.size();
    while (count > 0 && !isEarlier(partitions.get(count - 1).start(), position)) {
      count--;
    }
    return partitions.subList(0, count);
  }

  /** Returns the rows of the tokens below one. */
  MemtableRows below(long token) {
    RangePosition earlier = RangePosition.startOf(token);
    return isEarlier(earlier, end)
        ? new MemtableRows(List.copyOf(before(earlier)), earlier, visits, mayExpire)
        : this;
  }

  /** Returns the size that the partitions have in a page. */
  long sizeBytes() {
    return partitions.stream().mapToLong(PageAssembler.Partition::sizeBytes).sum();
  }

  long memoryBytes() {
    return sizeBytes() + (long) PARTITION_BYTES * partitions.size();
  }
}
