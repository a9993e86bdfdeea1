package io.quorate.migrate.schema;

import io.quorate.client.KeyspaceSchema.ColumnKind;
import io.quorate.client.KeyspaceSchema.ColumnSchema;
import io.quorate.migrate.schema.Catalog.Entry;
import io.quorate.migrate.schema.DescribedSchema.Annotation;
import io.quorate.protocol.types.CqlType;
import io.quorate.protocol.types.Identifiers;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The statements that give the target the schema of the source, in the order in which they depend
 * on each other. New tables have a {@link PurgeHold} from the start. Immutable.
 */
public final class SchemaPlan {
  private static final Pattern QUOTED_SCALAR =
      Pattern.compile("ascii|text|inet|date|time|timestamp");
  private static final Pattern KNOWN_INDEX =
      Pattern.compile("(?i)|sai|StorageAttachedIndex|SASIIndex");

  /** The target of a local index of ScyllaDB, such as <code>{"pk":["k"],"ck":["v"]}</code>. */
  private static final Pattern LOCAL_INDEX = Pattern.compile("\\{.*\"ck\":\\[\"(.*)\"]}");

  /** Finds each text literal, as the first group, and each word outside of them. */
  private static final Pattern TEXT_OR_WORD = Pattern.compile("('[^']*')|\\w+");

  private static final String DEFAULT_MASK = "MASKED WITH DEFAULT";

  private final ClusterSchema source;
  private final ClusterSchema target;
  private final ChosenTables chosen;
  private final List<TargetStatement> statements = new ArrayList<>();
  private final List<Remark> remarks = new ArrayList<>();
  private final List<TableDefinition> tables = new ArrayList<>();
  private final Map<String, Integer> counts = new LinkedHashMap<>();

  /** The user types that cannot move, with their keyspaces. */
  private final Set<String> lostTypes = new HashSet<>();

  public SchemaPlan(
      ClusterSchema source, ClusterSchema target, ChosenTables chosen, DatacenterMap datacenters) {
    this.source = source;
    this.target = target;
    this.chosen = chosen;
    chosen.check(source, "the source");
    checkPartitioner("the source", source.facts());
    checkPartitioner("the target", target.facts());

    ofChosenKeyspaces("keyspaces").forEach(keyspace -> keyspace(keyspace, datacenters));
    types();
    source.tables().stream().filter(chosen::has).forEach(this::table);
    indexes();
    views();
    Set<String> moving = tables.stream().map(String::valueOf).collect(Collectors.toSet());
    annotations(moving);
    remarks.addAll(
        new MovedConstraints(source, target, table -> moving.contains(table.toString())).remarks());
    leaveBehind("functions", "function_name", "user-defined functions do not move");
    leaveBehind("aggregates", "aggregate_name", "user-defined aggregates do not move");
    leaveBehind("triggers", "trigger_name", "triggers do not move");
    remarks.addAll(Leftovers.inSchema(source, target, chosen));
  }

  public List<TargetStatement> statements() {
    return List.copyOf(statements);
  }

  public List<Remark> remarks() {
    return remarks.stream().distinct().toList();
  }

  /** Returns the tables of the source that can move. */
  public List<TableDefinition> tables() {
    return List.copyOf(tables);
  }

  /** Returns the number of objects that can move, by kind. The target may have them already. */
  public Map<String, Integer> counts() {
    return Collections.unmodifiableMap(counts);
  }

  private void count(String kind) {
    counts.merge(kind, 1, Integer::sum);
  }

  private List<Entry> ofChosenKeyspaces(String kind) {
    return source.rows(kind).stream().filter(row -> chosen.hasPartOf(row.keyspace())).toList();
  }

  private void checkPartitioner(String side, ClusterFacts cluster) {
    if (!cluster.partitioner().equals(ClusterFacts.MURMUR3)) {
      remarks.add(
          Remark.conflict(
              side,
              "it has %s, but rows are compared in the order of %s. Copy them with DSBulk"
                  .formatted(cluster.partitioner(), ClusterFacts.MURMUR3)));
    }
  }

