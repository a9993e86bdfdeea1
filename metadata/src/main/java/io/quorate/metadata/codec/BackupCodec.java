package io.quorate.metadata.codec;

import io.quorate.metadata.MetadataChange.BackupChange;
import io.quorate.metadata.backup.BackupRequest;
import io.quorate.metadata.backup.BackupSchedule;
import io.quorate.metadata.backup.BackupState;
import io.quorate.metadata.backup.KeptBackup;
import io.quorate.metadata.backup.RunningBackup;
import java.io.IOException;

/**
 * Encodes the {@link BackupState} and its changes for {@link MetadataCodec}, whose version they
 * share. Each value is a record with its components in their order, except for the sections.
 *
 * <pre>
 *   change := kind u8 | components
 *   state  := components | [1] folder id | [2] running | [3] failure | [4] oldest with logs
 *           | 0 u8
 *   schedule := components | [1] weeks i32, months i32 | 0 u8
 * </pre>
 */
final class BackupCodec {
  private static final int FOLDER = 1;
  private static final int RUNNING = 2;
  private static final int FAILURE = 3;
  private static final int OLDEST_WITH_LOGS = 4;

  private static final int WEEKS_AND_MONTHS = 1;

  private BackupCodec() {}

  /** Returns the code of a change. Never reuse one. */
  private static int code(BackupChange change) {
    return switch (change) {
      case BackupChange.Begin c -> 1;
      case BackupChange.Claimed c -> 2;
      case BackupChange.Uploaded c -> 3;
      case BackupChange.Restart c -> 4;
      case BackupChange.LeaveOut c -> 5;
      case BackupChange.Sealed c -> 6;
      case BackupChange.Cancel c -> 7;
      case BackupChange.Delete c -> 8;
      case BackupChange.MarkDamaged c -> 9;
      case BackupChange.Schedule c -> c.before() == null ? 10 : 16;
      case BackupChange.TakeOver c -> 11;
      case BackupChange.Swept c -> 12;
      case BackupChange.Drilled c -> 13;
      case BackupChange.TakeLease c -> 14;
      case BackupChange.EndLease c -> 15;
    };
  }

  static void writeChange(MetadataOutput out, BackupChange change) throws IOException {
    out.writeByte(code(change));
    if (change instanceof BackupChange.OfRunning step) {
      out.writeLong(step.number());
    }
    switch (change) {
      case BackupChange.Begin c -> {
        out.writeLong(c.lastNumber());
        writeRequest(out, c.request());
        out.writeLong(c.wallMillis());
        out.writeUuid(c.folderId());
        out.writeUuids(c.down());
      }
      case BackupChange.Claimed _, BackupChange.Restart _, BackupChange.Cancel _ -> {}
      case BackupChange.Uploaded c -> {
        out.writeUuid(c.hostId());
        out.writeTexts(c.keyIds());
      }
      case BackupChange.LeaveOut c -> {
        out.writeUuid(c.hostId());
        out.writeUTF(c.why());
      }
      case BackupChange.Sealed c -> {
        out.writeLong(c.files());
        out.writeLong(c.bytes());
      }
      case BackupChange.Delete c -> {
        out.writeLong(c.number());
        out.writeBoolean(c.isForced());
        out.writeLong(c.wallMillis());
      }
      case BackupChange.TakeLease c -> {
        out.writeUuid(c.reader());
        out.writeLong(c.number());
        out.writeLong(c.wallMillis());
      }
      case BackupChange.EndLease c -> out.writeUuid(c.reader());
      case BackupChange.MarkDamaged c -> out.writeList(c.numbers(), MetadataOutput::writeLong);
      case BackupChange.Schedule c -> {
        writeSchedule(out, c.schedule());
        out.writeLong(c.wallSeconds());
        if (c.before() != null) {
          writeSchedule(out, c.before());
        }
      }
      case BackupChange.TakeOver c -> {
        out.writeLong(c.lastNumber());
        out.writeUuid(c.folderId());
        out.writeLong(c.wallSeconds());
        out.writeList(c.found(), BackupCodec::writeKept);
      }
      case BackupChange.Swept c -> out.writeLong(c.sweepEpoch());
      case BackupChange.Drilled c -> out.writeLong(c.wallMillis());
    }
  }

