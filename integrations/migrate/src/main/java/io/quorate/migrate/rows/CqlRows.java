package io.quorate.migrate.rows;

import io.quorate.client.KeyspaceSchema.ColumnKind;
import io.quorate.client.PreparedStatement;
import io.quorate.client.ResultPage;
import io.quorate.client.Row;
import io.quorate.client.ServerException;
import io.quorate.client.Statement;
import io.quorate.client.WholeRows;
import io.quorate.client.WholeRows.Selectors;
import io.quorate.migrate.rows.TableLayout.Column;
import io.quorate.protocol.ErrorCode;
import io.quorate.protocol.types.CqlType;
import io.quorate.protocol.types.InvalidValueException;
import io.quorate.protocol.types.Parts;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads the rows of a table by CQL, with their write times and TTLs. Safe for concurrent use. */
public final class CqlRows implements TableRows {
  /** The size of a page follows that of the rows. The first page shows how large they are. */
  private static final int FIRST_PAGE_ROWS = 8;

  private static final int MAX_PAGE_ROWS = 2_000;
  private static final long PAGE_BYTES = 1 << 20;

  private final CqlCluster cluster;
  private final TableLayout table;
  private final ReadRate rate;
  private final ShownTimes shown;
  private final WholeRows scan;
  private final Query range;
  private final Query regularRow;
  private final Query staticRow;

  /** The columns whose write times and TTLs a server shows. */
  private enum ShownTimes {
    ALL,
    OF_SINGLE_CELLS,
    /** Cassandra 3 also refuses frozen collections. */
    OF_NO_COLLECTIONS;

    boolean include(Column column) {
      return !column.isCounter()
          && switch (this) {
            case ALL -> true;
            case OF_SINGLE_CELLS -> !column.type().isMultiCell();
            case OF_NO_COLLECTIONS -> !column.type().isMultiCell() && !column.type().isCollection();
          };
    }
  }

  /** A statement, and its text after the name of the table. */
  private record Query(PreparedStatement statement, String rest) {}

  public CqlRows(CqlCluster cluster, TableLayout table, ReadRate rate) {
    this.cluster = cluster;
    this.table = table;
    this.rate = rate;
    this.shown =
        Stream.of(ShownTimes.ALL, ShownTimes.OF_SINGLE_CELLS)
            .filter(times -> accepts(scan(times).select()))
            .findFirst()
            .orElse(ShownTimes.OF_NO_COLLECTIONS);
    this.scan = scan(shown);
    String token = "token(" + TableLayout.names(table.partitionKey()) + ")";
    this.range = query(" WHERE " + token + " > ? AND " + token + " <= ?");
    this.regularRow = query(" WHERE " + table.where(false));
    this.staticRow = query(" WHERE " + table.where(true) + " LIMIT 1");
  }

  private Query query(String rest) {
    return new Query(cluster.prepare(scan.select() + rest), rest);
  }

  private boolean accepts(String query) {
    try {
      cluster.prepare(query);
      return true;
    } catch (ServerException refused) {
      if (refused.code() != ErrorCode.INVALID) {
        throw refused;
      }
      return false;
    }
  }

  private WholeRows scan(ShownTimes times) {
    List<Selectors> selected = new ArrayList<>();
    BiConsumer<ColumnKind, Column> add =
        (kind, column) -> {
          String format = times.include(column) ? "%1$s, writetime(%1$s), ttl(%1$s)" : "%s";
          selected.add(new Selectors(kind, format.formatted(column.name())));
        };
    table
        .keyColumns(false)
        .forEach(key -> selected.add(new Selectors(ColumnKind.PARTITION_KEY, key.name())));
    table.statics().forEach(column -> add.accept(ColumnKind.STATIC, column));
    table.regular().forEach(column -> add.accept(ColumnKind.REGULAR, column));
    return new WholeRows(
        cluster::prepare,
        statement -> cluster.execute(() -> statement),
        table.name(),
        table.partitionKey().stream().map(Column::name).toList(),
        table.clustering().stream().map(Column::name).toList(),
        selected);
  }

