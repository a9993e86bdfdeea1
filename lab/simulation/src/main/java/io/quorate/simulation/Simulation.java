package io.quorate.simulation;

import io.quorate.environment.Done;
import io.quorate.environment.Randomness;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.environment.simulated.SimulatedWorld;
import io.quorate.environment.simulated.SimulatedWorld.SimulationFailure;
import io.quorate.environment.steps.IrreversibleStep;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.simulation.availability.AvailabilityChecker;
import io.quorate.simulation.cluster.BatchCopies;
import io.quorate.simulation.cluster.MetadataChecker;
import io.quorate.simulation.cluster.ReachedSteps;
import io.quorate.simulation.cluster.SimulatedBackups;
import io.quorate.simulation.cluster.SimulatedCluster;
import io.quorate.simulation.cluster.Story;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * One run of a {@link Recipe}: start the cluster, disturb it while clients work, heal it, and
 * check. The {@link MetadataChecker} looks at every step, the {@link AvailabilityChecker} at every
 * request, {@link Liveness} checks that the cluster recovers, and each {@link Actor} checks the
 * answers of its workload.
 *
 * <p>A run uses one thread, and shares nothing with other runs.
 */
public final class Simulation {
  /** A node that leaves has a minute to transfer its hints, and another node may wait for it. */
  static final int SETTLE_SECONDS = 240;

  static final int PROGRESS_SECONDS = 30;

  final Recipe recipe;
  final SimulatedWorld world;
  final SimulatedCluster cluster;
  final Story story;
  final TransactionClients clients;
  final SimulatedSchema schema;
  final Faults faults;
  final BatchCopies batchCopies;
  private final MetadataChecker metadataChecker;
  private final AvailabilityChecker availability;
  final Liveness liveness;
  private final ReachedSteps steps;
  private final List<Actor> actors = new ArrayList<>();
  private Consumer<SimulatedHost> watchers = host -> {};
  private boolean isWorking = true;

  /** Ends a run that cannot go on. The message is the violation. */
  static final class Stuck extends IllegalStateException {
    Stuck(String violation) {
      super(violation);
    }
  }

  private Simulation(Recipe recipe) {
    this.recipe = recipe;
    world = new SimulatedWorld(recipe.seed());
    cluster = new SimulatedCluster(world, recipe.nodes());
    story = cluster.story();
    boolean isLocal = recipe.has(Setting.LOCAL_SERIAL);
    clients =
        new TransactionClients(
            cluster,
            isLocal ? ConsistencyLevel.LOCAL_SERIAL : ConsistencyLevel.SERIAL,
            host -> !isLocal || cluster.datacenter(host).equals("datacenter1"));
    metadataChecker = new MetadataChecker(cluster);
    schema = new SimulatedSchema(this);
    faults = new Faults(this);
    batchCopies = new BatchCopies(cluster);
    liveness = new Liveness(this);
    steps = new ReachedSteps(cluster);
    availability =
        new AvailabilityChecker(
            cluster,
            new AvailabilityChecker.InjectedFaults(
                faults.disks::lacksRows,
                faults.disks::hasDamagedFeed,
                faults.halfAlive::is,
                faults.network::isRaftSilent));
  }

  /**
   * Runs a recipe. An exception in a node or in a checker is a violation.
   *
   * @throws OutOfMemoryError if this run, or a run in another thread, has filled the heap
   */
  public static Verdict run(Recipe recipe) {
    return run(recipe, cluster -> {});
  }

  /**
   * Runs a recipe after a test has changed the cluster, whose nodes are not started yet.
   *
   * @param further clients beside those of the recipe
   */
  static Verdict run(Recipe recipe, Consumer<SimulatedCluster> prepare, Actor... further) {
    Simulation run = new Simulation(recipe);
    run.actors.addAll(List.of(further));
    IrreversibleStep.watch(run.steps::reached, () -> run.runToEnd(prepare));
    return run.verdict();
  }

