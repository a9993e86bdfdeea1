package io.quorate.feed;

import io.quorate.admin.api.OverviewAnswers.FeedLag;
import io.quorate.admin.monitor.FeedLags;
import io.quorate.admin.monitor.Scrape;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.node.core.NodeCore;
import io.quorate.node.state.Alert;
import io.quorate.node.state.Problem;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/** The consumers of change feeds, as this node sees them. Safe for concurrent use. */
public record FeedStatus(NodeCore node, FeedConsumers consumers) {
  private static final int MAX_NAMED_TABLES = 10;

  /** A consumer that is this far behind may not survive the removal of a second node. */
  private static final long BEHIND_SECONDS = 60;

  /** Returns the tables with a feed. Those whose consumers are furthest behind come first. */
  public List<FeedLag> lags() {
    ClusterMetadata metadata = node.metadata();
    Map<UUID, List<FeedConsumers.Lag>> byTable =
        consumers.list(metadata).stream().collect(Collectors.groupingBy(FeedConsumers.Lag::table));
    List<FeedLag> lags = new ArrayList<>();
    for (UUID id : metadata.feeds().byTable().keySet()) {
      TableMetadata table = Objects.requireNonNull(metadata.table(id));
      List<FeedConsumers.Lag> ofTable = byTable.getOrDefault(id, List.of());
      long lagNanos = ofTable.stream().mapToLong(FeedConsumers.Lag::lagNanos).max().orElse(0);
      lags.add(
          new FeedLag(
              table.keyspace(),
              table.name(),
              ofTable.size(),
              TimeUnit.NANOSECONDS.toSeconds(lagNanos),
              node.config().storage().feedRetentionMillis() / 1_000));
    }
    return FeedLags.furthestBehind(lags.stream());
  }

  public List<Problem> problems() {
    return lags().stream()
        .filter(lag -> lag.lagSeconds() > lag.retentionSeconds() / 2)
        .limit(MAX_NAMED_TABLES)
        .map(lag ->
            Alert.CURSOR_EXPIRES.because(
                "a consumer of "
                    + FeedLags.name(lag)
                    + " is behind by more than half of change_feed_retention"))
        .toList();
  }

  /** Returns the warnings for an operator who removes some nodes at once. */
  public List<String> warningsOfRemoval(int nodes) {
    List<String> warnings = new ArrayList<>();
    for (FeedLag lag : lags()) {
      long replicas = localReplicas(lag.keyspace());
      if (lag.consumers() > 0 && replicas > 0 && nodes > replicas / 2) {
        warnings.add(
            "the consumers of %s may have to begin again: the nodes that leave could be a quorum"
                .formatted(FeedLags.name(lag)));
      } else if (lag.lagSeconds() > BEHIND_SECONDS) {
        warnings.add(
            "a consumer of %s is %d min behind. It has to begin again if another node is removed before it has caught up"
                .formatted(FeedLags.name(lag), lag.lagSeconds() / 60));
      }
    }
    return warnings.subList(0, Math.min(warnings.size(), MAX_NAMED_TABLES));
  }

  private long localReplicas(String keyspace) {
    return node.metadata().replicas(keyspace, 0).stream()
        .filter(replica -> replica.datacenter().equals(node.self().datacenter()))
        .count();
  }

  void addTo(Scrape scrape) {
    String help = "Time by which the slowest consumer of a table's change feed is behind";
    for (FeedLag lag : lags()) {
      if (lag.consumers() > 0) {
        String[] labels = {"keyspace", lag.keyspace(), "table", lag.table()};
        scrape.gauge("quorate_feed_lag_seconds", help, (double) lag.lagSeconds(), labels);
      }
    }
  }
}
