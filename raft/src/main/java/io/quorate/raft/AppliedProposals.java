package io.quorate.raft;

import io.netty.buffer.ByteBuf;
import io.quorate.environment.Invariant;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The proposals that were applied recently, to recognize retries (section 6.3). This is a part of
 * the replicated state, and the same at every member with the same applied index.
 *
 * <p>The number is limited, and the oldest are forgotten. A proposal that may be among the
 * forgotten ones is refused: its id has an index before which it cannot have been applied ({@link
 * ProposalId#sinceIndex}).
 *
 * <p>Owned by its member's shard.
 */
final class AppliedProposals {
  /** An applied proposal: its index in the log and the result of the state machine. */
  record Applied(long index, byte[] result) {}

  private record Key(long most, long least) {
    static Key of(ProposalId id) {
      return new Key(id.most(), id.least());
    }
  }

  private final int capacity;
  private final Map<Key, Applied> applied = new LinkedHashMap<>();
  private long forgottenUpTo;

  AppliedProposals(int capacity) {
    this.capacity = capacity;
  }

  @Nullable Applied find(ProposalId id) {
    return applied.get(Key.of(id));
  }

  /** Returns whether the proposal may have been applied and forgotten. */
  boolean mayBeForgotten(ProposalId id) {
    return id.sinceIndex() < forgottenUpTo;
  }

  void add(ProposalId id, Applied application) {
    Applied earlier = applied.put(Key.of(id), application);
    Invariant.check(earlier == null, "a proposal applies once");
    if (applied.size() > capacity) {
      Iterator<Applied> oldest = applied.values().iterator();
      forgottenUpTo = oldest.next().index();
      oldest.remove();
    }
  }

  /**
   * Appends the encoded state.
   *
   * <pre>
   * u64 forgotten up to | u32 count | each: u64 most | u64 least | u64 index | u32 length | result
   * </pre>
   */
  void write(ByteBuf out) {
    out.writeLong(forgottenUpTo).writeInt(applied.size());
    applied.forEach((key, value) -> {
      out.writeLong(key.most()).writeLong(key.least()).writeLong(value.index());
      out.writeInt(value.result().length).writeBytes(value.result());
    });
  }

  void read(ByteBuf in) {
    applied.clear();
    forgottenUpTo = in.readLong();
    int count = in.readInt();
    for (int i = 0; i < count; i++) {
      Key key = new Key(in.readLong(), in.readLong());
      long index = in.readLong();
      byte[] result = new byte[in.readInt()];
      in.readBytes(result);
      applied.put(key, new Applied(index, result));
    }
  }
}
