package io.quorate.system.backup;

import static org.assertj.core.api.Assertions.assertThat;

import com.datastax.oss.driver.api.core.ConsistencyLevel;
import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.cql.Row;
import com.datastax.oss.driver.api.core.cql.SimpleStatement;
import io.quorate.admin.api.ClusterAnswers;
import io.quorate.admin.api.SnapshotAnswers;
import io.quorate.node.TestTimeout;
import io.quorate.system.Clients;
import io.quorate.system.InProcessNode;
import io.quorate.system.Subnet;
import io.quorate.system.TestCluster;
import io.quorate.tools.cli.AdminClient;
import io.quorate.tools.nodetool.BackupLease;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/**
 * If this breaks, a backup lacks the rows of some nodes, or cannot be restored. All tests use the
 * same cluster, with new tables and without backups at first.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("soak")
class ClusterBackupTest {
  private static final int ROWS = 300;
  private static final Subnet SUBNET = Subnet.reserve();

  @TempDir static Path directory;

  private TestCluster cluster;
  private CqlSession session;

  @BeforeAll
  void start() throws Exception {
    cluster = new TestCluster(directory, SUBNET).startNodes(3);
    session = node(1).connect();
  }

  @BeforeEach
  void createRows() throws IOException {
    if (Files.exists(directory.resolve("backups"))) {
      // Moved in one step, because a node may still be deleting a backup of the last test.
      Files.move(
          directory.resolve("backups"), Files.createTempDirectory(directory, "old").resolve("b"));
      node(1).tool(0, "backup", "take-over");
    }
    session.execute("DROP KEYSPACE IF EXISTS app");
    session.execute("DROP KEYSPACE IF EXISTS safe");
    // With one replica, a row is lost if the backup of its node lacks it.
    session.execute(
        "CREATE KEYSPACE app WITH replication = {'class': 'SimpleStrategy',"
            + " 'replication_factor': 1}");
    session.execute("CREATE TYPE app.size (width int, height int)");
    session.execute("CREATE TABLE app.t (k int PRIMARY KEY, v text, s frozen<size>)");
    session.execute(
        "CREATE KEYSPACE safe WITH replication = {'class': 'SimpleStrategy',"
            + " 'replication_factor': 3}");
    session.execute("CREATE TABLE safe.t (k int PRIMARY KEY, v text)");
    for (String table : List.of("app.t", "safe.t")) {
      String insert = "INSERT INTO " + table + " (k, v) VALUES (%d, 'v%1$d');";
      String batch =
          IntStream.range(0, ROWS)
              .mapToObj(insert::formatted)
              .collect(Collectors.joining("", "BEGIN UNLOGGED BATCH ", "APPLY BATCH"));
      // The tests read at ONE, and expect all rows in the export of each replica.
      session.execute(SimpleStatement.newInstance(batch).setConsistencyLevel(ConsistencyLevel.ALL));
    }
  }

  @AfterAll
  void stop() {
    try {
      session.close();
    } finally {
      cluster.close();
    }
  }

  private InProcessNode node(int number) {
    return cluster.node(number);
  }

  private int rows(String table) {
    int rows = 0;
    // A simple statement, because the table may have been created again.
    for (Row row :
        session.execute(
            SimpleStatement.newInstance("SELECT k, v FROM " + table)
                .setTimeout(Duration.ofSeconds(20)))) {
      assertThat(row.getString("v")).isEqualTo("v" + row.getInt("k"));
      rows++;
    }
    return rows;
  }

  @Test
  void aRestoreBringsBackAllRowsAfterDropAndAlter() throws Exception {
    assertThat(node(1).tool(0, "backup", "monday", "app"))
        .contains("backup monday is complete: 3 nodes");
    assertThat(node(2).tool(1, "backup", "monday")).contains("backup monday already exists");
    // The list also has the auto snapshots of the keyspaces of earlier tests.
    TestTimeout.await().until(() -> !node(2).tool(0, "listsnapshots").contains("monday"));
    String manifest = node(1).tool(0, "-o", "json", "backup", "tuesday", "app");
    assertThat(manifest)
        .contains(SUBNET.address(1), SUBNET.address(2), SUBNET.address(3), "\"app.t\"");
    try (Stream<Path> files = Files.walk(directory.resolve("backups"))) {
      for (Path schema : files.filter(path -> path.endsWith("schema.cql")).toList()) {
        assertThat(Files.readString(schema)).contains("app.t").doesNotContain("safe");
      }
    }

    session.execute("ALTER TABLE app.t ADD later int");
    session.execute("TRUNCATE app.t");
    assertThat(node(2).tool(0, "restore", "monday"))
        .contains("restored monday at 3 nodes: 1 table");
    assertThat(rows("app.t")).isEqualTo(ROWS);

    session.execute("DROP KEYSPACE app");
    assertThat(node(3).tool(0, "restore", "monday", "app.t")).contains("restored monday");
    assertThat(rows("app.t")).isEqualTo(ROWS);
    session.execute("DROP TABLE app.t");
    assertThat(node(3).tool(0, "restore", "monday")).contains("restored monday");
    assertThat(rows("app.t")).isEqualTo(ROWS);
    assertThat(node(1).tool(1, "restore", "friday")).contains("there is no backup friday");

    session.execute("DROP TABLE app.t");
    session.execute("CREATE TABLE app.t (k int, c int, v text, PRIMARY KEY (k, c))");
    assertThat(node(1).tool(1, "restore", "monday"))
        .contains(
            "app.t has the primary key ((k int), c int) here, and ((k int)) in the backup: drop the table");
  }

  @Test
  void aBackupIsNotDeletedWhileACommandReadsIt() {
    node(1).tool(0, "backup", "one", "safe");
    AdminClient first = Clients.admin(SUBNET.address(1));

    try (BackupLease _ =
        BackupLease.ifPossible(first, "one", "", new PrintWriter(Writer.nullWriter()))) {
      assertThat(node(2).tool(1, "backup", "delete", "one")).contains("is reading one");
    }

    assertThat(node(2).tool(0, "backup", "delete", "one")).contains("is deleted");
  }

  @Test
  void theValuesOfADroppedColumnComeBack() {
    node(1).tool(0, "backup", "one", "safe");
    session.execute("ALTER TABLE safe.t DROP v");
    assertThat(node(1).tool(0, "import", ".", "one"))
        .contains("column v of safe.t was dropped, so its values are missing");

    session.execute("ALTER TABLE safe.t ADD v text");
    session.execute("TRUNCATE safe.t");
    assertThat(node(1).tool(0, "restore", "one"))
        .contains("brought back the dropped column v of safe.t");
    assertThat(rows("safe.t")).isEqualTo(ROWS);
  }

  /** Without a shared directory, the node would import only a part of its rows. */
  @Test
  void aNodeThatOwnsMoreRowsNeedsTheExportsOfTheOthers() {
    node(1).tool(0, "backup", "one", "app");
    AdminClient first = Clients.admin(SUBNET.address(1));
    assertThat(first.send(SnapshotAnswers.FIND_BACKUP, Map.of("name", "one")).ownExportSuffices())
        .isTrue();

    session.execute("DROP TABLE app.t");
    session.execute(
        "ALTER KEYSPACE app WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 2}");
    first.send(ClusterAnswers.EPOCHS);
    assertThat(first.send(SnapshotAnswers.FIND_BACKUP, Map.of("name", "one")).ownExportSuffices())
        .isFalse();
  }

  @Test
  void aBackupIsMadeWithoutANodeThatNoQuorumNeeds() throws Exception {
    cluster.stop(3).awaitSettled();
    assertThat(node(1).tool(1, "backup", "one"))
        .contains(
            "would be missing writes", "keyspace app", SUBNET.address(3) + ":7000: it is down");
    assertThat(node(1).tool(0, "backup", "gaps", "--partial")).contains("is made: 2 nodes");
    assertThat(node(2).tool(0, "backup", "list")).containsPattern("gaps .* 2 of 3 .* partial");
    assertThat(node(1).tool(0, "backup", "one", "safe"))
        .contains("complete: 2 nodes", SUBNET.address(3));
    cluster.start(3).awaitSettled();
    session.execute("DROP KEYSPACE safe");
    assertThat(node(1).tool(0, "restore", "one")).contains("does not include " + SUBNET.address(3));
    assertThat(rows("safe.t")).isEqualTo(ROWS);
  }

  @Test
  void aDamagedExportIsDetectedBeforeTheRestore() throws Exception {
    node(1).tool(0, "backup", "one", "safe");
    session.execute("TRUNCATE safe.t");
    Path file;
    try (Stream<Path> files = Files.walk(directory.resolve("backups"))) {
      file = files.filter(path -> path.toString().endsWith(".sst")).findFirst().orElseThrow();
    }
    byte[] bytes = Files.readAllBytes(file);
    bytes[bytes.length / 2] ^= 1;
    assertThat(node(2).tool(0, "backup", "verify", "one")).endsWith("backup one is intact\n");
    Files.write(file, bytes);
    assertThat(node(2).tool(1, "backup", "verify", "one"))
        .contains(file.getFileName() + " of safe.t: its checksum is wrong");
    assertThat(node(2).tool(0, "backup", "list")).endsWith("damaged\n");
    assertThat(node(1).tool(1, "restore", "one"))
        .contains("no rows were restored", String.valueOf(file.getFileName()), "checksum");
    assertThat(rows("safe.t")).isZero();
    // The exports of the two other replicas have the same rows.
    assertThat(node(1).tool(0, "restore", "one", "--partial")).contains("skipped: ");
    assertThat(rows("safe.t")).isEqualTo(ROWS);
    delete(directory.resolve("backups").resolve(hostOf(file)));
    assertThat(node(1).tool(1, "restore", "one")).contains("cannot find the export of");
  }

  @Test
  void deletedRowsComeBackOnlyOnRequest() {
    session.execute(
        "CREATE TABLE safe.aged (k int PRIMARY KEY) WITH gc_grace_seconds = 0 AND compaction ="
            + " {'class': 'UnifiedCompactionStrategy', 'only_purge_repaired_tombstones': 'false'}");
    session.execute("INSERT INTO safe.aged (k) VALUES (1) USING TIMESTAMP 1");
    node(1).tool(0, "backup", "one", "safe.aged");
    assertThat(node(1).tool(1, "restore", "one"))
        .contains("no rows were restored", "--replace", "--merge")
        .doesNotContain("--partial");
    assertThat(node(1).tool(0, "restore", "one", "--merge")).containsOnlyOnce("to undo them");
    session.execute("TRUNCATE safe.aged");
    assertThat(node(1).tool(0, "restore", "one")).doesNotContain("to undo them");
    assertThat(session.execute("SELECT k FROM safe.aged").all()).hasSize(1);
  }

  private String hostOf(Path file) {
    return directory.resolve("backups").relativize(file).getName(0).toString();
  }

  private static void delete(Path directory) throws IOException {
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path path : files.toList().reversed()) {
        Files.delete(path);
      }
    }
  }

  @Test
  void aKeyspaceWithoutTablesIsRestored() {
    assertThat(node(1).tool(0, "backup", "list")).startsWith("no backups in ");
    session.execute(
        "CREATE KEYSPACE bare WITH replication = {'class': 'SimpleStrategy',"
            + " 'replication_factor': 2}");
    node(1).tool(0, "backup", "all");
    node(1).tool(0, "backup", "bare", "bare");
    assertThat(node(2).tool(0, "backup", "list").lines())
        .hasSize(3)
        .anyMatch(line -> line.matches("all +20.* all +3 of 3 .* complete"))
        .anyMatch(line -> line.matches("bare +20.* bare +3 of 3 +0 B +complete"));
    assertThat(node(2).tool(0, "-o", "json", "backup", "list")).contains("\"backup\":\"all\"");
    for (String[] restore :
        List.of(new String[] {"restore", "bare"}, new String[] {"restore", "all", "bare"})) {
      session.execute("DROP KEYSPACE bare");
      assertThat(node(3).tool(0, restore)).contains("at 3 nodes: 0 tables");
    }
    session.execute("DROP KEYSPACE bare");
    assertThat(node(3).tool(1, "restore", "all", "nowhere"))
        .contains("backup all does not contain nowhere");
  }

  @Test
  void aBackupIsMadeDuringSchemaChanges() throws Exception {
    AtomicBoolean ended = new AtomicBoolean();
    List<Throwable> failures = new ArrayList<>();
    Thread changes =
        Thread.ofPlatform()
            .start(() -> {
              try {
                // On a busy machine, a snapshot at all nodes takes longer than the pause.
                for (int i = 0; i == 0 || (!ended.get() && i < 5); i++) {
                  session.execute("CREATE TABLE safe.t" + i + " (k int PRIMARY KEY)");
                  Thread.sleep(1_000);
                }
              } catch (InterruptedException | RuntimeException e) {
                failures.add(e);
              }
            });
    try {
      assertThat(node(2).tool(0, "backup", "busy")).contains("backup busy is complete: 3 nodes");
    } finally {
      ended.set(true);
      changes.join();
    }
    assertThat(failures).isEmpty();
  }
}
