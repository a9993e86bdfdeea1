package io.quorate.coordinator.replica;

import io.quorate.coordinator.request.Coordinator.RangeRows;
import io.quorate.coordinator.request.ScanReducer;
import io.quorate.sstable.PartitionMapper;
import io.quorate.sstable.row.Digest;
import io.quorate.sstable.row.PartitionRows;
import io.quorate.sstable.row.ReadResult;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Computes a {@link ScanAnswer} from the partitions, while the storage engine reads them. */
final class ReplicaScan implements PartitionMapper {
  private final ScanRequest request;
  private final @Nullable ScanReducer reducer;
  private final @Nullable Predicate<PartitionRows> isOutdated;

  private Digest digest = Digest.START;
  private int countedRows;
  private boolean hasOutdatedRows;

  /**
   * @param reducer null if no rows are returned
   * @param isOutdated as in {@link GainGuard#outdatedIn}
   */
  ReplicaScan(
      ScanRequest request,
      @Nullable ScanReducer reducer,
      @Nullable Predicate<PartitionRows> isOutdated) {
    this.request = request;
    this.reducer = reducer;
    this.isOutdated = isOutdated;
  }

  @Override
  public byte @Nullable [] map(long token, byte[] key, ReadResult rows) {
    byte[] fragment = rows.fragment();
    hasOutdatedRows |=
        isOutdated != null && isOutdated.test(new PartitionRows(token, key, fragment));
    countedRows += Reconciliation.countedRows(rows, request.range().command().limits());
    if (request.wantsDigest()) {
      digest = digest.followedBy(key).followedBy(fragment);
    }
    return reducer == null ? null : reducer.reduce(token, key, fragment);
  }

  boolean hasOutdatedRows() {
    return hasOutdatedRows;
  }

  ScanAnswer answer(RangeRows reduced) {
    byte[] summary = reducer == null ? null : reducer.summary();
    return new ScanAnswer(
        digest,
        summary == null
            ? new RangeRows(List.of(), reduced.next())
            : new RangeRows(reduced.partitions(), reduced.next(), countedRows, List.of(summary)));
  }
}
