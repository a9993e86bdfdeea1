package io.quorate.system.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.Session;
import io.quorate.environment.real.CertificateAuthority;
import io.quorate.system.Clients;
import io.quorate.system.JsonValue;
import io.quorate.system.Subnet;
import io.quorate.system.TestCluster;
import io.quorate.system.kafka.KafkaRig.Published;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The connector in a real worker, with a real broker. If this breaks, a topic differs from its
 * table.
 */
@Tag("ci")
class KafkaConnectorTest {
  private static final Subnet SUBNET = Subnet.reserve();
  private static final String NAME = "store";
  private static final String PASSWORD = "secret";

  @TempDir Path directory;

  private final Random random = new Random(71);
  private final Map<String, String> config = new HashMap<>();
  private KafkaRig kafka;
  private Session session;

  @Test
  void theTopicsFollowTheirTables() throws Exception {
    try (KafkaRig started = new KafkaRig(directory.resolve("kafka"));
        TestCluster cluster = secureNode();
        Session admin =
            Clients.builder()
                .contactPoint(cluster.address(1))
                .credentials("admin", PASSWORD)
                .build()) {
      kafka = started;
      session = admin;
      kafka.startConsumer("quorate\\..*|connect-offsets");
      createTables();
      existingRowsFollowTheFirstOffset();
      deletedSlicesBecomeTombstones();
      recordsFollowTheSchema();
      otherNumbersOfTasksLoseNothing();
      anIdleTableGetsNewOffsets();
      aTaskFailsIfAllItsCursorsAreInvalid();
    }
  }

  private TestCluster secureNode() throws Exception {
    CertificateAuthority.in(directory)
        .node(List.of(SUBNET.address(1)), Duration.ofDays(365))
        .write(directory, "node");
    Files.writeString(directory.resolve("password"), PASSWORD);
    String settings =
        """
        allow_anonymous: false
        superuser_password_file: $/password
        tls_certificate_file: $/node.crt
        tls_key_file: $/node.key
        """;
    return new TestCluster(directory, SUBNET)
        .with(settings.replace("$", directory.toString()))
        .startNodes(1);
  }

  private void createTables() throws IOException {
    CartsTable.create(session, 1);
    List.of(
            "CREATE TABLE store.\"Items\" (name text PRIMARY KEY, m map<int, blob>) WITH cdc = true",
            "CREATE ROLE kafka WITH LOGIN = true AND PASSWORD = '" + PASSWORD + "'",
            "GRANT SELECT ON KEYSPACE store TO kafka",
            "GRANT MODIFY ON store.published_keys TO kafka")
        .forEach(session::execute);
    config.put("quorate.contact.points", SUBNET.address(1));
    config.put("quorate.tables", "store.carts, store.Items");
    config.put("quorate.username", "kafka");
    config.put("quorate.password", PASSWORD);
    config.put("quorate.tls.ca.file", directory.resolve("ca.crt").toString());
    config.put("quorate.heartbeat.ms", "300");
    config.put("tasks.max", "1");
  }

  private void change(int count) {
    IntStream.range(0, count).forEach(_ -> session.execute(CartsTable.randomChange(random, 20)));
  }

  private void awaitEqual() {
    Map<Object, Object> table = CartsTable.rows(session);
    assertThat(table).hasSizeGreaterThan(50);
    kafka
        .await()
        .untilAsserted(() -> assertThat(kafka.compacted(CartsTable.NAME)).isEqualTo(table));
  }

  private void existingRowsFollowTheFirstOffset() throws IOException {
    change(200);
    kafka.configure(NAME, config);
    awaitEqual();
    List<Published> records = kafka.records();
    Published firstOffset =
        records.stream()
            .filter(it -> it.key().isArray() && it.key().text().contains(CartsTable.NAME))
            .findFirst()
            .orElseThrow();
    assertThat(records)
        .filteredOn(record -> record.isOf(CartsTable.NAME))
        .allMatch(row -> row.timeMillis() >= firstOffset.timeMillis());
  }

  private void deletedSlicesBecomeTombstones() {
    String rows = "INSERT INTO store.carts (k, c, v) VALUES (-1, ?, 0)";
    IntStream.range(0, 2_500)
        .mapToObj(c -> session.executeAsync(rows, c))
        .toList()
        .forEach(write -> write.join());
    change(100);
    awaitEqual();
    session.execute("DELETE FROM store.carts WHERE k = -1"); // more keys than one poll returns
    session.execute("DELETE FROM store.carts USING TIMESTAMP 1 WHERE k = 1"); // its rows remain
    change(100);
    awaitEqual();
    long rowCount =
        session.execute("SELECT c FROM store.carts").stream().filter(it -> !it.isNull(0)).count();
    String count = "SELECT count(*) AS n FROM store.published_keys";
    kafka.await().until(() -> session.execute(count).first().getLong("n"), n -> n == rowCount);
  }

  private void recordsFollowTheSchema() {
    session.execute("INSERT INTO store.\"Items\" (name) VALUES ('lamp')");
    kafka.await().until(() -> kafka.compacted("store.Items").size() == 1);
    session.execute("ALTER TABLE store.\"Items\" ADD price decimal");
    session.execute("UPDATE store.\"Items\" SET price = 19.90 WHERE name = 'lamp'");
    kafka
        .await()
        .untilAsserted(() ->
            assertThat(kafka.compacted("store.Items"))
                .hasToString("{{name=lamp}={name=lamp, m=null, price=19.90}}"));
  }

  /** A task that lost its cursor would begin now, and miss the changes of the pause. */
  private void otherNumbersOfTasksLoseNothing() throws IOException {
    for (String tasks : List.of("3", "1")) {
      kafka.stop(NAME);
      change(100);
      if (tasks.equals("3")) {
        writeHugeRow(); // a running task would publish its first megabytes, which Kafka refuses
      }
      config.putAll(Map.of("tasks.max", tasks, "quorate.start", "now"));
      kafka.configure(NAME, config);
      kafka.resume(NAME);
      awaitEqual();
      kafka.await().until(() -> kafka.cursors(NAME).size() == 2 * (1 + 4));
    }
    kafka.await().until(() -> kafka.notices().contains("too large ('huge')"));
  }

  private void writeHugeRow() {
    String update = "UPDATE store.\"Items\" SET m[?] = ? WHERE name = 'huge'";
    IntStream.range(0, 34).forEach(i -> session.execute(update, i, ByteBuffer.allocate(1 << 20)));
  }

  private void anIdleTableGetsNewOffsets() throws IOException {
    String part = "store.Items 0/4";
    String before = kafka.cursors(NAME).get(part);
    kafka.await().until(() -> !kafka.cursors(NAME).get(part).equals(before));
  }

  private void aTaskFailsIfAllItsCursorsAreInvalid() throws IOException {
    session.execute("TRUNCATE store.carts");
    session.execute("TRUNCATE store.\"Items\"");
    List<JsonValue> tasks =
        kafka
            .await()
            .until(
                () -> kafka.tasks(NAME),
                all -> all.stream().anyMatch(task -> task.text("state").equals("FAILED")));
    assertThat(tasks.getFirst().text("trace"))
        .contains("Topic quorate.store.carts may lack changes", "store.carts was truncated");

    kafka.stop(NAME);
    kafka.call("DELETE", NAME + "/offsets", "");
    kafka.resume(NAME);
    kafka.await().until(() -> kafka.cursors(NAME).containsKey("store.carts 0/1"));
  }
}
