package io.quorate.simulation;

import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.node.ownership.Rebuild;
import io.quorate.protocol.BoundValues;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.QueryParameters;
import io.quorate.protocol.Response;
import io.quorate.simulation.cluster.CqlClient;
import io.quorate.simulation.cluster.SimulatedCluster;
import io.quorate.sstable.table.StorageTask;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Writes each row of a table once, with a TTL that outlasts the run, while the table gets new
 * columns. So no later write hides a change that the feed has missed or spoilt. A consumer in each
 * data centre follows {@code SELECT *}.
 *
 * <p>A row is <em>due</em> in the first data centre when its write is acknowledged. It is due in
 * another one when all nodes there have ended a rebuild that began later. No page may delete a due
 * row, and after a complete page the copy must have it.
 */
final class FollowedRows implements Actor {
  private static final String KEYSPACE = "followed";
  private static final String CREATE =
      "CREATE TABLE IF NOT EXISTS followed.t (k int PRIMARY KEY, v0 int) WITH cdc = true";

  private static final String HOME = "datacenter1";
  private static final int MAX_COLUMNS = 40;

  private final SimulatedCluster cluster;
  private final CqlClient client;
  private final List<Follower> followers;
  private final List<Integer> acknowledged = new ArrayList<>();

  /** The number of acknowledged rows that each node has got by a rebuild. */
  private final Map<SimulatedHost, Integer> rebuilt = new HashMap<>();

  /** The same at the start of the rebuild that a node has not finished. */
  private final Map<SimulatedHost, Integer> begun = new HashMap<>();

  private int keys;
  private int newestColumn;

  FollowedRows(SimulatedCluster cluster) {
    this.cluster = cluster;
    this.client = new CqlClient(cluster);
    this.followers =
        cluster.dataHosts().stream()
            .map(cluster::datacenter)
            .distinct()
            .map(Follower::new)
            .toList();
  }

  @Override
  public void create(Simulation run) {
    run.schema.create(KEYSPACE, List.of(CREATE));
  }

  @Override
  public void begin(Simulation run) {
    followers.forEach(Follower::poll);
    run.repeat(400, this::write);
    run.repeat(1_500, this::addColumn);
    run.repeat(5_000, this::rebuild);
  }

  @Override
  public void check(Simulation run) {
    run.await(
        FeedClients.CATCH_UP_SECONDS,
        () -> behind().isEmpty(),
        () -> "G5: no complete page in " + behind());
  }

  /** Writes a new row, which has its key in the newest column. */
  private void write() {
    int key = keys++;
    send(
        "UPDATE followed.t USING TTL %d SET v%d = %d WHERE k = %3$d"
            .formatted(LivingValues.TTL_SECONDS, newestColumn, key),
        () -> acknowledged.add(key));
    if (key % 4 == 0) { // such a row is never due, and a page may report it as deleted
      send("INSERT INTO followed.t (k) VALUES (%d) USING TTL 1".formatted(-1 - key), () -> {});
    }
  }

  /** Adds a column, and uses it at once. */
  private void addColumn() {
    int column = Math.min(newestColumn + 1, MAX_COLUMNS);
    send(
        "ALTER TABLE followed.t ADD IF NOT EXISTS v" + column + " int",
        () -> {
          newestColumn = Math.max(newestColumn, column);
          write();
        });
  }

  /** Lets the nodes of the other data centres fetch the rows once more. */
  private void rebuild() {
    int rows = acknowledged.size();
    for (SimulatedHost host : cluster.serving()) {
      if (!cluster.datacenter(host).equals(HOME)) {
        Rebuild rebuild = cluster.node(host).parts().ownership().rebuild();
        Consumer<String> refused = _ -> cluster.story().count("refused_rebuilds");
        // A rebuild after an interrupted one continues it, so the earliest start counts.
        Runnable finished =
            () -> {
              cluster.story().count("rebuilds");
              rebuilt.put(host, Objects.requireNonNull(begun.remove(host)));
            };
        Consumer<StorageTask> started = _ -> begun.putIfAbsent(host, rows);
        cluster.execute(host, () -> rebuild.start(HOME, KEYSPACE, started, refused, finished));
      }
    }
  }

  /** Returns the consumers that have had no complete page with all due rows. */
  private List<String> behind() {
    return followers.stream()
        .filter(follower -> follower.checkedRows < follower.dueRows())
        .map(follower -> follower.datacenter + ": " + follower.lastError)
        .toList();
  }

  private void send(String cql, Runnable succeeded) {
    client.attempt(anyIn(HOME), cql, ConsistencyLevel.LOCAL_QUORUM, succeeded);
  }

  private @Nullable SimulatedHost anyIn(String datacenter) {
    List<SimulatedHost> hosts = new ArrayList<>(cluster.serving());
    hosts.removeIf(host -> !cluster.datacenter(host).equals(datacenter));
    return hosts.isEmpty() ? null : hosts.get(cluster.world().random().nextInt(hosts.size()));
  }

  private final class Follower {
    final String datacenter;
    int checkedRows;
    String lastError = "no error";

    /** The keys of the rows that were last delivered with their value. */
    private final Set<Object> copy = new HashSet<>();

    private byte @Nullable [] cursor;

    Follower(String datacenter) {
      this.datacenter = datacenter;
    }

    int dueRows() {
      return cluster.dataHosts().stream()
          .filter(host -> !datacenter.equals(HOME) && cluster.datacenter(host).equals(datacenter))
          .mapToInt(host -> rebuilt.getOrDefault(host, 0))
          .min()
          .orElse(acknowledged.size());
    }

    void poll() {
      SimulatedHost host = anyIn(datacenter);
      if (host == null) {
        pollLater();
        return;
      }
      List<Integer> due = List.copyOf(acknowledged.subList(0, dueRows()));
      BoundValues values = BoundValues.of(Collections.singletonList(cursor));
      client.send(
          host,
          "SELECT * FROM followed.t CHANGES AFTER ?",
          QueryParameters.of(ConsistencyLevel.ONE, values),
          response -> {
            if (response instanceof Response.Rows page) {
              consume(CqlClient.values(page), due);
            } else {
              failed((Response.Failure) response);
            }
            pollLater();
          });
    }

    private void pollLater() {
      long millis = 1L + cluster.world().random().nextInt(400);
      cluster.world().after(TimeUnit.MILLISECONDS.toNanos(millis), this::poll);
    }

    private void failed(Response.Failure failure) {
      lastError = failure.message();
      if (lastError.startsWith(Response.Failure.INVALID_CURSOR)) {
        cursor = null;
        copy.clear();
      }
    }

    private void consume(List<List<@Nullable Object>> rows, List<Integer> due) {
      List<@Nullable Object> end = rows.removeLast();
      cursor = ((ByteBuffer) Objects.requireNonNull(end.get(end.size() - 2))).array();
      for (List<@Nullable Object> row : rows) {
        Integer key = (Integer) Objects.requireNonNull(row.get(1));
        if (row.subList(2, row.size()).contains(key)) {
          copy.add(key);
        } else if (due.contains(key)) {
          cluster.story().violate("G2: the consumer in " + datacenter + " gets " + row);
        } else {
          copy.remove(key);
        }
      }
      if (Boolean.TRUE.equals(end.getLast())) {
        List<Integer> lacking = due.stream().filter(key -> !copy.contains(key)).toList();
        if (!lacking.isEmpty()) {
          cluster.story().violate("G1: the copy in " + datacenter + " lacks the rows " + lacking);
          copy.addAll(lacking);
        }
        cluster.story().count("followed_rows", due.size() - checkedRows);
        checkedRows = due.size();
      }
    }
  }
}
