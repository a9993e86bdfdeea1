package io.quorate.node.ownership;

import io.quorate.environment.Answer;
import io.quorate.environment.Clock;
import io.quorate.environment.Endpoint;
import io.quorate.environment.Shard;
import io.quorate.gossip.Member;
import io.quorate.gossip.Membership;
import io.quorate.metadata.ChangeOutcome;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.Transition;
import io.quorate.node.config.OwnershipPolicy;
import io.quorate.node.core.RaftMetadataRing;
import io.quorate.node.state.NodeService;
import io.quorate.raft.RaftNode;
import io.quorate.raft.RaftRole;
import io.quorate.raft.RaftStatus;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Proposes the changes of ownership that need no operator ({@link NextChange}). Only the leader of
 * the metadata ring does this. The other nodes just record since when their peers are down, so that
 * a new leader need not wait again.
 *
 * <p>A node that is cut off or paused knows nothing about its peers. After an outage of the network
 * it finds them one by one, and the last ones would seem to have been down for all that time. So
 * only the time counts in which this node runs and knows a leader.
 *
 * <p>Owned by the metadata ring's shard.
 */
public final class OwnershipLeader implements NodeService, Membership.Listener {
  private static final Logger log = LoggerFactory.getLogger(OwnershipLeader.class);
  private static final long LOOK_EVERY_MILLIS = 500;
  private static final long PROPOSAL_NANOS = TimeUnit.SECONDS.toNanos(5);

  /** Nodes that start within this time join in one change. */
  private static final long GATHER_NANOS = TimeUnit.SECONDS.toNanos(10);

  /** If more than one node in this many is down, this is an outage, and no node is removed. */
  private static final int OUTAGE_SHARE = 5;

  private final Clock clock;
  private final Shard shard;
  private final RaftMetadataRing ring;
  private final RaftNode raft;
  private final Membership membership;
  private final Supplier<OwnershipPolicy> policy;

  /** The times at which nodes were first found down, by {@link #watchedMillis}. */
  private final Map<UUID, Long> downSinceMillis = new TreeMap<>();

  /** The times at which gossip reported live nodes that the metadata do not contain. */
  private final Map<UUID, Long> strangerSinceNanos = new TreeMap<>();

  /** The times at which this node learned of the running changes, by their numbers. */
  private final Map<Long, Long> begunNanos = new TreeMap<>();

  /** The time for which this node has watched its peers. */
  private long watchedMillis;

  /** The end of the last outage, by {@link #watchedMillis}. */
  private long outageEndMillis;

  /** The last situation in which nothing was due. It can last for hours. */
  private List<Object> idleSituation = List.of();

  private boolean isProposing;

  public OwnershipLeader(
      Clock clock,
      Shard shard,
      RaftMetadataRing ring,
      RaftNode raft,
      Membership membership,
      Supplier<OwnershipPolicy> policy) {
    this.clock = clock;
    this.shard = shard;
    this.ring = ring;
    this.raft = raft;
    this.membership = membership;
    this.policy = policy;
    membership.addListener(this);
  }

  @Override
  public void start() {
    ring.onMetadata(newer -> shard.execute(this::metadataChanged));
    ring.whenPublished(() -> ring.metadata().members().forEach(node -> downMillis(node.hostId())));
    lookAgain();
  }

  @Override
  public void onAlive(Member member) {
    downSinceMillis.remove(member.hostId());
    if (ring.metadata().node(member.hostId()) == null) {
      strangerSinceNanos.put(member.hostId(), clock.nanos());
    }
  }

  @Override
  public void onDown(Member member) {
    downSinceMillis.putIfAbsent(member.hostId(), watchedMillis);
    strangerSinceNanos.remove(member.hostId());
  }

  @Override
  public void onChange(Member member) {
    // Only liveness matters.
  }

  private void metadataChanged() {
    ClusterMetadata metadata = ring.metadata();
    begunNanos.keySet().removeIf(number -> metadata.transition(number) == null);
    metadata.transitions().forEach(each -> begunNanos.putIfAbsent(each.number(), clock.nanos()));
    downSinceMillis.keySet().removeIf(hostId -> metadata.member(hostId) == null);
    look();
  }

