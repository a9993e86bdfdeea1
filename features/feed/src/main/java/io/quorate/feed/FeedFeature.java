package io.quorate.feed;

import io.quorate.admin.api.OverviewAnswers.FeedLag;
import io.quorate.admin.monitor.Metrics;
import io.quorate.admin.monitor.MonitoredFeature;
import io.quorate.environment.FileSystem;
import io.quorate.metadata.schema.InternalTable;
import io.quorate.node.NodeParts;
import io.quorate.node.core.NodeCore;
import io.quorate.node.data.DataParts;
import io.quorate.node.state.NodeService;
import io.quorate.node.state.Problem;
import io.quorate.sstable.StorageEngine;
import io.quorate.sstable.table.TableSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Connects the change feed to a node: the writes of its replica, the pages, and the monitoring. */
public final class FeedFeature implements MonitoredFeature {
  private record Built(FeedUpkeep upkeep, FeedStatus status) {}

  /** The state at the start. It follows the replay of the commit log. */
  private volatile @Nullable FeedState state;

  private volatile @Nullable Built built;

  /** Returns the feature of a node. */
  public static FeedFeature of(NodeParts node) {
    return node.features(FeedFeature.class).getFirst();
  }

  /** The marker of an import has the same effect: entries may be missing. */
  @Override
  public void noteLostFiles(FileSystem files, Path data) throws IOException {
    FeedState.markImport(files, data, true);
  }

  @Override
  public void open(Disk disk) throws IOException {
    FileSystem files = disk.environment().files();
    Path data = disk.config().dataDirectory();
    boolean hasTable =
        StorageEngine.hasTable(files, data.resolve("storage"), InternalTable.FEED.id());
    state =
        FeedState.open(disk.environment(), data, hasTable, FeedUpkeep.marginNanos(disk.config()));
  }

  private FeedState state() {
    return Objects.requireNonNull(state, "a feature is opened before it is built");
  }

  @Override
  public Map<InternalTable, TableSettings> tableSettings() {
    return Map.of(InternalTable.FEED, FeedUpkeep.SETTINGS);
  }

  @Override
  public void build(NodeParts core) {
    NodeCore node = core.core();
    DataParts data = core.data();
    FeedLog entries =
        new FeedLog(
            node.environment(),
            node.ring(),
            state(),
            () -> node.clock().wallMicros() - data.clock().offsetMicros());
    FeedService pages =
        new FeedService(
            node.environment(),
            data.replicas(),
            data.requests(),
            entries,
            () -> FeedUpkeep.marginNanos(node.config()));
    data.replicas().local().hooks().use(entries);
    data.coordinator().use(pages);
    built = new Built(new FeedUpkeep(node, entries), new FeedStatus(node, pages.consumers()));
  }

  private Built built() {
    return Objects.requireNonNull(built, "a feature is built before it is used");
  }

  public FeedUpkeep upkeep() {
    return built().upkeep();
  }

  /** The upkeep starts with the metadata, because a joining node takes writes too. */
  @Override
  public List<NodeService> metadataServices() {
    return List.of(upkeep());
  }

  @Override
  public void addMetrics(Metrics metrics) {
    metrics.add(built().status()::addTo);
  }

  @Override
  public List<Problem> searchProblems() {
    return built().status().problems();
  }

  @Override
  public List<String> warningsOfRemoval(int nodes) {
    return built().status().warningsOfRemoval(nodes);
  }

  @Override
  public List<FeedLag> feedLags() {
    return built().status().lags();
  }
}
