package io.quorate.cql.schema;

import io.quorate.cql.expression.ExpressionBuilder;
import io.quorate.cql.expression.Markers;
import io.quorate.cql.expression.PlanSize;
import io.quorate.cql.parser.ParsedStatement;
import io.quorate.cql.parser.ParsedStatement.AlterView;
import io.quorate.cql.parser.ParsedStatement.CreateView;
import io.quorate.cql.parser.ParsedStatement.DropView;
import io.quorate.cql.parser.QualifiedName;
import io.quorate.cql.parser.Selector;
import io.quorate.cql.parser.Term;
import io.quorate.cql.request.ExecutionContext;
import io.quorate.cql.request.RequestException;
import io.quorate.cql.request.Schema;
import io.quorate.cql.where.ViewConditions;
import io.quorate.environment.Randomness;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.schema.ColumnMetadata;
import io.quorate.metadata.schema.KeyspaceMetadata;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.metadata.schema.TableOptions;
import io.quorate.metadata.schema.ViewCost;
import io.quorate.metadata.schema.ViewMetadata;
import io.quorate.metadata.schema.ViewRestriction;
import io.quorate.protocol.ErrorCode;
import io.quorate.protocol.ErrorDetails;
import io.quorate.protocol.SchemaChange;
import io.quorate.protocol.SchemaChange.Change;
import io.quorate.protocol.SchemaChange.Target;
import io.quorate.protocol.types.CqlType;
import io.quorate.protocol.types.CqlType.Scalar;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Plans CREATE, ALTER and DROP MATERIALIZED VIEW, as changes of the view's table. The checks have
 * the order of Cassandra's. A null result means that there is nothing to do.
 */
record ViewChanges(Randomness random) {
  /** Cassandra's reason. It does not apply here, but a schema should work on both servers. */
  private static final String OF_NO_GRACE =
      ", since this value is used to TTL undelivered updates. Setting gc_grace_seconds too low"
          + " might cause undelivered updates to expire before being replayed.";

  @Nullable PlannedChange createView(
      CreateView create, Schema schema, ExecutionContext context, OptionWarnings warnings) {
    String keyspaceName = schema.modifiableKeyspaceOf(create.view());
    String name = create.view().name();
    if (create.table().keyspace() != null && !create.table().keyspace().equals(keyspaceName)) {
      throw RequestException.invalid(
          "Cannot create a materialized view on a table in a different keyspace");
    }
    KeyspaceMetadata keyspace = schema.existingKeyspace(keyspaceName, "Keyspace");
    TableMetadata table = keyspace.table(create.table().name());
    if (table == null) {
      throw RequestException.invalid("Base table '" + create.table().name() + "' doesn't exist");
    }
    if (keyspace.table(name) != null) {
      throw RequestException.invalid(
          "Cannot create materialized view '"
              + name
              + "' - a table with the same name already exists");
    }
    if (keyspace.view(name) != null) {
      if (create.ifNotExists()) {
        return null;
      }
      throw new RequestException(
          ErrorCode.ALREADY_EXISTS,
          "Cannot add already existing table \"%s\" to keyspace \"%s\""
              .formatted(name, keyspaceName),
          new ErrorDetails.AlreadyExists(keyspaceName, name));
    }
    checkTable(table, name);
    List<ViewMetadata> views = new ArrayList<>(table.viewDefinitions());
    views.add(define(create, table, schema, context, warnings));
    SchemaLimits.checkTableName(keyspaceName, name);
    PlannedChange planned = changing(table, views, Change.CREATED, name);
    boolean isCostly =
        table.withViews(views).views().stream()
            .anyMatch(
                view -> view.name().equals(name) && schema.metadata().placement().isCostly(view));
    String warning = "Materialized view " + name + ": " + ViewCost.WARNING + ". " + ViewCost.REMEDY;
    return isCostly
        ? new PlannedChange(planned.change(), planned.told(), List.of(warning))
        : planned;
  }

