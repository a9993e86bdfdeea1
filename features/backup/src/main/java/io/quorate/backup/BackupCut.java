package io.quorate.backup;

import static io.quorate.environment.Procedure.NOTHING;
import static io.quorate.environment.Procedure.fail;
import static io.quorate.environment.Procedure.steps;

import io.quorate.coordinator.internode.ReplicaRefusal;
import io.quorate.environment.Callback;
import io.quorate.environment.FileFailure;
import io.quorate.environment.Procedure;
import io.quorate.environment.Timer;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.backup.BackupRequest;
import io.quorate.metadata.backup.RunningBackup;
import io.quorate.metadata.rules.BackupRules;
import io.quorate.metadata.transactions.TransactionPause;
import io.quorate.metadata.transactions.TransactionPause.Step;
import io.quorate.node.core.NodeCore;
import io.quorate.node.core.RaftMetadataRing;
import io.quorate.node.core.SnapshotContents;
import io.quorate.node.core.Worker;
import io.quorate.paxos.feature.PauseMember;
import io.quorate.sstable.row.RangePosition;
import io.quorate.sstable.snapshot.SnapshotCut;
import io.quorate.sstable.snapshot.SnapshotManifest;
import io.quorate.sstable.snapshot.Snapshots;
import java.io.IOException;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Makes this node's snapshot for a backup, along the steps of its {@link TransactionPause}:
 *
 * <pre>
 * PREPARING   reports that it is ready
 * DRAINING    keeps the entries of completed batches in the batch log
 * DRAINED     cuts before it publishes this entry of the metadata, and reports
 * ENDED       adds the logged batches to the cut, and completes the snapshot
 * </pre>
 *
 * <p>Only a process that has seen the first step cuts. A node that restarts applies old entries
 * again, while its tables have later rows.
 *
 * <p>Owned by the first shard.
 */
final class BackupCut implements RaftMetadataRing.Cut {
  /** The series of the snapshots, as {@code nodetool listsnapshots} shows it. */
  private static final String SERIES = "backup";

  /** Limits the growth of the batch log while the metadata ring has no leader. */
  private static final long MAX_KEEPING_NANOS = TimeUnit.MINUTES.toNanos(10);

  private final NodeCore node;
  private final Worker worker;
  private final PauseMember pauses;
  private final KeptBatches batches;
  private final RunningBackup backup;
  private final Outcome outcome;

  /** The last step that this node has seen. */
  private @Nullable Step step;

  /** Null before the cut, and when the engine has got it back. */
  private @Nullable SnapshotCut cut;

  /** The metadata of the cut. */
  private ClusterMetadata at = ClusterMetadata.EMPTY;

  /** Not null while the batch log keeps its entries. */
  private @Nullable Timer keeping;

  private boolean isEnded;

  /** Receives the result, and then calls {@link #end}. */
  interface Outcome {
    void made();

    /** This node has no usable cut, but can take another one. */
    void missed(String why);

    void broken(IOException failure);
  }

  /** The node must have caught up with the metadata since its start. */
  BackupCut(
      NodeCore node,
      Worker worker,
      PauseMember pauses,
      KeptBatches batches,
      RunningBackup backup,
      Outcome outcome) {
    this.node = node;
    this.worker = worker;
    this.pauses = pauses;
    this.batches = batches;
    this.backup = backup;
    this.outcome = outcome;
  }

  /** Takes the step that the published metadata ask for. */
  void follow() {
    TransactionPause pause = node.metadata().transactions().pauseOf(backup);
    if (pause == null || pause.step() == step) {
      return;
    }
    Step before = step;
    step = pause.step();
    if (step == Step.PREPARING) {
      prepare(pause);
    } else if (step == Step.DRAINING && before != null) {
      keepBatches(); // PauseMember reports only after it has passed all shards
    } else if (cut == null) {
      outcome.missed("it has restarted, or has skipped the entry of the cut");
    } else if (step == Step.DRAINED) {
      pauses.report(pause);
    } else {
      start(
          addBatches(RangePosition.startOf(Long.MIN_VALUE))
              .run(this::complete)
              .ifFailed(why -> outcome.broken(new BackupFolder.Refusal(why))));
    }
  }

  private void start(Procedure work) {
    worker.start(work.ifFailed(outcome::missed).onlyWhile(() -> !isEnded));
  }

