package io.quorate.admin.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.jr.ob.JSON;
import com.sun.net.httpserver.HttpServer;
import io.quorate.admin.Browser;
import io.quorate.admin.api.ClusterAnswers.Combined;
import io.quorate.admin.api.ClusterAnswers.MissingNode;
import io.quorate.admin.api.ConsistencyAnswers.ConsistencyReport;
import io.quorate.admin.api.ConsistencyAnswers.Guarantee;
import io.quorate.admin.api.ConsistencyAnswers.LevelChange;
import io.quorate.admin.api.ConsistencyAnswers.LevelUse;
import io.quorate.admin.api.ConsistencyAnswers.ReplicaRole;
import io.quorate.admin.api.ConsistencyAnswers.StaleShare;
import io.quorate.admin.api.ConsistencyAnswers.TableConsistency;
import io.quorate.admin.api.ConsistencyAnswers.WeakestPair;
import io.quorate.admin.api.OverviewAnswers.ClientShare;
import io.quorate.admin.history.Metric;
import io.quorate.admin.http.AdminServer.Reply;
import io.quorate.environment.Endpoint;
import io.quorate.node.TestTimeout;
import io.quorate.node.clients.ClientIdentity;
import io.quorate.protocol.ConsistencyLevel;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.ThrowingConsumer;
import org.junit.jupiter.api.io.TempDir;

/**
 * If this breaks, a name that a user has chosen runs as a script in the browser of an operator, or
 * the console shows a rare state wrongly. The answers are made up; {@code ConsoleTest} has real
 * nodes.
 */
class ConsolePageTest {
  /** A problem, a table and a node whose names are HTML. */
  private static final String OVERVIEW =
      """
      {"cluster": "shop", "answered_by": "10.0.0.1:7000", "hints": [],
       "works": {"datacenter": "dc", "more_keyspaces": 0, "schema_changes": true, "keyspaces": [
         {"keyspace": "<b>shop</b>", "replication_factor": 2, "levels": [
           {"level": "ONE", "reads": 1, "writes": 0.5},
           {"level": "LOCAL_QUORUM", "reads": 1, "writes": 1},
           {"level": "QUORUM", "reads": 0.99999, "writes": 0.99999},
           {"level": "ALL", "reads": 0.00001, "writes": 0.00001},
           {"level": "SERIAL", "reads": 0, "writes": 0}]}]},
       "problems": [{"problem": "QuorateHotPartition", "severity": "warning",
         "what": "partition <img src=x onerror=alert(1)> of shop.orders is hot",
         "next": "Spread its rows.", "seen_by": ["10.0.0.1"]}],
       "nodes": [{"host_id": "a", "address": "10.0.0.1:7000", "datacenter": "dc", "rack": "r",
         "role": "data", "state": "UP", "requests_per_second": 1234.5, "errors_per_second": 0,
         "reads": {"per_second": 1, "p50_micros": 300, "p99_micros": 4000},
         "writes": {"per_second": 0, "p50_micros": 0, "p99_micros": 0}, "load_bytes": 1048576,
         "disk_usable_bytes": 3, "disk_total_bytes": 4, "disk_full_in_seconds": 259200,
         "metadata_lag": 0},
         {"host_id": "b", "address": "10.0.0.2:7000", "datacenter": "far", "rack": "r",
         "role": "data", "state": "DOWN"}],
       "tables": [{"keyspace": "shop", "table": "<b>orders</b>", "disk_bytes": 5, "memtable_bytes": 0,
         "reads_per_second": 2, "writes_per_second": 3}], "more_tables": 0,
       "tasks": [%1$s, %1$s],
       "metadata": {"leader": null, "term": 2, "epoch": 7, "commit_index": 60,
         "logs": [{"voter": "10.0.0.1:7000", "last_index": 60},
           {"voter": "10.0.0.2:7000", "last_index": 5}]}}
      """
          .formatted(
              """
              {"address": "10.0.0.1:7000", "kind": "compaction", "what": "shop.carts",
               "state": "WAITING", "done_bytes": 0, "total_bytes": 0}
              """);

  private static final String SESSION =
      """
      {"cluster": "shop", "answered_by": "10.0.0.1:7000", "role": "", "has_cookie": false,
       "may_look": true, "may_command": true}
      """;

  private static final String RING =
      """
      [{"token": "-9000000000000000000", "address": "10.0.0.1:7000"},
       {"token": "0", "address": "10.0.0.2:7000"}]
      """;

