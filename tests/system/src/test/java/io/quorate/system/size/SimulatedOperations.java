package io.quorate.system.size;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.util.concurrent.TimeUnit.HOURS;
import static java.util.concurrent.TimeUnit.MICROSECONDS;
import static java.util.concurrent.TimeUnit.MINUTES;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cql.request.ClientState;
import io.quorate.environment.Callback;
import io.quorate.environment.Done;
import io.quorate.environment.MemoryBudget;
import io.quorate.environment.encrypted.KeySource;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.environment.simulated.SimulatedWorld;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.repair.RepairRound;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.ring.Transition;
import io.quorate.node.RunningNode;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.QueryParameters;
import io.quorate.protocol.Request;
import io.quorate.protocol.Response;
import io.quorate.simulation.cluster.SimulatedCluster;
import io.quorate.sstable.table.StorageTask;
import io.quorate.system.size.Costs.Measure;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * The operations that the nodes carry out themselves, on a simulated cluster. All nodes run in the
 * thread of the test, so its counters have the costs of the whole cluster.
 */
final class SimulatedOperations implements Dimension.Database {
  private static final Path KEYS = Path.of("/keys");
  private static final long HINT_WINDOW_MILLIS = 1_000;

  /** The memory for memtables with the heap of {@code quorate up}. */
  private static final long DEFAULT_MEMTABLE_BYTES = 128 << 20;

  /** The page size of cqlsh. */
  private static final int PAGE_ROWS = 100;

  private final SimulatedWorld world = new SimulatedWorld(1);
  private final SimulatedCluster cluster = new SimulatedCluster(world, 3);
  private final SimulatedHost first = cluster.hosts().getFirst();
  private final ClientState client = new ClientState(new MemoryBudget(64 << 20).open(), null);
  private final List<String> tables;
  private int diskSlowdown = 1;

  final Costs costs =
      new Costs(
          Map.of(
              Measure.ALLOCATED,
              Costs.THREADS::getCurrentThreadAllocatedBytes,
              Measure.CPU,
              Costs.THREADS::getCurrentThreadCpuTime,
              Measure.WRITTEN,
              () -> world.hosts().stream().mapToLong(host -> host.disk().writtenBytes()).sum(),
              Measure.SENT,
              world.links()::sentBytes,
              Measure.SIMULATED_TIME,
              world::elapsedNanos));

  /** Starts a cluster, and fills it. */
  SimulatedOperations(Dimension dimension, int size) {
    tables = dimension.tables(size);
    cluster.settings().hintWindowMillis = HINT_WINDOW_MILLIS;
    cluster.settings().memtableMaxAgeMillis = HOURS.toMillis(1);
    if (dimension != Dimension.SLOW_DISK) { // its writes should fill the memtables
      cluster.settings().memtableBytes = DEFAULT_MEMTABLE_BYTES;
    }
    cluster.startAll();
    world.runFor(SECONDS.toNanos(2));
    dimension.fill(this, size, 3);
  }

  Costs runAll() {
    passRound();
    costs.measure("DESCRIBE", this::describe);
    costs.measure("restart", () -> restart(cluster.hosts().getLast()));
    costs.measure("encryption", this::encrypt);
    passRound();
    costs.measure("long absence", this::absence);
    costs.measure("join", () -> join(cluster.addHost()));
    costs.measure("replace", this::replace);
    passRound();
    costs.measure("ALTER KEYSPACE", this::alterKeyspace);
    costs.measure("decommission", this::decommission);
    for (String table : tables) {
      assertThat(rows("SELECT v FROM " + table + " WHERE k IN (0, 1, 2, 3)")).isEqualTo(3);
    }
    return costs;
  }

  /** Returns the largest number of tasks that have waited for a background thread. */
  int longestQueue() {
    return world.hosts().stream().mapToInt(SimulatedHost::longestQueue).max().orElseThrow();
  }

  /** Passes a repair round, so that none begins in the middle of the next operations. */
  private void passRound() {
    if (isRoundDone()) {
      beginRound(Set.of());
    }
    await("a repair round", this::isRoundDone);
  }

  private void beginRound(Set<UUID> absent) {
    long nowSeconds = MICROSECONDS.toSeconds(node().coordinator().nextTimestampMicros());
    change(
        new MetadataChange.BeginRound(
            round().number(), nowSeconds, 60, new TreeSet<>(absent), false));
  }

  private void describe() {
    assertThat(rows("DESCRIBE SCHEMA")).isGreaterThan(tables.size());
    rows("LIST ROLES");
  }

  private void restart(SimulatedHost host) {
    host.kill();
    cluster.start(host);
    await("a restart", () -> cluster.serves(host));
    world.runFor(SECONDS.toNanos(2));
  }

  /** A node misses writes for which there are no hints, and a repair round. */
  private void absence() {
    SimulatedHost away = cluster.hosts().getLast();
    UUID id = kill(away);
    world.runFor(SECONDS.toNanos(2));
    for (String table : tables) {
      execute("DELETE FROM " + table + " WHERE k = 0");
      execute(Dimension.insert(table, 3, "second"));
    }
    beginRound(Set.of(id));
    assertThat(round().absent()).containsExactly(id);
    await("the round without the node", this::isRoundDone);
    cluster.start(away);
    await("the round with the node", () -> round().absent().isEmpty() && isRoundDone());
  }

  private void join(SimulatedHost host) {
    host.slowDisk(diskSlowdown);
    cluster.start(host);
    await("a join", () -> cluster.serves(host) && !metadata().isChanging());
  }

