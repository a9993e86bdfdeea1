package io.quorate.simulation.cluster;

import io.quorate.metadata.schema.ColumnMetadata;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.metadata.schema.TableOptions;
import io.quorate.protocol.types.CqlType.Scalar;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/** The tables of the simulated clients. Each has the partition key {@code k int}. */
public final class KeyedTables {
  private KeyedTables() {}

  /** Returns a table with no other column. */
  public static TableMetadata of(UUID id, String keyspace, String name) {
    ColumnMetadata key =
        new ColumnMetadata("k", Scalar.INT, ColumnMetadata.Kind.PARTITION_KEY, 0, false, 0);
    return new TableMetadata(id, keyspace, name, List.of(key), List.of(), 1, TableOptions.DEFAULT);
  }

  /** Returns a table with the column {@code v}, whose id is 1. */
  public static TableMetadata of(UUID id, String keyspace, String name, Scalar type) {
    return of(id, keyspace, name).withColumn("v", type, ColumnMetadata.Kind.REGULAR);
  }

  /** Returns the default options, with another compaction and {@code gc_grace_seconds}. */
  public static TableOptions options(Map<String, String> compaction, int graceSeconds) {
    return options(compaction, graceSeconds, 0);
  }

  /** Returns the same with a {@code default_time_to_live}. */
  static TableOptions options(Map<String, String> compaction, int graceSeconds, int ttlSeconds) {
    TableOptions usual = TableOptions.DEFAULT;
    return new TableOptions(
        usual.comment(),
        usual.bloomFilterFpChance(),
        usual.caching(),
        usual.cdc(),
        compaction,
        usual.compression(),
        usual.crcCheckChance(),
        ttlSeconds,
        graceSeconds,
        usual.memtableFlushPeriodMillis(),
        usual.minIndexInterval(),
        usual.maxIndexInterval(),
        usual.memtable(),
        usual.readRepair(),
        usual.speculativeRetry(),
        usual.additionalWritePolicy(),
        usual.allowAutoSnapshot(),
        usual.incrementalBackups());
  }
}
