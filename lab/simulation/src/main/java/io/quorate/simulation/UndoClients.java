package io.quorate.simulation;

import io.quorate.environment.Callback;
import io.quorate.environment.Done;
import io.quorate.environment.Randomness;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.metadata.retired.Removal;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.ErrorCode;
import io.quorate.protocol.Response;
import io.quorate.simulation.cluster.CqlClient;
import io.quorate.simulation.cluster.SimulatedCluster;
import io.quorate.simulation.cluster.SimulatedRestore;
import io.quorate.simulation.model.RandomQuery;
import io.quorate.simulation.model.UndoHistory;
import io.quorate.simulation.model.UndoHistory.Outcome;
import io.quorate.simulation.model.UndoHistory.Phase;
import io.quorate.sstable.StorageEngine;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Clients write to some tables, each in a keyspace of its own. At a random time, each table meets a
 * mistaken statement in a burst of writes. The clients write on, and may create their table again,
 * or their keyspace with another replication. When the purge horizon has passed all this, the
 * mistakes are undone, the auto snapshots are cleared, and all nodes compact. An {@link
 * UndoHistory} checks the rows.
 */
final class UndoClients implements Actor {
  /** The beginning of the names of the keyspaces. */
  static final String PREFIX = "undone_";

  private static final int TABLES = 3;
  private static final int BURST_CLIENTS = 6;
  private static final int BURST_WRITES = 400;
  private static final int ATTEMPTS_PER_LOCK = 8;

  private final Simulation run;
  private final SimulatedCluster cluster;
  private final Randomness random;
  private final List<Victim> victims = new ArrayList<>();

  private enum Mistake {
    TRUNCATE,
    DROP_TABLE,
    DROP_KEYSPACE,
    DROP_COLUMN
  }

  UndoClients(Simulation run) {
    this.run = run;
    this.cluster = run.cluster;
    this.random = run.stream("undo");
    victims.add(new Victim(Mistake.TRUNCATE));
    while (victims.size() < TABLES) {
      victims.add(new Victim(RandomQuery.any(List.of(Mistake.values()), random)));
    }
  }

  @Override
  public void create(Simulation run) {
    victims.forEach(each -> run.schema.create(each.keyspace, List.of(each.creation())));
    // An empty table leaves no auto snapshot.
    victims.forEach(Victim::fill);
  }

  @Override
  public void begin(Simulation run) {
    for (Victim victim : victims) {
      run.clients.start(run.pauseMillis() / 2, victim::write);
      run.after(random.nextInt(1_000 * run.recipe.seconds()), victim::strike);
    }
  }

  @Override
  public boolean isIdle() {
    return victims.stream().allMatch(each -> each.history.phase() == Phase.AFTER);
  }

  @Override
  public void check(Simulation run) {
    awaitRounds();
    compactAll();
    for (Victim victim : victims) {
      if (victim.hasValues()) {
        victim.report(victim.history.checkEmptied(victim.rows(run.clients.quorum())));
      }
      victim.undo();
      compactAll();
      // A higher level would repair the replicas. The undo of a column does not compare them.
      victim.check(
          victim.mistake == Mistake.DROP_COLUMN ? run.clients.quorum() : ConsistencyLevel.ONE);
    }
    awaitRounds();
    compactAll();
    victims.forEach(each -> each.check(ConsistencyLevel.ALL));
  }

  private void awaitRounds() {
    long wanted = cluster.metadata().repairRounds().compared() + 3;
    run.await(
        Simulation.SETTLE_SECONDS,
        () -> cluster.metadata().repairRounds().compared() >= wanted,
        () -> "the repair rounds stand still");
  }

  private void compactAll() {
    for (SimulatedHost host : cluster.dataHosts()) {
      StorageEngine engine = cluster.node(host).engine();
      for (Victim victim : victims) {
        TableMetadata table = cluster.metadata(host).table(victim.keyspace, "t");
        if (table != null) {
          run.<Done>result(
              Simulation.PROGRESS_SECONDS,
              "a compaction",
              then ->
                  engine.maintenance().compact(table.id(), Callback.of(then, run.story::violate)));
        }
      }
    }
  }

