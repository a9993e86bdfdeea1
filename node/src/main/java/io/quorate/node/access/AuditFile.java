package io.quorate.node.access;

import com.fasterxml.jackson.jr.ob.JSON;
import io.quorate.cql.parser.StatementOutline;
import io.quorate.environment.Clock;
import io.quorate.environment.Endpoint;
import io.quorate.environment.Environment;
import io.quorate.environment.FileFailure;
import io.quorate.environment.FileSystem;
import io.quorate.environment.FileSystem.StoredFile;
import io.quorate.environment.LogLimit;
import io.quorate.environment.steps.IrreversibleStep;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One file of the audit log, with a JSON object on each line:
 *
 * <pre>
 * {"time":"2026-12-25T10:00:00.123Z","kind":"roles","role":"admin","from":"10.0.0.7:51234",
 *  "action":"GRANT SELECT ON shop.orders TO anna"}
 * </pre>
 *
 * <p>A full file {@code x.log} is renamed to {@code x.log.1}, and so on up to {@code x.log.9}.
 * Events wait in a bounded queue. If the queue is full or the disk fails, events are dropped, and
 * the file gets a line with their number. Safe for concurrent use.
 */
final class AuditFile {
  private static final Logger log = LoggerFactory.getLogger(AuditFile.class);
  private static final int FILES = 10;
  private static final long MAX_QUEUED_BYTES = 4 << 20;

  /** Longer texts lose their middle. */
  private static final int MAX_TEXT_LENGTH = StatementOutline.ROOM;

  /** The memory of a waiting event without its texts. */
  private static final int EVENT_BYTES = 200;

  private static final int BATCH_BYTES = 64 << 10;

  private record Entry(long wallMicros, AuditEvent event) {
    long sizeBytes() {
      return EVENT_BYTES
          + 2L
              * (event.keyspace().length()
                  + event.action().length()
                  + event.tables().length()
                  + event.failure().length());
    }
  }

  private final Clock clock;
  private final FileSystem files;
  private final Executor thread;
  private final Path path;
  private final long maxFileBytes;
  private final LogLimit logLimit;
  private final Queue<Entry> queue = new ConcurrentLinkedQueue<>();
  private final AtomicLong queuedBytes = new AtomicLong();
  private final AtomicBoolean isScheduled = new AtomicBoolean();
  private final AtomicLong dropped = new AtomicLong();

  // Owned by the thread.
  private @Nullable StoredFile file;
  private long sizeBytes;
  private long droppedAndReported;

  /**
   * @param maxBytes the size of the file and its predecessors together
   */
  AuditFile(Environment environment, Executor thread, Path path, long maxBytes) {
    this.clock = environment.clock();
    this.files = environment.files();
    this.thread = thread;
    this.path = path;
    this.maxFileBytes = maxBytes / FILES;
    this.logLimit = new LogLimit(clock);
  }

  void add(AuditEvent event) {
    AuditEvent kept =
        new AuditEvent(
            event.kind(),
            event.role(),
            event.from(),
            shortened(event.keyspace()),
            shortened(event.action()),
            shortened(event.tables()),
            shortened(event.failure()));
    Entry entry = new Entry(clock.wallMicros(), kept);
    if (queuedBytes.addAndGet(entry.sizeBytes()) > MAX_QUEUED_BYTES) {
      queuedBytes.addAndGet(-entry.sizeBytes());
      dropped.incrementAndGet();
      return;
    }
    queue.add(entry);
    schedule();
  }

  private static String shortened(String text) {
    int half = MAX_TEXT_LENGTH / 2;
    return text.length() <= MAX_TEXT_LENGTH
        ? text
        : text.substring(0, half) + " … " + text.substring(text.length() - half);
  }

  long dropped() {
    return dropped.get();
  }

  private void schedule() {
    if (isScheduled.compareAndSet(false, true)) {
      thread.execute(() -> {
        isScheduled.set(false);
        writeBatch();
        if (!queue.isEmpty()) {
          schedule(); // so that the other file is written in between
        }
      });
    }
  }

