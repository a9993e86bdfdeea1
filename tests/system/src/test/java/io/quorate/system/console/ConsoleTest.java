package io.quorate.system.console;

import static org.assertj.core.api.Assertions.assertThat;

import com.datastax.oss.driver.api.core.AllNodesFailedException;
import com.datastax.oss.driver.api.core.CqlSessionBuilder;
import com.datastax.oss.driver.api.core.DefaultConsistencyLevel;
import com.datastax.oss.driver.api.core.config.DefaultDriverOption;
import com.datastax.oss.driver.api.core.config.ProgrammaticDriverConfigLoaderBuilder;
import com.datastax.oss.driver.api.core.cql.SimpleStatement;
import com.datastax.oss.driver.api.core.loadbalancing.NodeDistance;
import com.datastax.oss.driver.api.core.servererrors.UnavailableException;
import io.quorate.system.Subnet;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * If this breaks, the console says that requests work which fail, or the reverse, or one of its
 * pages stays empty. A browser shows the console of real nodes.
 */
@Tag("ci")
class ConsoleTest extends ConsoleFixture {
  private static final Subnet SUBNET = Subnet.reserve();
  private static final String CONSOLE = "http://" + SUBNET.address(1) + ":7080/";

  private static final List<String> COLUMNS = List.of("ONE", "QUORUM", "ALL", "IF");
  private static final Pattern CELL =
      Pattern.compile("works for all rows|fails for all rows|partly (\\d+)% of rows");

  private int createdTables;

  ConsoleTest() {
    super(SUBNET);
  }

  /** Only the node of the console coordinates, so its panel applies to all requests. */
  @Override
  void configure(CqlSessionBuilder builder, ProgrammaticDriverConfigLoaderBuilder options) {
    builder.withNodeDistanceEvaluator((node, datacenter) ->
        cluster.contact(1).equals(node.getEndPoint().resolve()) ? null : NodeDistance.IGNORED);
    options
        .withBoolean(DefaultDriverOption.METADATA_SCHEMA_ENABLED, false)
        .withDuration(DefaultDriverOption.CONTROL_CONNECTION_AGREEMENT_TIMEOUT, Duration.ZERO);
  }

  @BeforeEach
  void createTables() throws Exception {
    for (int factor = 1; factor <= 3; factor++) {
      createKeyspace("rf" + factor, factor);
      session.execute("CREATE TABLE rf" + factor + ".t (k int PRIMARY KEY, v int)");
    }
    browser.open(CONSOLE);
  }

  @Test
  @Tag("soak")
  void thePanelAgreesWithRealRequestsWhileNodesDie() throws Exception {
    awaitPanel("All 3 nodes are up", "works works works works", "work");
    assertThat(differences(panel())).isEmpty();
    List<String> healthy = panel();

    cluster.kill(3);
    awaitPanel("2 of 3 nodes are up", "works works fails works", "work");
    assertThat(differences(panel())).isEmpty();
    browser.await(() ->
        assertThat(browser.texts(".facts").getFirst())
            .containsPattern("Behind (unknown for )?" + SUBNET.address(3)));

    cluster.kill(2);
    awaitPanel("1 of 3 nodes is up", "works fails fails fails", "fail");
    browser.awaitText(
        "The metadata ring has no leader", "QUORUM requests through " + SUBNET.address(1));
    assertThat(differences(panel())).isEmpty();
    assertThat(differences(healthy))
        .as("negative control: an outdated panel")
        .contains("schema changes", "rf3 at QUORUM", "rf3 at IF", "rf1 at ONE")
        .doesNotContain("rf3 at ONE");

    assertThat(browser.texts("#problems > li").getFirst())
        .containsSubsequence("are down", "Likely consequences", "has no leader");
    assertThat(browser.texts(".facts").getFirst())
        .contains("Leader none")
        .doesNotContain("no node");
    assertThat(browser.texts(".ranges.down")).hasSize(2);
    assertThat(browser.texts("#load .value").getFirst()).startsWith("≥");
    browser.open(CONSOLE + "#tables");
    browser.await(
        () -> assertThat(browser.texts("tbody tr")).anyMatch(row -> row.startsWith("rf3.t ≥")));
    browser.open(CONSOLE + "#statements");
    browser.awaitText(
        "2 of 3 nodes did not answer", "UPDATE rf3.t SET v = ? WHERE k = ? IF EXISTS", "≥");
    browser.open(CONSOLE + "#consistency");
    browser.awaitText("2 of 3 nodes did not respond", "The verdicts lack their requests");
    browser.open(CONSOLE + "#repair");
    browser.awaitText("For node", SUBNET.address(2) + " ≥");

    cluster.kill(1);
    browser.awaitText("the node is not responding. The page shows the state at");
    assertThat(browser.errors()).isEmpty();
  }

