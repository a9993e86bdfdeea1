package io.quorate.sstable.row;

import io.quorate.sstable.row.FragmentReader.Entry;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;

/**
 * Merges the mutations of a batch that change one partition. Their rows are sorted and copied in
 * one pass. Only rows with the same key are decoded. Used once, by one thread.
 */
final class MutationMerger {
  private final List<Row> rows = new ArrayList<>();
  private final List<RangeTombstone> ranges = new ArrayList<>();
  private Deletion partitionDeletion = Deletion.NONE;
  private int fragmentBytes;

  /** A row within the bytes of a mutation. */
  @SuppressWarnings("ArrayRecordComponent") // compared by its key
  private record Row(byte[] bytes, int keyOffset, int keyLength, int bodyOffset, int bodyLength) {
    int compareKey(Row other) {
      return Arrays.compareUnsigned(
          bytes,
          keyOffset,
          keyOffset + keyLength,
          other.bytes,
          other.keyOffset,
          other.keyOffset + other.keyLength);
    }

    boolean isBelow(byte[] bound) {
      return RowKeys.compare(bound, bytes, keyOffset, keyLength) > 0;
    }
  }

  private MutationMerger() {}

  /** Returns a mutation with a canonical fragment. */
  static Mutation merge(List<Mutation> parts) {
    MutationMerger merger = new MutationMerger();
    parts.forEach(merger::add);
    byte[] fragment = merger.sortedFragment();
    if (!merger.partitionDeletion.isNone() || !merger.ranges.isEmpty()) {
      fragment = new FragmentMerger().begin().add(fragment).merge(); // applies the deletions
    }
    return parts.getFirst().with(fragment);
  }

  private void add(Mutation part) {
    byte[] bytes = part.bytes();
    fragmentBytes += part.fragmentLength();
    FragmentReader in =
        new FragmentReader().reset(bytes, part.fragmentOffset(), part.fragmentLength());
    partitionDeletion = partitionDeletion.or(in.partitionDeletion());
    for (Entry entry = in.next(); entry != Entry.END; entry = in.next()) {
      if (entry == Entry.ROW) {
        rows.add(new Row(bytes, in.keyOffset(), in.keyLength(), in.bodyOffset(), in.bodyLength()));
      } else {
        ranges.add(in.rangeTombstone());
      }
    }
  }

  /** Returns all entries in order. Ranges may still overlap, and deletions may cover rows. */
  private byte[] sortedFragment() {
    rows.sort(Row::compareKey);
    ranges.sort(Comparator.comparing(RangeTombstone::start, Arrays::compareUnsigned));
    FragmentWriter out = new FragmentWriter(fragmentBytes).begin();
    out.partitionDeletion(partitionDeletion);
    int nextRange = 0;
    for (int next = 0; next < rows.size(); ) {
      int first = next++;
      while (next < rows.size() && rows.get(next).compareKey(rows.get(first)) == 0) {
        next++;
      }
      Row row = merged(first, next);
      while (nextRange < ranges.size() && !row.isBelow(ranges.get(nextRange).start())) {
        out.rangeTombstone(ranges.get(nextRange++));
      }
      out.row(row.bytes, row.keyOffset, row.keyLength, row.bytes, row.bodyOffset, row.bodyLength);
    }
    ranges.subList(nextRange, ranges.size()).forEach(out::rangeTombstone);
    return out.finish();
  }

  /**
   * Merges the versions of one row. Halves are merged first, so that thousands of additions to one
   * collection do not take quadratic time.
   */
  private Row merged(int from, int to) {
    if (to - from == 1) {
      return rows.get(from);
    }
    int middle = (from + to) >>> 1;
    Row left = merged(from, middle);
    Row right = merged(middle, to);
    RowMerger body = new RowMerger();
    body.merge(
        left.bytes,
        left.bodyOffset,
        left.bodyLength,
        right.bytes,
        right.bodyOffset,
        right.bodyLength);
    ByteWriter row = new ByteWriter(left.keyLength + body.length);
    row.put(left.bytes, left.keyOffset, left.keyLength);
    row.put(body.bytes, body.offset, body.length);
    return new Row(row.bytes, 0, left.keyLength, left.keyLength, body.length);
  }
}
