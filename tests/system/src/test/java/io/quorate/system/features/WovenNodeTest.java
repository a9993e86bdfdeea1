package io.quorate.system.features;

import static io.quorate.protocol.ConsistencyLevel.ONE;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.admin.api.NodeAnswers;
import io.quorate.client.Session;
import io.quorate.simulation.threads.WeavingAgent;
import io.quorate.system.Clients;
import io.quorate.system.ForkedNode;
import io.quorate.system.Subnet;
import io.quorate.system.TestLauncher;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * If this breaks, two threads race in code that no simulation runs: sockets, real files, the admin
 * port or the metrics. A real node with 16 shards runs with pauses and the race detector.
 */
@Tag("soak")
class WovenNodeTest {
  private static final String CLASS_PATH = System.getProperty("java.class.path");
  private static final int CLIENTS = 4;
  private static final int KEYS_PER_CLIENT = 6;
  private static final List<String> COMMANDS =
      List.of(
          "flush",
          "status",
          "info",
          "tablestats",
          "compact",
          "compactionstats",
          "tpstats",
          "proxyhistograms",
          "statements",
          "queries",
          "tasks list",
          "events",
          "gossipinfo",
          "verify");

  @TempDir Path directory;
  private final Subnet subnet = Subnet.reserve();

  @Test
  void clientsAnOperatorAndAJoinCauseNoRace() throws Exception {
    try (ForkedNode node = start(CLASS_PATH)) {
      Contents expected;
      try (Session session = Clients.connect(node.awaitReady().address())) {
        EveryFeature.run(
            session,
            EveryFeature.SCHEMA.stream()
                .map(each -> each.replaceAll("(factor|datacenter1)': \\d", "$1': 1"))
                .toList(),
            ONE);
        work(node, session);
        node.tool(0, "backup", "monday");
        EveryFeature.run(session, EveryFeature.CHANGES, ONE);
        expected = Contents.withoutSearches(session, ONE);
      }
      assertThat(expected.values()).hasSizeGreaterThan(1_000);
      node.kill();
      node.restart().awaitReady();
      try (ForkedNode peer = new ForkedNode(directory, subnet.address(2), seeds())) {
        peer.awaitReady();
        try (Session session = Clients.connect(node.address())) {
          Contents.withoutSearches(session, ONE).assertSameValuesAs(expected);
          operate(node, session);
        }
        node.stop();
      }
      assertThat(node.log().lines()).noneMatch(line -> line.matches("data race.*|.* ERROR .*"));
      assertThat(node.errors()).containsPattern("pauses: \\d{4}");
    }
  }

  /** Negative control. */
  @Test
  void theAgentFindsAMissingVolatile() throws Exception {
    String source =
        Files.readString(
            Path.of("../../sstable/src/main/java/io/quorate/sstable/table/Table.java"));
    Path changed =
        Files.writeString(
            directory.resolve("Table.java"), source.replace("volatile Version", "Version"));
    String[] arguments = {"-proc:none", "-cp", CLASS_PATH, "-d", directory + "", changed + ""};
    assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments)).isZero();
    try (ForkedNode node = start(directory + File.pathSeparator + CLASS_PATH);
        Session session = Clients.connect(node.awaitReady().address())) {
      session.execute(
          "CREATE KEYSPACE k WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 1}");
      session.execute("CREATE TABLE k.t (k int PRIMARY KEY)");
      for (int key = 0; key < 100 && !node.errors().contains("writes Table.version"); key++) {
        session.execute("INSERT INTO k.t (k) VALUES (?)", key);
        Future<?> flush = CompletableFuture.runAsync(() -> node.tool(0, "flush"));
        while (!flush.isDone()) {
          session.execute("SELECT * FROM k.t WHERE k = ?", key);
        }
        flush.get();
      }
      assertThat(node.errors()).contains("writes Table.version");
    }
  }

  private ForkedNode start(String classPath) throws IOException {
    List<String> java = TestLauncher.javaOf(classPath, "-Xmx1g", WeavingAgent.option(directory));
    return new ForkedNode(
        directory, subnet.address(1), seeds() + "shards: 16\nbackup_directory: backups\n", java);
  }

  private String seeds() {
    return "seeds: [" + subnet.address(1) + "]\n";
  }

  /** Lets clients write and read, while an operator runs commands. */
  private static void work(ForkedNode node, Session session) throws Exception {
    try (ExecutorService threads = Executors.newFixedThreadPool(CLIENTS)) {
      List<Future<?>> clients = new ArrayList<>();
      for (int client = 0; client < CLIENTS; client++) {
        int first = client * KEYS_PER_CLIENT;
        clients.add(
            threads.submit(() -> {
              EveryFeature.write(session, first, first + KEYS_PER_CLIENT, ONE);
              EveryFeature.run(session, EveryFeature.SEARCHES, ONE);
            }));
      }
      do {
        operate(node, session);
      } while (!clients.stream().allMatch(Future::isDone));
      for (Future<?> client : clients) {
        client.get();
      }
    }
  }

  private static void operate(ForkedNode node, Session session) {
    for (String command : COMMANDS) {
      node.tool(0, command.split(" "));
      Clients.admin(node.address()).text(NodeAnswers.METRICS, Map.of());
    }
    session
        .execute(
            "SELECT table_name FROM system_virtual_schema.tables WHERE keyspace_name = 'system_views'")
        .forEach(table ->
            session.execute("SELECT * FROM system_views." + table.getString("table_name")));
  }
}
