package io.quorate.admin.monitor;

import io.quorate.metadata.schema.InternalTable;
import io.quorate.node.disk.StorageReports;
import io.quorate.node.state.Tasks;
import io.quorate.sstable.table.StorageTask;
import io.quorate.sstable.table.StorageTask.Kind;
import io.quorate.sstable.table.StorageTask.State;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Logs flushes and {@link Tasks}. All work of one kind and state shares a line, so the number of
 * lines does not depend on the number of tables. Flushes and compactions never end under load, so
 * they are summed up over a minute. Owned by the thread of {@link ProblemWatch}.
 */
final class WorkLog {
  private static final Logger log = LoggerFactory.getLogger(WorkLog.class);
  private static final int LOOKS_A_MINUTE = 6;

  private final Tasks tasks;
  private final StorageReports reports;
  private final Function<UUID, String> tableName;

  /** The tasks that had not ended at the last check, with their state then. */
  private Map<Long, State> open = Map.of();

  private long lastId;
  private long looks;
  private Sum compactions = new Sum();

  /** Several pieces of work. */
  private static final class Sum {
    final SortedSet<String> subjects = new TreeSet<>();
    long bytes;
    String outcome = "";

    void add(String subject, long moreBytes) {
      subjects.add(subject);
      bytes += moreBytes;
    }
  }

  WorkLog(Tasks tasks, StorageReports reports, Function<UUID, String> tableName) {
    this.tasks = tasks;
    this.reports = reports;
    this.tableName = tableName;
  }

  /** Logs the work since the last call. Called every ten seconds. */
  void check() {
    Map<Kind, Map<State, Sum>> news = new EnumMap<>(Kind.class);
    Map<Long, State> stillOpen = new TreeMap<>();
    for (Tasks.Task task : tasks.all()) {
      State state = task.work().state();
      State before = task.id() > lastId ? State.WAITING : open.getOrDefault(task.id(), state);
      lastId = Math.max(lastId, task.id());
      if (state == State.WAITING || state == State.RUNNING) {
        stillOpen.put(task.id(), state);
      }
      if (state != before) {
        add(task.work(), state, news);
      }
    }
    open = stillOpen;
    news.forEach((kind, byState) -> byState.forEach((state, sum) -> log(kind, state, sum)));
    if (++looks % LOOKS_A_MINUTE == 0) {
      logRoutineWork();
    }
  }

  private void add(StorageTask work, State state, Map<Kind, Map<State, Sum>> news) {
    UUID table = work.tableId();
    String subject = table == null ? String.valueOf(work.snapshot()) : tableName.apply(table);
    if (state != State.FAILED && table != null && InternalTable.of(table) != null) {
      return;
    }
    if (work.kind() == Kind.COMPACTION && state != State.FAILED) {
      if (state == State.DONE) {
        compactions.add(subject, work.totalBytes());
      }
      return;
    }
    Sum sum =
        news.computeIfAbsent(work.kind(), _ -> new EnumMap<>(State.class))
            .computeIfAbsent(state, _ -> new Sum());
    sum.add(subject, state == State.RUNNING ? work.totalBytes() : work.doneBytes());
    sum.outcome = Objects.requireNonNullElse(work.outcome(), sum.outcome);
  }

  private static void log(Kind kind, State state, Sum sum) {
    String news =
        switch (state) {
          case WAITING, RUNNING -> "is running";
          case DONE -> "is done";
          case CANCELLED -> "was cancelled";
          case FAILED -> "has failed: " + sum.outcome;
        };
    log.atLevel(state == State.FAILED ? Level.WARN : Level.INFO)
        .log(
            "{} of {} {}{}",
            kind.name().toLowerCase(Locale.ROOT).replace('_', ' '),
            SomeNames.of(sum.subjects),
            news,
            sum.bytes == 0 ? "" : " (" + size(sum.bytes) + ")");
  }

  private void logRoutineWork() {
    Sum flushes = new Sum();
    reports
        .takeFlushes()
        .forEach((table, bytes) -> {
          if (InternalTable.of(table) == null) {
            flushes.add(tableName.apply(table), bytes);
          }
        });
    logMinute("flushed", flushes);
    logMinute("compacted", compactions);
    compactions = new Sum();
  }

  private static void logMinute(String verb, Sum sum) {
    if (!sum.subjects.isEmpty()) {
      log.info("{} {} of {} in the last minute", verb, size(sum.bytes), SomeNames.of(sum.subjects));
    }
  }

  private static String size(long bytes) {
    return bytes < 10 << 20 ? Math.ceilDiv(bytes, 1 << 10) + " KiB" : (bytes >> 20) + " MiB";
  }
}
