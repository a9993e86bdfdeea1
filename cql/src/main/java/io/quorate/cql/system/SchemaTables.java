package io.quorate.cql.system;

import io.quorate.coordinator.index.ColumnIndex;
import io.quorate.coordinator.index.TextAnalyzer;
import io.quorate.coordinator.request.ClusterView;
import io.quorate.metadata.schema.ColumnMask;
import io.quorate.metadata.schema.ColumnMetadata;
import io.quorate.metadata.schema.ColumnMetadata.Kind;
import io.quorate.metadata.schema.IndexMetadata;
import io.quorate.metadata.schema.KeyspaceMetadata;
import io.quorate.metadata.schema.Replication;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.metadata.schema.TableOptions;
import io.quorate.protocol.types.CqlType;
import io.quorate.protocol.types.JavaValues;
import io.quorate.protocol.types.ValueFormat;
import io.quorate.sstable.commitlog.SyncMode;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The tables with information about the schema: system_schema and system_virtual_schema.
 *
 * @param virtualTables all virtual tables
 */
record SchemaTables(ClusterView cluster, Supplier<Collection<VirtualTable>> virtualTables) {
  static final String SCHEMA = "system_schema";
  static final String VIRTUAL = "system_virtual_schema";
  private static final String VIEWS = "system_views";

  /** The keyspaces that drivers find in {@code system_virtual_schema}. */
  static final List<String> VIRTUAL_KEYSPACES = List.of(VIEWS, VIRTUAL);

  private static final String OPTIONS =
      "additional_write_policy text, allow_auto_snapshot boolean, bloom_filter_fp_chance double,"
          + " caching frozen<map<text, text>>, cdc boolean, comment text, compaction"
          + " frozen<map<text, text>>, compression frozen<map<text, text>>, crc_check_chance"
          + " double, dclocal_read_repair_chance double, default_time_to_live int, extensions"
          + " frozen<map<text, blob>>, gc_grace_seconds int, id uuid, incremental_backups boolean,"
          + " max_index_interval int, memtable text, memtable_flush_period_in_ms int,"
          + " min_index_interval int, read_repair text, read_repair_chance double,"
          + " speculative_retry text";
  private static final String COLUMNS =
      "keyspace_name text PK, table_name text CK, column_name text CK, clustering_order text,"
          + " column_name_bytes blob, kind text, position int, type text";

