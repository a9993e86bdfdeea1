package io.quorate.metadata.codec;

import io.quorate.metadata.MetadataChange.BeginRound;
import io.quorate.metadata.MetadataChange.CloseRound;
import io.quorate.metadata.repair.BackdatedTables;
import io.quorate.metadata.repair.BackdatedTables.Backdating;
import io.quorate.metadata.repair.HeldRanges;
import io.quorate.metadata.repair.HintWait;
import io.quorate.metadata.repair.RepairRound;
import io.quorate.metadata.repair.RepairRounds;
import io.quorate.sstable.row.TokenRange;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Encodes {@link RepairRounds} for {@link MetadataCodec}: one record with the components in their
 * order. Keyspaces with the same held ranges share one list of them.
 */
final class RoundsCodec {
  private static final int IMPORTS = 1;
  private static final int BACKDATED = 2;
  private static final int HINT_WAIT = 3;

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
    out.writeMap(rounds.compareSince(), MetadataOutput::writeUuid, MetadataOutput::writeLong);
    out.writeMap(rounds.absences(), MetadataOutput::writeUuid, RoundsCodec::writeAbsence);
    writeHeld(out, rounds.held());
    out.writeUuids(rounds.newcomers());
    out.writeLong(rounds.leastBeforeMicros());
    out.writeLong(rounds.comparedSinceMicros());
    out.writeInt(rounds.unreported());
    out.writeLong(rounds.compared());
    if (!rounds.imports().isEmpty()) {
      out.beginSection(IMPORTS);
      out.writeMap(rounds.imports(), MetadataOutput::writeUuid, MetadataOutput::writeLong);
    }
    if (!rounds.backdated().byTable().isEmpty()) {
      out.beginSection(BACKDATED);
      out.writeMap(
          rounds.backdated().byTable(),
          MetadataOutput::writeUuid,
          (to, all) -> to.writeList(all, RoundsCodec::writeBackdating));
    }
    HintWait wait = rounds.hintWait();
    if (!wait.equals(HintWait.NONE)) {
      out.beginSection(HINT_WAIT);
      out.writeBoolean(wait.isOn());
      out.writeInt(wait.roundsLeft());
      out.writeLong(wait.horizonSeconds());
      out.writeLong(wait.fence());
      out.writeLong(wait.sinceSeconds());
    }
    out.endRecord();
  }

  static void writeBeginning(MetadataOutput out, BeginRound begin) throws IOException {
    out.writeLong(begin.previousRound());
    out.writeLong(begin.wallSeconds());
    out.writeLong(begin.marginSeconds());
    out.writeUuids(begin.absent());
    if (!begin.waitsForHints()) {
      out.beginSection(HINT_WAIT);
    }
  }

  static BeginRound readBeginning(MetadataInput in) throws IOException {
    return new BeginRound(
        in.readLong(), in.readLong(), in.readLong(), in.readUuids(), !in.beginSection(HINT_WAIT));
  }

  private static void writeBackdating(MetadataOutput out, Backdating each) throws IOException {
    out.writeLong(each.leastMicros());
    out.writeLong(each.commonMicros());
  }

  private static List<Backdating> readBackdatings(MetadataInput in) throws IOException {
    return in.readList(from -> new Backdating(from.readLong(), from.readLong()));
  }

  static void writeReport(MetadataOutput out, CloseRound report) throws IOException {
    out.writeLong(report.round());
    out.writeUuid(report.hostId());
    out.writeLong(report.wallSeconds());
    out.writeLong(report.leastMicros());
    out.writeUuids(report.lacking());
    out.writeBoolean(report.mayAllLack());
    if (!report.backdated().isEmpty()) {
      out.beginSection(BACKDATED);
      out.writeMap(report.backdated(), MetadataOutput::writeUuid, MetadataOutput::writeLong);
    }
    if (report.hasUndelivered()) {
      out.beginSection(HINT_WAIT);
    }
  }

  static CloseRound readReport(MetadataInput in) throws IOException {
    return new CloseRound(
        in.readLong(),
        in.readUuid(),
        in.readLong(),
        in.readLong(),
        in.readUuids(),
        in.readBoolean(),
        in.beginSection(BACKDATED)
            ? in.readMap(MetadataInput::readUuid, MetadataInput::readLong)
            : new TreeMap<>(),
        in.beginSection(HINT_WAIT));
  }

  private static void writeAbsence(MetadataOutput out, RepairRounds.Absence absence)
      throws IOException {
    out.writeLong(absence.horizonSeconds());
    out.writeLong(absence.sinceMicros());
    out.writeBoolean(absence.isBack());
    out.writeLong(absence.closedRound());
  }

  private static void writeHeld(MetadataOutput out, Map<String, HeldRanges> held)
      throws IOException {
    Map<HeldRanges, List<String>> keyspaces = new LinkedHashMap<>();
    held.forEach(
        (name, ranges) -> keyspaces.computeIfAbsent(ranges, any -> new ArrayList<>()).add(name));
    out.writeInt(keyspaces.size());
    for (Map.Entry<HeldRanges, List<String>> group : keyspaces.entrySet()) {
      out.writeList(group.getKey().ranges(), RoundsCodec::writeRange);
      out.writeTexts(group.getValue());
    }
  }

  private static void writeRange(MetadataOutput out, HeldRanges.Range range) throws IOException {
    out.writeLong(range.tokens().first());
    out.writeLong(range.tokens().last());
    out.writeEnum(range.hold().stage());
    out.writeLong(range.hold().horizonSeconds());
    out.writeLong(range.hold().sinceMicros());
  }

  static RepairRounds read(MetadataInput in) throws IOException {
    return in.endRecord(
        new RepairRounds(
            readRound(in),
            in.readLong(),
            in.readLong(),
            in.readLong(),
            in.readMap(MetadataInput::readUuid, MetadataInput::readLong),
            in.readMap(MetadataInput::readUuid, RoundsCodec::readAbsence),
            readHeld(in),
            in.readUuids(),
            in.readLong(),
            in.readLong(),
            in.readInt(),
            in.readLong(),
            in.beginSection(IMPORTS)
                ? in.readMap(MetadataInput::readUuid, MetadataInput::readLong)
                : new TreeMap<>(),
            in.beginSection(BACKDATED)
                ? new BackdatedTables(
                    in.readMap(MetadataInput::readUuid, RoundsCodec::readBackdatings))
                : BackdatedTables.NONE,
            in.beginSection(HINT_WAIT) ? readHintWait(in) : HintWait.NONE));
  }

  private static HintWait readHintWait(MetadataInput in) throws IOException {
    return new HintWait(
        in.readBoolean(), in.readInt(), in.readLong(), in.readLong(), in.readLong());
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

  private static SortedMap<String, HeldRanges> readHeld(MetadataInput in) throws IOException {
    SortedMap<String, HeldRanges> held = new TreeMap<>();
    for (int left = in.readInt(); left > 0; left--) {
      HeldRanges ranges = new HeldRanges(in.readList(RoundsCodec::readRange));
      in.readTexts().forEach(keyspace -> held.put(keyspace, ranges));
    }
    return held;
  }

  private static HeldRanges.Range readRange(MetadataInput in) throws IOException {
    return new HeldRanges.Range(
        new TokenRange(in.readLong(), in.readLong()),
        new HeldRanges.Hold(in.readEnum(HeldRanges.Stage.values()), in.readLong(), in.readLong()));
  }
}
