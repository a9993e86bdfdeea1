package io.quorate.coordinator.replica;

import io.netty.buffer.ByteBuf;
import io.quorate.coordinator.internode.ReplicaRefusal;
import io.quorate.coordinator.internode.Verb;
import io.quorate.coordinator.internode.Wire;
import io.quorate.coordinator.replica.ReplicaService.Target;
import io.quorate.environment.Callback;
import io.quorate.sstable.ReadCommand;
import io.quorate.sstable.row.ReadResult;
import java.util.List;
import java.util.UUID;

/** The request for the rows of one partition. {@link ReadCodec} draws the encoding. */
public record RowsRequest(ReadCommand command, AwaitedUpdates updates)
    implements ReplicaRequest<ReadResult> {
  @Override
  public Verb verb() {
    return Verb.READ;
  }

  @Override
  public UUID table() {
    return command.tableId();
  }

  @Override
  public List<Target> targets() {
    return List.of(Target.of(table(), command.token(), command.limits().slices().size(), false));
  }

  @Override
  public void serve(
      LocalReplica local, long deadlineNanos, Callback<ReadResult, ReplicaRefusal> answer) {
    local.read(command, updates, answer);
  }

  @Override
  public void write(ByteBuf out) {
    Wire.writeId(out, command.tableId());
    out.writeLong(command.token());
    Wire.writeBytes16(out, command.key());
    ReadCodec.writeUpdates(out, updates);
    ReadCodec.writeLimits(out, command.limits());
  }

  static RowsRequest read(ByteBuf in) {
    UUID table = Wire.readId(in);
    long token = in.readLong();
    byte[] key = Wire.readKey(in);
    AwaitedUpdates updates = ReadCodec.readUpdates(in);
    return new RowsRequest(new ReadCommand(table, token, key, ReadCodec.readLimits(in)), updates);
  }

  @Override
  public int answerBytes(ReadResult answer) {
    return answer.fragment().length + 8;
  }

  @Override
  public void writeAnswer(ByteBuf out, ReadResult answer) {
    ReadCodec.writeResult(out, answer);
  }

  @Override
  public ReadResult decode(ByteBuf in) {
    return ReadCodec.readResult(in);
  }
}