  List<VirtualTable> all() {
    return List.of(
        VirtualTable.of(
            SCHEMA,
            "keyspaces",
            "keyspace_name text PK, commitlog_sync text, durable_writes boolean,"
                + " replication frozen<map<text, text>>",
            this::keyspaces),
        VirtualTable.of(
            SCHEMA,
            "tables",
            "keyspace_name text PK, table_name text CK, flags frozen<set<text>>, " + OPTIONS,
            rows -> wanted(rows).forEach(table -> table(table, rows.begin()))),
        VirtualTable.of(
            SCHEMA,
            "columns",
            COLUMNS,
            rows -> withViews(rows).forEach(table -> columns(table, rows))),
        VirtualTable.of(
            SCHEMA,
            "dropped_columns",
            "keyspace_name text PK, table_name text CK, column_name text CK, dropped_time"
                + " timestamp, kind text, type text",
            rows -> wanted(rows).forEach(table -> droppedColumns(table, rows))),
        VirtualTable.of(
            SCHEMA,
            "types",
            "keyspace_name text PK, type_name text CK, field_names frozen<list<text>>, field_types"
                + " frozen<list<text>>",
            this::types),
        VirtualTable.of(
            SCHEMA,
            "views",
            "keyspace_name text PK, view_name text CK, base_table_id uuid, base_table_name text, include_all_columns"
                + " boolean, where_clause text, "
                + OPTIONS,
            rows ->
                withViews(rows)
                    .filter(TableMetadata::isView)
                    .forEach(view -> view(view, rows.begin()))),
        VirtualTable.of(
            SCHEMA,
            "column_masks",
            "keyspace_name text PK, table_name text CK, column_name text CK, function_argument_nulls"
                + " frozen<list<boolean>>, function_argument_types frozen<list<text>>,"
                + " function_argument_values frozen<list<text>>, function_keyspace text,"
                + " function_name text",
            rows -> withViews(rows).forEach(table -> masks(table, rows))),
        VirtualTable.of(
            SCHEMA,
            "indexes",
            "keyspace_name text PK, table_name text CK, index_name text CK, kind text, options"
                + " frozen<map<text, text>>",
            rows -> wanted(rows).forEach(table -> indexes(table, rows))),
        empty(
            "triggers",
            "table_name text CK, trigger_name text CK, options frozen<map<text, text>>"),
        empty(
            "functions",
            "function_name text CK, argument_types frozen<list<text>> CK, argument_names"
                + " frozen<list<text>>, body text, called_on_null_input boolean, language text,"
                + " return_type text"),
        empty(
            "aggregates",
            "aggregate_name text CK, argument_types frozen<list<text>> CK, final_func text,"
                + " initcond text, return_type text, state_func text, state_type text"),
        VirtualTable.of(
            VIEWS,
            "column_constraints",
            "keyspace_name text PK, table_name text CK, column_name text CK, conditions frozen<list<text>>",
            rows -> wanted(rows).forEach(table -> constraints(table, rows))),
        VirtualTable.of(
            VIEWS,
            "sai_column_indexes",
            "keyspace_name text PK, index_name text CK, analyzer text, column_name text,"
                + " is_building boolean, is_queryable boolean, is_string boolean, table_name text",
            rows -> tables().forEach(table -> attachedIndexes(table, rows))),
        VirtualTable.of(
            VIRTUAL,
            "keyspaces",
            "keyspace_name text PK",
            rows -> VIRTUAL_KEYSPACES.forEach(name -> rows.begin().set("keyspace_name", name))),
        VirtualTable.of(
            VIRTUAL,
            "tables",
            "keyspace_name text PK, table_name text CK, comment text",
            this::virtualTables),
        VirtualTable.of(
            VIRTUAL,
            "columns",
            COLUMNS,
            rows -> ofVirtualKeyspaces().forEach(table -> columns(table, rows))));
  }

  private static VirtualTable empty(String name, String columns) {
    return VirtualTable.of(SCHEMA, name, "keyspace_name text PK, " + columns, rows -> {});
  }

  /** Drivers ask for each table that has changed, so the rows of the others are not computed. */
  private Stream<TableMetadata> wanted(VirtualTable.Rows rows) {
    return tables().stream().filter(rows::wants);
  }

  private Stream<TableMetadata> withViews(VirtualTable.Rows rows) {
    return tables().stream()
        .flatMap(table -> Stream.concat(Stream.of(table), table.views().stream()))
        .filter(rows::wants);
  }

  /** The tables of users, and the system tables that clients expect to be stored. */
  private List<TableMetadata> tables() {
    List<TableMetadata> tables = new ArrayList<>();
    for (KeyspaceMetadata keyspace : cluster.metadata().keyspaces()) {
      tables.addAll(keyspace.tables().values());
    }
    virtualTables.get().stream()
        .map(VirtualTable::metadata)
        .filter(table -> !VIRTUAL_KEYSPACES.contains(table.keyspace()))
        .forEach(tables::add);
    return tables;
  }

  private Stream<TableMetadata> ofVirtualKeyspaces() {
    return virtualTables.get().stream()
        .map(VirtualTable::metadata)
        .filter(table -> VIRTUAL_KEYSPACES.contains(table.keyspace()));
  }

