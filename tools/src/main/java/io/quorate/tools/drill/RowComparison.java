package io.quorate.tools.drill;

import io.quorate.client.KeyspaceSchema.ColumnKind;
import io.quorate.client.ResultPage;
import io.quorate.client.Row;
import io.quorate.client.Session;
import io.quorate.client.Statement;
import io.quorate.client.WholeRows;
import io.quorate.client.WholeRows.Selectors;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.types.ByteComparable;
import io.quorate.protocol.types.CqlType;
import io.quorate.protocol.types.CqlType.ListType;
import io.quorate.protocol.types.CqlType.Scalar;
import io.quorate.protocol.types.Parts;
import io.quorate.tools.cli.TableName;
import io.quorate.tools.copy.CopyColumn;
import io.quorate.tools.copy.CopyColumn.Kind;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Compares the rows of a table in the running cluster with those that a backup has restored. Reads
 * both in the order of their keys, and keeps a page of each in memory.
 *
 * <p>A value that differs may have been written after the backup: its timestamp tells. Counters
 * count as new when they differ, and so do collections that the backup has with other elements. An
 * older value is lost, unless clients have sent such old timestamps since the backup.
 *
 * @param backupMicros values that were written before this time have to be in the backup
 */
record RowComparison(Session live, Session restored, long backupMicros, Backdating backdating) {
  private static final int PAGE_ROWS = 1_000;
  private static final int MAX_SUSPECTS = 100_000;

  /** A value that expires so soon may have expired between the two reads. */
  private static final int EXPIRING_SECONDS = 60;

  /** Asks the running cluster about the writes with old timestamps since the backup. */
  interface Backdating {
    /** Returns a lower bound of their timestamps. */
    long leastMicros(String keyspace, String table);
  }

  /**
   * The numbers of rows of one table.
   *
   * @param equal the same in the backup
   * @param newer written or changed since the backup, so the backup lacks the changes
   * @param deleted deleted since the backup, which has them
   * @param backdated not in the backup as they are. Their timestamps are older than the backup, but
   *     they may have been written after it
   * @param lost older than the backup, and not in it as they are
   */
  record Counts(long equal, long newer, long deleted, long backdated, long lost) {
    private Counts plus(Counts other) {
      return new Counts(
          equal + other.equal,
          newer + other.newer,
          deleted + other.deleted,
          backdated + other.backdated,
          lost + other.lost);
    }
  }

  private static final Counts NONE = new Counts(0, 0, 0, 0, 0);
  private static final Counts EQUAL = new Counts(1, 0, 0, 0, 0);
  private static final Counts NEWER = new Counts(0, 1, 0, 0, 0);
  private static final Counts DELETED = new Counts(0, 0, 1, 0, 0);

