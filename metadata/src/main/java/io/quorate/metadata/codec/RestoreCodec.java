package io.quorate.metadata.codec;

import io.quorate.metadata.MetadataChange.RestoreChange;
import io.quorate.metadata.backup.Restore;
import io.quorate.metadata.backup.RestoreRequest;
import io.quorate.metadata.backup.RestoreScope;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Encodes the {@link Restore} and its changes for {@link MetadataCodec}, whose version they share.
 * Each value is a record with its components in their order.
 *
 * <pre>
 *   change  := kind u8 | components
 *   finding := kind u8 (0 for none) | components | 0 u8
 *   name    := is present u8 | text, if it is
 * </pre>
 */
final class RestoreCodec {
  /** The empty section of a request that the operator has confirmed. */
  private static final int CONFIRMED = 1;

  private RestoreCodec() {}

  /** Returns the code of a change. Never reuse one. */
  private static int code(RestoreChange change) {
    return switch (change) {
      case RestoreChange.Begin c -> 1;
      case RestoreChange.Cancel c -> 2;
      case RestoreChange.Apply c -> 3;
      case RestoreChange.Report c -> 4;
      case RestoreChange.Fail c -> 5;
      case RestoreChange.LeaveOut c -> 6;
      case RestoreChange.HandOver c -> 7;
    };
  }

  static void writeChange(MetadataOutput out, RestoreChange change) throws IOException {
    out.writeByte(code(change));
    if (change instanceof RestoreChange.OfTurn ofTurn) {
      out.writeLong(ofTurn.turn());
      out.writeUuid(ofTurn.hostId());
    }
    switch (change) {
      case RestoreChange.Begin c -> {
        out.writeLong(c.lastNumber());
        writeRequest(out, c.request());
        out.writeUuid(c.asked());
        out.writeUuids(c.down());
      }
      case RestoreChange.Cancel c -> {
        out.writeLong(c.number());
        out.writeUTF(c.why());
      }
      case RestoreChange.Apply c -> {
        MetadataCodec.writeChange(out, c.change());
        out.writeTexts(c.notes());
      }
      case RestoreChange.Report c -> {
        writeFinding(out, c.finding());
        out.writeTexts(c.notes());
      }
      case RestoreChange.Fail c -> out.writeUTF(c.why());
      case RestoreChange.LeaveOut _ -> {}
      case RestoreChange.HandOver c -> out.writeUuid(c.successor());
    }
  }

  static RestoreChange readChange(MetadataInput in) throws IOException {
    int code = in.readByte();
    return switch (code) {
      case 1 ->
          new RestoreChange.Begin(in.readLong(), readRequest(in), in.readUuid(), in.readUuids());
      case 2 -> new RestoreChange.Cancel(in.readLong(), in.readText());
      case 3 ->
          new RestoreChange.Apply(
              in.readLong(), in.readUuid(), MetadataCodec.readChangeOfDriver(in), readNotes(in));
      case 4 ->
          new RestoreChange.Report(in.readLong(), in.readUuid(), readFinding(in), readNotes(in));
      case 5 -> new RestoreChange.Fail(in.readLong(), in.readUuid(), in.readText());
      case 6 -> new RestoreChange.LeaveOut(in.readLong(), in.readUuid());
      case 7 -> new RestoreChange.HandOver(in.readLong(), in.readUuid(), in.readUuid());
      default -> throw MetadataInput.unknown("kind " + code + " of a change of a restore");
    };
  }

  static void write(MetadataOutput out, Restore restore) throws IOException {
    out.writeLong(restore.number());
    writeRequest(out, restore.request());
    out.writeEnum(restore.step());
    out.writeLong(restore.turn());
    out.writeUuid(restore.driver());
    out.writeUuids(restore.nodes());
    out.writeUuids(restore.awaited());
    out.writeUuids(restore.leftOut());
    writeFinding(out, restore.source());
    writeFinding(out, restore.found());
    writeFinding(out, restore.plan());
    writeFinding(out, restore.losses());
    out.writeUuids(restore.emptied());
    out.writeTexts(restore.notes());
    out.writeTexts(restore.failures());
    out.endRecord();
  }

