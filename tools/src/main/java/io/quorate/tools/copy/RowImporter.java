package io.quorate.tools.copy;

import io.quorate.client.ConnectionException;
import io.quorate.client.PreparedStatement;
import io.quorate.client.ServerException;
import io.quorate.client.Session;
import io.quorate.client.Statement;
import io.quorate.protocol.BoundValues;
import io.quorate.protocol.ColumnSpec;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.types.CqlType.Scalar;
import io.quorate.protocol.types.InvalidValueException;
import io.quorate.protocol.types.JavaValues;
import io.quorate.tools.cli.CommandFailed;
import io.quorate.tools.cli.ErrorText;
import io.quorate.tools.copy.CopyColumn.Kind;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Writes rows of text into a table. The thread of the shell sends rows without waiting for their
 * answers, which arrive on the threads of the driver. The number and the size of the rows that have
 * no answer yet are limited.
 */
final class RowImporter {
  /** The size of all rows without an answer. */
  private static final int MAX_BYTES = 32 << 20;

  private static final long PROGRESS_MILLIS = 250;

  /**
   * A statement that writes some columns.
   *
   * @param positions the positions of the columns in a row of the file, in the order of the markers
   */
  private record Target(PreparedStatement statement, List<Integer> positions) {}

  private final CopyCommand command;
  private final List<CopyColumn> columns;
  private final Session session;
  private final @Nullable ConsistencyLevel consistency;
  private final RefusedRows refused;

  /** The increments of counters that may have been applied. */
  private final RefusedRows unknown;

  private final CopyProgress progress;
  private final boolean isCounter;
  private final CsvValues texts;

  /** The columns that refuse null. An empty field leaves them as they are. */
  private final Set<String> withConstraints;

  /** Null if there are none. */
  private final @Nullable StaticCounters staticCounters;

  /** Null for counters, whose increments have no timestamp of the client. */
  private final @Nullable ImportTimestamps timestamps;

  /** Writes a row with all columns, except for static counters; null if there are no others. */
  private final @Nullable Target rows;

  /** Writes the static columns of a partition without rows. Prepared when there is one. */
  private @Nullable Target partitions;

  /** Each row takes its size, or an equal part if that is more. */
  private final Semaphore freeBytes = new Semaphore(MAX_BYTES);

  private final LongAdder written = new LongAdder();
  private final AtomicInteger parseErrors = new AtomicInteger();
  private final AtomicInteger insertErrors = new AtomicInteger();
  private volatile boolean isStopped;

  RowImporter(
      CopyCommand command,
      List<CopyColumn> columns,
      Session session,
      @Nullable ConsistencyLevel consistency,
      RefusedRows refused,
      RefusedRows unknown,
      CopyProgress progress) {
    this.command = command;
    this.columns = columns;
    this.session = session;
    this.consistency = consistency;
    this.refused = refused;
    this.unknown = unknown;
    this.progress = progress;
    this.isCounter = columns.stream().anyMatch(CopyColumn::isCounter);
    this.withConstraints = CopyColumn.withConstraints(command.table(), session);
    this.timestamps = isCounter ? null : new ImportTimestamps(session);
    this.texts = new CsvValues(command, progress::note);
    Predicate<CopyColumn> isStaticCounter = column -> isCounter && column.kind() == Kind.STATIC;
    this.staticCounters =
        columns.stream().anyMatch(isStaticCounter)
            ? new StaticCounters(command.table(), columns, session, texts)
            : null;
    boolean hasRows =
        !isCounter || columns.stream().anyMatch(column -> column.kind() == Kind.REGULAR);
    this.rows = hasRows ? prepare(isStaticCounter.negate()) : null;
  }

  private Target prepare(Predicate<CopyColumn> isWritten) {
    List<Integer> positions =
        IntStream.range(0, columns.size())
            .filter(position -> columns.get(position).kind() != Kind.SKIPPED)
            .filter(position -> isWritten.test(columns.get(position)))
            .boxed()
            // The WHERE of an UPDATE is behind its SET.
            .sorted(Comparator.comparing(position -> isCounter && columns.get(position).isKey()))
            .toList();
    List<CopyColumn> written = positions.stream().map(columns::get).toList();
    String statement = isCounter ? update(written) : insert(written);
    return new Target(session.prepare(statement), positions);
  }

  private String insert(List<CopyColumn> written) {
    long seconds = command.number(CopyOption.TTL);
    return "INSERT INTO "
        + command.table()
        + " ("
        + written.stream().map(CopyColumn::cql).collect(Collectors.joining(", "))
        + ") VALUES (?"
        + ", ?".repeat(written.size() - 1)
        + ") USING TIMESTAMP ?"
        + (seconds > 0 ? " AND TTL " + seconds : "");
  }

  /** Counters have no INSERT. A counter that does not exist yet begins at zero. */
  private String update(List<CopyColumn> written) {
    return "UPDATE "
        + command.table()
        + written.stream()
            .filter(CopyColumn::isCounter)
            .map(column -> column.cql() + " = " + column.cql() + " + ?")
            .collect(Collectors.joining(", ", " SET ", " WHERE "))
        + written.stream()
            .filter(CopyColumn::isKey)
            .map(column -> column.cql() + " = ?")
            .collect(Collectors.joining(" AND "));
  }

  long written() {
    return written.sum();
  }

  /**
   * Returns whether Ctrl-C was pressed, or too many rows were refused. Called by the thread of the
   * shell.
   */
  boolean isStopped() {
    return isStopped || Thread.currentThread().isInterrupted();
  }

