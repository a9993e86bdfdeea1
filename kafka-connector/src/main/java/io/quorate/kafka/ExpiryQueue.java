package io.quorate.kafka;

import io.quorate.client.Change;
import io.quorate.client.PreparedStatement;
import io.quorate.client.RequestError;
import io.quorate.client.ResultPage;
import io.quorate.client.Session;
import io.quorate.client.Statement;
import io.quorate.client.WholeRows;
import io.quorate.kafka.PublishedColumns.Present;
import io.quorate.kafka.PublishedKeys.Removal;
import io.quorate.protocol.Murmur3;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * The times at which published values expire. Expiry is no change for the feed. So the connector
 * reads the TTLs of each row before it publishes the row, and reads the row again when its first
 * value is due. Only that read decides: a wrong clock of the worker deletes nothing.
 *
 * <p>CQL does not show the TTL of a row without values. Such a row gets a <i>periodic</i> entry.
 *
 * <p>The entries lie in the table of {@link PublishedKeys}. Each is removed when Kafka has its
 * records.
 *
 * <pre>
 * topic           the owner of the keys, and " expiry"
 * partition_key   the minute (8 bytes)
 * row_key         the second (8), 1 if periodic (1), the token (8), a hash of the key (16)
 * key_values      the bytes of the partition, the bytes of the row, the values of the key
 * </pre>
 *
 * <p>Owned by the thread of its task.
 */
final class ExpiryQueue {
  private static final int BUCKET_SECONDS = 60;
  private static final int ENTRIES_PER_READ = 128;
  private static final int PERIODIC_AT = 8;
  private static final int TOKEN_AT = 9;
  private static final int ENTRY_BYTES = 33;

  private final Session session;
  private final PublishedKeys entries;
  private final TablePart part;
  private final long periodSeconds;

  /** The entries before this row key have been taken. */
  private ByteBuffer position = bytes(0);

  /** No entry is due before this time. So an idle part reads once a minute. */
  private long dueSeconds;

  /** The changes of some due entries, and the statements that remove these entries. */
  record Due(List<TopicChange> changes, List<Statement> removals) {}

  ExpiryQueue(Session session, PublishedKeys entries, TablePart part, long periodSeconds) {
    this.session = session;
    this.entries = entries;
    this.part = part;
    this.periodSeconds = periodSeconds;
  }

  private static ByteBuffer bytes(long number) {
    return ByteBuffer.allocate(Long.BYTES).putLong(0, number);
  }

  void rewind(long seconds) {
    position = bytes(seconds);
    dueSeconds = seconds;
  }

  long positionSeconds() {
    return position.getLong(0);
  }

  private long nowSeconds() {
    long now = Instant.now().getEpochSecond();
    if (now < positionSeconds()) {
      rewind(now); // the clock went back, and new entries must lie after the position
    }
    return now;
  }

  boolean isDue() {
    return nowSeconds() >= dueSeconds;
  }

  /** Writes the entries for the rows of a page. */
  void note(List<TopicChange> changes, PublishedColumns columns) {
    if (!columns.canExpire()) {
      return;
    }
    List<TopicChange> rows = changes.stream().filter(it -> it.kind() == Change.Kind.ROW).toList();
    List<Optional<Present>> found = read(rows.stream().map(TopicChange::key).toList(), columns);
    List<Statement> writes = new ArrayList<>();
    for (int i = 0; i < rows.size(); i++) {
      TopicChange row = rows.get(i);
      // If the row differs by now, a value may have expired since the page.
      found
          .get(i)
          .filter(present -> present.change().kind() == Change.Kind.ROW)
          .filter(present ->
              Arrays.deepEquals(present.change().values().toArray(), row.values().toArray()))
          .ifPresentOrElse(
              present -> schedule(present, writes), () -> writes.add(entry(row.key(), 1)));
    }
    for (TopicChange change : changes) {
      if (change.kind() == Change.Kind.TOO_LARGE) {
        writes.add(entry(change.key(), 0)); // the sink has an older version, which must end with it
      }
    }
    entries.executeAll(writes);
  }

