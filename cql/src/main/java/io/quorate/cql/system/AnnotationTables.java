package io.quorate.cql.system;

import io.quorate.coordinator.request.ClusterView;
import io.quorate.metadata.schema.Annotations;
import io.quorate.metadata.schema.Annotations.Kind;
import io.quorate.metadata.schema.Annotations.Target;
import io.quorate.metadata.schema.KeyspaceMetadata;
import io.quorate.metadata.schema.TableMetadata;
import java.util.List;
import java.util.Locale;

/** The tables of Cassandra 6 that list the texts of COMMENT ON and SECURITY LABEL. */
record AnnotationTables(ClusterView cluster) {

  List<VirtualTable> all() {
    return List.of(table(Kind.COMMENT), table(Kind.SECURITY_LABEL));
  }

  private VirtualTable table(Kind kind) {
    return VirtualTable.of(
        "system_views",
        "schema_" + column(kind) + "s",
        "object_type text PK, keyspace_name text PK, table_name text CK, column_name text CK, udt_name text CK, field_name text CK, %s text"
            .formatted(column(kind)),
        rows -> {
          for (Target target : Target.values()) {
            cluster.metadata().keyspaces().forEach(keyspace -> add(kind, target, keyspace, rows));
          }
        });
  }

  private static String column(Kind kind) {
    return kind.name().toLowerCase(Locale.ROOT);
  }

  /** Adds the rows of one partition. */
  private static void add(
      Kind kind, Target target, KeyspaceMetadata keyspace, VirtualTable.Rows rows) {
    if (kind == Kind.COMMENT && target == Target.TABLE) {
      for (TableMetadata table : keyspace.tables().values()) {
        if (!table.options().comment().isEmpty()) {
          add(
              new Annotations.Key(kind, target, table.name(), ""),
              table.options().comment(),
              keyspace,
              rows);
        }
      }
    }
    keyspace
        .annotations()
        .texts()
        .forEach((key, text) -> {
          if (key.kind() == kind && key.target() == target) {
            add(key, text, keyspace, rows);
          }
        });
  }

  private static void add(
      Annotations.Key key, String text, KeyspaceMetadata keyspace, VirtualTable.Rows rows) {
    boolean isOfType = key.target().whole() == Target.TYPE;
    rows.begin()
        .set("object_type", key.target() == Target.TYPE ? "UDT" : key.target().name())
        .set("keyspace_name", keyspace.name())
        .set("table_name", isOfType ? "" : key.object())
        .set("column_name", isOfType ? "" : key.part())
        .set("udt_name", isOfType ? key.object() : "")
        .set("field_name", isOfType ? key.part() : "")
        .set(column(key.kind()), text);
  }
}
