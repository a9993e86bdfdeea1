package io.quorate.system.ownership;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.Session;
import io.quorate.client.Statement;
import io.quorate.node.TestTimeout;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.system.Clients;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** If this breaks, the network of a cloud makes a cluster lose rows, or its quorum. */
@Tag("soak")
class MovingPodsTest {
  private static final int ROWS = 30;
  private static final List<String> WITHOUT_EPOLL = List.of("-Dio.netty.transport.noNative=true");

  @TempDir Path directory;
  @AutoClose private Pods pods;
  private int nextKey;

  private void startByAddress(int node, int last, int firstSeed) throws IOException {
    List<String> seeds =
        IntStream.range(firstSeed, firstSeed + 3)
            .mapToObj(seed -> '"' + pods.address(seed) + '"')
            .toList();
    pods.start(node, last, "seeds: " + seeds + "\n", List.of());
  }

  private void startByName(int node, int last) throws IOException {
    String settings =
        """
        broadcast_address: node%d.test
        broadcast_rpc_address: %s
        seeds: [node1.test, node2.test, node3.test]
        """;
    pods.start(node, last, settings.formatted(node, pods.address(last)), WITHOUT_EPOLL);
  }

  private void startCluster(boolean isIpv6, boolean hasNames) throws IOException {
    pods = new Pods(directory, isIpv6);
    for (int node = 1; node <= 3; node++) {
      pods.setRecord(node, node);
      if (hasNames) {
        startByName(node, node);
      } else {
        startByAddress(node, node, 1);
      }
    }
    pods.awaitReady();
    await(
        1,
        "CREATE KEYSPACE IF NOT EXISTS k WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 3}");
    await(1, "CREATE TABLE IF NOT EXISTS k.t (k int PRIMARY KEY, v text)");
    awaitAllLinks();
  }

  private Session connect(int node) {
    return Clients.connect(pods.node(node).address());
  }

  private void await(int node, String cql) {
    try (Session session = connect(node)) {
      TestTimeout.await()
          .ignoreExceptions()
          .untilAsserted(
              () -> session.execute(Statement.of(cql).withConsistency(ConsistencyLevel.ALL)));
    }
  }

  private void awaitAllLinks() {
    for (int node = 1; node <= 3; node++) {
      await(node, "INSERT INTO k.t (k) VALUES (-1)");
    }
  }

  /** No request is repeated. */
  private void assertReadsSeeWrites(int writer, int reader, ConsistencyLevel level, String value) {
    try (Session writes = connect(writer);
        Session reads = connect(reader)) {
      for (int row = 0; row < ROWS; row++, nextKey++) {
        String insert = "INSERT INTO k.t (k, v) VALUES (%d, '%s')".formatted(nextKey, value);
        writes.execute(Statement.of(insert).withConsistency(level));
        String select = "SELECT v FROM k.t WHERE k = " + nextKey;
        assertThat(reads.execute(Statement.of(select).withConsistency(level)))
            .as(select)
            .hasSize(1);
      }
    }
  }

  @ParameterizedTest(name = "IPv6 alone: {0}")
  @ValueSource(booleans = {false, true})
  void twoNodesSwapTheirAddressesAndThenAllGetNewOnes(boolean isIpv6) throws IOException {
    startCluster(isIpv6, false);
    pods.delete(2);
    pods.delete(3);
    startByAddress(2, 3, 1);
    startByAddress(3, 2, 1);
    pods.awaitReady();
    assertReadsSeeWrites(2, 3, ConsistencyLevel.QUORUM, "");

    for (int node = 1; node <= 3; node++) {
      pods.delete(node);
    }
    for (int node = 1; node <= 3; node++) {
      startByAddress(node, 10 + node, 11);
    }
    pods.awaitReady();
    awaitAllLinks();
    await(1, "CREATE TABLE IF NOT EXISTS k.later (k int PRIMARY KEY)");
    assertReadsSeeWrites(1, 3, ConsistencyLevel.QUORUM, "");
    TestTimeout.await()
        .untilAsserted(() ->
            assertThat(pods.node(1).tool(0, "status"))
                .contains(pods.address(11), pods.address(12), pods.address(13)));
  }

  @Test
  void podsAreFoundDespiteStaleNamesAndWithoutEpoll() throws IOException {
    startCluster(false, true);
    pods.delete(3);
    startByName(3, 13);
    pods.awaitReady();
    awaitAllLinks(); // its name still leads nowhere
    pods.setRecord(3, 13);

    pods.delete(2);
    pods.delete(3);
    startByName(2, 13);
    startByName(3, 23);
    pods.awaitReady();
    assertReadsSeeWrites(2, 3, ConsistencyLevel.QUORUM, "");
    pods.setRecord(2, 13);
    pods.setRecord(3, 23);
    awaitAllLinks();
  }

  @Test
  void aCopyOfADiskIsRefused() throws IOException, InterruptedException {
    startCluster(false, false);
    pods.node(3).suspend(true);
    pods.exec(3, "cd \"" + directory + "\"; cp -a node3 node4");
    pods.node(3).suspend(false);
    awaitAllLinks();
    startByAddress(4, 4, 1);
    assertThat(pods.node(4).awaitExit()).isEqualTo(1);
    assertThat(pods.node(4).log()).contains("is a copy of the data directory");
    pods.delete(4);

    pods.exec(3, "touch \"" + directory + "/node4/original-is-off\""); // which is untrue
    startByAddress(4, 4, 1);

    assertThat(pods.node(4).awaitExit()).isEqualTo(1);
    assertThat(pods.node(4).log()).contains("another process runs").doesNotContain("ready: ");
    assertReadsSeeWrites(3, 1, ConsistencyLevel.ALL, "");
  }

  @Test
  void connectionsOutliveAFirewallThatForgetsThem() throws IOException, InterruptedException {
    startCluster(false, true);
    // The firewall knows no connection that is open now, and forgets later ones after 15 s.
    pods.exec(
        3,
        """
        echo 0 > /proc/sys/net/netfilter/nf_conntrack_tcp_loose
        echo 15 > /proc/sys/net/netfilter/nf_conntrack_tcp_timeout_established
        iptables -A INPUT -p tcp -m conntrack --ctstate INVALID -j DROP
        """);
    awaitAllLinks();
    assertThat(pods.node(1).log()).contains("no acknowledgement for");

    Thread.sleep(Duration.ofSeconds(25));
    assertReadsSeeWrites(1, 3, ConsistencyLevel.ALL, "");
  }

  @Test
  void aPathThatDropsLargePacketsFailsNoQuorumAndIsReported() throws IOException {
    startCluster(false, true);
    String large = "x".repeat(5_000);
    pods.exec(3, "iptables -A INPUT -p tcp -m length --length 1200: -j DROP");

    assertReadsSeeWrites(1, 2, ConsistencyLevel.QUORUM, large);
    TestTimeout.await().untilAsserted(() -> assertThat(pods.node(1).log()).contains("the MTU"));
    pods.exec(3, "iptables -F");
    awaitAllLinks();
    assertReadsSeeWrites(1, 3, ConsistencyLevel.ALL, large);
  }
}
