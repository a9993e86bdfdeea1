package io.quorate.kafka;

import io.quorate.client.Change;
import io.quorate.client.Row;
import io.quorate.protocol.ColumnSpec;
import io.quorate.protocol.types.CqlType;
import io.quorate.protocol.types.JavaValues;
import io.quorate.protocol.types.ValueFormat;
import java.util.List;
import java.util.Locale;
import java.util.function.IntFunction;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaBuilder;
import org.apache.kafka.connect.data.Struct;
import org.jspecify.annotations.Nullable;

/**
 * The keys and values of a table's records. Their schemas follow the columns of each page. Owned by
 * the thread of its task.
 */
final class RecordSchemas {
  private static final Schema NOTICE =
      SchemaBuilder.struct()
          .name("quorate.Notice")
          .field("table", Schema.STRING_SCHEMA)
          .field("change", Schema.STRING_SCHEMA)
          .field("key", Schema.OPTIONAL_STRING_SCHEMA)
          .field("from", Schema.OPTIONAL_STRING_SCHEMA)
          .field("to", Schema.OPTIONAL_STRING_SCHEMA)
          .field("bounds", Schema.OPTIONAL_STRING_SCHEMA)
          .build();

  private final String table;
  private final Shape keys;
  private final Shape values;

  RecordSchemas(String table) {
    this.table = table;
    this.keys = new Shape(table + ".Key");
    this.values = new Shape(table + ".Value");
  }

  /**
   * Returns the key of a row that a change concerns.
   *
   * @param encoded the values of its columns. A static row has only the partition key
   */
  Struct key(Change change, List<byte[]> encoded) {
    List<ColumnSpec> columns = change.key().columns();
    return keys.struct(
        columns,
        i -> i < encoded.size() ? JavaValues.decode(columns.get(i).type(), encoded.get(i)) : null);
  }

  Struct value(Row row) {
    return values.struct(row.columns(), row::value);
  }

  /**
   * Describes a change, with values as CQL.
   *
   * @param change null for a heartbeat
   */
  Struct notice(@Nullable Change change) {
    Struct notice = new Struct(NOTICE).put("table", table);
    if (change == null) {
      return notice.put("change", "heartbeat");
    }
    notice.put("change", change.kind().name().toLowerCase(Locale.ROOT).replace('_', ' '));
    Row bounds = change.bounds();
    if (bounds != null) {
      notice.put("from", cql(bounds, 0)).put("to", cql(bounds, 1)).put("bounds", bounds.value(2));
    }
    return notice.put("key", change.key().toString());
  }

  private static @Nullable String cql(Row row, int index) {
    return row.isNull(index)
        ? null
        : ValueFormat.toCql(row.columns().get(index).type(), row.bytes(index));
  }

  /** A schema that is built again only when its columns change. */
  private static final class Shape {
    private final String name;
    private List<ColumnSpec> columns = List.of();
    private List<CqlType> types = List.of();
    private Schema schema = SchemaBuilder.struct().build();

    Shape(String name) {
      this.name = name;
    }

    Struct struct(List<ColumnSpec> present, IntFunction<@Nullable Object> values) {
      if (!present.equals(columns)) {
        columns = present;
        types = present.stream().map(ColumnSpec::type).toList();
        List<String> names = present.stream().map(ColumnSpec::name).toList();
        schema = ConnectTypes.structSchema(name, names, types).build();
      }
      return ConnectTypes.struct(schema, types, values);
    }
  }
}
