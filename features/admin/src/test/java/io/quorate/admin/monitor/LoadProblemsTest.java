package io.quorate.admin.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.environment.Histogram;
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
import io.quorate.node.clients.RequestStats;
import io.quorate.node.state.Problem;
import io.quorate.protocol.types.CqlType.Scalar;
import io.quorate.sstable.UsedPartitions;
import io.quorate.sstable.UsedPartitions.Partition;
import io.quorate.sstable.table.TableUse;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** If this breaks, an operator looks for a hot partition that does not exist. */
class LoadProblemsTest {
  private static final TableMetadata TABLE =
      new TableMetadata(
          new UUID(1, 2),
          "shop",
          "orders",
          List.of(new ColumnMetadata("k", Scalar.INT, Kind.PARTITION_KEY, 0, false, 0)),
          List.of(),
          1,
          TableOptions.DEFAULT);

  private static ClusterMetadata applied(ClusterMetadata metadata, MetadataChange change) {
    return ((ChangeOutcome.Applied) MetadataRules.apply(metadata, change)).metadata();
  }

  private static ClusterMetadata metadata() {
    KeyspaceMetadata keyspace = new KeyspaceMetadata("shop", new Replication.Simple(1), true);
    return applied(
        applied(ClusterMetadata.EMPTY, new MetadataChange.CreateKeyspace(keyspace, false)),
        new MetadataChange.CreateTable(TABLE, false));
  }

  private static LoadTotals totals(long seconds, long reads, long scans) {
    return new LoadTotals(
        TimeUnit.SECONDS.toNanos(seconds),
        Histogram.EMPTY,
        Histogram.EMPTY,
        0,
        new long[RequestStats.ERRORS.size()],
        Map.of(TABLE.id(), new TableUse(TABLE.id(), 0, 0, reads, scans, 0, 0, 0)),
        0,
        0,
        0,
        0);
  }

  /** Returns the problems of ten seconds, in which one partition got all reads in the sample. */
  private static List<String> problems(long reads, long scans, long samples) {
    Load load = new Load(totals(0, 0, 0), totals(10, reads, scans));
    Partition partition = new Partition(TABLE.id(), new byte[] {0, 0, 0, 7}, samples, 0);
    UsedPartitions used = new UsedPartitions(samples, 0, List.of(partition));
    return new LoadProblems(load, used, List.of(), metadata())
        .find().stream().map(Problem::name).toList();
  }

  @Test
  void onlyAPartitionWithManyRequestsIsHot() {
    assertThat(problems(10_000, 0, 80)).containsExactly("QuorateHotPartition");
    assertThat(problems(3_000, 100_000, 24)).as("a scan beside a few reads").isEmpty();
    assertThat(problems(10_000, 0, 2)).as("a small sample").isEmpty();
  }
}
