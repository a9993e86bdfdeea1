package io.quorate.coordinator.replica;

import io.netty.buffer.ByteBuf;
import io.quorate.coordinator.internode.ReplicaRefusal;
import io.quorate.coordinator.internode.Verb;
import io.quorate.coordinator.replica.ReplicaService.Target;
import io.quorate.environment.Callback;
import io.quorate.sstable.row.Digest;
import java.util.List;
import java.util.UUID;

/** The request for a hash of the answer to a {@link RowsRequest}. */
public record DigestRequest(RowsRequest rows) implements ReplicaRequest<Digest> {
  @Override
  public Verb verb() {
    return Verb.READ_DIGEST;
  }

  @Override
  public UUID table() {
    return rows.table();
  }

  @Override
  public List<Target> targets() {
    return rows.targets();
  }

  @Override
  public void serve(
      LocalReplica local, long deadlineNanos, Callback<Digest, ReplicaRefusal> answer) {
    rows.serve(local, deadlineNanos, answer.from(Digest::of));
  }

  @Override
  public void write(ByteBuf out) {
    rows.write(out);
  }

  @Override
  public void writeAnswer(ByteBuf out, Digest answer) {
    out.writeLong(answer.high()).writeLong(answer.low());
  }

  @Override
  public Digest decode(ByteBuf in) {
    return ReadCodec.readDigest(in);
  }
}
