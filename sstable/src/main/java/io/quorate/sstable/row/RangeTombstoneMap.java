package io.quorate.sstable.row;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Range tombstones in memory. Where a new range overlaps others, the greater deletion remains. Not
 * thread-safe while ranges are added.
 *
 * <pre>
 *   before   [a, c) at 5     [e, g) at 9
 *   added         [b, f) at 7
 *   after    [a, b) at 5     [b, e) at 7     [e, g) at 9
 * </pre>
 */
public final class RangeTombstoneMap implements RangeTombstones {
  /** The estimated memory of a range without the bytes of its bounds. */
  private static final int RANGE_BYTES = 136;

  private final TreeMap<byte[], RangeTombstone> byEnd = new TreeMap<>(Arrays::compareUnsigned);
  private long newestMicros = Long.MIN_VALUE;
  private long memoryBytes = RANGE_BYTES;

  /** Adds ranges, which may overlap each other. */
  public RangeTombstoneMap addAll(List<RangeTombstone> ranges) {
    for (RangeTombstone range : RangeTombstone.canonical(ranges)) {
      add(range);
    }
    return this;
  }

  private void add(RangeTombstone range) {
    Deletion deletion = range.deletion();
    newestMicros = Math.max(newestMicros, deletion.timestampMicros());
    byte[] start = range.start();
    RangeTombstone other = firstEndingAfter(start);
    while (other != null && Arrays.compareUnsigned(other.start(), range.end()) < 0) {
      if (deletion.supersedes(other.deletion())) {
        byEnd.remove(other.end());
        memoryBytes -= memoryBytes(other);
        put(other.start(), start, other.deletion());
        put(range.end(), other.end(), other.deletion());
      } else {
        put(start, other.start(), deletion);
        start = other.end();
      }
      other = firstEndingAfter(other.end());
    }
    put(start, range.end(), deletion);
  }

  /** Stores a range that overlaps no other one, unless it is empty. */
  private void put(byte[] start, byte[] end, Deletion deletion) {
    if (Arrays.compareUnsigned(start, end) < 0) {
      RangeTombstone range = new RangeTombstone(start, end, deletion);
      byEnd.put(end, range);
      memoryBytes += memoryBytes(range);
    }
  }

  private static long memoryBytes(RangeTombstone range) {
    return RANGE_BYTES + range.sizeBytes();
  }

  public long memoryBytes() {
    return memoryBytes;
  }

  @Override
  public @Nullable RangeTombstone firstEndingAfter(byte[] bound) {
    return value(byEnd.higherEntry(bound));
  }

  @Override
  public @Nullable RangeTombstone lastStartingBefore(byte[] bound) {
    RangeTombstone around = value(byEnd.ceilingEntry(bound));
    return around != null && Arrays.compareUnsigned(around.start(), bound) < 0
        ? around
        : value(byEnd.lowerEntry(bound));
  }

  private static @Nullable RangeTombstone value(Map.@Nullable Entry<byte[], RangeTombstone> entry) {
    return entry == null ? null : entry.getValue();
  }

  @Override
  public long newestMicros() {
    return newestMicros;
  }
}
