package io.quorate.kafka;

import io.quorate.client.Change;
import io.quorate.client.ChangeFeed;
import io.quorate.client.FeedPage;
import io.quorate.client.InvalidCursorException;
import io.quorate.client.Session;
import io.quorate.client.Statement;
import io.quorate.kafka.PublishedKeys.Removal;
import io.quorate.kafka.PublishedKeys.Step;
import io.quorate.kafka.RecordSchemas.Content;
import io.quorate.protocol.ColumnSpec;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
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
 *
 * <p>An error stops only this part. It tries again from its offset, so that it continues by itself
 * when a permission or a column is back.
 */
final class PartPublisher {
  private static final Logger LOG = LoggerFactory.getLogger(PartPublisher.class);

  /** A page can have more records, because a deleted partition can have any number of rows. */
  private static final int MAX_RECORDS = 2_000;

  private static final long OFFSET_CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
  private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final long STOPPED_RETRY_NANOS = TimeUnit.SECONDS.toNanos(10);

  /** A change of the schema during a page causes an error that does not last. */
  private static final int ERRORS_UNTIL_STOPPED = 3;

  private final ConnectorSettings settings;
  private final Session session;
  private final TablePart part;
  private final Map<String, String> sourcePartition;
  private final OffsetStorageReader offsets;
  private final String topic;
  private final ChangeFeed feed;
  private final ChangeFeed scan;
  private final PublishedKeys keys;
  private final @Nullable ExpiryQueue expiry;
  private final RecordSchemas schemas;
  private final PartPace pace;

  /** The offset after the last page whose records have all been returned. */
  private PartOffset offset;

  private boolean hasStoredOffset;
  private long pollDueNanos = System.nanoTime();
  private long heartbeatDueNanos = System.nanoTime();

  /** The sources of pages take turns. One that fails keeps its turn, so that the part stops. */
  private final Queue<PageSource> sources =
      new ArrayDeque<>(List.of(this::pageOfFeed, this::pageOfExpiry, this::pageOfScan));

  private int errors;
  private volatile @Nullable ConnectException stopped;

  private List<ColumnSpec> pageColumns = List.of();
  private @Nullable PublishedColumns columns;
  private @Nullable Page page;

  /**
   * The rest of a page.
   *
   * @param next the offset after it
   * @param removals for the table of keys, when Kafka has the page
   */
  private record Page(
      Queue<Step> steps, PartOffset next, List<Statement> removals, boolean isComplete) {}

  private interface PageSource {
    @Nullable Page poll();
  }

  /** A record that tells its part when Kafka has it. */
  static final class TrackedRecord extends SourceRecord {
    /** Runs on any thread. */
    final Runnable onAcknowledged;

    private TrackedRecord(
        Map<String, String> partition,
        Map<String, ?> offset,
        Content content,
        Runnable onAcknowledged) {
      super(
          partition,
          offset,
          content.topic(),
          null,
          content.key().schema(),
          content.key(),
          content.value() == null ? null : content.value().schema(),
          content.value(),
          System.currentTimeMillis());
      this.onAcknowledged = onAcknowledged;
    }
  }

  PartPublisher(
      ConnectorSettings settings,
      Session session,
      OffsetStorageReader offsets,
      TablePart part,
      Map<String, String> sourcePartition,
      @Nullable PartOffset stored) {
    this.settings = settings;
    this.session = session;
    this.offsets = offsets;
    this.part = part;
    this.sourcePartition = sourcePartition;
    this.topic = settings.topic(part.table());
    this.offset = stored == null ? PartOffset.first(settings, part.table()) : stored;
    this.hasStoredOffset = stored != null;
    this.pace = new PartPace(settings.maxPauseNanos(), System.nanoTime());

    boolean isOriginal = offset.id() == null;
    ConnectTypes nested = isOriginal ? ConnectTypes.ORIGINAL : ConnectTypes.NESTED;
    boolean isNested = offset.format().equals(ConnectorSettings.NESTED);
    this.schemas = new RecordSchemas(part.table(), settings, isNested ? nested : ConnectTypes.FLAT);
    String owner = isOriginal ? topic : topic + " " + offset.id();
    this.keys = new PublishedKeys(session, settings.keysTable(), owner);
    PublishedKeys entries = new PublishedKeys(session, settings.keysTable(), owner + " expiry");
    this.expiry =
        settings.publishesExpiry(isOriginal)
            ? new ExpiryQueue(session, entries, part, settings.expiryCheckSeconds())
            : null;

    Consumer<RuntimeException> warn = e -> LOG.warn("{} is trying again: {}", part, e.getMessage());
    this.scan = settings.feed(session, part).onRetry(warn);
    this.feed = settings.feed(session, part).onRetry(warn);
    if (settings.startsNow(part.table())) {
      feed.fromNow();
    }
    rewind();
  }

