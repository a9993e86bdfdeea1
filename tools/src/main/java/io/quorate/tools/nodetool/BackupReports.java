package io.quorate.tools.nodetool;

import io.quorate.admin.api.SnapshotAnswers.BackupManifest;
import io.quorate.admin.api.SnapshotAnswers.BackupProgress;
import io.quorate.admin.api.SnapshotAnswers.BackupStatus;
import io.quorate.admin.api.SnapshotAnswers.Backups;
import io.quorate.admin.api.SnapshotAnswers.FailedBackup;
import io.quorate.admin.api.SnapshotAnswers.ListedBackup;
import io.quorate.admin.api.SnapshotAnswers.ScheduleStatus;
import io.quorate.admin.api.SnapshotAnswers.Verified;
import io.quorate.environment.Printable;
import io.quorate.tools.cli.Amounts;
import io.quorate.tools.cli.TextTable;
import io.quorate.tools.cli.TimeSpan;
import java.time.LocalTime;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Formats the answers of a node about the backups of the cluster. */
final class BackupReports {
  private BackupReports() {}

  static String made(BackupManifest backup, String directory) {
    List<String> leftOut =
        backup.nodes().stream()
            .filter(node -> !node.backedUp())
            .map(node -> node.address() + " (" + node.reason() + ")")
            .toList();
    return "backup "
        + backup.backup()
        + (backup.partial() ? " is made: " : " is complete: ")
        + SnapshotReports.count(backup.nodes().size() - leftOut.size(), "node")
        + ", "
        + SnapshotReports.count(backup.files(), "file")
        + ", "
        + Amounts.bytes(backup.bytes())
        + ", in "
        + directory
        + "\n"
        + Reports.lines("not in the backup: ", leftOut);
  }

  static String list(Backups answer) {
    if (answer.backups().isEmpty()) {
      return "no backups in " + answer.directory() + "\n";
    }
    StringBuilder out = new StringBuilder();
    answer.backups().stream()
        .collect(
            Collectors.groupingBy(
                one -> Optional.ofNullable(one.otherCluster()),
                LinkedHashMap::new,
                Collectors.toList()))
        .forEach((cluster, backups) -> {
          out.append(out.isEmpty() ? "" : "\n");
          cluster.ifPresent(name -> out.append(heading(name)));
          out.append(table(backups));
        });
    return out.toString();
  }

  private static String heading(String otherCluster) {
    String name = otherCluster.isEmpty() ? "" : ", named '" + Printable.line(otherCluster) + "'";
    return "These backups belong to another cluster" + name + ":\n";
  }

  private static TextTable table(List<ListedBackup> backups) {
    TextTable table = new TextTable("Name", "Created", "Of", "Nodes", "Size", "State");
    for (ListedBackup one : backups) {
      if (one.state().equals("UNREADABLE")) {
        table.row(one.backup(), "", "", "", "", "unreadable");
        continue;
      }
      String keyspace = one.keyspace().isEmpty() ? "all" : one.keyspace();
      table.row(
          one.backup(),
          SnapshotReports.time(one.createdMillis()),
          one.table().isEmpty() ? keyspace : keyspace + "." + one.table(),
          one.nodes() + " of " + one.clusterNodes(),
          Amounts.bytes(one.bytes()),
          one.state().toLowerCase(Locale.ROOT));
    }
    return table;
  }

  static String status(BackupStatus status) {
    StringBuilder out = new StringBuilder();
    BiConsumer<String, String> line =
        (label, text) -> out.append(String.format("%-10s%s\n", label, text));
    line.accept("Place", status.directory());
    ScheduleStatus schedule = status.schedule();
    line.accept("Schedule", schedule == null ? "none" : schedule(schedule));
    if (status.running() != null) {
      line.accept("Running", progress(status.running()));
    } else if (schedule != null) {
      line.accept("Next", SnapshotReports.time(schedule.nextMillis()));
    }
    ListedBackup newest = status.newest();
    line.accept(
        "Newest",
        newest == null
            ? "no complete backup of the whole cluster"
            : newest.backup()
                + " of "
                + SnapshotReports.time(newest.createdMillis())
                + ", "
                + Amounts.bytes(newest.bytes()));
    line.accept(
        "Kept",
        SnapshotReports.count(status.kept(), "backup")
            + (status.sweeping() ? "; old files are being deleted" : ""));
    line.accept(
        "Drill",
        status.drilledMillis() == 0 ? "never" : SnapshotReports.time(status.drilledMillis()));
    FailedBackup failure = status.failure();
    if (failure != null) {
      line.accept(
          "Failed",
          failure.backup()
              + " of "
              + SnapshotReports.time(failure.createdMillis())
              + ": "
              + failure.reason());
    }
    return out.toString();
  }

  private static String schedule(ScheduleStatus schedule) {
    return "every "
        + TimeSpan.text(schedule.everySeconds())
        + (schedule.offsetSeconds() == 0
            ? ""
            : " from " + LocalTime.ofSecondOfDay(schedule.offsetSeconds()) + " UTC")
        + "; keeps the last "
        + schedule.keep()
        + periodic(schedule.keepDays(), "daily")
        + periodic(schedule.keepWeeks(), "weekly")
        + periodic(schedule.keepMonths(), "monthly");
  }

  private static String periodic(@Nullable Integer count, String period) {
    return count == null || count == 0 ? "" : ", " + count + " " + period;
  }

  static String progress(BackupProgress backup) {
    return "backup "
        + backup.backup()
        + ": "
        + switch (backup.step()) {
          case "CLAIMING" -> "checking the store";
          case "SEALING" -> "checking the uploads";
          default ->
              backup.uploadedNodes()
                  + " of "
                  + backup.nodes()
                  + " nodes have uploaded; waiting for "
                  + String.join(", ", backup.waitsFor())
                  + (backup.nodes() - backup.uploadedNodes() > backup.waitsFor().size()
                      ? " and more"
                      : "");
        };
  }

  static String verified(Verified answer) {
    boolean isOnlyCold = answer.problems().stream().allMatch(each -> each.contains("cold storage"));
    return Reports.lines("", answer.problems())
        + "backup "
        + answer.snapshot()
        + " is "
        + (answer.problems().isEmpty() ? "intact" : isOnlyCold ? "cold" : "damaged")
        + "\n";
  }
}
