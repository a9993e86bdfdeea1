package io.quorate.simulation.cluster;

import io.quorate.environment.Randomness;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.environment.simulated.SimulatedWorld;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.ErrorCode;
import io.quorate.protocol.QueryParameters;
import io.quorate.protocol.Response;
import io.quorate.simulation.model.RandomQuery;
import io.quorate.simulation.model.RowLives;
import io.quorate.simulation.model.RowLives.Operation;
import io.quorate.simulation.model.RowLives.Outcome;
import io.quorate.sstable.row.Mutation;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Clients that write and delete rows at all levels: alone, in logged batches, and with conditions.
 * Most rows get one write, and one deletion much later. So no further write hides what has become
 * of them. {@link RowLives} checks the rows.
 */
public final class AgingRows {
  public static final String KEYSPACE = "aging";
  public static final String TABLE = KEYSPACE + ".t";
  public static final String SCAN = "SELECT k, v FROM " + TABLE;

  /** Levels that need few replicas are frequent, because their writes have the fewest copies. */
  private static final List<ConsistencyLevel> LEVELS =
      List.of(
          ConsistencyLevel.ANY,
          ConsistencyLevel.ANY,
          ConsistencyLevel.ANY,
          ConsistencyLevel.ONE,
          ConsistencyLevel.LOCAL_ONE,
          ConsistencyLevel.TWO,
          ConsistencyLevel.THREE,
          ConsistencyLevel.QUORUM,
          ConsistencyLevel.QUORUM,
          ConsistencyLevel.LOCAL_QUORUM,
          ConsistencyLevel.EACH_QUORUM,
          ConsistencyLevel.ALL);

  /** The pause between two operations of a row, which orders their timestamps. */
  private static final long REST_NANOS = TimeUnit.MILLISECONDS.toNanos(300);

  private static final long LONG_REST_NANOS = TimeUnit.SECONDS.toNanos(60);

  /** The age of a timestamp that a client has chosen. It is below every purge horizon. */
  private static final long BACKDATED_MICROS = TimeUnit.DAYS.toMicros(30);

  public final RowLives lives = new RowLives();
  private final SimulatedCluster cluster;
  private final SimulatedWorld world;
  private final Story story;
  private final CqlClient client;
  private final BatchCopies batchCopies;
  private final Randomness random;

  /** Rows that may get a further operation. Plain and conditional writes never share a row. */
  private final List<Integer> plainRows = new ArrayList<>();

  private final List<Integer> conditionalRows = new ArrayList<>();
  private final List<Request> requests = new ArrayList<>();
  private final Set<UUID> lostNodes = new HashSet<>();
  private int unanswered;
  private boolean mayBeMissing;

  /**
   * A statement that was sent.
   *
   * @param micros no timestamp of this request is lower, and those of earlier ones on its rows are
   * @param replicas the number of replicas of each row when it was sent
   */
  private record Request(
      List<Operation> operations,
      ConsistencyLevel level,
      UUID via,
      UUID table,
      long micros,
      int replicas) {}

  public AgingRows(SimulatedCluster cluster, BatchCopies batchCopies, Randomness random) {
    this.cluster = cluster;
    this.world = cluster.world();
    this.story = cluster.story();
    this.client = new CqlClient(cluster);
    this.batchCopies = batchCopies;
    this.random = random;
  }

  /** Sets whether a node may answer that the table does not exist. */
  public void setMayBeMissing(boolean may) {
    mayBeMissing = may;
  }

  public boolean isIdle() {
    return unanswered == 0;
  }

  /** Sends a statement to a random node that knows the table. */
  public void send() {
    SimulatedHost via = client.anyWith(KEYSPACE, "t");
    if (via != null) {
      ConsistencyLevel level = RandomQuery.any(LEVELS, random);
      int kind = random.nextInt(8);
      send(via, level, kind == 0, kind == 1 || kind == 2);
    }
  }

  /** Sends a logged batch that one replica acknowledges. The node must know the table. */
  public void sendBatch(SimulatedHost via) {
    send(via, ConsistencyLevel.ONE, false, true);
  }

