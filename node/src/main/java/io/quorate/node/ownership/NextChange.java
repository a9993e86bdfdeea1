package io.quorate.node.ownership;

import io.quorate.metadata.ChangeOutcome;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.MetadataChange.BeginTransition;
import io.quorate.metadata.MetadataChange.CancelTransition;
import io.quorate.metadata.MetadataChange.DropJoiningNode;
import io.quorate.metadata.MetadataChange.LeaveOutOfTransition;
import io.quorate.metadata.ring.JoiningNode;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.ring.Transition;
import io.quorate.metadata.ring.Transition.Kind;
import io.quorate.metadata.rules.MetadataRules;
import io.quorate.metadata.rules.TransitionAdvice;
import io.quorate.node.config.OwnershipPolicy;
import io.quorate.node.core.NodeCore;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.LongPredicate;
import java.util.function.LongUnaryOperator;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides what the cluster does next about ownership without an operator. The first of these that
 * is due:
 *
 * <ol>
 *   <li>A running change leaves out a node that is down.
 *   <li>A joining node that has died is dropped or left out, and a catch-up that cannot go on is
 *       cancelled.
 *   <li>Joining nodes replace dead nodes.
 *   <li>Nodes that have been dead for long are removed, if the policy says so.
 *   <li>A node that is behind catches up. A join that has been held up for long gives way to it.
 *   <li>Joining nodes join.
 * </ol>
 *
 * <p>A change begins only if it can go on without the nodes that are down. Does no I/O.
 */
public final class NextChange {
  /** A node is replaced when it has been down for this time; more than gossip needs to find it. */
  static final long DEAD_MILLIS = 10_000;

  /** A node whose own change is lost without it gets this many times the usual time to return. */
  private static final int LONG_GRACE_FACTOR = 10;

  private final ClusterMetadata metadata;
  private final OwnershipPolicy policy;
  private final ToLongFunction<UUID> downMillis;
  private final ToLongFunction<UUID> deadMillis;
  private final LongUnaryOperator ageMillis;

  /**
   * @param downMillis returns for how long a node has {@linkplain #countsAsDown counted as down};
   *     negative if it works
   * @param deadMillis the same by gossip alone. Only a dead node is removed or replaced
   * @param ageMillis returns for how long a change has run, by its number
   */
  NextChange(
      ClusterMetadata metadata,
      OwnershipPolicy policy,
      ToLongFunction<UUID> downMillis,
      ToLongFunction<UUID> deadMillis,
      LongUnaryOperator ageMillis) {
    this.metadata = metadata;
    this.policy = policy;
    this.downMillis = downMillis;
    this.deadMillis = deadMillis;
    this.ageMillis = ageMillis;
  }

  /** Returns whether a node is down, or cannot store what changes of ownership ask of it. */
  public static boolean countsAsDown(NodeCore node, UUID hostId) {
    if (node.metadata().joiningNodes().values().stream()
        .anyMatch(each -> hostId.equals(each.replaced()))) {
      return !node.isAlive(hostId); // its replacement waits for its end
    }
    return hasToFetch(node.metadata(), hostId)
        ? !node.storesRows(hostId)
        : !node.storesMetadata(hostId);
  }

  /** Any other node may have a full disk: it stays a source, so that new nodes can relieve it. */
  static boolean hasToFetch(ClusterMetadata metadata, UUID hostId) {
    return metadata.transitions().stream().anyMatch(each -> each.receivers().contains(hostId))
        || (metadata.missed().nodes().contains(hostId)
            && metadata.missed().all().stream()
                .anyMatch(each -> each.isGained() && each.hostId().equals(hostId)));
  }

  /**
   * Returns the change that is due.
   *
   * @param expectsJoiningNodes whether further new nodes are about to ask for a place
   * @param mayRemove whether few nodes have been down at once, for the time of the policy
   * @param isYoung whether a change, by its number, has begun so recently that it may begin again
   */
  Optional<MetadataChange> find(
      boolean expectsJoiningNodes, boolean mayRemove, LongPredicate isYoung) {
    return leaveOut()
        .or(this::giveUp)
        .or(() -> expectsJoiningNodes ? Optional.empty() : replace())
        .or(() -> mayRemove ? remove() : Optional.empty())
        .or(() -> {
          BeginTransition catchUp = dueCatchUp();
          if (catchUp != null) {
            return Optional.<MetadataChange>of(catchUp).filter(this::canBegin).or(this::giveWay);
          }
          return expectsJoiningNodes ? Optional.empty() : join(isYoung);
        });
  }

