package io.quorate.sstable.row;

import io.quorate.sstable.row.FragmentReader.Entry;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The data of a partition that a client must see, computed in the simplest way: each cell is
 * compared with each deletion. Tests compare the engine with it.
 */
public final class ReferencePartition {

  /** A rule that is broken on purpose, for negative controls. */
  enum Broken {
    NOTHING,
    /** Of two values with the same timestamp the lesser one wins. */
    TIES,
    /** Deleted cells are visible. */
    TOMBSTONES
  }

  private final Broken broken;

  public ReferencePartition() {
    this(Broken.NOTHING);
  }

  ReferencePartition(Broken broken) {
    this.broken = broken;
  }

  private record Version(long timestamp, boolean tombstone, long expiry, int ttl, byte[] value) {}

  /** Cells by the key of their row, as text that sorts like the bytes. */
  private final TreeMap<String, TreeMap<String, List<Version>>> cells = new TreeMap<>();

  private final TreeMap<String, List<Version>> liveness = new TreeMap<>();
  private final TreeMap<String, List<Version>> originalKeys = new TreeMap<>();
  private final TreeMap<String, Long> rowDeletions = new TreeMap<>();
  private final TreeMap<String, Long> complexDeletions = new TreeMap<>();
  private final List<RangeTombstone> ranges = new ArrayList<>();
  private boolean mayBePurged;
  private long partitionDeletion = Long.MIN_VALUE;

  public void add(byte[] fragment) {
    add(fragment, 0, fragment.length);
  }

  public void add(byte[] bytes, int offset, int length) {
    FragmentReader reader = new FragmentReader().reset(bytes, offset, length);
    partitionDeletion = Math.max(partitionDeletion, reader.partitionDeletion().timestampMicros());
    for (Entry entry = reader.next(); entry != Entry.END; entry = reader.next()) {
      if (entry == Entry.RANGE_TOMBSTONE) {
        ranges.add(reader.rangeTombstone());
      } else {
        addRow(
            HexFormat.of()
                .formatHex(bytes, reader.keyOffset(), reader.keyOffset() + reader.keyLength()),
            reader.row(new RowReader()));
      }
    }
  }

  private void addRow(String key, RowReader row) {
    cells.computeIfAbsent(key, k -> new TreeMap<>());
    if (row.hasLiveness()) {
      liveness
          .computeIfAbsent(key, k -> new ArrayList<>())
          .add(
              new Version(
                  row.livenessTimestampMicros(),
                  false,
                  row.livenessDate(),
                  row.livenessTtlSeconds(),
                  new byte[0]));
    }
    if (row.hasDeletion()) {
      rowDeletions.merge(key, row.deletionTimestampMicros(), Math::max);
    }
    if (row.hasOriginalKey()) {
      int start = row.originalKeyOffset();
      byte[] original = Arrays.copyOfRange(row.bytes(), start, start + row.originalKeyLength());
      originalKeys
          .computeIfAbsent(key, k -> new ArrayList<>())
          .add(new Version(row.originalKeyMicros(), false, 0, 0, original));
    }
    while (row.nextCell()) {
      if (row.isComplexDeletion()) {
        complexDeletions.merge(key + "/" + row.columnId(), row.timestampMicros(), Math::max);
        continue;
      }
      String path =
          row.hasPath()
              ? ":"
                  + HexFormat.of()
                      .formatHex(row.bytes(), row.pathOffset(), row.pathOffset() + row.pathLength())
              : "";
      cells
          .computeIfAbsent(key, k -> new TreeMap<>())
          .computeIfAbsent(row.columnId() + path, k -> new ArrayList<>())
          .add(
              new Version(
                  row.timestampMicros(),
                  row.isTombstone(),
                  row.isExpiring() ? row.date() : 0,
                  row.ttlSeconds(),
                  Arrays.copyOfRange(
                      row.bytes(), row.valueOffset(), row.valueOffset() + row.valueLength())));
    }
  }

  public String visible(long now) {
    return visible(now, List.of(Slice.ALL), false, Integer.MAX_VALUE);
  }

  /**
   * Leaves out the original keys that a purge may have removed. It removes the key of a row that
   * has nothing else, and the row may be written again later. So a key is certain only if some
   * visible data is at least as old.
   */
  public void allowPurges() {
    mayBePurged = true;
  }