  private void send(
      SimulatedHost via, ConsistencyLevel level, boolean isConditional, boolean isBatch) {
    // Only the first operation of a row can have an old timestamp, and still be the newest one.
    boolean isBackdated = !isConditional && random.nextInt(8) == 0;
    long micros =
        SimulatedWorld.EPOCH_MICROS
            + world.elapsedNanos() / 1_000
            - (isBackdated ? BACKDATED_MICROS : 0);
    List<Integer> written = isConditional ? conditionalRows : plainRows;
    String description =
        String.format(
            Locale.ROOT,
            "%s%sat %s via %s (%.1f s)",
            isBackdated ? "backdated " : "",
            isConditional ? "with IF " : isBatch ? "in a batch " : "",
            level,
            via.name(),
            world.elapsedNanos() / 1e9);
    List<Operation> operations = new ArrayList<>();
    while (operations.size() < (isBatch ? 3 : 1)) {
      boolean isNew = isBackdated || written.isEmpty() || random.nextInt(2) == 0;
      int key = isNew ? lives.addRow() : written.remove(/* index */ random.nextInt(written.size()));
      operations.add(lives.begin(key, !isNew && random.nextInt(5) > 0, description));
    }
    lives.join(operations);
    String cql =
        operations.stream()
            .map(each ->
                statement(each, isConditional, isBackdated ? " USING TIMESTAMP " + micros : ""))
            .collect(Collectors.joining("; "));
    requests.add(
        new Request(
            operations,
            level,
            cluster.node(via).core().hostId(),
            Objects.requireNonNull(cluster.metadata(via).table(KEYSPACE, "t")).id(),
            micros,
            cluster.metadata(via).replicas(KEYSPACE, 0).size()));
    unanswered++;
    client.send(
        via,
        isBatch ? "BEGIN BATCH " + cql + "; APPLY BATCH" : cql,
        QueryParameters.of(level),
        response -> {
          unanswered--;
          Outcome outcome = outcome(cql, level, response);
          operations.forEach(each -> ended(each, outcome, written));
        });
  }

  private static String statement(Operation operation, boolean isConditional, String using) {
    // The conditions hold whether the row exists or not.
    return (operation.isDelete
            ? "DELETE FROM " + TABLE + using
            : "UPDATE " + TABLE + using + " SET v = " + operation.number)
        + " WHERE k = "
        + operation.key
        + (isConditional ? " IF v != " + operation.number : "");
  }

  private Outcome outcome(String cql, ConsistencyLevel level, Response response) {
    if (response instanceof Response.Failure failure) {
      boolean isExpected =
          CqlClient.isExplainedByFaults(failure)
              || failure.code() == ErrorCode.CAS_WRITE_UNKNOWN
              || (mayBeMissing && failure.message().matches(".*does(n't| not) exist.*"));
      if (!isExpected) {
        story.violate("unexpected error: " + failure + " for " + cql + " at " + level);
      }
      return CqlClient.hasNoEffect(failure) ? Outcome.REFUSED : Outcome.UNKNOWN;
    }
    if (response instanceof Response.Rows page
        && CqlClient.lines(page).getFirst().startsWith("false")) {
      story.violate("an update is applied twice: " + cql);
    }
    return level == ConsistencyLevel.ANY ? Outcome.PROMISED : Outcome.STORED;
  }

  private void ended(Operation operation, Outcome outcome, List<Integer> written) {
    operation.end(outcome);
    if (outcome == Outcome.STORED || outcome == Outcome.PROMISED) {
      story.count(operation.isDelete ? "aging_deletes" : "aging_writes");
    }
    // A quarter of the written rows stay for ever, and another quarter rest for long.
    boolean exists = !operation.isDelete || outcome == Outcome.REFUSED;
    if (exists ? random.nextInt(4) > 0 : random.nextInt(8) == 0) {
      long restNanos = REST_NANOS + (random.nextInt(3) == 0 ? random.nextLong(LONG_REST_NANOS) : 0);
      world.after(restNanos, () -> written.add(operation.key));
    }
  }

