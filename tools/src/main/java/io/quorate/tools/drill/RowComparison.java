package io.quorate.tools.drill;

import io.quorate.client.Row;
import io.quorate.client.Session;
import io.quorate.client.Statement;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.types.ByteComparable;
import io.quorate.protocol.types.CqlType;
import io.quorate.protocol.types.CqlType.ListType;
import io.quorate.protocol.types.CqlType.Scalar;
import io.quorate.protocol.types.Parts;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Compares the rows of a table in the running cluster with those that a backup has restored. Reads
 * both in the order of their keys, and keeps a page of each in memory.
 *
 * <p>A value that differs may have been written after the backup: its timestamp tells. Counters
 * count as new when they differ, and so do collections that the backup has with other elements.
 */
final class RowComparison {
  private static final int PAGE_ROWS = 1_000;

  /** A value that expires so soon may have expired between the two reads. */
  private static final int EXPIRING_SECONDS = 60;

  private final Session live;
  private final Session restored;
  private final long backupMicros;

  /**
   * @param backupMicros values that were written before this time have to be in the backup
   */
  RowComparison(Session live, Session restored, long backupMicros) {
    this.live = live;
    this.restored = restored;
    this.backupMicros = backupMicros;
  }

  /**
   * The numbers of rows of one table.
   *
   * @param equal the same in the backup
   * @param newer written or changed since the backup, so the backup lacks the changes
   * @param deleted deleted since the backup, which has them
   * @param lost older than the backup, and not in it as they are
   */
  record Counts(long equal, long newer, long deleted, long lost) {
    private Counts plus(Counts other) {
      return new Counts(
          equal + other.equal, newer + other.newer, deleted + other.deleted, lost + other.lost);
    }
  }

  private static final Counts EQUAL = new Counts(1, 0, 0, 0);
  private static final Counts NEWER = new Counts(0, 1, 0, 0);
  private static final Counts DELETED = new Counts(0, 0, 1, 0);
  private static final Counts LOST = new Counts(0, 0, 0, 1);

  /**
   * A column as the schema describes it.
   *
   * @param kind partition_key, clustering, regular or static
   */
  private record Column(String name, String kind, int position, String type, boolean descending) {
    boolean isKey() {
      return position >= 0;
    }

    boolean isPartitionKey() {
      return kind.equals("partition_key");
    }

    /** Returns the same for a key column that was renamed. */
    Column withoutName() {
      return new Column("", kind, position, type, descending);
    }
  }

  /** Returns the numbers of rows of a table; null if it was dropped, or has another key now. */
  @Nullable Counts compare(String keyspace, String table) {
    List<Column> present = columns(live, keyspace, table);
    List<Column> saved = columns(restored, keyspace, table);
    List<Column> keys = keys(present);
    if (!withoutNames(keys).equals(withoutNames(keys(saved)))) {
      return null;
    }
    List<Column> others = new ArrayList<>(present);
    others.retainAll(Set.copyOf(saved));
    others.removeIf(Column::isKey);
    String from = quoted(keyspace) + "." + quoted(table);
    Iterator<Row> rows = scan(live, from, keys, others, ConsistencyLevel.QUORUM);
    Iterator<Row> copies = scan(restored, from, keys(saved), others, ConsistencyLevel.ONE);
    Counts counts = new Counts(0, 0, 0, 0);
    Row row = next(rows);
    Row copy = next(copies);
    Row earlierCopy = null;
    while (row != null || copy != null) {
      int order = row == null ? 1 : copy == null ? -1 : compareKeys(keys, row, copy);
      if (row != null && order <= 0) {
        Row statics =
            isSamePartition(keys, row, copy)
                ? copy
                : isSamePartition(keys, row, earlierCopy) ? earlierCopy : null;
        counts = counts.plus(compareValues(others, row, order == 0 ? copy : null, statics));
      } else if (row == null || !isSamePartition(keys, row, copy) || hasClustering(keys, copy)) {
        counts = counts.plus(DELETED); // otherwise a partition without rows has got its first one
      }
      row = order <= 0 ? next(rows) : row;
      if (order >= 0) {
        earlierCopy = copy;
        copy = next(copies);
      }
    }
    return counts;
  }

  private static boolean isSamePartition(List<Column> keys, Row row, @Nullable Row copy) {
    List<Column> partitionKey = keys.stream().filter(Column::isPartitionKey).toList();
    return copy != null && compareKeys(partitionKey, row, copy) == 0;
  }

  private static boolean hasClustering(List<Column> keys, @Nullable Row row) {
    return row != null && row.bytes(keys.size()) != null;
  }

  private static @Nullable Row next(Iterator<Row> rows) {
    return rows.hasNext() ? rows.next() : null;
  }

