package io.quorate.system.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.Session;
import io.quorate.node.TestTimeout;
import io.quorate.system.Clients;
import io.quorate.system.SharedNode;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** If this breaks, expired rows stay in a sink, or the table of keys grows with each update. */
@Tag("soak")
@ExtendWith(SharedNode.Extension.class)
class KafkaTaskTest {
  private final Session session = Clients.connect(SharedNode.ADDRESS);
  private final BareTask task = new BareTask();

  @BeforeEach
  void createTables() throws IOException {
    CartsTable.create(session, 1);
    session.execute(
        "CREATE TABLE store.t (k int PRIMARY KEY, v int, b list<blob>) WITH cdc = true");
  }

  @AfterEach
  void stop() throws Exception {
    task.close();
    session.execute("DROP KEYSPACE store");
    session.close();
  }

  private void start(Map<String, String> more) throws Exception {
    Map<String, String> settings = new HashMap<>(more);
    settings.put("quorate.contact.points", SharedNode.ADDRESS);
    settings.put("quorate.tables", "store.t");
    settings.put("quorate.keys.table", "store.published_keys");
    settings.put("quorate.heartbeat.ms", "300");
    task.start(settings);
  }

  private void publish(int ttl) {
    session.execute("UPDATE store.t USING TTL ? SET v = ? WHERE k = 1", ttl, ttl);
    task.pollUntil(() -> task.rows.containsValue("Struct{k=1,v=" + ttl + "}"));
  }

  @Test
  void aRowThatExpiresWhileExpiryIsOffGetsItsTombstoneLater() throws Exception {
    start(Map.of());
    publish(1_000);
    publish(15);
    start(Map.of("quorate.expiry", "false"));
    task.pollUntil(() -> session.execute("SELECT k FROM store.t").stream().findAny().isEmpty());
    task.notices.clear();
    task.pollUntil(() -> task.notices.size() > 8); // offsets from well after the expiry
    assertThat(task.rows).hasSize(1);
    start(Map.of());
    task.pollUntil(task.rows::isEmpty);
  }

  @Test
  void aRowOfTheFirstScanExpiresAfterARestartFromTheFirstOffset() throws Exception {
    session.execute("ALTER TABLE store.t WITH cdc = false");
    session.execute("UPDATE store.t USING TTL 15 SET v = 1 WHERE k = 1");
    session.execute("ALTER TABLE store.t WITH cdc = true");
    start(Map.of());
    task.pollUntil(() -> !task.offsets.isEmpty());
    Map<Object, Object> first = Map.copyOf(task.offsets);
    task.pollUntil(() -> !task.rows.isEmpty());
    session.execute("UPDATE store.t USING TTL 20 SET v = 2 WHERE k = 2"); // ends after the entry
    TestTimeout.await()
        .until(() -> session.execute("SELECT k FROM store.t").stream().findAny().isEmpty());
    task.offsets.putAll(first);
    start(Map.of());
    task.pollUntil(task.rows::isEmpty);
  }

  @Test
  void aSurvivorWithAVeryLongKeyKeepsNoOtherRow() throws Exception {
    session.execute("DROP TABLE store.t");
    session.execute("CREATE TABLE store.t (k int, c text, PRIMARY KEY (k, c)) WITH cdc = true");
    String insert = "INSERT INTO store.t (k, c) VALUES (1, ?) USING TIMESTAMP ?";
    long now = System.currentTimeMillis() * 1_000;
    session.execute(insert, "a", now);
    session.execute(insert, "m".repeat(65_100), now + 2);
    session.execute(insert, "z", now);
    start(Map.of());
    task.pollUntil(() -> task.rows.size() == 3);
    session.execute("DELETE FROM store.t USING TIMESTAMP ? WHERE k = 1", now + 1);
    task.pollUntil(() -> task.rows.size() == 1);
  }

  @Test
  void updatesOfARowAddNoEntries() throws Exception {
    start(Map.of());
    List.of(5_000, 6_000, 7_000, 4_000, 3_000, 8_000).forEach(this::publish);
    assertThat(session.execute("SELECT topic FROM store.published_keys").stream())
        .as("an entry and its pointer")
        .hasSize(2);
    publish(15);
    publish(18);
    task.pollUntil(task.rows::isEmpty);
  }

  @Test
  void aRowThatIsTooLargeExpires() throws Exception {
    start(Map.of("quorate.expiry.check.ms", "1000"));
    publish(0);
    for (int i = 0; i < 34; i++) {
      session.execute(
          "UPDATE store.t USING TTL 20 SET v = 1, b = b + ? WHERE k = 1",
          List.of(new byte[1 << 20]));
    }
    task.pollUntil(() -> task.notices.toString().contains("too large"));
    task.pollUntil(task.rows::isEmpty);
  }

  @Test
  void aNewGenerationHasTheRowsThatWereLeftOut() throws Exception {
    session.execute("ALTER TABLE store.t WITH cdc = false");
    session.execute("UPDATE store.t SET v = 2 WHERE k = 2");
    session.execute("ALTER TABLE store.t WITH cdc = true");
    start(Map.of("quorate.start", "now"));
    task.pollUntil(() -> !task.notices.isEmpty()); // the first cursor
    publish(0);
    assertThat(task.rows).hasSize(1);
    start(Map.of("quorate.start", "now", "quorate.generation.store.t", "2"));
    task.pollUntil(() -> task.rows.size() == 2);
  }
}
