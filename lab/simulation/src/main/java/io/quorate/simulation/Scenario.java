package io.quorate.simulation;

import io.quorate.environment.Randomness;
import io.quorate.environment.simulated.SimulatedWorld;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** A family of runs. A scenario draws the workloads, faults and settings of each seed. */
public enum Scenario {
  /** Nodes join, leave and die while clients write and the schema changes. */
  CHANGING,
  /** Three nodes that stay, and registers at QUORUM. */
  STEADY,
  /** Clients at ONE with causal contexts. */
  CAUSAL,
  /** Rows are deleted while nodes are away for long. */
  DELETES,
  QUERIES,
  VIEWS,
  SEARCHES,
  /** Several writers meet in the rows of random tables, with equal and crossing timestamps. */
  WRITERS,

  /** The last digit of the seed chooses the events that transactions meet. */
  TRANSACTIONS,
  BACKUPS,
  /** A mistaken TRUNCATE or DROP meets writers, and is undone. Every fourth seed has no fault. */
  UNDO,
  /** Consumers follow change feeds. The last digit of the seed chooses what they meet. */
  CHANGES,
  /** One clock is hours ahead, beside values with a TTL. */
  CLOCKS,

  /** One to three data centres, with distance, congestion, slow disks and sick nodes. */
  SLOW_WORLD,
  /** Clients never pause, disks have a bandwidth, and every kind of long job must end. */
  LASTING,
  /** All kinds of statements meet faults that last, and leave enough replicas for most levels. */
  AVAILABILITY,
  /** One cluster lives through many repair rounds, and through a random sequence of episodes. */
  LONG_LIFE,
  /**
   * A random subset of all workloads, faults and settings (Groce et al., Swarm Testing, 2012). With
   * all of them at once, the repair of one fault would often hide that another was overlooked.
   */
  SWARM;

  private static final Ingredient[] COMMON_FAULTS = {
    Fault.CUTS,
    Fault.POWER_LOSSES,
    Fault.BLACKOUTS,
    Fault.PAUSES,
    Fault.DISK_STALLS,
    Fault.CLOCK_JUMPS
  };

  /** Nodes disagree about the proposer of a partition, and locks expire while their owners live. */
  private static final Ingredient[] SHORT_FAULTS = {
    Fault.PAXOS_MESSAGES, Fault.PAXOS_GAPS, Fault.SHORT_PAUSES, Fault.SHORT_OUTAGES
  };

  /** The swarm does not draw these. */
  static final List<Ingredient> OF_AVAILABILITY =
      List.of(Workload.STATEMENTS, Fault.LONG_CUTS, Fault.SILENT_RAFT, Fault.BACKLOG);

  /** The swarm does not draw these either. */
  static final List<Ingredient> OF_LONG_LIFE =
      List.of(Workload.AGING_ROWS, Fault.EPISODES, Setting.CHEAP_ROUNDS);

  /** These have a chance of their own. */
  static final List<Ingredient> OF_IDENTITY =
      List.of(
          Fault.NEW_ADDRESSES,
          Fault.STALE_NAMES,
          Fault.HALF_DEAD_CONNECTIONS,
          Fault.DNS_OUTAGES,
          Fault.REVERTED_DISKS,
          Fault.WIPED_SEEDS);

  /** These have a chance of their own too. */
  private static final List<Ingredient> OF_LOSS = List.of(Fault.DAMAGED_LOGS, Fault.LOST_ROWS);

  /** Returns the recipe of a seed. */
  public Recipe recipe(long seed) {
    Recipe recipe = drawn(new Draw(seed, SimulatedWorld.stream(seed, name())));
    return switch (this) {
      case CHANGING, DELETES, QUERIES, WRITERS, TRANSACTIONS, CHANGES, SWARM ->
          withSome(recipe, "losses", 12, OF_LOSS);
      default -> recipe;
    };
  }

