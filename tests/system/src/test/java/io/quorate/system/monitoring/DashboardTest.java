package io.quorate.system.monitoring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;

import com.datastax.oss.driver.api.core.CqlSession;
import com.fasterxml.jackson.jr.ob.JSON;
import io.quorate.node.TestTimeout;
import io.quorate.system.Subnet;
import io.quorate.system.TestCluster;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * If this breaks, a panel of the dashboard stays empty. A real Prometheus collects the metrics of a
 * node: the test needs its program {@code prometheus} on the path.
 */
@Tag("soak")
class DashboardTest {
  private static final Subnet SUBNET = Subnet.reserve();
  private static final String PROMETHEUS = SUBNET.address(200) + ":9090";

  @TempDir Path directory;
  private final HttpClient http = HttpClient.newHttpClient();

  private record Query(String panel, String expression) {}

  /** Returns the queries of all panels, for all nodes and a short time. */
  private static List<Query> queries() throws IOException {
    Map<String, Object> dashboard =
        JSON.std.mapFrom(Files.readString(Path.of("../../docs/monitoring/grafana-dashboard.json")));
    List<Query> queries = new ArrayList<>();
    for (Object each : (List<?>) Objects.requireNonNull(dashboard.get("panels"))) {
      Map<?, ?> panel = (Map<?, ?>) each;
      Object targets = panel.get("targets");
      for (Object target : targets == null ? List.of() : (List<?>) targets) {
        String expression = String.valueOf(((Map<?, ?>) target).get("expr"));
        queries.add(
            new Query(
                String.valueOf(panel.get("title")),
                expression.replace("$__rate_interval", "20s").replace("$instance", ".*")));
      }
    }
    return queries;
  }

  private Process startPrometheus(String target) throws IOException {
    Path config = directory.resolve("prometheus.yml");
    Files.writeString(
        config,
        "global: {scrape_interval: 1s}\nscrape_configs:\n  - job_name: quorate\n"
            + "    static_configs: [{targets: ['"
            + target
            + "']}]\n");
    return new ProcessBuilder(
            "prometheus",
            "--config.file=" + config,
            "--storage.tsdb.path=" + directory.resolve("series"),
            "--web.listen-address=" + PROMETHEUS)
        .redirectErrorStream(true)
        .redirectOutput(directory.resolve("prometheus.log").toFile())
        .start();
  }

  /** Returns the panels whose query has no result, or only results that are no numbers. */
  private List<String> emptyPanels(List<Query> queries) throws Exception {
    List<String> empty = new ArrayList<>();
    for (Query query : queries) {
      URI uri =
          URI.create(
              "http://"
                  + PROMETHEUS
                  + "/api/v1/query?query="
                  + URLEncoder.encode(query.expression(), StandardCharsets.UTF_8));
      String answer =
          http.send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString())
              .body();
      Map<String, Object> parsed = JSON.std.mapFrom(answer);
      assertThat(parsed.get("status")).as("%s: %s", query, answer).isEqualTo("success");
      Map<?, ?> data = (Map<?, ?>) Objects.requireNonNull(parsed.get("data"));
      boolean hasNumbers =
          ((List<?>) Objects.requireNonNull(data.get("result")))
              .stream()
                  .map(sample -> (List<?>) ((Map<?, ?>) sample).get("value"))
                  .anyMatch(value -> !String.valueOf(value.getLast()).equals("NaN"));
      if (!hasNumbers) {
        empty.add(query.panel());
      }
    }
    return empty;
  }

  @Test
  void everyPanelHasData() throws Exception {
    TestCluster cluster = new TestCluster(directory, SUBNET).startNodes(1);
    Process prometheus = null;
    try (CqlSession session = cluster.driver().build()) {
      try {
        prometheus = startPrometheus(cluster.address(1) + ":7080");
      } catch (IOException e) {
        abort("needs prometheus");
      }
      session.execute(
          "CREATE KEYSPACE app WITH replication = {'class': 'SimpleStrategy',"
              + " 'replication_factor': 1}");
      session.execute("CREATE TABLE app.t (k int PRIMARY KEY, v int)");
      List<Query> queries = queries();
      assertThat(queries).hasSizeGreaterThan(15);
      TestTimeout.await()
          .pollInterval(Duration.ofMillis(500))
          .ignoreExceptionsInstanceOf(IOException.class) // it has not started yet
          .untilAsserted(() -> {
            for (int k = 0; k < 10; k++) {
              session.execute("INSERT INTO app.t (k, v) VALUES (" + k + ", 1)");
              session.execute("SELECT * FROM app.t WHERE k = " + k);
            }
            session.execute("SELECT * FROM app.t");
            assertThat(emptyPanels(queries)).isEmpty();
          });
      // Negative control.
      assertThat(emptyPanels(List.of(new Query("none", "rate(quorate_raedy[20s])"))))
          .containsExactly("none");
    } finally {
      if (prometheus != null) {
        prometheus.destroy();
        prometheus.waitFor();
      }
      cluster.close();
      http.close();
    }
  }
}
