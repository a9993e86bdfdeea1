package io.quorate.metadata;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.UUID;

/** Encodes {@link RepairRounds} in a snapshot of the metadata; see {@link MetadataCodec}. */
final class RoundsCodec {
  private RoundsCodec() {}

  static void write(DataOutputStream out, RepairRounds rounds) throws IOException {
    RepairRound newest = rounds.newest();
    out.writeLong(newest.number());
    out.writeUTF(newest.step().name());
    out.writeLong(newest.stepEpoch());
    MetadataCodec.writeUuids(out, newest.awaited());
    MetadataCodec.writeUuids(out, newest.absent());
    out.writeLong(newest.startSeconds());
    out.writeLong(newest.marginSeconds());
    out.writeLong(newest.leastMicros());
    MetadataCodec.writeUuids(out, newest.lacking());
    out.writeLong(rounds.fence());
    out.writeLong(rounds.equalSeconds());
    out.writeLong(rounds.horizonSeconds());
    out.writeLong(rounds.latestHorizonSeconds());
    out.writeInt(rounds.compareSince().size());
    for (Map.Entry<UUID, Long> since : rounds.compareSince().entrySet()) {
      MetadataCodec.writeUuid(out, since.getKey());
      out.writeLong(since.getValue());
    }
    out.writeInt(rounds.absences().size());
    for (Map.Entry<UUID, RepairRounds.Absence> absent : rounds.absences().entrySet()) {
      MetadataCodec.writeUuid(out, absent.getKey());
      out.writeLong(absent.getValue().horizonSeconds());
      out.writeLong(absent.getValue().sinceMicros());
      out.writeBoolean(absent.getValue().isBack());
      out.writeLong(absent.getValue().closedRound());
    }
    out.writeLong(rounds.leastBeforeMicros());
    out.writeLong(rounds.comparedSinceMicros());
    out.writeInt(rounds.moved());
    out.writeLong(rounds.compared());
  }

  static RepairRounds read(DataInputStream in) throws IOException {
    RepairRound newest = readRound(in);
    long fence = in.readLong();
    long equalSeconds = in.readLong();
    long horizonSeconds = in.readLong();
    long latestHorizonSeconds = in.readLong();
    SortedMap<UUID, Long> compareSince = new TreeMap<>();
    for (int left = in.readInt(); left > 0; left--) {
      compareSince.put(MetadataCodec.readUuid(in), in.readLong());
    }
    SortedMap<UUID, RepairRounds.Absence> absences = new TreeMap<>();
    for (int left = in.readInt(); left > 0; left--) {
      absences.put(
          MetadataCodec.readUuid(in),
          new RepairRounds.Absence(in.readLong(), in.readLong(), in.readBoolean(), in.readLong()));
    }
    return new RepairRounds(
        newest,
        fence,
        equalSeconds,
        horizonSeconds,
        latestHorizonSeconds,
        compareSince,
        absences,
        in.readLong(),
        in.readLong(),
        in.readInt(),
        in.readLong());
  }

  private static RepairRound readRound(DataInputStream in) throws IOException {
    long number = in.readLong();
    String step = in.readUTF();
    long stepEpoch = in.readLong();
    SortedSet<UUID> awaited = MetadataCodec.readUuids(in);
    SortedSet<UUID> absent = MetadataCodec.readUuids(in);
    try {
      return new RepairRound(
          number,
          RepairRound.Step.valueOf(step),
          stepEpoch,
          awaited,
          absent,
          in.readLong(),
          in.readLong(),
          in.readLong(),
          MetadataCodec.readUuids(in));
    } catch (IllegalArgumentException e) {
      throw new IOException("unknown step " + step + " of a repair round", e);
    }
  }
}
