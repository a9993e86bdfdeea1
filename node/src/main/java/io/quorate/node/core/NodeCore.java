package io.quorate.node.core;

import static io.quorate.environment.Procedure.steps;

import io.netty.buffer.ByteBufUtil;
import io.quorate.coordinator.clock.CheckedClock;
import io.quorate.coordinator.health.Peers;
import io.quorate.coordinator.internode.Internode;
import io.quorate.coordinator.internode.Verb;
import io.quorate.coordinator.request.RequestFailure;
import io.quorate.environment.Backoff;
import io.quorate.environment.Clock;
import io.quorate.environment.Environment;
import io.quorate.environment.Procedure;
import io.quorate.environment.Shard;
import io.quorate.gossip.GossipConfig;
import io.quorate.gossip.Member;
import io.quorate.gossip.Membership;
import io.quorate.metadata.ChangeOutcome;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.node.config.LogLevels;
import io.quorate.node.config.NodeConfig;
import io.quorate.node.config.NodeSettings;
import io.quorate.node.state.Lifecycle;
import io.quorate.node.state.Tasks;
import io.quorate.sstable.StorageEngine;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The parts of a node that all its features use, and the steps that many procedures share.
 * Immutable.
 *
 * @param checkedClock the time by which data expire
 * @param self this node as configured, without its tokens, which the metadata know
 * @param generation grows with each start of the node
 * @param tasks long-running work, for operators
 */
