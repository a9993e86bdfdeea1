package io.quorate.node;

import static io.quorate.environment.Procedure.NOTHING;
import static io.quorate.environment.Procedure.steps;

import io.quorate.coordinator.RingCoordinator;
import io.quorate.coordinator.index.ViewIndex;
import io.quorate.environment.Callback;
import io.quorate.environment.Endpoint;
import io.quorate.environment.Environment;
import io.quorate.environment.Messaging;
import io.quorate.environment.Procedure;
import io.quorate.environment.Shard;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.node.access.LoginStart;
import io.quorate.node.clients.Queries;
import io.quorate.node.config.AccessConfig;
import io.quorate.node.config.NodeConfig;
import io.quorate.node.core.NodeCore;
import io.quorate.node.core.RaftMetadataRing;
import io.quorate.node.keys.BackupKeys;
import io.quorate.node.keys.Encryption;
import io.quorate.node.ownership.Joining;
import io.quorate.node.state.Lifecycle;
import io.quorate.node.state.NodeService;
import io.quorate.node.state.NodeState;
import io.quorate.node.state.ServiceGroup;
import io.quorate.node.state.Tasks;
import io.quorate.raft.RaftNode;
import io.quorate.raft.RingSuperseded;
import io.quorate.sstable.StorageEngine;
import io.quorate.sstable.table.StorageTask;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A node that has read its disk. Takes part in gossip and in the metadata ring, joins the cluster,
 * serves clients, and leaves or stops.
 *
 * <p>Private methods run on the first shard, as do gossip, the metadata ring and the delivery of
 * hints. Public methods are safe for concurrent use.
 */
public final class RunningNode {
  private static final Logger log = LoggerFactory.getLogger(RunningNode.class);

  /**
   * Time limit of a leaving node for handing over its vote, and then its batches and hints. The
   * hints of writes at ANY have no limit.
   */
  private static final long HAND_OVER_NANOS = TimeUnit.SECONDS.toNanos(60);

  /** Time limit for handing over the hints and batches that arrived while this node was leaving. */
  private static final long LAST_HAND_OVER_NANOS = TimeUnit.SECONDS.toNanos(10);

  private static final long DRAIN_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
  private static final long LOAD_EVERY_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final Environment environment;
  private final Shard shard;
  private final NodeConfig config;
  private final Lifecycle life;
  private final NodeParts parts;
  private final NodeCore node;
  private final IdentityFile identityFile;
  private final Events events = new Events();

  /** Host IDs that were removed from gossip. */
  private final Set<UUID> forgotten = new TreeSet<>();

  /** The views that gossip reports as built. */
  private List<UUID> builtViews = List.of();

  RunningNode(Function<Assembly.Events, NodeParts> assembly, IdentityFile identityFile) {
    this.parts = assembly.apply(events);
    this.node = parts.core();
    this.identityFile = identityFile;
    this.environment = node.environment();
    this.shard = node.shard();
    this.config = node.config();
    this.life = node.life();
  }

  // ---------------------------------------------------------------------------------------------
  // Start

  /** Reads the log of the metadata. Only then does this node know its cluster, and meet others. */
  void start() {
    try {
      for (NodeFeature feature : parts.features()) {
        feature.start();
      }
    } catch (IOException e) {
      life.fail(String.valueOf(e.getMessage()));
      return;
    }
    life.enter(NodeState.JOINING);
    parts.data().hints().targetAlive(node.hostId()); // gossip reports only the other nodes
    parts
        .data()
        .hints()
        .open(failure -> life.fail("cannot use the hints directory: " + failure.getMessage()));
    node.ring().onNodes(this::followNodes);
    node.ring()
        .onMetadata(metadata ->
            node.membership()
                .updateSelf(self ->
                    self.withSchemaVersion(metadata.schemaVersion())
                        .withMetadataEpoch(metadata.epoch())));
    node.ring().onMetadata(_ -> publishBuiltViews());
    parts.metadataRing().votingRight().follow();

    raft().start();
    publishLoad();
  }

  private void listenToNodes() throws IOException {
    environment
        .messaging()
        .start(
            new Messaging.Identity(
                config.clusterName(),
                () -> node.ring().ordered().clusterId(),
                node.hostId(),
                environment.random().nextLong(),
                new Endpoint(config.addresses().listen(), config.addresses().internodePort()),
                config.internode(),
                config.security().tls().internode(),
                parts.identity()),
            node.internode().receiver());
  }

  /** Gives gossip the addresses of the other nodes, and forgets the nodes that were removed. */
  private void followNodes(ClusterMetadata metadata) {
    node.membership().contacts(metadata.nodes().stream().map(NodeInfo::address).toList());
    for (UUID gone : metadata.removed()) {
      if (!gone.equals(node.hostId()) && forgotten.add(gone)) {
        node.membership().forget(gone);
        parts.data().hints().targetAlive(gone); // delivers its hints to the present owners
      }
    }
  }