  /** A cluster that has taken three samples in ten minutes. The slowest read took two seconds. */
  private static String history() throws IOException {
    Function<Integer, List<Integer>> series =
        value -> IntStream.range(0, 60).mapToObj(step -> step < 57 ? 0 : value).toList();
    Map<String, List<Integer>> metrics = new HashMap<>();
    for (Metric metric : Metric.values()) {
      metrics.put(
          metric.name().toLowerCase(Locale.ROOT),
          series.apply(metric == Metric.READ_P99_MICROS ? 2_000_000 : 1));
    }
    return """
    {"nodes": 1, "answered": 1, "missing": [], "result":
      {"first_millis": 1800000000000, "step_millis": 10000, "nodes": %s, "metrics": %s}}
    """
        .formatted(series.apply(1), JSON.std.asString(metrics));
  }

  /**
   * Two tables in two data centres, without the answer of one node. The report is made of the real
   * records, so that the page cannot use a field that they lack.
   */
  private static Combined consistency(String query) {
    StaleShare none = new StaleShare(0, 0, 0, 0, 1, 0, 0);
    TableConsistency carts =
        new TableConsistency(
            "shop",
            "<b>carts</b>",
            new TreeMap<>(Map.of("dc", 3, "far", 1)),
            true,
            List.of(use(ConsistencyLevel.LOCAL_QUORUM, "UPDATE carts")),
            List.of(use(ConsistencyLevel.LOCAL_ONE, "SELECT \"<img>\" FROM carts")),
            Guarantee.NOT_ALWAYS,
            "not always: 2 + 1 = 3",
            new WeakestPair(
                0,
                0,
                List.of(
                    new ReplicaRole("dc", true, false),
                    new ReplicaRole("dc", true, false),
                    new ReplicaRole("dc", false, true),
                    new ReplicaRole("far", false, false))),
            new LevelChange(null, ConsistencyLevel.LOCAL_QUORUM, 1, "Read at LOCAL_QUORUM."),
            new StaleShare(2140, 41, 0.019, 0.014, 0.026, 12_000, 31_000),
            new StaleShare(80, 0, 0, 0, 0.046, 0, 0));
    TableConsistency log =
        new TableConsistency(
            "shop",
            "log",
            Map.of("dc", 3),
            false,
            List.of(use(ConsistencyLevel.ANY, "INSERT INTO log")),
            List.of(),
            Guarantee.NO_READS,
            "no reads",
            null,
            null,
            none,
            none);
    List<TableConsistency> tables =
        Stream.of(carts, log)
            .filter(each -> query == null || query.endsWith(each.table()))
            .toList();
    MissingNode missing = new MissingNode(new Endpoint("10.0.0.2", 7000), "down");
    return new Combined(2, 1, List.of(missing), new ConsistencyReport(0.005, 7, tables));
  }

  private static LevelUse use(ConsistencyLevel level, String statement) {
    ClientShare client = new ClientShare(new ClientIdentity("<b>web</b>", "", "10.1.0.4"), 1);
    return new LevelUse(
        level, null, false, "dc", 5000, 0, 0, 4000, List.of(client), List.of(statement));
  }

  private static Reply file(String name) {
    return new ConsolePage().file("/console/" + name);
  }

  @Test
  void eachFileIsServedAndNeedsNoOtherSite() throws IOException {
    try (Stream<Path> files =
        Files.list(Path.of("src/main/resources/io/quorate/admin/http/console"))) {
      assertThat(files.map(path -> file(path.getFileName().toString())))
          .isNotEmpty()
          .allSatisfy(file -> {
            assertThat(file.headers().get("Content-Security-Policy"))
                .startsWith("default-src 'none'; connect-src 'self'; script-src 'self'; ")
                .doesNotContain("unsafe");
            assertThat(file.body().replace("http://www.w3.org/2000/svg", ""))
                .doesNotContain("http://", "https://", "innerHTML", "insertAdjacentHTML");
          });
    }
  }

  @Test
  void aLibraryIsServedWithoutItsVersionInThePath() {
    Reply library = new ConsolePage().file("/webjars/uplot/uPlot.esm.js");
    assertThat(library.contentType()).startsWith("text/javascript");
    assertThat(library.body()).contains("export { uPlot as default }");
    assertThat(new ConsolePage().file("/webjars/uplot/../dist/uPlot.esm.js").status())
        .isEqualTo(404);
  }

