package io.quorate.backup;

import static io.quorate.backup.BackupFixture.A;
import static io.quorate.backup.BackupFixture.B;
import static io.quorate.backup.BackupFixture.ORDERS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.admin.api.SnapshotAnswers.BackupManifest;
import io.quorate.admin.api.SnapshotAnswers.BackupNode;
import io.quorate.backup.ArchivedLogs.Part;
import io.quorate.environment.CorruptFileException;
import io.quorate.metadata.backup.BackupRequest;
import io.quorate.metadata.backup.BackupSchedule;
import io.quorate.metadata.backup.BackupState;
import io.quorate.metadata.backup.KeptBackup;
import io.quorate.sstable.snapshot.SnapshotManifest;
import io.quorate.sstable.snapshot.SnapshotManifest.DataFile;
import io.quorate.sstable.snapshot.SnapshotManifest.SavedTable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** If this breaks, deleting one backup damages another, or the store grows for ever. */
class BackupSweepTest {
  private static final UUID FOLDER_ID = new UUID(7, 7);

  private final BackupFixture fixture = new BackupFixture();
  private final BackupFolder folder = fixture.folder;
  private KeptBackup first;

  @BeforeEach
  void makeFirstBackup() throws IOException {
    folder.seize(FOLDER_ID, "test");
    first = backUp(10, A, "", file(1, 10), file(2, 10));
  }

  private static DataFile file(long number, long uploadedBy) {
    return new DataFile(number, 1, 0, 0, 0, false, uploadedBy);
  }

  /**
   * Stores a backup of one node. Its number is also its day.
   *
   * @param keyspace empty for all keyspaces
   * @param files of {@code shop.orders}; none if the backup lacks this table
   */
  private KeptBackup backUp(long number, UUID host, String keyspace, DataFile... files)
      throws IOException {
    long millis = TimeUnit.DAYS.toMillis(number);
    SavedTable table = new SavedTable(ORDERS.id(), "shop.orders", List.of(files), List.of());
    for (DataFile file : files) {
      fixture.store.put(folder.exports().fileKey(host, table, file), new byte[1]);
    }
    SnapshotManifest export =
        BackupFixture.snapshot(host, millis, files.length == 0 ? List.of() : List.of(table));
    fixture.store.put(folder.exports().manifestKey(host, "daily@" + number), export.encode());
    List<BackupNode> nodes = List.of(new BackupNode(host, "", true, null));
    folder.seal(
        new BackupManifest(
            BackupFolder.VERSION,
            "daily",
            number,
            "test",
            "",
            millis,
            1,
            keyspace,
            "",
            false,
            false,
            List.of(),
            0,
            0,
            List.of(),
            nodes,
            BackupFolder.checksum(millis, nodes)));
    return new KeptBackup(
        number,
        new BackupRequest("daily", keyspace, "", false, false),
        millis,
        1,
        0,
        0,
        0,
        new TreeSet<>(),
        false);
  }

  /** Sweeps by the state of the time when the last of the kept backups had ended. */
  private void sweep(KeptBackup... kept) throws IOException {
    new BackupSweep(folder, state(0, kept)).run(_ -> false, () -> {}, false);
  }

  private static BackupState state(long oldestWithLogs, KeptBackup... kept) {
    long last = kept[kept.length - 1].number();
    return new BackupState(
        BackupSchedule.NONE,
        0,
        0,
        last,
        last,
        0,
        List.of(kept),
        List.of(),
        List.of(),
        0,
        0,
        FOLDER_ID,
        null,
        null,
        oldestWithLogs);
  }

  /** Returns the files of node A, each as its number and that of its backup. */
  private List<String> files() throws IOException {
    return folder.files(A).stream()
        .map(file -> file.key().replaceAll(".*/|-0+|\\.sst", ""))
        .sorted()
        .toList();
  }

  @Test
  void aDeletedBackupLeavesOnlyTheFilesThatALaterOneUses() throws IOException {
    sweep(backUp(20, A, "", file(2, 10), file(3, 20)));
    assertThat(files()).containsExactly("2@10", "3@20");
    assertThat(folder.backups()).containsExactly(new BackupId("daily", 20));
    assertThat(fixture.keys()).noneMatch(key -> key.contains("daily@10"));
  }

