package io.quorate.migrate.schema;

import java.util.List;

/**
 * The keyspaces and tables that a migration is limited to.
 *
 * @param names such as {@code shop} or {@code shop.orders}, without quotes; empty for all
 */
public record ChosenTables(List<String> names) {
  public boolean has(TableDefinition table) {
    return hasAllOf(table.keyspace()) || names.contains(table.toString());
  }

  public boolean has(String keyspace, String table) {
    return hasAllOf(keyspace) || names.contains(keyspace + "." + table);
  }

  boolean hasAllOf(String keyspace) {
    return names.isEmpty() || names.contains(keyspace);
  }

  boolean hasPartOf(String keyspace) {
    return hasAllOf(keyspace) || names.stream().anyMatch(name -> name.startsWith(keyspace + "."));
  }

  /** Refuses a name that selects nothing, because it is probably misspelled. */
  public void check(ClusterSchema schema, String side) {
    for (String name : names) {
      if (!schema.hasKeyspace(name) && schema.table(name).isEmpty()) {
        throw new MigrationRefused(
            "--only: %s has no keyspace or table %s. Names have no quotes, and their case counts"
                .formatted(side, name));
      }
    }
  }
}
