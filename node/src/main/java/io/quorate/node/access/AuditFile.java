package io.quorate.node.access;

import io.quorate.environment.Clock;
import io.quorate.environment.Environment;
import io.quorate.environment.FileFailure;
import io.quorate.environment.FileSystem;
import io.quorate.environment.FileSystem.StoredFile;
import io.quorate.environment.LogLimit;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One file of the audit log. Its lines wait in a bounded queue. A {@linkplain AuditEvent#source
 * source} may use only as much of the queue as is still free, so a flood leaves room for others. If
 * a source has no room or the disk fails, events are dropped, and the file gets a line with their
 * number. Safe for concurrent use.
 */
final class AuditFile {
  private static final Logger log = LoggerFactory.getLogger(AuditFile.class);
  private static final long MAX_QUEUED_BYTES = 8 << 20;

  /** The memory of a waiting line without its texts. */
  private static final int ENTRY_BYTES = 200;

  private static final int BATCH_BYTES = 64 << 10;

  private record Entry(String source, String line) {
    long sizeBytes() {
      return ENTRY_BYTES + 2L * (source.length() + line.length());
    }
  }

  private final Clock clock;
  private final FileSystem files;
  private final Executor thread;
  private final Path path;
  private final AuditRotation rotation;
  private final RepeatedFailures failures;
  private final LogLimit logLimit;
  private final Queue<Entry> queue = new ConcurrentLinkedQueue<>();
  private final AtomicLong queuedBytes = new AtomicLong();
  private final Map<String, Long> queuedBytesOfSources = new ConcurrentHashMap<>();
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
    this.rotation = new AuditRotation(environment, path, maxBytes);
    this.failures = new RepeatedFailures(environment.shards().get(0), this::enqueue);
    this.logLimit = new LogLimit(clock);
  }

  void add(AuditEvent event) {
    if (event.failure().isEmpty()) {
      enqueue(event, 0);
    } else {
      failures.add(event);
    }
  }

  private void enqueue(AuditEvent event, long count) {
    String json = event.toJson(clock.wallMicros(), count);
    Entry entry = new Entry(AuditEvent.source(json), json);
    long ownBytes = queuedBytesOfSources.merge(entry.source, entry.sizeBytes(), Long::sum);
    if (ownBytes > MAX_QUEUED_BYTES - queuedBytes.addAndGet(entry.sizeBytes())) {
      release(entry);
      dropped.incrementAndGet();
      return;
    }
    queue.add(entry);
    schedule();
  }

  private void release(Entry entry) {
    long size = entry.sizeBytes();
    queuedBytes.addAndGet(-size);
    queuedBytesOfSources.computeIfPresent(
        entry.source, (_, bytes) -> bytes == size ? null : bytes - size);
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
        addLine(AuditEvent.dropped(clock.wallMicros(), lost - droppedAndReported), lines);
      }
      while (lines.size() < BATCH_BYTES && !queue.isEmpty()) {
        Entry entry = queue.remove();
        release(entry);
        events++;
        addLine(entry.line, lines);
      }
      if (lines.size() > 0) {
        append(lines.toByteArray());
      }
      droppedAndReported = lost;
    } catch (IOException e) {
      dropped.addAndGet(events);
      if (logLimit.permits()) {
        log.error(
            "cannot write the audit log, so events are lost: {}. Check the space and the"
                + " permissions of its directory",
            FileFailure.describe(e));
      }
      closeFile();
    }
  }

  private static void addLine(String line, ByteArrayOutputStream lines) {
    lines.writeBytes((line + "\n").getBytes(StandardCharsets.UTF_8));
  }

  private void append(byte[] lines) throws IOException {
    StoredFile open = file != null ? file : open();
    if (sizeBytes > 0 && sizeBytes + lines.length > rotation.maxFileBytes()) {
      closeFile();
      rotation.rotate();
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

  void close(Runnable done) {
    failures.recordCounts();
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
      log.warn(
          "cannot close {}: {}. Its last events may be lost. Check the disk",
          path,
          FileFailure.describe(e));
    }
  }
}
