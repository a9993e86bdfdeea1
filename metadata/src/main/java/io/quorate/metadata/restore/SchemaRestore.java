package io.quorate.metadata.restore;

import io.quorate.metadata.ChangeOutcome;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.ring.MissingReplicas;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.rules.MetadataRules;
import io.quorate.metadata.schema.Annotations;
import io.quorate.metadata.schema.ColumnMetadata;
import io.quorate.metadata.schema.IndexMetadata;
import io.quorate.metadata.schema.KeyspaceMetadata;
import io.quorate.metadata.schema.Replication;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.metadata.schema.TableMetadata.DroppedColumn;
import io.quorate.metadata.schema.UserTypes;
import io.quorate.metadata.schema.ViewMetadata;
import io.quorate.protocol.types.CqlType;
import io.quorate.protocol.types.CqlType.UserType;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Plans the changes after which the schema can show all rows of a backup. It brings back the
 * keyspaces, types, fields, tables, columns, masks, indexes, views and annotations that are
 * missing, and removes nothing.
 *
 * <p>Example: the column {@code phone} was dropped at 12:00 and added again. It hides all values up
 * to 12:00, also those of a backup from 11:00. So the plan undoes the drop.
 *
 * <p>A plan is computed once, by one thread. After some of its changes, a new plan has the rest.
 */
public final class SchemaRestore {

  private final Supplier<UUID> tableIds;
  private final List<Step> steps = new ArrayList<>();
  private final Set<Step> maskings = new HashSet<>();
  private final List<String> conflicts = new ArrayList<>();
  private final List<String> differences = new ArrayList<>();

  /** The metadata, with the fields that the plan adds to user types. */
  private ClusterMetadata cluster;

  /** The user types and the names of indexes in the current keyspace, with the planned ones. */
  private final Map<String, UserType> types = new TreeMap<>();

  private final Set<String> indexNames = new HashSet<>();

  /** The names of the tables and views in the current keyspace, with the planned ones. */
  private final Set<String> tableNames = new HashSet<>();

  /**
   * A change of the schema.
   *
   * @param notes sentences for the operator about the change
   */
  public record Step(MetadataChange change, List<String> notes) {}

  /**
   * @param saved the keyspaces of the backup, with the tables that are restored
   * @param tableIds gives the ids of new tables. With its old id, a table could get old hints
   */
  public SchemaRestore(
      Collection<KeyspaceMetadata> saved, ClusterMetadata cluster, Supplier<UUID> tableIds) {
    this.cluster = cluster;
    this.tableIds = tableIds;
    saved.forEach(this::planKeyspace);
  }

  /**
   * Returns a table of a backup with the masks that its columns have got since, also those that
   * were dropped. A copy under another name must not show more than the original.
   *
   * @param original the same table today, or a new one with its name
   */
  public static TableMetadata withMasksOf(TableMetadata original, TableMetadata saved) {
    List<ColumnMetadata> columns = new ArrayList<>();
    for (ColumnMetadata column : saved.columns()) {
      boolean mayBeRenamed = column.isPrimaryKey() && saved.publicId().equals(original.publicId());
      ColumnMetadata now =
          mayBeRenamed ? counterpart(column, original) : original.column(column.name());
      DroppedColumn drop = original.dropped(column.name());
      ColumnMetadata masked = drop == null ? column : column.withMaskOf(drop.column());
      columns.add(now == null ? masked : masked.withMaskOf(now));
    }
    return saved.withColumns(columns);
  }

  /** Returns the changes, in the order in which they must be made. */
  public List<Step> steps() {
    return steps;
  }

  /** Returns whether a step does nothing but mask columns that exist. */
  public boolean onlyMasks(Step step) {
    return maskings.contains(step);
  }

  /** Returns the reasons why the backup cannot be restored, each with its remedy. */
  public List<String> conflicts() {
    return conflicts;
  }

  /** Returns sentences about the parts of the schema that stay different from the backup. */
  public List<String> differences() {
    return differences;
  }

