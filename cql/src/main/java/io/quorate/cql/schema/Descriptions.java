package io.quorate.cql.schema;

import io.quorate.cql.expression.Masks;
import io.quorate.cql.expression.ResultRows;
import io.quorate.cql.parser.CqlText;
import io.quorate.cql.parser.ParsedStatement.Describe;
import io.quorate.cql.parser.QualifiedName;
import io.quorate.cql.parser.SyntaxException;
import io.quorate.cql.request.ExecutionContext;
import io.quorate.cql.request.RequestException;
import io.quorate.cql.request.Schema;
import io.quorate.cql.system.SystemTables;
import io.quorate.cql.system.VirtualTable;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.ring.TokenRing;
import io.quorate.metadata.schema.Annotations;
import io.quorate.metadata.schema.ColumnMetadata;
import io.quorate.metadata.schema.IndexMetadata;
import io.quorate.metadata.schema.KeyspaceMetadata;
import io.quorate.metadata.schema.Replication;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.metadata.schema.TableOptions;
import io.quorate.protocol.ColumnSpec;
import io.quorate.protocol.Response;
import io.quorate.protocol.ResultMetadata;
import io.quorate.protocol.types.CqlType.ListType;
import io.quorate.protocol.types.CqlType.MapType;
import io.quorate.protocol.types.CqlType.Scalar;
import io.quorate.protocol.types.CqlType.UserType;
import io.quorate.protocol.types.Identifiers;
import io.quorate.sstable.commitlog.SyncMode;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Executes {@code DESCRIBE} statements, with the results that cqlsh expects. Stateless. */
public final class Descriptions {
  private Descriptions() {}

  private static final String AND = "\n    AND ";

  private static final ResultMetadata NAMES = columns("keyspace_name", "type", "name");
  private static final ResultMetadata STATEMENTS =
      columns("keyspace_name", "type", "name", "create_statement");
  private static final ResultMetadata CLUSTER = columns("cluster", "partitioner", "snitch");
  private static final ColumnSpec OWNERSHIP =
      new ColumnSpec(
          "system",
          "describe",
          "range_ownership",
          new MapType(Scalar.TEXT, new ListType(Scalar.TEXT, true), true));

  /**
   * A described object: a keyspace, table, index, view or type.
   *
   * @param text called only for the entries on the requested page
   */
  private record Entry(String keyspace, String type, String name, Supplier<String> text) {
    Entry(String keyspace, String type, String name, String statement) {
      this(keyspace, type, name, () -> statement);
    }

    String statement() {
      return text.get();
    }

    /** Returns this entry, followed by the statements for the annotations of its object. */
    Entry with(Annotations ofKeyspace, Annotations.Target whole) {
      String object = whole == Annotations.Target.KEYSPACE ? "" : name;
      return new Entry(
          keyspace,
          type,
          name,
          () -> statement() + annotations(keyspace, ofKeyspace.of(whole, object)));
    }

    List<String> row() {
      return List.of(
          Identifiers.quoteIfNeeded(keyspace), type, Identifiers.quoteIfNeeded(name), statement());
    }
  }

  private static ResultMetadata columns(String... names) {
    return new ResultMetadata(
        Stream.of(names)
            .map(name -> new ColumnSpec("system", "describe", name, Scalar.TEXT))
            .toList());
  }

  public static Response.Rows describe(Describe describe, Schema schema, ExecutionContext context) {
    Stream<Entry> entries = entries(describe, schema);
    return switch (describe.subject()) {
      case CLUSTER -> cluster(schema);
      case KEYSPACES, TABLES, TYPES, FUNCTIONS, AGGREGATES -> page(NAMES, entries, schema, context);
      default -> page(STATEMENTS, entries, schema, context);
    };
  }

