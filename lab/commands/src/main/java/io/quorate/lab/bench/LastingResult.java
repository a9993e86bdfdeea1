package io.quorate.lab.bench;

import io.quorate.tools.cli.Amounts;
import io.quorate.tools.cli.TextTable;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The results of {@code bench lasting}, as its JSON file has them.
 *
 * @param rate the offered writes a second; null if they were sent as fast as answers arrived
 * @param calm the time before the first operation
 * @param worstShare the rate of writes in the worst ten seconds, divided by the mean
 * @param errors the failed requests by kind
 * @param cost null if no process was named
 */
record LastingResult(
    String name,
    String title,
    @Nullable Integer rate,
    Span whole,
    Span calm,
    double worstShare,
    Map<String, Long> errors,
    @Nullable Cost cost,
    List<Span> intervals,
    List<Operation> operations) {

  /** A part of the run. A percentile is 0 if no such request has succeeded. */
  record Span(
      double beginSeconds,
      double endSeconds,
      long writes,
      long reads,
      long writeP50Us,
      long readP50Us,
      long writeP99Us,
      long readP99Us,
      long errors,
      long serverCpuUs) {
    private static final String COLUMNS = "%6s %9s %8s %13s %12s %7s %13s";
    static final String HEADING =
        COLUMNS.formatted(
            "time s",
            "writes/s",
            "reads/s",
            "write p99 ms",
            "read p99 ms",
            "errors",
            "CPU us/write");

    double seconds() {
      return endSeconds - beginSeconds;
    }

    double writesPerSecond() {
      return writes / seconds();
    }

    String text() {
      return COLUMNS.formatted(
          Math.round(endSeconds),
          Amounts.count(Math.round(writesPerSecond())),
          Amounts.count(Math.round(reads / seconds())),
          quotient(writeP99Us, 1_000),
          quotient(readP99Us, 1_000),
          Amounts.count(errors),
          quotient(serverCpuUs, writes));
    }
  }

  /**
   * @param errors includes the calm after the operation, because a request times out late
   * @param failure null if the command has succeeded
   */
  record Operation(String name, Span span, long errors, @Nullable String failure) {}

  /**
   * @param cpuUsPerWrite includes the reads, and the time after the load
   * @param isWarm false if the warm-up has reached its limit
   * @param isIdle false if the wait after the load has reached its limit
   */
  record Cost(double cpuUsPerWrite, double settleSeconds, boolean isWarm, boolean isIdle) {}

  /** Returns the lowest rate of ten successive seconds, divided by the mean rate. */
  static double worstShare(List<Span> seconds) {
    int length = Math.min(10, seconds.size());
    double mean = rate(seconds);
    double worst = mean;
    for (int i = 0; i + length <= seconds.size(); i++) {
      worst = Math.min(worst, rate(seconds.subList(i, i + length)));
    }
    return mean == 0 ? 0 : worst / mean;
  }

  private static double rate(List<Span> spans) {
    return spans.stream().mapToLong(Span::writes).sum()
        / (spans.getLast().endSeconds() - spans.getFirst().beginSeconds());
  }

  /** Returns whether the server has acknowledged less than nine tenths of the offered writes. */
  boolean isSaturated() {
    return rate != null && whole.writesPerSecond() < 0.9 * rate;
  }

  String text() {
    Summary out = new Summary(name + ": " + title);
    out.add(
        "writes/s",
        "mean %,.0f · worst ten seconds %.2f of the mean",
        whole.writesPerSecond(),
        worstShare);
    percentile(out, "p50", calm.writeP50Us(), calm.readP50Us());
    percentile(out, "p99", calm.writeP99Us(), calm.readP99Us());
    out.addErrors(errors);
    if (cost != null) {
      out.add(
          "server CPU",
          "%.1f us a write, including %.0f s after the load",
          cost.cpuUsPerWrite(),
          cost.settleSeconds());
      if (!cost.isWarm()) {
        out.add("not warm", "the cost may still have been falling: raise --warmup");
      }
      if (!cost.isIdle()) {
        out.add("not idle", "some compaction may be missing: raise --settle");
      }
    }
    TextTable table =
        new TextTable(
            "operation", "seconds", "write p99 ms", "/ calm", "read p99 ms", "/ calm", "errors");
    for (Operation operation : operations) {
      Span span = operation.span();
      table.row(
          operation.name() + (operation.failure() == null ? "" : " (failed)"),
          Math.round(span.seconds()),
          quotient(span.writeP99Us(), 1_000),
          quotient(span.writeP99Us(), calm.writeP99Us()),
          quotient(span.readP99Us(), 1_000),
          quotient(span.readP99Us(), calm.readP99Us()),
          operation.errors());
    }
    return out + (operations.isEmpty() ? "" : "\n" + table);
  }

  private void percentile(Summary out, String percentile, long writeUs, long readUs) {
    String label = (operations.isEmpty() ? "" : "calm ") + percentile + ", ms";
    out.add(label, "writes %s · reads %s", quotient(writeUs, 1_000), quotient(readUs, 1_000));
  }

  private static String quotient(long dividend, long divisor) {
    return dividend == 0 || divisor == 0
        ? "-"
        : String.format(Locale.ROOT, "%.1f", (double) dividend / divisor);
  }
}
