package io.quorate.system.failures;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.all.NodeProcess;
import io.quorate.client.Session;
import io.quorate.node.TestTimeout;
import io.quorate.system.Clients;
import io.quorate.system.Subnet;
import io.quorate.system.TestLauncher;
import io.quorate.tools.cli.AdminClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** If this breaks, a collector of logs that stops takes the node with it. */
@Tag("ci")
@Timeout(300)
class BlockedOutputTest {
  private static final int LINES = 1_500;

  private final String address = Subnet.reserve().address(1);
  private final AdminClient admin = Clients.admin(address);

  @TempDir Path directory;
  private Process node;

  /** The output is a pipe that nobody reads. Each command of the admin port is logged. */
  @BeforeEach
  void fillThePipe() throws IOException {
    Path file =
        Files.writeString(
            directory.resolve("quorate.yaml"), "seeds: none\nlisten_address: " + address);
    node =
        new ProcessBuilder(
                TestLauncher.java(
                    "-Dquorate.ends.with.parent=true",
                    "-Dquorate.founds.automatically=true",
                    NodeProcess.class.getName(),
                    file.toString()))
            .start();
    TestTimeout.await()
        .ignoreExceptions()
        .until(() -> admin.ask("GET", "/health/ready", Map.of()).isOk());
    for (int i = 0; i < LINES; i++) {
      assertThat(
              admin.ask("POST", "/v1/hints/delivery", Map.of("filler", "x".repeat(3_500))).isOk())
          .isTrue();
    }
  }

  @AfterEach
  void kill() {
    node.destroyForcibly().onExit().join();
  }

  @Test
  void requestsGoOnAndLostLinesAreCounted() throws Exception {
    try (Session session = Clients.connect(address)) {
      session.execute(
          "CREATE KEYSPACE k WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 1}");
      session.execute("CREATE TABLE k.t (id int PRIMARY KEY)");
      session.execute("INSERT INTO k.t (id) VALUES (1)");
    }
    assertThat(admin.ask("GET", "/metrics", Map.of()).body())
        .containsPattern("\nquorate_log_lost_lines_total [1-9]");
    TestTimeout.await()
        .until(() ->
            admin
                .ask("GET", "/v1/checkup", Map.of())
                .body()
                .contains("lines of the log were lost"));

    node.toHandle().destroy();
    List<String> lines = node.inputReader().lines().toList();
    long lost =
        lines.stream()
            .filter(line -> line.contains("are lost here"))
            .mapToLong(line -> Long.parseLong(line.split(" ", 3)[1]))
            .sum();
    long arrived = lines.stream().filter(line -> line.contains("filler")).count();
    assertThat(lost).isPositive().isBetween(LINES - arrived, LINES - arrived + 20);
    assertThat(lines.getLast()).endsWith("stopped");
  }

  @Test
  @Tag("soak")
  void theReasonOfAFailureArrivesOnStandardError() throws Exception {
    Files.move(directory.resolve("data"), directory.resolve("gone"));
    assertThat(node.waitFor()).isOne();
    assertThat(node.errorReader().lines().toList().getLast()).contains(directory.toString());
  }

  @Test
  @Tag("soak")
  void theNodeStopsAlthoughNobodyEverReads() throws Exception {
    node.toHandle().destroy();
    assertThat(node.waitFor(TestTimeout.MILLIS, TimeUnit.MILLISECONDS)).isTrue();
  }
}
