package io.quorate.metadata.ring;

import io.quorate.metadata.schema.KeyspaceMetadata;
import io.quorate.metadata.schema.Replication;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.metadata.schema.ViewCost;
import io.quorate.sstable.row.TokenRange;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.LongPredicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The replicas of each token in each keyspace, at one epoch. They follow from the {@link Topology}
 * and the replication of the keyspaces. Immutable.
 */
public final class Placement {
  private final Topology topology;
  private final SortedMap<String, KeyspaceMetadata> keyspaces;
  private final List<NodeInfo> owners;
  private final SortedMap<UUID, NodeInfo> members;
  private final Ownership reading;
  private final @Nullable Ownership other;

  /**
   * @param before an earlier placement, whose ownership is reused if it is the same
   */
  @SuppressWarnings("ReferenceEquality") // a comparison of all nodes would save nothing
  public Placement(
      @Nullable Placement before,
      Topology topology,
      SortedMap<String, KeyspaceMetadata> keyspaces) {
    this.topology = topology;
    this.keyspaces = keyspaces;
    if (before != null && topology.hasSameNodes(before.topology) && before.keyspaces == keyspaces) {
      this.owners = before.owners;
      this.members = before.members;
      this.reading = before.reading;
      this.other = before.other;
    } else {
      this.owners = topology.nodes().values().stream().filter(node -> !node.isWitness()).toList();
      this.members = Collections.unmodifiableSortedMap(topology.members());
      this.reading = owners(before, Transition.Step.READ_NEW);
      this.other =
          topology.transitions().isEmpty() ? null : owners(before, Transition.Step.WRITE_BOTH);
    }
  }

  /**
   * Computes the ownership after the changes that are at a step. At most one change concerns a
   * range ({@code Overlaps}). If that change is at {@code READ_NEW}, the range has its new owners
   * in the {@code READ_NEW} ring and its old ones in the other; if it is at {@code WRITE_BOTH}, the
   * other way round. All other changes make no difference to the range.
   */
  private Ownership owners(@Nullable Placement before, Transition.Step step) {
    SortedMap<UUID, NodeInfo> nodes = topology.nodesAfter(step);
    List<KeyspaceMetadata> replicated =
        new ArrayList<>(topology.keyspacesAfter(step, keyspaces.values()));
    replicated.add(CanaryTable.keyspace(nodes.values()));
    return ownership(before, nodes, replicated);
  }

  private static Ownership ownership(
      @Nullable Placement before,
      SortedMap<UUID, NodeInfo> nodes,
      Collection<KeyspaceMetadata> keyspaces) {
    if (before != null && before.reading.isOf(nodes.values())) {
      return before.reading.in(keyspaces);
    }
    if (before != null && before.other != null && before.other.isOf(nodes.values())) {
      return before.other.in(keyspaces);
    }
    return new Ownership(nodes.values(), keyspaces);
  }

  /** Returns the nodes that own ranges, by host ID. */
  public List<NodeInfo> nodes() {
    return owners;
  }

  /** Returns all nodes: owners of ranges, joining nodes, and witnesses. */
  public SortedMap<UUID, NodeInfo> members() {
    return members;
  }

  /** Returns the replicas for reads at ONE. */
  public Ownership reading() {
    return reading;
  }

  /**
   * Returns the other set of replicas while ownership changes, in which requests need their level
   * too; otherwise null.
   */
  public @Nullable Ownership other() {
    return other;
  }

  /** Returns the ring of the nodes that answer reads. */
  public TokenRing ring() {
    return reading.ring();
  }

  /**
   * Returns a new set with the nodes that answer reads. A joining node does so before it has
   * joined.
   */
  public SortedSet<UUID> readingNodes() {
    SortedSet<UUID> hosts = new TreeSet<>();
    for (NodeInfo node : topology.nodesAfter(Transition.Step.READ_NEW).values()) {
      if (!node.isWitness()) {
        hosts.add(node.hostId());
      }
    }
    return hosts;
  }

  /**
   * Returns the nodes that will own ranges when all changes of ownership in progress have
   * completed, and all joining nodes have joined.
   */
  public Collection<NodeInfo> nodesAfter() {
    SortedMap<UUID, NodeInfo> after = new TreeMap<>(topology.nodesAfter());
    for (JoiningNode joiningNode : topology.joiningNodes().values()) {
      if (joiningNode.replaced() == null) {
        after.put(joiningNode.hostId(), joiningNode.node());
      }
    }
    return after.values().stream().filter(node -> !node.isWitness()).toList();
  }