  /** Adds each candidate that fits with a probability, drawn from a random stream of its own. */
  private static Recipe withSome(
      Recipe recipe, String stream, int percent, List<Ingredient> candidates) {
    Draw draw = new Draw(recipe.seed(), SimulatedWorld.stream(recipe.seed(), stream));
    draw.chosen = recipe.ingredients();
    draw.percent(percent, candidates.toArray(Ingredient[]::new));
    return recipe.with(draw.chosen.toArray(Ingredient[]::new));
  }

  private Recipe drawn(Draw draw) {
    return switch (this) {
      case CHANGING -> changing(draw.fullDisks());
      case STEADY ->
          draw.add(COMMON_FAULTS)
              .add(Setting.HOT_REGISTERS, Fault.LOSSY_LINKS)
              .recipe(12, 0, 1 + draw.below(2));
      case CAUSAL ->
          draw.add(COMMON_FAULTS)
              .add(Workload.CAUSAL_READS, Fault.LOSSY_LINKS, Fault.ONE_JOIN)
              .recipe(20, 0, 1 + draw.below(2));
      case DELETES -> deletes(draw.fullDisks());
      case QUERIES -> queries(draw.add(Workload.QUERIES));
      case VIEWS -> queries(draw.add(Workload.VIEWS));
      case SEARCHES -> queries(draw.add(Workload.SEARCHES));
      case WRITERS -> queries(draw.add(Workload.WRITERS));
      case TRANSACTIONS -> transactions(draw);
      case BACKUPS ->
          draw.add(COMMON_FAULTS)
              .add(Workload.BACKUPS, Setting.IMPATIENT_CHANGES)
              .add(Fault.STORE_FAILURES, Fault.LONG_PAUSES, Fault.HANDOVERS)
              .percent(50, Fault.OPERATOR)
              .recipe(70, 1, 4);
      case UNDO -> undo(draw);
      case CHANGES -> changes(draw);
      case CLOCKS ->
          draw.add(Workload.LIFETIMES, Fault.CLOCK_HOURS_AHEAD, Fault.FLUSHES)
              .percent(50, Setting.ROUNDS, Setting.NO_HINTS, Fault.MISSED_WRITES)
              .percent(30, Fault.CUTS, Fault.POWER_LOSSES, Fault.BLACKOUTS, Fault.PAUSES)
              .percent(25, Fault.ONE_JOIN)
              .recipe(15, draw.below(2), 1 + draw.below(2));
      case SLOW_WORLD -> slowWorld(draw);
      case LASTING ->
          draw.add(COMMON_FAULTS)
              .add(Workload.BULK, Fault.MEMBERS)
              .some(
                  1,
                  Workload.REGISTERS,
                  Workload.COUNTERS,
                  Workload.CONDITIONAL_UPDATES,
                  Workload.LISTS,
                  Workload.RESTORES,
                  Workload.DELETES)
              .percent(30, Fault.UNRELIABLE_LINKS, Setting.IMPATIENT_CHANGES)
              .percent(15, Setting.ROUNDS, Workload.SCHEMA_CHANGES, Setting.CHANGING_SHARDS)
              .recipe(10, Math.min(1, draw.below(3)), 1 << draw.below(3));
      case AVAILABILITY -> withSome(availability(draw), "addresses", 15, OF_IDENTITY);
      case LONG_LIFE ->
          draw.add(Fault.EPISODES, Setting.IMPATIENT_CHANGES)
              .percent(25, Setting.ONE_REPLICA, Setting.TWO_REPLICAS, Setting.SHORT_HINTS)
              .percent(40, Setting.OLD_MEMTABLES, Setting.NETWORK_TOPOLOGY, Setting.NO_READ_REPAIR)
              .percent(15, Setting.CHANGING_SHARDS, Setting.METADATA_SNAPSHOTS, Setting.ENCRYPTION)
              .percent(15, Fault.LATE_COPIES, Fault.SLOW_LINKS, Fault.PAUSES)
              .recipe(1, draw.below(3) / 2, 4);
      case SWARM -> {
        Recipe moving = withSome(swarm(draw), "addresses", 25, OF_IDENTITY);
        yield withSome(moving, "half alive", 10, List.of(Fault.HALF_ALIVE));
      }
    };
  }

