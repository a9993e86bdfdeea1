package io.quorate.cql.system;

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
  private static final int MAX_LITERAL_LENGTH = 64;
  private static final String CUT = "…";

  private OutlierText() {}

  /**
   * Returns the key as in a WHERE clause: {@code shop = 'lamps' AND day = 17}. Long values are cut.
   * Control characters are replaced, because the text is shown on terminals.
   */
  public static String key(TableMetadata table, Outlier.Place place) {
    List<String> relations = new ArrayList<>();
    byte[] key = bytes(place.key());
    List<ColumnMetadata> columns = table.partitionKey();
    List<byte[]> values = CompositeKey.decode(key, columns.size());
    for (int i = 0; i < columns.size(); i++) {
      relations.add(relation(columns.get(i), i < values.size() ? values.get(i) : null));
    }
    if (place.kind() != Outlier.Kind.PARTITION && !isStatic(place)) {
      addClustering(table.clustering(), bytes(place.rowKey()), relations);
    }
    return String.join(" AND ", relations).replaceAll("\\p{C}", "?");
  }

  /** Returns the column of a collection; null for other outliers, and if it was dropped. */
  public static @Nullable String column(TableMetadata table, Outlier.Place place) {
    ColumnMetadata column =
        place.kind() == Outlier.Kind.COLLECTION ? table.column(place.columnId()) : null;
    return column == null ? null : column.name();
  }

  /** Returns the subject of a sentence: {@code collection items of shop.carts where id = 7}. */
  public static String subject(TableMetadata table, Outlier.Place place) {
    String name =
        switch (place.kind()) {
          case PARTITION -> "the partition";
          case ROW -> isStatic(place) ? "the static row" : "the row";
          case COLLECTION -> {
            String column = column(table, place);
            yield column == null ? "a dropped collection" : "the collection " + column;
          }
        };
    return name + " of " + table + " where " + key(table, place);
  }

  /** Returns the subject for a row. A key with a masked column is left out. */
  public static String row(TableMetadata table, byte[] partitionKey, byte[] rowKey) {
    if (table.columns().stream()
        .anyMatch(column -> column.isPrimaryKey() && column.mask() != null)) {
      return "a row of " + table;
    }
    ByteWriter key = new ByteWriter(64);
    StoreKey.writePartition(key, 0, partitionKey, 0, partitionKey.length);
    key.put(rowKey);
    return subject(table, Outlier.Place.of(Outlier.Kind.ROW, key.bytes(), key.length(), 0));
  }

  private static boolean isStatic(Outlier.Place place) {
    return place.rowKey().equals(ByteBuffer.wrap(RowKey.staticRow()));
  }

  private static void addClustering(
      List<ColumnMetadata> columns, byte[] rowKey, List<String> relations) {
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
      relations.add(relation(columns.get(i), value));
    }
  }

  /**
   * @param value null if it was cut off
   */
  private static String relation(ColumnMetadata column, byte @Nullable [] value) {
    String literal = value == null ? CUT : literal(column.type(), value);
    return Identifiers.quoteIfNeeded(column.name())
        + " = "
        + (literal.length() <= MAX_LITERAL_LENGTH
            ? literal
            : literal.substring(0, MAX_LITERAL_LENGTH - 1) + CUT);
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
