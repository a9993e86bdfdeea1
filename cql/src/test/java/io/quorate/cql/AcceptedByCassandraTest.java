package io.quorate.cql;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.environment.Endpoint;
import io.quorate.metadata.ChangeOutcome;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.rules.MetadataRules;
import java.util.List;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** If this breaks, a statement that works in Cassandra gets a warning or an error. */
class AcceptedByCassandraTest {
  private final Cql cql = new Cql();

  AcceptedByCassandraTest() {
    cql.run("CREATE TABLE t (k int, c int, v int, PRIMARY KEY (k, c))");
  }

  private void insertNulls(int key, int rows) {
    for (int c = 0; c < rows; c++) {
      cql.execute("INSERT INTO t (k, c, v) VALUES (?, ?, null)", key, c);
    }
  }

  private List<String> tombstoneWarnings(String select) {
    cql.warnings.clear();
    cql.run(select);
    return cql.warnings.stream().filter(warning -> warning.contains("tombstone")).toList();
  }

  @Test
  void eachPartitionOfAnInCountsItsOwnTombstones() {
    IntStream.range(0, 30).forEach(key -> insertNulls(key, 50));
    String keys = IntStream.range(0, 30).mapToObj(k -> "" + k).collect(Collectors.joining(", "));
    String select = "SELECT * FROM t WHERE k IN (" + keys + ")";
    assertThat(tombstoneWarnings(select)).isEmpty();
    assertThat(tombstoneWarnings("SELECT * FROM t")).singleElement().asString().contains("1500");

    insertNulls(7, 1_001);
    assertThat(tombstoneWarnings(select))
        .singleElement()
        .asString()
        .startsWith("Read 1001 tombstones of table ks.t, all in partition k = 7");
  }

  @Test
  void anAggregationCountsTheTombstonesOfEachPageOfRows() {
    insertNulls(1, 2_500);
    cql.pageSize = 1_000;
    assertThat(tombstoneWarnings("SELECT count(*) FROM t WHERE k = 1")).isEmpty();
    assertThat(tombstoneWarnings("SELECT k, count(*) FROM t GROUP BY k")).isEmpty();
    cql.pageSize = 1_200;
    assertThat(tombstoneWarnings("SELECT count(*) FROM t WHERE k = 1"))
        .singleElement()
        .asString()
        .startsWith("Read 1200 tombstones");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "DELETE FROM t WHERE k = 1 AND c = %d",
        "DELETE FROM t WHERE k = 1 AND c >= %1$d0 AND c < %1$d5",
        "UPDATE t SET v = null WHERE k = 1 AND c = %d",
        "INSERT INTO t (k, c, v) VALUES (1, %d, 1) USING TTL 10",
        "INSERT INTO t (k, c) VALUES (1, %d) USING TTL 10"
      })
  void tombstonesOlderThanTheGraceDoNotCount(String write) {
    cql.run("ALTER TABLE t WITH gc_grace_seconds = 60");
    IntStream.range(0, 1_001).forEach(c -> cql.run(write.formatted(c)));
    cql.wallSeconds += 30;
    assertThat(tombstoneWarnings("SELECT * FROM t WHERE k = 1")).hasSize(1);
    cql.wallSeconds += 31;
    assertThat(tombstoneWarnings("SELECT * FROM t WHERE k = 1")).isEmpty();
  }

  @Test
  void aDataCentreThatHasLeftMayHaveTheFactorZero() {
    String here = "here";
    Endpoint address = new Endpoint("127.0.0.1", 7000);
    NodeInfo node = new NodeInfo(new UUID(1, 1), address, address, here, "r", "5.0", List.of(0L));
    ChangeOutcome registered =
        MetadataRules.apply(ClusterMetadata.EMPTY, new MetadataChange.RegisterNode(node));
    cql.coordinator.metadata = ((ChangeOutcome.Applied) registered).metadata();
    cql.run("CREATE KEYSPACE ks WITH replication = {'class': 'SimpleStrategy'}");
    String alter = "ALTER KEYSPACE ks WITH replication = {'class': 'NetworkTopologyStrategy', ";
    cql.run(alter + "'" + here + "': 1, 'gone': 0}");
    assertThat(cql.rows("DESCRIBE ONLY KEYSPACE ks").getFirst()).doesNotContain("gone");
    assertThat(cql.error(alter + "'" + here + "': 1, 'gone': 1}")).contains("{gone}");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SizeTieredCompactionStrategy', 'min_threshold': 1024, 'max_threshold': 1024",
        "SizeTieredCompactionStrategy', 'max_threshold': 100000",
        "SizeTieredCompactionStrategy', 'min_threshold': 2147483647, 'max_threshold': 2147483647",
        "SizeTieredCompactionStrategy', 'bucket_low': 2, 'bucket_high': 3",
        "SizeTieredCompactionStrategy', 'bucket_low': -1, 'bucket_high': 0.5",
        "SizeTieredCompactionStrategy', 'bucket_high': 5000",
        "LeveledCompactionStrategy', 'fanout_size': 1",
        "LeveledCompactionStrategy', 'sstable_size_in_mb': 2000000",
        "TimeWindowCompactionStrategy', 'expired_sstable_check_frequency_seconds': 0",
        "TimeWindowCompactionStrategy', 'compaction_window_size': 2000000",
        "UnifiedCompactionStrategy', 'base_shard_count': 100000"
      })
  void compactionOptionsHaveTheRangesOfCassandra(String options) {
    cql.run("ALTER TABLE t WITH compaction = {'class': '" + options + "}");
    assertThat(cql.warnings).anyMatch(warning -> warning.contains("counts as"));
  }

  @Test
  void whileOlderNodesMayRunTheRangesAreTheirs() {
    cql.coordinator.metadata = ClusterMetadata.EMPTY;
    cql.run("CREATE KEYSPACE ks WITH replication = {'class': 'SimpleStrategy'}");
    String create =
        "CREATE TABLE t (k int PRIMARY KEY) WITH compaction ="
            + " {'class': 'SizeTieredCompactionStrategy', 'max_threshold': %d}";
    assertThat(cql.error(create.formatted(10_001))).contains("finalized upgrade");
    cql.run(create.formatted(10_000));
  }
}
