package io.quorate.node.ownership;

import io.quorate.environment.Answer;
import io.quorate.environment.Backoff;
import io.quorate.environment.Environment;
import io.quorate.environment.Shard;
import io.quorate.metadata.ChangeOutcome;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.NodeInfo;
import io.quorate.metadata.TokenAllocation;
import io.quorate.metadata.Transition;
import io.quorate.node.metadata.FeatureSwitch;
import io.quorate.node.metadata.NodeLookup;
import io.quorate.node.metadata.RaftMetadataRing;
import java.util.List;
import java.util.SortedSet;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The join of this node to its cluster. {@link #join} has all steps, in their order.
 *
 * <p>A node that the metadata contain already joins again at each start. It serves clients at once,
 * even without a majority of the metadata ring, since data requests do not need one.
 *
 * <p>Owned by the metadata ring's shard.
 */
public final class Joining {
  private static final Logger log = LoggerFactory.getLogger(Joining.class);
  private static final long ATTEMPT_NANOS = TimeUnit.SECONDS.toNanos(5);

  /**
   * Time to listen to gossip before a node counts as dead; longer than the failure detector needs.
   */
  private static final long LISTEN_NANOS = TimeUnit.SECONDS.toNanos(10);

  /** Time in which a starting node gets the status of all live nodes. */
  private static final long HEAR_NANOS = TimeUnit.SECONDS.toNanos(2);

  private static final long HEAR_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  private final Environment environment;
  private final Shard shard;
  private final RaftMetadataRing ring;
  private final NodeInfo self;
  private final int tokenCount;
  private final @Nullable String replacedNode;
  private final Predicate<UUID> alive;
  private final Listener listener;
  private final long begunNanos;
  private final Backoff backoff;
  private boolean isJoined;

  /** True once the metadata have contained this node at its own address. */
  private boolean isRegistered;

  /** True once another process has registered the identity of this node. */
  private boolean isSuperseded;

  /** True if a transition for this node was started. If it disappears, it was cancelled. */
  private boolean isBegun;

  /**
   * The change of ownership that this node has to wait for, and the epoch at which that was
   * checked.
   */
  private String waitingFor = "";

  private long waitingAtEpoch = -1;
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

  /**
   * @param self this node as configured, without tokens
   * @param tokenCount number of tokens of a new node; 0 for a witness
   * @param replacedNode host ID or address of a dead node that this node replaces; null for none
   * @param alive returns whether a node is considered alive
   */
  public Joining(
      Environment environment,
      Shard shard,
      RaftMetadataRing ring,
      NodeInfo self,
      int tokenCount,
      @Nullable String replacedNode,
      Predicate<UUID> alive,
      Listener listener) {
    this.environment = environment;
    this.shard = shard;
    this.ring = ring;
    this.self = self;
    this.tokenCount = tokenCount;
    this.replacedNode = replacedNode;
    this.alive = alive;
    this.listener = listener;
    this.begunNanos = environment.clock().nanos();
    this.backoff = Backoff.afterRefusal(environment.random());
  }

  /** Starts to join. Called on the shard when the metadata log has been read. */
  public void start() {
    ClusterMetadata metadata = ring.metadata();
    if (isAccepted(metadata)) {
      if (metadata.node(self.hostId()) != null) {
        serve();
      }
      joinWithNewestMetadata();
    }
  }

  private void joinWithNewestMetadata() {
    attempts++;
    ring.catchUp(
        environment.clock().nanos() + ATTEMPT_NANOS,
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
    Transition joining = metadata.transitionOf(self.hostId());

    // 1. The cluster accepts this node.
    if (!isAccepted(metadata)) {
      return;
    }

    // 2. A new node asks for tokens. If there are tables, this begins a change of ownership.
    if (registered == null && joining == null) {
      askForTokens(metadata);
      return;
    }

    // 3. Transitions fetches the rows of these tokens. Then the metadata contain the node.
    if (registered == null) {
      waitForRows();
      return;
    }

    // 4. The address, the release or the features may have changed since the last start.
    NodeInfo configured = asConfigured(registered);
    if (!configured.equals(registered)) {
      change(new MetadataChange.RegisterNode(configured));
      return;
    }

    // 5. A new cluster enables its features. Until then it would refuse to use them.
    if (!isJoined && FeatureSwitch.firstDue(metadata, self.features()).isPresent()) {
      shard.schedule(HEAR_PAUSE_NANOS, this::join);
      return;
    }

    // 6. The node serves clients, as soon as it knows which of the other nodes are alive.
    watchAddress();
    serve();
  }

  private void retry() {
    shard.schedule(backoff.nextNanos(), this::joinWithNewestMetadata);
  }

  /**
   * Reports that this node cannot join. A node that is serving already continues, and notices by
   * {@link Transitions} if it was removed.
   */
  private void refuse(String why) {
    if (isJoined) {
      log.error("the cluster refuses the present configuration of this node: {}", why);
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
    SortedSet<String> missing = FeatureSwitch.missing(metadata, self.features());
    if (!missing.isEmpty()) {
      // Also stops a node that is serving: it could not decode the messages of others.
      listener.refused(ClusterMetadata.lacking("this node", missing));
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

  private boolean isWitness() {
    return tokenCount == 0;
  }

  // ---------------------------------------------------------------------------------------------
  // Step 2

  private void askForTokens(ClusterMetadata metadata) {
    if (isBegun) {
      refuse("joining was cancelled; restart this node to join again");
    } else if (waitingAtEpoch == metadata.epoch()) {
      retry(); // nothing has changed since the last check
    } else if (replacedNode != null) {
      replace(metadata, replacedNode);
    } else if (isWitness()) {
      change(new MetadataChange.RegisterNode(self));
    } else {
      NodeInfo newcomer = withTokens(chooseTokens(metadata));
      if (metadata.hasTables() || metadata.isChanging()) {
        beginUnlessBlocked(
            metadata,
            new MetadataChange.BeginTransition(Transition.Kind.JOIN, newcomer, null, false));
      } else {
        change(new MetadataChange.RegisterNode(newcomer));
      }
    }
  }

  private NodeInfo withTokens(List<Long> tokens) {
    return self.movedTo(self.rack(), tokens);
  }

  private List<Long> chooseTokens(ClusterMetadata metadata) {
    return TokenAllocation.choose(
        metadata.nodesAfter(), // includes nodes that are joining
        self.datacenter(),
        self.rack(),
        tokenCount,
        self.datacenter().hashCode() & 0xFFFF,
        metadata.allocationGoal(self.datacenter()));
  }

  /**
   * Asks for the tokens of a dead node. Listens to gossip for a while first, to make sure that the
   * node is dead.
   */
  private void replace(ClusterMetadata metadata, String replaced) {
    NodeInfo dead;
    try {
      dead = NodeLookup.find(metadata, replaced);
    } catch (IllegalArgumentException e) {
      refuse(
          "replace_node: "
              + e.getMessage()
              + "; if it was removed, start this node without replace_node");
      return;
    }
    if (environment.clock().nanos() - begunNanos < LISTEN_NANOS) {
      retry();
      return;
    }
    if (alive.test(dead.hostId())) {
      refuse(
          "replace_node: node "
              + dead.hostId()
              + " at "
              + dead.internode()
              + " is alive; stop it first");
      return;
    }
    beginUnlessBlocked(
        metadata,
        new MetadataChange.BeginTransition(
            Transition.Kind.REPLACE, withTokens(dead.tokens()), dead.hostId(), false));
  }

  /**
   * Starts a transition, since there may be rows that this node has to fetch before it owns them.
   * Waits for overlapping changes.
   */
  private void beginUnlessBlocked(ClusterMetadata metadata, MetadataChange.BeginTransition begin) {
    String waitsFor = metadata.waitsFor(begin);
    if (waitsFor != null) {
      if (!waitsFor.equals(waitingFor)) {
        log.info("{} of this node waits for {}", begin.kind(), waitsFor);
      }
      waitingFor = waitsFor;
      waitingAtEpoch = metadata.epoch();
      retry();
      return;
    }
    change(begin);
  }

  private void change(MetadataChange change) {
    ring.change(
        change,
        environment.clock().nanos() + ATTEMPT_NANOS,
        Answer.of(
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
    return ring.metadata().settled().apply(change) instanceof ChangeOutcome.Invalid;
  }

  // ---------------------------------------------------------------------------------------------
  // Steps 3 to 6

  private void waitForRows() {
    if (!isBegun) {
      log.info("node {} is joining: fetching the rows that it will own", self.hostId());
    }
    isBegun = true;
    retry();
  }

  /** Returns this node with its present configuration. Only operators change rack and tokens. */
  private NodeInfo asConfigured(NodeInfo registered) {
    if (!isWitness() && !registered.rack().equals(self.rack())) {
      log.warn(
          "this node is in rack {}, not in {} as configured; to move it, use 'nodetool cluster"
              + " commit move --rack'",
          registered.rack(),
          self.rack());
      return self.movedTo(registered.rack(), registered.tokens());
    }
    return withTokens(registered.tokens());
  }

  /** Starts to compare the address of this node in the metadata with its own. */
  private void watchAddress() {
    if (!isRegistered) {
      isRegistered = true;
      ring.onMetadata(newer -> shard.execute(() -> checkAddress(newer)));
    }
  }

  /**
   * Stops this node if its identity was registered at another address. Then another process uses a
   * copy of its data directory. The two would count as one replica, and each would miss writes.
   */
  private void checkAddress(ClusterMetadata metadata) {
    NodeInfo registered = metadata.node(self.hostId());
    if (!isSuperseded && registered != null && !registered.internode().equals(self.internode())) {
      isSuperseded = true;
      listener.refused(
          "another process runs with this node's identity at "
              + registered.internode()
              + "; each node needs a data directory of its own");
    }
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
    boolean heard =
        ring.metadata().members().stream()
            .map(NodeInfo::hostId)
            .allMatch(node -> node.equals(self.hostId()) || alive.test(node));
    if (heard || environment.clock().nanos() - begunNanos >= HEAR_NANOS) {
      listener.joined();
    } else {
      shard.schedule(HEAR_PAUSE_NANOS, this::serveWhenOthersKnown);
    }
  }
}
