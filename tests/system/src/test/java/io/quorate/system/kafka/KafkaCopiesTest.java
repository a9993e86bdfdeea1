package io.quorate.system.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.jr.ob.JSON;
import io.quorate.client.ChangeFeed;
import io.quorate.client.PrimaryKey;
import io.quorate.client.Session;
import io.quorate.system.Clients;
import io.quorate.system.TestCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** If this breaks, a topic differs from its table although nothing has crashed. */
@Tag("soak")
class KafkaCopiesTest {
  private static KafkaRig kafka;
  private static TestCluster cluster;
  private static Session session;

  @BeforeAll
  static void start(@TempDir Path directory) throws Exception {
    kafka = new KafkaRig(directory.resolve("kafka"));
    cluster = new TestCluster(directory).startNodes(1);
    session = Clients.builder().contactPoint(cluster.address(1)).build();
    CartsTable.create(session, 1);
    kafka.startConsumer("quorate\\..*");
  }

  @AfterAll
  static void stop() {
    kafka.close();
    session.close();
    cluster.close();
  }

  private static void execute(String... statements) {
    List.of(statements).forEach(session::execute);
  }

  /** The row is older than the feed, so only a scan finds it. */
  private static void createWithRow(String table) {
    execute(
        "CREATE TABLE store." + table + " (k int, c int, v int, PRIMARY KEY (k, c))",
        "INSERT INTO store." + table + " (k, c, v) VALUES (1, 1, 1)",
        "ALTER TABLE store." + table + " WITH cdc = true");
  }

  /** Starts a connector for the table of its name. The settings are names and values. */
  private static void configure(String name, String... settings) throws IOException {
    Map<String, String> config = new HashMap<>();
    config.put("quorate.contact.points", cluster.address(1));
    config.put("quorate.tables", "store." + name);
    config.put("quorate.heartbeat.ms", "300");
    config.put("tasks.max", "1");
    config.put("topic.creation.default.partitions", "1");
    JSON.std
        .mapFrom("{" + KafkaRig.fromGuide("TopicNameMatches") + "}")
        .forEach((key, value) -> config.put(key, (String) value));
    // The consumer does not print topics. With "label", the name of the key tells copies apart.
    config.put("transforms", "");
    config.put(
        "transforms.label.type", "org.apache.kafka.connect.transforms.SetSchemaMetadata$Key");
    config.put("transforms.label.schema.name", "labelled." + name + ".Key");
    config.put("transforms.label.predicate", "notice");
    config.put("transforms.label.negate", "true");
    for (int i = 0; i < settings.length; i += 2) {
      config.put(settings[i], settings[i + 1]);
    }
    kafka.configure(name, config);
  }

  private static void awaitRows(String table, String... rows) {
    kafka
        .await()
        .untilAsserted(() ->
            assertThat(kafka.compacted(table).values())
                .map(Object::toString)
                .containsExactlyInAnyOrder(rows));
  }

  private static void awaitOnlyTombstones(String table) {
    kafka
        .await()
        .untilAsserted(() ->
            assertThat(kafka.records().stream().filter(it -> it.isOf(table + ".")))
                .isNotEmpty()
                .allMatch(it -> it.value().value() == null));
  }

  private static long notedKeys(String table) {
    return session.execute("SELECT topic FROM store.published_keys").stream()
        .filter(row -> row.getString("topic").startsWith("quorate." + table))
        .count();
  }

  @Test
  void twoConnectorsShareTheTableOfKeys() throws IOException {
    createWithRow("shared");
    configure("shared");
    configure("second", "quorate.tables", "store.shared", "transforms", "label");
    awaitRows("store.shared", "{k=1, c=1, v=1}");
    awaitRows("labelled.second", "{k=1, c=1, v=1}");
    kafka.stop("second");
    long noted = notedKeys("store.shared");
    execute("DELETE FROM store.shared WHERE k = 1");
    kafka.await().until(() -> notedKeys("store.shared") < noted);
    kafka.resume("second");
    awaitRows("labelled.second");
  }

  @Test
  void rowsThatWereLeftOutGetTombstones() throws IOException {
    createWithRow("late");
    configure("late", "quorate.start", "now");
    kafka.await().until(() -> notedKeys("store.late") == 1);
    execute("DELETE FROM store.late WHERE k = 1");
    awaitOnlyTombstones("store.late");
  }

  @Test
  void eachTopicHasItsOwnOffsets() throws IOException {
    createWithRow("moved");
    configure("moved");
    awaitRows("store.moved", "{k=1, c=1, v=1}");
    configure("moved", "quorate.topic.prefix", "quorate.new.", "transforms", "label");
    awaitRows("labelled.moved", "{k=1, c=1, v=1}");
    execute("DELETE FROM store.moved WHERE k = 1");
    awaitRows("labelled.moved");
    configure("moved");
    awaitRows("store.moved");
  }

