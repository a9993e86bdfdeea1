package io.quorate.node.ownership;

import static io.quorate.environment.Procedure.steps;

import io.quorate.environment.Backoff;
import io.quorate.environment.Callback;
import io.quorate.environment.Endpoint;
import io.quorate.environment.NodeAddress;
import io.quorate.environment.RetryTimeout;
import io.quorate.metadata.ChangeOutcome;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.NodeLookup;
import io.quorate.metadata.ring.JoiningNode;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.ring.TokenAllocation;
import io.quorate.metadata.ring.Transition;
import io.quorate.metadata.rules.MetadataRules;
import io.quorate.metadata.rules.SealRules;
import io.quorate.metadata.settings.ClusterVersion;
import io.quorate.node.core.NodeCore;
import io.quorate.node.core.RaftMetadataRing;
import io.quorate.node.identity.DiskCopies;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The join of this node to its cluster. {@link #join} has all steps, in their order.
 *
 * <p>A node that the metadata contain already joins again at each start. It serves clients at once,
 * even without a majority of the metadata ring, since data requests do not need one. If it was
 * removed while it was down, any node that knows this tells it by gossip.
 *
 * <p>Owned by the first shard.
 */
public final class Joining {
  private static final Logger log = LoggerFactory.getLogger(Joining.class);

  /** Time in which a starting node gets the status of all live nodes. */
  private static final long HEAR_NANOS = TimeUnit.SECONDS.toNanos(2);

  private static final long HEAR_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  private final NodeCore core;
  private final RaftMetadataRing ring;
  private final NodeInfo self;
  private final @Nullable String replacedNode;
  private final DiskCopies copies;
  private final Listener listener;
  private final long begunNanos;
  private final Backoff backoff;
  private boolean isJoined;

  /** True once the metadata have contained this node at its own address. */
  private boolean isRegistered;

  /** True while this node registers its address again. */
  private boolean isCorrecting;

  /** True while this node checks the report that it was removed. */
  private boolean isDisowned;

  /** True once this node was a joining node. If the metadata lose it, its join was cancelled. */
  private boolean isBegun;

  /** The last line that was logged about the progress, and the time at which it was checked. */
  private String progress = "";

  private long progressNanos;
  private long attempts;

  /** Receives the result. Called on the shard. */
  public interface Listener {
    /** This node may serve clients. Called once. */
    void joined();

    /** This node was removed from the cluster and can never join again. */
    void removed();

    /**
     * This node cannot join, or has to stop.
     *
     * @param why one line for the operator
     */
    void refused(String why);
  }

  public Joining(NodeCore core, DiskCopies copies, Listener listener) {
    this.copies = copies;
    this.core = core;
    this.ring = core.ring();
    this.self = core.self();
    this.replacedNode = core.config().joining().replaceNode();
    this.listener = listener;
    this.begunNanos = core.clock().nanos();
    this.backoff = Backoff.afterRefusal(core.environment().random());
  }

  /** Starts to join. Called on the shard when the metadata log has been read. */
  public void start() {
    core.membership().onDisowned(this::disowned);
    ClusterMetadata metadata = ring.metadata();
    if (isAccepted(metadata)) {
      if (metadata.node(self.hostId()) != null && !isOutdated(metadata)) {
        serve();
      }
      joinWithNewestMetadata();
    }
  }

  private void joinWithNewestMetadata() {
    attempts++;
    // The long limit is safe: Raft resends lost requests, and soon fails without a leader.
    ring.catchUp(
        core.clock().nanos() + RetryTimeout.MAX_NANOS,
        this::join,
        failure -> {
          if (attempts % 50 == 0 && !isJoined) {
            log.info("waiting for the metadata ring: {}", failure);
          }
          retry();
        });
  }

  /**
   * The steps of a join. A step that has to wait ends this method, and the next attempt begins at
   * the top. The steps that are complete by then have no effect.
   */
  private void join() {
    ClusterMetadata metadata = ring.metadata();
    NodeInfo registered = metadata.node(self.hostId());
    JoiningNode joiningNode = metadata.joiningNodes().get(self.hostId());

    // 1. The cluster accepts this node, and has a version at which this build can serve.
    if (!isAccepted(metadata)) {
      return;
    } else if (isOutdated(metadata)) {
      raiseVersion(metadata, registered);
      return;
    } else if (SealRules.lacksSeal(metadata)) {
      change(new MetadataChange.RaiseVersion(metadata.version()));
      return;
    }

    // 2. A new node asks for tokens. If there are tables, it becomes a joining node.
    if (registered == null && joiningNode == null) {
      askForTokens(metadata);
      return;
    }

    // 3. The leader begins a change of ownership, and Transitions fetches the rows.
    if (registered == null) {
      waitForRows(metadata, Objects.requireNonNull(joiningNode));
      return;
    }

    // 4. The address, the release or the cluster version may have changed since the last start.
    NodeInfo configured = asConfigured(registered);
    if (!configured.equals(registered)) {
      change(new MetadataChange.RegisterNode(configured));
      return;
    }

    // 5. The node serves clients, as soon as it knows which of the other nodes are alive.
    isCorrecting = false;
    watchAddress();
    serve();
  }

  private void retry() {
    core.shard().schedule(backoff.nextNanos(), this::joinWithNewestMetadata);
  }

  /**
   * Reports that this node cannot join. A node that is serving already continues, and notices by
   * {@link Transitions} if it was removed.
   */
  private void refuse(String why) {
    if (isJoined) {
      log.error(
          "the cluster rejects this node's current configuration: {}. Correct quorate.yaml,"
              + " and restart this node",
          why);
    } else {
      listener.refused(why);
    }
  }

  // ---------------------------------------------------------------------------------------------
  // Step 1

  /** Returns whether this node may join. If it never may, the listener gets the reason. */
  private boolean isAccepted(ClusterMetadata metadata) {
    if (metadata.isRemoved(self.hostId())) {
      if (!isJoined) {
        listener.removed();
      }
      return false;
    }
    if (self.clusterVersion() < metadata.version()) {
      // Also stops a node that is serving: it could not decode the messages of others.
      listener.refused(metadata.tooOld("this node", self));
      return false;
    }
    NodeInfo registered = metadata.node(self.hostId());
    if (registered != null && registered.isWitness() != isWitness()) {
      refuse(
          "role: this node is a "
              + (registered.isWitness() ? "witness" : "data node")
              + " of the cluster; to change its role, remove it and let it join with an empty"
              + " data directory");
      return false;
    }
    return true;
  }

  private boolean isOutdated(ClusterMetadata metadata) {
    return !metadata.members().isEmpty()
        && metadata.version() < ClusterVersion.LAST_RELEASE
        && self.clusterVersion() > ClusterVersion.LAST_RELEASE;
  }

  /**
   * Finalizes the upgrade to the last release, if all nodes have it. Otherwise the cluster goes
   * straight to this build, also while nodes of earlier releases are down. Nodes of the last
   * release could not follow that step, so it waits for them.
   */
  private void raiseVersion(ClusterMetadata metadata, @Nullable NodeInfo registered) {
    int last = ClusterVersion.LAST_RELEASE;
    if (metadata.members().stream().allMatch(node -> node.clusterVersion() >= last)) {
      change(new MetadataChange.RaiseVersion(last));
    } else if (metadata.members().stream().noneMatch(node -> node.clusterVersion() == last)) {
      change(new MetadataChange.RaiseVersion(self.clusterVersion()));
    } else if (registered != null && registered.clusterVersion() != self.clusterVersion()) {
      change(new MetadataChange.RegisterNode(asConfigured(registered)));
    } else {
      List<Endpoint> awaited =
          metadata.members().stream()
              .filter(node -> node.clusterVersion() == last)
              .map(NodeInfo::internode)
              .toList();
      report(
          "waits for the upgrade of %s. If these nodes are lost, go back to 0.5.0 and remove them"
              .formatted(awaited));
      retry();
    }
  }

  private boolean isWitness() {
    return core.config().isWitness();
  }

  // ---------------------------------------------------------------------------------------------
  // Step 2

  private void askForTokens(ClusterMetadata metadata) {
    if (isBegun) {
      refuse(
          "joining was cancelled; restart this node to join again"
              + (core.config().joining().replaceNode() == null
                  ? ""
                  : ". If the node in replace_node has been removed, delete that key first"));
      return;
    }
    NodeInfo predecessor;
    try {
      predecessor = predecessor(metadata);
    } catch (IllegalArgumentException e) {
      refuse(
          "replace_node: "
              + e.getMessage()
              + "; if it was removed, start this node without replace_node");
      return;
    }
    NodeInfo holder = otherAtOwnAddress(metadata, predecessor);
    if (holder != null && core.isAlive(holder.hostId())) {
      retry(); // it has left the address, and has not registered that yet
    } else if (holder != null && !holder.name().isEmpty() && !self.name().isEmpty()) {
      // The names prove that this node is not that one without its disk.
      report(
          "has the last address of %s, which is down; start that node, or give this one another address"
              .formatted(holder.name()));
      retry();
    } else if (predecessor != null) {
      replace(metadata, predecessor);
    } else if (isWitness()) {
      change(new MetadataChange.RegisterNode(withTokens(List.of())));
    } else if (metadata.hasTables()
        || metadata.isChanging()
        || !metadata.joiningNodes().isEmpty()) {
      add(metadata, new JoiningNode(withTokens(chooseTokens(metadata)), null, false));
    } else {
      change(new MetadataChange.RegisterNode(withTokens(chooseTokens(metadata))));
    }
  }

  /** Returns a member that is registered at the address of this node, and will not be replaced. */
  private @Nullable NodeInfo otherAtOwnAddress(
      ClusterMetadata metadata, @Nullable NodeInfo predecessor) {
    return metadata.members().stream()
        .filter(other -> other.internode().equals(self.internode()))
        .filter(other -> predecessor == null || !other.hostId().equals(predecessor.hostId()))
        .findFirst()
        .orElse(null);
  }

  /**
   * Returns the node whose place this node takes; null if there is none. That is an earlier joining
   * node for the same place, the node that {@code replace_node} names, or the node with the same
   * name.
   *
   * @throws IllegalArgumentException if {@code replace_node} names no node
   */
  private @Nullable NodeInfo predecessor(ClusterMetadata metadata) {
    NodeInfo named =
        replacedNode != null
            ? NodeLookup.find(metadata, replacedNode)
            : metadata.members().stream().filter(this::hasOwnName).findFirst().orElse(null);
    for (JoiningNode earlier : metadata.joiningNodes().values()) {
      if ((earlier.node().internode().equals(self.internode()) && !core.isAlive(earlier.hostId()))
          || hasOwnName(earlier.node())
          || (named != null && named.hostId().equals(earlier.replaced()))) {
        return earlier.node();
      }
    }
    return named;
  }

  private boolean hasOwnName(NodeInfo other) {
    return !self.name().isEmpty() && self.name().equals(other.name());
  }

  private void add(ClusterMetadata metadata, JoiningNode joiningNode) {
    change(new MetadataChange.AddJoiningNode(joiningNode, metadata.members().size()));
  }

  private NodeInfo withTokens(List<Long> tokens) {
    return self.movedTo(self.rack(), tokens).withRaftName(core.raftNames().own().name());
  }

  private List<Long> chooseTokens(ClusterMetadata metadata) {
    return TokenAllocation.choose(
        metadata.placement().nodesAfter(), // includes nodes that are joining
        self.datacenter(),
        self.rack(),
        core.config().joining().numTokens(),
        self.datacenter().hashCode() & 0xFFFF,
        metadata.placement().allocationGoal(self.datacenter()));
  }

  /**
   * Asks for the tokens of a dead node. This node listens to gossip first, and the leader checks
   * again that the other node is dead. With {@code replace_node} an operator is there, and gets an
   * error if it lives. A node with the same name may just be shutting down, so this node waits.
   */
  private void replace(ClusterMetadata metadata, NodeInfo dead) {
    long listenedNanos = core.clock().nanos() - begunNanos;
    String node = "node " + dead.hostId() + " at " + dead.internode();
    if (core.isAlive(dead.hostId()) || listenedNanos < HEAR_NANOS) {
      if (listenedNanos < TimeUnit.MILLISECONDS.toNanos(NextChange.DEAD_MILLIS)) {
        retry();
      } else if (replacedNode != null) {
        refuse("replace_node: " + node + " is alive; stop it first");
      } else {
        report("waits for the end of " + node + ", which has its node_name; stop one of the two");
        retry();
      }
    } else if (metadata.joiningNodes().containsKey(dead.hostId())) {
      change(new MetadataChange.DropJoiningNode(dead.hostId()));
    } else if (isWitness() || dead.isWitness()) {
      refuse(
          node
              + " cannot be replaced by this node, because one of them is a witness; remove it (nodetool removenode)");
    } else if (!dead.datacenter().equals(self.datacenter())) {
      refuse(
          node + " is in data centre " + dead.datacenter() + "; only a node there can replace it");
    } else {
      add(metadata, new JoiningNode(withTokens(dead.tokens()), dead.hostId(), acceptsLoss()));
    }
  }

  private boolean acceptsLoss() {
    return replacedNode != null && core.config().joining().replaceAcceptsDataLoss();
  }

  private void change(MetadataChange change) {
    ring.change(
        change,
        core.ringDeadlineNanos(),
        Callback.of(
            outcome -> {
              switch (outcome) {
                case ChangeOutcome.Applied applied -> join();
                case ChangeOutcome.Invalid invalid when isPermanentlyInvalid(change) ->
                    refuse(invalid.message());
                case ChangeOutcome.Invalid invalid -> retry();
                case ChangeOutcome.Unchanged unchanged -> retry();
                case ChangeOutcome.Conflict conflict -> retry();
                case ChangeOutcome.AlreadyExists exists -> retry();
              }
            },
            failure -> retry()));
  }

  /** Returns whether a change will be refused even after the current changes of ownership. */
  private boolean isPermanentlyInvalid(MetadataChange change) {
    return !(change instanceof MetadataChange.DropJoiningNode
            || change instanceof MetadataChange.RaiseVersion)
        && MetadataRules.apply(ring.metadata().settled(), change) instanceof ChangeOutcome.Invalid;
  }

  // ---------------------------------------------------------------------------------------------
  // Steps 3 to 6

  private void waitForRows(ClusterMetadata metadata, JoiningNode joiningNode) {
    boolean isOutdated =
        (joiningNode.replaced() != null && joiningNode.acceptsLoss() != acceptsLoss())
            || joiningNode.node().clusterVersion() < metadata.version();
    if (isOutdated && !isBegun && metadata.transitionOf(self.hostId()) == null) {
      change(new MetadataChange.DropJoiningNode(self.hostId())); // and ask again as configured now
      return;
    }
    long now = core.clock().nanos();
    if (!isBegun || now - progressNanos >= HEAR_NANOS) {
      progressNanos = now;
      report(describe(metadata, joiningNode));
    }
    isBegun = true;
    retry();
  }

  private String describe(ClusterMetadata metadata, JoiningNode joiningNode) {
    String waits =
        NextChange.whyWaiting(metadata, joiningNode, node -> NextChange.countsAsDown(core, node));
    if (waits != null) {
      return waits;
    }
    NodeInfo replaced =
        joiningNode.replaced() == null ? null : metadata.node(joiningNode.replaced());
    if (replaced != null) {
      return "takes the place of %s: fetching its rows. Note that %s"
          .formatted(replaced.internode(), Transition.LOST_WITH_THE_DEAD);
    }
    boolean hasListened = core.clock().nanos() - begunNanos >= HEAR_NANOS;
    return metadata.nodes().stream()
        .filter(node -> hasListened && !core.isAlive(node.hostId()))
        .findFirst()
        .map(down ->
            "joins as an additional node, while "
                + down.internode()
                + " is down. To replace that node instead, run 'nodetool cluster cancel', and start"
                + " this one with replace_node: "
                + down.internode())
        .orElse("is joining: fetching the rows that it will own");
  }

  /** Logs the progress of this node if it has changed. */
  private void report(String now) {
    if (!now.equals(progress)) {
      progress = now;
      log.info("node {} {}", self.hostId(), now);
    }
  }

  /** Returns this node with its present configuration. Only operators change rack and tokens. */
  private NodeInfo asConfigured(NodeInfo registered) {
    if (!isWitness() && !registered.rack().equals(self.rack())) {
      log.warn(
          "this node is in rack {}, not in {} as configured; to move it, use 'nodetool cluster"
              + " commit move --rack'",
          registered.rack(),
          self.rack());
      return withTokens(registered.tokens()).movedTo(registered.rack(), registered.tokens());
    }
    return withTokens(registered.tokens());
  }

  /** Starts to compare the address of this node in the metadata with its own. */
  private void watchAddress() {
    if (!isRegistered) {
      isRegistered = true;
      ring.onNodes(_ -> core.shard().execute(this::checkAddress));
    }
  }

  /** Corrects the address of this node in the metadata. A late change may bring an old one back. */
  private void checkAddress() {
    NodeInfo registered = ring.metadata().node(self.hostId());
    if (isCorrecting || registered == null || registered.internode().equals(self.internode())) {
      return;
    }
    isCorrecting = true;
    retry();
  }

  /**
   * Handles a member's report that this node was removed. The metadata ring has the last word, and
   * gets a moment to find this node. Without the ring the node stops, but records nothing on its
   * disk.
   */
  private void disowned(NodeAddress sender) {
    if (isDisowned || ring.ordered().memberAt(sender) == null) {
      return;
    }
    isDisowned = true;
    steps()
        .sleep(HEAR_NANOS)
        .then(core.catchUp())
        .run(() -> isDisowned = false)
        .ifFailed(_ -> {
          if (!isHandingOver()) {
            listener.removed();
          }
        })
        .start(core.shard());
  }

  /** Returns whether this node is leaving by itself, and still has to pass on its hints. */
  private boolean isHandingOver() {
    Transition own = ring.metadata().transitionOf(self.hostId());
    boolean isAtLastStep =
        own != null
            && own.kind() == Transition.Kind.LEAVE
            && own.step() == Transition.Step.READ_NEW;
    return core.life().isNormal() && (isAtLastStep || ring.ordered().isRemoved(self.hostId()));
  }

  private void serve() {
    if (!isJoined) {
      isJoined = true;
      serveWhenOthersKnown();
    }
  }

  /**
   * Waits for the status of the other nodes before serving. Otherwise this node would consider them
   * down, and refuse requests at QUORUM.
   */
  private void serveWhenOthersKnown() {
    if (ring.ordered().isRemoved(self.hostId())) {
      return; // Transitions records that on disk, and stops this node
    }
    boolean heard =
        ring.metadata().members().stream().map(NodeInfo::hostId).allMatch(core::isAlive);
    boolean hasWaited = core.clock().nanos() - begunNanos >= HEAR_NANOS && !copies.isContested();
    if (!isDisowned && (heard || hasWaited)) {
      listener.joined();
    } else {
      core.shard().schedule(HEAR_PAUSE_NANOS, this::serveWhenOthersKnown);
    }
  }
}