  private void writeBatch() {
    ByteArrayOutputStream lines = new ByteArrayOutputStream();
    long lost = dropped.get();
    int events = 0;
    try {
      if (lost > droppedAndReported) {
        Map<String, Object> fields = fields(clock.wallMicros(), "dropped");
        fields.put("events", lost - droppedAndReported);
        addLine(fields, lines);
      }
      while (lines.size() < BATCH_BYTES && !queue.isEmpty()) {
        Entry entry = queue.remove();
        queuedBytes.addAndGet(-entry.sizeBytes());
        events++;
        addLine(fields(entry), lines);
      }
      if (lines.size() > 0) {
        append(lines.toByteArray());
      }
      droppedAndReported = lost;
    } catch (IOException e) {
      dropped.addAndGet(events);
      if (logLimit.permits()) {
        log.error("cannot write the audit log, so events are lost: {}", FileFailure.describe(e));
      }
      closeFile();
    }
  }

  private static Map<String, Object> fields(long wallMicros, String kind) {
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("time", Instant.EPOCH.plus(wallMicros, ChronoUnit.MICROS).toString());
    fields.put("kind", kind);
    return fields;
  }

  private static Map<String, Object> fields(Entry entry) {
    AuditEvent event = entry.event;
    Map<String, Object> fields =
        fields(entry.wallMicros, event.kind().name().toLowerCase(Locale.ROOT));
    fields.put("role", event.role());
    fields.put(
        "from", new Endpoint(event.from().getHostString(), event.from().getPort()).toString());
    fields.put("keyspace", event.keyspace());
    fields.put("action", event.action());
    fields.put("tables", event.tables());
    fields.put("failure", event.failure());
    fields.values().removeIf(""::equals);
    return fields;
  }

  private static void addLine(Map<String, Object> fields, ByteArrayOutputStream lines)
      throws IOException {
    lines.writeBytes((JSON.std.asString(fields) + "\n").getBytes(StandardCharsets.UTF_8));
  }

  private void append(byte[] lines) throws IOException {
    StoredFile open = file != null ? file : open();
    if (sizeBytes > 0 && sizeBytes + lines.length > maxFileBytes) {
      closeFile();
      rotate();
      open = open();
    }
    open.write(ByteBuffer.wrap(lines), sizeBytes);
    open.sync();
    sizeBytes += lines.length;
  }

  /** Opens the file. Ends its last line, which a crash or a full disk may have cut off. */
  private StoredFile open() throws IOException {
    Path directory = Objects.requireNonNull(path.getParent());
    files.createDirectories(directory);
    StoredFile opened =
        files.open(path, files.exists(path) ? FileSystem.Mode.READ_WRITE : FileSystem.Mode.CREATE);
    file = opened;
    files.syncDirectory(directory);
    sizeBytes = opened.size();
    ByteBuffer last = ByteBuffer.allocate(1);
    if (sizeBytes > 0 && opened.read(last, sizeBytes - 1) == 1 && last.get(0) != '\n') {
      opened.write(ByteBuffer.wrap(new byte[] {'\n'}), sizeBytes++);
    }
    return opened;
  }

  private void rotate() throws IOException {
    IrreversibleStep.OLDEST_AUDIT_FILE.reachedIf(() -> files.exists(withAge(FILES - 1)));
    for (int age = FILES - 1; age > 0; age--) {
      if (files.exists(withAge(age - 1))) {
        files.rename(withAge(age - 1), withAge(age));
      }
    }
  }

  private Path withAge(int age) {
    return age == 0 ? path : path.resolveSibling(path.getFileName() + "." + age);
  }

  void close(Runnable done) {
    thread.execute(() -> {
      while (!queue.isEmpty()) {
        writeBatch();
      }
      closeFile();
      done.run();
    });
  }

  private void closeFile() {
    StoredFile open = file;
    file = null;
    try {
      if (open != null) {
        open.close();
      }
    } catch (IOException e) {
      log.warn("cannot close {}: {}", path, FileFailure.describe(e));
    }
  }
}
