package io.quorate.system.upgrade;

import static io.quorate.protocol.ConsistencyLevel.ALL;
import static io.quorate.protocol.ConsistencyLevel.ONE;
import static io.quorate.protocol.ConsistencyLevel.QUORUM;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.Change;
import io.quorate.client.ChangeFeed;
import io.quorate.client.FeedPage;
import io.quorate.client.Session;
import io.quorate.client.Statement;
import io.quorate.node.TestTimeout;
import io.quorate.node.config.ReleaseVersion;
import io.quorate.system.Clients;
import io.quorate.system.ForkedNode;
import io.quorate.system.Subnet;
import io.quorate.system.TestCluster;
import io.quorate.system.TestLauncher;
import io.quorate.system.features.Contents;
import io.quorate.system.features.EveryFeature;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * If this breaks, clients get errors or lose writes while a cluster goes from the last release to
 * this build, or there is no way back. {@code release/test-upgrade} builds that release, and runs
 * this test with its source tree in the property {@code quorate.upgrade.from}.
 */
@Tag("manual")
class UpgradeFromReleaseTest {
  private static final Subnet SUBNET = Subnet.reserve();
  private static final int LOCKS = 40;
  private static final List<String> THIS_BUILD = TestLauncher.java();
  private static final String SETTINGS =
      TestCluster.settings(SUBNET, 3)
          + "commitlog_archive_interval: 1s\nmetadata_snapshot_entries: 20\n";

  /** A statement with a feature that the release lacks. */
  private static final String GRACE = "ALTER TABLE load.rows WITH gc_grace_seconds = 864000";

  private static final String TRANSFER =
      "BEGIN TRANSACTION UPDATE load.versions SET n = n - 1 WHERE k = 1;"
          + " UPDATE load.versions SET n = n + 1 WHERE k = 2; COMMIT TRANSACTION";

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path directory;

  private final Path tree =
      Path.of(Objects.requireNonNull(System.getProperty("quorate.upgrade.from")));

  /** Up to 0.4.0, the module tools builds the jar. */
  private final Path built =
      tree.resolve(Files.exists(tree.resolve("lab/commands")) ? "lab/commands" : "tools");

  private final List<String> release =
      Stream.concat(
              TestLauncher.javaOf(built.resolve("target/quorate.jar").toString()).stream(),
              Stream.of(
                  Files.exists(tree.resolve("features/all"))
                      ? "io.quorate.all.NodeProcess"
                      : "io.quorate.node.NodeProcess"))
          .toList();
  private final List<ForkedNode> nodes = new ArrayList<>();
  private volatile boolean isLoading = true;
  private int steps;

  @AfterEach
  void killAll() {
    isLoading = false;
    nodes.forEach(ForkedNode::kill);
  }

  @Test
  void upAndBackAndUpAgain() throws Exception {
    for (int number = 1; number <= 3; number++) {
      nodes.add(new ForkedNode(directory, SUBNET.address(number), SETTINGS, release));
    }
    awaitAllUp();
    try (Session session = Clients.builder().contactPoint(SUBNET.address(1)).build()) {
      EveryFeature.run(session, script("schema.cql"), ALL);
      EveryFeature.run(session, RollingLoad.SCHEMA, ALL);
      for (int key = 0; key < 6; key++) {
        writeRows(session, key); // the searches ask for these keys
      }
      useEveryFeature();
      CompletableFuture<Integer> load = CompletableFuture.supplyAsync(() -> load(session));

      roll(THIS_BUILD, List.of(1));
      assertThat(tool(1, 1, "upgrade", "finalize")).contains("different versions");
      // Rows are streamed from both versions to the old one, and back.
      nodes.add(new ForkedNode(directory, SUBNET.address(4), SETTINGS, release));
      awaitAllUp();
      tool(4, 0, "decommission");
      nodes.removeLast().stop(); // a kill would break the requests that it still serves
      roll(THIS_BUILD, List.of(2, 3));
      Contents upgraded = contents(1);
      tool(1, 0, "backup", "upgraded");

      roll(release, List.of(3, 2, 1));
      assertTheReleaseRestores("upgraded", upgraded);

      roll(THIS_BUILD, List.of(1, 2, 3));
      assertThat(tool(1, 0, "upgrade", "finalize")).contains(ReleaseVersion.OWN, "nothing to do");
      assertThat(session.execute(GRACE).warnings()).isEmpty();
      assertTransactionsWork();
      useEveryFeature();

      isLoading = false;
      int rounds = load.join();
      System.out.println(rounds + " rounds of the load had no error");
      assertThat(rounds).isGreaterThan(100);
      RollingLoad.assertHas(session, rounds);
    }
    for (ForkedNode node : nodes) {
      assertThat(node.log().lines()).noneMatch(line -> line.contains(" ERROR "));
    }
  }

