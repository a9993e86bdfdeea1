package io.quorate.simulation;

import io.quorate.environment.Randomness;
import io.quorate.protocol.Response;
import io.quorate.simulation.model.RandomQuery;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Some values were written with timestamps in the future. Transactions, conditional batches and
 * conditional updates change them together with other values. No other value may get such a
 * timestamp, because ordinary writes of it would then be lost.
 */
final class FutureTimestamps implements Actor {
  /** The statements that name this keyspace may be refused. */
  static final String KEYSPACE = "future";

  private static final int ROWS = 4;
  private static final List<String> COLUMNS = List.of("a", "b");
  private static final long DAY_MICROS = TimeUnit.DAYS.toMicros(1);

  private final TransactionClients clients;
  private final Randomness random;
  private final List<String> wrongValues = new ArrayList<>();
  private long firstMicros;

  FutureTimestamps(TransactionClients clients, Randomness random) {
    this.clients = clients;
    this.random = random;
  }

  @Override
  public void create(Simulation run) {
    firstMicros = run.cluster.clock(run.cluster.serving().getFirst()).wallMicros();
    List<String> statements = new ArrayList<>();
    statements.add("CREATE TABLE IF NOT EXISTS future.t (k int PRIMARY KEY, a int, b int)");
    for (int i = 0; i < 2; i++) {
      int key = random.nextInt(ROWS);
      String column = RandomQuery.any(COLUMNS, random);
      long micros = random.nextInt(2) == 0 ? firstMicros * 1_000 : firstMicros + 2 * DAY_MICROS;
      wrongValues.add(column + key);
      statements.add(
          "UPDATE future.t USING TIMESTAMP %d SET %s = 0 WHERE k = %d"
              .formatted(micros, column, key));
    }
    run.schema.create(KEYSPACE, statements);
  }

  @Override
  public void begin(Simulation run) {
    clients.start(run.pauseMillis(), this::change);
  }

  private void change(Runnable then) {
    int key = random.nextInt(ROWS);
    int other = (key + 1 + random.nextInt(ROWS - 1)) % ROWS;
    String cql =
        switch (random.nextInt(6)) {
          case 0 -> update(key) + " IF a != -1";
          case 1 -> "UPDATE future.t SET a = 1, b = 1 WHERE k = " + key + " IF a != -1";
          case 2 -> "DELETE FROM future.t WHERE k = " + key + " IF EXISTS";
          case 3 ->
              "BEGIN BATCH %s IF a != -1; %s; APPLY BATCH".formatted(update(key), update(other));
          default ->
              "BEGIN TRANSACTION %s; %s; COMMIT TRANSACTION".formatted(update(key), update(other));
        };
    clients.send(
        cql,
        clients.quorum(),
        response -> {
          if (!(response instanceof Response.Failure failure)) {
            clients.count("changes_beside_future_timestamps");
          } else if (failure.message().contains("is in the future")) {
            clients.count("refused_future_timestamps");
          }
          then.run();
        });
  }

  private String update(int key) {
    return "UPDATE future.t SET %s = %d WHERE k = %d"
        .formatted(RandomQuery.any(COLUMNS, random), random.nextInt(100), key);
  }

  /**
   * A write that is a day later than all clocks must have its effect, unless a client was wrong.
   */
  @Override
  public void check(Simulation run) {
    for (int key = 0; key < ROWS; key++) {
      clients.execute(
          "UPDATE future.t USING TIMESTAMP %d SET a = -1, b = -1 WHERE k = %d"
              .formatted(firstMicros + DAY_MICROS, key),
          clients.quorum());
      for (String column : COLUMNS) {
        String read = "SELECT %s FROM future.t WHERE k = %d".formatted(column, key);
        if (!clients.execute(read, clients.quorum()).equals(List.of(List.of("-1")))
            && !wrongValues.contains(column + key)) {
          clients.violate("a future timestamp has spread to %s of row %d".formatted(column, key));
        }
      }
    }
  }
}
