package io.quorate.simulation;

import io.quorate.environment.Randomness;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.roles.Seal;
import io.quorate.protocol.BoundValues;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.ErrorDetails;
import io.quorate.protocol.QueryParameters;
import io.quorate.protocol.Response;
import io.quorate.simulation.cluster.CqlClient;
import io.quorate.simulation.cluster.KeyedTables;
import io.quorate.simulation.model.CellVersions;
import io.quorate.simulation.model.CellVersions.Proof;
import io.quorate.simulation.model.FeedTable;
import io.quorate.simulation.model.FeedTable.Cell;
import io.quorate.simulation.model.RandomQuery;
import io.quorate.sstable.row.TokenRange;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A consumer that keeps a copy of a table, and checks the guarantees of {@code
 * docs/internals/change-feed.md}:
 *
 * <ul>
 *   <li>G1: after a complete page, the copy has each write that was acknowledged before.
 *   <li>G2: no delivered cell is older than one that any consumer of its data centre had before.
 *   <li>G3: {@link #compare} finds the copy equal to the table.
 *   <li>G4: no cursor survives a truncation.
 *   <li>G5: an invalid cursor has a cause, and one absent node does not prevent complete pages.
 * </ul>
 */
final class FeedConsumer {
  static final long SHORT_RETENTION_MILLIS = 150_000;

  /** A start of a node lets its stamps leap by up to this time. */
  private static final long START_MILLIS = 15_000;

  /** Covers the detection of a dead node, and the recovery of its transactions. */
  private static final long STALL_NANOS = TimeUnit.SECONDS.toNanos(20);

  private static final int STALL_REQUESTS = 8;

  enum Habit {
    /** Takes large pages, and never stops. */
    KEEPS_UP,
    /** Takes small pages, restarts from older cursors, sleeps, and divides its tokens. */
    ERRATIC,
    /** Begins with {@code AFTER NOW}, and has no permission {@code UNMASK}. */
    FROM_NOW
  }

  /**
   * The state of the cluster at a request.
   *
   * @param time of {@link FeedClients#tick}
   * @param metadata of the coordinator
   * @param ageMillis grows at least as fast as the stamps of any node
   */
  private record Moment(long time, ClusterMetadata metadata, long elapsedNanos, long ageMillis) {}

  /**
   * The first page of a cursor.
   *
   * @param leastEpoch its epoch is from this one to {@code mostEpoch}
   */
  private record Beginning(long answered, long leastEpoch, long mostEpoch) {}

  /**
   * A cursor and its past.
   *
   * @param covered the request of its last complete page, or else of its first page
   * @param unanswered the nodes that had not answered it by then
   */
  private record Cursor(byte[] bytes, Beginning beginning, Moment covered, Set<UUID> unanswered) {}

  private final Simulation run;
  private final FeedClients clients;
  private final Randomness random;
  private final FeedTable table;
  private final String datacenter;
  private final Habit habit;
  private final String name;

  /** A cell is absent if it was never delivered, and null if it was delivered as deleted. */
  private final Map<Cell, @Nullable Long> copy = new HashMap<>();

  private TokenRange tokens = TokenRange.ALL;
  private @Nullable Cursor cursor;
  private @Nullable Cursor stored;
  private long completeAsOf;
  private long dueSinceNanos;
  private int requestsSinceDue;
  private String lastAnswer = "none";

  FeedConsumer(
      Simulation run, FeedClients clients, FeedTable table, String datacenter, Habit habit) {
    this.run = run;
    this.clients = clients;
    this.random = run.world.random();
    this.table = table;
    this.datacenter = datacenter;
    this.habit = habit;
    this.name = "consumer %d (%s) of %s".formatted(clients.consumerCount(), habit, table);
  }

  /** Returns whether a page that was requested after a time was complete. */
  boolean isCompleteAfter(long time) {
    return completeAsOf > time;
  }

  @Override
  public String toString() {
    return name + ", whose last answer was " + lastAnswer;
  }

  /** Requests pages until the run ends. */
  void poll() {
    checkProgress();
    SimulatedHost host = clients.coordinator(datacenter);
    if (host == null) {
      run.after(200, this::poll);
      return;
    }
    long elapsedNanos = run.world.elapsedNanos();
    long ageMillis = TimeUnit.NANOSECONDS.toMillis(elapsedNanos) + START_MILLIS * clients.starts();
    Moment asked = new Moment(clients.tick(), run.cluster.metadata(host), elapsedNanos, ageMillis);
    boolean isNow = cursor == null && habit == Habit.FROM_NOW;
    boolean isSmall = habit == Habit.ERRATIC && !clients.isResting();
    int limit = isSmall ? RandomQuery.any(List.of(1, 2, 3, 8, 40), random) : 1_000;
    String cql =
        "%s WHERE token(k) >= %d AND token(k) <= %d CHANGES AFTER %s LIMIT %d"
            .formatted(table.select(), tokens.first(), tokens.last(), isNow ? "NOW" : "?", limit);
    BoundValues values =
        isNow
            ? BoundValues.NONE
            : BoundValues.of(Collections.singletonList(cursor == null ? null : cursor.bytes));
    clients.cql.send(
        host,
        habit == Habit.FROM_NOW ? FeedClients.ROLE : null,
        cql,
        QueryParameters.of(ConsistencyLevel.ONE, values),
        response -> run.after(answered(asked, response), this::poll));
  }

  /** Returns the pause before the next request, in milliseconds. */
  private long answered(Moment asked, Response response) {
    if (response instanceof Response.Rows page) {
      return consume(asked, CqlClient.values(page));
    }
    Response.Failure failure = (Response.Failure) response;
    lastAnswer = failure.message();
    run.story.count("failed_pages");
    if (failure.details() == ErrorDetails.Reason.INVALID_CURSOR) {
      checkCause(asked, Objects.requireNonNull(cursor));
      run.story.count("invalid_cursors");
      run.story.tell(name + ": " + failure.message());
      cursor = null;
      stored = null;
      completeAsOf = 0;
      copy.clear();
    } else if (!TransactionClients.isOfFault(failure)
        && !failure.message().contains("has no change feed")) {
      violate("unexpected error", failure.toString());
    }
    return failure.message().contains("in a few minutes") ? 5_000 : clients.pauseMillis(300);
  }

  private long consume(Moment asked, List<List<@Nullable Object>> rows) {
    List<@Nullable Object> end = rows.removeLast();
    int added = table.hasSecret ? 7 : 6;
    byte[] bytes = ((ByteBuffer) Objects.requireNonNull(end.get(added))).array();
    boolean isComplete = Boolean.TRUE.equals(end.get(added + 1));
    lastAnswer = rows.size() + " rows, " + (isComplete ? "complete" : "incomplete");
    Cursor next = next(asked, bytes, isComplete);
    List<Map<Cell, @Nullable Long>> changes = rows.stream().map(this::cellsOf).toList();
    // The cursor of a feed that was interrupted will fail, and says nothing about later writes.
    boolean isChecked = next.beginning.leastEpoch >= table.interruptedAt();
    if (isChecked) {
      long now = clients.tick();
      for (Map<Cell, @Nullable Long> change : changes) {
        checkDelivered(asked, now, change);
      }
    }
    if (asked.metadata.epoch() >= table.emptiedAt()
        && next.beginning.mostEpoch < table.emptiedAt()) {
      violate("G4", "its cursor has survived a truncation");
    }

    boolean isErratic = habit == Habit.ERRATIC && !clients.isResting();
    boolean mayStore =
        !run.has(NegativeControl.FIRST_CURSOR_UNSTORED) || isComplete || stored != null;
    if (mayStore && (cursor == null || run.has(NegativeControl.CURSOR_STORED_FIRST))) {
      stored = next;
    }
    if (isErratic && random.nextInt(12) == 0) {
      changes.subList(0, random.nextInt(changes.size() + 1)).forEach(copy::putAll);
      run.story.count("restarts_of_consumers");
      cursor = stored;
      completeAsOf = 0;
      return clients.sleepMillis();
    }
    changes.forEach(copy::putAll);
    cursor = next;
    if (mayStore && (!isErratic || random.nextInt(3) == 0)) {
      stored = next;
    }
    if (isComplete) {
      completeAsOf = asked.time;
      requestsSinceDue = 0;
      if (isChecked) {
        checkComplete(asked, next.beginning);
      }
    }
    if (isErratic && stored != null && tokens.equals(TokenRange.ALL) && random.nextInt(30) == 0) {
      divide();
    }
    return clients.pauseMillis(isComplete || rows.isEmpty() ? 600 : 100);
  }

  private Cursor next(Moment asked, byte[] bytes, boolean isComplete) {
    if (cursor != null && !isComplete) {
      return new Cursor(bytes, cursor.beginning, cursor.covered, cursor.unanswered);
    }
    // In a cursor, the position of a node follows its id. It is -1 until the node has answered.
    Set<UUID> unanswered = new HashSet<>();
    Seal seal = Seal.isSealed(bytes) ? clients.newest().seal() : null;
    byte[] plain = seal == null ? bytes : Objects.requireNonNull(seal.open(new UUID(0, 0), bytes));
    ByteBuffer in = ByteBuffer.wrap(plain);
    for (int at = 2 * Long.BYTES; at + Long.BYTES <= plain.length; at++) {
      UUID node = in.getLong(at) == -1 ? new UUID(in.getLong(at - 16), in.getLong(at - 8)) : null;
      if (node != null
          && (clients.newest().member(node) != null || clients.newest().isRemoved(node))) {
        unanswered.add(node);
      }
    }
    Beginning beginning =
        cursor != null
            ? cursor.beginning
            : new Beginning(clients.tick(), asked.metadata.epoch(), clients.newest().epoch());
    return new Cursor(bytes, beginning, asked, unanswered);
  }

  /** Gives half of the tokens to a new consumer, with the cursors and the rows that it needs. */
  private void divide() {
    FeedConsumer other = new FeedConsumer(run, clients, table, datacenter, habit);
    long last = random.nextLong() / 2;
    tokens = new TokenRange(Long.MIN_VALUE, last);
    other.tokens = new TokenRange(last + 1, Long.MAX_VALUE);
    other.cursor = cursor;
    other.stored = stored;
    other.copy.putAll(copy);
    run.story.count("divided_consumers");
    clients.start(other);
  }

  private boolean follows(Cell cell) {
    return tokens.contains(KeyedTables.token(cell.k()));
  }

  /** Returns the cells that a row of a page sets or deletes. */
  private Map<Cell, @Nullable Long> cellsOf(List<@Nullable Object> change) {
    List<@Nullable Object> row = change.subList(1, change.size());
    Map<Cell, @Nullable Long> cells = FeedTable.cellsIn(row, row.get(1) == null);
    boolean exists = cells.values().stream().anyMatch(Objects::nonNull);
    String kind = String.valueOf(change.getFirst());
    if (!(exists ? kind.equals("row") : kind.equals("delete") || kind.equals("clear"))
        || !cells.keySet().stream().allMatch(this::follows)) {
      violate("wrong change", change.toString());
    }
    if (table.hasSecret) {
      checkSecret((Long) row.get(3), row.get(5));
    }
    if (kind.equals("clear")) {
      run.story.count("cleared_slices");
      cells.clear();
      table
          .cells(cell -> row.getFirst().equals(cell.k()) && isInSlice(cell, row))
          .forEach(cell -> cells.put(cell, null));
    }
    return cells;
  }

  private boolean isInSlice(Cell cell, List<@Nullable Object> clear) {
    String bounds = String.valueOf(clear.getLast());
    int afterFrom = compare(cell, clear.get(clear.size() - 3), 1);
    int afterTo = compare(cell, clear.get(clear.size() - 2), -1);
    return cell.c() != FeedTable.STATIC
        && (afterFrom > 0 || (afterFrom == 0 && bounds.startsWith("[")))
        && (afterTo < 0 || (afterTo == 0 && bounds.endsWith("]")));
  }

  /** Compares a row with a bound, in the order of the table. */
  private int compare(Cell cell, @Nullable Object bound, int withoutBound) {
    if (!(bound instanceof List<?> values)) {
      return withoutBound;
    }
    int c = (Integer) values.getFirst();
    return table.isDescending ? Integer.compare(c, cell.c()) : Integer.compare(cell.c(), c);
  }

  private void checkSecret(@Nullable Long value, @Nullable Object secret) {
    boolean isMasked = habit == Habit.FROM_NOW;
    boolean isRight =
        value == null
            ? secret == null || (isMasked && secret.equals("****"))
            : (isMasked ? "****" : FeedTable.secretOf(value)).equals(secret);
    if (!isRight) {
      violate("wrong secret", "it gets %.40s with a = %d".formatted(secret, value));
    }
  }

  /** Returns whether a request has proved something about the present rows of this data centre. */
  private boolean precedes(Proof proof, Moment asked) {
    return proof.ended() < asked.time
        && proof.epoch() >= table.emptiedAt()
        && proof.datacenter().equals(datacenter);
  }

  /** Checks one change on its own, because a consumer may crash after it. */
  private void checkDelivered(Moment asked, long now, Map<Cell, @Nullable Long> change) {
    run.story.count("delivered_rows");
    change.forEach((cell, value) -> {
      CellVersions versions = table.versions(cell);
      long least = versions.proven(proof -> precedes(proof, asked));
      long version = versions.explain(value, least);
      if (version == CellVersions.NONE) {
        violate("G2", "it gets %s = %d after version %d".formatted(cell, value, least));
      } else if (version > least) {
        versions.prove(
            new Proof(version, datacenter, false, asked.time, now, asked.metadata.epoch()));
      }
    });
  }

  private void checkComplete(Moment asked, Beginning beginning) {
    run.story.count("complete_pages");
    long since = habit == Habit.FROM_NOW ? beginning.answered : 0;
    for (Cell cell : table.cells(this::follows)) {
      CellVersions versions = table.versions(cell);
      long least =
          versions.proven(
              proof -> proof.isWrite() && proof.began() > since && precedes(proof, asked));
      boolean isUnknown = habit == Habit.FROM_NOW && least > 0 && !copy.containsKey(cell);
      if (isUnknown || versions.explain(copy.get(cell), least) == CellVersions.NONE) {
        violate(
            "G1",
            "after a complete page it has %s = %d, and lacks version %d"
                .formatted(cell, copy.get(cell), least));
      }
    }
  }

  /** Checks the copy. The consumer has had a complete page since the table last changed. */
  void compare(FeedTable read, Map<Cell, @Nullable Long> rows) {
    for (Cell cell : read == table ? table.cells(this::follows) : List.<Cell>of()) {
      if (habit != Habit.FROM_NOW || copy.containsKey(cell)) {
        run.story.count("compared_cells");
        if (!Objects.equals(copy.get(cell), rows.get(cell))) {
          violate(
              "G3",
              "it has %s = %d, and the table %d".formatted(cell, copy.get(cell), rows.get(cell)));
        }
      }
    }
  }

  /** Returns the nodes that may have gaps for a cursor, and those that were removed since. */
  private Set<UUID> suspects(Cursor of) {
    Set<UUID> suspects = new HashSet<>(of.unanswered);
    ClusterMetadata newest = clients.newest();
    newest.removed().stream()
        .filter(id -> !of.covered.metadata.isRemoved(id))
        .forEach(suspects::add);
    for (NodeInfo node : newest.members()) {
      SimulatedHost host = run.cluster.hostNamed(run.cluster.hostOf(node));
      if (host != null && run.faults.disks.hadDamagedFeed(host, of.covered.elapsedNanos)) {
        suspects.add(node.hostId());
      }
    }
    return suspects;
  }

  private void checkCause(Moment asked, Cursor invalid) {
    boolean mayHaveExpired =
        run.has(Setting.SHORT_RETENTION)
            && asked.ageMillis - invalid.covered.ageMillis + 2 * START_MILLIS
                >= SHORT_RETENTION_MILLIS
                    - (invalid.covered.time < invalid.beginning.answered ? 120_000 : 0);
    run.story.count("expired_cursors", mayHaveExpired ? 1 : 0);
    if (table.interruptedAt() <= invalid.beginning.leastEpoch
        && !lacksQuorum(invalid)
        && !mayHaveExpired) {
      violate("G5", "its cursor is invalid without a cause: " + lastAnswer);
    }
  }

  /**
   * Returns whether half of the replicas of some range may have gaps, in any ring since a cursor's
   * last complete page (F6). If the cursor is older than all stored rings, a gap on any node
   * counts.
   */
  private boolean lacksQuorum(Cursor of) {
    Set<UUID> suspects = suspects(of);
    List<Set<UUID>> replicaSets = new ArrayList<>();
    for (ClusterMetadata ring : clients.ringsSince(of.covered.metadata)) {
      ring.members().stream()
          .filter(node -> !isNear(node))
          .forEach(far -> suspects.remove(far.hostId()));
      for (TokenRange range : ring.placement().ranges(tokens)) {
        replicaSets.add(near(ring.replicas(FeedTable.KEYSPACE, range.last())));
        replicaSets.add(near(ring.placement().otherReplicas(FeedTable.KEYSPACE, range.last())));
      }
    }
    replicaSets.removeIf(Set::isEmpty);
    long since = of.covered.metadata.ownershipEpoch();
    ClusterMetadata newest = clients.newest();
    boolean isForgotten = since < Math.min(newest.ownershipEpoch(), newest.feeds().rings().since());
    return replicaSets.stream()
        .anyMatch(replicas ->
            2 * suspects.stream().filter(id -> isForgotten || replicas.contains(id)).count()
                >= replicas.size());
  }

  private boolean isNear(NodeInfo node) {
    return node.datacenter().equals(datacenter);
  }

  private Set<UUID> near(List<NodeInfo> nodes) {
    return nodes.stream().filter(this::isNear).map(NodeInfo::hostId).collect(Collectors.toSet());
  }

  /** Demands complete pages for as long as at most one node is in trouble. */
  private void checkProgress() {
    boolean isDue =
        habit == Habit.KEEPS_UP
            && clients.hasMildFaults()
            && cursor != null
            && troubled(cursor).size() <= 1;
    requestsSinceDue = isDue ? requestsSinceDue + 1 : 0;
    if (requestsSinceDue <= 1) {
      dueSinceNanos = run.world.nowNanos();
    } else if (requestsSinceDue > STALL_REQUESTS
        && run.world.nowNanos() - dueSinceNanos > run.cluster.limit(STALL_NANOS)) {
      violate("G5", "it gets no complete page. The last answer is: " + lastAnswer);
    }
    if (isDue && cursor != null) {
      run.story.count("pages_despite_a_node", troubled(cursor).size());
    }
  }

  private Set<UUID> troubled(Cursor of) {
    Set<UUID> troubled = suspects(of);
    ClusterMetadata newest = clients.newest();
    troubled.addAll(newest.missed().nodes());
    List<NodeInfo> nodes = new ArrayList<>(newest.nodes());
    newest.transitions().forEach(transition -> nodes.addAll(transition.nodes()));
    for (NodeInfo node : nodes) {
      SimulatedHost host = run.cluster.hostNamed(run.cluster.hostOf(node));
      if (host == null || run.cluster.process(host) == null) {
        troubled.add(node.hostId());
      }
    }
    return troubled;
  }

  private void violate(String kind, String what) {
    throw new Simulation.Stuck(kind + ": " + name + ": " + what);
  }
}