  /**
   * Returns a value that stays equal as long as {@link #find} gives the same result for the same
   * arguments. It is cheap, whereas {@code find} computes the replicas of the whole ring.
   */
  List<Object> situation() {
    long[] limitsMillis = {
      0,
      DEAD_MILLIS,
      policy.leaveOutMillis(),
      LONG_GRACE_FACTOR * policy.leaveOutMillis(),
      policy.removeMillis()
    };
    Map<UUID, List<Long>> passedLimits = new TreeMap<>();
    for (NodeInfo member : metadata.members()) {
      long millis = downMillis.applyAsLong(member.hostId());
      if (millis >= 0) {
        passedLimits.put(
            member.hostId(),
            Stream.of(millis, deadMillis.applyAsLong(member.hostId()))
                .map(time -> Arrays.stream(limitsMillis).filter(limit -> time >= limit).count())
                .toList());
      }
    }
    return List.of(
        List.copyOf(metadata.members()),
        metadata.ownershipEpoch(),
        metadata.transitions(),
        metadata.schemaVersion(),
        policy,
        passedLimits,
        metadata.joiningNodes().keySet().stream().filter(this::isOverdue).toList());
  }

  private boolean isDown(UUID hostId) {
    return downMillis.applyAsLong(hostId) >= 0;
  }

  private boolean isLongDown(UUID hostId) {
    return downMillis.applyAsLong(hostId) >= policy.leaveOutMillis();
  }

  private Optional<MetadataChange> leaveOut() {
    List<UUID> down =
        metadata.members().stream().map(NodeInfo::hostId).filter(this::isLongDown).toList();
    for (Transition transition : metadata.transitions()) {
      if (down.stream().anyMatch(transition::takesPart)) {
        for (UUID needed : TransitionAdvice.needed(metadata, transition)) {
          if (transition.isOf(needed) && transition.step() == Transition.Step.WRITE_BOTH) {
            continue; // see giveUp
          }
          MetadataChange change = new LeaveOutOfTransition(transition.number(), needed);
          // A node that leaves still has its hints, and would be refused for good.
          long factor = transition.leaving().contains(needed) ? LONG_GRACE_FACTOR : 1;
          if (downMillis.applyAsLong(needed) >= factor * policy.leaveOutMillis()
              && applies(change)) {
            return Optional.of(change);
          }
        }
      }
    }
    return Optional.empty();
  }

  /** Returns for how long the change of a joining node had run when the node went down. */
  private long workedMillis(UUID joiningNode) {
    Transition joining = metadata.transitionOf(joiningNode);
    return joining == null
        ? 0
        : ageMillis.applyAsLong(joining.number()) - downMillis.applyAsLong(joiningNode);
  }

  /** It pays to wait for a joining node for as long as a new start would take. */
  private boolean isOverdue(UUID joiningNode) {
    return isDown(joiningNode)
        && downMillis.applyAsLong(joiningNode)
            >= Math.max(LONG_GRACE_FACTOR * policy.leaveOutMillis(), workedMillis(joiningNode));
  }

  /**
   * Decides about a joining node that is down. To drop it cancels its change, so that all other
   * joining nodes fetch again. That happens early only if writes fail, which need a quorum of the
   * new replicas too. A long join rather ends without the node, at the price of a dead member.
   */
  private Optional<MetadataChange> giveUp(UUID joiningNode) {
    Optional<MetadataChange> drop = Optional.of(new DropJoiningNode(joiningNode));
    Transition joining = metadata.transitionOf(joiningNode);
    if (joining == null
        || !TransitionAdvice.takesWrites(metadata, joining, joiningNode, this::isLongDown)) {
      return drop;
    }
    if (!isOverdue(joiningNode) || !joining.takesPart(joiningNode)) {
      return Optional.empty();
    }
    if (workedMillis(joiningNode) < LONG_GRACE_FACTOR * policy.leaveOutMillis()) {
      return drop;
    }
    MetadataChange leaveOut = new LeaveOutOfTransition(joining.number(), joiningNode);
    return TransitionAdvice.needed(metadata, joining).contains(joiningNode)
        ? Optional.of(leaveOut).filter(this::applies).or(() -> drop)
        : Optional.empty();
  }

