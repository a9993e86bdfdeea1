package io.quorate.lab.drill;

import io.quorate.client.ConnectionException;
import io.quorate.client.PreparedStatement;
import io.quorate.client.Row;
import io.quorate.client.ServerException;
import io.quorate.client.Session;
import io.quorate.client.Statement;
import io.quorate.lab.cluster.Tally;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.tools.cli.Pause;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.StringJoiner;
import java.util.concurrent.TimeUnit;

/**
 * Clients of a bank. A transfer is a transaction over three partitions in two tables: it changes
 * two accounts, and counts itself in the row of its client. An audit is a read-only transaction
 * over all rows. It must find the first total, and all transfers that were acknowledged before.
 *
 * <p>Each client has a thread. Safe for concurrent use.
 */
final class BankWorkload implements AutoCloseable {
  private static final int CLIENTS = 4;
  private static final int ACCOUNTS = 12;
  private static final long FIRST_BALANCE = 1_000_000;
  private static final String TRANSFER =
      """
      BEGIN TRANSACTION
        UPDATE drill.accounts SET n = n - ? WHERE id = ?;
        UPDATE drill.accounts SET n = n + ? WHERE id = ?;
        UPDATE drill.transfers SET n = n + 1 WHERE id = ?;
      COMMIT TRANSACTION\
      """;

  private final Session session;
  private final PreparedStatement transfer;
  private final PreparedStatement audit;
  private final List<Thread> threads = new ArrayList<>();
  private volatile boolean stopped;

  private final Tally tally = new Tally();

  // Guarded by this.
  private long acknowledged;
  private long audits;
  private long wrongAudits;
  private long acknowledgedNanos;
  private long longestStallNanos;

  /** The sum of all accounts, and the number of transfers that were applied. */
  record Audit(long total, long transfers) {
    static Audit of(Row row) {
      long[] sums = new long[2];
      for (int i = 0; i < ACCOUNTS + CLIENTS; i++) {
        sums[i < ACCOUNTS ? 0 : 1] += Objects.requireNonNullElse(row.get(i, Long.class), 0L);
      }
      return new Audit(sums[0], sums[1]);
    }

    boolean isRight() {
      return total == ACCOUNTS * FIRST_BALANCE;
    }

    @Override
    public String toString() {
      return String.format(Locale.ROOT, "a total of %,d after %,d transfers", total, transfers);
    }
  }

  /** Creates the tables and starts the clients, which send at most {@code perSecond} requests. */
  BankWorkload(Session session, int perSecond) {
    this.session = session;
    create("accounts", ACCOUNTS, FIRST_BALANCE);
    create("transfers", CLIENTS, 0);
    transfer = session.prepare(TRANSFER);
    audit = session.prepare(auditText());
    long pauseMillis = TimeUnit.SECONDS.toMillis(CLIENTS) / perSecond;
    for (int i = 0; i < CLIENTS; i++) {
      int client = i;
      threads.add(Thread.ofPlatform().name("bank " + i).start(() -> work(client, pauseMillis)));
    }
  }

  private void create(String table, int rows, long value) {
    session.execute("CREATE TABLE drill." + table + " (id int PRIMARY KEY, n bigint)");
    for (int id = 0; id < rows; id++) {
      session.execute(
          Statement.of("INSERT INTO drill." + table + " (id, n) VALUES (?, ?)", id, value)
              .withConsistency(ConsistencyLevel.QUORUM));
    }
  }

  private static String auditText() {
    StringBuilder text = new StringBuilder("BEGIN TRANSACTION ");
    StringJoiner values = new StringJoiner(", ", "SELECT ", "; COMMIT TRANSACTION");
    for (int i = 0; i < ACCOUNTS + CLIENTS; i++) {
      String table = i < ACCOUNTS ? "accounts" : "transfers";
      text.append(
          "LET r%d = (SELECT n FROM drill.%s WHERE id = %d); ".formatted(i, table, i % ACCOUNTS));
      values.add("r" + i + ".n");
    }
    return text.append(values).toString();
  }

  /** Reads the bank of a cluster in one transaction. */
  static Audit audit(Session session) {
    return audit(session, Statement.of(auditText()));
  }

  private static Audit audit(Session session, Statement statement) {
    Row row = session.execute(statement.withConsistency(ConsistencyLevel.QUORUM)).first();
    return Audit.of(Objects.requireNonNull(row));
  }

  private void work(int client, long pauseMillis) {
    SplittableRandom random = new SplittableRandom(client);
    while (!stopped) {
      boolean transfers = random.nextInt(5) > 0;
      long begin = System.nanoTime();
      try {
        if (transfers) {
          transfer(client, random);
        } else {
          check();
        }
        tally.succeeded();
      } catch (ServerException | ConnectionException failure) {
        tally.failed(failure, transfers);
      }
      tally.time(begin);
      Pause.millis(pauseMillis);
    }
  }

  private void transfer(int client, SplittableRandom random) {
    int from = random.nextInt(ACCOUNTS);
    int to = (from + 1 + random.nextInt(ACCOUNTS - 1)) % ACCOUNTS;
    long amount = 1L + random.nextInt(1_000);
    session.execute(
        transfer.bind(amount, from, amount, to, client).withConsistency(ConsistencyLevel.QUORUM));
    synchronized (this) {
      long now = System.nanoTime();
      if (acknowledged++ > 0) {
        longestStallNanos = Math.max(longestStallNanos, now - acknowledgedNanos);
      }
      acknowledgedNanos = now;
    }
  }

  private void check() {
    long before = acknowledged();
    Audit found = audit(session, audit.bind());
    synchronized (this) {
      audits++;
      wrongAudits += found.isRight() && found.transfers() >= before ? 0 : 1;
    }
  }

  /** Returns the number of acknowledged transfers. */
  synchronized long acknowledged() {
    return acknowledged;
  }

  /** Stops the clients, and waits for their requests. */
  @Override
  public void close() {
    stopped = true;
    threads.forEach(Pause::untilEnded);
  }

  /** Audits the bank a last time, and adds the results. The clients must have stopped. */
  synchronized void report(Report report) {
    report.step("stall", longestStallNanos / 1e9, "the longest time without a transfer");
    Tally.Totals totals = tally.totals("bank", wrongAudits, acknowledged);
    report.load(totals);
    report.promise(
        wrongAudits == 0 && audits > 0,
        "%,d of %,d read-only transactions had a wrong total or missed a transfer",
        wrongAudits,
        audits);
    Audit last = audit(session);
    report.fact("lost_writes", Math.max(0, acknowledged - last.transfers()));
    report.promise(
        last.isRight()
            && last.transfers() >= acknowledged
            && last.transfers() <= acknowledged + totals.unknown(),
        "the bank has %s; %,d were acknowledged, %,d are unknown",
        last,
        acknowledged,
        totals.unknown());
  }
}
