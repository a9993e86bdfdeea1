package io.quorate.node;

import io.netty.buffer.ByteBufUtil;
import io.quorate.coordinator.RingCoordinator;
import io.quorate.coordinator.TraceLookup;
import io.quorate.coordinator.counter.CounterService;
import io.quorate.coordinator.internode.ClusterClock;
import io.quorate.coordinator.internode.Internode;
import io.quorate.coordinator.internode.Verb;
import io.quorate.coordinator.paxos.ForwardedStatements;
import io.quorate.coordinator.paxos.PaxosBarrier;
import io.quorate.coordinator.paxos.SerialService;
import io.quorate.coordinator.quorum.Replicas;
import io.quorate.coordinator.repair.RepairService;
import io.quorate.coordinator.replica.LocalReplica;
import io.quorate.coordinator.replica.PurgeHorizon;
import io.quorate.coordinator.replica.ReplicaService;
import io.quorate.coordinator.request.Traces;
import io.quorate.coordinator.stream.FileService;
import io.quorate.coordinator.stream.RangeFetch;
import io.quorate.coordinator.stream.StreamPace;
import io.quorate.coordinator.tracing.Tracing;
import io.quorate.coordinator.transaction.TransactionService;
import io.quorate.coordinator.write.BatchLog;
import io.quorate.coordinator.write.HintDelivery;
import io.quorate.cql.QueryProcessor;
import io.quorate.cql.read.ReplicaReducer;
import io.quorate.cql.request.Guardrails;
import io.quorate.cql.request.LargeData;
import io.quorate.cql.request.Timeouts;
import io.quorate.cql.roles.Passwords;
import io.quorate.cql.system.SystemTables;
import io.quorate.environment.Endpoint;
import io.quorate.environment.Environment;
import io.quorate.environment.MemoryBudget;
import io.quorate.environment.ObjectStore;
import io.quorate.environment.Shard;
import io.quorate.environment.Throttle;
import io.quorate.gossip.GossipConfig;
import io.quorate.gossip.Member;
import io.quorate.gossip.Membership;
import io.quorate.hintedhandoff.HintConfig;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.NodeInfo;
import io.quorate.metadata.schema.KeyspaceMetadata;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.node.access.AuditLog;
import io.quorate.node.access.Authenticator;
import io.quorate.node.access.LoginStart;
import io.quorate.node.backup.BackupControl;
import io.quorate.node.backup.BackupLeader;
import io.quorate.node.backup.BackupMember;
import io.quorate.node.backup.BackupServices;
import io.quorate.node.backup.BackupSweeper;
import io.quorate.node.backup.LogArchiver;
import io.quorate.node.canary.Canaries;
import io.quorate.node.clients.Clients;
import io.quorate.node.clients.Queries;
import io.quorate.node.config.AccessConfig;
import io.quorate.node.config.LogLevels;
import io.quorate.node.config.NodeConfig;
import io.quorate.node.config.NodeSettings;
import io.quorate.node.config.ReleaseVersion;
import io.quorate.node.core.KnownAddresses;
import io.quorate.node.core.RaftMetadataRing;
import io.quorate.node.core.SchemaFollower;
import io.quorate.node.data.HintedHandoff;
import io.quorate.node.data.LackingNodes;
import io.quorate.node.keys.Encryption;
import io.quorate.node.keys.KeyReloader;
import io.quorate.node.metadata.MetadataRecovery;
import io.quorate.node.metadata.MetadataVoters;
import io.quorate.node.metadata.PauseMember;
import io.quorate.node.metadata.RingEvents;
import io.quorate.node.metadata.VotingRight;
import io.quorate.node.monitor.AdministeredNode;
import io.quorate.node.monitor.StorageWatch;
import io.quorate.node.ownership.Cleanup;
import io.quorate.node.ownership.Joining;
import io.quorate.node.ownership.OutdatedRows;
import io.quorate.node.ownership.OwnershipLeader;
import io.quorate.node.ownership.Rebuild;
import io.quorate.node.ownership.StreamingFactory;
import io.quorate.node.ownership.Transitions;
import io.quorate.node.repair.ClosedRound;
import io.quorate.node.repair.DamagedRegisters;
import io.quorate.node.repair.DamagedRows;
import io.quorate.node.repair.RoundMember;
import io.quorate.node.repair.RoundServices;
import io.quorate.node.repair.TableRepairs;
import io.quorate.node.state.Lifecycle;
import io.quorate.node.state.NodeService;
import io.quorate.node.state.Tasks;
import io.quorate.raft.PeerId;
import io.quorate.raft.RaftConfig;
import io.quorate.raft.RaftNode;
import io.quorate.raft.RaftRole;
import io.quorate.sstable.EngineOptions;
import io.quorate.sstable.ReadEffort;
import io.quorate.sstable.StorageEngine;
import io.quorate.sstable.commitlog.SyncMode;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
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

  /** The configuration at the start. Parts that follow changes use {@link #settings}. */
  private final NodeConfig config;

  private final NodeSettings settings;
  private final Lifecycle life;
  private final Opened opened;
  private final NodeIdentity identity;
  private final StorageEngine engine;

  /** This node without its tokens, which the metadata know. */
  private final NodeInfo self;

  // The parts that most others use.
  private final RaftMetadataRing ring;
  private final Internode internode;
  private final Membership membership;
  private final MemoryBudget requestMemory;
  private final LackingNodes lacking = new LackingNodes();

  /**
   * The results of the first phase of a start, in which the node reads its disk.
   *
   * @param clientAddress address under which clients reach this node
   * @param superuserPassword the configured password for the first superuser; null for none
   * @param encryption null if it is off
   * @param lastRound the last repair round that this node has closed
   */
  record Opened(
      NodeIdentity identity,
      Endpoint clientAddress,
      @Nullable String superuserPassword,
      KeyReloader tlsKeys,
      @Nullable Encryption encryption,
      StorageEngine engine,
      PurgeHorizon purgeHorizon,
      StorageWatch watch,
      Tasks tasks,
      ClosedRound lastRound) {}

  /** The events of the parts that change the state of the whole node. Called on the first shard. */
  interface Events extends Transitions.Owner, Joining.Listener {
    void metadataLogRead();

    /** This node's member of the metadata ring has stopped until the next start. */
    void ringFailed(Throwable cause);

    /** This node has learned the leader of the metadata ring in a term. */
    void elected(PeerId leader, long term);
  }

  /**
   * @param features features that this build supports
   */
  Assembly(
      Environment environment,
      NodeConfig config,
      SortedSet<String> features,
      Lifecycle life,
      Opened opened) {
    this.environment = environment;
    this.shard = environment.shards().get(0);
    this.config = config;
    this.settings = new NodeSettings(environment.clock(), config);
    this.life = life;
    this.opened = opened;
    this.identity = opened.identity();
    this.engine = opened.engine();
    this.self =
        new NodeInfo(
            identity.hostId(),
            config.internode(),
            opened.clientAddress(),
            config.datacenter(),
            config.rack(),
            ReleaseVersion.OWN,
            List.of(),
            features,
            config.nodeName());
    RaftMetadataRing ring = new RaftMetadataRing(environment, shard, preparation());
    this.ring = ring;
    ring.onMetadata(settings::metadataChanged);

    KnownAddresses known = new KnownAddresses(config);
    ring.onNodes(known::metadataChanged);
    this.internode =
        new Internode(environment, self.hostId(), ring::metadata, known, known::isNode);
    this.membership = membership(known);
    this.requestMemory = new MemoryBudget(config.requestLimits().memoryBytes());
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
        ReadEffort.DEFAULT,
        config
            .rowSizes()
            .within(config.commitLogSegmentBytes() / 2, config.requestLimits().memoryBytes() / 4));
  }

  NodeParts make(Events events) {
    RaftNode raft = raft(events);
    MetadataRecovery recovery = recovery(raft);
    IdentityFile identityFile = new IdentityFile(environment, config.dataDirectory(), identity);

    // Replica and coordinator
    PaxosBarrier barrier = new PaxosBarrier(environment.clock(), environment.shards());
    OutdatedRows outdatedRows = new OutdatedRows(environment, shard, self.hostId(), ring, engine);
    LocalReplica local =
        new LocalReplica(
            environment.shards(),
            engine,
            barrier,
            outdatedRows,
            ReplicaReducer.factory(environment.clock()),
            requestMemory.open());
    ReplicaService requests = new ReplicaService(self.hostId(), ring, internode, local);

    ClusterClock clock =
        new ClusterClock(
            environment.clock(),
            shard,
            internode,
            ring,
            self.hostId(),
            membership::isAlive,
            engine.status()::recentSyncNanos);
    HintedHandoff hints = hints(local);
    ring.onMetadata(opened.purgeHorizon()::metadataChanged);
    Replicas replicas = replicas(local, hints);
    BatchLog batchLog =
        new BatchLog(
            environment, replicas, TimeUnit.MILLISECONDS.toNanos(config.writeTimeoutMillis()));
    SerialService serial = new SerialService(environment, clock, replicas, barrier, requests);
    CounterService counters =
        new CounterService(environment, identity.generation(), clock, replicas, requests);
    RingCoordinator coordinator =
        new RingCoordinator(
            environment.shards(),
            clock,
            replicas,
            batchLog,
            serial,
            new TransactionService(environment, clock, replicas, serial),
            counters);

    // Clients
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
    LoginStart logins =
        authenticator == null
            ? null
            : new LoginStart(
                environment, ring, passwords, authenticator, opened.superuserPassword());
    Tracing tracing =
        new Tracing(
            self.hostId(), identity.generation(), environment.clock(), environment.random());
    LargeData largeData = new LargeData(() -> guardrails().storedData(), engine.status()::outliers);
    LocalActivity activity =
        new LocalActivity(environment.shards(), engine, opened.tasks(), membership, hints);
    QueryProcessor processor =
        queryProcessor(
            coordinator, new TraceLookup(replicas, tracing), passwords, largeData, activity);
    processor.rehearse();
    ForwardedStatements.serve(replicas, requests, serial, processor::decode);
    Queries queries = new Queries(environment, ring, processor, authenticator, audit);
    Clients clients =
        new Clients(environment, settings, self.nativeTransport(), queries, requestMemory, tracing);
    activity.show(clients);
    ring.onMetadata(clients::metadataChanged);
    membership.addListener(
        new PeerEvents(ring, membership, hints, clock, internode.peers(), clients));
    clock.onOwnTrouble(trouble ->
        membership.updateSelf(
            own -> own.withHealth(trouble == null ? Member.HEALTHY : trouble.name())));

    // Background services
    ObjectStore backupStore =
        config.backups().open(Encryption.forData(environment, opened.encryption()));
    Throttle throttle = new Throttle(environment.clock(), config.streamBytesPerSecond());
    RangeFetch.Services fetches =
        new RangeFetch.Services(
            environment.clock(),
            environment.random(),
            shard,
            ring,
            internode,
            local,
            serial.acceptor(),
            throttle,
            new StreamPace(
                environment.clock(), () -> clients.requestMicros((kind, level) -> true)));
    FileService.serve(environment.shards(), fetches, requests);
    StreamingFactory streamings = streamings(fetches);
    Transitions transitions =
        new Transitions(environment, shard, self.hostId(), ring, streamings, outdatedRows, events);
    TableRepairs repairs =
        new TableRepairs(
            shard,
            new RepairService(environment, replicas, requests, throttle),
            opened.tasks()::add);
    RoundServices roundServices = roundServices(hints, batchLog, serial);
    RoundMember rounds =
        new RoundMember(
            roundServices,
            repairs,
            membership::isAlive,
            config.dataDirectory(),
            opened.lastRound(),
            () -> settings.current().streamBytesPerSecond(),
            events::refused);
    long canaryNanos = TimeUnit.MILLISECONDS.toNanos(config.canaryIntervalMillis());
    Canaries canaries = new Canaries(environment, shard, coordinator, internode, life, canaryNanos);
    BooleanSupplier isLeader = () -> raft.status().role() == RaftRole.LEADER;
    PauseMember pauses =
        new PauseMember(environment, self.hostId(), life, ring, serial, this::isAlive, isLeader);
    BackupServices backupServices = backupServices(backupStore, pauses);
    Throttle backupThrottle = new Throttle(environment.clock(), config.backups().bytesPerSecond());
    BackupMember backupMember = new BackupMember(backupServices, backupThrottle);
    LogArchiver archiver =
        new LogArchiver(backupServices, engine.archive(), settings, clock::offsetMicros);
    ring.onChange(engine.archive()::noteChange);
    BackupSweeper backupSweeper = new BackupSweeper(backupServices);
    List<NodeService> metadataServices =
        Stream.of(
                archiver,
                logins,
                transitions,
                new OwnershipLeader(
                    environment.clock(),
                    shard,
                    ring,
                    raft,
                    membership,
                    () -> settings.current().ownershipPolicy()),
                pauses,
                backupMember,
                backupSweeper,
                new BackupLeader(
                    backupServices,
                    isLeader,
                    () -> settings.current().ownershipPolicy().leaveOutMillis()),
                new MetadataVoters(environment, shard, ring, raft, config.voterPolicy()))
            .filter(Objects::nonNull)
            .toList();
    List<NodeService> dataServices =
        List.of(
            () -> batchLog.startReplay(shard),
            rounds,
            new DamagedRows(
                roundServices,
                fetches,
                membership::isAlive,
                counters::beginParts,
                opened.tasks()::add),
            new DamagedRegisters(roundServices, fetches, membership::isAlive),
            new Cleanup(environment.clock(), shard, self.hostId(), life, ring, engine),
            canaries);

    settings.follow(NodeConfig::compaction, engine.maintenance()::configure);
    settings.follow(NodeConfig::streamBytesPerSecond, throttle::limitTo);
    settings.follow(now -> now.backups().bytesPerSecond(), backupThrottle::limitTo);
    settings.follow(
        now -> now, now -> hints.configure(now.hintWindowMillis(), now.hintBytesPerSecond()));
    settings.follow(now -> now.diagnostics().traceProbability(), tracing::setProbability);
    settings.follow(now -> now.diagnostics().logLevels(), new LogLevels()::apply);

    AdministeredNode node =
        new AdministeredNode(
            settings,
            life,
            self,
            identity.generation(),
            engine,
            opened.watch(),
            opened.tasks(),
            ring,
            raft,
            votingRight(identityFile, raft, recovery),
            recovery,
            internode,
            membership,
            clock,
            coordinator,
            tracing,
            hints,
            lacking,
            transitions,
            new Rebuild(self.hostId(), ring, streamings, membership::isAlive),
            repairs,
            rounds,
            backupStore,
            new BackupControl(backupServices, backupMember, backupSweeper, backupThrottle),
            archiver,
            canaries.report(),
            largeData,
            processor.backdatedWrites(),
            clients,
            opened.tlsKeys(),
            opened.encryption(),
            authenticator,
            audit);
    return new NodeParts(
        node, identityFile, queries, batchLog, logins, metadataServices, dataServices);
  }

  private boolean isAlive(UUID host) {
    return host.equals(self.hostId()) || membership.isAlive(host);
  }

  private BackupServices backupServices(ObjectStore store, PauseMember pauses) {
    Encryption encryption = opened.encryption();
    return new BackupServices(
        environment,
        shard,
        self.hostId(),
        config.clusterName(),
        life,
        ring,
        pauses,
        engine.snapshots(),
        store,
        encryption == null ? null : encryption::keys,
        this::isAlive,
        opened.tasks()::add);
  }

  private MetadataRecovery recovery(RaftNode raft) {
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
    return recovery;
  }

  private VotingRight votingRight(
      IdentityFile identityFile, RaftNode raft, MetadataRecovery recovery) {
    return new VotingRight(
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
        this::liveMembers);
  }

  private Replicas replicas(LocalReplica local, HintedHandoff hints) {
    return new Replicas(
        self.hostId(),
        config.datacenter(),
        environment.clock(),
        ring,
        internode,
        local,
        hints,
        membership::isAlive,
        requestMemory.open());
  }

  private StreamingFactory streamings(RangeFetch.Services fetches) {
    return new StreamingFactory(
        environment,
        shard,
        engine,
        fetches,
        config.dataDirectory(),
        ring::metadata,
        table -> isDurable(ring.metadata(), table),
        environment.background().serial("streaming"),
        opened.tasks()::add);
  }

  private RoundServices roundServices(
      HintedHandoff hints, BatchLog batchLog, SerialService serial) {
    return new RoundServices(
        environment,
        shard,
        self.hostId(),
        life,
        ring,
        internode.senders(),
        engine,
        hints,
        batchLog,
        serial,
        lacking,
        settings::writeEndNanos,
        () -> settings.current().repairIntervalMillis());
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
  private RaftMetadataRing.Preparation preparation() {
    return config.isWitness()
        ? (next, ready) -> ready.run()
        : new SchemaFollower(engine, shard, environment.random())::prepare;
  }

  private QueryProcessor queryProcessor(
      RingCoordinator coordinator,
      Traces traces,
      Passwords passwords,
      LargeData largeData,
      LocalActivity activity) {
    return new QueryProcessor(
        coordinator,
        new SystemTables(
            coordinator,
            traces,
            config.clusterName(),
            engine.status()::estimateSize,
            engine.status()::outliers,
            settings::allKeys,
            activity),
        environment.shards(),
        environment.background().serial("large-requests"),
        passwords,
        environment.clock(),
        environment.random(),
        config.requestLimits().maxStatementLength(),
        settings.derived(Assembly::timeouts),
        this::guardrails,
        largeData);
  }

  private Guardrails guardrails() {
    return settings.current().requestLimits().guardrails();
  }

  private static Timeouts timeouts(NodeConfig config) {
    return new Timeouts(
        config.readTimeoutMillis(),
        config.rangeTimeoutMillis(),
        config.writeTimeoutMillis(),
        Timeouts.DEFAULT.truncateMillis(),
        config.metadataTimeoutMillis());
  }

  private HintedHandoff hints(LocalReplica local) {
    HintDelivery delivery =
        new HintDelivery(
            self.hostId(), environment.clock(), ring, internode, local, membership::isAlive);
    HintedHandoff hints =
        new HintedHandoff(
            Encryption.forData(environment, opened.encryption()),
            shard,
            config.dataDirectory().resolve("hints"),
            HintConfig.DEFAULT,
            delivery,
            target -> lacking.add(target, ring.metadata().epoch()));
    HintDelivery.registerHandler(internode, hints);
    return hints;
  }

  private RaftNode raft(Events events) {
    int snapshotEntries = config.metadataSnapshotEntries();
    RaftConfig raftConfig =
        RaftConfig.of(RaftMetadataRing.peer(self), firstVoters())
            .withSnapshots(snapshotEntries, snapshotEntries / 10);
    RaftNode raft =
        new RaftNode(
            Encryption.forData(environment, opened.encryption()),
            shard,
            config.dataDirectory().resolve("metadata"),
            raftConfig,
            ring,
            this::send,
            new RingEvents(events::metadataLogRead, events::ringFailed, events::elected));
    ring.setRaft(raft, membership::isAlive, internode.peers()::longestWriteNanos);
    raft.contacts(this::contacts);
    raft.sickMembers(() ->
        ring.metadata().members().stream()
            .filter(node -> internode.peers().isUnfitToLead(node, this::isAlive))
            .map(RaftMetadataRing::peer)
            .toList());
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
  private void send(PeerId to, byte[] message) {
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
  private Set<PeerId> contacts() {
    Set<PeerId> contacts = liveMembers();
    config.seeds().forEach(seed -> contacts.add(new PeerId(seed.toString())));
    return contacts;
  }

  /** Returns the other nodes that are alive according to gossip. */
  private Set<PeerId> liveMembers() {
    Set<PeerId> live = new TreeSet<>();
    for (Member member : membership.members()) {
      if (membership.isAlive(member.hostId()) && !member.endpoint().equals(self.internode())) {
        live.add(new PeerId(member.endpoint().toString()));
      }
    }
    return live;
  }

  private Membership membership(KnownAddresses known) {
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
            Set.of(),
            Member.HEALTHY,
            Member.Status.RUNNING);
    Membership gossip =
        new Membership(
            environment,
            shard,
            GossipConfig.DEFAULT,
            member,
            identity.generation(),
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
    return gossip;
  }
}