  private void rewind() {
    feed.after(PartOffset.decode(offset.cursor()));
    scan.after(PartOffset.decode(offset.scan()));
    if (expiry != null) {
      expiry.rewind(offset.expirySeconds());
    }
    page = null;
    columns = null;
    pageColumns = List.of();
  }

  /** Returns the error that keeps this part from continuing, or null. Safe for concurrent use. */
  @Nullable ConnectException stopped() {
    return stopped;
  }

  /** Safe for concurrent use. */
  double lagSeconds() {
    return pace.lagSeconds(System.nanoTime());
  }

  /** Returns the next records, if there are any. After an error, it reads the same page again. */
  List<SourceRecord> poll() {
    if (System.nanoTime() - pollDueNanos < 0) {
      return List.of();
    }
    try {
      keys.removeAcknowledged();
      if (page == null) {
        page = nextPage();
      }
      return page == null ? List.of() : nextRecords(page);
    } catch (RuntimeException e) {
      rewind();
      return failed(e);
    }
  }

  private List<SourceRecord> failed(RuntimeException error) {
    boolean isInvalid = error instanceof InvalidCursorException;
    if (ChangeFeed.isTransient(error) || (++errors < ERRORS_UNTIL_STOPPED && !isInvalid)) {
      LOG.warn("{} is trying again in a second: {}", part, error.toString());
      pollDueNanos = System.nanoTime() + RETRY_NANOS;
      return List.of();
    }
    pollDueNanos = System.nanoTime() + STOPPED_RETRY_NANOS;
    String message =
        "Topic %s may lack changes of %s. %s%s"
            .formatted(topic, part.table(), error.getMessage(), isInvalid ? howToBeginAgain() : "");
    boolean isNews = stopped == null;
    stopped = new ConnectException(message, error);
    LOG.error("{} has stopped: {}", part, message, isNews ? error : null);
    return isNews ? track(List.of(schemas.stopped(message)), offset, List.of()) : List.of();
  }

  private String howToBeginAgain() {
    return ". For a new copy, delete the topic, empty its sinks, and give %s%s a new value"
        .formatted(ConnectorSettings.GENERATION, part.table());
  }

  private @Nullable Page nextPage() {
    if (!offset.format().equals(settings.format())) {
      throw new ConnectException(
          "The topic has the format %s, and its keys would change. Set quorate.format back%s"
              .formatted(offset.format(), howToBeginAgain()));
    } else if (offset.cursor() == null) {
      return pageOfFeed();
    } else if (!checkStoredOffset()) {
      return null;
    }
    for (int left = sources.size(); left > 0; left--) {
      Page next = sources.element().poll();
      if (next != null) {
        return next;
      }
      sources.add(sources.remove());
    }
    return null;
  }

  private boolean checkStoredOffset() {
    if (!hasStoredOffset) {
      PartOffset stored = PartOffset.of(offsets.offset(sourcePartition), topic);
      hasStoredOffset = stored != null && Objects.equals(stored.id(), offset.id());
      pollDueNanos = System.nanoTime() + (hasStoredOffset ? 0 : OFFSET_CHECK_NANOS);
    }
    return hasStoredOffset;
  }

  private @Nullable Page pageOfFeed() {
    long requestNanos = System.nanoTime();
    FeedPage read = pace.isDue(requestNanos) ? feed.poll() : null;
    if (read == null) {
      return null;
    }
    if (offset.cursor() == null) {
      LOG.info("{} waits until its first offset is stored (offset.flush.interval.ms)", part);
    }
    pace.gotPage(requestNanos, read.changes().isEmpty(), read.isComplete());
    boolean isComplete = read.isComplete() && offset.scan() == null;
    return new Page(note(read.changes()), offset.withCursor(read.cursor()), List.of(), isComplete);
  }

