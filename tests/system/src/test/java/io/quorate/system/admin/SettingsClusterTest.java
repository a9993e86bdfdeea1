package io.quorate.system.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.cql.BoundStatement;
import com.datastax.oss.driver.api.core.cql.Row;
import io.quorate.node.TestTimeout;
import io.quorate.system.TestCluster;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** If this breaks, an operator changes a setting during an incident, and some node ignores it. */
@Tag("ci")
class SettingsClusterTest {
  private static final String SCAN = "SELECT * FROM app.t WHERE v = 1 ALLOW FILTERING";

  @TempDir Path directory;

  private final HttpClient http = HttpClient.newHttpClient();

  private HttpResponse<String> post(String address, String command) throws Exception {
    return http.send(
        HttpRequest.newBuilder(URI.create("http://" + address + ":7080/v1/settings/" + command))
            .POST(HttpRequest.BodyPublishers.noBody())
            .build(),
        HttpResponse.BodyHandlers.ofString());
  }

  private static void awaitPause(TestCluster cluster, int node, boolean isPaused) {
    TestTimeout.await()
        .until(() ->
            cluster.node(node).running().engine().maintenance().options().isAutomatic()
                != isPaused);
  }

  @Test
  void allNodesFollowAndALocalChangeNeedsNoMajority() throws Exception {
    TestCluster cluster = new TestCluster(directory).startNodes(3);
    String first = cluster.address(1);
    try {
      cluster.stop(3).awaitSettled();
      assertThat(post(first, "set?name=auto_compaction&value=false").body())
          .contains("\"origin\":\"cluster\"", cluster.address(3));
      assertThat(cluster.node(2).running().core().config().compaction().isAutomatic()).isFalse();
      cluster.start(3);
      awaitPause(cluster, 3, true);
      cluster.start(4);
      awaitPause(cluster, 4, true);

      for (int node = 4; node >= 1; node--) {
        cluster.stop(node);
      }
      cluster.start(1);
      awaitPause(cluster, 1, true);
      HttpResponse<String> refused = post(first, "set?name=stream_throughput&value=1");
      assertThat(refused.statusCode()).isEqualTo(503);
      assertThat(refused.body()).contains("--local");
      assertThat(post(first, "set?name=auto_compaction&value=true&local=true").statusCode())
          .isEqualTo(200);
      awaitPause(cluster, 1, false);
    } finally {
      cluster.close();
    }
  }

  @Test
  void aGuardrailAppliesToPreparedStatementsOfOpenConnections() throws Exception {
    TestCluster cluster = new TestCluster(directory).startNodes(1);
    try (CqlSession session = cluster.driver().build()) {
      session.execute(
          "CREATE KEYSPACE app WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 1}");
      session.execute("CREATE TABLE app.t (k int PRIMARY KEY, v int)");
      BoundStatement scan = session.prepare(SCAN).bind();
      session.execute(scan);
      post(cluster.address(1), "set?name=unindexed_scans&value=fail");
      assertThatThrownBy(() -> session.execute(scan)).hasMessageContaining("unindexed_scans");
      assertThat(
              session
                  .execute("SELECT * FROM system_views.settings WHERE name = 'unindexed_scans'")
                  .all())
          .extracting(Row::getFormattedContents)
          .containsExactly(
              "[name:'unindexed_scans', cluster:'fail', configured:'allow', origin:'cluster', value:'fail']");
      post(cluster.address(1), "reset?name=unindexed_scans");
      session.execute(scan);
    } finally {
      cluster.close();
    }
  }
}
