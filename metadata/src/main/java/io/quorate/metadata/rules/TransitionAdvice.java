package io.quorate.metadata.rules;

import io.quorate.metadata.ChangeOutcome;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.ring.Transition;
import io.quorate.metadata.schema.Replication;
import java.util.List;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Tells what the rules would do with a change of ownership, so that nodes can plan and explain. */
public final class TransitionAdvice {
  private TransitionAdvice() {}

  /** Returns the change that a new one has to wait for, with the reason; null if it can start. */
  public static @Nullable String waitsFor(
      ClusterMetadata metadata, MetadataChange.BeginTransition change) {
    Overlaps.Blocker blocker = TransitionRules.of(metadata).blocker(change);
    return blocker == null ? null : blocker.describe();
  }

  /** Returns the nodes that a change of ownership still waits for, or fetches from. */
  public static SortedSet<UUID> needed(ClusterMetadata metadata, Transition transition) {
    return TransitionRules.of(metadata).needed(transition);
  }

  /**
   * Returns the ranges that the new owners have to fetch for a transition; none once reads go to
   * them.
   */
  public static List<Receivers.Fetch> fetches(ClusterMetadata metadata, Transition transition) {
    return TransitionRules.of(metadata).fetches(transition);
  }

  /**
   * Returns why a change of ownership cannot go on while some nodes are down, and the remedy; null
   * if they can be left out. The text continues a sentence about the change: "waits for …".
   */
  public static @Nullable String obstacle(
      ClusterMetadata metadata, Transition transition, Predicate<UUID> isDown) {
    String why = TransitionRules.of(metadata).obstacle(transition, isDown);
    return why == null ? null : new MetadataRules(metadata).withAdvice(why);
  }

  /** Like the method above, for the change of ownership that a change would start. */
  public static @Nullable String obstacle(
      ClusterMetadata metadata, MetadataChange change, Predicate<UUID> isDown) {
    if (!(new MetadataRules(metadata).applyAtOnce(change)
        instanceof ChangeOutcome.Applied applied)) {
      return null;
    }
    Transition begun = applied.metadata().transition(metadata.epoch() + 1);
    return begun == null ? null : obstacle(applied.metadata(), begun, isDown);
  }

  /**
   * Returns false if the join of a node makes writes at a quorum fail while some nodes are down.
   */
  public static boolean takesWrites(
      ClusterMetadata metadata, Transition joining, UUID joiningNode, Predicate<UUID> isDown) {
    return TransitionRules.of(metadata).takesWrites(joining, joiningNode, isDown);
  }

  /**
   * Returns an ALTER KEYSPACE that gives up the down nodes of the data centres that it drops, if it
   * could not go on otherwise.
   */
  public static MetadataChange.AlterKeyspace withoutDeadDatacenters(
      ClusterMetadata metadata, MetadataChange.AlterKeyspace alter, Predicate<UUID> isDown) {
    ClusterMetadata after =
        new MetadataRules(metadata).applyAtOnce(alter) instanceof ChangeOutcome.Applied applied
            ? applied.metadata()
            : metadata;
    Transition running = after.alterationOf(alter.name());
    if (running == null || obstacle(after, running, isDown) == null) {
      return alter;
    }
    Replication before = Objects.requireNonNull(running.alteration()).before();
    if (before.totalFactor() == 0) {
      return alter; // any node may have the rows of a keyspace without replicas
    }
    SortedSet<UUID> dead = new TreeSet<>();
    for (NodeInfo node : metadata.nodes()) {
      boolean leaves =
          before.includes(node.datacenter()) && !alter.replication().includes(node.datacenter());
      if (leaves && running.takesPart(node.hostId()) && isDown.test(node.hostId())) {
        dead.add(node.hostId());
      }
    }
    return alter.givingUp(dead);
  }

  /** Returns the warning for an ALTER KEYSPACE that gives up nodes. */
  public static String describeGivenUp(
      ClusterMetadata metadata, MetadataChange.AlterKeyspace alter) {
    SortedSet<String> datacenters = new TreeSet<>();
    metadata.nodes().stream()
        .filter(node -> alter.givenUp().contains(node.hostId()))
        .forEach(node -> datacenters.add(node.datacenter()));
    return ("Too many nodes of %s are down, so the change of keyspace %s gives up the writes that"
            + " only they have. If these nodes start again before they are removed, they hand the"
            + " writes over.")
        .formatted(String.join(" and ", datacenters), alter.name());
  }

  /** Returns whether an ALTER KEYSPACE ends in a conflict, until the one before it has ended. */
  public static boolean awaitsAlteration(ClusterMetadata metadata, MetadataChange change) {
    if (!(change instanceof MetadataChange.AlterKeyspace alter)) {
      return false;
    }
    Transition running = metadata.alterationOf(alter.name());
    return running != null
        && running.step() == Transition.Step.READ_NEW
        && !alter
            .replication()
            .equals(Objects.requireNonNull(metadata.keyspace(alter.name())).replication());
  }

  /** Returns the change of a replication that a change of nodes has to wait for; null if none. */
  public static @Nullable Transition alterationBefore(
      ClusterMetadata metadata, MetadataChange.BeginTransition change) {
    Overlaps.Blocker blocker = TransitionRules.of(metadata).blocker(change);
    return blocker == null || blocker.transition().alteration() == null
        ? null
        : blocker.transition();
  }
}
