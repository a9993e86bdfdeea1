package io.quorate.metadata.codec;

import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.MetadataChange.BackupChange;
import io.quorate.metadata.MetadataChange.RemovalChange;
import io.quorate.metadata.MetadataChange.RestoreChange;
import io.quorate.metadata.MetadataChange.TransactionChange;
import io.quorate.metadata.backup.BackupSchedule;
import io.quorate.metadata.backup.Restore;
import io.quorate.metadata.schema.Annotations;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/** Declares the {@link Layouts} of the changes. A new kind of change gets a new code. */
final class ChangeLayouts {
  private ChangeLayouts() {}

  static void declare(Layouts all) {
    UnionCodec<MetadataChange> changes = all.union(MetadataChange.class, "change");
    all.record(MetadataChange.AlterKeyspace.class)
        .section(1, "before", null)
        .section(2, "givenUp", Collections.emptySortedSet())
        .closed();
    all.record(MetadataChange.CreateTable.class)
        .section(SchemaLayouts.ANNOTATIONS, "annotations", Annotations.NONE)
        .closed();
    all.record(MetadataChange.Annotate.class)
        .section(SchemaLayouts.ANNOTATIONS, "changes", Annotations.NONE)
        .closed();
    all.record(MetadataChange.RaiseVersion.class).with("version", VersionCodec.of(all)).closed();
    all.record(MetadataChange.BeginRound.class).section(3, "waitsForHints", true).closed();
    all.record(MetadataChange.CloseRound.class)
        .section(2, "backdated", Collections.emptySortedMap())
        .section(3, "hasUndelivered", false)
        .closed();
    all.record(MetadataChange.ChangeSetting.class).optional("text").closed();
    declareBackups(all);
    declareRestores(all);
    all.union(TransactionChange.class, "a change of transactions")
        .kind(1, TransactionChange.Admit.class)
        .kind(2, TransactionChange.PauseForDrop.class)
        .kind(3, TransactionChange.Report.class)
        .kind(4, TransactionChange.LeaveOut.class)
        .kind(5, TransactionChange.Expire.class);

    // Only the reader of old commands knows the code 24.
    changes
        .kind(1, MetadataChange.CreateKeyspace.class)
        .kind(2, MetadataChange.AlterKeyspace.class)
        .kind(3, MetadataChange.DropKeyspace.class)
        .kind(4, MetadataChange.CreateTable.class)
        .kind(5, MetadataChange.AlterTable.class)
        .kind(6, MetadataChange.DropTable.class)
        .kind(7, MetadataChange.CreateType.class)
        .kind(8, MetadataChange.AlterType.class)
        .kind(9, MetadataChange.DropType.class)
        .kind(10, MetadataChange.RegisterNode.class)
        .kind(11, MetadataChange.BeginTransition.class)
        .kind(12, MetadataChange.AcknowledgeStep.class)
        .kind(13, MetadataChange.FinishStreaming.class)
        .kind(14, MetadataChange.CancelTransition.class)
        .kind(15, MetadataChange.RaiseVersion.class)
        .kind(16, MetadataChange.TruncateTable.class)
        .kind(17, MetadataChange.BeginRound.class)
        .kind(18, MetadataChange.CloseRound.class)
        .kind(19, MetadataChange.LeaveOutOfRound.class)
        .kind(20, MetadataChange.EndComparison.class)
        .kind(22, MetadataChange.CreateAs.class)
        .kind(23, MetadataChange.ChangeRoles.class)
        .kind(25, MetadataChange.ChangeSetting.class)
        .kind(27, MetadataChange.AddJoiningNode.class)
        .kind(28, MetadataChange.DropJoiningNode.class)
        .kind(29, MetadataChange.LeaveOutOfTransition.class)
        .kind(31, BackupChange.class)
        .kind(32, TransactionChange.class)
        .kind(33, RestoreChange.class)
        .kind(40, MetadataChange.Annotate.class)
        .kind(41, MetadataChange.ExpectImport.class)
        .kind(45, MetadataChange.RewindRounds.class)
        .kind(46, MetadataChange.Requested.class)
        .kind(47, MetadataChange.MarkTables.class)
        .kind(48, RemovalChange.Expire.class)
        .kind(49, RemovalChange.Revive.class)
        .kind(50, RemovalChange.Succeed.class)
        .kind(51, MetadataChange.LoseBatches.class);
  }

  private static void declareBackups(Layouts all) {
    Codec<BackupChange> unconditional =
        all.of(UnconditionalSchedule.class)
            .standingFor(
                change -> UnconditionalSchedule.of((BackupChange.Schedule) change),
                stored -> new BackupChange.Schedule(stored.schedule, stored.wallSeconds, null));
    all.union(BackupChange.class, "a change of backups")
        .kind(1, BackupChange.Begin.class)
        .kind(2, BackupChange.Claimed.class)
        .kind(3, BackupChange.Uploaded.class)
        .kind(4, BackupChange.Restart.class)
        .kind(5, BackupChange.LeaveOut.class)
        .kind(6, BackupChange.Sealed.class)
        .kind(7, BackupChange.Cancel.class)
        .kind(8, BackupChange.Delete.class)
        .kind(9, BackupChange.MarkDamaged.class)
        .kind(
            10,
            it -> it instanceof BackupChange.Schedule next && next.before() == null,
            unconditional)
        .kind(11, BackupChange.TakeOver.class)
        .kind(12, BackupChange.Swept.class)
        .kind(13, BackupChange.Drilled.class)
        .kind(14, BackupChange.TakeLease.class)
        .kind(15, BackupChange.EndLease.class)
        .kind(16, BackupChange.Schedule.class);
  }

  private static void declareRestores(Layouts all) {
    // A missing finding is stored like an empty record of the kind 0.
    Codec<Restore.Finding> present = all.of(Restore.Finding.class);
    Codec<Optional<Restore.Finding>> finding =
        Codec.of(
            (out, value) -> {
              if (value.isPresent()) {
                present.write(out, value.get());
              } else {
                out.writeShort(0);
              }
            },
            in -> {
              boolean isFirstByteZero = in.beginSection(0);
              return isFirstByteZero && in.beginSection(0)
                  ? Optional.empty()
                  : Optional.of(present.read(in));
            });
    all.add(
        RestoreChange.Report.class,
        all.record(StoredReport.class)
            .with("finding", finding)
            .closed()
            .standingFor(
                it ->
                    new StoredReport(
                        it.fencingEpoch(),
                        it.hostId(),
                        Optional.ofNullable(it.finding()),
                        it.notes()),
                it ->
                    new RestoreChange.Report(
                        it.fencingEpoch, it.hostId, it.finding.orElse(null), it.notes)));
    all.union(RestoreChange.class, "a change of a restore")
        .kind(1, RestoreChange.Begin.class)
        .kind(2, RestoreChange.Cancel.class)
        .kind(3, RestoreChange.Apply.class)
        .kind(4, RestoreChange.Report.class)
        .kind(5, RestoreChange.Fail.class)
        .kind(6, RestoreChange.LeaveOut.class)
        .kind(7, RestoreChange.HandOver.class);
  }

  private record StoredReport(
      long fencingEpoch, UUID hostId, Optional<Restore.Finding> finding, List<String> notes) {}

  private record UnconditionalSchedule(BackupSchedule schedule, long wallSeconds) {
    static UnconditionalSchedule of(BackupChange.Schedule change) {
      return new UnconditionalSchedule(change.schedule(), change.wallSeconds());
    }
  }
}
