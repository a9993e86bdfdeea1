package io.quorate.simulation;

import io.quorate.environment.Randomness;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.environment.simulated.SimulatedWorld;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.backup.KeptBackup;
import io.quorate.metadata.backup.RestoreRequest;
import io.quorate.metadata.backup.RestoreScope;
import io.quorate.metadata.roles.Permission;
import io.quorate.metadata.roles.Resource;
import io.quorate.metadata.roles.Role;
import io.quorate.node.RunningNode;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.Response;
import io.quorate.simulation.FeedConsumer.Habit;
import io.quorate.simulation.cluster.CqlClient;
import io.quorate.simulation.cluster.SimulatedRestore;
import io.quorate.simulation.model.CellVersions.Proof;
import io.quorate.simulation.model.FeedTable;
import io.quorate.simulation.model.FeedTable.Cell;
import io.quorate.simulation.model.RandomQuery;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Writes three tables, which several {@link FeedConsumer}s follow:
 *
 * <ul>
 *   <li>{@code plain} gets values and deletions with timestamps in any order, at ONE and at a
 *       quorum. Its feed is switched on while clients write, so only a scan finds its first rows.
 *   <li>{@code serial} gets growing numbers from conditional updates and transactions.
 *   <li>{@code counts} has counters.
 * </ul>
 */
final class FeedClients implements Actor {
  /** May select, but not unmask. */
  static final String ROLE = "follower";

  private static final String HOME = "datacenter1";

  /** A first page is refused for up to four minutes after damage. */
  static final int CATCH_UP_SECONDS = 400;

  /** These concern only nodes that the checker can name. So the other nodes must be enough. */
  private static final List<Fault> MILD_FAULTS =
      List.of(
          Fault.ABSENCES,
          Fault.RESTARTS,
          Fault.MEMBERS,
          Fault.ONE_JOIN,
          Fault.MOVES,
          Fault.DAMAGED_FEEDS,
          Fault.FLUSHES,
          Fault.CLOCK_JUMPS);

  final CqlClient cql;
  private final Simulation run;
  private final Randomness random;
  private final FeedTable plain;
  private final FeedTable serial = new FeedTable("serial", 4, 1, false, false);
  private final FeedTable counts = new FeedTable("counts", 3, 1, false, false);
  private final List<FeedTable> tables;
  private final List<FeedConsumer> consumers = new ArrayList<>();
  private final Map<List<Object>, Long> increments = new HashMap<>();

  /** The last metadata of each ownership epoch. */
  private final TreeMap<Long, ClusterMetadata> rings = new TreeMap<>();

  private ClusterMetadata newest = ClusterMetadata.EMPTY;
  private long ticks;
  private long lastNumber = 1;
  private long beganNanos;
  private int starts;

  /** A request that was answered, as a {@link Proof} for some version. */
  private record Answered(String datacenter, long began, long ended, long epoch) {
    Proof of(long version) {
      return new Proof(version, datacenter, true, began, ended, epoch);
    }
  }

  FeedClients(Simulation run) {
    this.run = run;
    this.random = run.world.random();
    this.cql = new CqlClient(run.cluster);
    this.plain = new FeedTable("plain", 9, 4, random.nextInt(2) == 0, true);
    this.tables = List.of(plain, serial, counts);
  }

  @Override
  public void create(Simulation run) {
    run.afterEachStep(this::follow);
    run.cluster.beforeStart(host -> starts++);
    Role role =
        Role.named(new UUID(0, 71), ROLE)
            .withStatus(true, false)
            .withPermissionsOn(Resource.ALL_KEYSPACES, Set.of(Permission.SELECT));
    run.schema.change(
        new MetadataChange.ChangeRoles(
            run.cluster.metadata().epoch(), List.of(role), new TreeSet<>()));
    String repair = run.has(Setting.NO_READ_REPAIR) ? "'NONE'" : "'BLOCKING'";
    List<String> statements = new ArrayList<>();
    statements.add(plain.creation("bigint", "read_repair = " + repair));
    statements.add(serial.creation("bigint", "cdc = true"));
    statements.add(counts.creation("counter", "cdc = true"));
    for (Cell cell : serial.cells(cell -> cell.column().equals("a"))) {
      serial.versions(cell).send(1, false);
      statements.add("UPDATE feed.serial USING TIMESTAMP 1 SET a = 1" + where(cell));
    }
    StringBuilder batch = new StringBuilder("BEGIN UNLOGGED BATCH ");
    List<Cell> first = plain.cells(cell -> random.nextInt(3) > 0);
    for (Cell cell : first) {
      batch.append(update(cell, timestamp(cell.k()))).append("; ");
    }
    statements.add(batch + "APPLY BATCH");
    run.schema.create(FeedTable.KEYSPACE, statements);
    Answered all = new Answered(HOME, tick(), tick(), 0);
    first.forEach(cell -> plain.versions(cell).prove(all.of(plain.versions(cell).newest())));
  }