public record NodeCore(
    Environment environment,
    CheckedClock checkedClock,
    NodeSettings settings,
    Lifecycle life,
    NodeInfo self,
    long generation,
    StorageEngine engine,
    Tasks tasks,
    RaftMetadataRing ring,
    Internode internode,
    Membership membership,
    RaftNames raftNames) {

  /** The limit with fast disks and links; see {@link RaftMetadataRing#timeoutNanos}. */
  private static final long RING_NANOS = TimeUnit.SECONDS.toNanos(10);

  /** Creates the metadata, the messages between nodes, and gossip. */
  public static NodeCore of(
      Environment environment,
      CheckedClock checkedClock,
      NodeConfig config,
      Lifecycle life,
      NodeInfo self,
      long generation,
      StorageEngine engine,
      Tasks tasks) {
    Shard shard = environment.shards().get(0);
    NodeSettings settings = new NodeSettings(environment.clock(), config);
    // A node creates tables before it publishes new metadata. A witness has no tables.
    RaftMetadataRing.Preparation preparation =
        config.isWitness()
            ? (next, ready) -> ready.run()
            : new SchemaFollower(
                engine, shard, environment.random(), settings, checkedClock, self.hostId());
    RaftMetadataRing ring = new RaftMetadataRing(environment, checkedClock, shard, preparation);
    ring.onMetadata(settings::metadataChanged);
    settings.follow(NodeConfig::compaction, engine.maintenance()::configure);
    settings.follow(now -> now.diagnostics().logLevels(), new LogLevels()::apply);

    KnownAddresses known = new KnownAddresses(config);
    ring.onNodes(known::metadataChanged);
    Internode internode =
        new Internode(environment, self.hostId(), ring::metadata, known, known::isNode);
    Membership gossip =
        new Membership(
            environment,
            shard,
            GossipConfig.DEFAULT,
            member(self),
            generation,
            (to, message) -> internode.sendOneWay(to, Verb.GOSSIP, message));
    gossip.roundTrips(hostId -> {
      NodeInfo node = ring.metadata().member(hostId);
      return node == null ? 0 : internode.peers().roundTripNanos(node);
    });
    internode.onOneWay(
        Verb.GOSSIP,
        ByteBufUtil::getBytes,
        (from, message) -> {
          known.addIntroduced(from);
          gossip.receive(from, message);
        });
    return new NodeCore(
        environment,
        checkedClock,
        settings,
        life,
        self,
        generation,
        engine,
        tasks,
        ring,
        internode,
        gossip,
        new RaftNames(ring, gossip, self.address()));
  }

  private static Member member(NodeInfo self) {
    return new Member(
        self.hostId(),
        self.internode(),
        self.nativeTransport(),
        self.datacenter(),
        self.rack(),
        self.releaseVersion(),
        0,
        0,
        null,
        Set.of(),
        Member.HEALTHY,
        Member.Storage.WORKING,
        "",
        Member.Status.NO_CLIENTS);
  }

  /** Returns the first shard, on which the metadata ring and all background work run. */
  public Shard shard() {
    return environment.shards().get(0);
  }

  public Clock clock() {
    return environment.clock();
  }

  /** Returns the configuration, with the changes at run time. */
  public NodeConfig config() {
    return settings.current();
  }

  public ClusterMetadata metadata() {
    return ring.metadata();
  }

  public UUID hostId() {
    return self.hostId();
  }

  /** Returns whether a node is up according to gossip; true for this node. */
  public boolean isAlive(UUID other) {
    return other.equals(hostId()) || membership.isAlive(other);
  }

  /** Returns whether a node is up, and can store the metadata. */
  public boolean storesMetadata(UUID other) {
    return isAlive(other) && !internode.peers().isStalled(other);
  }

  /** Returns whether a node is up, and can store the metadata and rows. */
  public boolean storesRows(UUID other) {
    return isAlive(other) && !internode.peers().refusesRows(other);
  }

  /** Returns whether gossip shows an epoch that the log of this node has not reached. */
  public boolean lacksChanges() {
    long epoch = ring.ordered().epoch();
    return membership.members().stream().anyMatch(each -> each.metadataEpoch() > epoch);
  }

  /** Returns the name of a table, or its ID if it does not exist. */
  public String tableName(@Nullable UUID id) {
    TableMetadata table = id == null ? null : metadata().table(id);
    return table == null ? String.valueOf(id) : table.toString();
  }

  /** Returns {@code UP} or {@code DOWN}. */
  public String statusOf(NodeInfo other) {
    return isAlive(other.hostId()) ? "UP" : "DOWN";
  }

  /** Returns the trouble that a node has found in itself, such as {@code SLOW_DISK}; else null. */
  public @Nullable String troubleOf(NodeInfo info) {
    Peers peers = internode.peers();
    Peers.Link own = info.hostId().equals(hostId()) ? peers.own() : null;
    Peers.Trouble reported = peers.reportOf(info.hostId());
    Peers.Trouble trouble = reported != null || own == null ? reported : own.trouble();
    return trouble == null ? null : trouble.name();
  }

  // ---------------------------------------------------------------------------------------------
  // Background work

  /** Returns a new worker, for one service. */
  public Worker worker() {
    return new Worker(shard(), life);
  }

  /** Runs a task on the first shard after each change of the metadata. */
  public void onMetadata(Runnable task) {
    ring.onMetadata(_ -> shard().execute(task));
  }

  /** Returns the deadline for a request to the metadata ring that begins now. */
  public long ringDeadlineNanos() {
    return clock().nanos() + ring.timeoutNanos(RING_NANOS);
  }

  /** Waits until this node has all committed metadata. Fails without a majority of the ring. */
  public Procedure catchUp() {
    return catchUp(this::ringDeadlineNanos);
  }

  /** As {@link #catchUp()}, with another deadline. */
  public Procedure catchUp(LongSupplier deadlineNanos) {
    return steps()
        .<Procedure>receive(
            next ->
                ring.catchUp(
                    deadlineNanos.getAsLong(),
                    () -> next.accept(Procedure.NOTHING),
                    why -> next.accept(Procedure.fail(why))),
            outcome -> outcome);
  }

  /**
   * Waits until all shards and the disk have the present metadata. Afterwards, this node plans no
   * request with older ones, not even after a power loss. All shards are passed twice, since a
   * request may be handed from one shard to another. Reads then see each write that this node has
   * admitted under older metadata.
   */
  public Procedure settle() {
    return steps().await(this::afterEarlierWrites).await(ring::whenDurable);
  }

  /** Runs a task on some shard when reads see the writes that have passed the fence so far. */
  public void afterEarlierWrites(Runnable then) {
    environment.shards().afterAllTwice(() -> engine().afterEarlierWrites(then));
  }

  /** Proposes a change once. Fails if the ring refuses it, or if the outcome is unknown. */
  public Procedure propose(MetadataChange change, Function<ChangeOutcome, Procedure> next) {
    return steps()
        .<ChangeOutcome, RequestFailure>ask(
            answer -> ring.change(change, ringDeadlineNanos(), answer),
            RequestFailure::message,
            next);
  }

  /** Proposes a change once, for a service that finds the outcome in the metadata. Never fails. */
  public Procedure offer(MetadataChange change) {
    return propose(change, _ -> Procedure.NOTHING).orElse(_ -> Procedure.NOTHING);
  }

  /**
   * Proposes a change again and again.
   *
   * @param isWanted returns false when the metadata show its effect, or when it is no longer needed
   */
  public Procedure proposeWhile(BooleanSupplier isWanted, MetadataChange change) {
    return insist(change, Backoff.afterRefusal(environment.random())).onlyWhile(isWanted);
  }

  private Procedure insist(MetadataChange change, Backoff backoff) {
    return offer(change).sleep(backoff.nextNanos()).then(() -> insist(change, backoff));
  }
}
