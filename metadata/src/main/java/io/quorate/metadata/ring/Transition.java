package io.quorate.metadata.ring;

import io.quorate.metadata.schema.KeyspaceMetadata;
import io.quorate.metadata.schema.Persistent;
import io.quorate.metadata.schema.Replication;
import java.util.Collections;
import java.util.List;
import java.util.NavigableSet;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A change of ownership in progress: of the nodes, or of the replication of a keyspace. Each step
 * is an epoch of its own, so that the replica sets of any write and any later read overlap:
 *
 * <pre>
 * WRITE_BOTH   Requests need their level among the old replicas and among the new ones. Reads at
 *              ONE go to the old ones. When the replicas know this step, the new ones fetch the rows
 * READ_NEW     The new replicas have all rows. Reads at ONE go to them. Other requests need both
 * (completed)  When the replicas know that step, the old ones are dropped
 * </pre>
 *
 * <p>Only the old and new replicas of the ranges that move acknowledge a step. From then on they
 * refuse requests that were planned before it. This is the <em>fence</em>: a coordinator that has
 * missed the step gets no quorum, and catches up.
 *
 * <p>A replica that is down is <em>left out</em> if the other replicas are a quorum ({@code
 * MovingRange.hasQuorums}). Then every quorum contains a replica behind the fence, and {@code
 * Receivers} finds every write at QUORUM without the absent one. {@link MissedRanges} keeps the
 * other consistency levels true until the node is back.
 *
 * <p>Several transitions run concurrently if no two concern the same range ({@code Overlaps}).
 *
 * @param number epoch at which the transition started
 * @param nodes the nodes whose placement changes: their future state, or their current one if they
 *     leave; none if the replication of a keyspace changes
 * @param dead the nodes that are removed or replaced. Nothing waits for them or fetches from them
 * @param alteration only for a change of replication
 * @param awaited nodes that have not acknowledged the step yet
 * @param receivers nodes that have not fetched all their rows yet
 * @param absent nodes that were left out
 */