  private static Stream<Entry> entries(Describe describe, Schema schema) {
    boolean internals = describe.withInternals();
    return switch (describe.subject()) {
      case CLUSTER, FUNCTIONS, AGGREGATES -> Stream.empty();
      case SCHEMA -> schema.metadata().keyspaces().stream().flatMap(each -> all(each, internals));
      case FULL_SCHEMA ->
          keyspaceNames(schema).flatMap(name -> all(keyspace(name, schema), internals));
      case KEYSPACES -> keyspaceNames(schema).map(name -> new Entry(name, "keyspace", name, ""));
      case TABLES -> tables(schema);
      case TYPES ->
          schema.metadata().keyspaces().stream()
              .filter(keyspace -> isListed(keyspace.name(), schema))
              .flatMap(keyspace -> keyspace.types().values().stream())
              .map(type -> entry(type, Annotations.NONE));
      case KEYSPACE -> all(keyspace(describe, schema), internals);
      case ONLY_KEYSPACE -> Stream.of(entry(keyspace(describe, schema)));
      case TABLE ->
          withDependents(
              table(required(describe), schema), annotations(describe, schema), internals);
      case TYPE ->
          Stream.of(entry(type(required(describe), schema), annotations(describe, schema)));
      case INDEX -> Stream.of(index(required(describe), schema));
      case MATERIALIZED_VIEW -> {
        TableMetadata view = schema.view(required(describe));
        if (view == null) {
          throw notFound("Materialized view", describe, schema);
        }
        yield Stream.of(view(view, internals));
      }
      case FUNCTION -> throw notFound("User defined function", describe, schema);
      case AGGREGATE -> throw notFound("User defined aggregate", describe, schema);
      case ANY -> any(required(describe), internals, schema);
    };
  }

  private static QualifiedName required(Describe describe) {
    return Objects.requireNonNull(describe.name());
  }

  private static Annotations annotations(Describe describe, Schema schema) {
    return keyspace(schema.keyspaceOf(required(describe)), schema).annotations();
  }

  /** Returns the page that a request asks for. */
  private static Response.Rows page(
      ResultMetadata columns, Stream<Entry> entries, Schema schema, ExecutionContext context) {
    List<Entry> all = entries.toList();
    DescriptionPage page =
        DescriptionPage.of(all.size(), schema.metadata().schemaVersion(), context.parameters());
    return ResultRows.of(
        columns, all.subList(page.start(), page.end()).stream().map(Entry::row), page.next());
  }

  /** Describes the cluster. After USE, it has the replicas of each range by its last token. */
  private static Response.Rows cluster(Schema schema) {
    List<ColumnSpec> columns = new ArrayList<>(CLUSTER.columns());
    List<Object> values =
        new ArrayList<>(
            List.of(schema.system().clusterName(), "Murmur3Partitioner", "DynamicEndpointSnitch"));
    String keyspace = schema.currentKeyspace();
    if (keyspace != null && schema.metadata().keyspace(keyspace) != null) {
      Map<String, List<String>> owners = new TreeMap<>();
      TokenRing ring = schema.metadata().ring();
      for (int range = 0; range < ring.rangeCount(); range++) {
        List<NodeInfo> replicas = schema.metadata().replicas(keyspace, ring.token(range));
        owners.put(
            Long.toString(ring.token(range)),
            replicas.stream().map(node -> "/" + node.internode()).toList());
      }
      columns.add(OWNERSHIP);
      values.add(owners);
    }
    return ResultRows.ofOne(columns, values);
  }

  private static Stream<String> keyspaceNames(Schema schema) {
    return Stream.concat(
            schema.metadata().keyspaces().stream().map(KeyspaceMetadata::name),
            schema.system().keyspaces().stream())
        .sorted();
  }

  private static Stream<Entry> tables(Schema schema) {
    Stream<TableMetadata> ofUsers =
        schema.metadata().keyspaces().stream()
            .flatMap(keyspace -> keyspace.tables().values().stream());
    return Stream.concat(ofUsers, schema.system().tables().stream().map(VirtualTable::metadata))
        .filter(table -> isListed(table.keyspace(), schema))
        .map(table -> new Entry(table.keyspace(), "table", table.name(), ""));
  }

  /** Returns whether a list has the objects of a keyspace. After USE it has those of one only. */
  private static boolean isListed(String keyspace, Schema schema) {
    return schema.currentKeyspace() == null || keyspace.equals(schema.currentKeyspace());
  }

  /** Returns the keyspace of an object, which must exist. */
  private static String keyspaceOf(QualifiedName name, Schema schema) {
    return keyspace(schema.keyspaceOf(name), schema).name();
  }

  private static RequestException notFound(String kind, Describe describe, Schema schema) {
    QualifiedName name = required(describe);
    return RequestException.invalid(
        "%s '%s' not found in '%s'".formatted(kind, name.name(), keyspaceOf(name, schema)));
  }

