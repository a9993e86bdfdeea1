package io.quorate.client;

import io.quorate.client.KeyspaceSchema.ColumnKind;
import io.quorate.protocol.ColumnSpec;
import io.quorate.protocol.ErrorDetails;
import io.quorate.protocol.types.BigEndian;
import io.quorate.protocol.types.ByteSink;
import io.quorate.protocol.types.CqlType;
import io.quorate.protocol.types.Parts;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Reads the pages of a scan, also if a row is larger than an answer of Quorate can be. Such a row
 * is read column by column, {@code WITH cell_paging}. So it may show half of a concurrent write,
 * and it must fit into the memory of this process.
 *
 * <p>Names are written as CQL needs them. Safe for concurrent use.
 */
public final class WholeRows {
  private final Function<String, PreparedStatement> prepare;
  private final Function<Statement, ResultPage> execute;
  private final String table;
  private final List<String> partitionKey;
  private final List<String> primaryKey;
  private final List<Selectors> selected;

  /**
   * The selectors of one column, such as {@code m, ttl(m)}. The column itself comes first.
   *
   * @param kind of the column. A key column has one selector, which may also be {@code token(k)}
   */
  public record Selectors(ColumnKind kind, String text) {
    private boolean isKey() {
      return kind == ColumnKind.PARTITION_KEY || kind == ColumnKind.CLUSTERING;
    }
  }

  /**
   * Describes a scan.
   *
   * @param execute runs each request, with the consistency level and the retries of the caller
   */
  public WholeRows(
      Function<String, PreparedStatement> prepare,
      Function<Statement, ResultPage> execute,
      String table,
      List<String> partitionKey,
      List<String> clustering,
      List<Selectors> selected) {
    this.prepare = prepare;
    this.execute = execute;
    this.table = table;
    this.partitionKey = List.copyOf(partitionKey);
    this.primaryKey = new ArrayList<>(partitionKey);
    this.primaryKey.addAll(clustering);
    this.selected = List.copyOf(selected);
  }

  /** Returns whether the server has refused a statement because one of its rows is too large. */
  public static boolean isTooLarge(ServerException error) {
    return error.details() == ErrorDetails.Reason.ROW_TOO_LARGE;
  }

  /** Returns the start of the scan's statement: {@code SELECT … FROM table}. */
  public String select() {
    return select(selected.stream().map(Selectors::text).collect(Collectors.joining(", ")));
  }

  private String select(String selectors) {
    return "SELECT " + selectors + " FROM " + table;
  }

  /**
   * Returns a page of the scan. It may have fewer rows than the statement asks for.
   *
   * @param query begins with {@link #select()}, and has a page size
   * @param withStart returns the same query with another start
   */
  public ResultPage read(Statement query, Function<String, Statement> withStart) {
    long begunNanos = System.nanoTime();
    for (int rows = query.pageSize(); rows > 0; rows = rows == 1 ? 0 : Math.max(1, rows / 8)) {
      try {
        ResultPage page = execute.apply(query.withPageSize(rows));
        return page.replace(page.columns(), page.rows(), query);
      } catch (ServerException refused) {
        if (!isTooLarge(refused)) {
          throw refused;
        }
      }
    }
    List<String> keys = new ArrayList<>(primaryKey);
    selected.stream().filter(Selectors::isKey).forEach(key -> keys.add(key.text()));
    Statement first = withStart.apply(select(String.join(", ", keys))).withPageSize(1);
    ResultPage page = execute.apply(first.withPagingState(query.pagingState()));
    Row row = page.rows().isEmpty() ? null : byColumn(page.rows().get(0), begunNanos);
    return row == null
        ? page.replace(List.of(), List.of(), query)
        : page.replace(row.columns(), List.of(row), query);
  }

  /** Returns null if the row was deleted meanwhile. */
  private @Nullable Row byColumn(Row keys, long begunNanos) {
    List<ColumnSpec> columns = new ArrayList<>();
    List<byte @Nullable []> values = new ArrayList<>();
    int nextKey = primaryKey.size();
    boolean exists = false;
    for (Selectors each : selected) {
      if (each.isKey()) {
        columns.add(keys.columns().get(nextKey));
        values.add(keys.bytes(nextKey++));
        continue;
      }
      List<Part> parts = new ArrayList<>();
      List<ColumnSpec> own = readParts(queryOf(each, keys), begunNanos, parts);
      exists |= !parts.isEmpty();
      for (int i = 0; i < own.size(); i++) {
        columns.add(own.get(i));
        values.add(join(parts, own, i));
      }
    }
    return exists ? encode(keys.codecs(), columns, values) : null;
  }