  /** Publishes this node's load and metadata epoch by gossip. */
  private void publishLoad() {
    parts
        .watch()
        .check(
            node.engine(),
            () -> {
              long load = parts.watch().metrics().tableBytes();
              node.membership().updateSelf(self -> self.withLoadBytes(load));
            });
    publishBuiltViews();
    shard.schedule(LOAD_EVERY_NANOS, this::publishLoad);
  }

  private void publishBuiltViews() {
    List<UUID> built =
        node.metadata().keyspaces().stream()
            .flatMap(keyspace -> keyspace.views().stream())
            .filter(view ->
                parts.data().coordinator().isBuilt(view.stored(), new ViewIndex(view.keys())))
            .map(TableMetadata::id)
            .toList();
    if (!built.equals(builtViews)) {
      builtViews = built;
      node.membership().updateSelf(self -> self.withBuiltViews(built));
    }
  }

  /** Starts the parts that follow the metadata, whose log has been read, and joins the cluster. */
  private void join() {
    try {
      if (!config.isAlone()) {
        listenToNodes();
      }
    } catch (IOException e) {
      life.fail(String.valueOf(e.getMessage()));
      return;
    }
    node.membership().start(config.seeds());
    parts.data().clock().start();
    RaftMetadataRing ring = node.ring();
    parts.metadataRing().votingRight().logLoaded();
    services(ServiceGroup::metadataServices).forEach(NodeService::start);
    Joining joining = new Joining(node, parts.identity().copies(), events);
    ring.whenPublished(() -> {
      int nodes = ring.metadata().members().size();
      if (config.isAlone() && nodes > 1) {
        life.fail(
            "'seeds: none' is for a cluster with a single node, but this node's cluster has "
                + nodes
                + " nodes: name some of them in seeds");
      } else {
        joining.start();
      }
    });
  }

  private Stream<NodeService> services(Function<ServiceGroup, List<NodeService>> phase) {
    return parts.serviceGroups().stream().map(phase).flatMap(List::stream);
  }

  private void serve() {
    if (life.state() != NodeState.JOINING) {
      return; // stopped meanwhile
    }
    UUID hostId = node.hostId();
    if (config.isWitness()) {
      life.started();
      log.info("node {} is a witness of the metadata ring", hostId);
      return;
    }

    try {
      parts.clients().server().listen();
    } catch (IOException e) {
      life.fail(String.valueOf(e.getMessage()));
      return;
    }
    life.started();
    log.info("node {} serves clients at {}", hostId, node.self().nativeTransport());
    if (parts.access().logins() == null && !AccessConfig.isLoopback(config.addresses().listen())) {
      log.warn(
          "no login is needed: everyone who can reach this node may do everything. Turn logins on if the network is not trusted");
    }
    services(ServiceGroup::dataServices).forEach(NodeService::start);
  }

  // ---------------------------------------------------------------------------------------------
  // End

  /**
   * Stops accepting requests and flushes, or waits for the drain that is under way. The node keeps
   * running for administration.
   */
  private Procedure drain() {
    if (life.isDraining()) {
      return steps().until(() -> life.state() != NodeState.DRAINING, DRAIN_POLL_NANOS);
    }
    life.enter(NodeState.DRAINING);
    raft().handOver();
    node.membership().stop();
    return steps()
        .await(parts.clients().server()::drain)
        .await(this::drainEngine)
        .then(parts.identity().copies()::markLastWrites)
        .run(life::drained);
  }

  private void drainEngine(Runnable ended) {
    node.engine().drain(Callback.ended(ended));
  }

  /** Drains and stops the node. {@code done} is called when all data is on disk. */
  void stop(Runnable done) {
    List<NodeService> services =
        Stream.concat(
                services(ServiceGroup::metadataServices), services(ServiceGroup::dataServices))
            .toList();
    Procedure stop =
        steps()
            .then(this::drain)
            .run(raft()::stop)
            .then(parts.identity().copies()::markLastWrites)
            .await(parts.data().hints()::stop)
            .run(environment.messaging()::stop)
            .run(() -> life.enter(NodeState.STOPPED))
            .forEach(services.reversed(), service -> steps().await(service::stop))
            .forEach(parts.features().reversed(), NodeFeature::stop)
            .await(node.engine()::close)
            .run(() -> parts.access().audit().close(done));
    shard.execute(() -> stop.start(shard));
  }

  private final class Events implements Assembly.Events {
    @Override
    public void metadataLogRead() {
      join();
    }

    @Override
    public void drain(Runnable done) {
      shard.execute(() -> steps().then(RunningNode.this::drain).run(done).start(shard));
    }

    @Override
    public void joined() {
      LoginStart logins = config.isWitness() ? null : parts.access().logins();
      node.worker()
          .start(
              steps()
                  .then(this::checkRemovedKeys)
                  .then(logins == null ? NOTHING : logins.ensureSuperuser(life::passwordGenerated))
                  .run(() -> parts.data().clock().whenSynchronised(RunningNode.this::serve)));
    }