  /** Reads the token, the key columns, and each other column with its timestamp and its TTL. */
  private static Iterator<Row> scan(
      Session session,
      String table,
      List<Column> keys,
      List<Column> others,
      ConsistencyLevel level) {
    List<String> selected = new ArrayList<>();
    selected.add(
        keys.stream()
            .filter(Column::isPartitionKey)
            .map(Column::name)
            .collect(Collectors.joining(", ", "token(", ")")));
    keys.forEach(key -> selected.add(key.name()));
    others.forEach(
        other -> selected.add("%1$s, maxwritetime(%1$s), ttl(%1$s)".formatted(other.name())));
    Statement query = Statement.of("SELECT " + String.join(", ", selected) + " FROM " + table);
    return session.execute(query.withConsistency(level).withPageSize(PAGE_ROWS)).iterator();
  }

  /** Compares two rows by the order of a scan. A partition without rows has no clustering key. */
  private static int compareKeys(List<Column> keys, Row row, Row copy) {
    int order = Long.compare(number(row.value(0)), number(copy.value(0)));
    for (int i = 1; order == 0 && i <= keys.size(); i++) {
      byte[] left = row.bytes(i);
      byte[] right = copy.bytes(i);
      if (left == null || right == null) {
        return Boolean.compare(left != null, right != null);
      }
      order = Arrays.compareUnsigned(sortKey(row, i, left), sortKey(copy, i, right));
      order = keys.get(i - 1).descending() ? -order : order;
    }
    return order;
  }

  /** Returns bytes that stay the same when a user type gets a field. */
  private static byte[] sortKey(Row row, int column, byte[] value) {
    return ByteComparable.sortKey(row.columns().get(column).type(), value);
  }

  private static long number(@Nullable Object value) {
    return ((Number) Objects.requireNonNull(value)).longValue();
  }

  /**
   * @param copy the same row in the backup
   * @param statics any row of the same partition in the backup, which has its static values
   */
  private Counts compareValues(
      List<Column> columns, Row row, @Nullable Row copy, @Nullable Row statics) {
    boolean differs = copy == null;
    int first = row.columns().size() - 3 * columns.size();
    for (int i = first; i < row.columns().size(); i += 3) {
      Row source = columns.get((i - first) / 3).kind().equals("static") ? statics : copy;
      CqlType type = row.columns().get(i).type();
      byte[] value = row.bytes(i);
      byte[] saved = source == null ? null : source.bytes(i);
      if (isSame(type, value, source == null ? type : source.columns().get(i).type(), saved)) {
        continue;
      }
      differs = true;
      // A value that is null now was deleted since. So may be elements, which have a list of TTLs.
      Object ttl = row.value(i + 2);
      boolean hasOneTime = saved == null || !(row.columns().get(i + 2).type() instanceof ListType);
      if (value != null
          && type != Scalar.COUNTER
          && hasOneTime
          && number(row.value(i + 1)) < backupMicros
          && !isExpiring(ttl)) {
        return LOST;
      }
    }
    return differs ? NEWER : EQUAL;
  }

  private static boolean isExpiring(@Nullable Object ttl) {
    return ttl instanceof List<?> ofElements
        ? ofElements.stream().allMatch(RowComparison::isExpiring)
        : ttl != null && number(ttl) <= EXPIRING_SECONDS;
  }

  /**
   * Compares two values. The saved one lacks the fields that its user types have got since. A user
   * type that was created again may have other fields altogether.
   */
  private static boolean isSame(
      CqlType type, byte @Nullable [] value, CqlType savedType, byte @Nullable [] saved) {
    if (Arrays.equals(value, saved)) {
      return true;
    }
    if (value == null
        || saved == null
        || type instanceof Scalar
        || type.kind() != savedType.kind()) {
      return false;
    }
    List<byte @Nullable []> parts = Parts.split(type, value);
    List<byte @Nullable []> savedParts = Parts.split(savedType, saved);
    for (int i = 0; i < Math.max(parts.size(), savedParts.size()); i++) {
      if (!isSame(
          type.parts().get(i % type.parts().size()),
          i < parts.size() ? parts.get(i) : null,
          savedType.parts().get(i % savedType.parts().size()),
          i < savedParts.size() ? savedParts.get(i) : null)) {
        return false;
      }
    }
    return true;
  }

  private static List<Column> columns(Session session, String keyspace, String table) {
    List<Column> columns = new ArrayList<>();
    for (Row column :
        session.execute(
            "SELECT * FROM system_schema.columns WHERE keyspace_name = ? AND table_name = ?",
            keyspace,
            table)) {
      columns.add(
          new Column(
              quoted(text(column, "column_name")),
              text(column, "kind"),
              column.getInt("position"),
              text(column, "type"),
              text(column, "clustering_order").equals("desc")));
    }
    return columns;
  }

  /** Returns the columns of the primary key, in their order. */
  private static List<Column> keys(List<Column> columns) {
    return columns.stream()
        .filter(Column::isKey)
        .sorted(
            Comparator.<Column, Boolean>comparing(key -> key.kind().equals("clustering"))
                .thenComparingInt(Column::position))
        .toList();
  }

  private static List<Column> withoutNames(List<Column> keys) {
    return keys.stream().map(Column::withoutName).toList();
  }

  private static String text(Row row, String column) {
    return Objects.requireNonNull(row.getString(column));
  }

  private static String quoted(String name) {
    return '"' + name.replace("\"", "\"\"") + '"';
  }
}
