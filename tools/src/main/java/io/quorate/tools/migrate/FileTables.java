package io.quorate.tools.migrate;

import io.quorate.client.KeyspaceSchema.ColumnSchema;
import io.quorate.client.Row;
import io.quorate.migrate.files.CassandraFile;
import io.quorate.migrate.files.ReaderProcess;
import io.quorate.migrate.files.SnapshotSchema;
import io.quorate.migrate.files.SourceFiles;
import io.quorate.migrate.schema.ClusterFacts;
import io.quorate.migrate.schema.ClusterSchema;
import io.quorate.migrate.schema.CostlyViews;
import io.quorate.migrate.schema.Remark;
import io.quorate.migrate.schema.TableDefinition;
import io.quorate.migrate.schema.TargetStatement;
import io.quorate.migrate.schema.UnfinishedMark;
import io.quorate.tools.cli.CommandFailed;
import io.quorate.tools.migrate.Migration.MovedTable;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Finds the table of the target for the files of each table. The schema comes from the live source
 * if there is one. Otherwise the target's tables are used, and those that it lacks are created from
 * the snapshots. Used by one thread.
 */
final class FileTables {
  private static final String VIEWS_OF_CASSANDRA_3 =
      "warning: Cassandra 3 describes a materialized view as a table. If one of these tables was a view, drop it, and create the view";

  private final Migration migration;
  private final MigrateOptions options;
  private final ClusterLink target;
  private final ReaderProcess reader;

  /**
   * @param table its identity is the id of the target's table
   * @param dropMicros the time at which each dropped column was dropped in the source
   */
  record FileTable(SourceFiles source, MovedTable table, Map<String, Long> dropMicros) {}

  FileTables(Migration migration, MigrateOptions options, ReaderProcess reader) {
    this.options = options;
    this.migration = migration;
    this.target = migration.targetLink();
    this.reader = reader;
  }

  /**
   * @param creates whether the schema of the target may be changed
   */
  List<FileTable> match(List<SourceFiles> sources, boolean creates)
      throws IOException, InterruptedException {
    List<SourceFiles> wanted = new ArrayList<>();
    List<SourceFiles> missingViews = new ArrayList<>();
    Set<String> live = migration.sourceLink() == null ? null : liveTables(creates);
    Set<String> views = namesInTarget("view_name", "views");
    for (SourceFiles source : sources) {
      if (views.contains(source.toString())
          || schemas(source).stream().anyMatch(SnapshotSchema::isOfView)) {
        migration.say(source + " is a view, so its files are skipped");
        if (live == null
            && !views.contains(source.toString())
            && !options.waives(source.toString())) {
          missingViews.add(source);
        }
      } else if (live != null && !live.contains(source.toString())) {
        migration.say(source + " is not a table of both clusters, so its files are skipped");
      } else {
        wanted.add(source);
      }
    }
    if (creates && live == null) {
      createMissing(wanted);
      createIndexes(wanted);
      createViews(missingViews, wanted.stream().map(String::valueOf).collect(Collectors.toSet()));
    }
    Map<String, TableDefinition> present = byName(target.schema());
    List<FileTable> tables = new ArrayList<>();
    for (SourceFiles source : wanted) {
      TableDefinition table = present.get(source.toString());
      if (table == null) {
        throw new CommandFailed("the target has no table " + source);
      }
      tables.add(
          new FileTable(
              source,
              new MovedTable(table.keyspace(), table.schema(), table.id(), 1),
              dropMicros(source)));
    }
    return tables;
  }

  private Set<String> liveTables(boolean creates) throws IOException, InterruptedException {
    return (creates ? migration.schema().move() : migration.schema().tables())
        .stream().map(table -> table.keyspace() + "." + table.name()).collect(Collectors.toSet());
  }

  private static Map<String, TableDefinition> byName(ClusterSchema schema) {
    return schema.tables().stream().collect(Collectors.toMap(String::valueOf, table -> table));
  }

