package io.quorate.admin.http;

import io.quorate.coordinator.tracing.TraceRecord;
import io.quorate.protocol.ColumnSpec;
import io.quorate.protocol.Response;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The response to a statement, as the query editor gets it. Its size is limited. Immutable.
 *
 * @param rows the {@link Cells} of each row; null if the statement returns no rows, like {@code
 *     columns}
 * @param pagingState asks for the next page; null on the last one
 * @param keyspace the keyspace that {@code USE} has chosen
 */
record QueryResult(
    @Nullable Failure error,
    List<String> warnings,
    @Nullable List<Column> columns,
    @Nullable List<List<@Nullable Object>> rows,
    @Nullable String pagingState,
    @Nullable String keyspace,
    boolean changesSchema,
    @Nullable Trace trace) {
  private static final int MAX_COLUMNS = 250;
  private static final int MAX_CELLS = 25_000;
  private static final int MAX_WARNINGS = 20;
  private static final int MAX_NAME_LENGTH = 200;
  private static final int MAX_MESSAGE_LENGTH = 4_000;

  /**
   * @param code the name of the error in the native protocol
   */
  record Failure(String code, String message) {}

  record Column(String name, String type) {}

  record Trace(UUID id, int durationMicros, List<TraceRecord.Event> events) {}

  static QueryResult of(Response response, List<String> warnings, @Nullable TraceRecord trace) {
    List<String> notes = new ArrayList<>();
    warnings.stream().limit(MAX_WARNINGS).forEach(each -> notes.add(cut(each, MAX_MESSAGE_LENGTH)));
    Trace steps =
        trace == null ? null : new Trace(trace.id(), trace.durationMicros(), trace.events());
    if (response instanceof Response.Rows rows) {
      return of(rows, notes, steps);
    }
    return new QueryResult(
        response instanceof Response.Failure failure
            ? new Failure(failure.code().name(), cut(failure.message(), MAX_MESSAGE_LENGTH))
            : null,
        notes,
        null,
        null,
        null,
        response instanceof Response.SetKeyspace use ? use.keyspace() : null,
        response instanceof Response.SchemaChanged,
        steps);
  }

  private static QueryResult of(Response.Rows rows, List<String> warnings, @Nullable Trace trace) {
    List<ColumnSpec> all = rows.metadata().columns();
    int columnCount = Math.min(all.size(), MAX_COLUMNS);
    int rowCount = Math.min(rows.rowCount(), MAX_CELLS / Math.max(1, columnCount));
    if (columnCount < all.size()) {
      warnings.add("Only the first %s of %s columns are shown".formatted(columnCount, all.size()));
    }
    if (rowCount < rows.rowCount()) {
      warnings.add("Only the first %s of %s rows are shown".formatted(rowCount, rows.rowCount()));
    }
    List<Column> columns = new ArrayList<>();
    for (ColumnSpec column : all.subList(0, columnCount)) {
      String type = column.type().toString();
      columns.add(new Column(cut(column.name(), MAX_NAME_LENGTH), cut(type, MAX_NAME_LENGTH)));
    }
    byte[] state = rows.pagingState();
    return new QueryResult(
        null,
        warnings,
        columns,
        Cells.of(rows, rowCount, columnCount),
        state == null ? null : Base64.getEncoder().encodeToString(state),
        null,
        false,
        trace);
  }

  private static String cut(String text, int length) {
    return text.length() <= length ? text : text.substring(0, length) + "…";
  }
}
