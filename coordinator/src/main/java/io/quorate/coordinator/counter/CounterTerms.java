package io.quorate.coordinator.counter;

import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.schema.KeyspaceMetadata;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.protocol.ConsistencyLevel;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Decides when this node begins a new <em>term</em>, and with it new parts of counters. Within a
 * term, the node has lost no rows, and so has the latest total of its part.
 *
 * <pre>
 *   part := writer 16 bytes      stands for the node, the table and its last truncation
 *         | generation i64       changes with each start, and after a damaged file. It also
 *                                stands for the consistency level and for abandoned parts
 *         | epoch i64            since which the node has had the same ranges of the keyspace
 * </pre>
 *
 * <p>Safe for concurrent use.
 */
final class CounterTerms {
  /** With more partitions whose parts were abandoned, a new term begins. */
  private static final int MAX_ABANDONED = 100_000;

  private final UUID hostId;
  private volatile Generation generation;
  private volatile State state = new State(ClusterMetadata.EMPTY, Map.of());

  /**
   * @param unchanged the epochs of the terms that the last change of ownership has not ended, by
   *     table. The name of a keyspace may pass to another one, and back
   */
  private record State(ClusterMetadata metadata, Map<UUID, Long> unchanged) {
    long epochOf(TableMetadata table) {
      return unchanged.getOrDefault(table.id(), metadata.ownershipEpoch());
    }
  }

  /**
   * @param abandoned how often the parts of a token were abandoned in this generation
   */
  private record Generation(long number, Map<Long, Long> abandoned) {
    Generation(long number) {
      this(number, new ConcurrentHashMap<>());
    }

    long of(long token, ConsistencyLevel level) {
      long times = abandoned.isEmpty() ? 0 : abandoned.getOrDefault(token, 0L);
      return number + (times << Byte.SIZE) + level.code();
    }
  }

  CounterTerms(UUID hostId, long generation) {
    this.hostId = hostId;
    this.generation = new Generation(generation);
  }

  /** Ends the terms of all tables. The generation must not have been used before. */
  synchronized void begin(long newGeneration) {
    generation = new Generation(newGeneration);
  }

  /** Ends the parts of one token, because another replica may have a later total than this node. */
  synchronized void abandon(long token) {
    Generation now = generation;
    if (now.abandoned.size() < MAX_ABANDONED) {
      now.abandoned.merge(token, 1L, Long::sum);
    } else {
      begin(now.number + (1L << 40));
    }
  }

  /**
   * Returns the path of the cells that this node writes now. Each level has its own, so that an
   * increment never waits for the replicas that only another level needs.
   */
  byte[] part(ClusterMetadata metadata, TableMetadata table, long token, ConsistencyLevel level) {
    if (metadata.epoch() > state.metadata.epoch()) {
      metadataChanged(metadata);
    }
    return ByteBuffer.allocate(4 * Long.BYTES)
        .putLong(hostId.getMostSignificantBits() ^ table.id().getMostSignificantBits())
        .putLong(
            hostId.getLeastSignificantBits()
                ^ table.id().getLeastSignificantBits()
                ^ Long.reverse(metadata.truncatedAt(table)))
        .putLong(generation.of(token, level))
        .putLong(state.epochOf(table))
        .array();
  }

  synchronized void metadataChanged(ClusterMetadata newer) {
    ClusterMetadata old = state.metadata;
    if (newer.epoch() > old.epoch()) {
      boolean isSame = newer.ownershipEpoch() == old.ownershipEpoch();
      state = new State(newer, isSame ? state.unchanged : unchanged(old, newer));
    }
  }

  private Map<UUID, Long> unchanged(ClusterMetadata old, ClusterMetadata newer) {
    if (newer.ownershipEpoch() != old.epoch() + 1) {
      return Map.of(); // a range may have been lost and regained in between
    }
    Map<UUID, Long> epochs = new HashMap<>();
    for (KeyspaceMetadata keyspace : old.keyspaces()) {
      String name = keyspace.name();
      List<TableMetadata> counters =
          keyspace.tables().values().stream().filter(TableMetadata::isCounter).toList();
      if (newer.keyspace(name) != null
          && !counters.isEmpty()
          && old.placement()
              .ownedTokens(hostId, name)
              .equals(newer.placement().ownedTokens(hostId, name))
          && old.placement()
              .readTokens(hostId, name)
              .equals(newer.placement().readTokens(hostId, name))) {
        counters.forEach(table -> epochs.put(table.id(), state.epochOf(table)));
      }
    }
    return epochs;
  }
}
