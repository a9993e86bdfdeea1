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
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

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

  private void add(Kind kind, String role, String host, String action, String failure) {
    InetSocketAddress from = new InetSocketAddress(InetAddress.ofLiteral(host), 5_000);
    audit.add(new AuditEvent(kind, role, from, action, failure));
  }

  /** Returns the lines of a file and its predecessors, the oldest first. */
  private List<String> allLines(String file) throws IOException {
    List<String> all = new ArrayList<>();
    for (String name : environment.files().list(DIRECTORY).stream().sorted().toList().reversed()) {
      if (name.startsWith(file)) {
        all.addAll(lines(name));
      }
    }
    return all;
  }

  private long bytesOnDisk() throws IOException {
    long bytes = 0;
    for (String file : environment.files().list(DIRECTORY)) {
      bytes += environment.files().size(DIRECTORY.resolve(file));
    }
    return bytes;
  }

  /** Adds events that would fill the files more than twice. */
  private void flood(Kind kind, String role, String host) {
    for (int round = 0; round < 10; round++) {
      for (int i = 0; i < 1_000; i++) {
        add(kind, role, host, "flood " + round + "x".repeat(500), "");
      }
      settle();
    }
  }

  /** Returns the number of events that some lines stand for. */
  private static long events(List<String> lines) {
    return lines.stream()
        .map(Pattern.compile("\"count\":(\\d+)")::matcher)
        .mapToLong(count -> count.find() ? Long.parseLong(count.group(1)) : 1)
        .sum();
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
    assertThat(bytesOnDisk()).isBetween(MAX_BYTES / 4, MAX_BYTES / 2 + 1_000);
    assertThat(environment.files().list(DIRECTORY)).hasSize(10).contains("access.log.9");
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

  @Test
  void eventsCannotChangeTheTerminalOfTheirReader() throws IOException {
    add(Kind.SCHEMA, "\u001b[2J \u009b2J \u2028");
    settle();
    assertThat(lines("changes.log").getFirst()).contains("\\u001B[2J \\u009b2J \\u2028");
  }

  @Test
  void repeatedFailuresAreCountedInOneEvent() throws IOException {
    for (int i = 0; i < 5_000; i++) {
      add(Kind.LOGIN, "", "10.0.0.66", "log in", "unknown token");
      add(Kind.DENIED, "eve", "10.0.0.66", "DROP TABLE t", "no permission");
    }
    add(Kind.LOGIN, "anna", "10.0.0.8", "log in", "wrong password");
    settle();
    assertThat(lines("access.log")).as("the first of each failure, at once").hasSize(3);

    world.runFor(TimeUnit.MINUTES.toNanos(1));
    assertThat(lines("access.log").stream().skip(3))
        .hasSize(2)
        .allMatch(line -> line.contains("\"10.0.0.66\"") && line.endsWith("\"count\":4999}"));
  }

  @Test
  void aStopWritesTheCounts() throws IOException {
    for (int i = 0; i < 3; i++) {
      add(Kind.LOGIN, "", "10.0.0.66", "log in", "unknown token");
    }
    audit.close(() -> {});
    settle();
    assertThat(lines("access.log")).hasSize(2).last().asString().endsWith("\"count\":2}");
  }

  @Test
  void aStrangerWithChangingNamesAndAddressesWritesFewLines() throws IOException {
    add(Kind.DATA, "DELETE FROM t WHERE k = 1");
    for (int i = 0; i < 50_000; i++) {
      add(Kind.LOGIN, "r" + i % 999, "fd00::" + Integer.toHexString(i), "log in", "wrong password");
      if (i % 5_000 == 0) {
        settle();
      }
    }
    world.runFor(TimeUnit.MINUTES.toNanos(1));
    List<String> lines = allLines("access.log");
    assertThat(lines.getFirst()).contains("DELETE FROM t");
    assertThat(lines.size()).isLessThan(500);
    assertThat(events(lines)).isEqualTo(1 + 50_000);
  }

  /** The flood comes from another role, another kind of event, or another anonymous client. */
  @ParameterizedTest
  @CsvSource({
    "access.log, DATA, anna, DATA, eve",
    "access.log, DENIED, anna, LOGIN, anna",
    "access.log, DATA, '', DATA, ''",
    "changes.log, SCHEMA, anna, SCHEMA, 'anna\",\"from\":'"
  })
  @Tag("ci")
  void aFloodPushesOutOnlyItsOwnEvents(
      String file, Kind kind, String role, Kind floodKind, String floodRole) throws IOException {
    for (int round = 0; round < 3; round++) {
      for (int i = 0; i < 100; i++) {
        add(kind, role, "10.0.0.7", "kept " + (100 * round + i) + ".", "");
      }
      flood(floodKind, floodRole, "10.0.0.66");
      host.crash();
      environment = host.boot();
      audit = open();
    }
    List<String> kept = allLines(file).stream().filter(line -> line.contains("kept")).toList();
    assertThat(kept).hasSize(300);
    for (int i = 0; i < 300; i++) {
      assertThat(kept.get(i)).contains("kept " + i + ".");
    }
    assertThat(bytesOnDisk()).isLessThanOrEqualTo(MAX_BYTES / 2);
  }

  @Test
  void failedLoginsDoNotUseTheShareOfTheRoleThatTheyName() throws IOException {
    add(Kind.LOGIN, "anna", "10.0.0.7", "log in as kept", "");
    for (int i = 0; i < 1_000; i++) {
      add(Kind.LOGIN, "anna", "10.0.0.7", "log in", "x".repeat(5_000));
      world.runFor(TimeUnit.MINUTES.toNanos(2));
    }
    assertThat(allLines("access.log").getFirst()).contains("log in as kept");
  }

  @Test
  void aFloodLeavesRoomInTheQueue() throws IOException {
    for (int i = 0; i < 30_000; i++) {
      add(Kind.DATA, "eve", "10.0.0.66", "SELECT " + "x".repeat(200), "");
    }
    assertThat(audit.dropped()).isPositive();
    add(Kind.DATA, "DELETE " + "x".repeat(1_000));
    settle();
    assertThat(allLines("access.log").getLast()).contains("DELETE");
  }

  @Test
  void aRotationThatFailsIsRepeatedWithoutLosingOldEvents() throws IOException {
    add(Kind.DATA, "DELETE");
    host.disk().fail(FileSystem.Operation.WRITE, ".new");
    flood(Kind.DATA, "eve", "10.0.0.66");
    assertThat(audit.dropped()).isPositive();
    host.disk().heal();
    flood(Kind.DATA, "eve", "10.0.0.66");
    assertThat(allLines("access.log").getFirst()).contains("DELETE");
    assertThat(lines("access.log").getLast()).contains("flood 9");
    assertThat(bytesOnDisk()).isLessThanOrEqualTo(MAX_BYTES / 2);
  }

  @Test
  void theFailuresOfARoleDoNotHideTheAddressOfAFailedLogin() throws IOException {
    for (int i = 0; i < 1_000; i++) {
      add(Kind.DENIED, "eve", "10.0.0.66", "DROP TABLE t" + i, "no permission");
    }
    add(Kind.LOGIN, "anna", "10.0.0.8", "log in", "wrong password");
    settle();
    assertThat(allLines("access.log")).hasSize(1_001).last().asString().contains("10.0.0.8");
  }
}
