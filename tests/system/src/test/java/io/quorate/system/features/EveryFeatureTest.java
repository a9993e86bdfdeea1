package io.quorate.system.features;

import static io.quorate.protocol.ConsistencyLevel.ALL;
import static io.quorate.protocol.ConsistencyLevel.ONE;
import static io.quorate.protocol.ConsistencyLevel.QUORUM;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.client.Session;
import io.quorate.node.TestTimeout;
import io.quorate.system.Clients;
import io.quorate.system.Subnet;
import io.quorate.system.TestCluster;
import io.quorate.system.TestLauncher;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * If this breaks, a feature that works alone loses or changes data in an operation of the cluster.
 * Each test takes the schema and the rows of {@link EveryFeature} through some operations.
 */
@Tag("ci")
class EveryFeatureTest {
  /** The number of partitions in each table. Each node owns some of them. */
  private static final int KEYS = 12;

  @TempDir Path directory;

  private TestCluster cluster(int nodes, String settings) throws Exception {
    return new TestCluster(directory).with(settings).startNodes(nodes);
  }

  private String encryption() throws IOException {
    Files.writeString(keys(), Base64.getEncoder().encodeToString(new byte[32]) + "\n");
    return "encryption_key_file: " + keys() + "\n";
  }

  private Path keys() {
    return directory.resolve("keys");
  }

  /** Creates the schema and the rows. Some rows are in SSTables, and some in memtables. */
  private static Contents fill(TestCluster cluster) {
    EveryFeature.run(cluster.session(), EveryFeature.SCHEMA, ALL);
    EveryFeature.write(cluster.session(), 0, KEYS / 2, ALL);
    cluster.atEachNode("flush");
    EveryFeature.write(cluster.session(), KEYS / 2, KEYS, ALL);
    return Contents.of(cluster.session(), ALL);
  }

  /** Reads through each node at ONE. A node answers from its own rows, if it is a replica. */
  private static void assertEachReplicaHas(Contents expected, TestCluster cluster) {
    for (int node : cluster.running()) {
      try (Session session = cluster.connect(node)) {
        Contents.of(session, ONE).assertSameRowsAs(expected);
      }
    }
  }

  @Test
  @Tag("soak")
  void backupAndRestoreAfterEveryKindOfSchemaChange() throws Exception {
    TestLauncher.install(directory);
    try (TestCluster cluster = cluster(3, encryption())) {
      Contents expected = fill(cluster);
      cluster.tool(0, "backup", "monday");
      try (TestCluster smaller = cluster(2, encryption())) {
        smaller.tool(0, "restore", "monday");
        assertEachReplicaHas(expected, smaller);
        assertThat(Contents.of(smaller.session(), ONE).schema()).isEqualTo(expected.schema());
      }

      EveryFeature.run(cluster.session(), EveryFeature.CHANGES, ALL);
      String[] drill = {
        "drill",
        "restore",
        cluster.address(1),
        "--address=" + Subnet.reserve().address(1),
        "--key-file=" + keys()
      };
      assertThat(Clients.run(0, drill))
          .containsPattern("shop.scalars +48 +0 +0 +0")
          .containsPattern("shop.keys +36 +0 +0 +0");

      for (String table : Contents.withoutSearches(cluster.session(), ONE).tables()) {
        cluster.session().execute("TRUNCATE " + table);
      }
      assertThat(cluster.tool(0, "restore", "monday"))
          .contains("shop.people", "phone", "by_size", "mask of column card");
      assertEachReplicaHas(expected, cluster);

      // The restored tables take new rows, and can be backed up and restored again.
      cluster.session().execute("UPDATE shop.locks SET version = 3 WHERE k = 1 IF version = 2");
      cluster.session().execute("UPDATE shop.visits SET n = n + 1 WHERE k = 1 AND c = 1");
      Contents changed = Contents.of(cluster.session(), ALL);
      assertThat(changed.values())
          .containsEntry("shop.locks 0x00000001 version", "0x00000003")
          .containsEntry("shop.visits 0x00000001 0x00000001 n", "0xfffffffffffffffa");
      cluster.tool(0, "backup", "tuesday");
      cluster.session().execute("DROP KEYSPACE shop");
      cluster.tool(0, "restore", "tuesday", "shop");
      assertEachReplicaHas(changed, cluster);
    } finally {
      TestLauncher.uninstall();
    }
  }