  /** Returns the numbers of rows of a table; null if it was dropped, or has another key now. */
  @Nullable Counts compare(String keyspace, String table) {
    TableName name = new TableName(keyspace, table);
    List<CopyColumn> present = CopyColumn.of(name, live);
    List<CopyColumn> saved = CopyColumn.of(name, restored);
    List<CopyColumn> keys = present.stream().filter(CopyColumn::isKey).toList();
    List<CopyColumn> savedKeys = saved.stream().filter(CopyColumn::isKey).toList();
    if (!withoutNames(keys).equals(withoutNames(savedKeys))) {
      return null;
    }
    List<CopyColumn> others = new ArrayList<>(present);
    others.retainAll(Set.copyOf(saved));
    others.removeIf(CopyColumn::isKey);

    Iterator<Row> rows = scan(live, name, keys, others, ConsistencyLevel.QUORUM);
    Iterator<Row> copies = scan(restored, name, savedKeys, others, ConsistencyLevel.ONE);
    Counts counts = NONE;
    List<Long> suspects = new ArrayList<>();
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
        counts =
            counts.plus(compareValues(others, row, order == 0 ? copy : null, statics, suspects));
        if (suspects.size() == MAX_SUSPECTS) {
          counts = counts.plus(judge(suspects, keyspace, table));
        }
      } else if (row == null || !isSamePartition(keys, row, copy) || hasClustering(keys, copy)) {
        counts = counts.plus(DELETED); // otherwise a partition without rows has got its first one
      }
      row = order <= 0 ? next(rows) : row;
      if (order >= 0) {
        earlierCopy = copy;
        copy = next(copies);
      }
    }
    return counts.plus(judge(suspects, keyspace, table));
  }

  /** Empties the list. The cluster is asked after the rows were read, so it knows their writes. */
  private Counts judge(List<Long> suspects, String keyspace, String table) {
    if (suspects.isEmpty()) {
      return NONE;
    }
    long leastMicros = backdating.leastMicros(keyspace, table);
    long lost = suspects.stream().filter(micros -> micros < leastMicros).count();
    Counts counts = new Counts(0, 0, 0, suspects.size() - lost, lost);
    suspects.clear();
    return counts;
  }

  private static boolean isSamePartition(List<CopyColumn> keys, Row row, @Nullable Row copy) {
    List<CopyColumn> partitionKey =
        keys.stream().filter(key -> key.kind() == Kind.PARTITION_KEY).toList();
    return copy != null && compareKeys(partitionKey, row, copy) == 0;
  }

  private static boolean hasClustering(List<CopyColumn> keys, @Nullable Row row) {
    return row != null && row.bytes(keys.size()) != null;
  }

  private static @Nullable Row next(Iterator<Row> rows) {
    return rows.hasNext() ? rows.next() : null;
  }

  /** Reads the token, the key columns, and each other column with its timestamp and its TTL. */
  private static Iterator<Row> scan(
      Session session,
      TableName table,
      List<CopyColumn> keys,
      List<CopyColumn> others,
      ConsistencyLevel level) {
    List<String> partitionKey = CopyColumn.names(keys, Kind.PARTITION_KEY);
    List<Selectors> selected = new ArrayList<>();
    selected.add(
        new Selectors(ColumnKind.PARTITION_KEY, "token(" + String.join(", ", partitionKey) + ")"));
    keys.forEach(key -> selected.add(key.selectors("%s")));
    others.forEach(other -> selected.add(other.selectors("%1$s, maxwritetime(%1$s), ttl(%1$s)")));
    WholeRows scan =
        new WholeRows(
            session::prepare,
            page -> session.execute(page.withConsistency(level)),
            table.toString(),
            partitionKey,
            CopyColumn.names(keys, Kind.CLUSTERING),
            selected);
    Statement query = Statement.of(scan.select()).withPageSize(PAGE_ROWS);
    Function<ResultPage, Optional<ResultPage>> next =
        page ->
            Optional.ofNullable(page.pagingState())
                .map(state -> scan.read(query.withPagingState(state), Statement::of));
    return Stream.iterate(
            Optional.of(scan.read(query, Statement::of)),
            Optional::isPresent,
            page -> page.flatMap(next))
        .flatMap(page -> page.orElseThrow().rows().stream())
        .iterator();
  }

  /** Compares two rows by the order of a scan. A partition without rows has no clustering key. */
  private static int compareKeys(List<CopyColumn> keys, Row row, Row copy) {
    int order = Long.compare(number(row.value(0)), number(copy.value(0)));
    for (int i = 1; order == 0 && i <= keys.size(); i++) {
      byte[] left = row.bytes(i);
      byte[] right = copy.bytes(i);
      if (left == null || right == null) {
        return Boolean.compare(left != null, right != null);
      }
      order = Arrays.compareUnsigned(sortKey(row, i, left), sortKey(copy, i, right));
      order = keys.get(i - 1).isDescending() ? -order : order;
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
   * @param suspects gets the least timestamp of the row's differing values, if it is older than the
   *     backup. Such a row is not counted yet
   */
  private Counts compareValues(
      List<CopyColumn> columns,
      Row row,
      @Nullable Row copy,
      @Nullable Row statics,
      List<Long> suspects) {
    boolean differs = copy == null;
    long oldestMicros = backupMicros;
    int first = row.columns().size() - 3 * columns.size();
    for (int i = first; i < row.columns().size(); i += 3) {
      Row source = columns.get((i - first) / 3).kind() == Kind.STATIC ? statics : copy;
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
      if (value != null && type != Scalar.COUNTER && hasOneTime && !isExpiring(ttl)) {
        oldestMicros = Math.min(oldestMicros, number(row.value(i + 1)));
      }
    }
    if (oldestMicros < backupMicros) {
      suspects.add(oldestMicros);
      return NONE;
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

  /** Returns the same for key columns that were renamed. */
  private static List<?> withoutNames(List<CopyColumn> keys) {
    return keys.stream().map(key -> List.of(key.kind(), key.type(), key.isDescending())).toList();
  }
}
