package io.quorate.sstable.row;

import io.quorate.sstable.row.FragmentReader.Entry;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Finds the data that one replica lacks. */
public final class FragmentDiff {
  private final FragmentReader merged = new FragmentReader();
  private final FragmentReader replica = new FragmentReader();
  private final RowReader mergedRow = new RowReader();
  private final RowReader replicaRow = new RowReader();
  private final FragmentWriter out = new FragmentWriter();
  private List<RangeTombstone> replicaRanges = List.of();
  private Entry replicaEntry = Entry.END;

  private FragmentDiff() {}

  /**
   * The fragment that brings a replica up to date: merged with the replica's fragment it gives
   * {@code merged}. Null when nothing is missing.
   *
   * @param merged canonical, merged from the fragments of all replicas
   * @param replica canonical
   */
  public static byte @Nullable [] missing(byte[] merged, byte[] replica) {
    return Arrays.equals(merged, replica) ? null : new FragmentDiff().diff(merged, replica);
  }

  /**
   * Adds the other parts of the range deletions of which a fragment has some part.
   *
   * @param sources canonical fragments, in which these parts are searched
   */
  public static byte[] withWholeRanges(byte[] missing, List<byte[]> sources) {
    Set<Deletion> missed = new HashSet<>();
    rangesOf(missing).forEach(range -> missed.add(range.deletion()));
    if (missed.isEmpty()) {
      return missing;
    }
    FragmentMerger whole = new FragmentMerger().begin().add(missing);
    for (byte[] source : sources) {
      FragmentWriter parts = new FragmentWriter().begin();
      for (RangeTombstone range : rangesOf(source)) {
        if (missed.contains(range.deletion())) {
          parts.rangeTombstone(range);
        }
      }
      whole.add(parts.finish());
    }
    return whole.merge();
  }

  private byte @Nullable [] diff(byte[] mergedBytes, byte[] replicaBytes) {
    replicaRanges = rangesOf(replicaBytes);
    merged.reset(mergedBytes);
    replica.reset(replicaBytes);
    out.begin();
    Deletion deletion = merged.partitionDeletion();
    if (deletion.supersedes(replica.partitionDeletion())) {
      out.partitionDeletion(deletion.timestampMicros(), deletion.date());
    }
    replicaEntry = replica.next();
    for (Entry entry = merged.next(); entry != Entry.END; entry = merged.next()) {
      if (entry == Entry.RANGE_TOMBSTONE) {
        diffRange(merged.rangeTombstone());
      } else {
        diffRow();
      }
    }
    return out.isEmpty() ? null : out.finish();
  }

  private static List<RangeTombstone> rangesOf(byte[] fragment) {
    FragmentReader reader = new FragmentReader();
    reader.reset(fragment);
    List<RangeTombstone> ranges = new ArrayList<>();
    for (Entry entry = reader.next(); entry != Entry.END; entry = reader.next()) {
      if (entry == Entry.RANGE_TOMBSTONE) {
        ranges.add(reader.rangeTombstone());
      }
    }
    return ranges;
  }

  /** Adds a range tombstone unless the replica has all of it. */
  private void diffRange(RangeTombstone range) {
    RangeTombstone has =
        RangeTombstone.covering(replicaRanges, range.start(), 0, range.start().length);
    if (has == null
        || !has.deletion().equals(range.deletion())
        || Arrays.compareUnsigned(has.end(), range.end()) < 0) {
      out.rangeTombstone(range);
    }
  }

  private void diffRow() {
    if (merged.isEmptyRow()) {
      return;
    }
    while (replicaEntry != Entry.END
        && (replicaEntry == Entry.RANGE_TOMBSTONE || compareKeys() < 0)) {
      replicaEntry = replica.next();
    }
    if (replicaEntry == Entry.END || compareKeys() > 0) {
      out.row(
          merged.bytes(),
          merged.keyOffset(),
          merged.keyLength(),
          merged.bytes(),
          merged.bodyOffset(),
          merged.bodyLength());
    } else if (!sameBody()) {
      out.beginRow(merged.bytes(), merged.keyOffset(), merged.keyLength());
      diffBody(merged.row(mergedRow), replica.row(replicaRow));
      out.endRow();
    }
  }

  private int compareKeys() {
    return Arrays.compareUnsigned(
        replica.bytes(),
        replica.keyOffset(),
        replica.keyOffset() + replica.keyLength(),
        merged.bytes(),
        merged.keyOffset(),
        merged.keyOffset() + merged.keyLength());
  }

  private boolean sameBody() {
    return Arrays.equals(
        merged.bytes(),
        merged.bodyOffset(),
        merged.bodyOffset() + merged.bodyLength(),
        replica.bytes(),
        replica.bodyOffset(),
        replica.bodyOffset() + replica.bodyLength());
  }

  private void diffBody(RowReader wanted, RowReader has) {
    if (wanted.hasLiveness()
        && (wanted.livenessTimestampMicros() != has.livenessTimestampMicros()
            || wanted.livenessDate() != has.livenessDate()
            || wanted.livenessTtlSeconds() != has.livenessTtlSeconds())) {
      out.rowLiveness(
          wanted.livenessTimestampMicros(), wanted.livenessTtlSeconds(), wanted.livenessDate());
    }
    if (wanted.hasDeletion()
        && (wanted.deletionTimestampMicros() != has.deletionTimestampMicros()
            || wanted.deletionDate() != has.deletionDate())) {
      out.rowDeletion(wanted.deletionTimestampMicros(), wanted.deletionDate());
    }
    if (RowReader.compareOriginalKeys(wanted, has) != 0) {
      out.copyOriginalKey(wanted);
    }
    boolean hasCell = has.nextCell();
    while (wanted.nextCell()) {
      while (hasCell && RowReader.compareCells(has, wanted) < 0) {
        hasCell = has.nextCell();
      }
      if (!hasCell
          || RowReader.compareCells(has, wanted) != 0
          || CellMerger.compareWeight(has, wanted) != 0) {
        out.copyCell(wanted);
      }
    }
  }
}
