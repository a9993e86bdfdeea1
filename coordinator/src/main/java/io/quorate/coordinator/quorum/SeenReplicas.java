package io.quorate.coordinator.quorum;

import static io.quorate.coordinator.quorum.RequestQuorum.contains;

import io.quorate.coordinator.request.RequestFailure;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.protocol.CausalContext;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.ErrorDetails;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The replicas that have the rows that a client has seen of one partition. They are the groups of
 * the client's {@link CausalContext}. A request needs the answers for its consistency level, and
 * also an answer from each group.
 *
 * <p>One object for each attempt of a request; not thread-safe.
 */
final class SeenReplicas {
  private final List<List<NodeInfo>> groups;

  /** The replicas of all groups. */
  private final List<NodeInfo> members;

  /** The replicas of a write that have refused it. */
  private final List<NodeInfo> refusing = new ArrayList<>();

  /** The replicas that have the result of the request. */
  private List<NodeInfo> holders = new ArrayList<>();

  /** The replicas whose answers make the result of a read. A later answer may have newer rows. */
  private List<NodeInfo> sources = List.of();

  private SeenReplicas(List<List<NodeInfo>> groups) {
    this.groups = groups;
    this.members = groups.stream().flatMap(List::stream).distinct().toList();
  }

  /**
   * Finds the replicas that have to answer a read.
   *
   * @param groups of the client's context
   * @param replicas the nodes that answer reads at ONE
   * @param owners all owners; while ownership changes, both the old and the new ones
   */
  static SeenReplicas ofRead(
      List<SortedSet<UUID>> groups, List<NodeInfo> replicas, List<NodeInfo> owners) {
    List<List<NodeInfo>> needed = new ArrayList<>();
    for (SortedSet<UUID> group : groups) {
      List<NodeInfo> members = members(group, owners);
      if (members.isEmpty()) {
        // No replica of the group owns the rows any more, and the new owners are not known. So the
        // read needs all replicas.
        replicas.forEach(replica -> needed.add(List.of(replica)));
      } else {
        needed.add(members);
      }
    }
    return new SeenReplicas(needed);
  }

  /**
   * Finds the replicas that have to acknowledge a write, so that a later read needs only one of
   * them. If all replicas of a group are down, the write does not wait for them, and the context
   * gets another group.
   */
  static SeenReplicas ofWrite(
      List<SortedSet<UUID>> groups, List<NodeInfo> owners, Predicate<NodeInfo> alive) {
    List<List<NodeInfo>> needed = new ArrayList<>();
    for (SortedSet<UUID> group : groups) {
      List<NodeInfo> members = members(group, owners);
      if (members.stream().anyMatch(alive)) {
        needed.add(members);
      }
    }
    return new SeenReplicas(needed);
  }

  /** Returns a group for each of some owners, so that a read needs all of them. */
  static SeenReplicas eachOf(List<UUID> needed, List<NodeInfo> owners) {
    return new SeenReplicas(members(needed, owners).stream().map(List::of).toList());
  }

  private static List<NodeInfo> members(Collection<UUID> group, List<NodeInfo> owners) {
    return owners.stream().filter(owner -> group.contains(owner.hostId())).toList();
  }

  /** Returns the replicas of all groups. */
  List<NodeInfo> members() {
    return members;
  }

  /** Returns whether a replica of each group is in {@code answered}. */
  boolean areIn(List<NodeInfo> answered) {
    return groups.stream().allMatch(group -> intersects(group, answered));
  }

  /** Returns whether a replica is in a group that has not answered yet. */
  boolean want(List<NodeInfo> answered, NodeInfo replica) {
    return groups.stream()
        .anyMatch(group -> contains(group, replica) && !intersects(group, answered));
  }

  private static boolean intersects(List<NodeInfo> group, List<NodeInfo> others) {
    return group.stream().anyMatch(member -> contains(others, member));
  }

  /** Records that a replica has a write. */
  void acknowledged(NodeInfo replica) {
    holders.add(replica);
  }

  /** Returns whether the write is on a replica of each group. */
  boolean haveAcknowledged() {
    return areIn(holders);
  }

  /** Records that a replica refuses a write. Returns whether all replicas of a group refuse it. */
  boolean refused(NodeInfo replica) {
    refusing.add(replica);
    return groups.stream()
        .anyMatch(group -> group.stream().allMatch(member -> contains(refusing, member)));
  }

  void mergedFrom(List<NodeInfo> replicas) {
    sources = replicas;
  }

  List<NodeInfo> sources() {
    return sources;
  }

  /** Records the replicas that have the result of a read. */
  void heldBy(List<NodeInfo> replicas) {
    holders = replicas;
  }

  /** Returns the replicas that have the result of the request. */
  List<UUID> holders() {
    return holders.stream().map(NodeInfo::hostId).toList();
  }

  /** Returns the error for a client if all replicas of a group are down. */
  Optional<RequestFailure> unavailable(ConsistencyLevel level, Predicate<NodeInfo> alive) {
    for (List<NodeInfo> group : groups) {
      if (group.stream().noneMatch(alive)) {
        return Optional.of(explained(RequestFailure.unavailable(level, 1, 0), List.of(group)));
      }
    }
    return Optional.empty();
  }

  /**
   * Returns the failure of a request. If the consistency level was reached, the message names the
   * groups that have not answered.
   */
  RequestFailure explained(RequestFailure failure) {
    boolean isOfLevel =
        switch (failure.details()) {
          case ErrorDetails.ReadTimeout it -> it.received() < it.required();
          case ErrorDetails.WriteTimeout it -> it.received() < it.required();
          case ErrorDetails.ReadFailure it -> it.received() < it.required();
          case ErrorDetails.WriteFailure it -> it.received() < it.required();
          default -> true;
        };
    return isOfLevel || groups.isEmpty() ? failure : explained(failure, groups);
  }

  private static RequestFailure explained(RequestFailure failure, List<List<NodeInfo>> groups) {
    String nodes =
        groups.stream()
            .map(group ->
                group.stream()
                    .map(member -> member.internode().toString())
                    .collect(Collectors.joining(" or ")))
            .distinct()
            .collect(Collectors.joining(", and "));
    return failure.withMessage(
        failure.message().replaceFirst("\\.$", "")
            + ". This client needs an answer from "
            + nodes
            + ", because other replicas may lack rows that it has read or written. Try again when"
            + " the node is up, or begin with an empty "
            + CausalContext.KEY);
  }
}