  private Optional<MetadataChange> giveUp() {
    for (UUID hostId : metadata.joiningNodes().keySet()) {
      Optional<MetadataChange> change =
          isLongDown(hostId) ? giveUp(hostId).filter(this::applies) : Optional.empty();
      if (change.isPresent()) {
        return change;
      }
    }
    return metadata.transitions().stream()
        .filter(each -> each.kind() == Kind.CATCH_UP)
        .filter(each -> TransitionAdvice.obstacle(metadata, each, this::isLongDown) != null)
        .findFirst()
        .map(stuck -> new CancelTransition(stuck.number(), false));
  }

  private Optional<MetadataChange> replace() {
    long graceMillis = Math.min(DEAD_MILLIS, policy.leaveOutMillis());
    List<JoiningNode> ready =
        metadata.joiningNodes().values().stream()
            .filter(each -> each.replaced() != null && deadMillis.applyAsLong(each.replaced()) >= 0)
            .filter(each -> !isDown(each.hostId()) && !makesProgress(each))
            .toList();
    // Nodes that died together are replaced together. So are nodes whose replacements need each
    // other.
    boolean areDead =
        ready.stream()
            .map(each -> Objects.requireNonNull(each.replaced()))
            .allMatch(replaced -> deadMillis.applyAsLong(replaced) >= graceMillis);
    return areDead ? begin(ready) : Optional.empty();
  }

  private boolean makesProgress(JoiningNode joiningNode) {
    Transition joining = metadata.transitionOf(joiningNode.hostId());
    return joining != null && TransitionAdvice.obstacle(metadata, joining, this::isDown) == null;
  }

  private Optional<MetadataChange> remove() {
    if (policy.removeMillis() == 0) {
      return Optional.empty();
    }
    Set<UUID> taken = new HashSet<>();
    metadata.transitions().forEach(transition -> taken.addAll(transition.dead()));
    metadata.joiningNodes().values().forEach(joiningNode -> taken.add(joiningNode.replaced()));
    List<NodeInfo> dead =
        metadata.nodes().stream()
            .filter(node -> deadMillis.applyAsLong(node.hostId()) >= policy.removeMillis())
            .filter(node -> !taken.contains(node.hostId()))
            .toList();
    if (dead.isEmpty()) {
      return Optional.empty();
    }
    return Optional.<MetadataChange>of(BeginTransition.removal(dead, false, false))
        .filter(this::canBegin);
  }

  /** Returns a catch-up that could run if no other change did; null if there is none. */
  private @Nullable BeginTransition dueCatchUp() {
    for (UUID hostId : metadata.missed().nodes()) {
      NodeInfo node = metadata.node(hostId);
      if (node != null && !isDown(hostId)) {
        BeginTransition catchUp = BeginTransition.of(Kind.CATCH_UP, node, false);
        if (TransitionAdvice.obstacle(metadata.settled(), catchUp, this::isDown) == null) {
          return catchUp;
        }
      }
    }
    return null;
  }

  /**
   * Cancels a join that has been held up for long, so that a node can catch up. The join may wait
   * for a dead node, which can be removed only after the catch-up.
   */
  private Optional<MetadataChange> giveWay() {
    long graceMillis = LONG_GRACE_FACTOR * policy.leaveOutMillis();
    return metadata.transitions().stream()
        .filter(Transition::addsNodes)
        .filter(each ->
            TransitionAdvice.obstacle(
                    metadata,
                    each,
                    id -> !each.isOf(id) && downMillis.applyAsLong(id) >= graceMillis)
                != null)
        .findFirst()
        .map(stuck -> new CancelTransition(stuck.number(), true));
  }