  private void planKeyspace(KeyspaceMetadata saved) {
    int firstStep = steps.size();
    KeyspaceMetadata present = cluster.keyspace(saved.name());
    types.clear();
    indexNames.clear();
    tableNames.clear();
    tableNames.addAll(saved.tables().keySet());
    if (present == null) {
      createKeyspace(saved);
    } else {
      types.putAll(present.types());
      for (TableMetadata table : present.tables().values()) {
        table.indexes().forEach(index -> indexNames.add(index.name()));
        tableNames.add(table.name());
        table.views().forEach(view -> tableNames.add(view.name()));
      }
      if (!saved.tables().isEmpty() && cluster.replicas(saved.name(), 0).isEmpty()) {
        differences.add(
            "keyspace %s has no replicas, so it gets no rows: alter its replication, and restore again"
                .formatted(saved.name()));
      }
    }
    // A type contains more user types than each type that it uses.
    saved.types().values().stream()
        .sorted(Comparator.comparingInt(type -> UserTypes.in(type).size()))
        .forEach(this::planType);
    present = cluster.keyspace(saved.name()); // with the new fields

    for (TableMetadata table : saved.tables().values()) {
      TableMetadata existing = present == null ? null : present.table(table.name());
      if (present != null && present.view(table.name()) != null) {
        conflicts.add(table + " is a materialized view here, and a table in the backup: drop it");
      } else if (existing == null) {
        createTable(table, saved.annotations().of(Annotations.Target.TABLE, table.name()));
      } else {
        alterTable(new RestoredTable(table, existing));
      }
    }
    if (!saved.annotations().isEmpty()) {
      annotate(saved, firstStep);
    }
  }

  /** Brings back the texts that are still missing after the other steps for a keyspace. */
  private void annotate(KeyspaceMetadata saved, int firstStep) {
    ClusterMetadata planned = cluster;
    for (Step step : steps.subList(firstStep, steps.size())) {
      if (MetadataRules.apply(planned, step.change()) instanceof ChangeOutcome.Applied applied) {
        planned = applied.metadata();
      }
    }
    KeyspaceMetadata keyspace = planned.keyspace(saved.name());
    if (keyspace == null) {
      return;
    }
    Map<Annotations.Key, String> present = keyspace.annotations().texts();
    Annotations missing =
        saved
            .annotations()
            .mapped(key ->
                key.isIn(saved) && key.isIn(keyspace) && !present.containsKey(key) ? key : null);
    if (!missing.isEmpty()) {
      steps.add(new Step(new MetadataChange.Annotate(saved.name(), missing), List.of()));
    }
  }

  private void createKeyspace(KeyspaceMetadata saved) {
    Replication replication = saved.replication();
    List<String> notes = new ArrayList<>();
    if (replication instanceof Replication.NetworkTopology topology) {
      SortedMap<String, Integer> kept = new TreeMap<>(topology.factors());
      kept.keySet().retainAll(cluster.nodes().stream().map(NodeInfo::datacenter).toList());
      List<String> absent = new ArrayList<>(topology.factors().keySet());
      absent.removeAll(kept.keySet());
      String lack =
          "keyspace %s had replicas in %s, where this cluster has no nodes"
              .formatted(saved.name(), String.join(" and ", absent));
      if (!absent.isEmpty() && kept.values().stream().allMatch(factor -> factor == 0)) {
        conflicts.add(lack + ": create the keyspace with the replication that you want");
      } else if (!absent.isEmpty()) {
        notes.add(lack + "; it has the other replicas only");
      }
      replication = new Replication.NetworkTopology(kept);
    }
    if (!cluster.nodes().isEmpty()
        && MissingReplicas.of(replication, cluster.nodes()).total() > 0) {
      notes.add(
          "keyspace %s has more replicas than there are nodes: add nodes, or lower its factor"
              .formatted(saved.name()));
    }
    KeyspaceMetadata keyspace =
        new KeyspaceMetadata(
            saved.name(), replication, saved.durableWrites(), saved.commitLogSync());
    steps.add(new Step(new MetadataChange.CreateKeyspace(keyspace, true), notes));
  }

  private void planType(UserType saved) {
    UserType present = types.get(saved.name());
    if (present == null) {
      UserType type = (UserType) current(saved);
      types.put(type.name(), type);
      MetadataChange change = new MetadataChange.CreateType(type, true);
      steps.add(new Step(change, List.of()));
      if (MetadataRules.apply(cluster, change) instanceof ChangeOutcome.Applied applied) {
        cluster = applied.metadata(); // a new field of another type may need this one
      }
    } else if (present.fieldNames().size() < saved.fieldNames().size()) {
      addFields(saved, present);
    }
  }

  /** Does nothing if the type differs otherwise, or cannot grow. Its columns then conflict. */
  private void addFields(UserType saved, UserType present) {
    List<String> names = saved.fieldNames();
    List<CqlType> fields = saved.fieldTypes().stream().map(this::current).toList();
    int count = present.fieldNames().size();
    if (!names.subList(0, count).equals(present.fieldNames())
        || !fields.subList(0, count).equals(present.fieldTypes())) {
      return;
    }
    UserType grown =
        new UserType(present.keyspace(), present.name(), names, fields, present.isFrozen());
    MetadataChange change = new MetadataChange.AlterType(present, grown);
    if (MetadataRules.apply(cluster, change) instanceof ChangeOutcome.Applied applied) {
      cluster = applied.metadata();
      types.putAll(Objects.requireNonNull(cluster.keyspace(grown.keyspace())).types());
      String added = String.join(", ", names.subList(count, names.size()));
      String note =
          "added %s to the user type %s.%s".formatted(added, grown.keyspace(), grown.name());
      steps.add(new Step(change, List.of(note)));
    }
  }

