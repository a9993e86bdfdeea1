package io.quorate.lab.demo;

import io.quorate.client.Row;
import io.quorate.client.Statement;
import io.quorate.protocol.ConsistencyLevel;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Two clients read the same balance, and then each adds 10 to it. Used once, by one thread. */
final class LostUpdate {
  private static final long OPENING_BALANCE = 100;
  private static final long DEPOSIT = 10;

  /** A statement as a client sent it, and its result. */
  record Line(String client, String statement, String result) {}

  /**
   * @param key of the account that gets the money
   */
  record Report(List<Line> lines, String key, long expected, long found) {}

  private final PlaygroundNode node;
  private final boolean usesIf;
  private final List<Line> lines = new ArrayList<>();

  /** Each run has a new row, because plain and conditional writes must not share one. */
  private final String key = "account-" + UUID.randomUUID().toString().substring(0, 8);

  private final String where = " WHERE key = '" + key + "'";

  LostUpdate(PlaygroundNode node, boolean usesIf) {
    this.node = node;
    this.usesIf = usesIf;
  }

  Report run() {
    // The first conditional update of a node loads classes, which takes seconds on a busy machine.
    execute(
        "UPDATE shop.accounts USING TIMEOUT 12s SET value = %d%s%s"
            .formatted(OPENING_BALANCE, where, usesIf ? " IF value = null" : ""));
    long seenByAnna = read("Anna");
    long seenByBen = read("Ben");
    deposit("Anna", seenByAnna);
    if (!deposit("Ben", seenByBen)) {
      deposit("Ben", read("Ben"));
    }
    long balance = read("Anna");
    return new Report(lines, key, OPENING_BALANCE + 2 * DEPOSIT, balance);
  }

  private long read(String client) {
    String select = "SELECT value FROM shop.accounts" + where;
    long balance = Objects.requireNonNull(execute(select)).getLong("value");
    lines.add(new Line(client, select, Long.toString(balance)));
    return balance;
  }

  private boolean deposit(String client, long seen) {
    String update = update(seen + DEPOSIT) + (usesIf ? " IF value = " + seen : "");
    Row result = execute(update);
    boolean isApplied = result == null || Boolean.TRUE.equals(result.value(0));
    lines.add(new Line(client, update, isApplied ? "applied" : "not applied"));
    return isApplied;
  }

  private String update(long balance) {
    return "UPDATE shop.accounts SET value = " + balance + where;
  }

  private @Nullable Row execute(String cql) {
    return node.execute(Statement.of(cql).withConsistency(ConsistencyLevel.QUORUM)).first();
  }
}