  private static Recipe changing(Draw draw) {
    if (draw.below(3) == 0) {
      draw.add(Setting.SPARSE_RING).either(Setting.ONE_REPLICA, Setting.TWO_REPLICAS);
    }
    return draw.add(Workload.REGISTERS, Workload.COUNTERS, Workload.CONDITIONAL_UPDATES)
        .add(Workload.METADATA, Workload.SCHEMA_CHANGES)
        .add(COMMON_FAULTS)
        .add(Fault.LOSSY_LINKS, Fault.OPERATOR)
        .add(Setting.NODE_NAMES, Setting.BUSY_HEALING)
        .add(Setting.IMPATIENT_VOTERS, Setting.IMPATIENT_CHANGES)
        .percent(25, Setting.FIVE_REPLICAS, Setting.WITNESS)
        .percent(18, Setting.ONE_REPLICA, Setting.TWO_REPLICAS)
        .percent(33, Setting.THREE_RACKS, Fault.REPLICATION_CHANGES, Fault.SLOW_LINKS)
        .percent(50, Setting.METADATA_SNAPSHOTS)
        .percent(75, Fault.LOST_DISKS)
        .recipe(30, draw.below(4), 1 << draw.below(4));
  }

  /** Every third seed has only one of the listed faults. */
  private static Recipe deletes(Draw draw) {
    draw.add(Workload.DELETES, Fault.LATE_COPIES, Setting.SHORT_HINTS, Setting.IMPATIENT_CHANGES)
        .either(Setting.YOUNG_MEMTABLES, Setting.OLD_MEMTABLES)
        .percent(25, Setting.NO_COMMIT_LOG, Setting.EXPIRY);
    int kinds = draw.seed % 3 == 0 ? 1 : 2 + draw.below(5);
    draw.some(
        kinds,
        Fault.ABSENCES,
        Fault.RESTARTS,
        Fault.BAD_HINTS,
        Fault.BROKEN_LINKS,
        Fault.CLOCK_STEPS,
        Fault.DAMAGED_ROWS,
        Fault.IMPORTS,
        Fault.MOVES,
        Fault.MEMBERS,
        Fault.CHURN);
    draw.percent(12, Fault.DAMAGED_REGISTERS);
    if (draw.chosen.contains(Fault.DAMAGED_ROWS)) {
      draw.add(Setting.DOUBLE_DAMAGE).percent(50, Setting.LAZY_NODE);
    }
    return draw.recipe(150, draw.below(2), kinds << draw.below(4));
  }

  /**
   * The replicas disagree about the rows that match. Each seed chooses what heals them. Faults are
   * rare, because most queries need a quorum in every token range.
   */
  private static Recipe queries(Draw draw) {
    return draw.fullDisks()
        .add(COMMON_FAULTS)
        .add(Fault.UNRELIABLE_LINKS, Fault.MISSED_WRITES, Fault.FLUSHES)
        .percent(50, Setting.NO_HINTS, Setting.ROUNDS, Setting.NO_READ_REPAIR, Fault.SLOW_DISKS)
        .percent(67, Fault.LOST_DISKS)
        .recipe(30, draw.below(3), 4 << draw.below(3));
  }

