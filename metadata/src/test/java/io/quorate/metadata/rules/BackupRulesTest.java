package io.quorate.metadata.rules;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.environment.Endpoint;
import io.quorate.metadata.ChangeOutcome;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.MetadataChange.BackupChange;
import io.quorate.metadata.backup.BackupRequest;
import io.quorate.metadata.backup.BackupSchedule;
import io.quorate.metadata.backup.BackupState;
import io.quorate.metadata.backup.KeptBackup;
import io.quorate.metadata.backup.RunningBackup;
import io.quorate.metadata.codec.MetadataCodec;
import io.quorate.metadata.ring.NodeInfo;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/**
 * If this breaks, a backup is deleted while a restore reads it, or a node that starts again has
 * other backups than the rest of its cluster. Each change and each state here is also encoded and
 * decoded.
 */
class BackupRulesTest {
  private static final UUID FOLDER = new UUID(1, 2);
  private static final UUID READER = new UUID(3, 4);
  private static final long MINUTE = 60_000;

  private ClusterMetadata metadata = ClusterMetadata.EMPTY;
  private final List<UUID> hosts = new ArrayList<>();

  BackupRulesTest() {
    for (long number = 1; number <= 3; number++) {
      hosts.add(register(number, "dc"));
    }
  }

  /** Returns the reason of a refusal; empty if there is none. */
  private String apply(MetadataChange change) {
    assertThat(MetadataCodec.decodeChange(MetadataCodec.encode(change))).isEqualTo(change);
    ChangeOutcome outcome = MetadataRules.apply(metadata, change);
    if (outcome instanceof ChangeOutcome.Applied applied) {
      metadata = MetadataCodec.decode(MetadataCodec.encode(applied.metadata()));
      assertThat(metadata.backups()).isEqualTo(applied.metadata().backups());
    }
    assertThat(outcome).isNotInstanceOf(ChangeOutcome.Conflict.class);
    return outcome instanceof ChangeOutcome.Invalid invalid ? invalid.message() : "";
  }

  private long number() {
    return metadata.backups().lastNumber();
  }

  private void begin(BackupRequest request, long millis) {
    apply(new BackupChange.Begin(number(), request, millis, FOLDER, new TreeSet<>()));
    apply(new BackupChange.Claimed(number()));
  }

  private void upload(UUID host) {
    apply(new BackupChange.Uploaded(number(), host, new TreeSet<>(Set.of("key"))));
  }

  /** Makes a scheduled backup, and returns its number. */
  private long backUpAt(int minute) {
    apply(new BackupChange.Schedule(new BackupSchedule(60, 0, 1, 0), 0, null));
    begin(new BackupRequest("b" + minute, "", "", true, false), minute * MINUTE);
    hosts.forEach(this::upload);
    apply(new BackupChange.Sealed(number(), 7, 8));
    return number();
  }

  private List<String> kept() {
    return metadata.backups().kept().stream().map(KeptBackup::name).toList();
  }

  private UUID register(long number, String datacenter) {
    String host = "10.0.0." + number;
    UUID id = new UUID(0, number);
    apply(
        new MetadataChange.RegisterNode(
            new NodeInfo(
                id,
                new Endpoint(host, 7000),
                new Endpoint(host, 9042),
                datacenter,
                "r",
                "5",
                List.of(number))));
    return id;
  }

  /** Returns why a complete backup fails without some nodes; empty if it runs. */
  private String failureWithout(UUID... down) {
    BackupRequest request = new BackupRequest("b" + number(), "", "", false, false);
    apply(new BackupChange.Begin(number(), request, MINUTE, FOLDER, new TreeSet<>(Set.of(down))));
    if (metadata.backups().running() == null) {
      return metadata.backups().failure().why();
    }
    apply(new BackupChange.Cancel(number()));
    return "";
  }

  /** No keyspace has rows here, so no quorum is missing. Any node can coordinate a batch. */
  @Test
  void aCompleteBackupHasALogOfEachBatch() {
    UUID alone = register(4, "small");
    UUID far = register(5, "far");
    register(6, "far");

    assertThat(failureWithout(hosts.get(0), far)).isEmpty();
    assertThat(failureWithout(hosts.get(0), hosts.get(1)))
        .contains("half of a logged batch", "of dc");
    assertThat(failureWithout(alone)).contains("half of a logged batch", "of small");
  }

