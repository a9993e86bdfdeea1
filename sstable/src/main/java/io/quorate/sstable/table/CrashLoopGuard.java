package io.quorate.sstable.table;

import io.quorate.environment.Clock;
import io.quorate.environment.Environment;
import io.quorate.environment.FileSystem;
import io.quorate.sstable.row.Mutation;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Counts the failed attempts of background work, so that it cannot end the process after each
 * start. A process that runs out of memory records nothing. So an attempt is recorded before it
 * begins, and counts as failed until it has ended.
 *
 * <p>The <i>subject</i> of an attempt is a file, for example. After three failures in a row, or one
 * exception, the subject is set aside: no work on it begins for ten minutes. After further failures
 * the pause is an hour, six hours, and then a day. A start begins the pause anew. Work that was
 * only running when something else ended the process is therefore just delayed.
 *
 * <pre>
 * attempts/&lt;subject&gt;.&lt;failures&gt;    an empty file
 * </pre>
 *
 * <p>The files are not synced: they survive the end of the process, and the work does not cause
 * power losses. Safe for concurrent use. The synchronized methods block.
 */
public final class CrashLoopGuard {
  private static final int MAX_FAILURES = 3;
  private static final long[] PAUSE_MINUTES = {10, 60, 360, 1_440};
  private static final Pattern FILE = Pattern.compile("(.+)\\.(\\d{1,9})");

  private final FileSystem files;
  private final Clock clock;
  private final Path directory;
  private final StorageEvents events;
  private final Map<String, Integer> failures = new TreeMap<>();

  /** The subjects whose attempts have begun in this process, and have not ended. */
  private final Set<String> open = new TreeSet<>();

  private boolean isClosed;

  /** The end of each subject's pause, on the monotonic clock. */
  private final Map<String, Long> pausedUntilNanos = new ConcurrentHashMap<>();

  CrashLoopGuard(Environment environment, Path storage, StorageEvents events) throws IOException {
    this.files = environment.files().unencrypted();
    this.clock = environment.clock();
    this.directory = storage.resolve("attempts");
    this.events = events;
    for (String name : files.list(directory)) {
      Matcher matcher = FILE.matcher(name);
      if (matcher.matches()) {
        failures.merge(matcher.group(1), Integer.parseInt(matcher.group(2)), Math::max);
        pause(matcher.group(1));
      }
    }
  }

  /** Returns the subject for an SSTable, or for a file of {@link Quarantine#addWrites writes}. */
  public static String ofFile(long number) {
    return "file-" + number;
  }

  /** Returns the subject for the replay of a write. */
  public static String ofWrite(Mutation mutation) {
    return "write-" + Integer.toHexString(Arrays.hashCode(mutation.bytes()));
  }

  /** Returns the subject for the secondary indexes that the flushes of a table write. */
  public static String ofFlush(UUID tableId) {
    return "flush-" + tableId;
  }

  /** Returns the subject for the comparison of a table's replicas. */
  public static String ofComparison(UUID tableId) {
    return "comparison-" + tableId;
  }

  public boolean isAnySetAside() {
    return !pausedUntilNanos.isEmpty();
  }

  public boolean isSetAside(String subject) {
    Long untilNanos = pausedUntilNanos.get(subject);
    return untilNanos != null && clock.nanos() - untilNanos < 0;
  }

  public synchronized void begin(String subject) {
    if (!isClosed && open.add(subject)) {
      store(subject, failures.getOrDefault(subject, 0) + 1);
    }
  }

  /** Records that an attempt has ended without a bug. It may have been cancelled. */
  public synchronized void end(String subject) {
    open.remove(subject);
    pausedUntilNanos.remove(subject);
    store(subject, 0);
  }

  /** Records that an attempt has ended with a bug, and sets its subject aside. */
  public synchronized void fail(String subject) {
    open.remove(subject);
    store(subject, Math.max(MAX_FAILURES, failures.getOrDefault(subject, 0)));
    pause(subject);
  }

  /** Ends the pause of a subject, because an operator asks for the work. */
  public void resume(String subject) {
    pausedUntilNanos.remove(subject);
  }

  /** Forgets the subjects that do not exist any more. */
  public synchronized void retain(Set<String> subjects) {
    List.copyOf(failures.keySet()).stream()
        .filter(subject -> !subjects.contains(subject))
        .forEach(this::end);
  }

  /** Ends the open attempts, because the process stops in an orderly way. */
  synchronized void close() {
    isClosed = true;
    List.copyOf(open).forEach(this::end);
  }

  private void pause(String subject) {
    int excess = failures.getOrDefault(subject, 0) - MAX_FAILURES;
    if (excess >= 0) {
      long minutes = PAUSE_MINUTES[Math.min(excess, PAUSE_MINUTES.length - 1)];
      pausedUntilNanos.put(subject, clock.nanos() + TimeUnit.MINUTES.toNanos(minutes));
    }
  }

  /** The work goes on after an error of the disk, because it may be the work that frees space. */
  private void store(String subject, int count) {
    Integer before = count == 0 ? failures.remove(subject) : failures.put(subject, count);
    Path old = directory.resolve(subject + "." + before);
    Path next = directory.resolve(subject + "." + count);
    try {
      boolean exists = before != null && files.exists(old);
      if (exists && count == 0) {
        files.delete(old);
      } else if (exists && !old.equals(next)) {
        files.rename(old, next);
      } else if (count > 0 && !files.exists(next)) {
        files.createDirectories(directory);
        files.open(next, FileSystem.Mode.CREATE).close();
      }
    } catch (IOException e) {
      events.backgroundWorkFailed("recording an attempt in " + directory, e);
    }
  }
}