  private void keyspace(Entry row, DatacenterMap datacenters) {
    String name = row.keyspace();
    count("keyspace");
    if (target.hasKeyspace(name)) {
      return;
    }
    Map<String, Object> options = new LinkedHashMap<>();
    options.put("replication", datacenters.replication(row, remarks::add));
    options.put("durable_writes", row.isTrue("durable_writes"));
    String sync = row.text("commitlog_sync");
    if (!sync.isEmpty() && !sync.equals("default")) {
      if (target.facts().isQuorate()) {
        options.put("commitlog_sync", sync);
      } else {
        remarks.add(Remark.converted(name, "the option commitlog_sync is left out"));
      }
    }
    statements.add(
        TargetStatement.required(
            name,
            "CREATE KEYSPACE "
                + Identifiers.quoteIfNeeded(name)
                + " WITH "
                + CqlWords.options(options)));
  }

  // ---- user types

  private void types() {
    Map<String, Entry> existing = new HashMap<>();
    target.rows("types").forEach(row -> existing.put(row.qualified("type_name"), row));
    Map<String, Entry> waiting = new LinkedHashMap<>();
    ofChosenKeyspaces("types").forEach(row -> waiting.put(row.qualified("type_name"), row));
    List.copyOf(waiting.keySet()).forEach(name -> type(name, waiting, existing));
  }

  /** Plans a type, after the types that it uses. Does nothing for other names. */
  private void type(String name, Map<String, Entry> waiting, Map<String, Entry> existing) {
    Entry row = waiting.remove(name);
    if (row == null) {
      return;
    }
    List<String> types = row.texts("field_types");
    CqlWords.words(String.join(" ", types))
        .forEach(used -> type(row.keyspace() + "." + used, waiting, existing));
    if (usesLostType(name, row.keyspace(), types)) {
      lostTypes.add(name);
      return;
    }

    count("type");
    String quoted =
        Identifiers.quoteIfNeeded(row.keyspace())
            + "."
            + Identifiers.quoteTypeIfNeeded(row.text("type_name"));
    List<String> fields = fields(row);
    Entry old = existing.get(name);
    if (old == null) {
      add(name, "CREATE TYPE " + quoted + " (" + String.join(", ", fields) + ")");
      return;
    }
    List<String> oldFields = fields(old);
    for (int i = 0; i < fields.size(); i++) {
      if (i >= oldFields.size()) {
        require(name, "ALTER TYPE " + quoted + " ADD " + fields.get(i));
      } else if (!CqlWords.isSameType(fields.get(i), oldFields.get(i))) {
        differs(name, "field " + (i + 1), fields.get(i), oldFields.get(i));
      }
    }
  }

  private static List<String> fields(Entry type) {
    List<String> names = type.texts("field_names");
    List<String> types = type.texts("field_types");
    return IntStream.range(0, names.size())
        .mapToObj(i -> Identifiers.quoteIfNeeded(names.get(i)) + " " + types.get(i))
        .toList();
  }

  /** Adds a remark if one of the types is a custom type, or contains one. */
  private boolean usesLostType(String subject, String keyspace, List<String> types) {
    Optional<String> lost =
        CqlWords.words(String.join(" ", types)).stream()
            .filter(word -> word.startsWith("'") || lostTypes.contains(keyspace + "." + word))
            .findFirst();
    lost.ifPresent(type ->
        remarks.add(Remark.cannotMove(subject, "custom types do not move, and it uses " + type)));
    return lost.isPresent();
  }

  // ---- tables

  private void table(TableDefinition table) {
    String name = table.toString();
    if (source.facts().product() == ClusterFacts.Product.SCYLLADB
        && name.matches(".*(_scylla_cdc_log|\\$paxos)")) {
      remarks.add(Remark.cannotMove(name, "internal tables of ScyllaDB do not move"));
      return;
    }
    if (table.hasFlag("super")) {
      remarks.add(Remark.cannotMove(name, "super columns of Thrift do not move"));
      return;
    }
    List<String> types = table.columns().stream().map(ColumnSchema::type).toList();
    if (usesLostType(name, table.keyspace(), types)) {
      return;
    }
    count("table");
    if (table.isStaticCompact() && source.facts().version().startsWith("3.")) {
      remarks.add(Hidden.THRIFT_COLUMNS.in(table));
    }
    tables.add(table);
    Optional<TableDefinition> old = target.table(name);
    if (old.isEmpty() || UnfinishedMark.isOn(old.get())) {
      create(table, old.isPresent());
    }
    old.ifPresent(there -> extend(table, there));
  }

