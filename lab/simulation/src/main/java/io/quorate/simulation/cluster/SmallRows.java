package io.quorate.simulation.cluster;

import io.quorate.coordinator.request.Coordinator;
import io.quorate.coordinator.request.RequestContext;
import io.quorate.environment.Callback;
import io.quorate.environment.Shards;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.environment.simulated.SimulatedWorld;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.metadata.schema.TableOptions;
import io.quorate.node.RunningNode;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.types.CqlType.Scalar;
import io.quorate.sstable.ReadCommand;
import io.quorate.sstable.row.FragmentReader;
import io.quorate.sstable.row.FragmentWriter;
import io.quorate.sstable.row.Mutation;
import io.quorate.sstable.row.ReadLimits;
import io.quorate.sstable.row.ReadResult;
import io.quorate.sstable.table.ReadFailure;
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
    return cluster.current(table);
  }

  /** Returns the default options, except that tombstones are purged after this time. */
  public static TableOptions purgedAfter(int graceSeconds) {
    return without("only_purge_repaired_tombstones", graceSeconds);
  }

  /** Returns the default options, except that compactions run only on request. */
  public static TableOptions compactedOnRequest() {
    return without("enabled", TableOptions.DEFAULT.gcGraceSeconds());
  }

  private static TableOptions without(String compactionOption, int graceSeconds) {
    return KeyedTables.options(
        Map.of("class", "UnifiedCompactionStrategy", compactionOption, "false"), graceSeconds);
  }

  /** Passes on only the first result. If there is none after 3 s, passes on -1. */
  private Once<Long> once(Consumer<Long> then) {
    Once<Long> once = new Once<>(then);
    once.timeOut(cluster, 3 * TIMEOUT_NANOS, -1L);
    return once;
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
    TableMetadata known = table();
    byte[] mutation =
        mutation(known, key, value, timestampMicros, ttlSeconds, cluster.wallSeconds(host))
            .finish();
    Once<Long> once = once(result -> ended.accept(result == 0));
    cluster.request(
        host,
        coordinator ->
            coordinator.write(
                known,
                mutation,
                new RequestContext(level, cluster.deadline(TIMEOUT_NANOS)),
                Callback.of(done -> once.accept(0L), failure -> once.accept(-1L))));
  }

  private static FragmentWriter mutation(
      TableMetadata table, int key, long value, long micros, int ttlSeconds, long nowSeconds) {
    if (value == 0) {
      return KeyedTables.partition(table, key).partitionDeletion(micros, nowSeconds);
    }
    if (ttlSeconds == 0) {
      return insertion(table, key, value, micros);
    }
    long expiry = nowSeconds + ttlSeconds;
    return KeyedTables.row(table, key)
        .rowLiveness(micros, ttlSeconds, expiry)
        .expiringCell(1, null, micros, ttlSeconds, expiry, KeyedTables.bigint(value))
        .endRow();
  }

  static FragmentWriter insertion(TableMetadata table, int key, long value, long micros) {
    return KeyedTables.row(table, key)
        .rowLiveness(micros)
        .cell(1, null, micros, KeyedTables.bigint(value))
        .endRow();
  }

  /**
   * Reads a row.
   *
   * @param then receives the value; 0 for no row, -1 if the read has failed
   */
  public void read(SimulatedHost host, int key, ConsistencyLevel level, LongConsumer then) {
    Once<Long> once = once(then::accept);
    cluster.request(
        host,
        coordinator ->
            coordinator.read(
                KeyedTables.read(
                    SimulatedCluster.current(table, coordinator.metadata()),
                    key,
                    cluster.wallSeconds(host)),
                new RequestContext(level, cluster.deadline(TIMEOUT_NANOS)),
                Callback.of(
                    result -> once.accept(Registers.value(result.fragment())),
                    failure -> once.accept(-1L))));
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

  /** Like {@link #stored}, for the newest timestamp of the row or of its tombstone. */
  SortedMap<String, Long> newestMicros(int key) {
    return stored(
        key,
        fragment ->
            Mutation.of(table.id(), KeyedTables.token(key), KeyedTables.key(key), fragment)
                .newestMicros());
  }

  private SortedMap<String, Long> stored(int key, ToLongFunction<byte[]> value) {
    byte[] partition = KeyedTables.key(key);
    long token = KeyedTables.token(key);
    SortedMap<String, Long> values = new TreeMap<>();
    for (SimulatedHost host : cluster.serving()) {
      RunningNode node = cluster.node(host);
      Coordinator coordinator = node.coordinator();
      if (coordinator
          .metadata()
          .placement()
          .ownsAll(coordinator.localHostId(), table.keyspace(), token, token)) {
        ReadCommand read =
            new ReadCommand(
                table().id(), token, partition, ReadLimits.all(cluster.wallSeconds(host)));
        Callback<ReadResult, ReadFailure> answer =
            Callback.of(
                result -> values.put(host.name(), value.applyAsLong(result.fragment())),
                failure -> values.put(host.name(), -1L));
        cluster
            .shard(host, Shards.ownerIndex(token, host.shardCount()))
            .execute(() -> node.engine().read(read, answer));
        world.runUntil(() -> values.containsKey(host.name()), cluster.limit(TIMEOUT_NANOS));
        values.putIfAbsent(host.name(), -1L);
      }
    }
    return values;
  }
}
