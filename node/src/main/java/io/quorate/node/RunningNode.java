package io.quorate.node;

import io.quorate.coordinator.RingCoordinator;
import io.quorate.cql.QueryProcessor;
import io.quorate.environment.Answer;
import io.quorate.environment.Endpoint;
import io.quorate.environment.Environment;
import io.quorate.environment.FileFailure;
import io.quorate.environment.Messaging;
import io.quorate.environment.Shard;
import io.quorate.hintedhandoff.HintStats;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.NodeInfo;
import io.quorate.node.admin.AdminPort;
import io.quorate.node.admin.Encryption;
import io.quorate.node.canary.CanaryReport;
import io.quorate.node.config.AccessConfig;
import io.quorate.node.config.NodeConfig;
import io.quorate.node.config.ReleaseVersion;
import io.quorate.node.metadata.FeatureSwitch;
import io.quorate.node.metadata.MetadataRecovery;
import io.quorate.node.metadata.MetadataVoters;
import io.quorate.node.metadata.RaftMetadataRing;
import io.quorate.node.monitor.AdministeredNode;
import io.quorate.node.monitor.Alert;
import io.quorate.node.monitor.ConnectedClient;
import io.quorate.node.monitor.Problem;
import io.quorate.node.monitor.ProblemWatch;
import io.quorate.node.monitor.ShardStats;
import io.quorate.node.monitor.StorageWatch;
import io.quorate.node.monitor.Tasks;
import io.quorate.node.monitor.TlsStatus;
import io.quorate.node.ownership.Joining;
import io.quorate.node.ownership.Transitions;
import io.quorate.node.repair.RepairCounters;
import io.quorate.raft.PeerId;
import io.quorate.raft.RaftNode;
import io.quorate.raft.RingSuperseded;
import io.quorate.sstable.StorageEngine;
import io.quorate.sstable.table.StorageTask;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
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

  /** Time limit of a leaving node for handing over its vote, and then its batches and hints. */
  private static final long HAND_OVER_NANOS = TimeUnit.SECONDS.toNanos(60);

  /** Time limit for handing over the hints and batches that arrived while this node was leaving. */
  private static final long LAST_HAND_OVER_NANOS = TimeUnit.SECONDS.toNanos(10);

  private static final long LOAD_EVERY_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final Environment environment;
  private final Shard shard;
  private final NodeConfig config;
  private final Lifecycle life;
  private final NodeParts parts;
  private final Tasks tasks;
  private final StorageWatch watch;
  private final KeyReloader tlsKeys;
  private final Transitions transitions;
  private final ProblemWatch problemWatch;
  private final AdminPort admin;

  /** Host IDs that were removed from gossip. */
  private final Set<UUID> forgotten = new TreeSet<>();

  RunningNode(
      Environment environment,
      NodeConfig config,
      Lifecycle life,
      NodeParts parts,
      Tasks tasks,
      StorageWatch watch,
      KeyReloader tlsKeys) {
    this.environment = environment;
    this.shard = environment.shards().get(0);
    this.config = config;
    this.life = life;
    this.parts = parts;
    this.tasks = tasks;
    this.watch = watch;
    this.tlsKeys = tlsKeys;
    this.transitions =
        new Transitions(
            environment,
            shard,
            parts.self().hostId(),
            parts.ring(),
            parts.streamings(),
            new ChangingOwner());
    AdministeredNode administered = administered();
    this.problemWatch = new ProblemWatch(environment, administered);
    this.admin = new AdminPort(environment, config.adminHostNames(), administered, problemWatch);
  }

  private AdministeredNode administered() {
    return new AdministeredNode(
        new AdministeredNode.Settings(
            config.clusterName(),
            ReleaseVersion.OWN,
            parts.identity().generation(),
            config.numTokens(),
            config.dataDirectory(),
            config.backupDirectory(),
            config.streamBytesPerSecond(),
            config.metadataTimeoutMillis()),
        new AdministeredServer(),
        parts.self(),
        parts.engine(),
        parts.ring(),
        parts.raft(),
        parts.recovery(),
        parts.internode(),
        parts.membership(),
        parts.clock(),
        parts.coordinator(),
        transitions,
        parts.rebuild(),
        parts.repairs(),
        parts.rounds(),
        tasks,
        watch,
        parts.encryption(),
        parts.canaries().report(),
        parts.logins() == null ? null : parts.logins().authenticator(),
        parts.audit());
  }

  // ---------------------------------------------------------------------------------------------
  // Start

  /** Connects this node with the others. It joins when it has read the log of the metadata. */
  void start() {
    try {
      if (!config.isAlone()) {
        listenToNodes();
      }
      admin.listen(
          new Endpoint(config.listenAddress(), config.adminPort()),
          config.security().tls().admin());
    } catch (IOException e) {
      life.fail(String.valueOf(e.getMessage()));
      return;
    }
    life.enter(NodeState.JOINING);
    parts.membership().start(config.seeds());
    parts.hints().targetAlive(parts.self().hostId()); // gossip reports only the other nodes
    parts
        .hints()
        .open(failure -> life.fail("cannot use the hints directory: " + failure.getMessage()));
    parts.ring().onMetadata(this::followMetadata);
    parts.votingRight().follow();
    parts.ringEvents().handle(this::join, this::ringFailed);
    parts.raft().start();
    parts.clock().start();
    publishLoad();
  }

  private void listenToNodes() throws IOException {
    environment
        .messaging()
        .start(
            new Messaging.Identity(
                config.clusterName(),
                new Endpoint(config.listenAddress(), config.internodePort()),
                config.internode(),
                config.security().tls().internode()),
            parts.internode().receiver());
  }

  /**
   * Publishes the schema version by gossip, keeps the addresses of the other nodes, and forgets the
   * nodes that were removed.
   */
  private void followMetadata(ClusterMetadata metadata) {
    parts.membership().updateSelf(self -> self.withSchemaVersion(metadata.schemaVersion()));
    parts.membership().contacts(metadata.nodes().stream().map(NodeInfo::internode).toList());
    for (UUID gone : metadata.removed()) {
      if (!gone.equals(parts.self().hostId()) && forgotten.add(gone)) {
        parts.membership().forget(gone);
        parts.hints().targetAlive(gone); // delivers its hints to the present owners
      }
    }
  }

  /** Publishes this node's load and metadata epoch by gossip, and looks for problems. */
  private void publishLoad() {
    long epoch = parts.ring().metadata().epoch();
    watch.look(
        parts.engine(),
        () -> {
          long load = watch.figures().tableBytes();
          parts.membership().updateSelf(self -> self.withLoadBytes(load).withMetadataEpoch(epoch));
        });
    problemWatch.look();
    shard.schedule(LOAD_EVERY_NANOS, this::publishLoad);
  }

  /** Starts the parts that follow the metadata, whose log has been read, and joins the cluster. */
  private void join() {
    RaftMetadataRing ring = parts.ring();
    parts.votingRight().logLoaded();
    if (parts.logins() != null) {
      parts.logins().catchUp();
    }
    transitions.start();
    new MetadataVoters(environment, shard, ring, parts.raft(), config.voterPolicy()).start();
    new FeatureSwitch(environment, shard, ring, parts.raft(), parts.self().features()).start();
    Joining joining =
        new Joining(
            environment,
            shard,
            ring,
            parts.self(),
            config.isWitness() ? 0 : config.numTokens(),
            config.replaceNode(),
            parts.membership()::isAlive,
            new JoinListener());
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

  private final class JoinListener implements Joining.Listener {
    @Override
    public void joined() {
      Runnable serve = () -> parts.clock().whenSynchronised(RunningNode.this::serve);
      if (parts.logins() == null || config.isWitness()) {
        serve.run();
      } else {
        parts.logins().ensureSuperuser(life::passwordGenerated, serve);
      }
    }

    @Override
    public void removed() {
      RunningNode.this.refused(NodeIdentity.removed(parts.self().hostId()));
    }

    @Override
    public void refused(String why) {
      RunningNode.this.refused(why);
    }
  }

  private void serve() {
    if (life.state() != NodeState.JOINING) {
      return; // stopped meanwhile
    }
    String oldData = parts.rounds().oldData();
    if (oldData != null) {
      life.fail(oldData);
      return;
    }
    UUID hostId = parts.self().hostId();
    if (config.isWitness()) {
      life.started();
      log.info("node {} is a witness of the metadata ring", hostId);
      return;
    }
    parts.batches().start();
    try {
      parts.clients().listen();
    } catch (IOException e) {
      life.fail(String.valueOf(e.getMessage()));
      return;
    }
    life.started();
    log.info("node {} serves clients at {}", hostId, parts.self().nativeTransport());
    if (parts.logins() == null && !AccessConfig.isLoopback(config.listenAddress())) {
      log.warn("no login is needed: everyone who can reach this node may do everything");
    }
    BooleanSupplier isServing = () -> life.state() == NodeState.NORMAL;
    parts.rounds().start(isServing, this::refused);
    parts.damagedRows().start(isServing);
    parts.damagedRegisters().start(isServing);
    if (config.canaryIntervalMillis() > 0) {
      parts
          .canaries()
          .start(TimeUnit.MILLISECONDS.toNanos(config.canaryIntervalMillis()), isServing);
    }
  }

  /** Opens the port for clients after an administrator has closed it. */
  private void acceptClients(Runnable done, Consumer<String> refused) {
    if (config.isWitness()) {
      refused.accept("this node is a witness, which serves no clients");
      return;
    }
    if (life.state() != NodeState.NORMAL) {
      refused.accept("this node is " + life.state() + "; it serves clients after a restart");
      return;
    }
    try {
      parts.clients().listen();
    } catch (IOException e) {
      refused.accept(String.valueOf(e.getMessage()));
      return;
    }
    done.run();
  }

  // ---------------------------------------------------------------------------------------------
  // End

  /** Stops a node that the cluster refuses. A node that is serving already is drained. */
  private void refused(String why) {
    if (isDraining()) {
      return; // it stops already
    }
    if (life.state() != NodeState.NORMAL) {
      life.fail(why);
      return;
    }
    log.error("this node has to stop: {}", why);
    drain(() -> life.enter(NodeState.STOPPED));
  }

  private void ringFailed(Throwable cause) {
    if (cause instanceof RingSuperseded) {
      // This node's metadata belong to a superseded ring: it must stop serving.
      leave();
    } else if (life.state() == NodeState.NORMAL) {
      // Requests continue with the current schema. Only this node's part in the metadata ring ends.
      log.error(
          "this node no longer takes part in the metadata ring; restart it to retry: {}",
          cause.getMessage());
    } else {
      life.fail("cannot use the metadata log: " + cause.getMessage());
    }
  }

  private boolean isDraining() {
    return switch (life.state()) {
      case DRAINING, DRAINED, DECOMMISSIONED -> true;
      case STARTING, JOINING, NORMAL, STOPPED -> false;
    };
  }

  /** Stops accepting requests and flushes. The node keeps running for administration. */
  private void drain(Runnable done) {
    if (isDraining()) {
      done.run();
      return;
    }
    life.enter(NodeState.DRAINING);
    parts.raft().handOver();
    parts.membership().stop();
    Runnable drained =
        () -> {
          life.drained();
          done.run();
        };
    parts.clients().drain(() -> parts.engine().drain(Answer.ended(drained)));
  }

  /** Drains and stops the node. {@code done} is called when all data is on disk. */
  void stop(Runnable done) {
    shard.execute(() -> drain(() -> shard.execute(() -> end(done))));
  }

  private void end(Runnable done) {
    parts.raft().stop();
    parts
        .hints()
        .stop(() -> {
          environment.messaging().stop();
          admin.close();
          life.enter(NodeState.STOPPED);
          parts.rounds().stop(() -> parts.engine().close(() -> parts.audit().close(done)));
        });
  }

  /** This node, as its changes of ownership see it. */
  private final class ChangingOwner implements Transitions.Owner {
    /** Cleanups that were started earlier would delete rows that this node is about to own. */
    @Override
    public void beforeStep() {
      tasks.cancelAll(StorageTask.Kind.CLEANUP);
    }

    /** Hands this node's vote, batches and hints over to other nodes. */
    @Override
    public void beforeLeaving(Runnable then) {
      parts
          .votingRight()
          .whenVoteTransferred(
              environment.clock().nanos() + HAND_OVER_NANOS, () -> handOver(HAND_OVER_NANOS, then));
    }

    @Override
    public void left() {
      leave();
    }
  }

  /** Hands over the batches and hints of this node, which cannot deliver them after it has left. */
  private void handOver(long patienceNanos, Runnable then) {
    long deadlineNanos = environment.clock().nanos() + patienceNanos;
    parts.batches().finish(deadlineNanos, () -> parts.hints().handOver(deadlineNanos, then));
  }

  /**
   * Handles the removal of this node from the cluster. Records it on disk first, so that the node
   * never serves its data again after a restart, even if it cannot reach the metadata ring.
   */
  private void leave() {
    Runnable recorded = () -> shard.execute(this::stopServing);
    parts
        .identityFile()
        .leave(
            recorded,
            failure -> {
              log.error(
                  "cannot record on disk that this node has left the cluster; do not start it"
                      + " again: {}",
                  FileFailure.describe(failure));
              recorded.run();
            });
  }

  private void stopServing() {
    UUID hostId = parts.self().hostId();
    if (life.state() == NodeState.JOINING) {
      life.fail(NodeIdentity.removed(hostId));
      return;
    }
    log.info("node {} has left the cluster and no longer serves requests", hostId);
    Runnable gone = () -> life.enter(NodeState.DECOMMISSIONED);
    boolean isOfThisRing = parts.ring().metadata().isRemoved(hostId);
    if (life.state() != NodeState.NORMAL || !isOfThisRing || config.isWitness()) {
      drain(gone);
      return;
    }
    life.enter(NodeState.DRAINING);
    parts.raft().handOver();
    Runnable last =
        () -> {
          parts.membership().stop();
          parts.engine().drain(Answer.ended(gone));
        };
    // Writes that have been acknowledged may still wait for a replica and then create a hint,
    // possibly after they were planned again.
    long waitNanos = TimeUnit.MILLISECONDS.toNanos(2 * config.writeTimeoutMillis());
    parts
        .clients()
        .drain(() -> shard.schedule(waitNanos, () -> handOver(LAST_HAND_OVER_NANOS, last)));
  }

  // ---------------------------------------------------------------------------------------------
  // For administration, checkers and tests

  private final class AdministeredServer implements AdministeredNode.Server {
    @Override
    public String state() {
      return life.state().name();
    }

    @Override
    public boolean isDraining() {
      return RunningNode.this.isDraining();
    }

    @Override
    public boolean isReady() {
      return life.state() == NodeState.NORMAL;
    }

    @Override
    public boolean isServing() {
      return isReady() && (config.isWitness() || acceptsClients());
    }

    @Override
    public List<Problem> problems() {
      return findProblems();
    }

    @Override
    public void drain(Runnable done) {
      shard.execute(() -> RunningNode.this.drain(done));
    }

    @Override
    public TlsStatus tls() {
      return tlsKeys.status();
    }

    @Override
    public HintStats hints() {
      return parts.hints().stats();
    }

    @Override
    public SortedSet<UUID> lackingNodes() {
      return parts.lackingNodes().all();
    }

    @Override
    public void rowsImported() {
      RunningNode.this.rowsImported();
    }

    @Override
    public void truncateHints(@Nullable UUID target, LongConsumer done) {
      parts.hints().truncate(target, done);
    }

    @Override
    public int connectionCount() {
      return parts.clients().connectionCount();
    }

    @Override
    public void clients(Consumer<List<ConnectedClient>> answer) {
      parts.clients().describe(answer);
    }

    @Override
    public boolean acceptsClients() {
      return parts.clients().isListening();
    }

    @Override
    public void refuseClients(Runnable done, Consumer<String> refused) {
      shard.execute(() -> {
        if (life.state() == NodeState.NORMAL) {
          parts.clients().drain(done);
        } else {
          refused.accept("this node is " + life.state()); // it may be about to open the port
        }
      });
    }

    @Override
    public void acceptClients(Runnable done, Consumer<String> refused) {
      shard.execute(() -> RunningNode.this.acceptClients(done, refused));
    }

    @Override
    public long requestMemoryBytes() {
      return parts.clients().requestMemory().usedBytes();
    }

    @Override
    public List<ShardStats> shardStats() {
      return parts.clients().shardStats();
    }
  }

  NodeParts parts() {
    return parts;
  }

  public NodeState state() {
    return life.state();
  }

  /** Returns the current problems of this node, one line each. */
  public List<String> problems() {
    return findProblems().stream().map(Problem::what).toList();
  }

  private List<Problem> findProblems() {
    List<Problem> problems = watch.problems(parts.engine(), parts.raft().status());
    if (life.state() == NodeState.DRAINED) {
      problems.addFirst(
          Alert.NODE_NOT_READY.because(
              "this node was drained: it serves no requests until it is restarted"));
    }
    Set<PeerId> missing = parts.votingRight().missingVoters();
    if (!missing.isEmpty()) {
      problems.add(
          Alert.NODE_NOT_READY.because(
              "waiting for all configured voters to form the metadata ring; missing: " + missing));
    }
    if (life.state() == NodeState.NORMAL && !config.isWitness() && !parts.clients().isListening()) {
      problems.add(
          Alert.NODE_NOT_READY.because(
              "the port for clients is closed; 'nodetool enablebinary' opens it"));
    }
    String wrongClock = parts.clock().problem();
    if (wrongClock != null) {
      problems.add(Alert.CLOCK_WRONG.because(wrongClock));
    }
    problems.addAll(tlsKeys.problems());
    return problems;
  }

  /** Returns the coordinator of this node's requests. */
  public RingCoordinator coordinator() {
    return parts.coordinator();
  }

  /** Returns the processor of CQL requests, for simulated clients, which have no connection. */
  public QueryProcessor queryProcessor() {
    return parts.queries().processor();
  }

  /** Records that the other replicas may lack rows that were imported here. */
  public void rowsImported() {
    parts.lackingNodes().add(parts.self().hostId(), parts.ring().metadata().epoch());
  }

  /** Returns what this node waits for before it can close a repair round; null if nothing. */
  public @Nullable String waitsForRound() {
    return parts.rounds().waitsFor();
  }

  /** Returns statistics of this node's comparisons in repair rounds. */
  public RepairCounters repairCounters() {
    return parts.rounds().counters();
  }

  /** Returns the storage of this node. */
  public StorageEngine engine() {
    return parts.engine();
  }

  /** Returns the running tasks and the most recent ones that have ended. */
  public List<StorageTask> tasks() {
    return tasks.all().stream().map(Tasks.Task::work).toList();
  }

  /** Returns the encryption of this node's files; null if it is off. */
  public @Nullable Encryption encryption() {
    return parts.encryption();
  }

  /** Returns this node's member of the metadata ring. */
  public RaftNode raft() {
    return parts.raft();
  }

  /** Returns the results of the rows with which this node tests the cluster. */
  public CanaryReport canaries() {
    return parts.canaries().report();
  }

  /** Returns statistics of the hints that this node stores for others. */
  public HintStats hints() {
    return parts.hints().stats();
  }

  /**
   * A linearizable read of the metadata: when it completes, {@link RingCoordinator#metadata}
   * includes all changes that were committed before the call.
   *
   * <p>One of the callbacks is called, on the metadata ring's shard.
   *
   * @param failed receives the reason
   */
  public void catchUp(long deadlineNanos, Runnable done, Consumer<String> failed) {
    parts.ring().catchUp(deadlineNanos, done, failed);
  }

  /**
   * Fetches the rows that this node owns from another data centre.
   *
   * @param finished called when all rows have been fetched
   * @param refused receives the reason if that is impossible
   */
  public void rebuild(String datacenter, Runnable finished, Consumer<String> refused) {
    parts.rebuild().start(datacenter, null, begun -> {}, refused, finished);
  }

  /**
   * Cancels a rebuild. The next one continues from there.
   *
   * @return whether one was in progress
   */
  public boolean cancelRebuild() {
    return tasks.all().stream().anyMatch(task -> parts.rebuild().cancel(task.work()));
  }

  /**
   * Starts a new metadata ring if the majority of the current one is lost.
   *
   * @param refused receives the reason if nothing was done
   */
  public void recoverMetadata(Runnable done, Consumer<String> refused) {
    parts
        .recovery()
        .recover(outcome -> {
          switch (outcome) {
            case MetadataRecovery.Started started -> done.run();
            case MetadataRecovery.Refused nothing -> refused.accept(nothing.why());
          }
        });
  }
}
