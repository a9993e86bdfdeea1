package io.quorate.node.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.environment.simulated.SimulatedWorld;
import io.quorate.sstable.table.StorageTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** If this breaks, {@code nodetool compact} of many tables fails with "there is no task 1". */
class TasksTest {
  private final SimulatedWorld world = new SimulatedWorld(1);
  private final Tasks tasks = new Tasks(world.addHost("10.0.0.1", 1).boot().clock());

  private void runTask() {
    StorageTask task = new StorageTask(StorageTask.Kind.STREAM, "work");
    tasks.add(task);
    task.end(StorageTask.State.DONE, null);
  }

  @Test
  void tasksAreKeptUntilAClientHasHadTimeToSeeTheirEnd() {
    for (int table = 0; table < 1_000; table++) {
      runTask();
    }
    assertThat(tasks.find(1)).isNotNull();
    for (int minute = 0; minute < 2; minute++) {
      world.runFor(TimeUnit.MINUTES.toNanos(1));
      runTask();
    }
    assertThat(tasks.find(1)).isNull();
    assertThat(tasks.all().size()).isBetween(100, 102);
  }
}