  static BackupChange readChange(MetadataInput in) throws IOException {
    int code = in.readByte();
    return switch (code) {
      case 1 ->
          new BackupChange.Begin(
              in.readLong(), readRequest(in), in.readLong(), in.readUuid(), in.readUuids());
      case 2 -> new BackupChange.Claimed(in.readLong());
      case 3 -> new BackupChange.Uploaded(in.readLong(), in.readUuid(), in.readTexts());
      case 4 -> new BackupChange.Restart(in.readLong());
      case 5 -> new BackupChange.LeaveOut(in.readLong(), in.readUuid(), in.readText());
      case 6 -> new BackupChange.Sealed(in.readLong(), in.readLong(), in.readLong());
      case 7 -> new BackupChange.Cancel(in.readLong());
      case 8 -> new BackupChange.Delete(in.readLong(), in.readBoolean(), in.readLong());
      case 9 -> new BackupChange.MarkDamaged(in.readList(MetadataInput::readLong));
      case 10 -> new BackupChange.Schedule(readSchedule(in), in.readLong(), null);
      case 11 ->
          new BackupChange.TakeOver(
              in.readLong(), in.readUuid(), in.readLong(), in.readList(BackupCodec::readKept));
      case 12 -> new BackupChange.Swept(in.readLong());
      case 13 -> new BackupChange.Drilled(in.readLong());
      case 14 -> new BackupChange.TakeLease(in.readUuid(), in.readLong(), in.readLong());
      case 15 -> new BackupChange.EndLease(in.readUuid());
      case 16 -> new BackupChange.Schedule(readSchedule(in), in.readLong(), readSchedule(in));
      default -> throw MetadataInput.unknown("kind " + code + " of a change of backups");
    };
  }

  static void write(MetadataOutput out, BackupState state) throws IOException {
    writeSchedule(out, state.schedule());
    out.writeLong(state.dueSeconds());
    out.writeLong(state.scheduledSeconds());
    out.writeLong(state.lastNumber());
    out.writeLong(state.settledNumber());
    out.writeLong(state.distrustedNumber());
    out.writeList(state.kept(), BackupCodec::writeKept);
    out.writeList(state.held(), BackupCodec::writeKept);
    out.writeList(state.leases(), BackupCodec::writeLease);
    out.writeLong(state.sweepEpoch());
    out.writeLong(state.drilledMillis());
    if (state.folderId() != null) {
      out.beginSection(FOLDER);
      out.writeUuid(state.folderId());
    }
    if (state.running() != null) {
      out.beginSection(RUNNING);
      writeRunning(out, state.running());
    }
    if (state.failure() != null) {
      out.beginSection(FAILURE);
      writeFailure(out, state.failure());
    }
    if (state.oldestWithLogs() != 0) {
      out.beginSection(OLDEST_WITH_LOGS);
      out.writeLong(state.oldestWithLogs());
    }
    out.endRecord();
  }

  static BackupState read(MetadataInput in) throws IOException {
    return in.endRecord(
        new BackupState(
            readSchedule(in),
            in.readLong(),
            in.readLong(),
            in.readLong(),
            in.readLong(),
            in.readLong(),
            in.readList(BackupCodec::readKept),
            in.readList(BackupCodec::readKept),
            in.readList(BackupCodec::readLease),
            in.readLong(),
            in.readLong(),
            in.beginSection(FOLDER) ? in.readUuid() : null,
            in.beginSection(RUNNING) ? readRunning(in) : null,
            in.beginSection(FAILURE) ? readFailure(in) : null,
            in.beginSection(OLDEST_WITH_LOGS) ? in.readLong() : 0));
  }

  private static void writeLease(MetadataOutput out, BackupState.Lease lease) throws IOException {
    out.writeUuid(lease.reader());
    out.writeLong(lease.number());
    out.writeLong(lease.untilMillis());
    out.endRecord();
  }

  private static BackupState.Lease readLease(MetadataInput in) throws IOException {
    return in.endRecord(new BackupState.Lease(in.readUuid(), in.readLong(), in.readLong()));
  }

