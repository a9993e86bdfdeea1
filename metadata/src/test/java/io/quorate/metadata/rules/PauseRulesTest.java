package io.quorate.metadata.rules;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.environment.Endpoint;
import io.quorate.metadata.ChangeOutcome;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.MetadataChange.BackupChange;
import io.quorate.metadata.MetadataChange.TransactionChange;
import io.quorate.metadata.backup.BackupRequest;
import io.quorate.metadata.codec.MetadataCodec;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.schema.ColumnMetadata;
import io.quorate.metadata.schema.KeyspaceMetadata;
import io.quorate.metadata.schema.Replication;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.metadata.schema.TableOptions;
import io.quorate.metadata.transactions.TransactionPause;
import io.quorate.metadata.transactions.TransactionPause.Step;
import io.quorate.protocol.types.CqlType.Scalar;
import io.quorate.sstable.commitlog.SyncMode;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/**
 * If this breaks, a backup or a DROP goes on while a transaction commits, or transactions stay
 * paused. Each change and each state here is also encoded and decoded.
 */
class PauseRulesTest {
  private static final UUID A = new UUID(0, 1);
  private static final UUID B = new UUID(0, 2);
  private static final UUID C = new UUID(0, 3);
  private static final UUID ACCOUNTS = new UUID(1, 1);
  private static final UUID OTHER = new UUID(1, 2);
  private static final MetadataChange DROP = new MetadataChange.DropTable("ks", "accounts", false);

  private ClusterMetadata metadata = ClusterMetadata.EMPTY;

  PauseRulesTest() {
    List.of(A, B, C).forEach(host -> register(host, "dc"));
    apply(
        new MetadataChange.CreateKeyspace(
            new KeyspaceMetadata("ks", new Replication.Simple(3), true), false));
    create(ACCOUNTS, "accounts");
    create(OTHER, "other");
  }

  private void register(UUID host, String datacenter) {
    long number = host.getLeastSignificantBits();
    Endpoint address = new Endpoint("10.0.0." + number, 7000);
    apply(
        new MetadataChange.RegisterNode(
            new NodeInfo(host, address, address, datacenter, "r", "5", List.of(number))));
  }

  private void create(UUID id, String name) {
    ColumnMetadata key =
        new ColumnMetadata("k", Scalar.INT, ColumnMetadata.Kind.PARTITION_KEY, 0, false, 0);
    apply(
        new MetadataChange.CreateTable(
            new TableMetadata(id, "ks", name, List.of(key), List.of(), 1, TableOptions.DEFAULT),
            false));
  }

  private static SortedSet<UUID> ids(UUID... ids) {
    return new TreeSet<>(List.of(ids));
  }

  private ChangeOutcome apply(MetadataChange change) {
    assertThat(MetadataCodec.decodeChange(MetadataCodec.encode(change))).isEqualTo(change);
    ChangeOutcome outcome = MetadataRules.apply(metadata, change);
    if (outcome instanceof ChangeOutcome.Applied applied) {
      assertThat(applied.metadata().epoch()).isEqualTo(metadata.epoch() + 1);
      metadata = MetadataCodec.decode(MetadataCodec.encode(applied.metadata()));
      assertThat(metadata.transactions()).isEqualTo(applied.metadata().transactions());
    }
    return outcome;
  }

  private TransactionPause pause() {
    assertThat(metadata.transactions().pauses()).hasSize(1);
    return metadata.transactions().pauses().getFirst();
  }

  private void report(UUID... hosts) {
    for (UUID host : hosts) {
      apply(new TransactionChange.Report(pause().number(), pause().stepEpoch(), host));
    }
  }

  private long backup() {
    return metadata.backups().lastNumber();
  }

  private void beginBackup(boolean acceptsGaps) {
    BackupRequest request = new BackupRequest("b", "", "", false, acceptsGaps);
    apply(new BackupChange.Begin(backup(), request, 0, A, ids()));
    apply(new BackupChange.Claimed(backup()));
  }

