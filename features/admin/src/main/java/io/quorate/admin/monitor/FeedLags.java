package io.quorate.admin.monitor;

import io.quorate.admin.api.OverviewAnswers.FeedLag;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Combines the lags of the consumers of change feeds that the nodes report. */
public final class FeedLags {
  static final int MAX_TABLES = 100;

  private FeedLags() {}

  /** Returns one line for each table: the highest figures that a node has reported. */
  public static List<FeedLag> furthestBehind(Stream<FeedLag> ofNodes) {
    Map<String, FeedLag> byName = new TreeMap<>();
    ofNodes.forEach(lag -> byName.merge(name(lag), lag, FeedLags::worse));
    return byName.values().stream()
        .sorted(Comparator.comparingLong(FeedLag::lagSeconds).reversed())
        .limit(MAX_TABLES)
        .toList();
  }

  private static FeedLag worse(FeedLag one, FeedLag other) {
    return new FeedLag(
        one.keyspace(),
        one.table(),
        Math.max(one.consumers(), other.consumers()),
        Math.max(one.lagSeconds(), other.lagSeconds()),
        Math.min(one.retentionSeconds(), other.retentionSeconds()));
  }

  public static String name(FeedLag lag) {
    return lag.keyspace() + "." + lag.table();
  }
}
