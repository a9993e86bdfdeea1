package io.quorate.system.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorate.client.Session;
import io.quorate.client.SessionBuilder;
import io.quorate.client.Statement;
import io.quorate.environment.real.CertificateAuthority;
import io.quorate.environment.real.CertifiedKey;
import io.quorate.lab.AllCommands;
import io.quorate.node.TestTimeout;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.system.Clients;
import io.quorate.system.ForkedNode;
import io.quorate.system.Subnet;
import io.quorate.system.TestCluster;
import io.quorate.system.TestLauncher;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** If this breaks, a wrong clock or a late renewal locks nodes out until they are restarted. */
@Tag("soak")
class CertificateTimesTest {
  private final Subnet subnet = Subnet.reserve();

  @TempDir Path directory;

  /** Returns the command of a JVM whose wall clock is off by the offset in the file "clock". */
  private List<String> withClock(String offset, String... words) throws Exception {
    Process faketime =
        new ProcessBuilder("sh", "-c", "faketime -m -f +0 printenv LD_PRELOAD").start();
    assumeTrue(faketime.waitFor() == 0, "needs faketime");
    List<String> command =
        new ArrayList<>(
            List.of(
                "env",
                "LD_PRELOAD=" + faketime.inputReader().readLine(),
                "FAKETIME_TIMESTAMP_FILE=" + setClock(offset),
                "FAKETIME_CACHE_DURATION=1",
                "FAKETIME_DONT_FAKE_MONOTONIC=1",
                "FAKETIME_FORCE_MONOTONIC_FIX=0"));
    command.addAll(TestLauncher.java(words));
    return command;
  }

  private Path setClock(String offset) throws IOException {
    return Files.move(
        Files.writeString(directory.resolve("next"), offset + "\n"),
        directory.resolve("clock"),
        StandardCopyOption.ATOMIC_MOVE);
  }

  private String readiness(int node) {
    return Clients.admin(subnet.address(node)).ask("GET", "/health/ready", Map.of()).body().strip();
  }

  @Test
  void aNodeThatStartsAheadIsAcceptedWhenItsClockIsCorrected() throws Exception {
    Files.writeString(directory.resolve("secret"), "0123456789abcdef".repeat(2));
    try (TestCluster cluster =
        new TestCluster(directory, subnet)
            .forked()
            .with("cluster_secret_file: ../secret")
            .startNodes(2)) {
      ForkedNode ahead = cluster.forkedNode(2).restartWith(withClock("+3h")).awaitReady();
      TestTimeout.await()
          .until(() ->
              ahead.output().contains("ahead of the other nodes")
                  || cluster.forkedNode(1).output().contains("behind the other nodes"));
      setClock("+0");
      cluster.awaitSettled();
      assertThat(cluster.forkedNode(1).log()).doesNotContain("TLS has failed");
    }
  }

  @Test
  void anAuthorityFromAClockThatWasAheadIsValid() throws Exception {
    List<String> command =
        withClock("+3h", AllCommands.class.getName(), "certificates", "--node", "127.0.0.1");
    assertThat(new ProcessBuilder(command).directory(directory.toFile()).start().waitFor())
        .isZero();
    Path files = directory.resolve("certificates");
    CertifiedKey.read(files.resolve("ca.crt"), files.resolve("ca.key"))
        .certificate()
        .checkValidity();
  }

  private void issue(int node, Duration validity) throws IOException {
    CertificateAuthority.in(directory)
        .node(List.of(subnet.address(node)), validity)
        .write(directory.resolve(subnet.address(node)), "node");
  }

  @Test
  void anExpiredCertificateIsReportedAndRenewedWithoutARestart() throws Exception {
    issue(1, Duration.ofDays(365));
    issue(2, Duration.ofDays(365));
    String settings =
        "tls_certificate_file: node.crt\ntls_key_file: node.key\ntls_ca_file: ../ca.crt\nclient_tls: required";
    SessionBuilder driver =
        Clients.builder()
            .contactPoint(subnet.address(1))
            .onlyContactPoints()
            .tls(directory.resolve("ca.crt"));
    try (TestCluster cluster =
            new TestCluster(directory, subnet).forked().with(settings).startNodes(2);
        Session session = driver.build()) {
      session.execute(
          "CREATE KEYSPACE k WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 2}");
      session.execute("CREATE TABLE k.t (id int PRIMARY KEY)");
      Statement write =
          Statement.of("INSERT INTO k.t (id) VALUES (1)").withConsistency(ConsistencyLevel.ALL);
      session.execute(write);

      issue(1, Duration.ofSeconds(15));
      TestTimeout.await()
          .until(() -> readiness(1).equals("not ready: the certificate has expired"));
      session.execute(write); // open connections stay
      assertThat(
              Clients.admin(subnet.address(1))
                  .ask("GET", "/health/ready", Map.of("for", "clients"))
                  .isOk())
          .isFalse();
      assertThat(cluster.tool(0, "info")).contains("expired");
      assertThatThrownBy(driver::build)
          .hasMessageContaining("its certificate is not valid at this time");
      ForkedNode second = cluster.forkedNode(2).restart();
      TestTimeout.await().until(() -> second.output().contains("the certificate has expired"));

      issue(1, Duration.ofDays(365));
      second.awaitReady();
      TestTimeout.await().ignoreExceptions().untilAsserted(() -> session.execute(write));
      TestTimeout.await().until(() -> readiness(1).equals("ready") && readiness(2).equals("ready"));
    }
  }
}