  /**
   * Returns the replication for which the tokens of a data centre are balanced: that of the
   * keyspace with most replicas there. Without keyspaces, three replicas over racks.
   */
  public TokenAllocation.Goal allocationGoal(String datacenter) {
    int most = 0;
    boolean overRacks = true;
    for (KeyspaceMetadata keyspace : keyspaces.values()) {
      int factor =
          switch (keyspace.replication()) {
            case Replication.Simple simple -> simple.factor();
            case Replication.NetworkTopology topology ->
                topology.factors().getOrDefault(datacenter, 0);
            case Replication.Local local -> 0;
          };
      if (factor > most) {
        most = factor;
        overRacks = !(keyspace.replication() instanceof Replication.Simple);
      }
    }
    return new TokenAllocation.Goal(most == 0 ? 3 : most, overRacks);
  }

  /**
   * Returns the replicas of a token in a keyspace, primary first; none if the keyspace is unknown.
   */
  public List<NodeInfo> replicas(String keyspace, long token) {
    return reading.replicas(keyspace, token);
  }

  /**
   * Returns the other set of replicas in which a request needs its level while ownership changes;
   * none if it is the same as {@link #replicas}.
   */
  public List<NodeInfo> otherReplicas(String keyspace, long token) {
    if (other == null) {
      return List.of();
    }
    List<NodeInfo> others = other.replicas(keyspace, token);
    return Ownership.isSame(others, reading.replicas(keyspace, token)) ? List.of() : others;
  }

  /** Returns the replicas that a keyspace asks for, and for which {@link #replicas} has no node. */
  public MissingReplicas missingReplicas(String keyspace) {
    return reading.missingReplicas(keyspace);
  }

  /** The same for {@link #otherReplicas}. */
  public MissingReplicas otherMissingReplicas(String keyspace) {
    return other == null ? MissingReplicas.NONE : other.missingReplicas(keyspace);
  }

  /** Returns whether a change of ownership has begun that some replicas may not know yet. */
  public boolean isAnnouncing() {
    return topology.transitions().stream().anyMatch(Transition::isBeingAnnounced);
  }

  /**
   * Returns whether all other replicas of a token know that a node is one of them. At the beginning
   * of a change of ownership, some do not know the new owners yet. Only a known replica takes part
   * in Paxos.
   */
  public boolean isKnownReplica(UUID hostId, String keyspace, long token) {
    return !isAnnouncing() || reading.isReplica(hostId, keyspace, token);
  }

  /**
   * Returns the nodes that have rows of a token or are about to get them: its replicas, and while
   * ownership changes, the other set of replicas too. A node that has lost the token while it was
   * left out holds it until it has caught up.
   */
  public SortedSet<UUID> holders(String keyspace, long token) {
    SortedSet<UUID> holders = new TreeSet<>(topology.missed().lostBy(keyspace, token));
    replicas(keyspace, token).forEach(replica -> holders.add(replica.hostId()));
    otherReplicas(keyspace, token).forEach(replica -> holders.add(replica.hostId()));
    return holders;
  }

  /** Returns the other nodes that hold some row together with a node. Looks at all ranges. */
  public SortedSet<UUID> sharingRowsWith(UUID hostId) {
    SortedSet<UUID> sharing = new TreeSet<>();
    for (String keyspace : keyspaces.keySet()) {
      for (int range = 0; range < ring().rangeCount(); range++) {
        SortedSet<UUID> holders = holders(keyspace, ring().token(range));
        if (holders.contains(hostId)) {
          sharing.addAll(holders);
        }
      }
    }
    sharing.remove(hostId);
    return sharing;
  }

  /**
   * Returns whether a node has had a token without interruption, so that no tombstone of its rows
   * was purged without it.
   */
  public boolean hasRows(UUID hostId, String keyspace, long token) {
    return topology.missed().lostBy(keyspace, token).contains(hostId)
        || (reading.isReplica(hostId, keyspace, token)
            && !topology.missed().gainedBy(keyspace, token).contains(hostId))
        || getsFirstReplicas(keyspace);
  }

  /** Returns whether a keyspace without replicas is getting some. Any node may have its rows. */
  private boolean getsFirstReplicas(String keyspace) {
    return isMoving(keyspace) && replicas(keyspace, 0).isEmpty();
  }

  private boolean isMoving(String keyspace) {
    return topology.alterationOf(keyspace) != null;
  }

