package io.quorate.sstable.row;

import io.quorate.environment.Crc32c;
import io.quorate.sstable.row.FragmentReader.Entry;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * A partition, row or collection that is unusually large, or has many tombstones. Each SSTable
 * records its own outliers, and those of a table are their {@linkplain #sum sum}.
 *
 * <pre>
 * Outlier := kind u8 (0 partition, 1 row, 2 collection) | token i64
 *          | keyLength uvarint | key | rowKeyLength uvarint | rowKey | rowKeyCrc32c u32
 *          | columnId uvarint | bytes i64 | items i64 | tombstones i64
 * </pre>
 *
 * @param bytes size of keys and values before compression
 * @param items rows of a partition, cells of a row, or elements of a collection
 * @param tombstones deletions of any kind, including range tombstones
 */
public record Outlier(Place place, long bytes, long items, long tombstones) {
  /** The number of outliers that an SSTable or a table keeps for each kind and measure. */
  public static final int MAX_KEPT = 16;

  /** Keys are cut to this length. */
  public static final int MAX_KEY_BYTES = 512;

  /** The kinds of outliers. Each is a part of the kind before it. */
  public enum Kind {
    PARTITION,
    ROW,
    COLLECTION;

    /** Returns the name in lower case. */
    public String text() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /** The figures by which outliers are ranked. */
  public enum Measure {
    BYTES,
    ITEMS,
    TOMBSTONES
  }

  /**
   * The position of an outlier in its table. The token and the checksum tell keys apart that were
   * cut.
   *
   * @param key the partition key
   * @param rowKey empty for a partition
   * @param rowKeyCrc checksum of the whole row key
   * @param columnId the column of a collection; otherwise 0
   */
  public record Place(
      Kind kind, long token, ByteBuffer key, ByteBuffer rowKey, int rowKeyCrc, int columnId) {
    /**
     * Returns the place that a {@link StoreKey} names.
     *
     * @param length the end of the row key, or of the partition key for a partition
     */
    public static Place of(Kind kind, byte[] storeKey, int length, int columnId) {
      int rowOffset = StoreKey.partitionLength(storeKey, 0);
      return new Place(
          kind,
          StoreKey.token(storeKey, 0),
          cut(storeKey, StoreKey.KEY_OFFSET, rowOffset),
          cut(storeKey, rowOffset, length),
          Crc32c.of(storeKey, rowOffset, length - rowOffset),
          columnId);
    }

    private static ByteBuffer cut(byte[] bytes, int from, int to) {
      return ByteBuffer.wrap(Arrays.copyOfRange(bytes, from, Math.min(to, from + MAX_KEY_BYTES)));
    }

    /** Returns whether a mutation with the token of this place writes to this place. */
    public boolean isWrittenBy(Mutation mutation) {
      byte[] bytes = mutation.bytes();
      FragmentReader fragment =
          new FragmentReader().reset(bytes, mutation.fragmentOffset(), mutation.fragmentLength());
      for (Entry entry = fragment.next(); entry != Entry.END; entry = fragment.next()) {
        if (kind == Kind.PARTITION) {
          return true;
        }
        if (entry == Entry.ROW
            && Crc32c.of(bytes, fragment.keyOffset(), fragment.keyLength()) == rowKeyCrc) {
          return kind == Kind.ROW || hasColumn(fragment.row(new RowReader()));
        }
      }
      return false;
    }

    private boolean hasColumn(RowReader row) {
      while (row.nextCell()) {
        if (row.columnId() == columnId && row.hasPath()) {
          return true;
        }
      }
      return false;
    }
  }

  public long amount(Measure measure) {
    return switch (measure) {
      case BYTES -> bytes;
      case ITEMS -> items;
      case TOMBSTONES -> tombstones;
    };
  }

  /**
   * Adds up the outliers of several SSTables by their places. A value that was overwritten counts
   * once for each SSTable that still has it.
   */
  public static List<Outlier> sum(Stream<Outlier> parts) {
    Map<Place, Outlier> sums = new LinkedHashMap<>();
    parts.forEach(part -> sums.merge(part.place, part, Outlier::plus));
    return top(sums.values(), MAX_KEPT);
  }

  private Outlier plus(Outlier other) {
    return new Outlier(
        place, bytes + other.bytes, items + other.items, tombstones + other.tombstones);
  }

  /**
   * Returns the outliers that are among the first {@code count} of their kind in any measure. They
   * are sorted by kind, and then by size, the largest first.
   */
  public static List<Outlier> top(Collection<Outlier> outliers, int count) {
    Set<Outlier> top = new LinkedHashSet<>();
    for (Kind kind : Kind.values()) {
      for (Measure measure : Measure.values()) {
        outliers.stream()
            .filter(each -> each.place.kind == kind && each.amount(measure) > 0)
            .sorted(Comparator.comparingLong(each -> -each.amount(measure)))
            .limit(count)
            .forEach(top::add);
      }
    }
    Comparator<Outlier> byKind = Comparator.comparing(each -> each.place.kind);
    return top.stream().sorted(byKind.thenComparingLong(each -> -each.bytes)).toList();
  }

  @SuppressWarnings({"EnumOrdinal", "ByteBufferBackingArray"}) // the keys wrap whole arrays
  public void write(ByteWriter out) {
    out.putByte(place.kind.ordinal());
    out.putLong(place.token);
    out.putLengthPrefixed(place.key.array(), 0, place.key.limit());
    out.putLengthPrefixed(place.rowKey.array(), 0, place.rowKey.limit());
    out.putInt(place.rowKeyCrc);
    out.putUvarint(place.columnId);
    out.putLong(bytes);
    out.putLong(items);
    out.putLong(tombstones);
  }

  @SuppressWarnings("EnumOrdinal")
  public static Outlier read(ByteReader in) {
    int kind = in.readByte();
    if (kind >= Kind.values().length) {
      throw new MalformedException("an outlier of kind " + kind);
    }
    Place place =
        new Place(
            Kind.values()[kind],
            in.readLong(),
            ByteBuffer.wrap(in.readBytes(in.readLength())),
            ByteBuffer.wrap(in.readBytes(in.readLength())),
            in.readInt(),
            in.readUvarint());
    return new Outlier(place, in.readLong(), in.readLong(), in.readLong());
  }
}
