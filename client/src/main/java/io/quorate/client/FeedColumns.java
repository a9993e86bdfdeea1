package io.quorate.client;

import io.quorate.client.KeyspaceSchema.ColumnSchema;
import io.quorate.client.KeyspaceSchema.TableSchema;
import io.quorate.protocol.ColumnSpec;
import io.quorate.protocol.types.ByteSink;
import io.quorate.protocol.types.CompositeKey;
import io.quorate.protocol.types.Identifiers;
import io.quorate.protocol.types.NormalForm;
import io.quorate.protocol.types.RowKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Turns the rows of a {@code SELECT … CHANGES AFTER} into changes. Immutable. Their columns are:
 *
 * <pre>
 * [change]   the selectors   [cursor]   [complete]   [from]   [to]   [bounds]
 * </pre>
 */
final class FeedColumns {
  private final List<ColumnSpec> selected;
  private final int partitionColumns;

  /** The columns of the primary key, and their positions among the selected ones. */
  private final List<ColumnSpec> keyColumns;

  private final List<Integer> keyIndexes = new ArrayList<>();
  private final List<RowKey.Column> clustering = new ArrayList<>();

  private FeedColumns(TableSchema table, List<ColumnSpec> selected) {
    this.selected = selected;
    this.partitionColumns = table.partitionKey().size();
    List<String> names = selected.stream().map(ColumnSpec::name).toList();
    int keyCount = partitionColumns + table.clustering().size();
    for (ColumnSchema column : table.columns().subList(0, keyCount)) {
      int index = names.indexOf(column.name());
      if (index < 0) {
        throw new IllegalArgumentException(
            "a change feed needs all primary key columns, without aliases or JSON: select "
                + Identifiers.quoteIfNeeded(column.name()));
      }
      keyIndexes.add(index);
      if (keyIndexes.size() > partitionColumns) {
        clustering.add(new RowKey.Column(selected.get(index).type(), column.isDescending()));
      }
    }
    this.keyColumns = keyIndexes.stream().map(selected::get).toList();
  }

  /** Finds the primary key among the selected columns, with the schema of their table. */
  static FeedColumns read(Session session, List<ColumnSpec> selected) {
    if (selected.isEmpty()) {
      throw new IllegalArgumentException("changes need a SELECT, such as SELECT * FROM orders");
    }
    ColumnSpec any = selected.get(0);
    TableSchema table =
        session
            .schema(any.keyspace())
            .map(keyspace -> keyspace.tables().get(any.table()))
            .orElseThrow(
                () -> new ConnectionException("a node does not know table " + any.table()));
    return new FeedColumns(table, selected);
  }

  /** Returns the selectors among the columns of a page. */
  static List<ColumnSpec> selected(List<ColumnSpec> all) {
    List<String> names = all.stream().map(ColumnSpec::name).toList();
    return List.copyOf(all.subList(1, names.lastIndexOf("[cursor]")));
  }

  List<ColumnSpec> selected() {
    return selected;
  }

  /** Returns the token of a row as CQL. */
  String token() {
    return keyColumns.subList(0, partitionColumns).stream()
        .map(column -> Identifiers.quoteIfNeeded(column.name()))
        .collect(Collectors.joining(", ", "token(", ")"));
  }

  Change change(Row result) {
    String name = Objects.requireNonNull(result.get(0, String.class));
    Change.Kind kind = Change.Kind.valueOf(name.toUpperCase(Locale.ROOT).replace(' ', '_'));
    Row row = result.part(selected, 1);
    PrimaryKey key = keyOf(leadingValues(row, keyIndexes));
    if (kind != Change.Kind.CLEAR) {
      return new Change(kind, row, key, key.successor(), null);
    }
    int first = selected.size() + 3;
    Row bounds = result.part(result.columns().subList(first, first + 3), first);
    String brackets = Objects.requireNonNull(bounds.getString("[bounds]"));
    Row from = bounds.getTuple("[from]");
    Row to = bounds.getTuple("[to]");
    byte[] start = from == null ? RowKey.onlyRow() : bound(from, brackets.startsWith("("));
    byte[] end = to == null ? position(List.of(), true) : bound(to, brackets.endsWith("]"));
    return new Change(kind, row, key.at(start), key.at(end), bounds);
  }

  /** Returns some values of a row, up to the first null. */
  private static List<byte[]> leadingValues(Row row, List<Integer> indexes) {
    List<byte[]> values = new ArrayList<>(indexes.size());
    for (int index : indexes) {
      byte[] value = row.bytes(index);
      if (value == null) {
        break;
      }
      values.add(value);
    }
    return values;
  }

  PrimaryKey key(Codecs codecs, Object... values) {
    if (values.length != keyColumns.size() && values.length != partitionColumns) {
      throw new IllegalArgumentException(
          values.length
              + " values for the primary key "
              + keyColumns.stream().map(ColumnSpec::name).toList());
    }
    List<byte[]> encoded = new ArrayList<>();
    for (Object value : values) {
      ColumnSpec column = keyColumns.get(encoded.size());
      byte[] bytes = codecs.encode(column, value);
      if (bytes == null) {
        throw new IllegalArgumentException("key column " + column.name() + " cannot be null");
      }
      encoded.add(NormalForm.of(column.type(), bytes, 0, bytes.length));
    }
    return keyOf(encoded);
  }

  private PrimaryKey keyOf(List<byte[]> values) {
    byte[] row;
    if (values.size() > partitionColumns) {
      row = position(values.subList(partitionColumns, values.size()), false);
    } else {
      row = clustering.isEmpty() ? RowKey.onlyRow() : RowKey.staticRow();
    }
    byte[] partition = CompositeKey.encode(values.subList(0, partitionColumns));
    return new PrimaryKey(keyColumns, partitionColumns, values, partition, row);
  }

  private byte[] bound(Row tuple, boolean isAfter) {
    List<Integer> fields = IntStream.range(0, clustering.size()).boxed().toList();
    return position(leadingValues(tuple, fields), isAfter);
  }

  /** Returns the position before or after the rows that begin with some clustering values. */
  private byte[] position(List<byte[]> prefix, boolean isAfter) {
    ByteSink position = new ByteSink();
    for (int i = 0; i < prefix.size(); i++) {
      RowKey.append(clustering.get(i), prefix.get(i), 0, prefix.get(i).length, position);
    }
    if (isAfter) {
      position.writeByte(RowKey.AFTER_PREFIX);
    }
    return position.toByteArray();
  }
}
