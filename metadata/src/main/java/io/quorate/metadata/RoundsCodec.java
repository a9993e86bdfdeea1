package io.quorate.metadata;

import java.io.IOException;

/**
 * Encodes {@link RepairRounds} for {@link MetadataCodec}: one record with the components in their
 * order.
 */
final class RoundsCodec {
  private RoundsCodec() {}

  static void write(MetadataOutput out, RepairRounds rounds) throws IOException {
    RepairRound newest = rounds.newest();
    out.writeLong(newest.number());
    out.writeEnum(newest.step());
    out.writeLong(newest.stepEpoch());
    out.writeUuids(newest.awaited());
    out.writeUuids(newest.absent());
    out.writeLong(newest.startSeconds());
    out.writeLong(newest.marginSeconds());
    out.writeLong(newest.leastMicros());
    out.writeUuids(newest.lacking());
    out.writeLong(rounds.fence());
    out.writeLong(rounds.equalSeconds());
    out.writeLong(rounds.horizonSeconds());
    out.writeLong(rounds.latestHorizonSeconds());
    out.writeMap(rounds.compareSince(), MetadataOutput::writeUuid, MetadataOutput::writeLong);
    out.writeMap(rounds.absences(), MetadataOutput::writeUuid, RoundsCodec::writeAbsence);
    out.writeLong(rounds.leastBeforeMicros());
    out.writeLong(rounds.comparedSinceMicros());
    out.writeInt(rounds.moved());
    out.writeLong(rounds.compared());
    out.endRecord();
  }

  private static void writeAbsence(MetadataOutput out, RepairRounds.Absence absence)
      throws IOException {
    out.writeLong(absence.horizonSeconds());
    out.writeLong(absence.sinceMicros());
    out.writeBoolean(absence.isBack());
    out.writeLong(absence.closedRound());
  }

  static RepairRounds read(MetadataInput in) throws IOException {
    return in.endRecord(
        new RepairRounds(
            readRound(in),
            in.readLong(),
            in.readLong(),
            in.readLong(),
            in.readLong(),
            in.readMap(MetadataInput::readUuid, MetadataInput::readLong),
            in.readMap(MetadataInput::readUuid, RoundsCodec::readAbsence),
            in.readLong(),
            in.readLong(),
            in.readInt(),
            in.readLong()));
  }

  private static RepairRound readRound(MetadataInput in) throws IOException {
    return new RepairRound(
        in.readLong(),
        in.readEnum(RepairRound.Step.values()),
        in.readLong(),
        in.readUuids(),
        in.readUuids(),
        in.readLong(),
        in.readLong(),
        in.readLong(),
        in.readUuids());
  }

  private static RepairRounds.Absence readAbsence(MetadataInput in) throws IOException {
    return new RepairRounds.Absence(in.readLong(), in.readLong(), in.readBoolean(), in.readLong());
  }
}