  @Test
  @Tag("soak")
  void describeAndCopyIntoAnotherCluster() throws Exception {
    try (TestCluster from = cluster(1, "");
        TestCluster to = cluster(1, "")) {
      EveryFeature.run(from.session(), EveryFeature.SCHEMA, ONE);
      EveryFeature.run(
          from.session(), List.of(replication("shop", 1), replication("\"Other\"", 1)), ONE);
      EveryFeature.write(from.session(), 0, 3, ONE);
      from.session().execute("UPDATE shop.indexed SET size = 3 WHERE k = 0 AND c = 1");
      Contents expected = Contents.of(from.session(), ONE);

      for (String describe : List.of("DESCRIBE SCHEMA WITH INTERNALS", "DESCRIBE SCHEMA")) {
        Path script = Files.writeString(directory.resolve("schema.cql"), from.shell(describe));
        for (String keyspace : List.of("shop", "\"Other\"", "spare", "simple")) {
          to.session().execute("DROP KEYSPACE IF EXISTS " + keyspace);
        }
        to.shell("SOURCE '" + script + "'");
        assertThat(Contents.withoutSearches(to.session(), ONE).schema())
            .isEqualTo(expected.schema());
      }
      for (String options :
          List.of(
              "FORMAT = 'escaped'",
              "FORMAT = 'jsonl.gz'",
              "HEADER = true AND FORMAT = 'csv'",
              "FORMAT = 'text'",
              "HEADER = true AND DELIMITER = '|' AND NULL = 'null' AND BOOLSTYLE = 'yes,no'"
                  + " AND DECIMALSEP = ',' AND THOUSANDSSEP = '.' AND ENCODING = 'UTF-16'")) {
        for (String table : expected.tables()) {
          String file = "'" + directory.resolve("rows.csv") + "' WITH " + options;
          to.session().execute("TRUNCATE " + table);
          from.shell("COPY " + table + " TO " + file);
          to.shell("COPY " + table + " FROM " + file);
        }
        Contents.of(to.session(), ONE).assertSameValuesAs(expected);
      }
    }
  }

  private static String replication(String keyspace, int factor) {
    return "ALTER KEYSPACE %s WITH replication = {'class': 'NetworkTopologyStrategy', 'datacenter1': %d}"
        .formatted(keyspace, factor);
  }

  @Test
  @Tag("soak")
  void changesOfOwnership() throws Exception {
    try (TestCluster cluster = cluster(3, "")) {
      Contents expected = fill(cluster);

      cluster.start(4).awaitSettled();
      cluster.atEachNode("cleanup");
      assertEachReplicaHas(expected, cluster);

      cluster.session().execute(replication("shop", 3));
      cluster.awaitSettled();
      assertEachReplicaHas(expected, cluster);

      cluster.stop(3).awaitSettled();
      String replace = "replace_node: " + cluster.address(3);
      cluster.start(5, replace + "\nreplace_accepts_data_loss: true\n").awaitSettled();
      assertEachReplicaHas(expected, cluster);

      cluster.session().execute(replication("shop", 1));
      cluster.awaitSettled();
      cluster.node(2).tool(0, "decommission");
      cluster.stop(2).awaitSettled();
      assertEachReplicaHas(expected, cluster);

      // Conditions and counters continue from the rows that have moved.
      for (int k = 0; k < KEYS; k++) {
        String update = "UPDATE shop.locks SET version = 3 WHERE k = " + k + " IF version = 2";
        assertThat(cluster.shell(update)).contains("true");
      }
    }
  }

