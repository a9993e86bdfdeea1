package io.quorate.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.quorate.coordinator.clock.CheckedClock;
import io.quorate.coordinator.clock.ClusterClock;
import io.quorate.coordinator.clock.TrustedClock;
import io.quorate.coordinator.counter.CounterService;
import io.quorate.coordinator.health.LinkWatch;
import io.quorate.coordinator.internode.Internode;
import io.quorate.coordinator.internode.ReplicaRefusal;
import io.quorate.coordinator.internode.Verb;
import io.quorate.coordinator.quorum.HintedMutation;
import io.quorate.coordinator.quorum.Hints;
import io.quorate.coordinator.quorum.Replicas;
import io.quorate.coordinator.repair.RepairService;
import io.quorate.coordinator.replica.AwaitedRange;
import io.quorate.coordinator.replica.GainGuard;
import io.quorate.coordinator.replica.LocalReplica;
import io.quorate.coordinator.replica.ReadBarrier;
import io.quorate.coordinator.replica.ReplicaService;
import io.quorate.coordinator.request.Coordinator.RangeRows;
import io.quorate.coordinator.request.Coordinator.TableMutation;
import io.quorate.coordinator.request.PartitionRead;
import io.quorate.coordinator.request.RangeRead;
import io.quorate.coordinator.request.RequestContext;
import io.quorate.coordinator.request.RequestFailure;
import io.quorate.coordinator.write.BatchLog;
import io.quorate.coordinator.write.BatchQuota;
import io.quorate.coordinator.write.HintDelivery;
import io.quorate.coordinator.write.OnlyCopies;
import io.quorate.environment.Callback;
import io.quorate.environment.Done;
import io.quorate.environment.Endpoint;
import io.quorate.environment.Environment;
import io.quorate.environment.MemoryBudget;
import io.quorate.environment.Messaging;
import io.quorate.environment.NodeAddress;
import io.quorate.environment.Shard;
import io.quorate.environment.Throttle;
import io.quorate.environment.TlsMode;
import io.quorate.environment.simulated.RecordingCallback;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.environment.simulated.SimulatedWorld;
import io.quorate.metadata.ChangeOutcome;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.ring.Transition;
import io.quorate.metadata.rules.MetadataRules;
import io.quorate.metadata.schema.ColumnMetadata;
import io.quorate.metadata.schema.InternalTable;
import io.quorate.metadata.schema.KeyspaceMetadata;
import io.quorate.metadata.schema.Replication;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.metadata.schema.TableOptions;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.Murmur3;
import io.quorate.protocol.types.CqlType.Scalar;
import io.quorate.sstable.EngineOptions;
import io.quorate.sstable.ReadCommand;
import io.quorate.sstable.StorageEngine;
import io.quorate.sstable.commitlog.SyncMode;
import io.quorate.sstable.index.SecondaryIndex;
import io.quorate.sstable.row.FragmentReader;
import io.quorate.sstable.row.FragmentWriter;
import io.quorate.sstable.row.Mutation;
import io.quorate.sstable.row.PartitionRows;
import io.quorate.sstable.row.RangePosition;
import io.quorate.sstable.row.ReadLimits;
import io.quorate.sstable.row.ReadResult;
import io.quorate.sstable.row.RowReader;
import io.quorate.sstable.row.TokenRange;
import io.quorate.sstable.table.PurgeRule;
import io.quorate.sstable.table.StorageEvents;
import io.quorate.sstable.table.TableSettings;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The request path of several nodes on simulated hosts, from the coordinator to the storage engine.
 * There is no gossip and no Raft: the test decides which nodes are up, and which metadata they
 * know. Node {@code i} is in data centre {@code dci}, counted from 1, unless the test says
 * otherwise.
 */
public class SimulatedReplicas {
  public static final UUID TABLE_ID = new UUID(1, 2);
  public static final TableMetadata TABLE =
      new TableMetadata(
          TABLE_ID,
          "ks",
          "t",
          List.of(
              new ColumnMetadata("k", Scalar.INT, ColumnMetadata.Kind.PARTITION_KEY, 0, false, 0),
              new ColumnMetadata("v", Scalar.BIGINT, ColumnMetadata.Kind.REGULAR, -1, false, 1)),
          List.of(),
          2,
          TableOptions.DEFAULT);
  public static final byte[] ROW_KEY = {0x40};
  public static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(2);

