package io.quorate.migrate.rows;

import io.quorate.client.PreparedStatement;
import io.quorate.migrate.rows.StoredItem.Bound;
import io.quorate.migrate.rows.StoredItem.PartitionDeletion;
import io.quorate.migrate.rows.StoredItem.RangeDeletion;
import io.quorate.migrate.rows.TableLayout.Column;
import io.quorate.protocol.types.BigEndian;
import io.quorate.protocol.types.ByteComparable;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Writes the tombstones of partitions and ranges with their own times.
 *
 * <p>CQL restricts a range in one column, so a range whose bounds have several becomes several
 * statements. From {@code (1, 'b')} to {@code (3, 'c')}, these are {@code c = 1 AND d >= 'b'},
 * {@code c = 3 AND d <= 'c'}, and {@code c > 1 AND c < 3}. Safe for concurrent use.
 */
final class DeletionWriter {
  private final CqlCluster target;
  private final TableLayout table;
  private final Map<String, PreparedStatement> prepared = new ConcurrentHashMap<>();

  /** A part of a WHERE clause, and the values of its markers. */
  private record Where(String text, List<byte @Nullable []> values) {
    Where and(Column column, String operator, byte @Nullable [] value) {
      List<byte @Nullable []> more = new ArrayList<>(values);
      more.add(value);
      return new Where(text + " AND " + column.name() + " " + operator + " ?", more);
    }
  }

  DeletionWriter(CqlCluster target, TableLayout table) {
    this.target = target;
    this.table = table;
  }

  void write(PartitionDeletion deletion) {
    send(partition(deletion.address()), deletion.micros());
  }

  void write(RangeDeletion deletion) {
    List<Where> parts = new ArrayList<>();
    split(partition(deletion.address()), 0, deletion.start(), deletion.end(), parts);
    parts.forEach(part -> send(part, deletion.micros()));
  }

  private Where partition(RowAddress address) {
    return new Where(table.where(true), address.values());
  }

  /** Covers the rows between two bounds among those that {@code equal} selects. */
  private void split(Where equal, int depth, Bound start, Bound end, List<Where> parts) {
    boolean hasStart = start.prefix().size() > depth;
    boolean hasEnd = end.prefix().size() > depth;
    if ((!hasStart && !start.isInclusive()) || (!hasEnd && !end.isInclusive())) {
      return;
    }
    if (!hasStart && !hasEnd) {
      parts.addAll(depth == 0 && !table.statics().isEmpty() ? allRows(equal) : List.of(equal));
      return;
    }
    Column column = table.clustering().get(depth);
    byte[] first = hasStart ? start.prefix().get(depth) : null;
    byte[] last = hasEnd ? end.prefix().get(depth) : null;
    if (first != null && last != null && ByteComparable.compare(column.type(), first, last) == 0) {
      split(equal.and(column, "=", first), depth + 1, start, end, parts);
      return;
    }
    Where between = equal;
    if (hasStart) {
      between = between.and(column, operator(!column.isDescending(), start, depth), first);
      if (start.prefix().size() > depth + 1) {
        split(equal.and(column, "=", first), depth + 1, start, Bound.OPEN, parts);
      }
    }
    if (hasEnd) {
      between = between.and(column, operator(column.isDescending(), end, depth), last);
      if (end.prefix().size() > depth + 1) {
        split(equal.and(column, "=", last), depth + 1, Bound.OPEN, end, parts);
      }
    }
    parts.add(between);
  }

  private static String operator(boolean isLower, Bound bound, int depth) {
    return (isLower ? ">" : "<")
        + (bound.isInclusive() && bound.prefix().size() == depth + 1 ? "=" : "");
  }

  /** Spares the static row. The empty value is the least of each type. */
  private List<Where> allRows(Where partition) {
    Column column = table.clustering().getFirst();
    return List.of(partition.and(column, ">=", MovedCell.NO_BYTES));
  }

  private void send(Where where, long micros) {
    PreparedStatement delete =
        prepared.computeIfAbsent(
            where.text(),
            text ->
                target.prepare("DELETE FROM " + table.name() + " USING TIMESTAMP ? WHERE " + text));
    List<byte @Nullable []> values = new ArrayList<>(where.values());
    values.addFirst(BigEndian.ofLong(micros));
    target.execute(() -> delete.bindEncoded(values));
  }
}
