package io.quorate.system.admin;

import static org.assertj.core.api.Assertions.assertThat;

import com.datastax.oss.driver.api.core.CqlSession;
import com.fasterxml.jackson.jr.ob.JSON;
import io.quorate.gossip.Membership;
import io.quorate.node.TestTimeout;
import io.quorate.system.Subnet;
import io.quorate.system.TestCluster;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * If this breaks, an administrator cannot watch or cancel long-running work, such as {@code
 * nodetool compact}.
 */
@Tag("soak")
class MaintenanceApiTest {
  private static final Subnet SUBNET = Subnet.reserve();

  @TempDir Path directory;

  private final HttpClient http = HttpClient.newHttpClient();

  private HttpResponse<String> ask(String method, String path) throws Exception {
    return http.send(
        HttpRequest.newBuilder(URI.create("http://" + SUBNET.address(1) + ":7080" + path))
            .method(method, HttpRequest.BodyPublishers.noBody())
            .build(),
        HttpResponse.BodyHandlers.ofString());
  }

  private Map<String, Object> post(String path) throws Exception {
    HttpResponse<String> answer = ask("POST", path);
    assertThat(answer.statusCode()).as(path + ": " + answer.body()).isEqualTo(200);
    return JSON.std.mapFrom(answer.body());
  }

  private List<Map<?, ?>> tasks() throws Exception {
    List<Map<?, ?>> tasks = new ArrayList<>();
    JSON.std.listFrom(ask("GET", "/v1/tasks").body()).forEach(task -> tasks.add((Map<?, ?>) task));
    return tasks;
  }

  private Map<?, ?> schemaVersions() throws Exception {
    return (Map<?, ?>)
        Objects.requireNonNull(
            JSON.std.mapFrom(ask("GET", "/v1/describecluster").body()).get("schema_versions"));
  }

  /** If this breaks, an administrator does not see that a node has another schema. */
  @Test
  void schemaVersionsAreListedByNode() throws Exception {
    TestCluster cluster = new TestCluster(directory, SUBNET).startNodes(2);
    try {
      String first = SUBNET.address(1) + ":7000";
      String second = SUBNET.address(2) + ":7000";
      String version =
          cluster.node(1).running().coordinator().metadata().schemaVersion().toString();
      TestTimeout.await()
          .until(() -> schemaVersions().get(version) instanceof List<?> all && all.size() == 2);
      UUID other = new UUID(1, 2);
      TestTimeout.await()
          .until(() -> {
            Membership membership = cluster.node(2).running().core().membership();
            membership.updateSelf(self -> self.withSchemaVersion(other));
            return schemaVersions()
                .equals(Map.of(version, List.of(first), other.toString(), List.of(second)));
          });
    } finally {
      cluster.close();
    }
  }

  @Test
  void tableMaintenanceIsAVisibleTask() throws Exception {
    TestCluster cluster = new TestCluster(directory, SUBNET).startNodes(1);
    try (CqlSession session = cluster.driver().build()) {
      session.execute(
          "CREATE KEYSPACE app WITH replication = {'class': 'SimpleStrategy',"
              + " 'replication_factor': 1}");
      session.execute("CREATE TABLE app.t (k int PRIMARY KEY, v text)");
      for (int i = 0; i < 100; i++) {
        session.execute("INSERT INTO app.t (k, v) VALUES (?, ?)", i, "value " + i);
        if (i % 25 == 24) {
          post("/v1/flush?keyspace=app&table=t");
        }
      }
      for (String work : List.of("compact", "verify", "scrub", "cleanup", "upgradesstables")) {
        assertThat(post("/v1/" + work + "?keyspace=app&table=t")).containsEntry("tables", 1);
      }
      List<String> kinds = new ArrayList<>();
      tasks().stream()
          .filter(task -> "app.t".equals(task.get("what")))
          .forEach(task -> kinds.add(String.valueOf(task.get("kind"))));
      assertThat(kinds).contains("major_compaction", "verify", "scrub", "cleanup", "upgrade");
      assertThat(tasks()).allMatch(task -> "DONE".equals(task.get("state")));
      assertThat(session.execute("SELECT * FROM app.t").all()).hasSize(100);

      Map<String, Object> begun = post("/v1/compact?keyspace=app&wait=false");
      Object id = JSON.std.listFrom(JSON.std.asString(begun.get("tasks"))).getFirst();
      assertThat(JSON.std.mapFrom(ask("GET", "/v1/tasks/" + id).body())).containsEntry("id", id);
      post("/v1/tasks/cancel?id=" + id);
      assertThat(ask("GET", "/v1/tasks/12345").statusCode()).isEqualTo(400);
      assertThat(ask("GET", "/v1/tasks/x").statusCode()).isEqualTo(400);
      assertThat(ask("POST", "/v1/compact?keyspace=nope").statusCode()).isEqualTo(400);

      post("/v1/settings/set?name=compaction_throughput&value=5");
      assertThat(JSON.std.mapFrom(ask("GET", "/v1/compactionstats").body()))
          .containsEntry("failed", 0)
          .containsEntry("throughput_bytes_per_second", 5 << 20);
      assertThat(ask("GET", "/v1/info").body()).containsPattern("\"index_bytes\":[1-9]");
      assertThat(ask("GET", "/metrics").body())
          .contains("quorate_compactions_pending")
          .containsPattern("\nquorate_index_bytes [1-9]")
          .contains("quorate_compactions_written_bytes_total")
          .contains("quorate_tasks_running")
          .contains("quorate_messages_dropped_total");
    } finally {
      cluster.close();
    }
  }
}