  @Override
  public Scan scan(long after, long last) {
    return new ReadAhead(new Pages(range, statement -> statement.bind(after, last)));
  }

  @Override
  public @Nullable MovedRow readAgain(RowAddress address, @Nullable MovedRow before) {
    return read(address);
  }

  @Nullable MovedRow read(RowAddress address) {
    Query query = address.isStatic() ? staticRow : regularRow;
    Pages pages = new Pages(query, statement -> statement.bindEncoded(address.values()));
    while (!pages.hasEnded) {
      for (MovedRow row : pages.next()) {
        if (row.address().isStatic() == address.isStatic()) {
          // Quorate sorts the sets inside a key, and Cassandra does not always.
          if (row.address().compareTo(address) != 0) {
            throw new InvalidValueException("one cluster changes the key to " + row.address());
          }
          return row;
        }
      }
    }
    return null;
  }

  /** Asks for the next page while the rows of one are used. */
  private static final class ReadAhead implements Scan {
    private final Pages pages;
    private Iterator<MovedRow> rows = Collections.emptyIterator();
    private @Nullable CompletableFuture<List<MovedRow>> nextPage;

    ReadAhead(Pages pages) {
      this.pages = pages;
      ask();
    }

    private void ask() {
      nextPage =
          pages.hasEnded
              ? null
              : CompletableFuture.supplyAsync(pages::next, Thread::startVirtualThread);
    }

    @Override
    public @Nullable MovedRow next() {
      while (!rows.hasNext() && nextPage != null) {
        try {
          rows = nextPage.join().iterator();
        } catch (CompletionException e) {
          throw e.getCause() instanceof RuntimeException cause ? cause : e;
        }
        ask();
      }
      return rows.hasNext() ? rows.next() : null;
    }
  }

  /** The pages of a query. Used by one thread at a time. */
  private final class Pages {
    private final Statement query;
    private final Function<String, Statement> withStart;
    private byte @Nullable [] pagingState;
    private boolean hasEnded;
    private int pageRows = FIRST_PAGE_ROWS;
    private @Nullable RowAddress lastPartition;
    private long staticBytes;

    /** The time from which the server has counted the TTLs of the page, roughly. */
    private long askedSeconds;

    Pages(Query query, Function<PreparedStatement, Statement> bind) {
      this.query = bind.apply(query.statement());
      this.withStart = start -> bind.apply(cluster.prepare(start + query.rest()));
    }

    List<MovedRow> next() {
      ResultPage page = read();
      List<MovedRow> rows = new ArrayList<>(page.rows().size());
      // Each column has a length, even if it is null.
      long bytes = (long) Integer.BYTES * page.columns().size() * page.rows().size();
      for (Row row : page.rows()) {
        bytes += add(row, rows);
      }
      pagingState = page.pagingState();
      hasEnded = !page.hasNextPage();
      long fitting = PAGE_BYTES * page.rows().size() / Math.max(1, bytes);
      pageRows = Math.clamp(Math.min(fitting, 16L * pageRows), 1, MAX_PAGE_ROWS);
      rate.pay(bytes);
      return rows;
    }

    private ResultPage read() {
      try {
        return cluster.execute(this::nextAttempt);
      } catch (ServerException refused) {
        if (!WholeRows.isTooLarge(refused)) {
          throw refused;
        }
        return scan.read(nextAttempt(), withStart);
      }
    }

    /** Each attempt asks for fewer rows, because the size of a page may be why it has failed. */
    private Statement nextAttempt() {
      askedSeconds = System.currentTimeMillis() / 1000;
      Statement attempt = query.withPageSize(pageRows).withPagingState(pagingState);
      pageRows = Math.max(1, pageRows / 4);
      return attempt;
    }

