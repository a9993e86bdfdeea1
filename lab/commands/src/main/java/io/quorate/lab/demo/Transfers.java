package io.quorate.lab.demo;

import io.quorate.client.Row;
import io.quorate.client.Statement;
import io.quorate.lab.demo.LostUpdate.Line;
import io.quorate.lab.demo.LostUpdate.Report;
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
 * Anna and Ben each send money to Cleo at the same time. Each account is a partition. Used once.
 */
final class Transfers {
  private static final long OPENING_BALANCE = 100;
  private static final long AMOUNT = 30;
  private static final List<String> OWNERS = List.of("anna", "ben", "cleo");

  /** On a busy machine, the driver needs the time to repeat a transaction that has timed out. */
  private static final Duration LIMIT = Duration.ofSeconds(30);

  private final PlaygroundNode node;
  private final List<Line> lines = new ArrayList<>();

  /** Each run has new rows, because plain writes and transactions must not share one. */
  private final String suffix = "-" + UUID.randomUUID().toString().substring(0, 8);

  Transfers(PlaygroundNode node) {
    this.node = node;
  }

  Report run(boolean usesTransactions) {
    // The first batch of a node loads classes, which takes seconds on a busy machine.
    execute(
        OWNERS.stream()
            .map(owner -> update(owner, "" + OPENING_BALANCE))
            .collect(Collectors.joining(" ", "BEGIN BATCH USING TIMEOUT 25s ", " APPLY BATCH")));
    if (usesTransactions) {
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
    return "BEGIN TRANSACTION %s %s COMMIT TRANSACTION"
        .formatted(update(sender, "value - " + AMOUNT), update("cleo", "value + " + AMOUNT));
  }

  /** A batch cannot read. So its client reads the balances first. */
  private String batch(String client, String sender) {
    return "BEGIN BATCH %s %s APPLY BATCH"
        .formatted(
            update(sender, "" + (read(client, sender) - AMOUNT)),
            update("cleo", "" + (read(client, "cleo") + AMOUNT)));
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

  private String update(String owner, String balance) {
    return "UPDATE shop.accounts SET value = " + balance + where(owner) + ";";
  }

  private String where(String owner) {
    return " WHERE key = '" + owner + suffix + "'";
  }

  private @Nullable Row execute(String cql) {
    Statement statement = Statement.of(cql).withConsistency(ConsistencyLevel.QUORUM);
    return node.execute(statement.withTimeout(LIMIT)).first();
  }
}
