package io.quorate.backup.undo;

import static io.quorate.environment.Procedure.NOTHING;
import static io.quorate.environment.Procedure.fail;
import static io.quorate.environment.Procedure.steps;

import io.quorate.coordinator.internode.ReplicaRefusal;
import io.quorate.coordinator.write.BatchReplay;
import io.quorate.environment.Backoff;
import io.quorate.environment.Procedure;
import io.quorate.metadata.retired.Removal;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.node.core.NodeCore;
import io.quorate.node.data.DataParts;
import io.quorate.node.data.HintedHandoff;
import io.quorate.paxos.SerialService;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/**
 * The arrival of the last writes of retired tables. No new write is planned for them, but an
 * acknowledged one may still be in a hint, a batch log or a Paxos register of this node. A table
 * that gets its name back needs no such wait. A merge of its rows does, because it happens once.
 */
public record Arrival(NodeCore node, DataParts data, SerialService serial) {
  private static final int MAX_ATTEMPTS = 10;

  /** Waits for as long as the delivery of hints makes progress, and fails with what is left. */
  public Procedure await(Removal removal) {
    return node.settle()
        .forEach(removal.tables(), this::quarantineDamage)
        .then(() -> await(removal.epoch(), idsOf(removal)));
  }

  /**
   * The import would only refuse a damaged file. A verification quarantines it, so that its rows
   * are fetched again, and fails. The next attempt then passes.
   */
  private Procedure quarantineDamage(TableMetadata table) {
    return steps()
        .io(done -> node.engine().maintenance().verify(table.id(), done))
        .attempt(MAX_ATTEMPTS, () -> 0);
  }

  /**
   * The same for an auto snapshot from before the cluster began to retire tables. Such writes can
   * no longer arrive, so each one leaves a gap in the snapshot of this node.
   *
   * @param epoch later than the statement
   */
  public Procedure awaitGaps(long epoch) {
    return node.settle()
        .then(() -> await(epoch, List.of()))
        .ask(serial::noteGaps, ReplicaRefusal::why, _ -> NOTHING);
  }

  private static List<UUID> idsOf(Removal removal) {
    return removal.tables().stream().map(TableMetadata::id).toList();
  }

  private Procedure await(long epoch, List<UUID> tables) {
    Backoff backoff = Backoff.ofBackgroundWork(node.environment().random());
    long endedHints = endedHints();
    return steps()
        .await(
            ended -> data.batches().replay().replayBefore(epoch, node.ringDeadlineNanos(), ended))
        .<Map<UUID, Long>>receive(
            marked -> data.hints().mark(node.shard(), marked),
            files ->
                steps()
                    .then(() -> check(epoch, tables, files))
                    .attempt(MAX_ATTEMPTS, backoff::nextNanos))
        .orElse(why -> endedHints() > endedHints ? await(epoch, tables) : fail(why));
  }

  private long endedHints() {
    return data.hints().stats().delivered() + data.hints().stats().expired();
  }

  /** Fails unless all these writes have left this node. */
  Procedure check(Removal removal) {
    return steps()
        .<Map<UUID, Long>>receive(
            marked -> data.hints().mark(node.shard(), marked),
            files -> check(removal.epoch(), idsOf(removal), files));
  }

  private Procedure check(long epoch, List<UUID> tables, Map<UUID, Long> hintFiles) {
    BatchReplay replay = data.batches().replay();
    if (!data.hints().undelivered(hintFiles).stream()
        .allMatch(target -> HintedHandoff.isOfJoin(node.metadata(), target))) {
      return fail("undelivered hints may have its rows; see 'nodetool listpendinghints'");
    }
    if (tables.stream()
        .anyMatch(id -> !node.engine().repairState().quarantinedFiles(id).isEmpty())) {
      return fail("some of its files are damaged, and not fetched again yet; see 'nodetool info'");
    }
    return steps()
        .<Boolean>receive(
            answer -> replay.hasBefore(epoch, answer),
            hasSome -> hasSome ? fail("a logged batch is not complete") : NOTHING)
        .<Boolean, ReplicaRefusal>ask(
            answer -> serial.hasUndecided(tables, answer),
            ReplicaRefusal::why,
            hasSome ->
                hasSome
                    ? fail("a conditional update is open; see 'nodetool transactions'")
                    : NOTHING);
  }
}