    /** Only the metadata know the keys of the backups in S3. */
    private Procedure checkRemovedKeys() {
      Encryption encryption = parts.encryption();
      return encryption == null || !encryption.hasRemovedKeys()
          ? NOTHING
          : steps()
              .on(
                  environment.background().serial("encryption"),
                  new BackupKeys(
                          encryption,
                          node.hostId(),
                          () -> node.config().backups(),
                          () -> node.metadata().backups())
                      ::checkRemoved)
              .ifFailed(life::fail);
    }

    @Override
    public void removed() {
      refused(NodeIdentity.removed(node.hostId()));
    }

    /** Stops a node that the cluster refuses. A node that is serving already is drained. */
    @Override
    public void refused(String why) {
      if (life.isNormal()) {
        log.error("this node has to stop: {}", why);
        RunningNode.this.drain().run(() -> life.enter(NodeState.STOPPED)).start(shard);
      } else if (!life.isDraining()) {
        life.fail(why);
      }
    }

    @Override
    public void ringFailed(Throwable cause) {
      if (cause instanceof RingSuperseded) {
        // This node's metadata belong to a superseded ring: it must stop serving.
        leave();
      } else if (life.isNormal()) {
        // Requests continue with the current schema. Only the part in the metadata ring ends.
        log.error(
            "this node no longer takes part in the metadata ring; restart it to retry: {}",
            cause.getMessage());
      } else {
        life.fail("cannot use the metadata log: " + cause.getMessage());
      }
    }

    /** Hands this node's vote, batches and hints over to other nodes. */
    @Override
    public Procedure beforeLeaving() {
      return parts
          .metadataRing()
          .votingRight()
          .awaitVoteTransfer(node.clock().nanos() + HAND_OVER_NANOS)
          .then(() -> handOver(HAND_OVER_NANOS, Long.MAX_VALUE));
    }

    @Override
    public void left() {
      leave();
    }
  }

  /**
   * Hands over the batches and hints of this node, which cannot deliver them after it has left.
   *
   * @param lastDeadlineNanos the end of the wait for the writes that no other node has
   */
  private Procedure handOver(long graceNanos, long lastDeadlineNanos) {
    long deadlineNanos = node.clock().nanos() + graceNanos;
    return steps()
        .await(ended ->
            parts.data().batches().replay().finish(shard, deadlineNanos, lastDeadlineNanos, ended))
        .await(ended -> parts.data().hints().handOver(deadlineNanos, lastDeadlineNanos, ended));
  }

  /**
   * Handles the removal of this node from the cluster. Records it on disk first, so that the node
   * never serves its data again after a restart, even if it cannot reach the metadata ring.
   */
  private void leave() {
    steps()
        .io(identityFile::leave)
        .ifFailed(why ->
            log.error(
                "cannot record on disk that this node has left the cluster; do not start it"
                    + " again: {}",
                why))
        .then(this::stopServing)
        .start(shard);
  }

  private Procedure stopServing() {
    UUID hostId = node.hostId();
    if (life.state() == NodeState.JOINING) {
      life.fail(NodeIdentity.removed(hostId));
      return NOTHING;
    }
    log.info("node {} has left the cluster and no longer serves requests", hostId);
    boolean isOfThisRing = node.metadata().isRemoved(hostId);
    if (!life.isNormal() || !isOfThisRing || config.isWitness()) {
      return drain().run(life::left);
    }
    life.enter(NodeState.DRAINING);
    raft().handOver();
    return steps()
        .await(parts.clients().server()::drain)
        // Writes that have been acknowledged may still wait for a replica and then create a hint.
        .sleep(node.settings().writeEndNanos())
        .then(() -> handOver(LAST_HAND_OVER_NANOS, node.clock().nanos() + HAND_OVER_NANOS))
        .run(node.membership()::stop)
        .await(this::drainEngine)
        .forEach(parts.features(), NodeFeature::beforeLeaving)
        .run(life::left);
  }

  // ---------------------------------------------------------------------------------------------
  // For checkers and tests

  /** Returns the parts of this node. */
  public NodeParts parts() {
    return parts;
  }

  public NodeCore core() {
    return node;
  }

  /** Returns the entry point for CQL requests, for simulated clients, which have no connection. */
  public Queries queries() {
    return parts.clients().queries();
  }

  public NodeState state() {
    return life.state();
  }

  /** Returns the coordinator of this node's requests. */
  public RingCoordinator coordinator() {
    return parts.data().coordinator();
  }

  /** Returns the storage of this node. */
  public StorageEngine engine() {
    return node.engine();
  }

  /** Returns the running tasks and the most recent ones that have ended. */
  public List<StorageTask> tasks() {
    return node.tasks().all().stream().map(Tasks.Task::work).toList();
  }

  /** Returns this node's member of the metadata ring. */
  public RaftNode raft() {
    return node.ring().raft();
  }
}
