package io.quorate.simulation;

import io.quorate.coordinator.repair.TableRepair;
import io.quorate.coordinator.request.Coordinator;
import io.quorate.environment.Callback;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.environment.simulated.SimulatedWorld;
import io.quorate.metadata.schema.TableOptions;
import io.quorate.node.RunningNode;
import io.quorate.node.repair.TableRepairs;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.QueryParameters;
import io.quorate.simulation.cluster.SimulatedCluster;
import io.quorate.simulation.cluster.SmallRows;
import io.quorate.simulation.cluster.Story;
import io.quorate.simulation.cluster.TimesToLive;
import io.quorate.simulation.model.RandomQuery;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Rows that clients write and delete at QUORUM, one operation at a time for each row. Checks that a
 * read at QUORUM returns nothing that was deleted or overwritten by an acknowledged operation.
 *
 * <p>Each operation on a row has a number, which is also the value of a write:
 *
 * <pre>
 * 1 write, 2 delete, 3 write, 4 delete     all acknowledged
 * a read finds no row                      correct
 * a read finds the value 3                 violation: "a deleted row is back"
 * </pre>
 *
 * <p>After a few operations a client turns to a new row. So no later write or read repair hides
 * what became of the old row. Some deletions have a timestamp in the future. They must also delete
 * the writes that follow them until then. A value that has expired counts as a deletion.
 */
final class DeletedRows implements Actor {
  static final UUID TABLE_ID = new UUID(0x64656C65746564L, 1);
  static final String KEYSPACE = "deletes";
  private static final int CLIENTS = 24;
  private static final long AHEAD_MICROS = TimeUnit.SECONDS.toMicros(45);

  private final Simulation run;
  private final SimulatedCluster cluster;
  private final SimulatedWorld world;
  private final SmallRows table;
  private final Story story;

  /** Null if no value expires. */
  private final @Nullable TimesToLive timesToLive;

  /** The latest wall time that any node has had. */
  private long latestSeconds;

  /**
   * If true, writes go to the commit log. Otherwise clients write at ALL, since a crash loses rows.
   */
  private final boolean isDurable;

  private final List<Row> rows = new ArrayList<>();

  /** A row, and the operations that its client has sent. */
  private static final class Row {
    final int key;

    /** For each operation, whether it is a delete. Before the first operation, there is no row. */
    final List<Boolean> deletes = new ArrayList<>(List.of(true));

    /** The earliest wall time at which the value of an operation expires, by its number. */
    final NavigableMap<Integer, Long> expiries = new TreeMap<>();

    long timestampMicros;

    /** True if the last operation is a deletion whose timestamp was in the future. */
    boolean isDeletedAhead;

    /** The last operation that was acknowledged, or whose result was read. */
    int known;

    Row(int key) {
      this.key = key;
    }
  }

  DeletedRows(Simulation run) {
    this.run = run;
    cluster = run.cluster;
    world = run.world;
    story = run.story;
    isDurable = !run.has(Setting.NO_COMMIT_LOG);
    timesToLive = run.has(Setting.EXPIRY) ? new TimesToLive(world) : null;
    TableOptions options =
        run.has(Setting.LAZY_NODE) ? SmallRows.compactedOnRequest() : TableOptions.DEFAULT;
    if (run.has(NegativeControl.PURGE_BY_AGE)) {
      options = SmallRows.purgedAfter(15);
    } else if (timesToLive != null) {
      story.tell(timesToLive.toString());
      options = timesToLive.options(!run.has(Setting.LAZY_NODE));
    }
    table = new SmallRows(cluster, TABLE_ID, KEYSPACE, "rows", options);
    IntStream.range(0, CLIENTS).mapToObj(Row::new).forEach(rows::add);
  }

  @Override
  public void create(Simulation run) {
    run.schema.createKeyspace(KEYSPACE, isDurable);
    run.schema.create(table.table());
    if (run.has(Fault.IMPORTS)) {
      run.schema.create(run.faults.imports.otherTable());
    }
  }

  @Override
  public void begin(Simulation run) {
    List.copyOf(rows).forEach(this::work);
    run.repeat(3_400, () -> compact(run.has(Setting.LAZY_NODE)));
  }

  /** Compacts the rows of a random node, so that tombstones are purged as early as possible. */
  private void compact(boolean sparesFirstNode) {
    SimulatedHost host = any();
    RunningNode node = cluster.process(host);
    if (node != null && !(sparesFirstNode && host == cluster.dataHosts().getFirst())) {
      node.engine().maintenance().compact(TABLE_ID, Callback.ended(() -> {}));
    }
  }

  private int nextTtlSeconds() {
    return timesToLive == null ? 0 : timesToLive.next();
  }

  private void work(Row row) {
    if (!run.isWorking()) {
      return;
    }
    Runnable next = () -> world.after(pauseNanos(), () -> work(nextRow(row)));
    SimulatedHost host = any();
    if (!cluster.serves(host)) {
      next.run();
    } else if (world.random().nextInt(5) == 0) {
      read(row, host, next);
    } else {
      write(row, host, next);
    }
  }

  private Row nextRow(Row last) {
    if (!run.isWorking() || last.isDeletedAhead || world.random().nextInt(4) > 0) {
      return last;
    }
    rows.add(new Row(rows.size()));
    return rows.getLast();
  }

