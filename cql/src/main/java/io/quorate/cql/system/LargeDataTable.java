package io.quorate.cql.system;

import io.quorate.coordinator.request.ClusterView;
import io.quorate.metadata.roles.Access;
import io.quorate.metadata.schema.KeyspaceMetadata;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.sstable.row.Outlier;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Function;

/**
 * The table system.large_data: the {@link Outlier}s on this node. Keys are data of the application,
 * so a client sees only the outliers of the tables whose keys it may read. The files also have
 * deleted and expired keys, so it must be allowed to look at the nodes, too.
 */
final class LargeDataTable {
  private static final String COLUMNS =
      "keyspace_name text PK, table_name text CK, kind text CK, rank int CK, key text,"
          + " column_name text, bytes bigint, items bigint, tombstones bigint";

  private LargeDataTable() {}

  static VirtualTable of(ClusterView cluster, Function<UUID, List<Outlier>> outliers) {
    return VirtualTable.of(
        "system",
        "large_data",
        COLUMNS,
        rows -> {
          for (KeyspaceMetadata keyspace : cluster.metadata().keyspaces()) {
            keyspace.tables().values().stream()
                .filter(rows::wants)
                .forEach(table -> add(table, outliers.apply(table.id()), rows));
          }
        });
  }

  private static void add(TableMetadata table, List<Outlier> outliers, VirtualTable.Rows rows) {
    Map<Outlier.Kind, Integer> ranks = new EnumMap<>(Outlier.Kind.class);
    for (Outlier outlier : outliers) {
      Outlier.Place place = outlier.place();
      rows.begin()
          .showingKeysOf(table)
          .about(table)
          .set("kind", place.kind().text())
          .set("rank", ranks.merge(place.kind(), 1, Integer::sum))
          .set("key", OutlierText.key(table, place, Access.ANONYMOUS))
          .set("column_name", OutlierText.column(table, place))
          .set("bytes", outlier.bytes())
          .set("items", outlier.items())
          .set("tombstones", outlier.tombstones());
    }
  }
}