  @Test
  void theCutRaisesTheFenceAndAFirstTransactionDoesNotRepeatIt() {
    beginBackup(false);
    long first = backup();
    report(A, B, C);
    report(A, B, C);
    assertThat(metadata.fence()).isEqualTo(metadata.epoch());

    apply(new TransactionChange.Admit(ids(ACCOUNTS)));

    assertThat(metadata.pausesTransactions(ACCOUNTS)).isTrue();
    assertThat(backup()).isEqualTo(first);
  }

  private static MetadataChange alter(Replication replication) {
    return new MetadataChange.AlterKeyspace("local", replication, true, SyncMode.DEFAULT);
  }

  private static Replication inDatacenters(Map<String, Integer> factors) {
    return new Replication.NetworkTopology(new TreeMap<>(factors));
  }

  @Test
  void onlyAnAlterationThatCanEmptyADatacenterNeedsAPause() {
    metadata = ClusterMetadata.EMPTY;
    register(A, "dc");
    register(B, "far");
    register(C, "far");
    apply(
        new MetadataChange.CreateKeyspace(
            new KeyspaceMetadata("ks", new Replication.Simple(3), true), false));
    apply(
        new MetadataChange.CreateKeyspace(
            new KeyspaceMetadata("local", inDatacenters(Map.of("dc", 1, "far", 2)), true), false));
    create(ACCOUNTS, "accounts");
    apply(new TransactionChange.Admit(ids(ACCOUNTS)));

    assertThat(PauseRules.needsPause(metadata, alter(inDatacenters(Map.of("dc", 1, "far", 1)))))
        .isFalse();
    assertThat(PauseRules.needsPause(metadata, alter(new Replication.Simple(1)))).isTrue();
    MetadataChange withoutFar = alter(inDatacenters(Map.of("dc", 1)));
    assertThat(apply(withoutFar)).isInstanceOf(ChangeOutcome.Conflict.class);

    apply(new TransactionChange.PauseForDrop("", "", ids()));
    report(A, B, C);
    assertThat(apply(withoutFar)).isInstanceOf(ChangeOutcome.Applied.class);
    assertThat(metadata.transactions().pauses()).isEmpty();
  }

  @Test
  void aDropWaitsUntilAllNodesHaveDrained() {
    apply(new TransactionChange.Admit(ids(ACCOUNTS, OTHER)));
    assertThat(apply(DROP)).isInstanceOf(ChangeOutcome.Conflict.class);
    assertThat(apply(new MetadataChange.DropKeyspace("ks", true)))
        .isInstanceOf(ChangeOutcome.Conflict.class);

    apply(new TransactionChange.PauseForDrop("ks", "accounts", ids()));
    assertThat(metadata.fence()).isEqualTo(metadata.epoch());
    assertThat(metadata.pausesTransactions(ACCOUNTS)).isTrue();
    assertThat(metadata.pausesTransactions(OTHER)).isFalse();
    report(A, B);
    assertThat(apply(DROP)).isInstanceOf(ChangeOutcome.Conflict.class);
    report(C);

    assertThat(apply(DROP)).isInstanceOf(ChangeOutcome.Applied.class);
    assertThat(metadata.transactions().pauses()).isEmpty();
    assertThat(metadata.transactions().tables()).containsExactly(OTHER);
  }

  @Test
  void allNodesReportAgainWhenOneIsLeftOut() {
    apply(new TransactionChange.Admit(ids(ACCOUNTS)));
    apply(new TransactionChange.PauseForDrop("ks", "", ids()));
    TransactionPause first = pause();
    report(A);

    apply(new TransactionChange.LeaveOut(first.number(), ids(C)));

    assertThat(metadata.fence()).isEqualTo(metadata.epoch());
    assertThat(metadata.isAbsentFromPause(C, ACCOUNTS)).isTrue();
    assertThat(metadata.isAbsentFromPause(C, OTHER)).isFalse();
    assertThat(apply(new TransactionChange.Report(first.number(), first.stepEpoch(), B)))
        .isInstanceOf(ChangeOutcome.Conflict.class);
    assertThat(pause().awaited()).containsExactly(A, B);
  }

