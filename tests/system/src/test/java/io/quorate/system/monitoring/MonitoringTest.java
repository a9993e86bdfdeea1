package io.quorate.system.monitoring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.datastax.oss.driver.api.core.ConsistencyLevel;
import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.DriverException;
import com.datastax.oss.driver.api.core.cql.SimpleStatement;
import com.fasterxml.jackson.jr.ob.JSON;
import io.quorate.system.Subnet;
import io.quorate.system.TestCluster;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

/**
 * If this breaks, an alert cannot fire, a panel of the dashboard is empty, or the metrics do not
 * show which requests are slow.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("ci")
class MonitoringTest {
  private static final Subnet SUBNET = Subnet.reserve();
  private static final Path DOCS = Path.of("../../docs");
  private static final Pattern METRIC = Pattern.compile("\\b(?:quorate|process|jvm)_\\w+");
  private static final Pattern ALERT =
      Pattern.compile("^\\| `(Quorate\\w+)` \\|", Pattern.MULTILINE);

  private final HttpClient http = HttpClient.newHttpClient();
  private TestCluster cluster;
  private CqlSession session;

  @BeforeAll
  void start(@TempDir Path directory) throws Exception {
    cluster = new TestCluster(directory, SUBNET).startNodes(1);
    session = cluster.driver().build();
    session.execute(
        "CREATE KEYSPACE app WITH replication = {'class': 'SimpleStrategy',"
            + " 'replication_factor': 1}");
    session.execute("CREATE TABLE app.t (k int, c int, v int, PRIMARY KEY (k, c))");
    session.execute("CREATE TABLE app.counts (k int PRIMARY KEY, n counter)");
  }

  @AfterAll
  void stop() throws Exception {
    session.close();
    cluster.close();
    http.close();
  }

  private String ask(String method, String path) throws Exception {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://" + SUBNET.address(1) + ":7080" + path))
            .method(method, HttpRequest.BodyPublishers.noBody())
            .build();
    return http.send(request, HttpResponse.BodyHandlers.ofString()).body();
  }

  /** Returns the value of each series, by its name and labels. */
  private Map<String, Double> scrape() throws Exception {
    Map<String, Double> samples = new TreeMap<>();
    for (String line : ask("GET", "/metrics").lines().toList()) {
      if (!line.startsWith("#")) {
        int space = line.lastIndexOf(' ');
        samples.put(line.substring(0, space), Double.valueOf(line.substring(space + 1)));
      }
    }
    return samples;
  }

  private void execute(ConsistencyLevel level, String statement) {
    session.execute(SimpleStatement.newInstance(statement).setConsistencyLevel(level));
  }

  private static String answers(String kind, String level) {
    return "quorate_request_duration_seconds_count{consistency=\""
        + level
        + "\",kind=\""
        + kind
        + "\"}";
  }

  @Test
  void requestsAreCountedByKindLevelAndError() throws Exception {
    long begunNanos = System.nanoTime();
    for (int i = 0; i < 5; i++) {
      execute(ConsistencyLevel.QUORUM, "INSERT INTO app.t (k, c, v) VALUES (1, " + i + ", 1)");
    }
    execute(ConsistencyLevel.ONE, "SELECT * FROM app.t WHERE k = 1");
    execute(ConsistencyLevel.ONE, "SELECT * FROM app.t");
    execute(ConsistencyLevel.ONE, "UPDATE app.counts SET n = n + 1 WHERE k = 1");
    execute(ConsistencyLevel.ONE, "UPDATE app.t SET v = 2 WHERE k = 1 AND c = 1 IF v = 1");
    execute(
        ConsistencyLevel.ALL,
        "BEGIN BATCH DELETE FROM app.t WHERE k = 8; DELETE FROM app.t WHERE k = 9; APPLY BATCH");
    assertThatThrownBy(
            () -> execute(ConsistencyLevel.THREE, "INSERT INTO app.t (k, c, v) VALUES (2, 1, 1)"))
        .isInstanceOf(DriverException.class);

    Map<String, Double> samples = scrape();
    assertThat(samples)
        .containsEntry(answers("write", "QUORUM"), 5.0)
        .containsEntry(answers("read", "ONE"), 1.0)
        .containsEntry(answers("range", "ONE"), 1.0)
        .containsEntry(answers("counter", "ONE"), 1.0)
        .containsEntry(answers("conditional", "SERIAL"), 1.0)
        .containsEntry(answers("batch", "ALL"), 1.0)
        .containsEntry(
            "quorate_request_errors_total{consistency=\"THREE\",error=\"unavailable\",kind=\"write\"}",
            1.0)
        .containsEntry(
            "quorate_request_errors_total{consistency=\"QUORUM\",error=\"timeout\",kind=\"write\"}",
            0.0);
    String seconds = answers("write", "QUORUM").replace("_count", "_sum");
    assertThat(samples.get(seconds))
        .as("seconds for five writes")
        .isBetween(1e-6, (System.nanoTime() - begunNanos) / 1e9);
  }

  @Test
  void tablesHaveTheirRequestsAndSize() throws Exception {
    session.execute("CREATE TABLE app.queue (k int, c int, PRIMARY KEY (k, c))");
    session.execute("INSERT INTO app.queue (k, c) VALUES (1, 1)");
    ask("POST", "/v1/flush?keyspace=app&table=queue");
    session.execute("DELETE FROM app.queue WHERE k = 1 AND c = 1");
    assertThat(session.execute("SELECT * FROM app.queue WHERE k = 1").all()).isEmpty();

    Map<String, Double> samples = scrape();
    String labels = "{keyspace=\"app\",table=\"queue\"}";
    assertThat(samples)
        .containsEntry("quorate_table_writes_total" + labels, 2.0)
        .containsEntry("quorate_table_reads_total" + labels, 1.0)
        .containsEntry("quorate_table_write_duration_seconds_count" + labels, 2.0)
        .containsEntry("quorate_table_read_duration_seconds_count" + labels, 1.0)
        .containsEntry("quorate_table_sstables_read_total" + labels, 1.0)
        .containsEntry("quorate_table_deleted_rows_read_total" + labels, 1.0);
    assertThat(samples.get("quorate_table_size_bytes" + labels)).isPositive();
    assertThat(samples.keySet()).anyMatch(name -> name.startsWith("quorate_table_largest_bytes{"));
  }

  @Test
  void theProcessShowsItsMemoryFilesAndCollections() throws Exception {
    Map<String, Double> samples = scrape();
    assertThat(samples.get("process_cpu_seconds_total")).isPositive();
    assertThat(samples.get("process_open_fds"))
        .isPositive()
        .isLessThan(samples.get("process_max_fds"));
    assertThat(samples.keySet())
        .anyMatch(name -> name.startsWith("jvm_gc_collection_seconds_count{gc="));
    if (Files.exists(Path.of("/proc/self/status"))) {
      assertThat(samples.get("process_resident_memory_bytes")).isGreaterThan(10 << 20);
    }
  }

  private Set<String> missing(String text) throws Exception {
    Set<String> existing =
        scrape().keySet().stream()
            .map(sample -> sample.replaceFirst("\\{.*", ""))
            .collect(Collectors.toSet());
    Set<String> missing = new TreeSet<>();
    for (MatchResult metric : METRIC.matcher(text).results().toList()) {
      missing.add(metric.group());
    }
    missing.removeAll(existing);
    return missing;
  }

  @Test
  void everyMetricOfTheAlertsTheDashboardAndTheGuideExists() throws Exception {
    // A table has durations from its first requests on.
    session.execute("CREATE TABLE app.used (k int PRIMARY KEY)");
    session.execute("INSERT INTO app.used (k) VALUES (1)");
    session.execute("SELECT * FROM app.used WHERE k = 1");
    String alerts = Files.readString(DOCS.resolve("monitoring/alerts.yml"));
    String dashboard = Files.readString(DOCS.resolve("monitoring/grafana-dashboard.json"));
    assertThat(missing(alerts)).as("metrics in alerts.yml").isEmpty();
    assertThat(missing(dashboard)).as("metrics in grafana-dashboard.json").isEmpty();
    assertThat(missing(Files.readString(DOCS.resolve("guide/monitor.md"))))
        .as("metrics in monitor.md")
        .isEmpty();
    assertThat(missing(Files.readString(DOCS.resolve("guide/cassandra-metrics.md"))))
        .as("metrics in cassandra-metrics.md")
        .isEmpty();
    assertThat((List<?>) JSON.std.mapFrom(dashboard).get("panels")).hasSizeGreaterThan(10);
    // Negative control.
    assertThat(missing("rate(quorate_raedy[5m]) > quorate_ready")).containsExactly("quorate_raedy");
  }

  private static List<Map<?, ?>> entries(Map<?, ?> parent, String key) {
    List<Map<?, ?>> entries = new ArrayList<>();
    Objects.requireNonNull((List<?>) parent.get(key))
        .forEach(each -> entries.add((Map<?, ?>) each));
    return entries;
  }

  private static List<Map<?, ?>> alerts() throws IOException {
    Map<?, ?> file =
        (Map<?, ?>)
            new Load(LoadSettings.builder().build())
                .loadFromString(Files.readString(DOCS.resolve("monitoring/alerts.yml")));
    return entries(file, "groups").stream().flatMap(g -> entries(g, "rules").stream()).toList();
  }

  @Test
  void theGuideDescribesEachAlertAndEachAlertSaysWhatToDo() throws IOException {
    List<String> names = new ArrayList<>();
    for (Map<?, ?> rule : alerts()) {
      names.add(String.valueOf(rule.get("alert")));
      assertThat(rule.get("expr")).as("%s", rule).isNotNull();
      assertThat(rule.get("annotations"))
          .as("%s", rule)
          .asInstanceOf(InstanceOfAssertFactories.map(String.class, String.class))
          .containsOnlyKeys("summary", "description")
          .hasEntrySatisfying("description", action -> assertThat(action).endsWith("."));
    }
    List<String> described =
        ALERT
            .matcher(Files.readString(DOCS.resolve("guide/monitor.md")))
            .results()
            .map(alert -> alert.group(1))
            .toList();
    assertThat(described).isNotEmpty().containsExactlyElementsOf(names);
  }
}
