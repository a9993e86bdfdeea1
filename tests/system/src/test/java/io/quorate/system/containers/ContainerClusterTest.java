package io.quorate.system.containers;

import static org.assertj.core.api.Assertions.assertThat;

import com.github.dockerjava.api.model.Network.Ipam;
import io.quorate.client.ResultPage;
import io.quorate.client.Session;
import io.quorate.client.Statement;
import io.quorate.protocol.ConsistencyLevel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.testcontainers.containers.Container.ExecResult;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.Network;
import org.testcontainers.containers.wait.strategy.Wait;
import org.testcontainers.images.builder.Transferable;
import org.testcontainers.lifecycle.Startables;

/** If this breaks, nodes in containers do not form a cluster. {@code docker/test.sh} runs it. */
@Tag("docker")
class ContainerClusterTest {

  private static final String SUBNET = "172.31.77.";

  @Test
  void threeContainersServeRequestsAndTolerateALoss() {

    List<GenericContainer<?>> nodes = new ArrayList<>();
    try (Network network =
        Network.builder()
            .createNetworkCmdModifier(create ->
                create.withIpam(
                    new Ipam().withConfig(new Ipam.Config().withSubnet(SUBNET + "0/24"))))
            .build()) {
      for (int i = 1; i <= 3; i++) {
        nodes.add(node(network, SUBNET + (10 + i)));
      }
      // All containers start together, because a new cluster waits for all of its voters.
      try (ExecutorService starters = Executors.newVirtualThreadPerTaskExecutor()) {
        CompletableFuture.allOf(
                nodes.stream()
                    .map(node -> CompletableFuture.runAsync(node::start, starters))
                    .toArray(CompletableFuture<?>[]::new))
            .join();
      }
      try (Session session =
          Session.builder()
              .contactPoint(SUBNET + "11")
              .credentials("admin", "secret")
              .consistency(ConsistencyLevel.QUORUM)
              .build()) {
        session.execute(
            "CREATE KEYSPACE c WITH replication = {'class': 'SimpleStrategy',"
                + " 'replication_factor': 3}");
        session.execute("CREATE TABLE c.t (k int PRIMARY KEY, v int)");
        session.execute("INSERT INTO c.t (k, v) VALUES (1, 1)");
        nodes.get(2).stop();
        ResultPage page =
            session.execute(Statement.of("SELECT v FROM c.t WHERE k = 1").idempotent());
        assertThat(Objects.requireNonNull(page.first()).getInt("v")).isEqualTo(1);
      }
    } finally {
      nodes.forEach(GenericContainer::stop);
    }
  }

  /** The first container is healthy before the two others start, as with {@code depends_on}. */
  @Test
  void threeContainersForCassandraAreOneClusterAndRunTheirScriptOnce() throws Exception {
    try (Network network = Network.newNetwork();
        GenericContainer<?> first = cassandra(network, "c1");
        GenericContainer<?> second = cassandra(network, "c2");
        GenericContainer<?> third = cassandra(network, "c3")) {
      first.start();
      Startables.deepStart(second, third).join();
      assertThat(third.execInContainer("nodetool", "status").getStdout()).contains("3 of 3 nodes");
      String select = "CONSISTENCY ALL; SELECT n FROM c.runs";
      ExecResult count = second.execInContainer("env", "CQLSH_HOST=c3", "cqlsh", "-e", select);
      assertThat(count.getStdout()).as(count.getStderr()).contains(" 1\n");
      assertThat(second.execInContainer("env", "CQLSH_HOST=c9", "cqlsh", "-e", select).getStderr())
          .contains("unknown host c9");
    }
  }

  private static GenericContainer<?> cassandra(Network network, String name) {
    String script =
        """
        CREATE KEYSPACE IF NOT EXISTS c
            WITH replication = {'class': 'NetworkTopologyStrategy', 'east': 3};
        CREATE TABLE IF NOT EXISTS c.runs (k int PRIMARY KEY, n counter);
        UPDATE c.runs SET n = n + 1 WHERE k = 0;
        """;
    return new GenericContainer<>(Compose.IMAGE)
        .withNetwork(network)
        .withNetworkAliases(name)
        .withCommand("cassandra", "-f")
        .withEnv("QUORATE_ALLOW_ANONYMOUS", "true")
        .withEnv("CASSANDRA_SEEDS", "c1,c2")
        .withEnv("CASSANDRA_ENDPOINT_SNITCH", "GossipingPropertyFileSnitch")
        .withEnv("CASSANDRA_DC", "east")
        .withCopyToContainer(Transferable.of(script), "/docker-entrypoint-initdb.d/init.cql")
        .waitingFor(
            Wait.forLogMessage("Startup complete\\s", 1).withStartupTimeout(Duration.ofMinutes(3)));
  }

  private static GenericContainer<?> node(Network network, String address) {
    return new GenericContainer<>(Compose.IMAGE)
        .withNetwork(network)
        .withCreateContainerCmdModifier(command -> command.withIpv4Address(address))
        .withEnv("QUORATE_SUPERUSER_PASSWORD", "secret")
        .withEnv("QUORATE_CLIENT_TLS", "off")
        .withEnv("QUORATE_JAVA_OPTS", "-Dquorate.founds.automatically=true")
        .withEnv("QUORATE_CLUSTER_SECRET", "0123456789abcdef".repeat(2))
        .withEnv("QUORATE_SEEDS", "[" + SUBNET + "11, " + SUBNET + "12, " + SUBNET + "13]")
        .waitingFor(Wait.forHealthcheck().withStartupTimeout(Duration.ofMinutes(2)));
  }
}