  /** Reads the rows of the next due entries, and writes their next entries. */
  Due takeDue(Supplier<PublishedColumns> columns) {
    List<Removal> due = dueEntries();
    if (due.isEmpty()) {
      return new Due(List.of(), List.of());
    }
    List<Optional<Present>> found =
        read(due.stream().map(ExpiryQueue::key).toList(), columns.get());
    List<Statement> writes = new ArrayList<>();
    // A row with several entries was read several times. It gets one change, and its next entry.
    Map<List<ByteBuffer>, TopicChange> changes = new LinkedHashMap<>();
    for (int i = 0; i < due.size(); i++) {
      Present present = found.get(i).orElse(null);
      TopicChange.Key key = key(due.get(i));
      if (present == null) {
        writes.add(entry(key, periodSeconds)); // too large now, but perhaps not later
        continue;
      }
      schedule(present, writes);
      if (present.change().isDeletion() || due.get(i).rowKey().get(PERIODIC_AT) == 0) {
        changes.put(List.of(key.partition(), key.row()), present.change());
      }
    }
    entries.executeAll(writes);
    return new Due(List.copyOf(changes.values()), due.stream().map(Removal::statement).toList());
  }

  private List<Removal> dueEntries() {
    long now = nowSeconds();
    long bucket = positionSeconds() / BUCKET_SECONDS;
    long endSeconds = (bucket + 1) * BUCKET_SECONDS;
    List<Removal> next = entries.read(bytes(bucket), position, bytes(endSeconds), ENTRIES_PER_READ);
    List<Removal> due = new ArrayList<>();
    for (Removal entry : next) {
      dueSeconds = entry.rowKey().getLong(0);
      if (dueSeconds > now) {
        return due;
      }
      position = TopicChange.successor(entry.rowKey());
      // The parts of a divided table share the entries.
      if (part.hasToken(entry.rowKey().getLong(TOKEN_AT))) {
        due.add(entry);
      }
    }
    if (next.size() < ENTRIES_PER_READ) {
      dueSeconds = endSeconds;
      if (now >= endSeconds) {
        position = bytes(endSeconds);
      }
    }
    return due;
  }

  private static TopicChange.Key key(Removal entry) {
    List<byte[]> parts = entry.key();
    return new TopicChange.Key(
        ByteBuffer.wrap(parts.get(0)),
        ByteBuffer.wrap(parts.get(1)),
        parts.subList(2, parts.size()));
  }

  /** Returns nothing for a row that is too large. */
  private List<Optional<Present>> read(List<TopicChange.Key> keys, PublishedColumns columns) {
    Map<Boolean, PreparedStatement> selects = new HashMap<>();
    List<Optional<ResultPage>> results =
        PublishedKeys.awaitAll(
            keys,
            key -> {
              PreparedStatement select =
                  selects.computeIfAbsent(
                      columns.isStatic(key.values()), it -> session.prepare(columns.selectRow(it)));
              return entries
                  .start(select.bindEncoded(new ArrayList<>(key.values())))
                  .thenApply(Optional::of)
                  .exceptionallyCompose(error ->
                      error.getCause() instanceof RequestError refused
                              && WholeRows.isTooLarge(refused)
                          ? CompletableFuture.completedFuture(Optional.empty())
                          : CompletableFuture.failedFuture(error));
            });
    return IntStream.range(0, keys.size())
        .mapToObj(i -> results.get(i).map(result -> columns.present(keys.get(i), result)))
        .toList();
  }

  private void schedule(Present row, List<Statement> writes) {
    if (!row.change().isDeletion() && (row.ttlSeconds() > 0 || !row.hasValues())) {
      writes.add(entry(row.change().key(), row.ttlSeconds()));
    }
  }

  /**
   * @param delaySeconds 0 for a periodic entry. A row has a fixed time in each period, so that its
   *     entries replace each other
   */
  private Statement entry(TopicChange.Key key, long delaySeconds) {
    List<byte[]> parts = new ArrayList<>(key.values());
    parts.addAll(0, List.of(ConnectTypes.bytes(key.partition()), ConnectTypes.bytes(key.row())));
    ByteBuffer both = ByteBuffer.allocate(parts.get(0).length + parts.get(1).length);
    UUID hash = UUID.nameUUIDFromBytes(both.put(parts.get(0)).put(parts.get(1)).array());
    long now = nowSeconds();
    long seconds =
        now
            + (delaySeconds > 0
                ? delaySeconds
                : 1 + Math.floorMod(hash.hashCode() - now, periodSeconds));
    dueSeconds = Math.min(dueSeconds, seconds);
    ByteBuffer rowKey =
        ByteBuffer.allocate(ENTRY_BYTES)
            .putLong(seconds)
            .put((byte) (delaySeconds > 0 ? 0 : 1))
            .putLong(Murmur3.token(parts.get(0)))
            .putLong(hash.getMostSignificantBits())
            .putLong(hash.getLeastSignificantBits());
    return entries.write(
        new TopicChange.Key(bytes(seconds / BUCKET_SECONDS), rowKey.flip(), parts));
  }
}