  /**
   * Sends a row. Waits while too many rows have no answer.
   *
   * @param number its number in the file
   */
  void write(long number, CsvRecord row) {
    Target target;
    List<byte @Nullable []> values;
    try {
      target = target(row);
      values = target == null ? List.of() : parse(row, target);
      if (staticCounters != null) {
        staticCounters.write(row.values());
      }
    } catch (InvalidValueException e) {
      countError(parseErrors, CopyOption.MAXPARSEERRORS);
      refused.add(number, row, String.valueOf(e.getMessage()));
      return;
    } catch (ServerException | ConnectionException e) {
      countError(insertErrors, CopyOption.MAXINSERTERRORS);
      refused.add(number, row, ErrorText.describe(e));
      return;
    }
    if (target == null) {
      written.increment();
      return;
    }
    int size = 0;
    for (byte @Nullable [] value : values) {
      size += value == null ? 0 : value.length;
    }
    int part = MAX_BYTES / Math.clamp(command.number(CopyOption.MAXREQUESTS), 1, MAX_BYTES);
    int taken = Math.clamp(size, part, MAX_BYTES);
    take(taken);
    send(
        number, row, target.statement().bindEncoded(values).withConsistency(consistency), taken, 1);
  }

  /**
   * Chooses the statement for a row. A partition without rows has static values only. The cluster
   * refuses other rows whose clustering columns are null.
   *
   * @return null if the row has only static counters
   */
  private @Nullable Target target(CsvRecord record) {
    if (record.problem() != null) {
      throw new InvalidValueException(record.problem());
    }
    List<@Nullable String> row = record.values();
    if (row.size() != columns.size()) {
      throw new InvalidValueException(
          row.size()
              + " values for "
              + columns.size()
              + " columns"
              + (record.text().contains(";") && !command.has(CopyOption.DELIMITER)
                  ? ": if semicolons separate them, set DELIMITER = ';'"
                  : ""));
    }
    if (hasValue(row, Kind.CLUSTERING)
        || hasValue(row, Kind.REGULAR)
        || !hasValue(row, Kind.STATIC)) {
      return rows;
    }
    if (partitions == null && !isCounter) {
      partitions =
          prepare(column -> column.kind() == Kind.PARTITION_KEY || column.kind() == Kind.STATIC);
    }
    return partitions;
  }

  private boolean hasValue(List<@Nullable String> row, Kind kind) {
    return IntStream.range(0, row.size())
        .anyMatch(position -> columns.get(position).kind() == kind && row.get(position) != null);
  }

  private List<byte @Nullable []> parse(CsvRecord row, Target target) {
    List<byte @Nullable []> values = new ArrayList<>();
    for (int position : target.positions()) {
      ColumnSpec marker = target.statement().markers().get(values.size());
      try {
        byte @Nullable [] value = texts.parse(marker.type(), row.values().get(position));
        CopyColumn column = columns.get(position);
        if (value == null && column.isKey()) {
          throw new InvalidValueException("a column of the primary key needs a value");
        }
        boolean staysUnset =
            value == null
                && (column.isCounter()
                    || withConstraints.contains(column.name())
                    || row.absent().contains(position));
        values.add(staysUnset ? BoundValues.UNSET_VALUE : value);
      } catch (InvalidValueException e) {
        throw new InvalidValueException(marker.name() + ": " + e.getMessage(), e);
      }
    }
    if (timestamps != null) {
      values.add(JavaValues.encode(Scalar.BIGINT, timestamps.nextMicros()));
    }
    return values;
  }

  private void send(long number, CsvRecord row, Statement write, int taken, int attempt) {
    session
        .executeAsync(write)
        .whenComplete((page, failure) -> {
          boolean isLast = isStopped || attempt >= command.number(CopyOption.MAXATTEMPTS);
          if (failure != null && !isLast && CopyRetry.isUseful(failure, isCounter)) {
            CompletableFuture.delayedExecutor(CopyRetry.delayMillis(attempt), TimeUnit.MILLISECONDS)
                .execute(() -> send(number, row, write, taken, attempt + 1));
            return;
          }
          try {
            if (failure == null) {
              written.increment();
            } else {
              countError(insertErrors, CopyOption.MAXINSERTERRORS);
              boolean isUnknown = isCounter && CopyRetry.isUnknown(failure);
              (isUnknown ? unknown : refused).add(number, row, ErrorText.describe(failure));
            }
          } catch (CommandFailed e) {
            isStopped = true;
            progress.println(ErrorText.describe(e));
          } finally {
            freeBytes.release(taken);
          }
        });
  }

  private void countError(AtomicInteger errors, CopyOption limit) {
    long max = command.number(limit);
    if (max >= 0 && errors.incrementAndGet() > max) {
      isStopped = true;
    }
  }

  /** Waits for the answers to all rows. */
  void awaitAnswers() {
    take(MAX_BYTES);
    freeBytes.release(MAX_BYTES);
  }

  private void take(int bytes) {
    progress.show(written.sum());
    boolean isTaken = false;
    while (!isTaken) {
      try {
        isTaken = freeBytes.tryAcquire(bytes, PROGRESS_MILLIS, TimeUnit.MILLISECONDS);
      } catch (InterruptedException e) {
        isStopped = true; // the rows that were sent need their answers
      }
      progress.show(written.sum());
    }
  }
}