  private static void checkTable(TableMetadata table, String view) {
    if (table.isCounter()) {
      throw RequestException.invalid("Materialized views are not supported on counter tables");
    }
    if (table.options().gcGraceSeconds() == 0) {
      throw RequestException.invalid(
          "Cannot create materialized view '%s' for base table '%s' with gc_grace_seconds of 0%s"
              .formatted(view, table.name(), OF_NO_GRACE));
    }
    if (table.views().size() >= ViewMetadata.MAX_PER_TABLE) {
      throw RequestException.invalid(
          "Table %s has %d materialized views, and cannot have more"
              .formatted(table, ViewMetadata.MAX_PER_TABLE));
    }
  }

  private ViewMetadata define(
      CreateView create,
      TableMetadata table,
      Schema schema,
      ExecutionContext context,
      OptionWarnings warnings) {
    List<ColumnMetadata> selected = selected(create, table);
    List<ColumnMetadata> key = key(create, table, selected);
    List<ColumnMetadata> clustering = key.subList(create.partitionKey().size(), key.size());
    List<ColumnMetadata> descending = descending(create, clustering);
    checkKey(create, table, key);
    ExpressionBuilder expressions =
        new ExpressionBuilder(
            new Markers(0), new PlanSize(), schema.userTypes(table.keyspace()), table);
    List<ViewRestriction> where =
        ViewConditions.of(table, create.where(), key, expressions, context);
    TableOptions options = TableProperties.ofNewTable(create.properties(), warnings);
    if (options.defaultTimeToLiveSeconds() != 0) {
      throw RequestException.invalid(
          "Cannot set default_time_to_live for a materialized view. Data in a materialized view"
              + " always expire at the same time than the corresponding data in the parent table.");
    }
    return new ViewMetadata(
        random.nextUuid(),
        create.view().name(),
        ids(key.subList(0, create.partitionKey().size())),
        ids(clustering),
        ids(descending),
        create.selectors().isEmpty() ? List.of() : ids(selected),
        where,
        options);
  }

  private static List<Integer> ids(List<ColumnMetadata> columns) {
    return columns.stream().map(ColumnMetadata::id).toList();
  }

  private static List<ColumnMetadata> selected(CreateView create, TableMetadata table) {
    Set<ColumnMetadata> columns =
        new LinkedHashSet<>(create.selectors().isEmpty() ? table.columns() : List.of());
    for (Selector selector : create.selectors()) {
      if (selector.alias() != null) {
        throw RequestException.invalid("Cannot use aliases when defining a materialized view");
      }
      if (!(selector.term() instanceof Term.Column column)) {
        throw RequestException.invalid(
            "Can only select columns by name when defining a materialized view");
      }
      columns.add(Schema.column(table, column.name()));
    }
    for (ColumnMetadata column : columns) {
      if (column.isStatic()) {
        throw RequestException.invalid(
            "Cannot include static column '%s' in materialized view '%s'"
                .formatted(column.name(), create.view().name()));
      }
    }
    return List.copyOf(columns);
  }

  private static List<ColumnMetadata> key(
      CreateView create, TableMetadata table, List<ColumnMetadata> selected) {
    List<ColumnMetadata> key = new ArrayList<>();
    String view = create.view().name();
    for (String name :
        Stream.concat(create.partitionKey().stream(), create.clustering().stream()).toList()) {
      ColumnMetadata column = table.column(name);
      if (column == null || !selected.contains(column)) {
        throw RequestException.invalid(
            "Unknown column '%s' referenced in PRIMARY KEY for materialized view '%s'"
                .formatted(name, view));
      }
      if (key.contains(column)) {
        throw RequestException.invalid(
            "Duplicate column '%s' in PRIMARY KEY clause for materialized view '%s'"
                .formatted(name, view));
      }
      CqlType type = column.type();
      if (type.isMultiCell()) {
        throw RequestException.invalid(
            "Invalid non-frozen %s type '%s' for PRIMARY KEY column '%s'"
                .formatted(type.isCollection() ? "collection" : "user-defined", type, name));
      }
      if (type.mentions(Scalar.DURATION)) {
        throw RequestException.invalid(
            "duration type is not supported for PRIMARY KEY column '" + name + "'");
      }
      key.add(column);
    }
    return key;
  }

