package io.quorate.coordinator.write;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.quorate.coordinator.internode.Internode;
import io.quorate.coordinator.internode.Peers;
import io.quorate.coordinator.internode.ReplicaRefusal;
import io.quorate.coordinator.internode.Verb;
import io.quorate.coordinator.internode.Wire;
import io.quorate.coordinator.quorum.HintedMutation;
import io.quorate.coordinator.quorum.Hints;
import io.quorate.coordinator.replica.LocalReplica;
import io.quorate.coordinator.replica.PurgeHorizon;
import io.quorate.coordinator.replica.WriteClass;
import io.quorate.coordinator.replica.WriteRequest;
import io.quorate.coordinator.request.MetadataRing;
import io.quorate.environment.Callback;
import io.quorate.environment.Clock;
import io.quorate.environment.Done;
import io.quorate.environment.Environment;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.NodeInfo;
import io.quorate.metadata.Transition;
import io.quorate.metadata.schema.Replication;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.sstable.row.Digest;
import io.quorate.sstable.row.Mutation;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Delivers hints: sends each mutation to the node that missed it, as an ordinary write. Called on a
 * shard. Special cases:
 *
 * <ul>
 *   <li>While the target is giving up the range, the mutation also goes to the new owners, which
 *       may have fetched the range already.
 *   <li>If the target no longer owns the range or has left the cluster, the mutation goes to all
 *       owners that may have taken its place. A write at ANY may exist only as a hint, and goes to
 *       all owners.
 *   <li>When this node leaves the cluster, it hands the hints for nodes that are down over to
 *       another replica, which stores them from then on.
 *   <li>A hint crosses to another data centre once for all its targets there: see {@link
 *       SharedHints}.
 * </ul>
 *
 * <pre>
 *   HINT := host id of the target, 16 bytes | hint, see {@link HintedMutation}
 * </pre>
 */
public final class HintDelivery {
  private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(5);

  /** The time limit of a large hint allows for this rate, so that it is rarely sent twice. */
  private static final long SLOW_BYTES_PER_SECOND = 32 << 10;

  private final UUID hostId;
  private final Environment environment;
  private final Clock clock;
  private final MetadataRing ring;
  private final Internode internode;
  private final LocalReplica local;
  private final Predicate<UUID> alive;
  private final SharedHints shared = new SharedHints();

  /** Of all nodes that this process has known. The metadata keep only the ID of a removed node. */
  private final Map<UUID, String> datacenters = new ConcurrentHashMap<>();

  /** True while this node leaves the cluster. */
  private volatile boolean isLeaving;

  /**
   * Targets that have not taken a hint since then, and are not tried again. Owned by that shard.
   */
  private final Set<UUID> silent = new TreeSet<>();

  /**
   * @param alive returns whether a node is considered alive
   */
  public HintDelivery(
      UUID hostId,
      Environment environment,
      MetadataRing ring,
      Internode internode,
      LocalReplica local,
      Predicate<UUID> alive) {
    this.alive = alive;
    this.hostId = hostId;
    this.environment = environment;
    this.clock = environment.clock();
    this.ring = ring;
    this.internode = internode;
    this.local = local;
    noteDatacenters(ring.metadata());
    ring.onMetadata(this::noteDatacenters);
  }

  private void noteDatacenters(ClusterMetadata metadata) {
    metadata.members().forEach(node -> datacenters.put(node.hostId(), node.datacenter()));
  }

  /**
   * Registers the handler that stores the hints of leaving nodes. To be called before the messaging
   * starts.
   */
  public static void registerHandler(Internode internode, Hints hints) {
    internode.onRequest(
        Verb.HINT,
        HandedOverHint::decode,
        (from, epoch, deadline, handed, reply) ->
            hints.keep(handed.target(), handed.hint(), reply::ok));
  }

  /** A hint that another node has handed over. */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  private record HandedOverHint(UUID target, byte[] hint) {
    static HandedOverHint decode(ByteBuf payload) {
      UUID target = Wire.readId(payload);
      byte[] hint = ByteBufUtil.getBytes(payload);
      HintedMutation.check(hint);
      return new HandedOverHint(target, hint);
    }
  }

  /**
   * Starts to hand over hints that cannot be delivered to another replica, because this node leaves
   * the cluster.
   */
  public void handOver() {
    isLeaving = true;
  }

  /**
   * Returns whether a hint is for a dead node whose successors get the write too. Such hints would
   * repeat all writes of a removal when it ends.
   */
  public boolean isNeedless(UUID target, byte[] hint) {
    for (Transition transition : ring.metadata().transitions()) {
      if (transition.dead().contains(target)) {
        return HintedMutation.epochOf(hint) >= transition.number();
      }
    }
    return false;
  }

  /** Records that this node delivers the hints of a target, until {@link #ended}. */
  public void began(UUID target) {
    shared.began(target);
  }

  public void ended(UUID target) {
    shared.ended(target);
  }

  /** Returns the time in which a target should acknowledge a write; 0 while it is unknown. */
  public long writeNanos(UUID target) {
    NodeInfo node = ring.metadata().member(target);
    return node == null ? 0 : internode.peers().writeNanos(node);
  }