  /**
   * @param isBegun true if an interrupted run has created the table without all its options
   */
  private void create(TableDefinition table, boolean isBegun) {
    String name = table.toString();
    if (table.isCompact()) {
      remarks.add(Remark.converted(name, "COMPACT STORAGE becomes an ordinary table"));
    }
    Map<String, Object> options = movedOptions(table);
    String alter = "ALTER TABLE " + table.quoted() + " WITH ";
    String head =
        isBegun
            ? alter
            : "CREATE TABLE %s (%s, PRIMARY KEY %s) WITH %s"
                .formatted(
                    table.quoted(),
                    table.columns().stream()
                        .map(column -> definition(table, column))
                        .collect(Collectors.joining(", ")),
                    table.keyText(),
                    clusteringOrder(table));

    // Without its default TTL, a table would keep the rows of its clients for ever.
    String ttl = "default_time_to_live";
    List<TargetStatement> parts =
        inParts(name, head + ttl + " = " + table.row().number(ttl) + " AND ", alter, options);
    String whole = head + CqlWords.options(PurgeHold.held(options));
    statements.add(new TargetStatement(name, whole, false, parts));
  }

  private Map<String, Object> movedOptions(TableDefinition table) {
    Consumer<String> conversions = text -> remarks.add(Remark.converted(table.toString(), text));
    boolean mayHaveFeed =
        source.table(table.toString()).isPresent()
            && source.rows("keyspaces").stream()
                .anyMatch(
                    row -> row.keyspace().equals(table.keyspace()) && row.isTrue("durable_writes"));
    return new MovedOptions(table.row(), source.facts(), target.facts(), conversions)
        .convert(mayHaveFeed);
  }

  /** Returns a statement that creates a table or view, and one that sets each of its options. */
  private static List<TargetStatement> inParts(
      String name, String head, String alter, Map<String, Object> options) {
    List<TargetStatement> parts = new ArrayList<>();
    parts.add(TargetStatement.of(name, head + UnfinishedMark.OPTION));
    options.forEach((option, value) -> {
      if (!option.equals("comment")) {
        parts.add(TargetStatement.of(option, alter + CqlWords.options(Map.of(option, value))));
      }
    });
    String comment = CqlWords.literal(options.getOrDefault("comment", ""));
    parts.add(UnfinishedMark.replacement(name, alter, "comment = " + comment));
    return parts;
  }

  private static String clusteringOrder(TableDefinition table) {
    StringJoiner text = new StringJoiner(", ", "CLUSTERING ORDER BY (", ") AND ").setEmptyValue("");
    for (ColumnSchema column : table.schema().clustering()) {
      text.add(
          Identifiers.quoteIfNeeded(column.name()) + (column.isDescending() ? " DESC" : " ASC"));
    }
    return text.toString();
  }

  private String definition(TableDefinition table, ColumnSchema column) {
    return describe(column) + table.mask(column).map(mask -> " " + mask(table, mask)).orElse("");
  }

  private static String describe(ColumnSchema column) {
    return Identifiers.quoteIfNeeded(column.name())
        + " "
        + column.type()
        + (column.kind() == ColumnKind.STATIC ? " static" : "");
  }

  /** A mask that cannot move is replaced, so that the column stays hidden. */
  private String mask(TableDefinition table, Entry mask) {
    List<String> types = mask.texts("function_argument_types");
    List<String> values = mask.texts("function_argument_values");
    List<String> nulls = mask.texts("function_argument_nulls");
    boolean canMove = mask.text("function_keyspace").equals("system");
    StringJoiner arguments = new StringJoiner(", ", "(", ")");
    for (int i = 0; i < types.size(); i++) {
      String value = values.get(i);
      if (nulls.get(i).equals("true")) {
        arguments.add("null");
      } else if (QUOTED_SCALAR.matcher(types.get(i)).matches()) {
        arguments.add(CqlWords.literal(value));
      } else if (types.get(i).equals("blob")) {
        arguments.add(value.startsWith("0x") ? value : "0x" + value);
      } else {
        // Cassandra shows the bytes of a collection, tuple or user type, and not a literal.
        canMove &=
            source.facts().isQuorate()
                || Stream.of(CqlType.Scalar.values())
                    .map(String::valueOf)
                    .anyMatch(types.get(i)::equals);
        arguments.add(value);
      }
    }
    if (canMove) {
      return "MASKED WITH " + mask.text("function_name") + arguments;
    }
    remarks.add(
        Remark.converted(
            table.toString(), "the mask of " + mask.text("column_name") + " becomes mask_default"));
    return DEFAULT_MASK;
  }

