package io.quorate.system.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.DriverException;
import com.datastax.oss.driver.api.core.cql.BatchStatementBuilder;
import com.datastax.oss.driver.api.core.cql.BatchType;
import com.datastax.oss.driver.api.core.cql.PreparedStatement;
import com.datastax.oss.driver.api.core.cql.SimpleStatement;
import com.datastax.oss.driver.api.core.servererrors.InvalidQueryException;
import io.quorate.admin.Browser;
import io.quorate.client.Session;
import io.quorate.node.TestTimeout;
import io.quorate.system.Clients;
import io.quorate.system.TestCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * If this breaks, an operator cannot find or stop the client that slows the cluster down.
 *
 * <p>Three applications run. The storefront is harmless. The mailer sends the same statement, but
 * to a partition full of tombstones. The reports run a scan that takes minutes.
 */
@SuppressWarnings("NullAway.Init")
@Tag("soak")
class OnCallTest {
  private static final String PASSWORD = "correct-horse";
  private static final String POLL = "SELECT id FROM shop.jobs WHERE queue = ? LIMIT ?";
  private static final String MAILER = "mailer (role jobs) at 127.";
  private static final String PARTITION = "queue = 'outbox'";

  @TempDir Path directory;
  private final List<Application> applications = new ArrayList<>();
  private TestCluster cluster;
  private CqlSession admin;
  private Application storefront;
  private Application mailer;
  private Application reports;

  /** Repeats a request until the server calls it invalid. */
  private final class Application {
    final AtomicLong successes = new AtomicLong();
    final CqlSession session;
    final Thread thread;
    volatile String lastError = "";
    volatile boolean isStopped;

    Application(String name, String role, int pauseMillis, Consumer<CqlSession> request) {
      session =
          cluster.driver().withApplicationName(name).withAuthCredentials(role, PASSWORD).build();
      thread = Thread.ofPlatform().start(() -> repeat(request, pauseMillis));
      applications.add(this);
    }

    private void repeat(Consumer<CqlSession> request, int pauseMillis) {
      while (!isStopped) {
        try {
          request.accept(session);
          successes.incrementAndGet();
        } catch (DriverException | IllegalStateException e) {
          lastError = e.toString();
          isStopped |= e instanceof InvalidQueryException;
        }
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(pauseMillis));
      }
    }

