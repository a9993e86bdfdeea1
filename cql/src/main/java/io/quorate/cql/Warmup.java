package io.quorate.cql;

import io.quorate.cql.expression.PlanSize;
import io.quorate.cql.parser.CqlText;
import io.quorate.cql.request.Schema;
import io.quorate.cql.system.SystemTables;
import io.quorate.metadata.ChangeOutcome;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.rules.MetadataRules;
import io.quorate.metadata.schema.ColumnMetadata;
import io.quorate.metadata.schema.ColumnMetadata.Kind;
import io.quorate.metadata.schema.KeyspaceMetadata;
import io.quorate.metadata.schema.Replication;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.metadata.schema.TableOptions;
import io.quorate.protocol.types.CqlType.Scalar;
import java.util.List;
import java.util.UUID;

/**
 * Parses and plans common statements while the node starts. The first statement loads the grammar
 * and 600 classes. On a busy machine that takes seconds, in which its shard does nothing else. A
 * conditional update would time out, because the node of its proposer plans it again.
 */
public final class Warmup {
  private static final List<String> STATEMENTS =
      List.of(
          "SELECT * FROM system.local WHERE key = 'local'",
          "SELECT k, v FROM ks.t WHERE k = ? AND c > 1 LIMIT 10",
          "INSERT INTO ks.t (k, c, v) VALUES (?, 1, 'a') IF NOT EXISTS USING TTL 60",
          "UPDATE ks.t SET v = ? WHERE k = 1 AND c = ? IF v = 'a'",
          "BEGIN BATCH INSERT INTO ks.t (k, c) VALUES (1, 1); DELETE FROM ks.t WHERE k = 2;"
              + " APPLY BATCH",
          "CREATE KEYSPACE ks WITH replication = {'class': 'SimpleStrategy'}",
          "CREATE TABLE ks.t (k int, c int, v text, PRIMARY KEY (k, c))");

  private Warmup() {}

  /** Does the larger part of the work, for which no other part of the node is needed. */
  public static void parse() {
    STATEMENTS.forEach(statement -> CqlText.parse(statement, new PlanSize().parser()));
  }

  /** Plans the statements with a schema of their own, and discards the plans. */
  static void plan(SystemTables system) {
    List<ColumnMetadata> columns =
        List.of(
            new ColumnMetadata("k", Scalar.INT, Kind.PARTITION_KEY, 0, false, 0),
            new ColumnMetadata("c", Scalar.INT, Kind.CLUSTERING, 0, false, 1),
            new ColumnMetadata("v", Scalar.TEXT, Kind.REGULAR, -1, false, 2));
    KeyspaceMetadata keyspace = new KeyspaceMetadata("ks", new Replication.Simple(1), true);
    TableMetadata table =
        new TableMetadata(new UUID(0, 1), "ks", "t", columns, List.of(), 3, TableOptions.DEFAULT);
    ClusterMetadata metadata = ClusterMetadata.EMPTY;
    for (MetadataChange change :
        List.of(
            new MetadataChange.CreateKeyspace(keyspace, false),
            new MetadataChange.CreateTable(table, false))) {
      metadata = ((ChangeOutcome.Applied) MetadataRules.apply(metadata, change)).metadata();
    }
    Schema schema = new Schema(metadata, system, null);
    STATEMENTS.forEach(statement -> Planner.prepare(statement, schema, new PlanSize()));
  }
}
