package io.quorate.tools.nodetool;

import io.quorate.admin.api.AdminRoute;
import io.quorate.admin.api.SnapshotAnswers;
import io.quorate.tools.cli.AdminClient;
import io.quorate.tools.cli.CommandFailed;
import java.io.PrintWriter;
import java.util.UUID;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;

/**
 * Keeps a cluster from deleting a backup while this command reads it. A thread renews the lease
 * until it is closed. The lease of a command that is killed expires after ten minutes.
 */
public final class BackupLease implements AutoCloseable {
  private static final long RENEWAL_SECONDS = 60;
  private static final String UNPROTECTED = "the backup is not protected from deletion: ";

  private final AdminClient node;
  private final UnaryOperator<AdminRoute<?>> withLease;
  private final PrintWriter progress;
  private final ScheduledExecutorService renewals =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().name("backup-lease").daemon().factory());

  /**
   * @param directory relative to the node's place of backups; empty for that place
   */
  private BackupLease(AdminClient node, String backup, String directory, PrintWriter progress) {
    this.node = node;
    UUID reader = UUID.randomUUID();
    this.withLease =
        route -> route.with("name", backup).with("directory", directory).with("reader", reader);
    this.progress = progress;
  }

  /** Takes a lease. Prints a warning if the cluster refuses. */
  public static BackupLease ifPossible(
      AdminClient node, String backup, String directory, PrintWriter progress) {
    BackupLease lease = new BackupLease(node, backup, directory, progress);
    try {
      lease.take();
    } catch (CommandFailed refused) {
      progress.println(UNPROTECTED + refused.getMessage());
      lease.renewals.shutdown();
    }
    return lease;
  }

  private void take() {
    node.send(withLease.apply(SnapshotAnswers.LEASE));
    ScheduledFuture<?> _ =
        renewals.scheduleWithFixedDelay(
            () -> send(SnapshotAnswers.LEASE, UNPROTECTED),
            RENEWAL_SECONDS,
            RENEWAL_SECONDS,
            TimeUnit.SECONDS);
  }

  private void send(AdminRoute<?> route, String consequenceOfFailure) {
    try {
      node.send(withLease.apply(route));
    } catch (CommandFailed failure) {
      progress.println(consequenceOfFailure + failure.getMessage());
    }
  }

  @Override
  public void close() {
    if (!renewals.isShutdown()) {
      renewals.close();
      send(SnapshotAnswers.END_LEASE, "for ten minutes, deleting the backup needs --force: ");
    }
  }
}
