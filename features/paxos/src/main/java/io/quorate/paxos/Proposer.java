package io.quorate.paxos;

import io.quorate.coordinator.clock.ClusterClock;
import io.quorate.coordinator.quorum.Replicas;
import io.quorate.coordinator.request.MetadataRing;
import io.quorate.coordinator.request.SerialStatement;
import io.quorate.environment.Clock;
import io.quorate.environment.Randomness;
import io.quorate.environment.Shard;
import io.quorate.environment.Shards;
import io.quorate.paxos.PaxosRequest.Partition;
import io.quorate.paxos.lock.LockTable;
import io.quorate.paxos.lock.LockedPartition;
import io.quorate.paxos.lock.Step;
import io.quorate.paxos.lock.StepReply;
import io.quorate.paxos.lock.TransactionMetrics;
import io.quorate.protocol.ConsistencyLevel;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * This node as the proposer of conditional updates. The coordinators of a data centre send the
 * statements of a partition to its first healthy replica there, which keeps a {@link PaxosQueue}
 * for each partition.
 *
 * <p>Example: 50 clients increment a number at once. The first batch of the queue has one
 * statement. The other 49 arrive meanwhile, and are decided together in the second batch.
 *
 * <p>Two nodes may propose for the same partition, when they disagree about who is alive. Then each
 * preempts the ballots of the other, which costs time. A statement may also be at both; its
 * identifier keeps it from being applied twice.
 *
 * <p>Safe for use from every shard.
 */
final class Proposer {
  private static final int MAX_QUEUES = 10_000;

  /** A queue that takes more memory is removed as soon as it is empty. */
  private static final int MAX_IDLE_BYTES = 1_024;

  /** A large queue with intents waits this long for their next steps. Then it is removed too. */
  private static final long LINGER_NANOS = 2_000_000_000;

  /** The services of the node that a proposer uses. */
  record Services(
      UUID hostId,
      Clock clock,
      Randomness random,
      ClusterClock timestamps,
      MetadataRing ring,
      Replicas replicas,
      Acceptor acceptor,
      TransactionMetrics metrics) {}

  private final Services node;
  private final Shards shards;

  /** The queues of each shard, by last use. */
  private final List<Map<Partition, PaxosQueue>> queues = new ArrayList<>();

  /** The queues whose removal is planned. */
  private final Set<PaxosQueue> lingering = ConcurrentHashMap.newKeySet();

  Proposer(Services node, Shards shards) {
    this.node = node;
    this.shards = shards;
    for (int i = 0; i < shards.count(); i++) {
      queues.add(new LinkedHashMap<>(16, 0.75f, true));
    }
  }

  /** Decides a statement. Called on the shard that gets the answer. */
  void submit(long token, Submission submission) {
    SerialStatement statement = submission.statement;
    String scope =
        submission.serial == ConsistencyLevel.LOCAL_SERIAL ? node.replicas().localDatacenter() : "";
    Partition partition = new Partition(statement.table().id(), token, statement.key(), scope);
    Shard owner = shards.owner(token);
    owner.dispatch(() -> use(owner, partition, queue -> queue.add(submission)));
  }

  /** Returns the shard for the answer to a {@link Submission} that is created now. */
  Shard caller() {
    return shards.currentOrFirst();
  }

  /** Decides a step of a transaction. Called on any shard, and answers in a later task of it. */
  void submit(
      Partition partition, Step step, LockTable.Sender sender, Consumer<StepReply> receiver) {
    Shard caller = shards.currentOrFirst();
    Shard owner = shards.owner(partition.token());
    Consumer<StepReply> back = reply -> caller.execute(() -> receiver.accept(reply));
    owner.execute(() -> use(owner, partition, queue -> queue.add(step, sender, back)));
  }

  /**
   * Returns the queue of a partition; null if it has none. Called on the shard of the partition.
   */
  @Nullable PaxosQueue find(Partition partition) {
    return queues.get(shards.owner(partition.token()).index()).get(partition);
  }

  /** Describes the partitions with locks or waiting requests. Called on their shard. */
  List<LockedPartition> lockedPartitions(Shard shard) {
    return queues.get(shard.index()).values().stream()
        .map(PaxosQueue::describeLocks)
        .filter(Objects::nonNull)
        .toList();
  }

  private void use(Shard owner, Partition partition, Consumer<PaxosQueue> use) {
    Map<Partition, PaxosQueue> known = queues.get(owner.index());
    use.accept(
        known.computeIfAbsent(partition, added -> new PaxosQueue(node, owner, added, this::idle)));
    Iterator<PaxosQueue> oldest = known.values().iterator();
    while (known.size() > owner.scaled(MAX_QUEUES) && !oldest.next().isBusy()) {
      oldest.remove();
    }
  }

  private void idle(PaxosQueue queue) {
    Shard owner = shards.owner(queue.partition().token());
    if (!queue.hasIntents()) {
      removeIfLarge(owner, queue);
    } else if (queue.idleBytes() > MAX_IDLE_BYTES && lingering.add(queue)) {
      owner.schedule(
          LINGER_NANOS + 4 * queue.roundNanos(),
          () -> {
            lingering.remove(queue);
            removeIfLarge(owner, queue);
          });
    }
  }

  private void removeIfLarge(Shard owner, PaxosQueue queue) {
    if (!queue.isBusy() && queue.idleBytes() > MAX_IDLE_BYTES) {
      queues.get(owner.index()).remove(queue.partition(), queue);
    }
  }
}
