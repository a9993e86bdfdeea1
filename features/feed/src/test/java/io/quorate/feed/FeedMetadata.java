package io.quorate.feed;

import io.quorate.environment.Endpoint;
import io.quorate.metadata.ChangeOutcome;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.rules.MetadataRules;
import io.quorate.metadata.schema.ColumnMetadata;
import io.quorate.metadata.schema.KeyspaceMetadata;
import io.quorate.metadata.schema.Replication;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.metadata.schema.TableOptions;
import io.quorate.metadata.settings.ClusterVersion;
import io.quorate.protocol.types.CqlType.Scalar;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;

/**
 * A table with a feed, and three replicas in each of two data centres. The nodes 1 to 5 are in the
 * east, and 6 to 8 in the west. Node n has the token 100 n.
 */
final class FeedMetadata {
  static final UUID TABLE = new UUID(1, 1);

  private FeedMetadata() {}

  static UUID id(int node) {
    return new UUID(0, node);
  }

  static NodeInfo node(int number, String datacenter) {
    Endpoint address = new Endpoint("10.0.0." + number, 7000);
    return new NodeInfo(
        id(number),
        address,
        address,
        datacenter,
        "r",
        "5",
        List.of(100L * number),
        ClusterVersion.LATEST,
        "",
        address.toString());
  }

  static ClusterMetadata applied(ClusterMetadata metadata, MetadataChange change) {
    return ((ChangeOutcome.Applied) MetadataRules.apply(metadata, change)).metadata();
  }

  static ClusterMetadata create() {
    ClusterMetadata metadata = ClusterMetadata.EMPTY;
    for (int number = 1; number <= 8; number++) {
      metadata =
          applied(
              metadata,
              new MetadataChange.RegisterNode(node(number, number <= 5 ? "east" : "west")));
    }
    Replication replication =
        new Replication.NetworkTopology(new TreeMap<>(Map.of("east", 3, "west", 3)));
    metadata =
        applied(
            metadata,
            new MetadataChange.CreateKeyspace(
                new KeyspaceMetadata("ks", replication, true), false));
    TableOptions usual = TableOptions.DEFAULT;
    TableOptions options =
        new TableOptions(
            "",
            0.01,
            usual.caching(),
            true,
            usual.compaction(),
            usual.compression(),
            1,
            0,
            0,
            0,
            128,
            2048,
            "",
            "BLOCKING",
            "99p",
            "99p",
            true,
            true,
            false);
    ColumnMetadata key =
        new ColumnMetadata("k", Scalar.INT, ColumnMetadata.Kind.PARTITION_KEY, 0, false, 0);
    TableMetadata table = new TableMetadata(TABLE, "ks", "t", List.of(key), List.of(), 1, options);
    return applied(metadata, new MetadataChange.CreateTable(table, false));
  }
}
