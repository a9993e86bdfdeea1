package io.quorate.tools.copy;

import io.quorate.client.PreparedStatement;
import io.quorate.client.Row;
import io.quorate.client.Session;
import io.quorate.protocol.BoundValues;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.types.CqlType.Scalar;
import io.quorate.protocol.types.JavaValues;
import io.quorate.tools.cli.TableName;
import io.quorate.tools.copy.CopyColumn.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Imports static counters. A file repeats them in each row of a partition, so they must not be
 * added for each row. Each counter is read instead, and the difference to the file is added. That
 * can be repeated, so it also works for rows in any order. Used by one thread.
 */
final class StaticCounters {
  private final Session session;
  private final CsvValues values;
  private final List<Integer> keys;
  private final List<Integer> counters;
  private final PreparedStatement read;
  private final PreparedStatement add;

  /** The texts of the key and the counters in the last row that was imported. */
  private List<@Nullable String> last = List.of();

  StaticCounters(TableName table, List<CopyColumn> columns, Session session, CsvValues values) {
    this.session = session;
    this.values = values;
    this.keys = positions(columns, Kind.PARTITION_KEY);
    this.counters = positions(columns, Kind.STATIC);
    String where = " WHERE " + join(columns, keys, "%s = ?", " AND ");
    this.read =
        session.prepare(
            "SELECT "
                + join(columns, counters, "%s", ", ")
                + " FROM "
                + table
                + where
                + " LIMIT 1");
    this.add =
        session.prepare(
            "UPDATE " + table + " SET " + join(columns, counters, "%1$s = %1$s + ?", ", ") + where);
  }

  private static List<Integer> positions(List<CopyColumn> columns, Kind kind) {
    return IntStream.range(0, columns.size())
        .filter(i -> columns.get(i).kind() == kind)
        .boxed()
        .toList();
  }

  private static String join(
      List<CopyColumn> columns, List<Integer> positions, String pattern, String separator) {
    return positions.stream()
        .map(position -> pattern.formatted(columns.get(position).cql()))
        .collect(Collectors.joining(separator));
  }

  /** Gives the counters of a row's partition the values of the row, and waits for the cluster. */
  void write(List<@Nullable String> row) {
    List<@Nullable String> texts = new ArrayList<>();
    keys.forEach(position -> texts.add(row.get(position)));
    counters.forEach(position -> texts.add(row.get(position)));
    if (texts.equals(last)) {
      return;
    }
    List<byte @Nullable []> key = new ArrayList<>();
    for (int position : keys) {
      key.add(values.parse(read.markers().get(key.size()).type(), row.get(position)));
    }
    // At QUORUM, the read sees the increment for an earlier row.
    Row present =
        session.execute(read.bindEncoded(key).withConsistency(ConsistencyLevel.QUORUM)).first();
    List<byte @Nullable []> bound = new ArrayList<>();
    for (int position : counters) {
      byte[] wanted = values.parse(Scalar.BIGINT, row.get(position));
      long now = present == null ? 0 : number(present.bytes(bound.size()));
      bound.add(
          wanted == null
              ? BoundValues.UNSET_VALUE
              : JavaValues.encode(Scalar.BIGINT, number(wanted) - now));
    }
    bound.addAll(key);
    session.execute(add.bindEncoded(bound).withConsistency(ConsistencyLevel.QUORUM));
    last = texts;
  }

  private static long number(byte @Nullable [] value) {
    return (Long) Objects.requireNonNullElse(JavaValues.decode(Scalar.BIGINT, value), 0L);
  }
}
