package io.quorate.kafka;

import io.quorate.client.Change;
import io.quorate.client.PreparedStatement;
import io.quorate.client.ResultPage;
import io.quorate.client.ServerException;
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
import java.util.Iterator;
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
 * <p>Updates of a row do not add lasting entries. A <i>pointer</i> has the second of the row's next
 * entry, and only the earlier of two entries stays. That is enough, because a due entry publishes
 * the row and writes the next entry. A pointer expires by itself. A wrong or missing one loses no
 * expiry.
 *
 * <pre>
 * partition_key   the token (8), the hash of the key (16)
 * row_key         0 (8)
 * key_values      the second (8)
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
  private static final int MAX_POINTER_SECONDS = 365 * 86_400;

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

  /** A wanted read of a row. A delay of 0 stands for a periodic entry. */
  private record Check(TopicChange.Key key, long delaySeconds) {}

  ExpiryQueue(Session session, PublishedKeys entries, TablePart part, long periodSeconds) {
    this.session = session;
    this.entries = entries;
    this.part = part;
    this.periodSeconds = periodSeconds;
  }

  private static ByteBuffer bytes(long number) {
    return ByteBuffer.allocate(Long.BYTES).putLong(0, number);
  }

  /** A new queue begins now, so that its first stored offset lies before all its entries. */
  void rewind(long seconds) {
    dueSeconds = Math.min(seconds, Instant.now().getEpochSecond());
    position = bytes(dueSeconds);
  }

  long positionSeconds() {
    return position.getLong(0);
  }

  private long nowSeconds() {
    long now = Instant.now().getEpochSecond();
    if (now < positionSeconds()) {
      rewind(now); // the clock went back: entries must lie after the position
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
    List<Check> checks = new ArrayList<>();
    for (int i = 0; i < rows.size(); i++) {
      TopicChange row = rows.get(i);
      // If the row differs by now, a value may have expired since the page.
      found
          .get(i)
          .filter(present -> present.change().kind() == Change.Kind.ROW)
          .filter(present ->
              Arrays.deepEquals(present.change().values().toArray(), row.values().toArray()))
          .ifPresentOrElse(
              present -> schedule(present, checks), () -> checks.add(new Check(row.key(), 1)));
    }
    for (TopicChange change : changes) {
      if (change.kind() == Change.Kind.TOO_LARGE) {
        // The sink has an older version, which must end with the row.
        checks.add(new Check(change.key(), 0));
      }
    }
    write(checks);
  }

  /** Reads the rows of the next due entries, and writes their next entries. */
  Due takeDue(Supplier<PublishedColumns> columns) {
    List<Removal> due = dueEntries();
    if (due.isEmpty()) {
      return new Due(List.of(), List.of());
    }
    List<Optional<Present>> found =
        read(due.stream().map(ExpiryQueue::key).toList(), columns.get());
    List<Check> checks = new ArrayList<>();
    // A row with several entries was read several times. It gets one change, and its next entry.
    Map<List<ByteBuffer>, TopicChange> changes = new LinkedHashMap<>();
    for (int i = 0; i < due.size(); i++) {
      Present present = found.get(i).orElse(null);
      TopicChange.Key key = key(due.get(i));
      if (present == null) {
        checks.add(new Check(key, periodSeconds)); // too large now, but perhaps not later
        continue;
      }
      schedule(present, checks);
      if (present.change().isDeletion() || due.get(i).rowKey().get(PERIODIC_AT) == 0) {
        changes.put(List.of(key.partition(), key.row()), present.change());
      }
    }
    write(checks);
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
                      error.getCause() instanceof ServerException refused
                              && WholeRows.isTooLarge(refused)
                          ? CompletableFuture.completedFuture(Optional.empty())
                          : CompletableFuture.failedFuture(error));
            });
    return IntStream.range(0, keys.size())
        .mapToObj(i -> results.get(i).map(result -> columns.present(keys.get(i), result)))
        .toList();
  }

  private void schedule(Present row, List<Check> checks) {
    if (!row.change().isDeletion() && (row.ttlSeconds() > 0 || !row.hasValues())) {
      checks.add(new Check(row.change().key(), row.ttlSeconds()));
    }
  }

  private void write(List<Check> checks) {
    long now = nowSeconds();
    List<Statement> writes = new ArrayList<>();
    Map<ByteBuffer, Check> later = new LinkedHashMap<>();
    for (Check check : checks) {
      if (check.delaySeconds() == 0) {
        // A row has a fixed time in each period, so that its entries replace each other.
        long seconds = now + 1 + Math.floorMod(hash(check.key()).hashCode() - now, periodSeconds);
        writes.add(add(check.key(), seconds, true));
      } else if (check.delaySeconds() == 1) {
        writes.add(add(check.key(), now + 1, false)); // too brief for a pointer
      } else {
        later.merge(id(check.key()), check, (a, b) -> a.delaySeconds() < b.delaySeconds() ? a : b);
      }
    }
    List<Statement> reads =
        later.keySet().stream().map(id -> entries.select(id, bytes(0), bytes(1))).toList();
    Iterator<ResultPage> pointers = entries.executeAll(reads).iterator();
    List<Statement> replaced = new ArrayList<>();
    for (Check check : later.values()) {
      long noted = pointedSeconds(pointers.next());
      long wanted = now + check.delaySeconds();
      if (noted > now && noted <= wanted) {
        // After an error, or if the clock went back, the pointer may lack its entry.
        writes.add(add(check.key(), noted, false));
        continue;
      }
      writes.add(add(check.key(), wanted, false));
      TopicChange.Key pointer =
          new TopicChange.Key(id(check.key()), bytes(0), List.of(bytes(wanted).array()));
      writes.add(entries.write(pointer, (int) Math.min(check.delaySeconds(), MAX_POINTER_SECONDS)));
      if (noted > wanted) {
        replaced.add(entries.delete(entry(check.key(), noted, false)));
      }
    }
    entries.executeAll(writes);
    entries.executeAll(replaced);
  }

  /** Returns 0 if there is no pointer. */
  private static long pointedSeconds(ResultPage pointer) {
    return pointer.stream()
        .mapToLong(row -> row.getList("key_values", ByteBuffer.class).get(0).slice().getLong())
        .findFirst()
        .orElse(0);
  }

  private Statement add(TopicChange.Key key, long seconds, boolean isPeriodic) {
    dueSeconds = Math.min(dueSeconds, seconds);
    return entries.write(entry(key, seconds, isPeriodic));
  }

  private static TopicChange.Key entry(TopicChange.Key key, long seconds, boolean isPeriodic) {
    List<byte[]> parts = new ArrayList<>(key.values());
    parts.addAll(0, List.of(ConnectTypes.bytes(key.partition()), ConnectTypes.bytes(key.row())));
    ByteBuffer rowKey =
        ByteBuffer.allocate(ENTRY_BYTES)
            .putLong(seconds)
            .put((byte) (isPeriodic ? 1 : 0))
            .put(id(key));
    return new TopicChange.Key(bytes(seconds / BUCKET_SECONDS), rowKey.flip(), parts);
  }

  private static ByteBuffer id(TopicChange.Key key) {
    UUID hash = hash(key);
    return ByteBuffer.allocate(ENTRY_BYTES - TOKEN_AT)
        .putLong(Murmur3.token(ConnectTypes.bytes(key.partition())))
        .putLong(hash.getMostSignificantBits())
        .putLong(hash.getLeastSignificantBits())
        .flip();
  }

  private static UUID hash(TopicChange.Key key) {
    ByteBuffer both = ByteBuffer.allocate(key.partition().remaining() + key.row().remaining());
    return UUID.nameUUIDFromBytes(
        both.put(key.partition().duplicate()).put(key.row().duplicate()).array());
  }
}
