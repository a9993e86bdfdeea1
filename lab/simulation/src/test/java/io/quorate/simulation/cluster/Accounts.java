package io.quorate.simulation.cluster;

import static java.util.stream.Collectors.joining;

import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.environment.simulated.SimulatedWorld;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.QueryParameters;
import io.quorate.protocol.Response;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The accounts of a bank. Each is a partition, and transfers between them must keep their total.
 * The even accounts are in the table {@code checking}, and the odd ones in {@code savings}.
 */
public final class Accounts {
  public static final long OPENING_BALANCE = 100;

  private static final List<String> TABLES = List.of("checking", "savings");
  private static final QueryParameters QUORUM = QueryParameters.of(ConsistencyLevel.QUORUM);

  private final SimulatedWorld world;
  private final CqlClient client;
  private final String keyspace;
  private final int count;

  public Accounts(SimulatedCluster cluster, String keyspace, int count) {
    this.world = cluster.world();
    this.client = new CqlClient(cluster);
    this.keyspace = keyspace;
    this.count = count;
  }

  /** Creates the keyspace, its tables and the accounts. Runs the world meanwhile. */
  public void open(SimulatedHost via) {
    execute(
        via,
        "CREATE KEYSPACE "
            + keyspace
            + " WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 3}");
    for (String table : TABLES) {
      execute(
          via,
          "CREATE TABLE %s.%s (id int PRIMARY KEY, balance bigint)".formatted(keyspace, table));
    }
    for (int id = 0; id < count; id++) {
      execute(via, update(id, "" + OPENING_BALANCE));
    }
    world.runFor(TimeUnit.SECONDS.toNanos(1));
  }

  /** Returns the rows of a statement that must succeed. Runs the world meanwhile. */
  public List<String> execute(SimulatedHost via, String cql) {
    List<Response> responses = new ArrayList<>();
    client.send(via, cql, QUORUM, responses::add);
    world.runUntil(() -> !responses.isEmpty(), TimeUnit.MINUTES.toNanos(1));
    if (responses.getFirst() instanceof Response.Failure failure) {
      throw new IllegalStateException("seed " + world.seed() + ": " + cql + ": " + failure);
    }
    return responses.getFirst() instanceof Response.Rows rows ? CqlClient.lines(rows) : List.of();
  }

  public long expectedTotal() {
    return count * OPENING_BALANCE;
  }

  /** Returns the total as plain reads find it. Runs the world meanwhile. */
  public long total(SimulatedHost via) {
    return TABLES.stream()
        .flatMap(table -> execute(via, "SELECT balance FROM " + keyspace + "." + table).stream())
        .mapToLong(Long::parseLong)
        .sum();
  }

  private String table(int id) {
    return keyspace + "." + TABLES.get(id % 2);
  }

  private String select(int id) {
    return "SELECT balance FROM " + table(id) + " WHERE id = " + id;
  }

  private String update(int id, String balance) {
    return "UPDATE " + table(id) + " SET balance = " + balance + " WHERE id = " + id + ";";
  }

  /**
   * Moves a random amount between two random accounts.
   *
   * @param isTransaction false to read both balances, and write the new ones in a logged batch
   * @param then gets true if the transfer was acknowledged
   */
  public void transfer(SimulatedHost via, boolean isTransaction, Consumer<Boolean> then) {
    int from = world.random().nextInt(count);
    int to = (from + 1 + world.random().nextInt(count - 1)) % count;
    int amount = 1 + world.random().nextInt(20);
    Consumer<String> write =
        cql ->
            client.send(
                via, cql, QUORUM, response -> then.accept(!(response instanceof Response.Failure)));
    if (isTransaction) {
      write.accept(
          "BEGIN TRANSACTION %s %s COMMIT TRANSACTION"
              .formatted(update(from, "balance - " + amount), update(to, "balance + " + amount)));
      return;
    }
    read(
        via,
        List.of(select(from), select(to)),
        balances ->
            write.accept(
                "BEGIN BATCH %s %s APPLY BATCH"
                    .formatted(
                        update(from, "" + (balances.getFirst() - amount)),
                        update(to, "" + (balances.getLast() + amount)))),
        () -> then.accept(false));
  }

  /**
   * Adds up all balances.
   *
   * @param isTransaction false to send a read at QUORUM for each account
   */
  public void audit(
      SimulatedHost via, boolean isTransaction, Consumer<Long> total, Runnable failed) {
    List<String> reads =
        isTransaction
            ? List.of(
                "BEGIN TRANSACTION %s SELECT %s; COMMIT TRANSACTION"
                    .formatted(
                        all(id -> "LET a" + id + " = (" + select(id) + ");").collect(joining(" ")),
                        all(id -> "a" + id + ".balance").collect(joining(", "))))
            : all(this::select).toList();
    read(via, reads, balances -> total.accept(balances.stream().reduce(0L, Long::sum)), failed);
  }

  private Stream<String> all(IntFunction<String> text) {
    return IntStream.range(0, count).mapToObj(text);
  }

  /** Sends reads one after the other, and gives the values of their rows. */
  private void read(
      SimulatedHost via, List<String> reads, Consumer<List<Long>> then, Runnable failed) {
    if (reads.isEmpty()) {
      then.accept(List.of());
      return;
    }
    client.send(
        via,
        reads.getFirst(),
        QUORUM,
        response -> {
          if (response instanceof Response.Rows rows) {
            Stream<Long> values =
                Stream.of(CqlClient.lines(rows).getFirst().split(" \\| ")).map(Long::valueOf);
            read(
                via,
                reads.subList(1, reads.size()),
                rest -> then.accept(Stream.concat(values, rest.stream()).toList()),
                failed);
          } else {
            failed.run();
          }
        });
  }
}
