package io.quorate.tools.demo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.client.RequestError;
import io.quorate.client.Statement;
import io.quorate.node.Browser;
import io.quorate.node.Patience;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.system.Subnet;
import io.quorate.system.TestLauncher;
import io.quorate.tools.cluster.LocalCluster;
import io.quorate.tools.demo.PlaygroundNode.Action;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * If this breaks, the playground tells a newcomer something that the cluster does not do, or
 * another web site can press its buttons.
 */
@Tag("slow")
class PlaygroundTest {

  @TempDir private static Path directory;
  private static Playground playground;
  private static PlaygroundServer server;
  private static Browser browser;

  @BeforeAll
  static void start() throws Exception {
    browser = new Browser(directory.resolve("profile"));
    TestLauncher.install(directory);
    LocalCluster cluster =
        new LocalCluster(directory.resolve("cluster"), "256m", new PrintWriter(new StringWriter()));
    playground = new Playground(cluster, Subnet.reserve().address(1));
    playground.start();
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

  @BeforeEach
  void everythingWorks() {
    playground.nodes().forEach(node -> playground.apply(node, Action.HEAL));
    for (int node = 1; node <= Playground.NODES; node++) {
      shows("#node" + node + " h3", ".*running");
    }
    for (String client : List.of("ONE", "QUORUM", "ALL", "LOCAL_QUORUM", "SERIAL", "schema")) {
      says(client, "works( with stale reads)?");
    }
  }

  private static void shows(String selector, String pattern) {
    Patience.await()
        .failFast(() -> assertThat(browser.text("#error:not([hidden])")).isEmpty())
        .untilAsserted(() -> assertThat(browser.text(selector)).matches(pattern));
  }

  private static void says(String client, String verdict) {
    shows("#client-" + client + " .verdict", verdict);
  }

  @Test
  void withTwoOfThreeNodesKilledOnlyOneWorks() {
    browser.click("A lost majority");
    shows("#scene-text", "All three nodes are up.*");
    browser.click("Kill node 3");
    shows("#scene-text", "ALL has stopped.*");
    browser.click("Kill node 2");
    shows("#scene-text", "One node is not a majority.*");
    says("QUORUM", "does not work");
    says("SERIAL", "does not work");
    says("schema", "does not work");
    says("ONE", "works");
    shows("#node1", "(?s).*no leader.*nodes seen up 1.*hints for others [1-9].*");

    PlaygroundNode survivor = playground.nodes().getFirst();
    Statement select = Statement.of("SELECT * FROM traffic.numbers WHERE key = 'ONE1'");
    assertThat(survivor.execute(select.withConsistency(ConsistencyLevel.ONE)).rows()).hasSize(1);
    assertThatThrownBy(() -> survivor.execute(select.withConsistency(ConsistencyLevel.QUORUM)))
        .isInstanceOf(RequestError.class);
    assertThatThrownBy(() -> survivor.execute(Statement.of("DROP TABLE traffic.changing")))
        .isInstanceOf(RequestError.class);

    browser.click("Restart node 2");
    browser.click("Restart node 3");
    says("ALL", "works");
    shows("#node1", "(?s).*nodes seen up 3.*hints for others 0.*");
  }

  @Test
  void aPausedNodeStopsAllUntilItResumes() {
    browser.click("Pause node 2");
    says("ALL", "does not work");
    says("QUORUM", "works");
    browser.click("Resume node 2");
    shows("#node2 h3", ".*running");
    says("ALL", "works");
  }

  @Test
  void theSceneExplainsAStaleReadFromItsTraces() {
    browser.click("A stale read");
    browser.click("Cut off node 3, write and read");
    shows(".explanation", "The read was stale.* by node [12]\\. .* by node 3 .* not greater .*");
    // Node 1 may know by now that node 3 is down.
    shows(".traces", ".*(asking node 3 to store|keeping a hint for node 3).*");
    browser.click("Try with quorums");
    shows(".explanation", "The read failed.*");
    browser.click("Write again, read at node 2");
    shows(".explanation", "The read was fresh.* by nodes 1 and 2\\. .* by nodes 1 and 2 .*");
  }

  @Test
  void theSceneShowsReadRepairAndAntiEntropy() {
    browser.click("A replica catches up");
    browser.click("Let node 3 miss a write");
    shows("#scene-text", "We killed node 3.*");
    browser.click("Read from all three");
    shows("#scene-text", ".*That is read repair.*");
    shows("#copy3", "Node 3 \\d+ newest");
    browser.click("Miss another write");
    browser.click("Wait (about a minute)");
    shows("#scene-text", ".*That is anti-entropy.*");
    shows("#copy3", "Node 3 \\d+ newest");
  }

  @Test
  void aSlowNodeGivesStaleReadsAtOneAndFreshReadsAtQuorum() throws Exception {
    browser.click("Slow node 3");
    shows("#node3 h3", ".*slow");
    browser.evaluate("with (document.forms.request) { n.value = 3; w.value = r.value = 1 }");
    browser.evaluate("with (document.forms.request) { writer.value = 1; reader.value = 3 }");
    // The read has 100 ms to overtake the write. A busy machine may need several attempts.
    Patience.await()
        .until(() -> {
          browser.click("Write, then read");
          shows(".explanation", "The read was .*");
          return browser.text(".explanation").startsWith("The read was stale");
        });
    browser.evaluate("with (document.forms.request) { w.value = r.value = 2 }");
    browser.click("Write, then read");
    shows(".explanation", "The read was fresh.* is greater than N.*");
    says("ALL", "works");
  }

  @Test
  void theSceneLosesAnUpdateUnlessItUsesIf() {
    browser.click("A lost update");
    browser.click("Let both deposit");
    shows(".explanation", "The balance is 110.*");
    browser.click("Try with IF");
    shows(".explanation", "The balance is 120.*");
  }

  @Test
  void theBankLosesMoneyUnlessItUsesTransactions() {
    browser.click("A bank");
    browser.click("Send with logged batches");
    shows(".explanation", "The total is 270.*");
    browser.click("Send with transactions");
    shows(".explanation", "The total is 300.*");
  }

  @Test
  void aDataCentreThatIsCutOffKeepsItsLocalQuorum() {
    browser.click("A data centre is cut off");
    browser.click("Cut off west");
    says("QUORUM", "works only at nodes 1 and 2");
    says("LOCAL_QUORUM", "works with stale reads");
    shows("#client-LOCAL_QUORUM:has(rect.stale) strong", "LOCAL_QUORUM");
    shows("#client-QUORUM:not(:has(rect.stale)) strong", "QUORUM");
  }

  @Test
  void otherSitesAndBadRequestsAreRefused() throws IOException {
    String own = URI.create(server.url()).getAuthority();
    String kill = "POST /node?node=1&action=KILL";
    assertThat(send(kill, own, "http://evil.example")).startsWith("HTTP/1.1 403");
    assertThat(send(kill, own, "http://127.0.0.1:1")).startsWith("HTTP/1.1 403");
    assertThat(send(kill, own, "")).startsWith("HTTP/1.1 403");
    assertThat(send(kill, "evil.example", "http://evil.example")).startsWith("HTTP/1.1 403");
    assertThat(send("GET /state", "evil.example", "")).startsWith("HTTP/1.1 403");
    assertThat(send("GET /node?node=1&action=KILL", own, "")).startsWith("HTTP/1.1 404");
    assertThat(send("GET /../Playground.class", own, "")).startsWith("HTTP/1.1 404");
    assertThat(playground.nodes()).allMatch(PlaygroundNode::isRunning);

    assertThat(send("POST /node?node=1&action=HEAL", own, "http://" + own))
        .startsWith("HTTP/1.1 200");
    assertThat(send("POST /node?node=4&action=HEAL", own, "http://" + own))
        .endsWith("node must be a number from 1 to 3");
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
