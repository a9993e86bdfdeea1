package io.quorate.admin.statements;

import io.quorate.node.clients.ClientIdentity;
import io.quorate.node.clients.RequestedPartition;
import java.util.List;

/**
 * The clients and the partitions that account for most of a statement's time, the heaviest first.
 * The times come from a sample, and are too low when many sources have similar shares.
 */
public record StatementSources(List<ClientTime> clients, List<PartitionTime> partitions) {

  /** The length of each list in a sum. */
  private static final int KEPT = 16;

  public record ClientTime(ClientIdentity client, long nanos) {}

  public record PartitionTime(RequestedPartition partition, long nanos) {}

  StatementSources plus(StatementSources other) {
    HeavyHitters<ClientIdentity> byClient = new HeavyHitters<>(2 * KEPT);
    HeavyHitters<RequestedPartition> byPartition = new HeavyHitters<>(2 * KEPT);
    for (StatementSources part : List.of(this, other)) {
      part.clients.forEach(each -> byClient.add(each.client, each.nanos));
      part.partitions.forEach(each -> byPartition.add(each.partition, each.nanos));
    }
    return new StatementSources(
            byClient.list(ClientTime::new), byPartition.list(PartitionTime::new))
        .first(KEPT);
  }

  /** Returns the beginning of both lists. */
  public StatementSources first(int count) {
    return new StatementSources(
        clients.stream().limit(count).toList(), partitions.stream().limit(count).toList());
  }
}
