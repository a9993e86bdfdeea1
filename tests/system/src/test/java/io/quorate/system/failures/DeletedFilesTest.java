package io.quorate.system.failures;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.Session;
import io.quorate.node.TestTimeout;
import io.quorate.system.Clients;
import io.quorate.system.ForkedNode;
import io.quorate.system.TestCluster;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** If this breaks, a real node goes on without its files, or works on those of a dropped table. */
@Tag("ci")
class DeletedFilesTest {
  private static final String SCHEMA =
      "CREATE KEYSPACE app WITH replication = {'class': 'SimpleStrategy',"
          + " 'replication_factor': 1}; CREATE TABLE app.t (k int PRIMARY KEY, v blob) WITH"
          + " compaction = {'class': 'UnifiedCompactionStrategy', 'enabled': false}";

  @TempDir Path directory;

  private List<Path> find(String pattern) {
    return TestTimeout.await()
        .ignoreExceptions()
        .until(
            () -> {
              try (Stream<Path> all = Files.walk(directory)) {
                return all.filter(path -> path.toString().matches(pattern)).toList();
              }
            },
            found -> !found.isEmpty());
  }

  @Test
  void aNodeSavesWhatItCanAndEnds() throws IOException {
    try (TestCluster cluster = new TestCluster(directory).forked().startNodes(1)) {
      cluster.shell(SCHEMA + "; INSERT INTO app.t (k) VALUES (111)");
      cluster.tool(0, "flush");
      String sstables = ".*/tables/(?!51554f52)[^/]*/[0-9]+[.]sst";
      Files.delete(find(sstables).getFirst());
      find(sstables);
      cluster.shell("INSERT INTO app.t (k) VALUES (222)");
      Path data = find(".*/identity").getFirst().getParent();
      Files.move(data.resolve("storage/commitlog"), directory.resolve("log"));
      assertThat(cluster.forkedNode(1).awaitExit()).isOne();

      Files.createFile(data.resolve("ACCEPT_LOSS"));
      try (ForkedNode again = cluster.forkedNode(1).restart().awaitReady()) {
        assertThat(cluster.shell("SELECT k FROM app.t")).contains("111", "222");
        Files.move(data, directory.resolve("moved"));
        assertThat(again.awaitExit()).isOne();
        assertThat(again.errors()).contains("is missing");
      }
    }
  }

  @Test
  @Tag("soak")
  void noWorkOutlivesADrop() throws IOException {
    try (TestCluster cluster = new TestCluster(directory).forked().startNodes(1);
        Session session = cluster.session()) {
      cluster.shell(SCHEMA);
      byte[] value = new byte[200_000];
      new Random(1).nextBytes(value);
      for (int key = 0; key < 100; key++) {
        session.execute("INSERT INTO app.t (k, v) VALUES (?, ?)", key, ByteBuffer.wrap(value));
        if (key % 5 == 0) {
          cluster.tool(0, "flush");
        }
      }
      cluster.tool(0, "setcompactionthroughput", "1");
      for (String job :
          List.of("upgradesstables/all", "scrub", "verify", "compact", "cleanup", "repair")) {
        Map<String, String> parameters = Map.of("keyspace", "app", "wait", "false");
        assertThat(Clients.admin(cluster.address(1)).ask("POST", "/v1/" + job, parameters).isOk())
            .isTrue();
      }
      session.execute("DROP KEYSPACE app");
      TestTimeout.await().until(() -> !cluster.tool(0, "tasks", "list").contains("RUNNING"));

      assertThat(cluster.tool(0, "tasks", "list"))
          .contains("the table was dropped")
          .doesNotContain("FAILED", "RUNNING", "WAITING", "null");
      assertThat(cluster.forkedNode(1).log()).doesNotContain("ERROR", "Exception");
    }
  }
}
