package io.quorate.simulation;

import io.quorate.coordinator.repair.TableRepair;
import io.quorate.coordinator.request.Coordinator;
import io.quorate.environment.Answer;
import io.quorate.environment.FileSystem.Operation;
import io.quorate.environment.Messaging;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.environment.simulated.SimulatedWorld;
import io.quorate.environment.simulated.SimulatedWorld.SimulationFailure;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.InternalTable;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.NodeInfo;
import io.quorate.metadata.RepairRounds;
import io.quorate.metadata.TableOptions;
import io.quorate.metadata.TokenAllocation;
import io.quorate.metadata.Transition;
import io.quorate.node.RunningNode;
import io.quorate.node.ownership.OwnershipPolicy;
import io.quorate.simulation.FlawedMessaging.Flaw;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A simulation that tests whether deleted rows come back. Clients write and delete rows. Meanwhile,
 * nodes are down for longer than hints are kept, hints are lost, old messages arrive a second time,
 * bits of SSTables flip, clocks jump and ownership changes. Repair rounds run every few seconds,
 * and compactions purge tombstones as early as possible.
 *
 * <p>Each run has only some kinds of faults (Groce et al., Swarm Testing, 2012), and every third
 * seed has only one. With all kinds, the repair of one fault would often hide that another fault
 * was overlooked.
 *
 * <p>With every fourth seed, values expire ({@link TimesToLive}).
 *
 * <p>Checks that no acknowledged deletion is undone, and that all replicas are equal soon after the
 * last fault.
 */
public final class DeletesSimulation {
  private static final int ROWS = 24;

  private static final long INTERVAL_MILLIS = 6_000;
  private static final long HINT_WINDOW_MILLIS = 4_000;

  /** Short, so that ranges move while one of their replicas is down. */
  private static final long LEAVE_OUT_MILLIS = 3_000;

  private static final long WORK_NANOS = TimeUnit.SECONDS.toNanos(150);

  /** The replicas must be equal after this time. */
  private static final long EQUAL_LIMIT_NANOS = TimeUnit.SECONDS.toNanos(120);

  private final SimulatedWorld world;
  private final Story story;
  private final SimulatedCluster cluster;
  private final DeletedRows rows;

  /** Null if no value expires. */
  private final @Nullable TimesToLive timesToLive;

  private final Registers metadataClient;
  private final List<String> violations = new ArrayList<>();
  private final StalledFetches fetches;
  private final int nodes;
  private final boolean isDurable;

  /** The longest pause between two faults. Frequent faults keep tombstones from being purged. */
  private final int faultPauseMillis;

  /**
   * If true, the first node never compacts. Its rows and their tombstones stay in different files.
   */
  private final boolean hasLazyNode;

  private final List<Fault> faults = new ArrayList<>();
  private final Map<SimulatedHost, List<Path>> flipped = new HashMap<>();
  private final SnapshotImports imports;
  private final Operator operator;
  private final ConditionalRegisters conditional;

  /** Number of compared rounds at the last change of the members. */
  private long comparedAtChange;

  private boolean areFaultsOver;
  private boolean isOneAway;

  /** Number of compared rounds at the time when all nodes were up again; -1 before. */
  private long healedAfter = -1;

  /** Number of compared rounds at the last restart of a node. */
  private long comparedAtReturn = -2;

  private int absences;
  private int damages;
  private int moves;

  enum Fault {
    ABSENCE,
    RESTART,
    BAD_HINTS,
    CUT,
    CLOCK_JUMP,
    DAMAGED_ROWS,
    DAMAGED_REGISTERS,
    IMPORT,
    MOVE,
    /** A node joins, leaves, or is removed or replaced. */
    MEMBERS,
    /** Small moves follow each other, most of them without a pause. Some last for many rounds. */
    CHURN
  }

