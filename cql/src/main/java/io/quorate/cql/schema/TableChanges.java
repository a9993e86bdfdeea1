package io.quorate.cql.schema;

import io.quorate.coordinator.request.ClusterView;
import io.quorate.cql.expression.Masks;
import io.quorate.cql.parser.ParsedStatement;
import io.quorate.cql.parser.QualifiedName;
import io.quorate.cql.request.RequestException;
import io.quorate.cql.request.Schema;
import io.quorate.cql.request.Work;
import io.quorate.environment.Clock;
import io.quorate.environment.Randomness;
import io.quorate.environment.steps.IrreversibleStep;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.schema.Annotations;
import io.quorate.metadata.schema.ColumnMetadata;
import io.quorate.metadata.schema.KeyspaceMetadata;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.metadata.schema.TableOptions;
import io.quorate.protocol.QueryParameters;
import io.quorate.protocol.SchemaChange;
import io.quorate.protocol.SchemaChange.Change;
import io.quorate.protocol.SchemaChange.Target;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Plans the statements that create, alter and drop tables and their indexes. A null result means
 * that there is nothing to do.
 */
record TableChanges(ClusterView cluster, Clock clock, Randomness random) {
  @Nullable PlannedChange createTable(
      ParsedStatement.CreateTable create, Schema schema, OptionWarnings warnings) {
    String keyspace = schema.modifiableKeyspaceOf(create.table());
    SchemaLimits.checkTableName(keyspace, create.table().name());
    KeyspaceMetadata found = schema.existingKeyspace(keyspace, "Keyspace");
    if (create.ifNotExists() && found.table(create.table().name()) != null) {
      return null;
    }
    if (create.compactStorage()) {
      throw RequestException.notPlanned("COMPACT STORAGE", "Leave it out to get an ordinary table");
    }
    TableOptions options =
        withGrace(TableProperties.ofNewTable(create.properties(), warnings), create.properties());
    List<ColumnMetadata> columns = TableColumns.of(create, keyspace, schema.userTypes(keyspace));
    TableMetadata table = newTable(keyspace, create.table(), columns, options);
    ConstraintDefinitions.check(table, new Work(clock));
    return creating(table, create.ifNotExists(), Annotations.NONE);
  }

  @Nullable PlannedChange createTableLike(
      ParsedStatement.CreateTableLike like, Schema schema, OptionWarnings warnings) {
    String keyspace = schema.modifiableKeyspaceOf(like.table());
    SchemaLimits.checkTableName(keyspace, like.table().name());
    String sourceKeyspace = schema.modifiableKeyspaceOf(like.source());
    KeyspaceMetadata from = schema.existingKeyspace(sourceKeyspace, "Source Keyspace");
    TableMetadata source = from.table(like.source().name());
    if (source == null) {
      throw RequestException.invalid(
          "Source Table '" + sourceKeyspace + "." + like.source().name() + "' doesn't exist");
    }
    KeyspaceMetadata to = schema.existingKeyspace(keyspace, "Target Keyspace");
    if (like.ifNotExists() && to.table(like.table().name()) != null) {
      return null;
    }
    TableMetadata table =
        newTable(
            keyspace,
            like.table(),
            TableColumns.copied(source, from, to),
            withGrace(
                TableProperties.apply(like.properties(), source.options(), warnings),
                like.properties()));
    return creating(
        like.withIndexes() ? IndexDefinitions.copied(source, to, table) : table,
        like.ifNotExists(),
        from.annotations()
            .of(Annotations.Target.TABLE, source.name())
            .mapped(key ->
                like.annotations().contains(key.kind())
                    ? key.named(table.name(), key.part())
                    : null));
  }

  private TableMetadata newTable(
      String keyspace, QualifiedName name, List<ColumnMetadata> columns, TableOptions options) {
    return new TableMetadata(
        random.nextUuid(), keyspace, name.name(), columns, List.of(), columns.size(), options);
  }

  private static PlannedChange creating(
      TableMetadata table, boolean ifNotExists, Annotations annotations) {
    checkOptions(table);
    return new PlannedChange(
        new MetadataChange.CreateTable(table, ifNotExists, annotations),
        new SchemaChange(Change.CREATED, Target.TABLE, table.keyspace(), table.name()));
  }

  @Nullable PlannedChange alterTable(
      ParsedStatement.AlterTable alter, Schema schema, OptionWarnings warnings) {
    String keyspace = schema.modifiableKeyspaceOf(alter.table());
    TableMetadata before = schema.metadata().table(keyspace, alter.table().name());
    if (before == null) {
      ViewChanges.refuseView(
          alter.table(),
          schema,
          "Cannot use ALTER TABLE on a materialized view; use ALTER MATERIALIZED VIEW instead");
      if (alter.ifExists()) {
        return null;
      }
      throw RequestException.invalid(
          "Table '" + keyspace + "." + alter.table().name() + "' doesn't exist");
    }
    TableMetadata after =
        switch (alter.change()) {
          case ParsedStatement.AddColumns add ->
              withVisibleColumns(
                  before, TableColumns.added(before, add, schema.userTypes(keyspace)));
          case ParsedStatement.DropColumns drop ->
              TableColumns.dropped(before, drop, droppedAtMicros(drop));
          case ParsedStatement.RenameColumns rename -> TableColumns.renamed(before, rename);
          case ParsedStatement.AlterColumnType type ->
              throw RequestException.invalid("Altering column types is no longer supported");
          case ParsedStatement.MaskColumn mask ->
              TableColumns.altered(
                  before,
                  mask.column(),
                  mask.ifExists(),
                  column ->
                      column.withMask(
                          Masks.ofColumn(mask.mask(), column, schema.userTypes(keyspace))));
          case ParsedStatement.CheckColumn check ->
              TableColumns.altered(
                  before,
                  check.column(),
                  check.ifExists(),
                  column -> ConstraintDefinitions.constrained(column, check.constraints()));
          case ParsedStatement.SetOptions set -> {
            if (set.properties().containsKey("id")) {
              throw RequestException.config("Cannot alter table id.");
            }
            yield before.withOptions(
                withGrace(
                    TableProperties.apply(set.properties(), before.options(), warnings),
                    set.properties()));
          }
        };
    checkOptions(after);
    ViewChanges.checkOptions(after);
    ConstraintDefinitions.check(after, new Work(clock));
    return altering(before, after);
  }