  private void keyspaces(VirtualTable.Rows rows) {
    for (KeyspaceMetadata keyspace : cluster.metadata().keyspaces()) {
      keyspace(rows, keyspace.name(), keyspace.durableWrites(), keyspace.replication())
          .set("commitlog_sync", keyspace.commitLogSync().text());
    }
    for (String name : List.of("system", SystemTables.AUTH, SCHEMA, "system_traces")) {
      keyspace(rows, name, true, new Replication.Local())
          .set("commitlog_sync", SyncMode.DEFAULT.text());
    }
  }

  private static VirtualTable.Row keyspace(
      VirtualTable.Rows rows, String name, boolean durableWrites, Replication replication) {
    return rows.begin()
        .set("keyspace_name", name)
        .set("durable_writes", durableWrites)
        .set("replication", replication.asMap());
  }

  private static void table(TableMetadata table, VirtualTable.Row row) {
    options(table, row)
        .set("table_name", table.name())
        .set("flags", table.isCounter() ? Set.of("compound", "counter") : Set.of("compound"));
  }

  private static void view(TableMetadata view, VirtualTable.Row row) {
    options(view, row)
        .set("view_name", view.name())
        .set("base_table_id", view.stored().publicId())
        .set("base_table_name", view.stored().name())
        .set("include_all_columns", view.definition().includesAllColumns())
        .set("where_clause", view.definition().whereClause(view.stored()));
  }

  private static VirtualTable.Row options(TableMetadata table, VirtualTable.Row row) {
    TableOptions options = table.options();
    return row.set("keyspace_name", table.keyspace())
        .set("additional_write_policy", options.additionalWritePolicy())
        .set("allow_auto_snapshot", options.allowAutoSnapshot() ? null : false)
        .set("bloom_filter_fp_chance", options.bloomFilterFpChance())
        .set("caching", options.caching())
        .set("cdc", options.cdc() ? true : null)
        .set("comment", options.comment())
        .set("compaction", options.fullCompaction())
        .set("compression", options.fullCompression())
        .set("crc_check_chance", options.crcCheckChance())
        .set("dclocal_read_repair_chance", 0.0)
        .set("default_time_to_live", options.defaultTimeToLiveSeconds())
        .set("extensions", Map.of())
        .set("gc_grace_seconds", options.gcGraceSeconds())
        .set("id", table.publicId())
        .set("incremental_backups", options.incrementalBackups() ? null : false)
        .set("max_index_interval", options.maxIndexInterval())
        .set("memtable", options.memtable().isEmpty() ? null : options.memtable())
        .set("memtable_flush_period_in_ms", options.memtableFlushPeriodMillis())
        .set("min_index_interval", options.minIndexInterval())
        .set("read_repair", options.readRepair())
        .set("read_repair_chance", 0.0)
        .set("speculative_retry", options.speculativeRetry());
  }

  private static void columns(TableMetadata table, VirtualTable.Rows rows) {
    for (ColumnMetadata column : table.columns()) {
      String order =
          column.kind() != Kind.CLUSTERING ? "none" : column.descending() ? "desc" : "asc";
      rows.begin()
          .about(table)
          .set("column_name", column.name())
          .set("clustering_order", order)
          .set("column_name_bytes", ByteBuffer.wrap(column.name().getBytes(StandardCharsets.UTF_8)))
          .set("kind", column.kind().text())
          .set("position", column.position())
          .set("type", column.type().toString());
    }
  }

  private static void constraints(TableMetadata table, VirtualTable.Rows rows) {
    table.columns().stream()
        .filter(column -> !column.constraints().isEmpty())
        .sorted(Comparator.comparing(ColumnMetadata::name))
        .forEach(column ->
            rows.begin()
                .about(table)
                .set("column_name", column.name())
                .set(
                    "conditions",
                    column.constraints().stream().map(each -> each.toCql(column.name())).toList()));
  }

  private static void masks(TableMetadata table, VirtualTable.Rows rows) {
    List<ColumnMetadata> byName = new ArrayList<>(table.columns());
    byName.sort(Comparator.comparing(ColumnMetadata::name));
    for (ColumnMetadata column : byName) {
      if (column.mask() != null) {
        mask(column.mask(), column.type(), rows.begin())
            .about(table)
            .set("column_name", column.name());
      }
    }
  }