  private static Row encode(
      Codecs codecs, List<ColumnSpec> columns, List<byte @Nullable []> values) {
    ByteSink bytes = new ByteSink();
    int[] offsets = new int[values.size()];
    for (int i = 0; i < offsets.length; i++) {
      offsets[i] = bytes.length();
      byte[] value = values.get(i);
      if (value == null) {
        bytes.writeInt(-1);
      } else {
        bytes.writeValue(value, 0, value.length);
      }
    }
    return new Row(columns, bytes.array(), offsets, codecs);
  }

  /**
   * The server refuses this to a client that sees masks, whose keys may be those of another row.
   */
  private Statement queryOf(Selectors column, Row keys) {
    boolean isStatic = column.kind() == ColumnKind.STATIC;
    boolean hasOnlyStatics = keys.bytes(primaryKey.size() - 1) == null;
    List<String> names = isStatic || hasOnlyStatics ? partitionKey : primaryKey;
    List<byte @Nullable []> values = new ArrayList<>();
    names.forEach(name -> values.add(keys.bytes(values.size())));
    String query =
        select(column.text()) + " WHERE " + String.join(" = ? AND ", names) + " = ? LIMIT 1";
    return prepare
        .apply(hasOnlyStatics && !isStatic ? query : query + " WITH cell_paging")
        .bindEncoded(values);
  }

  /** A page of a row, which was read some time after the beginning of the scan's page. */
  private record Part(Row row, int delaySeconds) {
    /** Counts TTLs from that beginning. */
    byte @Nullable [] value(int selector) {
      ColumnSpec column = row.columns().get(selector);
      byte[] value = row.bytes(selector);
      if (value == null || delaySeconds == 0 || !column.name().startsWith("ttl(")) {
        return value;
      }
      if (!column.type().isCollection()) {
        return earlier(value);
      }
      List<byte @Nullable []> ttls = Parts.split(column.type(), value);
      ttls.replaceAll(ttl -> ttl == null ? null : earlier(ttl));
      return Parts.join(column.type(), ttls);
    }

    private byte[] earlier(byte[] ttl) {
      return BigEndian.ofInt(BigEndian.readInt(ttl, 0) + delaySeconds);
    }
  }

  /** Returns the columns of the answer. */
  private List<ColumnSpec> readParts(Statement query, long begunNanos, List<Part> parts) {
    for (byte[] state = null; ; ) {
      int delaySeconds = (int) TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - begunNanos);
      ResultPage page = execute.apply(query.withPagingState(state));
      page.rows().forEach(row -> parts.add(new Part(row, delaySeconds)));
      state = page.pagingState();
      if (state == null) {
        return page.columns();
      }
    }
  }

  /** Joins the parts of a collection or a user type, or of the list of its times. */
  private static byte @Nullable [] join(List<Part> parts, List<ColumnSpec> columns, int selector) {
    List<byte[]> values =
        parts.stream().map(part -> part.value(selector)).filter(Objects::nonNull).toList();
    if (values.size() <= 1) {
      return values.isEmpty() ? null : values.get(0);
    }
    CqlType type = columns.get(selector).type();
    if (type == CqlType.Scalar.BIGINT) { // maxwritetime
      return Collections.max(
          values, Comparator.comparingLong(value -> BigEndian.readLong(value, 0)));
    }
    boolean hasFields = columns.get(0).type().kind() == CqlType.Kind.USER;
    List<byte @Nullable []> all = new ArrayList<>();
    for (byte[] value : values) {
      List<byte @Nullable []> more = Parts.split(type, value);
      for (int i = 0; i < more.size(); i++) {
        if (!hasFields || i == all.size()) {
          all.add(more.get(i));
        } else if (more.get(i) != null) {
          all.set(i, more.get(i));
        }
      }
    }
    return Parts.join(type, all);
  }
}