  private void follow(SimulatedHost host) {
    RunningNode node = run.cluster.process(host);
    if (node != null && node.coordinator().metadata().epoch() > newest.epoch()) {
      newest = node.coordinator().metadata();
      rings.put(newest.ownershipEpoch(), newest);
      tables.forEach(table -> table.follow(newest));
    }
  }

  @Override
  public void begin(Simulation run) {
    beganNanos = run.world.nowNanos();
    work(250, this::write);
    work(250, this::write);
    work(700, this::writeSerially);
    work(700, this::increment);
    run.after(random.nextInt(1_000), this::interrupt);
    for (Habit habit : Habit.values()) {
      start(new FeedConsumer(run, this, plain, anyDatacenter(), habit));
    }
    start(new FeedConsumer(run, this, serial, HOME, Habit.KEEPS_UP));
    Habit any = RandomQuery.any(List.of(Habit.values()), random);
    start(new FeedConsumer(run, this, counts, anyDatacenter(), any));
  }

  // ---- for the consumers ----

  void start(FeedConsumer consumer) {
    consumers.add(consumer);
    run.after(random.nextInt(300), consumer::poll);
  }

  int consumerCount() {
    return consumers.size();
  }

  /** Returns a time that is later than all earlier ones. */
  long tick() {
    return ++ticks;
  }

  /** Returns the newest metadata that any node has had. */
  ClusterMetadata newest() {
    return newest;
  }

  /** Returns {@code first}, and then the last metadata of each ownership epoch since. */
  List<ClusterMetadata> ringsSince(ClusterMetadata first) {
    List<ClusterMetadata> all = new ArrayList<>(rings.tailMap(first.ownershipEpoch()).values());
    all.addFirst(first);
    return all;
  }

  /** Returns the number of starts of all nodes. */
  int starts() {
    return starts;
  }

  /** Returns whether the consumers have to catch up now, for the last check. */
  boolean isResting() {
    return !run.isWorking();
  }

  boolean hasMildFaults() {
    return run.recipe.replicas() >= 3
        && !run.has(Setting.TWO_DATACENTERS)
        && MILD_FAULTS.containsAll(run.recipe.all(Fault.class));
  }

  /** Little happens in the middle of a long run and after the faults, which keeps a run cheap. */
  long pauseMillis(int most) {
    int factor = run.faults.areOver() ? 8 : isNight() ? 20 : 1;
    return 1L + random.nextInt(most * Math.max(factor, run.crowd()));
  }

  private boolean isNight() {
    long second = TimeUnit.NANOSECONDS.toSeconds(run.world.nowNanos() - beganNanos);
    return run.recipe.seconds() > 60 && second >= 6 && second < run.recipe.seconds() - 24;
  }

  /** Returns the time for which a consumer is down. */
  long sleepMillis() {
    long leftMillis =
        run.recipe.seconds() * 1_000L
            - TimeUnit.NANOSECONDS.toMillis(run.world.nowNanos() - beganNanos);
    return leftMillis > 130_000 && random.nextInt(2) == 0
        ? 130_000 + random.nextLong(leftMillis - 130_000)
        : random.nextInt(1_500);
  }

  /** Returns a random node of a data centre that serves; null if there is none. */
  @Nullable SimulatedHost coordinator(String datacenter) {
    List<SimulatedHost> hosts = new ArrayList<>(run.cluster.serving());
    hosts.removeIf(host ->
        !run.cluster.datacenter(host).equals(datacenter)
            || run.cluster.metadata(host).table(FeedTable.KEYSPACE, counts.name) == null);
    return hosts.isEmpty() ? null : RandomQuery.any(hosts, random);
  }

  // ---- the writes ----

  private String anyDatacenter() {
    return run.has(Setting.TWO_DATACENTERS) && random.nextInt(3) == 0 ? Setting.REMOTE : HOME;
  }

  /** A client does not wait for its answers, so writes that time out do not slow it down. */
  private void work(int mostPauseMillis, Runnable request) {
    run.after(
        pauseMillis(mostPauseMillis),
        () -> {
          if (run.isWorking()) {
            request.run();
            work(mostPauseMillis, request);
          }
        });
  }

  private void send(
      String datacenter,
      String statement,
      ConsistencyLevel level,
      BiConsumer<Answered, Response> succeeded) {
    SimulatedHost host = coordinator(datacenter);
    if (host == null) {
      return;
    }
    long began = tick();
    long epoch = run.cluster.metadata(host).epoch();
    Consumer<Response> then =
        response -> {
          if (response instanceof Response.Failure failure) {
            run.clients.failed(host, statement, failure);
          } else if (level != ConsistencyLevel.ONE) {
            run.story.count("followed_writes");
            succeeded.accept(new Answered(datacenter, began, tick(), epoch), response);
          }
        };
    cql.send(
        host, statement, TransactionClients.parameters(level, run.clients.serial(), null), then);
  }

