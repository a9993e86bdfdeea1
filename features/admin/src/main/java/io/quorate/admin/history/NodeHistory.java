package io.quorate.admin.history;

import io.quorate.admin.api.HistoryAnswers.Event;
import io.quorate.admin.api.HistoryAnswers.MetricSeries;
import io.quorate.admin.api.HistoryAnswers.Span;
import io.quorate.environment.CheckedFile;
import io.quorate.environment.CorruptFileException;
import io.quorate.environment.Endpoint;
import io.quorate.environment.Environment;
import io.quorate.environment.FileFailure;
import io.quorate.environment.FileSystem;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The metrics and the events of this node. Each of the two has a {@link CheckedFile} in the
 * directory {@code history}. They are encrypted if the rows are.
 *
 * <p>The node does not depend on these files. It ignores and later replaces one that it cannot
 * read. While it cannot write them, the history is in memory only.
 *
 * <p>Safe for concurrent use.
 */
public final class NodeHistory {
  private static final Logger log = LoggerFactory.getLogger(NodeHistory.class);

  private static final CheckedFile METRICS =
      new CheckedFile("the history of metrics", 0x5148_4953, 1); // "QHIS"
  private static final CheckedFile EVENTS =
      new CheckedFile("the history of events", 0x5145_5654, 1); // "QEVT"

  private static final int MAX_FILE_BYTES = 2 << 20;

  /** A name in a text may be as long as a statement. */
  private static final int MAX_TEXT_LENGTH = 300;

  /** The last free space of a disk is for rows, and for the next start. */
  private static final long LEAST_FREE_BYTES = 64L << 20;

  /** A crash loses at most this number of samples. */
  private static final int SAMPLES_BETWEEN_SAVES = 3;

  /** Nodes notice within this time that another node is down, or that the cluster has a problem. */
  private static final long NOTICE_MILLIS = 30_000;

  private final FileSystem files;
  private final Path data;
  private final Endpoint self;
  private final Executor disk;

  private MetricLog metrics = new MetricLog();
  private RecentEvents events = new RecentEvents();
  private int unsavedSamples;
  private boolean hasUnsavedEvents;
  private boolean isSaving;
  private boolean isClosed;

  /** True if the last save has failed. Owned by the thread for the disk. */
  private boolean isFailing;

  /** The first save replaces both files, because encryption may have been switched on. */
  private boolean isFirstSave = true;

  /**
   * Reads the history from a data directory. Blocks.
   *
   * @param self the address of this node
   */
  public NodeHistory(Environment environment, Path data, Endpoint self) {
    this.files = environment.files();
    this.data = data;
    this.self = self;
    this.disk = environment.background().serial("history");
    load(METRICS, "metrics", body -> metrics = MetricLog.decode(body));
    load(EVENTS, "events", body -> events = RecentEvents.decode(body));
  }

  private interface Loader {
    void load(ByteBuffer body) throws IOException;
  }

  private void load(CheckedFile format, String name, Loader loader) {
    Path file = directory().resolve(name);
    try {
      if (files.exists(file)) {
        if (files.size(file) > MAX_FILE_BYTES) {
          throw new CorruptFileException(file, "it is too long");
        }
        loader.load(format.read(files, file));
      }
    } catch (IOException e) {
      log.warn(
          "{} is starting over: {}. No rows are affected",
          format.content(),
          FileFailure.describe(e));
    } catch (BufferUnderflowException e) {
      log.warn(
          "{} is starting over: {} ends too early. No rows are affected", format.content(), file);
    }
  }

  private Path directory() {
    return data.resolve("history");
  }

  /** Adds a sample of all metrics. */
  public synchronized void addSample(long atMillis, ToDoubleFunction<Metric> sample) {
    metrics.add(atMillis, sample);
    unsavedSamples++;
  }

  /** Adds an event that only this node sees, such as its start. */
  public void addOwnEvent(long atMillis, EventKind kind, String text) {
    add(noticed(atMillis, kind, text), true);
  }

  /** Adds an event that all nodes notice at about the same time. */
  public void addNoticedEvent(long atMillis, EventKind kind, String text) {
    add(noticed(atMillis, kind, text), false);
  }

  /**
   * Adds an event of the metadata ring, unless it is known. A node that was down learns of such an
   * event late, and so its time does not identify it.
   *
   * @param span the term of the event, or the epochs in one of which it has happened
   */
  public synchronized void addRingEvent(long atMillis, EventKind kind, String text, Span span) {
    Event event = event(atMillis, kind, text, span);
    if (kind != EventKind.ELECTION || !events.has(event)) {
      add(event, false);
    }
  }

  private Event noticed(long atMillis, EventKind kind, String text) {
    return event(atMillis, kind, text, new Span(atMillis, atMillis + NOTICE_MILLIS));
  }

  private Event event(long atMillis, EventKind kind, String text, Span span) {
    String cut = text.length() <= MAX_TEXT_LENGTH ? text : text.substring(0, MAX_TEXT_LENGTH) + "…";
    return new Event(atMillis, kind.text(), cut, span, List.of(self));
  }

  private synchronized void add(Event event, boolean isOwn) {
    events.add(event, isOwn);
    hasUnsavedEvents = true;
  }

  /** Returns the metrics of the period whose last step has a given time. */
  public synchronized MetricSeries metrics(Period period, long untilMillis) {
    return metrics.series(period, untilMillis);
  }

  /** Returns the result of the {@link DiskForecast}. */
  public synchronized @Nullable Long secondsUntilDiskIsFull(long nowMillis) {
    return DiskForecast.secondsUntilFull(metrics, nowMillis);
  }

  /** Returns events, the newest one first. */
  public synchronized List<Event> events(EventFilter filter) {
    return events.select(filter);
  }

  /** Begins to write new events, and new samples if there are several. */
  public synchronized void save() {
    if (!isSaving && !isClosed && (hasUnsavedEvents || unsavedSamples >= SAMPLES_BETWEEN_SAVES)) {
      isSaving = true;
      disk.execute(this::write);
    }
  }

  /** Writes the history for the last time, and then runs a task on any thread. */
  public synchronized void close(Runnable done) {
    isClosed = true;
    disk.execute(() -> {
      write();
      done.run();
    });
  }

  private void write() {
    ByteBuffer newMetrics;
    ByteBuffer newEvents;
    synchronized (this) {
      newMetrics = unsavedSamples > 0 || isFailing || isFirstSave ? metrics.encode() : null;
      newEvents = hasUnsavedEvents || isFailing || isFirstSave ? events.encode() : null;
      unsavedSamples = 0;
      hasUnsavedEvents = false;
      isFirstSave = false;
    }
    String failure = write(newMetrics, newEvents);
    if (failure != null && !isFailing) {
      log.warn(
          "the history of metrics and events is kept in memory only: {}. It is lost at a restart. Check the disk",
          failure);
    }
    isFailing = failure != null;
    synchronized (this) {
      isSaving = false;
    }
  }

  /** Returns the reason of a failure; null after a success. */
  private @Nullable String write(@Nullable ByteBuffer newMetrics, @Nullable ByteBuffer newEvents) {
    try {
      if (files.usableBytes(data) < LEAST_FREE_BYTES) {
        return "the disk is nearly full";
      }
      if (!files.exists(directory())) {
        files.createDirectories(directory());
      }
      if (newMetrics != null) {
        METRICS.write(files, directory().resolve("metrics"), newMetrics);
      }
      if (newEvents != null) {
        EVENTS.write(files, directory().resolve("events"), newEvents);
      }
      return null;
    } catch (IOException e) {
      return FileFailure.describe(e);
    }
  }
}
