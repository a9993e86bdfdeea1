package io.quorate.simulation;

import io.quorate.environment.Answer;
import io.quorate.environment.Done;
import io.quorate.environment.simulated.SimulatedBucket;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.environment.simulated.SimulatedWorld;
import io.quorate.metadata.BackupOrder;
import io.quorate.metadata.BackupSchedule;
import io.quorate.metadata.BackupState;
import io.quorate.metadata.KeptBackup;
import io.quorate.node.backup.BackupControl;
import io.quorate.node.backup.BackupFolder;
import io.quorate.node.backup.BackupSweep;
import io.quorate.protocol.ConsistencyLevel;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongFunction;

/**
 * A run in which a cluster makes and deletes backups while clients write, and while its nodes, its
 * network and its store fail. With odd seeds, nodes also join and leave.
 *
 * <p>It checks that each kept backup can be read at any time, and has the rows that were
 * acknowledged before it began. In the end, the store must have nothing but the kept backups.
 */
public final class BackupRun implements LongFunction<List<String>> {
  private static final int WORK_SECONDS = 70;

  /**
   * Returns the violations, and then a line with the numbers of complete backups, of those without
   * some node, and of failed ones.
   */
  @Override
  public List<String> apply(long seed) {
    return new Run(seed).run();
  }

  private static final class Run {
    private final BackupCluster backups;
    private final SimulatedCluster cluster;
    private final SimulatedWorld world;
    private final Set<String> violations = new LinkedHashSet<>();
    private final List<Integer> acknowledged = new ArrayList<>();

    /** The number of acknowledged rows when a backup was first seen, by its time of creation. */
    private final Map<Long, Integer> rowsBefore = new HashMap<>();

    private final List<BackupState> states = new ArrayList<>();
    private final Set<Long> completed = new TreeSet<>();
    private final Set<Long> leftOut = new TreeSet<>();
    private final Set<Long> failed = new TreeSet<>();
    private boolean isWorking = true;
    private boolean isChecking;
    private int lossPercent;
    private boolean isRefusing;
    private int nextKey;

    Run(long seed) {
      // Slow uploads, so that faults hit them.
      backups =
          new BackupCluster(seed, 4, 3, nodes -> nodes.setBackups(BackupCluster.config(4_000)));
      cluster = backups.cluster;
      world = backups.world;
    }

    List<String> run() {
      Story story = new Story(world);
      Operator operator = new Operator(cluster, 4, 1, false, story);
      Faults faults = new Faults(cluster, 5_000, operator::isWanted, story);
      backups.command(
          cluster.hosts().getFirst(),
          (control, answer) -> control.schedule(new BackupSchedule(4, 0, 2, 0), answer));
      backups.bucket.observe(this::beforeRequest);
      world.afterEachStep(this::noteBackups);
      faults.begin();
      if (world.seed() % 2 == 1) {
        operator.begin();
      }
      repeat(200, this::write);
      repeat(3_000, this::act);
      repeat(1_000, this::checkKept);
      repeat(2_000, this::sweepLate);
      world.runFor(TimeUnit.SECONDS.toNanos(WORK_SECONDS));

      isWorking = false;
      lossPercent = 0;
      isRefusing = false;
      faults.end();
      operator.end();
      backups.await(() -> cluster.hosts().stream().allMatch(cluster::serves) && operator.isIdle());
      // The backups from the time of the faults are kept.
      while (backups.state().schedule().isOn()) { // the ring may have no leader yet
        backups.command(
            cluster.hosts().getFirst(),
            (control, answer) -> control.schedule(BackupSchedule.NONE, answer));
        world.runFor(TimeUnit.SECONDS.toNanos(1));
      }
      world.runFor(TimeUnit.SECONDS.toNanos(20)); // until no node is paused
      backups.awaitIdle();
      String failure = backups.backUp(cluster.hosts().getFirst(), "last");
      if (!failure.isEmpty()) {
        violations.add("a backup fails without faults: " + failure);
      }
      backups.awaitIdle();
      world.runFor(TimeUnit.SECONDS.toNanos(2));
      checkKept();
      if (violations.isEmpty()) {
        checkLeftovers();
        checkRows();
      }
      List<String> lines = new ArrayList<>(violations);
      lines.add(completed.size() + " " + leftOut.size() + " " + failed.size());
      return lines;
    }

    private void repeat(int spreadMillis, Runnable task) {
      world.after(
          TimeUnit.MILLISECONDS.toNanos(1 + world.random().nextInt(spreadMillis)),
          () -> {
            if (isWorking) {
              task.run();
              repeat(spreadMillis, task);
            }
          });
    }

    private void atSomeNode(Consumer<SimulatedHost> task) {
      List<SimulatedHost> hosts = backups.serving();
      if (!hosts.isEmpty()) {
        task.accept(hosts.get(world.random().nextInt(hosts.size())));
      }
    }