    void awaitSuccesses(int more) {
      long wanted = successes.get() + more;
      TestTimeout.await().until(() -> successes.get() >= wanted);
    }
  }

  @BeforeEach
  void start() throws Exception {
    Path password = Files.writeString(directory.resolve("password"), PASSWORD);
    cluster =
        new TestCluster(directory)
            .with(
                "allow_anonymous: false\ntombstone_warn_threshold: 0\n"
                    + "superuser_password_file: "
                    + password
                    + "\n")
            .startNodes(3);
    admin = cluster.driver().withAuthCredentials("admin", PASSWORD).build();
    admin.execute(
        "CREATE KEYSPACE shop WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 3}");
    admin.execute("CREATE TABLE shop.jobs (queue text, id int, PRIMARY KEY (queue, id))");
    admin.execute(
        "CREATE TABLE shop.sales (day int, id int, price decimal, PRIMARY KEY (day, id))");
    for (String role : List.of("web", "jobs", "analyst", "monitoring")) {
      admin.execute(
          "CREATE ROLE %s WITH LOGIN = true AND PASSWORD = '%s'".formatted(role, PASSWORD));
      admin.execute(
          "GRANT SELECT ON %s TO %s"
              .formatted(role.equals("monitoring") ? "ALL NODES" : "KEYSPACE shop", role));
    }
    fill("DELETE FROM shop.jobs WHERE queue = 'outbox' AND id = ?");
    fill("INSERT INTO shop.sales (day, id, price) VALUES (1, ?, 1." + "7".repeat(95) + ")");
    AtomicLong customer = new AtomicLong();
    storefront =
        new Application(
            "storefront",
            "web",
            100,
            it -> it.execute(it.prepare(POLL).bind("customer " + customer.incrementAndGet(), 1)));
    mailer =
        new Application("mailer", "jobs", 1, it -> it.execute(it.prepare(POLL).bind("outbox", 1)));
    mailer.awaitSuccesses(100);
    // Drivers send an idempotent statement to the next node after most errors.
    SimpleStatement scan =
        SimpleStatement.newInstance(
                "SELECT "
                    + "sum(log(price)), ".repeat(10)
                    + "count(*) FROM shop.sales USING TIMEOUT 10m")
            .setIdempotent(true)
            .setTimeout(TestTimeout.LIMIT);
    reports = new Application("reports", "analyst", 1, it -> it.execute(scan));
  }

  private void fill(String statement) {
    PreparedStatement prepared = admin.prepare(statement);
    for (int first = 0; first < 20_000; first += 1_000) {
      BatchStatementBuilder batch = new BatchStatementBuilder(BatchType.UNLOGGED);
      IntStream.range(first, first + 1_000).forEach(id -> batch.addStatement(prepared.bind(id)));
      admin.execute(batch.build());
    }
  }

  @AfterEach
  void stop() throws InterruptedException {
    applications.forEach(each -> each.isStopped = true);
    if (reports != null) {
      // A driver waits for its requests before it closes.
      nodetool(
          "admin", cluster.running().size() == 3 ? 0 : 1, "disconnect --role analyst --block 1");
    }
    for (Application each : applications) {
      each.session.close();
      each.thread.join();
    }
    if (admin != null) {
      admin.close();
    }
    cluster.close();
  }

  private String nodetool(String role, int code, String line) {
    String output = cluster.tool(code, ("-u " + role + " -pw " + PASSWORD + " " + line).split(" "));
    if (role.equals("admin")) {
      assertThat(output.lines()).allMatch(each -> each.length() <= 80);
    }
    return output;
  }

  private String nodetool(String line) {
    return nodetool("admin", 0, line);
  }

  private void assertScanIsCancelled() {
    TestTimeout.await().until(() -> reports.isStopped);
    assertThat(reports.lastError).contains("cancelled by an operator");
    TestTimeout.await().until(() -> !nodetool("queries").contains("shop.sales"));
  }

  private void assertOnlyTheMailerIsBlocked() {
    TestTimeout.await().until(() -> mailer.lastError.contains("NoNodeAvailable"));
    long before = mailer.successes.get();
    assertThatThrownBy(() -> new Application("mailer", "jobs", 1, _ -> {}))
        .hasMessageContaining("An operator has blocked this client");
    storefront.awaitSuccesses(20);
    assertThat(mailer.successes).hasValue(before);
    assertThat(storefront.lastError).isEmpty();
  }

  @Test
  void fromNodetoolAlone() {
    TestTimeout.await()
        .untilAsserted(() ->
            assertThat(nodetool("top --once").replaceAll("\\s+", " "))
                .contains("queue = ****", "CPU wait"));
    assertThat(nodetool("statements -k 1 --sort tombstones"))
        .containsSubsequence(POLL, MAILER, "storefront", PARTITION)
        .doesNotContain("customer");

    TestTimeout.await().until(() -> nodetool("queries -k 1").contains("reports (role analyst)"));
    String id = nodetool("queries -k 1").split(" ")[0];
    SimpleStatement inCql =
        SimpleStatement.newInstance(
            "SELECT application FROM system_views.queries WHERE thread_id = ?", id);
    assertThat(
            admin.getMetadata().getNodes().values().stream()
                .flatMap(node -> admin.execute(inCql.setNode(node)).all().stream()))
        .extracting(row -> row.getString(0))
        .containsExactly("reports");
    assertThat(nodetool("monitoring", 1, "cancelquery " + id)).contains("no MODIFY permission");
    assertThat(nodetool("cancelquery " + id)).startsWith("cancelled " + id);
    assertScanIsCancelled();
    assertThat(nodetool("admin", 1, "cancelquery " + id)).contains("not found");

    assertThat(nodetool("disconnect --application mailer --block 10")).contains("on 3 nodes");
    assertOnlyTheMailerIsBlocked();
    assertThat(nodetool("clientstats"))
        .contains("storefront (role web)", "application 'mailer'")
        .doesNotContain(MAILER);
    assertThat(nodetool("disconnect --application mailer --unblock")).contains("on 3 nodes");
    mailer.awaitSuccesses(1);

    try (Session _ =
        Clients.builder()
            .contactPoint(cluster.address(1))
            .credentials("web", PASSWORD)
            .applicationName("checkout")
            .build()) {
      assertThat(nodetool("clientstats")).contains("checkout (role web)");
    }
    assertThat(nodetool("admin", 1, "disconnect --address web-7")).contains("web-7");
    cluster.stop(3);
    assertThat(nodetool("admin", 1, "disconnect --role web"))
        .contains("no result from " + cluster.address(3), "closed");
  }

  @Test
  void fromTheConsoleAlone() throws Exception {
    try (Browser browser = new Browser(directory.resolve("profile"))) {
      browser.open("http://" + cluster.address(1) + ":7080/");
      browser.logIn("admin", PASSWORD);
      browser.awaitText("scan thousands of tombstones", "queue = ****");
      browser.evaluate("window.confirm = () => true; location.hash = 'running'");
      browser.awaitText("shop.sales", "reports (role analyst)");
      click(browser, "Cancel the request of reports");
      browser.awaitText("The request was cancelled.");
      assertScanIsCancelled();

      browser.evaluate("location.hash = 'statements?sort=tombstones'");
      browser.awaitText("Partition " + PARTITION);
      assertThat(browser.texts("#statements tbody th").getFirst())
          .containsSubsequence(POLL, PARTITION, MAILER, "storefront");
      click(browser, "Block mailer");
      browser.awaitText("blocked on 3 nodes");
      assertOnlyTheMailerIsBlocked();

      browser.evaluate("location.hash = 'clients'");
      browser.awaitText("Blocked clients", "storefront");
      click(browser, "Unblock application");
      mailer.awaitSuccesses(1);
      click(browser, "Close the connection");
      browser.awaitText("Closed 1 connection.");
      assertThat(browser.errors()).isEmpty();
    }
  }

  private static void click(Browser browser, String beginningOfLabel) throws Exception {
    String button = "document.querySelector(`button[aria-label^='" + beginningOfLabel + "']`)";
    browser.await(() -> assertThat(browser.evaluate(button + ".click()")).isNull());
  }

  @Test
  void aKeyIsShownOnlyToRolesThatMayReadIt() {
    awaitMasked("statements");
    nodetool("flush");
    awaitMasked("largest");
    assertThat(nodetool("monitoring", 1, "getsstables shop jobs outbox")).contains("need SELECT");
    admin.execute("GRANT SELECT ON shop.jobs TO monitoring");
    admin.execute("ALTER TABLE shop.jobs ALTER queue MASKED WITH DEFAULT");
    reports.isStopped = true;
    nodetool("disconnect --role analyst --block 1");
    admin.execute("GRANT SELECT_MASKED ON shop.jobs TO jobs");
    nodetool("flush");
    // Enough requests for the sample of toppartitions.
    new Application(
        "poller",
        "jobs",
        0,
        it -> it.execute("SELECT id FROM shop.jobs WHERE queue = 'outbox' AND id = 0"));
    List<String> commands = List.of("statements", "queries", "toppartitions", "largest");
    for (String command : commands) {
      TestTimeout.await().until(() -> nodetool(command).contains("outbox"));
      awaitMasked(command);
    }
    awaitMasked("top --once");
    admin.execute("GRANT UNMASK ON shop.jobs TO monitoring");
    for (String command : commands) {
      TestTimeout.await().until(() -> nodetool("monitoring", 0, command).contains("outbox"));
    }
  }

  private void awaitMasked(String command) {
    TestTimeout.await()
        .untilAsserted(() ->
            assertThat(nodetool("monitoring", 0, command))
                .contains("****")
                .doesNotContain("outbox"));
  }
}
