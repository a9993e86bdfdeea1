package io.quorate.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.environment.FileSystem.Operation;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.metadata.backup.BackupSchedule;
import io.quorate.metadata.backup.KeptBackup;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * If this breaks, a schedule saves nothing while two nodes are down, or hides that it lacks rows.
 */
class PartialScheduleTest {
  private final BackupCluster backups = new BackupCluster(1, 5, 3, _ -> {});
  private final List<SimulatedHost> down = List.copyOf(backups.cluster.hosts().subList(3, 5));

  private void schedule(int everySeconds) {
    backups.writeFile(0, 30);
    BackupSchedule schedule = new BackupSchedule(everySeconds, 0, 1, 0);
    assertThat(
            backups.command(
                backups.serving().getFirst(),
                (control, answer) -> control.schedule(null, schedule, true, answer)))
        .isEmpty();
    backups.await(() -> backups.state().newestWhole() != null);
  }

  /** Returns the complete backup from before the outage. */
  private KeptBackup makePartialBackup(int everySeconds) {
    schedule(everySeconds);
    backups.writeFile(30, 30);
    down.forEach(SimulatedHost::crash);
    backups.await(() -> backups.state().failure() != null);
    assertThat(backups.state().kept()).extracting(KeptBackup::isWhole).containsExactly(true, false);
    assertThat(backups.state().failure().why()).contains("partial", "it is down");
    return backups.state().kept().getFirst();
  }

  @Test
  @Tag("ci")
  void partialBackupsHaveTheRowsAndDisplaceOnlyEachOther() {
    KeptBackup whole = makePartialBackup(30);
    KeptBackup first = backups.state().kept().getLast();

    backups.await(() -> !backups.state().kept().contains(first));

    assertThat(backups.state().kept()).hasSize(2).startsWith(whole);
    assertThat(
            backups.missingAfterRestore(
                backups.state().kept().getLast().name(), IntStream.range(0, 60).boxed().toList()))
        .isEmpty();
  }

  @Test
  @Tag("ci")
  void nodesThatCannotFlushCostNoMoreThanDeadOnes() {
    schedule(30);
    down.forEach(host -> host.disk().fail(Operation.WRITE, "/tables/"));
    backups.writeFile(30, 30);

    backups.await(() -> !backups.state().kept().getLast().isWhole());
  }

  @Test
  @Tag("soak")
  void aCompleteBackupFollowsWithinThePeriod() {
    makePartialBackup(800);
    long partialMillis = backups.state().kept().getLast().createdMillis();

    down.forEach(backups.cluster::start);
    backups.await(() -> backups.state().failure() == null);

    assertThat(backups.state().kept()).hasSize(1);
    assertThat(backups.state().newestWhole().createdMillis() - partialMillis).isLessThan(610_000);
  }
}
