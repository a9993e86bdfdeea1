package io.quorate.simulation.availability;

import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.protocol.CausalContext;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.Response;
import io.quorate.simulation.cluster.MessageTap.NamedPartition;
import io.quorate.sstable.row.TokenRange;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** One request of a client to its coordinator. A CQL statement may make several of them. */
final class WatchedRequest {
  /** The kinds of requests, with the round trips and syncs that each may take in a row. */
  enum Kind {
    /** The part of a CQL statement that needs no replica. */
    STATEMENT(2),
    WRITE(2),
    UNLOGGED_BATCH(2),
    /** Also needs a second node of the coordinator's data centre, for its log. */
    LOGGED_BATCH(4),
    INCREMENT(4),
    /** Digests, rows and a repair, and the same again after a short read. */
    READ(6),
    SCAN(6),
    /** A read through an index or a view, or a vector search. */
    LOOKUP(12),
    /** Waits for each node that is not known to be down, for a part of its time limit. */
    FEED(12),
    /** This and the next kinds also need a quorum at their serial level. */
    SERIAL_READ(8),
    CONDITIONAL_UPDATE(8),
    TRANSACTION(16);

    final int steps;

    Kind(int steps) {
      this.steps = steps;
    }

    boolean isSerial() {
      return this == SERIAL_READ || this == CONDITIONAL_UPDATE || this == TRANSACTION;
    }

    boolean isPlainRead() {
      return this == READ || this == SCAN || this == LOOKUP || this == FEED;
    }
  }

  /** Some partitions of a table, or of the table of a view. */
  record Rows(TableMetadata named, TokenRange tokens) {
    /** The rows of a view may come from any partition of its table. */
    static Rows of(TableMetadata table, long first, long last) {
      return new Rows(table, table.isView() ? TokenRange.ALL : new TokenRange(first, last));
    }

    static Rows of(TableMetadata table, long token) {
      return of(table, token, token);
    }

    TableMetadata table() {
      return named.stored();
    }

    boolean canBeLookedUpIn(TableMetadata present) {
      return named.isView()
          ? present.viewDefinitions().contains(named.definition())
          : present.indexes().containsAll(named.indexes());
    }

    boolean meets(Rows other) {
      return tokens.first() <= other.tokens.last()
          && other.tokens.first() <= tokens.last()
          && table().id().equals(other.table().id());
    }
  }

  private record Leader(NamedPartition partition, @Nullable UUID hostId) {}

  final SimulatedHost coordinator;
  final Kind kind;
  final List<Rows> rows;

  /** All of these must be reached. A serial level comes first. */
  final List<ConsistencyLevel> levels;

  final long beginNanos;
  long deadlineNanos = Long.MAX_VALUE;
  CausalContext seen = CausalContext.EMPTY;
  boolean isCausal;

  /** Batch work has asked for the pace of all replicas in its data centre. */
  boolean isBatchWork;

  /** The metadata of each node when the request began. */
  Map<SimulatedHost, ClusterMetadata> metadata = Map.of();

  /** The nodes that could not vote yet when the request began: see {@link Exemption#NEW_VOTER}. */
  final Set<UUID> newVoters = new HashSet<>();

  /** The other nodes that were asked to lead each partition: see {@link Exemption#LEADER}. */
  private final Set<Leader> leaders = new HashSet<>();

  /** The time at which the request is judged, if it has not ended by then. */
  long dueNanos;

  long endNanos = Long.MAX_VALUE;
  Response.@Nullable Failure failure;

  WatchedRequest(
      SimulatedHost coordinator, Kind kind, List<Rows> rows, List<ConsistencyLevel> levels) {
    this.coordinator = coordinator;
    this.kind = kind;
    this.rows = rows;
    this.levels = levels;
    this.beginNanos = coordinator.world().nowNanos();
  }

  void noteLeader(NamedPartition partition, @Nullable UUID hostId) {
    leaders.add(new Leader(partition, hostId));
  }

  boolean hasAskedToLead(TableMetadata table, long token, UUID hostId) {
    return leaders.contains(new Leader(new NamedPartition(table.id(), token), hostId));
  }

  /** Returns whether a node was asked to lead any partition of this request. */
  boolean hasAskedToLead(UUID hostId) {
    return rows.stream()
        .anyMatch(each -> hasAskedToLead(each.table(), each.tokens.first(), hostId));
  }

  boolean hasEnded() {
    return endNanos != Long.MAX_VALUE;
  }

  boolean meets(WatchedRequest other) {
    return rows.stream().anyMatch(own -> other.rows.stream().anyMatch(own::meets));
  }

  @Override
  public String toString() {
    return "%s at %s of %s through %s %s"
        .formatted(
            kind,
            levels,
            rows.stream().map(each -> each.named.toString()).distinct().toList(),
            coordinator.name(),
            hasEnded()
                ? (failure == null ? "succeeds" : "fails (" + failure.message() + ")")
                    + (" after " + (endNanos - beginNanos) / 1_000_000 + " ms")
                : "gets no answer");
  }
}