  private void runToEnd(Consumer<SimulatedCluster> prepare) {
    try {
      start(prepare);
      disturb();
      if (story.violations().isEmpty()) {
        heal();
        check();
      }
    } catch (Stuck e) {
      story.violate(String.valueOf(e.getMessage()));
    } catch (SimulationFailure e) {
      if (e.getCause() instanceof OutOfMemoryError full) {
        throw full;
      }
      story.violate(Objects.requireNonNull(e.getCause()));
    } catch (IOException | RuntimeException | AssertionError | StackOverflowError e) {
      story.violate(e);
    }
  }

  private void start(Consumer<SimulatedCluster> prepare) {
    recipe
        .all(Setting.class)
        .forEach(setting -> setting.applyTo(cluster, recipe, stream(setting.name())));
    if (has(Workload.BACKUPS, Workload.RESTORES, Workload.BULK, Fault.HALF_ALIVE)) {
      // The few rows of this workload are uploaded slowly, so that faults hit the uploads.
      boolean isSlow = recipe.all(Workload.class).equals(List.of(Workload.BACKUPS));
      cluster.settings().backups = SimulatedBackups.config(isSlow ? 4_000 : 0);
    }
    if (has(Fault.DNS_OUTAGES)) {
      cluster.useHostNames();
    }
    prepare.accept(cluster);
    story.tell(cluster.hosts().size() + " nodes, " + recipe.replicas() + " replicas");
    story.tell("workloads: " + recipe.all(Workload.class));
    story.tell("faults: " + recipe.all(Fault.class));
    story.tell("settings: " + recipe.all(Setting.class));
    afterEachStep(metadataChecker::check);

    cluster.startAll();
    recipe.all(Workload.class).forEach(workload -> actors.add(workload.newActor(this)));
    actors.forEach(actor -> actor.create(this));
    if (has(Setting.MANY_TABLES)) {
      schema.addBusyTables();
    }
    schema.awaitDurable();
    if (has(Setting.WITNESS)) {
      SimulatedHost witness = cluster.addHost();
      story.tell(witness.name() + " is a witness");
      cluster.settings(witness).isWitness = true;
      cluster.start(witness);
    }
  }

  private void disturb() {
    availability.start();
    afterEachStep(availability::afterStep);
    actors.forEach(actor -> actor.begin(this));
    faults.begin();
    actors.forEach(actor -> actor.lead(this));
    for (int second = 0; second < recipe.seconds() && story.violations().isEmpty(); second++) {
      runSeconds(1);
    }
    for (Workload workload : recipe.all(Workload.class)) {
      for (String name : workload.leastCounts().keySet()) {
        story.count(name + "_under_faults", story.counted(name));
      }
    }
  }

  private void heal() {
    story.tell("everything heals");
    faults.end();
    actors.forEach(actor -> actor.awaitJobs(this));
    faults.halfAlive.demandOperations();
    if (!has(Setting.BUSY_HEALING)) {
      endClientsAfterLeastWork();
    }
    liveness.awaitSettled();
    endClientsAfterLeastWork();
    await(SETTLE_SECONDS, () -> !isWorking, () -> "too little checked work: " + lackingWork());
    await(PROGRESS_SECONDS, clients::haveEnded, () -> "a request does not end");
    if (recipe.all(Workload.class).equals(List.of(Workload.STATEMENTS))) {
      // It checks no rows at the end. Idle minutes would double the cost of its seeds.
      await(PROGRESS_SECONDS, availability::hasJudgedAll, () -> "a request does not end");
      return;
    }
    liveness.awaitNoLocksOrIntents();
    await(
        SETTLE_SECONDS,
        () -> actors.stream().allMatch(Actor::isIdle),
        () -> "a write does not succeed");
    runSeconds(6 * cluster.settings().timeFactor); // the last requests end or time out
    liveness.awaitRepairs();
  }

  private void endClientsAfterLeastWork() {
    if (!lackingWork().isEmpty()) {
      after(100, this::endClientsAfterLeastWork);
    } else if (isWorking) {
      isWorking = false;
      clients.end();
      actors.forEach(Actor::end);
    }
  }

  private List<String> lackingWork() {
    return recipe.all(Workload.class).stream().flatMap(each -> lackingWork(each).stream()).toList();
  }

