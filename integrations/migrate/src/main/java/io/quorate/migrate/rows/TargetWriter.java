package io.quorate.migrate.rows;

import io.quorate.client.PreparedStatement;
import io.quorate.client.ServerException;
import io.quorate.client.Statement;
import io.quorate.client.WholeRows;
import io.quorate.migrate.rows.RowDifference.Pair;
import io.quorate.migrate.rows.StoredItem.StoredRow;
import io.quorate.migrate.rows.TableLayout.Column;
import io.quorate.protocol.BoundValues;
import io.quorate.protocol.types.BigEndian;
import io.quorate.protocol.types.CqlType;
import io.quorate.protocol.types.Identifiers;
import io.quorate.protocol.types.Parts;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Removes the differences of rows by ordinary statements, which any CQL server accepts. Cells with
 * the same write time and expiry share a statement:
 *
 * <pre>
 *   UPDATE t USING TIMESTAMP ? SET m = m - ?, l = l - ? WHERE k = ?           removes elements
 *   INSERT INTO t (k, v) VALUES (?, ?) USING TIMESTAMP ? AND TTL ?            has the row marker
 *   UPDATE t USING TIMESTAMP ? AND TTL ? SET v = ?, m = m + ?, u.f = ? ...    writes all others
 * </pre>
 *
 * <p>A collection is never assigned, because that would delete the elements with older write times.
 * A cell is deleted at its own write time, so that any later write still wins. Safe for concurrent
 * use.
 */
final class TargetWriter {
  /** Larger rows are written in several requests. */
  private static final int REQUEST_BYTES = 256 << 10;

  private static final int REQUEST_STATEMENTS = 100;

  private final CqlCluster target;
  private final TableLayout table;
  private final Statements ofRegularRows;
  private final Statements ofStaticRows;

  TargetWriter(CqlCluster target, TableLayout table) {
    this.target = target;
    this.table = table;
    this.ofRegularRows = new Statements(false);
    this.ofStaticRows = new Statements(true);
  }

  /**
   * Makes the target's row equal to the source's.
   *
   * @param nowMicros the write time where the source shows none, such as that of a deletion
   * @param overrides whether to use that time also for cells that a tombstone in the target hides
   */
  void write(RowDifference difference, long nowMicros, boolean overrides) {
    try {
      new Plan(difference, nowMicros, overrides, false).send();
    } catch (ServerException refused) {
      if (!WholeRows.isTooLarge(refused) || difference.stored() != null) {
        throw refused;
      }
      // The target cannot read a list to remove its elements. Removals precede all appends.
      new Plan(difference, nowMicros, true, true).send();
    }
  }

  /** Writes small rows in one request. All their writes must be idempotent. */
  void writeTogether(List<RowDifference> differences, long nowMicros) {
    List<Plan> plans =
        differences.stream().map(row -> new Plan(row, nowMicros, false, false)).toList();
    plans.forEach(Plan::prepare);
    if (plans.stream().allMatch(plan -> plan.writes.isEmpty())) {
      return;
    }
    target.execute(() -> {
      List<Statement> bound = new ArrayList<>();
      plans.forEach(plan -> plan.writes.forEach(write -> bound.add(plan.bind(write))));
      return Statement.unloggedBatch(bound);
    });
  }

  private enum Verb {
    DELETE,
    /** Deletes all elements of collections. */
    CLEAR,
    REMOVE,
    /** Makes the server read the lists, so it is apart from the other removals. */
    REMOVE_FROM_LISTS,
    INSERT,
    UPDATE,
    PREPEND;

    boolean hasTtl() {
      return this == INSERT || this == UPDATE || this == PREPEND;
    }
  }

  /** The statements for one kind of rows. They have markers for all columns; most stay unset. */
  private final class Statements {
    private final boolean isStatic;
    private final List<Column> columns;
    private final Map<Verb, PreparedStatement> prepared = new ConcurrentHashMap<>();

    Statements(boolean isStatic) {
      this.isStatic = isStatic;
      this.columns = table.cellColumns(isStatic);
    }

    PreparedStatement of(Verb verb) {
      return prepared.computeIfAbsent(verb, _ -> target.prepare(text(verb)));
    }

