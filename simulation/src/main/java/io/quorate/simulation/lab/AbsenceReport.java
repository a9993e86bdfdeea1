package io.quorate.simulation.lab;

import io.quorate.node.api.Json.Named;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * The results of {@link AbsenceLab}.
 *
 * @param byProof the table whose tombstones are purged when all replicas have them
 * @param byAge the table whose tombstones are purged after {@code gc_grace_seconds}
 * @param broken descriptions of broken promises; empty when all promises were kept
 */
public record AbsenceReport(
    long seed,
    @Named("purged_by_proof") Table byProof,
    @Named("purged_by_age") Table byAge,
    List<String> broken,
    String traceHash) {
  /**
   * The rows of a table at the end.
   *
   * @param deletedRowsBack deleted rows that a read at QUORUM returns
   * @param missingChanges changed rows with their old value
   * @param equalAfterMillis time from the start of the node until all replicas returned the same
   *     rows; -1: never
   */
  public record Table(
      int deletedRowsBack,
      @Named("lost_changes") int missingChanges,
      @Named("equal_after_ms") long equalAfterMillis) {}

  static AbsenceReport of(long seed, Table byProof, Table byAge, long traceHash) {
    List<String> broken = new ArrayList<>();
    if (byProof.deletedRowsBack > 0) {
      broken.add(byProof.deletedRowsBack + " deleted rows are back");
    }
    if (byProof.missingChanges > 0) {
      broken.add(byProof.missingChanges + " changes are lost");
    }
    if (byProof.equalAfterMillis < 0) {
      broken.add("the replicas did not become equal");
    }
    return new AbsenceReport(seed, byProof, byAge, broken, Long.toHexString(traceHash));
  }

  /** Formats the report as text of at most 80 columns. */
  public String text() {
    List<String> lines = new ArrayList<>();
    lines.add("One of three nodes is down for %d s.".formatted(AbsenceLab.AWAY_SECONDS));
    lines.add(
        "The others keep hints for %d s. Later, %d rows are deleted and %d are changed."
            .formatted(AbsenceLab.HINT_WINDOW_SECONDS, AbsenceLab.DELETED, AbsenceLab.CHANGED));
    lines.add("Seed " + seed + ".");
    lines.add("");
    String row = "%-36s %13s %13s %13s";
    lines.add(row.formatted("", "deleted rows", "changes", "replicas are"));
    lines.add(
        row.formatted("tombstones are purged", "that are back", "that are lost", "equal after"));
    lines.add(row(row, "when all replicas have them", byProof));
    lines.add(row(row, "after gc_grace_seconds = " + AbsenceLab.GRACE_SECONDS, byAge));
    return ReportText.of(
        lines,
        broken,
        """
        As promised: the node gets all writes that it missed, and no deleted row comes
        back. Cassandra purges tombstones after gc_grace_seconds.
        """);
  }

  private static String row(String format, String name, Table table) {
    return format.formatted(
        name,
        table.deletedRowsBack,
        table.missingChanges,
        table.equalAfterMillis < 0
            ? "never"
            : String.format(Locale.ROOT, "%.1f s", table.equalAfterMillis / 1e3));
  }
}
