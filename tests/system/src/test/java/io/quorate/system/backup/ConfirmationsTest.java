package io.quorate.system.backup;

import static org.assertj.core.api.Assertions.assertThat;

import com.datastax.oss.driver.api.core.CqlSession;
import io.quorate.node.TestTimeout;
import io.quorate.system.TestCluster;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** If this breaks, a nodetool command deletes backups or auto snapshots as a side effect. */
@Tag("ci")
class ConfirmationsTest {
  @Test
  void aShorterRetentionMustBeNamedAndConfirmed(@TempDir Path directory) throws Exception {
    try (TestCluster cluster = new TestCluster(directory).startNodes(1);
        CqlSession session = cluster.node(1).connect()) {
      session.execute(
          "CREATE KEYSPACE k WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 1}");
      session.execute("CREATE TABLE k.t (k int PRIMARY KEY)");
      session.execute("INSERT INTO k.t (k) VALUES (1)");
      session.execute("TRUNCATE k.t");

      tool(cluster, 0, "settings set auto_snapshot_ttl 1h");
      assertThat(tool(cluster, 1, "settings set auto_snapshot_ttl 0s"))
          .contains("would delete the auto snapshot", "--yes");
      tool(cluster, 0, "settings set auto_snapshot_ttl 0s --local --all-nodes --yes");
      assertThat(tool(cluster, 0, "settings reset auto_snapshot_ttl --local")).contains("1h");

      assertThat(tool(cluster, 1, "backup schedule --keep 2")).contains("--every and --keep");
      tool(cluster, 0, "backup schedule --every 300d --keep 2 --keep-months 12");
      TestTimeout.await().until(() -> tool(cluster, 0, "backup status").contains("1 backup"));
      assertThat(tool(cluster, 0, "backup schedule --every 200d --keep 1")).contains("12 monthly");
      assertThat(tool(cluster, 1, "backup schedule --keep-months 0")).contains("1 backup", "--yes");
      assertThat(tool(cluster, 0, "backup schedule --keep-months 0 --yes"))
          .doesNotContain("monthly");
    }
  }

  private static String tool(TestCluster cluster, int exitCode, String command) {
    return cluster.tool(exitCode, command.split(" "));
  }
}