    private String text(Verb verb) {
      List<String> parts =
          columns.stream().flatMap(column -> parts(verb, column).stream()).toList();
      String where = " WHERE " + table.where(isStatic);
      String using =
          table.hasCounters()
              ? ""
              : verb.hasTtl() ? " USING TIMESTAMP ? AND TTL ?" : " USING TIMESTAMP ?";
      return switch (verb) {
        case DELETE -> "DELETE FROM " + table.name() + using + where;
        case CLEAR, REMOVE, REMOVE_FROM_LISTS, UPDATE, PREPEND ->
            "UPDATE " + table.name() + using + " SET " + String.join(", ", parts) + where;
        case INSERT -> {
          List<String> names = new ArrayList<>(parts);
          table.keyColumns(isStatic).forEach(column -> names.add(column.name()));
          yield "INSERT INTO %s (%s) VALUES (?%s) USING TIMESTAMP ? AND TTL ?"
              .formatted(table.name(), String.join(", ", names), ", ?".repeat(names.size() - 1));
        }
      };
    }

    /** Returns a part of a statement for each marker that a column has in it. */
    private static List<String> parts(Verb verb, Column column) {
      String name = column.name();
      CqlType type = column.type();
      if (markers(verb, column) == 0) {
        return List.of();
      } else if (verb == Verb.INSERT) {
        return List.of(name);
      } else if (verb == Verb.CLEAR) {
        return List.of(name + " = ?");
      } else if (verb == Verb.PREPEND) {
        return List.of(name + " = ? + " + name);
      } else if (type.isMultiCell() && type instanceof CqlType.UserType user) {
        return user.fieldNames().stream()
            .map(field -> name + "." + Identifiers.quoteIfNeeded(field) + " = ?")
            .toList();
      } else if (type.isMultiCell() || column.isCounter()) {
        return List.of(name + " = " + name + (verb.hasTtl() ? " + ?" : " - ?"));
      }
      return List.of(name + " = ?");
    }

    static int markers(Verb verb, Column column) {
      CqlType type = column.type();
      return switch (verb) {
        case DELETE -> 0;
        case CLEAR -> type.isMultiCell() ? 1 : 0;
        case PREPEND, REMOVE_FROM_LISTS -> column.isList() ? 1 : 0;
        case REMOVE -> type.isMultiCell() && type.isCollection() && !column.isList() ? 1 : 0;
        case INSERT -> type.isMultiCell() ? 0 : 1;
        case UPDATE -> type.isMultiCell() && !type.isCollection() ? type.parts().size() : 1;
      };
    }
  }

  private record Times(Verb verb, long writeMicros, long expirySeconds) {}

  /** One statement, with the cells that it writes or removes. */
  private static final class Write {
    final Times times;
    final Map<Integer, List<Pair>> columns = new HashMap<>();
    int bytes;

    Write(Times times) {
      this.times = times;
    }
  }

  /** The statements for one row, in the order in which they must be applied. */
  private final class Plan {
    private final Statements statements;
    private final RowDifference difference;
    private final boolean overrides;
    private final boolean clearsLists;
    private final long nowMicros;
    private final List<Write> writes = new ArrayList<>();
    private final Map<Times, Write> open = new HashMap<>();
    private final Map<Integer, Long> latestInLists = new HashMap<>();

    Plan(RowDifference difference, long nowMicros, boolean overrides, boolean clearsLists) {
      this.clearsLists = clearsLists;
      this.statements = difference.address().isStatic() ? ofStaticRows : ofRegularRows;
      this.nowMicros = nowMicros;
      this.difference = difference;
      this.overrides = overrides;
      MovedRow source = difference.source();
      if (source == null && !statements.isStatic) {
        long latest =
            difference.pairs().stream().mapToLong(this::deletionMicros).max().orElse(nowMicros);
        add(new Times(Verb.DELETE, latest, MovedCell.NEVER));
        return;
      }
      difference.pairs().stream().filter(pair -> pair.source() == null).forEach(this::remove);
      Times marker = null;
      StoredRow stored = difference.stored();
      if (stored != null) {
        addDeletions(stored);
        MovedCell cell = stored.marker();
        if (cell != null) {
          marker = new Times(Verb.INSERT, cell.writeMicros(), cell.expirySeconds());
        }
      } else if (source != null && !statements.isStatic && !table.hasCounters()) {
        marker = marker(source);
      }
      if (marker != null) {
        add(marker);
      }
      for (Pair pair : difference.pairs()) {
        if (pair.source() != null) {
          write(pair, pair.source(), marker);
        }
      }
    }

