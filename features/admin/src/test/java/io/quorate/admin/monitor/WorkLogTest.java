package io.quorate.admin.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.quorate.environment.simulated.SimulatedWorld;
import io.quorate.node.disk.StorageReports;
import io.quorate.node.state.Tasks;
import io.quorate.sstable.table.StorageTask;
import io.quorate.sstable.table.StorageTask.Kind;
import io.quorate.sstable.table.StorageTask.State;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** If this breaks, the log is silent about background work, or a thousand tables flood it. */
class WorkLogTest {
  private final Tasks tasks = new Tasks(new SimulatedWorld(1).addHost("a", 1).boot().clock());
  private final StorageReports reports = new StorageReports(tasks);
  private final WorkLog work =
      new WorkLog(tasks, reports, id -> "t" + id.getLeastSignificantBits());
  private final Logger logger = (Logger) LoggerFactory.getLogger(WorkLog.class);
  private final ListAppender<ILoggingEvent> logged = new ListAppender<>();

  @BeforeEach
  void listen() {
    logged.start();
    logger.setLevel(Level.INFO);
    logger.addAppender(logged);
  }

  @AfterEach
  void stopListening() {
    logger.detachAppender(logged);
    logger.setLevel(null);
  }

  /** Simulations of other tests may log on their own threads. */
  private List<String> check() {
    logged.list.clear();
    work.check();
    return List.copyOf(logged.list).stream()
        .filter(event -> event.getThreadName().equals(Thread.currentThread().getName()))
        .map(event -> event.getLevel() + " " + event.getFormattedMessage())
        .toList();
  }

  private StorageTask begin(Kind kind, int table, long bytes) {
    StorageTask task = new StorageTask(kind, new UUID(7, table));
    task.begin(bytes);
    reports.taskBegan(task);
    return task;
  }

  @Test
  void aTaskIsLoggedOnceWhileItRunsAndOnceAtItsEnd() {
    StorageTask task = begin(Kind.INDEX_BUILD, 1, 64 << 20);
    assertThat(check()).containsExactly("INFO index build of t1 is running (64 MiB)");
    assertThat(check()).isEmpty();
    task.end(State.FAILED, "the disk is full");
    assertThat(check()).containsExactly("WARN index build of t1 has failed: the disk is full");
    assertThat(check()).isEmpty();
  }

  @Test
  void theWorkOnAThousandTablesTakesThreeLines() {
    for (int table = 1_000; table < 2_000; table++) {
      reports.flushed(new UUID(7, table), 1 << 20);
      begin(Kind.COMPACTION, table, 2 << 20).end(State.DONE, null);
      begin(Kind.CLEANUP, table, 0).end(State.DONE, null);
    }
    String tables = "t1000, t1001, t1002, t1003, t1004 and 995 more";
    assertThat(check()).containsExactly("INFO cleanup of " + tables + " is done");
    for (int look = 2; look < 6; look++) {
      assertThat(check()).isEmpty();
    }
    assertThat(check())
        .containsExactly(
            "INFO flushed 1000 MiB of " + tables + " in the last minute",
            "INFO compacted 2000 MiB of " + tables + " in the last minute");
    for (int look = 0; look < 6; look++) {
      assertThat(check()).isEmpty();
    }
  }
}
