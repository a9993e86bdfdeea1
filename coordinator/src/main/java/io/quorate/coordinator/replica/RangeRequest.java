package io.quorate.coordinator.replica;

import io.netty.buffer.ByteBuf;
import io.quorate.coordinator.internode.ReplicaRefusal;
import io.quorate.coordinator.internode.Verb;
import io.quorate.coordinator.internode.Wire;
import io.quorate.coordinator.replica.ReplicaService.Target;
import io.quorate.coordinator.request.Coordinator.RangeRows;
import io.quorate.coordinator.request.RangeRead;
import io.quorate.environment.Callback;
import io.quorate.sstable.RangeCommand;
import io.quorate.sstable.row.RangePosition;
import io.quorate.sstable.row.ReadLimits;
import java.util.List;
import java.util.UUID;

/** The request for the whole rows of a range of tokens. {@link ReadCodec} draws the encoding. */
public record RangeRequest(RangeCommand command, AwaitedUpdates updates)
    implements ReplicaRequest<RangeRows> {
  public static RangeRequest of(RangeRead read, AwaitedUpdates updates) {
    return new RangeRequest(
        LocalReplica.rangeCommand(
            read.table().id(),
            read.from(),
            read.lastToken(),
            read.limits(),
            read.rowLimit(),
            read.sinceMicros()),
        updates);
  }

  @Override
  public Verb verb() {
    return Verb.READ_RANGE;
  }

  @Override
  public UUID table() {
    return command.tableId();
  }

  @Override
  public List<Target> targets() {
    return List.of(Target.of(table(), command));
  }

  @Override
  public void serve(
      LocalReplica local, long deadlineNanos, Callback<RangeRows, ReplicaRefusal> answer) {
    local.readRange(command, updates, answer);
  }

  @Override
  public void write(ByteBuf out) {
    Wire.writeId(out, command.tableId());
    ReadCodec.writePosition(out, command.from());
    out.writeLong(command.endToken()).writeInt(command.limits().liveRows());
    ReadCodec.writeUpdates(out, updates);
    ReadCodec.writeLimits(out, command.limits().withLiveRows(command.rowsPerPartition()));
    out.writeLong(command.purge().sinceMicros()).writeBoolean(command.evenDamaged());
  }

  public static RangeRequest read(ByteBuf in) {
    UUID table = Wire.readId(in);
    RangePosition from = ReadCodec.readPosition(in);
    long lastToken = in.readLong();
    int rowLimit = in.readInt();
    AwaitedUpdates updates = ReadCodec.readUpdates(in);
    ReadLimits limits = ReadCodec.readLimits(in);
    if (limits.reversed()) {
      throw new IllegalArgumentException("a range is not read backwards");
    }
    RangeCommand command =
        LocalReplica.rangeCommand(table, from, lastToken, limits, rowLimit, in.readLong());
    return new RangeRequest(in.readBoolean() ? command.acceptingDamage() : command, updates);
  }

  @Override
  public int answerBytes(RangeRows answer) {
    return 1024 + (int) answer.sizeBytes();
  }

  @Override
  public void writeAnswer(ByteBuf out, RangeRows answer) {
    ReadCodec.writeRows(out, answer);
  }

  @Override
  public RangeRows decode(ByteBuf in) {
    return ReadCodec.readRows(in);
  }
}