    private void write() {
      int key = nextKey++;
      atSomeNode(host ->
          backups.table.write(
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
      if (cluster.serves(host)) {
        BackupState state = cluster.node(host).coordinator().metadata().backups();
        if (state.running() != null) {
          rowsBefore.putIfAbsent(state.running().createdMillis(), acknowledged.size());
        } else if (state.failure() != null) {
          failed.add(state.failure().createdMillis());
        }
      }
    }

    /** A command of the operator, or a fault of the store or of a node that lasts long. */
    private void act() {
      atSomeNode(host -> {
        BackupControl control = cluster.node(host).parts().backups();
        Answer<Done, String> ignored = Answer.ended(() -> {});
        List<KeptBackup> kept = backups.state().kept();
        // Names are used again and again.
        String name = "manual" + world.random().nextInt(2);
        Consumer<Runnable> there = cluster.shard(host, 0)::execute;
        switch (world.random().nextInt(16)) {
          case 0, 1 ->
              there.accept(
                  () -> control.begin(new BackupOrder(name, "", "", false, false), ignored));
          case 2 ->
              there.accept(() ->
                  control.begin(
                      new BackupOrder(name, BackupCluster.KEYSPACE, "t", false, false), ignored));
          case 3, 4, 5, 6 -> {
            if (!kept.isEmpty()) {
              String victim = kept.get(world.random().nextInt(kept.size())).name();
              there.accept(() -> control.delete(victim, true, ignored));
            }
          }
          case 7 -> there.accept(() -> control.cancel(ignored));
          case 8, 9 ->
              there.accept(() ->
                  cluster
                      .node(host)
                      .engine()
                      .maintenance()
                      .compact(backups.table.table().id(), Answer.ended(() -> {})));
          case 10 -> host.pause(TimeUnit.SECONDS.toNanos(5 + world.random().nextInt(10)));
          case 11 -> {
            isRefusing = true;
            world.after(
                TimeUnit.SECONDS.toNanos(world.random().nextInt(20)), () -> isRefusing = false);
          }
          case 12 -> there.accept(() -> cluster.node(host).raft().handOver());
          default -> lossPercent = world.random().nextInt(2) * world.random().nextInt(8);
        }
      });
    }

    /**
     * Sweeps by an old state, as a node does that was paused in the middle of a sweep. The
     * simulator cannot do that by itself, because it pauses a node only between two tasks.
     */
    private void sweepLate() {
      states.add(backups.state());
      BackupState old = states.get(Math.max(0, states.size() - 1 - world.random().nextInt(20)));
      try {
        new BackupSweep(new BackupFolder(backups.store(), ""), old).run(host -> true);
      } catch (IOException e) {
        // The store fails, or a backup of the old state is gone. A sweep may end anywhere.
      }
    }

    private void beforeRequest(SimulatedBucket.Request request, String key) throws IOException {
      backups.bucket.lose(isChecking ? 0 : lossPercent / 100.0);
      if (isRefusing && !isChecking) {
        throw new IOException(key + ": access is denied");
      }
    }

    /** Checks the kept backups, and those that a cluster with nothing but the store would list. */
    private void checkKept() {
      isChecking = true;
      Set<String> names = new TreeSet<>(backups.sealed());
      BackupState state = backups.state();
      for (KeptBackup backup : state.kept()) {
        completed.add(backup.number());
        if (backup.leftOut() > 0) {
          leftOut.add(backup.number());
        }
        if (!isWorking) { // else the nodes that serve may not know of a deletion yet
          names.add(backup.name());
        }
      }
      for (String name : names) {
        try {
          backups.objectsOf(name);
        } catch (IOException e) {
          violations.add("backup " + name + " is not complete: " + e.getMessage());
        }
      }
      isChecking = false;
    }

    private void checkLeftovers() {
      Set<String> rest = new TreeSet<>(backups.bucket.keys());
      rest.remove("OWNER");
      try {
        for (KeptBackup backup : backups.state().kept()) {
          rest.removeAll(backups.objectsOf(backup.name()));
        }
        for (SimulatedHost host : cluster.hosts()) {
          host.disk()
              .list(Path.of("/data/storage/snapshots"))
              .forEach(name -> rest.add(host.name() + ": " + name));
        }
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
      if (!rest.isEmpty() || backups.bucket.unfinishedUploads() > 0) {
        violations.add(
            "left over: " + rest + ", and " + backups.bucket.unfinishedUploads() + " uploads");
      }
    }

    private void checkRows() {
      for (KeptBackup backup : backups.state().kept()) {
        List<Integer> expected =
            acknowledged.subList(0, rowsBefore.getOrDefault(backup.createdMillis(), 0));
        List<Integer> missing = backups.missingAfterRestore(backup.name(), expected);
        if (!missing.isEmpty()) {
          violations.add("backup " + backup.name() + " lacks the rows " + missing);
        }
      }
    }
  }
}