  /** The age from which a logged batch counts as interrupted. */
  public static final long BATCH_AGE_NANOS = TimeUnit.SECONDS.toNanos(9);

  /** The quota of each batch log. */
  public static final int MAX_BATCHES = 40;

  public static final int MAX_BATCH_BYTES = 1 << 20;

  public final SimulatedWorld world;
  public final List<Peer> peers = new ArrayList<>();
  public final Set<UUID> dead = new TreeSet<>();
  private ClusterMetadata metadata = ClusterMetadata.EMPTY;
  private long micros = 1_000;

  /** The number of restarts. */
  private long generation;

  /** A bug on purpose: the generation of a node stays the same when it restarts. */
  public boolean keepsGeneration;

  /** The number of messages that all nodes have received. */
  public long messages;

  /** The options with which nodes start again. */
  public EngineOptions options;

  /** Changes or drops a message on its way to a node. */
  public interface Tap {
    /** Returns the message that arrives; null if none does. */
    @Nullable ByteBuf pass(NodeAddress from, Peer to, ByteBuf message);
  }

  public Tap tap = (from, to, message) -> message;

  private Consumer<Peer> feature = _ -> {};

  /** Decides for each read of another node whether it is lost. */
  public BooleanSupplier losesRead = () -> false;

  /** The size of the written values. */
  public int valueBytes = 8;

  /** Shared by all nodes, so that a test can check that all memory is released. */
  public final MemoryBudget memory = new MemoryBudget(1 << 20);

  /** Tells a node of each read at QUORUM, at the point where a feature may let it wait. */
  private record NotingBarrier(Peer peer) implements ReadBarrier {
    @Override
    public boolean isClear(long token) {
      peer.beforeRead.accept(new TokenRange(token, token));
      return true;
    }

    @Override
    public List<Shard> unclearShards(long firstToken, long lastToken) {
      if (firstToken <= lastToken) {
        peer.beforeRead.accept(new TokenRange(firstToken, lastToken));
      }
      return List.of();
    }

    @Override
    public void await(AwaitedRange range, Callback<?, ReplicaRefusal> answer, Runnable read) {
      read.run();
    }
  }

  /** Adds the parts of a feature to each node, now and after each restart. */
  public void equip(Consumer<Peer> parts) {
    feature = parts;
    peers.forEach(parts);
  }

  /** A running node. */
  public final class Peer {
    public final SimulatedHost host;
    public final NodeInfo info;
    public final SettableRing ring;
    public final RingCoordinator coordinator;
    public final Replicas replicas;
    public final ClusterClock clock;
    public final ReplicaService requests;
    public final RepairService repairs;
    public final LocalReplica local;
    final HintDelivery hintDelivery;

    /** The nodes that the delivery of hints has reported for a comparison. */
    public final List<UUID> toCompare = new ArrayList<>();

    public final BatchLog batchLog;
    public final Internode internode;

    /** The time that this node waits before it handles a request of another node. */
    public long latenessNanos;

    /** Runs when this node has accepted a read at QUORUM, at the point where it may wait. */
    Consumer<TokenRange> beforeRead = _ -> {};

    /** A bug on purpose: each hint is reported twice. */
    public boolean storesHintsTwice;

    public final List<UUID> hinted = new ArrayList<>();
    public final List<byte[]> hints = new ArrayList<>();
    public final Environment environment;
    private final StorageEngine engine;