  /** Returns the names of the counts that are below the demand of a workload. */
  List<String> lackingWork(Workload workload) {
    return workload.leastCounts().entrySet().stream()
        .filter(least -> story.counted(least.getKey()) < least.getValue())
        .map(Map.Entry::getKey)
        .toList();
  }

  private void check() throws IOException {
    for (Actor actor : actors) {
      actor.check(this);
    }
    liveness.checkMembers();
    availability.report();
  }

  private Verdict verdict() {
    story.count("rounds", cluster.metadata().repairRounds().compared());
    return new Verdict(
        recipe,
        story.violations(),
        story.counts(),
        steps.counts(),
        faults.strikes(),
        world.traceHash(),
        story.lines(),
        () ->
            actors.reversed().stream()
                .map(Actor::elleHistory)
                .filter(Objects::nonNull)
                .findFirst()
                .orElse("[]"));
  }

  // ---- for workloads and faults ----

  /** Returns whether the run has at least one of some ingredients. */
  boolean has(Ingredient... any) {
    return recipe.has(any);
  }

  /** Returns random numbers that no other part of the run shifts. */
  Randomness stream(String name) {
    return SimulatedWorld.stream(recipe.seed(), name);
  }

  /** Returns whether clients may begin requests. */
  boolean isWorking() {
    return isWorking;
  }

  /**
   * The longest pause of a client of transactions. A longer run has longer pauses, and so about the
   * same cost.
   */
  int pauseMillis() {
    return 40 * recipe.seconds();
  }

  /**
   * Multiplies the pauses of the busiest clients, so that a run with many workloads stays cheap.
   */
  int crowd() {
    return has(Workload.BULK) ? 4 : Math.min(4, recipe.all(Workload.class).size());
  }

  void afterEachStep(Consumer<SimulatedHost> watcher) {
    watchers = watchers.andThen(watcher);
    world.afterEachStep(watchers);
  }

  void after(long millis, Runnable task) {
    world.after(TimeUnit.MILLISECONDS.toNanos(millis), task);
  }

  /** Runs a task with random pauses while the clients work. */
  void repeat(int mostPauseMillis, Runnable task) {
    after(
        1L + world.random().nextInt(mostPauseMillis),
        () -> {
          if (isWorking) {
            task.run();
            repeat(mostPauseMillis, task);
          }
        });
  }

  void runSeconds(int seconds) {
    world.runFor(TimeUnit.SECONDS.toNanos(seconds));
  }

  /** Runs until a condition holds, or ends the run. Returns the milliseconds that have passed. */
  long await(int limitSeconds, BooleanSupplier condition, Supplier<String> violation) {
    long beginNanos = world.nowNanos();
    while (!condition.getAsBoolean()) {
      if (world.nowNanos() - beginNanos >= cluster.limit(TimeUnit.SECONDS.toNanos(limitSeconds))) {
        throw new Stuck(violation.get());
      }
      world.runFor(TimeUnit.MILLISECONDS.toNanos(20));
    }
    return TimeUnit.NANOSECONDS.toMillis(world.nowNanos() - beginNanos);
  }

  /** Starts an operation, and runs until it has a result. */
  <T> T result(int limitSeconds, String name, Consumer<Consumer<T>> operation) {
    T result = cluster.result(TimeUnit.SECONDS.toNanos(limitSeconds), operation);
    if (result == null) {
      throw new Stuck("an operation does not end: " + name);
    }
    return result;
  }

  /** Starts an operation on the first shard of a node, and runs until it has a result. */
  <T> T resultAt(SimulatedHost host, String name, Consumer<Consumer<T>> operation) {
    return result(
        PROGRESS_SECONDS, name, then -> cluster.execute(host, () -> operation.accept(then)));
  }

  /** Starts an operation without a result, and runs until it has ended. */
  void awaitEnd(String name, Consumer<Runnable> operation) {
    this.<Done>result(
        PROGRESS_SECONDS, name, then -> operation.accept(() -> then.accept(Done.DONE)));
  }
}