  private void replace() {
    SimulatedHost dead = cluster.hosts().getLast();
    kill(dead);
    cluster.retire(dead);
    join(cluster.addReplacement(dead));
  }

  private void alterKeyspace() {
    for (int replicas : List.of(4, 3)) {
      execute("ALTER KEYSPACE k0" + Dimension.replication(replicas));
      await("the new replication", () -> !metadata().isChanging());
    }
  }

  private void decommission() {
    UUID id = cluster.node(cluster.hosts().getLast()).coordinator().localHostId();
    NodeInfo leaving = Objects.requireNonNull(metadata().node(id));
    change(MetadataChange.BeginTransition.of(Transition.Kind.LEAVE, leaving, false));
    await("a decommission", () -> metadata().isRemoved(id));
  }

  /** Switches encryption on at one node, rewrites its SSTables, and rotates its key. */
  private void encrypt() {
    try {
      String key = newKey();
      first.disk().replace(KEYS, key.getBytes(US_ASCII));
      cluster.settings().encryptionKeys = new KeySource.InFile(KEYS);
      restart(first);
      cluster.settings().encryptionKeys = null;
      List<UUID> ids = node().engine().tableIds();
      List<Done> ended = new ArrayList<>();
      ids.forEach(id -> node().engine().maintenance().encrypt(id, orFail(ended::add)));
      await("the rewrite", () -> ended.size() == ids.size());
      first.disk().replace(KEYS, (key + newKey()).getBytes(US_ASCII));
      Objects.requireNonNull(node().parts().encryption())
          .rotate(
              Path.of("/backups"),
              node().coordinator().localHostId(),
              Set.of(),
              new StorageTask(StorageTask.Kind.KEY_ROTATION, "keys"));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private String newKey() {
    return Base64.getEncoder().encodeToString(world.random().secretBytes(32)) + "\n";
  }

  @Override
  public void execute(String cql) {
    answer(new Request.Query(cql, QueryParameters.of(ConsistencyLevel.QUORUM)));
  }

  @Override
  public void prepare(String cql) {
    Response.Prepared prepared = (Response.Prepared) answer(new Request.Prepare(cql, null));
    answer(
        new Request.Execute(
            prepared.statementId(), null, QueryParameters.of(ConsistencyLevel.ONE)));
  }

  @Override
  public void flush() {
    List<Done> ended = new ArrayList<>();
    cluster.hosts().forEach(host -> cluster.node(host).engine().flushAll(orFail(ended::add)));
    await("a flush", () -> ended.size() == cluster.hosts().size());
  }

  /** The disks need 26 ms for a task, and can flush 2,500 rows a second. 10,000 arrive. */
  @Override
  public void outpaceDisks(List<String> writes) {
    diskSlowdown = 200;
    cluster.hosts().forEach(host -> host.slowDisk(diskSlowdown));
    int[] answered = {0};
    for (String cql : writes) {
      send(
          new Request.Query(cql, QueryParameters.of(ConsistencyLevel.QUORUM)),
          response -> answered[0]++);
      world.runFor(MICROSECONDS.toNanos(100));
    }
    await("an answer to each write", () -> answered[0] == writes.size());
    flush();
  }

  /** Reads all pages of a result, and returns the number of its rows. */
  private int rows(String cql) {
    int rows = 0;
    byte[] state = null;
    do {
      QueryParameters page = QueryParameters.of(ConsistencyLevel.ALL).withPage(PAGE_ROWS, state);
      if (!(answer(new Request.Query(cql, page)) instanceof Response.Rows answer)) {
        return rows;
      }
      rows += answer.rowCount();
      state = answer.pagingState();
    } while (state != null);
    return rows;
  }

  private Response answer(Request request) {
    List<Response> answers = new ArrayList<>();
    send(request, answers::add);
    await("an answer", () -> !answers.isEmpty());
    if (answers.getFirst() instanceof Response.Failure failure) {
      throw new AssertionError(failure + " for " + request);
    }
    return answers.getFirst();
  }

  private void send(Request request, Consumer<Response> then) {
    RunningNode node = node();
    cluster
        .shard(first, 0)
        .execute(() -> node.queries().processor().process(request, client, then::accept));
  }

  private void change(MetadataChange change) {
    long epoch = metadata().epoch();
    long deadlineNanos = world.nowNanos() + MINUTES.toNanos(1);
    cluster
        .shard(first, 0)
        .execute(() -> node().coordinator().change(change, deadlineNanos, orFail(outcome -> {})));
    await("a change of the metadata", () -> metadata().epoch() > epoch);
  }

  private static <T, F> Callback<T, F> orFail(Consumer<T> then) {
    return Callback.of(
        then,
        failure -> {
          throw new AssertionError(failure);
        });
  }

  /** Kills a node, and waits until the others have noticed it. Returns its host id. */
  private UUID kill(SimulatedHost host) {
    UUID id = cluster.node(host).coordinator().localHostId();
    host.kill();
    await(
        "the failure detector",
        () ->
            cluster.hosts().stream()
                .filter(cluster::serves)
                .noneMatch(other -> cluster.node(other).coordinator().isAlive(id)));
    return id;
  }

  private RunningNode node() {
    return cluster.node(first);
  }

  private ClusterMetadata metadata() {
    return node().coordinator().metadata();
  }

  private RepairRound round() {
    return metadata().repairRounds().newest();
  }

  private boolean isRoundDone() {
    return round().step() == RepairRound.Step.DONE;
  }

  private void await(String what, BooleanSupplier condition) {
    if (!world.runUntil(condition, MINUTES.toNanos(30))) {
      throw new AssertionError(what + " takes more than 30 minutes");
    }
  }
}