    Peer(SimulatedHost host, NodeInfo info) throws IOException {
      this.host = host;
      this.info = info;
      environment = host.boot();
      ring = new SettableRing(environment, metadata);
      internode =
          new Internode(environment, info.hostId(), ring::metadata, from -> true, from -> true);
      engine =
          StorageEngine.open(
              environment,
              Path.of("/data"),
              Murmur3::token,
              options,
              PurgeRule.AFTER_GRACE,
              new StorageEvents() {});
      TableSettings settings = TableSettings.DEFAULT.withGcGraceSeconds(0);
      for (UUID table :
          List.of(TABLE_ID, InternalTable.BATCH_LOG.id(), InternalTable.REGISTERS.id())) {
        await(done -> engine.createTable(table, settings, 0, done));
      }
      local =
          new LocalReplica(
              environment.clock(),
              environment.shards(),
              ring,
              engine,
              new NothingGained(),
              (table, reduction, nowSeconds) -> null,
              memory.open());
      local.hooks().use(new NotingBarrier(this));
      OnlyCopies onlyCopies = new OnlyCopies(environment.clock(), engine.repairState());
      hintDelivery =
          new HintDelivery(
              info.hostId(),
              environment,
              ring,
              internode,
              local,
              node -> true,
              onlyCopies,
              toCompare::add);
      requests = new ReplicaService(info.hostId(), ring, internode, local);
      CheckedClock checked = TrustedClock.of(environment.clock());
      clock =
          new ClusterClock(
              checked,
              environment.shards().get(0),
              internode,
              ring,
              info.hostId(),
              node -> true,
              () -> new LinkWatch.Disk(0, false));
      replicas =
          new Replicas(
              info.hostId(),
              info.datacenter(),
              checked,
              ring,
              internode,
              local,
              this::keepHint,
              node -> !dead.contains(node),
              memory.open());
      batchLog =
          new BatchLog(
              environment,
              replicas,
              onlyCopies,
              new BatchQuota(MAX_BATCHES, MAX_BATCH_BYTES),
              TIMEOUT_NANOS);
      repairs =
          new RepairService(environment, replicas, requests, new Throttle(environment.clock(), 0));
      coordinator =
          new RingCoordinator(
              environment.shards(),
              clock,
              replicas,
              batchLog,
              new CounterService(environment, generation, clock, replicas, requests));
      feature.accept(this);
      environment
          .messaging()
          .start(
              new Messaging.Identity("test", info.hostId(), info.internode(), TlsMode.OFF),
              (from, message) -> {
                messages++;
                ByteBuf arrived = altered(from, message);
                if (arrived != null) {
                  receive(from, arrived);
                }
              });
    }

    private void receive(NodeAddress from, ByteBuf message) {
      boolean isRequest = message.getByte(0) == 1;
      if (latenessNanos > 0 && isRequest) {
        environment
            .shards()
            .currentOrFirst()
            .schedule(latenessNanos, () -> internode.receiver().receive(from, message));
      } else {
        internode.receiver().receive(from, message);
      }
    }

    private @Nullable ByteBuf altered(NodeAddress from, ByteBuf message) {
      Verb verb = message.getByte(0) == 1 ? Verb.of(message.getByte(1)) : null;
      boolean isRead = verb == Verb.READ || verb == Verb.READ_DIGEST || verb == Verb.READ_RANGE;
      return isRead && losesRead.getAsBoolean() ? null : tap.pass(from, this, message);
    }

    private void keepHint(
        UUID target, byte[] hint, @Nullable Callback<Done, Hints.Refusal> stored) {
      hinted.add(target);
      hints.add(hint);
      if (stored != null) {
        environment.shards().currentOrFirst().execute(() -> stored.succeeded(Done.DONE));
        if (storesHintsTwice) {
          environment.shards().currentOrFirst().execute(() -> stored.succeeded(Done.DONE));
        }
      }
    }

    public void useIndexes(List<SecondaryIndex> indexes) {
      await(done -> engine.useIndexes(TABLE_ID, indexes, done));
    }

    public long deadline() {
      return world.nowNanos() + TIMEOUT_NANOS;
    }

    public RecordingCallback<Done, RequestFailure> write(int key, ConsistencyLevel level) {
      RecordingCallback<Done, RequestFailure> outcome = new RecordingCallback<>();
      byte[] mutation = mutation(key);
      onShard(
          () -> coordinator.write(TABLE, mutation, new RequestContext(level, deadline()), outcome));
      return outcome;
    }

    public RecordingCallback<Done, RequestFailure> writeBatch(ConsistencyLevel level, int... keys) {
      RecordingCallback<Done, RequestFailure> outcome = new RecordingCallback<>();
      List<TableMutation> mutations = new ArrayList<>();
      for (int key : keys) {
        mutations.add(new TableMutation(TABLE, mutation(key)));
      }
      onShard(() ->
          coordinator.writeBatch(mutations, true, new RequestContext(level, deadline()), outcome));
      return outcome;
    }

    /** Adds to the counter with a key. */
    public RecordingCallback<Done, RequestFailure> increment(
        int key, long amount, ConsistencyLevel level) {
      return incrementAll(amount, level, key);
    }

