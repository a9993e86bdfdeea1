package io.quorate.system.ownership;

import static org.assertj.core.api.Assertions.assertThat;

import com.datastax.oss.driver.api.core.AllNodesFailedException;
import com.datastax.oss.driver.api.core.ConsistencyLevel;
import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.cql.Row;
import com.datastax.oss.driver.api.core.cql.SimpleStatement;
import com.datastax.oss.driver.api.core.metadata.Node;
import io.quorate.node.TestTimeout;
import io.quorate.system.ForkedNode;
import io.quorate.system.Subnet;
import io.quorate.system.TestLauncher;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The nodes have host names, and come back with other addresses, as in Kubernetes. If this breaks,
 * drivers lose such a node, or take it for another one.
 */
@Tag("soak")
class NewAddressTest {
  private static final Subnet SUBNET = Subnet.reserve();

  @TempDir Path directory;

  /** The last part of the address of each node. */
  private final Map<Integer, Integer> addresses = new TreeMap<>(Map.of(1, 1, 2, 2, 3, 3));

  private final Map<Integer, ForkedNode> running = new TreeMap<>();
  private final Map<Integer, UUID> hostIds = new TreeMap<>();
  private CqlSession session;

  @BeforeEach
  void start() throws Exception {
    for (int node = 1; node <= 3; node++) {
      start(node, node);
    }
    for (ForkedNode server : running.values()) {
      server.awaitReady();
    }
    session =
        CqlSession.builder().addContactPoint(client(1)).withLocalDatacenter("datacenter1").build();
    change(
        "CREATE KEYSPACE IF NOT EXISTS app WITH replication = {'class': 'SimpleStrategy',"
            + " 'replication_factor': 3}");
    change("CREATE TABLE IF NOT EXISTS app.t (k int PRIMARY KEY)");
    for (int node = 1; node <= 3; node++) {
      hostIds.put(node, at(client(node)));
    }
  }

  /** Changes the schema. On a busy machine the metadata ring can be without a leader at first. */
  private void change(String statement) {
    TestTimeout.await().ignoreExceptions().until(() -> session.execute(statement).wasApplied());
  }

  @AfterEach
  void stop() {
    if (session != null) {
      session.close();
    }
    running.values().forEach(ForkedNode::close);
  }

  private static InetSocketAddress client(int address) {
    return new InetSocketAddress(SUBNET.address(address), 9042);
  }

  private UUID at(InetSocketAddress address) {
    return session.getMetadata().findNode(address).map(Node::getHostId).orElseThrow();
  }

  /** Starts a node at an address, to which its name leads from now on. */
  private void start(int node, int address) throws IOException {
    addresses.put(node, address);
    StringBuilder hosts = new StringBuilder();
    addresses.forEach((name, last) ->
        hosts.append(SUBNET.address(last)).append(" node").append(name).append(".test\n"));
    Files.writeString(directory.resolve("hosts"), hosts);
    String yaml =
        """
        data_directory: ../node%1$d
        broadcast_address: node%1$d.test
        seeds: [node1.test, node2.test, node3.test]
        shards: 1
        """
            .formatted(node);
    List<String> java = TestLauncher.java("-Djdk.net.hosts.file=" + directory.resolve("hosts"));
    running.put(node, new ForkedNode(directory, SUBNET.address(address), yaml, java));
  }

  private ForkedNode server(int node) {
    return Objects.requireNonNull(running.get(node));
  }

  /** Waits until the driver uses a node at its present address. */
  private void awaitUse(int node) {
    InetSocketAddress address = client(Objects.requireNonNull(addresses.get(node)));
    TestTimeout.await()
        // The open connection may be the control connection, while the pool still has none.
        .ignoreExceptionsInstanceOf(AllNodesFailedException.class)
        .untilAsserted(() -> {
          Node known = session.getMetadata().getNodes().get(hostIds.get(node));
          assertThat(known).isNotNull();
          assertThat(known.getEndPoint().resolve()).isEqualTo(address);
          assertThat(known.getOpenConnections()).isPositive();
          Row local =
              session
                  .execute(
                      SimpleStatement.newInstance("SELECT host_id, rpc_address FROM system.local")
                          .setNode(known))
                  .one();
          assertThat(Objects.requireNonNull(local).getUuid(0)).isEqualTo(hostIds.get(node));
          assertThat(local.getInetAddress(1)).isEqualTo(address.getAddress());
        });
  }

  private void writeToAll() {
    TestTimeout.await()
        .ignoreExceptions()
        .until(() ->
            session
                .execute(
                    SimpleStatement.newInstance("INSERT INTO app.t (k) VALUES (1)")
                        .setConsistencyLevel(ConsistencyLevel.ALL))
                .wasApplied());
  }

  @Test
  void aConnectedDriverFollowsTheNodes() throws Exception {
    server(3).kill();
    start(3, 13);
    server(3).awaitReady();
    awaitUse(3);
    writeToAll();
    assertThat(session.execute("SELECT native_address FROM system.peers_v2").all()).hasSize(2);

    // Two nodes exchange their addresses.
    server(2).kill();
    server(3).kill();
    start(2, 13);
    start(3, 2);
    server(2).awaitReady();
    server(3).awaitReady();
    for (int node = 1; node <= 3; node++) {
      awaitUse(node);
    }
    writeToAll();
    assertThat(session.getMetadata().getNodes()).hasSize(3);
  }
}
