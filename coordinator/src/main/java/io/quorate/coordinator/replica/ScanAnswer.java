package io.quorate.coordinator.replica;

import io.quorate.coordinator.request.Coordinator.RangeRows;
import io.quorate.sstable.row.Digest;
import io.quorate.sstable.row.RangePosition;

/**
 * The answer to a {@link ScanRequest}.
 *
 * @param digest of the partitions before they were reduced
 * @param rows the reduced rows with one summary. Without a summary, only the position at which the
 *     answer ends is usable
 */
public record ScanAnswer(Digest digest, RangeRows rows) {

  public boolean hasRows() {
    return !rows.summaries().isEmpty();
  }

  /** Returns whether two replicas have read the same partitions, up to the same position. */
  public boolean agreesWith(ScanAnswer other) {
    RangePosition next = rows.next();
    RangePosition otherNext = other.rows.next();
    return digest.equals(other.digest)
        && (next == null ? otherNext == null : otherNext != null && next.compareTo(otherNext) == 0);
  }

  public long sizeBytes() {
    return rows.sizeBytes();
  }
}
