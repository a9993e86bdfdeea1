package io.quorate.simulation;

import io.quorate.environment.Callback;
import io.quorate.environment.Randomness;
import io.quorate.environment.simulated.SimulatedWorld;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.node.RunningNode;
import io.quorate.protocol.Response;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Pairs of rows in two partitions, which expire and are deleted.
 *
 * <p>Transactions write both rows of the first pair with a short TTL, or delete both. A read-only
 * transaction must find them equal, also when the clocks of their replicas differ.
 *
 * <p>Each other pair is inserted by a transaction, and then loses a row by an ordinary DELETE. This
 * row must not come back, although its tombstone may be purged before the intent is resolved.
 */
final class PairedRows implements Actor {
  static final String SCHEMA = "CREATE TABLE IF NOT EXISTS lists.pairs (k int PRIMARY KEY, v int)";

  /** The cluster clock follows a jump within this time, so the DELETE is the later write (K2b). */
  private static final long DELETE_AFTER_NANOS = TimeUnit.MILLISECONDS.toNanos(300);

  private static final String READ =
      """
      BEGIN TRANSACTION
        LET a = (SELECT v FROM lists.pairs WHERE k = 0);
        LET b = (SELECT v FROM lists.pairs WHERE k = -1);
        SELECT a.v, b.v;
      COMMIT TRANSACTION\
      """;

  private final TransactionClients clients;
  private final SimulatedWorld world;
  private final Randomness random;
  private final List<Integer> deleted = new ArrayList<>();
  private final boolean deletes;
  private int lastValue;

  /**
   * @param deletes false to use the first pair, true to use the other pairs
   */
  PairedRows(TransactionClients clients, SimulatedWorld world, boolean deletes) {
    this.deletes = deletes;
    this.clients = clients;
    this.world = world;
    this.random = world.random();
  }

  @Override
  public void create(Simulation run) {
    run.schema.create("lists", List.of(SCHEMA));
  }

  @Override
  public void begin(Simulation run) {
    clients.start(
        run.pauseMillis() / (deletes ? 2 : 4), deletes ? this::insertAndDelete : this::request);
    run.repeat(2_000, () -> run.cluster.serving().forEach(host -> compact(run.cluster.node(host))));
  }

  private static void compact(RunningNode node) {
    TableMetadata table = node.coordinator().metadata().table("lists", "pairs");
    if (table != null) {
      Runnable compact =
          () -> node.engine().maintenance().compact(table.id(), Callback.ended(() -> {}));
      node.engine().flush(table.id(), Callback.ended(compact));
    }
  }

  /** Writes, deletes or reads the first pair. */
  private void request(Runnable then) {
    String cql =
        switch (random.nextInt(16)) {
          case 0 -> both("DELETE FROM lists.pairs WHERE k = %d", 0);
          case 1, 2 -> write(0, 1 + random.nextInt(2));
          default -> READ;
        };
    clients.attempt(
        cql,
        then,
        response -> {
          if (response instanceof Response.VoidResult) {
            clients.count("changes_of_pairs");
          }
          for (List<String> values : TransactionClients.rows(response)) {
            clients.count("reads_of_pairs");
            clients.count(values.contains("null") ? "absent_pairs" : "live_pairs");
            if (!values.getFirst().equals(values.getLast())) {
              clients.violate(
                  "half of a pair at %d ms: %s"
                      .formatted(world.elapsedNanos() / 1_000_000, values));
            }
          }
        });
  }

  /** Inserts a new pair, and deletes one of its rows. */
  void insertAndDelete(Runnable then) {
    int key = ++lastValue;
    Consumer<Response> noteDeletion =
        response -> {
          deleted.add(key);
          clients.count("deleted_rows");
        };
    Runnable delete =
        () -> clients.attempt("DELETE FROM lists.pairs WHERE k = " + key, () -> {}, noteDeletion);
    clients.attempt(write(key, 0), then, response -> world.after(DELETE_AFTER_NANOS, delete));
  }

  private String write(int key, int ttlSeconds) {
    return both(
        "INSERT INTO lists.pairs (k, v) VALUES (%d, " + ++lastValue + ") USING TTL " + ttlSeconds,
        key);
  }

  private static String both(String change, int key) {
    return "BEGIN TRANSACTION %s; %s; COMMIT TRANSACTION"
        .formatted(change.formatted(key), change.formatted(-1 - key));
  }

  /** Checks the deleted rows. All intents must have been resolved. */
  @Override
  public void check(Simulation run) {
    checkDeleted();
  }

  void checkDeleted() {
    // Time passes during the reads, so a late DELETE can add a key.
    for (int i = 0; i < deleted.size(); i++) {
      int key = deleted.get(i);
      if (!clients
          .execute("SELECT v FROM lists.pairs WHERE k = " + key, clients.quorum())
          .isEmpty()) {
        clients.violate("deleted row: " + key + " is back");
      }
    }
  }
}