    /** Adds the same amount to several counters, as a batch does. */
    public RecordingCallback<Done, RequestFailure> incrementAll(
        long amount, ConsistencyLevel level, int... keys) {
      List<TableMutation> mutations = new ArrayList<>();
      for (int key : keys) {
        byte[] increment =
            new FragmentWriter()
                .begin(TABLE_ID, token(key), key(key))
                .beginRow(ROW_KEY)
                .cell(1, null, 1, ByteBuffer.allocate(8).putLong(amount).array())
                .endRow()
                .finish();
        mutations.add(new TableMutation(TABLE, increment, true));
      }
      RecordingCallback<Done, RequestFailure> outcome = new RecordingCallback<>();
      onShard(() ->
          coordinator.writeCounters(mutations, new RequestContext(level, deadline()), outcome));
      return outcome;
    }

    /** Returns the value of a counter; 0 if nothing was added to it. */
    public long counter(int key, ConsistencyLevel level) {
      RecordingCallback<ReadResult, RequestFailure> answer = read(key, level);
      world.runUntil(() -> !answer.isOpen(), 2 * TIMEOUT_NANOS);
      FragmentReader fragment = new FragmentReader().reset(answer.value().fragment());
      RowReader row = new RowReader();
      long sum = 0;
      while (fragment.next() == FragmentReader.Entry.ROW) {
        fragment.row(row);
        while (row.nextCell()) {
          sum += ByteBuffer.wrap(row.bytes(), row.valueOffset(), row.valueLength()).getLong();
        }
      }
      return sum;
    }

    /** Delivers a hint. The list receives whether the hint can be deleted. */
    public List<Boolean> deliver(int key, Peer target) {
      return deliver(hint(key), target);
    }

    public List<Boolean> deliver(byte[] hint, Peer target) {
      List<Boolean> acknowledged = new ArrayList<>();
      onShard(() ->
          hintDelivery.send(
              target.info.hostId(),
              hint,
              outcome -> acknowledged.add(outcome != HintDelivery.Outcome.FAILED)));
      return acknowledged;
    }

    /** Returns the hint for a write that is planned with the present metadata. */
    public byte[] hint(int key) {
      ClusterMetadata now = ring.metadata();
      return new HintedMutation(now.epoch(), Mutation.of(mutation(key)), false).encode();
    }

    /** Adopts metadata with a truncation. As in a node, the table is truncated first. */
    public void adoptTruncation() {
      truncateOnly();
      ring.adopt(metadata);
    }

    public void truncateOnly() {
      long epoch = metadata.truncatedAt(TABLE);
      await(done -> engine.truncate(TABLE_ID, epoch, done));
    }

    public boolean answersAlone(int key, ConsistencyLevel level) {
      return coordinator.answersAlone(TABLE, token(key), level);
    }

    public RecordingCallback<ReadResult, RequestFailure> read(int key, ConsistencyLevel level) {
      RecordingCallback<ReadResult, RequestFailure> outcome = new RecordingCallback<>();
      onShard(() -> read(key, level, outcome));
      return outcome;
    }

    /** Runs on the calling shard. */
    public void read(
        int key, ConsistencyLevel level, Callback<ReadResult, RequestFailure> outcome) {
      PartitionRead read = new PartitionRead(TABLE, token(key), key(key), limits());
      coordinator.read(read, new RequestContext(level, deadline()), outcome);
    }

    public RecordingCallback<RangeRows, RequestFailure> readAll(ConsistencyLevel level) {
      RecordingCallback<RangeRows, RequestFailure> outcome = new RecordingCallback<>();
      RangeRead read =
          new RangeRead(
              TABLE, RangePosition.startOf(Long.MIN_VALUE), Long.MAX_VALUE, limits(), 1_000);
      onShard(() -> coordinator.readRange(read, new RequestContext(level, deadline()), outcome));
      return outcome;
    }

    public Shard firstShard() {
      return environment.shards().get(0);
    }

    public Shard secondShard() {
      return environment.shards().get(1);
    }

    public void onShard(Runnable task) {
      firstShard().execute(task);
    }

    /** Returns whether this node itself has the row. */
    public boolean has(int key) {
      List<Boolean> found = new ArrayList<>();
      onShard(() ->
          local.read(
              new ReadCommand(TABLE_ID, token(key), key(key), limits()),
              taking(result -> found.add(hasRows(result.fragment())))));
      world.runUntil(() -> !found.isEmpty(), TIMEOUT_NANOS);
      return found.getFirst();
    }