  /** The negative controls. The checks must detect each of them. */
  public enum Control {
    NONE,
    /** Tombstones are purged after {@code gc_grace_seconds}. */
    PURGES_BY_AGE,
    /** Replicas accept requests that were planned before the last repair round. */
    NO_FENCE
  }

  /**
   * The result of a run.
   *
   * @param violations descriptions of the failed checks; empty if all have passed
   * @param rounds number of completed repair rounds
   * @param absences number of times that a node was down for longer than hints are kept
   * @param damages number of damaged SSTables
   * @param moves number of changes of ownership that were requested
   * @param imports number of snapshots that were imported
   * @param equalAfterMillis time after the last fault until all replicas were equal; -1: never
   * @param story a log of the run, one line per event
   */
  public record Verdict(
      long seed,
      List<String> violations,
      long deletes,
      long reads,
      long rounds,
      int absences,
      int damages,
      int moves,
      int imports,
      long equalAfterMillis,
      List<String> story) {}

  private DeletesSimulation(long seed, Control control) {
    world = new SimulatedWorld(seed);
    story = new Story(world);
    int usualNodes = 3 + world.random().nextInt(2);
    isDurable = world.random().nextInt(4) > 0;
    chooseFaults(usualNodes);
    // With five nodes, most ranges are not part of a small move.
    nodes = faults.contains(Fault.CHURN) ? 5 : usualNodes;
    fetches = new StalledFetches(world);
    cluster = new SimulatedCluster(world, nodes);
    faultPauseMillis = 8_000 << world.random().nextInt(4);
    hasLazyNode = faults.contains(Fault.DAMAGED_ROWS) && world.random().nextInt(2) == 0;
    cluster.setMemtableMaxAge(world.random().nextInt(2) == 0 ? 1_000_000 : 2_000);
    cluster.setRepairInterval(INTERVAL_MILLIS);
    cluster.setHintWindow(HINT_WINDOW_MILLIS);
    cluster.setOwnershipPolicy(new OwnershipPolicy(LEAVE_OUT_MILLIS, 0));
    cluster.filterMessaging((host, messaging) -> {
      Messaging late = new LateMessaging(fetches.filter(messaging), cluster, host);
      return control == Control.NO_FENCE
          ? new FlawedMessaging(late, cluster, host, Flaw.NO_FENCE)
          : late;
    });
    metadataClient = new Registers(cluster, new History());
    imports = new SnapshotImports(cluster, story);
    operator = new Operator(cluster, 3, 1, true, story);
    conditional = new ConditionalRegisters(cluster);
    TableOptions usual = hasLazyNode ? SmallRows.compactedOnRequest() : TableOptions.DEFAULT;
    TimesToLive ttls =
        valuesExpire(seed) && control == Control.NONE ? new TimesToLive(world) : null;
    timesToLive = ttls;
    TableOptions options = control == Control.PURGES_BY_AGE ? SmallRows.purgedAfter(15) : usual;
    rows =
        ttls == null
            ? new DeletedRows(cluster, ROWS, options, isDurable, () -> 0)
            : new DeletedRows(cluster, ROWS, ttls.options(!hasLazyNode), isDurable, ttls::next);
  }

  static boolean valuesExpire(long seed) {
    return seed % 4 == 1;
  }

  private void chooseFaults(int usualNodes) {
    int percent = 15 + world.random().nextInt(60);

    while (faults.isEmpty()) {
      for (Fault fault : Fault.values()) {
        if (world.random().nextInt(100) < percent && isTolerated(fault, usualNodes)) {
          faults.add(fault);
        }
      }
    }
    if (world.seed() % 3 == 0) {
      faults.retainAll(List.of(faults.get(world.random().nextInt(faults.size()))));
    }
  }

  /** Returns the kinds of faults of a seed, without running it. */
  static List<Fault> faultsOf(long seed) {
    return new DeletesSimulation(seed, Control.NONE).faults;
  }