  private void prepare(TransactionPause pause) {
    node.ring().awaitCut(this);
    Procedure report =
        (backup.request().acceptsGaps() ? NOTHING : pauses.checkUnblocked(pause))
            .run(() -> pauses.report(pause))
            .ifFailed(why -> outcome.broken(new IOException(why)));
    start(checkLayout(node.metadata()).then(report));
  }

  /** Fails if the chosen nodes cannot make a backup with some metadata. */
  private Procedure checkLayout(ClusterMetadata metadata) {
    RunningBackup now = metadata.backups().running();
    if (now == null) {
      return fail("the backup has ended");
    }
    Set<UUID> lacking = metadata.placement().readingNodes();
    lacking.removeAll(now.awaited());
    return now.leftOut().keySet().containsAll(lacking)
            && BackupRules.gaps(metadata, now.request(), lacking).isEmpty()
        ? NOTHING
        : fail("other nodes own rows now");
  }

  /** A snapshot of the Raft log that includes the entry will do, if it has the same layout. */
  @Override
  public boolean isAt(ClusterMetadata before, ClusterMetadata after) {
    TransactionPause pause = after.transactions().pauseOf(backup);
    return pause != null
        && (pause.step() == Step.DRAINED || pause.step() == Step.WAIVED)
        && before.epoch() < pause.stepEpoch()
        && after.layoutEpoch() <= pause.stepEpoch();
  }

  @Override
  public void take(ClusterMetadata metadata, Runnable done) {
    TransactionPause pause = Objects.requireNonNull(metadata.transactions().pauseOf(backup));
    // The recovery of another node may have brought an intent here after the report.
    boolean hasDrained = pause.step() == Step.DRAINED && !pause.absent().contains(node.hostId());
    checkLayout(metadata)
        .run(this::keepBatches)
        .then(hasDrained ? pauses.checkEmpty(pause) : NOTHING)
        .await(frozen -> freeze(metadata, frozen))
        .ifFailed(outcome::missed)
        .onlyWhile(() -> !isEnded && !node.life().isDraining())
        .run(done)
        .start(node.shard());
  }

  private void freeze(ClusterMetadata metadata, Runnable frozen) {
    BackupRequest wanted = backup.request();
    SnapshotContents contents;
    try {
      contents =
          SnapshotContents.of(
              metadata,
              node.hostId(),
              node.config().clusterName(),
              wanted.keyspace().isEmpty() ? null : wanted.keyspace(),
              wanted.table().isEmpty() ? null : wanted.table());
    } catch (IllegalArgumentException dropped) {
      outcome.broken(new BackupFolder.Refusal(String.valueOf(dropped.getMessage())));
      frozen.run();
      return;
    }
    String name = BackupId.of(backup).toString();
    Snapshots.Request request =
        new Snapshots.Request(name, SERIES, 0, 0, contents.origin(), contents.tables());
    at = metadata;
    cut = node.engine().snapshots().cut(request, frozen);
  }

  private void keepBatches() {
    if (keeping == null) {
      batches.keepEntries();
      keeping = node.shard().schedule(MAX_KEEPING_NANOS, () -> outcome.missed("the pause lasts"));
    }
  }

  private void releaseBatches() {
    if (keeping != null) {
      keeping.cancel();
      keeping = null;
      batches.releaseEntries(node.shard());
    }
  }

  private Procedure addBatches(@Nullable RangePosition from) {
    if (from == null) {
      return NOTHING;
    }
    return steps()
        .<KeptBatches.Page, ReplicaRefusal>ask(
            answer -> batches.read(at, from, answer),
            refusal -> "cannot read the batch log: " + refusal.why(),
            page ->
                steps()
                    .io(answer -> Objects.requireNonNull(cut).add(page.writes(), answer))
                    .then(() -> addBatches(page.next())));
  }

  private void complete() {
    releaseBatches();
    Callback<SnapshotManifest, IOException> answer =
        Callback.of(
            _ -> outcome.made(),
            // Another attempt would need another pause of all nodes.
            failure -> outcome.broken(new BackupFolder.Refusal(FileFailure.describe(failure))));
    node.engine().snapshots().complete(Objects.requireNonNull(cut), answer.on(node.shard()));
    cut = null;
  }

  /** Gives up what is left. A snapshot that is being completed is still reported. */
  void end() {
    isEnded = true;
    node.ring().awaitCut(null);
    releaseBatches();
    if (cut != null) {
      node.engine().snapshots().abandon(cut);
      cut = null;
    }
  }
}
