package io.quorate.simulation;

import io.quorate.environment.Randomness;
import io.quorate.protocol.Response;
import io.quorate.simulation.model.RandomQuery;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.StringJoiner;
import java.util.function.Consumer;

/**
 * A bank whose customers have an account in each of two tables. Transactions move money between the
 * accounts, so the total never changes. One account of a customer may be overdrawn, but not both
 * together. A transfer reads both and changes one, so write skew breaks this rule.
 */
record BankClients(TransactionClients clients, Randomness random) implements Actor {
  static final String KEYSPACE = "bank";

  private static final List<String> TABLES = List.of("checking", "savings");
  private static final int CUSTOMERS = 3;
  private static final int FIRST_BALANCE = 50;

  @Override
  public void create(Simulation run) {
    List<String> statements = new ArrayList<>();
    for (String table : TABLES) {
      statements.add("CREATE TABLE IF NOT EXISTS bank." + table + " (k int PRIMARY KEY, n int)");
      for (int customer = 0; customer < CUSTOMERS; customer++) {
        statements.add(
            "INSERT INTO bank.%s (k, n) VALUES (%d, %d) USING TIMESTAMP 1"
                .formatted(table, customer, FIRST_BALANCE));
      }
    }
    run.schema.create(KEYSPACE, statements);
  }

  @Override
  public void begin(Simulation run) {
    for (int i = run.has(Workload.RESTORES) || !run.has(Workload.LISTS) ? 4 : 1; i > 0; i--) {
      clients.start(run.pauseMillis(), this::request);
    }
  }

  /** Sends a transfer, or a read-only transaction that checks all accounts. */
  private void request(Runnable then) {
    if (random.nextInt(4) > 0) {
      transfer(then);
      return;
    }
    clients.attempt(
        audit(KEYSPACE),
        then,
        response -> {
          check("a read-only transaction", TransactionClients.rows(response).getFirst());
          clients.count("audits");
        });
  }

  private void transfer(Runnable then) {
    int payer = random.nextInt(CUSTOMERS);
    int payee = (payer + 1 + random.nextInt(CUSTOMERS - 1)) % CUSTOMERS;
    int amount = 1 + random.nextInt(2 * FIRST_BALANCE);
    String cql =
        """
        BEGIN TRANSACTION
          LET c = (SELECT n FROM bank.checking WHERE k = %1$d);
          LET s = (SELECT n FROM bank.savings WHERE k = %1$d);
          SELECT c.n, s.n;
          IF c.n + s.n >= %3$d THEN
            UPDATE bank.%4$s SET n = n - %3$d WHERE k = %1$d;
            UPDATE bank.%5$s SET n = n + %3$d WHERE k = %2$d;
          END IF
        COMMIT TRANSACTION\
        """
            .formatted(
                payer,
                payee,
                amount,
                RandomQuery.any(TABLES, random),
                RandomQuery.any(TABLES, random));
    clients.count("transfers");
    Consumer<Response> ended =
        response -> {
          for (List<String> balances : TransactionClients.rows(response)) {
            if (balances.stream().mapToInt(BankClients::balance).sum() >= amount) {
              clients.count("applied_transfers");
            }
          }
          then.run();
        };
    if (random.nextInt(2) == 0) {
      clients.repeat(cql, ended);
    } else {
      clients.send(cql, clients.quorum(), ended);
    }
  }

  private static int balance(String value) {
    if (value.equals("null")) {
      throw new Simulation.Stuck("an account of the bank is missing");
    }
    return Integer.parseInt(value);
  }

  private static String audit(String keyspace) {
    StringBuilder cql = new StringBuilder("BEGIN TRANSACTION ");
    StringJoiner balances = new StringJoiner(", ", "SELECT ", "; COMMIT TRANSACTION");
    for (int customer = 0; customer < CUSTOMERS; customer++) {
      for (String table : TABLES) {
        cql.append(
            "LET %2$s%3$d = (SELECT n FROM %1$s.%2$s WHERE k = %3$d); "
                .formatted(keyspace, table, customer));
        balances.add(table + customer + ".n");
      }
    }
    return cql.append(balances).toString();
  }

  @Override
  public void check(Simulation run) {
    check("the end", KEYSPACE);
  }

  /** Checks the accounts in the bank's keyspace, or in a restored copy of it. */
  void check(String source, String keyspace) {
    check(source, clients.execute(audit(keyspace), clients.quorum()).getFirst());
  }

  private void check(String source, List<String> balances) {
    int[] owned = new int[CUSTOMERS];
    int total = 0;
    for (int i = 0; i < balances.size(); i++) {
      int balance = balance(balances.get(i));
      owned[i / TABLES.size()] += balance;
      total += balance;
    }
    if (total != CUSTOMERS * TABLES.size() * FIRST_BALANCE) {
      clients.violate("wrong total: %s has %d in %s".formatted(source, total, balances));
    } else if (Arrays.stream(owned).anyMatch(sum -> sum < 0)) {
      clients.violate("write skew: %s has %s".formatted(source, balances));
    }
  }
}