  /** Returns whether the cluster keeps its promises under a fault and those that were chosen. */
  private boolean isTolerated(Fault fault, int usualNodes) {
    return switch (fault) {
      case MOVE -> isDurable && usualNodes > 3;
      case CHURN -> isDurable && !faults.contains(Fault.MEMBERS);
      // A damaged file and a lost node may have been the only two copies of a write.
      case MEMBERS ->
          isDurable
              && !faults.contains(Fault.DAMAGED_ROWS)
              && !faults.contains(Fault.DAMAGED_REGISTERS)
              && !faults.contains(Fault.MOVE);
      case DAMAGED_REGISTERS -> isDurable && world.random().nextInt(3) == 0;
      default -> true;
    };
  }

  /** Runs the simulation with one seed. */
  public static Verdict run(long seed, Control control) {
    return new DeletesSimulation(seed, control).run();
  }

  private Verdict run() {
    long equalAfterNanos = -1;
    try {
      cluster.startAll();
      rows.creation(3).forEach(metadataClient::change);
      story.tell(nodes + " nodes; writes go to " + (isDurable ? "the commit log" : "memory"));
      story.tell("faults: " + faults);
      if (timesToLive != null) {
        story.tell(timesToLive.toString());
      }
      if (faults.contains(Fault.IMPORT)) {
        metadataClient.change(imports.creation());
      }
      if (faults.contains(Fault.DAMAGED_REGISTERS)) {
        metadataClient.create(3);
        metadataClient.change(ConditionalRegisters.creation());
        conditional.begin(2);
      }
      if (faults.contains(Fault.MEMBERS)) {
        operator.end(); // it makes plans only on request
        operator.begin();
      }
      rows.begin();
      compactNow();
      fault();
      if (faults.contains(Fault.CHURN)) {
        churn();
      }
      world.runFor(WORK_NANOS);
      areFaultsOver = true;
      rows.end();
      imports.end();
      conditional.end();
      story.tell("everything heals");
      cluster.hosts().forEach(host -> host.disk().heal());
      world.links().heal();
      fetches.stall(0);
      await(() -> allServe() && operator.isIdle(), TimeUnit.SECONDS.toNanos(90));
      findDamage();
      long begin = world.nowNanos();
      if (await(this::isCalm, EQUAL_LIMIT_NANOS)) {
        equalAfterNanos = world.nowNanos() - begin;
        if (timesToLive != null) { // no value may expire between the reads of two replicas
          world.runFor(TimeUnit.SECONDS.toNanos(TimesToLive.LONG_SECONDS));
        }
        rows.checkAll();
        imports.otherKeys().forEach(rows::checkEqual);
        cluster.dataHosts().forEach(this::checkEqual);
      } else {
        violations.add("the replicas are not compared: " + rounds() + waiting());
      }
    } catch (SimulationFailure | IllegalStateException e) {
      violations.add(String.valueOf(e.getMessage()));
    }
    violations.addAll(rows.violations());
    if (conditional.anomaly() != null) {
      violations.add("conditional updates are not linearisable: " + conditional.anomaly());
    }
    violations.forEach(story::tell);
    return new Verdict(
        world.seed(),
        violations,
        rows.deletes(),
        rows.reads(),
        rounds().compared(),
        absences,
        damages,
        moves,
        imports.count(),
        equalAfterNanos < 0 ? -1 : TimeUnit.NANOSECONDS.toMillis(equalAfterNanos),
        story.lines());
  }

  /** Runs until a condition holds. The condition is checked ten times a second. */
  private boolean await(BooleanSupplier condition, long limitNanos) {
    long end = world.nowNanos() + limitNanos;
    while (!condition.getAsBoolean()) {
      if (world.nowNanos() >= end) {
        return false;
      }
      world.runFor(TimeUnit.MILLISECONDS.toNanos(100));
    }
    return true;
  }

  private boolean allServe() {
    return cluster.hosts().stream().allMatch(cluster::serves);
  }

