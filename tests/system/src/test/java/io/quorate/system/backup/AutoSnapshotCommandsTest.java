package io.quorate.system.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.Session;
import io.quorate.node.TestTimeout;
import io.quorate.system.Clients;
import io.quorate.system.TestCluster;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** If this breaks, the guide's command does not bring a dropped table back. */
@Tag("ci")
class AutoSnapshotCommandsTest {
  private static final String SECRET = "the secret of all";

  @Test
  void aDroppedTableComesBackWithItsIndexViewAndPermissions(@TempDir Path directory)
      throws Exception {
    Path password = Files.writeString(directory.resolve("password"), SECRET);
    String settings = "allow_anonymous: false\nsuperuser_password_file: " + password + "\n";
    try (TestCluster cluster = new TestCluster(directory).with(settings).startNodes(3);
        Session admin = connect(cluster, "admin")) {
      admin.execute(
          "CREATE KEYSPACE shop WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 2}");
      admin.execute("CREATE TABLE shop.orders (id int PRIMARY KEY, item text, customer text)");
      admin.execute("CREATE INDEX ON shop.orders (item)");
      admin.execute(
          "CREATE MATERIALIZED VIEW shop.by_customer AS SELECT * FROM shop.orders"
              + " WHERE customer IS NOT NULL AND id IS NOT NULL PRIMARY KEY (customer, id)");
      admin.execute("CREATE ROLE anna WITH LOGIN = true AND PASSWORD = '" + SECRET + "'");
      admin.execute("GRANT SELECT ON shop.orders TO anna");
      for (int id = 0; id < 60; id++) {
        admin.execute(
            "INSERT INTO shop.orders (id, item, customer) VALUES (?, ?, ?)",
            id,
            "i" + id % 2,
            "c" + id % 3);
      }
      admin.execute("DROP MATERIALIZED VIEW shop.by_customer");
      admin.execute("DROP TABLE shop.orders");

      assertThat(tool(cluster, 0, "restore", "shop.orders"))
          .contains("at 3 nodes: 1 table", "anna");
      assertRestored(cluster);

      admin.execute("DROP KEYSPACE shop");
      tool(cluster, 0, "restore", "shop");
      assertRestored(cluster);

      admin.execute("TRUNCATE shop.orders");
      tool(cluster, 0, "restore", "shop.orders");
      assertRestored(cluster);

      admin.execute("DROP KEYSPACE shop");
      assertThat(tool(cluster, 1, "restore", "shop.orders"))
          .contains("name one", "truncated-", "3 of 3");
      tool(cluster, 0, "restore", "shop", "orders", "--as", "copy");
      assertThat(admin.execute("SELECT * FROM shop.copy").rows()).hasSize(60);
      assertThat(tool(cluster, 1, "clear", "shop.orders")).contains("nothing was cleared");
      assertThat(tool(cluster, 0, "clear", "shop")).isEqualTo("cleared 2 auto snapshots\n");
      assertThat(tool(cluster, 0, "list")).isEqualTo("no auto snapshots\n");
    }
  }

  @Test
  void theCommandsForSnapshotsShowAndClearThemToo(@TempDir Path directory) throws Exception {
    try (TestCluster cluster = new TestCluster(directory).startNodes(1);
        Session session = Clients.builder().contactPoint(cluster.address(1)).build()) {
      for (String keyspace : List.of("shop", "bank")) {
        session.execute(
            "CREATE KEYSPACE %s WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 1}"
                .formatted(keyspace));
        session.execute("CREATE TABLE " + keyspace + ".t (id int PRIMARY KEY)");
        session.execute("INSERT INTO " + keyspace + ".t (id) VALUES (1)");
        session.execute("TRUNCATE " + keyspace + ".t");
      }
      session.execute("DROP TABLE shop.t");
      assertThat(cluster.tool(0, "listsnapshots"))
          .containsPattern("truncated-\\d+-bank.t ")
          .containsPattern("dropped-\\d+-shop.t ");
      assertThat(session.execute("SELECT * FROM system_views.snapshots").rows()).hasSize(3);
      assertThat(cluster.tool(0, "listsnapshots", "--no-ttl")).isEqualTo("no snapshots\n");
      assertThat(cluster.tool(0, "clearsnapshot", "--all", "--older-than", "1h"))
          .isEqualTo("no snapshot matches\n");
      assertThat(cluster.tool(0, "clearsnapshot", "--all", "bank"))
          .matches("cleared snapshot truncated-\\d+-bank.t\n");
      assertThat(cluster.tool(0, "clearsnapshot", "--all")).contains("truncated-", "dropped-");
      assertThat(cluster.tool(0, "listsnapshots")).isEqualTo("no snapshots\n");
    }
  }

  @Test
  void aCompactionRightAfterTheClearingErasesADroppedColumn(@TempDir Path directory)
      throws Exception {
    try (TestCluster cluster = new TestCluster(directory).startNodes(1);
        Session session = Clients.builder().contactPoint(cluster.address(1)).build()) {
      session.execute(
          "CREATE KEYSPACE shop WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 1}");
      session.execute("CREATE TABLE shop.t (id int PRIMARY KEY, photo blob)");
      for (int id = 0; id < 20; id++) {
        byte[] photo = new byte[100_000];
        new Random(id).nextBytes(photo);
        session.execute("INSERT INTO shop.t (id, photo) VALUES (?, ?)", id, ByteBuffer.wrap(photo));
      }
      cluster.tool(0, "flush");
      session.execute("ALTER TABLE shop.t DROP photo");
      cluster.tool(0, "compact", "shop");
      assertThat(sstableBytes(cluster.directory(1))).isGreaterThan(2_000_000);

      cluster.tool(0, "autosnapshot", "clear", "--all");
      cluster.tool(0, "compact", "shop");
      TestTimeout.await().until(() -> sstableBytes(cluster.directory(1)) < 50_000);
      assertThat(session.execute("SELECT * FROM shop.t").rows()).hasSize(20);
    }
  }

  private static long sstableBytes(Path directory) throws IOException {
    try (Stream<Path> files = Files.walk(directory.resolve("data/storage/tables"))) {
      return files.mapToLong(file -> file.toFile().length()).sum();
    }
  }

  private static void assertRestored(TestCluster cluster) {
    cluster.awaitSettled();
    try (Session anna = connect(cluster, "anna")) {
      assertThat(anna.execute("SELECT * FROM shop.orders").rows()).hasSize(60);
      assertThat(anna.execute("SELECT * FROM shop.orders WHERE item = 'i1'").rows()).hasSize(30);
      assertThat(anna.execute("SELECT * FROM shop.by_customer WHERE customer = 'c1'").rows())
          .hasSize(20);
    }
  }

  private static Session connect(TestCluster cluster, String role) {
    return Clients.builder().contactPoint(cluster.address(1)).credentials(role, SECRET).build();
  }

  private static String tool(TestCluster cluster, int code, String... words) {
    Stream<String> first = Stream.of("-u", "admin", "-pw", SECRET, "autosnapshot");
    return cluster.tool(code, Stream.concat(first, Stream.of(words)).toArray(String[]::new));
  }
}
