package io.quorate.admin.api;

import static io.quorate.admin.api.AdminRoute.get;
import static io.quorate.admin.api.AdminRoute.post;

import io.quorate.admin.api.Json.Inline;
import io.quorate.environment.Endpoint;
import io.quorate.environment.Histogram;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** The answers about tables and their requests. */
public interface TableAnswers {
  AdminRoute<TableInfo[]> TABLES = get("/v1/tables", TableInfo[].class, "keyspace", "table");
  AdminRoute<TableSchema> SCHEMA = get("/v1/schema", TableSchema.class, "keyspace", "table");
  AdminRoute<TableDefinition> DEFINITION =
      get("/v1/tables/definition", TableDefinition.class, "id", "keyspace", "table");
  AdminRoute<Endpoints> ENDPOINTS =
      get("/v1/endpoints", Endpoints.class, "keyspace", "table", "key", "hex_key");
  AdminRoute<PartitionFiles> SSTABLES =
      get("/v1/sstables", PartitionFiles.class, "keyspace", "table", "key", "hex_key");
  AdminRoute<Flushed> FLUSH = post("/v1/flush", Flushed.class, "keyspace", "table");
  AdminRoute<TopPartitions> TOP_PARTITIONS =
      get("/v1/toppartitions", TopPartitions.class, "keyspace", "table", "count");
  AdminRoute<Largest[]> LARGEST = get("/v1/largest", Largest[].class, "keyspace", "table", "count");
  AdminRoute<RequestDistributions> PROXY_HISTOGRAMS =
      get("/v1/proxyhistograms", RequestDistributions.class);
  AdminRoute<TableDistributions[]> TABLE_HISTOGRAMS =
      get("/v1/tablehistograms", TableDistributions[].class, "keyspace", "table");

  /**
   * @param size null while the table is being created
   * @param activity likewise
   */
  record TableInfo(
      String keyspace,
      String table,
      UUID id,
      @Inline @Nullable TableSize size,
      @Inline @Nullable TableActivity activity) {}

  /**
   * The requests for a table on this replica since the start of the node, and its partitions. The
   * latencies are sampled, and include neither the network nor the sync of the commit log.
   *
   * @param reads of one partition
   * @param deletedRowsPerRead counts also the pages of scans
   */
  record TableActivity(
      long reads,
      double readMeanMicros,
      double readP99Micros,
      long writes,
      double writeMeanMicros,
      double writeP99Micros,
      double deletedRowsPerRead,
      long partitionMinBytes,
      long partitionMeanBytes,
      long partitionMaxBytes) {}

  /**
   * @param uncompressedBytes the keys and values in the SSTables
   */
  record TableSize(
      long memtableBytes,
      int sstables,
      int quarantined,
      long diskBytes,
      long filterFalsePositives,
      int pendingCompactions,
      long estimatedPartitions,
      long tombstones,
      long uncompressedBytes) {}

  /** The replicas of a partition. The key is in hexadecimal. */
  record Endpoints(String token, String key, List<Endpoint> replicas) {}

  /** Absolute paths on the node's machine. */
  record PartitionFiles(List<String> sstables) {}

  /**
   * @param schema the table's keyspace without its other tables, from {@code MetadataCodec}, in
   *     Base64
   */
  record TableDefinition(String schema) {}

  /**
   * The statements that create a table, its indexes and views, or all keyspaces.
   *
   * @param briefCql for one table: the statements without the options that have their default value
   */
  record TableSchema(String cql, @Nullable String briefCql) {}

  record Flushed(int tables) {}

  record TopPartitions(long sampledReads, long sampledWrites, List<TopPartition> partitions) {}

  record TopPartition(
      String keyspace, String table, String key, double shareOfReads, double shareOfWrites) {}

  /**
   * @param kind {@code partition}, {@code row} or {@code collection}
   * @param key as in a WHERE clause; long values are cut
   * @param column the name of a collection
   * @param items rows of a partition, cells of a row, or elements of a collection
   */
  record Largest(
      String keyspace,
      String table,
      String kind,
      String key,
      @Nullable String column,
      long bytes,
      long items,
      long tombstones) {}

  record RequestDistributions(
      Distribution readMicros,
      Distribution writeMicros,
      Distribution rangeMicros,
      Distribution casReadMicros,
      Distribution casWriteMicros) {}

  record TableDistributions(
      String keyspace,
      String table,
      Distribution readMicros,
      Distribution writeMicros,
      Distribution sstablesPerRead,
      Distribution partitionBytes,
      Distribution partitionCells) {}

  record Distribution(
      long count, double p50, double p75, double p95, double p98, double p99, long min, long max) {
    public static Distribution of(Histogram values) {
      return new Distribution(
          values.count(),
          values.percentile(0.5),
          values.percentile(0.75),
          values.percentile(0.95),
          values.percentile(0.98),
          values.percentile(0.99),
          values.least(),
          values.greatest());
    }
  }
}