  @Test
  @Tag("soak")
  void aLongAbsenceAndEncryptionOfExistingFiles() throws Exception {
    try (TestCluster cluster = cluster(3, "")) {
      fill(cluster);
      cluster.session().execute(replication("shop", 3));
      cluster.awaitSettled();

      cluster.stop(3).awaitSettled();
      EveryFeature.write(cluster.session(), KEYS / 2, KEYS + 3, QUORUM);
      EveryFeature.run(
          cluster.session(),
          List.of(
              "DELETE FROM shop.nested WHERE k = 1",
              "ALTER TYPE shop.phone ADD extension int",
              "ALTER TABLE shop.people DROP phone",
              "CREATE TABLE shop.later (k int PRIMARY KEY)",
              "INSERT INTO shop.later (k) VALUES (1)"),
          QUORUM);
      Contents expected = Contents.of(cluster.session(), QUORUM);
      cluster.atEachNode("truncatehints");
      cluster.start(3).awaitSettled();
      TestTimeout.await()
          .pollInterval(Duration.ofSeconds(1))
          .untilAsserted(() -> assertEachReplicaHas(expected, cluster));

      for (int node : cluster.running()) {
        cluster.stop(node).awaitSettled();
        cluster.start(node, encryption()).awaitSettled();
        cluster.node(node).tool(0, "encryption", "rewrite");
      }
      assertEachReplicaHas(expected, cluster);
    }
  }

  @Test
  void aRestoreToAPointInTime() throws Exception {
    try (TestCluster cluster = cluster(3, "commitlog_archive_interval: 1s\n" + encryption())) {
      // Half of the schema is created after the backup.
      List<String> schema = EveryFeature.SCHEMA;
      EveryFeature.run(cluster.session(), schema.subList(0, schema.size() / 2), ALL);
      cluster.tool(0, "backup", "monday");
      EveryFeature.run(cluster.session(), schema.subList(schema.size() / 2, schema.size()), ALL);
      EveryFeature.write(cluster.session(), 0, KEYS / 2, ALL);
      Contents first = Contents.of(cluster.session(), ALL);
      String firstTime = Instant.now().toString();
      cluster.tool(0, "backup", "tuesday");
      cluster.session().execute("TRUNCATE shop.visits");
      EveryFeature.write(cluster.session(), KEYS / 4, KEYS, ALL);
      Contents second = Contents.of(cluster.session(), ALL);
      String secondTime = Instant.now().toString();
      EveryFeature.run(cluster.session(), EveryFeature.rows(KEYS), ALL);
      EveryFeature.run(
          cluster.session(),
          EveryFeature.CHANGES.stream()
              .filter(change -> !change.contains("durable_writes"))
              .toList(),
          ALL);
      Contents third = Contents.withoutSearches(cluster.session(), ALL);
      String thirdTime = Instant.now().toString();
      cluster.session().execute("DELETE FROM shop.scalars WHERE k = 1");

      assertThat(cluster.tool(0, "restore", "--times")).startsWith("from 20");
      assertThat(cluster.tool(1, "restore", "--to", secondTime)).contains("exists", "--replace");
      try (TestCluster smaller = cluster(2, encryption())) {
        assertThat(smaller.tool(0, "restore", "--to", firstTime)).contains("backup monday");
        assertEachReplicaHas(first, smaller);
        assertThat(Contents.of(smaller.session(), ONE).schema()).isEqualTo(first.schema());
        smaller.tool(0, "restore", "--to", firstTime); // as after an interruption
        assertEachReplicaHas(first, smaller);
        for (String keyspace : List.of("shop", "\"Other\"", "spare", "simple")) {
          smaller.session().execute("DROP KEYSPACE " + keyspace);
        }
        smaller.tool(0, "restore", "--to", thirdTime);
        // The column had its mask when this cluster dropped the table.
        assertThat(smaller.shell("DESCRIBE TABLE shop.people")).contains("card text MASKED");
        smaller.session().execute("ALTER TABLE shop.people ALTER card DROP MASKED");
        // ALL would need three replicas in one keyspace. QUORUM asks both nodes too.
        Contents restored = Contents.withoutSearches(smaller.session(), QUORUM);
        restored.assertSameRowsAs(third);
        assertThat(restored.schema()).isEqualTo(third.schema());
      }

      assertThat(cluster.tool(0, "restore", "--to", secondTime, "--replace"))
          .contains("backup tuesday");
      assertEachReplicaHas(second, cluster);
      cluster.session().execute("UPDATE shop.visits SET n = n + 1 WHERE k = 5 AND c = 1");
      assertThat(cluster.shell("UPDATE shop.locks SET version = 3 WHERE k = 2 IF version = 2"))
          .contains("true");
      assertThat(cluster.tool(1, "restore", "--to", "latest", "--replace"))
          .contains("nothing was restored", "got rows from a restore");

      cluster.tool(0, "restore", "--to", firstTime, "shop", "--as", "copy");
      cluster.tool(0, "restore", "--to", firstTime, "shop.indexed", "--as", "indexed_then");
      cluster.tool(0, "restore", "tuesday", "shop.nested", "--as", "later.nested");
      Map<String, String> all = Contents.withoutSearches(cluster.session(), ALL).values();
      assertThat(valuesOf(all, "copy.")).isEqualTo(valuesOf(first.values(), "shop."));
      assertThat(valuesOf(all, "shop.indexed_then "))
          .isEqualTo(valuesOf(first.values(), "shop.indexed "));
      assertThat(valuesOf(all, "later.nested "))
          .isEqualTo(valuesOf(first.values(), "shop.nested "));
      assertThat(cluster.shell("DESCRIBE KEYSPACE copy"))
          .contains("MASKED WITH", "by_size ON copy.indexed")
          .doesNotContain("shop.");
      assertThat(cluster.shell("DESCRIBE TABLE shop.indexed_then"))
          .contains("indexed_then_by_size");
      assertThat(cluster.tool(1, "restore", "tuesday", "shop.nested", "--as", "keys"))
          .contains("no rows were restored");
    }
  }

