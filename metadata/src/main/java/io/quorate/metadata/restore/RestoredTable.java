package io.quorate.metadata.restore;

import io.quorate.metadata.schema.ColumnMask;
import io.quorate.metadata.schema.ColumnMetadata;
import io.quorate.metadata.schema.ColumnMetadata.Kind;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.metadata.schema.UserTypes;
import io.quorate.protocol.types.CqlType;
import io.quorate.protocol.types.CqlType.UserType;
import io.quorate.protocol.types.Identifiers;
import io.quorate.protocol.types.StoredValues;
import io.quorate.sstable.row.ColumnMapping;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A table of a backup, and the table of the same name that receives its rows. Key columns are
 * matched by their position, since they can be renamed. Other columns are matched by their name,
 * since their ids differ if the table was created again.
 *
 * @param saved the table in the backup
 * @param present the table in the cluster
 */
public record RestoredTable(TableMetadata saved, TableMetadata present) {

  /** Returns the reasons why the present table cannot take the rows, each with its remedy. */
  public List<String> conflicts() {
    if (saved.isCounter() != present.isCounter()) {
      return List.of(
          "%s has counters %s: drop the table"
              .formatted(present, saved.isCounter() ? "only in the backup" : "only here"));
    }
    if (!isSameKey(saved.partitionKey(), present.partitionKey())
        || !isSameKey(saved.clustering(), present.clustering())) {
      return List.of(
          "%s has the primary key %s here, and %s in the backup: drop the table"
              .formatted(present, key(present), key(saved)));
    }
    List<String> conflicts = new ArrayList<>();
    for (ColumnMetadata column : savedCells()) {
      ColumnMetadata now = present.column(column.name());
      if (now != null && !(now.kind() == column.kind() && reads(now, column))) {
        conflicts.add(
            "column %s of %s is %s here, and %s in the backup: %s the column"
                .formatted(
                    name(column),
                    present,
                    describe(now),
                    describe(column),
                    now.isPrimaryKey() ? "rename" : "drop"));
      }
    }
    return conflicts;
  }

  /**
   * Returns the column of a table that gets the values of a saved one; null if there is none. The
   * table must have the saved primary key.
   */
  public static @Nullable ColumnMetadata counterpart(ColumnMetadata saved, TableMetadata table) {
    return switch (saved.kind()) {
      case PARTITION_KEY -> table.partitionKey().get(saved.position());
      case CLUSTERING -> table.clustering().get(saved.position());
      case STATIC, REGULAR -> table.column(saved.name());
    };
  }

  /**
   * Returns the mask that has last protected the values of a saved column in the present table;
   * null for none. If the column was dropped, the mask of a later namesake does not count.
   */
  public @Nullable ColumnMask lastMask(ColumnMetadata column) {
    ColumnMetadata now = counterpart(column, present);
    if (now != null && !hides(column, now)) {
      return now.mask();
    }
    TableMetadata.DroppedColumn drop = present.dropped(column.name());
    return (drop == null ? column : column.withMask(null).withMaskOf(drop.column())).mask();
  }

  private boolean hides(ColumnMetadata column, ColumnMetadata now) {
    return !column.isPrimaryKey()
        && present.hiddenUpToMicros(now.id()) > saved.hiddenUpToMicros(column.id());
  }

  /** Returns the static and regular columns of the backup. */
  List<ColumnMetadata> savedCells() {
    return saved.columns().stream().filter(column -> !column.isPrimaryKey()).toList();
  }

  private boolean isSameKey(List<ColumnMetadata> before, List<ColumnMetadata> now) {
    if (before.size() != now.size()) {
      return false;
    }
    for (ColumnMetadata column : before) {
      ColumnMetadata other = now.get(column.position());
      // In a table that was created again, a name at another position is another key.
      ColumnMetadata namesake =
          saved.publicId().equals(present.publicId()) ? null : present.column(column.name());
      boolean hasMoved = namesake != null && namesake.isPrimaryKey() && !namesake.equals(other);
      if (hasMoved || column.descending() != other.descending() || !reads(other, column)) {
        return false;
      }
    }
    return true;
  }

  /** Returns whether a column can read the values of another one. */
  static boolean reads(ColumnMetadata column, ColumnMetadata stored) {
    // The bytes of a partition key decide on its token, so it cannot get a field.
    return StoredValues.canBeRead(stored.type(), column.type(), stored.isPrimaryKey())
        && (stored.kind() != Kind.PARTITION_KEY
            || StoredValues.canBeRead(column.type(), stored.type()))
        && !haveFieldsMoved(stored.type(), column.type());
  }

