package io.quorate.tools.nodetool;

import io.quorate.admin.api.AdminRoute;
import io.quorate.admin.api.RestoreAnswers;
import io.quorate.admin.api.RestoreAnswers.RestoreStatus;
import io.quorate.admin.api.RestoreAnswers.Restored;
import io.quorate.tools.cli.AdminClient;
import io.quorate.tools.cli.Amounts;
import io.quorate.tools.cli.CommandFailed;
import io.quorate.tools.cli.Pause;
import io.quorate.tools.cli.UserTerminal;
import java.io.PrintWriter;
import java.util.HashSet;
import java.util.Locale;
import java.util.Set;

/** Begins a restore, and follows it. The nodes go on with it if this command ends. */
public final class ClusterRestore {

  private static final long FIRST_PAUSE_MILLIS = 20;
  private static final long MAX_PAUSE_MILLIS = 500;
  private static final String GOES_ON =
      "the restore continues: see 'nodetool restore --status' on any node";

  private final AdminClient node;
  private final PrintWriter progress;
  private final boolean isTerminal = UserTerminal.isPresent();
  private final Set<String> shown = new HashSet<>();

  public ClusterRestore(AdminClient node, PrintWriter progress) {
    this.node = node;
    this.progress = progress;
  }

  /**
   * Restores the schema and the rows of a backup, without its roles and settings. The caller has a
   * lease of the backup, so the folder may be read-only.
   */
  public Restored restore(String backup) {
    return restore(
        RestoreAnswers.RESTORE
            .with("name", backup)
            .with("roles", false)
            .with("settings", false)
            .with("yes", true));
  }

  /** Restores with a request for {@link RestoreAnswers#RESTORE}. */
  Restored restore(AdminRoute<RestoreStatus> request) {
    RestoreStatus status = node.send(request);
    long pauseMillis = FIRST_PAUSE_MILLIS;
    show(status);
    while (!status.awaited().isEmpty()) {
      Pause.millis(pauseMillis, "interrupted; " + GOES_ON);
      pauseMillis = Math.min(pauseMillis + FIRST_PAUSE_MILLIS, MAX_PAUSE_MILLIS);
      status = statusOf(status.number());
      show(status);
    }
    Restored result = status.result();
    if (result == null) {
      throw new CommandFailed(String.valueOf(status.failure()));
    }
    return result;
  }

  private RestoreStatus statusOf(long number) {
    RestoreStatus status;
    try {
      status = node.send(RestoreAnswers.RESTORE_STATUS);
    } catch (CommandFailed failure) {
      throw new CommandFailed(failure.getMessage() + "; " + GOES_ON, failure);
    }
    if (status.number() != number) {
      throw new CommandFailed(
          "the restore has ended, and a later one has replaced its result: check the"
              + " restored tables");
    }
    return status;
  }

  private void show(RestoreStatus status) {
    UserTerminal.showProgress(progress, "");
    status.progress().stream().filter(shown::add).forEach(progress::println);
    if (isTerminal && !status.awaited().isEmpty()) {
      progress.print(line(status));
    }
    progress.flush();
  }

  /** Describes the step of a running restore. */
  static String line(RestoreStatus status) {
    return status.step().toLowerCase(Locale.ROOT)
        + " at "
        + SnapshotReports.count(status.awaited().size(), "node")
        + (status.totalBytes() == 0
            ? ""
            : "; this one has read %s of %s"
                .formatted(Amounts.bytes(status.doneBytes()), Amounts.bytes(status.totalBytes())));
  }
}
