package io.quorate.tools.nodetool;

import io.quorate.admin.api.AdminRoute;
import io.quorate.admin.api.SnapshotAnswers;
import io.quorate.admin.api.SnapshotAnswers.BackupManifest;
import io.quorate.admin.api.SnapshotAnswers.BackupStatus;
import io.quorate.admin.api.SnapshotAnswers.FailedBackup;
import io.quorate.admin.api.SnapshotAnswers.Verified;
import io.quorate.admin.api.TaskAnswers.Task;
import io.quorate.tools.cli.AdminClient;
import io.quorate.tools.cli.CommandFailed;
import io.quorate.tools.cli.Pause;
import io.quorate.tools.cli.TimeSpan;
import java.io.PrintWriter;
import java.time.LocalTime;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code nodetool backup}. */
@Command(
    name = "backup",
    sortOptions = false,
    description = {
      "Backs up the whole cluster.",
      "The backup continues if this command is interrupted."
    })
final class BackupCommand extends NodeToolCommand {
  private static final long PAUSE_MILLIS = 200;
  private static final String CONFIRMS = "proceed even if the schedule then deletes backups";

  /** Progress is shown at most this often. */
  private static final long REPORT_NANOS = TimeUnit.SECONDS.toNanos(2);

  @Parameters(
      index = "0",
      arity = "0..1",
      paramLabel = "NAME",
      description = "name of the backup (default: the time)")
  private @Nullable String name;

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = NodeTool.TABLES,
      description = "back up only this keyspace or table")
  private @Nullable String keyspace;

  @Parameters(index = "2", arity = "0..1", paramLabel = "TABLE")
  private @Nullable String table;

  @Option(
      names = "--partial",
      description = "proceed even if so many nodes are down that writes may be missing")
  private boolean partial;

  @Override
  public Integer call() {
    String wanted = name != null ? name : SnapshotCommands.nameOfNow();
    AdminRoute<BackupStatus> request = NodeTool.forTables(SnapshotAnswers.BACKUP, keyspace, table);
    AdminClient node = node();
    BackupStatus begun = node.send(request.with("name", wanted).with("partial", partial));
    BackupStatus status = awaitEnd(wanted, begun);
    FailedBackup failure = status.failure();
    boolean isNew = begun.running() == null || !Objects.equals(failure, begun.failure());
    if (failure != null && failure.backup().equals(wanted) && isNew) {
      throw new CommandFailed("backup " + wanted + " has failed: " + failure.reason());
    }
    if (node.send(SnapshotAnswers.BACKUPS).backups().stream()
        .noneMatch(one -> one.backup().equals(wanted))) {
      throw new CommandFailed("backup " + wanted + " was cancelled");
    }
    BackupManifest made = node.send(SnapshotAnswers.MANIFEST.with("name", wanted));
    return print(made, manifest -> BackupReports.made(manifest, status.directory()));
  }

  private BackupStatus awaitEnd(String backup, BackupStatus first) {
    PrintWriter progress = err();
    String shown = "";
    long shownNanos = System.nanoTime();
    BackupStatus status = first;
    while (status.running() != null && status.running().backup().equals(backup)) {
      String line = BackupReports.progress(status.running());
      if (!line.equals(shown) && System.nanoTime() - shownNanos >= REPORT_NANOS) {
        progress.println(line);
        shown = line;
        shownNanos = System.nanoTime();
      }
      Pause.millis(PAUSE_MILLIS, "interrupted; the backup continues, see 'nodetool backup status'");
      try {
        status = node().send(SnapshotAnswers.BACKUP_STATUS);
      } catch (CommandFailed e) {
        throw new CommandFailed(
            e.getMessage() + "; the backup continues, see 'nodetool backup status' on another node",
            e);
      }
    }
    return status;
  }

  @Command(description = "Shows the schedule, the running backup, and the last failure.")
  int status() {
    return show(SnapshotAnswers.BACKUP_STATUS, BackupReports::status);
  }

  @Command(description = "Lists the backups in the store.")
  int list(
      @Option(
              names = "--from",
              paramLabel = "DIR",
              defaultValue = "",
              description = NodeTool.EXPORT_DIRECTORY)
          String directory) {
    return show(SnapshotAnswers.BACKUPS.with("directory", directory), BackupReports::list);
  }

  @Command(
      sortOptions = false,
      description = {
        "Schedules backups and their retention.",
        "An omitted option keeps its value. Named backups are kept until you delete them."
      })
  int schedule(
      @Option(
              names = "--every",
              paramLabel = "TIME",
              converter = TimeSpan.class,
              description = "backup interval, such as 15m, 6h or 1d")
          @Nullable Long everySeconds,
      @Option(
              names = "--at",
              paramLabel = "HH:MM",
              description = "time of one of the backups, in UTC (at first 00:00)")
          @Nullable LocalTime at,
      @Option(
              names = "--keep",
              paramLabel = "COUNT",
              description = "number of newest backups to keep")
          @Nullable Integer keep,
      @Option(
              names = "--keep-days",
              paramLabel = "DAYS",
              description = "also keep each day's first backup for this many days")
          @Nullable Integer keepDays,
      @Option(
              names = "--keep-weeks",
              paramLabel = "WEEKS",
              description = "also keep each week's first backup for this many weeks")
          @Nullable Integer keepWeeks,
      @Option(
              names = "--keep-months",
              paramLabel = "MONTHS",
              description = "also keep each month's first backup for this many months")
          @Nullable Integer keepMonths,
      @Option(names = "--off", description = "disable the schedule") boolean off,
      @Option(names = "--yes", description = CONFIRMS) boolean isConfirmed) {
    AdminRoute<BackupStatus> request =
        SnapshotAnswers.SCHEDULE
            .with("every_seconds", everySeconds)
            .with("offset_seconds", at == null ? null : at.toSecondOfDay())
            .with("keep", keep)
            .with("keep_days", keepDays)
            .with("keep_weeks", keepWeeks)
            .with("keep_months", keepMonths);
    require(
        off == request.arguments().isEmpty(),
        "give the options to change, such as --every 1h --keep 24, or only --off");
    return show(
        (off ? request.with("every_seconds", 0) : request).with("yes", isConfirmed),
        BackupReports::status);
  }

  @Command(description = "Verifies a backup's checksums.")
  int verify(
      @Parameters(paramLabel = "NAME") String backup,
      @Option(
              names = "--from",
              paramLabel = "DIR",
              defaultValue = "",
              description = NodeTool.EXPORT_DIRECTORY)
          String directory) {
    Task task;
    try (BackupLease _ = BackupLease.ifPossible(node(), backup, directory, err())) {
      task =
          awaitSuccess(
              SnapshotAnswers.VERIFY_BACKUP.with("name", backup).with("directory", directory));
    }
    Verified result = TaskWatch.result(task, Verified.class);
    print(result, BackupReports::verified);
    return exitCode(result.problems().isEmpty());
  }

  @Command(description = "Deletes a backup, keeping shared files.")
  int delete(
      @Parameters(paramLabel = "NAME") String backup,
      @Option(
              names = "--force",
              description =
                  "delete even the last complete backup, or one that a restore is reading")
          boolean force) {
    return act(
        SnapshotAnswers.DELETE_BACKUP.with("name", backup).with("force", force),
        "backup " + backup + " is deleted");
  }

  @Command(description = "Cancels the running backup.")
  int cancel() {
    return act(SnapshotAnswers.CANCEL_BACKUP, "the backup is cancelled");
  }

  @Command(
      name = "take-over",
      description = {
        "Takes ownership of the backup location.",
        "The previous owner can no longer write there, and this cluster's schedule"
            + " expires the old scheduled backups."
      })
  int takeOver(@Option(names = "--yes", description = CONFIRMS) boolean isConfirmed) {
    return show(SnapshotAnswers.TAKE_OVER.with("yes", isConfirmed), BackupReports::status);
  }
}
