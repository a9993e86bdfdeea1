package io.quorate.simulation;

import io.quorate.environment.Randomness;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.simulation.availability.AvailabilityChecker;
import io.quorate.simulation.cluster.BulkRows;
import io.quorate.simulation.cluster.LongJobs;
import io.quorate.simulation.cluster.LongJobs.Job;
import io.quorate.simulation.cluster.RivalWriters;
import io.quorate.simulation.cluster.Story;
import io.quorate.simulation.model.RandomQuery;
import io.quorate.simulation.model.RandomSchema;
import io.quorate.simulation.model.ViewQuery;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/**
 * The kinds of clients in a run. Each checks its answers, and demands a least amount of checked
 * work. That includes successful writes, because reads of an unchanged table pass every check. If
 * the faults have prevented that work, the clients go on after the faults.
 */
@SuppressWarnings("ImmutableEnumChecker") // the map is unmodifiable
public enum Workload implements Ingredient {
  /** Registers with one writer each, at ONE, QUORUM and ALL. */
  REGISTERS(Map.of("reads", 100, "acknowledged_writes", 20)),
  /** Registers at ONE with causal contexts. */
  CAUSAL_READS(Map.of("causal_reads", 100, "causal_writes", 20)),
  COUNTERS(Map.of("increments", 20)),
  /** A register in the metadata ring. */
  METADATA(Map.of("metadata_reads", 5, "metadata_swaps", 2)),
  CONDITIONAL_UPDATES(Map.of("swaps", 10)),
  /** Keyspaces and tables are created, altered, truncated and dropped. */
  SCHEMA_CHANGES(Map.of("schema_changes", 3)),
  /** Rows are written and deleted, and their tombstones are purged early. */
  DELETES(Map.of("acknowledged_deletes", 20)),
  /** Queries by indexes, with filters, in groups and as JSON. */
  QUERIES(Map.of("checked_queries", 50)),
  VIEWS(Map.of("checked_views", 50)),
  /** Vector searches. */
  SEARCHES(Map.of("checked_searches", 50)),
  /** Several writers meet in the rows of random tables. */
  WRITERS(Map.of("rival_rounds", 50)),

  /** Transactions that append to lists. */
  LISTS(Map.of("list_requests", 30, "applied_appends", 5)),
  /** Transactions that move money. */
  BANK(Map.of("audits", 1, "applied_transfers", 1)),
  /** Transactions on a pair of rows that expire. */
  PAIRS(Map.of("reads_of_pairs", 3, "changes_of_pairs", 1)),
  /** Tombstones are purged while the intents of their rows wait. */
  DELETED_PAIRS(Map.of("deleted_rows", 2)),
  /** Transactions on the ends of two queues. */
  QUEUES(Map.of("ends_of_queues", 3, "changes_of_queues", 1)),
  /** Backups are made, cancelled and deleted. */
  BACKUPS(Map.of("complete_backups", 1)),
  /** The bank is backed up, and restored at the end. */
  RESTORES(Map.of("backups_of_the_bank", 1)),
  /** Conditional updates and transactions meet values whose timestamps are in the future. */
  FUTURE_TIMESTAMPS(Map.of("changes_beside_future_timestamps", 5)),

  /** Consumers of change feeds keep copies of three tables. */
  CHANGES(Map.of("complete_pages", 20, "delivered_rows", 100, "followed_writes", 30)),
  /** Tables are truncated or dropped beside their writers, and restored from auto snapshots. */
  UNDO(Map.of("undoable_writes", 100)),
  /** Values whose TTL outlasts the run. */
  LIFETIMES(Map.of("living_values", 10)),
  /** Consumers of a change feed follow rows with a TTL, while columns are added. */
  FOLLOWED_ROWS(Map.of("followed_rows", 10)),
  /**
   * Clients that never pause keep the disks busy, until a repair, a backup and an index build have
   * ended. With {@link Fault#MEMBERS}, a node also joins, moves or leaves meanwhile.
   */
  BULK(Map.of("bulk_writes", 300, "bulk_reads", 100)),
  /** All kinds of statements, at all levels, on tables with random options. */
  STATEMENTS(Map.of("statements", 100, AvailabilityChecker.JUDGED, 100)),
  /** Rows are written and deleted at all levels, and left alone through many episodes. */
  AGING_ROWS(Map.of("aging_writes", 30, "aging_deletes", 10));

  private final SortedMap<String, Integer> leastCounts;

  Workload(Map<String, Integer> leastCounts) {
    this.leastCounts = Collections.unmodifiableSortedMap(new TreeMap<>(leastCounts));
  }

  /** Returns the least work, by the names of the counts in the {@link Story}. */
  SortedMap<String, Integer> leastCounts() {
    return leastCounts;
  }

