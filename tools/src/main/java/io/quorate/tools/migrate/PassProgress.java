package io.quorate.tools.migrate;

import io.quorate.migrate.rows.Findings;
import io.quorate.migrate.rows.Findings.Count;
import io.quorate.tools.cli.Amounts;
import io.quorate.tools.cli.UserTerminal;
import java.io.PrintWriter;
import java.util.concurrent.TimeUnit;

/**
 * Shows how far a pass is: in one line that is overwritten on a terminal, and otherwise in a line
 * every 30 seconds. Used by one thread.
 */
final class PassProgress {
  private static final long LOG_NANOS = TimeUnit.SECONDS.toNanos(30);

  private final PrintWriter out;
  private final String title;
  private final Findings findings;
  private final boolean isTerminal = UserTerminal.isPresent();
  private final long beginNanos = System.nanoTime();
  private final double firstShare;

  private long shownNanos = beginNanos;

  /**
   * @param share that was done before the pass was continued, from 0 to 1
   */
  PassProgress(PrintWriter out, String title, Findings findings, double share) {
    this.out = out;
    this.title = title;
    this.findings = findings;
    this.firstShare = share;

    if (share > 0 && share < 1) {
      out.println(title + " continues at " + Amounts.percent(share));
    }
  }

  double seconds() {
    return (System.nanoTime() - beginNanos) / 1e9;
  }

  void show(double share) {
    if (!isTerminal && System.nanoTime() - shownNanos < LOG_NANOS) {
      return;
    }
    shownNanos = System.nanoTime();
    long rows = findings.get(Count.ROWS);
    String text =
        "%s: %s, %s rows, %s rows/s"
            .formatted(
                title,
                Amounts.percent(share),
                Amounts.count(rows),
                Amounts.count(Math.round(rows / seconds())));
    if (share > firstShare) {
      text +=
          ", "
              + Amounts.duration((long) Math.ceil(seconds() * (1 - share) / (share - firstShare)))
              + " left";
    }
    if (isTerminal) {
      UserTerminal.showProgress(out, text);
    } else {
      out.println(text);
    }
  }

  void clear() {
    UserTerminal.showProgress(out, "");
  }
}
