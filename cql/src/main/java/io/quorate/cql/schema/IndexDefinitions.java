package io.quorate.cql.schema;

import io.quorate.cql.parser.ParsedStatement.CreateIndex;
import io.quorate.cql.parser.ParsedStatement.IndexTarget;
import io.quorate.cql.request.RequestException;
import io.quorate.cql.request.Schema;
import io.quorate.cql.where.TypedRelation;
import io.quorate.metadata.schema.ColumnMetadata;
import io.quorate.metadata.schema.IndexMetadata;
import io.quorate.metadata.schema.IndexMetadata.Kind;
import io.quorate.metadata.schema.IndexMetadata.Target;
import io.quorate.metadata.schema.KeyspaceMetadata;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.protocol.types.CqlType;
import io.quorate.protocol.types.CqlType.MapType;
import io.quorate.protocol.types.CqlType.UserType;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;

/** Checks {@code CREATE INDEX}, and the changes of columns that have indexes. Stateless. */
final class IndexDefinitions {
  /** Cassandra's name for an index without a class. */
  private static final String PLAIN_CLASS = "legacy_local_table";

  private IndexDefinitions() {}

  /** Returns the table with a new index; the same table if {@code IF NOT EXISTS} finds one. */
  static TableMetadata added(
      KeyspaceMetadata keyspace, TableMetadata table, CreateIndex create, OptionWarnings warnings) {
    if (create.name() != null && keyspace.tableOfIndex(create.name()) != null) {
      if (create.ifNotExists()) {
        return table;
      }
      throw RequestException.invalid("Index '" + create.name() + "' already exists");
    }
    if (table.isCounter()) {
      throw RequestException.invalid("Secondary indexes on counter tables aren't supported");
    }
    IndexMetadata index = define(keyspace, table, create);
    for (IndexMetadata other : table.indexes()) {
      if (other.withName(index.name()).equals(index)) {
        if (create.ifNotExists()) {
          return table;
        }
        throw RequestException.invalid(
            "Index " + index.name() + " is a duplicate of existing index " + other.name());
      }
    }
    IndexOptions.check(table, index, warnings);
    if (table.indexes().size() == IndexMetadata.MAX_PER_TABLE) {
      throw RequestException.invalid(
          "Table "
              + table
              + " has "
              + IndexMetadata.MAX_PER_TABLE
              + " indexes, and cannot have more");
    }
    List<IndexMetadata> indexes = new ArrayList<>(table.indexes());
    indexes.add(index);
    return table.withIndexes(indexes);
  }

  private static IndexMetadata define(
      KeyspaceMetadata keyspace, TableMetadata table, CreateIndex create) {
    String className = className(create);
    IndexTarget written = onlyTarget(create.targets(), className);
    ColumnMetadata column = Schema.column(table, written.column());
    Target target = target(column, written);
    checkColumn(table, column);
    checkTarget(column, target);
    String name = create.name();
    if (name == null) {
      name = freeName(keyspace, table, column);
    } else if (!name.matches("\\w+") || name.length() > SchemaLimits.MAX_NAME_LENGTH) {
      throw RequestException.config("Illegal index name " + name);
    }
    return new IndexMetadata(name, column.id(), target, className, create.options());
  }

  private static String className(CreateIndex create) {
    String name = create.className() == null ? PLAIN_CLASS : create.className();
    if (!create.isCustom() && name.equalsIgnoreCase(PLAIN_CLASS)) {
      if (!create.options().isEmpty()) {
        throw RequestException.invalid("Cannot specify options for a non-CUSTOM index");
      }
      return "";
    }
    if (name.isEmpty() || Kind.of(name) == null) {
      throw RequestException.config("Unable to find custom indexer class '" + name + "'");
    }
    return name;
  }

  private static IndexTarget onlyTarget(List<IndexTarget> targets, String className) {
    if (targets.size() == 1) {
      return targets.getFirst();
    }
    if (className.isEmpty()) {
      throw RequestException.invalid(
          targets.isEmpty()
              ? "Only CUSTOM indexes can be created without specifying a target column"
              : "Only CUSTOM indexes support multiple columns");
    }
    List<String> names = targets.stream().map(IndexTarget::column).toList();
    Set<String> seen = new HashSet<>();
    for (String name : names) {
      if (!seen.add(name)) {
        throw RequestException.invalid("Duplicate column '" + name + "' in index target list");
      }
    }
    throw RequestException.invalid(
        targets.isEmpty()
            ? "Failed to retrieve target column for: "
            : "A storage-attached index cannot be created over multiple columns: "
                + String.join(", ", names));
  }