  private ConsistencyLevel anyLevel() {
    return random.nextInt(5) == 0 ? ConsistencyLevel.ONE : ConsistencyLevel.LOCAL_QUORUM;
  }

  private static String where(Cell cell) {
    return " WHERE k = " + cell.k() + (cell.c() == FeedTable.STATIC ? "" : " AND c = " + cell.c());
  }

  /**
   * Returns a unique timestamp. That of a partition is near the start of 1970, near the present, or
   * an hour ahead. One in three is up to 3 s older than those of the other writes.
   */
  private long timestamp(int k) {
    long base =
        k % 3 == 0 ? 10_000_000 : SimulatedWorld.EPOCH_MICROS + (k % 3 - 1) * 3_600_000_000L;
    long micros = base + run.world.elapsedNanos() / 1_000;
    return unique(micros - (random.nextInt(3) == 0 ? random.nextInt(3_000_000) : 0));
  }

  private long unique(long micros) {
    return (micros / 10_000 + 1) * 10_000 + ++lastNumber % 10_000;
  }

  private String update(Cell cell, long version) {
    plain.versions(cell).send(version, false);
    String secret =
        cell.column().equals("a") ? ", secret = '" + FeedTable.secretOf(version) + "'" : "";
    return "UPDATE %s USING TIMESTAMP %d SET %s = %2$d%s%s"
        .formatted(plain, version, cell.column(), secret, where(cell));
  }

  private void write() {
    // A later write of a row would hide that a sleeping consumer has missed an earlier one.
    int k = random.nextInt(isNight() ? 3 : plain.partitions);
    int c = random.nextInt(plain.rows);
    Cell one = RandomQuery.any(plain.cells(cell -> cell.k() == k), random);
    switch (random.nextInt(20)) {
      case 0 -> delete("", k, "", cell -> true);
      case 1 -> delete("", k, " AND c > " + c, cell -> cell.c() > c);
      case 2 ->
          delete(
              "",
              k,
              " AND c >= %d AND c <= %d".formatted(c - 1, c),
              cell -> cell.c() >= Math.max(0, c - 1) && cell.c() <= c);
      case 3, 4 -> delete("", k, " AND c = " + c, cell -> cell.c() == c);
      case 5 ->
          delete(
              one.column().equals("a") ? "a, secret" : one.column(),
              k,
              one.c() == FeedTable.STATIC ? "" : " AND c = " + one.c(),
              one::equals);
      case 6, 7 ->
          set(plain.cells(cell -> cell.equals(one) || (cell.k() == k && random.nextInt(2) == 0)));
      default -> set(List.of(one));
    }
  }

  /** No value is older than a deletion before it: that may have been purged, or not. */
  private void set(List<Cell> cells) {
    long deleted =
        cells.stream().mapToLong(cell -> plain.versions(cell).newestDeletion()).max().orElse(0);
    long version = Math.max(timestamp(cells.getFirst().k()), unique(deleted));
    String updates = String.join("; ", cells.stream().map(cell -> update(cell, version)).toList());
    write(
        cells.size() == 1 ? updates : "BEGIN UNLOGGED BATCH " + updates + "; APPLY BATCH",
        cells,
        version);
  }

  private void delete(String columns, int k, String relations, Predicate<Cell> isDeleted) {
    long version = timestamp(k);
    List<Cell> cells = plain.cells(cell -> cell.k() == k && isDeleted.test(cell));
    cells.forEach(cell -> plain.versions(cell).send(version, true));
    write(
        "DELETE %s FROM %s USING TIMESTAMP %d WHERE k = %d%s"
            .formatted(columns, plain, version, k, relations),
        cells,
        version);
  }

  private void write(String statement, List<Cell> cells, long version) {
    send(
        anyDatacenter(),
        statement,
        anyLevel(),
        (answered, _) -> cells.forEach(cell -> plain.versions(cell).prove(answered.of(version))));
  }

