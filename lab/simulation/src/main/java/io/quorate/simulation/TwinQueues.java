package io.quorate.simulation;

import io.quorate.environment.Randomness;
import io.quorate.protocol.Response;
import java.util.List;

/**
 * Two partitions in which transactions insert and delete the same rows. Other transactions read the
 * first or the last row of both with {@code LIMIT 1}, and must find them equal.
 */
record TwinQueues(TransactionClients clients, Randomness random) implements Actor {
  private static final String SCHEMA =
      "CREATE TABLE IF NOT EXISTS lists.queues (p int, c int, PRIMARY KEY (p, c))";

  private static final int ROWS = 4;

  private static final String READ =
      """
      BEGIN TRANSACTION
        LET a = (SELECT c FROM lists.queues WHERE p = 0 ORDER BY c %1$s LIMIT 1);
        LET b = (SELECT c FROM lists.queues WHERE p = 1 ORDER BY c %2$s LIMIT 1);
        SELECT a.c, b.c;
      COMMIT TRANSACTION\
      """;

  @Override
  public void create(Simulation run) {
    run.schema.create("lists", List.of(SCHEMA));
  }

  @Override
  public void begin(Simulation run) {
    for (int i = 0; i < 3; i++) {
      clients.start(run.pauseMillis() / 2, this::request);
    }
  }

  /** Inserts, deletes or reads. The second partition has the rows in the opposite order. */
  private void request(Runnable then) {
    String cql =
        switch (random.nextInt(4)) {
          case 0 -> both("INSERT INTO lists.queues (p, c) VALUES (%d, %d)");
          case 1 -> both("DELETE FROM lists.queues WHERE p = %d AND c = %d");
          case 2 -> READ.formatted("ASC", "DESC");
          default -> READ.formatted("DESC", "ASC");
        };
    clients.attempt(
        cql,
        then,
        response -> {
          if (response instanceof Response.VoidResult) {
            clients.count("changes_of_queues");
          }
          for (List<String> ends : TransactionClients.rows(response)) {
            clients.count("ends_of_queues");
            if (!ends.getFirst().equals(ends.getLast().replace("-", ""))) {
              clients.violate("queues differ: " + cql + " gets " + ends);
            }
          }
        });
  }

  private String both(String change) {
    int row = random.nextInt(ROWS);
    return "BEGIN TRANSACTION %s; %s; COMMIT TRANSACTION"
        .formatted(change.formatted(0, row), change.formatted(1, -row));
  }
}
