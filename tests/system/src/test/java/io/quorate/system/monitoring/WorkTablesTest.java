package io.quorate.system.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.Session;
import io.quorate.client.Statement;
import io.quorate.node.TestTimeout;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.system.TestCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * If this breaks, a program that watches Cassandra's system tables waits for ever, or too little.
 */
@Tag("soak")
class WorkTablesTest {
  @TempDir Path directory;

  private static List<String> column(Session session, String query) {
    return session.execute(query).stream().map(row -> String.valueOf(row.value(0))).toList();
  }

  @Test
  void buildsSnapshotsCompactionsAndHintsAreListed() throws IOException {
    try (TestCluster cluster = new TestCluster(directory).startNodes(3);
        Session session = cluster.connect(1)) {
      session.execute(
          "CREATE KEYSPACE app WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 3}");
      session.execute("CREATE TABLE app.t (k int PRIMARY KEY, v int)");
      Statement write =
          Statement.of("INSERT INTO app.t (k, v) VALUES (1, 1)")
              .withConsistency(ConsistencyLevel.QUORUM);
      for (int i = 0; i < 2; i++) {
        session.execute(write.withConsistency(ConsistencyLevel.ALL));
        cluster.tool(0, "flush");
      }
      cluster.tool(0, "compact");
      cluster.tool(0, "snapshot", "-t", "monday");
      assertThat(column(session, "SELECT columnfamily_name FROM system.compaction_history"))
          .contains("t");
      assertThat(
              column(
                  session, "SELECT table_name FROM system_views.snapshots WHERE name = 'monday'"))
          .containsExactly("t");

      cluster.stop(3);
      session.execute(
          "CREATE MATERIALIZED VIEW app.by_v AS SELECT * FROM app.t WHERE v IS NOT NULL AND k IS NOT NULL PRIMARY KEY (v, k)");
      session.execute(write);
      String status =
          "SELECT status FROM system_distributed.view_build_status WHERE keyspace_name = 'app' AND view_name = 'by_v'";
      String hints = "SELECT status FROM system_views.pending_hints";
      TestTimeout.await()
          .untilAsserted(() -> {
            assertThat(column(session, status))
                .containsExactlyInAnyOrder("SUCCESS", "SUCCESS", "STARTED");
            assertThat(column(session, hints)).containsExactly("DOWN");
          });
      assertThat(column(session, "SELECT * FROM system.view_builds_in_progress")).isEmpty();

      cluster.start(3);
      TestTimeout.await()
          .untilAsserted(() -> {
            assertThat(column(session, status)).containsExactly("SUCCESS", "SUCCESS", "SUCCESS");
            assertThat(column(session, hints)).isEmpty();
          });
    }
  }
}
