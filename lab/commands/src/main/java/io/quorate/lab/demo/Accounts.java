package io.quorate.lab.demo;

import io.quorate.client.Row;
import io.quorate.client.Statement;
import io.quorate.protocol.ConsistencyLevel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Two clients change accounts at the same time, in a safe or an unsafe way. Each account is a
 * partition. Used once.
 */
final class Accounts {
  private static final long OPENING_BALANCE = 100;
  private static final long DEPOSIT = 10;
  private static final long TRANSFER = 30;
  private static final List<String> OWNERS = List.of("anna", "ben", "cleo");

  /** The owner of the account that gets the deposits. */
  private static final String SHARED = "account";

  /** On a busy machine, the driver needs the time to repeat a transaction that has timed out. */
  private static final Duration LIMIT = Duration.ofSeconds(30);

  /** A statement as a client sent it, and its result. */
  record Line(String client, String statement, String result) {}

  /**
   * @param key of the account that gets the money
   */
  record Report(List<Line> lines, String key, long expected, long found) {}

  private final PlaygroundNode node;
  private final boolean isSafe;
  private final List<Line> lines = new ArrayList<>();

  /** Each run has new rows, because plain and conditional writes must not share one. */
  private final String suffix = "-" + UUID.randomUUID().toString().substring(0, 8);

  /**
   * @param isSafe true if the clients use {@code IF} or transactions
   */
  Accounts(PlaygroundNode node, boolean isSafe) {
    this.node = node;
    this.isSafe = isSafe;
  }

  /** Anna and Ben read the same balance, and then each adds 10 to it. */
  Report deposit() {
    // The first conditional update of a node loads classes, which takes seconds on a busy machine.
    execute(
        "UPDATE shop.accounts USING TIMEOUT 12s SET value = %d%s%s"
            .formatted(OPENING_BALANCE, where(SHARED), isSafe ? " IF value = null" : ""));
    long seenByAnna = read("Anna", SHARED);
    long seenByBen = read("Ben", SHARED);
    deposit("Anna", seenByAnna);
    if (!deposit("Ben", seenByBen)) {
      deposit("Ben", read("Ben", SHARED));
    }
    long balance = read("Anna", SHARED);
    return new Report(lines, SHARED + suffix, OPENING_BALANCE + 2 * DEPOSIT, balance);
  }

  private boolean deposit(String client, long seen) {
    String update = update(SHARED, seen + DEPOSIT) + (isSafe ? " IF value = " + seen : "");
    Row result = execute(update);
    boolean isApplied = result == null || Boolean.TRUE.equals(result.value(0));
    lines.add(new Line(client, update, isApplied ? "applied" : "not applied"));
    return isApplied;
  }

  /** Anna and Ben each send money to Cleo. */
  Report transfer() {
    // The first batch of a node loads classes, which takes seconds on a busy machine.
    execute(
        OWNERS.stream()
            .map(owner -> update(owner, OPENING_BALANCE))
            .collect(Collectors.joining("; ", "BEGIN BATCH USING TIMEOUT 25s ", "; APPLY BATCH")));
    if (isSafe) {
      // The first transaction of a table waits for the metadata ring. The transfers should not.
      execute(
          "BEGIN TRANSACTION DELETE FROM shop.accounts USING TIMEOUT 25s"
              + " WHERE key IN ('anna', 'ben'); COMMIT TRANSACTION");
      sendTogether(transaction("anna"), transaction("ben"));
    } else {
      sendTogether(batch("Anna", "anna"), batch("Ben", "ben"));
    }
    long total = OWNERS.stream().mapToLong(owner -> read("Bank", owner)).sum();
    return new Report(lines, "cleo" + suffix, OWNERS.size() * OPENING_BALANCE, total);
  }

  private String transaction(String sender) {
    return "BEGIN TRANSACTION %s; %s; COMMIT TRANSACTION"
        .formatted(update(sender, "value - " + TRANSFER), update("cleo", "value + " + TRANSFER));
  }

  /** A batch cannot read. So its client reads the balances first. */
  private String batch(String client, String sender) {
    return "BEGIN BATCH %s; %s; APPLY BATCH"
        .formatted(
            update(sender, read(client, sender) - TRANSFER),
            update("cleo", read(client, "cleo") + TRANSFER));
  }

  private void sendTogether(String ofAnna, String ofBen) {
    CompletableFuture<Void> anna =
        CompletableFuture.runAsync(() -> execute(ofAnna), Thread::startVirtualThread);
    execute(ofBen);
    anna.join();
    lines.add(new Line("Anna", ofAnna, "applied"));
    lines.add(new Line("Ben", ofBen, "applied"));
  }

  private long read(String client, String owner) {
    String select = "SELECT value FROM shop.accounts" + where(owner);
    long balance = Objects.requireNonNull(execute(select)).getLong("value");
    lines.add(new Line(client, select, Long.toString(balance)));
    return balance;
  }

  private String update(String owner, Object balance) {
    return "UPDATE shop.accounts SET value = " + balance + where(owner);
  }

  private String where(String owner) {
    return " WHERE key = '" + owner + suffix + "'";
  }

  private @Nullable Row execute(String cql) {
    Statement statement = Statement.of(cql).withConsistency(ConsistencyLevel.QUORUM);
    return node.execute(statement.withTimeout(LIMIT)).first();
  }
}