  private static KeyspaceMetadata keyspace(Describe describe, Schema schema) {
    QualifiedName name = describe.name();
    String wanted = name != null ? name.name() : schema.currentKeyspace();
    if (wanted == null) {
      throw RequestException.invalid("No keyspace specified and no current keyspace");
    }
    return keyspace(wanted, schema);
  }

  private static KeyspaceMetadata keyspace(String wanted, Schema schema) {
    if (schema.system().isSystem(wanted)) {
      SortedMap<String, TableMetadata> tables = new TreeMap<>();
      for (VirtualTable table : schema.system().tables()) {
        if (table.metadata().keyspace().equals(wanted)) {
          tables.put(table.metadata().name(), table.metadata());
        }
      }
      return new KeyspaceMetadata(wanted, new Replication.Local(), true)
          .with(tables, new TreeMap<>());
    }
    KeyspaceMetadata keyspace = schema.metadata().keyspace(wanted);
    if (keyspace == null) {
      throw RequestException.invalid("'" + wanted + "' not found in keyspaces");
    }
    return keyspace;
  }

  private static TableMetadata table(QualifiedName name, Schema schema) {
    String keyspace = keyspaceOf(name, schema);
    VirtualTable virtual = schema.system().table(keyspace, name.name());
    TableMetadata table =
        virtual != null ? virtual.metadata() : schema.metadata().table(keyspace, name.name());
    if (table == null) {
      throw RequestException.invalid(
          "Table '" + name.name() + "' not found in keyspace '" + keyspace + "'");
    }
    return table;
  }

  private static UserType type(QualifiedName name, Schema schema) {
    String keyspace = keyspaceOf(name, schema);
    KeyspaceMetadata found = schema.metadata().keyspace(keyspace);
    UserType type = found == null ? null : found.type(name.name());
    if (type == null) {
      throw RequestException.invalid(
          "User defined type '" + name.name() + "' not found in '" + keyspace + "'");
    }
    return type;
  }

  /** Describes a keyspace with this name if there is one, otherwise a table, index or view. */
  private static Stream<Entry> any(QualifiedName name, boolean internals, Schema schema) {
    if (name.keyspace() == null && schema.hasKeyspace(name.name())) {
      return all(keyspace(name.name(), schema), internals);
    }
    KeyspaceMetadata keyspace = keyspace(schema.keyspaceOf(name), schema);
    TableMetadata table = keyspace.table(name.name());
    if (table != null) {
      return withDependents(table, keyspace.annotations(), internals);
    }
    if (schema.tableOfIndex(name) != null) {
      return Stream.of(index(name, schema));
    }
    TableMetadata view = keyspace.view(name.name());
    if (view != null) {
      return Stream.of(view(view, internals));
    }
    throw RequestException.invalid(
        "'" + name.name() + "' not found in keyspace '" + keyspace.name() + "'");
  }

  // ---- statements

  private static Stream<Entry> all(KeyspaceMetadata keyspace, boolean internals) {
    return Stream.of(
            Stream.of(entry(keyspace)),
            sortedByDependency(keyspace).stream().map(type -> entry(type, keyspace.annotations())),
            keyspace.tables().values().stream()
                .flatMap(table -> withDependents(table, keyspace.annotations(), internals)))
        .flatMap(entries -> entries);
  }

  /** Returns the statements that create a table, its indexes and its views. */
  public static List<String> statements(TableMetadata table, Annotations ofKeyspace) {
    return withDependents(table, ofKeyspace, false).map(Entry::statement).toList();
  }

  /** Returns the statements that create some keyspaces, separated by empty lines. */
  public static String script(Collection<KeyspaceMetadata> keyspaces) {
    return keyspaces.stream()
        .flatMap(keyspace -> all(keyspace, false))
        .map(Entry::statement)
        .collect(Collectors.joining("\n\n", "", "\n"));
  }

  /** Sorts types so that each one comes after the types that it uses. */
  private static List<UserType> sortedByDependency(KeyspaceMetadata keyspace) {
    List<UserType> ordered = new ArrayList<>();
    List<UserType> waiting = new ArrayList<>(keyspace.types().values());
    while (!waiting.isEmpty()) {
      UserType next =
          waiting.stream()
              .filter(type ->
                  waiting.stream().noneMatch(other -> !other.equals(type) && type.mentions(other)))
              .findFirst()
              .orElse(waiting.get(0));
      ordered.add(next);
      waiting.remove(next);
    }
    return ordered;
  }