    private void addDeletions(StoredRow stored) {
      if (stored.deletedMicros() != StoredItem.NOT_DELETED) {
        add(new Times(Verb.DELETE, stored.deletedMicros(), MovedCell.NEVER));
      }
      for (int column = 0; column < statements.columns.size(); column++) {
        long micros = stored.clearedMicros()[column];
        if (micros != StoredItem.NOT_DELETED) {
          clear(column, micros);
        }
      }
    }

    private void clear(int column, long upToMicros) {
      // An assignment deletes the elements up to one microsecond before its own time.
      Times times = new Times(Verb.CLEAR, upToMicros + 1, MovedCell.NEVER);
      Objects.requireNonNullElseGet(open.get(times), () -> add(times))
          .columns
          .put(column, List.of());
    }

    /**
     * CQL does not show the row marker, which keeps a row without cells alive. Most rows come from
     * an INSERT, so the marker gets the times of the cell that lives longest.
     */
    private Times marker(MovedRow source) {
      MovedCell longest = null;
      for (List<MovedCell> cells : source.columns()) {
        for (MovedCell cell : cells) {
          if (longest == null
              || cell.expirySeconds() > longest.expirySeconds()
              || (cell.expirySeconds() == longest.expirySeconds()
                  && cell.writeMicros() > longest.writeMicros())) {
            longest = cell;
          }
        }
      }
      return longest == null
          ? new Times(Verb.INSERT, nowMicros, MovedCell.UNKNOWN)
          : new Times(Verb.INSERT, writeMicros(longest, null), longest.expirySeconds());
    }

    private long writeMicros(MovedCell cell, @Nullable MovedCell present) {
      long micros = cell.writeMicros() == MovedCell.UNKNOWN ? nowMicros : cell.writeMicros();
      if (present == null || present.writeMicros() == MovedCell.UNKNOWN) {
        return overrides ? Math.max(micros, nowMicros) : micros;
      }
      // No tombstone is later than a cell that can be read. Equal write times are tried first.
      boolean loses =
          present.writeMicros() > micros || (overrides && present.writeMicros() == micros);
      return loses ? present.writeMicros() + 1 : micros;
    }

    private long deletionMicros(Pair pair) {
      long micros = Objects.requireNonNull(pair.target()).writeMicros();
      return overrides || micros == MovedCell.UNKNOWN ? Math.max(micros, nowMicros) : micros;
    }

    private void remove(Pair pair) {
      Column column = statements.columns.get(pair.column());
      if (column.isCounter()) {
        String cql =
            "DELETE %s FROM %s WHERE %s"
                .formatted(column.name(), table.name(), table.where(statements.isStatic));
        PreparedStatement delete = target.prepare(cql);
        target.execute(() -> delete.bindEncoded(difference.address().values()));
        return;
      }
      // A list removes all elements with a value at once, so the latest write time must cover them.
      long micros = column.isList() ? latestInList(pair.column()) : deletionMicros(pair);
      if (column.isList() && clearsLists) {
        clear(pair.column(), nowMicros - 1);
        return;
      }
      Verb verb =
          column.isList()
              ? Verb.REMOVE_FROM_LISTS
              : Statements.markers(Verb.REMOVE, column) > 0 ? Verb.REMOVE : Verb.UPDATE;
      put(new Times(verb, micros, MovedCell.NEVER), pair, Objects.requireNonNull(pair.target()));
    }

    private long latestInList(int column) {
      return latestInLists.computeIfAbsent(
          column,
          _ ->
              difference.pairs().stream()
                  .filter(pair -> pair.column() == column && pair.target() != null)
                  .mapToLong(this::deletionMicros)
                  .max()
                  .orElseThrow());
    }

    private void write(Pair pair, MovedCell cell, @Nullable Times marker) {
      Column column = statements.columns.get(pair.column());
      long micros = writeMicros(cell, pair.target());
      Times insert = new Times(Verb.INSERT, micros, cell.expirySeconds());
      Times times =
          insert.equals(marker) && !column.type().isMultiCell()
              ? insert
              : new Times(
                  column.isList() && difference.stored() != null ? Verb.PREPEND : Verb.UPDATE,
                  micros,
                  cell.expirySeconds());
      if (!column.isList()) {
        put(times, pair, cell);
        return;
      }
      // An element must follow the one before it, so it cannot join an earlier statement.
      Write earlier = open.get(times);
      if (earlier != null && !earlier.equals(writes.getLast())) {
        open.remove(times);
      }
      put(times, pair, cell);
    }

