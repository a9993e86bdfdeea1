package io.quorate.kafka;

import io.quorate.client.Row;
import io.quorate.protocol.ColumnSpec;
import io.quorate.protocol.types.CqlType;
import io.quorate.protocol.types.ValueFormat;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.StringJoiner;
import java.util.function.IntFunction;
import org.apache.kafka.connect.data.Field;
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
          .field("error", Schema.OPTIONAL_STRING_SCHEMA)
          .build();

  private static final Schema SOURCE =
      SchemaBuilder.struct()
          .name("quorate.Source")
          .field("version", Schema.STRING_SCHEMA)
          .field("connector", Schema.STRING_SCHEMA)
          .field("ts_ms", Schema.INT64_SCHEMA)
          .field("db", Schema.STRING_SCHEMA)
          .field("table", Schema.STRING_SCHEMA)
          .build();

  /** A record without its offset. */
  record Content(String topic, Struct key, @Nullable Struct value) {}

  private final String table;
  private final ConnectorSettings settings;
  private final ConnectTypes types;

  /** The schemas for static rows (true) and other rows. They last until the columns change. */
  private final Map<Boolean, Shape> shapes = new HashMap<>();

  RecordSchemas(String table, ConnectorSettings settings, ConnectTypes types) {
    this.table = table;
    this.settings = settings;
    this.types = types;
  }

  /**
   * Returns the records for a row that a change stores or deletes.
   *
   * @param key the values of its key columns. A static row has only the partition key
   */
  List<Content> records(TopicChange change, List<byte[]> key, PublishedColumns columns) {
    boolean isApart = types == ConnectTypes.FLAT && columns.isStatic(key);
    if (isApart && !columns.hasStaticValues()) {
      return List.of();
    }
    Shape shape = shapes.get(isApart);
    if (shape == null || !shape.all.equals(change.columns())) {
      shape = new Shape(change.columns(), columns, isApart);
      shapes.put(isApart, shape);
    }
    IntFunction<byte @Nullable []> keyValues =
        column -> {
          int index = columns.keyNames().indexOf(change.columns().get(column).name());
          return index >= 0 && index < key.size() ? key.get(index) : null;
        };
    Struct keyStruct = shape.struct(shape.key, keyValues);
    Content tombstone = new Content(shape.topic, keyStruct, null);
    if (change.isDeletion() && !settings.hasEnvelope()) {
      return List.of(tombstone);
    }
    Struct row = shape.struct(shape.value, change.isDeletion() ? keyValues : change.values()::get);
    Struct value = settings.hasEnvelope() ? envelope(shape, row, change.isDeletion()) : row;
    Content record = new Content(shape.topic, keyStruct, value);
    return change.isDeletion() ? List.of(record, tombstone) : List.of(record);
  }

  private Struct envelope(Shape shape, Struct row, boolean isDeletion) {
    long nowMillis = System.currentTimeMillis();
    int dot = table.indexOf('.');
    Struct source =
        new Struct(SOURCE)
            .put("version", QuorateSourceConnector.VERSION)
            .put("connector", "quorate")
            .put("ts_ms", nowMillis)
            .put("db", table.substring(0, dot))
            .put("table", table.substring(dot + 1));
    return new Struct(shape.envelope)
        .put(isDeletion ? "before" : "after", row)
        .put("source", source)
        .put("op", isDeletion ? "d" : "c")
        .put("ts_ms", nowMillis);
  }

  Content heartbeat() {
    return notice(new Struct(NOTICE).put("change", "heartbeat"));
  }

  Content stopped(String error) {
    return notice(new Struct(NOTICE).put("change", "stopped").put("error", error));
  }

  /** Describes a change that the topic of the table does not get, with values as CQL. */
  Content missing(TopicChange change, PublishedColumns columns) {
    Struct notice = new Struct(NOTICE);
    notice.put("change", change.kind().name().toLowerCase(Locale.ROOT).replace('_', ' '));
    Row bounds = change.bounds();
    if (bounds != null) {
      notice.put("from", cql(bounds, 0)).put("to", cql(bounds, 1)).put("bounds", bounds.value(2));
    }
    List<String> names = change.columns().stream().map(ColumnSpec::name).toList();
    StringJoiner key = new StringJoiner(", ", "(", ")");
    for (int i = 0; i < change.key().values().size(); i++) {
      CqlType type = change.columns().get(names.indexOf(columns.keyNames().get(i))).type();
      key.add(ValueFormat.toCql(type, change.key().values().get(i)));
    }
    return notice(notice.put("key", key.toString()));
  }

  private Content notice(Struct notice) {
    return new Content(settings.topic("notices"), notice.put("table", table), notice);
  }

  private static @Nullable String cql(Row row, int index) {
    return row.isNull(index)
        ? null
        : ValueFormat.toCql(row.columns().get(index).type(), row.bytes(index));
  }

  /** A topic, and its schemas for the columns of a page. */
  private final class Shape {
    final List<ColumnSpec> all;
    final String topic;
    final Schema key;
    final Schema value;
    final Schema envelope;
    private final Map<String, Integer> indexes = new LinkedHashMap<>();

    Shape(List<ColumnSpec> all, PublishedColumns columns, boolean isStatic) {
      this.all = all;
      boolean isFlat = types == ConnectTypes.FLAT;
      for (int i = 0; i < all.size(); i++) {
        if (!isFlat || columns.belongs(i, isStatic)) {
          indexes.putIfAbsent(all.get(i).name(), i);
        }
      }
      String name = isStatic ? table + ".statics" : table;
      this.topic = settings.topic(name);
      List<String> keyNames = columns.keyNames().stream().filter(indexes::containsKey).toList();
      this.key = schema(isFlat ? ConnectTypes.FLAT_KEY : types, name + ".Key", keyNames).build();
      SchemaBuilder row = schema(types, name + ".Value", List.copyOf(indexes.keySet()));
      this.value = (settings.hasEnvelope() ? row.optional() : row).build();
      this.envelope =
          SchemaBuilder.struct()
              .name(name + ".Envelope")
              .field("before", value)
              .field("after", value)
              .field("source", SOURCE)
              .field("op", Schema.STRING_SCHEMA)
              .field("ts_ms", Schema.OPTIONAL_INT64_SCHEMA)
              .build();
    }

    private SchemaBuilder schema(ConnectTypes style, String name, List<String> fields) {
      return style.structSchema(
          name, fields, fields.stream().map(field -> all.get(index(field)).type()).toList());
    }

    private int index(String field) {
      return Objects.requireNonNull(indexes.get(field));
    }

    /**
     * @param values returns the encoded value for each column of the page
     */
    Struct struct(Schema schema, IntFunction<byte @Nullable []> values) {
      Struct struct = new Struct(schema);
      for (Field field : schema.fields()) {
        int index = index(field.name());
        struct.put(field, types.decode(all.get(index).type(), field.schema(), values.apply(index)));
      }
      return struct;
    }
  }
}
