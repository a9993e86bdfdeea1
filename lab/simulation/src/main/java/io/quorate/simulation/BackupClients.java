package io.quorate.simulation;

import io.quorate.backup.BackupFolder;
import io.quorate.backup.BackupSweep;
import io.quorate.backup.feature.BackupFeature;
import io.quorate.environment.Callback;
import io.quorate.environment.Done;
import io.quorate.environment.ObjectStore;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.metadata.backup.BackupRequest;
import io.quorate.metadata.backup.BackupSchedule;
import io.quorate.metadata.backup.BackupState;
import io.quorate.metadata.backup.KeptBackup;
import io.quorate.metadata.backup.RestoreRequest;
import io.quorate.metadata.backup.RestoreScope;
import io.quorate.node.RunningNode;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.QueryParameters;
import io.quorate.simulation.cluster.CqlClient;
import io.quorate.simulation.cluster.LoggedBatches;
import io.quorate.simulation.cluster.SimulatedBackups;
import io.quorate.simulation.cluster.SimulatedRestore;
import io.quorate.simulation.cluster.SnapshotImports;
import io.quorate.simulation.cluster.Story;
import io.quorate.simulation.model.RandomQuery;
import io.quorate.sstable.snapshot.Exports;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Makes, cancels and deletes backups while a client writes. Each kept backup must be readable at
 * any time, and have the rows that were acknowledged before it began, and no half of a logged
 * batch. Changes of the schema meet the cuts. In the end, the store must have nothing but the kept
 * backups.
 */
final class BackupClients extends SimulatedBackups implements Actor {
  private static final List<String> CHANGES =
      List.of(
          "CREATE TABLE IF NOT EXISTS ks.changing (k int PRIMARY KEY)",
          "INSERT INTO ks.changing (k) VALUES (1)",
          "INSERT INTO ks.changing (k) VALUES (2)",
          "TRUNCATE ks.changing",
          "DROP TABLE IF EXISTS ks.changing");

  private final Story story;
  private final LoggedBatches batches = new LoggedBatches(cluster, KEYSPACE);
  private final CqlClient client = new CqlClient(cluster);
  private final ObjectStore storeWithKeys;
  private final List<Integer> acknowledged = new ArrayList<>();

  /** The number of acknowledged rows when a backup was first seen, by its time of creation. */
  private final Map<Long, Integer> rowsBefore = new HashMap<>();

  private final List<BackupState> states = new ArrayList<>();
  private final Set<Long> completed = new TreeSet<>();
  private final Set<Long> failed = new TreeSet<>();
  private int nextKey;
  private boolean isWorking;

  BackupClients(Simulation run) {
    super(run.cluster);
    story = run.story;
    storeWithKeys =
        BackupFeature.of(cluster.node(cluster.hosts().getFirst()).parts()).backup().store();
  }

  @Override
  public ObjectStore store() {
    return storeWithKeys;
  }

  @Override
  public void create(Simulation run) {
    run.schema.create(table.table());
    run.schema.create(KEYSPACE, List.of(batches.creation(), CHANGES.getFirst()));
    run.afterEachStep(this::noteBackups);
    schedule(new BackupSchedule(4, 0, 2, 0));
  }

  @Override
  public void begin(Simulation run) {
    isWorking = true;
    run.repeat(200, this::write);
    run.repeat(800, batches::send);
    run.repeat(
        4_800,
        () -> {
          // These commands are faults: no server could complete a backup that is always cancelled.
          if (!run.faults.areOver()) {
            atSomeNode(this::act);
          }
        });
    run.repeat(1_000 * run.crowd(), () -> run.faults.disks.spareStore(() -> checkKept(false)));
    run.repeat(2_000 * run.crowd(), this::sweepLate);
  }

  /** Ends the schedule soon, so that the backups from the time of the faults are kept. */
  @Override
  public void end() {
    isWorking = false;
    atSomeNode(host ->
        give(
            cluster,
            host,
            control ->
                control.schedule(null, BackupSchedule.NONE, true, Callback.ended(() -> {}))));
  }

  @Override
  public void check(Simulation run) throws IOException {
    schedule(BackupSchedule.NONE);
    run.runSeconds(15); // until each node knows that the others are up
    awaitIdle();
    String failure = backUp(serving().getFirst(), "last");
    if (!failure.isEmpty()) {
      story.violate("a backup fails without faults: " + failure);
    }
    awaitIdle();
    run.runSeconds(2);
    checkKept(true);
    if (story.violations().isEmpty()) {
      checkLeftovers(run.has(Setting.LOG_ARCHIVE));
      checkRows();
      checkBatches(run);
    }
  }

  private void schedule(BackupSchedule schedule) {
    String refusal =
        command(
            serving().getFirst(),
            (control, answer) -> control.schedule(null, schedule, true, answer));
    if (!refusal.isEmpty()) {
      throw new Simulation.Stuck("a schedule is refused without faults: " + refusal);
    }
  }