  private void awaitPanel(String verdict, String ofThreeReplicas, String ofSchema) {
    browser.await(() -> {
      assertThat(browser.texts("h1:not(#login *)")).singleElement().asString().startsWith(verdict);
      assertThat(panel())
          .hasSize(4)
          .contains("rf3 3 replicas " + ofThreeReplicas.replaceAll("\\w+", "$0 for all rows"))
          .anyMatch(row -> row.startsWith("Schema changes by Raft " + ofSchema));
    });
  }

  private List<String> panel() throws Exception {
    return browser.texts("#works tbody tr");
  }

  /** Returns the statements of a panel that real requests contradict. */
  private List<String> differences(List<String> panel) {
    List<String> wrong = new ArrayList<>();
    for (String row : panel.subList(0, panel.size() - 1)) {
      String keyspace = row.substring(0, row.indexOf(' '));
      Matcher cell = CELL.matcher(row);
      for (String column : COLUMNS) {
        assertThat(cell.find()).as(row).isTrue();
        if (!agrees(cell, keyspace, column)) {
          wrong.add(keyspace + " at " + column);
        }
      }
    }
    String create = "CREATE TABLE rf3.more" + createdTables++ + " (k int PRIMARY KEY)";
    if (panel.getLast().contains("by Raft work") != succeeds(create, "QUORUM")) {
      wrong.add("schema changes");
    }
    return wrong;
  }

  private boolean agrees(Matcher cell, String keyspace, String column) {
    boolean isSerial = column.equals("IF");
    String write =
        "UPDATE " + keyspace + ".t SET v = 1 WHERE k = %d" + (isSerial ? " IF EXISTS" : "");
    String read = "SELECT v FROM " + keyspace + ".t WHERE k = %d";
    return holds(cell, write, isSerial ? "QUORUM" : column)
        && holds(cell, read, isSerial ? "SERIAL" : column);
  }

  private boolean holds(Matcher cell, String cql, String level) {
    String percent = cell.group(1);
    if (percent == null) {
      return answered(cql, level, 40) == (cell.group().startsWith("works") ? 40 : 0);
    }
    // Five standard deviations of the sample. AvailabilityTest checks exact shares.
    long answered = answered(cql, level, 200);
    return answered > 0
        && answered < 200
        && Math.abs(answered - 2L * Integer.parseInt(percent)) < 36;
  }

  /** Sends a statement for each of some keys, and returns the number of those that succeed. */
  private long answered(String cql, String level, int keys) {
    return IntStream.range(0, keys).filter(key -> succeeds(cql.formatted(key), level)).count();
  }

  /** Returns false for a request that is unavailable. Any other error fails the test. */
  private boolean succeeds(String cql, String level) {
    try {
      session.execute(
          SimpleStatement.newInstance(cql)
              .setConsistencyLevel(DefaultConsistencyLevel.valueOf(level)));
      return true;
    } catch (AllNodesFailedException e) {
      assertThat(e.getAllErrors().values())
          .singleElement()
          .satisfies(
              errors -> assertThat(errors).hasOnlyElementsOfType(UnavailableException.class));
      return false;
    }
  }