  /** A join that has only just begun is cancelled, so that all joining nodes can join together. */
  private Optional<MetadataChange> join(LongPredicate isYoung) {
    List<JoiningNode> ready = waiting().stream().filter(each -> each.replaced() == null).toList();
    if (ready.isEmpty() || TransitionAdvice.waitsFor(metadata, BeginTransition.of(ready)) == null) {
      return begin(ready);
    }
    return metadata.transitions().stream()
        .filter(each -> each.kind() == Kind.JOIN && each.step() == Transition.Step.WRITE_BOTH)
        .filter(each -> isYoung.test(each.number()))
        .<MetadataChange>map(young -> new CancelTransition(young.number(), true))
        .filter(cancel ->
            MetadataRules.apply(metadata, cancel) instanceof ChangeOutcome.Applied applied
                && new NextChange(applied.metadata(), policy, downMillis, deadMillis, ageMillis)
                    .joinsAll())
        .findFirst();
  }

  private boolean joinsAll() {
    List<JoiningNode> all = waiting().stream().filter(each -> each.replaced() == null).toList();
    return !all.isEmpty() && canBegin(BeginTransition.of(all));
  }

  /** Returns the live joining nodes whose change has not begun. */
  private List<JoiningNode> waiting() {
    return metadata.joiningNodes().values().stream()
        .filter(each -> metadata.transitionOf(each.hostId()) == null && !isDown(each.hostId()))
        .toList();
  }

  /** Begins one change for all joining nodes. If that is impossible, one of them goes first. */
  private Optional<MetadataChange> begin(List<JoiningNode> ready) {
    return Stream.concat(Stream.of(ready), ready.stream().map(List::of))
        .filter(some -> !some.isEmpty())
        .distinct()
        .<MetadataChange>map(BeginTransition::of)
        .filter(this::canBegin)
        .findFirst();
  }

  private boolean canBegin(MetadataChange begin) {
    return applies(begin) && TransitionAdvice.obstacle(metadata, begin, this::isDown) == null;
  }

  private boolean applies(MetadataChange change) {
    return MetadataRules.apply(metadata, change) instanceof ChangeOutcome.Applied;
  }

  /** Returns why a joining node makes no progress; null if nothing holds it up. */
  public static @Nullable String whyWaiting(
      ClusterMetadata metadata, JoiningNode joiningNode, Predicate<UUID> isDown) {
    Transition joining = metadata.transitionOf(joiningNode.hostId());
    if (joining != null) {
      return TransitionAdvice.obstacle(metadata, joining, isDown);
    }
    NodeInfo replaced =
        joiningNode.replaced() == null ? null : metadata.node(joiningNode.replaced());
    if (replaced != null && !isDown.test(replaced.hostId())) {
      return "waits for the end of " + replaced.internode() + ", which it replaces; stop that node";
    }
    BeginTransition begin = BeginTransition.of(List.of(joiningNode));
    String running = TransitionAdvice.waitsFor(metadata, begin);
    if (running != null) {
      return "waits for " + running;
    }
    String obstacle = TransitionAdvice.obstacle(metadata, begin, isDown);
    // If the node that is needed is being replaced too, the reason is why both cannot be.
    List<JoiningNode> together =
        metadata.joiningNodes().values().stream()
            .filter(each -> each.replaced() != null && metadata.transitionOf(each.hostId()) == null)
            .toList();
    boolean isTogether = obstacle != null && together.contains(joiningNode);
    BeginTransition due = isTogether ? BeginTransition.of(together) : begin;
    if (!(MetadataRules.apply(metadata, due) instanceof ChangeOutcome.Invalid invalid)) {
      return obstacle;
    }
    BeginTransition accepted =
        new BeginTransition(due.kind(), due.nodes(), due.dead(), false, true);
    return "waits, because "
        + invalid.message()
        + (MetadataRules.apply(metadata, accepted) instanceof ChangeOutcome.Applied
            ? "; or restart the new node with replace_node and replace_accepts_data_loss: true"
            : "");
  }
}