  /** Returns a type with the present fields of its user types. */
  private CqlType current(CqlType type) {
    return UserTypes.replace(type, user -> types.get(user.name()));
  }

  /** Returns a column of the backup with the present user types, which must be able to read it. */
  private ColumnMetadata current(TableMetadata table, ColumnMetadata saved) {
    ColumnMetadata column = saved.withType(current(saved.type()));
    if (!RestoredTable.reads(column, saved)) {
      conflicts.add(
          "column %s of %s needs %s, but here it would be %s: alter or drop the user type"
              .formatted(
                  RestoredTable.name(saved),
                  table,
                  RestoredTable.withFields(saved.type()),
                  RestoredTable.withFields(column.type())));
    }
    return column;
  }

  private void createTable(TableMetadata saved, Annotations annotations) {
    TableMetadata table =
        new TableMetadata(
            tableIds.get(),
            saved.keyspace(),
            saved.name(),
            saved.columns().stream().map(column -> current(saved, column)).toList(),
            saved.dropped(),
            saved.nextColumnId(),
            saved.options());
    table = withViews(saved, withIndexes(saved, table, new ArrayList<>()), new ArrayList<>());
    steps.add(new Step(new MetadataChange.CreateTable(table, true, annotations), List.of()));
  }

  private void alterTable(RestoredTable restored) {
    if (conflicts.addAll(restored.conflicts())) {
      return;
    }
    TableMetadata saved = restored.saved();
    TableMetadata masked = mask(saved, restored.present());
    TableMetadata table = masked;
    List<String> notes = new ArrayList<>();
    for (ColumnMetadata column : restored.dropped()) {
      table = undrop(saved, column, table);
      String mask = counterpart(column, table).mask() == null ? "" : ", with its mask";
      notes.add(
          "brought back the dropped column %s of %s%s"
              .formatted(RestoredTable.name(column), table, mask));
    }
    table = withViews(saved, withIndexes(saved, table, notes), notes);
    if (!table.equals(masked)) {
      steps.add(new Step(new MetadataChange.AlterTable(masked, table), notes));
    }
    for (ColumnMetadata column : saved.columns()) {
      if (column.mask() != null && !column.mask().equals(counterpart(column, table).mask())) {
        differences.add(
            "the mask of column %s of %s is not that of the backup: see schema.cql in the backup"
                .formatted(RestoredTable.name(column), table));
      }
      if (!column.constraints().equals(counterpart(column, table).constraints())) {
        differences.add(
            "the constraints of column %s of %s are not those of the backup, and restored rows are not checked"
                .formatted(RestoredTable.name(column), table));
      }
    }
    if (!saved.options().equals(table.options())) {
      differences.add(
          "the options of %s are not those of the backup: see schema.cql in the backup"
              .formatted(table));
    }
  }

  /**
   * Gives the columns of a table the masks that the rows had in another table. In their own table,
   * a mask was dropped on purpose. Returns the table after that step.
   */
  private TableMetadata mask(TableMetadata saved, TableMetadata table) {
    if (saved.publicId().equals(table.publicId())) {
      return table;
    }
    List<ColumnMetadata> columns = new ArrayList<>(table.columns());
    List<String> notes = new ArrayList<>();
    for (ColumnMetadata column : saved.columns()) {
      ColumnMetadata now = RestoredTable.counterpart(column, table);
      if (column.mask() != null && now != null && now.mask() == null) {
        columns.set(columns.indexOf(now), now.withMaskOf(column));
        notes.add(
            "brought back the mask of column %s of %s".formatted(RestoredTable.name(now), table));
      }
    }
    if (notes.isEmpty()) {
      return table;
    }
    TableMetadata masked = table.withColumns(columns);
    steps.add(new Step(new MetadataChange.AlterTable(table, masked), notes));
    maskings.add(steps.getLast());
    return masked;
  }

  private static ColumnMetadata counterpart(ColumnMetadata saved, TableMetadata table) {
    return Objects.requireNonNull(RestoredTable.counterpart(saved, table));
  }

