package io.quorate.simulation.cluster;

import io.quorate.backup.feature.BackupFeature;
import io.quorate.backup.restore.RestoreControl;
import io.quorate.backup.restore.RestoreSource;
import io.quorate.backup.undo.Retention;
import io.quorate.environment.Callback;
import io.quorate.environment.Procedure;
import io.quorate.environment.Shard;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.metadata.backup.Restore;
import io.quorate.metadata.backup.RestoreRequest;
import io.quorate.metadata.backup.RestoreScope;
import io.quorate.metadata.retired.Removal;
import io.quorate.metadata.roles.Requester;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/** Orders a restore in a simulated cluster, as {@code nodetool restore} does. */
public final class SimulatedRestore {
  private static final long LIMIT_NANOS = TimeUnit.SECONDS.toNanos(300);

  /** An operator repeats the command, for example after an election. */
  private static final int MAX_CLEARINGS = 5;

  private SimulatedRestore() {}

  /**
   * Runs the simulation until a state is restored.
   *
   * @throws IllegalStateException if the restore fails
   */
  public static void run(SimulatedCluster cluster, RestoreSource source, boolean isPartial) {
    RestoreRequest request =
        new RestoreRequest(
            source.backup(),
            Objects.toString(source.time(), ""),
            "",
            source.scope(),
            RestoreRequest.PresentRows.KEEP,
            false,
            isPartial,
            RestoreRequest.Wish.NO,
            RestoreRequest.Wish.NO,
            "");
    run(cluster, request);
  }

  /** Like the method above, for the state of a backup and tables that may have rows. */
  public static void run(
      SimulatedCluster cluster,
      String backup,
      RestoreScope scope,
      RestoreRequest.PresentRows rows) {
    RestoreRequest.Wish no = RestoreRequest.Wish.NO;
    run(cluster, new RestoreRequest(backup, "", "", scope, rows, false, false, no, no, ""));
  }

  /** Returns the order to restore an auto snapshot. The present rows stay. */
  public static RestoreRequest ofUndo(String snapshot, boolean isPartial) {
    return ofUndo(snapshot, isPartial, RestoreRequest.PresentRows.KEEP);
  }

  /** Like the method above, with a choice about the present rows. */
  public static RestoreRequest ofUndo(
      String snapshot, boolean isPartial, RestoreRequest.PresentRows present) {
    RestoreRequest.Wish no = RestoreRequest.Wish.NO;
    return new RestoreRequest(
        snapshot,
        "",
        RestoreRequest.AUTO_SNAPSHOTS,
        RestoreScope.ALL,
        present,
        false,
        isPartial,
        no,
        no,
        "");
  }

  /** Like the methods above, for any order. */
  public static void run(SimulatedCluster cluster, RestoreRequest request) {
    begin(cluster, cluster.dataHosts().getFirst(), request);
    cluster.world().runUntil(() -> !last(cluster).isRunning(), cluster.limit(LIMIT_NANOS));
    Restore restore = last(cluster);
    if (restore.isRunning() || !restore.failures().isEmpty()) {
      throw new IllegalStateException(
          "the restore %s at the step %s: %s; %s"
              .formatted(
                  restore.isRunning() ? "stays" : "fails",
                  restore.step(),
                  restore.failures(),
                  restore.request()));
    }
  }

  /**
   * Runs the simulation until a node has begun a restore.
   *
   * @throws IllegalStateException if the node refuses
   */
  public static void begin(SimulatedCluster cluster, SimulatedHost via, RestoreRequest request) {
    List<String> answers = new ArrayList<>();
    RestoreControl control = BackupFeature.of(cluster.node(via).parts()).restore().control();
    cluster
        .shard(via, 0)
        .execute(() ->
            control.begin(
                request, Requester.NODE, Callback.of(begun -> answers.add(""), answers::add)));
    cluster.world().runUntil(() -> !answers.isEmpty(), cluster.limit(LIMIT_NANOS));
    if (!answers.equals(List.of(""))) {
      throw new IllegalStateException("the restore does not begin: " + answers);
    }
  }

  /** Returns the names of the auto snapshots, oldest first. */
  public static List<String> autoSnapshots(SimulatedCluster cluster) {
    return cluster.metadata().retired().all().stream().map(Removal::name).toList();
  }

  /**
   * Runs the simulation until some auto snapshots are cleared.
   *
   * @throws IllegalStateException if one stays
   */
  public static void clear(SimulatedCluster cluster, Predicate<Removal> isChosen) {
    SimulatedHost via = cluster.serving().getFirst();
    Retention retention = BackupFeature.of(cluster.node(via).parts()).restore().retention();
    List<String> answers = new ArrayList<>();
    Shard shard = cluster.shard(via, 0);
    Procedure clearing =
        Procedure.steps()
            .forEach(
                cluster.metadata().retired().all().stream().filter(isChosen).toList(),
                each -> retention.clear(each, Requester.NODE, "an operator has cleared it"))
            .attempt(MAX_CLEARINGS, () -> TimeUnit.SECONDS.toNanos(1))
            .run(() -> answers.add(""))
            .ifFailed(answers::add);
    shard.execute(() -> clearing.start(shard));
    cluster.world().runUntil(() -> !answers.isEmpty(), cluster.limit(LIMIT_NANOS));
    if (!answers.equals(List.of(""))) {
      throw new IllegalStateException("an auto snapshot is not cleared: " + answers);
    }
  }

  /** Returns the newest state of the restore that a node has. */
  public static Restore last(SimulatedCluster cluster) {
    return Objects.requireNonNull(cluster.metadata().restore());
  }
}