  static @Nullable PlannedChange altering(TableMetadata before, TableMetadata after) {
    return after.equals(before)
        ? null
        : new PlannedChange(
            new MetadataChange.AlterTable(before, after),
            new SchemaChange(Change.UPDATED, Target.TABLE, before.keyspace(), before.name()));
  }

  private static void checkOptions(TableMetadata table) {
    if (table.isCounter() && table.options().defaultTimeToLiveSeconds() > 0) {
      throw RequestException.invalid("Cannot set default_time_to_live on a table with counters");
    }
  }

  /**
   * The time up to which the cells of dropped columns are hidden.
   *
   * @throws RequestException when this node's clock is wrong and the statement has no timestamp
   */
  private long droppedAtMicros(ParsedStatement.DropColumns drop) {
    IrreversibleStep.DROP_COLUMN.reached();
    Long given = drop.timestampMicros();
    long micros = given == null ? cluster.nextTimestampMicros() : given;
    if (given == null && micros == QueryParameters.NO_TIMESTAMP) {
      throw RequestException.wrongClock(cluster);
    }
    long nowMicros = given == null ? micros : cluster.nextTimestampMicros();
    if (nowMicros > 0 && micros > nowMicros + TimeUnit.DAYS.toMicros(1)) {
      throw RequestException.invalid(
          "The timestamp of this DROP is in the future. It would hide all writes of a new column"
              + " with the same name. A timestamp counts microseconds since 1970");
    }
    return micros;
  }

  /** Refuses a new column whose name was dropped while the clocks were ahead. */
  private TableMetadata withVisibleColumns(TableMetadata before, TableMetadata after) {
    for (ColumnMetadata column : after.columns()) {
      if (before.column(column.name()) == null && before.dropped(column.name()) != null) {
        long nowMicros = cluster.nextTimestampMicros();
        if (nowMicros > 0
            && after.hiddenUpToMicros(column.id()) > nowMicros + TimeUnit.DAYS.toMicros(1)) {
          throw RequestException.invalid(
              "Column "
                  + column.name()
                  + " was dropped with a timestamp in the future, which would hide all its writes."
                  + " Use another name");
        }
      }
    }
    return after;
  }

  PlannedChange dropTable(ParsedStatement.DropTable drop, Schema schema) {
    String keyspace = schema.modifiableKeyspaceOf(drop.table());
    ViewChanges.refuseView(
        drop.table(),
        schema,
        "Cannot use DROP TABLE on a materialized view. Please use DROP MATERIALIZED VIEW instead.");
    return new PlannedChange(
        new MetadataChange.DropTable(keyspace, drop.table().name(), drop.ifExists()),
        new SchemaChange(Change.DROPPED, Target.TABLE, keyspace, drop.table().name()));
  }

  // ---- indexes

  @Nullable PlannedChange createIndex(
      ParsedStatement.CreateIndex create, Schema schema, OptionWarnings warnings) {
    String keyspaceName = schema.modifiableKeyspaceOf(create.table());
    KeyspaceMetadata keyspace = schema.existingKeyspace(keyspaceName, "Keyspace");
    TableMetadata table = keyspace.table(create.table().name());
    if (table == null) {
      ViewChanges.refuseView(
          create.table(), schema, "Secondary indexes on materialized views aren't supported");
      throw RequestException.invalid("Table '" + create.table().name() + "' doesn't exist");
    }
    return altering(table, IndexDefinitions.added(keyspace, table, create, warnings));
  }

  @Nullable PlannedChange dropIndex(ParsedStatement.DropIndex drop, Schema schema) {
    String keyspace = schema.modifiableKeyspaceOf(drop.index());
    TableMetadata table = schema.tableOfIndex(drop.index());
    if (table == null && !drop.ifExists()) {
      // The last quotation mark is Cassandra's.
      throw RequestException.invalid(
          "Index '" + keyspace + "." + drop.index().name() + "' doesn't exist'");
    }
    return table == null
        ? null
        : altering(table, IndexDefinitions.dropped(table, drop.index().name()));
  }

  /** Records that a statement names {@code gc_grace_seconds}. */
  private static TableOptions withGrace(TableOptions options, Map<String, Object> given) {
    return given.containsKey("gc_grace_seconds")
        ? options.with(draft -> draft.namesDefaultGrace = true)
        : options;
  }
}
