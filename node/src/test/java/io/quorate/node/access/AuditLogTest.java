package io.quorate.node.access;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.environment.Environment;
import io.quorate.environment.FileSystem;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.environment.simulated.SimulatedWorld;
import io.quorate.node.access.AuditEvent.Kind;
import io.quorate.node.config.AuditSettings;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** If this breaks, the audit log fills the disk or the memory, or loses events without a trace. */
class AuditLogTest {
  private static final Path DIRECTORY = Path.of("/audit");
  private static final long MAX_BYTES = 4 << 20;

  private final SimulatedWorld world = new SimulatedWorld(1);
  private final SimulatedHost host = world.addHost("10.0.0.1", 1);
  private Environment environment = host.boot();
  private AuditLog audit = open();

  private AuditLog open() {
    return new AuditLog(
        environment, new AuditSettings(true, DIRECTORY, MAX_BYTES, Set.of(), Set.of()));
  }

  private void add(Kind kind, String action) {
    InetSocketAddress from = new InetSocketAddress(InetAddress.ofLiteral("10.0.0.7"), 5_000);
    audit.add(new AuditEvent(kind, "anna", from, action, ""));
  }

  private void settle() {
    world.runFor(TimeUnit.SECONDS.toNanos(5));
  }

  private List<String> lines(String file) throws IOException {
    return new String(environment.files().readAll(DIRECTORY.resolve(file)), UTF_8).lines().toList();
  }

  @Test
  void aFloodOfLoginsNeitherFillsTheDiskNorPushesOutAChange() throws IOException {
    add(Kind.ROLES, "GRANT admin TO anna");
    for (int round = 0; round < 10; round++) {
      for (int i = 0; i < 1_000; i++) {
        add(Kind.LOGIN, round + "x".repeat(500));
      }
      settle();
    }
    FileSystem files = environment.files();
    long bytes = 0;
    for (String file : files.list(DIRECTORY)) {
      bytes += files.size(DIRECTORY.resolve(file));
    }
    assertThat(bytes).isBetween(MAX_BYTES / 4, MAX_BYTES / 2 + 1_000);
    assertThat(files.list(DIRECTORY)).hasSize(11).contains("access.log.9");
    assertThat(lines("access.log").getLast()).contains("\"action\":\"9x");
    assertThat(lines("changes.log")).singleElement().asString().contains("GRANT admin TO anna");
    assertThat(audit.dropped()).isZero();
  }

  @Test
  void theQueueOfEachFileIsBounded() throws IOException {
    for (int i = 0; i < 1_000; i++) {
      add(Kind.SCHEMA, "x".repeat(100_000));
    }
    assertThat(audit.dropped()).isBetween(700L, 800L);
    add(Kind.LOGIN, "log in");
    settle();
    assertThat(lines("access.log")).hasSize(1);
    assertThat(lines("changes.log.9")).isNotEmpty();
  }

  @Test
  void theLogSaysHowManyEventsAFailingDiskHasCost() throws IOException {
    add(Kind.SCHEMA, "first");
    settle();
    host.disk().fail(FileSystem.Operation.WRITE, "changes.log");
    add(Kind.SCHEMA, "lost " + "x".repeat(8_000));
    settle();
    host.disk().heal();
    add(Kind.SCHEMA, "last");
    settle();
    assertThat(String.join("\n", lines("changes.log")))
        .containsSubsequence("first", "\n{", "\"kind\":\"dropped\",\"events\":1}", "last");
  }

  @Test
  void eventsSurviveAPowerLossAndCannotForgeLines() throws IOException {
    add(Kind.SCHEMA, "first\"}\n{\"forged");
    settle();
    host.crash();
    environment = host.boot();
    audit = open();
    add(Kind.SCHEMA, "second");
    settle();
    assertThat(lines("changes.log")).hasSize(2).allMatch(line -> line.startsWith("{\"time\""));
  }
}