  static Restore read(MetadataInput in) throws IOException {
    return in.endRecord(
        new Restore(
            in.readLong(),
            readRequest(in),
            in.readEnum(Restore.Step.values()),
            in.readLong(),
            in.readUuid(),
            in.readUuids(),
            in.readUuids(),
            in.readUuids(),
            readFinding(in, Restore.Source.class),
            readFinding(in, Restore.Found.class),
            readFinding(in, Restore.Plan.class),
            readFinding(in, Restore.Losses.class),
            in.readUuids(),
            readNotes(in),
            readNotes(in)));
  }

  private static List<String> readNotes(MetadataInput in) throws IOException {
    return in.readList(MetadataInput::readText);
  }

  private static void writeFinding(MetadataOutput out, Restore.@Nullable Finding finding)
      throws IOException {
    switch (finding) {
      case null -> out.writeByte(0);
      case Restore.Source source -> {
        out.writeByte(1);
        out.writeUTF(source.backup());
        out.writeUTF(source.time());
      }
      case Restore.Found found -> {
        out.writeByte(2);
        out.writeUuids(found.readers());
        out.writeUuids(found.exports());
        out.writeUTF(found.created());
        out.writeMap(found.expected(), MetadataOutput::writeUuid, MetadataOutput::writeUTF);
        out.writeBoolean(found.isPartial());
      }
      case Restore.Plan plan -> {
        out.writeByte(3);
        out.writeTexts(plan.tables());
        out.writeBoolean(plan.restoresRoles());
        out.writeBoolean(plan.restoresSettings());
      }
      case Restore.Losses losses -> {
        out.writeByte(4);
        out.writeLong(losses.damagedFiles());
        out.writeLong(losses.missingFiles());
      }
    }
    out.endRecord();
  }

  private static Restore.@Nullable Finding readFinding(MetadataInput in) throws IOException {
    int code = in.readByte();
    Restore.Finding finding =
        switch (code) {
          case 0 -> null;
          case 1 -> new Restore.Source(in.readText(), in.readText());
          case 2 ->
              new Restore.Found(
                  in.readUuids(),
                  in.readUuids(),
                  in.readText(),
                  in.readMap(MetadataInput::readUuid, MetadataInput::readText),
                  in.readBoolean());
          case 3 -> new Restore.Plan(in.readTexts(), in.readBoolean(), in.readBoolean());
          case 4 -> new Restore.Losses(in.readLong(), in.readLong());
          default -> throw MetadataInput.unknown("kind " + code + " of a finding of a restore");
        };
    in.endRecord(code, "Finding");
    return finding;
  }

  private static <T> T readFinding(MetadataInput in, Class<T> kind) throws IOException {
    Restore.Finding finding = readFinding(in);
    if (finding == null || !kind.isInstance(finding)) {
      throw new IOException("a restore lacks its " + kind.getSimpleName());
    }
    return kind.cast(finding);
  }

  private static void writeRequest(MetadataOutput out, RestoreRequest request) throws IOException {
    out.writeUTF(request.backup());
    out.writeUTF(request.time());
    out.writeUTF(request.directory());
    writeName(out, request.scope().keyspace());
    writeName(out, request.scope().table());
    writeName(out, request.scope().newKeyspace());
    writeName(out, request.scope().newTable());
    out.writeEnum(request.presentRows());
    out.writeBoolean(request.isLocal());
    out.writeBoolean(request.isPartial());
    out.writeEnum(request.roles());
    out.writeEnum(request.settings());
    out.writeUTF(request.role());
    if (request.isConfirmed()) {
      out.beginSection(CONFIRMED);
    }
    out.endRecord();
  }

  private static RestoreRequest readRequest(MetadataInput in) throws IOException {
    return in.endRecord(
        new RestoreRequest(
            in.readText(),
            in.readText(),
            in.readText(),
            new RestoreScope(readName(in), readName(in), readName(in), readName(in)),
            in.readEnum(RestoreRequest.PresentRows.values()),
            in.readBoolean(),
            in.readBoolean(),
            in.readEnum(RestoreRequest.Wish.values()),
            in.readEnum(RestoreRequest.Wish.values()),
            in.readText(),
            in.beginSection(CONFIRMED)));
  }

  private static void writeName(MetadataOutput out, @Nullable String name) throws IOException {
    out.writeBoolean(name != null);
    if (name != null) {
      out.writeUTF(name);
    }
  }

  private static @Nullable String readName(MetadataInput in) throws IOException {
    return in.readBoolean() ? in.readText() : null;
  }
}
