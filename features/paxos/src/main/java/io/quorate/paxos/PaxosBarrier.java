package io.quorate.paxos;

import io.quorate.coordinator.internode.ReplicaRefusal;
import io.quorate.coordinator.replica.AwaitedRange;
import io.quorate.coordinator.replica.ReadBarrier;
import io.quorate.environment.Callback;
import io.quorate.environment.Clock;
import io.quorate.environment.Shard;
import io.quorate.environment.Shards;
import java.util.ArrayList;
import java.util.List;

/**
 * The read barrier of conditional updates: the {@link OpenProposals} of all shards. The {@link
 * Acceptor} records the proposals, and reads wait for them.
 */
public final class PaxosBarrier implements ReadBarrier {
  private final Shards shards;
  private final List<OpenProposals> ofShards = new ArrayList<>();

  public PaxosBarrier(Clock clock, Shards shards) {
    this.shards = shards;
    shards.all().forEach(shard -> ofShards.add(new OpenProposals(clock, shard)));
  }

  OpenProposals of(Shard shard) {
    return ofShards.get(shard.index());
  }

  @Override
  public boolean isClear(long token) {
    return of(shards.owner(token)).isEmpty();
  }

  @Override
  public List<Shard> unclearShards(long firstToken, long lastToken) {
    return shards.owners(firstToken, lastToken).stream()
        .filter(shard -> of(shard).mayHoldReads())
        .toList();
  }

  @Override
  public long endBeforeBlocked(AwaitedRange range) {
    return of(shards.currentOrFirst()).endBeforeBlocked(range);
  }

  @Override
  public void await(AwaitedRange range, Callback<?, ReplicaRefusal> answer, Runnable read) {
    of(shards.currentOrFirst()).await(range, answer, read);
  }
}
