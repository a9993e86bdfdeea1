package io.quorate.coordinator.replica;

import io.quorate.sstable.row.FragmentDiff;
import io.quorate.sstable.row.FragmentMerger;
import io.quorate.sstable.row.ReadLimits;
import io.quorate.sstable.row.ReadResult;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The combined answer of several replicas to one read.
 *
 * <p>A truncated answer says nothing about the rows after the last one that it reached. Answers are
 * therefore used only up to the end of the shortest truncated one. If fewer live rows than
 * requested remain, because many rows were deleted, the result tells how far it got, and the caller
 * continues from there.
 *
 * @param fragments the answers
 * @param everything all rows and tombstones up to that position, which every replica should have
 * @param result the requested rows
 */
public record Reconciliation(List<byte[]> fragments, byte[] everything, ReadResult result) {
  public static Reconciliation of(List<ReadResult> answers, ReadLimits limits) {
    byte[] boundary = null;
    for (ReadResult answer : answers) {
      byte[] reached = answer.reached();
      if (reached != null) {
        boundary = boundary == null ? reached : nearer(boundary, reached, limits.reversed());
      }
    }
    return upTo(boundary, answers.stream().map(ReadResult::fragment).toList(), limits);
  }

  /** Merges fragments of one partition, up to and including a row if there is one. */
  public static Reconciliation upTo(
      byte @Nullable [] boundary, List<byte[]> fragments, ReadLimits limits) {
    FragmentMerger merger = new FragmentMerger().begin();
    fragments.forEach(merger::add);
    ReadLimits believed = boundary == null ? limits : limits.upTo(boundary);
    byte[] everything = merger.merge(withLiveRows(believed, Integer.MAX_VALUE)).fragment();
    ReadResult result = limited(everything, believed);
    byte[] reached = result.reached() != null ? result.reached() : boundary;
    return new Reconciliation(
        fragments, everything, new ReadResult(result.fragment(), result.liveRows(), reached));
  }

  /**
   * Returns the repair for the replica that has sent a fragment; null if it needs none. It has a
   * deleted range as far as any answer knows it. Otherwise each further read would repair only a
   * slice of it.
   */
  public byte @Nullable [] missingIn(byte[] fragment) {
    byte[] missing = FragmentDiff.missing(everything, fragment);
    return missing == null ? null : FragmentDiff.withWholeRanges(missing, fragments);
  }

  /** Returns the rows of a fragment that are within {@code limits}. */
  public static byte[] limit(byte[] fragment, ReadLimits limits) {
    return limited(fragment, limits).fragment();
  }

  public static ReadResult limited(byte[] fragment, ReadLimits limits) {
    return new FragmentMerger().begin().add(fragment).merge(limits);
  }

  /**
   * Returns the first row at which one of several answers ended because it had enough live rows. An
   * answer says nothing about the rows after it. Returns null if no answer ended like this.
   */
  public static byte @Nullable [] cut(List<byte[]> fragments, ReadLimits limits) {
    byte[] cut = null;
    for (int i = 0; limits.liveRows() < Integer.MAX_VALUE && i < fragments.size(); i++) {
      byte[] reached = limited(fragments.get(i), limits).reached();
      if (reached != null) {
        cut = cut == null ? reached : nearer(cut, reached, limits.reversed());
      }
    }
    return cut;
  }

  /**
   * Returns the number of rows that a partition counts towards a row limit: its live rows, or one
   * for a static row alone.
   */
  public static int countedRows(ReadResult rows, ReadLimits limits) {
    int live = rows.liveRows();
    return live > 0 ? live : rows.fragment().length > 1 && limits.includeStatic() ? 1 : 0;
  }

  static ReadLimits withLiveRows(ReadLimits limits, int liveRows) {
    return limits.withLiveRows(Math.max(1, liveRows));
  }

  private static byte[] nearer(byte[] one, byte[] other, boolean reversed) {
    boolean oneFirst = Arrays.compareUnsigned(one, other) <= 0;
    return oneFirst != reversed ? one : other;
  }
}