  /** Returns a table that has a column, and hides no more of its values than the backup did. */
  private TableMetadata undrop(TableMetadata saved, ColumnMetadata column, TableMetadata table) {
    ColumnMetadata now = table.column(column.name());
    DroppedColumn drop = table.dropped(column.name());
    ColumnMetadata back = now != null ? now : addedAgain(current(saved, column), drop, table);
    if (back.mask() == null) {
      back = back.withMaskOf(column).withMaskOf(drop == null ? column : drop.column());
    }
    List<ColumnMetadata> columns = new ArrayList<>(table.columns());
    columns.remove(now);
    columns.add(back);
    List<DroppedColumn> drops = new ArrayList<>(table.dropped());
    drops.remove(drop);
    long hiddenMicros = saved.hiddenUpToMicros(column.id());
    if (drop != null && drop.column().id() == back.id() && hiddenMicros != Long.MIN_VALUE) {
      drops.add(new DroppedColumn(drop.column(), Math.min(hiddenMicros, drop.droppedAtMicros())));
    }
    return new TableMetadata(
            table.id(),
            table.keyspace(),
            table.name(),
            columns,
            drops,
            Math.max(table.nextColumnId(), back.id() + 1),
            table.options(),
            table.indexes())
        .storedAs(table.id(), table.publicId())
        .withViews(table.viewDefinitions());
  }

  /** Gives a column its old id if it can read the cells with that id, and otherwise a new one. */
  private static ColumnMetadata addedAgain(
      ColumnMetadata column, @Nullable DroppedColumn drop, TableMetadata table) {
    boolean hasOldId =
        drop != null
            && drop.column().kind() == column.kind()
            && RestoredTable.reads(column, drop.column());
    int id = drop != null && hasOldId ? drop.column().id() : table.nextColumnId();
    return new ColumnMetadata(column.name(), column.type(), column.kind(), -1, false, id)
        .withConstraints(column.constraints());
  }

  /** Returns a table with those indexes of the backup that it lacks. */
  private TableMetadata withIndexes(TableMetadata saved, TableMetadata table, List<String> notes) {
    List<IndexMetadata> indexes = new ArrayList<>(table.indexes());
    for (IndexMetadata old : saved.indexes()) {
      ColumnMetadata column = counterpart(saved.column(old), table);
      IndexMetadata index =
          new IndexMetadata(old.name(), column.id(), old.target(), old.className(), old.options());
      if (indexes.stream().anyMatch(other -> other.withName(index.name()).equals(index))) {
        continue;
      }
      String obstacle =
          obstacle(index, column.type().equals(current(saved.column(old).type())), indexes);
      if (obstacle == null) {
        indexes.add(index);
        indexNames.add(index.name());
        notes.add("brought back the dropped index %s of %s".formatted(index.name(), table));
      } else {
        differences.add(
            "index %s of %s is not restored, because %s: see schema.cql in the backup"
                .formatted(index.name(), table, obstacle));
      }
    }
    return table.withIndexes(indexes);
  }

  private @Nullable String obstacle(
      IndexMetadata index, boolean hasSameType, List<IndexMetadata> others) {
    if (indexNames.contains(index.name())) {
      return "another index has its name";
    }
    if (!hasSameType) {
      return "its column has another type";
    }
    if (others.stream().anyMatch(index::excludes)) {
      return "its column has another storage-attached index";
    }
    if (others.size() >= IndexMetadata.MAX_PER_TABLE) {
      return "the table has too many indexes";
    }
    return null;
  }

  /** Returns a table with those views of the backup that it lacks. */
  private TableMetadata withViews(TableMetadata saved, TableMetadata table, List<String> notes) {
    List<ViewMetadata> views = new ArrayList<>(table.viewDefinitions());
    for (TableMetadata old : saved.views()) {
      ViewMetadata view =
          old.definition()
              .withColumnIds(id -> counterpart(ViewMetadata.column(saved, id), table).id());
      if (views.stream()
          .anyMatch(other ->
              other.named(view.id(), other.name()).withOptions(view.options()).equals(view))) {
        continue;
      }
      String obstacle = obstacle(old, table, views.size());
      if (obstacle == null) {
        views.add(view.named(tableIds.get(), view.name()));
        tableNames.add(view.name());
        notes.add("brought back the dropped view %s of %s".formatted(view.name(), table));
      } else {
        differences.add(
            "view %s of %s is not restored, because %s: see schema.cql in the backup"
                .formatted(view.name(), table, obstacle));
      }
    }
    return table.withViews(views);
  }

  private @Nullable String obstacle(TableMetadata view, TableMetadata table, int otherViews) {
    if (tableNames.contains(view.name())) {
      return "a table or another view has its name";
    }
    if (table.options().gcGraceSeconds() == 0) {
      return "its table has gc_grace_seconds = 0";
    }
    for (ColumnMetadata column : view.columns()) {
      ColumnMetadata now = counterpart(ViewMetadata.column(view.stored(), column.id()), table);
      if (column.isPrimaryKey() && !now.type().equals(current(column.type()))) {
        return "a column of its key has another type";
      }
    }
    return otherViews >= ViewMetadata.MAX_PER_TABLE ? "the table has too many views" : null;
  }
}
