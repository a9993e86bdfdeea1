package io.quorate.node.ownership;

import static io.quorate.environment.Procedure.NOTHING;
import static io.quorate.environment.Procedure.steps;

import io.quorate.environment.Endpoint;
import io.quorate.gossip.Member;
import io.quorate.gossip.Membership;
import io.quorate.metadata.ChangeOutcome;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.ring.Transition;
import io.quorate.node.core.Downtime;
import io.quorate.node.core.NodeCore;
import io.quorate.node.core.Worker;
import io.quorate.node.state.NodeService;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Proposes the changes of ownership that need no operator ({@link NextChange}). Only the leader of
 * the metadata ring does this.
 *
 * <p>Owned by the first shard.
 */
public final class OwnershipLeader implements NodeService, Membership.Listener {
  private static final Logger log = LoggerFactory.getLogger(OwnershipLeader.class);
  private static final long RECONCILE_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  /** Nodes that start within this time join in one change. */
  private static final long GATHER_NANOS = TimeUnit.SECONDS.toNanos(10);

  /** If more than one node in this many is down, this is an outage, and no node is removed. */
  private static final int OUTAGE_SHARE = 5;

  private final NodeCore node;
  private final Downtime downtime;
  private final Worker proposals;

  /** The times at which gossip reported live nodes that the metadata do not contain. */
  private final Map<UUID, Long> strangerSinceNanos = new TreeMap<>();

  /** The times at which this node learned of the running changes, by their numbers. */
  private final Map<Long, Long> begunNanos = new TreeMap<>();

  /** The end of the last outage, by {@link Downtime#watchedMillis}. */
  private long outageEndMillis;

  /** The last situation in which nothing was due. It can last for hours. */
  private List<Object> idleSituation = List.of();

  OwnershipLeader(NodeCore node, Downtime downtime) {
    this.node = node;
    this.downtime = downtime;
    this.proposals = node.worker();
    node.membership().addListener(this);
  }

  @Override
  public void start() {
    node.onMetadata(this::metadataChanged);
    proposals.every(RECONCILE_INTERVAL_NANOS, this::tick);
  }

  @Override
  public void onAlive(Member member) {
    if (node.metadata().node(member.hostId()) == null) {
      strangerSinceNanos.put(member.hostId(), node.clock().nanos());
    }
  }

  @Override
  public void onDown(Member member) {
    strangerSinceNanos.remove(member.hostId());
  }

  @Override
  public void onChange(Member member) {
    // Only liveness matters.
  }

  private void metadataChanged() {
    ClusterMetadata metadata = node.metadata();
    begunNanos.keySet().removeIf(number -> metadata.transition(number) == null);
    metadata
        .transitions()
        .forEach(each -> begunNanos.putIfAbsent(each.number(), node.clock().nanos()));
    reconcile();
  }

  private void tick() {
    if (isOutage(node.metadata())) {
      outageEndMillis = downtime.watchedMillis();
    }
    reconcile();
  }

  private boolean isOutage(ClusterMetadata metadata) {
    long down =
        downtime.nodes().stream()
            .map(metadata::node)
            .filter(each -> each != null && !each.isWitness())
            .count();
    return down > Math.max(1, metadata.nodes().size() / OUTAGE_SHARE);
  }

  private void reconcile() {
    ClusterMetadata metadata = node.metadata();
    boolean hasWork =
        metadata.isChanging()
            || !metadata.joiningNodes().isEmpty()
            || !metadata.missed().isEmpty()
            || node.config().ownershipPolicy().removeMillis() > 0;
    if (hasWork && proposals.isIdle() && node.ring().isLeader()) {
      proposeNext(metadata);
    }
  }

  private void proposeNext(ClusterMetadata metadata) {
    NextChange next =
        new NextChange(
            metadata,
            node.config().ownershipPolicy(),
            id ->
                NextChange.hasToFetch(metadata, id)
                    ? downtime.millis(id)
                    : downtime.stalledMillis(id),
            downtime::deadMillis,
            this::ageMillis);
    boolean expectsJoiningNodes = expectsJoiningNodes(metadata);
    boolean mayRemove =
        downtime.watchedMillis() - outageEndMillis
            >= node.config().ownershipPolicy().removeMillis();
    List<Long> young =
        begunNanos.keySet().stream().filter(number -> isRecent(begunNanos.get(number))).toList();
    List<Object> situation = List.of(next.situation(), expectsJoiningNodes, mayRemove, young);
    if (!situation.equals(idleSituation)) {
      next.find(expectsJoiningNodes, mayRemove, young::contains)
          .ifPresentOrElse(change -> propose(metadata, change), () -> idleSituation = situation);
    }
  }

  private boolean expectsJoiningNodes(ClusterMetadata metadata) {
    strangerSinceNanos
        .entrySet()
        .removeIf(each -> !isRecent(each.getValue()) || metadata.member(each.getKey()) != null);
    return !strangerSinceNanos.isEmpty();
  }

  private long ageMillis(long change) {
    long now = node.clock().nanos();
    return TimeUnit.NANOSECONDS.toMillis(now - begunNanos.getOrDefault(change, now));
  }

  private boolean isRecent(@Nullable Long nanos) {
    return nanos != null && node.clock().nanos() - nanos < GATHER_NANOS;
  }

  private void propose(ClusterMetadata metadata, MetadataChange change) {
    if (change instanceof MetadataChange.LeaveOutOfTransition leave) {
      log.warn(
          "change {} continues without {}, which is down or cannot store. The change needs no action. Start that node again, or check its disk",
          leave.transition(),
          address(metadata, leave.hostId()));
    } else if (change instanceof MetadataChange.DropJoiningNode drop) {
      log.warn(
          "{} is down or cannot store; its join is cancelled", address(metadata, drop.hostId()));
    } else if (change instanceof MetadataChange.BeginTransition begin
        && begin.kind() == Transition.Kind.REMOVE) {
      begin
          .nodes()
          .forEach(dead ->
              log.warn(
                  "removing {}: it has been down for remove_dead_nodes_after. If that node comes back, it has to join with an empty data directory",
                  dead.internode()));
    }
    // After a refusal, the next tick tries again.
    proposals.start(
        node.propose(
                change,
                outcome ->
                    outcome instanceof ChangeOutcome.Applied
                        ? steps().run(() -> node.shard().execute(this::reconcile))
                        : NOTHING)
            .orElse(_ -> NOTHING));
  }

  private static Endpoint address(ClusterMetadata metadata, UUID hostId) {
    return Objects.requireNonNull(metadata.member(hostId)).internode();
  }
}
