package io.quorate.metadata.backup;

import io.quorate.metadata.schema.KeyspaceMetadata;
import io.quorate.metadata.schema.Renaming;
import io.quorate.metadata.schema.TableMetadata;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The tables that are restored, and the names that they get. Immutable.
 *
 * @param keyspace null for all keyspaces
 * @param table null for all tables of the keyspace
 * @param newKeyspace null to keep all names
 * @param newTable null to keep the name of the table
 */
public record RestoreScope(
    @Nullable String keyspace,
    @Nullable String table,
    @Nullable String newKeyspace,
    @Nullable String newTable) {
  public static final RestoreScope ALL = new RestoreScope(null, null, null, null);

  /**
   * @throws IllegalArgumentException with a message for the operator
   */
  public RestoreScope {
    table = keyspace == null ? null : table;
    if ((newKeyspace != null && keyspace == null)
        || (newTable != null && (table == null || newKeyspace == null))) {
      throw new IllegalArgumentException("name the keyspace or the table that gets the other name");
    }
    for (String name : Arrays.asList(newKeyspace, newTable)) {
      if (name != null && !name.matches("\\w{1,48}")) {
        throw new IllegalArgumentException(
            "'" + name + "' is no name: use 1 to 48 letters, digits and '_'");
      }
    }
    if (newKeyspace != null && newKeyspace.matches("system(_.*)?")) {
      throw new IllegalArgumentException(newKeyspace + " is reserved for system keyspaces");
    }
  }

  public boolean renames() {
    return newKeyspace != null;
  }

  public boolean contains(TableMetadata other) {
    return (keyspace == null || keyspace.equals(other.keyspace()))
        && (table == null || table.equals(other.name()));
  }

  /** Returns the name in the backup of the table that a table gets its rows from; else empty. */
  String savedName(TableMetadata target) {
    if (newKeyspace == null) {
      return target.keyspace() + "." + target.name();
    }
    boolean isTarget =
        newKeyspace.equals(target.keyspace())
            && (newTable == null || newTable.equals(target.name()));
    return isTarget ? keyspace + "." + (newTable == null ? target.name() : table) : "";
  }

  /** Returns a keyspace with the selected tables only, under the new names. */
  public KeyspaceMetadata renamed(KeyspaceMetadata selected) {
    return newKeyspace == null
        ? selected
        : Renaming.keyspace(selected, newKeyspace, table, newTable);
  }

  /** Returns a selected table under its new name. */
  public TableMetadata renamed(TableMetadata selected) {
    return newKeyspace == null ? selected : Renaming.table(selected, newKeyspace, newTable);
  }
}
