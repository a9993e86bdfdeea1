package io.quorate.metadata;

import java.util.Collections;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A change of ownership in progress: of the nodes, or of the replication of a keyspace. Each step
 * is an epoch of its own, so that the replica sets of any write and any later read overlap:
 *
 * <pre>
 * WRITE_BOTH   requests need their level among the old owners and among the new ones; reads at
 *              ONE go to the old ones. Once all nodes know this step, the new owners fetch the rows
 * READ_NEW     the new owners have all rows. Reads at ONE go to them; all other requests still need both
 * (completed)  once all nodes know that step, the old owners are dropped
 * </pre>
 *
 * <p>Several transitions run concurrently if no two concern the same range ({@link Overlaps}).
 *
 * <p>A node that does not know a step yet may coordinate requests under the previous one. This is
 * safe: replicas that know the step refuse them, and the next step waits until all nodes know this
 * one.
 *
 * @param number epoch at which the transition started
 * @param node the node whose placement changes: its future state, or its current one if it leaves;
 *     null if the replication of a keyspace changes
 * @param replaced the dead node that it replaces; only for a replacement
 * @param others further dead nodes to remove; only for a removal
 * @param alteration only for a change of replication
 * @param awaited nodes that have not acknowledged the step yet
 * @param receivers new owners that have not fetched all their rows yet
 */
public record Transition(
    long number,
    Kind kind,
    @Nullable NodeInfo node,
    @Nullable UUID replaced,
    SortedSet<UUID> others,
    @Nullable Alteration alteration,
    Step step,
    SortedSet<UUID> awaited,
    SortedSet<UUID> receivers) {

  /** The type of a change. */
  public enum Kind {
    /** A new node takes over ranges. */
    JOIN,
    /** A node hands over its ranges, and serves requests until the end. */
    LEAVE,
    /** Dead nodes are removed. */
    REMOVE,
    /** A new node replaces a dead one. */
    REPLACE,
    /** A node gets other tokens, or another rack. */
    MOVE,
    /** A keyspace gets another replication. */
    REPLICATION
  }

  /**
   * The altered replication of a keyspace. The keyspace itself has the new one.
   *
   * @param before the replication until now
   */
  public record Alteration(String keyspace, Replication before) {
    KeyspaceMetadata undoneIn(KeyspaceMetadata altered) {
      return altered.name().equals(keyspace) ? altered.withReplication(before) : altered;
    }
  }

  /** The progress of a change. */
  public enum Step {
    WRITE_BOTH,
    READ_NEW
  }

  public Transition {
    others = Collections.unmodifiableSortedSet(new TreeSet<>(others));
    awaited = Collections.unmodifiableSortedSet(new TreeSet<>(awaited));
    receivers = Collections.unmodifiableSortedSet(new TreeSet<>(receivers));
  }

  /** Returns whether a node is the one whose placement changes. */
  public boolean isOf(UUID hostId) {
    return node != null && node.hostId().equals(hostId);
  }

  /** Describes the change, for example {@code LEAVE of 10.0.0.4:7000}. */
  public String describe() {
    return kind
        + " of "
        + (alteration != null
            ? "keyspace " + alteration.keyspace()
            : node == null ? "nothing" : node.internode().toString());
  }

  /** Returns the dead nodes that are removed. Nothing waits for them or fetches from them. */
  public SortedSet<UUID> dead() {
    SortedSet<UUID> dead = new TreeSet<>(others);
    if (kind == Kind.REMOVE && node != null) {
      dead.add(node.hostId());
    } else if (replaced != null) {
      dead.add(replaced);
    }
    return dead;
  }

  /** Returns the nodes that the change concerns. */
  SortedSet<UUID> subjects() {
    SortedSet<UUID> subjects = dead();
    if (node != null) {
      subjects.add(node.hostId());
    }
    return subjects;
  }

  /** Returns the nodes that will have left the cluster when the change is complete. */
  public SortedSet<UUID> leaving() {
    SortedSet<UUID> leaving = dead();
    if (kind == Kind.LEAVE && node != null) {
      leaving.add(node.hostId());
    }
    return leaving;
  }

  /** Returns the members of the cluster after the change. */
  SortedMap<UUID, NodeInfo> nodesAfter(SortedMap<UUID, NodeInfo> nodes) {
    SortedMap<UUID, NodeInfo> after = new TreeMap<>(nodes);
    after.keySet().removeAll(leaving());
    NodeInfo moving = node;
    if (moving == null) {
      return after;
    }
    switch (kind) {
      case JOIN, REPLACE -> after.put(moving.hostId(), moving);
      // Its address may have changed meanwhile.
      case MOVE ->
          after.computeIfPresent(
              moving.hostId(), (id, now) -> now.movedTo(moving.rack(), moving.tokens()));
      case LEAVE, REMOVE, REPLICATION -> {}
    }
    return after;
  }

  /**
   * Returns the old and new nodes that have to acknowledge each step. Witnesses coordinate no
   * requests.
   */
  SortedSet<UUID> participants(SortedMap<UUID, NodeInfo> nodes) {
    SortedSet<UUID> all = new TreeSet<>();
    nodes.forEach((hostId, other) -> {
      if (!other.isWitness()) {
        all.add(hostId);
      }
    });
    if (node != null) {
      all.add(node.hostId());
    }
    all.removeAll(dead());
    return all;
  }

  /**
   * Returns whether the new owners may fetch: all nodes that coordinate requests already write to
   * them.
   */
  public boolean mayStream() {
    return step == Step.WRITE_BOTH && awaited.isEmpty();
  }

  /** Returns whether some nodes may not know the new owners yet. */
  public boolean isBeingAnnounced() {
    return step == Step.WRITE_BOTH && !awaited.isEmpty();
  }

  Transition without(UUID known, UUID done) {
    SortedSet<UUID> stillAwaited = new TreeSet<>(awaited);
    stillAwaited.remove(known);
    SortedSet<UUID> stillReceiving = new TreeSet<>(receivers);
    stillReceiving.remove(done);
    return with(step, stillAwaited, stillReceiving);
  }

  /** Returns this transition without waiting for nodes that have left the cluster. */
  Transition withoutAwaiting(SortedSet<UUID> gone) {
    SortedSet<UUID> stillAwaited = new TreeSet<>(awaited);
    stillAwaited.removeAll(gone);
    return at(step, stillAwaited);
  }

  Transition receivedBy(SortedSet<UUID> newOwners) {
    return with(step, awaited, newOwners);
  }

  Transition at(Step next, SortedSet<UUID> nowAwaited) {
    return with(next, nowAwaited, receivers);
  }

  private Transition with(Step next, SortedSet<UUID> nowAwaited, SortedSet<UUID> nowReceiving) {
    return new Transition(
        number, kind, node, replaced, others, alteration, next, nowAwaited, nowReceiving);
  }
}
