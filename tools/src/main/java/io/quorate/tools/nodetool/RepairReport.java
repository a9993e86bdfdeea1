package io.quorate.tools.nodetool;

import io.quorate.admin.api.ClusterAnswers.AbsentNode;
import io.quorate.admin.api.ClusterAnswers.PurgeHold;
import io.quorate.admin.api.ClusterAnswers.Repair;
import io.quorate.admin.api.ClusterAnswers.Status;
import io.quorate.tools.cli.Amounts;
import io.quorate.tools.nodetool.ClusterStatus.View;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Formats the state of the repair rounds: which writes all replicas have, which nodes may lack
 * some, and which nodes the present round waits for.
 */
final class RepairReport {
  private RepairReport() {}

  /** Returns a sentence for {@code nodetool status}; empty if there are no tables. */
  static String summary(Status status) {
    Repair repair = status.repair();
    if (repair.equalUntilMillis() == null) {
      return repair.lagSeconds() == 0 ? "" : "the replicas have not been compared yet\n";
    }
    List<String> absent = repair.absent().stream().map(AbsentNode::address).toList();
    String except = absent.isEmpty() ? "" : ", except " + String.join(", ", absent);
    String age = Amounts.duration(repair.lagSeconds());
    return Reports.wrapped(0, "all replicas have all writes older than " + age + except) + "\n";
  }

  static String of(ClusterStatus status) {
    Repair repair = status.status().repair();
    Reports.Lines lines = new Reports.Lines();

    lines.add(
        "Replicas",
        repair.equalUntilMillis() != null
            ? "have all writes up to "
                + SnapshotReports.time(repair.equalUntilMillis())
                + " ("
                + Amounts.duration(repair.lagSeconds())
                + " ago)"
            : "not compared yet");
    for (AbsentNode absent : repair.absent()) {
      lines.add(
          "  except",
          absent.address() + ", which may lack writes" + since(absent.completeUntilMillis()));
    }
    lines.add(
        "Tombstones",
        repair.purgedUntilMillis() == null
            ? "all are kept"
            : "purged up to "
                + SnapshotReports.time(repair.purgedUntilMillis())
                + ", after gc_grace_seconds");
    for (PurgeHold hold : Objects.requireNonNullElse(repair.holds(), List.<PurgeHold>of())) {
      lines.add("  held in", hold.scope() + since(hold.sinceMillis()));
      lines.add("    because", hold.reason());
      lines.add("    until", "two rounds after " + hold.endsWhen());
    }
    lines.add("Repair round", round(repair));
    for (String host : repair.waitsFor()) {
      lines.add("  waits for", host + reason(host, status));
    }
    long differences = 0;
    long unexpected = 0;
    long bytes = 0;
    for (View answer : status.answers()) {
      Repair counted = answer.repair();
      if (counted != null) {
        differences += counted.differences();
        unexpected += counted.unexpectedDifferences();
        bytes += counted.comparedBytes();
      }
    }
    lines.add(
        "Since the start",
        Amounts.bytes(bytes)
            + " compared, "
            + Amounts.count(differences + unexpected)
            + " differences"
            + (unexpected == 0 ? "" : ", " + Amounts.count(unexpected) + " of them unexpected"));
    return lines.toString();
  }

  private static String since(@Nullable Long millis) {
    return millis == null ? "" : " since " + SnapshotReports.time(millis);
  }

  private static String round(Repair repair) {
    return switch (repair.step()) {
      case "closing" -> "the nodes complete earlier writes";
      case "comparing" -> "the nodes compare their rows";
      default -> "none in progress";
    };
  }

  /** Returns the reason why the others wait for a node, as this node reports it. */
  private static String reason(String host, ClusterStatus status) {
    for (View answer : status.answers()) {
      if (Reports.host(answer.address()).equals(host)) {
        String reason = answer.repair() == null ? null : answer.repair().reason();
        return reason == null ? "" : ", which waits for " + reason;
      }
    }
    return "";
  }
}
