package io.quorate.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.metadata.backup.BackupSchedule;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** If this breaks, a command deletes backups that the operator has not given up. */
class BackupRetentionTest {
  private final BackupCluster backups = new BackupCluster(1, 1, 1, _ -> {});

  private static String post(BackupCluster to, String path) {
    return AdminRequests.send(to.world, to.serving().getFirst(), "POST /v1/backup/" + path, 30);
  }

  @Test
  void anOmittedOptionKeepsItsValue() {
    post(backups, "schedule?every_seconds=60&offset_seconds=7&keep=2&keep_days=3&keep_months=5");
    post(backups, "schedule?every_seconds=90&keep=1");
    assertThat(backups.state().schedule()).isEqualTo(new BackupSchedule(90, 7, 1, 3, 0, 5));

    post(backups, "schedule?every_seconds=0");
    assertThat(backups.state().schedule().isOn()).isFalse();
    assertThat(post(backups, "schedule?keep=4")).contains("--every");
    post(backups, "schedule?every_seconds=30");
    post(backups, "schedule?keep_weeks=4");
    assertThat(backups.state().schedule()).isEqualTo(new BackupSchedule(30, 7, 1, 3, 4, 5));
  }

  @Test
  void twoCommandsAtOnceDoNotUndoEachOther() {
    BackupCluster three = new BackupCluster(1, 3, 1, _ -> {});
    post(three, "schedule?every_seconds=60&keep=2");
    List<Supplier<String>> answers = new ArrayList<>();
    for (String option : List.of("keep_months=12", "offset_seconds=7")) {
      SimulatedHost host = three.serving().get(answers.size());
      answers.add(AdminRequests.begin(three.world, host, "POST /v1/backup/schedule?" + option, 30));
    }
    List<Boolean> refused = answers.stream().map(one -> one.get().contains("meanwhile")).toList();
    three.await(three.cluster::hasOneEpoch);

    assertThat(refused).containsExactlyInAnyOrder(true, false);
    assertThat(three.state().schedule())
        .isEqualTo(
            new BackupSchedule(
                60, refused.getLast() ? 0 : 7, 2, 0, 0, refused.getFirst() ? 0 : 12));
  }

  @Test
  @Tag("ci")
  void aShorterRetentionNeedsAConfirmation() {
    post(backups, "schedule?every_seconds=10&keep=1&keep_months=12");
    backups.await(() -> backups.state().kept().size() == 2);
    String monthly = backups.state().kept().getFirst().name();

    String shorter = "schedule?every_seconds=10&keep=1&keep_months=0";
    assertThat(post(backups, shorter)).contains("1 backup", monthly, "--yes");
    assertThat(backups.state().schedule().keepMonths()).isEqualTo(12);

    post(backups, shorter + "&yes=true");
    backups.await(() -> backups.state().named(monthly) == null);
  }

  @Test
  void aTakeOverThatExpiresBackupsNeedsAConfirmation() throws IOException {
    post(backups, "schedule?every_seconds=10&keep=3");
    backups.await(() -> backups.state().kept().size() == 3);
    BackupCluster next = new BackupCluster(2, 1, 1, _ -> {});
    for (String key : backups.bucket.keys()) {
      next.store().put(key, backups.store().get(key));
    }
    post(next, "schedule?every_seconds=3600&keep=1");
    next.await(() -> next.state().failure() != null);

    assertThat(post(next, "take-over")).contains("2 backups", "--yes");
    for (String key : next.bucket.keys()) {
      assertThat(next.store().get(key)).isEqualTo(backups.store().get(key));
    }
    post(next, "take-over?yes=true");
    assertThat(next.state().kept()).hasSize(3);
  }

  @Test
  void fewerArchivedLogsNeedAConfirmation() {
    BackupCluster archiving =
        new BackupCluster(1, 1, 1, each -> each.settings().archiveIntervalMillis = 5_000);
    post(archiving, "schedule?every_seconds=10&keep=1&keep_days=2&keep_months=12");
    archiving.await(() -> archiving.state().kept().size() == 2);

    assertThat(post(archiving, "schedule?every_seconds=20")).doesNotContain("--yes");
    assertThat(post(archiving, "schedule?keep_days=0")).contains("archived logs", "--yes");
  }
}