    /**
     * Converts a row of an answer, and returns its size. Each one repeats the static columns. In a
     * partition without rows, its clustering is null.
     */
    private long add(Row row, List<MovedRow> rows) {
      List<byte[]> partitionKey = new ArrayList<>();
      List<byte @Nullable []> clustering = new ArrayList<>();
      int at = 0;
      while (partitionKey.size() < table.partitionKey().size()) {
        partitionKey.add(Objects.requireNonNull(row.bytes(at++)));
      }
      while (clustering.size() < table.clustering().size()) {
        clustering.add(row.bytes(at++));
      }
      if (!table.statics().isEmpty()) {
        RowAddress partition = new RowAddress(table, partitionKey, null);
        if (lastPartition == null || !partition.isInPartitionOf(lastPartition)) {
          MovedRow statics = new MovedRow(partition, columns(row, at, table.statics()));
          staticBytes = statics.sizeBytes();
          if (!statics.columns().stream().allMatch(List::isEmpty)) {
            rows.add(statics);
          }
        }
        lastPartition = partition;
        for (Column column : table.statics()) {
          at += width(column);
        }
      }
      if (!clustering.isEmpty() && clustering.getFirst() == null) {
        return staticBytes;
      }
      RowAddress address = new RowAddress(table, partitionKey, clustering);
      rows.add(new MovedRow(address, columns(row, at, table.regular())));
      return staticBytes + rows.getLast().sizeBytes();
    }

    private int width(Column column) {
      return shown.include(column) ? 3 : 1;
    }

    private List<List<MovedCell>> columns(Row row, int first, List<Column> columns) {
      List<List<MovedCell>> all = new ArrayList<>(columns.size());
      int at = first;
      for (Column column : columns) {
        byte[] value = row.bytes(at);
        if (value == null) {
          all.add(List.of());
        } else if (width(column) == 1 || lacksFieldTimes(row, at, column)) {
          all.add(cells(column.type(), value, null, null));
        } else {
          all.add(cells(column.type(), value, numbers(row, at + 1), numbers(row, at + 2)));
        }
        at += width(column);
      }
      return all;
    }

    /** Cassandra 3.11 accepts {@code writetime} of a user type, but has no time for each field. */
    private static boolean lacksFieldTimes(Row row, int at, Column column) {
      return column.type().isMultiCell() && !row.columns().get(at + 1).type().isCollection();
    }

    /** Returns one number, or one for each element or field. */
    private static List<?> numbers(Row row, int column) {
      Object value = row.value(column);
      return value instanceof List<?> list ? list : Collections.singletonList(value);
    }

    private List<MovedCell> cells(
        CqlType type, byte[] value, @Nullable List<?> writeTimes, @Nullable List<?> ttls) {
      if (!type.isMultiCell()) {
        return List.of(cell(MovedCell.NO_BYTES, value, 0, writeTimes, ttls));
      }
      List<MovedCell> cells = new ArrayList<>();
      Iterator<byte @Nullable []> parts = Parts.split(type, value).iterator();
      for (int i = 0; parts.hasNext(); i++) {
        byte[] path =
            switch (type.kind()) {
              case MAP, SET -> Objects.requireNonNull(parts.next());
              case USER -> MovedCell.fieldPath(i);
              default -> MovedCell.NO_BYTES;
            };
        byte[] part = type.kind() == CqlType.Kind.SET ? MovedCell.NO_BYTES : parts.next();
        if (part != null) {
          cells.add(cell(path, part, i, writeTimes, ttls));
        }
      }
      return cells;
    }

    private MovedCell cell(
        byte[] path,
        byte[] value,
        int index,
        @Nullable List<?> writeTimes,
        @Nullable List<?> ttls) {
      if (writeTimes == null || ttls == null) {
        return new MovedCell(path, value, MovedCell.UNKNOWN, MovedCell.UNKNOWN);
      }
      Object ttl = index < ttls.size() ? ttls.get(index) : null;
      return new MovedCell(
          path,
          value,
          (Long) writeTimes.get(index),
          ttl instanceof Integer seconds ? askedSeconds + seconds : MovedCell.NEVER);
    }
  }
}
