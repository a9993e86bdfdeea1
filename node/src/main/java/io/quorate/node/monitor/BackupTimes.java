package io.quorate.node.monitor;

import io.quorate.environment.Clock;
import io.quorate.environment.Environment;
import io.quorate.environment.FileFailure;
import io.quorate.environment.FileSystem;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The times of the last successful backup and of the last successful restore drill. Each time is in
 * a small file in the backup directory, such as {@code 2026-12-18T16:30:04.120Z}. So the times
 * survive a restart, and all nodes that share the directory have the same times.
 *
 * <p>Safe for concurrent use.
 */
public final class BackupTimes {
  private static final Logger log = LoggerFactory.getLogger(BackupTimes.class);
  private static final long FRESH_NANOS = TimeUnit.MINUTES.toNanos(1);
  private static final int MAX_BYTES = 64;

  /** An event whose last time is stored. No backup can have the name of its file. */
  public enum Event {
    BACKUP(".last-backup"),
    RESTORE_DRILL(".last-restore-drill");

    private final String file;

    Event(String file) {
      this.file = file;
    }
  }

  /**
   * The times in seconds since the Unix epoch; 0 for an event that has never happened, and NaN
   * while unknown.
   */
  record Seconds(double backup, double restoreDrill) {}

  private final Environment environment;
  private final Clock clock;
  private final Path directory;
  private final AtomicBoolean isReading = new AtomicBoolean();
  private volatile long staleAtNanos;
  private volatile Seconds seconds = new Seconds(Double.NaN, Double.NaN);

  public BackupTimes(Environment environment, Path directory) {
    this.environment = environment;
    this.clock = environment.clock();
    this.directory = directory;
    this.staleAtNanos = clock.nanos();
  }

  /** Returns the times, and reads them again in the background if they are older than a minute. */
  Seconds seconds() {
    if (clock.nanos() - staleAtNanos >= 0 && isReading.compareAndSet(false, true)) {
      environment.background().pool().execute(this::read);
    }
    return seconds;
  }

  private void read() {
    try {
      seconds = new Seconds(read(Event.BACKUP), read(Event.RESTORE_DRILL));
    } catch (IOException e) {
      log.warn("cannot read the time of the last backup: {}", FileFailure.describe(e));
    } finally {
      staleAtNanos = clock.nanos() + FRESH_NANOS;
      isReading.set(false);
    }
  }

  private double read(Event event) throws IOException {
    FileSystem files = environment.files();
    Path file = directory.resolve(event.file);
    if (!files.exists(file)) {
      return 0;
    }
    if (files.size(file) > MAX_BYTES) {
      throw new IOException(file + " does not contain a time: delete it");
    }
    String text = new String(files.readAll(file), StandardCharsets.UTF_8).strip();
    try {
      return Instant.parse(text).toEpochMilli() / 1_000.0;
    } catch (DateTimeException e) {
      throw new IOException(file + " does not contain a time: delete it", e);
    }
  }

  /** Records that an event happens now. Blocks until that is durable. */
  public void record(Event event) throws IOException {
    Instant now = Instant.ofEpochMilli(clock.wallMicros() / 1_000);
    environment.files().createDirectories(directory);
    environment
        .files()
        .replace(directory.resolve(event.file), (now + "\n").getBytes(StandardCharsets.UTF_8));
    staleAtNanos = clock.nanos();
  }
}
