package io.quorate.coordinator;

import io.quorate.coordinator.internode.TimeoutWheel;
import io.quorate.coordinator.quorum.Replicas;
import io.quorate.coordinator.request.MetadataRing;
import io.quorate.coordinator.request.RequestFailure;
import io.quorate.environment.Callback;
import io.quorate.metadata.ChangeOutcome;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.MetadataChange.TransactionChange;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.rules.PauseRules;
import io.quorate.metadata.rules.TransitionAdvice;
import io.quorate.metadata.transactions.TransactionPause;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.TimeUnit;

/**
 * One DROP TABLE or DROP KEYSPACE, or the expiry of retired tables. Usually it is one change of the
 * metadata. If it deletes a table that has been in transactions over several partitions, the
 * metadata refuse it until a {@link TransactionPause} has drained. If this node dies meanwhile, the
 * pause expires.
 *
 * <p>An ALTER KEYSPACE that takes a keyspace out of a data centre waits for a pause too. Any ALTER
 * KEYSPACE waits while the change before it takes its last step, and is then planned again.
 *
 * <p>Belongs to the shard that asked.
 */
final class Drop extends TimeoutWheel.Entry {
  private static final long EXPIRE_NANOS = TimeUnit.SECONDS.toNanos(5);

  private final Replicas replicas;
  private final MetadataRing ring;
  private final MetadataChange requested;
  private final MetadataChange change;

  /** Empty for an ALTER KEYSPACE, whose pause covers all keyspaces. */
  private final String keyspace;

  /** Empty for a keyspace. */
  private final String table;

  private final long deadlineNanos;
  private final Callback<ChangeOutcome, RequestFailure> answer;
  private boolean isWaiting;
  private boolean awaitsAlteration;

  Drop(
      Replicas replicas,
      MetadataChange requested,
      long deadlineNanos,
      Callback<ChangeOutcome, RequestFailure> answer) {
    this.replicas = replicas;
    this.ring = replicas.ring();
    this.requested = requested;
    this.change = requested.content();
    PauseRules.Scope scope = PauseRules.scopeOf(ring.metadata(), change);
    this.keyspace = scope.keyspace();
    this.table = scope.table();
    this.deadlineNanos = deadlineNanos;
    this.answer = answer;
  }

  /** Takes the step that the metadata ask for. */
  void proceed() {
    ClusterMetadata metadata = ring.metadata();
    if (TransitionAdvice.awaitsAlteration(metadata, change)) {
      awaitsAlteration = true;
      awaitChange(metadata);
    } else if (awaitsAlteration) {
      answer.succeeded(new ChangeOutcome.Conflict());
    } else if (!PauseRules.needsPause(metadata, change)) {
      ring.change(requested, deadlineNanos, answer.onSuccess(this::dropped));
    } else if (metadata.transactions().pauseOfDrop(keyspace, table) == null) {
      SortedSet<UUID> down =
          new TreeSet<>(metadata.members().stream().map(NodeInfo::hostId).toList());
      down.removeIf(replicas::storesMetadata);
      ring.change(
          requested.withContent(new TransactionChange.PauseForDrop(keyspace, table, down)),
          deadlineNanos,
          answer.onSuccess(this::paused));
    } else {
      awaitChange(metadata);
    }
  }

  private void awaitChange(ClusterMetadata known) {
    isWaiting = true;
    replicas.internode().timeouts().enter(this, deadlineNanos);
    ring.whenApplied(known.epoch() + 1, deadlineNanos, this::changed);
  }

  private void paused(ChangeOutcome outcome) {
    if (outcome instanceof ChangeOutcome.Invalid) {
      answer.succeeded(outcome);
    } else {
      proceed();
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
        && PauseRules.needsPause(ring.metadata(), change)) {
      proceed();
      return;
    }
    if (outcome instanceof ChangeOutcome.Invalid) {
      endPause();
    }
    answer.succeeded(outcome);
  }

  @Override
  public void timedOut() {
    isWaiting = false;
    if (awaitsAlteration) {
      answer.failed(
          RequestFailure.metadataRefused(
              "Nothing was changed: the earlier change of this keyspace has not ended in time. Try"
                  + " again; 'nodetool cluster status' shows the nodes that it waits for"));
      return;
    }
    endPause();
    answer.failed(
        RequestFailure.metadataRefused(
            "Nothing was dropped: transactions"
                + (keyspace.isEmpty() ? "" : " on " + keyspace)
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
          Callback.ended(() -> {}));
    }
  }
}