  /**
   * @param acknowledged receives true when the hint can be deleted
   */
  public void send(UUID target, byte[] bytes, Consumer<Boolean> acknowledged) {
    try {
      deliver(target, bytes, acknowledged);
    } catch (RuntimeException bug) {
      local.engine().reportBug("a hint for node " + target + " cannot be sent, and is kept", bug);
      acknowledged.accept(false);
    }
  }

  private void deliver(UUID target, byte[] bytes, Consumer<Boolean> acknowledged) {
    ClusterMetadata metadata = ring.metadata();
    HintedMutation hint = HintedMutation.decode(bytes);
    Mutation mutation = hint.mutation();
    TableMetadata table = metadata.table(mutation.tableId());
    if (table == null) {
      discardIfDropped(hint, acknowledged);
      return;
    }
    if (hint.epoch() < metadata.truncatedAt(table)) {
      discard(hint, acknowledged);
      return;
    }
    if (PurgeHorizon.isLate(metadata, hint.epoch())
        && PurgeHorizon.mayUndoDeletions(metadata, table, mutation, clock.wallSeconds())) {
      // The target has it, or got it when the replicas were compared. One clock cannot prove that.
      acknowledged.accept(
          PurgeHorizon.mayUndoDeletions(metadata, table, mutation, clock.confirmedSeconds()));
      return;
    }
    long epoch = PurgeHorizon.epochOfReplay(metadata, hint.epoch());
    boolean isMember = metadata.member(target) != null;
    if (isLeaving && isMember && (silent.contains(target) || !alive.test(target))) {
      handOver(metadata, table, target, hint, acknowledged);
      return;
    }
    List<NodeInfo> recipients = recipients(metadata, target, table.keyspace(), hint);
    AllOf all =
        new AllOf(
            recipients.size(),
            isTaken -> {
              if (!isTaken && isLeaving && isMember) {
                silent.add(target);
                handOver(metadata, table, target, hint, acknowledged);
              } else {
                acknowledged.accept(isTaken);
              }
            });
    for (NodeInfo recipient : recipients) {
      if (recipient.hostId().equals(hostId)) {
        local.write(
            new WriteRequest(mutation, epoch, WriteClass.BACKGROUND), all.from(_ -> Done.DONE));
      } else if (recipient.hostId().equals(target) && mayShare(metadata, recipient)) {
        SharedHints.Key key = new SharedHints.Key(Digest.of(bytes), metadata.ownershipEpoch());
        if (!shared.take(target, key, all)) {
          List<NodeInfo> replicas = metadata.replicas(table.keyspace(), mutation.token());
          relay(recipient, replicas, key, mutation, epoch, all);
        }
      } else {
        byte[] payload = mutation.bytes();
        ask(recipient, Verb.MUTATION, out -> out.writeBytes(payload), payload.length, epoch, all);
      }
    }
  }

  /** A sick node would hold the others up, or get more hints than it can take. */
  private boolean mayShare(ClusterMetadata metadata, NodeInfo node) {
    Peers peers = internode.peers();
    return !metadata.isChanging() && peers.isInOtherRegion(node.address()) && !peers.isSick(node);
  }

  /** Sends a hint to its target, which passes it on to its neighbours that get hints too. */
  private void relay(
      NodeInfo target,
      List<NodeInfo> replicas,
      SharedHints.Key key,
      Mutation mutation,
      long epoch,
      AllOf all) {
    List<NodeInfo> nodes = new ArrayList<>(List.of(target));
    List<Internode.Pending> answers = new ArrayList<>();
    answers.add(Internode.pending(Internode.EMPTY, all));
    for (NodeInfo other : replicas) {
      boolean isNeighbour =
          other.datacenter().equals(target.datacenter())
              && !other.hostId().equals(target.hostId())
              && !internode.peers().isSick(other)
              && nodes.size() < Internode.MAX_RELAYED;
      Callback<Done, ReplicaRefusal> copy = isNeighbour ? shared.add(other.hostId(), key) : null;
      if (copy != null) {
        nodes.add(other);
        answers.add(Internode.pending(Internode.EMPTY, copy));
      }
    }
    long timeoutNanos = leastTimeoutNanos(mutation.sizeBytes());
    for (NodeInfo node : nodes) {
      timeoutNanos = internode.backgroundTimeoutNanos(node, Verb.MUTATION, timeoutNanos);
    }
    internode.relay(
        nodes.stream().map(NodeInfo::address).toList(),
        new Internode.SharedRequest(
            Verb.MUTATION, mutation.bytes(), epoch, clock.nanos() + timeoutNanos, true),
        answers);
  }

  private void ask(
      NodeInfo to, Verb verb, Consumer<ByteBuf> payload, int bytes, long epoch, AllOf all) {
    internode.askInBackground(
        to, verb, payload, epoch, leastTimeoutNanos(bytes), Internode.EMPTY, all);
  }