  /** Adds columns and masks to a table of the target. Its options stay as they are. */
  private void extend(TableDefinition table, TableDefinition old) {
    String name = table.toString();
    String key = table.keyText() + " " + clusteringOrder(table);
    String oldKey = old.keyText() + " " + clusteringOrder(old);
    if (!key.equals(oldKey)) {
      boolean isOrder = table.keyText().equals(old.keyText());
      differs(
          name,
          isOrder ? "the order" : "the primary key",
          isOrder ? clusteringOrder(table).replaceFirst(" AND $", "") : table.keyText(),
          isOrder ? clusteringOrder(old).replaceFirst(" AND $", "") : old.keyText());
      return;
    }
    String alter = "ALTER TABLE " + table.quoted();
    for (ColumnSchema column : table.columns()) {
      ColumnSchema there = old.column(column.name()).orElse(null);
      if (there == null) {
        require(name, alter + " ADD " + definition(table, column));
      } else if (column.kind() != there.kind()
          || !CqlWords.isSameType(column.type(), there.type())) {
        differs(name, "a column", describe(column), describe(there));
      } else if (old.mask(there).isPresent()) {
        compareMasks(table, column, old.mask(there).get());
      } else {
        String quoted = Identifiers.quoteIfNeeded(column.name());
        table
            .mask(column)
            .ifPresent(mask -> require(name, alter + " ALTER " + quoted + " " + mask(table, mask)));
      }
    }
    if (table.row().number("default_time_to_live") != old.row().number("default_time_to_live")) {
      remarks.add(Remark.differs(name, "the table has another default_time_to_live in the target"));
    }
  }

  private void compareMasks(TableDefinition table, ColumnSchema column, Entry there) {
    Entry own = table.mask(column).orElse(null);
    String function = there.text("function_name");
    boolean isSame =
        own != null
            && (mask(table, own).equals(DEFAULT_MASK)
                ? function.equals("mask_default")
                : function.equals(own.text("function_name"))
                    && arguments(own).equals(arguments(there)));
    if (!isSame) {
      remarks.add(
          Remark.differs(table + "." + column.name(), "the column has another mask in the target"));
    }
  }

  /** Servers differ in the prefix of a blob. */
  private static List<String> arguments(Entry mask) {
    return mask.texts("function_argument_values").stream()
        .map(value -> value.replaceFirst("^0x", ""))
        .toList();
  }

  private void differs(String subject, String part, String inSource, String inTarget) {
    remarks.add(
        Remark.conflict(
            subject,
            "%s is %s in the source, but %s in the target. Drop it there, or leave it out with --only"
                .formatted(part, inSource, inTarget)));
  }

  // ---- objects that depend on tables

  private void indexes() {
    Map<String, List<Entry>> wanted = source.byTable("indexes");
    Map<String, List<Entry>> existing = target.byTable("indexes");
    for (TableDefinition table : tables) {
      for (Entry index : wanted.getOrDefault(table.toString(), List.of())) {
        index(table, index, existing.getOrDefault(table.toString(), List.of()));
      }
    }
  }