  private static Entry entry(KeyspaceMetadata keyspace) {
    if (SystemTables.isVirtual(keyspace.name())) {
      String name = keyspace.name();
      return new Entry(
          name, "keyspace", name, virtual("Keyspace", name, "VIRTUAL KEYSPACE " + name + ";"));
    }
    String statement =
        "CREATE KEYSPACE "
            + Identifiers.quoteIfNeeded(keyspace.name())
            + " WITH replication = "
            + map(shortClass(keyspace.replication().asMap()))
            + "  AND durable_writes = "
            + keyspace.durableWrites()
            + commitLogSync(keyspace.commitLogSync())
            + ";";
    return new Entry(keyspace.name(), "keyspace", keyspace.name(), statement)
        .with(keyspace.annotations(), Annotations.Target.KEYSPACE);
  }

  /** Returns a line with COMMENT ON or SECURITY LABEL for each text. */
  private static String annotations(String keyspace, Annotations annotations) {
    StringBuilder out = new StringBuilder();
    annotations
        .texts()
        .forEach((key, text) -> {
          String name =
              Stream.of(keyspace, key.object(), key.part())
                  .filter(each -> !each.isEmpty())
                  .map(Identifiers::quoteIfNeeded)
                  .collect(Collectors.joining("."));
          out.append(
              "\n%s ON %s %s IS %s;"
                  .formatted(key.kind().words(), key.target(), name, quoted(text)));
        });
    return out.toString();
  }

  /** Returns a comment in place of a statement, so that a script with it can be run. */
  private static String virtual(String kind, String name, String structure) {
    return ("/*\nWarning: %s %s is a virtual %s and cannot be recreated with CQL.\n"
            + "Structure, for reference:\n%s\n*/")
        .formatted(kind, name, kind.toLowerCase(Locale.ROOT), structure);
  }

  /** Our own option. It is included only if it was set, so that Cassandra accepts the statement. */
  private static String commitLogSync(SyncMode sync) {
    return sync == SyncMode.DEFAULT ? "" : "  AND commitlog_sync = '" + sync.text() + "'";
  }

  private static Map<String, String> shortClass(Map<String, String> replication) {
    Map<String, String> shortened = new LinkedHashMap<>(replication);
    shortened.computeIfPresent("class", (key, name) -> name.substring(name.lastIndexOf('.') + 1));
    return shortened;
  }

  private static Entry entry(UserType type, Annotations annotations) {
    StringBuilder out = new StringBuilder("CREATE TYPE ");
    out.append(Identifiers.quoteIfNeeded(type.keyspace())).append('.');
    out.append(Identifiers.quoteTypeIfNeeded(type.name())).append(" (\n");
    for (int i = 0; i < type.fieldNames().size(); i++) {
      out.append("    ").append(Identifiers.quoteIfNeeded(type.fieldNames().get(i))).append(' ');
      out.append(type.fieldTypes().get(i));
      out.append(i + 1 < type.fieldNames().size() ? ",\n" : "\n");
    }
    return new Entry(type.keyspace(), "type", type.name(), out.append(");").toString())
        .with(annotations, Annotations.Target.TYPE);
  }

  private static Entry entry(TableMetadata table, boolean internals) {
    return new Entry(table.keyspace(), "table", table.name(), () -> statement(table, internals));
  }

  private static String statement(TableMetadata table, boolean internals) {
    List<ColumnMetadata> columns = new ArrayList<>(table.columns());
    // Among the static columns, and among the regular ones, those with one cell come first.
    columns.sort(
        Comparator.comparing(ColumnMetadata::kind)
            .thenComparing(each -> each.type().isMultiCell()));
    if (SystemTables.isVirtual(table.keyspace())) {
      String structure = head(table, columns) + clusteringOrder(table) + "comment = '';";
      return virtual("Table", table.toString(), "VIRTUAL " + structure);
    }
    return internals
        ? withInternals(table, columns)
        : "CREATE " + head(table, columns) + tail(table);
  }

