package io.quorate.simulation;

import io.quorate.protocol.ConsistencyLevel;
import io.quorate.simulation.cluster.CqlClient;
import io.quorate.simulation.cluster.SimulatedCluster;
import java.util.ArrayList;
import java.util.List;

/** Writes values whose TTL outlasts the run, and checks that none of them is lost. */
final class LivingValues implements Actor {
  static final int TTL_SECONDS = 7_200;
  private static final String KEYSPACE = "living";
  private static final String SCAN = "SELECT v FROM living.t";

  private final SimulatedCluster cluster;
  private final CqlClient client;
  private final List<Integer> acknowledged = new ArrayList<>();
  private int keys;

  LivingValues(SimulatedCluster cluster) {
    this.cluster = cluster;
    this.client = new CqlClient(cluster);
  }

  @Override
  public void create(Simulation run) {
    run.schema.create(
        KEYSPACE, List.of("CREATE TABLE IF NOT EXISTS living.t (k int PRIMARY KEY, v int)"));
  }

  @Override
  public void begin(Simulation run) {
    run.repeat(400, this::write);
    run.repeat(400, this::read);
  }

  /** Writes a new row, whose value is its key. */
  private void write() {
    int key = keys++;
    send(
        "UPDATE living.t USING TTL %d SET v = %d WHERE k = %d".formatted(TTL_SECONDS, key, key),
        () -> {
          acknowledged.add(key);
          cluster.story().count("living_values");
        });
  }

  /**
   * Provokes a read repair. The answer is not checked: a node that has heard no other clock yet may
   * take the value for expired.
   */
  private void read() {
    send(SCAN + " WHERE k = " + cluster.world().random().nextInt(keys + 1), () -> {});
  }

  private void send(String cql, Runnable succeeded) {
    client.attempt(client.anyWith(KEYSPACE, "t"), cql, ConsistencyLevel.QUORUM, succeeded);
  }

  @Override
  public void check(Simulation run) {
    List<List<String>> rows = run.clients.execute(SCAN, ConsistencyLevel.ALL);
    List<Integer> lost =
        acknowledged.stream().filter(key -> !rows.contains(List.of(key.toString()))).toList();
    if (!lost.isEmpty()) {
      cluster.story().violate("values are lost before their expiry: " + lost);
    }
  }
}
