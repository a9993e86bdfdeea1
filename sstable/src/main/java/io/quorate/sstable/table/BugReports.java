package io.quorate.sstable.table;

import io.quorate.environment.Clock;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * The unexpected exceptions that have ended the work on one partition or file, but not the node.
 * Each is listed for an hour after it was last seen. It is also thrown by a task of its own, so
 * that a node logs it and a simulation fails. Safe for concurrent use; does not block.
 */
public final class BugReports {
  private static final long LISTED_NANOS = TimeUnit.HOURS.toNanos(1);

  /** Further bugs are neither listed nor logged. They probably have the same cause. */
  private static final int MAX_LISTED = 20;

  private record Listed(SetAsideWork work, long untilNanos) {}

  private final Clock clock;
  private final Executor thread;
  private final Map<String, Listed> listed = new ConcurrentSkipListMap<>();

  BugReports(Clock clock, Executor thread) {
    this.clock = clock;
    this.thread = thread;
  }

  /** Reports a bug. Of the reports with the same table and text, the last one is listed. */
  public void report(SetAsideWork work, RuntimeException bug) {
    String name = (work.tableId() == null ? "" : "table " + work.tableId() + ": ") + work.what();
    forgetOld();
    if ((listed.size() < MAX_LISTED || listed.containsKey(name))
        && listed.put(name, new Listed(work, clock.nanos() + LISTED_NANOS)) == null) {
      byte[] key = work.partitionKey();
      String message =
          key == null ? name : name + "; partition key 0x" + HexFormat.of().formatHex(key);
      thread.execute(() -> {
        throw new IllegalStateException(message, bug);
      });
    }
  }

  public List<SetAsideWork> recent() {
    forgetOld();
    return listed.values().stream().map(Listed::work).toList();
  }

  private void forgetOld() {
    long nowNanos = clock.nanos();
    listed.values().removeIf(each -> nowNanos - each.untilNanos >= 0);
  }
}
