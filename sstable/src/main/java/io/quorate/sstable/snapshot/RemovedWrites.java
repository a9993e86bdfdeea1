package io.quorate.sstable.snapshot;

import io.quorate.sstable.row.ByteReader;
import io.quorate.sstable.row.ByteWriter;
import io.quorate.sstable.row.Mutation;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;

/**
 * The writes that a {@code TRUNCATE} or {@code DROP} has removed, and that its undo brings back.
 * The epoch with which a write was planned decides, and not the time of its arrival. Immutable.
 *
 * <pre>
 * removed := epoch i64 | latest horizon | count u32 | (tableId 16 bytes | since i64) *
 *          | count u32 | (firstToken i64 | horizon) *
 *          | count u32 | (tableId | micros i64) *
 * horizon := fenceEpoch i64 | micros i64
 * </pre>
 *
 * <p>A record of version 0.4.0 has only the first line, with one horizon for all rows.
 *
 * @param epoch the epoch of the statement
 * @param sinceEpochs the epoch of the previous truncation of each table, or 0
 * @param horizons the purge horizons at the statement, by the first token of their range
 * @param expiredMicros for each table that purges by age, the timestamp before which its {@code
 *     gc_grace_seconds} were over at the statement
 */
public record RemovedWrites(
    long epoch,
    SortedMap<UUID, Long> sinceEpochs,
    NavigableMap<Long, Horizon> horizons,
    SortedMap<UUID, Long> expiredMicros) {
  /** For a snapshot that no such statement has made. */
  public static final RemovedWrites NONE =
      new RemovedWrites(0, new TreeMap<>(), new TreeMap<>(), new TreeMap<>());

  /**
   * The purge horizon of some rows.
   *
   * @param fence the horizon has passed no write that was planned since this epoch
   * @param micros tombstones with a lower timestamp may have been purged
   */
  public record Horizon(long fence, long micros) {
    /**
     * Returns whether a tombstone that hides a write may have been purged. A client can choose any
     * timestamp, so the write must be old by its epoch too.
     */
    public boolean hasPassed(Mutation write, long plannedEpoch) {
      return plannedEpoch < fence && write.oldestMicros() < micros;
    }

    private Horizon latest(Horizon other) {
      return new Horizon(Math.max(fence, other.fence), Math.max(micros, other.micros));
    }

    private void write(ByteWriter out) {
      out.putLong(fence);
      out.putLong(micros);
    }

    private static Horizon read(ByteReader in) {
      return new Horizon(in.readLong(), in.readLong());
    }
  }

  /** Returns false also for a write so old that its deletion may have been purged. */
  public boolean includes(Mutation write, long plannedEpoch) {
    return hasRemoved(write, plannedEpoch) && !isTooOld(write, plannedEpoch);
  }

  /** Returns whether the statement has removed a write, of whatever age. */
  boolean hasRemoved(Mutation write, long plannedEpoch) {
    Long since = sinceEpochs.get(write.tableId());
    return since != null && since <= plannedEpoch && plannedEpoch < epoch;
  }

  private boolean isTooOld(Mutation write, long plannedEpoch) {
    Map.Entry<Long, Horizon> range = horizons.floorEntry(write.token());
    return range != null
        && range.getValue().hasPassed(write, plannedEpoch)
        && write.oldestMicros() < expiredMicros.getOrDefault(write.tableId(), Long.MAX_VALUE);
  }

  public Set<UUID> tables() {
    return sinceEpochs.keySet();
  }

  void write(ByteWriter out) {
    out.putLong(epoch);
    horizons.values().stream().reduce(new Horizon(0, 0), Horizon::latest).write(out);
    writeByTable(out, sinceEpochs);
    out.putInt(horizons.size());
    horizons.forEach((token, horizon) -> {
      out.putLong(token);
      horizon.write(out);
    });
    writeByTable(out, expiredMicros);
  }

  static RemovedWrites read(ByteReader in) {
    long epoch = in.readLong();
    NavigableMap<Long, Horizon> horizons = new TreeMap<>(Map.of(Long.MIN_VALUE, Horizon.read(in)));
    SortedMap<UUID, Long> sinceEpochs = readByTable(in);
    if (!in.hasRemaining()) {
      return new RemovedWrites(epoch, sinceEpochs, horizons, new TreeMap<>());
    }
    horizons.clear();
    for (int left = in.readInt(); left > 0; left--) {
      horizons.put(in.readLong(), Horizon.read(in));
    }
    return new RemovedWrites(epoch, sinceEpochs, horizons, readByTable(in));
  }

  private static void writeByTable(ByteWriter out, SortedMap<UUID, Long> values) {
    out.putInt(values.size());
    values.forEach((table, value) -> {
      out.putUuid(table);
      out.putLong(value);
    });
  }

  private static SortedMap<UUID, Long> readByTable(ByteReader in) {
    SortedMap<UUID, Long> values = new TreeMap<>();
    for (int left = in.readInt(); left > 0; left--) {
      values.put(in.readUuid(), in.readLong());
    }
    return values;
  }
}
