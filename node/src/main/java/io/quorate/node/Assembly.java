package io.quorate.node;

import io.netty.buffer.ByteBufUtil;
import io.quorate.coordinator.RingCoordinator;
import io.quorate.coordinator.internode.ClusterClock;
import io.quorate.coordinator.internode.Internode;
import io.quorate.coordinator.internode.Verb;
import io.quorate.coordinator.replica.LocalReplica;
import io.quorate.coordinator.replica.PurgeHorizon;
import io.quorate.coordinator.replica.ReplicaService;
import io.quorate.coordinator.tracing.Tracing;
import io.quorate.coordinator.write.BatchLog;
import io.quorate.coordinator.write.HintDelivery;
import io.quorate.cql.QueryProcessor;
import io.quorate.cql.request.Timeouts;
import io.quorate.cql.roles.Passwords;
import io.quorate.cql.system.SystemTables;
import io.quorate.environment.Endpoint;
import io.quorate.environment.Environment;
import io.quorate.environment.MemoryBudget;
import io.quorate.environment.Shard;
import io.quorate.gossip.GossipConfig;
import io.quorate.gossip.Member;
import io.quorate.gossip.Membership;
import io.quorate.hintedhandoff.HintConfig;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.KeyspaceMetadata;
import io.quorate.metadata.NodeInfo;
import io.quorate.metadata.TableMetadata;
import io.quorate.node.access.AuditLog;
import io.quorate.node.access.Authenticator;
import io.quorate.node.access.LoginStart;
import io.quorate.node.admin.Encryption;
import io.quorate.node.canary.Canaries;
import io.quorate.node.clients.Clients;
import io.quorate.node.clients.Queries;
import io.quorate.node.config.AccessConfig;
import io.quorate.node.config.NodeConfig;
import io.quorate.node.config.ReleaseVersion;
import io.quorate.node.metadata.MetadataRecovery;
import io.quorate.node.metadata.RaftMetadataRing;
import io.quorate.node.metadata.RingEvents;
import io.quorate.node.metadata.SchemaFollower;
import io.quorate.node.metadata.VotingRight;
import io.quorate.node.monitor.Tasks;
import io.quorate.node.ownership.Rebuild;
import io.quorate.node.ownership.StreamingFactory;
import io.quorate.node.repair.ClosedRound;
import io.quorate.node.repair.DamagedRegisters;
import io.quorate.node.repair.DamagedRows;
import io.quorate.node.repair.LackingNodes;
import io.quorate.node.repair.RoundMember;
import io.quorate.node.repair.RoundServices;
import io.quorate.node.repair.TableRepairs;
import io.quorate.raft.PeerId;
import io.quorate.raft.RaftConfig;
import io.quorate.raft.RaftNode;
import io.quorate.sstable.EngineOptions;
import io.quorate.sstable.ReadEffort;
import io.quorate.sstable.StorageEngine;
import io.quorate.sstable.commitlog.SyncMode;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates the parts of a node and connects them, each part after those that it uses. This is the
 * only place where the modules meet. Starts nothing: {@link RunningNode} starts and stops the
 * parts.
 */
final class Assembly {
  private static final Logger log = LoggerFactory.getLogger(Assembly.class);

  /** Limits the replay at the next start to a few seconds. */
  private static final long MAX_COMMIT_LOG_BYTES = 512L << 20;

  private static final long RESERVED_DISK_BYTES = 64L << 20;

  private final Environment environment;
  private final Shard shard;
  private final NodeConfig config;
  private final NodeIdentity identity;
  private final @Nullable Encryption encryption;

  /** This node without its tokens, which the metadata know. */
  private final NodeInfo self;

  /**
   * @param features features that this build supports
   * @param clientAddress address under which clients reach this node
   * @param encryption null if it is off
   */
  Assembly(
      Environment environment,
      NodeConfig config,
      SortedSet<String> features,
      NodeIdentity identity,
      Endpoint clientAddress,
      @Nullable Encryption encryption) {
    this.encryption = encryption;
    this.environment = environment;
    this.shard = environment.shards().get(0);
    this.config = config;
    this.identity = identity;
    this.self =
        new NodeInfo(
            identity.hostId(),
            config.internode(),
            clientAddress,
            config.datacenter(),
            config.rack(),
            ReleaseVersion.COMPATIBLE,
            List.of(),
            features);
  }