  private static void writeFailure(MetadataOutput out, BackupState.Failure failure)
      throws IOException {
    out.writeUTF(failure.name());
    out.writeLong(failure.createdMillis());
    out.writeUTF(failure.why());
    out.writeInt(failure.inARow());
    out.endRecord();
  }

  private static BackupState.Failure readFailure(MetadataInput in) throws IOException {
    return in.endRecord(
        new BackupState.Failure(in.readText(), in.readLong(), in.readText(), in.readInt()));
  }

  private static void writeSchedule(MetadataOutput out, BackupSchedule schedule)
      throws IOException {
    out.writeLong(schedule.everySeconds());
    out.writeLong(schedule.offsetSeconds());
    out.writeInt(schedule.keep());
    out.writeInt(schedule.keepDays());
    if (schedule.keepsWeeksOrMonths()) {
      out.beginSection(WEEKS_AND_MONTHS);
      out.writeInt(schedule.keepWeeks());
      out.writeInt(schedule.keepMonths());
    }
    out.endRecord();
  }

  private static BackupSchedule readSchedule(MetadataInput in) throws IOException {
    long everySeconds = in.readLong();
    long offsetSeconds = in.readLong();
    int keep = in.readInt();
    int days = in.readInt();
    return in.endRecord(
        in.beginSection(WEEKS_AND_MONTHS)
            ? new BackupSchedule(
                everySeconds, offsetSeconds, keep, days, in.readInt(), in.readInt())
            : new BackupSchedule(everySeconds, offsetSeconds, keep, days));
  }

  private static void writeRequest(MetadataOutput out, BackupRequest request) throws IOException {
    out.writeUTF(request.name());
    out.writeUTF(request.keyspace());
    out.writeUTF(request.table());
    out.writeBoolean(request.isScheduled());
    out.writeBoolean(request.acceptsGaps());
    out.endRecord();
  }

  private static BackupRequest readRequest(MetadataInput in) throws IOException {
    return in.endRecord(
        new BackupRequest(
            in.readText(), in.readText(), in.readText(), in.readBoolean(), in.readBoolean()));
  }

  private static void writeKept(MetadataOutput out, KeptBackup backup) throws IOException {
    out.writeLong(backup.number());
    writeRequest(out, backup.request());
    out.writeLong(backup.createdMillis());
    out.writeInt(backup.nodes());
    out.writeInt(backup.leftOut());
    out.writeLong(backup.files());
    out.writeLong(backup.bytes());
    out.writeTexts(backup.keyIds());
    out.writeBoolean(backup.isDamaged());
    out.endRecord();
  }

  private static KeptBackup readKept(MetadataInput in) throws IOException {
    return in.endRecord(
        new KeptBackup(
            in.readLong(),
            readRequest(in),
            in.readLong(),
            in.readInt(),
            in.readInt(),
            in.readLong(),
            in.readLong(),
            in.readTexts(),
            in.readBoolean()));
  }

  private static void writeRunning(MetadataOutput out, RunningBackup backup) throws IOException {
    out.writeLong(backup.number());
    writeRequest(out, backup.request());
    out.writeLong(backup.createdMillis());
    out.writeInt(backup.attempts());
    out.writeEnum(backup.step());
    out.writeLong(backup.epoch());
    out.writeUuids(backup.awaited());
    out.writeUuids(backup.exported());
    out.writeMap(backup.leftOut(), MetadataOutput::writeUuid, MetadataOutput::writeUTF);
    out.writeUuids(backup.excused());
    out.writeTexts(backup.keyIds());
    out.endRecord();
  }

  private static RunningBackup readRunning(MetadataInput in) throws IOException {
    return in.endRecord(
        new RunningBackup(
            in.readLong(),
            readRequest(in),
            in.readLong(),
            in.readInt(),
            in.readEnum(RunningBackup.Step.values()),
            in.readLong(),
            in.readUuids(),
            in.readUuids(),
            in.readMap(MetadataInput::readUuid, MetadataInput::readText),
            in.readUuids(),
            in.readTexts()));
  }
}
