package io.quorate.admin.http;

import io.quorate.admin.api.TableAnswers;
import io.quorate.admin.api.TableAnswers.Largest;
import io.quorate.admin.api.TableAnswers.TopPartition;
import io.quorate.admin.api.TableAnswers.TopPartitions;
import io.quorate.admin.http.AdminServer.Request;
import io.quorate.admin.http.AdminServer.Responder;
import io.quorate.admin.monitor.KeyText;
import io.quorate.cql.system.OutlierText;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.roles.Access;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.node.core.NodeCore;
import io.quorate.sstable.UsedPartitions;
import io.quorate.sstable.UsedPartitions.Partition;
import io.quorate.sstable.row.Outlier;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;

/**
 * The partitions that get most of the requests to this node, and the largest ones.
 *
 * <p>All routes also exist below {@code /v1/cluster}.
 */
record PartitionsApi(NodeCore node) {
  private static final int USUAL_COUNT = 10;

  /** A partition with fewer requests in the sample may be there by chance. */
  private static final int LEAST_SAMPLES = 3;

  void addTo(ClusterRoutes cluster) {
    cluster.get(
        TableAnswers.TOP_PARTITIONS,
        this::partitions,
        TopRows.by(TopPartitions::partitions, each -> each.shareOfReads() + each.shareOfWrites()));
    cluster.get(
        TableAnswers.LARGEST,
        AdminServer.json(this::largest),
        TopRows.<Largest[], Largest>by(List::of, Largest::bytes));
  }

  private List<Largest> largest(Request request) {
    int count = request.count(USUAL_COUNT);
    List<Largest> answer = new ArrayList<>();
    for (TableMetadata table : TablesApi.wanted(node.metadata(), request)) {
      for (Outlier each : Outlier.top(node.engine().status().outliers(table.id()), count)) {
        answer.add(
            new Largest(
                table.keyspace(),
                table.name(),
                each.place().kind().text(),
                OutlierText.key(table, each.place(), request.viewer(node)),
                OutlierText.column(table, each.place()),
                each.bytes(),
                each.items(),
                each.tombstones()));
      }
    }
    return answer;
  }

  private void partitions(Request request, Responder reply) {
    ClusterMetadata metadata = node.metadata();
    Set<UUID> wanted =
        TablesApi.wanted(metadata, request).stream()
            .map(TableMetadata::id)
            .collect(Collectors.toSet());
    int count = request.count(USUAL_COUNT);
    node.engine()
        .status()
        .usedPartitions(used -> {
          List<TopPartition> top =
              used.partitions().stream()
                  .filter(each -> wanted.contains(each.tableId()))
                  .filter(each -> each.reads() + each.writes() >= LEAST_SAMPLES)
                  .sorted(
                      Comparator.comparingLong((Partition each) -> each.reads() + each.writes())
                          .reversed())
                  .limit(count)
                  .map(each -> describe(metadata, each, used, request.viewer(node)))
                  .toList();
          reply.json(new TopPartitions(used.reads(), used.writes(), top));
        });
  }

  private static TopPartition describe(
      ClusterMetadata metadata, Partition partition, UsedPartitions used, Access viewer) {
    TableMetadata table = Objects.requireNonNull(metadata.table(partition.tableId()));
    return new TopPartition(
        table.keyspace(),
        table.name(),
        KeyText.of(table, partition.key(), viewer),
        share(partition.reads(), used.reads()),
        share(partition.writes(), used.writes()));
  }

  private static double share(long part, long all) {
    return all == 0 ? 0 : (double) part / all;
  }
}