  private void lookAgain() {
    RaftStatus status = raft.status();
    if (status != null && status.leader() != null) {
      watchedMillis += LOOK_EVERY_MILLIS;
    }
    if (isOutage(ring.metadata())) {
      outageEndMillis = watchedMillis;
    }
    look();
    shard.schedule(TimeUnit.MILLISECONDS.toNanos(LOOK_EVERY_MILLIS), this::lookAgain);
  }

  private boolean isOutage(ClusterMetadata metadata) {
    long down =
        downSinceMillis.keySet().stream()
            .map(metadata::node)
            .filter(node -> node != null && !node.isWitness())
            .count();
    return down > Math.max(1, metadata.nodes().size() / OUTAGE_SHARE);
  }

  private void look() {
    ClusterMetadata metadata = ring.metadata();
    boolean hasWork =
        metadata.isChanging()
            || !metadata.newcomers().isEmpty()
            || !metadata.missed().isEmpty()
            || policy.get().removeMillis() > 0;
    if (hasWork && !isProposing && isLeader()) {
      proposeNext(metadata);
    }
  }

  private void proposeNext(ClusterMetadata metadata) {
    NextChange next = new NextChange(metadata, policy.get(), this::downMillis);
    boolean expectsNewcomers = expectsNewcomers(metadata);
    boolean mayRemove = watchedMillis - outageEndMillis >= policy.get().removeMillis();
    List<Long> young =
        begunNanos.keySet().stream().filter(number -> isRecent(begunNanos.get(number))).toList();
    List<Object> situation = List.of(next.situation(), expectsNewcomers, mayRemove, young);
    if (!situation.equals(idleSituation)) {
      next.find(expectsNewcomers, mayRemove, young::contains)
          .ifPresentOrElse(change -> propose(metadata, change), () -> idleSituation = situation);
    }
  }

  private boolean isLeader() {
    RaftStatus status = raft.status();
    return status != null && status.role() == RaftRole.LEADER;
  }

  private long downMillis(UUID hostId) {
    return membership.isAlive(hostId)
        ? -1
        : watchedMillis - downSinceMillis.computeIfAbsent(hostId, id -> watchedMillis);
  }

  private boolean expectsNewcomers(ClusterMetadata metadata) {
    strangerSinceNanos
        .entrySet()
        .removeIf(each -> !isRecent(each.getValue()) || metadata.member(each.getKey()) != null);
    return !strangerSinceNanos.isEmpty();
  }

  private boolean isRecent(@Nullable Long nanos) {
    return nanos != null && clock.nanos() - nanos < GATHER_NANOS;
  }

  private void propose(ClusterMetadata metadata, MetadataChange change) {
    if (change instanceof MetadataChange.LeaveOutOfTransition leave) {
      log.warn(
          "change {} goes on without {}, which is down",
          leave.transition(),
          address(metadata, leave.hostId()));
    } else if (change instanceof MetadataChange.DropNewcomer drop) {
      log.warn("{} is down; its join is cancelled", address(metadata, drop.hostId()));
    } else if (change instanceof MetadataChange.BeginTransition begin
        && begin.kind() == Transition.Kind.REMOVE) {
      begin
          .nodes()
          .forEach(node ->
              log.warn(
                  "removing {}: it has been down for remove_dead_nodes_after", node.internode()));
    }
    isProposing = true;
    ring.change(
        change,
        clock.nanos() + ring.patienceNanos(PROPOSAL_NANOS),
        Answer.of(
            outcome -> {
              isProposing = false;
              if (outcome instanceof ChangeOutcome.Applied) {
                look();
              }
            },
            failure -> isProposing = false));
  }

  private static Endpoint address(ClusterMetadata metadata, UUID hostId) {
    return Objects.requireNonNull(metadata.member(hostId)).internode();
  }
}
