package io.quorate.backup.restore;

import static io.quorate.backup.BackupFixture.A;
import static io.quorate.backup.BackupFixture.B;
import static io.quorate.backup.BackupFixture.C;
import static io.quorate.backup.BackupFixture.METADATA;
import static io.quorate.backup.BackupFixture.ORDERS;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.backup.ArchivedLogs.Part;
import io.quorate.backup.BackupFixture;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.backup.RestoreScope;
import io.quorate.metadata.codec.MetadataCodec;
import io.quorate.metadata.schema.Replication;
import io.quorate.protocol.types.ByteSink;
import io.quorate.sstable.commitlog.ArchivePart;
import io.quorate.sstable.commitlog.SyncMode;
import io.quorate.sstable.snapshot.SnapshotManifest;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** If this breaks, a restore to a point in time reports success although it lacks writes. */
class LogHistoryTest {
  private static final long BACKUP = TimeUnit.DAYS.toMicros(20_000);
  private static final long MIDDLE = BACKUP + 50;
  private static final long END = BACKUP + 100;
  private static final MetadataChange DROP = new MetadataChange.DropTable("shop", "orders", false);

  private final BackupFixture fixture = new BackupFixture();
  private List<UUID> backedUp = List.of(A, B, C);
  private RestoreScope scope = RestoreScope.ALL;

  private LogHistory history(long lastMicros) throws IOException {
    List<SnapshotManifest> snapshots =
        backedUp.stream()
            .map(host -> BackupFixture.snapshot(host, BACKUP / 1_000, List.of()))
            .toList();
    return new LogHistory(fixture.folder.exports(), snapshots, METADATA, lastMicros, scope);
  }

  /** Stores complete logs of all nodes. A has logged some entries in the middle. */
  private void archiveAll(Consumer<ArchivePart> entries) throws IOException {
    fixture.archive(A, BACKUP, MIDDLE, entries);
    fixture.archive(A, MIDDLE, END);
    fixture.archive(B, BACKUP, END);
    fixture.archive(C, BACKUP, END);
  }

  private static Consumer<ArchivePart> change(int epochsAhead, MetadataChange change) {
    byte[] bytes = MetadataCodec.encode(change);
    return part ->
        part.addChange(
            ByteBuffer.allocate(Long.BYTES + bytes.length)
                .putLong(METADATA.epoch() + epochsAhead)
                .put(bytes)
                .array());
  }

  private void assertObstacle(long micros, String why) throws IOException {
    assertThat(history(END).obstacles())
        .singleElement()
        .satisfies(obstacle -> {
          assertThat(obstacle.why()).contains(why);
          assertThat(obstacle.micros()).isEqualTo(micros);
        });
  }

  @Test
  void theLogOfOneReplicaMayEndEarly() throws IOException {
    fixture.archive(A, BACKUP, END);
    fixture.archive(B, BACKUP, END);
    fixture.archive(C, BACKUP, MIDDLE);
    assertThat(history(END).obstacles()).isEmpty();
    assertThat(history(END).notes()).singleElement().asString().contains("10.0.0.3");
  }

  @Test
  void aGapAtAQuorumIsAnObstacleForItsKeyspace() throws IOException {
    fixture.archive(A, BACKUP, END);
    fixture.archive(B, BACKUP, MIDDLE);
    fixture.archive(B, MIDDLE + 1, END);
    assertObstacle(MIDDLE + 1, "a quorum for rows of shop");
    assertThat(history(MIDDLE).obstacles()).isEmpty();
    scope = new RestoreScope("other", null, null, null);
    assertThat(history(END).obstacles()).isEmpty();
  }

  @Test
  void theEndOfAllLogsIsTheLastTimeThatCanBeRestored() throws IOException {
    archiveAll(_ -> {});
    assertThat(history(END).obstacles()).isEmpty();
    assertThat(history(END + 1).obstacles()).hasSize(1);
    assertThat(history(END + 1_000).archivedUntilMicros()).isEqualTo(END);
  }

  @Test
  void logsDoNotMakeUpForTheSnapshotsOfAQuorum() throws IOException {
    for (UUID host : backedUp) {
      fixture.archive(host, BACKUP - 1, END);
    }
    backedUp = List.of(A, B);
    assertThat(history(END).obstacles()).isEmpty();
    backedUp = List.of(A);
    assertObstacle(BACKUP, "the backup is missing 10.0.0.2:7000 and 10.0.0.3:7000");
  }

  @Test
  void theSchemaIsThatOfTheChosenTime() throws IOException {
    archiveAll(change(1, DROP));
    assertThat(history(MIDDLE - 1).metadata().table(ORDERS.id())).isEqualTo(ORDERS);
    assertThat(history(MIDDLE).metadata().table(ORDERS.id())).isNull();
    assertThat(history(END).obstacles()).isEmpty();
    assertThat(history(END).partsWithWrites())
        .extracting(Part::untilMicros)
        .containsExactly(MIDDLE);
  }

  @Test
  void aMissingChangeIsAnObstacle() throws IOException {
    archiveAll(change(2, DROP));
    assertObstacle(MIDDLE, "the archive is missing change " + (METADATA.epoch() + 1));
  }

  @Test
  void aDamagedPartIsAnObstacleFromItsBeginning() throws IOException {
    archiveAll(change(1, DROP));
    String key =
        fixture.keys().stream().filter(each -> each.endsWith(".changes")).findAny().orElseThrow();
    fixture.store.put(key, new byte[100]);
    assertObstacle(BACKUP + 1, "checksum");
  }

  @Test
  void importedRowsAreInNoLog() throws IOException {
    ByteSink table = new ByteSink();
    table.writeUuid(ORDERS.id());
    archiveAll(part -> part.addImport(table.toByteArray()));
    assertObstacle(MIDDLE, "got rows from a restore or an import");
  }

  @Test
  void writesThatAreNotDurableAreInNoLog() throws IOException {
    archiveAll(
        change(
            1,
            new MetadataChange.AlterKeyspace(
                "shop", new Replication.Simple(3), false, SyncMode.DEFAULT)));
    assertObstacle(MIDDLE, "has no durable writes");
  }

  @Test
  void supersededPartsCoverNoTimeButServeAnIncompleteRestore() throws IOException {
    archiveAll(change(1, DROP));
    fixture.stepBack(A, METADATA.epoch(), BACKUP + 1);
    assertThat(history(END).partsWithWrites()).isEmpty();
    fixture.stepBack(B, METADATA.epoch(), BACKUP + 1);
    assertObstacle(BACKUP + 1, "a quorum for rows of shop");
    assertThat(history(END).partsWithWrites()).hasSize(1);
    assertThat(history(END).metadata().table("shop", "orders")).isNull();
  }

  @Test
  void partsThatWereSupersededBeforeTheBackupAreNotReplayed() throws IOException {
    fixture.archive(A, BACKUP, MIDDLE, change(1, DROP));
    fixture.stepBack(A, METADATA.epoch() - 1, BACKUP - 1);
    fixture.stepBack(A, METADATA.epoch(), BACKUP + 1);
    assertThat(history(END).partsWithWrites()).isEmpty();
  }
}
