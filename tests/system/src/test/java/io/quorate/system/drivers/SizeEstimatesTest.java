package io.quorate.system.drivers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;
import static org.assertj.core.api.Assertions.withinPercentage;

import com.datastax.oss.driver.api.core.ConsistencyLevel;
import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.cql.Row;
import com.datastax.oss.driver.api.core.cql.SimpleStatement;
import com.datastax.oss.driver.api.core.metadata.Node;
import io.quorate.environment.Callback;
import io.quorate.system.TestCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** If this breaks, Spark reads a large table in a few huge pieces, or in countless small ones. */
@Tag("soak")
class SizeEstimatesTest {
  private static final int NODES = 3;
  private static final int PARTITIONS = 3_000;
  private static final int VALUE_BYTES = 500;
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  @TempDir Path directory;

  /** Each node stores two thirds of the ring, so its SSTables have gaps. */
  @Test
  void theRangesOfAllNodesCoverTheRingAndHaveTheirPartitions() throws Exception {
    TestCluster cluster =
        new TestCluster(directory).with("write_request_timeout_ms: 20000\n").startNodes(NODES);
    try (CqlSession session = cluster.driver().build()) {
      fill(session);
      flush(cluster);
      List<Long> tokens =
          session.execute(statement("SELECT token(k) FROM ks.t")).all().stream()
              .map(row -> row.getLong(0))
              .toList();

      List<Row> ranges = atEachNode(session, "size_estimates WHERE keyspace_name = 'ks'");
      for (Row range : ranges) {
        long partitions = tokens.stream().filter(token -> contains(range, token)).count();
        assertThat(range.getLong("partitions_count")).isCloseTo(partitions, within(35L));
        if (range.getLong("partitions_count") > 10) {
          assertThat(range.getLong("mean_partition_size"))
              .isCloseTo(VALUE_BYTES, withinPercentage(20));
        }
      }
      assertThat(tokens)
          .allMatch(token -> ranges.stream().filter(range -> contains(range, token)).count() == 1);
      // With one data centre, both kinds of ranges are the same.
      for (String type : List.of("primary", "local_primary")) {
        String where = "keyspace_name = 'ks' AND table_name = 't' AND range_type = '" + type + "'";
        assertThat(texts(atEachNode(session, "table_estimates WHERE " + where)))
            .isEqualTo(texts(ranges));
      }
    } finally {
      cluster.close();
    }
  }

  private static SimpleStatement statement(String cql) {
    return SimpleStatement.newInstance(cql)
        .setConsistencyLevel(ConsistencyLevel.ALL)
        .setTimeout(TIMEOUT);
  }

  private static void fill(CqlSession session) {
    session.execute(
        statement(
            "CREATE KEYSPACE ks WITH replication = {'class': 'SimpleStrategy',"
                + " 'replication_factor': 2}"));
    session.execute(statement("CREATE TABLE ks.t (k int PRIMARY KEY, v text)"));
    List<CompletableFuture<?>> writes = new ArrayList<>();
    for (int k = 0; k < PARTITIONS; k++) {
      String insert =
          "INSERT INTO ks.t (k, v) VALUES (" + k + ", '" + "v".repeat(VALUE_BYTES) + "')";
      writes.add(session.executeAsync(statement(insert)).toCompletableFuture());
      if (writes.size() == 100) {
        writes.forEach(CompletableFuture::join);
        writes.clear();
      }
    }
  }

  private static void flush(TestCluster cluster) throws Exception {
    for (int number = 1; number <= NODES; number++) {
      CompletableFuture<Object> done = new CompletableFuture<>();
      cluster
          .node(number)
          .running()
          .engine()
          .flushAll(Callback.of(done::complete, done::completeExceptionally));
      done.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }
  }

  private static List<Row> atEachNode(CqlSession session, String from) {
    String select =
        "SELECT range_start, range_end, partitions_count, mean_partition_size FROM system." + from;
    List<Row> rows = new ArrayList<>();
    for (Node node : session.getMetadata().getNodes().values()) {
      rows.addAll(session.execute(statement(select).setNode(node)).all());
    }
    return rows;
  }

  private static List<String> texts(List<Row> rows) {
    return rows.stream().map(Row::getFormattedContents).toList();
  }

  private static boolean contains(Row range, long token) {
    long start = Long.parseLong(Objects.requireNonNull(range.getString("range_start")));
    long end = Long.parseLong(Objects.requireNonNull(range.getString("range_end")));
    return token > start && (token <= end || end == Long.MIN_VALUE);
  }
}