  /**
   * Returns whether each token has the same replicas in two keyspaces. May return false although it
   * has, for example while the replication of one of them changes.
   */
  public boolean hasSameReplicas(String keyspace, String otherKeyspace) {
    KeyspaceMetadata first = keyspaces.get(keyspace);
    KeyspaceMetadata second = keyspaces.get(otherKeyspace);
    return first != null
        && second != null
        && first.replication().equals(second.replication())
        && !isMoving(keyspace)
        && !isMoving(otherKeyspace)
        && topology.missed().isSameIn(keyspace, otherKeyspace);
  }

  /** Returns the last token, from {@code token} on, that has the same replicas. */
  public long lastTokenOfRange(long token) {
    long end =
        Math.min(reading.ring().lastTokenOfRange(token), topology.missed().lastTokenOfRange(token));
    return other == null ? end : Math.min(end, other.ring().lastTokenOfRange(token));
  }

  /** Divides tokens into ranges. All tokens of a range have the same replicas in each keyspace. */
  public Iterable<TokenRange> ranges(TokenRange tokens) {
    return tokens.split(this::lastTokenOfRange);
  }

  /**
   * Returns the token, up to {@code last}, until which the rows of a keyspace have the replicas of
   * {@code first}, in any order. It may be several ranges away.
   */
  public long lastWithSameReplicas(String keyspace, long first, long last) {
    List<NodeInfo> owners = replicas(keyspace, first);
    List<NodeInfo> others = otherReplicas(keyspace, first);
    List<UUID> lost = topology.missed().lostBy(keyspace, first);
    List<UUID> gained = topology.missed().gainedBy(keyspace, first);
    long end = lastTokenOfRange(first);
    while (end < last
        && areSame(owners, replicas(keyspace, end + 1))
        && areSame(others, otherReplicas(keyspace, end + 1))
        && lost.equals(topology.missed().lostBy(keyspace, end + 1))
        && gained.equals(topology.missed().gainedBy(keyspace, end + 1))) {
      end = lastTokenOfRange(end + 1);
    }
    return Math.min(end, last);
  }

  private static boolean areSame(List<NodeInfo> some, List<NodeInfo> others) {
    return some.size() == others.size() && some.containsAll(others);
  }

  /**
   * Returns whether a node {@link #holders holds} all tokens from {@code first} to {@code last}.
   */
  public boolean ownsAll(UUID hostId, String keyspace, long first, long last) {
    long token = first;
    while (true) {
      boolean owns =
          reading.isReplica(hostId, keyspace, token)
              || (other != null && other.isReplica(hostId, keyspace, token))
              || topology.missed().lostBy(keyspace, token).contains(hostId);
      if (!owns) {
        return getsFirstReplicas(keyspace);
      }
      long end = lastTokenOfRange(token);
      if (end >= last) {
        return true;
      }
      token = end + 1;
    }
  }

  /** Returns the token ranges of a keyspace that a node {@link #holders holds}, in order. */
  public List<TokenRange> ownedTokens(UUID hostId, String keyspace) {
    return tokensWhere(token -> ownsAll(hostId, keyspace, token, token));
  }

  /** As {@link #ownedTokens}, but only the ranges for which reads at ONE may ask the node. */
  public List<TokenRange> readTokens(UUID hostId, String keyspace) {
    return tokensWhere(token ->
        reading.isReplica(hostId, keyspace, token)
            && !topology.missed().gainedBy(keyspace, token).contains(hostId));
  }

  /** Returns the ranges of a keyspace whose first replica is a node, without the absent nodes. */
  public List<TokenRange> tokensOfFirstReplica(UUID hostId, String keyspace, Set<UUID> absent) {
    return tokensWhere(token -> {
      for (NodeInfo replica : replicas(keyspace, token)) {
        if (!absent.contains(replica.hostId())) {
          return replica.hostId().equals(hostId);
        }
      }
      return false;
    });
  }

  private List<TokenRange> tokensWhere(LongPredicate isOwned) {
    List<TokenRange> owned = new ArrayList<>();
    for (TokenRange range : ranges(TokenRange.ALL)) {
      long first = range.first();
      if (isOwned.test(first)) {
        boolean isNext = !owned.isEmpty() && owned.getLast().last() == first - 1;
        owned.add(isNext ? new TokenRange(owned.removeLast().first(), range.last()) : range);
      }
    }
    return owned;
  }

  /**
   * Returns whether a view deserves the warning of {@link ViewCost} at the size of this cluster.
   */
  public boolean isCostly(TableMetadata view) {
    return !view.keys().isLocal()
        && owners.stream()
            .collect(Collectors.groupingBy(NodeInfo::datacenter, Collectors.counting()))
            .values()
            .stream()
            .anyMatch(count -> count >= ViewCost.MANY_NODES);
  }
}