  /** Lets the nodes read their files. A flipped bit is found only when its block is read. */
  private void findDamage() {
    for (SimulatedHost host : cluster.hosts()) {
      if (cluster.serves(host)) {
        for (UUID table : List.of(DeletedRows.TABLE_ID, InternalTable.REGISTERS.id())) {
          cluster.node(host).engine().maintenance().verify(table, Answer.ended(() -> {}));
        }
      }
    }
  }

  private String waiting() {
    StringBuilder waiting = new StringBuilder();
    for (SimulatedHost host : cluster.hosts()) {
      if (cluster.serves(host)) {
        String what = cluster.node(host).parts().rounds().waitsFor();
        waiting.append(what == null ? "" : "; " + host.name() + " waits for " + what);
      }
    }
    return waiting.toString();
  }

  private ClusterMetadata metadata() {
    for (SimulatedHost host : cluster.hosts()) {
      if (cluster.serves(host)) {
        return cluster.node(host).coordinator().metadata();
      }
    }
    return ClusterMetadata.EMPTY;
  }

  private RepairRounds rounds() {
    return metadata().repairRounds();
  }

  /**
   * Returns whether all faults have been repaired: a round that began after the last fault is
   * complete, and no node lacks data.
   */
  private boolean isCalm() {
    boolean allServe = allServe();
    if (!allServe || healedAfter < 0) {
      healedAfter = allServe ? rounds().compared() : -1;
      return false;
    }
    RepairRounds now = rounds();
    return !metadata().isChanging()
        && now.compared() >= healedAfter + 2
        && now.absences().isEmpty()
        && now.held().isEmpty()
        && now.compareSince().isEmpty()
        && cluster.hosts().stream()
            .allMatch(host -> cluster.node(host).engine().repairState().damagedTokens().isEmpty());
  }

  /** Compares checksums of all bytes of the rows whose first replica is a node. */
  private void checkEqual(SimulatedHost host) {
    List<TableRepair.Report> reports = new ArrayList<>();

    TableRepair.Scope all = TableRepair.Scope.ofAll(DeletedRows.TABLE_ID, true, () -> 0);
    cluster.node(host).parts().repairs().add(all, false, () -> false, token -> {}, reports::add);
    world.runUntil(() -> !reports.isEmpty(), TimeUnit.SECONDS.toNanos(60));
    if (reports.isEmpty()) {
      violations.add("the last comparison does not end");
    } else if (reports.getFirst().differences() > 0 || !reports.getFirst().problems().isEmpty()) {
      violations.add("the replicas differ: " + reports.getFirst());
    }
  }

  // ---------------------------------------------------------------------------------------------

  /** Compacts the rows of a random node, so that tombstones are purged as early as possible. */
  private void compactNow() {
    world.after(
        TimeUnit.MILLISECONDS.toNanos(200 + world.random().nextInt(3_000)),
        () -> {
          List<SimulatedHost> hosts = cluster.dataHosts();
          int index = world.random().nextInt(hosts.size());
          RunningNode node = cluster.process(hosts.get(index));
          if (node != null && (index > 0 || !hasLazyNode)) {
            node.engine().maintenance().compact(DeletedRows.TABLE_ID, Answer.ended(() -> {}));
          }
          if (!areFaultsOver) {
            compactNow();
          }
        });
  }

  private void fault() {
    world.after(
        TimeUnit.MILLISECONDS.toNanos(500 + world.random().nextInt(faultPauseMillis)),
        () -> {
          if (!areFaultsOver) {
            oneFault();
            fault();
          }
        });
  }

