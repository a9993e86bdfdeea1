package io.quorate.metadata.retired;

import io.quorate.metadata.retired.Removal.Kind;
import io.quorate.metadata.schema.KeyspaceMetadata;
import io.quorate.metadata.schema.Persistent;
import io.quorate.metadata.schema.TableMetadata;
import java.util.SequencedCollection;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The tables and columns that were truncated or dropped, and are kept for an undo. A <em>retired
 * table</em> is an ordinary table without a name: no statement reaches it, but hints, batches,
 * Paxos, repair and streaming go on serving it. It stays in its keyspace. A dropped keyspace stays
 * under a hidden name for as long as it has such tables.
 *
 * @param knownSince the epoch since which {@code lastAccess} is complete. It is 0 until an upgrade
 *     from 0.5.0 is finalized, and no table is retired until then
 * @param removals by their epochs
 * @param keyspaces the options of the dropped keyspaces, by their hidden names
 * @param lastAccess by the public IDs of dropped tables. Those without masks and roles have none
 * @param withViews the earlier versions of tables that have just lost views, by their public IDs.
 *     {@code DROP TABLE} is refused while a table has views, so their drop is part of that mistake
 */
public record RetiredTables(
    long knownSince,
    SortedMap<Long, Removal> removals,
    SortedMap<String, KeyspaceMetadata> keyspaces,
    SortedMap<UUID, LastAccess> lastAccess,
    SortedMap<UUID, Earlier> withViews) {
  public static final RetiredTables NONE =
      new RetiredTables(0, new TreeMap<>(), new TreeMap<>(), new TreeMap<>(), new TreeMap<>());

  /** A table as it was before an epoch. */
  public record Earlier(TableMetadata table, long epoch) {}

  public RetiredTables {
    removals = Persistent.map(removals);
    keyspaces = Persistent.map(keyspaces);
    lastAccess = Persistent.map(lastAccess);
    withViews = Persistent.map(withViews);
  }

  /** Returns whether the nodes of the cluster can retire tables. */
  public boolean isInUse() {
    return knownSince != 0;
  }

  /** Returns whether a {@code TRUNCATE} or {@code DROP} of a table would retire it. */
  public boolean retires(TableMetadata table) {
    return isInUse() && table.options().allowAutoSnapshot();
  }

  /** Returns the removals, oldest first. */
  public SequencedCollection<Removal> all() {
    return removals.sequencedValues();
  }

  public @Nullable Removal named(String name) {
    return all().stream().filter(each -> each.name().equals(name)).findAny().orElse(null);
  }

  /**
   * Returns whether an undo could merge rows into a table. A row that a client deletes meanwhile
   * must stay deleted, so the table keeps its tombstones (rule A18).
   */
  public boolean mayGetRows(TableMetadata table) {
    return all().stream().anyMatch(each -> each.keepsRows() && namesake(each, table) != null);
  }

  /** Returns whether an undo could bring back the values of a dropped column. */
  public boolean mayGetColumn(TableMetadata table, String column) {
    for (Removal removal : all()) {
      TableMetadata saved = removal.kind() == Kind.COLUMNS ? namesake(removal, table) : null;
      if (removal.kind() == Kind.UPGRADE || (saved != null && saved.column(column) != null)) {
        return true;
      }
    }
    return !isInUse();
  }

  private static @Nullable TableMetadata namesake(Removal removal, TableMetadata table) {
    KeyspaceMetadata schema = removal.schema();
    return schema.name().equals(table.keyspace()) ? schema.table(table.name()) : null;
  }

  /** Returns the public ID of the last table that has had the rows and permissions of a table. */
  public UUID lastSuccessor(UUID publicId) {
    LastAccess last = lastAccess.get(publicId);
    return last == null || last.successor() == null ? publicId : lastSuccessor(last.successor());
  }
}
