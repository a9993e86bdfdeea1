package io.quorate.system.drivers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;

import io.quorate.client.ConnectionException;
import io.quorate.client.Session;
import io.quorate.client.SessionBuilder;
import io.quorate.environment.real.CertificateAuthority;
import io.quorate.node.TestTimeout;
import io.quorate.system.Clients;
import io.quorate.system.ForkedNode;
import io.quorate.system.Subnet;
import io.quorate.system.TestCluster;
import io.quorate.system.TestLauncher;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * If this breaks, our driver loses nodes in a cloud, where their addresses change or cannot be
 * reached.
 */
@Tag("soak")
class DriverAddressesTest {
  private static final String QUERY = "SELECT host_id FROM system.local";

  private final Subnet subnet = Subnet.reserve();
  private final List<ForkedNode> nodes = new ArrayList<>();

  @TempDir Path directory;

  @AfterEach
  void killNodes() {
    nodes.forEach(ForkedNode::close);
    nodes.clear();
  }

  /** Returns the number of different nodes that answer some statements. */
  private static long answering(Session session) {
    return IntStream.range(0, 12)
        .mapToObj(_ -> session.execute(QUERY).first().value("host_id"))
        .distinct()
        .count();
  }

  /**
   * An application in a JVM of its own, whose DNS is a file. For each line, it prints the nodes
   * that its two sessions use.
   */
  static final class PodClient {
    public static void main(String[] arguments) {
      SessionBuilder builder = Session.builder().contactPoint("quorate").tls(Path.of(arguments[0]));
      try (Session all = builder.build();
          Session one = builder.onlyContactPoints().build()) {
        while (IO.readln() != null) {
          try {
            IO.println(answering(all) + " of " + all.nodes().size() + ", and " + answering(one));
          } catch (ConnectionException e) {
            IO.println(e.getMessage());
          }
        }
      }
    }
  }

  /** Starts three nodes with the names of the chart. The first address of the service is dead. */
  private void startPods(int... addresses) throws IOException {
    killNodes();
    StringBuilder hosts = new StringBuilder(subnet.address(99) + " quorate\n");
    for (int pod = 0; pod < 3; pod++) {
      hosts.append("%s pod%d quorate\n".formatted(subnet.address(addresses[pod]), pod));
    }
    Files.writeString(directory.resolve("hosts"), hosts);
    for (int pod = 0; pod < 3; pod++) {
      String yaml =
          """
          data_directory: ../pod%1$d
          broadcast_address: pod%1$d
          seeds: [pod0, pod1, pod2]
          tls_certificate_file: ../pod%1$d.crt
          tls_key_file: ../pod%1$d.key
          """
              .formatted(pod);
      nodes.add(
          new ForkedNode(
              directory, subnet.address(addresses[pod]), yaml, TestLauncher.java(dns())));
    }
    nodes.forEach(ForkedNode::awaitReady);
  }

  private String dns() {
    return "-Djdk.net.hosts.file=" + directory.resolve("hosts");
  }

  private void issue(int pod, String host) throws IOException {
    CertificateAuthority.in(directory)
        .node(List.of(host), Duration.ofDays(365))
        .write(directory, "pod" + pod);
  }

  private static void awaitUse(Process client, String expected) {
    TestTimeout.await()
        .untilAsserted(() -> {
          client.outputWriter().append('\n').flush();
          assertThat(client.inputReader().readLine()).isEqualTo(expected);
        });
  }

  @Test
  void podsShareOneNameAndChangeTheirAddresses() throws Exception {
    issue(0, "quorate");
    issue(1, subnet.address(2));
    issue(2, "another-service");
    startPods(1, 2, 3);
    Path log = directory.resolve("client.log");
    Process client =
        new ProcessBuilder(
                TestLauncher.java(
                    dns(),
                    "-Dsun.net.inetaddr.ttl=1",
                    PodClient.class.getName(),
                    directory.resolve("ca.crt").toString()))
            .redirectError(log.toFile())
            .start();
    try {
      TestTimeout.await()
          .untilAsserted(() ->
              assertThat(log)
                  .content()
                  .contains(subnet.address(3) + ":9042 cannot be reached with TLS"));
      awaitUse(client, "2 of 3, and 1");
      issue(1, "quorate");
      issue(2, "quorate");
      awaitUse(client, "3 of 3, and 1");
      startPods(11, 12, 13);
      awaitUse(client, "3 of 3, and 1");
      startPods(12, 11, 3);
      awaitUse(client, "3 of 3, and 1");
    } finally {
      client.destroyForcibly();
    }
  }

  /** The nodes announce a port that is closed, like addresses behind NAT. */
  @Test
  void onlyALoadBalancerCanBeReachedAndItForgetsConnections() throws Exception {
    String balancer = subnet.address(9);
    try (TestCluster cluster =
            new TestCluster(directory, subnet)
                .forked()
                .with("broadcast_rpc_port: 9")
                .startNodes(2);
        ClientProxy proxy =
            new ClientProxy(
                InetAddress.getByName(balancer), List.of(cluster.contact(1), cluster.contact(2)));
        Session session = Clients.builder().contactPoint(balancer, ClientProxy.PORT).build()) {
      Object first = session.execute(QUERY).first().value("host_id");
      proxy.forgetConnections();
      TestTimeout.await().alias("the idle session connects again").until(proxy::hasNewConnection);
      TestTimeout.await().ignoreExceptions().until(() -> answering(session) == 1);
      cluster.kill(1);
      TestTimeout.await()
          .ignoreExceptions()
          .until(() -> !first.equals(session.execute(QUERY).first().value("host_id")));
    }
  }

  private static int freePort() {
    try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getByName("::1"))) {
      return socket.getLocalPort();
    } catch (IOException e) {
      return abort("needs IPv6: " + e);
    }
  }

  @Test
  void allAddressesAreIpv6() throws Exception {
    issue(0, "::1");
    int[] ports = IntStream.generate(DriverAddressesTest::freePort).distinct().limit(6).toArray();
    for (int i = 0; i < 2; i++) {
      String yaml =
          """
          listen_address: "::1"
          seeds: ["[::1]:%d", "[::1]:%d"]
          internode_port: %d
          native_transport_port: %d
          admin_port: %d
          tls_certificate_file: ../pod0.crt
          tls_key_file: ../pod0.key
          """
              .formatted(ports[0], ports[1], ports[i], ports[2 + i], ports[4 + i]);
      nodes.add(new ForkedNode(directory, "node" + i, yaml));
    }
    nodes.forEach(ForkedNode::awaitReady);
    try (Session session =
        Clients.builder()
            .contactPoint("[::1]:" + ports[2])
            .tls(directory.resolve("ca.crt"))
            .build()) {
      TestTimeout.await().until(() -> answering(session) == 2);
      nodes.getFirst().stop();
      assertThat(answering(session)).isOne();
    }
  }
}