  private void oneFault() {
    List<SimulatedHost> hosts = cluster.dataHosts();
    SimulatedHost victim = hosts.get(world.random().nextInt(hosts.size()));
    if (!cluster.serves(victim)) {
      return;
    }
    switch (faults.get(world.random().nextInt(faults.size()))) {
      case ABSENCE -> {
        cut(victim, 10_000); // so the node often has hints when it goes
        world.after(TimeUnit.SECONDS.toNanos(4), () -> goAway(victim, true));
      }
      case RESTART -> goAway(victim, false);
      case BAD_HINTS -> failHints(victim);
      case CUT -> cut(victim, 12_000);
      case CLOCK_JUMP -> {
        int millis = world.random().nextInt(800) - 400;
        story.tell("the clock of " + victim.name() + " jumps by " + millis + " ms");
        victim.jumpClock(TimeUnit.MILLISECONDS.toMicros(millis));
      }
      case DAMAGED_ROWS -> damage(hasLazyNode ? hosts.getFirst() : victim, DeletedRows.TABLE_ID);
      // Always the same node: registers cannot be restored if most of their replicas are damaged.
      case DAMAGED_REGISTERS -> damage(hosts.getFirst(), InternalTable.REGISTERS.id());
      case IMPORT -> {
        if (world.random().nextInt(3) == 0) {
          imports.importOtherRows(victim);
        } else {
          imports.importOwnRows(victim);
        }
      }
      case MOVE -> move(victim);
      case MEMBERS -> changeMembers();
      case CHURN -> {} // it has a pace of its own
    }
  }

  /** Lets a node create hints that it cannot write, or cannot read for a long time. */
  private void failHints(SimulatedHost victim) {
    boolean areLost = world.random().nextInt(2) == 0;
    story.tell(victim.name() + (areLost ? " loses hints" : " cannot read its hints"));
    victim.disk().fail(areLost ? Operation.WRITE : Operation.READ, "hints");
    world.after(TimeUnit.SECONDS.toNanos(areLost ? 3 : 50), () -> victim.disk().heal());
    cut(victim, 6_000);
  }

  private void cut(SimulatedHost from, int mostMillis) {
    List<SimulatedHost> hosts = cluster.dataHosts();
    SimulatedHost to = hosts.get(world.random().nextInt(hosts.size()));
    if (!to.equals(from)) {
      story.tell(from.name() + " does not reach " + to.name());
      world.links().cutOneWay(from.name(), to.name());
      world.after(
          TimeUnit.MILLISECONDS.toNanos(world.random().nextInt(mostMillis)),
          () -> world.links().heal());
    }
  }

  /**
   * Changes the members. Mostly, tombstones of the moved rows are purged before the next change.
   */
  private void changeMembers() {
    boolean isDue = rounds().compared() >= comparedAtChange + 3 || world.random().nextInt(4) == 0;
    if (operator.isIdle() && !isOneAway && isDue) {
      comparedAtChange = rounds().compared();
      stallSometimes();
      operator.planOnce();
      moves += operator.isIdle() ? 0 : 1;
    }
  }

  /**
   * Stops a node, often for longer than hints are kept. Only one node is down at a time. Without a
   * commit log, the node loses its last writes. Then no other node may fail before the replicas
   * have been compared.
   */
  private void goAway(SimulatedHost victim, boolean isLong) {
    boolean isRestored = isDurable || rounds().compared() >= comparedAtReturn + 2;
    if (areFaultsOver || isOneAway || !cluster.serves(victim) || !isRestored) {
      return;
    }
    isOneAway = true;

    int millis = isLong ? 8_000 + world.random().nextInt(60_000) : world.random().nextInt(4_000);
    absences += isLong ? 1 : 0;
    story.tell(victim.name() + " is away for " + millis + " ms");
    if (world.random().nextInt(2) == 0 && isDurable) {
      victim.crash();
    } else {
      victim.kill();
    }
    world.after(
        TimeUnit.MILLISECONDS.toNanos(millis),
        () -> {
          story.tell(victim.name() + " is back");
          comparedAtReturn = rounds().compared();
          if (operator.isWanted(victim) && !victim.isUp()) {
            victim.disk().heal(); // a node does not start with hints that it cannot read
            cluster.start(victim);
          }
          isOneAway = false;
        });
  }

