package io.quorate.cql.system;

import io.quorate.environment.Printable;
import io.quorate.metadata.retired.Removal;
import io.quorate.metadata.roles.Access;
import io.quorate.metadata.roles.Permission;
import io.quorate.metadata.roles.Resource;
import io.quorate.metadata.schema.ColumnMetadata;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.protocol.types.ByteSink;
import io.quorate.protocol.types.CompositeKey;
import io.quorate.protocol.types.CqlType;
import io.quorate.protocol.types.Identifiers;
import io.quorate.protocol.types.InvalidValueException;
import io.quorate.protocol.types.RowKey;
import io.quorate.protocol.types.ValueFormat;
import io.quorate.sstable.row.ByteWriter;
import io.quorate.sstable.row.Outlier;
import io.quorate.sstable.row.StoreKey;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The key of an {@link Outlier} as text. Stateless. */
public final class OutlierText {
  /** Stands for the value of a masked column, whatever its mask is. */
  public static final String MASKED = "****";

  private static final int MAX_LITERAL_LENGTH = 64;
  private static final String CUT = "…";

  private OutlierText() {}

  /**
   * Returns the key as in a WHERE clause: {@code shop = 'lamps' AND day = 17}. Long values are cut.
   * Control characters are escaped, because the text is shown on terminals.
   *
   * @param viewer needs {@code SELECT} to see any value, and {@code UNMASK} for a masked one
   */
  public static String key(TableMetadata table, Outlier.Place place, Access viewer) {
    List<String> relations = new ArrayList<>(List.of(partition(table, bytes(place.key()), viewer)));
    if (place.kind() != Outlier.Kind.PARTITION && !isStatic(place)) {
      addClustering(table, bytes(place.rowKey()), viewer, relations);
    }
    return String.join(" AND ", relations);
  }

  /** Like {@link #key}, for a partition key or its beginning. */
  public static String partition(TableMetadata table, byte[] key, Access viewer) {
    List<String> relations = new ArrayList<>();
    List<ColumnMetadata> columns = table.partitionKey();
    List<byte[]> values = CompositeKey.decode(key, columns.size());
    for (int i = 0; i < columns.size(); i++) {
      relations.add(
          relation(table, columns.get(i), i < values.size() ? values.get(i) : null, viewer));
    }
    return String.join(" AND ", relations);
  }

  /** Returns whether a viewer gets {@link #MASKED} in place of the value of a column. */
  public static boolean isMasked(TableMetadata table, ColumnMetadata column, Access viewer) {
    TableMetadata stored = table.stored();
    Resource rows = Resource.table(stored.keyspace(), stored.name());
    return Removal.isHidden(stored.toString())
        || !viewer.has(Permission.SELECT, rows)
        || (column.mask() != null && !viewer.has(Permission.UNMASK, rows));
  }

  /** Returns the column of a collection; null for other outliers, and if it was dropped. */
  public static @Nullable String column(TableMetadata table, Outlier.Place place) {
    ColumnMetadata column =
        place.kind() == Outlier.Kind.COLLECTION ? table.column(place.columnId()) : null;
    return column == null ? null : column.name();
  }

  /** Returns the subject of a sentence: {@code collection items of shop.carts where id = 7}. */
  public static String subject(TableMetadata table, Outlier.Place place, Access viewer) {
    String name =
        switch (place.kind()) {
          case PARTITION -> "the partition";
          case ROW -> isStatic(place) ? "the static row" : "the row";
          case COLLECTION -> {
            String column = column(table, place);
            yield column == null ? "a dropped collection" : "the collection " + column;
          }
        };
    return name + " of " + table + " where " + key(table, place, viewer);
  }

  /** Returns the subject for a row. A key with a masked column is left out. */
  public static String row(TableMetadata table, byte[] partitionKey, byte[] rowKey) {
    if (table.hasMaskedKey()) {
      return "a row of " + table;
    }
    ByteWriter key = new ByteWriter(64);
    StoreKey.writePartition(key, 0, partitionKey, 0, partitionKey.length);
    key.put(rowKey);
    return subject(
        table, Outlier.Place.of(Outlier.Kind.ROW, key.bytes(), key.length(), 0), Access.READER);
  }

  private static boolean isStatic(Outlier.Place place) {
    return place.rowKey().equals(ByteBuffer.wrap(RowKey.staticRow()));
  }

  private static void addClustering(
      TableMetadata table, byte[] rowKey, Access viewer, List<String> relations) {
    List<ColumnMetadata> columns = table.clustering();
    ByteSink values = new ByteSink();
    int[] ends = new int[columns.size()];
    Arrays.fill(ends, -1);
    try {
      RowKey.decode(
          columns.stream().map(each -> new RowKey.Column(each.type(), each.descending())).toList(),
          rowKey,
          0,
          rowKey.length,
          values,
          ends);
    } catch (InvalidValueException e) {
      // The end of a long key is missing. The values before the cut are shown.
    }
    byte[] all = values.toByteArray();
    for (int i = 0; i < ends.length; i++) {
      byte[] value =
          ends[i] < 0 ? null : Arrays.copyOfRange(all, i == 0 ? 0 : ends[i - 1], ends[i]);
      relations.add(relation(table, columns.get(i), value, viewer));
    }
  }

  /**
   * @param value null if it was cut off
   */
  private static String relation(
      TableMetadata table, ColumnMetadata column, byte @Nullable [] value, Access viewer) {
    String literal =
        isMasked(table, column, viewer)
            ? MASKED
            : value == null ? CUT : literal(column.type(), value);
    String shown =
        literal.length() <= MAX_LITERAL_LENGTH
            ? literal
            : literal.substring(0, MAX_LITERAL_LENGTH - 1) + CUT;
    return Printable.line(Identifiers.quoteIfNeeded(column.name()) + " = " + shown);
  }

  private static String literal(CqlType type, byte[] value) {
    try {
      return ValueFormat.toCql(type, value);
    } catch (InvalidValueException e) {
      return "0x" + HexFormat.of().formatHex(value) + CUT; // the end of a long key is missing
    }
  }

  private static byte[] bytes(ByteBuffer buffer) {
    byte[] bytes = new byte[buffer.remaining()];
    buffer.get(0, bytes);
    return bytes;
  }
}
