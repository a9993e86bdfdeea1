package io.quorate.simulation.cluster;

import io.quorate.coordinator.request.Coordinator;
import io.quorate.coordinator.request.RequestContext;
import io.quorate.coordinator.request.RequestFailure;
import io.quorate.environment.Callback;
import io.quorate.environment.Done;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.environment.simulated.SimulatedWorld;
import io.quorate.metadata.schema.ColumnMetadata;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.types.CqlType.Scalar;
import io.quorate.sstable.row.ReadResult;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Clients that overwrite and read large rows, so that flushes and compaction never rest. A row has
 * the timestamp of its write, and random bytes. No read may return an older row than was
 * acknowledged before it.
 */
public final class BulkRows {
  public static final TableMetadata TABLE =
      KeyedTables.of(new UUID(89, 1), "bulk", "t", Scalar.BIGINT)
          .withColumn("body", Scalar.BLOB, ColumnMetadata.Kind.REGULAR);

  private static final int BODY_BYTES = 8 << 10;
  private static final int NOISE_BYTES = 1 << 20;
  private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(2);

  /** Stands for the round trip of a refusal. Without it, time would hardly pass. */
  private static final long REFUSAL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  private final SimulatedCluster cluster;
  private final SimulatedWorld world;
  private final ConsistencyLevel level;
  private final byte[] noise = new byte[NOISE_BYTES + BODY_BYTES];

  /** The greatest acknowledged timestamp of each row. */
  private final long[] acknowledged;

  private long lastMicros;
  private int writes;
  private boolean isBatch;

  public BulkRows(SimulatedCluster cluster, int rows, ConsistencyLevel level) {
    this.level = level;
    this.cluster = cluster;
    world = cluster.world();
    acknowledged = new long[rows];
    for (ByteBuffer rest = ByteBuffer.wrap(noise); rest.hasRemaining(); ) {
      rest.putLong(world.random().nextLong());
    }
  }

  /** Returns whether a write was sent for each row. */
  public boolean isFull() {
    return writes >= acknowledged.length;
  }

  /** Starts clients that send a request as soon as their last one has ended. One in four reads. */
  public void saturate(int clients, BooleanSupplier goesOn) {
    for (int i = 0; i < clients && goesOn.getAsBoolean(); i++) {
      Consumer<Boolean> next =
          isDone -> world.after(isDone ? 0 : REFUSAL_NANOS, () -> saturate(1, goesOn));
      if (world.random().nextInt(4) == 0) {
        read(anyKey(), next);
      } else {
        write(next);
      }
    }
  }

  public void becomeBatchWork() {
    isBatch = true;
  }

  public int count() {
    return acknowledged.length;
  }

  /** Asks all nodes for a flush, which stands for a full memtable. */
  public void flush() {
    cluster
        .serving()
        .forEach(host -> cluster.node(host).engine().flush(TABLE.id(), Callback.ended(() -> {})));
  }

  public int anyKey() {
    return world.random().nextInt(acknowledged.length);
  }

  /** Writes a row. {@code then} learns whether that has succeeded. */
  public void write(Consumer<Boolean> then) {
    int key = isFull() ? anyKey() : writes++;
    lastMicros =
        Math.max(lastMicros + 1, SimulatedWorld.EPOCH_MICROS + world.elapsedNanos() / 1_000);
    long micros = lastMicros;
    byte[] mutation =
        KeyedTables.row(TABLE, key)
            .rowLiveness(micros)
            .cell(1, null, micros, KeyedTables.bigint(micros))
            .cell(2, null, micros, body())
            .endRow()
            .finish();
    this.<Done>send(
        "bulk_writes",
        (node, answer) -> node.write(TABLE, mutation, context(), answer),
        _ -> acknowledged[key] = Math.max(acknowledged[key], micros),
        then);
  }

  /** Reads and checks a row. {@code then} learns whether there was an answer. */
  public void read(int key, Consumer<Boolean> then) {
    long least = acknowledged[key];
    this.<ReadResult>send(
        "bulk_reads",
        (node, answer) -> node.read(KeyedTables.read(TABLE, key), context(), answer),
        result -> {
          long found = Registers.value(result.fragment());
          if (found < least) {
            cluster
                .story()
                .violate("a large row is stale: %d has %d, not %d".formatted(key, found, least));
          }
        },
        then);
  }

  private byte[] body() {
    int from = world.random().nextInt(NOISE_BYTES);
    return Arrays.copyOfRange(noise, from, from + BODY_BYTES);
  }

  private RequestContext context() {
    return new RequestContext(level, cluster.deadline(TIMEOUT_NANOS), null, null, isBatch);
  }

  private <T> void send(
      String count,
      BiConsumer<Coordinator, Callback<T, RequestFailure>> request,
      Consumer<T> succeeded,
      Consumer<Boolean> then) {
    Once<Boolean> once =
        new Once<>(isDone -> {
          cluster.story().count(isDone ? count : "bulk_failures");
          then.accept(isDone);
        });
    List<SimulatedHost> hosts = cluster.serving();
    if (hosts.isEmpty()) {
      once.accept(false);
      return;
    }
    once.timeOut(cluster, TIMEOUT_NANOS + REFUSAL_NANOS, false);
    Callback<T, RequestFailure> answer =
        Callback.of(succeeded.andThen(_ -> once.accept(true)), _ -> once.accept(false));
    cluster.request(
        hosts.get(world.random().nextInt(hosts.size())), node -> request.accept(node, answer));
  }
}