  /** A table with its mistake. */
  private final class Victim {
    private final String keyspace = PREFIX + victims.size();
    private final String table = keyspace + ".t";
    private final boolean isCounter = random.nextInt(6) == 0;

    /** A DROP of a table with transactions takes another path. */
    private final boolean hasTransactions = random.nextInt(2) == 0;

    private final UndoHistory history = new UndoHistory();
    private final List<Integer> deletable = new ArrayList<>();
    private final Mistake mistake;
    private int lastNumber;
    private int lockAttempts;
    private int burstLeft;
    private int removals;

    Victim(Mistake mistake) {
      this.mistake = mistake;
    }

    String creation() {
      return "CREATE TABLE IF NOT EXISTS %s (k int PRIMARY KEY, v %s, w %2$s)"
          .formatted(table, isCounter ? "counter" : "int");
    }

    void fill() {
      for (int i = 0; i < 10 * cluster.hosts().size(); i++) {
        run.awaitEnd("a write", this::insert);
      }
    }

    void write(Runnable then) {
      switch (isCounter ? 0 : random.nextInt(6)) {
        case 0 -> insert(then);
        case 1 -> delete(then);
        case 2 -> writePair("BEGIN BATCH", "APPLY BATCH", then);
        case 3 -> lock(-1 - lockAttempts++ / ATTEMPTS_PER_LOCK, then);
        case 4 -> lock(++lastNumber, then);
        default -> {
          if (hasTransactions) {
            writePair("BEGIN TRANSACTION", "COMMIT TRANSACTION", then);
          } else {
            lock(-1 - lockAttempts++ / ATTEMPTS_PER_LOCK, then);
          }
        }
      }
    }

    private String insertion(int key, int value) {
      return "INSERT INTO %s (k, v) VALUES (%d, %d)".formatted(table, key, value);
    }

    private void insert(Runnable then) {
      int key = ++lastNumber;
      UndoHistory.Write write = history.begin(isCounter ? "increment" : "insert", List.of(key), 1);
      String increment = "UPDATE %s SET v = v + 1 WHERE k = %d".formatted(table, key);
      send(
          isCounter ? increment : insertion(key, 1),
          then,
          outcome -> {
            write.end(outcome);
            if (outcome == Outcome.APPLIED) {
              deletable.add(key);
            }
          });
    }

    private void delete(Runnable then) {
      if (deletable.isEmpty()) {
        insert(then);
        return;
      }
      int key = deletable.remove(/* index */ random.nextInt(deletable.size()));
      history.delete(key, Outcome.UNKNOWN);
      send(
          "DELETE FROM " + table + " WHERE k = " + key,
          then,
          outcome -> history.delete(key, outcome));
    }

    private void lock(int key, Runnable then) {
      int owner = ++lastNumber;
      send(
          insertion(key, owner) + " IF NOT EXISTS",
          then,
          history.begin("lock", List.of(key), owner)::end);
    }

    private void writePair(String begin, String end, Runnable then) {
      lastNumber += 2;
      send(
          "%s %s; %s; %s"
              .formatted(begin, insertion(lastNumber - 1, 1), insertion(lastNumber, 1), end),
          then,
          history.begin(end, List.of(lastNumber - 1, lastNumber), 1)::end);
    }

    private void send(String cql, Runnable then, Consumer<Outcome> ended) {
      run.clients.send(
          cql,
          run.clients.quorum(),
          response -> {
            List<List<String>> rows = TransactionClients.rows(response);
            if (response instanceof Response.Failure failure) {
              checkAvailable(failure);
              if (CqlClient.hasNoEffect(failure)) {
                ended.accept(Outcome.NOT_APPLIED);
              }
            } else if (!rows.isEmpty() && rows.getFirst().getFirst().equals("false")) {
              ended.accept(Outcome.NOT_APPLIED);
            } else {
              run.story.count(
                  history.phase() == Phase.DURING ? "writes_beside_mistakes" : "undoable_writes");
              ended.accept(Outcome.APPLIED);
            }
            then.run();
          });
    }

