package io.quorate.system.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.admin.api.TaskAnswers;
import io.quorate.client.Session;
import io.quorate.client.Statement;
import io.quorate.node.TestTimeout;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.system.Clients;
import io.quorate.system.TestCluster;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** If this breaks, a line of a Cassandra runbook is accepted, but does something else. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("ci")
class RunbookTest {
  @TempDir static Path directory;

  private TestCluster cluster;

  @BeforeAll
  void start() throws IOException {
    cluster = new TestCluster(directory).startNodes(3);
    cluster.shell(
        """
        CREATE KEYSPACE shop WITH replication =
            {'class': 'SimpleStrategy', 'replication_factor': 3};
        CREATE KEYSPACE bank WITH replication =
            {'class': 'SimpleStrategy', 'replication_factor': 1};
        CREATE TABLE shop.a (k int PRIMARY KEY); CREATE TABLE shop.b (k int PRIMARY KEY);
        CREATE TABLE shop.c (k int PRIMARY KEY); CREATE TABLE bank.d (k int PRIMARY KEY);
        CONSISTENCY ALL; INSERT INTO shop.b (k) VALUES (1);
        """);
  }

  @AfterAll
  void stop() {
    cluster.close();
  }

  private String tool(String line) {
    return tool(0, line);
  }

  private String tool(int code, String line) {
    return Clients.tool(cluster.address(1), code, line.split(" "));
  }

  @Test
  void severalTablesCanBeNamed() {
    assertThat(tool("flush -- shop a b")).isEqualTo("flushed 2 tables\n");
    assertThat(tool("flush shop shop.a bank.d")).isEqualTo("flushed 4 tables\n");
    assertThat(tool("cleanup -j 2 shop a b")).contains("--jobs has no effect", "cleaned 2 tables");
    assertThat(tool(1, "scrub shop a typo")).contains("shop.typo");
    assertThat(tool("tasks list")).doesNotContain("scrub");
    assertThat(tool("tablestats -H shop bank")).contains("shop.c", "bank.d");
    assertThat(tool("tablestats shop a")).contains("shop.a").doesNotContain("shop.b");
    assertThat(tool("tablestats -i shop.a bank"))
        .contains("shop.b")
        .doesNotContain("shop.a", "bank");
    assertThat(tool("tablestats -s sstable_count -t 1 -F yaml shop a b"))
        .contains("table: b")
        .doesNotContain("table: a");

    String file = tool("getsstables shop b 1");
    assertThat(file).startsWith(tool("datapaths shop.b").lines().toList().getLast().strip());
    assertThat(tool("getsstables -hf shop b 00000001")).isEqualTo(file);
    tool("recompress_sstables shop b");
    assertThat(tool("getsstables shop b 1")).isEqualTo(file);
    tool("upgradesstables -a shop b");
    assertThat(tool("getsstables shop b 1")).isNotEmpty().isNotEqualTo(file);
  }

  @Test
  void onlyTheSelectedSnapshotsAreCleared() {
    assertThat(tool("snapshot -t s1 -cf a shop")).contains("1 table,");
    assertThat(tool("snapshot -t s2 shop bank")).contains("4 tables");
    assertThat(tool("snapshot -t s3 --ttl 3d -kt shop.a,shop.b")).contains("2 tables");
    assertThat(tool("listsnapshots -nt")).contains("s1", "s2").doesNotContain("s3");
    assertThat(tool(1, "clearsnapshot --all -- shop")).contains("s2 also contains bank.d");
    assertThat(tool("clearsnapshot -t s1 bank")).isEqualTo("no snapshot matches\n");
    assertThat(tool("clearsnapshot --all --older-than 1d")).isEqualTo("no snapshot matches\n");
    assertThat(tool("clearsnapshot -t s1 shop")).isEqualTo("cleared snapshot s1\n");
    assertThat(tool("clearsnapshot --all --older-than-timestamp 2999-01-01T00:00:00Z"))
        .contains("s2", "s3");
    assertThat(tool("listsnapshots")).isEqualTo("no snapshots\n");
  }

  @ParameterizedTest
  @CsvSource({
    "setstreamthroughput 1, getstreamthroughput -m, : 1 MiB/s",
    "setstreamthroughput 200, getstreamthroughput -m, : 24 MiB/s",
    "setstreamthroughput -m 100, getstreamthroughput -d, 838.9 Mb/s",
    "setcompactionthroughput 64, getcompactionthroughput, 64 MiB/s",
    "setconcurrentcompactors 3, getconcurrentcompactors, : 3",
    "sethintedhandoffthrottlekb 2048, settings list, 'hint_throughput +2 '",
    "settimeout read 70000, gettimeout read, 70000 ms",
    "disableautocompaction, statusautocompaction shop, ^not running",
    "enableautocompaction, statusautocompaction, ^running",
    "disablehandoff, statushandoff, is not running",
    "enablehandoff, statushandoff, is running",
    "setmaxhintwindow 7200000, getmaxhintwindow, 7200000 ms",
    "setguardrailsconfig page_size_warn_threshold 98765, getguardrailsconfig, 98765"
  })
  void settingsUseCassandrasUnits(String set, String get, String expected) {
    tool(set);
    assertThat(tool(get)).containsPattern(expected);
  }