  /** Returns the values of a keyspace or table, without its name. There must be some. */
  private static Map<String, String> valuesOf(Map<String, String> values, String prefix) {
    Map<String, String> found = new TreeMap<>();
    values.forEach((key, value) -> {
      if (key.startsWith(prefix)) {
        found.put(key.substring(prefix.length()), value);
      }
    });
    assertThat(found).as(prefix).isNotEmpty();
    return found;
  }

  /** The negative control of all tests here. */
  @Test
  void anotherValueWriteTimeOrTtlIsNoticed() throws Exception {
    try (TestCluster cluster = cluster(1, "")) {
      Session session = cluster.session();
      session.execute("CREATE KEYSPACE ks WITH replication = {'class': 'NetworkTopologyStrategy'}");
      session.execute("CREATE TABLE ks.t (k int PRIMARY KEY, s set<int>)");
      List<Contents> versions = new ArrayList<>();
      for (String rest :
          List.of(
              "{1}) USING TIMESTAMP 5 AND TTL 100000",
              "{2}) USING TIMESTAMP 5 AND TTL 100000",
              "{1}) USING TIMESTAMP 6 AND TTL 100000",
              "{1}) USING TIMESTAMP 5 AND TTL 200000",
              "{1}) USING TIMESTAMP 5")) {
        session.execute("TRUNCATE ks.t");
        session.execute("INSERT INTO ks.t (k, s) VALUES (1, " + rest);
        versions.add(Contents.withoutSearches(session, ONE));
      }
      Contents first = versions.removeFirst();
      first.assertSameRowsAs(first);
      for (Contents other : versions) {
        assertThatThrownBy(() -> other.assertSameRowsAs(first)).isInstanceOf(AssertionError.class);
      }
    }
  }
}
