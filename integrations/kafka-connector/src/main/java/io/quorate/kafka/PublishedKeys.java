package io.quorate.kafka;

import io.quorate.client.Change;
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
import java.util.function.Function;
import java.util.function.Predicate;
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
 * <p>The column {@code topic} names the owner: the topic, and the id of its {@link PartOffset}.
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
  private final String owner;
  private final Queue<Statement> acknowledged = new ConcurrentLinkedQueue<>();

  /**
   * A key that needs a tombstone.
   *
   * @param key the encoded values of its columns
   * @param statement removes it from the table
   */
  record Removal(ByteBuffer rowKey, List<byte[]> key, Statement statement) {}

  /**
   * A change, and the keys that it removes from the topic.
   *
   * @param removals reads further keys when they are needed
   * @param needsOnlyTombstones true if the change needs no other record than their tombstones
   */
  record Step(TopicChange change, Iterator<Removal> removals, boolean needsOnlyTombstones) {}

  /**
   * @param table as CQL; null if no keys are noted
   */
  PublishedKeys(Session session, @Nullable String table, String owner) {
    this.session = session;
    this.table = table;
    this.owner = owner;
  }

  /** Throws unless the table has the right columns, and the role may read and change it. */
  void check() {
    ByteBuffer any = ByteBuffer.allocate(1);
    executeAll(List.of(write(new TopicChange.Key(any, any, List.of(any.array())))));
    executeAll(
        read(any, any, TopicChange.successor(any), 1).stream().map(Removal::statement).toList());
  }

  /** Writes the keys of a page's rows, and looks up the keys of its deletions. */
  List<Step> note(List<TopicChange> changes, PublishedColumns columns) {
    Predicate<TopicChange> isWanted =
        change ->
            table != null
                && (change.kind() == Change.Kind.CLEAR
                    || columns.hasClustering(change.key().values()));
    Predicate<TopicChange> isNoted = isWanted.and(PublishedKeys::fits);
    Iterator<ResultPage> results =
        executeAll(changes.stream().filter(isNoted).map(this::statement).toList()).iterator();
    // A cleared slice may have newer rows in the same page.
    Set<List<ByteBuffer>> remaining = new HashSet<>();
    changes.stream()
        .filter(change -> isNoted.test(change) && !change.isDeletion())
        .forEach(row -> remaining.add(List.of(row.key().partition(), row.key().row())));
    List<Step> steps = new ArrayList<>(changes.size());
    for (TopicChange change : changes) {
      if (isWanted.test(change) && !fits(change)) {
        LOG.warn("a key of topic {} is too long to be noted; no clear will remove it", owner);
      }
      ResultPage found = isNoted.test(change) ? results.next() : null;
      if (found == null || !change.isDeletion()) {
        steps.add(new Step(change, Collections.emptyIterator(), false));
        continue;
      }
      ByteBuffer partition = change.key().partition();
      Iterator<Removal> removals =
          found.stream()
              .map(row -> removal(partition, row))
              .filter(removal -> !remaining.contains(List.of(partition, removal.rowKey())))
              .iterator();
      steps.add(
          new Step(change, removals, change.kind() == Change.Kind.CLEAR || removals.hasNext()));
    }
    return steps;
  }

  private static boolean fits(TopicChange change) {
    return change.key().partition().remaining() <= MAX_KEY_BYTES
        && (change.kind() == Change.Kind.CLEAR || change.key().row().remaining() <= MAX_KEY_BYTES);
  }

  /** Returns a bound that fits into the table, and has the same noted keys below it. */
  private static ByteBuffer shortened(ByteBuffer bound) {
    return bound.slice(bound.position(), Math.min(bound.remaining(), MAX_KEY_BYTES + 1));
  }

  private Statement statement(TopicChange change) {
    TopicChange.Key key = change.key();
    return change.isDeletion()
        ? select(key.partition(), shortened(key.row()), shortened(change.end()))
        : write(key);
  }

  Statement select(ByteBuffer partition, ByteBuffer from, ByteBuffer end) {
    String select = "SELECT row_key, key_values, writetime(key_values) AS written FROM ";
    String slice = " AND row_key >= ? AND row_key < ?";
    return Statement.of(select + table + PARTITION + slice, owner, partition, from, end)
        .withPageSize(KEYS_PER_READ);
  }

  /** Returns the first keys of a slice. */
  List<Removal> read(ByteBuffer partition, ByteBuffer from, ByteBuffer end, int limit) {
    return executeAll(List.of(select(partition, from, end).withPageSize(limit))).get(0).stream()
        .limit(limit)
        .map(row -> removal(partition, row))
        .toList();
  }

  Statement write(TopicChange.Key key) {
    return Statement.of(
        "UPDATE " + table + " SET key_values = ?" + PARTITION + " AND row_key = ?",
        key.values(),
        owner,
        key.partition(),
        key.row());
  }

  Statement write(TopicChange.Key key, int ttlSeconds) {
    return Statement.of(
        "UPDATE " + table + " USING TTL ? SET key_values = ?" + PARTITION + " AND row_key = ?",
        ttlSeconds,
        key.values(),
        owner,
        key.partition(),
        key.row());
  }

  Statement delete(TopicChange.Key key) {
    return Statement.of(
        "DELETE FROM " + table + PARTITION + " AND row_key = ?", owner, key.partition(), key.row());
  }

  private Removal removal(ByteBuffer partition, Row row) {
    ByteBuffer rowKey = Objects.requireNonNull(row.getByteBuffer("row_key")).slice();
    return new Removal(
        rowKey,
        row.getList("key_values", ByteBuffer.class).stream().map(ConnectTypes::bytes).toList(),
        Statement.of(
            "DELETE FROM " + table + " USING TIMESTAMP ?" + PARTITION + " AND row_key = ?",
            row.getLong("written"),
            owner,
            partition,
            rowKey));
  }

  /** Takes removals whose records Kafka has acknowledged. Safe for concurrent use. */
  void removeLater(List<Statement> removals) {
    acknowledged.addAll(removals);
  }

  /** After an error, the removals stay in the queue. */
  void removeAcknowledged() {
    List<Statement> removals = List.copyOf(acknowledged);
    executeAll(removals);
    removals.forEach(done -> acknowledged.remove());
  }

  List<ResultPage> executeAll(List<Statement> statements) {
    return awaitAll(statements, this::start);
  }

  CompletableFuture<ResultPage> start(Statement statement) {
    return session.executeAsync(
        statement.withConsistency(ConsistencyLevel.LOCAL_QUORUM).inLocalDatacenter());
  }

  /** Sends a request for each input, some at a time. */
  static <T, R> List<R> awaitAll(List<T> inputs, Function<T, CompletableFuture<R>> request) {
    List<CompletableFuture<R>> started = new ArrayList<>(inputs.size());
    try {
      for (T input : inputs) {
        if (started.size() >= MAX_OPEN_REQUESTS) {
          started.get(started.size() - MAX_OPEN_REQUESTS).join();
        }
        started.add(request.apply(input));
      }
      return started.stream().map(CompletableFuture::join).toList();
    } catch (CompletionException e) {
      throw e.getCause() instanceof RuntimeException cause ? cause : e;
    }
  }
}