  /** A reader that stores its lease just after the check must see what the sweep will delete. */
  @Test
  void expiredLogsAreMarkedBeforeTheCheckForReaders() throws IOException {
    KeptBackup second = backUp(20, A, "", file(2, 10));
    List<String> atCheck = new ArrayList<>();
    new BackupSweep(folder, state(20, first, second))
        .run(_ -> false, () -> atCheck.addAll(fixture.keys()), false);
    assertThat(atCheck).filteredOn(key -> key.contains("expired")).hasSize(1);
    assertThat(folder.isAboutToLoseLogs("daily", BackupState.NONE)).isFalse();

    fixture.store.delete(folder.manifestKey(BackupId.of(second))); // now the name means the first
    assertThat(folder.isAboutToLoseLogs("daily", BackupState.NONE)).isTrue();
    assertThat(folder.isAboutToLose("daily", BackupState.NONE)).isFalse();
    sweep(backUp(30, A, ""));
    assertThat(fixture.keys()).noneMatch(key -> key.contains("expired"));
  }

  @Test
  void aLateMarkOfTheEarlierOwnerDoesNotCount() throws IOException {
    folder.seize(new UUID(8, 8), "heir");
    folder.markExpired(FOLDER_ID, List.of(BackupId.of(first)), List.of());
    assertThat(folder.isAboutToLose("daily", BackupState.NONE)).isFalse();
  }

  @Test
  void aBackupWithoutTheNodeOrTheKeyspaceDecidesNothing() throws IOException {
    sweep(backUp(20, B, ""), backUp(30, A, "other"), backUp(40, A, "", file(2, 10)));
    assertThat(files()).containsExactly("2@10");
  }

  @Test
  void theFilesOfADroppedTableEndWithItsLastBackup() throws IOException {
    KeptBackup without = backUp(20, A, "");
    sweep(first, without);
    assertThat(files()).containsExactly("1@10", "2@10");
    sweep(without);
    assertThat(files()).isEmpty();
  }

  @Test
  void anOldStateDeletesNothingOfLaterBackups() throws IOException {
    backUp(20, A, "", file(3, 20));
    List<String> before = fixture.keys();
    sweep(first);
    assertThat(fixture.keys()).isEqualTo(before);
  }

  @Test
  void theFilesThatADamagedExportMayUseStay() throws IOException {
    KeptBackup second = backUp(20, A, "", file(2, 10));
    fixture.store.put(folder.exports().manifestKey(A, "daily@20"), new byte[100]);
    assertThatThrownBy(() -> sweep(second)).isInstanceOf(CorruptFileException.class);
    assertThat(files()).containsExactly("1@10", "2@10");
  }

  @Test
  void nothingIsDeletedWithoutTheNewestBackup() throws IOException {
    KeptBackup second = backUp(20, A, "");
    fixture.store.delete(folder.manifestKey(BackupId.of(second)));
    assertRefused(second, "is missing the newest backup");
  }

  @Test
  void nothingIsDeletedInTheFolderOfAnotherCluster() throws IOException {
    folder.seize(new UUID(8, 8), "other");
    assertRefused(backUp(20, A, ""), "belongs to another cluster");
  }

  private void assertRefused(KeptBackup kept, String why) throws IOException {
    List<String> before = fixture.keys();
    assertThatThrownBy(() -> sweep(kept)).hasMessageContaining(why);
    assertThat(fixture.keys()).isEqualTo(before);
  }

  @Test
  void logsStayFromShortlyBeforeTheOldestBackup() throws IOException {
    long neededMicros = 1_000 * first.createdMillis() - ArchivedLogs.MARGIN_MICROS;
    fixture.archive(A, 0, neededMicros - 1);
    fixture.archive(A, neededMicros - 1, neededMicros);
    sweep(first, backUp(20, A, ""));
    assertThat(fixture.logs.parts(A, 0, Long.MAX_VALUE))
        .extracting(Part::untilMicros)
        .containsExactly(neededMicros);
  }

  @Test
  void oldSupersededLogsAreDeletedWithTheirMarks() throws IOException {
    fixture.archive(A, 5, 7);
    fixture.stepBack(A, 1, 6);
    assertThat(fixture.keys()).filteredOn(key -> key.contains("/5-7.")).hasSize(2);
    sweep(first);
    assertThat(fixture.keys()).noneMatch(key -> key.contains("/5-7."));
  }
}
