package io.quorate.coordinator.write;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.quorate.coordinator.health.Peers;
import io.quorate.coordinator.internode.Internode;
import io.quorate.coordinator.internode.ReplicaRefusal;
import io.quorate.coordinator.internode.Verb;
import io.quorate.coordinator.internode.Wire;
import io.quorate.coordinator.quorum.HintedMutation;
import io.quorate.coordinator.quorum.Hints;
import io.quorate.coordinator.replica.LocalReplica;
import io.quorate.coordinator.replica.WriteClass;
import io.quorate.coordinator.replica.WriteCopies;
import io.quorate.coordinator.replica.WriteCopies.Fate;
import io.quorate.coordinator.replica.WriteCopies.Kind;
import io.quorate.coordinator.replica.WriteRequest;
import io.quorate.coordinator.request.MetadataRing;
import io.quorate.environment.Callback;
import io.quorate.environment.Clock;
import io.quorate.environment.Done;
import io.quorate.environment.Environment;
import io.quorate.environment.steps.IrreversibleStep;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.ring.Transition;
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
import java.util.stream.Stream;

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
 *   <li>The other hints for a dead node end with its removal or replacement, if this node has seen
 *       the successors fetch from all other replicas. One of these has each acknowledged write.
 *   <li>When this node leaves the cluster, it hands the hints for nodes that are down over to
 *       another node, which stores them from then on.
 *   <li>A hint that could bring deleted rows back is not sent: see {@link WriteCopies}.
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

  /** The end of one attempt to deliver a hint. */
  public enum Outcome {
    /** The recipients have the write. */
    DELIVERED,
    /** The hint was not sent, and never will be. */
    DISCARDED,
    /** The hint must be kept, and sent again later. */
    FAILED
  }

  private final UUID hostId;
  private final Clock clock;
  private final MetadataRing ring;
  private final Internode internode;
  private final LocalReplica local;
  private final Predicate<UUID> alive;
  private final OnlyCopies onlyCopies;
  private final Consumer<UUID> compare;
  private final SharedHints shared = new SharedHints();

  /** Of all nodes that this process has known. The metadata keep only the ID of a removed node. */
  private final Map<UUID, String> datacenters = new ConcurrentHashMap<>();

  /** Dead nodes that were removed while all others took part. The metadata do not keep that. */
  private final Set<UUID> deadAlone = ConcurrentHashMap.newKeySet();

  /** True while this node leaves the cluster. */
  private volatile boolean isLeaving;

  /** True when the leaving node has no more time for hints whose writes a repair can bring. */
  private volatile boolean isHurried;

  /**
   * Targets that have not taken a hint since then. They are tried again only if no other node takes
   * it. Owned by that shard.
   */
  private final Set<UUID> silent = new TreeSet<>();

  /**
   * The number of failed hand-overs. It chooses the next node to ask. Owned by the shard of the
   * hints.
   */
  private int keeperTurn;

  /**
   * @param alive returns whether a node is considered alive
   * @param compare receives a node that the next repair rounds must compare with other replicas
   */
  public HintDelivery(
      UUID hostId,
      Environment environment,
      MetadataRing ring,
      Internode internode,
      LocalReplica local,
      Predicate<UUID> alive,
      OnlyCopies onlyCopies,
      Consumer<UUID> compare) {
    this.onlyCopies = onlyCopies;
    this.compare = compare;
    this.alive = alive;
    this.hostId = hostId;
    this.clock = environment.clock();
    this.ring = ring;
    this.internode = internode;
    this.local = local;
    noteNodes(ring.metadata());
    ring.onMetadata(this::noteNodes);
  }

  private void noteNodes(ClusterMetadata metadata) {
    metadata.members().forEach(node -> datacenters.put(node.hostId(), node.datacenter()));
    for (Transition transition : metadata.transitions()) {
      // From this step on, the change cannot be cancelled.
      boolean hasFetched = transition.step() == Transition.Step.READ_NEW;
      if (hasFetched && transition.dead().size() == 1 && transition.absent().isEmpty()) {
        deadAlone.addAll(transition.dead());
      }
    }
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
            hints.keep(
                handed.target(),
                handed.hint(),
                Callback.of(
                    _ -> reply.ok(), refusal -> reply.refuse(new ReplicaRefusal(refusal.why())))));
  }

  /** A hint that another node has handed over. */
  private record HandedOverHint(UUID target, byte[] hint) {
    static HandedOverHint decode(ByteBuf payload) {
      UUID target = Wire.readId(payload);
      byte[] hint = ByteBufUtil.getBytes(payload);
      HintedMutation.check(hint);
      return new HandedOverHint(target, hint);
    }
  }

  /**
   * Starts to hand over hints that cannot be delivered to another node, because this node leaves
   * the cluster.
   */
  public void handOver() {
    isLeaving = true;
    isHurried = false;
  }

  /** Discards all hints from now on, except those that may be the only copy of their write. */
  public void keepOnlyCopies() {
    isHurried = true;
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

  /** Returns whether a target seems to have stopped joining, so that nobody needs its hints. */
  public boolean isOfCancelledJoin(UUID target) {
    ClusterMetadata metadata = ring.metadata();
    return metadata.member(hostId) != null && isUnknown(metadata, target);
  }

  private static boolean isUnknown(ClusterMetadata metadata, UUID target) {
    return metadata.member(target) == null && !metadata.isRemoved(target);
  }

  /** Tries once to deliver a hint. */
  public void send(UUID target, byte[] bytes, Consumer<Outcome> answer) {
    try {
      decide(target, bytes, answer);
    } catch (RuntimeException bug) {
      local.engine().reportBug("a hint for node " + target + " cannot be sent, and is kept", bug);
      answer.accept(Outcome.FAILED);
    }
  }

  private void decide(UUID target, byte[] bytes, Consumer<Outcome> answer) {
    ClusterMetadata metadata = ring.metadata();
    HintedMutation hint = HintedMutation.decode(bytes);
    Mutation mutation = hint.mutation();
    TableMetadata table = metadata.table(mutation.tableId());
    if (table == null) {
      ifStill(now -> now.table(mutation.tableId()) == null, () -> discard(hint, answer), answer);
      return;
    }
    if (hint.epoch() < metadata.truncatedAt(table)) {
      discard(hint, answer);
      return;
    }
    if (isUnknown(metadata, target)) {
      // The join of the target was cancelled, and the write has also needed the old replicas.
      ifStill(now -> isUnknown(now, target), () -> answer.accept(Outcome.DISCARDED), answer);
      return;
    }
    boolean isOnlyCopy = hint.isAcknowledgement();
    if (!isOnlyCopy && metadata.isRemoved(target) && deadAlone.contains(target)) {
      IrreversibleStep.HINT_FOR_A_REMOVED_NODE.reached();
      answer.accept(Outcome.DISCARDED);
      return;
    }
    if (isHurried && !isOnlyCopy) {
      compare.accept(target);
      answer.accept(Outcome.DISCARDED);
      return;
    }
    Kind kind = isOnlyCopy ? Kind.ONLY_COPY : Kind.HINT;
    Fate fate = WriteCopies.fate(metadata, table, mutation, hint.epoch(), kind, clock);
    if (fate == Fate.GIVE_UP) {
      onlyCopies.giveUp(table.toString(), mutation);
    } else if (fate == Fate.DROP) {
      compare.accept(target); // a replay may have sent the write after the last comparison
    }
    if (fate == Fate.APPLY) {
      deliver(metadata, table, target, hint, bytes, answer);
    } else {
      answer.accept(fate == Fate.KEEP ? Outcome.FAILED : Outcome.DISCARDED);
    }
  }

  private void deliver(
      ClusterMetadata metadata,
      TableMetadata table,
      UUID target,
      HintedMutation hint,
      byte[] bytes,
      Consumer<Outcome> answer) {
    Mutation mutation = hint.mutation();
    long epoch = WriteCopies.epochOfReplay(metadata, table.id(), hint.epoch());
    boolean isDown = metadata.member(target) != null && !alive.test(target);
    if (isLeaving && (isDown || silent.contains(target))) {
      handOver(metadata, table, target, hint, answer);
      return;
    }
    List<NodeInfo> recipients = recipients(metadata, target, table.keyspace(), hint);
    if (hint.isAcknowledgement()) {
      onlyCopies.sends(mutation);
      if (WriteCopies.predatesClosedRound(metadata, hint.epoch())) {
        // The rounds that compared the other replicas are over, and did not find the write.
        recipients.forEach(recipient -> compare.accept(recipient.hostId()));
      }
    }
    AllOf all =
        new AllOf(
            recipients.size(),
            outcome -> {
              if (outcome == Outcome.FAILED && isLeaving) {
                silent.add(target);
                handOver(metadata, table, target, hint, answer);
              } else {
                answer.accept(outcome);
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
    return TIMEOUT_NANOS + Internode.slowLinkNanos(bytes);
  }

  /**
   * Runs a task if a condition holds after catching up with the metadata, and else keeps the hint.
   * A node that has just started may not know the table or the target yet.
   */
  private void ifStill(Predicate<ClusterMetadata> holds, Runnable task, Consumer<Outcome> answer) {
    Runnable keep = () -> answer.accept(Outcome.FAILED);
    ring.catchUp(
        clock.nanos() + TIMEOUT_NANOS,
        () -> (holds.test(ring.metadata()) ? task : keep).run(),
        _ -> keep.run());
  }

  /** Ends a hint whose table was truncated or dropped. No replica may have a write at ANY. */
  private void discard(HintedMutation hint, Consumer<Outcome> answer) {
    if (hint.isAcknowledgement()) {
      local.noteGap(
          hint.mutation().tableId(),
          hint.epoch(),
          Callback.of(_ -> answer.accept(Outcome.DISCARDED), _ -> answer.accept(Outcome.FAILED)));
    } else {
      answer.accept(Outcome.DISCARDED);
    }
  }

  /** Returns the nodes that a hint has to be sent to. */
  private List<NodeInfo> recipients(
      ClusterMetadata metadata, UUID target, String keyspace, HintedMutation hint) {
    long token = hint.mutation().token();
    Map<UUID, NodeInfo> reading = byId(metadata.replicas(keyspace, token));
    Map<UUID, NodeInfo> others = byId(metadata.placement().otherReplicas(keyspace, token));
    Map<UUID, NodeInfo> all = new TreeMap<>(reading);
    all.putAll(others);
    NodeInfo owner = all.get(target);
    if (owner == null) {
      List<NodeInfo> owners = List.copyOf(all.values());
      Replication replication =
          Objects.requireNonNull(metadata.storedKeyspace(keyspace)).replication();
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

  /** Hands a hint over to another replica, or else to any node that stays. */
  private void handOver(
      ClusterMetadata metadata,
      TableMetadata table,
      UUID target,
      HintedMutation hint,
      Consumer<Outcome> answer) {
    long token = hint.mutation().token();
    Map<UUID, NodeInfo> owners = byId(metadata.replicas(table.keyspace(), token));
    owners.putAll(byId(metadata.placement().otherReplicas(table.keyspace(), token)));
    List<NodeInfo> keepers =
        Stream.concat(owners.values().stream(), metadata.nodes().stream())
            .filter(owner -> !owner.hostId().equals(hostId) && metadata.isStaying(owner.hostId()))
            .filter(owner -> metadata.node(owner.hostId()) != null) // a join can be cancelled
            .filter(owner -> !owner.hostId().equals(target) && alive.test(owner.hostId()))
            .toList();
    if (keepers.isEmpty()) {
      silent.remove(target);
      answer.accept(Outcome.FAILED);
      return;
    }
    Consumer<ByteBuf> payload =
        out -> {
          Wire.writeId(out, target);
          out.writeBytes(hint.encode());
        };
    int bytes = hint.mutation().sizeBytes();
    int turn = keeperTurn;
    NodeInfo keeper = keepers.get(turn % keepers.size());
    Consumer<Outcome> noted =
        outcome -> {
          if (outcome == Outcome.FAILED) {
            keeperTurn = Math.max(keeperTurn, turn + 1);
            silent.remove(target);
          }
          answer.accept(outcome);
        };
    ask(keeper, Verb.HINT, payload, bytes, metadata.epoch(), new AllOf(1, noted));
  }

  /** Acknowledges when all nodes have acknowledged. */
  private static final class AllOf implements Callback<Done, ReplicaRefusal> {
    private final Consumer<Outcome> answer;
    private int open;

    AllOf(int count, Consumer<Outcome> answer) {
      this.open = count;
      this.answer = answer;
      if (count == 0) {
        answer.accept(Outcome.FAILED);
      }
    }

    @Override
    public void succeeded(Done done) {
      if (--open == 0) {
        answer.accept(Outcome.DELIVERED);
      }
    }

    @Override
    public void failed(ReplicaRefusal refusal) {
      if (open > 0) {
        open = -1;
        answer.accept(Outcome.FAILED);
      }
    }
  }
}