  private static Recipe transactions(Draw draw) {
    int digit = Math.floorMod(draw.seed, 10);
    draw.add(Workload.LISTS, Setting.NETWORK_TOPOLOGY, Setting.IMPATIENT_CHANGES)
        .percent(12, Setting.FIVE_REPLICAS);
    if (digit == 0) {
      return draw.add(Setting.CONTENTION).recipe(1, draw.below(2), 1);
    }
    if (digit == 1 || draw.below(3) > 0) {
      draw.add(SHORT_FAULTS);
    }
    boolean hasCommonFaults = List.of(2, 3, 7, 9).contains(digit);
    if (hasCommonFaults) {
      draw.add(COMMON_FAULTS).add(Fault.UNRELIABLE_LINKS);
    }
    switch (digit) {
      case 1 -> draw.add(Fault.SKEWED_CLOCKS);
      case 3 -> draw.add(Fault.LOST_DISKS).percent(33, Fault.REPLICATION_CHANGES);
      case 4 -> draw.add(Setting.ERASURES, Workload.FUTURE_TIMESTAMPS);
      case 5 -> draw.add(Workload.PAIRS, Workload.QUEUES, Fault.SKEWED_CLOCKS, Setting.FAST_ROUNDS);
      case 6 -> draw.add(Workload.PAIRS, Workload.DELETED_PAIRS);
      case 7 ->
          draw.add(Setting.TWO_DATACENTERS).percent(50, Setting.LOCAL_SERIAL, Fault.SLOW_LINKS);
      case 8 ->
          draw.add(Workload.RESTORES, Setting.LOG_ARCHIVE).percent(50, Fault.CLOCK_EXCURSIONS);
      case 9 ->
          draw.add(Workload.PAIRS, Workload.RESTORES, Setting.ERASURES)
              .add(Fault.LOST_DISKS, Fault.SKEWED_CLOCKS)
              .percent(33, Fault.REPLICATION_CHANGES);
      default -> {}
    }
    int seconds = digit % 3 == 0 ? 15 : hasCommonFaults ? 10 : 6;
    return draw.add(Workload.BANK)
        .percent(20, Fault.SLOW_LINKS)
        .percent(50, Fault.FINAL_DEATH)
        .recipe(seconds, draw.below(2), 1 << draw.below(hasCommonFaults ? 3 : 4));
  }

  private static Recipe undo(Draw draw) {
    draw.add(Workload.UNDO)
        .percent(30, Setting.NO_HINTS, Setting.CHANGING_SHARDS)
        .percent(10, Setting.ONE_REPLICA, Setting.FIVE_REPLICAS, Setting.METADATA_SNAPSHOTS);
    if (draw.seed % 4 != 0) {
      draw.percent(50, Fault.ABSENCES, Fault.SLOW_LINKS)
          .percent(25, Fault.MISSED_WRITES, Fault.SLOW_DISKS, Fault.UNRELIABLE_LINKS)
          .percent(15, COMMON_FAULTS)
          .percent(15, SHORT_FAULTS);
    }
    if (draw.seed % 2 != 0) {
      draw.percent(60, Fault.REPLICATION_CHANGES, Fault.MISSED_WRITES, Setting.NO_HINTS)
          .percent(25, Fault.MEMBERS, Fault.ONE_JOIN, Fault.MOVES, Fault.DAMAGED_ROWS);
    }
    return draw.recipe(15, draw.below(3), 1);
  }

  private static Recipe changes(Draw draw) {
    int digit = Math.floorMod(draw.seed, 10);
    if (Math.floorMod(draw.seed, 30) == 21) {
      draw.add(Workload.FOLLOWED_ROWS, Fault.CLOCK_HOURS_AHEAD);
      return draw.percent(50, Fault.PAUSES, Fault.SLOW_LINKS, Fault.CUTS).recipe(15, 0, 1);
    }
    draw.add(Workload.CHANGES, Setting.IMPATIENT_CHANGES)
        .percent(50, Setting.NETWORK_TOPOLOGY, Setting.NO_READ_REPAIR, Setting.NO_HINTS)
        .percent(30, Setting.CHANGING_SHARDS, Setting.YOUNG_MEMTABLES);
    if (digit == 0) {
      // One fault at a time, so a consumer that keeps up must get complete pages.
      draw.some(1, Fault.ABSENCES, Fault.MEMBERS, Fault.ONE_JOIN, Fault.DAMAGED_FEEDS);
      return draw.percent(50, Fault.CLOCK_JUMPS).recipe(30, draw.below(2), 2);
    } else if (digit == 9) {
      draw.add(Setting.SHORT_RETENTION).percent(50, Fault.RESTARTS, Fault.CLOCK_JUMPS);
      return draw.percent(25, Fault.DAMAGED_FEEDS, Fault.ABSENCES).recipe(250, 0, 16);
    }
    switch (digit) {
      case 1 -> draw.add(Fault.BARE_QUORUMS);
      case 2 -> draw.add(COMMON_FAULTS).add(Fault.LOSSY_LINKS).percent(50, Fault.HUNG_DISKS);
      case 3 -> draw.add(Fault.OPERATOR).percent(75, Fault.LOST_DISKS);
      case 4 -> draw.some(1, Fault.MOVES, Fault.MEMBERS, Fault.REPLICATION_CHANGES);
      case 5 -> draw.add(Setting.INTERRUPTED_FEEDS).percent(15, Workload.RESTORES);
      case 6 -> draw.add(Fault.DAMAGED_FEEDS, Fault.FLUSHES).percent(30, Fault.DAMAGED_ROWS);
      case 7 ->
          draw.add(Setting.TWO_DATACENTERS, Workload.FOLLOWED_ROWS)
              .percent(70, Setting.EQUAL_DATACENTERS)
              .percent(50, Fault.LOST_DISTANT_WRITES);
      default -> draw.add(SHORT_FAULTS);
    }
    return draw.percent(50, Fault.BARE_QUORUMS, Workload.FOLLOWED_ROWS)
        .percent(20, COMMON_FAULTS)
        .percent(15, Fault.SLOW_LINKS, Fault.LATE_COPIES, Setting.ROUNDS)
        .percent(6, Setting.ONE_REPLICA, Setting.TWO_REPLICAS, Setting.FIVE_REPLICAS)
        .recipe(10, draw.below(2), 1 << draw.below(3));
  }