  /** Returns the pause before the next operation. Some pauses are long, so that tombstones age. */
  private long pauseNanos() {
    int millis = world.random().nextInt(8) == 0 ? 40_000 : 2_000;
    return TimeUnit.MILLISECONDS.toNanos(1 + world.random().nextInt(millis));
  }

  private SimulatedHost any() {
    return RandomQuery.any(cluster.dataHosts(), world.random());
  }

  private ConsistencyLevel writeLevel() {
    return isDurable ? ConsistencyLevel.QUORUM : ConsistencyLevel.ALL;
  }

  private void write(Row row, SimulatedHost host, Runnable then) {
    Coordinator coordinator = cluster.node(host).coordinator();
    long micros = coordinator.nextTimestampMicros();
    if (micros == QueryParameters.NO_TIMESTAMP) {
      then.run();
      return;
    }
    if (row.isDeletedAhead && micros < row.timestampMicros) {
      if (row.known == row.deletes.size() - 1) {
        int ttl = nextTtlSeconds();
        table.write(host, row.key, row.known - 1, micros, ttl, writeLevel(), _ -> then.run());
      } else {
        then.run();
      }
      return;
    }
    row.timestampMicros = Math.max(row.timestampMicros + 1, micros);
    int number = row.deletes.size();
    boolean isDelete = world.random().nextInt(2) == 0;
    row.isDeletedAhead = isDelete && number > 1 && world.random().nextInt(20) == 0;
    row.timestampMicros += row.isDeletedAhead ? AHEAD_MICROS : 0;
    row.deletes.add(isDelete);
    story.count("deletes", isDelete ? 1 : 0);
    int ttl = isDelete ? 0 : nextTtlSeconds();
    if (ttl > 0) {
      row.expiries.put(number, cluster.wallSeconds(host) + ttl);
    }
    table.write(
        host,
        row.key,
        isDelete ? 0 : number,
        row.timestampMicros,
        ttl,
        writeLevel(),
        isAcknowledged -> {
          if (isAcknowledged) {
            story.count("acknowledged_deletes", isDelete ? 1 : 0);
            row.known = Math.max(row.known, number);
          }
          then.run();
        });
  }

  private void read(Row row, SimulatedHost host, Runnable then) {
    int before = row.known;
    table.read(
        host,
        row.key,
        ConsistencyLevel.QUORUM,
        found -> {
          if (found >= 0) {
            check(row, before, (int) found, host.name());
          }
          then.run();
        });
  }

  private void check(Row row, int before, int found, String host) {
    story.count("reads_of_deleted_rows");
    if (found > 0) {
      if (found < before) {
        boolean wasDeleted = row.deletes.subList(found + 1, before + 1).contains(true);
        story.violate(
            "%s is back: row %d has value %d at %s, after operation %d"
                .formatted(
                    wasDeleted ? "a deleted row" : "an old value", row.key, found, host, before));
      }
      row.known = isDurable ? Math.max(row.known, found) : row.known;
    } else if (!row.deletes.subList(before, row.deletes.size()).contains(true)
        && !mayHaveExpired(row, before)) {
      story.violate("row " + row.key + " is lost after operation " + before);
    }
  }

  /** Returns whether the value of an operation, or of a later one, has expired on some node. */
  private boolean mayHaveExpired(Row row, int operation) {
    for (SimulatedHost host : cluster.hosts()) {
      latestSeconds = Math.max(latestSeconds, cluster.wallSeconds(host));
    }
    // A clock may have been a little further ahead before it jumped back.
    return row.expiries.tailMap(operation).values().stream()
        .anyMatch(expiry -> expiry <= latestSeconds + 1);
  }

  @Override
  public void check(Simulation run) {
    if (timesToLive != null) { // no value may expire between the reads of two replicas
      run.runSeconds(TimesToLive.LONG_SECONDS);
    }
    checkAll();
    run.faults.imports.otherKeys().forEach(key -> checkEqual(key, table.stored(key)));
    cluster.dataHosts().forEach(host -> compareBytes(run, host));
  }

  /** Checks that all replicas store the same value for each row, and that it is up to date. */
  private void checkAll() {
    for (Row row : rows) {
      SortedMap<String, Long> values = table.stored(row.key);
      if (values.containsValue(-1L)) {
        story.violate("row " + row.key + " cannot be read: " + values);
        continue;
      }
      checkEqual(row.key, values);
      int known = row.known;
      values.forEach((host, value) -> check(row, known, value.intValue(), host));
    }
  }

  /** Compares checksums of all bytes of the rows whose first replica is a node. */
  private void compareBytes(Simulation run, SimulatedHost host) {
    TableRepair.Scope all = TableRepair.Scope.ofAll(TABLE_ID, true);
    TableRepairs repair = cluster.node(host).parts().repair().tables();
    TableRepair.Report report =
        run.result(
            60, "the last comparison", then -> repair.add(all, false, () -> false, _ -> {}, then));
    if (report.differences() > 0 || !report.problems().isEmpty()) {
      story.violate("the replicas differ: " + report);
    }
  }

  private void checkEqual(int key, SortedMap<String, Long> values) {
    if (values.values().stream().distinct().count() != 1) {
      story.violate("the replicas differ: row " + key + " is " + values);
    }
  }
}
