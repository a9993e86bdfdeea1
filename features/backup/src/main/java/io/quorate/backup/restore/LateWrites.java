package io.quorate.backup.restore;

import static io.quorate.environment.Procedure.NOTHING;
import static io.quorate.environment.Procedure.fail;
import static io.quorate.environment.Procedure.steps;

import io.quorate.backup.StoredBatch;
import io.quorate.coordinator.internode.ReplicaRefusal;
import io.quorate.coordinator.request.RequestContext;
import io.quorate.coordinator.request.RequestFailure;
import io.quorate.coordinator.write.BatchLog;
import io.quorate.environment.Backoff;
import io.quorate.environment.Done;
import io.quorate.environment.Procedure;
import io.quorate.metadata.backup.Restore;
import io.quorate.metadata.restore.RestoredTable;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.node.core.NodeCore;
import io.quorate.node.data.DataParts;
import io.quorate.node.data.HintedHandoff;
import io.quorate.paxos.DroppedProposals;
import io.quorate.paxos.SerialService;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.sstable.row.Mutation;
import io.quorate.sstable.row.RangePosition;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Completes the restore of an auto snapshot with the writes that were under way during its
 * statement. The {@link BatchLog} has kept them, or they are {@link DroppedProposals}. This node
 * sends them to the replicas, because it may own none of their rows. They have their timestamps, so
 * a repetition does no harm.
 *
 * <p>Owned by the first shard.
 */
final class LateWrites {
  private static final int MAX_ATTEMPTS = 10;

  private final NodeCore node;
  private final DataParts data;
  private final SerialService serial;
  private final RestoreSource source;
  private final ImportTargets targets;
  private final boolean isPartial;

  /** The nodes that have the snapshot, and so the registers. They may own other rows by now. */
  private final Set<UUID> readers;

  private final Backoff backoff;
  private final DroppedProposals proposals;

  LateWrites(
      NodeCore node,
      DataParts data,
      SerialService serial,
      RestoreSource source,
      ImportTargets targets,
      Restore restore) {
    this.serial = serial;
    this.node = node;
    this.data = data;
    this.source = source;
    this.targets = targets;
    this.proposals = new DroppedProposals(data.replicas());
    this.isPartial = restore.request().isPartial();
    this.readers = restore.found().readers();
    this.backoff = Backoff.ofBackgroundWork(node.environment().random());
  }

  Procedure restore() {
    RangePosition start = RangePosition.startOf(Long.MIN_VALUE);
    return source.removed().tables().isEmpty()
        ? NOTHING
        : awaitDecisions().then(awaitHints()).then(sendFrom(start)).then(completeFrom(start));
  }

  private Procedure awaitDecisions() {
    Procedure check =
        steps()
            .<Boolean, ReplicaRefusal>ask(
                answer -> serial.hasUndecided(source.removed(), answer),
                ReplicaRefusal::why,
                hasSome ->
                    hasSome
                        ? fail(
                            "a transaction from before the TRUNCATE has not ended; see 'nodetool transactions'")
                        : NOTHING);
    return isPartial ? NOTHING : attempt(check);
  }

  /** The delivery of its hint moves a write at {@code ANY} to the batch log. */
  private Procedure awaitHints() {
    return isPartial
        ? NOTHING
        : steps()
            .<Map<UUID, Long>>receive(
                marked -> data.hints().mark(node.shard(), marked), this::awaitDelivery);
  }

  /** Waits for as long as the delivery makes progress. */
  private Procedure awaitDelivery(Map<UUID, Long> files) {
    long ended = endedHints();
    Procedure check =
        steps()
            .then(() ->
                data.hints().undelivered(files).stream()
                        .allMatch(target -> HintedHandoff.isOfJoin(node.metadata(), target))
                    ? NOTHING
                    : fail(
                        "undelivered hints may have writes at ANY; see 'nodetool listpendinghints', or add --partial"));
    return attempt(check).orElse(why -> endedHints() > ended ? awaitDelivery(files) : fail(why));
  }

  private long endedHints() {
    return data.hints().stats().delivered() + data.hints().stats().expired();
  }

  private Procedure sendFrom(@Nullable RangePosition from) {
    if (from == null) {
      return NOTHING;
    }
    return steps()
        .<StoredBatch.Page, ReplicaRefusal>ask(
            answer -> StoredBatch.read(data.batches(), from, source.removed()::includes, answer),
            refusal -> "cannot read the batch log: " + refusal.why(),
            page ->
                steps()
                    .forEach(
                        page.batches(), batch -> steps().forEach(batch.mutations(), this::send))
                    .then(() -> sendFrom(page.next())));
  }

  private Procedure completeFrom(@Nullable RangePosition from) {
    if (from == null) {
      return NOTHING;
    }
    return steps()
        .<DroppedProposals.Page, ReplicaRefusal>ask(
            answer -> proposals.read(source.removed(), from, answer),
            refusal -> "cannot read the Paxos registers: " + refusal.why(),
            page ->
                steps().forEach(page.open(), this::complete).then(() -> completeFrom(page.next())));
  }

  private Procedure complete(DroppedProposals.Open open) {
    List<NodeInfo> others = new ArrayList<>(node.metadata().nodes());
    others.removeIf(each -> !readers.contains(each.hostId()));
    others.removeIf(
        each -> data.replicas().isLocal(each) || (isPartial && !node.storesRows(each.hostId())));
    List<Boolean> replaced = new ArrayList<>();
    Function<NodeInfo, Procedure> ask =
        other ->
            steps()
                .<Boolean, ReplicaRefusal>ask(
                    answer -> proposals.isReplacedAt(other, open, answer),
                    refusal ->
                        "cannot read the Paxos registers of "
                            + other.internode()
                            + ": "
                            + refusal.why(),
                    isReplaced -> steps().run(() -> replaced.add(isReplaced)));
    return steps()
        .forEach(others, other -> attempt(ask.apply(other)))
        .then(() -> replaced.contains(true) ? NOTHING : send(open.update()));
  }

  private Procedure send(Mutation write) {
    TableMetadata saved =
        source.tables().stream()
            .filter(each -> each.id().equals(write.tableId()))
            .findAny()
            .orElse(null);
    if (saved == null) {
      return NOTHING; // the operator has chosen another table of the keyspace
    }
    TableMetadata table = targets.present(saved);
    if (table == null) {
      return fail("table " + saved + " was dropped during the restore");
    }
    byte[] converted = write.into(table.id(), new RestoredTable(saved, table).mapping()).bytes();
    // The keyspace may have fewer nodes than its quorum.
    ConsistencyLevel level =
        isPartial || node.metadata().placement().missingReplicas(table.keyspace()).total() > 0
            ? ConsistencyLevel.ANY
            : ConsistencyLevel.QUORUM;
    return attempt(
        steps()
            .<Done, RequestFailure>ask(
                answer ->
                    data.coordinator()
                        .write(
                            table,
                            converted,
                            new RequestContext(level, node.ringDeadlineNanos()),
                            answer),
                failure -> "cannot restore a write to " + table + ": " + failure.message(),
                _ -> NOTHING));
  }

  private Procedure attempt(Procedure step) {
    return step.attempt(MAX_ATTEMPTS, backoff::nextNanos);
  }
}
