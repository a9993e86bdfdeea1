package io.quorate.sstable.snapshot;

import io.quorate.sstable.row.ByteReader;
import io.quorate.sstable.row.ByteWriter;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;

/**
 * The writes that a {@code TRUNCATE} or {@code DROP} has removed into one of the {@link
 * AutoSnapshots}. The epoch with which a write was planned decides. Immutable.
 *
 * <pre>
 * removed := epoch i64 | unused 16 bytes | count u32 | (tableId 16 bytes | since i64) * | [unused]
 * </pre>
 *
 * @param epoch the epoch of the statement
 * @param sinceEpochs the epoch of the previous truncation of each table, or 0
 */
public record RemovedWrites(long epoch, SortedMap<UUID, Long> sinceEpochs) {
  /** For a snapshot that no such statement has made. */
  public static final RemovedWrites NONE = new RemovedWrites(0, new TreeMap<>());

  public Set<UUID> tables() {
    return sinceEpochs.keySet();
  }

  boolean includes(UUID table, long plannedEpoch) {
    return plannedEpoch < epoch && plannedEpoch >= sinceEpochs.getOrDefault(table, epoch);
  }

  void write(ByteWriter out) {
    out.putLong(epoch);
    out.putUuid(new UUID(0, 0));
    out.putInt(sinceEpochs.size());
    sinceEpochs.forEach((table, since) -> {
      out.putUuid(table);
      out.putLong(since);
    });
  }

  static RemovedWrites read(ByteReader in) {
    RemovedWrites removed = new RemovedWrites(in.readLong(), new TreeMap<>());
    in.readUuid();
    for (int left = in.readInt(); left > 0; left--) {
      removed.sinceEpochs.put(in.readUuid(), in.readLong());
    }
    return removed;
  }
}