  /** Gives a node more or fewer tokens. Later it may become a replica of the same rows again. */
  private void move(SimulatedHost victim) {
    ClusterMetadata metadata = metadata();
    if (metadata.isChanging()) {
      return;
    }
    NodeInfo node = metadata.node(cluster.node(victim).coordinator().localHostId());
    if (node != null) {
      int tokens = 2 + world.random().nextInt(14);
      NodeInfo moved =
          node.movedTo(
              node.rack(),
              TokenAllocation.chooseForWeight(
                  metadata.nodes(), node, tokens, metadata.allocationGoal(node.datacenter())));
      story.tell(victim.name() + " gets " + tokens + " tokens instead of " + node.tokens().size());
      beginMove(victim, moved);
    }
  }

  private void beginMove(SimulatedHost via, NodeInfo moved) {
    stallSometimes();
    metadataClient.attempt(
        via,
        MetadataChange.BeginTransition.of(Transition.Kind.MOVE, moved, false),
        outcome -> moves += outcome == History.Outcome.OK ? 1 : 0);
  }

  private void stallSometimes() {
    if (world.random().nextInt(3) == 0) {
      int millis = world.random().nextInt(50_000);
      story.tell("fetches stall for " + millis + " ms");
      fetches.stall(TimeUnit.MILLISECONDS.toNanos(millis));
    }
  }

  /** Replaces one token of a random node whenever no change of ownership is in progress. */
  private void churn() {
    if (areFaultsOver) {
      return;
    }
    int millis = 500;
    List<SimulatedHost> hosts = cluster.dataHosts();
    SimulatedHost host = hosts.get(world.random().nextInt(hosts.size()));
    Coordinator via = cluster.serves(host) ? cluster.node(host).coordinator() : null;
    NodeInfo node = via == null ? null : via.metadata().node(via.localHostId());
    if (via != null && node != null && !via.metadata().isChanging()) {
      List<Long> tokens = new ArrayList<>(node.tokens());
      tokens.set(world.random().nextInt(tokens.size()), world.random().nextLong());
      Collections.sort(tokens);
      story.tell(host.name() + " replaces one of its tokens");
      beginMove(host, node.movedTo(node.rack(), tokens));
      millis += world.random().nextInt(4) == 0 ? world.random().nextInt(20_000) : 0;
    }
    world.after(TimeUnit.MILLISECONDS.toNanos(millis), this::churn);
  }

  /** Flips a bit in an SSTable. Does nothing if another replica may lack rows. */
  private void damage(SimulatedHost victim, UUID table) {
    boolean areOthersWhole =
        cluster.hosts().stream()
            .allMatch(host ->
                cluster.serves(host)
                    && cluster.node(host).engine().repairState().damagedTokens().isEmpty());
    List<Path> files =
        victim.disk().files().stream()
            .filter(file -> file.toString().contains("/tables/" + table))
            .filter(file -> file.toString().endsWith(".sst"))
            .sorted()
            .toList();
    if (!areOthersWhole || files.isEmpty() || isOneAway || !rounds().absences().isEmpty()) {
      return;
    }
    if (cluster.hosts().stream().filter(host -> host != victim && isDamaged(host)).count() > 1) {
      return; // the victim may have the last copy of a row
    }
    Path file = files.get(world.random().nextInt(files.size()));
    try {
      victim.disk().flipBit(file);
      flipped.computeIfAbsent(victim, host -> new ArrayList<>()).add(file);
      damages++;
      story.tell("a bit flips in " + file + " of " + victim.name());
    } catch (IOException e) {
      story.tell(file + " is gone");
    }
  }

  /** Returns whether a node still uses a file with a flipped bit. It may not know this yet. */
  private boolean isDamaged(SimulatedHost host) {
    return flipped.getOrDefault(host, List.of()).stream().anyMatch(host.disk().files()::contains);
  }
}
