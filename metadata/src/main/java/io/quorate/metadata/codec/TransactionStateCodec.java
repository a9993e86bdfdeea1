package io.quorate.metadata.codec;

import io.quorate.metadata.MetadataChange.TransactionChange;
import io.quorate.metadata.transactions.TransactionPause;
import io.quorate.metadata.transactions.TransactionState;
import java.io.IOException;

/**
 * Encodes the {@link TransactionState} and its changes for {@link MetadataCodec}, whose version
 * they share.
 *
 * <pre>
 *   change := kind u8 | components
 *   state  := list of table id | list of pause | fence i64 | 0 u8
 *   pause  := components of {@link TransactionPause} in their order | 0 u8
 * </pre>
 */
final class TransactionStateCodec {
  private TransactionStateCodec() {}

  static void writeChange(MetadataOutput out, TransactionChange change) throws IOException {
    switch (change) {
      case TransactionChange.Admit c -> {
        out.writeByte(1);
        out.writeUuids(c.tables());
      }
      case TransactionChange.PauseForDrop c -> {
        out.writeByte(2);
        out.writeUTF(c.keyspace());
        out.writeUTF(c.table());
        out.writeUuids(c.down());
      }
      case TransactionChange.Report c -> {
        out.writeByte(3);
        out.writeLong(c.pause());
        out.writeLong(c.stepEpoch());
        out.writeUuid(c.hostId());
      }
      case TransactionChange.LeaveOut c -> {
        out.writeByte(4);
        out.writeLong(c.pause());
        out.writeUuids(c.down());
      }
      case TransactionChange.Expire c -> {
        out.writeByte(5);
        out.writeLong(c.pause());
      }
    }
  }

  static TransactionChange readChange(MetadataInput in) throws IOException {
    int code = in.readByte();
    return switch (code) {
      case 1 -> new TransactionChange.Admit(in.readUuids());
      case 2 -> new TransactionChange.PauseForDrop(in.readText(), in.readText(), in.readUuids());
      case 3 -> new TransactionChange.Report(in.readLong(), in.readLong(), in.readUuid());
      case 4 -> new TransactionChange.LeaveOut(in.readLong(), in.readUuids());
      case 5 -> new TransactionChange.Expire(in.readLong());
      default -> throw MetadataInput.unknown("kind " + code + " of a change of transactions");
    };
  }

  static void write(MetadataOutput out, TransactionState state) throws IOException {
    out.writeUuids(state.tables());
    out.writeList(state.pauses(), TransactionStateCodec::writePause);
    out.writeLong(state.fence());
    out.endRecord();
  }

  static TransactionState read(MetadataInput in) throws IOException {
    return in.endRecord(
        new TransactionState(
            in.readUuids(), in.readList(TransactionStateCodec::readPause), in.readLong()));
  }

  private static void writePause(MetadataOutput out, TransactionPause pause) throws IOException {
    out.writeLong(pause.number());
    out.writeLong(pause.backup());
    out.writeUTF(pause.keyspace());
    out.writeUTF(pause.table());
    out.writeEnum(pause.step());
    out.writeLong(pause.stepEpoch());
    out.writeUuids(pause.awaited());
    out.writeUuids(pause.absent());
    out.endRecord();
  }

  private static TransactionPause readPause(MetadataInput in) throws IOException {
    return in.endRecord(
        new TransactionPause(
            in.readLong(),
            in.readLong(),
            in.readText(),
            in.readText(),
            in.readEnum(TransactionPause.Step.values()),
            in.readLong(),
            in.readUuids(),
            in.readUuids()));
  }
}