  /** Returns the options of the storage engine. */
  static EngineOptions engineOptions(NodeConfig config) {
    return new EngineOptions(
            config.commitLogSync(),
            config.commitLogSyncPeriodMillis(),
            config.commitLogSegmentBytes(),
            MAX_COMMIT_LOG_BYTES,
            config.memtableBytes(),
            config.memtableMaxAgeMillis(),
            config.blockCacheBytes(),
            RESERVED_DISK_BYTES,
            ReadEffort.DEFAULT)
        .withArchiveDirectory(config.commitLogArchiveDirectory());
  }

  /**
   * @param lastRound the last repair round that this node has closed
   * @param superuserPassword the configured password for the first superuser; null for none
   * @param tasks receives long-running tasks
   */
  NodeParts make(
      StorageEngine engine,
      ClosedRound lastRound,
      @Nullable String superuserPassword,
      Tasks tasks) {
    RaftMetadataRing ring = new RaftMetadataRing(environment, shard, preparation(engine));
    Internode internode = new Internode(environment, () -> ring.metadata().epoch());
    KnownAddresses known = new KnownAddresses(config);
    ring.onMetadata(known::metadataChanged);
    internode.acceptOnlyFrom(known);
    internode.recogniseNodes(known::isNode);
    Membership membership = membership(internode, known);
    RingEvents ringEvents = new RingEvents();
    RaftNode raft = raft(ring, internode, membership, ringEvents);
    ring.setRaft(raft);
    MetadataRecovery recovery =
        new MetadataRecovery(
            environment,
            shard,
            ring,
            raft,
            internode,
            RaftMetadataRing.peer(self),
            config.seeds(),
            membership::isAlive);
    recovery.handleMessages();
    IdentityFile identityFile = new IdentityFile(environment, config.dataDirectory(), identity);

    MemoryBudget requestMemory = new MemoryBudget(config.requestLimits().memoryBytes());
    LocalReplica local = new LocalReplica(environment.shards(), engine, requestMemory.open());
    ReplicaService requests = new ReplicaService(self.hostId(), ring, internode, local);
    requests.handleRequests();
    ClusterClock clock =
        new ClusterClock(
            environment.clock(), shard, internode, ring, self.hostId(), membership::isAlive);
    LackingNodes lacking = new LackingNodes();
    HintedHandoff hints = hints(ring, internode, local, membership, lacking);
    PurgeHorizon purgeHorizon =
        new PurgeHorizon(self.hostId(), environment.shards(), engine::isRestored);
    ring.onMetadata(purgeHorizon::metadataChanged);
    engine.purgeBy(purgeHorizon);
    BatchLog batchLog =
        new BatchLog(
            self.hostId(),
            environment,
            ring,
            internode,
            local,
            membership::isAlive,
            TimeUnit.MILLISECONDS.toNanos(2 * config.writeTimeoutMillis() + 5_000));
    RingCoordinator coordinator =
        new RingCoordinator(
            self.hostId(),
            identity.generation(),
            config.datacenter(),
            environment,
            clock,
            ring,
            internode,
            local,
            requests,
            batchLog,
            hints,
            membership::isAlive,
            requestMemory.open(),
            new Tracing(
                self.hostId(), identity.generation(), environment.clock(), environment.random()));
    Passwords passwords =
        new Passwords(
            environment.shards(),
            environment.background().serial("passwords"),
            environment.random());
    AccessConfig access = config.security().access();
    AuditLog audit = new AuditLog(environment, access.audit());
    Authenticator authenticator =
        access.allowsAnonymous()
            ? null
            : new Authenticator(environment, ring, config.datacenter(), passwords, audit);
    Queries queries =
        new Queries(
            environment,
            ring,
            queryProcessor(coordinator, passwords, engine),
            authenticator,
            audit);
    Clients clients =
        new Clients(
            environment,
            config,
            self.nativeTransport(),
            queries,
            requestMemory,
            coordinator.tracing());
    ring.onMetadata(clients::metadataChanged);
    membership.addListener(new PeerEvents(ring, membership, hints, clock, clients));

    StreamingFactory streamings =
        new StreamingFactory(
            environment,
            shard,
            engine,
            internode,
            local,
            config.dataDirectory(),
            config.streamBytesPerSecond(),
            table -> ring.metadata().table(table) != null,
            table -> isDurable(ring.metadata(), table),
            environment.background().serial("streaming"),
            tasks::add);
    TableRepairs repairs = new TableRepairs(shard, coordinator, tasks::add);
    RoundServices roundServices =
        new RoundServices(
            environment,
            shard,
            self.hostId(),
            ring,
            engine,
            hints,
            batchLog,
            lacking,
            TimeUnit.MILLISECONDS.toNanos(config.writeTimeoutMillis()),
            TimeUnit.MILLISECONDS.toNanos(config.repairIntervalMillis()));
    RoundMember rounds =
        new RoundMember(
            roundServices,
            repairs,
            membership::isAlive,
            config.dataDirectory(),
            lastRound,
            config.streamBytesPerSecond());
    DamagedRows damagedRows =
        new DamagedRows(
            environment,
            shard,
            self.hostId(),
            ring,
            engine,
            internode,
            local,
            membership::isAlive,
            coordinator::beginCounterParts,
            config.streamBytesPerSecond(),
            tasks::add);
    Canaries canaries = new Canaries(environment, shard, coordinator, internode);
    return new NodeParts(
        identity,
        identityFile,
        self,
        encryption,
        engine,
        ring,
        raft,
        ringEvents,
        new VotingRight(
            environment,
            shard,
            self,
            config.replaceNode() != null,
            config.isAlone(),
            firstVoters(),
            identityFile,
            ring,
            raft,
            recovery,
            () -> liveMembers(membership)),
        recovery,
        internode,
        membership,
        clock,
        hints,
        coordinator,
        new LoggedBatches(
            batchLog, shard, coordinator, environment.clock(), config.writeTimeoutMillis()),
        authenticator == null
            ? null
            : new LoginStart(environment, ring, passwords, authenticator, superuserPassword),
        audit,
        queries,
        clients,
        streamings,
        new Rebuild(self.hostId(), ring, streamings, membership::isAlive),
        canaries,
        repairs,
        lacking,
        rounds,
        damagedRows,
        new DamagedRegisters(roundServices, internode, local, config.streamBytesPerSecond()));
  }