  @ParameterizedTest
  @CsvSource({
    "statusgossip, ^running",
    "removenode status, no change of ownership",
    "toppartitions -a WRITES bank d 20, no partition",
    "profileload 1, partition|Partition",
    "info -T, 'Token +-?\\d+'",
    "describering shop, '-?\\d+ +-?\\d+ +127\\S+ 127\\S+ 127'",
    "failuredetector, 'UP +\\d'",
    "getseeds, :7000",
    "gcstats, '\\d+ +[0-9.]+s'",
    "garbagecollect -g CELL bank, compacted 1 table",
    "pausehandoff, is paused",
    "resumehandoff, is running",
    "stop CLEANUP, no such task",
    "tpstats -F json, '^\\{\"shards'"
  })
  void reportsAnswer(String line, String expected) {
    assertThat(tool(line)).containsPattern(expected);
  }

  @Test
  @Tag("soak")
  void aRepairCoversOnlyTheSelectedTokensAndReplicas() throws IOException {
    cluster.stop(3);
    assertThat(tool(1, "repair shop c")).contains("not compared");
    TestTimeout.await().untilAsserted(() -> tool("repair -force shop c"));
    try (Session session = cluster.connect(1)) {
      // The token of this key is -4069959284402364209.
      session.execute(
          Statement.of("INSERT INTO shop.c (k) VALUES (1)")
              .withConsistency(ConsistencyLevel.QUORUM));
    }
    TestTimeout.await().until(() -> tool("listpendinghints").contains(cluster.address(3)));
    tool("truncatehints");
    cluster.start(3).awaitSettled();

    String two = cluster.address(1) + "," + cluster.address(2);
    assertThat(tool("repair -hosts " + two + " shop c")).contains("no differences");
    assertThat(tool("repair -st -4069959284402364209 -et 0 shop c")).contains("no differences");
    assertThat(tool("repair -full -local -st 0 -et -4069959284402364209 shop c"))
        .contains("differed");
    assertThat(tool(1, "repair -st 1 -et 0 bank")).contains("does not replicate");
    assertThat(tool(1, "repair -dc mars")).contains("no data centre 'mars'");
    assertThat(tool(1, "repair -hosts " + cluster.address(2))).contains("must include");
  }

  @Test
  void theShellShowsTheReplicasThatTheNodeUses() {
    for (int key = 0; key < 5; key++) {
      String token =
          tool("-o json getendpoints bank d " + key)
              .replaceAll("(?s).*\"token\":\"(-?\\d+).*", "$1");
      assertThat(
              Clients.run(0, "shell", cluster.address(2), "-e", "SHOW REPLICAS " + token + " bank"))
          .hasLineCount(2)
          .contains(tool("getendpoints bank d " + key).strip() + ":9042");
    }
    assertThat(
            Clients.run(1, "shell", cluster.address(2), "-e", "SHOW REPLICAS 9999999999999999999"))
        .contains("takes a token");
  }

  @Test
  @Tag("soak")
  void stopCancelsOnlyTasksOfItsType() {
    cluster.shell("ALTER TABLE shop.c ADD filler blob");
    byte[] filler = new byte[1 << 20];
    new Random(1).nextBytes(filler);
    try (Session session = cluster.session()) {
      for (int key = 100; key < 130; key++) {
        session.execute(
            "INSERT INTO shop.c (k, filler) VALUES (?, ?)", key, ByteBuffer.wrap(filler));
      }
    }
    tool("flush shop c");
    tool("setcompactionthroughput 1");
    Clients.admin(cluster.address(1))
        .send(TaskAnswers.COMPACT, Map.of("keyspace", "shop", "table", "c", "wait", "false"));
    assertThat(tool("stop SCRUB")).contains("no such task");
    assertThat(tool("stop COMPACTION")).contains("cancel");
    TestTimeout.await()
        .untilAsserted(() ->
            assertThat(tool("tasks list")).containsPattern("major_compaction +shop.c +CANCELLED"));
    tool("setcompactionthroughput 0");
  }

  @Test
  void aRepairWithoutASecondReplicaIsRefused() {
    assertThat(tool(1, "repair shop -hosts " + cluster.address(1))).contains("no other replica");
  }

  @Test
  @Tag("soak")
  void stopdaemonEndsTheProcess(@TempDir Path own) throws IOException {
    try (TestCluster single = new TestCluster(own).forked().startNodes(1)) {
      assertThat(single.tool(0, "stopdaemon")).contains("exiting");
      assertThat(single.forkedNode(1).awaitExit()).isZero();
    }
  }
}