    private void put(Times times, Pair pair, MovedCell cell) {
      Write write = open.get(times);
      if (write == null || write.bytes > REQUEST_BYTES) {
        write = add(times);
      }
      write.columns.computeIfAbsent(pair.column(), _ -> new ArrayList<>()).add(pair);
      write.bytes += cell.path().length + cell.value().length + 2 * Integer.BYTES;
    }

    private Write add(Times times) {
      Write write = new Write(times);
      writes.add(write);
      open.put(times, write);
      return write;
    }

    /** Prepares the statements outside of a request, because that takes a request itself. */
    void prepare() {
      writes.forEach(write -> statements.of(write.times.verb()));
    }

    /** Sends the statements in batches, one after the other. A batch is applied atomically. */
    void send() {
      prepare();
      for (int first = 0, end = 0; first < writes.size(); first = end) {
        for (int bytes = 0;
            end < writes.size() && bytes < REQUEST_BYTES && end - first < REQUEST_STATEMENTS; ) {
          bytes += writes.get(end++).bytes;
        }
        List<Write> batch = writes.subList(first, end);

        target.execute(
            difference.isIdempotent(),
            () ->
                batch.size() == 1
                    ? bind(batch.getFirst())
                    : Statement.unloggedBatch(batch.stream().map(this::bind).toList()));
      }
    }

    private Statement bind(Write write) {
      Verb verb = write.times.verb();
      List<byte @Nullable []> values = new ArrayList<>();
      for (int i = 0; i < statements.columns.size(); i++) {
        Column column = statements.columns.get(i);
        int first = values.size();
        values.addAll(
            Collections.nCopies(Statements.markers(verb, column), BoundValues.UNSET_VALUE));
        if (verb == Verb.CLEAR) {
          if (write.columns.containsKey(i)) {
            values.set(first, null);
          }
          continue;
        }
        List<Pair> pairs = write.columns.getOrDefault(i, List.of());
        if (column.type().isMultiCell() && column.type().isCollection()) {
          // Cassandra 5.0 fails to append an unset list, so a collection is empty instead.
          if (values.size() > first) {
            values.set(
                first,
                elements(column.type(), verb, verb == Verb.PREPEND ? pairs.reversed() : pairs));
          }
          continue;
        }
        for (Pair pair : pairs) {
          MovedCell cell = Objects.requireNonNullElse(pair.source(), pair.target());
          int field = column.type().isMultiCell() ? cell.fieldPosition() : 0;
          values.set(
              first + field,
              pair.source() == null
                  ? null
                  : column.isCounter() ? increment(cell, pair.target()) : cell.value());
        }
      }
      values.addAll(difference.address().values());
      if (!table.hasCounters()) {
        values.addAll(verb == Verb.INSERT ? values.size() : 0, using(write.times));
      }
      return statements.of(verb).bindEncoded(values);
    }

    /**
     * The TTL is counted at each attempt. It is always given, so the table's default is not used.
     */
    private static List<byte[]> using(Times times) {
      byte[] timestamp = BigEndian.ofLong(times.writeMicros());
      if (!times.verb().hasTtl()) {
        return List.of(timestamp);
      }
      long expiry = times.expirySeconds();
      // A value that stays too long can still be deleted.
      int ttl =
          expiry == MovedCell.NEVER || expiry == MovedCell.UNKNOWN
              ? 0
              : Math.toIntExact(Math.max(1, expiry - System.currentTimeMillis() / 1000));
      return List.of(timestamp, BigEndian.ofInt(ttl));
    }

    private static byte[] increment(MovedCell wanted, @Nullable MovedCell present) {
      long missing =
          ByteBuffer.wrap(wanted.value()).getLong()
              - (present == null ? 0 : ByteBuffer.wrap(present.value()).getLong());
      return BigEndian.ofLong(missing);
    }

    /** Returns the collection that is added or subtracted. A map subtracts a set of keys. */
    private static byte[] elements(CqlType type, Verb verb, List<Pair> pairs) {
      boolean isList = type.kind() == CqlType.Kind.LIST;
      boolean hasEntries = type.kind() == CqlType.Kind.MAP && verb == Verb.UPDATE;
      List<byte @Nullable []> parts = new ArrayList<>();
      for (Pair pair : pairs) {
        MovedCell cell = Objects.requireNonNullElse(pair.source(), pair.target());
        parts.add(isList ? cell.value() : cell.path());
        if (hasEntries) {
          parts.add(cell.value());
        }
      }
      return Parts.join(
          isList || hasEntries ? type : new CqlType.SetType(type.parts().getFirst(), false), parts);
    }
  }
}
