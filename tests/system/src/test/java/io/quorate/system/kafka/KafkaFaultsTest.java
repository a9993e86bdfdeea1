package io.quorate.system.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.ChangeFeed;
import io.quorate.client.Session;
import io.quorate.system.Clients;
import io.quorate.system.TestCluster;
import io.quorate.system.kafka.KafkaRig.Published;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A node, the broker and the worker are killed under load, and a node joins. If this breaks, a
 * compacted topic differs from its table after a failure.
 */
@Tag("soak")
class KafkaFaultsTest {
  private static final int PARTITIONS = 2_000;
  private static final int WRITES_PER_STEP = 1_500;

  @TempDir Path directory;

  private final AtomicLong writes = new AtomicLong();
  private final AtomicLong failures = new AtomicLong();
  private volatile boolean isWriting = true;
  private KafkaRig kafka;
  private CompletableFuture<Void> load;

  @Test
  void theCompactedTopicEqualsTheTable() throws Exception {
    try (KafkaRig started = new KafkaRig(directory.resolve("kafka"));
        TestCluster cluster = new TestCluster(directory).forked().startNodes(3);
        Session session = Clients.builder().contactPoint(cluster.address(1)).build()) {
      kafka = started;
      CartsTable.create(session, 3);
      load = CompletableFuture.runAsync(() -> write(session), Thread::startVirtualThread);
      try {
        awaitWrites("existing rows");
        startConnector(cluster, "checked", "store.published_keys");
        startConnector(cluster, "control", "none");
        causeFaults(cluster);
      } finally {
        isWriting = false;
      }
      load.join();
      compare(CartsTable.rows(session));
    }
  }

  private void write(Session session) {
    long seed = System.nanoTime();
    System.out.println("the seed of the writes is " + seed);
    for (Random random = new Random(seed); isWriting; ) {
      try {
        session.execute(CartsTable.randomChange(random, PARTITIONS));
        writes.incrementAndGet();
      } catch (RuntimeException e) {
        if (!ChangeFeed.isTransient(e)) {
          throw e;
        }
        failures.incrementAndGet(); // the topic must have the write if the table has it
      }
      LockSupport.parkNanos(Duration.ofMillis(1).toNanos());
    }
  }

  private void awaitWrites(String step) {
    long wanted = writes.get() + WRITES_PER_STEP;
    kafka.await().until(() -> writes.get() >= wanted || load.isDone());
    System.out.printf("%s: %d writes, %d failed%n", step, writes.get(), failures.get());
  }

  private void startConnector(TestCluster cluster, String name, String keysTable)
      throws IOException {
    kafka.configure(
        name,
        Map.of(
            "quorate.contact.points",
            cluster.address(1) + "," + cluster.address(2),
            "quorate.topic.prefix",
            name + ".",
            "quorate.keys.table",
            keysTable,
            "tasks.max",
            name.equals("control") ? "1" : "2",
            "topic.creation.default.partitions",
            "1",
            "topic.creation.default.segment.ms",
            "3000",
            "topic.creation.default.min.cleanable.dirty.ratio",
            "0.01"));
  }

  /** Waits until each part of the connector has stored a further cursor. */
  private void awaitProgress(String step) throws IOException {
    Map<String, String> before = kafka.cursors("checked");
    awaitWrites(step);
    kafka
        .await()
        .failFast(() -> kafka.assertNoTaskFailed("checked"))
        .until(
            () -> kafka.cursors("checked"),
            now -> now.size() == 2 && now.values().stream().noneMatch(before::containsValue));
  }

  private void causeFaults(TestCluster cluster) throws IOException {
    awaitProgress("the connector runs");
    cluster.kill(2);
    awaitProgress("a node is dead");
    cluster.start(2);
    awaitProgress("the node is back");
    kafka.kill("broker");
    awaitWrites("the broker is dead");
    kafka.startBroker();
    awaitProgress("the broker is back");
    kafka.kill("worker");
    awaitWrites("the worker is dead");
    kafka.startWorker();
    awaitProgress("the worker is back");
    cluster.start(4).awaitSettled();
    kafka.await().until(() -> cluster.tool(0, "status").split("\nUN ").length == 1 + 4);
    awaitProgress("a node has joined");
  }

  private void compare(Map<Object, Object> table) throws IOException {
    assertThat(table).hasSizeGreaterThan(PARTITIONS);
    List<Published> records = awaitTopic("checked", topic -> topic.equals(table));
    long published = records.getLast().offset() + 1;
    System.out.printf(
        "the topic equals the %d rows; compaction has left %d of %d records%n",
        table.size(), records.size(), published);
    assertThat(records).as("records after compaction").hasSizeLessThan((int) published);
    kafka.assertNoTaskFailed("checked");

    // Negative control: without the published keys, the rows of deleted slices stay.
    awaitTopic("control", topic -> topic.entrySet().containsAll(table.entrySet()));
    int surplus = kafka.compacted(CartsTable.NAME).size() - table.size();
    System.out.printf("the topic of the negative control has %d rows too many%n", surplus);
    assertThat(kafka.compacted(CartsTable.NAME).equals(table)).isFalse();
  }

  /** Reads a topic from its beginning, until its rows meet a condition. */
  private List<Published> awaitTopic(String connector, Predicate<Map<Object, Object>> condition)
      throws IOException {
    kafka.startConsumer(connector + "." + CartsTable.NAME);
    kafka.await().until(() -> condition.test(kafka.compacted(CartsTable.NAME)));
    kafka.kill("consumer");
    return kafka.records();
  }
}
