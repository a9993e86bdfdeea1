package io.quorate.cql.schema;

import io.quorate.cql.request.RequestException;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.schema.KeyspaceMetadata;
import io.quorate.metadata.schema.TableMetadata;
import java.util.Objects;

/** Checks the changes of the schema that concern the option {@code cdc}. Stateless. */
final class FeedOption {
  private FeedOption() {}

  /**
   * @throws RequestException if a table would have a change feed without durable writes
   */
  static void check(MetadataChange change, ClusterMetadata metadata, OptionWarnings warnings) {
    switch (change) {
      case MetadataChange.CreateTable create when create.table().options().cdc() ->
          checkSwitchOn(create.table(), metadata);
      case MetadataChange.AlterTable alter -> {
        if (alter.after().options().cdc() && !alter.before().options().cdc()) {
          checkSwitchOn(alter.after(), metadata);
        }
        for (TableMetadata view : alter.after().views()) {
          TableMetadata before = alter.before().view(view.name());
          if (view.options().cdc() && (before == null || !before.options().cdc())) {
            warnings.noEffect("cdc", "a view has no change feed. Follow its table");
          }
        }
      }
      case MetadataChange.AlterKeyspace alter when !alter.durableWrites() -> {
        for (TableMetadata table :
            Objects.requireNonNull(metadata.keyspace(alter.name())).tables().values()) {
          if (metadata.feeds().has(table.id())) {
            throw needsDurableWrites(table);
          }
        }
      }
      default -> {}
    }
  }

  private static void checkSwitchOn(TableMetadata table, ClusterMetadata metadata) {
    KeyspaceMetadata keyspace = metadata.keyspace(table.keyspace());
    if (keyspace != null && !keyspace.durableWrites()) {
      throw needsDurableWrites(table);
    }
  }

  private static RequestException needsDurableWrites(TableMetadata table) {
    return RequestException.invalid(
        "The change feed (cdc) of %s needs durable_writes = true in its keyspace".formatted(table));
  }
}
