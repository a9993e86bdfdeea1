package io.quorate.kafka;

import io.quorate.client.Change;
import io.quorate.client.PrimaryKey;
import io.quorate.client.ResultPage;
import io.quorate.client.Row;
import io.quorate.client.Session;
import io.quorate.client.Statement;
import io.quorate.protocol.ConsistencyLevel;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The keys that a topic may have, in a table of the cluster. The feed names only the bounds of a
 * deleted slice, but a topic needs a tombstone for each key.
 *
 * <pre>
 * CREATE TABLE … (topic text, partition_key blob, row_key blob, key_values frozen&lt;list&lt;blob&gt;&gt;,
 *     PRIMARY KEY ((topic, partition_key), row_key))
 * </pre>
 *
 * <p>A key is written before its row is published, and removed after Kafka has its tombstone. So
 * the table may have too many keys after a crash, but never too few. A removal has the timestamp of
 * the write that it removes, and cannot undo a later one. Rows without clustering values lie in no
 * slice, and are not noted.
 *
 * <p>Owned by the thread of its task, except for {@link #removeLater}.
 */
final class PublishedKeys {
  private static final Logger LOG = LoggerFactory.getLogger(PublishedKeys.class);
  private static final int MAX_OPEN_REQUESTS = 128;

  /** A key of the table has at most 65,535 bytes, of which the topic takes some. */
  private static final int MAX_KEY_BYTES = 65_000;

  /** Each deletion of a page holds this many keys in memory. */
  private static final int KEYS_PER_READ = 200;

  private static final String PARTITION = " WHERE topic = ? AND partition_key = ?";

  private final Session session;
  private final @Nullable String table;
  private final String topic;
  private final Queue<Removal> acknowledged = new ConcurrentLinkedQueue<>();

  /**
   * A key that needs a tombstone.
   *
   * @param key the encoded values of its columns
   * @param statement removes it from the table
   */
  record Removal(List<byte[]> key, Statement statement) {}

  /**
   * A change, and the keys that it removes from the topic.
   *
   * @param removals reads further keys when they are needed
   * @param needsOnlyTombstones true if the change needs no other record than their tombstones
   */
  record Step(Change change, Iterator<Removal> removals, boolean needsOnlyTombstones) {}

  /**
   * @param table as CQL; null if no keys are noted
   */
  PublishedKeys(Session session, @Nullable String table, String topic) {
    this.session = session;
    this.table = table;
    this.topic = topic;
  }

  /** Writes the keys of a page's rows, and looks up the keys of its deletions. */
  List<Step> note(List<Change> changes) {
    Iterator<ResultPage> results =
        executeAll(changes.stream().filter(this::isNoted).map(this::statement).toList()).iterator();
    // The rows that remain in a cleared slice follow it in the same page.
    Set<List<ByteBuffer>> remaining = new HashSet<>();
    changes.stream()
        .filter(change -> isNoted(change) && !isDeletion(change))
        .forEach(row -> remaining.add(List.of(row.key().partitionBytes(), row.key().rowBytes())));
    List<Step> steps = new ArrayList<>(changes.size());
    for (Change change : changes) {
      if (isWanted(change) && !fits(change)) {
        LOG.warn("a key of topic {} is too long to be noted; no clear will remove it", topic);
      }
      ResultPage found = isNoted(change) ? results.next() : null;
      if (found == null || !isDeletion(change)) {
        steps.add(new Step(change, Collections.emptyIterator(), false));
        continue;
      }
      ByteBuffer partition = change.key().partitionBytes();
      Iterator<Removal> removals =
          found.stream()
              .filter(row -> !remaining.contains(List.of(partition, rowKey(row))))
              .map(row -> removal(partition, row))
              .iterator();
      steps.add(
          new Step(change, removals, change.kind() == Change.Kind.CLEAR || removals.hasNext()));
    }
    return steps;
  }

  private boolean isNoted(Change change) {
    return isWanted(change) && fits(change);
  }

  private boolean isWanted(Change change) {
    return table != null && (change.kind() == Change.Kind.CLEAR || change.key().hasClustering());
  }

  private static boolean fits(Change change) {
    return change.key().partitionBytes().remaining() <= MAX_KEY_BYTES
        && change.key().rowBytes().remaining() <= MAX_KEY_BYTES
        && change.end().rowBytes().remaining() <= MAX_KEY_BYTES;
  }

  private static boolean isDeletion(Change change) {
    return change.kind() == Change.Kind.CLEAR || change.kind() == Change.Kind.DELETE;
  }

  private Statement statement(Change change) {
    PrimaryKey key = change.key();
    if (isDeletion(change)) {
      String select = "SELECT row_key, key_values, writetime(key_values) AS written FROM ";
      return Statement.of(
              select + table + PARTITION + " AND row_key >= ? AND row_key < ?",
              topic,
              key.partitionBytes(),
              key.rowBytes(),
              change.end().rowBytes())
          .withPageSize(KEYS_PER_READ);
    }
    return Statement.of(
        "UPDATE " + table + " SET key_values = ?" + PARTITION + " AND row_key = ?",
        key.values(),
        topic,
        key.partitionBytes(),
        key.rowBytes());
  }

  private static ByteBuffer rowKey(Row row) {
    return Objects.requireNonNull(row.getByteBuffer("row_key"));
  }

  private Removal removal(ByteBuffer partition, Row row) {
    return new Removal(
        row.getList("key_values", ByteBuffer.class).stream().map(ConnectTypes::bytes).toList(),
        Statement.of(
            "DELETE FROM " + table + " USING TIMESTAMP ?" + PARTITION + " AND row_key = ?",
            row.getLong("written"),
            topic,
            partition,
            rowKey(row)));
  }

  /** Takes a removal whose tombstone Kafka has acknowledged. Safe for concurrent use. */
  void removeLater(Removal removal) {
    acknowledged.add(removal);
  }

  /** After an error, the removals stay in the queue. */
  void removeAcknowledged() {
    List<Removal> removals = List.copyOf(acknowledged);
    executeAll(removals.stream().map(Removal::statement).toList());
    removals.forEach(done -> acknowledged.remove());
  }

  private List<ResultPage> executeAll(List<Statement> statements) {
    List<CompletableFuture<ResultPage>> started = new ArrayList<>(statements.size());
    try {
      for (Statement statement : statements) {
        if (started.size() >= MAX_OPEN_REQUESTS) {
          started.get(started.size() - MAX_OPEN_REQUESTS).join();
        }
        started.add(
            session.executeAsync(
                statement.withConsistency(ConsistencyLevel.LOCAL_QUORUM).inLocalDatacenter()));
      }
      return started.stream().map(CompletableFuture::join).toList();
    } catch (CompletionException e) {
      throw e.getCause() instanceof RuntimeException cause ? cause : e;
    }
  }
}
