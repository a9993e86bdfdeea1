package io.quorate.simulation;

import io.quorate.coordinator.request.Coordinator.TableMutation;
import io.quorate.coordinator.request.RequestContext;
import io.quorate.coordinator.request.RequestFailure;
import io.quorate.environment.Callback;
import io.quorate.environment.Done;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.environment.simulated.SimulatedWorld;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.types.CqlType.Scalar;
import io.quorate.simulation.cluster.KeyedTables;
import io.quorate.simulation.cluster.Registers;
import io.quorate.simulation.cluster.SimulatedCluster;
import io.quorate.simulation.model.RandomQuery;
import io.quorate.sstable.row.FragmentReader;
import io.quorate.sstable.row.ReadResult;
import io.quorate.sstable.row.RowReader;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;

/**
 * A table of counters {@code (k int PRIMARY KEY, n counter)}, and a client that adds 1 at random
 * nodes. At the end each counter must have all increments that were acknowledged at QUORUM, and
 * none that was refused. Further counters are {@linkplain DeletedCounters deleted} now and then.
 */
public final class Counters implements Actor {
  private static final UUID TABLE_ID = new UUID(0x636F756E74657273L, 1);
  private static final long WRITE_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final long READ_NANOS = TimeUnit.SECONDS.toNanos(2);
  private static final int COUNTERS = 6;

  private static final TableMetadata TABLE =
      KeyedTables.of(TABLE_ID, Registers.KEYSPACE, "c", Scalar.COUNTER);

  private final SimulatedCluster cluster;
  private final SimulatedWorld world;
  private final boolean repeats;

  /** The increments that must count, by counter. */
  private final long[] certain = new long[COUNTERS];

  /** The increments that may count, by counter. */
  private final long[] possible = new long[COUNTERS];

  private boolean isWorking = true;

  /**
   * @param repeats a bug on purpose: the client sends an increment again when its outcome is
   *     unknown
   */
  Counters(SimulatedCluster cluster, boolean repeats) {
    this.cluster = cluster;
    this.world = cluster.world();
    this.repeats = repeats;
  }

  /** The change that creates the table. The keyspace must exist. */
  public static MetadataChange creation() {
    return new MetadataChange.CreateTable(TABLE, false);
  }

  @Override
  public void create(Simulation run) {
    run.schema.create(TABLE);
  }

  @Override
  public void begin(Simulation run) {
    work();
    new DeletedCounters(run, COUNTERS).begin();
  }

  @Override
  public void check(Simulation run) {
    violations().forEach(run.story::violate);
  }

  /** Adds to a random counter, and continues with the next one. */
  void work() {
    if (!isWorking) {
      return;
    }
    int counter = world.random().nextInt(COUNTERS);
    ConsistencyLevel level =
        world.random().nextInt(4) == 0 ? ConsistencyLevel.ONE : ConsistencyLevel.QUORUM;
    possible[counter]++;
    add(counter, level);
    world.after(1 + world.random().nextInt(100_000_000), this::work);
  }

  @Override
  public void end() {
    isWorking = false;
  }

  private void add(int counter, ConsistencyLevel level) {
    SimulatedHost host = RandomQuery.any(cluster.dataHosts(), world.random());
    if (!cluster.serves(host)) {
      possible[counter]--;
      return;
    }
    add(
        cluster,
        host,
        counter,
        level,
        Callback.of(
            done -> {
              certain[counter] += level == ConsistencyLevel.QUORUM ? 1 : 0;
              cluster.story().count("increments");
            },
            failure -> failed(counter, level, failure)));
  }

  /** Adds 1 to a counter. */
  public static void add(
      SimulatedCluster cluster,
      SimulatedHost host,
      int counter,
      ConsistencyLevel level,
      Callback<Done, RequestFailure> answer) {
    byte[] increment =
        KeyedTables.row(TABLE, counter).cell(1, null, 1, KeyedTables.bigint(1)).endRow().finish();
    cluster.request(
        host,
        coordinator ->
            coordinator.writeCounters(
                List.of(new TableMutation(TABLE, increment, true)),
                new RequestContext(level, cluster.deadline(WRITE_NANOS)),
                answer));
  }

  private void failed(int counter, ConsistencyLevel level, RequestFailure failure) {
    if (failure.hasNoEffect()) {
      possible[counter]--;
    } else if (repeats && isWorking) {
      add(counter, level);
    }
  }

  /** Compares all counters with the answers to the client. Returns what is wrong. */
  List<String> violations() {
    List<String> violations = new ArrayList<>();
    for (int counter = 0; counter < COUNTERS; counter++) {
      long value = read(cluster, counter);
      if (value < certain[counter] || value > possible[counter]) {
        violations.add(
            "counter %d is %d; acknowledged were %d increments, and at most %d can have counted"
                .formatted(counter, value, certain[counter], possible[counter]));
      }
    }
    return violations;
  }

  /** Reads a counter from all replicas. Returns -1 when that fails. */
  public static long read(SimulatedCluster cluster, int counter) {
    List<SimulatedHost> hosts = cluster.dataHosts();
    return Registers.insist(
        cluster,
        (found, attempt) -> {
          SimulatedHost host = hosts.get(attempt % hosts.size());
          cluster.execute(
              host,
              () ->
                  cluster
                      .coordinator(host)
                      .read(
                          KeyedTables.read(TABLE, counter),
                          new RequestContext(ConsistencyLevel.ALL, cluster.deadline(READ_NANOS)),
                          Callback.of(result -> found.accept(value(result)), _ -> {})));
        });
  }

  private static long value(ReadResult result) {
    FragmentReader fragment = new FragmentReader().reset(result.fragment());
    RowReader row = new RowReader();
    long sum = 0;
    while (fragment.next() == FragmentReader.Entry.ROW) {
      fragment.row(row);
      while (row.nextCell()) {
        sum += ByteBuffer.wrap(row.bytes()).getLong(row.valueOffset());
      }
    }
    return sum;
  }
}