  private static Recipe slowWorld(Draw draw) {
    draw.add(Setting.NETWORK_TOPOLOGY, Setting.LONG_TIME_LIMITS)
        .some(1, Workload.LISTS, Workload.BANK, Workload.CONDITIONAL_UPDATES)
        .percent(20, Workload.REGISTERS, Workload.COUNTERS, Workload.LISTS, Workload.VIEWS);
    if (draw.below(4) > 0) {
      draw.add(Fault.DISTANCE)
          .percent(70, Setting.EQUAL_DATACENTERS)
          .percent(15, Setting.THREE_DATACENTERS, Setting.LOCAL_SERIAL)
          .percent(30, Fault.CONGESTION)
          .percent(20, Fault.SLOW_SYNCS);
    } else {
      draw.percent(70, Fault.SLOW_SYNCS).percent(25, Fault.OPERATOR);
    }
    return draw.percent(30, Fault.SICK_NODE, Fault.HUNG_DISKS, Fault.UNRELIABLE_LINKS)
        .percent(15, Fault.SLOW_PROCESSORS, Fault.MISSED_WRITES, Fault.FINAL_DEATH)
        .percent(25, SHORT_FAULTS)
        .percent(25, COMMON_FAULTS)
        .recipe(15, 0, 2 << draw.below(3));
  }

  private static Recipe availability(Draw draw) {
    draw.add(Workload.STATEMENTS, Setting.IMPATIENT_CHANGES);
    if (draw.below(5) < 2) {
      draw.add(Setting.TWO_DATACENTERS).percent(60, Fault.DISTANCE, Setting.EQUAL_DATACENTERS);
    }
    return draw.some(
            1,
            Fault.LONG_CUTS,
            Fault.ABSENCES,
            Fault.RESTARTS,
            Fault.MISSED_WRITES,
            Fault.BROKEN_LINKS)
        .percent(50, Fault.SILENT_RAFT, Fault.MISSED_WRITES, Setting.NO_HINTS)
        .percent(
            15, Fault.BACKLOG, Fault.SICK_NODE, Fault.HUNG_DISKS, Fault.RESTARTS, Fault.MEMBERS)
        .percent(8, Fault.LONG_PAUSES, Fault.DISK_STALLS, Fault.CLOCK_JUMPS, Setting.ROUNDS)
        .percent(5, Setting.TWO_REPLICAS, Setting.FIVE_REPLICAS, Fault.BLACKOUTS)
        .recipe(12, draw.below(4) / 3, 1);
  }

