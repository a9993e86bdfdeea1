package io.quorate.client;

import java.lang.System.Logger.Level;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** The log of a session. Safe for concurrent use. */
final class DriverLog {
  private static final System.Logger NODES = System.getLogger("io.quorate.client.nodes");
  private static final System.Logger WARNINGS = System.getLogger("io.quorate.client.warnings");

  private static final int MAX_WARNINGS_PER_MINUTE = 60;
  private static final int MAX_TEXT_LENGTH = 500;

  private long minuteBeginNanos = System.nanoTime();
  private long warningCount;

  /** Several nodes may have the name of one contact point. */
  private static String describe(InetSocketAddress node) {
    boolean isNamed = !node.isUnresolved() && SessionTls.nameOf(node) != null;
    return (isNamed ? node.getAddress().getHostAddress() + " of " : "") + Connection.text(node);
  }

  static void nodeProblem(InetSocketAddress node, String problem) {
    NODES.log(Level.WARNING, "node " + describe(node) + " " + problem);
  }

  static void fallback(String line) {
    System.getLogger("io.quorate.client").log(Level.INFO, line);
  }

  static void nodeChange(InetSocketAddress node, String change) {
    NODES.log(Level.INFO, "node " + describe(node) + " " + change);
  }

  /** Logs the warnings of a response. Texts that are not prepared contain data, and are omitted. */
  void serverWarnings(InetSocketAddress node, Statement statement, List<String> warnings) {
    for (String warning : warnings) {
      long count = countWarning();
      if (count <= MAX_WARNINGS_PER_MINUTE) {
        String line = "node " + Connection.text(node) + " warns: " + warning;
        if (statement.prepared() != null && statement.kind() != TextKind.OTHER) {
          String text = statement.toString();
          line += " [" + text.substring(0, Math.min(text.length(), MAX_TEXT_LENGTH)) + "]";
        }
        WARNINGS.log(Level.WARNING, line);
      } else if (count == MAX_WARNINGS_PER_MINUTE + 1) {
        WARNINGS.log(Level.WARNING, "suppressing further warnings for this minute");
      }
    }
  }

  private synchronized long countWarning() {
    long now = System.nanoTime();
    if (now - minuteBeginNanos > TimeUnit.MINUTES.toNanos(1)) {
      minuteBeginNanos = now;
      warningCount = 0;
    }
    return ++warningCount;
  }
}
