package io.quorate.lab.demo;

import io.quorate.client.Row;
import io.quorate.client.Session;
import io.quorate.client.Statement;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.tools.cli.AtOnce;
import java.util.List;
import java.util.Objects;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/** The chapter about clients that want the same lock, the same name, or the same goods. */
record ContentionChapter(Session session, TourOutput output) {
  private static final int CLIENTS = 4;
  private static final int STOCK = 100;
  private static final int SALES_PER_CLIENT = 10;

  void run() {
    output.chapter("Conditional updates: several clients want the same thing at once");
    lock();
    uniqueName();
    stock();
  }

  private Row decide(String cql) {
    return Objects.requireNonNull(session.execute(cql).first(), "a conditional update has a row");
  }

  private static boolean isApplied(Row row) {
    return row.getBoolean("[applied]");
  }

  private void lock() {
    session.execute("CREATE TABLE demo.locks (name text PRIMARY KEY, owner text)");
    output.print("INSERT INTO demo.locks (name, owner) VALUES ('invoices', …) IF NOT EXISTS");
    // The first conditional update of a node loads classes, which takes seconds on a busy machine.
    String take =
        "INSERT INTO demo.locks (name, owner) VALUES ('invoices', '%s') IF NOT EXISTS"
            + " USING TTL 60 AND TIMEOUT 8s";
    Row granted = decide(take.formatted("worker 1"));
    Row refused = decide(take.formatted("worker 2"));
    output.claim(
        isApplied(granted) && !isApplied(refused) && "worker 1".equals(refused.getString("owner")),
        "worker 1 gets the lock; worker 2 is told that worker 1 has it");
    boolean released =
        isApplied(decide("DELETE FROM demo.locks WHERE name = 'invoices' IF owner = 'worker 1'"));
    output.claim(released, "worker 1 releases it: DELETE … IF owner = 'worker 1'");
  }

  private void uniqueName() {
    session.execute("CREATE TABLE demo.users (name text PRIMARY KEY, email text)");
    String insert = "INSERT INTO demo.users (name, email) VALUES ('anna', 'anna@";
    long count =
        together(client -> decide(insert + client + ".example') IF NOT EXISTS")).stream()
            .filter(ContentionChapter::isApplied)
            .count();
    output.claim(
        count == 1, "%d clients register the user name 'anna' at once: %d gets it", CLIENTS, count);
  }

  private void stock() {
    session.execute("CREATE TABLE demo.stock (item text PRIMARY KEY, pieces int)");
    decide("INSERT INTO demo.stock (item, pieces) VALUES ('lamp', " + STOCK + ") IF NOT EXISTS");
    output.print("UPDATE demo.stock SET pieces = 99 WHERE item = 'lamp' IF pieces = 100");
    int sold = together(client -> sell()).stream().mapToInt(Integer::intValue).sum();
    Row left =
        session
            .execute(
                Statement.of("SELECT pieces FROM demo.stock WHERE item = 'lamp'")
                    .withConsistency(ConsistencyLevel.SERIAL))
            .first();
    int pieces = left == null ? -1 : left.getInt("pieces");
    output.claim(
        pieces == STOCK - sold,
        "%d clients sell %d of %d lamps at once: %d are left",
        CLIENTS,
        sold,
        STOCK,
        pieces);
  }

  /** Sells some lamps, one by one. Returns their number. */
  private int sell() {
    int pieces = STOCK;
    int sold = 0;
    while (sold < SALES_PER_CLIENT) {
      Row answer =
          decide(
              "UPDATE demo.stock SET pieces = %d WHERE item = 'lamp' IF pieces = %d"
                  .formatted(pieces - 1, pieces));
      if (isApplied(answer)) {
        sold++;
        pieces--;
      } else {
        pieces = answer.getInt("pieces"); // another client was faster
      }
    }
    return sold;
  }

  /** Runs the work of all clients at the same time. */
  private static <T> List<T> together(IntFunction<T> work) {
    return AtOnce.map(IntStream.range(0, CLIENTS).boxed().toList(), work::apply);
  }
}