  /** Without CLUSTERING ORDER BY, a column keeps the order that it has in the table. */
  private static List<ColumnMetadata> descending(
      CreateView create, List<ColumnMetadata> clustering) {
    List<ParsedStatement.Ordering> order = create.clusteringOrder();
    if (order.isEmpty()) {
      return clustering.stream().filter(ColumnMetadata::descending).toList();
    }
    if (!order.stream()
        .map(ParsedStatement.Ordering::column)
        .toList()
        .equals(create.clustering())) {
      throw RequestException.invalid(
          "Clustering key columns must exactly match columns in CLUSTERING ORDER BY directive");
    }
    return IntStream.range(0, order.size())
        .filter(i -> order.get(i).descending())
        .mapToObj(clustering::get)
        .toList();
  }

  private static void checkKey(CreateView create, TableMetadata table, List<ColumnMetadata> key) {
    List<String> missing =
        table.columns().stream()
            .filter(column -> column.isPrimaryKey() && !key.contains(column))
            .map(ColumnMetadata::name)
            .toList();
    if (!missing.isEmpty()) {
      throw RequestException.invalid(
          "Cannot create materialized view '%s' without primary key columns %s from base table '%s'"
              .formatted(create.view().name(), String.join(", ", missing), table.name()));
    }
    List<String> regular =
        key.stream().filter(column -> !column.isPrimaryKey()).map(ColumnMetadata::name).toList();
    if (regular.size() > 1) {
      throw RequestException.invalid(
          "Cannot include more than one non-primary key column in materialized view primary key (got %s)"
              .formatted(String.join(", ", regular)));
    }
  }

  static @Nullable PlannedChange alterView(
      AlterView alter, Schema schema, OptionWarnings warnings) {
    TableMetadata view = existing(alter.view(), alter.ifExists(), schema);
    if (view == null) {
      return null;
    }
    TableOptions options = TableProperties.apply(alter.properties(), view.options(), warnings);
    if (options.gcGraceSeconds() == 0) {
      throw RequestException.invalid(
          "Cannot alter gc_grace_seconds of a materialized view to 0" + OF_NO_GRACE);
    }
    if (options.defaultTimeToLiveSeconds() != 0) {
      throw RequestException.invalid(
          "Forbidden default_time_to_live detected for a materialized view. Data in a materialized"
              + " view always expire at the same time than the corresponding data in the parent table."
              + " default_time_to_live must be set to zero, see CASSANDRA-12868 for more information");
    }
    List<ViewMetadata> views = others(view);
    views.add(view.definition().withOptions(options));
    return options.equals(view.options())
        ? null
        : changing(view.stored(), views, Change.UPDATED, view.name());
  }

  static @Nullable PlannedChange dropView(DropView drop, Schema schema) {
    TableMetadata view = existing(drop.view(), drop.ifExists(), schema);
    return view == null ? null : changing(view.stored(), others(view), Change.DROPPED, view.name());
  }

  private static @Nullable TableMetadata existing(
      QualifiedName name, boolean mayLack, Schema schema) {
    String keyspace = schema.modifiableKeyspaceOf(name);
    TableMetadata view = schema.view(name);
    if (view == null && !mayLack) {
      throw RequestException.invalid(
          "Materialized view '" + keyspace + "." + name.name() + "' doesn't exist");
    }
    return view;
  }

  private static List<ViewMetadata> others(TableMetadata view) {
    List<ViewMetadata> views = new ArrayList<>(view.stored().viewDefinitions());
    views.remove(view.definition());
    return views;
  }

  /** The protocol has no events for views. As in Cassandra, clients are told of a table. */
  private static PlannedChange changing(
      TableMetadata table, List<ViewMetadata> views, Change change, String name) {
    return new PlannedChange(
        new MetadataChange.AlterTable(table, table.withViews(views)),
        new SchemaChange(change, Target.TABLE, table.keyspace(), name));
  }

  /** Refuses a statement for tables or indexes that names a view. */
  static void refuseView(QualifiedName name, Schema schema, String message) {
    if (schema.view(name) != null) {
      throw RequestException.invalid(message);
    }
  }

  /** Refuses options that a table with views cannot have. */
  static void checkOptions(TableMetadata table) {
    if (!table.views().isEmpty() && table.options().gcGraceSeconds() == 0) {
      throw RequestException.invalid(
          "Cannot alter gc_grace_seconds of the base table of a materialized view to 0"
              + OF_NO_GRACE);
    }
  }
}