  /** A sink may have the rows that {@code quorate.start} leaves out, and needs their tombstones. */
  private @Nullable Page pageOfScan() {
    FeedPage read = offset.scan() == null ? null : scan.poll();
    if (read == null) {
      return null;
    }
    note(read.changes());
    if (read.isComplete()) {
      LOG.info("{} has noted the keys of the existing rows", part);
    }
    PartOffset next = offset.withScan(read.isComplete() ? null : read.cursor());
    return new Page(new ArrayDeque<>(), next, List.of(), false);
  }

  private @Nullable Page pageOfExpiry() {
    if (expiry == null || !expiry.isDue()) {
      return null;
    }
    ExpiryQueue.Due due = expiry.takeDue(this::columns);
    return new Page(steps(due.changes()), offset, due.removals(), false);
  }

  private Queue<Step> note(List<Change> read) {
    List<TopicChange> changes = read.stream().map(TopicChange::of).toList();
    if (!changes.isEmpty()) {
      if (!changes.get(0).columns().equals(pageColumns)) {
        pageColumns = changes.get(0).columns();
        columns = null;
      }
      if (expiry != null) {
        expiry.note(changes, columns());
      }
    }
    return steps(changes);
  }

  private Queue<Step> steps(List<TopicChange> changes) {
    return new ArrayDeque<>(changes.isEmpty() ? List.of() : keys.note(changes, columns()));
  }

  private PublishedColumns columns() {
    if (columns == null) {
      List<String> names = pageColumns.stream().map(ColumnSpec::name).toList();
      columns = new PublishedColumns(session, part.table(), settings.columns(part.table()), names);
    }
    return columns;
  }

  private List<SourceRecord> nextRecords(Page current) {
    List<Content> records = new ArrayList<>();
    List<Statement> removals = new ArrayList<>();
    while (!current.steps().isEmpty() && records.size() < MAX_RECORDS) {
      Step step = current.steps().element();
      if (step.removals().hasNext()) {
        Removal removal = step.removals().next();
        records.addAll(schemas.records(step.change(), removal.key(), columns()));
        removals.add(removal.statement());
      } else {
        current.steps().remove();
        if (!step.needsOnlyTombstones()) {
          records.addAll(records(step.change()));
        }
      }
    }
    if (!current.steps().isEmpty()) {
      return track(records, offset, removals);
    }
    removals.addAll(current.removals());
    return endPage(current, records, removals);
  }

  private List<SourceRecord> endPage(Page ended, List<Content> records, List<Statement> removals) {
    page = null;
    sources.add(sources.remove());
    if (ended.isComplete()) {
      pace.caughtUp();
    }
    errors = 0;
    if (stopped != null) {
      LOG.info("{} continues", part);
      stopped = null;
    }
    if (records.isEmpty() && System.nanoTime() - heartbeatDueNanos >= 0) {
      records.add(schemas.heartbeat());
    }
    if (!records.isEmpty()) {
      heartbeatDueNanos = System.nanoTime() + settings.heartbeatNanos();
    }
    // While expiry is off, its position stays: the entries after it are still to be taken.
    long expirySeconds = expiry == null ? offset.expirySeconds() : expiry.positionSeconds();
    return track(records, ended.next().withExpiry(expirySeconds), removals);
  }

  private List<Content> records(TopicChange change) {
    return switch (change.kind()) {
      case ROW, DELETE -> schemas.records(change, change.key().values(), columns());
      case CLEAR, TOO_LARGE -> {
        Content notice = schemas.missing(change, columns());
        LOG.warn("topic {} lacks a change ({}): see {}", topic, change.kind(), notice.topic());
        yield List.of(notice);
      }
    };
  }

  /**
   * Moves on to an offset, which only the last record gets.
   *
   * @param removals run when Kafka has all these records
   */
  private List<SourceRecord> track(
      List<Content> contents, PartOffset next, List<Statement> removals) {
    AtomicInteger open = new AtomicInteger(contents.size() + 1);
    Runnable countDown =
        () -> {
          if (open.decrementAndGet() == 0) {
            keys.removeLater(removals);
          }
        };
    countDown.run();
    Map<String, ?> before = offset.toMap();
    offset = next;
    List<SourceRecord> records = new ArrayList<>();
    for (Content content : contents) {
      boolean isLast = records.size() == contents.size() - 1;
      records.add(
          new TrackedRecord(sourcePartition, isLast ? next.toMap() : before, content, countDown));
    }
    return records;
  }
}
