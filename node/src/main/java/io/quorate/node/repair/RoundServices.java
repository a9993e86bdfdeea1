package io.quorate.node.repair;

import io.quorate.coordinator.internode.RequestSenders;
import io.quorate.coordinator.paxos.SerialService;
import io.quorate.coordinator.write.BatchLog;
import io.quorate.environment.Answer;
import io.quorate.environment.Endpoint;
import io.quorate.environment.Environment;
import io.quorate.environment.Shard;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.NodeInfo;
import io.quorate.metadata.RepairRound;
import io.quorate.node.core.RaftMetadataRing;
import io.quorate.node.data.HintedHandoff;
import io.quorate.node.data.LackingNodes;
import io.quorate.node.state.Lifecycle;
import io.quorate.sstable.StorageEngine;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * The services of a node that repair rounds use.
 *
 * @param shard the metadata ring's shard
 * @param hostId the id of this node
 * @param writeEndNanos returns the time within which all writes in progress end
 * @param intervalMillis returns the regular pause between two rounds
 */
public record RoundServices(
    Environment environment,
    Shard shard,
    UUID hostId,
    Lifecycle life,
    RaftMetadataRing ring,
    RequestSenders senders,
    StorageEngine engine,
    HintedHandoff hints,
    BatchLog batches,
    SerialService serial,
    LackingNodes lacking,
    LongSupplier writeEndNanos,
    LongSupplier intervalMillis) {
  /** The longest time for which a round waits for a node that is down or stuck. */
  static final long MAX_PATIENCE_NANOS = TimeUnit.MINUTES.toNanos(10);

  private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(5);

  long intervalNanos() {
    return TimeUnit.MILLISECONDS.toNanos(intervalMillis.getAsLong());
  }

  /** Returns the time after which a round continues without a node. */
  long patienceNanos() {
    return Math.min(MAX_PATIENCE_NANOS, intervalNanos());
  }

  /** Returns whether this node has damaged rows that it can fetch from other replicas. */
  boolean hasDamage() {
    return DamagedRows.canFetchSome(ring.metadata(), hostId, engine.repairState().damagedTokens());
  }

  /**
   * Lets the others continue a round without this node, until its damaged rows have been restored.
   */
  void leaveRound() {
    ClusterMetadata metadata = ring.metadata();
    RepairRound newest = metadata.repairRounds().newest();
    if (metadata.nodes().size() - newest.absent().size() > 1) {
      ring.change(
          new MetadataChange.LeaveOutOfRound(newest.number(), new TreeSet<>(Set.of(hostId))),
          environment.clock().nanos() + PATIENCE_NANOS,
          Answer.ended(() -> {}));
    }
  }

  /**
   * Asks for a comparison of this node's rows if it has had requests from an absent node. Such a
   * node may coordinate writes, and does not report which replicas lack them.
   */
  void noteUnreportedWrites() {
    ClusterMetadata metadata = ring.metadata();
    Set<UUID> absent = metadata.repairRounds().newest().absent();
    Set<Endpoint> others = senders.take();
    for (NodeInfo member : metadata.members()) {
      if (!absent.contains(member.hostId())) {
        others.remove(member.internode());
      }
    }
    // An absent node may have a new address that the metadata do not know yet.
    if (!absent.isEmpty() && !others.isEmpty()) {
      lacking.suspect(metadata.sharingRowsWith(hostId), metadata.epoch());
    }
  }

  /** Proposes a change until it has taken effect or is no longer needed. */
  void propose(MetadataChange change, BooleanSupplier isWanted) {
    ring.proposeWhile(isWanted, change, shard);
  }

  /**
   * Runs a task on the shard after all tasks that are queued on any shard now, and the tasks that
   * these add.
   */
  void passShards(Runnable then) {
    environment.shards().afterAllTwice(() -> shard.execute(then));
  }
}
