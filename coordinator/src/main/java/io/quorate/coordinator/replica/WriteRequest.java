package io.quorate.coordinator.replica;

import io.netty.buffer.ByteBuf;
import io.quorate.coordinator.internode.ReplicaRefusal;
import io.quorate.coordinator.internode.Verb;
import io.quorate.coordinator.replica.ReplicaService.Target;
import io.quorate.environment.Callback;
import io.quorate.sstable.row.Mutation;
import java.util.List;
import java.util.UUID;

/**
 * The request to store a mutation. The answer is the wait of the next write in nanoseconds, which
 * is 0 unless compaction is behind. It is encoded as microseconds u32, and 0 as nothing.
 *
 * @param epoch of the metadata with which the write was planned
 */
public record WriteRequest(UUID table, Mutation mutation, long epoch, WriteClass writer)
    implements ReplicaRequest<Long> {
  public WriteRequest(Mutation mutation, long epoch, WriteClass writer) {
    this(mutation.tableId(), mutation, epoch, writer);
  }

  @Override
  public Verb verb() {
    return Verb.MUTATION;
  }

  @Override
  public List<Target> targets() {
    return List.of(Target.of(mutation));
  }

  @Override
  public void serve(LocalReplica local, long deadlineNanos, Callback<Long, ReplicaRefusal> answer) {
    local.write(this, answer);
  }

  @Override
  public void write(ByteBuf out) {
    out.writeBytes(mutation.bytes());
  }

  @Override
  public void writeAnswer(ByteBuf out, Long answer) {
    if (answer > 0) {
      out.writeInt((int) (answer / 1_000));
    }
  }

  @Override
  public Long decode(ByteBuf in) {
    return in.readableBytes() < Integer.BYTES ? 0 : 1_000 * in.readUnsignedInt();
  }
}