  /** Returns statements that create a table with its dropped columns, and then drop them. */
  private static String withInternals(TableMetadata table, List<ColumnMetadata> columns) {
    List<ColumnMetadata> first = new ArrayList<>(columns);
    first.removeIf(column -> !column.isPrimaryKey() && table.dropped(column.name()) != null);
    StringBuilder changes = new StringBuilder();
    for (TableMetadata.DroppedColumn dropped : table.dropped()) {
      ColumnMetadata old = dropped.column();
      ColumnMetadata now = table.column(old.name());
      if (now == null
          || !now.isPrimaryKey()) { // a key can be renamed to the name of a dropped column
        first.add(
            new ColumnMetadata(
                old.name(), dropped.typeWithoutUserTypes(), old.kind(), -1, false, old.id()));
        changes.append('\n').append(drop(table, dropped));
        changes.append(now == null ? "" : "\n" + add(table, now));
      }
    }
    return "CREATE "
        + head(table, first)
        + "ID = "
        + table.publicId()
        + AND
        + tail(table)
        + changes;
  }

  private static String drop(TableMetadata table, TableMetadata.DroppedColumn dropped) {
    return "ALTER TABLE "
        + name(table)
        + " DROP "
        + Identifiers.quoteIfNeeded(dropped.column().name())
        + " USING TIMESTAMP "
        + dropped.droppedAtMicros()
        + ";";
  }

  private static String add(TableMetadata table, ColumnMetadata column) {
    return "ALTER TABLE " + name(table) + " ADD " + definition(column) + ";";
  }

  private static String definition(ColumnMetadata column) {
    return Identifiers.quoteIfNeeded(column.name())
        + " "
        + column.type()
        + (column.isStatic() ? " static" : "")
        + (column.mask() == null ? "" : " " + Masks.clause(column.mask(), column.type()))
        + (column.constraints().isEmpty() ? "" : " CHECK " + constraints(column));
  }

  /** Returns the text after the word CHECK. */
  private static String constraints(ColumnMetadata column) {
    return column.constraints().stream()
        .map(constraint -> constraint.toCql(column.name()))
        .collect(Collectors.joining(" AND "));
  }

  private static String name(TableMetadata table) {
    return Identifiers.quoteIfNeeded(table.keyspace())
        + "."
        + Identifiers.quoteIfNeeded(table.name());
  }

  private static Stream<Entry> withDependents(
      TableMetadata table, Annotations annotations, boolean internals) {
    return Stream.concat(
        Stream.of(entry(table, internals).with(annotations, Annotations.Target.TABLE)),
        Stream.concat(
            table.indexes().stream().map(index -> entry(table, index)),
            table.views().stream().map(view -> view(view, internals))));
  }

  private static Entry view(TableMetadata view, boolean internals) {
    return new Entry(
        view.keyspace(), "materialized_view", view.name(), () -> createView(view, internals));
  }

  /** Returns the statement that creates a view. */
  private static String createView(TableMetadata view, boolean internals) {
    String keyspace = Identifiers.quoteIfNeeded(view.keyspace());
    List<String> options = new ArrayList<>(options(view.options()));
    options.removeIf(option -> option.startsWith("default_time_to_live"));
    return "CREATE MATERIALIZED VIEW %s.%s AS\n    SELECT %s\n    FROM %1$s.%s\n    WHERE %s\n    PRIMARY KEY (%s)\n WITH %s%s%s;"
        .formatted(
            keyspace,
            Identifiers.quoteIfNeeded(view.name()),
            // A static column that was added later would make the statement with * invalid.
            view.definition().includesAllColumns() && !view.stored().hasStatics()
                ? "*"
                : names(view.columns()),
            Identifiers.quoteIfNeeded(view.stored().name()),
            whereClause(view),
            key(view),
            internals ? "ID = " + view.id() + AND : "",
            clusteringOrder(view),
            String.join(AND, options));
  }

  /**
   * Release 0.2.0 stored the fields of user types without escapes, so a clause may contain further
   * statements. Such a clause is printed as one text, and only its own statement fails.
   */
  private static String whereClause(TableMetadata view) {
    String clause = view.definition().whereClause(view.stored());
    try {
      if (clause.contains("{")) {
        CqlText.parse("SELECT * FROM t WHERE " + clause + " LIMIT 1;");
      }
      return clause;
    } catch (SyntaxException e) {
      return quoted(clause);
    }
  }

  private static Entry index(QualifiedName name, Schema schema) {
    TableMetadata table = schema.tableOfIndex(name);
    if (table == null) {
      throw RequestException.invalid(
          "Table for existing index '%s' not found in '%s'"
              .formatted(name.name(), keyspaceOf(name, schema)));
    }
    return entry(table, Objects.requireNonNull(table.index(name.name())));
  }

