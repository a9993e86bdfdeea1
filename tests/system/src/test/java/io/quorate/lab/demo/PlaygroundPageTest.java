package io.quorate.lab.demo;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.admin.Browser;
import io.quorate.admin.api.RingAnswers.DescribedEntry;
import io.quorate.admin.api.RingAnswers.RecentLog;
import io.quorate.client.Statement;
import io.quorate.lab.demo.Playground.Layout;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.system.Subnet;
import io.quorate.system.TestLauncher;
import io.quorate.tools.cluster.LocalCluster;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/**
 * If this breaks, the playground draws something that the nodes have not done, or fails a person
 * who has a phone, only a keyboard, or two tabs.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("soak")
class PlaygroundPageTest {
  @TempDir private static Path directory;
  private static Playground playground;
  private static PlaygroundServer server;
  private static Browser browser;

  @BeforeAll
  static void start() throws Exception {
    browser = new Browser(directory.resolve("profile"), "--force-prefers-reduced-motion");
    TestLauncher.install(directory);
    LocalCluster cluster =
        new LocalCluster(directory.resolve("cluster"), "256m", new PrintWriter(new StringWriter()));
    playground = new Playground(cluster, Subnet.reserve().address(1));
    playground.start(Layout.ONE_DATACENTER);
    server = new PlaygroundServer(playground, 0);
    browser.open(server.url());
    browser.awaitText("five real nodes");
  }

  @AfterAll
  static void stop() throws Exception {
    TestLauncher.uninstall();
    for (AutoCloseable started : new AutoCloseable[] {browser, server, playground}) {
      if (started != null) {
        started.close();
      }
    }
  }

  @BeforeEach
  void widen() throws Exception {
    browser.resize(1400);
  }

  @AfterEach
  void noScriptHasFailed() {
    assertThat(browser.errors()).isEmpty();
  }

  private static void awaitEnd() throws Exception {
    browser.await(
        () -> assertThat(browser.text("body:not(.busy, .replaying) #caption")).isNotEmpty());
    assertThat(browser.text("#caption.bad")).isEmpty();
  }

  /** Presses each button, and waits for the end of its action. */
  private static void press(String... buttons) throws Exception {
    for (String button : buttons) {
      browser.click(button);
      awaitEnd();
    }
  }

  private static void pressNext() throws Exception {
    press(browser.text("#next"));
  }

  private static void chooseLevel(String level) throws Exception {
    browser.evaluate("document.getElementById('level').value = '" + level + "'");
  }

  private static void typeKey(String key) throws Exception {
    browser.evaluate("document.getElementById('key').focus(); document.activeElement.select()");
    browser.type(key);
    browser.await(() -> assertThat(browser.text("#data .walk")).isEqualTo("“" + key + "”"));
  }

  private static void observe() throws Exception {
    assertThat(browser.evaluate(Files.readString(Path.of("src/test/resources/observer.js"))))
        .isNull();
  }

  /** Checks a JavaScript condition on the moments that {@code observer.js} has noted. */
  private static void assertSeen(String condition) throws Exception {
    String parameters = "({caption, data, metadata, timers, isUnlocked})";
    assertThat(browser.evaluate("seen.moments.some(" + parameters + " => " + condition + ")"))
        .as(condition)
        .isEqualTo(true);
  }

  private static RecentLog logOf(String node) {
    return playground.ring().node(node).log().orElseThrow();
  }

  @Test
  void killingTheLeaderShowsItsElectionWithAWriteAndASchemaChange() throws Exception {
    press("Election", "A");
    observe();
    press("Kill");
    assertSeen("timers === 4 && metadata.includes('waits') && isUnlocked");
    assertSeen("metadata.includes('candidate') && metadata.includes('waits') && isUnlocked");
    assertSeen("metadata.includes('vote?')");
    assertThat(
            browser.evaluate(
                "seen.moments.some(({metadata}) => /committed.*candidate/.test(metadata))"))
        .isEqualTo(false);
    assertSeen("data.includes('✓ accepted') && isUnlocked");
    assertThat(browser.text("#metadata .clients")).contains("✓ committed");

    String caption = browser.text("#caption");
    String winner = caption.substring(0, 1);
    RecentLog log = logOf(winner);
    assertThat(log.role()).isEqualTo("LEADER");
    List<String> voters =
        List.of("B", "C", "D", "E").stream()
            .filter(node -> log.self().equals(logOf(node).vote()))
            .toList();
    assertThat(caption).contains("term " + log.term(), voters.size() + " of 5 votes");
    for (String voter : voters) {
      assertThat(browser.text("#metadata .nodes [data-name=" + voter + "]"))
          .contains("voted for " + (voter.equals(winner) ? "itself" : winner));
    }
  }

  @Test
  void aButtonEndsTheReplayOfAnElectionAndActs() throws Exception {
    press("Election", "A");
    observe();
    browser.click("Cut off");
    browser.await(() -> assertThat(browser.text("body:not(.busy) #caption")).isNotEmpty());
    assertSeen("caption.includes('slow motion') && isUnlocked");
    press("Heal all");
    assertThat(playground.cuts()).isEmpty();
    assertThat(browser.text("#caption")).contains("Click a link");
    assertThat(browser.text("#metadata")).doesNotContain("Slow motion", "voted", "waits");
  }

  @Test
  void theDrawnVotesAreThoseThatWereCounted() throws Exception {
    press("Election");
    pressNext();
    String votes = browser.text("#caption").replaceAll(".*(\\d) of 5 votes.*", "$1");
    String winner = browser.text("#caption").substring(0, 1);
    assertThat(browser.text("#metadata .nodes").split("voted for " + winner, -1))
        .hasSize(Integer.parseInt(votes)); // the winner has "voted for itself"
    pressNext();
    assertThat(browser.text("#metadata .nodes [data-name=A]"))
        .contains("follower")
        .doesNotContain("voted");
  }

  @Test
  void eachHintMovesFromItsHolderToItsTarget() throws Exception {
    press("AP and CP", "Anna goes first", "Ben does the same");
    observe();
    press("Heal the network");
    assertThat(browser.evaluate("seen.hints.toSorted().join(' ')")).isEqualTo("A→C A→D D→B");
  }

  @Test
  void hintsAreOnTheScreenWhenTheCaptionNamesThem() throws Exception {
    press("Partition", "Split the network");
    observe();
    press("Write in the minority");
    String first = "seen.moments.find(({caption}) => caption.includes('A stores hints')).data";
    assertThat(String.valueOf(browser.evaluate(first))).contains("2 hints for C, D");
  }

  /** Leaves v2 on B and C, which are paused, and v1 on D. The page has shown another key since. */
  private static void hideTheNewestVersion() throws Exception {
    press("Election"); // A leads, so the pauses cause no election, which would send a write
    press("R + W > N", "Write to two", "B", "Pause", "C", "Pause", "D");
    String key = String.valueOf(browser.evaluate("document.getElementById('key').value"));
    typeKey("other");
    typeKey(key);
    chooseLevel("ONE");
  }

  @Test
  void aStaleReadIsMarkedAfterAChangeOfTheKey() throws Exception {
    hideTheNewestVersion();
    press("Read");
    assertThat(browser.text("#data .clients .answer")).isEqualTo("v1: stale");
  }

  @Test
  void aLaterWriteHasAHigherVersionAfterAChangeOfTheKey() throws Exception {
    hideTheNewestVersion();
    press("Write");
    assertThat(browser.text("#data .clients")).contains("write v3 at ONE");
  }

  @Test
  void timestampsExplainWhyAnAcknowledgedWriteIsGone() throws Exception {
    press("Partition", "Split the network", "D");
    chooseLevel("ONE");
    press("Write", "A", "Write", "Heal all");
    browser.await(() -> assertThat(browser.text("#sets")).contains("Bv3Cv3Dv3"));
    Object key = browser.evaluate("document.getElementById('key').value");
    Statement select = Statement.of("SELECT writetime(value) FROM shop.items WHERE key = ?", key);
    long micros =
        playground
            .ring()
            .node("A")
            .execute(select.withConsistency(ConsistencyLevel.ALL))
            .first()
            .getLong(0);
    String time =
        DateTimeFormatter.ofPattern("HH:mm:ss.SSS")
            .format(Instant.ofEpochMilli(micros / 1_000).atZone(ZoneId.systemDefault()));
    assertThat(browser.text("#data"))
        .contains("v3 " + time, "“v3” has replaced “v2”: its timestamp is");
  }

  @Test
  void aNarrowWindowShowsTheRingThatAStepIsAbout() throws Exception {
    browser.resize(390);
    press("Two rings", "Write the row");
    assertIsInWindow("#data .ring");
    press("Write another key", "Create a table");
    assertIsInWindow("#metadata .ring");
    press("Lost updates");
    assertIsInWindow("#ledger h2");
    press("Free play", "Create a table");
    assertIsInWindow("#metadata .ring");
    assertIsInWindow("#write");
    press("Write");
    assertIsInWindow("#data .ring");
  }

  private static void assertIsInWindow(String selector) throws Exception {
    String check =
        """
        (({top, bottom, left, right}) =>
          top >= 0 && bottom <= innerHeight && left >= 0 && right <= innerWidth
        )(document.querySelector('%s').getBoundingClientRect())
        """
            .formatted(selector);
    assertThat(browser.evaluate(check)).as(selector).isEqualTo(true);
  }

  @Test
  void theKeyboardKeepsItsFocusFromSceneToScene() throws Exception {
    press("Two rings");
    browser.evaluate("document.getElementById('console').focus()");
    browser.press("Tab", 9, false);
    for (String button :
        List.of("Write the row", "Write another key", "Create a table", "Next: R + W > N")) {
      assertThat(browser.evaluate("document.activeElement.textContent")).isEqualTo(button);
      browser.press(" ", 32, false);
      awaitEnd();
    }
    assertThat(browser.evaluate("document.activeElement.textContent")).isEqualTo("Write to two");
    press("Free play");
    assertThat(browser.evaluate("document.activeElement.matches('#choice button')"))
        .isEqualTo(true);
  }

  @Test
  void aNewTableAfterAReloadIsOneEntryOfTheLog() throws Exception {
    press("Two rings", "Free play", "Create a table");
    browser.evaluate("document.getElementById('caption').replaceChildren(); location.reload()");
    browser.awaitText("Click a link");
    long before = logOf("A").commitIndex();
    press("Create a table");
    assertThat(logOf("A").entries())
        .filteredOn(entry -> entry.index() > before)
        .extracting(DescribedEntry::change)
        .containsOnlyOnce("CREATE TABLE");
  }

  @Test
  void aSecondTabChangesNothingUntilItTakesOver() throws Exception {
    press("Partition", "Split the network");
    Set<String> cuts = playground.cuts();
    try (Browser second = new Browser(directory.resolve("second"))) {
      second.open(server.url());
      second.await(() -> assertThat(second.text("body:not(.busy) #caption")).isNotEmpty());
      second.await(() -> assertThat(second.text("#next:not([hidden])")).isNotEmpty());
      assertThat(playground.cuts()).isEqualTo(cuts).hasSize(6);
      assertThat(second.text("#caption")).contains("Another tab");
      assertThat(second.texts("button:not([aria-disabled=true])")).containsExactly("Take over");
      assertThat(browser.text("#caption")).contains("The majority has elected");

      second.click("Take over");
      browser.awaitText("Another tab");
      browser.evaluate(
          """
          import('/page.js').then(({post}) => post('links', {cut: ''}))
            .catch((error) => window.refusal = error.message)
          """);
      browser.await(() ->
          assertThat(browser.evaluate("window.refusal"))
              .isEqualTo("another tab controls the cluster"));
      assertThat(playground.cuts()).isEqualTo(cuts);

      // The second tab waits for gossip and for a new leader when it loses the control.
      second.click("AP and CP");
      press("Take over");
      second.awaitText("Another tab");
      assertThat(second.errors()).isEmpty();
    }
  }

  /** Runs last, because it replaces the cluster. */
  @Test
  @Order(Integer.MAX_VALUE)
  void localQuorumsOfOneDataCentreMustOverlap() throws Exception {
    press("Two data centres", "D");
    chooseLevel("LOCAL_QUORUM");
    press("Write", "Read");
    assertThat(browser.text("#verdict")).startsWith("They must overlap");
    press("A", "Read");
    assertThat(browser.text("#verdict")).isEqualTo("They overlap, but only by luck");
  }
}
