package io.quorate.coordinator;

import io.quorate.coordinator.internode.TimeoutWheel;
import io.quorate.coordinator.quorum.Replicas;
import io.quorate.coordinator.request.MetadataRing;
import io.quorate.coordinator.request.RequestFailure;
import io.quorate.environment.Answer;
import io.quorate.metadata.ChangeOutcome;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.KeyspaceMetadata;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.MetadataChange.TransactionChange;
import io.quorate.metadata.NodeInfo;
import io.quorate.metadata.Replication;
import io.quorate.metadata.TransactionPause;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.TimeUnit;

/**
 * One DROP TABLE or DROP KEYSPACE. Usually it is one change of the metadata. If a table has been in
 * transactions over several partitions, the metadata refuse that change until a {@link
 * TransactionPause} has drained. If this node dies meanwhile, the pause expires.
 *
 * <p>An ALTER KEYSPACE that drops a data centre waits in the same way. Afterwards, no node could
 * end the transactions of this data centre at LOCAL_SERIAL. They may span keyspaces, so all tables
 * are paused. If too many nodes are down for a pause, the change goes ahead without it: the data
 * centre may be dropped because it is lost.
 *
 * <p>Belongs to the shard that asked.
 */
final class Drop extends TimeoutWheel.Entry {
  private static final long EXPIRE_NANOS = TimeUnit.SECONDS.toNanos(5);

  private final Replicas replicas;
  private final MetadataRing ring;
  private final MetadataChange change;
  private final boolean isOfDatacenter;

  /** Empty for a data centre. */
  private final String keyspace;

  /** Empty for a keyspace. */
  private final String table;

  private final long deadlineNanos;
  private final Answer<ChangeOutcome, RequestFailure> answer;
  private boolean isWaiting;

  Drop(
      Replicas replicas,
      MetadataChange change,
      long deadlineNanos,
      Answer<ChangeOutcome, RequestFailure> answer) {
    this.replicas = replicas;
    this.ring = replicas.ring();
    this.change = change;
    this.isOfDatacenter = change instanceof MetadataChange.AlterKeyspace;
    this.keyspace = isOfDatacenter ? "" : change.keyspaceName();
    this.table = change instanceof MetadataChange.DropTable drop ? drop.name() : "";
    this.deadlineNanos = deadlineNanos;
    this.answer = answer;
  }

  /** Returns whether a change drops a table, a keyspace, or a data centre of a keyspace. */
  static boolean isDrop(MetadataChange change, ClusterMetadata metadata) {
    if (!(change instanceof MetadataChange.AlterKeyspace alter)) {
      return change instanceof MetadataChange.DropTable
          || change instanceof MetadataChange.DropKeyspace;
    }
    KeyspaceMetadata old = metadata.keyspace(alter.name());
    return old != null
        && metadata.members().stream()
            .map(NodeInfo::datacenter)
            .distinct()
            .anyMatch(each -> isIn(old.replication(), each) && !isIn(alter.replication(), each));
  }

  private static boolean isIn(Replication replication, String datacenter) {
    return !(replication instanceof Replication.NetworkTopology topology)
        || topology.factors().getOrDefault(datacenter, 0) > 0;
  }

  /** Takes the step that the metadata ask for. */
  void proceed() {
    ClusterMetadata metadata = ring.metadata();
    if (!metadata.needsPauseToDrop(keyspace, table)) {
      drop();
    } else if (metadata.transactions().pauseOfDrop(keyspace, table) == null) {
      SortedSet<UUID> down =
          new TreeSet<>(metadata.members().stream().map(NodeInfo::hostId).toList());
      down.removeIf(replicas::isAlive);
      ring.change(
          new TransactionChange.PauseForDrop(keyspace, table, down),
          deadlineNanos,
          Answer.of(this::paused, answer::failed));
    } else {
      isWaiting = true;
      replicas.internode().timeouts().enter(this, deadlineNanos);
      ring.whenApplied(metadata.epoch() + 1, deadlineNanos, this::changed);
    }
  }

  private void drop() {
    ring.change(change, deadlineNanos, Answer.of(this::dropped, answer::failed));
  }

  private void paused(ChangeOutcome outcome) {
    if (!(outcome instanceof ChangeOutcome.Invalid)) {
      proceed();
    } else if (isOfDatacenter) {
      drop();
    } else {
      answer.succeeded(outcome);
    }
  }

  private void changed() {
    if (isWaiting) {
      isWaiting = false;
      leaveWheel();
      proceed();
    }
  }

  private void dropped(ChangeOutcome outcome) {
    if (outcome instanceof ChangeOutcome.Conflict
        && ring.metadata().needsPauseToDrop(keyspace, table)) {
      proceed();
      return;
    }
    if (isOfDatacenter || outcome instanceof ChangeOutcome.Invalid) {
      endPause();
    }
    answer.succeeded(outcome);
  }

  @Override
  public void timedOut() {
    isWaiting = false;
    endPause();
    answer.failed(
        RequestFailure.metadataRefused(
            "Nothing was dropped: transactions"
                + (isOfDatacenter ? "" : " on " + keyspace)
                + (table.isEmpty() ? "" : "." + table)
                + " have not ended in time, or a node has not answered. Try again;"
                + " 'nodetool transactions' shows blocked rows"));
  }

  /** Lets transactions continue at once. If this fails, the pause expires a little later. */
  private void endPause() {
    TransactionPause pause = ring.metadata().transactions().pauseOfDrop(keyspace, table);
    if (pause != null) {
      ring.change(
          new TransactionChange.Expire(pause.number()),
          replicas.nowNanos() + EXPIRE_NANOS,
          Answer.ended(() -> {}));
    }
  }
}
