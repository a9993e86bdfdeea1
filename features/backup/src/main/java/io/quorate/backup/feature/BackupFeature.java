package io.quorate.backup.feature;

import io.quorate.admin.http.AdminServer;
import io.quorate.admin.http.ClusterRoutes;
import io.quorate.admin.http.FeatureWithRoutes;
import io.quorate.admin.monitor.Metrics;
import io.quorate.admin.monitor.MonitoredFeature;
import io.quorate.backup.BackupParts;
import io.quorate.backup.LogArchiver;
import io.quorate.backup.restore.ImportAdmission;
import io.quorate.backup.restore.RestoreParts;
import io.quorate.environment.FileFailure;
import io.quorate.environment.Procedure;
import io.quorate.metadata.backup.KeptBackup;
import io.quorate.node.NodeParts;
import io.quorate.node.core.NodeCore;
import io.quorate.node.state.NodeService;
import io.quorate.node.state.Problem;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Connects backups, the archive and restores to a node: services, routes, metrics and problems. */
public final class BackupFeature implements FeatureWithRoutes, MonitoredFeature {
  private static final Logger log = LoggerFactory.getLogger(BackupFeature.class);

  private record Built(NodeParts core, BackupParts backup, RestoreParts restore) {}

  private volatile @Nullable Built built;

  /** Returns the feature of a node, for checkers and tests. */
  public static BackupFeature of(NodeParts node) {
    return node.features(BackupFeature.class).getFirst();
  }

  @Override
  public void build(NodeParts core) {
    BackupParts backup = BackupParts.of(core);
    built = new Built(core, backup, RestoreParts.of(core, backup));
  }

  private Built built() {
    return Objects.requireNonNull(built, "a feature is built before it is used");
  }

  public BackupParts backup() {
    return built().backup();
  }

  public RestoreParts restore() {
    return built().restore();
  }

  @Override
  public List<NodeService> metadataServices() {
    return both(backup().metadataServices(), restore().metadataServices());
  }

  @Override
  public List<NodeService> dataServices() {
    return restore().dataServices();
  }

  @Override
  public Procedure beforeClosingRound(Consumer<String> keepHorizon) {
    return ImportAdmission.beforeClosingRound(built().core().core(), keepHorizon);
  }

  @Override
  public Procedure beforeLeaving() {
    return Procedure.steps().await(backup().archiver()::beforeLeaving);
  }

  @Override
  public Procedure stop() {
    try {
      backup().store().close();
    } catch (IOException e) {
      log.warn(
          "cannot close the store of backups: {}. The node stops anyway", FileFailure.describe(e));
    }
    return Procedure.NOTHING;
  }

  @Override
  public void addRoutes(AdminServer server, ClusterRoutes cluster) {
    NodeParts core = built().core();
    NodeCore node = core.core();
    SnapshotApi snapshots = new SnapshotApi(node, restore().imports(), restore().retention());
    snapshots.addTo(server);
    new BackupControlApi(node, backup().control(), core.clients().backdatedWrites(), snapshots)
        .addTo(server);
    new RestoreApi(node, restore(), backup().archiver(), snapshots).addTo(server);
  }

  @Override
  public List<Problem> ownProblems() {
    return both(backup().control().ownProblems(), backup().archiver().problems());
  }

  @Override
  public List<Problem> clusterProblems() {
    return backup().control().clusterProblems();
  }

  @Override
  public void addMetrics(Metrics metrics) {
    metrics.gauge(
        "quorate.backup.timestamp.seconds",
        "Time of the last complete backup since the Unix epoch; 0 if there was none",
        n -> newestBackup(n, KeptBackup::createdMillis) / 1_000);
    metrics.gauge(
        "quorate.backup.size.bytes",
        "Size of the last complete backup, with all replicas",
        n -> newestBackup(n, KeptBackup::bytes));
    metrics.gauge(
        "quorate.backups.kept",
        "Backups that the cluster keeps",
        n -> n.metadata().backups().kept().size());
    metrics.gauge(
        "quorate.backup.running",
        "1 if a backup is running, otherwise 0",
        n -> n.metadata().backups().running() == null ? 0 : 1);
    metrics.gauge(
        "quorate.backup.interval.seconds",
        "Time between two scheduled backups; 0 if there is no schedule",
        n -> n.metadata().backups().schedule().everySeconds());
    metrics.gauge(
        "quorate.restore.drill.timestamp.seconds",
        "Time of the last successful 'drill restore' since the Unix epoch; 0 if there was none",
        n -> n.metadata().backups().drilledMillis() / 1_000.0);
    LogArchiver archiver = backup().archiver();
    metrics.counter(
        "quorate.archive.failures",
        "Failed attempts to archive the commit log",
        _ -> archiver.failures());
    metrics.counter(
        "quorate.archive.gaps", "Gaps in the archived commit log", _ -> archiver.gaps());
    metrics.gauge(
        "quorate.archive.lag.seconds",
        "Age of the newest archived part of the commit log; 0 without an archive",
        _ -> archiver.lagSeconds());
  }

  private static double newestBackup(NodeCore node, ToLongFunction<KeptBackup> amount) {
    KeptBackup newest = node.metadata().backups().newestWhole();
    return newest == null ? 0 : (double) amount.applyAsLong(newest);
  }

  private static <T> List<T> both(List<T> first, List<T> second) {
    return Stream.concat(first.stream(), second.stream()).toList();
  }
}