  /** Lost disks get a chance of their own, because many other faults exclude them. */
  private static Recipe swarm(Draw draw) {
    draw.allowsSlowness = draw.seed % 8 == 1; // such a run takes several times as long
    Draw sizes =
        new Draw(draw.seed, SimulatedWorld.stream(draw.seed, "sizes"))
            .percent(60, Setting.MANY_SHARDS)
            .percent(15, Setting.MANY_TABLES, Setting.MANY_NODES, Setting.NARROW_DISKS);
    Recipe recipe =
        draw.some(2 + draw.below(5), withoutSizes(Workload.values()))
            .percent(25, Fault.LOST_DISKS)
            .some(1 + draw.below(12), withoutSizes(Fault.values()))
            .some(draw.below(10), withoutSizes(Setting.values()))
            .add(sizes.chosen.toArray(Ingredient[]::new))
            .recipe(
                8 + draw.below(draw.below(8) == 0 ? 60 : 15), draw.below(3), 1 << draw.below(3));
    recipe = withSome(recipe, "writers", 15, List.of(Workload.WRITERS));
    boolean fitsBulk =
        recipe.has(Setting.NARROW_DISKS)
            && Combinations.objection(draw.plus(Workload.BULK)) == null;
    if (fitsBulk && sizes.below(3) == 0) {
      return recipe.with(Workload.BULK);
    }
    boolean fitsUndo = Combinations.objection(draw.plus(Workload.UNDO)) == null;
    return fitsUndo && sizes.below(4) == 0 ? recipe.with(Workload.UNDO) : recipe;
  }

  private static Ingredient[] withoutSizes(Ingredient[] all) {
    return Stream.of(all)
        .filter(each -> !Setting.SIZES.contains(each) && !OF_AVAILABILITY.contains(each))
        .filter(each -> !OF_IDENTITY.contains(each) && !OF_LONG_LIFE.contains(each))
        .filter(each -> !OF_LOSS.contains(each))
        .toArray(Ingredient[]::new);
  }

  /** The ingredients so far. A random choice skips an ingredient that a rule excludes. */
  private static final class Draw {
    final long seed;
    final Randomness random;
    List<Ingredient> chosen = List.of();

    /** False if {@link #some} draws nothing that needs long time limits. */
    boolean allowsSlowness = true;

    Draw(long seed, Randomness random) {
      this.seed = seed;
      this.random = random;
    }

    int below(int bound) {
      return random.nextInt(bound);
    }

    Draw add(Ingredient... all) {
      chosen = plus(all);
      return this;
    }

    /** Gives every fourth seed nearly full disks. */
    Draw fullDisks() {
      return seed % 4 == 3 ? add(Setting.FULL_DISKS) : this;
    }

    Draw either(Ingredient one, Ingredient other) {
      return add(below(2) == 0 ? one : other);
    }

    /** Adds each of the candidates with a probability. */
    Draw percent(int percent, Ingredient... candidates) {
      for (Ingredient each : candidates) {
        if (below(100) < percent && Combinations.objection(plus(each)) == null) {
          add(each);
        }
      }
      return this;
    }

    /** Adds a number of the candidates. A fault or setting brings no further workload with it. */
    Draw some(int count, Ingredient... candidates) {
      List<Ingredient> left = new ArrayList<>(List.of(candidates));
      int added = 0;
      while (added < count && !left.isEmpty()) {
        Ingredient next = left.remove(below(left.size()));
        boolean fits =
            next instanceof Workload
                || plus(next).stream()
                    .filter(Workload.class::isInstance)
                    .allMatch(chosen::contains);
        if (fits
            && (allowsSlowness || !plus(next).contains(Setting.LONG_TIME_LIMITS))
            && Combinations.objection(plus(next)) == null) {
          add(next);
          added++;
        }
      }
      return this;
    }

    private List<Ingredient> plus(Ingredient... more) {
      return Combinations.complete(Combinations.both(chosen, List.of(more)));
    }

    Recipe recipe(int seconds, int spareNodes, int calm) {
      return new Recipe(seed, seconds, spareNodes, calm, chosen, FaultSelection.ALL);
    }
  }
}
