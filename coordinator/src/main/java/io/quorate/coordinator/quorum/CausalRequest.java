package io.quorate.coordinator.quorum;

import io.quorate.coordinator.request.CausalSession;
import io.quorate.coordinator.request.RequestFailure;
import io.quorate.environment.Callback;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.protocol.CausalContext;
import io.quorate.protocol.ConsistencyLevel;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.UUID;

/**
 * A request of a client with a {@link CausalContext}. A read returns nothing older than the client
 * has seen. After the request, the context contains the replicas that have its result. Example with
 * the replicas A, B and C, and all requests at ONE:
 *
 * <pre>
 *   request             coordinator   result                                      context
 *   write x = 1         C             A acknowledges first                        x: {A}
 *   read x              B             B asks A, because B may lack x = 1          x: {A}
 *   read x, A is down   B             UNAVAILABLE, because B and C may lack it    x: {A}
 * </pre>
 *
 * <p>Owned by one shard at a time.
 */
public record CausalRequest(Replicas replicas, CausalSession session) {
  /** Identifies a partition in a context. The token is a hash of its key already. */
  public static long partition(TableMetadata table, long token) {
    UUID id = table.id();
    return token
        ^ id.getMostSignificantBits()
        ^ Long.rotateLeft(id.getLeastSignificantBits(), Integer.SIZE);
  }

  private List<SortedSet<UUID>> groups(TableMetadata table, long token) {
    List<SortedSet<UUID>> groups = session.context().groups(partition(table, token));
    if (groups.isEmpty()) {
      session.reserve(1);
    }
    return groups;
  }

  /** Returns the level of a request; at least QUORUM if the context is full. */
  private ConsistencyLevel level(ConsistencyLevel asked) {
    if (!session.context().isFull()) {
      return asked;
    }
    return switch (asked) {
      case ANY, ONE, TWO, LOCAL_ONE, LOCAL_QUORUM -> ConsistencyLevel.QUORUM;
      case THREE -> ConsistencyLevel.ALL; // QUORUM can be less
      case QUORUM, ALL, EACH_QUORUM, SERIAL, LOCAL_SERIAL -> asked;
    };
  }

  /**
   * Returns the answers that a read needs. Later reads rely on the replicas that have answered. So
   * while ownership changes, the read needs answers of old and new owners, like a write.
   */
  public RequestQuorum ofRead(
      ClusterMetadata metadata, TableMetadata table, long token, ConsistencyLevel asked) {
    List<SortedSet<UUID>> groups = groups(table, token);
    RequestQuorum quorum = replicas.quorumOfWrite(metadata, table, token, level(asked));
    List<NodeInfo> reading = new ArrayList<>(metadata.replicas(table.keyspace(), token));
    List<NodeInfo> owners = new ArrayList<>(quorum.targets());
    // A former replica that was down may have the only copy of rows that the client has seen.
    // In a data centre that has left, it counts only if no other node has handed these rows over.
    List<UUID> lost = metadata.missed().lostBy(table.keyspace(), token);
    for (UUID hostId : lost) {
      NodeInfo behind = metadata.node(hostId);
      if (behind != null
          && !RequestQuorum.contains(owners, behind)
          && (!RequestQuorum.hasLeft(metadata, table.keyspace(), behind)
              || groups.stream().anyMatch(lost::containsAll))) {
        reading.add(behind);
        owners.add(behind);
      }
    }
    return quorum.with(SeenReplicas.ofRead(groups, reading, owners));
  }

  /** Returns the answers that a write needs. */
  public RequestQuorum ofWrite(
      ClusterMetadata metadata, TableMetadata table, long token, ConsistencyLevel asked) {
    List<SortedSet<UUID>> groups = groups(table, token);
    RequestQuorum quorum = replicas.quorumOfWrite(metadata, table, token, level(asked));
    // If the context is full, later reads run at QUORUM, and find the write without the groups.
    return quorum.with(
        SeenReplicas.ofWrite(
            session.context().isFull() ? List.of() : groups,
            quorum.targets(),
            replica -> replicas.canAnswer(replica, quorum)));
  }

  /**
   * Returns a receiver for the result of a request to one partition. The receiver updates the
   * context, and then passes the result to {@code answer}.
   */
  public <T> Callback<T, RequestFailure> noting(
      TableMetadata table, long token, RequestQuorum quorum, Callback<T, RequestFailure> answer) {
    boolean isRecorded = !session.context().isFull();
    return Callback.of(
        value -> {
          if (isRecorded) {
            session.change(session.context().with(partition(table, token), quorum.holders()));
          }
          answer.succeeded(value);
        },
        failure -> answer.failed(quorum.explained(failure)));
  }
}