  @Test
  void eachPageShowsTheCluster() throws Exception {
    String markup = "<img src=x onerror=alert(1)>";
    session.execute("CREATE TABLE rf3.notes (k text PRIMARY KEY) WITH comment = '" + markup + "'");
    browser.awaitText("All 3 nodes are up", "48 ranges", "leader", "Behind no node");
    browser.evaluate(
        """
        const form = document.querySelector('main form');
        [form.keyspace.value, form.table.value, form.key.value] = ['rf3', 't', '7'];
        form.key.focus();
        """);
    awaitUpdate();
    assertThat(browser.evaluate("document.activeElement.value"))
        .as("the focus and the typed text survive an update")
        .isEqualTo("7");
    browser.evaluate("document.activeElement.form.requestSubmit()");
    browser.awaitText("The row with key 7 is on " + SUBNET.prefix(), "3 replicas each");

    follow("Nodes");
    browser.awaitText(SUBNET.address(3) + " up", SUBNET.address(2) + " up datacenter1 rack1");

    follow("Tables");
    browser.await(() -> {
      answered("INSERT INTO rf3.notes (k) VALUES ('" + markup + "')", "ALL", 200);
      assertThat(browser.texts("tbody tr"))
          .contains("rf1.t 0 0 0 B 0 B")
          .anyMatch(row -> row.matches("rf3.notes .* 0 B [\\d.]+ [KM]iB"))
          .anyMatch(row -> row.contains(markup));
    });
    follow("rf3.notes");
    browser.awaitText(
        "CREATE TABLE rf3.notes", "comment = '" + markup + "'", "Pending compactions");
    browser.awaitText("Local write latency", " ms, p99 ");
    assertThat(browser.texts("img")).isEmpty();
    assertThat(browser.texts("main").getFirst()).doesNotContain("min_index_interval");
    browser.evaluate("document.querySelector('summary').click()");
    awaitUpdate();
    awaitUpdate();
    assertThat(browser.texts("main").getFirst())
        .as("the default options stay unfolded")
        .contains("min_index_interval");
    browser.open(CONSOLE + "#tables?table=rf3.missing");
    browser.awaitText("Table 'rf3.missing' does not exist.");

    follow("Statements");
    browser.awaitText(
        "INSERT INTO rf3.notes (k) VALUES (?) at ALL not prepared", "Prepare the statement once");
    answered("SELECT v FROM rf1.t WHERE k = %d", "TWO", 3);
    follow("Errors");
    browser.await(() -> {
      assertThat(browser.texts("[aria-sort]")).containsExactly("Errors");
      assertThat(browser.texts("tbody tr").getFirst())
          .startsWith("SELECT v FROM rf1.t WHERE k = ? ")
          .endsWith(" 3 – –");
    });
    assertThat(browser.texts("main").getFirst()).contains(markup).doesNotContain("≥");
    assertThat(browser.texts("#statements code")).noneMatch(text -> text.contains("alert"));
    assertThat(browser.texts("img")).isEmpty();

    follow("Consistency");
    browser.await(() -> {
      answered("UPDATE rf3.t SET v = 1 WHERE k = %d", "QUORUM", 1);
      answered("SELECT v FROM rf3.t WHERE k = %d", "LOCAL_ONE", 200);
      assertThat(browser.texts("tbody tr"))
          .anyMatch(row ->
              row.matches("rf3.t 3 QUORUM LOCAL_ONE not always: 2 \\+ 1 = 3 .* of \\d+ sampled"));
    });
    browser.awaitText("Stale reads over time", "table rf3.notes is created");
    follow("rf3.t");
    browser.awaitText(
        "Cheapest change: Read at QUORUM instead of LOCAL_ONE.",
        "SELECT v FROM rf3.t WHERE k = ? Client ");

    follow("Transactions");
    browser.awaitText("No requests are waiting for a row.", "Aborted attempts");

    follow("Query");
    browser.await(() -> assertThat(browser.texts(".CodeMirror")).hasSize(1));
    browser.evaluate(
        """
        document.querySelector('.CodeMirror').CodeMirror.setValue('SELECT v FROM rf3.t WHERE k = 1');
        document.getElementById('level').value = 'ALL';
        document.getElementById('trace').click();
        document.getElementById('run').click();
        """);
    browser.awaitText("0 rows · ALL");
    assertThat(browser.texts("#waterfall tr:has(.replica)"))
        .as("a bar from the question to the answer of each replica")
        .hasSize(3);

    follow("Clients");
    browser.awaitText("Java Driver");
    follow("Repair");
    browser.awaitText("Replicas in sync");
    follow("Backups");
    browser.awaitText("No backups yet", "Last restore drill");
    follow("Nodes");
    browser.awaitText("Placement and storage");
    follow(SUBNET.address(2));
    browser.awaitText("Node " + SUBNET.address(2), "datacenter1, rack1", "Steal", "CPU withheld");
    follow("Tasks");
    browser.awaitText("No tasks are running", "Recent compactions");
    assertThat(browser.errors()).isEmpty();
  }

  private void awaitUpdate() throws Exception {
    String timeOfUpdate = "document.querySelector('.source').title";
    Object lastUpdate = browser.evaluate(timeOfUpdate);
    browser.await(() -> assertThat(browser.evaluate(timeOfUpdate)).isNotEqualTo(lastUpdate));
  }

  private void follow(String link) throws Exception {
    assertThat(
            browser.evaluate(
                "[...document.links].find(link => link.text === '" + link + "').click()"))
        .isNull();
  }
}