public record Transition(
    long number,
    Kind kind,
    List<NodeInfo> nodes,
    SortedSet<UUID> dead,
    @Nullable Alteration alteration,
    Step step,
    SortedSet<UUID> awaited,
    SortedSet<UUID> receivers,
    SortedSet<UUID> absent) {
  /** The warning of each removal and replacement. No live node can tell if such writes exist. */
  public static final String LOST_WITH_THE_DEAD =
      "writes that only a dead node has are given up: those at ONE or ANY, and those whose other"
          + " copies are in damaged files";

  /** The number of nodes that a description names. */
  private static final int NAMED_NODES = 3;

  /** The type of a change. */
  public enum Kind {
    /** New nodes take over ranges. */
    JOIN,
    /** A node hands over its ranges, and serves requests until the end. */
    LEAVE,
    /** Dead nodes are removed. */
    REMOVE,
    /** New nodes replace dead ones. */
    REPLACE,
    /** A node gets other tokens, or another rack. */
    MOVE,
    /** A keyspace gets another replication. */
    REPLICATION,
    /** A node is back, and moves the rows of its {@link MissedRanges}. */
    CATCH_UP
  }

  /**
   * The altered replication of a keyspace. The keyspace itself has the new one.
   *
   * @param before the replication until now
   */
  public record Alteration(String keyspace, Replication before) {
    public KeyspaceMetadata undoneIn(KeyspaceMetadata altered) {
      return altered.name().equals(keyspace) ? altered.withReplication(before) : altered;
    }
  }

  /** The progress of a change. */
  public enum Step {
    WRITE_BOTH,
    READ_NEW
  }

  public Transition {
    nodes = List.copyOf(nodes);
    dead = Collections.unmodifiableSortedSet(new TreeSet<>(dead));
    awaited = Persistent.set(awaited);
    receivers = Persistent.set(receivers);
    absent = Collections.unmodifiableSortedSet(new TreeSet<>(absent));
  }

  /** Creates a transition at its first step, which waits for no node yet. */
  public Transition(
      long number,
      Kind kind,
      List<NodeInfo> nodes,
      SortedSet<UUID> dead,
      @Nullable Alteration alteration) {
    this(
        number,
        kind,
        nodes,
        dead,
        alteration,
        Step.WRITE_BOTH,
        new TreeSet<>(),
        new TreeSet<>(),
        new TreeSet<>());
  }

  /** Returns whether a node is one of those whose placement changes. */
  public boolean isOf(UUID hostId) {
    return nodes.stream().anyMatch(node -> node.hostId().equals(hostId));
  }

  /** Returns whether the change adds nodes to the cluster. */
  public boolean addsNodes() {
    return kind == Kind.JOIN || kind == Kind.REPLACE;
  }

  /** Returns whether a node is neither dead nor left out. */
  public boolean takesPart(UUID hostId) {
    return !dead.contains(hostId) && !absent.contains(hostId);
  }

  /** Describes the change, for example {@code LEAVE of 10.0.0.4:7000}. */
  public String describe() {
    if (alteration != null) {
      return kind + " of keyspace " + alteration.keyspace();
    }
    return kind
        + " of "
        + nodes.stream()
            .limit(NAMED_NODES)
            .map(node -> node.internode().toString())
            .collect(Collectors.joining(", "))
        + (nodes.size() > NAMED_NODES ? " and " + (nodes.size() - NAMED_NODES) + " more" : "");
  }

  /** Names the change, for example {@code change 7 (LEAVE of 10.0.0.4:7000)}. */
  public String name() {
    return "change " + number + " (" + describe() + ")";
  }

  /** Returns the nodes that the change concerns. */
  public SortedSet<UUID> subjects() {
    SortedSet<UUID> subjects = new TreeSet<>(dead);
    nodes.forEach(node -> subjects.add(node.hostId()));
    return subjects;
  }

  /** Returns the nodes that will have left the cluster when the change is complete. */
  public SortedSet<UUID> leaving() {
    return kind == Kind.LEAVE ? subjects() : dead;
  }

  /** Returns the members of the cluster after the change. */
  public SortedMap<UUID, NodeInfo> nodesAfter(SortedMap<UUID, NodeInfo> before) {
    SortedMap<UUID, NodeInfo> after = new TreeMap<>(before);
    after.keySet().removeAll(leaving());
    for (NodeInfo node : nodes) {
      if (addsNodes()) {
        after.put(node.hostId(), node);
      } else if (kind == Kind.MOVE) {
        // Its address may have changed meanwhile.
        after.computeIfPresent(node.hostId(), (id, now) -> now.movedTo(node.rack(), node.tokens()));
      }
    }
    return after;
  }

  /** Returns this transition at the beginning of a step, which some replicas must acknowledge. */
  public Transition at(Step next, Stream<UUID> replicas) {
    NavigableSet<UUID> participants = new TreeSet<>(subjects());
    replicas.forEach(participants::add);
    participants.removeIf(hostId -> !takesPart(hostId));
    return with(next, participants, receivers, absent);
  }

  /** Returns whether the receivers may fetch: no write can miss them and reach its level. */
  public boolean mayStream() {
    return step == Step.WRITE_BOTH && awaited.isEmpty();
  }

  /** Returns whether some replicas may not know the new owners yet. */
  public boolean isBeingAnnounced() {
    return step == Step.WRITE_BOTH && !awaited.isEmpty();
  }

  public Transition awaiting(SortedSet<UUID> hostIds) {
    return with(step, hostIds, receivers, absent);
  }

  public Transition acknowledgedBy(Set<UUID> hostIds) {
    return with(step, without(awaited, hostIds), receivers, absent);
  }

  public Transition fetchedBy(UUID hostId) {
    return receivedBy(without(receivers, Set.of(hostId)));
  }

  public Transition receivedBy(SortedSet<UUID> fetching) {
    return with(step, awaited, fetching, absent);
  }

  public Transition leavingOut(UUID hostId) {
    SortedSet<UUID> more = new TreeSet<>(absent);
    more.add(hostId);
    return with(step, without(awaited, more), without(receivers, more), more);
  }

  private static SortedSet<UUID> without(SortedSet<UUID> some, Set<UUID> others) {
    return Persistent.set(some).minusAll(others);
  }

  private Transition with(
      Step next,
      SortedSet<UUID> nowAwaited,
      SortedSet<UUID> nowReceiving,
      SortedSet<UUID> nowAbsent) {
    return new Transition(
        number, kind, nodes, dead, alteration, next, nowAwaited, nowReceiving, nowAbsent);
  }
}
