package io.quorate.simulation.cluster;

import io.quorate.backup.feature.BackupFeature;
import io.quorate.backup.restore.RestoreControl;
import io.quorate.backup.restore.RestoreSource;
import io.quorate.backup.undo.Retention;
import io.quorate.environment.Callback;
import io.quorate.environment.Procedure;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.metadata.backup.Restore;
import io.quorate.metadata.backup.RestoreRequest;
import io.quorate.metadata.backup.RestoreRequest.PresentRows;
import io.quorate.metadata.backup.RestoreScope;
import io.quorate.metadata.retired.Removal;
import io.quorate.metadata.roles.Requester;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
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
    String time = Objects.toString(source.time(), "");
    run(cluster, order(source.backup(), time, "", source.scope(), PresentRows.KEEP, isPartial));
  }

  /** Like the method above, for the state of a backup and tables that may have rows. */
  public static void run(
      SimulatedCluster cluster, String backup, RestoreScope scope, PresentRows rows) {
    run(cluster, order(backup, "", "", scope, rows, false));
  }

  /** Returns the order to restore an auto snapshot. The present rows stay. */
  public static RestoreRequest ofUndo(String snapshot, boolean isPartial) {
    return ofUndo(snapshot, isPartial, PresentRows.KEEP);
  }

  /** Like the method above, with a choice about the present rows. */
  public static RestoreRequest ofUndo(String snapshot, boolean isPartial, PresentRows present) {
    return order(snapshot, "", RestoreRequest.AUTO_SNAPSHOTS, RestoreScope.ALL, present, isPartial);
  }

  private static RestoreRequest order(
      String backup,
      String time,
      String from,
      RestoreScope scope,
      PresentRows rows,
      boolean isPartial) {
    RestoreRequest.Wish no = RestoreRequest.Wish.NO;
    return new RestoreRequest(backup, time, from, scope, rows, false, isPartial, no, no, "");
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
    RestoreControl control = BackupFeature.of(cluster.node(via).parts()).restore().control();
    demand(
        cluster,
        via,
        "the restore does not begin",
        answer ->
            control.begin(request, Requester.NODE, Callback.of(_ -> answer.accept(""), answer)));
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
    Procedure clearing =
        Procedure.steps()
            .forEach(
                cluster.metadata().retired().all().stream().filter(isChosen).toList(),
                each -> retention.clear(each, Requester.NODE, "an operator has cleared it"))
            .attempt(MAX_CLEARINGS, () -> TimeUnit.SECONDS.toNanos(1));
    demand(
        cluster,
        via,
        "an auto snapshot is not cleared",
        answer ->
            clearing.run(() -> answer.accept("")).ifFailed(answer).start(cluster.shard(via, 0)));
  }

  /** Runs a command at a node until it answers with an empty text, or with a failure. */
  private static void demand(
      SimulatedCluster cluster,
      SimulatedHost via,
      String otherwise,
      Consumer<Consumer<String>> command) {
    String failure =
        cluster.result(LIMIT_NANOS, answer -> cluster.execute(via, () -> command.accept(answer)));
    if (!"".equals(failure)) {
      throw new IllegalStateException(otherwise + ": " + Objects.toString(failure, "no answer"));
    }
  }

  /** Returns the newest state of the restore that a node has. */
  public static Restore last(SimulatedCluster cluster) {
    return Objects.requireNonNull(cluster.metadata().restore());
  }
}