  private void index(TableDefinition table, Entry index, List<Entry> existing) {
    String name = index.qualified("index_name");
    Map<String, String> options = index.map("options");
    String className = Objects.toString(options.remove("class_name"), "");
    String given = Objects.toString(options.remove("target"), "");
    String column = LOCAL_INDEX.matcher(given).replaceFirst("\"$1\"");
    if (!KNOWN_INDEX.matcher(CqlWords.simpleName(className)).matches()) {
      remarks.add(Remark.cannotMove(name, "indexes of the class " + className + " do not move"));
      return;
    }
    count("index");
    for (Entry old : existing) {
      if (old.text("index_name").equals(index.text("index_name"))) {
        Map<String, String> there = old.map("options");
        there.remove("class_name");
        if (!indexed(column).equals(indexed(Objects.toString(there.remove("target"), "")))
            || !options.equals(there)) {
          remarks.add(Remark.differs(name, "the index has another definition in the target"));
        }
        return;
      }
    }
    if (existing.stream().anyMatch(old -> old.map("options").equals(index.map("options")))) {
      return;
    }
    if (!column.equals(given)) {
      remarks.add(Remark.converted(name, "a local index becomes a plain index"));
    }
    add(
        name,
        "CREATE %sINDEX %s ON %s (%s)%s%s"
            .formatted(
                className.isEmpty() ? "" : "CUSTOM ",
                Identifiers.quoteIfNeeded(index.text("index_name")),
                table.quoted(),
                column,
                className.isEmpty() ? "" : " USING " + CqlWords.literal(className),
                className.isEmpty() || options.isEmpty()
                    ? ""
                    : " WITH OPTIONS = " + CqlWords.literal(options)));
  }

  /** Servers differ in quotes, and in showing {@code values} where it is implied. */
  private static List<String> indexed(String target) {
    return CqlWords.words(target.replaceFirst("^values\\(", ""));
  }

  /** A view has no rows to copy: the target computes them from the base table. */
  private void views() {
    // ScyllaDB stores each index as a view.
    Set<String> indexes =
        source.rows("indexes").stream()
            .map(index -> index.qualified("index_name") + "_index")
            .collect(Collectors.toSet());
    Map<String, List<Entry>> columns = source.byTable("columns");
    Map<String, List<Entry>> existing = target.byTable("columns");
    Set<String> unfinished =
        target.rows("views").stream()
            .filter(UnfinishedMark::isOn)
            .map(view -> view.qualified("view_name"))
            .collect(Collectors.toSet());
    Map<String, TableDefinition> moving = new HashMap<>();
    tables.forEach(table -> moving.put(table.toString(), table));
    for (Entry view : source.rows("views")) {
      String name = view.qualified("view_name");
      // A view without columns was dropped between the two queries.
      if (indexes.contains(name)
          || !isChosen(view, "base_table_name")
          || !columns.containsKey(name)) {
        continue;
      }
      TableDefinition table = moving.get(view.qualified("base_table_name"));
      if (table == null) {
        remarks.add(Remark.cannotMove(name, "the table of the view does not move"));
      } else if (target.table(name).isPresent()) {
        remarks.add(Remark.cannotMove(name, "the target has a table with the name of the view"));
      } else {
        count("view");
        remarks.addAll(CostlyViews.remarks(source, name, target.facts()));
        TableDefinition wanted = new TableDefinition(view, columns.get(name), List.of());
        if (existing.containsKey(name)) {
          compareViews(wanted, existing.get(name));
        }
        if (!existing.containsKey(name) || unfinished.contains(name)) {
          createView(wanted, table, unfinished.contains(name));
        }
      }
    }
  }

  private void compareViews(TableDefinition view, List<Entry> columnsThere) {
    boolean namesColumns = !view.row().isTrue("include_all_columns");
    target.rows("views").stream()
        .filter(row -> row.qualified("view_name").equals(view.toString()))
        .map(row -> new TableDefinition(row, columnsThere, List.of()))
        .filter(there -> !meaning(there, namesColumns).equals(meaning(view, namesColumns)))
        .forEach(_ ->
            remarks.add(
                Remark.differs(view.toString(), "the view has another definition in the target")));
  }

  /** The columns of a view with {@code *} follow its table. */
  private static List<Object> meaning(TableDefinition view, boolean withColumns) {
    String where =
        TEXT_OR_WORD
            .matcher(view.row().text("where_clause"))
            .replaceAll(part ->
                Matcher.quoteReplacement(
                    part.group(1) != null ? part.group() : part.group().toLowerCase(Locale.ROOT)));
    return List.of(
        view.row().text("base_table_name"),
        view.keyText() + clusteringOrder(view),
        withColumns ? TableDefinition.names(view.columns()) : "",
        Stream.of(where.split(" and "))
            .map(each -> each.replaceAll("[\\s\"]", ""))
            .sorted()
            .toList());
  }

