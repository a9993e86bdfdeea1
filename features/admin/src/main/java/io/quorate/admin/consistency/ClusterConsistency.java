package io.quorate.admin.consistency;

import io.quorate.admin.api.ConsistencyAnswers.ConsistencyReport;
import io.quorate.admin.api.ConsistencyAnswers.TableConsistency;
import io.quorate.admin.consistency.ReportedLevels.TableSamples;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.schema.TableMetadata;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/** Adds the answers of the nodes, and judges each table. Not thread-safe. */
public final class ClusterConsistency {
  private final Map<UUID, Map<TableUsage, LevelTotals>> levels = new HashMap<>();
  private final Map<UUID, TableSamples> samples = new HashMap<>();
  private long omittedRequests;

  public void add(ReportedLevels ofNode) {
    for (LevelTotals each : ofNode.levels()) {
      levels
          .computeIfAbsent(each.usage().table(), _ -> new LinkedHashMap<>())
          .merge(each.usage(), each, LevelTotals::plus);
    }
    ofNode.samples().forEach(each -> samples.merge(each.table(), each, TableSamples::plus));
    omittedRequests += ofNode.omittedRequests();
  }

  public ConsistencyReport report(ClusterMetadata metadata, double sampleProbability) {
    ClusterMetadata settled = metadata.settled();
    Map<String, KeyspaceReplicas> keyspaces = new HashMap<>();
    List<TableConsistency> tables = new ArrayList<>();
    levels.forEach((id, ofTable) -> {
      TableMetadata table = metadata.table(id);
      if (table != null && metadata.isNamed(id)) {
        KeyspaceReplicas replicas =
            keyspaces.computeIfAbsent(
                table.keyspace(), name -> new KeyspaceReplicas(metadata, settled, name));
        TableSamples sampled =
            samples.getOrDefault(id, new TableSamples(id, StaleCounts.NONE, StaleCounts.NONE));
        tables.add(
            new TableVerdict(replicas, List.copyOf(ofTable.values()))
                .describe(table, sampled.ofHour(), sampled.ofNow()));
      }
    });
    tables.sort(
        Comparator.comparing(TableConsistency::verdict)
            .thenComparing(TableConsistency::keyspace)
            .thenComparing(TableConsistency::table));
    return new ConsistencyReport(sampleProbability, omittedRequests, tables);
  }
}
