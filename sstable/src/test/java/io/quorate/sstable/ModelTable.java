package io.quorate.sstable;

import io.quorate.sstable.row.CellKeys;
import io.quorate.sstable.row.FragmentMerger;
import io.quorate.sstable.row.FragmentReader;
import io.quorate.sstable.row.FragmentWriter;
import io.quorate.sstable.row.Mutation;
import io.quorate.sstable.row.RangePosition;
import io.quorate.sstable.row.ReadLimits;
import io.quorate.sstable.row.ReadResult;
import io.quorate.sstable.row.ReferencePartition;
import io.quorate.sstable.row.RowKeys;
import io.quorate.sstable.row.RowMerger;
import io.quorate.sstable.row.RowReader;
import io.quorate.sstable.row.Slice;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The expected data of a table. For each partition it has all acknowledged updates, and the updates
 * whose outcome is unknown because of a power loss.
 */
final class ModelTable {
  /** Partitions in the order of the engine. */
  private final TreeMap<RangePosition, Partition> partitions = new TreeMap<>();

  /** All updates of a partition. */
  static final class Partition {
    final List<byte[]> acknowledged = new ArrayList<>();
    final List<Mutation> unknown = new ArrayList<>();

    byte[] merged() {
      return limited(ReadLimits.all(RowMerger.NEVER_SECONDS)).fragment();
    }

    /** The expected result of a read, if the unknown updates have taken effect. */
    ReadResult limited(ReadLimits limits) {
      FragmentMerger merger = new FragmentMerger().begin();
      acknowledged.forEach(merger::add);
      unknown.forEach(update -> merger.add(fragment(update)));
      return merger.merge(limits);
    }

    /** Merges a result with the unknown updates, so that it can be compared in any case. */
    byte[] completed(byte[] found) {
      FragmentMerger merger = new FragmentMerger().begin().add(found);
      unknown.forEach(update -> merger.add(fragment(update)));
      return merger.merge();
    }

    void acknowledge(Mutation mutation) {
      unknown.remove(mutation);
      acknowledged.add(fragment(mutation));
    }
  }

  static byte[] fragment(Mutation mutation) {
    return Arrays.copyOfRange(mutation.bytes(), mutation.fragmentOffset(), mutation.sizeBytes());
  }

  /** Returns a fragment in which no row is marked as partial. */
  static byte[] unmarked(byte[] fragment) {
    FragmentReader in = new FragmentReader().reset(fragment);
    FragmentWriter out = new FragmentWriter().begin();
    if (!in.partitionDeletion().isNone()) {
      out.partitionDeletion(
          in.partitionDeletion().timestampMicros(), in.partitionDeletion().date());
    }
    for (var entry = in.next(); entry != FragmentReader.Entry.END; entry = in.next()) {
      if (entry == FragmentReader.Entry.RANGE_TOMBSTONE) {
        out.rangeTombstone(in.rangeTombstone());
      } else if (!in.isEmptyRow()) {
        out.row(
            fragment, in.keyOffset(), in.keyLength(), fragment, in.bodyOffset(), in.bodyLength());
      }
    }
    return out.finish();
  }

  /**
   * Returns the live cells that an answer claims to know, as text.
   *
   * @param answer has the marks of the partial rows
   */
  static List<String> knownCells(
      byte[] fragment, byte[] answer, List<Slice> wanted, long nowSeconds) {
    HexFormat hex = HexFormat.of();
    Map<String, byte[]> marks = new TreeMap<>();
    for (FragmentReader in = new FragmentReader().reset(answer);
        in.next() != FragmentReader.Entry.END; ) {
      byte[] knownBelow = in.knownBelow();
      if (knownBelow != null) {
        marks.put(hex.formatHex(in.rowKey()), knownBelow);
      }
    }
    List<String> cells = new ArrayList<>();
    FragmentReader in = new FragmentReader().reset(fragment);
    for (var entry = in.next(); entry != FragmentReader.Entry.END; entry = in.next()) {
      String row = hex.formatHex(in.rowKey());
      for (RowReader cell = entry == FragmentReader.Entry.ROW ? in.row(new RowReader()) : null;
          cell != null && cell.nextCell(); ) {
        byte[] key = CellKeys.of(cell);
        boolean isKnown =
            Arrays.compareUnsigned(key, marks.getOrDefault(row, RowKeys.highest())) < 0
                || wanted.stream().anyMatch(range -> range.contains(key, 0, key.length));
        if (cell.isLiveCell(nowSeconds) && (isKnown || Arrays.equals(fragment, answer))) {
          cells.add(row + "/" + hex.formatHex(key) + "@" + cell.timestampMicros());
        }
      }
    }
    return cells;
  }

  /** The visible data of a fragment. */
  static String visible(byte[] fragment, long nowSeconds, boolean mayBePurged) {
    ReferencePartition reference = new ReferencePartition();
    if (mayBePurged) {
      reference.allowPurges();
    }
    reference.add(fragment);
    return reference.visible(nowSeconds);
  }

  Map<RangePosition, Partition> partitions() {
    return partitions;
  }

  /** The partition at a position. It is created when it does not exist. */
  Partition at(RangePosition position) {
    return partitions.computeIfAbsent(position, at -> new Partition());
  }

  void clear() {
    partitions.clear();
  }

  /** The acknowledged updates so far. */
  Map<RangePosition, List<byte[]>> kept() {
    Map<RangePosition, List<byte[]>> kept = new TreeMap<>();
    partitions.forEach((at, partition) -> kept.put(at, List.copyOf(partition.acknowledged)));
    return kept;
  }

  void bringBack(Map<RangePosition, List<byte[]>> kept) {
    kept.forEach((position, updates) -> at(position).acknowledged.addAll(updates));
  }
}
