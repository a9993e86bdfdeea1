package io.quorate.kafka;

import io.quorate.client.Change;
import io.quorate.client.ChangeFeed;
import io.quorate.client.FeedPage;
import io.quorate.client.InvalidCursorError;
import io.quorate.client.Session;
import io.quorate.kafka.PublishedKeys.Removal;
import io.quorate.kafka.PublishedKeys.Step;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.source.SourceRecord;
import org.apache.kafka.connect.storage.OffsetStorageReader;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Turns the pages of one {@link TablePart} into records. Owned by the thread of its task.
 *
 * <p>A new part publishes its first cursor with a heartbeat, and waits until Connect has stored it.
 * Otherwise a restart could begin with a later cursor. A row that was published, and deleted before
 * that cursor, would stay in the topic.
 */
final class PartPublisher {
  static final String CURSOR = "cursor";

  private static final Logger LOG = LoggerFactory.getLogger(PartPublisher.class);

  /** A page can have more records, because a deleted partition can have any number of rows. */
  private static final int MAX_RECORDS = 2_000;

  private static final long OFFSET_CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  private final TablePart part;
  private final ChangeFeed feed;
  private final PublishedKeys keys;
  private final OffsetStorageReader offsets;
  private final RecordSchemas schemas;
  private final String topic;
  private final String noticeTopic;
  private final long heartbeatNanos;

  /** The cursor of the last page whose records have all been returned; empty before the first. */
  private Map<String, String> offset;

  private boolean hasStoredOffset;
  private long offsetCheckDueNanos = System.nanoTime();
  private long heartbeatDueNanos = System.nanoTime();

  /** The rest of the current page, and the cursor after it. */
  private final Queue<Step> steps = new ArrayDeque<>();

  private Map<String, String> nextOffset = Map.of();

  /** A record without a value, whose key is removed from {@link PublishedKeys} afterwards. */
  final class Tombstone extends SourceRecord {
    private final Removal removal;

    private Tombstone(Struct key, Removal removal, Map<String, String> offset) {
      super(part.sourcePartition(), offset, topic, key.schema(), key, null, null);
      this.removal = removal;
    }

    /** Called on any thread, when Kafka has the record. */
    void acknowledged() {
      keys.removeLater(removal);
    }
  }

  /**
   * @param cursor a stored one, or null
   */
  PartPublisher(
      ConnectorSettings settings,
      Session session,
      OffsetStorageReader offsets,
      TablePart part,
      @Nullable String cursor) {
    this.part = part;
    this.offsets = offsets;
    this.topic = settings.topic(part.table());
    this.noticeTopic = settings.topic("notices");
    this.heartbeatNanos = settings.heartbeatNanos();
    this.schemas = new RecordSchemas(part.table());
    this.keys = new PublishedKeys(session, settings.keysTable(), topic);
    this.feed =
        settings
            .feed(session, part)
            .onRetry(error -> LOG.warn("{} is trying again: {}", part, error.getMessage()));
    this.offset = cursor == null ? Map.of() : Map.of(CURSOR, cursor);
    this.hasStoredOffset = cursor != null;
    rewind();
  }

  private void rewind() {
    String cursor = offset.get(CURSOR);
    feed.after(cursor == null ? null : Base64.getDecoder().decode(cursor));
    steps.clear();
  }

  /** Returns the next records, if there are any. After an error, it reads the same page again. */
  List<SourceRecord> poll() {
    try {
      keys.removeAcknowledged();
      return steps.isEmpty() && !beginPage() ? List.of() : nextRecords();
    } catch (InvalidCursorError e) {
      throw new ConnectException(
          ("Topic %s may lack changes of %s. %s. To do so: stop the connector, delete its offsets"
                  + " and its topics, and resume it")
              .formatted(topic, part.table(), e.getMessage()),
          e);
    } catch (RuntimeException e) {
      rewind();
      throw e;
    }
  }

  private boolean beginPage() {
    FeedPage page = offset.isEmpty() || checkStoredOffset() ? feed.poll() : null;
    if (page == null) {
      return false;
    }
    if (offset.isEmpty()) {
      LOG.info("{} waits until its first offset is stored (offset.flush.interval.ms)", part);
    }
    nextOffset = Map.of(CURSOR, Base64.getEncoder().encodeToString(page.cursor()));
    steps.addAll(keys.note(page.changes()));
    return true;
  }

  private boolean checkStoredOffset() {
    if (!hasStoredOffset && System.nanoTime() - offsetCheckDueNanos >= 0) {
      hasStoredOffset = offsets.offset(part.sourcePartition()) != null;
      offsetCheckDueNanos = System.nanoTime() + OFFSET_CHECK_NANOS;
    }
    return hasStoredOffset;
  }

  private List<SourceRecord> nextRecords() {
    List<SourceRecord> records = new ArrayList<>();
    while (!steps.isEmpty() && records.size() < MAX_RECORDS) {
      Step step = steps.element();
      if (step.removals().hasNext()) {
        Removal removal = step.removals().next();
        records.add(new Tombstone(schemas.key(step.change(), removal.key()), removal, offset));
      } else {
        steps.remove();
        if (!step.needsOnlyTombstones()) {
          records.add(record(step.change()));
        }
      }
    }
    if (steps.isEmpty()) {
      endPage(records);
    }
    return records;
  }

  private void endPage(List<SourceRecord> records) {
    offset = nextOffset;
    if (!records.isEmpty()) {
      int last = records.size() - 1;
      records.set(last, withNewOffset(records.get(last)));
    } else if (System.nanoTime() - heartbeatDueNanos >= 0) {
      records.add(notice(null));
    } else {
      return;
    }
    heartbeatDueNanos = System.nanoTime() + heartbeatNanos;
  }

  private SourceRecord withNewOffset(SourceRecord record) {
    Struct key = (Struct) Objects.requireNonNull(record.key());
    return record instanceof Tombstone tombstone
        ? new Tombstone(key, tombstone.removal, offset)
        : record(record.topic(), key, (Struct) record.value());
  }

  private SourceRecord record(Change change) {
    return switch (change.kind()) {
      case ROW -> record(topic, key(change), schemas.value(change.row()));
      case DELETE -> record(topic, key(change), null);
      case CLEAR, TOO_LARGE -> notice(change);
    };
  }

  private Struct key(Change change) {
    return schemas.key(change, change.key().values());
  }

  /**
   * @param change one that the topic of the table does not get; null for a heartbeat
   */
  private SourceRecord notice(@Nullable Change change) {
    if (change != null) {
      LOG.warn("topic {} lacks a change ({}): see {}", topic, change.kind(), noticeTopic);
    }
    Struct notice = schemas.notice(change);
    return record(noticeTopic, notice, notice);
  }

  private SourceRecord record(String to, Struct key, @Nullable Struct value) {
    return new SourceRecord(
        part.sourcePartition(),
        offset,
        to,
        key.schema(),
        key,
        value == null ? null : value.schema(),
        value);
  }
}
