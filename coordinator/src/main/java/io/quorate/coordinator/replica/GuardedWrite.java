package io.quorate.coordinator.replica;

import io.netty.buffer.ByteBuf;
import io.quorate.coordinator.internode.ReplicaRefusal;
import io.quorate.coordinator.internode.Verb;
import io.quorate.coordinator.replica.ReplicaService.Target;
import io.quorate.environment.Callback;
import io.quorate.environment.Shard;
import io.quorate.sstable.ReadCommand;
import io.quorate.sstable.row.FragmentDeletions;
import io.quorate.sstable.row.Mutation;
import io.quorate.sstable.row.ReadLimits;
import io.quorate.sstable.row.ReadResult;
import java.util.List;
import java.util.UUID;

/**
 * The request to store a mutation, unless its rows have a deletion that the sender has not taken
 * into account. The leader of a counter sends its totals in this way.
 *
 * <pre>
 *   request := timestamp i64 | the rows of the mutation, as in a read | mutation
 * </pre>
 *
 * <p>The answer is that of a {@link WriteRequest}.
 *
 * @param sinceMicros the replica refuses if it has a deletion with at least this timestamp
 */
public record GuardedWrite(WriteRequest request, ReadLimits rows, long sinceMicros)
    implements ReplicaRequest<Long> {
  private static final ReplicaRefusal DELETED =
      new ReplicaRefusal("the rows may have a deletion that the sender has missed");

  /** A fence waits for the writes in the queues of the shards, but not for reads from the disk. */
  private static final ReplicaRefusal FENCED =
      ReplicaRefusal.stale("the metadata changed while the deletions were read; retry");

  /** A request as it arrives, without the facts that the head of its message has. */
  record Payload(long sinceMicros, ReadLimits rows, Mutation mutation) {
    static Payload read(ByteBuf in) {
      return new Payload(in.readLong(), ReadCodec.readLimits(in), ReadCodec.readMutation(in));
    }

    GuardedWrite of(long epoch, WriteClass writer) {
      return new GuardedWrite(new WriteRequest(mutation, epoch, writer), rows, sinceMicros);
    }
  }

  @Override
  public Verb verb() {
    return Verb.GUARDED_MUTATION;
  }

  @Override
  public UUID table() {
    return request.table();
  }

  @Override
  public List<Target> targets() {
    return request.targets();
  }

  @Override
  public void serve(LocalReplica local, long deadlineNanos, Callback<Long, ReplicaRefusal> answer) {
    Shard caller = local.shards().currentOrFirst();
    local.shards().owner(request.mutation().token()).execute(() -> check(local, caller, answer));
  }

  /** Runs on the shard that owns the token. */
  private void check(LocalReplica local, Shard caller, Callback<Long, ReplicaRefusal> answer) {
    Mutation mutation = request.mutation();
    if (!local.engine().mayHaveDeletionSince(table(), mutation.token(), sinceMicros)) {
      store(local, caller, answer);
      return;
    }
    Callback<Long, ReplicaRefusal> back = answer.on(caller);
    local.read(
        new ReadCommand(table(), mutation.token(), mutation.key(), rows),
        back.onSuccess(found -> {
          if (mayBeDeleted(found)) {
            back.failed(DELETED);
          } else {
            store(local, caller, answer);
          }
        }));
  }

  private boolean mayBeDeleted(ReadResult found) {
    byte[] deletions = FragmentDeletions.of(found.fragment());
    return found.reached() != null
        || (deletions != null && request.mutation().with(deletions).newestMicros() >= sinceMicros);
  }

  private void store(LocalReplica local, Shard caller, Callback<Long, ReplicaRefusal> answer) {
    if (local.isFenced(table(), request.epoch())) {
      caller.execute(() -> answer.failed(FENCED));
    } else {
      local.write(request, caller, answer);
    }
  }

  @Override
  public void write(ByteBuf out) {
    out.writeLong(sinceMicros);
    ReadCodec.writeLimits(out, rows);
    request.write(out);
  }

  @Override
  public void writeAnswer(ByteBuf out, Long answer) {
    request.writeAnswer(out, answer);
  }

  @Override
  public Long decode(ByteBuf in) {
    return request.decode(in);
  }
}