  private static Entry entry(TableMetadata table, IndexMetadata index) {
    return new Entry(table.keyspace(), "index", index.name(), () -> createIndex(table, index));
  }

  /** Returns the statement that creates an index. */
  private static String createIndex(TableMetadata table, IndexMetadata index) {
    boolean isCustom = !index.className().isEmpty();
    return "CREATE %sINDEX %s ON %s (%s)%s%s;"
        .formatted(
            isCustom ? "CUSTOM " : "",
            Identifiers.quoteIfNeeded(index.name()),
            name(table),
            index.targetText(table),
            isCustom ? " USING " + quoted(index.className()) : "",
            index.options().isEmpty() ? "" : " WITH OPTIONS = " + map(index.options()));
  }

  /** Returns the text from the word TABLE to the word WITH. */
  private static String head(TableMetadata table, List<ColumnMetadata> columns) {
    StringBuilder out = new StringBuilder("TABLE " + name(table) + " (\n");
    boolean simpleKey = table.partitionKey().size() == 1 && table.clustering().isEmpty();
    for (ColumnMetadata column : columns) {
      out.append("    ").append(definition(column));
      if (simpleKey && column.isPrimaryKey()) {
        out.append(" PRIMARY KEY");
      }
      boolean isLast = column.equals(columns.getLast());
      out.append(isLast && simpleKey ? "\n" : ",\n");
    }
    if (!simpleKey) {
      out.append("    PRIMARY KEY (").append(key(table)).append(")\n");
    }
    return out.append(") WITH ").toString();
  }

  /** Returns the text after the word WITH. */
  private static String tail(TableMetadata table) {
    return clusteringOrder(table) + String.join(AND, options(table.options())) + ";";
  }

  private static String clusteringOrder(TableMetadata table) {
    return table.clustering().isEmpty()
        ? ""
        : table.clustering().stream()
            .map(column ->
                Identifiers.quoteIfNeeded(column.name()) + (column.descending() ? " DESC" : " ASC"))
            .collect(Collectors.joining(", ", "CLUSTERING ORDER BY (", ")" + AND));
  }

  private static String key(TableMetadata table) {
    String partitionKey = names(table.partitionKey());
    String first = table.partitionKey().size() > 1 ? "(" + partitionKey + ")" : partitionKey;
    return table.clustering().isEmpty() ? first : first + ", " + names(table.clustering());
  }

  private static String names(List<ColumnMetadata> columns) {
    return columns.stream()
        .map(column -> Identifiers.quoteIfNeeded(column.name()))
        .collect(Collectors.joining(", "));
  }

  /** Returns the options of a table as DESCRIBE prints them: {@code cdc = false}, and so on. */
  public static List<String> options(TableOptions options) {
    return List.of(
        "additional_write_policy = " + quoted(options.additionalWritePolicy()),
        "allow_auto_snapshot = " + options.allowAutoSnapshot(),
        "bloom_filter_fp_chance = " + options.bloomFilterFpChance(),
        "caching = " + map(options.caching()),
        "cdc = " + options.cdc(),
        "comment = " + quoted(options.comment()),
        "compaction = " + map(options.fullCompaction()),
        "compression = " + map(options.fullCompression()),
        "memtable = " + quoted(options.memtable().isEmpty() ? "default" : options.memtable()),
        "crc_check_chance = " + options.crcCheckChance(),
        "default_time_to_live = " + options.defaultTimeToLiveSeconds(),
        "extensions = {}",
        "gc_grace_seconds = " + options.gcGraceSeconds(),
        "incremental_backups = " + options.incrementalBackups(),
        "max_index_interval = " + options.maxIndexInterval(),
        "memtable_flush_period_in_ms = " + options.memtableFlushPeriodMillis(),
        "min_index_interval = " + options.minIndexInterval(),
        "read_repair = " + quoted(options.readRepair()),
        "speculative_retry = " + quoted(options.speculativeRetry()));
  }

  private static String quoted(String text) {
    return "'" + text.replace("'", "''") + "'";
  }

  static String map(Map<String, String> map) {
    return map.entrySet().stream()
        .map(entry -> quoted(entry.getKey()) + ": " + quoted(entry.getValue()))
        .collect(Collectors.joining(", ", "{", "}"));
  }
}