  private static VirtualTable.Row mask(ColumnMask mask, CqlType masked, VirtualTable.Row row) {
    List<Boolean> nulls = new ArrayList<>();
    List<String> types = new ArrayList<>();
    List<String> values = new ArrayList<>();
    for (int i = 0; i < mask.arguments().size(); i++) {
      CqlType type = ColumnMask.argumentType(mask.function(), i, masked);
      Object value = JavaValues.decode(type, mask.argument(i));
      nulls.add(value == null);
      types.add(type.toString());
      if (value != null && type instanceof CqlType.Scalar scalar) {
        values.add(ValueFormat.plain(scalar, value));
      } else {
        values.add(value == null ? "" : ValueFormat.toCql(type, mask.argument(i)));
      }
    }
    return row.set("function_keyspace", "system")
        .set("function_name", mask.function())
        .set("function_argument_nulls", nulls)
        .set("function_argument_types", types)
        .set("function_argument_values", values);
  }

  private static void droppedColumns(TableMetadata table, VirtualTable.Rows rows) {
    List<TableMetadata.DroppedColumn> byName = new ArrayList<>(table.dropped());
    byName.sort(Comparator.comparing(dropped -> dropped.column().name()));
    for (TableMetadata.DroppedColumn dropped : byName) {
      rows.begin()
          .about(table)
          .set("column_name", dropped.column().name())
          .set(
              "dropped_time",
              Instant.ofEpochMilli(Math.floorDiv(dropped.droppedAtMicros(), 1_000L)))
          .set("kind", dropped.column().kind().text())
          .set("type", dropped.typeWithoutUserTypes().toString());
    }
  }

  private static void indexes(TableMetadata table, VirtualTable.Rows rows) {
    for (IndexMetadata index : table.indexes()) {
      boolean isCustom = !index.className().isEmpty();
      Map<String, String> options = new TreeMap<>(index.options());
      options.put("target", index.targetText(table));
      if (isCustom) {
        options.put("class_name", index.className());
      }
      rows.begin()
          .about(table)
          .set("index_name", index.name())
          .set("kind", isCustom ? "CUSTOM" : "COMPOSITES")
          .set("options", options);
    }
  }

  private void attachedIndexes(TableMetadata table, VirtualTable.Rows rows) {
    for (ColumnIndex index : ColumnIndex.of(table)) {
      if (index.metadata().kind() == IndexMetadata.Kind.SAI) {
        boolean keepsText = index.analyzer().equals(TextAnalyzer.NONE);
        CqlType type = ColumnIndex.valueType(index.column().type(), index.metadata().target());
        rows.begin()
            .set("keyspace_name", table.keyspace())
            .set("index_name", index.metadata().name())
            .set("analyzer", keepsText ? "NoOpAnalyzer" : "NonTokenizingAnalyzer")
            .set("column_name", index.column().name())
            .set("is_building", !cluster.isBuilt(table, index.in(cluster.metadata())))
            .set("is_queryable", true)
            .set("is_string", ColumnIndex.isText(type))
            .set("table_name", table.name());
      }
    }
  }

  private void types(VirtualTable.Rows rows) {
    for (KeyspaceMetadata keyspace : cluster.metadata().keyspaces()) {
      for (CqlType.UserType type : keyspace.types().values()) {
        rows.begin()
            .set("keyspace_name", keyspace.name())
            .set("type_name", type.name())
            .set("field_names", type.fieldNames())
            .set("field_types", type.fieldTypes().stream().map(CqlType::toString).toList());
      }
    }
  }

  private void virtualTables(VirtualTable.Rows rows) {
    ofVirtualKeyspaces()
        .forEach(table -> rows.begin().about(table).set("comment", "virtual " + table.name()));
  }
}