  @Test
  void valuesExpireAlsoAfterTheTableWasDivided() throws IOException {
    execute(
        "CREATE TABLE store.brief (k int, c int, s int STATIC, v set<int>, PRIMARY KEY (k, c))"
            + " WITH cdc = true",
        "INSERT INTO store.brief (k, c, s, v) VALUES (1, 1, 1, {1})");
    configure("brief", "quorate.expiry.check.ms", "2000");
    String[] lasting = {"{k=1, c=1, s=null, v=[1]}", "{k=1, c=null, s=1, v=null}"};
    awaitRows("store.brief", lasting);
    execute(
        "UPDATE store.brief USING TTL 10 SET v = v + {2} WHERE k = 1 AND c = 1",
        "UPDATE store.brief USING TTL 13 SET v = v + {3} WHERE k = 1 AND c = 1",
        "INSERT INTO store.brief (k, c) VALUES (1, 2) USING TTL 10",
        "INSERT INTO store.brief (k, c, s, v) VALUES (3, 1, 1, {1}) USING TTL 10");
    kafka.await().until(() -> kafka.compacted("store.brief").size() == 5);
    configure("brief", "quorate.expiry.check.ms", "2000", "tasks.max", "2");
    awaitRows("store.brief", lasting);
    kafka.await().until(() -> notedKeys("store.brief"), count -> count == 1);
  }

  @Test
  void aTruncatedOrDroppedTableStopsAlone() throws Exception {
    List.of("emptied", "dropped", "kept").forEach(KafkaCopiesTest::createWithRow);
    configure("three", "quorate.tables", "store.emptied, store.dropped, store.kept");
    awaitRows("store.emptied", "{k=1, c=1, v=1}");
    execute("TRUNCATE store.emptied", "DROP TABLE store.dropped");
    kafka.await().until(() -> kafka.notices().toString().contains("store.emptied was truncated"));
    kafka.await().until(() -> kafka.metric("store.dropped", "stopped") == 1);
    execute(
        "UPDATE store.kept SET v = 2 WHERE k = 1 AND c = 1",
        "UPDATE store.emptied SET v = 2 WHERE k = 1 AND c = 1");
    awaitRows("store.kept", "{k=1, c=1, v=2}");
    assertThat(kafka.metric("store.kept", "stopped")).isZero();
    kafka
        .await()
        .until(() ->
            kafka.metric("store.emptied", "lag-seconds")
                > kafka.metric("store.kept", "lag-seconds") + 3);

    configure("three", "quorate.tables", "store.emptied", "quorate.generation.store.emptied", "2");
    awaitRows("store.emptied", "{k=1, c=1, v=2}");
    configure("three", "quorate.tables", "store.kept", "quorate.format", "flat");
    kafka.await().until(() -> kafka.notices().toString().contains("has the format nested"));
  }

  @Test
  void settingsThatCannotWorkAreRefused() {
    execute("CREATE TABLE store.plain (k int PRIMARY KEY)");
    for (List<String> wrong :
        List.of(
            List.of("quorate.columns.carts", "k, c", "quorate.columns.carts"),
            List.of("quorate.columns.store.carts", "k, c, missing", "missing"),
            List.of("quorate.columns.store.carts", "k, v", "primary key"),
            List.of("quorate.tables", "store.missing", "missing"),
            List.of("quorate.tables", "store.plain", "cdc"),
            List.of("quorate.keys.table", "store.plain", "quorate.keys.table"))) {
      assertThatThrownBy(() -> configure("carts", wrong.get(0), wrong.get(1)), "%s", wrong)
          .hasMessageContainingAll("configuration is invalid", wrong.get(2));
    }
  }

  @Test
  void transformationsGetRowsWithTimestamps() throws IOException {
    execute(
        "CREATE TABLE store.masked (k int PRIMARY KEY, amount int) WITH cdc = true",
        "INSERT INTO store.masked (k, amount) VALUES (1, 7)");
    String router = "org.apache.kafka.connect.transforms.TimestampRouter";
    configure("masked", "transforms", "mask, daily", "transforms.daily.type", router);
    awaitRows("store.masked", "{k=1, amount=0}");
  }

  @Test
  void theOffsetAndTheKeysOfVersion020StillWork() throws Exception {
    createWithRow("old");
    execute("CREATE TABLE store.idle (k int PRIMARY KEY) WITH cdc = true");
    ChangeFeed feed = session.changes("SELECT * FROM store.old").fromNow();
    String cursor = Base64.getEncoder().encodeToString(feed.next().cursor());
    PrimaryKey key = feed.key(2, 2);
    session.execute(
        "INSERT INTO store.published_keys (topic, partition_key, row_key, key_values)"
            + " VALUES ('quorate.store.old', ?, ?, ?)",
        key.partitionBytes(),
        key.rowBytes(),
        key.values());
    execute("DELETE FROM store.old WHERE k = 2");
    configure("old", "quorate.tables", "store.idle");
    kafka.stop("old");
    kafka.call(
        "PATCH",
        "old/offsets",
        """
        {"offsets": [{"partition": {"part": "store.old 0/1"}, "offset": {"cursor": "%s"}}]}
        """
            .formatted(cursor));
    configure("old");
    kafka.resume("old");
    kafka.await().until(() -> notedKeys("store.old") == 0);
    awaitOnlyTombstones("store.old");
    kafka.await().until(() -> !kafka.cursors("old").get("store.old 0/1").equals(cursor));
  }
}
