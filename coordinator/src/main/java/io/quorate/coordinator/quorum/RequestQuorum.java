package io.quorate.coordinator.quorum;

import io.quorate.coordinator.replica.AwaitedUpdates;
import io.quorate.coordinator.request.RequestFailure;
import io.quorate.environment.Invariant;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.ring.MissedRanges;
import io.quorate.metadata.ring.MissingReplicas;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.schema.KeyspaceMetadata;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.WriteType;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The answers that a request needs. Normally its consistency level among the replicas of its rows;
 * while ownership changes, also among the other set of owners, so that later reads from either set
 * find the result. A request with a causal context also needs answers from the replicas that the
 * context names ({@link SeenReplicas}). Does no I/O. One object per request; not thread-safe.
 *
 * <p>Two answers of one replica are no quorum. So each replica counts once, which is checked in
 * production too.
 *
 * <p>A write goes to all {@link #targets} and counts who has {@link #answered}; a read asks only
 * the replicas that it {@link #wants}.
 */
public final class RequestQuorum {
  private final long epoch;
  private final List<NodeInfo> replicas;
  private final QuorumTracker tracker;
  private final List<NodeInfo> others;
  private final @Nullable QuorumTracker otherTracker;

  /** Null for requests without a causal context, which are almost all. */
  private @Nullable SeenReplicas seen;

  /** A former replica without which the request is unavailable; null for almost all requests. */
  private @Nullable NodeInfo behind;

  /** The replicas that lack the rows, and count as down; empty for almost all requests. */
  private List<UUID> lacking = List.of();

  /** The keyspace, if it has {@link MissingReplicas}; null for almost all requests. */
  private @Nullable String shortOfNodes;

  /** The keyspace, if it was dropped after the request was parsed. */
  private @Nullable String dropped;

  /** True for a read whose rows must survive a power loss. */
  private boolean awaitsSync;

  /** True for a read that waits for no open proposal and no intent. */
  private boolean ignoresUpdates;

  /** The replicas of a write that have answered or refused: a bit for each position in the sets. */
  private long heard;

  private RequestQuorum(
      long epoch,
      ConsistencyLevel level,
      List<NodeInfo> replicas,
      MissingReplicas missing,
      List<NodeInfo> others,
      MissingReplicas othersMissing,
      String localDatacenter) {
    this.epoch = epoch;
    this.replicas = replicas;
    this.tracker = QuorumTracker.of(level, replicas, missing, localDatacenter);
    this.others = others;
    this.otherTracker =
        others.isEmpty() ? null : QuorumTracker.of(level, others, othersMissing, localDatacenter);
  }

  /** Lets this request also need answers from the replicas in a causal context. */
  RequestQuorum with(SeenReplicas before) {
    seen = before;
    return this;
  }

  /**
   * Lets this read also need some replicas, and repair all that answer.
   *
   * @param needed replicas that it {@link #mayAsk}
   */
  public RequestQuorum including(List<UUID> needed) {
    return with(SeenReplicas.eachOf(needed, targets()));
  }

  /** Lets the replicas of this read answer only with rows that survive a power loss. */
  public RequestQuorum awaitingSync() {
    awaitsSync = true;
    return this;
  }

  /** Lets the replicas of this read answer with the rows that they have applied so far. */
  public RequestQuorum ignoringUpdates() {
    ignoresUpdates = true;
    return this;
  }

  /** Returns whether a node is a replica that has the rows. */
  public boolean mayAsk(UUID node) {
    return (contains(replicas, node) || contains(others, node)) && !lacking.contains(node);
  }

  /** Counts the level by the replication factor, also if the cluster has fewer nodes. */
  public static RequestQuorum ofWrite(
      ClusterMetadata metadata,
      String keyspace,
      long token,
      ConsistencyLevel level,
      String localDatacenter) {
    return byFactor(
        metadata,
        keyspace,
        token,
        level,
        metadata.placement().otherReplicas(keyspace, token),
        localDatacenter);
  }

  /**
   * Counts the level among the replicas that exist. Paxos uses this, because it must be able to
   * finish its open proposals even if clients can make no new ones.
   */
  public static RequestQuorum ofExisting(
      ClusterMetadata metadata,
      String keyspace,
      long token,
      ConsistencyLevel level,
      String localDatacenter) {
    return ofReplay(metadata, keyspace, token, metadata.epoch(), level, localDatacenter)
        .withBehind(metadata, keyspace, token);
  }

  /** Reads at ONE have no second set, since they guarantee nothing to later reads. */
  public static RequestQuorum ofRead(
      ClusterMetadata metadata,
      String keyspace,
      long token,
      ConsistencyLevel level,
      String localDatacenter) {
    List<NodeInfo> others = othersOfRead(metadata, keyspace, token, level);
    return byFactor(metadata, keyspace, token, level, others, localDatacenter);
  }

  private static RequestQuorum byFactor(
      ClusterMetadata metadata,
      String keyspace,
      long token,
      ConsistencyLevel level,
      List<NodeInfo> others,
      String localDatacenter) {
    MissingReplicas missing = metadata.placement().missingReplicas(keyspace);
    MissingReplicas ofOthers = metadata.placement().otherMissingReplicas(keyspace);
    List<NodeInfo> replicas = metadata.replicas(keyspace, token);
    RequestQuorum quorum =
        new RequestQuorum(
            metadata.epoch(), level, replicas, missing, others, ofOthers, localDatacenter);
    quorum.shortOfNodes = missing.total() + ofOthers.total() > 0 ? keyspace : null;
    return quorum.withBehind(metadata, keyspace, token);
  }

  /**
   * Takes account of the {@link MissedRanges}. A request that needs all replicas promises something
   * about requests at ONE. So it also needs a former replica that may have served these.
   *
   * <p>Example: a keyspace with 2 + 1 replicas leaves its dead second data centre. QUORUM now needs
   * all replicas, but it did not need the dead one while that served. Only ALL did.
   */
  private RequestQuorum withBehind(ClusterMetadata metadata, String keyspace, long token) {
    dropped = replicas.isEmpty() && metadata.storedKeyspace(keyspace) == null ? keyspace : null;
    lacking = metadata.missed().gainedBy(keyspace, token);
    if (tracker.needsAll() && level() != ConsistencyLevel.ANY) {
      for (UUID hostId : metadata.missed().lostBy(keyspace, token)) {
        NodeInfo node = metadata.node(hostId);
        if (node != null
            && tracker.counts(node)
            && !contains(targets(), node)
            && (level() == ConsistencyLevel.ALL || !hasLeft(metadata, keyspace, node))) {
          behind = node;
        }
      }
    }
    return this;
  }

  /** Returns whether a keyspace has no replicas in the data centre of a node any more. */
  static boolean hasLeft(ClusterMetadata metadata, String keyspace, NodeInfo node) {
    KeyspaceMetadata present = metadata.storedKeyspace(keyspace);
    return present != null && !present.replication().includes(node.datacenter());
  }

  /**
   * A read that repairs replicas: needs all of them except some.
   *
   * @param without the replicas that are left out because they are down
   */
  public static RequestQuorum ofRepair(
      ClusterMetadata metadata,
      String keyspace,
      long token,
      Set<UUID> without,
      String localDatacenter) {
    RequestQuorum quorum =
        new RequestQuorum(
            metadata.epoch(),
            ConsistencyLevel.ALL,
            remaining(metadata.replicas(keyspace, token), without),
            MissingReplicas.NONE,
            remaining(metadata.placement().otherReplicas(keyspace, token), without),
            MissingReplicas.NONE,
            localDatacenter);
    quorum.lacking = metadata.missed().gainedBy(keyspace, token);
    return quorum;
  }

  private static List<NodeInfo> remaining(List<NodeInfo> replicas, Set<UUID> without) {
    return replicas.stream().filter(replica -> !without.contains(replica.hostId())).toList();
  }

  /**
   * A write that was planned long ago. The level counts among the replicas that exist.
   *
   * @param plannedEpoch replicas refuse the write once they refuse requests from this epoch
   */
  public static RequestQuorum ofReplay(
      ClusterMetadata metadata,
      String keyspace,
      long token,
      long plannedEpoch,
      ConsistencyLevel level,
      String localDatacenter) {
    return new RequestQuorum(
        plannedEpoch,
        level,
        metadata.replicas(keyspace, token),
        MissingReplicas.NONE,
        metadata.placement().otherReplicas(keyspace, token),
        MissingReplicas.NONE,
        localDatacenter);
  }

  private static List<NodeInfo> othersOfRead(
      ClusterMetadata metadata, String keyspace, long token, ConsistencyLevel level) {
    return findsWrites(level) ? metadata.placement().otherReplicas(keyspace, token) : List.of();
  }

  /** Returns whether a read at a level finds all that was written at a level that matches it. */
  private static boolean findsWrites(ConsistencyLevel level) {
    return level != ConsistencyLevel.ONE && level != ConsistencyLevel.LOCAL_ONE;
  }

  /** As {@link #awaitedUpdates(long)}, for a read that needs only one answer. Allocates nothing. */
  public static AwaitedUpdates awaitedUpdates(
      ClusterMetadata metadata, String keyspace, long token, ConsistencyLevel level) {
    if (!findsWrites(level)) {
      return AwaitedUpdates.NONE;
    }
    return metadata.replicas(keyspace, token).size() == 1
        ? AwaitedUpdates.ALL
        : AwaitedUpdates.OF_DATACENTER;
  }

  /**
   * Returns the conditional updates for which a read at this level waits at each replica.
   *
   * @param timeoutNanos the time from the first request of the read to its deadline
   */
  public AwaitedUpdates awaitedUpdates(long timeoutNanos) {
    if (ignoresUpdates || !findsWrites(level())) {
      return AwaitedUpdates.NONE;
    }
    boolean needsAll = tracker.needsAll() && (otherTracker == null || otherTracker.needsAll());
    return new AwaitedUpdates(
        countsAll() ? AwaitedUpdates.Scope.ALL : AwaitedUpdates.Scope.OF_DATACENTER,
        needsAll ? 0 : Math.clamp(timeoutNanos / 1_000_000, 1, Integer.MAX_VALUE),
        awaitsSync);
  }

  /** Returns whether the replicas of all data centres count. */
  private boolean countsAll() {
    return tracker.candidates() == replicas.size()
        && (otherTracker == null || otherTracker.candidates() == others.size());
  }

  /**
   * Returns whether a read needs only the answer of the node that coordinates it. Called for each
   * read, so it allocates nothing.
   */
  public static boolean isOfReader(
      Replicas reader, TableMetadata table, long token, ConsistencyLevel level) {
    ClusterMetadata metadata = reader.ring().metadata();
    String keyspace = table.keyspace();
    List<NodeInfo> replicas = metadata.replicas(keyspace, token);
    return QuorumTracker.isOfOne(level, replicas, reader.localDatacenter())
        && othersOfRead(metadata, keyspace, token, level).isEmpty()
        && (!findsWrites(level) || metadata.placement().missingReplicas(keyspace).total() == 0)
        && contains(replicas, reader.localHostId())
        && metadata.missed().gainedBy(keyspace, token).isEmpty()
        && metadata.missed().lostBy(keyspace, token).isEmpty();
  }

  /** Returns the epoch of the metadata that the replicas are from. */
  public long epoch() {
    return epoch;
  }

  public ConsistencyLevel level() {
    return tracker.level();
  }

  /** Returns whether the answers of one set of replicas are enough, as usual. */
  private boolean isOfOneSet() {
    return otherTracker == null && seen == null;
  }

  /** Returns all nodes whose answers count, without duplicates. */
  public List<NodeInfo> targets() {
    if (isOfOneSet()) {
      return replicas;
    }
    List<NodeInfo> targets = new ArrayList<>(replicas);
    addMissing(others, targets);
    if (seen != null) {
      addMissing(seen.members(), targets);
    }
    return targets;
  }

  private static void addMissing(List<NodeInfo> some, List<NodeInfo> targets) {
    for (NodeInfo node : some) {
      if (!contains(targets, node)) {
        targets.add(node);
      }
    }
  }

  static boolean contains(List<NodeInfo> nodes, NodeInfo node) {
    return contains(nodes, node.hostId());
  }

  private static boolean contains(List<NodeInfo> nodes, UUID hostId) {
    return position(nodes, hostId) >= 0;
  }

  private static int position(List<NodeInfo> nodes, UUID hostId) {
    for (int i = 0; i < nodes.size(); i++) {
      if (nodes.get(i).hostId().equals(hostId)) {
        return i;
      }
    }
    return -1;
  }

  /** Returns whether a replica has gained the rows while it was down, and has not fetched them. */
  public boolean lacksRows(NodeInfo replica) {
    return !lacking.isEmpty() && lacking.contains(replica.hostId());
  }

  /**
   * Checks that enough replicas of each set are alive. Returns the error for the client; empty when
   * enough are.
   */
  public Optional<RequestFailure> unavailable(Predicate<NodeInfo> isUp) {
    if (dropped != null) {
      return Optional.of(RequestFailure.invalid("keyspace " + dropped + " does not exist"));
    }
    if (replicas.isEmpty()) {
      return Optional.of(RequestFailure.unavailable(level(), Math.max(1, required()), 0));
    }
    if (behind != null) {
      return Optional.of(
          RequestFailure.replicaBehind(level(), required(), behind.internode().toString()));
    }
    Predicate<NodeInfo> alive = lacking.isEmpty() ? isUp : isUp.and(node -> !lacksRows(node));
    Optional<RequestFailure> unavailable = tracker.unavailable(replicas, alive);
    if (unavailable.isEmpty() && otherTracker != null) {
      unavailable = otherTracker.unavailable(others, alive);
    }
    if (unavailable.isPresent() && shortOfNodes != null) {
      return Optional.of(unavailable.get().withTooFewNodes(shortOfNodes));
    }
    return unavailable.isPresent() || seen == null ? unavailable : seen.unavailable(level(), alive);
  }

  /** Returns whether the cluster has too few nodes for the level, even if all of them are up. */
  public boolean lacksNodes() {
    return shortOfNodes != null && !isReachedBy(targets());
  }

  /** Checks that a replica of a write is heard for the first time. */
  private void hear(NodeInfo replica) {
    int position = position(replicas, replica.hostId());
    if (position < 0) {
      position = position(others, replica.hostId());
      Invariant.check(position >= 0, "an answer comes from a replica of the row");
      position += replicas.size();
    }
    if (position < Long.SIZE) {
      long bit = 1L << position;
      Invariant.check((heard & bit) == 0, "the answer of a replica is counted once");
      heard |= bit;
    }
  }

  /** Records an answer. Returns true if this answer completes the request. */
  public boolean answered(NodeInfo replica) {
    hear(replica);
    if (isOfOneSet()) {
      return tracker.answered(replica);
    }
    boolean before = isReached();
    if (contains(replicas, replica)) {
      tracker.answered(replica);
    }
    if (otherTracker != null && contains(others, replica)) {
      otherTracker.answered(replica);
    }
    if (seen != null) {
      seen.acknowledged(replica);
    }
    return !before && isReached();
  }

  private boolean isReached() {
    return tracker.isReached()
        && (otherTracker == null || otherTracker.isReached())
        && (seen == null || seen.haveAcknowledged());
  }

  /** Records a refusal. Returns true if this refusal makes the level unreachable. */
  public boolean refused(NodeInfo replica) {
    hear(replica);
    if (isOfOneSet()) {
      return tracker.refused(replica);
    }
    boolean impossible = contains(replicas, replica) && tracker.refused(replica);
    if (otherTracker != null && contains(others, replica)) {
      impossible |= otherTracker.refused(replica);
    }
    if (seen != null) {
      impossible |= seen.refused(replica);
    }
    return impossible;
  }

  public RequestFailure writeTimeout(WriteType type) {
    QuorumTracker set = unsatisfied();
    return RequestFailure.writeTimeout(level(), set.received(), set.required(), type);
  }

  public RequestFailure writeFailure(WriteType type, String why) {
    QuorumTracker set = unsatisfied();
    return RequestFailure.writeFailure(
        level(), set.received(), set.required(), set.failed(), type, why);
  }

  /** Returns the set that still needs answers, for the error message. */
  public QuorumTracker unsatisfied() {
    return otherTracker != null && tracker.isReached() ? otherTracker : tracker;
  }

  /**
   * Returns whether later reads find a conditional update that these replicas have accepted, and
   * have perhaps not applied yet.
   *
   * @param accepted the replicas that have accepted it
   * @param isOfDatacenter whether only the replicas of this data centre have decided
   */
  public boolean isFoundAt(List<NodeInfo> accepted, boolean isOfDatacenter) {
    // If the level needs all replicas, later reads may use ONE, and do not wait.
    boolean mayLeaveOut =
        tracker.mayLeaveOut() && (otherTracker == null || otherTracker.mayLeaveOut());
    return mayLeaveOut && (countsAll() || isOfDatacenter) && isReachedBy(accepted);
  }

  /** Returns the number of answers that are needed in the first set. */
  public int required() {
    return tracker.required();
  }

  /** Returns whether the ownership of the rows is changing. */
  public boolean hasTwoSets() {
    return otherTracker != null;
  }

  /** Returns the number of sets in which an answer of a node counts. */
  public int weight(NodeInfo target) {
    if (isOfOneSet()) {
      return tracker.counts(target) ? 1 : 0;
    }
    int weight = tracker.counts(target) && contains(replicas, target) ? 1 : 0;
    if (otherTracker != null && otherTracker.counts(target) && contains(others, target)) {
      weight++;
    }
    return seen != null && contains(seen.members(), target) ? weight + 1 : weight;
  }

  /** Returns whether the answers of these replicas are enough. */
  public boolean isReachedBy(List<NodeInfo> answered) {
    boolean isReached =
        isOfOneSet()
            ? tracker.isReachedBy(answered)
            : tracker.isReachedBy(intersection(answered, replicas))
                && (otherTracker == null
                    || otherTracker.isReachedBy(intersection(answered, others)))
                && (seen == null || seen.areIn(answered));
    if (isReached) {
      checkDistinct(answered);
    }
    return isReached;
  }

  private static void checkDistinct(List<NodeInfo> answered) {
    for (int i = 1; i < answered.size(); i++) {
      int first = position(answered, answered.get(i).hostId());
      Invariant.check(first == i, "the answer of a replica is counted once");
    }
  }

  /** Returns whether the answer of a replica is needed in addition to those of some others. */
  public boolean wants(List<NodeInfo> counted, NodeInfo target) {
    if (isOfOneSet()) {
      return tracker.wants(counted, target);
    }
    return (contains(replicas, target) && tracker.wants(intersection(counted, replicas), target))
        || (otherTracker != null
            && contains(others, target)
            && otherTracker.wants(intersection(counted, others), target))
        || (seen != null && seen.want(counted, target));
  }

  private static List<NodeInfo> intersection(List<NodeInfo> nodes, List<NodeInfo> set) {
    return nodes.stream().filter(node -> contains(set, node)).toList();
  }

  /** Records the replicas whose answers make the result of a read. */
  public void noteSources(List<NodeInfo> answered) {
    if (seen != null) {
      seen.mergedFrom(List.copyOf(answered));
    }
  }

  /**
   * Returns whether a replica has the result, and the result has its rows. See {@link #including}.
   */
  public boolean agreesWith(UUID replica) {
    return seen != null && contains(seen.sources(), replica) && holders().contains(replica);
  }

  /** Records the replicas that have the result of a read, for the causal context of the client. */
  public void noteHolders(List<NodeInfo> answered) {
    if (seen != null) {
      seen.heldBy(List.copyOf(answered));
    }
  }

  /** Returns whether the client has a causal context, which will name the replicas that answer. */
  public boolean isCausal() {
    return seen != null;
  }

  /**
   * Returns the replicas that have the result. Only with a causal context, or after {@link
   * #including}.
   */
  public List<UUID> holders() {
    return seen == null ? List.of() : seen.holders();
  }

  /** Returns a failure with the replicas that a client with a causal context needs. */
  RequestFailure explained(RequestFailure failure) {
    return seen == null ? failure : seen.explained(failure);
  }
}