  /** Returns whether a write to a table is on the disk of this node when it is acknowledged. */
  private boolean isDurable(ClusterMetadata metadata, UUID id) {
    TableMetadata table = metadata.table(id);
    KeyspaceMetadata keyspace = table == null ? null : metadata.keyspace(table.keyspace());
    return keyspace != null
        && keyspace.durableWrites()
        && keyspace.commitLogSync().or(config.commitLogSync()) != SyncMode.PERIODIC;
  }

  /** A node creates tables before it publishes new metadata. A witness has no tables. */
  private RaftMetadataRing.Preparation preparation(StorageEngine engine) {
    return config.isWitness()
        ? (next, ready) -> ready.run()
        : new SchemaFollower(engine, shard)::prepare;
  }

  private QueryProcessor queryProcessor(
      RingCoordinator coordinator, Passwords passwords, StorageEngine engine) {
    QueryProcessor queries = newQueryProcessor(coordinator, passwords, engine);
    queries.rehearse();
    coordinator.decodeWith(queries::decode);
    return queries;
  }

  private QueryProcessor newQueryProcessor(
      RingCoordinator coordinator, Passwords passwords, StorageEngine engine) {
    return new QueryProcessor(
        coordinator,
        new SystemTables(coordinator, config.clusterName(), engine::estimateSize),
        environment.shards(),
        environment.background().serial("large-requests"),
        passwords,
        environment.clock(),
        environment.random(),
        config.requestLimits().maxStatementLength(),
        new Timeouts(
            config.readTimeoutMillis(),
            config.rangeTimeoutMillis(),
            config.writeTimeoutMillis(),
            Timeouts.DEFAULT.truncateMillis(),
            config.metadataTimeoutMillis()),
        config.requestLimits().guardrails());
  }