  @Test
  void aDropNeedsAMajority() {
    apply(new TransactionChange.Admit(ids(ACCOUNTS)));
    assertThat(apply(new TransactionChange.PauseForDrop("ks", "accounts", ids(B, C))))
        .isInstanceOf(ChangeOutcome.Invalid.class);

    apply(new TransactionChange.PauseForDrop("ks", "accounts", ids(C)));
    apply(new TransactionChange.LeaveOut(pause().number(), ids(B)));

    assertThat(metadata.transactions().pauses()).isEmpty();
  }

  @Test
  void aBackupPausesTransactionsOnlyUntilTheLastCut() {
    apply(new TransactionChange.Admit(ids(ACCOUNTS)));
    beginBackup(false);
    report(A, B);
    assertThat(metadata.pausesTransactions(ACCOUNTS)).isFalse();
    report(C);
    assertThat(metadata.pausesTransactions(OTHER)).isTrue();
    report(A, B, C);
    assertThat(pause().step()).isEqualTo(Step.DRAINED);
    report(A, B);
    assertThat(metadata.pausesTransactions(ACCOUNTS)).isTrue();
    apply(new BackupChange.LeaveOut(backup(), C, "its disk is full"));
    assertThat(metadata.pausesTransactions(ACCOUNTS)).isFalse();

    long number = backup();
    apply(new TransactionChange.Admit(ids(OTHER)));
    assertThat(backup()).isEqualTo(number);
    apply(new BackupChange.Cancel(number));
    assertThat(metadata.transactions().pauses()).isEmpty();
  }

  @Test
  void aBackupBeginsAgainAfterAnExpiry() {
    apply(new TransactionChange.Admit(ids(ACCOUNTS)));
    beginBackup(false);
    long first = backup();
    report(A, B, C);

    apply(new TransactionChange.Expire(pause().number()));

    assertThat(metadata.pausesTransactions(ACCOUNTS)).isFalse();
    assertThat(pause().backup()).isEqualTo(first + 1).isEqualTo(backup());
  }

  @Test
  void aBackupBeginsAgainIfItLosesANodeThatHasDrainedForAnAbsentOne() {
    apply(new TransactionChange.Admit(ids(ACCOUNTS)));
    beginBackup(false);
    long first = backup();
    report(A, B, C);
    apply(new TransactionChange.LeaveOut(pause().number(), ids(A)));
    report(B, C);
    report(A, B, C);
    assertThat(pause().step()).isEqualTo(Step.ENDED);

    apply(new BackupChange.LeaveOut(first, B, "its upload has failed"));

    assertThat(pause().backup()).isEqualTo(first + 1).isEqualTo(backup());
    assertThat(pause().awaited()).containsExactly(A, C);
  }

  @Test
  void aBackupThatLacksOneNodeDoesNotDrainWithoutAnother() {
    apply(new TransactionChange.Admit(ids(ACCOUNTS)));
    beginBackup(false);
    long first = backup();
    apply(new BackupChange.LeaveOut(first, B, "its disk is full"));
    report(A, C);

    apply(new TransactionChange.LeaveOut(pause().number(), ids(A)));

    assertThat(pause().backup()).isEqualTo(first + 1).isEqualTo(backup());
  }

  @Test
  void aBackupGoesOnIfTheSameNodeIsAbsentAndLeftOut() {
    apply(new TransactionChange.Admit(ids(ACCOUNTS)));
    beginBackup(false);
    long first = backup();
    report(A, B, C);
    apply(new TransactionChange.LeaveOut(pause().number(), ids(C)));
    apply(new BackupChange.LeaveOut(first, C, "it is down"));
    report(A, B);

    assertThat(backup()).isEqualTo(first);
    assertThat(pause().step()).isEqualTo(Step.DRAINED);
  }

  @Test
  void aBackupThatAcceptsGapsGoesOnWithoutAMajority() {
    apply(new TransactionChange.Admit(ids(ACCOUNTS)));
    beginBackup(true);
    apply(new BackupChange.LeaveOut(backup(), B, "it is down"));
    apply(new BackupChange.LeaveOut(backup(), C, "it is down"));
    report(A);
    apply(new TransactionChange.LeaveOut(pause().number(), ids(B, C)));

    assertThat(pause().step()).isEqualTo(Step.WAIVED);
  }
}
