package io.quorate.simulation;

import io.quorate.environment.Answer;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.metadata.BackupOrder;
import io.quorate.metadata.KeptBackup;
import io.quorate.node.RunningNode;
import io.quorate.node.backup.BackupControl;
import io.quorate.node.backup.BackupFolder;
import io.quorate.node.backup.RestoreScope;
import io.quorate.node.backup.RestoreSource;
import io.quorate.sstable.maintenance.Exports;
import java.io.IOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Backs up the cluster while {@link BankClients} work. At the end it restores the last backups, and
 * two points in time, each to a keyspace of its own. No copy may have half of a transfer.
 */
final class BankRestores implements Actor {
  private final Set<Long> seen = new HashSet<>();

  @Override
  public void begin(Simulation run) {
    if (!run.has(Workload.BACKUPS)) { // that workload makes enough of them
      run.repeat(300 * run.recipe.seconds(), () -> backUp(run));
    }
    run.repeat(
        200,
        () ->
            kept(run)
                .forEach(each ->
                    run.story.count("backups_of_the_bank", seen.add(each.number()) ? 1 : 0)));
  }

  private static void backUp(Simulation run) {
    SimulatedHost host = RandomQuery.any(run.cluster.hosts(), run.world.random());
    if (run.cluster.serves(host)) {
      BackupOrder order = new BackupOrder("at" + run.world.elapsedNanos(), "", "", false, false);
      BackupControl control = run.cluster.node(host).parts().backups();
      run.cluster.shard(host, 0).execute(() -> control.begin(order, Answer.ended(() -> {})));
    }
  }

  /** Returns the backups of all keyspaces, the newest first. */
  private static List<KeptBackup> kept(Simulation run) {
    return run.cluster.metadata().backups().kept().reversed().stream()
        .filter(backup -> backup.order().hasAllKeyspaces())
        .toList();
  }

  @Override
  public void check(Simulation run) throws IOException {
    RunningNode node = run.cluster.node(run.cluster.serving().getFirst());
    Exports folder = new BackupFolder(node.parts().backupStore(), "").exports();
    for (KeptBackup backup : kept(run).stream().limit(3).toList()) {
      restore(run, RestoreSource.of(folder, backup.name(), null, copy("of_" + backup.number())));
      run.story.count("restored_backups");
    }
    if (run.has(Setting.LOG_ARCHIVE)) {
      for (RestoreSource.Span span :
          RestoreSource.spans(folder, copy("any")).stream().limit(2).toList()) {
        long micros = ChronoUnit.MICROS.between(span.first(), span.last());
        Instant time =
            span.first().plus(run.world.random().nextLong(micros + 1), ChronoUnit.MICROS);
        restore(
            run,
            RestoreSource.of(
                folder, span.backup(), time, copy("at_" + run.story.counted("restored_times"))));
        run.story.count("restored_times");
      }
    }
  }

  private static RestoreScope copy(String keyspace) {
    return new RestoreScope(BankClients.KEYSPACE, null, keyspace, null);
  }

  private static void restore(Simulation run, RestoreSource source) {
    SimulatedRestore.run(run.cluster, source, false);
    String time = source.time() == null ? "" : " at " + source.time();
    new BankClients(run.clients, run.world.random())
        .check("the backup " + source.backup() + time, source.keyspaces().getFirst().name());
  }
}
