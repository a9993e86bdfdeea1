package io.quorate.metadata.schema;

import io.quorate.metadata.schema.ColumnMetadata.Kind;
import io.quorate.protocol.types.CqlType;
import io.quorate.protocol.types.CqlType.Scalar;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The schema of a table, or of one of its {@linkplain #views views} as a query sees it. Immutable;
 * equal if all stored properties are equal.
 */
public final class TableMetadata {
  /**
   * Arrays have an element for each column ID. Without a limit, a bad schema could fill the heap.
   */
  private static final int MAX_COLUMN_IDS = 1 << 20;

  private final UUID id;
  private final UUID publicId;
  private final String keyspace;
  private final String name;
  private final List<ColumnMetadata> columns;
  private final List<DroppedColumn> dropped;
  private final int nextColumnId;
  private final TableOptions options;
  private final List<IndexMetadata> indexes;

  private final List<ColumnMetadata> partitionKey;
  private final List<ColumnMetadata> clustering;
  private final List<ColumnMetadata> statics;
  private final List<ColumnMetadata> regulars;
  private final Map<String, ColumnMetadata> byName = new HashMap<>();
  private final @Nullable ColumnMetadata[] byId;
  private final boolean isCounter;
  private final boolean hasMasks;

  private final List<ViewMetadata> definitions;
  private final List<TableMetadata> views;

  /** Null for a table. */
  private final @Nullable OfView ofView;

  /** Computed at the first use; 0 before. */
  private volatile long sizeBytes;

  private record OfView(TableMetadata table, ViewMetadata definition, ViewKeys keys) {}

  /**
   * The last drop of a column. Cells that were written up to {@code droppedAtMicros} are never
   * shown again, even if the column is added again.
   */
  public record DroppedColumn(ColumnMetadata column, long droppedAtMicros) {
    /** Returns the type with tuples in place of user types, which may have been dropped since. */
    public CqlType typeWithoutUserTypes() {
      return withTuples(column.type());
    }

    private static CqlType withTuples(CqlType type) {
      List<CqlType> parts = type.parts().stream().map(part -> withTuples(part).freeze()).toList();
      return switch (type) {
        case CqlType.UserType user when !user.isFrozen() -> user; // a tuple is stored differently
        case CqlType.UserType _ -> new CqlType.TupleType(parts);
        default -> UserTypes.withParts(type, parts);
      };
    }
  }

  /** Creates a table without secondary indexes. */
  public TableMetadata(
      UUID id,
      String keyspace,
      String name,
      List<ColumnMetadata> columns,
      List<DroppedColumn> dropped,
      int nextColumnId,
      TableOptions options) {
    this(id, keyspace, name, columns, dropped, nextColumnId, options, List.of());
  }

  /**
   * @param columns in any order; {@link #columns} returns them in the order of {@code SELECT *}
   * @param nextColumnId greater than the ID of every column that the table has ever had
   */
  public TableMetadata(
      UUID id,
      String keyspace,
      String name,
      List<ColumnMetadata> columns,
      List<DroppedColumn> dropped,
      int nextColumnId,
      TableOptions options,
      List<IndexMetadata> indexes) {
    this(id, id, keyspace, name, columns, dropped, nextColumnId, options, indexes, List.of(), null);
  }

  /**
   * @param views those of a table; for a view, its own definition
   * @param stored the table of a view; null for a table
   */
  private TableMetadata(
      UUID id,
      UUID publicId,
      String keyspace,
      String name,
      List<ColumnMetadata> columns,
      List<DroppedColumn> dropped,
      int nextColumnId,
      TableOptions options,
      List<IndexMetadata> indexes,
      List<ViewMetadata> views,
      @Nullable TableMetadata stored) {
    this.id = id;
    this.publicId = publicId;
    this.keyspace = keyspace;
    this.name = name;
    this.dropped = List.copyOf(dropped);
    this.nextColumnId = nextColumnId;
    this.options = options;
    this.indexes = indexes.stream().sorted(Comparator.comparing(IndexMetadata::name)).toList();
    this.partitionKey = ofKind(columns, Kind.PARTITION_KEY);
    this.clustering = ofKind(columns, Kind.CLUSTERING);
    this.statics = ofKind(columns, Kind.STATIC);
    this.regulars = ofKind(columns, Kind.REGULAR);
    List<ColumnMetadata> inOrder = new ArrayList<>(partitionKey);
    inOrder.addAll(clustering);
    inOrder.addAll(statics);
    inOrder.addAll(regulars);
    this.columns = List.copyOf(inOrder);
    if (nextColumnId < 0
        || nextColumnId > MAX_COLUMN_IDS
        || columns.stream().anyMatch(each -> each.id() < 0 || each.id() >= nextColumnId)) {
      throw new IllegalArgumentException("table " + name + " has invalid column IDs");
    }
    this.byId = new ColumnMetadata[nextColumnId];
    for (ColumnMetadata column : inOrder) {
      if (byName.put(column.name(), column) != null) {
        throw new IllegalArgumentException("column " + column.name() + " is defined twice");
      }
      byId[column.id()] = column;
    }
    this.isCounter =
        inOrder.stream().anyMatch(column -> column.type() == Scalar.COUNTER)
            || dropped.stream().anyMatch(column -> column.column().type() == Scalar.COUNTER);
    this.hasMasks = inOrder.stream().anyMatch(column -> column.mask() != null);
    if (partitionKey.isEmpty()) {
      throw new IllegalArgumentException("table " + name + " has no partition key");
    }
    this.definitions = views.stream().sorted(Comparator.comparing(ViewMetadata::name)).toList();
    this.views = stored != null ? List.of() : definitions.stream().map(this::asTable).toList();
    this.ofView =
        stored == null
            ? null
            : new OfView(
                stored, views.getFirst(), new ViewKeys(stored, this, views.getFirst().where()));
  }

  private TableMetadata asTable(ViewMetadata view) {
    return new TableMetadata(
        view.id(),
        view.id(),
        keyspace,
        view.name(),
        view.columns(this),
        dropped,
        nextColumnId,
        view.options(),
        List.of(),
        List.of(view),
        this);
  }

  private static List<ColumnMetadata> ofKind(List<ColumnMetadata> columns, Kind kind) {
    Comparator<ColumnMetadata> order =
        kind == Kind.PARTITION_KEY || kind == Kind.CLUSTERING
            ? Comparator.comparingInt(ColumnMetadata::position)
            : Comparator.comparing(ColumnMetadata::name);
    return columns.stream().filter(column -> column.kind() == kind).sorted(order).toList();
  }

  /** Returns the {@link SchemaSize} of this table with its indexes and views. */
  long sizeBytes() {
    long bytes = sizeBytes;
    if (bytes == 0) {
      bytes = SchemaSize.ofTable(this);
      sizeBytes = bytes;
    }
    return bytes;
  }

  /** Returns the ID under which the rows are stored. A {@code TRUNCATE} gives a table a new one. */
  public UUID id() {
    return id;
  }

  /** Returns the ID that clients see. It stays the same for as long as the table exists. */
  public UUID publicId() {
    return publicId;
  }

  public String keyspace() {
    return keyspace;
  }

  public String name() {
    return name;
  }

  /** Returns the partition key, the clustering columns, then static and regular columns by name. */
  public List<ColumnMetadata> columns() {
    return columns;
  }

  public List<DroppedColumn> dropped() {
    return dropped;
  }

  public int nextColumnId() {
    return nextColumnId;
  }

  public TableOptions options() {
    return options;
  }

  /** Returns the secondary indexes, sorted by name. */
  public List<IndexMetadata> indexes() {
    return indexes;
  }

  public @Nullable IndexMetadata index(String indexName) {
    return indexes.stream().filter(index -> index.name().equals(indexName)).findAny().orElse(null);
  }

  /** Returns the materialized views of a table, sorted by name. */
  public List<TableMetadata> views() {
    return views;
  }

  /** Returns the definitions of the {@link #views}. */
  public List<ViewMetadata> viewDefinitions() {
    return isView() ? List.of() : definitions;
  }

  /** Returns a view of this table; null if it has none with this name. */
  public @Nullable TableMetadata view(String viewName) {
    return views.stream().filter(view -> view.name.equals(viewName)).findAny().orElse(null);
  }

  public boolean isView() {
    return ofView != null;
  }

  /** Returns the table that stores the rows: the table of a view, and otherwise this one. */
  public TableMetadata stored() {
    return ofView == null ? this : ofView.table;
  }

  /** Returns the definition of this view. */
  public ViewMetadata definition() {
    return Objects.requireNonNull(ofView, "a view").definition;
  }

  /** Returns the rule by which this view computes the keys of rows. */
  public ViewKeys keys() {
    return Objects.requireNonNull(ofView, "a view").keys;
  }

  public List<ColumnMetadata> partitionKey() {
    return partitionKey;
  }

  public List<ColumnMetadata> clustering() {
    return clustering;
  }

  /** Returns whether all static and regular columns are counters. */
  public boolean isCounter() {
    return isCounter;
  }

  public boolean hasMasks() {
    return hasMasks;
  }

  public boolean hasMaskedKey() {
    return hasMasks()
        && columns.stream().anyMatch(each -> each.isPrimaryKey() && each.mask() != null);
  }

  public boolean hasConstraints() {
    return columns.stream().anyMatch(column -> !column.constraints().isEmpty());
  }

  public boolean hasStatics() {
    return !statics.isEmpty();
  }

  public @Nullable ColumnMetadata column(String columnName) {
    return byName.get(columnName);
  }

  /** Returns the column with an ID in stored rows; null if it was dropped. */
  public @Nullable ColumnMetadata column(int columnId) {
    return columnId < byId.length ? byId[columnId] : null;
  }

  /** Returns the column of one of the table's indexes. */
  public ColumnMetadata column(IndexMetadata index) {
    return Objects.requireNonNull(column(index.columnId()), "an indexed column is not dropped");
  }

  /** Returns the last drop of a column with this name; null if there was none. */
  public @Nullable DroppedColumn dropped(String columnName) {
    for (DroppedColumn column : dropped) {
      if (column.column().name().equals(columnName)) {
        return column;
      }
    }
    return null;
  }

  /**
   * Returns the time up to which cells of a static or regular column are hidden: that of its last
   * drop. All cells of missing columns are hidden.
   */
  public long hiddenUpToMicros(int columnId) {
    if (stored().column(columnId) == null) {
      return Long.MAX_VALUE;
    }
    for (DroppedColumn column : dropped) {
      if (column.column().id() == columnId) {
        return column.droppedAtMicros();
      }
    }
    return Long.MIN_VALUE;
  }

  /** Returns this table with a new static or regular column. */
  public TableMetadata withColumn(String columnName, CqlType type, Kind kind) {
    return withColumn(new ColumnMetadata(columnName, type, kind, -1, false, nextColumnId));
  }

  /**
   * Returns this table with a dropped column added again. It shows the values that were written
   * after the drop.
   */
  public TableMetadata withColumnAgain(DroppedColumn column, CqlType type) {
    return withColumn(column.column().withType(type).withMask(null));
  }

  private TableMetadata withColumn(ColumnMetadata column) {
    List<ColumnMetadata> extended = new ArrayList<>(columns);
    extended.add(column);
    int nextId = Math.max(nextColumnId, column.id() + 1);
    return new TableMetadata(
        id,
        publicId,
        keyspace,
        name,
        extended,
        dropped,
        nextId,
        options,
        indexes,
        definitions,
        null);
  }

  /**
   * Returns this table without a column. Hides its cells up to the given time, or up to an earlier
   * drop if that is later. The dropped column keeps its mask, for a restore of its values.
   */
  public TableMetadata withoutColumn(ColumnMetadata column, long droppedAtMicros) {
    List<ColumnMetadata> kept = new ArrayList<>(columns);
    kept.remove(column);
    List<DroppedColumn> gone = new ArrayList<>(dropped);
    gone.removeIf(earlier -> earlier.column().name().equals(column.name()));
    long hiddenUpToMicros = Math.max(droppedAtMicros, hiddenUpToMicros(column.id()));
    DroppedColumn before = dropped(column.name());
    ColumnMetadata masked =
        before != null && column.mask() == null ? column.withMaskOf(before.column()) : column;
    gone.add(new DroppedColumn(masked.withConstraints(List.of()), hiddenUpToMicros));
    return new TableMetadata(
        id,
        publicId,
        keyspace,
        name,
        kept,
        gone,
        nextColumnId,
        options,
        indexes,
        definitions,
        null);
  }

  /** Returns this table with other IDs. */
  public TableMetadata storedAs(UUID newId, UUID newPublicId) {
    return new TableMetadata(
        newId,
        newPublicId,
        keyspace,
        name,
        columns,
        dropped,
        nextColumnId,
        options,
        indexes,
        definitions,
        null);
  }

  /** Returns this table under another name. Its types, indexes and views keep theirs. */
  public TableMetadata named(String newKeyspace, String newName) {
    return new TableMetadata(
        id,
        publicId,
        newKeyspace,
        newName,
        columns,
        dropped,
        nextColumnId,
        options,
        indexes,
        definitions,
        null);
  }

  /** Returns this table with nothing but its primary key and some further columns. */
  public TableMetadata withOnly(Predicate<ColumnMetadata> isKept) {
    return withViews(List.of())
        .withIndexes(List.of())
        .withColumns(columns.stream().filter(isKept.or(ColumnMetadata::isPrimaryKey)).toList());
  }

  public TableMetadata withOptions(TableOptions newOptions) {
    return new TableMetadata(
        id,
        publicId,
        keyspace,
        name,
        columns,
        dropped,
        nextColumnId,
        newOptions,
        indexes,
        definitions,
        null);
  }

  public TableMetadata withIndexes(List<IndexMetadata> newIndexes) {
    return new TableMetadata(
        id,
        publicId,
        keyspace,
        name,
        columns,
        dropped,
        nextColumnId,
        options,
        newIndexes,
        definitions,
        null);
  }

  public TableMetadata withViews(List<ViewMetadata> newViews) {
    return new TableMetadata(
        id,
        publicId,
        keyspace,
        name,
        columns,
        dropped,
        nextColumnId,
        options,
        indexes,
        newViews,
        null);
  }

  public TableMetadata withColumns(List<ColumnMetadata> newColumns) {
    return new TableMetadata(
        id,
        publicId,
        keyspace,
        name,
        newColumns,
        dropped,
        nextColumnId,
        options,
        indexes,
        definitions,
        null);
  }

  @Override
  public boolean equals(@Nullable Object other) {
    // Called for every prepared statement, nearly always with the same object.
    if (other == this) {
      return true;
    }
    return other instanceof TableMetadata that
        && id.equals(that.id)
        && publicId.equals(that.publicId)
        && keyspace.equals(that.keyspace)
        && name.equals(that.name)
        && columns.equals(that.columns)
        && dropped.equals(that.dropped)
        && nextColumnId == that.nextColumnId
        && options.equals(that.options)
        && indexes.equals(that.indexes)
        && definitions.equals(that.definitions);
  }

  @Override
  public int hashCode() {
    return Objects.hash(id, keyspace, name, columns);
  }

  @Override
  public String toString() {
    return keyspace + "." + name;
  }

  public boolean hasVectorIndex() {
    return indexes().stream().anyMatch(index -> index.isOfVectors(this));
  }
}