  private static Target target(ColumnMetadata column, IndexTarget written) {
    if (written.part() != null) {
      return Target.valueOf(written.part().toUpperCase(Locale.ROOT));
    }
    return column.type().isCollection() ? Target.VALUES : Target.SIMPLE;
  }

  private static void checkColumn(TableMetadata table, ColumnMetadata column) {
    CqlType type = column.type();
    TypedRelation.refuseDurations(type, "Secondary indexes");
    if (table.partitionKey().equals(List.of(column))) {
      throw RequestException.invalid(
          "Cannot create secondary index on the only partition key column " + column.name());
    }
    if (type instanceof UserType && type.isMultiCell()) {
      throw RequestException.invalid(
          "Cannot create index on non-frozen UDT column " + column.name());
    }
  }

  private static void checkTarget(ColumnMetadata column, Target target) {
    CqlType type = column.type();
    boolean isFrozenCollection = type.isCollection() && !type.isMultiCell();
    String refusal = null;
    if (isFrozenCollection && target != Target.FULL) {
      refusal =
          "Cannot create %s() index on frozen column %s. Frozen collections are immutable and must"
              + " be fully indexed by using the 'full(%2$s)' modifier";
    } else if (!isFrozenCollection && target == Target.FULL) {
      refusal = "full() indexes can only be created on frozen collections";
    } else if (!type.isCollection() && target != Target.SIMPLE) {
      refusal =
          "Cannot create %s() index on %s. Non-collection columns only support simple indexes";
    } else if (!(type instanceof MapType) && (target == Target.KEYS || target == Target.ENTRIES)) {
      refusal = "Cannot create index on %s of column %s with non-map type";
    }
    if (refusal != null) {
      throw RequestException.invalid(refusal.formatted(target.text(), column.name()));
    }
  }

  /** Returns {@code table_column_idx}, with a number if another index has that name. */
  static String freeName(KeyspaceMetadata keyspace, TableMetadata table, ColumnMetadata column) {
    String stem = (table.name() + "_" + column.name()).replaceAll("\\W", "");
    String base =
        stem.substring(0, Math.min(stem.length(), SchemaLimits.MAX_NAME_LENGTH - 10)) + "_idx";
    String name = base;
    for (int i = 1; keyspace.tableOfIndex(name) != null || table.index(name) != null; i++) {
      name = base + "_" + i;
    }
    return name;
  }

  /** Returns a new table with the indexes of its source. A name that is taken is replaced. */
  static TableMetadata copied(
      TableMetadata source, KeyspaceMetadata keyspace, TableMetadata empty) {
    TableMetadata table = empty;
    List<IndexMetadata> indexes = new ArrayList<>();
    for (IndexMetadata index : source.indexes()) {
      ColumnMetadata column = Schema.column(table, source.column(index).name());
      boolean isFree =
          keyspace.tableOfIndex(index.name()) == null && table.index(index.name()) == null;
      String name = isFree ? index.name() : freeName(keyspace, table, column);
      indexes.add(
          new IndexMetadata(name, column.id(), index.target(), index.className(), index.options()));
      table = table.withIndexes(indexes);
    }
    return table;
  }

  /** Returns the table without an index. */
  static TableMetadata dropped(TableMetadata table, String name) {
    return table.withIndexes(
        table.indexes().stream().filter(index -> !index.name().equals(name)).toList());
  }

  /**
   * Refuses to change a column that has indexes.
   *
   * @param refusal the beginning of the message, such as "Cannot drop"
   */
  static void refuseIfIndexed(TableMetadata table, ColumnMetadata column, String refusal) {
    String names =
        table.indexes().stream()
            .filter(index -> index.columnId() == column.id())
            .map(IndexMetadata::name)
            .collect(Collectors.joining(", "));
    if (!names.isEmpty()) {
      throw RequestException.invalid(
          "%s column %s because it has dependent secondary indexes (%s)"
              .formatted(refusal, column.name(), names));
    }
  }
}
