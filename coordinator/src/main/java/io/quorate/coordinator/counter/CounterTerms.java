package io.quorate.coordinator.counter;

import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.schema.KeyspaceMetadata;
import io.quorate.metadata.schema.TableMetadata;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;

/** Decides when a new {@link CounterTerm} begins on this node. Safe for concurrent use. */
final class CounterTerms {
  private final UUID hostId;
  private volatile long generation;
  private volatile State state = new State(ClusterMetadata.EMPTY, Map.of());

  /**
   * @param unchanged the epochs of the terms that the last change of ownership has not ended, by
   *     keyspace
   */
  private record State(ClusterMetadata metadata, Map<String, Long> unchanged) {
    long epochOf(String keyspace) {
      return unchanged.getOrDefault(keyspace, metadata.ownershipEpoch());
    }
  }

  CounterTerms(UUID hostId, long generation) {
    this.hostId = hostId;
    this.generation = generation;
  }

  /** Ends the terms of all tables. The generation must not have been used before. */
  void begin(long newGeneration) {
    generation = newGeneration;
  }

  CounterTerm of(ClusterMetadata metadata, TableMetadata table) {
    if (metadata.epoch() > state.metadata.epoch()) {
      metadataChanged(metadata);
    }
    UUID writer =
        new UUID(
            hostId.getMostSignificantBits() ^ table.id().getMostSignificantBits(),
            hostId.getLeastSignificantBits()
                ^ table.id().getLeastSignificantBits()
                ^ Long.reverse(metadata.truncatedAt(table)));
    return new CounterTerm(writer, generation, state.epochOf(table.keyspace()));
  }

  synchronized void metadataChanged(ClusterMetadata newer) {
    ClusterMetadata old = state.metadata;
    if (newer.epoch() > old.epoch()) {
      boolean isSame = newer.ownershipEpoch() == old.ownershipEpoch();
      state = new State(newer, isSame ? state.unchanged : unchanged(old, newer));
    }
  }

  private Map<String, Long> unchanged(ClusterMetadata old, ClusterMetadata newer) {
    if (newer.ownershipEpoch() != old.epoch() + 1) {
      return Map.of(); // a range may have been lost and regained in between
    }
    Map<String, Long> epochs = new HashMap<>();
    for (KeyspaceMetadata keyspace : old.keyspaces()) {
      String name = keyspace.name();
      if (newer.keyspace(name) != null
          && keyspace.tables().values().stream().anyMatch(TableMetadata::isCounter)
          && old.ownedTokens(hostId, name).equals(newer.ownedTokens(hostId, name))
          && old.readTokens(hostId, name).equals(newer.readTokens(hostId, name))) {
        epochs.put(name, state.epochOf(name));
      }
    }
    return epochs;
  }
}
