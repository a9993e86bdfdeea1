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
    Backoff backoff = Backoff.ofBackgroundWork(node.environment().random());
    return node.settle()
        .forEach(removal.tables(), this::quarantineDamage)
        .then(() -> await(removal, backoff, endedHints()));
  }

  /** The rows of a damaged file are fetched again. The import would only refuse that file. */
  private Procedure quarantineDamage(TableMetadata table) {
    return steps()
        .io(done -> node.engine().maintenance().verify(table.id(), done))
        .attempt(MAX_ATTEMPTS, () -> 0);
  }

  private Procedure await(Removal removal, Backoff backoff, long endedHints) {
    return steps()
        .await(ended ->
            data.batches().replay().replayBefore(removal.epoch(), node.ringDeadlineNanos(), ended))
        .<Map<UUID, Long>>receive(
            marked -> data.hints().mark(node.shard(), marked),
            files ->
                steps().then(() -> check(removal, files)).attempt(MAX_ATTEMPTS, backoff::nextNanos))
        .orElse(
            why -> endedHints() > endedHints ? await(removal, backoff, endedHints()) : fail(why));
  }

  private long endedHints() {
    return data.hints().stats().delivered() + data.hints().stats().expired();
  }

  /** Fails unless all these writes have left this node. */
  Procedure check(Removal removal) {
    return steps()
        .<Map<UUID, Long>>receive(
            marked -> data.hints().mark(node.shard(), marked), files -> check(removal, files));
  }

  private Procedure check(Removal removal, Map<UUID, Long> hintFiles) {
    List<UUID> tables = removal.tables().stream().map(TableMetadata::id).toList();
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
            answer -> replay.hasBefore(removal.epoch(), answer),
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
