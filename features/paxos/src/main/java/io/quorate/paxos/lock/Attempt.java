package io.quorate.paxos.lock;

import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.schema.TableMetadata;
import java.util.List;
import java.util.UUID;

/**
 * One try to run a transaction.
 *
 * @param epoch of the metadata with which it has begun
 * @param participants all its partitions, in their order
 */
public record Attempt(UUID id, long epoch, List<Participant> participants) {

  /** Returns whether one of its tables was truncated or dropped since it has begun. */
  public boolean isOutdated(ClusterMetadata metadata) {
    return participants.stream()
        .anyMatch(each -> !metadata.isNamed(each.table()) || hasLostRows(metadata, each.table()));
  }

  /** Returns whether the rows that a table had at the beginning of this attempt are deleted. */
  boolean hasLostRows(ClusterMetadata metadata, UUID tableId) {
    TableMetadata table = metadata.table(tableId);
    return table == null || epoch < metadata.truncatedAt(table);
  }

  /** Returns whether one of its tables takes no new intents, because of a backup or a DROP. */
  public boolean isPaused(ClusterMetadata metadata) {
    return participants.stream().anyMatch(each -> metadata.pausesTransactions(each.table()));
  }

  public long sizeBytes() {
    long bytes = 32;
    for (Participant each : participants) {
      bytes += 24 + each.key().length;
    }
    return bytes;
  }
}