  private static long leastTimeoutNanos(int bytes) {
    return TIMEOUT_NANOS + TimeUnit.SECONDS.toNanos(bytes) / SLOW_BYTES_PER_SECOND;
  }

  /**
   * Decides after catching up with the metadata: a node that has just started may not know the
   * table yet.
   */
  private void discardIfDropped(HintedMutation hint, Consumer<Boolean> acknowledged) {
    ring.catchUp(
        clock.nanos() + TIMEOUT_NANOS,
        () -> {
          if (ring.metadata().table(hint.mutation().tableId()) == null) {
            discard(hint, acknowledged);
          } else {
            acknowledged.accept(false);
          }
        },
        failure -> acknowledged.accept(false));
  }

  /**
   * Ends a hint whose table was truncated or dropped. No snapshot may have a write at {@code ANY},
   * so the {@link BatchLog} keeps it for an undo.
   */
  private void discard(HintedMutation hint, Consumer<Boolean> acknowledged) {
    if (hint.isAcknowledgement()
        && local.engine().autoSnapshots().includes(hint.mutation(), hint.epoch())) {
      BatchEntry late = BatchEntry.ofLateWrite(environment, hint.mutation().bytes(), hint.epoch());
      local.apply(late.mutation(), new AllOf(1, acknowledged));
    } else {
      acknowledged.accept(true);
    }
  }

  /**
   * Returns the nodes that a hint has to be sent to; none while the target is unknown to this node.
   */
  private List<NodeInfo> recipients(
      ClusterMetadata metadata, UUID target, String keyspace, HintedMutation hint) {
    long token = hint.mutation().token();
    if (metadata.member(target) == null && !metadata.isRemoved(target)) {
      return List.of();
    }
    Map<UUID, NodeInfo> reading = byId(metadata.replicas(keyspace, token));
    Map<UUID, NodeInfo> others = byId(metadata.otherReplicas(keyspace, token));
    Map<UUID, NodeInfo> all = new TreeMap<>(reading);
    all.putAll(others);
    NodeInfo owner = all.get(target);
    if (owner == null) {
      List<NodeInfo> owners = List.copyOf(all.values());
      Replication replication = Objects.requireNonNull(metadata.keyspace(keyspace)).replication();
      return hint.isAcknowledgement() ? owners : successors(target, replication, owners);
    }
    boolean stays = others.isEmpty() || (reading.containsKey(target) && others.containsKey(target));
    if (stays) {
      return List.of(owner);
    }
    return all.values().stream()
        .filter(node -> !reading.containsKey(node.hostId()) || !others.containsKey(node.hostId()))
        .toList();
  }

  /**
   * Returns the owners that may have taken the place of a former one. Those of other data centres
   * get the write, their own hints or a repair, and a slow one there would hold up the delivery.
   */
  private List<NodeInfo> successors(UUID former, Replication replication, List<NodeInfo> owners) {
    List<NodeInfo> near =
        owners.stream().filter(node -> node.datacenter().equals(datacenters.get(former))).toList();
    return replication instanceof Replication.NetworkTopology && !near.isEmpty() ? near : owners;
  }

  private static Map<UUID, NodeInfo> byId(List<NodeInfo> nodes) {
    Map<UUID, NodeInfo> byId = new TreeMap<>();
    nodes.forEach(node -> byId.put(node.hostId(), node));
    return byId;
  }

  /** Hands a hint over to another replica. */
  private void handOver(
      ClusterMetadata metadata,
      TableMetadata table,
      UUID target,
      HintedMutation hint,
      Consumer<Boolean> acknowledged) {
    long token = hint.mutation().token();
    Map<UUID, NodeInfo> owners = byId(metadata.replicas(table.keyspace(), token));
    owners.putAll(byId(metadata.otherReplicas(table.keyspace(), token)));
    NodeInfo keeper =
        owners.values().stream()
            .filter(owner -> !owner.hostId().equals(hostId))
            .filter(owner -> !owner.hostId().equals(target) && alive.test(owner.hostId()))
            .findFirst()
            .orElse(null);
    if (keeper == null) {
      acknowledged.accept(false);
      return;
    }
    Consumer<ByteBuf> payload =
        out -> {
          Wire.writeId(out, target);
          out.writeBytes(hint.encode());
        };
    int bytes = hint.mutation().sizeBytes();
    ask(keeper, Verb.HINT, payload, bytes, metadata.epoch(), new AllOf(1, acknowledged));
  }

  /** Acknowledges when all nodes have acknowledged. */
  private static final class AllOf implements Callback<Done, ReplicaRefusal> {
    private final Consumer<Boolean> acknowledged;
    private int open;

    AllOf(int count, Consumer<Boolean> acknowledged) {
      this.open = count;
      this.acknowledged = acknowledged;
      if (count == 0) {
        acknowledged.accept(false);
      }
    }

    @Override
    public void succeeded(Done done) {
      if (--open == 0) {
        acknowledged.accept(true);
      }
    }

    @Override
    public void failed(ReplicaRefusal refusal) {
      if (open > 0) {
        open = -1;
        acknowledged.accept(false);
      }
    }
  }
}