  /** Gives a random command. The names of backups are used again and again. */
  private void act(SimulatedHost host) {
    RunningNode node = cluster.node(host);
    Callback<Done, String> ignored = Callback.ended(() -> {});
    List<KeptBackup> kept = state().kept();
    String name = "manual" + world.random().nextInt(2);
    String victim = kept.isEmpty() ? name : RandomQuery.any(kept, world.random()).name();
    give(
        cluster,
        host,
        control -> {
          switch (world.random().nextInt(10)) {
            case 0, 1 -> control.begin(new BackupRequest(name, "", "", false, false), ignored);
            case 2 -> control.begin(new BackupRequest(name, KEYSPACE, "t", false, false), ignored);
            case 3, 4, 5, 6 -> control.delete(victim, true, ignored);
            case 7 -> control.cancel(ignored);
            default ->
                node.engine().maintenance().compact(table.table().id(), Callback.ended(() -> {}));
          }
        });
  }

  private void atSomeNode(Consumer<SimulatedHost> task) {
    List<SimulatedHost> hosts = serving();
    if (!hosts.isEmpty()) {
      task.accept(RandomQuery.any(hosts, world.random()));
    }
  }

  private void write() {
    int key = nextKey++;
    atSomeNode(host ->
        table.write(
            host,
            key,
            1,
            1,
            ConsistencyLevel.QUORUM,
            isWritten -> {
              if (isWritten) {
                acknowledged.add(key);
              }
            }));
  }

  private void noteBackups(SimulatedHost host) {
    if (batches.followPause(host) && isWorking) {
      String cql = RandomQuery.any(CHANGES, world.random());
      client.send(host, cql, QueryParameters.of(ConsistencyLevel.QUORUM), _ -> {});
    }
    if (cluster.serves(host)) {
      BackupState state = cluster.metadata(host).backups();
      if (state.running() != null) {
        rowsBefore.putIfAbsent(state.running().createdMillis(), acknowledged.size());
      } else if (state.failure() != null && failed.add(state.failure().createdMillis())) {
        story.count("failed_backups");
      }
    }
  }

  /**
   * Sweeps by an old state, as a node does that was paused in the middle of a sweep. The simulator
   * cannot do that by itself, because it pauses a node only between two tasks.
   */
  private void sweepLate() {
    states.add(state());
    BackupState old = states.get(Math.max(0, states.size() - 1 - world.random().nextInt(20)));
    try {
      new BackupSweep(new BackupFolder(store(), ""), old).run(host -> true, () -> {}, false);
    } catch (IOException e) {
      // The store fails, or a backup of the old state is gone. A sweep may end anywhere.
    }
  }

  /** Checks the kept backups, and those that a cluster with nothing but the store would list. */
  private void checkKept(boolean isSettled) {
    Set<String> names = new TreeSet<>(sealed());
    BackupState state = state();
    for (KeptBackup backup : state.kept()) {
      if (completed.add(backup.number())) {
        story.count("complete_backups");
        story.count("backups_without_a_node", backup.leftOut() > 0 ? 1 : 0);
      }
      if (isSettled) { // else the nodes that serve may not know of a deletion yet
        names.add(backup.name());
      }
    }
    for (String name : names) {
      try {
        objectsOf(name);
      } catch (IOException e) {
        story.violate("a backup is not complete: " + name + ": " + e.getMessage());
      }
    }
  }

  private void checkLeftovers(boolean hasLogs) throws IOException {
    Set<String> rest = new TreeSet<>(bucket.keys());
    rest.removeIf(key -> key.equals("OWNER") || key.startsWith("heartbeats/"));
    // Archived logs belong to no single backup. PointInTimeTest checks when they are deleted.
    rest.removeIf(key -> hasLogs && key.contains("/log/"));
    for (KeptBackup backup : state().kept()) {
      rest.removeAll(objectsOf(backup.name()));
      if (!state().keepsLogsOf(backup)) {
        String mark = "/%s@%d.logs".formatted(backup.name(), backup.number());
        rest.removeIf(key -> key.startsWith("expired/") && key.endsWith(mark));
      }
    }
    for (SimulatedHost host : cluster.dataHosts()) {
      host.disk().list(Path.of("/data/storage/snapshots")).stream()
          .filter(name -> !name.startsWith(SnapshotImports.PREFIX))
          .forEach(name -> rest.add(host.name() + ": " + name));
    }
    bucket.unfinishedUploads().forEach(key -> rest.add("an upload of " + key));
    if (!rest.isEmpty()) {
      story.violate("left over: " + rest);
    }
  }

  private void checkRows() {
    for (KeptBackup backup : state().kept()) {
      if (backup.request().acceptsGaps()) {
        continue; // it promises no row
      }
      List<Integer> expected =
          acknowledged.subList(0, rowsBefore.getOrDefault(backup.createdMillis(), 0));
      List<Integer> missing = missingAfterRestore(backup.name(), expected);
      story.count("restored_rows", expected.size());
      if (!missing.isEmpty()) {
        story.violate("a backup lacks rows: " + backup.name() + ": " + missing);
      }
    }
  }

  private void checkBatches(Simulation run) throws IOException {
    Exports folder = new BackupFolder(store(), "").exports();
    for (KeptBackup backup : state().kept()) {
      if (backup.request().hasAllKeyspaces() && !backup.request().acceptsGaps()) {
        String copy = "batches_" + backup.number();
        RestoreScope scope = new RestoreScope(KEYSPACE, null, copy, null);
        SimulatedRestore.run(cluster, backup.name(), scope, RestoreRequest.PresentRows.KEEP);
        BankRestores.checkBatches(run, batches, folder, backup, batches.cutOf(backup), copy);
      }
    }
  }
}
