package io.quorate.simulation.lab;

import io.quorate.environment.Callback;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.environment.simulated.SimulatedWorld;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.schema.KeyspaceMetadata;
import io.quorate.metadata.schema.Replication;
import io.quorate.metadata.schema.TableOptions;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.simulation.cluster.Registers;
import io.quorate.simulation.cluster.SimulatedCluster;
import io.quorate.simulation.cluster.SmallRows;
import io.quorate.simulation.model.History;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.IntToLongFunction;

/**
 * Shows whether deleted rows come back after a replica was down for long. One of three nodes is
 * down for longer than the others keep hints. Meanwhile, rows are deleted and changed, and the
 * other nodes compact their rows. Then the node returns.
 *
 * <p>There are two tables. The first table purges tombstones when all replicas have them. The
 * second table purges them after {@code gc_grace_seconds}, as in Cassandra.
 */
public final class AbsenceLab {
  static final int DELETED = 100;
  static final int CHANGED = 100;
  static final int HINT_WINDOW_SECONDS = 10;
  static final int GRACE_SECONDS = 20;
  static final int AWAY_SECONDS = 60;
  private static final String KEYSPACE = "lab";
  private static final long INTERVAL_MILLIS = 10_000;
  private static final long LIMIT_NANOS = TimeUnit.SECONDS.toNanos(120);

  private final SimulatedWorld world;
  private final SimulatedCluster cluster;
  private final List<SmallRows> tables = new ArrayList<>();

  private AbsenceLab(long seed) {
    this.world = new SimulatedWorld(seed);
    this.cluster = new SimulatedCluster(world, 3);
    cluster.setHintWindow(TimeUnit.SECONDS.toMillis(HINT_WINDOW_SECONDS));
    cluster.setRepairInterval(INTERVAL_MILLIS);
    addTable("proof", TableOptions.DEFAULT);
    addTable("age", SmallRows.purgedAfter(GRACE_SECONDS));
  }

  private void addTable(String name, TableOptions options) {
    UUID id = new UUID(0x6C6162L, tables.size() + 1);
    tables.add(new SmallRows(cluster, id, KEYSPACE, name, options));
  }

  /** Runs the scenario. */
  public static AbsenceReport run(long seed) {
    return new AbsenceLab(seed).run();
  }

  private AbsenceReport run() {
    cluster.startAll();
    Registers metadata = new Registers(cluster, new History());
    metadata.change(
        new MetadataChange.CreateKeyspace(
            new KeyspaceMetadata(KEYSPACE, new Replication.Simple(3), true), false));
    tables.forEach(table -> metadata.change(new MetadataChange.CreateTable(table.table(), false)));
    SimulatedHost away = cluster.hosts().getLast();
    world.runFor(TimeUnit.SECONDS.toNanos(1));
    writeAll(ConsistencyLevel.ALL, row -> 1);
    world.runFor(TimeUnit.SECONDS.toNanos(30));

    away.kill();
    world.runFor(TimeUnit.SECONDS.toNanos(HINT_WINDOW_SECONDS + 5));
    writeAll(ConsistencyLevel.QUORUM, AbsenceLab::expected);
    for (int second = 0; second < AWAY_SECONDS - HINT_WINDOW_SECONDS - 5; second++) {
      world.runFor(TimeUnit.SECONDS.toNanos(1));
      compact(second);
    }
    cluster.start(away);
    long returned = world.nowNanos();
    if (!world.runUntil(() -> cluster.serves(away), LIMIT_NANOS)) {
      throw new IllegalStateException("seed " + world.seed() + ": the node does not start");
    }
    long[] equalAfter = new long[tables.size()];
    while (Arrays.stream(equalAfter).anyMatch(millis -> millis == 0)
        && world.nowNanos() - returned < LIMIT_NANOS) {
      for (int i = 0; i < equalAfter.length; i++) {
        if (equalAfter[i] == 0 && isEqual(tables.get(i))) {
          equalAfter[i] = TimeUnit.NANOSECONDS.toMillis(world.nowNanos() - returned);
        }
      }
      world.runFor(TimeUnit.MILLISECONDS.toNanos(500));
    }
    return AbsenceReport.of(
        world.seed(),
        result(tables.getFirst(), equalAfter[0]),
        result(tables.getLast(), equalAfter[1]),
        world.traceHash());
  }

  /** Returns the value that a row should have at the end; 0 if it was deleted. */
  private static long expected(int row) {
    return row < DELETED ? 0 : 2;
  }

  private void writeAll(ConsistencyLevel level, IntToLongFunction value) {
    int[] waiting = {tables.size() * (DELETED + CHANGED)};
    for (SmallRows table : tables) {
      for (int row = 0; row < DELETED + CHANGED; row++) {
        write(table, row, value.applyAsLong(row), level, waiting);
      }
    }
    if (!world.runUntil(() -> waiting[0] == 0, LIMIT_NANOS)) {
      throw new IllegalStateException("seed " + world.seed() + ": writes fail");
    }
  }

  private void write(SmallRows table, int row, long value, ConsistencyLevel level, int[] waiting) {
    SimulatedHost host = cluster.hosts().get(row % 2);
    table.write(
        host,
        row,
        value,
        cluster.node(host).coordinator().nextTimestampMicros(),
        level,
        isAcknowledged -> {
          if (isAcknowledged) {
            waiting[0]--;
          } else {
            write(table, row, value, level, waiting);
          }
        });
  }

  private void compact(int second) {
    SimulatedHost host = cluster.hosts().get(second % 2);
    for (SmallRows table : tables) {
      cluster
          .node(host)
          .engine()
          .maintenance()
          .compact(table.table().id(), Callback.ended(() -> {}));
    }
  }

  private long[] readAll(SmallRows table, SimulatedHost host, ConsistencyLevel level) {
    long[] values = new long[DELETED + CHANGED];
    int[] waiting = {values.length};
    for (int row = 0; row < values.length; row++) {
      int index = row;
      table.read(
          host,
          row,
          level,
          value -> {
            values[index] = value;
            waiting[0]--;
          });
    }
    world.runUntil(() -> waiting[0] == 0, LIMIT_NANOS);
    return values;
  }

  private boolean isEqual(SmallRows table) {
    long[] first = readAll(table, cluster.hosts().getFirst(), ConsistencyLevel.ONE);
    return cluster.hosts().stream()
        .skip(1)
        .allMatch(host -> Arrays.equals(first, readAll(table, host, ConsistencyLevel.ONE)));
  }

  private AbsenceReport.Table result(SmallRows table, long equalAfterMillis) {
    // The other nodes might ask only each other.
    long[] values = readAll(table, cluster.hosts().getLast(), ConsistencyLevel.QUORUM);
    int back = 0;
    int missing = 0;
    for (int row = 0; row < values.length; row++) {
      back += row < DELETED && values[row] != 0 ? 1 : 0;
      missing += row >= DELETED && values[row] != expected(row) ? 1 : 0;
    }
    return new AbsenceReport.Table(back, missing, equalAfterMillis == 0 ? -1 : equalAfterMillis);
  }
}