  private void createMissing(List<SourceFiles> sources) throws IOException, InterruptedException {
    ClusterSchema schema = target.schema();
    Map<String, TableDefinition> present = byName(schema);
    boolean mayBeViews = false;
    for (SourceFiles source : sources) {
      TableDefinition old = present.get(source.toString());
      if (old != null && (!UnfinishedMark.isOn(old) || source.schemas().isEmpty())) {
        continue;
      }
      if (source.schemas().isEmpty()) {
        throw new CommandFailed(
            "the target has no table %s, and its files have no schema.cql. Create the table, or add --from HOST"
                .formatted(source));
      }
      if (!schema.hasKeyspace(source.keyspace())) {
        throw new CommandFailed(
            "the target has no keyspace %s, and snapshots do not show its replication. Create the keyspace, or add --from HOST"
                .formatted(source.keyspace()));
      }
      Set<String> columns =
          old == null
              ? Set.of()
              : old.schema().columns().stream().map(ColumnSchema::name).collect(Collectors.toSet());
      List<TargetStatement> statements =
          schemas(source)
              .getLast()
              .statements(source.toString(), reader.userTypes(source.files()), columns);
      List<Remark> remarks = target.change(schema.facts(), statements);
      migration.say(source + " is created from its schema.cql");
      migration.remark(remarks);
      mayBeViews |= source.files().stream().anyMatch(CassandraFile::isOfCassandra3);
    }
    if (mayBeViews) {
      RemarkText.wrap("", "  ", VIEWS_OF_CASSANDRA_3).forEach(migration::say);
    }
  }

  /** Tries each index that the target lacks, so that each run reports a refusal. */
  private void createIndexes(List<SourceFiles> sources) throws IOException, InterruptedException {
    Set<String> present = namesInTarget("index_name", "indexes");
    List<TargetStatement> missing = new ArrayList<>();
    for (SourceFiles source : sources) {
      if (!source.schemas().isEmpty()) {
        missing.addAll(schemas(source).getLast().indexes());
      }
    }
    missing.removeIf(index -> present.contains(index.subject()) || options.waives(index.subject()));
    migration.remark(target.change(ClusterFacts.read(target.catalog()), missing));
  }

  private Set<String> namesInTarget(String column, String systemTable) {
    return target
        .session()
        .execute("SELECT keyspace_name, " + column + " FROM system_schema." + systemTable)
        .stream()
        .map(row -> row.value(0) + "." + row.value(1))
        .collect(Collectors.toSet());
  }

  /** The target computes the rows of a view from those of its table. */
  private void createViews(List<SourceFiles> views, Set<String> tables)
      throws IOException, InterruptedException {
    for (SourceFiles view : views) {
      if (!schemas(view).getLast().isViewOf(tables)) {
        String why = "the table of the view is not among the copied ones";
        migration.remark(List.of(new Remark(Remark.Kind.CANNOT_MOVE, view.toString(), why)));
        continue;
      }
      List<Remark> remarks =
          target.change(
              target.schema().facts(), schemas(view).getLast().statementsOfView(view.toString()));
      if (remarks.isEmpty()) {
        migration.say(view + " is created from its schema.cql");
        ClusterSchema created = target.schema();
        migration.remark(CostlyViews.remarks(created, view.toString(), created.facts()));
      }
      migration.remark(remarks);
    }
  }

  private static List<SnapshotSchema> schemas(SourceFiles source) throws IOException {
    List<SnapshotSchema> schemas = new ArrayList<>();
    for (Path file : source.schemas()) {
      schemas.add(new SnapshotSchema(file, source.keyspace(), source.table()));
    }
    return schemas;
  }

  private Map<String, Long> dropMicros(SourceFiles source) throws IOException {
    Map<String, Long> times = new HashMap<>();
    for (SnapshotSchema schema : schemas(source)) {
      schema.dropMicros().forEach((column, micros) -> times.merge(column, micros, Math::max));
    }
    ClusterLink live = migration.sourceLink();
    if (live != null) {
      String query =
          "SELECT column_name, dropped_time FROM system_schema.dropped_columns WHERE keyspace_name = ? AND table_name = ?";
      for (Row row : live.session().execute(query, source.keyspace(), source.table())) {
        Instant time = (Instant) Objects.requireNonNull(row.value(1));
        times.merge(
            Objects.requireNonNull(row.getString("column_name")),
            time.toEpochMilli() * 1000,
            Math::max);
      }
    }
    return times;
  }
}