  /**
   * The two builds map tokens to shards in different ways. Each node is killed, so the other build
   * replays its commit log: rows, Paxos registers, parts of counters and entries of the feed.
   */
  @Test
  void eachBuildReplaysTheLogOfTheOther() throws Exception {
    for (int number = 1; number <= 3; number++) {
      nodes.add(
          new ForkedNode(directory, SUBNET.address(number), SETTINGS + "shards: 7\n", release));
    }
    awaitAllUp();
    try (Session session = Clients.connect(SUBNET.address(1))) {
      EveryFeature.run(session, RollingLoad.SCHEMA, ALL);
      session.execute("CREATE TABLE load.locks (k int PRIMARY KEY, round int) WITH cdc = true");
    }
    int round = 0;
    byte[] cursor = readFeed(null, new HashMap<>());
    for (List<String> build : List.of(THIS_BUILD, release)) {
      for (ForkedNode node : nodes) {
        round++;
        takeLocks(round);
        nodes.forEach(ForkedNode::kill);
        for (ForkedNode each : nodes) {
          if (each == node) {
            each.restartWith(build);
          } else {
            each.restart();
          }
        }
        awaitAllUp();
        Map<Integer, Integer> changed = new HashMap<>();
        cursor = readFeed(cursor, changed);
        assertThat(changed.values()).hasSize(LOCKS).containsOnly(round);
      }
    }
    takeLocks(round + 1);
  }

  /** All nodes try each lock. One must win, and its client then increments a counter. */
  private void takeLocks(int round) {
    List<Session> sessions = nodes.stream().map(node -> Clients.connect(node.address())).toList();
    try {
      for (int key = 1; key <= LOCKS; key++) {
        String lock =
            "UPDATE load.locks SET round = %d WHERE k = %d IF round = %s"
                .formatted(round, key, round == 1 ? null : round - 1);
        String increment = "UPDATE load.counts SET n = n + 1 WHERE k = " + key;
        sessions.parallelStream()
            .filter(session -> Boolean.TRUE.equals(session.execute(lock).first().value(0)))
            .forEach(session -> session.execute(Statement.of(increment).withConsistency(QUORUM)));
        assertThat(
                RollingLoad.number(
                    sessions.get(key % 3), "SELECT n FROM load.counts WHERE k = " + key))
            .isEqualTo(round);
      }
    } finally {
      sessions.forEach(Session::close);
    }
  }

  /** Collects the round of each changed lock, and returns the next cursor. */
  private byte[] readFeed(byte[] cursor, Map<Integer, Integer> changed)
      throws InterruptedException {
    try (Session session = Clients.connect(SUBNET.address(1))) {
      ChangeFeed feed = session.changes("SELECT k, round FROM load.locks").after(cursor);
      FeedPage page;
      do {
        page = feed.next();
        page.changes().stream()
            .filter(change -> change.kind() == Change.Kind.ROW)
            .forEach(change -> changed.put(change.row().getInt("k"), change.row().getInt("round")));
      } while (!page.isComplete());
      return page.cursor();
    }
  }

  /** Restarts nodes with another build. Each must read all that the other build has written. */
  private void roll(List<String> build, List<Integer> numbers) throws IOException {
    for (int number : numbers) {
      System.out.println(
          "node " + number + " gets " + (build.equals(release) ? "the release" : "this build"));
      Contents before = contents(number);
      nodes.get(number - 1).restartWith(build);
      awaitAllUp();
      contents(number).assertSameRowsAs(before);
      useEveryFeature();
    }
  }

  /** Lets each node coordinate all kinds of requests, and write all kinds of files. */
  private void useEveryFeature() throws IOException {
    steps++;
    for (int number = 1; number <= 3; number++) {
      int key = 10 * steps + number;
      try (Session session = Clients.connect(SUBNET.address(number))) {
        session.execute("CREATE ROLE role" + key);
        session.execute("ALTER TABLE shop.only_keys WITH comment = '" + key + "'");
        session.execute("ALTER KEYSPACE load WITH durable_writes = true");
        session.execute(GRACE);
        tool(number, 0, "compact");
        writeRows(session, key);
      }
      tool(number, 0, "events");
      tool(number, 0, "statements");
    }
    tool(1 + steps % 3, 0, "repair", "shop");
    tool(1 + steps % 3, 0, "backup", "step" + steps);
  }