  @Test
  void noOtherResourceIsServed() {
    for (String name : List.of("", "missing.js", "../ConsolePage.class", "../console/main.js")) {
      assertThat(file(name).status()).as(name).isEqualTo(404);
    }
  }

  private static HttpServer serve() throws IOException {
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 10);

    Map<String, Reply> answers =
        Map.of(
            "/", file("index.html"),
            "/v1/session", new Reply(200, "application/json", SESSION),
            "/v1/overview", new Reply(200, "application/json", OVERVIEW),
            "/v1/cluster/history", new Reply(200, "application/json", history()),
            "/v1/ring", new Reply(200, "application/json", RING));
    server.createContext(
        "/",
        exchange -> {
          String path = exchange.getRequestURI().getPath();
          Reply reply =
              path.equals("/v1/cluster/consistency")
                  ? Reply.json(consistency(exchange.getRequestURI().getQuery()))
                  : answers.getOrDefault(path, new ConsolePage().file(path));
          exchange.getResponseHeaders().set("Content-Type", reply.contentType());
          reply.headers().forEach((name, value) -> exchange.getResponseHeaders().set(name, value));
          byte[] body = reply.body().getBytes(StandardCharsets.UTF_8);
          exchange.sendResponseHeaders(reply.status(), body.length);
          exchange.getResponseBody().write(body);
          exchange.close();
        });
    server.start();
    return server;
  }

  private static void inBrowser(Path profile, String page, ThrowingConsumer<Browser> test)
      throws Throwable {
    HttpServer server = serve();
    try (Browser browser = new Browser(profile)) {
      browser.open("http://127.0.0.1:" + server.getAddress().getPort() + "/#" + page);
      browser.awaitText("seen by 10.0.0.1");
      test.accept(browser);
      assertThat(browser.errors()).isEmpty();
    } finally {
      server.stop(0);
    }
  }

  /** Presses Tab until a link has the focus, and then Enter. */
  private static void followByKeyboard(Browser browser, String link) {
    browser.await(() -> {
      browser.press("Tab", 9, false);
      assertThat(browser.evaluate("document.activeElement.text")).isEqualTo(link);
    });
    browser.await(() -> browser.press("Enter", 13, false));
  }

  @Test
  @Tag("ci")
  void theKeyboardReachesAPageOfAnotherGroup(@TempDir Path directory) throws Throwable {
    inBrowser(
        directory,
        "nodes",
        browser -> {
          browser.resize(390);
          followByKeyboard(browser, "Maintenance");
          browser.awaitText("compaction of shop.carts");
          assertThat(browser.texts("nav"))
              .containsExactly("Health1 Data Activity Maintenance Tasks Repair Backups Settings");
          followByKeyboard(browser, "Repair");
          browser.awaitText("Hints and repair");
          assertThat(browser.texts("nav [aria-current]")).containsExactly("Maintenance", "Repair");
          assertThat(browser.evaluate("document.documentElement.scrollWidth <= 390"))
              .isEqualTo(true);

          browser.resize(1280);
          assertThat(browser.texts("nav").getFirst())
              .containsSubsequence("Health", "Events", "Data", "Query", "Activity", "Clients");
          followByKeyboard(browser, "Nodes");
          browser.awaitText("Placement and storage");
        });
  }

  @Test
  @Tag("soak")
  void thePageOfANodeThatIsDownSaysWhatToDo(@TempDir Path directory) throws Throwable {
    inBrowser(
        directory,
        "node?node=10.0.0.2:7000",
        browser ->
            browser.awaitText(
                "What to do 10.0.0.2 is down", "start it", "nodetool removenode 10.0.0.2"));
  }

  @Test
  @Tag("ci")
  void aChartBeginsWithItsDataAndHasProperUnits(@TempDir Path directory) throws Throwable {
    inBrowser(
        directory,
        "nodes",
        browser -> {
          browser.evaluate(
              """
              const labels = [];
              CanvasRenderingContext2D.prototype.fillText = text => labels.push(text);
              location.hash = 'history';
              """);
          browser.await(() ->
              assertThat(String.valueOf(browser.evaluate("labels.join('|')")))
                  .contains("|2 s|")
                  .containsPattern("\\d:\\d\\d:40")
                  .doesNotContain("K ms"));
          assertThat(
                  browser.evaluate("document.querySelector('time-chart').getAttribute('content')"))
              .asString()
              .contains("\"firstMillis\":1800000570000", "\"values\":[1,1,1]");
        });
  }

  @Test
  @Tag("ci")
  void aVerdictComesWithItsLimits(@TempDir Path directory) throws Throwable {
    inBrowser(
        directory,
        "consistency",
        browser -> {
          browser.awaitText(
              "1 of 2 nodes did not respond: 10.0.0.2 (down). The verdicts lack their requests",
              "The verdicts lack 7 requests",
              "shop.<b>carts</b> 3 + 1 LOCAL_QUORUM LOCAL_ONE",
              "not always: 2 + 1 = 3 The replication is changing",
              "To close the gap, read at LOCAL_QUORUM. 1.9% of 2,140 sampled now none of 80 sampled",
              "shop.log 3 ANY – – no reads –",
              "Stale reads 100% of 10 sampled");

          browser.resize(768);
          assertThat(browser.evaluate("document.querySelector('tbody a').getClientRects().length"))
              .as("the lines of a table's name")
              .isEqualTo(1);
          assertThat(browser.evaluate("document.documentElement.scrollWidth <= 768"))
              .isEqualTo(true);

          followByKeyboard(browser, "shop.<b>carts</b>");
          browser.awaitText(
              "10.0.0.2 (down)",
              "a write at LOCAL_QUORUM and a read at LOCAL_ONE",
              "Cheapest change: Read at LOCAL_QUORUM.",
              "none of 80 sampled",
              "1.9% of 2,140 sampled",
              "1.4% to 2.6%",
              "12.00 s on average, at most 31.00 s",
              "SELECT \"<img>\" FROM carts Client <b>web</b> at 10.1.0.4 100%");
          assertThat(
                  browser.evaluate("[...document.querySelectorAll('svg')].map(e => e.ariaLabel)"))
              .isEqualTo(
                  List.of(
                      "3 replicas in dc: 2 written, 1 read, 0 both",
                      "1 replica in far: 0 written, 0 read, 0 both"));
          assertThat(browser.texts("img, b")).isEmpty();
          browser.resize(390);
          browser.await(() ->
              assertThat(browser.evaluate("document.documentElement.scrollWidth <= 390"))
                  .isEqualTo(true));

          browser.evaluate("location.hash = 'consistency?table=shop.log'");
          browser.awaitText("no reads", "no samples", "Writes at ANY");
          browser.evaluate("location.hash = 'consistency?table=shop.idle'");
          browser.awaitText("No reads or writes");
        });
  }

  @Test
  @Tag("ci")
  void aBrowserShowsTheClusterAndNamesAsText(@TempDir Path directory) throws Exception {
    HttpServer server = serve();
    try (Browser browser = new Browser(directory)) {
      String url = "http://admin:secret@127.0.0.1:" + server.getAddress().getPort() + "/";
      browser.open(url);
      browser.awaitText(
          "1 of 2 nodes is up, 1 problem",
          "Partition <img src=x onerror=alert(1)> of shop.orders is hot.",
          "LOCAL_QUORUM",
          "<b>shop</b> 2 replicas partly reads 100%, writes 50% works for all rows",
          "partly > 99.9% of rows work partly < 0.1% of rows work fails for all rows",
          "Behind 10.0.0.2 by 55",
          "≥ 1,235",
          "4.0 ms");
      assertThat(browser.texts("img, b")).isEmpty();
      browser.open(url + "#tables");
      browser.awaitText("shop.<b>orders</b>");
      browser.open(url + "#nodes");
      browser.awaitText("Disk full in", "3 days");
      browser.open(url + "#tasks");
      browser.awaitText("compaction of shop.carts");
      assertThat(browser.texts("tbody tr")).as("two equal tasks").hasSize(2);
      assertThat(browser.errors()).isEmpty();

      assertThat(browser.evaluate("document.body.innerHTML = '<b>x</b>'"))
          .as("the browser refuses HTML from a script")
          .asString()
          .contains("TrustedHTML");
      browser.evaluate(
          "document.head.append(Object.assign(document.createElement('style'), {textContent: 'p {}'}))");
      Awaitility.await("negative control: a violation is noticed")
          .atMost(TestTimeout.LIMIT)
          .until(() -> !browser.errors().isEmpty());
    } finally {
      server.stop(0);
    }
  }
}
