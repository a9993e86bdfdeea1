package io.quorate.metadata.ring;

import io.quorate.metadata.schema.ColumnMetadata;
import io.quorate.metadata.schema.ColumnMetadata.Kind;
import io.quorate.metadata.schema.InternalTable;
import io.quorate.metadata.schema.KeyspaceMetadata;
import io.quorate.metadata.schema.Replication;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.metadata.schema.TableOptions;
import io.quorate.protocol.types.CqlType.Scalar;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The internal table of the canaries, the rows with which nodes test the cluster. It is not in the
 * schema, so clients cannot read or change it. Each data centre has three replicas of a row, or
 * fewer if it has fewer nodes.
 *
 * <p>New owners of a row do not copy it, because the next write replaces it.
 */
public final class CanaryTable {

  /** The number of the only column that is not a part of the key. */
  public static final int COLUMN = 1;

  /** No keyspace of the schema can have this name. */
  private static final String KEYSPACE = "(canaries)";

  private static final int REPLICAS = 3;

  /** The table, as requests need it. */
  public static final TableMetadata TABLE =
      new TableMetadata(
          InternalTable.CANARIES.id(),
          KEYSPACE,
          "canaries",
          List.of(
              new ColumnMetadata("row", Scalar.BLOB, Kind.PARTITION_KEY, 0, false, 0),
              new ColumnMetadata("written", Scalar.BLOB, Kind.REGULAR, -1, false, COLUMN)),
          List.of(),
          COLUMN + 1,
          TableOptions.DEFAULT);

  private CanaryTable() {}

  /** Returns the keyspace of the table in a cluster of these nodes. */
  static KeyspaceMetadata keyspace(Collection<NodeInfo> nodes) {
    SortedMap<String, Integer> factors = new TreeMap<>();
    nodes.forEach(node -> factors.put(node.datacenter(), REPLICAS));
    return new KeyspaceMetadata(KEYSPACE, new Replication.NetworkTopology(factors), true);
  }
}