  /** Notes that a node has given up a write. */
  public void givenUp(Mutation mutation) {
    if (requests.stream().noneMatch(request -> request.table.equals(mutation.tableId()))) {
      return; // another table
    }
    int key = ByteBuffer.wrap(mutation.key()).getInt();
    for (Request request : requests.reversed()) {
      for (Operation operation : request.operations) {
        if (operation.key == key && request.micros <= mutation.oldestMicros()) {
          operation.giveUp(!cluster.settings().purgeWaitsForHints);
          story.count("given_up_writes");
          return;
        }
      }
    }
    story.violate("a write is given up that no client has sent: row " + key);
  }

  /**
   * Excuses the operations whose last copy is on a disk that is about to be lost. Either the rows
   * of that node have the operation, or no node but this one can have a hint or a log entry for it.
   * The rows of no other replica may have it. One replica of several is no quorum, so a logged
   * batch must also have lost its log entries; otherwise it is due at the end, after its replay.
   * All nodes must serve, and the clients must be idle.
   */
  public void beforeLossOfDisk(SimulatedHost victim) {
    UUID victimId = cluster.node(victim).core().hostId();
    lostNodes.add(victimId);
    excuse((request, holders) ->
        holders.isEmpty()
            ? cluster.hasHints(victim) && isKeptOnlyBy(victimId, request)
            : holders.equals(List.of(victim.name())) && !isStillLogged(request));
    forEachOperation(
        (_, holders) -> holders.equals(List.of(victim.name())), Operation::loseReplicas);
  }

  /** Returns whether a batch that only one replica has must be in the log of a node that stays. */
  private boolean isStillLogged(Request request) {
    return request.operations.size() > 1
        && request.replicas > 1
        && cluster.metadata().replicas(KEYSPACE, 0).size() > 1
        && !lostNodes.containsAll(keepers(request));
  }

  /** Like {@link #beforeLossOfDisk}, for the hints of a node. Batches stay in the batch log. */
  public void beforeLossOfHints(SimulatedHost victim) {
    UUID victimId = cluster.node(victim).core().hostId();
    excuse((request, holders) ->
        holders.isEmpty()
            && cluster.hasHints(victim)
            && request.via.equals(victimId)
            && request.level == ConsistencyLevel.ANY
            && request.operations.size() == 1);
  }

  private void excuse(BiPredicate<Request, List<String>> isDestroyed) {
    forEachOperation(
        isDestroyed,
        operation -> {
          operation.destroy();
          story.count("destroyed_operations");
        });
  }

  /**
   * @param isMeant gets the names of the replicas that have an operation, or a later one
   */
  private void forEachOperation(
      BiPredicate<Request, List<String>> isMeant, Consumer<Operation> action) {
    TableMetadata table = Objects.requireNonNull(cluster.metadata().table(KEYSPACE, "t"));
    SmallRows rows = new SmallRows(cluster, table.id(), KEYSPACE, "t", table.options());
    Map<Integer, SortedMap<String, Long>> newest = new HashMap<>();
    for (Request request : requests) {
      for (Operation operation : request.operations) {
        List<String> holders =
            newest.computeIfAbsent(operation.key, rows::newestMicros).entrySet().stream()
                .filter(stored -> stored.getValue() >= request.micros)
                .map(Map.Entry::getKey)
                .toList();
        if (isMeant.test(request, holders)) {
          action.accept(operation);
        }
      }
    }
  }

  /** Returns whether a request that no replica has may have had its last copy on a lost node. */
  private boolean isKeptOnlyBy(UUID victim, Request request) {
    Set<UUID> keepers = keepers(request);
    return (request.level == ConsistencyLevel.ANY || request.operations.size() > 1)
        && keepers.contains(victim)
        && lostNodes.containsAll(keepers);
  }

  /** Returns the nodes that may have a hint or a log entry of a request. */
  private Set<UUID> keepers(Request request) {
    Set<UUID> keepers = new HashSet<>(Set.of(request.via));
    // The log entries of other requests for the same row are no copies of this one.
    if (request.operations.size() > 1) {
      request.operations.forEach(
          each -> keepers.addAll(batchCopies.loggersOf(request.table, each.key).keySet()));
    }
    return keepers;
  }
}