  private void writeRows(Session session, int key) throws IOException {
    List<String> rows =
        script("rows.cql").stream().map(row -> row.replace("$k", "" + key)).toList();
    EveryFeature.run(session, rows, ALL);
  }

  /** The rows have Paxos registers that the release has written. */
  private void assertTransactionsWork() {
    for (int number = 1; number <= 3; number++) {
      try (Session session = Clients.connect(SUBNET.address(number))) {
        session.execute(TRANSFER);
        Statement read = Statement.of("SELECT n FROM load.versions WHERE k = 2");
        assertThat(session.execute(read.withConsistency(QUORUM)).first().getLong("n"))
            .isEqualTo(number);
      }
    }
  }

  private void assertTheReleaseRestores(String backup, Contents expected) throws IOException {
    String settings = "backup_directory: ../backups\n";
    try (ForkedNode node = new ForkedNode(directory, SUBNET.address(9), settings, release)) {
      node.awaitReady();
      tool(9, 0, "restore", backup);
      contents(9).assertSameRowsAs(expected);
    }
  }

  /**
   * Reads at ONE, so that a node answers from its own files. The tables of the load are left out.
   */
  private Contents contents(int number) throws IOException {
    try (Session session = Clients.connect(SUBNET.address(number))) {
      return Contents.of(session, ONE, script("searches.cql")).without("load.");
    }
  }

  /** Returns a script of {@link EveryFeature} as the release had it, without later features. */
  private List<String> script(String name) throws IOException {
    Path module = tree.resolve("tests/system");
    return EveryFeature.split(
        Files.readString(module.resolve("src/test/resources/every-feature").resolve(name)));
  }

  private void awaitAllUp() {
    nodes.forEach(ForkedNode::awaitReady);
    for (int number = 1; number <= nodes.size(); number++) {
      int asked = number;
      String allUp = "\n%1$d of %1$d ".formatted(nodes.size());
      TestTimeout.await().until(() -> tool(asked, 0, "status").contains(allUp));
    }
  }

  private static String tool(int number, int code, String... words) {
    return Clients.tool(SUBNET.address(number), code, words);
  }

  /** Returns the number of rounds. The first error ends the load, and fails the test. */
  private int load(Session session) {
    int round = 0;
    while (isLoading) {
      RollingLoad.run(session, round++);
      LockSupport.parkNanos(20_000_000);
    }
    return round;
  }

  /** Each round has a logged batch, a counter, a conditional update and a read, all at QUORUM. */
  private static final class RollingLoad {
    static final List<String> SCHEMA =
        List.of(
            "CREATE KEYSPACE load WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 3}",
            "CREATE TABLE load.rows (k int PRIMARY KEY)",
            "CREATE TABLE load.counts (k int PRIMARY KEY, n counter)",
            "CREATE TABLE load.versions (k int PRIMARY KEY, n bigint)",
            "INSERT INTO load.versions (k, n) VALUES (0, 0)",
            "INSERT INTO load.versions (k, n) VALUES (1, 0) IF NOT EXISTS",
            "INSERT INTO load.versions (k, n) VALUES (2, 0) IF NOT EXISTS");

    static void run(Session session, int round) {
      EveryFeature.run(
          session,
          List.of(
              "BEGIN BATCH INSERT INTO load.rows (k) VALUES (%d) INSERT INTO load.rows (k) VALUES (%d) APPLY BATCH"
                  .formatted(round, ~round),
              "UPDATE load.counts SET n = n + 1 WHERE k = 0",
              "UPDATE load.versions SET n = %d WHERE k = 0 IF n = %d".formatted(round + 1, round)),
          QUORUM);
      assertThat(number(session, "SELECT count(*) FROM load.rows WHERE k = " + ~round)).isOne();
    }

    static void assertHas(Session session, int rounds) {
      assertThat(number(session, "SELECT count(*) FROM load.rows")).isEqualTo(2L * rounds);
      assertThat(number(session, "SELECT n FROM load.counts")).isEqualTo(rounds);
      assertThat(number(session, "SELECT n FROM load.versions WHERE k = 0")).isEqualTo(rounds);
    }

    private static long number(Session session, String query) {
      Statement statement = Statement.of(query).withConsistency(QUORUM);
      return (Long)
          Objects.requireNonNull(
              Objects.requireNonNull(session.execute(statement).first()).value(0));
    }
  }
}