    private void checkAvailable(Response.Failure failure) {
      if (failure.code() == ErrorCode.UNAVAILABLE && run.recipe.all(Fault.class).isEmpty()) {
        report(List.of("a healthy cluster is unavailable: " + failure));
      }
    }

    void strike() {
      burstLeft = BURST_WRITES;
      for (int i = 0; i < BURST_CLIENTS; i++) {
        burst();
      }
      run.after(random.nextInt(15), this::makeMistake);
    }

    private void burst() {
      if (burstLeft-- > 0 && history.phase() != Phase.AFTER) {
        write(this::burst);
      }
    }

    /** Repeats the statement until it succeeds. So a table may be truncated more than once. */
    private void makeMistake() {
      String cql =
          switch (mistake) {
            case TRUNCATE -> "TRUNCATE " + table;
            case DROP_TABLE -> "DROP TABLE IF EXISTS " + table;
            case DROP_KEYSPACE -> "DROP KEYSPACE IF EXISTS " + keyspace;
            case DROP_COLUMN -> "ALTER TABLE " + table + " DROP IF EXISTS v";
          };
      history.enter(Phase.DURING);
      run.clients.send(
          cql,
          ConsistencyLevel.ALL,
          response -> {
            if (response instanceof Response.Failure) {
              run.after(random.nextInt(6_000), this::strike);
            } else {
              run.story.tell(cql);
              awaitAgreement(run.clients.epochs().getMax());
            }
          });
    }

    /** Unlike a TRUNCATE, a DROP is answered while other nodes still take writes. */
    private void awaitAgreement(long epoch) {
      if (mistake != Mistake.TRUNCATE && run.clients.epochs().getMin() < epoch) {
        run.after(1, () -> awaitAgreement(epoch));
        return;
      }
      history.enter(Phase.AFTER);
      if (mistake == Mistake.DROP_TABLE && random.nextInt(2) == 0) {
        run.clients.attempt(creation(), () -> {}, _ -> run.story.tell(table + " is created again"));
      } else if (mistake == Mistake.DROP_KEYSPACE && run.has(Fault.REPLICATION_CHANGES)) {
        int factor = 1 + random.nextInt(run.recipe.replicas());
        run.story.tell(keyspace + " is created again with " + factor + " replicas");
        run.schema.createAgain(
            keyspace, factor, () -> run.clients.attempt(creation(), () -> {}, _ -> {}));
      }
    }

    boolean hasValues() {
      TableMetadata present = cluster.metadata().table(keyspace, "t");
      return present != null && present.column("v") != null;
    }

    /** Restores each auto snapshot of the table, and then clears them. */
    void undo() {
      Predicate<Removal> isOwn = one -> one.schema().name().equals(keyspace);
      List<Removal> all = cluster.metadata().retired().all().stream().filter(isOwn).toList();
      if (all.isEmpty()) {
        throw new Simulation.Stuck("a mistake has no undo: " + mistake + " of " + table);
      }
      removals = all.size();
      for (Removal removal : all) {
        run.story.tell("restoring " + removal.name());
        SimulatedRestore.run(cluster, SimulatedRestore.ofUndo(removal.name(), false));
        run.story.count(
            cluster.metadata().retired().all().stream().anyMatch(isOwn)
                ? "merging_undos"
                : "renaming_undos");
      }
      SimulatedRestore.clear(cluster, isOwn);
      run.await(Simulation.PROGRESS_SECONDS, cluster::hasOneEpoch, () -> "a node lags behind");
      run.story.count("undone_mistakes");
    }

    Map<Integer, Integer> rows(ConsistencyLevel level) {
      Map<Integer, Integer> rows = new TreeMap<>();
      for (List<String> row : run.clients.execute("SELECT k, v FROM " + table, level)) {
        rows.put(
            Integer.valueOf(row.getFirst()),
            row.getLast().equals("null") ? 0 : Integer.parseInt(row.getLast()));
      }
      return rows;
    }

    void check(ConsistencyLevel level) {
      report(
          history.checkUndone(rows(level), removals).stream()
              .map(each -> each + " at " + level)
              .toList());
    }

    void report(List<String> violations) {
      violations.forEach(each -> run.story.violate(each + ", after " + mistake + " of " + table));
    }
  }
}
