package io.quorate.metadata.ring;

import io.quorate.environment.threads.IntendedRace;
import io.quorate.metadata.schema.KeyspaceMetadata;
import io.quorate.metadata.schema.Replication;
import io.quorate.sstable.row.TokenRange;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The ownership of ranges for one set of nodes: their ring, and the replicas of each range in each
 * keyspace. The ring and the replicas of a range are computed at their first use, and kept while
 * only keyspaces change. So the replay of many changes computes none of them.
 *
 * <p>Safe for concurrent use. Two threads may compute the same value; it is immutable and has only
 * final fields, so a plain write publishes it safely.
 */
public final class Ownership {
  private final Nodes nodes;
  private final Map<Replication, Placement> byReplication = new HashMap<>();
  private final Map<String, Placement> byKeyspace = new HashMap<>();

  private static final class Nodes {
    final List<NodeInfo> all;

    @IntendedRace("a thread that misses the immutable ring computes it again")
    private @Nullable TokenRing ring;

    Nodes(Collection<NodeInfo> all) {
      this.all = List.copyOf(all);
    }

    TokenRing ring() {
      TokenRing known = ring;
      if (known == null) {
        known = new TokenRing(all);
        ring = known;
      }
      return known;
    }
  }

  /** The replicas of each range for one replication. */
  private static final class Placement {
    private final Replication replication;

    @IntendedRace("a thread that misses an immutable list computes it again")
    private @Nullable List<NodeInfo> @Nullable [] byRange;

    @IntendedRace("a thread that misses the immutable value computes it again")
    private @Nullable MissingReplicas missing;

    Placement(Replication replication) {
      this.replication = replication;
    }

    @SuppressWarnings({"unchecked", "rawtypes"}) // Java has no arrays of generic types
    List<NodeInfo> replicas(TokenRing ring, int range) {
      @Nullable List<NodeInfo>[] known = byRange;
      if (known == null) {
        known = new List[ring.rangeCount()];
        byRange = known;
      }
      List<NodeInfo> replicas = known[range];
      if (replicas == null) {
        replicas = ring.replicas(replication, range);
        known[range] = replicas;
      }
      return replicas;
    }
  }

  public Ownership(Collection<NodeInfo> nodes, Collection<KeyspaceMetadata> keyspaces) {
    this(new Nodes(nodes), Map.of(), keyspaces);
  }

  private Ownership(
      Nodes nodes, Map<Replication, Placement> known, Collection<KeyspaceMetadata> keyspaces) {
    this.nodes = nodes;
    for (KeyspaceMetadata keyspace : keyspaces) {
      Placement placement =
          byReplication.computeIfAbsent(
              keyspace.replication(),
              replication -> known.getOrDefault(replication, new Placement(replication)));
      byKeyspace.put(keyspace.name(), placement);
    }
  }

  /** Returns the ownership of the same nodes for other keyspaces. */
  public Ownership in(Collection<KeyspaceMetadata> keyspaces) {
    return new Ownership(nodes, byReplication, keyspaces);
  }

  boolean isOf(Collection<NodeInfo> others) {
    return nodes.all.size() == others.size() && nodes.all.equals(List.copyOf(others));
  }

  public TokenRing ring() {
    return nodes.ring();
  }

  /**
   * Returns the replicas of a token in a keyspace, primary first; none if the keyspace is unknown.
   */
  public List<NodeInfo> replicas(String keyspace, long token) {
    Placement placement = byKeyspace.get(keyspace);
    TokenRing ring = ring();
    return placement == null || ring.isEmpty()
        ? List.of()
        : placement.replicas(ring, ring.rangeOf(token));
  }

  /** Returns the replicas for which there are no nodes. They are the same in all ranges. */
  MissingReplicas missingReplicas(String keyspace) {
    Placement placement = byKeyspace.get(keyspace);
    // The canaries do not ask for a number of replicas, but take up to three.
    if (placement == null || keyspace.equals(CanaryTable.TABLE.keyspace())) {
      return MissingReplicas.NONE;
    }
    MissingReplicas known = placement.missing;
    if (known == null) {
      known = MissingReplicas.of(placement.replication, replicas(keyspace, 0));
      placement.missing = known;
    }
    return known;
  }

  /** Returns whether two lists have the same nodes in the same order, ignoring their attributes. */
  public static boolean isSame(List<NodeInfo> some, List<NodeInfo> others) {
    if (some.size() != others.size()) {
      return false;
    }
    for (int i = 0; i < some.size(); i++) {
      if (!some.get(i).hostId().equals(others.get(i).hostId())) {
        return false;
      }
    }
    return true;
  }

  /** Returns whether all ranges of a keyspace have the same replicas in both, on the same ring. */
  public boolean isSameIn(String keyspace, Ownership other) {
    TokenRing ring = ring();
    for (int range = 0; range < ring.rangeCount(); range++) {
      long token = ring.token(range);
      if (!isSame(replicas(keyspace, token), other.replicas(keyspace, token))) {
        return false;
      }
    }
    return true;
  }

  /** Returns whether the replicas of each range of some tokens meet a condition. */
  public boolean allReplicas(
      String keyspace, TokenRange tokens, Predicate<List<NodeInfo>> condition) {
    for (TokenRange range : tokens.split(ring()::lastTokenOfRange)) {
      if (!condition.test(replicas(keyspace, range.first()))) {
        return false;
      }
    }
    return true;
  }

  boolean isReplica(UUID hostId, String keyspace, long token) {
    for (NodeInfo replica : replicas(keyspace, token)) {
      if (replica.hostId().equals(hostId)) {
        return true;
      }
    }
    return false;
  }
}
