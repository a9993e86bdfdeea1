package io.quorate.lab.demo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.admin.Browser;
import io.quorate.client.ServerException;
import io.quorate.client.Statement;
import io.quorate.lab.demo.Playground.Layout;
import io.quorate.lab.demo.PlaygroundRing.NodeView;
import io.quorate.lab.demo.PlaygroundRing.RaftView;
import io.quorate.lab.demo.PlaygroundRing.RowKey;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.system.Subnet;
import io.quorate.system.TestLauncher;
import io.quorate.tools.cluster.LocalCluster;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/**
 * If this breaks, the playground tells a joining node something that the cluster does not do, or
 * another web site can press its buttons.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("soak")
class PlaygroundTest {

  @TempDir private static Path directory;
  private static Playground playground;
  private static PlaygroundServer server;
  private static Browser browser;

  @BeforeAll
  static void start() throws Exception {
    browser =
        new Browser(
            directory.resolve("profile"),
            "--window-size=1280,800",
            "--force-prefers-reduced-motion");
    TestLauncher.install(directory);
    LocalCluster cluster =
        new LocalCluster(directory.resolve("cluster"), "256m", new PrintWriter(new StringWriter()));
    playground = new Playground(cluster, Subnet.reserve().address(1));
    playground.start(Layout.ONE_DATACENTER);
    server = new PlaygroundServer(playground, 0);
    browser.open(server.url());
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

  /** Presses a button, and waits for the caption that follows. The page must not scroll. */
  private static void press(String button, String caption) throws Exception {
    browser.click(button);
    browser.await(
        () -> assertThat(browser.text("body:not(.busy, .replaying) #caption")).isNotEmpty());
    assertThat(browser.text("#caption")).contains(caption);
    assertThat(browser.evaluate("document.documentElement.scrollHeight <= innerHeight"))
        .isEqualTo(true);
  }

  private static void shows(String selector, String text) {
    browser.await(() -> assertThat(browser.text(selector)).contains(text));
  }

  private static void clickOn(String selector) throws Exception {
    browser.evaluate(
        "document.querySelector('" + selector + "').dispatchEvent(new Event('click'))");
  }

  private static RowKey shownRow() throws Exception {
    return new RowKey("items", (String) browser.evaluate("document.getElementById('key').value"));
  }

  /** Asks the replicas themselves. In most scenes these are B, C and D. */
  private static List<Long> copies() throws Exception {
    PlaygroundRing ring = playground.ring();
    RowKey row = shownRow();
    return ring.place(row).replicas().stream()
        .map(name -> ring.node(name).copy(row.select()).value())
        .toList();
  }

  @Test
  void keysHaveDifferentReplicasAndEntriesSayWhatTheyAre() throws Exception {
    press("Two rings", "replicas");
    press("Write the row", "QUORUM");
    shows("#verdict", "The write reached B, C and D");
    press("Write another key", "different replicas");
    shows("#verdict", "The write reached A, D and E");
    press("Create a table", "One leader");
    String change = browser.text("#metadata .clients text");
    assertThat(change).matches("create table \\w+");
    for (String node : List.of("A", "B", "C", "D", "E")) {
      shows("#logs [data-name=" + node + "]", change);
    }
    assertThat(browser.texts("#logs .leader")).hasSize(1);
  }

  @Test
  void aReadIsStaleUnlessTheSetsOverlap() throws Exception {
    press("R + W > N", "cut the link");
    press("Write to two", "reached B and C");
    press("Read from one", "stale");
    shows("#verdict", "No overlap");
    assertThat(copies()).containsExactly(2L, 2L, 1L);
    press("Read from two", "always overlap");
    shows("#verdict", "They must overlap: here in C");
    shows("#data .nodes [data-name=D]", "v1 → v2");
    shows("#choice [aria-pressed=true]", "D");
    assertThat(copies()).containsExactly(2L, 2L, 2L);
  }

  @Test
  void aMinorityTakesAWriteAndRefusesASchemaChange() throws Exception {
    press("Partition", "network splits");
    shows("#leader", "A leads");
    press("Split the network", "The majority has elected");
    press("Write in the minority", "accepts the write");
    assertThat(copies()).containsExactly(2L, 1L, 1L);
    press("Change the schema there", "refuses");
    PlaygroundNode minority = playground.ring().node("A");
    Statement quorumRead = shownRow().select().withConsistency(ConsistencyLevel.QUORUM);
    assertThatThrownBy(() -> minority.execute(quorumRead)).isInstanceOf(ServerException.class);
    press("Try the majority", "stale row");
    String change = browser.text("#metadata .clients [data-name=D] text");
    shows("#logs [data-name=D]", change);
    assertThat(browser.text("#logs [data-name=A]")).doesNotContain(change);
    press("Heal the network", "needs a majority");
    assertThat(copies()).containsExactly(2L, 2L, 2L);
    shows("#logs [data-name=A]", change);
  }

  @Test
  void anAcknowledgedWriteIsLostWhereRaftRefusesTheSecondWriter() throws Exception {
    press("AP and CP", "same seat");
    press("Anna goes first", "acknowledge");
    press("Ben does the same", "two owners");
    assertThat(copies()).containsExactly(3L, 2L, 2L);
    press("Heal the network", "is gone");
    assertThat(copies()).containsExactly(3L, 3L, 3L);
    shows("#metadata .clients [data-name=A]", "already exists");
    // Each log has both entries, and only that of Ben is refused.
    assertThat(browser.texts("#logs .refused")).hasSize(5).allMatch(it -> it.contains("refused"));
  }

  @Test
  void anElectionShowsTimersAndAMajorityOfVotes() throws Exception {
    press("Election", "election timer");
    browser.await(() -> assertThat(browser.texts("#metadata .timer")).hasSize(4));
    press("Kill the leader", "won term");
    assertThat(browser.text("#caption")).containsPattern("^[B-E] won .* [34] of 5 votes");
    shows("#metadata .nodes .leader", "voted for itself");
    press("Restart the old leader", "becomes a follower");
    shows("#metadata .nodes [data-name=A]", "follower");
  }

  @Test
  void aReplicaCatchesUpByHintsAndByAntiEntropy() throws Exception {
    press("Catching up", "missed");
    press("Kill D, then write", "hint");
    press("Restart D", "hinted handoff");
    press("Lose a hint", "deleted the hint");
    assertThat(copies()).containsExactly(3L, 3L, 2L);
    press("Heal the network", "anti-entropy");
    assertThat(copies()).containsExactly(3L, 3L, 3L);
  }

  @Test
  void updatesAreLostWithoutIfOrTransactions() throws Exception {
    press("Lost updates", "deposit is lost");
    shows(".total", "110 of 120");
    press("Try with IF", "in one step");
    shows(".total", "120 of 120");
    press("Send money in batches", "overwrites");
    shows(".total", "270 of 300");
    press("Try with transactions", "No money is lost");
    shows(".total", "300 of 300");
  }

  @Test
  void aClickCutsALinkAndAPausedReplicaStopsAll() throws Exception {
    press("Two rings", "replicas");
    clickOn("#data .links [data-name=AC]");
    press("Write", "Click a link");
    assertThat(playground.cuts()).containsExactly("AC");
    assertThat(copies()).containsExactly(2L, 1L, 2L);
    press("Heal all", "Click a link");

    press("D", "Click a link");
    press("Pause", "Click a link");
    press("A", "Click a link");
    browser.evaluate("document.getElementById('level').value = 'ALL'");
    press("Read", "The node answered");
    shows("#verdict", "The read did not get R answers");
    press("Heal all", "Click a link");
    press("Read", "Click a link");
    shows("#data .clients", "✓ v2");
  }

  @Test
  void noFollowerIsAheadOfItsLeaderWhileTheLogGrows() throws Exception {
    press("Two rings", "replicas");
    PlaygroundRing ring = playground.ring();
    CompletableFuture<Void> changes =
        CompletableFuture.runAsync(() -> {
          for (int change = 0; change < 40; change++) {
            String comment = "ALTER TABLE shop.items WITH comment = '" + change + "'";
            ring.node("A").execute(Statement.of(comment));
          }
        });
    RowKey row = shownRow();
    int compared = 0;
    while (!changes.isDone() || compared == 0) {
      List<RaftView> logs =
          ring.view(row, Set.of(), "").nodes().stream().map(NodeView::raft).toList();
      for (RaftView leader : logs.stream().filter(log -> "LEADER".equals(log.role())).toList()) {
        assertThat(logs)
            .filteredOn(log -> log.entries().getLast().term() == leader.term())
            .allMatch(log -> log.entries().getLast().index() <= leader.entries().getLast().index());
        compared++;
      }
    }
    changes.join();
  }

  /** Runs last, because it replaces the cluster. */
  @Test
  @Order(Integer.MAX_VALUE)
  void aDataCentreThatIsCutOffKeepsItsLocalQuorum() throws Exception {
    press("Two data centres", "two replicas in America");
    press("Cut off Europe", "refuses");
    press("Use LOCAL_QUORUM", "stale");
    assertThat(copies()).containsExactly(1L, 1L, 2L);
    press("Heal the network", "agree again");
    assertThat(copies()).containsExactly(2L, 2L, 2L);
  }

  @Test
  void otherSitesAndBadRequestsAreRefused() throws Exception {
    String own = URI.create(server.url()).getAuthority();
    String kill = "POST /node?node=A&action=KILL";
    assertThat(send(kill, own, "http://evil.example")).startsWith("HTTP/1.1 403");
    assertThat(send(kill, own, "http://127.0.0.1:1")).startsWith("HTTP/1.1 403");
    assertThat(send(kill, own, "")).startsWith("HTTP/1.1 403");
    assertThat(send(kill, "evil.example", "http://evil.example")).startsWith("HTTP/1.1 403");
    assertThat(send("GET /state", "evil.example", "")).startsWith("HTTP/1.1 403");
    assertThat(send("GET /node?node=A&action=KILL", own, "")).startsWith("HTTP/1.1 404");
    assertThat(send("GET /../Playground.class", own, "")).startsWith("HTTP/1.1 404");
    assertThat(playground.ring().node("A").isRunning()).isTrue();

    String origin = "http://" + own;
    browser.awaitText("Free play");
    browser.await(() -> assertThat(browser.text("body:not(.watching) h1")).isNotEmpty());
    String tab = "&tab=" + browser.evaluate("sessionStorage.getItem('tab')");
    assertThat(send(kill, own, origin)).startsWith("HTTP/1.1 409");
    assertThat(send("POST /node?node=A&action=HEAL" + tab, own, origin)).startsWith("HTTP/1.1 200");
    assertThat(send("POST /node?node=F&action=HEAL" + tab, own, origin))
        .endsWith("node must be a letter from A to E");
    assertThat(send("POST /create-table?node=A&table=a%20b" + tab, own, origin))
        .endsWith("table must be up to 20 lowercase letters and digits");
    assertThat(send("GET /", own, "")).contains("default-src 'none'").doesNotContain("unsafe");
  }

  /** Uses a socket, because the HTTP clients of the JDK do not send another {@code Host}. */
  private static String send(String request, String host, String origin) throws IOException {
    try (Socket socket = new Socket("127.0.0.1", URI.create(server.url()).getPort())) {
      String head =
          request
              + " HTTP/1.1\r\nConnection: close\r\nHost: "
              + host
              + (origin.isEmpty() ? "" : "\r\nOrigin: " + origin)
              + "\r\n\r\n";
      socket.getOutputStream().write(head.getBytes(StandardCharsets.UTF_8));
      return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }
  }
}