    /** Returns the partitions of an internal table on this node. */
    public List<PartitionRows> partitionsOf(InternalTable table) {
      List<RangeRows> found = new ArrayList<>();
      RangePosition first = RangePosition.startOf(Long.MIN_VALUE);
      onShard(() ->
          local.readRange(
              LocalReplica.rangeCommand(table.id(), first, Long.MAX_VALUE, limits(), 1_000),
              taking(found::add)));
      world.runUntil(() -> !found.isEmpty(), TIMEOUT_NANOS);
      return found.getFirst().partitions();
    }

    public int loggedBatches() {
      return (int)
          partitionsOf(InternalTable.BATCH_LOG).stream()
              .filter(partition -> hasRows(partition.fragment()))
              .count();
    }

    /** Flushes all rows and restarts the node, so that its memtables are empty. */
    public Peer flushAndStart() throws IOException {
      await(done -> engine.flush(TABLE_ID, done));
      return crashAndStart();
    }

    public void loseTable() {
      loseTable(TABLE_ID);
    }

    /** Drops a table in the storage engine only, so that it refuses all writes to the table. */
    public void loseTable(UUID table) {
      await(done -> engine.dropTable(table, done));
    }

    /** Restarts the node after a power loss. */
    public Peer crashAndStart() throws IOException {
      host.crash();
      if (!keepsGeneration) {
        generation++;
      }
      Peer next = new Peer(host, info);
      peers.set(peers.indexOf(this), next);
      return next;
    }
  }

  private void await(Consumer<Callback<Done, IOException>> work) {
    RecordingCallback<Done, IOException> answer = new RecordingCallback<>();
    work.accept(answer);
    world.runUntil(() -> !answer.isOpen(), TIMEOUT_NANOS);
    answer.value();
  }

  /** An answer of a replica that must not refuse. */
  private static <T> Callback<T, ReplicaRefusal> taking(Consumer<T> taker) {
    return Callback.of(
        taker,
        refusal -> {
          throw new AssertionError(refusal);
        });
  }

  /**
   * Starts nodes that know each other, with a table that has the given replication. Each has a data
   * centre of its own, unless the replication is simple.
   */
  public SimulatedReplicas(int nodes, Replication replication) throws IOException {
    this(
        1,
        nodes,
        replication,
        node -> replication instanceof Replication.Simple ? "dc1" : "dc" + node);
  }

  /**
   * For many seeds with many restarts: a start reads whole segments of the log, so they are small.
   */
  public SimulatedReplicas(long seed, int nodes, Replication replication) throws IOException {
    this(
        seed,
        nodes,
        replication,
        node -> replication instanceof Replication.Simple ? "dc1" : "dc" + node,
        evenTokens(nodes),
        withSmallSegments(EngineOptions.DEFAULT));
  }

  /**
   * @param datacenter returns the data centre of each node, counted from 1
   */
  public SimulatedReplicas(
      long seed, int nodes, Replication replication, IntFunction<String> datacenter)
      throws IOException {
    this(seed, nodes, replication, datacenter, evenTokens(nodes));
  }

  private static IntFunction<List<Long>> evenTokens(int nodes) {
    return node -> List.of(Long.MIN_VALUE / 2 + (Long.MAX_VALUE / nodes * (node - 1)) * 2);
  }

  /**
   * @param tokens returns the tokens of each node
   */
  public SimulatedReplicas(
      long seed,
      int nodes,
      Replication replication,
      IntFunction<String> datacenter,
      IntFunction<List<Long>> tokens)
      throws IOException {
    this(seed, nodes, replication, datacenter, tokens, EngineOptions.DEFAULT);
  }

  private SimulatedReplicas(
      long seed,
      int nodes,
      Replication replication,
      IntFunction<String> datacenter,
      IntFunction<List<Long>> tokens,
      EngineOptions options)
      throws IOException {
    this.options = options;
    world = new SimulatedWorld(seed);
    Map<SimulatedHost, NodeInfo> hosts = new LinkedHashMap<>();
    for (int i = 1; i <= nodes; i++) {
      Endpoint endpoint = new Endpoint("n" + i, 7000);

      NodeInfo info =
          new NodeInfo(
              new UUID(0, i), endpoint, endpoint, datacenter.apply(i), "r", "v", tokens.apply(i));
      hosts.put(world.addHost(endpoint.host(), 2), info);
      change(new MetadataChange.RegisterNode(info));
    }
    change(new MetadataChange.CreateKeyspace(new KeyspaceMetadata("ks", replication, true), false));
    change(new MetadataChange.CreateTable(TABLE, false));
    for (var host : hosts.entrySet()) {
      peers.add(new Peer(host.getKey(), host.getValue()));
    }
  }