  /** Fields are stored by position. A user type that was created again may have another order. */
  private static boolean haveFieldsMoved(CqlType before, CqlType now) {
    for (int i = 0; i < before.parts().size(); i++) {
      int position =
          before instanceof UserType old && now instanceof UserType user
              ? user.fieldIndex(old.fieldNames().get(i))
              : i;
      if ((position >= 0 && position != i)
          || haveFieldsMoved(before.parts().get(i), now.parts().get(i))) {
        return true;
      }
    }
    return false;
  }

  private static String key(TableMetadata table) {
    List<String> parts = new ArrayList<>();
    for (List<ColumnMetadata> columns : List.of(table.partitionKey(), table.clustering())) {
      List<String> texts = new ArrayList<>();
      for (ColumnMetadata each : columns) {
        texts.add(name(each) + " " + withFields(each.type()) + (each.descending() ? " DESC" : ""));
      }
      if (!texts.isEmpty()) {
        parts.add(
            parts.isEmpty() ? "(" + String.join(", ", texts) + ")" : String.join(", ", texts));
      }
    }
    return "(" + String.join(", ", parts) + ")";
  }

  static String name(ColumnMetadata column) {
    return Identifiers.quoteIfNeeded(column.name());
  }

  private static String describe(ColumnMetadata column) {
    return column.isPrimaryKey()
        ? "a part of the primary key"
        : withFields(column.type()) + (column.kind() == Kind.STATIC ? " static" : "");
  }

  /** Returns a type with the fields of its user types, because their names do not show a change. */
  static String withFields(CqlType type) {
    StringBuilder text = new StringBuilder(type.toString());
    for (UserType user : UserTypes.in(type).stream().distinct().toList()) {
      List<String> fields = new ArrayList<>();
      user.fieldNames()
          .forEach(name -> fields.add(name + " " + user.fieldTypes().get(fields.size())));
      text.append(" with ").append(user.name()).append(" = {");
      text.append(String.join(", ", fields)).append('}');
    }
    return text.toString();
  }

  /** Returns the columns of the backup whose values the present table lacks or hides. */
  public List<ColumnMetadata> dropped() {
    return savedCells().stream()
        .filter(column -> {
          ColumnMetadata now = present.column(column.name());
          return now == null || hides(column, now);
        })
        .toList();
  }

  /** Returns whether the present table is the one that has lost the {@link #dropped} columns. */
  public boolean hasHiddenValues() {
    return dropped().stream()
            .allMatch(column -> {
              TableMetadata.DroppedColumn drop = present.dropped(column.name());
              return drop != null && drop.column().id() == column.id();
            })
        && (saved.publicId().equals(present.publicId()) || !dropped().isEmpty());
  }

  /** Returns whether this is the saved table itself, and its columns have kept their ids. */
  public boolean hasSameIds() {
    return saved.publicId().equals(present.publicId())
        && savedCells().stream()
            .allMatch(column -> {
              ColumnMetadata now = present.column(column.name());
              return now == null || now.id() == column.id();
            });
  }

  /** Returns a sentence for each column whose imported values would not be shown. */
  public List<String> omissions() {
    return dropped().stream()
        .map(column ->
            "column %s of %s was dropped, so its values are missing: 'nodetool restore' brings them back"
                .formatted(name(column), present))
        .toList();
  }

  /**
   * Returns the conversion of the saved rows; null if they can be copied as they are. There must be
   * no {@link #conflicts}. Cells that were hidden at the time of the backup stay hidden.
   */
  public @Nullable ColumnMapping mapping() {
    Map<Integer, ColumnMapping.Target> targets = new HashMap<>();
    // The files may have cells of dropped columns, whose ids can have another meaning here.
    boolean isSame =
        saved.columns().size() == saved.nextColumnId()
            || (saved.dropped().equals(present.dropped())
                && saved.nextColumnId() == present.nextColumnId()
                && saved.columns().size() == present.columns().size());
    for (ColumnMetadata column : savedCells()) {
      ColumnMetadata now = present.column(column.name());
      long hiddenMicros = saved.hiddenUpToMicros(column.id());
      if (now != null) {
        targets.put(column.id(), new ColumnMapping.Target(now.id(), hiddenMicros));
      }
      isSame &=
          now != null
              && now.id() == column.id()
              && present.hiddenUpToMicros(now.id()) >= hiddenMicros;
    }
    return isSame ? null : new ColumnMapping(targets);
  }
}
