package io.quorate.simulation.cluster;

import io.quorate.coordinator.request.Coordinator;
import io.quorate.coordinator.request.PartitionRead;
import io.quorate.coordinator.request.RequestContext;
import io.quorate.environment.Answer;
import io.quorate.environment.Shards;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.environment.simulated.SimulatedWorld;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.metadata.schema.TableOptions;
import io.quorate.node.RunningNode;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.Murmur3;
import io.quorate.protocol.types.CqlType.Scalar;
import io.quorate.sstable.ReadCommand;
import io.quorate.sstable.row.FragmentReader;
import io.quorate.sstable.row.FragmentWriter;
import io.quorate.sstable.row.ReadLimits;
import io.quorate.sstable.row.ReadResult;
import io.quorate.sstable.table.ReadFailure;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.ToLongFunction;

/** A table with one number as the key and one number as the value of each row. */
public final class SmallRows {
  private static final byte[] ROW_KEY = {0x40};
  private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final SimulatedCluster cluster;
  private final SimulatedWorld world;
  private final TableMetadata table;

  public SmallRows(
      SimulatedCluster cluster, UUID id, String keyspace, String name, TableOptions options) {
    this.cluster = cluster;
    this.world = cluster.world();
    this.table = KeyedTables.of(id, keyspace, name, Scalar.BIGINT).withOptions(options);
  }

  public TableMetadata table() {
    return table;
  }

  /** Returns the default options, except that tombstones are purged after this time. */
  public static TableOptions purgedAfter(int graceSeconds) {
    return without("only_purge_repaired_tombstones", graceSeconds);
  }

  /** Returns the default options, with another {@code gc_grace_seconds}. */
  public static TableOptions withGrace(int graceSeconds) {
    return without("unchecked_tombstone_compaction", graceSeconds); // it is off by default
  }

  /** Returns the default options, except that compactions run only on request. */
  public static TableOptions compactedOnRequest() {
    return without("enabled", TableOptions.DEFAULT.gcGraceSeconds());
  }

  private static TableOptions without(String compactionOption, int graceSeconds) {
    return KeyedTables.options(
        Map.of("class", "UnifiedCompactionStrategy", compactionOption, "false"), graceSeconds);
  }

  public static byte[] key(int number) {
    return ByteBuffer.allocate(4).putInt(number).array();
  }

  /** Passes on only the first result. If there is none after 3 s, passes on -1. */
  private LongConsumer once(LongConsumer then) {
    boolean[] isOver = new boolean[1];
    LongConsumer first =
        result -> {
          if (!isOver[0]) {
            isOver[0] = true;
            then.accept(result);
          }
        };
    world.after(3 * cluster.limit(TIMEOUT_NANOS), () -> first.accept(-1));
    return first;
  }

  /**
   * Writes a row, or deletes it.
   *
   * @param value greater than 0; 0 deletes the row
   * @param ended receives whether the operation was acknowledged
   */
  public void write(
      SimulatedHost host,
      int key,
      long value,
      long timestampMicros,
      ConsistencyLevel level,
      Consumer<Boolean> ended) {
    write(host, key, value, timestampMicros, 0, level, ended);
  }

  /**
   * The same with a time to live.
   *
   * @param ttlSeconds 0 if the row does not expire
   */
  public void write(
      SimulatedHost host,
      int key,
      long value,
      long timestampMicros,
      int ttlSeconds,
      ConsistencyLevel level,
      Consumer<Boolean> ended) {
    byte[] partition = key(key);
    FragmentWriter mutation =
        new FragmentWriter().begin(table.id(), Murmur3.token(partition), partition);
    byte[] encoded = ByteBuffer.allocate(8).putLong(value).array();
    if (value == 0) {
      mutation.partitionDeletion(timestampMicros, cluster.wallSeconds(host));
    } else if (ttlSeconds == 0) {
      mutation
          .beginRow(ROW_KEY)
          .rowLiveness(timestampMicros)
          .cell(1, null, timestampMicros, encoded)
          .endRow();
    } else {
      long expiry = cluster.wallSeconds(host) + ttlSeconds;
      mutation
          .beginRow(ROW_KEY)
          .rowLiveness(timestampMicros, ttlSeconds, expiry)
          .expiringCell(1, null, timestampMicros, ttlSeconds, expiry, encoded)
          .endRow();
    }
    byte[] bytes = mutation.finish();
    LongConsumer once = once(result -> ended.accept(result == 0));
    Coordinator coordinator = cluster.node(host).coordinator();
    cluster
        .shard(host, world.random().nextInt(2))
        .execute(() ->
            coordinator.write(
                table,
                bytes,
                new RequestContext(level, world.nowNanos() + cluster.limit(TIMEOUT_NANOS)),
                Answer.of(done -> once.accept(0), failure -> once.accept(-1))));
  }

  /**
   * Reads a row.
   *
   * @param then receives the value; 0 for no row, -1 if the read has failed
   */
  public void read(SimulatedHost host, int key, ConsistencyLevel level, LongConsumer then) {
    byte[] partition = key(key);
    LongConsumer once = once(then);
    Coordinator coordinator = cluster.node(host).coordinator();
    cluster
        .shard(host, world.random().nextInt(2))
        .execute(() ->
            coordinator.read(
                new PartitionRead(
                    table,
                    Murmur3.token(partition),
                    partition,
                    ReadLimits.all(cluster.wallSeconds(host))),
                new RequestContext(level, world.nowNanos() + cluster.limit(TIMEOUT_NANOS)),
                Answer.of(
                    result -> once.accept(Registers.value(result.fragment())),
                    failure -> once.accept(-1))));
  }

  /**
   * Reads a row from the storage engine of each replica that is up. Unlike a request, this repairs
   * nothing.
   *
   * @return the values by the names of the hosts; 0 for no row, -1 if the read has failed
   */
  public SortedMap<String, Long> stored(int key) {
    return stored(key, Registers::value);
  }

  /** Returns whether a replica that is up stores the tombstone of a row. */
  public boolean hasTombstone(int key) {
    ToLongFunction<byte[]> deletions =
        fragment -> new FragmentReader().reset(fragment).partitionDeletion().isNone() ? 0 : 1;
    return stored(key, deletions).values().stream().anyMatch(found -> found != 0);
  }

  public static long token(int key) {
    return Murmur3.token(key(key));
  }

  private SortedMap<String, Long> stored(int key, ToLongFunction<byte[]> value) {
    byte[] partition = key(key);
    long token = Murmur3.token(partition);
    SortedMap<String, Long> values = new TreeMap<>();
    for (SimulatedHost host : cluster.dataHosts().stream().filter(cluster::serves).toList()) {
      RunningNode node = cluster.node(host);
      Coordinator coordinator = node.coordinator();
      if (coordinator
          .metadata()
          .ownsAll(coordinator.localHostId(), table.keyspace(), token, token)) {
        ReadCommand read =
            new ReadCommand(
                table.id(), token, partition, ReadLimits.all(cluster.wallSeconds(host)));
        Answer<ReadResult, ReadFailure> answer =
            Answer.of(
                result -> values.put(host.name(), value.applyAsLong(result.fragment())),
                failure -> values.put(host.name(), -1L));
        cluster
            .shard(host, Shards.ownerIndex(token, 2))
            .execute(() -> node.engine().read(read, answer));
        world.runUntil(() -> values.containsKey(host.name()), cluster.limit(TIMEOUT_NANOS));
        values.putIfAbsent(host.name(), -1L);
      }
    }
    return values;
  }
}
