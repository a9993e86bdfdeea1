package io.quorate.node.backup;

import io.quorate.environment.Answer;
import io.quorate.environment.Backoff;
import io.quorate.environment.FileFailure;
import io.quorate.metadata.BackupState;
import io.quorate.metadata.MetadataChange.BackupChange;
import io.quorate.metadata.NodeInfo;
import io.quorate.metadata.RunningBackup;
import io.quorate.node.state.NodeService;
import java.io.IOException;
import java.util.UUID;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Runs a {@link BackupSweep} when the metadata have recorded garbage. The live node with the least
 * host ID does this. Two nodes that both take themselves for it do no harm.
 *
 * <p>Owned by the first shard. The sweep has a thread of its own.
 */
public final class BackupSweeper implements NodeService {
  /** A single failure may come from a backup that was deleted during the sweep. */
  private static final int FAILURES_FOR_PROBLEM = 3;

  private final BackupServices node;
  private final Executor thread;
  private final Backoff backoff;

  private boolean isBusy;
  private int failures;
  private volatile @Nullable String problem;

  public BackupSweeper(BackupServices node) {
    this.node = node;
    this.thread = node.environment().background().serial("backup-sweeps");
    this.backoff = new Backoff(node.environment().random(), 2_000, 60_000);
  }

  /** Returns why the sweeps of this node fail; null if they do not. Any thread. */
  public @Nullable String problem() {
    return problem;
  }

  @Override
  public void start() {
    node.eachSecond(this::look);
  }

  private void look() {
    if (node.state().sweepEpoch() == 0 || !isChosen()) {
      failures = 0;
      problem = null;
    } else if (!isBusy) {
      isBusy = true;
      node.catchUp(() -> thread.execute(this::sweep), why -> pause());
    }
  }

  private boolean isChosen() {
    for (NodeInfo each : node.ring().metadata().nodes()) {
      if (node.isAlive().test(each.hostId())) {
        return each.hostId().equals(node.hostId());
      }
    }
    return false;
  }

  private boolean isUploading(UUID host) {
    RunningBackup running = node.state().running();
    return running != null && running.awaited().contains(host);
  }

  private void sweep() {
    BackupState state = node.state();
    try {
      new BackupSweep(node.folder(), state).run(this::isUploading);
      node.shard().execute(() -> swept(state));
    } catch (IOException e) {
      node.shard().execute(() -> failed(FileFailure.describe(e)));
    }
  }

  private void swept(BackupState state) {
    failures = 0;
    problem = null;
    backoff.reset();
    node.ring()
        .change(
            new BackupChange.Swept(state.sweepEpoch()),
            node.deadlineNanos(),
            Answer.ended(() -> isBusy = false));
  }

  private void failed(String why) {
    BackupMember.LOG.warn("cannot delete the objects of old backups: {}", why);
    problem = ++failures >= FAILURES_FOR_PROBLEM ? why : null;
    pause();
  }

  private void pause() {
    node.shard().schedule(backoff.nextNanos(), () -> isBusy = false);
  }
}
