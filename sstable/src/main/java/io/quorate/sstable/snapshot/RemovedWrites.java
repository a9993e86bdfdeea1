package io.quorate.sstable.snapshot;

import io.quorate.sstable.row.ByteReader;
import io.quorate.sstable.row.ByteWriter;
import io.quorate.sstable.row.Mutation;
import java.util.Collections;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;

/**
 * The writes that a {@code TRUNCATE} or {@code DROP} has removed, and that its undo brings back.
 * The epoch with which a write was planned decides, and not the time of its arrival. Immutable.
 *
 * <pre>
 * removed := epoch i64 | fence i64 | horizonMicros i64 | count u32 | (tableId 16 bytes | since i64) *
 * </pre>
 *
 * @param epoch the epoch of the statement
 * @param fence the horizon had passed no write that was planned since this epoch
 * @param horizonMicros the purge horizon before the statement
 * @param sinceEpochs the epoch of the previous truncation of each table, or 0
 */
public record RemovedWrites(
    long epoch, long fence, long horizonMicros, SortedMap<UUID, Long> sinceEpochs) {
  /** For a snapshot that no such statement has made, or one from before version 0.4.0. */
  public static final RemovedWrites NONE = new RemovedWrites(0, 0, 0, Collections.emptySortedMap());

  /** Returns false also for a write so old that its deletion may have been purged. */
  public boolean includes(Mutation write, long plannedEpoch) {
    return hasRemoved(write, plannedEpoch)
        && (plannedEpoch >= fence || write.oldestMicros() >= horizonMicros);
  }

  /** Returns whether the statement has removed a write, of whatever age. */
  boolean hasRemoved(Mutation write, long plannedEpoch) {
    Long since = sinceEpochs.get(write.tableId());
    return since != null && since <= plannedEpoch && plannedEpoch < epoch;
  }

  public Set<UUID> tables() {
    return sinceEpochs.keySet();
  }

  void write(ByteWriter out) {
    out.putLong(epoch);
    out.putLong(fence);
    out.putLong(horizonMicros);
    out.putInt(sinceEpochs.size());
    sinceEpochs.forEach((table, since) -> {
      SnapshotManifest.putUuid(out, table);
      out.putLong(since);
    });
  }

  static RemovedWrites read(ByteReader in) {
    RemovedWrites read =
        new RemovedWrites(in.readLong(), in.readLong(), in.readLong(), new TreeMap<>());
    for (int left = in.readInt(); left > 0; left--) {
      read.sinceEpochs.put(SnapshotManifest.readUuid(in), in.readLong());
    }
    return read;
  }
}