  Actor newActor(Simulation run) {
    return switch (this) {
      case REGISTERS -> new RegisterClients(run);
      case CAUSAL_READS -> new CausalClients(run);
      case COUNTERS -> new Counters(run.cluster, run.has(NegativeControl.REPEATED_INCREMENTS));
      case METADATA -> new MetadataRegister(run);
      case CONDITIONAL_UPDATES -> new ConditionalRegisters(run.cluster);
      case SCHEMA_CHANGES ->
          new SchemaClient(run.cluster, run.has(Setting.SPARSE_RING) ? run.recipe.replicas() : 3);
      case DELETES -> new DeletedRows(run);
      case QUERIES ->
          new QueryClients<>(
              run, RandomQuery.KEYSPACE, List.of(RandomQuery.Index.values()), RandomQuery::new);
      case VIEWS ->
          new QueryClients<>(
              run, ViewQuery.KEYSPACE, List.of(ViewQuery.View.values()), ViewQuery::new);
      case SEARCHES -> new SearchClients(run);
      case WRITERS -> new Rivals(new ArrayList<>());
      case LISTS -> new ListAppends(run.clients, run.world.random(), run.has(Setting.ERASURES));
      case BANK -> new BankClients(run.clients, run.world.random());
      case PAIRS, DELETED_PAIRS -> new PairedRows(run.clients, run.world, this == DELETED_PAIRS);
      case QUEUES -> new TwinQueues(run.clients, run.world.random());
      case BACKUPS -> new BackupClients(run);
      case RESTORES -> new BankRestores(run);
      case FUTURE_TIMESTAMPS -> new FutureTimestamps(run.clients, run.world.random());
      case CHANGES -> new FeedClients(run);
      case UNDO -> new UndoClients(run);
      case AGING_ROWS -> new LongLife(run);
      case STATEMENTS -> new AllStatements(run);
      case BULK -> new BulkClients(run);
      case LIFETIMES -> new LivingValues(run.cluster);
      case FOLLOWED_ROWS -> new FollowedRows(run.cluster);
    };
  }

  private record Rivals(List<RivalWriters> all) implements Actor {
    @Override
    public void create(Simulation run) {
      ConsistencyLevel level =
          run.has(NegativeControl.LEVEL_ONE) ? ConsistencyLevel.ONE : ConsistencyLevel.QUORUM;
      for (String name : List.of("a", "b", "c")) {
        RandomSchema table = new RandomSchema(name, run.stream("table " + name));
        List<String> definition = table.definition(!run.has(Setting.NO_READ_REPAIR));
        definition.forEach(run.story::tell);
        run.schema.create(RandomSchema.KEYSPACE, definition);
        all.add(new RivalWriters(run.cluster, table, level));
      }
    }

    @Override
    public void begin(Simulation run) {
      all.forEach(writers -> writers.begin(200 * run.crowd(), run::isWorking));
    }

    @Override
    public boolean isIdle() {
      return all.stream().allMatch(RivalWriters::isIdle);
    }

    @Override
    public void check(Simulation run) {
      all.forEach(RivalWriters::checkAll);
      run.await(Simulation.SETTLE_SECONDS, this::isIdle, () -> "a read fails without faults");
    }
  }

  private record BulkClients(BulkRows rows, LongJobs jobs) implements Actor {
    private static final int CLIENTS = 6;
    private static final int FEW_ROWS = 24;

    /** The cost of a run grows with its rows, so only a few seeds fill the memtables. */
    BulkClients(Simulation run) {
      this(
          new BulkRows(
              run.cluster,
              run.recipe.seed() % 16 == 3 ? 8 * FEW_ROWS : FEW_ROWS,
              run.has(NegativeControl.LEVEL_ONE) ? ConsistencyLevel.ONE : ConsistencyLevel.QUORUM),
          new LongJobs(run.cluster, run.faults.operator));
    }

    @Override
    public void create(Simulation run) {
      run.schema.create(BulkRows.TABLE);
      rows.saturate(CLIENTS, () -> !rows.isFull());
      run.await(Simulation.SETTLE_SECONDS, rows::isFull, () -> "the large rows are not written");
    }

    @Override
    public void begin(Simulation run) {
      rows.saturate(CLIENTS, run::isWorking);
      if (rows.count() == FEW_ROWS) {
        run.repeat(600, rows::flush);
      }
      Randomness random = run.stream("jobs");
      for (Job job : List.of(Job.REPAIR, Job.BACKUP, Job.INDEX_BUILD)) {
        // A repair waits a minute for a lost request, which triples the cost of a run.
        int millis = 1_000 * run.recipe.seconds();
        boolean isLate = job == Job.REPAIR && random.nextInt(8) > 0;
        run.after(isLate ? millis : random.nextInt(millis), () -> jobs.begin(job));
      }
      if (run.has(Fault.MEMBERS)) {
        jobs.begin(
            run.recipe.spareNodes() == 0
                ? Job.JOIN
                : RandomQuery.any(List.of(Job.MOVE, Job.DECOMMISSION, Job.REMOVAL), random));
      }
      if (run.has(NegativeControl.STARVED_STREAMS)) {
        run.repeat(100, () -> run.faults.network.fetches.stall(TimeUnit.SECONDS.toNanos(1)));
      }
    }

    @Override
    public void awaitJobs(Simulation run) {
      jobs.begin(Job.HINTS);
      demandWrites(run);
      run.after(
          1_000L * Simulation.PROGRESS_SECONDS,
          () -> run.cluster.serving().forEach(run.liveness::resumePausedWork));
      long millis =
          run.await(
              Simulation.SETTLE_SECONDS,
              () -> jobs.running().isEmpty(),
              () ->
                  "a job does not end under load: "
                      + jobs.running()
                      + ", "
                      + run.liveness.states());
      run.story.count("jobs_after_ms", millis);
    }

    /** Jobs must not end at the price of refusing all clients. */
    private void demandWrites(Simulation run) {
      long before = run.story.counted("bulk_writes");
      run.after(
          1_000L * Simulation.PROGRESS_SECONDS * run.cluster.settings().timeFactor,
          () -> {
            if (jobs.running().isEmpty()) {
              return;
            } else if (run.story.counted("bulk_writes") == before) {
              run.story.violate("no large row is written beside " + jobs.running());
            }
            demandWrites(run);
          });
    }

    @Override
    public void check(Simulation run) {
      IntStream.range(0, rows.count())
          .forEach(key ->
              run.await(
                  Simulation.PROGRESS_SECONDS,
                  () -> run.<Boolean>result(10, "a read", then -> rows.read(key, then)),
                  () -> "a large row cannot be read: " + key));
    }
  }
}