  /** Raises one number, or two. One condition in five is false, so its value must never appear. */
  private void writeSerially() {
    long number = ++lastNumber;
    long limit = random.nextInt(5) == 0 ? 0 : number;
    int k = random.nextInt(serial.partitions);
    List<Cell> cells = new ArrayList<>(List.of(new Cell(k, 0, "a")));
    String update = "UPDATE feed.serial SET a = " + number;
    String statement = update + where(cells.getFirst()) + " IF a < " + limit;
    if (random.nextInt(2) == 0) {
      cells.add(new Cell((k + 1) % serial.partitions, 0, "a"));
      statement =
          """
          BEGIN TRANSACTION
            LET x = (SELECT a FROM feed.serial%1$s); LET y = (SELECT a FROM feed.serial%2$s);
            SELECT x.a, y.a;
            IF x.a < %3$d AND y.a < %3$d THEN %4$s%1$s; %4$s%2$s; END IF
          COMMIT TRANSACTION\
          """
              .formatted(where(cells.getFirst()), where(cells.getLast()), limit, update);
    }
    if (limit > 0) {
      cells.forEach(cell -> serial.versions(cell).send(number, false));
    }
    send(
        HOME,
        statement,
        ConsistencyLevel.LOCAL_QUORUM,
        (answered, response) -> {
          List<@Nullable Object> row = CqlClient.values((Response.Rows) response).getFirst();
          if (cells.size() == 1
              ? Boolean.TRUE.equals(row.getFirst())
              : row.stream().allMatch(before -> before instanceof Long n && n < limit)) {
            run.story.count("followed_serial_writes");
            cells.forEach(cell -> serial.versions(cell).prove(answered.of(number)));
          }
        });
  }

  /** A counter is at most the number of its increments, and at least that of the answers. */
  private void increment() {
    Cell cell = RandomQuery.any(counts.cells(any -> true), random);
    counts.versions(cell).send(counts.versions(cell).newest() + 1, false);
    send(
        anyDatacenter(),
        "UPDATE %s SET %s = %2$s + 1%s".formatted(counts, cell.column(), where(cell)),
        anyLevel(),
        (answered, _) -> {
          long least = increments.merge(List.of(cell, answered.datacenter), 1L, Long::sum);
          counts.versions(cell).prove(answered.of(least));
        });
  }

  /** Switches the feed of {@code plain} on if it is off. May also truncate it, or switch it off. */
  private void interrupt() {
    String statement = plain.isOn() ? null : "ALTER TABLE feed.plain WITH cdc = true";
    if (plain.isOn()
        && run.has(Setting.INTERRUPTED_FEEDS)
        && !run.faults.areOver()
        && random.nextInt(6) == 0) {
      statement =
          random.nextInt(2) == 0
              ? "TRUNCATE feed.plain"
              : "ALTER TABLE feed.plain WITH cdc = false";
    }
    if (statement != null) {
      run.story.tell(statement);
      run.clients.send(statement, ConsistencyLevel.ALL, _ -> {});
    }
    run.after(500, this::interrupt);
  }

  // ---- the last check ----

  @Override
  public void check(Simulation run) {
    // A read at ALL then makes the replicas equal.
    run.clients.execute(
        "ALTER TABLE feed.plain WITH read_repair = 'BLOCKING'", ConsistencyLevel.ALL);
    run.await(Simulation.PROGRESS_SECONDS, run.cluster::hasOneEpoch, () -> "the schema is late");
    compareCopies();
    List<KeptBackup> backups = new ArrayList<>(newest.backups().kept());
    backups.removeIf(backup -> !backup.request().hasAllKeyspaces());
    if (run.has(Workload.RESTORES) && !backups.isEmpty()) {
      SimulatedRestore.run(
          run.cluster,
          backups.getLast().name(),
          new RestoreScope(FeedTable.KEYSPACE, plain.name, null, null),
          RestoreRequest.PresentRows.REPLACE);
      run.story.count("restored_feeds");
      compareCopies();
    }
  }

  /** Hints and late copies of messages may still change the tables, so it may take some turns. */
  private void compareCopies() {
    List<Map<Cell, @Nullable Long>> before;
    List<Map<Cell, @Nullable Long>> after = tables.stream().map(this::read).toList();
    do {
      before = after;
      long time = tick();
      Predicate<FeedConsumer> isBehind = consumer -> !consumer.isCompleteAfter(time);
      run.await(
          CATCH_UP_SECONDS,
          () -> consumers.stream().noneMatch(isBehind),
          () -> "G5: no complete page: " + consumers.stream().filter(isBehind).toList());
      after = tables.stream().map(this::read).toList();
    } while (!after.equals(before));
    for (int i = 0; i < tables.size(); i++) {
      for (FeedConsumer consumer : consumers) {
        consumer.compare(tables.get(i), after.get(i));
      }
    }
  }

  private Map<Cell, @Nullable Long> read(FeedTable table) {
    Map<Cell, @Nullable Long> cells = new HashMap<>();
    Response rows = run.clients.succeed(table.select(), ConsistencyLevel.ALL);
    for (List<@Nullable Object> row : CqlClient.values((Response.Rows) rows)) {
      cells.putAll(FeedTable.cellsIn(row, true));
      if (row.get(1) != null) {
        cells.putAll(FeedTable.cellsIn(row, false));
      }
    }
    return cells;
  }
}