  private HintedHandoff hints(
      RaftMetadataRing ring,
      Internode internode,
      LocalReplica local,
      Membership membership,
      LackingNodes lacking) {
    HintDelivery delivery =
        new HintDelivery(
            self.hostId(), environment.clock(), ring, internode, local, membership::isAlive);
    HintConfig hintConfig =
        HintConfig.DEFAULT.withTimes(
            TimeUnit.MILLISECONDS.toNanos(config.hintWindowMillis()),
            HintConfig.DEFAULT.ttlSeconds());
    HintedHandoff hints =
        new HintedHandoff(
            Encryption.forData(environment, encryption),
            shard,
            config.dataDirectory().resolve("hints"),
            hintConfig,
            delivery,
            target -> lacking.add(target, ring.metadata().epoch()));
    HintDelivery.registerHandler(internode, hints);
    return hints;
  }

  private RaftNode raft(
      RaftMetadataRing ring, Internode internode, Membership membership, RingEvents events) {
    int snapshotEntries = config.metadataSnapshotEntries();
    RaftConfig raftConfig =
        RaftConfig.of(RaftMetadataRing.peer(self), firstVoters())
            .withSnapshots(snapshotEntries, snapshotEntries / 10);
    RaftNode raft =
        new RaftNode(
            Encryption.forData(environment, encryption),
            shard,
            config.dataDirectory().resolve("metadata"),
            raftConfig,
            ring,
            (to, message) -> send(internode, to, message),
            events);
    raft.contacts(() -> contacts(membership));
    internode.onOneWay(
        Verb.RAFT,
        ByteBufUtil::getBytes,
        (from, message) -> raft.receive(new PeerId(from.toString()), message));
    return raft;
  }

  /**
   * Returns the configured voters that form the ring. A node that replaces another one does not
   * count itself, since its address may be that of the dead voter.
   */
  private List<PeerId> firstVoters() {
    List<PeerId> voters =
        config.metadataVoters().stream().map(voter -> new PeerId(voter.toString())).toList();
    List<PeerId> others =
        voters.stream().filter(voter -> !voter.equals(RaftMetadataRing.peer(self))).toList();
    return config.replaceNode() == null || others.isEmpty() ? voters : others;
  }

  /**
   * Sends a Raft message. The names of members are their addresses, but names from other nodes may
   * be invalid.
   */
  private void send(Internode internode, PeerId to, byte[] message) {
    Endpoint address;
    try {
      address = Endpoint.parse(to.toString(), config.internodePort());
    } catch (IllegalArgumentException e) {
      log.warn(
          "dropping a message to member {} of the metadata ring, whose name is no address: {}",
          to,
          e.getMessage());
      return;
    }
    internode.sendOneWay(address, Verb.RAFT, message);
  }

  /** Returns the seeds and the live nodes known by gossip, for a Raft node that has no leader. */
  private Set<PeerId> contacts(Membership membership) {
    Set<PeerId> contacts = liveMembers(membership);
    config.seeds().forEach(seed -> contacts.add(new PeerId(seed.toString())));
    return contacts;
  }

  /** Returns the other nodes that are alive according to gossip. */
  private Set<PeerId> liveMembers(Membership membership) {
    Set<PeerId> live = new TreeSet<>();
    for (Member member : membership.members()) {
      if (membership.isAlive(member.hostId()) && !member.endpoint().equals(self.internode())) {
        live.add(new PeerId(member.endpoint().toString()));
      }
    }
    return live;
  }

  private Membership membership(Internode internode, KnownAddresses known) {
    Member member =
        new Member(
            self.hostId(),
            self.internode(),
            self.nativeTransport(),
            self.datacenter(),
            self.rack(),
            self.releaseVersion(),
            0,
            0,
            null,
            Member.Status.RUNNING);
    Membership membership =
        new Membership(
            environment,
            shard,
            GossipConfig.DEFAULT,
            member,
            identity.generation(),
            (to, message) -> internode.sendOneWay(to, Verb.GOSSIP, message));
    internode.onOneWay(
        Verb.GOSSIP,
        ByteBufUtil::getBytes,
        (from, message) -> {
          known.addIntroduced(from);
          membership.receive(from, message);
        });
    return membership;
  }
}