  /**
   * Returns the metadata after all steps of a new replication. No node knows them yet, and no rows
   * move.
   */
  public ClusterMetadata replicate(Replication replication) {
    change(new MetadataChange.AlterKeyspace("ks", replication, true, SyncMode.DEFAULT));
    while (metadata.isChanging()) {
      Transition now = metadata.transitions().getFirst();
      change(
          now.mayStream()
              ? new MetadataChange.FinishStreaming(now.number(), now.receivers().first(), 0)
              : new MetadataChange.AcknowledgeStep(
                  now.number(), now.step(), now.awaited().first()));
    }
    return metadata;
  }

  /** Returns the metadata after a change that no node knows yet. */
  public ClusterMetadata change(MetadataChange change) {
    ChangeOutcome outcome = MetadataRules.apply(metadata, change);
    assertThat(outcome).isInstanceOf(ChangeOutcome.Applied.class);
    metadata = ((ChangeOutcome.Applied) outcome).metadata();
    return metadata;
  }

  /** Writes a row on some nodes only, as a write whose coordinator has crashed. */
  public void put(int key, Peer... some) {
    apply(mutation(key), some);
  }

  public void apply(byte[] mutation, Peer... some) {
    List<String> applied = new ArrayList<>();
    for (Peer one : some) {
      one.onShard(() ->
          one.local.apply(Mutation.of(mutation), taking(nothing -> applied.add(one.host.name()))));
    }
    assertThat(world.runUntil(() -> applied.size() == some.length, TIMEOUT_NANOS)).isTrue();
  }

  public ClusterMetadata metadata() {
    return metadata;
  }

  public Peer peer(int number) {
    return peers.get(number - 1);
  }

  public void run(long nanos) {
    world.runFor(nanos);
  }

  /** Returns a key whose first replica is the given node. */
  public int keyOf(Peer owner, int after) {
    int key = after + 1;
    while (!owner.info.equals(metadata.replicas("ks", token(key)).getFirst())) {
      key++;
    }
    return key;
  }

  /** Returns a key whose first replica is the given shard of a node. */
  public int keyOf(Peer owner, Shard shard) {
    int key = keyOf(owner, 0);
    while (!owner.environment.shards().owner(token(key)).equals(shard)) {
      key = keyOf(owner, key);
    }
    return key;
  }

  /** Returns a write of the row with a key, newer than all others. */
  public byte[] mutation(int key) {
    micros++;
    return new FragmentWriter()
        .begin(TABLE_ID, token(key), key(key))
        .beginRow(ROW_KEY)
        .rowLiveness(micros)
        .cell(1, null, micros, new byte[valueBytes])
        .endRow()
        .finish();
  }

  private ReadLimits limits() {
    return ReadLimits.all(1_800_000_000L);
  }

  public static byte[] key(int key) {
    return ByteBuffer.allocate(4).putInt(key).array();
  }

  public static long token(int key) {
    return Murmur3.token(key(key));
  }

  public static boolean hasRows(byte[] fragment) {
    return new FragmentReader().reset(fragment).next() == FragmentReader.Entry.ROW;
  }

  /** These nodes have no rows from an earlier time. */
  private static final class NothingGained implements GainGuard {
    @Override
    public @Nullable Predicate<PartitionRows> outdatedIn(UUID tableId) {
      return null;
    }

    @Override
    public boolean wouldLose(Mutation mutation) {
      return false;
    }

    @Override
    public boolean mayHaveOutdatedRegisters(UUID tableId, long token) {
      return false;
    }
  }

  private static EngineOptions withSmallSegments(EngineOptions base) {
    return new EngineOptions(
        base.syncMode(),
        base.syncPeriodMillis(),
        1 << 20,
        base.commitLogBytes(),
        base.memtableBytes(),
        base.memtableMaxAgeMillis(),
        base.blockCacheBytes(),
        base.reservedDiskBytes(),
        base.readEffort(),
        base.rowSizes());
  }
}