  private void createView(TableDefinition view, TableDefinition table, boolean isBegun) {
    String name = view.toString();
    // A static column that was added later would make the statement with * invalid.
    boolean selectsAll =
        view.row().isTrue("include_all_columns")
            && table.columns().stream().noneMatch(column -> column.kind() == ColumnKind.STATIC);
    String alter = "ALTER MATERIALIZED VIEW " + view.quoted() + " WITH ";
    String head =
        isBegun
            ? alter
            : "CREATE MATERIALIZED VIEW %s AS SELECT %s FROM %s WHERE %s PRIMARY KEY %s WITH %s"
                .formatted(
                    view.quoted(),
                    selectsAll ? "*" : TableDefinition.names(view.columns()),
                    table.quoted(),
                    view.row().text("where_clause"),
                    view.keyText(),
                    clusteringOrder(view));
    Map<String, Object> options = movedOptions(view);
    options.remove("default_time_to_live");
    List<TargetStatement> parts = inParts(name, head, alter, options);
    statements.add(new TargetStatement(name, head + CqlWords.options(options), false, parts));
  }

  /** Adds the comments and security labels that the target lacks. */
  private void annotations(Set<String> movingTables) {
    Set<String> existing =
        target.described().annotations().stream().map(Annotation::head).collect(Collectors.toSet());
    for (Annotation each : source.described().annotations()) {
      boolean moves =
          each.kind().equals("table")
              ? movingTables.contains(each.object())
              : chosen.hasPartOf(each.keyspace()) && !lostTypes.contains(each.object());
      if (moves && !target.facts().hasConstraints()) {
        remarks.add(Remark.converted(each.object(), "comments and security labels are left out"));
      } else if (moves && !existing.contains(each.head())) {
        add(each.object(), each.head() + " IS " + each.literal());
      }
    }
  }

  private void leaveBehind(String kind, String nameColumn, String why) {
    source.rows(kind).stream()
        .filter(row -> isChosen(row, "table_name"))
        .map(row -> Remark.cannotMove(row.qualified(nameColumn), why))
        .distinct()
        .forEach(remarks::add);
  }

  private boolean isChosen(Entry row, String tableColumn) {
    return chosen.hasAllOf(row.keyspace()) || chosen.names().contains(row.qualified(tableColumn));
  }

  private void add(String subject, String cql) {
    statements.add(TargetStatement.of(subject, cql));
  }

  private void require(String subject, String cql) {
    statements.add(TargetStatement.required(subject, cql));
  }

  /**
   * Returns the limits of a copy by CQL that the schema shows. A copy of files has none. The copy
   * itself stops only at rows that meet one.
   */
  public List<Remark> limitsOfCql() {
    List<Remark> limits = new ArrayList<>();
    for (TableDefinition table : tables) {
      List<ColumnSchema> cells = new ArrayList<>(table.columns());
      cells.removeAll(table.primaryKey());
      if (!source.facts().showsElementTimes()
          && cells.stream().anyMatch(each -> hasElements(table, each))) {
        limits.add(Hidden.ELEMENT_TIMES.in(table));
      }
      if (!table.hasFlag("counter")
          && (table.row().number("default_time_to_live") > 0
              || cells.stream().noneMatch(column -> column.kind() == ColumnKind.REGULAR))) {
        limits.add(Hidden.ROW_LIFETIMES.in(table));
      }
      if (table.hasFlag("counter")
          || cells.stream().anyMatch(each -> each.type().startsWith("list<"))) {
        limits.add(
            Remark.note(
                table.toString(),
                "counters and lists are exact only after a pass while the writers pause"));
      }
    }
    return limits;
  }

  private boolean hasElements(TableDefinition table, ColumnSchema column) {
    String name = table.keyspace() + "." + CqlWords.words(column.type()).getFirst();
    return column.type().matches("(?s)(frozen<)?(list|set|map)<.*")
        || source.rows("types").stream().anyMatch(type -> type.qualified("type_name").equals(name));
  }
}
