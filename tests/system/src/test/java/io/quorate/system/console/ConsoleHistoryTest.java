package io.quorate.system.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.system.Subnet;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * If this breaks, the console shows the past wrongly, or shows only one node as the whole cluster.
 * A browser shows the console of real nodes, one of which dies and returns.
 */
@Tag("soak")
class ConsoleHistoryTest extends ConsoleFixture {
  private static final Subnet SUBNET = Subnet.reserve();
  private static final String CONSOLE = "http://" + SUBNET.address(1) + ":7080/";
  private static final String THIRD = SUBNET.address(3);

  ConsoleHistoryTest() {
    super(SUBNET);
  }

  @BeforeEach
  void createTable() {
    createKeyspace("shop", 3);
    session.execute("CREATE TABLE shop.orders (k text PRIMARY KEY)");
  }

  @Test
  void thePagesShowAllNodesBeforeAndAfterAFailure() throws Exception {
    partitionsAndClientsAreThoseOfAllNodes();
    compactionsAreThoseOfAllNodes();
    browser.open(CONSOLE + "#history");
    browser.await(() -> {
      session.execute("SELECT k FROM shop.orders WHERE k = 'secret'");
      assertThat(requestsChart())
          .as("all nodes, and some requests")
          .matches("Requests/s [\\d.,]*[1-9].*");
    });
    assertThat(browser.texts("time-chart canvas")).hasSize(17);

    cluster.stop(3);
    browser.awaitText("1 of 3 nodes did not respond: " + THIRD + " (down)");
    browser.await(() -> assertThat(requestsChart()).startsWith("Requests/s ≥"));
    browser.await(() ->
        assertThat(browser.texts("time-chart"))
            .anyMatch(text -> text.matches("(?s)Live nodes\\W+up\\W+2\\W+members\\W+3.*")));
    // The node misses the sample at the end of this step.
    long stoppedStep = System.currentTimeMillis() / 10_000;
    choose("node", THIRD + ":7000");
    browser.awaitText("No history for " + THIRD, "one more failure would lose a quorum");

    browser.await(() -> assertThat(System.currentTimeMillis() / 10_000).isGreaterThan(stoppedStep));
    cluster.start(3);
    browser.await(() -> assertThat(steps()).as("samples, a gap, samples").matches(".*10+1+"));
    choose("node", "");
    browser.awaitText("Incomplete data"); // the page of one node does not have this key
    browser.await(() -> assertThat(requestsChart()).matches("Requests/s \\d.*"));
    theKeyboardFindsTheFailure();
    choose("period", "1d");
    browser.await(() -> assertThat(steps()).as("no steps before the first sample").matches("11?"));

    browser.open(CONSOLE + "#history?node=10.1.1.1:7000");
    browser.awaitText("No node has the address 10.1.1.1:7000; see 'nodetool status'.");

    eventsAreListedOnce();
    browser.open(CONSOLE);
    browser.await(() -> assertThat(browser.texts("#load canvas")).hasSize(4));
    assertThat(browser.errors()).isEmpty();
  }

  @Test
  void aQuorumThatIsLostIsNotCalledResolved() throws Exception {
    String risk = "one more failure would lose a quorum";
    browser.open(CONSOLE + "#events?kind=problem");
    cluster.stop(3);
    browser.awaitText(risk);
    cluster.stop(2);
    // This problem begins in the sample in which the risk ends, or in a later one.
    browser.awaitText("QUORUM requests are slow or failing");
    assertThat(rows()).noneMatch(row -> row.startsWith("resolved: " + risk));
    cluster.start(2).start(3);
    browser.awaitText("resolved: " + risk);
  }

  private void partitionsAndClientsAreThoseOfAllNodes() throws Exception {
    browser.open(CONSOLE + "#tables?table=shop.orders");
    browser.await(() -> {
      for (int i = 0; i < 200; i++) {
        session.execute("INSERT INTO shop.orders (k) VALUES ('secret')");
      }
      assertThat(rows()).anyMatch(row -> row.contains("secret") && row.contains(".2, " + THIRD));
    });

    browser.open(CONSOLE + "#clients");
    browser.awaitText(SUBNET.address(1) + " – ", SUBNET.address(2) + " – ", THIRD + " – ");
    choose("node", THIRD + ":7000");
    browser.await(
        () -> assertThat(rows()).isNotEmpty().allMatch(row -> row.contains(THIRD + " – ")));
  }

  private void compactionsAreThoseOfAllNodes() throws Exception {
    try (HttpClient http = HttpClient.newHttpClient()) {
      for (String command : List.of("flush", "compact")) {
        URI uri = URI.create("http://" + THIRD + ":7080/v1/" + command + "?keyspace=shop");
        HttpRequest post =
            HttpRequest.newBuilder(uri).POST(HttpRequest.BodyPublishers.noBody()).build();
        assertThat(http.send(post, HttpResponse.BodyHandlers.ofString()).statusCode())
            .isEqualTo(200);
      }
    }
    browser.open(CONSOLE + "#tasks");
    browser.awaitText("shop.orders " + THIRD);
    choose("node", SUBNET.address(2) + ":7000");
    browser.await(() -> assertThat(rows()).noneMatch(row -> row.contains(THIRD)));
  }

  private void theKeyboardFindsTheFailure() throws Exception {
    browser.evaluate("document.querySelector('time-chart').focus()");
    StringBuilder tips = new StringBuilder();
    for (int step = 0; step < 60; step++) {
      Object tip =
          browser.evaluate(
              """
              document.activeElement.dispatchEvent(new KeyboardEvent('keydown', {key: 'ArrowLeft'}));
              document.activeElement.querySelector('.tip').textContent
              """);
      tips.append(tip);
    }
    assertThat(tips).contains("No data from 1 node", THIRD + " is down");
  }

  private void eventsAreListedOnce() throws Exception {
    browser.open(CONSOLE + "#events");
    browser.awaitText(THIRD + " is up again", THIRD + " stops", "leads the metadata ring in term");
    browser.awaitText("resolved: one more failure would lose a quorum");
    assertThat(rows())
        .noneMatch(row -> row.contains("secret") || row.contains("Quorate"))
        .filteredOn(row -> row.startsWith(THIRD + " starts"))
        .as("the first start has survived the restart")
        .hasSize(2);
    choose("kind", "schema");
    browser.await(() ->
        assertThat(browser.texts("tbody th"))
            .containsExactly("table shop.orders is created", "keyspace shop is created"));
    assertThat(rows())
        .allMatch(
            row -> row.endsWith(".1, " + SUBNET.address(2) + ", " + THIRD), "seen by three nodes");
    choose("text", "ORDERS");
    browser.await(() -> assertThat(rows()).hasSize(1));
  }

  private void choose(String field, String value) throws Exception {
    String script =
        "{const form = document.querySelector('main form'); form.%s.value = '%s'; form.requestSubmit()}";
    assertThat(browser.evaluate(script.formatted(field, value))).isNull();
  }

  private List<String> rows() throws Exception {
    return browser.texts("tbody tr");
  }

  private String requestsChart() throws Exception {
    return browser.texts("time-chart[aria-label^=Requests]").stream().findFirst().orElse("");
  }

  /** Returns 1 for each step of the first chart that has a value, and 0 for each gap. */
  private String steps() throws Exception {
    return String.valueOf(
        browser.evaluate(
            """
            JSON.parse(document.querySelector('time-chart').getAttribute('content'))
              .lines[0].values.map(value => value === null ? 0 : 1).join('')
            """));
  }
}