  @Test
  void retentionWaitsUntilTheLastLeaseHasEnded() {
    long first = backUpAt(1);
    UUID other = new UUID(5, 6);
    apply(new BackupChange.TakeLease(READER, first, MINUTE));
    apply(new BackupChange.TakeLease(other, first, MINUTE));
    backUpAt(2);
    apply(new BackupChange.EndLease(other));
    backUpAt(3);
    assertThat(kept()).containsExactly("b1", "b3");

    apply(new BackupChange.EndLease(READER));
    backUpAt(4);

    assertThat(kept()).containsExactly("b4");
    assertThat(apply(new BackupChange.TakeLease(READER, first, 4 * MINUTE)))
        .contains("was deleted");
  }

  @Test
  void aLeaseExpiresUnlessItIsRenewed() {
    long first = backUpAt(1);
    apply(new BackupChange.TakeLease(READER, first, MINUTE));
    apply(new BackupChange.TakeLease(READER, first, 5 * MINUTE));
    backUpAt(14);
    assertThat(kept()).containsExactly("b1", "b14");

    backUpAt(15);

    assertThat(kept()).containsExactly("b15");
  }

  @Test
  void aLeasedBackupIsDeletedOnlyByForce() {
    long first = backUpAt(1);
    apply(new BackupChange.TakeLease(READER, first, MINUTE));
    backUpAt(2);

    assertThat(apply(new BackupChange.Delete(first, false, 2 * MINUTE))).contains("is reading b1");
    assertThat(apply(new BackupChange.Delete(first, true, 2 * MINUTE))).isEmpty();
    assertThat(kept()).containsExactly("b2");
  }

  @Test
  void everyOtherChangeAndEveryPartOfTheStateIsEncoded() {
    long first = backUpAt(1);
    apply(new BackupChange.Schedule(new BackupSchedule(61, 62, 63, 64, 5, 6), 65, null));
    assertThat(apply(new BackupChange.Schedule(BackupSchedule.NONE, 66, BackupSchedule.NONE)))
        .contains("meanwhile");
    apply(new BackupChange.Drilled(66));
    apply(new BackupChange.Swept(metadata.backups().sweepEpoch()));
    begin(new BackupRequest("failed", "ks", "t", false, true), 2 * MINUTE);
    hosts.forEach(host -> apply(new BackupChange.LeaveOut(number(), host, "it is full")));
    begin(new BackupRequest("running", "", "", false, false), 3 * MINUTE);
    apply(new BackupChange.Restart(number()));
    apply(new BackupChange.MarkDamaged(List.of(first)));
    List<KeptBackup> found = metadata.backups().kept();
    apply(new BackupChange.Delete(first, true, 3 * MINUTE));
    apply(new BackupChange.LeaveOut(number(), hosts.get(0), "it is down"));
    hosts.subList(1, 3).forEach(this::upload);
    apply(new BackupChange.LeaveOut(number(), hosts.get(1), "it is down"));

    BackupState state = metadata.backups();
    assertThat(state).hasNoNullFieldsOrProperties();
    assertThat(state.held()).hasSize(1);
    assertThat(state.running()).extracting(RunningBackup::coordinator).isEqualTo(hosts.get(2));

    apply(new BackupChange.Cancel(number()));
    apply(new BackupChange.TakeOver(number(), new UUID(7, 8), 300, found));
    assertThat(kept()).containsExactly("b1");
  }

  @Test
  void theMostBackupsFitIntoTheMetadata() {
    List<KeptBackup> found = new ArrayList<>();
    for (int i = 1; i <= BackupRules.MAX_KEPT; i++) {
      BackupRequest request =
          new BackupRequest("auto-20261218-" + (100_000 + i), "", "", true, false);
      found.add(new KeptBackup(i, request, i, 3, 0, 1, 1, new TreeSet<>(Set.of("2026-12")), false));
    }
    apply(new BackupChange.TakeOver(0, FOLDER, 0, found));
    apply(
        new BackupChange.Begin(
            number(), new BackupRequest("more", "", "", false, false), 0, FOLDER, new TreeSet<>()));

    assertThat(MetadataCodec.encode(metadata)).hasSizeLessThan(300_000);
    assertThat(metadata.backups().failure()).asString().contains("at most 2500 backups");
  }

  @Test
  void logsDoNotExpireWhileTheirBackupIsRead() {
    long first = backUpAt(1);
    apply(new BackupChange.TakeLease(READER, first, MINUTE));
    backUpAt(2);
    assertThat(metadata.backups().oldestWithLogs()).isEqualTo(first);

    apply(new BackupChange.EndLease(READER));
    long third = backUpAt(3);
    assertThat(metadata.backups().oldestWithLogs()).isEqualTo(third);
  }
}
