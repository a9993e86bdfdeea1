package io.quorate.simulation.lab;

import io.quorate.simulation.cluster.Accounts;
import java.util.ArrayList;
import java.util.List;

/**
 * The results of {@link BankLab}.
 *
 * @param broken descriptions of broken promises; empty when all promises were kept
 */
public record BankReport(
    long seed, Books batches, Books transactions, List<String> broken, String traceHash) {
  private static final long TOTAL = BankLab.ACCOUNTS * Accounts.OPENING_BALANCE;
  private static final String ROW = "%-16s %11s %11s %15s %15s";

  /**
   * The results of one bank.
   *
   * @param transfers the acknowledged transfers
   * @param total the sum of the balances when all clients have stopped
   */
  public record Books(long transfers, long audits, long wrongAudits, long total) {}

  static BankReport of(long seed, Books batches, Books transactions, long traceHash) {
    List<String> broken = new ArrayList<>();
    if (transactions.transfers == 0 || transactions.audits == 0) {
      broken.add("transactions: not available");
    }
    if (transactions.wrongAudits > 0) {
      broken.add("transactions: " + transactions.wrongAudits + " audits found a wrong total");
    }
    if (transactions.total != TOTAL) {
      broken.add("transactions: the total is " + transactions.total + " at the end");
    }
    return new BankReport(seed, batches, transactions, broken, Long.toHexString(traceHash));
  }

  /** Formats the report as text of at most 80 columns. */
  public String text() {
    List<String> lines = new ArrayList<>();
    lines.add(
        "%d clients move money between %d accounts, whose total is %d."
            .formatted(BankLab.TELLERS, BankLab.ACCOUNTS, TOTAL));
    lines.add(
        "Three nodes, RF 3: %1$d s whole, %1$d s cut 2|1, %1$d s healed. Seed %2$d."
            .formatted(BankLab.PHASE_SECONDS, seed));
    lines.add("");
    lines.add(ROW.formatted("", "", "", "audits with a", "total"));
    lines.add(ROW.formatted("transfers by", "transfers", "audits", "wrong total", "at the end"));
    lines.add(row("logged batches", batches));
    lines.add(row("transactions", transactions));
    return ReportText.of(
        lines,
        broken,
        """
        As promised: with transactions, each audit finds the right total. A logged batch
        is applied completely, but is not isolated: readers see half of it, and it
        overwrites the transfers that were made since its client read the balances.
        """);
  }

  private static String row(String name, Books books) {
    return ROW.formatted(name, books.transfers, books.audits, books.wrongAudits, books.total);
  }
}