  /** The visible rows in ascending order, as text. */
  public String visible(long now, List<Slice> slices, boolean reversed, int limit) {
    List<String> seen = new ArrayList<>();
    String staticRow = "";
    for (String key : cells.keySet()) {
      byte[] bytes = HexFormat.of().parseHex(key);
      boolean isStatic = Arrays.equals(bytes, RowKeys.STATIC);
      if (isStatic) {
        staticRow = visibleRow(key, bytes, now);
      } else if (slices.stream().anyMatch(slice -> slice.contains(bytes, 0, bytes.length))) {
        String row = visibleRow(key, bytes, now);
        if (!row.isEmpty()) {
          seen.add(row);
        }
      }
    }
    int size = seen.size();
    if (size > limit) {
      seen = reversed ? seen.subList(size - limit, size) : seen.subList(0, limit);
    }
    return staticRow + seen;
  }

  private String visibleRow(String key, byte[] bytes, long now) {
    long covering = Math.max(partitionDeletion, rowDeletions.getOrDefault(key, Long.MIN_VALUE));
    if (!Arrays.equals(bytes, RowKeys.STATIC)) {
      for (RangeTombstone range : ranges) {
        if (new Slice(range.start(), range.end()).contains(bytes, 0, bytes.length)) {
          covering = Math.max(covering, range.deletion().timestampMicros());
        }
      }
    }
    StringBuilder row = new StringBuilder();
    Version live = winner(liveness.getOrDefault(key, List.of()), covering);
    long oldest = Long.MAX_VALUE;
    if (live != null && (live.ttl == 0 || Dates.seconds(live.expiry) > now)) {
      row.append(" live@").append(live.timestamp).append('+').append(live.ttl);
      oldest = live.timestamp;
    }
    for (Map.Entry<String, List<Version>> place :
        cells.getOrDefault(key, new TreeMap<>()).entrySet()) {
      Version cell = visibleCell(key, place.getKey(), place.getValue(), now);
      if (cell != null) {
        row.append(' ').append(place.getKey()).append('=');
        row.append(HexFormat.of().formatHex(cell.value)).append('@').append(cell.timestamp);
        row.append('+').append(cell.ttl).append('/').append(cell.expiry);
        oldest = Math.min(oldest, cell.timestamp);
      }
    }
    Version original = winner(originalKeys.getOrDefault(key, List.of()), covering);
    if (!row.isEmpty()
        && original != null
        && (!mayBePurged || oldest <= original.timestamp)
        && (live == null || live.timestamp <= original.timestamp)) {
      row.append(" as ").append(HexFormat.of().formatHex(original.value));
    }
    String text = row.toString();
    return text.isEmpty() ? "" : key + ":" + text;
  }

  private @Nullable Version visibleCell(
      String key, String place, List<Version> versions, long now) {
    byte[] bytes = HexFormat.of().parseHex(key);
    long covering = Math.max(partitionDeletion, rowDeletions.getOrDefault(key, Long.MIN_VALUE));
    int colon = place.indexOf(':');
    String column = colon < 0 ? place : place.substring(0, colon);
    covering =
        Math.max(covering, complexDeletions.getOrDefault(key + "/" + column, Long.MIN_VALUE));
    if (!Arrays.equals(bytes, RowKeys.STATIC)) {
      for (RangeTombstone range : ranges) {
        if (new Slice(range.start(), range.end()).contains(bytes, 0, bytes.length)) {
          covering = Math.max(covering, range.deletion().timestampMicros());
        }
      }
    }
    Version winner = winner(versions, covering);
    if (winner == null
        || winner.tombstone
        || (winner.ttl > 0 && Dates.seconds(winner.expiry) <= now)) {
      return null;
    }
    return winner;
  }

  private @Nullable Version winner(List<Version> versions, long covering) {
    Version winner = null;
    for (Version version : versions) {
      if (broken == Broken.TOMBSTONES && version.tombstone) {
        continue;
      }
      if (version.timestamp > covering && (winner == null || compare(version, winner) > 0)) {
        winner = version;
      }
    }
    return winner;
  }

  private int compare(Version left, Version right) {
    int order = Long.compare(left.timestamp, right.timestamp);
    order = order != 0 ? order : Boolean.compare(left.tombstone, right.tombstone);
    order =
        order != 0 ? order : Long.compare(Dates.seconds(left.expiry), Dates.seconds(right.expiry));
    order = order != 0 ? order : Integer.compare(Dates.mark(left.expiry), Dates.mark(right.expiry));
    order = order != 0 ? order : Integer.compare(right.ttl, left.ttl);
    int values = Arrays.compareUnsigned(left.value, right.value);
    return order != 0 ? order : broken == Broken.TIES ? -values : values;
  }
}
